//! The names that items had in a release. `in_run_report` has those of `run::report`, which ends by
//! exporting them.
//!
//! A renamed type of 0.1.0 is a re-export, because a type alias cannot stand in for it in
//! `use Enum::*`. Rust cannot deprecate a re-export; the other aliases warn.

// `base`

pub(crate) mod in_base_collections {
    pub use crate::base::collections::StableSort as Order;
}

pub(crate) mod in_base_diagnostic {
    #[doc(hidden)]
    pub use crate::base::diagnostic::SourceText as Source;
}

pub(crate) mod in_base_kernel {
    #[doc(hidden)]
    pub use crate::base::kernel::ReservedPositions as Room;
    #[doc(hidden)]
    pub use crate::state::context::{
        Amendment, Choices, Components, Context, Event, RaftStep, RecentChanges,
        RecordKind as What, RecordedSlot as Place, Replay as Followed, Settings,
        StartFailure as Failure, TaskChoice, Ties,
    };
    #[doc(hidden)]
    pub use crate::state::raft::Elections;
    #[deprecated(note = "use `context::Context`")]
    pub type Kernel = Context;
    #[deprecated(note = "use `context::Streams`")]
    pub type Streams = crate::state::context::Streams;
}

pub(crate) mod in_base_yaml {
    pub use crate::base::yaml::YamlDocument as Document;
}

// `shell`

pub(crate) mod in_shell {
    pub use crate::shell::ProcessStep as Step;
}

pub(crate) mod in_shell_syntax {
    pub use crate::shell::syntax::{Expansion as Operation, ListOperator as Joint};
}

// `state`

pub(crate) mod in_state_api {
    #[deprecated(note = "use `api::Driver`")]
    pub type LogDriver = crate::state::api::Driver;
}

pub(crate) mod in_state_context {
    #[doc(hidden)]
    pub use crate::base::kernel::{Fingerprint, History, Moment, ReservedPositions as Room, World};
    #[doc(hidden)]
    pub use crate::state::context::{
        RecordKind as What, RecordedSlot as Place, Replay as Followed, StartFailure as Failure,
    };
}

pub(crate) mod in_state_engine {
    pub use crate::state::engine::{
        EngineTiming as Timing, OutputLine as Output, StatusReport as Report,
    };
}

pub(crate) mod in_state_message {
    #[doc(hidden)]
    pub use crate::state::message::CatalogueEntry as Entry;
}

pub(crate) mod in_state_model {
    #[doc(hidden)]
    pub use crate::state::model::DriverConfig as Driver;
}

pub(crate) mod in_state_network {
    pub use crate::state::network::HostNetwork as Network;
}

pub(crate) mod in_state_raft {
    pub use crate::state::raft::{
        ProcessState as Process, RaftMessage as Message, RaftNews as News,
    };
}

pub(crate) mod in_state_store {
    #[doc(hidden)]
    pub use crate::state::store::{CompletedTasks as Done, WriteBatch as Batch};
}

// `manager`

pub(crate) mod in_manager_control {
    pub use crate::manager::control::GrpcCode as Code;
}

pub(crate) mod in_manager_scheduler_explain_remedy {
    #[doc(hidden)]
    pub use crate::compat::functions::cpus;
    #[deprecated(note = "use `scheduler::filters::AnyChange`")]
    pub type Change = crate::manager::scheduler::filters::AnyChange;
}

pub(crate) mod in_manager_scheduler_explain_text {
    #[doc(hidden)]
    pub use crate::compat::functions::describe;
}

pub(crate) mod in_manager_scheduler_explain {
    #[doc(hidden)]
    pub use crate::manager::scheduler::explain::PlacementVerdict as Verdict;
}

pub(crate) mod in_manager_scheduler_filters {
    #[doc(hidden)]
    pub use crate::manager::scheduler::filters::{
        FilterChange as Change, FilterContext as Context, Mismatch as Finding,
        Mismatches as Findings,
    };
}

pub(crate) mod in_manager_scheduler_placement {
    #[doc(hidden)]
    pub use crate::manager::scheduler::placement::PlacedTask as Placed;
}

pub(crate) mod in_manager_scheduler_view {
    #[doc(hidden)]
    pub use crate::manager::scheduler::view::SchedulerView as View;
}

// `node`

pub(crate) mod in_node_agent {
    pub use crate::node::agent::{ContainerArgv as CommandLine, ContainerEvent as Happening};
    pub use crate::state::engine::{
        ALL_OTHER_IMAGES, Assignments, Behaviour, EngineTiming as Timing, Health, Image,
        LocalVolumes, OnSigterm, OutputLine as Output, SERVICE_TIME, STORAGE_PLUGIN_NS, Serving,
        StatusReport as Report, check_create, check_start,
    };
    pub use crate::state::naming::container_name;
}

