//! The images that `swarmlab shell` cannot pull, such as `nginx:nosuchtag` and `rediss`, in an
//! experiment.

use crate::base::collections::FlatSet;
use crate::run::console::beginning;
use crate::run::scenario::{LINE_EDIT, ParsedScenario, Setting, image_words};
use crate::run::simulation::{RunOptions, Simulation};
use crate::state::engine::{Image, WellKnownImage};
use crate::state::registry::{declared_image, familiar, image_key, is_missing};
use crate::swarm::Swarm;
use crate::swarm::cause_log::CauseEntry;
use crate::tools::batch::BatchInput;

/// Returns those of the `images` that the shell cannot pull.
fn missing_in_shell<'i>(images: impl Iterator<Item = &'i str>) -> FlatSet<&'i str> {
    let (scenario, _) =
        ParsedScenario::parse(beginning(1, 0).as_str()).expect("the shell's scenario is valid");
    let shell = Simulation::start(&scenario, &RunOptions::default()).expect("the shell starts");
    let settings = &shell.swarm().kernel.settings;
    images.filter(|image| is_missing(settings, image)).collect()
}

/// Lets a line of `--if` among the `varied` settings fail to pull what it would fail to pull in the
/// shell. An image that the `input` has too is left as it is.
pub(super) fn declare_missing(
    scenario: &mut ParsedScenario,
    varied: &[Setting],
    input: &BatchInput,
) {
    let (lines, others): (Vec<_>, Vec<_>) = varied.iter().partition(|it| it.name == LINE_EDIT);
    let lines: Vec<&str> = lines.iter().map(|it| it.value.as_str()).collect();
    if lines.is_empty() {
        return;
    }

    let settings = input.settings.iter().chain(others).map(|it| &it.value);
    let texts = input.files.values().chain(settings).chain([&input.text]);
    let texts: Vec<&str> = texts.map(String::as_str).collect();

    let misspelled = image_words(&lines).filter(|word| WellKnownImage::meant_by(word).is_some());
    for image in missing_in_shell(image_words(&lines))
        .into_iter()
        .chain(misspelled)
    {
        let name = familiar(image);
        let repository = name.rsplit_once(':').map(|(repository, _)| repository);
        let is_declared = scenario.images.iter().any(|(declared, description)| {
            let key = image_key(declared, description);
            key == name || Some(key.as_str()) == repository
        });

        if !is_declared && image_words(&texts).all(|word| word != image) {
            let missing = Image {
                missing: true,
                ..Image::default()
            };
            scenario.images.insert(name, missing);
        }
    }
}

/// Returns the images that a run has pulled, although the shell does not know their tags.
pub(super) fn unknown_tags(swarm: &Swarm) -> Vec<String> {
    let context = &swarm.kernel;
    let mut images = FlatSet::new();
    for (_, entry) in swarm.causes.entries() {
        if let CauseEntry::TaskCreated(task) = entry {
            images.insert(task.spec.container.image.as_str());
        }
    }

    missing_in_shell(images.into_iter())
        .into_iter()
        .filter(|image| {
            declared_image(&context.settings, image).is_none() && !context.images.has_name(image)
        })
        .map(|image| context.mask.text(image).into_owned())
        .collect()
}
