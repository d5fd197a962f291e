//! One comparable result of a run, and when two of them are of one kind.

use std::cmp::Reverse;
use std::sync::Arc;

use serde::Serialize;

use super::harm::FactHarm;
use super::value::FactValue;
use crate::base::time::briefly;
use crate::run::cause::CauseChain;
use crate::run::report::finding::FindingSeverity;
use crate::run::scenario::FactTopic;
use crate::state::message::Message;

/// The topic, the subject and the place, by which the facts of different runs are matched.
pub(crate) type FactKey<'f> = (FactTopic, &'f str, u64);

/// One result of a run, such as a service's downtime, or `None` if the run has no such result.
pub(crate) type MaybeFact<'f> = Option<&'f OutcomeFact>;

/// The severity of a harm, whether it lasts, and its topic. Worse ones are greater.
pub(crate) type FactSeverity = (Option<(FindingSeverity, bool)>, Reverse<FactTopic>);

/// One comparable result of a run of a variant, such as the downtime of a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they are independent properties"
)]
pub struct OutcomeFact {
    /// What the fact is about.
    pub topic: FactTopic,
    /// The service, client, command or expectation; empty for the whole swarm.
    pub subject: String,
    /// The topic and the subject in words.
    pub title: Message,
    /// What has happened, in a few words.
    pub value: Message,
    /// The duration or count that `topic` defines, or 0 if it defines none.
    pub amount: u64,
    /// Whether the outcome is bad.
    pub is_bad: bool,
    /// The cause of the outcome, if it is known.
    pub cause: Option<Message>,
    /// `cause` in structured form, if it is a chain of events.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chain: Option<Arc<CauseChain>>,
    /// The typed value from which the words of `value` are made.
    #[serde(skip)]
    pub(crate) meaning: FactValue,
    /// Distinguishes facts with the same topic and subject, such as two steps that run the same
    /// command.
    #[serde(skip)]
    pub(crate) place: u64,
    /// How bad the fact is, if a user would call it a problem. A replica that is briefly missing is
    /// none.
    #[serde(skip)]
    pub(crate) harm: Option<FactHarm>,
    /// What keeps a service from getting its tasks at the end, if it lacks them for good.
    #[serde(skip)]
    pub(crate) obstacle: Option<Message>,
    /// The value without the names that chance decides, such as `2+1` for a placement.
    #[serde(skip)]
    pub(crate) shape: Option<Message>,
    /// Whether the value is the one that the scenario sets up, such as the replicas with which a
    /// service is created.
    #[serde(skip)]
    pub(crate) is_as_created: bool,
    /// Whether the fact is about a service whose program ends by itself with the exit code 0.
    #[serde(skip)]
    pub(crate) exits_with_zero: bool,
    /// Whether the fact counts tasks in a restart loop, of which only chance says how many run.
    #[serde(skip)]
    pub(crate) is_looping: bool,
    /// Whether the update that the fact is about is a rollback.
    #[serde(skip)]
    pub(crate) is_rollback: bool,
    /// Why a release of the service stays although its tasks do not work. Only the facts on its
    /// update and its outages have it.
    #[serde(skip)]
    pub(crate) no_rollback: Option<Message>,
    /// Whether the two containers that the fact is about write to the same data.
    #[serde(skip)]
    pub(crate) has_two_writers: bool,
    /// A hash of the whole output, if `value` hides a part of it.
    #[serde(skip)]
    pub(crate) unmasked_hash: Option<Box<blake3::Hash>>,
}

impl OutcomeFact {
    pub(crate) fn new(topic: FactTopic, subject: &str, title: Message, value: FactValue) -> Self {
        Self {
            topic,
            subject: subject.to_owned(),
            title,
            value: value.message(),
            meaning: value,
            amount: 0,
            is_bad: false,
            cause: None,
            chain: None,
            place: 0,
            harm: None,
            obstacle: None,
            shape: None,
            is_as_created: false,
            exits_with_zero: false,
            is_looping: false,
            is_rollback: false,
            no_rollback: None,
            has_two_writers: false,
            unmasked_hash: None,
        }
    }

