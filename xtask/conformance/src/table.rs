//! The result table: one row per kind with four counts, and a list of the disagreements.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::iter::Sum;

use super::known::Rule;
use super::summary::Figures;

/// At most this many disagreements of a row are listed. The rest is only counted.
pub const LISTED_MAX: usize = 20;

/// The result for one vector or recording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The model does what SwarmKit did.
    Agree,
    /// The model differs, and a rule explains why.
    Known(&'static Rule),
    /// The model lacks a part that the line needs.
    NotYet(&'static str),
    /// The model differs for no known reason.
    Disagree(Vec<Difference>),
}

impl Verdict {
    /// The verdict that follows from a list of differences.
    pub fn of(differences: Vec<Difference>) -> Self {
        if differences.is_empty() {
            Self::Agree
        } else {
            Self::Disagree(differences)
        }
    }
}

/// A difference between SwarmKit and the model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// What was compared.
    pub what: String,
    /// What SwarmKit did.
    pub expected: String,
    /// What the model did.
    pub actual: String,
}

impl Difference {
    /// Compares two values. `None` if they are equal.
    pub fn between<T: PartialEq + std::fmt::Debug + ?Sized>(
        what: impl Into<String>,
        expected: &T,
        actual: &T,
    ) -> Option<Self> {
        (expected != actual).then(|| Self {
            what: what.into(),
            expected: format!("{expected:?}"),
            actual: format!("{actual:?}"),
        })
    }
}

/// The numbers of lines by their verdict.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct VerdictCounts {
    pub(crate) agree: usize,
    pub(crate) known: usize,
    pub(crate) not_yet: usize,
    pub(crate) disagree: usize,
}

impl VerdictCounts {
    /// The counts in the order of the table's columns.
    fn cells(self) -> [usize; 4] {
        [self.agree, self.known, self.not_yet, self.disagree]
    }
}

impl Sum for VerdictCounts {
    fn sum<I: Iterator<Item = Self>>(rows: I) -> Self {
        rows.fold(Self::default(), |sum, row| Self {
            agree: sum.agree + row.agree,
            known: sum.known + row.known,
            not_yet: sum.not_yet + row.not_yet,
            disagree: sum.disagree + row.disagree,
        })
    }
}

/// The results of one kind.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// Lines that agree.
    pub agree: usize,
    /// Lines with a known difference, by the title of the rule.
    pub known: BTreeMap<&'static str, usize>,
    /// Lines that cannot be played, by what is missing.
    pub not_yet: BTreeMap<&'static str, usize>,
    /// Lines that disagree, by name.
    pub disagree: Vec<(String, Vec<Difference>)>,
}

impl Row {
    fn add(&mut self, name: &str, verdict: Verdict) {
        match verdict {
            Verdict::Agree => self.agree += 1,
            Verdict::Known(rule) => *self.known.entry(rule.title).or_default() += 1,
            Verdict::NotYet(missing) => *self.not_yet.entry(missing).or_default() += 1,
            Verdict::Disagree(differences) => self.disagree.push((name.to_owned(), differences)),
        }
    }

    fn counts(&self) -> VerdictCounts {
        VerdictCounts {
            agree: self.agree,
            known: self.known.values().sum(),
            not_yet: self.not_yet.values().sum(),
            disagree: self.disagree.len(),
        }
    }
}

/// The results of all kinds.
#[derive(Clone, Debug, Default)]
pub struct Report {
    only: Option<String>,
    rows: Vec<(String, Row)>,
    /// Further figures for the page, besides the verdicts.
    pub figures: Figures,
}

impl Report {
    /// An empty report. `only` selects rows by their full name, or by the part before the slash.
    pub fn new(only: Option<&str>) -> Self {
        Self {
            only: only.map(str::to_owned),
            ..Self::default()
        }
    }

