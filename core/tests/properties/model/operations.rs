//! Plans of operators' commands: they can be saved as scenarios, and updates keep their guarantees.

use proptest::prelude::*;
use swarmlab_core::internal::context::Settings;
use swarmlab_core::internal::model::{ServiceMode, TaskState};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::cases;
use crate::generators::{self, Plan};

fn any_plan() -> impl Strategy<Value = Plan> {
    prop_oneof![3 => generators::operations(), 1 => generators::plan()]
}

proptest! {
    #![proptest_config(cases(120))]

    #[test]
    fn a_plan_is_saved_as_a_scenario_with_the_same_fingerprint(plan in any_plan()) {
        let played = plan.play();
        let text = plan.to_scenario();
        let (scenario, _) = ParsedScenario::parse(&text).unwrap_or_else(|mistakes| {
            panic!("{}", mistakes.render(&text, "plan.yaml", false));
        });
        let mut replayed = Simulation::start(&scenario, &RunOptions::default()).expect("a scenario");
        replayed.run_to_end();
        prop_assert_eq!(played.simulation().fingerprint(), replayed.fingerprint(), "{}", text);
    }

    /// A slot has one task that is to run, unless an update starts the new task first. If such an update
    /// is replaced by the next one before its task runs, that task stays until a later one does
    /// (`updateTask` in SwarmKit's `updater.go` returns at once when it is stopped).
    #[test]
    fn a_service_never_has_more_wanted_tasks_than_its_update_needs(plan in generators::operations()) {
        let swarm = plan.play();
        let store = &swarm.simulation().swarm().kernel.store;
        let scenario = plan.to_scenario();
        let changes = ["docker service update", "docker service rollback"];
        let changes: usize = changes.iter().map(|line| scenario.matches(line).count()).sum();
        let surplus = if scenario.contains("start-first") { changes as u64 } else { 0 };
        for service in store.services() {
            let ServiceMode::Replicated { replicas } = service.spec.mode else {
                continue;
            };
            let tasks = store.tasks_of_service(service.id);
            let wanted = tasks.filter(|task| task.desired_state == TaskState::Running).count() as u64;
            prop_assert!(wanted <= (1 + surplus) * replicas, "{wanted} of {replicas}\n{scenario}");
        }
    }

    /// The driver that writes to the store supports the same steps.
    #[test]
    fn operations_come_to_an_end_in_the_store_as_well(plan in generators::operations()) {
        let settings = Settings::default();
        let first = generators::run(&plan, settings.clone());
        prop_assert_eq!(first.fingerprint(), generators::run(&plan, settings).fingerprint());
    }
}
