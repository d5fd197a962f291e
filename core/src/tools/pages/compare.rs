//! Compares what a command has printed in the run with what the page prints under it.
//!
//! Only `facts` count, and whether there was an answer. IDs, ages, addresses and the placement of
//! ties do not.

use super::call::WrittenCall;
use super::facts::{FactAspect, OutputFact, OutputFacts, OutputKind, is_same_image};
use super::transcript::has_bare_lines;
use super::{PageBlock, members, printed};
use crate::run::console::Console;
use crate::run::console::state::{QUIET_NOTE, follow_note};
use crate::state::message::{Message, page};
use crate::state::model::Availability;
use crate::swarm::ServiceStatus;

/// The length up to which a warning quotes a line of output.
const QUOTE_BYTES_MAX: usize = 100;

impl PageBlock {
    /// Returns a warning for each way in which the command at `index` has contradicted the page.
    /// `console` has just run it, and printed `output`.
    pub fn compare(&self, index: usize, console: &Console, output: &str) -> Vec<Message> {
        let Some(context) = self.contexts.get(index) else {
            return Vec::new();
        };
        let written = self.written(index);
        let (call, command) = (WrittenCall::of(&written), first_line(&written));
        if console.has_failed() {
            let is_meant = self.fails
                || context.fails
                || context
                    .error
                    .as_ref()
                    .is_some_and(|it| printed::has_error(output, it));
            let is_lost = call.logs_in() && !is_meant;
            return Vec::from_iter(
                is_lost.then(|| page::not_logged_in(command, console.machine())),
            );
        }
        let output = output.trim_end_matches(QUIET_NOTE);
        let output = output.strip_suffix(&follow_note()).unwrap_or(output);
        let (mut sides, mut warnings) = (None, Vec::new());
        if let Some(error) = context.error.as_ref().filter(|_| !self.ignores_output) {
            sides = (!printed::has_error(output, error)).then(|| [quote(error), quote(output)]);
        }
        if let (Some(text), Some(kind), None) = (&context.printed, OutputKind::of(&call), &sides) {
            let comparison = OutputComparison {
                console,
                call: &call,
                page: OutputFacts::read(kind, &call, text),
                run: OutputFacts::read(kind, &call, output),
            };
            warnings.extend(comparison.missing_machines());
            sides = comparison.facts().or_else(|| {
                let has_answer = context.error.is_none() && has_bare_lines(text);
                has_answer.then(|| answers(kind, &call, text, output))?
            });
        }
        let differs = sides.map(|[page, run]| page::output_differs(command, page, run));
        differs.into_iter().chain(warnings).collect()
    }
}

pub(super) fn first_line(text: &str) -> &str {
    let mut lines = text.lines().map(str::trim);
    let first = lines.find(|it| !it.is_empty() && !it.starts_with('#'));
    first.unwrap_or_default().trim_end_matches([' ', '\\'])
}

fn quote(output: &str) -> Message {
    match first_line(output) {
        "" => page::nothing(),
        line if line.len() <= QUOTE_BYTES_MAX => page::line(line),
        line => page::line(&format!(
            "{}…",
            &line[..line.floor_char_boundary(QUOTE_BYTES_MAX)]
        )),
    }
}

/// Returns the HTTP status that an output shows, with its line: in a header, in the title of an
/// error page, or alone.
fn status(output: &str) -> Option<(u16, &str)> {
    output.lines().find_map(|line| {
        let rest = match (line.split_once("HTTP/"), line.split_once("<title>")) {
            (Some((_, rest)), _) => rest.split_once(' ')?.1.split(' ').next()?,
            (None, Some((_, rest))) => rest.split(' ').next()?,
            (None, None) => line,
        };
        let code = Some(rest.trim()).filter(|it| it.len() == 3)?;
        Some((code.parse().ok()?, line))
    })
}

/// Returns both sides if the page shows an answer or a result, and the run has got none.
fn answers(kind: OutputKind, call: &WrittenCall, page: &str, run: &str) -> Option<[Message; 2]> {
    let is_failure = |code: u16| !(200..400).contains(&code);
    if kind == OutputKind::Answer {
        match (status(page), status(run)) {
            (Some((a, page)), Some((b, run))) if is_failure(a) != is_failure(b) => {
                return Some([quote(page), quote(run)]);
            }
            (None, Some((400..600, run))) => return Some([quote(page), quote(run)]),
            _ => {}
        }
    }
    let error = match kind {
        OutputKind::Answer => printed::error(run),
        // A loop or a pipeline hides the exit code of a command that the cluster has refused.
        OutputKind::Text => run.lines().find(|it| it.starts_with("Error response")),
        _ => printed::error(first_line(run))
            .or_else(|| run.lines().find(|it| it.starts_with("Error response"))),
    };
    let is_saved = call
        .words
        .iter()
        .any(|it| it.text.starts_with('>') || matches!(it.text.as_str(), "-o" | "-O" | "--output"));
    let may_be_empty = is_saved
        || !kind.is_read_only()
        || kind == OutputKind::Containers
        || (kind == OutputKind::Tasks && call.has_word("|"));
    let is_silent = run.trim().is_empty() && !may_be_empty;
    (error.is_some() || is_silent).then(|| [quote(page), quote(error.unwrap_or_default())])
}

