//! Chance: all that a real swarm leaves to the order of Go's maps, to timers and to the scheduling
//! of goroutines.
//!
//! A component that comes to such a point asks the [`Chooser`]. The answer is the first of these:
//!
//! 1. what the list of the run says about it, if that is possible there (`list`, `lot`, `ledger`);
//! 2. a draw from the seed: for times and crashes always, for orders and races if the [`Ties`]
//!    says so;
//! 3. the default: the order of names, or the first outcome of a race.
//!
//! The draw is made even if the list overrides it, so one entry does not shift the draws of others.
//! `kind` is the table of all points, and `race` has the odds of races.
//!
//! In a search, an `explorer` takes the place of the seed and of the default. It follows a `tape`,
//! and a `pace` for delays.

mod explorer;
mod kind;
mod ledger;
mod list;
mod lot;
mod pace;
pub(crate) mod race;
mod rule;
mod tape;

use std::sync::Arc;

pub(crate) use explorer::{Alike, ArrangeAs, Explorer, Symmetry};
pub use kind::ChoiceKind;
pub(crate) use kind::{ChoiceForm, ChoiceScope};
pub(crate) use ledger::ChoiceFate;
pub use ledger::{ChoiceMade, ChoiceOptions};
pub use list::{Choice, ChoiceList, ChoiceValue};
pub(crate) use lot::ChoiceLot;
pub(crate) use pace::SilentManager;
pub use race::Race;
pub(crate) use rule::JoinOrder;
pub use rule::Ties;
pub(crate) use tape::{DrawPriority, DrawScript, Tape};

use self::ledger::Ledger;
use crate::base::collections::FlatMap;
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::rng::Stream;
use crate::base::time::SimTime;
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::Task;
use crate::state::store::{Change, Store};

/// Whether the outcome of a race matters to its service.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RaceImpact {
    /// The service would fare otherwise after the other outcome.
    Deciding,
    Incidental,
}

impl RaceImpact {
    pub(crate) const fn deciding_if(decides: bool) -> Self {
        if decides {
            Self::Deciding
        } else {
            Self::Incidental
        }
    }
}

/// How a run makes its choices, and what it keeps of them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Chance {
    seed: u64,
    /// Whether orders and races are drawn whatever the settings say.
    is_reseeded: bool,
    /// With `ties: realistic`, the order of the nodes that the odds start from.
    pub(crate) realistic: Option<JoinOrder>,
    /// Whether the real nodes may have joined in another order than that of the scenario.
    pub(crate) is_join_order_unknown: bool,
    /// Whether the scheduler has had to choose among equal nodes.
    pub(crate) has_met_tie: bool,
    /// None unless the run has a list or writes one, so that other runs pay nothing for names.
    ledger: Option<Arc<Ledger>>,
    /// The first race of each kind that has decided something for a service, by its name.
    deciding: Arc<FlatMap<(ChoiceKind, String), RaceRun>>,
    explorer: Option<Box<Explorer>>,
}

/// How a race has ended.
#[derive(Clone, Debug)]
pub(crate) struct RaceRun {
    pub(crate) race: &'static Race,
    pub(crate) at: SimTime,
    /// The task, or else the service.
    pub(crate) subject: String,
    /// Whether the race had the rarer outcome.
    pub(crate) is_upset: bool,
}

/// What a choice is about.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ChoiceSubject<'s> {
    Swarm,
    Node(NodeId),
    Service(Option<ServiceId>),
    Task(&'s Task),
}

/// Makes choices for a component.
#[derive(Debug)]
pub struct Chooser<'c> {
    /// Whether orders and races are drawn.
    pub(crate) is_seeded: bool,
    pub(crate) chance: &'c mut Chance,
    /// The store, for the names of subjects.
    pub(crate) store: &'c Store,
    pub(crate) now: SimTime,
}

impl Chance {
    pub(crate) fn new(seed: u64) -> Self {
        Self {
            seed,
            ..Self::default()
        }
    }

    /// Whether the run has been given another seed, from which it draws everything.
    pub(crate) const fn is_reseeded(&self) -> bool {
        self.is_reseeded
    }

    /// Draws everything from another seed from now on.
    pub(crate) const fn reseed(&mut self, seed: u64) {
        self.seed = seed;
        self.is_reseeded = true;
    }

    /// Lets a search make the choices.
    pub(crate) fn explore(&mut self, explorer: Option<Explorer>) {
        self.explorer = explorer.map(Box::new);
    }

    /// What makes the choices, if a search does.
    #[inline]
    pub(crate) fn explorer(&mut self) -> Option<&mut Explorer> {
        self.explorer.as_deref_mut()
    }

    /// Whether a search makes the choices. Callers ask this first and do not inline their code for
    /// the search, which keeps that code out of the playground's first download.
    #[inline]
    pub(crate) const fn is_explored(&self) -> bool {
        self.explorer.is_some()
    }

