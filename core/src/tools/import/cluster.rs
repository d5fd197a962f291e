//! Builds the scenario from the objects of the inputs.

use super::node::{Inspected, InspectedInfo};
use super::read::{InputPart, InspectReader, InspectedKind, InspectedObject};
use super::service::{self, Ids, ServiceRead};
use super::tags::TagHistory;
use super::task::{self, TaskHead};
use super::{failure, network};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::diagnostic::Span;
use crate::base::time::SimTime;
use crate::base::units::Duration;
use crate::run::scenario::{
    Action, Existing, ImportedNode, ImportedService, ImportedState, Located, NodeSetup,
    ParsedScenario, Step, WallTime,
};
use crate::state::api;
use crate::state::model::{Founding, LABEL_NAMESPACE, OVERLAY};

/// Docker's default for `--task-history-limit`.
const TASK_HISTORY_LIMIT: i64 = 5;
const HEARTBEAT_PERIOD_NS: u64 = 5_000_000_000;
const ADDRESS_POOL: &str = "10.0.0.0/8";

/// The state of an import while it builds the scenario.
struct ImportBuilder<'r, 'a> {
    reader: &'r mut InspectReader<'a>,
    scenario: ParsedScenario,
    snapshot: ImportedState,
    ids: Ids,
}

/// Builds a scenario from the inspected objects. Returns `None` if they include no node.
pub(super) fn assemble(
    found: &[InspectedObject],
    reader: &mut InspectReader<'_>,
) -> Option<ParsedScenario> {
    let of = |kind: InspectedKind| {
        let all = found.iter().filter(move |one| one.kind == kind);
        all.map(|one| &one.part)
    };
    let mut whole = ImportBuilder {
        reader,
        scenario: ParsedScenario::default().edited(|it| {
            it.title = Some("An imported cluster".to_owned());
            it.seed = 1;
        }),
        snapshot: ImportedState::default(),
        ids: Ids::default(),
    };
    whole.nodes(of(InspectedKind::Node));
    of(InspectedKind::Info).for_each(|part| whole.info(part));
    let tasks =
        of(InspectedKind::Task).filter_map(|part| Some((part.clone(), whole.reader.pick(part)?)));
    let tasks: Vec<(InputPart, TaskHead)> = tasks.collect();
    whole.networks(of(InspectedKind::Network), &tasks);
    whole.scenario.existing.configs = whole.data(of(InspectedKind::Config));
    whole.scenario.existing.secrets = whole.data(of(InspectedKind::Secret));
    let services = whole.read_services(of(InspectedKind::Service));
    whole.services(services, &tasks);
    let ImportBuilder {
        mut scenario,
        mut snapshot,
        ..
    } = whole;
    references(&mut scenario.existing);
    for part in of(InspectedKind::Volume) {
        reader.leave_out(part, "volumes that no task uses are left out");
    }
    if scenario.existing.has_guessed_placement() {
        task::order_by_need(&mut scenario.existing);
        of(InspectedKind::Service)
            .take(1)
            .for_each(|service| reader.warn_of_guess(service));
    }
    if scenario.nodes.is_empty() {
        if let Some(one) = found.first() {
            reader.refuse(&one.part, "there is no node in what is imported");
        }
        return None;
    }
    if of(InspectedKind::Info).next().is_none() {
        snapshot
            .unread
            .push(crate::state::observed::INFO.to_owned());
    }
    snapshot.left_out = reader.left_out();
    scenario.existing.snapshot = Some(snapshot);
    Some(scenario)
}

fn placed<T>(what: T) -> Located<T> {
    Located {
        what,
        span: Span::default(),
    }
}

