//! The limits of `docs/reference/limits.md`, each tried under a cap on memory and processor time. `safety` marks a
//! class under the same cap, and `serve` tries the limits of requests.

use std::fmt::Write as _;
use std::process::Command;

use expect_test::expect;

use crate::cluster::plan::directory;

/// The shell commands that leave a program 1 GB of memory and a minute of processor time.
pub(crate) const CAP: &str = "ulimit -v 1000000; ulimit -t 60";

/// Names and contents.
type Files<'a> = &'a [(&'a str, &'a str)];

/// Runs the program with 1 GB and a minute of processor time. Returns both streams and the exit code.
pub(crate) fn run_capped(name: &str, arguments: &str, files: Files<'_>) -> (String, i32) {
    run_under(CAP, name, arguments, files)
}

fn run_under(cap: &str, name: &str, arguments: &str, files: Files<'_>) -> (String, i32) {
    let folder = directory(&format!("limit-{}", name.replace(' ', "-")), files);
    let line = format!("{cap}; exec \"$0\" {arguments} 2>&1");
    let output = Command::new("sh")
        .args(["-c", &line, env!("CARGO_BIN_EXE_swarmlab")])
        .current_dir(&folder)
        .env("XDG_STATE_HOME", &folder)
        .env("RAYON_NUM_THREADS", "2")
        .env("NO_COLOR", "1")
        .output()
        .expect("a shell");
    std::fs::remove_dir_all(&folder).expect("the folder");

    // A signal or a higher exit code means that the program has crashed or hit the cap.
    let Some(code @ ..=2) = output.status.code() else {
        panic!("{name}: {}", output.status);
    };
    (String::from_utf8_lossy(&output.stdout).into_owned(), code)
}

/// Runs it on a file `f`, and returns the end of the line that says which limit has stopped it.
fn capped(name: &str, arguments: &str, file: &str) -> String {
    let (text, _) = run_capped(name, arguments, &[("f", file)]);
    let words = [
        "limit",
        "maximum",
        "at most",
        "more than",
        "too ",
        "nested",
        "deep",
        "stopped",
        " more",
    ];
    let told = text
        .lines()
        .find(|line| !line.starts_with('[') && words.iter().any(|it| line.contains(it)));
    let told = told.unwrap_or_else(|| text.lines().last().unwrap_or_default());
    let start = told.floor_char_boundary(told.len().saturating_sub(130));
    format!("{name}: {}\n", told[start..].trim())
}

fn nested(open: &str, inner: &str, close: &str) -> String {
    format!("{}{inner}{}", open.repeat(2_000), close.repeat(2_000))
}

