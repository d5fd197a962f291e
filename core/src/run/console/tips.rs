//! What a newcomer is told after a line. Tips are no part of its output, nor of the run.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::{Console, slips};
use crate::base::collections::FlatSet;
use crate::base::time::{SECOND, SimTime};
use crate::run::simulation::{ConvergenceWatch, Simulation};
use crate::shell::{Files, HostShells, PathChange, differing, is_inert_system_file};
use crate::state::engine::ENGINE_CONFIG;
use crate::state::message::{Message, tip};
use crate::state::model::NodeRole;
use crate::state::registry;

/// A stack with many services would bury its own output.
const TIP_COUNT_MAX: usize = 4;

/// A failed line that has taken longer is not tried again.
const RETRY_NS_MAX: u64 = 30 * SECOND;
/// The delays after which a failed line is tried again on a copy.
const SHORT_DELAY_SECONDS: u64 = 5;
const LONG_DELAY_SECONDS: u64 = 20;
/// What a shell reads at a login. Each begins a path.
const PROFILES: [&str; 4] = [
    "/etc/bash.bashrc",
    "/etc/profile",
    "/root/.bash",
    "/root/.profile",
];

/// What a console remembers for its tips.
#[derive(Clone, Debug, Default)]
pub(super) struct TipMemory {
    /// The last line, until its tips are taken.
    pub(super) last: Option<TypedLine>,
    /// The machine at which the last line was typed.
    pub(super) machine: String,
    /// Whether the last line has printed nothing of its own.
    pub(super) was_silent: bool,
    /// Whether the last line has failed by itself, and not because it was interrupted or stopped.
    pub(super) has_failed: bool,
    /// Whether time passes after the last line.
    pub(super) has_running_clock: bool,
    /// The files of the machines before the last line.
    hosts: Option<HostShells>,
    /// The tips about services that were given. Each is given once.
    given: FlatSet<String>,
    /// When the clock was last explained.
    explained_clock_at: Option<SimTime>,
    /// The lines that have shown unfinished work since the clock was last explained.
    polling_lines: Vec<Arc<str>>,
}

#[derive(Clone, Debug)]
pub(super) struct TypedLine {
    pub(super) text: Arc<str>,
    began_at: SimTime,
}

impl TypedLine {
    /// Splits the line at blanks and operators, without regard to quotes.
    fn words(&self) -> Vec<&str> {
        self.text
            .split(|c: char| c.is_whitespace() || ";|&()".contains(c))
            .filter(|word| !word.is_empty())
            .collect()
    }
}

impl TipMemory {
    pub(super) fn begin(&mut self, line: &str, at: SimTime, machine: &str, hosts: HostShells) {
        machine.clone_into(&mut self.machine);
        self.last = Some(TypedLine {
            text: line.into(),
            began_at: at,
        });
        self.hosts = Some(hosts);
        self.has_running_clock = false;
    }
}

impl Console {
    /// The tips for the last line: on the clock, on images, on what is not simulated, and on how to
    /// start without a swarm. A second call for the same line returns none.
    pub fn take_tips(&mut self) -> Vec<Message> {
        let Some(typed) = self.tips.last.take() else {
            return Vec::new();
        };
        let line = &*typed.text;
        let words = typed.words();

        let mut tips = self.take_service_tips(typed.began_at);
        if self.exit_code != 0 {
            tips.extend(self.misspelt_image(&words));
            tips.extend(self.needless_init(&words));
            tips.extend(self.internet_host(line));
        }

        let may_be_redirected = line.contains(['|', '>', '(']);
        if self.tips.was_silent && has_docker_command(&words, &["logs"]) && !may_be_redirected {
            tips.push(tip::empty_log());
        }

        tips.extend(self.unread_file(line));
        tips.extend(slips::pasted_text(line, self.tips.has_failed));
        tips.extend(self.variable_of_other_machine(line));
        if self.tips.has_failed {
            tips.extend(self.container_name_tip(line));
            tips.extend(self.unknown_address(line));
        }

        if !self.tips.has_running_clock {
            tips.extend(self.take_clock_tip(&typed, &words));
        }
        tips
    }

