//! Pages without marks, as authors of courses write them.

use expect_test::expect;
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::pages::{BlockFailure, MarkdownPage};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

use crate::markdown::pages::play;

/// Returns a Markdown page with these shell blocks.
pub(crate) fn page(blocks: &[&str]) -> String {
    format!("```sh\n{}\n```\n", blocks.join("\n```\n```sh\n"))
}

/// The quiet output of a page that passes, without the images of its cluster.
#[track_caller]
fn passed(blocks: &[&str], options: &[&str]) -> String {
    let (out, code) = play(&page(blocks), &[&["--quiet"], options].concat());
    assert_eq!(code, Some(0), "{out}");
    out.split_inclusive('\n')
        .filter(|it| !it.contains("images:") && !it.contains("tags:"))
        .collect()
}

fn commands(markdown: &str) -> Vec<String> {
    let page = MarkdownPage::parse(markdown).expect("it has no marks");
    let commands = page.blocks.iter().flat_map(|it| &it.commands);
    commands
        .map(|pieces| pieces.iter().map(|it| it.text.as_str()).collect())
        .collect()
}

#[test]
fn usual_prompts_are_no_part_of_the_command() {
    let prompts = "$ |$|% |> |# |$> |❯ |λ |~ $ |/ # |/app # |node1# |node1$ |bash-5.1# |me@a:~$ |me@a:~$|root@a:/srv# |\
        [root@a ~]# |me@mac ~ % |pi@one:~ $ |me@a ~> |core@a ~ $ |(venv) me@a:~$ |mac:app me$ |➜  ~ |➜  test git:(main) ✗ |\
        PS C:\\Users\\me> |C:\\app>|[node1] (local) root@192.168.0.8 ~\n$ ";
    for prompt in prompts.split('|') {
        for fence in ["", "bash"] {
            let markdown = format!("```{fence}\n{prompt}docker node ls\nID   HOSTNAME\n```");
            assert_eq!(commands(&markdown), ["docker node ls"], "{markdown}");
        }
    }
}

