//! Published ports: `8080:80/udp`, `8000-8002:80-82`, `published=8080,target=80,mode=host`
//! (`cli/opts/swarmopts/port.go`, `docker/go-connections nat`).

use std::net::IpAddr;
use std::ops::RangeInclusive;

use super::csv;
use super::network::is_long;
use super::number::parse_unsigned;
use crate::state::model::{PortConfig, PortProtocol, PublishMode};

/// Parses a port or a range of ports.
pub(super) fn parse(text: &str) -> Result<Vec<PortConfig>, String> {
    if is_long(text) {
        parse_long(text).map(|port| vec![port])
    } else {
        parse_short(text)
    }
}

/// Parses the long form, such as `published=8080,target=80,mode=host`.
fn parse_long(text: &str) -> Result<PortConfig, String> {
    let mut port = PortConfig::default();
    for field in csv::fields(text)? {
        let lower = field.to_lowercase();
        let (key, value) = lower
            .split_once('=')
            .filter(|(key, _)| !key.is_empty())
            .ok_or_else(|| format!("invalid field: {field}"))?;

        match key {
            "protocol" => {
                port.protocol = PortProtocol::parse(value)
                    .ok_or_else(|| format!("invalid protocol value '{value}'"))?;
            }
            "mode" => {
                port.publish_mode = PublishMode::parse(value).ok_or_else(|| {
                    format!(
                        "invalid publish mode value ({value}): must be either 'ingress' or 'host'"
                    )
                })?;
            }
            "target" => port.target_port = long_number(key, value)?,
            "published" => port.published_port = long_number(key, value)?,
            _ => return Err(format!("invalid field key: {key}")),
        }
    }

    // Docker does not tell `target=0` from a missing target.
    if port.target_port == 0 {
        return Err("missing mandatory field 'target'".to_owned());
    }
    Ok(port)
}

fn long_number(key: &str, value: &str) -> Result<u32, String> {
    port_number(value).map_err(|reason| {
        format!("invalid {key} port ({value}): value must be an integer: {reason}")
    })
}

fn port_number(text: &str) -> Result<u32, &'static str> {
    let number = parse_unsigned(text, 10, u64::from(u16::MAX))?;
    Ok(u32::try_from(number).expect("within the limit"))
}

fn parse_short(text: &str) -> Result<Vec<PortConfig>, String> {
    let spec = port_spec(text)?;
    if spec.has_host_address {
        return Err("hostip is not supported".to_owned());
    }
    Ok(spec.ports)
}

/// Whether the text is a port or a range of ports in the short form.
pub(crate) fn is_port_spec(text: &str) -> bool {
    port_spec(text).is_ok()
}

/// The ports that a text in the short form stands for.
pub(crate) struct ShortPortSpec {
    pub(crate) ports: Vec<PortConfig>,
    has_host_address: bool,
}

/// Parses the short form, `[[ADDRESS:]HOST:]CONTAINER[/PROTOCOL]`.
pub(crate) fn port_spec(text: &str) -> Result<ShortPortSpec, String> {
    // An IPv6 address has colons of its own, so the parts are taken from the end.
    let mut parts: Vec<&str> = text.split(':').collect();
    let container = parts.pop().unwrap_or_default();
    let host = parts.pop().unwrap_or_default();
    let address = parts.join(":");

    let (container, protocol) = split_protocol(container);
    if container.is_empty() {
        return Err(format!("no port specified: {text}<empty>"));
    }

    // Docker checks the address, then the numbers, and the protocol last.
    let host_address = parse_host_address(&address)?;
    let mut ports = pair_ranges(host, container)?;
    let protocol = PortProtocol::parse(&protocol.to_lowercase())
        .ok_or_else(|| format!("invalid proto: {protocol}"))?;
    for port in &mut ports {
        port.protocol = protocol;
    }
    Ok(ShortPortSpec {
        ports,
        has_host_address: host_address.is_some(),
    })
}

/// Splits `PORTS[/PROTOCOL]`. Anything after a second slash is ignored.
fn split_protocol(text: &str) -> (&str, &str) {
    let mut parts = text.split('/');
    let ports = parts.next().unwrap_or_default();
    match parts.next() {
        None | Some("") => (ports, "tcp"),
        Some(protocol) => (ports, protocol),
    }
}

/// Parses an IP address, which may be in brackets. Returns `None` if it is empty.
fn parse_host_address(text: &str) -> Result<Option<IpAddr>, String> {
    let bare = text
        .strip_prefix('[')
        .and_then(|inner| inner.strip_suffix(']'))
        .unwrap_or(text);
    if bare.is_empty() {
        return Ok(None);
    }
    bare.parse()
        .map(Some)
        .map_err(|_| format!("invalid IP address: {text}"))
}

/// Pairs the published ports in `host`, which may be empty, with the target ports in `container`.
fn pair_ranges(host: &str, container: &str) -> Result<Vec<PortConfig>, String> {
    let port = |target_port, published_port| PortConfig {
        protocol: PortProtocol::default(),
        target_port,
        published_port,
        publish_mode: PublishMode::Ingress,
    };

    let targets = range(container).ok_or_else(|| format!("invalid containerPort: {container}"))?;
    if host.is_empty() {
        return Ok(targets.map(|target| port(target, 0)).collect());
    }

    let published = range(host).ok_or_else(|| format!("invalid hostPort: {host}"))?;
    if targets.start() == targets.end() {
        // Several published ports may lead to one target port.
        let target = *targets.start();
        return Ok(published.map(|number| port(target, number)).collect());
    }

    if targets.end() - targets.start() != published.end() - published.start() {
        return Err(format!(
            "invalid ranges specified for container and host Ports: {container} and {host}"
        ));
    }
    let pairs = targets.zip(published);
    Ok(pairs.map(|(target, number)| port(target, number)).collect())
}

/// `nat.ParsePortRange`.
fn range(text: &str) -> Option<RangeInclusive<u32>> {
    let (start, end) = text.split_once('-').unwrap_or((text, text));
    let start = port_number(start).ok()?;
    let end = port_number(end).ok()?;
    (start <= end).then_some(start..=end)
}
