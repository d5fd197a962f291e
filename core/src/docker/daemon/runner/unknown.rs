//! What a command in a container can need that the simulation does not know.

use super::ContainerSite;
use crate::base::collections::FlatSet;
use crate::base::ids::TaskId;
use crate::docker::cli::CommandOutput;
use crate::docker::container_fs::{container_files, image_of};
use crate::node::agent::{
    ContainerOf, ForeignProgram, Listening, has_declared_port, is_base_image, is_installed,
    is_well_known,
};
use crate::node::mesh::Contacts;
use crate::shell::{Outside, Snag, absolute, below};
use crate::state::context::GapKind;
use crate::state::engine::WellKnownImage;
use crate::state::model::{Mount, MountType, PortConfig, TaskSpec};
use crate::state::registry::is_listed;
use crate::swarm::Swarm;

/// Where base images and the kernel have files.
const SYSTEM_DIRECTORIES: [&str; 9] = [
    "/bin", "/dev", "/etc", "/lib", "/proc", "/sbin", "/sys", "/usr", "/var",
];

pub(super) enum Unknown {
    /// A program or script of the image.
    Program(String),
    /// A common tool that is not simulated.
    Tool(String),
    /// An option that is not simulated, as the program's message.
    Feature(String),
    /// A script that the shell cannot run, as its message.
    Syntax(String),
    /// A file or variable that the image may have. `is_needed` unless the script has only asked for
    /// it.
    Content { name: String, is_needed: bool },
    /// A host on the internet. `is_endless` for a `ping` without a count.
    Internet { host: String, is_endless: bool },
    /// What a server of this image answers.
    Answer(String),
    /// A limit has ended the process.
    Limit(&'static str),
}

/// The command or the health check of a service.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::docker::daemon) struct CommandOfService {
    pub(in crate::docker::daemon) service: String,
    pub(in crate::docker::daemon) words: Vec<String>,
}

/// What the containers that ran before the simulation began have proven.
#[derive(Clone, Debug, Default)]
pub(in crate::docker::daemon) struct SnapshotEvidence {
    /// Commands that keep running.
    pub(in crate::docker::daemon) running: FlatSet<CommandOfService>,
    /// Health checks that pass in the snapshot, and fail in the simulation.
    pub(super) passing: FlatSet<CommandOfService>,
}

impl Unknown {
    /// Classifies a program that is not simulated. None if it certainly does not exist.
    pub(super) fn of_program(swarm: &Swarm, site: ContainerSite, name: &str) -> Option<Self> {
        let spec = site.get(swarm)?.spec;
        if is_installed(&swarm.kernel, spec, name) == Some(false) {
            return None;
        }
        match ForeignProgram::of(&swarm.kernel.settings, spec, name) {
            ForeignProgram::Server => Some(Self::Program(name.to_owned())),
            ForeignProgram::Tool => Some(Self::Tool(name.to_owned())),
            ForeignProgram::Missing => None,
        }
    }

    /// Classifies what has stopped the shell. None if it would have stopped a real shell too.
    pub(super) fn of_snag(swarm: &Swarm, site: ContainerSite, snag: Snag) -> Option<Self> {
        let view = site.get(swarm)?;
        let is_base =
            is_base_image(&swarm.kernel.settings, view.spec) && !has_started_server(&view);
        let may_exist = |path: &str| may_exist_in_reality(swarm, &view, is_base, path);

        Some(match snag {
            Snag::Unsupported(why) => Self::Feature(why),
            Snag::Syntax(why) => Self::Syntax(format!("sh: {why}")),
            Snag::MissingScript(path) if may_exist(&path) => Self::Program(path),
            Snag::MissingFile(name) if may_exist(&name) => Self::Content {
                name,
                is_needed: true,
            },
            Snag::AbsentFile(name) if may_exist(&name) => Self::Content {
                name,
                is_needed: false,
            },
            Snag::MissingVariable(name) if !is_base => Self::Content {
                name: format!("${name}"),
                is_needed: true,
            },
            Snag::Limit(why) => Self::Limit(why),
            _ => return None,
        })
    }

