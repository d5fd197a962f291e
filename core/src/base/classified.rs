//! Tells the errors of the simulator from those of the real programs.
//!
//! A scenario may expect that docker refuses a command, but never passes with one that is not
//! simulated. A message can quote any words of the user, so the kind of an error travels beside it.

use std::fmt;

/// An error with its kind. One that is converted with `?` or `into` is an error of the real
/// program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Classified<E = String> {
    pub(crate) error: E,
    /// Whether the simulator lacks a feature, or has met one of its limits.
    pub(crate) is_unsupported: bool,
    /// Whether the request names a node or a service that does not exist.
    pub(crate) names_nothing: bool,
}

impl<E> Classified<E> {
    /// An error that only the simulator has.
    pub(crate) const fn unsupported(error: E) -> Self {
        Self {
            error,
            is_unsupported: true,
            names_nothing: false,
        }
    }

    /// Changes the error and keeps its kind.
    pub(crate) fn map<F>(self, change: impl FnOnce(E) -> F) -> Classified<F> {
        Classified {
            error: change(self.error),
            is_unsupported: self.is_unsupported,
            names_nothing: self.names_nothing,
        }
    }
}

impl<E: fmt::Display> Classified<E> {
    /// Puts a text and a colon before the message.
    pub(crate) fn after(self, text: impl fmt::Display) -> Classified {
        self.map(|error| format!("{text}: {error}"))
    }
}

impl<E> From<E> for Classified<E> {
    fn from(error: E) -> Self {
        Self {
            error,
            is_unsupported: false,
            names_nothing: false,
        }
    }
}

impl<E: fmt::Display> fmt::Display for Classified<E> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.error.fmt(f)
    }
}
