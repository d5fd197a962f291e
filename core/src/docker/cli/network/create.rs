//! `docker network create` (docker/cli `cli/command/network/create.go`), and the validation that
//! the engine does before it asks a manager (moby `api/types/network/ipam.go`).
//!
//! Left out, and refused: IPv6, config-only networks, reserved addresses, plugins.

use std::net::Ipv4Addr;

use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::service::key_values;
use crate::state::model::{Annotations, Cidr, IpamConfig, NetworkSpec};
use crate::state::network::ipv6;

/// A network to create.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NetworkCreate {
    /// The spec.
    pub spec: NetworkSpec,
    /// `swarm`, `local`, or empty for the default of the driver.
    pub scope: String,
}

impl NetworkCreate {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        refuse_unsupported(matches)?;

        let ipam = ipam_configs(
            &matches.texts("subnet"),
            &matches.texts("ip-range"),
            &matches.texts("gateway"),
        )
        .map_err(CommandOutput::refused)?;
        let annotations = Annotations {
            name: matches.args[0].clone(),
            labels: key_values(&matches.texts("label")),
        };

        Ok(Self {
            spec: NetworkSpec {
                annotations,
                driver_name: matches
                    .text("driver")
                    .unwrap_or_else(|| "bridge".to_owned()),
                driver_options: key_values(&matches.texts("opt")),
                ipam,
                internal: matches.flag("internal"),
                attachable: matches.flag("attachable"),
                ingress: matches.flag("ingress"),
            },
            scope: matches.text_or_empty("scope"),
        })
    }
}

fn refuse_unsupported(matches: &Matches) -> Result<(), CommandOutput> {
    if matches.flag("ipv6") {
        return Err(CommandOutput::not_simulated(ipv6::refusal("--ipv6")));
    }
    let subnets = matches.texts("subnet");
    if let Some(subnet) = subnets.iter().find(|subnet| ipv6::is_address(subnet)) {
        return Err(CommandOutput::not_simulated(ipv6::refusal(subnet)));
    }

    let ipam_driver = matches.text("ipam-driver");
    let unsupported = [
        ("ipv4=false", matches.bool("ipv4") == Some(false)),
        ("config-only", matches.flag("config-only")),
        ("config-from", matches.changed("config-from")),
        ("aux-address", matches.changed("aux-address")),
        ("ipam-opt", matches.changed("ipam-opt")),
        ("ipam-driver", ipam_driver.is_some_and(|it| it != "default")),
    ];
    match unsupported.iter().find(|(_, is_given)| *is_given) {
        Some((name, _)) => Err(CommandOutput::not_simulated(format!(
            "--{name} is not simulated yet"
        ))),
        None => Ok(()),
    }
}

/// Whether the first address of `data` is in `subnet`.
fn subnet_contains(subnet: &str, data: &str) -> Result<bool, String> {
    let subnet: Cidr = subnet
        .parse()
        .map_err(|_| format!("invalid subnet: invalid CIDR address: {subnet}"))?;
    let address = if data.contains('/') {
        let data: Cidr = data
            .parse()
            .map_err(|_| format!("invalid CIDR address: {data}"))?;
        Some(data.address)
    } else {
        data.parse().ok()
    };
    Ok(address.is_some_and(|address| subnet.contains(address)))
}

fn subnets_overlap(a: &str, b: &str) -> Result<bool, String> {
    Ok(subnet_contains(a, b)? || subnet_contains(b, a)?)
}

/// Returns a config for each subnet, with the IP range and the gateway that lie in it.
fn ipam_configs(
    subnets: &[String],
    ranges: &[String],
    gateways: &[String],
) -> Result<Vec<IpamConfig>, String> {
    if subnets.len() < ranges.len() || subnets.len() < gateways.len() {
        return Err("every ip-range or gateway must have a corresponding subnet".to_owned());
    }

    let mut configs: Vec<IpamConfig> = Vec::new();
    for subnet in subnets {
        for other in &configs {
            if subnets_overlap(subnet, &other.subnet)? {
                return Err("multiple overlapping subnet configuration is not supported".to_owned());
            }
        }
        configs.push(IpamConfig {
            subnet: subnet.clone(),
            ..IpamConfig::default()
        });
    }

    for range in ranges {
        assign_range(&mut configs, range)?;
    }
    for gateway in gateways {
        assign_gateway(&mut configs, gateway)?;
    }
    Ok(configs)
}

