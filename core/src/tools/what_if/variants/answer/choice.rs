//! Chooses the statements that answer an experiment for one variant, in a line or two. Each of them
//! is true of the run that the report shows.

use std::cmp::Reverse;

use super::start::OWN_RUN;
use super::statement::{Statement, StatementBasis, VariantSample, in_runs};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::run::moments::comparison::{NodeFate, TaskFate};
use crate::run::scenario::FactTopic;
use crate::run::scenario::MeasuredTopic;
use crate::state::message::{Message, answer, joined, release};
use crate::tools::what_if::variants::facts::{FactKey, FactValue, OutcomeFact, sentence};
use crate::tools::what_if::variants::table::VariantContrast;

/// A sentence that an answer can do without is only added up to this length, in English.
const LENGTH_MAX: usize = 165;
/// An answer states this many harms, however long they are.
const HARM_COUNT_MIN: usize = 2;
/// An answer has at most this many sentences on one topic.
const TOPIC_SENTENCE_COUNT_MAX: usize = 3;
/// An answer gives at most this many reasons why it cannot tell.
const UNTRIED_COUNT_MAX: usize = 2;

/// Whether an answer may state a fact even though it is harmless and the same in all variants.
pub(super) fn is_basic(fact: &OutcomeFact) -> bool {
    use FactTopic::{Container, Failed, Outage, Output, Quorum, Requests, Update};
    matches!(
        fact.topic,
        Outage | Quorum | Update | Failed | Container | Output
    ) || fact.key() == (Requests, "", 0)
        || is_removed_service(fact)
        || is_rescaled_service(fact)
        || has_mixed_images(fact)
}

/// Whether some tasks of a service end with another image than its spec has.
pub(super) const fn has_mixed_images(fact: &OutcomeFact) -> bool {
    matches!(fact.meaning, FactValue::MixedImages(_))
}

/// Whether a fact counts the tasks of a service that has not always wanted as many.
fn is_rescaled_service(fact: &OutcomeFact) -> bool {
    let is_complete =
        matches!(fact.meaning, FactValue::Running { running, wanted } if running == wanted);
    fact.topic == FactTopic::Tasks && is_complete && !fact.is_as_created
}

/// Whether a fact says what has become of an update whose tasks do not work.
fn is_failed_release(fact: &OutcomeFact) -> bool {
    fact.topic == FactTopic::Update
        && (fact.no_rollback.is_some() || fact.meaning == FactValue::RolledBack)
}

fn has_failed_requests(statement: &Statement<'_>) -> bool {
    statement
        .fact()
        .is_some_and(|it| it.topic == FactTopic::Requests && it.meaning != FactValue::NoneFail)
}

fn is_removed_service(fact: &OutcomeFact) -> bool {
    fact.topic == FactTopic::Tasks && fact.meaning == FactValue::Removed
}

pub(super) fn is_measured(measured: &MeasuredTopic, (topic, subject, _): FactKey<'_>) -> bool {
    let has_subject = match &measured.subject {
        Some(name) => name == subject,
        // The fact about all clients together has no subject.
        None => topic != FactTopic::Requests || subject.is_empty(),
    };
    measured.topic == topic && has_subject
}

/// How much an answer needs a statement.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SentenceNeed {
    Required,
    IfRoom,
}

#[derive(Clone)]
enum AnswerPart {
    /// The statement with this index.
    Statement(usize),
    /// A sentence that is no statement of the sample, and is printed as it is.
    Remark(Message),
}

/// The answer for one variant.
#[derive(Clone)]
pub(super) struct VariantAnswer<'s, 'f> {
    pub(super) sample: &'s VariantSample<'f>,
    parts: Vec<AnswerPart>,
    /// The position of the run that the report shows.
    pub(super) shown: usize,
}

impl<'s, 'f> VariantAnswer<'s, 'f> {
    fn new(sample: &'s VariantSample<'f>, shown: usize) -> Self {
        let mut parts = Vec::new();
        if sample.runs[OWN_RUN].has_error() {
            parts.push(AnswerPart::Remark(answer::harm(answer::has_errors())));
        }
        Self {
            sample,
            parts,
            shown,
        }
    }