    /// Returns the explorer for reading, if a search makes the choices.
    pub(crate) fn explored_by(&self) -> Option<&Explorer> {
        self.explorer.as_deref()
    }

    /// A stream whose blocks are the lots of tasks, so that an additional task does not affect the
    /// others.
    pub(crate) fn lots(&self, purpose: &str) -> Stream {
        Stream::new(self.seed, purpose)
    }

    /// Replaces the list. Its `nth` counts from now.
    pub(crate) fn follow(&mut self, list: ChoiceList) {
        if self.ledger.is_some() || !list.is_empty() {
            Arc::make_mut(self.ledger.get_or_insert_default()).follow(list);
        }
    }

    /// Keeps every choice from now on.
    pub(crate) fn write_down(&mut self) {
        Arc::make_mut(self.ledger.get_or_insert_default()).write_down();
    }

    /// The choices that were kept.
    pub(crate) fn made(&self) -> &[ChoiceMade] {
        self.ledger.as_deref().map_or(&[], Ledger::made)
    }

    /// The entries of the list, each with what has become of it.
    pub(crate) fn fates(&self) -> impl Iterator<Item = (&Choice, &ChoiceFate)> {
        self.ledger.iter().flat_map(|it| it.fates())
    }

    /// The races that have decided something, with the names of their services.
    pub(crate) fn deciding(&self) -> impl Iterator<Item = (&str, &RaceRun)> {
        self.deciding
            .iter()
            .map(|((_, service), run)| (service.as_str(), run))
    }

    /// The hostname that the list gives a task which waits for a node.
    pub(crate) fn wished_node(&self, task: TaskId) -> Option<&str> {
        self.ledger.as_ref()?.wished_node(task)
    }

    /// Whether the list names a node for any task that waits for one.
    pub(crate) fn has_wishes(&self) -> bool {
        self.ledger.as_ref().is_some_and(|it| it.has_wishes())
    }

    /// Follows tasks that are created and assigned.
    pub(crate) fn on_changes(&mut self, store: &Store, now: SimTime, changes: &[Change]) {
        if let Some(ledger) = self.ledger.as_mut().filter(|it| it.names_nodes()) {
            Arc::make_mut(ledger).on_changes(store, now, changes);
        }
    }
}

impl HasStateFacts for Chance {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            // The context adds the seed.
            seed: _,
            is_reseeded,
            // These two do not change during a run.
            realistic: _,
            is_join_order_unknown: _,
            ledger,
            has_met_tie: _,
            deciding: _,
            explorer,
        } = self;

        // An entry for the third time, or with a seed, makes it matter how often a choice was met.
        let mut fates = ledger.iter().flat_map(|it| it.fates());
        let counts_matter = fates.any(|(entry, fate)| match entry.nth {
            Some(_) => entry.of.is_none() || *fate == ChoiceFate::Unmet,
            None => entry.seed().is_some(),
        });
        facts.require(!is_reseeded && !counts_matter);

        if let Some(route) = explorer.as_ref().and_then(|it| it.pace.route) {
            facts.add_for_node(route, "route", ());
        }
    }
}

