//! The commands `check --depth`, `plan`, `maintain` and `size` as methods of a lab.

use std::time::Duration;

use super::session::nanoseconds;
use super::{Error, Lab, Operation, ParsedScenario, SequenceFindings, SequenceSearch, Session};
use crate::run::report::rooms::NodeCapacity;
use crate::run::scenario::{Percent, ScenarioVariant};
use crate::state::model::{Availability, TaskState};
use crate::tools::check::operations::batch::SequenceBatch;
use crate::tools::check::operations::derive::{self, DerivedOperations};
use crate::tools::check::operations::left_out;
use crate::tools::deploy::maintenance::{self, Maintenance, MaintenanceOptions, Order, Rehearsal};
use crate::tools::deploy::plan::{Deployment, DeploymentPlan, PlanOptions, SettledCluster};
use crate::tools::deploy::project::{add_mistakes_of_scenario, conclude_reviewed};
use crate::tools::deploy::sizing::{self, Lose, ResizableCluster, Sizing};
use crate::tools::what_if::experiment::{Experiment, ExperimentResult};

/// Returns the deployment of a stack file, with the stack named after the file.
pub(super) fn deployment(file: &str) -> Deployment {
    Deployment::of_files(&[file.to_owned()]).swap_remove(0)
}

impl Lab {
    /// Returns the operations that can be applied to the lab's cluster.
    pub fn operations(&self) -> Result<Vec<Operation>, Error> {
        Ok(self.derive_operations()?.operations)
    }

    /// Says which operations [`only`](Self::only) asks for that the cluster or the specs rule out,
    /// with the reasons. None if there is no such operation.
    pub fn left_out(&self) -> Result<Option<String>, Error> {
        if matches!(&self.scenario, Ok(scenario) if !scenario.operations.has_only()) {
            return Ok(None);
        }
        Ok(left_out::summary(&self.derive_operations()?.omitted))
    }

    /// Returns a session that has played the steps, and has not judged them.
    pub(super) fn after_steps(&self) -> Result<Session, Error> {
        let mut session = self.start()?;
        session.finish_setup()?;
        Ok(session)
    }

    pub(crate) fn derive_operations(&self) -> Result<DerivedOperations, Error> {
        let session = self.after_steps()?;
        let swarm = session.simulation().swarm();
        Ok(derive::operations(swarm, session.initial_scenario())?)
    }

    /// Returns how full the active nodes are after the steps: the reserved share of all their CPUs
    /// or of all their memory, whichever is larger, in percent. It is none if a task has found no
    /// node.
    pub fn reserved_percent(&self) -> Result<Option<u64>, Error> {
        let session = self.after_steps()?;
        let store = &session.simulation().swarm().kernel.store;

        let has_pending_task = store
            .tasks()
            .any(|task| task.is_wanted() && task.status.state == TaskState::Pending);
        if has_pending_task {
            return Ok(None);
        }

        let nodes: Vec<NodeCapacity> = store
            .nodes()
            .filter(|node| node.spec.availability == Availability::Active)
            .map(|node| NodeCapacity::of(store, node))
            .collect();
        let sum = |amount: fn(&NodeCapacity) -> i64| {
            nodes.iter().map(amount).fold(0, i64::saturating_add)
        };

        let cpus = Percent::of(sum(|it| it.cpu_reserved_nano), sum(|it| it.cpu_nano));
        let memory = Percent::of(
            sum(|it| it.memory_reserved_bytes),
            sum(|it| it.memory_bytes),
        );
        Ok(Some(cpus.max(memory).0))
    }

    /// Runs the scenario and then these operations. It fails at the first broken expectation.
    pub fn play(&self, operations: &[Operation]) -> Result<Session, Error> {
        let mut session = self.start()?;
        session.begin_operations()?;
        if operations.is_empty() {
            // Validate the lab's list of operations. If one is invalid, a proptest strategy
            // generates an empty sequence, and the test would pass without this error.
            derive::operations(session.simulation().swarm(), session.initial_scenario())?;
        }

        for operation in operations {
            session.apply(operation)?;
        }
        Ok(session)
    }