    /// Returns [`Self::Answer`] if the real server may answer a finished request differently: the
    /// script reads a page (`reads_page`) whose content is unknown, or the request has failed at a
    /// server with its own configuration.
    pub(super) fn of_answer(
        swarm: &Swarm,
        site: ContainerSite,
        contacts: &Contacts,
        output: &CommandOutput,
        reads_page: bool,
    ) -> Option<Self> {
        let view = site.get(swarm)?;
        let server = match (contacts.server, contacts.own_port) {
            (Some(server), _) => server,
            // The container's own server may be configured to listen on the port that was tried.
            (None, Some(port)) if is_port_assumed_closed(swarm, &view, port) => site.id,
            (None, _) => return None,
        };

        let is_guess = if output.exit_code == 0 {
            reads_page && contacts.is_page_unknown
        } else {
            is_configured(swarm, server)
        };
        is_guess.then(|| Self::Answer(image_of(swarm, server)))
    }
}

/// Whether a port of a container is closed only because its server is taken to use its usual ones.
fn is_port_assumed_closed(swarm: &Swarm, view: &ContainerOf<'_>, port: u32) -> bool {
    let settings = &swarm.kernel.settings;
    let listening = Listening::of(settings, view.spec, Some(view.container));
    let assumes_usual_ports =
        matches!(listening, Listening::On(_)) && !has_declared_port(settings, view.spec);
    assumes_usual_ports && !listening.includes(port)
}

/// Notes a gap if a request of a container to itself rests on a guess about its ports.
pub(super) fn note_port_assumption(swarm: &mut Swarm, site: ContainerSite, contacts: &Contacts) {
    let Some(view) = site.get(swarm) else { return };
    let listening = Listening::of(&swarm.kernel.settings, view.spec, Some(view.container));
    if listening == Listening::Anywhere
        && let Some(detail) = port_assumption(view.ports, contacts)
    {
        site.note(swarm, GapKind::Port, &detail);
    }
}

/// What a request to its own container assumes about a process whose ports are unknown: that it
/// listens on the port, or for a published port that it does not.
fn port_assumption(ports: &[PortConfig], contacts: &Contacts) -> Option<String> {
    let port = contacts.own_port?;
    if ports.iter().any(|it| it.target_port == port) {
        return None;
    }
    if ports.iter().any(|it| it.published_port == port) {
        return Some(format!("not {port}"));
    }
    contacts.server.is_some().then(|| port.to_string())
}

/// Whether the script of a container has left it to a program of the image.
fn has_started_server(view: &ContainerOf<'_>) -> bool {
    let script = view.container.script();
    script.is_some_and(|script| script.server_at.is_some())
}

/// Whether the real container may have a file that the shell has missed. `is_base` says that it has
/// a base image, in which only simulated programs have run.
fn may_exist_in_reality(swarm: &Swarm, view: &ContainerOf<'_>, is_base: bool, path: &str) -> bool {
    let mount = mount_of(view.spec, path);
    if mount.is_some_and(|mount| mount.kind == MountType::Bind) {
        return true;
    }
    if container_files(swarm, view.task).exists(path) {
        return false;
    }

    let is_in = |directory: &str| below(path, directory).is_some();
    match mount {
        // A new volume gets the files that the image has there, and its programs may write
        // anywhere.
        Some(mount) if matches!(mount.kind, MountType::Volume | MountType::Tmpfs) => {
            !is_base || has_unknown_writer(swarm, mount)
        }
        Some(_) => true,
        None if is_base => SYSTEM_DIRECTORIES.into_iter().any(is_in),
        None => !is_in("/run/secrets"),
    }
}

