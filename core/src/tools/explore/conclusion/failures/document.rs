//! The findings of `check` as a document: grouped by what fails, the worst first.

use std::fmt::Write as _;

use super::causes::{EffectGroup, FailingPart, FaultEffect, groups};
use super::findings::Findings;
use super::odds::FailureSetIndex;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::time::{briefly, format_duration};
use crate::run::report::certainty::grouped;
use crate::run::report::document::{Document, ListItem, Rating};
use crate::run::report::problems::ProblemSeverity;
use crate::state::message::{NAME_COUNT_MAX, listed};
use crate::tools::explore::conclusion::report::{
    Extent, RequirementResult, SearchSummary, is_problem, rare_item,
};
use crate::tools::explore::requirements::fault::{Kind, Mishap};
use crate::tools::explore::requirements::requirement::Requirement;

/// A chain of causes takes about as many lines as this many failures, so a report shows fewer.
const FAILURES_PER_CHAIN: usize = 3;

impl FailingPart<'_> {
    fn text(self) -> String {
        match self {
            Self::Nothing => "Without any failure".to_owned(),
            Self::Node(name) => format!("If {name} fails"),
            Self::Zone(label) => format!("If all nodes with {label} fail"),
            Self::Process => "If the process of a task ends".to_owned(),
            Self::InARow(first, second) => format!("If {first}, and after its repair {second}"),
            Self::Several(failures) => {
                let failures: Vec<String> = failures.iter().map(Mishap::to_string).collect();
                format!("If {}", failures.join(" and "))
            }
        }
    }
}

impl FaultEffect<'_> {
    /// Says what happens to the subject of the requirement.
    fn text(&self) -> String {
        let lasting = || format_duration(briefly(self.cost.size));
        let cost = &self.cost.text;
        match self.requirement {
            Requirement::Served { service } => format!("{service} is down for {}", lasting()),
            Requirement::Alone { service } => format!("{service} runs twice for {}", lasting()),
            Requirement::Recovers { service } => format!("{service} does not recover ({cost})"),
            Requirement::Updated { service } => {
                format!("the update of {service} does not complete ({cost})")
            }
            Requirement::Answered { client } => format!("requests fail for {client} ({cost})"),
            Requirement::Expected { claim, .. } => {
                format!("`{claim}` does not hold (observed: {cost})")
            }
            Requirement::KeepsData { .. } => cost.clone(),
        }
    }
}

/// Names the kind of harm that violating a requirement does, such as `an outage`. The report uses
/// the name to label advice, and lists effects with the same name on one line.
fn heading(requirement: &Requirement) -> String {
    match requirement {
        Requirement::Served { .. } => "an outage".to_owned(),
        Requirement::Alone { .. } => "a task that runs twice".to_owned(),
        Requirement::Recovers { .. } => "a service that does not recover".to_owned(),
        Requirement::Updated { .. } => "an update that does not complete".to_owned(),
        Requirement::Answered { .. } => "failed requests".to_owned(),
        Requirement::KeepsData { .. } => "data that is left behind".to_owned(),
        Requirement::Expected { claim, .. } => claim.clone(),
    }
}

impl EffectGroup<'_> {
    /// A line for each kind of effect, with the kinds of faults that cause it.
    fn details(&self, findings: &Findings) -> Vec<String> {
        let mut headings: Vec<String> = Vec::new();
        for effect in &self.effects {
            let heading = heading(effect.requirement);
            if !headings.contains(&heading) {
                headings.push(heading);
            }
        }
        headings
            .iter()
            .map(|harm| self.describe_effects(harm, findings))
            .collect()
    }

    /// Lists the effects whose [`heading`] is `harm` on one line.
    fn describe_effects(&self, harm: &str, findings: &Findings) -> String {
        let mut texts = Vec::new();
        let mut fault_kinds = FlatSet::<Kind>::new();
        for effect in &self.effects {
            if heading(effect.requirement) != harm {
                continue;
            }
            texts.push(match findings.odds_of(effect.worst) {
                Some(odds) => format!("{} ({odds})", effect.text()),
                None => effect.text(),
            });
            fault_kinds.extend(&effect.kinds);
        }

        let mut line = listed(&texts);
        if matches!(self.cause, FailingPart::Node(_)) {
            let names: Vec<&str> = fault_kinds.iter().map(|kind| kind.as_str()).collect();
            let _ = write!(line, " [{}]", names.join(", "));
        }
        line
    }
}

