//! The command line of `cargo xtask conformance`, and the page that it writes.

use std::fmt::Write as _;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use super::known::RULES;
use super::summary::{differing_runs, random_steps, summary};
use super::{Report, Source, native, run};

/// Compares the model with what the real SwarmKit did
#[derive(clap::Parser, Debug)]
#[command(name = "cargo xtask conformance")]
pub struct Arguments {
    /// Directory with `oracle/*.jsonl` and `recordings.jsonl` (or `.jsonl.gz`), or with a folder for
    /// each recording [default: the project's own data]
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Only the rows of this name, such as `placement-exact`, `placement` or `placement/basic`
    #[arg(long, value_name = "KIND")]
    only: Option<String>,
    /// Fail also if something cannot be compared yet
    #[arg(long)]
    strict: bool,
    /// Write docs/internals/conformance.md (with the project's own data and all rows)
    #[arg(long, conflicts_with_all = ["data", "only"])]
    write: bool,
    /// Fail if docs/internals/conformance.md is out of date
    #[arg(long, conflicts_with_all = ["data", "only", "write"])]
    check: bool,
    /// Print the recordings of a directory as lines for `recordings.jsonl`
    #[arg(long, value_name = "DIR", exclusive = true)]
    pack: Option<PathBuf>,
    /// Play the scenarios of a JSON file and print how they went, for `cargo xtask test`
    #[arg(long, value_name = "FILE", hide = true, exclusive = true)]
    play: Option<PathBuf>,
}

/// Runs the comparison and prints the table. The exit code says whether everything agrees.
pub fn main(arguments: &Arguments) -> anyhow::Result<ExitCode> {
    if let Some(file) = &arguments.play {
        writeln!(std::io::stdout(), "{}", native::play(file)?)?;
        return Ok(ExitCode::SUCCESS);
    }
    if let Some(directory) = &arguments.pack {
        for recording in Source::at(directory).recordings()? {
            writeln!(std::io::stdout(), "{}", serde_json::to_string(&recording)?)?;
        }
        return Ok(ExitCode::SUCCESS);
    }
    let source = arguments.data.as_ref().map_or_else(Source::own, Source::at);
    let report = run(&source, arguments.only.as_deref())?;
    let mut out = std::io::stdout().lock();
    write!(out, "{}{}", report.table(), random_steps(&report))?;
    for (missing, lines) in report.missing() {
        writeln!(out, "not yet, {lines} lines: {missing}")?;
    }
    for (rule, lines) in report.known() {
        writeln!(out, "known difference, {lines} lines: {rule}")?;
    }
    write!(out, "{}", report.disagreement_list())?;
    if report.rows().next().is_none() {
        anyhow::bail!("there is nothing to compare: no such directory, or no such kind");
    }
    if arguments.write {
        std::fs::write(page_path(), page(&report))?;
    }
    let is_current =
        || std::fs::read_to_string(page_path()).is_ok_and(|kept| kept == page(&report));
    if arguments.check && !is_current() {
        anyhow::bail!(
            "docs/internals/conformance.md is out of date: run `cargo xtask conformance --write`"
        );
    }
    // The page lists the project's random runs that differ, so `--check` notices any other.
    let listed = if arguments.data.is_none() {
        report.total("random")[3]
    } else {
        0
    };
    let fails = report.disagreements() > listed || (arguments.strict && report.not_yet() > 0);
    Ok(ExitCode::from(u8::from(fails)))
}

/// The path of docs/internals/conformance.md.
pub fn page_path() -> PathBuf {
    let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2);
    workspace
        .unwrap_or(Path::new("."))
        .join("docs/internals/conformance.md")
}

const INTRODUCTION: &str = "\
# Conformance

<!-- Written by `cargo xtask conformance --write`. -->

`xtask/conformance/data` holds decisions of the real SwarmKit and recorded runs of real swarms, one on each line.
Each is played on the model, and the results are compared. The model follows Docker 28.2.2.
";

const USAGE: &str = "
    cargo xtask conformance                        print the table
    cargo xtask conformance --only placement       only some rows
    cargo xtask conformance --data DIR             other data, or folders of recordings
    cargo xtask conformance --strict               also fail for lines that cannot be compared yet
    cargo xtask conformance --write                update this page

The command lists all disagreements and fails if there are any.

- *agree*: the model's result is one that SwarmKit gave or could have given.
- *known difference*: the result differs, and one of the rules below explains it.
- *not yet*: the line needs something that the model lacks.
- *disagree*: the result differs.

How results are compared:

- `placement-exact`: the real scheduler with its random choices fixed. The free resources of each node
  and both error texts are equal, with ties broken by name.
- `placement`: the real scheduler with random choices. If all its runs gave one result, the model gives
  the same; if the list of results is complete, the model's is among them. In addition, every step of
  every recorded run is replayed from the state before it: some choice among ties must lead to the same
  counts and texts, up to an exchange of nodes that are equal for the scheduler.
