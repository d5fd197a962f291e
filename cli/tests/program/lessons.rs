//! `swarmlab learn`, `lesson test` and `mark`.

use expect_test::expect;

use crate::{check, plan, run};

/// Solved, not solved by the start or the typical mistake, whatever the placement; all texts in both
/// languages.
#[test]
fn every_lesson_holds_what_it_promises() {
    let (text, error, code) = run(&["lesson", "test", "--seeds", "5"], "");
    let lessons = text.lines().filter(|line| line.starts_with('✓')).count();
    assert_eq!((lessons, error.as_str(), code), (30, "", Some(0)), "{text}");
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
        · `web` does not have two running replicas. `docker service ls` lists the services of the swarm; for `web`, the column REPLICAS should read 2/2. A container from `docker run` does not count.
        1/2  `docker run` starts a container on one machine only. For the whole swarm there is `docker service`; `docker service --help` lists its commands.
        1/2: running   
        ✓ Solved. You say how many replicas you want; the swarm decides which machines run them."#]].assert_eq(&told.join("\n"));
}

#[test]
fn a_lost_goal_asks_for_undo() {
    let typed = "docker service update --image shop:2 shop\nundo\n";
    let (text, _, _) = run(&["learn", "13", "--language", "ko"], typed);
    let told: Vec<&str> = text
        .lines()
        .filter(|line| line.starts_with(['·', '✗']))
        .collect();
    expect![[r#"
        ✗ 실패한 요청이 있습니다. `shop`의 새 태스크는 처음 5초 동안 응답할 수 없는데, 헬스 체크가 없으면 스웜은 그동안에도 요청을 보냅니다. `undo`로 마지막 명령을 되돌릴 수 있습니다.
        · 95초가 지났을 때 `shop`이 `shop:2` 이미지로 모두 업데이트되어 있지 않습니다. `docker service inspect --pretty shop`에 이미지가 나오고, UpdateStatus에 업데이트 상태가 나옵니다."#]].assert_eq(&told.join("\n"));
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

              name  lesson              goals  lines  goal 1
              ana   The first service  1 of 1      1  ✓
              ben   The first service  0 of 1      1  ✗
              cem   not marked         0 of 0      0
              torn  not marked         0 of 0      0

            Not reached:
              ✗ ben
                  `web` does not have two running replicas. `docker service ls` lists the services of the swarm;
                    for `web`, the column REPLICAS should read 2/2. A container from `docker run` does not
                    count.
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
            name,lesson,lines,goal,reached,why
            ana,The first service,1,1,yes,
            ben,The first service,1,1,no,"`web` does not have two running replicas. `docker service ls` lists the services of the swarm; for `web`, the column REPLICAS should read 2/2. A container from `docker run` does not count."
            cem,,0,,no,altered: its goals are not as in the lesson
            torn,,0,,no,"not a session: line 2, column 9: this is not YAML: while parsing a node, did not find expected node content"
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
            title has no text in `ko`
            idea has no text in `en`
            idea has no text in `ko`
            task has no text in `ko`
            mistake has no text in `en`
            mistake has no text in `ko`
            `why` of goal 1 has no text in `en`
            `why` of goal 1 has no text in `ko`
            the start alone reaches the goal
            `wrong` reaches the goal
    "#]]
    .assert_eq(&text.replace(&path, "easy.yaml"));
    assert_eq!(code, Some(1));
    std::fs::remove_dir_all(directory).expect("the directory goes");
}