/// Gives an IP range to the subnet that contains it.
fn assign_range(configs: &mut [IpamConfig], range: &str) -> Result<(), String> {
    let mut is_matched = false;
    for config in configs {
        if !subnet_contains(&config.subnet, range)? {
            continue;
        }
        if !config.range.is_empty() {
            return Err(format!(
                "cannot configure multiple ranges ({range}, {}) on the same subnet ({})",
                config.range, config.subnet
            ));
        }
        range.clone_into(&mut config.range);
        is_matched = true;
    }

    if !is_matched {
        return Err(format!("no matching subnet for range {range}"));
    }
    Ok(())
}

/// Gives a gateway to the subnet that contains it.
fn assign_gateway(configs: &mut [IpamConfig], gateway: &str) -> Result<(), String> {
    let mut is_matched = false;
    for config in configs {
        if !subnet_contains(&config.subnet, gateway)? {
            continue;
        }
        if !config.gateway.is_empty() {
            return Err(format!(
                "cannot configure multiple gateways ({gateway}, {}) for the same subnet ({})",
                config.gateway, config.subnet
            ));
        }
        gateway.clone_into(&mut config.gateway);
        is_matched = true;
    }

    if !is_matched {
        return Err(format!("no matching subnet for gateway {gateway}"));
    }
    Ok(())
}

/// Validates address ranges as the engine does, and returns all errors.
pub(crate) fn check_ranges(configs: &[IpamConfig]) -> Result<(), String> {
    let lines: Vec<String> = configs
        .iter()
        .flat_map(config_errors)
        .map(|error| format!("* {error}"))
        .collect();
    if lines.is_empty() {
        return Ok(());
    }
    Err(format!("invalid network config:\n{}", lines.join("\n")))
}

fn config_errors(config: &IpamConfig) -> Vec<String> {
    let Ok(subnet) = config.subnet.parse::<Cidr>() else {
        return vec![format!(
            "invalid subnet {}: invalid CIDR block notation",
            config.subnet
        )];
    };

    let mut errors = Vec::new();
    if subnet != subnet.subnet() {
        errors.push(format!(
            "invalid subnet {subnet}: it should be {}",
            subnet.subnet()
        ));
    }
    if !config.range.is_empty() {
        errors.extend(range_errors(&config.range, subnet));
    }
    if !config.gateway.is_empty() {
        errors.extend(gateway_error(&config.gateway, subnet));
    }
    errors
}

fn gateway_error(gateway: &str, subnet: Cidr) -> Option<String> {
    match gateway.parse::<Ipv4Addr>() {
        Err(_) => Some(format!("invalid gateway {gateway}: invalid address")),
        Ok(address) if !subnet.contains(address) => Some(format!(
            "invalid gateway {gateway}: parent subnet {subnet} doesn't contain this address"
        )),
        Ok(_) => None,
    }
}

fn range_errors(range: &str, subnet: Cidr) -> Vec<String> {
    let Ok(block) = range.parse::<Cidr>() else {
        return vec![format!(
            "invalid ip-range {range}: invalid CIDR block notation"
        )];
    };

    let mut errors = Vec::new();
    if block.prefix_bits < subnet.prefix_bits {
        errors.push(format!(
            "invalid ip-range {range}: CIDR block is bigger than its parent subnet {subnet}"
        ));
    }
    if block != block.subnet() {
        errors.push(format!(
            "invalid ip-range {block}: it should be {}",
            block.subnet()
        ));
    }
    if !subnet.overlaps(block) {
        errors.push(format!(
            "invalid ip-range {range}: parent subnet {subnet} doesn't contain ip-range"
        ));
    }
    errors
}
