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
/// The maximum nesting of parentheses.
const DEPTH_MAX: u32 = 32;
/// What bash accepts after an operand, beyond the operators that are simulated.
const UNSUPPORTED: [&str; 11] = [
    "**", ",", "#", "[", "/=", "%=", "<<=", ">>=", "&=", "|=", "^=",
];

/// The value of an expression. Assignments change the variables.
pub(super) fn value(text: &str, shell: &mut Shell) -> Result<i64, Classified> {
    let mut reader = ArithmeticParser {
        rest: text,
        shell,
        depth: 0,
    };
    let value = reader.expression(0)?;
    match reader.rest.trim_start() {
        "" => Ok(value),
        rest => Err(format!("arithmetic syntax error near `{rest}'").into()),
    }
}

struct ArithmeticParser<'r> {
    rest: &'r str,
    shell: &'r mut Shell,
    depth: u32,
}

impl ArithmeticParser<'_> {
    fn eat(&mut self, token: &str) -> bool {
        let rest = self.rest.trim_start();
        let after = rest.strip_prefix(token);
        self.rest = after.unwrap_or(rest);
        after.is_some()
    }

    fn expression(&mut self, least: u8) -> Result<i64, Classified> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(Classified::unsupported(
                "arithmetic expression: nested too deeply".to_owned(),
            ));
        }
        let mut left = self.operand()?;
        loop {
            let rest = self.rest.trim_start();
            if let Some(sign) = UNSUPPORTED.iter().find(|sign| rest.starts_with(**sign)) {
                return Err(Classified::unsupported(format!(
                    "`{sign}` in arithmetic is not simulated"
                )));
            }

            let found = OPERATORS.iter().find(|(sign, _)| rest.starts_with(sign));
            let Some(&(sign, strength)) = found.filter(|(_, strength)| *strength > least) else {
                break;
            };
            self.eat(sign);
            let right = self.expression(strength)?;
            left = match sign {
                "||" => i64::from(left != 0 || right != 0),
                "&&" => i64::from(left != 0 && right != 0),
                "==" => i64::from(left == right),
                "!=" => i64::from(left != right),
                "<=" => i64::from(left <= right),
                ">=" => i64::from(left >= right),
                "<" => i64::from(left < right),
                ">" => i64::from(left > right),
                "<<" => left.wrapping_shl(bits(right)),
                ">>" => left.wrapping_shr(bits(right)),
                "|" => left | right,
                "^" => left ^ right,
                "&" => left & right,
                "+" => left.wrapping_add(right),
                "-" => left.wrapping_sub(right),
                "*" => left.wrapping_mul(right),
                _ if right == 0 => return Err("division by zero".to_owned().into()),
                "/" => left.wrapping_div(right),
                _ => left.wrapping_rem(right),
            };
        }
        if least == 0 && self.eat("?") {
            let yes = self.expression(0)?;
            if !self.eat(":") {
                return Err("arithmetic syntax error: `?` without its `:`"
                    .to_owned()
                    .into());
            }
            let no = self.expression(0)?;
            left = if left != 0 { yes } else { no };
        }
        self.depth -= 1;
        Ok(left)
    }

    fn operand(&mut self) -> Result<i64, Classified> {
        if self.eat("(") {
            let value = self.expression(0)?;
            if self.eat(")") {
                return Ok(value);
            }
            return Err("arithmetic syntax error: `(` without its `)`"
                .to_owned()
                .into());
        }
        for (sign, apply) in [
            ("-", i64::wrapping_neg as fn(i64) -> i64),
            ("+", |value| value),
            ("!", |value| i64::from(value == 0)),
            ("~", |value| !value),
        ] {
            if self.eat(sign) {
                return self.expression(11).map(apply);
            }
        }
        let rest = self.rest.trim_start();
        let end = rest.find(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
        let (word, after) = rest.split_at(end.unwrap_or(rest.len()));
        self.rest = after;
        if word.starts_with(|letter: char| letter.is_ascii_digit()) || word.is_empty() {
            return number(word).ok_or_else(|| {
                let near = if word.is_empty() { rest } else { word };
                format!("arithmetic syntax error near `{near}'").into()
            });
        }
        let text = self.shell.value(word).unwrap_or_default().trim();
        let own = if text.is_empty() {
            Some(0)
        } else {
            number(text)
        };
        let own = own.ok_or_else(|| format!("{word}: `{text}' is no number"))?;
        let after = self.rest.trim_start();
        let step = ["++", "--"]
            .into_iter()
            .find(|sign| after.starts_with(sign));
        let new = if let Some(sign) = step {
            self.eat(sign);
            own.wrapping_add(if sign == "++" { 1 } else { -1 })
        } else if after.starts_with('=') && !after.starts_with("==") {
            self.eat("=");
            self.expression(0)?
        } else if let Some(sign) = ["+=", "-=", "*="]
            .iter()
            .find(|sign| after.starts_with(**sign))
        {
            self.eat(sign);
            let by = self.expression(0)?;
            match *sign {
                "+=" => own.wrapping_add(by),
                "-=" => own.wrapping_sub(by),
                _ => own.wrapping_mul(by),
            }
        } else {
            return Ok(own);
        };
        self.shell.set(word, new.to_string());
        Ok(if step.is_some() { own } else { new })
    }
}

/// The number of bits to shift by: only the lowest six bits of the operand count, as on x86-64.
fn bits(number: i64) -> u32 {
    u32::try_from(number & 63).unwrap_or(0)
}

fn number(text: &str) -> Option<i64> {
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
