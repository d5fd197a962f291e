//! Subnets and addresses of the swarm's networks.
//!
//! Upstream: moby `daemon/libnetwork/ipams/defaultipam`, `daemon/libnetwork/cnmallocator`,
//! `daemon/libnetwork/drivers/overlay/ovmanager`. Not modelled: IPv6.

use std::net::Ipv4Addr;

use super::ranges::Ranges;
use super::serial::Serial;
use crate::base::collections::{CopyOnWrite, FlatMap};
use crate::base::ids::NetworkId;
use crate::state::model::{Cidr, Founding, IpamConfig, Labels, Network};

/// The address pool of a swarm that has no pools of its own (`daemon/libnetwork/ipamutils`).
const DEFAULT_POOL: Cidr = Cidr {
    address: Ipv4Addr::new(10, 0, 0, 0),
    prefix_bits: 8,
};

/// The range of VXLAN IDs.
const VXLAN_FIRST: u32 = 4096;
const VXLAN_LAST: u32 = (1 << 24) - 1;
/// The driver option that shows a network's VXLAN ID.
pub(super) const VXLAN_OPTION: &str = "com.docker.network.driver.overlay.vxlanid_list";

/// Subnets with a prefix this long or longer have no network and broadcast addresses (RFC 3021).
const POINT_TO_POINT_PREFIX_BITS: u8 = 31;

/// The addresses of all networks.
#[derive(Clone, Debug)]
pub(super) struct Addresses {
    founding: Founding,
    networks: FlatMap<NetworkId, CopyOnWrite<Allocated>>,
    /// The subnets of all networks.
    subnets: Ranges,
    vxlans: Serial,
}

/// An allocated network.
#[derive(Clone, Debug)]
struct Allocated {
    /// One pool per subnet; none if the nodes assign the addresses.
    pools: Vec<Pool>,
    vxlan: Option<u32>,
}

/// The allocation of a network, as shown to users.
pub(super) struct AllocationState {
    pub(super) ipam: Vec<IpamConfig>,
    pub(super) options: Labels,
}

#[derive(Clone, Debug)]
struct Pool {
    subnet: Cidr,
    /// Addresses are assigned from a range of the subnet; others can be reserved.
    addresses: Serial,
}

impl Pool {
    /// Reserves the network and broadcast addresses.
    fn new(subnet: Cidr, range: Cidr) -> Self {
        let (first, last) = bounds(subnet);
        let (range_first, range_last) = bounds(range);
        let mut addresses = Serial::new(range_first, range_last);
        if subnet.prefix_bits < POINT_TO_POINT_PREFIX_BITS {
            addresses.take(first);
            addresses.take(last);
        }
        Self { subnet, addresses }
    }

    fn give(&mut self) -> Option<Cidr> {
        let address = self.addresses.give()?;
        Some(self.cidr(Ipv4Addr::from_bits(address)))
    }

    fn take(&mut self, address: Ipv4Addr) -> bool {
        self.addresses.take(address.to_bits())
    }

    /// Reserves the gateway that a config names, or else the first free address.
    fn reserve_gateway(&mut self, config: &IpamConfig) -> Option<Ipv4Addr> {
        if config.gateway.is_empty() {
            return Some(self.give()?.address);
        }
        let gateway = config.gateway.parse().ok()?;
        self.take(gateway);
        Some(gateway)
    }

    fn cidr(&self, address: Ipv4Addr) -> Cidr {
        Cidr {
            address,
            prefix_bits: self.subnet.prefix_bits,
        }
    }
}

impl Addresses {
    pub(super) fn new(founding: &Founding) -> Self {
        Self {
            founding: founding.clone(),
            networks: FlatMap::new(),
            subnets: Ranges::default(),
            vxlans: Serial::new(VXLAN_FIRST, VXLAN_LAST),
        }
    }

    /// Sets the swarm's address pools.
    pub(super) fn set_pools(&mut self, founding: &Founding) {
        self.founding.clone_from(founding);
    }

    /// Whether a network is allocated.
    pub(super) fn is_allocated(&self, network: NetworkId) -> bool {
        self.networks.contains_key(&network)
    }

    /// Whether addresses in this network are assigned here.
    pub(super) fn gives_in(&self, network: NetworkId) -> bool {
        let allocated = self.networks.get(&network);
        allocated.is_some_and(|allocated| !allocated.pools.is_empty())
    }

