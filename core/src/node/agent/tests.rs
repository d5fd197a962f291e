//! SwarmKit's agent tests (`agent/exec/controller_test.go`, `agent/task_test.go`,
//! `agent/worker_test.go`), as far as they apply to the model: they compare what is reported about
//! a task.
//!
//! Not included: `TestIsTemporary`, because the model has no temporary engine errors, and
//! `TestReporter`, because reports are only lost together with a session, and the next session
//! starts with all of them.

use std::fmt::Write as _;
use std::sync::Arc;

use expect_test::{Expect, expect};

use super::Agent;
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::{MILLISECOND, SECOND};
use crate::base::units::Duration;
use crate::state::context::{Context, Event, Settings};
use crate::state::engine::{Behaviour, Health, Image, StatusReport};
use crate::state::model::{Task, TaskSpec, TaskState};

const NODE: NodeId = NodeId(0);

/// An agent without a dispatcher: tests assign tasks directly, and its reports are written to
/// `told`.
struct Bench {
    context: Context,
    agent: Agent,
    told: String,
}

impl Bench {
    fn new() -> Self {
        let mut settings = Settings::default();
        let exits = |code, after| Behaviour::Exits {
            code,
            after: Duration(after * SECOND),
        };
        let images = [
            (
                "done",
                Image {
                    behaviour: exits(0, 2),
                    ..Image::default()
                },
            ),
            (
                "broken",
                Image {
                    behaviour: exits(3, 2),
                    ..Image::default()
                },
            ),
            (
                "gone",
                Image {
                    missing: true,
                    ..Image::default()
                },
            ),
            (
                "slow",
                Image {
                    health: Some(Health::Never),
                    ..Image::default()
                },
            ),
            (
                "dies-early",
                Image {
                    behaviour: exits(3, 2),
                    health: Some(Health::Never),
                    ..Image::default()
                },
            ),
        ];
        for (name, image) in images {
            settings.images.insert(format!("{name}:latest"), image);
        }
        Self {
            context: Context::new(settings),
            agent: Agent::default(),
            told: String::new(),
        }
    }

    fn tell(&mut self, reports: Vec<StatusReport>) {
        for StatusReport { task, status, .. } in reports {
            let _ = write!(
                self.told,
                "{} task {}: {:?} {:?}",
                self.context.now, task.0, status.state, status.message
            );
            if !status.err.is_empty() {
                let _ = write!(self.told, " {:?}", status.err);
            }
            if let Some(container) = &status.container {
                let _ = write!(self.told, " exit code {}", container.exit_code);
            }
            self.told.push('\n');
        }
    }

    fn assign(&mut self, task: &Task) {
        let reports = self.agent.assign(&mut self.context, NODE, task);
        self.tell(reports);
    }

    /// Changes the desired state of a task.
    fn want(&mut self, task: &mut Task, desired: TaskState) {
        task.desired_state = desired;
        let _ = writeln!(self.told, "{} wanted: {desired:?}", self.context.now);
        self.assign(task);
    }

    fn pass(&mut self, delay_ms: u64) {
        let end = self.context.now + delay_ms * MILLISECOND;
        while self.context.queue.next_at().is_some_and(|at| at <= end) {
            let Some((at, event)) = self.context.queue.pop() else {
                break;
            };
            self.context.now = at;
            let reports = match event {
                Event::AgentStep { task, .. } => self.agent.on_step(&mut self.context, task),
                Event::NodeBooted { .. } => {
                    self.told.push_str("up again\n");
                    let before: Vec<_> = self.agent.tasks().collect();
                    self.agent.on_booted(&mut self.context);
                    let mut reports = self.agent.report_all(NODE);
                    reports.retain(|it| !before.contains(&(it.task, it.status.state)));
                    reports
                }
                _ => Vec::new(),
            };
            self.tell(reports);
        }
        self.context.now = end;
    }

    fn lose_power(&mut self) {
        let _ = writeln!(self.told, "{} no power", self.context.now);
        self.agent.crash(&mut self.context);
        self.agent.recover(&mut self.context, NODE);
    }

    #[track_caller]
    fn check(&self, expected: &Expect) {
        expected.assert_eq(&self.told);
    }
}

fn task(id: u32, image: &str, state: TaskState, desired: TaskState) -> Task {
    let mut spec = TaskSpec::default();
    image.clone_into(&mut spec.container.image);
    let mut task = Task::new(TaskId(id), spec.into());
    task.status.state = state;
    task.desired_state = desired;
    task
}

