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
use crate::state::engine::{ALL_OTHER_IMAGES, EngineRelease};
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
    /// Whether a setting has replaced the key `seed`.
    pub(super) sets_seed: bool,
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
    /// Returns the edits before and after `variant=NAME`. Without that setting, all come before.
    pub(super) fn split_at_variant(&self) -> (&[ScenarioEdit], &[ScenarioEdit]) {
        let chosen = self.variant.as_ref();
        let position = chosen.map_or(self.edits.len(), |variant| variant.position);
        self.edits.split_at(position)
    }

    /// Notes that `--vary` has given a setting, if that has become the last edit.
    pub(super) fn mark_as_varied(&mut self, setting: &Setting) {
        if let Some(edit) = self.edits.last_mut()
            && edit.setting == *setting
        {
            edit.mark_as_varied();
        }
    }

    fn select_variant(&mut self, name: &str) {
        self.variant = Some(ChosenVariant {
            name: name.to_owned(),
            position: self.edits.len(),
            overrides: Vec::new(),
        });
    }

    /// Keeps a variant that was selected earlier from undoing a setting that is now in the text.
    fn protect_from_variant(&mut self, setting: &Setting) {
        if let Some(variant) = &mut self.variant {
            variant.overrides.push(setting.clone());
        }
    }

    const fn is_empty(&self) -> bool {
        self.edits.is_empty() && self.variant.is_none()
    }
}

/// Where a setting takes effect.
enum SettingTarget {
    /// The environment variable with this name. Its value is text, whatever it looks like.
    Variable(String),
    /// The key with this path.
    Key(String),
    /// The setting selects a variant.
    Variant,
    /// The setting is a change to the parsed scenario.
    Edit(Box<ScenarioEdit>),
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

    /// Returns the setting that does what `--engine` does, whatever variables a scenario has.
    #[doc(hidden)]
    pub fn for_engine(choice: EngineRelease) -> Self {
        Self {
            name: edit::CLUSTER_ENGINE.to_owned(),
            value: choice.to_string(),
        }
    }

    /// Returns the setting with which `--set` does what `--vary` does with this one. `varied` is
    /// the scenario with that value, and `unchanged` is the scenario without it.
    #[doc(hidden)]
    #[must_use]
    pub fn repeating_varied(self, unchanged: &ParsedScenario, varied: &ParsedScenario) -> Self {
        let own_engines = |scenario: &ParsedScenario| -> Vec<_> {
            let engines = scenario
                .nodes
                .iter()
                .map(|it| (it.engine_version.clone(), it.image_store));
            engines.filter(|it| *it != (None, None)).collect()
        };
        let replaces_own_engines = own_engines(unchanged) != own_engines(varied);
        let edit = self.as_edit(varied);
        if replaces_own_engines && edit.is_some_and(|it| it.chooses_engine()) {
            let name = edit::ALL_ENGINES.to_owned();
            return Self { name, ..self };
        }
        self
    }

    /// Whether this setting is `variant=NAME`.
    pub(crate) fn selects_variant(&self) -> bool {
        self.name == VARIANT
    }

    /// Returns the change that this setting would be in a variant of a scenario.
    pub(crate) fn as_edit(&self, scenario: &ParsedScenario) -> Option<ScenarioEdit> {
        let edit = ScenarioEdit::parse_in_variant(&self.to_string(), scenario).ok()?;
        scenario.with_full_name(edit).ok()
    }

    /// Whether this setting replaces the value of an earlier change to a scenario.
    pub(crate) fn overrules(&self, earlier: &ScenarioEdit, scenario: &ParsedScenario) -> bool {
        self.as_edit(scenario)
            .is_some_and(|edit| edit.overrules(earlier))
    }

    /// The place of an error about an override.
    pub(crate) fn place(text: &str) -> Span {
        SourceText::new(text).span(text.len()..text.len())
    }

