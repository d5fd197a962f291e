//! IPv6 is refused wherever it is asked for.
//!
//! Upstream's routing mesh has no IPv6 either (moby `libnetwork/service_linux.go`).

/// Whether a text has the form of an IPv6 address, with or without brackets, a port or a prefix
/// length.
pub(crate) fn is_address(text: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_hexdigit() || "[]:./".contains(c);
    // An address that is not abbreviated has eight groups.
    let has_all_groups = text.contains("::") || text.matches(':').count() >= 7;
    has_all_groups && text.chars().all(is_allowed)
}

/// The error for a flag or an address that needs IPv6.
pub(crate) fn refusal(what: &str) -> String {
    format!(
        "{what}: IPv6 is not simulated, because the routing mesh and virtual IPs of a swarm only \
         balance IPv4. Use IPv4"
    )
}
