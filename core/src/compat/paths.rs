//! The public modules that have aliases. Each exports the module of today, and the names that it had in
//! a release.

#[doc(hidden)]
pub mod agent {
    pub use crate::node::agent::*;
    pub use crate::state::engine::{
        ALL_OTHER_IMAGES, Assignments, Behaviour, BoundPort, Health, Image, LocalVolumes,
        OnSigterm, Output, Report, SERVICE_TIME, STORAGE_PLUGIN_NS, Serving, Timing, check_create,
        check_start,
    };
    pub use crate::state::naming::container_name;
    pub use crate::state::registry::familiar;
}

#[doc(hidden)]
pub mod client {
    pub use crate::shell::{Client, WORKING_DIRECTORY, absolute, directory};
}

/// State shared by all components: clock, event queue, store, network, random streams and trace.
pub mod context {
    #[doc(hidden)]
    pub use crate::base::kernel::{EventQueue, Fingerprint, History, Moment, Room, Timer, World};
    pub use crate::state::context::*;
}

/// Exported by `crate::docker`, which is a folder and a public module.
pub(crate) mod in_docker {
    pub use crate::docker::cli::*;

    #[doc(hidden)]
    pub mod print {
        pub use crate::base::go_template::{TEMPLATE_ERROR, Template, capitalised};
        pub use crate::docker::cli::print::*;
    }
}

/// The simulation kernel: event queue, history and trace for any model.
pub mod kernel {
    pub use crate::base::kernel::*;
    #[doc(hidden)]
    pub use crate::state::context::{
        Amendment, Choices, Components, Context, Event, Failure, Followed, Place, RaftStep,
        RecentChanges, Settings, TaskChoice, Ties, What,
    };
    #[doc(hidden)]
    pub use crate::state::raft::Elections;
}

#[doc(hidden)]
#[cfg(feature = "schema")]
pub mod page {
    pub use crate::tools::playground_schema::*;
}

/// Renderings of a run: functions of its state and its trace, without logic of their own.
pub mod report {
    pub use crate::run::report::*;

    #[doc(hidden)]
    pub mod onlooker {
        pub use crate::run::report::incremental::{IncrementalView as Onlooker, News};
    }
}

#[doc(hidden)]
pub mod stack {
    pub use crate::docker::compose::*;
}

#[doc(hidden)]
pub mod tally {
    pub use crate::state::request_stats::*;
}

#[doc(hidden)]
pub mod terminal {
    pub use crate::docker::call::{Call, Engine, files_of, run_at_engine};
    pub use crate::docker::container_fs::{container_files, set_container_files};
    pub use crate::docker::daemon::*;
    pub use crate::docker::http::{Answer, Request, Response, Target, headers};
    pub use crate::docker::server::{Membership, look};
    pub use crate::docker::wait_step::WaitStep;
    pub use crate::run::simulation::{bring_files, missing_files};
}
