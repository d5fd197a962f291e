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
/// The maximum number of images in the fact about the tasks of a service.
const IMAGE_COUNT_MAX: usize = 10;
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
            .any(|program| call.has_word(program));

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
        printed::lines(output).any(|line| kind_of_heading(line) == Some(self))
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
    pub(super) entries: Vec<OutputFact>,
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
    /// Reads the columns ID, name, image, node, desired state and current state. A task that is not
    /// assigned has no node.
    fn read(words: &[&'o str]) -> Option<Self> {
        let is_desired = |word: &str| {
            matches!(
                word,
                "Running" | "Ready" | "Shutdown" | "Complete" | "Remove"
            )
        };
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

/// Returns whether a word is a number of replicas, such as `2/3`.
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

    /// Adds a fact about `subject`. `value` is empty if only its presence and its images count.
    fn add(&mut self, aspect: FactAspect, subject: &str, value: &str, images: &[&str]) {
        if self.entries.len() >= FACT_COUNT_MAX {
            self.is_partial = true;
            return;
        }

        let mut shown = vec![subject, value];
        for image in images {
            let without_digest = image.split('@').next().unwrap_or_default();
            shown.push(without_digest);
        }
        shown.retain(|part| !part.is_empty());

        self.entries.push(OutputFact {
            aspect,
            subject: subject.to_owned(),
            // An election is a tie, so it does not count which of the managers leads.
            value: value.to_lowercase().replace("leader", "reachable"),
            images: images.iter().map(|&image| image.to_owned()).collect(),
            shown: shown.join(" "),
        });
    }

    /// Returns the words of each row of the list that `call` prints, and notes whether that list
    /// has a heading. The rows under the heading of another list are skipped.
    fn find_rows<'o>(
        &mut self,
        kind: OutputKind,
        call: &WrittenCall,
        output: &'o str,
    ) -> Vec<Vec<&'o str>> {
        let mut rows = Vec::new();
        let mut is_wanted_list = true;
        for line in printed::lines(output) {
            let words: Vec<&str> = line
                .split_whitespace()
                .filter(|word| !matches!(*word, "\\_" | "_"))
                .collect();

            if let Some(list_kind) = Self::heading(&words) {
                is_wanted_list = list_kind == kind
                    || (list_kind == OutputKind::Tasks && call.path == ["node", "ps"]);
                // Of several lists of one kind, such as the screens of `watch`, the last one
                // counts.
                if is_wanted_list {
                    self.has_heading = true;
                    rows.clear();
                }
            } else if is_wanted_list && !words.is_empty() {
                rows.push(words);
            }
        }
        rows
    }

    fn read_list(&mut self, kind: OutputKind, call: &WrittenCall, output: &str) {
        let rows = self.find_rows(kind, call, output);

        let mut tasks: BTreeMap<&str, ListedTasks<'_>> = BTreeMap::new();
        for words in &rows {
            let is_read = match (kind, ListedTask::read(words)) {
                (OutputKind::Tasks | OutputKind::Containers, Some(row)) => {
                    self.add_task(&row, &mut tasks);
                    true
                }
                _ => self.read_row(kind, words, &mut tasks),
            };
            // A line that begins with an ID is a row, so the list lacks it if it cannot be read.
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
            // The heading of an unknown list still ends the list before it.
            ["ID" | "CONTAINER", ..] => OutputKind::Text,
            _ => return None,
        })
    }

    /// Reads a row of a list other than that of tasks. Returns whether the words are such a row.
    /// The row becomes a fact, except that the container of a task is collected in `tasks`.
    fn read_row<'o>(
        &mut self,
        kind: OutputKind,
        words: &[&'o str],
        tasks: &mut BTreeMap<&'o str, ListedTasks<'o>>,
    ) -> bool {
        use FactAspect::Listed;

        match (kind, words) {
            (OutputKind::Nodes, _) => return self.read_node_row(words),
            (OutputKind::Services, _) => return self.read_service_row(words),
            (OutputKind::Containers, _) => return self.read_container_row(words, tasks),
            (OutputKind::Stacks, [name, count, ..]) if count.parse::<u32>().is_ok() => {
                self.add(Listed, name, &format!("with {count} services"), &[]);
            }
            (OutputKind::Networks, [_id, name, "overlay", ..]) => {
                self.add(Listed, name, "overlay", &[]);
            }
            // Only overlay networks are facts.
            (OutputKind::Networks, [_id, _name, _driver, _scope]) => {}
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

    /// Reads a row of `docker node ls`. Returns whether the words are one.
    fn read_node_row(&mut self, words: &[&str]) -> bool {
        let line = words.join(" ");
        let Some((PlaceholderKind::Node, row)) = printed::rows(&line).next() else {
            return false;
        };

        // The three states are the status, the availability and the manager status.
        let hostname = row[1];
        let states: Vec<&str> = row[2..]
            .iter()
            .copied()
            .filter(|word| {
                word.bytes().all(|byte| byte.is_ascii_alphabetic()) && *word != "Accepted"
            })
            .take(3)
            .collect();
        self.add(FactAspect::Listed, hostname, &states.join(" "), &[]);

        let is_current_node = words[..2].iter().any(|word| word.ends_with('*'));
        if is_current_node {
            self.add(FactAspect::Field, "* at", hostname, &[]);
        }
        true
    }

    /// Reads a row of `docker service ls`. Returns whether the words are one.
    fn read_service_row(&mut self, words: &[&str]) -> bool {
        let [_id, name, columns @ ..] = words else {
            return false;
        };
        let Some(replicas_at) = columns.iter().position(|word| is_replicas(word)) else {
            return false;
        };

        // A remark such as `(max 1 per node)` may stand between the replicas and the image.
        let mut image_at = replicas_at + 1;
        if columns.get(image_at).is_some_and(|it| it.starts_with('('))
            && let Some(remark_end) = columns.iter().rposition(|it| it.ends_with(')'))
        {
            image_at = remark_end + 1;
        }

        let replicas = columns[replicas_at];
        let image = columns.get(image_at).copied();
        self.add(FactAspect::Listed, name, replicas, image.as_slice());
        true
    }

    /// Reads a row of `docker ps`. Returns whether the words are one. A standalone container
    /// becomes a fact at once, while that of a task is collected in `tasks`.
    fn read_container_row<'o>(
        &mut self,
        words: &[&'o str],
        tasks: &mut BTreeMap<&'o str, ListedTasks<'o>>,
    ) -> bool {
        let [id, image, .., name] = *words else {
            return false;
        };
        if !is_id(id) {
            return false;
        }

        let is_up = words.contains(&"Up");
        match service_of_container(name) {
            Some(service) if is_up => {
                tasks.entry(service).or_default().images.insert(image);
            }
            // The container of a stopped task is a valid row, but no fact.
            Some(_) => {}
            None if is_up => self.add(FactAspect::Listed, "container", "Up", &[image]),
            None if words.contains(&"Exited") => {
                self.add(FactAspect::Listed, "container", "Exited", &[image]);
            }
            None => return false,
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

        let service_tasks = tasks.entry(row.service).or_default();
        service_tasks.count += 1;
        if matches!(row.state, "Running" | "Complete") {
            service_tasks.running_count += 1;
        }
        service_tasks.images.insert(row.image);
        service_tasks.nodes.extend(row.node);

        self.nodes.extend(row.node.map(str::to_owned));
        self.is_starting |= STARTING.contains(&row.state);
    }

    /// Adds the facts about all listed tasks of a service. Numbers count only if the list is whole.
    fn add_tasks(
        &mut self,
        kind: OutputKind,
        call: &WrittenCall,
        service: &str,
        tasks: &ListedTasks<'_>,
    ) {
        let images: Vec<&str> = tasks.images.iter().copied().take(IMAGE_COUNT_MAX).collect();
        if kind == OutputKind::Containers {
            self.add(FactAspect::Placed, service, "", &images);
            return;
        }
        // A filter may select by node, so that the rows which remain depend on ties.
        if may_hide_running_tasks(call) || self.is_partial {
            self.add(FactAspect::Field, service, "", &images);
            return;
        }

        let plural = |count: usize| if count == 1 { "" } else { "s" };
        let listed = format!("with {} task{}", tasks.count, plural(tasks.count));
        self.add(FactAspect::Listed, service, &listed, &images);

        let running = format!("with {} Running", tasks.running_count);
        self.add(FactAspect::Running, service, &running, &[]);

        let spread = format!("on {} node{}", tasks.nodes.len(), plural(tasks.nodes.len()));
        self.add(FactAspect::Spread, service, &spread, &[]);
    }

    /// Reads the first value of each field, from `Replicas: 3` as well as from JSON.
    fn read_fields(&mut self, call: &WrittenCall, output: &str) {
        const PADDING: [char; 4] = [' ', '\t', '"', ','];

        let mut seen = BTreeSet::new();
        for (name, value) in printed::lines(output).filter_map(|it| it.split_once(':')) {
            let name = name.trim_matches(PADDING);
            let value = value.trim_matches(PADDING);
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
            // Only the last of these lines counts.
            self.entries.clear();
            self.add(FactAspect::Field, subject, value, &[]);
        }
    }

    /// Reads an output whose layout is not known. Its facts are the states of nodes and the
    /// replicas that it has.
    fn read_states(&mut self, output: &str) {
        let is_separator = |letter: char| letter.is_whitespace() || ":,\"=".contains(letter);
        let words = output
            .lines()
            .filter(|line| !line.trim_start().starts_with('#'))
            .flat_map(|line| line.split(is_separator));

        let mut counts: BTreeMap<String, usize> = BTreeMap::new();
        for word in words.map(str::to_lowercase) {
            if is_replicas(&word) || STATES.split(' ').any(|it| it == word) {
                *counts.entry(word).or_default() += 1;
            }
        }

        let states: Vec<&str> = counts
            .iter()
            .flat_map(|(word, count)| std::iter::repeat_n(word.as_str(), *count))
            .take(FACT_COUNT_MAX)
            .collect();
        if !states.is_empty() && !self.is_partial {
            self.add(FactAspect::Field, "", &states.join(" "), &[]);
        }
    }
}

/// Returns the service of a container whose name is that of a task.
fn service_of_container(name: &str) -> Option<&str> {
    match name.split('.').collect::<Vec<_>>()[..] {
        [service, _slot, _task_id] => Some(service),
        _ => None,
    }
}

/// Returns whether a command filters its list of tasks by something other than their state.
fn may_hide_running_tasks(call: &WrittenCall) -> bool {
    let has_filter = call
        .flags
        .iter()
        .any(|(name, value)| *name == "filter" && !value.text.starts_with("desired-state"));
    has_filter || (call.has_word("|") && !call.has_word("Running"))
}

fn kind_of_heading(line: &str) -> Option<OutputKind> {
    OutputFacts::heading(&line.split_whitespace().collect::<Vec<_>>())
}

/// Returns whether a text begins with the heading of one of docker's lists.
pub(super) fn is_list(text: &str) -> bool {
    let first = text.trim_start().lines().next().unwrap_or_default();
    kind_of_heading(first).is_some()
}

/// Returns whether two texts can name the same image. An ID, or a digest in place of a tag, leaves
/// that part open.
pub(super) fn is_same_image(first: &str, second: &str) -> bool {
    match (ListedImage::parse(first), ListedImage::parse(second)) {
        (Some(first), Some(second)) => {
            let is_tag_open = first.tag.is_none() || second.tag.is_none();
            first.name == second.name && (is_tag_open || first.tag == second.tag)
        }
        _ => true,
    }
}

struct ListedImage<'o> {
    /// The last part of the repository.
    name: &'o str,
    /// `None` if only a digest is given.
    tag: Option<&'o str>,
}

impl<'o> ListedImage<'o> {
    /// Returns `None` for an ID or a name that is cut off.
    fn parse(image: &'o str) -> Option<Self> {
        let (reference, digest) = image.split_once('@').unwrap_or((image, ""));
        let name = reference.rsplit('/').next().unwrap_or(reference);
        if is_id(name) || name.starts_with("sha256:") || name.ends_with(['…', '.']) {
            return None;
        }

        Some(match name.split_once(':') {
            Some((name, tag)) => Self {
                name,
                tag: Some(tag),
            },
            None => Self {
                name,
                tag: digest.is_empty().then_some("latest"),
            },
        })
    }
}
