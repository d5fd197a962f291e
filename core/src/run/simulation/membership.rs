//! Commands that change swarm membership: `docker swarm init`, `join`, `leave`.
//!
//! Upstream: moby `daemon/cluster/swarm.go`, `daemon/cluster/listen_addr.go`, SwarmKit
//! `ca/certificates.go` (retries of a refused machine), `ca/server.go` (who may join). A new node
//! is READY at once. Of the time between its certificate and its first session, only what the
//! constraint enforcer does then is modelled.
//!
//! Not modelled: addresses other than the machine's own.

use std::sync::Arc;

use super::machines::{Machine, Machines, SwarmMembership};
use super::stage::{DeferredResult, JoinEnd, Launch, Stage};
use super::{setup, unlock};
use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::docker::call;
use crate::docker::call::{EngineHandle, ParsedCall};
use crate::docker::cli::swarm::{SwarmCommand, SwarmInit, SwarmJoin, SwarmLeave};
use crate::docker::cli::{CommandOutput, print};
use crate::docker::daemon::{self, Execution, MANAGER_PORT};
use crate::docker::http::{Request, Response};
use crate::docker::server::MembershipRequest;
use crate::manager::control::{self, ControlError, GrpcCode, Refusal, Rotation};
use crate::run::scenario::NodeSetup;
use crate::state::ca;
use crate::state::model::{
    Availability, Cidr, Cluster, ClusterSpec, Founding, Labels, Node, NodeRole,
};
use crate::state::network::ipv6;

const ALREADY: &str = "This node is already part of a swarm. Use \"docker swarm leave\" to leave \
                       this swarm and join another one.";
const NOT_PART: &str = "This node is not part of a swarm";
const TIMEOUT: &str = "Timeout was reached before node joined. The attempt to join the swarm will \
                       continue in the background. Use the \"docker info\" command to see the \
                       current swarm status of your node.";

/// A refused machine tries five times, with a delay of two seconds after each attempt.
const REFUSED_AFTER_NS: u64 = 10 * SECOND;
/// The client's timeout; the engine keeps trying (`swarmConnectTimeout`).
const JOIN_TIMEOUT_NS: u64 = 20 * SECOND;
/// Five attempts without an answer, with a timeout of five seconds and a delay of two seconds each.
const NO_ANSWER_AFTER_NS: u64 = 35 * SECOND;
/// How long a join waits for the leader to reach a manager that has just joined.
const CONNECT_NS: u64 = MILLISECOND;

/// The smallest allowed subnet has eight addresses.
const LONGEST_SUBNET_BITS: u8 = 29;

impl Stage {
    /// Runs a command or API request on a machine.
    pub(super) fn run_at(&mut self, machine: Machine, call: &ParsedCall) -> Launch {
        let asked = match (call.membership(), call.request()) {
            (Some(SwarmCommand::Init(init)), _) => {
                return self.init(machine, init, call, |spec| init.settings.apply(spec));
            }
            (Some(SwarmCommand::Join(join)), _) => {
                Ok(MembershipRequest::Join(Box::new(join.clone())))
            }
            (Some(SwarmCommand::Leave(leave)), _) => Ok(MembershipRequest::Leave(*leave)),
            (Some(_), _) => return self.unlock_line(machine, call.input().trim()).into(),
            (None, Some(request)) if let Some(asked) = request.membership() => asked,
            _ => {
                let engine = engine(&self.machines, machine, self.swarm.kernel.now);
                return Launch::Runs(call::run_at_engine(&mut self.swarm, &engine, call));
            }
        };
        let done = match asked {
            Err(refusal) => Err(refusal),
            Ok(MembershipRequest::Init(init, settings)) => {
                return self.init(machine, &init, call, |spec| settings.apply(spec));
            }
            Ok(MembershipRequest::Join(join)) => return self.join_swarm(machine, &join, call),
            Ok(MembershipRequest::Leave(leave)) => self.leave(machine, leave),
            Ok(MembershipRequest::Unlock(key)) => self.unlock(machine, &key).map(|()| ""),
        };
        Launch::Runs(ended(call, done))
    }

