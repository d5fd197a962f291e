//! Variables in strings: `$NAME`, `${NAME:-default}`, `${NAME:?message}`.
//!
//! Upstream: docker/cli `cli/compose/template/template.go`, including its quirks: operators are
//! searched in the whole body, even in a message; `$NAME-x` without braces has a default, too; and
//! a valid variable after an error hides the error.

use std::ops::Range;

/// A text whose valid variables are replaced.
pub(super) struct ExpandedText {
    pub(super) text: String,
    /// Why docker refuses the text, if it does.
    pub(super) error: Option<SubstitutionError>,
}

pub(super) enum SubstitutionError {
    /// A `$` begins no valid substitution.
    Syntax,
    /// A required variable, as in `${NAME:?}`, has no value.
    Missing { message: String },
}

/// Replaces the variables in a text. The error is the invalid part.
pub(super) fn substitute<'v>(
    template: &str,
    variable: &impl Fn(&str) -> Option<&'v str>,
) -> Result<String, String> {
    let ExpandedText { text, error } = expand(template, variable, &mut |_, _| {});
    match error {
        None => Ok(text),
        Some(SubstitutionError::Syntax) => Err(template.to_owned()),
        Some(SubstitutionError::Missing { message }) => Err(message),
    }
}

/// Replaces the variables in a text, and goes on after an error. `on_variable` gets the name of
/// each variable, and where its value or its default is in the result.
pub(super) fn expand<'v>(
    template: &str,
    variable: &impl Fn(&str) -> Option<&'v str>,
    on_variable: &mut dyn FnMut(&str, Range<usize>),
) -> ExpandedText {
    let mut text = String::with_capacity(template.len());
    let mut error = None;
    let mut unread = template;

    while let Some(at) = unread.find('$') {
        text.push_str(&unread[..at]);
        unread = &unread[at + 1..];
        if let Some(after) = unread.strip_prefix('$') {
            text.push('$');
            unread = after;
            continue;
        }

        let Some((body, after)) = split_substitution(unread) else {
            error = Some(SubstitutionError::Syntax);
            continue;
        };
        unread = after;

        let start = text.len();
        match value(body, variable) {
            Ok(value) => {
                // As in docker, a valid variable hides an earlier error.
                error = None;
                text.push_str(&value);
            }
            Err(message) => error = Some(SubstitutionError::Missing { message }),
        }
        let name = body.split([':', '-', '?']).next().unwrap_or_default();
        on_variable(name, start..text.len());
    }

    text.push_str(unread);
    ExpandedText { text, error }
}

/// Splits the text after a `$` into the body of a substitution, without braces, and what follows.
pub(super) fn split_substitution(text: &str) -> Option<(&str, &str)> {
    let Some(inside) = text.strip_prefix('{') else {
        return Some(text.split_at(body(text)?.len()));
    };
    let (body, after) = inside.split_at(body(inside)?.len());
    Some((body, after.strip_prefix('}')?))
}

/// A name, optionally with an operator and its operand, up to a closing brace.
fn body(text: &str) -> Option<&str> {
    let is_first = |c: char| c.is_ascii_alphabetic() || c == '_';
    if !text.starts_with(is_first) {
        return None;
    }

    let name_length = text
        .find(|c: char| !c.is_ascii_alphanumeric() && c != '_')
        .unwrap_or(text.len());
    let after = &text[name_length..];
    let operator = after.strip_prefix(':').unwrap_or(after);
    if operator.starts_with(['-', '?']) {
        let end = after.find('}').unwrap_or(after.len());
        return Some(&text[..name_length + end]);
    }
    Some(&text[..name_length])
}

/// The value of a substitution, or the error for a missing variable.
fn value<'v>(body: &str, variable: &impl Fn(&str) -> Option<&'v str>) -> Result<String, String> {
    let or_empty = |value: Option<&str>| value.unwrap_or_default().to_owned();
    if let Some((name, default)) = body.split_once(":-") {
        let given = variable(name).filter(|value| !value.is_empty());
        return Ok(given.unwrap_or(default).to_owned());
    }
    if let Some((name, default)) = body.split_once('-') {
        return Ok(variable(name).unwrap_or(default).to_owned());
    }

    for (operator, may_be_empty) in [(":?", false), ("?", true)] {
        let Some((name, message)) = body.split_once(operator) else {
            continue;
        };
        let given = variable(name);
        if given.is_none_or(|value| value.is_empty() && !may_be_empty) {
            return Err(format!(
                "required variable {name} is missing a value: {message}"
            ));
        }
        return Ok(or_empty(given));
    }
    Ok(or_empty(variable(body)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variables_are_put_in_as_docker_does() {
        let variable = |name: &str| match name {
            "A" => Some("aa"),
            "EMPTY" => Some(""),
            _ => None,
        };
        let check = |template: &str, want: Result<&str, &str>| {
            let got = substitute(template, &variable);
            let got = got.as_deref().map_err(String::as_str);
            assert_eq!(got, want, "{template}");
        };
        check("app:1", Ok("app:1"));
        check("$A ${A} $B|${B}|", Ok("aa aa ||"));
        check("${B:-d} ${EMPTY:-d} ${EMPTY-d} ${B-d}", Ok("d d  d"));
        check("$$A $${A}", Ok("$A ${A}"));
        // Without braces, the operand is the whole rest of the string.
        check("$A-web:1/$B/x", Ok("aa"));
        check("$B-web:1/$A/x", Ok("web:1/$A/x"));
        // A hyphen in an error message turns its rest into a default.
        check("${B:?a-b}", Ok("b"));
        check("${A:-${B}}", Ok("aa}"));
        check(
            "${B:?must set}",
            Err("required variable B is missing a value: must set"),
        );
        check(
            "${EMPTY:?must set}",
            Err("required variable EMPTY is missing a value: must set"),
        );
        check("${EMPTY?must set}", Ok(""));
        check("a$-b", Err("a$-b"));
        check("${}", Err("${}"));
        check("${1x", Err("${1x"));
        check("${A", Err("${A"));
        check("cost: 5$", Err("cost: 5$"));
        // A valid variable after an error hides the error.
        check("${1x$A", Ok("{1xaa"));
    }
}
