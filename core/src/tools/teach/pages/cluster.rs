//! Infers the cluster of a page that declares none from the machines that its prompts, commands and
//! output name.

use std::fmt::Write as _;
use std::net::Ipv4Addr;

use super::call::{addresses, names};
use super::draft::DraftBlock;
use super::transcript::TranscriptEntry;
use super::{PlaceholderKind, placeholders, places, printed};
use crate::run::console::{COURSE_MACHINES, course_beginning, with_common_images};

/// The maximum number of machines that are inferred, or looked for in the text of a page.
pub(super) const MACHINE_COUNT_MAX: usize = 64;
const HOSTNAME_BYTES_MAX: usize = 63;
/// The index of the machine that creates or leads the swarm.
const FIRST_MACHINE: usize = 0;

/// A machine of the cluster on which the commands of a Markdown page run.
#[derive(Clone, Debug, Default)]
pub(super) struct PageMachine {
    pub(super) name: String,
    pub(super) address: Option<Ipv4Addr>,
    /// The public address at which the page's author reached the machine, if it ran in a cloud.
    pub(super) public_address: Option<Ipv4Addr>,
    pub(super) is_manager: bool,
    /// Whether the machine starts outside of the swarm.
    pub(super) is_outside: bool,
}

/// Whether a name says that its machine is a manager.
pub(super) fn is_manager_name(name: &str) -> bool {
    let name = name.to_lowercase();
    ["manager", "master", "leader", "mgr", "매니저", "마스터"]
        .iter()
        .any(|it| name.contains(it))
}

/// Whether a word of prose is the name of a machine, such as `worker2`.
pub(super) fn is_numbered_machine(word: &str) -> bool {
    let stem = word.trim_end_matches(|it: char| it.is_ascii_digit());
    let kinds = [
        "node", "worker", "manager", "master", "host", "server", "vm", "slave",
    ];
    stem != word
        && kinds
            .iter()
            .any(|it| stem.trim_end_matches('-').ends_with(it))
}

/// The machine at which a command is typed, if the command or its prompt says so.
fn host(entry: &TranscriptEntry) -> Option<&str> {
    entry.call.remote.as_deref().or_else(|| entry.host())
}

struct ClusterReader<'p> {
    blocks: &'p [DraftBlock],
    commands: Vec<&'p TranscriptEntry>,
    /// The command that creates the swarm, if the page starts without one.
    founding: Option<&'p TranscriptEntry>,
    /// The machines found so far. After `choose_first`, the first is the one at which the page's
    /// reader starts.
    machines: Vec<PageMachine>,
}

/// Which signs in a page count for its cluster.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ClusterRules {
    All,
    /// A constraint on `node.hostname` adds no machine.
    WithoutConstraints,
    /// A machine with a manager's command starts as one even if the page promotes it, as in 0.4.
    WithoutPromotions,
}

/// Returns the YAML of the scenario inferred for a page, or `None` if the default cluster fits the
/// page.
pub(super) fn infer(blocks: &[DraftBlock], markdown: &str, rules: ClusterRules) -> Option<String> {
    let commands: Vec<_> = blocks
        .iter()
        .flat_map(DraftBlock::succeeding_commands)
        .collect();
    let founding = founding_command(&commands);

    let mut reader = ClusterReader {
        blocks,
        commands,
        founding,
        machines: Vec::new(),
    };
    let has_node_list = reader.add_listed();
    if founding.is_none() && reader.is_written_for_default() {
        return None;
    }

    reader.add_named(has_node_list, rules);
    reader.choose_first(rules);
    if !has_node_list {
        reader.add_unnamed();
    }
    reader.read_joins();
    reader.read_addresses(markdown);

    Some(reader.scenario()).filter(|it| *it != course_beginning())
}

/// Returns the command that creates the swarm, if the page has to start without one. It does not
/// if it leaves a swarm first, or allows for one, as `docker swarm init || true` does.
fn founding_command<'p>(commands: &[&'p TranscriptEntry]) -> Option<&'p TranscriptEntry> {
    let first = commands
        .iter()
        .copied()
        .find(|entry| entry.call.creates_swarm() || entry.call.is_swarm("leave"))?;
    let may_fail = first.text.contains("||") || first.call.word(0) == "if";
    (first.call.creates_swarm() && !may_fail).then_some(first)
}

/// Sets the public address of each machine whose private address shares a line of the page with one
/// public address.
pub(super) fn read_public_addresses(machines: &mut [PageMachine], markdown: &str) {
    for line in markdown.lines().filter(|it| !it.contains("docker ")) {
        let (private, public): (Vec<_>, Vec<_>) = addresses(line).partition(Ipv4Addr::is_private);
        if let ([private], [public]) = (&private[..], &public[..])
            && let Some(machine) = machines.iter_mut().find(|it| it.address == Some(*private))
        {
            machine.public_address = Some(*public);
        }
    }
}

