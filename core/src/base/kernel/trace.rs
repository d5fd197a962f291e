//! The trace: the records of a run, and its fingerprint.
//!
//! Each record has a canonical encoding (little-endian integers, length-prefixed texts), and the
//! fingerprint is a hash of all of them. Runs with the same fingerprint are identical, on any
//! machine. Timelines, charts and files are derived from the records.

use std::fmt;
use std::sync::Arc;

use serde::Serialize;

use crate::base::time::SimTime;

/// Encoded records are hashed in blocks of exactly this size. BLAKE3 uses all SIMD lanes only for
/// input that is aligned to a power of two.
const BUFFER_BYTES: usize = 16 * 1024;

/// Something that happened.
#[derive(Clone, Debug)]
pub struct Record<W> {
    /// When it happened.
    pub at: SimTime,
    /// What happened.
    pub what: W,
}

/// A canonical encoding: equal values are encoded equally on every machine.
pub trait Encode {
    /// Appends the encoding of this value.
    fn encode(&self, encoder: &mut Encoder<'_>);
}

/// Identifies a trace by the first 64 bits of its hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Fingerprint(pub [u8; 8]);

impl fmt::Display for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl Serialize for Fingerprint {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for Fingerprint {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Fingerprint".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "description": "Identifies everything that happened in a run.",
            "type": "string",
            "pattern": "^[0-9a-f]{16}$",
        })
    }
}

/// Hashes all records, and optionally keeps them.
#[derive(Clone)]
pub struct Trace<W> {
    /// None if records are only counted. Snapshots share it until it changes: it takes 2 KiB.
    hasher: Option<Arc<blake3::Hasher>>,
    buffer: Vec<u8>,
    count: u64,
    /// The size of all encoded records together.
    size_bytes: u64,
    /// The size of the largest encoded record.
    largest_bytes: u64,
    keeps_records: bool,
    /// The kept records that have not been taken yet.
    outbox: Vec<Record<W>>,
}

impl<W> fmt::Debug for Trace<W> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Trace")
            .field("count", &self.count)
            .finish_non_exhaustive()
    }
}

impl<W: Encode> Trace<W> {
    /// An empty trace. `format` is the version of the encoding, which is part of the hash. With
    /// `keep`, records are kept until [`Trace::take_records`] is called; otherwise they are only
    /// hashed.
    pub fn new(format: u8, keep: bool) -> Self {
        Self {
            hasher: Some(Arc::default()),
            buffer: vec![format],
            count: 0,
            size_bytes: 0,
            largest_bytes: 0,
            keeps_records: keep,
            outbox: Vec::new(),
        }
    }

    /// A trace that only counts its records.
    pub fn off() -> Self {
        Self {
            hasher: None,
            ..Self::new(0, false)
        }
    }

    /// Whether records are only counted.
    pub fn is_off(&self) -> bool {
        self.hasher.is_none()
    }

    /// The number of records so far.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// The size of all encoded records. A trace that is off encodes none.
    pub(crate) fn size_bytes(&self) -> u64 {
        self.size_bytes
    }

    /// The size of the largest encoded record.
    pub(crate) fn largest_bytes(&self) -> u64 {
        self.largest_bytes
    }

    /// Adds a record.
    pub fn record(&mut self, at: SimTime, what: W) {
        self.encode(at, &what);
        if self.keeps_records {
            self.outbox.push(Record { at, what });
        }
    }

    /// Counts a record that was not made, because the trace is off. It costs the run the same.
    pub(crate) fn count_unrecorded(&mut self) {
        debug_assert!(self.is_off());
        self.count += 1;
    }

    /// Adds a record for each item. Items are cloned only if records are kept.
    pub(crate) fn record_each<T>(&mut self, at: SimTime, items: &[T])
    where
        T: Encode + Clone + Into<W>,
    {
        if self.is_off() {
            self.count += items.len() as u64;
            return;
        }

        for item in items {
            self.encode(at, item);
        }
        if self.keeps_records {
            let records = items.iter().map(|item| Record {
                at,
                what: item.clone().into(),
            });
            self.outbox.extend(records);
        }
    }

    /// The records since the last call.
    pub fn take_records(&mut self) -> Vec<Record<W>> {
        std::mem::take(&mut self.outbox)
    }

    /// The fingerprint of all records so far.
    pub fn fingerprint(&self) -> Fingerprint {
        let mut hasher = self.hasher.as_deref().cloned().unwrap_or_default();
        hasher.update(&self.buffer);
        let mut digits = [0; 8];
        digits.copy_from_slice(&hasher.finalize().as_bytes()[..8]);
        Fingerprint(digits)
    }

    fn encode(&mut self, at: SimTime, what: &impl Encode) {
        self.count += 1;
        let Some(hasher) = &mut self.hasher else {
            return;
        };

        let start = self.buffer.len();
        let mut encoder = Encoder(&mut self.buffer);
        encoder.u64(at.0);
        what.encode(&mut encoder);

        let record_bytes = (self.buffer.len() - start) as u64;
        self.size_bytes += record_bytes;
        self.largest_bytes = self.largest_bytes.max(record_bytes);

        if self.buffer.len() >= BUFFER_BYTES {
            let full_blocks_bytes = self.buffer.len() / BUFFER_BYTES * BUFFER_BYTES;
            Arc::make_mut(hasher).update(&self.buffer[..full_blocks_bytes]);
            self.buffer.drain(..full_blocks_bytes);
        }
    }
}

/// Encodes values in canonical form.
pub struct Encoder<'b>(&'b mut Vec<u8>);

impl Encoder<'_> {
    /// One byte.
    #[inline]
    pub fn u8(&mut self, value: u8) {
        self.0.push(value);
    }

    /// A fixed number of bytes.
    #[inline]
    pub fn bytes<const N: usize>(&mut self, bytes: [u8; N]) {
        self.0.extend_from_slice(&bytes);
    }

    /// Four bytes.
    #[inline]
    pub fn u32(&mut self, value: u32) {
        self.0.extend_from_slice(&value.to_le_bytes());
    }

    /// Eight bytes.
    #[inline]
    pub fn u64(&mut self, value: u64) {
        self.0.extend_from_slice(&value.to_le_bytes());
    }

    /// Four bytes; the maximum stands for `None`.
    #[inline]
    pub(crate) fn option_u32(&mut self, value: Option<u32>) {
        self.u32(value.unwrap_or(u32::MAX));
    }

    /// The length of a text, then its bytes.
    #[inline]
    pub fn text(&mut self, text: &str) {
        self.u32(u32::try_from(text.len()).unwrap_or(u32::MAX));
        if !text.is_empty() {
            self.0.extend_from_slice(text.as_bytes());
        }
    }

    /// Several numbers at once. Appending them together halves the cost of task records, which are
    /// the most frequent ones.
    #[inline]
    pub fn numbers<const N: usize>(&mut self, numbers: [u64; N]) {
        let mut bytes = [[0; 8]; N];
        for (place, number) in bytes.iter_mut().zip(numbers) {
            *place = number.to_le_bytes();
        }
        self.0.extend_from_slice(bytes.as_flattened());
    }

    /// A value as JSON, which is canonical because all maps are ordered. Slow; for rare values.
    pub fn json<T: Serialize>(&mut self, value: &T) {
        // The length comes first, but is only known afterwards.
        self.u32(0);
        let start = self.0.len();
        serde_json::to_writer(&mut *self.0, value).expect("recorded values are plain data");

        let length = u32::try_from(self.0.len() - start).unwrap_or(u32::MAX);
        self.0[start - size_of::<u32>()..start].copy_from_slice(&length.to_le_bytes());
    }
}
