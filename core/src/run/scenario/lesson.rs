//! Lessons: what a scenario asks a learner to do, with texts in several languages.

use std::fmt;

use serde::de::value::MapAccessDeserializer;
use serde::de::{self, Deserializer, MapAccess, Visitor};
use serde::{Deserialize, Serialize, Serializer};

use super::ParsedScenario;
use super::check::{Checker, DefinedNames};
use super::expect::{self, Expectation};
use super::freedom::AllowedChange;
use super::step;
use super::teaching::HelpUsed;
use super::time::Time;
use crate::base::collections::{BTreeMap, CollectTree as _};
use crate::base::diagnostic::Code;
use crate::base::time::SimTime;
use crate::base::units::Duration;
use crate::base::yaml::NodeRef;
use crate::run::scenario::{Step, action};

/// The language of texts that name none.
pub(super) const ENGLISH: &str = "en";

/// A text in several languages, by language code.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Translated(pub BTreeMap<String, String>);

impl Translated {
    /// The text in a language, or else in English, or else in any language that it has.
    pub fn in_language(&self, language: &str) -> &str {
        self.0
            .get(language)
            .or_else(|| self.0.get(ENGLISH))
            .or_else(|| self.0.values().next())
            .map_or("", String::as_str)
    }

    /// The text in English, or else in any language that it has.
    pub fn english(&self) -> &str {
        self.in_language(ENGLISH)
    }

    /// Whether there is no text in any language.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether there is a text in this language.
    pub fn has(&self, language: &str) -> bool {
        self.0
            .get(language)
            .is_some_and(|text| !text.trim().is_empty())
    }
}

impl From<String> for Translated {
    fn from(text: String) -> Self {
        Self([(ENGLISH.to_owned(), text)].into_iter().collect_tree())
    }
}

impl Serialize for Translated {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0.get(ENGLISH) {
            Some(text) if self.0.len() == 1 => serializer.serialize_str(text),
            _ => self.0.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Translated {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader;

        impl<'de> Visitor<'de> for Reader {
            type Value = Translated;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a text, or texts by language such as `{en: Hello, ko: 안녕하세요}`")
            }

            fn visit_str<E: de::Error>(self, text: &str) -> Result<Translated, E> {
                Ok(text.to_owned().into())
            }

            // Like any other text of a scenario, it may look like a number or a boolean.
            fn visit_u64<E: de::Error>(self, value: u64) -> Result<Translated, E> {
                Ok(value.to_string().into())
            }

            fn visit_i64<E: de::Error>(self, value: i64) -> Result<Translated, E> {
                Ok(value.to_string().into())
            }

            fn visit_bool<E: de::Error>(self, value: bool) -> Result<Translated, E> {
                Ok(value.to_string().into())
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Translated, A::Error> {
                BTreeMap::deserialize(MapAccessDeserializer::new(map)).map(Translated)
            }
        }

        deserializer.deserialize_any(Reader)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for Translated {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Translated".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "description": "An English text, or texts by language: `{en: Hello, ko: 안녕하세요}`.",
            "anyOf": [
                {"type": "string"},
                {"type": "object", "additionalProperties": {"type": "string"}},
            ],
        })
    }
}

