//! `xargs` (GNU findutils `xargs/xargs.c`). Left out: the limit on the length of a call.

use super::{Io, ShellEffect};
use crate::base::budget::Expense;

/// What a list of words needs for each.
const WORD_BYTES: usize = 32;

pub(super) fn xargs(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let (mut most, mut counts_lines, mut delimiter) = (usize::MAX, false, None);
    for (name, value) in options.all() {
        match (name, value) {
            ("-0", _) | ("-d", "\\0") => delimiter = Some('\0'),
            ("-d", "\\n") => delimiter = Some('\n'),
            ("-d", "\\t") => delimiter = Some('\t'),
            ("-d", _) => match value.parse() {
                Ok(letter) => delimiter = Some(letter),
                Err(_) => return io.refuse(format!("-d {value} is not simulated")),
            },
            ("-n" | "-L", _) => match value.parse() {
                Ok(number @ 1..) => (most, counts_lines) = (number, name == "-L"),
                _ => return io.complain(format!("invalid number '{value}'")),
            },
            _ => {}
        }
    }
    let (text, placeholder) = (io.read_input(), options.value("-I"));
    let items: Vec<Vec<String>> = match delimiter {
        Some(delimiter) => {
            let size = text.matches(delimiter).count() * 2 * WORD_BYTES;
            if !pay(io, size) {
                return 1;
            }
            let items = text.split_terminator(delimiter);
            items.map(|item| vec![item.to_owned()]).collect()
        }
        None => match split(&text, placeholder.is_some(), counts_lines) {
            Ok(items) => items,
            Err(quote) => return io.complain(format!("unmatched {quote} quote")),
        },
    };
    let echo = ["echo".to_owned()];
    let program = match io.arguments {
        [] => &echo,
        program => program,
    };
    // Each call has a copy of the program, and each placeholder a copy of the item.
    let copies = placeholder.map_or(1, |it| {
        most = 1;
        program.iter().map(|word| word.matches(it).count()).sum()
    });
    let size: usize = program.iter().map(|word| word.len() + WORD_BYTES).sum();
    let size = size
        .saturating_mul(items.len().div_ceil(most))
        .saturating_add(text.len().saturating_mul(copies));
    if !pay(io, size) {
        return 1;
    }
    let mut calls = Vec::new();
    for items in items.chunks(most) {
        let (mut call, words) = (program.to_vec(), items.concat());
        match placeholder {
            Some(placeholder) => {
                for word in &mut call {
                    *word = word.replace(placeholder, &words.concat());
                }
            }
            None => call.extend(words),
        }
        calls.push(call);
    }
    if calls.is_empty() && placeholder.is_none() && !options.has("-r") {
        calls.push(program.to_vec());
    }
    io.next = Some(ShellEffect::Each(calls, options.has("-t")));
    0
}

fn pay(io: &Io<'_>, bytes: usize) -> bool {
    io.allowance.fits(bytes) && io.allowance.spend(Expense::passing(bytes as u64))
}

/// The items of an input without a delimiter: its words, or with `counts_lines` the words of each
/// line. With `keeps_blanks`, a line is one word. The error is the kind of a quote that is left
/// open.
fn split(
    text: &str,
    keeps_blanks: bool,
    counts_lines: bool,
) -> Result<Vec<Vec<String>>, &'static str> {
    let (mut items, mut item, mut word) = (Vec::new(), Vec::new(), None::<String>);
    let mut letters = text.chars().chain(['\n']);
    while let Some(letter) = letters.next() {
        match letter {
            '\'' | '"' => {
                let word = word.get_or_insert_default();
                loop {
                    match letters.next().filter(|it| *it != '\n') {
                        Some(inner) if inner == letter => break,
                        Some(inner) => word.push(inner),
                        None if letter == '"' => return Err("double"),
                        None => return Err("single"),
                    }
                }
            }
            '\\' => word.get_or_insert_default().extend(letters.next()),
            ' ' | '\t' if keeps_blanks && word.is_some() => {
                word.get_or_insert_default().push(letter);
            }
            ' ' | '\t' | '\n' => {
                // A line that ends with a blank goes on in the next.
                let ends_item = word.is_some() && (letter == '\n' || !counts_lines);
                item.extend(word.take());
                if ends_item {
                    items.push(std::mem::take(&mut item));
                }
            }
            _ => word.get_or_insert_default().push(letter),
        }
    }
    item.extend(word);
    items.extend((!item.is_empty()).then_some(item));
    Ok(items)
}
