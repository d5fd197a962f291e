//! Errors of the control API and of engines.
//!
//! Upstream: SwarmKit's gRPC statuses; moby `errdefs`, `daemon/server/httpstatus/status.go`. An
//! error keeps its code from the check that fails to the HTTP status.

use std::fmt;

use crate::base::classified::Classified;

/// The code of a gRPC status, as far as the control API and engines use it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GrpcCode {
    Unknown,
    InvalidArgument,
    DeadlineExceeded,
    NotFound,
    AlreadyExists,
    PermissionDenied,
    FailedPrecondition,
    Unimplemented,
    Unavailable,
    Unauthenticated,
}

impl GrpcCode {
    /// The name that gRPC prints.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Unknown => "Unknown",
            Self::InvalidArgument => "InvalidArgument",
            Self::DeadlineExceeded => "DeadlineExceeded",
            Self::NotFound => "NotFound",
            Self::AlreadyExists => "AlreadyExists",
            Self::PermissionDenied => "PermissionDenied",
            Self::FailedPrecondition => "FailedPrecondition",
            Self::Unimplemented => "Unimplemented",
            Self::Unavailable => "Unavailable",
            Self::Unauthenticated => "Unauthenticated",
        }
    }

    /// The HTTP status with which an engine answers.
    pub(crate) const fn http_status(self) -> u16 {
        match self {
            Self::InvalidArgument | Self::FailedPrecondition => 400,
            Self::Unauthenticated => 401,
            Self::PermissionDenied => 403,
            Self::NotFound => 404,
            Self::AlreadyExists => 409,
            Self::Unknown | Self::DeadlineExceeded => 500,
            Self::Unimplemented => 501,
            Self::Unavailable => 503,
        }
    }
}

/// An error of the control API.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ControlError {
    /// The gRPC code.
    pub code: GrpcCode,
    /// The message.
    pub message: String,
}

impl ControlError {
    pub(super) fn new(code: GrpcCode, message: impl Into<String>) -> Self {
        Self {
            code,
            message: message.into(),
        }
    }

    pub(super) fn invalid(message: impl Into<String>) -> Self {
        Self::new(GrpcCode::InvalidArgument, message)
    }

    /// A request is over a limit of the simulator.
    pub(super) fn over_limit(message: impl Into<String>) -> Classified<Self> {
        Classified::unsupported(Self::new(GrpcCode::Unimplemented, message))
    }

    /// No manager leads the swarm.
    pub fn no_leader() -> Self {
        Self::new(
            GrpcCode::Unknown,
            "The swarm does not have a leader. It's possible that too few managers are online. \
             Make sure more than half of the managers are online.",
        )
    }

    /// Another manager became the leader before a majority accepted the write.
    pub(crate) fn lost_leader() -> Self {
        let message = "raft: failed to process the request: node lost leader status";
        Self::new(GrpcCode::Unknown, message)
    }

    /// The managers did not answer in time.
    pub fn timeout() -> Self {
        Self::new(GrpcCode::DeadlineExceeded, "context deadline exceeded")
    }
}

impl fmt::Display for ControlError {
    /// The error as an engine prints it.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "rpc error: code = {} desc = {}",
            self.code.as_str(),
            self.message
        )
    }
}

impl std::error::Error for ControlError {}

/// An error with which an engine, or the docker client, refuses a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// The refusal's kind, which decides the HTTP status.
    pub code: GrpcCode,
    /// The message of the engine.
    pub message: String,
    /// Whether the docker client reports it itself, without `Error response from daemon`.
    pub(crate) is_by_client: bool,
    /// Whether only the simulator refuses. The code does not tell: real engines answer
    /// `Unimplemented`, too.
    pub(crate) is_unsupported: bool,
    /// Whether the request names a node or a service that does not exist.
    pub(crate) names_nothing: bool,
}

impl Refusal {
    /// An error of the engine.
    pub fn new(code: GrpcCode, message: impl Into<String>) -> Self {
        Self {
            code,
            message: message.into(),
            is_by_client: false,
            is_unsupported: false,
            names_nothing: false,
        }
    }

    /// An invalid request.
    pub fn invalid(message: impl Into<String>) -> Self {
        Self::new(GrpcCode::InvalidArgument, message)
    }

    /// Something does not exist.
    pub fn not_found(message: impl Into<String>) -> Self {
        Self::new(GrpcCode::NotFound, message)
    }

    /// An error that the docker client finds before it sends the request.
    pub(crate) fn by_client(message: impl Into<String>) -> Self {
        Self {
            is_by_client: true,
            ..Self::invalid(message)
        }
    }

    /// A request that the simulator does not support.
    pub fn not_simulated(message: impl Into<String>) -> Self {
        Self {
            code: GrpcCode::Unimplemented,
            is_unsupported: true,
            ..Self::by_client(message)
        }
    }

    /// Returns the message, marked as unsupported if only the simulator refuses.
    pub(crate) fn classified(self) -> Classified {
        Classified {
            error: self.message,
            is_unsupported: self.is_unsupported,
            names_nothing: self.names_nothing,
        }
    }

    /// Whether the named object does not exist.
    pub(crate) fn is_not_found(&self) -> bool {
        self.code == GrpcCode::NotFound
    }
}

impl AsRef<str> for Refusal {
    fn as_ref(&self) -> &str {
        &self.message
    }
}

impl From<ControlError> for Refusal {
    fn from(error: ControlError) -> Self {
        Self::new(error.code, error.to_string())
    }
}

impl From<Classified<ControlError>> for Refusal {
    fn from(why: Classified<ControlError>) -> Self {
        Self {
            is_unsupported: why.is_unsupported,
            ..why.error.into()
        }
    }
}
