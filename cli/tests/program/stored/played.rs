//! Assertions about the run of a stored scenario.

use serde_json::Value;

use super::release::{Release, items};

/// The report of `swarmlab run`.
pub(super) struct Played {
    arguments: String,
    report: Value,
}

impl Release {
    /// Plays a scenario, and asserts that it has all its files and that no step fails.
    pub(super) fn play(&self, arguments: &str) -> Played {
        self.play_with_failed_steps(arguments, 0)
    }

    pub(super) fn play_with_failed_steps(&self, arguments: &str, count: u64) -> Played {
        let report = self.json(&format!("run {arguments}"));
        assert_eq!(report["failed_lines"], count, "{arguments}: {report}");
        assert!(items(&report["missing_files"]).is_empty(), "{arguments}");

        Played {
            arguments: arguments.to_owned(),
            report,
        }
    }
}

impl Played {
    /// Asserts that the scenario passes, with this many expectations.
    pub(super) fn holds(&self, count: usize) -> &Self {
        let arguments = &self.arguments;
        let verdict = &self.report["verdict"];
        assert_eq!(verdict["passes"], true, "{arguments}: {verdict}");

        let expectations = items(&self.report["expectations"]);
        let outcomes: Vec<&Value> = expectations.iter().map(|it| &it["outcome"]).collect();
        assert_eq!(outcomes, vec!["holds"; count], "{arguments}");
        self
    }

    /// Asserts that the expectation at this line of the file fails, and that all others hold.
    pub(super) fn fails_at(&self, line: u64) -> &Self {
        let arguments = &self.arguments;
        assert_eq!(self.report["verdict"]["passes"], false, "{arguments}");

        let expectations = items(&self.report["expectations"]);
        assert!(
            expectations.iter().any(|it| it["line"] == line),
            "{arguments}"
        );
        for expectation in expectations {
            let outcome = if expectation["line"] == line {
                "fails"
            } else {
                "holds"
            };
            assert_eq!(
                expectation["outcome"], outcome,
                "{arguments}: {expectation}"
            );
        }
        self
    }

    /// Asserts how many tasks of these services run in the end.
    pub(super) fn ends_with(&self, running_counts: &[(&str, u64)]) -> &Self {
        let arguments = &self.arguments;
        let services = items(&self.report["services"]);

        for &(name, count) in running_counts {
            let service = services.iter().find(|it| it["service"] == name);
            let last = service.and_then(|it| items(&it["series"]).last());
            let running = last.and_then(|it| it["running"].as_u64());
            assert_eq!(running, Some(count), "{arguments}: {name}");
        }
        self
    }
}
