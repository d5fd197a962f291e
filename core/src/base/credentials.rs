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
/// What may follow a name in quotes: the quote, which may be escaped.
const CLOSING_QUOTES: [char; 3] = ['"', '\'', '\\'];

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
/// The last words of names that hold credentials, after another word or a dash.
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
/// Options of docker that sound as if they took a credential, but do not.
const HARMLESS_OPTIONS: [&str; 4] = [
    "--secret",
    "--secret-add",
    "--secret-rm",
    "--with-registry-auth",
];
/// Fields of docker's JSON whose objects only refer to credentials.
const HARMLESS_FIELDS: [&str; 2] = ["CredentialSpec", "Secrets"];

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
    is_named_password(name, value)
        || value
            .match_indices("://")
            .any(|(colon, _)| in_url(value, colon).is_some())
}

/// Whether the name of a setting says that its whole value is a credential.
pub(crate) fn is_named_password(name: &str, value: &str) -> bool {
    is_secret_name(name) && !is_harmless(value)
}

/// Whether a word is an option such as `--password-stdin`, which has no value of its own.
pub(crate) fn is_stdin_option(word: &str) -> bool {
    let option = word.strip_suffix("=true").unwrap_or(word);
    let name = option.strip_suffix("-stdin");
    name.is_some_and(|name| name.starts_with("--") && is_secret_name(name))
}

/// A text with its credentials hidden.
pub(crate) fn masked(text: &str, kind: TextKind) -> String {
    let mut shown = String::new();
    let mut from = 0;
    for place in places(text, kind) {
        shown += &text[from..place.start];
        shown += MASK;
        from = place.end;
    }
    shown + &text[from..]
}

/// The words of a command with their credentials hidden.
pub(crate) fn masked_words(words: &[String]) -> Vec<String> {
    masked(&joined(words), TextKind::Setting)
        .split(BREAK)
        .take(words.len())
        .map(str::to_owned)
        .collect()
}

/// The credentials in the words of a command.
pub(crate) fn found_in(words: &[String]) -> Vec<String> {
    let text = joined(words);
    places(&text, TextKind::Setting)
        .into_iter()
        .map(|place| text[place].to_owned())
        .collect()
}

/// The words of a command with blanks between them, and where its credentials are.
pub(crate) fn places_in(words: &[String]) -> (String, Vec<Range<usize>>) {
    let text = joined(words);
    (text.replace(BREAK, " "), places(&text, TextKind::Setting))
}

/// The words of a command as one text, with a [`BREAK`] after each.
fn joined(words: &[String]) -> String {
    words
        .iter()
        .flat_map(|word| [word.replace(BREAK, " "), BREAK.to_string()])
        .collect()
}

fn is_secret_name(name: &str) -> bool {
    let name = without_router(name).to_ascii_uppercase();
    let last_word = name.rsplit_once(['_', '-', '.']).map(|(_, last)| last);
    if last_word.is_some_and(|it| REFERENCE_ENDS.contains(&it)) {
        return false;
    }

    let letters: String = name.chars().filter(char::is_ascii_alphanumeric).collect();
    NAME_PARTS.iter().any(|part| letters.contains(part))
        || last_word.is_some_and(|it| NAME_ENDS.contains(&it))
        || (letters.ends_with("PASS") && !letters.ends_with("BYPASS"))
}

/// Returns a label of Traefik from its option on. The name of a router or a service, as in
/// `traefik.http.routers.token.rule`, says nothing about the value.
fn without_router(name: &str) -> &str {
    let option = name
        .strip_prefix("traefik.")
        .and_then(|it| it.splitn(4, '.').nth(3));
    match option {
        Some(option) if option.contains(".sticky.") => "",
        Some(option) => option,
        None => name,
    }
}

/// Whether a value cannot be a credential, or only says where one is.
fn is_harmless(value: &str) -> bool {
    // In a message, a bracket or a quote may follow what is hidden already.
    let value = value.trim_end_matches([')', ',', '"', '\'', '`']);
    // In a dry run, `--token $(...)` leaves the address of the manager as the option's value.
    if value.ends_with(":2377") {
        return true;
    }

    let is_boolean = ["true", "false", "yes", "no"].contains(&value);
    let is_small_number = value.len() < 4 && value.bytes().all(|it| it.is_ascii_digit());
    is_boolean || is_small_number || value == MASK || is_path(value) || is_placeholder(value)
}

