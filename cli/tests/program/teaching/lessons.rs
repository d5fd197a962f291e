//! `swarmlab learn`, `lesson test` and `mark`.

use std::path::Path;

use expect_test::{expect, expect_file};
use swarmlab_core::internal::course::{self, Exercise, LessonVerdict};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

use crate::{check, cluster::plan, program, run};

/// Solved, not solved by the start or the typical mistake, whatever the placement; the right verdict on every answer
/// that is made up; all texts in both languages.
#[test]
fn every_lesson_holds_what_it_promises() {
    let (text, error, code) = run(&["lesson", "test", "--seeds", "5"], "");
    let lessons = text.lines().filter(|line| line.starts_with('✓')).count();
    assert_eq!((lessons, error.as_str(), code), (44, "", Some(0)), "{text}");
    assert!(!text.contains("which is off"), "{text}");
}

#[test]
fn a_lesson_says_what_is_missing() {
    let typed = "\
docker service create --name web nginx
hint
docker service scale web=2
lessons
next
";
    let (text, _, code) = run(&["learn", "first-service", "--language", "en"], typed);
    assert_eq!(code, Some(0));
    let told: Vec<&str> = text
        .lines()
        .filter(|line| line.starts_with(['·', '✓', '1']))
        .collect();
    expect![[r#"
        1/1: running   
        · `web` has 1 running task; the goal is 2.
        1/2  `docker run` starts a container on one machine only. On a swarm, use `docker service`; `docker service --help` lists its commands.
        1/2: running   
        ✓ Solved. You say how many replicas you want; the swarm decides which machines run them.
        1. First services"#]].assert_eq(&told.join("\n"));
}

#[test]
fn a_lost_goal_asks_for_undo() {
    let typed = "docker service update --image shop:2 shop\nundo\n";
    let (text, _, _) = run(&["learn", "23", "--language", "ko"], typed);
    let told: Vec<&str> = text
        .lines()
        .filter(|line| line.starts_with(['·', '✗']) || line.starts_with("  `undo`"))
        .collect();
    expect![[r#"
        ✗ 요청 57개가 실패합니다. `shop`에 헬스 체크가 없어서 새 태스크가 준비되기 5s 전부터 요청을 받습니다.
          `undo`로 마지막 명령을 되돌리거나 `reset`으로 처음부터 다시 할 수 있습니다.
        · `shop`의 이미지는 `shop:1`입니다. 목표는 `shop:2`입니다."#]].assert_eq(&told.join("\n"));
}

#[test]
fn a_class_is_marked_at_once() {
    let directory = plan::directory("marks", &[("torn.yaml", "version: 1\nsteps: [")]);
    let path = |name: &str| directory.join(name).to_string_lossy().into_owned();
    for (name, line) in [
        ("ana", "docker service create --name web --replicas 2 nginx"),
        ("ben", "docker run nginx"),
    ] {
        let typed = format!("{line}\nsave! {}\n", path(&format!("{name}.yaml")));
        run(&["learn", "first-service"], &typed);
    }
    // A file with easier goals is listed as altered.
    let own = std::fs::read_to_string(path("ben.yaml")).expect("a session");
    let own = own.replace("running: 2", "running: 0");
    std::fs::write(path("cem.yaml"), own).expect("a file");
    let files = ["ana", "ben", "cem", "torn"].map(|name| path(&format!("{name}.yaml")));
    let files: Vec<&str> = files.iter().map(String::as_str).collect();
    check(
        &[&["mark"], &files[..]].concat(),
        "",
        1,
        &expect![[r#"
            Marks

              name  lesson              goals  lines  help  goal 1  goal 2  goal 3  goal 4
              ana   The first service  4 of 4      1  none  ✓       ✓       ✓       ✓
              ben   The first service  1 of 4      1  none  ✗       ✗       ✗       ✓
              cem   not marked         0 of 0      0
              torn  not marked         0 of 0      0

            Not reached:
              ✗ ben
                  There is no service `web`.
                  `web` must be a replicated service, which is the default. `docker service ls` shows its mode.
              ✗ cem
                  altered: its goals are not as in the lesson
              ✗ torn
                  not a session: line 2, column 9: this is not YAML: while parsing a node, did not find expected
                    node content

            ! 1 of 4 are solved.
        "#]],
    );
    check(
        &[&["mark", "--format", "csv"], &files[..]].concat(),
        "",
        1,
        &expect![[r#"
            name,lesson,lines,goal,reached,why,revision,differences,hints_used,solution_seen,identical_to,same_lines_as
            ana,The first service,1,1,yes,,3,,0,no,,
            ana,The first service,1,2,yes,,3,,0,no,,
            ana,The first service,1,3,yes,,3,,0,no,,
            ana,The first service,1,4,yes,,3,,0,no,,
            ben,The first service,1,1,no,`docker service ls` should list `web` with 2/2 under REPLICAS.,3,There is no service `web`.,0,no,,
            ben,The first service,1,2,no,`web` must run the image `nginx`. `docker service ls` shows the image of each service.,3,There is no service `web`.,0,no,,
            ben,The first service,1,3,no,"`web` must be a replicated service, which is the default. `docker service ls` shows its mode.",3,,0,no,,
            ben,The first service,1,4,yes,,3,,0,no,,
            cem,,0,,no,altered: its goals are not as in the lesson,,,,,,
            torn,,0,,no,"not a session: line 2, column 9: this is not YAML: while parsing a node, did not find expected node content",,,,,,
        "#]],
    );
    std::fs::remove_dir_all(directory).expect("the directory goes");
}

#[test]
fn a_lesson_that_proves_nothing_fails_its_test() {
    let lesson = "\
title: Too easy
lesson: {begins: 1s, task: Run web., solution: docker service create web, wrong: docker service ls}
cluster: {managers: 1}
steps: [{at: 0s, run: docker service create -d --name web nginx}]
until: 1m
expect: [{at: end, service: web, running: 1}]
";
    let directory = plan::directory("lesson", &[("easy.yaml", lesson)]);
    let path = directory.join("easy.yaml").to_string_lossy().into_owned();
    let (text, _, code) = run(&["lesson", "test", &path], "");
    expect![[r#"
        ✗ easy.yaml
            the goal is reached without any command
            `wrong` reaches the goal
    "#]]
    .assert_eq(&text.replace(&path, "easy.yaml"));
    assert_eq!(code, Some(1));
    std::fs::remove_dir_all(directory).expect("the directory goes");
}

/// Types lines in a lesson, and returns the file that is handed in.
fn hand_in(directory: &Path, lesson: &str, typed: &str) -> String {
    let path = directory.join("work.yaml").to_string_lossy().into_owned();
    run(&["learn", lesson], &format!("{typed}\nsave! {path}\n"));
    path
}

/// The mark of a file in a few words.
fn marked(arguments: &[&str]) -> String {
    let (text, _, _) = run(&[&["mark", "--format", "json"], arguments].concat(), "");
    let marks: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    let mut goals = marks[0]["goals"].as_array().expect("goals").iter();
    let missed = goals.find(|goal| goal["state"] != "reached");
    let said = missed.map_or(&marks[0]["error"], |goal| &goal["why"]);
    let said = said.as_str().unwrap_or("solved");
    format!("revision {}: {said}\n", marks[0]["revision"])
}

#[test]
fn only_the_work_itself_counts() {
    let directory = plan::directory("fair", &[]);
    let mut text = String::new();
    for (lesson, typed) in [
        ("in-for-repair", "crash swarm-worker2"),
        ("in-for-repair", "ssh swarm-worker2 systemctl stop docker"),
        ("no-majority", "goto 10s\ndocker service scale web=6"),
        ("it-comes-back", "kill web.2\ndocker service rm web"),
        (
            "first-service",
            "seed 3\ndocker service create -d --name web --replicas 2 nginx:1.27",
        ),
        ("three-managers", "docker node promote swarm-worker1"),
        (
            "only-one-copy",
            "tick 5m\ndocker service update -d --image blog:2 blog",
        ),
        (
            "a-newer-version",
            "docker service update -d --update-delay 2m --image redis:6.2.5-alpine my-database",
        ),
        (
            "one-of-them-dies",
            "docker service update --constraint-rm node.hostname==swarm-worker1 \
             --constraint-add node.hostname==swarm-worker3 --update-order start-first shop",
        ),
    ] {
        let mark = marked(&[&hand_in(&directory, lesson, typed)]);
        text.extend([lesson, ": ", &typed.replace('\n', "; "), "\n    ", &mark]);
    }
    expect_file!["../expected/fair-marks.txt"].assert_eq(&text);
    std::fs::remove_dir_all(directory).expect("the directory goes");
}

const OWN: &str = "\
title: Two replicas
lesson:
  id: two
  begins: 5s
  task: Run two replicas of nginx as `web`.
  solution: docker service create --name web --replicas 2 nginx
cluster: {managers: 1}
until: 1m
expect: [{at: end, service: web, running: 2}]
";

#[test]
fn work_is_marked_by_its_revision() {
    let second = OWN
        .replace("Two replicas", "Three")
        .replace("id: two", "id: two\n  revision: 2")
        .replace("running: 2", "running: 3");
    let directory = plan::directory("revisions", &[("1.yaml", OWN), ("2.yaml", &second)]);
    let [first, second] = ["1.yaml", "2.yaml"].map(|it| directory.join(it).display().to_string());
    let typed = "docker service create --name web --replicas 2 redis";
    let work = hand_in(&directory, &first, typed);
    let mut text = marked(&["--lesson", &second, "--lesson", &first, &work]);
    text += &marked(&["--lesson", &second, &work]);
    // The built-in lesson did not ask for the image at first.
    let earlier = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../lessons/earlier/first-service.1.yaml"
    );
    text += &marked(&[&hand_in(&directory, earlier, typed)]);
    text += &marked(&[&hand_in(&directory, "first-service", typed)]);
    // Nor was its world closed in the second revision.
    let typed = "docker service create -d --name web --replicas 2 nginx sleep 1d";
    text += &marked(&[&hand_in(
        &directory,
        &earlier.replace(".1.yaml", ".2.yaml"),
        typed,
    )]);
    text += &marked(&[&hand_in(&directory, "first-service", typed)]);
    expect_file!["../expected/revisions.txt"].assert_eq(&text);
    std::fs::remove_dir_all(directory).expect("the directory goes");
}

#[test]
fn a_teacher_is_warned_of_wrong_verdicts() {
    let exempt = |kind: &str| OWN.replace("id: two", &format!("exempt: {{{kind}: Any will do.}}"));
    let files = [OWN, &exempt("other-image"), &exempt("leaving")];
    let directory = plan::directory("warned", &[]);
    let path = directory.join("own.yaml").display().to_string();
    let mut text = String::new();
    for (file, expected) in files.into_iter().zip([1, 0, 1]) {
        std::fs::write(&path, file).expect("a file");
        let (said, _, code) = run(&["lesson", "test", &path], "");
        let (_, _, strict) = run(&["lesson", "test", "--strict", &path], "");
        assert_eq!((code, strict), (Some(0), Some(expected)), "{said}");
        text += &said.replace(&path, "own.yaml");
    }
    expect_file!["../expected/warned.txt"].assert_eq(&text);
    std::fs::remove_dir_all(directory).expect("the directory goes");
}

/// The editor is `sed`.
#[cfg(unix)]
#[test]
fn the_terminal_teaches_asks_and_remembers() {
    let typed = "7\n1\ndocker service rm shop_web\nreset\nvi shop.yml\ndocker stack deploy -c shop.yml shop\n";
    let directory = plan::directory("taught", &[("typed", typed)]);
    let learn = |arguments: &[&str]| {
        let typed = std::fs::File::open(directory.join("typed")).expect("a file");
        let mut program = program(&[&["learn", "--language", "en"], arguments].concat());
        let program = program.env("XDG_STATE_HOME", &directory);
        let done = program
            .env("EDITOR", "sed -i.old s/2/4/")
            .stdin(typed)
            .output();
        String::from_utf8(done.expect("it runs").stdout).expect("text")
    };
    expect_file!["../expected/taught.txt"].assert_eq(&learn(&["the-file-decides"]));
    let list = learn(&[]);
    let solved: Vec<&str> = list.lines().filter(|line| line.ends_with('✓')).collect();
    assert!(
        matches!(solved[..], [line] if line.contains("the-file-decides")),
        "{list}"
    );
    std::fs::remove_dir_all(directory).expect("the directory goes");
}

#[test]
fn only_a_dead_end_is_called_one() {
    for (lesson, typed, count) in [
        (
            "first-service",
            "docker service create -d --name web redis\n",
            0,
        ),
        (
            "lock-the-swarm",
            "docker swarm update --autolock\ntick 40s\n",
            0,
        ),
        ("first-service", "docker swarm leave --force\nundo\n", 1),
    ] {
        let (text, _, _) = run(&["learn", lesson, "--language", "en"], typed);
        assert_eq!(text.matches("no longer works").count(), count, "{text}");
    }
}

/// The verdict on lines that are typed in a built-in lesson.
fn verdict(id: &str, typed: &str) -> LessonVerdict {
    let files =
        std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../lessons")).expect("the lessons");
    let mut paths = files.map(|it| it.expect("a file").path());
    let path = paths
        .find(|it| it.to_string_lossy().ends_with(&format!("-{id}.yaml")))
        .expect(id);
    let (scenario, _) = ParsedScenario::parse(&std::fs::read_to_string(path).expect(id)).expect(id);
    let mut console = Exercise::from(scenario).begin(Budget::RUN).expect(id);
    course::type_lines(&mut console, typed);
    course::verdict(&console, "en")
}

#[test]
fn sly_answers_fail_with_a_reason_and_unusual_ones_count() {
    let mut text = String::new();
    for answer in include_str!("../expected/answers.txt")
        .split("\n\n")
        .skip(1)
    {
        let (head, typed) = answer.split_once('\n').expect("lines");
        let (expected, id) = head.split_once(' ').expect("a lesson");
        let verdict = verdict(id, typed);
        assert_eq!(
            verdict.is_solved(),
            expected == "right",
            "{answer}\n{verdict:?}"
        );
        if let LessonVerdict::Open(goal) | LessonVerdict::Lost(goal) = verdict {
            let said = if goal.differences.is_empty() {
                goal.why
            } else {
                goal.differences.join(" ")
            };
            text.extend([id, ": ", &said, "\n"]);
        }
    }
    expect_file!["../expected/differences.txt"].assert_eq(&text);
}

#[test]
fn early_requests_are_explained_by_the_health_check_of_the_image() {
    let lesson = include_str!("../../../../lessons/23-no-lost-request.yaml")
        .replace("shop:2: {", "shop:2: {health: {passes_after: 2s}, ");
    let directory = plan::directory("image-health", &[("lesson.yaml", &lesson)]);
    let path = directory.join("lesson.yaml").display().to_string();

    let typed = "docker service update --health-interval 2s --image shop:2 shop\n";
    let (text, _, _) = run(&["learn", &path], typed);
    assert!(text.contains("The health check passes after 2s"), "{text}");
}

#[test]
fn marks_show_help_and_copies() {
    let directory = plan::directory("help", &[]);
    let files = [
        ("ana", "hint\nsolution\nreset"),
        ("ben", "hint\nhint\nhint\nundo"),
        ("cem", "tick 3s"),
    ]
    .map(|(name, first)| {
        let path = directory.join(name).display().to_string();
        run(
            &["learn", "it-comes-back"],
            &format!("{first}\ndocker service rm web\nsave {path}\n"),
        );
        path
    });
    check(
        &["mark", &files[0], &files[1], &files[2]],
        "",
        0,
        &expect![[r#"
            Marks

              name  lesson             goals  lines  help              goal 1  goal 2
              ana   Remove a service  2 of 2      1  1 hint, solution  ✓       ✓
              ben   Remove a service  2 of 2      1  2 hints           ✓       ✓
              cem   Remove a service  2 of 2      1  none              ✓       ✓

            Identical work (short solutions can be alike by chance):
              ! ana is identical to ben: the same lines at the same times
              ! ben is identical to ana: the same lines at the same times
              ! cem has the same lines as ana, at other times

            ✓ 3 of 3 are solved.
        "#]],
    );
    std::fs::remove_dir_all(directory).expect("the directory goes");
}

#[test]
fn what_is_free_has_to_make_sense() {
    let text = OWN.replace("id: two", "free: [service web replica, task web, node]");
    let mistakes = ParsedScenario::parse(&text).expect_err("mistakes");
    expect!["line 3, column 3: `free` needs `closed: true`; line 3, column 10: a service has no `replica`; line 3, column 31: `task` cannot be free; line 3, column 41: `node` needs a name"].assert_eq(&mistakes.to_string());
}

#[test]
fn a_lesson_is_tested_with_a_larger_budget() {
    let path = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../lessons/40-three-managers.yaml"
    );
    let (text, error, code) = run(&["lesson", "test", "--budget", "2", path], "");
    assert_eq!(code, Some(0), "{text}{error}");
}

#[test]
fn feedback_marks_the_future_and_says_how_to_remove_a_leftover() {
    let said = |lesson, typed| run(&["learn", lesson, "--language", "en"], typed).0;
    let text = said("roll-back-by-itself", "docker service ls\n");
    assert!(text.contains("will be the result. `shop` has 2"), "{text}");
    let typed = "docker service create -d --name old web\ndocker service create --name web --replicas 2 nginx\n";
    let text = said("first-service", typed);
    assert!(text.contains("`docker service rm old`"), "{text}");
}

#[test]
fn one_more_variable_is_harmless_unless_it_changes_the_program() {
    for (variable, is_solved) in [("TZ=UTC", true), ("PATH=/nowhere", false)] {
        let typed = format!(
            "docker service update --env-add DB_HOST=pg-7c41.internal --env-add {variable} billing"
        );
        assert_eq!(
            verdict("read-inspect", &typed).is_solved(),
            is_solved,
            "{variable}"
        );
    }
}

#[test]
fn a_missed_goal_is_told_once_and_a_later_step_is_not_called_a_mistake() {
    let typed = "docker node update --availability drain swarm-worker2\ndocker node ls\nssh swarm-worker1\nexit\n\
        tick 100s\ndocker node ls\n";
    let (text, _, _) = run(&["learn", "in-for-repair", "--language", "en"], typed);
    let told: Vec<&str> = text
        .lines()
        .filter(|line| line.starts_with(['·', '✗', '✓']))
        .collect();
    expect![[r#"
        · `swarm-worker2` is right for now. Leave it so until 120s; one more step follows after that.
        · The availability of `swarm-worker2` is `drain`; the goal is `active`."#]].assert_eq(&told.join("\n"));
}

#[test]
fn a_teacher_learns_of_steps_in_another_order_and_of_a_start_on_a_machine_that_is_off() {
    for (name, expected) in [
        ("in-for-repair.3", "a wrong answer solves it (other-order)"),
        (
            "no-majority.3",
            "the learner begins on manager1, which is off",
        ),
    ] {
        let path = format!(
            "{}/../lessons/earlier/{name}.yaml",
            env!("CARGO_MANIFEST_DIR")
        );
        let (text, _, _) = run(&["lesson", "test", "--seeds", "1", &path], "");
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn a_missed_goal_is_told_again_after_each_change_of_its_subject() {
    for (line, count) in [
        ("docker service update -d --label-add replicas=2 web", 2),
        ("docker service update -d --env-add REPLICAS=2 web", 2),
        ("docker service update -d --force web", 2),
        ("docker network create -d overlay other", 1),
        ("docker service ps web", 1),
    ] {
        // While the swarm is busy, the goal has other words, and would be told for that reason.
        let typed = format!("docker service create --name web nginx\n{line}; tick 30s\n");
        let (text, _, _) = run(&["learn", "first-service", "--language", "en"], &typed);
        assert_eq!(text.matches("the goal is 2.").count(), count, "{text}");
    }
}
