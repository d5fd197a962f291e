//! Additional console methods for the playground: time travel, views, explanations and diagnostics.
//!
//! Structured data is passed as JSON. Its types are defined in `core::report`, and the TypeScript
//! types are generated from them.

use serde_json::Value;
use swarmlab_core::internal::console::Ahead;
use swarmlab_core::internal::diagnostic::Diagnostics;
use swarmlab_core::internal::ids::TaskId;
use swarmlab_core::internal::report::why::ExplanationView;
use swarmlab_core::internal::report::{json, timeline};
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::internal::view::incremental::IncrementalView;
use swarmlab_core::internal::view::{self, mechanism, narration, picture, reasons, requests};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};
use wasm_bindgen::prelude::*;

use crate::console::Console;
use crate::to_json;

/// Checks a scenario: the JSON of an array of diagnostics, including warnings.
#[wasm_bindgen]
pub fn check(yaml: &str) -> String {
    let (Ok(diagnostics) | Err(diagnostics)) = try_start(yaml);
    to_json(&diagnostics[..])
}

/// Returns the warnings of a scenario that can start, or else its errors.
fn try_start(yaml: &str) -> Result<Diagnostics, Diagnostics> {
    let (scenario, warnings) = ParsedScenario::parse(yaml)?;
    Simulation::start(&scenario, &RunOptions::default())?;
    Ok(warnings)
}

#[wasm_bindgen]
impl Console {
    /// A copy with the same past that continues on its own.
    #[must_use]
    pub fn fork(&self) -> Self {
        Self {
            console: self.console.clone(),
            incremental_view: IncrementalView::default(),
        }
    }

    /// The time of the next event, if there is one.
    #[wasm_bindgen(getter, js_name = nextNs)]
    pub fn next_ns(&self) -> Option<u64> {
        self.console.simulation().next_at().map(SimTime::as_nanos)
    }

    /// The last moment with a step, request or expectation.
    #[wasm_bindgen(getter, js_name = lastNs)]
    pub fn last_ns(&self) -> u64 {
        self.console.simulation().last_moment().as_nanos()
    }

    /// The number of events processed so far.
    #[wasm_bindgen(getter, js_name = eventCount)]
    pub fn event_count(&self) -> u64 {
        self.console.simulation().moment().events
    }

    /// Goes to an earlier or later moment.
    #[wasm_bindgen(js_name = standAtNs)]
    pub fn stand_at_ns(&mut self, moment_ns: u64) {
        self.console.stand_at(SimTime(moment_ns));
    }

    /// Runs ahead to a moment, processing at most `events` events. Returns how far it got: `more`
    /// if there is more to do, `limit` if it reached the moment, `quiet` if nothing is left to do.
    #[wasm_bindgen(js_name = lookAheadNs)]
    pub fn look_ahead_ns(&mut self, limit_ns: u64, events: u32) -> String {
        let ahead = self.console.look_ahead(SimTime(limit_ns), events.into());
        let word = match ahead {
            Ahead::More => "more",
            Ahead::Limit => "limit",
            Ahead::Quiet => "quiet",
        };
        word.to_owned()
    }

    /// Changes of nodes and services since the last call: the JSON of `News`; `undefined` if there
    /// are none.
    pub fn news(&mut self) -> Option<String> {
        let news = self
            .incremental_view
            .look(self.console.simulation(), self.console.source())?;
        Some(to_json(&news))
    }

    /// The tasks as rows of numbers (see `task_rows` in the core); `undefined` if they have not
    /// changed since the last call.
    pub fn tasks(&mut self) -> Option<Vec<u32>> {
        self.incremental_view
            .look_at_tasks(self.console.simulation())
    }

    /// Resets `news` and `tasks`: the next call returns everything.
    #[wasm_bindgen(js_name = lookAnew)]
    pub fn look_anew(&mut self) {
        self.incremental_view = IncrementalView::default();
    }

    /// The cluster as an SVG picture.
    pub fn picture(&self) -> String {
        picture::svg(self.console.simulation(), self.console.source())
    }

    /// A task by number: the JSON of a `TaskView`, if it exists.
    pub fn task(&self, id: u32) -> Option<String> {
        let task = view::task(self.console.simulation(), TaskId(id))?;
        Some(to_json(&task))
    }

    /// Explains why a task is on its node, or why it has none: the JSON of a `Why`, if the
    /// scheduler has decided about it.
    pub fn why(&self, id: u32) -> Option<String> {
        let why = reasons::with_rule(self.console.simulation(), TaskId(id))?;
        Some(to_json(&why))
    }