    /// The tips about the services that have changed since a time, unless they were given before.
    fn take_service_tips(&mut self, since: SimTime) -> Vec<Message> {
        let swarm = self.state.simulation.swarm();
        let services = swarm.kernel.store.services();
        services
            .filter(|service| service.meta.updated_at >= since)
            .flat_map(|service| {
                let about_image = registry::tips(&swarm.kernel, service).into_iter();
                about_image.chain(swarm.idle_spreads(service))
            })
            .filter(|tip| self.tips.given.insert(tip.to_string()))
            .take(TIP_COUNT_MAX)
            .collect()
    }

    fn misspelt_image(&self, words: &[&str]) -> Option<Message> {
        if !has_docker_command(words, &["run", "pull"]) {
            return None;
        }
        let settings = &self.simulation().swarm().kernel.settings;
        words
            .iter()
            .find_map(|word| registry::misspelling(settings, word))
    }

    /// The tip for `docker swarm init` at a machine that the scenario has put into a swarm.
    fn needless_init(&self, words: &[&str]) -> Option<Message> {
        let scenario = &self.state.scenario;
        let is_init = words.windows(2).any(|pair| pair == ["swarm", "init"])
            && !words.contains(&"--force-new-cluster");
        if !is_init || scenario.lesson.is_some() {
            return None;
        }

        let node = &self.state.node;
        let was_member_at_start = scenario
            .nodes
            .iter()
            .any(|machine| machine.name == *node && machine.joined);
        let is_member = self.simulation().node_of(node).is_some();
        (was_member_at_start && is_member).then(tip::swarm_exists)
    }

    /// The tip for a line that has tried to reach the internet.
    fn internet_host(&self, line: &str) -> Option<Message> {
        let mesh = &self.simulation().swarm().mesh;
        let host = mesh.last_internet_host.as_deref()?;
        line.contains(host).then(|| tip::no_internet(host))
    }

    /// The tip for a line that has come too early, because no time passes between lines.
    fn take_clock_tip(&mut self, line: &TypedLine, words: &[&str]) -> Option<Message> {
        let now = self.now();
        let is_recent = |at: SimTime| at <= now && now < at + SECOND;
        let looks_at_swarm = has_docker_command(words, &["ls", "ps", "services"])
            || (self.exit_code != 0 && words.contains(&"curl"));

        if looks_at_swarm
            && is_recent(line.began_at)
            && has_changes_in_progress(self.simulation(), &self.state.node)
        {
            let memory = &mut self.tips;
            // A repeated command means that the user is polling, so show the tip again.
            let is_repeated = memory.polling_lines.contains(&line.text);
            if is_repeated || !memory.explained_clock_at.is_some_and(is_recent) {
                memory.explained_clock_at = Some(now);
                memory.polling_lines = vec![Arc::clone(&line.text)];
                return Some(tip::clock_stands());
            }
            memory.polling_lines.push(Arc::clone(&line.text));
        }

        if self.tips.has_failed && now < line.began_at + RETRY_NS_MAX {
            return self.missing_seconds(&line.text).map(tip::too_early);
        }
        None
    }

    /// After how many seconds a failed line works, if a person would have taken about so long to
    /// type it.
    fn missing_seconds(&self, line: &str) -> Option<u64> {
        // An idle swarm stays as it is.
        if self.simulation().is_settled() {
            return None;
        }

        let works_after = |seconds: u64| {
            let mut copy = self.clone();
            copy.pass_time(seconds * SECOND).is_ok() && copy.type_line(line).exit_code == 0
        };
        if !works_after(LONG_DELAY_SECONDS) || works_after(0) {
            None
        } else if works_after(SHORT_DELAY_SECONDS) {
            Some(SHORT_DELAY_SECONDS)
        } else {
            Some(LONG_DELAY_SECONDS)
        }
    }

