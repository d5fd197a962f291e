//! Turns errors into the exceptions of `docker_swarmlab.errors`.

use std::fmt::Display;
use std::io;

use pyo3::exceptions::PyValueError;
use pyo3::{PyErr, PyResult, import_exception};
use swarmlab_core::internal::diagnostic::{Diagnostic, Diagnostics};
use swarmlab_core::internal::time::parse_duration;
use swarmlab_core::lab::Error;
use swarmlab_core::scenario::Setting;

import_exception!(docker_swarmlab.errors, SwarmlabError);
import_exception!(docker_swarmlab.errors, ScenarioError);
import_exception!(docker_swarmlab.errors, CommandError);
import_exception!(docker_swarmlab.errors, FaultError);
import_exception!(docker_swarmlab.errors, NotConvergedError);
import_exception!(docker_swarmlab.errors, NotFoundError);
import_exception!(docker_swarmlab.errors, RecordError);
import_exception!(docker_swarmlab.errors, UntestedError);
import_exception!(docker_swarmlab.errors, ViolationError);

pub(crate) fn of_lab(error: Error) -> PyErr {
    let text = error.to_string();
    match error {
        Error::Scenario(_) => ScenarioError::new_err(text),
        Error::Command(line) => CommandError::new_err((text, line.exit_code, line.message)),
        Error::Fault(_) => FaultError::new_err(text),
        Error::NotConverged(_) => NotConvergedError::new_err(text),
        Error::Unknown(_) => NotFoundError::new_err(text),
        Error::Untested(_) => UntestedError::new_err(text),
        Error::Violated(story) => ViolationError::new_err((text, story.kept.to_yaml())),
        _ => SwarmlabError::new_err(text),
    }
}

/// The errors of a scenario, each with its source line unless it is in one of the settings.
pub(crate) fn of_scenario(
    errors: &Diagnostics,
    text: &str,
    name: &str,
    settings: &[Setting],
) -> PyErr {
    if settings.is_empty() {
        return ScenarioError::new_err(errors.render(text, name, false));
    }

    let errors: Vec<String> = errors
        .iter()
        .map(|error| {
            let is_in_setting = Setting::is_meant(error, text);
            if is_in_setting {
                message_with_help(error)
            } else {
                error.render(text, name, false)
            }
        })
        .collect();
    let settings: Vec<String> = settings.iter().map(ToString::to_string).collect();
    ScenarioError::new_err(format!(
        "with {}: {}",
        settings.join(", "),
        errors.join("\n")
    ))
}

fn message_with_help(error: &Diagnostic) -> String {
    match &error.help {
        Some(help) => format!("{}; {help}", error.message),
        None => error.message.clone(),
    }
}

pub(crate) fn of_records(error: io::Error) -> PyErr {
    match error.kind() {
        io::ErrorKind::InvalidData => RecordError::new_err(error.to_string()),
        _ => error.into(),
    }
}

pub(crate) fn of_value(error: impl Display) -> PyErr {
    PyValueError::new_err(error.to_string())
}

/// Parses a duration as scenario files write it.
pub(crate) fn duration_ns(text: &str) -> PyResult<u64> {
    parse_duration(text).map_err(|_| {
        of_value(format!(
            "expected a duration such as 90s, 1m30s or 200ms, found `{text}`"
        ))
    })
}
