//! Tries small changes against a finding, and searches again with each.

use std::cell::Cell;

use serde::Serialize;
use serde_json::json;

use super::GoOn;
use super::batch::SequenceBatch;
use super::findings::{Coverage, SequenceFindings};
use super::operations::{replicas, twin, zone_keys};
use super::perform::next_second;
use super::space::{SearchSpace, SequenceBranch, SequencePath, SequencePlayer, SequenceResult};
use super::story::Counterexample;
use super::tree::SequenceTree;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::diagnostic::Span;
use crate::base::time::MINUTE;
use crate::run::scenario::{NodeSetup, Operation, Scenario, When};
use crate::run::simulation::Simulation;
use crate::shell::quoted;
use crate::state::model::{RestartCondition, Service, UpdateOrder};
use crate::swarm::Swarm;
use crate::tools::explore::requirement::Requirement;

/// Changes are tried for this many services, and with this many kinds of new nodes.
const SUBJECTS_MAX: usize = 3;

/// The changes that were tried against a finding.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RemedyTrial {
    /// The smallest change that removes the finding and adds none.
    pub found: Option<TestedRemedy>,
    /// The changes that do not.
    pub rejected: Vec<String>,
    /// The changes for which no run was left.
    pub untried: Vec<String>,
}

/// A change with which a requirement holds.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TestedRemedy {
    /// The change in words.
    pub what: String,
    /// The command that makes it; none for a new node.
    pub command: Option<String>,
    /// The same in the service's entry of a stack file.
    pub stack_line: Option<String>,
    /// What was searched with it.
    pub coverage: Coverage,
}

/// A change to try. The smaller ones come first.
enum RemedyChange {
    /// Flags of `docker service update`, and the same below `deploy`.
    Spec {
        service: String,
        flags: String,
        keys: String,
        adds_replica: bool,
    },
    ForcedUpdate(String),
    Node(Box<NodeSetup>),
}

impl RemedyChange {
    fn command(&self) -> Option<String> {
        match self {
            Self::Spec { service, flags, .. } => Some(format!(
                "docker service update --detach {flags} {}",
                quoted(service)
            )),
            Self::ForcedUpdate(service) => {
                Some(format!("docker service update --force {}", quoted(service)))
            }
            Self::Node(_) => None,
        }
    }
}

impl SequenceBatch {
    /// Tries remedies for the requirement with this index. None unless operations break it and the search asks for them. All findings share as
    /// many runs as the search may have.
    pub fn remedy(
        &self,
        findings: &SequenceFindings,
        index: usize,
        go_on: GoOn<'_>,
    ) -> Option<RemedyTrial> {
        let story = findings
            .requirements
            .get(index)?
            .counterexample
            .as_ref()
            .filter(|it| it.steps.len() > 1)?;
        if findings.is_interrupted || !self.space.search.tries_remedies {
            return None;
        }
        let mut left = self.space.search.run_count_max
            / findings
                .requirements
                .iter()
                .filter(|it| it.counterexample.is_some())
                .count();
        let (start, mut trial) = (self.space.start(story.seed), RemedyTrial::default());
        for (what, change) in candidates(&self.space, start.run.swarm(), index, story) {
            let Some(mut space) = changed(&self.space, &start, &change) else {
                trial.rejected.push(what);
                continue;
            };
            // A requirement may break as it did, but not sooner.
            let lengths: Vec<usize> = space
                .requirements
                .iter()
                .map(|judged| {
                    let known = findings.requirements.iter().find(|it| {
                        it.requirement == judged.promise
                            && it.requirement != findings.requirements[index].requirement
                    });
                    known
                        .and_then(|it| it.counterexample.as_ref())
                        .map_or(usize::MAX, |it| it.operations().count())
                })
                .collect();
            let is_worse = |length: usize, result: &SequenceResult| {
                result.broken.iter().any(|&it| length < lengths[it])
            };
            let mut branch = space.start(story.seed);
            let repeats = story.operations().zip(1..).any(|(operation, length)| {
                space.perform(&mut branch, operation);
                is_worse(length, &space.result(&branch))
            });
            if repeats {
                trial.rejected.push(what);
                continue;
            }
            if left <= space.operations.len() || !go_on(0, 0) {
                trial.untried.push(what);
                continue;
            }
            space.search.run_count_max = left;
            match search_again(&space, &is_worse, go_on) {
                Ok(coverage) => {
                    let stack_line = match &change {
                        RemedyChange::Spec { keys, .. } => Some(format!("deploy: {{{keys}}}")),
                        _ => None,
                    };
                    trial.found = Some(TestedRemedy {
                        what,
                        command: change.command(),
                        stack_line,
                        coverage,
                    });
                    break;
                }
                Err(runs) => {
                    left = left.saturating_sub(runs);
                    trial.rejected.push(what);
                }
            }
        }
        Some(trial)
    }
}

