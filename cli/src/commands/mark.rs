//! `swarmlab mark`

use std::io::{self, Write as _};
use std::path::PathBuf;

use swarmlab_core::course::marks::{self, Mark, MarkedSession};
use swarmlab_core::course::{Exercise, Goal, GoalState};
use swarmlab_core::escape::cell;
use swarmlab_core::report::document::{Document, DocumentPart, ListItem, Rating, Table, text};

use crate::args::{self, Color, MarkFormat};
use crate::exit_code::ExitCode;
use crate::output::complain;
use crate::{files, lessons, many, output, report};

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
        // The playground gives every learner's file the same name; then the folders tell them
        // apart.
        let is_namesake = |other: &PathBuf| other != path && other.file_stem() == path.file_stem();
        let name = path
            .file_stem()
            .filter(|_| !arguments.files.iter().any(is_namesake));
        let name = name.unwrap_or(path.as_os_str());
        let name = name.to_string_lossy();
        match files::read_at_most(path, marks::session_bytes_max(budget)) {
            Ok(Some(text)) => MarkedSession::of(&name, &text, &lessons, "en", budget),
            Ok(None) => Mark::too_large(&name, budget).into(),
            Err(error) => Mark::unmarked(&name, error.to_string()).into(),
        }
    });
    MarkedSession::compare(&mut sessions);
    let mut out = output::stdout(color);
    match arguments.format {
        MarkFormat::Text => {
            let mut document = document(&sessions, &lessons);
            document.parts.extend(copies(&sessions));
            document.parts.extend(not_simulated(&sessions));
            write!(out, "{}", text(&document, report::width()))?;
        }
        MarkFormat::Json => {
            let value = serde_json::to_value(&sessions).map_err(io::Error::other)?;
            writeln!(out, "{value:#}")?;
        }
        MarkFormat::Csv => {
            write_csv(&mut out, &sessions)?;
            for session in &sessions {
                for what in &session.not_simulated {
                    complain!("swarmlab: {}: {what}", session.mark.name);
                }
            }
        }
    }
    out.flush()?;
    Ok(if sessions.iter().all(|it| it.mark.lesson.is_some()) {
        ExitCode::Ok
    } else {
        ExitCode::Failed
    })
}

/// The marks as a document: a row for each file with a column for each goal, then what is not
/// reached.
fn document(sessions: &[MarkedSession], lessons: &[Exercise]) -> Document {
    let marks: Vec<&Mark> = sessions.iter().map(|it| &it.mark).collect();
    let mut table = Table::new(&["name", "lesson", "#goals", "#lines", "help"]);
    let goal_count = marks.iter().map(|mark| mark.goals.len()).max().unwrap_or(0);
    table
        .columns
        .extend((1..=goal_count).map(|number| (format!("goal {number}"), false)));
    let mut items = Vec::new();
    for session @ MarkedSession { mark, .. } in sessions {
        let missing = mark.goals.iter();
        let missing: Vec<&Goal> = missing
            .filter(|goal| goal.state != GoalState::Reached)
            .collect();
        let reached = mark.goals.len() - missing.len();
        let signs = (0..goal_count).map(|index| match mark.goals.get(index) {
            Some(goal) if goal.state == GoalState::Reached => "✓".to_owned(),
            Some(_) => "✗".to_owned(),
            None => String::new(),
        });
        let cells = [
            mark.name.clone(),
            lesson_name(mark, lessons),
            format!("{reached} of {}", mark.goals.len()),
            mark.lines.to_string(),
            help(session),
        ];
        table.row(cells.into_iter().chain(signs));
        let mut whys = Vec::from_iter(mark.error.clone());
        for goal in missing {
            for why in goal
                .differences
                .iter()
                .chain(goal.differences.is_empty().then_some(&goal.why))
            {
                if !whys.contains(why) {
                    whys.push(why.clone());
                }
            }
        }
        if !whys.is_empty() {
            items.push(ListItem::judged(Rating::Bad, &mark.name).with(whys));
        }
    }
    let solved = marks.iter().filter(|mark| mark.is_solved()).count();
    let mut parts = vec![DocumentPart::Table(table)];
    if !items.is_empty() {
        parts.push(DocumentPart::Heading("Not reached".to_owned()));
        parts.push(DocumentPart::List(items));
    }
    Document {
        title: "Marks".to_owned(),
        headline: format!("{solved} of {} are solved.", marks.len()),
        verdict: if solved == marks.len() {
            Rating::Good
        } else {
            Rating::Warning
        },
        parts,
        cases: Vec::new(),
    }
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
    let items = sessions.iter().filter_map(|it| {
        let (name, other) = (&it.mark.name, it.same_lines_as.as_ref()?);
        let text = match &it.identical_to {
            Some(other) => {
                format!("{name} is identical to {other}: the same lines at the same times")
            }
            None => format!("{name} has the same lines as {other}, at other times"),
        };
        Some(ListItem::judged(Rating::Warning, &text))
    });
    let items: Vec<ListItem> = items.collect();
    if items.is_empty() {
        return Vec::new();
    }
    let heading = "Identical work (short solutions can be alike by chance)".to_owned();
    vec![DocumentPart::Heading(heading), DocumentPart::List(items)]
}