fn assigned(image: &str, desired: TaskState) -> Task {
    task(1, image, TaskState::Assigned, desired)
}

/// Prepares a task and starts it after ten seconds.
fn start(bench: &mut Bench, image: &str) -> Task {
    let mut it = assigned(image, TaskState::Ready);
    bench.assign(&it);
    bench.pass(10_000);
    bench.told.clear();
    it.status.state = TaskState::Ready;
    it.desired_state = TaskState::Running;
    bench.assign(&it);
    it
}

#[test]
fn test_accept_prepare() {
    let mut bench = Bench::new();
    let ready = assigned("app", TaskState::Ready);
    bench.assign(&ready);
    // Repeated assignments have no effect.
    bench.assign(&ready);
    bench.pass(5_000);
    bench.assign(&ready);
    bench.check(&expect![[r#"
        0.000s task 1: Accepted "accepted"
        0.000s task 1: Preparing "preparing"
        0.450s task 1: Ready "prepared"
    "#]]);
    assert!(bench.context.queue.is_empty());
}

#[test]
fn test_prepare_already() {
    let mut bench = Bench::new();
    bench.assign(&assigned("app", TaskState::Ready));
    bench.pass(100);
    bench.lose_power();
    bench.pass(5_000);
    bench.check(&expect![[r#"
        0.000s task 1: Accepted "accepted"
        0.000s task 1: Preparing "preparing"
        0.100s no power
        up again
        2.040s task 1: Ready "prepared"
    "#]]);
}

#[test]
fn test_prepare_failure() {
    let mut bench = Bench::new();
    bench.assign(&assigned("gone", TaskState::Running));
    bench.pass(5_000);
    bench.check(&expect![[r#"
        0.000s task 1: Accepted "accepted"
        0.000s task 1: Preparing "preparing"
        0.500s task 1: Rejected "preparing" "No such image: gone:latest"
    "#]]);
    assert!(bench.context.queue.is_empty());
}

/// `TestResolve` and `TestReadyRunning`: errors before the start are rejections, later ones
/// failures; a task that has ended does not change.
#[test]
fn test_ready_running() {
    let mut bench = Bench::new();
    let mut it = start(&mut bench, "done");
    bench.pass(5_000);
    bench.want(&mut it, TaskState::Shutdown);
    bench.pass(5_000);
    bench.check(&expect![[r#"
        10.000s task 1: Starting "starting" exit code 0
        10.400s task 1: Running "started" exit code 0
        12.400s task 1: Complete "finished" exit code 0
        15.000s wanted: Shutdown
    "#]]);
}

#[test]
fn test_ready_running_exit_failure() {
    for (image, expected) in [
        (
            "broken",
            expect![[r#"
            10.000s task 1: Starting "starting" exit code 0
            10.400s task 1: Running "started" exit code 0
            12.400s task 1: Failed "started" "task: non-zero exit (3)" exit code 3
        "#]],
        ),
        // It exits before it becomes healthy.
        (
            "dies-early",
            expect![[r#"
            10.000s task 1: Starting "starting" exit code 0
            12.400s task 1: Failed "starting" "task: non-zero exit (3)" exit code 3
        "#]],
        ),
    ] {
        let mut bench = Bench::new();
        start(&mut bench, image);
        bench.pass(10_000);
        bench.check(&expected);
        assert!(bench.context.queue.is_empty());
    }
}

/// A process that was started before the agent restarted counts as running, healthy or not.
#[test]
fn test_already_started() {
    let mut bench = Bench::new();
    start(&mut bench, "slow");
    bench.pass(1_000);
    bench.lose_power();
    bench.pass(5_000);
    bench.check(&expect![[r#"
        10.000s task 1: Starting "starting" exit code 0
        11.000s no power
        up again
        12.490s task 1: Running "started" exit code 255
        12.490s task 1: Failed "started" "task: non-zero exit (255)" exit code 255
    "#]]);
}

/// `TestShutdown` and `TestDesiredStateRemove`.
#[test]
fn test_shutdown() {
    for desired in [TaskState::Shutdown, TaskState::Remove] {
        let mut bench = Bench::new();
        bench.assign(&task(1, "app", TaskState::New, desired));
        bench.pass(5_000);
        assert_eq!(bench.told, "0.000s task 1: Shutdown \"shutdown\"\n");
        assert!(bench.context.queue.is_empty());
    }
}

/// A stop interrupts the wait for a process; the agent continues after a second.
#[test]
fn a_wait_that_is_cancelled_changes_nothing() {
    let mut bench = Bench::new();
    let mut it = start(&mut bench, "app");
    bench.pass(5_000);
    bench.want(&mut it, TaskState::Shutdown);
    bench.pass(5_000);
    bench.check(&expect![[r#"
        10.000s task 1: Starting "starting" exit code 0
        10.400s task 1: Running "started" exit code 0
        15.000s wanted: Shutdown
        15.000s task 1: Running "started" exit code -1
        16.250s task 1: Shutdown "shutdown" exit code 0
    "#]]);
}

#[test]
fn test_desired_state_remove_only_nonterminal() {
    for state in [
        TaskState::Complete,
        TaskState::Shutdown,
        TaskState::Failed,
        TaskState::Rejected,
        TaskState::Remove,
    ] {
        let mut bench = Bench::new();
        bench.assign(&task(1, "app", state, TaskState::Shutdown));
        bench.pass(5_000);
        assert_eq!(bench.told, "", "{state:?}");
        assert!(bench.context.queue.is_empty());
    }
}

#[test]
fn test_task_manager() {
    let mut bench = Bench::new();
    let mut it = assigned("app", TaskState::Accepted);
    bench.want(&mut it, TaskState::Accepted);
    bench.pass(1_000);
    bench.want(&mut it, TaskState::Ready);
    bench.pass(1_000);
    bench.want(&mut it, TaskState::Running);
    bench.pass(1_000);
    // The desired state does not move backwards.
    bench.want(&mut it, TaskState::Ready);
    bench.pass(1_000);
    // A withdrawn task is forgotten, and its end is not reported.
    bench.agent.withdraw(&mut bench.context, it.id);
    bench.agent.withdraw(&mut bench.context, it.id);
    bench.pass(1_000);
    assert_eq!(bench.agent.on_step(&mut bench.context, it.id).len(), 0);
    bench.check(&expect![[r#"
        0.000s wanted: Accepted
        0.000s task 1: Accepted "accepted"
        1.000s wanted: Ready
        1.000s task 1: Preparing "preparing"
        1.450s task 1: Ready "prepared"
        2.000s wanted: Running
        2.000s task 1: Starting "starting" exit code 0
        2.400s task 1: Running "started" exit code 0
        3.000s wanted: Ready
    "#]]);
    assert!(bench.context.queue.is_empty());
}

/// `TestWorkerAssign` and `TestWorkerUpdate`: a session starts with a complete assignment set,
/// followed by differences.
#[test]
fn test_worker_assign() {
    let mut bench = Bench::new();
    let known = |bench: &Bench| -> Vec<u32> { bench.agent.tasks().map(|(id, _)| id.0).collect() };
    let tasks: Vec<Arc<Task>> = (1..=4)
        .map(|id| Arc::new(task(id, "app", TaskState::Assigned, TaskState::Running)))
        .collect();
    for task in &tasks[..2] {
        bench.assign(task);
    }
    assert_eq!(known(&bench), [1, 2]);
    // A complete assignment set.
    bench.agent.keep_only(&mut bench.context, &tasks[1..3]);
    for task in &tasks[1..3] {
        bench.assign(task);
    }
    assert_eq!(known(&bench), [2, 3]);
    // One task added, one removed.
    bench.assign(&tasks[3]);
    bench.agent.withdraw(&mut bench.context, TaskId(2));
    assert_eq!(known(&bench), [3, 4]);
    bench.agent.keep_only(&mut bench.context, &[]);
    assert_eq!(known(&bench), [0_u32; 0]);
    // `TestWorkerWait`: no timers are left.
    assert!(bench.context.queue.is_empty());
}

/// `TestStorage*`: tasks and their status survive a power loss.
#[test]
fn test_storage() {
    let mut bench = Bench::new();
    bench.assign(&assigned("app", TaskState::Running));
    bench.assign(&task(2, "app", TaskState::Assigned, TaskState::Ready));
    bench.pass(5_000);
    let before: Vec<_> = bench.agent.tasks().collect();
    assert_eq!(
        before,
        [
            (TaskId(1), TaskState::Running),
            (TaskId(2), TaskState::Ready)
        ]
    );
    bench.lose_power();
    assert_eq!(bench.agent.tasks().collect::<Vec<_>>(), before);
    let reported = bench.agent.report_all(NODE);
    let states: Vec<_> = reported.iter().map(|report| report.status.state).collect();
    assert_eq!(states, [TaskState::Running, TaskState::Ready]);
}
