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

/// The scenario of a console that was started without one: the given numbers of managers and workers, and
/// common images.
pub fn beginning(managers: u32, workers: u32) -> String {
    let mut text = "cluster:\n  nodes:\n".to_owned();
    for number in 1..=managers {
        let suffix = if managers == 1 {
            String::new()
        } else {
            number.to_string()
        };
        let _ = writeln!(text, "  - {{name: swarm-manager{suffix}, role: manager}}");
    }
    for number in 1..=workers {
        let _ = writeln!(text, "  - {{name: swarm-worker{number}}}");
    }
    text + IMAGES
}
