//! `swarmlab lint`, and `swarmlab diagnostic KIND`.

use expect_test::expect;
use serde_json::Value;

use crate::stack_files::projects::Project;
use crate::{run, run_in};

const SHOP: &str = "\
services:
  # Sessions may be lost.
  cache:
    image: redis:7
    volumes:
      - cache:/data
  proxy:
    image: nginx:1.27
    ports: [{target: 80, published: 80, mode: host}]
    healthcheck: {test: curl -f localhost}
    deploy:
      mode: global
      update_config:
        order: start-first  # no gap
  result: {image: 'example/result:1', ports: ['81:80'], depends_on: [cache]}
volumes: {cache: {}}
";

/// A Traefik on the network `edge`. Its `deploy` key is left to the test.
pub(crate) const PROXY: &str = "\
networks: {edge: {external: true}}
services:
  proxy:
    image: traefik:v3.6
    command: [--providers.swarm, '--entrypoints.web.address=:80']
    ports: ['80:80']
    networks: [edge]
    volumes: ['/var/run/docker.sock:/var/run/docker.sock']
";
pub(crate) const ON_MANAGERS: &str =
    "    deploy: {placement: {constraints: [node.role==manager]}}\n";
pub(crate) const RULE: &str = "'traefik.http.routers.web.rule=Host(`shop.example`)'";
pub(crate) const PORT: &str = "traefik.http.services.web.loadbalancer.server.port=80";

/// The kinds of the findings that `predicate` selects, each with its service.
pub(crate) fn kinds_of(project: &Project, line: &str, predicate: fn(&Value) -> bool) -> String {
    let (out, _) = project.run(&format!("{line} --format json"));
    let report: Value = serde_json::from_str(&out).expect(&out);
    let findings = report["verdict"]["findings"]
        .as_array()
        .into_iter()
        .flatten()
        .filter(|finding| predicate(finding));

    let names = findings.map(|finding| {
        let kind = finding["kind"].as_str().unwrap_or("-");
        let service = finding["review"]["service"].as_str().unwrap_or("-");
        format!("{kind} {service}")
    });
    names.collect::<Vec<_>>().join(", ")
}

/// The kinds of the findings that fail the command, each with its service.
pub(crate) fn mistakes(project: &Project, line: &str) -> String {
    kinds_of(project, line, |it| it["fails"] == true)
}

