//! `/var/lib/docker/swarm` as files that commands can copy, remove and put back.
//!
//! Upstream: moby `daemon/cluster/{cluster,utils}.go`. An engine reads the directory when it
//! starts, and without `docker-state.json` or the certificate it is in no swarm. The files have the
//! real names, and as content the number of a [`NodeBackup`]. Each of those holds on to a store, so
//! a machine has the files only once it refers to them.

use std::sync::Arc;

use super::Stage;
use crate::base::budget::Expense;
use crate::base::collections::FlatMap;
use crate::base::kernel::World as _;
use crate::run::simulation::machines::{Machine, SwarmMembership};
use crate::shell::{Files, HostShells, below};
use crate::state::context::{FaultEvent, GapKind};
use crate::state::message::{Message, fault};
use crate::swarm::NodeBackup;

pub(crate) const SWARM_DIRECTORY: &str = "/var/lib/docker/swarm";
/// Stands for the rest of what an engine keeps.
const IMAGE_DIRECTORY: &str = "/var/lib/docker/image";

/// The files of every node. The first two make a machine a node.
const NODE_FILES: [&str; 6] = [
    "docker-state.json",
    "certificates/swarm-node.crt",
    "certificates/swarm-node.key",
    "certificates/swarm-root-ca.crt",
    "state.json",
    "worker/tasks.db",
];
/// The file that only a manager has.
const RAFT_LOG: &str = "raft/wal-v3-encrypted/0000000000000000-0000000000000000.wal";
/// The content of each file, up to the number of the backup.
const CONTENT: &str = "the content is not simulated; it stands for swarm state ";
/// How far into a command the name of a script is looked for.
const WORD_COUNT_MAX: usize = 16;
/// How many scripts of a command are searched for the directory.
const SCRIPT_COUNT_MAX: usize = 2;
/// What a backup keeps alive for each task and node.
const OBJECT_BYTES: u64 = 64;

/// What the engines have written.
#[derive(Clone, Debug, Default)]
pub(super) struct SwarmDirectories {
    /// The backups that a file may stand for, by number.
    backups: Vec<MachineBackup>,
    /// For the machines that have the directory: what their engine wrote last.
    written: FlatMap<Machine, DirectoryContent>,
}

#[derive(Clone, Debug)]
struct MachineBackup {
    owner: Machine,
    backup: Arc<NodeBackup>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DirectoryContent {
    Empty,
    Backup(usize),
    /// Files are missing, edited, or of different backups.
    Damaged,
}

/// Whether a command, or a file that it names, may name the directory or one above it.
pub(crate) fn names_swarm_directory(command: &str, host: &HostShells) -> bool {
    // The files of a docker command, such as a stack file, are no scripts.
    if command.starts_with("docker ") {
        return is_named_in(command);
    }

    let mut scripts = command
        .split([' ', ';', '\n'])
        .take(WORD_COUNT_MAX)
        .filter_map(|word| host.files().read(&host.path(word)))
        .take(SCRIPT_COUNT_MAX);
    scripts.any(|script| is_named_in(script)) || is_named_in(command)
}

fn is_named_in(text: &str) -> bool {
    text.split("/var/lib").skip(1).any(|suffix| {
        if let Some(in_docker) = suffix.strip_prefix("/docker") {
            return !in_docker.starts_with("/volumes") && !in_docker.starts_with("/containers");
        }
        let names_other_directory = suffix
            .trim_start_matches('/')
            .starts_with(char::is_alphanumeric);
        !names_other_directory
    })
}

/// The number of the backup that the content of a file stands for.
fn backup_number(content: &str) -> Option<usize> {
    content.strip_prefix(CONTENT)?.trim_end().parse().ok()
}

/// Writes the files that stand for the backup with this number.
fn write_backup_files(files: &mut Files, backup: &NodeBackup, number: usize) {
    files.remove(&format!("{SWARM_DIRECTORY}/raft"));

    let mut write = |name: &str| {
        files.write(
            format!("{SWARM_DIRECTORY}/{name}"),
            format!("{CONTENT}{number}\n"),
        );
    };
    for name in NODE_FILES {
        write(name);
    }
    if backup.is_of_manager() {
        write(RAFT_LOG);
    }
}

impl Stage {
    fn files_of(&self, machine: Machine) -> &Files {
        let name = &self.machines.setup(machine).name;
        self.swarm.kernel.client.files_at(name)
    }

    fn files_of_mut(&mut self, machine: Machine) -> &mut Files {
        let name = &self.machines.setup(machine).name;
        self.swarm.kernel.client.files_at_mut(name)
    }

    fn read_swarm_directory(&self, machine: Machine) -> DirectoryContent {
        let files = self.files_of(machine);
        let read = |name: &str| files.read(&format!("{SWARM_DIRECTORY}/{name}"));
        let contents = NODE_FILES.map(read);
        let [Some(state), Some(_certificate), ..] = contents else {
            return DirectoryContent::Empty;
        };

        // All files have to stand for the same backup.
        if let Some(number) = backup_number(state)
            && let Some(MachineBackup { backup, .. }) = self.directories.backups.get(number)
            && contents.iter().all(|content| *content == Some(state))
            && (!backup.is_of_manager() || read(RAFT_LOG) == Some(state))
        {
            DirectoryContent::Backup(number)
        } else {
            DirectoryContent::Damaged
        }
    }

    /// Whether all of `/var/lib/docker` was removed.
    fn is_wiped(&self, machine: Machine) -> bool {
        !self.files_of(machine).is_directory(IMAGE_DIRECTORY)
    }