/// What was covered, or the number of runs up to the first that is worse.
fn search_again(
    space: &SearchSpace,
    is_worse: &dyn Fn(usize, &SequenceResult) -> bool,
    go_on: GoOn<'_>,
) -> Result<Coverage, usize> {
    let has_failed = Cell::new(false);
    let go_on = |done, all| !has_failed.get() && go_on(done, all);
    let mut see = |(_, path): &SequencePath, result: &SequenceResult| {
        has_failed.set(is_worse(path.len(), result));
        has_failed.get()
    };
    let (tree, mut player) = (
        SequenceTree::grow(space, &go_on, &mut see),
        SequencePlayer::default(),
    );
    let mut played = tree.results.len();
    while let Some(run) = tree
        .runs
        .get(played)
        .filter(|_| go_on(played, tree.runs.len()))
    {
        see(
            &run.path,
            &space.result(player.reach(space, run.path.0, &run.path.1)),
        );
        played += 1;
    }
    if has_failed.get() {
        Err(played)
    } else {
        Ok(tree.coverage(space, played))
    }
}

/// The search with a change. None if the cluster refuses it, or has no room for it.
fn changed(
    original: &SearchSpace,
    start: &SequenceBranch,
    change: &RemedyChange,
) -> Option<SearchSpace> {
    let mut space = original.clone();
    match change {
        RemedyChange::ForcedUpdate(service) => space.afterwards = Some(Operation::update(service)),
        RemedyChange::Node(node) => space.scenario.nodes.push(NodeSetup::clone(node)),
        // Only a service without volumes gets a second replica.
        RemedyChange::Spec {
            service,
            adds_replica,
            ..
        } => space.requirements.retain(|it| {
            !(*adds_replica
                && it.promise
                    == Requirement::Alone {
                        service: service.clone(),
                    })
        }),
    }
    let (operation, mut branch) = match change {
        RemedyChange::ForcedUpdate(_) => return Some(space),
        RemedyChange::Node(node) => (
            Operation::join(&node.name),
            space.start(start.run.swarm().kernel.settings.seed),
        ),
        RemedyChange::Spec { .. } => (Operation::run(&change.command()?), start.clone()),
    };
    space.perform(&mut branch, &operation);
    let troubles = |run: &Simulation| {
        run.failed_lines().len()
            + run
                .swarm()
                .kernel
                .store
                .tasks()
                .filter(|it| it.is_wanted() && it.node_id.is_none())
                .count()
    };
    if troubles(&branch.run) > troubles(&start.run) {
        return None;
    }
    // The change is made once, so the requirements apply when it is complete. Other seeds may take longer.
    space.begins_at = next_second(&branch.run) + MINUTE;
    for judged in &mut space.requirements {
        if let When::Always { from, .. } = &mut judged.expectation.when {
            *from = space.begins_at;
        }
    }
    space.derive_operations(&branch).ok()?;
    space.scenario.steps.append(&mut branch.steps);
    Some(space)
}

/// The changes with their descriptions, the smallest first.
fn candidates(
    space: &SearchSpace,
    swarm: &Swarm,
    index: usize,
    story: &Counterexample,
) -> Vec<(String, RemedyChange)> {
    let judged = &space.requirements[index];
    let mut names = judged.expectation.claim.services();
    for other in story.steps[0].placement.keys() {
        if !names.contains(&other.as_str()) {
            names.push(other);
        }
    }
    let services: Vec<_> = names
        .iter()
        .filter_map(|it| swarm.kernel.store.service_by_name(it))
        .take(SUBJECTS_MAX)
        .collect();
    let mut all = Vec::new();
    for service in &services {
        all.extend(spec_changes(
            swarm,
            &space.scenario,
            service,
            matches!(judged.promise, Requirement::Alone { .. }),
        ));
        all.push((
            format!(
                "update {} after each maintenance and outage",
                service.name()
            ),
            RemedyChange::ForcedUpdate(service.name().to_owned()),
        ));
    }
    let mut kinds: Vec<NodeSetup> = Vec::new();
    let models = services
        .iter()
        .take(1)
        .flat_map(|it| swarm.eligible_nodes(it))
        .filter_map(|node| {
            space
                .scenario
                .nodes
                .iter()
                .find(|it| it.name == node.hostname())
        });
    // A twin of a node that a service is bound to would not have its data.
    for model in models.filter(|_| services[0].spec.task.container.mounts.is_empty()) {
        let node = NodeSetup {
            span: Span::default(),
            ..twin(&space.scenario, model, "added-node")
        };
        if kinds.len() < SUBJECTS_MAX && !kinds.contains(&node) {
            kinds.push(node.clone());
            all.push((
                format!("add a worker like {}", model.name),
                RemedyChange::Node(Box::new(node)),
            ));
        }
    }
    all.order_by_key(|(_, change)| match change {
        RemedyChange::Spec {
            adds_replica: false,
            ..
        } => 0,
        RemedyChange::ForcedUpdate(_) => 1,
        RemedyChange::Spec { .. } => 2,
        RemedyChange::Node(_) => 3,
    });
    all
}

