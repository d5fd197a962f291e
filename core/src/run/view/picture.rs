//! The cluster at a moment as an SVG picture, for files, documents and reports.
//!
//! A picture is complete: it needs no style sheet, font or script, and has a light background of
//! its own.

use std::fmt::Write as _;

use super::{NodeView, NodeViewInputs};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::escape;
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::{MILLISECOND, SECOND, SimTime, format_duration};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::run::view;
use crate::state::model::{Availability, NodeState, Task, TaskState};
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
const CARD_PADDING: usize = 12;
const CARD_BOTTOM_PADDING: usize = 6;
/// The room for the icon of a task, before its text.
const ICON_WIDTH: usize = 20;
// The baselines of texts, from the top of the picture, of a card or of a row.
const TITLE_BASELINE: usize = 32;
const TIME_BASELINE: usize = 52;
const NAME_BASELINE: usize = 20;
const ROLE_BASELINE: usize = 36;
const ROW_BASELINE: usize = 12;
/// The approximate width of a letter in pixels. It is used to shorten texts that would not fit.
const LETTER_WIDTH: usize = 7;

const INK: &str = "#191b1e";
const MUTED: &str = "#5d6268";
const GOOD: &str = "#1c7a3f";
const BAD: &str = "#b02318";
const BROWN: &str = "#8f4b00";
const BLUE: &str = "#1f4fd1";
const VIOLET: &str = "#5b3fb0";
const BOLD: &str = "font-weight=\"600\"";

/// Draws the cluster at the current moment of a simulation: each node with its state and tasks, and
/// a legend. `scenario` gives the title.
pub fn svg(simulation: &Simulation, scenario: &ParsedScenario) -> String {
    draw(simulation, scenario, &cards(simulation))
}

/// Draws the cluster after a change. Tasks that have come or gone since `before` are marked, and
/// listed first.
pub(crate) fn svg_of_change(
    before: &Store,
    simulation: &Simulation,
    scenario: &ParsedScenario,
) -> String {
    let mut cards = cards(simulation);
    for card in &mut cards {
        card.mark_changes(before, &simulation.swarm().kernel.store);
    }
    draw(simulation, scenario, &cards)
}

/// Returns the SVG document: a heading, the cards in a grid, and a legend.
fn draw(simulation: &Simulation, scenario: &ParsedScenario, cards: &[Card]) -> String {
    // The cards form a square, as far as the columns suffice.
    let columns = (1..COLUMN_COUNT_MAX)
        .find(|count| count * count >= cards.len())
        .unwrap_or(COLUMN_COUNT_MAX);
    let width = 2 * MARGIN + columns * CARD_WIDTH + (columns - 1) * GAP;

    let mut body = String::new();
    let title = scenario.title.as_deref().unwrap_or("Cluster");
    // Round the time down to whole milliseconds, which are easier to read.
    let at = format_duration(simulation.moment().time.as_nanos() / MILLISECOND * MILLISECOND);
    draw_heading(&mut body, title, &at, width);
    let legend_top = draw_grid(&mut body, cards, columns, TIME_BASELINE + GAP);

    let styles: FlatSet<TaskStyle> = cards
        .iter()
        .flat_map(|card| &card.tasks)
        .map(|task| task.style)
        .collect();
    let height = draw_legend(&mut body, &styles, width, legend_top) + MARGIN;

    let label = escape::html(title);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"{label} at {at}\" \
         font-family=\"system-ui, 'DejaVu Sans', sans-serif\" font-size=\"12.5\" fill=\"{INK}\">\n\
         <rect width=\"100%\" height=\"100%\" fill=\"#fcfcfa\"/>\n{body}</svg>\n"
    )
}

/// Draws the cards in rows from `top` down, and returns the y coordinate for what follows them.
fn draw_grid(out: &mut String, cards: &[Card], columns: usize, mut top: usize) -> usize {
    for row in cards.chunks(columns) {
        for (column, card) in row.iter().enumerate() {
            card.draw(out, MARGIN + column * (CARD_WIDTH + GAP), top);
        }
        top += row.iter().map(Card::height).max().unwrap_or(0) + GAP;
    }
    top
}

fn draw_heading(out: &mut String, title: &str, time: &str, width: usize) {
    // The title has a larger font than the other texts.
    let title = cut(title, (width - 2 * MARGIN) / (LETTER_WIDTH + 1));
    let font = format!("font-size=\"15\" {BOLD}");
    TextAnchor::left(MARGIN, TITLE_BASELINE).write(out, &font, &title);
    TextAnchor::left(MARGIN, TIME_BASELINE).write(out, &fill(MUTED), &format!("at {time}"));
}

