//! Finds the nodes and task slots that are interchangeable in a scenario, so that a search only has
//! to try one of them. The result is a [`Symmetry`].
//!
//! When in doubt, nodes count as different: a name that occurs anywhere sets a node apart, and so
//! does a command that may compute a name.

use std::cell::Cell;
use std::sync::Arc;

use super::unrelated::Unrelated;
use crate::base::collections::FlatSet;
use crate::docker::cli::Invocation;
use crate::run::scenario::{Action, Claim, NodeSetup, ParsedScenario, PlacementClaim};
use crate::run::simulation::RunOptions;
use crate::shell::{Call, Line, UNKNOWN};
use crate::state::chance::Symmetry;
use crate::state::constraint::Constraint;
use crate::state::context::Ties;
use crate::state::facts::{digest, digest_all};
use crate::state::model::{Availability, Node, NodeRole};
use crate::swarm::Swarm;
use crate::tools::rehearse::live_nodes;

/// Whether the search enumerates ties and timings. Otherwise its seeds decide them.
pub(crate) fn enumerates_choices(
    scenario: &ParsedScenario,
    options: &RunOptions,
    seed_count: u64,
) -> bool {
    let is_fixed = scenario.fixes_ties || scenario.ties == Ties::Seeded || options.ties.is_some();
    !is_fixed && seed_count <= 1
}

/// Whether an expectation depends on randomness that a search cannot enumerate: when requests are
/// sent, and how fast gossip spreads.
pub(crate) fn has_unenumerable_randomness(scenario: &ParsedScenario) -> bool {
    scenario
        .expectations
        .iter()
        .any(|it| depends_on_unenumerable_randomness(&it.claim))
}

/// Whether an expectation's [`Claim`] depends on the timing of requests or gossip, which a search
/// cannot enumerate.
pub(crate) fn depends_on_unenumerable_randomness(claim: &Claim) -> bool {
    matches!(claim.strict(), Claim::Traffic(_) | Claim::Page(_))
}

/// What the commands of a scenario can tell apart.
struct CommandReferences {
    /// The commands as they are written, and their words as the shell expands them.
    texts: Vec<String>,
    /// Whether a word or an input is only known in a run, so that it may name any node.
    is_open: bool,
    /// Whether a service may be scaled down. Slot numbers then decide which tasks are removed.
    may_scale: bool,
}

impl CommandReferences {
    fn of(scenario: &ParsedScenario) -> Self {
        let lines = scenario.steps.iter().filter_map(|it| match &it.action {
            Action::Run { line, .. } => Some(line.as_str()),
            _ => None,
        });
        // Read all steps as one script, because a variable lasts into the later ones.
        let text = lines.collect::<Vec<_>>().join("\n");
        let has_stack = Cell::new(!scenario.existing.services.is_empty());
        let may_scale = Cell::new(false);
        let note = |call: &Call| {
            let scales = Invocation::of_call(call).is_some_and(|it| match it.path[..] {
                ["service", "scale"] => true,
                ["service", "update"] => it.matches.changed("replicas"),
                ["stack", "deploy"] => has_stack.replace(true),
                _ => false,
            });
            may_scale.set(may_scale.get() || scales);
            false
        };
        let (line, client) = (Line::from(text.as_str()), scenario.client());
        let mut forecast = line.forecast((client.shell(), client.files()), false, &note);
        let is_open = line.script().is_err()
            || forecast.may_call
            || forecast.texts.iter().any(|it| it.contains(UNKNOWN));
        forecast.texts.push(text);
        Self {
            texts: forecast.texts,
            is_open,
            may_scale: may_scale.get(),
        }
    }
}

/// Returns the scenario's files with the values of its variables, as a stack file gets them.
fn interpolated_files(scenario: &ParsedScenario) -> Vec<String> {
    let files = scenario.files.values().map(|file| {
        let variables = scenario.environment.iter();
        variables.fold(file.clone(), |text, (name, value)| {
            text.replace(&format!("${{{name}}}"), value)
        })
    });
    files.collect()
}

