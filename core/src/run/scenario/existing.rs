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
    /// Its position.
    pub span: Span,
}

/// Collects the objects with their positions and checks their data.
pub(super) fn from_file(
    file: &ClusterFile,
    tree: Option<NodeRef<'_>>,
    nodes: &[NodeSetup],
    checker: &mut Checker<'_>,
) -> Existing {
    let mut existing = Existing {
        networks: placed(&file.networks, tree, "networks"),
        configs: placed(&file.configs, tree, "configs"),
        secrets: placed(&file.secrets, tree, "secrets"),
        services: placed(&file.services, tree, "services"),
        tasks: None,
        snapshot: file.snapshot.clone(),
    };
    let tasks = tree.and_then(|tree| tree.get("tasks"));
    existing.tasks = running::from_file(file.tasks.as_ref(), tasks, &existing, nodes, checker);
    if let Some((snapshot, tree)) =
        (file.snapshot.as_ref()).zip(tree.and_then(|it| it.get("snapshot")))
    {
        snapshot::check(snapshot, tree, &existing, nodes, checker);
    }
    let configs = existing.configs.iter();
    let secrets = existing.secrets.iter();
    let data = configs
        .map(|one| (&one.what.data, one.span))
        .chain(secrets.map(|one| (&one.what.data, one.span)));
    for (data, span) in data {
        if api::from_base64(data).is_none() {
            let message = "`Data` is not base64";
            checker.error(Code::InvalidValue, span, message);
        }
    }
    existing
}

fn placed<T: Clone>(list: &[T], tree: Option<NodeRef<'_>>, key: &str) -> Vec<Located<T>> {
    let trees = tree.and_then(|tree| tree.get(key));
    let spans = trees
        .into_iter()
        .flat_map(NodeRef::elements)
        .map(NodeRef::head_span);
    let spans = spans.chain(std::iter::repeat(Span::default()));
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
        let past = self
            .snapshot
            .as_ref()
            .and_then(|it| it.services.get(&service.name));
        let form = past.filter(|it| it.as_sent).map(|_| service.form());
        // `docker service inspect` fills these in, and they replace no task.
        let form = form.unwrap_or_default().without(SpecPart::UpdateMonitor);
        form.without(SpecPart::RollbackMonitor)
    }
}

/// Converts the objects back to their file form, without defaults.
pub(super) fn to_file(existing: &Existing, file: &mut ClusterFile) {
    file.networks = bare(&existing.networks);
    file.configs = bare(&existing.configs);
    file.secrets = bare(&existing.secrets);
    file.services = bare(&existing.services);
    file.tasks = running::to_file(existing);
    file.snapshot.clone_from(&existing.snapshot);
    let data = file.configs.iter_mut().chain(&mut file.secrets);
    data.for_each(api::DataSpec::drop_defaults);
    for service in &mut file.services {
        let form = existing.form_of(service);
        service.drop_defaults();
        *service = std::mem::take(service).in_form(form, false);
    }
}

fn bare<T: Clone>(list: &[Located<T>]) -> Vec<T> {
    list.iter().map(|one| one.what.clone()).collect()
}
