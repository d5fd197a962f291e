//! Runs commands in containers, in simulated time, with their files and their network.
//!
//! A [`Runner`] drives one process and stops at whatever the simulation does not know (`unknown`).
//! `script` uses it for the command of a task or a standalone container, `monitor` for health
//! checks. Both sleep without events while nothing that they have read changes (`wake`).

mod credentials;
mod monitor;
mod script;
mod site;
mod unknown;
mod wake;

use credentials::{credentials_of, without_credentials};
pub(super) use monitor::HealthMonitor;
pub(super) use script::ContainerScript;
pub(crate) use site::ContainerSite;
pub(super) use unknown::{CommandOfService, SnapshotEvidence};
use unknown::{ProgramPresence, Unknown};
use wake::Usage;
pub(super) use wake::{Ambience, Wake};

use super::{EXIT_NOT_FOUND, Execution, Wait, ask_network};
use crate::base::budget::Expense;
use crate::base::classified::Classified;
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::container_fs::{container_files, read_only_paths, set_container_files};
use crate::docker::wait_step::WaitStep;
use crate::node::mesh::Contacts;
use crate::shell::{Call, Files, Outside, Printed, Process, ProcessStep, Snag, on_stderr};
use crate::state::context::GapKind;
use crate::swarm::Swarm;

/// A loop without a pause goes on after this time.
const SPIN_NS: u64 = SECOND;
/// The files of a container are put together from layers, and taken apart again. So many of them
/// cost one step of the budget.
const FILES_PER_STEP: u64 = 4;

/// A process in a container.
#[derive(Clone, Debug)]
struct Runner {
    process: Process,
    /// The network program that it waits for, with what that has reached so far.
    wait: Option<(Wait, Contacts)>,
    /// The result of the last program, if the process has not seen it yet.
    call_output: Option<CommandOutput>,
    /// Output that has not been taken.
    printed: Printed,
    usage: Usage,
    is_probe: bool,
    /// A file or variable that the process has missed and that may well exist, if its exit code can
    /// be due to that.
    assumed_absent: Option<String>,
}

/// The files of a container until the next edit. Assembling them from their layers is the main cost
/// of a health probe.
#[derive(Default)]
struct ContainerFilesCache {
    files: Option<Files>,
    edit_count: u64,
}

impl ContainerFilesCache {
    fn current(&mut self, swarm: &Swarm, site: ContainerSite) -> &Files {
        if self.edit_count != swarm.kernel.edit_count {
            self.edit_count = swarm.kernel.edit_count;
            self.files = None;
        }
        self.files
            .get_or_insert_with(|| container_files(swarm, site.id))
    }
}

/// Why a runner has returned.
enum RunnerStep {
    Ended(u8),
    /// The process pauses until this time, or forever.
    Sleeps(Option<SimTime>),
    /// A network program goes on at this time.
    Waits(Wake),
    NeedsInput,
    /// The process needs something unknown. At the next call it goes on as if that did not exist.
    NeedsUnknown(Unknown),
}

/// Runs the shell of a process in a container up to its next pause, call or snag. `call_output` is
/// the result of its last call.
pub(crate) fn advance_in(
    swarm: &mut Swarm,
    site: ContainerSite,
    process: &mut Process,
    call_output: Option<&CommandOutput>,
) -> Result<ProcessStep, Snag> {
    let files = container_files(swarm, site.id);
    advance_with(swarm, site, process, call_output, &files)
}

/// Like [`advance_in`], for a caller that already has the current files of the container.
fn advance_with(
    swarm: &mut Swarm,
    site: ContainerSite,
    process: &mut Process,
    call_output: Option<&CommandOutput>,
    before: &Files,
) -> Result<ProcessStep, Snag> {
    let mut files = before.clone();
    process.protect(read_only_paths(swarm, site.id));
    if let Some(output) = call_output {
        process.resume(&mut files, &output.stdout, &output.stderr, output.exit_code);
    }

    swarm
        .kernel
        .meter
        .spend(Expense::steps(files.count() / FILES_PER_STEP));
    let step = process.advance(&mut files, swarm.kernel.now.0, &mut swarm.kernel.meter);

    if !files.is_same(before) {
        swarm.kernel.edit_count += 1;
        if let Err(Classified { error: why, .. }) = set_container_files(swarm, site.id, &files) {
            return Ok(process.abort(&why));
        }
    }
    step
}

