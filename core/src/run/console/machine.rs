//! The programs that operators type at a real machine, done with what the simulator has: `ssh` is
//! `on` or `@NODE`, and `systemctl` and `reboot` are faults and their repairs.
//!
//! A saved session has those, except for an engine outside of a swarm.

use std::fmt::Write as _;
use std::sync::Arc;

use super::programs::{printed, unknown};
use super::route::refuse_at_node;
use super::words::{Called, ConsoleCall};
use super::{Console, ConsoleResult};
use crate::docker::cli::CommandOutput;
use crate::run::scenario::{Action, EngineControl, SshCall};
use crate::shell::syntax::Script;
use crate::shell::{BuiltPipeline, Call, Line, OptionTable, Printed, WORKING_DIRECTORY, absolute};
use crate::state::context::RecordKind;
use crate::state::message::fault;

impl Console {
    /// Whether `exit` leaves a container or a connection, and not the console.
    pub fn is_nested(&self) -> bool {
        self.is_inside() || !self.state.logins.is_empty()
    }

    pub(super) fn ssh(&mut self, arguments: &[String], call: &Call) -> Called {
        self.connect(arguments, call.input.clone())
            .unwrap_or_else(|why| {
                let output = CommandOutput::refused(format!("ssh: {why}"));
                (output.with_exit_code(SshCall::NO_CONNECTION), String::new())
            })
    }

    fn connect(&mut self, arguments: &[String], input: Option<Arc<str>>) -> Result<Called, String> {
        let call = SshCall::parse(arguments)?;
        if let Some(why) = call.unsupported {
            return Err(self.unsupported(why));
        }
        let input = if call.passes_input { input } else { None };
        let node = self.reach(&call.host)?;

        // As with the real one, the other machine's shell reads the words again, or else the input.
        let line = match (call.command, &input) {
            (text, None) if text.is_empty() => {
                return self.log_in(node).map(|()| Called::default());
            }
            (text, Some(_)) if text.is_empty() => BuiltPipeline::typed(&["sh"]).line(),
            (text, _) => Line::new(text),
        };
        Ok(self.run_remotely(&node, &line, input))
    }

    /// The machine of `[USER@]HOST`, if it is on.
    fn reach(&self, host: &str) -> ConsoleResult {
        let host = host.rsplit('@').next().unwrap_or(host);
        let listed = self
            .state
            .host(&self.state.node)
            .files()
            .address_of(host)
            .map(|it| it.to_string());
        let address = listed.as_deref().unwrap_or(host);
        let mut machines = self.state.scenario.nodes.iter();
        let at_address = machines.find(|it| it.address == address);
        let node = self.one_node(at_address.map_or(host, |it| &it.name))?;
        if !self.simulation().is_up(&node) {
            return Err(format!("connect to host {host} port 22: No route to host"));
        }
        Ok(node)
    }

