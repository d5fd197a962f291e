//! Makes a listing from rustdoc's JSON.
//!
//! The JSON is read without `rustdoc-types`: each version of that crate fits only a few toolchains.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::listing::{Item, Listing};
use super::signature::{Signatures, list, payload, tag, tagged, text, unexported_name};

/// Traits that the compiler implements and that stable programs cannot name.
const UNSTABLE_TRAITS: [&str; 4] = [
    "Freeze",
    "StructuralPartialEq",
    "TrivialClone",
    "UnsafeUnpin",
];

/// The public paths of an item, each with whether it is hidden.
type Paths = BTreeMap<String, bool>;

/// What the modules of a crate export.
#[derive(Default)]
struct PublicPaths {
    /// The paths of the crate's own items, by ID.
    by_item: BTreeMap<u64, Paths>,
    /// Modules and items of other crates. They are only paths, so their entries are complete.
    bare: Listing,
}

/// The listing of a crate. An item with several paths is listed under the one that `released` uses,
/// so an item that has moved and left an alias looks the same as before.
pub(super) fn listing(json: &Value, released: &Listing) -> anyhow::Result<Listing> {
    let krate = Crate(json);
    let PublicPaths {
        by_item: mut paths,
        bare: mut listing,
    } = krate.public_paths();
    anyhow::ensure!(!paths.is_empty(), "rustdoc's JSON has no public item");

    let names: BTreeMap<u64, String> = paths
        .iter()
        .filter_map(|(&id, item_paths)| {
            let name = listed_name(krate.item(&id.into()), item_paths, released)?;
            Some((id, name))
        })
        .collect();
    let mut signatures = Signatures::new(json, names.clone());

    // The queue grows by the types without a public path that the signatures name.
    let mut queue: Vec<(u64, String)> = names.into_iter().collect();
    while let Some((id, name)) = queue.pop() {
        signatures.self_name.clone_from(&name);
        let mut item = krate.describe(krate.item(&id.into()), &mut signatures);
        add_paths(&mut item, &name, &paths.remove(&id).unwrap_or_default());

        // A module and a function can share a name, and so can types without a path.
        let namesake = listing.items.remove(&name).unwrap_or_default();
        item.facts.extend(namesake.facts);
        item.traits.extend(namesake.traits);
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

/// Chooses the name under which an item is listed: a released path before a new one, a documented
/// path before a hidden one, and then the shortest.
fn listed_name(source: &Value, paths: &Paths, released: &Listing) -> Option<String> {
    let (best, _) = paths.iter().min_by_key(|&(path, is_hidden)| {
        let is_new = !released.items.contains_key(path);
        (is_new, is_hidden, path.matches("::").count())
    })?;

    // A type that got its first path after the release keeps the name that it had there.
    let unexported = unexported_name(source);
    if !released.items.contains_key(best) && released.items.contains_key(&unexported) {
        return Some(unexported);
    }
    Some(best.clone())
}

/// Records whether an item is hidden, and adds a fact for each path other than its listed `name`.
fn add_paths(item: &mut Item, name: &str, paths: &Paths) {
    item.is_hidden = paths.values().all(|&is_hidden| is_hidden);
    for (path, &is_hidden) in paths {
        if path == name {
            continue;
        }
        let fact = format!("path {path}");
        if is_hidden {
            item.hidden_paths.insert(fact.clone());
        }
        item.facts.insert(fact);
    }
}

/// A name that a module exports. Values have a namespace apart from types and modules.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ExportedName<'j> {
    name: &'j str,
    is_value: bool,
}

struct ExportedItem<'j> {
    id: &'j Value,
    is_hidden: bool,
}

/// rustdoc's JSON for one crate.
#[derive(Clone, Copy)]
struct Crate<'j>(&'j Value);

