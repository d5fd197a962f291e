//! Looks up the directives of an nginx in their table. One mistake keeps nginx from starting, so
//! whatever may be one is a doubt about all routes.

use std::ops::RangeInclusive;
use std::sync::LazyLock;

use super::nginx_syntax::{Directive, split_variable};
use super::values::is_of;
use crate::base::collections::{BTreeSet, FlatMap};
use crate::state::message::{Message, proxy as message};

/// The common variables of nginx; those that end with `_` are families.
const VARIABLES: &str = "arg_ args binary_remote_addr body_bytes_sent bytes_sent content_length content_type cookie_ \
    document_root fastcgi_path_info fastcgi_script_name host hostname http_ https is_args msec proxy_add_x_forwarded_for \
    proxy_host query_string realpath_root remote_addr remote_port remote_user request request_filename request_id \
    request_length request_method request_time request_uri scheme sent_http_ server_addr server_name server_port \
    server_protocol status time_iso8601 time_local upstream_addr upstream_connect_time upstream_http_ \
    upstream_response_time upstream_status uri";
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
    places: &'static str,
    counts: RangeInclusive<usize>,
    has_block: bool,
    may_repeat: bool,
    kinds: &'static str,
}

static ROWS: LazyLock<Vec<DirectiveRow>> = LazyLock::new(|| {
    let mut rows = Vec::new();
    for line in include_str!("nginx_directives.txt").lines() {
        let mut words = line.split(' ');
        let [role, places, shape] = [(); 3].map(|()| words.next().unwrap_or_default());
        let counts = shape.trim_end_matches("{}");
        let (least, most) = counts.split_once('-').unwrap_or((counts, counts));
        for word in words {
            let (name, kinds) = word.split_once('=').unwrap_or((word, ""));
            rows.push(DirectiveRow {
                name: name.trim_end_matches('+'),
                is_understood: role != "unknown",
                places,
                counts: least.parse().unwrap_or(0)..=most.parse().unwrap_or(usize::MAX),
                has_block: counts != shape,
                may_repeat: name.ends_with('+'),
                kinds,
            });
        }
    }
    rows
});

fn is_built_in(variable: &str) -> bool {
    let is_it =
        |known: &str| variable == known || known.ends_with('_') && variable.starts_with(known);
    variable.starts_with(|it: char| it.is_ascii_digit()) || VARIABLES.split(' ').any(is_it)
}

