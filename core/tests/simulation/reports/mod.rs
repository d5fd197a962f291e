//! What a report says about a run: outages, causes, findings and explanations.

mod availability;
mod causes;
mod explain;
mod explain_services;
mod findings;
mod moments;
mod pitfalls;
mod uptime;
mod why;
