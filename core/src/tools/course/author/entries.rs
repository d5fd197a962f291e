//! Goals about labels, variables, networks, secrets and configs. Expectations have no fields for
//! these, so each goal asks docker for a list and looks for an entry.

use serde_json::json;

use super::facts::GoalFact;
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::docker::compose::LABEL_IMAGE;
use crate::docker::daemon::find;
use crate::run::scenario::{Claim, OutputClaim};
use crate::shell::quoted;
use crate::state::context::Context;
use crate::state::message::expect;
use crate::state::model::{FileReference, Labels, Service};

const LABEL: &str = "label";
/// The template that prints labels as JSON. The simulator's Go templates have no variables, so they
/// cannot loop over the keys of a map.
const LABELS: &str = "{{json .Spec.Labels}}";

/// An entry of a list that docker prints.
#[derive(PartialEq, Eq)]
struct ListEntry {
    /// The command that prints the list: labels as JSON, anything else with each entry in brackets.
    line: String,
    /// The name of the service or node that has the entry, or `None` for a list of the whole swarm.
    subject: Option<String>,
    kind: &'static str,
    /// A name, or `KEY=VALUE`.
    text: String,
}

/// Returns a goal for each entry that only one of the two swarms has. The goals run their commands
/// on the node `on`.
pub(super) fn of(on: &str, solved: &Context, unsolved: &Context) -> Vec<GoalFact> {
    let (with, without) = (entries(solved), entries(unsolved));
    let added = with.iter().filter(|it| !without.contains(it));
    let removed = without.iter().filter(|it| !with.contains(it));
    let added = added.map(|it| it.goal(on, true));
    added.chain(removed.map(|it| it.goal(on, false))).collect()
}

impl ListEntry {
    fn goal(&self, on: &str, is_there: bool) -> GoalFact {
        let (kind, text) = (self.kind, &*self.text);
        // A label or a variable counts as removed only if its key is gone. Another value is not
        // enough.
        let pair = text.split_once('=');
        let name = pair.map_or(text, |it| it.0);
        let (whole, start) = match pair {
            Some((key, value)) if kind == LABEL => (
                format!("{}:{}", json!(key), json!(value)),
                format!("{}:", json!(key)),
            ),
            Some((key, _)) => (format!("[{text}]"), format!("[{key}=")),
            None => (format!("[{text}]"), format!("[{text}]")),
        };
        let title = match (&self.subject, is_there) {
            (Some(subject), true) => expect::has(subject, kind, text),
            (Some(subject), false) => expect::has_no(subject, kind, name),
            (None, true) => expect::object_exists(kind, text),
            (None, false) => expect::object_is_gone(kind, name),
        };
        let claim = OutputClaim {
            line: self.line.clone(),
            on: on.to_owned(),
            contains: is_there.then_some(whole),
            lacks: (!is_there).then_some(start),
            equals: None,
            // Require the command to succeed, so that removing the whole service does not count as
            // removing the entry.
            exit_code: (!is_there).then_some(0),
        };
        GoalFact {
            claim: Claim::Output(claim),
            title: Some(title),
        }
    }
}

fn entries(context: &Context) -> Vec<ListEntry> {
    let mut all = Vec::new();
    let mut add = |subject: Option<&str>, kind, line: String, texts: Vec<String>| {
        all.extend(texts.into_iter().map(|text| ListEntry {
            line: line.clone(),
            subject: subject.map(str::to_owned),
            kind,
            text,
        }));
    };
    let store = &context.store;
    for node in store.nodes() {
        let (name, labels) = (node.hostname(), pairs(&node.spec.annotations.labels));
        add(Some(name), LABEL, inspect("node", LABELS, name), labels);
    }
    let networks = store.networks().map(|it| it.name().to_owned());
    let secrets = store.secrets().map(|it| it.annotations.name.clone());
    let configs = store.configs().map(|it| it.annotations.name.clone());
    for (kind, names) in [
        ("network", networks.collect()),
        ("secret", secrets.collect()),
        ("config", configs.collect()),
    ] {
        let line = format!("docker {kind} ls --format '[{{{{.Name}}}}]'");
        add(None, kind, line, names);
    }
    for service in store.services() {
        for (kind, line, texts) in of_service(context, service) {
            add(Some(service.name()), kind, line, texts);
        }
    }
    all
}

/// The lists of a service: the kind of their entries, the command that prints them, and the
/// entries.
fn of_service(context: &Context, service: &Service) -> [(&'static str, String, Vec<String>); 5] {
    let (name, task) = (service.name(), &service.spec.task);
    let of_container = |list: &str, field: &str| {
        let template = [
            "{{range .Spec.TaskTemplate.ContainerSpec.",
            list,
            "}}[{{.",
            field,
            "}}]{{end}}",
        ];
        inspect("service", &template.concat(), name)
    };
    let sources = |files: &[FileReference]| files.iter().map(|it| it.source.clone()).collect();
    let ids = "{{range .Spec.TaskTemplate.Networks}}{{.Target}} {{end}}";
    let network_names = format!(
        "ids=$({}) && for id in $ids; do docker network inspect --format '[{{{{.Name}}}}]' $id; done",
        inspect("service", ids, name)
    );
    let networks = task.networks.iter();
    let networks = networks.filter_map(|it| find::network(context, &it.target).ok());
    let (container, labels) = (&task.container, &service.spec.annotations.labels);
    [
        (LABEL, inspect("service", LABELS, name), pairs(labels)),
        ("variable", of_container("Env", ""), container.env.clone()),
        (
            "secret",
            of_container("Secrets", "SecretName"),
            sources(&container.runtime.secrets),
        ),
        (
            "config",
            of_container("Configs", "ConfigName"),
            sources(&container.runtime.configs),
        ),
        (
            "network",
            network_names,
            networks.map(|it| it.name().to_owned()).collect(),
        ),
    ]
}

fn inspect(kind: &str, template: &str, name: &str) -> String {
    format!(
        "docker {kind} inspect --format '{template}' {}",
        quoted(name)
    )
}

/// Returns the labels as `KEY=VALUE`, except for the labels that `docker stack deploy` adds.
fn pairs(labels: &Labels) -> Vec<String> {
    let own = labels.iter();
    own.filter(|(key, _)| ![LABEL_NAMESPACE, LABEL_IMAGE].contains(&key.as_str()))
        .map(|(key, value)| format!("{key}={value}"))
        .collect()
}
