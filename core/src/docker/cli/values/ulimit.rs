//! Ulimits: `nofile=1024:2048` (`docker/go-units ulimit.go`).

use super::number::parse_int;
use crate::state::model::Ulimit;

const UNLIMITED: i64 = -1;

const NAMES: [&str; 15] = [
    "core",
    "cpu",
    "data",
    "fsize",
    "locks",
    "memlock",
    "msgqueue",
    "nice",
    "nofile",
    "nproc",
    "rss",
    "rtprio",
    "rttime",
    "sigpending",
    "stack",
];

/// Parses a ulimit; the hard limit defaults to the soft one.
pub(super) fn parse(text: &str) -> Result<Ulimit, String> {
    let (name, limits) = text
        .split_once('=')
        .ok_or_else(|| format!("invalid ulimit argument: {text}"))?;
    if !NAMES.contains(&name) {
        return Err(format!("invalid ulimit type: {name}"));
    }

    let (soft, hard) = limits.split_once(':').unwrap_or((limits, limits));
    if hard.contains(':') {
        return Err(format!(
            "too many limit value arguments - {limits}, can only have up to two, `soft[:hard]`"
        ));
    }
    let soft = parse_int(soft, 10)?;
    let hard = parse_int(hard, 10)?;
    check_soft_limit(soft, hard)?;

    Ok(Ulimit {
        name: name.to_owned(),
        soft,
        hard,
    })
}

/// Refuses a soft limit above the hard one.
fn check_soft_limit(soft: i64, hard: i64) -> Result<(), String> {
    const RULE: &str = "ulimit soft limit must be less than or equal to hard limit";

    if hard == UNLIMITED {
        return Ok(());
    }
    if soft == UNLIMITED {
        return Err(format!("{RULE}: soft: -1 (unlimited), hard: {hard}"));
    }
    if soft > hard {
        return Err(format!("{RULE}: {soft} > {hard}"));
    }
    Ok(())
}