/// Returns the scenario's remedies and what-if changes as `docker service update` flags, which may
/// name nodes.
fn edit_flags(scenario: &ParsedScenario) -> impl Iterator<Item = String> {
    let remedies = scenario.edits.iter().map(|(service, it)| it.forms(service));
    let what_ifs = scenario
        .overrides
        .specs
        .iter()
        .filter_map(|it| it.update_flags.clone());
    remedies.map(|it| it.flags).chain(what_ifs)
}

/// Finds the interchangeable nodes and slots of a scenario. `scaled` names the services whose slot
/// numbers matter to scaling operations.
pub(crate) fn of(
    scenario: &ParsedScenario,
    scaled: FlatSet<String>,
    lasting_ns: u64,
    unrelated: &Unrelated,
) -> Arc<Symmetry> {
    let (commands, files) = (
        CommandReferences::of(scenario),
        interpolated_files(scenario),
    );
    let mut sees_all = commands.is_open
        || (files.iter().flat_map(|it| it.lines()))
            .any(|it| it.contains("node.hostname") && it.contains('$'))
        || scenario.operations.commands().next().is_some()
        || !scenario.traffic.is_empty()
        || !scenario.choices.is_empty();
    let mut names: Vec<String> = scenario.operations.subjects().map(str::to_owned).collect();
    let mut names_slots = commands.may_scale;
    for step in &scenario.steps {
        names.extend(step.action.nodes());
        let words = step.action.node_words().into_iter();
        names.extend(words.filter(|word| Constraint::parse(word).is_ok() || word.contains('+')));
        match &step.action {
            Action::Run { on, .. } => names.push(on.clone()),
            action => {
                names_slots |= matches!(action, Action::Kill { .. } | Action::Unhealthy { .. });
            }
        }
    }
    for claim in scenario.expectations.iter().map(|it| it.claim.strict()) {
        match claim {
            Claim::Service(it) => names.extend(it.node.clone()),
            Claim::Node(it) => names.push(it.node.clone()),
            Claim::Placement(it) => names_slots |= it.stays,
            Claim::Quorum(_) => {}
            Claim::Task(_)
            | Claim::Output(_)
            | Claim::Page(_)
            | Claim::Traffic(_)
            | Claim::Tolerant(_) => sees_all = true,
        }
    }
    names.extend(
        scenario
            .images
            .values()
            .flat_map(|it| it.preloaded_on.iter().cloned()),
    );
    let edits = edit_flags(scenario);
    let files = (files.into_iter()).chain(scenario.environment.values().cloned());
    let existing = scenario
        .existing
        .services
        .iter()
        .map(|it| it.what.to_model().task);
    let existing = existing.flat_map(|it| {
        let sources = it.container.mounts.iter().map(|it| it.source.clone());
        sources
            .chain(it.placement.constraints.iter().cloned())
            .collect::<Vec<_>>()
    });
    let texts: Vec<String> = edits.chain(files).chain(existing).chain(names).collect();
    let texts = texts.iter().chain(&commands.texts);
    let words = texts.flat_map(|it| it.split(|c: char| !c.is_alphanumeric() && !"._-".contains(c)));
    let words: FlatSet<String> = words.map(str::to_lowercase).collect();
    names_slots |= words
        .iter()
        .any(|it| it.contains("task.slot") || it.contains("task.name") || it == "node-of");
    // The forecast does not look into a command that another machine runs.
    sees_all |= commands
        .texts
        .iter()
        .any(|it| it == "ssh" || it.starts_with('@'));
    sees_all |= words.contains("node.id") || words.contains("node.ip");
    let is_named = |it: &NodeSetup| {
        sees_all || words.contains(&it.name.to_lowercase()) || words.contains(&it.address)
    };
    let kinds = kinds(scenario, &is_named);
    let managers = scenario
        .nodes
        .iter()
        .zip(&kinds)
        .filter(|(it, _)| it.role == NodeRole::Manager);
    let managers: Vec<(&NodeSetup, usize)> = managers.map(|(it, kind)| (it, kind.1)).collect();
    // Skip the first manager: it is the leader and receives the commands, so it differs anyway.
    let followers = managers.get(1..).unwrap_or_default();
    Arc::new(Symmetry {
        managers_differ: !followers.is_empty()
            && managers
                .iter()
                .any(|it| it.0.availability != Availability::Drain)
            || followers.windows(2).any(|it| it[0].1 != it[1].1),
        kinds: kinds.into_iter().collect(),
        names_slots: sees_all || names_slots,
        scalable: scaled,
        unrelated: unrelated.services.clone(),
        has_time_limit: (scenario.expectations.iter())
            .any(|it| matches!(it.claim, Claim::Tolerant(_))),
        lasting_ns,
        counts_stopping_tasks: placements(scenario).any(PlacementClaim::counts_stopping_tasks),
        has_slow_images: scenario.images.values().any(|it| it.size.is_some()),
    })
}

