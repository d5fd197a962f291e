//! Finds what looks like a credential in a text: by the name before it, by its place in a URL, or
//! by its shape.
//!
//! This is a guess. It errs on the side of hiding, and cannot find a password that nothing points
//! to.

use std::ops::Range;

/// What stands for a hidden value.
pub(crate) const MASK: &str = "***";
/// Separates the words of a command line, which may contain blanks.
const BREAK: char = '\0';

/// Parts of names that hold credentials.
const NAME_PARTS: [&str; 15] = [
    "ACCESSKEY",
    "APIKEY",
    "AUTHKEY",
    "AUTHORIZATION",
    "BASICAUTH",
    "COOKIE",
    "CREDENTIAL",
    "DIGESTAUTH",
    "MASTERAUTH",
    "PASSPHRASE",
    "PASSWD",
    "PASSWORD",
    "PRIVATEKEY",
    "SECRET",
    "TOKEN",
];
/// The last words of such names, after another word or a dash.
const NAME_ENDS: [&str; 7] = ["AUTH", "CREDS", "KEY", "PAT", "PW", "PWD", "SIG"];
/// The last words of names that only refer to a credential.
const REFERENCE_ENDS: [&str; 5] = ["DIR", "FILE", "NAME", "PATH", "VERSION"];
/// Words that a credential follows after a blank.
const LEADS: [&str; 3] = ["bearer", "masterauth", "requirepass"];
/// The beginnings of well-known tokens.
const PREFIXES: [&str; 17] = [
    "AIza",
    "AKIA",
    "ASIA",
    "SWMKEY-",
    "SWMTKN-",
    "dckr_pat_",
    "eyJ",
    "gho_",
    "ghp_",
    "ghs_",
    "github_pat_",
    "glpat-",
    "hvs.",
    "sk-",
    "sk_live_",
    "xoxb-",
    "xoxp-",
];
/// The beginnings of password hashes.
const HASHES: [&str; 8] = [
    "$2a$", "$2b$", "$2y$", "$5$", "$6$", "$apr1$", "$argon2", "{SHA}",
];
/// Short options that take a password, each with a part of the names of its programs.
const SHORT_OPTIONS: [(&str, &str); 7] = [
    ("-P", "mosquitto"),
    ("-P", "sqlcmd"),
    ("-a", "-cli"),
    ("-p", "maria"),
    ("-p", "mysql"),
    ("-p", "sshpass"),
    ("-w", "ldap"),
];

/// What a text is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TextKind {
    /// A message, in which IDs and words such as `secret:` are usual.
    Prose,
    /// The value of a setting, or a command.
    Setting,
}

/// Whether a variable looks as if it held a password: by its name, or as a URL with one.
pub(crate) fn is_password(name: &str, value: &str) -> bool {
    let in_url = |(at, _)| in_url(value, at).is_some();
    is_named_password(name, value) || value.match_indices("://").any(in_url)
}

/// Whether the name of a setting says that its whole value is a credential.
pub(crate) fn is_named_password(name: &str, value: &str) -> bool {
    is_secret_name(name) && !is_plain(value)
}

/// A text with its credentials hidden.
pub(crate) fn masked(text: &str, kind: TextKind) -> String {
    let (mut shown, mut from) = (String::new(), 0);
    for place in places(text, kind) {
        shown += &text[from..place.start];
        shown += MASK;
        from = place.end;
    }
    shown + &text[from..]
}

/// The same for the words of a command.
pub(crate) fn masked_words(words: &[String]) -> Vec<String> {
    let shown = masked(&joined(words), TextKind::Setting);
    let shown = shown.split(BREAK).take(words.len());
    shown.map(str::to_owned).collect()
}

/// The credentials in the words of a command.
pub(crate) fn found_in(words: &[String]) -> Vec<String> {
    let text = joined(words);
    let places = places(&text, TextKind::Setting).into_iter();
    places.map(|place| text[place].to_owned()).collect()
}

/// The words of a command with blanks between them, and where its credentials are.
pub(crate) fn places_in(words: &[String]) -> (String, Vec<Range<usize>>) {
    let text = joined(words);
    (text.replace(BREAK, " "), places(&text, TextKind::Setting))
}

