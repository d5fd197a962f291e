//! Renders the results of a sweep as a text table, with a line for each variant.

use std::iter::once;

use super::facts::{self, KeptFact};
use super::verdict::shown;
use super::{Summary, Sweep};
use crate::run::report::document::{DocumentPart, ListItem, write_parts};
use crate::run::report::finding::FindingKind;
use crate::tools::what_if::variants::{
    FactsOfSeed, OutcomeGap, OutcomeRow, VariantRuns, layout, titled,
};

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

        let mut parts = self.outcome_parts(played, variants.len(), width);
        let findings = self.findings(played).into_iter().map(ListItem::new);
        parts.extend(titled("Findings", findings.collect()));
        parts.extend(titled("For example", self.answers(&variants)));
        if is_complete {
            parts.extend(self.verdict(&variants).unwrap_or_default());
        } else {
            parts.push(DocumentPart::Paragraph(format!(
                "Incomplete: these are the first {} of {} runs.",
                played.len(),
                self.run_count()
            )));
        }

        let mut text = String::new();
        write_parts(&mut text, &mut parts.iter(), "", width);
        text.trim_start_matches('\n').to_owned()
    }

    /// Returns the table of outcomes. If all runs of several variants have finished, the outcomes
    /// that do not differ are listed below it instead.
    fn outcome_parts(
        &self,
        played: &[Summary],
        variant_count: usize,
        width: usize,
    ) -> Vec<DocumentPart> {
        let compares = played.len() == self.run_count() && variant_count > 1;
        let rows = self.rows(played);
        let summary = OutcomeRow::summary(&rows);
        let (equal, varying): (Vec<_>, Vec<_>) = rows
            .into_iter()
            .partition(|row| compares && is_equal_in_all_variants(row));

        let names = self.variations.iter().map(|it| it.name.clone()).collect();
        let values = (0..variant_count).map(|index| {
            let settings = self.settings(index * self.runs_per_variant());
            settings.iter().map(|it| shown(&it.value)).collect()
        });
        let mut parts = layout::by_line(&varying, once(names).chain(values).collect(), width);
        if compares {
            parts.push(DocumentPart::Paragraph(format!("{summary}.")));
        }

        let equal_items = equal
            .iter()
            .map(|row| ListItem::new(format!("{}: {}", row.title, row.cells[0].lines().join(" "))));
        parts.extend(titled("Equal in all variants", equal_items.collect()));
        parts
    }

    /// Returns the rows that compare the variants. `summaries` has their runs, variant by variant.
    fn rows(&self, summaries: &[Summary]) -> Vec<OutcomeRow> {
        // Records from before version 0.4 have no facts. If there is one, the facts of all runs are
        // derived from their totals, so that they can be compared.
        let lacks_facts = summaries.iter().any(|run| run.facts.is_empty());
        let totals = lacks_facts.then(|| facts::from_totals(summaries));
        let facts = |number: usize| {
            let kept: &[KeptFact] = match &totals {
                Some(totals) => &totals[number],
                None => &summaries[number].facts,
            };
            kept.iter().map(|it| &*it.0).collect()
        };

        let per_variant = self.runs_per_variant();
        let variants = (0..summaries.len())
            .step_by(per_variant)
            .map(|first| VariantRuns {
                // The table names a variant by the values of its parameters instead.
                name: "",
                first_run: facts(first),
                sampled: (first..summaries.len().min(first + per_variant))
                    .map(|number| FactsOfSeed {
                        seed: summaries[number].seed,
                        facts: facts(number),
                    })
                    .collect(),
            });
        let variants: Vec<_> = variants.collect();

        if lacks_facts {
            OutcomeRow::all(&variants)
        } else {
            OutcomeRow::worth_showing(&variants)
        }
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
                    .fold(String::new(), |name, setting| format!("{name}{setting}, "));
                ListItem::new(format!("{name}{answer}")).with(cause.clone())
            });
        items.collect()
    }
}

fn is_equal_in_all_variants(row: &OutcomeRow) -> bool {
    let cells = &row.cells;
    row.gap == OutcomeGap::None && cells.iter().all(|cell| cell.lines() == cells[0].lines())
}
