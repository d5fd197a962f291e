//! Modules of a release that are gone, or have another name.

#[doc(hidden)]
pub mod client {
    pub use crate::shell::{HostShells as Client, WORKING_DIRECTORY, absolute, directory};
}

#[doc(hidden)]
#[cfg(feature = "schema")]
pub mod page {
    pub use crate::tools::playground_schema::*;
}

#[doc(hidden)]
pub mod stack {
    pub use crate::docker::compose::*;
}

#[doc(hidden)]
pub mod tally {
    pub use crate::state::request_stats::*;
    pub use crate::state::request_stats::{LoggedRequest as Ended, RequestResult as Outcome};
}

#[doc(hidden)]
pub mod terminal {
    pub use crate::compat::functions::reads_input;
    pub use crate::compat::plain_errors::set_container_files;
    pub use crate::docker::call::{
        EngineHandle as Engine, ParsedCall as Call, files_of, run_at_engine,
    };
    pub use crate::docker::container_fs::container_files;
    pub use crate::docker::daemon::Continuation as Next;
    pub use crate::docker::daemon::*;
    pub use crate::docker::http::{
        Request, RequestTarget as Target, Response, TimedResponse as Answer, headers,
    };
    pub use crate::docker::server::{MembershipRequest as Membership, look};
    pub use crate::docker::wait_step::WaitStep;
    pub use crate::run::simulation::{bring_files, missing_files};
    #[deprecated(note = "use `shell::syntax::ListOperator`")]
    pub type Joint = crate::shell::syntax::ListOperator;
    #[deprecated(note = "use `docker::daemon::NO_NODE`")]
    pub const NOBODY: crate::base::ids::NodeId = NO_NODE;
}
