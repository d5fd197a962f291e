//! A what-if never reassures falsely: a change hits what it names, and each failure has its true cause.

use serde_json::Value;

use crate::run_in;
use crate::variants::what_if::words;

const SHOP: &str = "
services:
  app: {image: nginx, ports: ['80:80']}
  db: {image: redis, healthcheck: {test: 'true', interval: 1s}}
";

/// Runs a command beside `shop.yml` and a scenario `s.yaml` with these steps. Returns its output and its exit code.
fn run_with(steps: &[&str], rest: &str, command: &str) -> (String, Option<i32>) {
    let folder = tempfile::tempdir().expect("a folder");
    let steps: Vec<String> = steps.iter().map(|it| format!("- run: {it}\n")).collect();
    let scenario = format!(
        "cluster: {{managers: 1, workers: 2}}\nsteps:\n{}{rest}\n",
        steps.concat()
    );
    for (name, text) in [("shop.yml", SHOP), ("s.yaml", &scenario)] {
        std::fs::write(folder.path().join(name), text).expect("a file");
    }
    let (out, error, code) = run_in(folder.path(), &words(command), &[]);
    (if out.is_empty() { error } else { out }, code)
}

/// Returns the row of an experiment with this title.
#[track_caller]
fn row(json: &str, title: &str) -> Value {
    let result: Value = serde_json::from_str(json).expect(json);
    let mut rows = result["rows"].as_array().expect("rows").iter();
    let found = rows.find(|it| it["title"]["text"] == title);
    found.expect(title).clone()
}

#[track_caller]
fn cause(json: &str, title: &str) -> String {
    let row = row(json, title);
    row["cause"]["text"].as_str().expect("a cause").to_owned()
}

const DEPLOY: &str = "docker stack deploy -d -c shop.yml shop";
const WEB: &str = "docker service create -d --name web --replicas 2 nginx";

#[test]
fn a_short_name_means_the_service_of_the_stack() {
    for change in [
        "kill=#db.1",
        "unhealthy=#db.1",
        "update=#db",
        "#db.replicas=2",
        "#db.replicas=2@20s",
        "calls=#app,db",
    ] {
        let [short, full] = ["", "shop_"].map(|stack| {
            let command = format!("run s.yaml --set {}", change.replace('#', stack));
            let (text, code) = run_with(&[DEPLOY], "until: 1m", &command);
            assert_eq!(code, Some(0), "{command}: {text}");
            text.split('→').next().expect("a story").to_owned()
        });
        assert_eq!(short, full, "{change}");
    }
    let variants = "variants: [{name: a}, {name: b, set: [kill=db.1]}]";
    for (rest, question) in [
        ("", "shop.yml --vary kill=db.1"),
        ("", "s.yaml --vary kill=db.1"),
        (variants, "s.yaml"),
    ] {
        let command = format!("run --seeds 0 --format json {question}");
        let (json, _) = run_with(&[DEPLOY], rest, &command);
        assert!(cause(&json, "shop_db").contains("shop_db.1 was killed"));
    }
}

#[test]
fn a_real_name_wins_over_a_short_one() {
    let steps = [DEPLOY, "docker service create -d --name db nginx"];
    let (text, code) = run_with(&steps, "", "run s.yaml --set kill=db.1");
    assert_eq!(code, Some(0), "{text}");
    assert!(text.contains("because db.1 was killed"), "{text}");
}

#[test]
fn an_ambiguous_short_name_is_refused_with_its_candidates() {
    let steps = [DEPLOY, "docker stack deploy -d -c shop.yml blog"];
    for option in ["--set", "--vary"] {
        let (text, code) = run_with(&steps, "", &format!("run s.yaml {option} update=db"));
        assert_ne!(code, Some(0), "{text}");
        assert!(
            text.contains("`blog_db`") && text.contains("`shop_db`"),
            "{text}"
        );
    }
}

#[test]
fn a_task_service_or_node_that_never_exists_is_an_error() {
    for (change, why) in [
        ("kill=web.9", "no task `web.9`, only web.1, web.2"),
        ("unhealthy=web", "no task `web`, only web.1, web.2"),
        (
            "run=docker service scale typo=2",
            "no service `typo`, only web",
        ),
        (
            "run=docker node update --availability drain wroker1",
            "no node `wroker1`, only manager1, worker1, worker2",
        ),
    ] {
        let (text, code) = run_with(&[WEB], "", &format!("run s.yaml --set '{change}'"));
        assert!(code == Some(1) && text.contains(why), "{change}: {text}");
    }
}

