//! The switch for well-known images.

use super::Settings;
use crate::state::engine::Image;

const WELL_KNOWN_IMAGES: &str = "(well-known)";

impl Settings {
    pub(crate) fn uses_well_known_images(&self) -> bool {
        self.images.contains_key(WELL_KNOWN_IMAGES)
    }

    pub(crate) fn with_well_known_images(mut self, is_on: bool) -> Self {
        self.images.remove(WELL_KNOWN_IMAGES);
        if is_on {
            // With tags it stands for a repository, which no engine has in its store.
            let image = Image {
                tags: vec!["*".to_owned()],
                ..Image::default()
            };
            self.images.insert(WELL_KNOWN_IMAGES.to_owned(), image);
        }
        self
    }
}