/// A box in the picture. It shows a node with its tasks, or the tasks that have no node.
struct Card {
    node: Option<NodeId>,
    name: String,
    role: String,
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
    style: TaskStyle,
}

impl DrawnTask {
    fn new(store: &Store, task: &Task) -> Self {
        let style = TaskStyle::of(task);
        Self {
            id: task.id,
            is_changed: false,
            name: store.task_name(task),
            state: match style {
                TaskStyle::Stopping => "stopping".to_owned(),
                _ => task.status.state.to_string(),
            },
            style,
        }
    }

    /// Shows a task on its node. A lost task reads `was running` or the like, because the managers
    /// only have its last reported state.
    fn on_node(store: &Store, task: &Task, node: &NodeView) -> Self {
        let state = task.status.state;
        // Judge a running task by its container, not by its node's engine, because containers can
        // outlive the engine.
        let is_lost = match state {
            TaskState::Running => node.dead_tasks.contains(&task.id.0),
            _ => !node.is_up,
        };

        let mut drawn = Self::new(store, task);
        if is_lost {
            drawn.style = TaskStyle::Stopped;
            if state <= TaskState::Running {
                drawn.state = format!("was {state}");
            }
        }
        drawn
    }

    /// Highlights the task, and shows `change` before its state, or instead of `running`.
    fn mark_as(&mut self, change: &str) {
        self.is_changed = true;
        self.state = match self.style {
            TaskStyle::Running => change.to_owned(),
            _ => format!("{change}, {}", self.state),
        };
    }

    /// Draws the task as a row of a card, whose content lies between `left` and `right`.
    fn draw(&self, out: &mut String, left: usize, right: usize, top: usize) {
        if self.is_changed {
            draw_highlight(out, left, top);
        }
        self.style.draw(out, left, top);

        // The icon and the gap before the state take about four letters.
        let letters = ((right - left) / LETTER_WIDTH).saturating_sub(self.state.len() + 4);
        let baseline = top + ROW_BASELINE;
        TextAnchor::left(left + ICON_WIDTH, baseline).write(out, "", &cut(&self.name, letters));
        TextAnchor::right(right, baseline).write(out, &fill(self.style.colour()), &self.state);
    }
}

/// Draws the background of a row that has changed. It reaches halfway into the card's padding.
fn draw_highlight(out: &mut String, left: usize, top: usize) {
    let x = left - CARD_PADDING / 2;
    let y = top - 1;
    let width = CARD_WIDTH - CARD_PADDING;
    let height = ROW_HEIGHT - 2;
    let _ = writeln!(
        out,
        "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" rx=\"4\" \
         fill=\"#fff3c4\"/>"
    );
}

/// Whether a task has not ended, or has only just ended.
fn is_shown(task: &Task, now: SimTime) -> bool {
    task.status.state <= TaskState::Running || now.since(task.status.timestamp) < ENDED_SHOWN_NS
}

/// Returns a card for each node, and one for the tasks that wait for a node.
fn cards(simulation: &Simulation) -> Vec<Card> {
    let store = &simulation.swarm().kernel.store;
    let now = simulation.moment().time;

    view::node_view_inputs(simulation)
        .iter()
        .map(|inputs| Card::for_node(store, inputs, now))
        .chain(Card::for_waiting_tasks(store, now))
        .collect()
}

/// Names the state of a machine that is not working as a node, whatever the managers know of it.
/// Returns the words and their colour.
const fn machine_state(node: &NodeView) -> Option<(&'static str, &'static str)> {
    if node.has_left {
        Some(("left", MUTED))
    } else if node.is_booting {
        Some(("starting", MUTED))
    } else if !node.has_power {
        Some(("no power", BAD))
    } else if !node.is_up {
        Some(("no engine", BAD))
    } else {
        None
    }
}

impl Card {
    /// Creates the card of a node. Of several states that apply, it shows only the first below.
    fn for_node(store: &Store, inputs: &NodeViewInputs, now: SimTime) -> Self {
        let node = &inputs.node;
        let shown = inputs.view();
        let tasks = store
            .tasks_of_node(node.id)
            .filter(|task| is_shown(task, now))
            .map(|task| DrawnTask::on_node(store, task, &shown))
            .collect();

        let (state, colour) = match machine_state(&shown) {
            Some((state, colour)) => (state.to_owned(), colour),
            None if node.status.state != NodeState::Ready => (shown.state, BAD),
            None => match node.spec.availability {
                Availability::Drain => (shown.availability, BROWN),
                Availability::Pause => (shown.availability, VIOLET),
                Availability::Active => (shown.state, GOOD),
            },
        };

        Self {
            node: Some(node.id),
            name: shown.name,
            role: if inputs.is_leader() {
                "manager, leader".to_owned()
            } else {
                shown.role
            },
            state,
            colour,
            tasks,
        }
    }