/// What a learner is asked to do. The goal is the `expect` of the scenario.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Lesson"))]
#[serde(default, deny_unknown_fields)]
pub(super) struct LessonFile {
    /// A name that stays when the title changes, such as `first-service`. Progress is kept under
    /// it.
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<String>,
    /// 1 by default. Raise it when you change goals, steps or cluster: work is marked by the
    /// revision that it was made for.
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<u32>,
    /// The number of its chapter in a course.
    #[serde(skip_serializing_if = "Option::is_none")]
    chapter: Option<u32>,
    /// The name of that chapter.
    #[serde(skip_serializing_if = "Translated::is_empty")]
    chapter_title: Translated,
    /// How many minutes a newcomer needs.
    #[serde(skip_serializing_if = "Option::is_none")]
    minutes: Option<u32>,
    /// The start is played until this time; then the learner types.
    #[serde(skip_serializing_if = "Option::is_none")]
    begins: Option<Duration>,
    /// The title in other languages than that of the scenario's `title`.
    #[serde(skip_serializing_if = "Translated::is_empty")]
    title: Translated,
    /// What the lesson is about, in Docker's terms; shown first.
    #[serde(skip_serializing_if = "Translated::is_empty")]
    concept: Translated,
    /// Lines that show the concept. They run on the cluster of the lesson, which then starts over.
    #[serde(skip_serializing_if = "String::is_empty")]
    demo: String,
    /// What to look at: a text for each command of `demo`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    captions: Vec<Translated>,
    /// What the learner has understood afterwards; shown once the lesson is solved.
    #[serde(skip_serializing_if = "Translated::is_empty")]
    idea: Translated,
    /// More about the concept, true of every solution; shown after the account of what has
    /// happened.
    #[serde(skip_serializing_if = "Translated::is_empty")]
    explanation: Translated,
    /// What has to be achieved.
    #[serde(skip_serializing_if = "Translated::is_empty")]
    task: Translated,
    /// Hints, each closer to the solution.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    hints: Vec<Translated>,
    /// Lines that solve the lesson. They prove it; what a learner types is never compared with
    /// them.
    #[serde(skip_serializing_if = "String::is_empty")]
    solution: String,
    /// Other ways to solve it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    also: Vec<String>,
    /// Lines with a typical mistake, which do not solve it.
    #[serde(skip_serializing_if = "String::is_empty")]
    wrong: String,
    /// For teachers: why learners make this mistake.
    #[serde(skip_serializing_if = "Translated::is_empty")]
    mistake: Translated,
    /// A question about what will happen, asked before the learner begins.
    #[serde(skip_serializing_if = "Option::is_none")]
    ask: Option<AskFile>,
    /// Offers the lesson as a game in the playground: the clock runs while the learner types.
    #[serde(skip_serializing_if = "Option::is_none")]
    countdown: Option<CountdownFile>,
    /// Nodes of which any may fail. The steps name one of them; the goals are also judged with each
    /// of the others in its place.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    any_of: Vec<String>,
    /// Kinds of answers whose verdicts `swarmlab lesson test` accepts, each with the reason:
    /// `waiting`, `late-mistake`, `fault`, `time-travel`, `other-image`, `missing-line`,
    /// `other-order`, `leaving`, `detach`, `looking`, `other-command`, `unknown-image`,
    /// `broken-check`, `side-effect`, `new-swarm`, `other-file`, `slow`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    exempt: BTreeMap<String, String>,
    /// `true`: what `free` does not name has to stay as it was, only well-known images and those
    /// under `images` exist, and no verdict rests on an assumption.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    closed: bool,
    /// What may change in a closed lesson: a kind, a name and properties, such as
    /// `service web replicas image`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    free: Vec<String>,
    /// The programs that images have in a closed lesson, beside a shell and its tools:
    /// `shop: [curl]`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    programs: BTreeMap<String, Vec<String>>,
    /// Stack files by the name of their stack. Deploying them on a fresh copy of the cluster has to
    /// reach the goals.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    stacks: BTreeMap<String, String>,
    /// In a hand-in: how many hints the learner has read.
    #[serde(skip_serializing_if = "Option::is_none")]
    hints_used: Option<u32>,
    /// In a hand-in: whether the learner has looked at the solution.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    solution_seen: bool,
}

impl LessonFile {
    pub(super) fn begins(&self) -> SimTime {
        SimTime(self.begins.map_or(0, |begins| begins.0))
    }
}

/// An event that the learner has to be ready for.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Countdown"))]
#[serde(deny_unknown_fields)]
struct CountdownFile {
    /// When it happens, such as `begins+1m`.
    to: Time,
    /// What happens, in a few words.
    text: Translated,
}

/// A question whose answers the simulator checks.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Question"))]
#[serde(default, deny_unknown_fields)]
struct AskFile {
    /// The question.
    question: Translated,
    /// The answers, of which one comes true.
    answers: Vec<AnswerFile>,
    /// Why it goes that way; shown after the answer, right or wrong.
    #[serde(skip_serializing_if = "Translated::is_empty")]
    because: Translated,
    /// Steps that are played for the question alone.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    steps: Vec<action::StepFile>,
}

