//! Predicates and times of expectations, and how the shell and the lesson author use them.

use std::fmt::Write as _;

use expect_test::expect;
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::course::{self, author};
use swarmlab_core::internal::simulation::{Budget, RunOptions};
use swarmlab_core::scenario::ParsedScenario;

use crate::simulation;

const START: &str = "\
lesson: {begins: 20s}
cluster: {managers: 1, workers: 2}
until: begins+1m
steps:
- at: begins-19s
  run: docker service create -d --name web --replicas 2 -p 8080:80 --reserve-memory 1g --mount src=data,dst=/data nginx
- {at: begins, run: docker service update -d --update-delay 10s --image nginx:2 web}
- {at: begins + 30s, run: docker node rm --force worker2}
- {at: begins+50s, run: docker service rm web}
expect:
";

/// A line for each expectation. The saved form of the scenario has to give the same.
fn judge(expectations: &str) -> String {
    let play = |text: &str| {
        let (scenario, mut run) = simulation(text, &RunOptions::default());
        run.run_to_end();
        let mut told = String::new();
        for (one, judged) in scenario.expectations.iter().zip(run.judgements()) {
            let at = judged.at.expect("a decision").as_nanos() / 1_000_000_000;
            let seen = judged.seen.lines().next().unwrap_or_default();
            let _ = writeln!(told, "{at}s {:?} {} | {seen}", judged.outcome, one.claim);
        }
        (told, scenario.to_yaml())
    };
    let (told, saved) = play(&format!("{START}{expectations}"));
    assert_eq!(told, play(&saved).0);
    told
}

fn console(text: &str) -> Console {
    Console::start(simulation(text, &RunOptions::default()).0, Budget::RUN).expect("a console")
}

