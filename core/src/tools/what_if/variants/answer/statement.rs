//! What can be said about the runs of one variant: sentences, each with the runs that it is true of.

use super::start::{ChosenStart, OWN_RUN, RunSet, sampled_positions};
use crate::base::collections::FlatSet;
use crate::run::moments::comparison::{NodeFate, TaskFate};
use crate::run::report::finding::FindingSeverity;
use crate::run::scenario::FactTopic;
use crate::state::message::{Message, answer};
use crate::tools::what_if::variants::facts::{
    FactHarm, FactKey, OutcomeFact, VariantOutcome, sentence,
};
use crate::tools::what_if::variants::table::is_frequent;

/// What a statement is made from.
#[derive(Clone, Copy, Debug)]
pub(super) enum StatementBasis<'f> {
    /// Facts like this one.
    Facts(&'f OutcomeFact),
    Tasks(TaskFate),
    Nodes(NodeFate),
    /// The swarm has refused a step that is no command.
    Refusal,
}

/// A sentence with the runs that it is true of.
#[derive(Clone)]
pub(super) struct Statement<'f> {
    pub(super) basis: StatementBasis<'f>,
    /// It does not count the runs.
    pub(super) sentence: Message,
    pub(super) runs: RunSet,
    pub(super) keys: FlatSet<FactKey<'f>>,
    pub(super) harm: Option<FactHarm>,
    /// Whether the sentence, with its numbers, is true of the runs of all starts. It is only worked
    /// out for a variant with a condition, in which all runs have a lasting harm.
    pub(super) needs_no_condition: bool,
}

impl<'f> Statement<'f> {
    pub(super) fn new(basis: StatementBasis<'f>, sentence: Message, runs: RunSet) -> Self {
        Self {
            basis,
            sentence,
            runs,
            keys: FlatSet::new(),
            harm: None,
            needs_no_condition: false,
        }
    }

    pub(super) fn absorb(&mut self, other: Self) {
        self.runs.extend(other.runs);
        self.keys.extend(other.keys);
        self.harm = self.harm.max(other.harm);
    }

    pub(super) const fn fact(&self) -> Option<&'f OutcomeFact> {
        match self.basis {
            StatementBasis::Facts(fact) => Some(fact),
            _ => None,
        }
    }

    pub(super) fn is_on(&self, topic: FactTopic) -> bool {
        self.fact().is_some_and(|it| it.topic == topic)
    }

    pub(super) fn is_task_change(&self) -> bool {
        matches!(self.basis, StatementBasis::Tasks(fate) if fate != TaskFate::Kept)
    }

    pub(super) fn has_lasting_harm(&self) -> bool {
        self.harm.is_some_and(|it| it.is_lasting)
    }

    pub(super) fn is_grave(&self) -> bool {
        self.fact().is_some_and(OutcomeFact::is_grave)
    }

    /// Returns a key by which worse statements are greater.
    pub(super) fn severity(&self) -> Option<(FindingSeverity, bool)> {
        self.harm.map(|it| (it.severity, it.is_lasting))
    }
}

/// A run as `--replay` takes it.
#[derive(Clone, Debug)]
pub(crate) struct NamedRun {
    pub(crate) name: String,
    /// Absent for the run with the scenario's own seed.
    pub(crate) seed: Option<u64>,
}

/// The runs of a variant, and all that an answer could say about them.
pub(super) struct VariantSample<'f> {
    /// The run with the scenario's own seed, followed by those with further seeds.
    pub(super) runs: Vec<&'f VariantOutcome>,
    /// The runs that the sentences describe and count. The others have another start.
    pub(super) start: ChosenStart,
    /// Whether the report shows the run with the scenario's own seed. Ranges then cover it too.
    pub(super) describes_own_run: bool,
    /// The worst first, and among equally bad ones the most common.
    pub(super) statements: Vec<Statement<'f>>,
}

