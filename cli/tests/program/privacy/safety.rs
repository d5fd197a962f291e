//! Files of other people, and secrets: what is read, what is written, and who can read that.

use std::ffi::OsStr;
use std::fmt::Write as _;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::PathBuf;
use std::process::Command;

use expect_test::expect;

use crate::program;

const STACK: &str = "services: {web: {image: nginx}}\n";

/// A home directory with files.
struct Home(tempfile::TempDir);

impl Home {
    fn with(files: &[(&str, &str)]) -> Self {
        let home = Self(tempfile::tempdir().expect("a folder"));
        for (name, text) in files {
            home.write(name, text);
        }
        home
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().canonicalize().expect("a folder").join(name)
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        let path = self.path(name);
        std::fs::create_dir_all(path.parent().expect("a parent")).expect("a folder");
        std::fs::write(path, content).expect("a file");
    }

    fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).expect("a file")
    }

    fn mode(&self, name: &str) -> u32 {
        self.path(name)
            .metadata()
            .expect("a file")
            .permissions()
            .mode()
            & 0o777
    }

    /// Runs a command in a folder. Gives all its output, with `~` for the home directory, and its exit code.
    fn output(&self, folder: &str, command: &mut Command, input: &str) -> (String, i32) {
        self.write(".input", input);
        let input = std::fs::File::open(self.path(".input")).expect("a file");
        let command = command
            .current_dir(self.path(folder))
            .env("HOME", self.path(""));
        let output = command.stdin(input).output().expect("the program runs");
        let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("text");
        let text = text.replace(self.path("").to_str().expect("a name"), "~/");
        (text, output.status.code().expect("no signal"))
    }

    fn run(&self, folder: &str, line: &str, input: &str) -> (String, i32) {
        let arguments: Vec<&str> = line.split(' ').collect();
        self.output(folder, &mut program(&arguments), input)
    }
}

fn scenario(lines: &[&str]) -> String {
    let steps = lines.iter().map(|line| serde_json::json!({"run": line}));
    format!(
        "cluster: {{managers: 1}}\nsteps: {}\n",
        steps.collect::<serde_json::Value>()
    )
}