    /// Returns the answer that states these topics in their order, and the commands that fail.
    pub(super) fn measuring(
        sample: &'s VariantSample<'f>,
        shown: usize,
        measure: &[MeasuredTopic],
    ) -> Self {
        let mut answer = Self::new(sample, shown);
        for measured in measure {
            let has_key = |key: &FactKey<'_>| is_measured(measured, *key);
            answer.add_each_key(&has_key);
            if measured.topic == FactTopic::Update && measured.subject.is_none() {
                answer.add_reasons_against_rollback();
            }
            if !answer.states(&|it| it.keys.iter().any(has_key)) {
                let topic = measured.to_string();
                let mut keys = sample.statements.iter().flat_map(|it| &it.keys);
                answer.parts.push(AnswerPart::Remark(if keys.any(has_key) {
                    answer::nothing_measured_here(&topic)
                } else {
                    answer::nothing_measured(&topic)
                }));
            }
        }
        answer.add_failed_commands();
        answer
    }

    /// Returns the answer without a measure: the harms, and what is different at the end.
    /// `is_about_managers` says whether the shown run of any variant affects the managers.
    pub(super) fn short(
        sample: &'s VariantSample<'f>,
        shown: usize,
        contrast: &VariantContrast<'f>,
        is_about_managers: bool,
    ) -> Self {
        use SentenceNeed::{IfRoom, Required};

        let mut answer = Self::new(sample, shown);
        answer.add_harms();
        answer.add_failed_release();
        answer.add_failed_commands();
        let is_harmless = !answer.states(&|it| it.harm.is_some());
        let need = if is_harmless { Required } else { IfRoom };

        if is_about_managers {
            answer.add_best(need, &|it| it.is_on(FactTopic::Quorum));
        }
        answer.add_best(Required, &|it| it.fact().is_some_and(is_removed_service));
        // That services stay up is no news if the events leave their tasks alone.
        if !is_harmless || !sample.always_keeps_tasks() {
            answer.add_services_up(need);
        }
        let mut differences = contrast.from_others.iter();
        if let Some(key) = differences.find(|key| !answer.states(&|it| it.keys.contains(*key))) {
            answer.add_key(need, key);
        }
        answer.add_failed_tasks();

        answer.add_results_of_commands(need, contrast);
        // An update or a count of replicas says much of what becomes of the tasks.
        let tells_tasks =
            answer.states(&|it| it.is_on(FactTopic::Update) || it.is_on(FactTopic::Tasks));
        answer.add_task_change(if tells_tasks { IfRoom } else { need });
        answer.add_other_changes(need, contrast);
        answer.add_services_up(IfRoom);
        // Failed requests are always told.
        answer.add_best(Required, &has_failed_requests);
        answer
    }

    /// Says what has become of an update whose tasks do not work, and whether its service is up.
    fn add_failed_release(&mut self) {
        let shown_facts = self.sample.runs[self.shown].facts.iter();
        let failed: Vec<FactKey<'_>> = shown_facts
            .filter(|fact| is_failed_release(fact))
            .map(OutcomeFact::key)
            .collect();
        if failed.is_empty() {
            return;
        }

        self.add_each_key(&|key| failed.contains(key));
        self.add_reasons_against_rollback();
        self.add_services_up(SentenceNeed::Required);
    }

    /// Says why the shown run keeps each release whose tasks do not work, and in how many runs.
    fn add_reasons_against_rollback(&mut self) {
        let mut by_reason: Vec<(&Message, Vec<&str>)> = Vec::new();
        let shown_facts = self.sample.runs[self.shown].facts.iter();
        for fact in shown_facts.filter(|it| it.topic == FactTopic::Update) {
            let Some(why) = &fact.no_rollback else {
                continue;
            };
            match by_reason.iter_mut().find(|(known, _)| *known == why) {
                Some((_, services)) => services.push(&fact.subject),
                None => by_reason.push((why, vec![&fact.subject])),
            }
        }

        for (why, services) in by_reason.into_iter().take(TOPIC_SENTENCE_COUNT_MAX) {
            let has_reason = |run: &usize| {
                services.iter().all(|service| {
                    let mut facts = self.sample.runs[*run].facts.iter();
                    facts.any(|it| it.subject == *service && it.no_rollback.as_ref() == Some(why))
                })
            };
            let runs = (0..self.sample.runs.len()).filter(has_reason).collect();

            let services = sentence::each_of(services.into_iter());
            let reason = release::not_rolled_back(services, why.clone());
            let remark = in_runs(reason, self.sample.count(&runs), self.sample.total());
            self.parts.push(AnswerPart::Remark(remark));
        }
    }

    fn add_failed_commands(&mut self) {
        for _ in 0..TOPIC_SENTENCE_COUNT_MAX {
            self.add_best(SentenceNeed::Required, &|it| {
                it.harm.is_some() && it.is_on(FactTopic::Command)
            });
        }
    }