    /// Whether a call is handled by the engine itself rather than by the managers: it changes the
    /// swarm membership, or the node has been removed from the swarm.
    pub(super) fn is_about_machines(&self, node: NodeId, call: &ParsedCall) -> bool {
        let is_request = |request: &Arc<Request>| request.membership().is_some();
        self.swarm.kernel.store.node(node).is_none()
            || call.membership().is_some()
            || call.request().is_some_and(is_request)
    }

    /// Expands the placeholders for secrets in a command: `{token:worker}`, `{token:manager}`,
    /// `{token:worker:initial}` for the first token before any rotation, and `{unlock-key}`. None
    /// if it has no placeholder. They are those of the swarm at the address that the command joins,
    /// or else of the machine's own.
    pub(super) fn with_tokens(&self, machine: Machine, line: &str) -> Option<String> {
        if !line.contains("{token:") && !line.contains("{unlock-key}") {
            return None;
        }
        let seed = self.swarm.kernel.settings.seed;
        let mut line = line.to_owned();
        let words = line.split_whitespace().skip_while(|word| *word != "join");
        let named =
            words.filter_map(|word| self.machines.at_address(word.split([':', ';']).next()?));
        let node = named
            .filter(|&other| other != machine)
            .chain([machine])
            .find_map(|it| self.machines.node(it));
        let current = match node {
            Some(node) => self.swarm.cluster_of(node),
            None => self.swarm.kernel.store.cluster(),
        };
        for role in [NodeRole::Worker, NodeRole::Manager] {
            let first = ca::join_token(seed, &Cluster::default(), role);
            line = line.replace(&format!("{{token:{role}:initial}}"), &first);
            let token = ca::join_token(seed, current, role);
            line = line.replace(&format!("{{token:{role}}}"), &token);
        }
        if let Some(key) = current.unlock_key {
            line = line.replace("{unlock-key}", &ca::unlock_key(seed, key));
        }
        Some(line)
    }

    /// `docker swarm init`: creates a swarm with this machine as its first node, or with
    /// `--force-new-cluster` restarts the swarm from this manager.
    fn init(
        &mut self,
        machine: Machine,
        command: &SwarmInit,
        call: &ParsedCall,
        change: impl FnOnce(&mut ClusterSpec),
    ) -> Launch {
        let begun = match self.begin_swarm(machine, command) {
            Ok(SwarmInitProgress::After(stop_ns)) => {
                return Launch::EndsLater(DeferredResult {
                    at: self.swarm.kernel.now + stop_ns,
                    execution: ended(call, Err(unavailable(daemon::NO_MANAGER))),
                    then: Some(JoinEnd::Forces(machine, call.clone())),
                });
            }
            Ok(SwarmInitProgress::As(node)) => self.set_first_settings(change).map(|()| node),
            Err(refusal) => Err(refusal),
        };
        Launch::Runs(match (begun, call.request()) {
            (Ok(node), None) => self.initialized(machine, node).into(),
            (Ok(node), Some(_)) => {
                call.answer(Response::json(200, &self.swarm.kernel.ids.text(node)))
            }
            (Err(refusal), _) => ended(call, Err(refusal)),
        })
    }

