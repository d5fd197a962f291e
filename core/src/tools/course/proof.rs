//! Proves that a lesson can be solved, and only by solving it.

use super::{Error, LessonVerdict, begin, type_lines, verdict};
use crate::base::collections::StableSort as _;
use crate::run::report::outcome::Outcome;
use crate::run::scenario::{Lesson, Question, Scenario, Translated};
use crate::run::simulation::{ExpectationOutcome, Options};
use crate::state::context::Ties;

/// The languages in which every lesson has its texts.
pub const LANGUAGES: [&str; 2] = ["en", "ko"];

/// Checks a lesson with several seeds and returns what is wrong with it:
///
/// - the start alone must not reach the goal;
/// - `solution` and each way in `also` must reach it, with every seed;
/// - `wrong` must not;
/// - exactly one answer of `ask` must come true, with every seed;
/// - texts: none may lack in a language of [`LANGUAGES`].
pub fn prove(scenario: &Scenario, seed_count: u64) -> Result<Vec<String>, Error> {
    let Some(lesson) = &scenario.lesson else {
        return Err(Error::NoLesson);
    };
    let mut faults = missing_texts(scenario, lesson);
    if lesson.solution.is_empty() {
        faults.push("`solution` is missing".to_owned());
    }
    for seed in 1..=seed_count.max(1) {
        let mut scenario = scenario.clone();
        if seed > 1 {
            (scenario.seed, scenario.ties) = (seed, Ties::Seeded);
        }
        let of_seed = |fault: String| match seed {
            1 => fault,
            seed => format!("{fault} (with seed {seed})"),
        };
        let start = begin(scenario.clone())?;
        let play = |lines: &str| {
            let mut console = start.clone();
            type_lines(&mut console, lines);
            verdict(&console, "en")
        };
        // A learner can be lucky with another placement, so these hold for the lesson's own seed.
        let is_own = seed == 1;
        if is_own && play("").is_solved() {
            faults.push(of_seed("the start alone reaches the goal".to_owned()));
        }
        let also = lesson.also.iter().enumerate();
        let also = also.map(|(index, lines)| (format!("`also` {}", index + 1), lines));
        let solutions = [("`solution`".to_owned(), &lesson.solution)];
        for (name, lines) in solutions.into_iter().chain(also) {
            if let LessonVerdict::Open(goal) | LessonVerdict::Lost(goal) = play(lines) {
                let fault = format!(
                    "{name} does not reach goal {}: {}",
                    goal.index + 1,
                    goal.why
                );
                faults.push(of_seed(fault));
            }
        }
        if is_own && !lesson.wrong.is_empty() && play(&lesson.wrong).is_solved() {
            faults.push(of_seed("`wrong` reaches the goal".to_owned()));
        }
        if let Some(ask) = &lesson.ask {
            let right = right_answers(&scenario, ask).map_err(Error::Scenario)?;
            if right.len() != 1 {
                let fault = format!("{} answers to the question come true", right.len());
                faults.push(of_seed(fault));
            }
        }
    }
    Ok(faults)
}

/// The positions of the answers that come true.
pub fn right_answers(
    scenario: &Scenario,
    ask: &Question,
) -> Result<Vec<usize>, crate::base::diagnostic::Diagnostics> {
    let outcome = Outcome::play(&prediction(scenario, ask), Options::default())?;
    let answers = outcome.expectations.iter().enumerate();
    let right = answers.filter(|(_, one)| one.judgement.outcome == ExpectationOutcome::Holds);
    Ok(right.map(|(index, _)| index).collect())
}

/// The run that answers a question: its expectations are the answers.
pub fn prediction(scenario: &Scenario, ask: &Question) -> Scenario {
    let mut run = scenario.clone();
    run.steps.extend(ask.steps.iter().cloned());
    run.steps.order_by_key(|step| step.at);
    run.until = None;
    run.expectations = ask.answers.iter().map(|(_, when)| when.clone()).collect();
    run
}

/// Texts that lack in a language.
fn missing_texts(scenario: &Scenario, lesson: &Lesson) -> Vec<String> {
    let mut texts: Vec<(String, Translated)> = Vec::new();
    let mut title = lesson.title.clone();
    if let Some(english) = &scenario.title {
        title.0.insert("en".to_owned(), english.clone());
    }
    let mut add = |name: &str, text: &Translated| texts.push((name.to_owned(), text.clone()));
    add("title", &title);
    add("idea", &lesson.idea);
    add("task", &lesson.task);
    for (index, hint) in lesson.hints.iter().enumerate() {
        add(&format!("hint {}", index + 1), hint);
    }
    if !lesson.wrong.is_empty() {
        add("mistake", &lesson.mistake);
    }
    for (index, expectation) in scenario.expectations.iter().enumerate() {
        let name = format!("`why` of goal {}", index + 1);
        add(&name, &expectation.translations);
        if !expectation.goal.is_empty() {
            add(&format!("goal {}", index + 1), &expectation.goal);
        }
    }
    if let Some(countdown) = &lesson.countdown {
        add("countdown", &countdown.text);
    }
    if let Some(ask) = &lesson.ask {
        add("question", &ask.question);
        for (index, (text, _)) in ask.answers.iter().enumerate() {
            add(&format!("answer {}", index + 1), text);
        }
    }
    let lacking = texts.iter().flat_map(|(name, text)| {
        let languages = LANGUAGES.iter().filter(|language| !text.has(language));
        languages.map(move |language| format!("{name} has no text in `{language}`"))
    });
    lacking.collect()
}
