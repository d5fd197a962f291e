//! Lists the variants of an experiment: those of its file, of `--vary`, or of `--what-if`.

use super::coverage::EntranceCoverage;
use super::labels::NamePart;
use super::tags;
use crate::base::collections::FlatSet;
use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, Span};
use crate::base::mask::ValueMask;
use crate::base::time::format_duration;
use crate::run::cause::EffectKind;
use crate::run::report::outcome::Outcome;
use crate::run::report::problems::Problem;
use crate::run::report::what_if::AMENDMENTS;
use crate::run::scenario::{
    ExistingTask, LINE_EDIT, ParsedScenario, ScenarioEdit, ScenarioVariant, Setting,
    VARIANT_COUNT_MAX, is_zone_name,
};
use crate::run::simulation::{Budget, RunOptions, Simulation};
use crate::state::context::{Amendment, OverrideEffect};
use crate::swarm::Swarm;
use crate::swarm::cause_log::CauseEntry;
use crate::swarm::container_data::leaves_data_behind;
use crate::tools::batch::{BatchInput, Invalid};
use crate::tools::what_if::sweep::Variation;

/// The name of a variant without changes.
pub(super) const UNCHANGED: &str = "as it is";
/// The name of the variant without a line of `--if`.
pub(super) const WITHOUT_LINE: &str = "without that";
/// The name of the variant with the only line of `--if`.
const WITH_LINE: &str = "with that";
/// The maximum number of injected faults that are reported as having no effect, per variant.
const IDLE_COUNT_MAX: usize = 3;

/// A variant of an experiment, ready to run.
#[derive(Clone, Debug, Default)]
pub(super) struct ExperimentColumn {
    pub(super) name: String,
    pub(super) changes: Vec<String>,
    pub(super) scenario: ParsedScenario,
    amendment: Amendment,
    /// Whether the variant has changes from outside the scenario file, such as from `--vary`.
    pub(super) is_trial: bool,
    /// The edits that are applied once the variant has clients, each with its position in the file.
    pub(super) traffic_edits: Vec<(ScenarioEdit, Span)>,
    /// The values of `--vary` that this variant has.
    pub(super) settings: Vec<Setting>,
    /// The parts of its name: that of the file's variant, and one for each varied value.
    pub(super) name_parts: Vec<NamePart>,
    /// The values of `--set` that the variant's own changes replace.
    replaced: Vec<Setting>,
    /// When each published port or route gets requests. Empty if the scenario has its own clients.
    pub(super) coverage: Vec<EntranceCoverage>,
    /// Questions that the runs of this variant leave open, such as what happens at a port without a
    /// client.
    pub(super) unknown: Vec<String>,
    /// Notes for the report on what had no effect or was left out.
    pub(super) notes: Vec<String>,
    /// Notes on the changes and steps that had no effect. They may have one in another variant.
    pub(super) idle_notes: Vec<String>,
}

impl ExperimentColumn {
    fn new(scenario: &ParsedScenario, variant: &ScenarioVariant) -> Result<Self, Diagnostics> {
        let edits = variant
            .edits
            .iter()
            .map(|edit| masked(&edit.setting, &scenario.mask));
        let steps = variant.steps.iter().map(|step| {
            format!(
                "`{}` at {}",
                scenario.mask.text(&step.action.line()),
                format_duration(step.at.0)
            )
        });
        let traffic_edits = variant.edits.iter().filter(|it| it.needs_clients());

        Ok(Self {
            name: variant.name.clone(),
            changes: edits.chain(steps).collect(),
            scenario: scenario
                .with_variant(variant)
                .map_err(|it| it.at(variant.span))?,
            traffic_edits: traffic_edits.map(|it| (it.clone(), variant.span)).collect(),
            ..Self::default()
        })
    }

