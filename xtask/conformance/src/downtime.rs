//! Updates, drains and crashes on a real swarm: how long their service was down, against what the
//! report says.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use anyhow::Context as _;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use swarmlab_core::internal::availability::uptime;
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
    /// The name of the story.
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
    let real_s = story.real_downtime_s();
    let actual = match story.reported_downtime_s() {
        Ok(reported_s) if (reported_s - real_s).abs() <= TOLERANCE_S => return Verdict::Agree,
        Ok(reported_s) => format!("{reported_s:.1}"),
        Err(error) => format!("{error:#}"),
    };
    Verdict::Disagree(vec![Difference {
        what: "seconds of downtime".to_owned(),
        expected: format!("{real_s:.1}"),
        actual,
    }])
}

impl StoryStep {
    /// The words of a fault. Empty for any other step.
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
        if name != "new" {
            return name;
        }
        let newest = self
            .processes
            .iter()
            .rfind(|(at, _, _, event)| *at < at_s && event == "start");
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
        let gaps = times.windows(2).map(|pair| pair[1] - pair[0]);
        gaps.filter(|gap_s| *gap_s >= FAILING_MIN_S).sum()
    }

    /// Returns when a node next crashes after a time.
    fn next_crash_s(&self, node: &str, after_s: f64) -> Option<f64> {
        let crash = self.steps.iter().find(|step| match step.words()[..] {
            ["crash", name] => step.at > after_s && self.node_of(name, step.at) == node,
            _ => false,
        })?;
        Some(crash.at)
    }

    /// Returns the period in which each process listened and was in the load balancer.
    fn serving_periods(&self) -> Vec<Range<f64>> {
        let is_balanced = self.has_setup("-p 8080:80") || self.has_setup("--network");
        let mut periods = BTreeMap::new();
        for (at, node, task, event) in &self.processes {
            match (event.as_str(), periods.get_mut(task)) {
                ("listen", _) => {
                    let end_s = self.next_crash_s(node, *at).unwrap_or(self.end_s());
                    periods.insert(task, *at..end_s);
                }
                ("sigterm", Some(period)) if is_balanced => {
                    period.end = period.end.min(at - LEAVING_S);
                }
                ("sigterm" | "exit", Some(period)) => period.end = period.end.min(*at),
                _ => {}
            }
        }
        periods.into_values().filter(|it| !it.is_empty()).collect()
    }

    /// Returns the time in which no process listened and was in the load balancer.
    fn unattended_s(&self) -> f64 {
        let mut periods = self.serving_periods();
        // An empty period at the end makes the time after the last process a gap too.
        periods.push(self.end_s()..self.end_s());
        periods.sort_by(|a, b| a.start.total_cmp(&b.start));

        let mut covered_until_s = periods[0].start;
        let mut gaps_s = 0.0;
        for period in periods {
            gaps_s += (period.start - covered_until_s).max(0.0);
            covered_until_s = covered_until_s.max(period.end);
        }
        gaps_s
    }

    fn reported_downtime_s(&self) -> anyhow::Result<f64> {
        let (scenario, _) = ParsedScenario::parse(&self.scenario().to_string())?;
        let mut run = Simulation::start(&scenario, &RunOptions::default())?;
        run.run_to_end();
        anyhow::ensure!(run.failed_lines().is_empty(), "{:?}", run.failed_lines());

        let service = uptime::of(&run)
            .pop()
            .filter(|service| service.startup_ns.is_some())
            .context("the service has not started")?;
        Ok(Duration::from_nanos(service.down_ns).as_secs_f64())
    }

    /// Returns the story as a scenario. Of the real run, it takes only the first node of each
    /// replica.
    fn scenario(&self) -> Value {
        let shop_warm_up = if self.has_setup("WARM_MS=20000") {
            "20s"
        } else {
            "0s"
        };
        json!({
            "until": format!("{}s", self.end_s()),
            "cluster": {
                "managers": [{"name": "node1", "availability": "drain"}],
                "workers": self.scenario_workers(),
            },
            "images": {
                "shop:1": {"warm_up": shop_warm_up},
                "warm:1": {"warm_up": "5s"},
                "warm:2": {"warm_up": "5s"},
                "slow:1": {"warm_up": "2s"},
                "slow:2": {"warm_up": "12s"},
                "bad:2": {"exits": {"after": "1s", "code": 1}},
                "deaf:2": {"port": 3000},
            },
            "steps": self.scenario_steps(),
            "choices": self.first_node_choices(),
        })
    }

    /// Returns `node2` to `node4`. The workers that the story does not start with are drained.
    fn scenario_workers(&self) -> Vec<Value> {
        let workers = (2..).zip(["a", "a", "b"]).map(|(number, zone)| {
            let name = format!("node{number}");
            let is_active = number <= self.workers + 1;
            let availability = if is_active { "active" } else { "drain" };
            json!({"name": name, "labels": {"zone": zone}, "availability": availability})
        });
        workers.collect()
    }

    fn scenario_steps(&self) -> Vec<Value> {
        let mut steps = Vec::new();
        if !self.has_setup("network create") {
            // The swarm had this network from an earlier story.
            steps.push(json!({"run": "docker network create -d overlay net"}));
        }
        steps.extend(self.setup.iter().map(|line| json!({"run": line})));
        steps.extend(self.steps.iter().filter_map(|it| self.scenario_step(it)));
        steps
    }

    /// Returns `None` for a step that does nothing to the swarm.
    fn scenario_step(&self, step: &StoryStep) -> Option<Value> {
        let at = format!("{}s", step.at);
        match step.words()[..] {
            ["availability", node, availability] => {
                let line = format!("docker node update --availability {availability} {node}");
                Some(json!({"at": at, "run": line}))
            }
            [fault, node] => Some(json!({"at": at, fault: self.node_of(node, step.at)})),
            _ => {
                let line = step.step.as_str().filter(|line| *line != "look")?;
                Some(json!({"at": at, "run": line}))
            }
        }
    }

    /// Returns the choices that put the first task of each replica on its recorded node.
    fn first_node_choices(&self) -> Vec<Value> {
        let mut first_nodes = BTreeMap::new();
        for (_, node, task, _) in &self.processes {
            if let Some((replica, _task_id)) = task.rsplit_once('.') {
                first_nodes.entry(replica).or_insert(node);
            }
        }
        first_nodes
            .into_iter()
            .map(|(replica, node)| json!({"choice": "node", "of": replica, "nth": 1, "is": node}))
            .collect()
    }
}
