//! The programs that operators type at a real machine, done with what the simulator has: `ssh` is `on` or `@NODE`,
//! `systemctl` and `reboot` are faults and their repairs, and Compose is a series of docker commands.
//!
//! A saved session has those, so a scenario needs none of these programs.

use std::fmt::Write as _;

use super::programs::unknown;
use super::{CallerRequest, Console, Said, jq, names_own_program, script_of};
use crate::docker::cli::CommandOutput;
use crate::docker::compose::ComposeCall;
use crate::node::agent::Phase;
use crate::run::scenario::Action;
use crate::shell::{Call, Line, split};

/// The options of `ssh` that take a value.
const SSH_VALUES: [&str; 8] = ["-i", "-l", "-o", "-p", "-F", "-J", "-L", "-R"];
/// The exit code of `ssh` if it gets no connection.
const NO_CONNECTION: u8 = 255;
/// So many connections can be inside each other.
pub(super) const LOGIN_COUNT_MAX: usize = 16;

/// The output of a program, and why it was interrupted if it was.
type Called = (CommandOutput, String);

impl Console {
    /// Runs a call, if it is one of these programs.
    pub(super) fn call_at_machine(
        &mut self,
        call: &Call,
        request: &mut Option<CallerRequest>,
    ) -> Option<Called> {
        if let Some(compose) = ComposeCall::of(&call.words) {
            return Some(self.compose(&compose, call));
        }
        let words: Vec<&str> = call.words.iter().map(String::as_str).collect();
        let said = match words[..] {
            [_, "--help"] => return None,
            ["ssh", ref rest @ ..] | ["docker-machine", "ssh", ref rest @ ..] => {
                return Some(self.ssh(rest, call, request));
            }
            ["docker-machine", "env", "-u" | "--unset"] => Ok("unset DOCKER_HOST\n".to_owned()),
            ["docker-machine", "env", node] => self
                .address_of(node)
                .map(|it| format!("export DOCKER_HOST=tcp://{it}:2376\n")),
            ["docker-machine", "ip", node] => self.address_of(node).map(|it| format!("{it}\n")),
            ["docker-machine", ..] => Err(format!(
                "only `docker-machine ssh|env|ip NODE` is simulated; these machines exist already: {}",
                crate::state::message::listed(&self.node_names())
            )),
            ["systemctl", "daemon-reload"] => Ok(String::new()),
            ["systemctl", verb, "docker" | "docker.service"] | ["service", "docker", verb] => {
                self.control_engine(verb)
            }
            ["systemctl", ..] => {
                Err("only `systemctl start|stop|restart|status docker` is simulated".to_owned())
            }
            ["service", ..] => Err(unknown("service")),
            ["reboot"] | ["reboot", "now"] => self.reboot(),
            ["reboot", ..] => Err("reboot takes no options here".to_owned()),
            ["ip", "a" | "addr" | "address", ref rest @ ..] if matches!(rest, [] | ["show"]) => {
                Ok(self.interfaces())
            }
            ["ip", ..] => Err("only `ip addr` is simulated".to_owned()),
            ["jq", ..] => jq::run(&call.words[1..], call.input.as_deref().unwrap_or_default()),
            _ => return None,
        };
        let output = said.map_or_else(CommandOutput::refused, CommandOutput::printed);
        Some((output, String::new()))
    }

    /// Whether `exit` leaves a container or a connection, and not the console.
    pub fn is_nested(&self) -> bool {
        self.is_inside() || !self.state.logins.is_empty()
    }

    /// Returns to the machine from which `ssh` has led here, if it has.
    pub(super) fn log_out(&mut self) -> Option<String> {
        let back = self.state.logins.pop()?;
        let left = std::mem::replace(&mut self.state.node, back);
        Some(format!("Connection to {left} closed.\n"))
    }

    fn ssh(&mut self, words: &[&str], call: &Call, request: &mut Option<CallerRequest>) -> Called {
        let refused = |why: String| {
            let output = CommandOutput::refused(format!("ssh: {why}"));
            (output.with_exit_code(NO_CONNECTION), String::new())
        };
        let mut words = words.iter().copied();
        let host = loop {
            match words.next() {
                Some(option) if SSH_VALUES.contains(&option) => drop(words.next()),
                Some(option) if option.starts_with('-') => {}
                Some(host) => break host.rsplit('@').next().unwrap_or(host),
                None => return refused("usage: ssh NODE [COMMAND]".to_owned()),
            }
        };
        let mut machines = self.state.scenario.nodes.iter();
        let at_address = machines
            .find(|it| it.address == host)
            .map(|it| it.name.clone());
        let node = match at_address.map_or_else(|| self.known_node(host), Ok) {
            Ok(node) => node,
            Err(why) => return refused(why),
        };
        if !self.simulation().is_up(&node) {
            return refused(format!("connect to host {host} port 22: No route to host"));
        }
        if self.state.logins.len() == LOGIN_COUNT_MAX {
            return refused(format!(
                "{LOGIN_COUNT_MAX} connections are open; `exit` closes one"
            ));
        }
        // As with the real one, the other machine's shell reads the words again.
        let line = Line::new(words.collect::<Vec<_>>().join(" "));
        if !line.text().is_empty() && !names_own_program(&line) {
            let shell = || ["sh", "-c", line.text()].map(str::to_owned).into();
            let words = split(line.text()).unwrap_or_else(|_| shell());
            return self.type_call(&node, call, &words, &[]);
        }
        let (here, depth) = (self.state.node.clone(), self.state.logins.len());
        self.state.logins.push(here.clone());
        self.state.node = node;
        let Some(script) = script_of(&line).ok().filter(|_| !line.text().is_empty()) else {
            return Called::default();
        };
        let (text, exit_code) = self.run_script(script, request);
        self.state.logins.truncate(depth);
        self.state.node = here;
        (
            CommandOutput::printed(text).with_exit_code(exit_code),
            String::new(),
        )
    }

