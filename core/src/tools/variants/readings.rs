//! The output of read-only commands, such as `docker service ls`, without the values that differ from seed to seed.

use super::{FactTopic, OutcomeFact};
use crate::run::cause::command_name::shortened;
use crate::state::message::{compare, experiment as message};
use crate::swarm::Swarm;
use crate::swarm::cause_log::CauseEntry;

/// Returns the output of each step that only reads.
pub(super) fn facts(swarm: &Swarm) -> impl Iterator<Item = OutcomeFact> {
    let mask = &swarm.kernel.mask;
    swarm.causes.entries().filter_map(move |(_, entry)| {
        let CauseEntry::Read {
            command,
            step,
            output,
        } = entry
        else {
            return None;
        };
        let command = mask.text(command.trim());
        let lines: Vec<String> = mask
            .text(output)
            .lines()
            .map(without_volatile_values)
            .collect();
        Some(OutcomeFact {
            place: step.at.0,
            amount: lines.len() as u64,
            shape: Some(message::various_output()),
            ..OutcomeFact::new(
                FactTopic::Output,
                &command,
                message::output_of(&shortened(&command)),
                compare::value(&lines.join(" / ")),
            )
        })
    })
}

/// Returns a line of docker's with single spaces, without ages, and with `…` for each ID, time and overlay address.
pub(super) fn without_volatile_values(line: &str) -> String {
    const UNITS: [&str; 5] = ["second", "minute", "hour", "day", "week"];
    const AMOUNTS: [&str; 5] = ["about", "a", "an", "less", "than"];
    let is_id = |part: &str| {
        (part.len() == 12 || part.len() >= 25)
            && part
                .bytes()
                .all(|it| it.is_ascii_lowercase() || it.is_ascii_digit())
    };
    let is_amount =
        |word: &String| word.parse::<u64>().is_ok() || AMOUNTS.contains(&&*word.to_lowercase());
    let mut words: Vec<String> = Vec::new();
    for word in line.split_whitespace() {
        let bare = word.trim_start_matches(|it: char| !it.is_alphanumeric());
        if UNITS.contains(&word.trim_end_matches('s')) && words.last().is_some_and(is_amount) {
            while words.pop_if(|it| is_amount(it)).is_some() {}
            words.push("…".to_owned());
        } else if bare.starts_with("10.") && bare.matches('.').count() == 3
            || bare.matches(':').count() == 2 && bare.starts_with(|it: char| it.is_ascii_digit())
        {
            words.push("…".to_owned());
        } else {
            let is_digest = word.contains("sha256:");
            let parts = word
                .split(|it: char| !it.is_alphanumeric())
                .filter(|it| is_id(it) && !is_digest);
            words.push(parts.fold(word.to_owned(), |word, id| word.replace(id, "…")));
        }
    }
    words.join(" ")
}
