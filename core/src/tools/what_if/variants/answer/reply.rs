//! Puts together what a report says about each variant: its answer, its mark, the run to show and
//! its other endings.

use super::choice::VariantAnswer;
use super::endings::{OtherEnding, choose_run, is_about_as_common};
use super::evidence::ShownCause;
use super::headline::{AnswerHeadline, headlines};
use super::placements::harms_of_other_starts;
use super::start::{OWN_RUN, VariantStarts, model_run};
use super::statement::{NamedRun, VariantSample};
use super::{choice, evidence};
use crate::base::collections::FlatSet;
use crate::run::report::document::Rating;
use crate::run::report::timetable::Timetable;
use crate::run::report::verdict::{Assumption, AssumptionKind};
use crate::run::scenario::FactTopic;
use crate::run::scenario::MeasuredTopic;
use crate::state::message::{Message, answer as message, joined};
use crate::tools::what_if::variants::facts::{
    ExperimentRuns, FactKey, FactValue, OutcomeFact, ShownRun, VariantOutcome,
};
use crate::tools::what_if::variants::table::{
    OutcomeGap, RowFacts, VariantContrast, VariantPartition, group_variants,
};

/// What the user has said about the answer of an experiment.
#[derive(Clone, Copy, Default)]
pub(crate) struct AnswerRequest<'a> {
    pub(crate) measure: &'a [MeasuredTopic],
    /// Whether the run with the scenario's own seed is the one to show.
    pub(crate) shows_own_run: bool,
    /// Whether the measure names a service or a client that no variant has.
    pub(crate) has_unknown_subject: bool,
}

impl AnswerRequest<'_> {
    pub(crate) fn measures_requests(&self) -> bool {
        self.measure
            .iter()
            .any(|it| it.topic == FactTopic::Requests)
    }
}

/// A line on runs that end otherwise, or on a harm that the answer leaves out.
#[derive(Clone, Debug)]
pub(crate) struct EndingLine {
    /// It counts the runs.
    pub(crate) sentence: Message,
    /// One of the runs. Absent if the shown one is among them.
    pub(crate) example: Option<NamedRun>,
    /// Whether the line belongs directly below the answer: it has a harm that the answer does not
    /// state, or is about as common.
    pub(crate) is_prominent: bool,
}

/// What a report says about one variant.
#[derive(Clone, Debug)]
pub(crate) struct VariantReply {
    pub(crate) rating: Rating,
    pub(crate) headline: AnswerHeadline,
    /// The answer that states the measure, if there is one.
    pub(crate) measured: Option<Vec<Message>>,
    /// The sentence of the answers that states their start.
    pub(crate) condition: Option<Message>,
    pub(crate) endings: Vec<EndingLine>,
    /// The answer as it is without a measure, and the sentences on its other endings.
    pub(crate) short: Vec<Message>,
    pub(crate) short_endings: Vec<Message>,
    /// It has no timetable and no rules. The copy in the variant's outcome gets them.
    pub(crate) shown_run: Option<ShownRun>,
    pub(crate) causes: Vec<ShownCause>,
    /// How each run ends, beginning with that of the scenario's own seed. Only the equality of two
    /// entries has a meaning.
    pub(crate) run_endings: Vec<Vec<usize>>,
    /// The printed variants that do not differ have the same number. A baseline that is not
    /// printed has none.
    pub(crate) group: Option<usize>,
}

