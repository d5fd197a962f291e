//! The console for browsers: the same as in `swarmlab shell`.

use swarmlab_core::internal::availability::running;
use swarmlab_core::internal::console::{self, CallerRequest};
use swarmlab_core::internal::report::timeline;
use swarmlab_core::internal::shell;
use swarmlab_core::internal::view::incremental::IncrementalView;
use swarmlab_core::simulation::Budget;
use wasm_bindgen::prelude::*;

use crate::{SOURCE_NAME, parse_scenario, scenario_error, to_json};

/// An interactive session with a simulated swarm.
#[wasm_bindgen]
pub struct Console {
    pub(crate) console: console::Console,
    /// Tracks which changes the page has already received.
    pub(crate) incremental_view: IncrementalView,
}

/// The result of a typed line.
#[wasm_bindgen(getter_with_clone)]
pub struct Answer {
    /// The output, in whole lines.
    pub text: String,
    /// 0 on success.
    #[wasm_bindgen(js_name = exitCode)]
    pub exit_code: u8,
    /// The simulated time before the line.
    #[wasm_bindgen(js_name = fromNs)]
    pub from_ns: u64,
    /// The simulated time after it.
    #[wasm_bindgen(js_name = toNs)]
    pub to_ns: u64,
    /// An action for the page: `save`, `load`, `exit`, or none.
    pub request: Option<String>,
    /// The name of the file to save or load, as typed.
    pub path: Option<String>,
    /// The contents to save.
    pub content: Option<String>,
    /// Whether a copy has given the answer; see `typeWatched`.
    #[wasm_bindgen(js_name = isFromCopy)]
    pub is_from_copy: bool,
}

/// Completions for a part of a line.
#[wasm_bindgen(getter_with_clone)]
pub struct Completions {
    /// The start of the replaced part, in UTF-16 units.
    pub start: u32,
    /// The end of the replaced part, exclusive.
    pub end: u32,
    /// The possible replacements, sorted.
    pub words: Vec<String>,
}

/// The commands in a pasted text.
#[wasm_bindgen(getter_with_clone)]
pub struct Paste {
    /// Commands that can run unchanged; pass each to `typeLine`.
    pub commands: Vec<String>,
    /// The rest, starting with the first command that has to be completed by hand; empty if there
    /// is none.
    pub rest: String,
}

#[wasm_bindgen]
impl Console {
    /// Starts a console at the beginning of a scenario. `seed` overrides the scenario's random
    /// seed.
    #[wasm_bindgen(constructor)]
    pub fn new(yaml: &str, seed: Option<u64>) -> Result<Self, JsError> {
        let mut scenario = parse_scenario(yaml)?;
        scenario.seed = seed.unwrap_or(scenario.seed);

        let console = console::Console::start(scenario, Budget::RUN)
            .map_err(|why| scenario_error(yaml, &why))?;
        Ok(Self {
            console,
            incremental_view: IncrementalView::default(),
        })
    }

    /// The prompt: current time and node.
    pub fn prompt(&self) -> String {
        self.console.prompt()
    }

    /// Executes a line.
    #[wasm_bindgen(js_name = typeLine)]
    pub fn type_line(&mut self, line: &str) -> Answer {
        to_js_answer(self.console.type_line(line))
    }

    /// Executes a line of a user who watches the run on a timeline. Before later lines, one that
    /// changes nothing is answered by a copy, so that they stay.
    #[wasm_bindgen(js_name = typeWatched)]
    pub fn type_watched(&mut self, line: &str) -> Answer {
        let watched = self.console.type_watched(line);
        Answer {
            is_from_copy: watched.is_from_copy,
            ..to_js_answer(watched.answer)
        }
    }

    /// What a newcomer is told after the last line: the JSON of an array of `Message`.
    #[wasm_bindgen(js_name = takeTips)]
    pub fn take_tips(&mut self) -> String {
        to_json(&self.console.take_tips()[..])
    }

    /// Splits a pasted text into commands, ignoring copied prompts and output.
    #[expect(clippy::unused_self, reason = "pages call it on their console")]
    pub fn paste(&self, text: &str) -> Paste {
        let shell::Paste { commands, rest } = shell::paste(text);
        Paste { commands, rest }
    }

    /// Restarts with the contents of a file, after a line that requested it.
    pub fn load(&mut self, yaml: &str) -> Answer {
        to_js_answer(self.console.load(yaml, SOURCE_NAME))
    }

    /// The files on the console's node: the JSON of an array of `[name, text]`.
    pub fn files(&self) -> String {
        let files = self.console.files();
        let files: Vec<(&str, &str)> = files
            .iter()
            .map(|(name, text)| (&**name, &**text))
            .collect();
        to_json(&files[..])
    }

    /// Writes a file on the console's node. False if the name would need quotes.
    #[wasm_bindgen(js_name = writeFile)]
    pub fn write_file(&mut self, name: &str, content: &str) -> bool {
        self.console.write_file(name, content)
    }

    /// Completes a line at the cursor. Positions are in UTF-16 units, as in JavaScript.
    pub fn complete(&self, line: &str, cursor: u32) -> Completions {
        let completions = self.console.complete_utf16(line, cursor as usize);
        let position = |at: usize| u32::try_from(at).unwrap_or(u32::MAX);
        Completions {
            start: position(completions.range.start),
            end: position(completions.range.end),
            words: completions.words,
        }
    }

    /// The session so far, including typed commands, as a scenario file.
    pub fn scenario(&self) -> String {
        self.console.saved().to_yaml()
    }

    /// The times of the steps, typed ones included, in nanoseconds.
    #[wasm_bindgen(js_name = stepTimesNs)]
    pub fn step_times_ns(&self) -> Vec<u64> {
        let scenario = self.console.saved();
        scenario.steps.iter().map(|it| it.at.as_nanos()).collect()
    }

    /// The current simulated time.
    #[wasm_bindgen(getter, js_name = nowNs)]
    pub fn now_ns(&self) -> u64 {
        self.console.simulation().moment().time.as_nanos()
    }

    /// The hash of everything that has happened.
    pub fn fingerprint(&self) -> String {
        self.console.fingerprint().to_string()
    }

    /// The timeline as text.
    pub fn timeline(&self) -> String {
        let simulation = self.console.simulation();
        let store = &simulation.swarm().kernel.store;
        let scenario = self.console.saved();
        timeline::text(&timeline::lines(simulation.records(), store, &scenario))
    }

    /// The number of running tasks of each service over time: see `Simulation.availability`.
    pub fn availability(&self) -> String {
        running::json(self.console.simulation())
    }
}

fn to_js_answer(answer: console::Answer) -> Answer {
    let (request, path, content) = match answer.request {
        None => (None, None, None),
        Some(CallerRequest::Save { path, text, .. }) => (Some("save"), Some(path), Some(text)),
        Some(CallerRequest::Load { path }) => (Some("load"), Some(path), None),
        Some(CallerRequest::Exit) => (Some("exit"), None, None),
    };

    Answer {
        text: answer.text,
        exit_code: answer.exit_code,
        from_ns: answer.from.as_nanos(),
        to_ns: answer.to.as_nanos(),
        request: request.map(str::to_owned),
        path,
        content,
        is_from_copy: false,
    }
}
