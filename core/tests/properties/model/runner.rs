//! A script does the same as a task, as a job and under `docker run`, with and without the fast path.

use std::time::Duration;

use proptest::prelude::*;
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::lab::Lab;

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
    swarm.advance(Duration::from_mins(2));
    let mut ask = |words: &str| {
        swarm
            .docker(&format!("docker {words} $(docker ps -aqf name=app)"))
            .expect("a container")
    };
    let (state, logs) = (
        ask("inspect -f '{{.State.Status}} {{.State.ExitCode}}'").stdout,
        ask("logs"),
    );
    // Containers start at different times, so an endless one is compared by its beginning.
    let cut = |text: String| {
        if state.starts_with("exited") {
            text
        } else {
            text.split_inclusive('\n')
                .filter(|it| it.ends_with('\n'))
                .take(5)
                .collect()
        }
    };
    vec![cut(logs.stdout), cut(logs.stderr), state]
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
