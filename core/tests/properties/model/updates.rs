//! Guarantees of updates in whole scenarios, with random settings, images and faults, as docker
//! commands.
//!
//! `upstream/updater` checks the same guarantees for the updater alone; here the scheduler, agents
//! and concurrent commands take part.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use proptest::collection::vec;
use proptest::prelude::*;
use swarmlab_core::internal::ids::TaskId;
use swarmlab_core::internal::model::{
    Availability, NodeState, Service, ServiceMode, Task, TaskState, UpdateState,
};
use swarmlab_core::internal::report::stalls::{self, StallKind};
use swarmlab_core::internal::time::{MINUTE, SimTime};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::cases;

const WORKERS: usize = 3;

/// The behaviour of the images; the first ones are healthy.
const IMAGES: [(&str, &str); 7] = [
    ("plain", "{runs: forever}"),
    ("slow", "{start: 4s, size: 100MiB}"),
    ("checked", "{health: {passes_after: 3s}}"),
    ("deaf", "{ignores_sigterm: true}"),
    ("broken", "{exits: {after: 1s, code: 3}}"),
    ("shaky", "{crashes: {after: 3s, probability: 50%}}"),
    ("sick", "{health: {never_passes: true}}"),
];
const HEALTHY: usize = 4;

/// Restart policies.
const POLICIES: &[&str] = &[
    "",
    "",
    "--restart-condition on-failure",
    "--restart-condition none",
    "--restart-max-attempts 2",
];

/// Update settings as flags. Health checks are frequent so that they matter.
fn config(orders: &'static [&'static str]) -> impl Strategy<Value = String> {
    let actions = prop::sample::select(&["pause", "continue", "rollback"][..]);
    let back = prop::sample::select(&["pause", "continue"][..]);
    let orders = prop::sample::select(orders);
    let seconds = || 0..8_u64;
    let ratios = prop::sample::select(&["0", "0.3", "1"][..]);
    (0..4_u64, seconds(), 1..8_u64, actions, back, orders, ratios).prop_map(
        |(parallelism, delay, monitor, action, back, order, ratio)| {
            format!(
                "--update-parallelism {parallelism} --update-delay {delay}s --update-monitor \
                 {monitor}s --update-failure-action {action} --update-order {order} \
                 --update-max-failure-ratio {ratio} --rollback-failure-action {back} \
                 --rollback-parallelism {parallelism} --stop-grace-period 2s"
            )
        },
    )
}

/// An action during an update.
fn deed(images: usize) -> impl Strategy<Value = String> {
    let node = || 1..=WORKERS;
    let update = (0..images).prop_map(|image| {
        let image = IMAGES[image].0;
        format!("run: docker service update -d --image {image} web")
    });
    let force = Just("run: docker service update -d --force web".to_owned());
    let back = Just("run: docker service rollback -d web".to_owned());
    let scale =
        (1..6_u64).prop_map(|replicas| format!("run: docker service scale -d web={replicas}"));
    let drain = (
        node(),
        prop::sample::select(&["active", "pause", "drain"][..]),
    )
        .prop_map(|(node, word)| {
            format!("run: docker node update --availability {word} worker{node}")
        });
    let crash = node().prop_map(|node| format!("crash: worker{node}"));
    let recover = node().prop_map(|node| format!("recover: worker{node}"));
    let kill = (1..6_u64).prop_map(|slot| format!("kill: web.{slot}"));
    prop_oneof![
        6 => update,
        1 => force,
        1 => back,
        1 => scale,
        2 => drain,
        1 => crash,
        2 => recover,
        2 => kill,
    ]
}

/// A story: a service, followed by updates and other actions.
fn story(seed: u64, replicas: u64, first: usize, config: &str, deeds: &[(u64, String)]) -> String {
    let mut text = format!(
        "seed: {seed}\ncluster:\n  managers: [{{name: manager1, availability: drain}}]\n  workers: \
         {WORKERS}\nimages:\n"
    );
    for (name, what) in IMAGES {
        let _ = writeln!(text, "  {name}: {what}");
    }
    let image = IMAGES[first].0;
    let _ = writeln!(
        text,
        "steps:\n  - run: 'docker service create -d --name web --replicas {replicas} --health-interval \
         1s --restart-delay 1s {config} {image}'\n  - at: 30s\n    run: docker service ls"
    );
    for (pause_ms, deed) in deeds {
        let _ = writeln!(text, "  - after: {pause_ms}ms\n    {deed}");
    }
    text
}

