//! Ordered maps, sets and sorting. Results do not depend on the implementation.
//!
//! - [`BTreeMap`] and [`BTreeSet`] are the default. Natively, they are the standard library's.
//! - [`FlatMap`] and [`FlatSet`] are sorted lists. Use them for what is small and touched by every
//!   event: creating, iterating and dropping a tree is slow even if it is empty. They also suit
//!   what has at most an entry per node or service, or grows at its end: each kind of tree is some
//!   7,000 lines for LLVM to optimise.
//! - [`SortedList`] and [`DenseMap`] hold the largest sets of tasks.
//! - `CopyOnWrite` lets forks share any of them, and `SharedLog` a list that only grows.
//! - `Outlined` wraps an iterator that has many callers, so that it is compiled once.
//!
//! In WebAssembly, the trees are flat too, and all types share one sort function: the copies of the
//! standard library's code for each type would be more than a third of the download.
//!
//! Only what the core uses is implemented.

mod copy_on_write;
mod dense_map;
mod map;
mod outlined;
mod set;
mod shared_log;
mod sort;
mod sorted_list;
#[cfg(test)]
mod tests;

#[cfg(target_family = "wasm")]
pub use FlatMap as BTreeMap;
#[cfg(target_family = "wasm")]
pub(crate) use FlatSet as BTreeSet;
pub(crate) use copy_on_write::CopyOnWrite;
pub(crate) use dense_map::DenseMap;
pub use map::FlatMap;
pub(crate) use outlined::Outlined;
pub(crate) use set::FlatSet;
pub(crate) use shared_log::SharedLog;
pub use sort::StableSort;
pub(crate) use sort::order_hot;
pub(crate) use sorted_list::SortedList;
#[cfg(not(target_family = "wasm"))]
pub use std::collections::BTreeMap;
#[cfg(not(target_family = "wasm"))]
pub(crate) use std::collections::BTreeSet;
pub(crate) use std::collections::{BinaryHeap, VecDeque, binary_heap};

/// Collects into a tree.
pub(crate) trait CollectTree: Iterator + Sized {
    /// Like `collect`, by insertion. For a tree, `collect` compiles a sort and a bulk load for each
    /// type of iterator.
    fn collect_tree<C: Default + Extend<Self::Item>>(self) -> C {
        let mut tree = C::default();
        tree.extend(self);
        tree
    }
}

impl<I: Iterator> CollectTree for I {}
