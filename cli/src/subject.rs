//! The one reader of `run`, `plan`, `check`, `maintain`, `size` and `sweep`: a scenario, an import
//! or a real engine gives the cluster, and stack files are deployed to it or to a generated one.

use std::io;
use std::path::{Path, PathBuf};

use swarmlab_core::diagnostic::Diagnostics;
use swarmlab_core::explore::batch::BatchInput;
use swarmlab_core::project::{StackProject, StackReview};
use swarmlab_core::scenario::{ParsedScenario, Setting};
use swarmlab_core::simulation::{Budget, RunOptions};

use crate::args::{Color, GeneratedClusterArgs, Inputs, Overrides};
use crate::cluster::{self, ClusterText};
use crate::output::{self, complain};
use crate::stacks::{self, PlainFiles};
use crate::{batch, files, mask};

/// What stands for the path of the scenario that deploys stack files.
const DEPLOYMENT: &str = "the stacks";

/// What the arguments name: at least one of both.
pub(crate) struct Sources {
    pub(crate) cluster: Option<ClusterText>,
    pub(crate) project: Option<StackProject>,
}

impl Sources {
    /// `None` if the errors have been printed.
    pub(crate) fn read(
        inputs: &Inputs,
        plain: PlainFiles,
        settings: &[Setting],
        color: Color,
    ) -> io::Result<Option<Self>> {
        let (mut clusters, project) = stacks::read(inputs, plain, settings)?;
        if let Some(path) = &inputs.against {
            clusters.push(ClusterText {
                text: files::read_scenario(path)?,
                path: Some(path.clone()),
            });
        }
        let names = clusters.iter().map(|it| it.name().display().to_string());
        let names: Vec<String> = names
            .chain(
                inputs
                    .engine
                    .from_docker
                    .then(|| "--from-docker".to_owned()),
            )
            .collect();
        if let [first, second, ..] = &names[..] {
            return Err(io::Error::other(format!(
                "{first} cannot be used with {second}: give one cluster, and any number of stack files"
            )));
        }
        if inputs.engine.from_docker {
            let Some(snapshot) = cluster::snapshot(&inputs.engine, false, color)? else {
                return Ok(None);
            };
            clusters.push(ClusterText {
                text: snapshot.to_yaml(),
                path: None,
            });
        }
        Ok(Some(Self {
            cluster: clusters.pop(),
            project,
        }))
    }

    /// The cluster before the stacks are deployed, with their files. `make_up` gives one if the
    /// user does not.
    pub(crate) fn base_cluster(
        &mut self,
        color: Color,
        make_up: impl FnOnce(&mut StackProject) -> io::Result<ParsedScenario>,
    ) -> io::Result<Option<ParsedScenario>> {
        let mut scenario = match (&self.cluster, &mut self.project) {
            (Some(given), project) => {
                let Some((_, mut scenario)) = batch::parse(
                    given.text.clone(),
                    given.name(),
                    &Overrides::default(),
                    color,
                )?
                else {
                    return Ok(None);
                };
                if let Some(project) = project {
                    project.place_on(&mut scenario);
                }
                scenario
            }
            (None, Some(project)) => make_up(project)?,
            (None, None) => return Err(io::Error::other("name a scenario or a stack file")),
        };
        if let Some(project) = &mut self.project {
            mask::learn(|values| {
                project.add_values_to(values);
                values.add_used_by(&scenario);
            });
            project.mask_refusals(&mask::current());
            scenario.set_mask(mask::current());
        }
        Ok(Some(scenario))
    }

    /// Refuses options for a generated cluster if there is a real one.
    pub(crate) fn refuse_beside_cluster(&self, is_given: bool, options: &str) -> io::Result<()> {
        match self.cluster.as_ref().filter(|_| is_given) {
            Some(it) => Err(io::Error::other(format!(
                "{options} cannot be used with {}, which has a cluster of its own",
                it.name().display()
            ))),
            None => Ok(()),
        }
    }
}

impl GeneratedClusterArgs {
    pub(crate) fn cluster(self, project: &mut StackProject) -> io::Result<ParsedScenario> {
        project
            .make_up(self.nodes)
            .map_err(|it| io::Error::other(format!("--nodes: {it}")))
    }
}

