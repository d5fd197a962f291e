//! The history of a run: seek to any moment, and fork from there.
//!
//! A [`History`] drives a world event by event and keeps snapshots of it. Seeking restores the last
//! snapshot before the target and replays from there; since a world is a pure function of its
//! inputs, the result is exact. Undo, scrubbing and what-if questions all use this. Small steps
//! back leave additional snapshots for the next one. Forks share snapshots.
//!
//! Records can be *shed* to save memory. They are computed again by a replay if they are asked for.

use std::sync::{Arc, OnceLock};

use crate::base::time::SimTime;

/// A model that advances in events.
pub trait World: Clone {
    /// Inputs from outside.
    type Input: Clone;
    /// What the model records about its events.
    type Record: Clone;

    /// The current time.
    fn now(&self) -> SimTime;
    /// The time of the next event, if there is one.
    fn next_at(&self) -> Option<SimTime>;
    /// Processes the next event. False if there is none.
    fn step(&mut self) -> bool;
    /// Advances the clock to a moment before the next event.
    fn wait_until(&mut self, moment: SimTime);
    /// Applies an input now.
    fn apply(&mut self, input: Self::Input);
    /// The records since the last call.
    fn take_records(&mut self) -> Vec<Self::Record>;
    /// The number of records since the start.
    fn record_count(&self) -> u64;
    /// The approximate number of objects that a snapshot copies.
    fn weight(&self) -> u64;
}

/// A moment of a run: simulated time and number of processed events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    /// The simulated time.
    pub time: SimTime,
    /// The number of events processed so far.
    pub events: u64,
}

/// An exact point of a run: a moment, and the number of inputs applied by then.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct HistoryPosition {
    moment: Moment,
    inputs: usize,
}

/// Maximum number of snapshots.
const SNAPSHOT_COUNT_MAX: usize = 128;
/// How many objects the snapshots may hold together. No budget counts them, so a large world gets
/// few.
const SNAPSHOT_WEIGHT_MAX: u64 = 400_000;
/// Maximum number of snapshots that are left when records are shed.
const SHED_SNAPSHOT_COUNT_MAX: usize = 16;
/// Initial number of events between snapshots; doubled whenever there are too many.
const SNAPSHOT_INTERVAL_EVENTS: u64 = 32;
/// The interval of a history that takes no snapshots.
const NO_SNAPSHOTS: u64 = u64::MAX;
/// Copying this many objects costs about as much as processing one event.
const WEIGHT_PER_EVENT: u64 = 4;
/// Replaying an input costs about as much as this many events.
const EVENTS_PER_INPUT: u64 = 16;
/// Number of snapshots left when seeking back, each halving the distance to the target.
const SEEK_SNAPSHOT_COUNT: usize = 4;

/// A run with its past.
#[derive(Clone, Debug)]
pub struct History<W: World> {
    world: W,
    /// The number of events processed up to the current moment.
    events: u64,
    /// The number of `inputs` applied up to the current moment.
    inputs_applied: usize,
    /// The inputs, each with its moment.
    inputs: Vec<(Moment, W::Input)>,
    /// Snapshots in ascending order; the first is the start of the run.
    snapshots: Vec<Snapshot<W>>,
    /// The number of events between snapshots, or [`NO_SNAPSHOTS`].
    interval_events: u64,
    /// All records, including later ones that are known after seeking back, but without those that
    /// were taken.
    records: Vec<W::Record>,
    /// The number of records before `records`, which were taken or shed.
    taken: usize,
    /// Set while records are shed: the records from before the first event, which no replay gives.
    shed: Option<Arc<[W::Record]>>,
    /// All records, once shed ones were asked for. They replace `records` at the next change.
    recalled: OnceLock<Vec<W::Record>>,
}

#[derive(Clone, Debug)]
struct Snapshot<W> {
    events: u64,
    inputs: usize,
    world: Arc<W>,
    /// Whether a step back left the snapshot, to speed up the next such step.
    is_from_seek: bool,
}

impl<W: World> History<W> {
    /// Starts a run from this world.
    pub fn new(mut world: W) -> Self {
        let records = world.take_records();
        let start = Snapshot {
            events: 0,
            inputs: 0,
            world: Arc::new(world.clone()),
            is_from_seek: false,
        };
        Self {
            world,
            events: 0,
            inputs_applied: 0,
            inputs: Vec::new(),
            snapshots: vec![start],
            interval_events: SNAPSHOT_INTERVAL_EVENTS,
            records,
            taken: 0,
            shed: None,
            recalled: OnceLock::new(),
        }
    }

