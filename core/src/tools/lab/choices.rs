//! Lists the scheduler ties, delays and races that a `Lab` leaves to chance, so that property tests
//! can vary them.

use super::{Choice, ChoiceKind, ChoiceValue, Error, Lab, OpenChance, ParsedScenario};
use crate::base::collections::StableSort as _;
use crate::base::yaml::YamlDocument;
use crate::manager::scheduler::tree::SpreadPreference;
use crate::state::chance::Ties;
use crate::state::chance::{ChoiceForm, Race};
use crate::state::model::{Availability, Service, ServiceMode};
use crate::state::store::Store;

/// The maximum number of slots of a service whose order can be chosen.
const SLOTS_MAX: u64 = 16;
/// A delay can be set to either end of its range.
const DELAY_OPTIONS: [&str; 2] = ["latest", "earliest"];

/// Something that a real swarm leaves to chance, and that a lab has not decided.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct OpenChoice {
    /// Which kind of scheduler tie, delay or race is left to chance.
    pub kind: ChoiceKind,
    /// The service or node that the tie, delay or race concerns. `None` stands for all that have no
    /// entry of their own.
    pub of: Option<String>,
    /// The names to order, or the values to take one of.
    pub options: Vec<String>,
}

impl OpenChoice {
    fn new<T: ToString>(
        kind: ChoiceKind,
        of: Option<&str>,
        options: impl IntoIterator<Item = T>,
    ) -> Self {
        Self {
            kind,
            of: of.map(str::to_owned),
            options: options.into_iter().map(|it| it.to_string()).collect(),
        }
    }

    /// Returns whether the choice orders its options. Otherwise it selects one of them.
    pub fn is_order(&self) -> bool {
        self.kind.form() == ChoiceForm::Order
    }

    /// Returns an entry for [`Lab::choose`] that orders `picks` first, or selects the first of
    /// them. Unknown and repeated names are ignored. Returns `None` if no name remains.
    pub fn entry(&self, picks: &[String]) -> Option<Choice> {
        let mut names: Vec<String> = Vec::new();
        for pick in picks {
            if self.options.contains(pick) && !names.contains(pick) {
                names.push(pick.clone());
            }
        }

        let value = match names.first()?.as_str() {
            _ if self.is_order() => ChoiceValue::Order(names),
            "earliest" => ChoiceValue::Earliest,
            "latest" => ChoiceValue::Latest,
            word => ChoiceValue::Word(word.to_owned()),
        };
        let mut entry = Choice::new(self.kind, value);
        entry.of.clone_from(&self.of);
        // Fix only the first occurrence of the `NewTask` race. The replacement of a rejected task
        // runs the race again, and no real swarm always loses it.
        entry.nth = (self.kind == ChoiceKind::NewTask).then_some(1);
        Some(entry)
    }
}

impl Lab {
    /// Fixes the outcomes of ties, delays and races, as a scenario's `choices` key does. The lab's
    /// existing entries for the same service or node win. An entry has no effect if its situation
    /// never arises.
    #[must_use]
    pub fn choose(self, choices: impl IntoIterator<Item = Choice>) -> Self {
        self.edited(|scenario| {
            let existing = scenario.choices.entries().iter().cloned();
            scenario.choices = existing.chain(choices).collect();
        })
    }

    /// Returns the choices that strategies can vary: orders of nodes, services, tasks and slots,
    /// the times at which a loss is noticed, and races. The list omits what the lab's own `choices`
    /// decide, and is empty if the lab sets `seed` or `ties`.
    pub fn open_choices(&self) -> Result<Vec<OpenChoice>, Error> {
        Ok(self.open_chance()?.choices)
    }

    /// Returns all that the strategies of proptest and Hypothesis can vary.
    #[doc(hidden)]
    pub fn open_chance(&self) -> Result<OpenChance, Error> {
        // Start first, so that an invalid lab is an error even if nothing can be varied.
        let mut session = self.start()?;
        if self.fixes_seed_or_ties() {
            return Ok(OpenChance::default());
        }

        session.finish_setup()?;
        let scenario = session.initial_scenario();
        let store = &session.simulation().swarm().kernel.store;

        let choices = whole_run_choices(store, scenario);
        let mut single_choices = single_choices(scenario);
        single_choices.retain(|choice| can_vary(choice, scenario));

        // `node` has no options of its own, and docker deploys a stack in only some of all orders.
        let mut kinds = ChoiceKind::ALL.to_vec();
        kinds.retain(|kind| !matches!(kind, ChoiceKind::Node | ChoiceKind::StackOrder));

        Ok(OpenChance {
            choices,
            single_choices,
            kinds,
        })
    }

    /// Returns whether the lab sets `seed` or `ties`, so that strategies must not vary them.
    pub(crate) fn fixes_seed_or_ties(&self) -> bool {
        self.sets_chance || self.scenario.as_ref().is_ok_and(has_seed_or_ties)
    }
}

/// Whether a choice has enough options, and no entry of the scenario decides it.
fn can_vary(open: &OpenChoice, scenario: &ParsedScenario) -> bool {
    // A single value is still an alternative to the default, but a single name has only one order.
    let fewest_options = if open.is_order() { 2 } else { 1 };
    let is_decided = scenario
        .choices
        .entries()
        .iter()
        .any(|entry| entry.kind == open.kind && (entry.of.is_none() || entry.of == open.of));
    open.options.len() >= fewest_options && !is_decided
}

/// Whether a scenario has a seed other than the default, or sets how the scheduler breaks ties.
fn has_seed_or_ties(scenario: &ParsedScenario) -> bool {
    scenario.seed != 1 || scenario.ties != Ties::default() || scenario.fixes_ties
}

