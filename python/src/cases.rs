//! Test cases of placement. The core gives the numbers of a case their odds and their meaning, and
//! Hypothesis shrinks them.

use pyo3::prelude::*;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use swarmlab_core::internal::cases::{self, DrawnOperation, ServiceFeature};
use swarmlab_core::lab::ServiceBuilder;

use crate::error;
use crate::lab::Lab;

#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct PlacementCases(cases::PlacementCases);

#[pymethods]
impl PlacementCases {
    /// `features` and `operations` are `None` for all of them.
    #[new]
    fn new(
        lab: Option<&Lab>,
        workers: (usize, usize),
        services: (usize, usize),
        features: Option<Vec<String>>,
        require: Vec<String>,
        max_operations: usize,
        operations: Option<Vec<String>>,
    ) -> PyResult<Self> {
        let (min_workers, max_workers) = workers;
        let (min_services, max_services) = services;
        let cases = match lab {
            Some(lab) => cases::placements_on(&lab.lab()),
            None => cases::placements(),
        };

        let features = parse_names(features, ServiceFeature::ALL)?;
        let required_features = parse_names(Some(require), &[])?;
        let operations = parse_names(operations, DrawnOperation::ALL)?;
        Ok(Self(
            cases
                .workers(min_workers..=max_workers)
                .services(min_services..=max_services)
                .features(&features)
                .require(&required_features)
                .operations(max_operations, &operations),
        ))
    }

    fn limits(&self) -> PyResult<Vec<Vec<usize>>> {
        self.0.limits().map_err(error::of_value)
    }

    fn numbers(&self, seed: u64) -> PyResult<Vec<Vec<usize>>> {
        self.0.numbers(seed).map_err(error::of_value)
    }

    /// The case that these numbers stand for, as JSON.
    #[expect(clippy::needless_pass_by_value, reason = "PyO3 extracts no slices")]
    fn case(&self, numbers: Vec<Vec<usize>>) -> PyResult<String> {
        let case = self.0.case(&numbers).map_err(error::of_value)?;
        let machines = case.machines().into_iter().map(|machine| {
            json!({
                "name": machine.name,
                "role": machine.role,
                "labels": machine.labels,
                "cpu_nano": machine.cpu_nano,
                "memory_bytes": machine.memory_bytes,
                "availability": machine.availability,
            })
        });

        let case = json!({
            "machines": machines.collect::<Value>(),
            "services": case.services,
            "operations": case.operations,
            "seed": case.seed,
        });
        Ok(case.to_string())
    }
}

/// Returns the values with these names, or `default` for `None`.
fn parse_names<T: Clone + DeserializeOwned>(
    names: Option<Vec<String>>,
    default: &[T],
) -> PyResult<Vec<T>> {
    match names {
        Some(names) => serde_json::from_value(names.into()).map_err(error::of_value),
        None => Ok(default.to_vec()),
    }
}

/// Reads the JSON of a `docker_swarmlab.Service`.
pub(crate) fn service(json: &str) -> PyResult<ServiceBuilder> {
    // Through a `Value`, the error has no position in a text that the caller has never seen.
    let fields: Value = serde_json::from_str(json).map_err(error::of_value)?;
    serde_json::from_value(fields).map_err(error::of_value)
}

/// Returns the `docker service create` of a service that is given as JSON.
#[pyfunction]
pub(crate) fn service_command(json: &str) -> PyResult<String> {
    Ok(service(json)?.to_string())
}
