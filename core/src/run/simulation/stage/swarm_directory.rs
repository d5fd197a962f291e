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
use crate::shell::{HostShells, below};
use crate::state::context::GapKind;
use crate::state::message::{Message, fault};
use crate::swarm::NodeBackup;

pub(crate) const SWARM_DIRECTORY: &str = "/var/lib/docker/swarm";
/// Stands for the rest of what an engine keeps.
const IMAGE_DIRECTORY: &str = "/var/lib/docker/image";

/// The first two make a machine a node. Only a manager has the last.
const FILES: [&str; 7] = [
    "docker-state.json",
    "certificates/swarm-node.crt",
    "certificates/swarm-node.key",
    "certificates/swarm-root-ca.crt",
    "state.json",
    "worker/tasks.db",
    "raft/wal-v3-encrypted/0000000000000000-0000000000000000.wal",
];
const CONTENT: &str = "the content is not simulated; it stands for swarm state ";
/// How far into a command the name of a script is looked for.
const WORD_COUNT_MAX: usize = 16;
/// What a backup keeps alive for each task and node.
const OBJECT_BYTES: u64 = 64;

/// What the engines have written.
#[derive(Clone, Debug, Default)]
pub(super) struct SwarmDirectories {
    /// All that a file may stand for.
    backups: Vec<(Machine, Arc<NodeBackup>)>,
    /// For the machines that have the files: the number of the last one.
    written: FlatMap<Machine, DirectoryContent>,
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
    let words = command.split([' ', ';', '\n']).take(WORD_COUNT_MAX);
    let scripts = words.filter_map(|word| host.files().read(&host.path(word)));
    // The files of a docker command, such as a stack file, are no scripts.
    let scripts = scripts.take(if command.starts_with("docker ") { 0 } else { 2 });
    scripts.map(|it| &**it).chain([command]).any(is_named_in)
}

fn is_named_in(text: &str) -> bool {
    let is_beside = |rest: &str| rest.starts_with("/volumes") || rest.starts_with("/containers");
    text.split("/var/lib")
        .skip(1)
        .any(|rest| match rest.strip_prefix("/docker") {
            Some(rest) => !is_beside(rest),
            None => !rest
                .trim_start_matches('/')
                .starts_with(char::is_alphanumeric),
        })
}

impl Stage {
    fn read_swarm_directory(&self, machine: Machine) -> DirectoryContent {
        let files = self
            .swarm
            .kernel
            .client
            .files_at(&self.machines.setup(machine).name);
        let texts = FILES.map(|name| files.read(&format!("{SWARM_DIRECTORY}/{name}")));
        let [Some(first), Some(_), .., log] = texts else {
            return DirectoryContent::Empty;
        };
        let number = first
            .strip_prefix(CONTENT)
            .and_then(|it| it.trim_end().parse().ok());
        let is_whole = |&number: &usize| {
            self.directories
                .backups
                .get(number)
                .is_some_and(|(_, backup)| {
                    texts[..FILES.len() - 1].iter().all(|it| *it == Some(first))
                        && (!backup.is_of_manager() || log == Some(first))
                })
        };
        number
            .filter(is_whole)
            .map_or(DirectoryContent::Damaged, DirectoryContent::Backup)
    }

    /// Whether all of `/var/lib/docker` was removed.
    fn is_wiped(&self, machine: Machine) -> bool {
        let files = self
            .swarm
            .kernel
            .client
            .files_at(&self.machines.setup(machine).name);
        !files.is_directory(IMAGE_DIRECTORY)
    }

    /// Whether commands have changed the directory since the engine wrote it.
    pub(in crate::run::simulation) fn has_other_swarm_directory(&self, machine: Machine) -> bool {
        let written = self.directories.written.get(&machine);
        written
            .is_some_and(|it| *it != self.read_swarm_directory(machine) || self.is_wiped(machine))
    }

