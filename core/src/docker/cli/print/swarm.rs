//! The messages of `docker swarm` (docker/cli `cli/command/swarm`).

use std::fmt::Write;

use crate::state::model::NodeRole;

/// How to unlock a manager after a restart (`unlock_key.go` printUnlockCommand).
pub(crate) fn unlock_command(key: &str) -> String {
    format!(
        "To unlock a swarm manager after it restarts, run the `docker swarm unlock`\n\
         command and provide the following key:\n\
         \n\
         \x20   {key}\n\
         \n\
         Remember to store this key in a password manager, since without it you\n\
         will not be able to restart the manager.\n"
    )
}

/// The command with which a node joins in a role (`join_token.go` printJoinCommand).
pub(crate) fn join_command(role: NodeRole, token: &str, manager_address: &str) -> String {
    format!(
        "To add a {role} to this swarm, run the following command:\n\
         \n\
         \x20   docker swarm join --token {token} {manager_address}\n\
         \n"
    )
}

/// The output of `docker swarm init` (`init.go` runInit). `join` is the text with the join command;
/// `unlock_key` is set with `--autolock`.
pub(crate) fn swarm_initialized(node_id: &str, join: &str, unlock_key: Option<&str>) -> String {
    let unlock = unlock_key.map(unlock_command).unwrap_or_default();
    format!(
        "Swarm initialized: current node ({node_id}) is now a manager.\n\
         \n\
         {join}\
         To add a manager to this swarm, run 'docker swarm join-token manager' and follow the \
         instructions.\n\
         {unlock}"
    )
}

/// The warning before a manager leaves (moby `daemon/cluster/swarm.go` Leave). `managers` has the
/// numbers of reachable managers, including this one, and of unreachable ones; `None` if they are
/// unknown.
pub(crate) fn leave_warning(managers: Option<(u64, u64)>) -> String {
    let mut text = "You are attempting to leave the swarm on a node that is participating as a \
                    manager. "
        .to_owned();

    // The quorum is lost if the other reachable managers are no majority of the present ones.
    if let Some((reachable, unreachable)) = managers
        && reachable <= unreachable + 2
    {
        if reachable == 1 && unreachable == 0 {
            return text
                + "Removing the last manager erases all current state of the swarm. Use `--force` \
                   to ignore this message. ";
        }
        let _ = write!(
            text,
            "Removing this node leaves {} managers out of {}. Without a Raft quorum your swarm \
             will be inaccessible. ",
            reachable.saturating_sub(1),
            reachable + unreachable
        );
    }

    text + "The only way to restore a swarm that has lost consensus is to reinitialize it with \
            `--force-new-cluster`. Use `--force` to suppress this message."
}

#[cfg(test)]
mod tests {
    use super::leave_warning;

    #[test]
    fn leaving_is_the_worse_the_fewer_managers_are_left() {
        let last = leave_warning(Some((1, 0)));
        assert!(
            last.ends_with("Use `--force` to ignore this message. "),
            "{last}"
        );
        let two = leave_warning(Some((2, 0)));
        assert!(two.contains("leaves 1 managers out of 2."), "{two}");
        let three = leave_warning(Some((3, 0)));
        assert!(!three.contains("leaves"), "{three}");
        assert!(three.contains("--force-new-cluster"), "{three}");
        assert_eq!(leave_warning(None), three);
    }
}
