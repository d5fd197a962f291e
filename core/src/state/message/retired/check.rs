//! The retired messages of the family `check`.

use crate::state::message::messages;

messages! {
    in "check";

    /// A node shuts down its engine, and starts again at once.
    reboot(node: &str) = "{node} reboots";
}
