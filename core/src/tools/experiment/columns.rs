//! Lists the variants of an experiment: those of its file, of `--vary`, or of `--what-if`.

use crate::base::collections::FlatSet;
use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, Span};
use crate::base::mask::ValueMask;
use crate::base::time::{SimTime, format_duration};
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
use crate::swarm::local_data::has_local_data;
use crate::tools::batch::{BatchInput, Invalid};
use crate::tools::sweep::Variation;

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
    /// The values of `--set` that the variant's own changes replace.
    replaced: Vec<Setting>,
    pub(super) added_clients: Vec<String>,
    /// Questions that the runs of this variant leave open, such as what happens at a port without a
    /// client.
    pub(super) unknown: Vec<String>,
    /// Notes for the report on what had no effect or was left out.
    pub(super) notes: Vec<String>,
    /// Notes on the changes that left a service spec as it was. Such a change may have an effect in
    /// another variant.
    pub(super) spec_notes: Vec<String>,
}

impl ExperimentColumn {
    fn of(scenario: &ParsedScenario, variant: &ScenarioVariant) -> Result<Self, Diagnostics> {
        let edits = variant.edits.iter();
        let steps = variant.steps.iter().map(|it| {
            format!(
                "`{}` at {}",
                scenario.mask.text(&it.action.line()),
                format_duration(it.at.0)
            )
        });
        let waiting = edits.clone().filter(|it| it.needs_clients());
        Ok(Self {
            name: variant.name.clone(),
            changes: edits
                .map(|it| scenario.mask.text(&it.setting.to_string()).into_owned())
                .chain(steps)
                .collect(),
            scenario: scenario
                .with_variant(variant)
                .map_err(|it| it.at(variant.span))?,
            traffic_edits: waiting.map(|it| (it.clone(), variant.span)).collect(),
            ..Self::default()
        })
    }

    /// Adds the questions that this variant leaves open to `unknown`: data on removed nodes, and a
    /// start delay that hit no task. `imported` has the tasks of the first variant, and `swarm` is
    /// the final state of this variant's run.
    pub(super) fn note_gaps(&mut self, imported: &[ExistingTask], swarm: &Swarm) {
        let end = &swarm.kernel;
        let nodes: FlatSet<&String> = self.scenario.nodes.iter().map(|it| &it.name).collect();
        let has_data = |name: &str| {
            end.store
                .service_by_name(name)
                .is_some_and(|it| !it.spec.mode.is_of_nodes() && has_local_data(&it.spec.task))
        };
        let lost = imported
            .iter()
            .filter(|it| !nodes.contains(&it.node) && has_data(&it.service));
        let lost: FlatSet<String> = lost
            .map(|it| {
                format!(
                    "the data of {} on {} was not checked, because that node is removed. \
                     Use `crash={1}` to let it fail instead",
                    it.service, it.node
                )
            })
            .collect();
        self.unknown.extend(lost);
        // Search the cause log, because a delayed task may have been deleted from the store.
        let may_be_slow = |(_, entry): &(SimTime, CauseEntry)| matches!(entry, CauseEntry::TaskCreated(task) if end.is_first_task(task) != Some(true));
        if end.overrides.start_delay_ns > 0 && !swarm.causes.entries().any(may_be_slow) {
            self.unknown.push("a slow image was not tested, because no task starts after the first ones. Add an update or a failure".to_owned());
        }
    }

    /// Adds notes on the changes and failures that had no effect in `run`.
    pub(super) fn note_idle_changes(&mut self, run: &Simulation) {
        let (name, mask) = (&self.name, &self.scenario.mask);
        let unchanged = run
            .swarm()
            .kernel
            .overrides
            .specs
            .iter()
            .filter(|it| it.effect == OverrideEffect::Unchanged && !it.is_removal);
        self.spec_notes.extend(unchanged.map(|it| {
            format!(
                "`{}` changes nothing in the spec of {}",
                mask.text(&it.written),
                it.service
            )
        }));
        for idle in run.idle_faults().iter().take(IDLE_COUNT_MAX) {
            let at = format_duration(idle.at_ns.0);
            self.notes.push(format!(
                "{name}: the step at {at} changes nothing ({})",
                idle.why
            ));
        }
    }

    /// Adds notes on the values of `--set` that the variant's edits in `own` replace.
    fn note_replaced(&mut self, input: &BatchInput, own: &[ScenarioEdit]) {
        for given in given_changes(input) {
            let edit = given.as_edit(&self.scenario);
            if let Some(own) = edit.and_then(|edit| own.iter().rfind(|it| it.overrules(&edit)))
                && own.setting != *given
            {
                let [own_text, given_text] = [&own.setting, given]
                    .map(|it| self.scenario.mask.text(&it.to_string()).into_owned());
                self.notes.push(format!(
                    "the variant `{}` has `{own_text}` in place of `{given_text}`",
                    self.name
                ));
                self.replaced.push(given.clone());
            }
        }
    }

