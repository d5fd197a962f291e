//! The image has to support the node's platform.

use serde::Serialize;

use super::{Evidence, Filter, FilterChange, FilterContext, Trial, on_nodes};
use crate::manager::scheduler::view::NodeInfo;
use crate::state::message::{AnyOf, Message, placement as message};
use crate::state::model::{Platform, Task};

/// Upstream: `PlatformFilter`.
#[derive(Clone, Debug)]
pub struct PlatformFilter {
    platforms: Vec<Platform>,
}

/// The image does not support the node's platform.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename = "platform")]
pub struct WrongPlatform {
    /// The platforms of the image.
    pub wanted: Vec<String>,
    /// The node's platform, if known.
    pub actual: Option<String>,
}

/// Build the image for another platform as well.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "change", rename = "build-for")]
pub struct BuildFor {
    /// The node's platform.
    pub platform: String,
}

impl Filter for PlatformFilter {
    type Finding = WrongPlatform;
    type Change = BuildFor;

    const DEPENDS_ON_TASKS: bool = false;

    fn title() -> Message {
        message::filter_platform()
    }

    fn explain(nodes: u32) -> String {
        on_nodes("unsupported platform", nodes)
    }

    fn compile(task: &Task) -> Option<Self> {
        let platforms = &task.spec.placement.platforms;
        (!platforms.is_empty()).then(|| Self {
            platforms: platforms.clone(),
        })
    }

    fn check<E: Evidence>(&self, context: &FilterContext<'_>, evidence: &mut E) -> bool {
        let description = context.info.node.description.as_ref();
        let actual = description.and_then(|description| description.platform.as_ref());
        let fits = actual.is_some_and(|actual| {
            self.platforms
                .iter()
                .any(|wanted| is_compatible(wanted, actual))
        });
        if !fits {
            evidence.failed(|| WrongPlatform {
                wanted: self.platforms.iter().map(platform_text).collect(),
                actual: actual.map(platform_text),
            });
        }
        fits
    }

    fn describe(finding: &WrongPlatform) -> Message {
        let wanted = AnyOf::names(&finding.wanted);
        match &finding.actual {
            Some(actual) => message::wrong_platform(wanted, actual),
            None => message::unknown_platform(wanted),
        }
    }

    fn changes(finding: &WrongPlatform, _: &Task, _: &NodeInfo) -> Vec<BuildFor> {
        match finding.actual.clone() {
            Some(platform) => vec![BuildFor { platform }],
            None => Vec::new(),
        }
    }
}

impl FilterChange for BuildFor {
    fn effort(&self) -> u32 {
        6
    }

    fn describe(&self, _node: &str) -> Message {
        message::build_image_for(&self.platform)
    }

    fn apply(&self, trial: &mut Trial) {
        let platform = trial.description.platform.clone().unwrap_or_default();
        trial.spec.placement.platforms.push(platform);
    }
}

/// Empty fields match everything, and alternative names of an architecture are equal.
fn is_compatible(wanted: &Platform, actual: &Platform) -> bool {
    let architecture = canonical_architecture(&wanted.architecture);
    (architecture.is_empty() || architecture == canonical_architecture(&actual.architecture))
        && (wanted.os.is_empty() || wanted.os == actual.os)
}

fn canonical_architecture(name: &str) -> &str {
    match name {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    }
}

/// Formats a platform as `linux/amd64`.
fn platform_text(platform: &Platform) -> String {
    let part = |text: &str| {
        if text.is_empty() {
            "any".to_owned()
        } else {
            text.to_owned()
        }
    };
    format!("{}/{}", part(&platform.os), part(&platform.architecture))
}
