//! Sweeps and checks in parts: `--shard`, `--resume` and `swarmlab merge`.

use std::fmt::Write as _;

use expect_test::expect;

use crate::run_in;

const SCENARIO: &str = "\
cluster: {managers: 1, workers: 2}
environment: {N: 2}
steps:
- {at: 1s, run: docker service create -d --name web --replicas $N nginx}
expect:
- {always: {from: 5s}, service: web, running: 2, why: \"두 개 \\u202e\"}
";
const SWEEP: &str = "sweep a.yaml --vary N=1,2,x --seeds 2";
const CHECK: &str = "check a.yaml --kind power --moments 2 --faults 2 --runs 12";
const SEQUENCES: &str = "check a.yaml --depth 2 --runs 30 --no-remedies";

struct Folder(tempfile::TempDir);

impl Folder {
    fn new() -> Self {
        let folder = Self(tempfile::tempdir().expect("a directory"));
        folder.write("a.yaml", SCENARIO);
        folder
    }

    fn run(&self, command: &str, more: &str) -> (String, String, Option<i32>) {
        let words = command.split(' ').chain(more.split_whitespace());
        run_in(self.0.path(), &words.collect::<Vec<_>>(), &[])
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        std::fs::write(self.0.path().join(name), content).expect(name);
    }

    fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.0.path().join(name)).expect(name)
    }
}

#[test]
fn merged_shards_equal_one_process() {
    for (command, table) in [(SWEEP, "csv"), (CHECK, "markdown"), (SEQUENCES, "junit")] {
        let folder = Folder::new();
        let (whole, ..) = folder.run(command, "--format jsonl --jobs 1");
        for part in 1..=3 {
            folder.run(command, &format!("--shard {part}/3 --resume {part} -j 3"));
        }
        // Parts may be empty, and may overlap.
        folder.run(command, "--shard 99/99 --resume none");
        folder.write("half", folder.run(command, "--shard 1/2 --format jsonl").0);
        let merged = folder.run("merge", "3 none 1 half 2");
        assert_eq!(merged, (whole, String::new(), Some(0)));
        folder.write("all", merged.0);
        for format in ["text", "json", "jsonl", table] {
            let command = format!("{command} --format {format}");
            let direct = folder.run(&command, "");
            assert_eq!(direct.2, Some(1), "{command}");
            assert_eq!(folder.run(&command, "--resume all"), direct, "{command}");
        }
    }
}

#[test]
fn a_file_may_be_cut_anywhere() {
    let folder = Folder::new();
    let (whole, ..) = folder.run(SWEEP, "--format jsonl");
    folder.write("whole", &whole);
    let line_end = whole.find('\n').expect("a line");
    let in_character = whole.rfind('두').expect("the reason") + 1;
    for (length, zeros) in [
        (3, 0),
        (line_end, 0),
        (line_end + 1, 0),
        (line_end + 5, 64),
        (in_character, 0),
    ] {
        folder.write(
            "cut",
            [&whole.as_bytes()[..length], &vec![0; zeros]].concat(),
        );
        assert_eq!(folder.run("merge", "cut whole").0, whole, "{length}");
        folder.run(SWEEP, "--resume cut");
        assert_eq!(folder.read("cut"), whole, "{length}");
    }
}

