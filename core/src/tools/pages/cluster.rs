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
    let commands: Vec<_> = blocks.iter().flat_map(DraftBlock::working).collect();
    let first = commands
        .iter()
        .copied()
        .find(|it| it.call.creates_swarm() || it.call.is_swarm("leave"));
    // A page with `docker swarm init || true` allows for an existing swarm, so it does not have to
    // start without one.
    let founding = first
        .filter(|it| it.call.creates_swarm() && !it.text.contains("||") && it.call.word(0) != "if");
    let mut reader = ClusterReader {
        blocks,
        commands,
        founding,
        machines: Vec::new(),
    };
    let is_listed = reader.add_listed();
    if founding.is_none() && reader.is_written_for_default() {
        return None;
    }
    reader.add_named(is_listed, rules != ClusterRules::WithoutConstraints);
    reader.choose_first(rules);
    if !is_listed {
        reader.add_unnamed();
    }
    reader.read_joins();
    reader.read_addresses(markdown);
    Some(reader.scenario()).filter(|it| *it != course_beginning())
}

/// Sets the public address of each machine whose private address shares a line of the page with one
/// public address.
pub(super) fn read_public_addresses(machines: &mut [PageMachine], markdown: &str) {
    for line in markdown.lines().filter(|it| !it.contains("docker ")) {
        let (private, public): (Vec<_>, Vec<_>) = addresses(line).partition(Ipv4Addr::is_private);
        if let ([own], [public]) = (&private[..], &public[..])
            && let Some(machine) = machines.iter_mut().find(|it| it.address == Some(*own))
        {
            machine.public_address = Some(*public);
        }
    }
}

impl<'p> ClusterReader<'p> {
    fn find(&self, name: &str) -> Option<usize> {
        places::named(name, &self.machines)
    }

    /// Adds a machine, unless `name` is the short or the long form of another one's.
    fn add(&mut self, name: &str, is_manager: bool) {
        if self.find(name).is_none() {
            self.add_exactly(name, is_manager);
        }
    }

    fn add_exactly(&mut self, name: &str, is_manager: bool) {
        let is_name = name.len() < 64
            && name.starts_with(char::is_alphabetic)
            && names(name).next() == Some(name);
        if is_name
            && !["self", "localhost"].contains(&name)
            && !placeholders::is_descriptive(name)
            && self.machines.len() < MACHINE_COUNT_MAX
            && self
                .machines
                .iter()
                .all(|it| !it.name.eq_ignore_ascii_case(name))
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

    fn rows(&self, kind: PlaceholderKind) -> impl Iterator<Item = Vec<&'p str>> + use<'p> {
        let rows = self.blocks.iter().flat_map(|it| printed::rows(it.text()));
        rows.filter_map(move |(own, words)| (own == kind).then_some(words))
    }

    /// Returns whether commands or `<!-- swarmlab ... -->` comments rely on the default cluster's
    /// names or addresses.
    fn is_written_for_default(&self) -> bool {
        let is_name = |word: &str| COURSE_MACHINES.iter().any(|(name, _)| *name == word);
        let is_address = |word: &str| COURSE_MACHINES.iter().any(|(_, address)| *address == word);
        let mut words = self.blocks.iter().flat_map(|it| {
            let block = &it.marks.block;
            let texts = it.entries.iter().map(|it| &it.text);
            texts
                .chain(&block.node)
                .chain(block.values.values())
                .flat_map(|it| names(it))
        });
        // True if the page names a machine of the default cluster that no printed `docker node ls`
        // lists, or uses the address of such a machine and lists no nodes.
        words.any(|it| {
            (is_name(it) && self.find(it).is_none()) || (is_address(it) && self.machines.is_empty())
        })
    }

    /// Returns the nodes that the page promotes. They start as workers, whatever they do later.
    fn promoted(&self) -> Vec<&'p str> {
        let commands = self.commands.iter().copied();
        let promotions = commands.filter(|it| it.call.path == ["node", "promote"]);
        let names = promotions.flat_map(|it| &it.call.operands);
        names
            .map(|it| it.text.as_str())
            .take(MACHINE_COUNT_MAX)
            .collect()
    }

    /// Adds the nodes of each `docker node ls` that the page prints. Returns whether there is more
    /// than one node.
    fn add_listed(&mut self) -> bool {
        let promoted = self.promoted();
        for row in self.rows(PlaceholderKind::Node) {
            let is_follower = row.contains(&"Reachable") || row.contains(&"Unreachable");
            self.add_exactly(
                row[1],
                row.contains(&"Leader") || (is_follower && !promoted.contains(&row[1])),
            );
        }
        self.machines.len() > 1
    }

