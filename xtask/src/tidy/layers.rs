//! The folders of the core are layers without import cycles. The header of each lists the folders
//! that it may use, and its modules in an order in which each uses only those before it. Tests may
//! use everything.

use std::collections::BTreeMap;
use std::io;

use anyhow::Context as _;

/// The folders, from the ground up.
const FOLDERS: [&str; 9] = [
    "base", "shell", "state", "manager", "node", "swarm", "docker", "run", "tools",
];
const CORE: &str = "core/src/";
/// A module of a layer whose own folders have an order too.
const NESTED: [&str; 2] = ["tools", "explore"];
/// The module with the aliases. It uses all layers.
const COMPAT: &str = "compat";
/// The texts before the two lists of a header.
const MAY_USE: &str = "May use:";
const MODULES: &str = "Modules, each using only those before it:";

/// The rules of the folders, by name.
pub(super) struct Layers {
    folders: BTreeMap<&'static str, Layer>,
    /// The folders of [`NESTED`], in their order.
    nested: Vec<String>,
}

struct Layer {
    may_use: Vec<String>,
    /// None for a folder that is one module.
    modules: Option<Vec<String>>,
}

impl Layers {
    /// Reads the headers of the folders.
    pub(super) fn read(read: impl Fn(&str) -> io::Result<String>) -> anyhow::Result<Self> {
        let mut layers = BTreeMap::new();
        for folder in FOLDERS {
            let name = format!("{CORE}{folder}/mod.rs");
            let header = read(&name).with_context(|| name.clone())?;
            let may_use = list(&header, MAY_USE)
                .with_context(|| format!("{name}: the header lacks \"{MAY_USE}\""))?;
            if let Some(above) = may_use.iter().find(|it| !layers.contains_key(it.as_str())) {
                anyhow::bail!("{name}: `{above}` is not a layer below `{folder}`");
            }
            let modules = list(&header, MODULES);
            layers.insert(folder, Layer { may_use, modules });
        }
        let name = format!("{CORE}{}/mod.rs", NESTED.join("/"));
        let nested = list(&read(&name).context(name)?, MODULES).unwrap_or_default();
        Ok(Self {
            folders: layers,
            nested,
        })
    }

    /// The imports of a file that break the layering.
    pub(super) fn findings(&self, name: &str, text: &str) -> Vec<String> {
        let Some(path) = name
            .strip_prefix(CORE)
            .and_then(|it| it.strip_suffix(".rs"))
        else {
            return Vec::new();
        };
        let own: Vec<&str> = path.split('/').filter(|part| *part != "mod").collect();
        if own.contains(&"tests") || matches!(own[0], "lib" | COMPAT) {
            return Vec::new();
        }
        let Some(layer) = self.folders.get(own[0]) else {
            return vec![format!(
                "{name}: move it into one of {}",
                FOLDERS.join(", ")
            )];
        };
        let header = format!("{CORE}{}/mod.rs", own[0]);
        let position = |module: &str| layer.modules.as_ref()?.iter().position(|it| it == module);
        let own_position = own.get(1).and_then(|module| position(module));
        if own.len() > 1 && layer.modules.is_some() && own_position.is_none() {
            return vec![format!("{name}: {header} does not list `{}`", own[1])];
        }
        let is_allowed = |import: &Import| match &import.path[..] {
            // A module exports its own aliases and those of its inline modules, and no others.
            [folder, aliases, _] if folder == COMPAT => {
                format!("{aliases}_").starts_with(&format!("in_{}_", own.join("_")))
            }
            [folder, module, used, ..]
                if [folder, module] == NESTED && own.len() > 2 && own.starts_with(&NESTED) =>
            {
                let position = |name: &str| self.nested.iter().position(|it| it == name);
                position(used).is_some_and(|used| Some(used) <= position(own[2]))
            }
            [folder, module, ..] if folder == own[0] => {
                own_position.is_none_or(|own| position(module).is_some_and(|used| used <= own))
            }
            [folder, ..] => folder == own[0] || layer.may_use.contains(folder),
            [] => true,
        };
        let code = text
            .split("#[cfg(test)]\nmod tests {")
            .next()
            .unwrap_or(text);
        let wrong = imports(code, &own).into_iter().filter(|it| !is_allowed(it));
        wrong
            .map(|Import { line, path }| {
                format!(
                    "{name}:{line}: {header} does not allow `{}` here",
                    path.join("::")
                )
            })
            .collect()
    }
}

/// The names in backticks between a text and the end of its sentence.
fn list(header: &str, before: &str) -> Option<Vec<String>> {
    let (sentence, _) = header.split_once(before)?.1.split_once('.')?;
    let names = sentence.split('`').skip(1).step_by(2);
    Some(names.map(str::to_owned).collect())
}

/// An import path.
struct Import {
    line: usize,
    /// The path segments after `crate`; `*` for all items.
    path: Vec<String>,
}

