//! The reference page of the scenario file, generated from its JSON Schema. Each mapping has a
//! table of its keys, and some also an example that uses all of them
//! (`xtask/generate/examples`); other types have a short description.

use std::collections::{BTreeSet, VecDeque};
use std::fmt::Write as _;

use serde_json::Value;

use crate::root;

const INTRODUCTION: &str = "\
# The scenario file

<!-- Written by `cargo xtask generate`. -->

A scenario is one YAML file: a cluster, steps and expectations. With `scenario.schema.json`, editors
can complete and check it. Keys that start with `x-` are ignored everywhere and can hold your own
notes. Errors and warnings have codes, which [Diagnostics](diagnostics.md) explains.
";
/// The path prefix of definitions in the schema.
const DEFINITIONS: &str = "#/$defs/";
/// The mappings whose examples are shown. With the whole file, they show the others in use.
const WITH_EXAMPLE: [&str; 7] = [
    "Client",
    "Cluster",
    "Expectation",
    "FullTask",
    "Image",
    "Lesson",
    "Node",
];

/// The text of the page.
pub(super) fn text(schema: &Value) -> String {
    let mut page = Page {
        text: INTRODUCTION.to_owned(),
        waiting: VecDeque::new(),
        seen: BTreeSet::new(),
    };

    page.text.push_str("\n## The whole file\n");
    page.table(schema);
    page.example("Scenario");

    // The definitions follow in the order of their first links.
    while let Some(name) = page.waiting.pop_front() {
        let _ = writeln!(page.text, "\n## {name}");
        let definition = &schema["$defs"][&name];
        page.definition(definition);
        if WITH_EXAMPLE.contains(&name.as_str()) {
            page.example(&name);
        }
    }
    page.text
}

struct Page {
    text: String,
    /// Definitions that were referred to but not written yet.
    waiting: VecDeque<String>,
    seen: BTreeSet<String>,
}

impl Page {
    fn definition(&mut self, schema: &Value) {
        let _ = writeln!(self.text, "\n{}", sentence(schema));
        if schema["properties"].is_object() {
            self.table(schema);
            return;
        }

        let alternative_lists = [schema["oneOf"].as_array(), schema["anyOf"].as_array()];
        for alternative in alternative_lists.into_iter().flatten().flatten() {
            let shape = self.shape(alternative);
            let what = sentence(alternative);
            let separator = if what.is_empty() { "" } else { ": " };
            let _ = write!(self.text, "\n- {shape}{separator}{what}");
        }
        if alternative_lists.iter().any(Option::is_some) {
            self.text.push('\n');
        }
    }

    fn example(&mut self, name: &str) {
        let text = example(name).unwrap_or_default();
        let _ = write!(self.text, "\nFor example:\n\n```yaml\n{text}```\n");
    }

    fn table(&mut self, schema: &Value) {
        self.text
            .push_str("\n| key | value | meaning |\n| --- | --- | --- |\n");

        let required = schema["required"].as_array();
        for (key, property) in schema["properties"].as_object().into_iter().flatten() {
            let shape = self.shape(property).replace('|', "\\|");
            let mut meaning = sentence(property).replace('|', "\\|");
            if required.is_some_and(|keys| keys.iter().any(|it| it == key)) {
                meaning.push_str(" Required.");
            }
            if let Some(default) = property.get("default") {
                let _ = write!(meaning, " Default: `{default}`.");
            }
            let _ = writeln!(self.text, "| `{key}` | {shape} | {meaning} |");
        }
    }

