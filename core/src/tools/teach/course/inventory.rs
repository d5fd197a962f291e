//! Checks a lesson with `closed: true`: whatever its `free` key does not list must be unchanged at
//! the end.
//!
//! A learner may add harmless objects: labels, variables, networks, secrets, configs, files, and
//! services and containers that cannot interfere with those of the lesson.

use super::properties::{self, Properties, PropertyChange, ROLLOUT, changes, fields};
use super::words::{object_name, quotes, say, term};
use crate::run::scenario::{AllowedChange, Claim, EXISTS, LessonObjectKind, ParsedScenario};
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
pub(super) struct LessonInventory {
    objects: Vec<InventoryObject>,
}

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
    fn values(&self, property: &str) -> &[String] {
        properties::values(&self.properties, property)
    }

    /// Returns whether `free` lets a learner create or remove the object.
    fn may_come_or_go(&self, free: &[AllowedChange]) -> bool {
        self.may_change(EXISTS, "", free)
    }

    fn may_change(&self, property: &str, value: &str, free: &[AllowedChange]) -> bool {
        property == ROLLOUT
            || free
                .iter()
                .any(|allowed| allowed.covers(self.kind, &self.name, property, value))
    }

    /// Returns the `OVERRIDES` and `RESTRICTIONS` of a new object, as changes.
    fn departures_from_image(&self) -> Vec<PropertyChange> {
        let is_restriction = |value: &String| RESTRICTIONS.iter().any(|key| value.starts_with(key));

        let mut departures = changes(&Vec::new(), &self.properties);
        for change in &mut departures {
            if change.property == "settings" {
                change.gained.retain(is_restriction);
            } else if !OVERRIDES.contains(&change.property) {
                change.gained.clear();
            }
        }
        departures
    }

    fn breach(&self, how: ForbiddenChangeKind) -> ForbiddenChange {
        ForbiddenChange {
            kind: self.kind,
            name: self.name.clone(),
            how,
        }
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
    /// Records the objects that `run` has now, each with the properties that are compared later.
    pub(super) fn of(run: &Simulation, scenario: &ParsedScenario) -> Self {
        use LessonObjectKind::{Config, File, Network, Secret, Service};

        let context = &run.swarm().kernel;
        let store = &context.store;
        let mut inventory = Self::default();
        inventory.add_swarm_and_nodes(run, scenario);

        for service in store.services() {
            let properties = properties::of_service(context, &service.spec);
            inventory.add(Service, service.name(), properties);
        }
        inventory.add_containers(run);
        for network in store.networks() {
            let properties = vec![("settings", fields(&network.spec))];
            inventory.add(Network, network.name(), properties);
        }

        let content = |data: &[u8]| vec![(CONTENT, vec![file_text(data)])];
        for secret in store.secrets() {
            inventory.add(Secret, &secret.annotations.name, content(&secret.data));
        }
        for config in store.configs() {
            inventory.add(Config, &config.annotations.name, content(&config.data));
        }

        // Only the files that the lesson provides count, as they are on its first manager.
        let files = context.client.files_at(scenario.first_manager());
        for name in scenario.files.keys() {
            if let Some(text) = files.read(&absolute(WORKING_DIRECTORY, name)) {
                inventory.add(File, name, content(text.as_bytes()));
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
            self.objects.retain(|object| match object.kind {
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
            objects: self.objects,
            specs,
        }
    }

    fn add_swarm_and_nodes(&mut self, run: &Simulation, scenario: &ParsedScenario) {
        let context = &run.swarm().kernel;
        let members: Vec<_> = scenario
            .nodes
            .iter()
            .filter_map(|machine| {
                let node = context.store.node(run.node_of(&machine.name)?)?;
                Some((&machine.name, node))
            })
            .collect();

        if !members.is_empty() && !context.raft.is_empty() {
            let cluster = context.store.cluster();
            self.objects.push(InventoryObject {
                kind: LessonObjectKind::Swarm,
                name: String::new(),
                identity: cluster.generation.to_string(),
                properties: properties::of_swarm(cluster),
            });
        }
        for (name, node) in members {
            self.add(LessonObjectKind::Node, name, properties::of_node(node));
        }
    }

    /// Adds the running containers that have never been tasks.
    fn add_containers(&mut self, run: &Simulation) {
        let swarm = run.swarm();
        let running = swarm.standalones().iter().filter(|standalone| {
            !standalone.was_task() && standalone.container.runs_at(swarm.kernel.now)
        });

        for standalone in running {
            let host_config = &standalone.settings.host;
            let mut ports: Vec<String> = host_config.port_bindings.keys().cloned().collect();
            if host_config.network_mode == "host" {
                ports.push(host_config.network_mode.clone());
            }

            let image = familiar(&standalone.task.spec.container.image);
            let properties = vec![("image", vec![image]), ("ports", ports)];
            self.add(LessonObjectKind::Container, &standalone.name, properties);
        }
    }

    /// Adds the volumes that contain data.
    fn add_volumes(&mut self, context: &Context) {
        for (host, volumes) in &context.volumes {
            for (name, volume) in volumes {
                let tree = context.client.files_at(host).tree(&mountpoint(name));
                let files: Vec<String> = tree
                    .iter()
                    .filter(|(_, text)| !text.is_empty())
                    .map(|(path, text)| format!("{path}={text}"))
                    .collect();
                if !files.is_empty() {
                    self.objects.push(InventoryObject {
                        kind: LessonObjectKind::Volume,
                        name: name.clone(),
                        identity: format!("{host} {}", volume.created_at),
                        properties: vec![(CONTENT, files)],
                    });
                }
            }
        }
    }

    /// Adds an object that its kind and name identify.
    fn add(&mut self, kind: LessonObjectKind, name: &str, properties: Properties) {
        self.objects.push(InventoryObject {
            kind,
            name: name.to_owned(),
            identity: String::new(),
            properties,
        });
    }

    /// Returns the counterpart of an object of another inventory.
    fn find(&self, other: &InventoryObject) -> Option<&InventoryObject> {
        self.objects.iter().find(|object| {
            object.kind == other.kind
                && object.name == other.name
                && object.identity == other.identity
        })
    }

    fn service(&self, name: &str) -> Option<&Properties> {
        self.objects
            .iter()
            .find(|object| object.kind == LessonObjectKind::Service && object.name == name)
            .map(|service| &service.properties)
    }

    /// Returns how a service differs in `other`, or `None` unless both inventories have the
    /// service.
    pub(super) fn changes_of(&self, service: &str, other: &Self) -> Option<Vec<PropertyChange>> {
        Some(changes(self.service(service)?, other.service(service)?))
    }

    /// Returns the changes from this inventory to `later` that are neither harmless nor allowed by
    /// `free`.
    pub(super) fn breaches(&self, later: &Self, free: &[AllowedChange]) -> Vec<ForbiddenChange> {
        let mut breaches = Vec::new();
        for old in &self.objects {
            if later.find(old).is_some() || old.may_come_or_go(free) {
                continue;
            }
            breaches.push(old.breach(ForbiddenChangeKind::Gone));
            if old.kind == LessonObjectKind::Swarm {
                // All other objects were lost with the swarm, so do not list them.
                return breaches;
            }
        }

        for new in &later.objects {
            breaches.extend(self.breaches_by(new, later, free));
        }
        breaches
    }

    /// Returns what is forbidden about the object `new` of `later`: its changes, or that it exists.
    fn breaches_by(
        &self,
        new: &InventoryObject,
        later: &Self,
        free: &[AllowedChange],
    ) -> Vec<ForbiddenChange> {
        let changed = match self.find(new) {
            Some(old) => changes(&old.properties, &new.properties),
            // An allowed new object has no earlier state, so compare it with its image.
            None if new.may_come_or_go(free) => new.departures_from_image(),
            None if self.is_affected_by(new, later) => {
                return vec![new.breach(ForbiddenChangeKind::Added)];
            }
            None => return Vec::new(),
        };

        changed
            .into_iter()
            .filter_map(|change| self.forbidden_part(new, change, free))
            .map(|forbidden| new.breach(ForbiddenChangeKind::Changed(forbidden)))
            .collect()
    }

    /// Returns what is left of a change to `object` without the allowed and the harmless values.
    fn forbidden_part(
        &self,
        object: &InventoryObject,
        mut change: PropertyChange,
        free: &[AllowedChange],
    ) -> Option<PropertyChange> {
        let property = change.property;
        let is_forbidden = |value: &String| !object.may_change(property, value, free);
        change.lost.retain(is_forbidden);
        change.gained.retain(is_forbidden);
        if !change.lost.is_empty() {
            return Some(change);
        }

        // The change only adds values.
        match property {
            "labels" | CONTENT => return None,
            "env" => change
                .gained
                .retain(|entry| !self.is_harmless_variable(object, entry)),
            _ => {}
        }
        (!change.gained.is_empty()).then_some(change)
    }

    /// Returns the values that any object has for a property.
    fn values(&self, property: &'static str) -> impl Iterator<Item = &str> {
        self.objects
            .iter()
            .flat_map(move |object| object.values(property))
            .map(String::as_str)
    }

    /// Returns whether a service's new environment variable is harmless. It must not configure the
    /// image or the loader, reuse the name of a variable, or copy a value that the lesson keeps
    /// elsewhere, such as a password.
    fn is_harmless_variable(&self, service: &InventoryObject, entry: &str) -> bool {
        let (name, value) = entry.split_once('=').unwrap_or((entry, ""));
        if SYSTEM_VARIABLES.iter().any(|it| name.starts_with(it)) {
            return false;
        }

        // An image that needs `POSTGRES_PASSWORD` is taken to read every `POSTGRES_...`.
        let family = name.split('_').next();
        let configures_image = service
            .values("image")
            .iter()
            .filter_map(|image| WellKnownImage::of(image))
            .flat_map(|image| image.needs)
            .any(|needed| needed.split('_').next() == family);
        let variables = || self.values("env").filter_map(|entry| entry.split_once('='));
        if configures_image || variables().any(|(existing, _)| existing == name) {
            return false;
        }

        let contents = self.values(CONTENT).map(str::trim);
        let mut kept_values = variables().map(|(_, kept)| kept).chain(contents);
        !kept_values.any(|kept| kept.len() >= COPIED_LENGTH_MIN && value.contains(kept))
    }

    /// Returns whether a new object could interfere with the lesson's objects or replace one of
    /// them.
    fn is_affected_by(&self, new: &InventoryObject, later: &Self) -> bool {
        let is_connected = CONNECTIONS
            .iter()
            .any(|property| !new.values(property).is_empty());
        if new.kind == LessonObjectKind::Node || is_connected {
            return true;
        }

        let [image] = new.values("image") else {
            return false;
        };
        let can_replace = |old: &InventoryObject| {
            old.values("image").contains(image)
                && (new.kind == LessonObjectKind::Container || later.find(old).is_none())
        };
        WellKnownImage::of(image).is_none() || self.objects.iter().any(can_replace)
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

    /// Describes the change to the learner.
    pub(super) fn text(&self, language: &str) -> String {
        let name = &self.name;
        let object = object_name(self.kind, name, language);

        match (&self.how, self.kind) {
            (ForbiddenChangeKind::Gone, LessonObjectKind::Swarm) => say!(
                language,
                "The swarm that you began with is gone. A new one has none of its nodes, services \
                 or secrets.",
                "처음의 스웜이 없어졌습니다. 새 스웜에는 원래의 노드, 서비스, 시크릿이 없습니다."
            ),
            (ForbiddenChangeKind::Gone, LessonObjectKind::Node) => say!(
                language,
                "The {object} is no longer in the swarm.",
                "{object}가 스웜에서 빠졌습니다."
            ),
            (ForbiddenChangeKind::Gone, _) => say!(
                language,
                "The {object} that you began with is gone.",
                "처음에 있던 것이 없어졌습니다: {object}."
            ),
            (ForbiddenChangeKind::Added, LessonObjectKind::Service) => say!(
                language,
                "The exercise does not ask for the {object}. \
                 `docker service rm {name}` removes it.",
                "{object}는 과제에서 요구하지 않았습니다. \
                 `docker service rm {name}` 명령으로 삭제할 수 있습니다."
            ),
            (ForbiddenChangeKind::Added, _) => say!(
                language,
                "The exercise does not ask for the {object}.",
                "{object}는 과제에서 요구하지 않았습니다."
            ),
            (ForbiddenChangeKind::Changed(change), _) => describe_change(&object, change, language),
        }
    }
}

fn describe_change(object: &str, change: &PropertyChange, language: &str) -> String {
    let property = term(change.property, language);
    let lost = quotes(&change.lost, language);
    let gained = quotes(&change.gained, language);

    match change.property {
        CONTENT => say!(
            language,
            "The content of the {object} has changed.",
            "{object}의 내용이 바뀌었습니다."
        ),
        "command" if change.lost.is_empty() => say!(
            language,
            "The {object} has the command {gained} in place of that of its image.",
            "{object}가 이미지의 명령 대신 {gained} 명령을 씁니다."
        ),
        _ if change.lost.is_empty() => say!(
            language,
            "The {object} has the {property} {gained}, which the exercise does not ask for.",
            "{object}에 과제에서 요구하지 않은 {property} 항목이 있습니다: {gained}."
        ),
        _ => say!(
            language,
            "The {property} of the {object} must not change (before: {lost}; now: {gained}).",
            "{object}의 {property} 항목은 바꾸면 안 됩니다(이전: {lost}, 지금: {gained})."
        ),
    }
}
