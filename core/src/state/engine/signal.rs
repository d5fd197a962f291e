//! Signals by name and number (`moby/sys/signal`).

/// SIGKILL.
pub const KILL: u32 = 9;
/// SIGTERM.
pub const TERM: u32 = 15;

/// The number of a signal, given by number or name; none if it does not exist.
pub fn signal_number(text: &str) -> Option<u32> {
    const NAMES: [&str; 31] = [
        "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2",
        "PIPE", "ALRM", "TERM", "STKFLT", "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU", "URG",
        "XCPU", "XFSZ", "VTALRM", "PROF", "WINCH", "IO", "PWR", "SYS",
    ];
    if let Ok(number) = text.parse::<u32>() {
        return (1..=64).contains(&number).then_some(number);
    }
    let name = text.to_ascii_uppercase();
    let name = name.strip_prefix("SIG").unwrap_or(&name);
    let offset = |prefix: &str, max: u32| {
        let offset = name.strip_prefix(prefix)?.parse().ok()?;
        (1..=max).contains(&offset).then_some(offset)
    };
    match name {
        "IOT" => Some(6),
        "CLD" => Some(17),
        "POLL" => Some(29),
        "RTMIN" => Some(34),
        "RTMAX" => Some(64),
        _ if let Some(offset) = offset("RTMIN+", 15) => Some(34 + offset),
        _ if let Some(offset) = offset("RTMAX-", 14) => Some(64 - offset),
        _ => (1..)
            .zip(NAMES)
            .find(|(_, known)| *known == name)
            .map(|(number, _)| number),
    }
}