impl Chooser<'_> {
    /// Orders items that upstream takes from a map. They stay as they are by default, so a search
    /// has them [arranged](Explorer::arrange) before.
    #[inline]
    pub(crate) fn shuffle<T>(
        &mut self,
        kind: ChoiceKind,
        of: ChoiceSubject<'_>,
        items: &mut [T],
        stream: &mut Stream,
        name: &dyn Fn(&Store, &T) -> String,
    ) {
        self.order(kind, of, items, &mut |order| stream.shuffle(order), name);
    }

    /// Orders items like [`Self::shuffle`], but lets `draw` order the indices of the items.
    #[inline]
    pub(crate) fn order<T>(
        &mut self,
        kind: ChoiceKind,
        of: ChoiceSubject<'_>,
        items: &mut [T],
        draw: &mut dyn FnMut(&mut [usize]),
        name: &dyn Fn(&Store, &T) -> String,
    ) {
        if items.len() > 1 && (self.is_seeded || self.chance.ledger.is_some()) {
            let store = self.store;
            let name = |index: usize| name(store, &items[index]);
            let mut order = self.order_of(kind, of, items.len(), draw, &name);
            permute(&mut order, &mut |a, b| items.swap(a, b));
        }
    }

    /// Gives items the order of indices that a search has decided. Equal names are told apart by
    /// their places before that, as they are when the choice is repeated from a list.
    pub(crate) fn impose<T>(
        &mut self,
        kind: ChoiceKind,
        of: ChoiceSubject<'_>,
        items: &mut [T],
        mut order: Vec<usize>,
        name: &dyn Fn(&Store, &T) -> String,
    ) {
        if let Some(ledger) = &mut self.chance.ledger {
            let names = items.iter().map(|it| name(self.store, it)).collect();
            let mut point = Arc::make_mut(ledger).meet(self.store, self.now, kind, of);
            point.order(names, &mut order);
        }
        permute(&mut order, &mut |a, b| items.swap(a, b));
    }

    fn order_of(
        &mut self,
        kind: ChoiceKind,
        of: ChoiceSubject<'_>,
        count: usize,
        draw: &mut dyn FnMut(&mut [usize]),
        name: &dyn Fn(usize) -> String,
    ) -> Vec<usize> {
        let mut order: Vec<usize> = (0..count).collect();
        if self.is_seeded {
            draw(&mut order);
        }
        if let Some(ledger) = &mut self.chance.ledger {
            let mut point = Arc::make_mut(ledger).meet(self.store, self.now, kind, of);
            point.order((0..count).map(name).collect(), &mut order);
        }
        order
    }

    /// A duration within a range, limits included.
    #[inline]
    pub(crate) fn delay_ns(
        &mut self,
        kind: ChoiceKind,
        node: NodeId,
        range_ns: [u64; 2],
        mut drawn_ns: u64,
    ) -> u64 {
        if let Some(explorer) = self.chance.explorer() {
            drawn_ns = explorer.delay_ns(kind, node, range_ns);
        }

        let Some(ledger) = &mut self.chance.ledger else {
            return drawn_ns;
        };
        let of = ChoiceSubject::Node(node);
        let mut point = Arc::make_mut(ledger).meet(self.store, self.now, kind, of);
        point.delay_ns(range_ns, drawn_ns)
    }

    /// Returns the seed that the list has for the next choice about a node. It is for a caller
    /// whose draw is not uniform.
    pub(crate) fn listed_seed(&self, kind: ChoiceKind, node: NodeId) -> Option<u64> {
        let ledger = self.chance.ledger.as_ref()?;
        ledger.next_seed(kind, &ChoiceSubject::Node(node).name(self.store))
    }

    /// Chooses one of several nodes, which have weights: the one at the index `drawn`, unless the
    /// list names another.
    pub(crate) fn node(
        &mut self,
        kind: ChoiceKind,
        of: NodeId,
        options: &[(NodeId, u64)],
        drawn: usize,
    ) -> NodeId {
        let mut index = drawn;
        if options.len() > 1
            && let Some(ledger) = &mut self.chance.ledger
        {
            let of = ChoiceSubject::Node(of);
            let named = options
                .iter()
                .map(|&(node, weight)| (ChoiceSubject::Node(node).name(self.store), weight));
            let mut point = Arc::make_mut(ledger).meet(self.store, self.now, kind, of);
            index = point.one_of(named.collect(), drawn);
        }

        let (node, _) = options[index];
        node
    }

    /// One of several nodes that upstream takes from a map; the first by default.
    pub(crate) fn any_node(
        &mut self,
        kind: ChoiceKind,
        of: NodeId,
        nodes: &[NodeId],
    ) -> Option<NodeId> {
        if nodes.is_empty() {
            return None;
        }

        let drawn = if self.is_seeded {
            let purpose = format!("{} at {}", kind.as_str(), self.now.0);
            let index = self.chance.lots(&purpose).below(nodes.len() as u64);
            usize::try_from(index).unwrap_or(0)
        } else if let Some(explorer) = self.chance.explorer() {
            explorer.tape.decide(nodes.len())
        } else {
            0
        };

        let options: Vec<(NodeId, u64)> = nodes.iter().map(|&node| (node, 1)).collect();
        Some(self.node(kind, of, &options, drawn))
    }

    /// Whether the process of a task crashes. The probability is in millionths.
    pub(crate) fn crashes(&mut self, of: ChoiceSubject<'_>, lot: u32, probability: u32) -> bool {
        const MILLION: u32 = 1_000_000;
        // With 128 random bits the bias is negligible.
        let draw = self.chance.lots("crashes of containers").block_at(lot) % u128::from(MILLION);
        let mut is_drawn = draw < u128::from(probability);

        let are_both_possible = (1..MILLION).contains(&probability);
        if are_both_possible && let Some(explorer) = self.chance.explorer() {
            is_drawn = explorer.tape.decide(2) == 1;
        }

        let [runs, crashes] = ChoiceKind::Crash.words().unwrap_or_default();
        let options = [
            (runs, u64::from(MILLION.saturating_sub(probability))),
            (crashes, u64::from(probability)),
        ];
        self.takes_second(ChoiceKind::Crash, of, options, is_drawn)
    }

    /// Whether a race has its rarer outcome. `lot` tells it from other races of its kind.
    pub(crate) fn is_upset(
        &mut self,
        race: &'static Race,
        of: ChoiceSubject<'_>,
        lot: u32,
        impact: RaceImpact,
    ) -> bool {
        let is_drawn = self.draw_upset(race, lot);
        self.settle_race(race, of, is_drawn, impact)
    }

    /// Whether a search, or else the seed, gives a race its rarer outcome. Each subject of the race
    /// then has to [settle](Self::settle_race) it.
    pub(crate) fn draw_upset(&mut self, race: &Race, lot: u32) -> bool {
        if let Some(explorer) = self.chance.explorer() {
            let is_upset_first =
                race.kind == ChoiceKind::EngineStop && explorer.leaves_containers_first;
            let is_first = explorer.tape.decide(2) == 0;
            return is_first == is_upset_first;
        }

        let [usual, rare] = race.outcomes;
        self.is_seeded && {
            let draw = self.chance.lots(race.stream).block_at(lot);
            draw % u128::from(usual.weight + rare.weight) < u128::from(rare.weight)
        }
    }

    /// Whether a race has its rarer outcome for one subject: as it was drawn, unless the list says
    /// otherwise.
    pub(crate) fn settle_race(
        &mut self,
        race: &'static Race,
        of: ChoiceSubject<'_>,
        is_drawn: bool,
        impact: RaceImpact,
    ) -> bool {
        let options = race.outcomes.map(|outcome| (outcome.word, outcome.weight));
        let is_upset = self.takes_second(race.kind, of, options, is_drawn);
        if impact == RaceImpact::Deciding {
            self.note_deciding(race, of, is_upset);
        }
        is_upset
    }

    /// Notes that a race has decided something for the service of its subject.
    pub(crate) fn note_deciding(
        &mut self,
        race: &'static Race,
        of: ChoiceSubject<'_>,
        is_upset: bool,
    ) {
        let Some(service) = of.service(self.store) else {
            return;
        };

        let key = (race.kind, service.to_owned());
        if !self.chance.deciding.contains_key(&key) {
            let run = RaceRun {
                race,
                at: self.now,
                subject: of.name(self.store),
                is_upset,
            };
            Arc::make_mut(&mut self.chance.deciding).insert(key, run);
        }
    }

    /// Whether the second of two words with weights is taken. `is_drawn` says whether the seed or a
    /// search has drawn it. The list overrides both.
    fn takes_second(
        &mut self,
        kind: ChoiceKind,
        of: ChoiceSubject<'_>,
        options: [(&str, u64); 2],
        is_drawn: bool,
    ) -> bool {
        let Some(ledger) = &mut self.chance.ledger else {
            return is_drawn;
        };
        let options = options.map(|(word, weight)| (word.to_owned(), weight));
        let mut point = Arc::make_mut(ledger).meet(self.store, self.now, kind, of);
        point.one_of(options.into(), usize::from(is_drawn)) == 1
    }
}

