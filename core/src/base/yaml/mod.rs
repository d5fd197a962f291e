//! YAML parsing with positions: text in, typed values or diagnostics out.
//!
//! [`YamlDocument::parse`] turns a text into a tree in which every key and value knows its
//! position. It rejects duplicate keys and resolves aliases and merge keys (`<<`), within
//! [limits](Limits). [`YamlDocument::decode`] deserializes the tree into any serde type. It does
//! not stop at the first error: invalid values are reported, dropped, and the rest is tried again.
//!
//! Plain scalars follow YAML 1.2: `yes`, `no`, `on` and `010` are text, `true` is a boolean. If a
//! type expects text, it gets the scalar as written. In a mapping that stands for a struct, keys
//! without a value count as absent, and keys that start with `x-` are skipped. `serde_yaml` is used
//! for writing, and for reading values whose positions do not matter.

mod append;
mod build;
mod de;
mod decode;
mod edit;
mod error;
mod forms;
mod scalar;
#[cfg(test)]
mod tests;
mod tree;

pub(crate) use append::{NewItem, append, format_block_items};
pub(crate) use decode::UnknownKey;
pub(crate) use edit::first_key;
pub(crate) use forms::{ANY_FORM, mapping_or_list, one_or_list};
#[cfg(feature = "schema")]
pub(crate) use forms::{MappingOrList, OneOrList};
pub(crate) use tree::{NodeRef, YamlDocument};