    /// Whether a varied value adds steps to the variant.
    pub(super) fn has_added_steps(&self) -> bool {
        let mut edits = self
            .settings
            .iter()
            .filter_map(|it| it.as_edit(&self.scenario));
        edits.any(|edit| edit.adds_steps())
    }

    /// Returns the names of the published ports and routes that have an added client.
    pub(super) fn tested_entrances(&self) -> impl Iterator<Item = &String> {
        let tested = self.coverage.iter().filter(|it| !it.periods.is_empty());
        tested.map(|entrance| &entrance.name)
    }

    /// Adds the local data on the nodes that this variant removes to `unknown`. `imported` has the
    /// tasks of the first variant, and `swarm` is the final state of this variant's run.
    pub(super) fn note_lost_data(&mut self, imported: &[ExistingTask], swarm: &Swarm) {
        let nodes: FlatSet<&String> = self.scenario.nodes.iter().map(|it| &it.name).collect();
        let has_data = |name: &str| {
            swarm.kernel.store.service_by_name(name).is_some_and(|it| {
                !it.spec.mode.is_of_nodes()
                    && leaves_data_behind(&it.spec.task.container, &swarm.kernel.shared_paths)
            })
        };

        let lost: FlatSet<String> = imported
            .iter()
            .filter(|task| !nodes.contains(&task.node) && has_data(&task.service))
            .map(|task| {
                format!(
                    "the data of {} on {} was not checked, because that node is removed. \
                     Use `crash={1}` to let it fail instead",
                    task.service, task.node
                )
            })
            .collect();
        self.unknown.extend(lost);
    }

    /// Adds a start delay that hit no task to `unknown`. `swarm` is the final state of the run.
    pub(super) fn note_unused_start_delay(&mut self, swarm: &Swarm) {
        if swarm.kernel.overrides.start_delay_ns == 0 {
            return;
        }

        // Search the cause log, because a delayed task may have been deleted from the store.
        let may_have_delayed_task = swarm.causes.entries().any(|(_, entry)| match entry {
            CauseEntry::TaskCreated(task) => swarm.kernel.is_first_task(task) != Some(true),
            _ => false,
        });
        if !may_have_delayed_task {
            self.unknown.push(
                "a slow image was not tested, because no task starts after the first ones. Add an \
                 update or a failure"
                    .to_owned(),
            );
        }
    }

    /// Adds notes on the changes and failures that had no effect in `run`.
    pub(super) fn note_idle_changes(&mut self, run: &Simulation) {
        let specs = run.swarm().kernel.overrides.specs.iter();
        for spec in specs.filter(|it| it.effect == OverrideEffect::Unchanged && !it.is_removal) {
            self.idle_notes.push(format!(
                "`{}` changes nothing in the spec of {}",
                self.scenario.mask.text(&spec.written),
                spec.service
            ));
        }

        for idle in run.idle_faults().iter().take(IDLE_COUNT_MAX) {
            let at = format_duration(idle.at_ns.0);
            self.idle_notes
                .push(format!("the step at {at} changes nothing ({})", idle.why));
        }
    }

    /// Adds notes on the values of `--set` that the variant's `edits` replace.
    fn note_replaced(&mut self, input: &BatchInput, edits: &[ScenarioEdit]) {
        for given in given_changes(input) {
            if let Some(given_edit) = given.as_edit(&self.scenario)
                && let Some(replacement) = edits.iter().rfind(|it| it.overrules(&given_edit))
                && replacement.setting != *given
            {
                self.notes.push(format!(
                    "the variant `{}` has `{}` in place of `{}`",
                    self.name,
                    masked(&replacement.setting, &self.scenario.mask),
                    masked(given, &self.scenario.mask)
                ));
                self.replaced.push(given.clone());
            }
        }
    }

