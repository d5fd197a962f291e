//! What `lint` has guessed about a repository, and how its owner can state that.

use serde_json::json;

use super::{LintOptions, LintReport};
use crate::run::report::finding::{FindingKind, RatedFinding};
use crate::run::report::verdict::{Assumption, AssumptionKind};
use crate::tools::deploy::project::StackProject;

/// With more stacks than this, the suggested file lists none. `stacks` replaces the stacks that a
/// search finds, so a shortened list would leave the other stacks unchecked.
const STACKS_SHOWN: usize = 5;

pub(super) fn assumed_nodes() -> Assumption {
    Assumption {
        kind: AssumptionKind::Cluster.as_str().to_owned(),
        what: "the swarm has three managers and several workers".to_owned(),
        subjects: Vec::new(),
        remedy: "`--nodes 1+2` for one manager, `--nodes 1+0` for one node".to_owned(),
    }
}

/// Returns the guesses as lines of `.swarmlab.yaml`. There are none if the project has that file,
/// or if a file in the current directory would not apply to its stacks.
pub(super) fn as_facts(project: &StackProject, options: &LintOptions) -> Vec<String> {
    let is_elsewhere = |path: &String| project.relative(path) == *path;
    let discovered = &project.discovered;
    if project.facts.is_some() || discovered.is_empty() || discovered.iter().any(is_elsewhere) {
        return Vec::new();
    }

    let (managers, workers) = options.nodes.unwrap_or((3, 2));
    let mut lines = vec![format!(
        "nodes: {{managers: {managers}, workers: {workers}}}"
    )];
    if project.stacks.len() > STACKS_SHOWN {
        lines.push("exclude: []  # the files and folders that you do not deploy".to_owned());
        lines.push(
            "stacks: {}  # if files are deployed together: {NAME: [FILE, FILE], ...}".to_owned(),
        );
        return lines;
    }

    lines.push("stacks:".to_owned());
    for stack in &project.stacks {
        let files: Vec<String> = stack.files.iter().map(|it| project.relative(it)).collect();
        lines.push(format!("  {}: {}", stack.stack, json!(files)));
    }
    lines
}

impl LintReport {
    /// Returns what was assumed about the nodes, if a mistake was found on them.
    pub fn note_on_nodes(&self) -> Option<String> {
        self.verdict
            .findings
            .iter()
            .find_map(|it| self.note_on_nodes_for(it))
    }

    pub(super) fn note_on_nodes_for(&self, finding: &RatedFinding) -> Option<String> {
        let may_depend_on_nodes = finding.fails && finding.kind != FindingKind::Refused;
        (may_depend_on_nodes && self.options.node_source.is_fitted()).then(|| {
            let assumption = assumed_nodes();
            format!("Assumed: {assumption} → {}", assumption.remedy)
        })
    }

    /// For a report that fails, returns a sentence and the lines that would state its guesses.
    pub fn guesses(&self) -> Option<(&'static str, &[String])> {
        let sentence =
            "The following was guessed. If it is wrong, correct it in a file .swarmlab.yaml:";
        let is_useful = !self.verdict.passes && !self.guessed_facts.is_empty();
        is_useful.then_some((sentence, &self.guessed_facts))
    }
}
