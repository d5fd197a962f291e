//! Data for the playground: views, explanations and seeking.

use std::fmt::Write as _;

use expect_test::expect;
use swarmlab_core::internal::console::{Ahead, Console};
use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::time::{SECOND, SimTime};
use swarmlab_core::internal::view;
use swarmlab_core::internal::view::incremental::{IncrementalView, News};
use swarmlab_core::internal::view::{notices, reasons, requests};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

const SCENARIO: &str = "
title: A page
cluster:
  managers: [{name: m1, availability: drain}]
  workers:
    - {name: w1}
    - {name: w2}
    - {name: w3, joined: false}
steps:
  - {at: 1s, run: docker service create -d --name web --replicas 3 -p 8080:80 app}
  - {at: 2s, run: docker service create -d --name big --reserve-memory 100GB app}
  - {at: 9s, crash: w1}
";

fn console() -> Console {
    let (scenario, _) = ParsedScenario::parse(SCENARIO).expect("a valid scenario");
    Console::start(scenario, Budget::RUN).expect("a valid scenario")
}

fn picture(console: &Console) -> view::View {
    view::view(console.simulation(), console.source())
}

#[test]
fn a_picture_shows_what_there_is() {
    let mut console = console();
    console.stand_at(SimTime::from_secs(8));
    let before = picture(&console);
    assert_eq!(before.title.as_deref(), Some("A page"));
    assert_eq!(before.machines, ["w3"]);
    let nodes: Vec<_> = before.nodes.iter().map(|node| node.name.as_str()).collect();
    assert_eq!(nodes, ["m1", "w1", "w2"]);
    assert_eq!(before.nodes[0].availability, "drain");
    let web = &before.services[0];
    assert_eq!((web.running, web.replicas), (3, Some(3)));
    assert_eq!(web.ports, ["8080→80/tcp"]);
    let big = &before.services[1];
    assert_eq!((big.running, big.wanted), (0, 1));
    assert!(before.nodes[1].is_up);

    console.stand_at(SimTime::from_secs(10));
    let after = picture(&console);
    let crashed = &after.nodes[1];
    // The managers have not noticed it yet.
    assert_eq!((crashed.is_up, crashed.state.as_str()), (false, "ready"));
}

#[test]
fn incremental_views_return_only_changes() {
    let mut console = console();
    let mut incremental_view = IncrementalView::default();
    let mut seen = picture(&console);
    seen.nodes.clear();
    let mut told = Vec::new();
    for second in [0, 3, 3, 8, 10, 40, 10, 0] {
        console.stand_at(SimTime::from_secs(second));
        let news = incremental_view.look(console.simulation(), console.source());
        told.push(news.as_ref().map_or(0, |news| news.view.nodes.len()));
        if let Some(News { is_whole, mut view }) = news {
            if !is_whole {
                let is_old = |node: &view::NodeView| view.nodes.iter().all(|new| new.id != node.id);
                let mut nodes = std::mem::take(&mut seen.nodes);
                nodes.retain(is_old);
                view.nodes.append(&mut nodes);
                view.nodes.sort_by_key(|node| node.id);
            }
            seen = view;
        }
        assert_eq!(seen, picture(&console), "at {second} s");
    }
    // The manager's log grows with every commit; w1 is powered off and becomes DOWN.
    let expected = [3, 1, 0, 0, 1, 2, 2, 2];
    assert_eq!(told, expected);
}

