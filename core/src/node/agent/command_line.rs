//! The command line of a container, from its service, its image, or both.
//!
//! Upstream: moby `daemon/commit.go` (`merge`). The command line of an image that is neither well
//! known nor declared by the scenario is unknown and shown as empty.

use crate::state::context::Settings;
use crate::state::engine::WellKnownImage;
use crate::state::model::TaskSpec;
use crate::state::registry;

/// The command line of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ContainerArgv {
    /// The entrypoint, if there is one.
    pub entrypoint: Vec<String>,
    /// The arguments of the entrypoint; without one, the whole command line.
    pub command: Vec<String>,
}

impl ContainerArgv {
    /// The command line of a task's container. A service's entrypoint replaces both parts of the
    /// image's; service arguments replace only the command.
    pub(crate) fn of(settings: &Settings, spec: &TaskSpec) -> Self {
        let container = &spec.container;
        if !container.command.is_empty() {
            return Self {
                entrypoint: container.command.clone(),
                command: container.args.clone(),
            };
        }

        let image = Self::of_image(settings, container.origin());
        Self {
            command: match container.args.as_slice() {
                [] => image.command,
                args => args.to_vec(),
            },
            ..image
        }
    }

    /// The command line of an image. The scenario's setting takes precedence.
    pub(crate) fn of_image(settings: &Settings, reference: &str) -> Self {
        let declared = registry::declared_image(settings, reference)
            .and_then(|image| image.command.as_deref());
        if let Some(line) = declared
            && let Ok(words) = crate::shell::split(line)
        {
            return Self {
                entrypoint: Vec::new(),
                command: words,
            };
        }

        let owned = |words: &[&str]| words.iter().map(|&word| word.to_owned()).collect();
        let argv = well_known(reference).unwrap_or_default();
        Self {
            entrypoint: owned(argv.entrypoint),
            command: owned(argv.command),
        }
    }

    /// All words.
    pub(crate) fn words(self) -> Vec<String> {
        [self.entrypoint, self.command].concat()
    }
}

/// The command line of a popular image.
#[derive(Clone, Copy, Default)]
pub(super) struct WellKnownArgv {
    pub(super) entrypoint: &'static [&'static str],
    pub(super) command: &'static [&'static str],
}

/// Entrypoint and command of a popular image, ignoring the tag.
pub(super) fn well_known(reference: &str) -> Option<WellKnownArgv> {
    let image = WellKnownImage::of(reference)?;
    let is_known = !image.entrypoint.is_empty() || !image.command.is_empty();
    is_known.then_some(WellKnownArgv {
        entrypoint: &image.entrypoint,
        command: &image.command,
    })
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use expect_test::expect;

    use super::*;

    #[test]
    fn the_command_comes_from_the_service_or_the_image() {
        let declared = crate::state::engine::Image {
            command: Some("serve --port '8 0'".to_owned()),
            ..crate::state::engine::Image::default()
        };
        let settings = Settings {
            images: [("own:1".to_owned(), declared)].into_iter().collect(),
            ..Settings::default()
        };
        let mut text = String::new();
        for (image, command, args) in [
            ("nginx:1.27", "", ""),
            ("docker.io/library/nginx@sha256:ab", "", "nginx-debug"),
            ("nginx", "sh", ""),
            ("nginx", "sh", "-x"),
            ("alpine", "", ""),
            ("alpine", "", "ping"),
            ("own:1", "", ""),
            ("own:1", "", "stop"),
            ("own:2", "", ""),
            ("host:5000/nginx", "", ""),
        ] {
            let owned = |words: &str| words.split_whitespace().map(str::to_owned).collect();
            let mut spec = TaskSpec::default();
            spec.container.image = image.to_owned();
            spec.container.command = owned(command);
            spec.container.args = owned(args);
            let words = ContainerArgv::of(&settings, &spec).words();
            let _ = writeln!(text, "{image} {words:?}");
        }
        expect![[r#"
            nginx:1.27 ["/docker-entrypoint.sh", "nginx", "-g", "daemon off;"]
            docker.io/library/nginx@sha256:ab ["/docker-entrypoint.sh", "nginx-debug"]
            nginx ["sh"]
            nginx ["sh", "-x"]
            alpine ["/bin/sh"]
            alpine ["ping"]
            own:1 ["serve", "--port", "8 0"]
            own:1 ["stop"]
            own:2 []
            host:5000/nginx []
        "#]]
        .assert_eq(&text);
    }
}
