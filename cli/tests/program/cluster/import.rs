//! `swarmlab import`: a real cluster as a scenario.

use expect_test::expect;

use crate::cluster::plan::directory;
use crate::{check, run};

const NODES: &str = r#"[{
    "ID": "n1",
    "Spec": {"Labels": {"zone": "a"}, "Role": "manager", "Availability": "active"},
    "Description": {
        "Hostname": "alpha",
        "Platform": {"Architecture": "x86_64", "OS": "linux"},
        "Resources": {"NanoCPUs": 2000000000, "MemoryBytes": 4294967296},
        "Engine": {"EngineVersion": "28.2.2", "Plugins": [{"Type": "Volume", "Name": "local"}]}
    },
    "Status": {"State": "ready", "Addr": "10.0.0.1"},
    "ManagerStatus": {"Leader": true, "Reachability": "reachable", "Addr": "10.0.0.1:2377"}
}]
"#;

const SERVICES: &str = r#"[{
    "ID": "s1",
    "Spec": {
        "Name": "shop_web",
        "Labels": {
            "com.docker.stack.image": "shop/web:1",
            "com.docker.stack.namespace": "shop"
        },
        "TaskTemplate": {
            "ContainerSpec": {
                "Image": "shop/web:1@sha256:0123",
                "Labels": {"com.docker.stack.namespace": "shop"},
                "Env": ["KEY=hunter2"],
                "Privileges": {"CredentialSpec": null, "SELinuxContext": null},
                "Isolation": "default"
            },
            "Networks": [{"Target": "shop_default", "Aliases": ["web"]}]
        },
        "Mode": {"Replicated": {"Replicas": 2}},
        "EndpointSpec": {"Mode": "vip"}
    }
}]
"#;

