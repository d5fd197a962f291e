//! Writes a change as the lines that one would type into a stack file, under the deepest key that
//! the file has.

use serde_json::{Map, Value, json};

use super::{StackProject, StackReview};
use crate::base::collections::{BTreeMap, FlatSet};
use crate::docker::compose::{self, StackOutline, TreeEdit};
use crate::run::report::finding::StackEdit;
use crate::shell::absolute;
use crate::state::model::{MountType, SpecEdit, SpecRepair};

impl StackProject {
    /// Returns the text of each file with its edits typed in, by the name that the edits give it.
    /// None if one of them has to be typed by hand.
    pub(super) fn edited_files(&self, edits: &[StackEdit]) -> Option<BTreeMap<String, String>> {
        let mut files = BTreeMap::new();
        for file in edits.iter().map(|it| &it.file).collect::<FlatSet<_>>() {
            let own = edits
                .iter()
                .filter(|it| it.file == *file)
                .map(|it| TreeEdit {
                    path: &it.path,
                    yaml: match (it.is_flow, it.is_list) {
                        (true, true) => format!("[{}]", it.yaml),
                        (true, false) => format!("{{{}}}", it.yaml),
                        (false, _) => it.yaml.clone(),
                    },
                    removed: it.removed_item.map(|it| it - 1),
                });
            let text = self.files.get(&absolute(&self.folder, file))?;
            files.insert(
                file.clone(),
                compose::rewrite(text, &own.collect::<Vec<_>>())?,
            );
        }
        Some(files)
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
        let written = self.services.get(service)?;
        let mut keys: Value = serde_yaml::from_str(&shown.forms(service).keys).ok()?;
        let spec = self
            .simulation
            .swarm()
            .kernel
            .store
            .service_by_name(service)
            .map(|it| &it.spec);
        // A file need not spell out the order that its rollbacks have already.
        if spec.is_some_and(|it| *edit == SpecEdit::Order(it.rollback.unwrap_or_default().order)) {
            keys.get_mut("deploy")?
                .as_object_mut()?
                .remove("rollback_config");
        }
        let mut path = vec!["services", written.name.as_str()];
        let mut leaf = &keys;
        while let Some((key, value)) = leaf.as_object().and_then(|it| it.iter().next_back()) {
            path.push(key);
            leaf = value;
        }
        // Edit the file that has most of the key path. On a tie, take the last, because it
        // overrides the earlier ones.
        let files = written
            .stack
            .files
            .iter()
            .filter_map(|it| Some((it, self.outlines.get(it.as_str())?)));
        let (file, outline) = files.max_by_key(|(_, it)| {
            it.line_of(path[1..].iter().copied())
                .map(|(depth, _)| depth)
        })?;
        if self
            .project
            .shared_files
            .endangers_data(file, &written.name)
        {
            return None;
        }

        let mut writer = self.writer(file)?;
        let position = |path: &[&str], is_meant: &dyn Fn(&str) -> bool| {
            outline.key(path)?.items.iter().position(|it| is_meant(it))
        };
        match (edit, shown) {
            (
                SpecEdit::Repair(SpecRepair::Constraint { old, .. }),
                SpecEdit::Repair(SpecRepair::Constraint { new, .. }),
            ) => {
                writer.push(
                    &path,
                    &json!(new.as_slice()),
                    Some(position(&path, &|it| it == old)?),
                );
            }
            (
                SpecEdit::Repair(SpecRepair::Remount { old_target, .. }),
                SpecEdit::Repair(SpecRepair::Remount { new, written, .. }),
            ) => {
                writer.push(
                    &path,
                    leaf,
                    Some(position(&path, &|it| {
                        it.split(':').skip(1).any(|it| it == old_target)
                    })?),
                );
                if new.kind == MountType::Volume && outline.key(&["volumes", written]).is_none() {
                    let options = if *written == new.source {
                        json!({"name": written})
                    } else {
                        json!({})
                    };
                    writer.merge(&[], &json!({"volumes": {written: options}}));
                }
            }
            (SpecEdit::Repair(SpecRepair::Variable(name)), _)
                if outline.key(&path[..3]).is_some_and(|it| it.is_list) =>
            {
                let old = position(&path[..3], &|it| it.split('=').next() == Some(name));
                writer.push(&path[..3], &json!([format!("{name}=${{{name}}}")]), old);
            }
            _ => writer.merge(&path[..2], &keys),
        }
        Some(writer.edits)
    }

    /// Returns edits that raise the `version` of a service's stack files, if it is too old for
    /// `keys`. Docker requires the same version in all files of a stack.
    pub(super) fn write_version(&self, service: &str, keys: &str) -> Vec<StackEdit> {
        let files = self
            .services
            .get(service)
            .into_iter()
            .flat_map(|it| &it.stack.files);
        let edits = files.filter_map(|file| {
            let mut writer = self.writer(file)?;
            let version = writer
                .outline
                .version_for(&format!("services: {{any: {{{keys}}}}}"))?;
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

/// Collects the edits of one file.
struct EditWriter<'o> {
    file: String,
    text: &'o str,
    outline: &'o StackOutline,
    edits: Vec<StackEdit>,
}

impl EditWriter<'_> {
    /// Writes keys into the mapping at a path. It descends into keys that the file has already,
    /// because a user who pasted such a key would lose the values below it.
    fn merge(&mut self, path: &[&str], keys: &Value) {
        let mut own = Map::new();
        for (key, value) in keys.as_object().into_iter().flatten() {
            let below = [path, &[key]].concat();
            match self.outline.key(&below) {
                Some(known) if known.is_map && value.is_object() => self.merge(&below, value),
                Some(known) if known.is_list && value.is_array() => self.push(&below, value, None),
                _ => _ = own.insert(key.clone(), value.clone()),
            }
        }
        if !own.is_empty() {
            self.push(path, &own.into(), None);
        }
    }

    fn push(&mut self, path: &[&str], value: &Value, removed: Option<usize>) {
        let key = self.outline.key(path);
        let owner = self.outline.key(&path[..path.len().min(2)]);
        let is_flow = key
            .as_ref()
            .and_then(|it| self.text.get(it.value_start..))
            .is_some_and(|it| it.starts_with(['[', '{']));
        let yaml = if is_flow || *value == json!([]) {
            flow_entries(value)
        } else {
            serde_yaml::to_string(value).unwrap_or_default()
        };
        self.edits.push(StackEdit {
            file: self.file.clone(),
            path: path.iter().map(|&it| it.to_owned()).collect(),
            line: key.as_ref().map_or(1, |it| it.line),
            yaml: yaml.trim_end().to_owned(),
            is_flow,
            is_list: value.is_array(),
            removed_item: removed.map(|index| index + 1),
            is_shared: key
                .zip(owner)
                .is_some_and(|(key, owner)| key.value_line < owner.line),
        });
    }
}

/// Returns what stands between the brackets of a list or a mapping in flow style.
fn flow_entries(value: &Value) -> String {
    let whole = |value: &Value| match value {
        Value::Array(_) => format!("[{}]", flow_entries(value)),
        Value::Object(_) => format!("{{{}}}", flow_entries(value)),
        _ => value.to_string(),
    };
    let items = value.as_array().into_iter().flatten().map(whole);
    let entries = value
        .as_object()
        .into_iter()
        .flatten()
        .map(|(key, it)| format!("{key}: {}", whole(it)));
    items.chain(entries).collect::<Vec<_>>().join(", ")
}
