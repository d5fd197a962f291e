//! The result of a run, used by every command, the playground and the Rust API.

use serde::Serialize;

use super::finding::causes::ChainIndex;
use super::finding::{FindingKind, RatedFinding, SwarmObserver};
use super::problems::{self, Problem, ProblemSeverity};
use super::stalls::{self, Stall};
use super::traffic::{self, TrafficView};
use crate::base::collections::FlatSet;
use crate::base::diagnostic::Diagnostics;
use crate::base::kernel::Fingerprint;
use crate::base::mask::ValueMask;
use crate::base::time::{SECOND, SimTime, format_duration};
use crate::run::availability::running::{Availability, AvailabilityWatch};
use crate::run::availability::uptime::{self, ServiceUptime};
use crate::run::cause::{CauseChain, EffectKind};
use crate::run::report::engine_bugs::DecidingBug;
use crate::run::report::rules::bugs::deciding_bugs;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::scenario::{Expectation, When};
use crate::run::simulation::{
    End, ExpectationOutcome, Judgement, LoopCutoff, Prepared, RunOptions, Simulation,
};
use crate::state::context::Record;
use crate::state::message::{Message, listed};
use crate::state::model::UpdateState;

/// Records are processed and dropped after this many events, so that a long run needs little
/// memory.
const EVENTS_PER_FLUSH: u64 = 4096;

/// The result of a run.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Outcome {
    /// A hash of the events that the run has recorded.
    pub fingerprint: Fingerprint,
    /// When the run ended.
    pub ended_at_ns: SimTime,
    /// Why the run ended.
    pub end: End,
    /// The number of events.
    pub events: u64,
    /// The number of commands that failed unexpectedly.
    pub failed_lines: u32,
    /// The failed commands, injected failures without effect, unmet expectations, missing tasks and
    /// restart loops.
    pub problems: Vec<Problem>,
    /// The missing files that made commands fail.
    pub missing_files: Vec<String>,
    /// The expectations and their results.
    pub expectations: Vec<Expected>,
    /// Docker's count of the running tasks of each service, in order of creation. `verdict.uptime`
    /// says when those tasks could answer clients.
    pub services: Vec<Availability>,
    /// The results of client requests.
    pub traffic: Vec<TrafficView>,
    /// The last update of each service that had one.
    pub updates: Vec<Update>,
    /// Tasks that fit on no node, by service.
    pub unplaced: Vec<UnplacedTasks>,
    /// The updates, tasks and commands that are stuck until an operator acts.
    pub stalls: Vec<Stall>,
    /// Whether the run passes, with its findings and assumptions.
    pub verdict: Verdict,
}

/// An expectation and its result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Expected {
    /// The expectation's line in the scenario.
    pub line: u32,
    /// The expected state.
    pub claim: String,
    /// The expected state (`claim`) in structured form, for translations.
    #[serde(skip)]
    pub message: Message,
    /// Why the expectation should hold, if the scenario says so.
    pub why: Option<String>,
    /// The result.
    #[serde(flatten)]
    pub judgement: Judgement,
}

/// An update of a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Update {
    /// The service.
    pub service: String,
    /// The update's state.
    pub state: UpdateState,
    /// The update's duration; absent if it has not ended.
    pub took_ns: Option<u64>,
}

/// Tasks of a service that fit on no node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Unplaced"))]
pub struct UnplacedTasks {
    /// The service.
    pub service: String,
    /// The number of tasks.
    pub count: u64,
}

impl Outcome {
    /// Runs a scenario to its end. `forget_past` and `hand_over_records` in `options` are ignored.
    pub fn of_run(scenario: &ParsedScenario, options: &RunOptions) -> Result<Self, Diagnostics> {
        Self::run_prepared(scenario, &Prepared::new(scenario), options)
    }