impl ImportBuilder<'_, '_> {
    fn nodes<'p>(&mut self, parts: impl Iterator<Item = &'p InputPart>) {
        let mut read: Vec<(&InputPart, Inspected, NodeSetup)> = Vec::new();
        for part in parts {
            if let Some(node) = self.reader.pick::<Inspected>(part)
                && read.iter().all(|(_, other, _)| other.id != node.id)
            {
                let setup = node.setup();
                read.push((part, node, setup));
            }
        }
        // Commands run on the first manager by default. Make that the leader.
        read.order_by_key(|(_, node, _)| !node.leads());
        // If nodes share a hostname or an address, a node that is up keeps it.
        let mut claimants: Vec<_> = read.iter_mut().collect();
        claimants.order_by_key(|(_, node, _)| node.is_away());
        let plain = |name: &str| name.replace(char::is_whitespace, "-");
        let hostnames: FlatSet<String> = claimants.iter().map(|it| plain(&it.2.name)).collect();
        let (mut names, mut addresses) = (FlatSet::new(), FlatSet::new());
        for (part, node, setup) in claimants {
            let hostname = std::mem::take(&mut setup.name);
            let numbered = (2..).map(|number| format!("{}-{number}", plain(&hostname)));
            let mut free = [plain(&hostname)]
                .into_iter()
                .chain(numbered.filter(|it| !hostnames.contains(it)));
            setup.name = free
                .find(|name| names.insert(name.clone()))
                .unwrap_or_default();
            if setup.name != hostname {
                let message = format!(
                    "a second node is called `{hostname}`: steps and reports call this one `{}`",
                    setup.name
                );
                self.reader.warn(part, message);
            }
            if !setup.address.is_empty() && !addresses.insert(setup.address.clone()) {
                let message = format!("the address {} is that of another node", setup.address);
                self.reader.leave_out(part, message);
                setup.address.clear();
            }
            let more = ImportedNode {
                id: node.id.clone(),
                hostname: (setup.name != hostname).then_some(hostname),
                state: node.state_if_not_ready(),
            };
            self.snapshot.nodes.insert(setup.name.clone(), more);
        }
        for (_, node, setup) in read {
            if node.is_away() {
                self.scenario.steps.push(Step {
                    note: Some("It was away when the snapshot was taken.".to_owned()),
                    ..Step::new(
                        SimTime(0),
                        Action::Crash {
                            node: setup.name.clone(),
                        },
                    )
                });
            }
            self.note_change(WallTime::parse(&node.updated_at));
            self.ids.nodes.insert(node.id.clone(), setup.name.clone());
            self.scenario.add_node(setup, node.engine_version());
        }
    }

    fn note_change(&mut self, at: Option<WallTime>) {
        self.snapshot.changed_at = self.snapshot.changed_at.max(at);
    }

    fn info(&mut self, part: &InputPart) {
        let Some(info) = self.reader.pick::<InspectedInfo>(part) else {
            return;
        };
        let (scenario, snapshot) = (&mut self.scenario, &mut self.snapshot);
        snapshot.taken_at = snapshot.taken_at.max(WallTime::parse(&info.system_time));
        if let Some(cluster) = &info.swarm.cluster {
            let limit = cluster.spec.orchestration.task_history_retention_limit;
            scenario.task_history_limit = limit
                .filter(|&limit| limit != TASK_HISTORY_LIMIT && limit >= 0)
                .or(scenario.task_history_limit);
            let period = cluster.spec.dispatcher.heartbeat_period;
            let period = period.filter(|&period| period != HEARTBEAT_PERIOD_NS && period > 0);
            scenario.timing.heartbeat_period =
                period.map(Duration).or(scenario.timing.heartbeat_period);
            snapshot.autolock = cluster.spec.encryption_config.auto_lock_managers;
            let (default, pools) = (
                Founding::default(),
                cluster.default_addr_pool.as_deref().unwrap_or_default(),
            );
            if pools != [ADDRESS_POOL] {
                snapshot.address_pools = pools.iter().filter_map(|it| it.parse().ok()).collect();
                if snapshot.address_pools.len() < pools.len() {
                    self.reader
                        .leave_out(part, "address pools that are not IPv4 are left out");
                }
            }
            snapshot.subnet_size =
                Some(cluster.subnet_size).filter(|it| ![0, default.subnet_bits].contains(it));
            snapshot.data_path_port =
                Some(cluster.data_path_port).filter(|it| ![0, default.data_path_port].contains(it));
            if cluster.spec.task_defaults.log_driver.is_some() {
                self.reader
                    .leave_out(part, "the swarm's default log driver is left out");
            }
            if cluster.root_rotation_in_progress {
                self.reader
                    .leave_out(part, "the rotation of the root certificate is left out");
            }
        }
        let setup = info.setup();
        let is_known = |node: &NodeSetup| node.name == setup.name || node.address == setup.address;
        if !scenario.nodes.iter().any(is_known) {
            scenario.nodes.push(setup);
        }
    }

    fn networks<'p>(
        &mut self,
        parts: impl Iterator<Item = &'p InputPart>,
        tasks: &[(InputPart, TaskHead)],
    ) {
        let has_own_pools =
            !self.snapshot.address_pools.is_empty() || self.snapshot.subnet_size.is_some();
        let networks = &mut self.scenario.existing.networks;
        for part in parts {
            networks
                .extend(network::read(self.reader, part, &mut self.ids, has_own_pools).map(placed));
        }
        for (part, task) in tasks {
            for attached in task.networks() {
                networks.extend(
                    network::of_task(self.reader, part, attached, &mut self.ids).map(placed),
                );
            }
        }
    }

    fn data<'p>(
        &mut self,
        parts: impl Iterator<Item = &'p InputPart>,
    ) -> Vec<Located<api::DataSpec>> {
        let specs = parts.filter_map(|part| {
            let spec = self.reader.member(part, "Spec")?;
            self.reader.decode(&spec, Some(&[]))
        });
        specs.map(placed).collect()
    }

    /// Reads the services. Adds a default overlay network for each network that they use and that
    /// no input describes.
    fn read_services<'p>(
        &mut self,
        parts: impl Iterator<Item = &'p InputPart>,
    ) -> Vec<ServiceRead> {
        let known: FlatSet<String> = self.ids.networks.values().cloned().collect();
        let services = parts.filter_map(|part| service::read(self.reader, part, &mut self.ids));
        let services = services.collect();
        let strangers = self
            .ids
            .networks
            .values()
            .filter(|name| !known.contains(*name));
        self.scenario
            .existing
            .networks
            .extend(strangers.map(|name| {
                placed(api::Network {
                    name: name.clone(),
                    driver: OVERLAY.to_owned(),
                    attachable: true,
                    ..api::Network::default()
                })
            }));
        services
    }

    fn services(&mut self, services: Vec<ServiceRead>, tasks: &[(InputPart, TaskHead)]) {
        let changes = tasks.iter().map(|it| it.1.changed_at());
        self.note_change(
            changes
                .chain(services.iter().map(|it| it.updated_at))
                .max()
                .flatten(),
        );
        let snapshot = &mut self.snapshot;
        let now = snapshot
            .taken_at
            .max(snapshot.changed_at)
            .unwrap_or_default();
        snapshot.taken_at = snapshot.taken_at.map(WallTime::in_whole_seconds);
        snapshot.changed_at = snapshot
            .changed_at
            .filter(|_| snapshot.taken_at.is_none())
            .map(WallTime::in_whole_seconds);
        let lists = services.iter().filter(|it| !it.may_show_defaults());
        let lists: FlatSet<usize> = lists.map(|it| it.part.input).collect();
        let by_service = task::by_service(self.reader, tasks, &services, &self.ids);
        let (mut tags, mut plain) = (TagHistory::default(), Vec::new());
        for mut service in services {
            let heads = by_service
                .get(service.id.as_str())
                .map_or(&[][..], Vec::as_slice);
            let shows_defaults = !lists.contains(&service.part.input);
            let mut own = task::read(self.reader, &mut service, heads, &self.ids, shows_defaults);
            task::mark_expired(&service, &mut own, now);
            service.past.failures = failure::find(&service, &own, now);
            tags.note(&service, &own);
            plain.extend(task::select_current_tasks(&mut service, own));
            if service.past != ImportedService::default() {
                snapshot
                    .services
                    .insert(service.spec.name.clone(), service.past);
            }
            self.scenario.existing.services.push(placed(service.spec));
        }
        tags.put_into(snapshot);
        plain.order_by(|a, b| a.service.cmp(&b.service));
        self.scenario.existing.tasks = (!tasks.is_empty()).then_some(plain);
    }
}

