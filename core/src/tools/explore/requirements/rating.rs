//! Builds the findings of a search from the problems seen in its runs, and from the requirements
//! that the runs violate.

use super::requirement::{Cost, MonitoredRequirement, Requirement};
use super::slow_nodes;
use crate::base::collections::FlatMap;
use crate::run::report::finding::{
    FindingKind, FindingSeverity, RatedFinding, SwarmFinding, worst_first,
};
use crate::run::report::verdict::Verdict;
use crate::state::message::finding;

/// Returns the findings in `seen` that are new or worse compared with the run without failures and
/// operations.
pub(crate) fn beyond(baseline: &[SwarmFinding], mut seen: Vec<SwarmFinding>) -> Vec<SwarmFinding> {
    seen.retain(|it| {
        let mut known = baseline.iter().filter(|known| known.is_like(it));
        known.all(|known| known.harm() < it.harm() || known.failed_count < it.failed_count)
    });
    seen
}

/// Collects the worst finding of each kind and subject.
pub(crate) fn worst_of<'f>(seen: impl Iterator<Item = &'f SwarmFinding>) -> Vec<SwarmFinding> {
    let mut worst: FlatMap<_, &SwarmFinding> = FlatMap::new();
    for one in seen {
        let known = worst.entry((one.kind, &one.subject)).or_insert(one);
        if known.harm() < one.harm() {
            *known = one;
        }
    }
    worst_first(worst.into_values().cloned().collect())
}

/// Rates the findings of a search. `baseline` has the findings of the run without failures, and
/// `worst` those of the other runs. A finding fails the search if it violates a requirement,
/// reports lost data, or reports missing tasks in the baseline.
pub(crate) fn rated(
    baseline: &[SwarmFinding],
    worst: &[&SwarmFinding],
    violated: &[(&MonitoredRequirement, Cost)],
) -> Vec<RatedFinding> {
    let all = worst_of(worst.iter().copied().chain(baseline));
    let of_requirement = |monitored: &MonitoredRequirement, cost: &Cost| {
        let (requirement, (word, kinds)) = (&monitored.requirement, monitored.requirement.kinds());
        let is_own = |it: &&SwarmFinding| requirement.is_about(it) && !it.needs_slow_node;
        let former = former_severity(requirement, cost);
        let mut own: Vec<SwarmFinding> = all.iter().filter(is_own).cloned().collect();
        if own.is_empty() {
            // Create a finding for the violation, since the runs reported none. `SwarmObserver`
            // does not evaluate expectations, and a run may have been stopped, or stored by an
            // earlier version.
            let message = finding::violated(requirement.title(), cost.message.clone());
            let mut one = SwarmFinding::new(kinds[0], requirement.subject(), message).rated(former);
            one.remedy.clone_from(&cost.remedy);
            own.push(one);
        }
        let own = own.into_iter().enumerate().map(|(index, it)| match index {
            0 => RatedFinding::from(it).of_requirement(word),
            _ => it.into(),
        });
        own.map(|it| it.with_former_rating(word, former))
            .collect::<Vec<_>>()
    };
    let mut found: Vec<RatedFinding> = Vec::new();
    for (monitored, cost) in violated {
        let twin = violated.iter().find(|(other, _)| monitored.repeats(other));
        let twin = twin.and_then(|(other, cost)| of_requirement(other, cost).into_iter().next());
        let mut own = of_requirement(monitored, cost);
        own[0].repeats = twin.map(|it| (it.kind, it.subject));
        found.append(&mut own);
    }
    for one in baseline.iter().filter(|it| it.kind.is_shortage()) {
        let (word, former) = match one.kind {
            FindingKind::Loop => ("loop", FindingSeverity::High),
            _ => ("short", one.severity),
        };
        let one = RatedFinding::from(one.clone()).called(word);
        found.push(one.with_former_rating(word, former).failing(true));
    }
    for one in all {
        let is_reported = |it: &RatedFinding| {
            (it.kind, &it.subject) == (one.kind, &one.subject) && it.severity >= one.severity
        };
        // An expectation of the user's own counts in every run, so it may have reported a marked
        // outage already.
        let is_expected = |(it, _): &(&MonitoredRequirement, Cost)| {
            one.needs_slow_node && it.counts_tasks() && it.services().contains(&&*one.subject.name)
        };
        if !found.iter().any(is_reported) && !violated.iter().any(is_expected) {
            let fails = one.kind == FindingKind::DataLeftBehind;
            // A marked finding has the ID of its requirement, under which files of version 0.4
            // accept it.
            let word = slow_nodes::requirement_word(one.kind).filter(|_| one.needs_slow_node);
            let word = word.unwrap_or(one.kind.as_str());
            found.push(RatedFinding::from(one).called(word).failing(fails));
        }
    }
    found
}

/// How version 0.2 rated a violation.
const fn former_severity(requirement: &Requirement, cost: &Cost) -> FindingSeverity {
    match requirement {
        Requirement::Expected { .. } => FindingSeverity::High,
        Requirement::Served { .. } => FindingSeverity::of_outage(cost.size),
        Requirement::Recovers { .. } | Requirement::KeepsData { .. } => FindingSeverity::Critical,
        Requirement::Alone { .. } | Requirement::Updated { .. } | Requirement::Answered { .. } => {
            FindingSeverity::Medium
        }
    }
}

/// Notes in the verdict that `count` runs were only checked against the requirements, as in a
/// resumed older search.
pub(crate) fn note_unobserved(verdict: &mut Verdict, count: usize) {
    verdict.cut_short.extend((count > 0).then(|| {
        format!("{count} of the runs were checked only for their requirements, and not for other problems such as lost data")
    }));
}
