//! Laws of outages and their causes. The requests of clients are the oracle for an outage, and a run without the blamed
//! steps is the oracle for a cause.

use std::fmt::{self, Write as _};

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use swarmlab_core::internal::availability::uptime::{self, ServiceUptime};
use swarmlab_core::internal::cause::{CauseChain, EffectKind};
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::report::finding::causes;
use swarmlab_core::internal::request_stats::{Cause, Interval, RequestResult};
use swarmlab_core::internal::store::{Change, Delta};
use swarmlab_core::internal::time::{MILLISECOND, SECOND, SimTime};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::cases;

const END_S: u64 = 110;
const IMAGES: &str = "{plain: {port: 80}, warm: {port: 80, warm_up: 7s}, deaf: {port: 81}, \
    checked: {port: 80, warm_up: 2s, health: {passes_after: 3s}}, rude: {port: 80, ignores_sigterm: true}, \
    leaky: {port: 80, exits: {after: 17s, code: 1}}}";
const FLAGS: [&str; 8] = [
    "--update-order start-first",
    "--update-parallelism 0",
    "--update-failure-action rollback",
    "--constraint node.labels.zone==a",
    "--restart-delay 2s",
    "--restart-max-attempts 1",
    "--health-interval 2s",
    "--mount src=data,dst=/data",
];
/// `NODE` stands for a worker.
const STEPS: [&str; 26] = [
    "crash: NODE",
    "crash: worker1",
    "recover: NODE",
    "recover: worker1",
    "partition: NODE",
    "block_data: NODE",
    "block_gossip: NODE",
    "heal: network",
    "freeze: NODE",
    "stall: NODE",
    "thaw: NODE",
    "kill_engine: NODE",
    "stop_engine: NODE",
    "wipe: NODE",
    "kill: web.1",
    "unhealthy: web.1",
    "on: NODE, run: docker pause $(docker ps -q)",
    "on: NODE, run: docker stop $(docker ps -q)",
    "run: docker node update --availability drain NODE",
    "run: docker node update --availability active NODE",
    "run: docker node update --label-rm zone NODE",
    "run: docker service update -d --force web",
    "run: docker service update -d --image warm web",
    "run: docker service update -d --image deaf web",
    "run: docker service update -d --image leaky web",
    "run: docker service scale -d web=2",
];
const MANAGER_STEPS: [&str; 5] = [
    "crash: m1",
    "crash: m2",
    "partition: m3",
    "recover: m1",
    "recover: m2",
];
/// These cannot concern `web`: no task may run on the spare node.
const UNRELATED: [&str; 7] = [
    "run: docker network create -d overlay other",
    "run: docker node update --label-add rack=7 worker1",
    "run: docker service update -d --label-add team=a web",
    "run: docker service create -d --name idle --replicas 0 plain; docker service update -d --force idle",
    "crash: spare",
    "partition: spare",
    "push: unused",
];

/// One published service, and what happens to its swarm.
#[derive(Clone)]
struct Story {
    seed: u64,
    manager_count: u32,
    worker_count: u32,
    service: String,
    /// Each step has its own time, in milliseconds.
    steps: Vec<(u64, String)>,
}

impl fmt::Debug for Story {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            seed,
            manager_count,
            worker_count,
            service,
            ..
        } = self;
        let managers: Vec<_> = (1..=*manager_count)
            .map(|it| format!("{{name: m{it}, availability: drain}}"))
            .collect();
        let workers = (1..=*worker_count).zip(["a", "b", "a"]);
        let workers: Vec<_> = workers
            .map(|(it, zone)| format!("{{name: worker{it}, labels: {{zone: {zone}}}}}"))
            .collect();
        writeln!(f, "\nseed: {seed}\nuntil: {END_S}s\nimages: {IMAGES}")?;
        writeln!(
            f,
            "cluster: {{managers: [{}], workers: [{}, {{name: spare, availability: drain}}]}}",
            managers.join(", "),
            workers.join(", ")
        )?;
        writeln!(
            f,
            "steps:\n- run: docker service create -d --name web {service}"
        )?;
        self.steps
            .iter()
            .try_for_each(|(at_ms, step)| writeln!(f, "- {{at: {at_ms}ms, {step}}}"))
    }
}

impl Story {
    fn play(&self, more: &str) -> Simulation {
        let text = format!("{self:?}{more}");
        let (scenario, _) = ParsedScenario::parse(&text).unwrap_or_else(|it| panic!("{it}"));
        let mut run =
            Simulation::start(&scenario, &RunOptions::default()).expect("it is simulated");
        run.run_to_end();
        run
    }

