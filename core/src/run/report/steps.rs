//! The steps of a scenario in words, for experiments and counterexamples.

use crate::base::time::{SECOND, SimTime};
use crate::run::cause::command_name::shortened;
use crate::run::scenario::{Action, ParsedScenario, Step};
use crate::state::message::listed;

/// A sentence leaves out the middle of a longer command.
const COMMAND_LENGTH_MAX: usize = 64;

/// Whether a step is a command that creates a service, or comes before the first one. `created`
/// has the times at which services were created.
pub(crate) fn sets_up(step: &Step, created: &[SimTime]) -> bool {
    let creates = created
        .iter()
        .any(|it| (step.at..step.at + SECOND).contains(it));
    let is_early = !created.is_empty() && created.iter().all(|it| step.at <= *it);
    matches!(step.action, Action::Run { .. }) && (creates || is_early)
}

/// Describes one step, or several crashes at the same time.
pub(crate) fn event(scenario: &ParsedScenario, steps: &[&Step]) -> String {
    let command = |line| {
        let line = scenario.mask.text(line);
        let words: Vec<&str> = line
            .split_whitespace()
            .filter(|it| *it != "--detach")
            .collect();
        Some(words.join(" "))
            .filter(|it| it.len() <= COMMAND_LENGTH_MAX)
            .unwrap_or_else(|| shortened(&line))
    };
    let crashed = steps.iter().filter_map(|it| match &it.action {
        Action::Crash { node } => Some(node.as_str()),
        _ => None,
    });
    match (&steps[0].action, &crashed.collect::<Vec<_>>()[..]) {
        (_, [label]) if label.contains('=') => format!("the nodes with {label} lose power"),
        (_, [node]) => format!("{node} loses power"),
        (_, [first @ .., last]) => format!("{} and {last} lose power", listed(first)),
        (Action::StopEngine { node }, _) => format!("the engine of {node} stops"),
        (Action::Kill { task }, _) => format!("{task} is killed"),
        (
            Action::Partition {
                nodes,
                one_way: false,
            },
            _,
        ) => format!("a partition cuts off {}", listed(nodes)),
        (Action::Push { image }, _) => {
            format!("a new build of {} is pushed", scenario.mask.text(image))
        }
        (Action::Heal, _) => "the network is repaired".to_owned(),
        (Action::Recover { node }, _) => format!("{node} comes back"),
        (Action::Run { on, line }, _)
            if scenario.nodes.first().is_some_and(|it| it.name != *on) =>
        {
            format!("{on} runs `{}`", command(line))
        }
        (Action::Run { line, .. }, _) => format!("`{}` runs", command(line)),
        (action, _) => format!("`{}` happens", scenario.mask.text(&action.line())),
    }
}
