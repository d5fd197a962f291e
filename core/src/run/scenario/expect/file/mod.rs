//! Reads and writes expectations in the scenario file.

mod placement;
mod write;

use serde::{Deserialize, Serialize};

use super::moment::{Deadline, TimeOrEnd, WindowFile};
use super::placement::PER_NODE;
use super::{
    Claim, Expectation, NodeClaim, OutputClaim, PageClaim, ReservedShares, Selector, ServiceClaim,
    TaskClaim, TrafficClaim, When,
};
use crate::base::diagnostic::{Code, quoted_list};
use crate::base::time::SimTime;
use crate::base::units::Duration;
use crate::base::yaml::NodeRef;
use crate::run::scenario::check::{Checker, DefinedNames};
use crate::run::scenario::lesson::{ENGLISH, Translated};
use crate::run::scenario::predicate::{Count, Reserved, Roles, TextMatch};
use crate::state::model::{Availability, NodeState, TaskState, UpdateState};

pub(in crate::run::scenario) use write::to_file;

/// A time, a subject (`service`, `node`, `task`, `traffic`, `page`, `output_of` or `quorum`) and
/// what should be true about it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Expectation"))]
#[serde(default, deny_unknown_fields)]
pub(in crate::run::scenario) struct ExpectFile {
    /// The claim holds at this time: a time since the start of the run, or `end`.
    #[serde(skip_serializing_if = "Option::is_none")]
    at: Option<TimeOrEnd>,
    /// The claim holds at least once up to this time, or in this period.
    #[serde(skip_serializing_if = "Option::is_none")]
    eventually: Option<Deadline>,
    /// The claim holds throughout this period.
    #[serde(skip_serializing_if = "Option::is_none")]
    always: Option<WindowFile>,
    /// With `always`: how long the claim may be false at a stretch.
    #[serde(skip_serializing_if = "Option::is_none")]
    tolerate: Option<Duration>,
    /// The service to check, or several whose tasks count together. With `node`: only the tasks
    /// there.
    #[serde(skip_serializing_if = "Option::is_none")]
    service: Option<Selector>,
    /// The task to check, such as `web.3`: the newest one in its slot.
    #[serde(skip_serializing_if = "Option::is_none")]
    task: Option<String>,
    /// The command whose output to check.
    #[serde(skip_serializing_if = "Option::is_none")]
    output_of: Option<String>,
    /// The client whose requests to check, from the start of the run. With `node`: `ok` counts only
    /// requests answered on that node.
    #[serde(skip_serializing_if = "Option::is_none")]
    traffic: Option<String>,
    /// The page that has to answer: a port of the node `on`, such as `8080`, or an address, such as
    /// `192.168.56.10:8080/a.html`.
    #[serde(skip_serializing_if = "Option::is_none")]
    page: Option<String>,
    /// Whether the swarm has a leader that reaches a majority of the managers, and so can make
    /// changes. It needs no other subject.
    #[serde(skip_serializing_if = "Option::is_none")]
    quorum: Option<bool>,
    /// The node to check, or several of which each is checked. Together with `service`, `task` or
    /// `traffic`: where the tasks are.
    #[serde(skip_serializing_if = "Option::is_none")]
    node: Option<Selector>,
    /// The node on which the command runs or the page is requested; the first manager by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    on: Option<String>,
    /// The number of running tasks of the service.
    #[serde(skip_serializing_if = "Option::is_none")]
    running: Option<Count>,
    /// The number of tasks of the service that can actually answer requests: they run, are healthy,
    /// listen, are in the load balancer and can be reached. `at_most` counts every container that
    /// runs and is healthy, and so does a lesson.
    #[serde(skip_serializing_if = "Option::is_none")]
    serving: Option<Count>,
    /// The number of tasks of the service that should run.
    #[serde(skip_serializing_if = "Option::is_none")]
    desired: Option<Count>,
    /// The number of tasks of the service that wait for a node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pending: Option<Count>,
    /// `node`, `node.id`, `node.role`, or a label such as `zone` or `engine.labels.disk`. `serving`
    /// then counts for each such group of nodes that has a task of the service or could take one.
    #[serde(skip_serializing_if = "Option::is_none")]
    per: Option<String>,
    /// The number of nodes, or of values of the label `per`, on which the service serves.
    #[serde(skip_serializing_if = "Option::is_none")]
    distinct: Option<Count>,
    /// A service that serves wherever this one does: on the same nodes, or with the same values of
    /// the label `per`.
    #[serde(skip_serializing_if = "Option::is_none")]
    together_with: Option<String>,
    /// A service that serves nowhere that this one does.
    #[serde(skip_serializing_if = "Option::is_none")]
    apart_from: Option<String>,
    /// The largest difference between the numbers of serving tasks on two nodes, or for two values
    /// of the label `per`. Those that could take a task count, even if they have none.
    #[serde(skip_serializing_if = "Option::is_none")]
    max_skew: Option<u64>,
    /// With `true`, each replica runs on the node where it first ran, or with the same value of the
    /// label `per`.
    #[serde(skip_serializing_if = "Option::is_none")]
    stays: Option<bool>,
    /// Whether the service exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    exists: Option<bool>,
    /// The image of every running task of the service. At least one has to run. `nginx:*` stands
    /// for any tag, and `nginx:1.27*` for those that start so.
    #[serde(skip_serializing_if = "Option::is_none")]
    image: Option<String>,
    /// The state of the last update of the service.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(
        feature = "schema",
        schemars(schema_with = "crate::run::scenario::schema::update_state")
    )]
    update: Option<UpdateState>,
    /// Mounts that the service has, each as `TARGET` or `SOURCE:TARGET`. It may have others.
    #[serde(skip_serializing_if = "Option::is_none")]
    mounts: Option<Vec<String>>,
    /// The resources that each task of the service reserves.
    #[serde(skip_serializing_if = "Option::is_none")]
    reserves: Option<Reserved>,
    /// The role of the node; `none` if `docker node ls` does not list it.
    #[serde(skip_serializing_if = "Option::is_none")]
    role: Option<Roles>,
    /// The largest shares of the node's CPUs and memory that tasks may reserve.
    #[serde(skip_serializing_if = "Option::is_none")]
    max_reserved: Option<ReservedShares>,
    /// The number of running tasks on the node. A node that a pattern or a label selects may have
    /// fewer while it is down, paused or drained.
    #[serde(skip_serializing_if = "Option::is_none")]
    tasks: Option<Count>,
    /// The state of the node (`ready`, `down`, ...) or of the task (`running`, `pending`, ...).
    #[serde(skip_serializing_if = "Option::is_none")]
    state: Option<String>,
    /// The availability of the node.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(
        feature = "schema",
        schemars(schema_with = "crate::run::scenario::schema::availability")
    )]
    availability: Option<Availability>,
    /// The error of the task.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<TextMatch>,
    /// Text that the output or page contains.
    #[serde(skip_serializing_if = "Option::is_none")]
    contains: Option<String>,
    /// Text that the output or page does not contain.
    #[serde(skip_serializing_if = "Option::is_none")]
    lacks: Option<String>,
    /// The whole output or page, without trailing line breaks.
    #[serde(skip_serializing_if = "Option::is_none")]
    equals: Option<String>,
    /// The exit code of the command.
    #[serde(skip_serializing_if = "Option::is_none")]
    exit_code: Option<u8>,
    /// The number of requests that the client has sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    sent: Option<Count>,
    /// The number of requests that were answered.
    #[serde(skip_serializing_if = "Option::is_none")]
    ok: Option<Count>,
    /// The number of requests that failed for any reason.
    #[serde(skip_serializing_if = "Option::is_none")]
    failed: Option<Count>,
    /// The number of requests that were refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    refused: Option<Count>,
    /// The number of requests whose connection was reset because the process ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    reset: Option<Count>,
    /// The number of requests that timed out.
    #[serde(skip_serializing_if = "Option::is_none")]
    timed_out: Option<Count>,
    /// The number of retries.
    #[serde(skip_serializing_if = "Option::is_none")]
    retried: Option<Count>,
    /// The maximum median latency of answered requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    p50: Option<Duration>,
    /// The maximum 95th percentile of their latency.
    #[serde(skip_serializing_if = "Option::is_none")]
    p95: Option<Duration>,
    /// The maximum 99th percentile of their latency.
    #[serde(skip_serializing_if = "Option::is_none")]
    p99: Option<Duration>,
    /// In a lesson: a few words for the list of goals. By default the claim itself is listed.
    #[serde(skip_serializing_if = "Option::is_none")]
    goal: Option<Translated>,
    /// An explanation, shown if the expectation fails.
    #[serde(skip_serializing_if = "Option::is_none")]
    why: Option<Translated>,
}

