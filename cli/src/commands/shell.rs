//! `swarmlab shell`

mod clock;
mod editor;

use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::io::{self, IsTerminal as _, Write};
use std::path::Path;
use std::sync::Arc;

use rustyline::completion::{Completer, FilenameCompleter, Pair};
use rustyline::error::ReadlineError;
use rustyline::highlight::Highlighter;
use rustyline::hint::{Hinter, HistoryHinter};
use rustyline::history::FileHistory;
use rustyline::validate::Validator;
use rustyline::{CompletionType, Config, Context, Editor, Helper};
use swarmlab_core::console::{self, CallerRequest, Console};
use swarmlab_core::{escape, shell};

use crate::args::{Color, Shell};
use crate::exit_code::ExitCode;
use crate::files::Readers;
use crate::output::complain;
use crate::{files, input, output};
use clock::TerminalClock;

pub(crate) fn run(arguments: &Shell, color: Color) -> io::Result<ExitCode> {
    let beginning = |managers, workers| match arguments.machines {
        Some(count) => console::machines_beginning(count),
        None => console::session_beginning(managers, workers),
    };
    let Some(console) = input::console_from(&arguments.swarm, beginning, color)? else {
        return Ok(ExitCode::Input);
    };
    hold(console, &mut Unguided, arguments.strict)
}

/// Runs the lines that the user types, or those of a file or pipe.
pub(super) fn hold(console: Console, guide: &mut impl Guide, strict: bool) -> io::Result<ExitCode> {
    if io::stdin().is_terminal() {
        run_interactive(console, guide, strict)
    } else {
        transcribe(console, guide, strict)
    }
}

/// What accompanies a session, such as a lesson.
pub(super) trait Guide {
    /// The text above the first prompt.
    fn greeting(&self, console: &Console, is_terminal: bool) -> String;

    /// Runs a command of its own. `None` if the line is for the console.
    fn answer(&mut self, console: &mut Console, line: &str) -> Option<String>;

    /// What it says after a line for the console has run.
    fn comment(&mut self, console: &Console) -> String;

    /// Whether waiting at this prompt could spoil a lesson. Then only the swarm's work on the last
    /// command takes time.
    fn holds_clock(&self, _: &Console) -> bool {
        false
    }
}

/// Nothing: a session without a guide.
struct Unguided;

impl Guide for Unguided {
    fn greeting(&self, console: &Console, is_terminal: bool) -> String {
        if is_terminal {
            greeting(console)
        } else {
            String::new()
        }
    }

    fn answer(&mut self, _: &mut Console, _: &str) -> Option<String> {
        None
    }

    fn comment(&mut self, _: &Console) -> String {
        String::new()
    }
}

/// Runs a line with a guide.
fn guided(
    console: &mut Console,
    guide: &mut impl Guide,
    line: &str,
    clock: Option<&Arc<TerminalClock>>,
) -> io::Result<Next> {
    let mut out = output::stdout(Color::Auto);
    if let Some(text) = guide.answer(console, line.trim()) {
        write!(out, "{text}")?;
        out.flush()?;
        return Ok(Next::Line);
    }
    let next = match editor::called(line).filter(|_| !console.is_inside()) {
        Some((editor, operands)) => edit(console, &editor, &operands)?,
        None => enter(console, line, clock)?,
    };
    if !matches!(next, Next::Exit) {
        // On standard error, so that they change no transcript.
        for tip in console.take_tips() {
            complain!("hint: {tip}");
        }
        write!(out, "{}", guide.comment(console))?;
        out.flush()?;
    }
    Ok(next)
}

/// Runs a line that calls an editor.
fn edit(console: &mut Console, editor: &str, operands: &[String]) -> io::Result<Next> {
    let edited = match operands {
        [name] => bring_files(console, &format!("cat {}", shell::quoted(name)))
            .and_then(|()| editor::edit(console, editor, name).map_err(|why| why.to_string())),
        _ => Err(format!("usage: {editor} FILE")),
    };
    let Err(why) = edited else {
        return Ok(Next::Line);
    };
    writeln!(output::stdout(Color::Auto), "{editor}: {why}")?;
    Ok(Next::Failed)
}

/// What to do after a line.
pub(super) enum Next {
    Line,
    /// The line failed; go on unless `--strict`.
    Failed,
    Exit,
}

