//! The list of all message codes that scripts and stored results can have.
//!
//! A line has a code and its arguments, as in `check.served service:text`. The list only grows: a
//! line that is no longer in the catalogue stays, and is marked as retired.

use std::collections::BTreeMap;

use swarmlab_core::internal::message::{CatalogueEntry, catalog};

pub(crate) const PATH: &str = "xtask/generate/message-codes.list";
const RETIRED: &str = " (retired)";

/// Returns the list with the lines of `earlier` and those of today's catalogue.
pub(crate) fn text(earlier: &str) -> String {
    let mut marks = BTreeMap::new();
    for line in earlier.lines() {
        marks.insert(line.trim_end_matches(RETIRED).to_owned(), RETIRED);
    }
    for entry in catalog() {
        marks.insert(signature(entry), "");
    }

    marks
        .into_iter()
        .map(|(line, mark)| line + mark + "\n")
        .collect()
}

fn signature(entry: &CatalogueEntry) -> String {
    let mut words = vec![entry.code.to_owned()];
    for &(name, typescript) in entry.parameters {
        let kind = match typescript {
            "number" => "number",
            "string[]" => "texts",
            "Message" => "message",
            "Message[]" => "messages",
            _ => "text",
        };
        words.push(format!("{name}:{kind}"));
    }
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};
    use swarmlab_core::internal::message::Message;

    use super::*;

    fn example(kind: &str) -> Value {
        let message = json!({"code": "experiment.all_run", "args": {}, "text": "all run"});
        match kind {
            "number" => json!(2),
            "texts" => json!(["web"]),
            "message" => message,
            "messages" => json!([message]),
            _ => json!("web"),
        }
    }

    #[test]
    fn a_stored_message_with_any_listed_code_opens_with_its_arguments() {
        let list = std::fs::read_to_string(crate::root().join(PATH)).unwrap();
        for line in list.lines() {
            let mut words = line.trim_end_matches(RETIRED).split(' ');
            let code = words.next().unwrap();
            let args: Value = words
                .map(|word| word.split_once(':').unwrap())
                .map(|(name, kind)| (name, example(kind)))
                .collect();

            let message: Message = serde_json::from_value(json!({"code": code, "args": args}))
                .unwrap_or_else(|why| panic!("{line}: {why}; keep it in message/retired.rs"));
            assert_eq!(json!(message)["args"], args, "{line}");
        }
    }

    #[test]
    fn a_code_that_has_left_the_catalogue_stays_in_the_list() {
        let list = text("check.gone service:text\ncheck.served service:text\n");
        assert!(list.contains("\ncheck.gone service:text (retired)\n"));
        assert!(list.contains("\ncheck.served service:text\n"));
        assert_eq!(text(&list), list);
    }
}
