//! The list of what to do: the tested fixes, the findings without one, and what is left afterwards.

use super::impact::{FindingImpact, is_serious};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::plural::counted;
use crate::run::report::document::{FileLocation, ListItem};
use crate::run::report::finding::{
    Advice, FindingKind, FixPlan, PlannedFix, RatedFinding, trial_lines, untested,
};
use crate::run::report::verdict::brief::{named, scaling_hints, single_point_text};
use crate::run::report::verdict::ranking::WORST_COUNT;
use crate::run::report::verdict::{CertaintyKind, Verdict};
use crate::tools::check::conclusion::table::{DataOutcome, ServiceTable};

/// An entry spells out this many similar findings, and names the subjects of the others.
const SPELLED_COUNT_MAX: usize = 3;

/// An entry of the list.
enum AdviceEntry<'v> {
    /// Fixes that make the same changes, each to its own service.
    Fixes(Vec<&'v PlannedFix>),
    /// Similar findings without a tested fix.
    Unfixed(Vec<&'v RatedFinding>),
    /// The findings that follow from one replica or one node, and that no fix removes.
    SinglePoints(Vec<&'v RatedFinding>),
}

/// What a report advises.
#[derive(Default)]
pub(super) struct ActionList {
    /// The numbered entries, the worst first, and then what is left.
    pub(super) items: Vec<ListItem>,
    /// The findings of low severity that have no entry.
    pub(super) smaller_risks: Vec<ListItem>,
    /// The IDs of the findings that the two lists name.
    pub(super) listed_ids: FlatSet<String>,
    /// The IDs of those findings whose whole text the lists have.
    pub(super) spelled_ids: FlatSet<String>,
    /// The counterexamples that the entries spell out.
    pub(super) counterexamples: Vec<Vec<String>>,
}

struct ActionWriter<'v> {
    verdict: &'v Verdict,
    table: Option<&'v ServiceTable>,
    plan: &'v FixPlan,
    list: ActionList,
    /// The costs and assumptions that the fixes of several entries have.
    common_caveats: Vec<String>,
    has_explained_labels: bool,
}

impl ActionList {
    pub(super) fn new(verdict: &Verdict, table: Option<&ServiceTable>) -> Self {
        let no_plan = FixPlan::default();
        let mut writer = ActionWriter {
            verdict,
            table,
            plan: verdict.fixes.as_deref().unwrap_or(&no_plan),
            list: Self::default(),
            common_caveats: Vec::new(),
            has_explained_labels: false,
        };

        for (index, entry) in writer.entries().iter().enumerate() {
            let mut item = writer.item(entry);
            item.text.insert_str(0, &format!("{}. ", index + 1));
            writer.list.items.push(item);
        }
        if !writer.common_caveats.is_empty() {
            let caveats = std::mem::take(&mut writer.common_caveats);
            let item = ListItem::new("Several of these fixes have this in common:");
            writer.list.items.push(item.with(caveats));
        }
        writer.list.items.extend(writer.untried());
        writer.list.items.extend(writer.afterwards());
        writer.add_smaller_risks();
        writer.list
    }
}

/// Returns a sentence about the service of `fix` as one about the services of all `fixes`.
fn for_all_services(text: &str, fix: &PlannedFix, fixes: &[&PlannedFix]) -> String {
    let services: Vec<&str> = fixes
        .iter()
        .filter_map(|it| it.service.as_deref())
        .collect();
    match &fix.service {
        Some(service) if services.len() > 1 => {
            let each = format!("each of {}", named(&services));
            with_name_replaced(text, service, &each, "it")
        }
        _ => text.to_owned(),
    }
}

/// Replaces the uses of `name` as a whole word: one by `first`, and those after it by `further`.
fn with_name_replaced(text: &str, name: &str, first: &str, further: &str) -> String {
    let mut next = first;
    let words = text
        .split_inclusive(' ')
        .map(|word| match word.strip_prefix(name) {
            Some(end @ ("" | " " | "." | ". " | "," | ", ")) => {
                format!("{}{end}", std::mem::replace(&mut next, further))
            }
            _ => word.to_owned(),
        });
    words.collect()
}

impl<'v> ActionWriter<'v> {
    fn finding(&self, id: &str) -> Option<&'v RatedFinding> {
        self.verdict.findings.iter().find(|it| it.id == id)
    }

    /// Returns the findings that an entry is for.
    fn findings_of(&self, entry: &AdviceEntry<'v>) -> Vec<&'v RatedFinding> {
        match entry {
            AdviceEntry::Fixes(fixes) => {
                let ids = fixes.iter().flat_map(|fix| fix.finding_ids());
                ids.filter_map(|id| self.finding(id)).collect()
            }
            AdviceEntry::Unfixed(findings) | AdviceEntry::SinglePoints(findings) => {
                findings.clone()
            }
        }
    }

    /// Returns the entries, the worst first. Of equally bad ones, a fix comes first.
    fn entries(&self) -> Vec<AdviceEntry<'v>> {
        let mut by_group = FlatMap::<usize, Vec<&PlannedFix>>::new();
        for fix in &self.plan.fixes {
            by_group.entry(fix.group).or_default().push(fix);
        }
        let mut entries: Vec<_> = by_group.into_values().map(AdviceEntry::Fixes).collect();

        // More managers help against all of these, so they share an entry.
        let mut about_managers = Vec::new();
        for mut group in self.verdict.ranked() {
            group.retain(|it| is_serious(it) && !self.plan.removes(&it.id));
            // The report opens with an expectation, so only its advice would be new here.
            group.retain(|it| it.kind != FindingKind::Expected || self.has_advice(it));
            about_managers.extend(group.extract_if(.., |it| {
                it.needs_hung_manager || it.kind == FindingKind::Quorum
            }));
            entries.push(AdviceEntry::Unfixed(group));
        }
        entries.push(AdviceEntry::Unfixed(about_managers));
        entries.retain(|entry| !self.findings_of(entry).is_empty());

        let single_points = self.single_points();
        if single_points
            .iter()
            .any(|it| is_serious(it) || it.kind == FindingKind::Outage)
        {
            entries.push(AdviceEntry::SinglePoints(single_points));
        }

        entries.order_by_key(|entry| {
            let findings = self.findings_of(entry).into_iter();
            let worst = findings.map(|it| FindingImpact::of(it, self.table)).min();
            // Nothing can be changed about these, so they follow the outages that have a fix.
            match entry {
                AdviceEntry::SinglePoints(_) => worst.max(Some(FindingImpact::Heals)),
                _ => worst,
            }
        });
        entries
    }

    /// Returns the open findings that follow from one replica or one node. Those of a service that
    /// is accepted as a single point of failure only count if they fail.
    fn single_points(&self) -> Vec<&'v RatedFinding> {
        let all = self.verdict.findings.iter();
        let (accepted, mut open): (Vec<_>, Vec<_>) = all
            .filter(|it| it.is_single_point_of_failure() && !self.plan.removes(&it.id))
            .partition(|it| it.accepted.is_some());

        // A service that gets a second replica is no such point any more.
        let is_scaled = |finding: &RatedFinding| {
            self.verdict.findings.iter().any(|other| {
                other.kind == FindingKind::Outage
                    && other.is_single_point_of_failure()
                    && other.service() == finding.service()
                    && self
                        .plan
                        .fixes
                        .iter()
                        .any(|fix| fix.answers.contains(&other.id))
            })
        };
        open.retain(|finding| {
            let is_accepted = accepted.iter().any(|it| it.service() == finding.service());
            (finding.fails || !is_accepted) && !is_scaled(finding)
        });
        open
    }

    fn item(&mut self, entry: &AdviceEntry<'v>) -> ListItem {
        let item = match entry {
            AdviceEntry::Fixes(fixes) => self.fix_item(fixes),
            AdviceEntry::Unfixed(findings) => self.unfixed_item(findings),
            AdviceEntry::SinglePoints(findings) => self.single_point_item(findings),
        };

        let findings = self.findings_of(entry);
        self.list
            .listed_ids
            .extend(findings.iter().map(|it| it.id.clone()));
        item.with(self.verdict.entry_lines(&findings))
    }

    /// Returns the steps that lead to a finding, if its own text lacks them. Only the first few
    /// entries have them, and an expectation has them at the top of the report.
    fn counterexample(&mut self, finding: &RatedFinding) -> Vec<String> {
        let lines = finding.counterexample_lines();
        let has_room = self.list.counterexamples.len() < WORST_COUNT;
        if lines.is_empty() || !has_room || finding.kind == FindingKind::Expected {
            return Vec::new();
        }
        self.list.counterexamples.push(lines.clone());
        lines
    }

    fn fix_item(&mut self, fixes: &[&PlannedFix]) -> ListItem {
        let title = for_all_services(&fixes[0].change.what, fixes[0], fixes);
        let mut item = ListItem::new(format!("{}.", capitalized(&title)));

        // One service stands for the others that have a finding of the same kind.
        let mut told_kinds = FlatSet::new();
        for id in fixes.iter().flat_map(|fix| &fix.answers) {
            if let Some(finding) = self.finding(id)
                && told_kinds.insert(finding.kind)
            {
                let steps = self.counterexample(finding);
                item.details.push(self.reason(finding));
                item.details.extend(steps);
            }
        }

        let changes: Vec<&Advice> = fixes.iter().map(|fix| &fix.change).collect();
        let instructions = Advice::instructions(&changes, !self.has_explained_labels);
        item.details.extend(instructions);
        self.has_explained_labels |= changes.iter().any(|it| it.preparation.is_some());

        for fix in fixes {
            for caveat in &fix.caveats {
                let sharing = self.fixes_with(caveat, fix);
                let lines = if sharing.iter().all(|it| it.group == fix.group) {
                    &mut item.details
                } else {
                    &mut self.common_caveats
                };
                let line = for_all_services(caveat, fix, &sharing);
                if !lines.contains(&line) {
                    lines.push(line);
                }
            }
        }
        item
    }

    /// Returns the fixes that have a cost or an assumption of `fix`, each for its own service.
    fn fixes_with(&self, caveat: &str, fix: &PlannedFix) -> Vec<&'v PlannedFix> {
        let has_caveat = |other: &&PlannedFix| match (&fix.service, &other.service) {
            (Some(service), Some(name)) => {
                let own_caveat = with_name_replaced(caveat, service, name, name);
                other.caveats.contains(&own_caveat)
            }
            _ => *other == fix,
        };
        self.plan.fixes.iter().filter(has_caveat).collect()
    }

    /// Says which failure an entry answers.
    fn reason(&mut self, finding: &RatedFinding) -> String {
        self.list.spelled_ids.insert(finding.id.clone());
        match FindingImpact::of(finding, self.table) {
            // The report opens with the expectation.
            FindingImpact::BreaksExpectation => {
                format!("This is about the expectation `{}`.", finding.subject.name)
            }
            FindingImpact::WaitsForRepair => {
                format!(
                    "{} A longer failure can keep it down longer.",
                    told(finding)
                )
            }
            _ => told(finding),
        }
    }

    /// Like [`Self::reason`], after the file and the line of the finding.
    fn placed_reason(&mut self, finding: &RatedFinding) -> String {
        let reason = self.reason(finding);
        match &finding.place {
            Some(FileLocation {
                file,
                line: Some(line),
            }) => format!("{file}:{line}: {reason}"),
            _ => reason,
        }
    }

    /// Whether something was tried in vain against a finding, or some advice is left.
    fn has_advice(&self, finding: &RatedFinding) -> bool {
        let rejected = self.plan.rejected_for(&finding.id);
        !rejected.is_empty() || finding.remedy_after_trials(None, rejected).is_some()
    }

    fn unfixed_item(&mut self, findings: &[&RatedFinding]) -> ListItem {
        let (spelled, others) = findings.split_at(findings.len().min(SPELLED_COUNT_MAX));
        let mut item = ListItem::new(self.placed_reason(spelled[0]));
        item.details = self.counterexample(spelled[0]);
        if item.details.is_empty() {
            item.details.clone_from(&spelled[0].request_causes);
        }
        item.details
            .extend(spelled[1..].iter().map(|it| self.placed_reason(it)));
        item.details.extend(similar_findings(others));

        // Of the similar findings, only the first says what was tried.
        let rejected = self.plan.rejected_for(&spelled[0].id);
        item.with(trial_lines(None, rejected, &[]))
            .with(self.untested_advice(findings))
    }

    /// Returns the advice that is left for similar findings. What suits only some of them, as a
    /// second replica suits no database, names its subjects.
    fn untested_advice(&self, findings: &[&RatedFinding]) -> Vec<String> {
        let mut by_advice: Vec<(String, Vec<&str>)> = Vec::new();
        for finding in findings {
            let rejected = self.plan.rejected_for(&finding.id);
            let Some(advice) = finding.remedy_after_trials(None, rejected) else {
                continue;
            };
            let advice = advice.to_string();
            let name = finding.subject.name.as_str();
            match by_advice.iter_mut().find(|(known, _)| *known == advice) {
                Some((_, names)) => names.push(name),
                None => by_advice.push((advice, vec![name])),
            }
        }

        let lines = by_advice.into_iter().map(|(advice, names)| {
            if names.len() == findings.len() {
                untested(advice)
            } else {
                untested(format_args!("for {}, {advice}", named(&names)))
            }
        });
        lines.collect()
    }

    fn single_point_item(&self, findings: &[&RatedFinding]) -> ListItem {
        let mut item = ListItem::new(single_point_text(findings).unwrap_or_default());

        let mut down_in_release = self
            .table
            .map_or_else(Vec::new, ServiceTable::down_in_release);
        down_in_release.retain(|&service| findings.iter().any(|it| it.service() == Some(service)));
        // The text has said so already of a service whose update drops requests.
        if !down_in_release.is_empty()
            && findings.iter().all(|it| it.kind != FindingKind::UpdateGap)
        {
            let names = named(&down_in_release);
            item.text = format!("{} A release takes {names} down too.", item.text);
        }

        let rows = self.table.iter().flat_map(|table| &table.rows);
        let with_data: Vec<&str> = rows
            .filter(|row| {
                !matches!(
                    row.data,
                    DataOutcome::None
                        | DataOutcome::Unknown
                        | DataOutcome::MayBeLost
                        | DataOutcome::Lost
                )
            })
            .map(|row| row.service.as_str())
            .filter(|&service| findings.iter().any(|it| it.service() == Some(service)))
            .collect();
        if !with_data.is_empty() {
            let names = named(&with_data);
            item.details
                .push(format!("→ Keep a backup of the data of {names}."));
        }

        let mut untried = findings.to_vec();
        untried.retain(|finding| {
            let mut of_service = findings
                .iter()
                .filter(|it| it.service() == finding.service());
            of_service.all(|it| self.plan.rejected_for(&it.id).is_empty())
        });
        item.with(scaling_hints(&untried))
    }

    /// Names the subjects of the findings against which no change was tried.
    fn untried(&self) -> Option<ListItem> {
        let findings = self.plan.untried.iter().filter_map(|id| self.finding(id));
        let mut seen = FlatSet::new();
        let names = findings.map(|it| it.subject.name.as_str());
        let names: Vec<&str> = names.filter(|&it| seen.insert(it)).collect();
        (!names.is_empty()).then(|| {
            ListItem::new(format!(
                "To save time, no fix was tested for {} of {}. Check again after the other changes.",
                counted(self.plan.untried.len(), "finding"),
                named(&names)
            ))
        })
    }

    /// Says how the fixes were tested, and what is left with all of them.
    fn afterwards(&self) -> Option<ListItem> {
        let test = self.plan.together.as_ref()?;
        let tested = match self.plan.fixes.len() {
            1 => "The fix was tested",
            _ => "The fixes were tested together",
        };
        let decided = test
            .certainty
            .filter(|it| it.kind != CertaintyKind::NotDecided);
        let extent = decided.map(|it| format!(" {}", it.brief()));
        // The second search knows nothing of accepted findings and `--fail-on`.
        let result = match (test.left.is_empty(), test.passes && !self.verdict.is_gated) {
            (true, true) => "Afterwards, the check passes.",
            (true, false) => "Afterwards, no run breaks a requirement.",
            (false, true) => "Afterwards, the check passes, and this is left:",
            (false, false) => "Afterwards, this is left:",
        };
        let text = format!("{tested}{}. {result}", extent.unwrap_or_default());
        Some(ListItem::new(text).with(test.left.iter().cloned()))
    }

    fn add_smaller_risks(&mut self) {
        let mut groups = self.verdict.ranked();
        let single_points = self.single_points().into_iter();
        groups.push(
            single_points
                .filter(|it| it.kind == FindingKind::UpdateGap)
                .collect(),
        );

        for mut group in groups {
            group.retain(|it| it.is_notable() && !self.list.listed_ids.contains(&it.id));
            group.retain(|it| it.kind != FindingKind::Expected);
            let [first, others @ ..] = &group[..] else {
                continue;
            };

            let mut text = self.placed_reason(first);
            text.extend(similar_findings(others).map(|it| format!(" {it}")));
            let tried = trial_lines(None, self.plan.rejected_for(&first.id), &[]);
            let item = ListItem::new(text).with(tried);
            let item = item.with(self.untested_advice(&group));
            self.list.smaller_risks.push(item);
            self.list
                .listed_ids
                .extend(group.iter().map(|it| it.id.clone()));
        }
    }
}

fn capitalized(text: &str) -> String {
    let (initial, rest) = text.split_at(text.ceil_char_boundary(1));
    initial.to_uppercase() + rest
}

/// Returns a finding as a sentence, with its odds unless its counterexample has them.
pub(super) fn told(finding: &RatedFinding) -> String {
    let text = &finding.text;
    let names = [Some(finding.subject.name.as_str()), finding.service()];
    let begins_with_name = names.into_iter().flatten().any(|it| text.starts_with(it));

    let mut sentence = if begins_with_name {
        format!("{text}.")
    } else {
        format!("{}.", capitalized(text))
    };
    if finding.counterexample_lines().is_empty() {
        sentence += &finding.occurrence_note();
    }
    sentence
}

fn similar_findings(findings: &[&RatedFinding]) -> Option<String> {
    let names: Vec<&str> = findings.iter().map(|it| it.subject.name.as_str()).collect();
    (!names.is_empty()).then(|| format!("A finding of this kind also concerns {}.", named(&names)))
}
