//! Chooses which faults a check injects in each run: single faults, or a sample of them, and random
//! combinations.

use super::check::Search;
use crate::base::collections::{BTreeSet, FlatMap, FlatSet, StableSort as _};
use crate::base::rng::Stream;
use crate::base::time::{MINUTE, SimTime};
use crate::run::scenario::{Action, ParsedScenario, Scenario};
use crate::state::message::listed;
use crate::tools::batch::from_line;
use crate::tools::explore::requirements::baseline;
use crate::tools::explore::requirements::fault::{Case, Mishap, Target, TimedFault};
use crate::tools::explore::requirements::unrelated::Unrelated;
use crate::tools::explore::scheduler::draws::permuted_index;
use crate::tools::explore::scheduler::random::pick;
use crate::tools::rehearse::{FailureDomain, without_reads};

/// After this many random attempts in a row yield no new combination of faults, all combinations
/// count as found.
const MISS_COUNT_MAX: usize = 200_000;

/// The search for a new combination gives up sooner on a small cluster: after this many attempts
/// for each single fault and each known combination.
const MISS_COUNT_PER_CASE: usize = 20;

/// The time from the repair of a fault to the next one.
const PAUSE_NS: u64 = MINUTE;

/// The version of the rules by which a check without `--depth` chooses its faults. The earlier
/// versions are only used to resume batches that they have stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CaseList {
    /// The rules of version 0.1.0. They add no faults for expectations that begin late, and no
    /// fault after a repair.
    FirstVersion,
    /// The rules of version 0.2.0. They keep read-only steps, and take zones only from the initial
    /// node labels.
    SecondVersion,
    Current,
}

impl CaseList {
    /// Returns the case list that a stored batch uses, given its first record. An empty record
    /// means a new batch.
    pub(crate) fn continuing(first_record: &str) -> Self {
        match from_line::<serde_json::Value>(first_record) {
            Ok(it) if it.get("job").is_none() => Self::FirstVersion,
            Ok(it) if it.get("findings").is_none() => Self::SecondVersion,
            _ => Self::Current,
        }
    }

    /// Returns the scenario that the search runs. The current version drops commands that only
    /// read.
    pub(crate) fn scenario(self, scenario: &ParsedScenario) -> ParsedScenario {
        match self {
            Self::Current => without_reads(scenario),
            Self::FirstVersion | Self::SecondVersion => scenario.clone(),
        }
    }
}

/// Returns all single faults in order of time. Skips a fault if the scenario runs a command on its
/// node before the repair. Also returns the moments with skipped faults, and a note for the report
/// that names their nodes and zones.
pub(crate) fn single_faults(
    scenario: &Scenario,
    run: &baseline::BaselineRun,
    search: &Search,
    list: CaseList,
) -> (Vec<TimedFault>, Vec<SimTime>, Option<String>) {
    let mut faults = Vec::new();
    let kinds = |target: Target| {
        let kinds = search.kinds.iter().copied();
        kinds.filter(move |kind| kind.target() == target)
    };
    let first = FailureDomain::among(scenario.nodes.iter().map(|it| (&*it.name, &it.labels)));
    let (mut spared, mut spared_moments) = (FlatSet::<&str>::new(), Vec::new());
    for moment in &run.moments {
        let until_ns = moment.at + search.lasting_ns;
        let typed_at = scenario.steps.iter().filter_map(|step| match &step.action {
            Action::Run { on, .. } if (moment.at..=until_ns).contains(&step.at) => Some(on),
            _ => None,
        });
        let typed_at: FlatSet<&String> = typed_at.collect();
        let nodes = scenario.nodes.iter().map(|node| &node.name);
        let nodes = nodes.map(|name| (Target::Node, name, std::slice::from_ref(name)));
        let domains = if list == CaseList::Current {
            &moment.domains
        } else {
            &first
        };
        // If several labels select the same nodes, only the first label counts as a zone.
        let mut seen = FlatSet::new();
        let zones = domains
            .iter()
            .filter(|it| it.is_part && seen.insert(&it.nodes));
        let zones = zones.map(|it| (Target::Zone, &it.label, &it.nodes[..]));
        let tasks = moment
            .running
            .iter()
            .map(|name| (Target::Task, name, &[][..]));
        let mut spares = false;
        for (target, subject, nodes) in nodes.chain(zones).chain(tasks) {
            for kind in kinds(target) {
                if nodes.iter().any(|it| typed_at.contains(&it)) {
                    spared.insert(subject);
                    spares = true;
                    continue;
                }
                faults.push(TimedFault {
                    at_ns: moment.at,
                    until_ns: if target == Target::Task {
                        moment.at
                    } else {
                        until_ns
                    },
                    mishap: Mishap {
                        kind,
                        subject: subject.clone(),
                    },
                });
            }
        }
        spared_moments.extend(spares.then_some(moment.at));
    }
    let spared_count = spared_moments.len();
    let spared: Vec<&str> = spared.into_iter().collect();
    let unknown = (spared_count > 0 && search.fault_count_max > 0).then(|| {
        format!(
            "a failure of {} was not tested at {spared_count} of {} moments, because a command runs on that node before it would be back",
            listed(&spared),
            run.moments.len()
        )
    });
    (faults, spared_moments, unknown)
}

