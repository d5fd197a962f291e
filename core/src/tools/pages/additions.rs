//! Handles code blocks that a page asks its reader to add to an earlier stack file.

use super::call::names;
use super::draft::DraftBlock;
use crate::base::collections::BTreeMap;

/// The size of the largest file that is extended. It is limited because each addition keeps a copy of the whole file.
const FILE_BYTES_MAX: usize = 16 << 10;

/// Sets `extended_file` for each block whose prose says to add it to an earlier file.
pub(super) fn extend_files(drafts: &mut [DraftBlock]) {
    let mut files: BTreeMap<String, String> = BTreeMap::new();
    for draft in drafts.iter_mut().filter(|it| it.is_active()) {
        let block = &mut draft.marks.block;
        let Some(name) = &block.file else {
            continue;
        };
        let says_add = draft.prose.contains("추가")
            || names(&draft.prose.to_lowercase()).any(|it| matches!(it, "add" | "append"));
        let earlier = files
            .get(name)
            .filter(|it| says_add && block.is_file_guessed && it.len() <= FILE_BYTES_MAX);
        block.extended_file = earlier.and_then(|it| extended(it, &block.text));
        files.insert(
            name.clone(),
            block.extended_file.as_ref().unwrap_or(&block.text).clone(),
        );
    }
}

fn top_level_key(line: &str) -> Option<&str> {
    Some(line.split_once(':')?.0).filter(|it| it.starts_with(char::is_alphabetic))
}

/// Inserts `addition` at the end of the file's `services`. Returns `None` if `addition` repeats a top-level key, as a
/// new version of the whole file does.
fn extended(file: &str, addition: &str) -> Option<String> {
    let keys: Vec<&str> = file.lines().filter_map(top_level_key).collect();
    if addition
        .lines()
        .filter_map(top_level_key)
        .any(|it| keys.contains(&it))
    {
        return None;
    }
    let mut lines = file.split_inclusive('\n');
    lines.find(|it| top_level_key(it) == Some("services"))?;
    let rest: String = lines.skip_while(|it| top_level_key(it).is_none()).collect();
    Some([file.strip_suffix(&rest)?, addition, &rest].concat())
}