    /// Adds the machines that prompts and commands name. If the page prints a node list
    /// (`is_listed`), adds only machines that it logs in to or joins, because any other name is the
    /// author's laptop or a mistake.
    fn add_named(&mut self, is_listed: bool, reads_constraints: bool) {
        let ids: Vec<&str> = self
            .rows(PlaceholderKind::Node)
            .map(|it| it[0])
            .take(MACHINE_COUNT_MAX)
            .collect();
        let is_id = |word: &str| printed::is_id(word) || ids.iter().any(|it| it.starts_with(word));
        let is_remote = self.founding.is_some_and(|it| it.call.remote.is_some());
        let mut found: Vec<String> = Vec::new();
        for block in self.blocks {
            let marked = block.marks.block.node.clone();
            found.extend(marked.filter(|it| COURSE_MACHINES.iter().any(|(name, _)| name == it)));
            for entry in block.working() {
                let call = &entry.call;
                let is_entering =
                    call.is_swarm("join") || (call.creates_swarm() && self.machines.is_empty());
                let is_node = is_entering || (!is_listed && !is_remote && !call.path.is_empty());
                found.extend(
                    host(entry)
                        .filter(|_| is_node || call.remote.is_some() || entry.login.is_some())
                        .map(str::to_owned),
                );
                if is_listed {
                    continue;
                }
                if is_entering && host(entry).is_none() && self.founding.is_some() {
                    let words = names(&entry.comment)
                        .chain(names(&block.prose))
                        .take(places::WORD_COUNT_MAX)
                        .map(str::to_lowercase);
                    found.extend(words.filter(|it| is_numbered_machine(it)));
                }
                let operands = call
                    .operands
                    .iter()
                    .filter(|_| matches!(call.path[..], ["node", _]));
                found.extend(operands.map(|it| it.text.clone()).filter(|it| !is_id(it)));
            }
            let constraints = block
                .text()
                .split("node.hostname")
                .skip(1)
                .filter(|_| reads_constraints && !is_listed && !block.marks.block.fails);
            let values = constraints
                .filter_map(|it| it.trim_start().strip_prefix("=="))
                .map(str::trim_start);
            found.extend(
                values
                    .filter(|it| it.starts_with(char::is_alphabetic))
                    .filter_map(|it| names(it).next())
                    .map(str::to_owned),
            );
        }
        for row in self.rows(PlaceholderKind::Task).filter(|_| !is_listed) {
            if let [_, _, _, node, "Running" | "Shutdown", ..] = row[..]
                && node != "Running"
            {
                found.push(node.to_owned());
            }
        }
        for name in found {
            self.add(&name, is_manager_name(&name));
        }
    }

    /// Moves the machine that creates or leads the swarm to the front.
    fn choose_first(&mut self, rules: ClusterRules) {
        let managing = self.commands.iter().filter(|it| it.call.needs_manager());
        let managing: Vec<usize> = managing.filter_map(|it| self.find(it.host()?)).collect();
        let first = (self.founding.and_then(|it| self.find(host(it)?)))
            .or_else(|| {
                self.find(
                    self.rows(PlaceholderKind::Node)
                        .find(|it| it.contains(&"Leader"))?[1],
                )
            })
            .or_else(|| managing.first().copied())
            .or_else(|| self.machines.iter().position(|it| it.is_manager))
            .or_else(|| {
                let is_founding = |it: &&DraftBlock| it.working().any(|it| it.call.creates_swarm());
                names(&self.blocks.iter().find(is_founding)?.prose).find_map(|it| self.find(it))
            });
        let promoted = self.promoted();
        for &index in managing.iter().filter(|_| self.founding.is_none()) {
            let machine = &mut self.machines[index];
            machine.is_manager |= rules == ClusterRules::WithoutPromotions
                || !promoted.contains(&machine.name.as_str());
        }
        let machine = match first {
            Some(index) => self.machines.remove(index),
            None => PageMachine {
                name: COURSE_MACHINES[0].0.to_owned(),
                is_outside: self.founding.is_some(),
                ..PageMachine::default()
            },
        };
        self.machines.insert(
            0,
            PageMachine {
                is_manager: true,
                ..machine
            },
        );
    }