    /// Describes a value's type, without `null`, and queues the definitions that it links to.
    fn shape(&mut self, schema: &Value) -> String {
        if let Some(name) = schema["$ref"].as_str() {
            return self.link(name.strip_prefix(DEFINITIONS).unwrap_or(name));
        }
        if let Some(word) = schema.get("const") {
            return code(word);
        }
        if let Some(words) = schema["enum"].as_array() {
            return words.iter().map(code).collect::<Vec<_>>().join(", ");
        }
        if let Some(alternatives) = schema["anyOf"].as_array() {
            let shapes: Vec<String> = alternatives
                .iter()
                .filter(|alternative| alternative["type"] != "null")
                .map(|alternative| self.shape(alternative))
                .collect();
            return shapes.join(" or ");
        }

        let types = match &schema["type"] {
            Value::Array(types) => types.as_slice(),
            single => std::slice::from_ref(single),
        };
        let shapes: Vec<String> = types
            .iter()
            .filter_map(Value::as_str)
            .filter(|kind| *kind != "null")
            .map(|kind| self.shape_of_type(kind, schema))
            .collect();
        shapes.join(" or ")
    }

    /// Describes a schema as one of its JSON types, such as `integer`.
    fn shape_of_type(&mut self, kind: &str, schema: &Value) -> String {
        match kind {
            "string" => "text".to_owned(),
            "boolean" => "`true` or `false`".to_owned(),
            "integer" => match (&schema["minimum"], &schema["maximum"]) {
                (Value::Number(min), Value::Number(max)) => format!("number from {min} to {max}"),
                _ => "number".to_owned(),
            },
            "array" => format!("list of {}", self.shape(&schema["items"])),
            "object" if schema["additionalProperties"].is_object() => {
                let values = self.shape(&schema["additionalProperties"]);
                format!("mapping of names to {values}")
            }
            other => other.to_owned(),
        }
    }

    /// Returns a link to a definition, and queues the definition if this is its first link.
    fn link(&mut self, name: &str) -> String {
        if self.seen.insert(name.to_owned()) {
            self.waiting.push_back(name.to_owned());
        }
        format!("[{name}](#{})", name.to_lowercase())
    }
}

/// The example of a mapping: the part of a scenario that shows all its keys.
fn example(name: &str) -> Option<String> {
    let path = root().join("xtask/generate/examples").join(name);
    std::fs::read_to_string(path.with_extension("yaml")).ok()
}

fn code(word: &Value) -> String {
    match word {
        Value::String(word) => format!("`{word}`"),
        other => format!("`{other}`"),
    }
}

/// The description in one line.
fn sentence(schema: &Value) -> String {
    let text = schema["description"].as_str().unwrap_or_default();
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use swarmlab_core::scenario::{ParsedScenario, json_schema};
    use swarmlab_core::simulation::{ExpectationOutcome, RunOptions, Simulation};

    use super::*;

    #[test]
    fn every_mapping_has_an_example_with_all_its_keys() {
        let schema = json_schema();
        let definitions = schema["$defs"].as_object().expect("definitions");
        let all = definitions.iter().map(|(name, it)| (name.as_str(), it));
        for (name, definition) in all.chain([("Scenario", &schema)]) {
            let Some(properties) = definition["properties"].as_object() else {
                continue;
            };
            let text = example(name).unwrap_or_else(|| panic!("{name} has no example"));
            for key in properties.keys() {
                let has_key = text
                    .split([' ', '{', '\n'])
                    .any(|word| word == format!("{key}:"));
                assert!(has_key, "{name}: no example of `{key}`");
            }
            let cluster = if text.contains("cluster:") {
                ""
            } else {
                "cluster: {managers: 1, workers: 3}\n"
            };
            let whole = format!("{text}{cluster}");
            let played = ParsedScenario::parse(&whole).and_then(|(scenario, warnings)| {
                assert!(
                    warnings.is_empty(),
                    "{}",
                    warnings.render(&whole, name, false)
                );
                Simulation::start(&scenario, &RunOptions::default())
            });
            let mut run = match played {
                Ok(run) => run,
                Err(mistakes) => panic!("{}", mistakes.render(&whole, name, false)),
            };
            run.run_to_end();
            for judgement in run.judgements() {
                let outcome = judgement.outcome;
                assert_eq!(outcome, ExpectationOutcome::Holds, "{name}: {judgement:?}");
            }
        }
    }
}
