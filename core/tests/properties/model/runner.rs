//! A script does the same as a task, as a job and under `docker run`, with and without the fast path.

use std::time::Duration;

use proptest::prelude::*;
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::lab::{Lab, Session};

/// Commands that can run ahead of time.
const PURE: &[&str] = &[
    "echo $A $n",
    "echo $HOME $? $PWD",
    "n=$((n+1))",
    "sleep 1",
    "sleep 0.3",
    "true",
    "false",
    "exit 3",
    "exit",
    "set -e",
    "[ \"$n\" = 1 ]",
    "seq 2 | sort -r",
    "trap 'echo bye' EXIT",
];
const DEPENDENT: &[&str] = &[
    "echo $n >> /data/f",
    "cat /data/f",
    "rm /data/f",
    "echo /data/*",
    "touch /ro/f",
    "echo oops >&2",
    "printf part",
    "date +%Y",
    "wget -qO- db",
    "wget -q nosuch",
    "nc -z db 81",
    "slep",
    "apk",
    "read n",
    "cd /data",
    "cat",
];

fn script(commands: Vec<&'static str>) -> impl Strategy<Value = String> {
    let command = prop::sample::select(commands)
        .prop_map(str::to_owned)
        .prop_recursive(2, 8, 2, |inner| {
            let forms = &[
                "<1> && <2>",
                "<1> || <2>",
                "(<1>; <2>)",
                "if <1>; then <2>; fi",
                "for i in 1 2; do <1>; <2>; done",
                "{ <1>; } | { <2>; }",
                "echo \"$( <1> )\"",
            ][..];
            (prop::sample::select(forms), inner.clone(), inner)
                .prop_map(|(form, a, b)| form.replace("<1>", &a).replace("<2>", &b))
        });
    (
        prop::collection::vec(command, 1..5),
        prop::bool::weighted(0.3),
    )
        .prop_map(|(commands, repeats)| {
            let text = commands.join("; ");
            if repeats {
                format!("while true; do {text}; sleep 2; done")
            } else {
                text
            }
        })
}

const FIRST_LINE_COUNT: usize = 5;

/// The first lines of both streams, and how the container has ended.
fn result(command: &str, script: &str) -> Vec<String> {
    let mut swarm = Lab::cluster(1, 0).start().expect("a cluster");
    swarm.docker("docker network create -d overlay --attachable back && docker service create -q --name db --network back nginx").expect("a server");
    let flags =
        "-d --name app --network back -e A=a --mount src=data,dst=/data --mount src=ro,dst=/ro,ro";
    swarm
        .docker(&format!(
            "docker {command} {flags} alpine sh -c {}",
            quoted(script)
        ))
        .expect("it starts");
    let ask = |swarm: &mut Session, words: &str| {
        swarm
            .docker(&format!("docker {words} $(docker ps -aqf name=app)"))
            .expect("a container")
    };

    // A long log loses its oldest lines, so the beginning of each stream is read as soon as it is
    // there.
    let mut beginnings = [String::new(), String::new()];
    for _ in 0..12 {
        swarm.advance(Duration::from_secs(10));
        let logs = ask(&mut swarm, "logs");
        for (beginning, text) in beginnings.iter_mut().zip([logs.stdout, logs.stderr]) {
            if beginning.lines().count() < FIRST_LINE_COUNT {
                let lines = text.split_inclusive('\n').filter(|it| it.ends_with('\n'));
                *beginning = lines.take(FIRST_LINE_COUNT).collect();
            }
        }
    }

    let state = ask(
        &mut swarm,
        "inspect -f '{{.State.Status}} {{.State.ExitCode}}'",
    )
    .stdout;
    // Containers start at different times, so an endless one is compared by its beginning.
    let [stdout, stderr] = if state.starts_with("exited") {
        let logs = ask(&mut swarm, "logs");
        [logs.stdout, logs.stderr]
    } else {
        beginnings
    };
    vec![stdout, stderr, state]
}

proptest! {
    #![proptest_config(crate::cases(96))]

    #[test]
    fn a_script_does_the_same_wherever_it_runs(script in prop_oneof![script(PURE.to_vec()), script([PURE, DEPENDENT].concat())]) {
        let expected = result("run", &script);
        for mode in ["replicated", "replicated-job"] {
            // Looking at a file rules out the fast path.
            for start in ["", "test -d /; "] {
                let command = format!("service create --mode {mode} --restart-condition none");
                prop_assert_eq!(&result(&command, &format!("{start}{script}")), &expected, "{} {}", mode, start);
            }
        }
    }
}
