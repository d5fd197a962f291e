//! Arguments of `swarmlab run`.

use std::path::PathBuf;

use clap::{Arg, Args, ValueEnum};
use swarmlab_core::experiment::{Experiment, MeasuredTopic};
use swarmlab_core::explore::sweep::Variation;
use swarmlab_core::time::SimTime;

use super::{Overrides, ReportFile, ReportFormat, moment, report_file};

pub(super) const HELP: &str = "\
What-if questions:
  swarmlab run --if 'docker service scale web=5' --if '@worker1 docker swarm leave'
      two questions about 3 replicas of web, on manager1, worker1 and worker2
  swarmlab run --nodes 3+2 --if 'crash node.role==manager; tick 2m; recover node.role==manager'
      all managers lose power, and are back two minutes later
  swarmlab run docker-compose.yml --if 'crash node-of:db.1'
      the node of your database dies
  swarmlab run --if 'crash worker1; tick 30s; docker node ls; curl -s worker2'
      end a line with commands to see what they print

A line for --if has these parts, separated by `;`:
  docker ...           any docker command, typed at a manager
  @NODES COMMAND       a command typed there, such as systemctl restart docker
  crash NODES          they lose power, until: recover NODES
  stop-engine NODES    docker shuts down with its containers, until: recover NODES
  kill-engine NODES    docker is killed and its containers run on, until: recover NODES
  freeze NODES         docker hangs, until: thaw NODES
  partition NODES      they are cut off from the others, until: heal
  drain NODES          their tasks move away, until: activate NODES
  reboot NODES         they shut down, and are back within seconds
  kill web.1           the container of a task is killed
  unhealthy web.1      its health check fails; --vary web.health-check=on tries with and without one
  push IMAGE           a new build is pushed under the same tag
  stop-registry        no image can be pulled, until: start-registry
  tick 90s             time passes
The line begins 10s after the last step of the scenario. After a command, a drain or a reboot, 10s
pass unless a tick follows. `help` in `swarmlab shell` has more events.
In an answer, ✗ is harm that lasts, ! is harm that ends or a doubt.
Each published port gets requests.

NODES:
  worker1  worker1+worker2     by name
  zone=a  node.role==manager   by a label or a constraint
  leader  node-of:web.1        whichever node that is then; recover brings back the same one
Docker itself takes only names, so write: @leader docker node demote $(hostname)

Changes for --set (in all variants) and --vary (side by side):
  managers=5  workers=+1  add-worker=NODE  remove-node=NODE  node-label=NODE:KEY=VALUE
  SERVICE.replicas=3  SERVICE.update-delay=10s  SERVICE.health-check=on
      and any other flag of docker service create or update
  images.IMAGE.missing=true  images.IMAGE.warm_up=20s  traffic=10x  slow-image=30s  skip=TIME
  engine=29  all-engines=29 (also for the nodes that state a version)
  crash=NODES  drain=NODES  update=SERVICE  'run=docker ...'  and any other event
      then @30s, @30s..2m or @update. reboot=NODES and add-worker=NODE take a time too;
      this reboot lasts a minute

