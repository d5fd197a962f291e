//! `docker events`, parsed (docker/cli `cli/command/system/events.go`, moby
//! `daemon/events/filter.go`).

use super::CommandOutput;
use super::flags::Matches;
use super::print::{EngineEvent, EventFormat, familiar_image};
use super::values::ListFilter;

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
            format: EventFormat::read(&matches.text_or_empty("format"))?,
            since: matches.text_or_empty("since"),
            until: matches.text_or_empty("until"),
        })
    }

    /// Whether an event passes the filters. Unknown keys exclude nothing. `service=web` also finds
    /// the containers of the service, because their names begin with the name of the service.
    pub fn include(&self, event: &EngineEvent) -> bool {
        let name = event.attributes.get("name").map_or("", String::as_str);
        let any = |key: &str, holds: &dyn Fn(&str) -> bool| {
            let mut values = self.filters.iter().filter(|it| it.key == key).peekable();
            values.peek().is_none() || values.any(|filter| holds(&filter.value))
        };
        let has_parts =
            |action: &str| ["health_status", "exec_create", "exec_start"].contains(&action);
        let is_loose = self
            .filters
            .iter()
            .any(|it| it.key == "event" && has_parts(&it.value));
        let named = [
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
        let image = event.attributes.get("image").map_or("", String::as_str);
        let repository = |image: &str| {
            let image = familiar_image(image);
            let last = image.rfind('/').map_or(0, |at| at + 1);
            let end = image[last..].find(':').map_or(image.len(), |at| last + at);
            image[..end].to_owned()
        };
        any("event", &|value| {
            value == event.action || (is_loose && event.action.starts_with(value))
        }) && any("type", &|value| value == event.kind)
            && any("scope", &|value| value == event.scope())
            && named.iter().all(|key| {
                any(key, &|value| {
                    event.id.starts_with(value) || name.starts_with(value)
                })
            })
            && any("image", &|value| {
                value == event.id || value == image || value == repository(image)
            })
            && self
                .filters
                .iter()
                .filter(|it| it.key == "label")
                .all(|it| match it.value.split_once('=') {
                    Some((key, value)) => event.attributes.get(key).is_some_and(|it| it == value),
                    None => event.attributes.contains_key(&it.value),
                })
    }
}
