//! The images and programs that exist in a closed lesson. Elsewhere, what is not described is
//! assumed to exist.

use super::ContainerArgv;
use super::main_process::{
    is_base_image, is_base_program, may_be_mounted, runtime_error, script_of,
};
use crate::shell;
use crate::state::context::Context;
use crate::state::engine::{WellKnownImage, split_name};
use crate::state::model::TaskSpec;
use crate::state::registry::{declared_image, familiar};

/// Simulated programs that many images lack.
const CLIENTS: [&str; 3] = ["curl", "wget", "nc"];

/// Whether a closed lesson has no such image.
pub(super) fn is_unknown_image(context: &Context, reference: &str) -> bool {
    context.lesson_programs.is_some()
        && declared_image(&context.settings, reference).is_none()
        && WellKnownImage::of(reference)
            .is_none_or(|image| !image.may_have_tag(split_name(&familiar(reference)).1))
}

/// Whether an image has a program. None outside of a closed lesson, and where that depends on an
/// unknown build.
pub(crate) fn is_installed(context: &Context, spec: &TaskSpec, word: &str) -> Option<bool> {
    let programs = context.lesson_programs.as_ref()?;
    let image = familiar(spec.container.origin());
    let name = word.rsplit('/').next()?;

    let (repository, _) = split_name(&image);
    let listed = programs.get(&image).or_else(|| programs.get(repository));
    let is_listed = listed
        .into_iter()
        .flatten()
        .any(|path| has_file_name(path, name));
    if is_listed || is_started_by_image(context, &image, name) || may_be_mounted(spec, word) {
        return Some(true);
    }

    let popular = WellKnownImage::of(&image);
    if CLIENTS.contains(&name) {
        return match popular {
            Some(_) => WellKnownImage::has_program(&spec.container, name),
            None => Some(false),
        };
    }

    if is_base_image(&context.settings, spec) {
        return None;
    }
    let is_common = shell::find(word).is_some() || is_base_program(name);
    Some(is_common || popular.is_some_and(|it| it.has_tool(name)))
}

/// Whether a program is in the entrypoint of an image, or is its default command.
fn is_started_by_image(context: &Context, image: &str, name: &str) -> bool {
    let argv = ContainerArgv::of_image(&context.settings, image);
    let mut paths = argv.entrypoint.iter().chain(argv.command.first());
    paths.any(|path| has_file_name(path, name))
}

fn has_file_name(path: &str, name: &str) -> bool {
    path.rsplit('/').next() == Some(name)
}

/// A program that the command of a container names, and that its image lacks.
struct AbsentProgram<'s> {
    word: &'s str,
    /// The entrypoint of the image that tries to run it. None if the runtime does.
    entrypoint: Option<&'static str>,
}

fn absent_program<'s>(context: &Context, spec: &'s TaskSpec) -> Option<AbsentProgram<'s>> {
    let container = &spec.container;
    let word = container.command.first().or(container.args.first())?;
    if is_installed(context, spec, word)? || script_of(&context.settings, spec).is_some() {
        return None;
    }

    if container.command.is_empty()
        && let Some(image) = WellKnownImage::of(container.origin())
        && let Some(&entrypoint) = image.entrypoint.first()
    {
        return image.executes(word).then_some(AbsentProgram {
            word,
            entrypoint: Some(entrypoint),
        });
    }
    Some(AbsentProgram {
        word,
        entrypoint: None,
    })
}

/// The error of the runtime if the first program of a container is not installed.
pub(crate) fn check_installed(context: &Context, spec: &TaskSpec) -> Result<(), String> {
    match absent_program(context, spec) {
        Some(absent) if absent.entrypoint.is_none() => Err(runtime_error(absent.word)),
        _ => Ok(()),
    }
}

/// What the entrypoint script of an image prints before it gives up on the command.
pub(super) fn entrypoint_error(context: &Context, spec: &TaskSpec) -> Option<String> {
    let AbsentProgram { word, entrypoint } = absent_program(context, spec)?;
    Some(format!("{}: exec: {word}: not found", entrypoint?))
}
