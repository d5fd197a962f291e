//! Looks for choices with which the model gives the real result of each step, from the state before
//! it.

use std::collections::BTreeSet;

use swarmlab_core::internal::chance::{Choice, ChoiceKind, ChoiceOptions, ChoiceValue, Race};
use swarmlab_core::internal::time::{MILLISECOND, SECOND};

use super::facts::{Facts, Mismatch, Weight};
use super::model::Model;
use super::recording::{RandomRun, RandomStep};
use crate::Difference;

/// Free draws end after this many hits, or else after this many draws.
const HITS_MAX: u64 = 4;
const DRAWS_MAX: u64 = 40;
/// A step is played at most this often.
const ATTEMPTS_MAX: u64 = 150;
/// The search gives up after this many attempts without a new result, and after
/// [`STALE_ATTEMPTS_PER_RESULT`] more for each different result so far.
const STALE_ATTEMPTS_MIN: u64 = 10;
const STALE_ATTEMPTS_PER_RESULT: u64 = 4;
/// At most this many races of an attempt are tried with their other outcome.
const FLIPPED_RACES_MAX: usize = 8;
/// A run that differs is begun again up to this often: an earlier step may have agreed in the wrong
/// way. A step without a quorum, for one, does not show which node its leader has timed out.
const PASSES_MAX: u64 = 10;

/// The result for a run.
#[derive(Clone, Debug, Default)]
pub struct Score {
    /// One for each step up to the first that differs.
    pub odds: Vec<Odds>,
    /// How the best attempt at the first step that differs is unlike the real result.
    pub differences: Vec<Difference>,
}

/// How often the model gave the real result of a step by itself, apart from the names of the nodes
/// that ties chose.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Odds {
    /// The number of draws that gave the real result.
    pub hits: u64,
    /// The number of all draws.
    pub draws: u64,
}

impl Odds {
    fn add_draw(&mut self, attempt: &Attempt) {
        self.draws += 1;
        if attempt.count(Weight::Judged) == 0 {
            self.hits += 1;
        }
    }
}

/// How to play a step.
struct AttemptPlan {
    /// Determines the random draws, and the pause before the step.
    number: u64,
    /// The choices that are asked for.
    choices: Vec<Choice>,
}

impl AttemptPlan {
    fn free_draw(number: u64) -> Self {
        Self {
            number,
            choices: Vec::new(),
        }
    }
}

/// One way in which a step has gone.
struct Attempt {
    model: Model,
    plan: AttemptPlan,
    mismatches: Vec<Mismatch>,
}

impl Attempt {
    fn count(&self, weight: Weight) -> usize {
        self.mismatches
            .iter()
            .filter(|it| it.weight == weight)
            .count()
    }

    /// The sort key of the attempt: lower is better. Facts that are only tracked break ties.
    fn cost(&self) -> (usize, usize) {
        let tracked = self.count(Weight::Track);
        (self.mismatches.len() - tracked, tracked)
    }

    /// For each race of the attempt, a plan that repeats it with the other outcome of that race.
    fn flipped_races(&self) -> Vec<AttemptPlan> {
        let choices_made = self.model.simulation.choices_made();
        let races = choices_made
            .iter()
            .filter(|made| Race::ALL.iter().any(|race| race.kind == made.choice.kind));

        let plans = races.filter_map(|made| {
            let ChoiceOptions::OneOf(options) = &made.options else {
                return None;
            };
            let mut flipped = made.choice.clone();
            flipped.is = options
                .iter()
                .map(|(word, _)| ChoiceValue::Word(word.clone()))
                .find(|outcome| *outcome != made.choice.is)?;
            Some(AttemptPlan {
                number: self.plan.number,
                choices: [vec![flipped], self.plan.choices.clone()].concat(),
            })
        });
        plans.take(FLIPPED_RACES_MAX).collect()
    }
}

/// The search for one step.
struct StepSearch<'s> {
    before: &'s Model,
    step: &'s RandomStep,
    /// The services that are or have been in a restart loop.
    looped: &'s BTreeSet<String>,
    real: Facts,
    /// The choices that later steps reveal. All attempts ask for them.
    hindsight: Vec<Choice>,
    /// The seed of the first attempt.
    seed: u64,
    /// The number of passes before this one.
    earlier_passes: u64,
}

