//! What `lint` takes for a mistake, and what for a warning.

use expect_test::expect;

use crate::stack_files::lint::{ON_MANAGERS, PORT, PROXY, RULE, kinds_of, mistakes};
use crate::stack_files::projects::Project;

#[test]
#[expect(clippy::too_many_lines, reason = "a table with one row for each stack")]
fn only_what_no_owner_wants_is_a_mistake() {
    let start_first = "update_config: {order: start-first}";
    let pinned = "placement: {constraints: [node.hostname==a]}";
    let on_three =
        "replicas: 4, placement: {max_replicas_per_node: 1, constraints: [node.role==manager]}";
    for (keys, expected) in [
        ("image: 'example/app:1'", ""),
        ("image: redis, volumes: ['data:/data']", "local-volume a"),
        (
            "image: redis, volumes: ['data:/a', 'more:/b']",
            "local-volume a, local-volume a",
        ),
        (
            "image: redis, volumes: ['data:/data'], deploy: {placement: {constraints: [node.id==abc]}}",
            "",
        ),
        (
            "image: etcd, volumes: ['data:/data'], deploy: {replicas: 3, placement: {max_replicas_per_node: 1}}",
            "",
        ),
        ("image: nginx, volumes: ['data:/var/log/nginx']", ""),
        (
            "image: alpine, command: [sh, -c, ': $${A:?}; sleep infinity'], environment: {A: '${A:-}'}",
            "",
        ),
        ("image: redis, volumes: ['./data:/data']", "host-data a"),
        ("image: redis, volumes: ['/mnt/nfs/redis:/data']", ""),
        ("image: redis, volumes: ['${DATA}/redis:/data']", ""),
        (
            &format!("image: redis, volumes: ['data:/data'], deploy: {{{start_first}, {pinned}}}"),
            "two-writers a",
        ),
        (
            &format!("image: app, volumes: ['data:/uploads'], deploy: {{{start_first}, {pinned}}}"),
            "",
        ),
        (
            "image: nginx, deploy: {restart_policy: {condition: none}}",
            "never-restarts a",
        ),
        (
            "image: app, command: migrate, deploy: {restart_policy: {condition: none}}",
            "",
        ),
        (
            "image: alpine, command: sleep 2, deploy: {restart_policy: {condition: on-failure}}",
            "",
        ),
        ("image: alpine, command: echo done", "loop a"),
        (
            "image: alpine, command: sh /run.sh, configs: [{source: script, target: /run.sh}]",
            "",
        ),
        (
            "image: app, deploy: {placement: {constraints: [node.platform.arch==amd64]}}",
            "short a",
        ),
        (
            "image: app, deploy: {placement: {constraints: ['node.role==${ROLE}']}}",
            "",
        ),
        (&format!("image: app, deploy: {{{on_three}}}"), ""),
        (
            "image: postgres, volumes: ['/nfs:/var/lib/postgresql']",
            "exits a",
        ),
        (
            "image: postgres, volumes: ['/nfs:/var/lib/postgresql'], environment: [POSTGRES_PASSWORD]",
            "",
        ),
        (
            "image: postgres, volumes: ['/nfs:/var/lib/postgresql'], environment: {POSTGRES_PASSWORD: '${KEY:?}'}",
            "",
        ),
        (
            "image: '${IMAGE}', ports: ['${ADDRESS}:${PORT}:80'], stop_grace_period: '${GRACE}'",
            "",
        ),
        (
            "image: app, deploy: {update_config: {order: '${ORDER}'}}",
            "",
        ),
        ("image: app, labels: ['a=${OPEN']", "refused -"),
        (
            "image: 'postgres:9.6.2', volumes: ['/nfs:/var/lib/postgresql/data']",
            "",
        ),
        (
            "image: 'postgres:9.6', volumes: ['/nfs:/var/lib/postgresql/data']",
            "exits a",
        ),
        (
            "image: mariadb, volumes: ['/nfs:/var/lib/mysql', './backup:/docker-entrypoint-initdb.d']",
            "",
        ),
        ("image: app, mem_limit: 1g", "refused -"),
    ] {
        let text = format!(
            "services:\n  a: {{{keys}}}\nvolumes: {{data: {{}}, more: {{}}}}\nconfigs: {{script: {{external: true}}}}\n"
        );
        assert_eq!(
            mistakes(&Project::of(&[("s.yml", &text)]), "lint"),
            expected,
            "{keys}"
        );
    }
}

