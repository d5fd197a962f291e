//! `swarmlab shell`

mod clock;
mod editor;

use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::io::{self, IsTerminal as _, Write};
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;

use rustyline::completion::{Completer, FilenameCompleter, Pair};
use rustyline::error::ReadlineError;
use rustyline::highlight::Highlighter;
use rustyline::hint::{Hinter, HistoryHinter};
use rustyline::history::FileHistory;
use rustyline::validate::Validator;
use rustyline::{CompletionType, Config, Context, Editor, Helper};
use swarmlab_core::internal::console::{self, CallerRequest, Console};
use swarmlab_core::internal::mask::Audience;
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::internal::{escape, shell};
use swarmlab_core::scenario::ParsedScenario;

use crate::args::{Color, Shell};
use crate::exit_code::ExitCode;
use crate::output::{SafeStdout, complain};
use crate::{files, input, output, placeholders, session};
use clock::TerminalClock;
use editor::EditorCall;

pub(crate) fn run(arguments: &Shell, color: Color) -> io::Result<ExitCode> {
    let beginning = |managers, workers| match arguments.machines {
        Some(count) => console::machines_beginning(count),
        None => console::session_beginning(managers, workers),
    };
    let Some(console) = session::start(&arguments.swarm, beginning, None, color)? else {
        return Ok(ExitCode::Input);
    };

    let on_failure = if arguments.strict {
        OnFailedLine::Stop
    } else {
        OnFailedLine::Continue
    };
    run_session(console, &mut Unguided, on_failure)
}

/// What a session does after a line has failed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OnFailedLine {
    Continue,
    /// The session ends with a failure, as `--strict` asks.
    Stop,
}

/// Runs the lines that the user types, or those of a file or pipe.
pub(super) fn run_session(
    console: Console,
    guide: &mut impl Guide,
    on_failure: OnFailedLine,
) -> io::Result<ExitCode> {
    if io::stdin().is_terminal() {
        run_interactive(console, guide, on_failure)
    } else {
        transcribe(console, guide, on_failure)
    }
}

/// Where the lines of a session come from.
#[derive(Clone, Copy)]
pub(super) enum LineSource {
    Terminal,
    FileOrPipe,
}

/// What accompanies a session, such as a lesson.
pub(super) trait Guide {
    /// The text above the first prompt.
    fn greeting(&self, console: &Console, source: LineSource) -> String;

    /// Runs a command of the guide. `None` if the line is for the console.
    fn answer(&mut self, console: &mut Console, line: &str) -> Option<String>;

    /// What the guide says after a line for the console has run.
    fn comment(&mut self, console: &Console) -> String;

    /// Whether waiting at this prompt could spoil a lesson. Then only the swarm's work on the last
    /// command takes time.
    fn holds_clock(&self, _: &Console) -> bool {
        false
    }
}

/// The guide of a plain session, which only greets.
struct Unguided;

