//! Settings for which released types have no field, and cannot get one because programs write them
//! as literals.
//!
//! In a [`Scenario`] and in [`Settings`], `well_known_images: true` is an image named
//! `(well-known)`. In a [`NodeSetup`], the version of the engine is a plugin of the kind `Engine`.
//! A [`ParsedScenario`] has neither: they are converted here, on the way in and out.

use crate::base::collections::CollectTree as _;
use crate::run::scenario::{NodeSetup, ParsedScenario, Scenario};
use crate::state::engine::Image;
use crate::state::model::Plugin;

/// No reference to an image has parentheses, so an image of this name describes no container.
const WELL_KNOWN_IMAGES: &str = "(well-known)";
const ENGINE: &str = "Engine";

impl From<Scenario> for ParsedScenario {
    fn from(mut scenario: Scenario) -> Self {
        let uses_well_known_images = scenario.images.remove(WELL_KNOWN_IMAGES).is_some();
        let versions = scenario.nodes.iter_mut().filter_map(|node| {
            let version = node.engine_version()?.to_owned();
            node.plugins.retain(|it| it.kind != ENGINE);
            Some((node.name.clone(), version))
        });
        Self {
            engine_versions: versions.collect_tree(),
            scenario,
            uses_well_known_images,
            ..Self::default()
        }
    }
}

/// Loses `operations`, `choices`, `question`, `measure`, translations, notes that stand alone, the
/// `memory` and `leak` of images, the image stores, and the keys of `lesson` that a
/// [`Lesson`](crate::run::scenario::Lesson) lacks.
impl From<ParsedScenario> for Scenario {
    fn from(parsed: ParsedScenario) -> Self {
        let engine_versions = parsed.stated_engine_versions();
        let mut scenario = parsed.scenario;
        scenario.images.remove(WELL_KNOWN_IMAGES);
        if parsed.uses_well_known_images {
            scenario
                .images
                .insert(WELL_KNOWN_IMAGES.to_owned(), Image::default());
        }

        for node in &mut scenario.nodes {
            if let Some(version) = engine_versions.get(&node.name) {
                *node = std::mem::take(node).with_engine_version(Some(version));
            }
        }
        scenario
    }
}

impl NodeSetup {
    fn engine_version(&self) -> Option<&str> {
        let entry = self.plugins.iter().find(|it| it.kind == ENGINE);
        entry.map(|it| it.name.as_str())
    }

    #[must_use]
    fn with_engine_version(mut self, version: Option<&str>) -> Self {
        self.plugins.retain(|it| it.kind != ENGINE);
        if let Some(version) = version {
            self.plugins.push(Plugin {
                kind: ENGINE.to_owned(),
                name: version.to_owned(),
            });
        }
        self
    }
}
