//! The retired messages of the family `placement`.

use crate::state::message::messages;

messages! {
    in "placement";

    /// The first task of a group, or one by itself.
    best() = "the best of the nodes that pass";
    /// The node before it has got a task, and is worse now.
    became_better() = "after the previous task, this node became the better one";
    /// The node gets another task.
    still_best() = "the node that got the task before is still no worse than the next";
    /// All nodes have as many tasks as they should have, and tasks are left.
    in_turn() = "the candidates are balanced, so they take turns";
    /// The better nodes are full.
    others_are_full() = "the nodes before it have no room left";
    /// A task of a global service, or one with a cluster volume.
    belongs_here() = "it belongs there, and the node can take it";
    /// The spread preferences decide.
    other_branch(node: &str) = "{node} is in another group of the spread preference, which has enough tasks";
}
