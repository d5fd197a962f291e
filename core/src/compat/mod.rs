//! All aliases: the names that released versions had for items that have moved or were renamed.
//!
//! The core itself uses none of them. `cargo xtask test --only api` checks that none is missing.
//!
//! A renamed type of 0.1.0 is a re-export, because a type alias cannot stand in for it in `use Enum::*`.
//! Rust cannot deprecate a re-export; the other aliases warn.
//!
//! Each public module here exports the module of today, and the names that it had in a release.

#![expect(deprecated, reason = "deprecated functions are exported here")]
#![expect(missing_docs, reason = "each note names the documented item")]

mod encoding;
mod entry_points;

#[doc(hidden)]
pub mod agent {
    pub use crate::node::agent::container_events::RemovedContainers;
    pub use crate::node::agent::*;
    pub use crate::node::agent::{ContainerArgv as CommandLine, ContainerEvent as Happening};
    pub use crate::state::engine::{
        ALL_OTHER_IMAGES, Assignments, Behaviour, BoundPort, EngineTiming as Timing, Health, Image,
        LocalVolumes, OnSigterm, OutputLine as Output, SERVICE_TIME, STORAGE_PLUGIN_NS, Serving,
        StatusReport as Report, check_create, check_start,
    };
    pub use crate::state::naming::container_name;
    pub use crate::state::registry::familiar;
}

#[doc(hidden)]
pub mod api {
    pub use crate::state::api::*;
    #[deprecated(note = "use `api::Driver`")]
    pub type LogDriver = Driver;
}

#[doc(hidden)]
pub mod client {
    pub use crate::shell::{HostShells as Client, WORKING_DIRECTORY, absolute, directory};
}

#[doc(hidden)]
pub mod collections {
    pub use crate::base::collections::StableSort as Order;
    pub use crate::base::collections::*;
}

#[doc(hidden)]
pub mod console {
    pub use crate::run::console::*;
    pub use crate::run::console::{CallerRequest as Request, ExecOutput as Printed};
}

/// State shared by all components: clock, event queue, store, network, random streams and trace.
pub mod context {
    #[doc(hidden)]
    pub use crate::base::kernel::{
        EventQueue, Fingerprint, History, Moment, ReservedPositions as Room, Timer, World,
    };
    pub use crate::state::context::*;
    #[doc(hidden)]
    pub use crate::state::context::{
        RecordKind as What, RecordedSlot as Place, Replay as Followed, StartFailure as Failure,
    };
}

#[doc(hidden)]
pub mod control {
    pub use crate::manager::control::GrpcCode as Code;
    pub use crate::manager::control::*;
}

/// Lessons that the simulator checks itself.
pub mod course {
    pub use super::entry_points::{begin, begin_within, prediction, prove, right_answers};
    #[doc(hidden)]
    pub use crate::tools::course::LessonVerdict as Verdict;
    pub use crate::tools::course::*;

    /// Makes a lesson from a session.
    pub mod author {
        pub use crate::compat::entry_points::{write, write_with};
        pub use crate::tools::course::author::*;
    }

    /// Marks the sessions that learners hand in.
    pub mod marks {
        pub use crate::compat::entry_points::{mark, mark_within};
        pub use crate::tools::course::marks::*;
    }
}

/// Diagnostics: errors and warnings about a text, as plain data.
pub mod diagnostic {
    #[doc(hidden)]
    pub use crate::base::diagnostic::SourceText as Source;
    pub use crate::base::diagnostic::*;
}

/// Exported by `crate::docker`, which is a folder and a public module.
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

#[doc(hidden)]
pub mod engine {
    pub use crate::state::engine::*;
    pub use crate::state::engine::{
        EngineTiming as Timing, OutputLine as Output, StatusReport as Report,
    };
}

/// Many runs of one scenario: under failures, with other parameters, or compared with another one.
pub mod explore {
    pub use crate::tools::explore::*;

    /// Batches: the numbered runs of a sweep or a check, to be run in parts and on several machines.
    pub mod batch {
        pub use crate::compat::entry_points::parse;
        #[doc(hidden)]
        pub use crate::tools::explore::batch::BatchInput as Input;
        pub use crate::tools::explore::batch::*;
    }

