//! A page fails whenever its commands would fail a scenario, and has the budget of one. Its marked copy runs as it does.

use std::fmt::Write as _;

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::json;
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::pages::{BlockRun, MarkdownPage, ShownReason};
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

const CLUSTER: &str = "cluster: {managers: 1, workers: 1}\n";
const VALID: &[&str] = &[
    "docker node ls",
    "docker service create -d nginx",
    "echo a > f",
];
const DOUBTFUL: &[&str] = &[
    "docker servcie ls",
    "dokcer service ls",
    "docker service ls --all",
    "docker service rm none",
    "docker service create -d --replicas 100001 nginx",
    "docker service create -d alpine sh -c 'sleep 90; seq 999999999'",
    "docker stack deploy -c none.yml a",
    "docker plugin ls",
    "apt-get update",
    "systemctl restart nginx",
    "vagrant up",
    "sort --zero-terminated /etc/hosts",
    "cat none",
];
const FORMS: &[&str] = &[
    "{}",
    "{} | head -1",
    "{} || true",
    "{}; true",
    "true && {}",
    "echo $({})",
    "if {}; then true; fi",
    "for i in 1 2; do {}; done",
    "sh -c \"{}\"",
];

/// Whether the commands, each with its mark `fails`, pass as a page and as a scenario.
fn verdicts(commands: &[(String, bool)], budget: Budget) -> (bool, bool) {
    let mut markdown = format!("<!-- swarmlab cluster\n{CLUSTER}-->\n");
    let mut yaml = format!("{CLUSTER}steps:\n");
    for (index, (line, fails)) in commands.iter().enumerate() {
        let mark = if *fails {
            "<!-- swarmlab fails -->"
        } else {
            ""
        };
        let _ = writeln!(markdown, "{mark}\n```sh\n{line}\n```");
        let step = json!({"at": format!("{}s", index * 5), "run": line, "fails": fails});
        let _ = writeln!(yaml, "- {step}");
    }
    let page = MarkdownPage::parse(&markdown).expect("the marks are valid");
    let (cluster, _) = ParsedScenario::parse(&page.scenario).expect("the cluster is valid");
    let mut console = Console::start(cluster, budget).expect("the cluster starts");
    let runs = page.play(&mut console, &mut |_, _| Ok(()));
    let outcome = ParsedScenario::parse(&yaml)
        .and_then(|(scenario, _)| Outcome::of_run(&scenario, &budget.into()));
    (
        runs.iter().all(|it| it.failure.is_none()),
        outcome.is_ok_and(|it| it.succeeds(false)),
    )
}

fn line(commands: &'static [&'static str]) -> impl Strategy<Value = String> {
    (select(FORMS), select(commands)).prop_map(|(form, command)| form.replace("{}", command))
}

proptest! {
    #![proptest_config(crate::cases(400))]

    #[test]
    fn a_page_fails_whenever_its_scenario_does(
        valid in prop::collection::vec((line(VALID), Just(false)), 1..3),
        doubtful in (line(DOUBTFUL), any::<bool>()),
        place in any::<prop::sample::Index>(),
    ) {
        prop_assert_eq!(verdicts(&valid, Budget::RUN), (true, true));
        let mut commands = valid;
        commands.insert(place.index(commands.len() + 1), doubtful);
        let (page, scenario) = verdicts(&commands, Budget::RUN);
        prop_assert!(scenario || !page);
    }
}

/// Pieces of course pages, which make all kinds of broken commands when they are shuffled.
const FRAGMENTS: &str = "\ndocker swarm init ¦\ndocker swarm join ¦\ndocker node rm ¦\ndocker exec -it a ¦docker service create ¦\
    \n```\n워커 1\n```sh\n¦\n/ # ¦\n가@null:~$ ¦\n# ¦\n➜  ~ ¦ssh b ¦--token ¦--advertise-addr=¦SWMTKN-1-a¦10.1.0.254¦<노드 ID>¦[가]¦\
    A=$(¦)¦$A¦'¦\"¦ ¦:¦|¦\\\n¦<<E¦\nvi a.yml\n¦\nID NAME REPLICAS\n¦\n0123456789ab * c Ready Active\n¦0123456789ab¦\u{3000}";

