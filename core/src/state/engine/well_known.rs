//! Popular images, as `well_known.yaml` describes them.
//!
//! Upstream: the Dockerfiles and entrypoint scripts of these images.

use std::sync::LazyLock;

use serde::Deserialize;

use super::bugs::EngineVersion;
use super::checks::is_among;
use super::tag::{repository_and_tag, tag_version};
use super::{Behaviour, Image, OutputLine, Serving};
use crate::base::collections::FlatMap;
use crate::base::diagnostic::Diagnostics;
use crate::base::time::SECOND;
use crate::base::units::Duration;
use crate::base::yaml::YamlDocument;
use crate::state::model::{ContainerSpec, Mount};

/// A mount at the path where earlier versions of an image kept their data.
pub(crate) struct StaleMount {
    pub(crate) moved: &'static MovedData,
    /// Whether the tag of the image proves a later version.
    pub(crate) is_certain: bool,
}

/// The words in the tags of official images, beside versions.
const TAG_WORDS: &str = "v latest stable mainline lts edge alpine slim perl apache fpm management \
    musl glibc bullseye bookworm trixie ubuntu focal jammy noble";
/// Shorter names are too close to those of other official images: `mono`, `mongo`.
const MISSPELLED_LENGTH_MIN: usize = 5;

/// What the program of an image does with data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum ImageRole {
    /// It keeps nothing that a new container would miss.
    Stateless,
    /// It is a database, a cache or a queue.
    Store,
}

/// An entry of `well_known.yaml`, whose header explains the keys.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct WellKnownFile {
    entrypoint: Vec<String>,
    command: Vec<String>,
    port: Option<u32>,
    answer: Option<String>,
    role: Option<ImageRole>,
    volumes: Vec<String>,
    builds: Vec<BuildFile>,
    newest: Vec<u32>,
    tools: String,
    executes_options: bool,
    named_after_host: Option<String>,
    moved: Option<MovedData>,
    typical: Option<TypicalFile>,
}

/// The programs that some builds of an image have or lack.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct BuildFile {
    like: String,
    from: String,
    has: String,
    lacks: String,
}

impl BuildFile {
    /// Whether this entry describes a tag. A tag without a version counts as new enough.
    fn describes(&self, tag: &str, version: Option<[u32; 3]>) -> bool {
        if !tag.contains(&self.like) {
            return false;
        }
        match (version, EngineVersion::parse(&self.from)) {
            (Some(version), Some(EngineVersion(first))) => version >= first,
            _ => true,
        }
    }
}

/// Where an image keeps its data from some major version on.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct MovedData {
    pub(crate) from: u32,
    pub(crate) to: String,
    variable: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct TypicalFile {
    port: Option<u32>,
    answer: Option<String>,
    warm_up: Option<Duration>,
    ready: Option<String>,
    needs: Vec<String>,
    refusal: String,
}

impl TypicalFile {
    /// Returns how a container behaves that has all it needs.
    fn running_image(&self, default_port: Option<u32>) -> Image {
        let ready_after = self.warm_up.unwrap_or(Duration(0));
        let ready_line = self
            .ready
            .clone()
            .map(|text| printed_once(text, ready_after));
        Image {
            output: Vec::from_iter(ready_line),
            serving: Serving {
                port: self.port.or(default_port),
                answer: self.answer.clone(),
                warm_up: self.warm_up,
                ..Serving::default()
            },
            ..Image::default()
        }
    }

    /// Returns what a container prints if none of the variables that it needs is set.
    fn refusal_lines(&self) -> Vec<String> {
        let advice = format!("Set one of these variables: {}", self.needs.join(", "));
        vec![self.refusal.clone(), advice]
    }
}

/// Returns how a container behaves that prints errors and exits, instead of `running`.
fn failing_image(errors: Vec<String>, running: Option<&Image>) -> Image {
    Image {
        behaviour: Behaviour::Exits {
            code: 1,
            after: Duration(SECOND),
        },
        output: errors
            .into_iter()
            .map(|text| printed_once(text, Duration(0)))
            .collect(),
        // With the usual warm-up, the process ends before it listens.
        serving: running.map(|it| it.serving.clone()).unwrap_or_default(),
        ..Image::default()
    }
}

fn printed_once(line: String, after: Duration) -> OutputLine {
    OutputLine {
        line,
        after,
        every: None,
    }
}

