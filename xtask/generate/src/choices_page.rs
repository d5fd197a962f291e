//! The reference page of all choices and races.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use swarmlab_core::internal::chance::{ChoiceKind, Race};

const CHOICES: &str = "\
# Choices and races

<!-- Written by `cargo xtask generate`. -->

A real swarm leaves some things to chance: ties, the length of timeouts, and races between its parts. Each is a choice,
and the first of these makes it:

1. The list [`choices`](scenario.md#choice) of the scenario.
2. The seed. It always draws delays, managers and crashes; orders and races only with `ties: seeded` or
   [`ties: realistic`](../guides/results.md#odds), and `stack-order` only with the latter.
3. The default: the order of names, or the commonest real outcome of a race.

```yaml
choices:
- {choice: node, of: web.1, is: worker2}
- {choice: loss-noticed, of: worker2, is: latest}
- {choice: instant-exit, of: web, nth: 1, is: missed}
- {choice: node-order, of: db, seed: 7}
```

Any entry but `node` can have a `seed` in place of its option, which is then drawn anew for each subject and each time.
Races, managers and `reconnect` have their usual odds, and all other draws are uniform. [Property tests](../guides/placement-tests.md#stories)
write such entries.

`swarmlab run --show choices` prints the list that repeats a run under any seed. An entry cannot ask for what a real
swarm never does: `node` only breaks a tie. The report names each entry that was not followed, and `--strict` fails for it.
";

const RACES: &str = "
The seed alone draws IDs, the delays of gossip, and when clients send their requests. A task of a global service is
`web.worker1`. An order may name only its first entries; the others follow as they would without it.
Where a name occurs twice in an order, the second is `web.1~2`.

## Races

A report has a line `race:` for each race whose other outcome would have changed what becomes of a service, and
[`explain`](../guides/scenarios.md#explain) names it for the tasks of that service. JSON has them in `verdict.races`. They are no
assumptions, and do not change the exit code.

The odds count each outcome once more than it was seen, so none is impossible. They come from small swarms on one
machine; yours may have others. The first outcome is the default.

| race | outcome | odds | the task or service | evidence |
|---|---|---:|---|---|
";

pub(super) fn text() -> String {
    let mut text = CHOICES.to_owned();
    for (options, rows) in choice_tables() {
        let _ = write!(
            text,
            "\nWrite {options}:\n\n| choice | `of` | decides |\n|---|---|---|\n{rows}"
        );
    }

    text += RACES;
    let mut described = BTreeSet::new();
    for race in Race::ALL {
        text += &race_rows(race, &mut described);
    }
    text
}

/// Returns each way to write an option, with the rows of the choices that take it.
fn choice_tables() -> Vec<(String, String)> {
    let mut tables: Vec<(String, String)> = Vec::new();
    for kind in ChoiceKind::ALL {
        let name = kind.as_str();
        let subject = kind.subject_word().unwrap_or_default();
        let row = format!("| `{name}` | {subject} | {} |\n", kind.what());

        let is_race = Race::ALL.iter().any(|race| race.kind.as_str() == name);
        let options = if is_race {
            "`is` with an outcome of the [race](#races)".to_owned()
        } else {
            kind.options_text()
        };

        match tables.iter_mut().find(|(known, _)| *known == options) {
            Some((_, rows)) => rows.push_str(&row),
            None => tables.push((options, row)),
        }
    }
    tables
}

/// A row for each outcome of a race. Only the first has the name and the evidence, and a
/// description that is among `described` is not repeated.
fn race_rows(race: &Race, described: &mut BTreeSet<&'static str>) -> String {
    let mut rows = String::new();
    for (index, outcome) in race.outcomes.iter().enumerate() {
        let percent = race.percent(outcome);
        let is_new = described.insert(outcome.what);
        let what = if is_new { outcome.what } else { "as above" };
        let cells = format!("`{}` | {percent} % | {what}", outcome.word);
        if index == 0 {
            let name = race.kind.as_str();
            let _ = writeln!(rows, "| `{name}` | {cells} | {} |", race.evidence);
        } else {
            let _ = writeln!(rows, "|  | {cells} |  |");
        }
    }
    rows
}
