//! The retired messages of the family `narration`.

use crate::state::message::{CommandLine, messages};

messages! {
    in "narration";

    /// A step has run a command that no other sentence is about.
    typed(#[quoted] command: CommandLine) = "{command} was run";
}