#[test]
fn a_name_that_exists_at_another_time_is_no_error() {
    for changes in [
        "'run=docker service scale -d web=1' --set kill=web.2",
        "'run=docker service rm web' --set 'run=docker service scale web=3' --set kill=web.1",
        "down=worker1 --set 'run=docker node rm -f worker1' --set 'run=docker node promote worker1'",
        "'run=docker node inspect self $(docker node ls -q)'",
        "kill-engine=manager1 --set 'run=docker service scale web=3'",
    ] {
        let (text, code) = run_with(&[WEB], "", &format!("run s.yaml --set {changes}"));
        assert_eq!(code, Some(0), "{changes}: {text}");
    }
}

#[test]
fn a_node_without_the_host_port_is_not_a_missing_task() {
    let create = "docker service create -d --name web -p mode=host,published=80,target=80";
    let client = "traffic: [{to: 80, rate: 10, from: 5s, until: 35s}]";
    // With a second port in ingress mode, the nodes have a table for the service.
    for more in ["", "-p 81:80"] {
        let (text, _) = run_with(
            &[&format!("{create} {more} nginx")],
            client,
            "run -q s.yaml",
        );
        assert!(
            text.contains("200 went to a node without the port"),
            "{text}"
        );
        assert!(!text.contains("while no task"), "{text}");
    }
    let command = "run -q s.yaml --set web.replicas=0";
    let (text, _) = run_with(&[&format!("{create} nginx")], client, command);
    assert!(text.contains("300 arrived while no task"), "{text}");
}

#[test]
fn a_failed_call_names_the_service_and_its_state() {
    for (change, why) in [
        ("images.redis.warm_up=30s", "shop_db did not listen yet"),
        (
            "db.replicas=0",
            "failed because shop_db had no serving task",
        ),
    ] {
        let command = format!(
            "run s.yaml --seeds 0 --format json --set calls=app,shop_db@0s --vary {change}"
        );
        let rest = "images: {redis: {}}\ntraffic: [{to: 80, rate: 10, from: 10s, until: 20s}]";
        let deploy = [DEPLOY];
        let (json, _) = run_with(
            &deploy,
            rest,
            &format!("{command} --set db.health-check=off"),
        );
        let cause = cause(&json, "requests");
        assert!(cause.contains(why), "{cause}");
    }
}

#[test]
fn a_private_image_without_a_login_says_so() {
    let said = |image: &str, flag: &str| {
        let create = format!("docker service create -d --name app {flag} example.com/app:1");
        let rest = format!("until: 30s\nimages: {{'example.com/app:1': {{{image}: true}}}}");
        let steps = ["docker login -u a -p b example.com", &create];
        run_with(&steps, &rest, "run -q s.yaml").0
    };
    let (login, error) = (
        "the nodes have no login; deploy with `--with-registry-auth`",
        "again and again, last with \"No such image: example.com/app:1\"",
    );
    let text = said("private", "");
    assert!(text.contains(login) && text.contains(error), "{text}");
    let text = said("missing", "");
    assert!(!text.contains(login) && text.contains(error), "{text}");
    let text = said("private", "--with-registry-auth");
    assert!(!text.contains("No such image"), "{text}");
}

#[test]
fn a_loop_of_failed_starts_is_one_wait() {
    let create = "docker service create -d --name web alpine /nope";
    let (text, _) = run_with(&[create], "until: 1m", "run -q s.yaml");
    assert_eq!(
        text.matches("while web.1 failed to start").count(),
        1,
        "{text}"
    );
    assert!(text.matches("  until ").count() <= 1, "{text}");
}

#[test]
fn the_error_of_a_failed_start_hides_the_values_of_variables() {
    let create = "docker service create -d --name web alpine /$TOKEN";
    let rest = "until: 20s\nenvironment: {TOKEN: k9plum7horse}";
    let (text, _) = run_with(&[create], rest, "run -q s.yaml");
    assert!(text.contains("while web.1 failed to start"), "{text}");
    assert!(!text.contains("k9plum7horse"), "{text}");
}

#[test]
fn a_change_of_the_other_managers_loses_no_leader() {
    let rest = "expect: [{always: {from: 1s}, quorum: true}]";
    for (changes, is_kept) in [
        ("'run=docker node promote worker1 worker2'", true),
        ("'run=docker node promote worker1' --set managers=2", true),
        (
            "'run=docker node promote worker1' --set slow=manager1,worker1,300ms",
            true,
        ),
        ("'run=docker node demote manager2' --set managers=3", true),
        ("down=leader --set managers=3", false),
    ] {
        let command = format!("run s.yaml --seeds 0 --format json --vary {changes}");
        let (json, code) = run_with(&[WEB], rest, &command);
        let result: Value = serde_json::from_str(&json).expect(&json);
        let mut facts = result["variants"][1]["facts"]
            .as_array()
            .expect("facts")
            .iter();
        let leader = facts
            .find(|it| it["title"]["text"] == "leader")
            .expect("a fact");
        assert_eq!(
            leader["value"]["text"] == "kept",
            is_kept,
            "{changes}: {leader}"
        );
        assert!(!is_kept || code == Some(0), "{changes}: {json}");
    }
}