#[test]
fn notices_name_the_problem_and_a_fix() {
    let mut console = console();
    let mut told = String::new();
    let mut tell = |console: &Console| {
        let _ = writeln!(told, "{}", console.simulation().moment().time);
        for notice in notices::of(console.simulation()) {
            let _ = writeln!(told, "  {}\n    {}", notice.what, notice.way_out);
        }
    };
    for second in [1, 8, 10, 40] {
        console.stand_at(SimTime::from_secs(second));
        tell(&console);
    }
    for line in [
        "recover w1",
        "docker node update --availability drain w2",
        "freeze m1",
        "thaw m1",
        "crash m1",
    ] {
        console.type_line(line);
        console.type_line("tick 30s");
        tell(&console);
    }
    expect![[r#"
        1.000s
        8.000s
          big: big.1 waits for a node: no suitable node (insufficient resources on 2 nodes; 1 node not available for new tasks)
            lower the memory reservation to 8 GiB, or add 92 GiB of memory to w1
        10.000s
          big: big.1 waits for a node: no suitable node (insufficient resources on 2 nodes; 1 node not available for new tasks)
            lower the memory reservation to 8 GiB, or add 92 GiB of memory to w1
          w1 does not answer, but the managers replace its tasks only after it has missed three heartbeats
            `recover w1` starts that node again
        40.000s
          web: docker shows 5/3 replicas, because 2 tasks ran on w1 when it went down, and count as running until that node is back or removed
            `docker node rm --force w1` removes the node for good
          big: big.1 waits for a node: no suitable node (2 nodes not available for new tasks; insufficient resources on 1 node)
            lower the memory reservation to 8 GiB, or add 92 GiB of memory to w2
          w1 is down, so its tasks are replaced on other nodes
            `recover w1` starts that node again; tasks do not move back on their own
        70.001s
          big: big.1 waits for a node: no suitable node (insufficient resources on 2 nodes; 1 node not available for new tasks)
            lower the memory reservation to 8 GiB, or add 92 GiB of memory to w1
        100.001s
          big: big.1 waits for a node: no suitable node (2 nodes not available for new tasks; insufficient resources on 1 node)
            lower the memory reservation to 8 GiB, or add 92 GiB of memory to w1
          w2 is drained, so its tasks are replaced on other nodes, and it gets no new ones
            `docker node update --availability active w2` lets it take new tasks; tasks do not move back on their own
        130.001s
          m1, the only manager, is unreachable. Running tasks keep running, but nothing can be changed and tasks that end are not replaced
            `thaw m1` lets its engine continue
          big: big.1 waits for a node: no suitable node (2 nodes not available for new tasks; insufficient resources on 1 node)
            bring back a majority of the managers first, since docker refuses every change until then
          w2 is drained, so its tasks are replaced on other nodes, and it gets no new ones
            bring back a majority of the managers first, since docker refuses every change until then
        160.001s
          big: big.1 waits for a node: no suitable node (2 nodes not available for new tasks; insufficient resources on 1 node)
            lower the memory reservation to 8 GiB, or add 92 GiB of memory to w1
          w2 is drained, so its tasks are replaced on other nodes, and it gets no new ones
            `docker node update --availability active w2` lets it take new tasks; tasks do not move back on their own
        190.001s
          m1, the only manager, is unreachable. Running tasks keep running, but nothing can be changed and tasks that end are not replaced
            `recover m1` starts that node again
          big: big.1 waits for a node: no suitable node (2 nodes not available for new tasks; insufficient resources on 1 node)
            bring back a majority of the managers first, since docker refuses every change until then
          w2 is drained, so its tasks are replaced on other nodes, and it gets no new ones
            bring back a majority of the managers first, since docker refuses every change until then
    "#]].assert_eq(&told);
}

#[test]
fn a_new_machine_keeps_the_past_and_is_saved_and_undone() {
    let start = |yaml: &str| {
        let (scenario, _) = ParsedScenario::parse(yaml).expect("a valid scenario");
        Console::start(scenario, Budget::RUN).expect("a valid scenario")
    };
    let mut console = start(&swarmlab_core::internal::console::beginning(3, 2));
    console.type_line(
        "docker service create --name web --replicas 5 nginx; crash swarm-worker1; tick 1m",
    );
    let past = console.type_line("timeline").text;
    let before = console.fingerprint();
    for wrong in ["swarm-worker1", "'a b'", "--help", ""] {
        assert_ne!(
            console
                .type_line(&format!("docker-machine create {wrong}"))
                .exit_code,
            0
        );
    }
    assert!(
        console
            .type_line("join new")
            .text
            .contains("`docker-machine create new`")
    );
    assert_eq!(console.type_line("docker-machine create new").exit_code, 0);
    assert!(console.type_line("timeline").text.starts_with(&past));
    console.type_line("undo");
    assert_eq!(
        (console.fingerprint(), console.source().nodes.len()),
        (before, 5)
    );

    let end = console.type_line("redo; join new; tick 10s").to;
    let mut saved = start(&console.saved().to_yaml());
    saved.stand_at(end);
    let nodes = console.type_line("docker node ls").text;
    assert!(nodes.contains(" new "), "{nodes}");
    assert_eq!(saved.type_line("docker node ls").text, nodes);
}

#[test]
fn failing_tasks_are_reported_with_their_reason() {
    let yaml = "
images: {app:typo: {missing: true}, app:short: {exits: {after: 1s, code: 1}}}
cluster: {managers: 1, workers: 1}
steps:
  - {at: 1s, run: docker service create -d --name web --replicas 3 app}
  - {at: 10s, run: docker service update -d --image app:typo web}
  - {at: 40s, run: docker service rollback -d web}
  - {at: 60s, run: docker service create -d --name loop app:short}
";
    let (scenario, _) = ParsedScenario::parse(yaml).expect("a valid scenario");
    let mut console = Console::start(scenario, Budget::RUN).expect("a valid scenario");
    let mut told = String::new();
    for second in [9, 12, 30, 59, 80] {
        console.stand_at(SimTime::from_secs(second));
        let _ = writeln!(told, "{second}s");
        for notice in notices::of(console.simulation()) {
            let _ = writeln!(told, "  {}\n    {}", notice.what, notice.way_out);
        }
    }
    expect![[r#"
        9s
        12s
          web.1 failed: No such image: app:typo
            the restart policy decides when it is tried again; `docker service ps web` lists every attempt
          web: its update is paused, and 2 of 3 tasks are not replaced yet
            `docker service rollback web` returns to the previous version
        30s
          web.1 failed: No such image: app:typo
            the restart policy decides when it is tried again; `docker service ps web` lists every attempt
          web: its update is paused, and 2 of 3 tasks are not replaced yet
            `docker service rollback web` returns to the previous version
        59s
        80s
          loop.1 failed: task: non-zero exit (1)
            the restart policy decides when it is tried again; `docker service ps loop` lists every attempt
    "#]].assert_eq(&told);
}

#[test]
fn managers_are_counted() {
    let yaml = "cluster: {managers: 3}";
    let (scenario, _) = ParsedScenario::parse(yaml).expect("a valid scenario");
    let mut console = Console::start(scenario, Budget::RUN).expect("a valid scenario");
    let mut told = String::new();
    for line in [
        "crash manager1",
        "tick 30s",
        "partition manager2",
        "tick 30s",
        "heal",
        "tick 60s",
        "crash manager3",
    ] {
        console.type_line(line);
        let _ = writeln!(told, "{line}");
        for notice in notices::of(console.simulation()) {
            let _ = writeln!(told, "  {}\n    {}", notice.what, notice.way_out);
        }
    }
    expect![[r#"
        crash manager1
          the managers have no leader until they elect one. Running tasks keep running, but nothing can be changed and tasks that end are not replaced
            `recover manager1` starts that node again
        tick 30s
          manager1 is unreachable: 2 of 3 managers are still a majority, but if one more fails, nothing can be changed
            `recover manager1` starts that node again
        partition manager2
          manager1, manager3 are unreachable: 1 of 3 managers is not a majority. Running tasks keep running, but nothing can be changed and tasks that end are not replaced
            `recover manager1` starts that node again
        tick 30s
          manager1, manager2 are unreachable: 1 of 3 managers is not a majority. Running tasks keep running, but nothing can be changed and tasks that end are not replaced
            `recover manager1` starts that node again
        heal
          manager1, manager2 are unreachable: 1 of 3 managers is not a majority. Running tasks keep running, but nothing can be changed and tasks that end are not replaced
            `recover manager1` starts that node again
        tick 60s
          manager1 is unreachable: 2 of 3 managers are still a majority, but if one more fails, nothing can be changed
            `recover manager1` starts that node again
        crash manager3
          manager1, manager3 are unreachable: 1 of 3 managers is not a majority. Running tasks keep running, but nothing can be changed and tasks that end are not replaced
            `recover manager1` starts that node again
    "#]].assert_eq(&told);
}

#[test]
fn tasks_are_rows_of_numbers() {
    let mut console = console();
    console.stand_at(SimTime::from_secs(8));
    let rows = view::task_rows(&console.simulation().swarm().kernel.store);
    let rows: Vec<&[u32]> = rows.chunks(view::TASK_ROW_LENGTH as usize).collect();
    assert_eq!(rows.len(), 4);
    let running = TaskState::ALL
        .iter()
        .position(|&state| state == TaskState::Running);
    for row in &rows[..3] {
        assert_eq!((row[1], row[4] as usize), (1, running.unwrap_or_default()));
        assert!(row[2] > 1, "the manager takes no tasks");
        assert_eq!(row[7], 0);
    }
    let waiting = rows[3];
    assert_eq!((waiting[1], waiting[2], waiting[7]), (2, 0, 1));
}

#[test]
fn a_reason_has_words() {
    let mut console = console();
    console.stand_at(SimTime::from_secs(8));
    let simulation = console.simulation();
    let find = |name| simulation.find_task(name).expect("it exists").task;
    let why = |name| reasons::of(simulation, find(name)).expect("the scheduler placed the task");
    let placed = why("web.1");
    assert!(placed.node.is_some());
    assert_eq!(placed.at_ns, 1_050_000_000);
    assert_eq!(placed.ranking.iter().filter(|one| one.is_chosen).count(), 1);
    let pending = why("big.1");
    assert_eq!(pending.node, None);
    assert!(
        pending.verdict.starts_with("no suitable node"),
        "{}",
        pending.verdict
    );
    let remedy = &pending.remedies[0];
    assert_eq!(remedy.text, "lower the memory reservation to 8 GiB");
    let line = "docker service update --reserve-memory 8589934592 big";
    assert_eq!(remedy.line.as_deref(), Some(line));
    assert_eq!(pending.matrix.len(), 3);
    for node in &pending.matrix {
        assert_eq!(node.failed.len(), pending.filters.len());
        assert!(node.failed.iter().any(|failed| !failed.is_empty()));
    }
    let closely = view::task(simulation, find("big.1")).expect("it exists");
    assert_eq!(
        (closely.name.as_str(), closely.state.as_str()),
        ("big.1", "pending")
    );
    assert_eq!(closely.node, None);
    assert!(!closely.err.is_empty());
}

/// The requests at a moment, and the data of the chart.
fn told(console: &Console) -> String {
    let simulation = console.simulation();
    let mut told = String::new();
    for one in requests::requests(simulation, console.source()) {
        let (counts, from) = (one.counts, one.from_ns / SECOND);
        let _ = writeln!(
            told,
            "{} to {} in second {from}: {} ok, {} failed; {} ok in all",
            one.client,
            one.to,
            counts.ok,
            counts.failed(),
            one.total.ok
        );
        for way in one.ways {
            let task = way
                .task
                .map_or_else(String::new, |task| format!(" t{task}"));
            let _ = writeln!(told, "  {} {:?}: n{}{task}", way.count, way.fate, way.door);
        }
    }
    told
}

#[test]
fn requests_take_ways() {
    let traffic = "
traffic:
  - {name: people, to: 8080, rate: 9, from: 4s, until: 60s}
until: 60s
";
    let (scenario, _) =
        ParsedScenario::parse(&format!("{SCENARIO}{traffic}")).expect("a valid scenario");
    let mut console = Console::start(scenario, Budget::RUN).expect("a valid scenario");
    console.look_ahead(SimTime::from_secs(30), u64::MAX);
    let mut at = |seconds| {
        console.stand_at(SimTime::from_secs(seconds));
        told(&console)
    };
    expect![[r#"
        people to 8080 in second 2: 0 ok, 0 failed; 0 ok in all
    "#]]
    .assert_eq(&at(2));
    expect![[r#"
        people to 8080 in second 8: 9 ok, 0 failed; 36 ok in all
          1 Ok: n0 t0
          1 Ok: n0 t1
          1 Ok: n0 t2
          1 Ok: n1 t1
          1 Ok: n1 t2
          1 Ok: n1 t0
          1 Ok: n2 t2
          1 Ok: n2 t0
          1 Ok: n2 t1
    "#]]
    .assert_eq(&at(8));
    // w1 has lost power, and the managers have not noticed it yet.
    expect![[r#"
        people to 8080 in second 12: 2 ok, 0 failed; 51 ok in all
          1 Ok: n0 t1
          1 Ok: n2 t1
          2 Open: n0
          2 Open: n2
          3 Open: n1
    "#]]
    .assert_eq(&at(12));
    expect![[r#"
        people to 8080 in second 17: 6 ok, 3 failed; 87 ok in all
          3 Ok: n0 t1
          3 Ok: n2 t1
          3 Open: n1
    "#]]
    .assert_eq(&at(17));
    console.stand_at(SimTime::from_secs(30));
    let pulse = requests::pulse(console.simulation());
    let pulse = pulse.iter().map(|one| format!("{}/{}", one.ok, one.failed));
    expect!["9/0 9/0 9/0 9/0 9/0 2/0 2/0 2/0 2/0 2/0 12/7 14/5 6/3 6/3 6/3 6/3 6/3 6/3 6/3 6/3 6/3 6/3 6/3 6/3 6/3 6/3"].assert_eq(&pulse.collect::<Vec<_>>().join(" "));
}

#[test]
fn a_line_that_waits_in_vain_does_not_wait_for_clients() {
    let scenario = "
cluster: {managers: 1, workers: 1}
traffic:
  - {name: people, to: 8080, rate: 9, until: 1h}
";
    let (scenario, _) = ParsedScenario::parse(scenario).expect("a valid scenario");
    let mut console = Console::start(scenario, Budget::RUN).expect("a valid scenario");
    let answer = console.type_line("docker service create --reserve-memory 100GB app");
    assert!(
        answer.text.contains("the command would never return"),
        "{}",
        answer.text
    );
    assert!(answer.to < SimTime::from_secs(60), "{:?}", answer.to);
}

#[test]
fn predictions_do_not_change_the_state() {
    let mut console = console();
    console.stand_at(SimTime::from_secs(5));
    let here = console.fingerprint();
    assert_eq!(
        console.look_ahead(SimTime::from_secs(6), u64::MAX),
        Ahead::Limit
    );
    let mut pieces = 0;
    while console.look_ahead(SimTime::from_secs(600), 3) == Ahead::More {
        pieces += 1;
    }
    assert!(pieces > 3);
    let end = console.simulation().moment().time;
    let last = console.fingerprint();
    console.stand_at(SimTime::from_secs(5));
    assert_eq!(console.fingerprint(), here);
    console.stand_at(end);
    assert_eq!(console.fingerprint(), last);
    assert_eq!(console.undo_counts(), (0, 0));

    // A command continues from the moment that is shown.
    console.stand_at(SimTime::from_secs(5));
    console.type_line("docker service rm big");
    assert_eq!(console.undo_counts(), (1, 0));
    assert_eq!(picture(&console).services.len(), 1);
    console.type_line("undo");
    assert_eq!(console.undo_counts(), (0, 1));
    assert_eq!(console.fingerprint(), here);
}
