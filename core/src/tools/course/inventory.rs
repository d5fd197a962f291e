//! Checks a lesson with `closed: true`: whatever its `free` key does not list must be unchanged at
//! the end.
//!
//! A learner may add harmless objects: labels, variables, networks, secrets, configs, files, and
//! services and containers that cannot interfere with those of the lesson.

use super::properties::{self, Properties, PropertyChange, ROLLOUT, changes, fields};
use super::words::{quotes, say, term, thing};
use crate::run::scenario::{AllowedChange, Claim, EXISTS, LessonObjectKind, Scenario};
use crate::run::simulation::Simulation;
use crate::shell::{WORKING_DIRECTORY, absolute, file_text};
use crate::state::api::mountpoint;
use crate::state::context::Context;
use crate::state::engine::WellKnownImage;
use crate::state::model::ServiceSpec;
use crate::state::registry::familiar;

const CONTENT: &str = "content";
/// The properties that make the containers of a new service behave differently from their image.
const OVERRIDES: [&str; 5] = ["build", "command", "mounts", "secrets", "configs"];
/// Settings that keep many real images from starting. The simulator does not model that effect.
const RESTRICTIONS: [&str; 4] = ["ReadOnly=", "User=", "Dir=", "CapabilityDrop="];
/// The properties through which a learner's extra service or container could take over the work of
/// a lesson's service.
const CONNECTIONS: [&str; 4] = ["ports", "networks", "mounts", "secrets"];

/// Variables whose names begin with these change which program runs, or where it keeps its data.
const SYSTEM_VARIABLES: [&str; 3] = ["PATH", "LD_", "PGDATA"];
/// The minimum length of a value that counts as copied into a new variable. A shorter one, such as
/// `1` or `true`, can match by chance.
const COPIED_LENGTH_MIN: usize = 5;

/// The objects of a cluster at one moment, with their properties.
#[derive(Clone, Debug, Default)]
pub(super) struct LessonInventory(Vec<InventoryObject>);

/// The state of the objects that a goal is about. Two differ if one of those objects has changed.
#[derive(Clone, Debug, PartialEq)]
pub struct GoalSubject {
    objects: Vec<InventoryObject>,
    /// The specs of the services among them, because properties omit changes such as `--force`.
    specs: Vec<ServiceSpec>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct InventoryObject {
    kind: LessonObjectKind,
    name: String,
    /// Distinguishes a swarm or a volume from others of the same name. Empty for other kinds, so a
    /// service that is recreated with the same spec counts as unchanged.
    identity: String,
    properties: Properties,
}

impl InventoryObject {
    fn values(&self, property: &'static str) -> impl Iterator<Item = &str> {
        let own = self.properties.iter().filter(move |it| it.0 == property);
        own.flat_map(|it| &it.1).map(String::as_str)
    }
}

/// A change that the lesson does not allow.
#[derive(Clone, Debug)]
pub(super) struct ForbiddenChange {
    kind: LessonObjectKind,
    name: String,
    how: ForbiddenChangeKind,
}

#[derive(Clone, Debug)]
enum ForbiddenChangeKind {
    Gone,
    Added,
    Changed(PropertyChange),
}

impl LessonInventory {
    pub(super) fn of(run: &Simulation, scenario: &Scenario) -> Self {
        let (context, mut inventory) = (&run.swarm().kernel, Self::default());
        let store = &context.store;
        let machines = scenario.nodes.iter();
        let members = machines
            .filter_map(|it| Some((&it.name, store.node(run.node_of(&it.name)?)?)))
            .collect::<Vec<_>>();
        if !members.is_empty() && !context.raft.is_empty() {
            let cluster = store.cluster();
            inventory.add(
                LessonObjectKind::Swarm,
                "",
                cluster.generation.to_string(),
                properties::of_swarm(cluster),
            );
        }
        let mut add =
            |kind, name: &str, properties| inventory.add(kind, name, String::new(), properties);
        for (name, node) in members {
            add(LessonObjectKind::Node, name, properties::of_node(node));
        }
        for it in store.services() {
            add(
                LessonObjectKind::Service,
                it.name(),
                properties::of_service(context, &it.spec),
            );
        }
        for it in run
            .swarm()
            .standalones()
            .iter()
            .filter(|it| !it.was_task() && it.container.runs_at(context.now))
        {
            let host = &it.settings.host;
            let ports = host
                .port_bindings
                .keys()
                .chain((host.network_mode == "host").then_some(&host.network_mode));
            add(
                LessonObjectKind::Container,
                &it.name,
                vec![
                    ("image", vec![familiar(&it.task.spec.container.image)]),
                    ("ports", ports.cloned().collect()),
                ],
            );
        }
        for it in store.networks() {
            add(
                LessonObjectKind::Network,
                it.name(),
                vec![("settings", fields(&it.spec))],
            );
        }
        let content = |data: &[u8]| vec![(CONTENT, vec![file_text(data)])];
        for it in store.secrets() {
            add(
                LessonObjectKind::Secret,
                &it.annotations.name,
                content(&it.data),
            );
        }
        for it in store.configs() {
            add(
                LessonObjectKind::Config,
                &it.annotations.name,
                content(&it.data),
            );
        }
        let files = context.client.files_at(scenario.first_manager());
        for name in scenario.files.keys() {
            if let Some(text) = files.read(&absolute(WORKING_DIRECTORY, name)) {
                add(LessonObjectKind::File, name, content(text.as_bytes()));
            }
        }
        inventory.add_volumes(context);
        inventory
    }

