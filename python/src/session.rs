//! A running cluster.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use pyo3::exceptions::PyKeyboardInterrupt;
use pyo3::prelude::*;
use serde_json::{Value, json};
use swarmlab_core::lab::{self, Error, Fault};

use crate::{error, files};

#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct Session(Mutex<lab::Session>);

impl Session {
    pub(crate) const fn new(session: lab::Session) -> Self {
        Self(Mutex::new(session))
    }

    /// Takes the lock without the GIL, so that threads that share a session cannot deadlock.
    fn with<T: Send>(
        &self,
        py: Python<'_>,
        call: impl FnOnce(&mut lab::Session) -> Result<T, Error> + Send,
    ) -> PyResult<T> {
        py.detach(|| {
            let mut session = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            call(&mut session).map_err(error::of_lab)
        })
    }
}

#[pymethods]
impl Session {
    fn docker(&self, py: Python<'_>, line: &str, on: Option<&str>) -> PyResult<(String, String)> {
        let output = files::with_command(line, || {
            self.with(py, |session| match on {
                Some(node) => session.docker_at(node, line),
                None => session.docker(line),
            })
        })?;
        Ok((output.stdout, output.stderr))
    }

    fn advance(&self, py: Python<'_>, duration: &str) -> PyResult<()> {
        let duration = Duration::from_nanos(error::duration_ns(duration)?);
        self.with(py, |session| {
            session.advance(duration);
            Ok(())
        })
    }

    fn converge(&self, py: Python<'_>) -> PyResult<()> {
        self.with(py, lab::Session::converge)
    }

    fn settle(&self, py: Python<'_>) -> PyResult<()> {
        self.with(py, lab::Session::settle)
    }

    fn check_invariants(&self, py: Python<'_>) -> PyResult<()> {
        self.with(py, |session| session.check_invariants())
    }

    fn check_updates(&self, py: Python<'_>) -> PyResult<()> {
        self.with(py, lab::Session::check_updates)
    }

    fn inject(&self, py: Python<'_>, fault: &str, operands: Vec<String>) -> PyResult<()> {
        self.with(py, |session| session.inject(Fault::named(fault, operands)?))
    }

    fn tasks(&self, py: Python<'_>, service: &str) -> PyResult<String> {
        let tasks = self.with(py, |session| session.tasks(service))?;
        let rows = tasks.iter().map(|task| {
            json!({
                "name": task.name,
                "node": task.node,
                "state": task.state.as_str(),
                "error": task.error,
            })
        });
        Ok(rows.collect::<Value>().to_string())
    }

    fn running(&self, py: Python<'_>, service: &str) -> PyResult<usize> {
        self.with(py, |session| session.running(service))
    }

    fn available(&self, py: Python<'_>, service: &str) -> PyResult<usize> {
        self.with(py, |session| session.available(service))
    }

    fn serving(&self, py: Python<'_>, service: &str) -> PyResult<usize> {
        self.with(py, |session| session.serving(service))
    }

    fn nodes(&self, py: Python<'_>) -> PyResult<String> {
        self.with(py, |session| Ok(json!(session.nodes()).to_string()))
    }

    fn placement(&self, py: Python<'_>) -> PyResult<String> {
        self.with(py, |session| Ok(json!(session.placement()).to_string()))
    }

    fn apply(&self, py: Python<'_>, operation: &str) -> PyResult<()> {
        let operation = crate::property::operation(operation)?;
        self.with(py, |session| session.apply(&operation))
    }

    /// Adds an invariant. The callable `holds` gets the cluster as JSON.
    fn invariant(&self, py: Python<'_>, name: &str, holds: Py<PyAny>) -> PyResult<()> {
        self.with(py, |session| {
            session.invariant(name, move |cluster| {
                let cluster = json!({"services": cluster.services(), "nodes": cluster.nodes()});
                Python::attach(|py| call_invariant(py, &holds, cluster.to_string()))
            });
            Ok(())
        })
    }

    fn verdict(&self, py: Python<'_>) -> PyResult<String> {
        self.with(py, |session| Ok(json!(session.verdict()).to_string()))
    }

    fn tried(&self, py: Python<'_>) -> PyResult<String> {
        self.with(py, |session| Ok(json!(session.tried()).to_string()))
    }

    fn explain(&self, py: Python<'_>, task: &str) -> PyResult<String> {
        self.with(py, |session| Ok(session.explain(task)?.to_string()))
    }

    fn explain_service(&self, py: Python<'_>, service: &str) -> PyResult<String> {
        self.with(py, |session| {
            Ok(session.explain_service(service)?.to_string())
        })
    }

    fn explain_node(&self, py: Python<'_>, node: &str) -> PyResult<String> {
        self.with(py, |session| Ok(session.explain_node(node)?.to_string()))
    }

    fn fork(&self, py: Python<'_>) -> PyResult<Self> {
        self.with(py, |session| Ok(Self::new(session.fork())))
    }

    fn now(&self, py: Python<'_>) -> PyResult<Duration> {
        self.with(py, |session| Ok(session.now()))
    }

    fn timeline(&self, py: Python<'_>) -> PyResult<String> {
        self.with(py, |session| Ok(json!(session.timeline()).to_string()))
    }

    fn scenario(&self, py: Python<'_>) -> PyResult<String> {
        self.with(py, |session| Ok(session.saved().to_yaml()))
    }

    fn picture(&self, py: Python<'_>) -> PyResult<String> {
        self.with(py, |session| Ok(session.picture()))
    }
}

/// Calls an invariant. An exception cannot pass through the simulation, so it becomes the text of a
/// violation.
fn call_invariant(py: Python<'_>, holds: &Py<PyAny>, cluster: String) -> Result<bool, Error> {
    let answer = holds.call1(py, (cluster,)).and_then(|it| it.is_truthy(py));
    answer.map_err(|error| {
        if error.is_instance_of::<PyKeyboardInterrupt>(py) {
            // Make Python raise the interrupt again as soon as it runs.
            let _ = py
                .import("_thread")
                .and_then(|module| module.call_method0("interrupt_main"));
        }
        Error::Unknown(error.to_string())
    })
}
