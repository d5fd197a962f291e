//! Finds the variables without a value whose guessed value or default decides a fix. With the
//! owner's real value, such a fix may be needless or harmful.

use super::deploy::LoneStack;
use crate::base::collections::FlatSet;
use crate::docker::compose::{self, StackText};
use crate::run::report::finding::FindingKind;
use crate::state::context::SharedPaths;
use crate::state::engine::{WellKnownImage, image_name};
use crate::state::model::Service;
use crate::swarm::restart_risk::may_have_data_on_node;

/// The keys of a top-level volume that say which volume it is, and whether it is on a node.
const VOLUME_KEYS: [&str; 4] = ["driver", "external", "name", "type"];

/// A fix for a mistake of a service.
pub(super) struct FixSubject<'s> {
    pub(super) stack: &'s LoneStack,
    pub(super) service: &'s Service,
    pub(super) kind: FindingKind,
    pub(super) stops_tasks: bool,
    pub(super) edits_mount: bool,
}

impl FixSubject<'_> {
    /// Returns the variables whose guessed values decide the fix, sorted.
    pub(super) fn guessed_variables(&self) -> Vec<String> {
        let texts = self.stack.incomplete.iter();
        let names: FlatSet<&String> = texts
            .filter(|text| self.is_decided_by(text))
            .flat_map(StackText::empty_variables)
            .collect();
        names.into_iter().cloned().collect()
    }

    /// Returns the variables whose defaults decide where the fix takes the data to be, sorted. Any
    /// other default counts as the value of its variable.
    pub(super) fn defaulted_variables(&self) -> Vec<String> {
        let texts = self.stack.with_defaults.iter();
        let names: FlatSet<&String> = texts
            .filter(|text| self.locates_data_by(text))
            .flat_map(|text| &text.defaulted)
            .collect();
        names.into_iter().cloned().collect()
    }

    /// Whether a text decides the mount that the fix writes, or whether a mount holds the data of
    /// the task that it stops.
    fn locates_data_by(&self, text: &StackText) -> bool {
        let path: Vec<&str> = text.path.iter().map(String::as_str).collect();
        match path.as_slice() {
            ["services", name, keys @ ..] if self.is_service(name) => match keys {
                ["image"] => self.edits_mount || self.stops_tasks && self.has_new_data_path(),
                ["environment", ..] => self.stops_tasks && self.moves_data(text),
                ["volumes", ..] => self.edits_mount && !text.written.ends_with(":ro"),
                ["command" | "entrypoint"] => self.edits_mount,
                _ => false,
            },
            ["volumes", ..] => self.edits_mount && self.is_decided_by(text),
            _ => false,
        }
    }

    /// Whether earlier versions of the service's image keep their data at another path.
    fn has_new_data_path(&self) -> bool {
        let container = &self.service.spec.task.container;
        WellKnownImage::of(container.origin()).is_some_and(|image| {
            let earlier_path = image.earlier_data_path();
            earlier_path.is_some() && image.data_path(container) != earlier_path
        })
    }

    fn is_decided_by(&self, text: &StackText) -> bool {
        let path: Vec<&str> = text.path.iter().map(String::as_str).collect();
        match path.as_slice() {
            ["services", name, keys @ ..] if self.is_service(name) => self.depends_on(keys, text),
            ["volumes", volume, .., key] => {
                self.depends_on_mounts() && VOLUME_KEYS.contains(key) && self.mounts(volume)
            }
            _ => false,
        }
    }

    /// Whether the fix depends on a text, which stands under `keys` in its service.
    fn depends_on(&self, keys: &[&str], text: &StackText) -> bool {
        use FindingKind as Kind;

        match keys {
            ["image"] => self.depends_on_image(text),
            ["volumes", ..] => self.depends_on_mounts() && !text.written.ends_with(":ro"),
            ["environment", ..] => self.depends_on_mounts() && self.moves_data(text),
            ["command" | "entrypoint"] => {
                // A command that is all unknown may be a job, which must not start again.
                let is_unknown = text.list.is_none() && text.expanded.trim().is_empty();
                self.is_about_program() || is_unknown && self.kind == Kind::NeverRestarts
            }
            ["healthcheck", ..] => self.is_about_program() && self.kind != Kind::Exits,
            ["deploy", "replicas" | "mode" | "placement", ..] => {
                // A path with a variable may lie outside of the shared ones.
                let must_stay = self.stops_tasks
                    && may_have_data_on_node(self.service, &SharedPaths::default());
                must_stay || self.is_about_data() || self.is_about_room()
            }
            ["deploy", "resources", "reservations", ..] | ["ports", "mode"] => self.is_about_room(),
            ["deploy", "update_config", "order" | "parallelism"] => {
                matches!(self.kind, Kind::TwoWriters | Kind::UpdateStuck)
            }
            [
                "deploy",
                "restart_policy",
                "condition" | "max_attempts" | "window",
            ] => {
                matches!(
                    self.kind,
                    Kind::NeverRestarts | Kind::RestartsUsedUp | Kind::Loop
                )
            }
            _ => false,
        }
    }

    /// An image whose name is guessed may be any database. The registry and the tag only matter for
    /// a well-known image.
    fn depends_on_image(&self, text: &StackText) -> bool {
        let container = &self.service.spec.task.container;
        let name = image_name(container.origin());
        if name != image_name(&text.expanded) {
            return self.stops_tasks;
        }

        // A variable for the registry hides the repository, which may have two parts.
        let without_registry = text.expanded.trim_start_matches('/');
        let Some(image) = WellKnownImage::of(without_registry).or(WellKnownImage::of(name)) else {
            return false;
        };
        let is_recognized = WellKnownImage::of(container.origin()).is_some();
        let may_hide_data = image.earlier_data_path().is_some()
            || !is_recognized && image.data_path(container).is_some();
        self.stops_tasks && (may_hide_data || self.is_about_program())
    }

    /// Whether an entry of `environment` sets the data directory, as `PGDATA` does.
    fn moves_data(&self, text: &StackText) -> bool {
        let image = WellKnownImage::of(self.service.spec.task.container.origin());
        image
            .and_then(WellKnownImage::data_variable)
            .is_some_and(|variable| {
                text.path.last().is_some_and(|key| key == variable)
                    || text.written.split('=').next() == Some(variable)
            })
    }

    /// Whether the service mounts the volume with this key.
    fn mounts(&self, volume: &str) -> bool {
        let files = &self.stack.deployment().files;
        let texts = compose::stack_texts(&self.stack.project.client, files).texts;
        texts.iter().any(|text| match &text.path[..] {
            [_services, name, key, ..] if key == "volumes" && self.is_service(name) => {
                text.expanded.split(':').next() == Some(volume)
            }
            _ => false,
        })
    }

    fn is_service(&self, written_name: &str) -> bool {
        compose::scoped(&self.stack.deployment().stack, written_name) == self.service.name()
    }

    const fn depends_on_mounts(&self) -> bool {
        self.stops_tasks || self.is_about_data()
    }

    const fn is_about_data(&self) -> bool {
        use FindingKind as Kind;
        matches!(
            self.kind,
            Kind::LocalVolume | Kind::HostData | Kind::TwoWriters | Kind::SharedData
        )
    }

    const fn is_about_room(&self) -> bool {
        use FindingKind as Kind;
        matches!(self.kind, Kind::Short | Kind::NoNode | Kind::UpdateStuck)
    }

    /// Whether the fix repairs a container that fails. A new placement for missing tasks does not.
    const fn is_about_program(&self) -> bool {
        use FindingKind as Kind;
        self.stops_tasks
            && matches!(
                self.kind,
                Kind::Short | Kind::Loop | Kind::RestartsUsedUp | Kind::Exits
            )
    }
}
