//! The output of `docker events`.
//!
//! Upstream: docker/cli `cli/command/system/events.go`, moby `api/types/events`.

use std::fmt::Write as _;

use serde_json::json;

use super::BAD_TEMPLATE;
use crate::base::classified::Classified;
use crate::base::go_template::Template;
use crate::base::time::{EPOCH_UNIX_SECONDS, SECOND, SimTime};
use crate::docker::cli::CommandOutput;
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
pub const CONTAINER: &str = "container";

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
            fill(&template, &empty_event)?;
            Ok(template)
        });

        tested.map(Self::Template).map_err(|error| {
            let error =
                error.map(|it| it.trim_start_matches("template parsing error: ").to_owned());
            CommandOutput::from(error.after("Error parsing format")).with_exit_code(BAD_TEMPLATE)
        })
    }
}

/// The line of an event.
pub fn event_line(event: &EngineEvent, format: &EventFormat) -> String {
    let mut text = match format {
        EventFormat::Json => super::json(&message(event)),
        // `read` has tried the template.
        EventFormat::Template(template) => fill(template, event).unwrap_or_default(),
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

fn fill(template: &Template, event: &EngineEvent) -> Result<String, Classified> {
    let message = message(event);
    let fields = json!({
        "Status": message.status, "ID": message.id, "From": message.from, "Type": message.kind,
        "Action": message.action, "Scope": message.scope, "Time": message.time,
        "TimeNano": message.time_nano,
        "Actor": {"ID": message.actor.id, "Attributes": message.actor.attributes},
    });
    template.render_written(&fields, &super::json(&message), "*events.Message")
}

/// An event as the Engine API sends it.
fn message(event: &EngineEvent) -> EventMessage {
    let unix_s = EPOCH_UNIX_SECONDS + event.at.0 / SECOND;
    let image = event.attributes.get("image").map_or("", String::as_str);
    // The fields `status` and `id` exist only for containers, for compatibility.
    let (status, id) = if event.kind == CONTAINER {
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