fn joined(words: &[String]) -> String {
    let words = words.iter().map(|word| word.replace(BREAK, " "));
    words.flat_map(|word| [word, BREAK.to_string()]).collect()
}

fn is_secret_name(name: &str) -> bool {
    let name = name.to_ascii_uppercase();
    let letters: String = name.chars().filter(char::is_ascii_alphanumeric).collect();
    let last = name.rsplit_once(['_', '-', '.']).map(|(_, last)| last);
    let ends_with = |ends: &[&str]| last.is_some_and(|last| ends.contains(&last));
    !ends_with(&REFERENCE_ENDS)
        && (NAME_PARTS.iter().any(|part| letters.contains(part))
            || ends_with(&NAME_ENDS)
            || letters.ends_with("PASS") && !letters.ends_with("BYPASS"))
}

/// Whether a value cannot be a credential, or only says where one is.
fn is_plain(value: &str) -> bool {
    // In a message, a bracket or a quote may follow what is hidden already.
    let value = value.trim_end_matches([')', ',', '"', '\'', '`']);
    let is_of_path =
        |it: u8| it.is_ascii_lowercase() || it.is_ascii_digit() || b"/._-".contains(&it);
    let is_of_name = |it: u8| it.is_ascii_uppercase() || it.is_ascii_digit() || it == b'_';
    let variable = value
        .strip_prefix('$')
        .map(|it| it.trim_matches(['{', '}']));
    ["true", "false", "yes", "no"].contains(&value)
        || value == MASK
        || value.len() < 4 && value.bytes().all(|it| it.is_ascii_digit())
        || value.starts_with("/run/secrets/")
        || value.rfind('/') > Some(0) && value.starts_with('/') && value.bytes().all(is_of_path)
        || value.starts_with("{{")
        || value.starts_with("$(")
        || variable.is_some_and(|name| name.bytes().all(is_of_name))
}

/// The places of the credentials in a text, in order and apart.
fn places(text: &str, kind: TextKind) -> Vec<Range<usize>> {
    let is_of_word = |letter: char| letter.is_ascii_alphanumeric() || "_-.".contains(letter);
    let options = SHORT_OPTIONS.iter().filter(|(_, name)| text.contains(name));
    let options: Vec<&str> = options.map(|(option, _)| *option).collect();
    let (mut found, mut at) = (Vec::new(), 0);
    while let Some(letter) = text[at..].chars().next() {
        let rest = &text[at..];
        let length = rest.find(|it| !is_of_word(it)).unwrap_or(rest.len());
        let place = if rest.starts_with("-----BEGIN") {
            Some(at..at + rest.find(BREAK).unwrap_or(rest.len()))
        } else if HASHES.iter().any(|start| rest.starts_with(start)) {
            Some(value_at(text, at))
        } else if length > 0 {
            let word = at..at + length;
            after_name(text, &word, kind)
                .or_else(|| after_option(text, &word, &options, kind))
                .filter(|place| !is_plain(&text[place.clone()]))
                .or_else(|| in_url(text, word.end))
                .or_else(|| is_token(text, &word, kind).then_some(word))
        } else {
            None
        };
        at += length.max(letter.len_utf8());
        if let Some(place) = place.filter(|place| !place.is_empty()) {
            at = at.max(place.end);
            found.push(place);
        }
    }
    found
}

