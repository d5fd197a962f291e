//! Networks: a name, or `name=front,alias=web,driver-opt=k=v` (`cli/opts/network.go`).

use super::csv;
use crate::state::api::EndpointIpam;
use crate::state::model::NetworkAttachmentConfig;

/// Parses a network, and the addresses in it, which only `docker run` uses.
pub(super) fn parse(text: &str) -> Result<(NetworkAttachmentConfig, EndpointIpam), String> {
    let mut ipam = EndpointIpam::default();
    let mut network = NetworkAttachmentConfig::default();
    if !is_long(text) {
        text.clone_into(&mut network.target);
        return Ok((network, ipam));
    }

    for field in csv::fields(text)? {
        let (key, value) = field
            .split_once('=')
            .filter(|(key, _)| !key.is_empty())
            .ok_or_else(|| format!("invalid field {field}"))?;
        let value = value.trim();
        match key.trim().to_lowercase().as_str() {
            "name" => value.clone_into(&mut network.target),
            "alias" => network.aliases.push(value.to_owned()),
            "driver-opt" => {
                let (key, value) = value
                    .split_once('=')
                    .ok_or("invalid key value pair format in driver options")?;
                let key = key.trim().to_lowercase();
                network.driver_opts.insert(key, value.trim().to_owned());
            }
            "ip" => value.clone_into(&mut ipam.ipv4_address),
            "ip6" => value.clone_into(&mut ipam.ipv6_address),
            "link-local-ip" => ipam.link_local_ips.push(value.to_owned()),
            // The model has neither a link layer nor routes.
            "mac-address" | "gw-priority" => {}
            key => return Err(format!("invalid field key {key}")),
        }
    }

    if network.target.is_empty() {
        return Err("network name/id is not specified".to_owned());
    }
    Ok((network, ipam))
}

/// Whether the value contains `key=value`, that is, has the long form.
pub(super) fn is_long(text: &str) -> bool {
    let is_word = |b: u8| b.is_ascii_alphanumeric() || b == b'_';
    text.as_bytes()
        .windows(3)
        .any(|window| window[1] == b'=' && is_word(window[0]) && is_word(window[2]))
}
