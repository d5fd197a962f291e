//! `xargs` (GNU findutils `xargs/xargs.c`). Left out: the limit on the length of a call.

use super::{Io, ShellEffect};
use crate::base::budget::Expense;

/// The overhead of a word in a list.
const WORD_BYTES: usize = 32;

/// How the input is split into items, and how they make up calls. An item is a word, or with `-L`
/// the words of a line.
struct XargsSettings<'o> {
    /// `-0`, `-d`
    delimiter: Option<char>,
    /// `-n`, `-L`
    items_per_call: usize,
    /// `-L`
    counts_lines: bool,
    /// `-I`
    placeholder: Option<&'o str>,
}

pub(super) fn xargs(io: &mut Io<'_>) -> u8 {
    match plan_calls(io) {
        Ok(calls) => {
            let prints_calls = io.options.has("-t");
            io.effect = Some(ShellEffect::Xargs {
                calls,
                prints_calls,
            });
            0
        }
        Err(code) => code,
    }
}

/// The words of each call. The error is the exit code, here and in the steps below.
fn plan_calls(io: &mut Io<'_>) -> Result<Vec<Vec<String>>, u8> {
    let settings = XargsSettings::read(io)?;
    let input = io.read_input();
    let items = settings.items(io, &input)?;

    let echo = ["echo".to_owned()];
    let program = match io.arguments {
        [] => &echo,
        program => program,
    };
    pay(
        io,
        settings.size_of_calls(program, items.len(), input.len()),
    )?;

    let mut calls: Vec<_> = items
        .chunks(settings.items_per_call)
        .map(|chunk| settings.call(program, chunk.concat()))
        .collect();
    // Without input, the program still runs once.
    if calls.is_empty() && settings.placeholder.is_none() && !io.options.has("-r") {
        calls.push(program.to_vec());
    }
    Ok(calls)
}

impl<'o> XargsSettings<'o> {
    /// Reads the options. The error is the exit code, after the message has been printed.
    fn read(io: &mut Io<'o>) -> Result<Self, u8> {
        let options = io.options;
        let mut settings = Self {
            delimiter: None,
            items_per_call: usize::MAX,
            counts_lines: false,
            placeholder: options.value("-I"),
        };

        for (name, value) in options.all() {
            match name {
                "-0" => settings.delimiter = Some('\0'),
                "-d" => {
                    let Some(delimiter) = parse_delimiter(value) else {
                        return Err(io.fail_unsupported(format!("-d {value} is not simulated")));
                    };
                    settings.delimiter = Some(delimiter);
                }
                "-n" | "-L" => {
                    let Ok(count @ 1..) = value.parse::<usize>() else {
                        return Err(io.complain(format!("invalid number '{value}'")));
                    };
                    settings.items_per_call = count;
                    settings.counts_lines = name == "-L";
                }
                // The other options do not depend on their order, and are looked up by name.
                _ => {}
            }
        }

        // `-I` outranks `-n` and `-L`, wherever they stand.
        if settings.placeholder.is_some() {
            settings.items_per_call = 1;
        }
        Ok(settings)
    }

    fn items(&self, io: &mut Io<'_>, input: &str) -> Result<Vec<Vec<String>>, u8> {
        let Some(delimiter) = self.delimiter else {
            return self
                .split_at_blanks(input)
                .map_err(|quote| io.complain(format!("unmatched {quote} quote")));
        };

        // Each item is a word in a list of its own.
        pay(io, input.matches(delimiter).count() * 2 * WORD_BYTES)?;
        Ok(input
            .split_terminator(delimiter)
            .map(|item| vec![item.to_owned()])
            .collect())
    }

    /// Each call has a copy of the program, and each placeholder a copy of the item.
    fn size_of_calls(&self, program: &[String], item_count: usize, input_bytes: usize) -> usize {
        let call_count = item_count.div_ceil(self.items_per_call);
        let program_bytes: usize = program.iter().map(|word| word.len() + WORD_BYTES).sum();
        let input_copies = match self.placeholder {
            Some(placeholder) => program
                .iter()
                .map(|word| word.matches(placeholder).count())
                .sum(),
            None => 1,
        };

        program_bytes
            .saturating_mul(call_count)
            .saturating_add(input_bytes.saturating_mul(input_copies))
    }

    fn call(&self, program: &[String], input_words: Vec<String>) -> Vec<String> {
        match self.placeholder {
            Some(placeholder) => {
                let item = input_words.concat();
                program
                    .iter()
                    .map(|word| word.replace(placeholder, &item))
                    .collect()
            }
            None => program.iter().cloned().chain(input_words).collect(),
        }
    }

    /// The items of an input without a delimiter: its words, or with `-L` the words of each line.
    /// With `-I`, a line is one word. The error is the kind of a quote that is left open.
    fn split_at_blanks(&self, text: &str) -> Result<Vec<Vec<String>>, &'static str> {
        let keeps_blanks = self.placeholder.is_some();
        let mut items = Vec::new();
        let mut item = Vec::new();
        // None between words, since `""` is an empty word.
        let mut word: Option<String> = None;

        let mut letters = text.chars().chain(['\n']);
        while let Some(letter) = letters.next() {
            match letter {
                '\'' | '"' => read_quoted(&mut letters, letter, word.get_or_insert_default())?,
                '\\' => word.get_or_insert_default().extend(letters.next()),
                ' ' | '\t' if keeps_blanks && word.is_some() => {
                    word.get_or_insert_default().push(letter);
                }
                ' ' | '\t' | '\n' => {
                    // A line that ends with a blank goes on in the next.
                    let ends_item = word.is_some() && (letter == '\n' || !self.counts_lines);
                    item.extend(word.take());
                    if ends_item {
                        items.push(std::mem::take(&mut item));
                    }
                }
                _ => word.get_or_insert_default().push(letter),
            }
        }

        // Words are left over if the text ends with a backslash, or in a line that would go on.
        item.extend(word);
        if !item.is_empty() {
            items.push(item);
        }
        Ok(items)
    }
}

/// The value of `-d`: a single character, or an escape for one.
fn parse_delimiter(value: &str) -> Option<char> {
    match value {
        "\\0" => Some('\0'),
        "\\n" => Some('\n'),
        "\\t" => Some('\t'),
        _ => value.parse().ok(),
    }
}

fn pay(io: &Io<'_>, bytes: usize) -> Result<(), u8> {
    let has_paid = io.allowance.fits(bytes) && io.allowance.spend(Expense::passing(bytes as u64));
    if has_paid { Ok(()) } else { Err(1) }
}

/// Appends the text up to the closing quote, which must be on the same line.
fn read_quoted(
    letters: &mut impl Iterator<Item = char>,
    quote: char,
    word: &mut String,
) -> Result<(), &'static str> {
    for letter in letters.take_while(|&letter| letter != '\n') {
        if letter == quote {
            return Ok(());
        }
        word.push(letter);
    }
    Err(if quote == '"' { "double" } else { "single" })
}
