//! `sed`
//!
//! Supported are the commands s, y, p, d, q, a, i, c and = with line numbers, `$`, `/PATTERN/`,
//! ranges and `!`.

use std::fmt::Write as _;

use super::Io;
use super::regex::Regex;
use crate::base::budget::{Allowance, Expense};
use crate::shell::PathChange;

struct SedCommand {
    from: Option<SedAddress>,
    to: Option<SedAddress>,
    is_negated: bool,
    action: SedAction,
    /// Whether the current line is inside its range.
    is_inside: bool,
}

enum SedAddress {
    Line(usize),
    Last,
    Match(Regex),
}

enum SedAction {
    Substitute {
        regex: Regex,
        text: String,
        /// The first match to replace, and whether all later ones are replaced, too.
        number: usize,
        is_global: bool,
        prints: bool,
    },
    Letters(Vec<char>, Vec<char>),
    Print,
    Delete,
    Quit,
    Number,
    /// `a`, `i`, `c`
    Text(char, String),
}

pub(super) fn sed(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let (script, names) = match io.arguments {
        names if options.has("-e") => (options.values("-e").join("\n"), names),
        [script, names @ ..] => (script.clone(), names),
        [] => return io.refuse("no script is given"),
    };
    let is_extended = options.has("-E");
    let prints = !options.has("-n");
    // With -i each file is edited separately.
    if options.has("-i") {
        let mut code = 0;
        for name in names {
            if !io.pay_for_files() {
                break;
            }
            let path = io.path(name);
            if !io.allows(PathChange::Write, &path) {
                continue;
            }
            let Some(text) = io.read_file(name) else {
                code = 1;
                continue;
            };
            let mut commands = match read(&script, is_extended, io.allowance) {
                Ok(commands) => commands,
                Err(why) => return io.refuse(why),
            };
            let edited = edit(&text, &mut commands, prints, io.allowance);
            io.write_file(&path, edited);
        }
        return code;
    }
    let (text, code) = io.read_joined(names);
    match read(&script, is_extended, io.allowance) {
        Ok(mut commands) => io.out = edit(&text, &mut commands, prints, io.allowance),
        Err(why) => return io.refuse(why),
    }
    code
}

fn edit(text: &str, commands: &mut [SedCommand], prints: bool, allowance: &Allowance) -> String {
    let lines: Vec<&str> = text.lines().collect();
    let mut out = String::new();
    for (index, line) in lines.iter().enumerate() {
        let is_last = index + 1 == lines.len();
        let mut line = (*line).to_owned();
        let (mut is_deleted, mut ends, mut behind) = (false, false, String::new());
        for command in &mut *commands {
            let size = out.len() + behind.len() + line.len();
            if !allowance.spend(Expense::work(4)) || !allowance.fits(size) {
                return String::new();
            }
            if command.applies(index + 1, is_last, &line, allowance) == command.is_negated {
                continue;
            }
            match &command.action {
                SedAction::Substitute {
                    regex,
                    text,
                    number,
                    is_global,
                    prints,
                } => {
                    if let Some(new) = replaced(&line, regex, text, *number, *is_global, allowance)
                    {
                        line = new;
                        if *prints {
                            let _ = writeln!(out, "{line}");
                        }
                    }
                }
                SedAction::Letters(from, to) => {
                    if !allowance.spend_product(line.len(), from.len() + 8) {
                        continue;
                    }
                    let new = line.chars().map(|letter| {
                        let at = from.iter().position(|own| *own == letter);
                        at.and_then(|at| to.get(at)).copied().unwrap_or(letter)
                    });
                    line = new.collect();
                }
                SedAction::Print => {
                    let _ = writeln!(out, "{line}");
                }
                SedAction::Number => {
                    let _ = writeln!(out, "{}", index + 1);
                }
                SedAction::Delete => is_deleted = true,
                SedAction::Quit => ends = true,
                SedAction::Text('i', text) => {
                    let _ = writeln!(out, "{text}");
                }
                SedAction::Text(letter, text) => {
                    let _ = writeln!(behind, "{text}");
                    is_deleted |= *letter == 'c';
                }
            }
            if is_deleted || ends {
                break;
            }
        }
        if prints && !is_deleted {
            let _ = writeln!(out, "{line}");
        }
        out += &behind;
        if ends {
            break;
        }
    }
    // A missing newline at the end stays missing.
    if !text.ends_with('\n') && out.ends_with('\n') {
        out.pop();
    }
    out
}