/// In a short report, removes from `groups` the effects that no random run reproduced. Returns the
/// titles of their requirements.
fn take_rare(
    groups: &mut Vec<EffectGroup<'_>>,
    findings: &Findings,
    extent: Extent,
) -> Vec<String> {
    let is_rare = |effect: &FaultEffect<'_>| {
        findings
            .odds_of(effect.worst)
            .is_some_and(|it| it.broken == 0)
    };
    let mut rare = Vec::new();
    // Keep the rare effects if nothing else was found.
    if extent != Extent::SHORT || groups.iter().flat_map(|it| &it.effects).all(is_rare) {
        return rare;
    }

    for group in &mut *groups {
        for effect in group.effects.extract_if(.., |it| is_rare(it)) {
            let title = format!("`{}`", effect.requirement.title());
            if !rare.contains(&title) {
                rare.push(title);
            }
        }
    }
    groups.retain(|it| !it.effects.is_empty());
    rare
}

/// Returns the effects that a document of this [`Extent`] may list by name. The document only
/// counts the other effects.
pub(crate) fn named_effects(findings: &Findings, extent: Extent) -> FlatSet<FailureSetIndex> {
    if !extent.has_details {
        return FlatSet::new();
    }
    let mut groups = groups(findings);
    groups.truncate(extent.failure_count_max);
    take_rare(&mut groups, findings, extent);

    let mut named = FlatSet::new();
    for group in groups {
        let mut counts = FlatMap::<String, usize>::new();
        for effect in group.effects {
            let count = counts.entry(heading(effect.requirement)).or_default();
            *count += 1;
            if *count <= NAME_COUNT_MAX {
                named.insert(effect.worst);
            }
        }
    }
    named
}

/// Lists the failures with their effects.
fn failures(findings: &Findings, extent: Extent) -> Vec<ListItem> {
    let mut groups = groups(findings);
    let omitted_count = groups.len().saturating_sub(extent.failure_count_max);
    groups.truncate(extent.failure_count_max);
    let rare = take_rare(&mut groups, findings, extent);

    let mut items = Vec::new();
    for group in &groups {
        let mut item = ListItem::judged(Rating::Bad, group.cause.text());
        if extent.has_details {
            item = item.with(group.details(findings));
        }
        items.push(item);
    }

    items.extend(rare_item(&rare));
    if omitted_count > 0 {
        let plural = if omitted_count == 1 { "" } else { "s" };
        items.push(ListItem::new(format!(
            "and {omitted_count} more failure{plural} with less effect"
        )));
    }
    items
}

/// The findings as a document. `file` is the path of the scenario.
pub fn document(findings: &Findings, file: &str, extent: Extent) -> Document {
    let requirements =
        (0..findings.promises.len()).map(|index| requirement_result(findings, index));
    let summary = SearchSummary {
        title: match findings.title() {
            Some(title) => format!("{title}: what breaks if something fails"),
            None => "What breaks if something fails".to_owned(),
        },
        verdict: &findings.verdict,
        requirements: requirements.collect(),
        is_interrupted: findings.missing > 0,
        problems: problems(findings, extent),
        violations: failures(findings, extent),
        causes: chains(findings, extent),
        remedies: remedies(findings),
        scope: scope(findings, extent),
    };
    summary.document(file, extent)
}

