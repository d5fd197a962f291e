//! Updates, drains and crashes on a real swarm: how long their service was down, against what the
//! report says.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::Context as _;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use swarmlab_core::availability::uptime;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use super::{Difference, Report, Source, Verdict};

/// The reported downtime may differ from the real one by this many seconds.
const TOLERANCE_S: f64 = 2.0;
/// An engine takes a task out of the load balancer this many seconds before it sends SIGTERM (moby
/// `container/controller.go`, `Shutdown`).
const LEAVING_S: f64 = 2.0;
/// A shorter run of failed requests has only met some bad tasks in a row.
const FAILING_MIN_S: f64 = 1.0;

/// One service on a drained manager, `node1`, and three workers. Times are in seconds.
#[derive(Clone, Debug, Deserialize)]
pub struct Story {
    /// Its name.
    pub name: String,
    /// The number of workers that are active at the start.
    workers: u32,
    setup: Vec<String>,
    steps: Vec<StoryStep>,
    /// The time, the entry node, the result and the duration of each request.
    requests: Vec<(f64, IgnoredAny, String, IgnoredAny)>,
    /// The time, the node, the task and the event that each process has logged.
    processes: Vec<(f64, String, String, String)>,
}

#[derive(Clone, Debug, Deserialize)]
struct StoryStep {
    at: f64,
    /// A command, `look`, or the words of a fault.
    #[serde(default)]
    step: Value,
}

/// Judges all stories.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    let stories: Vec<Story> = source.lines("stories")?;
    report.note_engines("downtime", stories.iter().map(|_| "28.5.2"));
    report.judge_all(&stories, |it| ("downtime".to_owned(), &it.name), judge);
    Ok(())
}

/// Plays and judges a story.
pub fn judge(story: &Story) -> Verdict {
    let (real_s, reported_s) = (story.real_downtime_s(), story.reported_downtime_s());
    let agrees = reported_s
        .as_ref()
        .is_ok_and(|&it| (it - real_s).abs() <= TOLERANCE_S);
    let difference = (!agrees).then(|| Difference {
        what: "seconds of downtime".to_owned(),
        expected: format!("{real_s:.1}"),
        actual: reported_s.map_or_else(|error| format!("{error:#}"), |it| format!("{it:.1}")),
    });
    Verdict::of(difference.into_iter().collect())
}

impl StoryStep {
    fn words(&self) -> Vec<&str> {
        self.step
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(Value::as_str)
            .collect()
    }
}

impl Story {
    fn end_s(&self) -> f64 {
        self.steps.last().map_or(0.0, |it| it.at)
    }

    fn has_setup(&self, part: &str) -> bool {
        self.setup.iter().any(|it| it.contains(part))
    }

    /// Returns the node that a fault names. `new` is that of the task which started last.
    fn node_of<'s>(&'s self, name: &'s str, at_s: f64) -> &'s str {
        let newest = self
            .processes
            .iter()
            .rfind(|(at, _, _, event)| name == "new" && *at < at_s && event == "start");
        newest.map_or(name, |(_, node, ..)| node)
    }

    /// Each measure alone can miss downtime. Not every story has a client, and the real mesh still
    /// passes some requests to a task that has left it; a process that listens may be unhealthy, or
    /// on the wrong port.
    fn real_downtime_s(&self) -> f64 {
        self.failing_s().max(self.unattended_s())
    }

    /// Returns the time in which all requests failed.
    fn failing_s(&self) -> f64 {
        let answered = self
            .requests
            .iter()
            .filter(|(_, _, result, _)| result == "ok");
        let mut times: Vec<f64> = answered.map(|(at, ..)| *at).chain([self.end_s()]).collect();
        times.sort_by(f64::total_cmp);
        let gaps = times.windows(2).map(|it| it[1] - it[0]);
        gaps.filter(|it| *it >= FAILING_MIN_S).sum()
    }