impl StepSearch<'_> {
    fn attempt(&self, plan: AttemptPlan) -> Attempt {
        let mut model = self.before.clone();
        let choices = [&plan.choices[..], &self.hindsight].concat();
        let seed = self.seed + plan.number;
        model.simulation.choose(choices.into(), Some(seed));

        // When the step comes in the cycle of a restart loop, or of the leader's checks of its
        // quorum, is chance too. The golden ratio spreads the pauses over 6 s.
        let phase_per_mille = (plan.number + self.earlier_passes) * 618 % 1_000;
        let pause_ns = SECOND / 2 + phase_per_mille * 6 * MILLISECOND;
        let printed = model.play(self.step, pause_ns);

        let state = model.state(&self.step.state);
        let facts = Facts::new(self.step, &printed, &state, self.looped);
        Attempt {
            model,
            plan,
            mismatches: self.real.against(&facts),
        }
    }

    /// Asks for the nodes that the real tasks got. The scheduler grants that only among equals.
    fn real_nodes(&self) -> impl Iterator<Item = Choice> {
        let tasks = self.step.state.tasks.iter().rev();
        tasks.filter(|it| !it.node.is_empty()).map(|task| {
            let node = ChoiceValue::Word(task.node.clone());
            Choice::new(ChoiceKind::Node, node).of(format!("{}.{}", task.service, task.slot))
        })
    }

    /// Lets the real leader campaign first.
    fn real_leader(&self) -> impl Iterator<Item = Choice> {
        let leaders = self.step.state.nodes.iter().filter(|(_, it)| it.leader);
        leaders.flat_map(|(name, _)| {
            [
                Choice::new(ChoiceKind::Successor, ChoiceValue::Word(name.clone())),
                Choice::new(ChoiceKind::ElectionTimeout, ChoiceValue::Delay(11 * SECOND)).of(name),
            ]
        })
    }

    /// Asks for the order in which the real client went through the services of a stack.
    fn real_stack_order(&self) -> Choice {
        let names = self.step.printed.stdout.lines().filter_map(|line| {
            let from_name = line
                .strip_prefix("Creating service ")
                .or(line.strip_prefix("Updating service "))?;
            from_name.split(' ').next().map(str::to_owned)
        });
        Choice::new(ChoiceKind::StackOrder, ChoiceValue::Order(names.collect()))
    }

    /// Plans an attempt that asks for some of what really happened. Its number decides for what,
    /// so that successive attempts try different combinations.
    fn guided_plan(&self, number: u64) -> AttemptPlan {
        let mut choices = Vec::new();
        if number % 4 != 3 {
            choices.extend(self.real_nodes());
        }
        if number.is_multiple_of(2) {
            choices.extend(self.real_leader());
        }

        // A node may have been back just in time, or just too late.
        let extreme_delay = match number % 5 {
            3 => Some(ChoiceValue::Earliest),
            4 => Some(ChoiceValue::Latest),
            _ => None,
        };
        if let Some(delay) = extreme_delay {
            let kinds = [
                ChoiceKind::LossNoticed,
                ChoiceKind::Reconnect,
                ChoiceKind::Redial,
            ];
            choices.extend(kinds.map(|kind| Choice::new(kind, delay.clone())));
        }

        choices.push(self.real_stack_order());
        AttemptPlan { number, choices }
    }

    /// Leaves the step to chance several times. Returns the best attempt, and how often the real
    /// result came.
    fn draw_freely(&self) -> (Attempt, Odds) {
        let mut best = self.attempt(AttemptPlan::free_draw(0));
        let mut odds = Odds::default();
        odds.add_draw(&best);

        let is_certain = best.model.simulation.choices_made().is_empty() && self.looped.is_empty();
        if is_certain {
            return (best, odds);
        }

        while odds.hits < HITS_MAX && odds.draws < DRAWS_MAX {
            let attempt = self.attempt(AttemptPlan::free_draw(odds.draws));
            odds.add_draw(&attempt);
            if attempt.cost() < best.cost() {
                best = attempt;
            }
        }
        (best, odds)
    }

    /// Looks for a better attempt than `best`, until all facts match or no new results come.
    /// The attempts are numbered from `first_number`, after those of the free draws.
    fn improve(&self, mut best: Attempt, first_number: u64) -> Attempt {
        let mut flipped_races = best.flipped_races();
        let mut distinct_results = Vec::new();
        let mut last_new_result = first_number;
        for number in first_number..ATTEMPTS_MAX {
            let stale_max =
                STALE_ATTEMPTS_MIN + STALE_ATTEMPTS_PER_RESULT * distinct_results.len() as u64;
            if best.mismatches.is_empty() || number - last_new_result >= stale_max {
                break;
            }

            // Every third attempt repeats the best one, with the other outcome of a race.
            let plan = if number % 3 == 2
                && let Some(plan) = flipped_races.pop()
            {
                plan
            } else {
                self.guided_plan(number)
            };
            let attempt = self.attempt(plan);

            if !distinct_results.contains(&attempt.mismatches) {
                distinct_results.push(attempt.mismatches.clone());
                last_new_result = number;
            }
            if attempt.cost() < best.cost() {
                flipped_races = attempt.flipped_races();
                best = attempt;
            }
        }
        best
    }
}

