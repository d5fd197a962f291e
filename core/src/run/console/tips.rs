//! What a newcomer is told after a line. Tips are no part of its output, nor of the run.

use std::sync::Arc;

use super::Console;
use crate::base::collections::FlatSet;
use crate::base::time::{SECOND, SimTime};
use crate::run::simulation::ConvergenceWatch;
use crate::state::message::{Message, tip};
use crate::state::model::{Node, NodeRole};
use crate::state::registry;

/// A stack with many services would bury its own output.
const TIP_COUNT_MAX: usize = 4;

/// What a console remembers for its tips.
#[derive(Clone, Debug, Default)]
pub(super) struct TipMemory {
    /// The last line, and when it began.
    pub(super) last: Option<(Arc<str>, SimTime)>,
    /// Whether it has printed nothing of its own.
    pub(super) was_silent: bool,
    /// The tips about services that were given. Each is given once.
    given: FlatSet<String>,
    /// When the clock was last explained.
    explained_clock_at: Option<SimTime>,
    /// The lines that have shown unfinished work since then.
    looks: Vec<Arc<str>>,
}

impl Console {
    /// The tips for the last line: on the clock, on images, on what is not simulated, and on how to start without a swarm.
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
            .flat_map(|service| registry::tips(context, service))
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
        if line.contains("/etc/docker/daemon.json") {
            tips.push(tip::engine_config());
        }
        let is_recent = |at: SimTime| at <= now && now < at + SECOND;
        let looks =
            has(&["ls", "ps", "services"]) || self.exit_code != 0 && words.contains(&"curl");
        if looks && is_recent(from) && self.is_at_work() {
            let memory = &mut self.tips;
            // A repeated command means that the user is polling, so show the tip again.
            if !memory.explained_clock_at.is_some_and(is_recent) || memory.looks.contains(&line) {
                memory.explained_clock_at = Some(now);
                memory.looks.clear();
                tips.push(tip::clock_stands());
            }
            memory.looks.push(line);
        }
        tips
    }

    /// Whether lists will change by themselves: tasks start, containers of removed tasks stop, or a role changes.
    fn is_at_work(&self) -> bool {
        let simulation = self.simulation();
        let (swarm, here) = (simulation.swarm(), simulation.node_of(&self.state.node));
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
}