/// The value in `password=VALUE`, `"token": "VALUE"` and `--password VALUE`.
fn after_name(text: &str, word: &Range<usize>, kind: TextKind) -> Option<Range<usize>> {
    let (name, rest) = (&text[word.clone()], &text[word.end..]);
    // SQL: `IDENTIFIED BY 'VALUE'`
    let before = text.as_bytes()[..word.end].last_chunk();
    let is_lead = LEADS.iter().any(|lead| name.eq_ignore_ascii_case(lead))
        || before.is_some_and(|it: &[u8; 13]| it.eq_ignore_ascii_case(b"identified by"));
    let is_field = ["pwd", "pw"].iter().any(|it| name.eq_ignore_ascii_case(it));
    if !is_lead && !is_field && !is_secret_name(name) {
        return None;
    }
    let at = |rest: &str| text.len() - rest.len();
    let unquoted = rest.trim_start_matches(['"', '\'', '\\']);
    if let Some(value) = unquoted.trim_start_matches(' ').strip_prefix('=') {
        // The value of an option that is a word of its own may contain blanks.
        let is_whole =
            name.starts_with('-') && value.contains(BREAK) && begins_word(text, word.start);
        let value = if rest.starts_with(' ') {
            value.trim_start_matches(' ')
        } else {
            value
        };
        return match value.find(BREAK).filter(|_| is_whole) {
            _ if value.starts_with('=') => None,
            Some(length) => Some(at(value)..at(value) + length),
            None => Some(value_at(text, at(value))),
        };
    }
    if let Some(value) = unquoted
        .strip_prefix(':')
        .map(|it| it.trim_start_matches(' '))
    {
        // `Authorization: Basic VALUE` has two words.
        if name.to_ascii_lowercase().ends_with("authorization") {
            let length = value.find(['"', '\'', '\n', BREAK]).filter(|it| *it > 0);
            return Some(at(value)..at(value) + length.unwrap_or(value_at(value, 0).end));
        }
        // JSON on one line has no blank that would end such a value. These objects of docker only
        // refer to credentials.
        let is_constant = ["null", "true", "false"].iter().any(|it| {
            value
                .strip_prefix(it)
                .is_some_and(|it| it.starts_with([',', '}']))
        });
        let is_object = value.trim_start_matches('[').starts_with("{\"");
        if unquoted.len() < rest.len()
            && (is_constant || is_object && ["CredentialSpec", "Secrets"].contains(&name))
        {
            return None;
        }
        // In `echo 'password:'; cat FILE`, the quote ends the label, and the shell's operator is no
        // value.
        let value = match value.chars().next() {
            Some(quote @ ('"' | '\''))
                if is_in_quotes(text, word.start, quote) && unquoted.len() == rest.len() =>
            {
                value[1..].trim_start_matches(' ')
            }
            _ => value,
        };
        let operator = value.trim_start_matches([';', '&', '|']);
        if operator.len() < value.len() && operator.starts_with(' ') {
            return None;
        }
        let is_key = kind == TextKind::Setting || unquoted.len() < rest.len();
        let is_port =
            value.starts_with(|it: char| it.is_ascii_digit()) && text[..word.start].ends_with('/');
        return (is_key && !is_port && !value.starts_with("//")).then(|| value_at(text, at(value)));
    }
    // These options of docker take no credential.
    let is_dockers = [
        "--secret",
        "--secret-add",
        "--secret-rm",
        "--with-registry-auth",
    ]
    .contains(&name);
    // SQL: `WITH PASSWORD 'VALUE'`
    let is_sql = name.eq_ignore_ascii_case("password") && rest.starts_with(" '");
    let takes_next =
        is_lead || is_sql || name.starts_with('-') && !(is_dockers && kind == TextKind::Prose);
    next_word(text, word.end).filter(|_| takes_next)
}

/// The value in `mysql -pVALUE`, `redis-cli -a VALUE` and `curl -u USER:VALUE`.
fn after_option(
    text: &str,
    word: &Range<usize>,
    options: &[&str],
    kind: TextKind,
) -> Option<Range<usize>> {
    let name = &text[word.clone()];
    let is_known = options.iter().any(|option| name.starts_with(option));
    // Short options may be joined, as in `curl -su`. But the password in `mysql -pmenu` may end in
    // that letter too.
    let is_joined = name.ends_with('u') && name.rfind('-') == Some(0) && !is_known;
    if is_joined || matches!(name, "-u" | "--user" | "--proxy-user") {
        let value = match text[word.end..].strip_prefix('=') {
            Some(_) => value_at(text, word.end + 1),
            None => next_word(text, word.end)?,
        };
        let password = value.start + text[value.clone()].find(':')? + 1..value.end;
        // `--user 1000:1000` names a group.
        let is_id = text[value]
            .bytes()
            .all(|it| it.is_ascii_digit() || it == b':');
        return (!is_id).then_some(password);
    }
    if is_known && !text[word.start + 2..].starts_with([' ', BREAK]) {
        return Some(value_at(text, word.start + 2));
    }
    // The program may be the entrypoint of the image, and `-p` is as often a port or a path.
    let is_likely = |value: &Range<usize>| {
        let value = &text[value.clone()];
        !value.starts_with(['/', '.', '-', '$'])
            && value.contains(char::is_alphabetic)
            && !value.contains('/')
    };
    let value = (is_known || name == "-p" && kind == TextKind::Setting)
        .then(|| next_word(text, word.end))??;
    (is_known || is_likely(&value)).then_some(value)
}

