//! Laws of the time that a check saves: it has the same result without that.

use std::cell::{Cell, RefCell};
use std::convert::Infallible;
use std::fmt::Write as _;

use proptest::collection::vec;
use proptest::prelude::*;
use serde_json::{Value, json};
use swarmlab_core::internal::batch::{Batch, BatchInput};
use swarmlab_core::internal::check::{
    CaseBatch, CheckPlayer, Extent, ReportRequest, Search, SearchReport, conclude,
};
use swarmlab_core::internal::project::{StackProject, StackReview};
use swarmlab_core::internal::report::document::DocumentPart;
use swarmlab_core::internal::report::verdict::Verdict;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{Budget, RunOptions};

use crate::premise::{assert_premise, cases};

/// The workers, two in each zone.
const WORKERS: [&str; 4] = ["a1", "a2", "b1", "b2"];

/// Asks for the fixes of a check, and notes what the check does for them.
struct NotingRequest<'r> {
    scenario: &'r ParsedScenario,
    review: &'r StackReview<'r>,
    /// Whether every run is played, also once the check has no use for more.
    plays_all: bool,
    has_skipped_runs: Cell<bool>,
    /// The parts of the report that the check has shown before it had any fix.
    opening: RefCell<Option<Vec<DocumentPart>>>,
}

fn opening_of(findings: &impl SearchReport) -> Vec<DocumentPart> {
    let mut parts = findings.to_overview("", Extent::SHORT, None).parts;
    parts.truncate(findings.opening_length());
    parts
}

impl ReportRequest for NotingRequest<'_> {
    type Error = Infallible;

    fn tries_remedies(&self) -> bool {
        true
    }

    fn goes_on(&self, _: usize, _: usize) -> bool {
        assert!(self.opening.borrow().is_some(), "the answer comes first");
        true
    }

    fn review(&self, verdict: &mut Verdict) -> Result<(), Infallible> {
        self.review.judge_with_lint(verdict, self.scenario);
        Ok(())
    }

    fn show_answer(&self, findings: &impl SearchReport) -> Result<(), Infallible> {
        self.opening.replace(Some(opening_of(findings)));
        Ok(())
    }

    fn play_batch<B: Batch>(&self, batch: &B, on_run: &mut dyn FnMut(B::Summary) -> bool) {
        let mut player = B::Player::default();
        for number in 0..batch.run_count() {
            let goes_on = on_run(batch.play(&mut player, number, None).expect("a valid run"));
            if !goes_on && !self.plays_all {
                self.has_skipped_runs.set(true);
                return;
            }
        }
    }
}

/// Returns a cluster whose services have a task on each of the workers with these indexes. Without
/// `is_imported`, its steps create them with as many replicas.
fn cluster(services: &[Vec<usize>], is_imported: bool) -> String {
    let mut text =
        "cluster:\n  nodes:\n  - {name: m, role: manager, availability: drain}\n".to_owned();
    for name in WORKERS {
        let _ = writeln!(
            text,
            "  - {{name: {name}, labels: {{zone: {}}}}}",
            &name[..1]
        );
    }

    let mut specs = String::new();
    let mut tasks = String::new();
    let mut steps = String::new();
    for (index, places) in services.iter().enumerate() {
        let replicas = places.len();
        let nodes: Vec<&str> = places.iter().map(|&it| WORKERS[it]).collect();
        let _ = writeln!(
            specs,
            "  - {{Name: s{index}, Mode: {{Replicated: {{Replicas: {replicas}}}}}, \
             TaskTemplate: {{ContainerSpec: {{Image: nginx}}}}}}"
        );
        let _ = writeln!(tasks, "    s{index}: [{}]", nodes.join(", "));
        let _ = writeln!(
            steps,
            "- run: docker service create -d --name s{index} --replicas {replicas} nginx"
        );
    }

    if is_imported {
        format!("{text}  services:\n{specs}  tasks:\n{tasks}")
    } else {
        format!("{text}steps:\n{steps}")
    }
}

/// The fixes of a check that stops at a failing fix, and of one that plays all its runs.
struct FixesBothWays {
    quick: Value,
    thorough: Value,
    has_skipped_runs: bool,
}

impl FixesBothWays {
    /// Also asserts that both checks have the same answer, which they show before their fixes.
    fn of(text: &str, search: &Search) -> Self {
        let (scenario, _) = ParsedScenario::parse(text).expect("a valid scenario");
        let batch = CaseBatch::prepare(&BatchInput::default(), &scenario, search, "", Budget::RUN);
        let batch = batch.expect("a valid scenario");
        let mut player = CheckPlayer::default();
        let results: Vec<_> = (0..batch.run_count())
            .map(|number| batch.play(&mut player, number, None).expect("a valid run"))
            .collect();

        let project = StackProject::default();
        let review = project
            .review(&scenario, &RunOptions::default())
            .expect("a valid scenario");
        let conclude_check = |plays_all| {
            let request = NotingRequest {
                scenario: &scenario,
                review: &review,
                plays_all,
                has_skipped_runs: Cell::new(false),
                opening: RefCell::new(None),
            };
            let Ok(findings) = conclude(&batch, &results, &request);
            assert_eq!(
                request.opening.take(),
                Some(opening_of(&findings)),
                "{text}"
            );
            (findings, request.has_skipped_runs.get())
        };

        let (quick, has_skipped_runs) = conclude_check(false);
        let (thorough, _) = conclude_check(true);
        assert_eq!(opening_of(&quick), opening_of(&thorough), "{text}");
        let [quick, thorough] =
            [quick, thorough].map(|it| json!(it.verdict)["fixes"]["fixes"].take());
        Self {
            quick,
            thorough,
            has_skipped_runs,
        }
    }
}

proptest! {
    #![proptest_config(cases(8))]

    #[test]
    fn a_check_has_the_same_answer_and_fixes_if_it_plays_every_run_of_a_failing_fix(
        services in vec(vec(0..WORKERS.len(), 1..4), 2..4),
        is_imported: bool,
    ) {
        let text = cluster(&services, is_imported);
        let mut fixes = FixesBothWays::of(&text, &Search::default().with_runs(150));
        assert_premise!(fixes.has_skipped_runs);

        // The two ways can test a change beside different other changes, and so with different
        // samples. One sample of so few runs may miss the placement in which the change fails.
        if fixes.quick != fixes.thorough {
            fixes = FixesBothWays::of(&text, &Search::default());
        }
        prop_assert_eq!(fixes.quick, fixes.thorough, "{}", text);
    }

    #[test]
    fn a_run_has_the_same_record_if_its_player_has_gone_back_in_time(
        services in vec(vec(0..WORKERS.len(), 1..4), 2..4),
        updated_at_s in 5..30,
    ) {
        let update = format!("- {{at: {updated_at_s}s, run: docker service update -d --force s0}}");
        let text = cluster(&services, false) + &update;
        let (scenario, _) = ParsedScenario::parse(&text).expect("a valid scenario");
        let search = Search::default().with_runs(100);
        let batch = CaseBatch::prepare(&BatchInput::default(), &scenario, &search, "", Budget::RUN);
        let batch = batch.expect("a valid scenario");
        let record_of = |player: &mut CheckPlayer, number| {
            let mut record = String::new();
            batch.play(player, number, Some(&mut record)).expect("a valid run");
            record
        };

        // The runs are numbered by the time of their failure.
        let mut player = CheckPlayer::default();
        for number in (0..batch.run_count()).rev() {
            let of_new_player = record_of(&mut CheckPlayer::default(), number);
            prop_assert_eq!(record_of(&mut player, number), of_new_player, "{}", text);
        }
    }
}