    /// Keeps the services and the node that a claim names. A goal that names none, such as one
    /// about the output of a command, may depend on any object.
    pub(super) fn into_subject(mut self, claim: Option<&Claim>, run: &Simulation) -> GoalSubject {
        let services = claim.map(Claim::services).unwrap_or_default();
        let node = match claim.map(Claim::strict) {
            Some(Claim::Node(claim)) => Some(&claim.node),
            Some(Claim::Service(claim)) => claim.node.as_ref(),
            _ => None,
        };

        if !services.is_empty() || node.is_some() {
            self.0.retain(|object| match object.kind {
                LessonObjectKind::Service => services.contains(&object.name.as_str()),
                LessonObjectKind::Node => node == Some(&object.name),
                _ => false,
            });
        }

        let present = run.swarm().kernel.store.services();
        let specs = present
            .filter(|service| self.service(service.name()).is_some())
            .map(|service| ServiceSpec::clone(&service.spec))
            .collect();
        GoalSubject {
            objects: self.0,
            specs,
        }
    }

    /// Adds the volumes that contain data.
    fn add_volumes(&mut self, context: &Context) {
        for (host, volumes) in &context.volumes {
            for (name, volume) in volumes {
                let files = context.client.files_at(host).tree(&mountpoint(name));
                let files = files.iter().filter(|(_, text)| !text.is_empty());
                let files = files
                    .map(|(path, text)| format!("{path}={text}"))
                    .collect::<Vec<_>>();
                if !files.is_empty() {
                    self.add(
                        LessonObjectKind::Volume,
                        name,
                        format!("{host} {}", volume.created_at),
                        vec![(CONTENT, files)],
                    );
                }
            }
        }
    }

    fn add(
        &mut self,
        kind: LessonObjectKind,
        name: &str,
        identity: String,
        properties: Properties,
    ) {
        self.0.push(InventoryObject {
            kind,
            name: name.to_owned(),
            identity,
            properties,
        });
    }

    fn find(&self, like: &InventoryObject) -> Option<&InventoryObject> {
        self.0
            .iter()
            .find(|it| (it.kind, &it.name, &it.identity) == (like.kind, &like.name, &like.identity))
    }

    fn service(&self, name: &str) -> Option<&Properties> {
        let found = self
            .0
            .iter()
            .find(|it| it.kind == LessonObjectKind::Service && it.name == name);
        found.map(|it| &it.properties)
    }

    /// Returns how a service differs in `other`, or `None` unless both inventories have the
    /// service.
    pub(super) fn changes_of(&self, service: &str, other: &Self) -> Option<Vec<PropertyChange>> {
        Some(changes(self.service(service)?, other.service(service)?))
    }

    /// Returns the changes from this inventory to `later` that are neither harmless nor allowed by
    /// `free`.
    pub(super) fn breaches(&self, later: &Self, free: &[AllowedChange]) -> Vec<ForbiddenChange> {
        let is_free = |of: &InventoryObject, property: &str, value: &str| {
            property == ROLLOUT
                || free
                    .iter()
                    .any(|it| it.covers(of.kind, &of.name, property, value))
        };
        let mut all = Vec::new();
        let mut add = |of: &InventoryObject, how| {
            all.push(ForbiddenChange {
                kind: of.kind,
                name: of.name.clone(),
                how,
            });
        };
        for old in self
            .0
            .iter()
            .filter(|it| later.find(it).is_none() && !is_free(it, EXISTS, ""))
        {
            add(old, ForbiddenChangeKind::Gone);
            if old.kind == LessonObjectKind::Swarm {
                // All other objects were lost with the swarm, so do not list them.
                return all;
            }
        }
        for new in &later.0 {
            let changed = match self.find(new) {
                Some(old) => changes(&old.properties, &new.properties),
                None if is_free(new, EXISTS, "") => {
                    let mut set = changes(&Vec::new(), &new.properties);
                    for change in set
                        .iter_mut()
                        .filter(|it| !OVERRIDES.contains(&it.property))
                    {
                        let is_setting = change.property == "settings";
                        change.gained.retain(|it| {
                            is_setting && RESTRICTIONS.iter().any(|key| it.starts_with(key))
                        });
                    }
                    set
                }
                None => {
                    if self.is_affected_by(new, later) {
                        add(new, ForbiddenChangeKind::Added);
                    }
                    continue;
                }
            };
            for mut change in changed {
                let property = change.property;
                change.lost.retain(|it| !is_free(new, property, it));
                change.gained.retain(|it| !is_free(new, property, it));
                if property == "env" && change.lost.is_empty() {
                    change
                        .gained
                        .retain(|it| !self.is_harmless_variable(new, it));
                }
                let may_grow = matches!(property, "labels" | CONTENT);
                if !change.lost.is_empty() || !change.gained.is_empty() && !may_grow {
                    add(new, ForbiddenChangeKind::Changed(change));
                }
            }
        }
        all
    }

