//! The output of read-only commands, such as `docker service ls`, without the values that differ
//! from seed to seed.

use std::cell::OnceCell;

use super::fact::OutcomeFact;
use super::value::FactValue;
use crate::base::collections::FlatSet;
use crate::base::ids::{ID_LENGTH, NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::container_id;
use crate::run::cause::command_name::shortened;
use crate::run::moments::{MomentEvent, RunMoments};
use crate::run::scenario::FactTopic;
use crate::state::message::{compare, experiment as message};
use crate::swarm::Swarm;

/// Docker's listings cut an ID to this length.
const SHORT_ID_LENGTH: usize = 12;

/// The IDs of the objects and containers of a run. They are only computed if a word may be one.
pub(super) struct RunIds<'s> {
    swarm: &'s Swarm,
    short_ids: OnceCell<FlatSet<String>>,
}

impl<'s> RunIds<'s> {
    pub(crate) const fn new(swarm: &'s Swarm) -> Self {
        Self {
            swarm,
            short_ids: OnceCell::new(),
        }
    }

    fn contains(&self, word: &str) -> bool {
        let may_be_id =
            word.is_ascii() && (word.len() == SHORT_ID_LENGTH || word.len() >= ID_LENGTH);
        may_be_id
            && self
                .short_ids
                .get_or_init(|| self.collect())
                .contains(&word[..SHORT_ID_LENGTH])
    }

    fn collect(&self) -> FlatSet<String> {
        let context = &self.swarm.kernel;
        let store = &context.store;
        let texts = &context.ids;
        let tasks = || (0..store.next_task_id().0).map(TaskId);
        let periods = self.swarm.degraded_periods();
        let services = periods.availability.services();

        let mut ids = vec![texts.cluster(0)];
        ids.extend((0..store.next_node_id().0).map(|it| texts.text(NodeId(it))));
        ids.extend(tasks().map(|it| texts.text(it)));
        ids.extend(services.map(|(id, _)| texts.text(id)));
        ids.extend(store.services().map(|it| texts.text(it.id)));
        ids.extend(store.networks().map(|it| texts.text(it.id)));
        ids.extend(store.secrets().map(|it| texts.text(it.id)));
        ids.extend(store.configs().map(|it| texts.text(it.id)));

        let standalones = self.swarm.standalones();
        let removed = standalones.removed().map(|(_, standalone)| standalone);
        let containers = tasks().chain(standalones.iter().chain(removed).map(|it| it.task.id));
        ids.extend(containers.map(|it| container_id(context.settings.seed, it)));

        ids.iter()
            .map(|id| id.chars().take(SHORT_ID_LENGTH).collect())
            .collect()
    }
}

/// Returns the output of each step that only reads.
pub(super) fn facts(swarm: &Swarm, moments: &RunMoments<'_>, ids: &RunIds<'_>) -> Vec<OutcomeFact> {
    let mut facts = Vec::new();
    for moment in moments.list() {
        if let MomentEvent::Read {
            command,
            step,
            output,
        } = moment.event
        {
            facts.push(output_fact(swarm, ids, command, step.at, output));
        }
    }
    facts
}

/// Returns a fact with the masked output of a command, on one line.
fn output_fact(
    swarm: &Swarm,
    ids: &RunIds<'_>,
    command: &str,
    typed_at: SimTime,
    output: &str,
) -> OutcomeFact {
    let mask = &swarm.kernel.mask;
    let command = mask.text(command.trim());
    let title = message::output_of(&shortened(&command));
    let shown = mask.text(output);
    let value = FactValue::Described(compare::value(&in_one_line(&shown, ids)));

    // The hash tells outputs apart that differ only in masked values.
    let is_masked = shown != output;
    let unmasked_hash = is_masked.then(|| blake3::hash(in_one_line(output, ids).as_bytes()));

    OutcomeFact {
        // The time tells steps with the same command apart.
        place: typed_at.as_nanos(),
        amount: shown.lines().count() as u64,
        // With one shape, all outputs count as the same kind of outcome.
        shape: Some(message::various_output()),
        unmasked_hash: unmasked_hash.map(Box::new),
        ..OutcomeFact::new(FactTopic::Output, &command, title, value)
    }
}

fn in_one_line(text: &str, ids: &RunIds<'_>) -> String {
    let lines = text.lines().map(|line| without_volatile_values(line, ids));
    lines.collect::<Vec<_>>().join(" / ")
}

/// Returns a line of docker's with single spaces, without ages, and with `…` for each ID, time and
/// overlay address.
pub(super) fn without_volatile_values(line: &str, ids: &RunIds<'_>) -> String {
    let mut words: Vec<String> = Vec::new();
    for word in line.split_whitespace() {
        let ends_age = is_time_unit(word) && words.last().is_some_and(|it| is_amount(it));
        if ends_age {
            // An amount can have several words, as in `Less than a second`.
            while words.pop_if(|it| is_amount(it)).is_some() {}
            words.push("…".to_owned());
        } else if is_address_or_time(word) {
            words.push("…".to_owned());
        } else {
            words.push(without_ids(word, ids));
        }
    }
    words.join(" ")
}

fn is_time_unit(word: &str) -> bool {
    ["second", "minute", "hour", "day", "week"].contains(&word.trim_end_matches('s'))
}

fn is_amount(word: &str) -> bool {
    word.parse::<u64>().is_ok()
        || ["about", "a", "an", "less", "than"].contains(&word.to_lowercase().as_str())
}

fn is_address_or_time(word: &str) -> bool {
    let bare = word.trim_start_matches(|it: char| !it.is_alphanumeric());
    let is_overlay_address = bare.starts_with("10.") && bare.matches('.').count() == 3;
    let is_time =
        bare.matches(':').count() == 2 && bare.starts_with(|it: char| it.is_ascii_digit());
    is_overlay_address || is_time
}

/// Returns a text with `…` for each ID.
pub(super) fn without_ids(text: &str, ids: &RunIds<'_>) -> String {
    text.split(|it: char| !it.is_alphanumeric())
        .filter(|part| ids.contains(part))
        .fold(text.to_owned(), |text, id| text.replace(id, "…"))
}
