//! Compares what a command has printed in the run with what the page prints under it.
//!
//! Only `facts` count, and whether there was an answer. IDs, ages, addresses and the placement of
//! ties do not.

use super::call::WrittenCall;
use super::facts::{FactAspect, OutputFact, OutputFacts, OutputKind, is_same_image};
use super::transcript::has_bare_lines;
use super::{CommandContext, PageBlock, members, printed};
use crate::run::console::Console;
use crate::run::console::state::{QUIET_NOTE, follow_note};
use crate::state::message::{Message, page};
use crate::state::model::Availability;
use crate::swarm::ServiceStatus;

/// The length up to which a warning quotes a line of output.
const QUOTE_BYTES_MAX: usize = 100;

/// What the page shows under a command, and what the run shows instead.
struct OutputMismatch {
    page: Message,
    run: Message,
}

impl OutputMismatch {
    fn quoting(page: &str, run: &str) -> Self {
        Self {
            page: quote(page),
            run: quote(run),
        }
    }

    fn into_warning(self, command: &str) -> Message {
        page::output_differs(command, self.page, self.run)
    }
}

impl PageBlock {
    /// Returns a warning for each way in which the command at `index` has contradicted the page.
    /// `console` has just run it, and printed `output`.
    pub fn compare(&self, index: usize, console: &Console, output: &str) -> Vec<Message> {
        let Some(context) = self.contexts.get(index) else {
            return Vec::new();
        };
        let written = self.written(index);
        let call = WrittenCall::parse(&written);
        let command = first_line(&written);

        // Of the failed commands, only a login gets a warning: later ones run on the wrong machine.
        if console.has_failed() {
            if call.logs_in() && !self.expects_failure(context, output) {
                return vec![page::not_logged_in(command, console.machine())];
            }
            return Vec::new();
        }

        let output = without_console_notes(output);
        if !self.ignores_output
            && let Some(error) = &context.error
            && !printed::has_error(output, error)
        {
            return vec![OutputMismatch::quoting(error, output).into_warning(command)];
        }

        compare_with_printed(console, &call, context, command, output)
    }

    /// Returns whether a mark says that a command fails, or the page prints the error in `output`.
    fn expects_failure(&self, context: &CommandContext, output: &str) -> bool {
        self.fails
            || context.fails
            || context
                .error
                .as_ref()
                .is_some_and(|error| printed::has_error(output, error))
    }
}

/// Returns the warnings about the `output` of a command that has succeeded, if the page prints one
/// to compare it with. `command` names it in the warnings.
fn compare_with_printed(
    console: &Console,
    call: &WrittenCall,
    context: &CommandContext,
    command: &str,
    output: &str,
) -> Vec<Message> {
    let Some(expected) = &context.printed else {
        return Vec::new();
    };
    let Some(kind) = OutputKind::of(call) else {
        // The output of this command has no facts to compare.
        return Vec::new();
    };
    let comparison = OutputComparison {
        console,
        call,
        page: OutputFacts::read(kind, call, expected),
        run: OutputFacts::read(kind, call, output),
    };

    // Even if no fact differs, the run may lack the answer that the page shows. An error is no
    // answer, and neither are blank lines and comments.
    let page_shows_answer = context.error.is_none() && has_bare_lines(expected);
    let mut mismatch = comparison.mismatch();
    if mismatch.is_none() && page_shows_answer {
        mismatch = missing_answer(kind, call, expected, output);
    }

    let warning = mismatch.map(|it| it.into_warning(command));
    warning
        .into_iter()
        .chain(comparison.missing_machines())
        .collect()
}

fn without_console_notes(output: &str) -> &str {
    let output = output.trim_end_matches(QUIET_NOTE);
    output.strip_suffix(&follow_note()).unwrap_or(output)
}

/// Returns the first line that is neither blank nor a comment, without a continuing backslash.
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
fn http_status(output: &str) -> Option<(u16, &str)> {
    output.lines().find_map(|line| {
        let word = if let Some((_, version_and_status)) = line.split_once("HTTP/") {
            version_and_status.split(' ').nth(1)?
        } else if let Some((_, title)) = line.split_once("<title>") {
            title.split(' ').next()?
        } else {
            line
        };

        let digits = word.trim();
        let code = digits.parse().ok()?;
        (digits.len() == 3).then_some((code, line))
    })
}

/// Returns the mismatch if a request fails on only one side, by its HTTP status.
fn status_mismatch(page: &str, run: &str) -> Option<OutputMismatch> {
    let is_success = |code: u16| (200..400).contains(&code);
    let (run_code, run_line) = http_status(run)?;
    match http_status(page) {
        Some((page_code, page_line)) if is_success(page_code) != is_success(run_code) => {
            Some(OutputMismatch::quoting(page_line, run_line))
        }
        None if (400..600).contains(&run_code) => Some(OutputMismatch::quoting(page, run_line)),
        _ => None,
    }
}

/// Returns the mismatch if the page shows an answer or a result, and the run has got none.
fn missing_answer(
    kind: OutputKind,
    call: &WrittenCall,
    page: &str,
    run: &str,
) -> Option<OutputMismatch> {
    if kind == OutputKind::Answer
        && let Some(mismatch) = status_mismatch(page, run)
    {
        return Some(mismatch);
    }

    // A loop or a pipeline hides the exit code of a command that the cluster has refused.
    let refusal = || run.lines().find(|line| line.starts_with("Error response"));
    let error = match kind {
        OutputKind::Answer => printed::first_error(run),
        OutputKind::Text => refusal(),
        _ => printed::first_error(first_line(run)).or_else(refusal),
    };
    if let Some(error) = error {
        return Some(OutputMismatch::quoting(page, error));
    }

    let is_silent = run.trim().is_empty() && !may_print_nothing(kind, call);
    is_silent.then(|| OutputMismatch::quoting(page, ""))
}

