//! Makes a listing from rustdoc's JSON.
//!
//! The JSON is read without `rustdoc-types`: each version of that crate fits only a few toolchains.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::listing::{Item, Listing};
use super::signature::{Signatures, list, tagged, text, unexported_name};

/// Traits that the compiler implements and that stable programs cannot name.
const UNSTABLE_TRAITS: [&str; 4] = [
    "Freeze",
    "StructuralPartialEq",
    "TrivialClone",
    "UnsafeUnpin",
];

/// The public paths of an item, each with whether it is hidden.
type Paths = BTreeMap<String, bool>;

/// The listing of a crate. An item with several paths is listed under the one that `released` uses,
/// so an item that has moved and left an alias looks the same as before.
pub(super) fn listing(json: &Value, released: &Listing) -> anyhow::Result<Listing> {
    let krate = Crate(json);
    let mut listing = Listing::default();
    let mut paths = BTreeMap::new();
    krate.walk(&json["root"], "", false, &mut paths, &mut listing);
    anyhow::ensure!(!paths.is_empty(), "rustdoc's JSON has no public item");
    let mut names = BTreeMap::new();
    for (&id, paths) in &paths {
        let best = paths.iter().min_by_key(|&(path, is_hidden)| {
            let is_new = !released.items.contains_key(path);
            (is_new, is_hidden, path.matches("::").count())
        });
        let Some((best, _)) = best else { continue };
        let unexported = unexported_name(krate.item(&id.into()));
        let was_unexported =
            !released.items.contains_key(best) && released.items.contains_key(&unexported);
        names.insert(
            id,
            if was_unexported {
                unexported
            } else {
                best.clone()
            },
        );
    }
    let mut signatures = Signatures::new(json, names.clone());
    let mut queue: Vec<(u64, String)> = names.into_iter().collect();
    while let Some((id, name)) = queue.pop() {
        signatures.own_name.clone_from(&name);
        let mut item = krate.describe(krate.item(&id.into()), &mut signatures);
        let paths = paths.remove(&id).unwrap_or_default();
        item.is_hidden = paths.values().all(|&is_hidden| is_hidden);
        for (path, &is_hidden) in paths.iter().filter(|(path, _)| **path != name) {
            let fact = format!("path {path}");
            item.hidden_paths.extend(is_hidden.then(|| fact.clone()));
            item.facts.insert(fact);
        }
        // A module and a function can share a name, and so can types without a path.
        let other = listing.items.remove(&name).unwrap_or_default();
        item.facts.extend(other.facts);
        item.traits.extend(other.traits);
        listing.items.insert(name, item);
        queue.append(&mut signatures.unexported);
    }
    anyhow::ensure!(
        signatures.unknown.is_empty(),
        "format {} of rustdoc's JSON has parts that this check cannot read: {:?}",
        json["format_version"],
        signatures.unknown
    );
    Ok(listing)
}

#[derive(Clone, Copy)]
struct Crate<'j>(&'j Value);

