//! The rules of Traefik's routers: ``Host(`a.example.com`) && (PathPrefix(`/api`) || Path(`/`))``.

use super::route::Matcher;

/// Maximum depth of parentheses.
const DEPTH_MAX: u32 = 16;
/// Maximum number of alternatives; `&&` multiplies them.
const ALTERNATIVE_COUNT_MAX: usize = 256;

/// Alternatives, each with the conditions that must all hold.
type Alternatives = Vec<Vec<Matcher>>;

/// Reads a rule. What is not understood becomes [`Matcher::Unknown`].
pub(super) fn parse(rule: &str) -> Alternatives {
    let mut rest = rule;
    let whole = any(&mut rest, 0).filter(|_| rest.trim().is_empty());
    whole.unwrap_or_else(|| vec![vec![Matcher::Unknown]])
}

/// Whether a rule has what version 3 has dropped: several values in one matcher, or a matcher that
/// is renamed.
pub(super) fn needs_version_2(rule: &str) -> bool {
    let mut matcher = "";
    let quote = if rule.contains('`') { '`' } else { '"' };
    rule.split(quote).step_by(2).any(|between| {
        if let Some(before) = between.trim_end().strip_suffix('(') {
            matcher = before
                .rsplit(|it: char| !it.is_ascii_alphabetic())
                .next()
                .unwrap_or_default();
        }
        let is = |names: &str| names.split(' ').any(|it| it.eq_ignore_ascii_case(matcher));
        is("HostHeader Headers HeadersRegexp")
            || between.trim() == "," && is("Host HostRegexp Method Path PathPrefix")
    })
}

fn eat(rest: &mut &str, token: &str) -> bool {
    let after = rest.trim_start().strip_prefix(token);
    *rest = after.unwrap_or(rest);
    after.is_some()
}

fn any(rest: &mut &str, depth: u32) -> Option<Alternatives> {
    let mut alternatives = all(rest, depth)?;
    while eat(rest, "||") {
        alternatives.extend(all(rest, depth)?);
    }
    Some(alternatives)
}

fn all(rest: &mut &str, depth: u32) -> Option<Alternatives> {
    let mut left = one(rest, depth)?;
    while eat(rest, "&&") {
        let right = one(rest, depth)?;
        if left.len().saturating_mul(right.len()) > ALTERNATIVE_COUNT_MAX {
            return None;
        }
        let pairs = left
            .iter()
            .flat_map(|a| right.iter().map(move |b| [&a[..], b].concat()));
        left = pairs.collect();
    }
    Some(left)
}

fn one(rest: &mut &str, depth: u32) -> Option<Alternatives> {
    if depth > DEPTH_MAX {
        return None;
    } else if eat(rest, "!") {
        return one(rest, depth + 1).map(|_| vec![vec![Matcher::Unknown]]);
    } else if eat(rest, "(") {
        return any(rest, depth + 1).filter(|_| eat(rest, ")"));
    }
    let name;
    (name, *rest) = rest.split_once('(')?;
    let mut alternatives = Vec::new();
    loop {
        let quote = ["`", "\""].into_iter().find(|quote| eat(rest, quote))?;
        let value;
        (value, *rest) = rest.split_once(quote)?;
        // Version 2 has placeholders in paths, such as `/{id:[0-9]+}`.
        alternatives.push(vec![match name.trim() {
            _ if value.is_empty() || !value.is_ascii() || value.contains(['{', '*']) => {
                Matcher::Unknown
            }
            "Host" | "host" | "HOST" | "HostHeader" => {
                Matcher::Host(value.trim_end_matches('.').to_owned())
            }
            _ if !value.starts_with('/') => Matcher::Unknown,
            "Path" | "path" | "PATH" => Matcher::Path(value.to_owned()),
            "PathPrefix" | "pathprefix" | "Pathprefix" | "PATHPREFIX" => {
                Matcher::PathPrefix(value.to_owned())
            }
            _ => Matcher::Unknown,
        }]);
        if !eat(rest, ",") {
            return eat(rest, ")").then_some(alternatives);
        }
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