/// Adds configs and secrets that services refer to but that are not in the inputs. Their content is
/// unknown, and their name tells whether a stack has created them.
fn references(existing: &mut Existing) {
    let (mut configs, mut secrets) = (FlatMap::new(), FlatMap::new());
    for service in existing.services.iter().map(|it| &it.what) {
        let stack = service
            .labels
            .as_ref()
            .and_then(|it| it.get(LABEL_NAMESPACE));
        let container = &service.task_template.container_spec;
        let own_configs = container.configs.iter().map(|it| &it.config_name);
        let own_secrets = container.secrets.iter().map(|it| &it.secret_name);
        for (all, names) in [
            (&mut configs, own_configs.collect::<Vec<_>>()),
            (&mut secrets, own_secrets.collect()),
        ] {
            for name in names {
                let owner = stack.filter(|stack| {
                    name.strip_prefix(*stack)
                        .is_some_and(|it| it.starts_with('_'))
                });
                let known: &mut Option<&String> = all.entry(name).or_default();
                *known = known.or(owner);
            }
        }
    }
    for (mut used, present) in [
        (configs, &mut existing.configs),
        (secrets, &mut existing.secrets),
    ] {
        for known in present.iter() {
            used.remove(&&known.what.name);
        }
        let missing = used.into_iter().map(|(name, stack)| api::DataSpec {
            name: name.clone(),
            labels: stack.map(|it| [(LABEL_NAMESPACE.to_owned(), it.clone())].into()),
            ..api::DataSpec::default()
        });
        let missing: Vec<_> = missing.map(placed).collect();
        present.extend(missing);
    }
}
