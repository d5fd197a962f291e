//! The fixes that a command advises, and what is left once all of them are made.

use serde::Serialize;

use super::Advice;
use crate::run::report::certainty::Certainty;

/// The fixes that a command advises, the most important first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct FixPlan {
    /// The fixes. A service has one, and a second for the changes that may lose its data.
    pub(crate) fixes: Vec<PlannedFix>,
    /// The findings against which changes were tried in vain.
    pub(crate) unfixed: Vec<UnfixedFinding>,
    /// The IDs of the findings against which no change was tried, because there are too many, or
    /// because the changes have failed for similar findings.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) untried: Vec<String>,
    /// The command with all of the fixes. Absent if there is none.
    pub(crate) together: Option<JointTest>,
}

/// The changes of one service, or one change of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct PlannedFix {
    /// The service whose spec is changed.
    pub(crate) service: Option<String>,
    /// The IDs of the findings for which the changes were chosen, the worst first.
    pub(crate) answers: Vec<String>,
    /// The IDs of other findings of the service that the fix removes too.
    pub(crate) also_removes: Vec<String>,
    /// The changes, with their costs.
    pub(crate) change: Advice,
    /// The part of `change` that was chosen for each of `answers`.
    #[serde(skip)]
    pub(crate) changes_by_answer: Vec<Advice>,
    /// The sentences on the costs and assumptions of each change.
    #[serde(skip)]
    pub(crate) caveats: Vec<String>,
    /// The index of the first fix that makes the same changes, to whichever service.
    #[serde(skip)]
    pub(crate) group: usize,
}

/// A finding for which no fix was found.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct UnfixedFinding {
    /// The ID of the finding.
    pub(crate) id: String,
    /// The changes that do not remove the finding, or that work against another fix.
    pub(crate) rejected: Vec<String>,
}

/// The result of repeating a command with all of its fixes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct JointTest {
    /// How much the command has tried, if it is a search.
    pub(crate) certainty: Option<Certainty>,
    /// Whether the command passes, without accepted findings and `--fail-on`.
    pub(crate) passes: bool,
    /// A sentence for each kind of harm that is left, the worst first.
    pub(crate) left: Vec<String>,
}

impl PlannedFix {
    /// Returns the IDs of all findings that the fix removes.
    pub(crate) fn finding_ids(&self) -> impl Iterator<Item = &String> {
        self.answers.iter().chain(&self.also_removes)
    }
}

impl FixPlan {
    pub(crate) fn removes(&self, id: &str) -> bool {
        let mut removed = self.fixes.iter().flat_map(PlannedFix::finding_ids);
        removed.any(|it| it == id)
    }

    /// Returns each chosen change after its service and the ID of its finding.
    pub(crate) fn changes(&self) -> impl Iterator<Item = (Option<&str>, &str, &Advice)> {
        self.fixes.iter().flat_map(|fix| {
            let changes = fix.answers.iter().zip(&fix.changes_by_answer);
            changes.map(|(id, change)| (fix.service.as_deref(), id.as_str(), change))
        })
    }

    /// Returns the change that was chosen for the finding with this ID.
    pub(crate) fn change_for(&self, id: &str) -> Option<&Advice> {
        let mut changes = self.changes();
        changes.find_map(|(_, answered, change)| (answered == id).then_some(change))
    }

    /// Returns the changes that were tried in vain against the finding with this ID.
    pub(crate) fn rejected_for(&self, id: &str) -> &[String] {
        let unfixed = self.unfixed.iter().find(|it| it.id == id);
        unfixed.map_or(&[], |it| &it.rejected)
    }
}
