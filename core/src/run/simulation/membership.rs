//! Commands that change swarm membership: `docker swarm init`, `join`, `leave`.
//!
//! Upstream: moby `daemon/cluster/swarm.go`, `daemon/cluster/listen_addr.go`, SwarmKit
//! `ca/certificates.go` (retries of a refused machine), `ca/server.go` (who may join). A new node
//! is READY at once. Of the time between its certificate and its first session, only what the
//! constraint enforcer does then is modelled.
//!
//! Not modelled: addresses other than the machine's own. Upstream, a `leave` waits for a `join`
//! command that is still running; here it returns at once, and an accepted join goes on.

use std::sync::Arc;

use super::machines::{Machine, Machines, SwarmMembership};
use super::stage::{AcceptedJoin, DeferredResult, Launch, MembershipChange, Stage};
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

const ALREADY_IN_SWARM: &str = "This node is already part of a swarm. Use \"docker swarm leave\" \
                                to leave this swarm and join another one.";
const NOT_IN_SWARM: &str = "This node is not part of a swarm";
const JOIN_TIMED_OUT: &str = "Timeout was reached before node joined. The attempt to join the \
                              swarm will continue in the background. Use the \"docker info\" \
                              command to see the current swarm status of your node.";
const INVALID_TOKEN: &str = "rpc error: code = InvalidArgument desc = A valid join token is \
                             necessary to join this cluster";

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
        if let Some(command) = call.membership() {
            return self.run_membership_command(machine, command, call);
        }

        match call.request().and_then(|request| request.membership()) {
            Some(Ok(request)) => self.run_membership_request(machine, request, call),
            Some(Err(refusal)) => Launch::Runs(reply_to(call, Err(refusal))),
            None => {
                let engine = engine(&self.machines, machine, self.swarm.kernel.now);
                Launch::Runs(call::run_at_engine(&mut self.swarm, &engine, call))
            }
        }
    }

    fn run_membership_command(
        &mut self,
        machine: Machine,
        command: &SwarmCommand,
        call: &ParsedCall,
    ) -> Launch {
        match command {
            SwarmCommand::Init(init) => {
                self.init(machine, init, call, |spec| init.settings.apply(spec))
            }
            SwarmCommand::Join(join) => self.join_swarm(machine, join, call),
            SwarmCommand::Leave(leave) => Launch::Runs(reply_to(call, self.leave(machine, *leave))),
            _ => self.unlock_line(machine, call.input().trim()).into(),
        }
    }

    fn run_membership_request(
        &mut self,
        machine: Machine,
        request: MembershipRequest,
        call: &ParsedCall,
    ) -> Launch {
        match request {
            MembershipRequest::Init(init, settings) => {
                self.init(machine, &init, call, |spec| settings.apply(spec))
            }
            MembershipRequest::Join(join) => self.join_swarm(machine, &join, call),
            MembershipRequest::Leave(leave) => {
                Launch::Runs(reply_to(call, self.leave(machine, leave)))
            }
            MembershipRequest::Unlock(key) => {
                let result = self.unlock(machine, &key).map(|()| "");
                Launch::Runs(reply_to(call, result))
            }
        }
    }

    /// Whether a call is handled by the engine itself rather than by the managers: it changes the
    /// swarm membership, or the node has been removed from the swarm.
    pub(super) fn is_handled_by_engine(&self, node: NodeId, call: &ParsedCall) -> bool {
        let is_request = |request: &Arc<Request>| request.membership().is_some();
        self.swarm.kernel.store.node(node).is_none()
            || call.membership().is_some()
            || call.request().is_some_and(is_request)
    }

    /// Expands the placeholders for secrets in a command: `{token:worker}`, `{token:manager}`,
    /// `{token:worker:initial}` for the first token before any rotation, and `{unlock-key}`. None
    /// if it has no placeholder.
    pub(super) fn with_tokens(&self, machine: Machine, line: &str) -> Option<String> {
        if !line.contains("{token:") && !line.contains("{unlock-key}") {
            return None;
        }

        let seed = self.swarm.kernel.settings.seed;
        let current = self.cluster_for_tokens(machine, line);
        let mut line = line.to_owned();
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

    /// The swarm at the address that a command joins, or else that of the machine itself.
    fn cluster_for_tokens(&self, machine: Machine, line: &str) -> &Cluster {
        let remotes = line
            .split_whitespace()
            .skip_while(|word| *word != "join")
            .filter_map(|word| self.machines.at_address(word.split([':', ';']).next()?))
            .filter(|&remote| remote != machine);
        let node = remotes
            .chain([machine])
            .find_map(|candidate| self.machines.node(candidate));

        match node {
            Some(node) => self.swarm.cluster_of(node),
            None => self.swarm.kernel.store.cluster(),
        }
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
        let first_node = match self.begin_swarm(machine, command) {
            Ok(SwarmInitProgress::Stopping { stop_ns }) => {
                return Launch::EndsLater(DeferredResult {
                    at: self.swarm.kernel.now + stop_ns,
                    execution: reply_to(call, Err(unavailable(daemon::NO_MANAGER))),
                    then: Some(MembershipChange::ForcesNewCluster(machine, call.clone())),
                });
            }
            Ok(SwarmInitProgress::Started(node)) => self.set_first_settings(change).map(|()| node),
            Err(refusal) => Err(refusal),
        };

        Launch::Runs(match (first_node, call.request()) {
            (Ok(node), None) => self.initialized(machine, node).into(),
            (Ok(node), Some(_)) => {
                ParsedCall::answer(Response::json(200, &self.swarm.kernel.ids.text(node)))
            }
            (Err(refusal), _) => reply_to(call, Err(refusal)),
        })
    }

    /// Validates `docker swarm init` and starts the first manager. With `--force-new-cluster`, the
    /// machine's old manager may have to stop first.
    fn begin_swarm(
        &mut self,
        machine: Machine,
        command: &SwarmInit,
    ) -> Result<SwarmInitProgress, Refusal> {
        if self.machines.membership(machine) != SwarmMembership::Outside
            && !command.force_new_cluster
        {
            return Err(unavailable(ALREADY_IN_SWARM));
        }
        if self.has_changed_swarm_directory(machine) {
            return Err(Refusal::not_simulated(
                "a change of /var/lib/docker/swarm under a running engine is not simulated; \
                 `systemctl restart docker` reads it",
            ));
        }

        let founding = parse_swarm_settings(command)?;
        let addresses = SwarmAddresses {
            listen: command.listen_addr.as_deref(),
            advertise: command.advertise_addr.as_deref(),
            data_path: command.data_path_addr.as_deref(),
        };
        let port = addresses.check(&self.machines.setup(machine).address)?;

        match self.machines.membership(machine) {
            SwarmMembership::Outside => {
                self.prepare_new_swarm(machine, founding);
                let node = self.become_node(machine, NodeRole::Manager, command.availability, port);
                // The node becomes the only member of a new Raft cluster, and its leader.
                self.swarm.bootstrap_managers(&[node]);
                Ok(SwarmInitProgress::Started(node))
            }
            // Only `--force-new-cluster` reaches the other arms.
            SwarmMembership::Member(node)
                if port.is_some_and(|port| port != self.listen_port(node)) =>
            {
                Err(not_yet("another port for a new cluster"))
            }
            membership => self.force_new_cluster(membership),
        }
    }

    /// Provides an empty store with the initial settings, beside any swarm that exists already.
    fn prepare_new_swarm(&mut self, founder: Machine, founding: Founding) {
        if self.swarm.kernel.store.node_count() > 0 {
            self.swarm
                .add_empty_plane(&self.machines.setup(founder).name);
        }
        if self.swarm.kernel.store.cluster().founding != founding {
            self.swarm
                .write(|tx| tx.update_cluster(|cluster| cluster.founding = founding));
        }
    }

    /// Applies the settings of `docker swarm init`.
    fn set_first_settings(&mut self, change: impl FnOnce(&mut ClusterSpec)) -> Result<(), Refusal> {
        let context = &mut self.swarm.kernel;
        let cluster = context.store.cluster();
        let version = cluster.meta.version;

        let mut spec = cluster.spec.clone();
        // Unlike the other settings, these are reset by `--force-new-cluster`.
        spec.encryption_config.auto_lock_managers = false;
        spec.ca_config.force_rotate = 0;
        change(&mut spec);
        if spec == cluster.spec {
            return Ok(());
        }

        let updated = control::update_cluster(context, version, spec, Rotation::default());
        self.swarm.settle();
        if let Err(error) = updated {
            let message = format!("error updating cluster settings: {error}");
            return Err(Refusal::new(error.code, message));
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
        let seed = context.settings.seed;
        let cluster = context.store.cluster();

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
    fn force_new_cluster(
        &mut self,
        membership: SwarmMembership,
    ) -> Result<SwarmInitProgress, Refusal> {
        let raft = &self.swarm.kernel.raft;
        let is_unlocked_manager =
            |node| raft.member_on(node).is_some() && raft.awaited_key(node).is_none();
        let node = match membership {
            SwarmMembership::Member(node) if is_unlocked_manager(node) => node,
            _ => return Err(unavailable(daemon::NO_MANAGER)),
        };

        if !raft.is_stopping(node) {
            let stop_ns = self.swarm.stop_manager(node);
            if stop_ns > 0 {
                return Ok(SwarmInitProgress::Stopping { stop_ns });
            }
        }

        self.swarm.force_new_cluster(node);
        Ok(SwarmInitProgress::Started(node))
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
        let node = Node {
            listen_port,
            ..self.machines.new_node(&setup)
        };
        self.add_node(machine, node)
    }

    /// Creates the node object of a machine and connects the machine with it.
    pub(super) fn add_node(&mut self, machine: Machine, mut node: Node) -> NodeId {
        let is_first = self.swarm.kernel.store.node_count() == 0;
        let roots = self.swarm.kernel.store.cluster().root_ca;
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
        self.machines
            .set_membership(machine, SwarmMembership::Member(node));
        self.swarm.check_joining(node);
        node
    }

    /// `docker swarm join`.
    fn join_swarm(&mut self, machine: Machine, command: &SwarmJoin, call: &ParsedCall) -> Launch {
        let join = match self.admit(machine, command) {
            Ok(join) => join,
            Err(JoinFailure::Invalid(refusal)) => {
                return Launch::Runs(reply_to(call, Err(refusal)));
            }
            Err(JoinFailure::Refused(message)) => {
                return self.refused_later(machine, call, message);
            }
            Err(JoinFailure::NoAnswer) => return self.no_answer(machine, call),
        };

        let mut delay_ns = self
            .swarm
            .join_ns(self.machines.host(machine), join.manager);
        if !self.swarm.can_act() {
            // The leader has yet to reach a manager that has just joined.
            delay_ns += CONNECT_NS;
        }

        let joined = format!("This node joined a swarm as a {}.\n", join.role);
        let execution = reply_to(call, Ok(&joined));
        let change = MembershipChange::Joins(join, call.clone());
        if delay_ns == 0 {
            Launch::Runs(self.complete_membership_change(change).unwrap_or(execution))
        } else {
            self.end_later(machine, delay_ns, execution, change)
        }
    }

    /// Decides whether a machine may join: first its own engine checks the command, then the
    /// manager that it dials.
    fn admit(
        &mut self,
        machine: Machine,
        command: &SwarmJoin,
    ) -> Result<AcceptedJoin, JoinFailure> {
        let listen_port = self
            .check_join(machine, command)
            .map_err(JoinFailure::Invalid)?;
        let ca_digest = ca_digest_in(&command.token).map_err(JoinFailure::Invalid)?;

        let manager = self.connect_to_manager(machine, &command.remote)?;
        if !self.swarm.can_act() && !self.has_new_manager() {
            return Err(JoinFailure::Refused(ControlError::no_leader().to_string()));
        }
        let role = self.role_for_token(&command.token, ca_digest)?;

        Ok(AcceptedJoin {
            machine,
            manager,
            role,
            availability: command.availability,
            listen_port,
        })
    }

    /// Checks the state of the engine and the addresses of `docker swarm join`. Returns the port to
    /// listen on, unless it is the default.
    fn check_join(&self, machine: Machine, command: &SwarmJoin) -> Result<Option<u16>, Refusal> {
        if self.machines.membership(machine) != SwarmMembership::Outside {
            return Err(unavailable(ALREADY_IN_SWARM));
        }

        let addresses = SwarmAddresses {
            listen: command.listen_addr.as_deref(),
            advertise: command.advertise_addr.as_deref(),
            data_path: command.data_path_addr.as_deref(),
        };
        let listen_port = addresses.check(&self.machines.setup(machine).address)?;
        if ipv6::is_address(&command.remote) {
            return Err(Refusal::not_simulated(ipv6::refusal(&command.remote)));
        }
        Ok(listen_port)
    }

    /// Returns the role that the entered swarm grants for a join token.
    fn role_for_token(
        &self,
        token: &str,
        ca_digest: Option<[u8; 32]>,
    ) -> Result<NodeRole, JoinFailure> {
        let seed = self.swarm.kernel.settings.seed;
        let cluster = self.swarm.kernel.store.cluster();
        if let Some(digest) = ca_digest
            && digest != ca::root_digest(seed, cluster.root_ca.root)
        {
            let digits = ca::digest_hex(digest);
            let message = format!("remote CA does not match fingerprint. Expected: {digits}");
            return Err(JoinFailure::Refused(message));
        }

        ca::role_of_token(seed, cluster, token)
            .ok_or_else(|| JoinFailure::Refused(INVALID_TOKEN.to_owned()))
    }

    /// Whether a manager has joined at this moment. A second one counts towards the quorum before
    /// the leader has reached it; upstream, its `join` returns only after that.
    fn has_new_manager(&self) -> bool {
        let context = &self.swarm.kernel;
        let mut nodes = context.store.nodes();
        self.swarm.acting().is_some()
            && nodes.any(|it| it.role == NodeRole::Manager && it.meta.created_at == context.now)
    }

    /// Completes a change of membership whose time has come. Returns a new result for its command,
    /// or `None` if the result that was prepared when the change began still applies.
    pub(super) fn complete_membership_change(
        &mut self,
        change: MembershipChange,
    ) -> Option<Execution> {
        let machine = change.machine();
        // An attempt to join is over, whatever its result. Success makes the machine a member.
        if matches!(
            self.machines.membership(machine),
            SwarmMembership::Joining { .. }
        ) {
            self.machines
                .set_membership(machine, SwarmMembership::Outside);
        }

        match change {
            MembershipChange::GivesUp(_) => None,
            MembershipChange::ForcesNewCluster(_, call) => self.resume_new_cluster(machine, &call),
            MembershipChange::Joins(_, call) if !self.swarm.can_act() => {
                Some(reply_to(&call, Err(ControlError::no_leader().into())))
            }
            MembershipChange::Joins(join, _) => {
                self.swarm.note_join_address(join.manager);
                self.become_node(machine, join.role, join.availability, join.listen_port);
                None
            }
        }
    }

    /// Runs the `--force-new-cluster` that has stopped a machine's manager once more, which now
    /// starts the new cluster. Returns `None` if the manager is no longer in that state.
    fn resume_new_cluster(&mut self, machine: Machine, call: &ParsedCall) -> Option<Execution> {
        let node = self.machines.node(machine)?;
        if !self.swarm.kernel.raft.is_stopping(node) {
            return None;
        }
        match self.run_at(machine, call) {
            Launch::Runs(execution) => Some(execution),
            Launch::EndsLater(_) => None,
        }
    }

    /// Lets a machine try to join for a while; the command waits for the result.
    fn end_later(
        &mut self,
        machine: Machine,
        delay_ns: u64,
        execution: Execution,
        then: MembershipChange,
    ) -> Launch {
        let at = self.swarm.kernel.now + delay_ns;
        self.machines
            .set_membership(machine, SwarmMembership::Joining { gives_up_at: at });
        Launch::EndsLater(DeferredResult {
            at,
            execution,
            then: Some(then),
        })
    }

    /// Finds the manager that answers at the address that a machine wants to join, and makes the
    /// swarm at that address the current one.
    fn connect_to_manager(&mut self, from: Machine, remote: &str) -> Result<NodeId, JoinFailure> {
        let (host, port) = match remote.rsplit_once(':') {
            Some((host, port)) if !host.is_empty() => (host, port.to_owned()),
            _ => (remote, MANAGER_PORT.to_string()),
        };
        let machine = self
            .machines
            .at_address(host)
            .ok_or(JoinFailure::NoAnswer)?;
        let node = self.machines.node(machine);
        self.enter_swarm_of(machine);

        let is_silent =
            node.is_some_and(|node| !self.swarm.is_up(node) || self.swarm.is_frozen(node));
        if is_silent || !self.are_connected(from, machine) {
            return Err(JoinFailure::NoAnswer);
        }

        if let Some(node) = node.and_then(|node| self.swarm.kernel.store.node(node))
            && node.role == NodeRole::Manager
            && port == self.listen_port(node.id).to_string()
        {
            return Ok(node.id);
        }

        // The machine can be reached, but no manager listens on that port.
        let address = &self.machines.setup(machine).address;
        Err(JoinFailure::Refused(format!(
            "rpc error: code = Unavailable desc = connection error: desc = \"transport: \
             Error while dialing: dial tcp {address}:{port}: connect: connection refused\""
        )))
    }

    /// The engine retries without success, and the command ends with the last error.
    fn refused_later(&mut self, machine: Machine, call: &ParsedCall, message: String) -> Launch {
        self.end_later(
            machine,
            REFUSED_AFTER_NS,
            reply_to(call, Err(Refusal::new(GrpcCode::Unknown, message))),
            MembershipChange::GivesUp(machine),
        )
    }

    /// Lets a join go unanswered. The command times out before the engine gives up.
    fn no_answer(&mut self, machine: Machine, call: &ParsedCall) -> Launch {
        let now = self.swarm.kernel.now;
        let gives_up_at = now + NO_ANSWER_AFTER_NS;
        self.machines
            .set_membership(machine, SwarmMembership::Joining { gives_up_at });
        Launch::EndsLater(DeferredResult {
            at: now + JOIN_TIMEOUT_NS,
            execution: reply_to(call, Err(unavailable(JOIN_TIMED_OUT))),
            then: None,
        })
    }

    /// `docker swarm leave`.
    fn leave(&mut self, machine: Machine, command: SwarmLeave) -> Result<&'static str, Refusal> {
        const LEFT: &str = "Node left the swarm.\n";
        let node = match self.machines.membership(machine) {
            SwarmMembership::Outside => return Err(unavailable(NOT_IN_SWARM)),
            SwarmMembership::Joining { .. } => {
                self.machines
                    .set_membership(machine, SwarmMembership::Outside);
                return Ok(LEFT);
            }
            SwarmMembership::Member(node) => node,
        };

        let raft = &self.swarm.kernel.raft;
        if !command.force && raft.awaited_key(node).is_some() {
            return Err(unavailable(unlock::LEAVE_LOCKED));
        }
        if !command.force && self.runs_manager(node) {
            let managers = raft.member_counts(node, self.swarm.kernel.now);
            return Err(unavailable(print::leave_warning(managers)));
        }

        self.swarm.leave(node);
        self.remove_from_swarm(machine);
        Ok(LEFT)
    }

    /// Whether a manager is running on a node, which is not yet so on a freshly promoted one.
    fn runs_manager(&self, node: NodeId) -> bool {
        let context = &self.swarm.kernel;
        let is_manager = if context.raft.is_empty() {
            context
                .store
                .node(node)
                .is_some_and(|node| node.role == NodeRole::Manager)
        } else {
            context.raft.member_on(node).is_some()
        };
        is_manager && !context.expired.contains_key(&node)
    }

    /// Removes a machine from the swarm.
    pub(super) fn remove_from_swarm(&mut self, machine: Machine) {
        self.machines
            .set_membership(machine, SwarmMembership::Outside);
        self.clear_swarm_directory(machine);

        // Without any manager left, the swarm is gone.
        let has_manager = self
            .machines
            .members()
            .filter(|&node| self.swarm.is_home(node))
            .filter_map(|node| self.swarm.kernel.store.node(node))
            .any(|node| node.role == NodeRole::Manager);
        if !has_manager {
            self.swarm.erase();
        }
    }
}

/// The state of a machine's engine, as the docker client sees it.
fn engine(machines: &Machines, machine: Machine, now: SimTime) -> EngineHandle {
    let setup = machines.setup(machine);
    let description = machines.description(machine);
    match machines.membership(machine) {
        SwarmMembership::Member(node) => EngineHandle::member(node, description, &setup.address),
        SwarmMembership::Outside => EngineHandle::outside(description),
        SwarmMembership::Joining { gives_up_at } => {
            let error = (now >= gives_up_at).then(|| "context deadline exceeded".to_owned());
            EngineHandle::joining(description, &setup.address, error)
        }
    }
}

/// The initial settings of a new swarm (moby `daemon/cluster/listen_addr.go`).
fn parse_swarm_settings(command: &SwarmInit) -> Result<Founding, Refusal> {
    let mut founding = Founding::default();
    if !command.address_pools.is_empty() {
        let bits = match command.mask_length {
            None | Some(0) => founding.subnet_bits.into(),
            Some(bits) => bits,
        };
        founding.subnet_bits = u8::try_from(bits)
            .ok()
            .filter(|&bits| bits <= LONGEST_SUBNET_BITS)
            .ok_or_else(|| Refusal::invalid(format!("subnet size is out of range: {bits}")))?;
    }

    for text in &command.address_pools {
        let pool = parse_address_pool(text, founding.subnet_bits)?;
        founding.address_pools.push(pool);
    }
    if let Some(port) = custom_data_path_port(command)? {
        founding.data_path_port = port;
    }
    Ok(founding)
}

/// Parses an address pool, which must have room for a subnet with a prefix of `subnet_bits`.
fn parse_address_pool(text: &str, subnet_bits: u8) -> Result<Cidr, Refusal> {
    let pool: Cidr = text
        .parse()
        .map_err(|_| Refusal::not_simulated(ipv6::refusal(text)))?;
    if subnet_bits < pool.prefix_bits {
        return Err(Refusal::invalid(format!(
            "invalid CIDR: {text:?}. Subnet size is too small for pool: {subnet_bits}"
        )));
    }
    Ok(pool)
}

/// Returns the `--data-path-port`, or `None` for zero, which asks for the default port.
fn custom_data_path_port(command: &SwarmInit) -> Result<Option<u16>, Refusal> {
    let requested = command.data_path_port;
    match u16::try_from(requested) {
        Ok(0) => Ok(None),
        Ok(port @ 1024..=49151) => Ok(Some(port)),
        _ => Err(Refusal::invalid(format!(
            "Datapath port number is not in valid range (1024-49151) : {requested}"
        ))),
    }
}

/// How far `docker swarm init` has come.
enum SwarmInitProgress {
    /// The swarm runs, with the machine as this node.
    Started(NodeId),
    /// The old manager stops first.
    Stopping { stop_ns: u64 },
}

/// Why `docker swarm join` fails.
enum JoinFailure {
    /// The machine's own engine refuses the command at once.
    Invalid(Refusal),
    /// The remote machine refuses each attempt with this error.
    Refused(String),
    /// Nothing answers at the remote address.
    NoAnswer,
}

/// The digest of the root CA that a join token contains. None if no token is given.
fn ca_digest_in(token: &str) -> Result<Option<[u8; 32]>, Refusal> {
    if token.is_empty() {
        return Ok(None);
    }
    ca::digest_of_token(token)
        .map(Some)
        .map_err(|message| Refusal::new(GrpcCode::Unknown, message))
}

fn not_yet(what: &str) -> Refusal {
    Refusal::not_simulated(format!("{what} is not simulated yet"))
}

/// The error of an engine that is in the wrong state for a request.
fn unavailable(message: impl Into<String>) -> Refusal {
    Refusal::new(GrpcCode::Unavailable, message)
}

/// The result of a command or request, in the form that its caller expects.
fn reply_to(call: &ParsedCall, result: Result<&str, Refusal>) -> Execution {
    match (call.request(), result) {
        (None, Ok(printed)) => CommandOutput::printed(printed).into(),
        (None, Err(refusal)) => refusal.into(),
        (Some(_), Ok(_)) => ParsedCall::answer(Response::plain(200, "")),
        (Some(_), Err(refusal)) => call.answer_or_refuse(Err(refusal)),
    }
}

/// The address flags of `docker swarm init` and `docker swarm join`.
struct SwarmAddresses<'c> {
    listen: Option<&'c str>,
    advertise: Option<&'c str>,
    data_path: Option<&'c str>,
}