    /// Creates the card of the tasks that wait for a node, if there are any.
    fn for_waiting_tasks(store: &Store, now: SimTime) -> Option<Self> {
        let tasks: Vec<DrawnTask> = store
            .tasks()
            .filter(|task| task.node_id.is_none() && task.desired_state <= TaskState::Running)
            .filter(|task| is_shown(task, now))
            .map(|task| DrawnTask::new(store, task))
            .collect();
        if tasks.is_empty() {
            return None;
        }

        Some(Self {
            node: None,
            name: "Waiting for a node".to_owned(),
            role: String::new(),
            state: String::new(),
            colour: TaskStyle::Waiting.colour(),
            tasks,
        })
    }

    /// Marks the tasks that are new or replaced since `before`, adds those that are gone, and puts
    /// all of them first.
    fn mark_changes(&mut self, before: &Store, after: &Store) {
        let mut gone = self.gone_tasks(before, after);

        // A task that the change has shut down appears only as gone or replaced.
        self.tasks
            .retain(|drawn| after.task(drawn.id).is_some_and(|task| task.is_wanted()));
        for task in &mut self.tasks {
            if before.task(task.id).is_some() {
                continue;
            }
            // A task and its replacement on the same node share one row.
            match gone.remove(&task.name) {
                Some(_) => task.mark_as("replaced"),
                None => task.mark_as("new"),
            }
        }

        for (name, id) in gone {
            self.tasks.push(DrawnTask {
                id,
                name,
                state: "gone".to_owned(),
                style: TaskStyle::Stopped,
                is_changed: true,
            });
        }
        self.tasks.order_by_key(|it| !it.is_changed);
    }

    /// Returns by name the tasks that were live on the card's node `before`, and no longer are.
    fn gone_tasks(&self, before: &Store, after: &Store) -> FlatMap<String, TaskId> {
        let Some(node) = self.node else {
            return FlatMap::new();
        };
        let is_live = |task: &Task| task.is_wanted() && task.status.state <= TaskState::Running;
        before
            .tasks_of_node(node)
            .filter(|old| is_live(old) && after.task(old.id).is_none_or(|new| !is_live(new)))
            .map(|old| (before.task_name(old), old.id))
            .collect()
    }

    fn height(&self) -> usize {
        // One more row counts the tasks that are not drawn.
        let rows = self.tasks.len().min(TASK_COUNT_MAX + 1);
        HEAD_HEIGHT + rows * ROW_HEIGHT + CARD_BOTTOM_PADDING
    }

    fn draw(&self, out: &mut String, left: usize, top: usize) {
        let height = self.height();
        let colour = self.colour;
        let _ = writeln!(
            out,
            "<rect x=\"{left}\" y=\"{top}\" width=\"{CARD_WIDTH}\" height=\"{height}\" rx=\"8\" \
             fill=\"#fff\" stroke=\"{colour}\"/>"
        );

        let inner_left = left + CARD_PADDING;
        let inner_right = left + CARD_WIDTH - CARD_PADDING;
        self.draw_head(out, inner_left, inner_right, top);

        let mut row_top = top + HEAD_HEIGHT;
        for task in self.tasks.iter().take(TASK_COUNT_MAX) {
            task.draw(out, inner_left, inner_right, row_top);
            row_top += ROW_HEIGHT;
        }
        if self.tasks.len() > TASK_COUNT_MAX {
            let more = format!("and {} more", self.tasks.len() - TASK_COUNT_MAX);
            let anchor = TextAnchor::left(inner_left + ICON_WIDTH, row_top + ROW_BASELINE);
            anchor.write(out, &fill(MUTED), &more);
        }
    }