    /// Adds a note if the variant's changes leave the scenario as it was.
    fn note_if_same(&mut self, unchanged: &ParsedScenario) {
        let saved = |scenario: &ParsedScenario| {
            scenario
                .edited(|it| {
                    it.expectations.clear();
                    it.drop_commentary();
                })
                .without_variants()
                .to_yaml()
        };
        if !self.changes.is_empty()
            && self.traffic_edits.is_empty()
            && saved(&self.scenario) == saved(unchanged)
        {
            self.idle_notes.push(format!(
                "`{}` changes nothing: the scenario says so already",
                self.changes.join(", ")
            ));
        }
    }

    /// Returns the error with which a working swarm rejected `docker stack deploy`, unless the
    /// scenario expects the error.
    pub(super) fn refused_stack<'o>(&self, outcome: &'o Outcome) -> Option<&'o Problem> {
        outcome.problems.iter().find(|problem| {
            let Problem::Line(line) = problem else {
                return false;
            };
            if line.failure.is_none() {
                return false;
            }

            let is_stack_deploy = self.scenario.steps.iter().any(|step| {
                step.at == line.at_ns
                    && line.line.is_none_or(|number| number == step.span.line)
                    && step.deploys_stack()
            });
            // A command whose failure has a cause did not meet a working swarm.
            let mut causes = outcome.verdict.causes.iter();
            is_stack_deploy
                && !causes.any(|it| it.effect == EffectKind::Command && it.from_ns == line.at_ns)
        })
    }

    pub(super) fn options(&self, budget: Budget) -> RunOptions {
        RunOptions {
            amendment: self.amendment,
            keeps_moments: true,
            ..budget.into()
        }
    }

    /// Lists the machines that only this variant has as `+name`, and the ones that only `other` has
    /// as `-name`.
    pub(super) fn machines_beside(&self, other: &Self) -> Vec<String> {
        let added = unmatched_machines('+', &self.scenario, &other.scenario);
        let removed = unmatched_machines('-', &other.scenario, &self.scenario);
        [added, removed].concat()
    }

    pub(super) fn invalid(&self, diagnostics: Diagnostics) -> Invalid {
        Invalid {
            settings: self.settings.clone(),
            diagnostics,
        }
    }
}

fn masked(setting: &Setting, mask: &ValueMask) -> String {
    mask.text(&setting.to_string()).into_owned()
}

/// Lists the machines of `scenario` that `other` lacks, as in `+worker3 (zone=a)`.
fn unmatched_machines(
    sign: char,
    scenario: &ParsedScenario,
    other: &ParsedScenario,
) -> Vec<String> {
    let other_names: FlatSet<&str> = other.nodes.iter().map(|it| it.name.as_str()).collect();
    scenario
        .nodes
        .iter()
        .filter(|node| !other_names.contains(&node.name.as_str()))
        .map(|node| {
            let zones = node.labels.iter().filter(|(key, _)| is_zone_name(key));
            zones.fold(format!("{sign}{}", node.name), |text, (key, value)| {
                format!("{text} ({key}={value})")
            })
        })
        .collect()
}

/// Returns the variants of a scenario file, or a single unchanged one if it has none.
pub(super) fn of_file(scenario: &ParsedScenario) -> Result<Vec<ExperimentColumn>, Diagnostics> {
    if scenario.variants.is_empty() {
        let unchanged = ScenarioVariant {
            name: UNCHANGED.to_owned(),
            ..ScenarioVariant::default()
        };
        return Ok(vec![ExperimentColumn::new(scenario, &unchanged)?]);
    }

    scenario
        .variants
        .iter()
        .map(|variant| ExperimentColumn::new(scenario, variant))
        .collect()
}

/// Returns the variants of `--what-if`.
pub(super) fn amended(scenario: &ParsedScenario) -> Vec<ExperimentColumn> {
    let columns = AMENDMENTS.iter().map(|&(name, amendment)| {
        let is_trial = amendment != Amendment::default();
        ExperimentColumn {
            name: name.to_owned(),
            changes: if is_trial {
                vec![name.to_owned()]
            } else {
                Vec::new()
            },
            // Drop the expectations, because the ordinary run of the scenario has already evaluated
            // them.
            scenario: scenario.edited(|it| {
                it.expectations.clear();
                it.drop_commentary();
            }),
            amendment,
            is_trial,
            ..ExperimentColumn::default()
        }
    });
    columns.collect()
}

