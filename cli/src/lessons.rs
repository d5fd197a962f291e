//! The built-in lessons, and lessons from files.

use std::io;
use std::path::Path;

use swarmlab_core::internal::course::Exercise;
use swarmlab_core::scenario::ParsedScenario;

use crate::args::Color;
use crate::input;

/// The files of the course, in order, with their names.
const BUILT_IN: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/lessons.rs"));
/// The earlier revisions of the lessons, each named by the ID of its lesson and its number.
const EARLIER: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/earlier.rs"));

/// A lesson with the name of its file.
#[derive(Clone, Debug)]
pub(crate) struct NamedLesson {
    pub(crate) name: String,
    pub(crate) exercise: Exercise,
}

impl NamedLesson {
    /// The lesson's ID, such as `first-service`, or else the name of its file.
    pub(crate) fn short_name(&self) -> &str {
        self.exercise.id().unwrap_or(&self.name)
    }

    /// Whether `wanted` is the lesson's number, or its ID with or without any number before it.
    pub(crate) fn is_called(&self, wanted: &str) -> bool {
        let number = self.name.split('-').next().unwrap_or_default();
        // The number in the name of a file changes with the order of the course.
        let id = match wanted.split_once('-') {
            Some((prefix, id)) if prefix.parse::<u32>().is_ok() => id,
            _ => wanted,
        };
        self.short_name() == id || number.trim_start_matches('0') == wanted.trim_start_matches('0')
    }
}

fn parse(text: &str) -> Exercise {
    let (scenario, _) = ParsedScenario::parse(text).expect("a built-in lesson is valid");
    scenario.into()
}

/// The built-in lessons, in the order of the course.
pub(crate) fn built_in() -> Vec<NamedLesson> {
    let lessons = BUILT_IN.iter().map(|(name, text)| NamedLesson {
        name: (*name).to_owned(),
        exercise: parse(text),
    });
    lessons.collect()
}

/// The file of the built-in lesson that has this number or ID.
pub(crate) fn built_in_text(wanted: &str) -> Option<&'static str> {
    let index = built_in().iter().position(|it| it.is_called(wanted))?;
    let (_name, text) = BUILT_IN[index];
    Some(text)
}

/// Every revision of every built-in lesson.
pub(crate) fn all_revisions() -> Vec<Exercise> {
    let current = BUILT_IN.iter().map(|(_, text)| parse(text));
    // The first revisions were written before lessons had an ID.
    let earlier = EARLIER.iter().map(|(name, text)| {
        let (id, _revision) = name.rsplit_once('.').unwrap_or((name, ""));
        parse(text).or_id(id)
    });
    current.chain(earlier).collect()
}

/// Reads a lesson. `None` if it is invalid; the errors have been printed.
pub(crate) fn read(path: &Path, color: Color) -> io::Result<Option<NamedLesson>> {
    let exercise = input::exercise(path, color)?;
    Ok(exercise.map(|exercise| NamedLesson {
        name: path.to_string_lossy().into_owned(),
        exercise,
    }))
}