static FILE: LazyLock<FlatMap<String, WellKnownFile>> = LazyLock::new(|| {
    let document = YamlDocument::parse(include_str!("well_known.yaml")).ok();
    let images = document.and_then(|mut it| it.decode(&mut Diagnostics::new()));
    images.unwrap_or_default()
});

/// All well-known images, in order of name.
static IMAGES: LazyLock<Vec<WellKnownImage>> = LazyLock::new(|| {
    FILE.iter()
        .map(|(name, file)| WellKnownImage::new(name, file))
        .collect()
});

/// A popular image.
#[derive(Debug)]
pub(crate) struct WellKnownImage {
    pub(crate) name: &'static str,
    pub(crate) entrypoint: Vec<&'static str>,
    pub(crate) command: Vec<&'static str>,
    /// The port and the answer that every run assumes.
    pub(crate) port: Option<u32>,
    pub(crate) answer: Option<&'static str>,
    pub(crate) role: Option<ImageRole>,
    volumes: &'static [String],
    builds: &'static [BuildFile],
    newest: &'static [u32],
    tools: &'static str,
    executes_options: bool,
    named_after_host: Option<&'static str>,
    moved: Option<&'static MovedData>,
    /// The variables of which one has to be set.
    pub(crate) needs: &'static [String],
    /// How its containers typically behave.
    running: Option<Image>,
    /// How a container behaves without any of the variables in `needs`.
    without_variable: Image,
    /// How a container behaves if such a variable names a secret that it does not have.
    without_secret: Image,
    /// How a container behaves with a mount where earlier versions kept their data.
    with_stale_mount: Image,
}

impl WellKnownImage {
    /// Builds an image from its entry in the file, with the variants that fail for a missing
    /// variable or secret, and for data that is mounted at an outdated path.
    fn new(name: &'static str, file: &'static WellKnownFile) -> Self {
        let typical = file.typical.as_ref();
        let running = typical.map(|it| it.running_image(file.port));

        let refusal = typical.map(TypicalFile::refusal_lines).unwrap_or_default();
        let without_variable = failing_image(refusal, running.as_ref());

        let read_error = "docker-entrypoint.sh: No such file or directory".to_owned();
        let without_secret = failing_image(vec![read_error], running.as_ref());

        let mount_error = file
            .moved
            .as_ref()
            .map(|moved| format!("Error: mount the data at {}", moved.to));
        let with_stale_mount = failing_image(Vec::from_iter(mount_error), running.as_ref());

        Self {
            name,
            builds: &file.builds,
            newest: &file.newest,
            tools: &file.tools,
            executes_options: file.executes_options,
            named_after_host: file.named_after_host.as_deref(),
            moved: file.moved.as_ref(),
            entrypoint: file.entrypoint.iter().map(String::as_str).collect(),
            command: file.command.iter().map(String::as_str).collect(),
            port: file.port,
            answer: file.answer.as_deref(),
            role: file.role,
            volumes: &file.volumes,
            needs: typical.map_or(&[], |it| &it.needs),
            running,
            without_variable,
            without_secret,
            with_stale_mount,
        }
    }

