//! The loss of nodes in a plan, and what a plan says that it does not know.

use swarmlab_core::internal::plan::{self, Deployment, DeploymentPlan, PlanOptions};
use swarmlab_core::internal::simulation::RunOptions;

/// A plan for a service that needs all of these workers.
fn planned(workers: usize, heartbeat: &str, mode: &str) -> DeploymentPlan {
    let text = format!(
        "cluster: {{managers: [{{availability: drain}}], workers: {workers}}}
steps: [{{at: 0s, run: docker swarm update --dispatcher-heartbeat {heartbeat}}}]
files:
  s.yml: |
    networks: {{default: {{ipam: {{config: [{{subnet: 10.9.0.0/16}}]}}}}}}
    services:
      web:
        image: app
        deploy: {{mode: {mode}, replicas: {workers}, placement: {{max_replicas_per_node: 1}}}}
until: 1m"
    );
    let (scenario, mut run) = crate::simulation(&text, &RunOptions::default());
    run.run_to_end();
    let deployment = Deployment {
        stack: "s".to_owned(),
        files: vec!["s.yml".to_owned()],
        prune: false,
        assumed: Vec::new(),
    };
    deployment.plan(&run, &scenario, &PlanOptions::default())
}

#[test]
fn a_loss_is_followed_until_the_managers_notice_it() {
    for (workers, heartbeat) in [(61, "5s"), (2, "5m")] {
        let plan = planned(workers, heartbeat, "replicated");
        assert_eq!((plan.losses.len(), plan.unknown.len()), (workers, 0));
        assert!(plan.losses.iter().all(|loss| loss.unplaced.len() == 1));
    }
}

#[test]
fn a_limit_is_reported() {
    for (plan, expected) in [
        (
            planned(201, "5s", "replicated"),
            "the loss of 1 of 201 nodes",
        ),
        (
            planned(2, "2h", "replicated"),
            "do not notice the loss within 1h",
        ),
        (
            planned(2, "5s", "replicated-job"),
            "whether the job s_web completes",
        ),
    ] {
        let text = plan::render(&plan);
        assert!(text.contains(expected), "{text}");
    }
}
