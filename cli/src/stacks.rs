//! Stack files that are deployed to a simulated cluster.

use std::io;
use std::path::PathBuf;

use swarmlab_core::plan::{self, Deployment};
use swarmlab_core::scenario::Scenario;
use swarmlab_core::shell::{HostShells, absolute, file_text};
use swarmlab_core::stack;

use crate::{files, input, mask};

/// Each file as a stack of its own.
pub(crate) fn one_each(files: &[PathBuf], here: &str) -> Vec<Deployment> {
    Deployment::of_files(&for_client(files, here))
}

/// The deployment of stack files as one stack, which by default has the name of the first file.
pub(crate) fn question(files: &[PathBuf], name: Option<&str>, here: &str) -> Deployment {
    let first = one_each(&files[..files.len().min(1)], here).pop();
    let name = name.map(str::to_owned).or(first.map(|it| it.stack));
    Deployment {
        stack: name.unwrap_or_default(),
        files: for_client(files, here),
        prune: false,
        assumed: Vec::new(),
    }
}

/// The paths as the simulated client uses them.
fn for_client(files: &[PathBuf], here: &str) -> Vec<String> {
    let paths = files.iter().map(|it| absolute(here, &it.to_string_lossy()));
    paths.collect()
}

/// Gives the simulated client the environment, the stack files and the files that they name: it
/// cannot read the disk. Returns a client with only these.
pub(crate) fn bring_files(
    scenario: &mut Scenario,
    files: &[PathBuf],
    stacks: &[Deployment],
    here: &str,
) -> io::Result<HostShells> {
    let mut client = HostShells::default();
    for (name, value) in std::env::vars_os() {
        let [name, value] = [name, value].map(|text| file_text(text.as_encoded_bytes()));
        client.set_variable(&name, value);
    }
    plan::share_variables(scenario, &client);
    let mut loader = input::loader();
    for (path, name) in files.iter().zip(for_client(files, here)) {
        loader.trust(path);
        let text = files::read(path)?;
        client.give(&name, text.as_str());
        scenario.files.insert(name, text);
    }
    let further = stacks
        .iter()
        .flat_map(|it| stack::further_files(&client, &it.files));
    for name in further.collect::<Vec<_>>() {
        // Skip missing files: the simulated docker reports them.
        let text = loader.read(&name);
        if let Some(text) = text.map_err(|why| io::Error::other(why.for_program()))? {
            client.give(&name, text.as_str());
            scenario.files.insert(name, text);
        }
    }
    Ok(client)
}

/// Keeps the values of deployments out of the output. The scenario has most of the caller's variables by now.
pub(crate) fn hide_values(scenario: &Scenario, client: &HostShells, stacks: &[Deployment]) {
    mask::learn(|values| {
        for it in stacks {
            values.add_stack(client, &it.files, &it.stack);
        }
        values.add_used_by(scenario);
    });
}