    /// Fault injection: tries each fault on each node and task at every moment that matters, then several
    /// at once, and finds out which requirements they violate.
    pub mod check {
        pub use crate::compat::entry_points::check;
        pub use crate::tools::explore::check::*;
        #[doc(hidden)]
        pub use crate::tools::explore::check::{CheckPlayer as Player, Violations as Verdict};
    }

    /// Two runs side by side: where they diverge, why, and how the results differ.
    pub mod compare {
        pub use crate::compat::entry_points::compare;
        pub use crate::tools::explore::compare::*;
        #[doc(hidden)]
        pub use crate::tools::explore::compare::{
            PlacementDifference as Placement, ScenarioChange as Change,
        };
    }

    /// The faults that `check` injects: each begins, lasts for a while, and is reverted.
    pub mod fault {
        #[doc(hidden)]
        pub use crate::tools::explore::fault::TimedFault as Fault;
        pub use crate::tools::explore::fault::*;
    }

    /// The result of `check`: for each requirement the failures that violate it, the worst first.
    pub mod findings {
        #[doc(hidden)]
        pub use crate::tools::explore::findings::FindingRow as Row;
        pub use crate::tools::explore::findings::*;
    }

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

    /// One scenario with many parameter values: how the result depends on them.
    pub mod sweep {
        pub use crate::tools::explore::sweep::*;
        #[doc(hidden)]
        pub use crate::tools::explore::sweep::{SweepPlayer as Player, SweepRecord as Record};
    }
}

/// Imports a real cluster: converts the output of `docker node inspect` and similar commands to a scenario,
/// so that a change can be rehearsed.
pub mod import {
    pub use crate::compat::entry_points::holds_secrets;
    pub use crate::tools::import::*;
    #[doc(hidden)]
    pub use crate::tools::import::{ImportSummary as Summary, InspectOutput as Input};
}

/// The simulation kernel: event queue, history and trace for any model.
pub mod kernel {
    #[doc(hidden)]
    pub use crate::base::kernel::ReservedPositions as Room;
    pub use crate::base::kernel::*;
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

/// Rehearses maintenance: drains, reboots and reactivates every node, one after the other.
pub mod maintenance {
    pub use crate::tools::maintenance::*;
    #[doc(hidden)]
    pub use crate::tools::maintenance::{MaintenanceOptions as Question, NodeMaintenance as Turn};
}

#[doc(hidden)]
pub mod mesh {
    pub use crate::compat::functions::{echo, find, knock, resolve};
    pub use crate::node::mesh::*;
    pub use crate::node::mesh::{BackendTable as Table, ConnectResult as Answer};
}

/// Explanations, notices, risks and remedies as values: a stable code, typed arguments, and the
/// English text.
pub mod message {
    #[doc(hidden)]
    pub use crate::state::message::CatalogueEntry as Entry;
    pub use crate::state::message::*;
}

/// The objects of a swarm and their specs, with SwarmKit's names.
pub mod model {
    #[doc(hidden)]
    pub use crate::state::model::DriverConfig as Driver;
    pub use crate::state::model::*;
}

#[doc(hidden)]
pub mod network {
    pub use crate::state::network::HostNetwork as Network;
    pub use crate::state::network::*;
}

#[doc(hidden)]
#[cfg(feature = "schema")]
pub mod page {
    pub use crate::tools::playground_schema::*;
}

/// The dry run: what would `docker stack deploy` do to this cluster?
pub mod plan {
    pub use crate::compat::entry_points::{plan, plan_with, rehearsal, rehearsal_with};
    pub use crate::tools::plan::*;
    #[doc(hidden)]
    pub use crate::tools::plan::{
        ChangeKind as Action, Deployment as Question, DeploymentPlan as Plan,
        ObjectChange as Change, PlanEvent as Moment, Shortfall as Short,
    };
}

#[doc(hidden)]
pub mod raft {
    pub use crate::state::raft::*;
    pub use crate::state::raft::{
        ProcessState as Process, RaftMessage as Message, RaftNews as News,
    };
}

/// Reports on a run: what its state and its trace show, and what went wrong.
pub mod report {
    pub use crate::run::report::*;

    /// The availability of services: how many of their tasks run, over time.
    pub mod availability {
        #[doc(hidden)]
        pub use crate::run::report::availability::AvailabilityWatch as Watch;
        pub use crate::run::report::availability::*;
    }