/// Replaces the matches in a line; `None` if nothing matches.
fn replaced(
    line: &str,
    regex: &Regex,
    text: &str,
    number: usize,
    is_global: bool,
    allowance: &Allowance,
) -> Option<String> {
    let (mut new, mut from, mut copied, mut count) = (String::new(), 0, 0, 0);
    let (mut has_changed, mut last) = (false, None);
    while let Some(found) = regex.find(line, from, allowance) {
        let Some((begin, end)) = found[0] else { break };
        // There is no empty match right after another match.
        let is_real = begin < end || last != Some(begin);
        last = Some(end);
        count += usize::from(is_real);
        if is_real && count >= number {
            has_changed = true;
            new += &line[copied..begin];
            copied = end;
            let mut letters = text.chars();
            allowance.spend(Expense::work(text.len() as u64));
            while let Some(letter) = letters.next().filter(|_| allowance.fits(new.len())) {
                let group = match letter {
                    '&' => 0,
                    '\\' => match letters.next() {
                        Some(digit @ '0'..='9') => digit as usize - '0' as usize,
                        Some('n') => {
                            new.push('\n');
                            continue;
                        }
                        Some('t') => {
                            new.push('\t');
                            continue;
                        }
                        other => {
                            new.extend(other);
                            continue;
                        }
                    },
                    letter => {
                        new.push(letter);
                        continue;
                    }
                };
                if let Some(Some((begin, end))) = found.get(group) {
                    new += &line[*begin..*end];
                }
            }
            if !is_global {
                break;
            }
        }
        // After an empty match, the search continues at the next character.
        let step = line[end..].chars().next().map_or(1, char::len_utf8);
        from = if end > begin { end } else { end + step };
        if from > line.len() {
            break;
        }
    }
    new += &line[copied..];
    allowance.spend(Expense::work(new.len() as u64));
    has_changed.then_some(new)
}

impl SedCommand {
    fn applies(&mut self, number: usize, is_last: bool, line: &str, allowance: &Allowance) -> bool {
        let is_at = |place: &SedAddress| match place {
            SedAddress::Line(own) => *own == number,
            SedAddress::Last => is_last,
            SedAddress::Match(regex) => regex.is_match(line, allowance),
        };
        let Some(from) = &self.from else { return true };
        let Some(to) = &self.to else {
            return is_at(from);
        };
        if self.is_inside {
            self.is_inside = !is_at(to);
            return true;
        }
        let begins = is_at(from);
        let is_over = matches!(to, SedAddress::Line(to) if *to <= number);
        self.is_inside = begins && !is_over;
        begins
    }
}

