//! The rows of `growth_factors` that compare a whole `check` with its runs alone.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use cpu_time::ProcessTime;
use swarmlab_benches::imported_cluster;

/// With this as its first argument, the bench stands in for a check, which may fail.
pub(crate) const AS_CHECK: &str = "--as-check";

/// The name of each row, the groups of its imported cluster, and its options.
pub(crate) const ALL: &[(&str, usize, &str)] = &[
    ("check report: 15 nodes", 1, ""),
    ("check report: 123 nodes", 10, ""),
    ("check report: depth 2, 15 nodes", 1, "--depth 2"),
    ("check report: depth 1, 123 nodes", 10, "--depth 1"),
];

/// Returns the CPU time of the runs, the factors of the whole command without and with remedies, and its peak memory.
pub(crate) fn measure(groups: usize, options: &str) -> String {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("cluster.yaml");
    std::fs::write(&path, imported_cluster(groups)).expect("a file");
    // A shard makes no report.
    let [(runs, _), (plain, memory), (whole, _)] =
        ["--shard 1/1 --format jsonl", "--no-remedies", ""]
            .map(|more| check(&path, &format!("{options} {more}")));
    let [plain, whole] = [plain, whole].map(|it| it.div_duration_f64(runs));
    format!(
        "runs {runs:.2?}; without remedies {plain:.1} times that and {memory}; with them {whole:.1} times"
    )
}

fn check(path: &Path, options: &str) -> (Duration, String) {
    let mut command = Command::new(std::env::current_exe().expect("the bench"));
    command
        .args([AS_CHECK, "check"])
        .arg(path)
        .args(options.split_whitespace())
        .stdout(Stdio::null());
    let printed = command.output().expect("it starts").stderr;
    let printed = String::from_utf8_lossy(&printed);
    let (time_ns, memory) = printed
        .lines()
        .last()
        .and_then(|it| it.split_once(' '))
        .expect(&printed);
    (
        Duration::from_nanos(time_ns.parse().expect(&printed)),
        memory.to_owned(),
    )
}

/// Runs the program, and prints its CPU time in nanoseconds and, on Linux, its peak memory.
#[expect(clippy::print_stderr, reason = "the report is on standard output")]
pub(crate) fn run_as_check() {
    let start = ProcessTime::now();
    assert!(matches!(swarmlab::run(std::env::args_os().skip(1)), 0 | 1));
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let memory = status.lines().find_map(|it| it.strip_prefix("VmHWM:"));
    eprintln!(
        "{} {}",
        start.elapsed().as_nanos(),
        memory.map_or("unknown memory", str::trim)
    );
}
