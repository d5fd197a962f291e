//! What the program, the bindings and the tests of this workspace need beyond the documented
//! modules. Any of it can change in any version.
//!
//! Each module here is named after the one that has its items. List an item when a crate begins to
//! use it, and remove it with its last use, so that the compiler can tell which code is dead.

pub mod agent {
    pub use crate::node::agent::{Agent, Container, LogLine, container_id};
}

pub mod api {
    pub use crate::state::api::{
        ContainerConfig, ErrorResponse, ExecConfig, ExecCreated, ExecInspect, ExecStart, Input,
        ProcessConfig, Waited, from_body, to_base64,
    };
}

pub mod availability {
    pub mod running {
        pub use crate::run::availability::running::{AvailabilityWatch, json, of};
    }

    pub mod uptime {
        pub use crate::run::availability::uptime::{ServiceUptime, chart, of};
    }
}

pub mod batch {
    pub use crate::tools::batch::{Batch, BatchInput, Cursor, Header, Invalid, Merge, Shard, load};
}

pub mod cases {
    pub use crate::tools::lab::cases::{
        DrawnOperation, PlacementCase, PlacementCases, ServiceFeature, placements, placements_on,
    };
}

pub mod cause {
    pub use crate::run::cause::{CauseChain, EffectKind};

    pub mod life {
        pub use crate::run::cause::life::render;
    }
}

pub mod chance {
    pub use crate::state::chance::{
        Choice, ChoiceKind, ChoiceList, ChoiceMade, ChoiceOptions, ChoiceValue, Race, Ties,
    };
}

pub mod check {
    pub use crate::run::report::finding::ReleaseEnd;
    pub use crate::tools::check::conclusion::failures::document::document;
    pub use crate::tools::check::conclusion::failures::findings::Findings;
    pub use crate::tools::check::conclusion::failures::summary::{CauseView, Sheet};
    pub use crate::tools::check::conclusion::operations::findings::SequenceFindings;
    pub use crate::tools::check::conclusion::report::Extent;
    pub use crate::tools::check::conclusion::table::{ServiceCell, ServiceHarm};
    pub use crate::tools::check::conclusion::{
        ListedSearch, ReportRequest, ReviewedInput, SearchLevel, SearchReport, conclude,
    };
    pub use crate::tools::check::failures::batch::CaseBatch;
    pub use crate::tools::check::failures::check::{CaseResult, Check, Search};
    pub use crate::tools::check::failures::player::CheckPlayer;
    pub use crate::tools::check::operations::SequenceSearch;
    pub use crate::tools::check::operations::batch::SequenceBatch;
    pub use crate::tools::check::operations::play::SequenceResult;
    pub use crate::tools::check::requirements::fault::{Kind, TimedFault};
    pub use crate::tools::check::rounds::GoOn;
}

pub mod collections {
    // In WebAssembly, `BTreeMap` is `FlatMap`, whose methods are dead code elsewhere.
    pub use crate::base::collections::{BTreeMap, FlatMap, StableSort};
}

pub mod compare {
    pub use crate::tools::what_if::compare::{Both, Comparing, Comparison, ComparisonView, render};
}

pub mod console {
    pub use crate::run::console::{
        Ahead, Answer, CallerRequest, Console, ExecSession, Interrupter, LiveTerminal,
        PublishedPort, WatchedAnswer, beginning, machines_beginning, session_beginning,
    };
}

pub mod constraint {
    pub use crate::state::constraint::{Constraint, NodeProperties, parse_all};
}

pub mod context {
    pub use crate::state::context::{
        Choices, Components, Context, Event, RaftStep, Record, RecordKind, Settings, StartFailure,
        TaskChoice,
    };
}

pub mod control {
    pub use crate::manager::control::{
        ControlError, create_service, rollback_service, update_service,
    };
}

pub mod course {
    pub use crate::tools::teach::course::{
        Error, Exercise, Goal, GoalState, GoalSubject, LANGUAGES, LessonReport, LessonVerdict,
        LessonView, goals, title, type_lines, verdict,
    };