#[test]
fn usage_lines_comments_and_output_are_only_shown() {
    let blocks = [
        "docker node rm [OPTIONS] NODE [NODE...]\ndocker swarm join-token (worker|manager)",
        "# Later:\n# docker service rm web",
        "# docker service rm web",
        "# docker service rm web\ntick 5s",
        "time docker ps\ntime docker info   # again\n  --format json",
        "docker swarm join-token worker\nTo add a worker, run the following command:\n\n    docker swarm join a\ndocker ps",
        "docker service rm web\nweb",
        "curl -L https://example.com/a > /usr/local/bin/docker-compose",
        "echo a # docker ps\ndokcer ps",
    ];
    expect![[r#"
        [
            "tick 5s",
            "time docker ps",
            "time docker info   # again",
            "--format json",
            "docker swarm join-token worker",
            "docker ps",
            "docker service rm web",
            "echo a # docker ps",
            "dokcer ps",
        ]
    "#]]
    .assert_debug_eq(&commands(&page(&blocks)));
}

const TRANSCRIPT: &[&str] = &[
    "ann@oak:~$ docker swarm init --advertise-addr 10.4.0.7",
    "ann@elm:~$ docker swarm join --token SWMTKN-1-a --advertise-addr eth1 10.4.0.7:2377\nThis node joined a swarm as a manager.",
    "$ docker swarm join --token <token> <manager IP>:<port>",
    "$ docker node ls\nID  HOSTNAME  STATUS  AVAILABILITY  MANAGER STATUS\nq1w2 *  oak  Ready  Active  Leader\n\
     e3r4  elm  Ready  Active  Reachable\nt5y6  ash  Ready  Active",
    "ann@ash:~$ docker node ls\nError response from daemon: This node is not a swarm manager.",
    "$ docker node inspect -f '{{.Spec.Role}}' e3r | grep manager",
    "$ docker service create -q --name web --constraint node.role==worker nginx\nz9x8c7v6b5n4m3l2k1j0h9g8f",
    "$ docker service ps z9x8 | grep ash",
    "$ docker ps\nCONTAINER ID  IMAGE  NAMES\n0a1b2c3d4e5f  nginx  web.1.a1s2d3f4g5h6j7k8l9q0w1e2r",
    "$ docker exec 0a1b hostname",
];

#[test]
fn machines_tokens_ids_and_errors_come_from_the_page() {
    expect![[r#"
        Inferred from the page; a mark in the page wins:
        <!-- swarmlab cluster
        cluster:
          managers:
          - {name: oak, address: 10.4.0.7, joined: false}
          - {name: elm, address: 10.4.0.8, joined: false}
          workers:
          - {name: ash, address: 10.4.0.9, joined: false}
        -->
        a.md:4: <!-- swarmlab on=elm '<SWMTKN-1-a>=SWMTKN-1-23inu7p3p0wfzdimh4r79u0gkgv0ujea3lcbf5atsx5e08l9a0-ckit6qpemqncwqz5vfuajm03b' '<eth1>=10.4.0.8' -->
        a.md:8: <!-- swarmlab on=ash '<token>=SWMTKN-1-23inu7p3p0wfzdimh4r79u0gkgv0ujea3lcbf5atsx5e08l9a0-1kcl4pmtd54gs1527bjahojxn' '<manager IP>=10.4.0.7' '<port>=2377' -->
        a.md:18: <!-- swarmlab on=ash fails -->
        a.md:22: <!-- swarmlab '<e3r>=elm' -->
        a.md:29: <!-- swarmlab '<z9x8>=web' -->
        a.md:37: <!-- swarmlab on=ash '<0a1b>=e0e0204403ca' -->

        ✓ a.md: 10 blocks as expected
    "#]].assert_eq(&passed(TRANSCRIPT, &[]));
}

#[test]
fn the_printed_marks_state_all_that_was_inferred() {
    let markdown = page(TRANSCRIPT);
    let (out, _) = play(&markdown, &[]);
    let (head, body) = out.split_once("\n\n").expect("something is inferred");
    let (notes, cluster): (Vec<_>, Vec<_>) =
        head.lines().skip(1).partition(|it| it.starts_with("a.md:"));
    let mut lines: Vec<&str> = markdown.lines().collect();
    for note in notes.iter().rev() {
        let (line, mark) = note["a.md:".len()..].split_once(": ").expect("a place");
        lines.insert(line.parse::<usize>().expect("a line") - 1, mark);
    }
    assert_eq!(play(&[cluster, lines].concat().join("\n"), &[]).0, body);
}

#[test]
fn other_ways_to_reach_a_machine_name_it_too() {
    let check = "docker node ls --format '{{.Hostname}}{{.ManagerStatus}}' | xargs | grep -x 'oneLeader two'";
    let (init, join) = (
        "docker swarm init",
        "docker swarm join --token $T 10.9.0.1:2377",
    );
    passed(
        &[
            "docker-machine create one",
            "docker-machine ssh one",
            init,
            "ssh me@two",
            join,
            check,
        ],
        &[],
    );
    let (first, second) = (
        format!("docker exec -it one {init}"),
        format!("docker exec two {join}"),
    );
    passed(&[&first, &second, check], &[]);
    let public =
        "# 10.9.0.1 is 203.0.113.9\ndocker service create -p 80:80 nginx\ncurl http://203.0.113.9/";
    passed(
        &[init, "T=$(docker swarm join-token -q worker)", join, public],
        &[],
    );
}

#[test]
fn pages_for_the_default_cluster_keep_it() {
    for block in [
        "me@laptop:~$ docker node inspect swarm-worker2",
        "me@laptop:~$ ping -c 1 192.168.56.12\nme@laptop:~$ docker ps",
        "docker swarm init || true",
        "docker swarm leave --force\ndocker swarm init",
        "docker service create -d --name SERVICE_NAME -e A=[b] nginx\ndocker service ps SERVICE_NAME | grep NODE",
    ] {
        assert_eq!(passed(&[block], &[]), "✓ a.md: 1 block as expected\n");
    }
}

#[test]
fn a_page_of_the_last_release_keeps_its_cluster_and_the_numbers_of_its_blocks() {
    let markdown =
        page(&["docker ps [OPTIONS]", "me@a:~$ docker swarm init"]) + "```\n% docker ps\n```";
    let stored = MarkdownPage::parse_stored(&markdown, None).expect("it has no marks");
    assert!(
        stored
            .scenario
            .contains("{name: swarm-worker2, address: 192.168.56.12}")
    );
    let numbers: Vec<_> = stored.blocks.iter().map(|it| it.earlier_index).collect();
    assert_eq!(numbers, [Some(1), None]);
}

#[test]
fn a_container_stays_open_until_the_page_is_done_with_it() {
    passed(
        &[
            "docker run -it --name box --hostname inner alpine",
            "docker ps | grep box",
            "/ # hostname | grep inner\ninner",
            "docker ps -a | grep Exited\nhostname | grep swarm-manager",
        ],
        &[],
    );
}

#[test]
fn a_command_waits_as_long_as_a_person_would_have() {
    let blocks = [
        "docker node promote swarm-worker2\ndocker node demote swarm-worker2",
        "docker service create -d nginx\ndocker exec <name/id> true\ndocker service rm eager_turing",
        "docker swarm leave",
        "docker node rm swarm-worker1",
    ];
    expect![[r#"
        Inferred from the page; a mark in the page wins:
        a.md:5: <!-- swarmlab '<name/id>=e0e0204403ca' '<eager_turing>=brave_babbage' -->
        a.md:10: <!-- swarmlab on=swarm-worker1 -->
        a.md:13: the block waits 5s, because a command would come too early

        ✓ a.md: 4 blocks as expected
    "#]]
    .assert_eq(&passed(&blocks, &[]));
}

#[test]
fn a_plain_block_that_sets_up_a_machine_is_only_shown() {
    assert!(commands("```\nsudo apt update\nmkdir app\n```").is_empty());
    assert_eq!(
        commands("```\nsudo apt update\ndocker swarm init\n```").len(),
        2
    );
}

#[test]
fn a_file_can_follow_an_editor_or_cat() {
    let stack = "services:\n  web: {image: nginx}";
    let (edited, printed) = (
        format!("$ vi b.yml\n{stack}"),
        format!("$ cat c.yml\n{stack}"),
    );
    passed(
        &[
            "vi a.yml",
            stack,
            &edited,
            &printed,
            "docker stack config -c a.yml -c b.yml -c c.yml",
        ],
        &[],
    );
}

#[test]
fn repairs_are_offered_and_taken_only_on_request() {
    let blocks = [
        "docker node rm <worker>",
        "docker swarm leave",
        "docker service create -q --name web nginx",
        "docker service create -q --name web --replicas <N> nginx\ndocker service ps web | grep swarm-worker2",
        "docker service logs -f <service>",
        "docker stack deploy -d -c shop.yml shop\ndocker config create motd motd.txt",
        "docker swarm init",
        "docker swarm leave --force\ndocker node promote swarm-worker1",
    ];
    expect![[r#"
        Inferred from the page; a mark in the page wins:
        a.md:1: --repair chooses swarm-worker2 for <worker>
        a.md:1: --repair removes swarm-worker2 with --force, because it is not down
        a.md:4: <!-- swarmlab on=swarm-worker2 -->
        a.md:7: --repair lets swarm-worker2 join the swarm
        a.md:10: --repair chooses 3 for <N>
        a.md:10: --repair removes the earlier service web
        a.md:14: <!-- swarmlab '<service>=web' -->
        a.md:17: --repair writes an example stack as the missing shop.yml
        a.md:17: --repair writes an example text as the missing motd.txt
        a.md:21: --repair dissolves the swarm that swarm-manager is already part of
        a.md:24: --repair creates a swarm on swarm-manager
        a.md:24: --repair lets swarm-worker1 join the swarm

        ✓ a.md: 8 blocks as expected (6 with repairs)
    "#]]
    .assert_eq(&passed(&blocks, &["--repair"]));
    let (out, code) = play(&page(&blocks), &["--quiet"]);
    assert!(
        out.contains("→ --repair writes an example stack as the missing shop.yml"),
        "{out}"
    );
    assert_eq!(code, Some(1));
}

#[test]
fn a_page_goes_on_after_what_is_not_simulated_and_ends_with_its_budget() {
    let blocks = [
        "sudo apt-get update || true",
        "$ docker node inspect 2>/dev/null\nError: No such object: a",
        "docker service create -d --replicas 100000 nginx",
        "true",
    ];
    let page = MarkdownPage::parse(&page(&blocks)).expect("it has no marks");
    let (cluster, _) = ParsedScenario::parse(&page.scenario).expect("it is valid");
    let mut console = Console::start(cluster, Budget::LESSON).expect("it starts");
    let runs = page.play(&mut console, &mut |_, _| Ok(()));
    let failures: Vec<_> = runs
        .iter()
        .filter_map(|it| Some(it.failure.as_ref()?.to_string()))
        .collect();
    expect![[r#"
        the block needs something that is not simulated (apt-get: package managers are not simulated; skip this step: curl, wget, ping and nslookup are there already)
        `docker node inspect 2>/dev/null` fails; if it should, put <!-- swarmlab fails --> before the block
        the page ends here: the run is over its budget of memory, 64 MiB
        the page has ended before this block"#]].assert_eq(&failures.join("\n"));
}

#[test]
fn the_records_of_a_restart_loop_count_as_memory() {
    let page = MarkdownPage::parse(&page(&["docker service create -d alpine false"]))
        .expect("it has no marks");
    let (cluster, _) = ParsedScenario::parse(&page.scenario).expect("it is valid");
    let mut console = Console::start(cluster, Budget::new(1 << 30, 4 << 20)).expect("it starts");
    let runs = page.play(&mut console, &mut |_, _| Ok(()));
    assert!(
        matches!(runs[0].failure, Some(BlockFailure::OverBudget(_))),
        "{runs:?}"
    );
}

#[test]
fn what_is_inferred_shows_no_password() {
    let blocks = [
        "docker service create -d --name <name> -e PASSWORD=hunter2hunter2 redis\nhunter2hunter2 is set",
        "# docker login -p correcthorsebattery\nhunter2hunter2 --check",
    ];
    let (out, _) = play(&page(&blocks), &["--repair"]);
    assert!(!out.contains("hunter2") && !out.contains("horse"), "{out}");
}

#[test]
fn a_page_that_passes_warns_of_what_its_reader_would_see_go_wrong() {
    let blocks = [
        "a@oak:~$ docker swarm init\na@elm:~$ docker swarm join --token <token> <address>",
        "a@elm:~$ docker node ls",
        "$ docker service ls\nError response from daemon: service web not found",
        "docker service create -d --name web --constraint node.role==mananger nginx",
    ];
    let out = passed(&blocks, &[]);
    for warning in [
        "on elm, but only a manager accepts it",
        "the page shows `Error response from daemon: service web not found`",
        "at the end of the page, web has 0 of 1",
        "(3 with warnings)",
    ] {
        assert!(out.contains(warning), "{out}");
    }
}

#[test]
fn a_numbered_terminal_is_that_node_and_a_mistyped_plain_block_is_named() {
    let markdown = "<!-- swarmlab cluster\ncluster: {managers: [name: node1], workers: [name: node3, name: node2]}\n-->\n\n\
        ```.term2\nhostname\n```\n```\ndokcer service ls\n```";
    let (out, _) = play(markdown, &[]);
    assert!(
        out.contains("node2$ hostname") && out.contains("`dokcer service"),
        "{out}"
    );
}

#[test]
fn strict_fails_a_page_that_sends_its_reader_to_the_wrong_machine() {
    for (before, is_wrong) in [
        ("On swarm-worker1, run:\n```sh", true),
        ("Run this on a worker.\n```sh", true),
        ("worker1에서 실행한다.\n```sh", true),
        ("```sh\n# on swarm-worker1", true),
        (
            "```sh\ndocker swarm init --advertise-addr 10.4.0.1\ndocker swarm join --token <token> 10.4.0.9:2377",
            true,
        ),
        ("See what runs on worker1:\n```sh", false),
        ("On the manager, look at worker1:\n```sh", false),
        ("worker1에서 실행 중인 태스크를 본다.\n```sh", false),
    ] {
        let markdown = format!("{before}\ndocker node ls\n```");
        assert_eq!(play(&markdown, &[]).1, Some(0), "{markdown}");
        let (out, code) = play(&markdown, &["--strict"]);
        assert_eq!(code, Some(is_wrong.into()), "{markdown}\n{out}");
    }
}

#[test]
fn a_block_runs_on_each_machine_that_the_prose_names() {
    for (prose, expected) in [
        ("On both workers:", "worker1 worker2"),
        (
            "Wait. Then run the following on every node.",
            "manager worker1 worker2",
        ),
        ("On worker2 and worker1:", "worker2 worker1"),
        ("각 워커 노드에서 실행한다.", "worker1 worker2"),
        ("On worker1, look for worker2:", "worker1"),
        ("On worker1 or worker2:", "worker1"),
        ("A task runs on every node.", "manager"),
    ] {
        let (out, _) = play(&format!("{prose}\n```sh\nhostname\n```"), &[]);
        let names: Vec<_> = out
            .lines()
            .filter_map(|it| it.strip_prefix("swarm-"))
            .collect();
        assert_eq!(names.join(" "), expected, "{prose}");
    }
}

#[test]
fn a_node_stays_the_same_in_a_block_and_other_placeholders_list_their_values() {
    let blocks = [
        "docker node promote swarm-worker1\ndocker service create -d --name web nginx\necho a | docker config create site -",
        "docker node promote <node>\ndocker node inspect <node> | grep swarm-worker2",
        "docker service rm <name>\ndocker config rm <name>",
    ];
    let out = passed(&blocks, &[]);
    assert!(
        out.contains("<name> stands for web, then for site"),
        "{out}"
    );
}

#[test]
fn an_addition_to_a_stack_file_keeps_the_rest_of_it() {
    let markdown = "Save s.yml:\n```yaml\nservices:\n  web: {image: nginx}\nnetworks: {back: {}}\n```\n\
        Add to it:\n```yaml\n  db: {image: redis, networks: [back]}\n```\n\
        ```sh\ndocker stack deploy -c s.yml a\ndocker service ps a_db a_web\n```";
    let (out, code) = play(markdown, &[]);
    assert!(code == Some(0) && out.contains("add-to=s.yml"), "{out}");
}

#[test]
fn a_repair_is_suggested_only_if_the_block_passes_with_it() {
    for (flag, helps) in [("--prune", true), ("--prnue", false)] {
        let (out, _) = play(
            &page(&[&format!("docker stack deploy {flag} -c none.yml a")]),
            &[],
        );
        assert_eq!(out.contains("--repair writes"), helps, "{out}");
    }
}

#[test]
fn a_constraint_gives_a_page_a_machine_only_if_the_page_passes_with_it() {
    let create = "docker service create -d --name web --constraint node.hostname==gpu1 nginx";
    let placed = passed(&[create, "docker service ps web | grep gpu1"], &[]);
    assert!(placed.contains("name: gpu1") && !placed.contains("default machines"));
    let pending = passed(&[create, "docker service ps web | grep Pending"], &[]);
    assert!(pending.starts_with("The page runs on the default machines"));
    // A page that fails on both clusters is reported on the inferred one.
    let (out, code) = play(&page(&[create, "false"]), &[]);
    assert!(code == Some(1) && out.contains("name: gpu1"), "{out}");
}

#[test]
fn a_reader_pastes_the_only_token_that_the_page_has_printed() {
    let manager = "docker swarm join-token manager";
    let both = "docker swarm join-token worker\ndocker swarm join-token manager";
    for (asked, prose, token, role) in [
        (manager, "Paste it.", "<TOKEN>", "manager"),
        (manager, "Now add the workers.", "<TOKEN>", "worker"),
        (manager, "Paste it.", "<WORKER-TOKEN>", "worker"),
        (both, "Paste it.", "<TOKEN>", "worker"),
        ("true", "Paste it.", "<TOKEN>", "worker"),
    ] {
        let founding = page(&["docker swarm init --advertise-addr <IP>", asked]);
        let join = page(&[&format!("docker swarm join --token {token} <IP>:2377")]);

        let (out, code) = play(&format!("{founding}\n{prose}\n\n{join}"), &[]);
        assert_eq!(code, Some(0), "{out}");
        assert!(
            out.contains(&format!("joined a swarm as a {role}")),
            "{out}"
        );
    }
}

#[test]
fn repairs_reach_the_engine_that_a_variable_names() {
    let create = "docker service create -d --name site nginx";
    for choice in [
        "eval $(docker-machine env swarm-worker1)",
        "export DOCKER_HOST=ssh://swarm-worker1",
    ] {
        let blocks = [
            choice,
            "docker swarm init",
            create,
            create,
            "docker stack deploy -d -c none.yml shop",
            "docker node ls | grep Leader | grep swarm-worker1",
            "docker node ls | grep Ready | grep swarm-manager",
        ];
        let cluster = "<!-- swarmlab cluster\ncluster: {managers: [{name: swarm-manager}], workers: [{name: swarm-worker1}]}\n-->\n";

        let (out, code) = play(&format!("{cluster}{}", page(&blocks)), &["--repair"]);
        assert_eq!(code, Some(0), "{out}");
        assert!(
            out.contains("dissolves the swarm that swarm-worker1"),
            "{out}"
        );
    }
}

#[test]
fn a_placeholder_inside_a_word_keeps_its_value() {
    for word in ["site-<name>", "<user>_site"] {
        let create = format!("docker service create -d --name {word} nginx");
        let remove = format!("docker service ps {word}\ndocker service rm {word}");
        passed(&[&create, &remove], &["--repair"]);
    }

    let blocks = page(&[
        "docker service create -d --name site-<name> nginx",
        "docker service rm site-<name>",
    ]);
    let (out, _) = play(&format!("<!-- swarmlab '<name>=ana' -->\n{blocks}"), &[]);
    assert!(
        out.contains("$ docker service rm site-ana\nsite-ana\n"),
        "{out}"
    );
}

#[test]
fn only_a_failure_with_later_problems_is_called_their_possible_cause() {
    let note = "note: a.md:4: this block is the first to fail";
    for (last, has_note) in [("false", true), ("true", false)] {
        let (out, _) = play(&page(&["true", "false", last]), &["--quiet"]);
        assert_eq!(out.contains(note), has_note, "{out}");
    }
}

#[test]
fn bash_that_is_not_simulated_is_no_syntax_error() {
    for line in [
        "HOSTS=(oak elm)",
        "HOSTS+=(ash)",
        "declare -a HOSTS=(oak elm)",
        "echo ${HOSTS[@]}",
        "echo ${#HOSTS[@]}",
        "echo ${X/a/b}",
        "echo ${X:0:12}",
        "echo ${X^^}",
        "echo ${!X}",
        "cat <(echo a)",
        "cat < <(echo a)",
        "echo a | tee >(cat)",
        "for ((i = 0; i < 3; i++)); do echo $i; done",
        "time for i in 1 2; do echo $i; done",
        "case a in a) echo a ;& b) echo b ;; esac",
        "case a in a) echo a ;;& b) echo b ;; esac",
        "echo $((2 ** 3))",
    ] {
        let (out, _) = play(&page(&[&format!("$ {line}")]), &[]);
        assert!(
            out.contains("needs something that is not simulated"),
            "{out}"
        );
        assert!(!out.contains("syntax error"), "{out}");
    }

    for line in [
        "echo a=(b)",
        "echo a ;& echo b",
        "echo ${X Y}",
        "echo $((2 +))",
    ] {
        let (out, code) = play(&page(&[&format!("$ {line}")]), &[]);
        assert!(code == Some(1) && !out.contains("not simulated"), "{out}");
    }
}

#[test]
fn a_short_flag_with_an_attached_value_does_not_hide_the_next_flag() {
    let blocks = [
        "docker service create -d --name web nginx",
        "docker service create -d -p80:80 --name web nginx",
    ];
    passed(&blocks, &["--repair"]);
}
