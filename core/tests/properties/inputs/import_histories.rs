//! Tests that after any sequence of deployments, a plan against the import agrees with a plan
//! against the swarm itself.

use std::fmt::Write as _;

use proptest::prelude::*;
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::import::{InspectOutput, import};
use swarmlab_core::internal::plan::{Deployment, DeploymentPlan, PlanOptions, RiskKind};
use swarmlab_core::internal::report::stalls;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

/// Versions of a service. Their outcome does not depend on how the scheduler breaks ties.
const VERSIONS: [&str; 12] = [
    "{image: 'nginx:1', deploy: {replicas: 2}}",
    "{image: 'nginx:2', deploy: {replicas: 3}}",
    "{image: 'nginx:2', deploy: {replicas: 3, labels: {team: a}}}",
    "{image: 'nginx:1', command: ['false'], deploy: {replicas: 2}}",
    "{image: 'nginx:1', command: ['false'], deploy: {replicas: 2, labels: {team: a}}}",
    "{image: 'nginx:1', command: ['false'], deploy: {replicas: 2, update_config: {failure_action: rollback}}}",
    "{image: 'nginx:1', command: ['true'], deploy: {restart_policy: {condition: none}}}",
    "{image: 'nginx:1', command: ['false'], deploy: {restart_policy: {max_attempts: 2}}}",
    "{image: 'nginx:1', deploy: {replicas: 2, placement: {constraints: [node.labels.gpu == a]}}}",
    "{image: 'nginx:1', volumes: ['data:/data'], deploy: {placement: {constraints: [node.hostname == worker1]}}}",
    "{image: 'nginx:1', volumes: ['data:/data'], deploy: {placement: {constraints: [node.hostname == worker2]}}}",
    "{image: 'nginx:1', ports: ['80'], healthcheck: {test: 'false', interval: 2s}, deploy: {replicas: 2}}",
];
const OTHER_STEPS: [&str; 10] = [
    "run: docker service scale -d shop_a=4",
    "run: docker service rollback -d shop_a",
    "run: docker service update -d --force shop_a",
    "run: docker service update -d --image nginx:3 shop_b",
    "run: docker service rm shop_b",
    "run: docker node update --availability drain worker1",
    "run: docker node update --label-add gpu=a worker2",
    "run: docker swarm update --autolock",
    "crash: worker2",
    "recover: worker2",
];
const INSPECT: [&str; 5] = [
    "docker node inspect $(docker node ls -q)",
    "docker service inspect $(docker service ls -q)",
    "docker network inspect $(docker network ls -q)",
    "docker inspect $(docker service ps -q $(docker service ls -q))",
    "docker info --format '{{json .}}'",
];

fn stack() -> impl Strategy<Value = String> {
    let version = || prop::sample::select(&VERSIONS[..]);
    (version(), version()).prop_map(|(a, b)| {
        format!(
            "{{services: {{a: {a}, b: {}}}, volumes: {{data: {{}}, other: {{}}}}}}",
            b.replace("data:", "other:")
        )
    })
}

fn history() -> impl Strategy<Value = String> {
    let deploy = || {
        stack().prop_map(|it| {
            format!(
                "run: {:?}",
                format!("echo \"{it}\" | docker stack deploy -d -c - shop")
            )
        })
    };
    let step = prop_oneof![
        deploy(),
        prop::sample::select(&OTHER_STEPS[..]).prop_map(str::to_owned)
    ];
    (deploy(), prop::collection::vec(step, 0..4)).prop_map(|(first, steps)| {
        let mut text = format!(
            "until: {}m\ncluster: {{managers: 1, workers: 2}}\nsteps:\n",
            3 * steps.len() + 3
        );
        for (index, step) in [first].iter().chain(&steps).enumerate() {
            let _ = writeln!(text, "- {{at: {}m, {step}}}", 3 * index);
        }
        text
    })
}

fn play(text: &str) -> (ParsedScenario, Simulation) {
    let (scenario, _) = ParsedScenario::parse(text).expect(text);
    let mut simulation = Simulation::start(&scenario, &RunOptions::default()).expect(text);
    simulation.run_to_end();
    (scenario, simulation)
}

