//! The law that plain runs cannot break a proof, over many kinds of clusters, claims, failures and operations.
//!
//! The histories are written here as steps of a scenario, without the code of the searches. `SWARMLAB_PROOF_CASES` sets the number
//! of clusters.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select, subsequence};
use swarmlab_core::internal::check::Kind;
use swarmlab_core::internal::report::verdict::CertaintyKind;
use swarmlab_core::lab::{Lab, Search, SequenceSearch};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{ExpectationOutcome, RunOptions, Simulation};

use crate::premise::{assert_premise, cases};

const FLAGS: [&str; 8] = [
    "--replicas-max-per-node 1",
    "--restart-delay 12s",
    "--restart-max-attempts 1",
    "--update-order start-first",
    "--update-parallelism 2",
    "--reserve-memory 2G",
    "--placement-pref spread=node.labels.zone",
    "--constraint node.role==worker",
];
const IMAGES: [&str; 4] = [
    "{}",
    "{health: {passes_after: 8s}}",
    "{warm_up: 15s}",
    "{stop: 6s}",
];
const KINDS: [Kind; 5] = [
    Kind::Power,
    Kind::Network,
    Kind::Engine,
    Kind::Freeze,
    Kind::Process,
];
/// Every operation has ended after this many seconds.
const OPERATION_S: usize = 900;
const BEGIN_S: usize = 150;

#[derive(Clone, Debug)]
struct Cluster {
    text: String,
    worker_count: usize,
}

#[derive(Clone, Copy, Debug)]
enum Bounds {
    /// `check --kind KIND`, perhaps with an update among the steps.
    Failure(Kind, bool),
    /// `check --kind power`, with steps that pause a node at this second, and perhaps activate it eight seconds later.
    FailureAndPause(usize, bool),
    /// `check --depth 2`
    TwoOperations,
    /// `check --depth 1 --faults 1 --kind KIND`, for an update.
    FailureInUpdate(Kind),
}

/// The dice of one plain run.
#[derive(Clone, Debug)]
struct PlainRun {
    seed: u32,
    after_ms: usize,
    picks: [Index; 2],
}

fn cluster() -> impl Strategy<Value = Cluster> {
    let manager = select(&["drain", "drain", "active"][..]);
    let other = select(&["", "", "--reserve-memory 2G", "--mode global"][..]);
    let service = (1..=3, subsequence(&FLAGS[..], 0..=3), select(&IMAGES[..]));
    (manager, 2..=3_usize, service, other).prop_map(|(manager, worker_count, (replicas, flags, image), other)| {
        let workers = (1..=worker_count).map(|it| format!("{{name: w{it}, memory: 4G, labels: {{zone: z{}}}}}", it % 2));
        let mut text = format!(
            "cluster: {{managers: [{{name: m, availability: {manager}}}], workers: [{}]}}\nimages: {{app: {image}}}\nsteps:\n",
            workers.collect::<Vec<_>>().join(", ")
        );
        text += &docker(1, &format!("service create -d --name web --replicas {replicas} {} app", flags.join(" ")));
        if !other.is_empty() {
            text += &docker(2, &format!("service create -d --name other {other} nginx"));
        }
        Cluster { text, worker_count }
    })
}

fn docker(at_s: usize, line: &str) -> String {
    format!("- {{at: {at_s}s, run: docker {line}}}\n")
}

fn update(at_s: usize) -> String {
    docker(at_s, "service update -d --force web")
}

fn pause(at_s: usize, is_brief: bool) -> String {
    let set = |at_s, to: &str| docker(at_s, &format!("node update --availability {to} w2"));
    let end = is_brief.then(|| set(at_s + 8, "active"));
    set(at_s, "pause") + &end.unwrap_or_default()
}

/// Returns expectations from strict to lax, so that some of them are close to the worst case.
fn expectations() -> Vec<String> {
    let always = format!("always: {{from: {}s}}, service: web", BEGIN_S - 1);
    let all = (1..=3).flat_map(|count| {
        let least = format!("serving: {{at_least: {count}}}");
        let limits = [8, 16, 24, 32, 48, 70, 100]
            .map(|it| format!("{{{always}, {least}, tolerate: {it}s}}"));
        [
            format!("{{{always}, {least}}}"),
            format!("{{{always}, serving: {{at_most: {}}}}}", count + 1),
            format!("{{{always}, per: node, serving: {{at_most: {count}}}}}"),
            format!("{{at: end, service: web, {least}}}"),
        ]
        .into_iter()
        .chain(limits)
    });
    all.collect()
}