struct OutputComparison<'c> {
    console: &'c Console,
    call: &'c WrittenCall,
    page: OutputFacts,
    run: OutputFacts,
}

impl OutputComparison<'_> {
    /// Returns a warning if the page shows tasks on a machine that is no node here. No tie explains
    /// that.
    fn missing_machines(&self) -> Option<Message> {
        let store = &self.console.simulation().swarm().kernel.store;
        let mut missing = self.page.nodes.clone();
        missing.retain(|it| !printed::is_id(it) && !it.ends_with(['…', '.']));
        for node in store.nodes() {
            missing.remove(node.hostname());
        }
        let missing: Vec<String> = missing.into_iter().collect();
        (!missing.is_empty()).then(|| page::not_in_swarm(&missing))
    }

    /// Returns whether a tie of the scheduler can decide if the machine of the command has a task
    /// of a service.
    fn may_be_tie(&self, service: &str) -> bool {
        let swarm = self.console.simulation().swarm();
        let named = self.call.operands.first().map(|it| it.text.as_str());
        let machine = named
            .filter(|it| *it != "self")
            .or(self.call.remote.as_deref());
        let node = members::node(self.console, machine.unwrap_or(self.console.machine()));
        let is_eligible = node.map_or(machine.is_some(), |it| {
            it.spec.availability == Availability::Active
        });
        let running = match swarm.kernel.store.service_by_name(service) {
            Some(service) => ServiceStatus::of(swarm, service).running,
            // Docker has made up another name here, or the containers of a removed service are
            // still stopping.
            None => {
                u64::from(is_generated(service) && swarm.kernel.store.services().next().is_some())
            }
        };
        is_eligible && (1..swarm.kernel.store.node_count() as u64).contains(&running)
    }

    /// Returns the facts in which the page and the run differ.
    fn facts(&self) -> Option<[Message; 2]> {
        if self.page.all.is_empty() && !self.page.has_heading {
            return None;
        }
        // The author has looked while tasks were starting. How many of them had started was chance.
        let counts = |it: &&OutputFact| it.aspect != FactAspect::Running || !self.page.is_starting;
        let [mut page, mut run] =
            [&self.page, &self.run].map(|it| it.all.iter().filter(counts).collect::<Vec<_>>());
        let same_names: fn(&str, &str) -> bool = |a, b| a == b;
        for are_alike in [same_names, are_both_generated] {
            page.retain(|own| {
                let same = run
                    .iter()
                    .position(|it| are_alike(&own.subject, &it.subject) && agree(own, it));
                same.map(|at| run.remove(at)).is_none()
            });
        }
        let differing = |own: &[&OutputFact], other: &[&OutputFact], is_other_partial: bool| {
            let mut subjects = Vec::new();
            let facts = own.iter().filter(|fact| {
                let is_contradicted = other
                    .iter()
                    .any(|it| (it.aspect, &it.subject) == (fact.aspect, &fact.subject));
                is_contradicted
                    || match fact.aspect {
                        FactAspect::Listed => !is_other_partial,
                        FactAspect::Placed => !is_other_partial && !self.may_be_tie(&fact.subject),
                        _ => false,
                    }
            });
            // Other numbers follow from the number of tasks, so that one is enough.
            let facts = facts.filter(|it| {
                let follows = it.aspect != FactAspect::Listed && subjects.contains(&&it.subject);
                subjects.push(&it.subject);
                !follows
            });
            facts.map(|it| it.shown.clone()).collect::<Vec<_>>()
        };
        let sides = [
            (differing(&page, &run, self.run.is_partial), &self.page),
            (differing(&run, &page, self.page.is_partial), &self.run),
        ];
        sides
            .iter()
            .any(|(facts, _)| !facts.is_empty())
            .then(|| sides.map(|(facts, all)| side(&facts, all)))
    }
}

/// Words one side of a difference. A side that only lacks something says what it has.
fn side(differing: &[String], facts: &OutputFacts) -> Message {
    let listed = facts
        .all
        .iter()
        .filter(|it| matches!(it.aspect, FactAspect::Listed | FactAspect::Placed));
    let names: Vec<String> = listed.map(|it| it.subject.clone()).collect();
    match (differing, &names[..]) {
        ([], []) => page::nothing(),
        ([], _) => page::only(&names),
        _ => page::facts(differing),
    }
}

fn agree(first: &OutputFact, second: &OutputFact) -> bool {
    let is_covered = |own: &[String], other: &[String]| {
        other.is_empty()
            || own
                .iter()
                .all(|a| other.iter().any(|b| is_same_image(a, b)))
    };
    (first.aspect, &first.value) == (second.aspect, &second.value)
        && is_covered(&first.images, &second.images)
        && is_covered(&second.images, &first.images)
}

/// Returns whether a name has the shape of those that docker generates, such as `eager_turing`.
fn is_generated(name: &str) -> bool {
    name.split_once('_').is_some_and(|(first, last)| {
        [first, last]
            .iter()
            .all(|it| it.len() > 2 && it.bytes().all(|it| it.is_ascii_lowercase()))
    })
}

/// Returns whether docker may have generated both names. The services of stacks have that shape
/// too, but share a part.
fn are_both_generated(first: &str, second: &str) -> bool {
    is_generated(first)
        && is_generated(second)
        && first.split('_').zip(second.split('_')).all(|(a, b)| a != b)
}
