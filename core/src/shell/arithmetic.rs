//! `$((...))`: integer arithmetic as in C (POSIX.1 2.6.4).

use super::state::Shell;
use crate::base::classified::Classified;

/// Operators with their precedence, longer ones first.
const OPERATORS: [(&str, u8); 18] = [
    ("||", 1),
    ("&&", 2),
    ("==", 6),
    ("!=", 6),
    ("<=", 7),
    (">=", 7),
    ("<<", 8),
    (">>", 8),
    ("|", 3),
    ("^", 4),
    ("&", 5),
    ("<", 7),
    (">", 7),
    ("+", 9),
    ("-", 9),
    ("*", 10),
    ("/", 10),
    ("%", 10),
];
/// The precedence below that of all operators, at which a whole expression is read.
const LOWEST_PRECEDENCE: u8 = 0;
/// Unary operators bind more tightly than all of [`OPERATORS`].
const UNARY_PRECEDENCE: u8 = 11;
/// The maximum nesting of parentheses.
const DEPTH_MAX: u32 = 32;
/// What bash accepts after an operand, beyond the operators that are simulated.
const UNSUPPORTED: [&str; 11] = [
    "**", ",", "#", "[", "/=", "%=", "<<=", ">>=", "&=", "|=", "^=",
];

/// The value of an expression. Assignments change the variables.
pub(super) fn value(text: &str, shell: &mut Shell) -> Result<i64, Classified> {
    let mut parser = ArithmeticParser {
        rest: text,
        shell,
        depth: 0,
        is_skipping: false,
    };
    let value = parser.expression(LOWEST_PRECEDENCE)?;
    match parser.rest.trim_start() {
        "" => Ok(value),
        rest => Err(format!("arithmetic syntax error near `{rest}'").into()),
    }
}

struct ArithmeticParser<'r> {
    rest: &'r str,
    shell: &'r mut Shell,
    depth: u32,
    /// Whether the current operand is only parsed, because `&&`, `||` or `?:` does not need it.
    is_skipping: bool,
}