    pub mod author {
        pub use crate::tools::teach::course::author::{Draft, DraftTexts, differences, lesson};
    }

    pub mod marks {
        pub use crate::tools::teach::course::marks::{Mark, MarkedSession, session_bytes_max};
    }
}

pub mod diagnostic {
    pub use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, Severity, nearest};
}

pub mod dispatcher {
    pub use crate::manager::dispatcher::{ASSIGNMENT_BATCH_WAIT_NS, FOLLOWED_REPORT_NS};
}

pub mod docker {
    pub mod call {
        pub use crate::docker::call::files_of;
    }

    pub mod cli {
        pub use crate::docker::cli::{Failure, parse};

        pub mod flags {
            pub use crate::docker::cli::flags::FlagKind;
        }

        pub mod tree {
            pub use crate::docker::cli::tree::{CommandSpec, ROOT};
        }
    }

    pub mod compose {
        pub use crate::docker::compose::{
            Purpose, convert_service, further_files, load_files, networks, to_yaml,
        };
    }

    pub mod daemon {
        pub use crate::docker::daemon::{Attachment, Until, is_shell};
    }

    pub mod http {
        pub use crate::docker::http::{Request, RequestTarget, Response, headers};
    }
}

pub mod encoding {
    pub use crate::base::encoding::{NotText, NotTextCause, TextEncoding, decode_text};
}

pub mod engine {
    pub use crate::state::engine::{Behaviour, EngineRelease, Health, Image, Serving};
}

pub mod engine_bugs {
    pub use crate::state::engine::bugs::EngineBug;
}

pub mod escape {
    pub use crate::base::escape::{CLEAR_SCREEN, cell, terminal};
}

pub mod experiment {
    pub use crate::tools::what_if::experiment::{
        CommentText, Experiment, ExperimentBoard, ExperimentEdit, ExperimentPlayback,
        ExperimentResult, ExperimentTexts, ExperimentView, FactTopic, MeasuredTopic, OutcomeGap,
        PlaybackStop, ShownRun, TimetableCell, TimetableRow, TimetableRowKind, VariantNumber,
        VariantOutcome,
    };
}

pub mod ids {
    pub use crate::base::ids::{IdTexts, NodeId, ServiceId, TaskId, VolumeId};
}

pub mod import {
    pub use crate::tools::deploy::import::{
        EarlierImport, ImportSummary, ImportView, InspectOutput, import, may_hold_secrets,
        shows_credentials, unnamed_networks,
    };
}

pub mod kernel {
    pub use crate::base::kernel::{EventQueue, Fingerprint, History, World};
}

pub mod lab {
    pub use crate::tools::lab::{
        Lab, OpenChance, OpenChoice, Outcome, ParsedScenario, Search, Verdict,
    };
}

pub mod lint {
    pub use crate::tools::deploy::lint::{
        CheckPatch, FixedFile, LintOptions, LintReport, LintView, explanation,
    };
    pub use crate::tools::deploy::project::lint_kinds::reported_kinds;
}

pub mod maintenance {
    pub use crate::tools::deploy::maintenance::{
        Error, Maintenance, MaintenanceOptions, Order, OrderBy, Rehearsal, best, document,
        document_without_script,
    };
}

pub mod mask {
    pub use crate::run::mask::{
        Audience, KnownValues, PlaceholderRequest, SharedContent, ValueMask, WithPlaceholders,
        find_secrets, with_placeholders,
    };
}

pub mod message {
    pub use crate::state::message::{CatalogueEntry, Message, catalog};
}

