//! Signals by name and number (`moby/sys/signal`).

/// SIGKILL.
pub(crate) const KILL: u32 = 9;
/// SIGTERM.
pub(crate) const TERM: u32 = 15;
/// The first real-time signal.
const RTMIN: u32 = 34;
/// The last real-time signal, and the highest of all.
const RTMAX: u32 = 64;

/// The names of the standard signals, from number 1 on.
const NAMES: [&str; 31] = [
    "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2",
    "PIPE", "ALRM", "TERM", "STKFLT", "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU", "URG",
    "XCPU", "XFSZ", "VTALRM", "PROF", "WINCH", "IO", "PWR", "SYS",
];

/// The number of a signal, given by number or name; none if it does not exist.
pub(crate) fn signal_number(text: &str) -> Option<u32> {
    if let Ok(number) = text.parse::<u32>() {
        return (1..=RTMAX).contains(&number).then_some(number);
    }

    let name = text.to_ascii_uppercase();
    let name = name.strip_prefix("SIG").unwrap_or(&name);
    let offset = |prefix: &str, max: u32| {
        let offset = name.strip_prefix(prefix)?.parse().ok()?;
        (1..=max).contains(&offset).then_some(offset)
    };

    match name {
        // Other names of ABRT, CHLD and IO.
        "IOT" => Some(6),
        "CLD" => Some(17),
        "POLL" => Some(29),
        "RTMIN" => Some(RTMIN),
        "RTMAX" => Some(RTMAX),
        _ if let Some(offset) = offset("RTMIN+", 15) => Some(RTMIN + offset),
        _ if let Some(offset) = offset("RTMAX-", 14) => Some(RTMAX - offset),
        _ => (1..)
            .zip(NAMES)
            .find(|(_, standard)| *standard == name)
            .map(|(number, _)| number),
    }
}
