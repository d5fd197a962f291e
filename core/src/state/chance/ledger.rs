//! Matches the choice points that a run meets with the entries of its list, and writes down what
//! was chosen.

use super::{Choice, ChoiceKind, ChoiceList, ChoiceLot, ChoiceSubject, ChoiceValue};
use crate::base::collections::{BTreeMap, CollectTree as _, StableSort as _};
use crate::base::diagnostic::quoted_list;
use crate::base::ids::TaskId;
use crate::base::time::{SimTime, format_duration};
use crate::state::model::Task;
use crate::state::store::{Change, Delta, Store};

/// A choice that a run has made.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ChoiceMade {
    /// When it was made.
    pub at: SimTime,
    /// The entry of a list that repeats it.
    pub choice: Choice,
    /// What was possible.
    pub options: ChoiceOptions,
}

/// The options of a choice.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ChoiceOptions {
    /// Any order of the names, each as likely.
    AnyOrder,
    /// A duration from the first number of nanoseconds to the second.
    Between(u64, u64),
    /// One of these words, each with its odds.
    OneOf(Vec<(String, u64)>),
}

/// What has become of an entry of a list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum ChoiceFate {
    /// The run has not come to such a choice.
    #[default]
    Unmet,
    Followed,
    /// The entry was none of the options. Holds the time of the choice, and the reason.
    Impossible(SimTime, String),
}

/// The list that a run follows, and the choices that it has made.
#[derive(Clone, Debug, Default)]
pub(super) struct Ledger {
    list: ChoiceList,
    /// What has become of each entry of the list.
    fates: Vec<ChoiceFate>,
    /// Whether the list has an entry that gives a task its node.
    names_nodes: bool,
    /// How often each choice was met, by its subject.
    counts: BTreeMap<(ChoiceKind, String), u32>,
    /// The entries of tasks that wait for a node.
    wishes: BTreeMap<TaskId, usize>,
    /// None unless the run is written down.
    made: Option<Vec<ChoiceMade>>,
}

/// A choice that is about to be made.
pub(super) struct ChoicePoint<'l> {
    ledger: &'l mut Ledger,
    at: SimTime,
    kind: ChoiceKind,
    subject: String,
    nth: u32,
    /// The index of the entry that applies.
    entry: Option<usize>,
}

impl Ledger {
    pub(super) fn follow(&mut self, list: ChoiceList) {
        *self = Self {
            fates: vec![ChoiceFate::Unmet; list.entries().len()],
            names_nodes: list.entries().iter().any(|it| it.kind == ChoiceKind::Node),
            made: self.made.take().map(|_| Vec::new()),
            list,
            ..Self::default()
        };
    }

    pub(super) fn write_down(&mut self) {
        self.made.get_or_insert_default();
    }

    pub(super) fn made(&self) -> &[ChoiceMade] {
        self.made.as_deref().unwrap_or_default()
    }

    pub(super) fn fates(&self) -> impl Iterator<Item = (&Choice, &ChoiceFate)> {
        self.list.entries().iter().zip(&self.fates)
    }

    pub(super) const fn names_nodes(&self) -> bool {
        self.names_nodes
    }

    pub(super) fn has_wishes(&self) -> bool {
        !self.wishes.is_empty()
    }

    pub(super) fn wished_node(&self, task: TaskId) -> Option<&str> {
        match &self.list.entries()[*self.wishes.get(&task)?].is {
            ChoiceValue::Word(name) => Some(name),
            _ => None,
        }
    }

    /// Returns the seed of the entry for the next choice about a node, without counting that
    /// choice.
    pub(super) fn next_seed(&self, kind: ChoiceKind, hostname: &str) -> Option<u64> {
        let count = self.counts.get(&(kind, hostname.to_owned())).unwrap_or(&0);
        let entry = self
            .list
            .find(kind, hostname, None, count.saturating_add(1))?;
        self.list.entries()[entry].seed()
    }

