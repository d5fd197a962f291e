//! The records of runs: one line of JSON each.

use std::borrow::Cow;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::{Batch, FIRST_VERSION, Shard};
use crate::base::escape;
use crate::base::mask::ValueMask;

/// The part of an error message that says why two batches have different IDs.
pub(super) const WHAT_DIFFERS: &str = "the scenario, its files or the options differ";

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
    pub(crate) fn of(batch: &impl Batch, run: usize) -> Self {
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
            .all(|(actual, expected)| actual == expected);
        let mut padding = line.iter().skip_while(|&&byte| byte != 0);
        starts_record && padding.all(|&byte| byte == 0) && !line.ends_with(b"\n")
    }
}

/// The keys of a record that identify its batch and its run.
#[derive(Clone, Debug, Deserialize)]
#[serde(expecting = "an object")]
pub(crate) struct RunOrigin {
    pub(super) batch: String,
    job: Option<String>,
    pub(super) run: usize,
    pub(crate) run_count: usize,
    base_run_count: Option<usize>,
}

impl RunOrigin {
    pub(super) fn job(&self) -> &str {
        self.job.as_deref().unwrap_or(&self.batch)
    }

    /// See [`Batch::base_run_count`].
    pub(crate) fn base_run_count(&self) -> usize {
        self.base_run_count.unwrap_or(self.run_count)
    }

    /// Whether the record's batch has all runs of a batch with these counts, or its base runs.
    pub(super) fn fits(&self, run_count: usize, base_run_count: usize) -> bool {
        self.base_run_count() == base_run_count
            && (self.run_count == run_count || self.run_count == base_run_count)
    }

    pub(super) const fn take_counts_of(&mut self, other: &Self) {
        self.run_count = other.run_count;
        self.base_run_count = other.base_run_count;
    }

    fn fits_batch(&self, batch: &impl Batch) -> bool {
        self.fits(batch.run_count(), batch.base_run_count())
    }
}

/// Returns whether a record has the job ID of `batch`, but comes from a version that listed the
/// runs differently: its run count differs, or its batch ID differs and it cannot be read.
pub(crate) fn is_of_other_list(batch: &impl Batch, record: &str) -> bool {
    let Ok(origin) = from_line::<RunOrigin>(record) else {
        return false;
    };
    if origin.job() != batch.job_id() {
        return false;
    }

    if origin.batch == batch.id() {
        // If only the appended runs differ, that is due to an option and not to the version.
        return origin.base_run_count() != batch.base_run_count();
    }
    !origin.fits_batch(batch) || batch.read(record).is_err()
}

/// A value as a line of JSON. It is safe for terminals, so files and standard output get the same
/// bytes.
pub(crate) fn to_line(value: &impl Serialize) -> String {
    let mut line = serde_json::to_string(value).expect("plain data");
    // Escape only lines with DEL or non-ASCII text, because JSON has already escaped the other
    // control characters.
    if !line.is_ascii() || line.contains('\u{7f}') {
        line = escape::terminal(&line).into_owned();
    }
    line.push('\n');
    line
}

/// Parses the keys that `T` has from the JSON line of a stored run. The error is a message for the
/// user.
pub(crate) fn from_line<T: DeserializeOwned>(record: &str) -> Result<T, String> {
    serde_json::from_str(record.trim_end()).map_err(|error| {
        let error = error.to_string().replace(" at line 1 ", " at ");
        format!("expected a run as `sweep` and `check` write it with --format jsonl: {error}")
    })
}

/// The versions of swarmlab whose records a [`Cursor`] accepts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum AcceptedVersions {
    Current,
    Any,
}

/// Reads the records of a shard, in order and without gaps.
#[derive(Clone, Copy, Debug)]
pub struct Cursor {
    shard: Shard,
    position: usize,
    /// The number of records from other versions of swarmlab.
    foreign_count: usize,
    /// How many of the foreign records are from `FIRST_VERSION`.
    first_version_count: usize,
}

impl Cursor {
    /// Starts at the first run of a shard.
    pub const fn new(shard: Shard) -> Self {
        Self {
            shard,
            position: 0,
            foreign_count: 0,
            first_version_count: 0,
        }
    }

    /// The number of records that were read.
    pub const fn position(self) -> usize {
        self.position
    }

