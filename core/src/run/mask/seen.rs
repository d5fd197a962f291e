//! What a dry run of a scenario gives to containers, as it was written. Placeholders need that, and
//! reports do not.

use crate::docker::compose::{FileUse, StackText};

/// The texts that a dry run has met, in order.
#[derive(Clone, Debug, Default)]
pub(super) struct SeenTexts {
    /// The scalars of stack files, and the variables that their services get from elsewhere.
    pub(super) of_stacks: Vec<StackText>,
    /// The names and values of the variables that docker commands give to containers.
    pub(super) variables: Vec<(String, String)>,
    /// The contents of the files and the input that commands take, each with its use.
    pub(super) contents: Vec<(String, FileUse)>,
}