pub mod model {
    pub use crate::state::model::{
        Annotations, Availability, Certificate, ContainerSpec, DriverConfig, Endpoint,
        EndpointSpec, Engine, FailureAction, GenericRequest, GenericResource, JobIteration,
        JobStatus, Labels, Meta, Mount, MountType, Network, NetworkAttachment, NetworkSpec, Node,
        NodeCsiInfo, NodeDescription, NodeRole, NodeSpec, NodeState, NodeStatus, Placement,
        Platform, Plugin, PortConfig, PortProtocol, PublishMode, ResourceAmounts,
        ResourceRequirements, Resources, RestartCondition, RestartPolicy, Service, ServiceMode,
        ServiceSpec, SlotKey, Task, TaskSpec, TaskState, TaskStatus, Text, UpdateConfig,
        UpdateOrder, UpdateState, UpdateStatus, Version, Volume, VolumeAccess, VolumeAttachment,
        VolumeAvailability, VolumePublishState, VolumePublishStatus, VolumeRequest, VolumeScope,
        VolumeSharing,
    };
}

pub mod moments {
    pub use crate::run::moments::{RunMoments, RunState};
}

pub mod network {
    pub use crate::state::network::{HostNetwork, Partition};
}

pub mod orchestrator {
    pub mod jobs {
        pub mod replicated {
            pub use crate::manager::orchestrator::jobs::replicated::{Underflow, reconcile};
        }
    }

    pub mod restart {
        pub use crate::manager::orchestrator::restart::RestartSupervisor;
    }

    pub mod task {
        pub use crate::manager::orchestrator::task::new_task;
    }
}

pub mod pages {
    pub use crate::tools::teach::pages::{
        BlockFailure, BlockRun, MarkdownPage, PageBlock, PageRepair, PageRepairKind,
        PlaceholderKind, PlayedPage, ShownReason, has_failed,
    };
}

pub mod plan {
    #[cfg(feature = "schema")]
    pub use crate::tools::deploy::plan::json_schema;

    pub use crate::tools::deploy::plan::{
        Deployment, DeploymentPlan, PlanOptions, RiskKind, SettledCluster, document, likely_stack,
        plan_in_session, render, view,
    };
}

#[cfg(feature = "schema")]
pub mod playground_schema {
    #[cfg(feature = "schema")]
    pub use crate::tools::playground_schema::json_schema;
}

pub mod project {
    pub use crate::tools::deploy::project::{
        CheckedInput, DroppedStack, FOLDER_DEPTH_MAX, FOREIGN_FOLDERS, ProjectFacts, ProjectFile,
        ReportSubject, StackProject, StackReview, StoriesView, StorySearch,
        add_mistakes_of_scenario, conclude_reviewed, is_stack_candidate, is_stack_file,
    };
}

pub mod raft {
    pub use crate::state::raft::{
        Group, Index, Member, MemberId, Payload, ProcessState, Role, Snapshots, Surroundings,
        TICK_NS, Term,
    };
}

pub mod report {
    pub mod accepted {
        pub use crate::run::report::accepted::AcceptedFindings;
    }

    pub mod document {
        pub use crate::run::report::document::{
            Document, DocumentPart, DocumentView, FileLocation, ListItem, Rating, ShortNames,
            Table, annotations, html, markdown, text, wrapped,
        };
    }

    pub mod finding {
        pub use crate::run::report::finding::{
            FindingKind, FindingSeverity, FindingSubject, RatedFinding, since, untested,
        };

        pub mod causes {
            pub use crate::run::report::finding::causes::of;
        }
    }

    pub mod json {
        pub use crate::run::report::json::{SCHEMA_VERSION, masked_record, record};
    }

    pub mod metrics {
        pub use crate::run::report::metrics::prometheus;
    }

    pub mod outcome {
        pub use crate::run::report::outcome::Outcome;
    }

    pub mod outcome_document {
        pub use crate::run::report::outcome_document::{Story, document};
    }

    pub mod problems {
        pub use crate::run::report::problems::{Problem, ProblemSeverity, of};
    }

    #[cfg(feature = "schema")]
    pub mod schema {
        pub use crate::run::report::schema::of;
    }

    pub mod stalls {
        pub use crate::run::report::stalls::{StallKind, of, of_service, render};
    }

