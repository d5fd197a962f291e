//! The programs that operators type at a real machine, done with what the simulator has: `ssh` is
//! `on` or `@NODE`, and `systemctl` and `reboot` are faults and their repairs.
//!
//! A saved session has those, except for an engine outside of a swarm.

use std::fmt::Write as _;
use std::sync::Arc;

use super::help::unknown;
use super::table::ConsoleCall;
use crate::docker::cli::CommandOutput;
use crate::run::console::output::{CallOutcome, ScriptOutcome};
use crate::run::console::route::refuse_at_node;
use crate::run::console::state::ConsoleState;
use crate::run::console::{Console, ConsoleResult};
use crate::run::scenario::{Action, EngineControl, SshCall, host_of};
use crate::shell::syntax::Script;
use crate::shell::{BuiltPipeline, Call, Line, OptionTable, WORKING_DIRECTORY, absolute};
use crate::state::context::FaultEvent;
use crate::state::message::listed;

const NO_OPTIONS: OptionTable = OptionTable("");

/// An operand of `scp`: an absolute path on a machine.
struct RemotePath {
    node: String,
    path: String,
}

impl Console {
    pub(super) fn ssh(&mut self, arguments: &[String], call: &Call) -> CallOutcome {
        self.connect(arguments, call.input.clone())
            .unwrap_or_else(|why| {
                let output = CommandOutput::refused(format!("ssh: {why}"));
                output.with_exit_code(SshCall::NO_CONNECTION).into()
            })
    }

    fn connect(
        &mut self,
        arguments: &[String],
        input: Option<Arc<str>>,
    ) -> Result<CallOutcome, String> {
        let call = SshCall::parse(arguments)?;
        if let Some(why) = call.unsupported {
            return Err(self.note_unsupported(why));
        }
        let input = if call.passes_input { input } else { None };
        let node = self.reach(&call.host)?;

        // As with the real one, the other machine's shell reads the words again, or else the input.
        let line = match (call.command, &input) {
            (text, None) if text.is_empty() => {
                return self.log_in(node).map(|()| CallOutcome::default());
            }
            (text, Some(_)) if text.is_empty() => BuiltPipeline::typed(&["sh"]).line(),
            (text, _) => Line::new(text),
        };
        Ok(self.run_remotely(&node, &line, input))
    }

    /// The machine of `[USER@]HOST`, if it is on.
    fn reach(&self, address: &str) -> ConsoleResult {
        let host = host_of(address);
        let node = self.one_node(address)?;
        if !self.simulation().is_up(&node) {
            return Err(format!("connect to host {host} port 22: No route to host"));
        }
        Ok(node)
    }

    /// Runs `scp`: works out the files that the target machine has afterwards, and writes the
    /// difference with commands at that machine.
    pub(super) fn scp(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        let (sources, target_word) = match call.operands {
            [sources @ .., target] if !sources.is_empty() => (sources, target),
            _ => return Err("usage: scp [-r] [NODE:]SOURCE... [NODE:]TARGET".to_owned()),
        };
        let directory = &call.raw.shell.directory;

        let target = self.locate(target_word, directory)?;
        let before = self.state.host(&target.node).files().clone();
        // A user's home counts as a directory even if it has not been created.
        let is_into_directory =
            before.is_directory(&target.path) || crate::shell::directory(&target.path) == "/home";
        if !is_into_directory && (sources.len() > 1 || target_word.ends_with('/')) {
            return Err(format!("scp: {}: No such file or directory", target.path));
        }

        let mut after = before.clone();
        for word in sources {
            let source = self.locate(word, directory)?;
            let tree = self
                .tree_to_copy(&source, call)
                .map_err(|why| format!("scp: {word}: {why}"))?;

            let destination = match source.path.rsplit('/').next() {
                Some(name) if is_into_directory => absolute(&target.path, name),
                // The copy takes the path of the target itself.
                _ => absolute(&target.path, "."),
            };
            for (relative_path, content) in tree {
                after.write(format!("{destination}{relative_path}"), content);
            }
        }

        self.write_files(&target.node, &before, &after)?;
        Ok(String::new())
    }

    /// Returns the files of a source of `scp`. A directory needs `-r`.
    fn tree_to_copy(
        &self,
        source: &RemotePath,
        call: &ConsoleCall<'_>,
    ) -> Result<Vec<(String, Arc<str>)>, &'static str> {
        let tree = self.state.host(&source.node).files().tree(&source.path);
        let (first_path, _) = tree.first().ok_or("No such file or directory")?;