/// Returns the reply for each variant.
pub(crate) fn replies(
    runs: &ExperimentRuns<'_>,
    rows: &[RowFacts<'_>],
    request: AnswerRequest<'_>,
) -> Vec<VariantReply> {
    let printed: Vec<usize> = (0..runs.first.len())
        .filter(|&it| !is_idle_baseline(runs, it))
        .collect();
    let partition = group_variants(rows, &printed);
    let deciding: Vec<FactKey<'_>> = partition
        .deciding
        .iter()
        .map(|&it| rows[it].row.key())
        .collect();
    let contrasts = VariantContrast::of_all(rows, runs.first, &printed);

    let starts: Vec<VariantStarts<'_>> = printed
        .iter()
        .map(|&variant| VariantStarts::new(runs.of_variant(variant).collect()))
        .collect();
    let model = if request.shows_own_run {
        OWN_RUN
    } else {
        model_run(&starts)
    };
    let mut samples: Vec<VariantSample<'_>> = starts
        .iter()
        .zip(&printed)
        .map(|(starts, &variant)| {
            let keys = contrasts[variant].keys().chain(&deciding);
            sample(starts, model, &keys.copied().collect(), request)
        })
        .collect();
    let shown = if request.shows_own_run {
        OWN_RUN
    } else {
        choose_run(&starts, &samples)
    };
    for sample in &mut samples {
        sample.quote_findings_of(shown);
    }

    let is_about_managers = samples.iter().any(|it| it.runs[shown].affects_managers());
    let mut short: Vec<_> = samples
        .iter()
        .zip(&printed)
        .map(|(sample, &variant)| {
            VariantAnswer::short(sample, shown, &contrasts[variant], is_about_managers)
        })
        .collect();
    let groups: Vec<Option<usize>> = printed.iter().map(|&it| partition.group_of(it)).collect();
    tell_apart(&mut short, &groups, &deciding);

    let answers: Vec<_> = match request.measure {
        [] => short.clone(),
        measure => samples
            .iter()
            .map(|it| VariantAnswer::measuring(it, shown, measure))
            .collect(),
    };

    let notable = rows
        .iter()
        .filter(|it| it.is_shown && it.row.gap >= OutcomeGap::Small);
    let differing = notable.map(|it| it.row.key()).collect();
    let ratings: Vec<Rating> = samples.iter().map(|it| rate(it, request)).collect();
    let sameness = if ratings.iter().all(|it| *it == ratings[0]) {
        sameness(&partition, &samples, rows, &short)
    } else {
        None
    };

    let is_sure: Vec<bool> = samples.iter().map(|it| is_sure(it, request)).collect();
    let headlines = headlines(&answers, &is_sure, !request.measure.is_empty());

    let mut replies = vec![VariantReply::for_idle_baseline(); runs.first.len()];
    for (position, &variant) in printed.iter().enumerate() {
        let sample = &samples[position];
        let answer = &answers[position];
        let short_sentences = [sameness.as_slice(), &short[position].sentences()].concat();

        replies[variant] = VariantReply {
            rating: ratings[position],
            headline: headlines[position].clone(),
            measured: (!request.measure.is_empty()).then(|| answer.sentences()),
            short: short_sentences,
            short_endings: ending_sentences(&short[position]),
            condition: answer.condition(),
            endings: ending_lines(answer),
            shown_run: Some(ShownRun::new(answer)),
            causes: evidence::causes(sample, shown, &differing),
            run_endings: (0..sample.runs.len())
                .map(|run| answer.ending_of(run))
                .collect(),
            group: groups[position],
        };
    }
    replies
}

/// Whether nothing happens in a variant that is only there for comparison with others' events.
fn is_idle_baseline(runs: &ExperimentRuns<'_>, variant: usize) -> bool {
    let is_idle = |run: &VariantOutcome| {
        run.is_baseline
            && !run.is_eventful()
            && run.failed.is_empty()
            && run.facts.iter().all(|it| run.harm_of(it).is_none())
    };
    runs.of_variant(variant).all(is_idle)
        && runs
            .first
            .iter()
            .any(|it| it.first_event_at.is_some() || it.has_added_steps)
}

/// Returns what can be said of a variant, for the start of the run at `model`.
fn sample<'f>(
    starts: &VariantStarts<'f>,
    model: usize,
    keys: &FlatSet<FactKey<'_>>,
    request: AnswerRequest<'_>,
) -> VariantSample<'f> {
    let own_run = starts.runs[OWN_RUN];
    let first_event_at = own_run.first_event_at.unwrap_or_default();
    let is_wanted = |fact: &OutcomeFact| {
        // The place of a command is its time. Commands before the first event are the set-up.
        let is_set_up = fact.topic == FactTopic::Command && fact.place < first_event_at.as_nanos();
        // A service that an event has started was not up before, so it cannot be said to stay up.
        let is_newcomer = fact.meaning == FactValue::StaysUp && own_run.has_added(&fact.subject);
        (!is_newcomer && (choice::is_basic(fact) || keys.contains(&fact.key())))
            || (!is_set_up
                && request
                    .measure
                    .iter()
                    .any(|it| choice::is_measured(it, fact.key())))
    };
    VariantSample::new(
        starts.runs.clone(),
        starts.start_of(model),
        request.shows_own_run,
        &is_wanted,
    )
}

