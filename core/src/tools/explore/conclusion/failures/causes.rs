//! Groups the findings of `check` by the node, zone or process that fails, the worst first.

use super::findings::{Findings, Way};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::tools::explore::requirements::fault::{Kind, Mishap, Target};
use crate::tools::explore::requirements::requirement::{Cost, Requirement};

/// The part of the cluster that fails. All task processes count as one part, since a restart is the
/// same on every node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FailingPart<'f> {
    Nothing,
    Node(&'f str),
    Zone(&'f str),
    Process,
    Several(&'f [Mishap]),
    /// Two failures, of which the second begins after the first was repaired.
    InARow(&'f Mishap, &'f Mishap),
}

impl<'f> FailingPart<'f> {
    fn of(way: &'f Way) -> Self {
        match &way.mishaps[..] {
            [first, second] if matches!(&way.worst.faults[..], [a, b] if a.until_ns < b.at_ns) => {
                Self::InARow(first, second)
            }
            [] => Self::Nothing,
            [failure] => match failure.kind.target() {
                Target::Node => Self::Node(&failure.subject),
                Target::Zone => Self::Zone(&failure.subject),
                Target::Task => Self::Process,
            },
            several => Self::Several(several),
        }
    }
}

/// The worst effect that the failure of one node, zone or process has on one requirement.
pub(crate) struct FaultEffect<'f> {
    pub(crate) requirement: &'f Requirement,
    /// The index of the requirement, and the index of the [`Way`] that has the worst case.
    pub(crate) worst: (usize, usize),
    pub(crate) cost: &'f Cost,
    pub(crate) kinds: FlatSet<Kind>,
}

impl<'f> FaultEffect<'f> {
    fn add(&mut self, index: usize, way: &'f Way) {
        self.kinds.extend(way.mishaps.iter().map(|one| one.kind));
        if way.cost.size > self.cost.size {
            (self.cost, self.worst.1) = (&way.cost, index);
        }
    }
}

/// A failing part of the cluster with its effects on the requirements, the worst first.
pub(crate) struct EffectGroup<'f> {
    pub(crate) cause: FailingPart<'f>,
    pub(crate) effects: Vec<FaultEffect<'f>>,
}

impl EffectGroup<'_> {
    /// Returns a sort key that is greater for worse groups. Violations without any failure weigh
    /// most, then permanent effects, then the total duration of the effects.
    fn harm(&self) -> (bool, usize, u64, usize) {
        let is_lasting = |effect: &&FaultEffect<'_>| match effect.requirement {
            Requirement::Recovers { .. }
            | Requirement::Updated { .. }
            | Requirement::KeepsData { .. } => true,
            Requirement::Expected { .. } => effect.cost.size == 0,
            _ => false,
        };
        let lasting = self.effects.iter().filter(is_lasting).count();
        let durations = self
            .effects
            .iter()
            .filter(|effect| !matches!(effect.requirement, Requirement::Answered { .. }));
        let sum_ns = durations.map(|effect| effect.cost.size).sum();
        let is_baseline = self.cause == FailingPart::Nothing;
        (is_baseline, lasting, sum_ns, self.effects.len())
    }
}

/// Groups the violated requirements by the part of the cluster that fails, the worst group first.
pub(crate) fn groups(findings: &Findings) -> Vec<EffectGroup<'_>> {
    let mut groups: FlatMap<FailingPart<'_>, FlatMap<usize, FaultEffect<'_>>> = FlatMap::new();
    for (number, finding) in findings.promises.iter().enumerate() {
        // If the requirement is violated even without a failure, no failure is blamed for it.
        let is_baseline = finding.ways.iter().any(|way| way.mishaps.is_empty());
        let ways = finding.ways.iter().enumerate();
        for (index, way) in ways.filter(|(_, way)| !is_baseline || way.mishaps.is_empty()) {
            let effects = groups.entry(FailingPart::of(way)).or_default();
            let effect = effects.entry(number).or_insert_with(|| FaultEffect {
                requirement: &finding.promise,
                cost: &way.cost,
                worst: (number, index),
                kinds: FlatSet::new(),
            });
            effect.add(index, way);
        }
    }
    let groups = groups.into_iter().map(|(cause, effects)| {
        let is_shown = |number: &usize| {
            let twin = findings.repeated_by(*number);
            !twin.is_some_and(|it| effects.contains_key(&it))
        };
        let shown: FlatSet<usize> = effects.keys().copied().filter(is_shown).collect();
        let effects = effects
            .into_values()
            .filter(|it| shown.contains(&it.worst.0));
        let mut effects: Vec<FaultEffect<'_>> = effects.collect();
        effects.order_by_key(|it| {
            let keeps_data = matches!(it.requirement, Requirement::KeepsData { .. });
            std::cmp::Reverse((keeps_data, it.cost.size))
        });
        EffectGroup { cause, effects }
    });
    let mut groups: Vec<EffectGroup<'_>> = groups.collect();
    groups.order_by(|a, b| b.harm().cmp(&a.harm()));
    groups
}
