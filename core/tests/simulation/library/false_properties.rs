//! With proptest's default number of cases, the strategies break each of ten false properties in 19 of 20 runs.

use std::time::Duration;

use proptest::test_runner::{Config, RngSeed, TestCaseError, TestRunner};
use swarmlab_core::lab::{Error, Lab, Operation, Property};
use swarmlab_core::strategies::{LabStory, clusters, stories};

/// `services` has the name and the key `deploy` of each service of the stack `s`.
fn assert_found_if(
    services: &[(&str, &str)],
    expect: &dyn Fn(Lab) -> Lab,
    counts: fn(&LabStory) -> bool,
) {
    let services: Vec<String> = services
        .iter()
        .map(|(name, deploy)| format!("{name}: {{image: nginx, deploy: {{{deploy}}}}}"))
        .collect();
    let stack = format!("services: {{{}}}", services.join(", "));
    let lab_of = |cluster| expect(Lab::new(cluster).file("s.yml", &stack).stack("s.yml"));
    let strategy = stories(clusters(2..=5), lab_of, 3);
    let is_found = |&seed: &u64| {
        let mut runner = TestRunner::new(Config {
            failure_persistence: None,
            max_shrink_iters: 0,
            rng_seed: RngSeed::Fixed(seed),
            ..Config::default()
        });
        let result = runner.run(&strategy, |story| match story.play() {
            Err(Error::Violated(it)) if counts(&story) => Err(TestCaseError::fail(it.effect)),
            _ => Ok(()),
        });
        // A panic or a misspelt name is no counterexample.
        result.is_err_and(|it| {
            it.to_string().contains("; seen ") && !it.to_string().contains("no service")
        })
    };
    // `cargo xtask test` makes a quarter of the runs.
    let run_count = std::env::var_os("SWARMLAB_SHORT_TESTS").map_or(20, |_| 5);
    let count = (0..run_count).filter(is_found).count() as u64;
    assert!(
        count * 20 >= run_count * 19,
        "only {count} of {run_count} runs broke the property"
    );
}

fn assert_found(services: &[(&str, &str)], expect: &dyn Fn(Lab) -> Lab) {
    assert_found_if(services, expect, |_| true);
}

fn reserving(deploy: &str, gib: u32) -> String {
    format!("{deploy}, resources: {{reservations: {{memory: {gib}G}}}}")
}

#[test]
fn three_large_tasks_fit_on_the_smallest_cluster() {
    assert_found(&[("web", &reserving("replicas: 3", 3))], &|lab| {
        lab.at_end(Property::pending("s_web", ..=0))
    });
}

#[test]
fn one_of_two_small_workers_has_room_for_both_tasks() {
    let placed = Property::pending("*", ..=0).tolerate(Duration::from_secs(30));
    assert_found(&[("web", &reserving("replicas: 2", 3))], &|lab| {
        lab.always(placed.clone())
    });
}

#[test]
fn no_uniform_cluster_has_room_for_four_large_tasks() {
    assert_found(&[("web", &reserving("replicas: 4", 9))], &|lab| {
        lab.at_end(Property::serving("s_web", ..=3))
    });
}

#[test]
fn a_stack_that_just_fits_can_be_updated() {
    let web = reserving("replicas: 6, update_config: {order: start-first}", 3);
    assert_found_if(
        &[("web", &web)],
        &|lab| {
            lab.only([Operation::update("s_web")])
                .at_end(Property::pending("s_web", ..=0))
        },
        |story| story.lab.play(&[]).is_ok(),
    );
}

#[test]
fn four_replicas_are_never_down_together() {
    assert_found(&[("web", "replicas: 4")], &|lab| {
        lab.always(Property::serving("s_web", 1..))
    });
}

#[test]
fn a_service_is_balanced_after_a_node_is_back() {
    assert_found(&[("web", "replicas: 4")], &|lab| {
        lab.at_end(Property::max_skew("s_web", "node", 1))
    });
}

#[test]
fn every_node_keeps_headroom() {
    assert_found(&[("web", &reserving("replicas: 2", 2))], &|lab| {
        lab.at_end(Property::max_reserved("*", 80, 80))
    });
}

#[test]
fn a_task_stays_in_its_zone() {
    assert_found(&[("db", "")], &|lab| {
        lab.always(Property::stays("s_db", "zone"))
    });
}

#[test]
fn two_services_never_meet() {
    assert_found(&[("db", ""), ("standby", "")], &|lab| {
        lab.at_end(Property::apart("s_db", "s_standby", "node"))
    });
}

#[test]
fn two_of_three_services_always_serve() {
    assert_found(&[("zk1", ""), ("zk2", ""), ("zk3", "")], &|lab| {
        lab.always(Property::serving("s_zk?", 2..))
    });
}
