//! The one reader of the commands that ask about a swarm: a scenario, an import or a real engine
//! gives the cluster, and stack files are deployed to it or to a generated one.

use std::io;
use std::path::{Path, PathBuf};

use swarmlab_core::internal::batch::BatchInput;
use swarmlab_core::internal::diagnostic::Diagnostics;
use swarmlab_core::internal::project::{StackProject, StackReview, is_stack_file};
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::scenario::{ParsedScenario, Setting};
use swarmlab_core::simulation::{Budget, RunOptions};

use crate::args::{Color, DockerVersion, GeneratedClusterArgs, Inputs, Overrides};
use crate::batch::ScenarioAuthor;
use crate::cluster::{self, ClusterText};
use crate::output::{self, complain};
use crate::stacks::{self, PlainFiles};
use crate::{batch, files, input, mask, placeholders};

/// What stands for the path of the scenario that deploys stack files.
const DEPLOYMENT: &str = "the stacks";

/// What the arguments name: a cluster, stack files, or both.
pub(crate) struct Sources {
    pub(crate) cluster: Option<ClusterText>,
    pub(crate) project: Option<StackProject>,
}

impl Sources {
    /// Reads the files, and asks the engine of `--from-docker`. Fails if they give more than one
    /// cluster. `None` if the errors have been printed.
    pub(crate) fn read(
        inputs: &Inputs,
        plain: PlainFiles,
        docker: DockerVersion,
        settings: &[Setting],
        color: Color,
    ) -> io::Result<Option<Self>> {
        let (mut clusters, mut project) = stacks::read(inputs, plain, settings)?;
        if let (Some(project), Some(engine)) = (&mut project, docker.engine) {
            project.choose_engine(engine);
        }
        if let Some(path) = &inputs.against {
            clusters.push(read_against(path)?);
        }
        refuse_several_clusters(&clusters, inputs)?;
        for cluster in &clusters {
            placeholders::note_written(&cluster.text);
        }

        let cluster = if inputs.engine.from_docker {
            let redact = false;
            let Some(snapshot) = cluster::snapshot(&inputs.engine, redact, color)? else {
                return Ok(None);
            };
            Some(ClusterText {
                text: snapshot.to_yaml(),
                path: None,
            })
        } else {
            clusters.pop()
        };
        Ok(Some(Self { cluster, project }))
    }

    /// Returns the cluster before the stacks are deployed, with their files. `generate` gives one
    /// if the user does not. The values of the stack files are masked in all output from here on.
    /// `None` if the errors have been printed.
    pub(crate) fn base_cluster(
        &mut self,
        docker: DockerVersion,
        color: Color,
        generate: impl FnOnce(&mut StackProject) -> io::Result<ParsedScenario>,
    ) -> io::Result<Option<ParsedScenario>> {
        let mut scenario = match (&self.cluster, &mut self.project) {
            (Some(given), project) => {
                let parsed = batch::parse(given.text.clone(), given.name(), &docker.into(), color)?;
                let Some((_, mut scenario)) = parsed else {
                    return Ok(None);
                };
                if let Some(project) = project {
                    // The cluster gets the project's files and variables, but no step yet.
                    project.place_on(&mut scenario);
                }
                scenario
            }
            (None, Some(project)) => generate(project)?,
            (None, None) => return Err(io::Error::other("name a scenario or a stack file")),
        };

        if let Some(project) = &mut self.project {
            mask_stack_values(project, &mut scenario);
        }
        Ok(Some(scenario))
    }

    /// Refuses options for a generated cluster if there is a real one.
    pub(crate) fn refuse_beside_cluster(&self, is_given: bool, options: &str) -> io::Result<()> {
        if is_given && let Some(cluster) = &self.cluster {
            return Err(io::Error::other(format!(
                "{options} cannot be used with {}, which has a cluster of its own",
                cluster.name().display()
            )));
        }
        Ok(())
    }