fn begin(story: &str) -> (Simulation, SimTime) {
    let (scenario, _) = ParsedScenario::parse(story).unwrap_or_else(|mistakes| {
        panic!("{}", mistakes.render(story, "story.yaml", false));
    });
    let run = Simulation::start(&scenario, &RunOptions::default()).unwrap_or_else(|mistakes| {
        panic!("{}", mistakes.render(story, "story.yaml", false));
    });
    let last = scenario.steps.last().map_or(SimTime::ZERO, |step| step.at);
    (run, last)
}

fn web(run: &Simulation) -> Option<&Service> {
    run.swarm()
        .kernel
        .store
        .services()
        .next()
        .map(std::ops::Deref::deref)
}

/// The slots in which the updater is waiting for a new task. As in SwarmKit, these do not count:
/// slots whose task ended or lost its node since the update started, because the restart supervisor
/// replaces those, and slots that never had another task.
fn slots_in_flight(
    run: &Simulation,
    service: &Service,
    since: SimTime,
    lost: &BTreeSet<TaskId>,
) -> usize {
    let store = &run.swarm().kernel.store;
    let is_new = |task: &Task| task.spec_version == Some(service.spec_version);
    let tasks: Vec<_> = store.tasks_of_service(service.id).collect();
    let coming = tasks.iter().filter(|task| {
        is_new(task)
            && task.desired_state <= TaskState::Running
            && task.status.state < TaskState::Running
    });
    coming
        .filter(|task| {
            let others = || {
                tasks
                    .iter()
                    .filter(|other| other.slot == task.slot && other.id != task.id)
            };
            let has_ended = others().any(|other| {
                other.status_time() >= since
                    && other.status.state > TaskState::Running
                    && other.status.state != TaskState::Shutdown
            });
            let has_old = others().any(|other| !is_new(other));
            has_old && !has_ended && !others().any(|other| lost.contains(&other.id))
        })
        .count()
}

/// The tasks on nodes that are DOWN or drained.
fn tasks_on_lost_nodes(run: &Simulation) -> impl Iterator<Item = TaskId> {
    let store = &run.swarm().kernel.store;
    let lost = store.nodes().filter(|node| {
        node.status.state == NodeState::Down || node.spec.availability == Availability::Drain
    });
    lost.flat_map(|node| store.tasks_of_node(node.id).map(|task| task.id))
}

