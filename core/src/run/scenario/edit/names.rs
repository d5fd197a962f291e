//! The names in a change: the full name of a stack's service for its short one, and the names that
//! only a run can check.

use std::cell::RefCell;

use super::{EditError, EditKind, ScenarioEdit};
use crate::base::collections::FlatSet;
use crate::base::diagnostic::quoted_list;
use crate::docker::call::DryRun;
use crate::docker::cli::Invocation;
use crate::docker::compose::{StackOutline, scoped};
use crate::run::scenario::{Action, NODE_OF, NodeTerm, NodeTermKind, ParsedScenario};
use crate::shell::{Call, Files, HostShells, Line, Shell};
use crate::state::context::{AwaitedKind, AwaitedName};
use crate::state::model::{LABEL_NAMESPACE, TaskName};

/// The services that a scenario has from the start, or that its commands create.
#[derive(Default)]
struct DeclaredServices {
    names: FlatSet<String>,
    /// The short and the full name of each service of a stack.
    of_stacks: FlatSet<(String, String)>,
}

impl DeclaredServices {
    fn of(scenario: &ParsedScenario) -> Self {
        let mut all = Self::default();
        for spec in scenario.existing.services.iter().map(|it| &it.what) {
            all.names.insert(spec.name.clone());
            let stack = spec.labels.as_ref().and_then(|it| it.get(LABEL_NAMESPACE));
            if let Some(short) = stack.and_then(|it| spec.name.strip_prefix(&scoped(it, ""))) {
                all.of_stacks.insert((short.to_owned(), spec.name.clone()));
            }
        }
        let (mut client, mut dry_run) = (scenario.client(), DryRun::after(scenario.files.keys()));
        for step in &scenario.steps {
            if let Action::Run { on, line } = &step.action {
                client.stand_at(on);
                let see = &mut |call: &Call, caller: &HostShells| all.add_call(call, caller);
                dry_run.watched_line(&line.as_str().into(), &mut client, see);
            }
        }
        all
    }

    fn add_call(&mut self, call: &Call, client: &HostShells) {
        let Some(Invocation { path, matches }) = Invocation::of_call(call) else {
            return;
        };
        match (path.as_slice(), matches.args.first()) {
            (["service", "create"], _) => self.names.extend(matches.text("name")),
            (["stack", "deploy"], Some(stack)) => {
                for file in matches.texts("compose-file") {
                    let piped = call.input.as_ref().filter(|_| file == "-");
                    let text = piped.or_else(|| client.read(&file).ok());
                    for (short, _) in StackOutline::of(text.map_or("", |it| it)).services() {
                        let full = scoped(stack, short);
                        self.names.insert(full.clone());
                        self.of_stacks.insert((short.to_owned(), full));
                    }
                }
            }
            _ => {}
        }
    }

    /// Returns the service of a stack that `name` is short for. Returns `None` if there is none, or
    /// if a service has that very name.
    fn full_name(&self, name: &str) -> Result<Option<&str>, EditError> {
        if self.names.iter().any(|it| it == name) {
            return Ok(None);
        }
        let meant = self.of_stacks.iter().filter(|(short, _)| short == name);
        let meant: Vec<&str> = meant.map(|(_, full)| full.as_str()).collect();
        match meant[..] {
            [] => Ok(None),
            [only] => Ok(Some(only)),
            _ => Err(EditError::new(
                format!("several stacks have a service `{name}`"),
                format!("expected {}", quoted_list(meant.iter().copied())),
            )),
        }
    }
}

impl EditKind {
    /// Returns the texts that begin with the name of the service that the change is about. The
    /// names that a service `calls` are not among them, because the networks of a stack resolve
    /// short names themselves.
    fn service_texts(&mut self) -> Vec<&mut String> {
        match self {
            Self::Update(text)
            | Self::Fault(
                Action::Kill { task: text }
                | Action::Unhealthy { task: text }
                | Action::Calls { service: text, .. },
            ) => vec![text],
            Self::Spec(edit) => vec![&mut edit.from_start.service, &mut edit.from_start.written],
            _ => Vec::new(),
        }
    }
}

impl ParsedScenario {
    /// Replaces the short name of a stack's service in a change, so that its steps and overrides
    /// mean the same in a saved file. Reports still quote the change as it was written.
    pub(in crate::run::scenario) fn with_full_name(
        &self,
        mut edit: ScenarioEdit,
    ) -> Result<ScenarioEdit, EditError> {
        let node_words = edit.kind.node_words();
        if node_words.iter().any(|word| word.contains(NODE_OF)) {
            let services = DeclaredServices::of(self);
            let full_words = node_words
                .iter()
                .map(|word| self.with_full_tasks(word, &services));
            edit.kind
                .set_node_words(full_words.collect::<Result<_, _>>()?);
        }

        let texts = edit.kind.service_texts();
        if let Some(name) = texts
            .first()
            .map(|it| TaskName::parse(it).service.to_owned())
            && let Some(full) = DeclaredServices::of(self).full_name(&name)?
        {
            for text in texts {
                text.replace_range(..name.len(), full);
            }
        }
        Ok(edit)
    }

