//! A lesson made from a session is a lesson.

use super::*;
use crate::tools::course;

#[test]
fn what_is_made_can_be_learned() {
    let text = include_str!("../../../../../scenarios/playground.yaml");
    let (scenario, _) = Scenario::parse(text).expect("a scenario");
    let mut console = Console::new(scenario).expect("a console");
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
    let made = write(&console, &draft).to_yaml();
    let (lesson, _) = Scenario::parse(&made)
        .unwrap_or_else(|mistakes| panic!("{}\n{made}", mistakes.render(&made, "made", false)));
    let start = course::begin(lesson).expect("a lesson");
    assert!(!course::verdict(&start, "en").is_solved());
}
