//! What holds for all runs of a variant: when its events begin, and what it does not try.

use super::columns::{ExperimentColumn, UNCHANGED};
use super::untried::UnusedSetting;
use super::{ExperimentRun, PreparedColumn, tags, untried};
use crate::base::collections::FlatSet;
use crate::base::time::SimTime;
use crate::run::report::steps::sets_up;
use crate::run::scenario::{Action, Step};
use crate::state::message::Message;
use crate::swarm::cause_log::CauseEntry;

/// What the run with the scenario's seed shows about all runs of its variant.
#[derive(Debug)]
pub(super) struct VariantPremises {
    /// The times of the steps that neither set the services up nor only read, in order.
    pub(super) event_times: Vec<SimTime>,
    /// Why the runs cannot show the effect of the variant's changes.
    pub(super) idle_change: Option<Message>,
    /// Why that run has not used settings in which the variants differ. Others may use them.
    unused_settings: Vec<Message>,
    pub(super) has_added_steps: bool,
    /// Whether the variant shows the scenario without a change that was asked for.
    pub(super) is_baseline: bool,
    /// The images whose tags are assumed to exist.
    pub(super) unknown_tags: Vec<String>,
}

impl VariantPremises {
    /// Says why a run has not used the settings in which the variants differ.
    pub(super) fn unused_settings(
        &self,
        column: &ExperimentColumn,
        run: &ExperimentRun,
    ) -> Vec<Message> {
        if self.unused_settings.is_empty() {
            return Vec::new();
        }
        let reasons = untried::unused_settings(column, &run.simulation)
            .into_iter()
            .map(|it| it.reason);
        reasons
            .filter(|it| self.unused_settings.contains(it))
            .collect()
    }
}

/// Returns the premises of each variant, given one run of each.
pub(super) fn find(columns: &[PreparedColumn], runs: &[ExperimentRun]) -> Vec<VariantPremises> {
    let variants = || columns.iter().map(|it| &it.column).zip(runs);
    // Only the time is compared, since a varied setting rewrites the line that creates a service.
    let is_shared = |step: &Step| {
        variants().all(|(column, _)| column.scenario.steps.iter().any(|it| it.at == step.at))
    };
    let events_by_variant: Vec<_> = variants()
        .map(|(column, run)| event_times(column, run, &is_shared))
        .collect();

    // Find the settings of services that a run does not put to the test.
    let unused_by_variant: Vec<_> = variants()
        .map(|(column, run)| untried::unused_settings(column, &run.simulation))
        .collect();
    let baseline = variants()
        .find(|(column, _)| column.changes.is_empty())
        .map(|(_, run)| run);

    let mut premises = Vec::new();
    for (index, (column, run)) in variants().enumerate() {
        let unused_settings = if column.changes.is_empty() {
            Vec::new()
        } else {
            reasons_for_varied(&unused_by_variant[index], &unused_by_variant)
        };

        // Failing that, see whether a change from the command line has had no effect.
        let idle_change = match baseline {
            Some(baseline) if unused_settings.is_empty() && column.is_trial => {
                untried::idle_change(column, &run.simulation, &baseline.simulation)
            }
            _ => None,
        };

        premises.push(VariantPremises {
            event_times: events_by_variant[index].clone(),
            has_added_steps: column.has_added_steps(),
            is_baseline: column.name == UNCHANGED
                || variants().any(|(other, _)| other.settings.len() > column.settings.len()),
            idle_change,
            unused_settings,
            unknown_tags: tags::unknown_tags(run.simulation.swarm()),
        });
    }
    premises
}

/// Says why each of a variant's `unused` settings has no effect. Skips those that are equal in all
/// variants, because the experiment does not ask about them.
fn reasons_for_varied(
    unused: &[UnusedSetting],
    unused_by_variant: &[Vec<UnusedSetting>],
) -> Vec<Message> {
    let mut reasons = Vec::new();
    for setting in unused {
        let is_varied = unused_by_variant.iter().any(|it| setting.differs_from(it));
        if is_varied && !reasons.contains(&setting.reason) {
            reasons.push(setting.reason.clone());
        }
    }
    reasons
}

/// Returns when each service of a run was created, including those that were removed since.
fn service_creation_times(run: &ExperimentRun) -> Vec<SimTime> {
    let swarm = run.simulation.swarm();

    // A service that was removed is only known from its uptime.
    let removed = run
        .outcome
        .verdict
        .uptime
        .iter()
        .filter(|it| swarm.kernel.store.service(it.id).is_none());
    let mut creation_times: Vec<SimTime> = removed.filter_map(|it| it.desired_at_ns).collect();
    creation_times.extend(swarm.kernel.store.services().map(|it| it.meta.created_at));
    creation_times
}

/// Returns the times of a variant's events. A step that sets a service up counts as one unless it
/// `is_shared` by all variants.
fn event_times(
    column: &ExperimentColumn,
    run: &ExperimentRun,
    is_shared: &dyn Fn(&Step) -> bool,
) -> Vec<SimTime> {
    let creation_times = service_creation_times(run);

    let mut read_only_commands = FlatSet::new();
    for (_, entry) in run.simulation.swarm().causes.entries() {
        if let CauseEntry::Read { step, command, .. } = entry {
            read_only_commands.insert((step.at, command.trim()));
        }
    }
    let only_reads = |step: &Step| match &step.action {
        Action::Run { line, .. } => read_only_commands.contains(&(step.at, line.trim())),
        _ => false,
    };
    let is_shared_set_up = |step: &Step| sets_up(step, &creation_times) && is_shared(step);

    column
        .scenario
        .steps
        .iter()
        .filter(|step| !only_reads(step) && !is_shared_set_up(step))
        .map(|step| step.at)
        .collect()
}
