//! Validation of list values: labels, variables, hosts, addresses, domains
//! (`cli/opts/{opts,env,hosts}.go`).

use std::net::IpAddr;

const DOMAIN_BYTES_MAX: usize = 255;

/// A label: `key` or `key=value`.
pub(super) fn label(text: &str) -> Result<String, String> {
    let key = text.split_once('=').map_or(text, |(key, _)| key);
    if key.is_empty() {
        return Err(format!("invalid label '{text}': empty name"));
    }
    Ok(text.to_owned())
}

/// An environment variable. A name without a value is kept: the terminal adds the value from the
/// client's environment. If there is none, the name removes the variable from the container.
pub(super) fn env(text: &str) -> Result<String, String> {
    if text.is_empty() || text.starts_with('=') {
        return Err(format!("invalid environment variable: {text}"));
    }
    Ok(text.to_owned())
}

/// A host and its address. Returned as `host:ip`.
pub(super) fn host(text: &str) -> Result<String, String> {
    let (name, address) = text
        .split_once('=')
        .or_else(|| text.split_once(':'))
        .filter(|(name, _)| !name.is_empty())
        .ok_or_else(|| format!("bad format for add-host: {text:?}"))?;

    let bare = address
        .strip_prefix('[')
        .and_then(|inner| inner.strip_suffix(']'))
        .unwrap_or(address);
    if address != "host-gateway" && bare.parse::<IpAddr>().is_err() {
        return Err(format!("invalid IP address in add-host: {address:?}"));
    }
    Ok(format!("{name}:{bare}"))
}

/// An IP address.
pub(super) fn ip(text: &str) -> Result<String, String> {
    match text.trim().parse::<IpAddr>() {
        Ok(address) => Ok(address.to_string()),
        Err(_) => Err(format!("IP address is not correctly formatted: {text}")),
    }
}

/// A DNS search domain; `.` for none.
pub(super) fn domain(text: &str) -> Result<String, String> {
    let trimmed = text.trim();
    if trimmed == "." {
        return Ok(trimmed.to_owned());
    }

    let name = trimmed.trim_end_matches('.');
    let valid = !name.is_empty()
        && name.len() <= DOMAIN_BYTES_MAX
        && name.chars().any(|c| c.is_ascii_alphabetic())
        && name.split('.').all(is_domain_label);
    if valid {
        Ok(trimmed.to_owned())
    } else {
        Err(format!("{text} is not a valid domain"))
    }
}

fn is_domain_label(label: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
    !label.is_empty() && !label.starts_with('-') && label.chars().all(is_allowed)
}

/// A Windows credential spec.
pub(super) fn credential_spec(text: &str) -> Result<String, String> {
    let prefixes = ["config://", "file://", "registry://"];
    if text.is_empty() || prefixes.iter().any(|prefix| text.starts_with(prefix)) {
        return Ok(text.to_owned());
    }
    Err(
        "invalid credential spec: value must be prefixed with \"config://\", \"file://\", or \
         \"registry://\""
            .to_owned(),
    )
}
