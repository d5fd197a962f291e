//! The port on which the process of a container listens.
//!
//! Publishing a wrong target port is a common mistake, after which every connection is refused. The
//! scenario can declare the port of an image; those of some popular images are known. A command
//! line that the simulated shell can run listens on no port.

use super::program::ProgramBehaviour;
use crate::base::ids::TaskId;
use crate::state::context::Settings;
use crate::state::engine::Serving;
use crate::state::model::TaskSpec;
use crate::state::registry;

/// The ports of popular images, without tags.
const FAMILIAR: [(&str, u32); 12] = [
    ("containous/whoami", 80),
    ("dockersamples/visualizer", 8080),
    ("httpd", 80),
    ("mariadb", 3306),
    ("memcached", 11211),
    ("mongo", 27017),
    ("mysql", 3306),
    ("nginx", 80),
    ("postgres", 5432),
    ("redis", 6379),
    ("traefik", 80),
    ("traefik/whoami", 80),
];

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
    pub(crate) fn of(settings: &Settings, spec: &TaskSpec, task: TaskId) -> Self {
        let declared = registry::image_of(settings, spec).map(|image| &image.serving);
        if let Some(port) = declared.and_then(|serving| serving.port) {
            return Self::On(port);
        }
        if declared.is_some_and(|serving| *serving != Serving::default()) {
            return Self::Anywhere;
        }
        let container = &spec.container;
        if !container.command.is_empty() || !container.args.is_empty() {
            let is_understood = ProgramBehaviour::of(spec, settings.seed, task).is_some();
            return if is_understood {
                Self::Nowhere
            } else {
                Self::Anywhere
            };
        }
        let name = registry::familiar(container.origin());
        let name = name
            .rsplit_once(':')
            .map_or(name.as_str(), |(name, _)| name);
        let known = FAMILIAR.iter().find(|(familiar, _)| *familiar == name);
        known.map_or(Self::Anywhere, |&(_, port)| Self::On(port))
    }

    /// Whether it listens on a port.
    pub(crate) fn includes(self, port: u32) -> bool {
        match self {
            Self::Anywhere => true,
            Self::On(own) => own == port,
            Self::Nowhere => false,
        }
    }
}
