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
pub(super) fn candidate_goals(on: &str, solved: &Context, unsolved: &Context) -> Vec<GoalFact> {
    let with = entries(solved);
    let without = entries(unsolved);

    let added = with
        .iter()
        .filter(|entry| !without.contains(entry))
        .map(|entry| entry.presence_goal(on));
    let removed = without
        .iter()
        .filter(|entry| !with.contains(entry))
        .map(|entry| entry.absence_goal(on));
    added.chain(removed).collect()
}

impl ListEntry {
    fn presence_goal(&self, on: &str) -> GoalFact {
        let text = self.text.as_str();
        let printed = match text.split_once('=') {
            Some((key, value)) if self.kind == LABEL => format!("{}:{}", json!(key), json!(value)),
            _ => format!("[{text}]"),
        };
        let title = match &self.subject {
            Some(subject) => expect::has(subject, self.kind, text),
            None => expect::object_exists(self.kind, text),
        };

        GoalFact {
            claim: Claim::Output(OutputClaim {
                contains: Some(printed),
                ..self.empty_claim(on)
            }),
            title: Some(title),
        }
    }

    fn absence_goal(&self, on: &str) -> GoalFact {
        // A label or a variable counts as removed only if its key is gone. Another value is not
        // enough.
        let text = self.text.as_str();
        let (name, printed) = match text.split_once('=') {
            Some((key, _)) if self.kind == LABEL => (key, format!("{}:", json!(key))),
            Some((key, _)) => (key, format!("[{key}=")),
            None => (text, format!("[{text}]")),
        };
        let title = match &self.subject {
            Some(subject) => expect::has_no(subject, self.kind, name),
            None => expect::object_is_gone(self.kind, name),
        };

        GoalFact {
            claim: Claim::Output(OutputClaim {
                lacks: Some(printed),
                // Require the command to succeed, so that removing the whole service does not count
                // as removing the entry.
                exit_code: Some(0),
                ..self.empty_claim(on)
            }),
            title: Some(title),
        }
    }

    /// Returns a claim that prints the list on the node `on`, and checks nothing yet.
    fn empty_claim(&self, on: &str) -> OutputClaim {
        OutputClaim {
            line: self.line.clone(),
            on: on.to_owned(),
            contains: None,
            lacks: None,
            equals: None,
            exit_code: None,
        }
    }
}

/// A list that a docker command prints.
struct InspectedList {
    kind: &'static str,
    /// The command that prints the list.
    line: String,
    texts: Vec<String>,
}

impl InspectedList {
    fn into_entries(self, subject: Option<&str>) -> impl Iterator<Item = ListEntry> {
        let Self { kind, line, texts } = self;
        texts.into_iter().map(move |text| ListEntry {
            line: line.clone(),
            subject: subject.map(str::to_owned),
            kind,
            text,
        })
    }
}

/// Returns the entries of all lists of the nodes, the swarm and the services.
fn entries(context: &Context) -> Vec<ListEntry> {
    let store = &context.store;
    let mut entries = Vec::new();

    for node in store.nodes() {
        let labels = InspectedList {
            kind: LABEL,
            line: inspect("node", LABELS, node.hostname()),
            texts: user_labels(&node.spec.annotations.labels),
        };
        entries.extend(labels.into_entries(Some(node.hostname())));
    }

    let networks = store.networks().map(|it| it.name().to_owned());
    let secrets = store.secrets().map(|it| it.annotations.name.clone());
    let configs = store.configs().map(|it| it.annotations.name.clone());
    for (kind, texts) in [
        ("network", networks.collect()),
        ("secret", secrets.collect()),
        ("config", configs.collect()),
    ] {
        let line = format!("docker {kind} ls --format '[{{{{.Name}}}}]'");
        entries.extend(InspectedList { kind, line, texts }.into_entries(None));
    }

    for service in store.services() {
        for list in service_lists(context, service) {
            entries.extend(list.into_entries(Some(service.name())));
        }
    }
    entries
}

/// Returns the lists of a service, each with the command that prints it and its current entries.
fn service_lists(context: &Context, service: &Service) -> [InspectedList; 5] {
    let name = service.name();
    let task = &service.spec.task;
    let sources = |files: &[FileReference]| files.iter().map(|it| it.source.clone()).collect();
    let networks = task
        .networks
        .iter()
        .filter_map(|attachment| find::network(context, &attachment.target).ok())
        .map(|network| network.name().to_owned());

    [
        InspectedList {
            kind: LABEL,
            line: inspect("service", LABELS, name),
            texts: user_labels(&service.spec.annotations.labels),
        },
        InspectedList {
            kind: "variable",
            line: inspect_container_list(name, "Env", "."),
            texts: task.container.env.clone(),
        },
        InspectedList {
            kind: "secret",
            line: inspect_container_list(name, "Secrets", ".SecretName"),
            texts: sources(&task.container.runtime.secrets),
        },
        InspectedList {
            kind: "config",
            line: inspect_container_list(name, "Configs", ".ConfigName"),
            texts: sources(&task.container.runtime.configs),
        },
        InspectedList {
            kind: "network",
            line: inspect_network_names(name),
            texts: networks.collect(),
        },
    ]
}

/// Returns the command that prints a `field` of each entry in a `list` of a service's container
/// spec. `field` is written as in a Go template, where `.` is the entry itself.
fn inspect_container_list(service: &str, list: &str, field: &str) -> String {
    let template = [
        "{{range .Spec.TaskTemplate.ContainerSpec.",
        list,
        "}}[{{",
        field,
        "}}]{{end}}",
    ];
    inspect("service", &template.concat(), service)
}

/// Returns the command that prints the names of a service's networks. Its spec has only their IDs.
fn inspect_network_names(service: &str) -> String {
    let ids = "{{range .Spec.TaskTemplate.Networks}}{{.Target}} {{end}}";
    format!(
        "ids=$({}) && for id in $ids; do \
         docker network inspect --format '[{{{{.Name}}}}]' $id; done",
        inspect("service", ids, service)
    )
}

fn inspect(kind: &str, template: &str, name: &str) -> String {
    format!(
        "docker {kind} inspect --format '{template}' {}",
        quoted(name)
    )
}

/// Returns the labels as `KEY=VALUE`, except for the labels that `docker stack deploy` adds.
fn user_labels(labels: &Labels) -> Vec<String> {
    labels
        .iter()
        .filter(|(key, _)| ![LABEL_NAMESPACE, LABEL_IMAGE].contains(&key.as_str()))
        .map(|(key, value)| format!("{key}={value}"))
        .collect()
}
