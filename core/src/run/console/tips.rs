//! What a newcomer is told after a line. Tips are no part of its output, nor of the run.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::{Console, slips};
use crate::base::collections::FlatSet;
use crate::base::time::{SECOND, SimTime};
use crate::run::simulation::{ConvergenceWatch, Simulation};
use crate::shell::{HostShells, PathChange, differing, is_inert_system_file};
use crate::state::engine::ENGINE_CONFIG;
use crate::state::message::{Message, tip};
use crate::state::model::{Node, NodeRole};
use crate::state::registry;

/// A stack with many services would bury its own output.
const TIP_COUNT_MAX: usize = 4;

/// A failed line that has taken longer is not tried again.
const RETRY_NS_MAX: u64 = 30 * SECOND;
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
    /// The last line, and when it began.
    pub(super) last: Option<(Arc<str>, SimTime)>,
    /// The machine at which it was typed.
    pub(super) machine: String,
    /// Whether it has printed nothing of its own.
    pub(super) was_silent: bool,
    pub(super) has_failed: bool,
    /// Whether time passes after it.
    pub(super) has_running_clock: bool,
    /// The files of the machines before it.
    hosts: Option<HostShells>,
    /// The tips about services that were given. Each is given once.
    given: FlatSet<String>,
    /// When the clock was last explained.
    explained_clock_at: Option<SimTime>,
    /// The lines that have shown unfinished work since then.
    looks: Vec<Arc<str>>,
}

impl TipMemory {
    pub(super) fn begin(&mut self, line: &str, at: SimTime, machine: &str, hosts: HostShells) {
        machine.clone_into(&mut self.machine);
        (self.last, self.hosts) = (Some((line.into(), at)), Some(hosts));
        self.has_running_clock = false;
    }
}

impl Console {
    /// The tips for the last line: on the clock, on images, on what is not simulated, and on how to
    /// start without a swarm.
    pub fn take_tips(&mut self) -> Vec<Message> {
        let Some((line, from)) = self.tips.last.take() else {
            return Vec::new();
        };
        let words: Vec<&str> = line
            .split(|it: char| it.is_whitespace() || ";|&()".contains(it))
            .filter(|word| !word.is_empty())
            .collect();
        let has = |names: &[&str]| {
            words.contains(&"docker") && names.iter().any(|name| words.contains(name))
        };
        let (simulation, now) = (&self.state.simulation, self.now());
        let context = &simulation.swarm().kernel;
        let changed = context
            .store
            .services()
            .filter(|it| it.meta.updated_at >= from);
        let mut tips: Vec<Message> = changed
            .flat_map(|service| {
                let of_image = registry::tips(context, service).into_iter();
                of_image.chain(simulation.swarm().idle_spreads(service))
            })
            .filter(|tip| self.tips.given.insert(tip.to_string()))
            .take(TIP_COUNT_MAX)
            .collect();
        if self.exit_code != 0 && has(&["run", "pull"]) {
            let mut images = words.iter();
            tips.extend(images.find_map(|word| registry::misspelling(&context.settings, word)));
        }
        let (node, scenario) = (&self.state.node, &self.state.scenario);
        if self.exit_code != 0
            && words.windows(2).any(|pair| pair == ["swarm", "init"])
            && !words.contains(&"--force-new-cluster")
            && scenario.lesson.is_none()
            && scenario
                .nodes
                .iter()
                .any(|it| it.name == *node && it.joined)
            && simulation.node_of(node).is_some()
        {
            tips.push(tip::swarm_exists());
        }
        let host = simulation.swarm().mesh.last_internet_host.as_deref();
        let host = host.filter(|host| self.exit_code != 0 && line.contains(host));
        tips.extend(host.map(tip::no_internet));
        if self.tips.was_silent && has(&["logs"]) && !line.contains(['|', '>', '(']) {
            tips.push(tip::empty_log());
        }
        tips.extend(self.unread_file(&line));
        tips.extend(slips::of_pasted(&line, self.tips.has_failed));
        tips.extend(self.variable_of_other_machine(&line));
        if self.tips.has_failed {
            tips.extend(self.container_meant(&line));
            tips.extend(self.unknown_address(&line));
        }
        if self.tips.has_running_clock {
            return tips;
        }
        let is_recent = |at: SimTime| at <= now && now < at + SECOND;
        let looks =
            has(&["ls", "ps", "services"]) || self.exit_code != 0 && words.contains(&"curl");
        if looks && is_recent(from) && has_changes_in_progress(simulation, node) {
            let memory = &mut self.tips;
            // A repeated command means that the user is polling, so show the tip again.
            if !memory.explained_clock_at.is_some_and(is_recent) || memory.looks.contains(&line) {
                memory.explained_clock_at = Some(now);
                memory.looks.clear();
                tips.push(tip::clock_stands());
            }
            memory.looks.push(Arc::clone(&line));
        }
        if self.tips.has_failed && !tips.contains(&tip::clock_stands()) && now < from + RETRY_NS_MAX
        {
            tips.extend(self.missing_seconds(&line).map(tip::too_early));
        }
        tips
    }

