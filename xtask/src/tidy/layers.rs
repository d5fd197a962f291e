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
/// The files beside the folders, which only list what the crate exports.
const EXPORTS: [&str; 11] = [
    "lib",
    "experiment",
    "internal",
    "lab",
    "model",
    "report",
    "results",
    "scenario",
    "simulation",
    "strategies",
    "values",
];
const CORE: &str = "core/src/";
/// The folders within layers whose own modules have an order too.
const NESTED: [&str; 10] = [
    "tools/advice",
    "tools/deploy",
    "tools/teach",
    "tools/what_if",
    "tools/check",
    "tools/what_if/variants",
    "tools/what_if/variants/facts",
    "tools/what_if/variants/table",
    "tools/what_if/variants/answer",
    "tools/what_if/variants/report",
];
/// The texts before the two lists of a header.
const MAY_USE: &str = "May use:";
const MODULES: &str = "Modules, each using only those before it:";
/// The beginnings of the paths that stay in the crate.
const CRATE: &str = "crate::";
const SUPER: &str = "super::";

/// The rules of the folders, by name.
pub(super) struct Layers {
    folders: BTreeMap<&'static str, Layer>,
    /// The modules of each folder of [`NESTED`], in their order.
    nested: BTreeMap<&'static str, Vec<String>>,
}

struct Layer {
    may_use: Vec<String>,
    /// None for a folder that is one module.
    modules: Option<Vec<String>>,
}

/// Returns the layer that a file is part of.
pub(super) fn layer_of(file: &str) -> Option<&'static str> {
    let (folder, _) = file.strip_prefix(CORE)?.split_once('/')?;
    FOLDERS.into_iter().find(|&layer| layer == folder)
}

impl Layers {
    /// Reads the headers of the folders.
    pub(super) fn read(read: impl Fn(&str) -> io::Result<String>) -> anyhow::Result<Self> {
        let mut layers = BTreeMap::new();
        for folder in FOLDERS {
            let name = format!("{CORE}{folder}/mod.rs");
            let header = read(&name).with_context(|| name.clone())?;
            let may_use = names_after(&header, MAY_USE)
                .with_context(|| format!("{name}: the header lacks \"{MAY_USE}\""))?;
            if let Some(above) = may_use.iter().find(|it| !layers.contains_key(it.as_str())) {
                anyhow::bail!("{name}: `{above}` is not a layer below `{folder}`");
            }
            let modules = names_after(&header, MODULES);
            layers.insert(folder, Layer { may_use, modules });
        }

        let mut nested = BTreeMap::new();
        for folder in NESTED {
            let name = format!("{CORE}{folder}/mod.rs");
            let order = names_after(&read(&name).context(name)?, MODULES);
            nested.insert(folder, order.unwrap_or_default());
        }
        Ok(Self {
            folders: layers,
            nested,
        })
    }

    /// The ways in which a file of the core breaks the layering: it is in no layer, its layer does
    /// not list its module, or it has forbidden imports. Other files have no findings.
    pub(super) fn findings(&self, name: &str, text: &str) -> Vec<String> {
        let Some(module) = module_path(name) else {
            return Vec::new();
        };
        let folder = module[0];
        // Tests and the files that export items may use every layer.
        if module.contains(&"tests") || matches!(module[..], [file] if EXPORTS.contains(&file)) {
            return Vec::new();
        }

        let Some(layer) = self.folders.get(folder) else {
            let folders = FOLDERS.join(", ");
            return vec![format!("{name}: move it into one of {folders}")];
        };
        let header = format!("{CORE}{folder}/mod.rs");
        if let Some(listed) = &layer.modules
            && let Some(&top_module) = module.get(1)
            && !listed.iter().any(|it| it == top_module)
        {
            return vec![format!("{name}: {header} does not list `{top_module}`")];
        }

        imports(without_tests(text), &module)
            .into_iter()
            .filter(|import| !self.allows(layer, &module, &import.path))
            .map(|Import { line, path }| {
                let path = path.join("::");
                format!("{name}:{line}: {header} does not allow `{path}` here")
            })
            .collect()
    }

    /// Whether the module `importer`, which belongs to `layer`, may use a path.
    fn allows(&self, layer: &Layer, importer: &[&str], path: &[String]) -> bool {
        // The two paths part in the innermost folder that has both.
        let depth = importer
            .iter()
            .zip(path)
            .take_while(|(a, b)| a == b)
            .count();
        if let Some(order) = self.nested.get(importer[..depth].join("/").as_str())
            && let (Some(used), Some(user)) = (path.get(depth), importer.get(depth))
        {
            return is_in_order(order, used, user);
        }

        match path {
            [folder, used, ..] if folder == importer[0] => {
                match (&layer.modules, importer.get(1)) {
                    (Some(order), Some(top_module)) => is_in_order(order, used, top_module),
                    // The layer has no order, or the importer is its `mod.rs`.
                    _ => true,
                }
            }
            [folder, ..] => folder == importer[0] || layer.may_use.contains(folder),
            [] => true,
        }
    }
}

/// Whether `order` lists both modules, and `used` does not come after `importer`.
fn is_in_order(order: &[String], used: &str, importer: &str) -> bool {
    let position = |name: &str| order.iter().position(|it| it == name);
    match (position(used), position(importer)) {
        (Some(used), Some(importer)) => used <= importer,
        _ => false,
    }
}

/// The path of a file's module, such as `["base", "time"]`. `None` unless it is a source file of
/// the core.
fn module_path(file: &str) -> Option<Vec<&str>> {
    let path = file.strip_prefix(CORE)?.strip_suffix(".rs")?;
    Some(path.split('/').filter(|part| *part != "mod").collect())
}

