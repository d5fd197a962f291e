//! Reads the limits and the assumptions of a verdict from a simulation.

use super::{AssumptionKind, SnapshotDate, Verdict};
use crate::base::credentials::{TextKind, masked};
use crate::node::agent::is_well_known;
use crate::run::report::problems::{self, Problem};
use crate::run::report::{engine_bugs, races, routes};
use crate::run::scenario::{Expectation, ParsedScenario};
use crate::run::simulation::Simulation;
use crate::shell::is_inert_system_file;
use crate::state::context::{Context, GapKind};
use crate::state::observed::INFO;
use crate::state::registry::{assumed_version, doubts, image_of, uses_well_known};

impl Verdict {
    /// Returns the verdict on a simulation, with its limits and assumptions. Each problem in
    /// `failures` fails it.
    pub(crate) fn of<'p>(
        simulation: &Simulation,
        failures: impl IntoIterator<Item = &'p Problem>,
    ) -> Self {
        let mut verdict = Self {
            races: races::deciding(&simulation.swarm().kernel),
            ..Self::empty()
        };
        verdict.add_problems(failures);
        verdict.note_snapshot(&simulation.swarm().kernel);
        if let Some((at, why)) = simulation.over_budget() {
            verdict.abort(format!("what happens after {at}: {why}"));
        }
        let context = &simulation.swarm().kernel;
        for why in context.untried_changes() {
            verdict.abort(why);
        }
        verdict.cut_short.extend(context.idle_removals());
        verdict.assume(
            AssumptionKind::Variants,
            context.unplayed_variants.iter().cloned(),
        );
        let written = context
            .client
            .changed_paths()
            .filter(|it| is_inert_system_file(it));
        verdict.assume(AssumptionKind::SystemFile, written.map(str::to_owned));
        let specs = context.store.services().map(|service| &service.spec.task);
        let unknown = specs.filter(|spec| {
            spec.container.command.is_empty()
                && spec.container.args.is_empty()
                && !is_well_known(spec)
                && image_of(&context.settings, spec).is_none()
        });
        verdict.assume(
            AssumptionKind::Image,
            unknown.map(|spec| spec.container.image.clone()),
        );
        let services = context.store.services();
        let idle_spreads = services.flat_map(|it| simulation.swarm().idle_spreads(it));
        verdict.assume(
            AssumptionKind::IdleSpread,
            idle_spreads.map(|it| it.to_string()),
        );
        let versions = context
            .store
            .services()
            .filter_map(|it| assumed_version(it));
        verdict.assume(AssumptionKind::ImageVersion, versions);
        if !uses_well_known(&context.settings) {
            let doubts = context.store.services().flat_map(|it| doubts(context, it));
            verdict.assume(
                AssumptionKind::WellKnownImage,
                doubts.map(|doubt| doubt.to_string()),
            );
        }
        for (kind, subject, _, details) in context.gaps.iter().filter(|it| it.0 != GapKind::Route) {
            if let Some(kind) = AssumptionKind::of_gap(kind) {
                let details: Vec<String> = details
                    .iter()
                    .map(|it| masked(&context.mask.text(it), TextKind::Setting))
                    .collect();
                verdict.assume(kind, [format!("{subject} ({})", details.join(", "))]);
            }
        }
        verdict.assume(
            AssumptionKind::Route,
            routes::route_assumptions(simulation.swarm()),
        );
        verdict.assume(
            AssumptionKind::EngineBug,
            engine_bugs::assumed_absent(context),
        );
        verdict
    }

    /// Adds the known bugs of engines that concern the services with which a scenario starts.
    pub(crate) fn note_engine_bugs(&mut self, scenario: &ParsedScenario) {
        self.engine_bugs = engine_bugs::exposures(scenario);
    }

    /// Adds the date of an imported snapshot, and assumptions for what the snapshot does not show.
    fn note_snapshot(&mut self, context: &Context) {
        let observed = &context.observed;
        self.snapshot = observed.taken.map(|it| SnapshotDate {
            unix_s: it.unix_s,
            is_exact: it.is_exact,
        });
        self.assume(AssumptionKind::LeftOut, observed.left_out.iter().cloned());
        self.assume(
            AssumptionKind::Unread,
            observed.unread.iter().filter(|it| *it != INFO).cloned(),
        );
        self.assume(
            AssumptionKind::Settings,
            observed
                .unread
                .iter()
                .filter(|it| *it == INFO)
                .map(|_| "no autolock".to_owned()),
        );
        self.assume(
            AssumptionKind::Unfinished,
            observed.unfinished.iter().cloned(),
        );
        let failing = observed
            .failures
            .iter()
            .filter(|it| !it.error.is_empty())
            .filter_map(|it| context.store.service(it.service));
        self.assume(
            AssumptionKind::Failing,
            failing.map(|it| it.name().to_owned()),
        );
    }

    /// Returns the verdict on a simulated operation, such as a deployment, that led from `cluster`
    /// to `end`. The verdict fails if any command failed during the set-up, because the result
    /// would be about a different cluster. `expectations` come from the scenario, and are listed as
    /// not checked.
    pub(crate) fn of_rehearsal(
        cluster: &Simulation,
        end: &Simulation,
        expectations: &[Expectation],
    ) -> Self {
        let setup = problems::of_commands(cluster);
        let mut verdict = Self::of(end, setup.iter().chain(&problems::of_containers(end)));
        let claims = expectations
            .iter()
            .map(|it| it.claim.message().masked(end.mask()).to_string());
        verdict.assume(AssumptionKind::Expectations, claims);
        verdict.setup = setup.iter().map(ToString::to_string).collect();
        verdict
    }
}
