//! The services that a fix must not edit, because several stacks deploy them from one file.
//!
//! A fix is tested on one stack. In a shared file it also reaches the others, whose data is on
//! other nodes: a pin would move them, and a restart may.

use super::StackProject;
use crate::base::collections::{FlatMap, FlatSet};
use crate::docker::compose;
use crate::tools::deploy::plan::Deployment;

/// For each file of several stacks, the services that have volumes in one of those stacks.
#[derive(Clone, Debug, Default)]
pub(in crate::tools::deploy) struct SharedFiles(FlatMap<String, FlatSet<String>>);

impl SharedFiles {
    pub(super) fn new(project: &StackProject) -> Self {
        let mut stacks_by_file: FlatMap<&String, Vec<&Deployment>> = FlatMap::new();
        for stack in &project.stacks {
            for file in &stack.files {
                stacks_by_file.entry(file).or_default().push(stack);
            }
        }

        let mut shared = FlatMap::new();
        for (file, stacks) in stacks_by_file {
            if stacks.len() > 1 {
                let services = stacks
                    .iter()
                    .flat_map(|stack| services_with_volumes(project, stack));
                shared.insert(file.clone(), services.collect());
            }
        }
        Self(shared)
    }

    /// Whether an edit of a service in a file can harm the data of another stack.
    pub(super) fn endangers_data(&self, file: &str, service: &str) -> bool {
        self.0.get(file).is_some_and(|it| it.contains(service))
    }
}

/// Reads the texts and not the specs, since docker may refuse the stack for lack of a variable.
fn services_with_volumes(project: &StackProject, stack: &Deployment) -> Vec<String> {
    let texts = compose::stack_texts(&project.client, &stack.files).texts;
    texts
        .iter()
        .filter_map(|text| match &text.path[..] {
            [top, name, key, ..] if top == "services" && key == "volumes" => Some(name.clone()),
            _ => None,
        })
        .collect()
}