impl<'j> Crate<'j> {
    /// Null for items of other crates.
    fn item(self, id: &Value) -> &'j Value {
        &self.0["index"][id.to_string()]
    }

    fn items(self, ids: &'j Value) -> impl Iterator<Item = &'j Value> {
        list(ids).iter().map(move |id| self.item(id))
    }

    /// Collects the paths below a module. Modules and items of other crates are only paths, so they
    /// go straight to the listing.
    fn walk(
        self,
        module: &Value,
        prefix: &str,
        is_hidden: bool,
        paths: &mut BTreeMap<u64, Paths>,
        listing: &mut Listing,
    ) {
        for ((name, _), (id, hides)) in self.exports(module, &mut Vec::new()) {
            let (path, is_hidden) = (format!("{prefix}{name}"), is_hidden || hides);
            let fact = match (tagged(&self.item(id)["inner"]).0, id.as_u64()) {
                ("module", _) => {
                    self.walk(id, &format!("{path}::"), is_hidden, paths, listing);
                    "mod"
                }
                ("", _) | (_, None) => "re-export",
                (_, Some(id)) => {
                    paths.entry(id).or_default().insert(path, is_hidden);
                    continue;
                }
            };
            let item = listing.items.entry(path).or_default();
            item.is_hidden = is_hidden;
            item.facts.insert(fact.to_owned());
        }
    }

    /// What a module exports, by name and by whether it is a value: the item, and whether it is
    /// hidden.
    fn exports(
        self,
        module: &Value,
        seen: &mut Vec<Value>,
    ) -> BTreeMap<(&'j str, bool), (&'j Value, bool)> {
        let mut exports = BTreeMap::new();
        if seen.contains(module) {
            return exports;
        }
        seen.push(module.clone());
        for item in self.items(&self.item(module)["inner"]["module"]["items"]) {
            let is_hidden = has_attribute(item, "doc(hidden)");
            let named = item["inner"].get("use").unwrap_or(item);
            if named["is_glob"] == true {
                for (key, (id, hides)) in self.exports(&named["id"], seen) {
                    exports.entry(key).or_insert((id, is_hidden || hides));
                }
            } else if item["visibility"] == "public" {
                let kind = tagged(&self.item(&named["id"])["inner"]).0;
                let is_value = matches!(kind, "function" | "constant" | "static");
                exports.insert((text(&named["name"]), is_value), (&named["id"], is_hidden));
            }
        }
        exports
    }

    fn describe(self, source: &'j Value, signatures: &mut Signatures<'_>) -> Item {
        let (kind, inner) = tagged(&source["inner"]);
        let mut item = Item::default();
        item.facts.extend(signatures.declaration(source, ""));
        match kind {
            "struct" => item.exhaustive = self.fields(source, "", &mut item, signatures),
            "enum" => {
                let mut names = BTreeSet::new();
                for variant in self.items(&inner["variants"]) {
                    let name = text(&variant["name"]);
                    let prefix = format!("{name}::");
                    let fields = self.fields(variant, &prefix, &mut item, signatures);
                    let shape = match tagged(&variant["inner"]["variant"]["kind"]).0 {
                        _ if fields.is_none() => " { .. }",
                        "tuple" => "()",
                        "struct" => " {}",
                        _ => "",
                    };
                    item.facts.insert(format!("variant {name}{shape}"));
                    names.insert(name.to_owned());
                    names.extend(fields.unwrap_or_default());
                }
                item.exhaustive = (!has_attribute(source, "non_exhaustive")).then_some(names);
            }
            "trait" => {
                let mut required = BTreeSet::new();
                for member in self.items(&inner["items"]) {
                    let name = text(&member["name"]);
                    item.facts.extend(signatures.declaration(member, name));
                    let has_default = match tagged(&member["inner"]) {
                        ("function", it) => it["has_body"] == true,
                        ("assoc_const", it) => !it["value"].is_null(),
                        (_, it) => !it["type"].is_null(),
                    };
                    required.extend((!has_default).then(|| name.to_owned()));
                }
                item.exhaustive = Some(required);
            }
            _ => {}
        }
        let blocks = self.items(&inner["impls"]);
        for block in blocks.chain(self.items(&inner["implementations"])) {
            self.implementation(&block["inner"]["impl"], &mut item, signatures);
        }
        item
    }

    /// Adds the fields of a struct or a variant. Returns their names if programs can write a
    /// literal.
    fn fields(
        self,
        source: &'j Value,
        prefix: &str,
        item: &mut Item,
        signatures: &mut Signatures<'_>,
    ) -> Option<BTreeSet<String>> {
        let shape = tagged(&tagged(&source["inner"]).1["kind"]).1;
        let mut is_open =
            shape["has_stripped_fields"] == true || has_attribute(source, "non_exhaustive");
        let mut names = BTreeSet::new();
        for field in self.items(shape.get("fields").unwrap_or(shape)) {
            if field.is_null() {
                is_open = true;
                continue;
            }
            let name = format!("{prefix}{}", text(&field["name"]));
            item.facts.extend(signatures.declaration(field, &name));
            names.insert(name);
        }
        (!is_open).then_some(names)
    }

    fn implementation(self, block: &'j Value, item: &mut Item, signatures: &mut Signatures<'_>) {
        if !block["blanket_impl"].is_null() || block["is_negative"] == true {
            return;
        }
        let is_inherent = block["trait"].is_null();
        if !is_inherent {
            if UNSTABLE_TRAITS.contains(&text(&block["trait"]["path"])) {
                return;
            }
            item.traits.insert(signatures.implementation(block));
        }
        for member in self.items(&block["items"]) {
            if is_inherent || tagged(&member["inner"]).0 == "assoc_type" {
                let facts = signatures.declaration(member, text(&member["name"]));
                item.facts.extend(facts);
            }
        }
    }
}

fn has_attribute(item: &Value, name: &str) -> bool {
    let mut attributes = list(&item["attrs"]).iter();
    attributes.any(|it| text(it.get("other").unwrap_or(it)).trim_matches(['#', '[', ']']) == name)
}
