//! The records of a trace, and how they are encoded for the fingerprint.

use std::borrow::Cow;
use std::sync::Arc;

use serde::Serialize;

use crate::base::ids::{NodeId, ObjectId};
use crate::base::kernel::{self, Encode, Encoder};
use crate::base::mask::ValueMask;
use crate::state::message::Message;
use crate::state::model::{Certificate, Engine, Labels, NetworkAttachment, Node, Service, Task};
use crate::state::request_stats::Interval;
use crate::state::store::{Change, Commit, Delta};

/// Incremented when the encoding changes; fingerprints of different versions are not comparable.
pub(super) const FORMAT_VERSION: u8 = 2;

/// The first byte of the encoding of each kind of record.
mod tag {
    pub(super) const CHANGE: u8 = 0;
    pub(super) const COMMAND: u8 = 1;
    pub(super) const OUTPUT: u8 = 2;
    pub(super) const EXIT: u8 = 3;
    pub(super) const FAULT: u8 = 4;
    pub(super) const EXPECTATION: u8 = 5;
    pub(super) const RAFT: u8 = 6;
    pub(super) const TRAFFIC: u8 = 7;
    pub(super) const OTHER_SWARM: u8 = 8;
}

/// The trace of a swarm.
pub(crate) type Trace = kernel::Trace<RecordKind>;
/// A record of a trace.
pub type Record = kernel::Record<RecordKind>;

/// What a record is about.
#[derive(Clone, Debug)]
pub enum RecordKind {
    /// An object in the store changed.
    Change(Change),
    /// A command was run.
    Command {
        /// The command's process number, in order of commands.
        process: u32,
        /// The node; absent if the machine is not part of the swarm.
        node: Option<NodeId>,
        /// The machine, if it is not a node.
        host: Option<String>,
        /// The command line.
        line: String,
    },
    /// A command printed something.
    Output {
        /// The process number of the command.
        process: u32,
        /// Whether the text went to standard error.
        is_error: bool,
        /// The text.
        text: String,
    },
    /// A command ended.
    Exit {
        /// The process number of the command.
        process: u32,
        /// The exit code.
        code: i32,
    },
    /// A fault was injected or reverted.
    Fault {
        /// A description.
        what: Message,
        /// The node that lost power through it.
        lost: Option<NodeId>,
    },
    /// An event of the leader election.
    Raft {
        /// The node of the manager.
        node: NodeId,
        /// The manager's current term.
        term: u64,
        /// What happened.
        step: RaftStep,
    },
    /// Statistics of a client's requests in an interval.
    Traffic(Arc<Interval>),
    /// An expectation was decided.
    Expectation {
        /// The index of the expectation in the scenario.
        index: u32,
        /// Whether the expectation holds.
        holds: bool,
        /// The observed values.
        seen: Message,
    },
    /// An object changed in another swarm than the one that reports follow.
    OtherSwarm {
        /// The number of the swarm, from 1.
        swarm: u32,
        /// The change.
        change: Change,
    },
}

/// An event of the leader election.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RaftStep {
    /// The member starts a campaign.
    Campaigns,
    /// The manager becomes the leader.
    Leads,
    /// The manager stops being the leader.
    StepsDown,
}

impl super::Context {
    /// Records a commit of another swarm than the one that reports follow.
    pub(crate) fn note_other_commit(&mut self, swarm: u32, commit: &Commit) {
        for change in commit.changes.iter().cloned() {
            self.trace
                .record(commit.at, RecordKind::OtherSwarm { swarm, change });
        }
        self.recent.note(commit);
        self.changed.note(commit);
    }
}

impl Record {
    /// Returns the record with the values hidden in its line, its output, its message or the error
    /// of its task.
    pub(crate) fn masked(&self, mask: &ValueMask) -> Cow<'_, Self> {
        if mask.is_empty() {
            return Cow::Borrowed(self);
        }

        let mut shown = self.clone();
        match &mut shown.what {
            RecordKind::Command { line: text, .. } | RecordKind::Output { text, .. } => {
                mask.edit(text);
            }
            RecordKind::Fault { what: message, .. }
            | RecordKind::Expectation { seen: message, .. } => *message = message.masked(mask),
            RecordKind::Change(change) | RecordKind::OtherSwarm { change, .. } => match change {
                Change::Task(Delta::Created(task) | Delta::Deleted(task)) => {
                    mask_task_error(mask, task);
                }
                Change::Task(Delta::Updated { old, new }) => {
                    mask_task_error(mask, old);
                    mask_task_error(mask, new);
                }
                _ => {}
            },
            RecordKind::Exit { .. } | RecordKind::Raft { .. } | RecordKind::Traffic(_) => {}
        }
        Cow::Owned(shown)
    }
}

fn mask_task_error(mask: &ValueMask, task: &mut Arc<Task>) {
    if let Cow::Owned(error) = task.shown_error(mask) {
        Arc::make_mut(task).status.err = error.into();
    }
}

