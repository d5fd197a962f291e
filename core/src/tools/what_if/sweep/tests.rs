//! How variations are written, and the tables of sweeps.

use std::fmt::Write as _;

use expect_test::{Expect, expect};

use super::{Summary, Sweep, SweepBatch, SweepPlayer, Variation};
use crate::run::scenario::Setting;
use crate::run::simulation::Budget;
use crate::tools::batch::{Batch as _, BatchInput, Invalid};

#[test]
fn values_are_lists_and_ranges() {
    for (text, want) in [
        ("N=2,4,8", "2 4 8"),
        ("N=2..6", "2 3 4 5 6"),
        ("N=10..45..10", "10 20 30 40"),
        ("N=3..1,1,8", "3 2 1 8"),
        ("N=-1..1", "-1 0 1"),
        ("N=0..200ms..100ms", "0ms 100ms 200ms"),
        ("N=0.5..2..0.5", "0.5 1 1.5 2"),
        ("N=1.27,latest,a..b", "1.27 latest a..b"),
        ("N=a\\,b,c", "a,b c"),
        ("labels=zone=a", "zone=a"),
        ("N=", ""),
    ] {
        let variation: Variation = text.parse().expect(text);
        assert_eq!(variation.values.join(" "), want, "{text}");
    }
}

#[test]
fn mistakes_in_variations() {
    let mut all = String::new();
    for text in [
        "REPLICAS",
        "=1,2",
        "N=1..x",
        "N=1..2..3..4",
        "N=1..5..0",
        "N=0.5..2",
        "N=1s..5ms",
        "N=1m30s..2m",
        "N=0..1000000",
    ] {
        let wrong = text.parse::<Variation>();
        let _ = match wrong {
            Ok(variation) => writeln!(all, "{text}: {:?}", variation.values),
            Err(error) => writeln!(all, "{text}: {error}"),
        };
    }
    let sweep = |variations: &[&str], seeds| {
        let variations = variations.iter().map(|text| text.parse().expect(text));
        Sweep::new(variations.collect(), seeds).expect_err("it is refused")
    };
    let _ = writeln!(all, "{}", sweep(&["N=1", "N=2"], None));
    let _ = writeln!(all, "{}", sweep(&["N=1..100", "M=1..60"], Some(20_000)));
    expect![[r#"
        REPLICAS: write a name and its values, such as REPLICAS=2..6
        =1,2: write a name and its values, such as REPLICAS=2..6
        N=1..x: `1..x` is not a range: expected FIRST..LAST or FIRST..LAST..STEP, such as 10..50 or 10..50..10
        N=1..2..3..4: `1..2..3..4` is not a range: expected FIRST..LAST or FIRST..LAST..STEP, such as 10..50 or 10..50..10
        N=1..5..0: a range with a step of 0 never ends
        N=0.5..2: a range with decimals needs a step, such as 0.5..2..0.5
        N=1s..5ms: a range has one unit, and `s` is not `ms`
        N=1m30s..2m: `1m30s..2m` is not a range: expected FIRST..LAST or FIRST..LAST..STEP, such as 10..50 or 10..50..10
        N=0..1000000: `0..1000000` has more than 1000000 values: use a larger step
        `N` is varied twice: give all its values at once, such as N=1,2,5..8
        that makes 120000000 runs, and the limit is 100000000: vary less, or in larger steps (10..100..10)
    "#]]
    .assert_eq(&all);
}

const SCENARIO: &str = "\
cluster: {managers: 1, workers: 2}
environment: {REPLICAS: 2}
images: {'shop/web:2': {warm_up: 1s}}
traffic:
- {name: people, to: 80, rate: 10, from: 5s, until: 30s}
steps:
- run: >-
    docker service create --detach --name web --publish 80:80 --replicas $REPLICAS
    --reserve-memory 3GiB shop/web:${TAG:-1}
- {at: 10s, run: docker service update --detach --image shop/web:2 web}
expect:
- {at: end, service: web, running: {at_least: 4}}
- {at: end, traffic: people, failed: {at_most: 10}}
";

fn play(sweep: &Sweep) -> Result<Vec<Summary>, Invalid> {
    let input = BatchInput {
        text: SCENARIO.to_owned(),
        ..BatchInput::default()
    };
    let batch = SweepBatch::prepare(input, sweep.clone(), Budget::RUN);
    let mut player = SweepPlayer::default();
    (0..batch.run_count())
        .map(|number| batch.play(&mut player, number, None))
        .collect()
}

/// The table of a sweep, or the errors of the first run that cannot be simulated.
fn told(variations: &[&str], seeds: Option<u32>) -> String {
    let variations = variations.iter().map(|text| text.parse().expect(text));
    let sweep = Sweep::new(variations.collect(), seeds).expect("a sweep");
    match play(&sweep) {
        Ok(played) => sweep.table(&played, 100),
        Err(wrong) => wrong.diagnostics.iter().fold(String::new(), |text, one| {
            let is_meant = Setting::is_meant(one, SCENARIO);
            let place = if is_meant { 0 } else { one.span.line };
            let help = one.help.as_deref().unwrap_or_default();
            format!("{text}{place}: {}; {help}\n", one.message)
        }),
    }
}

fn check(variations: &[&str], seeds: Option<u32>, want: &Expect) {
    want.assert_eq(&told(variations, seeds));
}

#[test]
fn what_depends_on_the_values_is_a_table() {
    check(
        &["REPLICAS=2..8..2"],
        None,
        &expect![[r#"
            REPLICAS  web at the end  web, fewest replicas  update of web  placement of web
            2         2/2             1/2 available         takes 13.2s    1 on manager1, 1 on worker1
            4         4/4             3/4 available         takes 21.1s    1 on manager1, 2 on worker1,
                                                                           1 on worker2
            6         6/6             5/6 available         takes 32s      2 on manager1, 2 on worker1,
                                                                           2 on worker2
            8         6/8             5/8 available         stuck          2 on manager1, 2 on worker1,
                                                                           2 on worker2

            REPLICAS  expected web: running at least 4  requests
                                                        (small difference)
            2         fails                             11 of 250 fail
            4         holds                             12 of 250 fail
            6         holds                             12 of 250 fail
            8         holds                             12 of 250 fail

            5 outcomes differ clearly.

            Equal in all variants:
              web: stays up
              quorum: kept
              expected requests of people: failed at most 10: fails

            Findings:
              web stays under-replicated (high) for REPLICAS 8, in 1 of 4 runs
              web has a stuck update (high) for REPLICAS 8, in 1 of 4 runs
              requests fail for people (medium), in 4 of 4 runs

            For example:
              REPLICAS=2, 11 of 250 requests fail
                  11 went to a task that ran but did not listen yet
              REPLICAS=4, 12 of 250 requests fail
                  12 went to a task that ran but did not listen yet
              REPLICAS=8, web ends with 6/8 replicas
                  web has had 6/8 replicas available since 37.9s (0s so far, and web.7 is pending with "no
                    suitable node (insufficient resources on 3 nodes)")

            No variant meets both expectations.
        "#]],
    );
    let both = ["cluster.workers=1..3", "REPLICAS=4,6"];
    check(
        &both,
        None,
        &expect![[r#"
            cluster.workers  REPLICAS  requests        web at the end  web, fewest replicas  update of web
            1                4         9 of 250 fail   4/4             3/4 available         takes 23s
            1                6         12 of 250 fail  4/6             3/6 available         stuck
            2                4         12 of 250 fail  4/4             3/4 available         takes 21.1s
            2                6         12 of 250 fail  6/6             5/6 available         takes 32s
            3                4         10 of 250 fail  4/4             3/4 available         takes 21.4s
            3                6         9 of 250 fail   6/6             5/6 available         takes 29.1s

            cluster.workers  REPLICAS  placement of web              expected requests of people: failed at
                                                                     most 10
            1                4         2 on manager1, 2 on worker1   holds
            1                6         2 on manager1, 2 on worker1   fails
            2                4         1 on manager1, 2 on worker1,  fails
                                       1 on worker2
            2                6         2 on manager1, 2 on worker1,  fails
                                       2 on worker2
            3                4         1 on manager1, 1 on worker1,  holds
                                       1 on worker2, 1 on worker3
            3                6         2 on manager1, 1 on worker1,  holds
                                       2 on worker2, 1 on worker3

            6 outcomes differ.

            Equal in all variants:
              web: stays up
              quorum: kept

            Findings:
              web stays under-replicated (high) for cluster.workers 1 with REPLICAS 6, in 1 of 6 runs
              web has a stuck update (high) for cluster.workers 1 with REPLICAS 6, in 1 of 6 runs
              requests fail for people (medium), in 6 of 6 runs

            For example:
              cluster.workers=1, REPLICAS=4, 9 of 250 requests fail
                  9 went to a task that ran but did not listen yet
              cluster.workers=1, REPLICAS=6, web ends with 4/6 replicas
                  web has had 4/6 replicas available since 28.9s (1.1s so far, and web.5 is pending with "no
                    suitable node (insufficient resources on 2 nodes)")
              cluster.workers=2, REPLICAS=4, 12 of 250 requests fail
                  12 went to a task that ran but did not listen yet

            Both expectations hold for:
              cluster.workers 1 with REPLICAS 4
              cluster.workers 3 with any REPLICAS
        "#]],
    );
}

#[test]
fn seeds_give_ranges() {
    check(
        &["images.shop/web:2.warm_up=0s,2s"],
        Some(5),
        &expect![[r#"
            images.shop/web:2.warm_up  web                      requests              web, fewest replicas
            0s                         stays up                 none fail             1/2 available
            2s                         down for 550ms to 600ms  23 to 24 of 250 fail  0/2 available

            images.shop/web:2.warm_up  expected requests of people: failed at
                                       most 10
            0s                         holds
            2s                         fails

            4 outcomes differ.

            Equal in all variants:
              quorum: kept
              web at the end: 2/2
              update of web: takes 13s to 13.2s
              expected web: running at least 4: fails

            Findings:
              requests fail for people (medium) for images.shop/web:2.warm_up 2s, in 5 of 10 runs
              web goes down (low) for images.shop/web:2.warm_up 2s, in 5 of 10 runs

            For example:
              images.shop/web:2.warm_up=2s, 23 of 250 requests fail
                  23 went to a task that ran but did not listen yet

            No variant meets both expectations with every seed.
        "#]],
    );
}

#[test]
fn what_does_not_depend_on_them_is_told_once() {
    check(
        &["TAG=1,3"],
        None,
        &expect![[r#"
            Nothing differs.

            Equal in all variants:
              web: stays up
              quorum: kept
              requests: 11 of 250 fail
              web at the end: 2/2
              web, fewest replicas: 1/2 available
              update of web: takes 13.2s
              expected web: running at least 4: fails
              expected requests of people: failed at most 10: fails

            Findings:
              requests fail for people (medium), in 2 of 2 runs

            For example:
              TAG=1, 11 of 250 requests fail
                  11 went to a task that ran but did not listen yet

            No variant meets both expectations.
        "#]],
    );
    check(
        &["traffic.people.timeout=5s,6s"],
        None,
        &expect![[r#"
            Nothing differs.

            Equal in all variants:
              web: stays up
              quorum: kept
              requests: 11 of 250 fail
              web at the end: 2/2
              web, fewest replicas: 1/2 available
              update of web: takes 13.2s
              expected web: running at least 4: fails
              expected requests of people: failed at most 10: fails

            Findings:
              requests fail for people (medium), in 2 of 2 runs

            For example:
              traffic.people.timeout=5s, 11 of 250 requests fail
                  11 went to a task that ran but did not listen yet

            No variant meets both expectations.
        "#]],
    );
}

#[test]
fn names_that_are_not_there() {
    let mut all = String::new();
    for variation in [
        "REPLCAS=1",
        "task_history_limit=1",
        "other=1",
        "cluster.wokrers=1",
        "cluster.workers.count=1",
        "traffic.pople.rate=1",
        "images.shop/wbe:2.warm_up=1s",
        "images.shop/web.warm_up=1s",
        "images.shop/web:1.27.warm_pu=1s",
        "cluster.workers=many",
        "images.shop/web:2.warm_up=5",
        "traffic.0.nodes=worker1",
    ] {
        let _ = write!(all, "{variation}\n  {}", told(&[variation], None));
    }
    expect![[r#"
        REPLCAS=1
          0: `REPLCAS` is neither a change nor a variable that the scenario uses; did you mean `REPLICAS`?
        task_history_limit=1
          0: `task_history_limit` is neither a change nor a variable that the scenario uses; did you mean `cluster.task_history_limit`?
        other=1
          0: `other` is neither a change nor a variable that the scenario uses; expected `REPLICAS` or `TAG`, or the path of a key such as `cluster.workers`
        cluster.wokrers=1
          0: unknown key `wokrers`; did you mean `workers`?
        cluster.workers.count=1
          0: `cluster.workers` is `2`, which has nothing inside; vary `cluster.workers` itself
        traffic.pople.rate=1
          0: there is no `pople` in the list `traffic`; did you mean `traffic.people`?
        images.shop/wbe:2.warm_up=1s
          0: the scenario has no image `shop/wbe:2`; did you mean `images.shop/web:2`?
        images.shop/web.warm_up=1s
          0: the scenario has no image `shop/web`; did you mean `images.shop/web:2`?
        images.shop/web:1.27.warm_pu=1s
          0: unknown key `warm_pu`; did you mean `warm_up`?
        cluster.workers=many
          0: `many` is not a number of nodes; expected a total such as `5`, or `+1` or `-1`
        images.shop/web:2.warm_up=5
          0: `images.shop/web:2.warm_up`: `5` is not a duration: the unit is missing; write `5s` for seconds
        traffic.0.nodes=worker1
          0: `traffic[0].nodes`: expected a list, found the text `worker1`; 
    "#]].assert_eq(&all);
}

#[test]
fn records_are_for_programs() {
    let variations = vec!["REPLICAS=2,8".parse().expect("a variation")];
    let sweep = Sweep::new(variations, Some(2)).expect("a sweep");
    let played = play(&sweep).expect("valid variants");
    let records = sweep.csv_rows(&played);
    let lines: Vec<String> = records.map(|record| record.join(",")).collect();
    expect![[r#"
        REPLICAS,seed,web.unplaced,web.lowest,web.short_s,web.update_s,people.sent,people.failed,people.p99_s,lines_failed,stuck,rest_s,expectations,expectations_failed,ended_at_s,fingerprint
        2,1,0,1,1.2,13.2,250,12,0.011775,0,0,30,2,2,30,9b437c6ad6a656f7
        2,2,0,1,1.2,13,250,12,0.011775,0,0,30,2,2,30,d9415862108b9aaf
        8,1,2,5,1.1,,250,2,0.011775,0,0,30,2,0,30,9e64af40f6d7cff3
        8,2,2,5,6.6,,250,6,0.011775,0,0,37.9,2,0,37.9,6cf82108fc9ed4d3"#]].assert_eq(&lines.join("\n"));
}

#[test]
fn single_runs_give_the_records_of_the_batch() {
    let workers = "cluster.workers=2,3".parse().expect("a variation");
    let sweep = Sweep::new(vec![workers], Some(2)).expect("a sweep");
    let files = crate::base::collections::BTreeMap::new();
    let played: Result<Vec<_>, _> = (sweep.runs().iter())
        .map(|run| {
            run.play(
                SCENARIO,
                &[],
                &files,
                crate::run::simulation::RunOptions::default(),
            )
        })
        .collect();
    let batch: Vec<_> = sweep.csv_rows(&play(&sweep).expect("runs")).collect();
    assert_eq!(sweep.records(&played.expect("runs")), batch);
}
