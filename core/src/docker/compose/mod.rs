//! Stack files: compose 3.x as `docker stack` reads it.
//!
//! Upstream: docker/cli `cli/compose`. All of this happens in the client: `load_files` reads the
//! files of the [host](crate::shell::HostShells) into a [`StackConfig`]; [`networks`], [`secrets`],
//! [`configs`] and `convert_service` convert that to specs. [`crate::docker::daemon`] deploys them.
//!
//! A file is decoded (`input`) and parsed (`parse`), and stays a tree of values with their
//! locations (`value`) until specs are made. Variables are replaced (`interpolate`, `template`),
//! the tree is validated (`schema`) and brought into its normal form (`normal`, `volume`), and
//! files are merged (`merge`). The table of keys (`tables`) drives these steps. `advice` has hints
//! where docker only refuses, and `texts` tells which variables are used, and where. `literal` has
//! the rest of a text. `outline` looks at a file before it is loaded, and `single_engine` is
//! `docker compose`. `rewrite` types a change into the text of a file, around its `comments` and in
//! its `style`.

mod advice;
mod comments;
mod convert;
mod error;
mod input;
mod interpolate;
mod literal;
mod load;
mod merge;
mod normal;
mod outline;
mod parse;
mod privileges;
mod rewrite;
mod schema;
mod single_engine;
mod style;
mod tables;
mod template;
#[cfg(test)]
mod tests;
mod texts;
mod timestamp;
mod types;
mod value;
mod volume;
mod yaml;

pub(crate) use convert::{
    ConvertedService, LABEL_IMAGE, StackFile, StackNetwork, configs, scoped, secrets,
    sort_ports_fully,
};
pub use convert::{convert_service, networks};
pub(crate) use error::ComposeError;
pub(crate) use literal::LiteralText;
pub(crate) use load::{
    ENV_FILE_BYTES_MAX, FileUse, env_file_too_large, env_files, file_uses, parse_env_line,
    referred_files, require_images,
};
pub use load::{Purpose, further_files, load_files};
pub(crate) use outline::StackOutline;
pub(crate) use rewrite::{TreeEdit, comment_on, rewrite};
pub(crate) use single_engine::{commands_for, files_for, shell_for};
pub(crate) use texts::{
    ScalarsOfFile, StackText, TextsOfStack, VariableInText, env_file_values, stack_texts,
    stray_dollar_lines, unset_variables, variable_uses,
};
pub(crate) use types::{ServiceConfig, StackConfig};
pub use yaml::to_yaml;
