//! Looks for choices with which the model gives the real result of each step, from the state before
//! it.

use std::collections::BTreeSet;

use swarmlab_core::chance::{Choice, ChoiceKind, ChoiceOptions, ChoiceValue, Race};
use swarmlab_core::time::{MILLISECOND, SECOND};

use super::facts::{Facts, Mismatch, Weight};
use super::model::Model;
use super::recording::{RandomRun, RandomStep};
use crate::Difference;

/// Free draws end after this many hits, or else after this many draws.
const HITS_MAX: u64 = 4;
const DRAWS_MAX: u64 = 40;
/// A step is played at most this often.
const ATTEMPTS_MAX: u64 = 150;
/// A run that differs is begun again up to this often: an earlier step may have agreed in the wrong
/// way.
const PASSES_MAX: u64 = 4;

/// The result for a run.
#[derive(Clone, Debug, Default)]
pub struct Score {
    /// One for each step up to the first that differs.
    pub odds: Vec<Odds>,
    /// How that step differs at best.
    pub differences: Vec<Difference>,
}

/// How often the model gave the real result of a step by itself, apart from the names of the nodes
/// that ties chose.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Odds {
    /// The number of draws that did.
    pub hits: u64,
    /// The number of all draws.
    pub draws: u64,
}

/// One way in which a step has gone.
struct Attempt {
    model: Model,
    number: u64,
    list: Vec<Choice>,
    mismatches: Vec<Mismatch>,
}

impl Attempt {
    fn count(&self, weight: Weight) -> usize {
        self.mismatches
            .iter()
            .filter(|it| it.weight == weight)
            .count()
    }

    fn cost(&self) -> (usize, usize) {
        let track = self.count(Weight::Track);
        (self.mismatches.len() - track, track)
    }

    /// Its list with the other outcome of one race, for each race that it has had.
    fn upsets(&self) -> Vec<(u64, Vec<Choice>)> {
        let made = self.model.simulation.choices_made().iter();
        let races = made.filter(|it| Race::ALL.iter().any(|race| race.kind == it.choice.kind));
        let flipped = races.filter_map(|made| {
            let ChoiceOptions::OneOf(options) = &made.options else {
                return None;
            };
            let mut words = options
                .iter()
                .map(|(word, _)| ChoiceValue::Word(word.clone()));
            let mut other = made.choice.clone();
            other.is = words.find(|it| *it != made.choice.is)?;
            Some((self.number, [vec![other], self.list.clone()].concat()))
        });
        flipped.take(8).collect()
    }
}

/// The search for one step.
struct StepSearch<'s> {
    before: &'s Model,
    step: &'s RandomStep,
    looped: &'s BTreeSet<String>,
    real: Facts,
    /// What all attempts ask for.
    hindsight: Vec<Choice>,
    /// The seed of its first attempt.
    seed: u64,
}

