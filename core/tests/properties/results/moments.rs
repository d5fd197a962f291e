//! The moments of a run add up to what Docker lists, and do not depend on what comes later.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::internal::agent::{Agent, container_id};
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::ids::NodeId;
use swarmlab_core::internal::moments::{RunMoments, RunState};
use swarmlab_core::internal::time::{MILLISECOND, SimTime};
use swarmlab_core::internal::view::mechanism;
use swarmlab_core::model::Task;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

const END_S: u64 = 100;
const HOSTS: [&str; 4] = ["m1", "w1", "w2", "w3"];

const IMAGES: &str = "
images:
  exits: {exits: {code: 1, after: 15s}}
  flaky: {crashes: {probability: 0.5, code: 2, after: 6s}}
  missing: {missing: true}
  stubborn: {ignores_sigterm: true}
";
const PROGRAMS: [&str; 7] = [
    "app",
    "exits",
    "flaky",
    "missing",
    "stubborn",
    "--health-cmd false --health-interval 4s app",
    "alpine sh -c 'sleep 12; exit 3'",
];
const PLAIN_CONTAINERS: [&str; 4] = [
    "app",
    "--restart always exits",
    "--restart unless-stopped stubborn",
    "--rm alpine sleep 30",
];

/// Each is the keys of a step, and perhaps those of the step that undoes it.
const EVENTS: [&[&str]; 23] = [
    &["crash: w1", "recover: w1"],
    &["crash: m1", "recover: m1"],
    &["stop_engine: w1", "recover: w1"],
    &["kill_engine: w1", "recover: w1"],
    &["kill_engine: w2", "crash: w2"],
    &["freeze: w2", "thaw: w2"],
    &["partition: w1", "heal: network"],
    &["partition: m1", "heal: network"],
    &["partition: 'w1,w2,w3'", "heal: network"],
    &["on: w1, run: docker swarm leave"],
    &[
        "on: w2, run: docker swarm leave",
        "run: docker node rm -f w2",
    ],
    &["run: docker node rm -f w3"],
    &["wipe: w1"],
    &["kill: web.1"],
    &["run: drain w1", "run: activate w1"],
    &["run: docker service update -d --force --update-order start-first web"],
    &[
        "run: docker service update -d --image exits web",
        "run: docker service rollback -d web",
    ],
    &["run: docker service scale -d web=1"],
    &["run: docker service rm api"],
    &[
        "run: docker service rm web",
        "on: w1, run: docker volume rm files",
    ],
    &[
        "on: w1, run: docker stop plain",
        "on: w1, run: docker start plain",
    ],
    &["on: w1, run: 'docker restart $(docker ps -q)'"],
    &["run: docker swarm init --force-new-cluster"],
];

#[derive(Clone, Debug)]
struct DrawnEvent {
    steps: &'static [&'static str],
    at_ms: u64,
    lasting_ms: u64,
}

impl DrawnEvent {
    fn timed_steps(&self) -> impl Iterator<Item = (u64, &'static str)> {
        [self.at_ms, self.at_ms + self.lasting_ms]
            .into_iter()
            .zip(self.steps.iter().copied())
    }
}

#[derive(Clone, Debug)]
pub(super) struct DrawnRun {
    seed: u16,
    manager_count: u8,
    program: &'static str,
    plain_container: &'static str,
    events: Vec<DrawnEvent>,
}

impl DrawnRun {
    /// Returns the scenario without the steps from `cut_ms` on.
    pub(super) fn scenario(&self, cut_ms: u64) -> ParsedScenario {
        let Self {
            seed,
            manager_count,
            program,
            plain_container,
            events,
        } = self;
        let mut text = format!(
            "cluster: {{managers: [{{name: m, count: {manager_count}}}], workers: [{{name: w, count: 3}}]}}\n\
             seed: {seed}\nties: seeded\nuntil: {END_S}s{IMAGES}\
             traffic: [{{to: 80, rate: 1, from: 5s, log: true}}]\n\
             steps:\n\
             - run: docker service create -d --name web --replicas 3 -p 80:80 --mount src=files,dst=/data app\n\
             - run: docker service create -d --name api {program}\n\
             - {{on: w1, run: docker run -d --name plain {plain_container}}}\n"
        );

        let mut steps: Vec<_> = events.iter().flat_map(DrawnEvent::timed_steps).collect();
        steps.sort_unstable();
        for (at_ms, keys) in steps.into_iter().filter(|(at_ms, _)| *at_ms < cut_ms) {
            writeln!(text, "- {{at: {at_ms}ms, {keys}}}").unwrap();
        }

        let (scenario, _) = ParsedScenario::parse(text.as_str()).unwrap();
        scenario
    }