#[test]
fn each_predicate_holds_and_fails() {
    let told = judge(
        "\
- {at: 10s, service: web, exists: true, image: docker.io/library/nginx}
- {at: 10s, service: web, exists: false}
- {at: end, service: web, exists: false}
- {at: end, service: web, exists: true}
- {at: 1s, service: web, image: nginx}
- {at: 28s, service: web, image: 'nginx:2'}
- {at: 10s, service: web, update: completed}
- {eventually: 1m, service: web, update: completed, image: 'nginx:2'}
- {at: 10s, service: web, mounts: [/data, 'data:/data'], reserves: {memory: 1GiB, cpus: 0}}
- {at: 10s, service: web, mounts: ['logs:/data']}
- {at: 10s, service: web, reserves: {memory: 2GiB}}
- {at: 10s, node: manager1, role: [worker, none]}
- {always: {}, node: worker2, role: [worker, none]}
- {always: {}, node: worker2, role: worker}
- {at: end, node: worker2, role: none, state: down}
- {at: 10s, page: 8080, on: worker2, contains: Welcome}
- {at: 10s, page: 8080, lacks: Welcome}
- {at: 10s, page: 8080/missing.html}
- {at: 10s, page: 9090, lacks: Welcome}
",
    );
    expect![[r#"
        10s Holds web: exists, image docker.io/library/nginx | exists, image nginx:latest
        10s Fails web: does not exist | exists
        80s Holds web: does not exist | there is no service web
        80s Fails web: exists | there is no service web
        1s Fails web: image nginx | image (nothing)
        28s Fails web: image nginx:2 | image nginx:2 nginx:latest
        10s Fails web: update completed | update (nothing)
        59s Holds web: image nginx:2, update completed | image nginx:2, update completed
        10s Holds web: reserved CPUs 0, reserved memory 1GiB, mounts /data, mounts data:/data | reserved CPUs 0, reserved memory 1GiB, mounts data:/data
        10s Fails web: mounts logs:/data | mounts data:/data
        10s Fails web: reserved memory 2GiB | reserved memory 1GiB
        10s Fails manager1: role worker or none | role manager
        80s Holds worker2: role worker or none | role none
        50s Fails worker2: role worker | role none
        80s Fails worker2: state down, role none | role none, there is no node worker2
        10s Holds page 8080: answers, contains "Welcome" | answers, output <!DOCTYPE html>
        10s Fails page 8080: answers, lacks "Welcome" | answers, output <!DOCTYPE html>
        10s Fails page 8080/missing.html: answers | error curl: (22) The requested URL returned error: 404
        10s Fails page 9090: answers, lacks "Welcome" | error curl: (7) Failed to connect to 127.0.0.1 port 9090 after 0 ms: Couldn't connect to server
    "#]].assert_eq(&told);
}

#[test]
fn eventually_ignores_what_held_before_its_period() {
    let told = judge(
        "\
- {eventually: {from: begins}, service: web, exists: false}
- {eventually: {from: 10s, to: 15s}, service: web, image: nginx}
- {eventually: {from: 45s, to: 1m}, service: web, image: nginx}
- {eventually: {from: 75s}, service: web, running: 2}
- {eventually: {from: 10s}, service: web, running: 1}
",
    );
    expect![[r#"
        70s Holds web: does not exist | there is no service web
        10s Holds web: image nginx | image nginx:latest
        60s Fails web: image nginx | image nginx:2
        80s Fails web: running 2 | there is no service web
        23s Holds web: running 1 | running 1
    "#]]
    .assert_eq(&told);
}

#[test]
fn claims_and_times_without_a_meaning_are_refused() {
    let mut told = String::new();
    for text in [
        "until: begins+1m",
        "lesson: {begins: 5s}\nuntil: begins-1m",
        "lesson: {begins: 5s}\nuntil: begins*2",
        "lesson: {begins: 5s, countdown: {to: 3s, text: Late}}",
        "expect: [{eventually: {from: 9s, to: 1s}, page: 80}]",
        "expect: [{eventually: 10, page: 80}]",
        "expect: [{at: end, service: web, exists: false, running: 0}]",
        "expect: [{at: end, service: web, reserves: {}}]",
        "expect: [{at: end, service: web, update: complete}]",
        "expect: [{at: end, node: manager1, role: leader}]",
        "expect: [{at: end, node: manager1, page: 80}]",
    ] {
        let text = format!("cluster: {{managers: 1}}\n{text}");
        let _ = writeln!(told, "{}", ParsedScenario::parse(&text).expect_err(&text));
    }
    expect![[r#"
        line 2, column 8: `begins` is a time of a lesson, but this scenario has no `lesson`
        line 3, column 8: this time is before the start of the run
        line 3, column 8: `until`: `begins*2` is not a time
        line 2, column 38: the countdown is over when the lesson begins
        line 2, column 23: this period ends before it starts
        line 2, column 23: `expect[0].eventually`: `10` is not a duration: the unit is missing
        line 2, column 49: `running` cannot be used with `exists: false`
        line 2, column 44: `reserves` is empty
        line 2, column 42: `expect[0].update`: unknown value `complete`
        line 2, column 42: `expect[0].role`: unknown value `leader`
        line 2, column 20: this expectation checks both `page` and `node`
    "#]]
    .assert_eq(&told);
}

#[test]
fn a_service_that_crashes_costs_the_shell_seconds() {
    let mut console = console("cluster: {managers: 1}");
    let answer = console.type_line("docker service create -q --name job alpine false");
    expect![[r#"
        bwjt7vhofk0d5qkaswvjgipwz
        (Ctrl-C: the command would keep waiting)
        job: job.1 fails every 5.7s, indefinitely: task: non-zero exit (1)
        [15.001s] manager1$ "#]]
    .assert_eq(&(answer.text + &console.prompt()));
    let (_, mut saved) = simulation(&console.saved().to_yaml(), &RunOptions::default());
    saved.run_to_end();
    assert_eq!(saved.fingerprint(), console.fingerprint());
}

#[test]
fn the_shell_judges_the_end() {
    let mut console =
        console("cluster: {managers: 1}\nuntil: 1m\nexpect: [{at: end, service: web, running: 1}]");
    expect![[r#"
        60.000s  ✗ web: running 1: seen there is no service web
    "#]]
    .assert_eq(console.type_line("run until quiet").text.trim_start());
    console.type_line("docker service create --name web nginx; events");
    expect![[r#"
        60.000s  ✓ web: running 1
    "#]]
    .assert_eq(console.type_line("tick 2m").text.trim_start());
}

#[test]
fn a_made_lesson_has_only_goals_that_its_solution_reaches() {
    let mut console = console("cluster: {managers: 1, workers: 1}");
    console.type_line("docker service create --name old nginx");
    // It starts without the learner, so its replicas are no goal.
    console.type_line("docker service create -d --name web --replicas 2 nginx");
    let begins = console.type_line("tick 10ms").to;
    let solution = "docker service rm old
docker service update -d --image nginx:2 --publish-add 8080:80 web
docker node update --availability drain worker1";
    course::type_lines(&mut console, solution);
    let goals = author::differences(&console, begins);
    let texts: Vec<&str> = goals.iter().map(|goal| goal.text.as_str()).collect();
    expect![[r#"
        web: image nginx:2
        web: update completed
        page 8080: answers
        old: does not exist
        worker1: availability drain
        web on worker1: running 0"#]]
    .assert_eq(&texts.join("\n"));
    let draft = author::Draft {
        begins_ns: begins.as_nanos(),
        goals: (0..goals.len())
            .map(|index| (index, String::new()))
            .collect(),
        ..author::Draft::default()
    };
    let lesson = author::lesson(&console, &draft, &author::DraftTexts::default());
    let mut learner = course::Exercise::from(lesson)
        .begin(Budget::RUN)
        .expect("a lesson");
    course::type_lines(&mut learner, solution);
    assert_eq!(
        course::verdict(&learner, "en"),
        course::LessonVerdict::Solved
    );
}