/// An answer to a question.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "PossibleAnswer"))]
#[serde(default, deny_unknown_fields)]
struct AnswerFile {
    /// The answer.
    text: Translated,
    /// What is true if the answer is right.
    when: expect::ExpectFile,
}

/// What a scenario asks a learner to do.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Lesson {
    /// The number of its chapter in a course.
    pub chapter: Option<u32>,
    /// How many minutes a newcomer needs.
    pub minutes: Option<u32>,
    /// When the learner begins to type.
    pub begins: SimTime,
    /// The title in other languages than English.
    pub title: Translated,
    /// What the learner has understood afterwards.
    pub idea: Translated,
    /// What has to be achieved.
    pub task: Translated,
    /// Hints, each closer to the solution.
    pub hints: Vec<Translated>,
    /// Lines that solve the lesson.
    pub solution: String,
    /// Other ways to solve it.
    pub also: Vec<String>,
    /// Lines with a typical mistake.
    pub wrong: String,
    /// Why learners make this mistake.
    pub mistake: Translated,
    /// A question about what will happen.
    pub ask: Option<Question>,
    /// The deadline, if the lesson can be played against the clock.
    pub countdown: Option<Countdown>,
    pub(crate) id: Option<String>,
    pub(crate) revision: Option<u32>,
    pub(crate) concept: Translated,
    pub(crate) demo: String,
    pub(crate) explanation: Translated,
    /// Why the right answer to the question is right.
    pub(crate) because: Translated,
    /// The nodes of which any may be the one that fails.
    pub(crate) any_of: Vec<String>,
    /// The reasons for exemptions, by [`AnswerKind::key`].
    pub(crate) exempt: BTreeMap<String, String>,
    pub(crate) chapter_title: Translated,
    pub(crate) captions: Vec<Translated>,
    pub(crate) is_closed: bool,
    pub(crate) free: Vec<AllowedChange>,
    /// The programs of images, by name or repository.
    pub(crate) programs: BTreeMap<String, Vec<String>>,
    /// The files that are deployed afresh, by the name of their stack.
    pub(crate) stacks: BTreeMap<String, String>,
    /// The help that the learner has used, if the file is a hand-in.
    pub(crate) help: Option<HelpUsed>,
}

/// An event that the learner has to be ready for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Countdown {
    /// When it happens.
    pub to: SimTime,
    /// What happens.
    pub text: Translated,
}

/// A question whose answers the simulator checks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::struct_field_names, reason = "these are the keys of the file")]
pub struct Question {
    /// The question.
    pub question: Translated,
    /// The answers, each with what is true if it is right.
    pub answers: Vec<(Translated, Expectation)>,
    /// Steps that are played for the question alone.
    pub steps: Vec<Step>,
}

