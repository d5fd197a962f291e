//! Regular expressions of `grep`, `sed` and `awk` (POSIX.1 9).
//!
//! A pattern is compiled to a small program that tries each instruction at most once per character,
//! so matching takes linear time. The first alternative that matches wins, where POSIX takes the
//! longest. Not supported: back-references in patterns.

use crate::base::budget::{Allowance, Expense};
use crate::shell::pattern::class;

/// The maximum size of a compiled pattern.
const STEPS_MAX: usize = 2_000;
/// The maximum nesting of groups.
const DEPTH_MAX: u32 = 32;
/// The maximum product of the sizes of a pattern and a line.
const WORK_MAX: u64 = 1 << 26;

/// A compiled pattern.
#[derive(Clone, Debug)]
pub(super) struct Regex {
    steps: Vec<Instruction>,
    ignores_case: bool,
}

#[derive(Clone, Debug)]
enum Instruction {
    Letter(char),
    Any,
    Class(Vec<char>),
    Start,
    End,
    /// `\b`, `\<`, `\>`: the start or end of a word.
    Edge,
    Save(usize),
    /// Try the first target, then the second.
    Split(usize, usize),
    Jump(usize),
    Done,
}

/// A backtracking entry.
enum Left {
    /// Continue with a step at a character.
    Try(usize, usize),
    /// Restore the previous position of a group.
    Restore(usize, Option<usize>),
}

/// The byte ranges of the whole match and of its groups.
pub(super) type Captures = Vec<Option<(usize, usize)>>;