    /// Like [`Self::of_run`], but reuses `prepared`, which many runs of one scenario can share.
    pub(crate) fn run_prepared(
        scenario: &ParsedScenario,
        prepared: &Prepared,
        options: &RunOptions,
    ) -> Result<Self, Diagnostics> {
        let (outcome, _) = Self::with_simulation(scenario, prepared, options)?;
        Ok(outcome)
    }

    /// Like [`Self::run_prepared`], but also returns the finished simulation.
    pub(crate) fn with_simulation(
        scenario: &ParsedScenario,
        prepared: &Prepared,
        options: &RunOptions,
    ) -> Result<(Self, Simulation), Diagnostics> {
        Self::watched(
            scenario,
            prepared,
            options,
            AvailabilityWatch::without_series(),
            |_| {},
        )
    }

    /// Runs a scenario to its end, and passes each record to `watch` and `on_record`. Returns the
    /// outcome and the finished simulation.
    pub(crate) fn watched(
        scenario: &ParsedScenario,
        prepared: &Prepared,
        options: &RunOptions,
        mut watch: AvailabilityWatch,
        mut on_record: impl FnMut(&Record),
    ) -> Result<(Self, Simulation), Diagnostics> {
        // The simulation keeps each record only until the loop below takes it.
        let options = RunOptions {
            forget_past: true,
            hand_over_records: true,
            ..options.clone()
        };
        let mut simulation = Simulation::prepared(scenario, prepared, &options)?;
        // From `loops_until` on, the run ends if only endless restart loops are left.
        let mut cutoff = options.loops_until.map(LoopCutoff::new);

        let end = loop {
            let end = match &mut cutoff {
                Some(cutoff) => cutoff.run_events(&mut simulation, EVENTS_PER_FLUSH),
                None => simulation.run_events(EVENTS_PER_FLUSH),
            };
            for record in simulation.take_records() {
                watch.see(&record);
                on_record(&record);
            }
            if let Some(end) = end {
                break end;
            }
        };

        let services = watch.services(simulation.moment().time);
        let traffic = traffic::sums(&simulation);
        let outcome = Self::of(scenario, &simulation, end, services, traffic);
        Ok((outcome, simulation))
    }

    /// The result of a simulation that has ended. The caller provides `services` and `traffic`,
    /// because they may come from records that the simulation does not keep.
    pub fn of(
        scenario: &ParsedScenario,
        simulation: &Simulation,
        end: End,
        services: Vec<Availability>,
        traffic: Vec<TrafficView>,
    ) -> Self {
        let mut problems = problems::of(simulation, &scenario.expectations);
        // Tasks that only wait for a network have lost a race. The report names that race instead,
        // which must not fail a strict run.
        problems.retain(|problem| !problem.needs_network_wait(simulation.swarm()));
        let mut verdict = verdict_of_run(scenario, simulation, end, &problems);
        let bugs = deciding_bugs(simulation.swarm(), &traffic, SimTime::ZERO);
        verdict.deciding_bugs = bugs.into_iter().map(DecidingBug::new).collect();

        let moment = simulation.moment();
        let expectations = scenario
            .expectations
            .iter()
            .zip(simulation.judgements())
            .map(|(expectation, judgement)| {
                Expected::new(expectation, judgement, simulation.mask())
            })
            .collect();

        Self {
            verdict,
            fingerprint: simulation.fingerprint(),
            ended_at_ns: moment.time,
            end,
            events: moment.events,
            failed_lines: simulation.failed_line_count(),
            missing_files: missing_files(&problems),
            problems,
            expectations,
            services,
            traffic,
            updates: updates(simulation),
            unplaced: unplaced(simulation),
            stalls: stalls::of(simulation),
        }
    }

    /// The expectations that do not hold.
    pub fn failed(&self) -> impl Iterator<Item = &Expected> {
        let expectations = self.expectations.iter();
        expectations.filter(|it| it.judgement.outcome == ExpectationOutcome::Fails)
    }

