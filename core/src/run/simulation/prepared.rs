//! The part of setting up a run that does not depend on its seed or options.

use std::sync::{Arc, OnceLock};

use super::setup;
use crate::docker::call::ParsedCall;
use crate::docker::cli::ClientRelease;
use crate::run::scenario::{ParsedScenario, Step};
use crate::shell::{self, Line};
use crate::state::model::Node;

/// What all runs of one scenario can share.
#[derive(Debug)]
pub(crate) struct Prepared {
    pub(super) steps: Arc<[StagedStep]>,
    /// The nodes that are part of the swarm from the start.
    pub(super) nodes: Vec<Node>,
}

impl Prepared {
    pub(crate) fn new(scenario: &ParsedScenario) -> Self {
        let joined = scenario.nodes.iter().filter(|machine| machine.joined);
        Self {
            steps: scenario.steps.iter().cloned().map(Into::into).collect(),
            nodes: joined
                .map(|machine| setup::node(machine, scenario.engines.choice))
                .collect(),
        }
    }
}

/// A step with its command already parsed.
#[derive(Clone, Debug)]
pub(super) struct StagedStep {
    pub(super) step: Step,
    pub(super) line: Option<Line>,
    /// The first program that any run of this step called, with the docker client of its machine.
    first_call: OnceLock<(ClientRelease, ParsedCall)>,
}

impl From<Step> for StagedStep {
    fn from(step: Step) -> Self {
        let line = step.action.command().map(|(_, line)| line.into());
        Self {
            step,
            line,
            first_call: OnceLock::new(),
        }
    }
}

impl StagedStep {
    /// As [`ParsedCall::for_client`]. Forks and other seeds reuse the parsed command if it expands
    /// to the same words.
    pub(super) fn call(&self, client: ClientRelease, program: shell::Call) -> ParsedCall {
        if let Some((first_client, ParsedCall::Docker(command, first))) = self.first_call.get()
            && *first_client == client
            && first.program == program.program
            && first.words == program.words
        {
            return ParsedCall::Docker(Arc::clone(command), Arc::new(program));
        }

        let call = ParsedCall::for_client(client, program);
        self.first_call.get_or_init(|| (client, call.clone()));
        call
    }
}