impl From<Change> for RecordKind {
    fn from(change: Change) -> Self {
        Self::Change(change)
    }
}

impl Encode for RecordKind {
    fn encode(&self, encoder: &mut Encoder<'_>) {
        match self {
            Self::Change(change) => change.encode(encoder),
            Self::Command {
                process,
                node,
                host,
                line,
            } => {
                encoder.u8(tag::COMMAND);
                encoder.u32(*process);
                encoder.option_u32(node.map(|node| node.0));
                if let Some(host) = host {
                    encoder.text(host);
                }
                encoder.text(line);
            }
            Self::Output {
                process,
                is_error,
                text,
            } => {
                encoder.u8(tag::OUTPUT);
                encoder.u32(*process);
                encoder.u8(u8::from(*is_error));
                encoder.text(text);
            }
            Self::Exit { process, code } => {
                encoder.u8(tag::EXIT);
                encoder.u32(*process);
                encoder.u32(code.cast_unsigned());
            }
            // `lost` is left out: the text already names the node.
            Self::Fault { what, .. } => {
                encoder.u8(tag::FAULT);
                encoder.text(&what.to_string());
            }
            Self::Expectation { index, holds, seen } => {
                encoder.u8(tag::EXPECTATION);
                encoder.u32(*index);
                encoder.u8(u8::from(*holds));
                encoder.text(&seen.to_string());
            }
            Self::Raft { node, term, step } => {
                encoder.u8(tag::RAFT);
                encoder.u32(node.0);
                encoder.u64(*term);
                encoder.u8(*step as u8);
            }
            Self::OtherSwarm { swarm, change } => {
                encoder.u8(tag::OTHER_SWARM);
                encoder.u32(*swarm);
                change.encode(encoder);
            }
            Self::Traffic(interval) => {
                encoder.u8(tag::TRAFFIC);
                encode_interval(encoder, interval);
            }
        }
    }
}

/// Encodes the statistics of a client's requests. Fingerprints depend on this exact layout.
fn encode_interval(encoder: &mut Encoder<'_>, interval: &Interval) {
    let counts = &interval.counts;
    encoder.u32(interval.client);
    encoder.numbers([
        interval.from_ns.0,
        counts.sent,
        counts.ok,
        counts.refused,
        counts.reset,
        counts.timed_out,
        counts.unresolved,
        counts.retried,
        interval.latencies.len() as u64,
        interval.tasks.len() as u64,
        interval.nodes.len() as u64,
    ]);

    for &(bucket, count) in &interval.latencies {
        encoder.numbers([u64::from(bucket), count]);
    }
    for &(task, node, count) in &interval.tasks {
        encoder.numbers([u64::from(task.0), u64::from(node.0), count]);
    }
    for &(node, count) in &interval.nodes {
        encoder.numbers([u64::from(node.0), count]);
    }

    for &(cause, count) in &interval.causes {
        encoder.numbers([cause as u64, count]);
    }
    for (fault, count) in &interval.upstream {
        encoder.numbers([u64::from(fault.status), fault.cause as u64, *count]);
        encoder.text(&fault.service);
    }

    for request in &interval.requests {
        encoder.numbers([
            request.sent_ns.0,
            request.ended_ns.0,
            request.outcome as u64,
            u64::from(request.retries),
        ]);
        encoder.option_u32(request.node.map(|node| node.0));
        encoder.option_u32(request.task.map(|task| task.0));
    }
}

/// Encodes the kind of object, its ID, the kind of change, and the fields that users can see.
impl Encode for Change {
    fn encode(&self, encoder: &mut Encoder<'_>) {
        let (kind, id) = match self.object_id() {
            ObjectId::Cluster => (0, 0),
            ObjectId::Node(id) => (1, id.0),
            ObjectId::Service(id) => (2, id.0),
            ObjectId::Task(id) => (3, id.0),
            ObjectId::Network(id) => (4, id.0),
            ObjectId::Secret(id) => (5, id.0),
            ObjectId::Config(id) => (6, id.0),
            ObjectId::Volume(id) => (7, id.0),
        };
        encoder.bytes([tag::CHANGE, kind]);
        encoder.u32(id);

        match self {
            Self::Task(delta) => encode_delta(encoder, delta, encode_task),
            Self::Node(delta) => encode_delta(encoder, delta, encode_node),
            Self::Service(delta) => encode_delta(encoder, delta, encode_service),
            Self::Cluster(delta) => encode_delta(encoder, delta, encode_as_json),
            Self::Network(delta) => encode_delta(encoder, delta, encode_as_json),
            Self::Secret(delta) => encode_delta(encoder, delta, encode_as_json),
            Self::Config(delta) => encode_delta(encoder, delta, encode_as_json),
            Self::Volume(delta) => encode_delta(encoder, delta, encode_as_json),
        }
    }
}

