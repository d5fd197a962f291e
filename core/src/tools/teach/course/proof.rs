//! Tests a lesson itself: its solutions have to reach the goals, and wrong answers must not.

use super::judge::{LessonGrader, Rules};
use super::{Error, Exercise, LessonVerdict, commands, law, type_lines};
use crate::base::collections::StableSort as _;
use crate::run::console::Console;
use crate::run::report::outcome::Outcome;
use crate::run::scenario::{Lesson, ParsedScenario, Question, Translated};
use crate::run::simulation::{Budget, ExpectationOutcome, RunOptions};
use crate::state::engine::{Behaviour, WellKnownImage};

/// The languages in which every built-in lesson has its texts.
pub const LANGUAGES: [&str; 2] = ["en", "ko"];

/// What the test of a lesson has found.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct LessonReport {
    /// Defects of the lesson, such as a solution that fails or a typical mistake that succeeds.
    pub faults: Vec<String>,
    /// The generated answers that are wrong but accepted, or right but rejected.
    pub wrong_verdicts: Vec<String>,
    /// The texts that are missing in a language.
    pub missing_texts: Vec<String>,
    /// The wrong answers that this lesson accepts, and that only a lesson with `closed: true` has
    /// to reject.
    pub notes: Vec<String>,
}

impl Exercise {
    /// Tests the lesson with several seeds by the rules below. If it has no defect other than
    /// missing texts, also tests that it accepts and rejects the right generated answers.
    ///
    /// - the start alone must not reach the goal;
    /// - `solution` and each alternative in `also` must reach it, with every seed;
    /// - `wrong` must not;
    /// - exactly one answer of `ask` must come true, with every seed;
    /// - every text must exist in each of `languages`. If `languages` is empty, the texts that the
    ///   lesson has must exist in the languages of its task.
    pub fn test(&self, seed_count: u64, languages: &[&str]) -> Result<LessonReport, Error> {
        self.test_within(seed_count, languages, Budget::RUN)
    }

    /// Like [`Self::test`], with a budget for each typed line. The question of `ask` keeps the
    /// usual budget, as it does for learners.
    pub fn test_within(
        &self,
        seed_count: u64,
        languages: &[&str],
        budget: Budget,
    ) -> Result<LessonReport, Error> {
        let missing_texts = self.untranslated_texts(self.lesson()?, languages);
        let faults = self.authoring_errors(seed_count, budget)?;

        // Skip the generated answers if the lesson has a defect, because they would only report
        // that defect again.
        let verdicts = if faults.is_empty() {
            self.wrong_verdicts(Rules::Current, budget)?
        } else {
            LessonReport::default()
        };
        Ok(LessonReport {
            faults,
            missing_texts,
            ..verdicts
        })
    }

    /// Returns a message for each text that is missing in one of `languages`, or else in a language
    /// of the lesson's task.
    fn untranslated_texts(&self, lesson: &Lesson, languages: &[&str]) -> Vec<String> {
        let mut texts = texts(self, lesson);
        texts.push(("concept".to_owned(), lesson.concept.clone()));
        texts.push(("explanation".to_owned(), lesson.explanation.clone()));
        for (number, caption) in (1..).zip(&lesson.captions) {
            texts.push((format!("caption {number}"), caption.clone()));
        }
        if lesson.ask.is_some() {
            texts.push(("`because`".to_owned(), lesson.because.clone()));
        }

        if !languages.is_empty() {
            return missing_texts(&texts, languages);
        }

        let task_languages: Vec<&str> = lesson.task.0.keys().map(String::as_str).collect();
        match task_languages.len() {
            0 => vec!["`task` is missing".to_owned()],
            1 => Vec::new(),
            _ => {
                texts.retain(|(_, text)| !text.is_empty());
                missing_texts(&texts, &task_languages)
            }
        }
    }

    pub(super) fn wrong_verdicts(
        &self,
        rules: Rules,
        budget: Budget,
    ) -> Result<LessonReport, Error> {
        let start = self.begin(budget)?;
        let grader = LessonGrader::new(self, rules, budget.for_lesson());
        let mut report = law::wrong_verdicts(self, self.lesson()?, &start, grader);

        if !start.simulation().is_up(start.machine()) {
            report.notes.push(format!(
                "the learner begins on {}, which is off; list a manager first that stays up",
                start.machine()
            ));
        }
        Ok(report)
    }

    /// Returns the defects that show without a run.
    fn defects_of_file(&self, lesson: &Lesson) -> Vec<String> {
        let mut defects = Vec::new();
        if lesson.solution.is_empty() {
            defects.push("`solution` is missing".to_owned());
        }

        let caption_count = lesson.captions.len();
        if caption_count > 0 && caption_count != commands(&lesson.demo).len() {
            defects.push("`captions` needs one text for each command of `demo`".to_owned());
        }

        if !lesson.is_closed {
            return defects;
        }
        for (name, image) in &self.scenario.images {
            let may_serve = !image.missing && !matches!(image.behaviour, Behaviour::Exits { .. });
            if may_serve && image.serving.port.is_none() && WellKnownImage::of(name).is_none() {
                defects.push(format!(
                    "the image `{name}` needs a `port` in a closed lesson, or it answers on all"
                ));
            }
        }
        defects
    }