fn read(script: &str, is_extended: bool, allowance: &Allowance) -> Result<Vec<SedCommand>, String> {
    allowance.spend(Expense::work(script.len() as u64));
    let mut commands = Vec::new();
    let mut rest = script;
    loop {
        rest = rest.trim_start_matches([' ', '\t', '\n', ';', '}']);
        if rest.is_empty() {
            return Ok(commands);
        }
        let from = place(&mut rest, is_extended, allowance)?;
        let mut to = None;
        if let Some(after) = rest.strip_prefix(',') {
            rest = after;
            to = place(&mut rest, is_extended, allowance)?;
        }
        rest = rest.trim_start();
        let is_negated = rest.starts_with('!');
        rest = rest.trim_start_matches(['!', ' ']);
        let letter = rest.chars().next().ok_or("missing command")?;
        rest = &rest[letter.len_utf8()..];
        let action = match letter {
            'p' => SedAction::Print,
            'd' => SedAction::Delete,
            'q' => SedAction::Quit,
            '=' => SedAction::Number,
            'a' | 'i' | 'c' => {
                let (text, after) = rest.split_once('\n').unwrap_or((rest, ""));
                let (text, after) = match text.trim_start().strip_prefix('\\') {
                    // In the POSIX form, the text is on the next line.
                    Some("") => after.split_once('\n').unwrap_or((after, "")),
                    Some(text) => (text, after),
                    None => (text.trim_start(), after),
                };
                rest = after;
                SedAction::Text(letter, text.to_owned())
            }
            's' | 'y' => {
                let separator = rest.chars().next().ok_or("unterminated `s' command")?;
                rest = &rest[separator.len_utf8()..];
                let pattern = until(&mut rest, separator).ok_or("unterminated `s' command")?;
                let text = until(&mut rest, separator).ok_or("unterminated `s' command")?;
                if letter == 'y' {
                    SedAction::Letters(pattern.chars().collect(), text.chars().collect())
                } else {
                    let end = rest.find(|it: char| !it.is_ascii_alphanumeric());
                    let (flags, after) = rest.split_at(end.unwrap_or(rest.len()));
                    rest = after;
                    if let Some(other) = flags.chars().find(|it| !"gpiI0123456789".contains(*it)) {
                        return Err(format!("unknown option to `s': {other}"));
                    }
                    let digits: String = flags.chars().filter(char::is_ascii_digit).collect();
                    SedAction::Substitute {
                        regex: Regex::parse(
                            &pattern,
                            is_extended,
                            flags.contains(['i', 'I']),
                            allowance,
                        )?,
                        text,
                        number: digits.parse().unwrap_or(1),
                        is_global: flags.contains('g'),
                        prints: flags.contains('p'),
                    }
                }
            }
            other => {
                return Err(format!(
                    "`{other}' is not simulated: s, y, p, d, q, a, i, c and = are"
                ));
            }
        };
        commands.push(SedCommand {
            from,
            to,
            is_negated,
            action,
            is_inside: false,
        });
        if !matches!(letter, 'a' | 'i' | 'c')
            && !rest.trim_start_matches(' ').starts_with([';', '\n', '}'])
            && !rest.trim().is_empty()
        {
            return Err("extra characters after command".to_owned());
        }
    }
}

fn place(
    rest: &mut &str,
    is_extended: bool,
    allowance: &Allowance,
) -> Result<Option<SedAddress>, String> {
    if let Some(after) = rest.strip_prefix('$') {
        *rest = after;
        return Ok(Some(SedAddress::Last));
    }
    if let Some(after) = rest.strip_prefix('/') {
        *rest = after;
        let pattern = until(rest, '/').ok_or("unterminated address regex")?;
        return Ok(Some(SedAddress::Match(Regex::parse(
            &pattern,
            is_extended,
            false,
            allowance,
        )?)));
    }
    let end = rest.find(|letter: char| !letter.is_ascii_digit());
    let (digits, after) = rest.split_at(end.unwrap_or(rest.len()));
    *rest = after;
    Ok(digits.parse().ok().map(SedAddress::Line))
}

/// Takes the text before a separator. A backslash escapes the separator.
fn until(rest: &mut &str, separator: char) -> Option<String> {
    let mut text = String::new();
    let mut letters = rest.chars();
    loop {
        match letters.next()? {
            '\\' => match letters.next()? {
                letter if letter == separator => text.push(letter),
                letter => text.extend(['\\', letter]),
            },
            letter if letter == separator => {
                *rest = letters.as_str();
                return Some(text);
            }
            letter => text.push(letter),
        }
    }
}