impl ChoiceSubject<'_> {
    /// The subject's name in lists; empty for the swarm.
    pub(crate) fn name(self, store: &Store) -> String {
        match self {
            Self::Swarm => String::new(),
            Self::Node(id) => store.node(id).map_or("", |it| it.hostname()).to_owned(),
            Self::Service(_) => self.service(store).unwrap_or_default().to_owned(),
            Self::Task(task) => store.task_name(task),
        }
    }

    /// The name of its service.
    fn service(self, store: &Store) -> Option<&str> {
        let id = match self {
            Self::Swarm | Self::Node(_) => None,
            Self::Service(id) => id,
            Self::Task(task) => task.service_id,
        };
        Some(store.service(id?)?.name())
    }
}

/// Moves the item at `order[index]` to `index`, by swaps.
fn permute(order: &mut [usize], swap: &mut dyn FnMut(usize, usize)) {
    // Follow each cycle of the permutation. A place that is done points to itself.
    for start in 0..order.len() {
        let mut at = start;
        while order[at] != start {
            let from = std::mem::replace(&mut order[at], at);
            swap(at, from);
            at = from;
        }
        order[at] = at;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Stored seeds depend on it.
    #[test]
    fn shuffling_indices_is_shuffling_items() {
        for count in 0..20 {
            let mut expected: Vec<usize> = (100..100 + count).collect();
            let mut items = expected.clone();
            Stream::new(7, "ties").shuffle(&mut expected);
            let mut chooser = Chooser {
                is_seeded: true,
                chance: &mut Chance::new(7),
                store: &Store::new(),
                now: SimTime::ZERO,
            };
            let (kind, of) = (ChoiceKind::NodeOrder, ChoiceSubject::Swarm);
            let stream = &mut Stream::new(7, "ties");
            chooser.shuffle(kind, of, &mut items, stream, &|_, it| it.to_string());
            assert_eq!(items, expected);
        }
    }
}
