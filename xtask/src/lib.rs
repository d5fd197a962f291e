//! Set-up and checks of the project, as a library so that tests can call them.
//!
//! There is one module per subcommand ([`test`], [`fuzz`], [`bench`], [`playground`], [`book`],
//! [`dist`], [`install`]) and per larger test stage. They share [`process`], which runs programs,
//! [`system`], which installs them, [`test_build`], which compiles the core for tests, and
//! [`wasm`], which builds and runs the core for browsers.
//!
//! Nothing here depends on the core, so that `cargo xtask` starts quickly after the core has
//! changed. Subcommands that need the core are separate programs: `conformance`, `generate`.

pub mod bench;
pub mod book;
pub mod clients;
pub mod dist;
pub mod fuzz;
pub mod install;
pub mod playground;
pub mod process;
pub mod python;
pub mod system;
pub mod test;
pub mod test_build;
pub mod tidy;
pub mod wasm;