    /// Whether commands have changed the directory since the engine wrote it.
    pub(in crate::run::simulation) fn has_changed_swarm_directory(&self, machine: Machine) -> bool {
        let Some(&written) = self.directories.written.get(&machine) else {
            return false;
        };
        written != self.read_swarm_directory(machine) || self.is_wiped(machine)
    }

    /// Gives a machine the directory if a command there may need it.
    pub(super) fn open_swarm_directory(&mut self, machine: Machine, command: &str) {
        if self.directories.written.contains_key(&machine) {
            return;
        }

        let client = &self.swarm.kernel.client;
        // An archive of another machine can be unpacked without naming its files.
        let is_needed = !self.directories.backups.is_empty()
            || below(client.directory(), "/var").is_some()
            || names_swarm_directory(command, client);
        if is_needed {
            let files = self.files_of_mut(machine);
            files.make_directory(IMAGE_DIRECTORY);
            files.make_directory(SWARM_DIRECTORY);
            self.directories
                .written
                .insert(machine, DirectoryContent::Empty);
        }
    }

    /// Brings the directory of a machine up to date, unless other files have been put there.
    pub(super) fn write_swarm_directory(&mut self, machine: Machine) {
        let Some(&written) = self.directories.written.get(&machine) else {
            return;
        };
        let Some(node) = self.machines.node(machine) else {
            return;
        };
        if self.has_changed_swarm_directory(machine) {
            return;
        }

        self.swarm.enter_home(node);
        let backup = self.swarm.back_up(node);
        if let DirectoryContent::Backup(last) = written
            && self.directories.backups[last].backup.is_same(&backup)
        {
            return;
        }
        self.store_backup(machine, backup);
    }

    /// Keeps a backup, writes the files that stand for it, and charges its memory to the budget.
    fn store_backup(&mut self, machine: Machine, backup: NodeBackup) {
        let backup_index = self.directories.backups.len();
        write_backup_files(self.files_of_mut(machine), &backup, backup_index);
        self.directories
            .written
            .insert(machine, DirectoryContent::Backup(backup_index));
        self.directories.backups.push(MachineBackup {
            owner: machine,
            backup: Arc::new(backup),
        });

        let expense = Expense::memory(OBJECT_BYTES * self.swarm.weight());
        self.swarm.kernel.meter.spend(expense);
    }

    /// Empties the directory of a machine that is no node any more.
    pub(in crate::run::simulation) fn clear_swarm_directory(&mut self, machine: Machine) {
        if let Some(written) = self.directories.written.get_mut(&machine) {
            *written = DirectoryContent::Empty;
            let files = self.files_of_mut(machine);
            files.remove(SWARM_DIRECTORY);
            files.make_directory(SWARM_DIRECTORY);
            files.make_directory(IMAGE_DIRECTORY);
        }
    }

    /// Starts an engine whose directory was changed: as the node of the backup in it, or else
    /// outside of any swarm. The error says why the engine stays off, and is also noted as a gap of
    /// the simulation.
    pub(super) fn start_with_swarm_directory(&mut self, machine: Machine) -> Result<(), Message> {
        let name = self.machines.setup(machine).name.clone();
        let backup = self.usable_backup(machine).inspect_err(|why| {
            let context = &mut self.swarm.kernel;
            context
                .gaps
                .note(context.now, GapKind::Engine, &name, &why.to_string());
        })?;

        // Leaving the swarm creates the directories again, so look first.
        let is_wiped = self.is_wiped(machine);
        let restored_node = backup.as_ref().map(|backup| backup.node);
        if let Some(node) = self.machines.node(machine)
            && restored_node != Some(node)
        {
            self.swarm.leave(node);
            self.remove_from_swarm(machine);
        }
        if is_wiped {
            self.swarm.kernel.images.wipe(&name);
            self.swarm.wipe_host(&name);
        }
        // The directory has been read. `restore_node` writes it anew.
        self.clear_swarm_directory(machine);
        self.expectations.invalidate_all();

        if let Some(backup) = backup {
            self.note_fault_event(FaultEvent::BackupRestored(name));
            self.restore_node(machine, &backup);
        } else {
            self.note_fault(fault::swarm_state_gone(&name));
        }
        Ok(())
    }

    /// Makes a machine the node of a backup again, and starts it.
    fn restore_node(&mut self, machine: Machine, backup: &NodeBackup) {
        let host = self.machines.host(machine);
        if host != backup.node {
            self.swarm.kernel.network.renumber(host, backup.node);
        }
        self.machines
            .set_membership(machine, SwarmMembership::Member(backup.node));

        self.swarm.restore(backup);
        self.swarm.recover(backup.node);
        self.write_swarm_directory(machine);
    }

    /// The backup in the directory of a machine, if there is one. The error says why the engine
    /// cannot start from it.
    fn usable_backup(&mut self, machine: Machine) -> Result<Option<Arc<NodeBackup>>, Message> {
        let name = &self.machines.setup(machine).name;
        let MachineBackup { owner, backup } = match self.read_swarm_directory(machine) {
            DirectoryContent::Empty => return Ok(None),
            DirectoryContent::Damaged => return Err(fault::swarm_state_damaged(name)),
            DirectoryContent::Backup(number) => &self.directories.backups[number],
        };

        if *owner != machine {
            return Err(fault::swarm_state_foreign(
                name,
                &self.machines.setup(*owner).name,
            ));
        }

        match self.swarm.rival_of(backup) {
            Some(rival) => Err(fault::swarm_state_outdated(
                name,
                &self.swarm.kernel.machine(rival).hostname,
            )),
            None => Ok(Some(Arc::clone(backup))),
        }
    }
}
