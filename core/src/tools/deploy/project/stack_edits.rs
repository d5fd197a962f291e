//! Writes a change as the lines that one would type into a stack file, under the deepest key that
//! the file has.

use serde_json::{Map, Value, json};

use super::{StackProject, StackReview};
use crate::base::collections::{BTreeMap, FlatSet};
use crate::docker::compose::{self, StackOutline, TreeEdit};
use crate::run::report::finding::StackEdit;
use crate::shell::absolute;
use crate::state::model::{MountType, SpecEdit, SpecRepair};
use crate::tools::advice::remedy::flow_entries;

/// The number of keys in the path of a service: `services` and its name.
const SERVICE_DEPTH: usize = 2;

impl StackProject {
    /// Returns the text of each file with its edits typed in, by the name that the edits give it.
    /// None if one of them has to be typed by hand.
    pub(in crate::tools::deploy) fn edited_files(
        &self,
        edits: &[StackEdit],
    ) -> Option<BTreeMap<String, String>> {
        let mut files = BTreeMap::new();
        for file in edits.iter().map(|it| &it.file).collect::<FlatSet<_>>() {
            let tree_edits: Vec<_> = edits
                .iter()
                .filter(|edit| edit.file == *file)
                .map(tree_edit)
                .collect();
            let text = self.files.get(&absolute(&self.folder, file))?;
            files.insert(file.clone(), compose::rewrite(text, &tree_edits)?);
        }
        Some(files)
    }
}

fn tree_edit(edit: &StackEdit) -> TreeEdit<'_> {
    let yaml = if !edit.is_flow {
        edit.yaml.clone()
    } else if edit.is_list {
        format!("[{}]", edit.yaml)
    } else {
        format!("{{{}}}", edit.yaml)
    };
    TreeEdit {
        path: &edit.path,
        yaml,
        removed: edit.removed_item.map(|number| number - 1),
    }
}

impl StackReview<'_> {
    /// Returns the stack file edits for a change to a service. `shown` is `edit` with sensitive
    /// values masked. None if the files lack the service or the item that has to be replaced, or if
    /// the edit would reach the data of another stack.
    pub(super) fn write_edit(
        &self,
        service: &str,
        edit: &SpecEdit,
        shown: &SpecEdit,
    ) -> Option<Vec<StackEdit>> {
        let written_service = self.services.get(service)?;
        let keys = self.keys_to_write(service, edit, shown)?;

        let mut path = vec!["services", written_service.name.as_str()];
        let (leaf_path, leaf) = last_leaf(&keys);
        path.extend(leaf_path);

        let below_services = &path[1..];
        let file = self.file_to_edit(&written_service.stack.files, below_services)?;
        let shared_files = &self.project.shared_files;
        if shared_files.endangers_data(file, &written_service.name) {
            return None;
        }

        // Old items are looked up by their real values, and new ones are written masked.
        let mut writer = self.writer(file)?;
        match (edit, shown) {
            (
                SpecEdit::Repair(SpecRepair::Constraint { old, .. }),
                SpecEdit::Repair(SpecRepair::Constraint { new, .. }),
            ) => {
                let index = writer.item_index(&path, &|item| item == old)?;
                // Without a new constraint the list is empty, which only removes the old one.
                writer.push(&path, &json!(new.as_slice()), Some(index));
            }
            (
                SpecEdit::Repair(SpecRepair::Remount { old_target, .. }),
                SpecEdit::Repair(SpecRepair::Remount {
                    new,
                    written: written_volume,
                    ..
                }),
            ) => {
                let index = writer.item_index(&path, &|item| mounts_at(item, old_target))?;
                writer.push(&path, leaf, Some(index));
                if new.kind == MountType::Volume {
                    writer.declare_volume(written_volume, &new.source);
                }
            }
            (SpecEdit::Repair(SpecRepair::Variable(name)), _) => {
                writer.pass_variable(&written_service.name, name, &keys);
            }
            _ => writer.merge(&path[..SERVICE_DEPTH], &keys),
        }
        Some(writer.edits)
    }

    /// Returns the keys that an edit sets below its service in a stack file.
    fn keys_to_write(&self, service: &str, edit: &SpecEdit, shown: &SpecEdit) -> Option<Value> {
        let mut keys: Value = serde_yaml::from_str(&shown.forms(service).keys).ok()?;

        // A file need not spell out the order that its rollbacks have already.
        let store = &self.simulation.swarm().kernel.store;
        if let Some(deployed) = store.service_by_name(service)
            && *edit == SpecEdit::Order(deployed.spec.rollback.unwrap_or_default().order)
        {
            let deploy = keys.get_mut("deploy")?.as_object_mut()?;
            deploy.remove("rollback_config");
        }
        Some(keys)
    }

    /// Returns the file that has most of a path below `services`. On a tie, that is the last,
    /// because it overrides the earlier ones.
    fn file_to_edit<'f>(&self, files: &'f [String], path: &[&str]) -> Option<&'f String> {
        let (file, _) = files
            .iter()
            .filter_map(|file| Some((file, self.outlines.get(file.as_str())?)))
            .max_by_key(|(_, outline)| {
                outline
                    .line_of(path.iter().copied())
                    .map(|key| key.key_index)
            })?;
        Some(file)
    }

    /// Returns edits that raise the `version` of a service's stack files, if it is too old for
    /// the `keys` of some edit. Docker requires the same version in all files of a stack.
    pub(super) fn write_version(&self, service: &str, keys: &[String]) -> Vec<StackEdit> {
        let Some(written) = self.services.get(service) else {
            return Vec::new();
        };

        // Each edit gets a service of its own, because several may set `deploy`.
        let services = keys.iter().enumerate();
        let services: Vec<_> = services
            .map(|(index, keys)| format!("s{index}: {{{keys}}}"))
            .collect();
        let with_keys = format!("services: {{{}}}", services.join(", "));

        let edits = written.stack.files.iter().filter_map(|file| {
            let mut writer = self.writer(file)?;
            let version = writer.outline.version_for(&with_keys)?;
            writer.merge(&[], &json!({"version": version}));
            writer.edits.pop()
        });
        edits.collect()
    }

    fn writer(&self, file: &str) -> Option<EditWriter<'_>> {
        Some(EditWriter {
            file: self.project.relative(file),
            text: self.project.files.get(file)?,
            outline: self.outlines.get(file)?,
            edits: Vec::new(),
        })
    }
}