/// Estimates how many cases [`cases`] returns, and how many single-fault cases it has to list to
/// choose them.
pub(crate) fn counts(single_faults: &[TimedFault], search: &Search) -> (u64, u64) {
    let most = search.run_count_max as u64;
    let seeds = search.seed_count.max(1).min(most);
    if search.fault_count_max == 0 || seeds == most {
        return (seeds, 0);
    }
    let mut each = 1 + single_faults.len() as u64;
    if search.fault_count_max > 1 {
        let last_at = single_faults.last().map(|it| it.at_ns);
        let last = single_faults.iter().filter(|it| Some(it.at_ns) == last_at);
        each = each.saturating_add((last.count() as u64).saturating_pow(2));
    }
    for (index, first) in single_faults.iter().enumerate() {
        let overlapping =
            single_faults[index + 1..].partition_point(|it| it.at_ns <= first.until_ns);
        let mut ways = 1_u64;
        for others in 1..search.fault_count_max.min(overlapping + 1) {
            ways = ways.saturating_mul((overlapping + 1 - others) as u64) / others as u64;
            each = each.saturating_add(ways);
        }
    }
    let alone = seeds.saturating_mul(single_faults.len() as u64);
    (seeds.saturating_mul(each).min(most), alone)
}

/// Lists the runs of a check whose seeds decide ties and timing: first no fault, then every single
/// fault with every seed, then random combinations. If the single faults exceed the run limit, they
/// are sampled and there are no combinations.
pub(crate) fn cases(
    single_faults: &[TimedFault],
    seeds: &[u64],
    search: &Search,
    list: CaseList,
    unrelated: &Unrelated,
) -> Vec<Case> {
    let mut lots = Stream::new(seeds.first().copied().unwrap_or_default(), "explore");
    let case = |seed, faults| Case { seed, faults };
    let mut cases: Vec<Case> = seeds.iter().map(|&seed| case(seed, Vec::new())).collect();
    let left = search.run_count_max - cases.len();
    if search.fault_count_max == 0 || left == 0 {
        return cases;
    }
    let alone = single_faults
        .iter()
        .flat_map(|fault| seeds.iter().map(move |&seed| (seed, fault)));
    let mut alone: Vec<(u64, &TimedFault)> = alone.collect();
    let is_sampled = alone.len() > left;
    if is_sampled {
        lots.shuffle(&mut alone);
        alone = order_by_diversity(alone);
        alone.order_by_key(|it| unrelated.has_failure(&it.1.mishap));
        alone.truncate(left);
    }
    cases.extend(
        alone
            .into_iter()
            .map(|(seed, fault)| case(seed, vec![fault.clone()])),
    );
    if is_sampled {
        cases.order();
        return cases;
    }
    let left = search.run_count_max - cases.len();
    cases.extend(match list {
        _ if search.fault_count_max == 1 => Vec::new(),
        CaseList::Current => {
            let mut several = combinations(single_faults, seeds, search.fault_count_max, left);
            several.order_by(Case::report_order);
            several
        }
        _ => stored_combinations(single_faults, seeds, search, (list, left), &mut lots),
    });
    cases
}