#[test]
fn each_finding_is_a_line_and_the_last_line_counts_them() {
    let project = Project::of(&[("docker-stack.yml", SHOP)]);
    let (text, code) = project.run("lint docker-stack.yml");
    expect![[r#"
        docker-stack.yml:6: local-volume: cache starts with an empty volume cache if it moves to another node.
          Fix: pin cache to the node that has its data.
        docker-stack.yml:13: update-stuck: proxy has a problem: with `order: start-first` a new task waits for host port 80, which the old task still holds, so an update never ends.
          Fix: update proxy in the order stop-first.
        docker-stack.yml:15: warning: update-gap: each update of result drops requests, because its only task stops before the new one starts.
          Hint: does result keep anything in memory or on disk? If not, state `keeps-nothing` for it under `workloads`, and `check` tests two replicas.
        docker-stack.yml:15: warning: no-health-check: result publishes a port without a health check in the stack file, so a task gets requests as soon as its process has started.
          Hint: write a health check that fails until the server answers on its own port, with a program that the image has.

        cache, result have one replica each, so they are down while their node is.
        result has `depends_on`, which has no effect in a swarm.
        Assumed: the swarm has three managers and several workers → `--nodes 1+2` for one manager, `--nodes 1+0` for one node
        2 mistakes and 2 warnings in 1 stack. `--diff` prints the fixes, which were tested in a simulated swarm.
    "#]].assert_eq(&text);
    assert_eq!(code, Some(1));
    expect![[r#"
        ::error title=Mistakes in stack files::2 mistakes and 2 warnings in 1 stack. `--diff` prints the fixes, which were tested in a simulated swarm.
        ::error file=docker-stack.yml,line=6,title=lint/docker-stack.yml/local-volume/docker-stack_cache::cache starts with an empty volume cache if it moves to another node.%0AFix: pin cache to the node that has its data.%0AAssumed: the swarm has three managers and several workers → `--nodes 1+2` for one manager, `--nodes 1+0` for one node
        ::error file=docker-stack.yml,line=13,title=lint/docker-stack.yml/update-stuck/docker-stack_proxy::proxy has a problem: with `order: start-first` a new task waits for host port 80, which the old task still holds, so an update never ends.%0AFix: update proxy in the order stop-first.%0AAssumed: the swarm has three managers and several workers → `--nodes 1+2` for one manager, `--nodes 1+0` for one node
        ::warning file=docker-stack.yml,line=15,title=lint/docker-stack.yml/update-gap/docker-stack_result::each update of result drops requests, because its only task stops before the new one starts.%0AHint: does result keep anything in memory or on disk? If not, state `keeps-nothing` for it under `workloads`, and `check` tests two replicas.
        ::warning file=docker-stack.yml,line=15,title=lint/docker-stack.yml/no-health-check/docker-stack_result::result publishes a port without a health check in the stack file, so a task gets requests as soon as its process has started.%0AHint: write a health check that fails until the server answers on its own port, with a program that the image has.
    "#]].assert_eq(&project.run("lint --format github").0);
    let junit = project.run("lint --format junit").0;
    assert_eq!(junit.matches("<failure").count(), 2, "{junit}");
}

#[test]
fn the_patch_keeps_the_comments_and_says_what_comes_first() {
    let project = Project::of(&[("shop.yml", SHOP)]);
    expect![[r#"
        --- a/shop.yml
        +++ b/shop.yml
        @@ -1,9 +1,18 @@
         services:
           # Sessions may be lost.
        +  # Fix: pin cache to the node that has its data.
        +  # Before you deploy, run:
        +  # docker node update --label-add shop_cache=true "$(docker service ps -f desired-state=running --format '{{.Node}}' shop_cache)"
        +  # This labels the node where the task runs now, the wrong one if it has left its data.
        +  # The stack name shop is a guess. If no such service runs, replace $(...) with the name of the node.
           cache:
             image: redis:7
             volumes:
               - cache:/data
        +    deploy:
        +      placement:
        +        constraints:
        +          - node.labels.shop_cache==true
           proxy:
             image: nginx:1.27
             ports: [{target: 80, published: 80, mode: host}]
        @@ -11,6 +20,6 @@
             deploy:
               mode: global
               update_config:
        -        order: start-first  # no gap
        +        order: stop-first  # no gap
           result: {image: 'example/result:1', ports: ['81:80'], depends_on: [cache]}
         volumes: {cache: {}}
        Assumed: the swarm has three managers and several workers → `--nodes 1+2` for one manager, `--nodes 1+0` for one node
        The patch fixes 2 mistakes. Label the nodes before you deploy, as its comments say; until then, the pinned services cannot start.
    "#]].assert_eq(&project.run("lint --diff").0);
}

#[test]
fn a_fix_overrides_an_anchor_and_leaves_its_other_users_alone() {
    let text = "\
x-deploy: &deploy
    restart_policy: {delay: 1s}
services:
    db:
        image: redis:7
        volumes: [data:/data]
        deploy: *deploy
    backup:
        image: example/backup:1
        volumes: [dumps:/dumps]
        deploy:
            <<: *deploy
    web: {image: 'example/web:1', deploy: *deploy}
volumes: {data: {}, dumps: {}}
";
    expect![[r#"
        --- a/shop.yml
        +++ b/shop.yml
        @@ -1,14 +1,31 @@
         x-deploy: &deploy
             restart_policy: {delay: 1s}
         services:
        +    # Fix: pin db to the node that has its data.
        +    # Before you deploy, run:
        +    # docker node update --label-add shop_data=true "$(docker service ps -f desired-state=running --format '{{.Node}}' shop_db)"
        +    # This labels the node where the task runs now, the wrong one if it has left its data.
        +    # The stack name shop is a guess. If no such service runs, replace $(...) with the name of the node.
             db:
                 image: redis:7
                 volumes: [data:/data]
        -        deploy: *deploy
        +        deploy:
        +            <<: *deploy
        +            placement:
        +                constraints:
        +                    - node.labels.shop_data==true
        +    # Fix: pin backup to the node that has its data.
        +    # Before you deploy, run:
        +    # docker node update --label-add shop_dumps=true "$(docker service ps -f desired-state=running --format '{{.Node}}' shop_backup)"
        +    # This labels the node where the task runs now, the wrong one if it has left its data.
        +    # The stack name shop is a guess. If no such service runs, replace $(...) with the name of the node.
             backup:
                 image: example/backup:1
                 volumes: [dumps:/dumps]
                 deploy:
                     <<: *deploy
        +            placement:
        +                constraints:
        +                    - node.labels.shop_dumps==true
             web: {image: 'example/web:1', deploy: *deploy}
         volumes: {data: {}, dumps: {}}
        Assumed: the swarm has three managers and several workers → `--nodes 1+2` for one manager, `--nodes 1+0` for one node
        The patch fixes 2 mistakes. Label the nodes before you deploy, as its comments say; until then, the pinned services cannot start.
    "#]].assert_eq(&Project::of(&[("shop.yml", text)]).run("lint --diff").0);
}

#[test]
fn a_patch_has_the_byte_order_mark_of_its_file() {
    let text =
        "\u{feff}services:\n  web: {image: nginx, deploy: {restart_policy: {condition: none}}}";
    let patch = Project::of(&[("my shop.yml", text)]).run("lint --diff").0;
    assert!(
        patch.starts_with(
            "--- a/my shop.yml\t\n+++ b/my shop.yml\t\n@@ -1,2 +1,5 @@\n \u{feff}services:\n"
        ),
        "{patch}"
    );
    assert!(
        patch.contains("condition: any}}}\n\\ No newline at end of file\n"),
        "{patch}"
    );
}

#[test]
fn nodes_and_fail_on_work_as_elsewhere() {
    let project = Project::of(&[("s.yml", SHOP)]);
    assert_eq!(mistakes(&project, "lint --nodes 1+0"), "update-stuck proxy");
    assert_eq!(
        mistakes(&project, "lint --fail-on high"),
        "local-volume cache, update-stuck proxy"
    );
    assert_eq!(project.run("lint --fail-on critical").1, Some(0));
    assert!(mistakes(&project, "lint --fail-on low").contains("update-gap result"));
    assert_eq!(project.run("lint --nodes 0+1").1, Some(2));
}

#[test]
fn a_refusal_has_its_line_and_an_unset_variable_is_named() {
    let project = Project::of(&[
        (
            "a.yml",
            "services:\n  web:\n    image: nginx\n    volumes: [dat:/data]\nvolumes: {data: {}}\n",
        ),
        (
            "b.yml",
            "services:\n  web: {image: nginx, configs: [site]}\nconfigs:\n  site: {file: site.conf}\n",
        ),
        (
            "c.yml",
            "services:\n  web:\n    image: nginx\n    deploy: {mode: '${MODE}'}\n    cap_add: ['${CAP:?}']\n",
        ),
        (
            "d.yml",
            "services:\n  web:\n    image: nginx\n    deploy: {placement: {constraints: ['node.role==${ROLE}']}}\n",
        ),
    ]);
    expect![[r#"
        a.yml:4: refused: docker refuses the stack: service web: undefined volume "dat".
          Hint: did you mean `data`?
        b.yml:4: refused: docker refuses the stack: open site.conf: no such file or directory.
          Hint: create the file. If your deployment writes it, add `# swarmlab: ignore refused` to this line.
        c.yml:2: loop: web has 0 of 1 tasks running; its tasks are rejected again and again; a task failed with "invalid CapAdd: unknown capability: "CAP_UNSET-CAP"".
        d.yml:2: warning: short: web has no task, because no active node meets its constraints (node.role==${ROLE}). That may only be because ROLE is not set.
          Hint: compare the constraints with the output of `docker node inspect $(docker node ls -q)`.

        3 services have one replica each, so they are down while their node is.
        Assumed: the swarm has three managers and several workers → `--nodes 1+2` for one manager, `--nodes 1+0` for one node
        Assumed: these unset variables have ordinary values when you deploy: CAP, MODE, ROLE → export them
        Assumed: the restart loops of these services never end, so only their first rounds were played: web → `swarmlab run` plays them for an hour
        The following was guessed. If it is wrong, correct it in a file .swarmlab.yaml:
          nodes: {managers: 3, workers: 2}
          stacks:
            a: ["a.yml"]
            b: ["b.yml"]
            c: ["c.yml"]
            d: ["d.yml"]
        3 mistakes and 1 warning in 4 stacks. `swarmlab diagnostic KIND` explains a finding.
    "#]].assert_eq(&project.run("lint").0);
}

#[test]
fn a_value_that_is_made_up_for_one_file_changes_no_other() {
    let db = "services: {db: {image: 'postgres:${TAG:-18}', environment: [POSTGRES_PASSWORD=k7Qw2zLp], volumes: ['/nfs:/var/lib/postgresql/data']}}";
    let project = Project::of(&[
        ("a.yml", "services: {web: {image: 'app:${TAG}'}}"),
        ("b.yml", db),
    ]);
    assert_eq!(mistakes(&project, "lint"), "exits db");
}

#[test]
fn a_comment_accepts_one_kind_for_its_service() {
    let of = |a: &str, between: &str| {
        let text = format!(
            "services:\n  a:\n    image: redis{a}\n    volumes: [one:/data]\n{between}\n  b: {{image: redis, volumes: [two:/data]}}\n\
             volumes: {{one: {{}}, two: {{}}}}\n"
        );
        Project::of(&[("s.yml", &text)])
    };
    for (a, between, expected) in [
        (" # swarmlab: ignore local-volume", "", "local-volume b"),
        (
            " # a cache # swarmlab: ignore one-task, local-volume as it is a cache",
            "",
            "local-volume b",
        ),
        ("", "    # swarmlab: ignore local-volume", "local-volume b"),
        (
            "",
            "  # swarmlab: ignore local-volume\n  # a cache",
            "local-volume a",
        ),
        (
            "",
            "    command: 'redis-server # swarmlab: ignore local-volume'",
            "local-volume a, local-volume b",
        ),
    ] {
        assert_eq!(mistakes(&of(a, between), "lint"), expected, "{a}{between}");
    }
    let accepted = of(" # swarmlab: ignore local-volume", "");
    assert_eq!(
        accepted.run("lint --diff").0.matches("constraints").count(),
        1
    );
    let unused = of(" # swarmlab: ignore update-gap", "").run("lint --nodes 1+0");
    expect![[r#"
        s.yml:3: warning: unused-ignore: this comment ignores update-gap, but there is no such finding for its line or its service.

        No mistakes and 1 warning in 1 stack.
    "#]].assert_eq(&unused.0);
    assert_eq!(unused.1, Some(0));
    let unknown = of(" # swarmlab: ignore local-volmue", "").run("lint");
    expect![[r#"
        swarmlab: s.yml:3: there is no kind of finding `local-volmue`; did you mean `local-volume`?
    "#]]
    .assert_eq(&unknown.0);
    assert_eq!(unknown.1, Some(2));
}

#[test]
fn the_traefik_of_one_stack_serves_the_routes_of_another() {
    let app = |networks: &str, labels: &str| {
        format!(
            "networks: {{edge: {{external: true}}}}\nservices:\n  web: {{image: app, networks: [{networks}], deploy: {{labels: [{labels}]}}}}\n"
        )
    };
    let entry_point =
        |name: &str| format!("{RULE}, {PORT}, 'traefik.http.routers.web.entrypoints={name}'");
    for (networks, labels, expected) in [
        ("edge", entry_point("web"), ""),
        ("edge", entry_point("${ENTRY}"), ""),
        ("edge", entry_point("websecure"), "route web"),
        ("edge", RULE.to_owned(), "route web"),
        (
            "edge",
            format!("{RULE}, 'traefik.http.middlewares.a.basicauth.users=${{USERS}}'"),
            "route web",
        ),
        (
            "default",
            format!(
                "{RULE}, {PORT}, traefik.http.routers.web.middlewares=away, \
                 traefik.http.middlewares.away.redirectregex.regex=.*"
            ),
            "",
        ),
        ("default", entry_point("web"), "route web"),
    ] {
        let project = Project::of(&[
            ("app.yml", &app(networks, &labels)),
            ("edge.yml", &format!("{PROXY}{ON_MANAGERS}")),
        ]);
        assert_eq!(mistakes(&project, "lint"), expected, "{networks} {labels}");
        assert_eq!(mistakes(&project, "lint app.yml"), "");
        assert!(kinds_of(&project, "lint app.yml", |_| true).contains("update-gap web"));
    }
    // One run finds both, although a proxy on a worker sees no labels at all.
    let on_workers = format!("{PROXY}{}", ON_MANAGERS.replace("manager", "worker"));
    let project = Project::of(&[("app.yml", &app("edge", RULE)), ("edge.yml", &on_workers)]);
    assert_eq!(mistakes(&project, "lint"), "route web, needs-manager proxy");
}

#[test]
fn a_label_that_selects_a_proxy_is_on_managers() {
    let web =
        format!("  web: {{image: app, networks: [edge], deploy: {{labels: [{RULE}, {PORT}]}}}}\n");
    for mode in ["replicated", "global"] {
        let deploy = format!(
            "    deploy: {{mode: {mode}, placement: {{constraints: [node.labels.edge==true]}}}}\n"
        );
        let project = Project::of(&[("s.yml", &format!("{PROXY}{deploy}{web}"))]);
        assert_eq!(mistakes(&project, "lint"), "");
        assert!(
            project
                .words("lint")
                .contains("only managers have the labels")
        );
        assert!(!project.words("plan s.yml --all").contains("not a manager"));
    }
}

#[test]
fn a_proxy_with_a_volume_is_neither_moved_nor_pinned_to_a_worker() {
    let text =
        PROXY.replace("docker.sock']", "docker.sock', 'certs:/certs']") + "volumes: {certs: {}}\n";
    let project = Project::of(&[("s.yml", &text)]);
    assert_eq!(
        mistakes(&project, "lint"),
        "needs-manager proxy, local-volume proxy"
    );
    let patch = project.run("lint --diff").0;
    assert!(patch.contains("There is no fix to print."), "{patch}");
    assert!(
        !project
            .words("check s.yml --kind power --runs 20")
            .contains("pin s_proxy")
    );
}

#[test]
fn a_dead_route_fails_a_check() {
    let web = |labels: &str| {
        format!("  web: {{image: app, networks: [edge], deploy: {{labels: [{labels}]}}}}\n")
    };
    for command in ["check s.yml --runs 10", "check s.yml --depth 1 --runs 10"] {
        let is_dead = |labels: &str| {
            let project =
                Project::of(&[("s.yml", &format!("{PROXY}{ON_MANAGERS}{}", web(labels)))]);
            mistakes(&project, &format!("{command} --no-remedies")).contains("route ")
        };
        assert!(is_dead(RULE), "{command}");
        assert!(!is_dead(&format!("{RULE}, {PORT}")), "{command}");
        assert!(
            !is_dead(&format!("{RULE}, 'traefik.enable=${{ENABLE}}'")),
            "{command}"
        );
    }
}

#[test]
fn stacks_that_conflict_are_each_checked_alone() {
    let stack = "services: {board: {image: grafana/grafana, ports: ['3000:3000'], volumes: ['data:/var/lib/grafana']}}\nvolumes: {data: {}}\n";
    let project = Project::of(&[
        ("docker-stack.yml", stack),
        ("board/docker-stack.yml", stack),
    ]);
    assert_eq!(
        mistakes(&project, "lint"),
        "local-volume board, local-volume board"
    );
    let text = project.run("lint").0;
    assert!(text.contains("\ndocker-stack.yml:1: warning: conflict: board publishes port 3000, as board/docker-stack.yml does."), "{text}");
}

#[test]
fn each_version_of_a_stack_is_checked_or_counted() {
    let of = |name: &str, keys: &str| {
        format!(
            "services: {{{name}: {{volumes: ['data:/data'], {keys}}}}}\nvolumes: {{data: {{}}}}\n"
        )
    };
    let project = Project::of(&[
        ("compose.yml", &of("db", "image: redis")),
        ("compose.dev.yml", &of("db", "image: redis")),
        (
            "compose.large.yml",
            &of("db", "image: redis, deploy: {replicas: 1}"),
        ),
        ("compose.override.yml", &of("db", "user: root")),
        ("compose.queue.yml", &of("queue", "image: redis")),
    ]);
    assert_eq!(
        mistakes(&project, "lint"),
        "local-volume db, local-volume queue, local-volume db"
    );
    assert!(
        project
            .run("lint -q")
            .0
            .contains("\n3 mistakes in 3 stacks, without 2 other files.")
    );
}

#[test]
fn a_missing_config_hides_no_other_finding_and_can_be_accepted() {
    let proxy = PROXY.replace(
        "    command: [--providers.swarm, '--entrypoints.web.address=:80']\n",
        "    configs: [{source: own, target: /etc/traefik/traefik.yml}]\n",
    );
    let web = format!(
        "  web: {{image: nginx, configs: [{{source: own, target: /etc/nginx/nginx.conf}}], networks: [edge], deploy: {{labels: [{RULE}, {PORT}]}}}}\n"
    );
    let cache = "  cache: {image: redis, volumes: ['/srv/cache:/data']}\n";
    let text = format!("{proxy}{web}{cache}configs:\n  own: {{file: written.conf}}");
    assert_eq!(
        mistakes(&Project::of(&[("s.yml", &text)]), "lint"),
        "host-data cache, refused -"
    );
    let accepted = Project::of(&[("s.yml", &format!("{text} # swarmlab: ignore refused"))]);
    assert_eq!(mistakes(&accepted, "lint"), "host-data cache");
    assert!(accepted.words("lint").contains("warning: needs-manager"));
}

#[test]
fn a_comment_accepts_a_snippet_that_is_no_yaml() {
    for (comment, expected) in [("", "refused -"), (" # swarmlab: ignore refused", "")] {
        let snippet =
            format!("  services:\n    web: {{image: app}}\n    ]{comment}\nversion: '3'\n");
        let project = Project::of(&[
            ("s.yml", "services: {web: {image: app}}"),
            ("snippet.yml", &snippet),
        ]);
        assert_eq!(
            mistakes(&project, "lint"),
            expected,
            "{}",
            project.run("lint").0
        );
    }
}

#[test]
fn the_fix_names_all_that_the_patch_changes() {
    let text = "services: {web: {image: app, volumes: ['data:/data:ro'], ports: [{target: 80, published: 80, mode: host}], \
        deploy: {update_config: {order: start-first}}}}\nvolumes: {data: {}}\n";
    let project = Project::of(&[("s.yml", text)]);
    let report = project.run("lint").0;
    assert!(
        report.contains(
            "Fix: pin web to the node that has its data, and update web in the order stop-first."
        ),
        "{report}"
    );
    let (out, err, code) = run(&["lint", "--diff", "-"], text);
    assert!(
        out.is_empty() && err.contains("needs a regular file") && code == Some(2),
        "{err}"
    );
}

#[test]
fn no_format_shows_the_value_of_a_variable() {
    let text = "services: {db: {image: redis, volumes: ['/srv/${DB_PASSWORD}:/data'], healthcheck: {test: 'curl localhost/${DB_PASSWORD}'}}}\n";
    let project = Project::of(&[
        ("s.yml", text),
        (
            "t.yml",
            "services: {web: {image: app, cap_add: '${DB_PASSWORD}', ports: ['${DB_PASSWORD}']}}\n",
        ),
    ]);
    for format in ["--diff", "--format=text", "--format=json", "--format=junit"] {
        let (out, err, code) = run_in(
            project.0.path(),
            &["lint", format],
            &[("DB_PASSWORD", "k7Qw2zLp9x")],
        );
        assert!(
            code == Some(1) && !format!("{out}{err}").contains("k7Qw2zLp9x"),
            "{out}{err}"
        );
    }
}

#[test]
fn a_scenario_is_no_stack_file() {
    let (text, code) = Project::of(&[("s.yaml", "cluster: {managers: 1}\n")]).run("lint s.yaml");
    assert!(
        code == Some(2) && text.contains("s.yaml is a scenario"),
        "{text}"
    );
}

#[test]
fn each_explanation_has_a_stack_with_its_finding_and_a_command_that_plays_the_harm() {
    let list = run(&["diagnostic"], "").0;
    let (_, list) = list.split_once("`swarmlab lint`:\n").expect("the kinds");
    // These are about the input of `lint`, and harm no swarm.
    let kinds = list.lines().filter_map(|it| it.split(' ').next());
    for kind in kinds.filter(|it| !["conflict", "not-checked", "unused-ignore"].contains(it)) {
        let text = run(&["diagnostic", kind], "").0;
        let (files, play) = text
            .split_once("\nThis command plays it, and says \"")
            .expect(&text);
        let files = files
            .split("Save this as ")
            .skip(1)
            .filter_map(|it| it.split_once(":\n"));
        let files: Vec<_> = files
            .map(|(name, text)| (name, text.replace("\n    ", "\n")))
            .collect();
        let project = Project::of(
            &files
                .iter()
                .map(|it| (it.0, it.1.as_str()))
                .collect::<Vec<_>>(),
        );
        let has = |kinds: String| {
            kinds
                .split(", ")
                .any(|it| it.split(' ').next() == Some(kind))
        };
        assert!(has(kinds_of(&project, "lint", |_| true)), "{text}");
        assert_eq!(
            has(mistakes(&project, "lint")),
            text.contains("fails for it"),
            "{text}"
        );
        let (shows, command) = play.split_once("\":\n\n    swarmlab ").expect(&text);
        let played = project.words(command.trim_end());
        assert!(played.contains(shows), "{text}\n{played}");
    }
}

#[test]
fn a_file_that_is_not_read_hides_no_other_stack() {
    let site = "services: {web: {image: app, secrets: [tls]}}\nsecrets: {tls: {file: ../tls.key}}";
    let project = Project::of(&[
        ("tls.key", "k7Qw2zLp"),
        ("work/site.yml", site),
        ("work/shop.yml", SHOP),
    ]);
    let folder = project.0.path().join("work");

    let (report, notes, code) = run_in(&folder, &["lint"], &[]);
    assert!(report.contains("local-volume"), "{report}");
    assert!(notes.contains("tls.key is not read"), "{notes}");
    assert_eq!(code, Some(1));

    let (report, _, code) = run_in(&folder, &["lint", "gone.yml", "shop.yml"], &[]);
    assert!(
        report.contains("gone.yml is left out") && report.contains("local-volume"),
        "{report}"
    );
    assert_eq!(code, Some(2));
}

#[test]
fn the_formats_for_ci_have_the_place_that_their_server_expects() {
    let project = Project::of(&[("deploy/shop.yml", SHOP)]);
    let junit = project.run("lint --format junit").0;
    assert!(
        junit.contains(r#"file="deploy/shop.yml" line="6""#),
        "{junit}"
    );

    let top = project.0.path();
    let workspace = [("GITHUB_WORKSPACE", top.to_str().expect("a path"))];
    let github = run_in(
        &top.join("deploy"),
        &["lint", "--format=github"],
        &workspace,
    )
    .0;
    assert!(github.contains("file=deploy/shop.yml,line=6,"), "{github}");
}

#[test]
fn advice_names_only_options_that_lint_has() {
    let text = format!(
        "networks: {{edge: {{external: true}}}}\nservices: {{web: {{image: app, networks: [edge], \
         deploy: {{labels: [{RULE}, {PORT}], resources: {{reservations: {{memory: 900G}}}}}}}}}}"
    );
    let report = Project::of(&[("s.yml", &text), ("shop.yml", SHOP)])
        .run("lint")
        .0;
    let help = run(&["lint", "--help"], "").0;

    for option in report.split(['`', ' ']).filter(|it| it.starts_with("--")) {
        assert!(help.contains(option), "{report}");
    }
}

#[test]
fn an_unset_variable_in_another_file_does_not_excuse_a_refusal() {
    let base = "services:\n  web:\n    image: nginx\n    bogus: 1\n";
    let production = "services:\n  web:\n    user: x\n    hostname: ${SHOP_HOST}\n";
    let project = Project::of(&[("shop.yml", base), ("shop.prod.yml", production)]);

    let kinds = mistakes(&project, "lint shop.yml shop.prod.yml");
    assert!(kinds.contains("refused"), "{kinds}");
}

#[test]
fn a_password_that_comes_from_the_shell_is_named() {
    let db = "services: {db: {image: postgres, environment: [POSTGRES_PASSWORD]}}";
    let (text, _) = Project::of(&[("stack.yml", db)]).run("lint");
    let assumption =
        "these unset variables have ordinary values when you deploy: POSTGRES_PASSWORD";
    assert!(text.contains(assumption), "{text}");
}
