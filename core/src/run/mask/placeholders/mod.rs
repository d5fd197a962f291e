//! Writes a scenario with placeholders in place of its secret values, for whatever is saved, shared
//! or served. Equal values get equal placeholders, so the run stays the same.
//!
//! Secret are the content of a secret, what looks like a credential, and each variable from
//! elsewhere that the model does not read. `uses` says what it reads, and `places` where a text has
//! credentials. `table` numbers the values.
//!
//! The scenario is edited as a tree of YAML, so a new key is searched without a change here. What
//! the user has written comes first (`texts`, `stack_file`, `lines`), then what came from
//! elsewhere, and last the `cluster`, which has to stay equal to what the steps deploy.

mod cluster;
mod lines;
mod places;
mod stack_file;
mod table;
mod texts;
mod uses;

use serde::Serialize;
use serde_yaml::Value;

use self::table::PlaceholderTable;
use self::texts::{Origin, OriginEditor};
use self::uses::ValueUses;
use super::KnownValues;
use crate::base::collections::{BTreeSet, FlatSet};
use crate::base::diagnostic::Diagnostics;
use crate::base::placeholder;
use crate::run::scenario::ParsedScenario;
use crate::state::context::ValueDigests;

/// Who gets a scenario. That decides which of its values are replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Audience {
    /// The owner, in a file. The secret values that came from elsewhere are replaced.
    Owner,
    /// The owner of an import. It also gets the digests of the values.
    Importer,
    /// Anybody. The credentials in the user's own texts are replaced too, except in a lesson or a
    /// page.
    Others,
    /// The clients of a server. They get as much as others do, and the server keeps the digests.
    Clients,
}

impl Audience {
    /// Returns who gets a session that its user saves. A session on an import is still that import.
    pub fn owner_of_session(session: &ParsedScenario) -> Self {
        if session.existing.snapshot.is_some() || !session.digests.is_empty() {
            Self::Importer
        } else {
            Self::Owner
        }
    }

    const fn gets_digests(self) -> bool {
        matches!(self, Self::Importer | Self::Clients)
    }

    const fn is_owner(self) -> bool {
        matches!(self, Self::Owner | Self::Importer)
    }
}

/// What [`with_placeholders`] has to know beyond the scenario.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct PlaceholderRequest {
    /// Who gets the result.
    pub audience: Audience,
    /// The scenarios as the user has written them, without the files that were found beside them.
    /// All other files and variables count as having come from elsewhere.
    pub written: Vec<ParsedScenario>,
    /// The Markdown of the page that goes with the scenario.
    pub page: Option<String>,
    /// The names and contents of further files that go with the scenario.
    pub files: Vec<(String, String)>,
    /// The text that the scenario was read from. If nothing in it is secret, it is the result, with
    /// its comments.
    pub source: Option<String>,
}

impl PlaceholderRequest {
    /// Asks for a scenario whose files and variables have all come from elsewhere.
    pub const fn new(audience: Audience) -> Self {
        Self {
            audience,
            written: Vec::new(),
            page: None,
            files: Vec::new(),
            source: None,
        }
    }
}

/// A scenario with placeholders.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct WithPlaceholders {
    /// The text of its file.
    pub yaml: String,
    /// The further files of the request, with the same placeholders.
    pub files: Vec<(String, String)>,
    /// Whether the scenario differs from the one that was given.
    #[serde(skip)]
    pub is_changed: bool,
    /// The variables, files and options whose values were replaced, the likely credentials first.
    pub names: Vec<String>,
}

impl WithPlaceholders {
    /// Returns the result for a user who has asked to keep the values.
    pub fn keeping_values(scenario: &ParsedScenario, request: &PlaceholderRequest) -> Self {
        Self {
            yaml: request.source.clone().unwrap_or_else(|| scenario.to_yaml()),
            files: request.files.clone(),
            is_changed: false,
            names: Vec::new(),
        }
    }