    /// After how many seconds a failed line works, if a person would have taken about so long to
    /// type it.
    fn missing_seconds(&self, line: &str) -> Option<u64> {
        // An idle swarm stays as it is.
        if self.simulation().is_settled() {
            return None;
        }
        let works_after = |seconds: &u64| {
            let mut copy = self.clone();
            copy.pass_time(seconds * SECOND).is_ok() && copy.type_line(line).exit_code == 0
        };
        let [at_once, soon, late] = [0, 5, 20];
        (works_after(&late) && !works_after(&at_once))
            .then(|| if works_after(&soon) { soon } else { late })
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
        let known = machines.iter().take(TIP_COUNT_MAX);
        let mut known: Vec<String> = known
            .map(|it| format!("{} ({})", it.address, it.name))
            .collect();
        known.extend((machines.len() > TIP_COUNT_MAX).then(|| "...".to_owned()));
        Some(tip::no_such_address(word, &known.join(", ")))
    }

    /// The tip for a file of the system that the last line has changed, and that nothing has read.
    fn unread_file(&self, line: &str) -> Option<Message> {
        let (before, after) = (
            self.tips.hosts.as_ref()?,
            &self.simulation().swarm().kernel.client,
        );
        self.state.scenario.nodes.iter().find_map(|machine| {
            let (before, after) = (
                before.files_at(&machine.name),
                after.files_at(&machine.name),
            );
            // A machine gets its first files with its first command, which a line may lack or undo.
            let is_given = |path: &str| {
                path == "/etc/hostname" && before.read(path).and(after.read(path)).is_none()
            };
            if before.is_same(after) {
                return None;
            }
            differing(before, after)
                .filter(|it| !it.ends_with('/') && !is_given(it))
                .find_map(|path| {
                    if path == ENGINE_CONFIG {
                        (!line.contains("start")).then(tip::engine_config)
                    } else if PROFILES.iter().any(|it| path.starts_with(it)) {
                        after.read(path).map(|_| tip::unread_profile(path))
                    } else if is_inert_system_file(path) {
                        after.read(path).map(|_| tip::unread_file(path))
                    } else {
                        // Only a task gets this far, through a mount.
                        PathChange::Write
                            .check(path)
                            .err()
                            .map(|_| tip::unread_file(path))
                    }
                })
        })
    }
}

/// Whether lists will change by themselves: tasks start, containers of removed tasks stop, or a
/// role changes.
pub(super) fn has_changes_in_progress(simulation: &Simulation, machine: &str) -> bool {
    let (swarm, here) = (simulation.swarm(), simulation.node_of(machine));
    let (store, raft) = (&swarm.kernel.store, &swarm.kernel.raft);
    let is_removed = |task| {
        let service = store
            .task(task)
            .and_then(|it| store.service(it.service_id?));
        service.is_none()
    };
    let changes_role = |node: &Node| {
        (node.spec.desired_role == NodeRole::Manager) != raft.member_on(node.id).is_some()
    };
    !simulation.is_settled()
        && (!ConvergenceWatch::default().has_converged(simulation)
            || here.is_some_and(|at| swarm.task_containers(at).any(|it| is_removed(it.task)))
            || store.nodes().any(|node| changes_role(node)))
}
