//! What a line changes on a machine has its effect, is refused, or is listed as an assumption.

use expect_test::expect;

use super::{assert_replays, check, console};

/// Each changes the file `$F`.
const WAYS: [&str; 14] = [
    "echo x > $F",
    "echo x >> $F",
    "cd $(dirname $F) && echo x > ./$(basename $F)",
    "echo x | sudo tee $F",
    "touch $F",
    "cp own $F",
    "mv own $F",
    "tar cf $F own",
    "mkdir -p t$(dirname $F); cp own t$F; tar cf a.tar -C t .; tar xf a.tar -C /",
    "scp own manager1:$F",
    "{ tick 1s; echo x > $F; }",
    "curl -sSo $F localhost",
    "docker cp web:/etc/hosts $F",
    "docker run --rm -v $(dirname $F):/host alpine cp /etc/hosts /host/$(basename $F)",
];

#[test]
fn no_way_changes_a_file_that_the_swarm_depends_on_and_all_change_others() {
    let mut first = console();
    first.type_line("echo x > own; docker run -d --name web -p 80:80 nginx; sleep 1");
    for (path, is_refused) in [
        ("/etc/fstab", true),
        ("/etc/systemd/system/docker.service.d/override.conf", true),
        ("/var/lib/docker/network/files/local-kv.db", true),
        ("/usr/bin/docker", true),
        ("/etc/sysctl.conf", false),
        ("/etc/systemd/system/backup.timer", false),
        ("/etc/nginx/nginx.conf", false),
        ("/root/.docker/stack.yml", false),
        ("/var/lib/docker/volumes/data/_data/a", false),
    ] {
        for way in WAYS {
            let mut console = first.clone();
            console.type_line(&format!("F={path}; mkdir -p $(dirname $F)"));
            let answer = console.type_line(way);
            let seen = (
                answer.text.contains("is not simulated"),
                answer.exit_code != 0,
                console.read_file(path).is_none(),
            );
            assert_eq!(
                seen,
                (is_refused, is_refused, is_refused),
                "{path}: {way}: {}",
                answer.text
            );
            assert!(
                !is_refused || console.read_file("/root/own").is_some(),
                "{way}"
            );
        }
    }
}

#[test]
fn a_written_system_file_is_an_assumption() {
    let text = "cluster: {managers: 1, workers: 1}
steps:
- {on: worker1, run: echo vm.swappiness=10 >> /etc/sysctl.conf}
- run: mkdir -p /etc/apt/keyrings; touch /etc/cron.d/backup /etc/motd";
    let report = crate::tools::lab::Lab::new(text).run().expect("it passes");
    let [assumed] = &report.outcome.verdict.assumed[..] else {
        panic!("one assumption is expected")
    };
    assert_eq!(assumed.kind, "system-file");
    assert_eq!(assumed.subjects, ["/etc/cron.d/backup", "/etc/sysctl.conf"]);
}