/// The text of a file before its inline module of tests.
fn without_tests(text: &str) -> &str {
    match text.split_once("#[cfg(test)]\nmod tests {") {
        Some((code, _)) => code,
        None => text,
    }
}

/// The names in backticks between a label and the end of its sentence.
fn names_after(header: &str, label: &str) -> Option<Vec<String>> {
    let (_, after_label) = header.split_once(label)?;
    let (sentence, _) = after_label.split_once('.')?;
    let names = sentence.split('`').skip(1).step_by(2);
    Some(names.map(str::to_owned).collect())
}

struct Import {
    line: usize,
    /// The path segments after `crate`; `*` for all items.
    path: Vec<String>,
}

/// The paths that begin with `crate::` or `super::` in the file of a module, each resolved from the
/// root of the crate.
fn imports(text: &str, module: &[&str]) -> Vec<Import> {
    // Comments become empty lines, so that the line numbers stay right.
    let is_comment = |line: &str| line.trim_start().starts_with("//");
    let lines: Vec<&str> = text
        .lines()
        .map(|line| if is_comment(line) { "" } else { line })
        .collect();
    let code = lines.join("\n");

    let mut imports = Vec::new();
    // The closing lines of the inline modules around the current line.
    let mut module_ends: Vec<String> = Vec::new();
    let mut line_offset = 0;
    for (line, number) in lines.into_iter().zip(1..) {
        if module_ends.last().is_some_and(|end| end == line) {
            module_ends.pop();
        }

        for column in path_starts(line) {
            // A tree of paths can go on in the next lines.
            let paths = resolve_paths(&code[line_offset + column..], module, module_ends.len());
            imports.extend(paths.into_iter().map(|path| Import { line: number, path }));
        }

        if let Some(end) = inline_module_end(line) {
            module_ends.push(end);
        }
        line_offset += line.len() + 1;
    }
    imports
}

/// The offsets in a line at which a path begins with `crate::` or `super::`.
fn path_starts(line: &str) -> impl Iterator<Item = usize> {
    line.match_indices(CRATE)
        .chain(line.match_indices(SUPER))
        .map(|(column, _)| column)
        .filter(move |&column| !line[..column].ends_with(':'))
}

/// If a line opens an inline module, returns the line that closes it.
fn inline_module_end(line: &str) -> Option<String> {
    let item = line.trim_start();
    let indent = &line[..line.len() - item.len()];
    let is_module = item.starts_with("mod ") || item.starts_with("pub mod ");
    (is_module && item.ends_with('{')).then(|| format!("{indent}}}"))
}

/// Reads the path or tree at the start of `code`, and returns its paths from the root of the crate.
/// The code stands in the file of `module`, inside of `inline_depth` inline modules.
fn resolve_paths(code: &str, module: &[&str], inline_depth: usize) -> Vec<Vec<String>> {
    let mut paths = Vec::new();
    if let Some(tree) = code.strip_prefix(CRATE) {
        read_tree(tree, &mut Vec::new(), &mut paths);
        return paths;
    }

    let tree = code.trim_start_matches(SUPER);
    let levels_up = (code.len() - tree.len()) / SUPER.len();
    let depth = (module.len() + inline_depth).saturating_sub(levels_up);
    let mut prefix = module.iter().take(depth).map(|&it| it.to_owned()).collect();
    read_tree(tree, &mut prefix, &mut paths);
    paths
}

/// Parses a path or a tree of paths (`a::{b, c::d}`) and returns the code after it.
fn read_tree<'c>(code: &'c str, prefix: &mut Vec<String>, paths: &mut Vec<Vec<String>>) -> &'c str {
    let code = code.trim_start();
    if let Some(group) = code.strip_prefix('{') {
        return read_group(group, prefix, paths);
    }

    let is_in_name = |c: char| c.is_alphanumeric() || c == '_' || c == '*';
    let end = code.find(|c| !is_in_name(c)).unwrap_or(code.len());
    let (segment, mut unread) = code.split_at(end);
    if segment.is_empty() {
        return "";
    }

    prefix.push(segment.to_owned());
    if let Some(subtree) = unread.strip_prefix("::") {
        unread = read_tree(subtree, prefix, paths);
    } else {
        paths.push(prefix.clone());
    }
    prefix.pop();
    unread
}

/// Parses the trees after an opening brace, and returns the code after the closing one.
fn read_group<'c>(
    mut code: &'c str,
    prefix: &mut Vec<String>,
    paths: &mut Vec<Vec<String>>,
) -> &'c str {
    while !code.trim_start().starts_with('}') && !code.is_empty() {
        code = read_tree(code, prefix, paths).trim_start();
        if code.starts_with("as ") {
            code = code.trim_start_matches(|letter| !matches!(letter, ',' | '}'));
        }
        code = code.strip_prefix(',').unwrap_or(code);
    }
    code.trim_start().strip_prefix('}').unwrap_or(code)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_module_uses_only_those_before_it() {
        let layers = Layers::read(|name| {
            Ok(match name {
                "core/src/base/mod.rs" => format!("{MAY_USE} nothing. {MODULES} `time`, `ids`."),
                "core/src/tools/check/mod.rs" => format!("{MODULES} `first`, `second`."),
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
            ("tools/check/second/a.rs", "use super::super::first::X;", 0),
            ("tools/check/first/a.rs", "use super::super::second::X;", 1),
            ("tools/check/second/a.rs", "use super::super::public::X;", 1),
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