    /// Says why tasks fail, unless the answer has said that they do so again and again.
    fn add_failed_tasks(&mut self) {
        let looping: FlatSet<&str> = self
            .statements()
            .filter(|it| it.fact().is_some_and(OutcomeFact::is_loop))
            .flat_map(|it| &it.keys)
            .map(|(_, service, _)| *service)
            .collect();
        self.add_best(SentenceNeed::Required, &|it| {
            it.fact().is_some_and(|fact| {
                fact.topic == FactTopic::Failed && !looping.contains(&fact.subject.as_str())
            })
        });
    }

    /// Says how updates end, and with how many replicas a service ends that has been scaled.
    fn add_results_of_commands(&mut self, need: SentenceNeed, contrast: &VariantContrast<'f>) {
        self.add_best(need, &|it| it.fact().is_some_and(is_rescaled_service));

        let mut need = need;
        for key @ (topic, ..) in &contrast.from_baseline {
            if *topic == FactTopic::Update {
                self.add_key(need, key);
                need = SentenceNeed::IfRoom;
            }
        }
    }

    fn add_harms(&mut self) {
        // Failed requests and broken expectations follow from the other harms. But a harm that
        // passes does not explain requests that fail up to the end.
        let mut statements: Vec<_> = self.sample.statements.iter().enumerate().collect();
        statements.order_by_key(|(_, it)| {
            (
                it.is_on(FactTopic::Expectation),
                !it.has_lasting_harm(),
                it.is_on(FactTopic::Requests),
            )
        });

        let mut count = 0;
        for (index, statement) in statements {
            let need = if count < HARM_COUNT_MIN {
                SentenceNeed::Required
            } else {
                SentenceNeed::IfRoom
            };
            if statement.harm.is_some()
                && statement.runs.contains(&self.shown)
                && self.add(need, index)
            {
                count += 1;
            }
        }
    }

    /// Says which services stay up, unless the answer is about one that does not, or that its
    /// clients no longer reach.
    fn add_services_up(&mut self, need: SentenceNeed) {
        let is_out_of_reach =
            self.states(&|it| it.is_on(FactTopic::Requests) && it.has_lasting_harm());
        if !is_out_of_reach && !self.states(&|it| it.is_on(FactTopic::Outage)) {
            let is_up = |it: &OutcomeFact| it.meaning == FactValue::StaysUp && !it.exits_with_zero;
            self.add_best(need, &|it| it.fact().is_some_and(is_up));
        }
    }

    fn add_task_change(&mut self, need: SentenceNeed) {
        // The removal of a service says it all, unless a container outlasts it.
        let fates = self.sample.runs.iter().flat_map(|run| &run.fates);
        let mut slots = fates.flat_map(|it| &it.slots);
        let states_removal = self.states(&|it| it.fact().is_some_and(is_removed_service))
            && slots.all(|slot| !slot.runs_unwanted);

        self.add_best(need, &|it| {
            let is_removal = matches!(
                it.basis,
                StatementBasis::Tasks(TaskFate::Removed | TaskFate::AddedAndRemoved)
            );
            it.is_task_change() && !(is_removal && states_removal)
        });
    }

    /// Adds what else is different at the end, as far as there is room.
    fn add_other_changes(&mut self, need: SentenceNeed, contrast: &VariantContrast<'f>) {
        use NodeFate::{BackUnnoticed, Left, Removed, ReturnsEmpty};
        use SentenceNeed::{IfRoom, Required};

        if let Some(key) = contrast.last_reading {
            // Of a longer output, a sentence only says that its command succeeds.
            let is_only_news = !self.states(&|it| it.harm.is_some() || it.is_task_change());
            self.add_best(Required, &|it| {
                it.keys.contains(&key)
                    && (is_only_news || it.fact().is_some_and(|fact| fact.amount <= 1))
            });
        }
        self.add_best(Required, &|it| {
            it.is_on(FactTopic::Container)
                && it.fact().is_some_and(|it| it.meaning != FactValue::Removed)
        });
        for (rank, key @ (topic, ..)) in contrast.from_baseline.iter().enumerate() {
            let is_main_change = rank == 0 && *topic != FactTopic::Update;
            self.add_key(if is_main_change { need } else { IfRoom }, key);
        }
        self.add_task_change(IfRoom);
        // Tasks that come and go also run for a while, so it would mislead to say that all are kept.
        let has_fate = |statement: &Statement<'_>, fate| matches!(statement.basis, StatementBasis::Tasks(it) if it == fate);
        let mut statements = self.sample.statements.iter();
        if !statements.any(|it| has_fate(it, TaskFate::AddedAndRemoved)) {
            self.add_best(IfRoom, &|it| has_fate(it, TaskFate::Kept));
        }
        for key in &contrast.from_others {
            self.add_key(IfRoom, key);
        }

        // The fate of a node is news only if the question does not say it, or if nothing else is.
        self.add_best(IfRoom, &|it| {
            matches!(
                it.basis,
                StatementBasis::Nodes(ReturnsEmpty | BackUnnoticed | Left | Removed)
            )
        });
        if !self.states(&|it| it.harm.is_some() || it.is_task_change()) {
            // A count would mislead here, since a node that returns empty is active again too.
            let sample = self.sample;
            self.add_best(IfRoom, &|it| {
                matches!(it.basis, StatementBasis::Nodes(_))
                    && sample.count(&it.runs) == sample.total()
            });
        }
    }

