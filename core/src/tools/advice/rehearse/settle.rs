//! Runs a scenario until its cluster is idle, as the starting point for commands such as `plan` and
//! `size`.

use crate::base::diagnostic::Diagnostics;
use crate::docker::call::only_reads;
use crate::run::scenario::{Action, ParsedScenario, Step};
use crate::run::simulation::{RunOptions, Simulation};
use crate::shell::Line;

/// The cluster of a scenario after its steps.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct SettledCluster {
    /// The simulation, stopped where the cluster has settled or at [`RunOptions::until`].
    pub simulation: Simulation,
    /// The scenario that was run, without its end, its expectations and its read-only steps.
    pub(crate) scenario: ParsedScenario,
}

impl SettledCluster {
    /// Runs the steps of a scenario and waits until the swarm has settled. The ends of the scenario
    /// and of its clients are ignored. With [`RunOptions::until`], the cluster is taken as it is at
    /// that moment, and later steps are left out.
    pub fn of(scenario: &ParsedScenario, options: &RunOptions) -> Result<Self, Diagnostics> {
        let mut scenario = without_reads(scenario);
        scenario.expectations.clear();
        scenario.until = None;
        if let Some(at) = options.until {
            scenario.steps.retain(|step| step.at <= at);
        }

        let endless = RunOptions {
            until: None,
            ..options.clone()
        };
        let mut simulation = Simulation::start(&scenario, &endless)?;
        match options.until {
            Some(at) => simulation.run_until(at),
            None => simulation.run_until_settled(),
        }

        Ok(Self {
            simulation,
            scenario,
        })
    }
}

/// Returns the scenario without its read-only commands. They do not change the cluster, so they
/// must not change a result either, by taking time or by keeping their node from being failed.
pub(crate) fn without_reads(scenario: &ParsedScenario) -> ParsedScenario {
    // Keep the commands on nodes that get an `interrupt` step, which needs a running command to
    // interrupt.
    let interrupted_nodes: Vec<&String> = scenario
        .steps
        .iter()
        .filter_map(|step| match &step.action {
            Action::Interrupt { node } => Some(node),
            _ => None,
        })
        .collect();

    let is_read_only = |step: &Step| match &step.action {
        Action::Run { on, line } => {
            !interrupted_nodes.contains(&on) && only_reads(&Line::new(line.as_str()))
        }
        _ => false,
    };
    scenario.edited(|it| it.steps.retain(|step| !is_read_only(step)))
}
