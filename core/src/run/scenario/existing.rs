//! Objects that exist in the swarm from the start, in the form of the Docker API, so that the
//! output of `inspect` can be used unchanged.

use super::check::Checker;
use super::cluster::ClusterFile;
use super::running::{self, ExistingTask};
use super::{ImportedState, NodeSetup, snapshot};
use crate::base::diagnostic::{Code, Span};
use crate::base::yaml::NodeRef;
use crate::state::api;
use crate::state::model::{SpecForm, SpecPart};

/// Objects that exist in the swarm from the start.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Existing {
    /// Networks, in addition to those that docker creates itself.
    pub networks: Vec<Located<api::Network>>,
    /// Configs.
    pub configs: Vec<Located<api::ConfigSpec>>,
    /// Secrets.
    pub secrets: Vec<Located<api::SecretSpec>>,
    /// Services. They refer to networks, configs and secrets by name.
    pub services: Vec<Located<api::ServiceSpec>>,
    /// The tasks of the services. Without them, the scheduler places all tasks at the start.
    pub tasks: Option<Vec<ExistingTask>>,
    /// The rest of the state, if the cluster is imported.
    pub snapshot: Option<ImportedState>,
}

impl Existing {
    /// Whether the placement of the services' tasks is a guess: the scheduler decides, not the
    /// cluster that the scenario describes.
    pub fn has_guessed_placement(&self) -> bool {
        self.tasks.is_none() && !self.services.is_empty()
    }
}

/// An object with its position in the file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Located<T> {
    /// The object.
    pub what: T,
    /// The object's position.
    pub span: Span,
}

/// Collects the objects with their positions and checks their data. `tree` is the YAML of the
/// section `cluster`.
pub(super) fn from_file(
    file: &ClusterFile,
    tree: Option<NodeRef<'_>>,
    nodes: &[NodeSetup],
    checker: &mut Checker<'_>,
) -> Existing {
    let services = with_spans(&file.services, tree, "services");
    let tasks_tree = tree.and_then(|tree| tree.get("tasks"));
    let tasks = running::from_file(file.tasks.as_ref(), tasks_tree, &services, nodes, checker);
    let existing = Existing {
        networks: with_spans(&file.networks, tree, "networks"),
        configs: with_spans(&file.configs, tree, "configs"),
        secrets: with_spans(&file.secrets, tree, "secrets"),
        services,
        tasks,
        snapshot: file.snapshot.clone(),
    };

    if let Some(snapshot) = &file.snapshot
        && let Some(snapshot_tree) = tree.and_then(|tree| tree.get("snapshot"))
    {
        snapshot::check(snapshot, snapshot_tree, &existing, nodes, checker);
    }

    for object in existing.configs.iter().chain(&existing.secrets) {
        if api::from_base64(&object.what.data).is_none() {
            checker.error(Code::InvalidValue, object.span, "`Data` is not base64");
        }
    }
    existing
}

fn with_spans<T: Clone>(list: &[T], tree: Option<NodeRef<'_>>, key: &str) -> Vec<Located<T>> {
    let spans = tree
        .and_then(|tree| tree.get(key))
        .into_iter()
        .flat_map(NodeRef::elements)
        .map(NodeRef::head_span)
        .chain(std::iter::repeat(Span::default()));

    list.iter()
        .zip(spans)
        .map(|(what, span)| Located {
            what: what.clone(),
            span,
        })
        .collect()
}

impl Existing {
    /// The optional parts of the spec of one of its services, if a snapshot has kept them.
    pub(crate) fn form_of(&self, service: &api::ServiceSpec) -> SpecForm {
        let is_as_sent = self
            .snapshot
            .as_ref()
            .and_then(|snapshot| snapshot.services.get(&service.name))
            .is_some_and(|imported| imported.as_sent);
        let form = if is_as_sent {
            service.form()
        } else {
            SpecForm::default()
        };

        // `docker service inspect` fills the monitors in, and they replace no task.
        form.without(SpecPart::UpdateMonitor)
            .without(SpecPart::RollbackMonitor)
    }
}

/// Converts the objects back to their file form, without defaults.
pub(super) fn to_file(existing: &Existing, file: &mut ClusterFile) {
    file.networks = without_spans(&existing.networks);
    file.configs = without_spans(&existing.configs);
    file.secrets = without_spans(&existing.secrets);
    file.services = without_spans(&existing.services);
    file.tasks = running::to_file(existing);
    file.snapshot.clone_from(&existing.snapshot);

    for spec in file.configs.iter_mut().chain(&mut file.secrets) {
        spec.drop_defaults();
    }
    for service in &mut file.services {
        let form = existing.form_of(service);
        service.drop_defaults();
        *service = std::mem::take(service).in_form(form, false);
    }
}

fn without_spans<T: Clone>(list: &[Located<T>]) -> Vec<T> {
    list.iter().map(|object| object.what.clone()).collect()
}