    /// Validates `docker swarm init` and starts the first manager.
    fn begin_swarm(
        &mut self,
        machine: Machine,
        command: &SwarmInit,
    ) -> Result<SwarmInitProgress, Refusal> {
        if self.machines.place(machine) != SwarmMembership::Outside && !command.force_new_cluster {
            return Err(unavailable(ALREADY));
        }
        if self.has_other_swarm_directory(machine) {
            return Err(Refusal::not_simulated(
                "a change of /var/lib/docker/swarm under a running engine is not simulated; `systemctl restart docker` reads it",
            ));
        }
        let founding = founding(command)?;
        let port = check_addresses(
            &self.machines.setup(machine).address,
            [
                &command.listen_addr,
                &command.advertise_addr,
                &command.data_path_addr,
            ],
        )?;
        match self.machines.place(machine) {
            SwarmMembership::Outside => {
                if self.swarm.kernel.store.node_count() > 0 {
                    self.swarm
                        .add_empty_plane(&self.machines.setup(machine).name);
                }
                if self.swarm.kernel.store.cluster().founding != founding {
                    self.swarm
                        .write(|tx| tx.update_cluster(|cluster| cluster.founding = founding));
                }
                let node = self.become_node(machine, NodeRole::Manager, command.availability, port);
                self.swarm.found_managers(&[node]);
                Ok(SwarmInitProgress::As(node))
            }
            SwarmMembership::Member(node)
                if port.is_some_and(|port| port != self.listen_port(node)) =>
            {
                Err(not_yet("another port for a new cluster"))
            }
            place => self.force_new_cluster(place),
        }
    }

    /// Applies the settings of `docker swarm init`.
    fn set_first_settings(&mut self, change: impl FnOnce(&mut ClusterSpec)) -> Result<(), Refusal> {
        let context = &mut self.swarm.kernel;
        let cluster = context.store.cluster();
        let (seen, mut spec) = (cluster.meta.version, cluster.spec.clone());
        // Unlike the other settings, these are reset by `--force-new-cluster`.
        spec.encryption_config.auto_lock_managers = false;
        spec.ca_config.force_rotate = 0;
        change(&mut spec);
        if spec != cluster.spec {
            let set = control::update_cluster(context, seen, spec, Rotation::default());
            self.swarm.settle();
            if let Err(error) = set {
                let message = format!("error updating cluster settings: {error}");
                return Err(Refusal::new(error.code, message));
            }
        }
        Ok(())
    }

    fn listen_port(&self, node: NodeId) -> u16 {
        let node = self.swarm.kernel.store.node(node);
        node.and_then(|node| node.listen_port)
            .unwrap_or(MANAGER_PORT)
    }

    /// The output of `docker swarm init`.
    fn initialized(&self, machine: Machine, node: NodeId) -> CommandOutput {
        let address = &self.machines.setup(machine).address;
        let context = &self.swarm.kernel;
        let (seed, cluster) = (context.settings.seed, context.store.cluster());
        let token = ca::join_token(seed, cluster, NodeRole::Worker);
        let join = print::join_command(
            NodeRole::Worker,
            &token,
            &format!("{address}:{}", self.listen_port(node)),
        );
        let key = cluster.unlock_key.map(|key| ca::unlock_key(seed, key));
        CommandOutput::printed(print::swarm_initialized(
            &context.ids.text(node),
            &join,
            key.as_deref(),
        ))
    }

    /// `docker swarm init --force-new-cluster`: makes a machine's manager the only member, once it
    /// has stopped.
    fn force_new_cluster(&mut self, place: SwarmMembership) -> Result<SwarmInitProgress, Refusal> {
        let raft = &self.swarm.kernel.raft;
        let known = match place {
            SwarmMembership::Member(node) => raft.member_on(node).map(|_| node),
            SwarmMembership::Outside | SwarmMembership::Joining { .. } => None,
        };
        let known = known.filter(|&node| raft.awaited_key(node).is_none());
        let Some(node) = known else {
            return Err(unavailable(daemon::NO_MANAGER));
        };
        if !raft.is_stopping(node) {
            let stop_ns = self.swarm.stop_manager(node);
            if stop_ns > 0 {
                return Ok(SwarmInitProgress::After(stop_ns));
            }
        }
        self.swarm.force_new_cluster(node);
        Ok(SwarmInitProgress::As(node))
    }

