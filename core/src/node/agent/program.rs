//! Simulates the command line of a container.
//!
//! People often test a swarm with commands such as `alpine sh -c "while true; do echo hello; sleep
//! 3; done"`. When the container starts, [`crate::shell`] runs the command ahead of time and
//! returns when it prints what and when it exits. A script that returns to an earlier state is
//! known to loop forever.
//!
//! Upstream for signals: `pid_namespaces(7)`. The first process of a container ignores SIGTERM
//! unless it has a handler. That is why stopping such containers takes the whole grace period,
//! unless `--init` or a `trap` is used.
//!
//! A shell without arguments reads from its terminal and exits at once if there is none. That is
//! why a service with only the image `alpine` never stays up.
//!
//! Not supported: programs that use the network, scripts that never return to an earlier state, and
//! files that another process writes while the script runs.
//! A command line that is not supported behaves like its image. `ping` and `top` run without
//! output.

use super::command_line::well_known;
use super::container::hostname_of;
use crate::base::ids::TaskId;
use crate::base::units::Duration;
use crate::shell::{self, Call, Files, Outside, ProcessStep, Shell};
use crate::state::engine::OutputLine;
use crate::state::model::TaskSpec;

/// Maximum number of pauses simulated before a script is considered unsupported.
const SLEEPS_MAX: usize = 256;
/// Programs that execute their terminal input, and exit if there is no terminal.
const INTERPRETERS: [&str; 7] = ["ash", "bash", "dash", "node", "python", "python3", "sh"];

/// The behaviour of a program.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ProgramBehaviour {
    /// Its output.
    pub output: Vec<OutputLine>,
    /// If it exits by itself: after how many nanoseconds, and the exit code.
    pub end: Option<(u64, u8)>,
    /// Whether it ignores SIGTERM.
    pub ignores_sigterm: bool,
    /// Its files after each change, with its age in nanoseconds.
    pub files: Vec<(u64, Files)>,
}

impl ProgramBehaviour {
    /// Simulates the command line of a task's container. None if there is none or it is not
    /// supported.
    pub(super) fn of(spec: &TaskSpec, seed: u64, task: TaskId) -> Option<Self> {
        let container = &spec.container;
        let mut words: Vec<String> = [&container.command[..], &container.args[..]].concat();
        if words.is_empty() {
            // Images with longer command lines run servers, which are not simulated.
            let ((_, [program]) | ([program], [])) = well_known(container.origin())? else {
                return None;
            };
            words.push((*program).to_owned());
        }
        let name = words[0].rsplit('/').next().unwrap_or_default();
        let is_interpreter = words.len() == 1 && INTERPRETERS.contains(&name);
        if is_interpreter || name == "hello" {
            let has_terminal = is_interpreter && container.runtime.tty;
            return Some(Self {
                output: Vec::new(),
                end: (!has_terminal).then_some((0, 0)),
                ignores_sigterm: container.runtime.init != Some(true),
                files: Vec::new(),
            });
        }
        shell::find(&words[0])?;
        let hostname = hostname_of(spec, seed, task);
        let mut files = Files::default();
        files.write("/etc/hostname", format!("{hostname}\n"));
        let mut shell = environment(spec);
        shell.set("HOSTNAME", &*hostname);
        shell.export("HOSTNAME");
        shell.hears_sigterm = container.runtime.init == Some(true);
        Preview::new(shell::Process::of_words(words, shell), files).play()
    }
}

/// A shell with the environment variables of a service.
pub(super) fn environment(spec: &TaskSpec) -> Shell {
    let mut shell = Shell::default();
    let variables = spec.container.env.iter();
    for (name, value) in variables.filter_map(|entry| entry.split_once('=')) {
        shell.set(name, value);
        shell.export(name);
    }
    shell
}

/// A script that is run ahead of time.
struct Preview {
    process: shell::Process,
    files: Files,
    age_ns: u64,
    output: Vec<OutputLine>,
    /// Output of the current line, which has not ended yet.
    line: String,
    hears_sigterm: bool,
    history: Vec<(u64, Files)>,
}

/// The state of a script at a pause, with its age and the number of lines printed so far.
struct Checkpoint {
    process: shell::Process,
    files: Files,
    age_ns: u64,
    lines: usize,
}

impl Preview {
    fn new(process: shell::Process, files: Files) -> Self {
        Self {
            process,
            files,
            age_ns: 0,
            output: Vec::new(),
            line: String::new(),
            hears_sigterm: false,
            history: Vec::new(),
        }
    }