    /// Counts a choice that the run has come to, and looks up its entry in the list.
    pub(super) fn meet(
        &mut self,
        store: &Store,
        at: SimTime,
        kind: ChoiceKind,
        of: ChoiceSubject<'_>,
    ) -> ChoicePoint<'_> {
        let subject = of.name(store);
        let count = self.counts.entry((kind, subject.clone())).or_default();
        *count = count.saturating_add(1);
        let nth = *count;

        ChoicePoint {
            entry: self.list.find(kind, &subject, of.service(store), nth),
            ledger: self,
            at,
            kind,
            subject,
            nth,
        }
    }

    /// Follows tasks from their creation to their node. The choice `node` counts the tasks of a
    /// slot as they are created, because the scheduler may try one many times.
    pub(super) fn on_changes(&mut self, store: &Store, now: SimTime, changes: &[Change]) {
        for change in changes {
            match change {
                Change::Task(Delta::Created(task)) if task.node_id.is_none() => {
                    self.note_wish(store, now, task);
                }
                Change::Task(Delta::Updated { new, .. }) => self.settle_wish(store, now, new),
                Change::Task(Delta::Deleted(task)) => {
                    self.wishes.remove(&task.id);
                }
                _ => {}
            }
        }
    }

    /// Remembers the entry that names the node of a new task, if there is one.
    fn note_wish(&mut self, store: &Store, now: SimTime, task: &Task) {
        let mut point = self.meet(store, now, ChoiceKind::Node, ChoiceSubject::Task(task));
        if let Some(entry) = point.entry
            && let Some(wish) = point.listed().cloned()
        {
            // The orders that are written down do not repeat the placement without this entry.
            point.write(wish, ChoiceOptions::OneOf(Vec::new()));
            self.wishes.insert(task.id, entry);
        }
    }

    /// Notes whether a task has got the node that its entry names, once it has a node.
    fn settle_wish(&mut self, store: &Store, now: SimTime, task: &Task) {
        let Some(node) = task.node_id else {
            return;
        };
        let name = ChoiceSubject::Node(node).name(store);
        let is_granted = self.wished_node(task.id) == Some(&name);
        if let Some(entry) = self.wishes.remove(&task.id) {
            let why_not = (!is_granted).then(|| format!("the scheduler chose `{name}`"));
            self.settle(entry, now, why_not);
        }
    }

    /// Notes that an entry was followed, or why it could not be. The first failure stays.
    fn settle(&mut self, entry: usize, at: SimTime, why_not: Option<String>) {
        let fate = &mut self.fates[entry];
        if !matches!(fate, ChoiceFate::Impossible(..)) {
            *fate = match why_not {
                Some(why) => ChoiceFate::Impossible(at, why),
                None => ChoiceFate::Followed,
            };
        }
    }
}