/// Follows the last key of each mapping down to a value that has no keys. Returns the path to that
/// value, and the value.
fn last_leaf(tree: &Value) -> (Vec<&str>, &Value) {
    let mut path = Vec::new();
    let mut leaf = tree;
    while let Some((key, value)) = leaf.as_object().and_then(|it| it.iter().next_back()) {
        path.push(key.as_str());
        leaf = value;
    }
    (path, leaf)
}

/// Whether an item of `volumes`, such as `data:/var/lib/mysql:ro`, is mounted at `target`.
pub(in crate::tools::deploy) fn mounts_at(item: &str, target: &str) -> bool {
    item.split(':').skip(1).any(|part| part == target)
}

/// Collects the edits of one file.
struct EditWriter<'o> {
    file: String,
    text: &'o str,
    outline: &'o StackOutline,
    edits: Vec<StackEdit>,
}

impl EditWriter<'_> {
    /// Returns the index of the first matching item of the list at a path.
    fn item_index(&self, path: &[&str], matches: &dyn Fn(&str) -> bool) -> Option<usize> {
        let list = self.outline.key(path)?;
        list.items.iter().position(|item| matches(&item.text))
    }

    /// Adds the volume `key` at the top level, unless the file has it.
    fn declare_volume(&mut self, key: &str, name_in_swarm: &str) {
        if self.outline.key(&["volumes", key]).is_some() {
            return;
        }

        // Without `name`, the volume gets the prefix of the stack.
        let options = if key == name_in_swarm {
            json!({"name": key})
        } else {
            json!({})
        };
        self.merge(&[], &json!({"volumes": {key: options}}));
    }

    /// Passes a variable of the shell on to a service. `keys` do that if its `environment` is no
    /// list.
    fn pass_variable(&mut self, service: &str, name: &str, keys: &Value) {
        let path = ["services", service, "environment"];
        if self.outline.key(&path).is_some_and(|key| key.is_list) {
            let old = self.item_index(&path, &|item| item.split('=').next() == Some(name));
            self.push(&path, &json!([format!("{name}=${{{name}}}")]), old);
        } else {
            self.merge(&path[..SERVICE_DEPTH], keys);
        }
    }

    /// Writes keys into the mapping at a path. It descends into keys that the file has already,
    /// because a user who pasted such a key would lose the values below it.
    fn merge(&mut self, path: &[&str], keys: &Value) {
        let mut new_keys = Map::new();
        for (key, value) in keys.as_object().into_iter().flatten() {
            let below = [path, &[key]].concat();
            match self.outline.key(&below) {
                Some(existing) if existing.is_map && value.is_object() => self.merge(&below, value),
                Some(existing) if existing.is_list && value.is_array() => {
                    self.push(&below, value, None);
                }
                _ => {
                    new_keys.insert(key.clone(), value.clone());
                }
            }
        }

        if !new_keys.is_empty() {
            self.push(path, &new_keys.into(), None);
        }
    }

    /// Returns whether the value at a path comes from an anchor, and so stands above its service.
    fn comes_from_anchor(&self, path: &[&str]) -> bool {
        let service_path = &path[..path.len().min(SERVICE_DEPTH)];
        match (self.outline.key(path), self.outline.key(service_path)) {
            (Some(key), Some(service)) => key.value_line < service.line,
            _ => false,
        }
    }

    /// Adds an edit that writes `value` below a path, in the style that the file has there.
    /// `removed` is the index of a list item that the value replaces.
    fn push(&mut self, path: &[&str], value: &Value, removed: Option<usize>) {
        let key = self.outline.key(path);
        let is_flow = key
            .as_ref()
            .and_then(|it| self.text.get(it.value_start..))
            .is_some_and(|it| it.starts_with(['[', '{']));
        let yaml = if *value == json!([]) {
            // The edit only removes an item, so there is nothing to type.
            String::new()
        } else if is_flow {
            flow_entries(value)
        } else {
            serde_yaml::to_string(value).unwrap_or_default()
        };

        let is_shared = self.comes_from_anchor(path);
        self.edits.push(StackEdit {
            file: self.file.clone(),
            path: path.iter().map(|&it| it.to_owned()).collect(),
            line: key.as_ref().map_or(1, |it| it.line),
            yaml: yaml.trim_end().to_owned(),
            is_flow,
            is_list: value.is_array(),
            // Reports number the items from 1.
            removed_item: removed.map(|index| index + 1),
            is_shared,
        });
    }
}
