//! The cluster at a moment as an SVG picture, for files, documents and reports.
//!
//! A picture is complete: it needs no style sheet, font or script, and has a light background of
//! its own.

use std::fmt::Write as _;
use std::sync::Arc;

use super::NodeView;
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::escape;
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::{MILLISECOND, SECOND, SimTime, format_duration};
use crate::run::scenario::Scenario;
use crate::run::simulation::Simulation;
use crate::run::view;
use crate::state::model::{Task, TaskState};
use crate::state::store::Store;

/// For how long an ended task is still drawn.
const ENDED_SHOWN_NS: u64 = 4 * SECOND;
/// At most this many tasks are drawn on a node. The others are only counted.
const TASK_COUNT_MAX: usize = 24;
const COLUMN_COUNT_MAX: usize = 8;

// Lengths in pixels.
const MARGIN: usize = 20;
const GAP: usize = 16;
const CARD_WIDTH: usize = 250;
const HEAD_HEIGHT: usize = 46;
const ROW_HEIGHT: usize = 20;
/// The approximate width of a letter in pixels. It is used to shorten texts that would not fit.
const LETTER_WIDTH: usize = 7;

const INK: &str = "#191b1e";
const MUTED: &str = "#5d6268";
const GOOD: &str = "#1c7a3f";
const BAD: &str = "#b02318";

/// Draws the cluster at the current moment of a simulation: each node with its state and tasks, and
/// a legend. `scenario` gives the title.
pub fn svg(simulation: &Simulation, scenario: &Scenario) -> String {
    draw(
        simulation,
        scenario,
        &cards(simulation, simulation.moment().time),
    )
}

/// Draws the cluster after a change. Tasks that have come or gone since `before` are marked, and
/// listed first.
pub(crate) fn svg_of_change(
    before: &Store,
    simulation: &Simulation,
    scenario: &Scenario,
) -> String {
    let (store, mut cards) = (
        &simulation.swarm().kernel.store,
        cards(simulation, simulation.moment().time),
    );
    let is_live = |task: &Task| task.is_wanted() && task.status.state <= TaskState::Running;
    for card in &mut cards {
        card.tasks
            .retain(|it| store.task(it.id).is_some_and(|task| task.is_wanted()));
        let old = card
            .node
            .into_iter()
            .flat_map(|node| before.tasks_of_node(node));
        let old =
            old.filter(|task| is_live(task) && store.task(task.id).is_none_or(|now| !is_live(now)));
        let mut gone: FlatMap<String, TaskId> =
            old.map(|task| (before.task_name(task), task.id)).collect();
        for task in card
            .tasks
            .iter_mut()
            .filter(|it| before.task(it.id).is_none())
        {
            let change = if gone.remove(&task.name).is_some() {
                "replaced"
            } else {
                "new"
            };
            task.is_changed = true;
            task.state = match task.look {
                TaskStyle::Running => change.to_owned(),
                _ => format!("{change}, {}", task.state),
            };
        }
        card.tasks
            .extend(gone.into_iter().map(|(name, id)| DrawnTask {
                id,
                name,
                state: "gone".to_owned(),
                look: TaskStyle::Stopped,
                is_changed: true,
            }));
        card.tasks.order_by_key(|it| !it.is_changed);
    }
    draw(simulation, scenario, &cards)
}

