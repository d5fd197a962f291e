//! The container in which a process runs: that of a task, or a standalone one.

use super::{credentials_of, without_credentials};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::{Container, ContainerOf};
use crate::state::context::GapKind;
use crate::state::registry::image_of;
use crate::swarm::Swarm;

/// A container and the node of its machine.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ContainerSite {
    pub(crate) id: TaskId,
    pub(crate) node: NodeId,
}

impl ContainerSite {
    pub(crate) fn get(self, swarm: &Swarm) -> Option<ContainerOf<'_>> {
        match swarm.standalones().get(self.id) {
            Some(standalone) => Some(standalone.view()),
            None => swarm.agent(self.node)?.container_of(self.id),
        }
    }

    pub(crate) fn runs(self, swarm: &Swarm) -> bool {
        self.get(swarm)
            .is_some_and(|view| view.container.runs_at(swarm.kernel.now))
    }

    /// When its process is past its warm-up, if that is known yet.
    pub(super) fn warm_at(self, swarm: &Swarm) -> Option<SimTime> {
        let view = self.get(swarm)?;
        let image = image_of(&swarm.kernel.settings, view.spec);
        view.container.warm_at(image.map(|image| &image.serving))
    }

    /// Changes the container in a way that its agent does not see.
    pub(super) fn edit(self, swarm: &mut Swarm, edit: impl FnOnce(&mut Container)) {
        if swarm.standalones().get(self.id).is_some() {
            swarm.with_standalone(self.id, |_, it| edit(&mut it.container));
        } else {
            swarm.with_agent_of(self.node, self.id, |_, agent| {
                agent.container_mut(self.id).map(edit)
            });
            swarm.standalones_mut().has_changed = true;
        }
    }

    /// Changes the container's end, its health or whether it serves, and lets its agent notice.
    pub(super) fn change(self, swarm: &mut Swarm, change: impl FnOnce(&mut Container)) {
        self.edit(swarm, change);
        swarm.traffic.note_change();
        if swarm.standalones().get(self.id).is_none() {
            swarm.with_agent_of(self.node, self.id, |context, agent| {
                agent.notice(context, self.id);
            });
        }
    }

    /// Notes a gap under the name of its service, or its own.
    pub(super) fn note(self, swarm: &mut Swarm, kind: GapKind, detail: &str) {
        let Some(view) = self.get(swarm) else { return };
        let subject = match view.standalone {
            Some(standalone) => standalone.name.clone(),
            None => view.service_name.to_owned(),
        };

        // Each probe notes its gap again, and the search for credentials is slow.
        for gap in swarm.kernel.gaps.iter() {
            if gap.kind == kind
                && gap.subject == subject
                && gap.details.iter().any(|it| it == detail)
            {
                return;
            }
        }

        let detail = without_credentials(detail, &credentials_of(view.spec));
        let context = &mut swarm.kernel;
        context.gaps.note(context.now, kind, &subject, &detail);
    }
}