fn may_print_nothing(kind: OutputKind, call: &WrittenCall) -> bool {
    let saves_output = call.words.iter().any(|word| {
        word.text.starts_with('>') || matches!(word.text.as_str(), "-o" | "-O" | "--output")
    });
    saves_output
        || !kind.is_read_only()
        || kind == OutputKind::Containers
        || (kind == OutputKind::Tasks && call.has_word("|"))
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
        let is_eligible = match node {
            Some(node) => node.spec.availability == Availability::Active,
            None => machine.is_some(),
        };

        let store = &swarm.kernel.store;
        let running_count = match store.service_by_name(service) {
            Some(service) => ServiceStatus::of(swarm, service).running,
            // Docker has generated another name here, or the containers of a removed service are
            // still stopping.
            None if is_generated(service) && store.services().next().is_some() => 1,
            None => 0,
        };
        is_eligible && (1..store.node_count() as u64).contains(&running_count)
    }

    /// Returns the facts in which the page and the run differ.
    fn mismatch(&self) -> Option<OutputMismatch> {
        if self.page.entries.is_empty() && !self.page.has_heading {
            return None;
        }

        // If the author has looked while tasks were starting, it was chance how many had started.
        let counts =
            |fact: &&OutputFact| fact.aspect != FactAspect::Running || !self.page.is_starting;
        let mut page: Vec<_> = self.page.entries.iter().filter(counts).collect();
        let mut run: Vec<_> = self.run.entries.iter().filter(counts).collect();
        remove_agreeing(&mut page, &mut run, |first, second| first == second);
        remove_agreeing(&mut page, &mut run, are_both_generated);

        let only_on_page = self.differences(&page, &run, self.run.is_partial);
        let only_in_run = self.differences(&run, &page, self.page.is_partial);
        if only_on_page.is_empty() && only_in_run.is_empty() {
            return None;
        }
        Some(OutputMismatch {
            page: describe_side(&only_on_page, &self.page),
            run: describe_side(&only_in_run, &self.run),
        })
    }

    /// Returns the texts of those unmatched `facts` of one side that the other side contradicts, or
    /// lacks although it should have them.
    fn differences(
        &self,
        facts: &[&OutputFact],
        other_facts: &[&OutputFact],
        is_other_partial: bool,
    ) -> Vec<String> {
        let mut subjects = Vec::new();
        let mut texts = Vec::new();
        for fact in facts {
            let is_contradicted = other_facts
                .iter()
                .any(|other| other.aspect == fact.aspect && other.subject == fact.subject);
            let differs =
                is_contradicted || (!is_other_partial && self.must_be_on_both_sides(fact));
            if !differs {
                continue;
            }

            // Other numbers follow from the number of tasks, so that one is enough.
            if fact.aspect == FactAspect::Listed || !subjects.contains(&&fact.subject) {
                texts.push(fact.shown.clone());
            }
            subjects.push(&fact.subject);
        }
        texts
    }

    fn must_be_on_both_sides(&self, fact: &OutputFact) -> bool {
        match fact.aspect {
            FactAspect::Listed => true,
            FactAspect::Placed => !self.may_be_tie(&fact.subject),
            _ => false,
        }
    }
}

/// Removes each pair of facts that have matching subjects and agree.
fn remove_agreeing(
    page: &mut Vec<&OutputFact>,
    run: &mut Vec<&OutputFact>,
    subjects_match: fn(&str, &str) -> bool,
) {
    page.retain(|expected| {
        let partner = run.iter().position(|actual| {
            subjects_match(&expected.subject, &actual.subject) && agree(expected, actual)
        });
        if let Some(index) = partner {
            run.remove(index);
        }
        partner.is_none()
    });
}

/// Describes one side of a mismatch. A side that only lacks something says what it has.
fn describe_side(differing: &[String], facts: &OutputFacts) -> Message {
    let names: Vec<String> = facts
        .entries
        .iter()
        .filter(|fact| matches!(fact.aspect, FactAspect::Listed | FactAspect::Placed))
        .map(|fact| fact.subject.clone())
        .collect();
    match (differing, &names[..]) {
        ([], []) => page::nothing(),
        ([], _) => page::only(&names),
        _ => page::facts(differing),
    }
}

fn agree(first: &OutputFact, second: &OutputFact) -> bool {
    let is_covered = |images: &[String], others: &[String]| {
        others.is_empty()
            || images
                .iter()
                .all(|image| others.iter().any(|other| is_same_image(image, other)))
    };
    first.aspect == second.aspect
        && first.value == second.value
        && is_covered(&first.images, &second.images)
        && is_covered(&second.images, &first.images)
}

/// Returns whether a name has the shape of those that docker generates, such as `eager_turing`.
fn is_generated(name: &str) -> bool {
    let is_word = |part: &str| part.len() > 2 && part.bytes().all(|byte| byte.is_ascii_lowercase());
    name.split_once('_')
        .is_some_and(|(adjective, surname)| is_word(adjective) && is_word(surname))
}

/// Returns whether docker may have generated both names. The services of stacks have that shape
/// too, but share a part.
fn are_both_generated(first: &str, second: &str) -> bool {
    is_generated(first)
        && is_generated(second)
        && first.split('_').zip(second.split('_')).all(|(a, b)| a != b)
}
