//! Extracts the facts from the output of a command: nodes and their states, replicas and images.
//!
//! The output on a page and the output of a run are read in the same way. Rows are recognized by
//! their words, because the columns differ between versions of docker, and copying often destroys
//! their alignment.

use super::PlaceholderKind;
use super::call::WrittenCall;
use super::printed::{self, is_ellipsis, is_id};
use crate::base::collections::{BTreeMap, BTreeSet};

/// The maximum number of facts that are taken from one output.
const FACT_COUNT_MAX: usize = 1_000;
/// The fields of `docker info` and `inspect` that are facts.
const FIELDS: [&str; 10] = [
    "Availability",
    "Hostname",
    "Image",
    "Is Manager",
    "Managers",
    "Nodes",
    "Replicas",
    "Role",
    "Service Mode",
    "Swarm",
];
/// The words that are facts in an output with a custom `--format`, in lower case.
const STATES: &str =
    "active down drain inactive leader manager pause reachable ready unreachable worker";
/// The states of a task that is on its way to `Running`.
const STARTING: [&str; 6] = [
    "Accepted",
    "Assigned",
    "New",
    "Preparing",
    "Ready",
    "Starting",
];

/// What the output of a command shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OutputKind {
    Nodes,
    Services,
    Tasks,
    /// The containers or the tasks of one machine.
    Containers,
    Stacks,
    Networks,
    /// The services that `docker stack` creates, updates or removes.
    Deployment,
    /// The number of tasks that a command waits for, or the role in which a machine has joined.
    Progress,
    /// Lines such as `Replicas: 3`.
    Fields,
    /// The answer to a request.
    Answer,
    /// Any text, of which only its presence counts.
    Text,
}

impl OutputKind {
    /// Returns `None` for a command whose output has no facts.
    pub(super) fn of(call: &WrittenCall) -> Option<Self> {
        let is_request = ["curl", "wget", "ping", "nslookup"]
            .iter()
            .any(|it| call.has_word(it));
        Some(match call.path[..] {
            _ if call.has_word("--help") || call.has_word("install") => return None,
            [] | [.., "exec" | "run"] if is_request && call.flag("detach").is_none() => {
                Self::Answer
            }
            ["node", "ls"] => Self::Nodes,
            ["service", "ls"] | ["stack", "services"] => Self::Services,
            ["service" | "stack", "ps"] => Self::Tasks,
            ["ps"] | ["node", "ps"] | ["container", "ls"] => Self::Containers,
            ["stack", "ls"] => Self::Stacks,
            ["network", "ls"] => Self::Networks,
            ["stack", "deploy" | "rm"] => Self::Deployment,
            ["service", "create" | "scale" | "update"] | ["swarm", "join"] => Self::Progress,
            [.., "info" | "inspect"] => Self::Fields,
            [.., "logs" | "exec"] if !call.opens_shell() => Self::Text,
            _ => return None,
        })
    }

    pub(super) fn has_heading_in(self, output: &str) -> bool {
        let heading =
            |line: &str| OutputFacts::heading(&line.split_whitespace().collect::<Vec<_>>());
        printed::lines(output).any(|it| heading(it) == Some(self))
    }

    /// Returns whether such a command is read-only, so that its reader would repeat it until it
    /// shows the right thing.
    pub(super) fn is_read_only(self) -> bool {
        !matches!(self, Self::Deployment | Self::Progress)
    }
}

/// Which property of an object a fact gives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FactAspect {
    /// The object is in a list. It is a difference if only one side has it.
    Listed,
    /// A task of the service is on the machine. That may be a tie of the scheduler.
    Placed,
    /// A named value. Like the following aspects, it is compared only if both sides have it.
    Field,
    /// The number of running tasks of the service.
    Running,
    /// The number of nodes that have tasks of the service.
    Spread,
}

/// Something that an output says about one object.
#[derive(Clone, Debug)]
pub(super) struct OutputFact {
    pub(super) aspect: FactAspect,
    pub(super) subject: String,
    /// What is compared, in lower case.
    pub(super) value: String,
    pub(super) images: Vec<String>,
    /// The fact as a warning quotes it.
    pub(super) shown: String,
}

/// The facts of one output.
#[derive(Default)]
pub(super) struct OutputFacts {
    pub(super) all: Vec<OutputFact>,
    /// The nodes on which the output shows running tasks.
    pub(super) nodes: BTreeSet<String>,
    /// Whether the output has the heading of a list, so that it says something even without rows.
    pub(super) has_heading: bool,
    /// Whether rows are left out, or could not be read.
    pub(super) is_partial: bool,
    /// Whether a task is on its way to `Running`.
    pub(super) is_starting: bool,
}