#[test]
fn a_change_to_a_real_cluster_is_rehearsed() {
    let networks = r#"[{"Name": "shop_default", "Id": "shop_default", "Scope": "swarm",
        "Driver": "overlay", "IPAM": {"Driver": "default", "Options": null, "Config": null},
        "Labels": {"com.docker.stack.namespace": "shop"}}]"#;
    let directory = directory(
        "import",
        &[
            ("nodes.json", NODES),
            ("services.json", SERVICES),
            ("networks.json", networks),
            (
                "shop.yml",
                "services: {web: {image: 'shop/web:2', environment: {KEY: hunter2}, deploy: {replicas: 2}}}",
            ),
        ],
    );
    let path = |name: &str| directory.join(name).to_string_lossy().into_owned();
    let output = path("cluster.yaml");
    let (stdout, stderr, code) = run(
        &[
            "import",
            &path("services.json"),
            &path("networks.json"),
            &path("nodes.json"),
            "-o",
            &output,
        ],
        "",
    );
    assert_eq!((stdout.as_str(), code), ("", Some(0)), "{stderr}");
    expect![[r#"
        FOLDER/services.json:1:2: warning[W0004]: no file has the tasks of the services: where they run is a guess
          |
        1 | [{
          |  ^
          = help: add the output of docker inspect $(docker node ps -q $(docker node ls -q))
        FOLDER/services.json:3:13: warning[W0004]: the digest of shop/web:1 is too short and left out
          |
        3 |     "Spec": {
          |             ^
        Imported: 1 manager, 0 workers, 1 service.
        Placeholders stand for the secret values of KEY. --show-values keeps the values.
        Next, with your stack file: swarmlab plan shop.yml --name shop --against FOLDER/cluster.yaml
    "#]].assert_eq(&stderr.replace(&*directory.to_string_lossy(), "FOLDER"));
    let (stdout, _, _) = run(
        &["plan", &path("shop.yml"), "--against", &output, "--all"],
        "",
    );
    let (changes, _) = stdout.split_once("\nWhat happens").unwrap_or((&stdout, ""));
    expect![[r#"
        Stack shop: 0 to create, 1 to change, 0 to remove; 1 stays as it is

          ! web is a single point of failure. It is down when its node fails.

          ~ service shop_web (2 of 2 tasks are replaced)
              Image: shop/web:1 → shop/web:2

        Fewer tasks than before for a while:
          web drops to 1 of 2 tasks, and lacks tasks for 5.6s in total

        Existing risks:
          Runs on one node only
              web: alpha
          The only manager, so nothing can be changed and no task is replaced while it is down: alpha
          Managers that run tasks: alpha

        Also found:
          ! nothing is reserved, so the scheduler puts any number of tasks on a node
              → Not tested: say what each task needs under `deploy.resources.reservations`.
    "#]]
    .assert_eq(changes);
    std::fs::remove_dir_all(&directory).expect("it is there");
}

#[test]
fn a_cluster_is_read_from_standard_input_and_redacted() {
    let both = format!("{NODES}{SERVICES}");
    check(
        &["import", "--redact", "--title", "Ours"],
        &both,
        0,
        &expect![[r#"
            version: 1
            title: Ours
            cluster:
              nodes:
              - name: node1
                role: manager
                labels:
                  zone: value1
                engine_version: 28.2.2
                cpus: 2
                memory: 4GiB
              networks:
              - Name: network1
                Driver: overlay
                Attachable: true
              services:
              - Name: stack1_service1
                Labels:
                  com.docker.stack.image: image1:1
                  com.docker.stack.namespace: stack1
                TaskTemplate:
                  ContainerSpec:
                    Image: image1:1
                    Labels:
                      com.docker.stack.namespace: stack1
                    Env:
                    - KEY=value2
                  Networks:
                  - Target: network1
                    Aliases:
                    - service1
                Mode:
                  Replicated:
                    Replicas: 2
                EndpointSpec:
                  Mode: vip
              snapshot:
                unresolved:
                - image1:1
                nodes:
                  node1:
                    id: id1xxxxxxxxxxxxxxxxxxxxxx
                unread:
                - info
                left_out:
                - what `--redact` removes
            standard input:13:2: warning[W0004]: no file has the tasks of the services: where they run is a guess
               |
            13 | [{
               |  ^
               = help: add the output of docker inspect $(docker node ps -q $(docker node ls -q))
            standard input:15:13: warning[W0004]: the digest of shop/web:1 is too short and left out
               |
            15 |     "Spec": {
               |             ^
            standard input:15:13: warning[W0004]: the network shop_default is in none of the files: a default overlay network replaces it
               |
            15 |     "Spec": {
               |             ^
            Imported: 1 manager, 0 workers, 1 service.
            Next: save it with -o cluster.yaml, for swarmlab plan --against
        "#]],
    );
}

#[test]
fn what_is_no_cluster_is_refused() {
    check(
        &["import"],
        "[{\"a\": 1}]",
        2,
        &expect![[r#"
        standard input:1:2: error[E0023]: this is not a node, service, task, network, config or secret
          |
        1 | [{"a": 1}]
          |  ^^^^^^^^
          = help: give the JSON of docker node, service, network, config or secret inspect, or of docker info --format '{{json .}}'
    "#]],
    );
    check(
        &["import", "-"],
        SERVICES,
        2,
        &expect![[r#"
            standard input:1:2: error[E0023]: there is no node in what is imported
              |
            1 | [{
              |  ^
              = help: give the JSON of docker node, service, network, config or secret inspect, or of docker info --format '{{json .}}'
            standard input:1:2: warning[W0004]: no file has the tasks of the services: where they run is a guess
              |
            1 | [{
              |  ^
              = help: add the output of docker inspect $(docker node ps -q $(docker node ls -q))
            standard input:3:13: warning[W0004]: the digest of shop/web:1 is too short and left out
              |
            3 |     "Spec": {
              |             ^
            standard input:3:13: warning[W0004]: the network shop_default is in none of the files: a default overlay network replaces it
              |
            3 |     "Spec": {
              |             ^
        "#]],
    );
}

#[test]
fn an_empty_list_is_refused_with_a_reason() {
    check(
        &["import"],
        "[]",
        2,
        &expect![[r#"
            standard input:1:1: error[E0023]: there is nothing to import
              |
            1 | []
              | ^
              = help: give the JSON of docker node, service, network, config or secret inspect, or of docker info --format '{{json .}}'
        "#]],
    );
}

#[test]
fn files_of_windows_are_read() {
    let nodes = r#"[{"ID":"x","Spec":{"Role":"manager"},"Description":{"Hostname":"n1"},"Status":{"State":"ready"}}]"#;
    let utf16 = |order: fn(u16) -> [u8; 2]| -> Vec<u8> {
        let units = std::iter::once(0xfeff).chain(nodes.encode_utf16());
        units.flat_map(order).collect()
    };
    let folder = std::env::temp_dir().join(format!("swarmlab-{}-windows", std::process::id()));
    std::fs::create_dir_all(&folder).expect("a folder");
    let file = folder.join("nodes.json");
    let path = file.to_string_lossy();
    let (plain, ..) = run(&["import"], nodes);
    assert!(plain.contains("name: n1"), "{plain}");
    for bytes in [
        utf16(u16::to_le_bytes),
        utf16(u16::to_be_bytes),
        format!("\u{feff}{nodes}").into_bytes(),
    ] {
        std::fs::write(&file, bytes).expect("a file");
        assert_eq!(run(&["import", &path], "").0, plain);
    }
    std::fs::write(&file, [0xff, 0xff, 0x41]).expect("a file");
    let (_, stderr, code) = run(&["import", &path], "");
    assert_eq!(code, Some(2));
    assert!(
        stderr.ends_with("nodes.json: line 1 is not text in UTF-8: save the file as UTF-8\n"),
        "{stderr}"
    );
    std::fs::remove_dir_all(&folder).expect("the folder");
}