fn draw(simulation: &Simulation, scenario: &Scenario, cards: &[Card]) -> String {
    let now = simulation.moment().time;
    let columns = (1..COLUMN_COUNT_MAX).find(|count| count * count >= cards.len());
    let columns = columns.unwrap_or(COLUMN_COUNT_MAX);
    let width = 2 * MARGIN + columns * CARD_WIDTH + (columns - 1) * GAP;

    let mut body = String::new();
    let mut top = 32;
    let title = scenario.title.as_deref().unwrap_or("Cluster");
    let letters = (width - 2 * MARGIN) / (LETTER_WIDTH + 1);
    text(
        &mut body,
        TextAnchor::Left(MARGIN, top),
        "font-size=\"15\" font-weight=\"600\"",
        &cut(title, letters),
    );
    top += 20;
    // Round the time down to whole milliseconds, which are easier to read.
    let at = format_duration(now.as_nanos() / MILLISECOND * MILLISECOND);
    text(
        &mut body,
        TextAnchor::Left(MARGIN, top),
        &fill(MUTED),
        &format!("at {at}"),
    );
    top += GAP;
    for row in cards.chunks(columns) {
        for (column, card) in row.iter().enumerate() {
            card.draw(&mut body, MARGIN + column * (CARD_WIDTH + GAP), top);
        }
        top += row.iter().map(Card::height).max().unwrap_or(0) + GAP;
    }
    let looks: FlatSet<TaskStyle> = cards
        .iter()
        .flat_map(|card| &card.tasks)
        .map(|task| task.look)
        .collect();
    let height = legend(&mut body, &looks, width, top) + MARGIN;
    let label = escape::html(title);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"{label} at {at}\" \
         font-family=\"system-ui, 'DejaVu Sans', sans-serif\" font-size=\"12.5\" fill=\"{INK}\">\n\
         <rect width=\"100%\" height=\"100%\" fill=\"#fcfcfa\"/>\n{body}</svg>\n"
    )
}

/// A box in the picture. It shows a node with its tasks, or the tasks that have no node.
struct Card {
    node: Option<NodeId>,
    name: String,
    /// The node's role.
    about: String,
    /// The node's state, in one word where that is enough.
    state: String,
    colour: &'static str,
    tasks: Vec<DrawnTask>,
}

struct DrawnTask {
    id: TaskId,
    is_changed: bool,
    name: String,
    state: String,
    look: TaskStyle,
}

fn cards(simulation: &Simulation, now: SimTime) -> Vec<Card> {
    let store = &simulation.swarm().kernel.store;
    let is_shown = |task: &&Arc<Task>| {
        let status = &task.status;
        status.state <= TaskState::Running || now.since(status.timestamp) < ENDED_SHOWN_NS
    };
    let drawn = |task: &Arc<Task>, is_known: bool| DrawnTask {
        id: task.id,
        is_changed: false,
        name: store.task_name(task),
        state: match task.status.state {
            // Show a lost task as `was running` or the like, because the managers only have its
            // last reported state.
            state if !is_known && state <= TaskState::Running => format!("was {state}"),
            state if task.desired_state > TaskState::Complete && state <= TaskState::Running => {
                "stopping".to_owned()
            }
            state => state.to_string(),
        },
        look: if is_known {
            TaskStyle::of(task)
        } else {
            TaskStyle::Stopped
        },
    };
    let nodes = view::node_view_inputs(simulation);
    let mut cards: Vec<Card> = nodes
        .iter()
        .map(|node| {
            let node = node.view();
            let tasks = store.tasks_of_node(NodeId(node.id)).filter(is_shown);
            // Judge a running task by its container, not by its node's engine, because containers
            // can outlive the engine.
            let is_known = |task: &Task| match task.status.state {
                TaskState::Running => !node.dead_tasks.contains(&task.id.0),
                _ => node.is_up,
            };
            let tasks = tasks.map(|task| drawn(task, is_known(task))).collect();
            Card::of(node, tasks)
        })
        .collect();
    let waiting = store.tasks().filter(|task| {
        task.node_id.is_none() && task.desired_state <= TaskState::Running && is_shown(task)
    });
    let waiting: Vec<DrawnTask> = waiting.map(|task| drawn(task, true)).collect();
    if !waiting.is_empty() {
        cards.push(Card {
            node: None,
            name: "Waiting for a node".to_owned(),
            about: String::new(),
            state: String::new(),
            colour: TaskStyle::Waiting.colour(),
            tasks: waiting,
        });
    }
    cards
}