    /// Whether a manager can start a new cluster from a log that the other managers have outrun.
    pub(super) fn may_fork_history(&self) -> bool {
        let has = |words| self.events.iter().any(|it| it.steps[0].contains(words));
        self.manager_count > 1 && has("--force-new-cluster") && has("partition: m1")
    }

    fn start(&self, cut_ms: u64, options: &RunOptions) -> Simulation {
        Simulation::start(&self.scenario(cut_ms), options).unwrap()
    }

    fn play(&self, cut_ms: u64) -> Simulation {
        let mut run = self.start(cut_ms, &RunOptions::default());
        run.run_to_end();
        run
    }
}

prop_compose! {
    fn events()(
        steps in select(&EVENTS[..]),
        // The early ones meet containers that are still starting.
        at_ms in prop_oneof![1 => 100..3_000_u64, 3 => 3_000..50_000_u64],
        lasting_ms in 100..45_000_u64,
    ) -> DrawnEvent {
        DrawnEvent { steps, at_ms, lasting_ms }
    }
}

prop_compose! {
    pub(super) fn runs()(
        seed in any::<u16>(),
        manager_count in select(&[1, 3][..]),
        program in select(&PROGRAMS[..]),
        plain_container in select(&PLAIN_CONTAINERS[..]),
        events in vec(events(), 1..5),
    ) -> DrawnRun {
        DrawnRun { seed, manager_count, program, plain_container, events }
    }
}

/// Types a command into a copy of a run. Returns its lines if Docker answers at once.
pub(super) fn ask(run: &Simulation, host: &str, line: &str) -> Option<BTreeSet<String>> {
    let mut copy = run.fork();
    let asked = copy.type_line(host, line);

    let mut lines = BTreeSet::new();
    for record in copy.take_records() {
        match record.what {
            RecordKind::Output {
                process,
                is_error: false,
                text,
            } if process == asked => {
                lines.extend(text.lines().map(str::to_lowercase));
            }
            RecordKind::Exit { process, code: 0 } if process == asked => return Some(lines),
            _ => {}
        }
    }
    None
}

/// Returns whether Docker has answered.
fn assert_containers(run: &Simulation, state: &RunState<'_>, host: &str, node: NodeId) -> bool {
    let swarm = run.swarm();
    let now = run.moment().time;
    let told: BTreeSet<_> = state
        .containers()
        .filter(|(_, on)| *on == host)
        .map(|(id, _)| id)
        .collect();

    if let Some(listed) = ask(run, host, "docker ps -q --no-trunc -f status=running") {
        let ids = told
            .iter()
            .map(|&id| container_id(swarm.kernel.settings.seed, id));
        assert_eq!(ids.collect::<BTreeSet<_>>(), listed, "{host} at {now:?}");
        return true;
    }

    let containers = swarm.agent(node).into_iter().flat_map(Agent::containers);
    let of_tasks: BTreeSet<_> = containers
        .filter(|it| swarm.has_power(node) && it.container.runs_at(now))
        .map(|it| it.task)
        .collect();
    let standalones = mechanism::of(run).standalones;
    let plain_count = standalones
        .iter()
        .filter(|it| it.node == node.0 && it.is_running)
        .count();
    assert!(told.is_superset(&of_tasks), "{host} at {now:?}");
    assert_eq!(
        told.len(),
        of_tasks.len() + plain_count,
        "{host} at {now:?}"
    );
    false
}

