//! What the containers of recorded services ran, as far as the commands show it.

use std::collections::{BTreeMap, BTreeSet};

use super::recording::{Recording, Step};

/// The services whose containers did not just do what their image does.
#[derive(Debug, Default)]
pub struct Programs {
    /// By service: when a health check was added for new containers (`true`) or removed (`false`).
    checked: BTreeMap<String, Vec<(f64, bool)>>,
    /// Services that were created with a command after the image.
    commanded: BTreeSet<String>,
    /// Whether a stack file has a script that takes its time to stop.
    has_trap: bool,
}

/// The images whose processes exit by themselves.
const ENDING: [&str; 3] = ["app:bad", "job:ok", "job:fail"];
/// All images that the recordings use.
const IMAGES: [&str; 7] = [
    "app:1", "app:2", "app:3", "app:bad", "job:ok", "job:fail", "app:99",
];

impl Programs {
    /// Reads the commands of a recording.
    pub fn of(recording: &Recording) -> Self {
        let mut programs = Self {
            has_trap: recording
                .files
                .values()
                .any(|text| text.contains("trap 'sleep")),
            ..Self::default()
        };
        for step in &recording.steps {
            let Step::Command { t, line, .. } = step else {
                continue;
            };
            let words: Vec<&str> = line.split_whitespace().collect();
            let name = match words[..] {
                ["docker", "service", "create", ..] => {
                    let mut pairs = words.windows(2);
                    pairs.find(|pair| pair[0] == "--name").map(|pair| pair[1])
                }
                ["docker", "service", "update", .., name] => Some(name),
                _ => None,
            };
            let Some(name) = name else {
                continue;
            };
            let has = |flag: &str| {
                let mut flags = words.iter().map(|word| word.split('=').next());
                flags.any(|word| word == Some(flag))
            };
            if has("--health-cmd") || has("--no-healthcheck") {
                let changes = programs.checked.entry(name.to_owned()).or_default();
                changes.push((*t, has("--health-cmd")));
            }
            if words[2] != "create" {
                continue;
            }
            let image = words.iter().position(|word| IMAGES.contains(word));
            if image.is_some_and(|image| image + 1 < words.len()) {
                programs.commanded.insert(name.to_owned());
            }
        }
        programs
    }

    /// Whether every container did just what its image does.
    pub fn are_plain(&self) -> bool {
        self.checked.is_empty() && self.commanded.is_empty() && !self.has_trap
    }

    /// Whether the containers of a service that were created at this time have a health check.
    pub fn has_health_check(&self, service: &str, created_at: f64) -> bool {
        let changes = self.checked.get(service).into_iter().flatten();
        let before = changes.take_while(|(at, _)| *at <= created_at);
        before.last().is_some_and(|(_, is_checked)| *is_checked)
    }

    /// Whether the service's processes can exit without being stopped.
    pub fn may_end(&self, service: &str, image: &str, created_at: f64) -> bool {
        ends(image)
            || self.commanded.contains(service)
            || self.has_health_check(service, created_at)
    }
}

/// Whether the processes of an image exit by themselves.
pub fn ends(image: &str) -> bool {
    ENDING.contains(&image)
}

/// The images of the recordings, as a scenario declares them.
pub fn images() -> BTreeMap<String, swarmlab_core::engine::Image> {
    use swarmlab_core::engine::{Behaviour, Image};
    use swarmlab_core::time::SECOND;
    use swarmlab_core::units::Duration;
    let exits = |code, seconds: u64| Image {
        behaviour: Behaviour::Exits {
            code,
            after: Duration(seconds * SECOND),
        },
        ..Image::default()
    };
    let missing = Image {
        missing: true,
        ..Image::default()
    };
    let app = |image: Image| Image {
        command: Some("/bin/app.sh".to_owned()),
        ..image
    };
    [
        ("app:1", app(Image::default())),
        ("app:2", app(Image::default())),
        ("app:3", app(Image::default())),
        ("app:bad", exits(1, 1)),
        ("job:ok", exits(0, 3)),
        ("job:fail", exits(1, 1)),
        ("app:99", missing),
    ]
    .into_iter()
    .map(|(name, image)| (name.to_owned(), image))
    .collect()
}
