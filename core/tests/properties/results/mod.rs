//! Laws of what is reported about runs.

mod added_clients;
mod answers;
mod availability;
mod comparisons;
mod drawings;
mod engine_bugs;
pub(crate) mod experiments;
mod findings;
mod history_limit;
mod loops;
mod moments;
mod playbacks;
mod selectors;
mod starts;
mod task_changes;
mod timetables;
