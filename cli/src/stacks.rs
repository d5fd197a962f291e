//! Stack files that are deployed to a simulated cluster.

use std::io;
use std::path::PathBuf;

use swarmlab_core::plan::Deployment;
use swarmlab_core::scenario::Scenario;
use swarmlab_core::shell::{HostShells, absolute, file_text};
use swarmlab_core::stack;

use crate::{files, input, mask};

/// The deployment of stack files as one stack, which by default has the name of the first file.
pub(crate) fn question(files: &[PathBuf], name: Option<&str>, here: &str) -> Deployment {
    let stem = files.first().and_then(|path| path.file_stem());
    let stem = stem.map(|stem| stem.to_string_lossy().into_owned());
    let files = files.iter();
    Deployment {
        stack: name.map(str::to_owned).or(stem).unwrap_or_default(),
        files: files
            .map(|path| absolute(here, &path.to_string_lossy()))
            .collect(),
        prune: false,
        assumed: Vec::new(),
    }
}

/// Gives the simulated client the environment, the stack files and the files that they name: it
/// cannot read the disk. `names` are the paths of the stack files as the client uses them.
pub(crate) fn bring_files(
    scenario: &mut Scenario,
    files: &[PathBuf],
    names: &[String],
) -> io::Result<HostShells> {
    let mut client = HostShells::default();
    for (name, value) in std::env::vars_os() {
        let [name, value] = [name, value].map(|text| file_text(text.as_encoded_bytes()));
        client.set_variable(&name, value.clone());
        scenario.environment.entry(name).or_insert(value);
    }
    let mut loader = input::loader();
    for (path, name) in files.iter().zip(names) {
        loader.trust(path);
        let text = files::read(path)?;
        client.give(name, text.as_str());
        scenario.files.insert(name.clone(), text);
    }
    for name in stack::further_files(&client, names) {
        // Skip missing files: the simulated docker reports them.
        let text = loader.read(&name);
        if let Some(text) = text.map_err(|why| io::Error::other(why.for_program()))? {
            client.give(&name, text.as_str());
            scenario.files.insert(name, text);
        }
    }
    Ok(client)
}

/// Keeps the values of deployments out of the output. The scenario has the caller's variables by now.
pub(crate) fn hide_values(scenario: &Scenario, client: &HostShells, stacks: &[Deployment]) {
    mask::learn(|values| {
        for it in stacks {
            values.add_stack(client, &it.files, &it.stack);
        }
        values.add_used_by(scenario);
    });
}
