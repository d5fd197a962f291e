//! Parsers for the values of flags, with docker's error messages.
//!
//! Upstream: docker/cli `opts/*.go`, `cli/command/service/opts.go`, docker/go-units,
//! docker/go-connections. Each kind of value has its own file.

mod bytes;
mod command_line;
mod cpu;
mod csv;
mod external_ca;
mod generic;
mod image;
mod items;
mod moment;
mod mount;
mod network;
mod number;
mod port;
mod preference;
mod rational;
mod reference;
mod ulimit;

pub(crate) use generic::generic_resources;
pub(crate) use image::with_default_tag;
pub(crate) use moment::{parse_date, parse_moment};
pub(crate) use mount::MountValue;
pub(crate) use number::parse_uint;
pub(crate) use port::{is_port_spec, port_spec};

use super::flags::{FlagKind, ItemKind};
use crate::base::time::parse_duration;
use crate::state::model::{
    Cidr, ExternalCa, FileReference, NetworkAttachmentConfig, PortConfig, Ulimit,
};

/// The value of a flag.
#[derive(Clone, Debug, PartialEq)]
pub enum FlagValue {
    Bool(bool),
    Text(String),
    Texts(Vec<String>),
    Int(i64),
    Uint(u64),
    Ratio(f32),
    Nanos(u64),
    Filter(ListFilter),
    Ports(Vec<PortConfig>),
    Mount(MountValue),
    Network(NetworkAttachmentConfig, crate::state::api::EndpointIpam),
    /// The descriptor of a spread preference.
    Preference(String),
    Reference(FileReference),
    Ulimit(Ulimit),
    ExternalCa(ExternalCa),
}

/// One condition of `--filter`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ListFilter {
    /// The key, in lower case.
    pub key: String,
    /// The value.
    pub value: String,
}

/// Splits a command line into words.
pub(crate) fn split_command_line(text: &str) -> Result<Vec<String>, String> {
    command_line::split(text)
}

/// Parses an amount of memory, such as `50M`, in bytes.
pub(crate) fn parse_bytes(text: &str) -> Result<i64, String> {
    bytes::parse(text)
}

/// Parses an amount of CPU, such as `0.5`, in billionths of a core.
pub(crate) fn parse_cpus(text: &str) -> Result<i64, String> {
    cpu::parse(text)
}

/// Parses a value. The error is only the reason; [`super::flags`] adds the flag.
pub(crate) fn read(kind: FlagKind, text: &str) -> Result<FlagValue, String> {
    match kind {
        FlagKind::Bool => number::parse_bool(text).map(FlagValue::Bool),
        FlagKind::Text => Ok(FlagValue::Text(text.to_owned())),
        FlagKind::List(item) => read_item(item, text).map(FlagValue::Text),
        FlagKind::Strings if text.is_empty() => Ok(FlagValue::Texts(Vec::new())),
        FlagKind::Strings => csv::fields(text).map(FlagValue::Texts),
        FlagKind::Subnets => read_subnets(text).map(FlagValue::Texts),
        FlagKind::Int => number::parse_int(text, number::BASE_FROM_PREFIX).map(FlagValue::Int),
        FlagKind::Uint => parse_uint(text, number::BASE_FROM_PREFIX).map(FlagValue::Uint),
        FlagKind::Ratio => number::parse_ratio(text).map(FlagValue::Ratio),
        FlagKind::Duration => read_unsigned_duration(text).map(FlagValue::Nanos),
        FlagKind::SignedDuration => number::parse_signed_duration(text).map(FlagValue::Int),
        FlagKind::Cpu => cpu::parse(text).map(FlagValue::Int),
        FlagKind::Bytes => bytes::parse(text).map(FlagValue::Int),
        FlagKind::Words => command_line::split(text).map(FlagValue::Texts),
        FlagKind::Filter => read_filter(text),
        FlagKind::Port => port::parse(text).map(FlagValue::Ports),
        FlagKind::Mount => mount::parse(text).map(FlagValue::Mount),
        FlagKind::Network => {
            network::parse(text).map(|(network, ipam)| FlagValue::Network(network, ipam))
        }
        FlagKind::Preference => preference::parse(text).map(FlagValue::Preference),
        FlagKind::Reference(kind) => reference::parse(kind, text).map(FlagValue::Reference),
        FlagKind::Ulimit => ulimit::parse(text).map(FlagValue::Ulimit),
        FlagKind::CredentialSpec => items::credential_spec(text).map(FlagValue::Text),
        FlagKind::ExternalCa => external_ca::parse(text).map(FlagValue::ExternalCa),
    }
}

fn read_unsigned_duration(text: &str) -> Result<u64, String> {
    if let Some(size) = text.strip_prefix('-')
        && parse_duration(size).is_ok()
    {
        return Err("duration cannot be negative".to_owned());
    }
    parse_duration(text).map_err(|error| error.message)
}

fn read_item(item: ItemKind, text: &str) -> Result<String, String> {
    match item {
        ItemKind::Any => Ok(text.to_owned()),
        ItemKind::Label => items::label(text),
        ItemKind::Env => items::env(text),
        ItemKind::Host => items::host(text),
        ItemKind::Ip => items::ip(text),
        ItemKind::Domain => items::domain(text),
        ItemKind::GenericResource => generic::check(text),
    }
}

/// pflag's `IPNetSlice`. IPv6 subnets are not validated.
fn read_subnets(text: &str) -> Result<Vec<String>, String> {
    let subnets = csv::fields(&text.replace(['"', '\'', '`'], ""))?;
    subnets
        .iter()
        .map(|text| match text.trim().parse::<Cidr>() {
            Ok(subnet) => Ok(subnet.subnet().to_string()),
            Err(_) if text.contains(':') && text.contains('/') => Ok(text.trim().to_owned()),
            Err(_) => Err(format!("invalid string being converted to CIDR: {text}")),
        })
        .collect()
}

/// `opts.FilterOpt`: trims the key and the value, and converts the key to lower case.
fn read_filter(text: &str) -> Result<FlagValue, String> {
    if text.is_empty() {
        return Ok(FlagValue::Texts(Vec::new()));
    }
    let (key, value) = text
        .split_once('=')
        .ok_or("bad format of filter (expected name=value)")?;
    Ok(FlagValue::Filter(ListFilter {
        key: key.trim().to_lowercase(),
        value: value.trim().to_owned(),
    }))
}

#[cfg(test)]
mod tests;