fn placements(scenario: &ParsedScenario) -> impl Iterator<Item = &PlacementClaim> {
    scenario
        .expectations
        .iter()
        .filter_map(|it| match it.claim.strict() {
            Claim::Placement(claim) => Some(claim),
            _ => None,
        })
}

/// Returns each node's name with a number that interchangeable nodes share. A node that the
/// scenario mentions gets a number of its own.
fn kinds(scenario: &ParsedScenario, is_named: &dyn Fn(&NodeSetup) -> bool) -> Vec<(String, usize)> {
    let mut firsts: Vec<&NodeSetup> = Vec::new();
    let kinds = scenario.nodes.iter().enumerate().map(|(index, node)| {
        let version = |it: &NodeSetup| scenario.engine_versions.get(&it.name);
        let is_twin = |it: &&NodeSetup| {
            is_like(it, node)
                && version(it) == version(node)
                && !placements(scenario).any(|claim| claim.distinguishes(it, node))
        };
        let kind = (!is_named(node)).then(|| {
            firsts.iter().position(is_twin).unwrap_or_else(|| {
                firsts.push(node);
                firsts.len() - 1
            })
        });
        (
            node.name.clone(),
            kind.unwrap_or(scenario.nodes.len() + index),
        )
    });
    kinds.collect()
}

/// Maps the node `name` in `from` to an equivalent node in `to` that runs tasks of the same
/// services. The two runs may have placed these tasks differently. Returns `name` if there is no
/// such node.
pub(crate) fn counterpart(symmetry: &Symmetry, name: &str, from: &Swarm, to: &Swarm) -> String {
    let part = |swarm: &Swarm, node: &Node| {
        let tasks = swarm
            .kernel
            .store
            .tasks_of_node(node.id)
            .filter(|it| it.is_wanted());
        let kind = (
            symmetry.kinds.get(node.hostname()),
            &node.spec.annotations.labels,
            node.role as u8,
        );
        digest((kind, digest_all(tasks.map(|it| it.service_id))))
    };
    let wanted = live_nodes(from)
        .find(|it| it.hostname() == name)
        .map(|it| part(from, it));
    let same: Vec<&str> = live_nodes(to)
        .filter(|it| Some(part(to, it)) == wanted)
        .map(Node::hostname)
        .collect();
    let own = same.iter().find(|it| **it == name).or(same.first());
    own.map_or(name, |it| it).to_owned()
}

/// Whether two machines differ only in name and address, once both have joined.
fn is_like(one: &NodeSetup, other: &NodeSetup) -> bool {
    let NodeSetup {
        role,
        labels,
        engine_labels,
        cpu_nano,
        memory_bytes,
        generic,
        platform,
        availability,
        plugins,
        paths,
        ports_taken,
        name: _,
        address: _,
        joined: _,
        span: _,
    } = one;
    (role, labels, engine_labels, availability)
        == (
            &other.role,
            &other.labels,
            &other.engine_labels,
            &other.availability,
        )
        && (cpu_nano, memory_bytes, generic, platform)
            == (
                &other.cpu_nano,
                &other.memory_bytes,
                &other.generic,
                &other.platform,
            )
        && (plugins, paths, ports_taken) == (&other.plugins, &other.paths, &other.ports_taken)
}
