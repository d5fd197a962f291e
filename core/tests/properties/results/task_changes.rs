//! What an answer says of tasks agrees with `docker service ps` before and after the events.

use std::collections::{BTreeMap, BTreeSet};

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::experiment::Experiment;
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::premise::assert_premise;
use crate::results::experiments::parsed;

const SEED_COUNT: u16 = 6;
const NODES: [&str; 4] = ["manager1", "w1", "w2", "w3"];
const LISTING: &str = "docker service ps web --format 'MOMENT,{{.Name}},{{.ID}},{{.Node}},{{.DesiredState}}' -f desired-state=running -f desired-state=ready";

const CREATION: &str = "- {at: 1s, run: docker service create -d --name web --replicas 3 app}\n";
const IMPORTED: &str = ", tasks: {web: [w1, w1, w2]}, services: \
    [{Name: web, TaskTemplate: {ContainerSpec: {Image: app}}, Mode: {Replicated: {Replicas: 3}}}]";

const SETTINGS: [&str; 6] = [
    "web.replicas=1",
    "web.replicas=5",
    "web.max-per-node=1",
    "web.constraint=node.role==worker",
    "web.restart-condition=none",
    "web.health-check=on",
];
const EVENTS: [&str; 12] = [
    "down=w1@30s",
    "down=w2@35s..90s",
    "drain=w1@40s",
    "drain=w3@30s..60s",
    "partition=w2@45s",
    "reboot=w3@50s..53s",
    "kill=web.1@30s",
    "update=web@2m",
    "run=docker service scale -d web=2@70s",
    "run=docker service scale -d web=6@80s",
    "run=docker node update --availability pause w2@30s",
    "run=@w1 docker swarm leave@25s",
];

/// What two listings can tell about a slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum ListedChange {
    Kept,
    Replaced,
    AwaitsReplacement,
    Gone,
    Added,
    Pending,
}

#[derive(Debug)]
struct ListedSlot {
    change: ListedChange,
    old_node: String,
    new_node: String,
}

/// Plays a plain run, and compares its two listings.
fn listed_slots(story: &str, changes: &[&str], seed: u16) -> Vec<ListedSlot> {
    let scenario = parsed(&format!("{story}seed: {seed}\nties: realistic"), changes).unwrap();
    let mut run = Simulation::start(&scenario, &RunOptions::default()).unwrap();
    run.run_to_end();

    let mut before = BTreeMap::new();
    let mut after = BTreeMap::new();
    for record in run.records() {
        let RecordKind::Output { text, .. } = &record.what else {
            continue;
        };
        for line in text.lines() {
            match line.split(',').collect::<Vec<_>>()[..] {
                ["before", name, id, node, _] if !node.is_empty() => {
                    before.insert(name, (id, node))
                }
                ["after", name, id, node, _] => after.insert(name, (id, node)),
                _ => None,
            };
        }
    }
    assert!(!before.is_empty());

    let names: BTreeSet<_> = before.keys().chain(after.keys()).collect();
    let slots = names.into_iter().map(|name| {
        let old = before.get(name).copied();
        let new = after.get(name).copied();
        let change = match (old, new) {
            _ if old == new => ListedChange::Kept,
            (_, None) => ListedChange::Gone,
            (None, Some((_, ""))) => ListedChange::Pending,
            (None, _) => ListedChange::Added,
            (_, Some((_, ""))) => ListedChange::AwaitsReplacement,
            _ => ListedChange::Replaced,
        };
        let [old_node, new_node] = [old, new].map(|it| it.map_or("", |(_, node)| node).to_owned());
        ListedSlot {
            change,
            old_node,
            new_node,
        }
    });
    slots.collect()
}

/// Returns the change that a sentence of an answer states, if it is one that listings show.
fn stated_change(sentence: &str) -> Option<ListedChange> {
    let phrases = [
        ("added and removed", None),
        ("not replaced", Some(ListedChange::Gone)),
        ("not restarted", Some(ListedChange::Gone)),
        (" removed", Some(ListedChange::Gone)),
        (" replaced", Some(ListedChange::Replaced)),
        (" replacement", Some(ListedChange::AwaitsReplacement)),
        (" added", Some(ListedChange::Added)),
        (" pending", Some(ListedChange::Pending)),
    ];
    if !sentence.contains("task of web") && !sentence.contains("tasks of web") {
        return None;
    }
    phrases
        .into_iter()
        .find(|(phrase, _)| sentence.contains(phrase))?
        .1
}

/// Returns how many runs an answer is about: those that meet its condition, or else all.
fn answered_run_count(answer: &str) -> u32 {
    let Some((_, share)) = answer.split_once(", as in ") else {
        return SEED_COUNT.into();
    };
    share.split(' ').next().unwrap().parse().unwrap()
}

/// Splits an answer into the sentences on all runs, and those on the runs that meet its condition.
fn split_at_condition(answer: &str) -> (&str, &str) {
    match answer.split_once(". If ") {
        Some((general, rest)) => (general, rest.split_once(" runs: ").unwrap().1),
        None => ("", answer),
    }
}

