//! Places tasks without a spec version one by one.
//!
//! Upstream iterates over all nodes for each of these tasks and takes the best one that passes. The
//! same result is found here with a heap shared by equal tasks: counts only rise within a round, so
//! an entry with an outdated key is put back with its current one, and a node that fails a filter
//! is dropped for the rest of the round.

use std::cmp::Reverse;
use std::sync::Arc;

use super::filters::Pipeline;
use super::order::OrderKey;
use super::placement::{Keys, Observer, PlacedTask, PlacementState, Placing, Turn, place_task};
use crate::base::collections::BinaryHeap;
use crate::base::ids::NodeId;
use crate::state::model::Task;

/// Maximum number of heaps; beyond it the oldest is dropped.
const SHAPE_COUNT_MAX: usize = 16;

/// The heaps of one round.
#[derive(Default)]
pub(super) struct OneOffs {
    shapes: Vec<TaskShape>,
    ranked: Option<Arc<[NodeId]>>,
}

/// Tasks that are equal in everything that affects placement.
struct TaskShape {
    sample: Arc<Task>,
    keys: Keys,
    pipeline: Pipeline,
    heap: BinaryHeap<Reverse<OrderKey>>,
    ranked: Arc<[NodeId]>,
    /// By rank: whether the node has passed all filters once.
    has_passed: Vec<bool>,
    /// The error for tasks of this shape that fit on no node, and the view revision it is for.
    explanation: Option<(u64, String)>,
}

impl OneOffs {
    /// Places a task, or returns why it does not fit.
    pub(super) fn place<O: Observer>(
        &mut self,
        placement: &mut PlacementState<'_, O>,
        task: &Arc<Task>,
    ) -> Result<PlacedTask, String> {
        let ranked = self
            .ranked
            .get_or_insert_with(|| placement.ranked_nodes(&[]).into());
        let found = self
            .shapes
            .iter()
            .position(|shape| is_same_shape(&shape.sample, task));
        let index = found.unwrap_or_else(|| {
            if self.shapes.len() == SHAPE_COUNT_MAX {
                self.shapes.remove(0);
            }
            self.shapes
                .push(TaskShape::new(placement, task, Arc::clone(ranked)));
            self.shapes.len() - 1
        });
        self.shapes[index].place(placement, task)
    }
}

/// Whether two tasks without a spec version are equal for all filters and for the node order.
fn is_same_shape(left: &Task, right: &Task) -> bool {
    left.service_id == right.service_id
        && left.endpoint == right.endpoint
        && left.networks == right.networks
        && (Arc::ptr_eq(&left.spec, &right.spec) || left.spec == right.spec)
}

impl TaskShape {
    fn new<O>(placement: &PlacementState<'_, O>, task: &Arc<Task>, ranked: Arc<[NodeId]>) -> Self {
        let keys = Keys::new(placement.view, task, placement.now);
        let places = ranked.iter().enumerate();
        let heap = places.map(|(rank, &node)| Reverse(keys.key(placement.view, node, rank)));
        Self {
            sample: Arc::clone(task),
            pipeline: Pipeline::new(task),
            heap: heap.collect(),
            keys,
            has_passed: vec![false; ranked.len()],
            ranked,
            explanation: None,
        }
    }

    fn place<O: Observer>(
        &mut self,
        placement: &mut PlacementState<'_, O>,
        task: &Arc<Task>,
    ) -> Result<PlacedTask, String> {
        while let Some(mut top) = self.heap.peek_mut() {
            let Reverse(key) = *top;
            let node = self.ranked[key.rank() as usize];
            let present = self.keys.key(placement.view, node, key.rank() as usize);
            if present != key {
                *top = Reverse(present);
                continue;
            }
            let info = placement.view.node(node);
            let passes = info.is_some_and(|info| {
                // A node that fails leaves the heap.
                if std::mem::replace(&mut self.has_passed[key.rank() as usize], true) {
                    self.pipeline
                        .process_again(placement.view, info, placement.ids)
                } else {
                    self.pipeline.process(placement.view, info, placement.ids)
                }
            });
            if !passes {
                crate::base::collections::binary_heap::PeekMut::pop(top);
                continue;
            }
            *top = Reverse(key.with_one_more());
            drop(top);
            placement.observer.placing(&Placing {
                task,
                node,
                turn: Turn::Best,
                candidates: &[],
                ranked: &self.ranked,
                view: placement.view,
                pipeline: &self.pipeline,
            });
            return Ok(place_task(placement.view, Arc::clone(task), node));
        }
        placement
            .observer
            .left_over(std::slice::from_ref(task), placement.view, &self.pipeline);
        Err(self.explain(placement))
    }

    /// Checks every node again, as upstream does, to count the failures per filter.
    fn explain<O>(&mut self, placement: &PlacementState<'_, O>) -> String {
        let revision = placement.view.revision;
        if let Some((about, text)) = &self.explanation
            && *about == revision
        {
            return text.clone();
        }
        let mut pipeline = Pipeline::new(&self.sample);
        for &node in &*self.ranked {
            if let Some(info) = placement.view.node(node) {
                pipeline.process(placement.view, info, placement.ids);
            }
        }
        let text = pipeline.explain();
        self.explanation = Some((revision, text.clone()));
        text
    }
}