/// Converts expectations, in file order.
pub(in crate::run::scenario) fn from_file(
    files: &[ExpectFile],
    tree: Option<NodeRef<'_>>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> Vec<Expectation> {
    let trees = tree.into_iter().flat_map(NodeRef::elements);
    let pairs = files.iter().zip(trees);
    pairs
        .filter_map(|(file, tree)| entry_from_file(file, Some(tree), names, checker))
        .collect()
}

/// Converts an expectation. `None` if it has errors.
pub(in crate::run::scenario) fn entry_from_file(
    file: &ExpectFile,
    tree: Option<NodeRef<'_>>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> Option<Expectation> {
    let tree = tree?;
    let mut reading = ExpectationReader {
        file,
        tree,
        names,
        checker,
    };
    let when = reading.when();
    let claim = reading.claim();
    let (when, (mut claim, subject)) = (when?, claim?);
    if let Some(tolerance) = file.tolerate {
        if file.always.is_none() {
            checker.error(
                Code::KeyConflict,
                tree.key_span("tolerate"),
                "`tolerate` can only be used with `always`",
            );
        }
        claim = claim.tolerating(tolerance.0);
    }
    let why = file.why.clone().unwrap_or_default();
    Some(Expectation {
        when,
        claim,
        why: (!why.is_empty()).then(|| why.in_language(ENGLISH).to_owned()),
        translations: why,
        goal: file.goal.clone().unwrap_or_default(),
        span: tree.span(),
        place: tree
            .get(subject)
            .and_then(NodeRef::scalar_place)
            .unwrap_or_default(),
    })
}

