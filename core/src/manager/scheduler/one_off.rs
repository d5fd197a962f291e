//! Places tasks without a spec version one by one.
//!
//! Upstream iterates over all nodes for each of these tasks and takes the best one that passes. The
//! same result is found here with a heap shared by equal tasks: counts only rise within a round, so
//! an entry with an outdated key is put back with its current one, and a node that fails a filter
//! is dropped for the rest of the round.

use std::cmp::Reverse;
use std::sync::Arc;

use super::filters::{Pipeline, PipelineFailure};
use super::order::OrderKey;
use super::placement::{Keys, Observer, PlacedTask, PlacementState, Placing, Turn, place_task};
use super::view::SchedulerView;
use crate::base::collections::BinaryHeap;
use crate::base::collections::binary_heap::PeekMut;
use crate::base::ids::{IdTexts, NodeId};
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
    explanation: Option<CachedExplanation>,
}

/// The error for the tasks of a shape that fit on no node.
struct CachedExplanation {
    /// The revision of the view for which it holds.
    revision: u64,
    failure: PipelineFailure,
}

impl OneOffs {
    /// Places a task, or returns why it does not fit.
    pub(super) fn place<O: Observer>(
        &mut self,
        placement: &mut PlacementState<'_, O>,
        task: &Arc<Task>,
    ) -> Result<PlacedTask, PipelineFailure> {
        let ranked = self
            .ranked
            .get_or_insert_with(|| placement.ranked_nodes(&[]).into());

        let existing = self
            .shapes
            .iter()
            .position(|shape| is_same_shape(&shape.sample, task));
        let index = existing.unwrap_or_else(|| {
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
    ) -> Result<PlacedTask, PipelineFailure> {
        let Some(node) = self.take_best(placement.view, placement.ids) else {
            placement.observer.left_over(
                std::slice::from_ref(task),
                placement.view,
                &self.pipeline,
            );
            return Err(self.explain(placement));
        };

        placement.observer.placing(&Placing {
            task,
            node,
            turn: Turn::Best,
            candidates: &[],
            ranked: &self.ranked,
            view: placement.view,
            pipeline: &self.pipeline,
        });
        Ok(place_task(placement.view, Arc::clone(task), node))
    }

    /// Finds the best node that passes the filters, and counts one more task in its heap entry.
    #[inline]
    fn take_best(&mut self, view: &SchedulerView, ids: &IdTexts) -> Option<NodeId> {
        while let Some(mut top) = self.heap.peek_mut() {
            let Reverse(key) = *top;
            let rank = key.rank() as usize;
            let node = self.ranked[rank];

            // The node may have got tasks of other shapes since its key was made.
            let current_key = self.keys.key(view, node, rank);
            if current_key != key {
                *top = Reverse(current_key);
                continue;
            }

            let passes = match view.node(node) {
                Some(info) if self.has_passed[rank] => self.pipeline.process_again(view, info, ids),
                Some(info) => self.pipeline.process(view, info, ids),
                None => false,
            };
            if !passes {
                PeekMut::pop(top);
                continue;
            }

            self.has_passed[rank] = true;
            *top = Reverse(key.with_one_more());
            return Some(node);
        }
        None
    }

    /// Checks every node again, as upstream does, to count the failures per filter.
    fn explain<O>(&mut self, placement: &PlacementState<'_, O>) -> PipelineFailure {
        let revision = placement.view.revision;
        if let Some(cached) = &self.explanation
            && cached.revision == revision
        {
            return cached.failure.clone();
        }

        let mut pipeline = Pipeline::new(&self.sample);
        for &node in &*self.ranked {
            if let Some(info) = placement.view.node(node) {
                pipeline.process(placement.view, info, placement.ids);
            }
        }

        let failure = pipeline.failure();
        self.explanation = Some(CachedExplanation {
            revision,
            failure: failure.clone(),
        });
        failure
    }
}
