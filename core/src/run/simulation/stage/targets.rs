//! Finds the machines that an event names. Only the run knows them, because the seed decides
//! elections and placements, and commands change labels and roles.

use super::Stage;
use crate::base::collections::FlatSet;
use crate::base::time::SimTime;
use crate::run::scenario::{
    Action, NodeTerm, NodeTermKind, Operand, SHUTDOWN_NS, has_label, host_of,
};
use crate::run::simulation::machines::Machine;
use crate::state::message::{Message, fault};
use crate::state::model::NodeRole;

/// What nodes are named for. That decides what a moving name such as `leader` means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TargetUse {
    /// A command is typed there.
    Command,
    Failure,
    /// A failure that may begin a reboot.
    Shutdown,
    /// A failure that may complete a shutdown, which has already moved the name on.
    PowerLoss,
    /// The name means the machines that it struck last.
    Repair,
    /// Labels and constraints select among the machines outside of the swarm.
    Join,
}

impl TargetUse {
    const fn of(action: &Action) -> Self {
        match action {
            Action::Run { .. } => Self::Command,
            Action::StopEngine { .. } => Self::Shutdown,
            Action::Crash { .. } => Self::PowerLoss,
            Action::Recover { .. } | Action::Thaw { .. } => Self::Repair,
            Action::Join { .. } => Self::Join,
            _ => Self::Failure,
        }
    }
}

/// The machines that a moving name has meant in the last event that named it.
#[derive(Clone, Debug, Default)]
pub(super) struct StruckMachines {
    machines: Vec<Machine>,
    /// When their engines were stopped, if that was the event.
    stopped_at: Option<SimTime>,
}

impl StruckMachines {
    /// Whether a loss of power now is the second half of their reboot. Saved files write a reboot
    /// as `stop_engine`, `crash` and `recover`.
    fn are_rebooting(&self, now: SimTime) -> bool {
        self.stopped_at
            .is_some_and(|stopped_at| now.since(stopped_at) <= SHUTDOWN_NS)
    }
}