/// If a scenario has one of these keys, even with its default value, property tests do not vary its
/// ties and timing.
pub(super) const RANDOMNESS_KEYS: [&str; 2] = ["seed", "ties"];

pub(super) fn has_randomness_key(text: &str) -> bool {
    // The search in the text spares most scenarios a second parse.
    if !RANDOMNESS_KEYS.iter().any(|key| text.contains(key)) {
        return false;
    }
    let Ok(document) = YamlDocument::parse(text) else {
        return false;
    };
    RANDOMNESS_KEYS
        .iter()
        .any(|key| document.root().get(key).is_some())
}

/// Returns the choices that a strategy may decide once for a whole run.
fn whole_run_choices(store: &Store, scenario: &ParsedScenario) -> Vec<OpenChoice> {
    let nodes = schedulable_nodes(store, scenario);
    let services = store.services().map(|it| it.name());
    let mut choices = vec![
        // This order of equally suitable nodes names no service, so it applies to the services that
        // a test creates later.
        OpenChoice::new(ChoiceKind::NodeOrder, None, &nodes),
        OpenChoice::new(ChoiceKind::ServiceOrder, None, services),
        OpenChoice::new(ChoiceKind::UnknownDown, None, DELAY_OPTIONS),
        OpenChoice::new(ChoiceKind::LossNoticed, None, DELAY_OPTIONS),
    ];

    // Offer the rare outcome of each race. Other kinds get no options here.
    for &kind in ChoiceKind::ALL {
        choices.push(OpenChoice::new(kind, None, rare_outcomes(kind)));
    }

    for service in store.services() {
        choices.extend(service_choices(store, scenario, service, &nodes));
    }

    for node in &scenario.nodes {
        choices.push(OpenChoice::new(
            ChoiceKind::LossNoticed,
            Some(&node.name),
            DELAY_OPTIONS,
        ));
    }

    choices.retain(|choice| can_vary(choice, scenario));
    choices
}

/// Returns the orders of nodes, tasks, slots and spread groups that can be chosen for a service.
fn service_choices(
    store: &Store,
    scenario: &ParsedScenario,
    service: &Service,
    nodes: &[&str],
) -> Vec<OpenChoice> {
    let slot_count = match service.spec.mode {
        ServiceMode::Replicated { replicas } => replicas.min(SLOTS_MAX),
        // Global tasks have no slots, and are created for their nodes.
        ServiceMode::Global | ServiceMode::GlobalJob => return Vec::new(),
        // A job gets no order of slots or tasks, but the other choices.
        ServiceMode::ReplicatedJob { .. } => 0,
    };

    let name = service.name();
    let slots: Vec<String> = (1..=slot_count)
        .map(|slot| format!("{name}.{slot}"))
        .collect();
    let branches = branches(store, scenario, service);
    vec![
        OpenChoice::new(ChoiceKind::NodeOrder, Some(name), nodes),
        OpenChoice::new(ChoiceKind::TaskOrder, Some(name), &slots),
        OpenChoice::new(ChoiceKind::SlotOrder, Some(name), &slots),
        OpenChoice::new(ChoiceKind::BranchOrder, Some(name), branches),
    ]
}

/// Returns the names of the machines, except those that are drained both at the start and now.
fn schedulable_nodes<'s>(store: &Store, scenario: &'s ParsedScenario) -> Vec<&'s str> {
    let is_drained_now = |name: &str| {
        let mut nodes = store.nodes();
        nodes.any(|it| it.hostname() == name && it.spec.availability == Availability::Drain)
    };

    scenario
        .nodes
        .iter()
        .filter(|node| node.availability != Availability::Drain || !is_drained_now(&node.name))
        .map(|node| node.name.as_str())
        .collect()
}

/// Returns the second outcome of each race of a kind. The first is the default, and needs no entry.
fn rare_outcomes(kind: ChoiceKind) -> Vec<&'static str> {
    let races = Race::ALL.iter().filter(|race| race.kind == kind);
    let mut words: Vec<&str> = races.map(|race| race.outcomes[1].word).collect();
    words.order();
    words.dedup();
    words
}

/// Returns the choices that must not have the same outcome every time. For example, managers with
/// equal election timeouts would keep splitting the vote.
fn single_choices(scenario: &ParsedScenario) -> Vec<OpenChoice> {
    let mut choices = vec![OpenChoice::new(ChoiceKind::Crash, None, ["crashes"])];
    for &kind in ChoiceKind::ALL {
        if kind.form() == ChoiceForm::Delay && kind != ChoiceKind::LossNoticed {
            let nodes = scenario.nodes.iter();
            choices
                .extend(nodes.map(|node| OpenChoice::new(kind, Some(&node.name), DELAY_OPTIONS)));
        }
    }
    choices
}

/// Returns the values of the labels over which a service is spread, and `""` if a node lacks one.
fn branches<'s>(store: &'s Store, scenario: &'s ParsedScenario, service: &Service) -> Vec<&'s str> {
    let mut values = Vec::new();
    for descriptor in &service.spec.task.placement.preferences {
        if let Some(spread) = SpreadPreference::parse(descriptor) {
            values.extend(store.nodes().map(|node| spread.value(node)));
        }
        // A machine that joins later brings its labels.
        if let Some(key) = descriptor.strip_prefix("node.labels.") {
            let declared = scenario.nodes.iter().filter_map(|it| it.labels.get(key));
            values.extend(declared.map(String::as_str));
        }
    }

    values.order();
    values.dedup();
    values
}
