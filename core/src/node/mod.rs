//! What happens on the nodes: agents run containers, the routing mesh connects them, and clients
//! send requests to them.
//!
//! May use: `base`, `shell`, `state`.
//! Modules, each using only those before it: `proxy_config`, `agent`, `mesh`, `proxy`, `traffic`.

pub(crate) mod agent;
pub(crate) mod mesh;
pub(crate) mod proxy;
pub(crate) mod proxy_config;
pub(crate) mod traffic;