/// The paths used in the file of a module.
fn imports(text: &str, module: &[&str]) -> Vec<Import> {
    let is_comment = |line: &str| line.trim_start().starts_with("//");
    let lines: Vec<&str> = text
        .lines()
        .map(|line| if is_comment(line) { "" } else { line })
        .collect();
    let code = lines.join("\n");
    let mut found = Vec::new();
    // The closing lines of the inline modules around the current line.
    let mut ends: Vec<String> = Vec::new();
    let mut line_at = 0;
    for (line, number) in lines.into_iter().zip(1..) {
        if ends.last().is_some_and(|end| end == line) {
            ends.pop();
        }
        for start in ["crate::", "super::"] {
            for (at, _) in line
                .match_indices(start)
                .filter(|(at, _)| !line[..*at].ends_with(':'))
            {
                let path = &code[line_at + at..];
                let tree = path.trim_start_matches(start);
                let levels = (path.len() - tree.len()) / start.len();
                let depth = match start {
                    "crate::" => 0,
                    _ => (module.len() + ends.len()).saturating_sub(levels),
                };
                let mut prefix = module.iter().take(depth).map(|&it| it.to_owned()).collect();
                let mut paths = Vec::new();
                read_tree(tree, &mut prefix, &mut paths);
                let paths = paths.into_iter();
                found.extend(paths.map(|path| Import { line: number, path }));
            }
        }
        let item = line.trim_start();
        let indent = &line[..line.len() - item.len()];
        let is_module = item.starts_with("mod ") || item.starts_with("pub mod ");
        if is_module && item.ends_with('{') {
            ends.push(format!("{indent}}}"));
        }
        line_at += line.len() + 1;
    }
    found
}

/// Parses a path or a tree of paths (`a::{b, c::d}`) and returns the rest of the code.
fn read_tree<'c>(code: &'c str, prefix: &mut Vec<String>, paths: &mut Vec<Vec<String>>) -> &'c str {
    let code = code.trim_start();
    if let Some(mut rest) = code.strip_prefix('{') {
        while !rest.trim_start().starts_with('}') && !rest.is_empty() {
            rest = read_tree(rest, prefix, paths).trim_start();
            if rest.starts_with("as ") {
                rest = rest.trim_start_matches(|letter| !matches!(letter, ',' | '}'));
            }
            rest = rest.strip_prefix(',').unwrap_or(rest);
        }
        return rest.trim_start().strip_prefix('}').unwrap_or(rest);
    }
    let is_in_name = |c: char| c.is_alphanumeric() || c == '_' || c == '*';
    let end = code.find(|c| !is_in_name(c)).unwrap_or(code.len());
    if end == 0 {
        return "";
    }
    prefix.push(code[..end].to_owned());
    let mut rest = &code[end..];
    if let Some(inner) = rest.strip_prefix("::") {
        rest = read_tree(inner, prefix, paths);
    } else {
        paths.push(prefix.clone());
    }
    prefix.pop();
    rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_module_uses_only_those_before_it() {
        let layers = Layers::read(|name| {
            Ok(match name {
                "core/src/base/mod.rs" => format!("{MAY_USE} nothing. {MODULES} `time`, `ids`."),
                "core/src/tools/explore/mod.rs" => format!("{MODULES} `first`, `second`."),
                _ => format!("{MAY_USE} `base`."),
            })
        })
        .expect("the headers are valid");
        let cases = [
            ("base/ids.rs", "use crate::base::time::SimTime;", 0),
            ("base/time.rs", "use crate::base::ids::NodeId;", 1),
            (
                "base/time.rs",
                "use crate::base::{\n time::X as _,\n ids::Y,\n};",
                1,
            ),
            ("base/time/mod.rs", "use super::ids::NodeId;", 1),
            ("base/time/unit.rs", "use super::super::ids::NodeId;", 1),
            ("base/time/unit.rs", "use super::SimTime;", 0),
            ("base/time.rs", "mod old {\n    use super::SimTime;\n}", 0),
            ("base/cellar.rs", "", 1),
            ("node/agent.rs", "use crate::base::ids::NodeId;", 0),
            ("node/agent.rs", "use crate::ids::NodeId;", 1),
            ("node/agent.rs", "fn f(it: crate::manager::Csi) {}", 1),
            (
                "node/agent.rs",
                "#[cfg(test)]\nmod tests;\nuse crate::run::X;",
                1,
            ),
            (
                "node/agent.rs",
                "#[cfg(test)]\nmod tests {\nuse crate::run::X;",
                0,
            ),
            ("node/agent.rs", "//! See [`crate::swarm`].", 0),
            ("node/agent/tests.rs", "use crate::swarm::Swarm;", 0),
            ("shell/mod.rs", "pub use crate::compat::in_shell::*;", 0),
            ("shell/line.rs", "use crate::compat::kernel::What;", 1),
            (
                "tools/explore/second/a.rs",
                "use super::super::first::X;",
                0,
            ),
            (
                "tools/explore/first/a.rs",
                "use super::super::second::X;",
                1,
            ),
            (
                "tools/explore/second/a.rs",
                "use super::super::public::X;",
                1,
            ),
            ("cellar.rs", "", 1),
        ];
        for (name, text, expected) in cases {
            let found = layers.findings(&format!("{CORE}{name}"), text);
            assert_eq!(found.len(), expected, "{name}: {text}");
        }
    }

    #[test]
    fn a_header_cannot_allow_a_cycle() {
        let error = Layers::read(|_| Ok(format!("{MAY_USE} `run`."))).err();
        assert!(error.is_some_and(|it| it.to_string().contains("`run` is not a layer below")));
    }
}
