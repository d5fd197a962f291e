//! The records of runs: one line of JSON each.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::{Batch, Shard};
use crate::base::escape;

/// Why the ids of two batches differ.
pub(super) const WHAT_DIFFERS: &str =
    "the scenario, its files, the options or the version of swarmlab differ";

/// The first keys of every record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(expecting = "an object")]
pub struct Header {
    /// A hash of the scenario, its files, the options and the version of swarmlab.
    pub batch: String,
    /// The number of the run, from 0.
    pub run: usize,
    /// The number of runs in the whole batch.
    pub run_count: usize,
}

impl Header {
    pub(in crate::tools::explore) fn of(batch: &impl Batch, run: usize) -> Self {
        Self {
            batch: batch.id().to_owned(),
            run,
            run_count: batch.run_count(),
        }
    }

    /// Whether the last line of a file is a record that its writer did not finish. After a power
    /// failure, some file systems leave zeros there.
    pub fn is_cut_off(line: &[u8]) -> bool {
        let written = line.iter().take_while(|&&byte| byte != 0);
        let starts_record = written
            .zip(br#"{"batch":""#)
            .all(|(own, wanted)| own == wanted);
        let mut rest = line.iter().skip_while(|&&byte| byte != 0);
        starts_record && rest.all(|&byte| byte == 0) && !line.ends_with(b"\n")
    }
}

/// A value as a line of JSON. It is safe for terminals, so files and standard output get the same bytes.
pub(in crate::tools::explore) fn to_line(value: &impl Serialize) -> String {
    let mut line = serde_json::to_string(value).expect("plain data");
    // JSON has escaped the other control characters of ASCII.
    if !line.is_ascii() || line.contains('\u{7f}') {
        line = escape::terminal(&line).into_owned();
    }
    line.push('\n');
    line
}

/// Reads some keys of a record.
pub(in crate::tools::explore) fn from_line<T: DeserializeOwned>(record: &str) -> Result<T, String> {
    serde_json::from_str(record.trim_end()).map_err(|error| {
        let error = error.to_string().replace(" at line 1 ", " at ");
        format!("expected a run as `sweep` and `check` write it with --format jsonl: {error}")
    })
}

/// Reads the records of a shard, in order and without gaps.
#[derive(Clone, Copy, Debug)]
pub struct Cursor {
    shard: Shard,
    position: usize,
}

impl Cursor {
    /// Starts at the first run of a shard.
    pub const fn new(shard: Shard) -> Self {
        Self { shard, position: 0 }
    }

    /// The number of records that were read.
    pub const fn position(self) -> usize {
        self.position
    }

    /// Reads a record. It is an error if that is not the next run of this batch.
    pub fn read<B: Batch>(&mut self, batch: &B, record: &str) -> Result<B::Summary, String> {
        let Header { batch: id, run, .. } = from_line(record)?;
        if id != batch.id() {
            return Err(format!("this run is from another batch: {WHAT_DIFFERS}"));
        }
        let next = self.shard.number(self.position);
        if next >= batch.run_count() {
            return Err(format!(
                "found run {run} after the last run of shard {}",
                self.shard
            ));
        }
        if run != next {
            return Err(format!(
                "expected run {next}, found run {run}: resume with the shard that wrote the file, or \
                 put all shards together with `swarmlab merge`"
            ));
        }
        let summary = batch.read(record)?;
        self.position += 1;
        Ok(summary)
    }
}
