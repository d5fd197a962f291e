//! Writes the types and declarations of rustdoc's JSON as Rust, without the names of parameters.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

/// Writes signatures in which each item has one name, however the source refers to it.
pub(super) struct Signatures<'j> {
    json: &'j Value,
    names: BTreeMap<u64, String>,
    /// What `Self` stands for.
    pub(super) self_name: String,
    /// Types that were found in signatures and have no public path. Programs can use their members.
    pub(super) unexported: Vec<(u64, String)>,
    /// The tags that were not understood.
    pub(super) unknown: BTreeSet<String>,
}

/// Splits an enum of rustdoc's JSON into the name of its variant and its data. The name is empty
/// for null.
pub(super) fn tagged(value: &Value) -> (&str, &Value) {
    match value.as_object().and_then(|object| object.iter().next()) {
        Some((tag, data)) => (tag.as_str(), data),
        None => (text(value), &Value::Null),
    }
}

/// The name of an enum's variant.
pub(super) fn tag(value: &Value) -> &str {
    let (tag, _) = tagged(value);
    tag
}

/// The data of an enum's variant.
pub(super) fn payload(value: &Value) -> &Value {
    let (_, data) = tagged(value);
    data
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
            self_name: String::new(),
            unexported: Vec::new(),
            unknown: BTreeSet::new(),
        }
    }

    /// The facts that the declaration of an item or a member states.
    pub(super) fn declaration(&mut self, item: &Value, name: &str) -> Vec<String> {
        let (kind, inner) = tagged(&item["inner"]);
        let name = around(" ", name, "");
        let generics = self.generics(&inner["generics"]);
        let bounds = around(": ", &self.bounds(&inner["bounds"]), "");

        let declaration = match kind {
            "struct" | "enum" | "trait" | "macro" => format!("{kind}{generics}{bounds}"),
            "struct_field" => format!("field{name}: {}", self.ty(inner)),
            "function" => format!("fn{name}{generics}{}", self.function(&inner["sig"])),
            "constant" | "assoc_const" => format!("const{name}: {}", self.ty(&inner["type"])),
            "static" => format!("static: {}", self.ty(&inner["type"])),
            "type_alias" | "assoc_type" => {
                let value = around(" = ", &self.ty(&inner["type"]), "");
                format!("type{name}{generics}{bounds}{value}")
            }
            _ => self.note_unknown(kind),
        };

        let mut facts = vec![declaration];
        // A fact of its own, because a function may become `const`.
        if inner["header"]["is_const"] == true {
            facts.push(format!("const fn{name}"));
        }
        facts
    }

    /// The trait of an `impl` block, and its type unless that is the current item.
    pub(super) fn implementation(&mut self, block: &Value) -> String {
        let name = self.path(&block["trait"]);
        let target = self.ty(&block["for"]);
        if target == self.self_name || block["is_synthetic"] == true {
            return name;
        }

        let generics = around("", &self.generics(&block["generics"]), " ");
        format!("{generics}{name} for {target}")
    }

    /// Notes a tag that is not understood, and writes nothing for it.
    fn note_unknown(&mut self, tag: &str) -> String {
        self.unknown.insert(tag.to_owned());
        String::new()
    }

    /// Writes each element of a JSON array, and joins the texts that are not empty.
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

    /// Writes a type, or an argument of one.
    fn ty(&mut self, value: &Value) -> String {
        let (kind, data) = tagged(value);
        match kind {
            // The value is null, as the output of a function without a result is.
            "" => String::new(),
            "generic" if data == "Self" => self.self_name.clone(),
            "generic" | "primitive" | "lifetime" => text(data).to_owned(),
            "type" | "equality" => self.ty(data),
            "const" => text(&data["expr"]).to_owned(),
            "resolved_path" => self.path(data),
            "tuple" => format!("({})", self.join(data, ", ", Self::ty)),
            "slice" => format!("[{}]", self.ty(data)),
            "array" => format!("[{}; {}]", self.ty(&data["type"]), text(&data["len"])),
            "impl_trait" | "constraint" => format!("impl {}", self.bounds(data)),
            "function_pointer" => format!("fn{}", self.function(&data["sig"])),
            "borrowed_ref" => {
                let lifetime = around("", text(&data["lifetime"]), " ");
                let access = if data["is_mutable"] == true {
                    "mut "
                } else {
                    ""
                };
                format!("&{lifetime}{access}{}", self.ty(&data["type"]))
            }
            "dyn_trait" => {
                let traits = self.join(&data["traits"], " + ", |this, bound| {
                    this.path(&bound["trait"])
                });
                format!("dyn {traits}")
            }
            "qualified_path" => {
                format!("{}::{}", self.ty(&data["self_type"]), text(&data["name"]))
            }
            _ => self.note_unknown(kind),
        }
    }

    fn path(&mut self, path: &Value) -> String {
        let arguments = match tagged(&path["args"]) {
            ("", _) => String::new(),
            ("parenthesized", signature) => self.function(signature),
            ("angle_bracketed", generics) => {
                let bindings = self.join(&generics["constraints"], ", ", |this, constraint| {
                    let name = text(&constraint["name"]);
                    format!("{name} = {}", this.ty(&constraint["binding"]))
                });
                let arguments = self.join(&generics["args"], ", ", Self::ty);
                around("<", &arguments, ">") + &around("<", &bindings, ">")
            }
            (tag, _) => self.note_unknown(tag),
        };
        self.name(path) + &arguments
    }

    fn name(&mut self, path: &Value) -> String {
        let id = path["id"].as_u64().unwrap_or_default();
        if let Some(name) = self.names.get(&id) {
            return name.clone();
        }

        let item = &self.json["index"][id.to_string()];
        let is_local = item["crate_id"] == 0;
        if is_local {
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
        let inputs = self.join(&signature["inputs"], ", ", Self::parameter);
        let output = around(" -> ", &self.ty(&signature["output"]), "");
        format!("({inputs}){output}")
    }

    fn parameter(&mut self, parameter: &Value) -> String {
        match list(parameter) {
            [name, ty] if name == "self" => self.ty(ty).replace(&self.self_name, "self"),
            [_, ty] => self.ty(ty),
            // The parameters of `Fn(..)` are bare types.
            _ => self.ty(parameter),
        }
    }

    fn bounds(&mut self, bounds: &Value) -> String {
        self.join(bounds, " + ", Self::bound)
    }

    fn bound(&mut self, bound: &Value) -> String {
        let (kind, data) = tagged(bound);
        match kind {
            "trait_bound" if data["modifier"] == "maybe" => "?Sized".to_owned(),
            "trait_bound" => self.path(&data["trait"]),
            "outlives" => text(data).to_owned(),
            "use" => {
                let captured =
                    self.join(data, ", ", |_, capture| text(payload(capture)).to_owned());
                format!("use<{captured}>")
            }
            _ => self.note_unknown(kind),
        }
    }

    fn generics(&mut self, generics: &Value) -> String {
        let parameters = self.join(&generics["params"], ", ", |this, parameter| {
            let data = payload(&parameter["kind"]);
            // `impl Trait` as the type of an argument adds a synthetic parameter.
            if data["is_synthetic"] == true {
                return String::new();
            }
            let bounds = around(": ", &this.bounds(&data["bounds"]), "");
            format!("{}{bounds}", text(&parameter["name"]))
        });

        let predicates = self.join(&generics["where_predicates"], ", ", |this, predicate| {
            let data = payload(predicate);
            let ty = this.ty(&data["type"]);
            format!("{ty}: {}", this.bounds(&data["bounds"]))
        });

        let where_clause = around(" where ", &predicates, "");
        around("<", &(parameters + &where_clause), ">")
    }
}
