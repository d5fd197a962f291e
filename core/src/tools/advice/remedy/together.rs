//! Makes one fix for each service of the changes that were tested together.

use std::mem::discriminant;

use super::joint_edits::joined_stack_line;
use super::{RemedyChange, TrialCluster, joined_edits};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::run::report::finding::{Advice, PlannedFix, StackEdit};
use crate::state::model::SpecEdit;
use crate::swarm::restart_risk::RestartRisk;

/// A change that has removed a finding.
pub(crate) struct ChosenChange<'c> {
    pub(crate) finding_id: &'c str,
    pub(crate) change: &'c RemedyChange,
    /// The change with its costs, but without its edits of stack files.
    pub(crate) advice: Advice,
}

/// Whether two edits of one service set the same key to different values, or ask for opposites.
fn edits_conflict(one: &SpecEdit, other: &SpecEdit) -> bool {
    use SpecEdit::{Constraint, PerNode, Repair, Replicas, Spread};

    match (one, other) {
        _ if one == other => false,
        (Replicas(..), PerNode(_) | Constraint(_)) | (PerNode(_) | Constraint(_), Replicas(..)) => {
            true
        }
        (Repair(one), Repair(other)) => discriminant(one) == discriminant(other),
        (Spread(_), Spread(_)) => false,
        _ => discriminant(one) == discriminant(other),
    }
}

impl RemedyChange {
    /// Whether two different changes cannot both be made.
    pub(crate) fn works_against(&self, other: &Self) -> bool {
        if let (
            Self::Client { name, .. },
            Self::Client {
                name: other_name, ..
            },
        ) = (self, other)
        {
            return self != other && name == other_name;
        }
        if self.service().is_none() && other.service().is_none() {
            return self != other && discriminant(self) == discriminant(other);
        }

        let other_edits = other.spec_edits();
        self.spec_edits().iter().any(|(service, edit)| {
            let mut of_service = other_edits.iter().filter(|(it, _)| it == service);
            of_service.any(|(_, other_edit)| edits_conflict(edit, other_edit))
        })
    }

    /// Whether two changes do the same, each to its own service.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Spec(_, edits), Self::Spec(_, other_edits)) => edits == other_edits,
            (Self::Pin { .. }, Self::Pin { .. }) => true,
            _ => self == other,
        }
    }
}

/// The changes of one service, or one change of the cluster, with the findings that they remove.
#[derive(Default)]
struct ChangeSet<'c> {
    changes: Vec<&'c RemedyChange>,
    /// How each of the changes may lose data. One that may is kept apart from one that cannot.
    risks: Vec<RestartRisk>,
    /// The advice for each of `changes`.
    advice: Vec<Advice>,
    finding_ids: Vec<String>,
    /// The advice for each of `finding_ids`.
    advice_by_finding: Vec<Advice>,
}

impl ChangeSet<'_> {
    fn takes(&self, change: &RemedyChange, risks: &[RestartRisk]) -> bool {
        let first = self.changes[0];
        let is_of_same_service = first.service().is_some() && first.service() == change.service();
        first == change || is_of_same_service && self.risks == risks
    }

    /// Returns the sentences on the costs of all changes, and then those on their assumptions.
    fn caveats(&self) -> Vec<String> {
        let costs = self.advice.iter().flat_map(Advice::cost_lines);
        let assumptions = self.advice.iter().filter_map(Advice::assumption_line);
        costs.chain(assumptions).collect()
    }

    fn is_like(&self, other: &Self) -> bool {
        let mut pairs = self.changes.iter().zip(&other.changes);
        self.changes.len() == other.changes.len()
            && self.risks == other.risks
            && pairs.all(|(one, other)| one.is_like(other))
    }

    /// Describes the changes as one. A pin comes first in the command, since a task that restarts
    /// before it may leave its data.
    fn joined(&self) -> Advice {
        let mut parts = self.advice.clone();
        parts.order_by_key(|part| part.preparation.is_none());
        let has_all_commands = parts.iter().all(|part| part.command.is_some());

        Advice {
            command: if has_all_commands {
                joined_advice(&parts).command
            } else {
                None
            },
            ..joined_advice(&self.advice)
        }
    }
}

