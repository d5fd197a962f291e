//! Scenarios that break only with some ties and timings. The tests look for each, and the bench `detection` counts the
//! runs that this takes.

use std::fmt::Write as _;

use swarmlab_core::internal::check::Kind;
use swarmlab_core::lab::{Lab, Search, SequenceSearch};

/// A scenario whose expectation can break, with the search that is to find that.
#[derive(Clone, Debug)]
pub(crate) struct Hazard {
    pub(crate) name: String,
    pub(crate) text: String,
    /// The value of `--depth`, or 0 for none.
    depth: usize,
    /// With `--depth`, the kinds of the one failure of a sequence. Without it, the kinds to try in
    /// place of the default ones.
    kinds: &'static [Kind],
}

const WITHOUT_FREEZE: &[Kind] = &[
    Kind::Power,
    Kind::Zone,
    Kind::Network,
    Kind::Engine,
    Kind::Process,
];

macro_rules! hazard {
    ($name:literal, $depth:literal, $kinds:expr) => {
        Hazard {
            name: $name.to_owned(),
            text: include_str!(concat!("../../data/detection/", $name, ".yaml")).to_owned(),
            depth: $depth,
            kinds: $kinds,
        }
    };
}

/// Returns the hazards that the default options find. Most come a second time, beside ten services on other nodes.
pub(crate) fn all() -> Vec<Hazard> {
    let pooled = [
        hazard!("killed-task-pauses-update", 1, Kind::DEFAULT),
        hazard!("missing-path-uses-up-restarts", 1, &[]),
        hazard!("rollback-meets-rebooted-node", 1, &[Kind::Power]),
        hazard!("three-ties-meet-in-a-rack", 0, &[]),
        hazard!("unlabelled-node-is-a-zone", 2, &[]),
        hazard!("update-empties-a-zone", 1, &[]),
        hazard!("zone-uses-up-restarts", 0, &[]),
    ];
    let others = [
        // A hang of its only manager would break it with almost any timing.
        hazard!("cold-node-is-back-first", 0, WITHOUT_FREEZE),
        hazard!("rebooted-node-looks-idle", 1, &[Kind::Power]),
    ];
    let pooled = pooled.into_iter().flat_map(|it| [it.clone(), it.crowded()]);
    pooled.chain(others).collect()
}

impl Hazard {
    /// Adds four nodes and ten services. The text has to end with its workers and its steps.
    fn crowded(mut self) -> Self {
        let nodes = "  - {name: o, count: 4, engine_labels: {pool: other}}\nsteps:\n";
        self.text = self.text.replace("steps:\n", nodes);
        for number in 0..10 {
            let _ = writeln!(
                self.text,
                "- {{at: 1{number}s, run: docker service create -d --name other{number} \
                 --replicas {} --constraint engine.labels.pool==other other:1}}",
                number % 3 + 1
            );
        }
        self.name.push_str(", crowded");
        self
    }

    /// Searches with a seed and perhaps a value of `--runs`. Returns the counterexample as a scenario, if there is one.
    pub(crate) fn search(&self, seed: u64, run_count: Option<usize>) -> Option<String> {
        let lab = Lab::new(format!("seed: {seed}\n{}", self.text));
        if self.depth == 0 {
            let mut search = Search {
                only_expected: true,
                ..Search::default()
            };
            if !self.kinds.is_empty() {
                search.kinds = self.kinds.to_vec();
            }
            search.run_count_max = run_count.unwrap_or(search.run_count_max);
            let findings = lab.check(&search).expect("a valid scenario");
            return findings.kept(0, 0).map(|it| it.to_yaml());
        }

        let mut search = SequenceSearch::new(self.depth).only_expected();
        search.kinds = self.kinds.to_vec();
        search.fault_count_max = self.kinds.len().min(1);
        search.run_count_max = run_count.unwrap_or(search.run_count_max);
        search.sample_count_max = run_count;
        search.tries_remedies = false;

        let findings = lab.search(&search).expect("a valid scenario");
        let counterexample = findings.requirements[0].counterexample.as_ref();
        counterexample.map(|it| it.kept.to_yaml())
    }
}