    /// Applies this setting to the parsed YAML tree, or adds it to `later` if it needs the parsed
    /// scenario. `all_settings` are searched for the names of images.
    pub(super) fn put_into(
        &self,
        document: &mut YamlDocument<'_>,
        files: &BTreeMap<String, String>,
        all_settings: &[Self],
        later: &mut LaterSettings,
    ) -> Result<(), Diagnostics> {
        match self.target(document, files, later)? {
            SettingTarget::Variant => later.select_variant(&self.value),
            SettingTarget::Edit(edit) => later.edits.push(*edit),
            SettingTarget::Variable(name) => {
                let is_text = true;
                self.put_value(document, &format!("environment.{name}"), is_text)?;
                later.protect_from_variant(self);
            }
            SettingTarget::Key(path) => {
                if let Some(image_path) = path.strip_prefix("images.") {
                    declare_image(document, image_path, files, all_settings)?;
                }
                later.sets_seed |= path == "seed";

                let path = super::step::path_among_notes(&path, document.root()).unwrap_or(path);
                let is_text = false;
                self.put_value(document, &path, is_text)?;
                later.protect_from_variant(self);
            }
        }
        Ok(())
    }

    fn put_value(
        &self,
        document: &mut YamlDocument<'_>,
        path: &str,
        is_text: bool,
    ) -> Result<(), Diagnostics> {
        document
            .put(path, &self.value, is_text)
            .map_err(|(message, help)| refusal(document, message, help))
    }

    /// Decides what the name of this setting stands for. The first meaning that fits wins.
    fn target(
        &self,
        document: &YamlDocument<'_>,
        files: &BTreeMap<String, String>,
        later: &LaterSettings,
    ) -> Result<SettingTarget, Diagnostics> {
        let name = self.name.as_str();
        let variable = name.strip_prefix("environment.").unwrap_or(name);
        let variables = variables(document, files);
        if variables.contains(variable) {
            return Ok(SettingTarget::Variable(variable.to_owned()));
        }

        if self.selects_variant() {
            return Ok(SettingTarget::Variant);
        }

        let end = end_span(document);
        if !names_file(document, name)
            && let Some(edit) = ScenarioEdit::parse(self).map_err(|error| error.at(end))?
        {
            // A number of machines goes into the text if it can, so that the steps of the text may
            // name the new machines.
            if let Some((role, total)) = edit.total_of()
                && !may_remove_entry_node(document, role, total)
                && self.sets_count_in_text(role, document, later)
            {
                return Ok(SettingTarget::Key(format!("cluster.{role}s")));
            }
            return Ok(SettingTarget::Edit(Box::new(edit)));
        }

        let is_key = name.contains('.') || KEYS.contains(&name);
        if is_key && !name.starts_with("environment.") {
            return Ok(SettingTarget::Key(name.to_owned()));
        }

        let message = format!("`{name}` is neither a change nor a variable that the scenario uses");
        let help = self.help_for_unknown_name(document.source().text(), &variables);
        Err(refusal(document, message, help))
    }

    /// Whether this number of machines is written to `cluster.managers` or `cluster.workers`.
    fn sets_count_in_text(
        &self,
        role: NodeRole,
        document: &YamlDocument<'_>,
        later: &LaterSettings,
    ) -> bool {
        if has_no_listed_machine(document, role) {
            // The count in the text is the total, unless an earlier setting still has to be made.
            later.is_empty()
        } else {
            // The count is only a part of the total, so the setting has to name it by its path.
            self.name.starts_with("cluster.") && has_count(document, role)
        }
    }

