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
pub(super) use unknown::SnapshotEvidence;
use unknown::Unknown;
use wake::Usage;
pub(super) use wake::{Ambience, Wake};

use super::{Execution, Wait, ask_network};
use crate::base::budget::Expense;
use crate::base::classified::Classified;
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::container_fs::{container_files, read_only_paths, set_container_files};
use crate::docker::wait_step::WaitStep;
use crate::node::mesh::Contacts;
use crate::shell::{Call, Files, Outside, Printed, Process, ProcessStep, Snag};
use crate::state::context::GapKind;
use crate::swarm::Swarm;

/// A loop without a pause goes on after this time.
const SPIN_NS: u64 = SECOND;

/// A process in a container.
#[derive(Clone, Debug)]
struct Runner {
    process: Process,
    /// The network program that it waits for, with what that has reached so far.
    wait: Option<(Wait, Contacts)>,
    /// The result of the last program, if the process has not seen it yet.
    returned: Option<CommandOutput>,
    /// Output that has not been taken.
    printed: Printed,
    usage: Usage,
    is_probe: bool,
    /// A file that it has missed and that may well exist, if its exit code can be due to that.
    guess: Option<String>,
}

/// Why a runner has returned.
enum RunnerStep {
    Ended(u8),
    /// It pauses until this time, or forever.
    Sleeps(Option<SimTime>),
    /// A network program goes on at this time.
    Waits(Wake),
    NeedsInput,
    /// It goes on at the next call, as if the unknown thing did not exist.
    Meets(Unknown),
}

/// Runs the shell of a process in a container up to its next pause, call or snag. `returned` is the
/// result of its last call.
pub(crate) fn advance_in(
    swarm: &mut Swarm,
    site: ContainerSite,
    process: &mut Process,
    returned: Option<&CommandOutput>,
) -> Result<ProcessStep, Snag> {
    let files = container_files(swarm, site.id);
    advance_with(swarm, site, process, returned, &files)
}

