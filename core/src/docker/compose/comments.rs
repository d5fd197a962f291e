//! Finds the comments of a stack file, which the YAML parser drops.

use std::ops::Range;

use super::value::{ComposeNode, ComposeValue};
use crate::base::collections::StableSort as _;

/// Returns the bytes of each comment, from its `#` to the end of its line. `root` is the parsed
/// `text`.
pub(super) fn comments(text: &str, root: &ComposeNode) -> Vec<Range<usize>> {
    let mut scalars = Vec::new();
    add_scalars(root, &mut scalars);
    scalars.order_by_key(|it| it.start);
    let mut found: Vec<Range<usize>> = Vec::new();
    for (at, _) in text.match_indices('#') {
        let before = scalars[..scalars.partition_point(|it| it.start <= at)].last();
        let is_taken = before
            .into_iter()
            .chain(found.last())
            .any(|it| it.contains(&at));
        if !is_taken
            && text[..at]
                .chars()
                .next_back()
                .is_none_or(char::is_whitespace)
        {
            let length = text[at..].find(['\r', '\n']).unwrap_or(text.len() - at);
            found.push(at..at + length);
        }
    }
    found
}

fn add_scalars(node: &ComposeNode, scalars: &mut Vec<Range<usize>>) {
    match &node.data {
        ComposeValue::List(items) => items.iter().for_each(|it| add_scalars(it, scalars)),
        ComposeValue::Map(entries) => {
            for entry in entries {
                scalars.push(entry.key_span.range());
                add_scalars(&entry.value, scalars);
            }
        }
        _ => scalars.push(node.span.range()),
    }
}