/// The tasks of one service that are meant to run.
#[derive(Default)]
struct ListedTasks<'o> {
    count: usize,
    running_count: usize,
    images: BTreeSet<&'o str>,
    nodes: BTreeSet<&'o str>,
}

/// A row of `docker service ps`.
struct ListedTask<'o> {
    service: &'o str,
    image: &'o str,
    node: Option<&'o str>,
    is_wanted: bool,
    state: &'o str,
}

impl<'o> ListedTask<'o> {
    fn read(words: &[&'o str]) -> Option<Self> {
        let is_desired =
            |it: &str| matches!(it, "Running" | "Ready" | "Shutdown" | "Complete" | "Remove");
        let (node, desired, state) = match *words.get(3..)? {
            [desired, state, ..] if is_desired(desired) => (None, desired, state),
            [node, desired, state, ..] if is_desired(desired) => (Some(node), desired, state),
            _ => return None,
        };
        state.starts_with(char::is_uppercase).then(|| Self {
            service: words[1].split('.').next().unwrap_or_default(),
            image: words[2],
            node,
            is_wanted: !matches!(desired, "Shutdown" | "Remove"),
            state,
        })
    }
}

fn is_replicas(word: &str) -> bool {
    word.split_once('/').is_some_and(|(running, wanted)| {
        [running, wanted].iter().all(|it| it.parse::<u64>().is_ok())
    })
}

impl OutputFacts {
    pub(super) fn read(kind: OutputKind, call: &WrittenCall, output: &str) -> Self {
        let mut facts = Self {
            is_partial: output.lines().any(is_ellipsis),
            ..Self::default()
        };
        match kind {
            OutputKind::Answer | OutputKind::Text => {}
            _ if call.flag("format").is_some() => facts.read_states(output),
            OutputKind::Fields => facts.read_fields(call, output),
            OutputKind::Progress => facts.read_progress(output),
            _ => facts.read_list(kind, call, output),
        }
        facts
    }

    fn add(&mut self, aspect: FactAspect, subject: &str, value: &str, images: &[&str]) {
        let without_digest = |it: &&'_ str| it.split('@').next().unwrap_or_default().to_owned();
        let mut shown = vec![subject.to_owned(), value.to_owned()];
        shown.extend(images.iter().map(without_digest));
        shown.retain(|it| !it.is_empty());
        self.is_partial |= self.all.len() >= FACT_COUNT_MAX;
        if self.all.len() < FACT_COUNT_MAX {
            self.all.push(OutputFact {
                aspect,
                subject: subject.to_owned(),
                // An election is a tie, so it does not count which of the managers leads.
                value: value.to_lowercase().replace("leader", "reachable"),
                images: images.iter().map(|it| (*it).to_owned()).collect(),
                shown: shown.join(" "),
            });
        }
    }

    fn read_list(&mut self, kind: OutputKind, call: &WrittenCall, output: &str) {
        let mut rows: Vec<Vec<&str>> = Vec::new();
        let mut is_own_list = true;
        for line in printed::lines(output) {
            let words = line
                .split_whitespace()
                .filter(|it| !matches!(*it, "\\_" | "_"));
            let words: Vec<&str> = words.collect();
            match Self::heading(&words) {
                // Of several lists of one kind, such as the screens of `watch`, the last one
                // counts.
                Some(own) => {
                    is_own_list =
                        own == kind || (own == OutputKind::Tasks && call.path == ["node", "ps"]);
                    if is_own_list {
                        (self.has_heading, rows) = (true, Vec::new());
                    }
                }
                None if is_own_list && !words.is_empty() => rows.push(words),
                None => {}
            }
        }
        let mut tasks: BTreeMap<&str, ListedTasks<'_>> = BTreeMap::new();
        for words in &rows {
            let is_read = match (kind, ListedTask::read(words)) {
                (OutputKind::Tasks | OutputKind::Containers, Some(row)) => {
                    self.add_task(&row, &mut tasks);
                    true
                }
                _ => self.read_row(kind, words, &mut tasks),
            };
            self.is_partial |= !is_read && is_id(words[0]);
        }
        for (service, tasks) in tasks {
            self.add_tasks(kind, call, service, &tasks);
        }
    }