    /// Adds a note if the variant's changes leave the scenario as it was.
    fn note_if_same(&mut self, unchanged: &ParsedScenario) {
        let saved = |scenario: &ParsedScenario| {
            scenario
                .edited(|it| it.expectations.clear())
                .without_variants()
                .to_yaml()
        };
        if !self.changes.is_empty()
            && self.traffic_edits.is_empty()
            && saved(&self.scenario) == saved(unchanged)
        {
            self.notes.push(format!(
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
            line.failure.is_some()
                && self.scenario.steps.iter().any(|it| {
                    it.at == line.at_ns
                        && line.line.is_none_or(|own| own == it.span.line)
                        && it.deploys_stack()
                })
                && !outcome
                    .verdict
                    .causes
                    .iter()
                    .any(|it| it.effect == EffectKind::Command && it.from_ns == line.at_ns)
        })
    }

    pub(super) fn options(&self, budget: Budget) -> RunOptions {
        RunOptions {
            amendment: self.amendment,
            ..budget.into()
        }
    }

    /// Lists the machines that only this variant has as `+name`, and the ones that only `other` has
    /// as `-name`.
    pub(super) fn machines_beside(&self, other: &Self) -> Vec<String> {
        let only = |sign, a: &Self, b: &Self| -> Vec<String> {
            let known: FlatSet<&str> = b.scenario.nodes.iter().map(|it| it.name.as_str()).collect();
            let own = a
                .scenario
                .nodes
                .iter()
                .filter(|it| !known.contains(&it.name.as_str()));
            own.map(|node| {
                let zones = node.labels.iter().filter(|(key, _)| is_zone_name(key));
                zones.fold(format!("{sign}{}", node.name), |text, (key, value)| {
                    format!("{text} ({key}={value})")
                })
            })
            .collect()
        };
        [only('+', self, other), only('-', other, self)].concat()
    }

    pub(super) fn invalid(&self, diagnostics: Diagnostics) -> Invalid {
        Invalid {
            settings: self.settings.clone(),
            diagnostics,
        }
    }
}

pub(super) fn of_file(scenario: &ParsedScenario) -> Result<Vec<ExperimentColumn>, Diagnostics> {
    let only = [ScenarioVariant {
        name: UNCHANGED.to_owned(),
        ..ScenarioVariant::default()
    }];
    let all = if scenario.variants.is_empty() {
        &only[..]
    } else {
        &scenario.variants
    };
    all.iter()
        .map(|it| ExperimentColumn::of(scenario, it))
        .collect()
}

pub(super) fn amended(scenario: &ParsedScenario) -> Vec<ExperimentColumn> {
    let all = AMENDMENTS.iter().map(|&(name, amendment)| {
        let is_trial = amendment != Amendment::default();
        ExperimentColumn {
            name: name.to_owned(),
            changes: is_trial.then(|| name.to_owned()).into_iter().collect(),
            // Drop the expectations, because the ordinary run of the scenario has already evaluated
            // them.
            scenario: scenario.edited(|it| it.expectations.clear()),
            amendment,
            is_trial,
            ..ExperimentColumn::default()
        }
    });
    all.collect()
}

/// Combines each variant of the file with each combination of the values of `--vary`.
pub(super) fn varied(
    input: &BatchInput,
    variations: &[Variation],
    options: &RunOptions,
    mask: &ValueMask,
) -> Result<Vec<ExperimentColumn>, Invalid> {
    let end = Setting::place(&input.text);
    let too_many = || {
        let message = format!("an experiment has 1 to {VARIANT_COUNT_MAX} variants");
        let values = variations.iter().map(|it| Setting {
            name: it.name.clone(),
            value: "…".to_owned(),
        });
        Invalid {
            settings: values.collect(),
            diagnostics: Diagnostic::new(Code::Limit, end, message)
                .help("`swarmlab sweep` takes more")
                .into(),
        }
    };
    let mut columns = Vec::new();
    let combinations = combinations(variations).ok_or_else(too_many)?;
    let alternatives = all_settings(variations);
    let parse = |settings: &[Setting]| input.parse_among(settings, &alternatives);

    // `--set` may name a node that only the variants have.
    let unchanged = parse(&[]).ok().map(|it| it.with_options(options));
    let reference = unchanged.clone().or_else(|| parse(&combinations[0]).ok());
    let overruled = reference.as_ref().and_then(|it| overruled(it, variations));

    for settings in combinations {
        let invalid = |diagnostics| Invalid {
            settings: settings.clone(),
            diagnostics,
        };
        let waiting: Vec<_> = settings
            .iter()
            .filter_map(ScenarioEdit::of_clients)
            .collect();
        let at_once = settings
            .iter()
            .filter(|&it| waiting.iter().all(|edit| edit.setting != *it));
        let mut scenario = parse(&at_once.cloned().collect::<Vec<_>>()).map_err(invalid)?;
        scenario.set_mask(mask.clone());
        if overruled.is_some() {
            scenario = scenario.without_variants();
        }
        let own = of_file(&scenario.with_options(options)).map_err(invalid)?;
        for (index, mut column) in own.into_iter().enumerate() {
            let headings = headings(&settings, variations, mask);
            if !headings.is_empty() {
                let own = (!scenario.variants.is_empty()).then_some(column.name);
                let names: Vec<String> = own.into_iter().chain(headings).collect();
                column.name = names.join(", ");
                column
                    .changes
                    .extend(settings.iter().map(|it| shown(it, mask).to_string()));
                column
                    .traffic_edits
                    .extend(waiting.iter().map(|it| (it.clone(), end)));
                column.settings.clone_from(&settings);
            }
            let of_variant = scenario.variants.get(index).into_iter();
            let edits = of_variant.flat_map(|it| it.edits.iter().cloned());
            let edits = edits.chain(settings.iter().filter_map(|it| it.as_edit(&scenario)));
            column.note_replaced(input, &edits.collect::<Vec<_>>());
            column.is_trial =
                !variations.is_empty() && given_changes(input).count() + settings.len() > 0;
            column.notes.extend(overruled.map(|name| {
                format!("the variants of the file are left out, because they set `{name}` too")
            }));
            if let Some(unchanged) = &unchanged {
                column.note_if_same(unchanged);
            }
            columns.push(column);
        }
        if columns.len() > VARIANT_COUNT_MAX {
            return Err(too_many());
        }
    }
    if !variations.is_empty()
        && let Some(reference) = reference
    {
        end_together(&mut columns, &reference, variations);
    }
    Ok(columns)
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
    let edits = unchanged
        .variants
        .iter()
        .flat_map(|it| &it.edits)
        .map(|it| &it.setting.name);
    if variations
        .iter()
        .map(|it| &it.name)
        .chain(edits)
        .any(|it| it.rsplit('.').next() == Some("until"))
    {
        return;
    }
    let until = columns.iter().filter_map(|it| it.scenario.until).max();
    for column in &mut *columns {
        column.scenario.until = until;
    }
    for index in 0..unchanged.traffic.len() {
        let until = columns
            .iter()
            .filter_map(|it| Some(it.scenario.traffic.get(index)?.until))
            .max();
        for client in columns
            .iter_mut()
            .filter_map(|it| it.scenario.traffic.get_mut(index))
        {
            client.until = until.unwrap_or(client.until);
        }
    }
}

/// Returns the name of the first `--vary` parameter that a variant in the scenario file would
/// override.
fn overruled<'v>(scenario: &ParsedScenario, variations: &'v [Variation]) -> Option<&'v str> {
    let found = variations.iter().find(|variation| {
        let mut own = variation
            .settings()
            .take(VARIANT_COUNT_MAX)
            .filter_map(|it| it.as_edit(scenario));
        own.any(|own| {
            scenario
                .variants
                .iter()
                .flat_map(|it| &it.edits)
                .any(|it| it.overrules(&own))
        })
    });
    found.map(|it| it.name.as_str())
}

/// Returns all combinations of the values, or `None` if there are none or more than
/// `VARIANT_COUNT_MAX`. A parameter with a single value is combined both with and without that
/// value, and so are lines of the shell.
fn combinations(variations: &[Variation]) -> Option<Vec<Vec<Setting>>> {
    variations
        .iter()
        .try_fold(vec![Vec::new()], |known, variation| {
            let without =
                (variation.values.len() == 1 || variation.name == LINE_EDIT).then_some(None);
            let options = without.into_iter().chain(variation.settings().map(Some));
            let all = options.flat_map(|setting| {
                known
                    .iter()
                    .map(move |it| it.iter().cloned().chain(setting.clone()).collect())
            });
            let all: Vec<_> = all.take(VARIANT_COUNT_MAX + 1).collect();
            (1..=VARIANT_COUNT_MAX).contains(&all.len()).then_some(all)
        })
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
    let last = |name: &str| name.rsplit('.').next().unwrap_or_default().to_owned();
    let name = last(&setting.name);
    if variations
        .iter()
        .any(|it| it.name != setting.name && last(&it.name) == name)
    {
        return setting.to_string();
    }
    format!("{name}={}", setting.value)
}
