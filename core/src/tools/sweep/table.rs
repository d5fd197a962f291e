//! Renders the results of a sweep as a text table, with a line for each variant.

use std::iter::once;

use super::facts::{self, KeptFact};
use super::verdict::shown;
use super::{Summary, Sweep};
use crate::run::report::document::{DocumentPart, ListItem, write_parts};
use crate::run::report::finding::FindingKind;
use crate::tools::variants::{OutcomeGap, OutcomeRow, VariantRuns, table, titled};

/// The maximum number of variants whose worst outcome is given as an example.
const ANSWER_COUNT_MAX: usize = 3;

impl Sweep {
    /// Renders a table with a row for each variant: its parameters and the outcomes that depend on
    /// them. The outcomes that are equal in all variants follow, and then the values for which all
    /// expectations hold. Columns that do not fit into `width` characters continue below.
    ///
    /// If `played` has only the first runs, the conclusions about the whole sweep are left out.
    pub fn table(&self, played: &[Summary], width: usize) -> String {
        let variants: Vec<&[Summary]> = played.chunks(self.runs_per_variant()).collect();
        let is_complete = played.len() == self.run_count();
        let compares = is_complete && variants.len() > 1;
        let rows = self.rows(played);
        let summary = OutcomeRow::summary(&rows);
        let is_equal = |row: &OutcomeRow| {
            row.gap == OutcomeGap::None
                && row
                    .cells
                    .iter()
                    .all(|it| it.lines() == row.cells[0].lines())
        };
        let (equal, varying): (Vec<_>, Vec<_>) =
            rows.into_iter().partition(|it| compares && is_equal(it));
        let values = (0..variants.len()).map(|index| {
            self.settings(index * self.runs_per_variant())
                .iter()
                .map(|it| shown(&it.value))
                .collect()
        });
        let names = self.variations.iter().map(|it| it.name.clone()).collect();
        let mut parts = table::by_line(&varying, once(names).chain(values).collect(), width);
        parts.extend(compares.then(|| DocumentPart::Paragraph(format!("{summary}."))));
        let equal = equal
            .iter()
            .map(|it| ListItem::new(format!("{}: {}", it.title, it.cells[0].lines().join(" "))));
        parts.extend(titled("Equal in all variants", equal.collect()));
        parts.extend(titled(
            "Findings",
            self.findings(played)
                .into_iter()
                .map(ListItem::new)
                .collect(),
        ));
        parts.extend(titled("For example", self.answers(&variants)));
        if is_complete {
            parts.extend(self.verdict(&variants).unwrap_or_default());
        } else {
            let (done, all) = (played.len(), self.run_count());
            parts.push(DocumentPart::Paragraph(format!(
                "Incomplete: these are the first {done} of {all} runs."
            )));
        }
        let mut text = String::new();
        write_parts(&mut text, &mut parts.iter(), "", width);
        text.trim_start_matches('\n').to_owned()
    }

    fn rows(&self, played: &[Summary]) -> Vec<OutcomeRow> {
        let totals = played
            .iter()
            .any(|it| it.facts.is_empty())
            .then(|| facts::of_totals(played));
        let facts = |number: usize| {
            let kept: &[KeptFact] = totals
                .as_ref()
                .map_or(&played[number].facts, |it| &it[number]);
            kept.iter().map(|it| &*it.0).collect()
        };
        let count = self.runs_per_variant();
        let variants = (0..played.len()).step_by(count).map(|first| VariantRuns {
            name: "",
            own: facts(first),
            sampled: (first..played.len().min(first + count))
                .map(|it| (played[it].seed, facts(it)))
                .collect(),
        });
        OutcomeRow::all(&variants.collect::<Vec<_>>(), totals.is_some())
    }

    /// Returns the worst outcome and its cause for the first few variants that have findings.
    fn answers(&self, variants: &[&[Summary]]) -> Vec<ListItem> {
        let answers = variants.iter().enumerate().filter_map(|(index, runs)| {
            let run = runs.iter().find(|run| {
                run.findings
                    .iter()
                    .any(|(kind, ..)| *kind != FindingKind::Pitfall)
            })?;
            Some((index, run.answer.as_ref()?))
        });
        let mut answers: Vec<_> = answers.collect();
        answers.dedup_by_key(|(_, answer)| *answer);
        let items = answers
            .into_iter()
            .take(ANSWER_COUNT_MAX)
            .map(|(index, (answer, cause))| {
                let settings = self.settings(index * self.runs_per_variant());
                let name = settings
                    .iter()
                    .fold(String::new(), |all, it| format!("{all}{it}, "));
                ListItem::new(format!("{name}{answer}")).with(cause.clone())
            });
        items.collect()
    }
}