/// Whether a value is the path of a secret, or an absolute path in lower case with several parts.
fn is_path(value: &str) -> bool {
    let is_path_byte =
        |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"/._-".contains(&byte);
    value.starts_with("/run/secrets/")
        || value
            .strip_prefix('/')
            .is_some_and(|path| path.contains('/') && path.bytes().all(is_path_byte))
}

/// Whether a value is a template, a command substitution or a variable in upper case.
pub(crate) fn is_placeholder(value: &str) -> bool {
    let is_name_byte =
        |byte: u8| byte.is_ascii_uppercase() || byte.is_ascii_digit() || byte == b'_';
    value.starts_with("{{")
        || value.starts_with("$(")
        || value
            .strip_prefix('$')
            .is_some_and(|name| name.trim_matches(['{', '}']).bytes().all(is_name_byte))
}

/// The places of the credentials in a text, in order and without overlaps.
fn places(text: &str, kind: TextKind) -> Vec<Range<usize>> {
    let password_options: Vec<&str> = SHORT_OPTIONS
        .iter()
        .filter(|(_, program)| text.contains(program))
        .map(|(option, _)| *option)
        .collect();

    let mut places = Vec::new();
    let mut at = 0;
    while let Some(letter) = text[at..].chars().next() {
        let word = word_at(text, at);
        at += word.len().max(letter.len_utf8());
        if let Some(place) = credential_at(text, word, &password_options, kind)
            && !place.is_empty()
        {
            at = at.max(place.end);
            places.push(place);
        }
    }
    places
}

/// The name, option or token that begins at a place. Empty if another character stands there.
fn word_at(text: &str, at: usize) -> Range<usize> {
    let is_word_letter = |letter: char| letter.is_ascii_alphanumeric() || "_-.".contains(letter);
    let after_word = text[at..].trim_start_matches(is_word_letter);
    at..offset_of_tail(text, after_word)
}

/// The credential that begins where a word does, or that the word points to.
fn credential_at(
    text: &str,
    word: Range<usize>,
    password_options: &[&str],
    kind: TextKind,
) -> Option<Range<usize>> {
    let tail = &text[word.start..];
    // A key in PEM format has blanks and line breaks.
    if tail.starts_with("-----BEGIN") {
        return Some(pem_block(text, word.start));
    }
    if HASHES.iter().any(|prefix| tail.starts_with(prefix)) {
        return Some(value_at(text, word.start));
    }
    if word.is_empty() {
        return None;
    }

    after_name(text, &word, kind)
        .or_else(|| after_option(text, &word, password_options, kind))
        .filter(|place| !is_harmless(&text[place.clone()]))
        .or_else(|| in_url(text, word.end))
        .or_else(|| base64_key(text, word.start, kind))
        .or_else(|| is_token(text, &word, kind).then_some(word))
}

/// A random key in base64 that begins at a place. Its `/` and `+` make it look like several words.
fn base64_key(text: &str, start: usize, kind: TextKind) -> Option<Range<usize>> {
    const BYTES_MIN: usize = 32;

    let is_separator = |letter: char| letter.is_whitespace() || "\0\"'=:,;<>".contains(letter);
    if kind == TextKind::Prose || !text[..start].chars().next_back().is_none_or(is_separator) {
        return None;
    }

    let after_key = text[start..]
        .trim_start_matches(|it: char| it.is_ascii_alphanumeric() || "+/".contains(it));
    let key = start..offset_of_tail(text, after_key);
    let is_key = key.len() >= BYTES_MIN
        && after_key.chars().next().is_none_or(is_separator)
        && text[key.clone()].contains(|it: char| it.is_ascii_uppercase())
        && looks_random(&text[key.clone()]);
    is_key.then_some(key)
}

/// The key or certificate that begins at a place, up to its last line or else the end of its word.
fn pem_block(text: &str, start: usize) -> Range<usize> {
    const END: &str = "-----END";
    const DASHES: &str = "-----";

    let word = range_until(text, start, &[BREAK]);
    let after_block = text[word.clone()]
        .split_once(END)
        .and_then(|(_, last_line)| last_line.split_once(DASHES));
    start..word.end - after_block.map_or(0, |(_, after)| after.len())
}