    pub(crate) fn key(&self) -> FactKey<'_> {
        (self.topic, &self.subject, self.place)
    }

    pub(super) fn with_value(self, value: FactValue) -> Self {
        Self {
            value: value.message(),
            meaning: value,
            ..self
        }
    }

    pub(super) fn with_amount(self, amount: u64) -> Self {
        Self { amount, ..self }
    }

    /// Turns the fact into a bad one with another value.
    pub(super) fn bad(self, value: FactValue, amount: u64, cause: Option<Message>) -> Self {
        Self {
            amount,
            cause,
            is_bad: true,
            ..self.with_value(value)
        }
    }

    pub(super) fn with_harm(self, harm: Option<FactHarm>) -> Self {
        Self { harm, ..self }
    }

    /// Sets the fact's cause to the summary of `chain`. Keeps the existing cause if `chain` is
    /// `None`.
    pub(crate) fn because(self, chain: Option<Arc<CauseChain>>) -> Self {
        Self {
            cause: chain.as_ref().map(|it| it.summary()).or(self.cause),
            chain,
            ..self
        }
    }

    /// Replaces the claim that no request fails, because none was sent during an outage.
    pub(crate) fn mark_outage_as_missed(&mut self) {
        *self = Self::new(
            self.topic,
            &self.subject,
            self.title.clone(),
            FactValue::OutageNotTested,
        );
    }

    /// Whether two facts have the same value, including its hidden parts.
    pub(crate) fn has_value_of(&self, other: &Self) -> bool {
        self.meaning == other.meaning && self.unmasked_hash == other.unmasked_hash
    }

    /// Returns `amount`, with a duration rounded as it is in `value`.
    pub(crate) fn stated_amount(&self) -> u64 {
        if self.meaning.states_duration() {
            briefly(self.amount)
        } else {
            self.amount
        }
    }

    /// Returns a key by which worse facts are greater. Of equally bad ones, that with the first
    /// topic wins.
    pub(crate) fn severity_key(&self) -> FactSeverity {
        (
            self.harm.map(|it| (it.severity, it.is_lasting)),
            Reverse(self.topic),
        )
    }

    /// Whether two facts are of one kind, and equally severe.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        self.harm == other.harm && self.shares_sentence_with(other)
    }

    /// Whether one sentence can state both facts, which may be about different services. A longer
    /// outage is more severe, but the sentence has a range for that.
    pub(crate) fn shares_sentence_with(&self, other: &Self) -> bool {
        let course = |fact: &Self| fact.harm.map(|it| (it.is_lasting, it.is_loop));
        let may_mix_subjects = self.topic.is_of_service() && self.topic != FactTopic::Failed;
        self.topic == other.topic
            && course(self) == course(other)
            && self.exits_with_zero == other.exits_with_zero
            && self.is_looping == other.is_looping
            && self.is_rollback == other.is_rollback
            && self.has_two_writers == other.has_two_writers
            && (self.topic == FactTopic::Update
                || self.no_rollback.is_some() == other.no_rollback.is_some())
            && (self.is_loop() || is_same_outcome_kind(Some(self), Some(other)))
            && (may_mix_subjects || (self.subject == other.subject && self.place == other.place))
    }

    /// Whether it is an outage or a loss of data, which no report leaves out without a word.
    pub(crate) fn is_grave(&self) -> bool {
        // The outages of a restart loop are bad, although only the loop has the harm.
        matches!(self.topic, FactTopic::Outage | FactTopic::Data)
            && self.is_bad
            && self.meaning != FactValue::StaysOff
    }

    /// Whether the fact counts the tasks of a service in a restart loop. That count depends on when
    /// the run ends.
    pub(crate) fn is_loop(&self) -> bool {
        self.topic == FactTopic::Tasks && self.harm.is_some_and(|it| it.is_loop)
    }
}

/// Whether a fact counts tasks, so that a smaller amount is worse.
pub(crate) const fn counts_tasks(fact: &OutcomeFact) -> bool {
    matches!(fact.topic, FactTopic::Tasks | FactTopic::Fewest)
}

/// Whether a fact is compared without any tolerance.
pub(super) fn is_exact(fact: &OutcomeFact) -> bool {
    match fact.topic {
        _ if counts_tasks(fact) => true,
        FactTopic::Replaced | FactTopic::Removed | FactTopic::Failed | FactTopic::JobTime => false,
        topic => topic.is_from_listed_state() && fact.shape.is_none(),
    }
}

/// Whether two facts describe the same kind of outcome. Durations, request counts and node names
/// may differ.
pub(crate) fn is_same_outcome_kind(a: MaybeFact<'_>, b: MaybeFact<'_>) -> bool {
    match (a, b) {
        (Some(a), Some(b)) => {
            a.is_bad == b.is_bad
                && a.meaning.is_same_kind(&b.meaning)
                && a.shape == b.shape
                && (!is_exact(a) || a.meaning == b.meaning)
        }
        (a, b) => a.is_none() && b.is_none(),
    }
}