    fn help_for_unknown_name(&self, text: &str, variables: &BTreeSet<String>) -> String {
        let variable_names = || variables.iter().map(String::as_str);
        let full_path = self.path_in_a_section(text);
        let candidates = variable_names()
            .chain(KEYS)
            .chain(edit::names())
            .chain([VARIANT]);
        let similar_name = nearest(&self.name, candidates);

        match full_path.as_deref().or(similar_name) {
            Some(suggestion) => format!("did you mean `{suggestion}`?"),
            None if variables.is_empty() => {
                "keys are named by their path, such as `cluster.workers`".to_owned()
            }
            None => format!(
                "expected {}, or the path of a key such as `cluster.workers`",
                quoted_list(variable_names())
            ),
        }
    }

    /// Returns `cluster.NAME` or `timing.NAME` if the scenario accepts the value under that path.
    fn path_in_a_section(&self, text: &str) -> Option<String> {
        for section in ["cluster", "timing"] {
            let setting = Self {
                name: format!("{section}.{}", self.name),
                value: self.value.clone(),
            };
            let trial = ScenarioText::new(text, std::slice::from_ref(&setting));
            if ParsedScenario::parse(trial).is_ok() {
                return Some(setting.name);
            }
        }
        None
    }
}

/// The end of the text, where errors about overrides are placed.
fn end_span(document: &YamlDocument<'_>) -> Span {
    let length = document.source().text().len();
    document.source().span(length..length)
}

/// The error for an override whose name does not fit the document.
fn refusal(document: &YamlDocument<'_>, message: String, help: String) -> Diagnostics {
    Diagnostic::new(Code::UnknownKey, end_span(document), message)
        .help(help)
        .into()
}

/// Whether `files.config` means a file that the scenario has or reads, and not a flag of the
/// service `files`.
fn names_file(document: &YamlDocument<'_>, name: &str) -> bool {
    let Some(file) = name.strip_prefix("files.") else {
        return false;
    };

    let listed_files = document.root().get("files");
    let mut words = document.source().text().split_whitespace();
    listed_files.is_some_and(|files| files.get(file).is_some()) || words.any(|word| word == file)
}

/// Whether a cluster has a number for a role, as in `workers: 3`.
fn has_count(document: &YamlDocument<'_>, role: NodeRole) -> bool {
    let cluster = document.root().get("cluster");
    let count = cluster.and_then(|it| it.get(&format!("{role}s"))?.text());
    count.is_some_and(|it| !it.is_empty())
}

/// Whether a total is below the number in the text, while a client names its nodes. The text would
/// then be invalid, but an edit lets the client go on with the nodes that stay.
fn may_remove_entry_node(document: &YamlDocument<'_>, role: NodeRole, total: u32) -> bool {
    let root = document.root();
    let count = root
        .get("cluster")
        .and_then(|it| it.get(&format!("{role}s"))?.text()?.parse::<u32>().ok());
    let mut clients = root.get("traffic").into_iter().flat_map(NodeRef::elements);

    has_no_listed_machine(document, role)
        && count.is_some_and(|count| total < count)
        && clients.any(|client| client.get("nodes").is_some())
}

/// Whether a cluster lists no machine with a role.
fn has_no_listed_machine(document: &YamlDocument<'_>, role: NodeRole) -> bool {
    let listed = |key: &str| {
        let list = document.root().get("cluster").and_then(|it| it.get(key));
        list.into_iter().flat_map(NodeRef::elements)
    };
    if listed(&format!("{role}s")).next().is_some() {
        return false;
    }

    listed("nodes").all(|node| {
        let written_role = node.get("role").and_then(NodeRef::text);
        written_role.unwrap_or(NodeRole::default().as_str()) != role.as_str()
    })
}

/// All variables that the document declares or uses anywhere, and those of the files beside it.
fn variables(document: &YamlDocument<'_>, files: &BTreeMap<String, String>) -> BTreeSet<String> {
    let used = files
        .values()
        .map(String::as_str)
        .chain([document.source().text()])
        .flat_map(|text| text.split('$').skip(1))
        .filter_map(variable_name);
    section_keys(document.root(), "environment")
        .chain(used)
        .map(str::to_owned)
        .collect_tree()
}