/// Combines each variant of the file with each combination of the values of `--vary`. If anything
/// is varied, the runs get a common end.
pub(super) fn of_variations(
    input: &BatchInput,
    variations: &[Variation],
    options: &RunOptions,
    mask: &ValueMask,
) -> Result<Vec<ExperimentColumn>, Invalid> {
    let combinations =
        combinations(variations).ok_or_else(|| too_many_variants(input, variations))?;
    let alternatives = all_settings(variations);
    let parse = |settings: &[Setting]| input.parse_among(settings, &alternatives);

    // The scenario may be invalid without the varied values, because `--set` may name a node that
    // only the variants have.
    let unchanged = parse(&[]).ok().map(|it| it.with_options(options));
    // Any valid scenario shows which variants and clients the file has.
    let reference = unchanged.clone().or_else(|| parse(&combinations[0]).ok());
    let grid = VariationGrid {
        input,
        variations,
        alternatives: &alternatives,
        options,
        mask,
        unchanged,
        overruled: reference.as_ref().and_then(|it| overruled(it, variations)),
    };

    let mut columns = Vec::new();
    for settings in combinations {
        let combined = grid
            .columns_with(&settings)
            .map_err(|diagnostics| Invalid {
                settings,
                diagnostics,
            })?;
        columns.extend(combined);
        if columns.len() > VARIANT_COUNT_MAX {
            return Err(too_many_variants(input, variations));
        }
    }

    if !variations.is_empty()
        && let Some(reference) = reference
    {
        end_together(&mut columns, &reference, variations);
    }
    Ok(columns)
}

fn too_many_variants(input: &BatchInput, variations: &[Variation]) -> Invalid {
    let message = format!("an experiment has 1 to {VARIANT_COUNT_MAX} variants");
    let settings = variations.iter().map(|variation| Setting {
        name: variation.name.clone(),
        value: "…".to_owned(),
    });
    Invalid {
        settings: settings.collect(),
        diagnostics: Diagnostic::new(Code::Limit, Setting::place(&input.text), message)
            .help("`swarmlab sweep` takes more")
            .into(),
    }
}

/// What all combinations of the values of `--vary` have in common.
struct VariationGrid<'g> {
    input: &'g BatchInput,
    variations: &'g [Variation],
    /// Every value of every parameter.
    alternatives: &'g [Setting],
    options: &'g RunOptions,
    mask: &'g ValueMask,
    /// The scenario without any varied value, if it is valid.
    unchanged: Option<ParsedScenario>,
    /// A parameter that the variants of the file set too. They are then left out.
    overruled: Option<&'g str>,
}