/// Returns up to `most` cases with several faults. Each number of faults at once and pairs in a row
/// take turns, so that a longer list contains a shorter one.
pub(crate) fn combinations(
    single_faults: &[TimedFault],
    seeds: &[u64],
    fault_count_max: usize,
    most: usize,
) -> Vec<Case> {
    if fault_count_max < 2 {
        return Vec::new();
    }
    let (by_subject, last) = (&by_subject(single_faults), latest(single_faults));
    let lots = |count: usize| Stream::new(seeds[0], &format!("{count} faults"));
    let pair_count = pair_count(last, seeds);
    let offset = lots(1).below(pair_count);
    let pairs = (0..pair_count)
        .map(|it| consecutive_fault_case(last, seeds, permuted_index(pair_count, offset, it)));
    let mut sources: Vec<Box<dyn Iterator<Item = Case>>> = Vec::new();
    for count in 2..=fault_count_max.min(by_subject.len()) {
        let (mut lots, mut known) = (lots(count), BTreeSet::new());
        let next = move || {
            let miss_count =
                MISS_COUNT_MAX.min((known.len() + single_faults.len()) * MISS_COUNT_PER_CASE);
            (0..miss_count).find_map(|_| {
                let seed = seeds[pick(&mut lots, seeds.len())];
                let faults = together(single_faults, by_subject, count, &mut lots)?;
                Some(Case { seed, faults }).filter(|it| known.insert(it.clone()))
            })
        };
        sources.push(Box::new(std::iter::from_fn(next)));
    }
    sources.push(Box::new(pairs));
    let mut cases = Vec::new();
    while cases.len() < most && !sources.is_empty() {
        sources.retain_mut(|it| it.next().map(|case| cases.push(case)).is_some());
    }
    cases.truncate(most);
    cases
}

/// Returns the up to `most` cases with several faults that an earlier version has listed.
fn stored_combinations(
    single_faults: &[TimedFault],
    seeds: &[u64],
    search: &Search,
    (list, most): (CaseList, usize),
    lots: &mut Stream,
) -> Vec<Case> {
    let (by_subject, last) = (by_subject(single_faults), latest(single_faults));
    // Pick distinct pairs in a row at random, with Floyd's algorithm.
    let (pair_count, mut numbers) = (pair_count(last, seeds), BTreeSet::new());
    let wanted = if list == CaseList::FirstVersion {
        0
    } else {
        most / search.fault_count_max
    };
    for bound in pair_count.saturating_sub(wanted as u64)..pair_count {
        if !numbers.insert(lots.below(bound + 1)) {
            numbers.insert(bound);
        }
    }
    let mut cases: Vec<Case> = numbers
        .into_iter()
        .map(|it| consecutive_fault_case(last, seeds, it))
        .collect();
    for count in 2..=search.fault_count_max {
        let left = (most - cases.len()) / (search.fault_count_max + 1 - count);
        let mut known: BTreeSet<Case> = BTreeSet::new();
        let mut miss_count = 0;
        // Allow twice as many attempts as needed, because some combinations come up more than once.
        for _ in 0..left.saturating_mul(2) {
            if known.len() >= left || miss_count >= MISS_COUNT_MAX {
                break;
            }
            let seed = seeds[pick(lots, seeds.len())];
            let faults = together(single_faults, &by_subject, count, lots);
            let is_new = faults.is_some_and(|faults| known.insert(Case { seed, faults }));
            miss_count = if is_new { 0 } else { miss_count + 1 };
        }
        cases.extend(known);
    }
    cases
}

