//! What a network program has reached, so that its caller knows what the result depends on.

use std::net::Ipv4Addr;

use super::{Asker, DataPlane, Hops, Mesh, Owner};
use crate::base::ids::TaskId;

/// Common top-level domains, apart from those of countries.
const DOMAINS: [&str; 10] = [
    "app", "biz", "cloud", "com", "dev", "edu", "gov", "info", "net", "org",
];

/// The names and connections since they were last taken.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct Contacts {
    /// Whether the program belongs to the command of a container, where its notes are not shown.
    pub(crate) is_unattended: bool,
    /// Whether the program belongs to a health check.
    pub(crate) is_probe: bool,
    /// Whether any name or connection was outside of the program's own container.
    pub(crate) is_remote: bool,
    /// A host on the internet.
    pub(crate) internet: Option<String>,
    /// A port of its own container.
    pub(crate) own_port: Option<u32>,
    /// The container that has accepted a connection.
    pub(crate) server: Option<TaskId>,
    /// The port of the process that the last connection has reached.
    pub(crate) server_port: Option<u32>,
    /// Whether nothing is known about the page that the server has answered with.
    pub(crate) is_page_unknown: bool,
    /// How far the last connection has come.
    pub(crate) hops: Hops,
}

impl Mesh {
    pub(crate) fn take_contacts(&mut self) -> Contacts {
        std::mem::take(&mut self.contacts)
    }
}

impl DataPlane<'_> {
    /// Notes that a host was looked up, with what was found.
    pub(crate) fn note_host(
        &mut self,
        asker: Asker,
        host: &str,
        resolved: Option<(Ipv4Addr, Owner)>,
    ) {
        let is_public = match resolved {
            Some((address, owner)) => {
                owner == Owner::Elsewhere && !address.is_private() && !address.is_documentation()
            }
            None => self.is_public_name(host),
        };
        let is_own_loopback = resolved.is_some_and(|(address, owner)| {
            Some(owner) == asker.container.map(Owner::Task) && address.is_loopback()
        });

        let contacts = &mut self.mesh.contacts;
        contacts.is_remote |= !is_own_loopback;
        if is_public && !self.cluster.is_isolated(asker) {
            contacts.internet = Some(host.to_owned());
            self.mesh.last_internet_host = Some(host.to_owned());
        }
    }

    /// Whether a name looks like one on the internet, and not like `tasks.SERVICE` or
    /// `NAME.NETWORK`.
    fn is_public_name(&self, host: &str) -> bool {
        let Some((name, domain)) = host.trim_end_matches('.').rsplit_once('.') else {
            return false;
        };

        let store = &self.cluster.context.store;
        let is_network = store.networks().any(|it| it.name() == domain);
        let is_country = domain.len() == 2 && domain.bytes().all(|it| it.is_ascii_alphabetic());
        (is_country || DOMAINS.contains(&domain)) && name != "tasks" && !is_network
    }
}
