//! Merges the JSON lines that the shards of a sweep or check have written, one line per run.

use std::fmt;

use super::record::{RunOrigin, WHAT_DIFFERS, from_line};
use crate::base::collections::BTreeMap;

/// The error about missing runs lists at most this many of them.
const NAMED_COUNT_MAX: usize = 5;

/// Sorts the JSON records of one sweep or check by run. It keeps each record's location (`P`), not
/// the record itself.
#[derive(Debug)]
pub struct Merge<P> {
    first: Option<(RunOrigin, P)>,
    runs: BTreeMap<usize, (blake3::Hash, P)>,
    /// The place of the first record that comes from another version of swarmlab than `first` does.
    other_version_place: Option<P>,
}

impl<P> Default for Merge<P> {
    fn default() -> Self {
        Self {
            first: None,
            other_version_place: None,
            runs: BTreeMap::new(),
        }
    }
}

impl<P: Clone + fmt::Display> Merge<P> {
    /// Adds a record, in any order. A run may come twice if both records are equal.
    pub fn add(&mut self, record: &str, place: P) -> Result<(), String> {
        let origin: RunOrigin = from_line(record)?;
        let (first, first_place) = self
            .first
            .get_or_insert_with(|| (origin.clone(), place.clone()));
        let RunOrigin { run, run_count, .. } = origin;

        if origin.job() != first.job() {
            return Err(format!(
                "this run is from another batch than {first_place}: {WHAT_DIFFERS}"
            ));
        }
        // A file that was resumed may have records from before runs were appended to its batch.
        if first.fits(run_count, origin.base_run_count()) {
            first.take_counts_of(&origin);
        } else if !origin.fits(first.run_count, first.base_run_count()) {
            return Err(format!(
                "this batch has {run_count} runs, but that of {first_place} has {}: write all \
                 shards with the same version of swarmlab",
                first.run_count
            ));
        }
        if run >= run_count {
            return Err(format!("a batch of {run_count} runs has no run {run}"));
        }

        // The job is the same, so another batch ID means another version of swarmlab.
        if origin.batch != first.batch {
            self.other_version_place
                .get_or_insert_with(|| place.clone());
        }

        self.insert_run(run, record, place)
    }

    /// Keeps the place of a run's first record. It is an error if a later record differs from it.
    fn insert_run(&mut self, run: usize, record: &str, place: P) -> Result<(), String> {
        let hash = blake3::hash(record.as_bytes());
        let (earlier_hash, earlier_place) = self.runs.entry(run).or_insert((hash, place));
        if *earlier_hash != hash {
            return Err(format!(
                "run {run} differs from the same run at {earlier_place}: a file was changed, or \
                 different builds of swarmlab wrote them"
            ));
        }
        Ok(())
    }

    /// Returns a warning if the runs come from several versions of swarmlab.
    pub fn warning(&self) -> Option<String> {
        let (_, first) = self.first.as_ref()?;
        let other = self.other_version_place.as_ref()?;
        Some(format!(
            "different versions of swarmlab simulated {first} and {other}: the result mixes two \
             models"
        ))
    }

    /// The places of all records in the order of their runs. It is an error if a run is missing.
    pub fn finish(self) -> Result<impl Iterator<Item = P>, String> {
        let (RunOrigin { run_count, .. }, _) = self.first.ok_or("there are no runs to merge")?;
        let missing_count = run_count - self.runs.len();
        if missing_count > 0 {
            let named = (0..run_count)
                .filter(|run| !self.runs.contains_key(run))
                .take(NAMED_COUNT_MAX)
                .map(|run| run.to_string())
                .collect::<Vec<_>>()
                .join(", ");
            let more = if missing_count > NAMED_COUNT_MAX {
                ", ..."
            } else {
                ""
            };
            return Err(format!(
                "missing {missing_count} of {run_count} runs ({named}{more}): name the file of \
                 every shard, and finish interrupted ones with --resume"
            ));
        }

        Ok(self.runs.into_values().map(|(_, place)| place))
    }
}
