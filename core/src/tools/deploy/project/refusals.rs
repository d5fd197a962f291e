//! Handles stacks that docker refuses. An unset variable can get a placeholder, and one refused
//! stack of a folder does not prevent a report on the others.

use super::StackProject;
use super::files::is_named_for_compose;
use crate::base::collections::FlatMap;
use crate::base::diagnostic::Diagnostics;
use crate::base::go_template::is_unsupported;
use crate::base::mask::ValueMask;
use crate::base::time::MINUTE;
use crate::docker::compose::{self, StackText};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{RunLimit, RunOptions, Simulation};
use crate::shell::HostShells;
use crate::tools::deploy::plan::{self, Deployment, PlanOptions};

/// The first port number that is used as a placeholder for an unset variable.
const FIRST_PORT: usize = 18_000;

/// The values that are made up for unset variables, by their names.
type Placeholders = FlatMap<String, String>;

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

    /// Gives placeholders to the unset variables without which docker refuses a stack. The others
    /// stay empty, as they do in a stack that docker takes.
    pub(super) fn generate_unset_variables(&mut self) {
        let mut placeholder_count = 0;
        for stack in self.stacks.clone() {
            let unset = compose::unset_variables(&self.client, &stack.files);
            if unset.is_empty() || self.refusal(&stack, &self.client).is_none() {
                continue;
            }

            let texts = compose::stack_texts(&self.client, &stack.files).texts;
            let mut placeholders = Placeholders::new();
            for name in unset {
                let value = placeholder(&name, "", &texts, placeholder_count);
                placeholders.insert(name, value);
                placeholder_count += 1;
            }
            if self
                .refusal(&stack, &self.client_with(&placeholders))
                .is_some()
            {
                continue;
            }

            let names: Vec<String> = placeholders.keys().cloned().collect();
            self.drop_needless(&stack, &mut placeholders, &names);
            self.client = self.client_with(&placeholders);
            self.made_up_variables.extend(placeholders.keys().cloned());
        }
    }

    /// Removes those of the `names` from the placeholders without which docker still takes a stack.
    /// Most variables are optional, so it tries them in halves and not one by one.
    fn drop_needless(&self, stack: &Deployment, placeholders: &mut Placeholders, names: &[String]) {
        let mut fewer = placeholders.clone();
        for name in names {
            fewer.remove(name);
        }

        if self.refusal(stack, &self.client_with(&fewer)).is_none() {
            *placeholders = fewer;
        } else if names.len() > 1 {
            let (first_half, second_half) = names.split_at(names.len() / 2);
            self.drop_needless(stack, placeholders, first_half);
            self.drop_needless(stack, placeholders, second_half);
        }
    }

    fn client_with(&self, placeholders: &Placeholders) -> HostShells {
        let mut client = self.client.clone();
        for (name, value) in placeholders {
            client.set_variable(name, value);
        }
        client
    }

    /// Skips stacks found in folders that are only meant for Compose, if another stack is left.
    pub(in crate::tools::deploy) fn skip_files_for_compose(&mut self) {
        if self.stacks.len() <= 1 {
            return;
        }

        let has_swarm_file = self
            .stacks
            .iter()
            .flat_map(|it| &it.files)
            .any(|it| !is_named_for_compose(it));
        let (skipped, kept): (Vec<_>, Vec<_>) = self
            .stacks
            .iter()
            .cloned()
            .partition(|stack| self.is_for_compose(stack, has_swarm_file));

        if !kept.is_empty() {
            self.for_compose
                .extend(skipped.into_iter().flat_map(|it| it.files));
            self.stacks = kept;
        }
    }

    /// Whether a stack from a folder is only meant for Compose. Its files have Compose's names and
    /// keys, and no swarm keys. Either docker refuses them, or they build images while the project
    /// has a file that is not named for Compose (`has_swarm_file`).
    fn is_for_compose(&self, stack: &Deployment, has_swarm_file: bool) -> bool {
        let outlines = || self.outlines_of(stack);
        let looks_like_compose = self.is_discovered(stack)
            && stack.files.iter().all(|it| is_named_for_compose(it))
            && outlines().any(|it| it.has_compose_keys())
            && !outlines().any(|it| it.has_swarm_keys());
        if !looks_like_compose {
            return false;
        }

        has_swarm_file && outlines().any(|it| it.builds_images())
            || self.refusal(stack, &self.client).is_some()
    }

    /// Leaves out the stacks of folders that docker refuses even on a swarm that has nothing else.
    pub(super) fn leave_out_refused(&mut self) {
        let mut refusals = Vec::new();
        for stack in &self.stacks {
            let error = if self.is_optional(stack) {
                self.refusal(stack, &self.client)
            } else {
                None
            };
            refusals.push(error.map(|it| self.explain_refusal(stack, "docker refuses it", &it)));
        }
        self.leave_out(refusals);
    }

    /// Deploys the stacks to a cluster in their order, and leaves out those of folders that docker
    /// refuses there, as for a port that an earlier stack has taken.
    pub fn leave_out_refused_on(
        &mut self,
        cluster: &ParsedScenario,
        options: &RunOptions,
    ) -> Result<(), Diagnostics> {
        if !self.stacks.iter().any(|it| self.is_optional(it)) {
            return Ok(());
        }

        let mut cluster = cluster.clone();
        let mut run = self.settle(&mut cluster, options)?;
        let mut refusals = Vec::new();
        for stack in &self.stacks {
            // Docker keeps the services that it has created before an error.
            let mut attempt = run.fork();
            let refusal = match deploy(stack, &cluster, &mut attempt) {
                Some(error) if self.is_optional(stack) => {
                    let because = "docker refuses it on this swarm";
                    Some(self.explain_refusal(stack, because, &error))
                }
                _ => {
                    run = attempt;
                    None
                }
            };
            refusals.push(refusal);
        }
        self.leave_out(refusals);
        Ok(())
    }

    /// Whether a command goes on without a stack. It does not if the user has named its files.
    fn is_optional(&self, stack: &Deployment) -> bool {
        self.stacks.len() > 1
            && (self.is_discovered(stack) || self.stated_names.contains(&stack.stack))
    }

    /// Leaves out each stack that has a refusal, unless no stack would be left.
    fn leave_out(&mut self, refusals: Vec<Option<StackRefusal>>) {
        if refusals.iter().all(Option::is_some) {
            return;
        }

        for (stack, refusal) in std::mem::take(&mut self.stacks).into_iter().zip(refusals) {
            match refusal {
                Some(refusal) => self.refused.push((stack, refusal)),
                None => self.stacks.push(stack),
            }
        }
    }

    fn explain_refusal(&self, stack: &Deployment, because: &str, error: &str) -> StackRefusal {
        let (because, error) = match error.rsplit_once(": ") {
            // An error about an unsupported template quotes the whole template, so keep only its
            // last clause.
            Some((_, last_clause)) if is_unsupported(error) => {
                ("a template in it is not simulated", last_clause)
            }
            _ => (because, error),
        };

        // Stated stacks may share their first file.
        let subject = if self.stated_names.contains(&stack.stack) {
            format!("the stack {}", stack.stack)
        } else {
            self.relative(&stack.files[0])
        };
        let beginning = format!("{subject} is left out, because {because}: ");
        StackRefusal {
            error_at: beginning.len(),
            text: beginning + &self.relative(error),
        }
    }

    /// Why docker refuses a stack even on a swarm that has nothing else.
    fn refusal(&self, stack: &Deployment, client: &HostShells) -> Option<String> {
        let (mut cluster, _) = ParsedScenario::parse("cluster: {managers: 1}").ok()?;
        plan::share_variables(&mut cluster, client);
        let referred = compose::file_uses(client, &stack.files);
        for path in referred.keys().chain(&stack.files) {
            if let Some(text) = self.files.get(path) {
                cluster.files.insert(path.clone(), text.clone());
            }
        }
        plan::assume_external(&mut cluster, client, &stack.files, &[]);

        let mut run = Simulation::start(&cluster, &RunOptions::default()).ok()?;
        deploy(stack, &cluster, &mut run)
    }
}

