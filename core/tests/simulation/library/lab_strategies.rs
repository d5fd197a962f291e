//! Strategies draw choices and shrink them, clusters shrink to the fewest nodes, and invariants fail tests.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use proptest::prelude::*;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::{Config, RngSeed, TestError, TestRunner};
use swarmlab_core::lab::{
    Choice, ChoiceKind, ChoiceValue, ClusterBuilder, Error, Fault, Lab, Operation, Property,
    ServiceBuilder, Session,
};
use swarmlab_core::strategies::{LabStory, choices, clusters, sequences, stories, stories_on};

/// If `cache` takes the big node, `db` fits nowhere.
const TIE: &str = "
cluster:
  managers: [{name: manager, availability: drain}]
  workers: [{name: a-small, memory: 4GiB}, {name: big, memory: 8GiB}]
operations: {only: [update db]}
steps:
- {at: 1s, run: docker service create -d --name cache --reserve-memory 3g redis}
- {at: 2s, run: docker service create -d --name db --reserve-memory 7g nginx}
expect:
- {at: end, service: db, serving: 1}
";

const LATE: &str = "
cluster:
  managers: [{name: manager, availability: drain}]
  workers: [{name: w, count: 2}]
steps:
- {at: 1s, run: docker service create -d --name db nginx}
expect:
- {always: {from: 10s}, service: db, serving: {at_least: 1}, tolerate: 20s}
";

const SEEDS: std::ops::Range<u64> = 0..3;

fn runner(seed: u64) -> TestRunner {
    TestRunner::new(Config {
        failure_persistence: None,
        rng_seed: RngSeed::Fixed(seed),
        ..Config::default()
    })
}

fn shrunk<S: Strategy>(
    strategy: &S,
    seed: u64,
    test: impl Fn(S::Value) -> Result<Session, Error>,
) -> S::Value {
    match runner(seed).run(strategy, |value| Ok(test(value).map(drop)?)) {
        Err(TestError::Fail(_, value)) => value,
        other => panic!("with the seed {seed}: {other:?}"),
    }
}

/// Each seed ends at this story, whose scenario fails too and has no needless choice.
fn assert_shrinks_to(strategy: &impl Strategy<Value = LabStory>, expected: &str) {
    for seed in SEEDS {
        let story = shrunk(strategy, seed, |story| story.play());
        assert_eq!(format!("{story:?}"), expected, "with the seed {seed}");
        let scenario = story.play().err().and_then(|it| it.replay());
        let Err(Error::Failed(replay)) = Lab::new(scenario.expect("a scenario")).run() else {
            panic!("{story:?} does not fail again")
        };
        assert_eq!(replay.outcome.verdict.unfollowed, [""; 0]);
    }
}

fn web(cluster: ClusterBuilder, deploy: &str) -> Lab {
    let stack = format!("services: {{web: {{image: nginx, deploy: {deploy}}}}}");
    Lab::new(cluster).file("shop.yml", &stack).stack("shop.yml")
}

#[test]
fn a_tie_is_found() {
    assert_shrinks_to(
        &stories_on(&Lab::new(TIE), 3),
        "[] with choices: [{choice: node-order, of: cache, order: [big]}]",
    );
}

/// Returns a lab in which `db` can run on `manager1` or `worker1`, and is expected to stay.
fn unpinned_database() -> Lab {
    Lab::cluster(1, 1)
        .service(&ServiceBuilder::new("db"))
        .only([Operation::update("db")])
        .always(Property::stays("db", "node"))
}

#[test]
fn a_failed_assertion_of_the_test_gets_the_reason_for_the_placement() {
    let lab = Lab::cluster(1, 1)
        .service(&ServiceBuilder::new("web").replicas(2))
        .only([Operation::maintain("worker1")]);

    let failure = runner(1).run(&stories_on(&lab, 3), |story| {
        proptest::prop_assert_eq!(story.play()?.placement()[0].checked_skew("node")?, 0);
        Ok(())
    });

    let text = failure.expect_err("tasks do not return").to_string();
    assert!(
        text.contains("web is uneven since worker1 became active"),
        "{text}"
    );
    assert!(text.contains("Swarm does not move running tasks"), "{text}");
}

#[test]
fn an_update_is_a_new_tie() {
    let lab = unpinned_database();
    assert_shrinks_to(
        &stories_on(&lab, 4),
        "[update db] with choices: [{choice: node-order, of: db, nth: 1, order: [worker1]}]",
    );

    let story = shrunk(&stories_on(&lab, 4), 7, |story| story.play());
    assert!(lab.choose(story.choices).play(&story.operations).is_err());
}

