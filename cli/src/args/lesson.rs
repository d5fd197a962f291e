//! Arguments of `swarmlab lesson`, `learn` and `mark`.

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};

pub(super) const LEARN: &str = "\
Examples:
  swarmlab learn                     list the lessons
  swarmlab learn first-service       begin a lesson
  swarmlab learn my-lesson.yaml      a lesson of your own

In a lesson, type docker commands. After each line you read whether the lesson is solved, or what is
missing. `hint`, `exercise`, `goal`, `solution`, `undo`, `reset` and `next` help.
`vi FILE` and `nano FILE` open $EDITOR.
Solved lessons are kept in $XDG_STATE_HOME/swarmlab/lessons.json.";

pub(super) const MARK: &str = "\
Learners hand in what `save FILE` writes in a lesson, or the file that the playground saves.

Examples:
  swarmlab mark handed-in/*.yaml
  swarmlab mark --lesson my-lesson.yaml --format csv handed-in/*.yaml > marks.csv

The goals are those of the lesson, not those in the files: what was typed is played again. A file is
marked by the revision of the lesson that it was made for.

Exit codes:
  0  every file was marked
  1  at least one file could not be marked; the others were
  2  invalid arguments";

#[derive(Debug, Args)]
pub(crate) struct Lesson {
    #[command(subcommand)]
    pub(crate) command: LessonCommand,
}

#[derive(Debug, Subcommand)]
pub(crate) enum LessonCommand {
    /// Check that right answers solve a lesson, and wrong ones do not
    Test(LessonTest),
}

#[derive(Debug, Args)]
pub(crate) struct LessonTest {
    /// Lesson files; default: the built-in ones
    #[arg(value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    /// Number of random seeds; each gives a placement that SwarmKit could have chosen
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    pub(crate) seeds: u32,
    /// Fail for warnings too: wrong verdicts on generated answers, and missing translations
    #[arg(long)]
    pub(crate) strict: bool,
    #[command(flatten)]
    pub(crate) limits: super::Limits,
}

#[derive(Debug, Args)]
pub(crate) struct Learn {
    /// Name or file of the lesson; default: list them
    #[arg(value_name = "LESSON")]
    pub(crate) lesson: Option<String>,
    /// Language of the texts, such as en or ko; default: from the locale
    #[arg(long, value_name = "CODE")]
    pub(crate) language: Option<String>,
    #[command(flatten)]
    pub(crate) limits: super::Limits,
}

#[derive(Debug, Args)]
pub(crate) struct Mark {
    /// Files that learners hand in
    #[arg(required = true, value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    /// Lesson files; default: the built-in ones
    #[arg(long, value_name = "FILE")]
    pub(crate) lesson: Vec<PathBuf>,
    /// Output format
    #[arg(long, value_enum, default_value_t = MarkFormat::Text)]
    pub(crate) format: MarkFormat,
    #[command(flatten)]
    pub(crate) limits: super::Limits,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum MarkFormat {
    /// A table of learner by lesson.
    Text,
    /// One CSV record per goal of each file.
    Csv,
    /// One JSON array.
    Json,
}
