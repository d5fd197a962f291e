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
    pub(crate) has_unread_file: bool,
    /// What is not understood. It can affect every route.
    pub(crate) doubts: Vec<String>,
    /// Why it exits at once.
    pub(crate) refusal: Option<Message>,
}

/// Whether a container runs Traefik, to judge by the name of its image or by its arguments.
fn runs_traefik(container: &ContainerSpec) -> bool {
    let without_digest = container.image.split('@').next().unwrap_or_default();
    let name_and_tag = without_digest.rsplit('/').next().unwrap_or_default();
    let name = name_and_tag.split(':').next().unwrap_or_default();

    let mut mounts = container.mounts.iter();
    let mut words = container.command.iter().chain(&container.args);
    name == "traefik"
        || (name.ends_with("traefik") && mounts.any(|it| it.source.ends_with("docker.sock")))
        || words.any(|it| it.starts_with("--providers."))
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum OptionSource {
    #[default]
    Arguments,
    Variables,
}

/// The options that a container gives to Traefik.
#[derive(Default)]
struct GivenOptions {
    keys: TraefikKeys,
    source: OptionSource,
    /// Whether some arguments are no options. Traefik stops reading at those.
    has_other_words: bool,
}

impl GivenOptions {
    fn read(container: &ContainerSpec) -> Self {
        let mut given = Self::default();
        given.read_arguments(container);

        // Traefik takes its options from one source only.
        if given.keys.is_empty() {
            given.source = OptionSource::Variables;
            given.read_variables(container);
        }
        given
    }

    /// Whether Traefik is taken to read its options from a file instead.
    fn may_yield_to_file(&self, container: &ContainerSpec, is_official: bool) -> bool {
        if self.keys.get("configfile").is_some() || file_targets(container).any(is_static_config) {
            return true;
        }
        // Without options, a mounted folder, a script or the image itself may bring a file.
        self.keys.is_empty()
            && (has_config_folder(container) || self.has_other_words || !is_official)
    }

    fn read_arguments(&mut self, container: &ContainerSpec) {
        let mut words = container.command.iter().chain(&container.args).peekable();
        // Skip the name of the program.
        words.next_if(|it| it.ends_with("traefik"));

        while let Some(word) = words.next() {
            let Some(option) = word.strip_prefix("--") else {
                self.has_other_words = true;
                continue;
            };

            if let Some((key, value)) = option.split_once('=') {
                self.keys.insert(key, value);
            } else {
                // A switch does not take the next word for its value.
                let value = words.next_if(|next| {
                    !next.starts_with('-') && !["true", "false"].contains(&next.as_str())
                });
                self.keys
                    .insert(option, value.map_or("true", String::as_str));
            }
        }
    }

    fn read_variables(&mut self, container: &ContainerSpec) {
        let variables = container
            .env
            .iter()
            .filter_map(|entry| entry.strip_prefix("TRAEFIK_")?.split_once('='));
        for (name, value) in variables {
            let key = name.to_ascii_lowercase().replace('_', ".");
            self.keys.insert(&key, value);
        }
    }
}

/// The paths of the configs, secrets and mounts of a container.
fn file_targets(container: &ContainerSpec) -> impl Iterator<Item = &str> {
    let runtime = &container.runtime;
    let files = runtime.configs.iter().chain(&runtime.secrets);
    let mounts = container.mounts.iter().map(|mount| mount.target.as_str());
    files.map(|file| file.target.as_str()).chain(mounts)
}

fn has_config_folder(container: &ContainerSpec) -> bool {
    file_targets(container).any(|it| it.trim_end_matches('/') == "/etc/traefik")
}

fn is_static_config(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or_default();
    ["traefik.yml", "traefik.yaml", "traefik.toml"].contains(&name)
}

/// The major version for which some options are written.
fn major_for(keys: &TraefikKeys) -> u32 {
    if keys.has_below("providers.docker.swarmmode") {
        2
    } else if keys.has_below("docker") {
        1
    } else {
        3
    }
}

impl TraefikOptions {
    /// Reads the options of the Traefik that a task runs. Returns `None` for other programs, and
    /// for a Traefik without any configuration.
    pub(crate) fn of(spec: &TaskSpec) -> Option<Self> {
        let container = &spec.container;
        if !runs_traefik(container) {
            return None;
        }

        let given = GivenOptions::read(container);
        let is_official = is_official(container.origin(), "traefik");
        let tagged_version = if is_official {
            tag_version(container.origin())
        } else {
            None
        };

        if given.may_yield_to_file(container, is_official) {
            return Some(Self::unread(tagged_version));
        }
        if given.keys.is_empty() {
            return None;
        }

        let mut options = Self::new(given.keys, tagged_version);
        if has_config_folder(container) {
            options.doubt("/etc/traefik has no file that replaces its options");
        }
        if given.has_other_words {
            options.doubt("its arguments that are not options");
        }
        if tagged_version.is_none() && options.version.major() < 3 {
            options.doubt("its image is older than Traefik 3, which would refuse these options");
        }

        if let Some(doubt) = options.version_doubt() {
            options.doubts.push(doubt);
        } else {
            // An unknown option predicts an exit only if nothing else is in doubt.
            let is_certain = is_official && options.doubts.is_empty();
            options.check_keys(given.source, is_certain);
        }
        Some(options)
    }

    /// Options that are not checked yet. `tagged` is the version in the tag of the official image.
    fn new(keys: TraefikKeys, tagged: Option<[u32; 3]>) -> Self {
        let major = major_for(&keys);
        let proves_version_3 = major == 3 && keys.has_below("providers.swarm");
        Self {
            version: TraefikVersion(tagged.unwrap_or([major, u32::MAX, u32::MAX])),
            is_version_guessed: tagged.is_none() && !proves_version_3,
            keys,
            has_unread_file: false,
            doubts: Vec::new(),
            refusal: None,
        }
    }

    /// Options that are in a file or a script.
    fn unread(tagged: Option<[u32; 3]>) -> Self {
        let mut options = Self::new(TraefikKeys::default(), tagged);
        options.has_unread_file = true;
        options.doubt("its configuration file is not read");
        options.doubts.extend(options.version_doubt());
        options
    }

    fn doubt(&mut self, text: &str) {
        self.doubts.push(text.to_owned());
    }

    /// Returns a doubt if the tables of options do not cover the version.
    fn version_doubt(&self) -> Option<String> {
        match self.version.major() {
            2 | 3 => None,
            major => Some(format!("version {major} of Traefik")),
        }
    }

    /// Notes a doubt for each option that is not understood, or the refusal for one that Traefik
    /// lacks. `is_certain` if the official program gets just these options.
    fn check_keys(&mut self, source: OptionSource, is_certain: bool) {
        let major = self.version.major();
        for (key, value) in self.keys.iter() {
            // Traefik skips the variables that start with none of its sections.
            let is_seen = source == OptionSource::Arguments || key.starts_with("providers.");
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
