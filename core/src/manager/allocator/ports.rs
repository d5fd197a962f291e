//! Published ports (`manager/allocator/portallocator.go`).
//!
//! An ingress port belongs to one service in the whole swarm, separately for each protocol. Ports
//! chosen by the manager come from a range of their own, in sequence.

use super::serial::Serial;
use crate::base::collections::FlatMap;
use crate::state::model::{Endpoint, EndpointSpec, PortConfig, PortProtocol, PublishMode};

const DYNAMIC_FIRST: u32 = 30_000;
const DYNAMIC_LAST: u32 = 32_767;

/// The ports in use.
#[derive(Clone, Debug, Default)]
pub(super) struct Ports {
    spaces: FlatMap<PortProtocol, Serial>,
}

impl Ports {
    fn space(&mut self, protocol: PortProtocol) -> &mut Serial {
        self.spaces
            .entry(protocol)
            .or_insert_with(|| Serial::new(DYNAMIC_FIRST, DYNAMIC_LAST))
    }

    /// Reserves the ports that a service already has.
    pub(super) fn restore(&mut self, ports: &[PortConfig]) {
        for port in ports.iter().filter(|port| is_ingress(port)) {
            self.space(port.protocol).take(port.published_port);
        }
    }

    /// Frees ports. Returns whether there were any.
    pub(super) fn free(&mut self, ports: &[PortConfig]) -> bool {
        let mut has_freed = false;
        for port in ports.iter().filter(|port| is_ingress(port)) {
            self.space(port.protocol).free(port.published_port);
            has_freed = true;
        }
        has_freed
    }

    /// Allocates the ports of a service, whose earlier ports have been freed. None if one of them
    /// is in use.
    pub(super) fn allocate(
        &mut self,
        spec: &EndpointSpec,
        before: Option<&Endpoint>,
    ) -> Option<Vec<PortConfig>> {
        let wanted = reconcile(spec, before);
        let mut allocated: Vec<PortConfig> = Vec::new();
        for mut port in wanted {
            if is_ingress(&port) {
                let Some(number) = self.allocate_number(&port) else {
                    self.free(&allocated);
                    return None;
                };
                port.published_port = number;
            }
            allocated.push(port);
        }
        Some(allocated)
    }

    /// Allocates the number that a port asks for, or the next dynamic one if it asks for 0.
    fn allocate_number(&mut self, port: &PortConfig) -> Option<u32> {
        let space = self.space(port.protocol);
        match port.published_port {
            0 => space.give(),
            number => space.take(number).then_some(number),
        }
    }
}

fn is_ingress(port: &PortConfig) -> bool {
    port.publish_mode == PublishMode::Ingress
}

/// The ports to request: if their count is unchanged, previously chosen numbers are kept.
fn reconcile(spec: &EndpointSpec, before: Option<&Endpoint>) -> Vec<PortConfig> {
    let Some(before) = before.filter(|before| before.ports.len() == spec.ports.len()) else {
        return spec.ports.clone();
    };
    let mut previous: Vec<PortConfig> = before.ports.iter().copied().filter(is_ingress).collect();
    let is_dynamic = |port: &&PortConfig| is_ingress(port) && port.published_port == 0;

    // Ports with a number of their own come first, so that no dynamic one inherits that number.
    let mut ports: Vec<PortConfig> = Vec::new();
    for port in spec.ports.iter().filter(|port| !is_dynamic(port)) {
        if is_ingress(port) {
            take_previous(&mut previous, port);
        }
        ports.push(*port);
    }
    for port in spec.ports.iter().filter(is_dynamic) {
        ports.push(take_previous(&mut previous, port).unwrap_or(*port));
    }
    ports
}

/// Removes and returns the previously allocated port that satisfies a request.
fn take_previous(previous: &mut Vec<PortConfig>, request: &PortConfig) -> Option<PortConfig> {
    let index = previous.iter().position(|port| {
        port.protocol == request.protocol
            && port.target_port == request.target_port
            && (request.published_port == 0 || request.published_port == port.published_port)
    })?;
    Some(previous.remove(index))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn spec(ports: &[(u32, u32)]) -> EndpointSpec {
        let port = |&(published_port, target_port): &(u32, u32)| PortConfig {
            target_port,
            published_port,
            ..PortConfig::default()
        };
        EndpointSpec {
            ports: ports.iter().map(port).collect(),
            ..EndpointSpec::default()
        }
    }

    fn numbers(ports: Option<Vec<PortConfig>>) -> Vec<u32> {
        let ports = ports.unwrap_or_default();
        ports.iter().map(|port| port.published_port).collect()
    }

    #[test]
    fn dynamic_ports_come_one_after_the_other() {
        // As measured: 30000 to 30002 are chosen, 30003 is requested explicitly, then 30004 is
        // chosen. After 30000 is freed, the next one is still 30005.
        let mut ports = Ports::default();
        let first = ports.allocate(&spec(&[(0, 80)]), None);
        assert_eq!(numbers(first.clone()), [30_000]);
        assert_eq!(
            numbers(ports.allocate(&spec(&[(0, 80), (0, 81)]), None)),
            [30_001, 30_002]
        );
        assert_eq!(
            numbers(ports.allocate(&spec(&[(30_003, 80)]), None)),
            [30_003]
        );
        assert_eq!(numbers(ports.allocate(&spec(&[(0, 80)]), None)), [30_004]);
        ports.free(&first.unwrap_or_default());
        assert_eq!(numbers(ports.allocate(&spec(&[(0, 80)]), None)), [30_005]);
        assert_eq!(ports.allocate(&spec(&[(0, 80), (30_003, 81)]), None), None);
        assert_eq!(numbers(ports.allocate(&spec(&[(0, 80)]), None)), [30_007]);
    }

    #[test]
    fn a_chosen_number_stays_with_its_port_while_the_count_is_the_same() {
        let mut ports = Ports::default();
        let given = ports
            .allocate(&spec(&[(0, 80), (0, 90)]), None)
            .unwrap_or_default();
        let before = Endpoint {
            ports: given,
            ..Endpoint::default()
        };
        ports.free(&before.ports);
        let kept = ports.allocate(&spec(&[(8080, 70), (0, 90)]), Some(&before));
        assert_eq!(numbers(kept), [8080, 30_001]);
        ports.free(&before.ports);
        let renumbered = ports.allocate(&spec(&[(0, 90)]), Some(&before));
        assert_eq!(numbers(renumbered), [30_002]);
    }
}