/// The section with the commands that the simulation has not followed to their end.
fn not_simulated(sessions: &[MarkedSession]) -> Vec<DocumentPart> {
    let sessions = sessions.iter().filter(|it| !it.not_simulated.is_empty());
    let items: Vec<ListItem> = sessions
        .map(|it| ListItem::judged(Rating::Warning, &it.mark.name).with(it.not_simulated.clone()))
        .collect();
    if items.is_empty() {
        return Vec::new();
    }
    let heading = DocumentPart::Heading("Over a limit, or not simulated".to_owned());
    vec![heading, DocumentPart::List(items)]
}

/// The title of the lesson of a mark, with its revision if there is a newer one.
fn lesson_name(mark: &Mark, lessons: &[Exercise]) -> String {
    let (Some(title), Some(revision)) = (&mark.lesson, mark.revision) else {
        return "not marked".to_owned();
    };
    let is_same = |it: &&Exercise| match &mark.id {
        Some(id) => it.id() == Some(id),
        None => it.source().title.as_ref() == Some(title),
    };
    if lessons
        .iter()
        .filter(is_same)
        .any(|it| it.revision() > revision)
    {
        format!("{title} (revision {revision})")
    } else {
        title.clone()
    }
}

/// A record for each goal of each file.
fn write_csv(out: &mut impl io::Write, sessions: &[MarkedSession]) -> io::Result<()> {
    let mut csv = csv::Writer::from_writer(out);
    csv.write_record([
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
    ])?;
    for session @ MarkedSession { mark, .. } in sessions {
        let of_file = [
            session.hints_used.map(|it| it.to_string()),
            session
                .solution_seen
                .map(|it| if it { "yes" } else { "no" }.to_owned()),
            session.identical_to.as_deref().map(|it| cell(it).into()),
            session.same_lines_as.as_deref().map(|it| cell(it).into()),
        ]
        .map(Option::unwrap_or_default);
        let mut write = |cells: [&str; 8]| {
            csv.write_record(cells.into_iter().chain(of_file.iter().map(String::as_str)))
        };
        let (name, lines) = (cell(&mark.name), mark.lines.to_string());
        let lesson = cell(mark.lesson.as_deref().unwrap_or_default());
        let revision = mark.revision.map(|it| it.to_string()).unwrap_or_default();
        if let Some(error) = &mark.error {
            write([&name, &lesson, &lines, "", "no", &cell(error), "", ""])?;
        }
        for goal in &mark.goals {
            let is_reached = goal.state == GoalState::Reached;
            let (reached, why) = if is_reached {
                ("yes", "")
            } else {
                ("no", &*goal.why)
            };
            let number = (goal.index + 1).to_string();
            let differences = goal.differences.join(" ");
            write([
                &name,
                &lesson,
                &lines,
                &number,
                reached,
                &cell(why),
                &revision,
                &cell(&differences),
            ])?;
        }
    }
    csv.flush()
}