impl<'j> Crate<'j> {
    /// Looks up an item. Returns null for items of other crates.
    fn item(self, id: &Value) -> &'j Value {
        &self.0["index"][id.to_string()]
    }

    fn items(self, ids: &'j Value) -> impl Iterator<Item = &'j Value> {
        list(ids).iter().map(move |id| self.item(id))
    }

    fn public_paths(self) -> PublicPaths {
        let mut paths = PublicPaths::default();
        let is_hidden = false;
        self.walk(&self.0["root"], "", is_hidden, &mut paths);
        paths
    }

    /// Collects the paths below a module, each of which begins with `prefix`. If the module
    /// `is_hidden` from the documentation, so are all of them.
    fn walk(self, module: &Value, prefix: &str, is_hidden: bool, paths: &mut PublicPaths) {
        for (key, export) in self.exports(module, &mut Vec::new()) {
            let path = format!("{prefix}{}", key.name);
            let is_hidden = is_hidden || export.is_hidden;
            let kind = tag(&self.item(export.id)["inner"]);

            let fact = match (kind, export.id.as_u64()) {
                ("module", _) => {
                    self.walk(export.id, &format!("{path}::"), is_hidden, paths);
                    "mod"
                }
                // An item of another crate is not in the index, so it has no kind.
                ("", _) | (_, None) => "re-export",
                (_, Some(id)) => {
                    paths.by_item.entry(id).or_default().insert(path, is_hidden);
                    continue;
                }
            };

            let item = paths.bare.items.entry(path).or_default();
            item.is_hidden = is_hidden;
            item.facts.insert(fact.to_owned());
        }
    }

    /// Returns what a module exports. `visited` ends cycles of glob imports.
    fn exports(
        self,
        module: &Value,
        visited: &mut Vec<Value>,
    ) -> BTreeMap<ExportedName<'j>, ExportedItem<'j>> {
        let mut exports = BTreeMap::new();
        if visited.contains(module) {
            return exports;
        }
        visited.push(module.clone());

        for item in self.items(&self.item(module)["inner"]["module"]["items"]) {
            let is_hidden = has_attribute(item, "doc(hidden)");
            // A `use` has the ID of the item that it imports.
            let target = item["inner"].get("use").unwrap_or(item);
            let id = &target["id"];

            if target["is_glob"] == true {
                for (key, mut export) in self.exports(id, visited) {
                    export.is_hidden |= is_hidden;
                    // An explicit name shadows one from a glob.
                    exports.entry(key).or_insert(export);
                }
            } else if item["visibility"] == "public" {
                let kind = tag(&self.item(id)["inner"]);
                let key = ExportedName {
                    name: text(&target["name"]),
                    is_value: matches!(kind, "function" | "constant" | "static"),
                };
                exports.insert(key, ExportedItem { id, is_hidden });
            }
        }
        exports
    }

    fn describe(self, source: &'j Value, signatures: &mut Signatures<'_>) -> Item {
        let (kind, inner) = tagged(&source["inner"]);
        let mut item = Item::default();
        item.facts.extend(signatures.declaration(source, ""));
        item.exhaustive = match kind {
            "struct" => self.add_fields(source, "", &mut item, signatures),
            "enum" => self.add_variants(source, &mut item, signatures),
            "trait" => Some(self.add_trait_members(source, &mut item, signatures)),
            _ => None,
        };

        // A type has `impls`, and a trait `implementations`.
        let blocks = self
            .items(&inner["impls"])
            .chain(self.items(&inner["implementations"]));
        for block in blocks {
            self.add_impl(&block["inner"]["impl"], &mut item, signatures);
        }
        item
    }

    /// Adds the variants of an enum. Returns their names and those of their fields if programs can
    /// match the enum exhaustively.
    fn add_variants(
        self,
        source: &'j Value,
        item: &mut Item,
        signatures: &mut Signatures<'_>,
    ) -> Option<BTreeSet<String>> {
        let mut names = BTreeSet::new();
        for variant in self.items(&source["inner"]["enum"]["variants"]) {
            let name = text(&variant["name"]);
            let fields = self.add_fields(variant, &format!("{name}::"), item, signatures);
            let shape = match tag(&variant["inner"]["variant"]["kind"]) {
                _ if fields.is_none() => " { .. }",
                "tuple" => "()",
                "struct" => " {}",
                _ => "",
            };
            item.facts.insert(format!("variant {name}{shape}"));

            names.insert(name.to_owned());
            names.extend(fields.unwrap_or_default());
        }
        (!has_attribute(source, "non_exhaustive")).then_some(names)
    }

    /// Adds the members of a trait. Returns the names of those that an `impl` has to define.
    fn add_trait_members(
        self,
        source: &'j Value,
        item: &mut Item,
        signatures: &mut Signatures<'_>,
    ) -> BTreeSet<String> {
        let mut required = BTreeSet::new();
        for member in self.items(&source["inner"]["trait"]["items"]) {
            let name = text(&member["name"]);
            item.facts.extend(signatures.declaration(member, name));

            let has_default = match tagged(&member["inner"]) {
                ("function", function) => function["has_body"] == true,
                ("assoc_const", constant) => !constant["value"].is_null(),
                (_, associated_type) => !associated_type["type"].is_null(),
            };
            if !has_default {
                required.insert(name.to_owned());
            }
        }
        required
    }

    /// Adds the fields of a struct or a variant. Returns their names if programs can write a
    /// literal.
    fn add_fields(
        self,
        source: &'j Value,
        prefix: &str,
        item: &mut Item,
        signatures: &mut Signatures<'_>,
    ) -> Option<BTreeSet<String>> {
        let kind = &payload(&source["inner"])["kind"];
        let shape = payload(kind);
        let mut is_open =
            shape["has_stripped_fields"] == true || has_attribute(source, "non_exhaustive");

        let mut names = BTreeSet::new();
        for field in self.items(shape.get("fields").unwrap_or(shape)) {
            // A private field of a tuple is null.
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

    fn add_impl(self, block: &'j Value, item: &mut Item, signatures: &mut Signatures<'_>) {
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
            if is_inherent || tag(&member["inner"]) == "assoc_type" {
                let facts = signatures.declaration(member, text(&member["name"]));
                item.facts.extend(facts);
            }
        }
    }
}

fn has_attribute(item: &Value, name: &str) -> bool {
    list(&item["attrs"]).iter().any(|attribute| {
        let source = text(attribute.get("other").unwrap_or(attribute));
        source.trim_matches(['#', '[', ']']) == name
    })
}
