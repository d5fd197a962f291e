//! Chooses the stops of a playback among the beats of all runs, and decides what each says.

use super::beats::{Beat, BeatKind, PlayedRun, TOGETHER_NS};
use super::{CommentText, PlaybackStop, StopComment, StopEvent};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::time::SimTime;
use crate::run::report::rules::StatedRule;

/// Beats that are not essential get stops only while there are fewer than this many.
const STOP_COUNT_MAX: usize = 7;
/// A stop has at most this many events and comments together, but all its notes and one event.
const SENTENCE_COUNT_MAX: usize = 4;

/// A beat of one variant.
struct VariantBeat {
    variant: usize,
    beat: Beat,
    /// Whether it gets a stop however many there are.
    is_essential: bool,
}

impl VariantBeat {
    /// Ranks the beats that compete for stops. A further failure of a task is less of an event than
    /// what clients notice.
    const fn claim_to_stop(&self) -> BeatKind {
        match self.beat.kind {
            BeatKind::Harm if !self.is_essential => BeatKind::Relief,
            kind => kind,
        }
    }
}

/// Beats that the pictures show at the same time.
struct BeatGroup<'b> {
    from: SimTime,
    at: SimTime,
    /// The beats, the most important first.
    beats: Vec<&'b VariantBeat>,
}

/// Returns the stops for one run of each variant, in order of time.
pub(super) fn choose(runs: &[PlayedRun]) -> Vec<PlaybackStop> {
    let rules = deciding_rules(runs);
    let mut beats = all_beats(runs, &rules);
    beats.order_by_key(|it| (!it.is_essential, it.claim_to_stop(), it.beat.at));

    let mut groups: Vec<BeatGroup<'_>> = Vec::new();
    for variant_beat in &beats {
        let Beat { kind, at, .. } = variant_beat.beat;
        let has_room = kind < BeatKind::Recovery && groups.len() < STOP_COUNT_MAX;

        if let Some(group) = groups.iter_mut().find(|group| group.admits(at)) {
            group.add(variant_beat);
        } else if variant_beat.is_essential || has_room {
            groups.push(BeatGroup {
                from: at,
                at,
                beats: vec![variant_beat],
            });
        }
    }
    groups.order_by_key(|group| group.at);

    let mut stops: Vec<PlaybackStop> = Vec::new();
    for group in groups {
        let mut told = Vec::new();
        for &variant_beat in &group.beats {
            told.push(VariantBeat {
                beat: runs[variant_beat.variant].told_at(&variant_beat.beat, group.at),
                ..*variant_beat
            });
        }
        told.order_by_key(|it| it.beat.kind);

        let beats = told.iter().collect();
        let stop = BeatGroup { beats, ..group }.to_stop(&rules, &stops);
        if !stop.events.is_empty() || !stop.comments.is_empty() {
            stops.push(stop);
        }
    }
    stops
}

/// The essential beats are the notes, the actions, each variant's first harm, and the parting.
fn all_beats(runs: &[PlayedRun], rules: &[StatedRule]) -> Vec<VariantBeat> {
    let parting = parting(runs);
    let has_events = runs.iter().any(|run| run.has_events);

    let mut beats = Vec::new();
    for (variant, run) in runs.iter().enumerate() {
        // Beside runs in which something happens, the rules of an undisturbed one are only about
        // its set-up. A stop for them would open the playback on empty nodes.
        let rules = if has_events && !run.has_events {
            &[]
        } else {
            rules
        };
        let first_harm = run.beats.iter().position(|it| it.kind.is_harm());
        let with_rules = run.beats.iter().cloned().chain(run.rule_beats(rules));
        for (index, beat) in with_rules.enumerate() {
            let is_essential = beat.kind <= BeatKind::Action
                || first_harm == Some(index)
                || parting == Some((variant, index));
            beats.push(VariantBeat {
                variant,
                beat,
                is_essential,
            });
        }
    }
    beats
}

/// Returns each rule that has decided a run. The main rules of all runs come first.
fn deciding_rules(runs: &[PlayedRun]) -> Vec<StatedRule> {
    let followed: Vec<_> = runs.iter().map(|run| &run.rules).collect();
    let mut ranked: Vec<(usize, StatedRule)> = followed
        .iter()
        .flat_map(|rules| rules.deciding(&followed).into_iter().enumerate())
        .collect();
    ranked.order_by_key(|(rank, _)| *rank);

    let mut rules = Vec::new();
    for (_, rule) in ranked {
        if !rules.contains(&rule) {
            rules.push(rule);
        }
    }
    rules
}

