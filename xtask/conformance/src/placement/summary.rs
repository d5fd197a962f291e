//! Compares the model's own run through all steps with the summary of the recorded runs.

use std::collections::{BTreeMap, BTreeSet};

use swarmlab_core::model::Node;

use super::cluster::Cluster;
use super::vector::{Branches, Outcome, Summary, Vector};
use crate::Difference;

/// Plays all steps, and returns where the outcome after each does not fit the step's summary.
pub(super) fn differences(vector: &Vector, mut cluster: Cluster) -> Vec<Difference> {
    let mut differences = Vec::new();
    differences.extend(Difference::between(
        "summaries",
        &vector.steps.len(),
        &vector.summary.len(),
    ));

    // The summary lacks the total number of tasks, which is the same in every run. A run lists only
    // the outcomes that a step has changed, so those of the first are accumulated.
    let mut first_run = BTreeMap::new();
    for (index, (step, summary)) in vector.steps.iter().zip(&vector.summary).enumerate() {
        cluster.apply(step);
        cluster.run_until_idle();
        let outcomes = cluster.outcomes();
        if let Some(after) = vector.runs.first().and_then(|run| run.after.get(index)) {
            first_run.extend(after.clone());
        }

        for (service, summary) in summary {
            let check = SummaryCheck {
                what: format!("after step {} ({service})", index + 1),
                summary,
                outcome: &outcomes[service],
                branches: branches(&cluster, service, &outcomes[service]),
                node_names: &cluster.node_names,
            };
            differences.extend(check.differences(first_run.get(service)));
        }
    }
    differences
}

/// Whether the model left tasks on a node that was removed later. Then the summary depends on an
/// earlier random choice, and may lack the outcome of the model's choice.
pub(super) fn has_tasks_on_gone_nodes(vector: &Vector, mut cluster: Cluster) -> bool {
    for step in &vector.steps {
        cluster.apply(step);
        cluster.run_until_idle();
    }

    let store = &cluster.swarm.kernel.store;
    store.tasks().any(|task| {
        task.node_id
            .is_some_and(|node| node.index() < cluster.nodes.len() && store.node(node).is_none())
    })
}

/// The outcome of a service after a step, and the summary that it has to fit.
struct SummaryCheck<'j> {
    what: String,
    summary: &'j Summary,
    outcome: &'j Outcome,
    /// The number of tasks by branch, for every level.
    branches: Vec<BTreeMap<String, u32>>,
    node_names: &'j [String],
}

