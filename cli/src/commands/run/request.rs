//! Turns the arguments of `swarmlab run` into what it plays, and back into a command.

use std::fmt::Write as _;
use std::io;
use std::path::Path;

use swarmlab_core::internal::shell::quoted;
use swarmlab_core::internal::sweep::Variation;
use swarmlab_core::scenario::Setting;

use super::page;
use crate::args::{Color, Overrides, Run};
use crate::run_input::{RunInput, RunRequest};
use crate::{input, mask, stacks};

/// Whether the arguments describe one cluster together, and are not files to play one after the
/// other.
pub(super) fn is_one_cluster(arguments: &Run) -> bool {
    let files = &arguments.inputs.files;
    let non_stack_count = files
        .iter()
        .filter(|path| page::is_page(path) || !stacks::names_stacks(path))
        .count();
    let has_stacks = non_stack_count < files.len();

    // Beside stack files, one scenario may be the cluster to deploy them to.
    (has_stacks && non_stack_count <= 1)
        || files.is_empty()
        || arguments.inputs.has_option()
        || arguments.generated_cluster.nodes.is_some()
}

/// Reads the cluster that all arguments describe. `None` if the errors have been printed.
pub(super) fn read_cluster(arguments: &Run, color: Color) -> io::Result<Option<RunInput>> {
    mask::keep_varied_visible(&arguments.vary);
    RunInput::read(&request(arguments, &varied_settings(arguments)), color)
}

/// Reads one of the scenario files. `None` if its errors have been printed.
pub(super) fn read_file(
    path: &Path,
    arguments: &Run,
    color: Color,
) -> io::Result<Option<RunInput>> {
    RunInput::from_file(
        path,
        &request(arguments, &varied_settings(arguments)),
        color,
    )
}

fn request<'a>(arguments: &'a Run, varied: &'a [Setting]) -> RunRequest<'a> {
    RunRequest {
        inputs: &arguments.inputs,
        generated: arguments.generated_cluster,
        overrides: &arguments.overrides,
        varied,
        budget: arguments.limits.budget(),
    }
}

/// Returns the first value of each `--vary`, and all lines of `--if`.
fn varied_settings(arguments: &Run) -> Vec<Setting> {
    let lines = Variation::of_lines(&arguments.lines);
    let first_values = arguments.vary.iter().filter_map(|it| it.settings().next());
    first_values.chain(lines.settings()).collect()
}

/// Returns the command that plays an input again with these overrides.
pub(super) fn command(source: &RunInput, overrides: &Overrides, arguments: &Run) -> String {
    let mut line = format!("swarmlab run {}{}", source.words, input::flags(overrides));
    for variation in &arguments.vary {
        let values: Vec<String> = variation
            .values
            .iter()
            .map(|value| value.replace(',', "\\,"))
            .collect();
        let word = quoted(&format!("{}={}", variation.name, values.join(",")));
        let _ = write!(line, " --vary {}", mask::current().text(&word));
    }
    if !arguments.measure.is_empty() {
        let topics: Vec<String> = arguments.measure.iter().map(ToString::to_string).collect();
        let _ = write!(line, " --measure {}", quoted(&topics.join(",")));
    }
    for question in &arguments.lines {
        let _ = write!(line, " --if {}", quoted(&mask::current().text(question)));
    }
    line
}