impl VariantSample<'_> {
    /// Returns the runs of all starts.
    pub(super) fn sampled_runs(&self) -> std::ops::Range<usize> {
        sampled_positions(self.runs.len())
    }

    pub(super) fn is_counted(&self, run: usize) -> bool {
        self.start.runs.contains(&run)
    }

    pub(super) fn is_described(&self, run: usize) -> bool {
        self.is_counted(run) || (self.describes_own_run && run == OWN_RUN)
    }

    /// Returns the number of runs with the chosen start.
    pub(super) fn total(&self) -> usize {
        self.start.runs.len()
    }

    pub(super) fn count(&self, runs: &RunSet) -> usize {
        runs.iter().filter(|&&run| self.is_counted(run)).count()
    }

    pub(super) fn is_frequent(&self, runs: &RunSet) -> bool {
        is_frequent(self.count(runs), self.total())
    }

    /// Lets a statement that quotes a finding quote that of the `shown` run, or else that of the run
    /// which a report offers as its example.
    pub(super) fn quote_findings_of(&mut self, shown: usize) {
        for index in 0..self.statements.len() {
            let statement = &self.statements[index];
            if !statement.is_on(FactTopic::Notice) && !statement.is_on(FactTopic::Pitfall) {
                continue;
            }

            let run = if statement.runs.contains(&shown) {
                shown
            } else {
                self.example(&statement.runs)
            };
            let mut facts = self.runs[run].facts.iter();
            if let Some(fact) = facts.find(|it| statement.keys.contains(&it.key()))
                && let quoted = sentence::for_fact(fact)
                && quoted != statement.sentence
            {
                self.statements[index].sentence = answer::or_much_the_same(quoted);
            }
        }
    }

    pub(super) fn named_run(&self, run: usize) -> NamedRun {
        let VariantOutcome { name, seed, .. } = self.runs[run];
        if run == OWN_RUN {
            return NamedRun {
                name: name.clone(),
                seed: None,
            };
        }
        NamedRun {
            name: format!("{name}#{seed}"),
            seed: Some(*seed),
        }
    }

    /// Returns the first of some runs that has the chosen start, or else that is sampled.
    pub(super) fn example(&self, runs: &RunSet) -> usize {
        let candidates = runs.iter().copied();
        candidates
            .min_by_key(|&run| (!self.is_counted(run), run == OWN_RUN))
            .unwrap_or(OWN_RUN)
    }

    /// Whether the variant has events, and they cost no task in any run.
    pub(super) fn always_keeps_tasks(&self) -> bool {
        self.statements.iter().any(|it| {
            matches!(it.basis, StatementBasis::Tasks(TaskFate::Kept))
                && self.count(&it.runs) == self.total()
        })
    }

    /// Returns the values of the described runs. If only other runs have any, it returns those.
    pub(super) fn described_values<'v, T>(&self, values: &'v [(usize, T)]) -> Vec<&'v T> {
        let has_described = values.iter().any(|(run, _)| self.is_described(*run));
        let described = values
            .iter()
            .filter(|(run, _)| !has_described || self.is_described(*run));
        described.map(|(_, value)| value).collect()
    }

    /// Returns the sentence of a statement, with its count unless it is true of the whole start.
    pub(super) fn counted_sentence(&self, statement: &Statement<'_>) -> Message {
        let sentence = in_runs(
            statement.sentence.clone(),
            self.count(&statement.runs),
            self.total(),
        );
        if statement.harm.is_some() || statement.is_on(FactTopic::Failed) {
            answer::harm(sentence)
        } else {
            sentence
        }
    }
}

/// Adds to a sentence how many runs it is true of, unless it is true of all.
pub(super) fn in_runs(sentence: Message, count: usize, run_count: usize) -> Message {
    if count == run_count {
        sentence
    } else {
        answer::in_runs(sentence, count as u64, run_count as u64)
    }
}
