//! `swarmlab mark`

use std::borrow::Cow;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use swarmlab_core::internal::course::marks::{self, Mark, MarkedSession};
use swarmlab_core::internal::course::{Exercise, GoalState};
use swarmlab_core::internal::escape::cell;
use swarmlab_core::internal::report::document::{
    Document, DocumentPart, ListItem, Rating, Table, text,
};

use crate::args::{self, Color, MarkFormat};
use crate::exit_code::ExitCode;
use crate::output::complain;
use crate::{files, lessons, many, output, report};

/// Marks saved sessions against the lessons of `--lesson`, or else the built-in ones. Fails if a
/// file cannot be marked, but not if its lesson is unsolved.
pub(crate) fn run(arguments: &args::Mark, color: Color) -> io::Result<ExitCode> {
    let mut lessons: Vec<Exercise> = Vec::new();
    for path in &arguments.lesson {
        match lessons::read(path, color)? {
            Some(lesson) => lessons.push(lesson.exercise),
            None => return Ok(ExitCode::Input),
        }
    }
    if lessons.is_empty() {
        lessons = lessons::all_revisions();
    }

    let budget = arguments.limits.budget().for_lesson();
    let mut sessions = many::map(&arguments.files, |path| {
        let name = session_name(path, &arguments.files);
        match files::read_at_most(path, marks::session_bytes_max(budget)) {
            Ok(Some(text)) => MarkedSession::of(&name, &text, &lessons, "en", budget),
            Ok(None) => Mark::too_large(&name, budget).into(),
            Err(error) => Mark::unmarked(&name, error.to_string()).into(),
        }
    });
    // Notes in each session whether another one has the same lines.
    MarkedSession::compare(&mut sessions);
    print_marks(&sessions, &lessons, arguments, color)?;

    let is_all_marked = sessions.iter().all(|session| session.mark.lesson.is_some());
    Ok(ExitCode::ok_if(is_all_marked))
}

fn print_marks(
    sessions: &[MarkedSession],
    lessons: &[Exercise],
    arguments: &args::Mark,
    color: Color,
) -> io::Result<()> {
    let mut out = output::stdout(color);
    match arguments.format {
        MarkFormat::Text => {
            let document = document(sessions, lessons);
            write!(out, "{}", text(&document, report::width()))?;
        }
        MarkFormat::Json => {
            let value = serde_json::to_value(sessions).map_err(io::Error::other)?;
            writeln!(out, "{value:#}")?;
        }
        MarkFormat::Csv => {
            write_csv(&mut out, sessions)?;
            eprint_not_simulated(sessions);
        }
    }
    out.flush()
}

/// Names a session after its file. The playground gives every learner's file the same name; then
/// the whole path tells them apart.
fn session_name<'p>(path: &'p Path, paths: &[PathBuf]) -> Cow<'p, str> {
    let has_namesake = paths
        .iter()
        .any(|other| other != path && other.file_stem() == path.file_stem());
    match path.file_stem() {
        Some(stem) if !has_namesake => stem.to_string_lossy(),
        _ => path.to_string_lossy(),
    }
}

/// The marks as a document: a table, followed by sections on the files that need a closer look.
fn document(sessions: &[MarkedSession], lessons: &[Exercise]) -> Document {
    let mut parts = vec![DocumentPart::Table(table(sessions, lessons))];
    parts.extend(not_reached(sessions));
    parts.extend(copies(sessions));
    parts.extend(not_simulated(sessions));

    let solved = sessions.iter().filter(|it| it.mark.is_solved()).count();
    Document {
        title: "Marks".to_owned(),
        headline: format!("{solved} of {} are solved.", sessions.len()),
        verdict: if solved == sessions.len() {
            Rating::Good
        } else {
            Rating::Warning
        },
        parts,
        cases: Vec::new(),
    }
}