    /// Returns a warning if [`Self::resume`] has read runs of another version of swarmlab.
    pub fn warning(self) -> Option<String> {
        if self.foreign_count == 0 {
            return None;
        }

        let version = if self.foreign_count == self.first_version_count {
            format!("version {FIRST_VERSION}")
        } else {
            "another version".to_owned()
        };
        Some(format!(
            "{} of {} stored runs were simulated by {version} of swarmlab, and this is {}: the \
             result mixes two models. Use a new file to simulate all runs again",
            self.foreign_count,
            self.position,
            env!("CARGO_PKG_VERSION")
        ))
    }

    /// Reads a record. It is an error if that is not the next run of this batch.
    pub fn read<B: Batch>(&mut self, batch: &B, record: &str) -> Result<B::Summary, String> {
        self.read_from(batch, record, AcceptedVersions::Current)
    }

    /// Like [`Self::read`], but also takes a run that another version has simulated. Show
    /// [`Self::warning`] afterwards.
    pub fn resume<B: Batch>(&mut self, batch: &B, record: &str) -> Result<B::Summary, String> {
        self.read_from(batch, record, AcceptedVersions::Any)
    }

    /// Like [`Self::resume`], but hides the sensitive values in `mask`. Also returns the record as
    /// it may be shown.
    ///
    /// A record may have been written without the mask, and does not mark which parts quote user
    /// input. A record that contains a hidden value is therefore simulated again. A run of another
    /// version would come out differently, so the whole text of its record is masked instead.
    pub fn resume_masked<'r, B: Batch>(
        &mut self,
        batch: &B,
        record: &'r str,
        mask: &ValueMask,
    ) -> Result<(B::Summary, Cow<'r, str>), String> {
        let masked = mask.json(record);
        let needs_new_run = masked != record && from_line::<RunOrigin>(record)?.batch == batch.id();
        if !needs_new_run {
            return Ok((self.resume(batch, &masked)?, masked));
        }

        let number = self.admit(batch, record, AcceptedVersions::Current)?.run;
        let mut new_record = String::new();
        let result = batch.play(&mut B::Player::default(), number, Some(&mut new_record));
        self.position += 1;

        let summary = result.map_err(|invalid| invalid.diagnostics.to_string())?;
        Ok((summary, new_record.into()))
    }

    fn read_from<B: Batch>(
        &mut self,
        batch: &B,
        record: &str,
        versions: AcceptedVersions,
    ) -> Result<B::Summary, String> {
        let origin = self.admit(batch, record, versions)?;
        let has_other_batch_id = origin.batch != batch.id();
        let summary = batch.read(record)?;

        self.position += 1;
        if has_other_batch_id {
            self.foreign_count += 1;
            if origin.job.is_none() {
                self.first_version_count += 1;
            }
        }
        Ok(summary)
    }

    /// Returns a record's batch and run number, or an error unless it is the next run of this
    /// shard.
    fn admit(
        self,
        batch: &impl Batch,
        record: &str,
        versions: AcceptedVersions,
    ) -> Result<RunOrigin, String> {
        let origin: RunOrigin = from_line(record)?;

        // The batch ID depends on the version of swarmlab, and the job ID does not.
        let has_other_batch_id = origin.batch != batch.id();
        if has_other_batch_id && origin.job() != batch.job_id() {
            return Err(format!("this run is from another batch: {WHAT_DIFFERS}"));
        }
        if has_other_batch_id
            && (versions == AcceptedVersions::Current || !origin.fits_batch(batch))
        {
            return Err(
                "this run is from another batch: the version of swarmlab differs".to_owned(),
            );
        }

        if origin.base_run_count.is_some() && !origin.fits_batch(batch) {
            return Err(format!("this run is from another batch: {WHAT_DIFFERS}"));
        }

        self.require_next_run(origin.run, batch.run_count())?;
        Ok(origin)
    }

    /// Fails unless `run` is the next run of this shard, in a batch of `run_count` runs.
    fn require_next_run(self, run: usize, run_count: usize) -> Result<(), String> {
        let next = self.shard.number(self.position);
        if next >= run_count {
            return Err(format!(
                "found run {run} after the last run of shard {}",
                self.shard
            ));
        }
        if run != next {
            return Err(format!(
                "expected run {next}, found run {run}: resume with the shard that wrote the file, \
                 or put all shards together with `swarmlab merge`"
            ));
        }
        Ok(())
    }
}
