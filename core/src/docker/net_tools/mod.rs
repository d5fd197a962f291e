//! Programs that use the network, on machines and in containers: `curl`, `wget`, `ping`, `nslookup`
//! and `getent`. `pages` has what web servers answer.

pub(super) mod fetch;
pub(super) mod look_up;
mod pages;
pub(super) mod ping;