    fn draw_head(&self, out: &mut String, left: usize, right: usize, top: usize) {
        // Leave a gap of two letters before the state.
        let letters = ((right - left) / LETTER_WIDTH).saturating_sub(self.state.len() + 2);
        let state_font = format!("{BOLD} {}", fill(self.colour));

        TextAnchor::left(left, top + NAME_BASELINE).write(out, BOLD, &cut(&self.name, letters));
        TextAnchor::right(right, top + NAME_BASELINE).write(out, &state_font, &self.state);
        TextAnchor::left(left, top + ROLE_BASELINE).write(out, &fill(MUTED), &self.role);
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
            Self::Waiting => BROWN,
            Self::Starting => BLUE,
            Self::Running | Self::Complete => GOOD,
            Self::Stopping => VIOLET,
            Self::Stopped => MUTED,
            Self::Failed => BAD,
        }
    }

    /// Draws the icon of this style. Icons differ in shape as well as in colour, for colour-blind
    /// readers.
    fn draw(self, out: &mut String, left: usize, top: usize) {
        const DISC: &str = r#"<circle cx="8" cy="8" r="6"/>"#;
        const RING: &str = r#"<circle cx="8" cy="8" r="6" fill="none"/>"#;
        const DASHED_RING: &str =
            r#"<circle cx="8" cy="8" r="6" fill="none" stroke-dasharray="2.1 2.6"/>"#;
        const HALF_DISC: &str = r#"<path d="M8 4v8a4 4 0 0 0 0-8z" stroke="none"/>"#;
        const ARROW: &str =
            r##"<path d="M8 5v6M5.5 8.5 8 11l2.5-2.5" fill="none" stroke="#fff"/>"##;
        const TICK: &str = r#"<path d="M5 8.3 7.2 10.4 11 6" fill="none"/>"#;
        const DASH: &str = r#"<path d="M5 8h6"/>"#;
        const CROSS: &str = r#"<path d="M5.6 5.6l4.8 4.8M10.4 5.6 5.6 10.4"/>"#;

        let (circle, symbol) = match self {
            Self::Waiting => (DASHED_RING, ""),
            Self::Starting => (RING, HALF_DISC),
            Self::Running => (DISC, ""),
            Self::Stopping => (DISC, ARROW),
            Self::Complete => (RING, TICK),
            Self::Stopped => (RING, DASH),
            Self::Failed => (RING, CROSS),
        };

        let colour = self.colour();
        let _ = writeln!(
            out,
            "<g transform=\"translate({left} {top})\" fill=\"{colour}\" stroke=\"{colour}\" \
             stroke-width=\"1.7\">{circle}{symbol}</g>"
        );
    }
}

/// Draws a legend of the task icons that the picture uses, and returns the y coordinate of its
/// bottom.
fn draw_legend(
    out: &mut String,
    styles: &FlatSet<TaskStyle>,
    width: usize,
    mut top: usize,
) -> usize {
    if styles.is_empty() {
        return top;
    }

    let mut left = MARGIN;
    for style in styles {
        // A gap of two letters follows each entry.
        let entry_width = ICON_WIDTH + (style.name().len() + 2) * LETTER_WIDTH;
        let is_row_full = left > MARGIN && left + entry_width > width - MARGIN;
        if is_row_full {
            left = MARGIN;
            top += ROW_HEIGHT;
        }

        style.draw(out, left, top);
        let anchor = TextAnchor::left(left + ICON_WIDTH, top + ROW_BASELINE);
        anchor.write(out, &fill(MUTED), style.name());
        left += entry_width;
    }
    top + ROW_HEIGHT
}

/// Where a text begins or ends, and its baseline.
#[derive(Clone, Copy)]
struct TextAnchor {
    x: usize,
    y: usize,
    is_end: bool,
}

impl TextAnchor {
    const fn left(x: usize, y: usize) -> Self {
        Self {
            x,
            y,
            is_end: false,
        }
    }

    const fn right(x: usize, y: usize) -> Self {
        Self { x, y, is_end: true }
    }

    fn write(self, out: &mut String, attributes: &str, text: &str) {
        if text.is_empty() {
            return;
        }

        let Self { x, y, is_end } = self;
        let anchor = if is_end { " text-anchor=\"end\"" } else { "" };
        let space = if attributes.is_empty() { "" } else { " " };
        let text = escape::html(text);
        let _ = writeln!(
            out,
            "<text x=\"{x}\" y=\"{y}\"{anchor}{space}{attributes}>{text}</text>"
        );
    }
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
    let head = letters.iter().take(kept.div_ceil(2));
    let tail = letters.iter().skip(letters.len() - kept / 2);
    head.chain(&['…']).chain(tail).collect()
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
        let (scenario, _) = ParsedScenario::parse(SCENARIO).expect("valid");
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
        let (scenario, _) = ParsedScenario::parse(&text).expect("valid");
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