/// Maps each target to the indexes of its faults in `single_faults`.
fn by_subject(single_faults: &[TimedFault]) -> FlatMap<&str, Vec<usize>> {
    let mut all: FlatMap<&str, Vec<usize>> = FlatMap::new();
    for (index, fault) in single_faults.iter().enumerate() {
        all.entry(&fault.mishap.subject).or_default().push(index);
    }
    all
}

/// Returns the faults of the latest moment.
fn latest(single_faults: &[TimedFault]) -> &[TimedFault] {
    let last_at = single_faults.last().map(|it| it.at_ns);
    &single_faults[single_faults.partition_point(|it| Some(it.at_ns) < last_at)..]
}

/// Returns the number of cases that [`consecutive_fault_case`] has.
fn pair_count(last: &[TimedFault], seeds: &[u64]) -> u64 {
    (last.len() as u64)
        .saturating_pow(2)
        .saturating_mul(seeds.len() as u64)
}

/// Returns the case with this number among those with two of the faults in `last`, the second after
/// the repair of the first.
fn consecutive_fault_case(last: &[TimedFault], seeds: &[u64], mut number: u64) -> Case {
    let mut digit = |base: usize| {
        let digit = number % base as u64;
        number /= base as u64;
        usize::try_from(digit).unwrap_or(0)
    };
    let (second, first, seed) = (
        &last[digit(last.len())],
        &last[digit(last.len())],
        seeds[digit(seeds.len())],
    );
    let at_ns = first.until_ns + PAUSE_NS;
    let second = TimedFault {
        at_ns,
        until_ns: at_ns + second.until_ns.since(second.at_ns),
        mishap: second.mishap.clone(),
    };
    Case {
        seed,
        faults: vec![first.clone(), second],
    }
}

/// Orders pairs of a seed and a fault so that each kind and target comes once before any comes
/// again. Within each round, zone failures come first, because they are few and matter most.
fn order_by_diversity(cases: Vec<(u64, &TimedFault)>) -> Vec<(u64, &TimedFault)> {
    let mut counts: FlatMap<&Mishap, usize> = FlatMap::new();
    let mut rounds = Vec::new();
    for (seed, fault) in cases {
        let count = counts.entry(&fault.mishap).or_default();
        let is_zone = fault.mishap.kind.target() == Target::Zone;
        rounds.push(((*count, !is_zone), (seed, fault)));
        *count += 1;
    }
    rounds.order_by_key(|(round, _)| *round);
    rounds.into_iter().map(|(_, case)| case).collect()
}

/// Picks `count` random faults that overlap in time and have different targets. None if too few
/// overlap with the first pick.
fn together(
    single_faults: &[TimedFault],
    by_subject: &FlatMap<&str, Vec<usize>>,
    count: usize,
    lots: &mut Stream,
) -> Option<Vec<TimedFault>> {
    let first = single_faults.get(pick(lots, single_faults.len()))?;
    let start = single_faults.partition_point(|other| other.at_ns < first.at_ns);
    let overlapping = start..single_faults.partition_point(|other| other.at_ns <= first.until_ns);
    let mut faults = vec![first.clone()];
    let mut excluded: Vec<usize> = Vec::new();
    for _ in 1..count {
        let same = by_subject.get(faults.last()?.mishap.subject.as_str())?;
        excluded.extend(same.iter().filter(|index| overlapping.contains(index)));
        excluded.order();
        let mut index = start + pick(lots, overlapping.len() - excluded.len());
        for &skipped in &excluded {
            index += usize::from(skipped <= index);
        }
        faults.push(single_faults[..overlapping.end].get(index)?.clone());
    }
    faults.order();
    Some(faults)
}
