//! The findings of `lint` as data for the playground. Each fix is tested alone, because it is
//! applied alone.

use serde::Serialize;

use super::deploy::DeployedStack;
use super::{FixedFile, LintOptions, LintReport, fixes, report, weakness};
use crate::base::collections::{BTreeMap, CollectTree as _, FlatMap, StableSort as _};
use crate::run::report::finding::RatedFinding;
use crate::run::report::verdict::Verdict;
use crate::tools::deploy::project::{FindingView, ProjectFile, StackProject};

/// The files with the fix of each finding, by the ID that the report gives the finding.
type FixesByFinding = FlatMap<String, Vec<FixedFile>>;

/// The mistakes and warnings in the files of one stack.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct LintView {
    /// The findings that no comment accepts, the mistakes first. Those that the text report only
    /// sums up are minor.
    pub findings: Vec<FindingView>,
    /// Whether the files pass, and what that rests on.
    pub verdict: Verdict,
}

impl LintView {
    /// Lints the stacks among some files. A `name` that is not empty is for the only stack.
    pub fn of(name: &str, files: &[ProjectFile], tests_fixes: bool) -> Result<Self, String> {
        let project = StackProject::of_texts(name, files)?;
        let mut fixed = FixesByFinding::new();
        let lint = project.lint_with(LintOptions::default(), &mut |stack, findings, options| {
            if tests_fixes {
                test_each_alone(stack, findings, options, &mut fixed);
            }
            // The playground needs no patch with all fixes.
            Vec::new()
        })?;

        let mut findings: Vec<FindingView> = lint
            .verdict
            .findings
            .iter()
            .filter(|finding| finding.accepted.is_none())
            .map(|finding| finding_view(finding, &lint, &fixed))
            .collect();
        findings.order_by_key(|it| (it.is_minor, !it.finding.fails));
        Ok(Self {
            findings,
            verdict: lint.verdict,
        })
    }
}

fn test_each_alone(
    stack: &DeployedStack,
    findings: &mut [RatedFinding],
    options: &LintOptions,
    fixed: &mut FixesByFinding,
) {
    for finding in findings.iter_mut().filter(|it| it.fails) {
        let mistake = weakness(finding);
        let patch = fixes::test(
            stack,
            std::slice::from_mut(finding),
            options,
            Some(&mistake),
            &[],
        );
        fixed.insert(
            report::reword_for_report(finding.clone(), &stack.lone).id,
            patch.files,
        );
    }
}

fn finding_view(finding: &RatedFinding, lint: &LintReport, fixed: &FixesByFinding) -> FindingView {
    let has_fix = report::tested_fix(finding).is_some();
    let fixed_files = match fixed.get(&finding.id) {
        Some(files) if has_fix => files
            .iter()
            .map(|file| (file.path.clone(), file.new.clone()))
            .collect_tree(),
        _ => BTreeMap::new(),
    };

    FindingView {
        finding: finding.clone(),
        is_minor: lint.listed_findings().all(|it| it.id != finding.id),
        cause: None,
        untested: if has_fix {
            None
        } else {
            finding.remedy.clone()
        },
        run: None,
        fixed_files,
    }
}
