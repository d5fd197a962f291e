//! The programs of the console in scripts.

use expect_test::expect;

use super::{check, console, replayed};

#[test]
fn a_script_does_what_its_calls_do() {
    let fingerprint = |lines: &str| {
        let mut console = console();
        for line in lines.lines() {
            let answer = console.type_line(line);
            assert_eq!(answer.exit_code, 0, "{line}: {}", answer.text);
        }
        console.type_line("tick 1m");
        assert_eq!(replayed(&console), console.fingerprint(), "{lines}");
        console.fingerprint()
    };
    let expected = fingerprint("crash worker1\ncrash worker2");
    for script in [
        "for n in worker1 worker2; do crash $n; done",
        "for n in 1 2; do crash \"worker$n\" > /dev/null; done",
        "echo worker1 worker2 | xargs -n1 crash",
        "status | awk '{print $2}' | grep worker | while read n; do crash $n; done",
        "if crash worker1; then crash $(echo worker2); fi",
        "sh -c 'crash worker1; eval crash worker2'",
        "! crash nobody && (crash worker1) && sudo crash worker2",
    ] {
        assert_eq!(fingerprint(script), expected, "{script}");
    }
}

#[test]
fn scripts_share_files_variables_and_exit_codes_with_the_machine() {
    let mut console = console();
    for (line, expected) in [
        ("N=worker1; crash $N | wc -l", "1\n"),
        (
            "until docker node ls | grep -q Down; do tick 9s; done > log; grep -c -i down log",
            "1\n",
        ),
        ("READY=$(status | grep -ci ready)", ""),
        ("echo $READY", "2\n"),
        ("crash nobody 2> /dev/null", ""),
        ("echo $?", "1\n"),
        (
            "for n in manager1 worker2; do @$n hostname; done",
            "manager1\nworker2\n",
        ),
        (
            "{ cd /srv; seed > s; A=b docker run --rm -e A alpine printenv A; } 2> /dev/null",
            "b\n",
        ),
        (
            "seed | docker config create c - | wc -l; pwd; ls; echo \"[$A]\"",
            "1\n/srv\ns\n[]\n",
        ),
        (
            "for n in manager1; do crash $n; tick 1s; done > /dev/null",
            "",
        ),
        ("status > file", "sh: manager1 is switched off\n"),
        (
            "{ recover $n; sleep 120; } > /dev/null; echo $n",
            "manager1\n",
        ),
        ("set -e; crash nobody 2> /dev/null; echo not reached", ""),
    ] {
        assert_eq!(console.type_line(line).text, expected, "{line}");
    }
    assert_eq!(replayed(&console), console.fingerprint());
}

#[test]
fn what_would_never_end_is_stopped() {
    check(
        "while true; do tick 1ms; done\nwatch seed\n{ save a; seed; }\nwait 30s\n\
         freeze worker1\n@worker1 docker ps\ntick 1s",
        &expect![[r#"
            [0s] manager1$ while true; do tick 1ms; done
            sh: stopped: more than 10000 calls or 1000000 events in one line
            [1]
            [10s] manager1$ watch seed
            1
            (Ctrl-C after 10s: this command does not end by itself)
            [130]
            [20s] manager1$ { save a; seed; }
            sh: `save`, `load` and `quit` have to be the last call of a line
            [1]
            [20s] manager1$ wait 30s
            wait: `30s` is not a process ID; `sleep` lets time pass
            [2]
            [20s] manager1$ freeze worker1
              20.001s  ! the engine of worker1 hangs
            [20.001s] manager1$ @worker1 docker ps
            (Ctrl-C: the command would never return)
            [130]
            [29.987s] manager1$ tick 1s
              29.936s  ! node worker1 is down: heartbeat failure
        "#]],
    );
}

#[test]
fn a_wait_that_does_not_converge_fails() {
    let mut console = console();
    console.type_line("docker service create -d --constraint node.hostname==worker1 app");
    assert_eq!(console.type_line("run until converged").exit_code, 0);
    assert_eq!(
        console
            .type_line("crash worker1; run until converged")
            .exit_code,
        1
    );
    assert_eq!(console.type_line("status").exit_code, 0);
}