    /// Starts a run that is not meant to be seeked: no snapshots are kept, so seeking back replays
    /// from the start.
    pub(crate) fn without_snapshots(world: W) -> Self {
        Self {
            interval_events: NO_SNAPSHOTS,
            ..Self::new(world)
        }
    }

    /// The world at the current moment.
    pub fn world(&self) -> &W {
        &self.world
    }

    /// The current moment.
    pub fn moment(&self) -> Moment {
        Moment {
            time: self.world.now(),
            events: self.events,
        }
    }

    /// The inputs applied up to the current moment.
    pub fn inputs(&self) -> &[(Moment, W::Input)] {
        &self.inputs[..self.inputs_applied]
    }

    /// Like [`Self::inputs`], including later ones that are known after seeking back.
    pub(crate) fn known_inputs(&self) -> &[(Moment, W::Input)] {
        &self.inputs
    }

    /// The records up to the current moment that have not been taken.
    pub fn records(&self) -> &[W::Record] {
        if self.shed.is_none() {
            return self.kept_past_records();
        }
        let records = self.known_records();
        &records[..self.record_count().min(records.len())]
    }

    /// The number of records up to the current moment, including taken and shed ones.
    pub fn record_count(&self) -> usize {
        usize::try_from(self.world.record_count()).unwrap_or(usize::MAX)
    }

    /// Records up to the current moment that include those from number `first` on, and the position
    /// of that one among them. Shed records are only recalled if they are needed.
    pub(crate) fn records_from(&self, first: usize) -> (&[W::Record], usize) {
        match first.checked_sub(self.taken) {
            Some(position) => (self.kept_past_records(), position),
            None => (self.records(), first),
        }
    }

    /// Frees the records up to the current moment, except the last, and most snapshots.
    pub(crate) fn shed_records(&mut self) {
        self.keep_recalled();
        if self.taken == 0 && self.shed.is_none() {
            let initial_count =
                usize::try_from(self.snapshots[0].world.record_count()).unwrap_or(0);
            self.shed = Some(self.records[..initial_count.min(self.records.len())].into());
        }

        let shed_count = self.kept_past_records().len().saturating_sub(1);
        self.records = self.records.split_off(shed_count);
        self.taken += shed_count;
        self.thin_snapshots(SHED_SNAPSHOT_COUNT_MAX);
    }

    /// Replays the run for the records that were shed, and appends the kept ones.
    #[inline(never)]
    fn replay_records(&self, initial: &[W::Record]) -> Vec<W::Record> {
        let mut replay = Self::without_snapshots(W::clone(&self.snapshots[0].world));
        replay.records = initial.to_vec();
        replay.inputs.clone_from(&self.inputs);
        while replay.records.len() < self.taken && replay.step() {}

        replay.records.truncate(self.taken);
        replay.records.extend_from_slice(&self.records);
        replay.records
    }

    /// Undoes the shedding if the shed records have been recalled since.
    fn keep_recalled(&mut self) {
        if let Some(records) = self.recalled.take() {
            self.records = records;
            self.taken = 0;
            self.shed = None;
        }
    }

    /// Like [`Self::records`], including later ones that are known after seeking back.
    pub(crate) fn known_records(&self) -> &[W::Record] {
        match &self.shed {
            None => &self.records,
            Some(initial) => self.recalled.get_or_init(|| self.replay_records(initial)),
        }
    }

    /// Takes the records returned by [`Self::records`]; they are no longer kept.
    pub fn take_records(&mut self) -> Vec<W::Record> {
        // Asking for the records recalls those that were shed.
        self.known_records();
        self.keep_recalled();

        let past_count = self.kept_past_records().len();
        let ahead = self.records.split_off(past_count);
        let taken = std::mem::replace(&mut self.records, ahead);
        self.taken += taken.len();
        taken
    }

    /// The records up to the current moment that were neither taken nor shed.
    fn kept_past_records(&self) -> &[W::Record] {
        let count = self.record_count().saturating_sub(self.taken);
        &self.records[..count.min(self.records.len())]
    }

    /// Processes the next event. False if there is none.
    pub fn step(&mut self) -> bool {
        self.replay_inputs(SimTime::MAX);
        if !self.world.step() {
            return false;
        }

        self.events += 1;
        self.collect_records();

        let last_snapshot_events = self.snapshots.last().map_or(0, |it| it.events);
        let is_due = self.events >= last_snapshot_events.saturating_add(self.interval_events);
        if is_due && self.events >= last_snapshot_events + self.snapshot_cost_events() {
            self.take_snapshot();
        }
        true
    }

    /// Processes all events up to a moment and advances the clock to it.
    pub fn run_until(&mut self, moment: SimTime) {
        loop {
            self.replay_inputs(moment);
            if self.world.next_at().is_none_or(|at| at > moment) {
                break;
            }
            self.step();
        }
        self.advance_clock(moment);
    }