impl StepSearch<'_> {
    fn attempt(&self, number: u64, list: Vec<Choice>) -> Attempt {
        let mut model = self.before.clone();
        let wishes = [&list[..], &self.hindsight].concat();
        model
            .simulation
            .choose(wishes.into(), Some(self.seed + number));
        // When the step comes in the cycle of a restart loop is chance too. The golden ratio
        // spreads the pauses over 6 s.
        let pause_ns = SECOND / 2 + number * 618 % 1_000 * 6 * MILLISECOND;
        let printed = model.play(self.step, pause_ns);
        let facts = Facts::of(
            self.step,
            &printed,
            &model.state(&self.step.state),
            self.looped,
        );
        Attempt {
            model,
            number,
            list,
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
            let rest = line
                .strip_prefix("Creating service ")
                .or(line.strip_prefix("Updating service "))?;
            rest.split(' ').next().map(str::to_owned)
        });
        Choice::new(ChoiceKind::StackOrder, ChoiceValue::Order(names.collect()))
    }

    /// The list of an attempt after the free draws.
    fn list(&self, number: u64) -> Vec<Choice> {
        let nodes = self.real_nodes().filter(|_| number % 4 != 3);
        let leader = self.real_leader().filter(|_| number.is_multiple_of(2));
        // A node that is back just in time, or just too late.
        let delays = [
            ChoiceKind::LossNoticed,
            ChoiceKind::Reconnect,
            ChoiceKind::Redial,
        ];
        let extreme = [
            None,
            None,
            None,
            Some(ChoiceValue::Earliest),
            Some(ChoiceValue::Latest),
        ];
        let extreme = extreme
            .into_iter()
            .nth(usize::try_from(number % 5).unwrap_or(0))
            .flatten();
        let delays = delays
            .into_iter()
            .filter_map(|kind| Some(Choice::new(kind, extreme.clone()?)));
        nodes
            .chain(leader)
            .chain(delays)
            .chain([self.real_stack_order()])
            .collect()
    }

    fn run(&self) -> (Attempt, Odds) {
        let mut best = self.attempt(0, Vec::new());
        let mut odds = Odds {
            hits: u64::from(best.count(Weight::Judged) == 0),
            draws: 1,
        };
        let is_certain = best.model.simulation.choices_made().is_empty() && self.looped.is_empty();
        while !is_certain && odds.hits < HITS_MAX && odds.draws < DRAWS_MAX {
            let attempt = self.attempt(odds.draws, Vec::new());
            odds.hits += u64::from(attempt.count(Weight::Judged) == 0);
            odds.draws += 1;
            if attempt.cost() < best.cost() {
                best = attempt;
            }
        }
        let (mut upsets, mut seen, mut news_at) = (best.upsets(), Vec::new(), odds.draws);
        for number in odds.draws..ATTEMPTS_MAX {
            let is_exhausted = number - news_at >= 10 + 4 * seen.len() as u64;
            if best.mismatches.is_empty() || is_exhausted {
                break;
            }
            let upset = (number % 3 == 2).then(|| upsets.pop()).flatten();
            let (draw, list) = upset.unwrap_or_else(|| (number, self.list(number)));
            let attempt = self.attempt(draw, list);
            if !seen.contains(&attempt.mismatches) {
                seen.push(attempt.mismatches.clone());
                news_at = number;
            }
            if attempt.cost() < best.cost() {
                upsets = attempt.upsets();
                best = attempt;
            }
        }
        (best, odds)
    }
}

/// Compares a run, step by step.
pub fn score(run: &RandomRun) -> Score {
    let mut best = pass(run, 1);
    for seed in 2..=PASSES_MAX {
        if best.differences.is_empty() {
            break;
        }
        let mut next = pass(run, seed);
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

fn pass(run: &RandomRun, seed: u64) -> Score {
    let mut score = Score::default();
    let mut model = match Model::of(run, seed) {
        Ok(model) => model,
        Err(why) => {
            let difference = Difference::between("the start", "a swarm", &why.to_string());
            score.differences.extend(difference);
            return score;
        }
    };
    let mut looped = BTreeSet::new();
    for ((index, step), number) in run.steps.iter().enumerate().zip(1..) {
        looped.extend(step.restless.iter().cloned());
        looped.retain(|name| step.state.services.contains_key(name));
        let search = StepSearch {
            before: &model,
            step,
            looped: &looped,
            real: Facts::of(step, &step.printed, &step.state, &looped),
            hindsight: if seed.is_multiple_of(2) {
                slot_orders(&run.steps[index..])
            } else {
                Vec::new()
            },
            seed: (seed * 100 + number) * ATTEMPTS_MAX,
        };
        let (best, odds) = search.run();
        let judged = best
            .mismatches
            .into_iter()
            .filter(|it| it.weight != Weight::Track);
        score.differences.extend(judged.map(|it| Difference {
            what: format!("step {number}: {}", it.name.trim_end()),
            expected: it.real,
            actual: it.model,
        }));
        if !score.differences.is_empty() {
            break;
        }
        score.odds.push(odds);
        model = best.model;
    }
    score
}