    /// Turns `node-of:db.1` into `node-of:shop_db.1`.
    fn with_full_tasks(
        &self,
        word: &str,
        services: &DeclaredServices,
    ) -> Result<String, EditError> {
        let mut terms = Vec::new();
        for term in NodeTerm::parse_among(word, &self.nodes) {
            if let NodeTermKind::NodeOf(task) = term.kind
                && let short = TaskName::parse(task).service
                && let Some(full) = services.full_name(short)?
            {
                terms.push(format!("{NODE_OF}{full}{}", &task[short.len()..]));
            } else {
                terms.push(term.text.to_owned());
            }
        }
        Ok(terms.join("+"))
    }

    /// Returns the names in the steps of a change that only a run can check.
    pub(super) fn awaited_names(&self, edit: &ScenarioEdit) -> Vec<AwaitedName> {
        // A command may use an image or a name for a container that belongs to no service.
        let is_typed = |name: &str| {
            let has_it = |line: &str| line.split([' ', '=']).any(|word| word == name);
            (self.steps.iter())
                .any(|it| matches!(&it.action, Action::Run { line, .. } if has_it(line)))
        };
        let node_words = edit.kind.node_words();
        let mut names: Vec<(AwaitedKind, &str)> = Vec::new();
        match &edit.kind {
            EditKind::Update(service) => names.push((AwaitedKind::Service, service)),
            EditKind::Spec(spec) if edit.moment.is_some() => {
                names.push((AwaitedKind::Service, &spec.from_start.service));
                names.extend(
                    spec.object
                        .iter()
                        .map(|(kind, name)| (*kind, name.as_str())),
                );
            }
            EditKind::Fault(Action::Kill { task } | Action::Unhealthy { task }) => {
                names.push((AwaitedKind::Service, TaskName::parse(task).service));
                names.push((AwaitedKind::Task, task));
            }
            EditKind::Fault(Action::Push { image }) if !is_typed(image) => {
                names.push((AwaitedKind::Image, image));
            }
            EditKind::Fault(Action::Calls { service, upstreams }) => {
                names.push((AwaitedKind::Service, service));
                let hosts = upstreams
                    .iter()
                    .filter_map(|it| it.split([':', '/']).next());
                // A name with a dot may be outside of the swarm.
                let hosts = hosts.filter(|it| !it.contains('.') && !is_typed(it));
                names.extend(hosts.map(|it| (AwaitedKind::Upstream, it)));
            }
            EditKind::Run(line) => {
                names = names_in(line);
                // Whether a machine of the scenario is in the swarm at that moment is a result of
                // the run.
                names.retain(|&(kind, name)| {
                    kind != AwaitedKind::NodeOrId || self.nodes.iter().all(|it| it.name != name)
                });
            }
            // Each of its parts is a change of its own.
            EditKind::Line(_) => return Vec::new(),
            _ => {}
        }

        for term in node_words
            .iter()
            .flat_map(|it| NodeTerm::parse_among(it, &self.nodes))
        {
            if let NodeTermKind::NodeOf(task) = term.kind {
                let service = TaskName::parse(task).service;
                names.push((AwaitedKind::Service, service));
                if task != service {
                    names.push((AwaitedKind::Task, task));
                }
            }
        }

        let names = names.into_iter().map(|(kind, name)| AwaitedName {
            kind,
            name: name.to_owned(),
            written: edit.setting.to_string(),
        });
        names.collect()
    }
}

/// Returns the services and nodes that the docker commands of a line need. A name that the line
/// does not spell out is left out, because it depends on a variable or on the output of a command.
fn names_in(line: &str) -> Vec<(AwaitedKind, &str)> {
    let names = RefCell::new(Vec::new());
    let note = |call: &Call| {
        let Some(Invocation { path, matches }) = Invocation::of_call(call) else {
            return false;
        };
        let kind = match path.as_slice() {
            [
                "service",
                "inspect" | "ps" | "rm" | "rollback" | "scale" | "update",
            ] => AwaitedKind::ServiceOrId,
            ["node", _] => AwaitedKind::NodeOrId,
            _ => return false,
        };
        let operands = matches.args.iter().filter_map(|it| it.split('=').next());
        let operands =
            operands.filter(|it| !it.is_empty() && (kind, *it) != (AwaitedKind::NodeOrId, "self"));
        let words = line.split(|it: char| it.is_whitespace() || "=;&|()'\"".contains(it));
        let spelled = operands.filter_map(|name| words.clone().find(|it| *it == name));
        names.borrow_mut().extend(spelled.map(|it| (kind, it)));
        false
    };
    Line::from(line).forecast((&Shell::default(), &Files::default()), false, &note);
    names.into_inner()
}
