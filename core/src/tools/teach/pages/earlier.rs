//! Numbers blocks as version 0.3 did, because the links and the saved progress of that version
//! refer to these numbers.

use super::call::blanked;
use super::draft::DraftBlock;
use super::files::begins_as_stack_file;
use super::transcript::FenceKind;
use crate::shell::{self, Paste};

/// Sets `earlier_index` for each block that version 0.3 could run, or save as a file.
pub(super) fn number(blocks: &mut [DraftBlock]) {
    let counted = blocks
        .iter_mut()
        .filter(|block| !block.marks.is_skipped && (was_file(block) || had_commands(block)));
    for (index, block) in (0..).zip(counted) {
        block.marks.block.earlier_index = Some(index);
    }
}

fn was_file(block: &DraftBlock) -> bool {
    block.is_declared_file() || (block.language.is_empty() && begins_as_stack_file(block.text()))
}

fn had_commands(block: &DraftBlock) -> bool {
    let Paste { commands, rest } =
        shell::paste_with(&blanked(block.text()), shell::bourne_prompt_length);
    let mut words = commands.first().unwrap_or(&rest).split_whitespace();
    let Some(program) = words.find(|it| *it != "sudo") else {
        return false;
    };

    match block.fence() {
        FenceKind::Exact | FenceKind::Marked | FenceKind::Shell => true,
        FenceKind::Plain => {
            block.text().trim_start().starts_with("$ ")
                || matches!(program, "ssh" | "for" | "while")
                || program.starts_with("docker-")
                || shell::find(program).is_some()
        }
        FenceKind::Foreign => false,
    }
}
