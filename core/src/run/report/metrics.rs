//! The verdict of a check in the text format of Prometheus, for the textfile collector of
//! node-exporter.

use std::fmt::Write as _;

use super::finding::FindingSeverity;
use super::verdict::Verdict;

/// Returns the result of a check as Prometheus metrics. They have no timestamps, because
/// node-exporter's textfile collector refuses those.
pub fn prometheus(verdict: &Verdict) -> String {
    let mut text = String::new();
    let mut gauge = |name: &str, help: &str, samples: Vec<(String, u64)>| {
        if !samples.is_empty() {
            let _ = writeln!(
                text,
                "# HELP swarmlab_check_{name} {help}\n# TYPE swarmlab_check_{name} gauge"
            );
        }
        for (labels, value) in samples {
            let _ = writeln!(text, "swarmlab_check_{name}{labels} {value}");
        }
    };
    let plain = |value: u64| vec![(String::new(), value)];
    gauge(
        "passes",
        "Whether the check passes.",
        plain(verdict.passes.into()),
    );
    let open = FindingSeverity::ALL.iter().map(|&severity| {
        let alike = verdict
            .findings
            .iter()
            .filter(|it| it.severity == severity && it.accepted.is_none());
        (format!("{{severity=\"{severity}\"}}"), alike.count() as u64)
    });
    gauge(
        "open_findings",
        "The number of findings that are not accepted.",
        open.collect(),
    );
    let each = verdict.findings.iter().map(|it| {
        let id = it
            .id
            .replace('\\', "\\\\")
            .replace('"', "\\\"")
            .replace('\n', "\\n");
        let (severity, accepted) = (it.severity, it.accepted.is_some());
        (
            format!("{{id=\"{id}\",severity=\"{severity}\",accepted=\"{accepted}\"}}"),
            it.fails.into(),
        )
    });
    gauge(
        "finding_fails",
        "Whether a finding fails the check.",
        each.collect(),
    );
    gauge(
        "stale_entries",
        "The number of accepted findings that were not found.",
        plain(verdict.stale.len() as u64),
    );
    let unknown = verdict.cut_short.len() + verdict.not_simulated.len();
    gauge(
        "unknowns",
        "The number of things that the check could not find out.",
        plain(unknown as u64),
    );
    let certainty = verdict.certainty.iter();
    gauge(
        "runs",
        "The number of directed runs, and whether they cover every choice or a sample, or decide nothing.",
        (certainty.clone())
            .map(|it| (format!("{{covers=\"{}\"}}", it.kind.as_str()), it.runs))
            .collect(),
    );
    gauge(
        "random_runs",
        "The number of ordinary seeded runs.",
        certainty
            .map(|it| (String::new(), it.random_runs))
            .collect(),
    );
    let taken = verdict.snapshot.iter().map(|it| (String::new(), it.unix_s));
    gauge(
        "snapshot_timestamp_seconds",
        "When the snapshot of the cluster was taken.",
        taken.collect(),
    );
    text
}