#[test]
fn a_tie_after_many_later_operations_shrinks_to_one_entry() {
    let lab = Lab::cluster(1, 1).service(&ServiceBuilder::new("db"));
    let update = Operation::update("db");

    let entries = shrunk(&choices(&lab), 1, |entries| {
        let mut swarm = lab
            .clone()
            .choose(entries)
            .play(&vec![update.clone(); 29])?;
        if swarm.placement()[0].to_string() == "db on manager1" {
            swarm.invariant("db stays", |cluster| {
                Ok(cluster.nodes()[1].serving.is_empty())
            });
        }
        swarm.apply(&update)?;
        Ok(swarm)
    });

    let worker = ChoiceValue::Order(vec!["worker1".to_owned()]);
    assert_eq!(
        entries,
        [Choice::new(ChoiceKind::NodeOrder, worker).of("db").nth(31)]
    );
}

#[test]
fn the_file_of_a_story_keeps_its_seeded_entries() -> Result<(), Error> {
    let lab = Lab::cluster(3, 2).service(&ServiceBuilder::new("web").replicas(3));
    let strategy = stories_on(&lab, 3);
    let mut runner = runner(1);

    for _ in 0..12 {
        let story = strategy.new_tree(&mut runner).expect("a story").current();
        let swarm = story.play()?;
        let replay = Lab::new(swarm.saved().to_yaml()).run()?;
        assert_eq!(replay.end.placement(), swarm.placement(), "{story:?}");
    }
    Ok(())
}

/// Stored files depend on these draws.
#[test]
fn a_seeded_entry_keeps_its_draws() -> Result<(), Error> {
    let text = "{cluster: {managers: 1, workers: 5}, choices: [{choice: node-order, seed: 7}]}";
    let mut swarm = Lab::new(text)
        .service(&ServiceBuilder::new("db"))
        .play(&[])?;

    let mut nodes = Vec::new();
    for _ in 0..5 {
        nodes.extend(swarm.tasks("db")?.remove(0).node);
        swarm.apply(&Operation::update("db"))?;
    }
    expect_test::expect!["worker4 worker5 worker1 worker2 worker2"].assert_eq(&nodes.join(" "));
    Ok(())
}

#[test]
fn a_seed_is_refused_where_it_cannot_draw() {
    for (entry, why) in [
        ("choice: node, seed: 1", "write `node-order`"),
        ("choice: redial, is: latest, seed: 1", "cannot stand beside"),
    ] {
        let lab = Lab::new(format!("{TIE}choices: [{{{entry}}}]"));
        let error = lab.start().expect_err(entry).to_string();
        assert!(error.contains(why), "{error}");
    }
}

#[test]
fn a_late_notice_is_found() {
    assert!(Lab::new(LATE).play(&[Operation::outage("w1")]).is_ok());
    assert_shrinks_to(
        &stories_on(&Lab::new(LATE), 3),
        "[outage w1] lasting 2m20s with choices: [{choice: loss-noticed, of: w1, is: latest}]",
    );
}

#[test]
fn choices_shrink_beside_other_arguments() {
    let lab = Lab::new(TIE);
    let (choices, operations) = shrunk(&(choices(&lab), sequences(&lab, 9)), 1, |(it, then)| {
        lab.clone().choose(it).play(&then)
    });
    let big = ChoiceValue::Order(vec!["big".to_owned()]);
    assert_eq!(
        choices,
        [Choice::new(ChoiceKind::NodeOrder, big).of("cache")]
    );
    assert_eq!(operations, []);
}

#[test]
fn a_cluster_shrinks_to_the_fewest_nodes() {
    let served = Property::serving("shop_web", 1..).tolerate(Duration::from_secs(10));
    let lab_of = |cluster| web(cluster, "{}").always(served.clone());
    assert_shrinks_to(
        &stories(clusters(2..=6), lab_of, 3),
        "[outage w1] on [manager manager×1 drain, worker w1 zone=a 4GiB, worker w2 zone=b 4GiB] \
         lasting 2m10s",
    );
}

#[test]
fn the_outage_of_a_zone_shrinks_to_that_of_a_node_with_its_choice() {
    let served = Property::serving("shop_web", 1..).tolerate(Duration::from_secs(20));
    let lab_of = |cluster| {
        let outages = "outage".parse::<Operation>();
        web(cluster, "{}").only(outages).always(served.clone())
    };
    assert_shrinks_to(
        &stories(clusters(2..=6), lab_of, 3),
        "[outage w1] on [manager manager×1 drain, worker w1 zone=a 4GiB, worker w2 zone=b 4GiB] \
         lasting 2m20s with choices: [{choice: loss-noticed, of: w1, is: latest}]",
    );
}

