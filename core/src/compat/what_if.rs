//! The cases of `--what-if` without the experiment that plays them, and their table.

use std::fmt;

use crate::base::diagnostic::Diagnostics;
use crate::base::time::format_briefly;
use crate::docker::cli::print::TextTable;
use crate::run::report::what_if::{Cases, WhatIfCase};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::RunOptions;
use crate::tools::experiment::Experiment;

/// Runs a scenario once for each change. [`Experiment::of_usual_changes`] compares all outcomes.
pub fn try_changes(scenario: &ParsedScenario, options: &RunOptions) -> Result<Cases, Diagnostics> {
    Ok(Experiment::of_usual_changes(scenario, options)?.usual_cases())
}

impl WhatIfCase {
    /// The cells of its table row: failed requests of each client, then the duration of each update
    /// that the first case has.
    fn cells(&self, first: &Self) -> Vec<String> {
        let failed = self.traffic.iter().map(|client| {
            let counts = &client.counts;
            format!("{} of {}", counts.failed(), counts.sent)
        });
        let durations = first.updates.iter().map(|update| {
            let in_this_case = self.updates.iter().find(|it| it.service == update.service);
            match in_this_case.and_then(|it| it.took_ns) {
                Some(ns) => format_briefly(ns),
                None => "has not ended".to_owned(),
            }
        });
        failed.chain(durations).collect()
    }
}

impl fmt::Display for Cases {
    /// A table with a row for each case and a column for each client and each updated service.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(first) = self.0.first() else {
            return Ok(());
        };

        let clients = first.traffic.iter().map(|client| client.client.clone());
        let services = first
            .updates
            .iter()
            .map(|update| format!("update of {}", update.service));
        let head = std::iter::once("failed requests of".to_owned());
        let mut table = TextTable::new(head.chain(clients).chain(services));

        let first_cells = first.cells(first);
        for (index, case) in self.0.iter().enumerate() {
            let mut cells = case.cells(first);
            if index > 0 && cells == first_cells {
                cells = vec!["no difference".to_owned()];
            }
            table.line(std::iter::once(format!("  {}", case.change)).chain(cells));
        }
        f.write_str(&table.render())
    }
}
