//! What happens on the nodes: agents run containers, the routing mesh connects them, and clients
//! send requests to them.
//!
//! May use: `base`, `shell`, `state`.
//! Modules, each using only those before it: `proxy_config`, `agent`, `mesh`, `proxy`, `traffic`.

pub mod agent;
pub mod mesh;
pub(crate) mod proxy;
pub(crate) mod proxy_config;
pub mod traffic;
