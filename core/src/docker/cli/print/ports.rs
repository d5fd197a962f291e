//! Formats published ports.

use crate::base::collections::StableSort as _;
use crate::state::model::{PortConfig, PortProtocol, PublishMode};

/// The ports of a service in the routing mesh, with consecutive ones as a range
/// (docker/cli `cli/command/service/formatter.go`).
pub(crate) fn ingress_ports(ports: &[PortConfig]) -> String {
    let mut sorted: Vec<&PortConfig> = ports.iter().collect();
    sorted.order_by_key(|port| (port.protocol.as_str(), port.published_port));

    let mut ranges: Vec<PortRange> = Vec::new();
    for port in sorted {
        if port.publish_mode != PublishMode::Ingress {
            continue;
        }
        if let Some(range) = ranges.last_mut()
            && range.is_continued_by(port)
        {
            range.extend_to(port);
        } else {
            ranges.push(PortRange::single(port));
        }
    }

    // A published port of 0 has not been allocated yet.
    let texts: Vec<String> = ranges
        .iter()
        .filter(|range| range.published.first > 0)
        .map(PortRange::text)
        .collect();
    texts.join(", ")
}

/// The ports of a task on its own node (docker/cli
/// `cli/command/task/formatter.go`).
pub(crate) fn host_ports(ports: &[PortConfig]) -> String {
    let texts: Vec<String> = ports
        .iter()
        .map(|port| {
            format!(
                "*:{}->{}/{}",
                port.published_port, port.target_port, port.protocol
            )
        })
        .collect();
    texts.join(",")
}

/// Consecutive port numbers.
struct PortNumberRun {
    first: u32,
    last: u32,
}

impl PortNumberRun {
    fn single(number: u32) -> Self {
        Self {
            first: number,
            last: number,
        }
    }

    /// Whether a number is the last one again, or the one after it.
    fn reaches(&self, number: u32) -> bool {
        number.wrapping_sub(self.last) <= 1
    }

    fn text(&self) -> String {
        if self.first == self.last {
            self.first.to_string()
        } else {
            format!("{}-{}", self.first, self.last)
        }
    }
}

struct PortRange {
    protocol: PortProtocol,
    published: PortNumberRun,
    target: PortNumberRun,
}

impl PortRange {
    fn single(port: &PortConfig) -> Self {
        Self {
            protocol: port.protocol,
            published: PortNumberRun::single(port.published_port),
            target: PortNumberRun::single(port.target_port),
        }
    }

    fn extend_to(&mut self, port: &PortConfig) {
        self.published.last = port.published_port;
        self.target.last = port.target_port;
    }

    fn is_continued_by(&self, port: &PortConfig) -> bool {
        let is_range = self.target.first != self.target.last;
        let overlaps = port.target_port <= self.target.last;
        self.protocol == port.protocol
            && self.published.reaches(port.published_port)
            && self.target.reaches(port.target_port)
            && !(is_range && overlaps)
    }

    fn text(&self) -> String {
        format!(
            "*:{}->{}/{}",
            self.published.text(),
            self.target.text(),
            self.protocol
        )
    }
}