/// The lines of the report that have a finding of one of these kinds.
fn lines_about(project: &Project, kinds: &[&str]) -> String {
    let report = project.run("lint").0;
    let has_kind = |line: &&str| {
        kinds
            .iter()
            .any(|kind| line.contains(&format!(" {kind}: ")))
    };
    report
        .lines()
        .filter(has_kind)
        .collect::<Vec<_>>()
        .join("\n")
}

#[test]
fn a_server_that_a_stop_of_its_engine_can_end_gets_one_warning() {
    let on_failure = "restart_policy: {condition: on-failure}";
    let stack = format!(
        "networks: {{outside: {{external: true, name: host}}}}
services:
  web: {{image: nginx, deploy: {{{on_failure}}}}}
  checked: {{image: nginx, healthcheck: {{test: curl -f localhost}}, deploy: {{{on_failure}}}}}
  always: {{image: nginx}}
  migrate: {{image: 'example/app:1', deploy: {{{on_failure}}}}}
  job: {{image: 'example/app:1', deploy: {{mode: replicated-job, replicas: 2, {on_failure}}}}}
  on_host: {{image: nginx, networks: [outside], deploy: {{{on_failure}}}}}"
    );
    let project = Project::of(&[("app.yml", &stack)]);

    assert_eq!(mistakes(&project, "lint"), "");
    expect![[r#"
        app.yml:3: warning: ends-with-engine: web can lose a task for good when its node reboots or Docker restarts. Most servers then exit with 0, and `condition: on-failure` does not replace such a task.
        app.yml:8: warning: ends-with-engine: on_host can lose a task for good when its node reboots or Docker restarts. Most servers then exit with 0, and `condition: on-failure` does not replace such a task."#]].assert_eq(&lines_about(&project, &["ends-with-engine"]));
}

#[test]
fn what_docker_ignores_is_a_warning_at_its_line() {
    let base = "\
services:
  cache:
    image: redis:7
    ports: ['127.0.0.1:6379:6379']
  radio:
    image: example/radio:1
    ports: ['0.0.0.0:81:80']
    deploy:
      placement:
        preferences: [spread: zone, spread: node.labels.rack]
";
    let live = "services:\n  radio:\n    devices: ['/dev/a:/dev/a']\n";
    let project = Project::of(&[("s.yml", base), ("s.prod.yml", live)]);

    expect![[r#"
        s.prod.yml:3: warning: ignored-key: docker ignores `devices` of radio in a swarm.
        s.yml:4: warning: open-port: docker ignores the address in a port of cache, so the port is open on all addresses (0.0.0.0).
        s.yml:10: warning: ignored-key: Swarm ignores `spread: zone` of radio."#]].assert_eq(&lines_about(&project, &["open-port", "ignored-key"]));
    assert_eq!(project.run("lint --fail-on medium").1, Some(0));
}

#[test]
fn the_doubts_of_the_run_are_warnings() {
    let routed = |networks: &str, labels: &str| {
        format!(
            "image: app, networks: [{networks}], deploy: {{labels: [{RULE}, {PORT}, {labels}]}}"
        )
    };
    let services = [
        routed("edge, default", ""),
        routed("edge, default", "traefik.swarm.network=edge"),
        routed(
            "edge",
            "traefik.swarm.network=edge, traefik.docker.network=edge",
        ),
        "image: postgres, volumes: ['/nfs:/var/lib/postgresql/data']".to_owned(),
    ];

    let reports = services.map(|keys| {
        let app = format!("networks: {{edge: {{external: true}}}}\nservices: {{web: {{{keys}}}}}");
        let project = Project::of(&[
            ("app.yml", &app),
            ("edge.yml", &format!("{PROXY}{ON_MANAGERS}")),
        ]);
        lines_about(&project, &["route-risk", "image-risk"])
    });
    expect![[r#"
        app.yml:2: warning: route-risk: Traefik picks one of the networks of web at random, and cannot reach it on all of them.

        app.yml:2: warning: route-risk: web has both `traefik.docker.*` and `traefik.swarm.*` labels, for which recent versions of Traefik skip it.
        app.yml:2: warning: image-risk: web runs postgres without a version, and from version 18 on it exits unless its volume is at /var/lib/postgresql."#]].assert_eq(&reports.join("\n"));
}

#[test]
fn only_the_mount_that_holds_the_data_counts() {
    let apart = "deploy: {replicas: 2, placement: {max_replicas_per_node: 1}}";
    for (image, target, keys, mistake, warning) in [
        ("postgres:16", "/var/lib/postgresql/data/", "", "", ""),
        ("postgres:16", "/var/lib/postgresql", "", "no-volume a", ""),
        ("postgres:18", "/var/lib/postgresql", "", "", ""),
        ("postgres:16", "/pg", "environment: [PGDATA=/pg/16]", "", ""),
        (
            "postgres:16",
            "/pg",
            "environment: [PGDATA=/other]",
            "",
            "image-risk a",
        ),
        ("mongo:8", "/backup", "", "no-volume a", ""),
        (
            "mongo:8",
            "/db",
            "command: --dbpath /db",
            "",
            "image-risk a",
        ),
        ("mongo:8", "/data/db", apart, "", "shared-data a"),
        ("bitnami/mysql", "/bitnami/mysql", "", "", ""),
        (
            "app",
            "/var/lib/mysql-files",
            "deploy: {replicas: 2}",
            "",
            "",
        ),
        ("elasticsearch:8", "/usr/share/elasticsearch", "", "", ""),
        (
            "elasticsearch:8",
            "/logs",
            "environment: [node.roles=ingest]",
            "",
            "",
        ),
        (
            "grafana/grafana",
            "/var/lib/grafana",
            "environment: [GF_DATABASE_TYPE=mysql], deploy: {replicas: 2}",
            "",
            "",
        ),
    ] {
        let text = format!(
            "services: {{a: {{image: '{image}', volumes: ['/nfs/a:{target}'], env_file: a.env, {keys}}}}}"
        );
        let project = Project::of(&[("s.yml", &text), ("a.env", "POSTGRES_PASSWORD=k7Qw2zLp")]);
        let warnings = kinds_of(&project, "lint", |it| {
            it["kind"] == "image-risk" || it["kind"] == "shared-data"
        });

        assert_eq!(mistakes(&project, "lint"), mistake, "{text}");
        assert_eq!(warnings, warning, "{text}");
    }
}

#[test]
fn a_database_needs_the_secret_that_its_variable_names() {
    for (secrets, mistake) in [
        ("[pw]", ""),
        ("[{source: other, target: pw}]", ""),
        ("[{source: other, target: /run/secrets/pw}]", ""),
        ("[other]", "exits a"),
        ("[{source: pw, target: renamed}]", "exits a"),
        ("[]", "exits a"),
    ] {
        let text = format!(
            "services: {{a: {{image: 'mysql:8.4', volumes: ['/nfs/a:/var/lib/mysql'], secrets: {secrets}, \
             environment: [MYSQL_ROOT_PASSWORD_FILE=/run/secrets/pw]}}}}\n\
             secrets: {{pw: {{external: true}}, other: {{external: true}}}}"
        );
        let project = Project::of(&[("s.yml", &text)]);

        assert_eq!(mistakes(&project, "lint"), mistake, "{text}");
    }
}

#[test]
fn a_route_is_dead_if_none_of_the_alternative_proxies_serves_it() {
    let live = format!("{PROXY}{ON_MANAGERS}");
    let staging = live.replace("entrypoints.web", "entrypoints.test");

    for (entry_point, expected) in [("web", ""), ("test", ""), ("other", "route web, route web")] {
        let labels = format!("{RULE}, {PORT}, traefik.http.routers.web.entrypoints={entry_point}");
        let app = format!(
            "networks: {{edge: {{external: true}}}}\n\
             services: {{web: {{image: app, networks: [edge], deploy: {{labels: [{labels}]}}}}}}"
        );
        let project = Project::of(&[
            ("app.yml", &app),
            ("copy.yml", &app),
            ("live.yml", &live),
            ("staging.yml", &staging),
        ]);
        assert_eq!(mistakes(&project, "lint"), expected, "{entry_point}");
    }
}
