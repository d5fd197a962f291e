//! Ordered maps, sets and sorting: the standard library's natively, smaller ones in WebAssembly.
//!
//! Browsers download the core, and every instantiation of `BTreeMap` or a sort with other types
//! adds its own copy of the code: together they were more than a third of the module. The
//! replacements have the same names and behaviour: an ordered map stored as a sorted list, and one
//! sort function shared by all types. The results of ordered maps and stable sorts do not depend on
//! the implementation, so runs are identical on both.
//!
//! Only what the core uses is implemented.
//!
//! [`SortedList`] and [`DenseMap`] hold the largest sets of tasks, on both.

mod dense_map;
#[cfg(any(test, target_family = "wasm"))]
mod map;
#[cfg(any(test, target_family = "wasm"))]
mod set;
mod sort;
mod sorted_list;
#[cfg(test)]
mod tests;

pub use dense_map::DenseMap;
#[cfg(target_family = "wasm")]
pub use map::BTreeMap;
#[cfg(target_family = "wasm")]
pub use set::BTreeSet;
pub use sort::Order;
pub use sorted_list::SortedList;
#[cfg(not(target_family = "wasm"))]
pub use std::collections::{BTreeMap, BTreeSet};
pub use std::collections::{BinaryHeap, VecDeque, binary_heap};
