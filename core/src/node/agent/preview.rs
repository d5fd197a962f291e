//! The fast path for commands that depend on nothing: they run ahead of time, and cost no events.
//!
//! People often test a swarm with `alpine sh -c "while true; do echo hello; sleep 3; done"`. A
//! script that returns to an earlier state loops forever. One that uses files, the clock, the
//! network or its input has no preview: `docker::daemon::runner` runs it step by step.

use crate::base::budget::{Budget, Meter};
use crate::base::units::Duration;
use crate::shell::{Files, Process, ProcessStep, Reads, Shell};
use crate::state::engine::OutputLine;

/// A script that neither ends nor repeats within this many pauses has no preview.
const SLEEPS_MAX: usize = 32;

/// Everything that a command will do.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Preview {
    pub(super) output: Vec<OutputLine>,
    /// None unless it exits by itself.
    pub(super) end: Option<PreviewedExit>,
    pub(super) hears_sigterm: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct PreviewedExit {
    pub(super) after_ns: u64,
    pub(super) code: u8,
}

/// The state of a script in one of its pauses.
struct PausedScript {
    process: Process,
    /// The age of the script at the end of the pause.
    age_ns: u64,
    /// The number of lines that it has printed before.
    line_count: usize,
}

impl Preview {
    /// A program that prints a line, and exits with 1 after some time.
    pub(super) fn failing(line: String, after_ns: u64) -> Self {
        Self {
            output: vec![OutputLine {
                line,
                after: Duration(0),
                every: None,
            }],
            end: Some(PreviewedExit { after_ns, code: 1 }),
            hears_sigterm: true,
        }
    }

    /// Runs a command. Returns `None` if it depends on anything, prints anything but whole lines on
    /// standard output, or neither ends nor repeats within its budget and [`SLEEPS_MAX`] pauses.
    pub(super) fn of(words: Vec<String>, shell: Shell, hostname: &str) -> Option<Self> {
        let mut files = Files::default();
        files.write("/etc/hostname", format!("{hostname}\n"));
        let mut process = Process::of_words(words, shell);
        let mut meter = Meter::new(Budget::PREVIEW);

        let mut preview = Self::default();
        let mut age_ns = 0;
        let mut pauses: Vec<PausedScript> = Vec::new();
        while pauses.len() < SLEEPS_MAX {
            let step = process.advance(&mut files, age_ns, &mut meter).ok()?;
            let depends_on_surroundings = process.take_reads() != Reads::default();
            if depends_on_surroundings {
                return None;
            }
            preview.take_output(&mut process, age_ns)?;

            let pause_ns = match step {
                ProcessStep::Ended => {
                    preview.end = Some(PreviewedExit {
                        after_ns: age_ns,
                        code: process.shell().status,
                    });
                    return Some(preview);
                }
                // A program outside of the shell cannot be run ahead of time.
                ProcessStep::Run(_) => return None,
                ProcessStep::Sleep(ns) => ns,
                ProcessStep::Watch(ns) => Some(ns),
            };

            // A preview has one reaction to SIGTERM, which must hold in every pause.
            let hears_sigterm = process.shell().hears_sigterm;
            if !pauses.is_empty() && hears_sigterm != preview.hears_sigterm {
                return None;
            }
            preview.hears_sigterm = hears_sigterm;

            // A pause without a length lasts forever.
            let Some(pause_ns) = pause_ns else {
                return Some(preview);
            };
            age_ns = age_ns.checked_add(pause_ns)?;

            // Back in an earlier state, the script repeats what it has printed since.
            if let Some(earlier) = pauses.iter().find(|it| it.process.is_like(&process)) {
                preview.repeat_output(earlier, age_ns);
                return Some(preview);
            }
            pauses.push(PausedScript {
                process: process.clone(),
                age_ns,
                line_count: preview.output.len(),
            });
        }
        None
    }

    /// Lets the lines that were printed between an earlier pause and `age_ns` repeat forever.
    fn repeat_output(&mut self, earlier: &PausedScript, age_ns: u64) {
        let period = Duration(age_ns - earlier.age_ns);
        for line in &mut self.output[earlier.line_count..] {
            line.every = Some(period);
        }
    }

