//! Sums up the most important outcome of each variant in a few words.

use super::{CellOutcome, FactTopic, OutcomeGap, OutcomeRow};
use crate::state::message::{Message, experiment as message};

/// A summary of the most important outcomes in a variant's column of the table.
pub(super) struct VariantAnswer<'r> {
    pub(super) message: Message,
    pub(super) is_bad: bool,
    /// The rows that the summary quotes.
    rows: Vec<&'r OutcomeRow>,
}

/// Returns the first loss of data, quorum or a service that all variants usually suffer. Returns `None` if its value
/// differs between the variants, or if one of `answers` already mentions it.
pub(super) fn shared_bad_outcome(
    rows: &[OutcomeRow],
    answers: &[VariantAnswer<'_>],
) -> Option<Message> {
    let row = rows.iter().find(|it| it.is_grave_in_all())?;
    let mut reported = answers.iter().flat_map(|it| &it.rows);
    let value = &row.cells[0].usual().value;
    let is_alike = row.cells.iter().all(|it| it.usual().value == *value);
    (is_alike && !reported.any(|it| std::ptr::eq(*it, row)))
        .then(|| message::answer(row.title.clone(), value.clone()))
}

/// Returns the summary of the variant in `column`. The summaries of all variants begin with the same row.
pub(super) fn of(rows: &[OutcomeRow], column: usize) -> Option<VariantAnswer<'_>> {
    let own = || rows.iter().map(|row| (row, &row.cells[column]));
    let is_informative = |row: &OutcomeRow| row.has_bad_outcome() || row.gap >= OutcomeGap::Small;
    let candidates = own().filter(|(row, cell)| is_informative(row) && !cell.usual().is_absent);
    let has_grave_difference = rows
        .iter()
        .any(|it| it.differs && it.topic <= FactTopic::Outage && it.has_bad_outcome());
    // Summarize the first candidate row, but use these only as a last resort: response times and elections; placements,
    // if the variants differ in an outage or worse; and harmless rows that only some variants have, which just restate
    // their change.
    let (row, cell) = candidates.min_by_key(|(row, _)| {
        matches!(row.topic, FactTopic::Latency | FactTopic::Leader)
            || (has_grave_difference && matches!(row.topic, FactTopic::Nodes | FactTopic::Zones))
            || !(row.is_in_all() || row.has_bad_outcome())
    })?;
    let with_odds = |text: Message, outcome: &CellOutcome| match cell.run_count() {
        runs if outcome.runs < runs => message::by_chance(text, outcome.runs as u64, runs as u64),
        _ => text,
    };
    let say = |row: &OutcomeRow, outcome: &CellOutcome| {
        with_odds(
            message::answer(row.title.clone(), outcome.value.clone()),
            outcome,
        )
    };
    let (mut answer, bad) = (say(row, cell.usual()), cell.frequent_bad().next());
    if let Some(bad) = bad.filter(|_| !cell.usual().is_bad) {
        answer = message::or(answer, with_odds(bad.value.clone(), bad));
    }
    // Look for a bad outcome in another row to add to the summary. A good outcome must not hide a bad one, and a
    // temporary problem must not hide a lasting one.
    let topics = [
        FactTopic::Data,
        FactTopic::Update,
        FactTopic::Quorum,
        FactTopic::Outage,
        FactTopic::Tasks,
        FactTopic::Requests,
    ];
    let is_grave = bad.is_some() && row.topic <= FactTopic::Outage;
    let other = topics[..if is_grave { 2 } else { topics.len() }]
        .iter()
        .find_map(|topic| {
            let mut others = own()
                .filter(|(it, _)| it.topic == *topic && (it.topic != row.topic || bad.is_none()));
            others.find_map(|(row, cell)| Some((row, say(row, cell.frequent_bad().next()?))))
        });
    let (other_row, other) = other.unzip();
    Some(VariantAnswer {
        is_bad: bad.is_some() || other.is_some(),
        message: match (other, bad) {
            (Some(other), Some(_)) => message::and(answer, other),
            (Some(other), None) => message::but(answer, other),
            (None, _) => answer,
        },
        rows: [row].into_iter().chain(other_row).collect(),
    })
}