    /// Whether a node fell silent shortly before a moment, just as it announced or withdrew a task. Then only some nodes
    /// list that task, until all drop it. `answered` has the times of the manager's good requests.
    fn may_lose_gossip(&self, web: &ServiceUptime, answered: &[SimTime], at: SimTime) -> bool {
        self.steps.iter().any(|(at_ms, step)| {
            let silent_at = SimTime(at_ms * MILLISECOND);
            let mut starts = web
                .series
                .windows(2)
                .filter(|it| it[0].available < it[1].available);
            // The silence itself would take seconds to end the answers.
            let last_answer = answered.iter().filter(|it| **it < silent_at + SECOND).max();
            let was_withdrawn =
                last_answer.is_some_and(|&it| (it..it + 450 * MILLISECOND).contains(&silent_at));
            ["freeze", "kill_engine", "block_gossip"]
                .iter()
                .any(|it| step.starts_with(it))
                && (silent_at..silent_at + 7 * SECOND).contains(&(at + SECOND))
                && (was_withdrawn
                    || starts.any(|it| {
                        (it[1].at_ns..it[1].at_ns + 400 * MILLISECOND).contains(&silent_at)
                    }))
        })
    }

    /// Returns the chains of a run whose delays do not depend on which steps it has.
    fn chains(&self) -> Vec<CauseChain> {
        causes::of(&self.play(
            "choices: [{choice: loss-noticed, is: earliest}, {choice: unknown-down, is: earliest}]",
        ))
    }
}

fn story(manager_count: u32) -> impl Strategy<Value = Story> {
    let mut kinds = STEPS.to_vec();
    if manager_count > 1 {
        kinds.extend(MANAGER_STEPS.repeat(3));
    }
    let service = (
        select(
            &[
                "--replicas 1",
                "--replicas 1",
                "--replicas 2",
                "--replicas 3",
                "--mode global",
            ][..],
        ),
        select(
            &[
                "-p 80:80",
                "-p 80:80",
                "-p 80:80",
                "-p mode=host,published=80,target=80",
            ][..],
        ),
        subsequence(&FLAGS[..], 0..=3),
        select(&["plain", "warm", "checked", "rude"][..]),
    );
    let steps = vec(
        (prop_oneof![1..30_u64, 30..150_u64], select(kinds), 0..6_u32),
        1..=5,
    );
    (0..1000_u64, 1..=3_u32, service, steps).prop_map(
        move |(seed, worker_count, (mode, port, flags, image), steps)| {
            let mut at_ms = 10_000;
            let steps = steps.into_iter().map(|(pause, step, node)| {
                at_ms += pause * 100;
                (
                    at_ms,
                    step.replace("NODE", &format!("worker{}", 1 + node % worker_count)),
                )
            });
            Story {
                seed,
                manager_count,
                worker_count,
                service: format!("{mode} {port} {} {image}", flags.join(" ")),
                steps: steps.collect(),
            }
        },
    )
}

fn blamed(chain: &CauseChain) -> Vec<u64> {
    let steps = chain.triggers.iter().flat_map(|it| &it.steps);
    steps.map(|it| it.at_ns.as_nanos() / MILLISECOND).collect()
}

/// Returns what makes two effects the same: the kind, the start, the seconds, and replicas such as `1/3`.
fn extent(chain: &CauseChain) -> (EffectKind, SimTime, u64, Option<String>) {
    let replicas = chain
        .message
        .to_string()
        .split(' ')
        .find(|it| it.contains('/'))
        .map(str::to_owned);
    (
        chain.effect,
        chain.from_ns,
        chain.lasting_ns / SECOND,
        replicas,
    )
}

/// Whether the report says that the service was available for all of a period.
fn is_up(web: &ServiceUptime, from: SimTime, until: SimTime) -> bool {
    let mut outages = web.outages.iter();
    web.startup_ns.is_some_and(|it| it <= from.as_nanos())
        && outages.all(|it| until <= it.from_ns || it.until_ns.is_some_and(|end| end <= from))
}

