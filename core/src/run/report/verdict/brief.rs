//! The short report. It explains the worst findings with their causes and remedies, gives other
//! notable ones a line each, and ends with a line that counts what only `--all` shows.

use super::ranking::WORST_COUNT;
use super::{Assumption, AssumptionKind, Certainty, CertaintyKind, Verdict};
use crate::base::collections::FlatSet;
use crate::run::cause::CauseChain;
use crate::run::report::document::{Document, DocumentPart, ListItem, Rating, code_of, text};
use crate::run::report::finding::{FindingKind, FindingSeverity, RatedFinding, untested};
use crate::state::message::listed;

/// The line limit of a short report, wrapped at `WIDTH`. To fit it, the report explains fewer
/// findings, but at least one. Lines of code to copy do not count.
const LINE_COUNT_MAX: usize = 40;
const WIDTH: usize = 100;
/// The lines reserved for the CLI, which appends a command that accepts the failing findings as
/// trade-offs.
const OFFER_LINE_COUNT: usize = 3;
/// The most names of variables or services in a line.
const NAME_COUNT_MAX: usize = 12;

/// The assumptions that even the short report spells out, because they mean that the simulated
/// input may not be what the user thinks.
const NEVER_FOLDED: &[AssumptionKind] = &[
    AssumptionKind::NeverPlaced,
    AssumptionKind::ImageVersion,
    AssumptionKind::WellKnownImage,
    AssumptionKind::MadeUpVariable,
    AssumptionKind::Variable,
    AssumptionKind::Dollar,
    AssumptionKind::StandIn,
    AssumptionKind::OtherFiles,
    AssumptionKind::ComposeFiles,
    AssumptionKind::Unsearched,
    AssumptionKind::Unstated,
    AssumptionKind::Route,
    AssumptionKind::OneOff,
    AssumptionKind::LeftOut,
    AssumptionKind::Variants,
    AssumptionKind::Superseded,
    AssumptionKind::DeployOrder,
];

impl Verdict {
    /// Inserts the worst findings at the start of a document that has been through
    /// [`Self::append_to`].
    pub(crate) fn with_worst_first(&self, mut document: Document) -> Document {
        let (items, _) = self.items(WORST_COUNT, true);
        self.conclude(&mut document, &items);
        self.drop_repetitions(&mut document);
        document.parts.splice(..0, self.opening(items));
        // If the command passes, turn failing test cases into warnings. That includes those of a
        // requirement whose violation is intended.
        for case in document.cases.iter_mut().filter(|_| self.passes) {
            case.verdict = case.verdict.min(Rating::Warning);
        }
        document
    }

    /// Removes from a document the findings, counterexamples and tested fixes that its opening
    /// explains, and each section that has nothing else.
    fn drop_repetitions(&self, document: &mut Document) {
        let explained = self.ranked().into_iter().map(|it| it[0]);
        let explained: Vec<_> = explained
            .filter(|it| it.is_explained_in_full())
            .map(|it| (it.item(), [it.trial_lines(), it.counterexample_lines()]))
            .collect();
        let is_new = |item: &mut ListItem| {
            if explained.iter().any(|(own, _)| own == item) {
                return false;
            }
            let had_details = !item.details.is_empty();
            let passages = explained.iter().flat_map(|(_, passages)| passages);
            for passage in passages.filter(|it| !it.is_empty()) {
                if let Some(at) = item
                    .details
                    .windows(passage.len())
                    .position(|it| it == passage)
                {
                    item.details.drain(at..at + passage.len());
                }
            }
            !had_details || !item.details.is_empty()
        };
        for mut part in std::mem::take(&mut document.parts) {
            if let DocumentPart::List(items) = &mut part {
                items.retain_mut(is_new);
                if items.is_empty() {
                    (document.parts).pop_if(|it| matches!(it, DocumentPart::Heading(_)));
                    continue;
                }
            }
            document.parts.push(part);
        }
    }