    /// Adds what a process has printed. None unless that is whole lines on standard output.
    fn take_output(&mut self, process: &mut Process, age_ns: u64) -> Option<()> {
        for (is_error, text) in process.take_printed() {
            if is_error {
                return None;
            }
            let lines = text.strip_suffix('\n')?.split('\n');
            self.output.extend(lines.map(|line| OutputLine {
                line: line.to_owned(),
                after: Duration(age_ns),
                every: None,
            }));
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use expect_test::{Expect, expect};

    use super::*;

    #[expect(clippy::needless_pass_by_value, reason = "built by `expect!`")]
    fn check(words: &[&str], expected: Expect) {
        let words = words.iter().map(|&word| word.to_owned()).collect();
        let mut shell = Shell::default();
        for (name, value) in [("WHO", "world"), ("HOSTNAME", "box")] {
            shell.set(name, value);
            shell.export(name);
        }
        let mut text = String::new();
        match Preview::of(words, shell, "box") {
            None => text.push_str("no preview"),
            Some(program) => {
                for output in &program.output {
                    let _ = write!(text, "{} at {}", output.line, output.after);
                    let every = output.every.map(|every| format!(" every {every}"));
                    let _ = writeln!(text, "{}", every.unwrap_or_default());
                }
                match program.end {
                    Some(PreviewedExit { after_ns, code }) => {
                        let _ = write!(text, "exit {code} at {}", Duration(after_ns));
                    }
                    None => text.push_str("for ever"),
                }
                if program.hears_sigterm {
                    text.push_str(", hears SIGTERM");
                }
            }
        }
        expected.assert_eq(&text);
    }

    #[test]
    fn loops() {
        check(
            &[
                "/bin/ash",
                "-c",
                "while true; do echo 'Replicated Service'; sleep 3; done",
            ],
            expect![[r#"
                Replicated Service at 0s
                Replicated Service at 3s every 3s
                for ever"#]],
        );
        check(
            &[
                "sh",
                "-c",
                "echo up; while :; do sleep 0.5; echo \"hello $WHO\"; sleep 1m; done",
            ],
            expect![[r#"
                up at 0s
                hello world at 500ms every 1m0.5s
                for ever"#]],
        );
        check(
            &[
                "sh",
                "-c",
                "for i in 1 2; do echo $i from ${HOSTNAME}; sleep 1; done; exit 3",
            ],
            expect![[r#"
                1 from box at 0s
                2 from box at 1s
                exit 3 at 2s"#]],
        );
        check(
            &["sh", "-c", "until false\ndo\n  sleep 2\ndone"],
            expect!["for ever"],
        );
        check(
            &["sh", "-c", "while true; do echo x; done"],
            expect!["no preview"],
        );
        check(
            &["sh", "-c", "while false; do echo x; done; echo y"],
            expect![[r#"
                y at 0s
                exit 0 at 0s"#]],
        );
    }

    #[test]
    fn ends() {
        check(&["sleep", "5"], expect!["exit 0 at 5s"]);
        check(&["sleep", "infinity"], expect!["for ever"]);
        check(&["sh", "-c", "sleep 1; exit 42"], expect!["exit 42 at 1s"]);
        check(
            &["sh", "-c", "false && echo no || echo yes; false"],
            expect![[r#"
                yes at 0s
                exit 1 at 0s"#]],
        );
        check(
            &[
                "sh",
                "-c",
                "trap 'exit 0' TERM; while :; do echo $(hostname); sleep 1 & wait $!; done",
            ],
            expect![[r#"
                box at 0s
                box at 1s every 1s
                for ever, hears SIGTERM"#]],
        );
        check(
            &["sh", "-c", "trap : TERM; while :; do sleep 1; done"],
            expect!["for ever"],
        );
        check(&["sh", "-c", "exec sleep 1d"], expect!["exit 0 at 24h0m0s"]);
    }

    #[test]
    fn what_depends_on_something() {
        for script in [
            "curl web | grep x",
            "date",
            "echo /run/*",
            "test -f /ok",
            "echo x > /ok",
            "sleep 5 & waitress",
            "while true; do",
            "echo 'x",
            "i=0; while true; do i=$i.; sleep 1; done",
        ] {
            check(&["sh", "-c", script], expect!["no preview"]);
        }
        check(&["nginx", "-g", "daemon off;"], expect!["no preview"]);
    }
}