    /// `scp`: the files are written by commands at the other machine.
    pub(super) fn scp(&mut self, it: &ConsoleCall<'_>) -> ConsoleResult {
        let place = |word: &str| match word.split_once(':').filter(|it| !it.0.contains('/')) {
            Some((host, name)) => {
                let path = absolute(
                    WORKING_DIRECTORY,
                    &name
                        .strip_prefix('~')
                        .map_or_else(|| name.to_owned(), |rest| format!(".{rest}")),
                );
                self.reach(host)
                    .map(|node| (node, path))
                    .map_err(|why| format!("scp: {why}"))
            }
            None => Ok((
                self.state.node.clone(),
                absolute(&it.call.shell.directory, word),
            )),
        };
        let operands = it.operands.split_last().filter(|it| !it.1.is_empty());
        let (target, sources) = operands.ok_or("usage: scp [-r] [NODE:]SOURCE... [NODE:]TARGET")?;
        let (node, top) = place(target)?;
        let before = self.state.host(&node).files().clone();
        let mut after = before.clone();
        // Every user has a home.
        let is_directory = before.is_directory(&top) || crate::shell::directory(&top) == "/home";
        if !is_directory && (sources.len() > 1 || target.ends_with('/')) {
            return Err(format!("scp: {top}: No such file or directory"));
        }
        for source in sources {
            let (from, path) = place(source)?;
            let tree = self.state.host(&from).files().tree(&path);
            match tree.first() {
                None => return Err(format!("scp: {source}: No such file or directory")),
                Some((rest, _)) if !rest.is_empty() && !it.options.has("-r") => {
                    return Err(format!("scp: {source}: not a regular file"));
                }
                Some(_) => {}
            }
            let name = path.rsplit('/').next().filter(|_| is_directory);
            for (rest, content) in tree {
                after.write(absolute(&top, name.unwrap_or(".")) + &rest, content);
            }
        }
        self.write_files(&node, &before, &after)
            .map(|()| String::new())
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

    /// `@NODE` inside a script. As with ssh, the other machine gets the words and the input, and no
    /// variables.
    pub(super) fn call_at_node(&mut self, it: &ConsoleCall<'_>) -> Result<Called, String> {
        let (node, words) = (it.name.trim_start_matches('@'), &it.options.operands);
        if words.is_empty() {
            return self.switch_to(node).map(printed);
        }
        let node = self.one_node(node)?;
        refuse_at_node(words)?;
        Ok(self.run_remotely(
            &node,
            &BuiltPipeline::typed(words).line(),
            it.call.input.clone(),
        ))
    }

    /// Runs a line at another node.
    fn run_remotely(&mut self, node: &str, line: &Line, input: Option<Arc<str>>) -> Called {
        if let Ok(script) = line.script()
            && self.forecast(node, line, input.is_some()).may_call
        {
            let (printed, exit_code) = self.visit(node, script, input);
            let mut output = CommandOutput::default().with_exit_code(exit_code);
            for (is_error, text) in printed {
                output.push(is_error, &text);
            }
            return (output, String::new());
        }
        let words = line.plain_words();
        let words = words.unwrap_or_else(|| ["sh", "-c", line.text()].map(str::to_owned).into());
        self.type_at(node, BuiltPipeline::typed(&words).reading(input.as_deref()))
    }

    /// Runs a script of the console at a node, and comes back.
    pub(super) fn visit(
        &mut self,
        node: &str,
        script: &Arc<Script>,
        input: Option<Arc<str>>,
    ) -> (Printed, u8) {
        let (here, depth) = (self.state.node.clone(), self.state.logins.len());
        if let Err(why) = self.log_in(node.to_owned()) {
            return (
                vec![(true, format!("ssh: {why}\n"))],
                SshCall::NO_CONNECTION,
            );
        }
        let ended = self.run_script(script, &self.shell(), input);
        self.state.logins.truncate(depth);
        self.state.node = here;
        ended
    }

    pub(super) fn docker_machine(&mut self, it: &ConsoleCall<'_>) -> Result<Called, String> {
        let arguments = it.options.operands.get(1..).unwrap_or_default();
        let table = match it.operands {
            ["ssh", ..] => return Ok(self.ssh(arguments, it.call)),
            ["env", ..] => "-u|--unset",
            ["ip", ..] => "",
            _ => "*",
        };
        let own = OptionTable(table).read(arguments);
        let own = own.map_err(|error| format!("{}: {}", it.name, error.text()))?;
        Ok(printed(match (it.operands, &own.operands[..]) {
            (["env", ..], []) if own.has("-u") => "unset DOCKER_HOST\n".to_owned(),
            (["env", _], [node]) => {
                format!("export DOCKER_HOST=tcp://{}:2376\n", self.address_of(node)?)
            }
            (["create", name] | ["create", "-d" | "--driver", _, name], _)
                if self.known_node(name).is_err() =>
            {
                self.create_machine(name)?
            }
            (["ip", ..], [node]) => self.address_of(node)? + "\n",
            _ => {
                return Err(self.unsupported(format!("only `docker-machine ssh|env|ip NODE` and `create NEW-NAME` are simulated; these machines exist already: {}",
                    crate::state::message::listed(&self.node_names()))
                ));
            }
        }))
    }

    /// `systemctl` and `service`
    pub(super) fn systemctl(&mut self, it: &ConsoleCall<'_>) -> ConsoleResult {
        let control = EngineControl::parse(&it.call.words)
            .unwrap_or_else(|| Err(unknown("service")))
            .map_err(|why| self.unsupported(why))?;
        self.control_engine(&self.state.node.clone(), control)
    }

    /// Reboots this machine, or the named ones in turn.
    pub(super) fn reboot(&mut self, it: &ConsoleCall<'_>) -> ConsoleResult {
        let nodes = match it.operands {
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
            _ if actions.is_empty() => Ok(String::new()),
            _ => self.switch(node, actions),
        }
    }

    /// `drain` and `activate`. The machine runs them, because the run remembers what was drained.
    pub(super) fn set_availability(&mut self, it: &ConsoleCall<'_>) -> Result<Called, String> {
        for word in it.operands {
            self.check_nodes(word)?;
        }
        Ok(self.type_here(it.call, &it.call.words, None))
    }

    /// Applies actions to a node, and waits for its engine if the last one starts it.
    fn switch(&mut self, name: &str, actions: Vec<Action>) -> ConsoleResult {
        let starts = matches!(actions.last(), Some(Action::Recover { .. }));
        if !self.simulation().is_up(name) {
            return Err(format!("{name} is off; `recover {name}` starts it"));
        }
        self.moving(|state| {
            let mut left_out = None;
            if state.simulation.node_of(name).is_none() {
                if starts && !state.simulation.needs_restart(name) {
                    return Ok(String::new());
                }
                // Faults have no effect outside of a swarm.
                let verb = if starts { "restart" } else { "stop" };
                let typed = state.enter(
                    name,
                    BuiltPipeline::typed(&["systemctl", verb, "docker"]).line(),
                );
                if typed.exit_code != 0 {
                    return Err(typed.stderr.trim_end().to_owned());
                }
                state.await_restart(name);
            } else {
                let first = state.simulation.record_count();
                let idle_count = state.simulation.idle_faults().len();
                for action in actions {
                    state.act(action);
                }
                if let Some(refusal) = state.simulation.idle_faults()[idle_count..].last() {
                    return Err(refusal.why.clone());
                }
                let (records, first) = state.simulation.records_from(first);
                let unknown_keys = fault::engine_config_unknown("", "").code();
                left_out = records[first..]
                    .iter()
                    .find_map(|record| match &record.what {
                        RecordKind::Fault { what, .. } if what.code() == unknown_keys => {
                            Some(what.to_string())
                        }
                        _ => None,
                    });
            }
            if let Some(node) = state.simulation.node_of(name).filter(|_| starts) {
                state.step_until(|run| run.swarm().is_up(node));
            }
            left_out.map_or(Ok(String::new()), Err)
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
            return Err(self.unsupported(
                "only `ip addr` is simulated; `hostname -i` prints the address alone",
            ));
        }
        let mut text =
            "1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536\n    inet 127.0.0.1/8 scope host lo\n"
                .to_owned();
        if let Ok(address) = self.address_of(&self.state.node) {
            text += "2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500\n";
            let _ = writeln!(text, "    inet {address}/24 scope global eth0");
        }
        Ok(text
            + "3: docker0: <BROADCAST,MULTICAST,UP> mtu 1500\n    inet 172.17.0.1/16 scope global docker0\n\
                (the other bridges of docker are not simulated as interfaces; `docker network ls` lists them)\n")
    }
}