    /// Returns the short form of a document that has been through [`Self::append_to`]. `own`
    /// returns the command-specific parts to keep, in a more compact form if its argument is true.
    pub(crate) fn folded(
        &self,
        mut document: Document,
        own: &dyn Fn(bool) -> Vec<DocumentPart>,
    ) -> Document {
        let reserved = if self.fails_only_for_trade_offs() {
            OFFER_LINE_COUNT
        } else {
            0
        };
        let headline = (document.headline.clone(), document.verdict);
        for (count, is_tight) in [
            (WORST_COUNT, false),
            (WORST_COUNT, true),
            (2, true),
            (1, true),
        ] {
            let (items, hidden_count) = self.items(count, false);
            let code = items
                .iter()
                .flat_map(|it| &it.details)
                .filter_map(|it| code_of(it));
            let allowed = LINE_COUNT_MAX - reserved + code.flat_map(str::lines).count();
            (document.headline, document.verdict) = headline.clone();
            self.conclude(&mut document, &items);
            document.parts = self.opening(items);
            if self.is_passed_search() {
                let assumptions = self.unusual_assumptions().map(ListItem::new).collect();
                document.parts.splice(..0, self.held_under(assumptions));
            }
            document.parts.extend(own(is_tight));
            document
                .parts
                .push(DocumentPart::List(self.notes(hidden_count)));
            if text(&document, WIDTH).lines().count() <= allowed {
                break;
            }
        }
        document
    }

    /// Sets the headline and the rating of the document. If a search has findings, its headline
    /// counts the failures and warnings in `items`. Otherwise the headline is kept, and a serious
    /// finding is appended if there is one.
    fn conclude(&self, document: &mut Document, items: &[ListItem]) {
        let count = |rating| items.iter().filter(|it| it.verdict == Some(rating)).count();
        let (failing, warnings) = (count(Rating::Bad), count(Rating::Warning));
        match self.certainty {
            Some(certainty)
                if certainty.kind != CertaintyKind::NotDecided
                    && (failing > 0 || !self.findings.is_empty()) =>
            {
                let start = match failing {
                    0 => "The check passes".to_owned(),
                    1 => "1 finding fails the check".to_owned(),
                    _ => format!("{failing} findings fail the check"),
                };
                let with = match (failing, warnings) {
                    (_, 0) => String::new(),
                    (0, _) => format!(" with {}", counted(warnings, "warning")),
                    (_, 1) => ", and 1 is a warning".to_owned(),
                    _ => format!(", and {warnings} are warnings"),
                };
                // A check also passes if its broken requirements are accepted or intended.
                let is_any_broken = self.findings.iter().any(|it| it.requirement_word.is_some());
                document.headline = match failing {
                    0 if !is_any_broken => {
                        format!("{start}{with}. No requirement broke {certainty}.")
                    }
                    _ if self.error_count() > 0 => format!("{start}{with}."),
                    _ => format!("{start}{with}. The search played {}.", certainty.played()),
                };
                if warnings > 0 {
                    document.verdict = document.verdict.max(Rating::Warning);
                }
            }
            _ if let Some(worst) = self.headline_finding(document.verdict) => {
                if !document.headline.contains(&worst.text) {
                    document.headline = format!(
                        "{}. But {}.",
                        document.headline.trim_end_matches('.'),
                        worst.text
                    );
                }
                document.verdict = Rating::Warning;
            }
            _ => {}
        }
    }

    /// Returns a finding that is so serious that a headline with `rating` would be misleading
    /// without it.
    fn headline_finding(&self, rating: Rating) -> Option<&RatedFinding> {
        use FindingKind as Kind;
        self.ranked()
            .iter()
            .map(|it| it[0])
            .find(|it| match it.kind {
                Kind::Exits | Kind::SharedData | Kind::NoNode | Kind::LargeMachine => {
                    rating != Rating::Bad
                }
                Kind::Requests | Kind::Route | Kind::TwoWriters => rating == Rating::Good,
                _ => rating == Rating::Good && it.severity >= FindingSeverity::High && !it.is_old(),
            })
    }