impl Runner {
    fn new(process: Process) -> Self {
        Self {
            process,
            wait: None,
            call_output: None,
            printed: Printed::new(),
            usage: Usage::default(),
            is_probe: false,
            assumed_absent: None,
        }
    }

    /// Runs the process until it ends, has to wait, or needs something unknown.
    fn run(&mut self, swarm: &mut Swarm, site: ContainerSite) -> RunnerStep {
        let now = swarm.kernel.now;
        let mut cache = ContainerFilesCache::default();
        loop {
            if let Some(step) = self.poll_network_program(swarm, site) {
                return step;
            }

            let files = cache.current(swarm, site);
            let call_output = self.call_output.take();
            let step = advance_with(swarm, site, &mut self.process, call_output.as_ref(), files);

            // What the process has read decides which changes have to wake it.
            let reads = self.process.take_reads();
            self.usage.files |= reads.files;
            self.usage.clock |= reads.clock;
            self.printed.extend(self.process.take_printed());

            // `None` lets the process continue at once.
            let pause = match step {
                Ok(ProcessStep::Ended) => Some(RunnerStep::Ended(self.process.shell().status)),
                Ok(ProcessStep::Sleep(ns)) => Some(RunnerStep::Sleeps(ns.map(|ns| now + ns))),
                Ok(ProcessStep::Watch(ns)) => Some(RunnerStep::Sleeps(Some(now + ns))),
                Ok(ProcessStep::Run(call)) => self.call(swarm, site, &call),
                Err(Snag::Spin) => Some(RunnerStep::Sleeps(Some(now + SPIN_NS))),
                Err(Snag::Input) => Some(RunnerStep::NeedsInput),
                Err(snag) => Unknown::of_snag(swarm, site, snag).map(RunnerStep::NeedsUnknown),
            };
            if let Some(pause) = pause {
                return pause;
            }
        }
    }

    /// Goes on without a file or a variable that the image or the host may have.
    fn continue_without(&mut self, swarm: &mut Swarm, site: ContainerSite, name: String) {
        if unknown::likely_exists(swarm, site, &name) {
            self.note_assumed_absent(swarm, site);
            self.assumed_absent = Some(name);
        } else {
            site.note(swarm, GapKind::Absent, &name);
        }
    }

    /// Notes a gap for the file or variable that the process has missed last.
    fn note_assumed_absent(&mut self, swarm: &mut Swarm, site: ContainerSite) {
        if let Some(name) = self.assumed_absent.take() {
            site.note(swarm, GapKind::Absent, &name);
        }
    }

    /// Starts a program outside of the shell. None if the process can go on.
    fn call(&mut self, swarm: &mut Swarm, site: ContainerSite, call: &Call) -> Option<RunnerStep> {
        let name = call.words.first()?;
        let not_found = || {
            CommandOutput::refused(format!("sh: {name}: not found")).with_exit_code(EXIT_NOT_FOUND)
        };
        let is_listen_flag = |word: &String| word.starts_with('-') && word.contains('l');

        let network_program = match call.program {
            Some(Outside::Top) if call.options().is_ok() => return Some(RunnerStep::Sleeps(None)),
            // Whatever its other options are, this is a server of the image.
            Some(Outside::Nc) if call.words.iter().any(is_listen_flag) => None,
            None | Some(Outside::Docker) => None,
            Some(program) => Some(program),
        };
        let Some(program) = network_program else {
            self.call_output = Some(not_found());
            return Unknown::of_program(swarm, site, name).map(RunnerStep::NeedsUnknown);
        };
        match unknown::program_presence(swarm, site, program, name, self.is_probe) {
            ProgramPresence::Present => {}
            ProgramPresence::Doubtful => site.note(swarm, GapKind::Program, name),
            ProgramPresence::Missing => {
                self.call_output = Some(not_found());
                return None;
            }
        }

        self.note_assumed_absent(swarm, site);
        self.start_network_program(swarm, site, call)
    }

