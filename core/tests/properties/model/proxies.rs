//! A proxy answers as the real program does, or the result says that this is not known.

use std::fmt::Write as _;

use expect_test::expect;
use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

/// The tag of a Traefik, its name for the provider, and the option that turns that on.
const TRAEFIKS: [[&str; 3]; 2] = [
    ["v2.11.2", "docker", "--providers.docker.swarmMode=true"],
    ["v3.7.1", "swarm", "--providers.swarm=true"],
];

/// The status that `curl` gets; none if both it and the verdict say that the route is not known.
fn status(stack: &Value, site: &str, path: &str) -> Option<String> {
    let curl = "curl -s -m 5 -o /dev/null -w 'status %{http_code}' -H 'Host: shop.test' localhost";
    let text = json!({
        "cluster": {"managers": 1},
        "until": "40s",
        "images": {"app": {"port": 8000, "answer": "hello"}},
        "files": {"edge.yml": stack.to_string(), "site.conf": site},
        "steps": [
            {"run": "docker stack deploy -d -c edge.yml edge"},
            // The proxy starts when the names of the others resolve.
            {"at": "5s", "run": "docker service scale -d edge_proxy=1"},
            {"at": "30s", "run": format!("{curl}{path}")},
        ],
    });
    let (scenario, _) = ParsedScenario::parse(&text.to_string()).expect("a scenario");
    let mut run = Simulation::start(&scenario, &RunOptions::default()).expect("a run");
    run.run_to_end();
    let printed = run.records().iter().filter_map(|it| match &it.what {
        RecordKind::Output { text, .. } => Some(text.as_str()),
        _ => None,
    });
    let printed: String = printed.collect();
    let outcome = Outcome::of_run(&scenario, &RunOptions::default()).expect("a run");
    let is_assumed = outcome.verdict.assumed.iter().any(|it| it.kind == "route");
    let (_, status) = printed.split_once("status ").expect("a status");
    (!is_assumed || !printed.contains("not known")).then(|| status[..3].to_owned())
}

/// The answer of a Traefik after changes as in `traefik.txt`.
fn traefik([tag, provider, switch]: [&str; 3], changes: &str) -> Option<String> {
    let all = format!(
        "{switch} ; --providers.PROVIDER.exposedByDefault=false ; --entrypoints.web.address=:80 ; enable=true ; \
         http.routers.shop.rule=Host(`shop.test`) ; http.services.shop.loadbalancer.server.port=8000 ; \
         other enable=true ; {changes}"
    );
    let all = all.replace("PROVIDER", provider);
    let (mut items, mut path) = (Vec::<&str>::new(), "/");
    for change in all.split(" ; ") {
        match change.split_once(' ') {
            Some(("GET", rest)) => path = rest,
            Some(("without", start)) => items.retain(|it| !it.starts_with(start)),
            _ => {
                items.retain(|it| it.split('=').next() != change.split('=').next());
                items.push(change);
            }
        }
    }
    let (mut options, mut shop, mut other) = (Vec::new(), Vec::new(), Vec::new());
    for item in items {
        match item.strip_prefix("other ") {
            Some(label) => other.push(format!("traefik.{label}")),
            None if item.starts_with("--") => options.push(item),
            None => shop.push(format!("traefik.{item}")),
        }
    }
    let stack = json!({"services": {
        "proxy": {
            "image": format!("traefik:{tag}"), "command": options, "ports": ["80:80"], "deploy": {"replicas": 0},
            "volumes": ["/var/run/docker.sock:/var/run/docker.sock"],
        },
        "shop": {"image": "app", "deploy": {"labels": shop}},
        "other": {"image": "app", "deploy": {"labels": other}},
    }});
    status(&stack, "", path)
}

fn nginx(site: &str) -> Option<String> {
    let stack = json!({
        "services": {
            "proxy": {
                "image": "nginx", "ports": ["80:80"], "deploy": {"replicas": 0},
                "configs": [{"source": "site", "target": "/etc/nginx/conf.d/default.conf"}],
            },
            "app": {"image": "app"},
        },
        "configs": {"site": {"file": "site.conf"}},
    });
    status(&stack, site, "/")
}

