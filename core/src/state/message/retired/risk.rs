//! The retired messages of the family `risk`.

use crate::state::message::messages;

messages! {
    in "risk";

    /// A task has moved, and its volume has not.
    data_left_behind(what: &str) = "{what}";
}
