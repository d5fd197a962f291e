//! Groups the facts of a variant's runs into statements.

use std::cmp::Reverse;

use super::changes;
use super::start::{ChosenStart, RunSet};
use super::statement::{Statement, StatementBasis, VariantSample};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::run::moments::comparison::TaskFate;
use crate::run::report::finding::FindingSeverity;
use crate::run::scenario::FactTopic;
use crate::state::message::{NAME_COUNT_MAX, answer};
use crate::tools::what_if::variants::facts::{
    FactHarm, FactKey, FactValue, OutcomeFact, SubjectScope, VariantOutcome, sentence,
};

impl<'f> VariantSample<'f> {
    /// Makes statements of all harms, and of the other facts that `is_wanted` selects.
    pub(super) fn new(
        runs: Vec<&'f VariantOutcome>,
        start: ChosenStart,
        describes_own_run: bool,
        is_wanted: &dyn Fn(&OutcomeFact) -> bool,
    ) -> Self {
        let mut sample = Self {
            runs,
            start,
            describes_own_run,
            statements: Vec::new(),
        };

        let mut statements: Vec<Statement<'f>> = Vec::new();
        for group in sample.merge_subjects(sample.group_facts(is_wanted)) {
            let statement = sample.statement(&group);
            // Facts can differ in what their words do not tell, such as the place of a command. A
            // reader would take each count for that of the sentence.
            match statements
                .iter_mut()
                .find(|it| it.sentence == statement.sentence)
            {
                Some(earlier) => earlier.absorb(statement),
                None => statements.push(statement),
            }
        }
        statements.extend(changes::on_tasks(&sample));
        statements.extend(changes::on_nodes(&sample));
        statements.extend(sample.on_refusals());
        count_looping_tasks(&mut statements);

        statements.order_by_key(|it| Reverse((it.severity(), sample.count(&it.runs))));
        sample.statements = statements;
        sample.mark_unconditional(is_wanted);
        sample
    }

    /// Finds the statements that would have the same words without the condition. That only matters
    /// if all runs have a lasting harm, which must not seem to be a matter of bad luck.
    fn mark_unconditional(&mut self, is_wanted: &dyn Fn(&OutcomeFact) -> bool) {
        let all_runs: RunSet = self.sampled_runs().collect();
        let is_of_all_runs = |it: &Statement<'_>| all_runs.iter().all(|run| it.runs.contains(run));
        let mut lasting = self.statements.iter().filter(|it| it.has_lasting_harm());
        if self.start.condition.is_none() || !lasting.any(is_of_all_runs) {
            return;
        }

        let any_start = ChosenStart {
            runs: all_runs.clone(),
            condition: None,
        };
        let pooled = Self::new(
            self.runs.clone(),
            any_start,
            self.describes_own_run,
            is_wanted,
        );
        for statement in &mut self.statements {
            let mut general = pooled.statements.iter().filter(|it| is_of_all_runs(it));
            statement.needs_no_condition = general.any(|it| it.sentence == statement.sentence);
        }
    }

