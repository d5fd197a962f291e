//! Popular images, as `well_known.yaml` describes them.
//!
//! Upstream: the Dockerfiles and entrypoint scripts of these images.

use std::sync::LazyLock;

use serde::Deserialize;

use super::bugs::EngineVersion;
use super::tag::{repository_and_tag, tag_version};
use super::{Behaviour, Image, OutputLine, Serving};
use crate::base::collections::FlatMap;
use crate::base::diagnostic::Diagnostics;
use crate::base::time::SECOND;
use crate::base::units::Duration;
use crate::base::yaml::YamlDocument;
use crate::state::model::ContainerSpec;

/// The words in the tags of official images, beside versions.
const TAG_WORDS: &str = "v latest stable mainline lts edge alpine slim perl apache fpm management musl glibc \
                         bullseye bookworm trixie ubuntu focal jammy noble";
/// Shorter names are too close to those of other official images: `mono`, `mongo`.
const MISSPELLED_LENGTH_MIN: usize = 5;

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct WellKnownFile {
    entrypoint: Vec<String>,
    command: Vec<String>,
    port: Option<u32>,
    answer: Option<String>,
    volumes: Vec<String>,
    builds: Vec<BuildFile>,
    newest: Vec<u32>,
    tools: String,
    executes_options: bool,
    moved: Option<MovedData>,
    typical: Option<TypicalFile>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct BuildFile {
    like: String,
    from: String,
    has: String,
    lacks: String,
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

static FILE: LazyLock<FlatMap<String, WellKnownFile>> = LazyLock::new(|| {
    let document = YamlDocument::parse(include_str!("well_known.yaml")).ok();
    let images = document.and_then(|mut it| it.decode(&mut Diagnostics::new()));
    images.unwrap_or_default()
});

/// In order of name.
static IMAGES: LazyLock<Vec<WellKnownImage>> = LazyLock::new(|| {
    let images = FILE.iter();
    images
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
    volumes: &'static [String],
    builds: &'static [BuildFile],
    newest: &'static [u32],
    tools: &'static str,
    executes_options: bool,
    moved: Option<&'static MovedData>,
    /// The variables of which one has to be set.
    pub(crate) needs: &'static [String],
    /// How its containers typically behave, with and without the variable that it needs.
    running: Option<Image>,
    refusing: Image,
    /// The same with a mount where it kept its data before.
    misplacing: Image,
}

impl WellKnownImage {
    fn new(name: &'static str, file: &'static WellKnownFile) -> Self {
        let words = |words: &'static [String]| words.iter().map(String::as_str).collect();
        let line = |line: String, after| OutputLine {
            line,
            after,
            every: None,
        };
        let typical = file.typical.as_ref();
        let running = typical.map(|it| {
            let ready_after = it.warm_up.unwrap_or(Duration(0));
            Image {
                output: Vec::from_iter(it.ready.clone().map(|text| line(text, ready_after))),
                serving: Serving {
                    port: it.port.or(file.port),
                    answer: it.answer.clone(),
                    warm_up: it.warm_up,
                    ..Serving::default()
                },
                ..Image::default()
            }
        });
        let complaint = typical.into_iter().flat_map(|it| {
            let advice = format!("Set one of these variables: {}", it.needs.join(", "));
            [it.refusal.clone(), advice].map(|text| line(text, Duration(0)))
        });
        let refusing = Image {
            behaviour: Behaviour::Exits {
                code: 1,
                after: Duration(SECOND),
            },
            output: complaint.collect(),
            // It ends before it listens.
            serving: running
                .as_ref()
                .map(|it| it.serving.clone())
                .unwrap_or_default(),
            ..Image::default()
        };
        let advice = file
            .moved
            .iter()
            .map(|it| format!("Error: mount the data at {}", it.to));
        let misplacing = Image {
            output: advice.map(|it| line(it, Duration(0))).collect(),
            ..refusing.clone()
        };
        Self {
            name,
            builds: &file.builds,
            newest: &file.newest,
            tools: &file.tools,
            executes_options: file.executes_options,
            moved: file.moved.as_ref(),
            misplacing,
            entrypoint: words(&file.entrypoint),
            command: words(&file.command),
            port: file.port,
            answer: file.answer.as_deref(),
            volumes: &file.volumes,
            needs: typical.map_or(&[], |it| &it.needs),
            running,
            refusing,
        }
    }

    /// The image of a reference, whatever its tag.
    pub(crate) fn of(reference: &str) -> Option<&'static Self> {
        let name = repository_and_tag(reference).0;
        let found = IMAGES.binary_search_by_key(&name, |image| image.name);
        found.ok().map(|at| &IMAGES[at])
    }

    /// The official image from whose name a reference is one slip away.
    pub(crate) fn meant_by(reference: &str) -> Option<&'static Self> {
        let name = repository_and_tag(reference).0;
        if name.len() < MISSPELLED_LENGTH_MIN || name.contains('/') || Self::of(name).is_some() {
            return None;
        }
        let mut official = IMAGES
            .iter()
            .filter(|it| it.name.len() >= MISSPELLED_LENGTH_MIN);
        // One slip leaves the first or the last letter as it is, which is much faster to compare.
        let ends = |it: &str| (it.chars().next(), it.chars().next_back());
        let is_near = |other: &str| ends(other).0 == ends(name).0 || ends(other).1 == ends(name).1;
        official.find(|it| is_near(it.name) && strsim::osa_distance(name, it.name) == 1)
    }

    /// Whether the image of a container has a program, if that is known.
    pub(crate) fn has_program(container: &ContainerSpec, program: &str) -> Option<bool> {
        let (reference, image) = (container.origin(), Self::of(container.origin())?);
        let (tag, version) = (repository_and_tag(reference).1, tag_version(reference));
        let build = image.builds.iter().find(|it| {
            tag.contains(&it.like)
                && version
                    .zip(EngineVersion::parse(&it.from))
                    .is_none_or(|(own, from)| own >= from.0)
        })?;
        let names = |list: &str| list.split(' ').any(|it| it == program);
        // A start script may install it, a mount may bring it, and a bare digest may be that of any
        // build.
        let mut words = container.command.iter().chain(&container.args);
        let may_have = words.any(|it| ["apk ", "apt", ".sh"].iter().any(|part| it.contains(part)))
            || container
                .mounts
                .iter()
                .any(|it| it.target.contains("bin") || it.target.ends_with(program))
            || tag.is_empty() && reference.contains('@');
        (names(&build.has) || names(&build.lacks) && !may_have).then(|| names(&build.has))
    }

    /// Whether a tag is made of a released version and the usual words.
    pub(crate) fn may_have_tag(&self, tag: &str) -> bool {
        let is_usual = |part: &str| {
            let word = part.trim_end_matches(|it: char| it.is_ascii_digit() || it == '.');
            word.is_empty() || TAG_WORDS.split(' ').any(|it| it == word)
        };
        let version = tag
            .trim_start_matches('v')
            .split(['.', '-'])
            .map_while(|it| it.parse::<u32>().ok());
        tag.split('-').all(is_usual)
            && version
                .take(self.newest.len())
                .le(self.newest.iter().copied())
    }

    /// Whether a program comes with its server.
    pub(crate) fn has_tool(&self, program: &str) -> bool {
        self.tools.split(' ').any(|it| it == program)
    }

    /// Whether its entrypoint takes the first word of the command for a program, and not for an
    /// argument of the server.
    pub(crate) fn executes(&self, word: &str) -> bool {
        let is_script = self
            .entrypoint
            .first()
            .is_some_and(|it| it.contains("docker-entrypoint"));
        is_script && (self.executes_options || !word.starts_with('-') && !word.contains('.'))
    }

    /// Returns the variable that names another data directory.
    pub(crate) fn data_variable(&self) -> Option<&'static str> {
        self.moved.map(|it| it.variable.as_str())
    }

    /// Where a container keeps its data.
    pub(crate) fn data_path(&self, container: &ContainerSpec) -> Option<&'static str> {
        let moved = self
            .moved
            .filter(|it| tag_version(container.origin()).is_none_or(|own| own[0] >= it.from));
        moved
            .map(|it| &it.to)
            .or(self.volumes.first())
            .map(String::as_str)
    }

    /// Where earlier versions kept their data, if it has moved since.
    pub(crate) fn earlier_data_path(&self) -> Option<&'static str> {
        self.moved.and(self.volumes.first()).map(String::as_str)
    }

    /// If a container has a mount where earlier versions kept their data: the new place, and
    /// whether its tag proves a later version.
    pub(crate) fn stale_mount(
        &self,
        container: &ContainerSpec,
    ) -> Option<(&'static MovedData, bool)> {
        let (moved, old) = (self.moved?, self.volumes.first()?);
        let is_stale = self.starts_server(container)
            && self.data_path(container) != Some(old)
            && container
                .mounts
                .iter()
                .any(|it| it.target.trim_end_matches('/') == old)
            && container
                .env
                .iter()
                .all(|it| it.split('=').next() != Some(&moved.variable));
        is_stale.then(|| (moved, tag_version(container.origin()).is_some()))
    }

    /// The entrypoint only prepares the server, and passes options on to it.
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
        let needed = self.needs.first().map(String::as_str);
        needed.filter(|_| self.starts_server(container) && !container.env.iter().any(is_needed))
    }

    /// How a container typically behaves. Nothing is known of one with a command, a port or files
    /// of its own.
    pub(crate) fn typical(&self, container: &ContainerSpec) -> Option<&Image> {
        if self.lacking(container).is_some() {
            return Some(&self.refusing);
        } else if self.stale_mount(container).is_some_and(|it| it.1) {
            return Some(&self.misplacing);
        }
        let holds_data = |target: &str| self.volumes.iter().any(|it| it.starts_with(target));
        let is_plain = container.command.is_empty()
            && container.args.is_empty()
            && container.runtime.configs.is_empty()
            && container.mounts.iter().all(|it| holds_data(&it.target))
            && !container.env.iter().any(|it| it.contains("PORT"));
        self.running.as_ref().filter(|_| is_plain)
    }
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