impl VariationGrid<'_> {
    /// Returns each variant of the file with one combination of values.
    fn columns_with(&self, settings: &[Setting]) -> Result<Vec<ExperimentColumn>, Diagnostics> {
        // The edits of clients wait until the variants have clients.
        let traffic_edits: Vec<_> = settings
            .iter()
            .filter_map(ScenarioEdit::of_clients)
            .collect();
        let immediate: Vec<_> = settings
            .iter()
            .filter(|&setting| traffic_edits.iter().all(|edit| edit.setting != *setting))
            .cloned()
            .collect();

        let mut scenario = self.input.parse_among(&immediate, self.alternatives)?;
        scenario.set_mask(self.mask.clone());
        tags::declare_missing(&mut scenario, settings, self.input);
        // The question is now the user's, also in the variant without a varied value.
        if !self.variations.is_empty() {
            scenario.drop_commentary();
        }
        if self.overruled.is_some() {
            scenario = scenario.without_variants();
        }

        let has_outside_changes =
            !settings.is_empty() || given_changes(self.input).next().is_some();
        let is_trial = !self.variations.is_empty() && has_outside_changes;

        let mut columns = of_file(&scenario.with_options(self.options))?;
        for (index, column) in columns.iter_mut().enumerate() {
            let file_variant = scenario.variants.get(index);
            self.add_settings(column, file_variant, settings, &traffic_edits);
            column.is_trial = is_trial;

            // The notes come last, because they quote the column's name and changes.
            let mut edits = file_variant.map(|it| it.edits.clone()).unwrap_or_default();
            edits.extend(settings.iter().filter_map(|it| it.as_edit(&scenario)));
            self.add_notes(column, &edits);
        }
        Ok(columns)
    }

    /// Names a column after its varied values, and lists them among its changes.
    fn add_settings(
        &self,
        column: &mut ExperimentColumn,
        file_variant: Option<&ScenarioVariant>,
        settings: &[Setting],
        traffic_edits: &[ScenarioEdit],
    ) {
        let mut name_parts = headings(settings, self.variations, self.mask);
        if name_parts.is_empty() {
            return;
        }
        for setting in settings {
            column.name_parts.push(match setting.name.as_str() {
                LINE_EDIT | "run" => NamePart::Line(self.mask.text(&setting.value).into_owned()),
                _ => NamePart::Plain(heading(setting, self.variations)),
            });
        }
        if let Some(variant) = file_variant {
            name_parts.insert(0, variant.name.clone());
            column
                .name_parts
                .insert(0, NamePart::Plain(variant.name.clone()));
        }
        column.name = name_parts.join(", ");

        column.settings = settings.to_vec();
        for setting in settings {
            column.changes.push(shown(setting, self.mask).to_string());
        }
        for edit in traffic_edits {
            let span = Setting::place(&self.input.text);
            column.traffic_edits.push((edit.clone(), span));
        }
    }

    /// Adds notes on what a column with these `edits` replaces, leaves out or does not change.
    fn add_notes(&self, column: &mut ExperimentColumn, edits: &[ScenarioEdit]) {
        column.note_replaced(self.input, edits);
        if let Some(name) = self.overruled {
            column.notes.push(format!(
                "the variants of the file are left out, because they set `{name}` too"
            ));
        }
        if let Some(unchanged) = &self.unchanged {
            column.note_if_same(unchanged);
        }
    }
}

/// Returns every value of every parameter.
pub(super) fn all_settings(variations: &[Variation]) -> Vec<Setting> {
    variations.iter().flat_map(Variation::settings).collect()
}

/// Returns the values of `--set` that change the scenario. `ties` is left out, since it only
/// selects among possible runs.
fn given_changes(input: &BatchInput) -> impl Iterator<Item = &Setting> {
    input.settings.iter().filter(|it| it.name != "ties")
}

/// Returns the values of `--set` that hold in every variant.
pub(super) fn shared_changes<'i>(
    input: &'i BatchInput,
    columns: &[ExperimentColumn],
) -> impl Iterator<Item = &'i Setting> {
    given_changes(input).filter(|it| columns.iter().all(|column| !column.replaced.contains(it)))
}

/// Gives all variants the same end, unless `until` is varied. A late step prolongs its run, and the
/// totals of runs of different lengths could not be compared.
fn end_together(
    columns: &mut [ExperimentColumn],
    unchanged: &ParsedScenario,
    variations: &[Variation],
) {
    if varies_until(unchanged, variations) {
        return;
    }

    let until = columns.iter().filter_map(|it| it.scenario.until).max();
    for column in &mut *columns {
        column.scenario.until = until;
    }

    // Each client of the file also stops at the same time in all variants.
    for index in 0..unchanged.traffic.len() {
        let until = columns
            .iter()
            .filter_map(|it| Some(it.scenario.traffic.get(index)?.until))
            .max();
        for column in &mut *columns {
            if let Some(client) = column.scenario.traffic.get_mut(index) {
                client.until = until.unwrap_or(client.until);
            }
        }
    }
}