impl Regex {
    /// Compiles a pattern, in the extended or the basic syntax.
    pub(super) fn parse(
        text: &str,
        is_extended: bool,
        ignores_case: bool,
        allowance: &Allowance,
    ) -> Result<Self, String> {
        if !allowance.lasts() {
            return Err(String::new());
        }
        let mut reader = RegexParser {
            letters: text.chars().collect(),
            at: 0,
            is_extended,
            groups: 1,
            depth: 0,
            steps: vec![Instruction::Save(0)],
        };
        reader.alternatives()?;
        allowance.spend(Expense::passing(reader.steps.len() as u64 * 32));
        allowance.spend_product(reader.steps.len(), text.len().min(STEPS_MAX));
        if reader.at < reader.letters.len() {
            return Err("Unmatched ) or \\)".to_owned());
        }
        reader
            .steps
            .extend([Instruction::Save(1), Instruction::Done]);
        Ok(Self {
            steps: reader.steps,
            ignores_case,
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
        let size = self.steps.len() as u64 * (rest.len() as u64 + 1);
        if size > WORK_MAX {
            allowance.refuse("stopped: the line is too long for this regular expression");
        }
        if !allowance.spend(Expense::work(rest.len() as u64 / 2 + size / 64 + 1)) {
            return None;
        }
        let letters = rest.char_indices().map(|(at, letter)| (start + at, letter));
        let letters: Vec<(usize, char)> = letters.chain([(text.len(), '\0')]).collect();
        let first = letters.iter().position(|(at, _)| *at >= from)?;
        let mut seen = vec![false; self.steps.len() * letters.len()];
        let mut starts = (first..letters.len()).take_while(|_| allowance.lasts());
        starts.find_map(|start| self.run(&letters, start, &mut seen, allowance))
    }

    fn run(
        &self,
        letters: &[(usize, char)],
        start: usize,
        seen: &mut [bool],
        allowance: &Allowance,
    ) -> Option<Captures> {
        let fold = |letter: char| {
            if self.ignores_case {
                letter.to_lowercase().next().unwrap_or(letter)
            } else {
                letter
            }
        };
        let end = letters.len() - 1;
        let is_of_word = |at: usize| {
            let letter = letters.get(at).map_or('\0', |(_, letter)| *letter);
            letter.is_alphanumeric() || letter == '_'
        };
        let mut saved: Vec<Option<usize>> = Vec::new();
        let mut left = vec![Left::Try(0, start)];
        while let Some(next) = left.pop() {
            let (mut step, mut at) = match next {
                Left::Try(step, at) => (step, at),
                Left::Restore(place, before) => {
                    saved[place] = before;
                    continue;
                }
            };
            loop {
                let place = step * letters.len() + at;
                if std::mem::replace(&mut seen[place], true) {
                    break;
                }
                let size = match &self.steps[step] {
                    Instruction::Class(own) => 1 + own.len() as u64 / 8,
                    _ => 1,
                };
                if !allowance.spend(Expense::work(size))
                    || !allowance.fits(left.len().saturating_mul(8))
                {
                    return None;
                }
                let letter = letters[at].1;
                let is_met = match &self.steps[step] {
                    Instruction::Letter(own) => at < end && fold(*own) == fold(letter),
                    Instruction::Any => at < end,
                    Instruction::Class(own) => {
                        let is_in = |letter| class(own, letter).is_some_and(|(_, is_in)| is_in);
                        at < end && (is_in(letter) || (self.ignores_case && is_in(fold(letter))))
                    }
                    Instruction::Start => at == 0,
                    Instruction::End => at == end,
                    Instruction::Edge => is_of_word(at) != (at > 0 && is_of_word(at - 1)),
                    Instruction::Save(place) => {
                        if saved.len() <= *place {
                            saved.resize(place + 1, None);
                        }
                        left.push(Left::Restore(*place, saved[*place]));
                        saved[*place] = Some(letters[at].0);
                        true
                    }
                    Instruction::Split(first, second) => {
                        left.push(Left::Try(*second, at));
                        step = *first;
                        continue;
                    }
                    Instruction::Jump(to) => {
                        step = *to;
                        continue;
                    }
                    Instruction::Done => {
                        let pairs = saved.chunks(2);
                        let pairs = pairs.map(|pair| Some(((*pair.first()?)?, (*pair.get(1)?)?)));
                        return Some(pairs.collect());
                    }
                };
                if !is_met {
                    break;
                }
                if matches!(
                    self.steps[step],
                    Instruction::Letter(_) | Instruction::Any | Instruction::Class(_)
                ) {
                    at += 1;
                }
                step += 1;
            }
        }
        None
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
            (true, [own, ..]) if *own == operator => 1,
            (false, ['\\', own, ..]) if *own == operator => 2,
            _ => return false,
        };
        self.at += length;
        true
    }

    fn sees(&mut self, operator: char) -> bool {
        let at = self.at;
        let is_next = self.eat(operator);
        self.at = at;
        is_next
    }

    fn alternatives(&mut self) -> Result<(), String> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err("nested too deeply".to_owned());
        }
        let mut ends = Vec::new();
        loop {
            let from = self.steps.len();
            self.sequence(from)?;
            if !self.eat('|') {
                break;
            }
            if self.steps.len() > STEPS_MAX {
                return Err("the pattern is too long".to_owned());
            }
            self.insert(from, Instruction::Split(from + 1, self.steps.len() + 2));
            ends.push(self.steps.len());
            self.steps.push(Instruction::Jump(0));
        }
        let end = self.steps.len();
        for at in ends {
            self.steps[at] = Instruction::Jump(end);
        }
        self.depth -= 1;
        Ok(())
    }

    fn sequence(&mut self, first: usize) -> Result<(), String> {
        while self.at < self.letters.len() && !self.sees('|') && !self.sees(')') {
            if self.steps.len() > STEPS_MAX {
                return Err("the pattern is too long".to_owned());
            }
            let from = self.steps.len();
            self.atom(from == first)?;
            self.repeat(from)?;
        }
        Ok(())
    }

    fn atom(&mut self, is_first: bool) -> Result<(), String> {
        if self.eat('(') {
            let group = self.groups;
            self.groups += 1;
            self.steps.push(Instruction::Save(group * 2));
            self.alternatives()?;
            if !self.eat(')') {
                return Err("Unmatched ( or \\(".to_owned());
            }
            self.steps.push(Instruction::Save(group * 2 + 1));
            return Ok(());
        }
        let letter = self.letters[self.at];
        self.at += 1;
        let next = self.letters.get(self.at).copied();
        let ends = next.is_none() || self.sees(')') || self.sees('|');
        let step = match letter {
            '.' => Instruction::Any,
            '^' if self.is_extended || is_first => Instruction::Start,
            '$' if self.is_extended || ends => Instruction::End,
            '[' => {
                let rest = &self.letters[self.at - 1..];
                let (length, _) = class(rest, 'x').ok_or("Unmatched [")?;
                let own = rest[..length].to_vec();
                self.at += length - 1;
                Instruction::Class(own)
            }
            '\\' => {
                let escaped = next.ok_or("Trailing backslash")?;
                self.at += 1;
                let named = |name: &str| Instruction::Class(name.chars().collect());
                match escaped {
                    'b' | '<' | '>' => Instruction::Edge,
                    'w' => named("[_[:alnum:]]"),
                    'W' => named("[^_[:alnum:]]"),
                    's' => named("[[:space:]]"),
                    'S' => named("[^[:space:]]"),
                    'd' => named("[0-9]"),
                    'n' => Instruction::Letter('\n'),
                    't' => Instruction::Letter('\t'),
                    '1'..='9' => return Err("back-references are not simulated".to_owned()),
                    other => Instruction::Letter(other),
                }
            }
            letter => Instruction::Letter(letter),
        };
        self.steps.push(step);
        Ok(())
    }

    /// Applies `*`, `+`, `?` and `{...}` to the steps from `from` on.
    fn repeat(&mut self, from: usize) -> Result<(), String> {
        loop {
            let end = self.steps.len();
            if end > STEPS_MAX {
                return Err("the pattern is too long".to_owned());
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
                self.bounds(from)?;
            } else {
                return Ok(());
            }
        }
    }

    /// `{2}`, `{2,}`, `{2,4}`
    fn bounds(&mut self, from: usize) -> Result<(), String> {
        let rest = &self.letters[self.at..];
        let length = rest.iter().position(|letter| matches!(letter, '}' | '\\'));
        let length = length.ok_or("Unmatched {")?;
        let text: String = rest[..length].iter().collect();
        self.at += length;
        if !self.eat('}') {
            return Err("Unmatched {".to_owned());
        }
        let (least, most) = text.split_once(',').unwrap_or((&text, &text));
        let least: u64 = least.trim().parse().unwrap_or(0);
        let most = (!most.is_empty()).then(|| most.trim().parse::<u64>());
        let most = most.transpose().map_err(|_| "Invalid content of {}")?;
        let unit = self.steps.split_off(from);
        let count = most.unwrap_or(least.saturating_add(1)).max(least);
        if (unit.len().max(1) as u64).saturating_mul(count) > STEPS_MAX as u64 {
            return Err("the pattern is too long".to_owned());
        }
        for number in 0..count {
            let start = self.steps.len();
            let is_optional = number >= least;
            if is_optional {
                let behind = start + unit.len() + 1 + usize::from(most.is_none());
                self.steps.push(Instruction::Split(start + 1, behind));
            }
            let moved = self.steps.len();
            self.steps
                .extend(unit.iter().map(|step| shifted(step, from, moved)));
            if is_optional && most.is_none() {
                self.steps.push(Instruction::Jump(start));
            }
        }
        Ok(())
    }

    /// Inserts a step, and adjusts the jump targets of the steps after it.
    fn insert(&mut self, at: usize, step: Instruction) {
        let behind = self.steps.split_off(at);
        self.steps.push(step);
        self.steps
            .extend(behind.iter().map(|step| shifted(step, at, at + 1)));
    }
}

/// A copy of a step for a program that moved: targets from `from` on now begin at `to`.
fn shifted(step: &Instruction, from: usize, to: usize) -> Instruction {
    let moved = |place: usize| {
        if place >= from {
            place - from + to
        } else {
            place
        }
    };
    match step {
        Instruction::Split(first, second) => Instruction::Split(moved(*first), moved(*second)),
        Instruction::Jump(place) => Instruction::Jump(moved(*place)),
        step => step.clone(),
    }
}
