//! Generates test cases for the caller's own `Lab`: random operations, with random ties, delays and
//! races.

use std::fmt;
use std::sync::Arc;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::strategy::{NewTree, ValueTree};
use proptest::test_runner::TestRunner;

use super::chance;
use super::machines::FullClusterBias;
use super::shrink::{CandidateSource, CandidateTree, replaced, shorter};
use crate::tools::lab::{Choice, ClusterBuilder, Error, Lab, OpenChance, Operation, Session};

/// Generates up to `most` of the [operations of a lab](Lab::operations), for [`Lab::play`]. A lab
/// with an error has none, and `play` returns that error. [`stories_on`] also generates ties,
/// delays and races.
pub fn sequences(lab: &Lab, most: usize) -> impl Strategy<Value = Vec<Operation>> + use<> {
    let all = lab.operations().unwrap_or_default();
    vec(any::<Index>(), 0..=most).prop_map(move |picks| picked(&all, &picks))
}

/// Generates test cases. Each has a random cluster, the lab that `lab_of` builds for it, its
/// [choices](super::choices), and up to `most` operations. The cluster, choices and operations all
/// shrink.
///
/// If the lab reserves resources, a third of the cases use the fullest of several clusters that
/// have room for its tasks.
pub fn stories(
    clusters: impl Strategy<Value = ClusterBuilder>,
    lab_of: impl Fn(ClusterBuilder) -> Lab,
    most: usize,
) -> impl Strategy<Value = LabStory> {
    let lab_of = Arc::new(lab_of);
    let clusters = FullClusterBias {
        clusters,
        lab_of: Arc::clone(&lab_of),
    };
    let stage_of = move |cluster: ClusterBuilder| StoryStage::new(lab_of(cluster.clone()), cluster);
    Stories {
        clusters,
        stage_of: Arc::new(stage_of),
        most,
    }
}

/// Like [`stories`], for a lab with a fixed cluster.
pub fn stories_on(lab: &Lab, most: usize) -> impl Strategy<Value = LabStory> + use<> {
    let stage = StoryStage::new(lab.clone(), ClusterBuilder::new());
    Stories {
        clusters: Just(ClusterBuilder::new()),
        stage_of: Arc::new(move |_| Arc::clone(&stage)),
        most,
    }
}

fn picked(all: &[Operation], picks: &[Index]) -> Vec<Operation> {
    let picks = picks.iter().filter(|_| !all.is_empty());
    playable_sequence(all, picks.map(|it| it.get(all).clone()))
}

/// Drops the operations that are not in `all`, or that cannot follow the operations before them.
fn playable_sequence(
    all: &[Operation],
    operations: impl IntoIterator<Item = Operation>,
) -> Vec<Operation> {
    let mut sequence = Vec::new();
    for operation in operations {
        if all.contains(&operation) && operation.can_follow(&sequence, all) {
            sequence.push(operation);
        }
    }
    sequence
}

/// A generated test case: a [`Lab`], and a sequence of operations that is valid on it.
#[derive(Clone)]
#[non_exhaustive]
pub struct LabStory {
    /// The generated cluster. Empty if the case comes from [`stories_on`].
    pub cluster: ClusterBuilder,
    /// The lab, with the ties, delays and races in `choices` already applied.
    pub lab: Lab,
    /// The operations in their order.
    pub operations: Vec<Operation>,
    /// The generated outcomes of ties, delays and races.
    pub choices: Vec<Choice>,
    stage: Arc<StoryStage>,
}

impl LabStory {
    /// Runs the lab's scenario and then this test case's operations, as [`Lab::play`] does.
    pub fn play(&self) -> Result<Session, Error> {
        self.lab.play(&self.operations)
    }

    fn with_operations(&self, operations: Vec<Operation>) -> Self {
        self.stage.story(operations, self.choices.clone())
    }

    /// Returns this test case on the cluster of `stage`. `rename` gives the new name of each node
    /// or zone, or `None` to drop it.
    fn moved(&self, stage: &Arc<StoryStage>, rename: &dyn Fn(&str) -> Option<String>) -> Self {
        let operations = self.operations.iter();
        let operations =
            operations.filter_map(|it| Some(Operation::new(it.kind, &rename(&it.subject)?)));
        let choices = self
            .choices
            .iter()
            .filter_map(|entry| chance::renamed(entry, &stage.open, rename))
            .collect();
        stage.story(operations.collect(), choices)
    }