        // The paths of a tree are relative to its root, so that of a single file is empty.
        let is_directory = !first_path.is_empty();
        if is_directory && !call.options.has("-r") {
            return Err("not a regular file");
        }
        Ok(tree)
    }

    /// Resolves `[NODE:]PATH`. Without a node, the path is relative to `directory` on this machine.
    fn locate(&self, operand: &str, directory: &str) -> Result<RemotePath, String> {
        let remote = operand
            .split_once(':')
            .filter(|(host, _)| !host.contains('/'));
        let Some((host, name)) = remote else {
            return Ok(RemotePath {
                node: self.state.node.clone(),
                path: absolute(directory, operand),
            });
        };

        let path = match name.strip_prefix('~') {
            Some(in_home) => absolute(WORKING_DIRECTORY, &format!(".{in_home}")),
            None => absolute(WORKING_DIRECTORY, name),
        };
        let node = self.reach(host).map_err(|why| format!("scp: {why}"))?;
        Ok(RemotePath { node, path })
    }

    fn log_in(&mut self, node: String) -> Result<(), String> {
        if self.state.logins.len() >= SshCall::DEPTH_MAX {
            return Err(format!(
                "{} connections are open; `exit` closes one",
                SshCall::DEPTH_MAX
            ));
        }
        let here = std::mem::replace(&mut self.state.node, node);
        self.state.logins.push(here);
        Ok(())
    }

    /// `@NODE` inside a script. As with ssh, each machine gets the words and the input, and no
    /// variables. The highest exit code counts.
    pub(super) fn call_at_node(&mut self, call: &ConsoleCall<'_>) -> Result<CallOutcome, String> {
        let node = call.name.trim_start_matches('@');
        let words = &call.options.operands;
        if words.is_empty() {
            return self.switch_to(node).map(CallOutcome::printed);
        }

        let nodes = self.named_nodes(node)?;
        refuse_at_node(words)?;
        let line = BuiltPipeline::typed(words).line();

        let mut combined = CallOutcome::default();
        for node in &nodes {
            let CallOutcome { output, note } =
                self.run_remotely(node, &line, call.raw.input.clone());
            combined.output.append(&output);
            combined.note = note;
            if self.state.was_interrupted || !combined.note.is_empty() {
                break;
            }
        }
        Ok(combined)
    }

    /// Runs a line at another node.
    fn run_remotely(&mut self, node: &str, line: &Line, input: Option<Arc<str>>) -> CallOutcome {
        if let Ok(script) = line.script()
            && self.forecast(node, line, input.is_some()).may_call
        {
            return self.visit(node, script, input).into();
        }

        let words = line
            .plain_words()
            .unwrap_or_else(|| ["sh", "-c", line.text()].map(str::to_owned).into());
        self.type_at(node, BuiltPipeline::typed(&words).reading(input.as_deref()))
    }

    /// Runs a script of the console at a node, and comes back.
    pub(in crate::run::console) fn visit(
        &mut self,
        node: &str,
        script: &Arc<Script>,
        input: Option<Arc<str>>,
    ) -> ScriptOutcome {
        let here = self.state.node.clone();
        let depth = self.state.logins.len();
        if let Err(why) = self.log_in(node.to_owned()) {
            let is_error = true;
            return ScriptOutcome {
                printed: vec![(is_error, format!("ssh: {why}\n"))],
                exit_code: SshCall::NO_CONNECTION,
            };
        }

        let outcome = self.run_script(script, &self.shell(), input);
        self.state.logins.truncate(depth);
        self.state.node = here;
        outcome
    }

    /// `docker-machine ssh`, `env`, `ip` and `create`
    pub(super) fn docker_machine(&mut self, call: &ConsoleCall<'_>) -> Result<CallOutcome, String> {
        let arguments = call.options.operands.get(1..).unwrap_or_default();
        let text = match call.operands {
            ["ssh", ..] => return Ok(self.ssh(arguments, call.raw)),
            ["env", ..] => self.docker_machine_env(call, arguments)?,
            ["ip", ..] => self.docker_machine_ip(call, arguments)?,
            ["create", name] | ["create", "-d" | "--driver", _, name]
                if self.known_node(name).is_err() =>
            {
                self.create_machine(name)?
            }
            _ => return Err(self.refuse_docker_machine()),
        };
        Ok(CallOutcome::printed(text))
    }

    /// Prints the command that points the docker client at a machine, or back at the local engine.
    fn docker_machine_env(
        &mut self,
        call: &ConsoleCall<'_>,
        arguments: &[String],
    ) -> ConsoleResult {
        let options = OptionTable("-u|--unset")
            .read(arguments)
            .map_err(|error| format!("{}: {}", call.name, error.text()))?;
        let has_only_operands = options.operands.len() == arguments.len();

        match &options.operands[..] {
            [] if options.has("-u") => Ok("unset DOCKER_HOST\n".to_owned()),
            [node] if has_only_operands => {
                let address = self.address_of(node)?;
                Ok(format!("export DOCKER_HOST=tcp://{address}:2376\n"))
            }
            _ => Err(self.refuse_docker_machine()),
        }
    }

    fn docker_machine_ip(&mut self, call: &ConsoleCall<'_>, arguments: &[String]) -> ConsoleResult {
        let options = NO_OPTIONS
            .read(arguments)
            .map_err(|error| format!("{}: {}", call.name, error.text()))?;
        match &options.operands[..] {
            [node] => Ok(self.address_of(node)? + "\n"),
            _ => Err(self.refuse_docker_machine()),
        }
    }

    /// Notes that a call of `docker-machine` is not simulated, and returns the error for it.
    fn refuse_docker_machine(&mut self) -> String {
        let machines = listed(&self.node_names());
        self.note_unsupported(format!(
            "only `docker-machine ssh|env|ip NODE` and `create NEW-NAME` are simulated; \
             these machines exist already: {machines}"
        ))
    }

    /// `systemctl` and `service`
    pub(super) fn systemctl(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        let control = EngineControl::parse(&call.raw.words)
            .unwrap_or_else(|| Err(unknown("service")))
            .map_err(|why| self.note_unsupported(why))?;
        self.control_engine(&self.state.node.clone(), control)
    }

    /// Reboots this machine, or the named ones in turn.
    pub(super) fn reboot(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        let nodes = match call.operands {
            [] | ["now"] => vec![self.state.node.clone()],
            words => self.named_nodes(&words.join("+"))?,
        };
        nodes
            .iter()
            .map(|node| self.control_engine(node, EngineControl::Reboot))
            .collect()
    }

    fn control_engine(&mut self, node: &str, control: EngineControl) -> ConsoleResult {
        let is_running = self.simulation().swarm_at(node).is_some();
        let actions = control.actions(node, is_running);
        match control {
            EngineControl::Status if is_running => Ok("active\n".to_owned()),
            EngineControl::Status => Err("inactive".to_owned()),
            EngineControl::Reboot => {
                self.switch_engine(node, vec![Action::Reboot { node: node.into() }])
            }
            _ if actions.is_empty() => Ok(String::new()),
            _ => self.switch_engine(node, actions),
        }
    }

    /// Applies actions to a node, and waits for its engine if the last one starts it.
    fn switch_engine(&mut self, name: &str, actions: Vec<Action>) -> ConsoleResult {
        let starts = matches!(
            actions.last(),
            Some(Action::Recover { .. } | Action::Reboot { .. })
        );
        if !self.simulation().is_up(name) {
            return Err(format!("{name} is off; `recover {name}` starts it"));
        }

        self.track_movement(|state| {
            let mut ignored_settings = None;
            if state.simulation.node_of(name).is_some() {
                ignored_settings = apply_engine_actions(state, actions)?;
            } else if !starts {
                control_lone_engine(state, name, "stop")?;
            } else if state.simulation.needs_restart(name) {
                control_lone_engine(state, name, "restart")?;
            }

            if starts && let Some(node) = state.simulation.node_of(name) {
                state.step_until(|run| run.swarm().is_up(node));
            }
            match ignored_settings {
                Some(why) => Err(why),
                None => Ok(String::new()),
            }
        })
    }

    fn address_of(&self, name: &str) -> ConsoleResult {
        let name = self.known_node(name)?;
        let mut machines = self.state.scenario.nodes.iter();
        let machine = machines.find(|it| it.name == name);
        Ok(machine.map(|it| it.address.clone()).unwrap_or_default())
    }

    /// `ip addr`, with the default bridge of the engine.
    pub(super) fn interfaces(&mut self, operands: &[&str]) -> ConsoleResult {
        if !matches!(
            operands,
            ["a" | "addr" | "address"] | ["a" | "addr" | "address", "show"]
        ) {
            return Err(self.note_unsupported(
                "only `ip addr` is simulated; `hostname -i` prints the address alone",
            ));
        }

        let mut text = "1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536\n".to_owned();
        text += "    inet 127.0.0.1/8 scope host lo\n";
        if let Ok(address) = self.address_of(&self.state.node) {
            text += "2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500\n";
            let _ = writeln!(text, "    inet {address}/24 scope global eth0");
        }
        text += "3: docker0: <BROADCAST,MULTICAST,UP> mtu 1500\n";
        text += "    inet 172.17.0.1/16 scope global docker0\n";
        text += "(the other bridges of docker are not simulated as interfaces; \
                 `docker network ls` lists them)\n";
        Ok(text)
    }
}

