//! Sums up the values of facts from several runs, as in `15s to 21s`.

use super::fact::OutcomeFact;
use super::value::rounded_duration;
use crate::state::message::{Message, compare, experiment as message};

/// Returns one description for `facts`, which are of one kind and sorted by amount: their common
/// value, their shape, or the range of their durations or counts.
pub(crate) fn range(facts: &[&OutcomeFact]) -> Message {
    let least = facts[0];
    if facts.iter().all(|it| it.meaning == least.meaning) {
        return least.value.clone();
    }
    if let Some(shape) = &least.shape {
        return shape.clone();
    }

    // Failed requests keep the number of sent ones, if all runs agree on it.
    if let Some(sent) = least.meaning.sent_count()
        && facts.iter().all(|it| it.meaning.sent_count() == Some(sent))
    {
        return message::fail_span_of(span(facts), sent);
    }
    least.meaning.message_with_span(span(facts))
}

/// Returns the range of the durations or counts of `facts`, which are sorted by them.
pub(super) fn span(facts: &[&OutcomeFact]) -> Message {
    let amount_of = |fact: &OutcomeFact| {
        if fact.meaning.states_duration() {
            compare::duration(rounded_duration(fact.amount))
        } else {
            message::number(fact.amount)
        }
    };
    span_of(amount_of(facts[0]), amount_of(facts[facts.len() - 1]))
}

pub(crate) fn span_of(least: Message, most: Message) -> Message {
    if least == most {
        least
    } else {
        message::span(least, most)
    }
}