    /// Returns the findings about events during the run, such as outages and quorum losses, and
    /// about locked managers. An ongoing outage is left out if another finding says that its
    /// service stays under-replicated.
    pub fn incidents(&self) -> impl Iterator<Item = &RatedFinding> {
        let findings = || self.verdict.findings.iter();
        let stays_down = move |outage: &RatedFinding| {
            outage.kind == FindingKind::Outage
                && !outage.is_over
                && findings().any(|it| it.subject == outage.subject && it.kind.is_shortage())
        };

        findings().filter(move |finding| {
            finding.kind == FindingKind::Locked || (finding.kind.is_event() && !stays_down(finding))
        })
    }

    /// Returns the explanations ([`CauseChain`]) that add something to the
    /// [`incidents`](Self::incidents) and the problems. For a restart loop, only the first round is
    /// explained.
    pub fn other_causes(&self) -> impl Iterator<Item = &CauseChain> {
        let shown_with_incidents: FlatSet<_> = self
            .incidents()
            .filter_map(|finding| finding.cause.as_deref())
            .map(|chain| (chain.from_ns, chain.effect, &chain.subject))
            .collect();
        let looping_services: FlatSet<&String> = self
            .verdict
            .findings
            .iter()
            .filter(|finding| finding.kind == FindingKind::Loop)
            .map(|finding| &finding.subject.name)
            .collect();
        let mut explained_loops = FlatSet::new();

        let chains = self.verdict.causes.iter().map(|it| &**it);
        chains.filter(move |&chain| {
            let has_parts = !chain.parts.is_empty();
            let is_plain_shortage = chain.triggers.is_empty() && !chain.is_over && has_parts;
            let key = (chain.from_ns, chain.effect, &chain.subject);
            if is_plain_shortage || shown_with_incidents.contains(&key) {
                return false;
            }

            let is_round_of_loop = has_parts && looping_services.contains(&&chain.subject);
            !is_round_of_loop || explained_loops.insert(&chain.subject)
        })
    }

    /// Returns the services whose total under-replicated time needs a line of its own in the
    /// report, because no single [`CauseChain`] accounts for all of that time.
    pub fn totals(&self) -> impl Iterator<Item = &ServiceUptime> {
        let index = ChainIndex::new(&self.verdict.causes);
        self.verdict.uptime.iter().filter(move |service| {
            let explains_total = |chain: &CauseChain| {
                chain.effect != EffectKind::LateStart && chain.lasting_ns == service.short_ns
            };
            service.lowest.is_some() && index.longest(&service.service, &explains_total).is_none()
        })
    }

    /// Whether the run succeeded. A strict run fails on warnings too, for example if the cluster
    /// refused a command or a service lacks tasks at the end, unless the scenario expects it.
    pub fn succeeds(&self, is_strict: bool) -> bool {
        self.verdict_for(is_strict).passes
    }

    /// The verdict, which in a strict run fails on warnings too.
    #[must_use]
    pub fn verdict_for(&self, is_strict: bool) -> Verdict {
        let mut verdict = self.verdict.clone();
        if !is_strict {
            return verdict;
        }

        let warnings = self
            .problems
            .iter()
            .filter(|problem| problem.severity() == ProblemSeverity::Warning);
        verdict.add_problems(warnings);

        let unfollowed = self
            .verdict
            .unfollowed
            .iter()
            .filter(|choice| !self.verdict.failed.contains(choice));
        verdict.fail(unfollowed.cloned());
        verdict
    }
}

