//! What a placeholder stands for, and the values that the cluster has for it.

use serde::{Deserialize, Serialize};

use super::call::WrittenCall;
use super::placeholders::variable;
use super::printed::{SHORT_ID_LENGTH, is_id};
use super::{CommandPiece, PlaceholderTarget, members};
use crate::base::budget::Expense;
use crate::base::collections::StableSort as _;
use crate::run::console::Console;
use crate::shell::quoted;
use crate::state::model::NodeRole;

/// The port on which managers accept joins.
const MANAGER_PORT: &str = "2377";
const PREDEFINED_NETWORKS: [&str; 5] = ["bridge", "docker_gwbridge", "host", "ingress", "none"];

/// What a placeholder stands for, judging by its name and its command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
#[expect(missing_docs, reason = "the names of docker")]
pub enum PlaceholderKind {
    Address,
    Token,
    Container,
    Task,
    Service,
    Network,
    Stack,
    Secret,
    Config,
    Volume,
    Worker,
    Manager,
    Node,
    /// Anything else.
    Other,
    /// A number of replicas.
    Number,
    Port,
    Image,
}

/// A value for a placeholder.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PlaceholderChoice {
    /// The text that replaces the placeholder.
    pub value: String,
    /// A detail that helps to identify the value, such as the name for an ID; may be empty.
    pub about: String,
    /// The image of a service or a container.
    pub image: Option<String>,
    /// The machine of a container.
    pub node: Option<String>,
    /// Whether the value is only an example, and nothing that the cluster has.
    pub is_invented: bool,
}

/// The words that show a placeholder's kind. The first matching row counts, so
/// `<worker1 container>` is a container.
const NAMES: [(PlaceholderKind, &[&str]); 16] = [
    (PlaceholderKind::Number, &["number", "replicas", "개수"]),
    (PlaceholderKind::Address, &["ip", "addr", "주소", "아이피"]),
    (PlaceholderKind::Port, &["port", "포트"]),
    (PlaceholderKind::Image, &["image", "이미지"]),
    (PlaceholderKind::Token, &["token", "토큰"]),
    (PlaceholderKind::Container, &["container", "컨테이너"]),
    (PlaceholderKind::Task, &["task", "태스크"]),
    (PlaceholderKind::Service, &["service", "서비스"]),
    (PlaceholderKind::Network, &["network", "네트워크"]),
    (PlaceholderKind::Stack, &["stack", "스택"]),
    (PlaceholderKind::Secret, &["secret", "시크릿"]),
    (PlaceholderKind::Config, &["config"]),
    (PlaceholderKind::Volume, &["volume", "볼륨"]),
    (PlaceholderKind::Worker, &["worker", "워커"]),
    (PlaceholderKind::Manager, &["manager", "master", "매니저"]),
    (PlaceholderKind::Node, &["node", "host", "machine", "노드"]),
];

impl PlaceholderKind {
    /// The kind that the words of a placeholder name.
    pub(super) fn named(name: &str) -> Option<Self> {
        NAMES
            .iter()
            .map(|(kind, _)| *kind)
            .find(|kind| kind.is_named_by(name))
    }

    pub(super) fn is_named_by(self, name: &str) -> bool {
        let name = name.to_ascii_lowercase();
        let has = |word: &&str| {
            // A word as short as `ip` has to stand alone, because other words contain it.
            if word.len() <= 2 {
                name.split(|letter: char| !letter.is_ascii_alphabetic())
                    .any(|part| part == *word)
            } else {
                name.contains(word)
            }
        };
        NAMES
            .iter()
            .any(|(kind, words)| *kind == self && words.iter().any(has))
    }

    /// The kind of the objects that a docker command is about.
    pub(super) fn of_operands(call: &WrittenCall) -> Self {
        match call.path[..] {
            [
                "attach" | "cp" | "exec" | "kill" | "logs" | "pause" | "port" | "restart" | "rm"
                | "run" | "start" | "stats" | "stop" | "top" | "unpause",
            ] => Self::Container,
            [group, _] if group != "image" => Self::named(group).unwrap_or(Self::Other),
            _ => Self::Other,
        }
    }

