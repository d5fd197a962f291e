//! The values that the running command keeps out of its output.
//!
//! Whatever loads a scenario or a stack file for a report adds its values here, and gives the mask
//! to the scenario. The core then hides them where a result quotes something. `shell`, `serve` and
//! `learn` have no mask: they stand in for docker. `placeholders` is for what has to run.

use std::fmt::Display;
use std::io;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use swarmlab_core::internal::mask::{KnownValues, ValueMask};
use swarmlab_core::internal::sweep::Variation;

#[derive(Default)]
struct CommandMask {
    values: KnownValues,
    /// Only the paths of the command's files.
    paths: KnownValues,
    /// The mask of `values`, which is made when it is needed.
    mask: Option<ValueMask>,
    /// `--show-values`
    is_off: bool,
}

impl CommandMask {
    fn mask(&mut self) -> ValueMask {
        self.mask.get_or_insert_with(|| self.values.mask()).clone()
    }
}

static MASK: Mutex<Option<CommandMask>> = Mutex::new(None);

fn lock() -> MutexGuard<'static, Option<CommandMask>> {
    MASK.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Begins a command with no values.
pub(crate) fn begin(shows_values: bool) {
    *lock() = Some(CommandMask {
        is_off: shows_values,
        ..CommandMask::default()
    });
}

/// Forgets the values before the next file of a command.
pub(crate) fn forget_values() {
    if let Some(command) = lock().as_mut() {
        command.values = command.paths.clone();
        command.mask = None;
    }
}

/// Keeps the path of one of the command's files whole.
pub(crate) fn show_path(path: &Path) {
    let path = path.to_string_lossy();
    lock().get_or_insert_default().paths.show_path(&path);
    update(|values| values.show_path(&path));
}

/// Whether the caller has asked to see values.
pub(crate) fn is_off() -> bool {
    lock().as_ref().is_some_and(|it| it.is_off)
}

/// Changes what is hidden from now on.
pub(crate) fn update(add: impl FnOnce(&mut KnownValues)) {
    let mut guard = lock();
    let command = guard.get_or_insert_default();
    add(&mut command.values);
    command.mask = None;
}

/// The mask for output. It is empty with `--show-values`.
pub(crate) fn current() -> ValueMask {
    match lock().as_mut() {
        Some(command) if !command.is_off => command.mask(),
        _ => ValueMask::default(),
    }
}

/// The mask for files that are kept with a project, whatever the caller wants to see.
pub(crate) fn always() -> ValueMask {
    lock().get_or_insert_default().mask()
}

/// The mask for output, with the values in a file that has mistakes.
pub(crate) fn with_file(text: &str) -> ValueMask {
    if is_off() {
        return ValueMask::default();
    }
    let mut values = lock()
        .as_ref()
        .map(|command| command.values.clone())
        .unwrap_or_default();
    values.add_unparsed(text);
    values.mask()
}

/// The values of `--vary` name the variants, so they stay visible.
pub(crate) fn keep_varied_visible(variations: &[Variation]) {
    update(|values| {
        for variation in variations {
            variation.show_in(values);
        }
    });
}

/// Returns the error for a scenario that cannot be started, without the values that it quotes.
pub(crate) fn error_of(why: impl Display) -> io::Error {
    io::Error::other(current().text(&why.to_string()))
}