/// A scenario to play: the user's own, or one that deploys stack files.
pub(crate) struct Subject {
    pub(crate) input: BatchInput,
    pub(crate) scenario: ParsedScenario,
    pub(crate) project: Option<StackProject>,
    /// The file that has its text.
    pub(crate) file: Option<PathBuf>,
    /// What messages call it.
    pub(crate) name: String,
}

impl Subject {
    /// `varied` has a value for each parameter of a sweep. `None` if the errors have been printed.
    pub(crate) fn read(
        inputs: (&Inputs, GeneratedClusterArgs),
        overrides: &Overrides,
        varied: &[Setting],
        budget: Budget,
        color: Color,
    ) -> io::Result<Option<Self>> {
        Self::read_with(|_, _| Ok(()), inputs, overrides, varied, budget, color)
    }

    /// Like [`Self::read`]. `finish` changes the scenario that deploys stack files, before the
    /// settings do.
    pub(crate) fn read_with(
        finish: fn(&mut ParsedScenario, &RunOptions) -> Result<(), Diagnostics>,
        (inputs, made_up): (&Inputs, GeneratedClusterArgs),
        overrides: &Overrides,
        varied: &[Setting],
        budget: Budget,
        color: Color,
    ) -> io::Result<Option<Self>> {
        let settings = [&overrides.set, varied].concat();
        let Some(mut sources) = Sources::read(inputs, PlainFiles::Scenario, &settings, color)?
        else {
            return Ok(None);
        };
        sources.refuse_beside_cluster(made_up.nodes.is_some(), "--nodes")?;
        let (text, name, file) = match sources.cluster.take_if(|_| sources.project.is_none()) {
            Some(given) => {
                let name = given.name().to_owned();
                (given.text, name, given.path)
            }
            None => {
                let ground = sources.base_cluster(color, |it| {
                    it.allow_made_up_variables();
                    made_up.cluster(it)
                })?;
                let Some((ground, project)) = ground.zip(sources.project.as_ref()) else {
                    return Ok(None);
                };
                let variables: Vec<&str> = settings.iter().map(stacks::variable_of).collect();
                let mut scenario = project
                    .deployed_on(&ground, &budget.into(), &variables)
                    .map_err(mask::error_of)?;
                finish(&mut scenario, &budget.into()).map_err(mask::error_of)?;
                // Settings change the text of a scenario, and a batch is known by it.
                let text = scenario.to_yaml();
                (text, Path::new(DEPLOYMENT).to_owned(), None)
            }
        };
        Ok(
            batch::parse_varied(text, &name, overrides, varied, color)?.map(|(input, scenario)| {
                Self {
                    input,
                    scenario,
                    project: sources.project,
                    file,
                    name: name.to_string_lossy().into_owned(),
                }
            }),
        )
    }

    pub(crate) fn is_made_up(&self) -> bool {
        self.project.as_ref().is_some_and(StackProject::is_made_up)
    }

    /// Deploys the stack files, if there are any. The error is docker's refusal.
    pub(crate) fn review(&self, budget: Budget) -> io::Result<Option<StackReview<'_>>> {
        let review = self.project.as_ref().map(|it| {
            it.review(&self.scenario, &self.input.run_options(budget))
                .map_err(|why| refusal(it, &why))
        });
        review.transpose()
    }

    /// Says what the stack files take for granted, for a format that has no place for it. Returns
    /// whether all are deployed.
    pub(crate) fn eprint_stack_notes(&self) -> bool {
        self.project.as_ref().is_none_or(|project| {
            output::eprint_assumptions(&project.assumed());
            for why in project.refusals() {
                complain!("swarmlab: {why}");
            }
            project.refusals().next().is_none()
        })
    }
}

/// The error for stack files that cannot be deployed. Unset variables are the usual cause.
pub(crate) fn refusal(project: &StackProject, why: &str) -> io::Error {
    let assumed = project.assumed();
    let unset = assumed.iter().find(|it| it.is_of_variables());
    let unset = unset.map(|it| format!("\n  {it}\n  → {}", it.remedy));
    io::Error::other(format!("{why}{}", unset.unwrap_or_default()))
}
