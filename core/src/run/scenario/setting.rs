//! Overrides of scenario values: `REPLICAS=3`, `cluster.workers=4`.
//!
//! The name is an environment variable that the scenario declares or uses, a change (`edit`),
//! `variant`, or the path of a key.

use std::fmt;
use std::str::FromStr;

use super::edit::{self, ScenarioEdit};
use super::{ParsedScenario, ScenarioText};
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _};
use crate::base::diagnostic::{
    Code, Diagnostic, Diagnostics, SourceText, Span, nearest, quoted_list,
};
use crate::base::yaml::{NodeRef, YamlDocument, first_key};
use crate::state::engine::ALL_OTHER_IMAGES;
use crate::state::model::NodeRole;

/// Top-level keys with a plain value.
const KEYS: [&str; 4] = ["seed", "ties", "until", "well_known_images"];

/// Selects one variant of an experiment.
const VARIANT: &str = "variant";

/// The settings that need the whole scenario, and not only its text.
#[derive(Debug, Default)]
pub(super) struct LaterSettings {
    pub(super) edits: Vec<ScenarioEdit>,
    pub(super) variant: Option<ChosenVariant>,
}

/// The variant that `variant=NAME` selects. Its changes take that place among the settings.
#[derive(Debug)]
pub(super) struct ChosenVariant {
    pub(super) name: String,
    /// The number of edits that come before it.
    pub(super) position: usize,
    /// The settings after it that have changed the text, and so cannot be made after its own
    /// changes.
    overrides: Vec<Setting>,
}

impl ChosenVariant {
    /// Whether a later setting replaces one of its changes.
    pub(super) fn is_overruled_in(&self, edit: &ScenarioEdit, story: &ParsedScenario) -> bool {
        self.overrides.iter().any(|it| it.overrules(edit, story))
    }
}

impl LaterSettings {
    /// Puts the value of a setting into the text, at a path.
    fn put(
        &mut self,
        setting: &Setting,
        document: &mut YamlDocument<'_>,
        path: &str,
        is_text: bool,
    ) -> Result<(), (String, String)> {
        if let Some(variant) = &mut self.variant {
            variant.overrides.push(setting.clone());
        }
        document.put(path, &setting.value, is_text)
    }
}

/// A name with the value that overrides it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Setting {
    /// A variable, a change such as `managers` or `web.replicas`, or the path of a key.
    pub name: String,
    /// The new value.
    pub value: String,
}

impl fmt::Display for Setting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.name, self.value)
    }
}

impl FromStr for Setting {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text.split_once('=') {
            Some((name, value)) if !name.trim().is_empty() => Ok(Self {
                name: name.trim().to_owned(),
                value: value.to_owned(),
            }),
            _ => Err("write a name and a value, such as cluster.workers=4".to_owned()),
        }
    }
}

impl Setting {
    /// Whether an error is about an override rather than about the text, provided that there are
    /// any.
    pub fn is_meant(diagnostic: &Diagnostic, text: &str) -> bool {
        diagnostic.span.start as usize == text.len() && diagnostic.code != Code::Syntax
    }

    /// Whether this setting is `variant=NAME`.
    pub(crate) fn selects_variant(&self) -> bool {
        self.name == VARIANT
    }

    /// Returns the change that this setting would be in a variant of a scenario.
    pub(crate) fn as_edit(&self, scenario: &ParsedScenario) -> Option<ScenarioEdit> {
        let edit = ScenarioEdit::of_variant(&self.to_string(), scenario);
        edit.and_then(|it| scenario.with_full_name(it)).ok()
    }

    /// Whether this setting replaces the value of an earlier change to a scenario.
    pub(crate) fn overrules(&self, earlier: &ScenarioEdit, scenario: &ParsedScenario) -> bool {
        self.as_edit(scenario)
            .is_some_and(|it| it.overrules(earlier))
    }

    /// The place of an error about an override.
    pub(crate) fn place(text: &str) -> Span {
        SourceText::new(text).span(text.len()..text.len())
    }