    /// Returns the values that a placeholder of this kind can take now in a command on `machine`,
    /// the most likely first. Numbers, ports and images get fixed examples.
    pub fn choices(self, console: &Console, machine: &str) -> Vec<PlaceholderChoice> {
        ChoiceFinder::new(console).list(self, machine)
    }
}

impl PlaceholderChoice {
    fn new(value: &str, about: &str) -> Self {
        Self {
            value: value.to_owned(),
            about: about.to_owned(),
            ..Self::default()
        }
    }

    fn invented(value: &str) -> Self {
        Self {
            is_invented: true,
            ..Self::new(value, "")
        }
    }

    /// Returns whether the value is called `name`, or belongs to the task or service of that name.
    fn is_named(&self, name: &str) -> bool {
        let suffix = self.about.strip_prefix(name);
        self.value == name || suffix.is_some_and(|it| it.is_empty() || it.starts_with('.'))
    }
}

/// A placeholder that has occurred in the page before, with the value that it has had.
pub(super) struct EarlierValue<'v> {
    pub(super) placeholder: &'v str,
    pub(super) value: &'v str,
}

/// Looks up values for placeholders. It runs its commands in a copy of the console, so the session
/// stays unchanged.
pub(super) struct ChoiceFinder<'c> {
    pub(super) console: &'c Console,
    copy: Option<Console>,
    /// The work of all lookups so far.
    pub(super) expense: Expense,
}

impl<'c> ChoiceFinder<'c> {
    pub(super) fn new(console: &'c Console) -> Self {
        Self {
            console,
            copy: None,
            expense: Expense::default(),
        }
    }

    /// Returns whether an ID, name, address or variable from the author's cluster is also valid in
    /// the simulated one.
    pub(super) fn exists(&mut self, piece: &CommandPiece, machine: &str) -> bool {
        let console = self.console;
        let text = piece.text.as_str();
        if let Some(name) = variable(text) {
            return console
                .shell_at(machine)
                .value(name)
                .is_some_and(|value| !value.is_empty());
        }

        // Compare only the beginnings of IDs, because docker's lists shorten them.
        let is_same = |listed: &str| {
            listed == text
                || (is_id(text) && listed.get(..SHORT_ID_LENGTH) == text.get(..SHORT_ID_LENGTH))
        };
        let kind = piece.placeholder.unwrap_or(PlaceholderKind::Other);
        let mut matching = self
            .list(kind, machine)
            .into_iter()
            .filter(|choice| is_same(&choice.value) || is_same(&choice.about));

        matching.any(|choice| match (kind, &piece.target) {
            (PlaceholderKind::Address, Some(PlaceholderTarget::Leader)) => {
                members::is_manager(console, &choice.about)
            }
            (PlaceholderKind::Address, _) => false,
            _ => true,
        })
    }

    /// The values that a placeholder can mean. With `may_move`, a container can be on another
    /// machine, unless the placeholder names this one.
    pub(super) fn candidate_values(
        &mut self,
        piece: &CommandPiece,
        machine: &str,
        may_move: bool,
    ) -> Vec<PlaceholderChoice> {
        let kind = piece.placeholder.unwrap_or(PlaceholderKind::Other);
        if let Some(choices) = values_without_lookup(piece, kind) {
            return choices;
        }

        let console = self.console;
        let fits = |choice: &PlaceholderChoice| can_stand_for(piece, choice, console, machine);
        let mut choices = self.list(kind, machine);
        choices.retain(fits);

        let looks_elsewhere = choices.is_empty()
            && may_move
            && kind == PlaceholderKind::Container
            && !names_machine(&piece.text, machine);
        if looks_elsewhere {
            let machines = &console.source().nodes;
            for other in machines.iter().filter(|it| it.name != machine) {
                choices.extend(self.list(kind, &other.name).into_iter().filter(fits));
            }
        }

        if matches!(piece.target, Some(PlaceholderTarget::Named(_))) {
            // A name can match several tasks of a slot. Keep the newest, which is listed first.
            choices.truncate(1);
        }
        if kind == PlaceholderKind::Node {
            use_ids_if_written_as_id(&piece.text, &mut choices);
        }
        choices
    }

