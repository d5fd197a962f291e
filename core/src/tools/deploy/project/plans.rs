//! Plans the stacks of a project in order, each on the cluster that results from deploying the
//! earlier ones.

use super::review::OF_CLUSTER;
use super::{StackProject, StackReview};
use crate::base::diagnostic::Diagnostics;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{RunOptions, Simulation};
use crate::state::model::TaskName;
use crate::tools::advice::remedy::{RemedyChange, RemedyInput as _, RepeatedCommand};
use crate::tools::deploy::plan::{self, DeploymentPlan, PlanOptions, SettledCluster};

/// The plans of the stacks of a project, up to the first that docker refuses.
#[derive(Debug)]
pub struct ProjectPlans<'p> {
    project: &'p StackProject,
    /// The cluster as it was given.
    given_cluster: ParsedScenario,
    run_options: RunOptions,
    /// The cluster with the caller's variables, and without its steps after the deployment.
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
        let given_cluster = cluster.clone();
        let start = self.settle(&mut cluster, run)?;
        let (plans, review) = self.plan_from(&start, &cluster, &options);

        Ok(ProjectPlans {
            project: self,
            given_cluster,
            run_options: run.clone(),
            cluster,
            start,
            options,
            plans,
            review,
        })
    }

    /// Returns the cluster at the moment of the deployment, with the variables of the caller.
    pub(super) fn settle(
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
            if self.has_fitted_node_count() {
                plan.risks
                    .retain(|risk| !OF_CLUSTER.contains(&risk.kind.finding()));
            }
            plan.verdict
                .add_findings(review.large_machines(&|stack| stack == plan.stack));
            review.relate_to_files(&mut plan.verdict);
            mark_old_findings(plan);
        }
        (plans, review)
    }
}

/// Marks the findings that only stem from risks which the cluster had before the deployment.
fn mark_old_findings(plan: &mut DeploymentPlan) {
    for finding in &mut plan.verdict.findings {
        if finding.lasting_ns != 0 || finding.fails {
            continue;
        }

        let is_about = |subject: &str| {
            finding.place.is_none() || TaskName::parse(subject).service == finding.subject.name
        };
        let mut risks = plan
            .risks
            .iter()
            .filter(|risk| risk.kind.finding() == finding.kind && is_about(&risk.subject))
            .peekable();
        let is_old = risks.peek().is_some() && risks.all(|risk| !risk.is_new);
        finding.review.get_or_insert_default().is_old = is_old;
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
    pub fn joined(mut self, tests_changes: bool) -> Option<(DeploymentPlan, StackReview<'p>)> {
        let plans = std::mem::take(&mut self.plans);
        let mut plan = plans.into_iter().reduce(DeploymentPlan::followed_by)?;

        if tests_changes && plan.refusal.is_none() {
            self.review.plan_fixes(
                &mut plan.verdict,
                &self.given_cluster,
                self.start.swarm(),
                &|changes| self.plan_with(changes),
            );
        }
        Some((plan, self.review))
    }

    /// Plans the stacks again with changes.
    fn plan_with(&self, changes: &[&RemedyChange]) -> Option<RepeatedCommand> {
        // Apply the spec edits only to the new deployment, not to the services that are already
        // running.
        let changed = self.review.with_changes(&self.given_cluster, changes)?;
        let edits: Vec<_> = changes.iter().flat_map(|it| it.spec_edits()).collect();
        let mut cluster = self.given_cluster.clone();
        cluster.nodes = changed.nodes;
        let start = self
            .project
            .settle(&mut cluster, &self.run_options)
            .ok()?
            .with_edits(&edits);

        let (plans, review) = self.project.plan_from(&start, &cluster, &self.options);
        let plan = plans.into_iter().reduce(DeploymentPlan::followed_by)?;
        Some(RepeatedCommand {
            verdict: plan.verdict,
            settled: review.simulation,
        })
    }
}
