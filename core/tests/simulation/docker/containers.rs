//! Containers on a node: `docker ps`, `kill`, `stop`, `rm`, `inspect`.

use std::fmt::Write as _;

use expect_test::expect;
use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::internal::time::{SECOND, SimTime};

use crate::docker::commands::{typed, typed_at};
use crate::simulation;

const SCENARIO: &str = "
cluster: {managers: 1, workers: 2}
images:
  deaf:1: {ignores_sigterm: true}
  slow:1: {stop: 3s}
  sick:1: {health: {fails_after: 20s}}
until: 300s
steps:
- at: 1s
  run: >-
    docker service create -d --name web --replicas 3 -p 8080:80 -p mode=host,published=99,target=9
    --container-label tier=front app:1 sh -c 'sleep \"9d\"'
";

fn started() -> Simulation {
    let (_, mut run) = simulation(SCENARIO, &RunOptions::default());
    run.run_until(SimTime::from_secs(10));
    run
}

fn wait(run: &mut Simulation, seconds: u64) {
    run.run_until(run.moment().time + seconds * SECOND);
}

/// The ID of the newest container of a service on a node.
fn container(run: &mut Simulation, on: &str, service: &str) -> String {
    let line = format!("docker ps -q -n 1 --filter label=com.docker.swarm.service.name={service}");
    let found = typed_at(run, on, &line);
    let id = found.lines().nth(1).expect("a container");
    id.trim_start_matches("1|").to_owned()
}

/// The state of a service's tasks.
fn tasks(run: &mut Simulation, service: &str) -> String {
    let format = "{{.Name}} {{.Node}} {{.DesiredState}} {{.CurrentState}} {{.Error}}";
    typed(
        run,
        &format!("docker service ps --format '{format}' {service}"),
    )
}