/// The state while one expectation is converted.
struct ExpectationReader<'a, 'd> {
    file: &'a ExpectFile,
    tree: NodeRef<'a>,
    names: &'a DefinedNames,
    checker: &'a mut Checker<'d>,
}

const MOMENTS: [&str; 3] = ["at", "eventually", "always"];
const SUBJECTS: [&str; 7] = [
    "service",
    "task",
    "output_of",
    "traffic",
    "page",
    "quorum",
    "node",
];
/// Each predicate with the subjects that it applies to.
const PREDICATES: [(&str, &[&str]); 36] = [
    ("running", &["service"]),
    ("serving", &["service"]),
    ("desired", &["service"]),
    ("pending", &["service"]),
    ("exists", &["service"]),
    ("image", &["service"]),
    ("update", &["service"]),
    ("mounts", &["service"]),
    ("reserves", &["service"]),
    ("per", &["service"]),
    ("distinct", &["service"]),
    ("together_with", &["service"]),
    ("apart_from", &["service"]),
    ("max_skew", &["service"]),
    ("stays", &["service"]),
    ("tasks", &["node"]),
    ("max_reserved", &["node"]),
    ("state", &["node", "task"]),
    ("availability", &["node"]),
    ("role", &["node"]),
    ("error", &["task"]),
    ("contains", &["output_of", "page"]),
    ("lacks", &["output_of", "page"]),
    ("equals", &["output_of", "page"]),
    ("exit_code", &["output_of"]),
    ("on", &["output_of", "page"]),
    ("sent", &["traffic"]),
    ("ok", &["traffic"]),
    ("failed", &["traffic"]),
    ("refused", &["traffic"]),
    ("reset", &["traffic"]),
    ("timed_out", &["traffic"]),
    ("retried", &["traffic"]),
    ("p50", &["traffic"]),
    ("p95", &["traffic"]),
    ("p99", &["traffic"]),
];

impl ExpectationReader<'_, '_> {
    fn when(&mut self) -> Option<When> {
        let file = self.file;
        let given = [
            file.at.is_some(),
            file.eventually.is_some(),
            file.always.is_some(),
        ];
        let mut keys = MOMENTS.into_iter().zip(given).filter(|(_, given)| *given);
        let Some((first, _)) = keys.next() else {
            if !self.tree.has_dropped_entries() {
                self.checker
                    .error(
                        Code::UnclearMoment,
                        self.tree.head_span(),
                        "this expectation does not say when to check it",
                    )
                    .help = Some(format!("add one of {}", quoted_list(MOMENTS)));
            }
            return None;
        };
        if let Some((second, _)) = keys.next() {
            let message = format!("this expectation has `{first}` and `{second}`");
            let span = self.tree.key_span(second);
            self.checker.error(Code::UnclearMoment, span, message).help =
                Some("split it into two expectations".to_owned());
            return None;
        }
        match (file.at, file.eventually, file.always) {
            (Some(TimeOrEnd::At(at)), ..) => {
                self.checker.time(Some(at), self.tree, first).map(When::At)
            }
            (Some(TimeOrEnd::End), ..) => Some(When::End),
            (None, Some(Deadline::By(limit)), _) => self
                .checker
                .time(Some(limit), self.tree, first)
                .map(When::Eventually),
            (None, Some(Deadline::Within(window)), _) => {
                let (from, to) = self.period(window, first)?;
                Some(When::Within { from, to })
            }
            (None, None, window) => {
                let (from, to) = self.period(window?, first)?;
                Some(When::Always { from, to })
            }
        }
    }