/// Returns the variant and the index of the first event that another variant lacks.
fn parting(runs: &[PlayedRun]) -> Option<(usize, usize)> {
    let is_shared = |beat: &Beat| {
        let is_equal = |other: &Beat| other.event == beat.event && other.is_near(beat.at);
        runs.iter().all(|run| run.beats.iter().any(is_equal))
    };

    let mut partings = Vec::new();
    // A run without events only has the starts of its set-up, which the conclusion shows.
    for (variant, run) in runs.iter().enumerate().filter(|(_, run)| run.has_events) {
        let is_own = |beat: &Beat| beat.event.is_some() && !is_shared(beat);
        if let Some(index) = run.beats.iter().position(is_own) {
            partings.push((run.beats[index].at, variant, index));
        }
    }
    let (_, variant, index) = partings.into_iter().min()?;
    Some((variant, index))
}

impl<'b> BeatGroup<'b> {
    fn admits(&self, at: SimTime) -> bool {
        self.at.max(at).since(self.from.min(at)) < TOGETHER_NS
    }

    fn add(&mut self, variant_beat: &'b VariantBeat) {
        self.from = self.from.min(variant_beat.beat.at);
        self.at = self.at.max(variant_beat.beat.at);
        self.beats.push(variant_beat);
    }

    fn to_stop(&self, rules: &[StatedRule], earlier: &[PlaybackStop]) -> PlaybackStop {
        let comments = self.comments(rules, earlier);
        let mut events = self.events(&comments);
        events.truncate(SENTENCE_COUNT_MAX.saturating_sub(comments.len()).max(1));
        PlaybackStop {
            at_ns: self.at,
            events,
            comments,
        }
    }

    /// Returns the actions, the main event of each variant, and then further harms.
    fn events(&self, comments: &[StopComment]) -> Vec<StopEvent> {
        let mut main_beats = Vec::new();
        let mut further_harms = Vec::new();
        let mut told_variants = FlatSet::new();

        for &it in self.beats.iter().filter(|it| it.beat.event.is_some()) {
            let kind = it.beat.kind;
            let mut own_comments = comments
                .iter()
                .filter(|comment| comment.variants.contains(&it.variant));
            let is_needless = kind == BeatKind::Routine
                && !it.is_essential
                && !own_comments
                    .clone()
                    .any(|comment| matches!(comment.text, CommentText::Rule(_)));

            if own_comments.any(|comment| Some(&comment.text) == it.beat.comment.as_ref()) {
                // Its cause names the harm.
                told_variants.insert(it.variant);
            } else if kind == BeatKind::Action || (!is_needless && told_variants.insert(it.variant))
            {
                main_beats.push(it);
            } else if matches!(kind, BeatKind::Harm | BeatKind::Outage) {
                further_harms.push(it);
            }
        }

        let mut events: Vec<StopEvent> = Vec::new();
        for variant_beat in main_beats.into_iter().chain(further_harms) {
            if let Some(message) = &variant_beat.beat.event
                && events.iter().all(|event| event.message != *message)
            {
                events.push(StopEvent {
                    variants: self.variants_with(&|beat| beat.event.as_ref() == Some(message)),
                    message: message.clone(),
                    scene: variant_beat.beat.scene,
                });
            }
        }
        events
    }

    /// Returns the notes, or else the first of the `deciding` rules that no `earlier` stop has
    /// said, or else one cause.
    fn comments(&self, deciding: &[StatedRule], earlier: &[PlaybackStop]) -> Vec<StopComment> {
        let notes = self.comments_of(|kind| kind == BeatKind::Note);
        if !notes.is_empty() {
            return notes;
        }

        for text in deciding.iter().cloned().map(CommentText::Rule) {
            let variants = self.variants_with(&|beat| beat.comment.as_ref() == Some(&text));
            let mut said = earlier.iter().flat_map(|stop| &stop.comments);
            if !variants.is_empty() && said.all(|comment| comment.text != text) {
                return vec![StopComment { variants, text }];
            }
        }

        let mut causes = self.comments_of(BeatKind::is_harm);
        causes.truncate(1);
        causes
    }

    /// Returns each comment of some kinds of beats once, with the variants that have it.
    fn comments_of(&self, is_wanted: fn(BeatKind) -> bool) -> Vec<StopComment> {
        let mut comments: Vec<StopComment> = Vec::new();
        for VariantBeat { beat, .. } in &self.beats {
            if is_wanted(beat.kind)
                && let Some(text) = &beat.comment
                && comments.iter().all(|it| it.text != *text)
            {
                comments.push(StopComment {
                    variants: self.variants_with(&|it| it.comment.as_ref() == Some(text)),
                    text: text.clone(),
                });
            }
        }
        comments
    }

    fn variants_with(&self, is_wanted: &dyn Fn(&Beat) -> bool) -> Vec<usize> {
        let wanted = self.beats.iter().filter(|it| is_wanted(&it.beat));
        let variants: FlatSet<usize> = wanted.map(|it| it.variant).collect();
        variants.into_iter().collect()
    }
}
