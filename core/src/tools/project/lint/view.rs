//! The findings of `lint` as data for the playground. Each fix is tested alone, because it is
//! applied alone.

use serde::Serialize;

use super::{LintOptions, fixes, report, weakness};
use crate::base::collections::{CollectTree as _, FlatMap, StableSort as _};
use crate::run::report::finding::RatedFinding;
use crate::run::report::verdict::Verdict;
use crate::tools::project::{FindingView, ProjectFile, StackProject};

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
    /// Lints a stack. The first file is a stack file. Further stack files override it, and the
    /// other files are those that it names.
    pub fn of(name: &str, files: &[ProjectFile], tests_fixes: bool) -> Result<Self, String> {
        let mut fixed = FlatMap::new();
        let project = StackProject::of_texts(name, files)?;
        let lint = project.lint_with(LintOptions::default(), &mut |stack, found, options| {
            for finding in found.iter_mut().filter(|it| tests_fixes && it.fails) {
                let own = weakness(finding);
                let files =
                    fixes::test_selected(stack, std::slice::from_mut(finding), options, Some(&own));
                fixed.insert(report::published(finding.clone(), &stack.lone).id, files);
            }
            Vec::new()
        })?;
        let view = |finding: &RatedFinding| {
            let has_fix = finding
                .review
                .as_ref()
                .is_some_and(|it| it.change.is_some());
            let files = fixed
                .get(&finding.id)
                .filter(|_| has_fix)
                .into_iter()
                .flatten();
            FindingView {
                finding: finding.clone(),
                is_minor: lint.listed_findings().all(|it| it.id != finding.id),
                cause: None,
                untested: finding.remedy.clone().filter(|_| !has_fix),
                run: None,
                fixed_files: files
                    .map(|it| (it.path.clone(), it.new.clone()))
                    .collect_tree(),
            }
        };
        let open = lint
            .verdict
            .findings
            .iter()
            .filter(|it| it.accepted.is_none());
        let mut findings: Vec<FindingView> = open.map(view).collect();
        findings.order_by_key(|it| (it.is_minor, !it.finding.fails));
        Ok(Self {
            findings,
            verdict: lint.verdict,
        })
    }
}