    fn opening(&self, items: Vec<ListItem>) -> Vec<DocumentPart> {
        let cluster = self
            .assumed
            .iter()
            .filter(|it| it.is(AssumptionKind::Cluster))
            .flat_map(|it| &it.subjects);
        let cluster =
            cluster.map(|it| DocumentPart::Paragraph(format!("Generated cluster: {it}.")));
        cluster
            .chain((!items.is_empty()).then_some(DocumentPart::List(items)))
            .collect()
    }

    /// Returns list items for the errors and findings, and the number of minor findings left out.
    /// Of the notable findings, the first `explained_count` are explained, or all of them if
    /// `shows_all`.
    fn items(&self, explained_count: usize, shows_all: bool) -> (Vec<ListItem>, usize) {
        let mut items = self.error_items();
        let (mut hidden_count, mut fixes, mut remarks) = (0, FlatSet::new(), Vec::new());
        for (index, group) in self.ranked().iter().enumerate() {
            let first = group[0];
            let is_explained = if shows_all {
                first.is_explained_in_full()
            } else {
                index < explained_count && first.is_notable()
            };
            if is_explained
                || first.fails
                || first.needs_slow_node
                || first.is_notable() && first.severity > FindingSeverity::Low
            {
                let fix = first
                    .review
                    .as_ref()
                    .and_then(|it| it.change.as_ref())
                    .filter(|_| is_explained);
                let mut item = item_of(
                    group,
                    is_explained,
                    fix.is_some_and(|it| !fixes.insert(&it.what)),
                );
                item.details.extend(self.entry_lines(group));
                items.push(item);
            } else if let (FindingKind::Exits, Some(remedy)) = (first.kind, &first.remedy) {
                remarks.push(ListItem::new(format!("Note: {}. So {remedy}.", first.text)));
            } else if !shows_all && first.kind.is_remark() && !first.is_intended() {
                remarks.push(ListItem::new(format!("Note: {}.", first.text)));
            } else {
                hidden_count += 1;
            }
        }
        items.extend(
            [true, false]
                .into_iter()
                .filter_map(|fails| self.single_points_of_failure(fails)),
        );
        let stale = self.stale.iter().map(|id| {
            format!("The accepted entry {id} is stale. Remove it if its finding is fixed.")
        });
        items.extend(stale.map(|it| ListItem::judged(Rating::Warning, it)));
        items.append(&mut remarks);
        (items, hidden_count)
    }

    /// Returns the lines that help to maintain the file of accepted findings: the ID and severity
    /// of each finding that fails, or whose entry has an owner, ticket or expiry date. Returns none
    /// unless [`Self::gate`] was called.
    fn entry_lines(&self, findings: &[&RatedFinding]) -> Vec<String> {
        let failing = findings
            .iter()
            .filter(|it| self.is_gated && (it.fails || it.acceptance.is_some()));
        let line = |it: &&RatedFinding| {
            let expiry = it.acceptance.as_ref().map(|it| format!(", {}", it.line()));
            format!(
                "ID: {} ({}){}",
                it.id,
                it.severity,
                expiry.unwrap_or_default()
            )
        };
        failing.map(line).collect()
    }