/// Compares a column of recorded answers with ours, and lists those that differ.
fn score(recorded: &str, column: usize, ask: impl Fn(&str) -> Option<String>) -> String {
    let (mut same, mut unknown, mut wrong) = (0, 0, String::new());
    for (answers, setup) in recorded.lines().filter_map(|it| it.split_once(" | ")) {
        let real = answers.split(' ').nth(column).expect("an answer");
        match ask(setup) {
            None => unknown += 1,
            Some(ours) if ours == real => same += 1,
            Some(ours) => _ = writeln!(wrong, "{ours} instead of {real}: {setup}"),
        }
    }
    format!("{same} the same, {unknown} not known\n{wrong}")
}

#[test]
fn no_answer_differs_silently_from_that_of_the_real_program() {
    let recorded = include_str!("../../data/proxies/traefik.txt");
    let [two, three] = [0, 1].map(|at| score(recorded, at, |it| traefik(TRAEFIKS[at], it)));
    let nginx = score(include_str!("../../data/proxies/nginx.txt"), 0, nginx);
    expect![[r#"
        Traefik 2: 103 the same, 50 not known
        Traefik 3: 106 the same, 47 not known
        nginx: 40 the same, 62 not known
    "#]]
    .assert_eq(&format!("Traefik 2: {two}Traefik 3: {three}nginx: {nginx}"));
}

/// Keys below each part of which an unknown one is added.
const KEYS: &[&str] = &[
    "--accesslog.filters.statuscodes",
    "--api.dashboard",
    "--certificatesresolvers.le.acme.email",
    "--entrypoints.web.http.tls.certresolver",
    "--log.level",
    "--metrics.prometheus.buckets",
    "--providers.PROVIDER.network",
    "PROVIDER.network",
    "http.middlewares.m.headers.stsseconds",
    "http.middlewares.unused.basicauth.users",
    "http.routers.second.tls.certresolver",
    "http.routers.shop.rule",
    "http.services.shop.loadbalancer.healthcheck.path",
    "http.services.shop.loadbalancer.server.port",
    "tcp.routers.t.rule",
];
const COMPRESSED: &str = "http.routers.shop.middlewares=m ; http.middlewares.m.compress=true";
/// A site with a `%` wherever a word is added.
const SITE: &str = "% upstream u { % server app:8000 %; } server { listen 80 %; % location / { % proxy_pass http://u %; \
                    % } location /other { % return 204; } } server { server_name other; % return 204; }";
/// No real key has a `q` before a `z`.
const UNKNOWN: &str = "[a-z]{0,5}qz[a-z]{0,5}";

#[test]
fn the_set_ups_of_the_laws_work() {
    let [two, three] = TRAEFIKS.map(|it| traefik(it, COMPRESSED));
    for answer in [two, three, nginx(&SITE.replace('%', ""))] {
        assert_eq!(answer.as_deref(), Some("200"));
    }
}

proptest! {
    #![proptest_config(crate::cases(256))]

    #[test]
    fn an_unknown_key_of_traefik_is_no_silent_success(
        version in select(&TRAEFIKS[..]),
        has_version: bool,
        known in select(KEYS),
        depth in 0..7_usize,
        word in UNKNOWN,
        value in "true|[0-9]{1,3}|[a-z]{0,5}",
    ) {
        let bare = known.trim_start_matches('-');
        let parts: Vec<&str> = bare.split('.').take(depth).chain([word.as_str()]).collect();
        let key = known.replace(bare, &parts.join("."));
        let version = [if has_version { version[0] } else { "latest" }, version[1], version[2]];
        let answer = traefik(version, &format!("{COMPRESSED} ; {key}={value}"));
        prop_assert_ne!(answer.as_deref(), Some("200"), "{}", key);
    }

    #[test]
    fn an_unknown_word_of_nginx_is_no_silent_success(
        place in 0..SITE.matches('%').count(),
        word in UNKNOWN,
        rest in "( on| 1| a b)?(;| \\{ \\})|",
    ) {
        let site = SITE.replacen('%', "", place).replacen('%', &(word + &rest), 1).replace('%', "");
        let answer = nginx(&site);
        prop_assert_ne!(answer.as_deref(), Some("200"), "{}", site);
    }
}
