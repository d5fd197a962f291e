//! `swarmlab compare`: two scenarios in, their differences out.

use std::fmt::Write as _;

use expect_test::{Expect, expect};
use swarmlab_core::internal::compare::{self, Both, Comparing, Comparison, ComparisonView};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;
use swarmlab_core::values::Ties;

const SHOP: &str = "\
cluster:
  managers: 1
  workers: [{name: worker1, memory: 4GiB}, {name: worker2, memory: 4GiB}, {name: worker3, memory: 4GiB}]
steps:
- at: 1s
  run: docker service create -d --name web --replicas 3 --reserve-memory 1GiB --constraint node.role==worker nginx
- {at: 30s, run: docker service scale -d web=5}
expect:
- {at: 35s, service: web, running: 5}
- {at: end, service: web, running: 5}
";

pub(crate) fn read(text: &str) -> ParsedScenario {
    let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
    scenario
}

pub(crate) fn compared(a: &ParsedScenario, b: &ParsedScenario) -> Comparison {
    Comparing::start(a, b, &RunOptions::default())
        .map(Comparing::finish)
        .expect("valid scenarios")
}

fn check(a: &ParsedScenario, b: &ParsedScenario, expected: &Expect) {
    let names = Both {
        a: "one",
        b: "other",
    };
    expected.assert_eq(&compare::render(&compared(a, b), names));
}

/// The shop scenario, compared with an edited version.
fn check_edit(from: &str, to: &str, expected: &Expect) {
    assert!(SHOP.contains(from), "{from}");
    check(&read(SHOP), &read(&SHOP.replacen(from, to, 1)), expected);
}

/// The shop scenario, compared with an additional step.
fn check_step(step: &str, expected: &Expect) {
    check_edit("expect:", &format!("- {{{step}}}\nexpect:"), expected);
}