    /// Narrows `choices` to the value that a placeholder has had before, if it still fits.
    /// Otherwise puts the values of other placeholders last.
    pub(super) fn narrow(
        &self,
        piece: &CommandPiece,
        earlier: &[EarlierValue<'_>],
        choices: &mut Vec<PlaceholderChoice>,
    ) {
        if let Some(choice) = self.earlier_choice(piece, earlier, choices) {
            *choices = vec![choice];
            return;
        }

        // Make the name of a new object unique.
        let is_taken = |value: &str| earlier.iter().any(|it| it.value == value);
        if piece.placeholder == Some(PlaceholderKind::Other)
            && let [name] = &mut choices[..]
            && is_taken(&name.value)
        {
            name.value = format!("{}-{}", name.value, earlier.len() + 1);
        }

        choices.order_by_key(|it| is_taken(&it.value));
    }

    /// Returns the value that this placeholder or one with the same stem has had, if it still fits.
    fn earlier_choice(
        &self,
        piece: &CommandPiece,
        earlier: &[EarlierValue<'_>],
        choices: &[PlaceholderChoice],
    ) -> Option<PlaceholderChoice> {
        use PlaceholderKind::{Manager, Node, Worker};

        let value = earlier_value(&piece.text, earlier)?;

        // A node stays the same when its role changes.
        let nodes = match piece.placeholder {
            Some(Manager | Node | Worker) => self.nodes(Node),
            _ => Vec::new(),
        };
        let existing = choices
            .iter()
            .chain(&nodes)
            .find(|choice| !choice.is_invented && (choice.value == value || choice.about == value));
        if let Some(choice) = existing {
            return Some(choice.clone());
        }

        // A placeholder for which only examples exist takes any text. But `<name>` alone may be the
        // name of anything, so a new object does not take its value.
        let takes_any_text = choices.iter().any(|it| it.is_invented);
        let is_specific = !placeholder_stem(&piece.text).is_empty();
        (takes_any_text && is_specific).then(|| PlaceholderChoice::new(value, ""))
    }

    /// Returns all values of a kind for a command on `machine`. Most come from a docker command.
    /// Adds the work of the lookup to `expense`.
    fn list(&mut self, kind: PlaceholderKind, machine: &str) -> Vec<PlaceholderChoice> {
        use PlaceholderKind as Kind;

        let machines = &self.console.source().nodes;
        self.expense.add(Expense::steps(machines.len() as u64));

        let manager = members::manager(self.console).unwrap_or(machine);
        let (host, command) = match kind {
            Kind::Other => return Vec::new(),
            Kind::Number => return examples(&["3", "1", "5"]),
            Kind::Port => return examples(&["80", "8080"]),
            Kind::Image => return examples(&["nginx", "redis"]),
            Kind::Address => {
                return machines
                    .iter()
                    .map(|node| PlaceholderChoice::new(&node.address, &node.name))
                    .collect();
            }
            Kind::Node | Kind::Worker | Kind::Manager => return self.nodes(kind),
            Kind::Container => (
                machine,
                "docker ps --format '{{.ID}} {{.Names}} {{.Image}}'",
            ),
            Kind::Volume => (machine, "docker volume ls --quiet"),
            Kind::Network => (
                machine,
                "docker network ls --format '{{.Name}} {{.Driver}}'",
            ),
            Kind::Token => (
                manager,
                "for r in worker manager; do t=$(docker swarm join-token -q $r) && echo $t $r; \
                 done",
            ),
            Kind::Task => (
                manager,
                "docker service ps --format '{{.ID}} {{.Name}}' $(docker service ls -q)",
            ),
            Kind::Service => (
                manager,
                "docker service ls --format '{{.Name}} {{.ID}} {{.Image}}'",
            ),
            Kind::Stack => (manager, "docker stack ls --format '{{.Name}}'"),
            Kind::Secret => (manager, "docker secret ls --format '{{.Name}} {{.ID}}'"),
            Kind::Config => (manager, "docker config ls --format '{{.Name}} {{.ID}}'"),
        };
        self.query(kind, host, command)
    }

    /// Runs `command` on `host` in the copy of the console, and returns its output if it succeeds.
    /// Adds the work to `expense`, at the first call also that of making the copy.
    fn run_in_copy(&mut self, host: &str, command: &str) -> Option<String> {
        let copy = self.copy.get_or_insert_with(|| {
            let record_count = self.console.simulation().record_count();
            self.expense.add(Expense::work(record_count as u64));
            self.console.clone()
        });

        let spent_before = copy.simulation().swarm().kernel.meter.spent();
        let answer = copy.type_line(&format!("@{} sh -c {}", quoted(host), quoted(command)));
        let meter = &copy.simulation().swarm().kernel.meter;
        self.expense
            .add(Expense::work(meter.work_bytes_since(spent_before)));
        (answer.exit_code == 0).then_some(answer.text)
    }

    /// Returns the choices that `command` lists on `host`, or none if it fails. Each row of its
    /// output has a value, which may be followed by a detail and an image.
    fn query(
        &mut self,
        kind: PlaceholderKind,
        host: &str,
        command: &str,
    ) -> Vec<PlaceholderChoice> {
        let output = self.run_in_copy(host, command).unwrap_or_default();
        let choices = output.lines().filter_map(|row| {
            let mut words = row.split(' ');
            let choice = PlaceholderChoice::new(words.next()?, words.next().unwrap_or_default());
            Some(PlaceholderChoice {
                image: words.next().map(str::to_owned),
                node: (kind == PlaceholderKind::Container).then(|| host.to_owned()),
                ..choice
            })
        });
        choices.collect()
    }

    /// Returns the nodes, or all machines while there is no swarm. Managers come first for
    /// `Manager`, and otherwise workers do.
    fn nodes(&self, kind: PlaceholderKind) -> Vec<PlaceholderChoice> {
        let kernel = &self.console.simulation().swarm().kernel;
        if kernel.store.node_count() == 0 {
            return self
                .console
                .source()
                .nodes
                .iter()
                .rev()
                .map(|machine| PlaceholderChoice::new(&machine.name, ""))
                .collect();
        }

        let prefers_managers = kind == PlaceholderKind::Manager;
        let (preferred, others): (Vec<_>, Vec<_>) = kernel
            .store
            .nodes()
            .rev()
            .partition(|node| (node.role == NodeRole::Manager) == prefers_managers);
        preferred
            .iter()
            .chain(&others)
            .map(|node| PlaceholderChoice::new(node.hostname(), &kernel.ids.text(node.id)))
            .collect()
    }
}

/// Returns the value that a placeholder has had, or else that of one with the same stem.
fn earlier_value<'v>(placeholder: &str, earlier: &[EarlierValue<'v>]) -> Option<&'v str> {
    let stem = placeholder_stem(placeholder);
    let has_same_stem = |other: &str| !stem.is_empty() && placeholder_stem(other) == stem;
    earlier
        .iter()
        .find(|other| other.placeholder == placeholder)
        .or_else(|| {
            earlier
                .iter()
                .find(|other| has_same_stem(other.placeholder))
        })
        .map(|other| other.value)
}