proptest! {
    #![proptest_config(cases(100))]

    #[test]
    fn an_update_has_no_more_slots_in_flight_than_it_may(
        seed in 0..8_u64,
        replicas in 1..6_u64,
        config in config(&["stop-first", "start-first"]),
        deeds in vec((0..20_000_u64, deed(IMAGES.len())), 1..8),
    ) {
        let story = story(seed, replicas, 0, &config, &deeds);
        let (mut run, last) = begin(&story);
        let end = last + MINUTE;
        // Tasks that lost their node are replaced by the restart supervisor, even if the node comes
        // back.
        let mut lost = BTreeSet::new();
        while run.moment().time <= end && run.step() {
            lost.extend(tasks_on_lost_nodes(&run));
            let Some(service) = web(&run) else { continue };
            let status = service.update_status.as_ref();
            let Some(status) = status.filter(|it| it.state == UpdateState::Updating) else {
                continue;
            };
            let most = service.spec.update.as_ref().map_or(1, |config| config.parallelism);
            if most == 0 {
                continue;
            }
            let since = status.started_at.unwrap_or(SimTime::ZERO);
            let in_flight = slots_in_flight(&run, service, since, &lost) as u64;
            prop_assert!(in_flight <= most, "{in_flight} at {}\n{story}", run.moment().time);
        }
    }

    #[test]
    fn start_first_with_healthy_images_never_takes_a_task_away(
        seed in 0..8_u64,
        replicas in 1..5_u64,
        first in 0..HEALTHY,
        config in config(&["start-first"]),
        updates in vec((0..30_000_u64, 0..HEALTHY), 1..6),
    ) {
        let deeds: Vec<(u64, String)> = updates
            .into_iter()
            .map(|(pause_ms, image)| {
                let image = IMAGES[image].0;
                // Without --force, an update back to an image whose task is still being created
                // would keep that task and shut down the others in its slot at once.
                (pause_ms, format!("run: docker service update -d --force --image {image} web"))
            })
            .collect();
        let story = story(seed, replicas, first, &config, &deeds);
        let (mut run, last) = begin(&story);
        run.run_until(SimTime::from_secs(30));
        let end = last + 10 * MINUTE;
        while run.moment().time <= end && run.step() {
            let Some(service) = web(&run) else { continue };
            let tasks = run.swarm().kernel.store.tasks_of_service(service.id);
            let running = tasks.filter(|task| task.status.state == TaskState::Running);
            let running = running.count() as u64;
            prop_assert!(
                running >= replicas,
                "{running} of {replicas} at {}\n{story}",
                run.moment().time
            );
        }
        let state = web(&run).and_then(|web| web.update_status.as_ref()).map(|it| it.state);
        prop_assert!(matches!(state, None | Some(UpdateState::Completed)), "{state:?}\n{story}");
    }

    #[test]
    fn an_update_ends_when_the_faults_do_or_it_is_said_why_not(
        seed in 0..8_u64,
        replicas in 1..6_u64,
        config in config(&["stop-first", "start-first"]),
        policy in prop::sample::select(POLICIES),
        deeds in vec((0..20_000_u64, deed(IMAGES.len())), 1..8),
        impossible in prop::bool::weighted(0.2),
        returns in prop::bool::weighted(0.8),
    ) {
        let mut deeds = deeds;
        if impossible {
            let line = "run: docker service update -d --constraint-add node.labels.x==y web";
            deeds.push((1_000, line.to_owned()));
        }
        // The faults end, but one node may stay away.
        for node in 1..=WORKERS {
            if returns || node > 1 {
                deeds.push((100, format!("recover: worker{node}")));
            }
            let active = "run: docker node update --availability active";
            deeds.push((100, format!("{active} worker{node}")));
        }
        let story = story(seed, replicas, 0, &format!("{config} {policy}"), &deeds);
        let (mut run, last) = begin(&story);
        run.run_until(last + 15 * MINUTE);
        let Some(service) = web(&run) else { return Ok(()) };
        let stalls = stalls::of_service(run.swarm(), service);
        // Pitfalls are warnings about the future; nothing is waiting for them.
        let stalls: Vec<_> = stalls.into_iter().filter(|it| it.kind != StallKind::Pitfall).collect();
        let is_told = |kind: StallKind| stalls.iter().any(|stall| stall.kind == kind);
        let state = service.update_status.as_ref().map(|status| status.state);
        let has_ended = !matches!(state, Some(UpdateState::Updating | UpdateState::RollbackStarted));
        prop_assert!(
            has_ended
                || [StallKind::Update, StallKind::Stopped, StallKind::Status]
                    .into_iter()
                    .any(is_told),
            "{state:?} without a reason\n{story}"
        );
        let is_paused = matches!(state, Some(UpdateState::Paused | UpdateState::RollbackPaused));
        prop_assert!(!is_paused || is_told(StallKind::Stopped), "{story}");
        // If nothing happens any more, the service is as wanted, or the reason is reported.
        let store = &run.swarm().kernel.store;
        let running: Vec<_> = store
            .tasks_of_service(service.id)
            .filter(|task| task.status.state == TaskState::Running && task.desired_state <= TaskState::Running)
            .collect();
        let are_current = running.iter().all(|task| task.spec.container == service.spec.task.container);
        if let ServiceMode::Replicated { replicas } = service.spec.mode
            && run.is_quiet()
        {
            let is_right = running.len() as u64 == replicas && are_current && has_ended && !is_paused;
            prop_assert_eq!(is_right, stalls.is_empty(), "{:?}\n{}", stalls, story);
        }
        // The same seed gives the same run.
        let (mut again, _) = begin(&story);
        again.run_until(last + 15 * MINUTE);
        prop_assert_eq!(run.fingerprint(), again.fingerprint());
    }
}
