//! The figures that the page opens with: each kind of evidence by itself.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use super::Report;
use super::random::{DOCKER_29, SEEN, SETS, StepFigures, UNSEEN, WRITTEN};
use super::recordings::CHANCE;
use super::table::VerdictCounts;

/// What the table of verdicts does not tell.
#[derive(Clone, Debug, Default)]
pub struct Figures {
    /// The versions of Docker, by kind.
    pub engines: BTreeMap<&'static str, BTreeSet<String>>,
    /// The number of commands in all recordings.
    pub commands: usize,
    /// The number of commands that caught a task between two states, so that only their exit code
    /// is compared.
    pub commands_unsettled: usize,
    /// The number of recordings that are also compared with a run that makes its own choices.
    pub free: usize,
    /// The number of free runs that agree in what does not depend on choices, without a known
    /// difference.
    pub free_agreeing: usize,
    /// The number of agreeing free runs that have the recorded story for every task, service and
    /// node.
    pub free_identical: usize,
    /// The number of deployments whose outcome a snapshot cannot tell.
    pub beyond_snapshot: usize,
    /// The steps of random runs, by row.
    pub random: BTreeMap<&'static str, StepFigures>,
}

/// The source of the generated vectors.
const SWARMKIT: &str = "SwarmKit 3e72cb64da35, without an engine";

/// The rows of the summary: a title, and the kinds of the report that count under it.
const EVIDENCE: [(&str, &[&str]); 15] = [
    ("random runs, unseen", &[UNSEEN.row]),
    ("random runs that the model was corrected with", &[SEEN.row]),
    (
        "random runs on Docker 29, after corrections",
        &[DOCKER_29.row],
    ),
    (
        "written runs on placement and on the fixes of `lint`",
        &[WRITTEN.row],
    ),
    (
        "generated vectors",
        &[
            "placement-exact",
            "placement",
            "constraints",
            "orchestration",
        ],
    ),
    ("whole runs", &["recordings", CHANCE]),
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
    (
        "stories in which memory runs out, or the registry is away",
        &["failures"],
    ),
    ("commands of a learner's days", &["days"]),
];

impl Figures {
    /// Names the software that a kind was recorded with.
    fn origin(&self, kind: &str) -> String {
        let Some(engines) = self.engines.get(kind) else {
            return SWARMKIT.to_owned();
        };
        let versions: Vec<&str> = engines.iter().map(String::as_str).collect();
        format!("Docker {}", versions.join(", "))
    }
}

/// The table of verdicts in Markdown, with a row for each entry of [`EVIDENCE`].
fn evidence_table(report: &Report) -> String {
    let mut text = "| evidence | from | agree | known difference | disagree |\n\
                    | --- | --- | ---: | ---: | ---: |\n"
        .to_owned();
    for (title, kinds) in EVIDENCE {
        // The kinds of one row were all recorded with the same software.
        let origin = report.figures.origin(kinds[0]);
        let counts: VerdictCounts = kinds.iter().map(|kind| report.counts(kind)).sum();
        let _ = writeln!(
            text,
            "| {title} | {origin} | {} | {} | {} |",
            counts.agree, counts.known, counts.disagree
        );
    }
    text
}

/// The summary in Markdown: the table of verdicts, and what its figures leave out.
pub fn summary(report: &Report) -> String {
    let figures = &report.figures;
    let mut text = evidence_table(report);

    let runs: usize = report.total("recordings").iter().sum();
    let _ = write!(
        text,
        "\nThe *whole runs* are written scenarios, such as a drain or a rolling update, that \
         were recorded on a real swarm. They ran on one\n\
         machine without IPVS, so they do not test the routing mesh.\n\
         \n\
         Each is played twice. The first time, the model is told what chance decided in the \
         real run, such as which of two equal nodes got a\n\
         task. Of the {commands} commands, {unsettled} ran while a \
         task was changing its state, so only their\n\
         exit code is compared.\n\
         \n\
         The second time, the model decides for itself. {by_chance} runs then disagree, \
         because chance decides their outcome.\n\
         Of the other {runs}, {free} can be played so, and {agreeing} of those agree without a \
         known difference. In {identical}, each task, service and node\n\
         also goes through the same states at the same times.\n\
         \n\
         In the *deployments* and the *mesh runs*, the model always decides for itself. \
         {beyond_snapshot} more deployments are not compared,\n\
         because their outcome depends on something that a snapshot does not show. The \
         model's delays of gossip were measured in the mesh\n\
         runs, so those runs show that it can reproduce them, and not that it predicts \
         others.\n",
        commands = figures.commands,
        unsettled = figures.commands_unsettled,
        by_chance = report.counts(CHANCE).disagree,
        free = figures.free,
        agreeing = figures.free_agreeing,
        identical = figures.free_identical,
        beyond_snapshot = figures.beyond_snapshot,
    );
    text
}

/// The steps of the random runs in Markdown, by how often free draws give the real result. Empty
/// without any.
pub fn random_steps(report: &Report) -> String {
    let mut rows = String::new();
    for set in SETS {
        if let Some(figures) = report.figures.random.get(set.row)
            && figures.step_count() > 0
        {
            let cells = step_cells(figures).map(|count| count.to_string());
            let _ = writeln!(rows, "| {} | {} |", set.row, cells.join(" | "));
        }
    }
    if rows.is_empty() {
        return rows;
    }

    format!(
        "| runs | steps | in every draw | in half or more | in a tenth or more | more rarely | \
         only by the search | never |\n\
         | --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |\n{rows}"
    )
}

/// The numbers of steps in the columns of [`random_steps`].
fn step_cells(figures: &StepFigures) -> [usize; 7] {
    let hit_at_least_once_in = |draws: u64| {
        figures
            .odds
            .iter()
            .filter(|odds| odds.hits * draws >= odds.draws)
            .count()
    };
    let always = hit_at_least_once_in(1);
    let half_or_more = hit_at_least_once_in(2);
    let tenth_or_more = hit_at_least_once_in(10);
    let ever = figures.odds.iter().filter(|odds| odds.hits > 0).count();

    [
        figures.step_count(),
        always,
        half_or_more - always,
        tenth_or_more - half_or_more,
        ever - tenth_or_more,
        figures.odds.len() - ever,
        figures.differing,
    ]
}

/// The random runs that differ in Markdown, each with the first thing in which it does.
pub fn differing_runs(report: &Report) -> String {
    let rows = report
        .rows()
        .filter(|(name, _)| SETS.iter().any(|set| set.row == *name));
    let escape = |cell: &str| cell.replace('|', "\\|");

    let mut text =
        "\n| run that differs | first in | real | model |\n| --- | --- | --- | --- |\n".to_owned();
    for (name, row) in rows {
        for (seed, differences) in &row.disagree {
            let Some(first) = differences.first() else {
                continue;
            };
            let what = escape(&first.what);
            let real = escape(&first.expected);
            let model = escape(&first.actual);
            let _ = writeln!(text, "| {name} {seed} | {what} | `{real}` | `{model}` |");
        }
    }
    text
}