    /// Groups the facts that have one key and are of one kind.
    fn group_facts(&self, is_wanted: &dyn Fn(&OutcomeFact) -> bool) -> Vec<AlikeFacts<'f>> {
        let mut by_key: FlatMap<FactKey<'f>, Vec<AlikeFacts<'f>>> = FlatMap::new();
        for (run, outcome) in self.runs.iter().enumerate() {
            for fact in &outcome.facts {
                if outcome.harm_of(fact).is_none() && !is_wanted(fact) {
                    continue;
                }

                let groups = by_key.entry(fact.key()).or_default();
                match groups.iter_mut().find(|it| it.first().reads_like(fact)) {
                    Some(group) => {
                        group.facts.push((run, fact));
                        group.runs.insert(run);
                    }
                    None => groups.push(AlikeFacts {
                        facts: vec![(run, fact)],
                        runs: [run].into(),
                    }),
                }
            }
        }
        by_key.into_values().flatten().collect()
    }

    /// Lets the facts of several services share a sentence, if the same described runs have them.
    fn merge_subjects(&self, groups: Vec<AlikeFacts<'f>>) -> Vec<AlikeFacts<'f>> {
        let described = |group: &AlikeFacts<'_>| -> Vec<usize> {
            let runs = group.runs.iter().copied();
            runs.filter(|&run| self.is_described(run)).collect()
        };
        let is_by_chance = |group: &AlikeFacts<'_>| group.runs.len() < self.runs.len();

        let mut merged: Vec<AlikeFacts<'f>> = Vec::new();
        for group in groups {
            let fact = group.first();
            let runs = described(&group);
            // Chance decides the names of some containers.
            let is_container = fact.topic == FactTopic::Container;

            let partner = merged.iter_mut().find(|earlier| {
                let first = earlier.first();
                if is_container {
                    return first.topic == fact.topic
                        && first.meaning == fact.meaning
                        && is_by_chance(earlier)
                        && is_by_chance(&group);
                }
                let has_same_words =
                    fact.harm.is_some() || (first.meaning == fact.meaning && fact.shape.is_none());
                first.is_like(fact)
                    && has_same_words
                    && !runs.is_empty()
                    && described(earlier) == runs
            });

            let Some(earlier) = partner else {
                merged.push(group);
                continue;
            };
            if is_container {
                earlier.runs.extend(group.runs);
            } else {
                earlier.runs.retain(|run| group.runs.contains(run));
            }
            earlier.facts.extend(group.facts);
        }
        merged
    }

    fn statement(&self, group: &AlikeFacts<'f>) -> Statement<'f> {
        let facts: Vec<&OutcomeFact> = self
            .described_values(&group.facts)
            .into_iter()
            .copied()
            .collect();
        let harms = group
            .facts
            .iter()
            .map(|&(run, fact)| (run, self.runs[run].harm_of(fact)))
            .collect::<Vec<_>>();
        let mut harms = self.described_values(&harms).into_iter().copied();

        let mut sentence = sentence::for_facts(&facts, SubjectScope::Each);
        if let Some(count) = self.count_if_all_stay_up(group) {
            sentence = answer::every_service_stays_up(count as u64);
        }

        // One sentence counts the failed requests of all runs, so it lasts only if they all do.
        let mut harm = harms.clone().max().flatten();
        if group.first().topic == FactTopic::Requests
            && let Some(harm) = &mut harm
        {
            harm.is_lasting = harms.all(|run_harm| run_harm.is_some_and(|it| it.is_lasting));
            if harm.is_lasting {
                sentence = answer::also_at_end(sentence);
            }
        }

        Statement {
            keys: group.facts.iter().map(|(_, fact)| fact.key()).collect(),
            harm,
            ..Statement::new(
                StatementBasis::Facts(group.first()),
                sentence,
                group.runs.clone(),
            )
        }
    }

    /// Returns the number of services, if a group says that all stay up and cannot name them all.
    fn count_if_all_stay_up(&self, group: &AlikeFacts<'f>) -> Option<usize> {
        let first = group.first();
        if first.meaning != FactValue::StaysUp || first.exits_with_zero {
            return None;
        }

        let services: FlatSet<&str> = group.facts.iter().map(|(_, it)| &*it.subject).collect();
        let facts = self.runs.iter().flat_map(|run| &run.facts);
        let mut outages = facts.filter(|it| it.topic == FactTopic::Outage);
        let are_all = outages.all(|it| services.contains(&it.subject.as_str()));
        (are_all && services.len() > NAME_COUNT_MAX).then_some(services.len())
    }

    fn on_refusals(&self) -> Vec<Statement<'f>> {
        let mut statements: Vec<Statement<'f>> = Vec::new();
        for (run, outcome) in self.runs.iter().enumerate() {
            for refusal in &outcome.refusals {
                match statements.iter_mut().find(|it| it.sentence == *refusal) {
                    Some(statement) => statement.runs.extend([run]),
                    None => statements.push(Statement {
                        harm: Some(FactHarm::passing(FindingSeverity::Medium)),
                        ..Statement::new(StatementBasis::Refusal, refusal.clone(), [run].into())
                    }),
                }
            }
        }
        statements
    }
}

/// Facts that one sentence can state, each with its run.
struct AlikeFacts<'f> {
    facts: Vec<(usize, &'f OutcomeFact)>,
    /// The runs of which the whole sentence is true.
    runs: RunSet,
}

impl<'f> AlikeFacts<'f> {
    fn first(&self) -> &'f OutcomeFact {
        self.facts[0].1
    }
}

/// Gives a restart loop the sentence of its tasks, which also says how many they are.
fn count_looping_tasks(statements: &mut Vec<Statement<'_>>) {
    let is_loop = |it: &Statement<'_>| it.fact().is_some_and(OutcomeFact::is_loop);
    let has_looping_tasks = |it: &Statement<'_>| {
        matches!(
            it.basis,
            StatementBasis::Tasks(TaskFate::KeepsFailing | TaskFate::KeepsCompleting)
        )
    };

    if let Some(tasks) = statements.iter().position(has_looping_tasks)
        && let Some(harm) = statements.iter().position(is_loop)
        && statements[tasks].runs == statements[harm].runs
    {
        statements[harm].sentence = statements[tasks].sentence.clone();
        statements.remove(tasks);
    }
}