    fn play(mut self) -> Option<ProgramBehaviour> {
        let mut moments: Vec<Checkpoint> = Vec::new();
        while moments.len() < SLEEPS_MAX {
            let step = self.process.next(&mut self.files, self.age_ns);
            self.read_output();
            if self
                .history
                .last()
                .is_none_or(|(_, files)| !files.is_same(&self.files))
            {
                self.history.push((self.age_ns, self.files.clone()));
            }
            // What fails here may work in the image, which can have other files and options.
            if self.process.was_mistaken() {
                return None;
            }
            if step != ProcessStep::Ended {
                self.hears_sigterm = self.process.shell().hears_sigterm;
            }
            let pause_ns = match step {
                ProcessStep::Ended => {
                    let end = (self.age_ns, self.process.shell().status);
                    return Some(self.ends(Some(end)));
                }
                ProcessStep::Run(Call { program, .. }) => match program? {
                    Outside::Ping | Outside::Top => return Some(self.ends(None)),
                    _ => return None,
                },
                ProcessStep::Sleep(None) => return Some(self.ends(None)),
                ProcessStep::Sleep(Some(ns)) | ProcessStep::Watch(ns) => ns,
            };
            let is_now = |moment: &Checkpoint| {
                moment.files.is_same(&self.files) && moment.process.is_like(&self.process)
            };
            if let Some(before) = moments.iter().find(|moment| is_now(moment)) {
                let round_ns = self.age_ns - before.age_ns;
                // A line that continues in the next iteration cannot be represented.
                if !self.line.is_empty() {
                    return None;
                }
                self.repeat(before.lines, round_ns);
                return Some(self.ends(None));
            }
            moments.push(Checkpoint {
                process: self.process.clone(),
                files: self.files.clone(),
                age_ns: self.age_ns,
                lines: self.output.len(),
            });
            self.age_ns = self.age_ns.checked_add(pause_ns)?;
        }
        None
    }

    fn ends(self, end: Option<(u64, u8)>) -> ProgramBehaviour {
        ProgramBehaviour {
            output: self.output,
            end,
            ignores_sigterm: !self.hears_sigterm,
            files: self.history,
        }
    }

    fn read_output(&mut self) {
        for (_, text) in self.process.take_printed() {
            for part in text.split_inclusive('\n') {
                self.line.push_str(part.trim_end_matches('\n'));
                if part.ends_with('\n') {
                    self.output.push(OutputLine {
                        line: std::mem::take(&mut self.line),
                        after: Duration(self.age_ns),
                        every: None,
                    });
                }
            }
        }
    }

    /// Marks the lines from an index on as repeating with each iteration of a loop. The same lines
    /// may already have been printed once, before the loop was detected.
    fn repeat(&mut self, from: usize, round_ns: u64) {
        let round = self.output.split_off(from);
        for mut output in round {
            output.every = Some(Duration(round_ns));
            let earlier = output.after.0.checked_sub(round_ns).map(Duration);
            let first = self.output.iter_mut().find(|own| {
                own.every.is_none() && Some(own.after) == earlier && own.line == output.line
            });
            match first {
                Some(first) => first.every = output.every,
                None => self.output.push(output),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use expect_test::{Expect, expect};

    use super::*;

    #[expect(clippy::needless_pass_by_value, reason = "built by `expect!`")]
    fn check(words: &[&str], expected: Expect) {
        let mut spec = TaskSpec::default();
        spec.container.args = words.iter().map(|&word| word.to_owned()).collect();
        spec.container.env = vec!["WHO=world".to_owned()];
        spec.container.hostname = "box".to_owned();
        let mut text = String::new();
        match ProgramBehaviour::of(&spec, 1, TaskId(1)) {
            None => text.push_str("not understood"),
            Some(program) => {
                for output in &program.output {
                    let _ = write!(text, "{} at {}", output.line, output.after);
                    let every = output.every.map(|every| format!(" every {every}"));
                    let _ = writeln!(text, "{}", every.unwrap_or_default());
                }
                match program.end {
                    Some((age, code)) => {
                        let _ = write!(text, "exit {code} at {}", Duration(age));
                    }
                    None => text.push_str("for ever"),
                }
                if !program.ignores_sigterm {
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
                Replicated Service at 0s every 3s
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
            expect!["not understood"],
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
                box at 0s every 1s
                for ever, hears SIGTERM"#]],
        );
        check(
            &["sh", "-c", "trap : TERM; while :; do sleep 1; done"],
            expect!["for ever"],
        );
        check(
            &["sh", "-c", "hostname > /srv/name; exec sleep 1d"],
            expect!["exit 0 at 24h0m0s"],
        );
    }

    #[test]
    fn what_is_not_understood() {
        for script in [
            "curl web | grep x",
            "sleep 5 & waitress",
            "while true; do",
            "echo 'x",
            "i=0; while true; do i=$i.; sleep 1; done",
        ] {
            check(&["sh", "-c", script], expect!["not understood"]);
        }
        check(&["nginx", "-g", "daemon off;"], expect!["not understood"]);
        check(&[], expect!["not understood"]);
    }

    #[test]
    fn images_that_have_nothing_to_do() {
        let end = |image: &str, tty: bool| {
            let mut spec = TaskSpec::default();
            spec.container.image = image.to_owned();
            spec.container.runtime.tty = tty;
            ProgramBehaviour::of(&spec, 1, TaskId(1)).map(|program| program.end)
        };
        for image in ["alpine:3", "docker.io/library/node", "hello-world"] {
            assert_eq!(end(image, false), Some(Some((0, 0))), "{image}");
        }
        assert_eq!(end("alpine", true), Some(None));
        for image in ["nginx", "redis", "shop/alpine", ""] {
            assert_eq!(end(image, false), None, "{image}");
        }
    }
}