/// Compares a run, step by step.
pub fn score(run: &RandomRun) -> Score {
    let mut best = play_pass(run, 1);
    for seed in 2..=PASSES_MAX {
        if best.differences.is_empty() {
            break;
        }

        let mut next = play_pass(run, seed);
        if next.odds.len() > best.odds.len() {
            // The odds are those of the first pass, in which no draw gave the step that differed.
            best.odds.push(Odds {
                hits: 0,
                draws: DRAWS_MAX,
            });
            next.odds.splice(..best.odds.len(), best.odds);
            best = next;
        }
    }
    best
}

/// The orders in which updates that began with the first of these steps went through the slots. An
/// update that is stuck shows that only steps later.
fn slot_orders(steps: &[RandomStep]) -> Vec<Choice> {
    let services = steps.first().into_iter().flat_map(|it| &it.state.services);
    let orders = services.map(|(name, service)| {
        let has_spec = |step: &&RandomStep| {
            step.state
                .services
                .get(name)
                .is_some_and(|it| it.spec == service.spec)
        };
        let tasks = steps
            .iter()
            .take_while(has_spec)
            .flat_map(|it| &it.state.tasks);

        let mut order = Vec::new();
        for task in tasks.filter(|it| it.service == *name && it.spec == "current" && it.slot > 0) {
            let slot = format!("{name}.{}", task.slot);
            if !order.contains(&slot) {
                order.push(slot);
            }
        }
        Choice::new(ChoiceKind::SlotOrder, ChoiceValue::Order(order)).of(name)
    });
    orders.collect()
}

/// Plays a run from its start, up to the first step that differs. Each step goes on from the best
/// attempt at the one before.
fn play_pass(run: &RandomRun, seed: u64) -> Score {
    let mut score = Score::default();
    let mut model = match Model::new(run, seed) {
        Ok(model) => model,
        Err(why) => {
            let difference = Difference::between("the start", "a swarm", &why.to_string());
            score.differences.extend(difference);
            return score;
        }
    };

    let mut looped = BTreeSet::new();
    for ((index, step), number) in run.steps.iter().enumerate().zip(1..) {
        // A service that has not come to rest after a step counts as looped until it is removed.
        looped.extend(step.restless.iter().cloned());
        looped.retain(|name| step.state.services.contains_key(name));
        // Only every second pass asks for the real orders of updates.
        let hindsight = if seed.is_multiple_of(2) {
            slot_orders(&run.steps[index..])
        } else {
            Vec::new()
        };

        let search = StepSearch {
            before: &model,
            step,
            looped: &looped,
            real: Facts::new(step, &step.printed, &step.state, &looped),
            hindsight,
            // Each step of each pass has its own range of seeds.
            seed: (seed * 100 + number) * ATTEMPTS_MAX,
            earlier_passes: seed - 1,
        };
        let (best_draw, odds) = search.draw_freely();
        let best = search.improve(best_draw, odds.draws);

        score.differences = step_differences(number, best.mismatches);
        if !score.differences.is_empty() {
            break;
        }
        score.odds.push(odds);
        model = best.model;
    }
    score
}

/// Turns the mismatches of a step into differences, except for facts that are only tracked.
fn step_differences(step_number: u64, mismatches: Vec<Mismatch>) -> Vec<Difference> {
    mismatches
        .into_iter()
        .filter(|mismatch| mismatch.weight != Weight::Track)
        .map(|mismatch| Difference {
            what: format!("step {step_number}: {}", mismatch.name.trim_end()),
            expected: mismatch.real,
            actual: mismatch.model,
        })
        .collect()
}
