//! Files, shells and environment variables of the hosts on which commands run.
//!
//! Every host starts with the files of the scenario. Files that a command writes exist only on the
//! host where it runs ([`HostShells::stand_at`]). Containers see them only through mounts.

use std::sync::Arc;

use crate::base::collections::{BTreeMap, FlatMap};
use crate::shell::{Call, Files, Shell, absolute};

/// The initial directory of every shell, which is also the home directory.
pub(crate) const WORKING_DIRECTORY: &str = "/root";

/// The files and the shell of a host.
#[derive(Clone, Debug, PartialEq, Eq)]
struct HostState {
    files: Files,
    shell: Shell,
}

impl HostState {
    /// A copy of this state with the files and variables that identify a host.
    fn for_host(&self, hostname: &str, address: Option<&String>) -> Self {
        let mut host = self.clone();
        host.files.write("/etc/hostname", format!("{hostname}\n"));
        host.files.write("/etc/docker/", "");

        if let Some(address) = address
            && host.files.read("/etc/hosts").is_none()
        {
            let hosts = format!("127.0.0.1\tlocalhost\n{address}\t{hostname}\n");
            host.files.write("/etc/hosts", hosts);
        }
        if host.shell.value("HOSTNAME").is_none() {
            host.shell.set("HOSTNAME", hostname);
        }
        host
    }
}

/// The hosts, and the environment of the current program. Clones share their contents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostShells {
    /// The hostname of the current host.
    name: Arc<str>,
    /// The initial state of every host.
    initial: HostState,
    /// Hosts on which a command has run, by hostname.
    machines: Arc<FlatMap<Arc<str>, HostState>>,
    /// The shell that called the current program.
    shell: Shell,
    /// The standard input of the current program.
    input: Option<Arc<str>>,
    /// The addresses of the hosts, by hostname.
    addresses: Arc<BTreeMap<String, String>>,
}

impl Default for HostShells {
    fn default() -> Self {
        let mut shell = Shell::default();
        shell.is_bash = true;
        shell.directory = WORKING_DIRECTORY.into();
        for name in ["HOME", "PWD"] {
            shell.set(name, WORKING_DIRECTORY);
            shell.export(name);
        }

        Self {
            name: "".into(),
            initial: HostState {
                files: Files::default(),
                shell: shell.clone(),
            },
            machines: Arc::default(),
            shell,
            input: None,
            addresses: Arc::default(),
        }
    }
}

impl HostShells {
    /// Hosts that know their addresses, by hostname.
    pub(crate) fn with_addresses(addresses: BTreeMap<String, String>) -> Self {
        Self {
            addresses: Arc::new(addresses),
            ..Self::default()
        }
    }

    /// Selects the host on which the next command line runs.
    pub fn stand_at(&mut self, hostname: &str) {
        if !self.machines.contains_key(hostname) {
            // The first access creates the state of the host.
            self.files_at_mut(hostname);
        }

        if *self.name != *hostname {
            self.name = hostname.into();
        }
        self.shell = self.here().shell.clone();
        self.input = None;
    }

    /// Selects a host, and takes shell and standard input from a call.
    pub fn call(&mut self, hostname: &str, call: &Call) {
        self.stand_in(
            call.shell.client_host.as_deref().unwrap_or(hostname),
            &call.shell,
        );
        self.input.clone_from(&call.input);
    }

    /// Selects a host, and a shell that runs there.
    pub(crate) fn stand_in(&mut self, hostname: &str, shell: &Shell) {
        self.stand_at(hostname);
        self.shell = shell.clone();
    }

    /// The hostname of the current host.
    pub fn hostname(&self) -> &str {
        &self.name
    }

    /// The absolute form of a path that the current program was given.
    pub fn path(&self, name: &str) -> String {
        absolute(&self.shell.directory, name)
    }

    fn here(&self) -> &HostState {
        self.machines.get(&self.name).unwrap_or(&self.initial)
    }

    fn here_mut(&mut self) -> &mut HostState {
        let machines = Arc::make_mut(&mut self.machines);
        machines.get_mut(&self.name).unwrap_or(&mut self.initial)
    }

    /// Changes all hosts, and the initial state of further ones.
    fn everywhere(&mut self, change: impl Fn(&mut HostState)) {
        change(&mut self.initial);
        if !self.machines.is_empty() {
            Arc::make_mut(&mut self.machines)
                .values_mut()
                .for_each(change);
        }
        self.shell = self.here().shell.clone();
    }