    /// Allocates the subnets, gateways and VXLAN ID of a network. None if they are not available.
    pub(super) fn allocate(&mut self, network: &Network) -> Option<AllocationState> {
        // Each node assigns the addresses of such a network itself, as for `bridge`.
        if network.is_node_local() {
            let allocated = Allocated {
                pools: Vec::new(),
                vxlan: None,
            };
            self.networks.insert(network.id, allocated.into());
            return Some(AllocationState {
                ipam: Vec::new(),
                options: Labels::new(),
            });
        }

        // A new leader reallocates exactly what the network already has.
        let (configs, requested_options) = if network.ipam.is_empty() {
            (&network.spec.ipam, &network.spec.driver_options)
        } else {
            (&network.ipam, &network.driver_state_options)
        };
        let (pools, ipam) = if configs.is_empty() {
            // A config without a subnet gets the lowest free one.
            self.new_pools(&[IpamConfig::default()])?
        } else {
            self.new_pools(configs)?
        };

        let vxlan = self.allocate_vxlan(requested_options)?;
        let mut options = network.spec.driver_options.clone();
        options.insert(VXLAN_OPTION.to_owned(), vxlan.to_string());

        // The subnets are only reserved now that nothing can fail.
        for pool in &pools {
            let (first, last) = bounds(pool.subnet);
            self.subnets.insert(first, last);
        }
        let allocated = Allocated {
            pools,
            vxlan: Some(vxlan),
        };
        self.networks.insert(network.id, allocated.into());
        Some(AllocationState { ipam, options })
    }

    /// Creates a pool for each config. Also returns the configs with their subnets and gateways
    /// filled in.
    fn new_pools(&self, configs: &[IpamConfig]) -> Option<(Vec<Pool>, Vec<IpamConfig>)> {
        let mut pools: Vec<Pool> = Vec::new();
        let mut ipam = Vec::new();
        for config in configs {
            let mut pool = self.new_pool(config, &pools)?;
            let gateway = pool.reserve_gateway(config)?;
            ipam.push(IpamConfig {
                subnet: pool.subnet.to_string(),
                range: config.range.clone(),
                gateway: gateway.to_string(),
            });
            pools.push(pool);
        }
        Some((pools, ipam))
    }

    /// Creates the pool for the subnet that a config names, or else for the lowest free one. The
    /// subnet may overlap neither another network nor the `earlier_pools` of its own.
    fn new_pool(&self, config: &IpamConfig, earlier_pools: &[Pool]) -> Option<Pool> {
        let taken_until = |subnet: Cidr| {
            let in_this_network = earlier_pools
                .iter()
                .filter(|pool| pool.subnet.overlaps(subnet))
                .map(|pool| pool.subnet.last().to_bits())
                .max();
            let (first, last) = bounds(subnet);
            in_this_network.max(self.subnets.last_overlap(first, last))
        };
        let subnet = if config.subnet.is_empty() {
            lowest_free(&self.founding, taken_until)?
        } else {
            let subnet = config.subnet.parse::<Cidr>().ok()?.subnet();
            if taken_until(subnet).is_some() {
                return None;
            }
            subnet
        };

        let range = if config.range.is_empty() {
            subnet
        } else {
            config.range.parse::<Cidr>().ok()?.subnet()
        };
        Some(Pool::new(subnet, range))
    }

    /// Allocates the VXLAN ID that the driver options name, or else the next free one.
    fn allocate_vxlan(&mut self, options: &Labels) -> Option<u32> {
        match options.get(VXLAN_OPTION).and_then(|text| text.parse().ok()) {
            Some(number) => self.vxlans.take(number).then_some(number),
            None => self.vxlans.give(),
        }
    }

    /// Frees everything allocated to a network.
    pub(super) fn free_network(&mut self, network: NetworkId) {
        let Some(allocated) = self.networks.remove(&network) else {
            return;
        };
        for pool in &allocated.pools {
            let (first, last) = bounds(pool.subnet);
            self.subnets.remove(first, last);
        }
        if let Some(vxlan) = allocated.vxlan {
            self.vxlans.free(vxlan);
        }
    }

    /// Assigns the next address in a network.
    pub(super) fn give(&mut self, network: NetworkId) -> Option<Cidr> {
        let allocated = self.networks.get_mut(&network)?;
        allocated.pools.iter_mut().find_map(Pool::give)
    }

    /// Assigns and frees `count` addresses one after the other. False if there is no free address.
    pub(super) fn pass_over(&mut self, network: NetworkId, count: usize) -> bool {
        let Some(allocated) = self.networks.get_mut(&network) else {
            return false;
        };
        let mut pools = allocated.pools.iter_mut();
        let Some(pool) = pools.find(|pool| !pool.addresses.is_full()) else {
            return false;
        };
        pool.addresses.pass_over(count);
        true
    }

