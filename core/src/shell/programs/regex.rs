//! Regular expressions of `grep`, `sed` and `awk` (POSIX.1 9).
//!
//! A pattern is compiled to a small program that tries each instruction at most once per character,
//! so matching takes linear time. The first alternative that matches wins, where POSIX takes the
//! longest. Not supported: back-references in patterns.

use crate::base::budget::{Allowance, Expense};
use crate::shell::pattern::scan_class;

/// The maximum size of a compiled pattern.
const STEPS_MAX: usize = 2_000;
/// The maximum nesting of groups.
const DEPTH_MAX: u32 = 32;
/// The maximum product of the sizes of a pattern and a line.
const WORK_MAX: u64 = 1 << 26;
/// The assumed size of a compiled step.
const STEP_BYTES: u64 = 32;
/// The assumed size of an entry of the backtracking stack.
const BACKTRACK_BYTES: usize = 8;
const TOO_LONG: &str = "the pattern is too long";

/// A compiled pattern.
#[derive(Clone, Debug)]
pub(super) struct Regex {
    steps: Vec<Instruction>,
    ignores_case: bool,
}

/// How a pattern is read and matched.
#[derive(Clone, Copy)]
pub(super) struct RegexFlags {
    /// Whether the syntax is the extended one, whose operators need no backslash.
    pub(super) is_extended: bool,
    pub(super) ignores_case: bool,
}

/// A condition on a position between two characters.
#[derive(Clone, Copy, Debug)]
enum RegexAnchor {
    /// `^`
    Start,
    /// `$`
    End,
    /// `\b`
    WordBoundary,
    /// `\<`
    WordStart,
    /// `\>`
    WordEnd,
}

#[derive(Clone, Debug)]
enum Instruction {
    Letter(char),
    Any,
    Class(Vec<char>),
    Anchor(RegexAnchor),
    /// Record the position in a slot. Group N has the slots 2N and 2N + 1; group 0 is the whole
    /// match.
    Save(usize),
    /// Try the first target, then the second.
    Split(usize, usize),
    Jump(usize),
    Done,
}

impl Instruction {
    fn work(&self) -> Expense {
        match self {
            Self::Class(class_text) => Expense::work(1 + class_text.len() as u64 / 8),
            _ => Expense::work(1),
        }
    }
}

/// What to do when a path through the program has failed.
enum RegexBacktrack {
    /// Continue with a step at a character.
    Try { step: usize, at: usize },
    /// Undo an [`Instruction::Save`].
    Restore { slot: usize, offset: Option<usize> },
}

/// The byte ranges of the whole match and of its groups.
pub(super) type Captures = Vec<Option<(usize, usize)>>;

impl Regex {
    /// Compiles a pattern, and pays for that. The error is the message for the user.
    pub(super) fn parse(
        text: &str,
        flags: RegexFlags,
        allowance: &Allowance,
    ) -> Result<Self, String> {
        if let Some(limit) = allowance.reason() {
            return Err(limit.to_owned());
        }

        let mut parser = RegexParser {
            letters: text.chars().collect(),
            at: 0,
            is_extended: flags.is_extended,
            // Group 0 is the whole match, whose ends go to the slots 0 and 1.
            groups: 1,
            depth: 0,
            steps: vec![Instruction::Save(0)],
        };
        parser.alternatives()?;
        allowance.spend(Expense::passing(parser.steps.len() as u64 * STEP_BYTES));
        // Each operator of the pattern may have moved all the steps before it.
        allowance.spend_product(parser.steps.len(), text.len().min(STEPS_MAX));

        // Only a closing parenthesis stops the parser before the end.
        if parser.at < parser.letters.len() {
            return Err("Unmatched ) or \\)".to_owned());
        }

        parser
            .steps
            .extend([Instruction::Save(1), Instruction::Done]);
        Ok(Self {
            steps: parser.steps,
            ignores_case: flags.ignores_case,
        })
    }

