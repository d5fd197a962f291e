//! Tests that a lesson made from a console session is valid.

use super::*;
use crate::run::simulation::Budget;
use crate::tools::teach::course;

#[test]
fn what_is_made_can_be_learned() {
    let text = include_str!("../../../../../../scenarios/playground.yaml");
    let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
    let mut console = Console::start(scenario, Budget::RUN).expect("a console");
    console.type_line("run until 7s");
    let begins = SimTime(7_000_000_000);
    console.type_line("docker service scale web-alb=6");
    let possible = differences(&console, begins);
    let draft = Draft {
        begins_ns: begins.as_nanos(),
        title: "Two more".to_owned(),
        task: "Run six.".to_owned(),
        goals: vec![(0, "There are not six.".to_owned())],
    };
    assert!(!possible.is_empty());
    let made = lesson(&console, &draft, &DraftTexts::default()).to_yaml();
    let (lesson, _) = ParsedScenario::parse(&made)
        .unwrap_or_else(|mistakes| panic!("{}\n{made}", mistakes.render(&made, "made", false)));
    let start = course::Exercise::from(lesson)
        .begin(Budget::RUN)
        .expect("a lesson");
    assert!(!course::verdict(&start, "en").is_solved());
}

#[test]
fn labels_networks_secrets_and_variables_are_goals() {
    let text = "cluster: {managers: 1, workers: 1}\nsteps:\n\
        - run: docker network create -d overlay old; docker node update --label-add old=1 worker1\n\
        - {at: 1s, run: docker service create -d --name web --network old -e A=1 -e B=1 nginx}\n";
    let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
    let mut console = Console::start(scenario, Budget::RUN).expect("a console");
    console.type_line("run until 7s");
    let solution = [
        "docker node update --label-add disk=ssd --label-rm old worker1",
        "docker network create -d overlay back",
        "echo s | docker secret create key -",
        "echo c | docker config create site -",
        "docker service update --network-add back --network-rm old --secret-add key --config-add site \
         --env-add 'A=it is 2' --env-rm B --label-add 'rule=Host(`a`) && \"b\"' web",
        "docker network rm old",
    ];
    for line in solution {
        assert_eq!(console.type_line(line).exit_code, 0, "{line}");
    }
    let begins = SimTime(7 * SECOND);
    let possible = differences(&console, begins);
    let texts: Vec<&str> = possible.iter().map(|it| &*it.text).collect();
    expect_test::expect![[r#"
        web: update completed
        worker1 has the label disk=ssd
        the network back exists
        the secret key exists
        the config site exists
        web has the label rule=Host(`a`) && "b"
        web has the variable A=it is 2
        web has the secret key
        web has the config site
        web has the network back
        worker1 has no label old
        the network old is gone
        web has no variable B
        web has no network old"#]]
    .assert_eq(&texts.join("\n"));

    let draft = Draft {
        begins_ns: begins.as_nanos(),
        title: "All".to_owned(),
        task: "Do it.".to_owned(),
        goals: (0..possible.len()).map(|it| (it, String::new())).collect(),
    };
    let texts = DraftTexts {
        hints: vec!["Look: \"here\"".to_owned()],
        ..DraftTexts::default()
    };
    let made = lesson(&console, &draft, &texts).to_yaml();
    let (lesson, _) = ParsedScenario::parse(&made).expect("a lesson");
    assert_eq!(lesson.lesson.as_ref().map(|it| it.hints.len()), Some(1));
    let mut learner = course::Exercise::from(lesson)
        .begin(Budget::RUN)
        .expect("a lesson");
    let titles = course::goals(&learner, "en").into_iter().map(|it| it.title);
    assert!(titles.eq(possible.into_iter().map(|it| it.text)));
    for line in solution {
        assert!(!course::verdict(&learner, "en").is_solved(), "{line}");
        learner.type_line(line);
    }
    assert!(course::verdict(&learner, "en").is_solved());
}