/// The password in `scheme://USER:VALUE@host` or `USER:VALUE@tcp(host)`, or a token in place of the
/// user. `at` is the place of the first colon.
fn in_url(text: &str, at: usize) -> Option<Range<usize>> {
    /// No user has a name this long.
    const TOKEN_BYTES_MIN: usize = 16;
    /// Searches end here, so that a long text takes linear time.
    const URL_BYTES_MAX: usize = 1024;
    let rest = text[at..].strip_prefix(':')?;
    let rest = &rest[..rest.floor_char_boundary(URL_BYTES_MAX)];
    let rest = rest.split([' ', '\t', '\n', BREAK]).next()?;
    let Some(address) = rest.strip_prefix("//") else {
        return Some(at + 1..at + 1 + rest.find("@tcp(")?);
    };
    let (start, user) = (
        at + "://".len(),
        address.split("://").next()?.rsplit_once('@')?.0,
    );
    match user.split_once(':') {
        Some((name, password)) if !name.contains('/') && !password.is_empty() => {
            let is_variable = password.starts_with('$') && is_plain(password);
            (!is_variable).then_some(start + name.len() + 1..start + user.len())
        }
        _ => (user.len() >= TOKEN_BYTES_MIN && !user.contains('/'))
            .then_some(start..start + user.len()),
    }
}

/// Whether a word begins like a well-known token, or has a long random part.
fn is_token(text: &str, word: &Range<usize>, kind: TextKind) -> bool {
    let name = &text[word.clone()];
    let is_random = |part: &str| {
        let has = |is: fn(&u8) -> bool| part.bytes().filter(is).count() >= 2;
        let is_mixed = has(u8::is_ascii_uppercase) && has(u8::is_ascii_lowercase);
        has(u8::is_ascii_digit)
            && has(u8::is_ascii_alphabetic)
            && part.len() >= if is_mixed { 20 } else { 32 }
    };
    name.len() >= 16 && PREFIXES.iter().any(|start| name.starts_with(start))
        || kind == TextKind::Setting
            && !text[..word.start].ends_with("sha256:")
            && name.split(['_', '-', '.']).any(is_random)
}

/// Whether a quotation mark that is close before a place in the same line is still open there.
fn is_in_quotes(text: &str, at: usize, quote: char) -> bool {
    /// Searches end here, so that a long text takes linear time.
    const LABEL_BYTES_MAX: usize = 64;
    let before = &text[text.ceil_char_boundary(at.saturating_sub(LABEL_BYTES_MAX))..at];
    let line = before.rsplit(['\n', BREAK]).next().unwrap_or_default();
    line.rsplit_once(quote).is_some_and(|(outside, label)| {
        (outside.is_empty() || outside.ends_with(' ')) && !label.contains([':', '='])
    })
}

fn begins_word(text: &str, at: usize) -> bool {
    at == 0 || text[..at].ends_with(BREAK)
}

/// The word after the blanks at a place, unless that is a long option.
fn next_word(text: &str, at: usize) -> Option<Range<usize>> {
    let rest = &text[at..];
    let next = rest
        .strip_prefix(BREAK)
        .unwrap_or_else(|| rest.trim_start_matches([' ', '\t']));
    (next.len() < rest.len() && !next.starts_with("--"))
        .then(|| value_at(text, text.len() - next.len()))
}

