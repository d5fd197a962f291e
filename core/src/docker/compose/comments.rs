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

    let mut comments: Vec<Range<usize>> = Vec::new();
    for (at, _) in text.match_indices('#') {
        let last_scalar = scalars[..scalars.partition_point(|it| it.start <= at)].last();
        let is_in_scalar = last_scalar.is_some_and(|it| it.contains(&at));
        let is_in_comment = comments.last().is_some_and(|it| it.contains(&at));
        let starts_word = at == 0 || text[..at].ends_with(char::is_whitespace);

        if starts_word && !is_in_scalar && !is_in_comment {
            let length = text[at..].find(['\r', '\n']).unwrap_or(text.len() - at);
            comments.push(at..at + length);
        }
    }
    comments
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