/// Types `systemctl` at a machine outside of a swarm, where faults have no effect.
fn control_lone_engine(state: &mut ConsoleState, name: &str, verb: &str) -> Result<(), String> {
    let line = BuiltPipeline::typed(&["systemctl", verb, "docker"]).line();
    let output = state.enter(name, line);
    if output.exit_code != 0 {
        return Err(output.stderr.trim_end().to_owned());
    }
    state.await_restart(name);
    Ok(())
}

/// Applies the actions that stop or start the engine of a node. Returns the message about settings
/// that the engine has ignored, if any. The error says why an action had no effect.
fn apply_engine_actions(
    state: &mut ConsoleState,
    actions: Vec<Action>,
) -> Result<Option<String>, String> {
    let first_record = state.simulation.record_count();
    let idle_count = state.simulation.idle_faults().len();
    for action in actions {
        state.act(action);
    }
    if let Some(refusal) = state.simulation.idle_faults()[idle_count..].last() {
        return Err(refusal.why.clone());
    }

    let (records, first) = state.simulation.records_from(first_record);
    let mut new_records = state.simulation.with_fault_events(&records[first..]);
    Ok(new_records.find_map(|(_, event)| match event? {
        FaultEvent::SettingsIgnored(warning) => Some(warning.to_string()),
        _ => None,
    }))
}
