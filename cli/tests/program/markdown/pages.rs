//! `swarmlab run PAGE.md`

use std::path::Path;

use expect_test::expect;
use swarmlab_core::internal::pages::MarkdownPage;

use crate::run_in;

/// Both outputs for a page, and the exit code.
pub(crate) fn play(page: &str, options: &[&str]) -> (String, Option<i32>) {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, text) in [("a.md", page), ("beside.txt", "from the disk\n")] {
        std::fs::write(folder.path().join(name), text).expect("written");
    }
    let (out, err, code) = run_in(folder.path(), &[&["run", "a.md"], options].concat(), &[]);
    (out + &err, code)
}

#[test]
fn the_bundled_pages_run_alike_in_both_languages() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../pages");
    for name in ["first-minute", "course-day"] {
        let [en, ko] = ["md", "ko.md"].map(|ending| {
            let file = format!("{name}.{ending}");
            let (out, err, code) = run_in(&folder, &["run", &file], &[]);
            assert_eq!(code, Some(0), "{out}{err}");
            let lines = out.lines().filter(|it| !it.contains(&file));
            lines.collect::<Vec<_>>().join("\n")
        });
        assert_eq!(en, ko);
    }
}

#[test]
fn a_mark_names_its_machine_as_an_event_does() {
    let setup = "```sh\ndocker node update --label-add zone=a swarm-worker2\n\
        docker service create --name web --constraint node.labels.zone==a nginx\n```\n\n";
    let page = |mark: &str, host: &str| {
        format!("{setup}<!-- swarmlab {mark} -->\n```sh\ntest $(hostname) = {host}\n```\n")
    };

    for (word, host) in [
        ("leader", "swarm-manager"),
        ("node.role==manager", "swarm-manager"),
        ("node-of:web.1", "swarm-worker2"),
        ("zone=a", "swarm-worker2"),
    ] {
        for mark in [format!("on={word}"), format!("line=1 on={word}")] {
            let (out, code) = play(&page(&mark, host), &[]);
            assert_eq!(code, Some(0), "{mark}: {out}");

            let (out, code) = play(&page(&mark, "swarm-worker1"), &[]);
            assert_eq!(code, Some(1), "{mark}: {out}");
        }
    }

    let (out, _) = play(&page("on=node.role==worker", "swarm-worker1"), &[]);
    assert!(out.contains("names 2 nodes; choose one"), "{out}");
}