pub(super) fn from_file(
    file: &LessonFile,
    tree: Option<NodeRef<'_>>,
    steps: &[Step],
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> Lesson {
    let ask_tree = tree.and_then(|tree| tree.get("ask"));
    let ask = file
        .ask
        .as_ref()
        .map(|ask| question_from_file(ask, ask_tree, names, checker));
    let countdown = countdown_from_file(file, tree, checker);

    let because = file.ask.as_ref().map(|ask| ask.because.clone());
    let records_help = file.hints_used.is_some() || file.solution_seen;

    let mut lesson = Lesson {
        chapter: file.chapter,
        minutes: file.minutes,
        begins: file.begins(),
        title: file.title.clone(),
        idea: file.idea.clone(),
        task: file.task.clone(),
        hints: file.hints.clone(),
        solution: file.solution.clone(),
        also: file.also.clone(),
        wrong: file.wrong.clone(),
        mistake: file.mistake.clone(),
        ask,
        countdown,
        id: file.id.clone(),
        revision: file.revision,
        concept: file.concept.clone(),
        demo: file.demo.clone(),
        explanation: file.explanation.clone(),
        because: because.unwrap_or_default(),
        any_of: file.any_of.clone(),
        exempt: file.exempt.clone(),
        chapter_title: file.chapter_title.clone(),
        captions: file.captions.clone(),
        is_closed: file.closed,
        free: Vec::new(),
        programs: file.programs.clone(),
        stacks: file.stacks.clone(),
        help: records_help.then(|| HelpUsed {
            hint_count: file.hints_used.unwrap_or(0),
            has_seen_solution: file.solution_seen,
        }),
    };
    if let Some(tree) = tree {
        lesson.read_allowed_changes(tree, checker);
        lesson.check(steps, tree, names, checker);
    }
    lesson
}

fn question_from_file(
    file: &AskFile,
    tree: Option<NodeRef<'_>>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> Question {
    let subtree = |key: &str| tree.and_then(|tree| tree.get(key));
    let steps = step::from_file(&file.steps, subtree("steps"), names, None, checker);

    let mut answers = Vec::new();
    let answer_trees = subtree("answers").into_iter().flat_map(NodeRef::elements);
    for (answer, tree) in file.answers.iter().zip(answer_trees) {
        let expectation = expect::entry_from_file(&answer.when, tree.get("when"), names, checker);
        if let Some(expectation) = expectation {
            answers.push((answer.text.clone(), expectation));
        }
    }

    Question {
        question: file.question.clone(),
        answers,
        steps,
    }
}

fn countdown_from_file(
    lesson: &LessonFile,
    lesson_tree: Option<NodeRef<'_>>,
    checker: &mut Checker<'_>,
) -> Option<Countdown> {
    let countdown = lesson.countdown.as_ref()?;
    let span = lesson_tree?.get("countdown")?.value_span("to");

    let to = countdown.to.into_sim_time(span, checker);
    if to <= lesson.begins() {
        let message = "the countdown is over when the lesson begins";
        let help = "write a later time, such as `begins+1m`";
        checker.error_with_help(Code::EmptyRange, span, message, help);
    }

    Some(Countdown {
        to,
        text: countdown.text.clone(),
    })
}

fn question_to_file(ask: &Question, lesson: &Lesson, first_manager: &str) -> AskFile {
    AskFile {
        because: lesson.because.clone(),
        question: ask.question.clone(),
        answers: ask
            .answers
            .iter()
            .map(|(text, when)| AnswerFile {
                text: text.clone(),
                when: expect::to_file(when, first_manager),
            })
            .collect(),
        steps: ask
            .steps
            .iter()
            .map(|step| step::to_file(step, first_manager))
            .collect(),
    }
}

/// Converts a lesson back to its file form, without defaults.
pub(super) fn to_file(lesson: &Lesson, scenario: &ParsedScenario) -> LessonFile {
    // `any_of` is an error unless a step lets one of its nodes fail. A scenario that was cut short
    // may lack that step.
    let has_fault = lesson
        .failing_node(&scenario.steps, lesson.begins)
        .is_some();
    let any_of = if has_fault {
        lesson.any_of.clone()
    } else {
        Vec::new()
    };

    let ask = lesson
        .ask
        .as_ref()
        .map(|ask| question_to_file(ask, lesson, scenario.first_manager()));

    LessonFile {
        id: lesson.id.clone(),
        revision: lesson.revision,
        concept: lesson.concept.clone(),
        demo: lesson.demo.clone(),
        explanation: lesson.explanation.clone(),
        any_of,
        exempt: lesson.exempt.clone(),
        chapter_title: lesson.chapter_title.clone(),
        captions: lesson.captions.clone(),
        closed: lesson.is_closed,
        free: lesson.free.iter().map(ToString::to_string).collect(),
        programs: lesson.programs.clone(),
        stacks: lesson.stacks.clone(),
        hints_used: lesson.help.map(|it| it.hint_count),
        solution_seen: lesson.help.is_some_and(|it| it.has_seen_solution),
        chapter: lesson.chapter,
        minutes: lesson.minutes,
        begins: (lesson.begins != SimTime::ZERO).then(|| Duration(lesson.begins.as_nanos())),
        title: lesson.title.clone(),
        idea: lesson.idea.clone(),
        task: lesson.task.clone(),
        hints: lesson.hints.clone(),
        solution: lesson.solution.clone(),
        also: lesson.also.clone(),
        wrong: lesson.wrong.clone(),
        mistake: lesson.mistake.clone(),
        ask,
        countdown: lesson.countdown.as_ref().map(|countdown| CountdownFile {
            to: countdown.to.into(),
            text: countdown.text.clone(),
        }),
    }
}