    /// Returns the kind of the list that these words are the heading of.
    fn heading(words: &[&str]) -> Option<OutputKind> {
        Some(match words {
            ["CONTAINER", "ID", .., "NAMES"] => OutputKind::Containers,
            ["NETWORK", "ID", ..] => OutputKind::Networks,
            ["NAME", "SERVICES", ..] => OutputKind::Stacks,
            ["ID", ..] if words.contains(&"AVAILABILITY") => OutputKind::Nodes,
            ["ID", ..] if words.contains(&"DESIRED") => OutputKind::Tasks,
            ["ID", ..] if words.contains(&"REPLICAS") => OutputKind::Services,
            ["ID" | "CONTAINER", ..] => OutputKind::Text,
            _ => return None,
        })
    }

    /// Reads a row of a list other than that of tasks. Returns whether the words are such a row.
    fn read_row<'o>(
        &mut self,
        kind: OutputKind,
        words: &[&'o str],
        tasks: &mut BTreeMap<&'o str, ListedTasks<'o>>,
    ) -> bool {
        use FactAspect::{Field, Listed};
        match (kind, words) {
            (OutputKind::Nodes, _) => {
                let line = words.join(" ");
                let Some((PlaceholderKind::Node, row)) = printed::rows(&line).next() else {
                    return false;
                };
                let states = row[2..].iter().copied().filter(|it| {
                    it.bytes().all(|it| it.is_ascii_alphabetic()) && *it != "Accepted"
                });
                self.add(
                    Listed,
                    row[1],
                    &states.take(3).collect::<Vec<_>>().join(" "),
                    &[],
                );
                if words[..2].iter().any(|it| it.ends_with('*')) {
                    self.add(Field, "* at", row[1], &[]);
                }
            }
            (OutputKind::Services, [_, name, rest @ ..]) => {
                let Some(at) = rest.iter().position(|it| is_replicas(it)) else {
                    return false;
                };
                // A remark such as `(max 1 per node)` may stand between the replicas and the image.
                let remark = rest.iter().rposition(|it| it.ends_with(')'));
                let has_remark = rest.get(at + 1).is_some_and(|it| it.starts_with('('));
                let image = rest.get(remark.filter(|_| has_remark).unwrap_or(at) + 1);
                self.add(Listed, name, rest[at], image.copied().as_slice());
            }
            (OutputKind::Containers, [id, image, .., name]) if is_id(id) => {
                let is_up = words.contains(&"Up");
                match name.split('.').collect::<Vec<_>>()[..] {
                    [_, _, _] if !is_up => {}
                    [service, _, _] => {
                        tasks.entry(service).or_default().images.insert(image);
                    }
                    _ if !is_up && !words.contains(&"Exited") => return false,
                    _ => self.add(
                        Listed,
                        "container",
                        if is_up { "Up" } else { "Exited" },
                        &[image],
                    ),
                }
            }
            (OutputKind::Stacks, [name, count, ..]) if count.parse::<u32>().is_ok() => {
                self.add(Listed, name, &format!("with {count} services"), &[]);
            }
            (OutputKind::Networks, [_, name, "overlay", ..]) => {
                self.add(Listed, name, "overlay", &[]);
            }
            (OutputKind::Networks, [_, _, _, _]) => {}
            (
                OutputKind::Deployment,
                ["Creating" | "Updating" | "Removing", "service", name, ..],
            ) => {
                self.add(Listed, name, "", &[]);
            }
            _ => return false,
        }
        true
    }

    fn add_task<'o>(
        &mut self,
        row: &ListedTask<'o>,
        tasks: &mut BTreeMap<&'o str, ListedTasks<'o>>,
    ) {
        if !row.is_wanted {
            return;
        }
        let own = tasks.entry(row.service).or_default();
        own.count += 1;
        own.running_count += usize::from(matches!(row.state, "Running" | "Complete"));
        own.images.insert(row.image);
        own.nodes.extend(row.node);
        self.nodes.extend(row.node.map(str::to_owned));
        self.is_starting |= STARTING.contains(&row.state);
    }

