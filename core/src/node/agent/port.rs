//! The port on which the process of a container listens.
//!
//! Publishing a wrong target port is a common mistake, after which every connection is refused. The
//! scenario can declare the port of an image; those of some popular images are known. A command
//! line that the simulated shell can run listens on no port.

use super::{Container, ContainerProgram};
use crate::state::context::Settings;
use crate::state::engine::{Serving, WellKnownImage};
use crate::state::model::{ContainerSpec, TaskSpec};
use crate::state::registry;

/// Where a process listens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Listening {
    /// Unknown: it accepts connections on every port.
    Anywhere,
    /// On one port.
    On(u32),
    /// On no port.
    Nowhere,
}

impl Listening {
    /// Where the process of a task listens.
    pub(crate) fn of(settings: &Settings, spec: &TaskSpec, running: Option<&Container>) -> Self {
        let declared = registry::image_of(settings, spec).map(|image| &image.serving);
        if let Some(port) = declared.and_then(|serving| serving.port) {
            return Self::On(port);
        }
        if declared.is_some_and(|serving| *serving != Serving::default()) {
            return Self::Anywhere;
        }

        let container = &spec.container;
        if !container.command.is_empty() || !container.args.is_empty() {
            // A script that runs step by step may start a server: `Container::reception` says when.
            let is_previewed =
                running.is_some_and(|it| matches!(it.program, ContainerProgram::Previewed(_)));
            return if is_previewed {
                Self::Nowhere
            } else {
                Self::Anywhere
            };
        }

        // A proxy with a configuration of its own listens where that says.
        if has_proxy_config(container) {
            return Self::Anywhere;
        }
        let usual_port = WellKnownImage::of(container.origin()).and_then(|image| image.port);
        usual_port.map_or(Self::Anywhere, Self::On)
    }

    /// Whether the process listens on a port.
    pub(crate) fn includes(self, port: u32) -> bool {
        match self {
            Self::Anywhere => true,
            Self::On(listening_port) => listening_port == port,
            Self::Nowhere => false,
        }
    }
}

/// Whether files or variables configure nginx or Traefik in a container.
fn has_proxy_config(container: &ContainerSpec) -> bool {
    let configs = container.runtime.configs.iter().map(|it| &it.target);
    let mounts = container.mounts.iter().map(|it| &it.target);
    let has_file = configs
        .chain(mounts)
        .any(|target| target.starts_with("/etc/nginx") || target.contains("traefik"));
    has_file || container.env.iter().any(|it| it.starts_with("TRAEFIK_"))
}