    /// Notes the versions of Docker that a kind was recorded with.
    pub fn note_engines<'e>(&mut self, kind: &'static str, engines: impl Iterator<Item = &'e str>) {
        let versions = self.figures.engines.entry(kind).or_default();
        versions.extend(engines.map(str::to_owned));
    }

    /// Whether a row is selected.
    pub fn wants(&self, row: &str) -> bool {
        self.only
            .as_deref()
            .is_none_or(|only| is_selected_by(row, only))
    }

    /// Judges one line.
    pub fn judge(&mut self, row: &str, name: &str, verdict: impl FnOnce() -> Verdict) {
        if self.wants(row) {
            self.row(row).add(name, verdict());
        }
    }

    /// Judges many lines in parallel. The report keeps their order. `place` returns the row and the
    /// name of a line.
    pub fn judge_all<T: Sync>(
        &mut self,
        lines: &[T],
        place: impl Fn(&T) -> (String, &str),
        verdict: impl Fn(&T) -> Verdict + Sync,
    ) {
        let wanted: Vec<&T> = lines
            .iter()
            .filter(|line| {
                let (row, _) = place(line);
                self.wants(&row)
            })
            .collect();

        let verdicts = in_parallel(&wanted, |line| verdict(line));
        for (line, verdict) in wanted.into_iter().zip(verdicts) {
            let (row, name) = place(line);
            self.row(&row).add(name, verdict);
        }
    }

    /// Returns the row of this name, and adds it if it is new.
    fn row(&mut self, name: &str) -> &mut Row {
        let index = self.rows.iter().position(|(row, _)| row == name);
        let index = index.unwrap_or_else(|| {
            self.rows.push((name.to_owned(), Row::default()));
            self.rows.len() - 1
        });
        &mut self.rows[index].1
    }

    /// The rows in order.
    pub fn rows(&self) -> impl Iterator<Item = (&str, &Row)> {
        self.rows.iter().map(|(name, row)| (name.as_str(), row))
    }

    /// The sum of all rows whose name is `name`, or begins with it and a slash.
    pub(crate) fn counts(&self, name: &str) -> VerdictCounts {
        self.rows()
            .filter(|(row, _)| is_selected_by(row, name))
            .map(|(_, row)| row.counts())
            .sum()
    }

    /// The sum of the rows that `name` selects: agree, known difference, not yet, disagree.
    pub fn total(&self, name: &str) -> [usize; 4] {
        self.counts(name).cells()
    }

    fn sum(&self) -> VerdictCounts {
        self.rows().map(|(_, row)| row.counts()).sum()
    }

    /// How many lines disagree.
    pub fn disagreements(&self) -> usize {
        self.sum().disagree
    }

    /// How many lines cannot be played.
    pub fn not_yet(&self) -> usize {
        self.sum().not_yet
    }

    /// The table in Markdown.
    pub fn table(&self) -> String {
        let longest_name = self.rows.iter().map(|(name, _)| name.len()).max();
        let name_width = longest_name.unwrap_or(0).max("kind".len());
        let mut text = String::new();
        let mut line = |name: &str, cells: [String; 4]| {
            let [agree, known, not_yet, disagree] = cells;
            let _ = writeln!(
                text,
                "| {name:<name_width$} | {agree:>6} | {known:>16} | {not_yet:>7} | {disagree:>8} |"
            );
        };

        let titles = ["agree", "known difference", "not yet", "disagree"];
        line("kind", titles.map(str::to_owned));
        line(
            &"-".repeat(name_width),
            [6, 16, 7, 8].map(|width| format!("{}:", "-".repeat(width - 1))),
        );
        for (name, row) in self.rows() {
            line(name, row.counts().cells().map(|count| count.to_string()));
        }
        line("all", self.sum().cells().map(|count| count.to_string()));
        text
    }

    /// The missing parts of the model, with the number of lines that need them.
    pub fn missing(&self) -> BTreeMap<&'static str, usize> {
        let mut missing = BTreeMap::new();
        for (_, row) in self.rows() {
            for (&what, count) in &row.not_yet {
                *missing.entry(what).or_default() += count;
            }
        }
        missing
    }

    /// The number of lines that each rule explains, by title.
    pub fn known(&self) -> BTreeMap<&'static str, usize> {
        let mut known = BTreeMap::new();
        for (_, row) in self.rows() {
            for (&title, count) in &row.known {
                *known.entry(title).or_default() += count;
            }
        }
        known
    }

    /// The list of disagreements.
    pub fn disagreement_list(&self) -> String {
        let mut text = String::new();
        for (name, row) in self.rows() {
            for (line, differences) in row.disagree.iter().take(LISTED_MAX) {
                let _ = writeln!(text, "{name} {line}");
                for difference in differences {
                    let Difference {
                        what,
                        expected,
                        actual,
                    } = difference;
                    let _ = writeln!(text, "  {what}\n    expected {expected}");
                    let _ = writeln!(text, "    actual   {actual}");
                }
            }
            if row.disagree.len() > LISTED_MAX {
                let more = row.disagree.len() - LISTED_MAX;
                let _ = writeln!(text, "{name}: and {more} more");
            }
        }
        text
    }
}

/// Whether `name` is the full name of a row, or the part before its slash.
fn is_selected_by(row: &str, name: &str) -> bool {
    row == name || row.split('/').next() == Some(name)
}

/// Applies `work` to every item, on as many threads as there are cores.
fn in_parallel<T: Sync, R: Send>(items: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);

    // Deal the items out one by one: neighbours in a file take about the same time.
    let mut results_by_thread = std::thread::scope(|scope| {
        let work = &work;
        let handles: Vec<_> = (0..threads)
            .map(|first| {
                scope.spawn(move || {
                    let share = items.iter().skip(first).step_by(threads);
                    share.map(work).collect::<Vec<R>>()
                })
            })
            .collect();
        let join = |handle: std::thread::ScopedJoinHandle<'_, Vec<R>>| match handle.join() {
            Ok(results) => results.into_iter(),
            Err(panic) => std::panic::resume_unwind(panic),
        };
        handles.into_iter().map(join).collect::<Vec<_>>()
    });

    (0..items.len())
        .filter_map(|index| results_by_thread[index % threads].next())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_keep_the_order_of_the_items() {
        let items: Vec<usize> = (0..101).collect();
        assert_eq!(in_parallel(&items, |&item| item * 2), {
            items.iter().map(|item| item * 2).collect::<Vec<_>>()
        });
    }

    #[test]
    fn only_takes_a_whole_name_or_the_part_before_the_slash() {
        let mut report = Report::new(Some("placement"));
        for row in ["placement-exact", "placement/basic", "placement/big"] {
            report.judge(row, "x", || Verdict::Agree);
        }
        let rows: Vec<&str> = report.rows().map(|(name, _)| name).collect();
        assert_eq!(rows, ["placement/basic", "placement/big"]);
        assert_eq!(report.total("placement"), [2, 0, 0, 0]);
    }

    #[test]
    fn long_lists_of_disagreements_are_cut() {
        let mut report = Report::new(None);
        for index in 0..LISTED_MAX + 3 {
            let difference = Difference::between("count", &1, &2).into_iter().collect();
            report.judge("row", &index.to_string(), || Verdict::of(difference));
        }
        assert!(
            report
                .disagreement_list()
                .ends_with("actual   2\nrow: and 3 more\n")
        );
        assert_eq!(report.disagreements(), LISTED_MAX + 3);
    }
}
