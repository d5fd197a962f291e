//! The rules of Traefik's routers: ``Host(`a.example.com`) && (PathPrefix(`/api`) || Path(`/`))``.

use super::route::Matcher;

/// Maximum depth of parentheses.
const DEPTH_MAX: u32 = 16;
/// Maximum number of alternatives; `&&` multiplies them.
const ALTERNATIVE_COUNT_MAX: usize = 256;
/// The matchers that have another name in version 3.
const RENAMED_MATCHERS: [&str; 3] = ["HostHeader", "Headers", "HeadersRegexp"];
/// The matchers that take several values in version 2, and only one in version 3.
const SINGLE_VALUE_MATCHERS: [&str; 5] = ["Host", "HostRegexp", "Method", "Path", "PathPrefix"];

/// Alternatives, each with the conditions that must all hold.
type Alternatives = Vec<Vec<Matcher>>;

/// Reads a rule. What is not understood becomes [`Matcher::Unknown`].
pub(super) fn parse(rule: &str) -> Alternatives {
    let mut input = rule;
    match parse_or(&mut input, 0) {
        Some(alternatives) if input.trim().is_empty() => alternatives,
        _ => vec![vec![Matcher::Unknown]],
    }
}

/// Whether a rule has what version 3 has dropped: several values in one matcher, or a matcher that
/// is renamed.
pub(super) fn needs_version_2(rule: &str) -> bool {
    let mut matcher = "";
    let quote = if rule.contains('`') { '`' } else { '"' };

    // Every second piece is outside of the quotes.
    rule.split(quote).step_by(2).any(|between| {
        if let Some(before) = between.trim_end().strip_suffix('(') {
            matcher = before
                .rsplit(|it: char| !it.is_ascii_alphabetic())
                .next()
                .unwrap_or_default();
        }
        let is_one_of = |names: &[&str]| names.iter().any(|it| it.eq_ignore_ascii_case(matcher));
        let has_several_values = between.trim() == ",";
        is_one_of(&RENAMED_MATCHERS) || (has_several_values && is_one_of(&SINGLE_VALUE_MATCHERS))
    })
}

/// Consumes a token, if the input goes on with it.
fn eat(input: &mut &str, token: &str) -> bool {
    let after = input.trim_start().strip_prefix(token);
    *input = after.unwrap_or(input);
    after.is_some()
}

fn parse_or(input: &mut &str, depth: u32) -> Option<Alternatives> {
    let mut alternatives = parse_and(input, depth)?;
    while eat(input, "||") {
        alternatives.extend(parse_and(input, depth)?);
    }
    Some(alternatives)
}

fn parse_and(input: &mut &str, depth: u32) -> Option<Alternatives> {
    let mut left = parse_operand(input, depth)?;
    while eat(input, "&&") {
        let right = parse_operand(input, depth)?;
        if left.len().saturating_mul(right.len()) > ALTERNATIVE_COUNT_MAX {
            return None;
        }

        // `(a || b) && c` becomes `a && c || b && c`.
        let pairs = left
            .iter()
            .flat_map(|a| right.iter().map(move |b| [&a[..], b].concat()));
        left = pairs.collect();
    }
    Some(left)
}

fn parse_operand(input: &mut &str, depth: u32) -> Option<Alternatives> {
    if depth > DEPTH_MAX {
        return None;
    }

    if eat(input, "!") {
        // Negation is not modelled.
        parse_operand(input, depth + 1)?;
        Some(vec![vec![Matcher::Unknown]])
    } else if eat(input, "(") {
        let inner = parse_or(input, depth + 1)?;
        eat(input, ")").then_some(inner)
    } else {
        parse_matcher(input)
    }
}

/// Reads a matcher such as ``Host(`a`, `b`)``. Each value is an alternative.
fn parse_matcher(input: &mut &str) -> Option<Alternatives> {
    let (name, arguments) = input.split_once('(')?;
    *input = arguments;

    let mut alternatives = Vec::new();
    loop {
        let quote = ["`", "\""].into_iter().find(|quote| eat(input, quote))?;
        let (value, after) = input.split_once(quote)?;
        *input = after;
        alternatives.push(vec![matcher_for(name.trim(), value)]);

        if !eat(input, ",") {
            return eat(input, ")").then_some(alternatives);
        }
    }
}

fn matcher_for(name: &str, value: &str) -> Matcher {
    // Version 2 has placeholders in paths, such as `/{id:[0-9]+}`.
    if value.is_empty() || !value.is_ascii() || value.contains(['{', '*']) {
        return Matcher::Unknown;
    }

    let is_path = value.starts_with('/');
    match name {
        "Host" | "host" | "HOST" | "HostHeader" => {
            Matcher::Host(value.trim_end_matches('.').to_owned())
        }
        "Path" | "path" | "PATH" if is_path => Matcher::Path(value.to_owned()),
        "PathPrefix" | "pathprefix" | "Pathprefix" | "PATHPREFIX" if is_path => {
            Matcher::PathPrefix(value.to_owned())
        }
        _ => Matcher::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use expect_test::expect;

    use super::*;

    #[test]
    fn rules_become_alternatives() {
        let deep = "(".repeat(10_000);
        let rules = [
            "Host(`a`, `b`)",
            "Host(\"a\") && (PathPrefix(`/x`) || Path(`/`))",
            "Host(`a`) && !Path(`/x`) || HostRegexp(`.+`)",
            "Host(`a`) &&",
            "Host:a",
            &deep,
        ];
        let told = rules.map(|rule| format!("{:?}\n", parse(rule))).concat();
        expect![[r#"
            [[Host("a")], [Host("b")]]
            [[Host("a"), PathPrefix("/x")], [Host("a"), Path("/")]]
            [[Host("a"), Unknown], [Unknown]]
            [[Unknown]]
            [[Unknown]]
            [[Unknown]]
        "#]]
        .assert_eq(&told);
    }
}
