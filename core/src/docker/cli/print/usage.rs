//! `docker stats` and `docker system df` (docker/cli `cli/command/container/formatter_stats.go`,
//! `cli/command/formatter/disk_usage.go`).

use super::format::{Row, RowFields};
use super::{binary_size, decimal_size, short_id};
use crate::state::api::Stats;

/// A size with decimal units and four digits (`units.HumanSize`).
pub(crate) fn disk_size(bytes: u64) -> String {
    decimal_size(bytes, 4)
}

/// Returns a share rounded to two decimals, such as `12.35%`. A share of nothing is `0.00%`.
fn percentage(part: u64, total: u64) -> String {
    const HUNDREDTHS_IN_WHOLE: u128 = 100 * 100;

    // Halving the doubled quotient upwards rounds it to the nearest.
    let doubled = (u128::from(part) * HUNDREDTHS_IN_WHOLE * 2).checked_div(total.into());
    let hundredths = doubled.unwrap_or(0).div_ceil(2);
    format!("{}.{:02}%", hundredths / 100, hundredths % 100)
}

/// A container in `docker stats`.
#[derive(Clone, Debug)]
pub(crate) struct StatsRow {
    /// The container's usage.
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
        let used = stats.memory_bytes;
        let limit = stats.limit_bytes;
        let usage = format!("{} / {}", binary_size(used), binary_size(limit));

        RowFields::from([
            ("Container", id.into()),
            ("ID", id.into()),
            ("Name", stats.name.as_str().into()),
            ("CPUPerc", "0.00%".into()),
            ("MemUsage", usage.into()),
            ("MemPerc", percentage(used, limit).into()),
            ("NetIO", "0B / 0B".into()),
            ("BlockIO", "0B / 0B".into()),
            ("PIDs", stats.pids.to_string().into()),
        ])
    }
}

/// A kind of object in `docker system df`.
#[derive(Clone, Debug)]
pub(crate) struct DiskRow {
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
        let mut total_bytes = 0_u64;
        let mut unused_bytes = 0_u64;
        let mut active_count = 0_usize;
        for &(bytes, is_used) in &self.objects {
            total_bytes = total_bytes.saturating_add(bytes);
            if is_used {
                active_count += 1;
            } else {
                unused_bytes = unused_bytes.saturating_add(bytes);
            }
        }

        let reclaimable = match unused_bytes.saturating_mul(100).checked_div(total_bytes) {
            Some(percent) => format!("{} ({percent}%)", disk_size(unused_bytes)),
            None => disk_size(unused_bytes),
        };
        RowFields::from([
            ("Type", self.kind.into()),
            ("TotalCount", self.objects.len().to_string().into()),
            ("Active", active_count.to_string().into()),
            ("Size", disk_size(total_bytes).into()),
            ("Reclaimable", reclaimable.into()),
        ])
    }
}