    /// Adds a machine to the swarm as a new node. The first one creates the swarm.
    fn become_node(
        &mut self,
        machine: Machine,
        role: NodeRole,
        availability: Option<Availability>,
        listen_port: Option<u16>,
    ) -> NodeId {
        // Labels can only be set by managers, so a node that joins has none.
        let setup = NodeSetup {
            role,
            labels: Labels::new(),
            availability: availability.unwrap_or_default(),
            ..self.machines.setup(machine).clone()
        };
        self.add_node(
            machine,
            Node {
                listen_port,
                ..self.machines.new_node(&setup)
            },
        )
    }

    /// Creates the node object of a machine and connects the machine with it.
    pub(super) fn add_node(&mut self, machine: Machine, node: Node) -> NodeId {
        let is_first = self.swarm.kernel.store.node_count() == 0;
        let roots = self.swarm.kernel.store.cluster().root_ca;
        let mut node = node;
        node.certificate.issuer = roots.signing().number;
        node.certificate.trusts = roots.root.number;
        let id = self.swarm.kernel.store.next_node_id();
        self.swarm.set_home(id);
        let node = self.swarm.write(|tx| {
            if is_first {
                setup::create_networks(tx);
            }
            tx.create_node(node)
        });
        let host = self.machines.host(machine);
        self.swarm.kernel.network.renumber(host, node);
        self.machines.put(machine, SwarmMembership::Member(node));
        self.swarm.check_joining(node);
        node
    }

    /// `docker swarm join`.
    fn join_swarm(&mut self, machine: Machine, command: &SwarmJoin, call: &ParsedCall) -> Launch {
        let refused = |refusal| Launch::Runs(ended(call, Err(refusal)));
        if self.machines.place(machine) != SwarmMembership::Outside {
            return refused(unavailable(ALREADY));
        }
        let addresses = check_addresses(
            &self.machines.setup(machine).address,
            [
                &command.listen_addr,
                &command.advertise_addr,
                &command.data_path_addr,
            ],
        );
        let port = match addresses {
            Ok(port) => port,
            Err(refusal) => return refused(refusal),
        };
        if ipv6::is_address(&command.remote) {
            return refused(Refusal::not_simulated(ipv6::refusal(&command.remote)));
        }
        let digest = match command.token.as_str() {
            "" => None,
            token => match ca::digest_of_token(token) {
                Ok(digest) => Some(digest),
                Err(message) => return refused(Refusal::new(GrpcCode::Unknown, message)),
            },
        };
        let remote = match self.manager_at(machine, &command.remote) {
            Remote::Manager(remote) => remote,
            Remote::Refuses(address) => {
                let message = format!(
                    "rpc error: code = Unavailable desc = connection error: desc = \"transport: \
                     Error while dialing: dial tcp {address}: connect: connection refused\""
                );
                return self.refused_later(machine, call, message);
            }
            Remote::Silent => return self.no_answer(machine, call),
        };
        let pause_ns = if self.swarm.can_act() {
            0
        } else if self.has_new_manager() {
            CONNECT_NS
        } else {
            return self.refused_later(machine, call, ControlError::no_leader().to_string());
        };
        let (seed, cluster) = (
            self.swarm.kernel.settings.seed,
            self.swarm.kernel.store.cluster(),
        );
        if let Some(digest) = digest
            && digest != ca::root_digest(seed, cluster.root_ca.root)
        {
            let digits = ca::digest_hex(digest);
            let message = format!("remote CA does not match fingerprint. Expected: {digits}");
            return self.refused_later(machine, call, message);
        }
        match ca::role_of_token(seed, cluster, &command.token) {
            None => {
                let message = "rpc error: code = InvalidArgument desc = A valid join token is \
                               necessary to join this cluster";
                self.refused_later(machine, call, message.to_owned())
            }
            Some(role) => {
                let joined = format!("This node joined a swarm as a {role}.\n");
                let execution = ended(call, Ok(&joined));
                let settings = (role, command.availability, port);
                let then = JoinEnd::Joins(machine, remote, settings, call.clone());
                let way_ns = self.swarm.join_ns(self.machines.host(machine), remote);
                match way_ns + pause_ns {
                    0 => Launch::Runs(self.end_join(then).unwrap_or(execution)),
                    way_ns => self.end_later(machine, way_ns, execution, then),
                }
            }
        }
    }