impl SummaryCheck<'_> {
    fn differences(&self, recorded: Option<&Outcome>) -> Vec<Difference> {
        let mut differences = Vec::new();
        // The total number of tasks is the same in every run.
        let total =
            |outcome: &Outcome| outcome.on.iter().sum::<u32>() + outcome.un + outcome.shutdown;
        let expected = recorded.map(total);
        differences.extend(self.difference("total", &expected, &Some(total(self.outcome))));

        if self.summary.incomplete {
            // The lists are incomplete, so another outcome is not an error in itself. `replay`
            // checks whether the model can do what was recorded.
            if let Some(counts) = &self.summary.per_node_counts {
                differences.extend(self.difference("counts", counts, &self.counts()));
            }
            return differences;
        }

        differences.extend(self.placement());
        for expected in &self.summary.branches {
            differences.extend(self.branch_difference(expected));
        }
        let unassigned = &self.summary.unassigned;
        if !unassigned.contains(&self.outcome.un) {
            differences.push(self.not_listed("unassigned", unassigned, &self.outcome.un));
        }

        differences.extend(self.error_texts());
        differences
    }

    fn error_texts(&self) -> Option<Difference> {
        let texts: BTreeSet<&String> = self.outcome.errs.keys().collect();
        let listed: BTreeSet<&String> = self.summary.errs.iter().collect();
        if self.summary.stable {
            return self.difference("texts", &listed, &texts);
        }
        (!texts.is_subset(&listed)).then(|| self.not_listed("texts", &listed, &texts))
    }

    fn placement(&self) -> Option<Difference> {
        let nothing = BTreeMap::new();
        match (&self.summary.per_node_counts, &self.summary.multisets) {
            (Some(counts), _) => self.difference("counts", counts, &self.counts()),
            (None, None) => self.difference("counts", &nothing, &self.counts()),
            (None, Some(listed)) => {
                let actual = descending(self.counts().into_values());
                let is_listed = listed.contains(&actual);
                (!is_listed).then(|| self.not_listed("numbers on nodes", listed, &actual))
            }
        }
    }

    fn branch_difference(&self, expected: &Branches) -> Option<Difference> {
        let what = format!("branches of level {}", expected.level);
        let Some(actual) = self.branches.get(expected.level.wrapping_sub(1)) else {
            return Some(self.not_listed(&what, expected, &"no such level"));
        };
        match (&expected.counts, &expected.multisets) {
            (Some(counts), _) => self.difference(&what, counts, actual),
            (None, Some(listed)) => {
                let actual = descending(actual.values().copied());
                (!listed.contains(&actual)).then(|| self.not_listed(&what, listed, &actual))
            }
            (None, None) => Some(self.not_listed(&what, expected, actual)),
        }
    }

    /// The number of tasks by node, without nodes that have none.
    fn counts(&self) -> BTreeMap<String, u32> {
        self.node_names
            .iter()
            .zip(&self.outcome.on)
            .filter(|&(_, &count)| count > 0)
            .map(|(name, &count)| (name.clone(), count))
            .collect()
    }

    fn difference<T: PartialEq + std::fmt::Debug>(
        &self,
        what: &str,
        expected: &T,
        actual: &T,
    ) -> Option<Difference> {
        Difference::between(format!("{what} {}", self.what), expected, actual)
    }

    fn not_listed(
        &self,
        what: &str,
        listed: &dyn std::fmt::Debug,
        actual: &dyn std::fmt::Debug,
    ) -> Difference {
        Difference {
            what: format!("{what} {}", self.what),
            expected: format!("one of {listed:?}"),
            actual: format!("{actual:?}"),
        }
    }
}

fn descending(counts: impl Iterator<Item = u32>) -> Vec<u32> {
    let mut counts: Vec<u32> = counts.collect();
    counts.sort_unstable_by(|left, right| right.cmp(left));
    counts
}

/// The number of tasks in each branch of each level, including removed nodes.
fn branches(cluster: &Cluster, service: &str, outcome: &Outcome) -> Vec<BTreeMap<String, u32>> {
    let levels = effective_levels(cluster.spread(service));
    let mut counts = vec![BTreeMap::new(); levels.len()];
    for (node, task_count) in cluster.nodes.iter().zip(&outcome.on) {
        let mut path = String::new();
        for (depth, counts) in counts.iter_mut().enumerate() {
            if depth > 0 {
                path.push('|');
            }
            path.push_str(branch_value(levels[depth], node));
            *counts.entry(path.clone()).or_insert(0) += task_count;
        }
    }
    counts
}

/// A label whose values the tasks are spread over.
#[derive(Clone, Copy, Debug)]
pub(super) enum Level<'d> {
    Node(&'d str),
    Engine(&'d str),
}

impl<'d> Level<'d> {
    /// The name of the label.
    pub(super) const fn label(self) -> &'d str {
        match self {
            Self::Node(label) | Self::Engine(label) => label,
        }
    }
}

/// The valid spread descriptors. They are parsed independently of the model, so that an error there
/// is not repeated here.
pub(super) fn effective_levels(descriptors: &[String]) -> Vec<Level<'_>> {
    descriptors
        .iter()
        .filter_map(|text| {
            let node = label_after(text, "node.labels.").map(Level::Node);
            node.or_else(|| label_after(text, "engine.labels.").map(Level::Engine))
        })
        .collect()
}

fn label_after<'d>(text: &'d str, prefix: &str) -> Option<&'d str> {
    let (start, label) = text.split_at_checked(prefix.len())?;
    (start.eq_ignore_ascii_case(prefix) && !label.is_empty()).then_some(label)
}

/// The node's branch at a level: its value of the label.
pub(super) fn branch_value<'n>(level: Level<'_>, node: &'n Node) -> &'n str {
    let value = match level {
        Level::Node(label) => node.spec.annotations.labels.get(label),
        Level::Engine(label) => node
            .description
            .as_ref()
            .and_then(|description| description.engine.as_ref())
            .and_then(|engine| engine.labels.get(label)),
    };
    value.map_or("", String::as_str)
}