    /// Returns the scenario that deploys the stack files. `None` if the errors have been printed.
    fn deployment(
        &mut self,
        generated: GeneratedClusterArgs,
        settings: &[Setting],
        budget: Budget,
        color: Color,
    ) -> io::Result<Option<ParsedScenario>> {
        // The project has the chosen engine, and the caller applies the settings.
        let cluster = self.base_cluster(DockerVersion::default(), color, |project| {
            project.allow_made_up_variables();
            generated.cluster(project)
        })?;
        let (Some(cluster), Some(project)) = (cluster, &mut self.project) else {
            return Ok(None);
        };
        project
            .leave_out_refused_on(&cluster, &budget.into())
            .map_err(mask::error_of)?;
        project.mask_refusals(&mask::current());

        let variables: Vec<&str> = settings.iter().map(stacks::variable_of).collect();
        let scenario = project
            .deployed_on(&cluster, &budget.into(), &variables)
            .map_err(mask::error_of)?;
        Ok(Some(scenario))
    }
}

/// Adds the values of the stack files and the cluster to the command's mask, and applies that to
/// what the project and the scenario report.
fn mask_stack_values(project: &mut StackProject, scenario: &mut ParsedScenario) {
    mask::update(|values| {
        project.add_values_to(values);
        values.add_used_by(scenario);
    });
    project.mask_refusals(&mask::current());
    scenario.set_mask(mask::current());
}

/// Reads the file of `--against`. A stack file is refused, with the command that makes a cluster
/// of it.
fn read_against(path: &Path) -> io::Result<ClusterText> {
    let text = files::read_scenario(path)?;
    if is_stack_file(&text) == Some(true) && ParsedScenario::parse(&text).is_err() {
        let name = quoted(&path.to_string_lossy());
        return Err(io::Error::other(format!(
            "--against takes a cluster, but {name} is a stack file. Write a cluster that runs it \
             with `swarmlab plan {name} --name STACK --save running.yaml --show-values`, and then \
             pass `--name STACK --against running.yaml`"
        )));
    }

    Ok(ClusterText {
        text,
        path: Some(path.to_owned()),
    })
}

/// Fails if the scenario files and `--from-docker` are more than one cluster.
fn refuse_several_clusters(clusters: &[ClusterText], inputs: &Inputs) -> io::Result<()> {
    let mut names: Vec<String> = clusters
        .iter()
        .map(|cluster| cluster.name().display().to_string())
        .collect();
    if inputs.engine.from_docker {
        names.push("--from-docker".to_owned());
    }

    if let [first, second, ..] = &names[..] {
        return Err(io::Error::other(format!(
            "{first} cannot be used with {second}: give one cluster, and any number of stack files"
        )));
    }
    Ok(())
}

impl GeneratedClusterArgs {
    pub(crate) fn cluster(self, project: &mut StackProject) -> io::Result<ParsedScenario> {
        project
            .make_up(self.nodes)
            .map_err(|why| io::Error::other(format!("--nodes: {why}")))
    }
}

/// The text of a [`Subject`], before the settings are applied.
struct SubjectText {
    text: String,
    /// What messages call the scenario. Its commands read the files beside this path.
    name: PathBuf,
    /// The file that has the text.
    file: Option<PathBuf>,
}

/// A scenario to play: the user's own, or one that deploys stack files.
pub(crate) struct Subject {
    pub(crate) input: BatchInput,
    pub(crate) scenario: ParsedScenario,
    pub(crate) project: Option<StackProject>,
    /// The file that has the scenario's text.
    pub(crate) file: Option<PathBuf>,
    /// What messages call the scenario.
    pub(crate) name: String,
}

impl Subject {
    /// Reads the inputs. `varied` has a value for each parameter of a sweep. `None` if the errors
    /// have been printed.
    pub(crate) fn read(
        inputs: &Inputs,
        generated: GeneratedClusterArgs,
        overrides: &Overrides,
        varied: &[Setting],
        budget: Budget,
        color: Color,
    ) -> io::Result<Option<Self>> {
        Self::read_adjusted(
            |_, _| Ok(()),
            inputs,
            generated,
            overrides,
            varied,
            budget,
            color,
        )
    }

