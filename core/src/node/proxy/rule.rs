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
        alternatives.push(vec![match name.trim().to_ascii_lowercase().as_str() {
            _ if value.contains('{') => Matcher::Unknown,
            "host" | "hostheader" => Matcher::Host(value.to_owned()),
            "path" => Matcher::Path(value.to_owned()),
            "pathprefix" => Matcher::PathPrefix(value.to_owned()),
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