    /// Finds the shortest sequence of operations that breaks each requirement, and a remedy, as
    /// `swarmlab check --depth` does. A violation is no error, so a test has to assert
    /// [`SequenceFindings::hold`], or call [`assert_holds`](Self::assert_holds) instead.
    pub fn search(&self, search: &SequenceSearch) -> Result<SequenceFindings, Error> {
        let search = SequenceSearch {
            lasting_ns: self.lasting_for_search_ns(search.lasting_ns),
            keeps_lasting: search.keeps_lasting || self.lasting_ns.is_some(),
            ..search.clone()
        };
        let (batch, results) = SequenceBatch::search(&self.scenario()?, &search)?;
        // The callback never stops the tests of remedies.
        Ok(conclude_reviewed(&batch, &results, Some(&|_, _| true)))
    }

    /// Runs the variants of the scenario and compares them, as `swarmlab run` does.
    pub fn experiment(&self) -> Result<ExperimentResult, Error> {
        let mut scenario = self.scenario()?;
        scenario.load_variant_files(&|it| self.bring_files(it, &[]));
        Ok(Experiment::of(&scenario, &self.budget.into())?.run())
    }

    /// Adds a variant for [`Self::experiment`], with changes such as `managers=5` or
    /// `web.update-order=start-first`.
    #[must_use]
    pub fn variant(mut self, name: &str, changes: &[&str]) -> Self {
        self.scenario = self.scenario.and_then(|mut scenario| {
            scenario
                .add_variant(name, changes, ScenarioVariant::default())
                .map_err(|why| Error::Scenario(format!("variant `{name}`: {why}")))?;
            Ok(scenario)
        });
        self
    }

    /// Returns what deploying `file` as `stack` would do, as `swarmlab plan` does.
    pub fn plan(&self, file: &str, stack: &str) -> Result<DeploymentPlan, Error> {
        let planned = Deployment {
            stack: stack.to_owned(),
            ..deployment(file)
        };
        let scenario = self.cluster_for(std::slice::from_ref(&planned))?;
        let cluster = SettledCluster::of(&scenario, &self.budget.into())?;
        Ok(planned.plan(&cluster.simulation, &scenario, &PlanOptions::default()))
    }

    /// Drains and reboots each node in the best order that `swarmlab maintain` finds.
    pub fn maintain(&self, reboot: Duration) -> Result<Maintenance, Error> {
        let options = MaintenanceOptions {
            reboot_ns: nanoseconds(reboot),
            order: Order::Best,
        };
        let scenario = self.scenario()?;
        let rehearsal = Rehearsal::prepare(&scenario, &self.budget.into(), &options)
            .map_err(|it| Error::Scenario(it.to_string()))?;

        let orders = rehearsal.orders().iter();
        let played = orders.map(|(by, nodes)| rehearsal.play(*by, nodes));
        let (mut best, _others) = maintenance::best(played.collect());
        add_mistakes_of_scenario(&mut best.verdict, &scenario, &self.budget.into());
        Ok(best)
    }

    /// Returns how many workers the lab's services and the stack `files` need to survive a loss, as
    /// `swarmlab size` does.
    pub fn size(&self, files: &[&str], lose: &Lose) -> Result<Sizing, Error> {
        let files: Vec<String> = files.iter().map(|&it| it.to_owned()).collect();
        let stacks = Deployment::of_files(&files);
        let scenario = self.cluster_for(&stacks)?;
        let cluster = ResizableCluster::of(scenario.clone(), &self.budget.into());
        let mut sizing =
            sizing::size(&cluster, &stacks, lose).map_err(|it| Error::Scenario(it.to_string()))?;
        if files.is_empty() {
            add_mistakes_of_scenario(&mut sizing.verdict, &scenario, &self.budget.into());
        }
        Ok(sizing)
    }

    /// Returns the scenario with the files that deploying `stacks` reads.
    fn cluster_for(&self, stacks: &[Deployment]) -> Result<ParsedScenario, Error> {
        let mut scenario = self.scenario()?;
        let lines: Vec<_> = stacks
            .iter()
            .map(|stack| stack.line(&scenario, &PlanOptions::default()))
            .map(|line| line.as_str().into())
            .collect();
        self.bring_files(&mut scenario, &lines);
        Ok(scenario)
    }
}