    pub mod timeline {
        pub use crate::run::report::timeline::{
            EntryKind, TimelineBuilder, TimelineEntry, lines, text,
        };
    }

    pub mod traffic {
        pub use crate::run::report::traffic::{
            TrafficView, TrafficWatch, failures, json, of, sums,
        };
    }

    pub mod verdict {
        pub use crate::run::report::verdict::{
            Assumption, AssumptionKind, CertaintyKind, DecidingRace, Verdict,
        };
    }

    pub mod what_if {
        pub use crate::run::report::what_if::Cases;
    }

    pub mod why {
        pub use crate::run::report::why::{
            AnyExplanation, ExplanationView, NodeExplanation, ServiceExplanation, Why, ask,
            ask_about, assumptions, explainable_names, unplayed_parts,
        };
    }
}

pub mod request_stats {
    pub use crate::state::request_stats::{Cause, Interval, RequestResult, Sums};
}

pub mod rng {
    pub use crate::base::rng::Stream;
}

pub mod scenario {
    pub use crate::run::scenario::{
        Action, NODE_COUNT_MAX, NodeGrouping, NodeSetup, ParsedScenario, Setting, default_address,
    };
}

pub mod scheduler {
    pub use crate::manager::scheduler::Scheduler;

    pub mod filters {
        pub use crate::manager::scheduler::filters::{FilterKind, Pipeline};
    }

    pub mod generic {
        pub use crate::manager::scheduler::generic::{amount, claim, consume, has_enough, reclaim};
    }

    pub mod view {
        pub use crate::manager::scheduler::view::{NodeInfo, SchedulerView};
    }

    pub mod volumes {
        pub use crate::manager::scheduler::volumes::{VolumeSet, is_in_topology};
    }
}

pub mod shell {
    pub use crate::shell::{
        Files, HostShells, PROGRAMS, Paste, Process, ProcessStep, Shell, file_bytes, file_text,
        is_script, parse, paste, quoted, split,
    };
}

pub mod simulation {
    pub use crate::run::simulation::{
        Budget, End, ExpectationOutcome, RunOptions, Simulation, TerminalInput, bring_files,
    };
}

pub mod sizing {
    pub use crate::tools::deploy::sizing::{Lose, ResizableCluster, Sizing, document, size};
}

pub mod store {
    pub use crate::state::store::{Change, Delta, Store, Transaction};
}

pub mod swarm {
    pub use crate::swarm::Swarm;
}

pub mod sweep {
    pub use crate::tools::what_if::sweep::{
        Summary, Sweep, SweepBatch, SweepPlayer, SweepRecord, Variation, mistakes,
    };
}

pub mod text_layout {
    pub use crate::base::text_layout::{fill_lines, left_aligned, width_of};
}

pub mod time {
    pub use crate::base::time::{
        DAY, EPOCH_UNIX_SECONDS, HOUR, MILLISECOND, MINUTE, SECOND, SimTime, briefly,
        format_briefly, format_duration, parse_duration,
    };
}

pub mod units {
    pub use crate::base::units::{Bytes, Cpus, Duration, decimal_text};
}

pub mod view {
    pub use crate::run::view::{
        NodeView, RaftView, TASK_ROW_LENGTH, View, raft, raft_table, task, task_rows, view,
    };

    pub mod incremental {
        pub use crate::run::view::incremental::{IncrementalView, News};
    }

    pub mod mechanism {
        pub use crate::run::view::mechanism::{
            ControlLoop, HeartbeatState, Mechanism, ReplicaSlotState, of,
        };
    }

    pub mod narration {
        pub use crate::run::view::narration::{
            Narration, NarratorStop, StopScene, WireMessageKind, narration, turning_points,
        };
    }

    pub mod notices {
        pub use crate::run::view::notices::of;
    }

    pub mod picture {
        pub use crate::run::view::picture::svg;
    }

    pub mod reasons {
        pub use crate::run::view::reasons::{of, with_rule};
    }

    pub mod requests {
        pub use crate::run::view::requests::{pulse, requests};
    }
}
