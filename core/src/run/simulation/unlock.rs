//! `docker swarm unlock`: reads the key from standard input (docker/cli
//! `cli/command/swarm/unlock.go`, moby `daemon/cluster/swarm.go` UnlockSwarm).

use super::machines::{Machine, SwarmMembership};
use super::stage::Stage;
use crate::docker::cli::CommandOutput;
use crate::manager::control::{GrpcCode, Refusal};
use crate::state::ca;

/// The error of `docker swarm leave` on a locked engine.
pub(super) const LEAVE_LOCKED: &str = "Swarm is encrypted and locked. Please unlock it first or \
                                       use `--force` to ignore this message.";
/// The length of an unlock key.
const KEY_LENGTH: usize = 52;

impl Stage {
    /// `docker swarm unlock`. The client checks the state of the engine first.
    pub(super) fn unlock_line(&mut self, machine: Machine, key: &str) -> CommandOutput {
        let client = self.machines.docker_client(machine);
        if self.machines.membership(machine) == SwarmMembership::Outside {
            let start = client.words("Error: This", "error: this");
            return CommandOutput::refused(format!("{start} node is not part of a swarm"));
        }

        match self.unlock(machine, key) {
            Ok(()) => CommandOutput::default(),
            Err(refusal) if refusal.code == GrpcCode::AlreadyExists => {
                let prefix = client.words("Error", "error");
                CommandOutput::refused(format!("{prefix}: {}", refusal.message))
            }
            Err(refusal) => {
                let hint = "the key is read from standard input: echo KEY | docker swarm unlock";
                let hint = key.is_empty().then(|| hint.to_owned());
                CommandOutput::from(refusal).with_hint(hint)
            }
        }
    }

    /// Unlocks the manager of a machine.
    pub(super) fn unlock(&mut self, machine: Machine, key: &str) -> Result<(), Refusal> {
        let node = match self.machines.membership(machine) {
            SwarmMembership::Outside => {
                let message = "This node is not part of a swarm";
                return Err(Refusal::new(GrpcCode::Unavailable, message));
            }
            SwarmMembership::Joining { .. } => None,
            SwarmMembership::Member(node) => Some(node),
        };

        let context = &self.swarm.kernel;
        let awaited = node.and_then(|node| context.raft.awaited_key(node));
        let (Some(node), Some(awaited)) = (node, awaited) else {
            return Err(Refusal::new(GrpcCode::AlreadyExists, "swarm is not locked"));
        };

        if !key.starts_with("SWMKEY-1-") || key.len() != KEY_LENGTH {
            return Err(Refusal::invalid("invalid key string"));
        }
        if key != ca::unlock_key(context.settings.seed, awaited) {
            let message = "swarm could not be unlocked: invalid key provided";
            return Err(Refusal::new(GrpcCode::Unauthenticated, message));
        }

        self.swarm.unlock(node);
        Ok(())
    }
}
