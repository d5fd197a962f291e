//! The commands that describe the swarm: `status`, `explain`, `raft` and `tasks`.

use std::fmt::Write as _;

use crate::base::collections::StableSort as _;
use crate::base::text_layout::left_aligned;
use crate::docker::cli::print::natural;
use crate::run::console::names::is_wanted;
use crate::run::console::state::ConsoleState;
use crate::run::console::{Console, ConsoleResult, parse_time, short_time};
use crate::run::report::finding::{self, FindingKind, SwarmFinding};
use crate::run::report::verdict::{AssumptionKind, Verdict};
use crate::run::report::{problems, stalls, why};
use crate::run::view::raft_table;
use crate::state::model::{Node, ServiceMode, Task};
use crate::swarm::ServiceStatus;

/// The maximum number of rows of an overview; docker's tables have all rows.
const ROW_COUNT_MAX: usize = 200;

impl Console {
    /// `status`: services, nodes, and what is wrong.
    pub(super) fn status(&self) -> String {
        let mut text = String::new();
        self.write_services(&mut text);
        self.write_nodes(&mut text);
        self.write_stranded_workers(&mut text);
        text += &self.state.stalls();
        self.write_findings(&mut text);
        self.write_caveats(&mut text);
        text
    }

    fn write_services(&self, text: &mut String) {
        for service in self.store().services().take(ROW_COUNT_MAX) {
            let status = ServiceStatus::of(self.state.simulation.swarm(), service);
            let name = service.name();
            let present = status.present();
            let wanted = status.wanted;
            let what = if status.is_job { "complete" } else { "running" };

            let _ = write!(text, "service {name:<20} {present}/{wanted} {what}");
            if !matches!(service.spec.mode, ServiceMode::Replicated { .. }) {
                let _ = write!(text, " ({})", service.spec.mode.as_str());
            }
            if status.outdated > 0 {
                let _ = write!(text, ", {} outdated", status.outdated);
            }
            text.push('\n');
        }
    }

    fn write_nodes(&self, text: &mut String) {
        let store = self.store();
        for node in store.nodes().take(ROW_COUNT_MAX) {
            let tasks = store.tasks_of_node(node.id);
            let count = tasks.filter(|task| is_wanted(task)).count();
            let state = node.status.state;
            let availability = node.spec.availability;
            let noun = if count == 1 { "task" } else { "tasks" };
            let hostname = left_aligned(node.hostname(), 20);
            let _ = writeln!(
                text,
                "node    {hostname} {state}, {availability}, {count} {noun}"
            );
        }
    }

    fn write_stranded_workers(&self, text: &mut String) {
        let swarm = self.state.simulation.swarm();
        let reasons = self.store().nodes().filter_map(|it| swarm.why_stranded(it));
        for reason in reasons.take(ROW_COUNT_MAX) {
            let _ = writeln!(text, "! {reason}");
        }
    }

    /// Writes the findings that the stalls do not cover.
    fn write_findings(&self, text: &mut String) {
        let simulation = &self.state.simulation;
        let is_no_stall = |finding: &SwarmFinding| {
            finding.kind.is_event()
                || matches!(
                    finding.kind,
                    FindingKind::Loop | FindingKind::Locked | FindingKind::Requests
                )
        };

        for finding in finding::of(simulation).into_iter().filter(is_no_stall) {
            let _ = match &finding.remedy {
                _ if finding.is_over => writeln!(text, "· earlier: {finding}"),
                Some(remedy) => writeln!(text, "! {finding}\n  → {remedy}"),
                None => writeln!(text, "! {finding}"),
            };
        }
    }

    /// Writes what was not simulated, may go either way, or was assumed.
    fn write_caveats(&self, text: &mut String) {
        let simulation = &self.state.simulation;
        let verdict = Verdict::of(simulation, &problems::of_containers(simulation));
        for what in verdict.not_simulated {
            let _ = writeln!(text, "! {what}");
        }
        for race in &verdict.races {
            let _ = writeln!(text, "? race: {race}");
        }
        for assumption in &verdict.assumed {
            // Users of the shell make up their images.
            if !assumption.is(AssumptionKind::Image) {
                let _ = writeln!(text, "? assumed: {assumption}\n    → {}", assumption.remedy);
            }
        }
    }

    /// `explain`
    pub(super) fn explain(&self, operands: &str) -> ConsoleResult {
        let words: Vec<&str> = operands.split_whitespace().collect();
        match words.as_slice() {
            [name] => why::ask_about(self.simulation(), name).map(|why| why.to_string()),
            [name, "at", time] => {
                let at = parse_time(time)?;
                if at > self.now() {
                    return Err(format!("{} is in the future", short_time(at)));
                }

                let mut past = self.simulation().fork();
                past.seek(at);
                why::ask_about(&past, name).map(|why| why.to_string())
            }
            _ => Err("usage: explain TASK|SERVICE|NODE [at 30s]".to_owned()),
        }
    }

    /// `raft`: the managers.
    pub(super) fn raft(&self) -> String {
        raft_table(&self.state.simulation.swarm().kernel)
    }

    /// `tasks`: the current tasks.
    pub(super) fn tasks(&self) -> String {
        let store = self.store();
        let mut tasks: Vec<(String, &Task)> = store
            .tasks()
            .filter(|task| is_wanted(task))
            .map(|task| (store.task_name(task), &**task))
            .collect();
        tasks.order_by(|(a, _), (b, _)| natural(a, b));

        let mut text = String::new();
        for (name, task) in tasks.into_iter().take(ROW_COUNT_MAX) {
            let node = task.node_id.and_then(|id| store.node(id));
            let hostname = node.map_or("-", |node| Node::hostname(node));
            let state = task.status.state;
            let _ = write!(text, "{name:<20} {state:<10} {hostname}");
            let _ = match task.status.err.as_str() {
                "" => writeln!(text),
                error => writeln!(text, "  {error}"),
            };
        }
        text
    }
}

impl ConsoleState {
    /// What is stalled.
    pub(super) fn stalls(&self) -> String {
        stalls::render(&stalls::of(&self.simulation))
    }
}
