//! Looks up the directives of an nginx in their table. One mistake keeps nginx from starting, so
//! whatever may be one is a doubt about all routes.

use std::ops::RangeInclusive;
use std::sync::LazyLock;

use super::nginx_syntax::{Directive, split_variable};
use super::values::is_of;
use crate::base::collections::{BTreeSet, FlatMap};
use crate::state::message::{Message, proxy as message};

/// The common variables of nginx; those that end with `_` are families.
const VARIABLES: &str = "arg_ args binary_remote_addr body_bytes_sent bytes_sent content_length \
    content_type cookie_ document_root fastcgi_path_info fastcgi_script_name host hostname http_ \
    https is_args msec proxy_add_x_forwarded_for proxy_host query_string realpath_root \
    remote_addr remote_port remote_user request request_filename request_id request_length \
    request_method request_time request_uri scheme sent_http_ server_addr server_name server_port \
    server_protocol status time_iso8601 time_local upstream_addr upstream_connect_time \
    upstream_http_ upstream_response_time upstream_status uri";
/// Where the official image lets nginx create files.
const FOLDERS: [&str; 6] = [
    "/dev",
    "/run",
    "/tmp",
    "/var/log",
    "/var/log/nginx",
    "/var/run",
];
/// The directives whose blocks are those that the table lists, and no others.
const FIXED_PLACES: [&str; 8] = [
    "events",
    "http",
    "listen",
    "location",
    "server",
    "upstream",
    "user",
    "worker_processes",
];

struct DirectiveRow {
    name: &'static str,
    is_understood: bool,
    /// The blocks in which it is allowed, with commas between them.
    places: &'static str,
    argument_counts: RangeInclusive<usize>,
    has_block: bool,
    may_repeat: bool,
    /// The kinds of values that its first argument can have, for [`is_of`].
    kinds: &'static str,
}

/// The table. A line such as `harmless main,http 1-2 error_log+=path` has a role, the places, the
/// number of arguments (followed by `{}` for a block), and directives (`+` if they may repeat).
static ROWS: LazyLock<Vec<DirectiveRow>> = LazyLock::new(|| {
    let mut rows = Vec::new();
    for line in include_str!("nginx_directives.txt").lines() {
        let mut words = line.split(' ');
        let role = words.next().unwrap_or_default();
        let places = words.next().unwrap_or_default();
        let shape = words.next().unwrap_or_default();
        let counts = shape.trim_end_matches("{}");
        let (least, most) = counts.split_once('-').unwrap_or((counts, counts));

        for word in words {
            let (name, kinds) = word.split_once('=').unwrap_or((word, ""));
            rows.push(DirectiveRow {
                name: name.trim_end_matches('+'),
                is_understood: role != "unknown",
                places,
                argument_counts: least.parse().unwrap_or(0)..=most.parse().unwrap_or(usize::MAX),
                has_block: counts != shape,
                may_repeat: name.ends_with('+'),
                kinds,
            });
        }
    }
    rows
});

fn find_row(name: &str, place: &str) -> Option<&'static DirectiveRow> {
    ROWS.iter()
        .find(|row| row.name == name && row.places.split(',').any(|it| it == place))
}

fn is_built_in(variable: &str) -> bool {
    let is_capture = variable.starts_with(|c: char| c.is_ascii_digit());
    let matches =
        |name: &str| variable == name || (name.ends_with('_') && variable.starts_with(name));
    is_capture || VARIABLES.split(' ').any(matches)
}

/// Whether a regular expression closes what it opens.
fn is_balanced(text: &str) -> bool {
    let count = |bracket: char| text.matches(bracket).count();
    count('(') == count(')') && count('[') == count(']')
}

/// What no other directive in the same block may share with a directive. None if it may repeat.
fn identity_of(row: &DirectiveRow, directive: &Directive) -> Option<String> {
    match row.name {
        "location" | "upstream" => Some(directive.words.join(" ").replace("^~ ", "")),
        "alias" => Some("root".to_owned()),
        "log_format" => Some(directive.words[..2].join(" ")),
        _ if row.may_repeat => None,
        name => Some(name.to_owned()),
    }
}

/// Whether an argument is of one of some kinds. For `KEY=VALUE`, the key has to be, and the value
/// has to suit the key.
fn is_known_parameter(kinds: &str, word: &str) -> bool {
    let Some((key, value)) = word.split_once('=') else {
        return is_of(kinds, word);
    };
    let value_kind = match key {
        "ipv6" | "ipv6only" => "flag",
        "weight" => "port",
        "max_fails" => "number",
        _ => "time",
    };
    is_of(kinds, key) && is_of(value_kind, value)
}