/// The same, given the files that the container has now.
fn advance_with(
    swarm: &mut Swarm,
    site: ContainerSite,
    process: &mut Process,
    returned: Option<&CommandOutput>,
    before: &Files,
) -> Result<ProcessStep, Snag> {
    let mut files = before.clone();
    process.protect(read_only_paths(swarm, site.id));
    if let Some(it) = returned {
        process.resume(&mut files, &it.stdout, &it.stderr, it.exit_code);
    }
    // Its files are put together from layers, and taken apart again.
    swarm.kernel.meter.spend(Expense::steps(files.count() / 4));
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
            returned: None,
            printed: Printed::new(),
            usage: Usage::default(),
            is_probe: false,
            guess: None,
        }
    }

    fn run(&mut self, swarm: &mut Swarm, site: ContainerSite) -> RunnerStep {
        let now = swarm.kernel.now;
        // The files with the count of edits for which they are valid. Putting them together is most
        // of a probe.
        let mut known: Option<(u64, Files)> = None;
        loop {
            if let Some(step) = self.poll(swarm, site) {
                return step;
            }
            let edit_count = swarm.kernel.edit_count;
            known.take_if(|it| it.0 != edit_count);
            let (_, files) =
                known.get_or_insert_with(|| (edit_count, container_files(swarm, site.id)));
            let step = advance_with(
                swarm,
                site,
                &mut self.process,
                self.returned.take().as_ref(),
                files,
            );
            let reads = self.process.take_reads();
            self.usage.files |= reads.files;
            self.usage.clock |= reads.clock;
            self.printed.extend(self.process.take_printed());
            let step = match step {
                Ok(ProcessStep::Ended) => Some(RunnerStep::Ended(self.process.shell().status)),
                Ok(ProcessStep::Sleep(ns)) => Some(RunnerStep::Sleeps(ns.map(|ns| now + ns))),
                Ok(ProcessStep::Watch(ns)) => Some(RunnerStep::Sleeps(Some(now + ns))),
                Ok(ProcessStep::Run(call)) => self.call(swarm, site, &call),
                Err(Snag::Spin) => Some(RunnerStep::Sleeps(Some(now + SPIN_NS))),
                Err(Snag::Input) => Some(RunnerStep::NeedsInput),
                Err(snag) => Unknown::of_snag(swarm, site, snag).map(RunnerStep::Meets),
            };
            if let Some(step) = step {
                return step;
            }
        }
    }

    /// Goes on without a file or a variable that the image or the host may have.
    fn miss(&mut self, swarm: &mut Swarm, site: ContainerSite, name: String) {
        if unknown::is_out_of_sight(swarm, site, &name) {
            self.trust_guess(swarm, site);
            self.guess = Some(name);
        } else {
            site.note(swarm, GapKind::Absent, &name);
        }
    }

    /// Notes that what it has missed last is taken to be absent.
    fn trust_guess(&mut self, swarm: &mut Swarm, site: ContainerSite) {
        if let Some(name) = self.guess.take() {
            site.note(swarm, GapKind::Absent, &name);
        }
    }

    /// Starts a program outside of the shell. None if the process can go on.
    fn call(&mut self, swarm: &mut Swarm, site: ContainerSite, call: &Call) -> Option<RunnerStep> {
        let name = call.words.first()?;
        let not_found =
            || CommandOutput::refused(format!("sh: {name}: not found")).with_exit_code(127);
        let listens = |word: &String| word.starts_with('-') && word.contains('l');
        match call.program {
            Some(Outside::Top) if call.options().is_ok() => return Some(RunnerStep::Sleeps(None)),
            // Whatever its other options are, this is a server of the image.
            Some(Outside::Nc) if call.words.iter().any(listens) => {}
            None | Some(Outside::Docker) => {}
            Some(program) => {
                if unknown::lacks_program(swarm, site, program, name, self.is_probe) {
                    self.returned = Some(not_found());
                    return None;
                }
                self.trust_guess(swarm, site);
                swarm.mesh.take_contacts();
                (
                    swarm.mesh.contacts.is_unattended,
                    swarm.mesh.contacts.is_probe,
                ) = (true, self.is_probe);
                let execution = ask_network(swarm, site.node, Some(site.id), call);
                let contacts = swarm.mesh.take_contacts();
                let (output, wait) = match execution {
                    Execution::Waits(output, mut waits) => (output, waits.pop()),
                    Execution::Ended(output) => (output, None),
                    _ => return None,
                };
                self.returned = Some(output);
                if let Some(host) = contacts.internet.clone() {
                    self.returned = Some(CommandOutput::default().with_exit_code(1));
                    let is_endless =
                        program == Outside::Ping && call.options().is_ok_and(|it| !it.has("-c"));
                    return Some(RunnerStep::Meets(Unknown::Internet { host, is_endless }));
                }
                let Some(wait) = wait else {
                    return self.end_call(swarm, site, &contacts);
                };
                self.wait = Some((wait, contacts));
                return None;
            }
        }
        self.returned = Some(not_found());
        Unknown::of_program(swarm, site, name).map(RunnerStep::Meets)
    }

    /// Lets a network program go on. None if the process can go on.
    fn poll(&mut self, swarm: &mut Swarm, site: ContainerSite) -> Option<RunnerStep> {
        let (mut wait, contacts) = self.wait.take()?;
        swarm.mesh.contacts = contacts;
        let (step, text) = (wait.poll(swarm), wait.take_printed());
        let (contacts, returned) = (
            swarm.mesh.take_contacts(),
            self.returned.get_or_insert_default(),
        );
        self.usage.network |= contacts.is_remote;
        if self.process.shows_output() {
            self.printed.push((false, text));
        } else {
            returned.push(false, &text);
        }
        let wake = match step {
            WaitStep::Again(at) | WaitStep::At(at) => Wake::at(at, true),
            WaitStep::Background(at) => Wake::at(at, false),
            WaitStep::Answered(output) => {
                returned.append(&output);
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
        let returned = self.returned.as_mut()?;
        if returned.failure == Failure::NotSimulated {
            self.printed
                .push((true, std::mem::take(&mut returned.stderr)));
            return Some(RunnerStep::Meets(Unknown::Feature(returned.error.clone())));
        }
        Unknown::of_answer(
            swarm,
            site,
            contacts,
            returned,
            self.process.captures_output(),
        )
        .map(RunnerStep::Meets)
    }
}