fn can_be_hostname(name: &str) -> bool {
    name.len() <= HOSTNAME_BYTES_MAX
        && name.starts_with(char::is_alphabetic)
        && names(name).next() == Some(name)
        && !["self", "localhost"].contains(&name)
        && !placeholders::is_descriptive(name)
}

fn is_default_machine(word: &str) -> bool {
    COURSE_MACHINES.iter().any(|(name, _)| *name == word)
}

/// Returns the hostnames that the constraints `node.hostname==NAME` in a text ask for.
fn constrained_hostnames(text: &str) -> impl Iterator<Item = &str> {
    text.split("node.hostname")
        .skip(1)
        .filter_map(|after_key| after_key.trim_start().strip_prefix("=="))
        .map(str::trim_start)
        .filter(|value| value.starts_with(char::is_alphabetic))
        .filter_map(|value| names(value).next())
}

/// Returns whether an address is likely that of a machine: it is in the first machine's /24
/// network, or else private and outside of the ranges that docker gives to containers.
fn is_likely_machine_address(address: Ipv4Addr, first_address: Option<Ipv4Addr>) -> bool {
    let is_neighbour = first_address.is_some_and(|it| it.octets()[..3] == address.octets()[..3]);
    let may_be_container = matches!(address.octets(), [10, 0 | 255, ..] | [172, 17..=20, ..]);
    is_neighbour || (address.is_private() && !may_be_container)
}

/// Returns the address in a hostname such as `ip-10-0-0-5`, which is how EC2 names a machine.
fn address_in_hostname(hostname: &str) -> Option<Ipv4Addr> {
    let octets = hostname.strip_prefix("ip-")?.split('.').next()?;
    octets.replace('-', ".").parse().ok()
}

/// Appends a machine to a list of the scenario's YAML.
fn write_machine(yaml: &mut String, machine: &PageMachine) {
    let is_keyword = ["null", "true", "false"].contains(&machine.name.to_lowercase().as_str());
    let quote = if is_keyword { "'" } else { "" };
    let _ = write!(yaml, "  - {{name: {quote}{}{quote}", machine.name);

    if let Some(address) = machine.address {
        let _ = write!(yaml, ", address: {address}");
    }
    if machine.is_outside {
        yaml.push_str(", joined: false");
    }
    yaml.push_str("}\n");
}

impl<'p> ClusterReader<'p> {
    fn find(&self, name: &str) -> Option<usize> {
        places::find_machine(name, &self.machines)
    }

    /// Adds a machine, unless `name` is the short or the long form of another one's.
    fn add(&mut self, name: &str, is_manager: bool) {
        if self.find(name).is_none() {
            self.add_exactly(name, is_manager);
        }
    }

    fn add_exactly(&mut self, name: &str, is_manager: bool) {
        let has_name = |machine: &PageMachine| machine.name.eq_ignore_ascii_case(name);
        if can_be_hostname(name)
            && self.machines.len() < MACHINE_COUNT_MAX
            && !self.machines.iter().any(has_name)
        {
            self.machines.push(PageMachine {
                name: name.to_owned(),
                address: None,
                public_address: None,
                is_manager,
                is_outside: self.founding.is_some(),
            });
        }
    }

    /// Returns the words of each row in the lists of one kind that the page prints. A node's row
    /// begins with its ID and its hostname.
    fn rows(&self, kind: PlaceholderKind) -> impl Iterator<Item = Vec<&'p str>> + use<'p> {
        let rows = self.blocks.iter().flat_map(|it| printed::rows(it.text()));
        rows.filter_map(move |(row_kind, words)| (row_kind == kind).then_some(words))
    }

    /// Returns whether commands or `<!-- swarmlab ... -->` comments rely on the default cluster's
    /// names or addresses.
    fn is_written_for_default(&self) -> bool {
        let is_address = |word: &str| COURSE_MACHINES.iter().any(|(_, address)| *address == word);
        let mut words = self.blocks.iter().flat_map(|draft| {
            let block = &draft.marks.block;
            let texts = draft.entries.iter().map(|entry| &entry.text);
            texts
                .chain(&block.node)
                .chain(block.values.values())
                .flat_map(|text| names(text))
        });

        // True if the page names a machine of the default cluster that no printed `docker node ls`
        // lists, or uses the address of such a machine and lists no nodes.
        words.any(|word| {
            (is_default_machine(word) && self.find(word).is_none())
                || (is_address(word) && self.machines.is_empty())
        })
    }

