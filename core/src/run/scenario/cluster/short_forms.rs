//! The short forms of a node: `workers: [w1, w2]` and `labels: [zone=a]`.

use std::fmt;

use serde::Deserialize;
use serde::de::{self, Deserializer, Visitor};

use super::NodeFile;
use crate::base::collections::CollectTree as _;
use crate::base::yaml::{ANY_FORM, mapping_or_list};
use crate::state::model::Labels;

/// A node, or only its name.
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(untagged, inline))]
pub(super) enum NameOrNode {
    Node(Box<NodeFile>),
    Name(String),
}

impl From<NameOrNode> for NodeFile {
    fn from(entry: NameOrNode) -> Self {
        match entry {
            NameOrNode::Node(node) => *node,
            NameOrNode::Name(name) => Self {
                name: Some(name),
                ..Self::default()
            },
        }
    }
}

impl<'de> Deserialize<'de> for NameOrNode {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader;

        impl<'de> Visitor<'de> for Reader {
            type Value = NameOrNode;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a name or a mapping")
            }

            fn visit_str<E: de::Error>(self, name: &str) -> Result<NameOrNode, E> {
                // `workers: [3]` is more likely a count than a name.
                if name.parse::<u64>().is_ok() {
                    return Err(E::custom(format!(
                        "`{name}` may be a count or a name\nwrite `count: {name}` or `name: {name}`"
                    )));
                }
                Ok(NameOrNode::Name(name.to_owned()))
            }

            fn visit_newtype_struct<D: Deserializer<'de>>(
                self,
                mapping: D,
            ) -> Result<NameOrNode, D::Error> {
                Box::deserialize(mapping).map(NameOrNode::Node)
            }
        }

        deserializer.deserialize_newtype_struct(ANY_FORM, Reader)
    }
}

/// Reads labels. As with `docker node update --label-add`, a key alone gets an empty value.
pub(super) fn labels_in_any_form<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Labels, D::Error> {
    let entries = mapping_or_list(deserializer)?.into_iter();
    let labels = entries.map(|(key, value)| (key, value.unwrap_or_default()));
    Ok(labels.collect_tree())
}