    /// The image of a reference, whatever its tag.
    pub(crate) fn of(reference: &str) -> Option<&'static Self> {
        let (name, _) = repository_and_tag(reference);
        let index = IMAGES
            .binary_search_by_key(&name, |image| image.name)
            .ok()?;
        Some(&IMAGES[index])
    }

    /// Whether the behaviour of any well-known image depends on the value of this variable.
    pub(crate) fn any_reads(name: &str, value: &str) -> bool {
        let is_needed = |entry: &String| entry.split_once('=') == Some((name, value));
        IMAGES
            .iter()
            .any(|image| image.data_variable() == Some(name) || image.needs.iter().any(is_needed))
    }

    /// The official image from whose name a reference is one typo away.
    pub(crate) fn meant_by(reference: &str) -> Option<&'static Self> {
        let (name, _) = repository_and_tag(reference);
        if name.len() < MISSPELLED_LENGTH_MIN || name.contains('/') || Self::of(name).is_some() {
            return None;
        }

        // One typo leaves the first or the last letter as it is, which is much faster to compare.
        let shares_an_end = |other: &str| {
            other.chars().next() == name.chars().next()
                || other.chars().next_back() == name.chars().next_back()
        };
        IMAGES
            .iter()
            .filter(|image| image.name.len() >= MISSPELLED_LENGTH_MIN)
            .find(|image| shares_an_end(image.name) && strsim::osa_distance(name, image.name) == 1)
    }

    /// Whether the image of a container has a program, if that is known.
    pub(crate) fn has_program(container: &ContainerSpec, program: &str) -> Option<bool> {
        let reference = container.origin();
        let image = Self::of(reference)?;
        let (_, tag) = repository_and_tag(reference);
        let version = tag_version(reference);
        let build = image.builds.iter().find(|it| it.describes(tag, version))?;

        if is_among(&build.has, program) {
            return Some(true);
        }

        // A bare digest may be that of any build.
        let is_bare_digest = tag.is_empty() && reference.contains('@');
        if is_among(&build.lacks, program)
            && !is_bare_digest
            && !may_add_program(container, program)
        {
            return Some(false);
        }
        None
    }

    /// Whether a tag is made of a released version and the usual words.
    pub(crate) fn may_have_tag(&self, tag: &str) -> bool {
        let is_usual = |part: &str| {
            let word = part.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.');
            word.is_empty() || is_among(TAG_WORDS, word)
        };
        if !tag.split('-').all(is_usual) {
            return false;
        }

        let version = tag
            .trim_start_matches('v')
            .split(['.', '-'])
            .map_while(|number| number.parse::<u32>().ok())
            .take(self.newest.len());
        version.le(self.newest.iter().copied())
    }

    /// Whether a program comes with its server.
    pub(crate) fn has_tool(&self, program: &str) -> bool {
        is_among(self.tools, program)
    }

    /// Whether the entrypoint takes the first word of the command for a program, and not for an
    /// argument of the server.
    pub(crate) fn executes(&self, word: &str) -> bool {
        let is_script = self
            .entrypoint
            .first()
            .is_some_and(|program| program.contains("docker-entrypoint"));
        let is_option_or_file = word.starts_with('-') || word.contains('.');
        is_script && (self.executes_options || !is_option_or_file)
    }

    /// Returns the variable that names another data directory.
    pub(crate) fn data_variable(&self) -> Option<&'static str> {
        self.moved.map(|it| it.variable.as_str())
    }

    /// Whether each task of a service names its data anew, because the name follows its hostname.
    pub(crate) fn renames_data(&self, container: &ContainerSpec) -> bool {
        let Some(variable) = self.named_after_host else {
            return false;
        };

        let names_data = |entry: &String| entry.split('=').next() == Some(variable);
        let hostname = &container.hostname;
        let is_of_task = [".Task.ID", ".Task.Name"]
            .iter()
            .any(|it| hostname.contains(it));
        (hostname.is_empty() || is_of_task) && !container.env.iter().any(names_data)
    }

    /// Where a container keeps its data.
    pub(crate) fn data_path(&self, container: &ContainerSpec) -> Option<&'static str> {
        if let Some(moved) = self.moved
            && tag_version(container.origin()).is_none_or(|[major, ..]| major >= moved.from)
        {
            return Some(&moved.to);
        }
        self.volumes.first().map(String::as_str)
    }

    /// Where earlier versions kept their data, if it has moved since.
    pub(crate) fn earlier_data_path(&self) -> Option<&'static str> {
        self.moved.and(self.volumes.first()).map(String::as_str)
    }

    /// If a container has a mount where earlier versions kept their data: the new place, and
    /// whether its tag proves a later version.
    pub(crate) fn stale_mount(&self, container: &ContainerSpec) -> Option<StaleMount> {
        let moved = self.moved?;
        let old_path = self.volumes.first()?;
        if !self.starts_server(container) || self.data_path(container) == Some(old_path) {
            return None;
        }

        let mounts_old_path = container
            .mounts
            .iter()
            .any(|mount| mount.target.trim_end_matches('/') == old_path);
        let sets_data_path = |entry: &String| entry.split('=').next() == Some(&moved.variable);
        if !mounts_old_path || container.env.iter().any(sets_data_path) {
            return None;
        }

        let is_certain = tag_version(container.origin()).is_some();
        Some(StaleMount { moved, is_certain })
    }

    /// Whether a container starts the server of this image. The entrypoint only prepares the
    /// server, and passes options on to it.
    pub(crate) fn starts_server(&self, container: &ContainerSpec) -> bool {
        let first = container.args.first().map(String::as_str);
        container.command.is_empty()
            && first.is_none_or(|it| it.starts_with('-') || self.command.first() == Some(&it))
    }

    /// The variable for lack of which a container with an empty data directory exits.
    pub(crate) fn lacking(&self, container: &ContainerSpec) -> Option<&'static str> {
        let is_needed = |entry: &String| {
            let (name, value) = entry.split_once('=').unwrap_or((entry, ""));
            let name = name.strip_suffix("_FILE").unwrap_or(name);
            !value.is_empty() && self.needs.iter().any(|it| it == name || it == entry)
        };
        let variable = self.needs.first()?;
        let is_lacking = self.starts_server(container) && !container.env.iter().any(is_needed);
        is_lacking.then_some(variable.as_str())
    }

    /// The variable that names a secret which a container does not have. The entrypoint reads that
    /// file at every start, also if the data directory is set up, and exits without it.
    pub(crate) fn dangling_variable<'c>(&self, container: &'c ContainerSpec) -> Option<&'c str> {
        if !self.starts_server(container) {
            return None;
        }

        container.env.iter().find_map(|entry| {
            let (name, path) = entry.split_once('=')?;
            let stands_for = name.strip_suffix("_FILE")?;
            let is_read = self.needs.iter().any(|it| it == stands_for);
            (is_read && lacks_secret(container, path)).then_some(name)
        })
    }

    /// How a container typically behaves. Nothing is known of one with a command, a port or files
    /// of its own.
    pub(crate) fn typical(&self, container: &ContainerSpec) -> Option<&Image> {
        if self.lacking(container).is_some() {
            return Some(&self.without_variable);
        }
        if self.dangling_variable(container).is_some() {
            return Some(&self.without_secret);
        }
        if let Some(StaleMount { is_certain, .. }) = self.stale_mount(container)
            && is_certain
        {
            return Some(&self.with_stale_mount);
        }

        let holds_data = |target: &str| self.volumes.iter().any(|it| it.starts_with(target));
        let is_plain = container.command.is_empty()
            && container.args.is_empty()
            && container.runtime.configs.is_empty()
            && container.mounts.iter().all(|it| holds_data(&it.target))
            && !container.env.iter().any(|it| it.contains("PORT"));
        if is_plain {
            self.running.as_ref()
        } else {
            None
        }
    }
}

