//! The way that a request has taken. It is kept only to be shown: no decision depends on it.

use super::table::TableEntry;
use super::{Asker, Owner, Side};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;

/// How far an attempt to connect has come.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hops {
    /// The node that has balanced the connection, and for which kind of address.
    pub(crate) balancer: Option<(NodeId, Side)>,
    /// The table of that node, newest first, and whether each backend takes new connections.
    pub(crate) backends: Vec<TableEntry>,
    /// The container that the connection was sent to.
    pub(crate) task: Option<TaskId>,
}

/// How a request has ended, as its client sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TrailEnd {
    /// With a response of this HTTP status.
    Answered(u16),
    /// The name did not resolve.
    Nameless,
    /// The connection was refused.
    Refused,
    /// There was no connection, and no refusal.
    Silent,
    /// There was a connection, but no response.
    Unanswered,
}

/// A request of a program.
#[derive(Clone, Debug)]
pub(crate) struct RequestTrail {
    pub(crate) asker: Asker,
    /// Host and port, as they were typed.
    pub(crate) target: String,
    /// The owner of the address, if the name resolved.
    pub(crate) owner: Option<Owner>,
    pub(crate) hops: Hops,
    pub(crate) began_at: SimTime,
    /// None while the client waits.
    pub(crate) end: Option<(SimTime, TrailEnd)>,
}