    /// Returns one list item that sums up the single points of failure. `fails` selects either the
    /// services that fail the verdict or the services that only get a warning.
    fn single_points_of_failure(&self, fails: bool) -> Option<ListItem> {
        let obvious = || {
            self.findings
                .iter()
                .filter(|it| it.accepted.is_none() && it.is_obvious())
        };
        let failing: FlatSet<_> = obvious()
            .filter(|it| it.fails)
            .map(RatedFinding::service)
            .collect();
        let accepted = self
            .findings
            .iter()
            .filter(|it| it.accepted.is_some() && it.is_obvious());
        let accepted: FlatSet<_> = accepted.map(RatedFinding::service).collect();
        let all = obvious().filter(|it| {
            failing.contains(&it.service()) == fails && (fails || !accepted.contains(&it.service()))
        });
        let all: Vec<&RatedFinding> = all.collect();
        let scalable = all
            .iter()
            .filter(|it| fails && it.review.as_ref().is_some_and(|it| it.may_scale));
        let scalable: FlatSet<&str> = scalable.filter_map(|it| it.service()).collect();
        let scalable: Vec<&str> = scalable.into_iter().collect();
        let hint = (!scalable.is_empty()).then(|| {
            untested(format_args!(
                "set `replicas: 2` for {}, if two tasks may run at once",
                named(&scalable)
            ))
        });
        let services = |kinds: &[FindingKind]| {
            let names: FlatSet<&str> = all
                .iter()
                .filter(|it| kinds.contains(&it.kind))
                .filter_map(|it| it.service())
                .collect();
            (names.len(), named(&names.into_iter().collect::<Vec<_>>()))
        };
        let (count, names) = services(FindingKind::ALL);
        let mut text = match count {
            0 => return None,
            1 => format!("{names} is a single point of failure. It is down when its node fails."),
            _ => format!("{names} are single points of failure. Each is down when its node fails."),
        };
        for (kind, start, end) in [
            (FindingKind::UpdateGap, "Each update of", "drops requests."),
            (
                FindingKind::RunsTwice,
                "If a node is cut off,",
                "can run twice.",
            ),
            (
                FindingKind::TwoWriters,
                "The old and the new task of",
                "can write to the same volume, as when a node comes back.",
            ),
        ] {
            if let (own_count @ 1.., names) = services(&[kind]) {
                let names = if own_count == count && count > 1 {
                    "any of them"
                } else {
                    &names
                };
                text = format!("{text} {start} {names} {end}");
            }
        }
        Some(
            ListItem::judged(if fails { Rating::Bad } else { Rating::Warning }, text)
                .with(hint)
                .with(self.entry_lines(&all)),
        )
    }

    /// Whether even the short report spells out an assumption.
    fn is_unusual(&self, assumption: &Assumption) -> bool {
        // The directed runs assume that at most one worker keeps picking a lost manager. That
        // limits what "every placement" covers.
        let is_exhaustive = self
            .certainty
            .is_some_and(|it| it.kind == CertaintyKind::EveryChoice);
        is_exhaustive && assumption.is(AssumptionKind::Straggler)
            || NEVER_FOLDED.iter().any(|&kind| assumption.is(kind))
    }

    fn unusual_assumptions(&self) -> impl Iterator<Item = String> {
        self.assumed
            .iter()
            .filter(|it| self.is_unusual(it))
            .map(|it| format!("Assumed: {}", with_all_names(it)))
    }

    /// Returns the closing notes of the short report: open questions, unusual assumptions, and a
    /// line that counts what only `--all` shows.
    fn notes(&self, hidden_count: usize) -> Vec<ListItem> {
        let mut lines = Vec::from_iter(self.snapshot.map(|it| format!("{it}.")));
        // Skip the note that only a sample of placements and timings was tested, because the
        // headline says so.
        let sample = self.certainty.and_then(Certainty::unknown);
        let mut unknown = self
            .cut_short
            .iter()
            .filter(|it| Some(it.as_str()) != sample);
        let shown_count = if self.is_aborted { usize::MAX } else { 2 };
        lines.extend(
            unknown
                .by_ref()
                .take(shown_count)
                .map(|it| format!("Not known: {it}")),
        );
        lines.extend(
            self.races
                .first()
                .map(|it| format!("Decided by a race: {it}")),
        );
        if !self.is_passed_search() {
            lines.extend(self.unusual_assumptions());
        }

        let routine = self
            .assumed
            .iter()
            .filter(|it| !it.is(AssumptionKind::Cluster) && !self.is_unusual(it));
        let accepted: FlatSet<_> = self
            .findings
            .iter()
            .filter(|it| it.accepted.is_some())
            .map(RatedFinding::weakness)
            .collect();
        let folded = [
            (hidden_count, "minor finding"),
            (accepted.len(), "accepted finding"),
            (routine.count(), "routine assumption"),
            (
                unknown.count() + self.unfollowed.len() + self.races.len().saturating_sub(1),
                "open question",
            ),
            (self.engine_bugs.len(), "known engine bug"),
        ];
        let folded: Vec<String> = folded
            .iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, what)| counted(*count, what))
            .collect();
        lines.push(match folded.len() {
            0 => "`--all` shows the whole report.".to_owned(),
            _ => format!("`--all` shows the whole report, with {}.", named(&folded)),
        });
        lines.into_iter().map(ListItem::new).collect()
    }
}

