//! The parts of a report that every reader gets: the answers, and the runs with their rules and
//! other endings.

use super::result::ExperimentResult;
use crate::base::collections::FlatSet;
use crate::base::plural::counted;
use crate::run::report::document::{DocumentPart, ListItem, wrapped};
use crate::run::report::steps::with_and;
use crate::shell::quoted;
use crate::state::message::Message;
use crate::tools::what_if::variants::answer::{
    EndingLine, NamedRun, VariantReply, supports_answer,
};
use crate::tools::what_if::variants::facts::{ShownRun, VariantOutcome};

/// Text indents a timetable by this much.
const MARGIN: usize = 2;
/// Text indents an answer by this much, with its mark.
const ANSWER_MARGIN: usize = 4;
/// If a label is longer, each label gets a line of its own above its answer.
const INLINE_LABEL_LENGTH_MAX: usize = 24;

/// A variant that the report prints.
#[derive(Clone, Copy)]
pub(super) struct PrintedVariant<'r> {
    pub(super) variant: &'r VariantOutcome,
    pub(super) reply: &'r VariantReply,
}

/// How a report gives the times and counts of its answers.
#[derive(Clone, Copy)]
pub(super) enum AnswerPrecision {
    Exact,
    Rounded,
}

impl ExperimentResult {
    /// Returns a sentence as the report prints it, so that its length decides where lines break.
    pub(super) fn sentence(&self, message: &Message, precision: AnswerPrecision) -> String {
        let text = match precision {
            AnswerPrecision::Exact => format!("{message}."),
            AnswerPrecision::Rounded => format!("{}.", message.rounded()),
        };
        match &self.short_names {
            Some(names) => names.text(&text),
            None => text,
        }
    }