    /// `systemctl VERB docker`
    fn control_engine(&mut self, verb: &str) -> Said {
        let node = self.state.node.clone();
        let is_running = self.simulation().swarm_at(&node).is_some();
        let (stop, start) = (
            Action::StopEngine { node: node.clone() },
            Action::Recover { node },
        );
        match (verb, is_running) {
            ("status" | "is-active", true) => Ok("active\n".to_owned()),
            ("status" | "is-active", false) => Err("inactive".to_owned()),
            ("enable", _) | ("start", true) | ("stop", false) => Ok(String::new()),
            ("stop", true) => self.switch(vec![stop]),
            ("restart", true) => self.switch(vec![stop, start]),
            ("start" | "restart", false) => self.switch(vec![start]),
            _ => Err(format!(
                "`{verb}` is not simulated for docker; start, stop, restart and status are"
            )),
        }
    }

    /// The engine shuts down before the machine does.
    fn reboot(&mut self) -> Said {
        let node = || self.state.node.clone();
        let is_running = self.simulation().swarm_at(&node()).is_some();
        let mut actions = Vec::from_iter(is_running.then(|| Action::StopEngine { node: node() }));
        actions.extend([
            Action::Crash { node: node() },
            Action::Recover { node: node() },
        ]);
        self.switch(actions)
    }

    /// Applies actions to the current node, and waits for its engine if the last one starts it.
    fn switch(&mut self, actions: Vec<Action>) -> Said {
        let name = &self.state.node;
        let starts = matches!(actions.last(), Some(Action::Recover { .. }));
        let Some(node) = self.simulation().node_of(name) else {
            if starts {
                self.restart_containers();
                return Ok(String::new());
            }
            return Err(format!(
                "{name} is not part of a swarm; such a machine can restart, but not stay off"
            ));
        };
        if !self.simulation().is_up(name) {
            return Err(format!("{name} is off; `recover {name}` starts it"));
        }
        self.moving(|state| {
            for action in actions {
                state.act(action);
            }
            if starts {
                state.step_until(|run| run.swarm().is_up(node));
            }
            Ok(String::new())
        })
    }

    /// What a restart does outside of a swarm: containers stop, and their restart policies start them again.
    fn restart_containers(&mut self) {
        let node = self.state.node.clone();
        let mut were_up = Vec::new();
        for verb in ["stop", "start"] {
            let mut names = String::new();
            let containers = self.simulation().swarm().standalones().iter();
            for it in containers.filter(|it| it.host == node) {
                let is_meant = match (verb, it.settings.host.restart_policy.name.as_str()) {
                    ("stop", _) => it.phase != Phase::Idle,
                    (_, "always") => it.container.started_at.is_some(),
                    (_, "unless-stopped") => were_up.contains(&it.task.id),
                    (_, "on-failure") => were_up.contains(&it.task.id) && it.exits.1 != 0,
                    _ => false,
                };
                if is_meant {
                    were_up.push(it.task.id);
                    let _ = write!(names, " {}", it.name);
                }
            }
            if !names.is_empty() {
                let line = format!("DOCKER_HOST= docker {verb}{names}");
                self.state.enter(&node, Line::new(line));
            }
        }
    }

    fn address_of(&self, name: &str) -> Said {
        let name = self.known_node(name)?;
        let mut machines = self.state.scenario.nodes.iter();
        let machine = machines.find(|it| it.name == name);
        Ok(machine.map(|it| it.address.clone()).unwrap_or_default())
    }

    /// `ip addr`, with the default bridge of the engine.
    fn interfaces(&self) -> String {
        let mut text =
            "1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536\n    inet 127.0.0.1/8 scope host lo\n"
                .to_owned();
        if let Ok(address) = self.address_of(&self.state.node) {
            text += "2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500\n";
            let _ = writeln!(text, "    inet {address}/24 scope global eth0");
        }
        text + "3: docker0: <BROADCAST,MULTICAST,UP> mtu 1500\n    inet 172.17.0.1/16 scope global docker0\n\
                (the other bridges of docker are not simulated as interfaces; `docker network ls` lists them)\n"
    }

    /// Types the docker commands of a call of Compose, up to the first that fails.
    fn compose(&mut self, compose: &ComposeCall<'_>, call: &Call) -> Called {
        let node = self.state.node.clone();
        let mut client = self.state.host(&node);
        client.stand_in(&node, &call.shell);
        let commands = match compose.commands(&client) {
            Ok(commands) => commands,
            Err(why) => return (CommandOutput::refused(why), String::new()),
        };
        let mut whole = CommandOutput::default();
        for words in commands {
            let (output, note) = self.type_call(&node, call, &words, &[]);
            whole.append(&output);
            if output.exit_code != 0 || !note.is_empty() {
                return (whole, note);
            }
        }
        (whole, String::new())
    }
}