impl Guide for Unguided {
    fn greeting(&self, console: &Console, source: LineSource) -> String {
        match source {
            LineSource::Terminal => greeting(console),
            LineSource::FileOrPipe => String::new(),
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
fn run_guided(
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

    // Editors work on the files of a node, and not inside a container.
    let next = match EditorCall::parse(line) {
        Some(call) if !console.is_inside() => edit(console, &call)?,
        _ => enter(console, line, clock, None)?,
    };

    if !matches!(next, Next::Exit) {
        // Hints go to standard error, so that they change no transcript.
        for tip in console.take_tips() {
            complain!("hint: {tip}");
        }
        write!(out, "{}", guide.comment(console))?;
        out.flush()?;
    }
    Ok(next)
}

/// Runs a line that calls an editor.
fn edit(console: &mut Console, call: &EditorCall) -> io::Result<Next> {
    let editor = &call.editor;
    let edited = match &call.operands[..] {
        // The editor needs the same local file as `cat` would.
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

impl Next {
    /// Returns the exit code of the session, if it ends after this line.
    fn exit_code(self, on_failure: OnFailedLine) -> Option<ExitCode> {
        match self {
            Self::Failed if on_failure == OnFailedLine::Stop => Some(ExitCode::Failed),
            Self::Line | Self::Failed => None,
            Self::Exit => Some(ExitCode::Ok),
        }
    }
}

/// Runs a line, and saves or loads files if the console requests it.
///
/// `clock` is `Some` only on a terminal. There, the user is asked before a file is overwritten.
/// If there is an `audience`, a file that is loaded gets its placeholders.
pub(super) fn enter(
    console: &mut Console,
    line: &str,
    clock: Option<&Arc<TerminalClock>>,
    audience: Option<Audience>,
) -> io::Result<Next> {
    let mut out = output::stdout(Color::Auto);
    if let Err(why) = bring_files(console, line) {
        writeln!(out, "{why}")?;
        out.flush()?;
        return Ok(Next::Failed);
    }

    let answer = match clock {
        Some(clock) => console.type_line_at(line, clock.clone()),
        None => console.type_line(line),
    };
    // What the line has printed before it asks for a file or ends the session.
    print_now(&mut out, &answer.text)?;

    let succeeds = match answer.request {
        None => answer.exit_code == 0,
        Some(CallerRequest::Exit) => return Ok(Next::Exit),
        Some(CallerRequest::Save {
            path, overwrites, ..
        }) => {
            let may_ask = clock.is_some();
            let saved = if overwrites || may_save_to(&path, may_ask)? {
                save(console, &path)
            } else {
                FileReply::failure(format!("{path} exists; `save! {path}` overwrites it\n"))
            };
            print_now(&mut out, &saved.text)?;
            answer.exit_code == 0 && saved.succeeds
        }
        Some(CallerRequest::Load { path }) => {
            let loaded = load(console, &path, audience);
            print_now(&mut out, &loaded.text)?;
            loaded.succeeds
        }
    };
    Ok(if succeeds { Next::Line } else { Next::Failed })
}

fn print_now(out: &mut SafeStdout, text: &str) -> io::Result<()> {
    output::write_shown(out, text)?;
    out.flush()
}

/// Whether a plain `save` may write a file: a new one, or one that the user agrees to overwrite.
fn may_save_to(path: &str, may_ask: bool) -> io::Result<bool> {
    if !Path::new(path).exists() {
        return Ok(true);
    }
    Ok(may_ask && ask_to_overwrite(path)?)
}

/// What `save` or `load` prints, and whether it has worked.
struct FileReply {
    text: String,
    succeeds: bool,
}

impl FileReply {
    fn failure(text: String) -> Self {
        Self {
            text,
            succeeds: false,
        }
    }
}

fn save(console: &Console, path: &str) -> FileReply {
    let session = console.saved();
    let mut request = placeholders::request(Audience::owner_of_session(&session));
    if session.lesson.is_some() {
        // A hand-in is marked only if it has the files of its lesson.
        request.written.push(console.source().clone());
    }

    // The user has agreed to replace whatever is there.
    let forced = true;
    match files::write_scenario(Path::new(path), &session, &request, forced) {
        Ok(names) => {
            let notice = placeholders::notice(&names).map(|it| it + "\n");
            FileReply {
                text: format!("saved in {path}\n{}", notice.unwrap_or_default()),
                succeeds: true,
            }
        }
        Err(error) => FileReply::failure(format!("{error}\n")),
    }
}

/// Reads a scenario with the files beside it, and gives it the placeholders for an audience.
fn text_for(audience: Audience, text: String, path: &Path) -> io::Result<String> {
    let Ok((mut scenario, _)) = ParsedScenario::parse(&text) else {
        // The console names the mistakes.
        return Ok(text);
    };
    input::bring_files(&mut scenario, path)?;
    Ok(placeholders::scenario_for(audience, &scenario)?.to_yaml())
}

fn load(console: &mut Console, path: &str, audience: Option<Audience>) -> FileReply {
    let text = files::read_scenario(Path::new(path)).and_then(|text| {
        placeholders::note_written(&text);
        match audience {
            Some(audience) => text_for(audience, text, Path::new(path)),
            None => Ok(text),
        }
    });
    let text = match text {
        Ok(text) => text,
        Err(error) => return FileReply::failure(format!("{error}\n")),
    };

    let answer = console.load_with(&text, path, &mut |scenario| {
        input::bring_files(scenario, Path::new(path)).map_err(|why| why.to_string())
    });
    FileReply {
        text: answer.text,
        succeeds: answer.exit_code == 0,
    }
}

/// Gives the console the local files that a line reads, as if they had been copied to the nodes.
fn bring_files(console: &mut Console, line: &str) -> Result<(), String> {
    let mut asked = BTreeSet::new();
    let mut loader = input::loader();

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
fn transcribe(
    mut console: Console,
    guide: &mut impl Guide,
    on_failure: OnFailedLine,
) -> io::Result<ExitCode> {
    let greeting = guide.greeting(&console, LineSource::FileOrPipe);
    write!(output::stdout(Color::Auto), "{greeting}")?;

    let mut pending = String::new();
    for line in files::lines(io::stdin().lock()) {
        let line = line?;
        let prompt = prompt(&console, &pending);
        writeln!(output::stdout(Color::Auto), "{prompt}{line}")?;

        let Some(command) = finish_command(&mut pending, &line) else {
            continue;
        };
        let next = run_guided(&mut console, guide, &command, None)?;
        if let Some(code) = next.exit_code(on_failure) {
            return Ok(code);
        }
    }
    if pending.is_empty() {
        return Ok(ExitCode::Ok);
    }

    // Run an unfinished command too, so that its syntax error is reported.
    let next = run_guided(&mut console, guide, &pending, None)?;
    Ok(next.exit_code(on_failure).unwrap_or(ExitCode::Ok))
}

/// Adds a line to the `pending` command, and takes the command if that finishes it.
fn finish_command(pending: &mut String, line: &str) -> Option<String> {
    pending.push_str(line);
    if is_unfinished(pending) {
        pending.push('\n');
        return None;
    }
    Some(std::mem::take(pending))
}

/// Whether a command continues on the next line: after a backslash, or inside quotes, a loop or a
/// here-document.
fn is_unfinished(command: &str) -> bool {
    // Two backslashes stand for a literal one, so only an odd one escapes the line break.
    let backslash_count = command.len() - command.trim_end_matches('\\').len();
    if backslash_count % 2 == 1 {
        return true;
    }

    let has_shell_syntax = shell::is_script(command) || command.contains(['|', '&', ';']);
    has_shell_syntax && shell::parse(command).is_err_and(|error| error.is_incomplete)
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
    let scenario = console.source();
    let how_to_begin = if scenario.steps.is_empty() {
        "Type docker commands, such as\n`docker service create --name web --replicas 3 nginx`."
    } else if console.simulation().moment().time > SimTime::ZERO {
        // Only a session with stack files has played its steps before the first prompt.
        "Your stack files are deployed.\nType docker commands, such as `docker service ls`."
    } else {
        "`run until quiet` plays the scenario;\ndocker commands can be typed at any moment."
    };
    let nodes = match scenario.nodes.len() {
        1 => "one node".to_owned(),
        count => format!("{count} nodes"),
    };

    let cluster = if scenario.steps.is_empty() && scenario.nodes.iter().all(|node| !node.joined) {
        format!(
            "Docker on {nodes}, and no swarm yet. `docker swarm init` creates one;\n\
             `ssh NODE` logs in to a node."
        )
    } else {
        format!("A simulated swarm of {nodes}. {how_to_begin}")
    };
    format!(
        "{cluster}\n\
         `help` lists the other commands, Tab completes, Ctrl-D leaves.\n"
    )
}

/// Runs the lines typed at a terminal, and keeps their history for later sessions.
fn run_interactive(
    console: Console,
    guide: &mut impl Guide,
    on_failure: OnFailedLine,
) -> io::Result<ExitCode> {
    let clock = Arc::new(TerminalClock::new(&console));
    let handler_clock = Arc::clone(&clock);
    // The line editor handles Ctrl-C while a line is typed; this handles it while a command runs.
    ctrlc::set_handler(move || handler_clock.interrupt()).map_err(io::Error::other)?;
    let greeting = format!(
        "{}\n{}",
        clock.greeting(guide.holds_clock(&console)),
        guide.greeting(&console, LineSource::Terminal)
    );

    let console = Rc::new(RefCell::new(console));
    let mut editor = line_editor(&console, &clock)?;
    let history = files::state_path("history");
    if let Some(path) = &history {
        // The file does not exist on first use.
        let _ = editor.load_history(path);
    }

    let mut out = output::stdout(Color::Auto);
    write!(out, "{greeting}")?;
    out.flush()?;
    let code = prompt_loop(&mut editor, &console, &clock, guide, on_failure)?;

    if let Some(path) = &history {
        save_history(&mut editor, path);
    }
    Ok(code)
}

/// Saves the history if it can. A failure is no reason to fail the session.
fn save_history(editor: &mut Editor<LineEditorHelper, FileHistory>, path: &Path) {
    if let Some(folder) = path.parent() {
        let _ = std::fs::create_dir_all(folder);
    }
    let _ = editor.save_history(path);
}

fn line_editor(
    console: &Rc<RefCell<Console>>,
    clock: &Arc<TerminalClock>,
) -> io::Result<Editor<LineEditorHelper, FileHistory>> {
    // Complete as bash does: the common prefix first, then a list.
    let config = Config::builder().completion_type(CompletionType::List);
    let mut editor = Editor::with_config(config.build()).map_err(io::Error::other)?;
    editor.set_helper(Some(LineEditorHelper {
        console: Rc::clone(console),
        clock: Arc::clone(clock),
        hinter: HistoryHinter::new(),
        files: FilenameCompleter::new(),
    }));
    Ok(editor)
}

/// Reads and runs commands until the session ends.
fn prompt_loop(
    editor: &mut Editor<LineEditorHelper, FileHistory>,
    console: &RefCell<Console>,
    clock: &Arc<TerminalClock>,
    guide: &mut impl Guide,
    on_failure: OnFailedLine,
) -> io::Result<ExitCode> {
    let mut pending = String::new();
    loop {
        let prompt = prompt(&console.borrow(), &pending);

        // The real time that the user spends at the prompt passes in the swarm at `catch_up`.
        let is_held = guide.holds_clock(&console.borrow());
        clock.start(&console.borrow(), is_held);

        // The console must not be borrowed here, because completion needs it.
        let input = editor.readline(&prompt);
        let mut console = console.borrow_mut();
        clock.catch_up(&mut console);

        match input {
            Ok(line) => {
                let Some(command) = finish_command(&mut pending, &line) else {
                    continue;
                };
                let _ = editor.add_history_entry(&command);
                let next = run_guided(&mut console, guide, &command, Some(clock))?;
                if let Some(code) = next.exit_code(on_failure) {
                    return Ok(code);
                }
            }
            // Ctrl-C discards the line, as in any shell.
            Err(ReadlineError::Interrupted) => pending.clear(),
            // Ctrl-D leaves a container or an ssh connection first.
            Err(ReadlineError::Eof) if console.is_nested() => {
                console.type_line("exit");
            }
            Err(ReadlineError::Eof) => return Ok(ExitCode::Ok),
            Err(error) => return Err(io::Error::other(error)),
        }
    }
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
    /// The console of the session. Time passes in it before a completion.
    console: Rc<RefCell<Console>>,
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
        let takes_path = ["load ", "save ", "save! "]
            .iter()
            .any(|word| line.starts_with(word));
        if takes_path {
            return self.files.complete_path(line, cursor);
        }

        self.clock.catch_up(&mut self.console.borrow_mut());
        let completions = self.console.borrow().complete(line, cursor);

        // Add a space after a unique completion, so that the next word can be typed.
        let end = match completions.words.as_slice() {
            [word] if !word.ends_with('=') => " ",
            _ => "",
        };
        let words = completions.words.into_iter();
        let pairs = words.map(|word| Pair {
            replacement: format!("{word}{end}"),
            display: word,
        });
        Ok((completions.range.start, pairs.collect()))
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