/// The value in `password=VALUE`, `"token": "VALUE"` and `--password VALUE`.
fn after_name(text: &str, word: &Range<usize>, kind: TextKind) -> Option<Range<usize>> {
    let name = &text[word.clone()];
    let is_lead = is_lead(text, word);
    let is_abbreviation = ["pwd", "pw"].iter().any(|it| name.eq_ignore_ascii_case(it));
    let points_to_credential = is_lead || is_abbreviation || is_secret_name(name);
    if !points_to_credential || is_stdin_option(name) {
        return None;
    }

    let after_word = &text[word.end..];
    let after_quotes = after_word.trim_start_matches(CLOSING_QUOTES);
    if let Some(tail) = after_quotes.trim_start_matches(' ').strip_prefix('=') {
        return after_equals_sign(text, word, tail);
    }
    if let Some(tail) = after_quotes.strip_prefix(':') {
        return after_colon(text, word, tail.trim_start_matches(' '), kind);
    }

    // SQL has `WITH PASSWORD 'VALUE'`.
    let is_sql = name.eq_ignore_ascii_case("password") && after_word.starts_with(" '");
    let is_harmless_option = kind == TextKind::Prose && HARMLESS_OPTIONS.contains(&name);
    if is_lead || is_sql || (name.starts_with('-') && !is_harmless_option) {
        next_word(text, word.end)
    } else {
        None
    }
}

/// Whether a word is one of [`LEADS`], or the end of SQL's `IDENTIFIED BY`.
fn is_lead(text: &str, word: &Range<usize>) -> bool {
    const SQL_LEAD: &[u8] = b"identified by";

    let name = &text[word.clone()];
    let phrase = &text.as_bytes()[word.end.saturating_sub(SQL_LEAD.len())..word.end];
    LEADS.iter().any(|lead| name.eq_ignore_ascii_case(lead))
        || phrase.eq_ignore_ascii_case(SQL_LEAD)
}

/// The value in `WORD=VALUE` and `WORD = VALUE`. `tail` is the text after the sign.
fn after_equals_sign(text: &str, word: &Range<usize>, mut tail: &str) -> Option<Range<usize>> {
    if text[word.end..].starts_with(' ') {
        tail = tail.trim_start_matches(' ');
    }
    // `==` is a comparison, as in a constraint.
    if tail.starts_with('=') {
        return None;
    }

    let start = offset_of_tail(text, tail);
    // The value of an option that is a word of its own may contain blanks.
    if text[word.clone()].starts_with('-')
        && begins_word(text, word.start)
        && let Some(length) = tail.find(BREAK)
    {
        return Some(start..start + length);
    }
    Some(value_at(text, start))
}

/// The value in `WORD: VALUE` and `"WORD": "VALUE"`. `tail` is the text from the value on.
fn after_colon(
    text: &str,
    word: &Range<usize>,
    tail: &str,
    kind: TextKind,
) -> Option<Range<usize>> {
    let name = &text[word.clone()];
    if name.to_ascii_lowercase().ends_with("authorization") {
        return Some(authorization_value(text, tail));
    }

    let is_name_quoted = text[word.end..].starts_with(CLOSING_QUOTES);
    let value = if is_name_quoted {
        if is_harmless_json(name, tail) {
            return None;
        }
        tail
    } else if kind == TextKind::Setting {
        skip_end_of_label(text, word.start, tail)
    } else {
        // In a message, `secret: ...` is a part of a sentence.
        return None;
    };

    if starts_with_shell_operator(value) || is_colon_of_url(&text[..word.start], value) {
        return None;
    }
    Some(value_at(text, offset_of_tail(text, value)))
}

/// Skips a quote that closes the label and opens no value, as in `echo 'password:'; cat FILE`.
fn skip_end_of_label<'t>(text: &str, name_start: usize, tail: &'t str) -> &'t str {
    match tail.chars().next() {
        Some(quote @ ('"' | '\'')) if is_in_quotes(text, name_start, quote) => {
            tail[1..].trim_start_matches(' ')
        }
        _ => tail,
    }
}