    pub(super) fn is_match(&self, text: &str, allowance: &Allowance) -> bool {
        self.find(text, 0, allowance).is_some()
    }

    /// The first match from a byte on. None also if the allowance ends.
    pub(super) fn find(&self, text: &str, from: usize, allowance: &Allowance) -> Option<Captures> {
        // The character before decides whether a word begins.
        let start = text.floor_char_boundary(from.saturating_sub(1));
        let rest = &text[start..];

        if !self.pay_for_search(rest.len(), allowance) {
            return None;
        }

        // Each character with its byte offset. The last entry stands for the end of the text.
        let letters: Vec<(usize, char)> = rest
            .char_indices()
            .map(|(at, letter)| (start + at, letter))
            .chain([(text.len(), '\0')])
            .collect();
        let first = letters.iter().position(|(at, _)| *at >= from)?;
        let mut search = RegexSearch {
            regex: self,
            letters: &letters,
            visited: vec![false; self.steps.len() * letters.len()],
            slots: Vec::new(),
            backtrack: Vec::new(),
            allowance,
        };

        (first..letters.len())
            .take_while(|_| allowance.can_continue())
            .find_map(|start| search.match_at(start))
    }

    /// Pays for the tables of a search: the characters of the text, and a flag for each step at
    /// each of them. Returns false if they are too large, or the allowance ends.
    fn pay_for_search(&self, text_bytes: usize, allowance: &Allowance) -> bool {
        let state_count = self.steps.len() as u64 * (text_bytes as u64 + 1);
        if state_count > WORK_MAX {
            allowance.refuse("stopped: the line is too long for this regular expression");
        }
        allowance.spend(Expense::work(text_bytes as u64 / 2 + state_count / 64 + 1))
    }

    fn fold_case(&self, letter: char) -> char {
        if self.ignores_case {
            letter.to_lowercase().next().unwrap_or(letter)
        } else {
            letter
        }
    }

    /// Whether an instruction consumes this character.
    fn accepts(&self, instruction: &Instruction, letter: char) -> bool {
        match instruction {
            Instruction::Letter(expected) => self.fold_case(*expected) == self.fold_case(letter),
            Instruction::Any => true,
            Instruction::Class(class_text) => self.class_accepts(class_text, letter),
            _ => false,
        }
    }

    fn class_accepts(&self, class_text: &[char], letter: char) -> bool {
        let is_negated = is_negated_class(class_text);
        let lists =
            |letter| scan_class(class_text, is_negated, letter).is_some_and(|scan| scan.is_listed);

        let mut is_listed = lists(letter);
        if self.ignores_case {
            is_listed |= letter.to_lowercase().any(lists) || letter.to_uppercase().any(lists);
        }
        is_listed != is_negated
    }
}

/// Whether a class starts with `[^`. Unlike in a pattern of the shell, `!` is an ordinary member.
fn is_negated_class(class_text: &[char]) -> bool {
    class_text.get(1) == Some(&'^')
}

/// A search for a pattern in one text.
struct RegexSearch<'s> {
    regex: &'s Regex,
    /// The characters with their byte offsets, and a last entry for the end of the text.
    letters: &'s [(usize, char)],
    /// Whether a step has been tried at a character. A second try could find nothing new.
    visited: Vec<bool>,
    /// The byte offsets that [`Instruction::Save`] has recorded.
    slots: Vec<Option<usize>>,
    backtrack: Vec<RegexBacktrack>,
    allowance: &'s Allowance,
}