    /// Whether a network has no free address left.
    pub(super) fn is_full(&self, network: NetworkId) -> bool {
        let pools = self
            .networks
            .get(&network)
            .map(|allocated| &allocated.pools);
        pools.is_some_and(|pools| {
            !pools.is_empty() && pools.iter().all(|pool| pool.addresses.is_full())
        })
    }

    /// Reserves an address that was assigned earlier.
    pub(super) fn take(&mut self, network: NetworkId, address: Cidr) -> bool {
        let Some(allocated) = self.networks.get_mut(&network) else {
            return false;
        };
        allocated
            .pools
            .iter_mut()
            .find(|pool| pool.subnet.contains(address.address))
            .is_some_and(|pool| pool.take(address.address))
    }

    /// Frees an address.
    pub(super) fn free(&mut self, network: NetworkId, address: Cidr) {
        let Some(allocated) = self.networks.get_mut(&network) else {
            return;
        };
        let mut pools = allocated.pools.iter_mut();
        if let Some(pool) = pools.find(|pool| pool.subnet.contains(address.address)) {
            pool.addresses.free(address.address.to_bits());
        }
    }
}

/// The first and last address of a subnet.
fn bounds(subnet: Cidr) -> (u32, u32) {
    (subnet.subnet().address.to_bits(), subnet.last().to_bits())
}

/// The lowest free subnet in the first pool that has one. `taken_until` returns the last address of
/// the networks that overlap a subnet.
fn lowest_free(founding: &Founding, taken_until: impl Fn(Cidr) -> Option<u32>) -> Option<Cidr> {
    let pools = match founding.address_pools.as_slice() {
        [] => &[DEFAULT_POOL],
        pools => pools,
    };
    let bits = founding.subnet_bits;
    let host_bits = Ipv4Addr::BITS.saturating_sub(u32::from(bits));
    let subnet_size = 1u32.checked_shl(host_bits)?;

    pools.iter().find_map(|pool| {
        let (first, last) = bounds(*pool);
        let mut address = first;
        while address <= last {
            let subnet = Cidr::new(Ipv4Addr::from_bits(address), bits);
            let Some(end) = taken_until(subnet) else {
                return Some(subnet);
            };
            // Go on with the first subnet of the pool that begins after the taken addresses.
            let next_index = (end.max(address) - first) / subnet_size + 1;
            address = first.checked_add(next_index.checked_mul(subnet_size)?)?;
        }
        None
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::model::NetworkSpec;

    fn network(id: u32, subnet: &str, gateway: &str) -> Network {
        let mut network = Network::new(NetworkSpec::default());
        network.id = NetworkId(id);
        if !subnet.is_empty() {
            network.spec.ipam.push(IpamConfig {
                subnet: subnet.to_owned(),
                range: String::new(),
                gateway: gateway.to_owned(),
            });
        }
        network
    }

    fn shown(state: Option<AllocationState>) -> String {
        state.map_or_else(
            || "nothing".to_owned(),
            |state| {
                let config = &state.ipam[0];
                let vxlan = &state.options[VXLAN_OPTION];
                format!("{} {} {vxlan}", config.subnet, config.gateway)
            },
        )
    }

    #[test]
    fn subnets_are_the_lowest_that_are_free() {
        let mut addresses = Addresses::new(&Founding::default());
        let mut allocate = |id, subnet: &str| shown(addresses.allocate(&network(id, subnet, "")));
        assert_eq!(allocate(0, ""), "10.0.0.0/24 10.0.0.1 4096");
        assert_eq!(allocate(1, "10.0.1.0/24"), "10.0.1.0/24 10.0.1.1 4097");
        assert_eq!(allocate(2, ""), "10.0.2.0/24 10.0.2.1 4098");
        assert_eq!(allocate(3, "10.0.0.0/16"), "nothing");
        addresses.free_network(NetworkId(1));
        let again = addresses.allocate(&network(4, "", ""));
        assert_eq!(shown(again), "10.0.1.0/24 10.0.1.1 4099");
    }

    #[test]
    fn addresses_go_round_before_one_comes_back() {
        let mut addresses = Addresses::new(&Founding::default());
        let id = NetworkId(7);
        addresses.allocate(&network(7, "10.9.0.0/29", "10.9.0.6"));
        let mut given = Vec::new();
        while let Some(address) = addresses.give(id) {
            given.push(address.to_string());
            if given.len() == 3 {
                let second = "10.9.0.2/29".parse().unwrap();
                addresses.free(id, second);
            }
        }
        let whole = "10.9.0.1/29 10.9.0.2/29 10.9.0.3/29 10.9.0.4/29 10.9.0.5/29 10.9.0.2/29";
        assert_eq!(given.join(" "), whole);
        assert!(!addresses.take(id, "10.9.0.4/29".parse().unwrap()));
    }
}