    /// Gives a machine the directory if a command there may need it.
    pub(super) fn open_swarm_directory(&mut self, machine: Machine, command: &str) {
        let client = &mut self.swarm.kernel.client;
        // An archive of another machine can be unpacked without naming its files.
        let is_needed = || {
            !self.directories.backups.is_empty()
                || below(client.directory(), "/var").is_some()
                || names_swarm_directory(command, client)
        };
        if !self.directories.written.contains_key(&machine) && is_needed() {
            let files = client.files_at_mut(&self.machines.setup(machine).name);
            files.make_directory(IMAGE_DIRECTORY);
            files.make_directory(SWARM_DIRECTORY);
            self.directories
                .written
                .insert(machine, DirectoryContent::Empty);
        }
    }

    /// Brings its files up to date, unless others have been put there.
    pub(super) fn write_swarm_directory(&mut self, machine: Machine) {
        if !self.directories.written.contains_key(&machine) {
            return;
        }
        let host = &self.machines.setup(machine).name;
        let node = self.machines.node(machine);
        let Some(node) = node.filter(|_| !self.has_other_swarm_directory(machine)) else {
            return;
        };
        self.swarm.enter_home(node);
        let (backup, SwarmDirectories { backups, written }) =
            (self.swarm.back_up(node), &mut self.directories);
        if let Some(&DirectoryContent::Backup(last)) = written.get(&machine)
            && backups[last].1.is_same(&backup)
        {
            return;
        }
        let files = self.swarm.kernel.client.files_at_mut(host);
        files.remove(&format!("{SWARM_DIRECTORY}/raft"));
        for name in &FILES[..FILES.len() - usize::from(!backup.is_of_manager())] {
            files.write(
                format!("{SWARM_DIRECTORY}/{name}"),
                format!("{CONTENT}{}\n", backups.len()),
            );
        }
        written.insert(machine, DirectoryContent::Backup(backups.len()));
        backups.push((machine, Arc::new(backup)));
        let expense = Expense::memory(OBJECT_BYTES * self.swarm.weight());
        self.swarm.kernel.meter.spend(expense);
    }

    /// Empties the directory of a machine that is no node any more.
    pub(in crate::run::simulation) fn clear_swarm_directory(&mut self, machine: Machine) {
        if let Some(written) = self.directories.written.get_mut(&machine) {
            *written = DirectoryContent::Empty;
            let files = self
                .swarm
                .kernel
                .client
                .files_at_mut(&self.machines.setup(machine).name);
            files.remove(SWARM_DIRECTORY);
            files.make_directory(SWARM_DIRECTORY);
            files.make_directory(IMAGE_DIRECTORY);
        }
    }

    /// Starts an engine whose directory was changed. The error says why it stays off.
    pub(super) fn start_with_swarm_directory(&mut self, machine: Machine) -> Result<(), Message> {
        let name = self.machines.setup(machine).name.clone();
        let backup = self.usable_backup(machine).inspect_err(|why| {
            let context = &mut self.swarm.kernel;
            context
                .gaps
                .note(context.now, GapKind::Engine, &name, &why.to_string());
        })?;
        let is_wiped = self.is_wiped(machine);
        let (before, after) = (
            self.machines.node(machine),
            backup.as_ref().map(|it| it.node),
        );
        if let Some(node) = before.filter(|_| before != after) {
            self.swarm.leave(node);
            self.remove_from_swarm(machine);
        }
        if is_wiped {
            self.swarm.kernel.images.wipe(&name);
            self.swarm.wipe_host(&name);
        }
        self.clear_swarm_directory(machine);
        self.expectations.invalidate_all();
        let Some(backup) = backup else {
            self.note_fault(fault::swarm_state_gone(&name));
            return Ok(());
        };
        self.note_fault(fault::swarm_state_restored(&name));
        let host = self.machines.host(machine);
        if host != backup.node {
            self.swarm.kernel.network.renumber(host, backup.node);
        }
        self.machines
            .put(machine, SwarmMembership::Member(backup.node));
        self.swarm.restore(&backup);
        self.swarm.recover(backup.node);
        self.write_swarm_directory(machine);
        Ok(())
    }

    fn usable_backup(&mut self, machine: Machine) -> Result<Option<Arc<NodeBackup>>, Message> {
        let name = &self.machines.setup(machine).name;
        let (owner, backup) = match self.read_swarm_directory(machine) {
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