impl RegexSearch<'_> {
    /// The match that begins at a character.
    fn match_at(&mut self, start: usize) -> Option<Captures> {
        self.slots.clear();
        self.backtrack
            .push(RegexBacktrack::Try { step: 0, at: start });

        while self.allowance.can_continue() {
            match self.backtrack.pop()? {
                RegexBacktrack::Try { step, at } => {
                    if self.follow_path(step, at) {
                        return Some(self.captures());
                    }
                }
                RegexBacktrack::Restore { slot, offset } => self.slots[slot] = offset,
            }
        }
        None
    }

    /// Runs the program from a step at a character, and leaves the alternatives on the backtracking
    /// stack. Returns whether it has reached the end of the program.
    fn follow_path(&mut self, mut step: usize, mut at: usize) -> bool {
        let regex = self.regex;
        let end = self.letters.len() - 1;

        while self.visit(step, at) {
            let instruction = &regex.steps[step];
            let (offset, letter) = self.letters[at];
            step += 1;

            match instruction {
                Instruction::Letter(_) | Instruction::Any | Instruction::Class(_) => {
                    if at == end || !regex.accepts(instruction, letter) {
                        return false;
                    }
                    at += 1;
                }
                Instruction::Anchor(anchor) => {
                    if !self.anchor_holds(*anchor, at) {
                        return false;
                    }
                }
                Instruction::Save(slot) => self.save(*slot, offset),
                Instruction::Split(first, second) => {
                    self.backtrack
                        .push(RegexBacktrack::Try { step: *second, at });
                    step = *first;
                }
                Instruction::Jump(target) => step = *target,
                Instruction::Done => return true,
            }
        }
        false
    }

    /// Pays for a step at a character. False if it was tried before, or the allowance ends.
    fn visit(&mut self, step: usize, at: usize) -> bool {
        let state = step * self.letters.len() + at;
        let was_visited = std::mem::replace(&mut self.visited[state], true);
        let stack_bytes = self.backtrack.len().saturating_mul(BACKTRACK_BYTES);

        !was_visited
            && self.allowance.spend(self.regex.steps[step].work())
            && self.allowance.fits(stack_bytes)
    }

    /// Whether an anchor matches just before the character `at`.
    fn anchor_holds(&self, anchor: RegexAnchor, at: usize) -> bool {
        let is_in_word = |at: usize| {
            let (_, letter) = self.letters[at];
            letter.is_alphanumeric() || letter == '_'
        };
        let follows_word = || at > 0 && is_in_word(at - 1);

        match anchor {
            RegexAnchor::Start => at == 0,
            RegexAnchor::End => at == self.letters.len() - 1,
            RegexAnchor::WordBoundary => is_in_word(at) != follows_word(),
            RegexAnchor::WordStart => is_in_word(at) && !follows_word(),
            RegexAnchor::WordEnd => !is_in_word(at) && follows_word(),
        }
    }

    fn save(&mut self, slot: usize, offset: usize) {
        if self.slots.len() <= slot {
            self.slots.resize(slot + 1, None);
        }
        let previous = self.slots[slot].replace(offset);
        self.backtrack.push(RegexBacktrack::Restore {
            slot,
            offset: previous,
        });
    }

    fn captures(&self) -> Captures {
        self.slots
            .chunks(2)
            .map(|group| match *group {
                [Some(start), Some(end)] => Some((start, end)),
                _ => None,
            })
            .collect()
    }
}

struct RegexParser {
    letters: Vec<char>,
    at: usize,
    is_extended: bool,
    groups: usize,
    depth: u32,
    steps: Vec<Instruction>,
}

impl RegexParser {
    /// Consumes an operator. In the basic syntax, it is written with a backslash.
    fn eat(&mut self, operator: char) -> bool {
        let rest = &self.letters[self.at.min(self.letters.len())..];
        let length = match (self.is_extended, rest) {
            (true, [letter, ..]) if *letter == operator => 1,
            (false, ['\\', letter, ..]) if *letter == operator => 2,
            _ => return false,
        };
        self.at += length;
        true
    }

    /// Whether an operator comes next. Consumes nothing.
    fn sees(&mut self, operator: char) -> bool {
        let at = self.at;
        let is_next = self.eat(operator);
        self.at = at;
        is_next
    }