/// Checks what the table cannot say about the arguments of a directive. Kinds are separated by `|`,
/// and each is a literal word or a class of values, such as `port`.
fn has_usual_form(row: &DirectiveRow, directive: &Directive) -> bool {
    let first = directive.word(1);
    let argument_count = directive.words.len() - 1;
    // Whether all arguments from a position on are of some kinds. The first has position 1.
    let all_from = |position: usize, kinds: &str| {
        let mut arguments = directive.words.iter().skip(position);
        arguments.all(|word| is_known_parameter(kinds, word))
    };

    match row.name {
        "listen" => {
            is_of("port|address", first)
                && all_from(2, "default_server|default|ssl|http2|reuseport|ipv6only")
        }
        "server" => all_from(2, "resolve|weight|max_fails|fail_timeout"),
        "resolver" => all_from(1, "127.0.0.11|127.0.0.11:53|valid|ipv6"),
        "location" => {
            argument_count == 1 || (is_of("=|^~|~|~*", first) && is_balanced(directive.word(2)))
        }
        "return" => (first.len() == 3 && is_of("number", first)) || first.contains("://"),
        "set" => first.strip_prefix('$').is_some_and(|it| !is_built_in(it)),
        "zone" => all_from(2, "32k|64k|128k|256k|512k|1m") && argument_count == 2,
        "rewrite" => is_balanced(first) && all_from(3, "last|break|redirect|permanent"),
        "if" => first.starts_with('(') && is_balanced(&directive.words.concat()),
        "error_page" => {
            // The last argument is the page.
            let mut statuses = directive.words[1..].iter().rev().skip(1);
            statuses.all(|it| it.starts_with('=') || matches!(it.parse(), Ok(300..=599_u16)))
        }
        "map" => {
            let mut keys = BTreeSet::new();
            directive.block.iter().all(|entry| {
                entry.words.len() == 2 && !entry.has_block && keys.insert(entry.word(0).to_owned())
            })
        }
        "add_header" | "fastcgi_param" | "uwsgi_param" => all_from(3, "always|if_not_empty"),
        "error_log" => all_from(2, "debug|info|notice|warn|error|crit"),
        "access_log" => argument_count <= 2,
        "keepalive" | "keepalive_timeout" | "expires" | "proxy_redirect" | "user" => {
            all_from(2, row.kinds)
        }
        "gzip_proxied" => all_from(1, "any|off|expired|no-cache|no-store|private|auth"),
        "ssl_protocols" => all_from(1, "TLSv1|TLSv1.1|TLSv1.2|TLSv1.3"),
        "ssl_session_cache" => argument_count == 1 && first.starts_with("shared:"),
        _ => true,
    }
}

pub(super) struct NginxCheck<'a> {
    files: &'a FlatMap<String, String>,
    /// Variables and log formats, in the words of a doubt.
    defined: BTreeSet<String>,
    used: BTreeSet<String>,
    doubts: Vec<String>,
}

impl<'a> NginxCheck<'a> {
    /// Marks the directives that are not simulated. Returns the doubts, or why nginx exits.
    pub(super) fn run(
        main: &mut Directive,
        files: &'a FlatMap<String, String>,
    ) -> Result<Vec<String>, Message> {
        let mut check = Self {
            files,
            defined: BTreeSet::new(),
            used: BTreeSet::new(),
            doubts: Vec::new(),
        };
        check.check_block(&mut main.block, "main")?;

        let undefined = check
            .used
            .into_iter()
            .filter(|name| !check.defined.contains(name));
        check.doubts.extend(undefined);
        Ok(check.doubts)
    }

    /// Checks the directives of a block named `place`, and of the blocks in it. Notes doubts, and
    /// marks the directives that are not simulated. The error is why nginx certainly exits.
    fn check_block(&mut self, block: &mut [Directive], place: &str) -> Result<(), Message> {
        let mut seen = BTreeSet::new();
        for directive in block {
            let name = directive.word(0);
            let Some(row) = find_row(name, place) else {
                if FIXED_PLACES.contains(&name) {
                    return Err(message::misplaced(name, place));
                }
                self.doubts.push(format!("the directive {name}"));
                directive.is_unmodelled = true;
                continue;
            };

            let argument_count = directive.words.len() - 1;
            if row.has_block != directive.has_block
                || !row.argument_counts.contains(&argument_count)
            {
                return Err(message::arguments(name));
            }

            if let Some(identity) = identity_of(row, directive)
                && !seen.insert(identity.clone())
            {
                self.doubts.push(format!("the second {identity}"));
            }
            if !self.has_known_arguments(row, directive) {
                self.doubts.push(format!("the arguments of {name}"));
            }

            self.note_names(directive);
            directive.is_unmodelled = !row.is_understood;

            let holds_data = ["map", "types"].contains(&row.name);
            if !holds_data {
                self.check_block(&mut directive.block, row.name)?;
            }
        }
        Ok(())
    }

    fn has_known_arguments(&self, row: &DirectiveRow, directive: &Directive) -> bool {
        let first = directive.word(1);
        let is_first_known = is_of(row.kinds, first)
            || (row.kinds.starts_with("path") && self.is_usable_path(row, first));
        is_first_known && has_usual_form(row, directive)
    }

    /// Whether nginx can use a file: it reads those for TLS, and creates the others.
    fn is_usable_path(&self, row: &DirectiveRow, path: &str) -> bool {
        if row.name.starts_with("ssl_") {
            return self.files.contains_key(path);
        }
        let (folder, _) = path.rsplit_once('/').unwrap_or_default();
        FOLDERS.contains(&folder)
    }

    /// Notes the variables and log formats that a directive defines or uses.
    fn note_names(&mut self, directive: &Directive) {
        match [directive.word(0), directive.word(1), directive.word(2)] {
            ["set", name, _] | ["map", _, name] => {
                self.defined.insert(format!("the variable {name}"));
            }
            ["log_format", name, _] => {
                self.defined.insert(format!("the log format {name}"));
            }
            ["access_log", _, name] if !["", "combined"].contains(&name) => {
                self.used.insert(format!("the log format {name}"));
            }
            _ => {}
        }

        for part in directive.words.iter().flat_map(|it| it.split('$').skip(1)) {
            let (name, _) = split_variable(part);
            // In a regular expression, a `$` without a name is an anchor.
            let is_anchor = name.is_empty()
                && is_of(
                    "location|if|rewrite|server_name|fastcgi_split_path_info",
                    directive.word(0),
                );
            if !is_anchor && !is_built_in(name) {
                self.used.insert(format!("the variable ${name}"));
            }
        }
    }
}