proptest! {
    #![proptest_config(crate::cases(600))]

    #[test]
    fn any_page_without_marks_has_a_cluster_and_a_result(
        fragments in prop::collection::vec(select(FRAGMENTS.split('¦').collect::<Vec<_>>()), 1..30),
    ) {
        let markdown = format!("```sh\n{}\n```", fragments.concat());
        let page = MarkdownPage::parse(&markdown).expect("only marks can be wrong");
        prop_assert_eq!(&MarkdownPage::parse_stored(&markdown, Some(&page.scenario)), &Ok(page.clone()));
        prop_assert!(MarkdownPage::parse_stored(&markdown, None).is_ok_and(|it| !it.is_cluster_inferred));
        let (cluster, _) = ParsedScenario::parse(&page.scenario).expect("the cluster is valid");
        let mut console = Console::start(cluster, Budget::LESSON).expect("the cluster starts");
        prop_assert_eq!(page.play_with_repairs(&mut console, &mut |_, _| Ok(())).len(), page.blocks.len());
    }
}

proptest! {
    #![proptest_config(crate::cases(48))]

    #[test]
    fn a_page_has_no_more_budget_than_its_scenario(
        commands in prop::collection::vec((line(&[
            "seq 3000 | wc -l",
            "docker service create -d --replicas 9 nginx",
            "docker service create -d --restart-delay 5m alpine false",
        ]), Just(false)), 1..12),
        steps in 500..8_000_u64,
    ) {
        let (page, scenario) = verdicts(&commands, Budget::new(steps, 1 << 30));
        prop_assert!(scenario || !page);
    }
}

/// Paragraphs from which something is inferred, and one from which nothing is.
const PROSE: &[&str] = &[
    "Go on.",
    "On both workers:",
    "On worker1, run:",
    "On cedar, run:",
    "Wait about 40 seconds.",
    "Save this as shop.yml:",
    "Add this to shop.yml:",
    "The syntax is:",
];
/// The contents of blocks, as authors write them.
const BLOCKS: &[&str] = &[
    "me@oak:~$ docker swarm init --advertise-addr 10.4.0.7",
    "docker swarm init",
    "docker swarm join --token SWMTKN-1-a --advertise-addr <IP> <IP>:2377",
    "me@elm:~$ docker swarm join \\\n> --token <token> 10.4.0.7:2377\nThis node joined a swarm as a manager.",
    "docker exec one docker swarm init\ndocker exec two \\\n  docker swarm join --token $T 10.4.0.7",
    "$ docker node ls\nID  HOSTNAME  STATUS  AVAILABILITY  MANAGER STATUS\nq1w2 *  oak  Ready  Active  Leader\ne3r4  elm  Ready  Active\n$ docker node inspect -f '{{.ID}}' e3r",
    "me@elm:~$ docker service ls\nError response from daemon: This node is not a swarm manager.\nme@elm:~$ false",
    "# docker node promote <node>\n# docker node demote <node>",
    "docker swarm leave",
    "docker node rm <worker>",
    "docker node rm [OPTIONS] NODE\ndocker node ls",
    "docker service create -d --name web -p <port>:<target> nginx\n# Wait 10 seconds.\ncurl -s localhost | grep -c '<h1>' # <!-- -->",
    "$ docker service create -d --name web --replicas 2 nginx\n$ docker service ls\nID NAME MODE REPLICAS IMAGE\nz9x8c7v6b5n4 web replicated 2/2 nginx",
    "docker service scale <service>=<N>\ndocker service ps <service>",
    "docker service create -d --name <service name> alpine sleep 1d\ndocker exec yourcontainerid hostname",
    "docker run -it --name box alpine",
    "/ # hostname",
    "docker ps\n# on worker2\nhostname",
    "ssh me@<worker1 IP>\nhostname",
    "vagrant ssh worker2\nifconfig\ndocker-machine ls",
    "exit",
    "# shop.yml\nservices:\n  web: {image: nginx}",
    "  db: {image: redis}",
    "$ cat shop.yml\nservices:\n  till: {image: httpd}",
    "vi shop.yml",
    "$ vi other.yml\nservices: {a: {image: nginx}}",
    "me@elm:~$ docker stack deploy -d -c shop.yml shop",
    "docker stack deploy -d -c other.yml -c shop.yml <stack>\ndocker secret create key key.txt",
    "sudo apt update\ndocker ps",
    "docker run and docker service:\n┌────────────┐\n│ $ docker ps │",
    "ID  NAME  MODE  REPLICAS  IMAGE",
];
const MARKS: &[&str] = &[
    "",
    "",
    "",
    "",
    "",
    "",
    "fails",
    "skip",
    "pause=0s",
    "'<node>=elm' '<web>=site'",
];
/// What stands before the first line of a block, and before its other lines.
const MARGINS: &[(&str, &str)] = &[
    ("", ""),
    ("", ""),
    ("- ", "  "),
    ("> ", "> "),
    ("1. > ", "   > "),
];

