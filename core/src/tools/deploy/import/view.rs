//! An import as the playground shows it.

use serde::Serialize;

use super::{ImportSummary, InspectOutput, import};
use crate::base::diagnostic::{Diagnostic, Severity};
use crate::run::mask::{Audience, PlaceholderRequest, with_placeholders};

/// The result of an import, with its diagnostics in words.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ImportView {
    /// The cluster as a scenario file, with placeholders for its secret values; none if there are errors.
    pub yaml: Option<String>,
    /// The number of nodes.
    pub nodes: usize,
    /// The number of services.
    pub services: usize,
    /// The number of tasks with a known node; none if the inputs have no tasks.
    pub tasks: Option<usize>,
    /// The variables whose values look like passwords, with their services.
    pub passwords: Vec<String>,
    /// The errors, one line each.
    pub errors: Vec<String>,
    /// What was left out or guessed, one line each.
    pub warnings: Vec<String>,
}

impl ImportView {
    /// Imports texts, each with its name. See [`import`].
    pub fn of(sources: &[(String, String)], redact: bool) -> Self {
        let inputs = sources.iter().map(|(_, text)| InspectOutput { text });
        let imported = import(&inputs.collect::<Vec<_>>(), redact);

        let mut view = Self::default();
        for ((name, _), diagnostics) in sources.iter().zip(&imported.diagnostics) {
            for diagnostic in diagnostics {
                let line = in_one_line(name, diagnostic);
                match diagnostic.severity {
                    Severity::Error => view.errors.push(line),
                    Severity::Warning => view.warnings.push(line),
                }
            }
        }

        let Some(mut scenario) = imported.scenario else {
            return view;
        };
        // The playground lists the copy beside the import.
        if redact && let Some(title) = &mut scenario.title {
            title.push_str(", redacted");
        }
        let summary = ImportSummary::of(&scenario);
        let yaml = if redact {
            scenario.to_yaml()
        } else {
            with_placeholders(&scenario, &PlaceholderRequest::new(Audience::Importer)).yaml
        };
        Self {
            yaml: Some(yaml),
            nodes: summary.managers + summary.workers,
            services: summary.services,
            tasks: summary.tasks,
            // Redaction keeps the names of variables, but their values are no passwords any more.
            passwords: if redact {
                Vec::new()
            } else {
                summary.passwords
            },
            ..view
        }
    }
}

fn in_one_line(input_name: &str, diagnostic: &Diagnostic) -> String {
    let line = diagnostic.span.line;
    let message = &diagnostic.message;
    match &diagnostic.help {
        Some(help) => format!("{input_name}:{line}: {message}; {help}"),
        None => format!("{input_name}:{line}: {message}"),
    }
}