/// Returns what a line prints on the first manager. The line has to succeed.
fn output_of(line: &str, scenario: &ParsedScenario, simulation: &Simulation) -> String {
    let mut fork = simulation.fork();
    let earlier_count = fork.records().len();
    fork.type_line(scenario.first_manager(), line);

    let mut output = String::new();
    for record in &fork.records()[earlier_count..] {
        match &record.what {
            RecordKind::Output { text, .. } => output += text,
            RecordKind::Exit { code, .. } => assert_eq!(*code, 0, "{line}: {output}"),
            _ => {}
        }
    }
    output
}

fn imported(outputs: &[String]) -> ParsedScenario {
    let outputs: Vec<_> = outputs.iter().map(|text| InspectOutput { text }).collect();
    let result = import(&outputs, false);
    let diagnostics = format!("{:?}", result.diagnostics);
    result.scenario.expect(&diagnostics)
}

fn planned(scenario: &ParsedScenario, simulation: &Simulation) -> DeploymentPlan {
    let question = Deployment {
        stack: "shop".to_owned(),
        files: vec!["next.yml".to_owned()],
        prune: false,
        assumed: Vec::new(),
    };
    question.plan(simulation, scenario, &PlanOptions::default())
}

/// Returns the parts of a plan that depend neither on ties nor on the assumptions of `of_import`.
fn answer(plan: &DeploymentPlan, of_import: &DeploymentPlan) -> String {
    let knows_volumes = of_import
        .verdict
        .assumed
        .iter()
        .all(|it| it.kind != "volume");
    let mut text = format!("refusal {:?}\n", plan.refusal);
    for change in &plan.changes {
        let fields: Vec<&str> = change.fields.iter().map(|it| it.path.as_str()).collect();
        let (name, action) = (&change.name, change.action);
        let fails = plan.short.iter().any(|it| it.service == *name)
            || plan.unplaced.iter().any(|it| it.service() == name);
        // Which slot comes first is a tie, and it decides how far a failing update gets.
        let replaced = (!fails).then_some(change.replaced_tasks);
        let action = (!fails || !fields.is_empty()).then_some(action);
        let loses_data = knows_volumes
            && plan
                .risks
                .iter()
                .any(|it| it.kind == RiskKind::DataLeftBehind && it.subject.starts_with(name));
        let _ = writeln!(
            text,
            "{name}: {action:?} {fields:?}, replaced {replaced:?}, fails {fails}, loses data {loses_data}"
        );
    }
    text
}

fn check_agreement(history: String, next: &str) -> Result<(), TestCaseError> {
    let files = format!("files: {{next.yml: {next:?}}}\n");
    let (scenario, swarm) = play(&(history + &files));
    let outputs = INSPECT.map(|line| output_of(line, &scenario, &swarm));
    let text = imported(&outputs).to_yaml();
    let (copy, import) = play(&format!("{text}{files}"));
    let (of_import, of_swarm) = (planned(&copy, &import), planned(&scenario, &swarm));

    // Only the leader's memory says that an update waits for a task which is gone. The import lets
    // such an update finish, and has to say so.
    if stalls::render(&stalls::of(&swarm)).contains("a task that was removed before it ran") {
        let mut assumed = of_import.verdict.assumed.iter();
        prop_assert!(assumed.any(|it| it.kind == "unfinished"), "{}", text);
        return Ok(());
    }

    prop_assert_eq!(
        answer(&of_import, &of_import),
        answer(&of_swarm, &of_import),
        "{}",
        text
    );
    Ok(())
}

#[test]
fn a_task_from_before_a_change_of_ports_stays_if_they_change_back() -> Result<(), TestCaseError> {
    let [old, new] = [VERSIONS[1], VERSIONS[11]].map(|it| format!("{{services: {{a: {it}}}}}"));
    let history = format!(
        "until: 6m
cluster: {{managers: 1, workers: 2}}
environment: {{OLD: {old:?}, NEW: {new:?}}}
steps:
- {{at: 0m, run: echo \"$OLD\" | docker stack deploy -d -c - shop}}
- {{at: 3m, run: echo \"$NEW\" | docker stack deploy -d -c - shop}}
"
    );
    check_agreement(history, &old)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 32, max_shrink_iters: 40, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_plan_against_the_import_agrees_with_one_against_the_swarm(history in history(), next in stack()) {
        check_agreement(history, &next)?;
    }
}
