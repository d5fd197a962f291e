//! How requests would have ended with other service settings.
//!
//! The scenario runs again with the same seed and one changed setting at a time, so the difference comes
//! from that setting.

use std::fmt;

use serde::Serialize;

use super::outcome::{Outcome, Update};
use super::traffic::TrafficView;
use crate::base::diagnostic::Diagnostics;
use crate::base::time::{SECOND, format_briefly};
use crate::docker::cli::print::TextTable;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::RunOptions;
use crate::state::context::Amendment;

/// The changes to try, named after docker's flags where there is one.
pub(crate) const AMENDMENTS: [(&str, Amendment); 7] = [
    ("as it is", NOTHING),
    (
        "with a health check",
        Amendment {
            health_check: true,
            ..NOTHING
        },
    ),
    (
        "--update-order start-first",
        Amendment {
            start_first: true,
            ..NOTHING
        },
    ),
    (
        "both of them",
        Amendment {
            health_check: true,
            start_first: true,
            ..NOTHING
        },
    ),
    (
        "--stop-grace-period 1m",
        Amendment {
            stop_grace_ns: Some(60 * SECOND),
            ..NOTHING
        },
    ),
    (
        "--update-parallelism 1",
        Amendment {
            parallelism: Some(1),
            ..NOTHING
        },
    ),
    (
        "--update-parallelism 2",
        Amendment {
            parallelism: Some(2),
            ..NOTHING
        },
    ),
];

const NOTHING: Amendment = Amendment {
    health_check: false,
    start_first: false,
    stop_grace_ns: None,
    parallelism: None,
};

/// A run with changed settings.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Case"))]
pub struct WhatIfCase {
    /// The change.
    pub change: &'static str,
    /// The results of the requests of each client.
    pub traffic: Vec<TrafficView>,
    /// How long the last update of each service took, if it ended.
    pub updates: Vec<Update>,
}

/// All cases. The first is the unchanged run.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(transparent)]
pub struct Cases(pub Vec<WhatIfCase>);

/// Runs a scenario once for each change.
pub fn try_changes(scenario: &ParsedScenario, options: &RunOptions) -> Result<Cases, Diagnostics> {
    let mut cases = Vec::new();
    for (change, amendment) in AMENDMENTS {
        let options = RunOptions {
            amendment,
            ..options.clone()
        };
        let Outcome {
            traffic, updates, ..
        } = Outcome::of_run(scenario, &options)?;
        cases.push(WhatIfCase {
            change,
            traffic,
            updates,
        });
    }
    Ok(Cases(cases))
}

impl WhatIfCase {
    /// The cells of its table row: failed requests of each client, then the duration of each update that
    /// the first case has.
    fn cells(&self, first: &Self) -> Vec<String> {
        let failed = self.traffic.iter().map(|client| {
            let counts = &client.counts;
            format!("{} of {}", counts.failed(), counts.sent)
        });
        let took = first.updates.iter().map(|update| {
            let mut updates = self.updates.iter();
            let own = updates.find(|other| other.service == update.service);
            match own.and_then(|own| own.took_ns) {
                Some(ns) => format_briefly(ns),
                None => "has not ended".to_owned(),
            }
        });
        failed.chain(took).collect()
    }
}

impl fmt::Display for Cases {
    /// A table with a row for each case and a column for each client and each updated service.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(first) = self.0.first() else {
            return Ok(());
        };
        let clients = first.traffic.iter().map(|client| client.client.clone());
        let services = first.updates.iter().map(|update| &update.service);
        let services = services.map(|service| format!("update of {service}"));
        let head = std::iter::once("failed requests of".to_owned());
        let mut table = TextTable::new(head.chain(clients).chain(services));
        let base = first.cells(first);
        for (index, case) in self.0.iter().enumerate() {
            let mut cells = case.cells(first);
            if index > 0 && cells == base {
                cells = vec!["no difference".to_owned()];
            }
            table.line(std::iter::once(format!("  {}", case.change)).chain(cells));
        }
        f.write_str(&table.render())
    }
}

pub use crate::compat::in_run_report_what_if::*;