impl TrialCluster<'_> {
    /// Returns a fix for each changed service and for each other change, in the order of `chosen`.
    /// The changes of a service that may lose its data are a fix of their own.
    pub(crate) fn planned_fixes(&self, chosen: Vec<ChosenChange<'_>>) -> Vec<PlannedFix> {
        let pinned: Vec<&str> = chosen
            .iter()
            .filter(|it| matches!(it.change, RemedyChange::Pin { .. }))
            .filter_map(|it| it.change.service())
            .collect();

        let mut sets: Vec<ChangeSet<'_>> = Vec::new();
        for ChosenChange {
            finding_id,
            change,
            mut advice,
        } in chosen
        {
            // The pin of a service is a part of the same fix, and keeps its new task in place.
            let risks_alone = self.risks(change);
            let risks = if change.service().is_some_and(|it| pinned.contains(&it)) {
                risks_alone.clone().after_pin()
            } else {
                risks_alone.clone()
            };

            let index = sets
                .iter()
                .position(|set| set.takes(change, &risks.of_advice));
            let index = index.unwrap_or_else(|| {
                sets.push(ChangeSet {
                    risks: risks.of_advice.clone(),
                    ..ChangeSet::default()
                });
                sets.len() - 1
            });

            let set = &mut sets[index];
            if !set.changes.contains(&change) {
                let mut part = advice.clone();
                self.add_instructions(&mut part, change, &risks);
                if !set.changes.is_empty() {
                    // The first change of a fix has the conditions for all.
                    part.what.clone_from(&advice.what);
                }
                set.changes.push(change);
                set.advice.push(part);
            }

            self.add_instructions(&mut advice, change, &risks_alone);
            set.finding_ids.push(finding_id.to_owned());
            set.advice_by_finding.push(advice);
        }

        let mut fixes = Vec::new();
        for (index, set) in sets.iter().enumerate() {
            fixes.push(PlannedFix {
                service: set.changes[0].service().map(str::to_owned),
                answers: set.finding_ids.clone(),
                also_removes: Vec::new(),
                change: set.joined(),
                changes_by_answer: set.advice_by_finding.clone(),
                caveats: set.caveats(),
                group: sets.iter().position(|it| it.is_like(set)).unwrap_or(index),
            });
        }
        gather_edits_outside_services(&mut fixes);
        fixes
    }
}

/// Describes several changes of one service as one.
fn joined_advice(parts: &[Advice]) -> Advice {
    let distinct = |texts: fn(&Advice) -> &[String]| -> Vec<String> {
        let mut seen = FlatSet::new();
        let all = parts.iter().flat_map(texts);
        all.filter(|&it| seen.insert(it)).cloned().collect()
    };
    let joined = |texts: fn(&Advice) -> &[String], separator: &str| {
        Some(distinct(texts).join(separator)).filter(|it| !it.is_empty())
    };

    Advice {
        what: as_one_sentence(&distinct(|it| std::slice::from_ref(&it.what))),
        command: joined(|it| it.command.as_slice(), " && "),
        stack_line: joined_stack_line(&distinct(|it| it.stack_line.as_slice())),
        costs: distinct(|it| &it.costs),
        assumes: joined(|it| it.assumes.as_slice(), ", and that "),
        preparation: joined(|it| it.preparation.as_slice(), " && "),
        edits: joined_edits(parts.iter().flat_map(|it| it.edits.clone())),
        settings: distinct(|it| &it.settings),
        adds: distinct(|it| &it.adds),
        ..parts[0].clone()
    }
}

/// Joins clauses by commas, with "and" before the last one.
fn as_one_sentence(clauses: &[String]) -> String {
    match clauses {
        [first @ .., last] if !first.is_empty() => format!("{}, and {last}", first.join(", ")),
        _ => clauses.concat(),
    }
}

/// Moves the edits of a file's `version` and `volumes` to the first fix that has one. Typed one
/// after the other, they would replace each other.
fn gather_edits_outside_services(fixes: &mut [PlannedFix]) {
    let is_top_level = |edit: &StackEdit| edit.path.is_empty();
    let has_one = |fix: &PlannedFix| fix.change.edits.iter().any(is_top_level);
    let Some(first) = fixes.iter().position(has_one) else {
        return;
    };

    let mut gathered = Vec::new();
    for fix in &mut *fixes {
        gathered.extend(fix.change.edits.extract_if(.., |edit| is_top_level(edit)));
    }
    fixes[first].change.edits.extend(joined_edits(gathered));
}
