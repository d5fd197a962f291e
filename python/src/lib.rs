//! `docker_swarmlab._native`: `lab` and `batch` of the core, for Python.
//!
//! Structured results cross as JSON, and the Python package gives them types. Every call that
//! simulates releases the GIL.

// pytest tests this crate: a test executable would need libpython.
#![cfg(not(test))]

mod batch;
mod cases;
mod choices;
mod error;
mod files;
mod grouping;
mod lab;
mod property;
mod questions;
mod report;
mod session;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[pyo3::pymodule]
mod _native {
    use std::ffi::OsString;

    use pyo3::prelude::*;

    #[pymodule_export]
    use crate::batch::{Batch, Findings, Results};
    #[pymodule_export]
    use crate::cases::{PlacementCases, service_command};
    #[pymodule_export]
    use crate::choices::{Entry, OpenChance, OpenChoice};
    #[pymodule_export]
    use crate::files::decode_text;
    #[pymodule_export]
    use crate::grouping::{check_grouping, node_group};
    #[pymodule_export]
    use crate::lab::{Lab, Report};
    #[pymodule_export]
    use crate::questions::Answer;
    #[pymodule_export]
    use crate::session::Session;

    #[pymodule_export]
    const VERSION: &str = env!("CARGO_PKG_VERSION");

    /// Runs the command-line program and returns its exit code.
    #[pyfunction]
    fn main(py: Python<'_>, args: Vec<OsString>) -> u8 {
        py.detach(|| swarmlab::run(args))
    }
}