/// The value that begins at a place: a whole word of a command, a quoted text, or all up to a
/// blank.
fn value_at(text: &str, at: usize) -> Range<usize> {
    let rest = &text[at..];
    let up_to = |from: usize, ends: &[char]| {
        let length = rest[from..].find(ends).unwrap_or(rest.len() - from);
        at + from..at + from + length
    };
    match rest.chars().next() {
        _ if text[..at].ends_with(BREAK) => up_to(0, &[BREAK]),
        Some(quote @ ('"' | '\'')) => up_to(1, &[quote, BREAK]),
        _ => up_to(0, &[' ', '\t', '\n', BREAK]),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn passwords_are_recognized_by_name_or_url() {
        let variables = [
            ("POSTGRES_PASSWORD=hunter2", true),
            ("apiKey=abc", true),
            ("AWS_SECRET_ACCESS_KEY=abc", true),
            ("DB_PASS=x", true),
            ("DATABASE_URL=postgres://app:hunter2@db/app", true),
            ("POSTGRES_PASSWORD_FILE=/run/secrets/db", false),
            ("POSTGRES_PASSWORD=", false),
            ("DATABASE_URL=postgres://app@db/app", false),
            ("USE_TOKENS=true", false),
            ("PWD=home", false),
            ("MONKEY=banana", false),
            ("TITLE=a:b@c", false),
        ];
        for (variable, expected) in variables {
            let (name, value) = variable.split_once('=').expect("a value");
            assert_eq!(is_password(name, value), expected, "{variable}");
        }
    }

    #[test]
    fn a_setting_loses_its_credentials_and_nothing_else() {
        // Each text with its credentials in angle brackets.
        for text in [
            "serve --password <hunter2> --workers 4 --api-key=<a&b>",
            "redis-server --requirepass '<two words>' --port 6379",
            "redis-cli -a <hunter2> ping",
            "mysqladmin ping -uroot -p<hunter2>",
            "mysql -p<menu> -h db:3306",
            "curl -fsSu elastic:<hunter2> http://localhost:9200",
            "tailscale up --authkey=<hunter2>",
            "CREATE USER app WITH PASSWORD '<hunter2>'; CREATE USER b IDENTIFIED BY '<two words>'",
            "mongo -u admin -p <hunter2>",
            "curl -u admin:<hunter2> -H 'Authorization: <Basic YTpi>' http://localhost",
            "curl https://example.com/up?token=<abc&x=1>",
            "postgres://app:<p@ss/word>@db:5432/app",
            "app:<hunter2>@tcp(db:3306)/app",
            "{\"password\": \"<hunter2>\", \"user\": \"app\"}",
            "Server=db;Pwd=<hunter2;>",
            r#"{"CredentialSpec":null,"Secrets":[{"File":1}],"Token":"<hunter2>"}"#,
            "admin:<$apr1$salt$hash>",
            "https://hooks.example.com/T1/<aB3dE5gH7jK9mN1pQ3sT5vW7>",
            "<ghp_0000000000000000> and --token-file /run/token",
            "mkdir -p /data && serve -p 8080 --user 1000:1000 --password $DB_PASSWORD",
            "serve --password \"$(cat /run/secrets/db)\" --no-auth --verbose",
            "while true; do echo 'the password:'; cat /run/secrets/db; sleep 2; done",
            "echo \"token: \" && cat /run/token; echo password: ; true",
            "echo 'password:' <hunter2> and 'token: \"<two words>\"'",
            "http://token-service:8080/ Host(`shop.example.com`)",
        ] {
            let parts = text.split(['<', '>']).enumerate();
            let expected: String = parts
                .map(|(index, part)| if index % 2 == 1 { MASK } else { part })
                .collect();
            assert_eq!(
                masked(&text.replace(['<', '>'], ""), TextKind::Setting),
                expected
            );
        }
    }

    #[test]
    fn messages_of_docker_stay_as_they_are() {
        for text in [
            "secret not found: db_password",
            "failed to update secret shop_password: Error response from daemon",
            "docker service update --secret-add token web",
            "no suitable node (node.labels.api_key==a)",
        ] {
            assert_eq!(masked(text, TextKind::Prose), text);
        }
    }

    proptest! {
        #[test]
        fn a_command_keeps_its_number_of_words(
            words in prop::collection::vec("(--password|-p|-u|a:b|://|@|=|:|'| |mysql|é|\0|authorization|-----BEGIN){0,6}", 0..5),
        ) {
            prop_assert_eq!(masked_words(&words).len(), words.len());
        }
    }
}
