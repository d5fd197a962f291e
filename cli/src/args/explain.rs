//! Arguments of `swarmlab explain`.

use clap::Args;
use swarmlab_core::internal::time::SimTime;

use super::{ExplainFormat, GeneratedClusterArgs, Inputs, Overrides, moment};

pub(super) const HELP: &str = "\
Examples:
  swarmlab explain scenario.yaml web              where its tasks are, and which event made it so
  swarmlab explain scenario.yaml worker1          what runs there, and why nothing else does
  swarmlab explain --at 30s scenario.yaml web.3   why that task was pending or placed then
  swarmlab explain docker-compose.yml db          a service of a stack, on a generated cluster
  swarmlab explain . db --if 'crash node-of:db.1'
      the stacks of this folder, in the run that `swarmlab run` shows for the same question

NAME can also be web.worker1 for a task of a global service, or the beginning of an old task's ID. \
Write service:db or node:db if a name has several meanings.";

const FILES_HELP: &str = "Scenario, example, stack files or folders of them; - is standard input. \
                          The last word is the NAME to explain: a service, a node, a task such as \
                          web.3, or a prefix of a task's ID";

// The name is the last of the files. As an argument of its own, clap would take the file in
// `FILE --at 30s NAME` for it.
#[derive(Debug, Args)]
#[command(override_usage = "swarmlab explain [OPTIONS] <FILE>... <NAME>")]
#[command(mut_arg("files", |it| it.help(FILES_HELP)))]
pub(crate) struct Explain {
    /// Explain the swarm after this line of events and commands, as for swarmlab run
    #[arg(long = "if", value_name = "LINE")]
    pub(crate) line: Option<String>,
    /// Time to explain; default: the end of the run
    #[arg(long, value_name = "TIME", value_parser = moment)]
    pub(crate) at: Option<SimTime>,
    #[command(flatten)]
    pub(super) inputs: Inputs,
    #[command(flatten)]
    pub(crate) generated_cluster: GeneratedClusterArgs,
    #[command(flatten)]
    pub(crate) overrides: Overrides,
    /// Output format
    #[arg(long, value_enum, default_value_t = ExplainFormat::Text)]
    pub(crate) format: ExplainFormat,
    #[command(flatten)]
    pub(crate) limits: super::Limits,
}

impl Explain {
    /// Returns what to play, and the name to explain in it. `None` if one of them is missing. A
    /// question needs no file, because it can be about the default swarm.
    pub(crate) fn inputs_and_name(&self) -> Option<(Inputs, String)> {
        let mut inputs = self.inputs.clone();
        let name = inputs.files.pop()?.to_string_lossy().into_owned();
        let has_swarm = !inputs.files.is_empty() || inputs.has_option() || self.line.is_some();
        has_swarm.then_some((inputs, name))
    }
}
