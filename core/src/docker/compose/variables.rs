//! The variables that stack files take from the client's environment.

use std::cell::RefCell;

use super::normal::{pairs, texts};
use super::parse::parse;
use super::template::substitute;
use super::value::{ComposeNode, ComposeValue};
use crate::shell::{HostShells, absolute, directory};

/// A variable, and where a stack file uses it.
#[derive(Clone, Debug)]
pub(crate) struct VariableUse {
    pub(crate) name: String,
    /// The keys that lead to the value, such as `services`, `web`, `command`.
    pub(crate) path: Vec<String>,
}

/// The variables that stack files substitute, or pass on to containers. None if they have no services.
pub(crate) fn variable_uses(client: &HostShells, names: &[String]) -> Option<Vec<VariableUse>> {
    let first = client.path(names.first()?);
    let (mut uses, mut has_services) = (Vec::new(), false);
    for file in names
        .iter()
        .filter_map(|it| parse(client.read(it).ok()?).ok())
    {
        substituted(&file.root, &mut Vec::new(), &mut uses);
        for service in file.root.at("services").entries() {
            has_services = true;
            let expanded =
                |text: String| substitute(&text, &|name| client.variable(name)).unwrap_or(text);
            let mut passed = pairs(service.value.at("environment"));
            for name in texts(service.value.at("env_file"))
                .into_iter()
                .map(expanded)
            {
                let text = client.read(&absolute(directory(&first), &name));
                let lines = text.iter().flat_map(|text| text.lines());
                passed.extend(lines.map(|line| {
                    let (name, value) = line.split_once('=').unwrap_or((line, ""));
                    (name.trim().to_owned(), Some(value.to_owned()))
                }));
            }
            // Docker fills in an empty value, too.
            passed.retain(|(_, value)| value.clone().map(expanded).is_none_or(|it| it.is_empty()));
            uses.extend(passed.into_iter().map(|(name, _)| {
                VariableUse {
                    name,
                    path: ["services", &service.key, "environment"]
                        .map(str::to_owned)
                        .into(),
                }
            }));
        }
    }
    has_services.then_some(uses)
}

fn substituted(node: &ComposeNode, path: &mut Vec<String>, uses: &mut Vec<VariableUse>) {
    match &node.data {
        ComposeValue::Text(text) => {
            let names = RefCell::new(Vec::new());
            // Loading the files reports invalid variables.
            let _ = substitute(text, &|name| {
                names.borrow_mut().push(name.to_owned());
                None
            });
            uses.extend(names.into_inner().into_iter().map(|name| VariableUse {
                name,
                path: path.clone(),
            }));
        }
        ComposeValue::List(items) => items.iter().for_each(|it| substituted(it, path, uses)),
        ComposeValue::Map(entries) => {
            for entry in entries {
                path.push(entry.key.clone());
                substituted(&entry.value, path, uses);
                path.pop();
            }
        }
        _ => {}
    }
}