    /// Reports to pass on: a result as headings, tables, charts and commands, independent of the format.
    pub mod document {
        pub use crate::run::report::document::*;
        #[doc(hidden)]
        pub use crate::run::report::document::{
            ChartRow as Line, DocumentPart as Part, FileLocation as Place, ListItem as Item,
            Rating as Verdict, TestCase as Case,
        };
    }

    #[doc(hidden)]
    pub mod onlooker {
        pub use crate::run::report::incremental::{IncrementalView as Onlooker, News};
    }

    /// The result of a run, used by every command, the playground and the Rust API.
    pub mod outcome {
        #[doc(hidden)]
        pub use crate::run::report::outcome::UnplacedTasks as Unplaced;
        pub use crate::run::report::outcome::*;
    }

    /// The problems of a run: the single source of reports, JSON and exit codes.
    pub mod problems {
        #[doc(hidden)]
        pub use crate::run::report::problems::ProblemSeverity as Severity;
        pub use crate::run::report::problems::*;
    }

    /// The scheduler's explanation of a placement, for the playground.
    pub mod reasons {
        #[doc(hidden)]
        pub use crate::run::report::reasons::PlacementReasons as Why;
        pub use crate::run::report::reasons::*;
    }

    /// What services reserve on each node, and what is left.
    pub mod rooms {
        #[doc(hidden)]
        pub use crate::run::report::rooms::NodeCapacity as Room;
        pub use crate::run::report::rooms::*;
    }

    /// The timeline: one line for each event.
    pub mod timeline {
        pub use crate::run::report::timeline::*;
        #[doc(hidden)]
        pub use crate::run::report::timeline::{
            EntryKind as Kind, TimelineBuilder as Teller, TimelineEntry as Line,
        };
    }

    /// The results of client requests: in total, by task and node, and for each second.
    pub mod traffic {
        pub use crate::run::report::traffic::*;
        #[doc(hidden)]
        pub use crate::run::report::traffic::{
            RequestFailure as Failure, RequestView as Request, TrafficWatch as Watch,
        };
    }

    /// The state of a swarm for the playground: nodes and services as objects, and tasks as rows of
    /// numbers, because there can be many.
    pub mod view {
        #[doc(hidden)]
        pub use crate::run::report::view::PredecessorView as Predecessor;
        pub use crate::run::report::view::*;
    }

    /// How requests would have ended with other service settings.
    pub mod what_if {
        pub use crate::compat::entry_points::cases;
        #[doc(hidden)]
        pub use crate::run::report::what_if::WhatIfCase as Case;
        pub use crate::run::report::what_if::*;
    }
}

/// The scenario file: a cluster, steps, traffic and expectations.
pub mod scenario {
    #[doc(hidden)]
    pub use crate::run::scenario::Located as Placed;
    pub use crate::run::scenario::*;
}

/// The scheduler: assigns pending tasks to nodes, or records why it cannot.
pub mod scheduler {
    pub use crate::manager::scheduler::*;

    /// Explains why a task was placed on its node, or why it cannot be placed.
    pub mod explain {
        #[doc(hidden)]
        pub use crate::manager::scheduler::explain::PlacementVerdict as Verdict;
        pub use crate::manager::scheduler::explain::*;

        /// Finds the smallest changes that would make an unplaceable task fit.
        pub mod remedy {
            #[doc(hidden)]
            pub use crate::compat::functions::cpus;
            pub use crate::manager::scheduler::explain::remedy::*;
            #[deprecated(note = "use `scheduler::filters::AnyChange`")]
            pub type Change = crate::manager::scheduler::filters::AnyChange;
        }

        /// Renders an explanation as text for terminals.
        pub mod text {
            #[doc(hidden)]
            pub use crate::compat::functions::describe;
            pub use crate::manager::scheduler::explain::text::*;
        }
    }

