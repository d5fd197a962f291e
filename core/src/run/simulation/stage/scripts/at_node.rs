//! `@NODE` at the start of a pipeline hands all of it to the shell of that node, in a step as in
//! the console. So its substitutions, patterns and redirections are those of that node.
//!
//! Up to 0.6, a step handed over only the first program, as `ssh` does. Stored scenarios rely on
//! that, so a step has three additions: the node sees the variables of the step, a command beside
//! the first program goes to the step's node if only a manager can run it, and the error about a
//! file that is at the other of the two nodes suggests `ssh`.

use std::sync::Arc;

use super::{RunningScript, Stage};
use crate::docker::call::ParsedCall;
use crate::docker::cli::Invocation;
use crate::run::scenario::addressed;
use crate::run::simulation::machines::Machine;
use crate::shell::syntax::{Item, Script, Target};
use crate::shell::{BuiltPipeline, Call, Files, Line, Shell, differing};
use crate::state::context::GapKind;
use crate::state::model::NodeRole;

/// With this first argument, `@NODE` takes the text of a pipeline, as `sh -c` does.
const PIPELINE_OPTION: &str = "-c";

/// A pipeline that a step has handed to the shell of another node.
#[derive(Clone, Debug)]
pub(super) struct HandedPipeline {
    script: Arc<Script>,
    /// The machine whose shell has handed it over.
    origin: Machine,
    /// The files of the named node before the pipeline.
    files_before: Files,
}

/// A file that a script has missed because `@NODE` works on the files of that node.
#[derive(Clone, Debug)]
pub(super) struct MisplacedFile {
    pub(super) path: String,
    pub(super) hint: String,
}

impl HandedPipeline {
    pub(super) const fn new(script: Arc<Script>, origin: Machine, files_before: Files) -> Self {
        Self {
            script,
            origin,
            files_before,
        }
    }

    /// Whether the first command of the pipeline has such a redirection.
    fn redirects(&self, matches_target: fn(&Target) -> bool) -> bool {
        let first = self.script.items.first().and_then(|it| it.commands.first());
        first.is_some_and(|command| {
            let mut redirections = command.redirections.iter();
            redirections.any(|it| matches_target(&it.target))
        })
    }

    /// Whether the pipeline may write a file that `ssh` would leave at the calling node.
    fn may_write_beside_program(&self) -> bool {
        self.script.items.iter().any(|it| it.commands.len() > 1)
            || self.redirects(|target| matches!(target, Target::Write(_) | Target::Append(_)))
    }
}

/// Returns the script of a line in which each pipeline after `@NODE` has become one quoted operand,
/// which the calling shell does not expand. `None` if that changes nothing.
pub(super) fn hand_over_pipelines(line: &Line) -> Option<Arc<Script>> {
    if !line.text().contains('@') {
        return None;
    }

    let mut items = Vec::new();
    let mut has_changed = false;
    for (joint, pipeline) in line.pipelines_of_all_lines() {
        let handed_over = hand_over(&pipeline);
        has_changed |= handed_over.is_some();

        let pipeline = handed_over.unwrap_or(pipeline);
        if let Some((first, later)) = pipeline.script().ok()?.items.split_first() {
            items.push(Item {
                joint,
                ..first.clone()
            });
            items.extend_from_slice(later);
        }
    }
    has_changed.then(|| Arc::new(Script { items }))
}

/// Returns the call that lets a node read a pipeline. Plain words mean the same in every shell, so
/// they need none.
fn hand_over(pipeline: &Line) -> Option<Line> {
    let (node, command) = addressed(pipeline.text())?;
    if pipeline.plain_words().is_some() {
        return None;
    }
    Some(BuiltPipeline::exact(&[&format!("@{node}"), PIPELINE_OPTION, command]).line())
}

/// Returns the pipeline in the arguments of `@NODE`, if they hand one over.
pub(in crate::run::simulation::stage) fn handed_line(arguments: &[String]) -> Option<Line> {
    match arguments {
        [option, text] if option == PIPELINE_OPTION => Some(Line::from(text.as_str())),
        _ => None,
    }
}

/// Gives the shell of a node the caller's variables that a line names and the node lacks, as in
/// `T=$(...); @worker1 docker swarm join --token $T`.
pub(super) fn lend_variables(caller: &Shell, line: &Line, shell: &mut Shell) {
    let is_separator = |letter: char| !letter.is_ascii_alphanumeric() && letter != '_';
    for name in line.text().split(is_separator) {
        if shell.value(name).is_none()
            && let Some(value) = caller.value(name)
        {
            shell.set(name, value);
        }
    }
}