    /// Returns the time in which no process listened and was in the load balancer.
    fn unattended_s(&self) -> f64 {
        let is_balanced = self.has_setup("-p 8080:80") || self.has_setup("--network");
        let mut lives = BTreeMap::new();
        for (at, node, task, event) in &self.processes {
            let crash = self.steps.iter().find(|it| it.at > *at && matches!(it.words()[..], ["crash", name] if self.node_of(name, it.at) == node));
            match (event.as_str(), lives.get_mut(task)) {
                ("listen", _) => {
                    _ = lives.insert(task, *at..crash.map_or(self.end_s(), |it| it.at));
                }
                ("sigterm", Some(life)) if is_balanced => life.end = life.end.min(at - LEAVING_S),
                ("sigterm" | "exit", Some(life)) => life.end = life.end.min(*at),
                _ => {}
            }
        }
        let mut lives: Vec<_> = lives.into_values().filter(|it| !it.is_empty()).collect();
        lives.push(self.end_s()..self.end_s());
        lives.sort_by(|a, b| a.start.total_cmp(&b.start));
        let (mut covered_s, mut gaps_s) = (lives[0].start, 0.0);
        for life in lives {
            gaps_s += (life.start - covered_s).max(0.0);
            covered_s = covered_s.max(life.end);
        }
        gaps_s
    }

    fn reported_downtime_s(&self) -> anyhow::Result<f64> {
        let (scenario, _) = ParsedScenario::parse(&self.scenario().to_string())?;
        let mut run = Simulation::start(&scenario, &RunOptions::default())?;
        run.run_to_end();
        anyhow::ensure!(run.failed_lines().is_empty(), "{:?}", run.failed_lines());
        let service = uptime::of(&run).pop().filter(|it| it.startup_ns.is_some());
        Ok(
            Duration::from_nanos(service.context("the service has not started")?.down_ns)
                .as_secs_f64(),
        )
    }

    /// Returns the story as a scenario. Of the real run, it takes only the first node of each
    /// replica.
    fn scenario(&self) -> Value {
        let workers = (2..).zip(["a", "a", "b"]).map(|(number, zone)| {
            let availability = if number <= self.workers + 1 { "active" } else { "drain" };
            json!({"name": format!("node{number}"), "labels": {"zone": zone}, "availability": availability})
        });
        // The swarm had this network from an earlier story.
        let network =
            (!self.has_setup("network create")).then_some("docker network create -d overlay net");
        let setup = network
            .into_iter()
            .chain(self.setup.iter().map(String::as_str));
        let steps = self.steps.iter().filter_map(|step| {
            let at = format!("{}s", step.at);
            Some(match step.words()[..] {
                ["availability", node, to] => json!({"at": at, "run": format!("docker node update --availability {to} {node}")}),
                [fault, node] => json!({"at": at, fault: self.node_of(node, step.at)}),
                _ => json!({"at": at, "run": step.step.as_str().filter(|it| *it != "look")?}),
            })
        });
        let placed = self
            .processes
            .iter()
            .rev()
            .filter_map(|(_, node, task, _)| Some((task.rsplit_once('.')?.0, node)));
        let placed = placed.collect::<BTreeMap<_, _>>().into_iter();
        let choices =
            placed.map(|(task, node)| json!({"choice": "node", "of": task, "nth": 1, "is": node}));
        json!({
            "until": format!("{}s", self.end_s()),
            "cluster": {"managers": [{"name": "node1", "availability": "drain"}], "workers": workers.collect::<Value>()},
            "images": {
                "shop:1": {"warm_up": if self.has_setup("WARM_MS=20000") { "20s" } else { "0s" }},
                "warm:1": {"warm_up": "5s"},
                "warm:2": {"warm_up": "5s"},
                "slow:1": {"warm_up": "2s"},
                "slow:2": {"warm_up": "12s"},
                "bad:2": {"exits": {"after": "1s", "code": 1}},
                "deaf:2": {"port": 3000},
            },
            "steps": setup.map(|line| json!({"run": line})).chain(steps).collect::<Value>(),
            "choices": choices.collect::<Value>(),
        })
    }
}