/// Whether `--vary` or a variant of the file sets an `until`.
fn varies_until(unchanged: &ParsedScenario, variations: &[Variation]) -> bool {
    let edited_names = unchanged
        .variants
        .iter()
        .flat_map(|it| &it.edits)
        .map(|it| &it.setting.name);
    let mut names = variations.iter().map(|it| &it.name).chain(edited_names);
    names.any(|name| last_segment(name) == "until")
}

/// Returns the name of the first `--vary` parameter that a variant in the scenario file would
/// override.
fn overruled<'v>(scenario: &ParsedScenario, variations: &'v [Variation]) -> Option<&'v str> {
    let is_overruled = |edit: ScenarioEdit| {
        let mut file_edits = scenario.variants.iter().flat_map(|variant| &variant.edits);
        file_edits.any(|file_edit| file_edit.overrules(&edit))
    };
    let variation = variations.iter().find(|variation| {
        variation
            .settings()
            .take(VARIANT_COUNT_MAX)
            .filter_map(|setting| setting.as_edit(scenario))
            .any(is_overruled)
    })?;
    Some(&variation.name)
}

/// Returns all combinations of the values, or `None` if there are none or more than
/// `VARIANT_COUNT_MAX`. A parameter with a single value is combined both with and without that
/// value, and so are lines of the shell.
fn combinations(variations: &[Variation]) -> Option<Vec<Vec<Setting>>> {
    let mut combinations: Vec<Vec<Setting>> = vec![Vec::new()];
    for variation in variations {
        let is_optional = variation.values.len() == 1 || variation.name == LINE_EDIT;
        let mut extended = if is_optional {
            combinations.clone()
        } else {
            Vec::new()
        };

        for setting in variation.settings() {
            for mut combination in combinations.iter().cloned() {
                combination.push(setting.clone());
                extended.push(combination);
            }
            if extended.len() > VARIANT_COUNT_MAX {
                return None;
            }
        }
        combinations = extended;
    }
    (!combinations.is_empty()).then_some(combinations)
}

/// Returns a setting for a report. A varied value names its variant, but a line may have passwords.
fn shown(setting: &Setting, mask: &ValueMask) -> Setting {
    let mut shown = setting.clone();
    if setting.name == LINE_EDIT {
        mask.edit(&mut shown.value);
    }
    shown
}

/// Returns the parts of the name of the variant that has these settings.
fn headings(settings: &[Setting], variations: &[Variation], mask: &ValueMask) -> Vec<String> {
    let lines = variations.iter().filter(|it| it.name == LINE_EDIT);
    let line_count: usize = lines.map(|it| it.values.len()).sum();

    let mut headings: Vec<String> = settings
        .iter()
        .map(|setting| match setting.name.as_str() {
            LINE_EDIT if line_count == 1 => WITH_LINE.to_owned(),
            LINE_EDIT => shown(setting, mask).value,
            _ => heading(setting, variations),
        })
        .collect();
    if line_count > 0 && settings.iter().all(|it| it.name != LINE_EDIT) {
        headings.push(WITHOUT_LINE.to_owned());
    }
    headings
}

/// Shortens a setting for a column heading if that is unambiguous: `shop_web.replicas=3` becomes
/// `replicas=3`. The title of the experiment has the full name.
fn heading(setting: &Setting, variations: &[Variation]) -> String {
    let name = last_segment(&setting.name);
    let is_ambiguous = variations
        .iter()
        .any(|it| it.name != setting.name && last_segment(&it.name) == name);
    if is_ambiguous {
        return setting.to_string();
    }
    format!("{name}={}", setting.value)
}

/// Returns what follows the last dot in the name of a setting.
fn last_segment(name: &str) -> &str {
    name.rsplit('.').next().unwrap_or_default()
}
