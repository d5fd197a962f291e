//! The figures that the page opens with: each kind of evidence by itself.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use super::Report;

/// What the table of verdicts does not tell.
#[derive(Clone, Debug, Default)]
pub struct Figures {
    /// The versions of Docker, by kind.
    pub engines: BTreeMap<&'static str, BTreeSet<String>>,
    /// The number of commands in all recordings.
    pub commands: usize,
    /// How many of those caught a task between two states, so that only their exit code is compared.
    pub commands_unsettled: usize,
    /// The number of recordings that are also compared with a run that makes its own choices.
    pub free: usize,
    /// How many of those agree in what does not depend on choices, without a known difference.
    pub free_agreeing: usize,
    /// How many of those even have the recorded story for every task, service and node.
    pub free_identical: usize,
    /// The number of deployments whose outcome a snapshot cannot tell.
    pub beyond_snapshot: usize,
}

/// The source of the generated vectors.
const SWARMKIT: &str = "SwarmKit 3e72cb64da35, without an engine";

/// The summary in Markdown.
pub fn summary(report: &Report) -> String {
    let figures = &report.figures;
    let mut text = "| evidence | from | agree | known difference | not yet | disagree |\n\
                    | --- | --- | ---: | ---: | ---: | ---: |\n"
        .to_owned();
    let vectors = [
        "placement-exact",
        "placement",
        "constraints",
        "orchestration",
    ];
    for (title, kinds) in [
        ("generated vectors", &vectors[..]),
        ("whole runs, with recorded choices", &["recordings"]),
        ("deployments", &["deployments"]),
        ("mesh runs", &["mesh"]),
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
        let [agree, known, not_yet, disagree] = [0, 1, 2, 3].map(cell);
        let _ = writeln!(
            text,
            "| {title} | {from} | {agree} | {known} | {not_yet} | {disagree} |"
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
         [disagree](#runs-that-chance-decides).\n\n\
         Deployments and mesh runs use no recorded choices.\n\
         {} more deployments are not compared, because their outcome depends on something that a snapshot does not show. The delays\n\
         of gossip were taken from the mesh runs, so these show that the model can reproduce them, not that it\n\
         predicts others.",
        figures.free, figures.free_agreeing, figures.free_identical, figures.beyond_snapshot
    );
    text
}
