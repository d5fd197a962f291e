//! Compares attempts to connect to published ports.

use super::play::Answer;
use super::{Findings, Recording};
use crate::Difference;
use crate::known::NO_IPVS;

/// The exit code of curl if it cannot connect.
const CURL_COULD_NOT_CONNECT: i32 = 7;

/// A recorded attempt to connect.
struct Probe<'r> {
    to: &'r str,
    port: &'r str,
    is_refused: bool,
}

impl<'r> Probe<'r> {
    /// Parses `TCP connect from a to b:80: refused`.
    fn parse(words: &'r str) -> Option<Self> {
        let (_, from_target) = words.split_once(" to ")?;
        let (target, answer) = from_target.split_once(": ")?;
        let (to, port) = target.split_once(':')?;
        Some(Self {
            to,
            port,
            is_refused: answer == "refused",
        })
    }
}

/// The command that makes the same attempt.
pub(super) fn line(recording: &Recording, words: &str) -> Option<String> {
    let probe = Probe::parse(words)?;
    let to = recording
        .nodes
        .iter()
        .find(|node| node.hostname == probe.to)?;
    Some(format!("curl http://{}:{}/", to.address, probe.port))
}

/// Compares whether the connection was refused.
pub(super) fn compare(
    recording: &Recording,
    t: f64,
    words: &str,
    answer: &Answer,
    findings: &mut Findings,
) {
    let Some(probe) = Probe::parse(words) else {
        return;
    };
    let is_refused = answer.exit_code == Some(CURL_COULD_NOT_CONNECT);
    let Some(difference) =
        Difference::between(format!("at {t} {words}"), &probe.is_refused, &is_refused)
    else {
        return;
    };

    let publish_flag = format!(" -p {}:", probe.port);
    let is_mesh_port = recording
        .command_lines()
        .any(|line| line.contains(&publish_flag));
    if probe.is_refused && is_mesh_port {
        findings.explain(difference, &NO_IPVS);
    } else {
        findings.unexplained.push(difference);
    }
}