    /// Returns this test case on the cluster of `stage`, with the names `one` and `other`
    /// exchanged.
    fn swapped(&self, stage: &Arc<StoryStage>, one: &str, other: &str) -> Self {
        self.moved(stage, &|name| {
            let pairs = [(one, other), (other, one), (name, name)];
            let (_, new) = pairs.into_iter().find(|&(old, _)| old == name)?;
            Some(new.to_owned())
        })
    }

    fn with_fewer_operations(&self) -> Vec<Self> {
        let lists = shorter(&self.operations).into_iter();
        lists.map(|it| self.with_operations(it)).collect()
    }

    fn with_each_list(&self, lists: Vec<Vec<Choice>>) -> Vec<Self> {
        let story = |choices| self.stage.story(self.operations.clone(), choices);
        lists.into_iter().map(story).collect()
    }

    fn with_fewer_seeds(&self) -> Vec<Self> {
        self.with_each_list(chance::with_fewer_seeds(&self.choices, &self.stage.open))
    }

    /// Returns candidates for repeating this test case on another cluster.
    fn candidates_on_cluster(&self, stage: &Arc<StoryStage>) -> Vec<Self> {
        let same = self.moved(stage, &|name| Some(name.to_owned()));
        let (old, new) = (&self.stage.machines, &stage.machines);
        let mut stories = Vec::new();
        // Machines are often numbered, so removing some shifts the names of the later ones. Try
        // each position of the gap.
        let gap = old.len().saturating_sub(new.len());
        for start in (0..=new.len()).rev().filter(|_| gap > 0) {
            let moved = self.moved(stage, &|name| match old.iter().position(|it| it == name) {
                None => Some(name.to_owned()),
                Some(at) if at < start => Some(new[at].clone()),
                Some(at) => (at >= start + gap).then(|| new[at - gap].clone()),
            });
            stories.extend((moved.operations.len() == self.operations.len()).then_some(moved));
        }
        for (at, lost) in self.operations.iter().enumerate() {
            let heirs = stage.operations.iter().filter(|it| it.kind == lost.kind);
            for heir in heirs.filter(|_| !stage.operations.contains(lost)) {
                stories.push(self.swapped(stage, &lost.subject, &heir.subject));
                let operations = replaced(&self.operations, at, heir.clone());
                stories.push(stage.story(operations, same.choices.clone()));
            }
        }
        stories.push(stage.story(same.operations.clone(), Vec::new()));
        stories.insert(0, same);
        stories
    }

    /// Returns simpler test cases on this cluster: with fewer fixed ties and delays, fewer
    /// operations, or operations that are earlier in the lab's list.
    fn simpler(&self) -> Vec<Self> {
        let stage = &self.stage;
        let mut stories = self.with_each_list(chance::simpler(&self.choices, &stage.open));
        stories.extend(self.with_fewer_operations());
        let ranks = |story: &Self| -> Vec<Option<usize>> {
            let rank = |it| stage.operations.iter().position(|known| known == it);
            story.operations.iter().map(rank).collect()
        };
        for (at, operation) in self.operations.iter().enumerate() {
            for earlier in stage.operations.iter().take_while(|it| *it != operation) {
                if earlier.kind == operation.kind {
                    let swapped = self.swapped(stage, &operation.subject, &earlier.subject);
                    // Also try the renamed test case with fewer operations. An operation that only
                    // moved a task to the node which a later operation hits may be needless once
                    // the two names are exchanged.
                    stories.extend(swapped.with_fewer_operations());
                    stories.extend((ranks(&swapped) < ranks(self)).then_some(swapped));
                }
                stories.push(self.with_operations(replaced(&self.operations, at, earlier.clone())));
            }
        }
        stories
    }
}

impl fmt::Debug for LabStory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.operations)?;
        let cluster = format!("{:?}", self.cluster);
        if cluster != "[]" {
            write!(f, " on {cluster}")?;
        }
        if !self.choices.is_empty() {
            let choices: Vec<String> = self.choices.iter().map(Choice::to_string).collect();
            write!(f, " with choices: [{}]", choices.join(", "))?;
        }

        // proptest prints only the shrunk story with `{:#?}`, so this run costs a test little.
        if f.alternate() {
            for line in self.lab.account(&self.operations).lines() {
                write!(f, "\n    {line}")?;
            }
        }
        Ok(())
    }
}

