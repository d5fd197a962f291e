//! The routes of the real engine that are not simulated (moby `daemon/server/router`).

use crate::manager::control::Refusal;

/// Method and path, without the API version. `*` stands for one segment, `**` for one or more, at
/// most once.
const NOT_SIMULATED: &[(&str, &str)] = &[
    ("DELETE", "plugins/**"),
    ("GET", "containers/*/archive"),
    ("GET", "containers/*/attach/ws"),
    ("GET", "containers/*/export"),
    ("GET", "images/**/get"),
    ("GET", "images/**/history"),
    ("GET", "images/get"),
    ("GET", "images/search"),
    ("GET", "plugins/**"),
    ("HEAD", "containers/*/archive"),
    ("POST", "build"),
    ("POST", "build/*"),
    ("POST", "commit"),
    ("POST", "containers/*/attach"),
    ("POST", "grpc"),
    ("POST", "images/create"),
    ("POST", "images/load"),
    ("POST", "plugins/**"),
    ("POST", "session"),
    ("PUT", "containers/*/archive"),
    ("PUT", "volumes/*"),
];

/// The error for a route that is not simulated: 501 if the real engine has it, else 404.
pub(super) fn refuse(method: &str, path: &[&str]) -> Refusal {
    let is_real_route = NOT_SIMULATED.iter().any(|&(verb, pattern)| {
        let pattern: Vec<&str> = pattern.split('/').collect();
        verb == method && matches(&pattern, path)
    });
    if !is_real_route {
        return Refusal::not_found("page not found");
    }
    Refusal::not_simulated(format!("{method} /{} is not simulated", path.join("/")))
}

fn matches(pattern: &[&str], path: &[&str]) -> bool {
    match (pattern, path) {
        ([], []) => true,
        (["**", pattern_tail @ ..], _) => {
            path.len() > pattern_tail.len()
                && matches(pattern_tail, &path[path.len() - pattern_tail.len()..])
        }
        ([part, pattern_tail @ ..], [segment, path_tail @ ..]) => {
            (*part == "*" || part == segment) && matches(pattern_tail, path_tail)
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn known_routes_are_told_from_others() {
        let status = |method: &str, path: &str| {
            let path: Vec<&str> = path.split('/').collect();
            refuse(method, &path).code.http_status()
        };
        assert_eq!(status("GET", "images/library/nginx/history"), 501);
        assert_eq!(status("GET", "images/nginx/history"), 501);
        assert_eq!(status("GET", "images/json/x"), 404);
        assert_eq!(status("POST", "containers/web/attach"), 501);
        assert_eq!(status("GET", "containers/web/attach"), 404);
        assert_eq!(status("GET", "nothing"), 404);
    }
}
