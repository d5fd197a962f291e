//! What a command in a container can need that the simulation does not know.

use super::ContainerSite;
use crate::base::collections::FlatSet;
use crate::base::ids::TaskId;
use crate::docker::cli::CommandOutput;
use crate::docker::container_fs::{container_files, image_of};
use crate::node::agent::{
    ForeignProgram, Listening, has_declared_port, is_base_image, is_installed, is_well_known,
};
use crate::node::mesh::Contacts;
use crate::shell::{Outside, Snag, absolute, below};
use crate::state::context::GapKind;
use crate::state::engine::WellKnownImage;
use crate::state::model::{Mount, MountType, TaskSpec};
use crate::state::registry::{is_listed, uses_well_known};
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

/// What the containers that ran before the simulation began have proven, by service and command.
#[derive(Clone, Debug, Default)]
pub(in crate::docker::daemon) struct SnapshotEvidence {
    /// Commands that keep running.
    pub(in crate::docker::daemon) running: FlatSet<(String, Vec<String>)>,
    /// Health checks that pass there, and fail in the simulation.
    pub(super) passing: FlatSet<(String, Vec<String>)>,
}

impl Unknown {
    /// None if the program certainly does not exist.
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

    /// None if a real shell would have met the snag too.
    pub(super) fn of_snag(swarm: &Swarm, site: ContainerSite, snag: Snag) -> Option<Self> {
        let spec = site.get(swarm)?.spec;
        let script = site.get(swarm)?.container.script();
        let is_base = is_base_image(&swarm.kernel.settings, spec)
            && script.is_none_or(|it| it.server_at.is_none());
        let may_exist = |path: &str| {
            let (is_in, mount) = (|top: &str| below(path, top).is_some(), mount_of(spec, path));
            match mount.map(|it| it.kind) {
                Some(MountType::Bind) => true,
                _ if container_files(swarm, site.id).exists(path) => false,
                // A new volume gets the files that the image has there, and its programs may write
                // anywhere.
                Some(MountType::Volume | MountType::Tmpfs) => {
                    !is_base || mount.is_some_and(|it| has_unknown_writer(swarm, it))
                }
                Some(_) => true,
                None if is_base => SYSTEM_DIRECTORIES.into_iter().any(is_in),
                None => !is_in("/run/secrets"),
            }
        };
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

    /// Whether the result of a request is a guess. `is_read` if the script reads the page.
    pub(super) fn of_answer(
        swarm: &mut Swarm,
        site: ContainerSite,
        contacts: &Contacts,
        output: &CommandOutput,
        is_read: bool,
    ) -> Option<Self> {
        let (of, settings) = (site.get(swarm)?, &swarm.kernel.settings);
        let listening = Listening::of(settings, of.spec, Some(of.container));
        let is_usual_port =
            matches!(listening, Listening::On(_)) && !has_declared_port(settings, of.spec);
        let is_closed = contacts
            .own_port
            .is_some_and(|port| !listening.includes(port));
        let unpublished = contacts
            .own_port
            .filter(|&port| of.ports.iter().all(|it| it.target_port != port));
        if let Some(port) = unpublished.filter(|_| listening == Listening::Anywhere) {
            let is_outer = of.ports.iter().any(|it| it.published_port == port);
            if is_outer || contacts.server.is_some() {
                site.note(
                    swarm,
                    GapKind::Port,
                    &format!("{}{port}", if is_outer { "not " } else { "" }),
                );
            }
        }
        let server = contacts
            .server
            .or((is_closed && is_usual_port).then_some(site.id))?;
        let is_guess = if output.exit_code == 0 {
            is_read && contacts.is_page_unknown
        } else {
            is_configured(swarm, server)
        };
        is_guess.then(|| Self::Answer(image_of(swarm, server)))
    }
}

/// Whether a popular server may have other ports and pages than by default.
fn is_configured(swarm: &Swarm, container: TaskId) -> bool {
    swarm.task_of(container).is_some_and(|task| {
        let spec = &task.spec.container;
        let configs = spec
            .runtime
            .configs
            .iter()
            .chain(&spec.runtime.secrets)
            .map(|it| &it.target);
        let mut targets = configs.chain(spec.mounts.iter().map(|it| &it.target));
        targets.any(|path| path.contains("/etc/") || path.contains("conf"))
            || spec.mounts.iter().any(|it| it.kind == MountType::Bind)
            || spec
                .env
                .iter()
                .any(|it| it.contains("PORT") || it.starts_with("TRAEFIK_"))
    })
}

/// The mount that a path is in.
fn mount_of<'s>(spec: &'s TaskSpec, path: &str) -> Option<&'s Mount> {
    let mounts = spec.container.mounts.iter();
    let around = mounts.filter(|it| below(path, &absolute("/", &it.target)).is_some());
    around.max_by_key(|it| it.target.len())
}

/// Whether a service whose program is not simulated has the same volume.
fn has_unknown_writer(swarm: &Swarm, mount: &Mount) -> bool {
    let mut specs = swarm.kernel.store.services().map(|it| &it.spec.task);
    !mount.source.is_empty()
        && specs.any(|spec| {
            spec.container
                .mounts
                .iter()
                .any(|it| it.source == mount.source)
                && !is_base_image(&swarm.kernel.settings, spec)
        })
}

/// Whether a file or a variable is likely enough to exist that nothing may fail for lack of it. A
/// well-known image with its usual command is known to write only to its own directories.
pub(super) fn is_out_of_sight(swarm: &Swarm, site: ContainerSite, path: &str) -> bool {
    site.get(swarm).is_some_and(|of| {
        let container = &of.spec.container;
        let has_server = of
            .container
            .script()
            .is_some_and(|it| it.server_at.is_some());
        let has_command = !container.command.is_empty() || !container.args.is_empty();
        let mut directories = SYSTEM_DIRECTORIES.into_iter().chain(["/run"]);
        has_server
            || !is_well_known(of.spec)
            || has_command && !is_base_image(&swarm.kernel.settings, of.spec)
            || mount_of(of.spec, path).is_some()
            || directories.any(|top| below(path, top).is_some())
    })
}

/// Whether a health check fails for lack of a program. Otherwise every container has every
/// simulated program, and it is noted where that may not be so.
pub(super) fn lacks_program(
    swarm: &mut Swarm,
    site: ContainerSite,
    program: Outside,
    name: &str,
    is_probe: bool,
) -> bool {
    let (Some(of), settings) = (site.get(swarm), &swarm.kernel.settings) else {
        return false;
    };
    if let Some(has) = is_installed(&swarm.kernel, of.spec, name) {
        return !has;
    }
    let container = &of.spec.container;
    let counts = is_probe && !is_listed(settings, container.origin());
    let is_assumed =
        match WellKnownImage::has_program(container, name.rsplit('/').next().unwrap_or(name)) {
            Some(false) if counts && uses_well_known(settings) => return true,
            Some(has) => !has,
            None => {
                counts
                    && matches!(
                        program,
                        Outside::Curl | Outside::Wget | Outside::Nc | Outside::Ping
                    )
            }
        };
    if is_assumed {
        site.note(swarm, GapKind::Program, name);
    }
    false
}