#[test]
fn containers_are_listed_on_their_node() {
    let mut run = started();
    let mut text = String::new();
    for line in [
        "docker ps",
        "docker ps -a --no-trunc",
        "docker ps -q",
        "docker ps --format '{{.Names}} {{.Status}} {{.State}} {{.CreatedAt}} {{.RunningFor}}'",
        "docker ps --format '{{.Labels}}'",
        "docker ps -q --filter label=tier=front --filter status=running",
        "docker ps -q --filter label=tier=back",
        "docker ps -q --filter name=^/web",
        "docker ps -q --filter name=eb$",
        "docker ps -q --filter ancestor=app:1",
        "docker ps -q --filter is-task=false",
        "docker ps --filter status=foo",
        "docker ps --filter foo=bar",
        "docker ps --filter since=nope",
        "docker ps --filter network=ingress",
        "docker ps -s",
    ] {
        let _ = writeln!(text, "$ {line}\n{}", typed_at(&mut run, "worker1", line));
    }
    expect![[r#"
        $ docker ps
        exit 0
        1|CONTAINER ID   IMAGE     COMMAND                  CREATED         STATUS         PORTS                               NAMES
        1|66b4624ba43e   app:1     "sh -c 'sleep \"9d\"'"   8 seconds ago   Up 8 seconds   0.0.0.0:99->9/tcp, [::]:99->9/tcp   web.2.<ID>

        $ docker ps -a --no-trunc
        exit 0
        1|CONTAINER ID                                                       IMAGE                                                                           COMMAND                  CREATED         STATUS         PORTS                               NAMES
        1|66b4624ba43ec4a9de65b1540cdcdcbde1dfa073b75e31e16614b2cc94377834   app:1@sha256:5e087c6f64e47769b9f2fa4bfec602091fd355dc03d7ee2e9e6454afd69faac2   "sh -c 'sleep \"9d\"'"   8 seconds ago   Up 8 seconds   0.0.0.0:99->9/tcp, [::]:99->9/tcp   web.2.<ID>

        $ docker ps -q
        exit 0
        1|66b4624ba43e

        $ docker ps --format '{{.Names}} {{.Status}} {{.State}} {{.CreatedAt}} {{.RunningFor}}'
        exit 0
        1|web.2.<ID> Up 8 seconds running 2026-01-01 00:00:01 +0000 UTC 8 seconds ago

        $ docker ps --format '{{.Labels}}'
        exit 0
        1|com.docker.swarm.node.id=<ID>,com.docker.swarm.service.id=<ID>,com.docker.swarm.service.name=web,com.docker.swarm.task=,com.docker.swarm.task.id=<ID>,com.docker.swarm.task.name=web.2.<ID>,tier=front

        $ docker ps -q --filter label=tier=front --filter status=running
        exit 0
        1|66b4624ba43e

        $ docker ps -q --filter label=tier=back
        exit 0

        $ docker ps -q --filter name=^/web
        exit 0
        1|66b4624ba43e

        $ docker ps -q --filter name=eb$
        exit 0

        $ docker ps -q --filter ancestor=app:1
        exit 0
        1|66b4624ba43e

        $ docker ps -q --filter is-task=false
        exit 0

        $ docker ps --filter status=foo
        exit 1
        2|Error response from daemon: invalid filter 'status=foo'

        $ docker ps --filter foo=bar
        exit 1
        2|Error response from daemon: invalid filter 'foo'

        $ docker ps --filter since=nope
        exit 1
        2|Error response from daemon: No such container: nope

        $ docker ps --filter network=ingress
        exit 0
        1|CONTAINER ID   IMAGE     COMMAND                  CREATED         STATUS         PORTS                               NAMES
        1|66b4624ba43e   app:1     "sh -c 'sleep \"9d\"'"   8 seconds ago   Up 8 seconds   0.0.0.0:99->9/tcp, [::]:99->9/tcp   web.2.<ID>

        $ docker ps -s
        exit 1
        2|docker ps --size is not simulated yet

    "#]].assert_eq(&text);
}

#[test]
fn a_killed_container_fails_its_task() {
    let mut run = started();
    let id = container(&mut run, "worker1", "web");
    let killed = typed_at(&mut run, "worker1", &format!("docker kill {id}"));
    assert_eq!(killed, format!("exit 0\n1|{id}\n"));
    wait(&mut run, 8);
    expect![[r#"
        exit 0
        1|web.1 manager1 Running Running 16 seconds ago 
        1|web.2 worker1 Running Running 2 seconds ago 
        1|web.2 worker1 Shutdown Failed 8 seconds ago "task: non-zero exit (137)"
        1|web.3 worker2 Running Running 16 seconds ago 
    "#]]
    .assert_eq(&tasks(&mut run, "web"));
    let listed = typed_at(
        &mut run,
        "worker1",
        "docker ps -a --format '{{.Names}} {{.Status}}'",
    );
    expect![[r#"
        exit 0
        1|web.2.<ID> Up 2 seconds
        1|web.2.<ID> Exited (137) 8 seconds ago
    "#]]
    .assert_eq(&listed);
    let mut text = String::new();
    for line in [
        format!("docker kill {id}"),
        "docker kill nope".to_owned(),
        "docker kill -s FOO nope".to_owned(),
        format!(
            "docker kill -s HUP {}",
            container(&mut run, "worker2", "web")
        ),
    ] {
        let answer = typed_at(&mut run, "worker2", &line);
        let _ = writeln!(text, "{answer}");
    }
    expect![[r#"
        exit 1
        2|Error response from daemon: cannot kill container: 66b4624ba43e: No such container: 66b4624ba43e

        exit 1
        2|Error response from daemon: cannot kill container: nope: No such container: nope

        exit 1
        2|Error response from daemon: cannot kill container: nope: invalid signal: FOO

        exit 0
        1|d76454c23dea

    "#]].assert_eq(&text);
}

#[test]
fn a_removed_container_is_gone_and_its_task_failed() {
    let mut run = started();
    let id = container(&mut run, "worker2", "web");
    let mut text = String::new();
    for line in [
        format!("docker rm {id}"),
        format!("docker rm -f {id}"),
        format!("docker rm -f {id}"),
        format!("docker rm {id}"),
    ] {
        let _ = writeln!(text, "{}", typed_at(&mut run, "worker2", &line));
    }
    wait(&mut run, 8);
    text += &tasks(&mut run, "web");
    text += &typed_at(&mut run, "worker2", "docker ps -a --format '{{.Status}}'");
    expect![[r#"
        exit 1
        2|Error response from daemon: cannot remove container "d76454c23dea": container is running: stop the container before removing or force remove

        exit 0
        1|d76454c23dea

        exit 0
        2|Error response from daemon: No such container: d76454c23dea

        exit 1
        2|Error response from daemon: No such container: d76454c23dea

        exit 0
        1|web.1 manager1 Running Running 16 seconds ago 
        1|web.2 worker1 Running Running 16 seconds ago 
        1|web.3 worker2 Running Running 2 seconds ago 
        1|web.3 worker2 Shutdown Failed 8 seconds ago "task: non-zero exit (137)"
        exit 0
        1|Up 2 seconds
    "#]].assert_eq(&text);
}

#[test]
fn a_stopped_container_completes_its_task_or_is_killed() {
    let mut run = started();
    for image in ["deaf", "slow"] {
        let line = format!(
            "docker service create -d --name {image} --constraint node.hostname==worker1 \
             --restart-condition none {image}:1"
        );
        typed(&mut run, &line);
    }
    wait(&mut run, 10);
    let mut text = String::new();
    let (deaf, slow) = (
        container(&mut run, "worker1", "deaf"),
        container(&mut run, "worker1", "slow"),
    );
    let before = run.moment().time;
    let line = format!("docker stop -t 5 {deaf} {slow} nope");
    let answer = typed_at(&mut run, "worker1", &line);
    let _ = writeln!(
        text,
        "{}after {} ms",
        answer.replace(&deaf, "<DEAF>").replace(&slow, "<SLOW>"),
        run.moment().time.since(before) / 1_000_000
    );
    wait(&mut run, 1);
    text += &tasks(&mut run, "deaf");
    text += &tasks(&mut run, "slow");
    // A container that is not running counts as stopped.
    let again = typed_at(&mut run, "worker1", &format!("docker stop {deaf}"));
    assert_eq!(again, format!("exit 0\n1|{deaf}\n"));
    expect![[r#"
        exit 1
        1|<DEAF>
        1|<SLOW>
        2|Error response from daemon: No such container: nope
        after 5000 ms
        exit 0
        1|deaf.1 worker1 Shutdown Failed 1 second ago "task: non-zero exit (137)"
        exit 0
        1|slow.1 worker1 Shutdown Complete 3 seconds ago 
    "#]]
    .assert_eq(&text);
}

#[test]
fn inspecting_a_container() {
    let mut run = started();
    typed(
        &mut run,
        "docker service create -d --name sick --constraint node.hostname==worker1 \
         --health-cmd true --health-interval 5s --health-retries 2 sick:1",
    );
    wait(&mut run, 10);
    let id = container(&mut run, "worker1", "sick");
    let mut text = String::new();
    let format = "{{.Name}} {{.State.Status}} {{.State.Health.Status}} {{.Config.Image}}";
    for line in [
        format!("docker inspect --format '{format}' {id}"),
        "docker inspect nope".to_owned(),
        "docker inspect --type container web".to_owned(),
        "docker inspect --type foo web".to_owned(),
        "docker ps --filter health=healthy --format '{{.Status}}'".to_owned(),
    ] {
        let _ = writeln!(text, "{}", typed_at(&mut run, "worker1", &line));
    }
    let service = typed(&mut run, "docker inspect --format '{{.Spec.Name}}' web");
    let _ = writeln!(text, "{service}");
    expect![[r#"
        exit 0
        1|/sick.1.<ID> running healthy sick:1@sha256:ea3f7d8684f57276ea819bddcea0f1edf455b2d79c7a9a0cf5168ac2788e9392

        exit 1
        1|[]
        2|Error: No such object: nope

        exit 1
        1|[]
        2|Error response from daemon: No such container: web

        exit 1
        2|unknown type: "foo": must be one of "config", "container", "image", "network", "node", "plugin", "secret", "service", "task", "volume"

        exit 0
        1|Up 9 seconds (healthy)

        exit 0
        1|web

    "#]]
    .assert_eq(&text);
}

#[test]
#[expect(clippy::too_many_lines, reason = "it is one long expected text")]
fn inspecting_a_container_prints_all_fields() {
    let mut run = started();
    wait(&mut run, 10);
    let id = container(&mut run, "worker1", "web");
    let whole = typed_at(&mut run, "worker1", &format!("docker inspect {id}"));
    let text = whole.replace(
        &whole[whole.find("\"Id\": \"").unwrap_or(0) + 7..][..64],
        "<LONG ID>",
    );
    expect![[r#"
        exit 0
        1|[
        1|    {
        1|        "Id": "<LONG ID>",
        1|        "Created": "2026-01-01T00:00:01.6Z",
        1|        "Path": "sh",
        1|        "Args": [
        1|            "-c",
        1|            "sleep \"9d\""
        1|        ],
        1|        "State": {
        1|            "Status": "running",
        1|            "Running": true,
        1|            "Paused": false,
        1|            "Restarting": false,
        1|            "OOMKilled": false,
        1|            "Dead": false,
        1|            "Pid": 2001,
        1|            "ExitCode": 0,
        1|            "Error": "",
        1|            "StartedAt": "2026-01-01T00:00:02Z",
        1|            "FinishedAt": "0001-01-01T00:00:00Z"
        1|        },
        1|        "Image": "sha256:0a5a318c00f089a6496befe9032eae06ba50163bf8f700156628fc12068fe011",
        1|        "Name": "/web.2.<ID>",
        1|        "RestartCount": 0,
        1|        "Platform": "linux",
        1|        "HostConfig": {
        1|            "Binds": null,
        1|            "LogConfig": {
        1|                "Type": "json-file",
        1|                "Config": {}
        1|            },
        1|            "NetworkMode": "bridge",
        1|            "PortBindings": {
        1|                "9/tcp": [
        1|                    {
        1|                        "HostIp": "",
        1|                        "HostPort": "99"
        1|                    }
        1|                ]
        1|            },
        1|            "RestartPolicy": {
        1|                "Name": "no",
        1|                "MaximumRetryCount": 0
        1|            },
        1|            "AutoRemove": false,
        1|            "VolumeDriver": "",
        1|            "VolumesFrom": null,
        1|            "CapAdd": null,
        1|            "CapDrop": null,
        1|            "Dns": [],
        1|            "DnsOptions": [],
        1|            "DnsSearch": [],
        1|            "ExtraHosts": null,
        1|            "GroupAdd": null,
        1|            "Links": null,
        1|            "OomScoreAdj": 0,
        1|            "PublishAllPorts": false,
        1|            "ReadonlyRootfs": false,
        1|            "Isolation": "",
        1|            "Memory": 0,
        1|            "NanoCpus": 0,
        1|            "MemoryReservation": 0,
        1|            "PidsLimit": null,
        1|            "Ulimits": [],
        1|            "Init": false,
        1|            "BlkioDeviceReadBps": null,
        1|            "BlkioDeviceReadIOps": null,
        1|            "BlkioDeviceWriteBps": null,
        1|            "BlkioDeviceWriteIOps": null,
        1|            "BlkioWeight": 0,
        1|            "BlkioWeightDevice": null,
        1|            "Cgroup": "",
        1|            "CgroupParent": "",
        1|            "CgroupnsMode": "private",
        1|            "ConsoleSize": [
        1|                0,
        1|                0
        1|            ],
        1|            "ContainerIDFile": "",
        1|            "CpuCount": 0,
        1|            "CpuPercent": 0,
        1|            "CpuPeriod": 0,
        1|            "CpuQuota": 0,
        1|            "CpuRealtimePeriod": 0,
        1|            "CpuRealtimeRuntime": 0,
        1|            "CpuShares": 0,
        1|            "CpusetCpus": "",
        1|            "CpusetMems": "",
        1|            "DeviceCgroupRules": null,
        1|            "DeviceRequests": null,
        1|            "Devices": null,
        1|            "IOMaximumBandwidth": 0,
        1|            "IOMaximumIOps": 0,
        1|            "IpcMode": "private",
        1|            "MaskedPaths": [
        1|                "/proc/asound",
        1|                "/proc/acpi",
        1|                "/proc/interrupts",
        1|                "/proc/kcore",
        1|                "/proc/keys",
        1|                "/proc/latency_stats",
        1|                "/proc/timer_list",
        1|                "/proc/timer_stats",
        1|                "/proc/sched_debug",
        1|                "/proc/scsi",
        1|                "/sys/firmware",
        1|                "/sys/devices/virtual/powercap"
        1|            ],
        1|            "MemorySwap": 0,
        1|            "MemorySwappiness": null,
        1|            "OomKillDisable": false,
        1|            "PidMode": "",
        1|            "Privileged": false,
        1|            "ReadonlyPaths": [
        1|                "/proc/bus",
        1|                "/proc/fs",
        1|                "/proc/irq",
        1|                "/proc/sys",
        1|                "/proc/sysrq-trigger"
        1|            ],
        1|            "Runtime": "runc",
        1|            "SecurityOpt": null,
        1|            "ShmSize": 67108864,
        1|            "UTSMode": "",
        1|            "UsernsMode": ""
        1|        },
        1|        "Mounts": [],
        1|        "Config": {
        1|            "Hostname": "66b4624ba43e",
        1|            "Domainname": "",
        1|            "User": "",
        1|            "AttachStdin": false,
        1|            "AttachStdout": false,
        1|            "AttachStderr": false,
        1|            "Tty": false,
        1|            "OpenStdin": false,
        1|            "StdinOnce": false,
        1|            "Env": null,
        1|            "Cmd": [
        1|                "sh",
        1|                "-c",
        1|                "sleep \"9d\""
        1|            ],
        1|            "Image": "app:1@sha256:5e087c6f64e47769b9f2fa4bfec602091fd355dc03d7ee2e9e6454afd69faac2",
        1|            "Volumes": null,
        1|            "WorkingDir": "",
        1|            "Entrypoint": null,
        1|            "OnBuild": null,
        1|            "Labels": {
        1|                "com.docker.swarm.node.id": "<ID>",
        1|                "com.docker.swarm.service.id": "<ID>",
        1|                "com.docker.swarm.service.name": "web",
        1|                "com.docker.swarm.task": "",
        1|                "com.docker.swarm.task.id": "<ID>",
        1|                "com.docker.swarm.task.name": "web.2.<ID>",
        1|                "tier": "front"
        1|            }
        1|        },
        1|        "NetworkSettings": {
        1|            "SandboxID": "756d62c2a31eeb186421e0e9b9c444a87deb56153850ceb385f807b32c541933",
        1|            "SandboxKey": "/var/run/docker/netns/756d62c2a31e",
        1|            "Bridge": "",
        1|            "GlobalIPv6Address": "",
        1|            "GlobalIPv6PrefixLen": 0,
        1|            "HairpinMode": false,
        1|            "IPv6Gateway": "",
        1|            "LinkLocalIPv6Address": "",
        1|            "LinkLocalIPv6PrefixLen": 0,
        1|            "SecondaryIPAddresses": null,
        1|            "SecondaryIPv6Addresses": null,
        1|            "Ports": {
        1|                "9/tcp": [
        1|                    {
        1|                        "HostIp": "0.0.0.0",
        1|                        "HostPort": "99"
        1|                    },
        1|                    {
        1|                        "HostIp": "::",
        1|                        "HostPort": "99"
        1|                    }
        1|                ]
        1|            },
        1|            "EndpointID": "",
        1|            "Gateway": "",
        1|            "IPAddress": "",
        1|            "IPPrefixLen": 0,
        1|            "MacAddress": "",
        1|            "Networks": {
        1|                "ingress": {
        1|                    "IPAMConfig": {
        1|                        "IPv4Address": "10.0.0.7"
        1|                    },
        1|                    "Links": null,
        1|                    "Aliases": null,
        1|                    "MacAddress": "02:42:0a:00:00:07",
        1|                    "DriverOpts": null,
        1|                    "GwPriority": 0,
        1|                    "NetworkID": "<ID>",
        1|                    "EndpointID": "5d3fb5c07933865c1f4cad3ccecc2d8ed64384c2bb88104552f3c7cde8caa7bf",
        1|                    "Gateway": "",
        1|                    "IPAddress": "10.0.0.7",
        1|                    "IPPrefixLen": 24,
        1|                    "IPv6Gateway": "",
        1|                    "GlobalIPv6Address": "",
        1|                    "GlobalIPv6PrefixLen": 0,
        1|                    "DNSNames": null
        1|                }
        1|            }
        1|        },
        1|        "AppArmorProfile": "",
        1|        "Driver": "overlay2",
        1|        "ExecIDs": null,
        1|        "GraphDriver": {
        1|            "Data": null,
        1|            "Name": "overlay2"
        1|        },
        1|        "HostnamePath": "",
        1|        "HostsPath": "",
        1|        "LogPath": "",
        1|        "MountLabel": "",
        1|        "ProcessLabel": "",
        1|        "ResolvConfPath": ""
        1|    }
        1|]
    "#]]
    .assert_eq(&text);
}

/// Hostname, environment and mounts can refer to the task and its node. Errors that affect all
/// tasks are rejected by the manager, others by the node.
#[test]
fn templates_are_filled_in_on_the_node() {
    let scenario = "
cluster: {managers: [{name: manager1, availability: drain}], workers: 2}
images: {who: {answer: '{hostname}'}}
until: 300s
";
    let (_, mut run) = simulation(scenario, &RunOptions::default());
    let mut text = String::new();
    for (on, line) in [
        (
            "manager1",
            "docker service create -d --name own --replicas 2 -p 80:80 \
             --hostname '{{.Node.Hostname}}-{{.Task.Slot}}' --env 'WHO={{.Service.Name}}' \
             --mount 'type=volume,source=data-{{.Task.Slot}},target=/data' who",
        ),
        (
            "manager1",
            "docker service create -d --name cut --hostname '{{slice .Node.Hostname 0 9}}' nginx",
        ),
        (
            "manager1",
            "docker service create -d --name bad --env 'WHERE={{.Node.hostname}}' nginx",
        ),
        (
            "manager1",
            "docker service ps --no-trunc --format '{{.CurrentState}} {{.Error}}' cut",
        ),
        ("manager1", "curl localhost"),
        ("manager1", "curl localhost"),
        ("worker1", "docker exec $(docker ps -q) env"),
        ("worker1", "docker volume ls"),
        ("worker2", "docker exec $(docker ps -q) hostname"),
        ("worker2", "docker volume rm data-2"),
    ] {
        let told = typed_at(&mut run, on, line);
        let _ = write!(text, "{on}$ {line}\n{told}");
        wait(&mut run, 1);
    }
    expect![[r#"
        manager1$ docker service create -d --name own --replicas 2 -p 80:80 --hostname '{{.Node.Hostname}}-{{.Task.Slot}}' --env 'WHO={{.Service.Name}}' --mount 'type=volume,source=data-{{.Task.Slot}},target=/data' who
        exit 0
        1|<ID>
        manager1$ docker service create -d --name cut --hostname '{{slice .Node.Hostname 0 9}}' nginx
        exit 0
        1|<ID>
        manager1$ docker service create -d --name bad --env 'WHERE={{.Node.hostname}}' nginx
        exit 1
        2|Error response from daemon: rpc error: code = InvalidArgument desc = expanding env failed: expanding env "WHERE={{.Node.hostname}}": template: expansion:1:7: executing "expansion" at <.Node.hostname>: can't evaluate field hostname in type struct { ID string; Hostname string; Platform template.Platform }
        manager1$ docker service ps --no-trunc --format '{{.CurrentState}} {{.Error}}' cut
        exit 0
        1|Rejected 1 second ago "expanding hostname failed: template: expansion:1:2: executing "expansion" at <slice .Node.Hostname 0 9>: error calling slice: index out of range: 9"
        1|Rejected 1 second ago "expanding hostname failed: template: expansion:1:2: executing "expansion" at <slice .Node.Hostname 0 9>: error calling slice: index out of range: 9"
        manager1$ curl localhost
        exit 0
        1|worker2-2
        manager1$ curl localhost
        exit 0
        1|worker1-1
        worker1$ docker exec $(docker ps -q) env
        exit 0
        1|HOME=/root
        1|HOSTNAME=worker1-1
        1|PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
        1|WHO=own
        worker1$ docker volume ls
        exit 0
        1|DRIVER    VOLUME NAME
        1|local     data-1
        worker2$ docker exec $(docker ps -q) hostname
        exit 0
        1|worker2-2
        worker2$ docker volume rm data-2
        exit 1
        2|Error response from daemon: remove data-2: volume is in use - [66b4624ba43ec4a9de65b1540cdcdcbde1dfa073b75e31e16614b2cc94377834]
    "#]].assert_eq(&text);
}