    /// Explains where the tasks of a service are: the JSON of an `ExplanationView`, if the service
    /// exists.
    #[wasm_bindgen(js_name = serviceExplanation)]
    pub fn service_explanation(&self, name: &str) -> Option<String> {
        let explanation = ExplanationView::of_service(self.console.simulation(), name)?;
        Some(to_json(&explanation))
    }

    /// Explains what runs on a node: the JSON of an `ExplanationView`, if the node is in the swarm.
    #[wasm_bindgen(js_name = nodeExplanation)]
    pub fn node_explanation(&self, name: &str) -> Option<String> {
        let explanation = ExplanationView::of_node(self.console.simulation(), name)?;
        Some(to_json(&explanation))
    }

    /// What updaters, managers and the routing mesh are doing: the JSON of a `Mechanism`.
    pub fn mechanism(&self) -> String {
        to_json(&mechanism::of(self.console.simulation()))
    }

    /// The leader's slots and the heartbeats of the nodes: the JSON of a `ControlLoop`.
    #[wasm_bindgen(js_name = controlLoop)]
    pub fn control_loop(&self) -> String {
        to_json(&mechanism::ControlLoop::of(self.console.simulation()))
    }

    /// The stops and the managers' messages so far: the JSON of a `Narration`.
    pub fn narration(&self) -> String {
        to_json(&narration::narration(self.console.simulation()))
    }

    /// The turning points so far: the JSON of an array of `TurningPoint`.
    #[wasm_bindgen(js_name = turningPoints)]
    pub fn turning_points(&self) -> String {
        to_json(&narration::turning_points(self.console.simulation())[..])
    }

    /// The requests of the current second, by client: the JSON of an array of `Requests`.
    pub fn requests(&self) -> String {
        to_json(&requests::requests(self.console.simulation(), self.console.source())[..])
    }

    /// The number of answered and failed requests per second: the JSON of an array of `Pulse`.
    pub fn pulse(&self) -> String {
        to_json(&requests::pulse(self.console.simulation())[..])
    }

    /// The timeline: the JSON of an array of `Line`.
    pub fn lines(&self) -> String {
        let simulation = self.console.simulation();
        let store = &simulation.swarm().kernel.store;
        let scenario = self.console.source();
        to_json(&timeline::lines(simulation.records(), store, scenario))
    }

    /// The records from an index on, one line of JSON each.
    pub fn trace(&self, first: u32, count: u32) -> String {
        let simulation = self.console.simulation();
        let ids = &simulation.swarm().kernel.ids;
        let records = simulation.records().iter().skip(first as usize);

        let mut lines = String::new();
        for record in records.take(count as usize) {
            let record: Value = json::record(record, ids);
            lines.push_str(&record.to_string());
            lines.push('\n');
        }
        lines
    }

    /// The number of lines that can be undone.
    #[wasm_bindgen(getter, js_name = undoCount)]
    pub fn undo_count(&self) -> u32 {
        let (undo_count, _) = self.console.undo_counts();
        u32::try_from(undo_count).unwrap_or(u32::MAX)
    }

    /// The number of lines that can be redone.
    #[wasm_bindgen(getter, js_name = redoCount)]
    pub fn redo_count(&self) -> u32 {
        let (_, redo_count) = self.console.undo_counts();
        u32::try_from(redo_count).unwrap_or(u32::MAX)
    }

    /// Names the state that the changes so far have led to. Each change gives a number that is
    /// higher than all before, and `undo` and `redo` return to earlier ones.
    #[wasm_bindgen(getter)]
    pub fn revision(&self) -> u32 {
        self.console.revision()
    }

    /// The times of the typed commands and faults, including those after the current moment.
    #[wasm_bindgen(getter, js_name = commandTimesNs)]
    pub fn command_times_ns(&self) -> Vec<u64> {
        let times = self.console.command_times().into_iter();
        times.map(SimTime::as_nanos).collect()
    }

    /// The time of the last thing that was typed, which may be a Ctrl-C. Zero if there is none.
    #[wasm_bindgen(getter, js_name = lastInputNs)]
    pub fn last_input_ns(&self) -> u64 {
        self.console.last_input_at().as_nanos()
    }

    /// The process numbers of running commands.
    pub fn waiting(&self) -> Vec<u32> {
        self.console.simulation().waiting().collect()
    }

    /// What these commands show beyond their output in `lines`.
    pub fn screens(&self) -> Vec<String> {
        let simulation = self.console.simulation();
        let waiting = simulation.waiting();
        waiting
            .map(|process| simulation.unrecorded_screen(process))
            .collect()
    }
}
