//! The output of `docker events`.
//!
//! Upstream: docker/cli `cli/command/system/events.go`, moby `api/types/events`.

use std::fmt::Write as _;

use serde_json::json;

use super::BAD_TEMPLATE;
use crate::base::classified::Classified;
use crate::base::go_template::Template;
use crate::base::time::{EPOCH_UNIX_SECONDS, SECOND, SimTime};
use crate::docker::cli::{ClientRelease, CommandOutput};
use crate::state::api::{Actor, EventMessage};
use crate::state::model::Labels;

/// An event of an engine or of the swarm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EngineEvent {
    /// When it happened.
    pub at: SimTime,
    /// The kind of object: `service`, `node`, `container`, ...
    pub kind: &'static str,
    /// The action: `create`, `update`, `die`, ...
    pub action: String,
    /// The full ID of the object.
    pub id: String,
    /// The object's attributes, such as the name.
    pub attributes: Labels,
}

impl EngineEvent {
    /// `swarm` or `local`: whether the event comes from the swarm or only from this engine.
    pub fn scope(&self) -> &'static str {
        if self.kind == CONTAINER {
            "local"
        } else {
            "swarm"
        }
    }
}

/// The kind of container events.
pub(crate) const CONTAINER: &str = "container";

/// The output format of events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EventFormat {
    /// The default text, on one line.
    Text,
    /// JSON on one line.
    Json,
    /// A Go template.
    Template(Template),
}

impl EventFormat {
    /// Parses `--format`. The client tests a template before it requests events.
    pub fn read(text: &str) -> Result<Self, CommandOutput> {
        Self::read_for(ClientRelease::default(), text)
    }

    /// Parses `--format` as a release of the client does.
    pub(crate) fn read_for(client: ClientRelease, text: &str) -> Result<Self, CommandOutput> {
        let text = match text {
            "" => return Ok(Self::Text),
            "json" => return Ok(Self::Json),
            text => text,
        };

        let empty_event = EngineEvent {
            at: SimTime::ZERO,
            kind: "",
            action: String::new(),
            id: String::new(),
            attributes: Labels::new(),
        };
        let tested = Template::parse_format(text).and_then(|template| {
            fill(client, &template, &empty_event)?;
            Ok(template)
        });

        tested.map(Self::Template).map_err(|error| {
            let error =
                error.map(|it| it.trim_start_matches("template parsing error: ").to_owned());
            CommandOutput::from(error.after("Error parsing format")).with_exit_code(BAD_TEMPLATE)
        })
    }
}

/// The line that a release of the client prints for an event.
pub(crate) fn event_line(
    client: ClientRelease,
    event: &EngineEvent,
    format: &EventFormat,
) -> String {
    let mut text = match format {
        EventFormat::Json => super::json(&message(client, event)),
        // `read` has tried the template.
        EventFormat::Template(template) => fill(client, template, event).unwrap_or_default(),
        EventFormat::Text => {
            let at = event.at.to_rfc3339_nano();
            let mut text = format!("{at} {} {} {}", event.kind, event.action, event.id);
            let attributes: Vec<String> = event
                .attributes
                .iter()
                .map(|(key, value)| format!("{key}={value}"))
                .collect();
            if !attributes.is_empty() {
                let _ = write!(text, " ({})", attributes.join(", "));
            }
            text
        }
    };
    text.push('\n');
    text
}

fn fill(
    client: ClientRelease,
    template: &Template,
    event: &EngineEvent,
) -> Result<String, Classified> {
    let message = message(client, event);
    let mut fields = json!({
        "Type": message.kind, "Action": message.action, "Scope": message.scope,
        "Time": message.time, "TimeNano": message.time_nano,
        "Actor": {"ID": message.actor.id, "Attributes": message.actor.attributes},
    });
    if !client.is_29() {
        fields["Status"] = message.status.as_str().into();
        fields["ID"] = message.id.as_str().into();
        fields["From"] = message.from.as_str().into();
    }
    template.render_written(&fields, &super::json(&message), "*events.Message")
}

/// An event as the Engine API sends it.
fn message(client: ClientRelease, event: &EngineEvent) -> EventMessage {
    let unix_s = EPOCH_UNIX_SECONDS + event.at.0 / SECOND;
    // The fields `status`, `id` and `from` are kept for old clients, and are gone from API 1.52.
    let has_old_fields = !client.is_29();
    let image = match event.attributes.get("image") {
        Some(image) if has_old_fields => image.as_str(),
        _ => "",
    };
    let (status, id) = if has_old_fields && event.kind == CONTAINER {
        (event.action.as_str(), event.id.as_str())
    } else {
        ("", "")
    };

    EventMessage {
        status: status.to_owned(),
        id: id.to_owned(),
        from: image.to_owned(),
        kind: event.kind,
        action: event.action.clone(),
        actor: Actor {
            id: event.id.clone(),
            attributes: event.attributes.clone(),
        },
        scope: event.scope(),
        time: unix_s,
        time_nano: EPOCH_UNIX_SECONDS * SECOND + event.at.0,
    }
}