pub(crate) mod in_node_mesh {
    pub use crate::compat::functions::{echo, find, knock, resolve};
    pub use crate::node::mesh::{BackendTable as Table, ConnectResult as Answer};
}

pub(crate) mod in_node_traffic {
    pub use crate::node::traffic::TrafficTarget as Target;
}

// `docker`

pub(crate) mod in_docker {
    pub use crate::compat::functions::parse_line;
    pub use crate::docker::cli::*;
    pub use crate::docker::cli::{CommandOutput as Outcome, DockerCommand as Command};

    #[doc(hidden)]
    pub mod flags {
        pub use crate::docker::cli::flags::*;
        pub use crate::docker::cli::flags::{FlagKind as Kind, ItemKind as Item};
    }

    #[doc(hidden)]
    pub mod help {
        pub use crate::compat::functions::{help, usage_line};
    }

    #[doc(hidden)]
    pub mod print {
        pub use crate::base::go_template::{TEMPLATE_ERROR, Template, capitalised};
        pub use crate::docker::cli::print::*;
        pub use crate::docker::cli::print::{
            EngineEvent as Event, ProgressMessage as Message, TextTable as Table,
        };
        #[deprecated(note = "use `api::TlsInfo`")]
        pub type TlsInfo = crate::state::api::TlsInfo;
    }

    #[doc(hidden)]
    pub mod tree {
        pub use crate::docker::cli::tree::Arity as Args;
        pub use crate::docker::cli::tree::*;
    }

    #[doc(hidden)]
    pub mod values {
        pub use crate::docker::cli::values::*;
        pub use crate::docker::cli::values::{FlagValue as Value, ListFilter as Filter};
    }

    #[doc(hidden)]
    pub mod words {
        pub use crate::compat::functions::{quoted, split};
        #[deprecated(note = "use `shell::SyntaxError`")]
        pub type WordsError = crate::shell::SyntaxError;
        #[deprecated(note = "use `shell::syntax::Word`")]
        pub type Word = crate::shell::syntax::Word;
    }
}

// `run`

pub(crate) mod in_run_console {
    pub use crate::compat::functions::reads_input;
    pub use crate::run::console::{CallerRequest as Request, ExecOutput as Printed};
}

pub(crate) mod in_run_availability_running {
    #[doc(hidden)]
    pub use crate::run::availability::running::AvailabilityWatch as Watch;
}

pub(crate) mod in_run_report_document {
    #[doc(hidden)]
    pub use crate::run::report::document::{
        ChartRow as Line, DocumentPart as Part, FileLocation as Place, ListItem as Item,
        Rating as Verdict, TestCase as Case,
    };
}

pub(crate) mod in_run_report_outcome {
    #[doc(hidden)]
    pub use crate::run::report::outcome::UnplacedTasks as Unplaced;
}

pub(crate) mod in_run_report_problems {
    #[doc(hidden)]
    pub use crate::run::report::problems::ProblemSeverity as Severity;
}

pub(crate) mod in_run_view_reasons {
    #[doc(hidden)]
    pub use crate::run::view::reasons::PlacementReasons as Why;
}

pub(crate) mod in_run_report_rooms {
    #[doc(hidden)]
    pub use crate::run::report::rooms::NodeCapacity as Room;
}

pub(crate) mod in_run_report_timeline {
    #[doc(hidden)]
    pub use crate::run::report::timeline::{
        EntryKind as Kind, TimelineBuilder as Teller, TimelineEntry as Line,
    };
}

pub(crate) mod in_run_report_traffic {
    #[doc(hidden)]
    pub use crate::run::report::traffic::{
        RequestFailure as Failure, RequestView as Request, TrafficWatch as Watch,
    };
}

pub(crate) mod in_run_view_swarm {
    #[doc(hidden)]
    pub use crate::run::view::PredecessorView as Predecessor;
}

pub(crate) mod in_run_report_what_if {
    pub use crate::compat::entry_points::cases;
    pub use crate::compat::what_if::try_changes;
    #[doc(hidden)]
    pub use crate::run::report::what_if::WhatIfCase as Case;
}

pub(crate) mod in_run_report {
    pub use crate::run::availability::{running as availability, uptime};
    pub use crate::run::cause::life;
    pub use crate::run::view::{incremental, mechanism, notices, picture, reasons, requests};
    pub use crate::run::{mask, view};