impl RunningScript {
    /// Returns the machine that has handed over the innermost shell's pipeline, if that shell is
    /// now in a substitution or in a later part of the pipe.
    fn origin_of_side_command(&self) -> Option<Machine> {
        let innermost = self.shells.last()?;
        let pipeline = innermost.handed_pipeline.as_ref()?;
        let is_beside = innermost.process.is_beside_first_program(&pipeline.script);
        (is_beside && pipeline.origin != self.machine).then_some(pipeline.origin)
    }
}

impl Stage {
    /// Returns the node of the step if it has to answer a call in place of the node after `@`,
    /// which is no manager. Notes that for the report.
    pub(super) fn fall_back_to_step_node(
        &mut self,
        process: u32,
        program: &Call,
    ) -> Option<Machine> {
        let script = self.scripts.get(&process)?;
        let origin = script.origin_of_side_command()?;
        let named = script.machine;

        let store = &self.swarm.kernel.store;
        let node = self.machines.node(named).and_then(|id| store.node(id));
        let is_manager = node.is_some_and(|node| node.role == NodeRole::Manager);
        if is_manager || !ParsedCall::of(program.clone()).is_only_for_managers() {
            return None;
        }

        let command = match Invocation::from_call(program) {
            Some(invocation) => format!("docker {}", invocation.path.join(" ")),
            None => "curl".to_owned(),
        };
        let subject = format!("@{}", self.machines.setup(named).name);
        let detail = format!("{command} ran at {}", self.machines.setup(origin).name);
        let context = &mut self.swarm.kernel;
        context
            .gaps
            .note(context.now, GapKind::StepNode, &subject, &detail);
        Some(origin)
    }

    /// Remembers the files that a pipeline has written at the node `named`, because a later command
    /// may look for them at the node of the step.
    pub(super) fn note_files_written_by(&mut self, pipeline: &HandedPipeline, named: Machine) {
        if !pipeline.may_write_beside_program() {
            return;
        }

        let client = &self.swarm.kernel.client;
        let files = client.files_at(&self.machines.setup(named).name);
        for path in differing(&pipeline.files_before, files) {
            self.files_at_named_nodes
                .insert((pipeline.origin, path.to_owned()), named);
        }
    }

    /// Gives a script the hint for a file that it misses only because `@NODE` works on the files of
    /// that node. `path` is absolute.
    pub(super) fn explain_missing_file(&mut self, process: u32, path: &str) {
        let hint = self.scripts.get(&process).and_then(|script| {
            self.hint_for_file_of_step(script, path)
                .or_else(|| self.hint_for_file_of_named_node(script, path))
        });
        if let Some(hint) = hint
            && let Some(script) = self.scripts.get_mut(&process)
        {
            let path = path.to_owned();
            script.misplaced_file = Some(MisplacedFile { path, hint });
        }
    }

    /// Returns the hint for a pipeline after `@NODE` that reads a file of the step's node.
    fn hint_for_file_of_step(&self, script: &RunningScript, path: &str) -> Option<String> {
        let pipeline = script.shells.last()?.handed_pipeline.as_ref()?;
        let is_read_beside_program = script.origin_of_side_command().is_some()
            || pipeline.redirects(|target| matches!(target, Target::Read(_)));
        if !is_read_beside_program || !self.has_file(pipeline.origin, path) {
            return None;
        }

        let origin = &self.machines.setup(pipeline.origin).name;
        let named = &self.machines.setup(script.machine).name;
        Some(format!(
            "{path} is at {origin}, but `@{named}` reads the files of {named}; write \
             `ssh {named}` instead"
        ))
    }

    /// Returns the hint for a command that reads what a pipeline after `@NODE` has written there.
    fn hint_for_file_of_named_node(&self, script: &RunningScript, path: &str) -> Option<String> {
        let key = (script.machine, path.to_owned());
        let holder = *self.files_at_named_nodes.get(&key)?;
        if !self.has_file(holder, path) {
            return None;
        }

        let origin = &self.machines.setup(script.machine).name;
        let named = &self.machines.setup(holder).name;
        Some(format!(
            "`@{named}` has written {path} at {named}; write `ssh {named}` instead to get the \
             file at {origin}"
        ))
    }

    fn has_file(&self, machine: Machine, path: &str) -> bool {
        let name = &self.machines.setup(machine).name;
        self.swarm.kernel.client.files_at(name).read(path).is_some()
    }
}
