//! How many tasks each service had over time. `running` has Docker's count, and `uptime` the tasks
//! that could answer a client.

pub(crate) mod running;
pub(crate) mod uptime;
