//! Requests through Traefik, nginx and declared calls.

use std::fmt::Write as _;

use expect_test::expect;
use swarmlab_core::internal::check::{Check, Kind, Search};
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::maintenance::{MaintenanceOptions, Order, Rehearsal};
use swarmlab_core::internal::plan::{self, Deployment, PlanOptions, RiskKind};
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::simulation::RunOptions;
use swarmlab_core::internal::time::SECOND;

use crate::network::gossip::requests;
use crate::simulation;

/// Traefik in front of `web`, whose `deploy` and networks are given.
fn stack(networks: &str, labels: &str) -> String {
    format!(
        "services:
  traefik:
    image: traefik:v3.7
    command: [--providers.swarm, --providers.swarm.network=shop_public, '--entrypoints.web.address=:80']
    ports: ['80:80']
    volumes: ['/var/run/docker.sock:/var/run/docker.sock']
    networks: [public]
    deploy: {{placement: {{constraints: [node.role==manager]}}}}
  web:
    image: traefik/whoami
    networks: [{networks}]
    deploy:
      placement: {{constraints: [node.role==worker]}}
      labels:
        traefik.http.routers.web.rule: Host(`shop.example.com`)
        traefik.http.services.web.loadbalancer.server.port: 80
        {labels}
  db: {{image: redis, networks: [back]}}
networks: {{public: {{}}, back: {{}}}}
"
    )
}

/// A scenario that deploys the first file at once, and has the second as `new.yml`.
fn scenario(files: [&str; 2], rest: &str) -> String {
    let [old, new] = files.map(|text| text.replace('\n', "\n    "));
    format!(
        "cluster: {{managers: 1, workers: 2}}
files:
  shop.yml: |
    {old}
  new.yml: |
    {new}
steps:
- run: docker stack deploy -d -c shop.yml shop
{rest}"
    )
}

fn shop(labels: &str, rest: &str) -> String {
    scenario(
        [&stack("public, back", labels), &stack("back", labels)],
        rest,
    )
}

const CLIENT: &str =
    "traffic: [{name: people, to: 80, host: shop.example.com, rate: 10, from: 20s, until: 80s}]";
const VIRTUAL_IP: &str = "traefik.swarm.lbswarm: 'true'";

/// What the commands from 20 s on print, and what is assumed about routes.
fn printed(text: &str) -> String {
    let (scenario, mut run) = simulation(text, &RunOptions::default());
    run.run_to_end();
    let mut told = String::new();
    for record in run.records().iter().filter(|it| it.at.0 >= 20 * SECOND) {
        if let RecordKind::Output { text, .. } = &record.what {
            told += text;
        }
    }
    let outcome = Outcome::of_run(&scenario, &RunOptions::default()).expect("a valid scenario");
    for assumption in outcome
        .verdict
        .assumed
        .iter()
        .filter(|it| it.kind == "route")
    {
        let _ = writeln!(told, "assumed: {}", assumption.subjects.join("; "));
    }
    told
}