    fn advance_clock(&mut self, moment: SimTime) {
        if self.world.now() < moment {
            self.world.wait_until(moment);
        }
    }

    /// Applies an input now. Discards everything known about the future.
    pub fn apply(&mut self, input: W::Input) {
        self.forget_ahead();
        self.inputs.push((self.moment(), input.clone()));
        self.world.apply(input);
        self.inputs_applied += 1;
        self.collect_records();

        // A large world is copied only when a replay from the last snapshot would cost more.
        if self.interval_events != NO_SNAPSHOTS
            && self.replay_cost_events() >= self.snapshot_cost_events()
        {
            self.take_snapshot();
        }
    }

    /// What it would cost to get from the last snapshot to the current moment.
    fn replay_cost_events(&self) -> u64 {
        let Some(last) = self.snapshots.last() else {
            return 0;
        };
        let inputs = (self.inputs_applied - last.inputs) as u64;
        let events = self.events - last.events;
        inputs * EVENTS_PER_INPUT + events
    }

    /// What it would cost to copy the world.
    fn snapshot_cost_events(&self) -> u64 {
        self.world.weight() / WEIGHT_PER_EVENT
    }

    /// Changes the world and all snapshots of it, in a way that changes no event that has happened.
    pub(crate) fn amend(&mut self, change: impl Fn(&mut W)) {
        change(&mut self.world);
        for snapshot in &mut self.snapshots {
            change(Arc::make_mut(&mut snapshot.world));
        }
    }

    /// The world, for a change that no input repeats. Only a history that never seeks may use it.
    pub(crate) const fn world_mut(&mut self) -> &mut W {
        &mut self.world
    }

    /// The current point of the run.
    pub(crate) fn position(&self) -> HistoryPosition {
        HistoryPosition {
            moment: self.moment(),
            inputs: self.inputs_applied,
        }
    }

    /// Whether inputs follow the current moment, as after seeking back.
    pub(crate) fn has_later_inputs(&self) -> bool {
        self.inputs_applied < self.inputs.len()
    }

    /// Goes back to a point that the run has passed, and discards what came after it.
    pub(crate) fn rewind(&mut self, position: HistoryPosition) {
        let HistoryPosition { moment, inputs } = position;
        let index = self.last_snapshot_where(|snapshot| {
            snapshot.inputs <= inputs
                && snapshot.events <= moment.events
                && snapshot.world.now() <= moment.time
        });
        self.inputs.truncate(inputs);
        self.restore(index);

        while self.events < moment.events && self.step() {}
        self.replay_inputs(moment.time);
        self.advance_clock(moment.time);
        self.forget_ahead();
    }

    /// Goes to an earlier or later moment, after all of its events.
    pub fn seek(&mut self, moment: SimTime) {
        let now = self.world.now();
        let is_backwards = moment < now;

        let index = self.last_snapshot_where(|snapshot| snapshot.world.now() <= moment);
        let snapshot = &self.snapshots[index];
        let replay_ns = moment.since(snapshot.world.now());
        let is_snapshot_ahead =
            (snapshot.events, snapshot.inputs) > (self.events, self.inputs_applied);
        if is_backwards || is_snapshot_ahead {
            self.restore(index);
        }

        // A short step back that needs a long replay is likely to be followed by another.
        if is_backwards && now.since(moment) < replay_ns {
            self.leave_snapshots(moment);
        }
        self.run_until(moment);
    }

    /// The index of the last snapshot that meets a condition, or else of the start of the run.
    fn last_snapshot_where(&self, condition: impl Fn(&Snapshot<W>) -> bool) -> usize {
        self.snapshots.iter().rposition(condition).unwrap_or(0)
    }

    /// Replays most of the way to a moment and leaves snapshots.
    fn leave_snapshots(&mut self, moment: SimTime) {
        // Snapshots from earlier steps back that are now in the future are no longer needed.
        self.snapshots
            .retain(|snapshot| !snapshot.is_from_seek || snapshot.world.now() <= moment);

        for _ in 0..SEEK_SNAPSHOT_COUNT {
            let events_before = self.events;
            let now = self.world.now();
            let middle = now + moment.since(now) / 2;
            self.run_until(middle);

            if self.events > events_before {
                let index = self
                    .snapshots
                    .partition_point(|snapshot| snapshot.world.now() <= middle);
                let snapshot = Snapshot {
                    is_from_seek: true,
                    ..self.current_snapshot()
                };
                self.snapshots.insert(index, snapshot);
            }
        }
    }

