//! Gives the scenarios that the program saves, exports and serves their placeholders, unless
//! `--show-values` is given.

use std::io;
use std::sync::{Mutex, MutexGuard, PoisonError};

use swarmlab_core::internal::mask::{
    Audience, PlaceholderRequest, WithPlaceholders, with_placeholders,
};
use swarmlab_core::scenario::ParsedScenario;

use crate::mask;
use crate::output::complain;

/// The texts of the scenario files that the command has read.
static WRITTEN: Mutex<Vec<String>> = Mutex::new(Vec::new());

fn written() -> MutexGuard<'static, Vec<String>> {
    WRITTEN.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Begins a command that has read no scenario yet.
pub(crate) fn begin() {
    written().clear();
}

/// Notes the text of a scenario file. Its owner gets the values in it back as they are.
pub(crate) fn note_written(text: &str) {
    written().push(text.to_owned());
}

/// Returns the request for an audience, with the scenario files that the command has read.
pub(crate) fn request(audience: Audience) -> PlaceholderRequest {
    let mut request = PlaceholderRequest::new(audience);
    for text in written().iter() {
        request
            .written
            .extend(ParsedScenario::parse(text).map(|(scenario, _)| scenario));
    }
    request
}

/// Returns a scenario as it is written to a file.
pub(crate) fn apply(scenario: &ParsedScenario, request: &PlaceholderRequest) -> WithPlaceholders {
    if mask::is_off() {
        WithPlaceholders::keeping_values(scenario, request)
    } else {
        with_placeholders(scenario, request)
    }
}

/// Returns a scenario as it is played for an audience, and says what was replaced.
pub(crate) fn scenario_for(
    audience: Audience,
    scenario: &ParsedScenario,
) -> io::Result<ParsedScenario> {
    let replaced = apply(scenario, &request(audience));
    if !replaced.is_changed {
        return Ok(scenario.clone());
    }

    eprint_notice(&replaced.names);
    replaced.scenario().map_err(mask::error_of)
}

/// Returns the line that says what was replaced, if anything was.
pub(crate) fn notice(names: &[String]) -> Option<String> {
    const NAMED_MAX: usize = 8;

    let (named, others) = names.split_at(names.len().min(NAMED_MAX));
    let more = match others.len() {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    (!named.is_empty()).then(|| {
        format!(
            "Placeholders stand for the secret values of {}{more}. --show-values keeps the values.",
            named.join(", ")
        )
    })
}

pub(crate) fn eprint_notice(names: &[String]) {
    if let Some(notice) = notice(names) {
        complain!("{notice}");
    }
}