/// Returns the values of a placeholder that needs no look at the cluster, and `None` for any other.
fn values_without_lookup(
    piece: &CommandPiece,
    kind: PlaceholderKind,
) -> Option<Vec<PlaceholderChoice>> {
    match (kind, &piece.target) {
        (PlaceholderKind::Port, Some(PlaceholderTarget::Leader)) => {
            Some(vec![PlaceholderChoice::new(MANAGER_PORT, "")])
        }
        (PlaceholderKind::Other, Some(PlaceholderTarget::Named(name)))
            if piece.text.starts_with('<') =>
        {
            Some(vec![PlaceholderChoice::new(name, "")])
        }
        (PlaceholderKind::Other, _) => Some(Vec::from_iter(invented_name(&piece.text))),
        _ => None,
    }
}

/// Makes the ID of each node its value if the `written` text is as long as that, because a
/// `node.id` constraint takes no hostname. The ID comes from `about`, which gets the hostname.
fn use_ids_if_written_as_id(written: &str, nodes: &mut [PlaceholderChoice]) {
    for node in nodes {
        if written.len() == node.about.len() {
            std::mem::swap(&mut node.value, &mut node.about);
        }
    }
}

fn examples(values: &[&str]) -> Vec<PlaceholderChoice> {
    values
        .iter()
        .map(|value| PlaceholderChoice::invented(value))
        .collect()
}

