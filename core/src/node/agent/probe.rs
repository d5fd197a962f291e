//! Runs the command of a health check in the simulated shell (moby `daemon/health.go`, cmdProbe).
//!
//! It runs ahead of time, once for each state of the files that the container's own script writes. What
//! depends on the image counts as passed: its programs, and the answers of its process.

use super::port::Listening;
use super::program::{ProgramBehaviour, environment};
use crate::base::ids::TaskId;
use crate::shell::{Call, Files, Outside, Process, ProcessStep, absolute};
use crate::state::context::Settings;
use crate::state::model::TaskSpec;
use crate::state::registry;

/// A command that has not ended after this many pauses and programs runs into its timeout.
const STEPS_MAX: usize = 256;

/// The results of a health check over the life of a container.
#[expect(clippy::struct_field_names, reason = "units are part of names")]
pub(super) struct Probes {
    /// The age from which it passes.
    pub(super) passes_ns: Option<u64>,
    /// The later age from which it fails for good.
    pub(super) fails_ns: Option<u64>,
    /// How long a probe takes.
    pub(super) takes_ns: u64,
}

impl Probes {
    pub(super) fn of(settings: &Settings, spec: &TaskSpec) -> Self {
        // The usual port of a popular image proves nothing: its configuration may open others.
        let is_declared =
            registry::image_of(settings, spec).is_some_and(|it| it.serving.port.is_some());
        let listening = match Listening::of(settings, spec, TaskId(0)) {
            Listening::On(_) if !is_declared => Listening::Anywhere,
            known => known,
        };
        let mut states = ProgramBehaviour::of(spec, settings.seed, TaskId(0))
            .unwrap_or_default()
            .files;
        if states.is_empty() {
            states.push((0, Files::default()));
        }
        let mut probes = Self {
            passes_ns: None,
            fails_ns: None,
            takes_ns: 0,
        };
        let mut is_known = false;
        for (age_ns, files) in states {
            let result = run(spec, files, listening);
            is_known |= result.is_some();
            let (passes, takes_ns) = result.unwrap_or_default();
            if passes || probes.passes_ns.is_none() {
                probes.takes_ns = takes_ns;
            }
            if passes {
                probes.passes_ns.get_or_insert(age_ns);
                probes.fails_ns = None;
            } else {
                probes.fails_ns.get_or_insert(age_ns);
            }
        }
        if !is_known {
            (probes.passes_ns, probes.fails_ns) = (Some(0), None);
        }
        probes
    }
}

/// Whether the command passes, and how long it takes. None if that depends on the image.
fn run(spec: &TaskSpec, mut files: Files, listening: Listening) -> Option<(bool, u64)> {
    let (kind, command) = spec.container.healthcheck.as_ref()?.test.split_first()?;
    let words = if kind == "CMD-SHELL" {
        [&["sh".to_owned(), "-c".to_owned()], command].concat()
    } else {
        command.to_vec()
    };
    let runtime = &spec.container.runtime;
    for (directory, references) in [("/run/secrets", &runtime.secrets), ("/", &runtime.configs)] {
        for file in references {
            files.write(absolute(directory, &file.target), file.source.as_str());
        }
    }
    let mut process = Process::of_words(words, environment(spec));
    let (mut takes_ns, mut is_guess) = (0_u64, false);
    for _ in 0..STEPS_MAX {
        match process.next(&mut files, takes_ns) {
            ProcessStep::Run(call) => {
                let refusal = refusal(&call, listening);
                is_guess |= refusal.is_none();
                process.resume(&mut files, "", "", refusal.unwrap_or(0));
            }
            ProcessStep::Sleep(Some(ns)) => takes_ns = takes_ns.checked_add(ns)?,
            ProcessStep::Sleep(None) | ProcessStep::Watch(_) => break,
            ProcessStep::Ended => {
                let passes = process.shell().status == 0;
                return (!process.was_mistaken() && (passes || !is_guess))
                    .then_some((passes, takes_ns));
            }
        }
    }
    (!is_guess && !process.was_mistaken()).then_some((false, u64::MAX))
}

/// The exit code of a request to a port of the container on which nothing listens.
fn refusal(call: &Call, listening: Listening) -> Option<u8> {
    let code = match call.program? {
        Outside::Curl => 7,
        Outside::Wget => 1,
        _ => return None,
    };
    let port = call.words.iter().find_map(|word| {
        let address = word.trim_start_matches("http://").split('/').next()?;
        let (host, port) = address.split_once(':').unwrap_or((address, "80"));
        port.parse()
            .ok()
            .filter(|_| matches!(host, "localhost" | "127.0.0.1" | "0.0.0.0"))
    })?;
    (!listening.includes(port)).then_some(code)
}