/// Whether a name with a colon is a host before its port, as in `//token:80`, or a scheme.
fn is_colon_of_url(before_name: &str, after_colon: &str) -> bool {
    let is_host =
        before_name.ends_with('/') && after_colon.starts_with(|it: char| it.is_ascii_digit());
    is_host || after_colon.starts_with("//")
}

/// The value that `tail` starts with, which has two words in `Authorization: Basic VALUE`.
fn authorization_value(text: &str, tail: &str) -> Range<usize> {
    let start = offset_of_tail(text, tail);
    let length = match tail.find(['"', '\'', '\n', BREAK]) {
        Some(length) if length > 0 => length,
        _ => value_at(tail, 0).end,
    };
    start..start + length
}

/// Whether the JSON value that `tail` starts with is a constant, or only refers to credentials.
/// JSON on one line has no blank that would end such a value.
fn is_harmless_json(field: &str, tail: &str) -> bool {
    let is_constant = ["null", "true", "false"]
        .iter()
        .filter_map(|constant| tail.strip_prefix(constant))
        .any(|after| after.starts_with([',', '}']));
    let is_object = tail.trim_start_matches('[').starts_with("{\"");
    is_constant || (is_object && HARMLESS_FIELDS.contains(&field))
}

fn starts_with_shell_operator(text: &str) -> bool {
    let after_operator = text.trim_start_matches([';', '&', '|']);
    after_operator.len() < text.len() && after_operator.starts_with(' ')
}

/// The value in `mysql -pVALUE`, `redis-cli -a VALUE` and `curl -u USER:VALUE`.
/// `password_options` are the [`SHORT_OPTIONS`] of the programs that the text names.
fn after_option(
    text: &str,
    word: &Range<usize>,
    password_options: &[&str],
    kind: TextKind,
) -> Option<Range<usize>> {
    let name = &text[word.clone()];
    if let Some(option) = password_options.iter().find(|it| name.starts_with(**it)) {
        let option_end = word.start + option.len();
        return if text[option_end..].starts_with([' ', BREAK]) {
            next_word(text, word.end)
        } else {
            Some(value_at(text, option_end))
        };
    }

    // Short options may be joined, as in `curl -su`. This comes second, because the password in
    // `mysql -pmenu` ends in that letter too.
    let is_short_option = name.rfind('-') == Some(0);
    if (is_short_option && name.ends_with('u')) || matches!(name, "--user" | "--proxy-user") {
        return after_user_option(text, word.end);
    }

    // The program may be the entrypoint of the image, which the text does not name.
    if name == "-p" && kind == TextKind::Setting {
        return next_word(text, word.end).filter(|value| is_likely_password(&text[value.clone()]));
    }
    None
}

/// The password in `--user USER:VALUE` and `--user=USER:VALUE`.
fn after_user_option(text: &str, option_end: usize) -> Option<Range<usize>> {
    let place = if text[option_end..].starts_with('=') {
        value_at(text, option_end + 1)
    } else {
        next_word(text, option_end)?
    };
    let value = &text[place.clone()];
    let password_start = place.start + value.find(':')? + 1;

    // `--user 1000:1000` names a group.
    let is_id = value.bytes().all(|it| it.is_ascii_digit() || it == b':');
    (!is_id).then_some(password_start..place.end)
}

/// Whether the word after `-p` looks like a password. It is as often a port or a path.
fn is_likely_password(value: &str) -> bool {
    // A loop may compute a port, as in `808$i:80`.
    let is_computed_port = value.starts_with(|letter: char| letter.is_ascii_digit())
        && value.rsplit_once(':').is_some_and(|(published, target)| {
            published.contains('$') && target.parse::<u16>().is_ok()
        });

    !is_computed_port
        && !value.starts_with(['/', '.', '-', '$'])
        && value.contains(char::is_alphabetic)
        && !value.contains('/')
}

