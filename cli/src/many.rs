//! Maps a list on all processors, with a progress bar.

use rayon::iter::{IntoParallelRefIterator as _, ParallelIterator as _};

use crate::progress::Counter;

/// Maps items in parallel. The results are in the order of the items.
pub(crate) fn map<T: Sync, R: Send>(items: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let counter = Counter::new(0, items.len());
    items
        .par_iter()
        .map(&work)
        .inspect(|_| counter.add(1))
        .collect()
}
