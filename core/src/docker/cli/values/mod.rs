//! Parsers for the values of flags, with docker's error messages.
//!
//! Upstream: docker/cli `opts/*.go`, `cli/command/service/opts.go`, docker/go-units, docker/go-connections.
//! Each kind of value has its own file.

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

pub use generic::generic_resources;
pub use image::with_default_tag;
pub use moment::parse_moment;
pub use mount::MountValue;
pub use number::parse_uint;
pub(crate) use port::{is_port_spec, port_spec};

use super::flags::{Item, Kind};
use crate::base::time::parse_duration;
use crate::state::model::{
    Cidr, ExternalCa, FileReference, NetworkAttachmentConfig, PortConfig, Ulimit,
};

/// The value of a flag.
#[derive(Clone, Debug, PartialEq)]
#[expect(missing_docs, reason = "the variants are the kinds of value")]
pub enum Value {
    Bool(bool),
    Text(String),
    Texts(Vec<String>),
    Int(i64),
    Uint(u64),
    Ratio(f32),
    Nanos(u64),
    Filter(Filter),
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
pub struct Filter {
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
pub fn read(kind: Kind, text: &str) -> Result<Value, String> {
    match kind {
        Kind::Bool => number::parse_bool(text).map(Value::Bool),
        Kind::Text => Ok(Value::Text(text.to_owned())),
        Kind::List(item) => read_item(item, text).map(Value::Text),
        Kind::Strings if text.is_empty() => Ok(Value::Texts(Vec::new())),
        Kind::Strings => csv::fields(text).map(Value::Texts),
        Kind::Subnets => read_subnets(text).map(Value::Texts),
        Kind::Int => number::parse_int(text, 0).map(Value::Int),
        Kind::Uint => parse_uint(text, 0).map(Value::Uint),
        Kind::Ratio => number::parse_ratio(text).map(Value::Ratio),
        Kind::Duration if text.starts_with('-') && parse_duration(&text[1..]).is_ok() => {
            Err("duration cannot be negative".to_owned())
        }
        Kind::Duration => parse_duration(text)
            .map(Value::Nanos)
            .map_err(|error| error.message),
        Kind::SignedDuration => number::parse_duration(text).map(Value::Int),
        Kind::Cpu => cpu::parse(text).map(Value::Int),
        Kind::Bytes => bytes::parse(text).map(Value::Int),
        Kind::Words => command_line::split(text).map(Value::Texts),
        Kind::Filter => read_filter(text),
        Kind::Port => port::parse(text).map(Value::Ports),
        Kind::Mount => mount::parse(text).map(Value::Mount),
        Kind::Network => network::parse(text).map(|(network, ipam)| Value::Network(network, ipam)),
        Kind::Preference => preference::parse(text).map(Value::Preference),
        Kind::Reference(kind) => reference::parse(kind, text).map(Value::Reference),
        Kind::Ulimit => ulimit::parse(text).map(Value::Ulimit),
        Kind::CredentialSpec => items::credential_spec(text).map(Value::Text),
        Kind::ExternalCa => external_ca::parse(text).map(Value::ExternalCa),
    }
}

fn read_item(item: Item, text: &str) -> Result<String, String> {
    match item {
        Item::Any => Ok(text.to_owned()),
        Item::Label => items::label(text),
        Item::Env => items::env(text),
        Item::Host => items::host(text),
        Item::Ip => items::ip(text),
        Item::Domain => items::domain(text),
        Item::GenericResource => generic::check(text),
    }
}

/// pflag's `IPNetSlice`. IPv6 subnets are not validated.
fn read_subnets(text: &str) -> Result<Vec<String>, String> {
    let subnets = csv::fields(&text.replace(['"', '\'', '`'], ""))?;
    let read = subnets
        .iter()
        .map(|text| match text.trim().parse::<Cidr>() {
            Ok(subnet) => Ok(subnet.subnet().to_string()),
            Err(_) if text.contains(':') && text.contains('/') => Ok(text.trim().to_owned()),
            Err(_) => Err(format!("invalid string being converted to CIDR: {text}")),
        });
    read.collect()
}

/// `opts.FilterOpt`: trims the key and the value, and converts the key to lower case.
fn read_filter(text: &str) -> Result<Value, String> {
    if text.is_empty() {
        return Ok(Value::Texts(Vec::new()));
    }
    let (key, value) = text
        .split_once('=')
        .ok_or("bad format of filter (expected name=value)")?;
    Ok(Value::Filter(Filter {
        key: key.trim().to_lowercase(),
        value: value.trim().to_owned(),
    }))
}

#[cfg(test)]
mod tests;
