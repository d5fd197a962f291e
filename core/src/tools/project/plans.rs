//! Plans the stacks of a project in order, each on the cluster that results from deploying the
//! earlier ones.

use super::review::OF_CLUSTER;
use super::{StackProject, StackReview};
use crate::base::diagnostic::Diagnostics;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{RunOptions, Simulation};
use crate::state::model::TaskName;
use crate::tools::plan::{self, DeploymentPlan, PlanOptions, SettledCluster};
use crate::tools::remedy::RemedyInput as _;

/// The plans of the stacks of a project, up to the first that docker refuses.
#[derive(Debug)]
pub struct ProjectPlans<'p> {
    project: &'p StackProject,
    /// The cluster and its options as they were given.
    given: (ParsedScenario, RunOptions),
    cluster: ParsedScenario,
    /// The cluster before the first stack.
    start: Simulation,
    options: PlanOptions,
    plans: Vec<DeploymentPlan>,
    review: StackReview<'p>,
}

impl StackProject {
    /// Lets each stack remove the services that its files no longer have.
    pub fn prune(&mut self) {
        for stack in &mut self.stacks {
            stack.prune = true;
        }
    }

    /// Plans the stacks on a cluster that has the project's files. With [`RunOptions::until`], they
    /// are deployed at that time.
    pub fn plan(
        &self,
        mut cluster: ParsedScenario,
        run: &RunOptions,
        options: PlanOptions,
    ) -> Result<ProjectPlans<'_>, Diagnostics> {
        let given = (cluster.clone(), run.clone());
        let start = self.settle(&mut cluster, run)?;
        let (plans, review) = self.plan_from(&start, &cluster, &options);
        Ok(ProjectPlans {
            project: self,
            given,
            cluster,
            start,
            options,
            plans,
            review,
        })
    }

    /// Returns the cluster at the moment of the deployment, with the variables of the caller.
    fn settle(
        &self,
        cluster: &mut ParsedScenario,
        run: &RunOptions,
    ) -> Result<Simulation, Diagnostics> {
        let mut start = SettledCluster::of(cluster, run)?.simulation;
        cluster
            .steps
            .retain(|step| run.until.is_none_or(|at| step.at <= at));
        for stack in &self.stacks {
            plan::override_variables(&mut start, cluster, stack, &self.client);
        }
        Ok(start)
    }

    fn plan_from(
        &self,
        start: &Simulation,
        cluster: &ParsedScenario,
        options: &PlanOptions,
    ) -> (Vec<DeploymentPlan>, StackReview<'_>) {
        let (mut plans, simulation) = plan::plan_in_turn(&self.stacks, start, cluster, options);
        let mut review = StackReview::new(self, simulation);
        review.is_of_deployment = true;
        for plan in &mut plans {
            plan.relative_to(&self.folder);
            plan.risks
                .retain(|it| !self.is_sound || !OF_CLUSTER.contains(&it.kind.finding()));
            plan.verdict
                .add_findings(review.large_machines(&|it| it == plan.stack));
            review.mark(&mut plan.verdict);
            for finding in plan
                .verdict
                .findings
                .iter_mut()
                .filter(|it| it.lasting_ns == 0 && !it.fails)
            {
                let is_about = |subject: &str| {
                    finding.place.is_none()
                        || TaskName::parse(subject).service == finding.subject.name
                };
                let mut risks = plan
                    .risks
                    .iter()
                    .filter(|it| it.kind.finding() == finding.kind && is_about(&it.subject))
                    .peekable();
                let is_old = risks.peek().is_some() && risks.all(|it| !it.is_new);
                finding.review.get_or_insert_default().is_old = is_old;
            }
        }
        (plans, review)
    }
}

impl<'p> ProjectPlans<'p> {
    /// Returns the [`Verdict`] of each stack's plan, so that [`Verdict::gate`] can decide which
    /// findings fail it.
    pub fn verdicts(&mut self) -> impl Iterator<Item = &mut Verdict> {
        self.plans.iter_mut().map(|it| &mut it.verdict)
    }

    /// Returns the cluster's scenario, with a further step that deploys the stacks.
    pub fn rehearsal(&self) -> ParsedScenario {
        self.project
            .rehearsal(&self.cluster, &self.options, self.start.moment().time)
    }

    /// Merges the plans of all stacks. None if there is no stack. With `tests_changes`, remedies
    /// are tested for the worst findings.
    pub fn joined(self, tests_changes: bool) -> Option<(DeploymentPlan, StackReview<'p>)> {
        let mut plan = self.plans.into_iter().reduce(DeploymentPlan::followed_by)?;
        if tests_changes && plan.refusal.is_none() {
            let (project, (given, run)) = (self.project, &self.given);
            self.review.test(
                &mut plan.verdict,
                given,
                self.start.swarm(),
                &mut |change| {
                    // Apply the spec edits only to the new deployment, not to the services that are
                    // already running.
                    let mut cluster = given.clone();
                    cluster.nodes = self.review.changed(given, change)?.scenario.nodes;
                    let start = project
                        .settle(&mut cluster, run)
                        .ok()?
                        .with_edits(&change.spec_edits());
                    let (plans, review) = project.plan_from(&start, &cluster, &self.options);
                    Some((
                        plans
                            .into_iter()
                            .reduce(DeploymentPlan::followed_by)?
                            .verdict,
                        review.simulation,
                    ))
                },
            );
        }
        Some((plan, self.review))
    }
}