    fn period(&mut self, window: WindowFile, key: &str) -> Option<(SimTime, Option<SimTime>)> {
        let tree = self.tree.get(key)?;
        let from = self
            .checker
            .time(window.from, tree, "from")
            .unwrap_or_default();
        let to = self.checker.time(window.to, tree, "to");
        if to.is_some_and(|to| to < from) {
            let span = self.tree.value_span(key);
            let message = "this period ends before it starts";
            self.checker.error(Code::EmptyRange, span, message);
        }
        Some((from, to))
    }

    /// Reports values that claim nothing, or that can never hold.
    fn check_values(&mut self) {
        let file = self.file;
        for (key, is_empty, example) in [
            ("page", file.page.as_deref() == Some(""), "8080"),
            ("image", file.image.as_deref() == Some(""), "nginx:1.27"),
            (
                "mounts",
                file.mounts.as_ref().is_some_and(Vec::is_empty),
                "[/data]",
            ),
            (
                "reserves",
                file.reserves == Some(Reserved::default()),
                "{memory: 1GiB}",
            ),
            (
                "max_reserved",
                file.max_reserved == Some(ReservedShares::default()),
                "{memory: 80%}",
            ),
            (
                "role",
                file.role.as_ref().is_some_and(|role| role.0.is_empty()),
                "worker",
            ),
        ] {
            if is_empty
                && let Some(tree) = self.tree.get(key)
                && !tree.has_dropped_entries()
            {
                self.checker
                    .error(Code::InvalidValue, tree.span(), format!("`{key}` is empty"))
                    .help = Some(format!("write a value, such as `{key}: {example}`"));
            }
        }
        if file.exists == Some(false) {
            let mut keys = PREDICATES.iter().map(|(key, _)| *key).chain(["node"]);
            if let Some(key) = keys.find(|&key| key != "exists" && self.tree.get(key).is_some())
                && file.service.is_some()
            {
                let message = format!("`{key}` cannot be used with `exists: false`");
                self.checker
                    .error(Code::KeyConflict, self.tree.key_span(key), message)
                    .help = Some("remove one of the two".to_owned());
            }
        }
        for (key, count) in [
            ("running", file.running),
            ("serving", file.serving),
            ("desired", file.desired),
            ("pending", file.pending),
            ("distinct", file.distinct),
            ("tasks", file.tasks),
            ("sent", file.sent),
            ("ok", file.ok),
            ("failed", file.failed),
            ("refused", file.refused),
            ("reset", file.reset),
            ("timed_out", file.timed_out),
            ("retried", file.retried),
        ] {
            let (Some(count), Some(tree)) = (count, self.tree.get(key)) else {
                continue;
            };
            if count.is_unsatisfiable() {
                let message = "`at_least` is greater than `at_most`";
                self.checker.error(Code::EmptyRange, tree.span(), message);
            } else if count.is_open() && !tree.has_dropped_entries() {
                let message = "this range matches every number, so it cannot fail";
                self.checker
                    .error(Code::EmptyRange, tree.span(), message)
                    .help = Some("add `at_least` or `at_most`".to_owned());
            }
        }
    }

