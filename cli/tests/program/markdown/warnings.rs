//! A page does not pass in silence with a result that no reader would get.

use expect_test::expect;

use crate::markdown::pages::play;
use crate::run_in;

const WEB: &str = "docker service create -q --name web --replicas 2 -p 80:80 nginx:1.27";
const NODES: &str = "ID  HOSTNAME  STATUS  AVAILABILITY  MANAGER STATUS";
const SERVICES: &str = "ID  NAME  MODE  REPLICAS  IMAGE\nq1w2e3r4t5y6  web  replicated";
const TASKS: &str = "ID  NAME  IMAGE  NODE  DESIRED STATE  CURRENT STATE";
const CLUSTER: &str = "<!-- swarmlab cluster\ncluster: {managers: 2, workers: 1}\n-->\n";

fn sh(text: &str) -> String {
    format!("```sh\n{text}\n```\n")
}

/// Returns the warnings of a page that passes, after checking that they alone decide about `--strict`.
#[track_caller]
fn warnings(markdown: &str) -> String {
    let (out, code) = play(markdown, &[]);
    assert_eq!(code, Some(0), "{markdown}\n{out}");
    let lines = out.lines().filter_map(|it| it.strip_prefix("! a.md:"));
    let warnings: String = lines
        .flat_map(|it| [it.split_once(": ").map_or(it, |it| it.1), "\n"])
        .collect();
    let expected = Some((!warnings.is_empty()).into());
    assert_eq!(play(markdown, &["--strict"]).1, expected, "{markdown}");
    warnings
}

fn after_web(command: &str, output: &str) -> String {
    warnings(&format!(
        "{CLUSTER}{}{}",
        sh(WEB),
        sh(&format!("$ {command}\n{output}"))
    ))
}

fn tasks(rows: &[(&str, &str, &str)]) -> String {
    let rows = (1..).zip(rows).map(|(slot, (image, node, state))| {
        format!("\na1s2d3f4g5h{slot}  web.{slot}  {image}  {node}  Running  {state} 3 days ago")
    });
    rows.fold(TASKS.to_owned(), |all, row| all + &row)
}

