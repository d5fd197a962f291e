//! Reads the limits and the assumptions of a verdict from a simulation.

use super::{AssumptionKind, SnapshotDate, Verdict};
use crate::base::credentials::{TextKind, masked};
use crate::node::agent::is_well_known;
use crate::run::report::problems::{self, Problem};
use crate::run::report::{engine_bugs, races, routes};
use crate::run::scenario::{Expectation, ParsedScenario};
use crate::run::simulation::Simulation;
use crate::shell::is_inert_system_file;
use crate::state::context::{Context, GapKind, NotedGap};
use crate::state::model::TaskSpec;
use crate::state::observed::INFO;
use crate::state::registry::{assumed_version, doubts, image_of, memory_of};
use crate::swarm::Swarm;

impl Verdict {
    /// Returns the verdict on a simulation, with its limits and assumptions. Each problem in
    /// `failures` fails it, and so does a run that has reached no result.
    pub(crate) fn of<'p>(
        simulation: &Simulation,
        failures: impl IntoIterator<Item = &'p Problem>,
    ) -> Self {
        let swarm = simulation.swarm();
        let context = &swarm.kernel;
        let mut verdict = Self {
            races: races::deciding(context),
            snapshot: context.observed.taken.map(|taken| SnapshotDate {
                unix_s: taken.unix_s,
                is_exact: taken.is_exact,
            }),
            ..Self::empty()
        };
        verdict.add_problems(failures);
        verdict.note_open_questions(simulation);

        verdict.note_snapshot_assumptions(context);
        verdict.note_ignored_input(context);
        verdict.note_service_assumptions(swarm);
        verdict.note_gaps(swarm);
        verdict.assume(AssumptionKind::Uncounted, simulation.uncounted_tasks());
        verdict.assume(
            AssumptionKind::EngineBug,
            engine_bugs::assumed_absent(context),
        );
        verdict
    }

    /// Adds what the run has not found out. Aborts the verdict if the run has used up its budget,
    /// or if a change that a what-if asks for could not be made.
    fn note_open_questions(&mut self, simulation: &Simulation) {
        let context = &simulation.swarm().kernel;
        if let Some((at, why)) = simulation.over_budget() {
            self.abort(format!("what happens after {at}: {why}"));
        }
        for why in context.untried_changes() {
            self.abort(why);
        }

        // A change that removes an item which its service has never had only gets a note.
        self.cut_short.extend(context.idle_removals());
    }

    /// Adds assumptions for the input that has had no effect: the scenario's variants, and changes
    /// to system files that the simulator does not read.
    fn note_ignored_input(&mut self, context: &Context) {
        let variants = context.unplayed_variants.iter().cloned();
        self.assume(AssumptionKind::Variants, variants);

        let system_files = context
            .client
            .changed_paths()
            .filter(|path| is_inert_system_file(path));
        self.assume(AssumptionKind::SystemFile, system_files.map(str::to_owned));
    }

    /// Adds the assumptions about the images and the spread preferences of the services.
    fn note_service_assumptions(&mut self, swarm: &Swarm) {
        let context = &swarm.kernel;
        let store = &context.store;

        let unknown_images = store
            .services()
            .map(|service| &service.spec.task)
            .filter(|spec| has_unknown_behaviour(context, spec))
            .map(|spec| spec.container.image.clone());
        self.assume(AssumptionKind::Image, unknown_images);

        // Images without memory matter most where others compete with them for it.
        if context.tracks_memory {
            self.note_unstated_memory(context);
        }
        if context.images.has_lacked_registry {
            self.assume_in_general(AssumptionKind::LocalImages);
        }

        let idle_spreads = store
            .services()
            .flat_map(|service| swarm.idle_spreads(service))
            .map(|note| note.to_string());
        self.assume(AssumptionKind::IdleSpread, idle_spreads);

        let versions = store.services().filter_map(|it| assumed_version(it));
        self.assume(AssumptionKind::ImageVersion, versions);

        if !context.settings.uses_well_known_images {
            let likely_mistakes = store
                .services()
                .flat_map(|service| doubts(context, service))
                .map(|mistake| mistake.to_string());
            self.assume(AssumptionKind::WellKnownImage, likely_mistakes);
        }
    }

    /// Adds the assumption that images use no memory unless they state it.
    pub(crate) fn note_unstated_memory(&mut self, context: &Context) {
        let images = context
            .store
            .services()
            .map(|service| &service.spec.task)
            .filter(|spec| memory_of(context, spec).is_none())
            .map(|spec| spec.container.image.clone());
        self.assume(AssumptionKind::Memory, images);
    }

    /// Adds the assumptions that the run has made for what it could not simulate.
    fn note_gaps(&mut self, swarm: &Swarm) {
        let context = &swarm.kernel;
        for NotedGap {
            kind: gap,
            subject,
            details,
            ..
        } in context.gaps.iter()
        {
            if gap != GapKind::Route
                && let Some(kind) = AssumptionKind::of_gap(gap)
            {
                let details: Vec<String> = details
                    .iter()
                    .map(|detail| masked(&context.mask.text(detail), TextKind::Setting))
                    .collect();
                self.assume(kind, [format!("{subject} ({})", details.join(", "))]);
            }
        }

        // The assumptions about routes also cover settings that no proxy has read yet.
        self.assume(AssumptionKind::Route, routes::route_assumptions(swarm));
    }

    /// Adds the known bugs of engines that concern the services with which a scenario starts.
    pub(crate) fn note_engine_bugs(&mut self, scenario: &ParsedScenario) {
        self.engine_bugs = engine_bugs::exposures(scenario);
    }

    /// Adds assumptions for an imported snapshot: what the import could not keep, the kinds of
    /// objects that the engine did not show, and the services that were still changing or failing.
    fn note_snapshot_assumptions(&mut self, context: &Context) {
        let observed = &context.observed;
        self.assume(AssumptionKind::LeftOut, observed.left_out.iter().cloned());

        // The swarm's settings come from `docker info`, whose absence has its own assumption.
        let unread = observed.unread.iter().filter(|it| *it != INFO);
        self.assume(AssumptionKind::Unread, unread.cloned());
        if observed.unread.iter().any(|it| it == INFO) {
            self.assume(AssumptionKind::Settings, ["no autolock".to_owned()]);
        }

        self.assume(
            AssumptionKind::Unfinished,
            observed.unfinished.iter().cloned(),
        );

        let failing = observed
            .failures
            .iter()
            .filter(|failure| !failure.error.is_empty())
            .filter_map(|failure| context.store.service(failure.service));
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

/// Whether nothing says what a container does: it has no command, and its image is neither well
/// known nor described.
fn has_unknown_behaviour(context: &Context, spec: &TaskSpec) -> bool {
    let has_command = !spec.container.command.is_empty() || !spec.container.args.is_empty();
    !has_command && !is_well_known(spec) && image_of(&context.settings, spec).is_none()
}