impl Cluster {
    fn proved(&self, bounds: Bounds) -> Vec<String> {
        let all = expectations();
        let lab = |more: &str| Lab::new(format!("{}{more}expect: [{}]", self.text, all.join(", ")));
        let sequences = |depth, kinds: Vec<Kind>, operations: &str| {
            let mut search = SequenceSearch::new(depth).only_expected();
            (search.fault_count_max, search.kinds) = (kinds.len(), kinds);
            (search.tries_remedies, search.run_count_max) = (false, 5_000);
            let found = lab(&format!("operations: {{only: [{operations}]}}\n"))
                .search(&search)
                .expect("a search");
            found.requirements.iter().map(|it| it.certainty).collect()
        };
        let check = |kind, steps: &str| {
            let search = Search {
                kinds: vec![kind],
                only_expected: true,
                moment_count_max: 100,
                run_count_max: 5_000,
                ..Search::default()
            };
            lab(steps).check(&search).expect("a check").certainties
        };
        let certainties = match bounds {
            Bounds::Failure(kind, false) => check(kind, ""),
            Bounds::Failure(kind, true) => check(kind, &update(BEGIN_S)),
            Bounds::FailureAndPause(at_s, is_brief) => check(Kind::Power, &pause(at_s, is_brief)),
            Bounds::TwoOperations => sequences(2, Vec::new(), "maintain, outage, update web"),
            Bounds::FailureInUpdate(kind) => sequences(1, vec![kind], "update web"),
        };
        let all = all.iter().zip(certainties);
        all.filter(|it| it.1 == Some(CertaintyKind::EveryChoice))
            .map(|it| it.0.clone())
            .collect()
    }

    /// Returns the steps of a history within some bounds.
    fn history(&self, bounds: Bounds, run: &PlainRun) -> String {
        let (kind, steps) = match bounds {
            Bounds::Failure(kind, false) => (kind, String::new()),
            Bounds::Failure(kind, true) | Bounds::FailureInUpdate(kind) => (kind, update(BEGIN_S)),
            Bounds::FailureAndPause(at_s, is_brief) => (Kind::Power, pause(at_s, is_brief)),
            Bounds::TwoOperations => {
                return self.operation(BEGIN_S, run.picks[0])
                    + &self.operation(BEGIN_S + OPERATION_S, run.picks[1]);
            }
        };
        // The search spares a node while a command runs on it.
        let first = usize::from(matches!(bounds, Bounds::FailureAndPause(..)));
        let node = match first + run.picks[0].index(self.worker_count + 1 - first) {
            0 => "m".to_owned(),
            number => format!("w{number}"),
        };
        steps + &failure(kind, &node, 1000 * BEGIN_S + run.after_ms)
    }

    fn operation(&self, at_s: usize, pick: Index) -> String {
        let number = pick.index(2 * self.worker_count + 1);
        let node = format!("w{}", number.div_ceil(2));
        let set = |at_s, to: &str| docker(at_s, &format!("node update --availability {to} {node}"));
        match number {
            0 => update(at_s),
            _ if number.is_multiple_of(2) => failure(Kind::Power, &node, 1000 * at_s),
            _ => set(at_s, "drain") + &set(at_s + 60, "active"),
        }
    }
}

fn failure(kind: Kind, node: &str, at_ms: usize) -> String {
    let (begin, end, repaired) = match kind {
        Kind::Power => ("crash", "recover", node),
        Kind::Network => ("partition", "heal", "network"),
        Kind::Engine => ("kill_engine", "recover", node),
        Kind::Freeze => ("freeze", "thaw", node),
        _ => return format!("- {{at: {at_ms}ms, kill: web.1}}\n"),
    };
    format!("- {{at: {at_ms}ms, {begin}: {node}}}\n- {{after: 1m, {end}: {repaired}}}\n")
}

fn bounds() -> impl Strategy<Value = Bounds> {
    prop_oneof![
        2 => (select(&KINDS[..]), any::<bool>()).prop_map(|(kind, has_update)| Bounds::Failure(kind, has_update)),
        1 => (select(&[100, BEGIN_S + 20, BEGIN_S + 35][..]), any::<bool>())
            .prop_map(|(at_s, is_brief)| Bounds::FailureAndPause(at_s, is_brief)),
        1 => Just(Bounds::TwoOperations),
        1 => select(&KINDS[..]).prop_map(Bounds::FailureInUpdate),
    ]
}

fn plain_run() -> impl Strategy<Value = PlainRun> {
    let after_ms = prop_oneof![1..5_000_usize, 1..40_000_usize];
    (any::<u32>(), after_ms, any::<[Index; 2]>()).prop_map(|(seed, after_ms, picks)| PlainRun {
        seed,
        after_ms,
        picks,
    })
}

fn config() -> ProptestConfig {
    let mut config = cases(10);
    if let Some(count) = std::env::var_os("SWARMLAB_PROOF_CASES") {
        config.cases = count
            .to_string_lossy()
            .parse()
            .expect("a number of clusters");
    }
    ProptestConfig {
        max_shrink_iters: 0,
        ..config
    }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn no_plain_run_breaks_a_proof(cluster in cluster(), bounds in bounds(), runs in vec(plain_run(), 40)) {
        let proved = cluster.proved(bounds);
        for run in runs.iter().filter(|_| !proved.is_empty()) {
            let text = format!(
                "ties: seeded\nseed: {}\nuntil: 40m\n{}{}expect: [{}]",
                run.seed, cluster.text, cluster.history(bounds, run), proved.join(", ")
            );
            // A `kill` can find no container, which fails the run but breaks no expectation.
            let (scenario, _) = ParsedScenario::parse(text.as_str()).expect("a scenario");
            let mut plain = Simulation::start(&scenario, &RunOptions::default()).expect("a run");
            plain.run_to_end();
            for (judgement, claim) in plain.judgements().iter().zip(&proved) {
                prop_assert_eq!(judgement.outcome, ExpectationOutcome::Holds, "{} in {:?}:\n{}", claim, bounds, text);
            }
        }
        assert_premise!(!proved.is_empty());
    }
}