    /// Adds workers that the page needs and does not name. Without a `docker swarm join`, a new
    /// swarm has one node.
    fn add_unnamed(&mut self) {
        let joins = || self.commands.iter().filter(|it| it.call.is_swarm("join"));
        let mentions_workers = self.blocks.iter().any(|block| {
            let texts = block.entries.iter().map(|it| &it.text);
            texts
                .chain(&block.marks.block.node)
                .any(|it| it.contains("worker"))
        });
        let has_unnamed = joins().any(|it| host(it).is_none()) || mentions_workers;
        let wanted = match self.founding {
            None => 2 + self.machines.iter().filter(|it| it.is_manager).count(),
            Some(_) if self.machines.len() == 1 && has_unnamed => 3.max(joins().count() + 1),
            Some(_) => joins().filter(|it| host(it).is_none()).count() + 1,
        };
        // Continue the page's numbering, so that `worker2` follows `worker1`.
        let sibling = self
            .machines
            .iter()
            .find(|it| !it.is_manager && is_numbered_machine(&it.name));
        let stem = sibling
            .map_or("swarm-worker", |it| {
                it.name.trim_end_matches(|it: char| it.is_ascii_digit())
            })
            .to_owned();
        for number in 1..MACHINE_COUNT_MAX {
            if self.machines.len() < wanted {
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
                .or_else(|| call.flag("listen-addr"));
            let advertised = advertised.and_then(|it| addresses(&it.text).next());
            if call.creates_swarm() || call.is_swarm("join-token") {
                self.give(0, advertised.or_else(|| addresses(&entry.output).next()));
            } else if call.is_swarm("join") {
                self.give(
                    0,
                    call.operands
                        .last()
                        .and_then(|it| addresses(&it.text).next()),
                );
                let named = host(entry).and_then(|it| self.find(it));
                let index = named.or_else(|| self.machines.iter().rposition(|it| !it.is_outside));
                if let Some(index) = index.filter(|&it| it > 0) {
                    self.machines[index].is_outside |= !has_left;
                    self.give(index, advertised);
                }
            }
        }
    }

    /// Gives a machine an address, unless it has one or the address is taken.
    fn give(&mut self, index: usize, address: Option<Ipv4Addr>) {
        if self.machines[index].address.is_none()
            && self.machines.iter().all(|it| it.address != address)
        {
            self.machines[index].address = address;
        }
    }

    fn assign_to_next_machine(&mut self, address: Ipv4Addr) {
        if let Some(index) = self.machines.iter().position(|it| it.address.is_none()) {
            self.give(index, Some(address));
        }
    }

    fn read_addresses(&mut self, markdown: &str) {
        let own = self.machines[0].address;
        let is_likely = |address: &Ipv4Addr| {
            let may_be_container =
                matches!(address.octets(), [10, 0 | 255, ..] | [172, 17..=20, ..]);
            own.is_some_and(|it| it.octets()[..3] == address.octets()[..3])
                || (address.is_private() && !may_be_container)
        };
        // If a line has a machine's name and one likely address, as in a table or `/etc/hosts`,
        // pair the two.
        for line in markdown
            .lines()
            .filter(|it| crate::shell::prompt_length(it).is_none() && !it.contains("docker "))
        {
            if let [address] = addresses(line).filter(is_likely).collect::<Vec<_>>()[..]
                && let Some(index) = names(line).find_map(|it| self.find(it))
            {
                self.give(index, Some(address));
            }
        }
        for index in 0..self.machines.len() {
            // Read the address from a hostname such as `ip-10-0-0-5`, because EC2 names a machine
            // after its address.
            let digits = self.machines[index]
                .name
                .strip_prefix("ip-")
                .unwrap_or_default();
            self.give(
                index,
                digits
                    .split('.')
                    .next()
                    .and_then(|it| it.replace('-', ".").parse().ok()),
            );
        }
        for entry in self.commands.clone() {
            let is_login = entry.call.remote.is_some();
            if is_login
                || (matches!(entry.call.word(0), "curl" | "wget") && !entry.has_container_prompt())
            {
                let text = entry.call.remote.as_ref().unwrap_or(&entry.text);
                addresses(text)
                    .filter(|it| is_login || is_likely(it))
                    .for_each(|it| self.assign_to_next_machine(it));
            }
        }
        let first = self.machines[0]
            .address
            .or_else(|| COURSE_MACHINES[0].1.parse().ok());
        let mut octets = first.map(|it| it.octets()).unwrap_or_default();
        for last in (octets[3]..255).chain(2..octets[3]) {
            octets[3] = last;
            self.assign_to_next_machine(octets.into());
        }
    }

    fn scenario(&self) -> String {
        let mut text = "cluster:\n".to_owned();
        for (key, is_manager) in [("managers", true), ("workers", false)] {
            let machines = self
                .machines
                .iter()
                .filter(|it| it.is_manager == is_manager);
            for (index, machine) in machines.enumerate() {
                if index == 0 {
                    let _ = writeln!(text, "  {key}:");
                }
                let is_keyword =
                    ["null", "true", "false"].contains(&machine.name.to_lowercase().as_str());
                let quote = if is_keyword { "'" } else { "" };
                let _ = write!(text, "  - {{name: {quote}{}{quote}", machine.name);
                if let Some(address) = machine.address {
                    let _ = write!(text, ", address: {address}");
                }
                text += if machine.is_outside {
                    ", joined: false}\n"
                } else {
                    "}\n"
                };
            }
        }
        with_common_images(&text)
    }
}