/// Returns the verdict of a run that is not strict, so that only errors fail it.
fn verdict_of_run(
    scenario: &ParsedScenario,
    simulation: &Simulation,
    end: End,
    problems: &[Problem],
) -> Verdict {
    let errors = problems
        .iter()
        .filter(|problem| problem.severity() == ProblemSeverity::Error);
    let mut verdict = Verdict::of(simulation, errors);

    let ended_at = simulation.moment().time;
    let is_overtime = end == End::Overtime;
    if is_overtime && !simulation.only_awaits_quorum() {
        let what = match simulation.distant_event_at() {
            Some(at) if simulation.swarm().runs_out_of_memory_at(at) => format!(
                "after {}, when a leak has used up the memory and a container is killed",
                format_duration(at.as_nanos() / SECOND * SECOND)
            ),
            Some(at) => format!(
                "at {}, long after the last step",
                format_duration(at.as_nanos())
            ),
            None => format!("after {ended_at}, when the swarm is still busy"),
        };
        let note = format!("what happens {what}. Set `until` to run longer");
        verdict.cut_short.push(note);
    }
    verdict.cut_short.extend(unreached(scenario, ended_at));
    verdict.unfollowed = super::races::unfollowed(&simulation.swarm().kernel);

    let observer = SwarmObserver::of(simulation).after_waiting(is_overtime);
    let observed = observer.findings().into_iter().map(RatedFinding::from);
    let unmet = problems.iter().filter_map(Problem::unmet);
    verdict.set_findings_without_failing("run", unmet.chain(observed));
    verdict.note_causes(simulation.swarm(), SimTime::ZERO, uptime::of(simulation));
    verdict
}

/// Returns a note about the steps and expectations that are scheduled after the run has ended, if
/// there are any.
fn unreached(scenario: &ParsedScenario, end: SimTime) -> Option<String> {
    let steps = scenario
        .steps
        .iter()
        .filter(|step| step.at > end)
        .map(|step| match step.span.line {
            0 => format!("the added step at {}", step.at),
            line => format!("line {line}"),
        });
    let expectations = scenario
        .expectations
        .iter()
        .filter(|expectation| match expectation.when {
            When::At(from) | When::Always { from, .. } | When::Within { from, .. } => from > end,
            When::End | When::Eventually(_) => false,
        })
        .map(|expectation| format!("line {}", expectation.span.line));

    let lines: Vec<String> = steps.chain(expectations).collect();
    (!lines.is_empty()).then(|| {
        format!(
            "the run ends at {end}, before the time of {}",
            listed(&lines)
        )
    })
}

impl Expected {
    /// An expectation with its result.
    pub(crate) fn new(expectation: &Expectation, judgement: &Judgement, mask: &ValueMask) -> Self {
        let message = expectation.claim.message().masked(mask);
        let mut judgement = judgement.clone();
        let observed = judgement.observed.masked(mask);
        if observed != judgement.observed {
            judgement.seen = observed.to_string();
            judgement.observed = observed;
        }

        Self {
            line: expectation.span.line,
            claim: message.to_string(),
            message,
            why: expectation.why.clone(),
            judgement,
        }
    }
}

fn missing_files(problems: &[Problem]) -> Vec<String> {
    let mut names: Vec<String> = Vec::new();
    for problem in problems {
        let Problem::Line(line) = problem else {
            continue;
        };
        for name in &line.missing_files {
            if !names.contains(name) {
                names.push(name.clone());
            }
        }
    }
    names
}

fn updates(simulation: &Simulation) -> Vec<Update> {
    let services = simulation.swarm().kernel.store.services();
    services
        .filter_map(|service| {
            let status = service.update_status.as_ref()?;
            let period = status.started_at.zip(status.completed_at);
            Some(Update {
                service: service.name().to_owned(),
                state: status.state,
                took_ns: period.map(|(from, to)| to.since(from)),
            })
        })
        .collect()
}

fn unplaced(simulation: &Simulation) -> Vec<UnplacedTasks> {
    let swarm = simulation.swarm();
    let services = swarm.kernel.store.services();
    let unplaced = services.map(|service| UnplacedTasks {
        service: service.name().to_owned(),
        count: stalls::unplaced(swarm, service).len() as u64,
    });
    unplaced.filter(|unplaced| unplaced.count > 0).collect()
}