/// Returns whether Docker has answered.
fn assert_tasks(run: &Simulation, state: &RunState<'_>, has_one_manager: bool) -> bool {
    let context = &run.swarm().kernel;
    let now = run.moment().time;

    let columns = |task: &Task| {
        (
            task.id,
            task.node_id,
            task.desired_state,
            task.status.state,
            task.status.err.clone(),
        )
    };
    let told: Vec<_> = state.tasks().map(|it| columns(&it)).collect();
    let stored: Vec<_> = context.store.tasks().map(|it| columns(it)).collect();
    assert_eq!(told, stored, "at {now:?}");

    // One of several managers can answer from an outdated copy of the store.
    let line = "docker service ps --no-trunc web api --format '{{.ID}} {{.DesiredState}} {{.CurrentState}}'";
    let Some(listed) = has_one_manager.then(|| ask(run, "m1", line)).flatten() else {
        return false;
    };
    let without_age = |row: &String| row.split(' ').take(3).collect::<Vec<_>>().join(" ");
    let listed: BTreeSet<_> = listed.iter().map(without_age).collect();

    let rows = state.tasks().map(|task| {
        let id = context.ids.text(task.id);
        format!(
            "{id} {} {}",
            task.desired_state.as_str(),
            task.status.state.as_str()
        )
    });
    assert_eq!(rows.collect::<BTreeSet<_>>(), listed, "at {now:?}");
    true
}

/// Returns each instant of the moments, and the one before it, which shows a missing moment.
fn instants(moments: &RunMoments<'_>) -> BTreeSet<SimTime> {
    let times = moments.list().iter().map(|moment| moment.at);
    times
        .chain([SimTime::from_secs(END_S)])
        .flat_map(|at| [SimTime(at.0.saturating_sub(1)), at])
        .collect()
}

fn moments_before(run: &Simulation, time: SimTime) -> Vec<String> {
    let moments = RunMoments::new(run);
    let earlier = moments.list().iter().take_while(|it| it.at < time);
    earlier.map(|moment| format!("{moment:?}")).collect()
}

/// Compares a run with one that lacks the last step of its first event, and all later steps.
fn assert_same_past(drawn: &DrawnRun) {
    let (cut_ms, _) = drawn.events[0].timed_steps().last().unwrap();
    let cut = SimTime(cut_ms * MILLISECOND);

    let with_steps = moments_before(&drawn.play(u64::MAX), cut);
    let without = moments_before(&drawn.play(cut_ms), cut);
    assert!(!without.is_empty());
    for index in 0..with_steps.len().max(without.len()) {
        assert_eq!(with_steps.get(index), without.get(index));
    }
}

proptest! {
    #![proptest_config(crate::cases(160))]

    #[test]
    fn the_moments_add_up_to_what_docker_lists(drawn in runs()) {
        let run = drawn.play(u64::MAX);
        let moments = RunMoments::new(&run);

        // As in `swarmlab run`, this run logs nothing about containers.
        let mut options = RunOptions::default();
        options.forget_past = true;
        options.hand_over_records = true;
        let mut plain = drawn.start(u64::MAX, &options);
        let nodes = HOSTS.map(|host| {
            let mut nodes = plain.swarm().kernel.store.nodes();
            nodes.find(|it| it.hostname() == host).unwrap().id
        });

        let has_one_manager = drawn.manager_count == 1;
        let mut has_listed_containers = false;
        let mut has_listed_tasks = false;
        for at in instants(&moments) {
            plain.run_until(at);
            plain.take_records();
            let state = moments.state_at(at);
            for (host, node) in HOSTS.into_iter().zip(nodes) {
                has_listed_containers |= assert_containers(&plain, &state, host, node);
            }
            has_listed_tasks |= assert_tasks(&plain, &state, has_one_manager);
        }
        prop_assert!(has_listed_containers);
        prop_assert_eq!(has_listed_tasks, has_one_manager);
    }

    #[test]
    fn a_later_step_changes_no_earlier_moment(drawn in runs()) {
        assert_same_past(&drawn);
    }
}

#[test]
fn a_task_that_first_runs_after_its_replacement_has_left_no_data_behind() {
    assert_same_past(&DrawnRun {
        seed: 24_021,
        manager_count: 1,
        program: "app",
        plain_container: "app",
        events: vec![DrawnEvent {
            steps: &["kill_engine: w1", "recover: w1"],
            at_ms: 601,
            lasting_ms: 16_604,
        }],
    });
}
