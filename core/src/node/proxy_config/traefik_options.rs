//! The static configuration of a Traefik, from its arguments or variables. A file is not read.

use super::traefik_keys::{KeyStanding, TraefikKeys, TraefikVersion};
use crate::state::engine::{is_official, tag_version};
use crate::state::message::{Message, proxy as message};
use crate::state::model::{ContainerSpec, TaskSpec};

/// What a Traefik is started with.
#[derive(Clone, Debug)]
pub(crate) struct TraefikOptions {
    pub(crate) keys: TraefikKeys,
    pub(crate) version: TraefikVersion,
    /// Whether neither its tag nor its options prove the version.
    pub(crate) is_version_guessed: bool,
    /// Whether its options are in a file or a script.
    pub(crate) is_unread: bool,
    /// What is not understood. It can affect every route.
    pub(crate) doubts: Vec<String>,
    /// Why it exits at once.
    pub(crate) refusal: Option<Message>,
}

/// The options among the arguments, and whether there are other words, at which Traefik stops
/// reading.
fn arguments(container: &ContainerSpec) -> (TraefikKeys, bool) {
    let (mut keys, mut has_others) = (TraefikKeys::default(), false);
    let mut words = container.command.iter().chain(&container.args).peekable();
    words.next_if(|it| it.ends_with("traefik"));
    while let Some(word) = words.next() {
        let Some(option) = word.strip_prefix("--") else {
            has_others = true;
            continue;
        };
        let (key, value) = option.split_once('=').unwrap_or_else(|| {
            let is_value = |next: &&String| {
                !next.starts_with('-') && !["true", "false"].contains(&next.as_str())
            };
            (
                option,
                words.next_if(is_value).map_or("true", String::as_str),
            )
        });
        keys.insert(key, value);
    }
    (keys, has_others)
}

impl TraefikOptions {
    /// None for other programs, and for a Traefik without any configuration.
    pub(crate) fn of(spec: &TaskSpec) -> Option<Self> {
        let container = &spec.container;
        let name = container
            .image
            .split('@')
            .next()?
            .rsplit('/')
            .next()?
            .split(':')
            .next()?;
        let mut words = container.command.iter().chain(&container.args);
        let has_socket = || {
            container
                .mounts
                .iter()
                .any(|it| it.source.ends_with("docker.sock"))
        };
        let is_named = name == "traefik" || name.ends_with("traefik") && has_socket();
        if !is_named && !words.any(|it| it.starts_with("--providers.")) {
            return None;
        }
        let (mut keys, has_others) = arguments(container);
        let has_arguments = !keys.is_empty();
        // It takes its options from one source only.
        let variables = container.env.iter().filter(|_| !has_arguments);
        for (key, value) in variables.filter_map(|it| it.strip_prefix("TRAEFIK_")?.split_once('='))
        {
            keys.insert(&key.to_ascii_lowercase().replace('_', "."), value);
        }
        let files = container
            .runtime
            .configs
            .iter()
            .chain(&container.runtime.secrets);
        let mut targets =
            (files.map(|it| &it.target)).chain(container.mounts.iter().map(|it| &it.target));
        let may_have_file = targets
            .clone()
            .any(|it| it.trim_end_matches('/') == "/etc/traefik");
        let is_static = |target: &String| {
            let name = target.rsplit('/').next().unwrap_or_default();
            ["traefik.yml", "traefik.yaml", "traefik.toml"].contains(&name)
        };
        let is_official = is_official(container.origin(), "traefik");
        let is_unread = keys.get("configfile").is_some()
            || targets.any(is_static)
            || keys.is_empty() && (may_have_file || has_others || !is_official);
        if is_unread {
            keys = TraefikKeys::default();
        } else if keys.is_empty() {
            return None;
        }
        let tagged = tag_version(container.origin()).filter(|_| is_official);
        let major = if keys.has_below("providers.docker.swarmmode") {
            2
        } else if keys.has_below("docker") {
            1
        } else {
            3
        };
        let mut options = Self {
            version: TraefikVersion(tagged.unwrap_or([major, u32::MAX, u32::MAX])),
            is_version_guessed: tagged.is_none()
                && (major < 3 || !keys.has_below("providers.swarm")),
            keys,
            is_unread,
            doubts: Vec::new(),
            refusal: None,
        };
        let doubts = [
            (is_unread, "its configuration file is not read"),
            (
                !is_unread && may_have_file,
                "/etc/traefik has no file that replaces its options",
            ),
            (
                !is_unread && has_others,
                "its arguments that are not options",
            ),
            (
                tagged.is_none() && major < 3,
                "its image is older than Traefik 3, which would refuse these options",
            ),
        ];
        options
            .doubts
            .extend(doubts.iter().filter(|it| it.0).map(|it| it.1.to_owned()));
        options.check(is_official && options.doubts.is_empty(), has_arguments);
        Some(options)
    }

    /// Looks up each option. `is_certain` if the official program gets just these.
    fn check(&mut self, is_certain: bool, has_arguments: bool) {
        let major = self.version.major();
        if !(2..=3).contains(&major) {
            return self.doubts.push(format!("version {major} of Traefik"));
        }
        for (key, value) in self.keys.iter() {
            // It skips the variables that start with none of its sections.
            let is_seen = has_arguments || key.starts_with("providers.");
            match self.version.option(key, value) {
                KeyStanding::Understood => {}
                KeyStanding::Absent if is_certain && is_seen && !self.is_version_guessed => {
                    self.refusal = Some(message::no_option(&major.to_string(), key));
                }
                _ => self.doubts.push(format!("its option {key}")),
            }
        }
    }

    /// An option of the provider that reads the swarm.
    pub(crate) fn of_provider(&self, key: &str) -> Option<&str> {
        self.keys
            .get(&format!("providers.{}.{key}", self.version.provider()))
    }
}