#[test]
fn a_scenario_reads_only_its_project() {
    let home = Home::with(&[
        ("private/note", "MARKER"),
        (".git/config", "MARKER"),
        ("course/week/own", "MARKER"),
        ("course/shared", "MARKER"),
        ("repo/.git/config", "MARKER"),
        ("repo/shared", "MARKER"),
        ("repo/week/own", "MARKER"),
    ]);
    symlink(home.path("private/note"), home.path("course/week/link")).expect("a link");
    let mut table = String::new();
    for (folder, file, line, option) in [
        ("", "course/week/s.yaml", "cat own", ""),
        ("", "course/week/s.yaml", "cat ../shared", ""),
        ("course", "week/s.yaml", "cat ../shared", ""),
        ("course", "week/s.yaml", "cat link", ""),
        ("course", "week/s.yaml", "cd ../../private && cat note", ""),
        (
            "course",
            "week/s.yaml",
            "cd ../../private && cat note",
            " --allow-read ../private",
        ),
        (
            "course",
            "week/s.yaml",
            "N=note; docker config create c ../../private/$N",
            "",
        ),
        ("", "repo/week/s.yaml", "cat ../shared", ""),
        ("", "repo/week/s.yaml", "cat ../.git/config", ""),
        ("", "-", "cat private/note", ""),
        ("course", "-", "cat shared", ""),
    ] {
        let text = scenario(&[line]);
        home.write(&format!("./{folder}/{file}"), &text);
        let (output, code) = home.run(folder, &format!("run {file}{option}"), &text);
        assert_eq!(output.contains("MARKER"), code == 0, "{output}");
        let said = if code == 0 { "read" } else { output.trim_end() };
        let _ = writeln!(table, "~/{folder}: {line}{option}: {said}");
    }
    expect![[r#"
        ~/: cat own: read
        ~/: cat ../shared: swarmlab: course/week/s.yaml: ../shared is not read: it is outside of the project's folders; --allow-read ~/course/shared allows it
        ~/course: cat ../shared: read
        ~/course: cat link: swarmlab: week/s.yaml: link is not read: it is outside of the project's folders; --allow-read ~/private/note allows it
        ~/course: cd ../../private && cat note: swarmlab: week/s.yaml: ../../private/ is not read: it is outside of the project's folders; --allow-read ~/private allows it
        ~/course: cd ../../private && cat note --allow-read ../private: read
        ~/course: N=note; docker config create c ../../private/$N: swarmlab: week/s.yaml: ../../private/note is not read: it is outside of the project's folders; --allow-read ~/private/note allows it
        ~/: cat ../shared: read
        ~/: cat ../.git/config: swarmlab: repo/week/s.yaml: ../.git/config is not read: it is outside of the project's folders; --allow-read ~/repo/.git/config allows it
        ~/: cat private/note: swarmlab: -: private/note is not read: it is outside of the project's folders; --allow-read ~/private/note allows it
        ~/course: cat shared: read
    "#]].assert_eq(&table);
}

#[test]
fn every_command_refuses_the_same_file() {
    let reads = scenario(&["cat ../private/note"]);
    let home = Home::with(&[
        ("private/note", "MARKER=1"),
        ("web/s.yaml", &reads),
        ("web/plain.yml", STACK),
        (
            "web/env.yml",
            "services: {web: {image: nginx, env_file: ../private/note}}",
        ),
        ("web/setup.sh", "cat ../private/note"),
    ]);
    for (line, input) in [
        ("check s.yaml", ""),
        ("sweep s.yaml --seeds 1", ""),
        ("explain s.yaml web.1", ""),
        ("compare s.yaml s.yaml", ""),
        ("maintain s.yaml", ""),
        ("learn s.yaml", ""),
        ("lesson test s.yaml", ""),
        ("shell s.yaml", ""),
        ("plan plain.yml --against s.yaml", ""),
        ("plan env.yml", ""),
        ("size env.yml", ""),
        ("shell --strict", "load s.yaml"),
        ("shell --strict", "sh setup.sh"),
        ("shell --strict", "docker stack config -c env.yml"),
    ] {
        let (output, code) = home.run("web", line, input);
        let is_refused = output.contains("--allow-read ~/private/note allows it") && code != 0;
        assert!(
            is_refused && !output.contains("MARKER"),
            "{line} {input}: {output}"
        );
    }
    let (typed, _) = home.run("web", "shell", "cat ../private/note\n");
    assert!(typed.contains("MARKER"), "{typed}");
}

#[test]
fn ordinary_files_are_found() {
    let lines = [
        "docker stack deploy -d -c \"it's [my] stack.yml\" a",
        "cd unit/deploy",
        "docker stack deploy -d -c web.yml b",
        "cd ..; ./more.sh",
        "[ -f 'shared values' ] && docker service inspect a_web b_web c_web > /dev/null",
    ];
    let home = Home::with(&[
        ("p/it's [my] stack.yml", STACK),
        (
            "p/unit/deploy/web.yml",
            "services: {web: {image: nginx, env_file: ../shared values}}",
        ),
        ("p/unit/shared values", "A=1\n"),
        (
            "p/unit/more.sh",
            "docker stack deploy -d -c deploy/web.yml c\n",
        ),
        ("p/s.yaml", &scenario(&lines)),
    ]);
    let typed = lines.join("\n") + "\nsave ../saved.yaml\n";
    for (folder, line, input) in [
        ("", "run p/s.yaml --strict", ""),
        ("p", "shell --strict", &*typed),
        ("", "run saved.yaml", ""),
        (
            "",
            "shell --strict",
            "load p/s.yaml\nrun until quiet\ndocker service ps c_web\n",
        ),
    ] {
        let (output, code) = home.run(folder, line, input);
        assert_eq!(code, 0, "{line}: {output}");
    }
}

#[test]
fn a_hand_in_reads_nothing() {
    let home = Home::with(&[("name", "web")]);
    let typed = "docker service create --name web --replicas 2 nginx\nsave mine.yaml\n";
    home.run("", "learn first-service", typed);
    home.write(
        "other.yaml",
        home.read("mine.yaml").replace(
            "run: docker service create --name web",
            "run: docker service create --name $(cat name)",
        ),
    );
    let (marks, _) = home.run("", "mark mine.yaml other.yaml", "");
    assert!(marks.contains("1 of 2 are solved"), "{marks}");
}

#[test]
fn no_output_replaces_an_input_or_another_output() {
    let text = scenario(&["cat note.txt"]);
    let home = Home::with(&[
        ("s.yaml", &text),
        ("note.txt", "a note"),
        ("web.yml", STACK),
    ]);
    symlink("s.yaml", home.path("link.svg")).expect("a link");
    let mut said = String::new();
    for line in [
        "run s.yaml --picture 0s=link.svg",
        "run s.yaml --report note.txt",
        "run - --picture 0s=.input",
        "run s.yaml --picture 0s=a.svg --picture 1s=./a.svg",
        "check s.yaml --report r.json --resume r.json",
        "sweep s.yaml --seeds 1 --resume s.yaml",
        "plan web.yml --against s.yaml --save s.yaml --force",
    ] {
        let (output, code) = home.run("", line, &text);
        assert_eq!(code, 2, "{line}");
        said += &output;
    }
    expect![[r#"
        swarmlab: link.svg: this command reads the file, so an output cannot replace it; choose another name
        swarmlab: s.yaml: note.txt: this command reads the file, so an output cannot replace it; choose another name
        swarmlab: .input: this command reads the file, so an output cannot replace it; choose another name
        swarmlab: ./a.svg: this command already writes the file, so an output cannot replace it; choose another name
        swarmlab: r.json: this command already writes the file, so an output cannot replace it; choose another name
        swarmlab: s.yaml: this command reads the file, so an output cannot replace it; choose another name
        swarmlab: s.yaml: this command reads the file, so an output cannot replace it; choose another name
    "#]].assert_eq(&said);
    assert_eq!(
        (home.read("s.yaml"), &*home.read("note.txt")),
        (text, "a note")
    );
    assert!(!home.path("a.svg").exists());
}

#[test]
fn runs_are_resumed_as_editors_save_them() {
    let home = Home::with(&[("s.yaml", "cluster: {managers: 1}")]);
    let (all, _) = home.run("", "sweep s.yaml --seeds 3 --format jsonl", "");
    let first = format!("\u{feff}{}\r\n\r\n", all.lines().next().expect("a run"));
    let utf16 = first.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [first.clone().into_bytes(), utf16] {
        home.write("runs.jsonl", bytes);
        let resumed = home.run(
            "",
            "sweep s.yaml --seeds 3 --format jsonl --resume runs.jsonl",
            "",
        );
        assert_eq!(resumed, (all.clone(), 0));
        assert_eq!(home.run("", "merge runs.jsonl", ""), (all.clone(), 0));
    }
}

#[test]
fn files_with_values_are_for_their_owner() {
    let stack = "# CI logs in with DEPLOY_TOKEN.\nservices: {web: {image: nginx, command: $WORD, environment: [PASSED]}}";
    let home = Home::with(&[
        ("web.yml", stack),
        ("plain.yml", STACK),
        ("saved.yaml", ""),
        ("usual", ""),
    ]);
    let mut plan = program(&[
        "plan",
        "web.yml",
        "--save",
        "saved.yaml",
        "--show-values",
        "--report",
        "r.md",
    ]);
    plan.envs([
        ("WORD", "one"),
        ("PASSED", "two"),
        ("DEPLOY_TOKEN", "three"),
    ]);
    home.output("", &mut plan, "");
    let saved = home.read("saved.yaml");
    assert!(
        saved.contains("environment:\n  PASSED: two\n  WORD: one\nsteps"),
        "{saved}"
    );
    home.run("", "plan plain.yml --save plain.yaml --report plain.md", "");
    home.run(
        "",
        "shell",
        "echo word | docker secret create key -\nsave session.yaml\n",
    );
    let modes = [
        "saved.yaml",
        "r.md",
        "session.yaml",
        "plain.yaml",
        "plain.md",
    ]
    .map(|name| home.mode(name));
    assert_eq!(
        modes,
        [0o600, 0o600, 0o600, home.mode("usual"), home.mode("usual")]
    );
}

#[test]
fn names_and_variables_need_not_be_text() {
    let home = Home::with(&[(
        "web.yml",
        "services: {web: {image: nginx, command: $OWNER}}",
    )]);
    let odd = OsStr::from_bytes(b"caf\xe9");
    let mut plan = program(&["plan", "web.yml", "--save", "saved.yaml"]);
    assert_eq!(
        home.output("", plan.env("OWNER", odd).env(odd, "x"), "").1,
        0
    );
    assert_eq!(home.run("", "run saved.yaml", "").1, 0);
    for command in ["run", "check", "plan", "mark", "import", "merge"] {
        let (output, code) = home.output("", program(&[command]).arg(odd), "");
        assert!(output.contains("No such file") && code <= 2, "{output}");
    }
}

/// Under a cap on memory, and one on processor time that only a run without a limit would reach.
#[cfg(target_os = "linux")]
#[test]
fn a_class_is_marked_although_some_files_are_over_a_limit() {
    let home = Home::with(&[]);
    let solution = "docker service create --name web --replicas 2 nginx";
    home.run(
        "",
        "learn first-service",
        &format!("{solution}\nsave good.yaml\n"),
    );
    let good = home.read("good.yaml");
    let with = |line: &str| {
        good.replace(
            &format!("run: {solution}"),
            &format!("run: {}", serde_json::json!(line)),
        )
    };
    let files = [
        (
            "file",
            with("echo x > f; while true; do cat f f > g; mv g f; sleep 0.001; done"),
        ),
        ("large", format!("{good}# {}\n", "x".repeat(3 << 20))),
        ("nesting", with("[ $(printf '! %.0s' $(seq 9000)) a ]")),
        (
            "tasks",
            with("for i in $(seq 30); do docker service create -d --replicas 100000 nginx; done"),
        ),
        (
            "work",
            with("a=$(seq 50000); while true; do case $a in *$a) ;; esac; done"),
        ),
    ];
    let mut mark = Command::new("sh");
    mark.args([
        "-c",
        "ulimit -v 1000000; ulimit -t 300; exec \"$0\" mark --format csv \"$@\"",
    ]);
    mark.arg(env!("CARGO_BIN_EXE_swarmlab"))
        .env("RAYON_NUM_THREADS", "4");
    for (name, text) in files {
        home.write(name, text);
        mark.arg(name);
    }
    for number in 0..195 {
        home.write(&format!("good{number}"), &good);
        mark.arg(format!("good{number}"));
    }
    let (marks, code) = home.output("", &mut mark, "");
    let (solved, others): (Vec<&str>, Vec<&str>) = marks
        .lines()
        .partition(|it| it.starts_with("good") && it.contains(",yes,"));
    // The lesson has four goals.
    assert_eq!((solved.len(), code), (4 * 195, 1), "{marks}");
    expect![[r#"
        name,lesson,lines,goal,reached,why,revision,differences,hints_used,solution_seen,identical_to,same_lines_as
        file,,0,,no,"cannot be played: at 1.016s, the run is over its budget of work, 250000 steps; `--budget 10` allows ten times as much",,,0,no,,
        large,,0,,no,"the file is over the limit of size, 2 MiB; `--budget 10` allows ten times as much",,,,,,
        nesting,The first service,1,1,no,`docker service ls` should list `web` with 2/2 under REPLICAS.,3,There is no service `web`.,0,no,,
        nesting,The first service,1,2,no,`web` must run the image `nginx`. `docker service ls` shows the image of each service.,3,There is no service `web`.,0,no,,
        nesting,The first service,1,3,no,"`web` must be a replicated service, which is the default. `docker service ls` shows its mode.",3,,0,no,,
        nesting,The first service,1,4,yes,,3,,0,no,,
        tasks,,0,,no,"cannot be played: at 1.000s, the run is over its budget of memory, 64 MiB; `--budget 10` allows ten times as much",,,0,no,,
        work,,0,,no,"cannot be played: at 1.000s, the run is over its budget of work, 250000 steps; `--budget 10` allows ten times as much",,,0,no,,
        swarmlab: file: line 14: echo x > f; while true; do cat f f > g; mv g f; sleep 0.001; done: stopped: the run is over its budget of work
        swarmlab: nesting: line 14: [ $(printf '! %.0s' $(seq 9000)) a ]: stopped: `test` is over the limit of nesting, 64 levels
        swarmlab: tasks: line 14: for i in $(seq 30); do docker service create -d --replicas 100000 nginx; done: Error response from daemon: rpc error: code = Unimplemented desc = stopped: the run is over its budget of memory
        swarmlab: work: line 14: a=$(seq 50000); while true; do case $a in *$a) ;; esac; done: stopped: the run is over its budget of work"#]].assert_eq(&others.join("\n"));
    assert_eq!(home.run("", "mark large --budget 2", "").1, 0);
}