/// Lets variants that differ have answers that differ.
fn tell_apart(
    answers: &mut [VariantAnswer<'_, '_>],
    groups: &[Option<usize>],
    deciding: &[FactKey<'_>],
) {
    for key in deciding {
        let texts: Vec<Vec<Message>> = answers.iter().map(VariantAnswer::sentences).collect();
        for (index, answer) in answers.iter_mut().enumerate() {
            if (0..texts.len())
                .any(|other| texts[other] == texts[index] && groups[other] != groups[index])
            {
                answer.add_distinction(key);
            }
        }
    }
}

/// Says that the printed variants do not differ, if that is so and their changes were tried.
fn sameness(
    partition: &VariantPartition,
    samples: &[VariantSample<'_>],
    rows: &[RowFacts<'_>],
    answers: &[VariantAnswer<'_, '_>],
) -> Option<Message> {
    let [group] = &partition.groups[..] else {
        return None;
    };
    let is_untried =
        |it: &VariantSample<'_>| it.runs[OWN_RUN].has_error() || !choice::on_untried(it).is_empty();
    if group.len() < 2 || samples.iter().any(is_untried) {
        return None;
    }

    let are_equal = rows.iter().all(|row| {
        let samples = row.samples();
        group
            .iter()
            .all(|&it| samples[it].gap_between(&samples[group[0]]) == OutcomeGap::None)
    });
    if !are_equal {
        return Some(message::only_chance());
    }

    // An answer also states what has no row, such as the gap before a task is replaced.
    let first = answers[0].sentences();
    let have_one_answer = answers[1..].iter().all(|it| it.sentences() == first);
    have_one_answer.then(message::no_difference)
}

impl VariantPartition {
    fn group_of(&self, variant: usize) -> Option<usize> {
        self.groups.iter().position(|it| it.contains(&variant))
    }
}

impl VariantReply {
    fn for_idle_baseline() -> Self {
        Self {
            rating: Rating::Good,
            headline: AnswerHeadline {
                clause: message::nothing_changes(),
                rating: Rating::Good,
            },
            measured: None,
            condition: None,
            endings: Vec::new(),
            short: vec![message::nothing_changes()],
            short_endings: Vec::new(),
            shown_run: None,
            causes: Vec::new(),
            run_endings: Vec::new(),
            group: None,
        }
    }

    pub(crate) const fn is_printed(&self) -> bool {
        self.group.is_some()
    }

    /// Returns the answer that the report prints.
    pub(crate) fn printed(&self) -> &[Message] {
        self.measured.as_ref().unwrap_or(&self.short)
    }
}

impl ShownRun {
    fn new(answer: &VariantAnswer<'_, '_>) -> Self {
        let NamedRun { name, seed } = answer.sample.named_run(answer.shown);
        Self {
            replay: name,
            seed,
            similar_runs: answer.similar_runs().len(),
            timetable: Timetable::default(),
            rules: Vec::new(),
        }
    }
}

/// Returns the other endings of an answer as sentences that count their runs.
fn ending_sentences(answer: &VariantAnswer<'_, '_>) -> Vec<Message> {
    let stated = answer.stated_sentences();
    let others = answer.other_endings();
    others
        .endings
        .iter()
        .flat_map(|ending| &ending.statements)
        .map(|statement| answer.sample.counted_sentence(statement))
        .filter(|sentence| !stated.contains(sentence))
        .chain(others.has_more_harm.then(message::more_harm))
        .chain(harms_of_other_starts(answer.sample).map(|it| it.sentence))
        .collect()
}

/// Returns a line for each other ending of the answer's start, and one for the other starts.
fn ending_lines(answer: &VariantAnswer<'_, '_>) -> Vec<EndingLine> {
    let others = answer.other_endings();
    let mut lines: Vec<EndingLine> = others
        .endings
        .iter()
        .map(|ending| EndingLine::new(ending, answer))
        .collect();

    if others.has_more_harm {
        lines.push(EndingLine {
            sentence: message::more_harm(),
            example: None,
            is_prominent: true,
        });
    }
    if let Some(harms) = harms_of_other_starts(answer.sample) {
        lines.push(EndingLine {
            sentence: harms.sentence,
            example: Some(answer.sample.named_run(harms.worst_run)),
            is_prominent: true,
        });
    }
    lines
}

impl EndingLine {
    fn new(ending: &OtherEnding<'_, '_>, answer: &VariantAnswer<'_, '_>) -> Self {
        let sample = answer.sample;
        let count = sample.count(ending.runs);
        let total = sample.total();
        let is_shown = ending.runs.contains(&answer.shown);

        let sentences = ending.statements.iter().map(|it| it.sentence.clone());
        let sentences =
            joined(sentences, message::sentences).unwrap_or_else(message::nothing_wrong);
        let sentence = match sample.start.condition {
            None if count == total => message::in_every_run(sentences),
            None => message::in_some_runs(sentences, count as u64, total as u64),
            Some(_) if count == total => message::in_those_runs(sentences),
            Some(_) => message::in_some_of_those_runs(sentences, count as u64, total as u64),
        };

        let adds_harm = ending
            .statements
            .iter()
            .filter(|it| it.harm.is_some() || it.is_grave())
            .any(|harm| !answer.states(&|it| it.sentence == harm.sentence));
        let is_rival = !is_shown && is_about_as_common(count, sample.count(&answer.similar_runs()));
        Self {
            sentence,
            example: (!is_shown).then(|| sample.named_run(sample.example(ending.runs))),
            is_prominent: adds_harm || is_rival,
        }
    }
}

/// Rates a variant as bad if it fails or most runs end with a harm, and as a warning if any run has
/// a harm or leaves something open. The runs of all starts count.
fn rate(sample: &VariantSample<'_>, request: AnswerRequest<'_>) -> Rating {
    let runs = || sample.sampled_runs().map(|run| sample.runs[run]);
    let ends_with_harm = |run: &&VariantOutcome| {
        run.facts
            .iter()
            .filter_map(|it| run.harm_of(it))
            .any(|it| it.is_lasting)
    };
    let is_measured_loss = |fact: &OutcomeFact| {
        fact.topic == FactTopic::Requests && fact.is_bad && request.measures_requests()
    };
    let has_harm = |run: &VariantOutcome| {
        let mut facts = run.facts.iter();
        !run.refusals.is_empty()
            || facts.any(|it| run.harm_of(it).is_some() || is_measured_loss(it))
    };

    if runs().filter(ends_with_harm).count() * 2 > runs().count()
        || !sample.runs[OWN_RUN].failed.is_empty()
    {
        Rating::Bad
    } else if runs().any(has_harm) || runs().any(has_failed_task) || leaves_open(sample, request) {
        Rating::Warning
    } else {
        Rating::Good
    }
}

/// Whether nothing beside the stated facts speaks against a good headline. Without a measure, the
/// question is about everything.
fn is_sure(sample: &VariantSample<'_>, request: AnswerRequest<'_>) -> bool {
    if request.measure.is_empty() {
        return rate(sample, request) == Rating::Good;
    }
    sample.runs[OWN_RUN].failed.is_empty() && !leaves_open(sample, request)
}

fn has_failed_task(run: &VariantOutcome) -> bool {
    run.facts.iter().any(|fact| fact.topic == FactTopic::Failed)
}

/// Whether the runs of a variant have left open something that could hide a harm.
fn leaves_open(sample: &VariantSample<'_>, request: AnswerRequest<'_>) -> bool {
    let mut runs = sample.sampled_runs().map(|run| sample.runs[run]);
    request.has_unknown_subject
        || runs.any(|run| !run.cut_short.is_empty() || run.assumed.iter().any(limits_answer))
        || !choice::on_untried(sample).is_empty()
}

/// Whether an assumption can be the only reason for a good answer.
fn limits_answer(assumption: &Assumption) -> bool {
    use AssumptionKind::{Calls, Capacity, UnknownTag, WellKnownImage};

    [Calls, Capacity, UnknownTag, WellKnownImage]
        .into_iter()
        .any(|kind| assumption.is(kind))
}

/// Whether an answer rests on an assumption, so that the report states it beside the answer.
pub(crate) fn supports_answer(assumption: &Assumption) -> bool {
    use AssumptionKind::{HostPath, HostPort, NoSwap};

    limits_answer(assumption)
        || [HostPath, HostPort, NoSwap]
            .into_iter()
            .any(|kind| assumption.is(kind))
}
