//! `docker events`, parsed (docker/cli `cli/command/system/events.go`, moby
//! `daemon/events/filter.go`).

use super::CommandOutput;
use super::flags::Matches;
use super::print::{EngineEvent, EventFormat, familiar_image};
use super::values::ListFilter;

/// The keys of filters that match the beginning of an object's ID or name.
const OBJECT_KEYS: [&str; 9] = [
    "daemon",
    "container",
    "plugin",
    "volume",
    "network",
    "node",
    "service",
    "secret",
    "config",
];

/// Actions that are followed by details, as in `health_status: healthy`.
const ACTIONS_WITH_DETAILS: [&str; 3] = ["health_status", "exec_create", "exec_start"];

/// `docker events`: its filters, format and time range.
#[derive(Clone, Debug, PartialEq)]
pub struct Events {
    /// Conditions; several of one key are alternatives, except for labels.
    pub filters: Vec<ListFilter>,
    /// The output format.
    pub format: EventFormat,
    /// The start, as typed; empty for now.
    pub since: String,
    /// The end, as typed; empty for none.
    pub until: String,
}

impl Events {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(Self {
            filters: matches.filters(),
            format: EventFormat::read_for(matches.client, &matches.text_or_empty("format"))?,
            since: matches.text_or_empty("since"),
            until: matches.text_or_empty("until"),
        })
    }

    /// Whether an event passes the filters. Unknown keys exclude nothing. `service=web` also finds
    /// the containers of the service, because their names begin with the name of the service.
    pub fn include(&self, event: &EngineEvent) -> bool {
        self.matches_action(event)
            && self.passes("type", &|value| value == event.kind)
            && self.passes("scope", &|value| value == event.scope())
            && self.matches_object(event)
            && self.matches_image(event)
            && self.values("label").all(|label| has_label(event, label))
    }

    fn values(&self, key: &str) -> impl Iterator<Item = &str> {
        self.filters
            .iter()
            .filter(move |filter| filter.key == key)
            .map(|filter| filter.value.as_str())
    }

    /// Whether there is no filter with this key, or one whose value matches.
    fn passes(&self, key: &str, is_match: &dyn Fn(&str) -> bool) -> bool {
        let mut values = self.values(key).peekable();
        values.peek().is_none() || values.any(is_match)
    }

    fn matches_action(&self, event: &EngineEvent) -> bool {
        let allows_prefix = self
            .values("event")
            .any(|action| ACTIONS_WITH_DETAILS.contains(&action));
        self.passes("event", &|value| {
            value == event.action || (allows_prefix && event.action.starts_with(value))
        })
    }

    fn matches_object(&self, event: &EngineEvent) -> bool {
        let name = event.attributes.get("name").map_or("", String::as_str);
        let is_prefix = |value: &str| event.id.starts_with(value) || name.starts_with(value);
        OBJECT_KEYS.iter().all(|key| self.passes(key, &is_prefix))
    }

    fn matches_image(&self, event: &EngineEvent) -> bool {
        let image = event.attributes.get("image").map_or("", String::as_str);
        self.passes("image", &|value| {
            value == event.id || value == image || value == repository(image)
        })
    }
}

/// Whether an event has the attribute `key` or `key=value`.
fn has_label(event: &EngineEvent, label: &str) -> bool {
    match label.split_once('=') {
        Some((key, value)) => event.attributes.get(key).is_some_and(|it| it == value),
        None => event.attributes.contains_key(label),
    }
}

/// Returns the familiar name of an image without its tag.
fn repository(image: &str) -> String {
    let image = familiar_image(image);
    // A colon before the last slash belongs to the port of a registry.
    let name_start = image.rfind('/').map_or(0, |slash| slash + 1);
    let end = match image[name_start..].find(':') {
        Some(colon) => name_start + colon,
        None => image.len(),
    };
    image[..end].to_owned()
}