#[test]
fn files_over_a_limit_are_refused() {
    let mut aliases = "x-0: &a0 [a, a, a, a, a, a, a, a, a, a]\n".to_owned();
    for level in 1..12 {
        let _ = writeln!(
            aliases,
            "x-{level}: &a{level} [{}]",
            vec![format!("*a{}", level - 1); 10].join(", ")
        );
    }
    let client = |more: &str| {
        format!("cluster: {{managers: 1}}\ntraffic:\n- {{to: 80, until: 1s, {more}}}\n")
    };
    let clients: Vec<String> = (0..1001)
        .map(|it| format!("{{name: c{it}, to: 80, rate: 1, until: 1s}}"))
        .collect();
    let all = [
        ("scenario size", "run f", "#".repeat(5 << 20)),
        (
            "scenario nesting",
            "run f",
            format!("x-a: {}", nested("[", "", "]")),
        ),
        ("scenario aliases", "run f", aliases.clone()),
        ("stack size", "plan f", "#".repeat(2 << 20)),
        (
            "stack nesting",
            "plan f",
            format!("x-a: {}", nested("[", "", "]")),
        ),
        ("stack aliases", "plan f", aliases),
        (
            "import nesting",
            "import f",
            format!(
                r#"{{"ID": "a", "Spec": {{"Name": "a", "TaskTemplate": {}}}}}"#,
                nested("[", "", "]")
            ),
        ),
        (
            "diagnostics",
            "run f",
            format!(
                "cluster: {{managers: 1}}\nsteps:\n{}",
                "- {at: 0s, crash: x}\n".repeat(300)
            ),
        ),
        (
            "nodes",
            "run f",
            "cluster: {managers: 1, workers: 4000000000}".to_owned(),
        ),
        (
            "steps",
            "run f",
            format!(
                "cluster: {{managers: 1}}\nsteps:\n{}",
                "- {run: ls}\n".repeat(100_001)
            ),
        ),
        (
            "clients",
            "run f",
            format!(
                "cluster: {{managers: 1}}\ntraffic: [{}]",
                clients.join(", ")
            ),
        ),
        ("rate", "run f", client("rate: 2000000")),
        ("connections", "run f", client("rate: 1, keep_alive: 20000")),
        ("retries", "run f", client("rate: 1, retries: 200")),
        (
            "runs",
            "sweep f --seeds 4000000000",
            "cluster: {managers: 1}".to_owned(),
        ),
    ];
    expect![[r#"
        scenario size: f:1:1: error[E0008]: the file has 5242880 bytes; the maximum is 4194304
        scenario nesting: f:1:261: error[E0008]: lists and mappings are nested too deeply
        scenario aliases: f:7:6: error[E0008]: the file contains more than 2000000 values, counting aliases
        stack size: yaml: the file has 2097152 bytes, which is over the limit of 1048576
        stack nesting: yaml: line 1: lists and mappings are nested more than 64 deep, which is over the limit of a stack
        stack aliases: yaml: line 5: the file contains more than 100000 values, counting aliases, which is over the limit
        import nesting: f:1:305: error[E0008]: lists and mappings are nested too deeply
        diagnostics: ... and 200 more
        nodes: f:1:33: error[E0008]: the cluster has more than 10000 nodes
        steps: f:2:1: error[E0008]: `steps` has 100001 entries; the maximum is 100000
        clients: f:2:41902: error[E0008]: there are more than 1000 clients
        rate: = help: expected a number above 0 with at most three decimals, up to a million
        connections: f:3:44: error[E0008]: `keep_alive` is at most 10000
        retries: f:3:41: error[E0008]: `retries` is at most 100
        runs: swarmlab: that makes 4000000000 runs, and the limit is 100000000: vary less, or in larger steps (10..100..10)
    "#]].assert_eq(
        &all.map(|(name, arguments, file)| capped(name, arguments, &file))
            .concat(),
    );
}

#[test]
fn commands_over_a_limit_are_stopped() {
    let doubled = |times: u32| format!("x=x; for i in $(seq {times}); do x=$x$x; done");
    let all = [
        (
            "substitutions",
            format!("echo {}", nested("$(", "true", ")")),
        ),
        ("frames", "echo 'sh s' >s; sh s".to_owned()),
        ("test", format!("test {}", nested("\\( ", "a", " \\)"))),
        ("brace nesting", format!("echo {}", nested("{a,", "b", "}"))),
        ("variables", format!("echo {}", nested("${a:-", "b", "}"))),
        (
            "template",
            format!(
                "docker info --format '{}'",
                nested("{{if 1}}", "", "{{end}}")
            ),
        ),
        (
            "preferences",
            format!(
                "docker service create -d {} app",
                "--placement-pref spread=node.labels.a ".repeat(2_000)
            ),
        ),
        (
            "arithmetic",
            format!("echo $(( {} ))", nested("( ", "1", " )")),
        ),
        (
            "groups",
            format!("echo a | grep -E '{}'", nested("(", "a", ")")),
        ),
        (
            "instructions",
            "echo a | grep -E '((a{99}){99}){99}'".to_owned(),
        ),
        (
            "steps without a pause",
            "while true; do true; done".to_owned(),
        ),
        ("text", doubled(60)),
        (
            "output",
            format!("{}; while true; do echo $x; done >out", doubled(16)),
        ),
        (
            "words from braces",
            "echo {1..999}{1..999}{1..999}".to_owned(),
        ),
        (
            "trimmed value",
            format!("{}; echo ${{x#*y}} >out", doubled(16)),
        ),
        ("seq", "seq 1000000000000".to_owned()),
        ("printf", "printf '%999999999s' a".to_owned()),
        (
            "tasks",
            "docker service create -d --replicas 4000000000 app".to_owned(),
        ),
    ];
    expect![[r#"
        substitutions: this line cannot be read: syntax error: nested too deeply
        frames: sh: stopped: scripts call scripts too deeply
        test: sh: stopped: `test` is over the limit of nesting, 64 levels
        brace nesting: sh: stopped: braces are over the limit of nesting, 64 levels
        variables: this line cannot be read: syntax error: nested too deeply
        template: template parsing error: template: :1: blocks are over the limit of nesting, 64 levels
        preferences: or response from daemon: rpc error: code = Unimplemented desc = the placement preferences are over the limit of nesting, 64 levels
        arithmetic: sh: arithmetic expression: nested too deeply
        groups: grep: nested too deeply
        instructions: grep: the pattern is too long
        steps without a pause: sh: stopped: the limit is 50000 steps without a pause; add a `sleep` to the loop
        text: sh: argument list too long
        output: sh: stopped: the limit is 8 MiB of output without a pause
        words from braces: sh: argument list too long
        trimmed value: sh: x: too long for `#` and `%`
        seq: seq: more than 100000 numbers
        printf: printf: %999999999s: too wide
        tasks: Error response from daemon: rpc error: code = Unimplemented desc = services of more than 100000 tasks are not simulated
    "#]].assert_eq(
        &all.map(|(name, line)| capped(name, "shell --nodes 1+0 <f", &format!("{line}\n")))
            .concat(),
    );
}

/// Runs it, and returns the lines that have one of the words.
fn lines_with(words: &[&str], name: &str, arguments: &str, files: Files<'_>) -> String {
    let (text, _) = run_capped(name, arguments, files);
    let is_told = |line: &&str| !line.starts_with('[') && words.iter().any(|it| line.contains(it));
    let told = text.lines().find(is_told);
    let told = told.unwrap_or_else(|| {
        panic!(
            "{name}: {}",
            &text[text.floor_char_boundary(text.len().saturating_sub(900))..]
        )
    });
    format!("{name}: {}\n", told.trim())
}

/// A line that writes 512 KiB to `a` and 4 MiB to `b`.
const LARGE_FILES: &str =
    "x=x; for i in $(seq 19); do x=$x$x; done; echo $x >a; cat a a a a a a a a >b";

#[test]
fn large_inputs_are_refused() {
    let half = "x".repeat(900 << 10);
    let keys =
        |count: usize, entry: &dyn Fn(usize) -> String| (0..count).map(entry).collect::<String>();
    let aliases = format!("x-a: &a {half}\nx-b: [{}]\n", "*a, ".repeat(20));
    let variables = format!(
        "services:\n  a:\n    image: a\n    labels:\n{}",
        keys(200, &|it| format!("      k{it}: $V\n"))
    );
    let configs = format!(
        "services: {{a: {{image: a}}}}\nconfigs:\n{}",
        keys(20, &|it| format!("  c{it}: {{file: half}}\n"))
    );
    let deploy = |first: &str| {
        format!(
            "cluster: {{managers: 1}}\nsteps:\n- run: {first} docker stack deploy -d -c s.yml s\n"
        )
    };
    let (exports, plain) = (
        deploy("x=x; for i in $(seq 17); do x=$x$x; done; V=$x"),
        deploy(""),
    );
    let expectations = format!(
        "cluster: {{managers: 1}}\nexpect:\n{}",
        "- {at: end}\n".repeat(100_001)
    );
    let values = format!(
        "cluster: {{managers: 1}}\nsteps:\n{}",
        "- {at: soon, run: ls}\n".repeat(30)
    );
    let (over_session, over_disk) = ("x".repeat((1 << 20) + 1), "x".repeat((64 << 20) + 1));
    let one = "cluster: {managers: 1}";
    let all: [(&str, &str, Files<'_>); 9] = [
        ("stack text", "plan f", &[("f", &aliases)]),
        (
            "stack variables",
            "run f",
            &[("f", &exports), ("s.yml", &variables)],
        ),
        (
            "stack files",
            "run f",
            &[("f", &plain), ("s.yml", &configs), ("half", &half)],
        ),
        (
            "file in a session",
            "shell <f",
            &[("f", "cat big\n"), ("big", &over_session)],
        ),
        (
            "file on the disk",
            "shell <f",
            &[("f", "cat big\n"), ("big", &over_disk)],
        ),
        ("expectations", "run f", &[("f", &expectations)]),
        ("invalid values", "run f", &[("f", &values)]),
        (
            "values of a sweep",
            "sweep f --vary seed=1..2000000",
            &[("f", one)],
        ),
        ("depth of a search", "check f --depth 9", &[("f", one)]),
    ];
    let words = ["limit", "maximum", "more than", "stopped", "is not in"];
    expect![[r#"
        stack text: yaml: line 2: the file contains more than 16 MiB of text, counting aliases, which is over the
        stack variables: ! the variables that the stack file takes in are over the limit of 16 MiB
        stack files: ! the files that the stack file takes in are over the limit of 16 MiB
        file in a session: big is not read: it is over the limit of 1 MiB for a file in a session
        file on the disk: big is not read: it is over the limit of 64 MiB for a file
        expectations: f:2:1: error[E0008]: `expect` has 100001 entries; the maximum is 100000
        invalid values: f:27:8: error[E0008]: stopped after 25 invalid values; there may be more
        values of a sweep: error: invalid value 'seed=1..2000000' for '--vary <NAME=VALUES>': `1..2000000` has more than 1000000 values: use a larger step
        depth of a search: error: invalid value '9' for '--depth <N>': 9 is not in 1..=8
    "#]].assert_eq(
        &all.map(|(name, arguments, files)| lines_with(&words, name, arguments, files))
            .concat(),
    );
}

#[test]
fn sessions_stop_at_their_limits() {
    let prints = "x=x; for i in $(seq 19); do x=$x$x; done; echo $x; sleep 1d";
    let all = [
        (
            "memory",
            format!("{LARGE_FILES}; for i in $(seq 900); do cp b c$i; sleep 1; done"),
            "budget",
        ),
        (
            "input of a program",
            format!("{LARGE_FILES}; cat b b b b b | wc -c"),
            "stopped",
        ),
        (
            "text of templates",
            format!(
                "{LARGE_FILES}; docker service create -d --name s --label a=$x app\n\
                 docker service inspect s --format '{}' >out",
                "{{json .}}".repeat(40)
            ),
            "limit",
        ),
        (
            "work of a regular expression",
            format!("{LARGE_FILES}; grep -E '(x?){{200}}y' a"),
            "stopped",
        ),
        (
            "lines of a log",
            "docker run -d --name box alpine sh -c 'seq 30000; sleep 1d' >out 2>&1\ntick 2s\n\
             echo kept $(docker logs box | wc -l)"
                .to_owned(),
            "kept",
        ),
        (
            "service logs",
            format!(
                "docker service create -d --name s --replicas 40 alpine sh -c '{prints}'\ntick 5s\n\
                 docker service logs s >out"
            ),
            "limit",
        ),
        (
            "calls",
            "for i in $(seq 101); do for j in $(seq 100); do on swarm-manager; done; done"
                .to_owned(),
            "stopped",
        ),
        (
            "waiting",
            "docker run alpine sh -c 'for i in $(seq 100); do sleep 1m; done'".to_owned(),
            "Ctrl-C",
        ),
        (
            "undo",
            "tick 1s\n".repeat(65) + &"undo\n".repeat(65),
            "nothing",
        ),
        ("ssh", "ssh swarm-manager\n".repeat(17), "connections"),
        (
            "hops",
            "docker network create -d overlay n\n\
             docker service create -q --name a --network n -p 80:80 nginx\n\
             docker service create -q --name b --network n nginx\n\
             calls a b\ncalls b a\ncurl -sSf localhost"
                .to_owned(),
            "curl:",
        ),
    ];
    let try_one = |(name, lines, word): (&str, String, &str)| {
        lines_with(
            &[word],
            name,
            "shell --nodes 1+0 <f",
            &[("f", &(lines + "\n"))],
        )
    };
    expect![[r#"
        memory: sh: stopped: the run is over its budget of memory
        input of a program: sh: stopped: a program reads or writes more than 16 MiB
        text of templates: template: it is over the limit of 16 MiB of text
        work of a regular expression: sh: stopped: the line is too long for this regular expression
        lines of a log: kept 10000
        service logs: the logs are over the limit of 16 MiB; --tail and --since ask for less
        calls: sh: stopped: more than 10000 calls or 1000000 events in one line
        waiting: (Ctrl-C: the command would keep waiting; the limit is an hour or 1000000 events)
        undo: there is nothing to undo
        ssh: ssh: 16 connections are open; `exit` closes one
        hops: curl: (22) The requested URL returned error: 508
    "#]]
    .assert_eq(&all.map(try_one).concat());
}

#[test]
fn a_line_stops_after_a_million_events() {
    // Without optimisation they take about 20 s.
    let cap = "ulimit -v 1000000; ulimit -t 180";
    let lines = "while true; do sleep 0.0007; done\necho goes on\n";
    let (text, _) = run_under(cap, "events", "shell --nodes 1+0 <f", &[("f", lines)]);
    expect![[r#"
        [0s] swarm-manager$ while true; do sleep 0.0007; done
        (Ctrl-C: the command would keep waiting; the limit is an hour or 1000000 events)
        [699.999s] swarm-manager$ echo goes on
        goes on
    "#]]
    .assert_eq(&text);
}

#[test]
fn a_file_that_a_line_names_too_late_is_not_just_missing() {
    let pauses =
        |count: u32, last: &str| format!("for i in $(seq {count}); do sleep 1; done; {last}\n");
    let names: Vec<String> = (1..=101).map(|it| format!("n{it}")).collect();
    let all = [
        ("in time", pauses(199, "cat a")),
        ("read", pauses(200, "cat a")),
        ("tested", pauses(200, "[ -f a ] || true")),
        (
            "call in time",
            pauses(199, "docker config create c a >out && echo found it"),
        ),
        ("call", pauses(200, "docker config create c a")),
        (
            "missing all along",
            format!("[ -f b ]; {}", pauses(200, "[ -f b ] || echo found none")),
        ),
        ("many", format!("cat {} >out\n", names.join(" "))),
    ];
    let try_one = |(name, line): (&str, String)| {
        let mut files = vec![("f", line.as_str()), ("a", "found\n")];
        files.extend(names.iter().map(|it| (it.as_str(), "")));
        lines_with(&["limit", "found"], name, "shell --nodes 1+0 <f", &files)
    };
    expect![[r#"
        in time: found
        read: (a was not looked for on your disk: the limit is the first 200 calls and pauses of a line, and 100 files between two; split the line)
        tested: (a was not looked for on your disk: the limit is the first 200 calls and pauses of a line, and 100 files between two; split the line)
        call in time: found it
        call: (a was not looked for on your disk: the limit is the first 200 calls and pauses of a line, and 100 files between two; split the line)
        missing all along: found none
        many: (n101 was not looked for on your disk: the limit is the first 200 calls and pauses of a line, and 100 files between two; split the line)
    "#]].assert_eq(&all.map(try_one).concat());
}

#[test]
fn runs_stop_at_their_limits() {
    let run = |line: &str| format!("cluster: {{managers: 1}}\nsteps:\n- run: |\n    {line}\n");
    let nginx = |config: String| {
        run(&format!(
            "echo '{config}' | docker config create c -; docker service create -q --name p -p 80:80 \
             --config src=c,target=/etc/nginx/nginx.conf nginx; curl -s localhost"
        ))
    };
    let traefik = |rule: String| {
        run(&format!(
            "docker network create -d overlay n; docker service create -q --name a --network n \
             -l 'traefik.http.routers.a.rule={rule}' -l traefik.http.services.a.loadbalancer.server.port=80 nginx; \
             docker service create -q --name p --network n -p 80:80 \
             --mount type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock \
             traefik --providers.swarm --entrypoints.web.address=:80; curl -s localhost"
        ))
    };
    let (mut names, mut places, mut calls) = (String::new(), String::new(), "calls:\n".to_owned());
    for number in 0..101 {
        let _ = write!(names, " h{number}");
        let _ = write!(places, "location /p{number} {{ return 200; }} ");
    }
    for number in 0..6 {
        let called = vec![format!("s{}", number + 1); 10].join(", ");
        let _ = writeln!(calls, "  s{number}: [{called}]");
    }
    let chain = |last: &str| {
        run(&format!(
            "docker network create -d overlay n; for i in $(seq 0 6); do \
             docker service create -d --name s$i --network n -p 8$i:80 nginx; done; sleep 9; {last}"
        )) + &calls
    };
    let client = "images: {nginx: {service_time: 1ms}}\n\
                  traffic: [{to: 80, rate: 1, from: 9s, until: 10s, timeout: 1h}]\n";
    let all = [
        (
            "no end",
            run("for i in $(seq 200); do sleep 1m; done"),
            "ended at",
        ),
        (
            "nginx blocks",
            nginx(nested("a {", "", "}")),
            "not understood",
        ),
        (
            "nginx routes",
            nginx(format!(
                "events {{}} http {{ server {{ listen 80; server_name{names}; {places}}} }}"
            )),
            "not understood",
        ),
        (
            "rule nesting",
            traefik(nested("(", "Path(`/`)", ")")),
            "not understood",
        ),
        (
            "rule alternatives",
            traefik(["(Path(`/`)||Path(`/a`))"; 40].join("&&")),
            "not understood",
        ),
        ("calls of curl", chain("curl -sSf localhost:80"), "(22)"),
        ("calls of a client", chain("true") + client, "because"),
    ];
    let try_one = |(name, scenario, word): (&str, String, &str)| {
        let told = lines_with(&[word], name, "run -q f", &[("f", &scenario)]);
        format!("{:.140}\n", told.trim_end())
    };
    expect![[r#"
        no end: ended at 3600.000s: still busy long after the last step; --until runs longer
        nginx blocks: ? assumed: requests succeed where a route is not understood or has to be guessed: p (the content of /etc/nginx/nginx.conf)
        nginx routes: ? assumed: requests succeed where a route is not understood or has to be guessed: p (more than 10000 routes)
        rule nesting: ? assumed: requests succeed where a route is not understood or has to be guessed: p (the rule ((((((((((((((((((((((((((((((((
        rule alternatives: ? assumed: requests succeed where a route is not understood or has to be guessed: p (the rule (Path(`/`)||Path(`/a`))&&(P
        calls of curl: ! line 3: docker network create -d overlay n; for i in $(seq 0 6); do docker service create -d --name s$i --network n -p 8$i:
        calls of a client: client1: 508 for 1s, because the calls formed a cycle through s5
    "#]].assert_eq(&all.map(try_one).concat());
}

#[test]
fn a_size_is_not_enough_if_workers_or_addresses_run_out() {
    let stack = |replicas: u32, subnet: &str| {
        format!(
            "services: {{a: {{image: a, deploy: {{replicas: {replicas}, placement: {{max_replicas_per_node: 1}}}}}}}}\n\
             networks: {{default: {{ipam: {{config: [{{subnet: {subnet}}}]}}}}}}\n"
        )
    };
    let mut told = String::new();
    for stack in [stack(300, "10.9.0.0/16"), stack(20, "10.9.0.0/28")] {
        let (text, code) = run_capped("size", "size --lose nothing s.yml", &[("s.yml", &stack)]);
        assert_eq!(code, 1, "{text}");
        let _ = writeln!(told, "{}", text.lines().last().unwrap_or_default());
    }
    expect![[r#"
        ✗ No number of workers is enough, with up to 256 added.
        ✗ 3 managers and 9 workers are enough. But at any size, no node takes a.
    "#]]
    .assert_eq(&told);
}

#[test]
fn every_command_names_its_budget_and_can_raise_it() {
    // Each copy costs work, but needs no more memory.
    let scenario = "\
cluster: {managers: 1, workers: 1}
steps:
- {at: 0s, run: docker service create -d --name web nginx}
- at: 1s
  run: x=x; for i in $(seq 19); do x=$x$x; done; echo $x >a; cat a a a a a a a a >b; while sleep 1; do cp b c; done
";
    let files = [("f", scenario), ("s.yml", "services: {a: {image: a}}")];
    for command in [
        "run f",
        "explain f web.1",
        "check f",
        "check f --depth 1",
        "sweep f --seeds 2",
        "compare f f",
        "plan s.yml --against f",
        "maintain f",
        "size --against f",
    ] {
        let (text, code) = run_capped("budget", &format!("{command} --budget 2"), &files);
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(
            text.contains("over its budget of work, 100000000 steps"),
            "{command}: {text}"
        );
        assert_ne!(code, 0, "{command}");
    }
}

#[test]
fn a_huge_env_file_and_too_many_runs_are_refused_before_any_work() {
    let mut variables = String::new();
    for number in 0..500_000 {
        let _ = writeln!(variables, "VARIABLE_{number}=value-of-variable-{number}");
    }
    let stack = "services: {web: {image: app, env_file: web.env}}";
    let files = [("s.yml", stack), ("web.env", &variables)];

    let (text, code) = run_capped("env file", "lint s.yml", &files);
    assert!(
        text.contains("web.env is over the limit of 1 MiB for an env file"),
        "{text}"
    );
    assert_eq!(code, 2);

    let (text, code) = run_capped("many runs", "check s.yml --runs 200000000", &files);
    assert!(text.contains("is not in 1..=100000000"), "{text}");
    assert_eq!(code, 2);
}