impl SwarmAddresses<'_> {
    /// Rejects addresses other than the machine's own. A machine has one interface besides
    /// loopback, and a swarm that is created on loopback can still be reached at the machine's
    /// address. Returns the port to listen on, unless it is the default.
    fn check(&self, machine_address: &str) -> Result<Option<u16>, Refusal> {
        let mut given = [self.listen, self.advertise, self.data_path]
            .into_iter()
            .flatten();
        if let Some(address) = given.find(|address| ipv6::is_address(address)) {
            return Err(Refusal::not_simulated(ipv6::refusal(address)));
        }

        let port = self.custom_listen_port();
        let port_suffix = format!(":{}", port.unwrap_or(MANAGER_PORT));
        let local_hosts = [machine_address, "eth0", "lo", "localhost", "127.0.0.1"];

        for address in [self.advertise, self.data_path].into_iter().flatten() {
            let host = address.strip_suffix(&port_suffix).unwrap_or(address);
            if !local_hosts.contains(&host) {
                return Err(not_yet(&format!(
                    "another address than that of the machine ({machine_address}), \
                     such as {address},"
                )));
            }
        }

        if let Some(address) = self.listen {
            let host = address.strip_suffix(&port_suffix).unwrap_or(address);
            if !local_hosts.contains(&host) && host != "0.0.0.0" {
                return Err(not_yet(&format!(
                    "listening elsewhere than at the address of the machine ({machine_address}), \
                     such as {address},"
                )));
            }
        }
        Ok(port)
    }

    fn custom_listen_port(&self) -> Option<u16> {
        let (_, port) = self.listen?.rsplit_once(':')?;
        match port.parse().ok()? {
            0 | MANAGER_PORT => None,
            port => Some(port),
        }
    }
}
