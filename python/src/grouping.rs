//! Groups the nodes of a `ServicePlacement` as the core does.

use std::collections::BTreeMap;

use pyo3::prelude::*;
use swarmlab_core::internal::scenario::NodeGrouping;
use swarmlab_core::lab::{Error, Labels};

use crate::error;

/// `docker_swarmlab.results.NodeSnapshot`.
#[derive(FromPyObject)]
pub(crate) struct NodeFields {
    name: String,
    id: String,
    role: String,
    labels: BTreeMap<String, String>,
    engine_labels: BTreeMap<String, String>,
}

/// Returns the name of a node's group, which is `""` if the node lacks the label.
#[pyfunction]
pub(crate) fn node_group(per: &str, node: NodeFields) -> String {
    let labels: Labels = node.labels.into_iter().collect();
    let engine_labels: Labels = node.engine_labels.into_iter().collect();
    let group = NodeGrouping::parse(per).group(
        &node.name,
        &|| node.id.clone(),
        &node.role,
        &labels,
        Some(&engine_labels),
    );
    group.unwrap_or_default().into_owned()
}

/// Raises `NotFoundError` if `per` is a label that is not known.
#[pyfunction]
#[expect(clippy::needless_pass_by_value, reason = "PyO3 extracts no slices")]
pub(crate) fn check_grouping(per: &str, known_labels: Vec<String>) -> PyResult<()> {
    NodeGrouping::parse(per)
        .check(&known_labels)
        .map_err(|why| error::of_lab(Error::Unknown(why)))
}