#[test]
fn a_failure_names_the_end_of_its_chain() {
    let rest = format!(
        "- {{at: 30s, run: docker service scale -d shop_db=0}}
- {{at: 64s, run: docker service scale -d shop_db=1}}
calls: {{shop_web: ['db:5432']}}
{CLIENT}"
    );
    expect![[r#"
        people: 0 of 600 ok; 600 with an HTTP error
          600 failed in a proxy or in a service that was called
          shop.example.com: 502 for 34s, because db had no serving task
          shop.example.com: 502 for 27s, because of the calls to db, 261 came to a port on which the process does not listen
    "#]]
    .assert_eq(&requests(&shop("", &rest)));
}

#[test]
fn traefik_sends_to_what_it_saw_last() {
    let mut told = String::new();
    for (labels, line) in [
        (
            "",
            "service update -d --force --update-order start-first shop_web",
        ),
        (
            VIRTUAL_IP,
            "service update -d --force --update-order start-first shop_web",
        ),
        ("", "service rm shop_web"),
        (VIRTUAL_IP, "service scale -d shop_web=0"),
        ("", "stack deploy -d -c new.yml shop"),
    ] {
        let rest = format!("- {{at: 32s, run: docker {line}}}\n{CLIENT}");
        let _ = write!(
            told,
            "# {line} {labels}\n{}",
            requests(&shop(labels, &rest))
        );
    }
    expect![[r#"
        # service update -d --force --update-order start-first shop_web
        people: 502 of 600 ok; 98 with an HTTP error
          98 failed in a proxy or in a service that was called
          shop.example.com: 502 for 9.5s, because of the calls to shop_web, 95 went to a task that had ended
          shop.example.com: 502 for 300ms, because of the calls to shop_web, 3 went to a task that was shutting down
        # service update -d --force --update-order start-first shop_web traefik.swarm.lbswarm: 'true'
        people: 600 of 600 ok
        # service rm shop_web
        people: 151 of 600 ok; 449 with an HTTP error
          449 failed in a proxy or in a service that was called
          shop.example.com: 404 for 34s, because the proxy had no route for it
          shop.example.com: 502 for 11s, because shop_web had no serving task
          shop.example.com: 502 for 300ms, because of the calls to shop_web, 3 went to a task that was shutting down
        # service scale -d shop_web=0 traefik.swarm.lbswarm: 'true'
        people: 132 of 600 ok; 468 with an HTTP error
          468 failed in a proxy or in a service that was called
          shop.example.com: 502 for 47s, because shop_web had no serving task
        # stack deploy -d -c new.yml shop
        people: 152 of 600 ok; 340 timed out, 108 with an HTTP error
          448 failed in a proxy or in a service that was called
          shop.example.com: no answer for 34s, because shop_web was not on the network of its caller
          shop.example.com: 502 for 11s, because shop_web was not on the network of its caller
          shop.example.com: 502 for 200ms, because of the calls to shop_web, 2 went to a task that was shutting down
    "#]].assert_eq(&told.replace(" \n", "\n"));
}

#[test]
fn a_cycle_ends_with_an_error() {
    let rest = format!(
        "- {{at: 20s, run: \"curl -s -H 'Host: shop.example.com' localhost\"}}
calls: {{shop_web: [db], shop_db: [web], nobody: [db]}}
{CLIENT}"
    );
    let text = shop("", &rest);
    expect![[r#"
        people: 0 of 600 ok; 600 with an HTTP error
          600 failed in a proxy or in a service that was called
          shop.example.com: 508 for 1m0s, because the calls formed a cycle through shop_web
        508 Loop Detected
        assumed: nobody (`calls` names no service)
    "#]]
    .assert_eq(&(requests(&text) + &printed(&text)));
}

#[test]
fn a_rule_that_is_not_understood_is_reported() {
    let labels = "traefik.http.routers.odd.rule: Host(`odd.example.com`) && Method(`GET`)";
    let rest = "- at: 20s
  run: |
    for host in shop odd other; do curl -so /dev/null -w '%{http_code}\\n' -H \"Host: $host.example.com\" localhost; done";
    expect![[r#"
        200
        200
        (the real answer is not known; assumed or not understood: the rule Host(`odd.example.com`) && Method(`GET`) of shop_web)
        404
        assumed: shop_traefik (the rule Host(`odd.example.com`) && Method(`GET`) of shop_web)
    "#]].assert_eq(&printed(&shop(labels, rest)));
}

/// The routes are those that Traefik 3.7.1 has read from `swarmlab serve` for the same file.
#[test]
fn the_same_routes_as_traefik_finds() {
    let file = include_str!("../../data/stacks/routes.yml");
    let rest = "- at: 20s
  run: |
    for url in a a a/api vip zero zerovip noport off disabled shop-norule entry entry:81 two rrvip inner both both; do
      port=80; case $url in *:81) port=81;; esac; path=; case $url in */api) path=/api;; esac
      echo \"$url: $(curl -s -H \"Host: ${url%/api}\" localhost:$port$path)\"
    done
images: {app: {answer: '{task}'}}";
    expect![[r#"
        a: shop_tasks.1
        a: shop_tasks.2
        a/api: shop_api.1
        vip: shop_vip.1
        zero: 404 page not found
        zerovip: 502 Bad Gateway
        noport: 404 page not found
        off: 504 Gateway Timeout
        disabled: 404 page not found
        shop-norule: shop_norule.1
        entry: 404 page not found
        entry:81: shop_entry.1
        two: 404 page not found
        rrvip: 404 page not found
        inner: 404 page not found
        both: shop_blue.1
        both: shop_green.1
    "#]]
    .assert_eq(&printed(&scenario([file, file], rest)));
}

const NGINX: &str = "cluster: {managers: 1, workers: 1}
images:
  api: {answer: from api, port: 8080}
files:
  site.conf: |
    upstream all { server tasks.api:8080; }  # as they are at the start
    server { listen 8000; location /api/ { proxy_pass http://api:8080/; } location = /up { return 200 'up\\n'; } }
    server { listen 8000; server_name *.example.com; location / { proxy_pass http://all; } location ~ x$ { } }
steps:
- run: docker network create -d overlay net && docker config create site site.conf
- run: docker service create -d --name api --network net api
- at: 5s
  run: docker service create -d --name front --network net -p 80:8000 -p 81:80 --config src=site,target=/etc/nginx/conf.d/default.conf nginx
";

#[test]
fn nginx_follows_its_configuration() {
    let rest = "- at: 20s
  run: |
    curl localhost/api/x localhost/up; curl -H 'Host: a.example.com' localhost/up; curl -sS localhost:81";
    expect![[r#"
        from api
        up
        from api
        (the real answer is not known; assumed or not understood: location ~ x$)
        curl: (7) Failed to connect to localhost port 81 after 0 ms: Couldn't connect to server
        assumed: front (location ~ x$)
    "#]]
    .assert_eq(&printed(&format!("{NGINX}{rest}")));
}

#[test]
fn nginx_keeps_the_addresses_that_it_resolved_at_its_start() {
    let rest = "- {at: 20s, run: docker service update -d --force --update-order start-first api}
traffic:
- {name: by-virtual-ip, to: 80, host: localhost, path: /api/, rate: 1, from: 10s, until: 60s}
- {name: by-task, to: 80, host: a.example.com, rate: 1, from: 10s, until: 60s}";
    expect![[r#"
        by-virtual-ip: 50 of 50 ok
        by-task: 15 of 50 ok; 35 with an HTTP error
          35 failed in a proxy or in a service that was called
          a.example.com: 502 for 35s, because of the calls to api, 35 went to a task that had ended
    "#]]
    .assert_eq(&requests(&format!("{NGINX}{rest}")));
}

fn planned(text: &str) -> plan::DeploymentPlan {
    let (scenario, mut run) = simulation(text, &RunOptions::default());
    run.run_to_end();
    let question = Deployment {
        stack: "shop".to_owned(),
        files: vec!["new.yml".to_owned()],
        prune: false,
        assumed: Vec::new(),
    };
    question.plan(&run, &scenario, &PlanOptions::default())
}

#[test]
fn a_plan_fails_if_a_route_gets_a_port_on_which_nothing_listens() {
    let old = stack("public", "").replace("traefik/whoami", "nginx");
    let new = old.replace("server.port: 80", "server.port: 8080");
    assert!(planned(&scenario([&old, &old], "")).succeeds());

    let plan = planned(&scenario([&old, &new], ""));
    expect!["shop.example.com keeps failing requests"].assert_eq(&plan.verdict.failed.join("\n"));
}

#[test]
fn a_plan_fails_if_a_service_leaves_the_network_of_its_proxy() {
    let plan = planned(&shop("", ""));
    expect![[r#"
        [
            "shop.example.com is unreachable, because shop_web was not on the network of its caller",
        ]
        [
            RouteResult {
                route: "shop.example.com",
                requests: 301,
                failed_requests: 269,
                causes: [
                    "shop.example.com: no answer for 19s, because shop_web was not on the network of its caller",
                    "shop.example.com: 502 for 8.3s, because shop_web was not on the network of its caller",
                    "shop.example.com: 502 for 200ms, because of the calls to shop_web, 2 went to a task that was shutting down",
                ],
                stays_broken: true,
            },
        ]"#]].assert_eq(&format!("{:#?}\n{:#?}", plan.verdict.failed, plan.routes));
    assert!(
        planned(&scenario(
            [&stack("public", ""), &stack("public, back", "")],
            ""
        ))
        .succeeds()
    );
}

#[test]
fn a_plan_compares_the_routes() {
    let (old, mut told) = (stack("public", "team: shop"), String::new());
    for (from, to) in [
        ("team: shop", "team: sales"),
        ("team: shop", "traefik.enable: 'false'"),
        ("team: shop", "traefik.http.routers.web.entrypoints: http"),
        ("team: shop", "traefik.http.routers.web.middlewares: auth"),
        ("team: shop", "traefik.http.routers.web.entrypoint: web"),
        (
            "team: shop",
            "traefik.http.services.web.loadbalancer.server.scheme: h2c",
        ),
        ("shop.example.com", "store.example.com"),
        ("Host(`shop.example.com`)", "HostRegexp(`shop`)"),
        ("      labels:", "    labels:"),
        ("address=:80", "address=:81"),
        ("'80:80'", "'81:80'"),
        ("role==manager", "role==worker"),
        ("swarm,", "swarm.exposedbydefault=false,"),
        ("v3.7", "v2.11"),
        (
            "postgres,",
            "a, deploy: {labels: [traefik.http.routers.web.priority=1, traefik.http.services.a.loadbalancer.server.port=1]},",
        ),
    ] {
        let verdict = planned(&scenario([&old, &old.replace(from, to)], "")).verdict;
        let _ = writeln!(
            told,
            "{}: {to}",
            if verdict.passes { "passes" } else { "fails" }
        );
        let messages = verdict.findings.iter().map(|it| it.message.to_string());
        for message in
            messages.filter(|it| it.contains("is unreachable, because") || it.contains("exit"))
        {
            let _ = writeln!(told, "  {message}");
        }
        for assumption in verdict.assumed.iter().filter(|it| it.kind == "route") {
            let _ = writeln!(told, "  ? {}", assumption.subjects.join("; "));
        }
    }
    expect![[r#"
        passes: team: sales
        passes: traefik.enable: 'false'
          shop.example.com is unreachable, because port 80 no longer leads to shop_web
        fails: traefik.http.routers.web.entrypoints: http
          shop.example.com is unreachable, because the router web needs the entry point http, which Traefik lacks
        fails: traefik.http.routers.web.middlewares: auth
          shop.example.com is unreachable, because the router web needs the middleware auth, which Traefik lacks
        fails: traefik.http.routers.web.entrypoint: web
          shop.example.com is unreachable, because Traefik skips shop_web because of the unknown label traefik.http.routers.web.entrypoint
        passes: traefik.http.services.web.loadbalancer.server.scheme: h2c
          ? shop_traefik (the label traefik.http.services.web.loadbalancer.server.scheme of shop_web)
        passes: store.example.com
          shop.example.com is unreachable, because port 80 no longer leads to shop_web
        passes: HostRegexp(`shop`)
          ? shop_traefik (the rule HostRegexp(`shop`) of shop_web)
        fails:     labels:
          shop.example.com is unreachable, because the labels of shop_web are on its containers, and Traefik reads those under `deploy`
        passes: address=:81
          shop.example.com is unreachable, because port 80 no longer leads to shop_web
        passes: '81:80'
          shop.example.com is unreachable, because port 80 no longer leads to shop_web
        fails: role==worker
          shop.example.com is unreachable, because Traefik finds no routes through the socket of worker2, which is not a manager
        fails: swarm.exposedbydefault=false,
          shop.example.com is unreachable, because no Traefik reads the labels of shop_web; see `traefik.enable`, and the provider with its constraints
        fails: v2.11
          shop_traefik has 0 of 1 tasks running; its tasks keep exiting and restarting; a task failed with "task: non-zero exit (1)"; Traefik 2 has no option providers.swarm.network
          shop_traefik has a problem: a task failed with "task: non-zero exit (1)"; Traefik 2 has no option providers.swarm.network; its update is paused, though no old task is left
        passes: a, deploy: {labels: [traefik.http.routers.web.priority=1, traefik.http.services.a.loadbalancer.server.port=1]},
    "#]].assert_eq(&told);
}

#[test]
fn health_checks_and_retries_spare_requests() {
    let check = "traefik.http.services.web.loadbalancer.healthcheck";
    let mut told = String::new();
    for labels in [
        String::new(),
        format!("{check}.path: /\n        {check}.interval: 2s\n        {check}.timeout: 1s"),
        "traefik.http.routers.web.middlewares: again\n        traefik.http.middlewares.again.retry.attempts: 2".to_owned(),
    ] {
        for step in ["run: docker service scale -d shop_web=1", "crash: worker2"] {
            let rest = format!("- run: docker service scale -d shop_web=2\n- {{at: 32s, {step}}}\n{CLIENT}");
            let text = shop(&labels, &rest).replace("to: 80", "to: 80, nodes: [manager1]");
            let _ = writeln!(told, "{}", requests(&text).lines().next().unwrap_or_default());
        }
    }
    expect![[r#"
        people: 546 of 600 ok; 54 with an HTTP error
        people: 530 of 600 ok; 70 timed out
        people: 596 of 600 ok; 4 with an HTTP error
        people: 585 of 600 ok; 15 timed out
        people: 575 of 600 ok; 25 timed out
        people: 530 of 600 ok; 70 timed out
    "#]]
    .assert_eq(&told);
}

#[test]
fn a_plan_warns_of_changed_ports_on_old_engines() {
    let file = |ports| {
        format!(
            "services: {{web: {{image: nginx, ports: [{ports}], deploy: {{update_config: {{order: start-first}}}}}}}}"
        )
    };
    let text = scenario([&file("'80:80'"), &file("'80:80', '81:80'")], "");
    let told = |text: &str| {
        let plan = planned(text);
        let warns = plan.risks.iter().any(|it| it.kind == RiskKind::PortChange);
        (
            warns,
            plan.routes.iter().filter(|it| it.stays_broken).count(),
        )
    };
    assert_eq!(told(&text), (true, 2));
    let upgraded = text.replace(
        "managers: 1, workers: 2",
        "managers: [{engine_version: 29.7.0}]",
    );
    assert_eq!(told(&upgraded), (false, 0));
}

#[test]
fn a_maintenance_reports_each_route_and_each_global_service_that_is_out() {
    let rest = "- run: docker service create -d --name edge --mode global --constraint node.hostname==worker2 \
                -p mode=host,published=81,target=80 nginx";
    let (scenario, _) = simulation(&shop("", rest), &RunOptions::default());
    let question = MaintenanceOptions {
        reboot_ns: 20 * SECOND,
        order: Order::Best,
    };
    let rehearsal =
        Rehearsal::prepare(&scenario, &RunOptions::default(), &question).expect("a cluster");
    let (order_by, nodes) = &rehearsal.orders()[0];
    let maintenance = rehearsal.play(*order_by, nodes);
    let mut told = String::new();
    for route in &maintenance.routes {
        let _ = writeln!(told, "{}: {:#?}", route.route, route.causes);
    }
    let is_out = |it: &&String| it.contains("edge is down for");
    assert_eq!(maintenance.verdict.failed.iter().filter(is_out).count(), 1);
    expect![[r#"
        shop.example.com: [
            "260 found no node that answered on the published port",
            "6 arrived while no task accepted connections (if the service keeps nothing, run more replicas on several nodes)",
            "3 went to a node that was down or cut off",
            "2 went to a node whose engine was down, had just started or had left the swarm",
            "shop.example.com: 404 for 15s, because shop_web had no serving task",
            "shop.example.com: no answer for 12s, because of the calls to shop_web, 116 went to a node that was down or cut off",
            "shop.example.com: 502 for 500ms, because of the calls to shop_web, 5 went to a task that was shutting down",
        ]
        edge:81: [
            "250 found no node that answered on the published port",
            "5 arrived while no task accepted connections (if the service keeps nothing, run more replicas on several nodes)",
            "2 went to a task that was shutting down",
        ]
    "#]].assert_eq(&told);
}

#[test]
fn a_check_sends_clients_to_the_routes() {
    let (scenario, _) = simulation(&shop(VIRTUAL_IP, ""), &RunOptions::default());
    let search = Search {
        kinds: vec![Kind::Stop, Kind::Data, Kind::Gossip, Kind::Unhealthy],
        moment_count_max: 1,
        ..Search::default()
    };
    let findings = Check::prepare(&scenario, &RunOptions::default(), &search)
        .map(Check::run)
        .expect("a valid scenario");
    expect![[r#"
        What breaks if something fails?

          ✗ shop_db, shop_traefik and shop_web can be down until a failed node is back.
          ! The managers can lose their quorum, and then no task is replaced.
          ✗ Requests to shop.example.com can fail.

                                                  it turns                       data when it
                        tasks  a node is cut off  unhealthy   Docker is stopped  is replaced
          shop_db       1      down until repair  not tested  down until repair  lost
          shop_traefik  1      down until repair  not tested  down until repair  none
          shop_web      1      down until repair  not tested  down 22s           none

        What to do, worst first:
          1. If the engine of manager1 shuts down, shop_db is down for 1m32.5s. A longer failure can keep it
            down longer.
              If the engine of manager1 shuts down, shop_traefik is down for 1m32.5s. A longer failure can
                keep it down longer.
              If the data path of worker1 is blocked, shop_web is down for 1m0s (seen from outside worker1).
                A longer failure can keep it down longer.
              → Not tested: for shop_traefik and shop_web, replicas on several nodes would keep serving.
          2. If the engine of manager1 shuts down, the quorum is lost for 1m1.4s, with manager1 unreachable
            (0 of 1 left), so nothing can be changed and no task is replaced.
              → Not tested: three managers survive the loss of one, and five the loss of two. Spread them
                over three zones.
          3. If the engine of manager1 shuts down, 145 of 389 requests fail for shop.example.com.

        Not known:
          ! only a sample of placements and timings was tested, so raise `--runs` to test more
          ! failures were tested only at some moments. Raise `--moments` to test more

        It played 400 runs, a sample of placements and timings. Each run had one failure (stop-engine,
        block-data, block-gossip, unhealthy), repaired after 1m0s. The times are the longest in these runs.

        ✗ The check fails.
    "#]]
    .assert_eq(&findings.to_string());
}
