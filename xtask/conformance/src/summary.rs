//! The figures that the page opens with: each kind of evidence by itself.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use super::Report;
use super::random::{Odds, SETS, StepFigures};

/// What the table of verdicts does not tell.
#[derive(Clone, Debug, Default)]
pub struct Figures {
    /// The versions of Docker, by kind.
    pub engines: BTreeMap<&'static str, BTreeSet<String>>,
    /// The number of commands in all recordings.
    pub commands: usize,
    /// How many of those caught a task between two states, so that only their exit code is
    /// compared.
    pub commands_unsettled: usize,
    /// The number of recordings that are also compared with a run that makes its own choices.
    pub free: usize,
    /// How many of those agree in what does not depend on choices, without a known difference.
    pub free_agreeing: usize,
    /// How many of those even have the recorded story for every task, service and node.
    pub free_identical: usize,
    /// The number of deployments whose outcome a snapshot cannot tell.
    pub beyond_snapshot: usize,
    /// The steps of random runs, by row.
    pub random: BTreeMap<&'static str, StepFigures>,
}

/// The source of the generated vectors.
const SWARMKIT: &str = "SwarmKit 3e72cb64da35, without an engine";

/// The summary in Markdown.
pub fn summary(report: &Report) -> String {
    let figures = &report.figures;
    let mut text = "| evidence | from | agree | known difference | disagree |\n\
                    | --- | --- | ---: | ---: | ---: |\n"
        .to_owned();
    let vectors = [
        "placement-exact",
        "placement",
        "constraints",
        "orchestration",
    ];
    for (title, kinds) in [
        ("random runs, unseen", &[SETS[0].1][..]),
        (
            "random runs that the model was corrected with",
            &[SETS[1].1],
        ),
        (
            "written runs on placement and on the fixes of `lint`",
            &[SETS[2].1],
        ),
        ("generated vectors", &vectors),
        ("whole runs, with recorded choices", &["recordings"]),
        ("deployments", &["deployments"]),
        ("mesh runs", &["mesh"]),
        ("reported downtimes, within 2 s", &["downtime"]),
        ("distributions of ties and orders", &["odds"]),
        (
            "distributions of waits for networks, which gave the odds",
            &["joins"],
        ),
        ("times until a quorum is back", &["recovery"]),
        ("distributions of the workers' fail-over", &["failover"]),
    ] {
        let engines = figures.engines.get(kinds[0]);
        let engines = engines.map(|all| all.iter().cloned().collect::<Vec<_>>().join(", "));
        let from = engines.map_or(SWARMKIT.to_owned(), |it| format!("Docker {it}"));
        let cell = |column: usize| {
            kinds
                .iter()
                .map(|kind| report.total(kind)[column])
                .sum::<usize>()
        };
        let [agree, known, disagree] = [0, 1, 3].map(cell);
        let _ = writeln!(
            text,
            "| {title} | {from} | {agree} | {known} | {disagree} |"
        );
    }
    let _ = writeln!(
        text,
        "\nThe whole runs were recorded on one machine without IPVS, so they do not test the routing mesh. Of their\n\
         {} commands, {} caught a task between two states, and are compared by their exit code alone.",
        figures.commands, figures.commands_unsettled
    );
    let runs: usize = report.total("recordings").iter().sum();
    let _ = writeln!(
        text,
        "\nWithout recorded choices, {} of the {runs} whole runs can be compared. {} of them agree in what does not\n\
         depend on chance, with no known difference. In {}, every task, service and node also has the recorded story,\n\
         at the recorded times. Four more runs are in none of these figures: without recorded choices they\n\
         disagree.\n\n\
         Deployments and mesh runs use no recorded choices.\n\
         {} more deployments are not compared, because their outcome depends on something that a snapshot does not show. The delays\n\
         of gossip were taken from the mesh runs, so these show that the model can reproduce them, not that it\n\
         predicts others.",
        figures.free, figures.free_agreeing, figures.free_identical, figures.beyond_snapshot
    );
    text
}

/// The steps of the random runs in Markdown, by how often free draws give the real result. Empty
/// without any.
pub fn random_steps(report: &Report) -> String {
    let rows = SETS
        .iter()
        .filter_map(|(_, row)| Some((row, report.figures.random.get(row)?)));
    let rows = rows
        .filter(|(_, it)| it.odds.len() + it.differing > 0)
        .map(|(row, figures)| {
            // The number of steps whose share of hits is at least one in so many.
            let from = |draws: u64| {
                figures
                    .odds
                    .iter()
                    .filter(|it| it.hits * draws >= it.draws)
                    .count()
            };
            let drawn = figures
                .odds
                .iter()
                .filter(|it| matches!(it, Odds { hits: 1.., .. }))
                .count();
            let counts = [
                figures.odds.len() + figures.differing,
                from(1),
                from(2) - from(1),
                from(10) - from(2),
                drawn - from(10),
                figures.odds.len() - drawn,
                figures.differing,
            ];
            format!(
                "| {row} | {} |\n",
                counts.map(|it| it.to_string()).join(" | ")
            )
        });
    match rows.collect::<String>() {
        none if none.is_empty() => none,
        rows => format!(
            "| runs | steps | in every draw | in half or more | in a tenth or more | more rarely | only by the search | never |\n\
             | --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |\n{rows}"
        ),
    }
}

/// The random runs that differ in Markdown, each with the first thing in which it does.
pub fn differing_runs(report: &Report) -> String {
    let rows = report
        .rows()
        .filter(|(name, _)| SETS.iter().any(|it| it.1 == *name));
    let mut text =
        "\n| run that differs | first in | real | model |\n| --- | --- | --- | --- |\n".to_owned();
    for (name, row) in rows {
        for (seed, it) in row
            .disagree
            .iter()
            .filter_map(|(seed, all)| Some((seed, all.first()?)))
        {
            let cells = [&it.what, &it.expected, &it.actual].map(|it| it.replace('|', "\\|"));
            let [what, real, model] = cells;
            let _ = writeln!(text, "| {name} {seed} | {what} | `{real}` | `{model}` |");
        }
    }
    text
}
