//! Every place that takes the name of a task understands the names that reports print.

use std::time::Duration;

use swarmlab_core::lab::{Fault, Lab};

#[test]
fn a_task_is_found_by_its_name() {
    for (host, mode, task) in [
        ("w1.lan", "global", "app.w1.lan"),
        ("10.0.0.7", "global-job", "app.10.0.0.7"),
        ("7", "global", "app.7"),
        ("w1.lan", "replicated", "app.1"),
        ("w1.lan", "replicated-job", "app.0"),
    ] {
        let text = format!(
            "cluster: {{managers: [{{availability: drain}}], workers: [{{name: '{host}'}}]}}\n\
             steps: [{{at: 0s, run: docker service create -d --name app --mode {mode} alpine sleep 99}}]\n\
             expect: [{{at: 9s, task: {task}, state: running, node: '{host}'}}]\nuntil: 10s"
        );
        let lab = Lab::new(text.as_str());
        lab.run().expect(task);
        let mut session = lab.start().unwrap();
        session.advance(Duration::from_secs(5));
        assert_eq!(session.tasks("app").unwrap()[0].name, task);
        assert_eq!(session.explain(task).expect(task).name, task);
        session.inject(Fault::kill(task)).expect(task);
    }
}