/// Whether one task starts at the very instant at which another fails. The service is up throughout,
/// but gossip can bring the end to a node before the start.
fn has_handover(run: &Simulation, from: SimTime, until: SimTime) -> bool {
    let times_of = |state: TaskState| -> Vec<SimTime> {
        let records = run
            .records()
            .iter()
            .filter(|it| (from..until).contains(&it.at));
        let changes = records.filter(|record| {
            matches!(&record.what, RecordKind::Change(Change::Task(Delta::Updated { old, new }))
                if old.status.state != state && new.status.state == state)
        });
        changes.map(|record| record.at).collect()
    };
    let starts = times_of(TaskState::Running);
    times_of(TaskState::Failed)
        .iter()
        .any(|at| starts.contains(at))
}

proptest! {
    #![proptest_config(cases(400))]

    #[test]
    fn an_outage_is_the_time_in_which_no_client_connects(story in story(1)) {
        let workers = (1..=story.worker_count).map(|it| format!("worker{it}"));
        let entries: Vec<String> = std::iter::once("m1".to_owned()).chain(workers).collect();
        let mut clients = String::from("traffic:\n");
        for node in &entries {
            let _ = writeln!(clients, "- {{to: '{node}:80', rate: 20, timeout: 500ms, log: true}}");
        }
        let run = story.play(&clients);
        let web = &uptime::of(&run)[0];
        let intervals = run.records().iter().filter_map(|it| match &it.what {
            RecordKind::Traffic(interval) => Some(&**interval),
            _ => None,
        });
        let intervals: Vec<&Interval> = intervals.collect();
        let is_host_mode = story.service.contains("mode=host");
        let mut answered = Vec::new();
        for interval in &intervals {
            let entry = &entries[interval.client as usize];
            for request in interval.requests.iter().filter(|it| it.outcome == RequestResult::Ok) {
                let outage = web.outages.iter().find(|it| {
                    it.from_ns <= request.sent_ns && it.until_ns.is_none_or(|end| request.ended_ns < end)
                });
                prop_assert!(
                    outage.is_none_or(|it| it.isolated_nodes.contains(entry)),
                    "{entry} answers {request:?} in {outage:?}"
                );
                // A port in host mode is open only on the workers. Otherwise, the manager is the one node that stays intact.
                if is_host_mode || interval.client == 0 {
                    prop_assert!(web.startup_ns.is_some_and(|it| it <= request.ended_ns.as_nanos()));
                    answered.push(request.sent_ns);
                }
            }
        }
        // Outside of an outage, gossip may be on its way for a second. After that, the manager finds some task.
        for second in 1..END_S - 2 {
            let [before, from, until, after] = [second - 1, second, second + 1, second + 2].map(SimTime::from_secs);
            if is_up(web, before, after) && !story.may_lose_gossip(web, &answered, from) {
                prop_assert!(answered.iter().any(|at| (from..until).contains(at)), "nobody answers at {from}: {web:?}");
                let own = intervals.iter().filter(|it| it.client == 0 && it.from_ns == from && !is_host_mode);
                let finds_task = own.flat_map(|it| &it.causes).all(|(cause, _)| *cause != Cause::NoTask);
                prop_assert!(finds_task || has_handover(&run, before, until), "at {from}");
            }
        }
    }

    #[test]
    fn an_effect_needs_the_steps_that_it_blames(story in prop_oneof![story(1), story(3)]) {
        for chain in story.chains() {
            let parts_ns: u64 = chain.parts.iter().map(|it| it.lasting_ns).sum();
            prop_assert!(chain.parts.is_empty() || parts_ns == chain.lasting_ns, "{chain}");
            if matches!(chain.effect, EffectKind::Outage | EffectKind::Quorum) {
                prop_assert!(!chain.triggers.is_empty(), "{chain}");
            }
            let steps = blamed(&chain);
            let mut without = story.clone();
            without.steps.retain(|(at_ms, _)| !steps.contains(at_ms));
            for same in without.chains().iter().filter(|it| extent(it) == extent(&chain)) {
                prop_assert!(steps.is_empty() || !blamed(same).is_empty(), "{chain}\nwithout those steps, {same}");
            }
        }
    }

    #[test]
    fn an_unrelated_step_is_never_blamed(
        mut story in prop_oneof![story(1), story(3)],
        unrelated in vec((100..700_u64, select(&UNRELATED[..])), 1..=4),
    ) {
        // Only these steps are between two tenths of a second.
        story.steps.extend(unrelated.iter().map(|(tenths, step)| (tenths * 100 + 7, (*step).to_owned())));
        story.steps.sort();
        for chain in story.chains() {
            prop_assert!(blamed(&chain).iter().all(|at_ms| at_ms % 100 == 0), "{chain}");
        }
    }
}