    /// Compiles `A|B|...`. Each alternative but the last gets a split before it, which falls back
    /// on the next alternative, and a jump to the end after it.
    fn alternatives(&mut self) -> Result<(), String> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err("nested too deeply".to_owned());
        }

        let mut jumps_to_end = Vec::new();
        loop {
            let from = self.steps.len();
            self.sequence(from)?;
            if !self.eat('|') {
                break;
            }
            if self.steps.len() > STEPS_MAX {
                return Err(TOO_LONG.to_owned());
            }

            // Inserting the split moves the end of this alternative by one step.
            let jump_at = self.steps.len() + 1;
            let next_alternative = jump_at + 1;
            self.insert(from, Instruction::Split(from + 1, next_alternative));

            // The target of the jump is filled in below, once the end is known.
            jumps_to_end.push(jump_at);
            self.steps.push(Instruction::Jump(0));
        }

        let end = self.steps.len();
        for at in jumps_to_end {
            self.steps[at] = Instruction::Jump(end);
        }
        self.depth -= 1;
        Ok(())
    }

    fn sequence(&mut self, first: usize) -> Result<(), String> {
        while self.at < self.letters.len() && !self.sees('|') && !self.sees(')') {
            if self.steps.len() > STEPS_MAX {
                return Err(TOO_LONG.to_owned());
            }
            let from = self.steps.len();
            self.atom(from == first)?;
            self.repeat(from)?;
        }
        Ok(())
    }

    fn atom(&mut self, is_first: bool) -> Result<(), String> {
        if self.eat('(') {
            return self.group();
        }

        let letter = self.letters[self.at];
        self.at += 1;
        // In the basic syntax, `^` and `$` are special only at the ends of an alternative.
        let is_last = self.at == self.letters.len() || self.sees(')') || self.sees('|');
        let step = match letter {
            '.' => Instruction::Any,
            '^' if self.is_extended || is_first => Instruction::Anchor(RegexAnchor::Start),
            '$' if self.is_extended || is_last => Instruction::Anchor(RegexAnchor::End),
            '[' => {
                let rest = &self.letters[self.at - 1..];
                // Only the length of the class matters here, so any character will do.
                let scan = scan_class(rest, is_negated_class(rest), 'x').ok_or("Unmatched [")?;
                let class_text = rest[..scan.length].to_vec();
                self.at += scan.length - 1;
                Instruction::Class(class_text)
            }
            '\\' => self.escape()?,
            letter => Instruction::Letter(letter),
        };
        self.steps.push(step);
        Ok(())
    }

    /// Compiles what follows an opening parenthesis.
    fn group(&mut self) -> Result<(), String> {
        let group = self.groups;
        self.groups += 1;

        self.steps.push(Instruction::Save(group * 2));
        self.alternatives()?;
        if !self.eat(')') {
            return Err("Unmatched ( or \\(".to_owned());
        }
        self.steps.push(Instruction::Save(group * 2 + 1));
        Ok(())
    }

    /// Reads what follows a backslash.
    fn escape(&mut self) -> Result<Instruction, String> {
        let escaped = *self.letters.get(self.at).ok_or("Trailing backslash")?;
        self.at += 1;

        let class_of = |text: &str| Instruction::Class(text.chars().collect());
        Ok(match escaped {
            '<' => Instruction::Anchor(RegexAnchor::WordStart),
            '>' => Instruction::Anchor(RegexAnchor::WordEnd),
            'b' => Instruction::Anchor(RegexAnchor::WordBoundary),
            'w' => class_of("[_[:alnum:]]"),
            'W' => class_of("[^_[:alnum:]]"),
            's' => class_of("[[:space:]]"),
            'S' => class_of("[^[:space:]]"),
            'd' => class_of("[0-9]"),
            'n' => Instruction::Letter('\n'),
            't' => Instruction::Letter('\t'),
            '1'..='9' => return Err("back-references are not simulated".to_owned()),
            other => Instruction::Letter(other),
        })
    }

    /// Applies `*`, `+`, `?` and `{...}` to the steps from `from` on.
    fn repeat(&mut self, from: usize) -> Result<(), String> {
        loop {
            let end = self.steps.len();
            if end > STEPS_MAX {
                return Err(TOO_LONG.to_owned());
            }

            if self.letters.get(self.at) == Some(&'*') {
                self.at += 1;
                self.insert(from, Instruction::Split(from + 1, end + 2));
                self.steps.push(Instruction::Jump(from));
            } else if self.eat('+') {
                self.steps.push(Instruction::Split(from, end + 1));
            } else if self.eat('?') {
                self.insert(from, Instruction::Split(from + 1, end + 1));
            } else if self.eat('{') {
                let (min, max) = self.bounds()?;
                self.unroll(from, min, max)?;
            } else {
                return Ok(());
            }
        }
    }

    /// Reads the minimum and the maximum of `{2}`, `{2,}` or `{2,4}`, after the opening brace.
    fn bounds(&mut self) -> Result<(u64, Option<u64>), String> {
        let rest = &self.letters[self.at..];
        let length = rest
            .iter()
            .position(|letter| matches!(letter, '}' | '\\'))
            .ok_or("Unmatched {")?;
        let text: String = rest[..length].iter().collect();
        self.at += length;
        if !self.eat('}') {
            return Err("Unmatched {".to_owned());
        }

        let (min, max) = text.split_once(',').unwrap_or((&text, &text));
        let min = min.trim().parse().unwrap_or(0);
        let max = match max {
            "" => None,
            digits => Some(digits.trim().parse().map_err(|_| "Invalid content of {}")?),
        };
        Ok((min, max))
    }

    /// Replaces the steps from `from` on by `min` copies, and optional copies up to `max`. Without
    /// a maximum, there is one optional copy that loops.
    fn unroll(&mut self, from: usize, min: u64, max: Option<u64>) -> Result<(), String> {
        let unit = self.steps.split_off(from);
        let copies = max.unwrap_or(min.saturating_add(1)).max(min);
        if (unit.len().max(1) as u64).saturating_mul(copies) > STEPS_MAX as u64 {
            return Err(TOO_LONG.to_owned());
        }

        for _ in 0..min {
            self.append(&unit, from);
        }
        for _ in min..copies {
            let split_at = self.steps.len();
            let copy_end = split_at + 1 + unit.len();
            if max.is_some() {
                self.steps.push(Instruction::Split(split_at + 1, copy_end));
                self.append(&unit, from);
            } else {
                self.steps
                    .push(Instruction::Split(split_at + 1, copy_end + 1));
                self.append(&unit, from);
                self.steps.push(Instruction::Jump(split_at));
            }
        }
        Ok(())
    }

    /// Inserts a step, and adjusts the jump targets of the steps after it.
    fn insert(&mut self, at: usize, step: Instruction) {
        let later_steps = self.steps.split_off(at);
        self.steps.push(step);
        self.append(&later_steps, at);
    }

    /// Appends steps that were compiled to begin at `old_start`.
    fn append(&mut self, steps: &[Instruction], old_start: usize) {
        let new_start = self.steps.len();
        self.steps
            .extend(steps.iter().map(|step| shifted(step, old_start, new_start)));
    }
}

/// A copy of a step for a program that moved: targets from `from` on now begin at `to`.
fn shifted(step: &Instruction, from: usize, to: usize) -> Instruction {
    let moved = |target: usize| {
        if target >= from {
            target - from + to
        } else {
            target
        }
    };
    match step {
        Instruction::Split(first, second) => Instruction::Split(moved(*first), moved(*second)),
        Instruction::Jump(target) => Instruction::Jump(moved(*target)),
        step => step.clone(),
    }
}