#[test]
fn a_refusal_says_what_to_do_instead() {
    check(
        "sed -i s/manager/boss/ /etc/hostname; hostname
sed -i /swap/d /etc/fstab
mv /etc/hostname name
rm -f /var/run/docker.sock
rm -rf /var/lib/docker/containers /etc / ~/.docker
ln -s a b
poweroff
echo 'echo hello' > /usr/local/bin/hello
hello
docker run -q --rm alpine sh -c 'echo x > /etc/fstab'",
        &expect![[r#"
            [0s] manager1$ sed -i s/manager/boss/ /etc/hostname; hostname
            sed: changing /etc/hostname is not simulated; a scenario gives machines their names and addresses, and /etc/hosts adds names
            manager1
            [0s] manager1$ sed -i /swap/d /etc/fstab
            sed: changing /etc/fstab is not simulated; to share data, use a volume with `type=nfs`
            [1]
            [0.001s] manager1$ mv /etc/hostname name
            mv: removing /etc/hostname is not simulated; a scenario gives machines their names and addresses, and /etc/hosts adds names
            [1]
            [0.002s] manager1$ rm -f /var/run/docker.sock
            rm: removing /var/run/docker.sock is not simulated; use docker commands
            [1]
            [0.003s] manager1$ rm -rf /var/lib/docker/containers /etc / ~/.docker
            rm: removing /var/lib/docker/containers is not simulated; use docker commands
            rm: removing /etc is not simulated; it holds files of the system
            rm: removing / is not simulated; it holds files of the system
            [1]
            [0.004s] manager1$ ln -s a b
            ln: links are not simulated; `cp` makes a copy
            [1]
            [0.004s] manager1$ poweroff
            poweroff: switching a machine off this way is not simulated; use `reboot`, or `systemctl stop docker` and `crash NODE`
            [1]
            [0.004s] manager1$ echo 'echo hello' > /usr/local/bin/hello
            [0.005s] manager1$ hello
            hello
            [0.006s] manager1$ docker run -q --rm alpine sh -c 'echo x > /etc/fstab'
        "#]],
    );
}

/// Docker 26.1 did the same.
#[test]
fn engine_labels_count_from_the_next_start() {
    let mut console = console();
    console
        .type_line("docker service create -d --name db --constraint engine.labels.disk==ssd nginx");
    for (line, expected) in [
        (
            r#"echo '{"labels": ["disk=ssd"], "debug": true}' > /etc/docker/daemon.json"#,
            "\n",
        ),
        ("systemctl restart docker", "worker2\n"),
        ("rm /etc/docker/daemon.json", "worker2\n"),
        ("reboot", "\n"),
    ] {
        assert_eq!(console.type_line(&format!("@worker2 {line}")).text, "");
        let look = "sleep 40; docker service ps db -f desired-state=running --format '{{.Node}}'";
        assert_eq!(console.type_line(look).text, expected, "{line}");
    }
    assert_replays(&console);
}

#[test]
fn an_engine_reads_its_configuration_in_and_outside_of_a_swarm() {
    check(
        r#"on worker1
F=/etc/docker/daemon.json
echo '{"labels": ["a=1"],}' > $F; reboot
docker ps
echo '{"labels": ["a=1", "a=2"]}' > $F; systemctl start docker
echo '{"labels": ["a=1"], "live-restore": true, "bip": ""}' > $F; systemctl start docker
sleep 10; docker info -f '{{.Labels}}'; docker swarm leave
systemctl restart docker
echo '{"labels": ["a"]}' > $F; systemctl restart docker
systemctl status docker
echo '{"labels": ["a=2"]}' > $F; systemctl restart docker; docker info -f '{{.Labels}}'
docker swarm init > /dev/null; docker node inspect self -f '{{.Description.Engine.Labels}}'"#,
        &expect![[r#"
            [0s] manager1$ on worker1
            [0s] worker1$ F=/etc/docker/daemon.json
            [0s] worker1$ echo '{"labels": ["a=1"],}' > $F; reboot
            the engine of worker1 does not start: unable to configure the Docker daemon with file /etc/docker/daemon.json: trailing comma at line 1 column 20
            [1]
            [0.002s] worker1$ docker ps
            Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?
            [1]
            [0.003s] worker1$ echo '{"labels": ["a=1", "a=2"]}' > $F; systemctl start docker
            the engine of worker1 does not start: unable to configure the Docker daemon with file /etc/docker/daemon.json: conflict labels for a=2 and a=1
            [1]
            [0.005s] worker1$ echo '{"labels": ["a=1"], "live-restore": true, "bip": ""}' > $F; systemctl start docker
            the engine of worker1 starts without these settings of /etc/docker/daemon.json, which are not simulated: bip, live-restore
            [1]
            [1.497s] worker1$ sleep 10; docker info -f '{{.Labels}}'; docker swarm leave
            [a=1]
            Node left the swarm.
            [11.498s] worker1$ systemctl restart docker
            the engine of worker1 starts without these settings of /etc/docker/daemon.json, which are not simulated: bip, live-restore
            [1]
            [11.499s] worker1$ echo '{"labels": ["a"]}' > $F; systemctl restart docker
            the engine of worker1 does not start: unable to configure the Docker daemon with file /etc/docker/daemon.json: bad attribute format: a
            [1]
            [11.501s] worker1$ systemctl status docker
            inactive
            [1]
            [11.501s] worker1$ echo '{"labels": ["a=2"]}' > $F; systemctl restart docker; docker info -f '{{.Labels}}'
            [a=2]
            [11.504s] worker1$ docker swarm init > /dev/null; docker node inspect self -f '{{.Description.Engine.Labels}}'
            map[a:2]
        "#]],
    );
}

#[test]
fn a_setting_that_is_not_simulated_stays_in_the_verdict() {
    let mut console = console();
    console.type_line(r#"echo '{"mtu": 1400}' > /etc/docker/daemon.json; reboot"#);
    let text = console.type_line("status").text;
    assert!(
        text.contains("mtu") && !text.contains("images.NAME"),
        "{text}"
    );
}

#[test]
fn a_machine_without_a_command_has_no_changed_file() {
    for lines in [
        "tick 1s",
        "help",
        "f() { f; }",
        "touch a\nundo",
        "on worker1\nstatus",
    ] {
        let mut console = console();
        for line in lines.lines() {
            console.type_line(line);
            assert_eq!(console.take_tips(), [], "{lines}");
        }
    }
}
