//! The time that passes between the commands of a page: what a person needs, or what the text says
//! to wait.

use super::PageBlock;
use super::draft::DraftBlock;
use super::marks::BlockMarks;
use crate::base::time::{MINUTE, SECOND};

/// The time that a person needs to read an output and type the next command of a block.
const TYPING_NS: u64 = 2 * SECOND;
/// The longest stated wait that is kept.
const STATED_NS_MAX: u64 = 30 * MINUTE;

/// Returns the time that usually passes before the command at `index` of a block.
pub(super) const fn usual_delay_ns(index: usize) -> u64 {
    if index == 0 { 0 } else { TYPING_NS }
}

/// Lengthens the pause of each block after which the text says to wait, unless a mark sets that
/// pause.
pub(super) fn apply_stated_pauses(drafts: &mut [DraftBlock]) {
    // Go backwards, because the text that states a wait belongs to the block after the pause.
    let mut wait_ns = 0;
    for draft in drafts.iter_mut().rev() {
        if draft.is_active() {
            let block = &mut draft.marks.block;
            if !draft.marks.has_pause && wait_ns > block.pause_ns {
                block.pause_ns = wait_ns;
                block.is_pause_guessed = true;
            }
            wait_ns = 0;
        }
        wait_ns = wait_ns.max(stated_ns(&draft.passage));
    }
}

/// Gives a block the timing of version 0.4, which knew neither typing nor stated waits.
pub(super) fn remove_inferred(block: &mut PageBlock) {
    block.has_earlier_timing = true;
    for context in &mut block.contexts {
        context.delay_ns = 0;
    }

    if block.is_pause_guessed {
        block.is_pause_guessed = false;
        block.pause_ns = BlockMarks::default().block.pause_ns;
    }
}

/// Returns the longest time that a sentence of a text tells its reader to wait, or 0 if none does.
pub(super) fn stated_ns(text: &str) -> u64 {
    let text = text.to_lowercase();
    text.lines()
        .flat_map(|line| line.split(". "))
        .map(words)
        .filter(|sentence| says_to_wait(sentence))
        .map(|sentence| duration_ns(&sentence))
        .max()
        .unwrap_or(0)
        .min(STATED_NS_MAX)
}

/// Splits a sentence into words and numbers, so that `30s` and `30초` each have two parts.
fn words(sentence: &str) -> Vec<&str> {
    let words = sentence.split(|it: char| !it.is_alphanumeric());
    let parts = words.flat_map(|word| {
        let digits_end = word.find(|it: char| !it.is_ascii_digit());
        <[&str; 2]>::from(word.split_at(digits_end.unwrap_or(0)))
    });
    parts.filter(|it| !it.is_empty()).collect()
}

fn says_to_wait(words: &[&str]) -> bool {
    matches!(words, ["after" | "give", ..])
        || words.iter().any(|word| {
            matches!(
                *word,
                "wait" | "waiting" | "later" | "후" | "후에" | "뒤" | "뒤에"
            ) || word.starts_with("기다")
                || word.starts_with("대기")
        })
}

/// Adds up the durations among the words, such as "90 seconds" or "a couple of minutes".
fn duration_ns(words: &[&str]) -> u64 {
    let durations = words.iter().enumerate().filter_map(|(index, word)| {
        let unit_ns = match *word {
            "s" | "sec" | "secs" | "second" | "seconds" => SECOND,
            "min" | "mins" | "minute" | "minutes" => MINUTE,
            _ if word.starts_with('초') => SECOND,
            _ if word.starts_with('분') => MINUTE,
            _ => return None,
        };

        let count = match words[..index] {
            [.., "half", "a"] => return Some(unit_ns / 2),
            [.., "a" | "one"] => 1,
            [.., "two" | "couple"] | [.., "couple", "of"] => 2,
            [.., "three" | "few" | "several" | "몇"] => 3,
            [.., "five"] => 5,
            [.., "ten"] => 10,
            [.., "twenty"] => 20,
            [.., "thirty"] => 30,
            [.., number] => number.parse::<u16>().ok()?,
            [] => return None,
        };
        Some(u64::from(count) * unit_ns)
    });
    durations.fold(0, u64::saturating_add)
}