    /// Writes a file on every host. A name that ends with a slash is a directory.
    pub fn give(&mut self, name: &str, content: impl Into<Arc<str>>) {
        let slash = if name.ends_with('/') { "/" } else { "" };
        let path = absolute(WORKING_DIRECTORY, name) + slash;
        let content = content.into();
        self.everywhere(|machine| machine.files.write(path.as_str(), Arc::clone(&content)));
    }

    /// Writes or overwrites a file on the current host.
    pub fn write(&mut self, name: &str, content: impl Into<Arc<str>>) {
        let name = absolute(&self.shell.directory, name);
        self.here_mut().files.write(name, content);
    }

    /// The content of a file, or the error that a program prints if it does not exist.
    pub fn read(&self, name: &str) -> Result<&Arc<str>, String> {
        let content = self.files().read(&self.path(name));
        content.ok_or_else(|| format!("open {name}: no such file or directory"))
    }

    /// The files of the current host.
    pub fn files(&self) -> &Files {
        &self.here().files
    }

    /// Returns the paths that differ from the initial state, once for each host.
    pub(crate) fn changed_paths(&self) -> impl Iterator<Item = &str> {
        self.machines
            .values()
            .flat_map(|machine| super::differing(&self.initial.files, &machine.files))
    }

    /// Returns the contents of the files that commands have written, on all hosts.
    pub(crate) fn changed_contents(&self) -> impl Iterator<Item = &str> {
        self.machines.values().flat_map(|machine| {
            let paths = super::differing(&self.initial.files, &machine.files);
            paths.filter_map(|path| machine.files.read(path).map(|content| &**content))
        })
    }

    /// The files of a host.
    pub(crate) fn files_at(&self, hostname: &str) -> &Files {
        &self.machines.get(hostname).unwrap_or(&self.initial).files
    }

    /// The files of a host, to be changed.
    pub(crate) fn files_at_mut(&mut self, hostname: &str) -> &mut Files {
        let machine = Arc::make_mut(&mut self.machines)
            .entry(hostname.into())
            .or_insert_with(|| {
                self.initial
                    .for_host(hostname, self.addresses.get(hostname))
            });
        &mut machine.files
    }

    /// The working directory of the current program.
    pub fn directory(&self) -> &str {
        &self.shell.directory
    }

    /// Replaces the files of the current host.
    pub(crate) fn set_files(&mut self, files: Files) {
        self.here_mut().files = files;
    }

    /// The standard input of the current program.
    pub fn input(&self) -> Option<Arc<str>> {
        self.input.clone()
    }

    /// The shell of the current host, as its last command line left it.
    pub fn shell(&self) -> &Shell {
        &self.here().shell
    }

    /// Saves the shell for the next command line on the current host.
    pub(crate) fn keep_shell(&mut self, shell: Shell) {
        self.here_mut().shell = shell;
    }

    /// Sets an environment variable on every host.
    pub(crate) fn set_variable(&mut self, name: &str, value: impl Into<String>) {
        let value: Arc<str> = value.into().into();
        self.everywhere(|machine| {
            machine.shell.set(name, Arc::clone(&value));
            machine.shell.export(name);
        });
    }

    /// The value of an environment variable of the current program.
    pub fn variable(&self, name: &str) -> Option<&str> {
        self.shell.exported(name)
    }
}

/// The directory of a file with this absolute path.
pub(crate) fn directory(name: &str) -> &str {
    match name.rsplit_once('/') {
        Some(("", _)) | None => "/",
        Some((directory, _)) => directory,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_written_stays_at_its_machine() {
        let mut client = HostShells::default();
        client.give("page", "given");
        client.stand_at("worker1");
        client.write("page", "of worker1");
        assert_eq!(client.read("/root/page").unwrap().as_ref(), "of worker1");
        client.stand_at("worker2");
        assert_eq!(client.read("page").unwrap().as_ref(), "given");
        client.write("own", "of worker2");
        client.stand_at("worker1");
        assert!(client.read("own").is_err());
        assert_eq!(client.read("page").unwrap().as_ref(), "of worker1");
    }

    #[test]
    fn names_lead_to_the_same_file_however_they_are_written() {
        let mut client = HostShells::default();
        client.write("./a/b.yml", "one");
        assert_eq!(client.read("/root/a//c/../b.yml").unwrap().as_ref(), "one");
        let older = client.clone();
        client.write("a/b.yml", "two");
        assert_eq!(older.read("a/b.yml").unwrap().as_ref(), "one");
        assert_eq!(client.read("a/b.yml").unwrap().as_ref(), "two");
        assert_eq!(
            client.read("b.yml").unwrap_err(),
            "open b.yml: no such file or directory"
        );
        assert_eq!(directory("/root/a/b.yml"), "/root/a");
        assert_eq!(directory("/b.yml"), "/");
    }
}