impl Card {
    fn of(node: NodeView, tasks: Vec<DrawnTask>) -> Self {
        let (state, colour) = if node.has_left {
            ("left".to_owned(), MUTED)
        } else if node.is_booting {
            ("starting".to_owned(), MUTED)
        } else if !node.has_power {
            ("no power".to_owned(), BAD)
        } else if !node.is_up {
            ("no engine".to_owned(), BAD)
        } else if node.state != "ready" {
            (node.state, BAD)
        } else if node.availability == "drain" {
            (node.availability, "#8f4b00")
        } else if node.availability == "pause" {
            (node.availability, "#5b3fb0")
        } else {
            (node.state, GOOD)
        };
        Self {
            node: Some(NodeId(node.id)),
            name: node.name,
            about: match node.manager {
                Some(status) if status == "leader" => "manager, leader".to_owned(),
                _ => node.role,
            },
            state,
            colour,
            tasks,
        }
    }

    fn height(&self) -> usize {
        let rows = self.tasks.len().min(TASK_COUNT_MAX + 1);
        HEAD_HEIGHT + rows * ROW_HEIGHT + 6
    }

    fn draw(&self, out: &mut String, left: usize, top: usize) {
        let (height, colour) = (self.height(), self.colour);
        let _ = writeln!(
            out,
            "<rect x=\"{left}\" y=\"{top}\" width=\"{CARD_WIDTH}\" height=\"{height}\" rx=\"8\" \
             fill=\"#fff\" stroke=\"{colour}\"/>"
        );
        let right = left + CARD_WIDTH - 12;
        let left = left + 12;
        let letters = (right - left) / LETTER_WIDTH;
        let name = cut(&self.name, letters.saturating_sub(self.state.len() + 2));
        text(
            out,
            TextAnchor::Left(left, top + 20),
            "font-weight=\"600\"",
            &name,
        );
        let state = format!("font-weight=\"600\" {}", fill(colour));
        text(out, TextAnchor::Right(right, top + 20), &state, &self.state);
        text(
            out,
            TextAnchor::Left(left, top + 36),
            &fill(MUTED),
            &self.about,
        );
        let mut top = top + HEAD_HEIGHT;
        for task in self.tasks.iter().take(TASK_COUNT_MAX) {
            if task.is_changed {
                let (x, y, width, height) = (left - 6, top - 1, CARD_WIDTH - 12, ROW_HEIGHT - 2);
                let _ = writeln!(
                    out,
                    "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" rx=\"4\" fill=\"#fff3c4\"/>"
                );
            }
            task.look.draw(out, left, top);
            let letters = letters.saturating_sub(task.state.len() + 4);
            text(
                out,
                TextAnchor::Left(left + 20, top + 12),
                "",
                &cut(&task.name, letters),
            );
            text(
                out,
                TextAnchor::Right(right, top + 12),
                &fill(task.look.colour()),
                &task.state,
            );
            top += ROW_HEIGHT;
        }
        if self.tasks.len() > TASK_COUNT_MAX {
            let more = format!("and {} more", self.tasks.len() - TASK_COUNT_MAX);
            text(
                out,
                TextAnchor::Left(left + 20, top + 12),
                &fill(MUTED),
                &more,
            );
        }
    }
}

/// How a task is drawn. Several task states share one style.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum TaskStyle {
    Waiting,
    Starting,
    Running,
    Stopping,
    Complete,
    Stopped,
    Failed,
}

impl TaskStyle {
    fn of(task: &Task) -> Self {
        match task.status.state {
            state if state <= TaskState::Running && task.desired_state > TaskState::Complete => {
                Self::Stopping
            }
            TaskState::New | TaskState::Pending => Self::Waiting,
            state if state < TaskState::Running => Self::Starting,
            TaskState::Running => Self::Running,
            TaskState::Complete => Self::Complete,
            TaskState::Shutdown | TaskState::Remove => Self::Stopped,
            _ => Self::Failed,
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::Starting => "starting",
            Self::Running => "running",
            Self::Stopping => "stopping",
            Self::Complete => "complete",
            Self::Stopped => "stopped or lost",
            Self::Failed => "failed",
        }
    }