    /// Goes to the moment right after a number of events, before any later input or waiting. False
    /// if the run ends before.
    pub fn seek_events(&mut self, events: u64) -> bool {
        // A snapshot with the same number of events may be from a later moment.
        let index = self.last_snapshot_where(|snapshot| snapshot.events < events);
        if events <= self.events || self.snapshots[index].events > self.events {
            self.restore(index);
        }

        while self.events < events {
            if !self.step() {
                return false;
            }
        }
        true
    }

    /// A copy with the same past that continues on its own. It shares the snapshots.
    #[must_use]
    pub fn fork(&self) -> Self {
        let mut fork = self.clone();
        fork.forget_ahead();
        fork
    }

    /// The world before the first event.
    pub(crate) fn initial_world(&self) -> &W {
        &self.snapshots[0].world
    }

    /// Returns a copy that only serves to play the past again. It has no records, which makes it
    /// cheaper than a fork.
    pub(crate) fn for_replay(&self) -> Self {
        Self {
            world: self.initial_world().clone(),
            events: 0,
            inputs_applied: 0,
            inputs: self.inputs.clone(),
            snapshots: self.snapshots.clone(),
            interval_events: NO_SNAPSHOTS,
            records: Vec::new(),
            taken: self.record_count(),
            shed: None,
            recalled: OnceLock::new(),
        }
    }

    /// Plays the run again up to the current point, after a change of the initial world that
    /// changes no event. The copy has no records.
    pub(crate) fn replayed_with(&self, change: fn(&mut W)) -> Self {
        let mut replay = self.for_replay();
        replay.snapshots.truncate(1);
        replay.amend(change);
        replay.rewind(self.position());
        replay
    }

    /// Goes to just before the events and inputs of a moment.
    pub(crate) fn seek_before(&mut self, moment: SimTime) {
        match moment.0.checked_sub(1) {
            Some(before_ns) => self.seek(SimTime(before_ns)),
            None => self.restore(0),
        }
    }

    fn restore(&mut self, index: usize) {
        let snapshot = &self.snapshots[index];
        self.world = W::clone(&snapshot.world);
        self.events = snapshot.events;
        self.inputs_applied = snapshot.inputs;
    }

    /// While replaying: applies the recorded inputs between the last event and the next, up to
    /// `limit`.
    fn replay_inputs(&mut self, limit: SimTime) {
        while let Some((at, input)) = self.inputs.get(self.inputs_applied) {
            if at.events != self.events || at.time > limit {
                break;
            }
            if self.world.now() < at.time {
                self.world.wait_until(at.time);
            }
            self.world.apply(input.clone());
            self.inputs_applied += 1;
            self.collect_records();
        }
    }

    fn collect_records(&mut self) {
        self.keep_recalled();
        let new_records = self.world.take_records();
        if new_records.is_empty() {
            return;
        }

        // While replaying, the records are already known.
        let first_number = self.record_count() - new_records.len();
        let known_end = self.taken + self.records.len();
        let repeated_count = known_end.saturating_sub(first_number);
        self.records
            .extend(new_records.into_iter().skip(repeated_count));
    }

    fn current_snapshot(&self) -> Snapshot<W> {
        Snapshot {
            events: self.events,
            inputs: self.inputs_applied,
            world: Arc::new(self.world.clone()),
            is_from_seek: false,
        }
    }

    fn take_snapshot(&mut self) {
        self.snapshots.push(self.current_snapshot());

        let affordable_count = SNAPSHOT_WEIGHT_MAX / self.world.weight().max(1);
        let count_max = usize::try_from(affordable_count)
            .unwrap_or(usize::MAX)
            .clamp(2, SNAPSHOT_COUNT_MAX);
        // With an even limit, the newest snapshot stays.
        self.thin_snapshots(count_max - count_max % 2);
    }

    /// Drops every second snapshot until few enough are left, and takes later ones as rarely.
    fn thin_snapshots(&mut self, count_max: usize) {
        while self.snapshots.len() > count_max {
            self.interval_events = self.interval_events.saturating_mul(2);
            let mut index = 0;
            self.snapshots.retain(|_| {
                index += 1;
                index % 2 == 1
            });
        }
    }

    /// Discards everything known about the future.
    pub(crate) fn forget_ahead(&mut self) {
        let here = (self.world.now(), self.events, self.inputs_applied);
        self.snapshots
            .retain(|snapshot| (snapshot.world.now(), snapshot.events, snapshot.inputs) <= here);
        self.inputs.truncate(self.inputs_applied);

        self.keep_recalled();
        self.records.truncate(self.kept_past_records().len());
        self.taken = self.taken.min(self.record_count());
    }
}
