//! Writes the types and declarations of rustdoc's JSON as Rust, without the names of parameters.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

/// Writes signatures in which each item has one name, however the source refers to it.
pub(super) struct Signatures<'j> {
    json: &'j Value,
    names: BTreeMap<u64, String>,
    /// What `Self` stands for.
    pub(super) own_name: String,
    /// Types that were found in signatures and have no public path. Programs can use their members.
    pub(super) unexported: Vec<(u64, String)>,
    /// The tags that were not understood.
    pub(super) unknown: BTreeSet<String>,
}

/// The variant of an enum, and its data.
pub(super) fn tagged(value: &Value) -> (&str, &Value) {
    let entry = value.as_object().and_then(|object| object.iter().next());
    entry.map_or((text(value), &Value::Null), |(tag, data)| (tag, data))
}

pub(super) fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The name of a type that has no public path.
pub(super) fn unexported_name(item: &Value) -> String {
    format!("_::{}", text(&item["name"]))
}

/// A text between two others, or nothing if it is empty.
fn around(open: &str, text: &str, close: &str) -> String {
    if text.is_empty() {
        return String::new();
    }
    format!("{open}{text}{close}")
}

impl<'j> Signatures<'j> {
    pub(super) fn new(json: &'j Value, names: BTreeMap<u64, String>) -> Self {
        Self {
            json,
            names,
            own_name: String::new(),
            unexported: Vec::new(),
            unknown: BTreeSet::new(),
        }
    }

    /// The facts that the declaration of an item or a member states.
    pub(super) fn declaration(&mut self, item: &Value, name: &str) -> Vec<String> {
        let (kind, it) = tagged(&item["inner"]);
        let name = around(" ", name, "");
        let generics = self.generics(&it["generics"]);
        let bounds = around(": ", &self.bounds(&it["bounds"]), "");
        let declaration = match kind {
            "struct" | "enum" | "trait" | "macro" => format!("{kind}{generics}{bounds}"),
            "struct_field" => format!("field{name}: {}", self.of(it)),
            "function" => format!("fn{name}{generics}{}", self.function(&it["sig"])),
            "constant" | "assoc_const" => format!("const{name}: {}", self.of(&it["type"])),
            "static" => format!("static: {}", self.of(&it["type"])),
            "type_alias" | "assoc_type" => {
                let value = around(" = ", &self.of(&it["type"]), "");
                format!("type{name}{generics}{bounds}{value}")
            }
            _ => self.skip(kind),
        };
        // A fact of its own, because a function may become `const`.
        let constant = (it["header"]["is_const"] == true).then(|| format!("const fn{name}"));
        [declaration].into_iter().chain(constant).collect()
    }

    /// The trait of an `impl` block, and its type unless that is the current item.
    pub(super) fn implementation(&mut self, block: &Value) -> String {
        let (name, target) = (self.path(&block["trait"]), self.of(&block["for"]));
        if target == self.own_name || block["is_synthetic"] == true {
            return name;
        }
        let generics = around("", &self.generics(&block["generics"]), " ");
        format!("{generics}{name} for {target}")
    }

    fn skip(&mut self, tag: &str) -> String {
        self.unknown.insert(tag.to_owned());
        String::new()
    }

    fn join(
        &mut self,
        values: &Value,
        separator: &str,
        write: fn(&mut Self, &Value) -> String,
    ) -> String {
        let mut texts: Vec<String> = list(values).iter().map(|it| write(self, it)).collect();
        texts.retain(|text| !text.is_empty());
        texts.join(separator)
    }

