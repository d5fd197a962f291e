//! Splits the runs of a sweep or check into shards, which can run on separate machines.

use std::fmt;
use std::str::FromStr;

/// Part K of N: every Nth run, starting with the Kth. Neighbouring runs cost about the same, so the
/// parts do, too.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shard {
    first: usize,
    step: usize,
}

impl Shard {
    /// The whole batch.
    pub const ALL: Self = Self { first: 0, step: 1 };

    /// Returns the number of runs in this shard, for a batch of `total` runs.
    pub const fn run_count(self, total: usize) -> usize {
        total.saturating_sub(self.first).div_ceil(self.step)
    }

    /// The number of the run at a position in the shard.
    pub const fn number(self, position: usize) -> usize {
        self.first
            .saturating_add(position.saturating_mul(self.step))
    }
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if let Some((part, part_count)) = text.split_once('/')
            && let Ok(part) = part.parse::<usize>()
            && let Ok(part_count) = part_count.parse::<usize>()
            && (1..=part_count).contains(&part)
        {
            return Ok(Self {
                first: part - 1,
                step: part_count,
            });
        }
        Err("expected shard K of N with K from 1 to N, such as 2/8".to_owned())
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.first + 1, self.step)
    }
}