    /// Returns the nodes that the page promotes. They start as workers, whatever they do later.
    fn promoted(&self) -> Vec<&'p str> {
        self.commands
            .iter()
            .copied()
            .filter(|entry| entry.call.path == ["node", "promote"])
            .flat_map(|entry| &entry.call.operands)
            .map(|operand| operand.text.as_str())
            .take(MACHINE_COUNT_MAX)
            .collect()
    }

    /// Adds the nodes of each `docker node ls` that the page prints. Returns whether there is more
    /// than one node.
    fn add_listed(&mut self) -> bool {
        let promoted = self.promoted();
        for row in self.rows(PlaceholderKind::Node) {
            let is_follower = row.contains(&"Reachable") || row.contains(&"Unreachable");
            let hostname = row[1];
            let is_manager =
                row.contains(&"Leader") || (is_follower && !promoted.contains(&hostname));
            self.add_exactly(hostname, is_manager);
        }
        self.machines.len() > 1
    }

    /// Adds the machines that prompts and commands name. If the page prints a node list, adds only
    /// machines that it logs in to or joins, because any other name is the author's laptop or a
    /// mistake.
    fn add_named(&mut self, has_node_list: bool, rules: ClusterRules) {
        let node_ids: Vec<&str> = self
            .rows(PlaceholderKind::Node)
            .map(|row| row[0])
            .take(MACHINE_COUNT_MAX)
            .collect();
        let reads_constraints = !has_node_list && rules != ClusterRules::WithoutConstraints;

        let mut hostnames: Vec<String> = Vec::new();
        for block in self.blocks {
            // A mark `on=` may also say `leader`, so only a default machine's name counts.
            let marks = &block.marks.block;
            if let Some(name) = &marks.node
                && is_default_machine(name)
            {
                hostnames.push(name.clone());
            }

            for entry in block.succeeding_commands() {
                if let Some(name) = host(entry)
                    && self.is_typed_in_cluster(entry, has_node_list)
                {
                    hostnames.push(name.to_owned());
                }
                if !has_node_list {
                    hostnames.extend(self.machines_concerned(entry, &block.prose, &node_ids));
                }
            }

            if reads_constraints && !marks.fails {
                hostnames.extend(constrained_hostnames(block.text()).map(str::to_owned));
            }
        }
        if !has_node_list {
            hostnames.extend(self.nodes_of_listed_tasks().map(str::to_owned));
        }

        for name in hostnames {
            self.add(&name, is_manager_name(&name));
        }
    }

    /// Returns whether a command joins the swarm, or creates it while no machine is known.
    fn enters_swarm(&self, entry: &TranscriptEntry) -> bool {
        entry.call.is_swarm("join") || (entry.call.creates_swarm() && self.machines.is_empty())
    }

    /// Returns whether the host of a command is a machine of the cluster, and not the author's
    /// laptop.
    fn is_typed_in_cluster(&self, entry: &TranscriptEntry, has_node_list: bool) -> bool {
        if self.enters_swarm(entry) || entry.call.remote.is_some() || entry.login.is_some() {
            return true;
        }

        let is_founded_remotely = self.founding.is_some_and(|it| it.call.remote.is_some());
        let is_docker_command = !entry.call.path.is_empty();
        is_docker_command && !has_node_list && !is_founded_remotely
    }

    /// Returns the machines that a command is about: those in the text before it if it enters a new
    /// swarm without naming its host, or the operands of `docker node` that are no IDs.
    fn machines_concerned(
        &self,
        entry: &TranscriptEntry,
        prose: &str,
        node_ids: &[&str],
    ) -> Vec<String> {
        if self.enters_swarm(entry) && host(entry).is_none() && self.founding.is_some() {
            return names(&entry.comment)
                .chain(names(prose))
                .take(places::WORD_COUNT_MAX)
                .map(str::to_lowercase)
                .filter(|word| is_numbered_machine(word))
                .collect();
        }
        if !matches!(entry.call.path[..], ["node", _]) {
            return Vec::new();
        }

        let is_id =
            |word: &str| printed::is_id(word) || node_ids.iter().any(|id| id.starts_with(word));
        let operands = entry.call.operands.iter().map(|it| it.text.clone());
        operands.filter(|operand| !is_id(operand)).collect()
    }

    fn nodes_of_listed_tasks(&self) -> impl Iterator<Item = &'p str> + use<'p> {
        self.rows(PlaceholderKind::Task)
            .filter_map(|row| match row[..] {
                [_, _, _, node, "Running" | "Shutdown", ..] if node != "Running" => Some(node),
                _ => None,
            })
    }

    /// Moves the machine that creates or leads the swarm to the front, or adds a default one there.
    /// Also marks as managers the machines on which the page runs a manager's commands.
    fn choose_first(&mut self, rules: ClusterRules) {
        let managing: Vec<usize> = self
            .commands
            .iter()
            .filter(|entry| entry.call.needs_manager())
            .filter_map(|entry| self.find(entry.host()?))
            .collect();
        let first = self.find_leader(&managing);

        // The managers of a new swarm get their role from its commands.
        if self.founding.is_none() {
            self.start_as_managers(&managing, rules);
        }

        let (default_name, _) = COURSE_MACHINES[0];
        let mut machine = match first {
            Some(index) => self.machines.remove(index),
            None => PageMachine {
                name: default_name.to_owned(),
                is_outside: self.founding.is_some(),
                ..PageMachine::default()
            },
        };
        machine.is_manager = true;
        self.machines.insert(FIRST_MACHINE, machine);
    }

    /// Returns the machine that creates or leads the swarm, by the strongest sign in the page.
    /// `managing` has the machines on which the page runs a manager's commands.
    fn find_leader(&self, managing: &[usize]) -> Option<usize> {
        self.founding
            .and_then(|entry| self.find(host(entry)?))
            .or_else(|| self.listed_leader())
            .or_else(|| managing.first().copied())
            .or_else(|| self.machines.iter().position(|it| it.is_manager))
            .or_else(|| self.founder_in_prose())
    }

    /// Lets the machines with these indices start as managers, unless the page promotes them.
    fn start_as_managers(&mut self, indices: &[usize], rules: ClusterRules) {
        let promoted = self.promoted();
        for &index in indices {
            let machine = &mut self.machines[index];
            machine.is_manager |= rules == ClusterRules::WithoutPromotions
                || !promoted.contains(&machine.name.as_str());
        }
    }

    fn listed_leader(&self) -> Option<usize> {
        let row = self
            .rows(PlaceholderKind::Node)
            .find(|row| row.contains(&"Leader"))?;
        self.find(row[1])
    }

    /// Returns the first machine that the prose before `docker swarm init` names.
    fn founder_in_prose(&self) -> Option<usize> {
        let block = self.blocks.iter().find(|block| {
            block
                .succeeding_commands()
                .any(|entry| entry.call.creates_swarm())
        })?;
        names(&block.prose).find_map(|name| self.find(name))
    }

    /// Returns how many machines the page needs at least. Without a `docker swarm join`, a new
    /// swarm has one node.
    fn needed_machine_count(&self) -> usize {
        const USUAL_WORKER_COUNT: usize = 2;

        if self.founding.is_none() {
            let manager_count = self.machines.iter().filter(|it| it.is_manager).count();
            return manager_count + USUAL_WORKER_COUNT;
        }

        let joins = || self.commands.iter().filter(|it| it.call.is_swarm("join"));
        let unnamed_join_count = joins().filter(|entry| host(entry).is_none()).count();
        let mentions_workers = self.blocks.iter().any(|block| {
            let texts = block.entries.iter().map(|it| &it.text);
            texts
                .chain(&block.marks.block.node)
                .any(|text| text.contains("worker"))
        });

        let has_unnamed = unnamed_join_count > 0 || mentions_workers;
        let joiner_count = if self.machines.len() == 1 && has_unnamed {
            joins().count().max(USUAL_WORKER_COUNT)
        } else {
            unnamed_join_count
        };
        1 + joiner_count
    }

    /// Adds workers that the page needs and does not name.
    fn add_unnamed(&mut self) {
        let needed_count = self.needed_machine_count();

        // Continue the page's numbering, so that `worker2` follows `worker1`.
        let sibling = self
            .machines
            .iter()
            .find(|machine| !machine.is_manager && is_numbered_machine(&machine.name));
        let stem = match sibling {
            Some(worker) => worker
                .name
                .trim_end_matches(|it: char| it.is_ascii_digit())
                .to_owned(),
            None => "swarm-worker".to_owned(),
        };

        for number in 1..MACHINE_COUNT_MAX {
            if self.machines.len() < needed_count {
                self.add(&format!("{stem}{number}"), false);
            }
        }
    }

    /// Takes the addresses of machines from the `docker swarm` commands. Also lets a machine start
    /// outside of the swarm if it joins before any `docker swarm leave`.
    fn read_joins(&mut self) {
        let mut has_left = false;
        for entry in self.commands.clone() {
            let call = &entry.call;
            has_left |= call.is_swarm("leave");
            let advertised = call
                .flag("advertise-addr")
                .or_else(|| call.flag("listen-addr"))
                .and_then(|value| addresses(&value.text).next());

            if call.creates_swarm() || call.is_swarm("join-token") {
                // Both print a join command, which has the address of the manager.
                let address = advertised.or_else(|| addresses(&entry.output).next());
                self.assign_address(FIRST_MACHINE, address);
            } else if call.is_swarm("join") {
                let manager_address = call
                    .operands
                    .last()
                    .and_then(|operand| addresses(&operand.text).next());
                self.assign_address(FIRST_MACHINE, manager_address);

                if let Some(index) = self.joiner(entry) {
                    self.machines[index].is_outside |= !has_left;
                    self.assign_address(index, advertised);
                }
            }
        }
    }

    /// Returns the machine that runs a `docker swarm join`, unless that is the first one. If the
    /// page names no machine, takes the last one that is not yet known to join.
    fn joiner(&self, join: &TranscriptEntry) -> Option<usize> {
        host(join)
            .and_then(|name| self.find(name))
            .or_else(|| self.machines.iter().rposition(|it| !it.is_outside))
            .filter(|&index| index != FIRST_MACHINE)
    }

    /// Gives a machine an address, unless it has one or the address is taken.
    fn assign_address(&mut self, index: usize, address: Option<Ipv4Addr>) {
        if self.machines[index].address.is_none()
            && self.machines.iter().all(|it| it.address != address)
        {
            self.machines[index].address = address;
        }
    }

    fn assign_to_next_machine(&mut self, address: Ipv4Addr) {
        if let Some(index) = self.machines.iter().position(|it| it.address.is_none()) {
            self.assign_address(index, Some(address));
        }
    }

    /// Gives an address to each machine that has none yet, if possible one that the page uses.
    fn read_addresses(&mut self, markdown: &str) {
        let first_address = self.machines[FIRST_MACHINE].address;
        let is_likely = |address: &Ipv4Addr| is_likely_machine_address(*address, first_address);

        // A machine keeps the first address that it gets, so earlier sources take precedence.
        self.assign_listed_addresses(markdown, &is_likely);
        for index in 0..self.machines.len() {
            let address = address_in_hostname(&self.machines[index].name);
            self.assign_address(index, address);
        }
        self.assign_contacted_addresses(&is_likely);
        self.assign_remaining_addresses();
    }

    /// Pairs a machine with the only likely address in a line that names it, as in a table or in
    /// `/etc/hosts`.
    fn assign_listed_addresses(&mut self, markdown: &str, is_likely: &dyn Fn(&Ipv4Addr) -> bool) {
        for line in markdown.lines() {
            let is_command =
                crate::shell::prompt_length(line).is_some() || line.contains("docker ");
            if !is_command
                && let [address] = addresses(line).filter(is_likely).collect::<Vec<_>>()[..]
                && let Some(index) = names(line).find_map(|name| self.find(name))
            {
                self.assign_address(index, Some(address));
            }
        }
    }

    /// Gives each address to which the page logs in or sends a request to some machine.
    fn assign_contacted_addresses(&mut self, is_likely: &dyn Fn(&Ipv4Addr) -> bool) {
        for entry in self.commands.clone() {
            if let Some(remote) = &entry.call.remote {
                for address in addresses(remote) {
                    self.assign_to_next_machine(address);
                }
            } else if matches!(entry.call.word(0), "curl" | "wget") && !entry.has_container_prompt()
            {
                for address in addresses(&entry.text).filter(is_likely) {
                    self.assign_to_next_machine(address);
                }
            }
        }
    }

    /// Counts up from the first machine's address within its /24 network, going on at `.2` after
    /// `.254`.
    fn assign_remaining_addresses(&mut self) {
        let (_, default_address) = COURSE_MACHINES[0];
        let first_address = self.machines[FIRST_MACHINE]
            .address
            .or_else(|| default_address.parse().ok());

        let mut octets = first_address.map(|it| it.octets()).unwrap_or_default();
        let first_host = octets[3];
        for host_number in (first_host..255).chain(2..first_host) {
            octets[3] = host_number;
            self.assign_to_next_machine(octets.into());
        }
    }

    fn scenario(&self) -> String {
        let mut text = "cluster:\n".to_owned();
        for (key, is_manager) in [("managers", true), ("workers", false)] {
            let machines = self
                .machines
                .iter()
                .filter(|machine| machine.is_manager == is_manager);
            for (index, machine) in machines.enumerate() {
                if index == 0 {
                    let _ = writeln!(text, "  {key}:");
                }
                write_machine(&mut text, machine);
            }
        }
        with_common_images(&text)
    }
}
