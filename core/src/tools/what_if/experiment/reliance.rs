//! Finds the assumptions on which the answer for a run rests.

use crate::base::time::SimTime;
use crate::node::agent::HiddenCause;
use crate::run::moments::RunMoments;
use crate::run::moments::comparison::RunFates;
use crate::run::report::verdict::{AssumptionKind, Verdict};
use crate::state::model::PublishMode;
use crate::swarm::Swarm;

/// Adds what the losses of data and the kills of a run take for granted.
pub(super) fn note_harms(verdict: &mut Verdict, moments: &RunMoments<'_>) {
    let past = &moments.past;
    let mask = &past.swarm.kernel.mask;
    let losses = past
        .names
        .keys()
        .flat_map(|&it| past.data_losses(it, SimTime::ZERO));
    let paths = losses.filter_map(|loss| loss.host_path);
    verdict.assume(
        AssumptionKind::HostPath,
        paths.map(|it| mask.text(it).into_owned()),
    );

    let killed = moments
        .tasks
        .values()
        .filter(|task| {
            moments
                .hidden_cause(task)
                .is_some_and(HiddenCause::is_of_memory)
        })
        .map(|task| past.service_name(task.last.created.service_id).to_owned());
    verdict.assume(AssumptionKind::NoSwap, killed);
}

/// Adds that the clients which an experiment has added find a port in host mode after it has left a
/// node.
pub(super) fn note_moved_ports(verdict: &mut Verdict, swarm: &Swarm, fates: &RunFates) {
    let has_host_port = |name: &&String| {
        let service = swarm.kernel.store.service_by_name(name);
        let endpoints = service.iter().flat_map(|it| &it.spec.endpoint);
        let mut ports = endpoints.flat_map(|it| &it.ports);
        ports.any(|port| port.publish_mode == PublishMode::Host)
    };
    let moved = fates
        .slots
        .iter()
        .filter(|slot| slot.old_node.is_some() && slot.new_node != slot.old_node)
        .map(|slot| &slot.service);
    verdict.assume(
        AssumptionKind::HostPort,
        moved.filter(has_host_port).cloned(),
    );
}