    /// Applies the override to the parsed YAML tree, or keeps it for later. `all` are the settings
    /// that it is one of.
    pub(super) fn put_into(
        &self,
        document: &mut YamlDocument<'_>,
        files: &BTreeMap<String, String>,
        all: &[Self],
        later: &mut LaterSettings,
    ) -> Result<(), Diagnostics> {
        let text = document.source().text();
        let end = document.source().span(text.len()..text.len());
        let refusal = |(message, help): (String, String)| {
            Diagnostics::from(Diagnostic::new(Code::UnknownKey, end, message).help(help))
        };
        let name = self.name.as_str();
        let variable = name.strip_prefix("environment.").unwrap_or(name);
        let variables = variables(document, files);
        if variables.contains(variable) {
            let path = format!("environment.{variable}");
            return later.put(self, document, &path, true).map_err(refusal);
        }
        if self.selects_variant() {
            later.variant = Some(ChosenVariant {
                name: self.value.clone(),
                position: later.edits.len(),
                overrides: Vec::new(),
            });
            return Ok(());
        }
        if !names_file(document, name)
            && let Some(edit) = ScenarioEdit::parse(self).map_err(|it| it.at(end))?
        {
            // The text is changed where the path names a count in it, or where that gives the
            // total. So its steps may name the new machines.
            let is_path = name.starts_with("cluster.");
            if let Some(role) = edit.total_of().filter(|&it| {
                if has_no_listed_machine(document, it) {
                    later.edits.is_empty() && later.variant.is_none()
                } else {
                    is_path && has_count(document, it)
                }
            }) {
                let path = format!("cluster.{role}s");
                return later.put(self, document, &path, false).map_err(refusal);
            }
            later.edits.push(edit);
            return Ok(());
        }
        if variable != name || !(name.contains('.') || KEYS.contains(&name)) {
            return Err(refusal(self.unknown(text, &variables)));
        }
        if let Some(image) = name.strip_prefix("images.") {
            let values = all.iter().map(|it| &it.value);
            let texts: Vec<&str> = files.values().chain(values).map(String::as_str).collect();
            if let Some(image) = undeclared_image(document, &texts, image).map_err(refusal)? {
                document.add_key("images", image).map_err(refusal)?;
            }
        }
        later.put(self, document, name, false).map_err(refusal)
    }

    /// The error for an unknown name, with a suggestion.
    fn unknown(&self, text: &str, variables: &BTreeSet<String>) -> (String, String) {
        let name = &self.name;
        let message = format!("`{name}` is neither a change nor a variable that the scenario uses");
        let known = || variables.iter().map(String::as_str);
        let key = ["cluster", "timing"].iter().find_map(|parent| {
            let name = format!("{parent}.{name}");
            let value = self.value.clone();
            let setting = Self { name, value };
            let fits =
                ParsedScenario::parse(ScenarioText::new(text, std::slice::from_ref(&setting)))
                    .is_ok();
            fits.then_some(setting.name)
        });
        let near = nearest(
            name,
            known().chain(KEYS).chain(edit::names()).chain([VARIANT]),
        );
        let help = match key.as_deref().or(near) {
            Some(near) => format!("did you mean `{near}`?"),
            None if variables.is_empty() => {
                "keys are named by their path, such as `cluster.workers`".to_owned()
            }
            None => format!(
                "expected {}, or the path of a key such as `cluster.workers`",
                quoted_list(known())
            ),
        };
        (message, help)
    }
}

/// Whether `files.config` means a file that the scenario has or reads, and not a flag of the
/// service `files`.
fn names_file(document: &YamlDocument<'_>, name: &str) -> bool {
    name.strip_prefix("files.").is_some_and(|file| {
        document
            .root()
            .get("files")
            .is_some_and(|it| it.get(file).is_some())
            || document
                .source()
                .text()
                .split_whitespace()
                .any(|it| it == file)
    })
}