    /// The filter pipeline: decides which nodes can run a task.
    pub mod filters {
        #[doc(hidden)]
        pub use crate::manager::scheduler::filters::constraint::ConstraintFilter;
        #[doc(hidden)]
        pub use crate::manager::scheduler::filters::host_port::HostPortFilter;
        #[doc(hidden)]
        pub use crate::manager::scheduler::filters::max_replicas::MaxReplicasFilter;
        #[doc(hidden)]
        pub use crate::manager::scheduler::filters::platform::PlatformFilter;
        #[doc(hidden)]
        pub use crate::manager::scheduler::filters::plugin::PluginFilter;
        #[doc(hidden)]
        pub use crate::manager::scheduler::filters::ready::ReadyFilter;
        #[doc(hidden)]
        pub use crate::manager::scheduler::filters::resource::ResourceFilter;
        #[doc(hidden)]
        pub use crate::manager::scheduler::filters::volumes::VolumesFilter;
        pub use crate::manager::scheduler::filters::*;
        #[doc(hidden)]
        pub use crate::manager::scheduler::filters::{
            FilterChange as Change, FilterContext as Context, Mismatch as Finding,
            Mismatches as Findings,
        };
    }

    /// Places one group of equal tasks.
    pub mod placement {
        #[doc(hidden)]
        pub use crate::manager::scheduler::placement::PlacedTask as Placed;
        pub use crate::manager::scheduler::placement::*;
    }

    /// The scheduler's own view of the cluster.
    pub mod view {
        #[doc(hidden)]
        pub use crate::manager::scheduler::view::SchedulerView as View;
        pub use crate::manager::scheduler::view::*;
    }
}

/// Exported by `crate::shell`, which is a folder and a public module.
pub(crate) mod in_shell {
    pub use crate::shell::ProcessStep as Step;
}

/// Exported by `crate::shell::syntax`.
pub(crate) mod in_shell_syntax {
    pub use crate::shell::syntax::{Expansion as Operation, ListOperator as Joint};
}

/// Finds the smallest cluster that runs stacks and survives a failure.
pub mod sizing {
    #[doc(hidden)]
    pub use crate::tools::sizing::ResizableCluster as Cluster;
    pub use crate::tools::sizing::*;
}

#[doc(hidden)]
pub mod stack {
    pub use crate::docker::compose::*;
}

/// The replicated store: versioned objects, secondary indices and a change feed.
pub mod store {
    pub use crate::state::store::*;
    #[doc(hidden)]
    pub use crate::state::store::{CompletedTasks as Done, WriteBatch as Batch};
}

/// Random clusters, services, scenes and plans for property tests.
///
#[doc = include_str!("../tools/strategies/guide.md")]
#[cfg(feature = "proptest")]
pub mod strategies {
    pub use crate::tools::strategies::*;
    #[doc(hidden)]
    pub use crate::tools::strategies::{PlanStep as Step, TaskGroup as Group};
}

#[doc(hidden)]
pub mod tally {
    pub use crate::state::request_stats::*;
    pub use crate::state::request_stats::{LoggedRequest as Ended, RequestResult as Outcome};
}

#[doc(hidden)]
pub mod terminal {
    pub use crate::docker::call::{
        EngineHandle as Engine, ParsedCall as Call, files_of, run_at_engine,
    };
    pub use crate::docker::container_fs::{container_files, set_container_files};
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

#[doc(hidden)]
pub mod traffic {
    pub use crate::node::traffic::TrafficTarget as Target;
    pub use crate::node::traffic::*;
}

#[doc(hidden)]
pub mod yaml {
    pub use crate::base::yaml::YamlDocument as Document;
    pub use crate::base::yaml::*;
}

/// Functions of the first release that have moved or have become methods.
mod functions {
    use std::net::Ipv4Addr;

    use crate::base::ids::TaskId;
    use crate::docker::cli::tree::CommandSpec;
    use crate::docker::cli::{self, CommandOutput, DockerCommand};
    use crate::manager::scheduler::filters::{Mismatch, resource};
    use crate::node::mesh::{Asker, ConnectResult, Owner};
    use crate::shell::{self, SyntaxError};
    use crate::swarm::Swarm;

    #[deprecated(note = "use `shell::quoted`")]
    pub fn quoted(word: &str) -> String {
        shell::quoted(word)
    }

    #[deprecated(note = "use `shell::split`")]
    pub fn split(line: &str) -> Result<Vec<String>, SyntaxError> {
        shell::split(line)
    }

    #[deprecated(note = "use `shell::split` and `docker::cli::parse`")]
    pub fn parse_line(line: &str) -> Result<DockerCommand, CommandOutput> {
        cli::parse(&shell::split(line).map_err(|error| CommandOutput::refused(error.to_string()))?)
    }

    #[deprecated(note = "use `CommandSpec::help`")]
    pub fn help(path: &str, spec: &CommandSpec) -> String {
        spec.help(path)
    }

