//! Says when the counts of an answer depend on the node that the scheduler favours in a tie.

use super::Experiment;
use crate::base::collections::FlatMap;
use crate::base::time::SimTime;
use crate::run::moments::comparison::{RunFates, TaskFate};
use crate::state::chance::Ties;
use crate::tools::what_if::variants::VariantOutcome;

/// Each decision is replayed, so only this many tasks of a service are searched for a tie.
const TASK_COUNT_MAX: usize = 4;

impl Experiment {
    /// Returns a note if chance decides which tasks an event strikes, and its odds are uneven.
    pub(super) fn note_on_favourite(&self, played: &[VariantOutcome]) -> Option<String> {
        let variant_count = self.variants.len();
        (0..variant_count).find_map(|index| {
            // The first run of a variant has the scenario's own seed, and is left out.
            let runs = played.iter().skip(index).step_by(variant_count).skip(1);
            let fates: Vec<&RunFates> = runs.filter_map(|it| it.fates.as_ref()).collect();
            let service = struck_by_chance(&fates)?;
            let node = self.favourite_node(index, service)?;
            Some(format!(
                "the odds are uneven: among equal nodes for {service}, the scheduler favours \
                 {node}, because of the order in which they joined"
            ))
        })
    }

    /// Returns the node that wins most ties for `service` before the first event of a variant.
    fn favourite_node(&self, index: usize, service: &str) -> Option<String> {
        let column = &self.variants[index].column;
        let options = self.options_with_seed(column, column.scenario.seed);
        if options.ties_of(&column.scenario) != Ties::Realistic {
            return None;
        }

        let first_event_at = self.premises[index].event_times.first()?;
        let before_event = SimTime(first_event_at.0.checked_sub(1)?);
        let run = self.recorded_run(index, None, before_event)?;
        let store = &run.swarm().kernel.store;
        let tasks: Vec<_> = store
            .tasks_of_service(store.service_by_name(service)?.id)
            .collect();

        // The last tasks are those that not every node gets.
        tasks
            .iter()
            .rev()
            .take(TASK_COUNT_MAX)
            .find_map(|task| run.favoured_node(task.id))
            .map(str::to_owned)
    }
}

/// Returns a service that begins on other nodes in some runs, and then keeps more or fewer tasks.
fn struck_by_chance<'r>(runs: &[&'r RunFates]) -> Option<&'r str> {
    let first = shares(runs.first()?);
    runs.iter()
        .flat_map(|run| shares(run))
        .find_map(|(service, share)| {
            let other = first.get(&service)?;
            (share.by_node != other.by_node && share.kept_count != other.kept_count)
                .then_some(service)
        })
}

/// Where the tasks of a service were before the first event, and how many of them are kept.
#[derive(Default)]
struct InitialShare<'r> {
    by_node: FlatMap<Option<&'r str>, usize>,
    kept_count: usize,
}

fn shares(run: &RunFates) -> FlatMap<&str, InitialShare<'_>> {
    let mut shares: FlatMap<&str, InitialShare<'_>> = FlatMap::new();
    for slot in &run.slots {
        let share = shares.entry(&slot.service).or_default();
        *share.by_node.entry(slot.old_node.as_deref()).or_default() += 1;
        if slot.fate == TaskFate::Kept {
            share.kept_count += 1;
        }
    }
    shares
}
