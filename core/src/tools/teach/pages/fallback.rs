//! Keeps the pages of earlier releases working.
//!
//! A page that fails with today's machines and timing, and passes with those of an earlier release,
//! is played that way. Only a run can tell, because a page does not name its release.

use super::cluster::{self, ClusterRules};
use super::{BlockFailure, BlockRun, MarkdownPage, content, draft, waits};
use crate::run::console::{Console, course_beginning};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Budget;
use crate::state::message::{Message, page};

/// The budget of each run for which a reader waits before the page opens.
const READER_BUDGET: Budget = Budget::new(1_000_000, 128 << 20);

/// Runs the blocks of a page in a console, as [`MarkdownPage::play`] does.
type PlayBlocks<'p> = &'p dyn Fn(&MarkdownPage, &mut Console) -> Vec<BlockRun>;

/// A page with the result of running it.
#[derive(Debug)]
#[non_exhaustive]
pub struct PlayedPage {
    /// The page, with the machines and the timing that it was played with.
    pub page: MarkdownPage,
    /// The console before the first block.
    pub start: Console,
    /// The session after the last block.
    pub session: ParsedScenario,
    /// The result of each block.
    pub runs: Vec<BlockRun>,
}

impl PlayedPage {
    fn new(page: MarkdownPage, start: Console, play: PlayBlocks<'_>) -> Self {
        let mut console = start.clone();
        let runs = play(&page, &mut console);
        Self {
            page,
            start,
            session: console.saved(),
            runs,
        }
    }

    fn fails(&self) -> bool {
        self.runs.iter().any(|run| run.failure.is_some())
    }

    fn is_over_budget(&self) -> bool {
        self.runs
            .iter()
            .any(|run| matches!(run.failure, Some(BlockFailure::OverBudget(_))))
    }

    fn warning_count(&self) -> usize {
        self.runs.iter().map(|run| run.warnings.len()).sum()
    }

    fn is_better_than(&self, other: &Self) -> bool {
        !self.fails() && (other.fails() || self.warning_count() < other.warning_count())
    }

    /// Returns the variants of the page to try after this run has failed or warned, the latest
    /// release first. Without the page's `text`, all of them keep today's machines.
    fn earlier_readings(&self, text: Option<&str>) -> Vec<MarkdownPage> {
        let machines = text
            .and_then(|text| EarlierMachines::read(&self.page, text))
            .unwrap_or_default();

        let mut readings = Vec::from_iter(machines.without_constrained_machine());
        if self.may_need_earlier_timing() {
            let of_0_4 = machines.of_0_4.unwrap_or_else(|| self.page.clone());
            readings.push(without_inferred_waits(of_0_4, page::as_in_0_4()));
            if let Some(of_0_3) = machines.of_0_3 {
                readings.push(without_inferred_waits(of_0_3, page::as_in_0_3()));
            }
        }
        readings
    }

    /// Whether the page may have failed because it was written for version 0.3 or 0.4.
    fn may_need_earlier_timing(&self) -> bool {
        // Exact blocks are newer than these releases. A run that has used up its budget shows
        // nothing about the page, and is too costly to repeat.
        let has_exact_block = self.page.blocks.iter().any(|block| block.is_exact);
        self.fails() && !self.is_over_budget() && !has_exact_block
    }
}

/// Gives a page the timing of versions 0.3 and 0.4, with a `note` that tells the reader so.
fn without_inferred_waits(mut reading: MarkdownPage, note: Message) -> MarkdownPage {
    reading.blocks.iter_mut().for_each(waits::remove_inferred);
    reading.fallback = Some(note);
    reading
}

/// A page on the machines of earlier releases, where those differ from today's.
#[derive(Default)]
struct EarlierMachines {
    /// The page on the machines that are inferred without regard to its promotions.
    of_0_4: Option<MarkdownPage>,
    /// The page on the default cluster.
    of_0_3: Option<MarkdownPage>,
    /// Whether only a constraint such as `node.hostname==gpu1` names one of today's machines.
    has_constrained_machine: bool,
}

impl EarlierMachines {
    fn read(today: &MarkdownPage, text: &str) -> Option<Self> {
        if !today.is_cluster_inferred {
            return None;
        }

        let body = text.trim_start_matches('\u{feff}');
        let mut drafts = content::read(body, false).ok()?.blocks;
        draft::read(&mut drafts).ok()?;

        let infer = |rules| cluster::infer(&drafts, text, rules).unwrap_or_else(course_beginning);
        let read_on = |scenario: String| {
            if scenario == today.scenario {
                return None;
            }
            MarkdownPage::parse_stored(text, Some(&scenario)).ok()
        };

        Some(Self {
            of_0_4: read_on(infer(ClusterRules::WithoutPromotions)),
            of_0_3: read_on(course_beginning()),
            has_constrained_machine: infer(ClusterRules::WithoutConstraints) != today.scenario,
        })
    }

    /// Returns the page on the default cluster, if one of today's machines was inferred only from a
    /// constraint. The author may want to show a constraint that no node meets.
    ///
    /// Version 0.5 tried this even after a mere warning. So does this one, so that the pages which
    /// passed then keep their output.
    fn without_constrained_machine(&self) -> Option<MarkdownPage> {
        if !self.has_constrained_machine {
            return None;
        }

        let mut reading = self.of_0_3.clone()?;
        reading.fallback = Some(page::without_constrained_machine());
        Some(reading)
    }
}

impl MarkdownPage {
    /// Plays the page from `start`. If it fails, and passes with the machines and the timing of an
    /// earlier release, returns that run instead, whose page has a [`Self::fallback`].
    ///
    /// Other machines are inferred from the page's `text`, and `start_on` starts their scenario.
    /// Without a text the machines stay, as they must for the stored commands of a reader.
    pub fn play_with_fallback(
        self,
        text: Option<&str>,
        start: Console,
        start_on: &dyn Fn(&str) -> Option<Console>,
        play: PlayBlocks<'_>,
    ) -> PlayedPage {
        let today = PlayedPage::new(self, start, play);
        if !today.fails() && today.warning_count() == 0 {
            return today;
        }

        for reading in today.earlier_readings(text) {
            let start = if reading.scenario == today.page.scenario {
                Some(today.start.clone())
            } else {
                start_on(&reading.scenario)
            };
            let Some(start) = start else { continue };

            let earlier = PlayedPage::new(reading, start, play);
            if earlier.is_better_than(&today) {
                return earlier;
            }
        }
        today
    }

    /// Returns the page that [`Self::play_with_fallback`] chooses, for a reader who runs its blocks
    /// one by one. `yaml` is the page's scenario, or that of its example.
    #[must_use]
    pub fn for_reader(self, text: Option<&str>, yaml: &str) -> Self {
        let start_on = |yaml: &str| {
            let (scenario, _) = ParsedScenario::parse(yaml).ok()?;
            Console::start(scenario, READER_BUDGET).ok()
        };
        let play = |page: &Self, console: &mut Console| page.play(console, &mut |_, _| Ok(()));

        match start_on(yaml) {
            Some(start) => self.play_with_fallback(text, start, &start_on, &play).page,
            None => self,
        }
    }
}
