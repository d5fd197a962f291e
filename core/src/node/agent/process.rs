//! The behaviour of a container's process.
//!
//! The scenario's settings for the image take precedence. If they say nothing about the process,
//! the service's command line is used, as far as the simulated shell supports it.

use std::borrow::Cow;

use super::program::ProgramBehaviour;
use crate::base::ids::TaskId;
use crate::base::units::Duration;
use crate::state::context::Settings;
use crate::state::engine::{Behaviour, OutputLine};
use crate::state::model::TaskSpec;
use crate::state::registry;

/// The behaviour of a process.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ProcessBehaviour<'s> {
    /// When it exits by itself.
    pub(crate) behaviour: Behaviour,
    /// Whether it ignores SIGTERM.
    pub(crate) ignores_sigterm: bool,
    /// Its output.
    pub(crate) output: Cow<'s, [OutputLine]>,
}

impl<'s> ProcessBehaviour<'s> {
    /// The process of a task's container.
    pub(crate) fn of(settings: &'s Settings, spec: &TaskSpec, task: TaskId) -> Self {
        let declared = registry::image_of(settings, spec).map(|image| Self {
            behaviour: image.behaviour,
            ignores_sigterm: image.ignores_sigterm,
            output: Cow::Borrowed(&image.output[..]),
        });
        let declared = declared.unwrap_or_default();
        if declared != Self::default() {
            return declared;
        }
        let Some(program) = ProgramBehaviour::of(spec, settings.seed, task) else {
            return declared;
        };
        Self {
            behaviour: match program.end {
                Some((after_ns, code)) => Behaviour::Exits {
                    code,
                    after: Duration(after_ns),
                },
                None => Behaviour::Forever,
            },
            ignores_sigterm: program.ignores_sigterm,
            output: Cow::Owned(program.output),
        }
    }
}
