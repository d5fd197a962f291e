//! The first process of a standalone container: a script that the simulated shell runs, or the image's own
//! program.

use super::command_line::well_known;
use super::program;
use crate::shell::{self, Files, Outside, Process, ProcessStep};
use crate::state::context::Settings;
use crate::state::engine::Behaviour;
use crate::state::model::TaskSpec;
use crate::state::registry;

/// Pauses and calls after which a script counts as endless.
const STEPS_MAX: usize = 1_000;
/// The beginning of what `hello-world` prints.
const HELLO: &str = "\nHello from Docker!\nThis message shows that your installation appears to be \
                     working correctly.\n";

/// Whether an image has only a shell and basic tools. In other images, an unknown program is taken for the
/// image's server.
pub(crate) fn is_base_image(spec: &TaskSpec) -> bool {
    matches!(well_known(spec.container.origin()), Some((_, [program])) if program.ends_with("sh"))
}

/// The words of the command line, if the simulated shell runs it. What the scenario says about the image's
/// process takes precedence, as for tasks.
pub(crate) fn script_of(settings: &Settings, spec: &TaskSpec) -> Option<Vec<String>> {
    if registry::image_of(settings, spec).is_some_and(|image| {
        image.behaviour != Behaviour::Forever || image.ignores_sigterm || !image.output.is_empty()
    }) {
        return None;
    }
    let mut words = [&spec.container.command[..], &spec.container.args[..]].concat();
    if words.is_empty() {
        match well_known(spec.container.origin())?.1 {
            ["/hello"] => words = vec!["echo".to_owned(), HELLO.to_owned()],
            [program] => words.push((*program).to_owned()),
            _ => return None,
        }
    }
    (shell::find(&words[0]).is_some() || is_base_image(spec)).then_some(words)
}

/// Whether a script runs until it is stopped, judged by a dry run in which the network always answers.
pub(crate) fn is_endless(words: &[String], spec: &TaskSpec) -> bool {
    let mut process = Process::of_words(words.to_vec(), program::environment(spec));
    let (mut files, mut age_ns) = (Files::default(), 0_u64);
    for _ in 0..STEPS_MAX {
        match process.next(&mut files, age_ns) {
            ProcessStep::Ended => return false,
            ProcessStep::Sleep(Some(ns)) => age_ns = age_ns.saturating_add(ns),
            ProcessStep::Sleep(None) | ProcessStep::Watch(_) => break,
            ProcessStep::Run(call) => match call.program {
                Some(Outside::Top) => break,
                Some(Outside::Ping) if !call.words.iter().any(|it| it.starts_with("-c")) => break,
                None if !is_base_image(spec) => break,
                _ => process.resume(&mut files, "", "", 0),
            },
        }
    }
    true
}