/// Whether a cluster has a number for a role, as in `workers: 3`.
fn has_count(document: &YamlDocument<'_>, role: NodeRole) -> bool {
    let cluster = document.root().get("cluster");
    let count = cluster.and_then(|it| it.get(&format!("{role}s"))?.text());
    count.is_some_and(|it| !it.is_empty())
}

/// Whether a cluster lists no machine with a role.
fn has_no_listed_machine(document: &YamlDocument<'_>, role: NodeRole) -> bool {
    let listed = |key: &str| {
        let list = document.root().get("cluster").and_then(|it| it.get(key));
        list.into_iter().flat_map(NodeRef::elements)
    };
    let mut roles = listed("nodes").map(|it| it.get("role").and_then(NodeRef::text));
    listed(&format!("{role}s")).next().is_none()
        && !roles.any(|it| it.unwrap_or(NodeRole::default().as_str()) == role.as_str())
}

/// All variables that the document declares or uses anywhere, and those of the files beside it.
fn variables(document: &YamlDocument<'_>, files: &BTreeMap<String, String>) -> BTreeSet<String> {
    let declared = document.root().get("environment");
    let declared = declared.into_iter().flat_map(NodeRef::entries);
    let declared = declared.filter_map(|(key, _)| key.text());
    let texts = files
        .values()
        .map(String::as_str)
        .chain([document.source().text()]);
    let used = texts.flat_map(|text| text.split('$').skip(1));
    let used = used.filter_map(|rest| {
        let rest = rest.strip_prefix('{').unwrap_or(rest);
        let end = rest.find(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
        let name = &rest[..end.unwrap_or(rest.len())];
        (!name.is_empty() && !name.starts_with(|first: char| first.is_ascii_digit()))
            .then_some(name)
    });
    declared.chain(used).map(str::to_owned).collect_tree()
}

/// Returns the image with which a path begins, unless the scenario lists it under `images`. Rejects
/// one that neither the scenario nor the other texts name, since the override would have no effect.
fn undeclared_image<'p>(
    document: &YamlDocument<'_>,
    others: &[&str],
    path: &'p str,
) -> Result<Option<&'p str>, (String, String)> {
    let images = document.root().get("images");
    let declared = images.into_iter().flat_map(NodeRef::entries);
    let mut declared = declared.filter_map(|(key, _)| key.text());
    let is_meant = |name: &str| {
        let rest = path.strip_prefix(name);
        rest.is_some_and(|rest| rest.starts_with('.'))
    };
    if declared.any(is_meant) {
        return Ok(None);
    }

    let is_of_name = |letter: char| letter.is_ascii_alphanumeric() || "/.:_-".contains(letter);
    let texts = others.iter().copied().chain([document.source().text()]);
    let words = texts.flat_map(|text| text.split(|it| !is_of_name(it)));

    // Hosts and tags have dots, so only the names in use tell where the image ends.
    let name_lengths = words.clone().filter_map(|word| {
        let name = word.trim_end_matches(":latest");
        let rest = path.strip_prefix(name)?;
        let (tag, _) = first_key(rest);
        // The tag may come from a variable.
        (!name.is_empty() && (tag.is_empty() || name.ends_with(':')))
            .then_some(name.len() + tag.len())
    });
    if let Some(length) = name_lengths.max() {
        return Ok(Some(&path[..length]));
    }

    let host_length = path.find('/').unwrap_or(0);
    let image = &path[..host_length + first_key(&path[host_length..]).0.len()];
    if first_key(path).0 == ALL_OTHER_IMAGES {
        return Ok(Some(ALL_OTHER_IMAGES));
    }

    let with_tag = format!("{image}:");
    let tagged = words
        .clone()
        .find(|word| word.len() > with_tag.len() && word.starts_with(&with_tag));
    let help = match tagged.or_else(|| nearest(image, words)) {
        Some(near) => format!("did you mean `images.{near}`?"),
        None => "name the image as the command or the change that uses it does, or list it under `images`".to_owned(),
    };
    Err((format!("the scenario has no image `{image}`"), help))
}