    #[deprecated(note = "use `CommandSpec::usage_line`")]
    pub fn usage_line(path: &str, spec: &CommandSpec) -> String {
        spec.usage_line(path)
    }

    #[deprecated(note = "use `DataPlane::echo`")]
    pub fn echo(swarm: &mut Swarm, asker: Asker, to: Owner) -> Option<u64> {
        swarm.data_plane().echo(asker, to)
    }

    #[deprecated(note = "use `DataPlane::find`")]
    pub fn find(swarm: &mut Swarm, asker: Asker, host: &str) -> Vec<(Ipv4Addr, Owner)> {
        swarm.data_plane().find(asker, host)
    }

    #[deprecated(note = "use `DataPlane::knock`")]
    pub fn knock(
        swarm: &mut Swarm,
        asker: Asker,
        to: Owner,
        port: u32,
        silent: &mut Option<TaskId>,
    ) -> ConnectResult {
        swarm.data_plane().knock(asker, to, port, silent)
    }

    #[deprecated(note = "use `DataPlane::resolve`")]
    pub fn resolve(swarm: &mut Swarm, asker: TaskId, name: &str) -> Option<Vec<Ipv4Addr>> {
        swarm.data_plane().resolve(asker, name)
    }

    #[deprecated(note = "use `units::Cpus`")]
    pub fn cpus(nano: i64) -> String {
        resource::cpus(nano)
    }

    #[deprecated(note = "use `Mismatch::message`")]
    pub fn describe(finding: &Mismatch) -> String {
        finding.to_string()
    }
}

/// Former methods, variants and traits.
#[doc(hidden)]
mod members {
    use crate::base::ids::NodeId;
    use crate::base::kernel::{History, World};
    use crate::base::yaml::NodeRef;
    use crate::docker::http::Request;
    use crate::manager::dispatcher::Dispatcher;
    use crate::manager::scheduler::explain::remedy::Remedy;
    use crate::shell::syntax::ListOperator;
    use crate::state::context::{Context, Event};
    use crate::state::raft::{Entry, Group, Member, MemberId, Surroundings};

    #[expect(non_upper_case_globals, reason = "they were variants")]
    impl ListOperator {
        #[deprecated(note = "use `And`")]
        pub const IfWell: Self = Self::And;
        #[deprecated(note = "use `Or`")]
        pub const IfNot: Self = Self::Or;
    }

    impl<W: World> History<W> {
        #[deprecated(note = "use `without_snapshots`")]
        pub fn straight(world: W) -> Self {
            Self::without_snapshots(world)
        }
    }

    impl Request {
        #[deprecated(note = "use `is_read_only`")]
        pub fn is_question(&self) -> bool {
            self.is_read_only()
        }
    }

    impl Dispatcher {
        #[deprecated(note = "use `on_orphan_timeout`")]
        pub fn on_lost_for_good(&mut self, context: &mut Context, node: NodeId) {
            self.on_orphan_timeout(context, node);
        }
    }

    impl Group {
        #[deprecated(note = "use `force_new_cluster`")]
        pub fn begin_anew(&mut self, host: NodeId, around: &mut Surroundings<'_, Event>) {
            self.force_new_cluster(host, around);
        }
    }

    impl Member {
        #[deprecated(note = "use `send_new_entries`")]
        pub fn send_news(&mut self, follower: MemberId) {
            self.send_new_entries(follower);
        }

        #[deprecated(note = "use `note_in_sync`")]
        pub fn note_in_step(&mut self, follower: MemberId) {
            self.note_in_sync(follower);
        }

        #[deprecated(note = "use `lose_sync`")]
        pub fn lose_step(&mut self, follower: MemberId) {
            self.lose_sync(follower);
        }

        #[deprecated(note = "use `has_messages`")]
        pub fn has_mail(&self) -> bool {
            self.has_messages()
        }

        #[deprecated(note = "use `follow_in_sync`")]
        pub fn follow_in_step(&mut self, entry: Entry) {
            self.follow_in_sync(entry);
        }
    }

    impl NodeRef<'_> {
        #[deprecated(note = "use `entries`")]
        pub fn is_mapping(self) -> bool {
            self.is_map()
        }
    }

    impl std::fmt::Display for Remedy {
        fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            self.message().fmt(f)
        }
    }
}
