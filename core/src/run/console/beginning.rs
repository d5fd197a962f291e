//! The default cluster of a console.

use std::fmt::Write as _;

/// The tags of some images. Pulling any other tag fails, which shows how an update fails.
const IMAGES: &str = "\
images:
  alpine: {tags: [latest, edge, 3*]}
  busybox: {tags: [latest, stable*, musl, glibc, uclibc, 1*]}
  httpd: {tags: [latest, alpine*, bookworm, trixie, 2*]}
  nginx: {tags: [latest, stable*, mainline*, alpine*, perl, otel, bookworm*, trixie*, 1*]}
  postgres: {tags: [latest, alpine*, bookworm, trixie, 9*, 1*]}
  redis: {tags: [latest, alpine*, bookworm, trixie, 2*, 3*, 4*, 5*, 6*, 7*, 8*]}
";

const WELL_KNOWN: &str = "well_known_images: true\n";

/// Numbers machines from 1. One node beyond the limit is enough for the scenario to be refused.
fn numbers(count: u32) -> std::ops::RangeInclusive<u32> {
    1..=count.min(crate::run::scenario::NODE_COUNT_MAX + 1)
}

/// The scenario of a console that was started without one: the given numbers of managers and
/// workers, and common images.
pub fn beginning(managers: u32, workers: u32) -> String {
    let mut text = "cluster:\n  nodes:\n".to_owned();
    for number in numbers(managers) {
        let suffix = if managers == 1 {
            String::new()
        } else {
            number.to_string()
        };
        let _ = writeln!(text, "  - {{name: swarm-manager{suffix}, role: manager}}");
    }
    for number in numbers(workers) {
        let _ = writeln!(text, "  - {{name: swarm-worker{number}}}");
    }
    text + IMAGES
}

/// Like [`beginning`], for a person who types: well-known images behave as the real ones.
pub fn session_beginning(managers: u32, workers: u32) -> String {
    beginning(managers, workers) + WELL_KNOWN
}

/// The scenario of an interactive session with machines that are not part of a swarm: `node1`,
/// `node2` and so on.
pub fn machines_beginning(count: u32) -> String {
    let mut text = "cluster:\n  nodes:\n".to_owned();
    for number in numbers(count) {
        let role = if number == 1 { "manager" } else { "worker" };
        let _ = writeln!(
            text,
            "  - {{name: node{number}, role: {role}, joined: false}}"
        );
    }
    text + IMAGES + WELL_KNOWN
}

/// The machines of a page that names none, at the addresses of VirtualBox's host-only network. The
/// first is the manager.
pub(crate) const COURSE_MACHINES: [(&str, &str); 3] = [
    ("swarm-manager", "192.168.56.10"),
    ("swarm-worker1", "192.168.56.11"),
    ("swarm-worker2", "192.168.56.12"),
];

/// The scenario with a swarm of [`COURSE_MACHINES`].
pub(crate) fn course_beginning() -> String {
    let [manager, first, second] = COURSE_MACHINES
        .map(|(name, address)| format!("  - {{name: {name}, address: {address}}}\n"));
    with_common_images(&format!(
        "cluster:\n  managers:\n{manager}  workers:\n{first}{second}"
    ))
}

/// A scenario with a cluster, in which well-known images behave as the real ones.
pub(crate) fn with_common_images(cluster: &str) -> String {
    [cluster, IMAGES, WELL_KNOWN].concat()
}