    #[doc(hidden)]
    pub mod cause {
        pub use crate::run::cause::{BlamedStep, CauseChain, CausePart, CauseTrigger, EffectKind};
        pub use crate::run::report::finding::causes::of;
        pub use crate::run::view::narration::{TurningPoint, turning_points};
    }

    #[doc(hidden)]
    pub mod onlooker {
        pub use crate::run::view::incremental::{IncrementalView as Onlooker, News};
    }
}

pub(crate) mod in_run_scenario {
    #[doc(hidden)]
    pub use crate::run::scenario::Located as Placed;
}

pub(crate) mod in_run_simulation {
    #[deprecated(note = "use `Budget::steps`")]
    pub const EVENT_COUNT_MAX: u64 = crate::base::budget::Budget::RUN.steps();
}

// `tools`

pub(crate) mod in_tools_course_author {
    pub use crate::compat::entry_points::{write, write_with};
}

pub(crate) mod in_tools_course_marks {
    pub use crate::compat::entry_points::{mark, mark_within};
}

pub(crate) mod in_tools_course {
    pub use crate::compat::entry_points::{begin, begin_within, prediction, prove, right_answers};
    #[doc(hidden)]
    pub use crate::tools::course::LessonVerdict as Verdict;
}

pub(crate) mod in_tools_batch {
    pub use crate::compat::entry_points::parse;
    #[doc(hidden)]
    pub use crate::tools::batch::BatchInput as Input;
}

pub(crate) mod in_tools_explore_check {
    pub use crate::compat::entry_points::check;
    #[doc(hidden)]
    pub use crate::tools::explore::check::{CheckPlayer as Player, Violations as Verdict};
}

pub(crate) mod in_tools_explore_check_batch {
    pub use crate::compat::check_batch::CheckBatch;
}

pub(crate) mod in_tools_compare {
    pub use crate::compat::entry_points::compare;
    #[doc(hidden)]
    pub use crate::tools::compare::{PlacementDifference as Placement, ScenarioChange as Change};
}

pub(crate) mod in_tools_explore_fault {
    #[doc(hidden)]
    pub use crate::tools::explore::fault::TimedFault as Fault;
}

pub(crate) mod in_tools_explore_findings {
    #[doc(hidden)]
    pub use crate::tools::explore::findings::FindingRow as Row;
}

pub(crate) mod in_tools_sweep {
    #[doc(hidden)]
    pub use crate::tools::sweep::{SweepPlayer as Player, SweepRecord as Record};
}

pub(crate) mod in_tools_explore {
    #[doc(hidden)]
    pub mod promise {
        #[deprecated(note = "use `explore::requirement::Cost`")]
        pub type Cost = crate::tools::explore::requirement::Cost;
        #[deprecated(note = "use `explore::requirement::Requirement`")]
        pub type Promise = crate::tools::explore::requirement::Requirement;
    }

    #[doc(hidden)]
    pub mod sheet {
        #[deprecated(note = "use `explore::summary::PromiseView`")]
        pub type PromiseView = crate::tools::explore::summary::PromiseView;
        #[deprecated(note = "use `explore::summary::Sheet`")]
        pub type Sheet = crate::tools::explore::summary::Sheet;
    }
}

pub(crate) mod in_tools_import {
    pub use crate::compat::entry_points::holds_secrets;
    #[doc(hidden)]
    pub use crate::tools::import::{ImportSummary as Summary, InspectOutput as Input};
}

pub(crate) mod in_tools_maintenance {
    #[doc(hidden)]
    pub use crate::tools::maintenance::{MaintenanceOptions as Question, NodeMaintenance as Turn};
}

pub(crate) mod in_tools_plan {
    pub use crate::compat::entry_points::{plan, plan_with, rehearsal, rehearsal_with};
    #[doc(hidden)]
    pub use crate::tools::plan::{
        ChangeKind as Action, Deployment as Question, DeploymentPlan as Plan,
        ObjectChange as Change, PlanEvent as Moment, Shortfall as Short,
    };
}

pub(crate) mod in_tools_sizing {
    #[doc(hidden)]
    pub use crate::tools::sizing::ResizableCluster as Cluster;
}

#[cfg(feature = "proptest")]
pub(crate) mod in_tools_strategies {
    #[doc(hidden)]
    pub use crate::tools::strategies::{PlanStep as Step, TaskGroup as Group};
}

pub(crate) mod in_docker_compose {
    pub use crate::compat::plain_errors::{StackError, StackService, check_images, load, service};
}