impl ChoicePoint<'_> {
    fn listed(&self) -> Option<&ChoiceValue> {
        Some(&self.ledger.list.entries()[self.entry?].is)
    }

    fn lot(&self, seed: u64) -> ChoiceLot {
        ChoiceLot::new(seed, self.kind, &self.subject, self.nth)
    }

    /// Notes whether the entry, if there is one, was among the options.
    fn settle(&mut self, is_possible: bool, options: &dyn Fn() -> String) {
        if let Some(entry) = self.entry {
            let why = (!is_possible).then(|| format!("the options were {}", options()));
            self.ledger.settle(entry, self.at, why);
        }
    }

    fn write(&mut self, is: ChoiceValue, options: ChoiceOptions) {
        if let Some(made) = &mut self.ledger.made {
            let choice = Choice {
                of: (!self.subject.is_empty()).then(|| self.subject.clone()),
                ..Choice::new(self.kind, is).nth(self.nth)
            };
            made.push(ChoiceMade {
                at: self.at,
                choice,
                options,
            });
        }
    }

    /// Applies the entry to `order`, which holds indices of `names`. Listed names come first.
    pub(super) fn order(&mut self, names: Vec<String>, order: &mut [usize]) {
        let names = numbered(names);
        let is_possible = match self.listed() {
            Some(ChoiceValue::Order(listed)) => {
                let ranks: BTreeMap<&str, usize> =
                    listed.iter().map(String::as_str).zip(0..).collect_tree();
                let rank = |index: usize| ranks.get(names[index].as_str()).copied();
                order.order_by_key(|&index| rank(index).unwrap_or(usize::MAX));
                rank(order[0]).is_some()
            }
            Some(&ChoiceValue::Seeded(seed)) => {
                let lot = self.lot(seed);
                let ranks: Vec<u64> = names.iter().map(|name| lot.rank(name)).collect();
                order.order_by_key(|&index| ranks[index]);
                true
            }
            _ => false,
        };

        self.settle(is_possible, &|| {
            quoted_list(names.iter().map(String::as_str))
        });
        if self.ledger.made.is_some() {
            let names = order.iter().map(|&index| names[index].clone());
            self.write(ChoiceValue::Order(names.collect()), ChoiceOptions::AnyOrder);
        }
    }

    /// Returns the duration that the entry gives if it is in the range, or else the drawn one.
    pub(super) fn delay_ns(&mut self, [least_ns, most_ns]: [u64; 2], drawn_ns: u64) -> u64 {
        let listed_ns = match self.listed() {
            Some(ChoiceValue::Earliest) => Some(least_ns),
            Some(ChoiceValue::Latest) => Some(most_ns),
            Some(&ChoiceValue::Delay(ns)) if (least_ns..=most_ns).contains(&ns) => Some(ns),
            // This range is only a bound. The caller has drawn from `Chooser::listed_seed` instead.
            Some(ChoiceValue::Seeded(_)) if self.kind == ChoiceKind::Reconnect => Some(drawn_ns),
            Some(&ChoiceValue::Seeded(seed)) => {
                let width_ns = most_ns.saturating_sub(least_ns);
                Some(least_ns + self.lot(seed).below(width_ns.saturating_add(1)))
            }
            _ => None,
        };
        self.settle(listed_ns.is_some(), &|| {
            format!(
                "{} to {}",
                format_duration(least_ns),
                format_duration(most_ns)
            )
        });

        let delay_ns = listed_ns.unwrap_or(drawn_ns);
        let options = ChoiceOptions::Between(least_ns, most_ns);
        self.write(ChoiceValue::Delay(delay_ns), options);
        delay_ns
    }

    /// Returns the index of the option that is taken. Each option is a word with its weight.
    pub(super) fn one_of(&mut self, options: Vec<(String, u64)>, drawn: usize) -> usize {
        let (words, weights): (Vec<String>, Vec<u64>) = options.into_iter().unzip();
        let words = numbered(words);
        let possible = || (0..words.len()).filter(|&index| weights[index] > 0);

        let listed = match self.listed() {
            Some(ChoiceValue::Word(word)) => possible().find(|&index| words[index] == *word),
            Some(&ChoiceValue::Seeded(seed)) => self.lot(seed).weighted(&weights),
            _ => None,
        };
        self.settle(listed.is_some(), &|| {
            quoted_list(possible().map(|index| words[index].as_str()))
        });

        let index = listed.unwrap_or(drawn);
        let word = ChoiceValue::Word(words[index].clone());
        self.write(
            word,
            ChoiceOptions::OneOf(words.into_iter().zip(weights).collect()),
        );
        index
    }
}

/// Makes names unique: the second `web.1` becomes `web.1~2`.
fn numbered(mut names: Vec<String>) -> Vec<String> {
    let mut counts: BTreeMap<String, u64> = BTreeMap::new();
    for name in &mut names {
        let count = counts.entry(name.clone()).or_default();
        *count += 1;
        if *count > 1 {
            *name = format!("{name}~{count}");
        }
    }
    names
}
