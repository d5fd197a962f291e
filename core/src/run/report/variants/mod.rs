//! The outcomes of variants, side by side: of an experiment, a sweep, a comparison or `--what-if`.
//!
//! A [`VariantOutcome`] is one run as a list of `facts` and `service_facts`, each with its chain of causes or other
//! `details`. `sample` groups the runs of a variant and decides whether variants differ. `cell` and `rows` put variants
//! beside each other, `causes` and `answer` choose what to say, and `document` writes the [`ExperimentResult`] with a
//! `table` and a `strip`, which is a time chart.

mod answer;
mod causes;
mod cell;
mod details;
mod document;
mod facts;
mod placement;
mod rows;
mod sample;
mod service_facts;
mod strip;
pub(crate) mod table;

use serde::Serialize;

pub use cell::{CellOutcome, OutcomeCell};
pub(crate) use document::titled;
pub use facts::{FactTopic, OutcomeFact};
pub use rows::OutcomeRow;
pub(crate) use rows::VariantRuns;
pub use sample::OutcomeGap;
pub use strip::RunPeriod;

use super::outcome::Outcome;
use super::verdict::{Assumption, Verdict};
use crate::base::kernel::Fingerprint;
use crate::base::time::SimTime;
use crate::run::scenario::Scenario;
use crate::run::simulation::Simulation;
use crate::state::message::{Message, experiment as message};

/// The results of one run of one variant of a scenario.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct VariantOutcome {
    /// The variant's name.
    pub name: String,
    /// What the variant changes in the scenario.
    pub changes: Vec<String>,
    /// The machines that this variant adds or removes compared with the first one: `+manager4 (zone=a)`, `-worker3`.
    pub machines: Vec<String>,
    /// The most important outcome, in a few words. When variants are compared, it is the first in which they differ.
    pub answer: Message,
    /// Whether `answer` describes a bad outcome.
    pub is_bad: bool,
    /// The results of the run that can be compared between variants, the most important first.
    pub facts: Vec<OutcomeFact>,
    /// Why the variant fails, such as mistakes in commands, or unmet expectations that are required to hold.
    pub failed: Vec<String>,
    /// What the run could not find out because of a limit, and the entries of the scenario's `choices` list that it did
    /// not follow.
    pub cut_short: Vec<String>,
    /// The assumptions of the run.
    pub assumed: Vec<Assumption>,
    /// A hash of the events that the run has recorded.
    pub fingerprint: Fingerprint,
    /// The seed of the run.
    pub seed: u64,
    /// When services were down or under-replicated, the quorum was lost, and updates went on.
    pub periods: Vec<RunPeriod>,
    /// The time up to which `periods` is known. It is [`SimTime::MAX`] if the swarm had settled when the run ended.
    #[serde(skip)]
    pub(crate) known_until: SimTime,
}

impl VariantOutcome {
    /// The outcome of a simulation that has ended. `verdict` says whether it fails.
    pub(crate) fn of(
        name: &str,
        (scenario, simulation): (&Scenario, &Simulation),
        outcome: &Outcome,
        verdict: &Verdict,
    ) -> Self {
        let facts = facts::of(scenario, simulation, outcome);
        let worst = facts.iter().find(|it| it.is_bad);
        let aborted = verdict.cut_short.iter().filter(|_| verdict.is_aborted());
        let failed = verdict
            .failed
            .iter()
            .chain(&verdict.not_simulated)
            .chain(aborted);
        Self {
            name: name.to_owned(),
            changes: Vec::new(),
            machines: Vec::new(),
            answer: worst.map_or_else(message::nothing_wrong, OutcomeFact::answer),
            is_bad: worst.is_some(),
            failed: failed.cloned().collect(),
            cut_short: [&verdict.cut_short[..], &verdict.unfollowed].concat(),
            assumed: verdict.assumed.clone(),
            fingerprint: outcome.fingerprint,
            seed: simulation.swarm().kernel.settings.seed,
            known_until: if simulation.is_settled() {
                SimTime::MAX
            } else {
                outcome.ended_at_ns
            },
            periods: strip::periods(simulation.swarm(), outcome),
            facts,
        }
    }

    /// Returns the result on `topic` for the service or client `subject`. For the quorum, and for the requests of all
    /// clients together, `subject` is empty.
    pub fn fact(&self, topic: FactTopic, subject: &str) -> Option<&OutcomeFact> {
        self.facts
            .iter()
            .find(|it| it.topic == topic && it.subject == subject)
    }
}

/// The result of an experiment: the outcomes of its variants side by side.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ExperimentResult {
    /// The title of the scenario.
    pub question: Option<String>,
    /// The run of each variant with the scenario's own seed.
    pub variants: Vec<VariantOutcome>,
    /// The rows of the table. The rows that differ come first, followed by those with bad outcomes and a few more.
    pub rows: Vec<OutcomeRow>,
    /// With how many further seeds each variant was run, to see what depends on chance.
    pub runs: usize,
    /// The verdict, which passes if no variant has failed. Each of its lines begins with the name of a variant.
    pub verdict: Verdict,
    /// The changes that all variants have.
    pub shared_changes: Vec<String>,
    /// Notes on the variants' changes that had no effect, and on the variants that were left out.
    pub notes: Vec<String>,
    /// The command line that started the experiment. If it is set, the document shows how to replay frequent bad
    /// outcomes.
    #[serde(skip)]
    pub command: Option<String>,
    /// For each variant, the time chart data of its most typical run: its outages and other periods, and the time up to
    /// which they are known.
    #[serde(skip)]
    usual_periods: Vec<(Vec<RunPeriod>, SimTime)>,
    /// A serious outcome that all variants share, and that their summaries omit because they focus on the differences.
    #[serde(skip)]
    shared_bad_outcome: Option<Message>,
}