    /// Reads the scenario from its text.
    pub fn scenario(&self) -> Result<ParsedScenario, Diagnostics> {
        ParsedScenario::parse(&self.yaml).map(|(scenario, _)| scenario)
    }
}

/// Returns a scenario with placeholders in place of its secret values.
pub fn with_placeholders(
    scenario: &ParsedScenario,
    request: &PlaceholderRequest,
) -> WithPlaceholders {
    let mut parts = ScenarioParts::new(scenario, request);
    let uses = ValueUses::new(scenario, &request.files);
    let is_for_teaching = scenario.lesson.is_some() || request.page.is_some();

    // A hand-in is marked only if it has the cluster of its lesson.
    let has_own_cluster = is_for_teaching && scenario.existing.snapshot.is_none();
    if !has_own_cluster {
        cluster::restore_known_values(&mut parts.cluster, &scenario.digests, &uses);
    }

    let present = parts.placeholder_numbers();
    let mut table = PlaceholderTable::after(&present, first_digests(scenario));
    let keeps_written = request.audience.is_owner() || is_for_teaching;
    OriginEditor::new(&mut table, &uses, request, is_for_teaching).edit(&mut parts, keeps_written);

    if !has_own_cluster {
        let deployed = parts.deployed_texts(&uses);
        cluster::hide_values(&mut parts.cluster, &deployed, &uses, &mut table);
    }
    parts.hide_remaining(&table, &uses);

    if request.audience.gets_digests() {
        parts.add_digests(table.digests(&present));
    }

    let yaml = yaml_of(parts.root, parts.cluster);
    let is_changed = yaml != scenario.to_yaml();
    let source = request
        .source
        .clone()
        .filter(|source| !is_changed && (keeps_written || !has_further_credentials(source, &yaml)));
    WithPlaceholders {
        yaml: source.unwrap_or(yaml),
        files: parts.files,
        is_changed,
        names: table.into_names(),
    }
}

/// Whether the text of a scenario has credentials that the scenario lacks, as in a comment.
fn has_further_credentials(source: &str, yaml: &str) -> bool {
    let mut known = KnownValues::default();
    known.add_written(source);
    known
        .credentials()
        .iter()
        .any(|it| !yaml.contains(&it.value))
}

/// Returns the digests that a scenario has, or else none, with a salt of its cluster.
fn first_digests(scenario: &ParsedScenario) -> ValueDigests {
    if !scenario.digests.is_empty() {
        return ValueDigests::clone(&scenario.digests);
    }

    // The IDs of nodes are random. With a salt from them, a second import changes no line in vain.
    let snapshot = scenario.existing.snapshot.iter();
    let nodes = snapshot.flat_map(|snapshot| snapshot.nodes.values());
    let lowest_id = nodes.map(|node| &*node.id).min();
    ValueDigests::for_cluster(lowest_id.unwrap_or_default())
}

/// A scenario as YAML, and what goes with it.
struct ScenarioParts {
    /// The scenario, with nothing under `cluster`.
    root: Value,
    cluster: Value,
    files: Vec<(String, String)>,
}

impl ScenarioParts {
    fn new(scenario: &ParsedScenario, request: &PlaceholderRequest) -> Self {
        let mut root = serde_yaml::to_value(scenario).expect("plain data always serializes");
        let mut cluster = std::mem::take(&mut root["cluster"]);
        if let Some(keys) = cluster.as_mapping_mut() {
            keys.shift_remove("digests");
        }

        Self {
            root,
            cluster,
            files: request.files.clone(),
        }
    }

    /// Calls `edit` for each text outside of the cluster, with the key that it is under.
    fn edit_texts(&mut self, edit: &mut dyn FnMut(&str, &mut String)) {
        each_text(&mut self.root, "", edit);
        for (name, content) in &mut self.files {
            edit(name, content);
        }
    }

