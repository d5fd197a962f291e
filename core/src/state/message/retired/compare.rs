//! The retired messages of the family `compare`.

use crate::state::message::messages;

messages! {
    in "compare";

    /// Something that waits without end in one of the runs.
    waits() = "waits";
    /// Nothing took any time.
    never() = "never";
}