    /// A type, or an argument of one.
    fn of(&mut self, value: &Value) -> String {
        match tagged(value) {
            ("", _) => String::new(),
            ("generic", it) if it == "Self" => self.own_name.clone(),
            ("generic" | "primitive" | "lifetime", it) => text(it).to_owned(),
            ("type" | "equality", it) => self.of(it),
            ("const", it) => text(&it["expr"]).to_owned(),
            ("resolved_path", it) => self.path(it),
            ("tuple", it) => format!("({})", self.join(it, ", ", Self::of)),
            ("slice", it) => format!("[{}]", self.of(it)),
            ("array", it) => format!("[{}; {}]", self.of(&it["type"]), text(&it["len"])),
            ("impl_trait" | "constraint", it) => format!("impl {}", self.bounds(it)),
            ("function_pointer", it) => format!("fn{}", self.function(&it["sig"])),
            ("borrowed_ref", it) => {
                let lifetime = around("", text(&it["lifetime"]), " ");
                let access = if it["is_mutable"] == true { "mut " } else { "" };
                format!("&{lifetime}{access}{}", self.of(&it["type"]))
            }
            ("dyn_trait", it) => {
                let traits = self.join(&it["traits"], " + ", |own, it| own.path(&it["trait"]));
                format!("dyn {traits}")
            }
            ("qualified_path", it) => {
                format!("{}::{}", self.of(&it["self_type"]), text(&it["name"]))
            }
            (tag, _) => self.skip(tag),
        }
    }

    fn path(&mut self, path: &Value) -> String {
        let arguments = match tagged(&path["args"]) {
            ("", _) => String::new(),
            ("parenthesized", it) => self.function(it),
            ("angle_bracketed", it) => {
                let bindings = self.join(&it["constraints"], ", ", |own, it| {
                    format!("{} = {}", text(&it["name"]), own.of(&it["binding"]))
                });
                let arguments = self.join(&it["args"], ", ", Self::of);
                around("<", &arguments, ">") + &around("<", &bindings, ">")
            }
            (tag, _) => self.skip(tag),
        };
        self.name(path) + &arguments
    }

    fn name(&mut self, path: &Value) -> String {
        let id = path["id"].as_u64().unwrap_or_default();
        if let Some(name) = self.names.get(&id) {
            return name.clone();
        }
        let item = &self.json["index"][id.to_string()];
        if item["crate_id"] == 0 {
            let name = unexported_name(item);
            self.names.insert(id, name.clone());
            self.unexported.push((id, name.clone()));
            return name;
        }
        // Other crates move their items between private modules, so only the last name counts.
        let defined = list(&self.json["paths"][id.to_string()]["path"]).last();
        let name = text(defined.unwrap_or(&path["path"]));
        name.rsplit("::").next().unwrap_or(name).to_owned()
    }

    fn function(&mut self, signature: &Value) -> String {
        let inputs = self.join(&signature["inputs"], ", ", |own, input| match list(input) {
            [name, input] if name == "self" => own.of(input).replace(&own.own_name, "self"),
            [_, input] => own.of(input),
            _ => own.of(input),
        });
        let output = around(" -> ", &self.of(&signature["output"]), "");
        format!("({inputs}){output}")
    }

    fn bounds(&mut self, bounds: &Value) -> String {
        self.join(bounds, " + ", |own, bound| match tagged(bound) {
            ("trait_bound", it) if it["modifier"] == "maybe" => "?Sized".to_owned(),
            ("trait_bound", it) => own.path(&it["trait"]),
            ("outlives", it) => text(it).to_owned(),
            ("use", it) => {
                let captured = own.join(it, ", ", |_, it| text(tagged(it).1).to_owned());
                format!("use<{captured}>")
            }
            (tag, _) => own.skip(tag),
        })
    }

    fn generics(&mut self, generics: &Value) -> String {
        let parameters = self.join(&generics["params"], ", ", |own, parameter| {
            let it = tagged(&parameter["kind"]).1;
            if it["is_synthetic"] == true {
                return String::new();
            }
            let bounds = around(": ", &own.bounds(&it["bounds"]), "");
            format!("{}{bounds}", text(&parameter["name"]))
        });
        let predicates = self.join(&generics["where_predicates"], ", ", |own, predicate| {
            let it = tagged(predicate).1;
            format!("{}: {}", own.of(&it["type"]), own.bounds(&it["bounds"]))
        });
        around(
            "<",
            &(parameters + &around(" where ", &predicates, "")),
            ">",
        )
    }
}
