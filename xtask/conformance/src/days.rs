//! Days of a learner on Docker 29: what each command prints, and how it exits.

use anyhow::Context as _;
use serde::Deserialize;
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::time::{MINUTE, SECOND};
use swarmlab_core::scenario::{Action, ParsedScenario, RegistrySelector};
use swarmlab_core::simulation::{RunOptions, Simulation};

use super::known::{
    ADDRESS_ORDER, CERTIFICATES, ENGINE, PLATFORMS, PROGRESS, Rule, STAND_IN_IMAGES,
};
use super::recordings::texts;
use super::{Difference, Report, Source, Verdict};

const ROW: &str = "days";
/// Chance decides the nodes of tasks and the order of a stack's services, so a command agrees if it
/// does with one of this many seeds.
const SEED_COUNT: u64 = 20;
/// A command that has not ended after this time never does.
const COMMAND_LIMIT_NS: u64 = 5 * MINUTE;

/// Commands that were typed one after the other on real machines.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecordedDay {
    /// The name of the recording.
    pub name: String,
    engine: String,
    /// The machines, the images of the registry and the stack file.
    pub scenario: String,
    commands: Vec<RecordedCommand>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct RecordedCommand {
    /// What has happened to the registry just before the command.
    before: Option<RegistryEvent>,
    on: String,
    /// The line. `{worker}` stands for the join token of workers, and `{old}` for the one before.
    run: String,
    /// The pause after the command.
    wait_s: u64,
    exit: i32,
    stdout: String,
    stderr: String,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum RegistryEvent {
    /// This tag has moved to another image.
    Push(String),
    /// These registries refuse connections from now on.
    StopRegistry(StoppedRegistries),
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum StoppedRegistries {
    All,
}

impl RegistryEvent {
    fn action(&self) -> Action {
        match self {
            Self::Push(image) => Action::Push {
                image: image.clone(),
            },
            Self::StopRegistry(StoppedRegistries::All) => Action::StopRegistry {
                registries: RegistrySelector::All,
            },
        }
    }
}

/// What a command has printed in the model. It has no exit code if it has not ended.
#[derive(Default)]
struct SimulatedOutput {
    stdout: String,
    stderr: String,
    exit: Option<i32>,
}

/// Judges each command of all recorded days.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    let days: Vec<RecordedDay> = source.lines(ROW)?;
    report.note_engines(ROW, days.iter().map(|it| it.engine.as_str()));
    if !report.wants(ROW) {
        return Ok(());
    }

    for day in &days {
        let names = (0..).map(|index| format!("{} {index}", day.name));
        let verdicts: Vec<(String, Verdict)> = names.zip(judge(day)?).collect();
        report.judge_all(&verdicts, |it| (ROW.to_owned(), &it.0), |it| it.1.clone());
    }
    Ok(())
}

/// Returns the best verdict that any seed gives each command of a day.
pub fn judge(day: &RecordedDay) -> anyhow::Result<Vec<Verdict>> {
    let rank = |verdict: &Verdict| match verdict {
        Verdict::Agree => 0,
        Verdict::Known(_) => 1,
        Verdict::NotYet(_) | Verdict::Disagree(_) => 2,
    };

    let mut best = play(day, 1)?;
    for seed in 2..=SEED_COUNT {
        for (best, verdict) in best.iter_mut().zip(play(day, seed)?) {
            if rank(&verdict) < rank(best) {
                *best = verdict;
            }
        }
    }
    Ok(best)
}

fn play(day: &RecordedDay, seed: u64) -> anyhow::Result<Vec<Verdict>> {
    let text = format!("ties: realistic\nseed: {seed}\n{}", day.scenario);
    let mut simulation = ParsedScenario::parse(&text)
        .and_then(|(scenario, _)| Simulation::start(&scenario, &RunOptions::default()))
        .ok()
        .with_context(|| format!("the scenario of {} is not valid", day.name))?;

    let mut tokens = JoinTokens::default();
    let mut verdicts = Vec::new();
    for command in &day.commands {
        if let Some(event) = &command.before {
            simulation.act(event.action());
        }
        let line = tokens.fill_in(&command.run);
        let printed = type_and_wait(&mut simulation, &command.on, &line);
        verdicts.push(compare(command, &printed));

        if command.run.starts_with("docker swarm") {
            tokens.refresh(&mut simulation, &day.commands[0].on);
        }
        simulation.run_until(simulation.moment().time + command.wait_s * SECOND);
    }
    Ok(verdicts)
}

fn type_and_wait(simulation: &mut Simulation, on: &str, line: &str) -> SimulatedOutput {
    let limit = simulation.moment().time + COMMAND_LIMIT_NS;
    let client = simulation.type_line(on, line);
    while simulation.is_waiting(client) && simulation.moment().time < limit {
        if !simulation.step() {
            break;
        }
    }

    let mut output = SimulatedOutput::default();
    for record in simulation.take_records() {
        match record.what {
            RecordKind::Output {
                process,
                is_error,
                text,
            } if process == client => {
                let stream = if is_error {
                    &mut output.stderr
                } else {
                    &mut output.stdout
                };
                stream.push_str(&text);
            }
            RecordKind::Exit { process, code } if process == client => output.exit = Some(code),
            _ => {}
        }
    }
    output
}

/// The join tokens of workers in the simulated swarm.
#[derive(Default)]
struct JoinTokens {
    current: String,
    old: String,
}

impl JoinTokens {
    fn fill_in(&self, line: &str) -> String {
        line.replace("{worker}", &self.current)
            .replace("{old}", &self.old)
    }

    fn refresh(&mut self, simulation: &mut Simulation, manager: &str) {
        let line = "docker swarm join-token -q worker";
        let output = type_and_wait(simulation, manager, line);
        let token = output.stdout.trim().to_owned();
        if token != self.current {
            self.old = std::mem::replace(&mut self.current, token);
        }
    }
}

/// Removes from the output of a command line what a rule is about.
type OutputRewrite = fn(line: &str, output: &str) -> String;

/// The rules, with the function that removes each difference.
const RULES: [(&Rule, OutputRewrite); 6] = [
    (&STAND_IN_IMAGES, without_image_details),
    (&PROGRESS, |_, output| texts::without_progress(output)),
    (&CERTIFICATES, |_, output| {
        texts::without_certificates(output)
    }),
    (&ENGINE, without_machine_details),
    (&PLATFORMS, without_platforms),
    (&ADDRESS_ORDER, without_endpoint_addresses),
];

/// Compares the exit code and both outputs. The rules rewrite the outputs one after the other, and
/// the one that makes them equal counts as the explanation.
fn compare(command: &RecordedCommand, printed: &SimulatedOutput) -> Verdict {
    let run = &command.run;
    let what = format!("the exit code of `{run}`");
    if let Some(difference) = Difference::between(what, &Some(command.exit), &printed.exit) {
        return Verdict::Disagree(vec![difference]);
    }

    let mut expected = masked(&command.stdout, &command.stderr);
    let mut actual = masked(&printed.stdout, &printed.stderr);
    if expected == actual {
        return Verdict::Agree;
    }

    for (rule, rewrite) in RULES {
        expected = rewrite(run, &expected);
        actual = rewrite(run, &actual);
        if expected == actual {
            return Verdict::Known(rule);
        }
    }
    Verdict::Disagree(vec![Difference {
        what: format!("`{run}`"),
        expected,
        actual,
    }])
}

/// Joins both outputs, and masks what differs from run to run. Recordings have no join tokens.
fn masked(stdout: &str, stderr: &str) -> String {
    let [stdout, stderr] = [stdout, stderr].map(texts::mask);
    let both = format!("{stdout}\nstandard error:\n{stderr}");
    let lines: Vec<String> = both.lines().map(mask_line).collect();
    lines.join("\n").replace("--token TOKEN", "--token <token>")
}

/// Masks the short ID of a task in a log or of a peer, and the index of an object in Raft's log.
fn mask_line(line: &str) -> String {
    const SHORT_ID_LENGTH: usize = 12;

    if let Some((task, after_task)) = line.split_once("@node")
        && let Some((slot, _id)) = task.rsplit_once('.')
    {
        return format!("{slot}.<id>@node{after_task}");
    }

    let is_peer = |name: &str| {
        name.len() == SHORT_ID_LENGTH && name.bytes().all(|byte| byte.is_ascii_hexdigit())
    };
    match line.split_once(": ") {
        Some((key, _)) if key.trim() == "\"Index\"" => format!("{key}: <index>"),
        Some((key, value))
            if key.trim() == "\"Name\"" && is_peer(value.trim_matches(['"', ','])) =>
        {
            format!("{key}: <id>")
        }
        _ => line.to_owned(),
    }
}

/// Keeps of `docker version` and `docker info` what does not depend on the machine or the build.
fn without_machine_details(line: &str, output: &str) -> String {
    const COMPARED: [&str; 12] = [
        "Version",
        "API version",
        "Server Version",
        "Containers",
        "Images",
        "Storage Driver",
        "driver-type",
        "Logging Driver",
        "OSType",
        "CPUs",
        "Name",
        "Firewall Backend",
    ];
    if !matches!(line, "docker version" | "docker info") {
        return output.to_owned();
    }

    // The versions of containerd and of other programs follow that of the engine.
    let of_docker = output.lines().take_while(|it| *it != " containerd:");
    let compared = of_docker.filter(|it| {
        let label = it.split(':').next().unwrap_or_default();
        COMPARED.contains(&label.trim())
    });
    let swarm = texts::swarm_of_info(output);
    compared.chain(swarm).collect::<Vec<_>>().join("\n")
}

/// Removes the layers from a pull, the IDs, sizes and ages from a list of images, and the program
/// from a list of containers.
fn without_image_details(line: &str, output: &str) -> String {
    // A template lists the newest image first.
    if line.starts_with("docker images --format") {
        let mut rows: Vec<&str> = output.lines().collect();
        rows.sort_unstable();
        return rows.join("\n");
    }

    let dropped_columns: &[usize] = match line {
        "docker images" | "docker image ls -a" => &[1, 2, 3],
        "docker ps" => &[2],
        _ => &[],
    };
    let without_columns = |(index, row): (usize, &str)| {
        let is_heading = index == 0;
        let cells = row.split("  ").enumerate();
        let kept = cells.filter(|(column, _)| is_heading || !dropped_columns.contains(column));
        kept.map(|(_, cell)| cell).collect::<Vec<_>>().join("  ")
    };

    let rows = output.lines().filter(|it| !it.ends_with(": Pull complete"));
    let rows: Vec<String> = rows.enumerate().map(without_columns).collect();
    rows.join("\n")
}

/// Removes each list `Platforms` from indented JSON, and the commas, of which one has gone with it.
fn without_platforms(line: &str, output: &str) -> String {
    if !line.starts_with("docker service inspect") {
        return output.to_owned();
    }

    let mut kept = Vec::new();
    let mut is_in_list = false;
    for row in output.lines().map(|it| it.trim_end_matches(',')) {
        match row.trim() {
            "\"Platforms\": [" => is_in_list = true,
            "]" if is_in_list => is_in_list = false,
            _ if is_in_list => {}
            _ => kept.push(row),
        }
    }
    kept.join("\n")
}

/// Removes the addresses of the endpoints from `docker network inspect`.
fn without_endpoint_addresses(line: &str, output: &str) -> String {
    if !line.starts_with("docker network inspect") {
        return output.to_owned();
    }

    let is_address = |row: &str| row.contains("\"IPv4Address\"") || row.contains("\"MacAddress\"");
    let rows: Vec<&str> = output.lines().filter(|row| !is_address(row)).collect();
    rows.join("\n")
}
