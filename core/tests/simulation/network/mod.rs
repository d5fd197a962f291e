//! Networks, the routing mesh, proxies and the requests that pass through them.

mod cases;
mod curl;
pub(crate) mod gossip;
pub(crate) mod joins;
mod mesh;
mod names;
mod networks;
mod proxies;
mod requests;
mod traffic;