/// Whether a sentence has the counts and the nodes of its change, in each run that has that change.
fn agrees(sentence: &str, change: ListedChange, answered_runs: &[&Vec<ListedSlot>]) -> bool {
    let runs: Vec<Vec<&ListedSlot>> = answered_runs
        .iter()
        .map(|run| run.iter().filter(|it| it.change == change).collect())
        .filter(|slots: &Vec<_>| !slots.is_empty())
        .collect();
    let least = runs.iter().map(Vec::len).min().unwrap_or(0);
    let most = runs.iter().map(Vec::len).max().unwrap_or(0);
    let words: Vec<&str> = sentence.split(' ').collect();
    let stated = match words[..] {
        ["The", ..] => ["1"; 2],
        ["Both", ..] => ["2"; 2],
        [from, "to", to, ..] => [from, to],
        ["All", count, ..] | [count, ..] => [count; 2],
        [] => unreachable!("a sentence has words"),
    };
    let has_counts = [least, most].map(|it| it.to_string()) == stated;

    let has_share = if runs.len() == answered_runs.len() {
        !sentence.ends_with(" runs")
    } else {
        sentence.ends_with(&format!(
            " in {} of {} runs",
            runs.len(),
            answered_runs.len()
        ))
    };

    let (origin, destination) = sentence.split_once("ed on ").unwrap_or((sentence, ""));
    let named = |text: &str| -> BTreeSet<&str> {
        NODES.into_iter().filter(|it| text.contains(it)).collect()
    };
    let has_nodes = runs.iter().all(|slots| {
        let old_nodes: BTreeSet<&str> = slots.iter().map(|it| it.old_node.as_str()).collect();
        let new_nodes: BTreeSet<&str> = slots.iter().map(|it| it.new_node.as_str()).collect();
        let moved_count = slots.iter().filter(|it| it.old_node != it.new_node).count();

        (named(origin).is_empty() || named(origin) == old_nodes)
            && (named(destination).is_empty() || named(destination) == new_nodes)
            && (!destination.contains("same") || moved_count == 0)
            && (!destination.contains("other") || moved_count == slots.len())
    });
    has_counts && has_share && has_nodes
}

proptest! {
    #![proptest_config(crate::premise::cases(160))]

    #[test]
    fn the_counts_of_tasks_and_runs_agree_with_service_ps(
        settings in vec(select(&SETTINGS[..]), 0..3),
        events in vec(select(&EVENTS[..]), 1..4),
        is_imported in any::<bool>(),
    ) {
        let [before, after] = ["before", "after"].map(|it| LISTING.replace("MOMENT", it));
        let (existing, creation) = if is_imported { (IMPORTED, "") } else { ("", CREATION) };
        let story = format!(
            "cluster: {{managers: 1, workers: [{{name: w, count: 3}}]{existing}}}\n\
             steps:\n\
             {creation}\
             - {{at: 20s, run: \"{before}\"}}\n\
             - {{at: 10m, run: \"{after}\"}}\n"
        );
        let changes = [settings, events].concat();
        let scenario = parsed(&story, &changes).unwrap();
        let experiment = Experiment::of(&scenario, &RunOptions::default()).unwrap();
        let answer = experiment.seeds(SEED_COUNT).run().variants[0].answer.to_string();

        let runs: Vec<_> = (1..=SEED_COUNT).map(|seed| listed_slots(&story, &changes, seed)).collect();
        let listed: BTreeSet<_> = runs.iter().flatten().map(|it| it.change).collect();
        let (general, dependent) = split_at_condition(&answer);
        let sentences = general.split(". ").chain(dependent.split(". "));
        let stated: BTreeSet<_> = sentences.filter_map(stated_change).collect();
        prop_assert!(stated.is_subset(&listed), "{answer}");

        // An answer splits what a listing joins: whose container still runs, and why a task is gone.
        let splits_changes = changes.iter().any(|it| it.starts_with("partition="));
        assert_premise!(!stated.is_empty() && !splits_changes);
        let is_true_of = |text: &str, members: &[&Vec<ListedSlot>]| {
            text.split(". ")
                .filter_map(|sentence| Some((sentence, stated_change(sentence)?)))
                .filter(|&(_, change)| !splits_changes && change != ListedChange::Gone)
                .all(|(sentence, change)| agrees(sentence, change, members))
        };
        prop_assert!(is_true_of(general, &runs.iter().collect::<Vec<_>>()), "{answer}: {runs:?}");

        // The law in `starts` tests which runs meet a condition. Here, some such set has to agree.
        let mut sets = (0..1_u32 << SEED_COUNT).filter(|it| it.count_ones() == answered_run_count(&answer));
        let has_agreeing_set = sets.any(|set| {
            let members: Vec<_> = (0..runs.len()).filter(|it| set & (1 << it) != 0).map(|it| &runs[it]).collect();
            is_true_of(dependent, &members)
        });
        prop_assert!(has_agreeing_set, "{answer}: {runs:?}");
    }
}
