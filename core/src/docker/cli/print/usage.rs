//! `docker stats` and `docker system df` (docker/cli `cli/command/container/formatter_stats.go`,
//! `cli/command/formatter/disk_usage.go`).

use super::fields::significant;
use super::format::{Row, RowFields};
use super::{binary_size, short_id};
use crate::state::api::Stats;

/// A size with decimal units and four digits (`units.HumanSize`).
pub fn disk_size(bytes: u64) -> String {
    let power = bytes.max(1).ilog(1_000);
    let unit = ["B", "kB", "MB", "GB", "TB", "PB", "EB"][power as usize];
    format!(
        "{}{unit}",
        significant(bytes.into(), 1_000_u128.pow(power), 4)
    )
}

/// A container in `docker stats`.
#[derive(Clone, Debug)]
pub struct StatsRow {
    /// Its usage.
    pub stats: Stats,
    /// Print the full ID.
    pub no_trunc: bool,
}

impl Row for StatsRow {
    const TYPE_NAME: &'static str = "*container.statsContext";
    const HEADINGS: &'static [(&'static str, &'static str)] = &[
        ("Container", "CONTAINER"),
        ("ID", "CONTAINER ID"),
        ("Name", "NAME"),
        ("CPUPerc", "CPU %"),
        ("MemUsage", "MEM USAGE / LIMIT"),
        ("MemPerc", "MEM %"),
        ("NetIO", "NET I/O"),
        ("BlockIO", "BLOCK I/O"),
        ("PIDs", "PIDS"),
    ];
    const COLUMNS: &'static [&'static str] = &[
        "ID", "Name", "CPUPerc", "MemUsage", "MemPerc", "NetIO", "BlockIO", "PIDs",
    ];

    fn fields(&self) -> RowFields {
        let stats = &self.stats;
        let id = if self.no_trunc {
            &stats.id
        } else {
            short_id(&stats.id)
        };
        let (used, limit) = (stats.memory_bytes, stats.limit_bytes);
        let share = (u128::from(used) * 20_000)
            .checked_div(limit.into())
            .unwrap_or(0)
            .div_ceil(2);
        RowFields::from([
            ("Container", id.into()),
            ("ID", id.into()),
            ("Name", stats.name.as_str().into()),
            ("CPUPerc", "0.00%".into()),
            (
                "MemUsage",
                format!("{} / {}", binary_size(used), binary_size(limit)).into(),
            ),
            (
                "MemPerc",
                format!("{}.{:02}%", share / 100, share % 100).into(),
            ),
            ("NetIO", "0B / 0B".into()),
            ("BlockIO", "0B / 0B".into()),
            ("PIDs", stats.pids.to_string().into()),
        ])
    }
}

/// A kind of object in `docker system df`.
#[derive(Clone, Debug)]
pub struct DiskRow {
    /// The name of the kind.
    pub kind: &'static str,
    /// For each object, its size in bytes and whether it is in use.
    pub objects: Vec<(u64, bool)>,
}

impl Row for DiskRow {
    const TYPE_NAME: &'static str = "*formatter.diskUsageImagesContext";
    const HEADINGS: &'static [(&'static str, &'static str)] = &[
        ("Type", "TYPE"),
        ("TotalCount", "TOTAL"),
        ("Active", "ACTIVE"),
        ("Size", "SIZE"),
        ("Reclaimable", "RECLAIMABLE"),
    ];
    const COLUMNS: &'static [&'static str] =
        &["Type", "TotalCount", "Active", "Size", "Reclaimable"];

    fn fields(&self) -> RowFields {
        let unused = || self.objects.iter().filter(|(_, is_used)| !is_used);
        let add = |sum: u64, object: &(u64, bool)| sum.saturating_add(object.0);
        let (size, free) = (self.objects.iter().fold(0, add), unused().fold(0, add));
        let share = free
            .saturating_mul(100)
            .checked_div(size)
            .map(|share| format!(" ({share}%)"));
        RowFields::from([
            ("Type", self.kind.into()),
            ("TotalCount", self.objects.len().to_string().into()),
            (
                "Active",
                (self.objects.len() - unused().count()).to_string().into(),
            ),
            ("Size", disk_size(size).into()),
            (
                "Reclaimable",
                (disk_size(free) + &share.unwrap_or_default()).into(),
            ),
        ])
    }
}
