//! The number of tasks of one service on each node.

use crate::base::collections::BTreeMap;
use crate::base::ids::NodeId;

/// Counts by node: a map while few nodes have tasks, then an array.
#[derive(Clone, Debug)]
pub(super) enum CountsByNode {
    Sparse(BTreeMap<NodeId, u32>),
    Dense(Vec<u32>),
}

/// A map entry takes about as much memory as this many array elements.
const ELEMENTS_PER_ENTRY: usize = 8;
/// A map stays one until it takes the memory of an array with at least this many elements.
const DENSE_LENGTH_MIN: usize = 64;

impl Default for CountsByNode {
    fn default() -> Self {
        Self::Sparse(BTreeMap::new())
    }
}

impl CountsByNode {
    #[inline]
    pub(super) fn get(&self, node: NodeId) -> u32 {
        match self {
            Self::Sparse(map) => map.get(&node).copied().unwrap_or(0),
            Self::Dense(array) => array.get(node.index()).copied().unwrap_or(0),
        }
    }

    /// Adds one to the count of a node. `width` is the length that an array of all nodes has.
    pub(super) fn increment(&mut self, node: NodeId, width: usize) {
        if let Self::Sparse(map) = self
            && map.len() * ELEMENTS_PER_ENTRY >= width.max(DENSE_LENGTH_MIN)
        {
            let mut array = vec![0; width];
            for (&node, &count) in map.iter() {
                array[node.index()] = count;
            }
            *self = Self::Dense(array);
        }

        match self {
            Self::Sparse(map) => *map.entry(node).or_insert(0) += 1,
            Self::Dense(array) => {
                if node.index() >= array.len() {
                    array.resize(width.max(node.index() + 1), 0);
                }
                array[node.index()] += 1;
            }
        }
    }

    /// Takes back an increment.
    pub(super) fn decrement(&mut self, node: NodeId) {
        match self {
            Self::Sparse(map) => {
                let count = map.entry(node).or_insert(0);
                *count -= 1;
                if *count == 0 {
                    map.remove(&node);
                }
            }
            Self::Dense(array) => array[node.index()] -= 1,
        }
    }

    /// Resets the count of a node.
    pub(super) fn clear(&mut self, node: NodeId) {
        match self {
            Self::Sparse(map) => {
                map.remove(&node);
            }
            Self::Dense(array) => {
                if let Some(count) = array.get_mut(node.index()) {
                    *count = 0;
                }
            }
        }
    }
}