    /// Whether a manager has joined at this moment. A second one counts towards the quorum before
    /// the leader has reached it; upstream, its `join` returns only after that.
    fn has_new_manager(&self) -> bool {
        let context = &self.swarm.kernel;
        let mut nodes = context.store.nodes();
        self.swarm.acting().is_some()
            && nodes.any(|it| it.role == NodeRole::Manager && it.meta.created_at == context.now)
    }

    /// Completes a change of membership. Returns the result if it is not the one known before.
    pub(super) fn end_join(&mut self, end: JoinEnd) -> Option<Execution> {
        let (JoinEnd::GivesUp(machine) | JoinEnd::Joins(machine, ..) | JoinEnd::Forces(machine, _)) =
            end;
        if matches!(
            self.machines.place(machine),
            SwarmMembership::Joining { .. }
        ) {
            self.machines.put(machine, SwarmMembership::Outside);
        }
        match end {
            JoinEnd::GivesUp(_) => None,
            JoinEnd::Forces(_, call) => {
                let node = self.machines.node(machine)?;
                let has_stopped = self.swarm.kernel.raft.is_stopping(node);
                match has_stopped.then(|| self.run_at(machine, &call))? {
                    Launch::Runs(execution) => Some(execution),
                    Launch::EndsLater(_) => None,
                }
            }
            JoinEnd::Joins(.., call) if !self.swarm.can_act() => {
                Some(ended(&call, Err(ControlError::no_leader().into())))
            }
            JoinEnd::Joins(_, manager, (role, availability, port), _) => {
                self.swarm.note_join_address(manager);
                self.become_node(machine, role, availability, port);
                None
            }
        }
    }

    /// Lets a machine try to join for a while; the command waits for the result.
    fn end_later(
        &mut self,
        machine: Machine,
        delay_ns: u64,
        execution: Execution,
        then: JoinEnd,
    ) -> Launch {
        let at = self.swarm.kernel.now + delay_ns;
        self.machines
            .put(machine, SwarmMembership::Joining { gives_up_at: at });
        Launch::EndsLater(DeferredResult {
            at,
            execution,
            then: Some(then),
        })
    }

    /// What answers at the address that a machine wants to join. Enters the swarm there.
    fn manager_at(&mut self, from: Machine, remote: &str) -> Remote {
        let (host, port) = match remote.rsplit_once(':') {
            Some((host, port)) if !host.is_empty() => (host, port.to_owned()),
            _ => (remote, MANAGER_PORT.to_string()),
        };
        let Some(machine) = self.machines.at_address(host) else {
            return Remote::Silent;
        };
        let node = self.machines.node(machine);
        self.enter_at(machine);
        let hosts = [from, machine].map(|machine| self.machines.host(machine));
        if node.is_some_and(|node| !self.swarm.is_up(node) || self.swarm.is_frozen(node))
            || !self.swarm.kernel.network.connects(hosts[0], hosts[1])
        {
            return Remote::Silent;
        }
        let node = node.and_then(|node| self.swarm.kernel.store.node(node));
        let manager = node.filter(|node| node.role == NodeRole::Manager);
        match manager.filter(|node| port == self.listen_port(node.id).to_string()) {
            Some(manager) => Remote::Manager(manager.id),
            None => {
                let address = &self.machines.setup(machine).address;
                Remote::Refuses(format!("{address}:{port}"))
            }
        }
    }

