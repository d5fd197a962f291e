//! What a placeholder stands for, and the values that the cluster has for it.

use serde::{Deserialize, Serialize};

use super::call::WrittenCall;
use super::placeholders::variable;
use super::printed::is_id;
use super::{CommandPiece, PlaceholderTarget, members};
use crate::base::budget::Expense;
use crate::base::collections::StableSort as _;
use crate::run::console::Console;
use crate::shell::quoted;
use crate::state::model::NodeRole;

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
            .find(|it| it.is_named_by(name))
    }

    pub(super) fn is_named_by(self, name: &str) -> bool {
        let name = name.to_ascii_lowercase();
        let has = |word: &&str| match word.len() {
            ..=2 => name
                .split(|it: char| !it.is_ascii_alphabetic())
                .any(|it| it == *word),
            _ => name.contains(word),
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
        ChoiceFinder::new(console).all(self, machine)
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
        let rest = self.about.strip_prefix(name);
        self.value == name || rest.is_some_and(|it| it.is_empty() || it.starts_with('.'))
    }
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
        let (console, text) = (self.console, piece.text.as_str());
        if let Some(name) = variable(text) {
            return console
                .shell_at(machine)
                .value(name)
                .is_some_and(|it| !it.is_empty());
        }
        let kind = piece.placeholder.unwrap_or(PlaceholderKind::Other);
        // Compare only the first 12 characters of IDs, because docker's lists shorten them to that
        // length.
        let is_same = |own: &str| own == text || (is_id(text) && own.get(..12) == text.get(..12));
        let mut same = self
            .all(kind, machine)
            .into_iter()
            .filter(|it| is_same(&it.value) || is_same(&it.about));
        same.any(|it| match (kind, &piece.target) {
            (PlaceholderKind::Address, Some(PlaceholderTarget::Leader)) => {
                members::role(console, &it.about) == Some(NodeRole::Manager)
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
        let (console, kind) = (
            self.console,
            piece.placeholder.unwrap_or(PlaceholderKind::Other),
        );
        match (kind, &piece.target) {
            (PlaceholderKind::Port, Some(PlaceholderTarget::Leader)) => {
                return vec![PlaceholderChoice::new("2377", "")];
            }
            (PlaceholderKind::Other, Some(PlaceholderTarget::Named(name)))
                if piece.text.starts_with('<') =>
            {
                return vec![PlaceholderChoice::new(name, "")];
            }
            (PlaceholderKind::Other, _) => return Vec::from_iter(invented_name(&piece.text)),
            _ => {}
        }
        let repository = |image: &str| {
            image
                .rsplit('/')
                .next()
                .and_then(|it| it.split([':', '@']).next())
                .map(str::to_owned)
        };
        let is_meant = |it: &PlaceholderChoice| match (&piece.target, kind) {
            (Some(PlaceholderTarget::Named(name)), _) => it.is_named(name),
            (Some(PlaceholderTarget::Image(image)), _) => {
                it.image.as_deref().and_then(repository) == repository(image)
            }
            (Some(PlaceholderTarget::Here), _) => it.is_named(machine),
            (Some(PlaceholderTarget::Leader), _) => {
                it.is_named(members::manager(console).unwrap_or(machine))
            }
            (None, PlaceholderKind::Worker) => {
                members::role(console, &it.value) != Some(NodeRole::Manager)
            }
            (None, PlaceholderKind::Address)
                if PlaceholderKind::Worker.is_named_by(&piece.text) =>
            {
                members::role(console, &it.about) != Some(NodeRole::Manager)
            }
            (None, PlaceholderKind::Manager) => {
                members::role(console, &it.value) == Some(NodeRole::Manager)
            }
            (None, PlaceholderKind::Network) => {
                !["bridge", "docker_gwbridge", "host", "ingress", "none"]
                    .contains(&it.value.as_str())
            }
            (None, _) => true,
        };
        let mut found: Vec<_> = self
            .all(kind, machine)
            .into_iter()
            .filter(is_meant)
            .collect();
        if found.is_empty()
            && may_move
            && kind == PlaceholderKind::Container
            && !names_machine(&piece.text, machine)
        {
            for other in console
                .source()
                .nodes
                .iter()
                .filter(|it| it.name != machine)
            {
                found.extend(self.all(kind, &other.name).into_iter().filter(is_meant));
            }
        }
        if matches!(piece.target, Some(PlaceholderTarget::Named(_))) {
            // A name can match several tasks of a slot. Keep the newest, which is listed first.
            found.truncate(1);
        }
        // If the text is as long as a node ID, replace it with an ID, because a `node.id`
        // constraint takes no hostname.
        for node in found
            .iter_mut()
            .filter(|it| kind == PlaceholderKind::Node && piece.text.len() == it.about.len())
        {
            std::mem::swap(&mut node.value, &mut node.about);
        }
        found
    }

    /// Narrows `choices` to the value that a placeholder has had before, if it still fits.
    /// Otherwise puts the values of other placeholders last. `earlier` has the placeholders of the
    /// page so far, each with its value.
    pub(super) fn follow(
        &self,
        piece: &CommandPiece,
        earlier: &[(&String, &String)],
        choices: &mut Vec<PlaceholderChoice>,
    ) {
        use PlaceholderKind::{Manager, Node, Other, Worker};
        let own = placeholder_stem(&piece.text);
        let same = earlier.iter().find(|(text, _)| **text == piece.text);
        let same = same.or_else(|| {
            earlier
                .iter()
                .find(|(text, _)| !own.is_empty() && placeholder_stem(text) == own)
        });
        let is_taken = |value: &str| earlier.iter().any(|(_, it)| *it == value);
        if let Some((_, value)) = same {
            // A node stays the same when its role changes.
            let nodes = matches!(piece.placeholder, Some(Manager | Node | Worker))
                .then(|| self.nodes(Node));
            let mut present = choices.iter().chain(nodes.iter().flatten());
            let present =
                present.find(|it| !it.is_invented && [&it.value, &it.about].contains(value));
            // `<name>` alone may be the name of anything, so a new object does not take its value.
            let is_free_text = !own.is_empty() && choices.iter().any(|it| it.is_invented);
            if let Some(kept) = present
                .cloned()
                .or_else(|| is_free_text.then(|| PlaceholderChoice::new(value, "")))
            {
                *choices = vec![kept];
                return;
            }
        }
        if let (Some(Other), [name]) = (piece.placeholder, &mut choices[..])
            && is_taken(&name.value)
        {
            name.value = format!("{}-{}", name.value, earlier.len() + 1);
        }
        choices.order_by_key(|it| is_taken(&it.value));
    }

    fn all(&mut self, kind: PlaceholderKind, machine: &str) -> Vec<PlaceholderChoice> {
        use PlaceholderKind as Kind;
        let (console, machines) = (self.console, &self.console.source().nodes);
        self.expense.add(Expense::steps(machines.len() as u64));
        let manager = members::manager(console).unwrap_or(machine);
        let examples = |values: &[&str]| {
            values
                .iter()
                .map(|it| PlaceholderChoice::invented(it))
                .collect()
        };
        let (at, line) = match kind {
            Kind::Other => return Vec::new(),
            Kind::Number => return examples(&["3", "1", "5"]),
            Kind::Port => return examples(&["80", "8080"]),
            Kind::Image => return examples(&["nginx", "redis"]),
            Kind::Address => {
                return machines
                    .iter()
                    .map(|it| PlaceholderChoice::new(&it.address, &it.name))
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
                "for r in worker manager; do t=$(docker swarm join-token -q $r) && echo $t $r; done",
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
        let copy = self.copy.get_or_insert_with(|| {
            self.expense
                .add(Expense::work(console.simulation().record_count() as u64));
            console.clone()
        });
        let before = copy.simulation().swarm().kernel.meter.spent();
        let answer = copy.type_line(&format!("@{} sh -c {}", quoted(at), quoted(line)));
        self.expense.add(Expense::work(
            copy.simulation()
                .swarm()
                .kernel
                .meter
                .work_bytes_since(before),
        ));
        let rows = answer.text.lines().filter(|_| answer.exit_code == 0);
        let choices = rows.filter_map(|row| {
            let mut words = row.split(' ');
            let choice = PlaceholderChoice::new(words.next()?, words.next().unwrap_or_default());
            Some(PlaceholderChoice {
                image: words.next().map(str::to_owned),
                node: (kind == Kind::Container).then(|| at.to_owned()),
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
                .map(|it| PlaceholderChoice::new(&it.name, ""))
                .collect();
        }
        let (first, rest): (Vec<_>, Vec<_>) =
            kernel.store.nodes().rev().partition(|it| {
                (it.role == NodeRole::Manager) == (kind == PlaceholderKind::Manager)
            });
        first
            .iter()
            .chain(&rest)
            .map(|it| PlaceholderChoice::new(it.hostname(), &kernel.ids.text(it.id)))
            .collect()
    }
}

/// Returns whether a placeholder names a machine, as `<container of worker2>` names
/// `swarm-worker2`.
fn names_machine(placeholder: &str, machine: &str) -> bool {
    let placeholder = placeholder.to_ascii_lowercase();
    let mut words = placeholder.split(|it: char| !it.is_ascii_alphanumeric());
    let short = machine
        .rsplit(['-', '_'])
        .next()
        .filter(|it| it.starts_with(char::is_alphabetic));
    placeholder.starts_with(['<', '[', '{'])
        && short.map_or_else(
            || placeholder.contains(machine),
            |short| words.any(|it| it.eq_ignore_ascii_case(short)),
        )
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
    let [first, second] = [first, second].map(placeholder_stem);
    !first.contains(&second) && !second.contains(&first)
}

/// Derives a name for a new object from its placeholder: `<service name>` becomes `service-name`.
fn invented_name(placeholder: &str) -> Option<PlaceholderChoice> {
    let lower = placeholder.strip_prefix(['<', '[', '{'])?.to_lowercase();
    let words: Vec<&str> = lower
        .split(|it: char| !it.is_ascii_alphanumeric())
        .filter(|it| !it.is_empty())
        .collect();
    let name = words.join("-");
    Some(PlaceholderChoice::invented(if name.is_empty() {
        "example"
    } else {
        &name
    }))
}