    /// Like [`Self::read`]. If there are stack files, `adjust_deployment` changes the scenario that
    /// deploys them, before the settings do.
    pub(crate) fn read_adjusted(
        adjust_deployment: fn(&mut ParsedScenario, &RunOptions) -> Result<(), Diagnostics>,
        inputs: &Inputs,
        generated: GeneratedClusterArgs,
        overrides: &Overrides,
        varied: &[Setting],
        budget: Budget,
        color: Color,
    ) -> io::Result<Option<Self>> {
        let settings = [&overrides.set, varied].concat();
        let Some(mut sources) = Sources::read(
            inputs,
            PlainFiles::Scenario,
            overrides.docker,
            &settings,
            color,
        )?
        else {
            return Ok(None);
        };
        sources.refuse_beside_cluster(generated.nodes.is_some(), "--nodes")?;

        let author = match sources.project {
            Some(_) => ScenarioAuthor::Program,
            None => ScenarioAuthor::User,
        };
        let SubjectText { text, name, file } = if sources.project.is_none()
            && let Some(given) = sources.cluster.take()
        {
            // Without stack files, the user's scenario is played as it is written.
            SubjectText {
                name: given.name().to_owned(),
                text: given.text,
                file: given.path,
            }
        } else {
            let Some(mut scenario) = sources.deployment(generated, &settings, budget, color)?
            else {
                return Ok(None);
            };
            adjust_deployment(&mut scenario, &budget.into()).map_err(mask::error_of)?;
            // Settings are applied to a scenario's text, and the text identifies a batch.
            SubjectText {
                text: scenario.to_yaml(),
                name: PathBuf::from(DEPLOYMENT),
                file: None,
            }
        };

        let parsed = batch::parse_varied(text, &name, author, overrides, varied, color)?;
        if let (Some(project), Some((_, scenario))) = (&mut sources.project, &parsed) {
            project.follow_played(scenario);
        }
        Ok(parsed.map(|(input, scenario)| Self {
            input,
            scenario,
            project: sources.project,
            file,
            name: name.to_string_lossy().into_owned(),
        }))
    }

    pub(crate) fn has_generated_cluster(&self) -> bool {
        self.project.as_ref().is_some_and(StackProject::is_made_up)
    }

    /// Deploys the stack files, if there are any. The error is docker's refusal.
    pub(crate) fn review(&self, budget: Budget) -> io::Result<Option<StackReview<'_>>> {
        let Some(project) = &self.project else {
            return Ok(None);
        };
        let review = project
            .review(&self.scenario, &self.input.run_options(budget))
            .map_err(|why| refusal(project, &why))?;
        Ok(Some(review))
    }

    /// Whether some stack files could not be deployed.
    pub(crate) fn has_refused_stacks(&self) -> bool {
        self.project
            .as_ref()
            .is_some_and(|project| project.refusals().next().is_some())
    }

    /// Says what the stack files take for granted, and which are refused, for a format that has no
    /// place for it.
    pub(crate) fn eprint_stack_notes(&self) {
        for note in self.stack_notes() {
            complain!("{note}");
        }
    }

    /// Returns the lines that [`Self::eprint_stack_notes`] prints.
    pub(crate) fn stack_notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        if let Some(project) = &self.project {
            notes.extend(project.assumed().iter().map(output::assumption_line));
            for why in project.refusals() {
                notes.push(format!("swarmlab: {why}"));
            }
        }
        notes
    }

    /// Prints diagnostics about the scenario.
    pub(crate) fn eprint_diagnostics(&self, diagnostics: &Diagnostics, color: Color) {
        let BatchInput { settings, text, .. } = &self.input;
        input::eprint_diagnostics_with(settings, diagnostics, text, &self.name, color);
    }
}

/// The error for stack files that cannot be deployed. Unset variables are the usual cause.
pub(crate) fn refusal(project: &StackProject, why: &str) -> io::Error {
    let assumed = project.assumed();
    match assumed.iter().find(|it| it.is_of_variables()) {
        Some(unset) => io::Error::other(format!("{why}\n  {unset}\n  → {}", unset.remedy)),
        None => io::Error::other(why),
    }
}