fn encode_delta<T>(
    encoder: &mut Encoder<'_>,
    delta: &Delta<T>,
    encode: impl FnOnce(&mut Encoder<'_>, &T),
) {
    encoder.u8(match delta {
        Delta::Created(_) => 0,
        Delta::Updated { .. } => 1,
        Delta::Deleted(_) => 2,
    });
    if let Some(object) = delta.present() {
        encode(encoder, object);
    }
}

fn encode_task(encoder: &mut Encoder<'_>, task: &Task) {
    let id = |id: Option<u32>| u64::from(id.unwrap_or(u32::MAX));
    let status = &task.status;
    let exit_code = status
        .container
        .as_ref()
        .map_or(0, |container| container.exit_code);
    encoder.numbers([
        id(task.service_id.map(|service| service.0)),
        task.slot,
        id(task.node_id.map(|node| node.0)),
        u64::from(status.state as u16) << 16 | u64::from(task.desired_state as u16),
        status.timestamp.0,
        task.spec_version.map_or(u64::MAX, |version| version.index),
        u64::from(exit_code.cast_unsigned()),
    ]);

    encoder.text(&status.message);
    encoder.text(&status.err);
    if let Some(iteration) = task.job_iteration {
        encoder.u64(iteration.0);
    }
    encode_attachments(encoder, &task.networks);
}

/// Encodes networks and the addresses in them.
fn encode_attachments(encoder: &mut Encoder<'_>, attachments: &[NetworkAttachment]) {
    for attachment in attachments {
        let address = attachment.address.map_or(0, |cidr| cidr.address.to_bits());
        encoder.u32(attachment.network.id.0);
        encoder.u32(address);
    }
}

/// Encodes what users can see of a node. Fingerprints depend on this exact layout.
fn encode_node(encoder: &mut Encoder<'_>, node: &Node) {
    let description = node.description.as_deref();
    let resources = description.and_then(|description| description.resources.as_ref());
    let platform = description.and_then(|description| description.platform.as_ref());
    let engine = description.and_then(|description| description.engine.as_ref());

    // The fields of fixed size: states, which parts are present, amounts and lengths of lists.
    let flags = [
        node.status.state as u8,
        node.spec.availability as u8,
        node.role as u8,
        node.spec.desired_role as u8,
        u8::from(description.is_some()),
        u8::from(resources.is_some()),
        u8::from(platform.is_some()),
        u8::from(engine.is_some()),
    ];
    encoder.numbers([
        u64::from_le_bytes(flags),
        resources.map_or(0, |resources| resources.cpu_nano.cast_unsigned()),
        resources.map_or(0, |resources| resources.memory_bytes.cast_unsigned()),
        resources.map_or(0, |resources| resources.generic.len() as u64),
        engine.map_or(0, |engine| engine.plugins.len() as u64),
        description.map_or(0, |description| description.csi_info.len() as u64),
    ]);

    encoder.text(&node.status.message);
    encoder.text(&node.status.addr);
    encoder.text(node.hostname());
    encode_labels(encoder, &node.spec.annotations.labels);

    // The optional parts add nothing if they are absent or have their defaults.
    if let Some(platform) = platform {
        encoder.text(&platform.os);
        encoder.text(&platform.architecture);
    }
    if let Some(engine) = engine {
        encode_engine(encoder, engine);
    }
    for resource in resources.iter().flat_map(|resources| &resources.generic) {
        encoder.json(resource);
    }
    encode_attachments(encoder, &node.attachments);
    if node.certificate != Certificate::default() {
        encode_certificate(encoder, node.certificate);
    }
    if let Some(description) = description
        && !description.csi_info.is_empty()
    {
        encoder.json(&description.csi_info);
    }
}

fn encode_engine(encoder: &mut Encoder<'_>, engine: &Engine) {
    encoder.text(&engine.engine_version);
    encode_labels(encoder, &engine.labels);
    for plugin in &engine.plugins {
        encoder.text(&plugin.kind);
        encoder.text(&plugin.name);
    }
}

fn encode_certificate(encoder: &mut Encoder<'_>, certificate: Certificate) {
    let Certificate {
        issuer,
        trusts,
        is_rotating,
    } = certificate;
    encoder.u32(issuer);
    encoder.u32(trusts);
    encoder.u8(u8::from(is_rotating));
}

fn encode_labels(encoder: &mut Encoder<'_>, labels: &Labels) {
    encoder.u32(u32::try_from(labels.len()).unwrap_or(u32::MAX));
    for (key, value) in labels {
        encoder.text(key);
        encoder.text(value);
    }
}

fn encode_service(encoder: &mut Encoder<'_>, service: &Service) {
    encoder.u64(service.spec_version.index);
    encoder.json(&service.spec);
    encoder.json(&service.update_status);
    encoder.json(&service.endpoint);
    if let Some(status) = service.job_status {
        encoder.numbers([status.iteration.0, status.last_execution.0]);
    }
}

/// For objects that rarely change: slower to encode, but complete.
fn encode_as_json<T: Serialize>(encoder: &mut Encoder<'_>, object: &T) {
    encoder.json(object);
}