/// Runs a line, and saves or loads files if the console requests it.
///
/// There is a clock on a terminal, whose user is asked before a file is overwritten.
pub(super) fn enter(
    console: &mut Console,
    line: &str,
    clock: Option<&Arc<TerminalClock>>,
) -> io::Result<Next> {
    let mut out = output::stdout(Color::Auto);
    if let Err(why) = bring_files(console, line) {
        writeln!(out, "{why}")?;
        out.flush()?;
        return Ok(Next::Failed);
    }
    let mut answer = match clock {
        Some(clock) => console.type_line_at(line, clock.clone()),
        None => console.type_line(line),
    };
    // What the line has printed before it asks for a file or ends the session.
    output::write_shown(&mut out, &std::mem::take(&mut answer.text))?;
    out.flush()?;
    match answer.request.take() {
        None => {}
        Some(CallerRequest::Exit) => return Ok(Next::Exit),
        Some(CallerRequest::Save {
            path,
            text,
            overwrites,
        }) => {
            if !overwrites
                && Path::new(&path).exists()
                && (clock.is_none() || !ask_to_overwrite(&path)?)
            {
                answer.text = format!("{path} exists; `save! {path}` overwrites it\n");
                answer.exit_code = 1;
            } else if let Err(error) =
                files::write_for(Readers::of(&console.saved()), Path::new(&path), &text)
            {
                (answer.text, answer.exit_code) = (format!("{error}\n"), 1);
            } else {
                answer.text = format!("saved in {path}\n");
            }
        }
        Some(CallerRequest::Load { path }) => match files::read_scenario(Path::new(&path)) {
            Ok(text) => {
                answer = console.load_with(&text, &path, &mut |scenario| {
                    input::bring_files(scenario, Path::new(&path)).map_err(|why| why.to_string())
                });
            }
            Err(error) => (answer.text, answer.exit_code) = (format!("{error}\n"), 1),
        },
    }
    output::write_shown(&mut out, &answer.text)?;
    out.flush()?;
    Ok(if answer.exit_code == 0 {
        Next::Line
    } else {
        Next::Failed
    })
}

/// Gives the console the local files that a line reads, as if they had been copied to the nodes.
fn bring_files(console: &mut Console, line: &str) -> Result<(), String> {
    let (mut asked, mut loader) = (BTreeSet::new(), input::loader());
    // A stack file can name further files, so look again after each one.
    while let Some(name) = input::first_new(console.files_of(line), &mut asked) {
        let text = if console.is_typed(line, &name) {
            loader.trust(Path::new(&name));
            loader.read_typed(&name)
        } else {
            loader.read(&name)
        };
        if let Some(text) = text.map_err(|why| why.for_program())? {
            console.try_bring(line, &name, &text)?;
        }
    }
    Ok(())
}

/// Runs the lines of a file or a pipe, and echoes them, so that the output is a complete
/// transcript.
fn transcribe(mut console: Console, guide: &mut impl Guide, strict: bool) -> io::Result<ExitCode> {
    let greeting = guide.greeting(&console, false);
    write!(output::stdout(Color::Auto), "{greeting}")?;
    let mut pending = String::new();
    for line in files::lines(io::stdin().lock()) {
        let line = line?;
        writeln!(
            output::stdout(Color::Auto),
            "{}{line}",
            prompt(&console, &pending)
        )?;
        pending.push_str(&line);
        if is_open(&pending) {
            pending.push('\n');
            continue;
        }
        match guided(&mut console, guide, &std::mem::take(&mut pending), None)? {
            Next::Failed if strict => return Ok(ExitCode::Failed),
            Next::Line | Next::Failed => {}
            Next::Exit => return Ok(ExitCode::Ok),
        }
    }
    // Run an unfinished command too, so that its syntax error is reported.
    if !pending.is_empty() {
        let next = guided(&mut console, guide, &pending, None)?;
        if strict && matches!(next, Next::Failed) {
            return Ok(ExitCode::Failed);
        }
    }
    Ok(ExitCode::Ok)
}

/// Whether a command continues on the next line: after a backslash, or inside quotes, a loop or a
/// here-document.
fn is_open(line: &str) -> bool {
    line.ends_with('\\')
        || ((shell::is_script(line) || line.contains(['|', '&', ';']))
            && shell::parse(line).is_err_and(|error| error.is_incomplete))
}

fn prompt(console: &Console, pending: &str) -> String {
    if pending.is_empty() {
        // rustyline prints the prompt without going through `output`, so escape it here.
        escape::terminal(&console.prompt()).into_owned()
    } else {
        "> ".to_owned()
    }
}

/// The text above the first prompt.
fn greeting(console: &Console) -> String {
    let script = console.source();
    let first = if script.steps.is_empty() {
        "Type docker commands, such as\n`docker service create --name web --replicas 3 nginx`."
    } else {
        "`run until quiet` plays the scenario;\ndocker commands can be typed at any moment."
    };
    let nodes = match script.nodes.len() {
        1 => "one node".to_owned(),
        count => format!("{count} nodes"),
    };
    let cluster = if script.steps.is_empty() && script.nodes.iter().all(|node| !node.joined) {
        format!(
            "Docker on {nodes}, and no swarm yet. `docker swarm init` creates one;\n`ssh NODE` logs in to a node."
        )
    } else {
        format!("A simulated swarm of {nodes}. {first}")
    };
    format!(
        "{cluster}\n\
         `help` lists the other commands, Tab completes, Ctrl-D leaves.\n"
    )
}

