//! The toolchain for wasm32: the regular one with an additional target, or Debian's.

use std::path::{Path, PathBuf};

use anyhow::Context as _;

use crate::process;

const TARGET: &str = "wasm32-unknown-unknown";
const PROFILE: &str = "wasm";
/// Debian's packages for a second toolchain, including the source of the standard library.
const DEBIAN_PACKAGES: [&str; 4] = ["rustc-web", "cargo-web", "rust-web-src", "rust-web-llvm"];

const DEBIAN_LINKER: &str = "/usr/bin/rust-lld";

/// The toolchain that compiles for wasm32.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Toolchain {
    /// The regular toolchain.
    Ordinary,
    /// Debian's, for machines where rustup cannot download the target. It is installed in
    /// `/usr/bin` and builds the standard library from source.
    Debian,
}

impl Toolchain {
    /// Finds a toolchain and installs missing parts.
    pub fn set_up() -> anyhow::Result<Self> {
        if has_target() {
            return Ok(Self::Ordinary);
        }

        let added = process::run(process::program("rustup").args(["target", "add", TARGET]));
        if has_target() {
            return Ok(Self::Ordinary);
        }

        let why = match added {
            Ok(_) => "it did not help".to_owned(),
            Err(error) => format!("{error:#}"),
        };
        set_up_debian().with_context(|| {
            format!("the target {TARGET} is missing; `rustup target add {TARGET}`: {why}")
        })?;
        Ok(Self::Debian)
    }

    /// Builds a module and returns its path.
    pub(super) fn build(self, module: &str) -> anyhow::Result<PathBuf> {
        let target_dir = process::target_dir();
        let (mut cargo, target_dir) = match self {
            Self::Ordinary => (process::cargo(), target_dir),
            Self::Debian => {
                let mut cargo = process::program("/usr/bin/cargo");
                // Nightly features are only enabled for this command: the project uses stable Rust.
                cargo.env("RUSTC", "/usr/bin/rustc");
                cargo.env("RUSTC_BOOTSTRAP", "1");
                let linker = "CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_LINKER";
                cargo.env(linker, DEBIAN_LINKER);
                cargo.arg("-Zbuild-std=std,panic_abort");
                // Sharing a directory would make the two compilers rebuild each other's output.
                (cargo, target_dir.join("wasm-debian"))
            }
        };

        cargo.args(["rustc", "--package=swarmlab-wasm", "--lib", "--locked"]);
        cargo.args(["--target", TARGET, "--profile", PROFILE]);
        cargo.arg("--target-dir").arg(&target_dir);
        // Relocations say which code uses which constant.
        cargo.args(["--", "-Clink-arg=--emit-relocs"]);
        process::run(&mut cargo)?;

        let built = target_dir.join(TARGET).join(PROFILE);
        Ok(built.join(module).with_extension("wasm"))
    }
}

/// Whether the compiler has a standard library for the target.
fn has_target() -> bool {
    let path = std::env::var("RUSTC");
    let mut rustc = process::program(path.as_deref().unwrap_or("rustc"));
    let printed = process::run(rustc.args(["--print", "target-libdir", "--target", TARGET]));
    printed.is_ok_and(|directory| Path::new(directory.trim()).is_dir())
}

fn set_up_debian() -> anyhow::Result<()> {
    let is_installed = ["/usr/bin/cargo", "/usr/bin/rustc", DEBIAN_LINKER]
        .iter()
        .all(|file| Path::new(file).exists());
    if is_installed {
        return Ok(());
    }

    let apt_get = || {
        let mut apt_get = process::program("apt-get");
        apt_get.env("DEBIAN_FRONTEND", "noninteractive");
        apt_get
    };
    process::run(apt_get().arg("update"))?;
    let options = ["install", "--yes", "--no-install-recommends"];
    process::run(apt_get().args(options).args(DEBIAN_PACKAGES))?;

    // The linker is a link to a program named after the version of LLVM, such as lld-22, which is
    // in a package of that name.
    if !Path::new(DEBIAN_LINKER).exists()
        && let Ok(linker) = std::fs::read_link(DEBIAN_LINKER)
    {
        process::run(apt_get().args(options).arg(linker))?;
    }
    Ok(())
}