fn spec_changes(
    swarm: &Swarm,
    scenario: &Scenario,
    service: &Service,
    must_be_alone: bool,
) -> Vec<(String, RemedyChange)> {
    let (name, task, mut all) = (service.name(), &service.spec.task, Vec::new());
    let mut add = |what: String, flags: &str, keys: &str, adds_replica| {
        all.push((
            what,
            RemedyChange::Spec {
                service: name.to_owned(),
                flags: flags.to_owned(),
                keys: keys.to_owned(),
                adds_replica,
            },
        ))
    };
    let policy = task.restart.unwrap_or_default();
    if policy.max_attempts > 0 {
        add(
            format!("restart {name} without a limit"),
            "--restart-max-attempts 0",
            "restart_policy: {max_attempts: 0}",
            false,
        );
    }
    if policy.condition != RestartCondition::Any {
        add(
            format!("restart {name} whenever it ends"),
            "--restart-condition any",
            "restart_policy: {condition: any}",
            false,
        );
    }
    let Some(count) = replicas(service) else {
        return all;
    };
    let may_run_twice = count > 1 || task.container.mounts.is_empty() && !must_be_alone;
    let nodes = swarm.eligible_nodes(service).count().max(1) as u64;
    // The loosest limit leaves the most room.
    let limits = |count: u64| {
        let limits: FlatSet<u64> = [count.div_ceil(nodes), count.div_ceil((nodes - 1).max(1))]
            .into_iter()
            .collect();
        limits
            .into_iter()
            .rev()
            .filter(move |&it| it < count && it != task.placement.max_replicas)
    };
    for most in limits(count) {
        add(
            format!("at most {most} of {name} per node"),
            &format!("--replicas-max-per-node {most}"),
            &format!("placement: {{max_replicas_per_node: {most}}}"),
            false,
        );
    }
    for label in zone_keys(swarm, scenario)
        .into_iter()
        .map(|key| format!("node.labels.{key}"))
        .filter(|it| count > 1 && !task.placement.preferences.contains(it))
    {
        add(
            format!("spread {name} over {label}"),
            &format!(
                "--placement-pref-add {}",
                quoted(&format!("spread={label}"))
            ),
            &format!("placement: {{preferences: [{{spread: {}}}]}}", json!(label)),
            false,
        );
    }
    let starts_first = service
        .spec
        .update
        .is_some_and(|it| it.order == UpdateOrder::StartFirst);
    if starts_first || may_run_twice {
        let order = if starts_first {
            "stop-first"
        } else {
            "start-first"
        };
        add(
            format!("update {name} {order}"),
            &format!("--update-order {order} --rollback-order {order}"),
            &format!("update_config: {{order: {order}}}, rollback_config: {{order: {order}}}"),
            false,
        );
    }
    if count > 1 && service.spec.update.is_some_and(|it| it.parallelism != 1) {
        add(
            format!("update one task of {name} at a time"),
            "--update-parallelism 1 --rollback-parallelism 1",
            "update_config: {parallelism: 1}, rollback_config: {parallelism: 1}",
            false,
        );
    }
    if may_run_twice {
        let more = count + 1;
        add(
            format!("{more} replicas of {name}"),
            &format!("--replicas {more}"),
            &format!("replicas: {more}"),
            true,
        );
        for most in limits(more) {
            add(
                format!("{more} replicas of {name}, at most {most} per node"),
                &format!("--replicas {more} --replicas-max-per-node {most}"),
                &format!("replicas: {more}, placement: {{max_replicas_per_node: {most}}}"),
                true,
            );
        }
    }
    all
}
