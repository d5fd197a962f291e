//! The verdict of a check in the text format of Prometheus, for the textfile collector of
//! node-exporter.

use std::fmt::Write as _;

use super::finding::{FindingSeverity, RatedFinding};
use super::verdict::{Certainty, Verdict};

/// Returns the result of a check as Prometheus metrics. They have no timestamps, because
/// node-exporter's textfile collector refuses those.
pub fn prometheus(verdict: &Verdict) -> String {
    let mut text = String::new();
    write_gauge(
        &mut text,
        "passes",
        "Whether the check passes.",
        &[GaugeSample::unlabelled(verdict.passes.into())],
    );
    write_findings(&mut text, verdict);

    let unknown_count = verdict.cut_short.len() + verdict.not_simulated.len();
    write_gauge(
        &mut text,
        "unknowns",
        "The number of things that the check could not find out.",
        &[GaugeSample::unlabelled(unknown_count as u64)],
    );

    if let Some(certainty) = verdict.certainty {
        write_run_counts(&mut text, certainty);
    }
    if let Some(snapshot) = verdict.snapshot {
        write_gauge(
            &mut text,
            "snapshot_timestamp_seconds",
            "When the snapshot of the cluster was taken.",
            &[GaugeSample::unlabelled(snapshot.unix_s)],
        );
    }
    text
}

fn write_findings(text: &mut String, verdict: &Verdict) {
    let by_severity: Vec<GaugeSample> = FindingSeverity::ALL
        .iter()
        .map(|&severity| open_findings_sample(verdict, severity))
        .collect();
    write_gauge(
        text,
        "open_findings",
        "The number of findings that are not accepted.",
        &by_severity,
    );

    let by_finding: Vec<GaugeSample> = verdict.findings.iter().map(finding_sample).collect();
    write_gauge(
        text,
        "finding_fails",
        "Whether a finding fails the check.",
        &by_finding,
    );

    write_gauge(
        text,
        "stale_entries",
        "The number of accepted findings that were not found.",
        &[GaugeSample::unlabelled(verdict.stale.len() as u64)],
    );
}

fn open_findings_sample(verdict: &Verdict, severity: FindingSeverity) -> GaugeSample {
    let open = verdict
        .findings
        .iter()
        .filter(|finding| finding.severity == severity && finding.accepted.is_none());
    GaugeSample {
        labels: format!("{{severity=\"{severity}\"}}"),
        value: open.count() as u64,
    }
}

fn finding_sample(finding: &RatedFinding) -> GaugeSample {
    let id = escape_label(&finding.id);
    let severity = finding.severity;
    let accepted = finding.accepted.is_some();
    GaugeSample {
        labels: format!("{{id=\"{id}\",severity=\"{severity}\",accepted=\"{accepted}\"}}"),
        value: finding.fails.into(),
    }
}

fn write_run_counts(text: &mut String, certainty: Certainty) {
    let directed_runs = GaugeSample {
        labels: format!("{{covers=\"{}\"}}", certainty.kind.as_str()),
        value: certainty.runs,
    };
    write_gauge(
        text,
        "runs",
        "The number of directed runs, and whether they cover every choice or a sample, or decide \
         nothing.",
        &[directed_runs],
    );

    write_gauge(
        text,
        "random_runs",
        "The number of ordinary seeded runs.",
        &[GaugeSample::unlabelled(certainty.random_runs)],
    );
}

struct GaugeSample {
    /// The labels in braces, or nothing.
    labels: String,
    value: u64,
}

impl GaugeSample {
    const fn unlabelled(value: u64) -> Self {
        Self {
            labels: String::new(),
            value,
        }
    }
}

/// Writes a gauge with its header, unless it has no samples.
fn write_gauge(text: &mut String, name: &str, help: &str, samples: &[GaugeSample]) {
    if samples.is_empty() {
        return;
    }

    let _ = writeln!(text, "# HELP swarmlab_check_{name} {help}");
    let _ = writeln!(text, "# TYPE swarmlab_check_{name} gauge");
    for GaugeSample { labels, value } in samples {
        let _ = writeln!(text, "swarmlab_check_{name}{labels} {value}");
    }
}

fn escape_label(value: &str) -> String {
    value
        .replace('\\', "\\\\")
        .replace('"', "\\\"")
        .replace('\n', "\\n")
}
