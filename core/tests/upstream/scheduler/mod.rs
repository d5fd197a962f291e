//! SwarmKit's tests of the scheduler, rebuilt with the same cluster, events and results. Each test
//! is named after the original in `manager/scheduler`, `manager/constraint` or
//! `api/genericresource`.

mod constraint;
mod filters;
mod flow;
mod generic;
mod nodeinfo;
mod spread;
mod support;
mod topology;
mod volumes;