#[test]
fn a_fact_that_the_run_contradicts_is_shown_with_both_sides() {
    let nodes = |rest: &str| {
        format!(
            "{NODES}\nq1 *  manager1  Ready  Active  Leader\nw2  manager2  Ready  Active  Reachable{rest}"
        )
    };
    let running = |node| ("nginx:1.27", node, "Running");
    let cases = [
        ("docker node ls", nodes("\ne3  worker1  Ready  Drain")),
        (
            "docker node ls",
            nodes("\ne3  worker1  Ready  Active\nr4  worker2  Ready  Active"),
        ),
        ("docker node ls", nodes("")),
        ("docker service ls", format!("{SERVICES}  3/3  nginx:1.27")),
        ("docker service ls", format!("{SERVICES}  2/2  nginx")),
        ("docker service ps web", tasks(&[running("worker1")])),
        (
            "docker service ps web",
            tasks(&[running("worker1"), running("worker1")]),
        ),
        (
            "docker service ps web",
            tasks(&[running("worker1"), running("worker7")]),
        ),
        (
            "docker service ps web",
            tasks(&[running("worker1"), ("nginx:1.27", "manager1", "Failed")]),
        ),
        (
            "docker ps",
            "CONTAINER ID  IMAGE  STATUS  NAMES\n0a1b2c3d4e5f  redis  Up 3 days  cache".to_owned(),
        ),
        (
            "docker service inspect --pretty web",
            "Service Mode: Replicated\n Replicas: 5".to_owned(),
        ),
        (
            "docker node inspect -f '{{.Spec.Availability}}' worker1",
            "drain".to_owned(),
        ),
        (
            "docker info",
            "Swarm: active\n Managers: 1\n Nodes: 3".to_owned(),
        ),
        (
            "curl -s localhost:81 | head -1",
            "<!DOCTYPE html>".to_owned(),
        ),
        ("curl -I localhost/none", "HTTP/1.1 200 OK".to_owned()),
        (
            "curl -s localhost | head -1",
            "curl: (7) Failed to connect".to_owned(),
        ),
        (
            "docker service ps none | head",
            tasks(&[running("worker1")]),
        ),
    ];
    let told: String = cases
        .iter()
        .map(|(command, output)| after_web(command, output))
        .collect();
    expect![[r#"
        `docker node ls`: the page shows worker1 Ready Drain, but the run shows worker1 Ready Active
        `docker node ls`: the page shows worker2 Ready Active, but the run shows only manager1, manager2, worker1
        `docker node ls`: the page shows only manager1, manager2, but the run shows worker1 Ready Active
        `docker service ls`: the page shows web 3/3 nginx:1.27, but the run shows web 2/2 nginx:1.27
        `docker service ls`: the page shows web 2/2 nginx, but the run shows web 2/2 nginx:1.27
        `docker service ps web`: the page shows web with 1 task nginx:1.27, but the run shows web with 2 tasks nginx:1.27
        `docker service ps web`: the page shows web on 1 node, but the run shows web on 2 nodes
        the page shows tasks on worker7, which is not in the swarm of the run
        `docker service ps web`: the page shows web with 1 Running, but the run shows web with 2 Running
        `docker ps`: the page shows container Up redis, but the run shows only web
        `docker service inspect --pretty web`: the page shows Replicas: 5, but the run shows Replicas: 2
        `docker node inspect -f '{{.Spec.Availability}}' worker1`: the page shows drain, but the run shows active
        `docker info`: the page shows Managers: 1, but the run shows Managers: 2
        `curl -s localhost:81 | head -1`: the page shows `<!DOCTYPE html>`, but the run shows nothing
        `curl -I localhost/none`: the page shows `HTTP/1.1 200 OK`, but the run shows `HTTP/1.1 404 Not Found`
        `curl -s localhost | head -1`: the page shows `curl: (7) Failed to connect`, but the run shows `<!DOCTYPE html>`
        `docker service ps none | head`: the page shows `ID  NAME  IMAGE  NODE  DESIRED STATE  CURRENT STATE`, but the run shows `no such service: none`
    "#]].assert_eq(&told);
}

#[test]
fn ids_ages_addresses_and_ties_are_no_difference() {
    for (command, output) in [
        (
            "docker node ls",
            format!(
                "{NODES}\nq1 *  manager1  Ready  Active  Reachable\nw2  manager2  Ready  Active  Leader\n..."
            ),
        ),
        (
            "docker service ls",
            format!("{SERVICES}  2/2  docker.io/library/nginx:1.27@sha256:ab  *:80->80/tcp"),
        ),
        (
            "docker service ps web",
            tasks(&[
                ("nginx:1.27", "manager2", "Preparing"),
                ("nginx:1.27", "worker1", "Running"),
            ]),
        ),
        ("docker ps", "CONTAINER ID  IMAGE  STATUS  NAMES".to_owned()),
        (
            "docker info",
            "Swarm: active\n NodeID: q1\n Node Address: 10.9.9.9\n Nodes: 3".to_owned(),
        ),
        ("curl localhost", "Hello from 10.0.0.7".to_owned()),
    ] {
        assert_eq!(after_web(command, &output), "", "{output}");
    }
    let listed = sh(&format!("$ docker service ls\n{SERVICES}  2/2  nginx"));
    assert_eq!(
        warnings(&format!("<!-- swarmlab ignore-output -->\n{listed}")),
        ""
    );
}

#[test]
fn output_in_the_next_block_is_compared_with_the_command_that_it_belongs_to() {
    let commands = sh(&format!("{WEB}\ndocker service ls\ndocker node ls"));
    let told = warnings(&format!(
        "{commands}\nIt prints:\n```yaml\n{SERVICES}  1/1  nginx:1.27\n```"
    ));
    assert!(
        told.starts_with("`docker service ls`: the page shows web 1/1"),
        "{told}"
    );
}

#[test]
fn a_command_that_runs_elsewhere_or_not_at_all_gets_a_warning() {
    let ps = sh("docker ps");
    let pages = [
        format!("On worker2, look:\n{ps}"),
        format!("SSH into worker1.\n\nList the containers.\n{ps}"),
        sh("# worker1\ndocker ps"),
        format!("{ps}\nme@manager1:~/$ docker service ls\n"),
        format!("On cedar:\n{ps}"),
        format!("On the other nodes:\n{ps}"),
        format!("## On worker1\n\nList the containers.\n{ps}"),
        format!("On both managers:\n{}", sh("docker ps\ndocker node ls")),
        sh("me@manager1:~$ docker ps\nme@lab2:~$ docker ps"),
        sh("ssh me@203.0.113.9"),
        sh("ssh me@<the node>"),
        format!("{ps}```ruby\ndocker service ls\n```"),
        format!("{ps}\n<pre>docker service ls</pre>"),
        format!("{ps}```\nsudo apt update\ndocker run -d nginx\n```"),
        sh("$ docker ps\ndocker service ls"),
    ];
    let told: String = pages
        .iter()
        .map(|it| warnings(&format!("{CLUSTER}{it}")))
        .collect();
    expect![[r#"
        the page types this on worker2, but it ran on manager1
        the page types this on worker1, but it ran on manager1
        the page types this on worker1, but it ran on manager1
        `docker service ...` is not run; put it into a block of the language sh, or mark its block with `skip`
        the page types this on cedar, but it ran on manager1
        the page types this on the other nodes, but it ran on manager1
        the page types this on worker1, but it ran on manager1
        the page types this on manager1 and manager2, but it ran on manager1
        the page types this on lab2, but it ran on manager1
        `ssh me@203.0.113.9` has not logged in, so the next commands run on manager1
        `ssh me@<the node>` has not logged in, so the next commands run on manager1
        `docker service ...` is not run; put it into a block of the language sh, or mark its block with `skip`
        `docker service ...` is not run; put it into a block of the language sh, or mark its block with `skip`
        the block is not run, because `apt update ...` is not simulated; mark it with `skip` if that is right
        `docker service ...` is not run; put it into a block of the language sh, or mark its block with `skip`
    "#]].assert_eq(&told);
    for page in [
        format!("On worker1:\n{ps}"),
        format!("Run that on each worker.\n\n## Services\n{ps}"),
        format!("On Linux, run:\n{ps}"),
        format!(
            "On manager2:\n{}",
            sh("docker node ls | grep '\\* *manager2'")
        ),
        format!("On worker2:\n<!-- swarmlab on=worker1 -->\n{ps}"),
        sh("me@laptop:~$ docker ps"),
        format!("{ps}<!-- swarmlab skip -->\n```ruby\ndocker service ls\n```"),
    ] {
        assert_eq!(warnings(&format!("{CLUSTER}{page}")), "", "{page}");
    }
}

#[test]
fn a_printed_stack_file_is_the_one_that_is_deployed() {
    let file =
        |name: &str| format!("```\n# shop.yml\n\nservices:\n  {name}: {{image: nginx}}\n```\n");
    let deploy = |host: &str, name: &str| {
        sh(&format!(
            "me@{host}:~$ docker stack deploy -d --prune -c conf/shop.yml shop | grep shop_{name}"
        ))
    };
    let printed = format!(
        "{}```yaml\nservices:\n  third: {{image: nginx}}\n```\n",
        sh("me@manager2:~$ cat conf/shop.yml")
    );
    let blocks = [
        file("first"),
        deploy("manager2", "first"),
        file("second"),
        deploy("manager2", "second"),
        printed,
        deploy("manager1", "third"),
        "Change it:\n```yaml\n    deploy: {replicas: 3}\n```\n".to_owned(),
        deploy("manager1", "third"),
    ];
    let told = warnings(&format!("{CLUSTER}{}", blocks.concat()));
    assert!(
        told.starts_with("the block is only a part of shop.yml") && told.lines().count() == 1,
        "{told}"
    );
}

#[test]
fn time_passes_as_it_does_for_a_person() {
    let stop = sh("ssh swarm-worker1 systemctl stop docker");
    let look = sh("docker node ls | grep Down");
    for page in [
        sh("docker node promote swarm-worker1\ndocker node ls | grep Reachable"),
        format!("{stop}Wait about half a minute.\n\nThen look:\n{look}"),
        format!("{stop}30초 후에 확인한다.\n{look}"),
        format!("{stop}{}", sh("# wait 30s\ndocker node ls | grep Down")),
        format!(
            "{stop}{}",
            sh("$ docker node ls | grep swarm-worker1\nq1  swarm-worker1  Down  Active")
        ),
    ] {
        assert_eq!(warnings(&page), "", "{page}");
    }
    let marked = format!("<!-- swarmlab pause=1s -->\n{stop}Wait a minute.\n{look}");
    assert_eq!(play(&marked, &[]).1, Some(1));
}

#[test]
fn a_placeholder_keeps_its_value_and_another_gets_another() {
    let blocks = [
        "docker node promote <node a>",
        "docker node update --label-add a=b <node b>",
        "docker node demote <NODE-A-ID>",
        "docker service create -d --name <first> -p <port 1>:<target port> nginx",
        "docker service create -d --name <second> -p <port 2>:<target port> nginx",
        "docker service rm <second>",
    ];
    let (out, code) = play(&blocks.map(sh).concat(), &["--repair"]);
    let typed: Vec<&str> = out
        .lines()
        .filter_map(|it| Some(it.split_once("$ ")?.1))
        .collect();
    expect![[r#"
        docker node promote swarm-worker2
        docker node update --label-add a=b swarm-worker1
        docker node demote swarm-worker2
        docker service create -d --name first -p 80:80 nginx
        docker service create -d --name second -p 8080:80 nginx
        docker service rm second"#]]
    .assert_eq(&typed.join("\n"));
    assert_eq!(code, Some(0));
    let told = warnings(&sh(&format!(
        "{WEB}\ndocker service ps <front service> <back service>"
    )));
    assert!(told.contains("both stand for web"), "{told}");
}

#[test]
fn drawings_options_and_syntax_lines_are_not_run() {
    for text in [
        "```\ndocker run and docker service:\n\n│ $ docker run -d httpd │\n```",
        "```sh\nmanager\n   │\n   └──► worker\n```",
        "```sh\n--constraint node.role==worker\n```",
        "The syntax is:\n```sh\ndocker service scale <service>=<count>\n```",
        "```sh\ndocker service scale [name]=[count]\n```\nFor example:\n```sh\ndocker service scale web=2\n```",
    ] {
        let markdown = format!("{}{text}", sh(WEB));
        assert_eq!(warnings(&markdown), "", "{text}");
        assert!(!play(&markdown, &[]).0.contains("httpd"));
    }
}

#[test]
fn a_line_about_machines_does_not_fail_its_block() {
    let lines = "docker-machine ls\nvagrant status\nifconfig eth0 | grep inet\nvagrant ssh swarm-worker1\nhostname | grep worker1";
    assert_eq!(warnings(&sh(lines)), "");
    assert!(
        play(&sh(lines), &["--quiet"])
            .0
            .contains("note: a.md:1: `vagrant status` does not work here")
    );
    assert_eq!(play(&sh("ifconfig eth0 down"), &[]).1, Some(1));
}

#[test]
fn the_mask_hides_a_password_and_leaves_the_shell_readable() {
    let script = "while true; do echo 'password:'; cat /run/secrets/db; sleep 2; done";
    let markdown = sh(&format!(
        "echo 'tulip-4711 done' | docker secret create db -\n\
         docker service create -d --secret db -e DB_FILE=/run/secrets/db alpine sh -c \"{script}\""
    ));
    let (out, _) = play(&markdown, &[]);
    assert!(out.contains(script) && !out.contains("tulip"), "{out}");
    let (out, _) = play(&sh("mkdir ~/swarm\nexport GOPATH=~/swarm"), &[]);
    assert!(out.contains("mkdir ~/swarm"), "{out}");
}

#[test]
fn a_join_is_suggested_before_the_block_that_needs_it() {
    let blocks = [
        "me@swarm-worker2:~$ docker swarm leave",
        "docker service create -q --name other nginx",
        "docker service create -q --name web --replicas 2 --constraint node.role==worker nginx",
        "docker service ps web | grep swarm-worker2",
        "docker stack deploy -c absent.yml shop",
    ];
    let (out, _) = play(&blocks.map(sh).concat(), &["--quiet"]);
    let told: Vec<&str> = out.lines().filter(|it| it.contains('→')).collect();
    expect![[r#"
          → --repair writes an example stack as the missing absent.yml
        → a.md:7: the block in line 10 needs a step before this one: --repair lets swarm-worker2 join the swarm"#]].assert_eq(&told.join("\n"));
}

#[test]
fn an_invalid_step_of_the_cluster_fails_the_page() {
    let page = |line: &str| {
        format!(
            "<!-- swarmlab cluster\ncluster: {{managers: 1}}\nsteps: [run: {line}]\n-->\n{}",
            sh("true")
        )
    };
    let (out, code) = play(&page("docker service create -d --nmae web nginx"), &[]);
    assert!(code == Some(1) && out.contains("--nmae"), "{out}");
    assert!(warnings(&page("docker service rm web")).contains("not found"));
}

#[test]
fn a_mark_for_an_id_is_followed_and_an_idle_one_is_named() {
    let block = sh("docker node inspect -f '{{.Description.Hostname}}' p7h3 | grep worker1");
    let (out, code) = play(
        &format!("{CLUSTER}<!-- swarmlab '<p7h3>=worker1' '<z9x8>=web' -->\n{block}"),
        &["--strict"],
    );
    assert!(
        code == Some(0) && out.contains("the mark for <z9x8> matches nothing"),
        "{out}"
    );
    assert!(!out.contains("<p7h3>"), "{out}");
}

#[test]
fn the_marked_copy_states_every_guess_and_repair() {
    let markdown = "---\ntitle: A\n---\n1. On both workers:\n\n       hostname\n\n   Wait 20 seconds.\n\
        > ```sh\n> docker node rm <worker>\n> docker stack deploy -d -c shop.yml shop\n> ```\n\n\
        ```sh\ndocker ps [OPTIONS]\n```\n";
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(folder.path().join("a.md"), markdown).expect("written");
    let run = |arguments: &[&str]| run_in(folder.path(), &[&["run"], arguments].concat(), &[]);
    let (first, _, code) = run(&["--repair", "--write-marked", "b.md", "a.md"]);
    assert_eq!(code, Some(0), "{first}");
    let copy = std::fs::read_to_string(folder.path().join("b.md")).expect("it is written");
    expect![[r#"
        ---
        title: A
        ---
        <!-- swarmlab exact -->
        <!-- swarmlab cluster
        cluster:
          managers:
          - {name: swarm-manager, address: 192.168.56.10}
          workers:
          - {name: swarm-worker1, address: 192.168.56.11}
          - {name: swarm-worker2, address: 192.168.56.12}
        images:
          alpine: {tags: [latest, edge, 3*]}
          busybox: {tags: [latest, stable*, musl, glibc, uclibc, 1*]}
          httpd: {tags: [latest, alpine*, bookworm, trixie, 2*]}
          nginx: {tags: [latest, stable*, mainline*, alpine*, perl, otel, bookworm*, trixie*, 1*]}
          postgres: {tags: [latest, alpine*, bookworm, trixie, 9*, 1*]}
          redis: {tags: [latest, alpine*, bookworm, trixie, 2*, 3*, 4*, 5*, 6*, 7*, 8*]}
        well_known_images: true
        -->

        1. On both workers:

           <!-- swarmlab pause=20s commands=1 -->
           <!-- swarmlab line=1 on=swarm-worker1 -->
           <!-- swarmlab line=1 on=swarm-worker2 -->
               hostname

           Wait 20 seconds.
        > <!-- swarmlab line=1 replace='<worker>' with='--force swarm-worker2' -->
        > <!-- swarmlab line=2 before='@swarm-worker2 docker swarm leave --force' before='join swarm-worker2 >/dev/null' file=shop.yml text='services:\n  web:\n    image: nginx\n    deploy:\n      replicas: 2\n  cache:\n    image: redis\n' -->
        > ```sh
        > docker node rm <worker>
        > docker stack deploy -d -c shop.yml shop
        > ```

        <!-- swarmlab output -->
        ```sh
        docker ps [OPTIONS]
        ```
    "#]].assert_eq(&copy);
    let (second, _, code) = run(&["--strict", "b.md"]);
    let (transcript, _) = second.split_once("not run:").expect("a block is skipped");
    assert!(
        code == Some(0) && first.contains(transcript) && transcript.starts_with("[0s]"),
        "{second}"
    );
    assert_eq!(run(&["--write-marked", "c.md", "a.md", "b.md"]).2, Some(2));
}

#[test]
fn a_wrong_mark_for_a_line_says_what_would_be_right() {
    let marks = [
        "line=2",
        "line=x",
        "line=1 skip",
        "line=1 replace=a",
        "line=1 file=a.yml",
        "line=1 on=oak",
        "commands=2-1",
        "commands=1-3",
    ];
    let (outs, codes): (String, Vec<_>) = marks
        .iter()
        .map(|it| play(&format!("<!-- swarmlab {it} -->\n{}", sh("true")), &[]))
        .unzip();
    expect![[r#"
        swarmlab: a.md: line 2: no command begins in line 2 of this block; line=1 is the one below the fence
        swarmlab: a.md: line 1: "x" is no line of the block; write one such as line=1
        swarmlab: a.md: line 1: "skip" is no mark for a line in this form; there are on=NODE, wait=5s, before=COMMAND, fails, '<PLACEHOLDER>=VALUE', replace=TEXT with=TEXT, and up to 8 times file=NAME with an optional text=TEXT
        swarmlab: a.md: line 1: replace=TEXT lacks its new text; add with=TEXT
        swarmlab: a.md: line 2: the page prints no file a.yml; give its content with text='...'
        swarmlab: a.md: line 2: the cluster has no machine "oak"; write one such as on=swarm-manager
        swarmlab: a.md: line 1: "2-1" is no list of lines; give those of each command in their order, as in commands=1,3-4
        swarmlab: a.md: line 2: commands= names line 3, but the block has only 1
    "#]].assert_eq(&outs);
    assert!(codes.iter().all(|it| *it == Some(2)), "{codes:?}");
}

#[test]
fn the_short_and_the_long_name_of_a_machine_are_one_machine() {
    let listed =
        format!("{NODES}\nq1 *  lab0-7f3a  Ready  Active  Leader\nw2  lab1-7f3a  Ready  Active");
    let blocks = [
        "me@lab0:~$ docker swarm init",
        "ssh me@lab1-7f3a.example.com\ndocker swarm join --token <token> <manager IP>\nexit",
        &format!("me@lab0:~$ docker node ls\n{listed}"),
        "ssh me@<name-of-lab1>\nhostname | grep lab1-7f3a",
    ];
    assert_eq!(warnings(&blocks.map(sh).concat()), "");
}

#[test]
fn a_swarm_of_one_does_not_pass_for_a_larger_one() {
    let blocks = [
        "docker-machine create one\ndocker-machine create two\ndocker-machine ssh one",
        "docker swarm init",
        "docker service create -q --mode global nginx",
    ];
    let told = warnings(&blocks.map(sh).concat());
    assert!(told.starts_with("two has not joined the swarm"), "{told}");
    let alone = ["docker swarm init", "docker swarm join-token worker", WEB];
    assert_eq!(warnings(&alone.map(sh).concat()), "");
}

#[test]
fn a_repair_does_not_log_in_to_some_machine() {
    let (out, _) = play(&sh("ssh <machine>\nhostname"), &["--repair"]);
    assert!(
        out.contains("swarm-manager$ hostname") && out.contains("has not logged in"),
        "{out}"
    );
}

#[test]
fn a_node_that_a_page_promotes_begins_as_a_worker() {
    let listed = format!("{NODES}\nq1w2 *  oak  Ready  Active  Leader\ne3r4  elm  Ready  Active");
    let commands = "me@oak:~$ docker node promote elm\nme@elm:~$ docker service ls";
    let page = sh(&format!("me@oak:~$ docker node ls\n{listed}\n{commands}"));
    assert_eq!(warnings(&page), "");
}

#[test]
fn a_node_in_the_prose_of_a_managers_command_is_not_its_machine() {
    let drain = sh("docker node update --availability drain worker1");
    assert_eq!(
        warnings(&format!("{CLUSTER}This drains wroker-worker1:\n\n{drain}")),
        ""
    );
    let told = warnings(&format!("{CLUSTER}On worker7, run:\n\n{drain}"));
    assert!(told.contains("types this on worker7"), "{told}");
}

#[test]
fn a_list_without_its_command_is_said_not_to_be_compared() {
    let listed = format!("{NODES}\ne3r4  worker1  Ready  Pause");
    let drain = sh("$ docker node update --availability drain worker1");
    let (out, code) = play(&format!("{CLUSTER}{drain}\n```\n{listed}\n```\n"), &[]);
    assert!(
        out.contains("the list `ID HOSTNAME ...` is not compared"),
        "{out}"
    );
    assert_eq!(code, Some(0));
}