/// Returns whether a placeholder in a command on `machine` can stand for a value of its kind.
fn can_stand_for(
    piece: &CommandPiece,
    choice: &PlaceholderChoice,
    console: &Console,
    machine: &str,
) -> bool {
    use PlaceholderKind::{Address, Manager, Network, Worker};

    match &piece.target {
        Some(PlaceholderTarget::Named(name)) => choice.is_named(name),
        Some(PlaceholderTarget::Image(image)) => {
            choice.image.as_deref().and_then(repository) == repository(image)
        }
        Some(PlaceholderTarget::Here) => choice.is_named(machine),
        Some(PlaceholderTarget::Leader) => {
            choice.is_named(members::manager(console).unwrap_or(machine))
        }
        None => match piece.placeholder {
            Some(Manager) => members::is_manager(console, &choice.value),
            Some(Worker) => !members::is_manager(console, &choice.value),
            Some(Address) if Worker.is_named_by(&piece.text) => {
                !members::is_manager(console, &choice.about)
            }
            Some(Network) => !PREDEFINED_NETWORKS.contains(&choice.value.as_str()),
            _ => true,
        },
    }
}

/// Returns the last part of an image's repository: `nginx` for `library/nginx:1.27`.
fn repository(image: &str) -> Option<&str> {
    image.rsplit('/').next()?.split([':', '@']).next()
}

/// Returns whether a placeholder names a machine, as `<container of worker2>` names
/// `swarm-worker2`.
fn names_machine(placeholder: &str, machine: &str) -> bool {
    if !placeholder.starts_with(['<', '[', '{']) {
        return false;
    }

    let placeholder = placeholder.to_ascii_lowercase();
    match machine.rsplit(['-', '_']).next() {
        Some(short_name) if short_name.starts_with(char::is_alphabetic) => placeholder
            .split(|letter: char| !letter.is_ascii_alphanumeric())
            .any(|word| word.eq_ignore_ascii_case(short_name)),
        _ => placeholder.contains(machine),
    }
}

/// Returns what tells a placeholder from others. `<SERVICE-ID>` and `<your service name>` both give
/// `service`.
fn placeholder_stem(placeholder: &str) -> String {
    const FILLERS: [&str; 9] = [
        "id", "my", "name", "of", "or", "the", "your", "또는", "이름",
    ];
    let lower = placeholder.to_lowercase();
    let words = lower.split(|it: char| !it.is_alphanumeric());
    words.filter(|it| !FILLERS.contains(it)).collect()
}

/// Returns whether two placeholders are meant to have different values, as `<node a>` and
/// `<node b>` are.
pub(super) fn are_distinct(first: &str, second: &str) -> bool {
    let first = placeholder_stem(first);
    let second = placeholder_stem(second);
    !first.contains(&second) && !second.contains(&first)
}

/// Derives a name for a new object from its placeholder: `<service name>` becomes `service-name`.
fn invented_name(placeholder: &str) -> Option<PlaceholderChoice> {
    let lower = placeholder.strip_prefix(['<', '[', '{'])?.to_lowercase();
    let words: Vec<&str> = lower
        .split(|it: char| !it.is_ascii_alphanumeric())
        .filter(|it| !it.is_empty())
        .collect();
    if words.is_empty() {
        return Some(PlaceholderChoice::invented("example"));
    }
    Some(PlaceholderChoice::invented(&words.join("-")))
}