/// A row for each file, with a column for each goal.
fn table(sessions: &[MarkedSession], lessons: &[Exercise]) -> Table {
    let goal_count = sessions
        .iter()
        .map(|session| session.mark.goals.len())
        .max()
        .unwrap_or(0);
    let goal_headings: Vec<String> = (1..=goal_count)
        .map(|number| format!("goal {number}"))
        .collect();
    // A leading `#` marks a column of numbers.
    let mut headings = vec!["name", "lesson", "#goals", "#lines", "help"];
    headings.extend(goal_headings.iter().map(String::as_str));
    let mut table = Table::new(&headings);

    for session in sessions {
        table.row(table_row(session, lessons, goal_count));
    }
    table
}

/// Returns the cells of a file, with `goal_count` of them for goals.
fn table_row(session: &MarkedSession, lessons: &[Exercise], goal_count: usize) -> Vec<String> {
    let mark = &session.mark;
    let reached = mark
        .goals
        .iter()
        .filter(|goal| goal.state == GoalState::Reached)
        .count();
    let cells = [
        mark.name.clone(),
        lesson_name(mark, lessons),
        format!("{reached} of {}", mark.goals.len()),
        mark.lines.to_string(),
        help(session),
    ];
    let signs = (0..goal_count).map(|index| match mark.goals.get(index) {
        Some(goal) if goal.state == GoalState::Reached => "✓".to_owned(),
        Some(_) => "✗".to_owned(),
        // The lesson of another file has more goals.
        None => String::new(),
    });
    cells.into_iter().chain(signs).collect()
}

/// A list under a heading, or nothing if the list is empty.
fn section(heading: &str, items: Vec<ListItem>) -> Vec<DocumentPart> {
    if items.is_empty() {
        return Vec::new();
    }
    vec![
        DocumentPart::Heading(heading.to_owned()),
        DocumentPart::List(items),
    ]
}

/// The section with the files that do not solve their lesson.
fn not_reached(sessions: &[MarkedSession]) -> Vec<DocumentPart> {
    let mut items = Vec::new();
    for MarkedSession { mark, .. } in sessions {
        let reasons = reasons_unsolved(mark);
        if !reasons.is_empty() {
            items.push(ListItem::judged(Rating::Bad, &mark.name).with(reasons));
        }
    }
    section("Not reached", items)
}

/// Returns the error of a mark and why its goals are not reached, each reason once.
fn reasons_unsolved(mark: &Mark) -> Vec<String> {
    let mut reasons = Vec::from_iter(mark.error.clone());
    for goal in &mark.goals {
        if goal.state == GoalState::Reached {
            continue;
        }

        let goal_reasons = if goal.differences.is_empty() {
            std::slice::from_ref(&goal.why)
        } else {
            &goal.differences
        };
        for reason in goal_reasons {
            if !reasons.contains(reason) {
                reasons.push(reason.clone());
            }
        }
    }
    reasons
}

/// The help that a learner has asked for.
fn help(session: &MarkedSession) -> String {
    let hints = match (session.hints_used, session.solution_seen) {
        (None, _) if session.mark.lesson.is_none() => return String::new(),
        (None, _) => return "unknown".to_owned(),
        (Some(0), Some(true)) => return "solution".to_owned(),
        (Some(0), _) => "none".to_owned(),
        (Some(1), _) => "1 hint".to_owned(),
        (Some(count), _) => format!("{count} hints"),
    };
    if session.solution_seen == Some(true) {
        hints + ", solution"
    } else {
        hints
    }
}

/// The section with the files that have the same lines as another.
fn copies(sessions: &[MarkedSession]) -> Vec<DocumentPart> {
    let items = sessions.iter().filter_map(|session| {
        let name = &session.mark.name;
        let other = session.same_lines_as.as_ref()?;
        let text = match &session.identical_to {
            Some(other) => {
                format!("{name} is identical to {other}: the same lines at the same times")
            }
            None => format!("{name} has the same lines as {other}, at other times"),
        };
        Some(ListItem::judged(Rating::Warning, &text))
    });
    let heading = "Identical work (short solutions can be alike by chance)";
    section(heading, items.collect())
}