/// Whether a path is in the folder of secrets, and no secret, config or mount can bring it.
fn lacks_secret(container: &ContainerSpec, path: &str) -> bool {
    let Some(name) = path.strip_prefix("/run/secrets/") else {
        return false;
    };

    let is_file = |target: &str| target == name || target == path;
    let holds_file = |mount: &Mount| path.starts_with(&mount.target);
    let runtime = &container.runtime;
    !runtime.secrets.iter().any(|it| is_file(&it.target))
        && !runtime.configs.iter().any(|it| is_file(&it.target))
        && !container.mounts.iter().any(holds_file)
}

/// Whether a start script may install a program in a container, or a mount may bring it.
fn may_add_program(container: &ContainerSpec, program: &str) -> bool {
    let may_install = |word: &String| {
        ["apk ", "apt", ".sh"]
            .iter()
            .any(|part| word.contains(part))
    };
    let may_bring = |mount: &Mount| mount.target.contains("bin") || mount.target.ends_with(program);

    let mut words = container.command.iter().chain(&container.args);
    words.any(may_install) || container.mounts.iter().any(may_bring)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_is_read_whole() {
        let mut diagnostics = Diagnostics::new();
        let mut document = YamlDocument::parse(include_str!("well_known.yaml")).expect("YAML");
        let _: Option<FlatMap<String, WellKnownFile>> = document.decode(&mut diagnostics);
        assert_eq!(diagnostics.to_string(), "");
        assert!(IMAGES.len() >= 30);
    }

    #[test]
    fn only_slips_in_official_names_are_corrected() {
        for (reference, meant) in [
            ("ngnix", Some("nginx")),
            ("docker.io/library/postgress:16", Some("postgres")),
            ("nginx", None),
            ("mono", None),
            ("team/ngnix", None),
            ("registri:5000/web", None),
        ] {
            let found = WellKnownImage::meant_by(reference).map(|it| it.name);
            assert_eq!(found, meant, "{reference}");
        }
    }
}