    /// The engine retries without success, and the command ends with the last error.
    fn refused_later(&mut self, machine: Machine, call: &ParsedCall, message: String) -> Launch {
        self.end_later(
            machine,
            REFUSED_AFTER_NS,
            ended(call, Err(Refusal::new(GrpcCode::Unknown, message))),
            JoinEnd::GivesUp(machine),
        )
    }

    /// There is no answer. The command times out before the engine gives up.
    fn no_answer(&mut self, machine: Machine, call: &ParsedCall) -> Launch {
        let now = self.swarm.kernel.now;
        let gives_up_at = now + NO_ANSWER_AFTER_NS;
        self.machines
            .put(machine, SwarmMembership::Joining { gives_up_at });
        Launch::EndsLater(DeferredResult {
            at: now + JOIN_TIMEOUT_NS,
            execution: ended(call, Err(unavailable(TIMEOUT))),
            then: None,
        })
    }

    /// `docker swarm leave`.
    fn leave(&mut self, machine: Machine, command: SwarmLeave) -> Result<&'static str, Refusal> {
        const LEFT: &str = "Node left the swarm.\n";
        let node = match self.machines.place(machine) {
            SwarmMembership::Outside => return Err(unavailable(NOT_PART)),
            SwarmMembership::Joining { .. } => {
                self.machines.put(machine, SwarmMembership::Outside);
                return Ok(LEFT);
            }
            SwarmMembership::Member(node) => node,
        };
        // What counts is whether a manager is running, which is not yet so on a freshly promoted
        // node.
        let (raft, known) = (&self.swarm.kernel.raft, self.swarm.kernel.store.node(node));
        let is_manager = if raft.is_empty() {
            known.is_some_and(|node| node.role == NodeRole::Manager)
        } else {
            raft.member_on(node).is_some()
        };
        let is_manager = is_manager && !self.swarm.kernel.expired.contains_key(&node);
        if !command.force && raft.awaited_key(node).is_some() {
            return Err(unavailable(unlock::LEAVE_LOCKED));
        }
        if !command.force && is_manager {
            let managers = raft.member_counts(node, self.swarm.kernel.now);
            return Err(unavailable(print::leave_warning(managers)));
        }
        self.swarm.leave(node);
        self.remove_from_swarm(machine);
        Ok(LEFT)
    }

    /// Removes a machine from the swarm.
    pub(super) fn remove_from_swarm(&mut self, machine: Machine) {
        self.machines.put(machine, SwarmMembership::Outside);
        self.clear_swarm_directory(machine);
        // Without any manager left, the swarm is gone.
        let managers = self
            .machines
            .members()
            .filter(|&node| self.swarm.is_home(node));
        let mut managers = managers.filter_map(|node| self.swarm.kernel.store.node(node));
        if !managers.any(|node| node.role == NodeRole::Manager) {
            self.swarm.erase();
        }
    }
}

/// The state of a machine's engine, as the docker client sees it.
fn engine(machines: &Machines, machine: Machine, now: SimTime) -> EngineHandle {
    let setup = machines.setup(machine);
    let description = machines.description(machine);
    match machines.place(machine) {
        SwarmMembership::Member(node) => EngineHandle::member(node, description, &setup.address),
        SwarmMembership::Outside => EngineHandle::outside(description),
        SwarmMembership::Joining { gives_up_at } => {
            let error = (now >= gives_up_at).then(|| "context deadline exceeded".to_owned());
            EngineHandle::joining(description, &setup.address, error)
        }
    }
}

