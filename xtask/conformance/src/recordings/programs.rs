//! What the containers of recorded services ran, as far as the commands show it.

use std::collections::{BTreeMap, BTreeSet};

use swarmlab_core::internal::engine::{Behaviour, Image};
use swarmlab_core::internal::time::SECOND;
use swarmlab_core::internal::units::Duration;

use super::recording::{Recording, Step};

/// The services whose containers did not just do what their image does.
#[derive(Debug, Default)]
pub struct Programs {
    /// The commands that added or removed a health check, by service.
    health_checks: BTreeMap<String, Vec<HealthCheckSwitch>>,
    /// Services that were created with a command after the image.
    with_command: BTreeSet<String>,
    /// Whether a stack file has a script that takes its time to stop.
    has_trap: bool,
}

/// From the time `t` on, the new containers of a service have a health check, or have none.
#[derive(Debug)]
struct HealthCheckSwitch {
    t: f64,
    is_enabled: bool,
}

/// The images whose processes exit by themselves.
const ENDING: [&str; 3] = ["app:bad", "job:ok", "job:fail"];
/// All images that the recordings use.
const IMAGES: [&str; 7] = [
    "app:1", "app:2", "app:3", "app:bad", "job:ok", "job:fail", "app:99",
];

impl Programs {
    /// Reads the commands of a recording.
    pub fn new(recording: &Recording) -> Self {
        let mut programs = Self {
            has_trap: recording
                .files
                .values()
                .any(|text| text.contains("trap 'sleep")),
            ..Self::default()
        };
        for step in &recording.steps {
            if let Step::Command { t, line, .. } = step {
                programs.read_command(*t, line);
            }
        }
        programs
    }

    fn read_command(&mut self, t: f64, line: &str) {
        let words: Vec<&str> = line.split_whitespace().collect();
        let name = match words[..] {
            ["docker", "service", "create", ..] => {
                let Some(&name) = words.iter().skip_while(|word| **word != "--name").nth(1) else {
                    return;
                };
                let image_index = words.iter().position(|word| IMAGES.contains(word));
                if image_index.is_some_and(|index| index + 1 < words.len()) {
                    self.with_command.insert(name.to_owned());
                }
                name
            }
            ["docker", "service", "update", .., name] => name,
            _ => return,
        };

        let has_flag = |flag: &str| words.iter().any(|it| it.split('=').next() == Some(flag));
        let is_enabled = has_flag("--health-cmd");
        if is_enabled || has_flag("--no-healthcheck") {
            let switches = self.health_checks.entry(name.to_owned()).or_default();
            switches.push(HealthCheckSwitch { t, is_enabled });
        }
    }

    /// Whether every container did just what its image does.
    pub fn all_behave_as_images(&self) -> bool {
        self.health_checks.is_empty() && self.with_command.is_empty() && !self.has_trap
    }

    /// Whether the containers of a service that were created at this time have a health check.
    pub fn has_health_check(&self, service: &str, created_at: f64) -> bool {
        let switches = self.health_checks.get(service).into_iter().flatten();
        switches
            .take_while(|switch| switch.t <= created_at)
            .last()
            .is_some_and(|switch| switch.is_enabled)
    }

    /// Whether the service's processes can exit without being stopped.
    pub fn may_end(&self, service: &str, image: &str, created_at: f64) -> bool {
        ends(image)
            || self.with_command.contains(service)
            || self.has_health_check(service, created_at)
    }
}

/// Whether the processes of an image exit by themselves.
pub fn ends(image: &str) -> bool {
    ENDING.contains(&image)
}

/// The images of the recordings, as a scenario declares them.
pub fn images() -> BTreeMap<String, Image> {
    let exits = |code, after_ns| Image {
        behaviour: Behaviour::Exits {
            code,
            after: Duration(after_ns),
        },
        ..Image::default()
    };
    let missing = Image {
        missing: true,
        ..Image::default()
    };
    let app = Image {
        command: Some("/bin/app.sh".to_owned()),
        ..Image::default()
    };

    [
        ("app:1", app.clone()),
        ("app:2", app.clone()),
        ("app:3", app),
        ("app:bad", exits(1, SECOND)),
        ("job:ok", exits(0, 3 * SECOND)),
        ("job:fail", exits(1, SECOND)),
        ("app:99", missing),
    ]
    .into_iter()
    .map(|(name, image)| (name.to_owned(), image))
    .collect()
}
