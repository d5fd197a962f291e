//! The configurations of Traefik and nginx, checked against tables of what is understood.
//!
//! A row of a table starts with `read` (it is simulated), `harmless` (it does not change who
//! answers) or `unknown` (the program has it, and its effect is not simulated). Only the first two
//! count as understood. Everything else is a doubt, unless it is certain that the program refuses
//! it. `docs/reference/proxy-keys.md` is made from the tables, and explains their notation.

mod nginx_check;
mod nginx_files;
mod nginx_syntax;
mod traefik_keys;
mod traefik_options;
mod values;

pub(super) use nginx_files::{DEFAULT_ROOT, NginxConfig, has_nginx_files};
pub(super) use nginx_syntax::Directive;
pub(super) use traefik_keys::{KeyStanding, TraefikKeys, TraefikVersion};
pub(super) use traefik_options::TraefikOptions;
pub(crate) use values::is_true;
pub(super) use values::{duration_ns, items};

use crate::state::context::Context;
use crate::state::message::Message;
use crate::state::model::{Task, TaskSpec};

/// Why the process of a task exits at its start, if it is a proxy that refuses its configuration.
pub(crate) fn refusal(context: &Context, task: &Task) -> Option<Message> {
    if let Some(options) = TraefikOptions::of(&task.spec) {
        return options.refusal;
    }
    if !has_nginx_files(&task.spec) {
        return None;
    }
    NginxConfig::of(context, task).err()
}

/// Whether a task runs version 1 of Traefik, according to its tag or else to its options.
pub(crate) fn is_traefik_1(spec: &TaskSpec) -> bool {
    TraefikOptions::of(spec).is_some_and(|it| it.version.major() == 1)
}