    /// Returns whether a service's new environment variable is harmless. It must not configure the
    /// image or the loader, reuse the name of a variable, or copy a value that the lesson keeps
    /// elsewhere, such as a password.
    fn is_harmless_variable(&self, service: &InventoryObject, entry: &str) -> bool {
        let (name, value) = entry.split_once('=').unwrap_or((entry, ""));
        let family = name.split('_').next();
        let images = service.values("image").filter_map(WellKnownImage::of);
        let mut needed = images.flat_map(|it| it.needs);
        let variables = || {
            self.0
                .iter()
                .flat_map(|it| it.values("env"))
                .filter_map(|it| it.split_once('='))
        };
        let contents = self
            .0
            .iter()
            .flat_map(|it| it.values(CONTENT))
            .map(str::trim);
        let mut known = variables().map(|it| it.1).chain(contents);
        !(SYSTEM_VARIABLES.iter().any(|it| name.starts_with(it))
            || needed.any(|it| it.split('_').next() == family)
            || variables().any(|it| it.0 == name)
            || known.any(|it| it.len() >= COPIED_LENGTH_MIN && value.contains(it)))
    }

    /// Returns whether a new object could interfere with the lesson's objects or replace one of
    /// them.
    fn is_affected_by(&self, new: &InventoryObject, later: &Self) -> bool {
        new.kind == LessonObjectKind::Node
            || new
                .properties
                .iter()
                .any(|own @ (property, values)| match *property {
                    "image" => {
                        values.iter().any(|it| WellKnownImage::of(it).is_none())
                            || self.0.iter().any(|it| {
                                it.properties.contains(own)
                                    && (new.kind == LessonObjectKind::Container
                                        || later.find(it).is_none())
                            })
                    }
                    _ => CONNECTIONS.contains(property) && !values.is_empty(),
                })
    }
}

impl ForbiddenChange {
    /// Returns whether the swarm itself or a volume with data is gone. A learner cannot recreate
    /// either.
    pub(super) const fn is_destructive(&self) -> bool {
        matches!(
            (self.kind, &self.how),
            (
                LessonObjectKind::Swarm | LessonObjectKind::Volume,
                ForbiddenChangeKind::Gone
            )
        )
    }

    pub(super) fn text(&self, language: &str) -> String {
        let it = thing(self.kind, &self.name, language);
        let change = match (&self.how, self.kind) {
            (ForbiddenChangeKind::Gone, LessonObjectKind::Swarm) => {
                return say!(
                    language,
                    "The swarm that you began with is gone. A new one has none of its nodes, services or secrets.",
                    "처음의 스웜이 없어졌습니다. 새 스웜에는 원래의 노드, 서비스, 시크릿이 없습니다."
                );
            }
            (ForbiddenChangeKind::Gone, LessonObjectKind::Node) => {
                return say!(
                    language,
                    "The {it} is no longer in the swarm.",
                    "{it}가 스웜에서 빠졌습니다."
                );
            }
            (ForbiddenChangeKind::Gone, _) => {
                return say!(
                    language,
                    "The {it} that you began with is gone.",
                    "처음에 있던 것이 없어졌습니다: {it}."
                );
            }
            (ForbiddenChangeKind::Added, LessonObjectKind::Service) => {
                let name = &self.name;
                return say!(
                    language,
                    "The exercise does not ask for the {it}. `docker service rm {name}` removes it.",
                    "{it}는 과제에서 요구하지 않았습니다. `docker service rm {name}` 명령으로 삭제할 수 있습니다."
                );
            }
            (ForbiddenChangeKind::Added, _) => {
                return say!(
                    language,
                    "The exercise does not ask for the {it}.",
                    "{it}는 과제에서 요구하지 않았습니다."
                );
            }
            (ForbiddenChangeKind::Changed(change), _) => change,
        };
        let what = term(change.property, language);
        let [lost, gained] = [&change.lost, &change.gained].map(|it| quotes(it, language));
        match (change.property, change.lost.is_empty()) {
            (CONTENT, _) => say!(
                language,
                "The content of the {it} has changed.",
                "{it}의 내용이 바뀌었습니다."
            ),
            ("command", true) => say!(
                language,
                "The {it} has the command {gained} in place of that of its image.",
                "{it}가 이미지의 명령 대신 {gained} 명령을 씁니다."
            ),
            (_, true) => say!(
                language,
                "The {it} has the {what} {gained}, which the exercise does not ask for.",
                "{it}에 과제에서 요구하지 않은 {what} 항목이 있습니다: {gained}."
            ),
            _ => say!(
                language,
                "The {what} of the {it} must not change (before: {lost}; now: {gained}).",
                "{it}의 {what} 항목은 바꾸면 안 됩니다(이전: {lost}, 지금: {gained})."
            ),
        }
    }
}