fn course_page() -> impl Strategy<Value = String> {
    let language = select(&["sh", "sh", "", "console", "yaml", "ruby", "indented"][..]);
    let block = (
        select(PROSE),
        select(MARKS),
        language,
        select(BLOCKS),
        select(MARGINS),
    );
    let block = block.prop_map(|(prose, mark, language, text, (first, other))| {
        let mut lines =
            Vec::from_iter((!mark.is_empty()).then(|| format!("<!-- swarmlab {mark} -->")));
        if language == "indented" {
            lines.extend(text.lines().map(|it| format!("    {it}")));
        } else {
            lines.extend(
                format!("```{language}\n{text}\n```")
                    .lines()
                    .map(str::to_owned),
            );
        }
        format!(
            "{prose}\n\n{first}{}\n\n",
            lines.join(&format!("\n{other}"))
        )
    });
    let newline = select(&["\n", "\n", "\r\n"][..]);
    (prop::collection::vec(block, 1..7), newline)
        .prop_map(|(blocks, newline)| blocks.concat().replace('\n', newline))
}

fn played(markdown: &str, takes_repairs: bool) -> (MarkdownPage, Vec<BlockRun>) {
    let page = MarkdownPage::parse(markdown).expect("the marks are valid");
    let (cluster, _) = ParsedScenario::parse(&page.scenario).expect("the cluster is valid");
    let mut console = Console::start(cluster, Budget::RUN).expect("the cluster starts");
    let runs = if takes_repairs {
        page.play_with_repairs(&mut console, &mut |_, _| Ok(()))
    } else {
        page.play(&mut console, &mut |_, _| Ok(()))
    };
    (page, runs)
}

/// Returns the letters and digits that a renderer shows of a page without other comments than marks.
fn shown_text(markdown: &str) -> String {
    let mut parts = markdown.split("<!-- swarmlab");
    let first = parts.next().into_iter();
    let shown = first.chain(parts.filter_map(|it| Some(it.split_once("-->")?.1)));
    shown
        .flat_map(str::chars)
        .filter(|it| it.is_alphanumeric())
        .collect()
}

fn check_marked_copy(markdown: &str, takes_repairs: bool) -> Result<(), TestCaseError> {
    let (page, runs) = played(markdown, takes_repairs);
    let copy = page.marked_copy(markdown, &runs).expect("it has a copy");
    prop_assert_eq!(shown_text(&copy), shown_text(markdown));
    // A copy that still infers something from its prose would run differently without it.
    let silent = PROSE
        .iter()
        .fold(copy.clone(), |text, prose| text.replace(prose, "Go on."));
    for text in [&copy, &silent] {
        let (marked, again) = played(text, false);
        // A list that no command prints is a flaw of the page, which its copy has too.
        let skips_lines = marked
            .shown
            .iter()
            .any(|it| it.reason != ShownReason::StrayList);
        prop_assert!(!marked.is_cluster_inferred && !skips_lines, "{}", text);
        prop_assert_eq!(again.len(), runs.len(), "{}", text);
        for (block, (first, second)) in marked.blocks.iter().zip(runs.iter().zip(&again)) {
            prop_assert_eq!(&first.commands, &second.commands, "{}", text);
            prop_assert_eq!(&first.failure, &second.failure, "{}", text);
            let is_guessed = !second.inferred_marks(block).is_empty() || second.waited_seconds > 0;
            prop_assert!(
                !is_guessed && second.shown_files.is_empty() && second.repairs.is_empty(),
                "{}",
                text
            );
        }
    }
    Ok(())
}

proptest! {
    #![proptest_config(crate::cases(128))]

    #[test]
    fn a_marked_copy_gives_the_same_transcript_without_inference(markdown in course_page(), takes_repairs: bool) {
        // A mark can name a placeholder that its block lacks.
        prop_assume!(MarkdownPage::parse(&markdown).is_ok());
        check_marked_copy(&markdown, takes_repairs)?;
    }
}

#[test]
fn a_marked_copy_keeps_the_note_on_a_list_that_no_command_prints() {
    let markdown = "```console\n$ docker service create -d --name web nginx\n\
                    ID   NAME   MODE   REPLICAS   IMAGE\n```\n";
    check_marked_copy(markdown, false).expect("the law holds");

    let (page, runs) = played(markdown, false);
    let copy = page.marked_copy(markdown, &runs).expect("it has a copy");
    let (marked, _) = played(&copy, false);
    let reasons: Vec<_> = marked.shown.iter().map(|it| it.reason).collect();
    assert_eq!(reasons, [ShownReason::StrayList]);
}