    fn add_tasks(
        &mut self,
        kind: OutputKind,
        call: &WrittenCall,
        service: &str,
        tasks: &ListedTasks<'_>,
    ) {
        let images: Vec<&str> = tasks
            .images
            .iter()
            .copied()
            .take(FACT_COUNT_MAX / 100)
            .collect();
        // A filter may select by node, so that the rows which remain depend on ties.
        let filters = call.flags.iter().filter(|(name, _)| *name == "filter");
        let is_filtered = filters
            .into_iter()
            .any(|(_, it)| !it.text.starts_with("desired-state"))
            || (call.has_word("|") && !call.has_word("Running"));
        if kind == OutputKind::Containers {
            self.add(FactAspect::Placed, service, "", &images);
        } else if is_filtered || self.is_partial {
            self.add(FactAspect::Field, service, "", &images);
        } else {
            let count = format!(
                "with {} task{}",
                tasks.count,
                if tasks.count == 1 { "" } else { "s" }
            );
            self.add(FactAspect::Listed, service, &count, &images);
            let running = format!("with {} Running", tasks.running_count);
            self.add(FactAspect::Running, service, &running, &[]);
            let nodes = format!(
                "on {} node{}",
                tasks.nodes.len(),
                if tasks.nodes.len() == 1 { "" } else { "s" }
            );
            self.add(FactAspect::Spread, service, &nodes, &[]);
        }
    }

    /// Reads the first value of each field, from `Replicas: 3` as well as from JSON.
    fn read_fields(&mut self, call: &WrittenCall, output: &str) {
        let mut seen = BTreeSet::new();
        for (name, value) in printed::lines(output).filter_map(|it| it.split_once(':')) {
            let [name, value] = [name, value].map(|it| it.trim_matches([' ', '\t', '"', ',']));
            let is_fact = FIELDS.contains(&name) || (name == "State" && call.path[0] == "node");
            if !is_fact || value.is_empty() || value.starts_with(['{', '[']) || !seen.insert(name) {
                continue;
            }
            let subject = format!("{name}:");
            match name {
                "Image" => self.add(FactAspect::Field, &subject, "", &[value]),
                _ if is_id(value) => {}
                _ => self.add(FactAspect::Field, &subject, value, &[]),
            }
        }
    }

    fn read_progress(&mut self, output: &str) {
        for line in printed::lines(output) {
            let (subject, value) = match line.split_whitespace().collect::<Vec<_>>()[..] {
                ["overall", "progress:", _, "out", "of", count, ..] => ("tasks:", count),
                ["This", "node", "joined", .., role] => ("joined as", role.trim_end_matches('.')),
                _ => continue,
            };
            self.all.clear();
            self.add(FactAspect::Field, subject, value, &[]);
        }
    }

    /// Reads an output whose layout is not known. Its facts are the states of nodes and the
    /// replicas that it has.
    fn read_states(&mut self, output: &str) {
        let lines = output
            .lines()
            .filter(|it| !it.trim_start().starts_with('#'));
        let words =
            lines.flat_map(|it| it.split(|it: char| it.is_whitespace() || ":,\"=".contains(it)));
        let mut counts: BTreeMap<String, usize> = BTreeMap::new();
        for word in words.map(str::to_lowercase) {
            if is_replicas(&word) || STATES.split(' ').any(|it| it == word) {
                *counts.entry(word).or_default() += 1;
            }
        }
        let states = counts
            .iter()
            .flat_map(|(word, count)| std::iter::repeat_n(word.as_str(), *count));
        let states: Vec<&str> = states.take(FACT_COUNT_MAX).collect();
        if !states.is_empty() && !self.is_partial {
            self.add(FactAspect::Field, "", &states.join(" "), &[]);
        }
    }
}

/// Returns whether a text begins with the heading of one of docker's lists.
pub(super) fn is_list(text: &str) -> bool {
    let first = text.trim_start().lines().next().unwrap_or_default();
    OutputFacts::heading(&first.split_whitespace().collect::<Vec<_>>()).is_some()
}

/// Returns whether two texts can name the same image. An ID, or a digest in place of a tag, leaves
/// that part open.
pub(super) fn is_same_image(first: &str, second: &str) -> bool {
    fn parts(image: &str) -> Option<(&str, Option<&str>)> {
        let (name, digest) = image.split_once('@').unwrap_or((image, ""));
        let name = name.rsplit('/').next().unwrap_or(name);
        let is_known = !is_id(name) && !name.starts_with("sha256:") && !name.ends_with(['…', '.']);
        is_known.then(|| match name.split_once(':') {
            Some((name, tag)) => (name, Some(tag)),
            None => (name, digest.is_empty().then_some("latest")),
        })
    }
    parts(first)
        .zip(parts(second))
        .is_none_or(|((a, a_tag), (b, b_tag))| {
            a == b && a_tag.zip(b_tag).is_none_or(|(a, b)| a == b)
        })
}