    /// Adds the facts that tell the variant from those with the same answer.
    pub(super) fn add_distinction(&mut self, key: &FactKey<'_>) {
        self.add_each_key(&|it| it == key);
    }

    fn add_key(&mut self, need: SentenceNeed, key: &FactKey<'_>) {
        // The replicas that a service lacks on the way add little to how many it ends with.
        let (topic, ..) = *key;
        if matches!(topic, FactTopic::Fewest | FactTopic::Shortage)
            && self.states(&|it| it.is_on(FactTopic::Tasks))
        {
            return;
        }

        // Who leads is only news if the events decide it.
        let sample = self.sample;
        if topic == FactTopic::LeadingNode && !sample.runs[self.shown].affects_managers() {
            return;
        }
        self.add_best(need, &|it| {
            let is_by_chance =
                topic == FactTopic::LeadingNode && sample.count(&it.runs) < sample.total();
            it.keys.iter().any(|it| it == key)
                && !it.fact().is_some_and(is_no_news)
                && !is_by_chance
        });
    }

    /// Adds a statement for each of the first selected keys, however rare it is.
    fn add_each_key(&mut self, is_selected: &dyn Fn(&FactKey<'_>) -> bool) {
        for _ in 0..TOPIC_SENTENCE_COUNT_MAX {
            if let Some(index) = self.best(&|it| it.keys.iter().any(is_selected)) {
                self.add(SentenceNeed::Required, index);
            }
        }
    }

    /// Adds the best of the selected statements. One that is not required has to be true of most
    /// runs.
    fn add_best(&mut self, need: SentenceNeed, is_selected: &dyn Fn(&Statement<'f>) -> bool) {
        let Some(index) = self.best(is_selected) else {
            return;
        };

        let run_count = self.sample.count(&self.sample.statements[index].runs);
        if need == SentenceNeed::Required || run_count * 2 >= self.sample.total() {
            self.add(need, index);
        }
    }

    /// Returns the worst of the selected statements of the shown run, or else the most common. It
    /// skips those on something that the answer has stated.
    fn best(&self, is_selected: &dyn Fn(&Statement<'f>) -> bool) -> Option<usize> {
        let stated: FlatSet<usize> = self.indexes().collect();
        let mut statements = self.sample.statements.iter().enumerate();
        let (index, _) = statements.find(|(index, statement)| {
            statement.runs.contains(&self.shown)
                && !stated.contains(index)
                && is_selected(statement)
                && !self.states(&|earlier| !earlier.keys.is_disjoint(&statement.keys))
        })?;
        Some(index)
    }

    /// Returns the length of the answer so far, with the sentence on failed requests that ends it.
    fn final_length(&self) -> usize {
        let mut sentences = self.stated_sentences();
        if let Some(index) = self.best(&has_failed_requests) {
            sentences.push(self.sample.counted_sentence(&self.sample.statements[index]));
        }
        sentences.iter().map(|it| format!("{it}. ").len()).sum()
    }

    /// Returns whether there was room for the statement.
    fn add(&mut self, need: SentenceNeed, index: usize) -> bool {
        self.parts.push(AnswerPart::Statement(index));
        if need == SentenceNeed::IfRoom && self.final_length() > LENGTH_MAX {
            self.parts.pop();
            return false;
        }
        true
    }

    pub(super) fn indexes(&self) -> impl Iterator<Item = usize> {
        self.parts.iter().filter_map(|part| match part {
            AnswerPart::Statement(index) => Some(*index),
            AnswerPart::Remark(_) => None,
        })
    }

    /// Returns the statements in their order.
    pub(super) fn statements(&self) -> impl Iterator<Item = &'s Statement<'f>> {
        let sample = self.sample;
        self.indexes().map(move |index| &sample.statements[index])
    }

    pub(super) fn states(&self, is_selected: &dyn Fn(&Statement<'f>) -> bool) -> bool {
        self.statements().any(is_selected)
    }

    fn sentence_of(&self, part: &AnswerPart) -> Message {
        match part {
            AnswerPart::Statement(index) => self
                .sample
                .counted_sentence(&self.sample.statements[*index]),
            AnswerPart::Remark(remark) => remark.clone(),
        }
    }

    pub(super) fn stated_sentences(&self) -> Vec<Message> {
        self.parts.iter().map(|it| self.sentence_of(it)).collect()
    }

    /// Whether the answer begins with a lasting harm that all starts have. A condition at its end
    /// would make that look like bad luck.
    fn begins_with_certain_harm(&self) -> bool {
        let first = self.statements().next();
        first.is_some_and(|it| it.has_lasting_harm() && it.needs_no_condition)
    }

    /// Returns the stated sentences that depend on the start, or else the others.
    fn sentences_by_dependence(&self, depends_on_start: bool) -> Vec<Message> {
        let depends = |part: &AnswerPart| match part {
            AnswerPart::Statement(index) => !self.sample.statements[*index].needs_no_condition,
            AnswerPart::Remark(_) => false,
        };
        let parts = self
            .parts
            .iter()
            .filter(|it| depends(it) == depends_on_start);
        parts.map(|it| self.sentence_of(it)).collect()
    }

    /// Returns the sentence that states the start, unless nothing depends on that.
    pub(super) fn condition(&self) -> Option<Message> {
        let sample = self.sample;
        let condition = sample.start.condition.clone()?;
        let count = sample.total() as u64;
        let run_count = sample.sampled_runs().len() as u64;
        if !self.begins_with_certain_harm() {
            return Some(answer::that_is_if(condition, count, run_count));
        }

        match joined(self.sentences_by_dependence(true), answer::sentences) {
            Some(sentences) => Some(answer::if_start(condition, count, run_count, sentences)),
            None if self.other_endings().endings.is_empty() => None,
            // The lines on other endings count the runs of the start.
            None => Some(answer::that_is_if(condition, count, run_count)),
        }
    }

    /// Returns the sentences, of which there is at least one. The condition follows the statements,
    /// or takes in those that depend on it. What the runs cannot tell comes last.
    pub(super) fn sentences(&self) -> Vec<Message> {
        let untried = on_untried(self.sample);

        let mut sentences = if self.begins_with_certain_harm() {
            self.sentences_by_dependence(false)
        } else {
            self.stated_sentences()
        };
        if sentences.is_empty() && untried.is_empty() {
            sentences.push(answer::nothing_wrong());
        }
        if !sentences.is_empty() {
            sentences.extend(self.condition());
        }
        sentences.extend(untried);
        sentences
    }
}

/// Whether a fact only repeats that a service is down, or how the swarm was set up.
fn is_no_news(fact: &OutcomeFact) -> bool {
    match fact.topic {
        FactTopic::Nodes | FactTopic::Zones | FactTopic::Shortage => fact.amount == 0,
        FactTopic::Tasks | FactTopic::Fewest => {
            fact.amount == 0 && fact.is_bad && fact.harm.is_none()
        }
        topic => topic.is_from_listed_state() && fact.is_as_created,
    }
}

/// Returns a sentence for each of the first reasons why the runs cannot tell what a change does.
pub(super) fn on_untried(sample: &VariantSample<'_>) -> Vec<Message> {
    let runs = || sample.sampled_runs().map(|run| sample.runs[run]);
    let total = sample.sampled_runs().len();

    // A setting has been tried if any run has used it.
    let mut counts: Vec<(&Message, usize)> = Vec::new();
    for reason in &sample.runs[OWN_RUN].unused_settings {
        if runs().all(|run| run.unused_settings.contains(reason)) {
            counts.push((reason, total));
        }
    }
    for reason in runs().flat_map(|run| &run.untried) {
        if counts.len() < UNTRIED_COUNT_MAX && counts.iter().all(|(earlier, _)| *earlier != reason)
        {
            counts.push((
                reason,
                runs().filter(|run| run.untried.contains(reason)).count(),
            ));
        }
    }

    counts.order_by_key(|(_, count)| Reverse(*count));
    counts
        .into_iter()
        .take(UNTRIED_COUNT_MAX)
        .map(|(reason, count)| in_runs(answer::cannot_tell(reason.clone()), count, total))
        .collect()
}