    /// Starts a program such as `curl`, and records what it reaches. None if the process can go on.
    fn start_network_program(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        call: &Call,
    ) -> Option<RunnerStep> {
        let (execution, contacts) = self.start_recording_contacts(swarm, site, call);
        let (output, wait) = match execution {
            Execution::Waits(output, mut waits) => (output, waits.pop()),
            Execution::Ended(output) => (output, None),
            // Only docker commands and requests to an engine have these results.
            Execution::Answered(..) | Execution::Process(_) | Execution::Then(..) => return None,
        };
        if let Some(host) = contacts.internet.clone() {
            // The program fails, unless the caller assumes another result.
            self.call_output = Some(CommandOutput::default().with_exit_code(1));
            return Some(RunnerStep::NeedsUnknown(Unknown::Internet {
                host,
                is_endless: is_endless_ping(call),
            }));
        }

        self.call_output = Some(output);
        let Some(wait) = wait else {
            return self.end_call(swarm, site, &contacts);
        };
        self.wait = Some((wait, contacts));
        None
    }

    /// Starts a network program, and also returns the hosts and ports that it has contacted.
    fn start_recording_contacts(
        &self,
        swarm: &mut Swarm,
        site: ContainerSite,
        call: &Call,
    ) -> (Execution, Contacts) {
        // The mesh has one record for all programs, so that of an earlier one is dropped.
        swarm.mesh.take_contacts();
        swarm.mesh.contacts.is_unattended = true;
        swarm.mesh.contacts.is_probe = self.is_probe;

        let execution = ask_network(swarm, site.node, Some(site.id), call);
        (execution, swarm.mesh.take_contacts())
    }

    /// Lets a network program go on. None if the process can go on.
    fn poll_network_program(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
    ) -> Option<RunnerStep> {
        let (mut wait, contacts) = self.wait.take()?;
        // While the program is polled, the mesh adds to the record of what it has contacted.
        swarm.mesh.contacts = contacts;
        let step = wait.poll(swarm);
        let text = wait.take_printed();
        let contacts = swarm.mesh.take_contacts();
        self.usage.network |= contacts.is_remote;

        let call_output = self.call_output.get_or_insert_default();
        if self.process.shows_output() {
            self.printed.push((false, text));
        } else {
            call_output.push(false, &text);
        }

        let wake = match step {
            WaitStep::Again(at) | WaitStep::At(at) => Wake::awaited(at),
            WaitStep::Background(at) => Wake::background(at),
            WaitStep::Answered(output) => {
                call_output.append(&output);
                return self.end_call(swarm, site, &contacts);
            }
            WaitStep::Failed(_) | WaitStep::Done => return None,
        };
        self.wait = Some((wait, contacts));
        Some(RunnerStep::Waits(wake))
    }

    /// Checks what the result of a network program rests on.
    fn end_call(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        contacts: &Contacts,
    ) -> Option<RunnerStep> {
        self.usage.network |= contacts.is_remote;
        // A server in the same container may answer with its files.
        self.usage.files |= contacts.own_port.is_some();

        let call_output = self.call_output.as_mut()?;
        if call_output.failure == Failure::NotSimulated {
            self.printed
                .push(on_stderr(std::mem::take(&mut call_output.stderr)));
            return Some(RunnerStep::NeedsUnknown(Unknown::Feature(
                call_output.error.clone(),
            )));
        }

        unknown::note_port_assumption(swarm, site, contacts);
        let reads_page = self.process.captures_output();
        Unknown::of_answer(swarm, site, contacts, call_output, reads_page)
            .map(RunnerStep::NeedsUnknown)
    }
}

/// Whether a call is a `ping` without a count.
fn is_endless_ping(call: &Call) -> bool {
    call.program == Some(Outside::Ping) && call.options().is_ok_and(|options| !options.has("-c"))
}
