//! Handles stacks that docker refuses. An unset variable can get a placeholder, and one refused
//! stack in a folder does not prevent a report on the others.

use super::StackProject;
use super::files::is_named_for_compose;
use crate::base::go_template::is_unsupported;
use crate::base::mask::ValueMask;
use crate::base::time::MINUTE;
use crate::docker::compose::{self, StackOutline, StackText};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{RunLimit, RunOptions, Simulation};
use crate::shell::HostShells;
use crate::tools::plan::{self, Deployment, PlanOptions};

/// The first port number that is used as a placeholder for an unset variable.
const FIRST_PORT: usize = 18_000;

/// Why a stack is left out.
#[derive(Clone, Debug)]
pub(super) struct StackRefusal {
    pub(super) text: String,
    /// Where docker's error begins in the text.
    error_at: usize,
}

impl StackProject {
    /// Hides the values that docker quotes in its [refusals](Self::refusals).
    pub fn mask_refusals(&mut self, mask: &ValueMask) {
        for (_, refusal) in &mut self.refused {
            let error = refusal.text.split_off(refusal.error_at);
            refusal.text += &mask.text(&error);
        }
    }

    /// Allows placeholders for unset variables on a generated cluster, if docker refuses a stack
    /// without them. This is for commands that examine the running stack. A plan has to show the
    /// refusal instead.
    pub const fn allow_made_up_variables(&mut self) {
        self.makes_up_variables = true;
    }

    pub(super) fn generate_unset_variables(&mut self) {
        for stack in self.stacks.clone() {
            let unset = compose::unset_variables(&self.client, &stack.files);
            if unset.is_empty() || self.refusal(&stack, &self.client).is_none() {
                continue;
            }
            let (mut client, (texts, _)) = (
                self.client.clone(),
                compose::stack_texts(&self.client, &stack.files),
            );
            for (index, name) in unset.iter().enumerate() {
                client.set_variable(
                    name,
                    stand_in(name, "", &texts, self.made_up_variables.len() + index),
                );
            }
            if self.refusal(&stack, &client).is_none() {
                self.client = client;
                self.made_up_variables.extend(unset);
            }
        }
    }

    /// Skips stacks found in folders that are only meant for Compose, if another stack is left.
    /// Their files have Compose's names and keys, and no swarm keys. Either docker refuses them, or
    /// they build images while another file is not named for Compose.
    pub(super) fn skip_files_for_compose(&mut self) {
        let has_swarm_file = self
            .stacks
            .iter()
            .flat_map(|it| &it.files)
            .any(|it| !is_named_for_compose(it));
        let is_for_compose = |stack: &Deployment| {
            let outlines = || {
                stack
                    .files
                    .iter()
                    .filter_map(|it| self.files.get(it))
                    .map(|it| StackOutline::of(it))
            };
            self.found.contains(&stack.files[0])
                && stack.files.iter().all(|it| is_named_for_compose(it))
                && outlines().any(|it| it.has_compose_keys())
                && !outlines().any(|it| it.has_swarm_keys())
                && (has_swarm_file && outlines().any(|it| it.builds_images())
                    || self.refusal(stack, &self.client).is_some())
        };
        let (skipped, kept): (Vec<_>, Vec<_>) = self
            .stacks
            .iter()
            .cloned()
            .partition(|it| self.stacks.len() > 1 && is_for_compose(it));
        if !kept.is_empty() {
            self.for_compose
                .extend(skipped.into_iter().flat_map(|it| it.files));
            self.stacks = kept;
        }
    }

    /// Leaves out the stacks that were found in folders and that docker refuses, unless no stack
    /// would be left.
    pub(super) fn leave_out_refused(&mut self) {
        let refusal = |stack: &Deployment| {
            let is_optional = self.stacks.len() > 1 && self.found.contains(&stack.files[0]);
            let why = is_optional.then(|| self.refusal(stack, &self.client))??;
            // An error about an unsupported template quotes the whole template, so keep only its
            // last clause.
            let (because, error) = match why.rsplit_once(": ").filter(|_| is_unsupported(&why)) {
                Some((_, what)) => ("a template in it is not simulated", what),
                None => ("docker refuses it", why.as_str()),
            };
            let beginning = format!(
                "{} is left out, because {because}: ",
                self.relative(&stack.files[0])
            );
            Some(StackRefusal {
                error_at: beginning.len(),
                text: beginning + &self.relative(error),
            })
        };
        let all: Vec<Option<StackRefusal>> = self.stacks.iter().map(refusal).collect();
        if all.iter().any(Option::is_none) {
            for (stack, why) in std::mem::take(&mut self.stacks).into_iter().zip(all) {
                match why {
                    Some(why) => self.refused.push((stack, why)),
                    None => self.stacks.push(stack),
                }
            }
        }
    }

    /// Why docker refuses a stack even on a swarm that has nothing else.
    fn refusal(&self, stack: &Deployment, client: &HostShells) -> Option<String> {
        let (mut alone, _) = ParsedScenario::parse("cluster: {managers: 1}").ok()?;
        plan::share_variables(&mut alone, client);
        let named = compose::file_uses(client, &stack.files)
            .into_iter()
            .map(|it| it.0);
        for path in named.chain(stack.files.iter().cloned()) {
            alone
                .files
                .extend(self.files.get(&path).map(|text| (path, text.clone())));
        }
        plan::assume_external(&mut alone, client, &stack.files, &[]);
        let mut run = Simulation::start(&alone, &RunOptions::default()).ok()?;
        let process = run.type_line(
            alone.first_manager(),
            &stack.line(&alone, &PlanOptions::default()),
        );
        run.run_while(RunLimit::until(run.moment().time + MINUTE), |it| {
            it.is_waiting(process)
        });
        let error = &run.failed_lines().first()?.error;
        Some(error.split_whitespace().collect::<Vec<_>>().join(" "))
    }
}

/// Returns a placeholder for an unset variable that is valid where the stack files use it. Where
/// any word will do, that is `prefix` and the variable's name. Placeholders with different numbers
/// are different ports.
pub(super) fn stand_in(name: &str, prefix: &str, texts: &[StackText], number: usize) -> String {
    let word = prefix.to_owned()
        + &name
            .trim_matches('_')
            .to_ascii_lowercase()
            .replace('_', "-");
    let special = texts.iter().find_map(|text| {
        let (_, place) = text.variables.iter().find(|it| it.0 == name)?;
        let (before, after) = text.expanded.split_at_checked(place.start)?;
        let is_free = text
            .path
            .iter()
            .any(|it| it == "environment" || it == "labels");
        Some(match text.path.last().filter(|_| !is_free)?.as_str() {
            "ports" if after.matches(':').count() > 1 => "0.0.0.0".to_owned(),
            "ports" | "published" => (FIRST_PORT + number).to_string(),
            "replicas"
            | "cpus"
            | "parallelism"
            | "max_attempts"
            | "max_replicas_per_node"
            | "retries" => "1".to_owned(),
            "delay" | "interval" | "monitor" | "start_period" | "stop_grace_period" | "timeout"
            | "window" => "30s".to_owned(),
            "memory" => "256M".to_owned(),
            "volumes" | "device" if before.is_empty() || before.ends_with(':') => {
                format!("/srv/{word}")
            }
            _ => return None,
        })
    });
    special.unwrap_or(word)
}