    fn claim(&mut self) -> Option<(Claim, &'static str)> {
        let subject = self.subject()?;
        self.check_predicates(subject);
        self.check_values();
        let file = self.file;
        self.check_selectors(subject);
        if let Some(node) = &file.on {
            let span = self.tree.value_span("on");
            self.names.check_node(node, span, self.checker);
        }
        if let Some(client) = &file.traffic {
            let span = self.tree.value_span("traffic");
            self.names.check_client(client, span, self.checker);
        }
        let name = |name: &Option<String>| name.clone().unwrap_or_default();
        let on = file.on.as_ref().unwrap_or(&self.names.first_manager);
        let node = self.single_name("node");
        let claim = match subject {
            "service" if let Some(claim) = self.placement() => Claim::Placement(claim),
            "service" => Claim::Service(ServiceClaim {
                service: self.single_name("service").unwrap_or_default(),
                node,
                running: file.running,
                serving: file.serving,
                desired: file.desired,
                pending: file.pending,
                exists: file.exists,
                image: file.image.clone(),
                update: file.update,
                mounts: file.mounts.clone().unwrap_or_default(),
                reserves: file.reserves.unwrap_or_default(),
            }),
            "quorum" => Claim::Quorum(file.quorum == Some(true)),
            "page" => Claim::Page(PageClaim {
                address: name(&file.page),
                on: on.clone(),
                contains: file.contains.clone(),
                lacks: file.lacks.clone(),
                equals: file.equals.clone(),
            }),
            "task" => Claim::Task(TaskClaim {
                task: name(&file.task),
                state: self.state(TaskState::ALL, TaskState::as_str),
                node,
                error: file.error.clone(),
            }),
            "node" if let Some(claim) = self.node_limits() => Claim::Placement(claim),
            "node" => Claim::Node(NodeClaim {
                node: node.unwrap_or_default(),
                tasks: file.tasks,
                state: self.state(NodeState::ALL, NodeState::as_str),
                availability: file.availability,
                role: file.role.clone(),
            }),
            "traffic" => Claim::Traffic(TrafficClaim {
                client: name(&file.traffic),
                node,
                sent: file.sent,
                ok: file.ok,
                failed: file.failed,
                refused: file.refused,
                reset: file.reset,
                timed_out: file.timed_out,
                retried: file.retried,
                p50: file.p50,
                p95: file.p95,
                p99: file.p99,
            }),
            _ => Claim::Output(OutputClaim {
                line: name(&file.output_of),
                on: on.clone(),
                contains: file.contains.clone(),
                lacks: file.lacks.clone(),
                equals: file.equals.clone(),
                exit_code: file.exit_code,
            }),
        };
        Some((claim, subject))
    }

    fn subject(&mut self) -> Option<&'static str> {
        let file = self.file;
        let given = [
            file.service.is_some(),
            file.task.is_some(),
            file.output_of.is_some(),
            file.traffic.is_some(),
            file.page.is_some(),
            file.quorum.is_some(),
            file.node.is_some(),
        ];
        let mut subjects = SUBJECTS
            .into_iter()
            .zip(given)
            .filter(|(_, is_given)| *is_given)
            .map(|(key, _)| key);
        let Some(subject) = subjects.next() else {
            if !self.tree.has_dropped_entries() {
                let message = "this expectation does not say what to check";
                let span = self.tree.head_span();
                self.checker
                    .error(Code::EmptyExpectation, span, message)
                    .help = Some(format!("add one of {}", quoted_list(SUBJECTS)));
            }
            return None;
        };
        let other = subjects
            .find(|&other| matches!(subject, "output_of" | "page" | "quorum") || other != "node");
        if let Some(other) = other {
            let message = format!("this expectation checks both `{subject}` and `{other}`");
            let span = self.tree.key_span(other);
            self.checker.error(Code::KeyConflict, span, message).help =
                Some("split it into two expectations".to_owned());
            return None;
        }
        Some(subject)
    }

    /// Checks that something is claimed, and that it applies to the subject.
    fn check_predicates(&mut self, subject: &'static str) {
        let fits = |about: &&[&str]| about.contains(&subject);
        let known = PREDICATES
            .iter()
            .filter(|(key, about)| fits(about) && !matches!(*key, "on" | "per"))
            .map(|(key, _)| *key);
        let what = subject.replace("output_of", "output");
        let mut is_empty = match subject {
            "page" | "quorum" => false,
            "task" => self.file.node.is_none(),
            _ => true,
        };
        for (key, about) in PREDICATES {
            if self.tree.get(key).is_none_or(NodeRef::is_null) {
                continue;
            }
            if fits(&about) {
                is_empty &= matches!(key, "on" | "per");
            } else {
                let span = self.tree.key_span(key);
                let message = format!("`{key}` cannot be used with `{subject}`");
                self.checker.error(Code::KeyConflict, span, message).help =
                    Some(match known.clone().next() {
                        Some(_) => format!(
                            "`{subject}` can be combined with {}",
                            quoted_list(known.clone())
                        ),
                        None => "split it into two expectations".to_owned(),
                    });
                is_empty = false;
            }
        }
        if is_empty && !self.tree.has_dropped_entries() {
            let span = self.tree.head_span();
            let message = format!("this expectation checks nothing about the {what}");
            self.checker
                .error(Code::EmptyExpectation, span, message)
                .help = Some(format!("add one of {}", quoted_list(known)));
        }
    }

    /// Looks up the state that the file names, if any.
    fn state<T: Copy>(&mut self, all: &[T], word_of: fn(T) -> &'static str) -> Option<T> {
        let word = self.file.state.as_deref()?;
        let found = all.iter().copied().find(|&state| word_of(state) == word);
        if found.is_none() {
            let span = self.tree.value_span("state");
            let message = format!("there is no state `{word}`");
            let known = all.iter().copied().map(word_of);
            self.checker.unknown_word(span, message, word, known);
        }
        found
    }
}
