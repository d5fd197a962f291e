//! What a run has assumed or could not simulate, noted where it happens and reported with the
//! verdict.

use std::sync::Arc;

use crate::base::collections::FlatMap;
use crate::base::time::SimTime;

/// Further details of one kind and subject become `...`: a loop can make up any number of them.
const DETAILS_MAX: usize = 3;
/// Routes keep more details, because one proxy has the gaps of all services behind it.
const ROUTE_DETAILS_MAX: usize = 200;

/// What was noted about one kind of gap and one subject.
pub(crate) struct NotedGap<'g> {
    pub(crate) kind: GapKind,
    pub(crate) subject: &'g str,
    pub(crate) first_at: SimTime,
    pub(crate) details: &'g [String],
}

/// Where the simulation has to do without knowledge.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum GapKind {
    /// A command needs something that is not simulated, and has failed for that reason.
    NotSimulated,
    /// An engine starts with files that are not simulated.
    Engine,
    /// A limit has ended a command.
    Limit,
    /// A program of the image is taken for a server that keeps running.
    Server,
    /// A health check is taken to pass once the image is warm.
    HealthCheck,
    /// The image is taken to lack a file or a variable.
    Absent,
    /// A process is taken to listen on a port, or not to.
    Port,
    /// A server is taken to answer with an empty page.
    Answer,
    /// A host on the internet is taken to answer pings.
    Internet,
    /// An image is taken to have a program that its official build lacks.
    Program,
    /// A template that is not understood is taken to be valid, and stays as it is.
    Template,
    /// A part of the configuration of a proxy is not understood, or has to be guessed.
    Route,
    /// A deployment has succeeded only because the client took one service before another.
    DeployOrder,
    /// A command in a pipeline after `@NODE` needs a manager, and has run at the node of its step.
    StepNode,
}

/// The gaps of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Gaps(Arc<FlatMap<(GapKind, String), GapDetails>>);

/// When a gap was first met, and what is missing.
#[derive(Clone, Debug)]
struct GapDetails {
    first_at: SimTime,
    details: Vec<String>,
}

impl Gaps {
    /// Notes a gap of a service, a container or a machine.
    pub(crate) fn note(&mut self, now: SimTime, kind: GapKind, subject: &str, detail: &str) {
        let limit = if kind == GapKind::Route {
            ROUTE_DETAILS_MAX
        } else {
            DETAILS_MAX
        };

        let key = (kind, subject.to_owned());
        if let Some(gap) = self.0.get(&key) {
            let is_full = gap.details.len() > limit;
            if is_full || gap.details.iter().any(|noted| noted == detail) {
                return;
            }
        }

        let gap = Arc::make_mut(&mut self.0).entry(key).or_insert(GapDetails {
            first_at: now,
            details: Vec::new(),
        });
        let has_room = gap.details.len() < limit;
        let text = if has_room { detail } else { "..." };
        gap.details.push(text.to_owned());
    }

    /// Each kind and subject, in this order, with the time of the first note and the details.
    pub(crate) fn iter(&self) -> impl Iterator<Item = NotedGap<'_>> {
        self.0.iter().map(|((kind, subject), gap)| NotedGap {
            kind: *kind,
            subject,
            first_at: gap.first_at,
            details: &gap.details,
        })
    }
}