/// Types the command that deploys a stack, and returns its error on one line if it fails.
fn deploy(stack: &Deployment, cluster: &ParsedScenario, run: &mut Simulation) -> Option<String> {
    let earlier_failure_count = run.failed_lines().len();
    let line = stack.line(cluster, &PlanOptions::default());
    let process = run.type_line(cluster.first_manager(), &line);
    let limit = RunLimit::until(run.moment().time + MINUTE);
    run.run_while(limit, |run| run.is_waiting(process));

    let error = &run.failed_lines().get(earlier_failure_count)?.error;
    Some(error.split_whitespace().collect::<Vec<_>>().join(" "))
}

/// Returns a placeholder for an unset variable that is valid where the stack files use it. Where
/// any word will do, that is `prefix` and the variable's name. Placeholders with different numbers
/// are different ports.
pub(in crate::tools::deploy) fn placeholder(
    name: &str,
    prefix: &str,
    texts: &[StackText],
    number: usize,
) -> String {
    let lowercase = name.trim_matches('_').to_ascii_lowercase();
    let word = format!("{prefix}{}", lowercase.replace('_', "-"));
    texts
        .iter()
        .find_map(|text| typed_placeholder(name, text, &word, number))
        .unwrap_or(word)
}

/// Returns a placeholder for the variable `name` in `text`, if its key needs a port, a number, a
/// duration, a size or a path. Returns `None` if the plain placeholder `word` will do. `number`
/// counts the placeholders, so that each gets another port.
fn typed_placeholder(name: &str, text: &StackText, word: &str, number: usize) -> Option<String> {
    // The unset variable has expanded to nothing, so the two halves are the text around it.
    let place = &text.variables.iter().find(|it| it.name == name)?.range;
    let (before, after) = text.expanded.split_at_checked(place.start)?;

    // The keys of variables and labels are the user's, and say nothing about the type.
    if text
        .path
        .iter()
        .any(|key| key == "environment" || key == "labels")
    {
        return None;
    }

    Some(match text.path.last()?.as_str() {
        // The variable is the first part of `ADDRESS:PUBLISHED:TARGET`.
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
        // Where docker takes only some words, its default stands in.
        "order" => "stop-first".to_owned(),
        "failure_action" => "pause".to_owned(),
        "condition" => "any".to_owned(),
        "endpoint_mode" => "vip".to_owned(),
        "protocol" => "tcp".to_owned(),
        "mode" if text.path.iter().any(|key| key == "deploy") => "replicated".to_owned(),
        "mode" if text.path.iter().any(|key| key == "ports") => "ingress".to_owned(),
        // The variable begins the source or the target of a mount.
        "volumes" | "device" if before.is_empty() || before.ends_with(':') => {
            format!("/srv/{word}")
        }
        _ => return None,
    })
}
