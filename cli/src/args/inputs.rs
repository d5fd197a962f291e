//! The files and the cluster that a command is asked about.

use std::path::PathBuf;

use clap::Args;
use swarmlab_core::internal::engine::EngineRelease;

use super::{Engine, nodes};

/// A cluster, stack files, or both.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct Inputs {
    /// Scenario, stack files or folders of them; - is standard input. NAME=base.yml,override.yml is
    /// one stack
    #[arg(required_unless_present_any = ["against", "from_docker"], value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    /// Stack file, as for docker stack deploy; repeat it to override. FILE is then the name of the
    /// stack
    #[arg(
        long,
        short = 'c',
        value_name = "FILE",
        conflicts_with = "name",
        value_delimiter = ','
    )]
    pub(crate) compose_file: Vec<PathBuf>,
    /// Take the files as one stack with this name, or name the stack at the top of the checkout;
    /// default: the name of its first file
    #[arg(long, value_name = "STACK")]
    pub(crate) name: Option<String>,
    /// Scenario with the cluster to deploy to, after its steps have run; default: a generated
    /// cluster
    #[arg(long, value_name = "FILE", conflicts_with = "from_docker")]
    pub(crate) against: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) engine: Engine,
}

impl Inputs {
    /// Whether an option names a stack or the user's cluster.
    pub(crate) fn has_option(&self) -> bool {
        !self.compose_file.is_empty()
            || self.name.is_some()
            || self.against.is_some()
            || self.engine.from_docker
    }
}

/// The options for stack files, for a command that takes only some of the [`Inputs`].
#[derive(Clone, Debug, Args)]
pub(crate) struct StackOptions {
    /// Name of the stack; default: that of its file or folder
    #[arg(long, value_name = "STACK", requires = "files")]
    pub(crate) name: Option<String>,
    /// Number of managers and workers, such as 1+3; default for stack files: 3 managers and enough
    /// workers
    #[arg(long, value_name = "M+W", value_parser = nodes)]
    pub(crate) nodes: Option<(u32, u32)>,
    #[command(flatten)]
    pub(crate) docker: DockerVersion,
}

impl StackOptions {
    pub(crate) fn inputs(&self, files: &[PathBuf]) -> Inputs {
        Inputs {
            files: files.to_vec(),
            name: self.name.clone(),
            ..Inputs::default()
        }
    }

    pub(crate) const fn generated_cluster(&self) -> GeneratedClusterArgs {
        GeneratedClusterArgs { nodes: self.nodes }
    }
}

/// The size of a generated cluster.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct GeneratedClusterArgs {
    /// Number of managers and workers, such as 1+3; default: 3 managers and enough workers
    #[arg(long, value_name = "M+W", conflicts_with_all = ["against", "from_docker"], value_parser = nodes)]
    pub(crate) nodes: Option<(u32, u32)>,
}

/// The version of Docker that the simulated nodes run.
#[derive(Clone, Copy, Debug, Default, Args)]
pub(crate) struct DockerVersion {
    /// Docker version of the nodes that state none: 28 (28.2.2, the default), 29 (29.7.2), or an
    /// exact one
    #[arg(long, value_name = "VERSION")]
    pub(crate) engine: Option<EngineRelease>,
}

/// How much of a report on stack files is worked out and printed.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct Detail {
    /// Print the whole report, not only the worst findings
    #[arg(long)]
    pub(crate) all: bool,
    /// Do not test remedies for what is found
    #[arg(long)]
    pub(crate) no_remedies: bool,
}