/// The section with the commands that the simulation has not followed to their end.
fn not_simulated(sessions: &[MarkedSession]) -> Vec<DocumentPart> {
    let items = sessions
        .iter()
        .filter(|session| !session.not_simulated.is_empty())
        .map(|session| {
            ListItem::judged(Rating::Warning, &session.mark.name)
                .with(session.not_simulated.clone())
        });
    section("Over a limit, or not simulated", items.collect())
}

/// Writes the commands of [`not_simulated`] to standard error, since CSV has no place for them.
fn eprint_not_simulated(sessions: &[MarkedSession]) {
    for session in sessions {
        for what in &session.not_simulated {
            complain!("swarmlab: {}: {what}", session.mark.name);
        }
    }
}

/// The title of the lesson of a mark, with its revision if there is a newer one.
fn lesson_name(mark: &Mark, lessons: &[Exercise]) -> String {
    let (Some(title), Some(revision)) = (&mark.lesson, mark.revision) else {
        return "not marked".to_owned();
    };

    let is_same_lesson = |lesson: &Exercise| match &mark.id {
        Some(id) => lesson.id() == Some(id),
        None => lesson.source().title.as_ref() == Some(title),
    };
    let has_newer_revision = lessons
        .iter()
        .any(|lesson| is_same_lesson(lesson) && lesson.revision() > revision);
    if has_newer_revision {
        format!("{title} (revision {revision})")
    } else {
        title.clone()
    }
}

const CSV_COLUMNS: [&str; 12] = [
    "name",
    "lesson",
    "lines",
    "goal",
    "reached",
    "why",
    "revision",
    "differences",
    "hints_used",
    "solution_seen",
    "identical_to",
    "same_lines_as",
];

/// The cells that differ between the CSV records of one file.
#[derive(Default)]
struct GoalCells<'m> {
    number: Option<usize>,
    is_reached: bool,
    why: &'m str,
    revision: String,
    differences: &'m [String],
}

/// Writes a record for each goal of each file, and one for the error of a file.
fn write_csv(out: &mut impl io::Write, sessions: &[MarkedSession]) -> io::Result<()> {
    let mut csv = csv::Writer::from_writer(out);
    csv.write_record(CSV_COLUMNS)?;

    for session in sessions {
        let mark = &session.mark;
        if let Some(error) = &mark.error {
            let cells = GoalCells {
                why: error,
                ..GoalCells::default()
            };
            csv.write_record(csv_record(session, cells))?;
        }

        for goal in &mark.goals {
            let is_reached = goal.state == GoalState::Reached;
            let cells = GoalCells {
                number: Some(goal.index + 1),
                is_reached,
                why: if is_reached { "" } else { &goal.why },
                revision: or_empty(mark.revision),
                differences: &goal.differences,
            };
            csv.write_record(csv_record(session, cells))?;
        }
    }
    csv.flush()
}

/// Returns the cells of a record, in the order of [`CSV_COLUMNS`].
fn csv_record(session: &MarkedSession, goal: GoalCells<'_>) -> [String; CSV_COLUMNS.len()] {
    let mark = &session.mark;
    [
        cell(&mark.name).into_owned(),
        or_empty(mark.lesson.as_deref().map(cell)),
        mark.lines.to_string(),
        or_empty(goal.number),
        yes_or_no(goal.is_reached).to_owned(),
        cell(goal.why).into_owned(),
        goal.revision,
        cell(&goal.differences.join(" ")).into_owned(),
        or_empty(session.hints_used),
        or_empty(session.solution_seen.map(yes_or_no)),
        or_empty(session.identical_to.as_deref().map(cell)),
        or_empty(session.same_lines_as.as_deref().map(cell)),
    ]
}

fn or_empty(value: Option<impl ToString>) -> String {
    value.map(|it| it.to_string()).unwrap_or_default()
}

fn yes_or_no(is_true: bool) -> &'static str {
    if is_true { "yes" } else { "no" }
}
