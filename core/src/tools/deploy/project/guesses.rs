//! Excuses the mistakes that rest on a guess: the value of an unset variable, the content of a
//! missing env file, or the number of nodes that have a label.

use super::StackReview;
use super::lint_kinds::deciding_keys;
use crate::base::collections::FlatSet;
use crate::docker::compose;
use crate::run::report::finding::{FindingKind, RatedFinding};
use crate::run::report::verdict::failing::FindingGround;
use crate::state::message::finding as message;
use crate::state::model::Service;
use crate::swarm::local_data::may_have_local_data;
use crate::tools::advice::rehearse::selects;

impl StackReview<'_> {
    /// Excuses a mistake of a service if the real deployment may not have it.
    pub(super) fn excuse_if_guessed(&self, finding: &mut RatedFinding, service: &Service) {
        let is_about_moving = matches!(
            finding.kind,
            FindingKind::LocalVolume | FindingKind::HostData
        );
        if is_about_moving && self.has_guessed_label(service) {
            finding.message = message::if_label_is_shared(finding.message.clone());
            finding.text = finding.message.to_string().replace('\n', " / ");
            finding.set_ground(FindingGround::Excused);
        } else if self.rests_on_unknown_value(finding, service) {
            finding.set_ground(FindingGround::Excused);
        }
    }

    /// Whether a service asks for a label that was given to some generated nodes.
    pub(in crate::tools::deploy) fn has_guessed_label(&self, service: &Service) -> bool {
        self.project.has_generated_labels() && selects(service, &["node.labels.", "engine.labels."])
    }

    fn rests_on_unknown_value(&self, finding: &RatedFinding, service: &Service) -> bool {
        match finding.kind {
            // The missing file may have a variable that moves the data into a mount.
            FindingKind::NoVolume => {
                may_have_local_data(&service.spec.task) && self.lacks_env_file(service.name())
            }
            // The variable may lead to a file server.
            FindingKind::HostData => {
                let mounts = self.written_items(service, &["volumes"]);
                mounts.iter().any(|mount| self.has_unset_variable(mount))
            }
            _ => !self.unset_variables_behind(finding).is_empty(),
        }
    }

    /// Returns the unset variables in the keys of a service from which a finding follows.
    pub(super) fn unset_variables_behind(&self, finding: &RatedFinding) -> Vec<String> {
        let needs_failure = finding.kind.is_shortage() && !finding.needs_no_failure;
        let keys = deciding_keys(finding.kind);
        if keys.is_empty() || needs_failure {
            return Vec::new();
        }
        let Some(name) = finding.service() else {
            return Vec::new();
        };
        let Some(written) = self.services.get(name) else {
            return Vec::new();
        };

        let unset: FlatSet<&String> = self
            .assumed
            .iter()
            .filter(|assumption| assumption.is_of_variables())
            .flat_map(|assumption| &assumption.subjects)
            .collect();
        let mut variables = FlatSet::new();
        for text in compose::stack_texts(&self.project.client, &written.stack.files).texts {
            if let [_services, service, below @ ..] = &text.path[..]
                && *service == written.name
                && below.iter().any(|key| keys.contains(&key.as_str()))
            {
                let used = text.variables.into_iter().map(|it| it.name);
                variables.extend(used.filter(|it| unset.contains(&it)));
            }
        }

        let service = self.simulation.swarm().kernel.store.service_by_name(name);
        if finding.kind == FindingKind::Exits {
            variables.extend(service.and_then(|it| self.password_from_shell(it)));
        }
        variables.into_iter().collect()
    }
}