#[test]
fn the_same_twice() {
    let shop = read(SHOP);
    check(
        &shop,
        &shop,
        &expect![[r#"
        A  one
        B  other

        Identical, event by event: fingerprint 788ef556c827befa
    "#]],
    );
    // Only IDs depend on the seed here.
    let other = shop.edited(|it| it.seed = 2);
    assert!(compared(&shop, &other).is_same());
}

#[test]
fn an_additional_worker() {
    check_edit(
        "{name: worker3,",
        "{name: worker4}, {name: worker3,",
        &expect![[r#"
            A  one
            B  other

            The main difference is in "placement of web". A: 2 on worker1, 2 on worker2, 1 on worker3. B: 1 on worker1, 1 on worker2, 1 on worker3, 2 on worker4.

            How the scenarios differ:
              + node worker4

            Everything is the same before 30.050s.

            The first difference:
              A   30.050s  · web.4  assigned to worker1
              A   30.050s  · web.5  assigned to worker2
              B   30.050s  · web.4, web.5  assigned to worker4

            Why web.4 goes elsewhere:
              A   30.050s  worker1: the swarm has no worker4 at that time
              B   30.050s  worker4: it has fewer tasks of the service (0) than worker1 (1)

            Results:
                                A                            B
              placement of web  2 on worker1, 2 on worker2,  1 on worker1, 1 on worker2,
                                1 on worker3                 1 on worker3, 2 on worker4
        "#]],
    );
}

#[test]
fn another_constraint() {
    check_edit(
        "node.role==worker",
        "node.hostname!=worker2",
        &expect![[r#"
            A  one
            B  other

            The main difference is in "placement of web". A: 2 on worker1, 2 on worker2, 1 on worker3. B: 2 on manager1, 2 on worker1, 1 on worker3.

            How the scenarios differ:
              ~ at 1.000s  docker service create: --constraint node.role==worker → --constraint node.hostname!=worker2

            Everything is the same before 1.000s.

            Different actions:
              A    1.000s    manager1$ docker service create -d --name web --replicas 3 --reserve-memory 1GiB --constraint node.role==worker nginx
              B    1.000s    manager1$ docker service create -d --name web --replicas 3 --reserve-memory 1GiB --constraint node.hostname!=worker2 nginx

            The first difference:
              A    1.050s  · web.1  assigned to worker1
              A    1.050s  · web.2  assigned to worker2
              B    1.050s  · web.1  assigned to manager1
              B    1.050s  · web.2  assigned to worker1

            Why web.1 goes elsewhere:
              A    1.050s  worker1: manager1 cannot take it: node.role==worker, but it is "manager" here
              B    1.050s  manager1: it is as good as worker1, and the tie is broken by name

            Results:
                                A                            B
              placement of web  2 on worker1, 2 on worker2,  2 on manager1, 2 on worker1,
                                1 on worker3                 1 on worker3
        "#]],
    );
}

/// Tasks of the common service are not reported until they differ.
#[test]
fn a_service_that_uses_up_the_resources() {
    let create = "docker service create -d --name db --reserve-memory 3GiB --constraint node.role==worker postgres";
    check_step(
        &format!("at: 10s, run: {create}"),
        &expect![[r#"
            A  one
            B  other

            The main difference is in "db at the end". A: -. B: 1/1.

            How the scenarios differ:
              + at 10.000s  docker service create -d --name db --reserve-memory 3GiB --constraint node.role==worker postgres

            Everything is the same before 10.000s.

            Different actions:
              B   10.000s    manager1$ docker service create -d --name db --reserve-memory 3GiB --constraint node.role==worker postgres

            The first difference:
              A   30.050s  · web.4  assigned to worker1
              A   30.050s  · web.5  assigned to worker2
              B   30.050s  · web.4  assigned to worker2
              B   30.050s  · web.5  assigned to worker3

            Why web.4 goes elsewhere:
              A   30.050s  worker1: it is as good as worker2, and the tie is broken by name
              B   30.050s  worker2: worker1 cannot take it: needs 1 GiB of memory, 0 B free

            Results:
                                A                            B
              db at the end     -                            1/1
              placement of web  2 on worker1, 2 on worker2,  1 on worker1, 2 on worker2,
                                1 on worker3                 2 on worker3
        "#]],
    );
}

#[test]
fn a_task_that_cannot_be_scheduled() {
    let drain = "docker node update --availability drain worker3";
    check_edit(
        "reserve-memory 1GiB",
        "reserve-memory 3GiB",
        &expect![[r#"
            A  one
            B  other

            The main difference is in "web at the end". A: 5/5. B: 3/5.

            How the scenarios differ:
              ~ at 1.000s  docker service create: --reserve-memory 1GiB → --reserve-memory 3GiB

            Everything is the same before 1.000s.

            Different actions:
              A    1.000s    manager1$ docker service create -d --name web --replicas 3 --reserve-memory 1GiB --constraint node.role==worker nginx
              B    1.000s    manager1$ docker service create -d --name web --replicas 3 --reserve-memory 3GiB --constraint node.role==worker nginx

            The first difference:
              A   30.050s  · web.4  assigned to worker1
              A   30.050s  · web.5  assigned to worker2
              B   30.050s  ! web.4, web.5  pending: no suitable node (insufficient resources on 3 nodes; scheduling constraints not satisfied on 1 node)

            Why web.4 goes elsewhere:
              A   30.050s  worker1: it can take it
              B   30.050s  nowhere: worker1 cannot take it: needs 3 GiB of memory, 1 GiB free

            Results:
                                                 A                            B
              web at the end                     5/5                          3/5
              placement of web                   2 on worker1, 2 on worker2,  1 on worker1, 1 on worker2,
                                                 1 on worker3                 1 on worker3
              expected web: running 5 (line 9)   holds                        fails
              expected web: running 5 (line 10)  holds                        fails

            Why:
              B: web ends with 3/5 replicas because web was scaled at 30s
                  at the end, web.4, web.5 wait for a node: no suitable node (insufficient resources on 3 nodes;
                    scheduling constraints not satisfied on 1 node)
              B: The expectation "web: running 5" fails: running 3
        "#]],
    );
    check_step(
        &format!("at: 30s, run: {drain}"),
        &expect![[r#"
            A  one
            B  other

            The main difference is in "web, fewest replicas". A: loses no replica. B: 4/5 available.

            How the scenarios differ:
              + at 30.000s  docker node update --availability drain worker3

            Everything is the same before 30.000s.

            Different actions:
              B   30.000s    manager1$ docker node update --availability drain worker3

            The first difference:
              B   30.000s  · node worker3 is now drain
              B   30.000s  · web.3  to be shut down
              B   30.000s  · web.3  created; will wait in the state ready

            Why web.4 goes elsewhere:
              A   30.050s  worker1: it is as good as worker2, and the tie is broken by name
              B   30.050s  worker2: it has fewer tasks of the service (1) than worker1 (2)

            Results:
                                    A                            B
              web, fewest replicas  loses no replica             4/5 available
              placement of web      2 on worker1, 2 on worker2,  3 on worker1, 2 on worker2
                                    1 on worker3
              web, replaced tasks   no task                      web.3 (worker3)
              node availability     all nodes are active         worker3 is drained

            Why:
              B: web had 4/5 replicas available for 550ms because worker3 was drained at 30s
                  550ms until web.3 had started on worker1
        "#]],
    );
}

/// Its tasks are waiting in both runs at first.
#[test]
fn a_label_that_comes_in_one_alone() {
    let create = "docker service create -d --name db --constraint node.labels.disk==ssd postgres";
    let waiting = SHOP.replacen(
        "expect:",
        &format!("- {{at: 10s, run: {create}}}\nexpect:"),
        1,
    );
    let label = "docker node update --label-add disk=ssd worker2";
    let placed = waiting.replacen(
        "expect:",
        &format!("- {{at: 20s, run: {label}}}\nexpect:"),
        1,
    );
    check(
        &read(&waiting),
        &read(&placed),
        &expect![[r#"
            A  one
            B  other

            The main difference is in "db". A: never up. B: up only after 11s.

            How the scenarios differ:
              + at 20.000s  docker node update --label-add disk=ssd worker2

            Everything is the same before 20.000s.

            Different actions:
              B   20.000s    manager1$ docker node update --label-add disk=ssd worker2

            The first difference:
              B   20.000s  · node worker2 has labels {"disk": "ssd"}

            Why db.1 goes elsewhere:
              A   20.050s  nowhere: worker2 cannot take it: node.labels.disk==ssd, but it is not set here
              B   20.050s  worker2: it can take it

            Results:
                                A                            B
              db                never up                     up only after 11s
              db at the end     0/1                          1/1
              placement of web  2 on worker1, 2 on worker2,  2 on worker1, 1 on worker2,
                                1 on worker3                 2 on worker3
              placement of db   nowhere                      1 on worker2

            Why:
              A: db is never up
                  at the end, db.1 waits for a node: no suitable node (scheduling constraints not satisfied on 4
                    nodes)
              A: db has never been available
                  25s so far, and db.1 is pending with "no suitable node (scheduling constraints not satisfied
                    on 4 nodes)"
              B: db took 11s to become available
                  10s until a node could take db.1, which was pending with "no suitable node (scheduling
                    constraints not satisfied on 4 nodes)"
                  1s until db.1 had started on worker2
        "#]],
    );
}

#[test]
fn a_node_that_crashes() {
    check_step(
        "at: 40s, crash: worker1",
        &expect![[r#"
            A  one
            B  other

            The main difference is in "web, fewest replicas". A: loses no replica. B: 3/5 available.

            How the scenarios differ:
              + at 40.000s  crash worker1

            Everything is the same before 40.000s.

            Different actions:
              B   40.000s  ! worker1 loses power

            The first difference:
              B   49.935s  ! node worker1 is down: heartbeat failure
              B   49.935s  · web.1, web.4  to be shut down
              B   49.935s  · web.1, web.4  created; will wait in the state ready

            Results:
                                                 A                            B
              web, fewest replicas               loses no replica             3/5 available
              placement of web                   2 on worker1, 2 on worker2,  2 on worker2, 3 on worker3
                                                 1 on worker3
              web, replaced tasks                no task                      web.1 (worker1), web.4 (worker1)
              node status                        none is marked as down       worker1 is marked as down
              expected web: running 5 (line 10)  holds                        fails
              web in `service ls`                -                            7/5

            Why:
              B: web had 3/5 replicas available for 15.4s because worker1 lost power at 40s
                  9.9s until the managers marked worker1 as down
                  5s until the restart delay was over
                  500ms until web.1 had started on worker3
              B: The expectation "web: running 5" fails: running 7
        "#]],
    );
}

#[test]
fn the_same_later() {
    check_edit(
        "at: 30s",
        "at: 32s",
        &expect![[r#"
            A  one
            B  other

            How the scenarios differ:
              ~ docker service scale -d web=5: at 30.000s → at 32.000s

            Everything is the same before 30.000s.

            Different actions:
              A   30.000s    manager1$ docker service scale -d web=5
              B   32.000s    manager1$ docker service scale -d web=5

            No result differs.

            The same: web
        "#]],
    );
    check_step(
        "at: 50s, run: docker node ls",
        &expect![[r#"
            A  one
            B  other

            How the scenarios differ:
              + at 50.000s  docker node ls

            Everything is the same before 50.000s.

            Different actions:
              B   50.000s    manager1$ docker node ls

            No result differs.

            The same: web
        "#]],
    );
}

#[test]
fn a_different_end() {
    let shop = read(SHOP);
    let short =
        shop.edited(|it| it.until = Some(swarmlab_core::internal::time::SimTime(20_000_000_000)));
    check(
        &shop,
        &short,
        &expect![[r#"
            A  one
            B  other

            The main difference is in "web at the end". A: 5/5. B: 3/3.

            How the scenarios differ:
              ~ until: nothing is left to do → 20s

            The swarm has the same events at the same times, until one run ends.

            Different results:
                                                 A                            B
              web at the end                     5/5                          3/3
              placement of web                   2 on worker1, 2 on worker2,  1 on worker1, 1 on worker2,
                                                 1 on worker3                 1 on worker3
              expected web: running 5 (line 9)   holds                        fails
              expected web: running 5 (line 10)  holds                        fails

            Why:
              B: The expectation "web: running 5" fails: running 3
        "#]],
    );
}

#[test]
fn chance() {
    let seeded = |seed| read(SHOP).edited(|it| (it.seed, it.ties) = (seed, Ties::Seeded));
    check(
        &seeded(1),
        &seeded(3),
        &expect![[r#"
            A  one
            B  other

            The main difference is in "placement of web". A: 1 on worker1, 2 on worker2, 2 on worker3. B: 2 on worker1, 1 on worker2, 2 on worker3.

            How the scenarios differ:
              ~ seed: 1 → 3

            Everything is the same before 1.050s.

            The first difference:
              A    1.050s  · web.2  assigned to worker3
              A    1.050s  · web.3  assigned to worker2
              B    1.050s  · web.2  assigned to worker2
              B    1.050s  · web.3  assigned to worker3

            Why web.3 goes elsewhere:
              A    1.050s  worker2: it is as good as worker3, and the tie is broken at random
              B    1.050s  worker3: it is as good as worker2, and the tie is broken at random

            Results:
                                A                            B
              placement of web  1 on worker1, 2 on worker2,  2 on worker1, 1 on worker2,
                                2 on worker3                 2 on worker3
        "#]],
    );
}

/// A failed command is reported with its error, and a slower image with the times.
#[test]
fn lines_that_fail_and_images_that_are_slow() {
    let images = "images: {nginx: {start: 3s}}\nsteps:";
    check_edit(
        "steps:",
        images,
        &expect![[r#"
            A  one
            B  other

            The main difference is in "start of web". A: takes 1s. B: takes 3.6s.

            How the scenarios differ:
              + image nginx (start 3s)

            Everything is the same before 2.100s.

            The first event whose time differs:
              A    2.100s  · web.1  running on worker1
              A    2.100s  · web.2  running on worker2
              A    2.100s  · web.3  running on worker3
              B    4.700s  · web.1  running on worker1
              B    4.700s  · web.2  running on worker2
              B    4.700s  · web.3  running on worker3

            Results:
                            A         B
              start of web  takes 1s  takes 3.6s
        "#]],
    );
    check_step(
        "at: 20s, run: docker service rm web",
        &expect![[r#"
            A  one
            B  other

            The main difference is in "scale web=5". A: works. B: fails.

            How the scenarios differ:
              + at 20.000s  docker service rm web

            Everything is the same before 20.000s.

            Different actions:
              B   20.000s    manager1$ docker service rm web

            The first difference:
              B   20.000s  · service web removed
              B   20.000s  · web.1, web.2, web.3  to be removed

            Results:
                                                 A      B
              scale web=5                        works  fails
              web at the end                     5/5    removed
              expected web: running 5 (line 9)   holds  fails
              expected web: running 5 (line 10)  holds  fails

            Why:
              B: `scale web=5` fails: web: Error response from daemon: service web not found
              B: The expectation "web: running 5" fails: there is no service web
        "#]],
    );
}

#[test]
fn clients_whose_requests_fail() {
    let scenario = |order: &str| {
        read(&format!(
            "cluster: {{managers: 1, workers: 2}}\n\
             traffic: [{{name: users, to: 8080, rate: 20, from: 5s, until: 40s}}]\n\
             steps:\n\
             - {{at: 1s, run: 'docker service create -d --name web --replicas 1 -p 8080:80 nginx:1'}}\n\
             - {{at: 20s, run: 'docker service update -d --image nginx:2 --update-order {order} web'}}\n"
        ))
    };
    check(
        &scenario("stop-first"),
        &scenario("start-first"),
        &expect![[r#"
            A  one
            B  other

            The main difference is in "web". A: down for 2.6s. B: stays up.

            How the scenarios differ:
              ~ at 20.000s  docker service update: --update-order stop-first → --update-order start-first

            Everything is the same before 20.000s.

            Different actions:
              A   20.000s    manager1$ docker service update -d --image nginx:2 --update-order stop-first web
              B   20.000s    manager1$ docker service update -d --image nginx:2 --update-order start-first web

            The first event whose time differs:
              A   20.000s  · web.1  to be shut down
              A   23.500s  · web.1  may start now
              B   20.000s  · web.1  may start now
              B   21.100s  · web.1  to be shut down

            The first difference:
              A   20.050s  · web.1  assigned to manager1
              B   20.050s  · web.1  assigned to worker1

            Why web.1 goes elsewhere:
              A   20.050s  manager1: it is as good as worker1, and the tie is broken by name
              B   20.050s  worker1: it has fewer tasks of the service (0) than manager1 (1)

            Results:
                                A               B
              web               down for 2.6s   stays up
              requests          58 of 700 fail  none fail
              copies of web     -               two for 3.4s
              update of web     takes 9.1s      takes 6.1s
              placement of web  1 on manager1   1 on worker1

            Why:
              A: web was down for 2.6s because web was updated at 20s
                  2.1s until the old container of web.1 had stopped
                  500ms until web.1 had started on manager1
              A: 58 of 700 requests fail: 58 arrived while no task accepted connections
              A: The update of web takes 9.1s: it replaces 1 task, 1 at a time, and stops each old one first
              B: The update of web takes 6.1s: it replaces 1 task, 1 at a time, and starts each new one first
              B: web has two containers for 3.4s: web runs twice for 3.4s, because its update starts the new
                task first
        "#]],
    );
}

/// One run is many changes of the same object ahead of the other.
#[test]
fn a_service_that_is_updated_continuously() {
    let mut scales = String::new();
    for at in 40..140 {
        let _ = writeln!(
            scales,
            "- {{at: {at}s, run: docker service scale -d web={}}}",
            at % 7
        );
    }
    let text = SHOP.replacen("expect:", &format!("{scales}expect:"), 1);
    let more = text.replacen("expect:", "- {at: 200s, run: docker node ls}\nexpect:", 1);
    let comparison = compared(&read(&text), &read(&more));
    assert!(
        comparison.parting.is_none() && comparison.shifted.is_none(),
        "{comparison:?}"
    );
    assert_eq!(comparison.done.b.len(), 1);
}

/// Steps come first, then their consequences.
#[test]
fn for_a_page() {
    let crash = SHOP.replacen("expect:", "- {at: 20s, crash: worker1}\nexpect:", 1);
    let view = ComparisonView::of(compared(&read(SHOP), &read(&crash)));
    let mut told = String::new();
    for one in view.done.iter().chain(&view.first) {
        let _ = writeln!(told, "{} {} {}", one.part, one.line.at, one.line.text);
    }
    expect![[r#"
        B 20.000s worker1 loses power
        B 29.935s node worker1 is down: heartbeat failure
        B 29.935s web.1  to be shut down
    "#]]
    .assert_eq(&told);
}