/// Whether a regular expression closes what it opens.
fn is_balanced(text: &str) -> bool {
    let count = |it: char| text.matches(it).count();
    count('(') == count(')') && count('[') == count(']')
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
        check.block(&mut main.block, "main")?;
        check.doubts.extend(
            check
                .used
                .into_iter()
                .filter(|it| !check.defined.contains(it)),
        );
        Ok(check.doubts)
    }

    fn block(&mut self, block: &mut [Directive], place: &str) -> Result<(), Message> {
        let mut seen = BTreeSet::new();
        for directive in block {
            let name = directive.word(0);
            let is_here = |row: &&DirectiveRow| {
                row.name == name && row.places.split(',').any(|it| it == place)
            };
            let Some(row) = ROWS.iter().find(is_here) else {
                if FIXED_PLACES.contains(&name) {
                    return Err(message::misplaced(name, place));
                }
                self.doubts.push(format!("the directive {name}"));
                directive.is_unmodelled = true;
                continue;
            };
            if row.has_block != directive.has_block
                || !row.counts.contains(&(directive.words.len() - 1))
            {
                return Err(message::arguments(name));
            }
            let identity = match name {
                "location" | "upstream" => Some(directive.words.join(" ").replace("^~ ", "")),
                "alias" => Some("root".to_owned()),
                "log_format" => Some(directive.words[..2].join(" ")),
                _ => (!row.may_repeat).then(|| name.to_owned()),
            };
            if let Some(twice) = identity.filter(|it| !seen.insert(it.clone())) {
                self.doubts.push(format!("the second {twice}"));
            }
            if !self.has_known_arguments(row, directive) {
                self.doubts.push(format!("the arguments of {name}"));
            }
            self.note_names(directive);
            directive.is_unmodelled = !row.is_understood;
            // These blocks hold data.
            if !["map", "types"].contains(&row.name) {
                self.block(&mut directive.block, row.name)?;
            }
        }
        Ok(())
    }

    fn has_known_arguments(&self, row: &DirectiveRow, directive: &Directive) -> bool {
        let first = directive.word(1);
        let all = |from: usize, kinds: &str| {
            directive
                .words
                .iter()
                .skip(from)
                .all(|word| match word.split_once('=') {
                    Some((key, value)) => {
                        is_of(kinds, key)
                            && is_of(
                                match key {
                                    "ipv6" | "ipv6only" => "flag",
                                    "weight" => "port",
                                    "max_fails" => "number",
                                    _ => "time",
                                },
                                value,
                            )
                    }
                    None => is_of(kinds, word),
                })
        };
        let is_path = || {
            let folder = first.rsplit_once('/').unwrap_or_default().0;
            if row.name.starts_with("ssl_") {
                self.files.contains_key(first)
            } else {
                FOLDERS.contains(&folder)
            }
        };
        let is_plain = match row.name {
            "listen" => {
                is_of("port|address", first)
                    && all(2, "default_server|default|ssl|http2|reuseport|ipv6only")
            }
            "server" => all(2, "resolve|weight|max_fails|fail_timeout"),
            "resolver" => all(1, "127.0.0.11|127.0.0.11:53|valid|ipv6"),
            "location" => {
                directive.words.len() == 2
                    || is_of("=|^~|~|~*", first) && is_balanced(directive.word(2))
            }
            "return" => first.len() == 3 && is_of("number", first) || first.contains("://"),
            "set" => first.strip_prefix('$').is_some_and(|it| !is_built_in(it)),
            "zone" => all(2, "32k|64k|128k|256k|512k|1m") && directive.words.len() == 3,
            "rewrite" => is_balanced(first) && all(3, "last|break|redirect|permanent"),
            "if" => first.starts_with('(') && is_balanced(&directive.words.concat()),
            "error_page" => directive.words[1..]
                .iter()
                .rev()
                .skip(1)
                .all(|it| it.starts_with('=') || matches!(it.parse(), Ok(300..=599_u16))),
            "map" => {
                let mut keys = BTreeSet::new();
                directive.block.iter().all(|it| {
                    it.words.len() == 2 && !it.has_block && keys.insert(it.word(0).to_owned())
                })
            }
            "add_header" | "fastcgi_param" | "uwsgi_param" => all(3, "always|if_not_empty"),
            "error_log" => all(2, "debug|info|notice|warn|error|crit"),
            "access_log" => directive.words.len() <= 3,
            "keepalive" | "keepalive_timeout" | "expires" | "proxy_redirect" | "user" => {
                all(2, row.kinds)
            }
            "gzip_proxied" => all(1, "any|off|expired|no-cache|no-store|private|auth"),
            "ssl_protocols" => all(1, "TLSv1|TLSv1.1|TLSv1.2|TLSv1.3"),
            "ssl_session_cache" => directive.words.len() == 2 && first.starts_with("shared:"),
            _ => true,
        };
        is_plain && (is_of(row.kinds, first) || row.kinds.starts_with("path") && is_path())
    }

    /// Notes the variables and log formats that a directive defines or uses.
    fn note_names(&mut self, directive: &Directive) {
        match [0, 1, 2].map(|at| directive.word(at)) {
            ["set", name, _] | ["map", _, name] => {
                self.defined.insert(format!("the variable {name}"));
            }
            ["log_format", name, _] => _ = self.defined.insert(format!("the log format {name}")),
            ["access_log", _, name] if !["", "combined"].contains(&name) => {
                self.used.insert(format!("the log format {name}"));
            }
            _ => {}
        }
        for part in directive.words.iter().flat_map(|it| it.split('$').skip(1)) {
            let name = split_variable(part).0;
            let is_pattern = name.is_empty()
                && is_of(
                    "location|if|rewrite|server_name|fastcgi_split_path_info",
                    directive.word(0),
                );
            if !is_pattern && !is_built_in(name) {
                self.used.insert(format!("the variable ${name}"));
            }
        }
    }
}