impl Stage {
    fn terms<'w>(&self, word: &'w str) -> Vec<NodeTerm<'w>> {
        NodeTerm::parse(word, &|text| {
            let mut nodes = self.swarm.kernel.store.nodes();
            self.machines.find(text).is_some()
                || nodes.any(|node| has_label(&node.spec.annotations.labels, text))
        })
    }

    /// Whether an action can be carried out as it is written.
    pub(super) fn is_resolved(&self, action: &Action) -> bool {
        // The program that such an event calls finds the nodes itself.
        if action.manager_line().is_some() {
            return true;
        }

        let words = action.node_words();
        words.iter().all(|word| match &self.terms(word)[..] {
            [term] if term.kind == NodeTermKind::Label => action
                .verb()
                .is_some_and(|verb| verb.operand.keeps_labels()),
            [term] => term.kind == NodeTermKind::Name,
            _ => false,
        })
    }

    /// Returns the actions for the machines that an action means now. The error says which name
    /// means none.
    pub(super) fn resolve(&mut self, action: &Action) -> Result<Vec<Action>, Message> {
        let usage = TargetUse::of(action);
        let words = action.node_words();

        // The nodes of a partition stay in one action, because they still reach each other.
        if action.verb().map(|verb| verb.operand) == Some(Operand::NodesOrLabels) {
            let side = self.resolve_side(&words, usage)?;
            return Ok(action.with_node_words(side).into_iter().collect());
        }

        // Any other action is repeated for each machine, or for each pair at the ends of a link.
        let actions: Vec<Action> = self
            .resolve_operands(&words, usage)?
            .into_iter()
            .filter_map(|names| action.with_node_words(names))
            .collect();
        match &words[..] {
            [end, other_end] if actions.is_empty() => Err(fault::no_link(end, other_end)),
            _ => Ok(actions),
        }
    }

    /// Returns the operands of each repetition of an action: one machine if it has one word, or a
    /// pair of machines if it has two.
    fn resolve_operands(
        &mut self,
        words: &[String],
        usage: TargetUse,
    ) -> Result<Vec<Vec<String>>, Message> {
        let mut operands = Vec::new();
        for name in self.resolve_and_remember(&words[0], usage)? {
            match words.get(1) {
                Some(other_end) => {
                    let others = self.resolve_and_remember(other_end, usage)?.into_iter();
                    operands.extend(others.map(|other| vec![name.clone(), other]));
                }
                None => operands.push(vec![name]),
            }
        }
        Ok(operands)
    }

    /// Returns the labels and the names of the machines on one side of a partition.
    fn resolve_side(&mut self, words: &[String], usage: TargetUse) -> Result<Vec<String>, Message> {
        let terms: Vec<_> = words.iter().flat_map(|word| self.terms(word)).collect();
        let mut side = Vec::new();
        for term in terms {
            match term.kind {
                NodeTermKind::Label => side.push(term.text.to_owned()),
                _ => side.extend(self.resolve_and_remember(term.text, usage)?),
            }
        }
        Ok(side)
    }

    /// Returns the names of the machines that a word means, and remembers those of a failure for
    /// its repair.
    pub(super) fn resolve_and_remember(
        &mut self,
        word: &str,
        usage: TargetUse,
    ) -> Result<Vec<String>, Message> {
        let names = self.target_names(word, usage)?;
        if usage != TargetUse::Command {
            for term in self.terms(word).iter().filter(|term| term.is_moving()) {
                let struck = StruckMachines {
                    machines: self.targets(term, usage),
                    stopped_at: (usage == TargetUse::Shutdown).then_some(self.swarm.kernel.now),
                };
                self.struck.insert(term.text.to_owned(), struck);
            }
        }
        Ok(names)
    }

    /// Returns the machines that `@ADDRESS` or `ssh ADDRESS` means at the machine `client`, in a
    /// step and in the shell. Beside the nodes of an event, that can be `USER@HOST`, an IP address
    /// or a name in the client's `/etc/hosts`.
    pub(in crate::run::simulation) fn addressees(
        &self,
        client: &str,
        address: &str,
    ) -> Result<Vec<Machine>, Message> {
        let host = host_of(address);
        // The value of a label may have an `@` too.
        self.target_machines(address, TargetUse::Command)
            .or_else(|_| self.target_machines(host, TargetUse::Command))
            .or_else(|why| {
                let listed = self.swarm.kernel.client.files_at(client).address_of(host);
                let ip_address = listed.map_or_else(|| host.to_owned(), |it| it.to_string());
                let machine = self.machines.at_address(&ip_address).ok_or(why)?;
                Ok(vec![machine])
            })
    }

    fn target_names(&self, word: &str, usage: TargetUse) -> Result<Vec<String>, Message> {
        let machines = self.target_machines(word, usage)?;
        let name = |machine| self.machines.setup(machine).name.clone();
        Ok(machines.into_iter().map(name).collect())
    }

    fn target_machines(&self, word: &str, usage: TargetUse) -> Result<Vec<Machine>, Message> {
        let mut machines = Vec::new();
        for term in self.terms(word) {
            let targets = self.targets(&term, usage);
            if targets.is_empty() {
                return Err(match term.kind {
                    NodeTermKind::Name => fault::unknown_machine(term.text),
                    NodeTermKind::Leader => fault::no_leader_to_strike(),
                    NodeTermKind::NodeOf(_) if usage == TargetUse::Repair => {
                        fault::nothing_struck(term.text)
                    }
                    _ => fault::no_node_matches(term.text),
                });
            }
            machines.extend(targets);
        }

        let mut seen = FlatSet::new();
        machines.retain(|&machine| seen.insert(machine));
        Ok(machines)
    }

    fn targets(&self, term: &NodeTerm<'_>, usage: TargetUse) -> Vec<Machine> {
        if term.kind == NodeTermKind::Name {
            return self.machines.find(term.text).into_iter().collect();
        }

        let struck = self.struck.get(term.text).cloned().unwrap_or_default();
        let nodes = term.nodes(&self.swarm).into_iter();
        let current: Vec<Machine> = nodes.filter_map(|it| self.machines.of_node(it)).collect();

        match usage {
            TargetUse::Repair if term.is_moving() => struck.machines,
            TargetUse::PowerLoss if struck.are_rebooting(self.swarm.kernel.now) => struck.machines,
            // Without a leader, an operator would try any manager.
            TargetUse::Command if term.kind == NodeTermKind::Leader && current.is_empty() => self
                .running_manager()
                .map_or(struck.machines, |it| vec![it]),
            TargetUse::Join if !term.is_moving() => {
                let is_selected = |&machine: &Machine| {
                    let node = self.machines.new_node(self.machines.setup(machine));
                    term.describes(&node, &self.swarm)
                };
                self.machines.outsiders().filter(is_selected).collect()
            }
            _ => current,
        }
    }

    /// Returns the manager at which an operator would type: the first one that answers and reaches
    /// the leader, or else any whose engine runs.
    pub(super) fn operator_manager(&self) -> Option<Machine> {
        let swarm = &self.swarm;
        let nodes = swarm.kernel.store.nodes();
        let in_contact = nodes
            .filter(|node| node.role == NodeRole::Manager)
            .filter(|node| !swarm.is_frozen(node.id) && swarm.reaches_leader(node.id))
            .filter_map(|node| self.machines.of_node(node.id))
            .filter(|&machine| self.has_engine(machine))
            .min();
        in_contact.or_else(|| self.running_manager())
    }

    fn running_manager(&self) -> Option<Machine> {
        let nodes = self.swarm.kernel.store.nodes();
        nodes
            .filter(|node| node.role == NodeRole::Manager)
            .filter_map(|node| self.machines.of_node(node.id))
            .find(|&machine| self.has_engine(machine))
    }
}