fn requirement_result(findings: &Findings, index: usize) -> RequirementResult<'_> {
    let finding = &findings.promises[index];
    let details = finding
        .rows()
        .into_iter()
        .map(|row| format!("{}: {} ({})", row.what, row.cost, row.when));
    RequirementResult {
        requirement: &finding.promise,
        is_tested: finding.is_tested,
        certainty: findings.certainties[index],
        repeats: findings.repeated_by(index),
        line: findings.line_of(&finding.promise),
        details: details.collect(),
    }
}

/// Returns the paragraphs that say what the check has tried.
fn scope(findings: &Findings, extent: Extent) -> Vec<String> {
    let mut paragraphs = Vec::new();
    if extent.has_details {
        paragraphs.push(tried(findings));
    }

    // `runs` has an entry for each number of faults, beginning with none.
    let has_only_single_failures = findings.runs.len() == 2;
    if has_only_single_failures && (extent.has_details || findings.hold()) {
        paragraphs.push(
            "Only single failures were tried. `--depth 2` also tries one operation after another."
                .to_owned(),
        );
    }
    paragraphs
}

/// Lists the counterexamples and the chains of causes of the findings that violate a requirement.
fn chains(findings: &Findings, extent: Extent) -> Vec<ListItem> {
    let failing = findings
        .verdict
        .findings
        .iter()
        .filter(|it| is_problem(it) || findings.violated_by(it).is_some());

    let mut items = Vec::new();
    for finding in failing.clone() {
        let lines = finding.counterexample_lines();
        if !lines.is_empty() {
            items.push(ListItem::new(format!("{}.", finding.text)).with(lines));
        }
    }

    let count_max = extent.failure_count_max.div_ceil(FAILURES_PER_CHAIN);
    for chain in failing.filter_map(|it| it.cause.as_ref()) {
        let item = ListItem::new(format!("{}.", chain.message)).with(chain.part_lines());
        if !items.contains(&item) && items.len() < count_max {
            items.push(item);
        }
    }
    items
}

/// What is wrong without any failure.
fn problems(findings: &Findings, extent: Extent) -> Vec<ListItem> {
    let problems = findings.problems.iter().map(|problem| {
        let verdict = match problem.severity() {
            ProblemSeverity::Error => Rating::Bad,
            ProblemSeverity::Warning | ProblemSeverity::Expected => Rating::Warning,
        };
        let item = ListItem::judged(verdict, problem.to_string());
        if !extent.has_details {
            return item;
        }

        let why = problem.why().map(|why| why.trim_end().to_owned());
        let remedy = problem.remedy().map(|remedy| format!("→ {remedy}"));
        item.with(why.into_iter().chain(remedy))
    });
    problems.collect()
}

/// Returns a sentence that says how many runs were made, including the repetitions with other ties
/// and timing.
fn tried(findings: &Findings) -> String {
    let draw_count = findings.verdict.certainty.map_or(0, |it| it.runs);
    let cases = findings.tried();
    if draw_count > findings.runs.iter().sum::<usize>() as u64 {
        format!(
            "{cases}; {} directed runs in all, counting other ties and timings",
            grouped(draw_count)
        )
    } else {
        cases.to_string()
    }
}

/// Lists the remedies: the changes that were tested, and each piece of general advice once, with
/// the kind of violation that it is for.
fn remedies(findings: &Findings) -> Vec<ListItem> {
    let mut items: Vec<ListItem> = Vec::new();
    for (index, finding) in findings.promises.iter().enumerate() {
        if finding.ways.is_empty() {
            continue;
        }

        let tested = findings.remedies.iter().find(|it| it.promise == index);
        if let Some(tested) = tested {
            items.push(ListItem::new(finding.promise.violation()).with(tested.lines()));
        }

        if let Some(remedy) = findings.untested_remedy(index) {
            let item = ListItem::new(match &finding.promise {
                Requirement::Expected { .. } => remedy.to_string(),
                requirement => format!("Not tested, against {}: {remedy}", heading(requirement)),
            });
            if !items.contains(&item) {
                items.push(item);
            }
        }
    }
    items
}