impl RatedFinding {
    /// Whether the whole report on stack files explains this finding in its opening.
    fn is_explained_in_full(&self) -> bool {
        self.is_notable() || self.place.is_some()
    }

    /// Returns the text of the finding, prefixed with `file:line: ` if its position in a stack file
    /// is known.
    pub(crate) fn placed_text(&self) -> String {
        let place = self
            .review
            .as_ref()
            .and_then(|it| it.file.as_ref().zip(it.line));
        place
            .map(|(file, line)| format!("{file}:{line}: "))
            .unwrap_or_default()
            + &self.text
    }
}

fn counted(count: usize, what: &str) -> String {
    format!("{count} {what}{}", if count == 1 { "" } else { "s" })
}

/// Joins names as `a, b and c`. A long list is cut off, and ends with `and 3 more`.
pub(crate) fn named(names: &[impl AsRef<str>]) -> String {
    let names: Vec<&str> = names.iter().map(AsRef::as_ref).collect();
    match names.len() {
        0 | 1 => names.concat(),
        count @ ..=NAME_COUNT_MAX => {
            format!("{} and {}", names[..count - 1].join(", "), names[count - 1])
        }
        count => format!(
            "{} and {} more",
            names[..NAME_COUNT_MAX].join(", "),
            count - NAME_COUNT_MAX
        ),
    }
}

/// Formats an assumption. Unset variables are listed, up to [`NAME_COUNT_MAX`], together with the
/// remedy, because the user has to set each of them.
fn with_all_names(one: &Assumption) -> String {
    if !one.is_of_variables() {
        return one.to_string();
    }
    let (names, others) = one
        .subjects
        .split_at(one.subjects.len().min(NAME_COUNT_MAX));
    let more = if others.is_empty() {
        String::new()
    } else {
        format!(" and {} more", others.len())
    };
    format!("{}: {}{more} → {}", one.what, names.join(", "), one.remedy)
}

/// Returns the list item for a group of similar findings. The item describes the first finding, and
/// names or counts the others.
fn item_of(group: &[&RatedFinding], is_explained: bool, is_fix_shown: bool) -> ListItem {
    let (one, review) = (
        group[0],
        group[0].review.as_deref().cloned().unwrap_or_default(),
    );
    let note = match review.odds {
        Some(_) if is_explained && !review.steps.is_empty() => String::new(),
        Some(odds) => format!(" That happened {odds}."),
        None if review.is_old => " The cluster has this already.".to_owned(),
        None => String::new(),
    };
    let others: Vec<&str> = group[1..]
        .iter()
        .map(|it| it.subject.name.as_str())
        .collect();
    let others = (!others.is_empty()).then(|| {
        let names = if is_explained || others.len() <= 2 {
            listed(&others)
        } else {
            format!("{} more", others.len())
        };
        format!(" The same was found for {names}.")
    });
    let item = ListItem::judged(
        one.rating(),
        format!("{}.{note}{}", one.placed_text(), others.unwrap_or_default()),
    );
    if !is_explained {
        return item.with(
            review
                .change
                .map(|_| "→ `--all` shows a tested fix.".to_owned()),
        );
    }
    let mut lines = review.steps;
    // The finding's text already names the failure or change that caused it. So list its causes
    // only if they add what the swarm waited for, or later events that no step of the scenario
    // caused.
    let says_more = |chain: &CauseChain| {
        !chain.parts.is_empty() || chain.triggers.iter().skip(1).any(|it| it.steps.is_empty())
    };
    if lines.is_empty() && one.cause.as_deref().is_none_or(says_more) {
        lines = one.cause_lines();
    }
    if let Some(fix) = review.change.as_ref().filter(|_| is_fix_shown) {
        return item
            .with(lines)
            .with([format!("→ The fix above ({}) removes this too.", fix.what)]);
    }
    lines.extend(one.trial_lines());
    lines.extend(one.untested_remedy().map(untested));
    item.with(lines)
}