/// Returns the name in `NAME...` or `{NAME...`, which is the text after a `$`.
fn variable_name(after_dollar: &str) -> Option<&str> {
    let text = after_dollar.strip_prefix('{').unwrap_or(after_dollar);
    let end = text.find(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
    let name = &text[..end.unwrap_or(text.len())];

    let is_valid = !name.is_empty() && !name.starts_with(|first: char| first.is_ascii_digit());
    is_valid.then_some(name)
}

fn section_keys<'a>(root: NodeRef<'a>, section: &str) -> impl Iterator<Item = &'a str> {
    root.get(section)
        .into_iter()
        .flat_map(NodeRef::entries)
        .filter_map(|(key, _)| key.text())
}

/// Makes sure that `images` has an entry for the image that a setting is about. `path` is the
/// setting's name after `images.`, such as `nginx.start`.
///
/// Rejects an image that neither the scenario, its files nor a setting names, since the setting
/// would have no effect.
fn declare_image(
    document: &mut YamlDocument<'_>,
    path: &str,
    files: &BTreeMap<String, String>,
    all_settings: &[Setting],
) -> Result<(), Diagnostics> {
    let is_declared = section_keys(document.root(), "images").any(|image| {
        path.strip_prefix(image)
            .is_some_and(|keys| keys.starts_with('.'))
    });
    if is_declared {
        return Ok(());
    }

    let texts: Vec<&str> = files
        .values()
        .chain(all_settings.iter().map(|setting| &setting.value))
        .map(String::as_str)
        .chain([document.source().text()])
        .collect();
    let (leading_key, _) = first_key(path);
    let image = match image_in_use(path, &texts) {
        Some(image) => image,
        None if leading_key == ALL_OTHER_IMAGES => ALL_OTHER_IMAGES,
        None => return Err(unknown_image(document, path, &texts)),
    };

    document
        .add_key("images", image)
        .map_err(|(message, help)| refusal(document, message, help))
}

/// Splits texts into the words that could be names of images.
pub(crate) fn image_words<'t>(texts: &[&'t str]) -> impl Iterator<Item = &'t str> {
    let is_separator = |letter: char| !letter.is_ascii_alphanumeric() && !"/.:_-".contains(letter);
    texts.iter().flat_map(move |text| text.split(is_separator))
}

/// Returns the longest image name that begins `path` and occurs in the texts. Hosts and tags have
/// dots, so only the names in use tell where the image ends.
fn image_in_use<'p>(path: &'p str, texts: &[&str]) -> Option<&'p str> {
    let name_lengths = image_words(texts).filter_map(|word| {
        let name = word.trim_end_matches(":latest");
        let (tag, _) = first_key(path.strip_prefix(name)?);

        // The tag may come from a variable, as in `app:$TAG`. Then the word ends with the colon.
        let is_match = !name.is_empty() && (tag.is_empty() || name.ends_with(':'));
        is_match.then_some(name.len() + tag.len())
    });
    Some(&path[..name_lengths.max()?])
}

/// The error for a path that begins with no image of the texts, with a suggestion.
fn unknown_image(document: &YamlDocument<'_>, path: &str, texts: &[&str]) -> Diagnostics {
    // The dots in the host of a registry do not separate keys.
    let host_length = path.find('/').unwrap_or(0);
    let (after_host, _) = first_key(&path[host_length..]);
    let image = &path[..host_length + after_host.len()];

    let with_colon = format!("{image}:");
    let tagged = image_words(texts)
        .find(|word| word.len() > with_colon.len() && word.starts_with(&with_colon));
    let help = match tagged.or_else(|| nearest(image, image_words(texts))) {
        Some(near) => format!("did you mean `images.{near}`?"),
        None => "name the image as the command or the change that uses it does, or list it under \
                 `images`"
            .to_owned(),
    };

    let message = format!("the scenario has no image `{image}`");
    refusal(document, message, help)
}