/// Whether a popular server may have other ports and pages than by default.
fn is_configured(swarm: &Swarm, container: TaskId) -> bool {
    let Some(task) = swarm.task_of(container) else {
        return false;
    };
    let spec = &task.spec.container;
    let references = spec.runtime.configs.iter().chain(&spec.runtime.secrets);
    let mut targets = references
        .map(|reference| &reference.target)
        .chain(spec.mounts.iter().map(|mount| &mount.target));
    let is_server_setting =
        |entry: &String| entry.contains("PORT") || entry.starts_with("TRAEFIK_");

    targets.any(|path| path.contains("/etc/") || path.contains("conf"))
        || spec.mounts.iter().any(|it| it.kind == MountType::Bind)
        || spec.env.iter().any(is_server_setting)
}

/// The mount that a path is in.
fn mount_of<'s>(spec: &'s TaskSpec, path: &str) -> Option<&'s Mount> {
    spec.container
        .mounts
        .iter()
        .filter(|mount| below(path, &absolute("/", &mount.target)).is_some())
        .max_by_key(|mount| mount.target.len())
}

/// Whether a service whose program is not simulated has the same volume.
fn has_unknown_writer(swarm: &Swarm, mount: &Mount) -> bool {
    if mount.source.is_empty() {
        return false;
    }
    swarm.kernel.store.services().any(|service| {
        let spec = &service.spec.task;
        let mounts = &spec.container.mounts;
        mounts.iter().any(|other| other.source == mount.source)
            && !is_base_image(&swarm.kernel.settings, spec)
    })
}

/// Whether a file or a variable is likely enough to exist that nothing may fail for lack of it. A
/// well-known image with its usual command is known to write only to its own directories.
pub(super) fn likely_exists(swarm: &Swarm, site: ContainerSite, path: &str) -> bool {
    let Some(view) = site.get(swarm) else {
        return false;
    };
    let container = &view.spec.container;
    let has_command = !container.command.is_empty() || !container.args.is_empty();
    let mut directories = SYSTEM_DIRECTORIES.into_iter().chain(["/run"]);

    has_started_server(&view)
        || !is_well_known(view.spec)
        || (has_command && !is_base_image(&swarm.kernel.settings, view.spec))
        || mount_of(view.spec, path).is_some()
        || directories.any(|top| below(path, top).is_some())
}

/// Whether a container has a program that the simulation can run.
#[derive(Clone, Copy)]
pub(super) enum ProgramPresence {
    Present,
    /// The program runs, but the user is told that the real image may lack it.
    Doubtful,
    Missing,
}

/// Judges whether a container has a program. The table of well-known images can rule one out only
/// for a health probe, and only if the scenario does not describe the image itself.
pub(super) fn program_presence(
    swarm: &Swarm,
    site: ContainerSite,
    program: Outside,
    name: &str,
    is_probe: bool,
) -> ProgramPresence {
    let Some(view) = site.get(swarm) else {
        return ProgramPresence::Present;
    };
    // A closed lesson lists the programs of its images.
    if let Some(has_program) = is_installed(&swarm.kernel, view.spec, name) {
        return if has_program {
            ProgramPresence::Present
        } else {
            ProgramPresence::Missing
        };
    }

    let settings = &swarm.kernel.settings;
    let container = &view.spec.container;
    let probes_unlisted_image = is_probe && !is_listed(settings, container.origin());
    let file_name = name.rsplit('/').next().unwrap_or(name);
    let is_network_client = matches!(
        program,
        Outside::Curl | Outside::Wget | Outside::Nc | Outside::Ping
    );

    match WellKnownImage::has_program(container, file_name) {
        Some(false) if probes_unlisted_image && settings.uses_well_known_images => {
            ProgramPresence::Missing
        }
        Some(false) => ProgramPresence::Doubtful,
        // The table does not know the image or the program.
        None if probes_unlisted_image && is_network_client => ProgramPresence::Doubtful,
        Some(true) | None => ProgramPresence::Present,
    }
}
