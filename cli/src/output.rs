//! Output to the terminal: text, with colours if wanted.
//!
//! All output goes through here, because titles, notes, names and file contents are untrusted, and
//! a terminal interprets the control characters in them.

use std::io::{self, BufWriter, IsTerminal as _, Write};
use std::time::{Duration, Instant};

use anstream::AutoStream;
use anstyle::{AnsiColor, Style};
use swarmlab_core::internal::diagnostic::Diagnostic;
use swarmlab_core::internal::escape;
use swarmlab_core::internal::report::problems::{Problem, ProblemSeverity};
use swarmlab_core::internal::report::verdict::{Assumption, DecidingRace, Verdict};

use crate::args::Color;

const DIM: Style = Style::new().dimmed();

/// Standard output. The caller flushes when there is something to show.
pub(crate) fn stdout(color: Color) -> SafeStdout {
    let inner = AutoStream::new(io::stdout(), color.choice());
    SafeStdout {
        inner: BufWriter::new(UntilClosed {
            inner,
            closed_at: None,
        }),
    }
}

/// Writes a line to standard error: `complain!("swarmlab: {error}")`.
macro_rules! complain {
    ($($text:tt)*) => {
        $crate::output::write_stderr_line(format_args!($($text)*))
    };
}
pub(crate) use complain;

/// See [`complain!`]. Errors are ignored: standard error may be closed.
pub(crate) fn write_stderr_line(text: std::fmt::Arguments<'_>) {
    let text = text.to_string();
    let _ = writeln!(io::stderr(), "{}", escape::terminal(&text));
}

/// Writes a diagnostic to standard error, with the source line it is about.
pub(crate) fn write_diagnostic(diagnostic: &Diagnostic, text: &str, name: &str, color: Color) {
    // The core has already escaped the text, and added its own colours.
    let rendered = diagnostic.render(text, name, true);
    let _ = AutoStream::new(io::stderr(), color.choice()).write_all(rendered.as_bytes());
}

/// Writes the output of a simulated terminal. `clear` clears the real terminal, too.
pub(crate) fn write_shown(out: &mut impl Write, text: &str) -> io::Result<()> {
    for (index, part) in text.split(escape::CLEAR_SCREEN).enumerate() {
        if index > 0 && is_stdout_terminal() {
            out.write_all(escape::CLEAR_SCREEN.as_bytes())?;
        }
        out.write_all(part.as_bytes())?;
    }
    Ok(())
}

/// Writes a document, such as a scenario, to standard output. Escapes control characters only if
/// that is a terminal.
pub(crate) fn write_document(text: &str) -> io::Result<()> {
    let mut out = io::stdout();
    if is_stdout_terminal() {
        out.write_all(escape::terminal(text).as_bytes())
    } else {
        out.write_all(text.as_bytes())
    }
}

/// Passes on text, the program's own colours and `clear`, and escapes all other control characters.
///
/// `write!` writes each argument separately, so a colour of the program arrives alone, while an
/// escape code inside a text arrives as part of it.
pub(crate) struct SafeStdout {
    inner: BufWriter<UntilClosed<AutoStream<io::Stdout>>>,
}

impl Write for SafeStdout {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match std::str::from_utf8(bytes) {
            Ok(text) if !is_color(text) && text != escape::CLEAR_SCREEN => {
                self.inner.write_all(escape::terminal(text).as_bytes())?;
                Ok(bytes.len())
            }
            _ => self.inner.write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        self.inner.flush()
    }
}

impl SafeStdout {
    /// Writes JSON and a line break.
    pub(crate) fn write_json(&mut self, json: &str) -> io::Result<()> {
        writeln!(self, "{json}")
    }
}

/// Whether a text is exactly one colour or style code.
fn is_color(text: &str) -> bool {
    let code = text
        .strip_prefix("\u{1b}[")
        .and_then(|rest| rest.strip_suffix('m'));
    code.is_some_and(|code| code.bytes().all(|it| it.is_ascii_digit() || it == b';'))
}

/// Whether standard output is a terminal.
pub(crate) fn is_stdout_terminal() -> bool {
    io::stdout().is_terminal()
}

/// Writes a problem on one line, and below it the reason and the remedy.
pub(crate) fn write_problem(out: &mut impl Write, problem: &Problem, text: &str) -> io::Result<()> {
    const BAD: Style = AnsiColor::Red.on_default();
    const TROUBLE: Style = AnsiColor::Yellow.on_default();

    let (mark, style) = match problem.severity() {
        ProblemSeverity::Error => ('✗', BAD),
        ProblemSeverity::Warning | ProblemSeverity::Expected => ('!', TROUBLE),
    };
    writeln!(out, "{style}{mark} {text}{style:#}")?;

    if let Some(why) = problem.why() {
        writeln!(out, "    {}", why.trim_end())?;
    }
    if let Some(remedy) = problem.remedy() {
        writeln!(out, "    {DIM}→ {remedy}{DIM:#}")?;
    }
    Ok(())
}

/// Writes assumptions, each with what replaces it by a fact.
pub(crate) fn write_assumptions(out: &mut impl Write, assumed: &[Assumption]) -> io::Result<()> {
    for assumption in assumed {
        writeln!(
            out,
            "? assumed: {assumption}\n    {DIM}→ {}{DIM:#}",
            assumption.remedy
        )?;
    }
    Ok(())
}

/// Writes the races that a result hangs on, each with its other outcome.
pub(crate) fn write_races(out: &mut impl Write, races: &[DecidingRace]) -> io::Result<()> {
    for race in races {
        writeln!(out, "? race: {race}\n    {DIM}→ {}{DIM:#}", race.otherwise)?;
    }
    Ok(())
}

/// Writes the races and the assumptions of a verdict on standard error.
pub(crate) fn eprint_races_and_assumptions(verdict: &Verdict) {
    for race in &verdict.races {
        complain!("race: {race} → {}", race.otherwise);
    }
    eprint_assumptions(&verdict.assumed);
}

/// Writes assumptions on standard error, beside a format that has no place for them.
pub(crate) fn eprint_assumptions(assumed: &[Assumption]) {
    for assumption in assumed {
        complain!("{}", assumption_line(assumption));
    }
}

pub(crate) fn assumption_line(assumption: &Assumption) -> String {
    format!("assumed: {assumption} → {}", assumption.remedy)
}

/// Drops the output for a while once its reader has left, as `head` does. A short command still
/// comes to its verdict, and a long one stops.
struct UntilClosed<W: Write> {
    inner: W,
    closed_at: Option<Instant>,
}

impl<W: Write> UntilClosed<W> {
    const GRACE: Duration = Duration::from_secs(2);

    /// Runs an operation on the writer. During the grace period, a closed pipe gives `if_closed`.
    fn attempt<T>(
        &mut self,
        if_closed: T,
        operation: impl FnOnce(&mut W) -> io::Result<T>,
    ) -> io::Result<T> {
        let result = operation(&mut self.inner);
        if result.is_err()
            && self.closed_at.get_or_insert_with(Instant::now).elapsed() < Self::GRACE
        {
            return unless_closed(result, if_closed);
        }
        result
    }
}

impl<W: Write> Write for UntilClosed<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.attempt(bytes.len(), |inner| inner.write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        self.attempt((), W::flush)
    }
}

/// Replaces the error of a closed pipe by a value.
pub(crate) fn unless_closed<T>(result: io::Result<T>, value: T) -> io::Result<T> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(value),
        result => result,
    }
}
