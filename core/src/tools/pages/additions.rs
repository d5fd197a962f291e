//! The blocks that a page tells its reader to add to a stack file.

use super::call::names;
use super::draft::DraftBlock;
use crate::base::collections::BTreeMap;

/// Each addition keeps a copy of the whole file.
const FILE_BYTES_MAX: usize = 16 << 10;

/// Gives each such block the file that results from it.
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

/// Inserts lines at the end of `services`. None if they repeat a top-level key, as a new version of the file does.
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
