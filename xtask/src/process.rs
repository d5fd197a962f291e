//! Runs other programs.

use std::cell::Cell;
use std::ffi::OsStr;
use std::io::{self, BufRead as _, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, ExitStatus, Output, Stdio};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::Context as _;
use wait4::Wait4 as _;

thread_local! {
    /// The CPU time of the programs that this thread has run, with their children.
    static CHILDREN_CPU_TIME: Cell<Duration> = const { Cell::new(Duration::ZERO) };
}

/// Returns the CPU time of this thread, and of the programs that it has started with [`run`].
pub(crate) fn cpu_time() -> Duration {
    cpu_time::ThreadTime::now().as_duration() + CHILDREN_CPU_TIME.get()
}

/// The root directory of the project.
pub fn root() -> &'static Path {
    let xtask = Path::new(env!("CARGO_MANIFEST_DIR"));
    xtask.parent().unwrap_or(xtask)
}

/// The build directory.
pub fn target_dir() -> PathBuf {
    match std::env::var_os("CARGO_TARGET_DIR") {
        Some(directory) => root().join(directory),
        None => root().join("target"),
    }
}

/// A program that runs in the root directory.
pub fn program(name: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(name);
    command.current_dir(root());
    command
}

/// The cargo that runs this program.
pub fn cargo() -> Command {
    let path = std::env::var("CARGO");
    program(path.as_deref().unwrap_or("cargo"))
}

/// Where cargo puts a program that it builds with a profile.
pub fn executable(profile: &str, name: &str) -> PathBuf {
    let file = format!("{name}{}", std::env::consts::EXE_SUFFIX);
    target_dir().join(profile).join(file)
}

/// The exit code that passes on how another program has ended.
pub(crate) fn exit_code(status: ExitStatus) -> ExitCode {
    let code = status.code().and_then(|code| u8::try_from(code).ok());
    ExitCode::from(code.unwrap_or(1))
}

/// Runs a program and returns its output. If it fails, the output is part of the error.
pub fn run(command: &mut Command) -> anyhow::Result<String> {
    let line = describe(command);
    LastLine::of_thread().note(&line);

    let output = output_of(command).with_context(|| format!("`{line}`"))?;
    let printed = combined_output(&output);
    anyhow::ensure!(
        output.status.success(),
        "{}\n`{line}`: {}",
        without_progress(&printed),
        output.status
    );
    Ok(printed)
}

/// Returns the sorted names of the files in the checkout that git does not ignore, committed or
/// not.
pub fn checkout_files() -> anyhow::Result<Vec<String>> {
    let arguments = ["ls-files", "-z", "-co", "--exclude-standard"];
    let list = run(program("git").args(arguments))?;
    let mut names: Vec<String> = list.split_terminator('\0').map(str::to_owned).collect();
    // git lists new files first, so the order would change when one is committed.
    names.sort_unstable();
    Ok(names)
}

/// The output of cargo or nextest without the lines that only show that it is at work.
fn without_progress(printed: &str) -> String {
    let prefixes = ["Checking ", "Compiling ", "Downloaded ", "PASS ["];
    let is_progress = |line: &str| prefixes.iter().any(|it| line.trim_start().starts_with(it));
    let lines: Vec<&str> = printed.lines().filter(|it| !is_progress(it)).collect();
    lines.join("\n")
}

/// The last line that a program of [`run`] has printed, or its command line if it has printed none.
#[derive(Clone, Debug, Default)]
pub struct LastLine(Arc<Mutex<String>>);

impl LastLine {
    /// Returns the handle that the programs of the current thread write to.
    pub fn of_thread() -> Self {
        thread_local!(static LAST_LINE: LastLine = LastLine::default());
        LAST_LINE.with(Self::clone)
    }

    /// Returns a copy of the line.
    pub fn get(&self) -> String {
        let line = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        line.clone()
    }

    fn note(&self, line: &str) {
        let line = line.trim().replace(char::is_control, " ");
        if !line.is_empty() {
            *self.0.lock().unwrap_or_else(PoisonError::into_inner) = line;
        }
    }
}

/// Like [`Command::output`], but keeps the thread's [`LastLine`] and CPU time up to date.
fn output_of(command: &mut Command) -> io::Result<Output> {
    command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let mut child = command.spawn()?;
    let stdout = child.stdout.take().expect("stdout is piped");
    let stderr = child.stderr.take().expect("stderr is piped");

    let last_line = LastLine::of_thread();
    std::thread::scope(|scope| {
        // Read both pipes at once, since the program blocks when either is full.
        let stderr = scope.spawn(|| read_lines(stderr, &last_line));
        let stdout = read_lines(stdout, &last_line);

        let ended = child.wait4()?;
        CHILDREN_CPU_TIME.set(CHILDREN_CPU_TIME.get() + ended.rusage.utime + ended.rusage.stime);
        Ok(Output {
            status: ended.status,
            stdout: stdout?,
            stderr: stderr.join().expect("reading does not panic")?,
        })
    })
}

fn read_lines(stream: impl Read, last_line: &LastLine) -> io::Result<Vec<u8>> {
    let mut stream = BufReader::new(stream);
    let mut bytes = Vec::new();
    loop {
        let start = bytes.len();
        if stream.read_until(b'\n', &mut bytes)? == 0 {
            return Ok(bytes);
        }
        last_line.note(&String::from_utf8_lossy(&bytes[start..]));
    }
}

/// Like [`run`], and fails unless the output contains `expected`.
pub fn expect(command: &mut Command, expected: &str) -> anyhow::Result<String> {
    let printed = run(command)?;
    anyhow::ensure!(
        printed.contains(expected),
        "{printed}\n`{}`: expected `{expected}` in the output",
        describe(command)
    );
    Ok(printed)
}

/// The first line of a program's `--version` output; none if the program is not installed.
pub fn version(command: &mut Command) -> anyhow::Result<Option<String>> {
    let output = match command.arg("--version").output() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        output => output.with_context(|| describe(command))?,
    };
    if !output.status.success() {
        return Ok(None);
    }

    let text = String::from_utf8_lossy(&output.stdout);
    Ok(text.lines().next().map(str::to_owned))
}

fn combined_output(output: &Output) -> String {
    let stdout = String::from_utf8_lossy(&output.stdout);
    let stderr = String::from_utf8_lossy(&output.stderr);
    let text = format!("{}\n{}", stdout.trim(), stderr.trim());
    text.trim().to_owned()
}

fn describe(command: &Command) -> String {
    let words: Vec<_> = std::iter::once(command.get_program())
        .chain(command.get_args())
        .map(|word| word.to_string_lossy())
        .collect();
    words.join(" ")
}
