//! Events, compared with the text and JSON that a real client printed.

use serde_json::Value;

use super::output;
use crate::base::time::{EPOCH_UNIX_SECONDS, SECOND, SimTime};
use crate::docker::cli::ClientRelease;
use crate::docker::cli::print::{EngineEvent, EventFormat, event_line};

/// Parses an event from a line of JSON.
fn read(line: &str) -> EngineEvent {
    let value: Value = serde_json::from_str(line).expect("an object");
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let unix_ns = value["timeNano"].as_u64().expect("a moment");
    let kinds = ["container", "node", "secret", "service"];
    let kind = kinds.into_iter().find(|kind| value["Type"] == *kind);
    EngineEvent {
        at: SimTime(unix_ns - EPOCH_UNIX_SECONDS * SECOND),
        kind: kind.expect("a kind that is known"),
        action: text(&value["Action"]),
        id: text(&value["Actor"]["ID"]),
        attributes: serde_json::from_value(value["Actor"]["Attributes"].clone()).expect("texts"),
    }
}

#[test]
fn events_are_told_in_two_forms() {
    let json = EventFormat::read("json").expect("a form");
    let mut event = None;
    for line in output("events").lines() {
        if line.starts_with('{') {
            let event = event.insert(read(line));
            assert_eq!(
                event_line(ClientRelease::default(), event, &json),
                format!("{line}\n")
            );
        } else {
            let event = event.as_ref().expect("its JSON stands before it");
            assert_eq!(
                event_line(ClientRelease::default(), event, &EventFormat::Text),
                format!("{line}\n")
            );
        }
    }
}

#[test]
fn a_form_is_tried_before_anything_is_told() {
    let refusal = |text: &str| {
        let refusal = EventFormat::read(text).expect_err("a wrong form");
        (refusal.stderr, refusal.exit_code)
    };
    let unknown = "Error parsing format: template: :1:2: executing \"\" at <.Foo>: can't evaluate \
                   field Foo in type *events.Message\n";
    assert_eq!(refusal("{{.Foo}}"), (unknown.to_owned(), 64));
    let open = "Error parsing format: template: :1: unclosed action\n";
    assert_eq!(refusal("{{"), (open.to_owned(), 64));
    // A missing attribute is not an error.
    assert!(EventFormat::read("{{.Actor.Attributes.exitCode}}").is_ok());
}