/// A lab, with the operations and the ties, delays and races that can be generated for it.
struct StoryStage {
    cluster: ClusterBuilder,
    lab: Lab,
    machines: Vec<String>,
    operations: Vec<Operation>,
    open: OpenChance,
}

impl StoryStage {
    fn new(lab: Lab, cluster: ClusterBuilder) -> Arc<Self> {
        Arc::new(Self {
            machines: lab.machine_names(),
            operations: lab.operations().unwrap_or_default(),
            open: lab.open_chance().unwrap_or_default(),
            cluster,
            lab,
        })
    }

    fn story(self: &Arc<Self>, operations: Vec<Operation>, choices: Vec<Choice>) -> LabStory {
        LabStory {
            cluster: self.cluster.clone(),
            lab: self.lab.clone().choose(choices.iter().cloned()),
            operations: playable_sequence(&self.operations, operations),
            choices,
            stage: Arc::clone(self),
        }
    }
}

struct Stories<S, F> {
    clusters: S,
    stage_of: Arc<F>,
    most: usize,
}

impl<S: fmt::Debug, F> fmt::Debug for Stories<S, F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "stories({:?}, {})", self.clusters, self.most)
    }
}

impl<S, F> Strategy for Stories<S, F>
where
    S: Strategy<Value = ClusterBuilder>,
    F: Fn(ClusterBuilder) -> Arc<StoryStage>,
{
    type Tree = CandidateTree<LabStory, StoryShrinker<S::Tree, F>>;
    type Value = LabStory;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        let clusters = self.clusters.new_tree(runner)?;
        // Favor long sequences of operations, because a sequence also tests each of its prefixes.
        let fewest = (0..=self.most).new_tree(runner)?.current();
        let rest = (vec(any::<Index>(), fewest..=self.most), any::<u64>());
        let (picks, seed) = rest.new_tree(runner)?.current();
        let stage = (self.stage_of)(clusters.current());
        let operations = picked(&stage.operations, &picks);
        let shrinker = StoryShrinker {
            clusters,
            stage_of: Arc::clone(&self.stage_of),
            phase: ShrinkPhase::Operations,
        };
        let story = stage.story(operations, chance::drawn(&stage.open, seed));
        Ok(CandidateTree::new(story, shrinker))
    }
}

/// The part of a test case that is being shrunk. The cluster shrinks before the fixed ties and
/// delays, because a test case does not depend on the names of its nodes as long as every order is
/// fixed. What a seed draws does depend on them, so seeds are replaced before that.
#[derive(Clone, Copy)]
enum ShrinkPhase {
    Operations,
    Seeds,
    Cluster,
    Rest,
}

struct StoryShrinker<T, F> {
    clusters: T,
    stage_of: Arc<F>,
    phase: ShrinkPhase,
}

impl<T, F> CandidateSource<LabStory> for StoryShrinker<T, F>
where
    T: ValueTree<Value = ClusterBuilder>,
    F: Fn(ClusterBuilder) -> Arc<StoryStage>,
{
    fn offer(&mut self, best: &LabStory, is_new: bool) -> Option<Vec<LabStory>> {
        let mut has_moved = match (self.phase, is_new) {
            (ShrinkPhase::Operations, true) => return Some(best.with_fewer_operations()),
            (ShrinkPhase::Rest, _) => return is_new.then(|| best.simpler()),
            (ShrinkPhase::Operations, false) | (ShrinkPhase::Seeds, true) => {
                self.phase = ShrinkPhase::Seeds;
                return Some(best.with_fewer_seeds());
            }
            (ShrinkPhase::Seeds, false) | (ShrinkPhase::Cluster, true) => self.clusters.simplify(),
            (ShrinkPhase::Cluster, false) => self.clusters.complicate(),
        };
        // Skip the cluster of `best`, which is already known to fail.
        let best_cluster = format!("{:?}", best.cluster);
        while has_moved && format!("{:?}", self.clusters.current()) == best_cluster {
            has_moved = self.clusters.simplify();
        }
        if has_moved {
            self.phase = ShrinkPhase::Cluster;
            Some(best.candidates_on_cluster(&(self.stage_of)(self.clusters.current())))
        } else {
            self.phase = ShrinkPhase::Rest;
            Some(best.simpler())
        }
    }
}
