//! `manager/controlapi/service_test.go`: TestJobService, TestServiceValidateJob; and the job that
//! `jobs_test.go` creates through the control API.

use swarmlab_core::internal::control;
use swarmlab_core::internal::model::{
    JobIteration, JobStatus, ServiceMode, TaskState, UpdateConfig,
};
use swarmlab_core::internal::time::SECOND;

use super::support::{COMPLETE, Jobs, node, spec};

const JOB: ServiceMode = ServiceMode::ReplicatedJob {
    max_concurrent: 3,
    total_completions: 5,
};

#[test]
fn a_job_begins_with_iteration_0_and_counts_its_updates() {
    for mode in [JOB, ServiceMode::GlobalJob] {
        let mut jobs = Jobs::founded(|_| {});
        jobs.wait(SECOND);
        let context = &mut jobs.swarm.kernel;
        let id = control::create_service(context, spec("job", mode)).expect("a valid spec");
        for iteration in 0..3 {
            let context = &mut jobs.swarm.kernel;
            let service = context.store.service(id).cloned().expect("it exists");
            let want = JobStatus {
                iteration: JobIteration(iteration),
                last_execution: context.now,
            };
            assert_eq!(service.job_status, Some(want));
            jobs.wait(SECOND);
            let (context, seen) = (&mut jobs.swarm.kernel, service.meta.version);
            control::update_service(context, id, seen, spec("job", mode)).expect("a valid spec");
        }
    }
}

#[test]
fn other_services_have_no_iterations() {
    let mut jobs = Jobs::founded(|_| {});
    let context = &mut jobs.swarm.kernel;
    let mode = ServiceMode::Replicated { replicas: 1 };
    let id = control::create_service(context, spec("web", mode)).expect("a valid spec");
    let service = context.store.service(id).expect("it exists");
    assert_eq!(service.job_status, None);
}

#[test]
fn jobs_may_not_have_an_update_config() {
    let mut jobs = Jobs::founded(|_| {});
    for mode in [JOB, ServiceMode::GlobalJob] {
        let mut spec = spec("job", mode);
        spec.update = Some(UpdateConfig::default());
        let refused = control::create_service(&mut jobs.swarm.kernel, spec);
        let message = refused.expect_err("a refusal").to_string();
        assert!(message.contains("Jobs may not have an update config"));
    }
}

#[test]
fn a_new_replicated_job_gets_its_tasks() {
    let mut jobs = Jobs::founded(|tx| {
        tx.create_node(node());
    });
    control::create_service(&mut jobs.swarm.kernel, spec("job", JOB)).expect("a valid spec");
    jobs.swarm.settle();
    let tasks = jobs.desired(COMPLETE);
    assert_eq!(tasks.len(), 3);
    assert!(tasks.iter().all(|t| t.status.state == TaskState::New));
}