impl ExperimentResult {
    /// Compares `count` variants. `outcomes` has one run of each variant with the scenario's own seed, followed by any
    /// number of such rounds with other seeds.
    pub(crate) fn of(question: Option<String>, outcomes: &[VariantOutcome], count: usize) -> Self {
        let (own, sampled) = outcomes.split_at(count.min(outcomes.len()));
        let runs = sampled.len().checked_div(count).unwrap_or(0);
        let sampled = &sampled[..runs * count];
        let rows = OutcomeRow::shown(&all_rows(own, sampled));
        let usual = own
            .iter()
            .enumerate()
            .map(|(column, own)| most_usual(&rows, column, own, sampled))
            .map(|it| (it.periods.clone(), it.known_until));
        let mut variants = own.to_vec();
        let mut answers = Vec::new();
        for (index, variant) in variants.iter_mut().enumerate() {
            if let Some(answer) = answer::of(&rows, index) {
                (variant.answer, variant.is_bad) = (answer.message.clone(), answer.is_bad);
                answers.push(answer);
            }
        }
        Self {
            question,
            verdict: verdict(&variants, sampled, &rows),
            usual_periods: usual.collect(),
            shared_bad_outcome: answer::shared_bad_outcome(&rows, &answers),
            shared_changes: Vec::new(),
            notes: Vec::new(),
            command: None,
            variants,
            rows,
            runs,
        }
    }

    /// Returns the results of the variant called `name`, from its run with the scenario's own seed.
    pub fn variant(&self, name: &str) -> Option<&VariantOutcome> {
        self.variants.iter().find(|it| it.name == name)
    }
}

/// Returns the rows that compare the variants. `own` has each variant's run with the scenario's seed. `sampled` has a
/// round of runs for each further seed, with one run of every variant.
pub(crate) fn all_rows(own: &[VariantOutcome], sampled: &[VariantOutcome]) -> Vec<OutcomeRow> {
    let variants = own.iter().enumerate().map(|(column, variant)| VariantRuns {
        name: &variant.name,
        own: variant.facts.iter().collect(),
        sampled: sampled
            .iter()
            .skip(column)
            .step_by(own.len())
            .map(|it| (it.seed, it.facts.iter().collect()))
            .collect(),
    });
    OutcomeRow::all(&variants.collect::<Vec<_>>())
}

/// Returns the variant's most typical run, for the time chart: the first that has the most common outcome in the most
/// charted rows. There may be no run that has it in every row, as when a failing node always hosts one of several
/// services.
fn most_usual<'r>(
    rows: &[OutcomeRow],
    column: usize,
    own: &'r VariantOutcome,
    sampled: &'r [VariantOutcome],
) -> &'r VariantOutcome {
    let runs = [own].into_iter().chain(
        sampled
            .iter()
            .skip(column)
            .step_by(rows.first().map_or(1, |it| it.cells.len())),
    );
    let departures = |run: &&VariantOutcome| {
        [
            &[FactTopic::Outage, FactTopic::Quorum, FactTopic::Update][..],
            &[FactTopic::Fewest],
        ]
        .map(|topics| {
            let rows = rows
                .iter()
                .filter(|it| topics.contains(&it.topic))
                .take(document::ROW_COUNT_MAX);
            rows.filter(|row| {
                let usual = row.cells[column].usual();
                run.fact(row.topic, &row.subject)
                    .map_or(!usual.is_absent, |it| {
                        it.is_bad != usual.is_bad
                            || !(usual.least..=usual.most).contains(&it.amount)
                    })
            })
            .count()
        })
    };
    runs.min_by_key(departures).unwrap_or(own)
}

/// Returns the verdict of an experiment. The runs with other seeds in `sampled` do not decide whether it passes, but
/// their additional failures are noted in `cut_short`.
fn verdict(
    variants: &[VariantOutcome],
    sampled: &[VariantOutcome],
    rows: &[OutcomeRow],
) -> Verdict {
    let mut verdict = Verdict::empty();
    for (index, variant) in variants.iter().enumerate() {
        let named = |line: &String| format!("{}: {line}", variant.name);
        verdict.fail(variant.failed.iter().map(named));
        let unknown = variant
            .cut_short
            .iter()
            .filter(|it| !variant.failed.contains(it));
        verdict.cut_short.extend(unknown.map(named));
        let others = || sampled.iter().skip(index).step_by(variants.len());
        // An expectation that fails with some seeds needs no note if the table already shows that the runs vary.
        let has_odds = rows
            .iter()
            .any(|it| it.cells[index].same_runs < others().count());
        let is_reported = |run: &VariantOutcome| {
            has_odds
                && run.cut_short.len() <= variant.cut_short.len()
                && run
                    .facts
                    .iter()
                    .any(|it| it.topic == FactTopic::Expectation && it.is_bad)
        };
        let mut note = |what: &str, lines: fn(&VariantOutcome) -> &[String]| {
            let more =
                others().filter(|it| lines(it).len() > lines(variant).len() && !is_reported(it));
            let first = more
                .clone()
                .flat_map(lines)
                .find(|it| !lines(variant).contains(it));
            let (count, runs) = (more.count(), others().count());
            verdict.cut_short.extend(
                first.map(|it| named(&format!("{count} of {runs} more runs {what}: {it}"))),
            );
        };
        note("fail", |it| &it.failed);
        note("leave open", |it| &it.cut_short);
        for one in [variant]
            .into_iter()
            .chain(others())
            .flat_map(|it| &it.assumed)
        {
            one.clone().merge_into(&mut verdict.assumed);
        }
    }
    verdict
}