/// The password in `scheme://USER:VALUE@host` or `USER:VALUE@tcp(host)`, or a token in place of the
/// user. `colon` is the place of the first colon.
fn in_url(text: &str, colon: usize) -> Option<Range<usize>> {
    /// Searches end here, so that a long text takes linear time.
    const URL_BYTES_MAX: usize = 1024;

    let tail = text[colon..].strip_prefix(':')?;
    let after_colon = tail[..tail.floor_char_boundary(URL_BYTES_MAX)]
        .split([' ', '\t', '\n', BREAK])
        .next()?;

    if let Some(address) = after_colon.strip_prefix("//") {
        in_user_info(address, colon + "://".len())
    } else {
        let start = colon + 1;
        Some(start..start + after_colon.find("@tcp(")?)
    }
}

/// The password or token before the `@` of a URL. `address` is what follows its `://`, and begins
/// at byte `start` of the text.
fn in_user_info(address: &str, start: usize) -> Option<Range<usize>> {
    /// No user has a name this long.
    const TOKEN_BYTES_MIN: usize = 16;

    // A password may contain `@` and `/`, so it reaches to the last `@` of this URL.
    let before_next_url = address.split("://").next()?;
    let (user_info, _) = before_next_url.rsplit_once('@')?;
    let end = start + user_info.len();

    if let Some((user, password)) = user_info.split_once(':')
        && !user.contains('/')
        && !password.is_empty()
    {
        let is_variable = password.starts_with('$') && is_harmless(password);
        return (!is_variable).then_some(end - password.len()..end);
    }
    let is_token = user_info.len() >= TOKEN_BYTES_MIN && !user_info.contains('/');
    is_token.then_some(start..end)
}

/// Whether a word begins like a well-known token, or has a long random part.
fn is_token(text: &str, word: &Range<usize>, kind: TextKind) -> bool {
    const PREFIXED_BYTES_MIN: usize = 16;

    let name = &text[word.clone()];
    if name.len() >= PREFIXED_BYTES_MIN && PREFIXES.iter().any(|it| name.starts_with(it)) {
        return true;
    }

    let is_digest = text[..word.start].ends_with("sha256:");
    kind == TextKind::Setting && !is_digest && name.split(['_', '-', '.']).any(looks_random)
}

/// Whether a text is a long mix of letters and digits.
fn looks_random(text: &str) -> bool {
    const MIXED_CASE_BYTES_MIN: usize = 20;
    const ONE_CASE_BYTES_MIN: usize = 32;

    let has_several = |class: fn(&u8) -> bool| text.bytes().filter(class).count() >= 2;
    let is_mixed_case = has_several(u8::is_ascii_uppercase) && has_several(u8::is_ascii_lowercase);
    let bytes_min = if is_mixed_case {
        MIXED_CASE_BYTES_MIN
    } else {
        ONE_CASE_BYTES_MIN
    };
    has_several(u8::is_ascii_digit)
        && has_several(u8::is_ascii_alphabetic)
        && text.len() >= bytes_min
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
    let tail = &text[at..];
    let next = tail
        .strip_prefix(BREAK)
        .unwrap_or_else(|| tail.trim_start_matches([' ', '\t']));
    let has_separator = next.len() < tail.len();
    if !has_separator || next.starts_with("--") {
        return None;
    }
    Some(value_at(text, offset_of_tail(text, next)))
}

/// The value that begins at a place: a whole word of a command, a quoted text, or all up to a
/// blank.
fn value_at(text: &str, at: usize) -> Range<usize> {
    if text[..at].ends_with(BREAK) {
        return range_until(text, at, &[BREAK]);
    }
    match text[at..].chars().next() {
        Some(quote @ ('"' | '\'')) => range_until(text, at + 1, &[quote, BREAK]),
        _ => range_until(text, at, &[' ', '\t', '\n', BREAK]),
    }
}

/// The range from `start` to the first of the `delimiters`, or to the end of the text.
fn range_until(text: &str, start: usize, delimiters: &[char]) -> Range<usize> {
    let tail = &text[start..];
    start..start + tail.find(delimiters).unwrap_or(tail.len())
}

/// Where `tail`, which is a suffix of the text, begins.
fn offset_of_tail(text: &str, tail: &str) -> usize {
    text.len() - tail.len()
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
            "upload <Je7MtGbClwBF/2Zp9Utk/h3yCo8nvbQ4xRs1LmTa> to backups/2026/10/of/the/main/database",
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