impl ArithmeticParser<'_> {
    fn eat(&mut self, token: &str) -> bool {
        let rest = self.rest.trim_start();
        let after = rest.strip_prefix(token);
        self.rest = after.unwrap_or(rest);
        after.is_some()
    }

    /// Evaluates an expression whose operators bind more tightly than `outer_precedence`.
    fn expression(&mut self, outer_precedence: u8) -> Result<i64, Classified> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(Classified::unsupported(
                "arithmetic expression: nested too deeply".to_owned(),
            ));
        }

        let mut value = self.operand()?;
        while let Some((sign, precedence)) = self.peek_operator()?
            && precedence > outer_precedence
        {
            self.eat(sign);
            let needs_right = match sign {
                "&&" => value != 0,
                "||" => value == 0,
                _ => true,
            };
            let right = self.expression_if(needs_right, precedence)?;
            // A skipped operand must not fail, as the division in `n && 4 / n` could.
            if !self.is_skipping {
                value = apply_binary(value, sign, right)?;
            }
        }

        // `?:` binds least tightly, so its condition is a whole expression.
        if outer_precedence == LOWEST_PRECEDENCE && self.eat("?") {
            value = self.conditional(value)?;
        }

        self.depth -= 1;
        Ok(value)
    }

    /// Evaluates an expression if it is needed. Otherwise skips it, and its value means nothing.
    fn expression_if(&mut self, is_needed: bool, outer_precedence: u8) -> Result<i64, Classified> {
        let was_skipping = self.is_skipping;
        self.is_skipping |= !is_needed;
        let value = self.expression(outer_precedence);
        self.is_skipping = was_skipping;
        value
    }

    /// The binary operator that comes next, with its precedence.
    fn peek_operator(&self) -> Result<Option<(&'static str, u8)>, Classified> {
        let rest = self.rest.trim_start();
        if let Some(sign) = UNSUPPORTED.iter().find(|sign| rest.starts_with(**sign)) {
            return Err(Classified::unsupported(format!(
                "`{sign}` in arithmetic is not simulated"
            )));
        }

        Ok(OPERATORS
            .iter()
            .find(|(sign, _)| rest.starts_with(sign))
            .copied())
    }

    /// Evaluates what follows the `?` of `condition ? a : b`.
    fn conditional(&mut self, condition: i64) -> Result<i64, Classified> {
        let if_true = self.expression_if(condition != 0, LOWEST_PRECEDENCE)?;
        if !self.eat(":") {
            return Err("arithmetic syntax error: `?` without its `:`"
                .to_owned()
                .into());
        }
        let if_false = self.expression_if(condition == 0, LOWEST_PRECEDENCE)?;

        Ok(if condition == 0 { if_false } else { if_true })
    }

    fn operand(&mut self) -> Result<i64, Classified> {
        if self.eat("(") {
            let value = self.expression(LOWEST_PRECEDENCE)?;
            if !self.eat(")") {
                return Err("arithmetic syntax error: `(` without its `)`"
                    .to_owned()
                    .into());
            }
            Ok(value)
        } else if self.eat_before_name("++") {
            self.increment(1)
        } else if self.eat_before_name("--") {
            self.increment(-1)
        } else if self.eat("-") {
            Ok(self.expression(UNARY_PRECEDENCE)?.wrapping_neg())
        } else if self.eat("+") {
            self.expression(UNARY_PRECEDENCE)
        } else if self.eat("!") {
            Ok(i64::from(self.expression(UNARY_PRECEDENCE)? == 0))
        } else if self.eat("~") {
            Ok(!self.expression(UNARY_PRECEDENCE)?)
        } else {
            self.number_or_variable()
        }
    }

    /// Consumes a token only if the name of a variable follows it: `--1` has two signs.
    fn eat_before_name(&mut self, token: &str) -> bool {
        let starts_name = |letter: char| letter.is_ascii_alphabetic() || letter == '_';
        let after = self.rest.trim_start().strip_prefix(token);
        after.is_some_and(|after| after.starts_with(starts_name)) && self.eat(token)
    }

    /// Adds `step` to the variable that comes next, and returns its new value.
    fn increment(&mut self, step: i64) -> Result<i64, Classified> {
        let (name, after) = split_word(self.rest);
        self.rest = after;

        let new = self.variable(name)?.wrapping_add(step);
        self.assign(name, new);
        Ok(new)
    }

    fn number_or_variable(&mut self) -> Result<i64, Classified> {
        let rest = self.rest.trim_start();
        let (word, after) = split_word(rest);
        self.rest = after;

        if word.starts_with(|letter: char| letter.is_ascii_digit()) || word.is_empty() {
            return parse_number(word).ok_or_else(|| {
                let near = if word.is_empty() { rest } else { word };
                format!("arithmetic syntax error near `{near}'").into()
            });
        }
        self.variable(word)
    }

    /// Evaluates a variable, and the assignment operator after it if there is one.
    fn variable(&mut self, name: &str) -> Result<i64, Classified> {
        let old = match self.shell.value(name).unwrap_or_default().trim() {
            "" => 0,
            text => parse_number(text).ok_or_else(|| format!("{name}: `{text}' is no number"))?,
        };

        // A postfix operator yields the old value.
        for (sign, step) in [("++", 1), ("--", -1)] {
            if self.eat(sign) {
                self.assign(name, old.wrapping_add(step));
                return Ok(old);
            }
        }

        let is_comparison = self.rest.trim_start().starts_with("==");
        let new = if !is_comparison && self.eat("=") {
            self.expression(LOWEST_PRECEDENCE)?
        } else if self.eat("+=") {
            old.wrapping_add(self.expression(LOWEST_PRECEDENCE)?)
        } else if self.eat("-=") {
            old.wrapping_sub(self.expression(LOWEST_PRECEDENCE)?)
        } else if self.eat("*=") {
            old.wrapping_mul(self.expression(LOWEST_PRECEDENCE)?)
        } else {
            return Ok(old);
        };
        self.assign(name, new);
        Ok(new)
    }

    fn assign(&mut self, name: &str, value: i64) {
        if !self.is_skipping {
            self.shell.set(name, value.to_string());
        }
    }
}

/// Splits a text after the name or number that it starts with.
fn split_word(text: &str) -> (&str, &str) {
    let end = text.find(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
    text.split_at(end.unwrap_or(text.len()))
}

/// Applies one of [`OPERATORS`].
fn apply_binary(left: i64, sign: &str, right: i64) -> Result<i64, Classified> {
    Ok(match sign {
        "||" => i64::from(left != 0 || right != 0),
        "&&" => i64::from(left != 0 && right != 0),
        "==" => i64::from(left == right),
        "!=" => i64::from(left != right),
        "<=" => i64::from(left <= right),
        ">=" => i64::from(left >= right),
        "<" => i64::from(left < right),
        ">" => i64::from(left > right),
        "<<" => left.wrapping_shl(shift_bits(right)),
        ">>" => left.wrapping_shr(shift_bits(right)),
        "|" => left | right,
        "^" => left ^ right,
        "&" => left & right,
        "+" => left.wrapping_add(right),
        "-" => left.wrapping_sub(right),
        "*" => left.wrapping_mul(right),
        "/" | "%" if right == 0 => return Err("division by zero".to_owned().into()),
        "/" => left.wrapping_div(right),
        _ => left.wrapping_rem(right),
    })
}

/// The number of bits to shift by: only the lowest six bits of the operand count, as on x86-64.
fn shift_bits(number: i64) -> u32 {
    u32::try_from(number & 63).unwrap_or(0)
}

/// Parses a decimal, hexadecimal or octal number, as C writes them.
fn parse_number(text: &str) -> Option<i64> {
    let (text, is_negative) = match text.strip_prefix('-') {
        Some(text) => (text, true),
        None => (text, false),
    };

    let value = if let Some(digits) = text.strip_prefix("0x") {
        i64::from_str_radix(digits, 16)
    } else if text.len() > 1 && text.starts_with('0') {
        i64::from_str_radix(text, 8)
    } else {
        text.parse()
    };
    value
        .ok()
        .map(|value| if is_negative { -value } else { value })
}
