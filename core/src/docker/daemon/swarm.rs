//! The commands of `docker swarm` that a manager answers: settings, tokens, keys, the root
//! certificate.
//!
//! Upstream: docker/cli `cli/command/swarm`, moby `daemon/cluster/swarm.go`. `init`, `join` and
//! `leave` are in `simulation::membership`, because they concern machines.

use crate::base::ids::NodeId;
use crate::docker::cli::ClientRelease;
use crate::docker::cli::swarm::{
    SwarmCa, SwarmCommand, SwarmJoinToken, SwarmUnlockKey, SwarmUpdate,
};
use crate::docker::cli::{CommandOutput, print};
use crate::manager::control::{self, Rotation};
use crate::state::ca;
use crate::state::context::Context;
use crate::state::model::{ClusterSpec, NodeRole};

use super::inspect::manager_address;
use super::{Execution, Wait};

/// Runs a command of `docker swarm` at a manager.
pub(super) fn run(context: &mut Context, at: NodeId, command: &SwarmCommand) -> Execution {
    let output = match command {
        SwarmCommand::Ca(command) => return ca(context, command),
        SwarmCommand::JoinToken(token) => join_token(context, at, *token),
        SwarmCommand::UnlockKey(key) => unlock_key(context, *key),
        SwarmCommand::Update(update) => self::update(context, update),
        SwarmCommand::Unlock => {
            let client = ClientRelease::of(context.machine(at));
            let prefix = client.words("Error", "error");
            CommandOutput::refused(format!("{prefix}: swarm is not locked"))
        }
        SwarmCommand::Init(_) | SwarmCommand::Join(_) | SwarmCommand::Leave(_) => {
            CommandOutput::not_simulated("this line is not simulated here: it needs a machine")
        }
    };
    output.into()
}

/// Sends the settings with a change back to the manager, as the client does.
fn update_cluster(
    context: &mut Context,
    rotation: Rotation,
    change: impl FnOnce(&mut ClusterSpec),
) -> Result<(), CommandOutput> {
    let cluster = context.store.cluster();
    let seen = cluster.meta.version;
    let mut spec = cluster.spec.clone();
    change(&mut spec);
    Ok(control::update_cluster(context, seen, spec, rotation)?)
}

/// `docker swarm update`
fn update(context: &mut Context, command: &SwarmUpdate) -> CommandOutput {
    let is_locked = |context: &Context| {
        let spec = &context.store.cluster().spec;
        spec.encryption_config.auto_lock_managers
    };
    let was_locked = is_locked(context);
    let updated = update_cluster(context, Rotation::default(), |spec| {
        command.settings.apply(spec);
    });
    if let Err(refusal) = updated {
        return refusal;
    }

    let mut printed = "Swarm updated.\n".to_owned();
    if is_locked(context) && !was_locked {
        printed += &print::unlock_command(&unlock_key_text(context));
    }
    CommandOutput::printed(printed)
}

/// `docker swarm join-token`
fn join_token(context: &mut Context, at: NodeId, command: SwarmJoinToken) -> CommandOutput {
    let role = command.role;
    let mut printed = String::new();
    if command.rotate {
        let rotation = Rotation {
            worker_token: role == NodeRole::Worker,
            manager_token: role == NodeRole::Manager,
            ..Rotation::default()
        };
        if let Err(refusal) = update_cluster(context, rotation, |_| ()) {
            return refusal;
        }
        if !command.quiet {
            printed = format!("Successfully rotated {role} join token.\n\n");
        }
    }

    let token = ca::join_token(context.settings.seed, context.store.cluster(), role);
    if command.quiet {
        return CommandOutput::printed(format!("{token}\n"));
    }
    if let Some(node) = context.store.node(at) {
        printed += &print::join_command(role, &token, &manager_address(node));
    }
    CommandOutput::printed(printed)
}

/// `docker swarm unlock-key`
fn unlock_key(context: &mut Context, command: SwarmUnlockKey) -> CommandOutput {
    let mut printed = String::new();
    if command.rotate {
        let spec = &context.store.cluster().spec;
        if !spec.encryption_config.auto_lock_managers {
            return CommandOutput::refused("cannot rotate because autolock is not turned on");
        }
        let rotation = Rotation {
            manager_unlock_key: true,
            ..Rotation::default()
        };
        if let Err(refusal) = update_cluster(context, rotation, |_| ()) {
            return refusal;
        }
        if !command.quiet {
            "Successfully rotated manager unlock key.\n".clone_into(&mut printed);
        }
    }

    let key = unlock_key_text(context);
    if key.is_empty() {
        return CommandOutput::refused("no unlock key is set");
    }
    CommandOutput::printed(if command.quiet {
        format!("{key}\n")
    } else {
        printed + &print::unlock_command(&key)
    })
}

/// The key that unlocks managers; empty if they are not locked.
pub(in crate::docker) fn unlock_key_text(context: &Context) -> String {
    let key = context.store.cluster().unlock_key;
    key.map_or_else(String::new, |key| {
        ca::unlock_key(context.settings.seed, key)
    })
}

/// `docker swarm ca`
fn ca(context: &mut Context, command: &SwarmCa) -> Execution {
    if let Err(refusal) = command.check() {
        return refusal.into();
    }
    if !command.rotate {
        let root = context.store.cluster().root_ca.root;
        let text = ca::root_certificate(context.settings.seed, root);
        return CommandOutput::printed(text).into();
    }

    let updated = update_cluster(context, Rotation::default(), |spec| {
        command.settings.apply(spec);
        spec.ca_config.force_rotate += 1;
    });
    match updated {
        Err(refusal) => refusal.into(),
        Ok(()) if command.detach => CommandOutput::default().into(),
        Ok(()) => Execution::Waits(CommandOutput::default(), vec![Wait::roots(command.quiet)]),
    }
}