    const fn colour(self) -> &'static str {
        match self {
            Self::Waiting => "#8f4b00",
            Self::Starting => "#1f4fd1",
            Self::Running | Self::Complete => GOOD,
            Self::Stopping => "#5b3fb0",
            Self::Stopped => MUTED,
            Self::Failed => BAD,
        }
    }

    /// Draws the icon of this style. Icons differ in shape as well as in colour, for colour-blind
    /// readers.
    fn draw(self, out: &mut String, left: usize, top: usize) {
        let ring = "<circle cx=\"8\" cy=\"8\" r=\"6\" fill=\"none\"/>";
        let shapes = match self {
            Self::Waiting => "<circle cx=\"8\" cy=\"8\" r=\"6\" fill=\"none\" stroke-dasharray=\"2.1 2.6\"/>".to_owned(),
            Self::Starting => format!("{ring}<path d=\"M8 4v8a4 4 0 0 0 0-8z\" stroke=\"none\"/>"),
            Self::Running => "<circle cx=\"8\" cy=\"8\" r=\"6\"/>".to_owned(),
            Self::Stopping => "<circle cx=\"8\" cy=\"8\" r=\"6\"/><path d=\"M8 5v6M5.5 8.5 8 11l2.5-2.5\" fill=\"none\" stroke=\"#fff\"/>".to_owned(),
            Self::Complete => format!("{ring}<path d=\"M5 8.3 7.2 10.4 11 6\" fill=\"none\"/>"),
            Self::Stopped => format!("{ring}<path d=\"M5 8h6\"/>"),
            Self::Failed => format!("{ring}<path d=\"M5.6 5.6l4.8 4.8M10.4 5.6 5.6 10.4\"/>"),
        };
        let colour = self.colour();
        let _ = writeln!(
            out,
            "<g transform=\"translate({left} {top})\" fill=\"{colour}\" stroke=\"{colour}\" \
             stroke-width=\"1.7\">{shapes}</g>"
        );
    }
}

/// Draws a legend of the task icons that the picture uses, and returns the y coordinate of its
/// bottom.
fn legend(out: &mut String, looks: &FlatSet<TaskStyle>, width: usize, top: usize) -> usize {
    let (mut left, mut top) = (MARGIN, top);
    for look in looks {
        let own = 20 + (look.name().len() + 2) * LETTER_WIDTH;
        if left > MARGIN && left + own > width - MARGIN {
            (left, top) = (MARGIN, top + ROW_HEIGHT);
        }
        look.draw(out, left, top);
        text(
            out,
            TextAnchor::Left(left + 20, top + 12),
            &fill(MUTED),
            look.name(),
        );
        left += own;
    }
    if looks.is_empty() {
        top
    } else {
        top + ROW_HEIGHT
    }
}

/// Where a text begins or ends, and its baseline.
#[derive(Clone, Copy)]
enum TextAnchor {
    Left(usize, usize),
    Right(usize, usize),
}

fn text(out: &mut String, place: TextAnchor, attributes: &str, text: &str) {
    if text.is_empty() {
        return;
    }
    let (x, y, anchor) = match place {
        TextAnchor::Left(x, y) => (x, y, ""),
        TextAnchor::Right(x, y) => (x, y, " text-anchor=\"end\""),
    };
    let space = if attributes.is_empty() { "" } else { " " };
    let text = escape::html(text);
    let _ = writeln!(
        out,
        "<text x=\"{x}\" y=\"{y}\"{anchor}{space}{attributes}>{text}</text>"
    );
}