- `constraints`: the error text, or whether the node matches, is equal.
- `orchestration`: the real replicated orchestrator, with its updater and its restart supervisor.
- `random`: randomly generated commands and faults; see [below](#random-runs).
- `recordings`: whole runs of a real swarm, command by command; see [below](#recordings).
- `deployments`: `plan` for a snapshot from just before a real `docker stack deploy`. The refusal, the success,
  the action for each service, the numbers of replaced and pending tasks, the jobs that run again and the data
  that is left behind are equal. Nodes are not compared.
- `mesh`: requests through a real routing mesh with IPVS, on three nodes. For each client, the median number of
  failed requests over five seeds is within 15 % or 3 requests of a real run, and at most 1 where none failed.
  Proxies have not been recorded.
";

const RANDOM_RUNS: &str = "
## Random runs

A program chose 10 to 16 commands and faults for a swarm of four or five nodes: services, stacks, updates, drains, roles,
mistakes, power losses, stopped engines and, in the runs from 301 on, partitions and lost quorums. After each, it
waited until only restart loops went on, and took the state from the Engine API. *Unseen* runs were recorded in the
same way, and not looked at while the model was corrected.

A step agrees if some [choices](../reference/choices.md) lead from the state before it to the real result: the exit code
and both outputs, the quorum, the nodes, specs and previous specs, updates, ports, the tasks of each node by state and
spec, slots, reasons, ended tasks and running containers. Of a restart loop, only its size and the ways in which its
tasks end are compared. The search plays a step up to 150 times, with new draws, with the real nodes and leader as
wishes, and with the other outcome of each race. A run is compared up to its first step that differs. A race inside the
engine that the model lacks is a difference.

What is possible may still be unlikely. So each step is first drawn freely, until the real result has come 4 times or
40 draws are made. The names of the nodes that ties chose do not count here.
";

const RECORDINGS: &str = "
## Recordings

The letter of a row is its topic:

| row | topic | row | topic |
| --- | --- | --- | --- |
| a | scaling | k | lost managers and quorum |
| b | rolling updates | l | roles and join tokens |
| c | failing updates | m | stacks |
| d | drain and pause | n | jobs |
| e | lost workers | o | the constraint enforcer |
| f | nodes that leave | p | error texts |
| g | tasks that cannot be placed | q | rollbacks |
| h | spread preferences | r | the task history limit |
| i | global services | s | output of commands without `--detach` |
| j | restart policies, stopped containers | t | errors of engines, health checks, ports |

Each recording is played twice, with its commands and faults at the recorded times and nodes.

**With the recorded choices.** Where SwarmKit's behaviour is random or depends on the machines, the model is told
what happened:

- which of several equally good nodes gets a task. A node that the model's filters reject is never chosen;
- the order of slots in an update, and whether an update sees a failure before the task is replaced;
- how long it takes to create, start and stop containers, how processes end, and whether and when health checks pass;
- when a silent node is declared down, who wins an election and when, and when managers and agents reconnect;
- which task the constraint enforcer rejects, and whether it sees a task before the allocator does;
- which of the tasks that were created for a node gets it;
- that the engine of a promoted node hung before it became a manager. It gets the fault `stall`.

Reports are written after 20 ms, which is a setting. Every task must then have the same node, desired states, states,
messages, errors and exit codes in the same order, and every change of a service and every printed text and exit code
must be equal. Times may differ by 0.7 s. States between ASSIGNED and RUNNING can be missing in a recording, so they
count as one.

**Freely.** The model makes its own choices. Whenever the recorded swarm had settled, the number of tasks in each state
and the sorted numbers of running tasks per node are equal, and the slots if all runs of the recording agree on them.
The states of every update, the states of stopped tasks, and printed texts except for node names are equal too. Nothing
is compared while the effects of a lost node are incomplete.

Connections to published ports are repeated in the model and must get an answer or none, as recorded. The
effects of `docker exec` are taken from the recording. Where a recording notes that the recorder's own queries
hung, these are repeated too, because `--force-new-cluster` waits for them.

Ignored in printed texts: IDs, join tokens, ages, times of day, the engine's version, column widths,
tasks that are just changing state, which of two containers that start together gets which ephemeral port,
and which service of a stack is tried first. Each slot of a task list may match at its own moment. For 35 s after
a manager has returned, `Unreachable` counts as `Reachable`.

The model finds the errors of engines by itself, except those about the files of an image. Recordings
whose containers run their own script or health check are compared only with the recorded choices.

### Runs that chance decides

Four runs are kept in `xtask/conformance/data/chance`, and `--data` with that folder reports them as disagreeing.
The tests play them with their recorded choices.

| scenario | with the recorded choices | freely |
| --- | --- | --- |
| two global services that do not fit together, on a network that is new to the nodes (3 runs) | equal, except for one row of `docker service ps` that caught a task in the 14 ms between two writes; writes take no time in the model | the real runs end in different ways, so no single run can agree with them all |
| `--force-new-cluster` after two of three managers were lost | equal, except for what another version of the client prints | one worker is not back 24 s after the restart; really both were after 6 s. Which manager an agent tries next is random |
";

const KNOWN: &str = "
## Known differences

A line is counted only under the first rule that it needs, so a rule with 0 lines may still be in use.

";

/// The text of docs/internals/conformance.md.
pub fn page(report: &Report) -> String {
    let (summary, table) = (summary(report), report.table());
    // A sum of vectors and runs would say nothing.
    let table = table.split("| all ").next().unwrap_or_default();
    let mut text = format!("{INTRODUCTION}\n{summary}{USAGE}\n## The table\n\n{table}");
    let _ = write!(
        text,
        "{RANDOM_RUNS}\n{}{}",
        random_steps(report),
        differing_runs(report)
    );
    text.push_str(RECORDINGS);
    text.push_str(KNOWN);
    let known = report.known();
    for rule in RULES {
        let lines = known.get(rule.title).copied().unwrap_or(0);
        let _ = writeln!(
            text,
            "- **{}** ({lines} lines): {}",
            rule.title, rule.reason
        );
    }
    if RULES.is_empty() {
        text.push_str("None.\n");
    }
    text.push_str("\n## Not yet\n\n");
    if report.missing().is_empty() {
        text.push_str("None.\n");
    }
    for (missing, lines) in report.missing() {
        let _ = writeln!(text, "- {lines} lines need {missing}.");
    }
    text
}