    /// Returns the defects of the lesson with `seed_count` seeds, the first of which is its own.
    fn authoring_errors(&self, seed_count: u64, budget: Budget) -> Result<Vec<String>, Error> {
        let lesson = self.lesson()?;
        let mut defects = self.defects_of_file(lesson);

        // The empty answer and the typical mistake have to fail only with the lesson's own seed,
        // because another placement can make them succeed by luck.
        let start = self.begin(budget)?;
        if self.verdict_after(&start, "").is_solved() {
            defects.push("the goal is reached without any command".to_owned());
        }
        defects.extend(self.defects_of_solutions(lesson, &start));
        if !lesson.wrong.is_empty() && self.verdict_after(&start, &lesson.wrong).is_solved() {
            defects.push("`wrong` reaches the goal".to_owned());
        }
        defects.extend(Self::defect_of_demo(lesson, start));
        defects.extend(self.defect_of_question(lesson)?);

        for seed in 2..=seed_count {
            for defect in self.defects_with_seed(lesson, seed, budget)? {
                defects.push(format!("{defect} (with seed {seed})"));
            }
        }
        Ok(defects)
    }

    /// Returns the defects of the solutions and of the question when `seed` decides the ties.
    fn defects_with_seed(
        &self,
        lesson: &Lesson,
        seed: u64,
        budget: Budget,
    ) -> Result<Vec<String>, Error> {
        let mut exercise = self.clone();
        let scenario = exercise.source_mut();
        scenario.seed = seed;
        scenario.ties = scenario.ties.drawn();

        let mut defects = exercise.defects_of_solutions(lesson, &exercise.begin(budget)?);
        defects.extend(exercise.defect_of_question(lesson)?);
        Ok(defects)
    }

    fn verdict_after(&self, start: &Console, lines: &str) -> LessonVerdict {
        let mut console = start.clone();
        type_lines(&mut console, lines);
        LessonVerdict::of(&self.goals(&console, "en"))
    }

    fn defects_of_solutions(&self, lesson: &Lesson, start: &Console) -> Vec<String> {
        let mut solutions = vec![("`solution`".to_owned(), &lesson.solution)];
        for (number, lines) in (1..).zip(&lesson.also) {
            solutions.push((format!("`also` {number}"), lines));
        }

        let mut defects = Vec::new();
        for (name, lines) in solutions {
            let verdict = self.verdict_after(start, lines);
            if let LessonVerdict::Open(goal) | LessonVerdict::Lost(goal) = verdict {
                let number = goal.index + 1;
                let why = [goal.differences, vec![goal.why]].concat().join(" ");
                defects.push(format!("{name} does not reach goal {number}: {why}"));
            }
        }
        defects
    }

    fn defect_of_question(&self, lesson: &Lesson) -> Result<Option<String>, Error> {
        let Some(ask) = &lesson.ask else {
            return Ok(None);
        };
        let right = right_answers(&self.scenario, ask).map_err(Error::Scenario)?;
        let count = right.len();
        Ok((count != 1).then(|| format!("{count} answers to the question come true")))
    }

    fn defect_of_demo(lesson: &Lesson, mut console: Console) -> Option<String> {
        for line in commands(&lesson.demo) {
            let answer = console.type_line(&line);
            if answer.exit_code != 0 {
                let error = answer.text.lines().next().unwrap_or_default();
                return Some(format!(
                    "`demo` fails at `{line}`: {error} (add `|| true` if that is what it shows)"
                ));
            }
        }
        None
    }
}

/// Returns the indices of the correct answers to a lesson's question.
pub(crate) fn right_answers(
    scenario: &ParsedScenario,
    ask: &Question,
) -> Result<Vec<usize>, crate::base::diagnostic::Diagnostics> {
    let outcome = Outcome::of_run(&prediction(scenario, ask), &RunOptions::default())?;
    let answers = outcome.expectations.iter().enumerate();
    let right = answers.filter(|(_, answer)| answer.judgement.outcome == ExpectationOutcome::Holds);
    Ok(right.map(|(index, _)| index).collect())
}

/// Returns the scenario that decides a lesson's question. It has one expectation for each possible
/// answer.
pub(crate) fn prediction(scenario: &ParsedScenario, ask: &Question) -> ParsedScenario {
    let mut run = scenario.clone();
    run.steps.extend(ask.steps.iter().cloned());
    run.steps.order_by_key(|step| step.at);
    run.until = None;
    run.expectations = ask.answers.iter().map(|(_, when)| when.clone()).collect();
    run
}

/// The texts of a lesson, each with its name.
fn texts(exercise: &Exercise, lesson: &Lesson) -> Vec<(String, Translated)> {
    let scenario = &exercise.scenario;

    // The title of the scenario is the English one, and the lesson has its translations.
    let mut title = lesson.title.clone();
    if let Some(english) = &scenario.title {
        title.0.insert("en".to_owned(), english.clone());
    }

    let mut texts: Vec<(String, Translated)> = Vec::new();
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
    texts
}

/// Returns a message for each text that is missing in one of `languages`.
fn missing_texts(texts: &[(String, Translated)], languages: &[&str]) -> Vec<String> {
    let lacking = texts.iter().flat_map(|(name, text)| {
        let languages = languages.iter().filter(|language| !text.has(language));
        languages.map(move |language| format!("{name} has no text in `{language}`"))
    });
    lacking.collect()
}
