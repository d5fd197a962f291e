//! Types lines into the text of a stack file, and keeps its comments and its layout.

use std::ops::Range;

use super::parse::parse;
use super::value::ComposeNode;

/// Returns a file with `yaml` added to the list or mapping at `path`. A key replaces the key of that name, and
/// `removed` is the index of an item that goes. Returns `None` if the value is not written at that place, as an alias
/// is not.
pub(crate) fn rewrite(
    text: &str,
    path: &[String],
    yaml: &str,
    removed: Option<usize>,
) -> Option<String> {
    let root = parse(text).ok()?.root;
    let (mut node, mut key_line) = (&root, 0);
    for key in path {
        let entry = node.entry(key)?;
        if !(node.span.start..=entry.value.span.start).contains(&entry.key_span.start) {
            return None;
        }
        (node, key_line) = (&entry.value, entry.key_span.line as usize);
    }
    let changed = if text.get(node.span.range())?.starts_with(['[', '{']) {
        in_brackets(text, node, yaml, removed)?
    } else {
        in_block(text, node, key_line, yaml, removed)?
    };
    parse(&changed).is_ok().then_some(changed)
}

fn keys_of(yaml: &str) -> Vec<String> {
    let root = parse(yaml).ok().map(|it| it.root);
    root.iter()
        .flat_map(ComposeNode::entries)
        .map(|it| it.key.clone())
        .collect()
}

fn in_brackets(
    text: &str,
    node: &ComposeNode,
    yaml: &str,
    removed: Option<usize>,
) -> Option<String> {
    let (whole, keys) = (node.span.range(), keys_of(&format!("{{{yaml}}}")));
    let items = node
        .items()
        .iter()
        .enumerate()
        .filter(|it| Some(it.0) != removed)
        .map(|it| it.1.span.range());
    let entries = node.entries().iter().filter(|it| !keys.contains(&it.key));
    let ranges =
        items.chain(entries.map(|it| it.key_span.range().start..it.value.span.range().end));
    let own = |it: Range<usize>| whole.contains(&it.start).then(|| text.get(it))?;
    let mut parts: Vec<&str> = ranges.map(own).collect::<Option<_>>()?;
    parts.extend(Some(yaml).filter(|it| !it.is_empty()));
    Some(
        [
            text.get(..=whole.start)?,
            &parts.join(", "),
            text.get(whole.end - 1..)?,
        ]
        .concat(),
    )
}

/// `key_line` is the number of lines up to and including the one with the key of `node`.
fn in_block(
    text: &str,
    node: &ComposeNode,
    key_line: usize,
    yaml: &str,
    removed: Option<usize>,
) -> Option<String> {
    let lines: Vec<&str> = text.lines().collect();
    let depth_of = |index: usize| lines[index].len() - lines[index].trim_start().len();
    let mut written = (key_line..lines.len())
        .filter(|&it| {
            let line = lines[it].trim();
            !(line.is_empty() || line.starts_with('#') || line == "---")
        })
        .peekable();
    let (depth, is_list) = (depth_of(*written.peek()?), !node.items().is_empty());
    // Each child has a range of lines. The items of a list may be as deep as its key.
    let mut children: Vec<Range<usize>> = Vec::new();
    for index in written {
        let is_item = lines[index].split_whitespace().next() == Some("-");
        match depth_of(index) {
            own if own == depth && is_item == is_list => children.push(index..index + 1),
            own if own > depth || own == depth && is_item => children.last_mut()?.end = index + 1,
            _ => break,
        }
    }
    let keys = keys_of(yaml);
    let is_replaced = |line: usize| {
        node.entries()
            .iter()
            .any(|it| it.key_span.line as usize == line + 1 && keys.contains(&it.key))
    };
    let gone = children
        .iter()
        .enumerate()
        .filter(|(index, it)| Some(*index) == removed || is_replaced(it.start));
    let gone: Vec<_> = gone.map(|it| it.1).collect();
    let end = gone.first().copied().or(children.last())?.end;
    // A key without items would be null, which docker refuses in place of a list.
    let yaml = if yaml.is_empty() && gone.len() == children.len() {
        "  []"
    } else {
        yaml
    };
    let line_end = if text.contains("\r\n") { "\r\n" } else { "\n" };
    let (mut changed, indent) = (String::new(), " ".repeat(depth));
    for (index, &line) in lines.iter().enumerate() {
        if !gone.iter().any(|it| it.contains(&index)) {
            changed.extend([line, line_end]);
        }
        if index + 1 == end {
            changed.extend(yaml.lines().flat_map(|it| [indent.as_str(), it, line_end]));
        }
    }
    Some(changed)
}