/// Runs the lines typed at a terminal.
fn run_interactive(console: Console, guide: &mut impl Guide, strict: bool) -> io::Result<ExitCode> {
    let clock = Arc::new(TerminalClock::new(&console));
    let pressed = Arc::clone(&clock);
    // The line editor handles Ctrl-C while a line is typed; this handles it while a command runs.
    ctrlc::set_handler(move || pressed.interrupt()).map_err(io::Error::other)?;
    let greeting = format!(
        "{}\n{}",
        clock.greeting(guide.holds_clock(&console)),
        guide.greeting(&console, true)
    );
    // Complete as bash does: the common prefix first, then a list.
    let config = Config::builder().completion_type(CompletionType::List);
    let editor = Editor::with_config(config.build());
    let mut editor: Editor<LineEditorHelper, FileHistory> = editor.map_err(io::Error::other)?;
    editor.set_helper(Some(LineEditorHelper {
        console: RefCell::new(console),
        clock: Arc::clone(&clock),
        hinter: HistoryHinter::new(),
        files: FilenameCompleter::new(),
    }));
    let history = files::state("history");
    if let Some(path) = &history {
        // The file does not exist on first use.
        let _ = editor.load_history(path);
    }
    let mut out = output::stdout(Color::Auto);
    write!(out, "{greeting}")?;
    out.flush()?;
    let mut pending = String::new();
    let mut code = ExitCode::Ok;
    while let Some(typist) = editor.helper() {
        let prompt = prompt(&typist.console.borrow(), &pending);
        clock.start(
            &typist.console.borrow(),
            guide.holds_clock(&typist.console.borrow()),
        );
        let read = editor.readline(&prompt);
        if let Some(typist) = editor.helper_mut() {
            clock.catch_up(typist.console.get_mut());
        }
        match read {
            Ok(line) => {
                pending.push_str(&line);
                if is_open(&pending) {
                    pending.push('\n');
                    continue;
                }
                let line = std::mem::take(&mut pending);
                let _ = editor.add_history_entry(&line);
                let Some(typist) = editor.helper_mut() else {
                    break;
                };
                match guided(typist.console.get_mut(), guide, &line, Some(&clock))? {
                    Next::Failed if strict => {
                        code = ExitCode::Failed;
                        break;
                    }
                    Next::Line | Next::Failed => {}
                    Next::Exit => break,
                }
            }
            // Ctrl-C discards the line, as in any shell.
            Err(ReadlineError::Interrupted) => pending.clear(),
            // Ctrl-D leaves a container or an ssh connection first.
            Err(ReadlineError::Eof)
                if editor
                    .helper()
                    .is_some_and(|it| it.console.borrow().is_nested()) =>
            {
                if let Some(typist) = editor.helper_mut() {
                    typist.console.get_mut().type_line("exit");
                }
            }
            Err(ReadlineError::Eof) => break,
            Err(error) => return Err(io::Error::other(error)),
        }
    }
    if let Some(path) = &history {
        if let Some(folder) = path.parent() {
            let _ = std::fs::create_dir_all(folder);
        }
        let _ = editor.save_history(path);
    }
    Ok(code)
}

/// Asks the user whether to overwrite a file.
fn ask_to_overwrite(path: &str) -> io::Result<bool> {
    let mut out = output::stdout(Color::Auto);
    write!(out, "{path} is there already. Overwrite it? [y/N] ")?;
    out.flush()?;
    let mut reply = String::new();
    io::stdin().read_line(&mut reply)?;
    Ok(matches!(reply.trim(), "y" | "Y" | "yes"))
}

/// The helper of the line editor: completion and hints.
struct LineEditorHelper {
    /// Time passes in it before a completion, for which the editor lends it only to read.
    console: RefCell<Console>,
    clock: Arc<TerminalClock>,
    hinter: HistoryHinter,
    files: FilenameCompleter,
}

impl Helper for LineEditorHelper {}
impl Validator for LineEditorHelper {}

impl Completer for LineEditorHelper {
    type Candidate = Pair;

    fn complete(
        &self,
        line: &str,
        cursor: usize,
        _: &Context<'_>,
    ) -> rustyline::Result<(usize, Vec<Pair>)> {
        if ["load ", "save ", "save! "]
            .iter()
            .any(|word| line.starts_with(word))
        {
            return self.files.complete_path(line, cursor);
        }
        self.clock.catch_up(&mut self.console.borrow_mut());
        let found = self.console.borrow().complete(line, cursor);
        // Add a space after a unique completion, so that the next word can be typed.
        let end = match found.words.as_slice() {
            [word] if !word.ends_with('=') => " ",
            _ => "",
        };
        let words = found.words.into_iter();
        let pairs = words.map(|word| Pair {
            replacement: format!("{word}{end}"),
            display: word,
        });
        Ok((found.range.start, pairs.collect()))
    }
}

impl Hinter for LineEditorHelper {
    type Hint = String;

    fn hint(&self, line: &str, cursor: usize, context: &Context<'_>) -> Option<String> {
        self.hinter.hint(line, cursor, context)
    }
}

impl Highlighter for LineEditorHelper {
    fn highlight_hint<'h>(&self, hint: &'h str) -> Cow<'h, str> {
        let dim = anstyle::Style::new().dimmed();
        Cow::Owned(format!("{dim}{hint}{dim:#}"))
    }
}