fn fill(colour: &str) -> String {
    format!("fill=\"{colour}\"")
}

/// Leaves out the middle of a text that is too long: names often differ at their ends. Control
/// characters are left out everywhere, because XML does not allow them.
fn cut(text: &str, letter_count_max: usize) -> String {
    let letters: Vec<char> = text.chars().filter(|letter| !letter.is_control()).collect();
    if letters.len() <= letter_count_max {
        return letters.into_iter().collect();
    }
    let kept = letter_count_max.saturating_sub(1);
    let (head, tail) = (kept.div_ceil(2), kept / 2);
    let begin = letters.iter().take(head);
    let end = letters.iter().skip(letters.len() - tail);
    begin.chain(&['…']).chain(end).collect()
}

#[cfg(test)]
mod tests {
    use expect_test::expect;

    use super::*;
    use crate::run::simulation::RunOptions;

    const SCENARIO: &str = "
version: 1
title: Tasks & <places>
cluster: {managers: 1, workers: 2}
steps:
  - {at: 1s, run: docker service create --detach --name web --replicas 3 --constraint node.role==worker nginx}
  - {at: 1s, run: docker service create --detach --name db --constraint node.labels.disk==ssd postgres}
  - {at: 20s, run: docker node update --availability drain worker1}
  - {at: 40s, crash: worker2}
";

    fn at(seconds: u64) -> String {
        let (scenario, _) = crate::run::scenario::ParsedScenario::parse(SCENARIO).expect("valid");
        let mut simulation = Simulation::start(&scenario, &RunOptions::default()).expect("valid");
        simulation.run_until(SimTime::from_secs(seconds));
        svg(&simulation, &scenario)
    }

    /// The texts of a picture, in order.
    fn texts(svg: &str) -> String {
        let texts = svg.lines().filter(|line| line.starts_with("<text"));
        let texts = texts.filter_map(|line| line.split_once('>')?.1.strip_suffix("</text>"));
        texts.collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn shows_nodes_with_their_state_and_tasks() {
        expect![[r#"
            Tasks &amp; &lt;places&gt;
            at 21s
            manager1
            ready
            manager, leader
            worker1
            drain
            worker
            web.1
            stopping
            web.3
            stopping
            worker2
            ready
            worker
            web.2
            running
            web.1
            ready
            web.3
            ready
            Waiting for a node
            db.1
            pending
            waiting
            starting
            running
            stopping"#]]
        .assert_eq(&texts(&at(21)));
    }

    #[test]
    fn shows_what_was_lost() {
        expect![[r#"
            Tasks &amp; &lt;places&gt;
            at 41s
            manager1
            ready
            manager, leader
            worker1
            drain
            worker
            worker2
            no power
            worker
            web.2
            was running
            web.1
            was running
            web.3
            was running
            Waiting for a node
            db.1
            pending
            waiting
            stopped or lost"#]]
        .assert_eq(&texts(&at(41)));
    }

    #[test]
    fn distinguishes_a_node_that_left_from_one_whose_containers_outlive_its_engine() {
        let text = SCENARIO.replace(
            "crash: worker2}",
            "kill_engine: worker2}\n  - {at: 40s, on: worker1, run: docker swarm leave}",
        );
        let (scenario, _) = crate::run::scenario::ParsedScenario::parse(&text).expect("valid");
        let mut simulation = Simulation::start(&scenario, &RunOptions::default()).expect("valid");
        simulation.run_until(SimTime::from_secs(41));
        let shown = texts(&svg(&simulation, &scenario)).replace('\n', " ");
        assert!(
            shown.contains("worker1 left worker worker2 no engine worker web.2 running"),
            "{shown}"
        );
    }

    #[test]
    fn long_names_lose_their_middle() {
        assert_eq!(cut("an-extremely-long-name.12", 11), "an-ex…me.12");
        assert_eq!(cut("web\u{7}.1", 5), "web.1");
    }
}