    fn placeholder_numbers(&mut self) -> BTreeSet<u32> {
        let mut numbers = BTreeSet::new();
        let mut note =
            |text: &mut String| numbers.extend(placeholder::find_all(text).map(|it| it.number));
        self.edit_texts(&mut |_, text| note(text));
        cluster::edit_free_texts(&mut self.cluster, &mut note);
        numbers
    }

    /// Finds out what has become of the texts that the steps give to containers.
    fn deployed_texts(&self, before: &ValueUses) -> cluster::DeployedTexts {
        if before.container_texts().is_empty() || !cluster::has_objects(&self.cluster) {
            return cluster::DeployedTexts::default();
        }

        let Ok((edited, _)) =
            ParsedScenario::parse(&yaml_of(self.root.clone(), self.cluster.clone()))
        else {
            return cluster::DeployedTexts::default();
        };
        let after = ValueUses::new(&edited, &self.files);
        cluster::DeployedTexts::new(before.container_texts(), after.container_texts())
    }

    /// Replaces the copies of replaced values that nothing points to, as in a note.
    fn hide_remaining(&mut self, table: &PlaceholderTable, uses: &ValueUses) {
        /// The keys under which an expectation or a goal has what a command prints.
        const OUTPUT_KEYS: [&str; 4] = ["contains", "content", "equals", "lacks"];

        let mask = table.mask_of_distinctive(uses);
        self.edit_texts(&mut |key, text| match table.placeholder_of(text) {
            Some(placeholder) if OUTPUT_KEYS.contains(&key) && !uses.is_name(text) => {
                placeholder.clone_into(text);
            }
            _ => mask.edit(text),
        });
        cluster::edit_free_texts(&mut self.cluster, &mut |text| mask.edit(text));
    }

    fn add_digests(&mut self, digests: ValueDigests) {
        if !digests.is_empty() {
            self.cluster["digests"] = serde_yaml::to_value(digests).unwrap_or_default();
        }
    }
}

fn yaml_of(mut root: Value, cluster: Value) -> String {
    root["cluster"] = cluster;
    serde_yaml::to_string(&root).expect("plain data always serializes")
}

/// Calls `edit` for each string in a tree, with the key of the mapping that is nearest above it.
fn each_text(tree: &mut Value, key: &str, edit: &mut dyn FnMut(&str, &mut String)) {
    match tree {
        Value::String(text) => edit(key, text),
        Value::Sequence(items) => {
            for item in items {
                each_text(item, key, edit);
            }
        }
        Value::Mapping(entries) => {
            for (key, value) in entries {
                each_text(value, key.as_str().unwrap_or_default(), edit);
            }
        }
        Value::Tagged(tagged) => each_text(&mut tagged.value, key, edit),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

/// The files, variables and lines that the user has written.
#[derive(Default)]
struct WrittenTexts<'r> {
    contents: FlatSet<&'r str>,
    variables: FlatSet<(&'r str, &'r str)>,
    lines: FlatSet<&'r str>,
}

impl<'r> WrittenTexts<'r> {
    fn new(scenarios: &'r [ParsedScenario]) -> Self {
        let mut written = Self::default();
        for scenario in scenarios {
            let variables = scenario.environment.iter();
            let commands = scenario.steps.iter().filter_map(|it| it.action.command());
            written
                .contents
                .extend(scenario.files.values().map(String::as_str));
            written
                .variables
                .extend(variables.map(|(name, value)| (&**name, &**value)));
            written.lines.extend(commands.map(|(_, line)| line));
        }
        written
    }

    fn origin_of_file(&self, content: &str) -> Origin {
        Origin::written_if(self.contents.contains(&content))
    }

    fn origin_of_variable(&self, name: &str, value: &str) -> Origin {
        Origin::written_if(self.variables.contains(&(name, value)))
    }

    fn origin_of_line(&self, line: &str) -> Origin {
        Origin::written_if(self.lines.contains(&line))
    }
}
