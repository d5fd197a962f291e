//! Tests of the grants of a search, and of the player's cache.

use proptest::prelude::*;
use proptest::sample::select;

use super::SequenceSearch;
use super::batch::SequenceBatch;
use super::play::SequencePlayer;
use super::space::SearchSpace;
use super::tree::TreeRun;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::RunOptions;
use crate::state::chance::DrawScript;
use crate::tools::batch::BatchInput;

#[test]
fn a_player_forgets_the_clusters_of_another_seed() {
    let (scenario, _) =
        ParsedScenario::parse("cluster: {managers: 1, workers: 1}").expect("a scenario");
    let space = SearchSpace::new(&scenario, &RunOptions::default(), &SequenceSearch::new(1))
        .expect("a search");
    let set_up = [(None, DrawScript::default())];

    let mut player = SequencePlayer::default();
    player.reach(&space, 1, &set_up);
    assert!(player.reach(&space, 2, &[]).is_none());

    let branch = player.reach(&space, 2, &set_up).expect("a cluster");
    assert_eq!(branch.run.swarm().kernel.settings.seed, 2);
}

fn listed(text: &str, search: &SequenceSearch) -> Vec<TreeRun> {
    let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
    let batch = SequenceBatch::prepare(&BatchInput::default(), &scenario, search, "", &|_, _| true);
    let batch = batch.expect("a search");
    (0..batch.tree.run_count())
        .map(|number| batch.run(number).into_owned())
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2, failure_persistence: None, ..ProptestConfig::default() })]

    /// The law on findings says little about long searches, which find everything. So this compares
    /// their grants.
    #[test]
    fn a_higher_limit_grants_every_run_at_least_as_much(
        (managers, workers, replicas) in (select(&[1, 3][..]), 2..=4_u32, 1..=4_u32),
        (depth, fault_count_max) in select(&[(1, 0), (1, 1), (2, 0)][..]),
        (few, more) in (500..2_500_usize, 1..1_500_usize),
        sample_count_max in select(&[None, Some(300), Some(usize::MAX)][..]),
    ) {
        let text = format!(
            "cluster: {{managers: {managers}, workers: {workers}}}\n\
             steps: [{{run: docker service create -d --name web --replicas {replicas} app}}]"
        );
        let [before, after] = [few, few + more].map(|run_count_max| {
            let search = SequenceSearch { run_count_max, sample_count_max, fault_count_max, ..SequenceSearch::new(depth) };
            let runs = listed(&text, &search);
            assert!(runs.iter().map(|it| it.granted_count).sum::<usize>() <= run_count_max);
            runs
        });
        for run in before {
            let key = |it: &TreeRun| (it.path.clone(), it.operation, it.random.as_ref().map(|it| it.key()));
            let same = after.iter().find(|it| key(it) == key(&run));
            let has_more = |it: &TreeRun| it.progress.result.is_whole || it.granted_count >= run.granted_count;
            prop_assert!(same.is_some_and(has_more), "{:?} {:?}", run.granted_count, same.map(|it| it.granted_count));
        }
    }
}