#[test]
fn a_page_without_marks_says_what_was_guessed_and_left_out() {
    let page = "---\ntitle: Day 1\n---\n```console\n$ hostname -i\n10.0.0.1\n$ cat beside.txt\n```\n\n\
        - On **Worker1**:\n\n  ```\n  # where am I?\n  echo \"<b>$HOSTNAME</b>\"\n  ```\n\n\
        Drain worker2:\n\n    docker node update --availability drain swarm-worker2\n\n\
        ```\nID  NAME\n```\n\n```yaml\nservices: {web: {image: nginx}}\n```\n\n\
        ```sh\ndocker stack deploy -d -c shop.yml shop\n```\n";
    let (out, code) = play(page, &[]);
    expect![[r#"
        Inferred from the page; a mark in the page wins:
        a.md:12: <!-- swarmlab on=swarm-worker1 -->
        a.md:19: the list `ID NAME ...` is not compared with the run, because no command of the block prints it
        a.md:25: <!-- swarmlab file=shop.yml -->

        [0s] swarm-manager$ hostname -i
        192.168.56.10
        [2s] swarm-manager$ cat beside.txt
        from the disk

        [7.001s] swarm-worker1$ echo "<b>$HOSTNAME</b>"
        <b>swarm-worker1</b>

        [12.001s] swarm-manager$ docker node update --availability drain swarm-worker2
        swarm-worker2

        a.md:25: saved as shop.yml

        [22.001s] swarm-manager$ docker stack deploy -d -c shop.yml shop
        Creating network shop_default
        Creating service shop_web

        not run: 1 block with output, other code or the mark `skip`
        ✓ a.md: 5 blocks as expected
    "#]]
    .assert_eq(&out);
    assert_eq!(code, Some(0));
}

#[test]
fn a_block_that_is_not_as_marked_fails_the_page() {
    let page = "```sh\ndocker service rm web\necho on\n```\n\
        <!-- swarmlab on=swarm-worker1 fails -->\n```sh\ndocker node ls\n```\n\
        <!-- swarmlab fails -->\n```sh\ntrue\n```\n\
        ```sh\ndocker node inspect \\\n  <the node>\n```\n\
        <!-- swarmlab '<the node>=self' -->\n```sh\ndocker node inspect <the node>\n```\n\
        <!-- swarmlab skip -->\n```sh\nfalse\n```\n\
        ```sh\ndocker node promote node2\n```\n\
        ```sh\nsave out.yaml\n```\n\
        ```sh\ndocker service create -q --name db --constraint node.labels.a==b -e PASSWORD=hunter2hunter2 redis\n```\n";
    let (out, code) = play(page, &["--quiet"]);
    expect![[r#"
        [0s] swarm-manager$ docker service rm web
        Error response from daemon: service web not found
        [2s] swarm-manager$ echo on
        on
        ✗ a.md:1: `docker service rm web` fails; if it should, put <!-- swarmlab fails --> before the block

        [12s] swarm-manager$ true
        ✗ a.md:10: the block is marked with `fails`, but succeeds; remove the mark

        ✗ a.md:13: <the node> is not filled in; put <!-- swarmlab '<the node>=VALUE' --> before the block
          → --repair chooses swarm-worker2 for <the node>

        [27s] swarm-manager$ docker node promote node2
        Error response from daemon: node node2 not found
        ✗ a.md:25: `docker node promote node2` fails; if it should, put <!-- swarmlab fails --> before the block

        ✗ a.md:28: a page cannot `save` or `load`; mark the block with `skip`

        [37s] swarm-manager$ docker service create -q --name db --constraint node.labels.a==b -e PASSWORD=*** redis
        bwjt7vhofk0d5qkaswvjgipwz
        (Ctrl-C: the command would never return)
        ! db: db.1 waits for a node: no suitable node (scheduling constraints not satisfied on 3 nodes)
          → label swarm-manager a=b, or label swarm-worker1 a=b
        ✗ a.md:31: `docker service create -q --name db --constraint node.labels.a==b -e PASSWORD=*** redis` fails; if it should, put <!-- swarmlab fails --> before the block

        ! a.md:31: at the end of the page, db has 0 of 1 tasks running. db.1: no suitable node (scheduling constraints not satisfied on 3 nodes)
        note: a.md:1: this block is the first to fail, and later results may only follow from that
        not run: 1 block with output, other code or the mark `skip`
        ✗ a.md: 6 of 8 blocks not as expected (1 with warnings)
    "#]].assert_eq(&out);
    assert_eq!(code, Some(1));
}

#[test]
fn mistakes_have_a_line_and_a_remedy() {
    let marked = |mark: &str| format!("# A\n\n<!-- swarmlab {mark} -->\n```sh\ntrue\n```\n");
    let pages = [
        marked("on=worker1"),
        marked("pause=soon"),
        marked("fail"),
        marked("skip").replace("swarmlab", "swarmlab:"),
        marked("on=a").replace("swarmlab", "Swarmlap"),
        marked("'<NDOE>=a'").replace("true", "docker node ps <NODE>"),
        format!("```sh\necho {}\n```", "<a> ".repeat(101)),
        marked("example=none"),
        marked("cluster\nclutser: {}\n"),
        "<!-- swarmlab fails -->".to_owned(),
        "Only words.".to_owned(),
        ">".repeat(10_000),
        "[".repeat(40_000),
        "a".repeat(300_000),
        format!("```sh\n{}```", "ls\n".repeat(80_000)),
    ];
    let results = pages.iter().map(|it| play(it, &[]));
    let (outs, codes): (String, Vec<_>) =
        results.chain([play(&marked(""), &["--what-if"])]).unzip();
    expect![[r#"
        swarmlab: a.md: line 4: the cluster has no machine "worker1"; write one such as on=swarm-worker1
        swarmlab: a.md: line 3: "soon" is not a duration of up to 1h; write 5s or 1m30s
        swarmlab: a.md: line 3: "fail" is no mark in this form; there are on=NODE, fails, skip, pause=5s, highlight=NAME, file=NAME, add-to=NAME, commands=1,3-4, output, ignore-output, label=TEXT, show=PANE, '<PLACEHOLDER>=VALUE', line=N, exact, example=NAME, begins=5s, and cluster with a scenario in the lines below it
        swarmlab: a.md: line 3: this comment looks like a mistyped mark; begin it with `<!-- swarmlab` and a space
        swarmlab: a.md: line 3: this comment looks like a mistyped mark; begin it with `<!-- swarmlab` and a space
        swarmlab: a.md: line 4: the block has no placeholder <NDOE>; did you mean <NODE>?
        swarmlab: a.md: line 1: a command is over the limit of 100 placeholders; split it
        swarmlab: a.md: there is no example none; `swarmlab example` lists them all
        swarmlab: a.md: line 3: the cluster has mistakes
        cluster:1:1: error[E0003]: unknown key `clutser`
          |
        1 | clutser: {}
          | ^^^^^^^
          = help: did you mean `cluster`?

        cluster:1:1: error[E0014]: the cluster has no nodes
          |
        1 | clutser: {}
          | ^^^^^^^
          = help: the smallest cluster is `cluster: {managers: 1}`
        swarmlab: a.md: line 1: no block of code follows this mark; put it before one
        swarmlab: a.md: there is nothing to run; put commands into a block that begins with ```sh
        swarmlab: a.md: line 1: lists and quotes are nested too deeply; the limit is 40 levels
        swarmlab: a.md: line 1: the page is over the limit of 30000 elements; split it
        swarmlab: a.md: line 1: the page is over the limit of 256 KiB; split it
        swarmlab: a.md: line 1: the page is over the limit of 1000 commands; split it
        swarmlab: a.md: --what-if is for scenarios; a page takes --quiet, --repair, --strict, --write-marked, --engine, --seed, --set and --budget
    "#]].assert_eq(&outs);
    assert!(codes.iter().all(|it| *it == Some(2)), "{codes:?}");
}

#[test]
fn no_beginning_or_end_of_a_page_makes_the_parser_panic() {
    let page = "---\ntitle: 가\n---\n<!-- swarmlab example=a '<나>=x' -->\n> 1. ![a](b) | c\n```sh\r\n\
        $ docker cp <나 ID>:/ \"<\u{e000}>\" <<E # <a>\n<b>\nE\nssh node1 SWMTKN-1\n```\n";
    for (at, _) in page.char_indices() {
        for part in [&page[..at], &page[at..]] {
            if let Err(why) = MarkdownPage::parse(part) {
                assert!(why.line >= 1, "{part}");
            }
        }
    }
}
