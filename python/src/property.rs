//! Properties and operations, from their Python forms.

use std::ops::Bound;
use std::time::Duration;

use pyo3::prelude::*;
use swarmlab_core::lab::{Operation, Property};

use crate::error;

/// `docker_swarmlab.Property`.
#[derive(FromPyObject)]
pub(crate) struct PropertyFields {
    kind: String,
    service: String,
    per: String,
    other: String,
    at_least: Option<u64>,
    at_most: Option<u64>,
    tolerance: Option<String>,
    nodes: Option<String>,
    cpu_percent: u8,
    memory_percent: u8,
}

impl PropertyFields {
    pub(crate) fn property(&self) -> PyResult<Property> {
        let Self {
            service,
            per,
            other,
            ..
        } = self;
        let bound = |limit: Option<u64>| limit.map_or(Bound::Unbounded, Bound::Included);
        let count = (bound(self.at_least), bound(self.at_most));
        let nodes = self.nodes.as_deref().unwrap_or_default();

        let mut property = match self.kind.as_str() {
            "serving" => Property::serving(service, count),
            "serving_per" => Property::serving_per(service, per, count),
            "distinct" => Property::distinct(service, per, count),
            "together" => Property::together(service, other, per),
            "apart" => Property::apart(service, other, per),
            "running" => Property::running(service, count),
            "pending" => Property::pending(service, count),
            "max_skew" => Property::max_skew(service, per, self.at_most.unwrap_or(0)),
            "stays" => Property::stays(service, per),
            "tasks" => Property::tasks(nodes, count),
            "max_reserved" => Property::max_reserved(nodes, self.cpu_percent, self.memory_percent),
            kind => return Err(error::of_value(format!("there is no property `{kind}`"))),
        };

        // For a property of services, `nodes` narrows where it looks.
        let is_about_nodes = matches!(self.kind.as_str(), "tasks" | "max_reserved");
        if self.nodes.is_some() && !is_about_nodes {
            property = property.on(nodes);
        }
        if let Some(tolerance) = &self.tolerance {
            property = property.tolerate(Duration::from_nanos(error::duration_ns(tolerance)?));
        }
        Ok(property)
    }
}

pub(crate) fn operation(text: &str) -> PyResult<Operation> {
    text.parse().map_err(error::of_value)
}

pub(crate) fn operations(texts: Vec<String>) -> PyResult<Vec<Operation>> {
    texts.into_iter().map(|text| operation(&text)).collect()
}