#[test]
fn no_drawn_delay_lets_workers_go_down_with_a_follower() -> Result<(), Error> {
    let three = LATE.replace("name: manager,", "name: manager, count: 3,");
    let lab = Lab::new(three).always(Property::serving("db", 1..));
    let (strategy, mut runner) = (choices(&lab), runner(1));
    for _ in 0..16 {
        let drawn = strategy.new_tree(&mut runner).expect("choices").current();
        let outages = ["manager2", "manager3"].map(Operation::outage);
        let swarm = lab.clone().choose(drawn).play(&outages)?;
        assert_eq!(swarm.serving("db")?, 1);
    }
    Ok(())
}

#[test]
fn a_cluster_keeps_the_nodes_that_a_failure_needs() {
    let few = Property::distinct("shop_web", "node", ..=2);
    let lab_of = |cluster| web(cluster, "{mode: global}").at_end(few.clone());
    assert_shrinks_to(
        &stories(clusters(1..=6), lab_of, 2),
        "[] on [manager manager×1 drain, worker w1 zone=a 4GiB, worker w2 zone=b 4GiB, worker w3 zone=c 4GiB]",
    );
}

#[test]
fn a_lab_with_a_seed_or_ties_has_no_open_choices() -> Result<(), Error> {
    assert_ne!(Lab::new(TIE).open_choices()?, []);
    // The default seed is not saved.
    for lab in [Lab::new(format!("{TIE}seed: 1")), Lab::new(TIE).seed(1)] {
        assert_eq!(lab.open_choices()?, []);
    }
    for lab in ["seed: 2", "ties: by-name"].map(|it| Lab::new(format!("{TIE}{it}"))) {
        assert_eq!(lab.open_choices()?, []);
        assert_eq!(Lab::new(lab.to_yaml()?).open_choices()?, []);
    }
    Ok(())
}

#[test]
fn own_choices_stay_and_unmet_ones_do_no_harm() -> Result<(), Error> {
    for of in ["of: cache,", ""] {
        let own = format!("choices: [{{choice: node-order, {of} order: [a-small]}}]");
        let (strategy, mut runner) = (stories_on(&Lab::new(TIE.to_owned() + &own), 0), runner(1));
        for _ in 0..12 {
            let story = strategy.new_tree(&mut runner).expect("a story").current();
            let cache = story.lab.run()?.end.tasks("cache")?;
            assert_eq!(cache[0].node.as_deref(), Some("a-small"), "{story:?}");
        }
    }
    Ok(())
}

fn watched() -> Result<Session, Error> {
    let mut swarm = Lab::new(LATE).play(&[])?;
    swarm.invariant("one serves", |cluster| Ok(cluster.serving("db")? == 1));
    Ok(swarm)
}

/// An invariant has broken, and no call could tell of it.
fn broken() -> Result<Session, Error> {
    let mut swarm = watched()?;
    swarm.docker("docker service scale -d db=2")?;
    swarm.advance(Duration::from_mins(1));
    Ok(swarm)
}

#[test]
fn a_session_goes_on_after_a_broken_invariant() -> Result<(), Error> {
    let (mut scaled, mut crashed) = (watched()?, watched()?);
    scaled.docker("docker service scale db=2")?;
    scaled.converge()?;
    crashed.inject(Fault::crash("w1"))?;
    for result in [
        scaled.check_invariants(),
        crashed.check_invariants(),
        broken()?.check_invariants(),
        broken()?.settle(),
    ] {
        let error = result.expect_err("the invariant is broken");
        assert!(error.to_string().contains("\"one serves\" is false"));
        assert!(error.replay().is_some());
    }
    scaled.docker("docker node ls")?;
    assert!(!scaled.verdict().passes);
    Ok(())
}

#[test]
fn a_session_that_ends_with_an_untold_violation_panics() -> Result<(), Error> {
    let swarm = broken()?;
    let panic =
        catch_unwind(AssertUnwindSafe(|| drop(swarm))).expect_err("an unreported violation panics");
    let text = panic.downcast_ref::<String>().expect("a message");
    assert!(text.contains("\"one serves\" is false"), "{text}");

    let swarm = broken()?;
    let other = catch_unwind(AssertUnwindSafe(move || {
        let _dropped_while_panicking = swarm;
        panic!("another reason");
    }));
    let panic = other.expect_err("it panics");
    assert_eq!(panic.downcast_ref(), Some(&"another reason"));

    let swarm = broken()?;
    drop(swarm.fork());
    assert!(!swarm.fork().verdict().passes);
    Ok(())
}