#[test]
fn wrong_parts_are_refused_and_left_alone() {
    let folder = Folder::new();
    folder.run(SWEEP, "--shard 1/2 --resume 1");
    folder.run(SWEEP, "--shard 2/2 --resume other --seed 7");
    let first = folder.read("1");
    folder.write("edited", first.replace("\"seed\":1", "\"seed\":5"));
    folder.write("torn", format!("{}\n{first}", &first[..20]));
    folder.write("notes", "no line break");
    folder.write("empty", "");
    let locked = std::fs::File::create(folder.0.path().join("locked")).expect("a file");
    locked.lock().expect("a lock");
    let mut all = String::new();
    for (command, more) in [
        ("merge", "1"),
        ("merge", "1 other"),
        ("merge", "1 edited"),
        ("merge", "torn"),
        ("merge", "empty"),
        (SWEEP, "--resume 1"),
        (CHECK, "--resume 1"),
        (SWEEP, "--resume notes"),
        (SWEEP, "--resume locked"),
        (SWEEP, "--resume ."),
        (SWEEP, "--shard 0/2"),
        (SWEEP, "--shard 1/2"),
        (CHECK, "--shard 1/2 --resume new --report a.xml"),
    ] {
        let (stdout, stderr, code) = folder.run(command, more);
        assert_eq!((&*stdout, code), ("", Some(2)), "{command} {more}");
        let _ = writeln!(all, "{}", stderr.lines().next().unwrap_or_default());
    }
    expect![[r#"
        swarmlab: missing 3 of 6 runs (1, 3, 5): name the file of every shard, and finish interrupted ones with --resume
        swarmlab: other:1: this run is from another batch than 1:1: the scenario, its files or the options differ
        swarmlab: edited:1: run 0 differs from the same run at 1:1: a file was changed, or different builds of swarmlab wrote them
        swarmlab: torn:1: expected a run as `sweep` and `check` write it with --format jsonl: EOF while parsing a string at column 20
        swarmlab: there are no runs to merge
        swarmlab: 1:2: expected run 1, found run 2: resume with the shard that wrote the file, or put all shards together with `swarmlab merge`
        swarmlab: 1:1: this run is from another batch: the scenario, its files or the options differ
        swarmlab: notes:1: expected a run as `sweep` and `check` write it with --format jsonl: expected ident at column 2
        swarmlab: locked: another process is writing this file: give each shard its own
        swarmlab: .: this is a folder; name a file
        error: invalid value '0/2' for '--shard <K/N>': expected shard K of N with K from 1 to N, such as 2/8
        swarmlab: a shard writes only its runs: use --resume FILE or --format jsonl. For a report, merge all shards and pass the result to --resume
        swarmlab: a shard writes only its runs: use --resume FILE or --format jsonl. For a report, merge all shards and pass the result to --resume
    "#]].assert_eq(&all);
    assert_eq!(folder.read("1"), first);
    assert_eq!(folder.read("notes"), "no line break");
}

#[test]
fn a_limit_that_excludes_what_was_asked_for_is_a_warning() {
    let folder = Folder::new();
    let warnings =
        ["--seeds 5", "--faults 2"].map(|more| folder.run("check a.yaml --runs 3", more).1);
    expect![[r#"
        swarmlab: warning: only 3 of 5 seeds are tried: allow more runs with --runs
        swarmlab: warning: no run is left for several failures at once: allow more than 29 runs with --runs
    "#]].assert_eq(&warnings.concat());
}

#[test]
fn variables_of_a_stack_file_can_be_varied() {
    let folder = Folder::new();
    folder.write("s.yml", "services: {web: {image: 'nginx:${TAG:-1}'}}");
    folder.write(
        "a.yaml",
        "cluster: {managers: 1}\nsteps: [{run: docker stack deploy -d -c s.yml s}]",
    );
    let (table, ..) = folder.run("sweep a.yaml --vary TAG=1,2 --format csv", "");
    let (_, fingerprint) = table.trim_end().rsplit_once(',').expect("a row");
    assert_eq!(table.matches(fingerprint).count(), 1);
    assert!(
        folder
            .run("run a.yaml --set TAG=2", "")
            .0
            .contains(fingerprint)
    );
    assert!(
        folder
            .run("run a.yaml --set TAGG=2", "")
            .1
            .contains("did you mean `TAG`?")
    );
}

#[cfg(unix)]
#[test]
fn runs_are_streamed_and_survive_ctrl_c() {
    use std::io::Read as _;
    use std::process::Stdio;

    use rustix::process::{Pid, Signal, kill_process};

    let folder = Folder::new();
    let command = "sweep a.yaml --seeds 10000000 --format jsonl --resume runs";
    let mut program = crate::program(&command.split(' ').collect::<Vec<_>>());
    program
        .current_dir(&folder.0)
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let mut child = program.spawn().expect("the program starts");
    let stdout = child.stdout.as_mut().expect("a pipe");
    stdout.read_exact(&mut [0]).expect("a record");
    kill_process(Pid::from_child(&child), Signal::INT).expect("it runs");
    let output = child.wait_with_output().expect("it ends");
    assert_eq!(output.status.code(), Some(1));
    let runs = folder.read("runs");
    assert_eq!(runs.as_bytes()[1..], output.stdout);
    let missing = 10_000_000 - runs.lines().count();
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(
        stderr.contains(&format!("interrupted: {missing} of")),
        "{stderr}"
    );
}

#[test]
fn a_file_of_the_first_version_is_finished_with_a_warning() {
    for (command, old) in [
        (SWEEP, include_str!("sweep-0.1.0.jsonl")),
        (CHECK, include_str!("check-0.1.0.jsonl")),
    ] {
        let folder = Folder::new();
        folder.write("1", old);
        let (_, warning, code) = folder.run(command, "--shard 1/2 --resume 1");
        assert!(
            code != Some(2)
                && warning.contains("2 of 2 stored runs were simulated by version 0.1.0"),
            "{warning}"
        );
        assert!(folder.read("1").starts_with(old));

        folder.run(command, "--shard 2/2 --resume 2");
        let (all, warning, code) = folder.run("merge", "1 2");
        if command == CHECK {
            // The new shard leaves some of its runs to other timings and to random runs.
            assert!(
                code == Some(2) && warning.contains("with the same version"),
                "{warning}"
            );
        } else {
            assert!(warning.contains("mixes two models"), "{warning}");
            folder.write("all", all);
            let (report, warning, _) = folder.run(command, "--resume all");
            assert!(warning.contains("mixes two models"), "{warning}");
            // Old records have no facts, so their table has the columns of the CSV.
            let fresh = folder.run(command, "").0;
            let verdict = |text: &str| {
                text.split_once("The expectation holds")
                    .map(|(_, rest)| rest.to_owned())
            };
            assert!(
                report.contains("expectations_failed") && verdict(&report).is_some(),
                "{report}"
            );
            assert_eq!(verdict(&report), verdict(&fresh));
            let numbers = |options| {
                folder
                    .run(command, options)
                    .0
                    .lines()
                    .filter_map(|it| Some(it.rsplit_once(',')?.0.to_owned()))
                    .collect::<Vec<_>>()
            };
            assert_eq!(
                numbers("--resume all --format csv"),
                numbers("--format csv")
            );
        }
        let other = folder.run(command, "--seed 9 --shard 1/2 --resume 1");
        assert_eq!(other.2, Some(2));
    }
}

#[test]
fn a_check_of_the_first_version_is_finished_with_its_own_runs() {
    let folder = Folder::new();
    let old = include_str!("check-0.1.0.jsonl");
    let (first, third) = old.split_once('\n').expect("two records");
    folder.write("all", format!("{first}\n"));
    let (report, warning, code) = folder.run(CHECK, "--resume all");
    assert!(code == Some(1) && report.contains("12 runs"), "{report}");
    assert!(warning.contains("mixes two models"), "{warning}");
    let faults = |record: &str| {
        record
            .split_once("\"faults\"")
            // The first version wrote no findings.
            .map(|it| it.1.trim().replace(",\"findings\":[]", ""))
    };
    assert_eq!(
        folder.read("all").lines().nth(2).and_then(faults),
        faults(third)
    );
    assert_eq!(folder.run(CHECK, "--resume all").0, report);
}

#[test]
fn a_search_with_other_runs_is_kept_and_begun_again() {
    for command in [CHECK, SEQUENCES] {
        let folder = Folder::new();
        let (fresh, _, code) = folder.run(command, "--format jsonl");
        let old = fresh.replace("\"run_count\":", "\"run_count\":1");
        folder.write("runs", &old);
        folder.write("runs.old", "another file");
        assert_eq!(folder.run(command, "--seed 9 --resume runs").2, Some(2));

        let (_, notice, resumed) = folder.run(command, "--quiet --resume runs");
        assert!(notice.contains("are kept in runs.old.old"), "{notice}");
        assert_eq!((resumed, folder.read("runs")), (code, fresh));
        assert_eq!(
            ["runs.old", "runs.old.old"].map(|it| folder.read(it)),
            ["another file", &old]
        );
    }
}