Examples:
  swarmlab run scenario.yaml
  swarmlab run --quiet scenarios/*.yaml
      print failures only
  swarmlab run tutorial.md
      play the commands of a Markdown page
  swarmlab run --repair --write-marked exact.md tutorial.md
      the same, and write a copy of the page that needs no guessing
  swarmlab run --seed 7 --ties realistic scenario.yaml
      a different placement that SwarmKit could also have chosen
  swarmlab run --until 25s --show raft scenario.yaml
      the Raft state of each manager at 25 s
  swarmlab run --picture 30s=drain.svg scenario.yaml
      the nodes and their tasks at 30 s
  swarmlab run --vary managers=3,4,5 scenario.yaml
      the three outcomes side by side
  swarmlab run --measure quorum,tasks:web --vary crash=leader scenario.yaml
      is the quorum kept, and how many tasks does web have in the end?
  swarmlab run --set update=web --vary crash=worker2@update cluster.yaml
      an update, with and without a node that dies during it
  swarmlab run docker-compose.yml --vary crash=worker1
      a stack on a generated cluster, with and without the loss of a node
  swarmlab run --replay '5 managers' what-if-two-managers-fail
      the timeline of one variant of an example
  swarmlab run --what-if scenario.yaml
      would a health check or start-first have prevented failed requests?
  swarmlab run --format jsonl scenario.yaml | grep '\"kind\":\"fault\"'
      stream events as JSON lines";

const FILES_HELP: &str = "Scenario files, Markdown pages or names of examples; or stack files and \
                          folders of them. - is standard input";
const NODES_HELP: &str = "Number of managers and workers, such as 3+2; default: 1+2 without a \
                          file, and 3 managers and enough workers for stack files";

#[derive(Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
#[command(mut_arg("files", |it| it.help(FILES_HELP).required_unless_present_any(["lines", "vary"])))]
#[command(mut_arg("nodes", |it| it.help(NODES_HELP)))]
#[command(mut_args(under_heading))]
pub(crate) struct Run {
    /// Compare what happens with and without a line of events and commands; can be repeated
    #[arg(long = "if", value_name = "LINE", conflicts_with = "what_if")]
    pub(crate) lines: Vec<String>,
    /// Compare the values side by side, or a single value with the unchanged scenario
    #[arg(long, value_name = "NAME=VALUES", conflicts_with = "what_if")]
    pub(crate) vary: Vec<Variation>,
    /// Answer with these topics, such as quorum,requests,tasks:web; can be repeated
    #[arg(long, value_name = "TOPICS", value_delimiter = ',')]
    pub(crate) measure: Vec<MeasuredTopic>,
    /// Play each variant with this many more seeds, for the odds [default: up to 100]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(..=i64::from(Experiment::SEED_COUNT_MAX)))]
    pub(crate) seeds: Option<u16>,
    /// Print the timeline of one variant: its own run, or that with one of the further seeds. If
    /// the report has one variant, the seed is enough
    #[arg(long, value_name = "VARIANT[#SEED]", allow_hyphen_values = true)]
    pub(crate) replay: Option<String>,
    /// Rerun with other service settings and show how many requests would fail
    #[arg(long)]
    pub(crate) what_if: bool,
    #[command(flatten)]
    pub(crate) inputs: super::Inputs,
    #[command(flatten)]
    pub(crate) generated_cluster: super::GeneratedClusterArgs,
    #[command(flatten)]
    pub(crate) overrides: Overrides,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub(crate) format: Format,
    /// Also write the result to a file: .html, .md, .xml (JUnit), .json or .txt
    #[arg(long, value_name = "FILE", value_parser = report_file)]
    pub(crate) report: Vec<ReportFile>,
    /// Print only failures and the fingerprint; for an experiment, the question and answers
    #[arg(long, short)]
    pub(crate) quiet: bool,
    /// For an experiment: add the table, the causes and all assumptions, also with -q
    #[arg(long)]
    pub(crate) all: bool,
    /// Also fail if the cluster refuses a command, a service lacks tasks at the end, or a page gets
    /// a warning
    #[arg(long)]
    pub(crate) strict: bool,
    /// For a page: add the steps that it leaves out, choose values for its placeholders, and name
    /// each
    #[arg(long)]
    pub(crate) repair: bool,
    /// For a page: write a copy in which marks state all that was inferred or repaired
    #[arg(long, value_name = "FILE")]
    pub(crate) write_marked: Option<PathBuf>,
    /// Also show this detail of the run
    #[arg(long, value_enum, value_name = "WHAT")]
    pub(crate) show: Vec<Show>,
    /// Draw the cluster at a moment as an SVG file
    #[arg(long, value_name = "TIME=FILE", value_parser = picture)]
    pub(crate) picture: Vec<Picture>,
    #[command(flatten)]
    pub(crate) limits: super::Limits,
}

impl Run {
    /// The parameters of `--vary`, followed by the lines of `--if`.
    pub(crate) fn variations(&self) -> Vec<Variation> {
        let mut variations = self.vary.clone();
        if !self.lines.is_empty() {
            variations.push(Variation::of_lines(&self.lines));
        }
        variations
    }
}

/// Puts an option into its group of the help. Other commands share many of them, without headings.
fn under_heading(option: Arg) -> Arg {
    let heading = match option.get_long() {
        Some("if" | "vary" | "set" | "measure" | "seeds" | "replay" | "what-if") => "What if",
        Some(
            "nodes" | "engine" | "compose-file" | "name" | "against" | "from-docker" | "context"
            | "host",
        ) => "Cluster and stacks",
        Some("seed" | "ties" | "until" | "strict" | "budget") => "Run",
        Some("format" | "report" | "quiet" | "all" | "show" | "picture") => "Output",
        Some("repair" | "write-marked") => "Markdown pages",
        _ => return option,
    };
    option.help_heading(heading)
}

/// A picture of the cluster: when, and the file to write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Picture {
    pub(crate) at: SimTime,
    pub(crate) path: PathBuf,
}

fn picture(text: &str) -> Result<Picture, String> {
    match text.split_once('=') {
        Some((at, path)) if !path.is_empty() => Ok(Picture {
            at: moment(at)?,
            path: path.into(),
        }),
        _ => Err("expected a moment and a file, such as 30s=drain.svg".to_owned()),
    }
}

/// A detail of a run that is shown on request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Show {
    /// Raft state of each manager: role, term, log, vote, reachable peers.
    Raft,
    /// Running tasks of each service over time.
    Availability,
    /// Every round of a restart loop, instead of a summary.
    Repeats,
    /// Every tie, delay and race, as the key `choices` that repeats the run.
    Choices,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    /// Timeline for people.
    Text,
    /// One JSON object per file.
    Json,
    /// One JSON object per event as it happens, then the result.
    Jsonl,
    /// Markdown, for a comment on a pull request.
    Markdown,
    /// One HTML page without anything to load.
    Html,
    /// A test report, for CI servers.
    Junit,
    /// Annotations of GitHub Actions.
    Github,
}

/// What is written while a scenario is played.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Live {
    Text,
    Json,
    Jsonl,
}

/// What `swarmlab run` writes to standard output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RunOutputMode {
    /// The run itself, followed by its result.
    Live(Live),
    /// A report about the finished run.
    Report(ReportFormat),
}

impl Format {
    /// How to write the run, or in which format to write a report about it.
    pub(crate) const fn output_mode(self) -> RunOutputMode {
        match self {
            Self::Text => RunOutputMode::Live(Live::Text),
            Self::Json => RunOutputMode::Live(Live::Json),
            Self::Jsonl => RunOutputMode::Live(Live::Jsonl),
            Self::Markdown => RunOutputMode::Report(ReportFormat::Markdown),
            Self::Html => RunOutputMode::Report(ReportFormat::Html),
            Self::Junit => RunOutputMode::Report(ReportFormat::Junit),
            Self::Github => RunOutputMode::Report(ReportFormat::Github),
        }
    }
}