    pub(super) fn printed(&self) -> Vec<PrintedVariant<'_>> {
        self.variants
            .iter()
            .zip(&self.replies)
            .filter(|(_, reply)| reply.is_printed())
            .map(|(variant, reply)| PrintedVariant { variant, reply })
            .collect()
    }

    /// Lists the answers with their main other endings, and the assumptions that they rest on.
    pub(super) fn answer_part(&self, precision: AnswerPrecision) -> DocumentPart {
        let printed = self.printed();
        let answer = |label: &str, reply: &VariantReply| {
            // The condition begins a line, since it limits all that comes before it.
            let parts = reply
                .printed()
                .chunk_by(|_, next| Some(next) != reply.condition.as_ref());
            let labels = std::iter::once(label).chain([""]);
            let lines = parts
                .zip(labels)
                .map(|(part, label)| self.answer_lines(label, part, precision));
            lines.collect::<Vec<_>>().join("\n")
        };

        let mut items = Vec::new();
        for PrintedVariant { reply, .. } in &printed {
            let endings = reply.endings.iter().filter(|it| it.is_prominent);
            let details = endings.map(|it| self.ending_text(it, precision));
            items.push(ListItem::judged(reply.rating, answer("", reply)).with(details));
        }

        if items.iter().all(|item| *item == items[0])
            && printed.iter().all(|it| it.reply.group == Some(0))
        {
            items.truncate(1);
        } else {
            let has_long_label = printed
                .iter()
                .any(|it| it.variant.label.chars().count() > INLINE_LABEL_LENGTH_MAX);
            for (item, PrintedVariant { variant, reply }) in items.iter_mut().zip(&printed) {
                item.text = if has_long_label {
                    format!("{}:\n{}", variant.label, item.text)
                } else {
                    answer(&format!("{}: ", variant.label), reply)
                };
            }
        }

        let limiting = self.verdict.assumed.iter().filter(|it| supports_answer(it));
        items.extend(limiting.map(|it| ListItem::new(format!("Assumed: {it} → {}", it.remedy))));
        DocumentPart::List(items)
    }

    /// Joins the sentences of an answer after its label. If they need several lines, each begins
    /// with a sentence, unless that takes more lines than wrapping them does.
    fn answer_lines(
        &self,
        label: &str,
        sentences: &[Message],
        precision: AnswerPrecision,
    ) -> String {
        let sentences: Vec<String> = sentences
            .iter()
            .map(|it| self.sentence(it, precision))
            .collect();
        let width = self.width.saturating_sub(ANSWER_MARGIN);
        let line_count = |text: &str| wrapped(text, "", width).lines().count();

        let mut broken = label.to_owned();
        for (index, sentence) in sentences.iter().enumerate() {
            if index > 0 {
                let fits = line_count(&format!("{broken} {sentence}")) == line_count(&broken);
                broken.push(if fits { ' ' } else { '\n' });
            }
            broken += sentence;
        }

        let running = format!("{label}{}", sentences.join(" "));
        if line_count(&broken) > line_count(&running) {
            return running;
        }
        broken
    }

    /// Groups the variants that go alike, and so share a timetable.
    pub(super) fn alike_variants(&self) -> Vec<Vec<PrintedVariant<'_>>> {
        let mut groups: Vec<Vec<PrintedVariant<'_>>> = Vec::new();
        for printed in self.printed() {
            let Some(run) = &printed.variant.shown_run else {
                continue;
            };
            let goes_alike = |first: PrintedVariant<'_>| {
                first.reply.group == printed.reply.group
                    && first
                        .variant
                        .shown_run
                        .as_ref()
                        .is_some_and(|it| it.timetable.goes_like(&run.timetable))
            };
            match groups.iter_mut().find(|group| goes_alike(group[0])) {
                Some(group) => group.push(printed),
                None => groups.push(vec![printed]),
            }
        }
        groups
    }

    /// Returns a timetable for each group, with its rules and other endings. A rule is said once.
    pub(super) fn run_parts(
        &self,
        groups: &[Vec<PrintedVariant<'_>>],
        precision: AnswerPrecision,
    ) -> Vec<DocumentPart> {
        let mut parts = Vec::new();
        if !groups.is_empty() && !self.story.is_empty() {
            parts.push(DocumentPart::Paragraph(self.story.join(" ")));
        }

        let has_labels = self.printed().len() > 1;
        let mut said_rules = FlatSet::new();
        for (group, run) in groups.iter().zip(shown_runs(groups)) {
            if has_labels {
                parts.push(DocumentPart::Heading(self.heading(group, run)));
            }
            let lines = run.timetable.lines(self.width.saturating_sub(MARGIN));
            parts.push(DocumentPart::Commands(lines));

            let new_rules = run.rules.iter().filter(|rule| said_rules.insert(rule.id));
            let mut items: Vec<ListItem> = new_rules.map(|rule| ListItem::new(&rule.en)).collect();
            let endings = group[0].reply.endings.iter().filter(|it| !it.is_prominent);
            items.extend(endings.map(|it| ListItem::new(self.ending_text(it, precision))));
            if !items.is_empty() {
                parts.push(DocumentPart::List(items));
            }
        }
        parts
    }

    fn heading(&self, group: &[PrintedVariant<'_>], run: &ShownRun) -> String {
        let labels: Vec<String> = group.iter().map(|it| it.variant.label.clone()).collect();
        let mut remarks = Vec::new();
        if labels.len() > 1 {
            remarks.push(format!("much the same with {}", with_and(&labels[1..])));
        }
        if run.similar_runs < self.runs {
            remarks.push(format!(
                "{} of {} runs end this way",
                run.similar_runs, self.runs
            ));
        }

        if remarks.is_empty() {
            return labels[0].clone();
        }
        format!("{} ({})", labels[0], remarks.join("; "))
    }

    fn ending_text(&self, ending: &EndingLine, precision: AnswerPrecision) -> String {
        let text = self.sentence(&ending.sentence, precision);
        match &ending.example {
            Some(NamedRun { name, seed }) => {
                self.with_unbroken(&text, &format!("({})", self.replay_hint(name, *seed)))
            }
            None => text,
        }
    }

    /// Appends something to copy, on a line of its own if it would otherwise be wrapped.
    fn with_unbroken(&self, text: &str, addition: &str) -> String {
        let width = self.width.saturating_sub(ANSWER_MARGIN + MARGIN);
        let joined = format!("{text} {addition}");
        if wrapped(&joined, "  ", width).ends_with(addition) {
            return joined;
        }
        format!("{text}\n{addition}")
    }

    /// Returns the argument of `--replay` for a run. The seed is enough if one variant is printed.
    fn replay_argument(&self, run_name: &str, seed: Option<u64>) -> String {
        match seed.map(|it| it.to_string()) {
            Some(seed) if self.printed().len() == 1 && self.variant(&seed).is_none() => seed,
            _ => quoted(run_name),
        }
    }

    fn replay_hint(&self, run_name: &str, seed: Option<u64>) -> String {
        match self.command {
            Some(_) => format!("`--replay {}`", self.replay_argument(run_name, seed)),
            None => format!("a replay of `{run_name}`"),
        }
    }

    /// Explains the timetables of the `told` groups, and says how common their runs are.
    pub(super) fn legend(&self, told: &[Vec<PrintedVariant<'_>>]) -> Option<DocumentPart> {
        let first = shown_runs(told).next()?;
        let mut sentences = Vec::new();
        match shown_runs(told).map(|run| run.timetable.star_count).max() {
            None | Some(0) => {}
            Some(1) => sentences.push("* is a new task.".to_owned()),
            Some(_) => sentences.push("* is a new task, and ** a later one.".to_owned()),
        }

        let runs = self.runs;
        let printed_count = self.printed().len();
        sentences.push(if runs <= 1 {
            "This is one run, and a real swarm may decide otherwise.".to_owned()
        } else if shown_runs(told).all(|run| run.similar_runs == runs) {
            format!("All {runs} runs end this way, apart from nodes and times.")
        } else if printed_count == 1 {
            format!("{} of {runs} runs end this way.", first.similar_runs)
        } else {
            format!("Each variant has {runs} runs.")
        });
        let untold_count = printed_count - told.iter().flatten().count();
        if untold_count > 0 {
            let whole = if self.command.is_some() {
                "`--all`"
            } else {
                "The full report"
            };
            sentences.push(format!(
                "{whole} has the runs of {}.",
                counted(untold_count, "more variant")
            ));
        }

        let mut text = sentences.join(" ");
        if self.command.is_some() {
            let hint = format!(
                "{} has every event.",
                self.replay_hint(&first.replay, first.seed)
            );
            text = self.with_unbroken(&text, &hint);
        }
        Some(DocumentPart::Paragraph(text))
    }
}

/// Returns the run that stands for each group.
pub(super) fn shown_runs<'r>(
    groups: &[Vec<PrintedVariant<'r>>],
) -> impl Iterator<Item = &'r ShownRun> {
    groups
        .iter()
        .filter_map(|group| group[0].variant.shown_run.as_ref())
}