/// The initial settings of a new swarm (moby `daemon/cluster/listen_addr.go`).
fn founding(command: &SwarmInit) -> Result<Founding, Refusal> {
    let mut founding = Founding::default();
    if !command.address_pools.is_empty() {
        let bits = command.mask_length.filter(|&bits| bits != 0);
        let bits = bits.unwrap_or(founding.subnet_bits.into());
        founding.subnet_bits = u8::try_from(bits)
            .ok()
            .filter(|&bits| bits <= LONGEST_SUBNET_BITS)
            .ok_or_else(|| Refusal::invalid(format!("subnet size is out of range: {bits}")))?;
    }
    for text in &command.address_pools {
        let pool: Cidr = text
            .parse()
            .map_err(|_| Refusal::not_simulated(ipv6::refusal(text)))?;
        if founding.subnet_bits < pool.prefix_bits {
            return Err(Refusal::invalid(format!(
                "invalid CIDR: {text:?}. Subnet size is too small for pool: {}",
                founding.subnet_bits
            )));
        }
        founding.address_pools.push(pool);
    }
    match u16::try_from(command.data_path_port) {
        Ok(0) => {}
        Ok(port @ 1024..=49151) => founding.data_path_port = port,
        _ => {
            let port = command.data_path_port;
            return Err(Refusal::invalid(format!(
                "Datapath port number is not in valid range (1024-49151) : {port}"
            )));
        }
    }
    Ok(founding)
}

/// How far `docker swarm init` has come.
enum SwarmInitProgress {
    /// The swarm runs, with the machine as this node.
    As(NodeId),
    /// The old manager stops first, which takes this many nanoseconds.
    After(u64),
}

/// What answers at an address.
enum Remote {
    /// A manager of the swarm.
    Manager(NodeId),
    /// A machine that has no manager listening on that port.
    Refuses(String),
    /// Nothing.
    Silent,
}

fn not_yet(what: &str) -> Refusal {
    Refusal::not_simulated(format!("{what} is not simulated yet"))
}

/// The error of an engine that is in the wrong state for a request.
fn unavailable(message: impl Into<String>) -> Refusal {
    Refusal::new(GrpcCode::Unavailable, message)
}

/// The result of a command or request, in the form that its caller expects.
fn ended(call: &ParsedCall, done: Result<&str, Refusal>) -> Execution {
    match (call.request(), done) {
        (None, Ok(printed)) => CommandOutput::printed(printed).into(),
        (None, Err(refusal)) => refusal.into(),
        (Some(_), Ok(_)) => call.answer(Response::plain(200, "")),
        (Some(_), Err(refusal)) => call.answer_or_refuse(Err(refusal)),
    }
}

/// Rejects addresses other than the machine's own. A machine has one interface besides loopback,
/// and a swarm that is created on loopback can still be reached at the machine's address.
/// Returns the port to listen on, unless it is the default.
fn check_addresses(own: &str, addresses: [&Option<String>; 3]) -> Result<Option<u16>, Refusal> {
    let [listen, advertise, data_path] = addresses.map(Option::as_deref);
    let mut given = [listen, advertise, data_path].into_iter().flatten();
    if let Some(address) = given.find(|text| ipv6::is_address(text)) {
        return Err(Refusal::not_simulated(ipv6::refusal(address)));
    }
    let number = listen.and_then(|text| text.rsplit_once(':')?.1.parse().ok());
    let number = number.filter(|number| ![0, MANAGER_PORT].contains(number));
    let port = format!(":{}", number.unwrap_or(MANAGER_PORT));
    let host = |text: &str| text.strip_suffix(&port).unwrap_or(text).to_owned();
    let is_own = |text: &str| {
        let host = host(text);
        host == own || matches!(host.as_str(), "eth0" | "lo" | "localhost" | "127.0.0.1")
    };
    let mut known = [advertise, data_path].into_iter().flatten();
    if let Some(advertise) = known.find(|text| !is_own(text)) {
        return Err(not_yet(&format!(
            "another address than that of the machine ({own}), such as {advertise},"
        )));
    }
    let listens = |text: &&str| !is_own(text) && host(text) != "0.0.0.0";
    match listen.filter(listens) {
        None => Ok(number),
        Some(listen) => Err(not_yet(&format!(
            "listening elsewhere than at the address of the machine ({own}), such as {listen},"
        ))),
    }
}