    /// The tip for an address in a line that is neither a machine's nor in a network of containers.
    fn unknown_address(&self, line: &str) -> Option<Message> {
        let machines = &self.state.scenario.nodes;
        let words = line.split(|it: char| !it.is_ascii_digit() && it != '.');
        let mut addresses = words.filter_map(|word| Some((word, word.parse::<Ipv4Addr>().ok()?)));
        let (word, _) = addresses.find(|(word, address)| {
            let may_be_container = matches!(address.octets(), [10, 0, ..] | [172, 17..=20, ..])
                && !line.contains("swarm ");
            address.is_private()
                && !may_be_container
                && !line.contains("--subnet")
                && machines.iter().all(|it| it.address != *word)
        })?;

        let mut listed: Vec<String> = machines
            .iter()
            .take(TIP_COUNT_MAX)
            .map(|machine| format!("{} ({})", machine.address, machine.name))
            .collect();
        if machines.len() > TIP_COUNT_MAX {
            listed.push("...".to_owned());
        }
        Some(tip::no_such_address(word, &listed.join(", ")))
    }

    /// The tip for a file of the system that the last line has changed, and that nothing has read.
    fn unread_file(&self, line: &str) -> Option<Message> {
        let hosts_before = self.tips.hosts.as_ref()?;
        let hosts_after = &self.simulation().swarm().kernel.client;

        self.state.scenario.nodes.iter().find_map(|machine| {
            let before = hosts_before.files_at(&machine.name);
            let after = hosts_after.files_at(&machine.name);
            if before.is_same(after) {
                return None;
            }
            differing(before, after).find_map(|path| changed_file_tip(line, path, before, after))
        })
    }
}

/// Whether the words of a line have `docker` and one of these commands.
fn has_docker_command(words: &[&str], commands: &[&str]) -> bool {
    words.contains(&"docker") && commands.iter().any(|command| words.contains(command))
}

/// The tip for a path that a line has changed, if that change has no effect by itself.
fn changed_file_tip(line: &str, path: &str, before: &Files, after: &Files) -> Option<Message> {
    let exists = after.read(path).is_some();
    // A machine gets its first files with its first command, which a line may lack or undo.
    let is_initial_file = path == "/etc/hostname" && (before.read(path).is_none() || !exists);
    if path.ends_with('/') || is_initial_file {
        return None;
    }

    if path == ENGINE_CONFIG {
        let may_restart_engine = line.contains("start");
        (!may_restart_engine).then(tip::engine_config)
    } else if PROFILES.iter().any(|profile| path.starts_with(profile)) {
        exists.then(|| tip::unread_profile(path))
    } else if is_inert_system_file(path) {
        exists.then(|| tip::unread_file(path))
    } else {
        // Only a task can have written a protected file, through a mount.
        let is_protected = PathChange::Write.check(path).is_err();
        is_protected.then(|| tip::unread_file(path))
    }
}

/// Whether lists will change by themselves: tasks start, containers of removed tasks stop, or a
/// role changes.
pub(super) fn has_changes_in_progress(simulation: &Simulation, machine: &str) -> bool {
    if simulation.is_settled() {
        return false;
    }
    if !ConvergenceWatch::default().has_converged(simulation) {
        return true;
    }

    let swarm = simulation.swarm();
    let store = &swarm.kernel.store;
    let service_of = |task| store.service(store.task(task)?.service_id?);
    if let Some(node) = simulation.node_of(machine)
        && swarm
            .task_containers(node)
            .any(|container| service_of(container.task).is_none())
    {
        return true;
    }

    store.nodes().any(|node| {
        let should_be_manager = node.spec.desired_role == NodeRole::Manager;
        let is_manager = swarm.kernel.raft.member_on(node.id).is_some();
        should_be_manager != is_manager
    })
}
