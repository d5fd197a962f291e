//! `cargo xtask dist`: builds the files of a release into `target/distrib`.
//!
//! `native` packs the program for this platform, [`npm`] the core for JavaScript, and [`check()`]
//! installs and runs each file.

mod check;
mod native;
pub mod npm;

use std::fmt::Write as _;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::Context as _;
use sha2::{Digest as _, Sha256};

use crate::wasm::{self, Toolchain};
use crate::{playground, process, system};

pub use check::check;

/// The version of all packages.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
const LICENSES: [&str; 2] = ["LICENSE-APACHE", "LICENSE-MIT"];
const CHECKSUMS: &str = "SHA256SUMS";

/// Build the files of a release into target/distrib
#[derive(clap::Args, Debug)]
pub struct Arguments {
    /// Build only this part
    #[arg(long, value_enum, value_name = "PART")]
    only: Option<Part>,
}

#[derive(clap::ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
enum Part {
    /// The page as an archive and as one file, and the npm package
    Web,
    /// The archive and the .deb for this platform, with the page that was built before
    Native,
}

/// Builds the files and prints their checksums.
pub fn main(arguments: &Arguments) -> anyhow::Result<ExitCode> {
    // Cargo has `target/dist` for the profile.
    let out = process::target_dir().join("distrib");
    if out.exists() {
        std::fs::remove_dir_all(&out)?;
    }
    std::fs::create_dir_all(&out)?;

    if arguments.only != Some(Part::Native) {
        system::install_node()?;
        wasm::build(Toolchain::set_up()?)?;
        playground::build()?;
        pack_page(&out)?;
        copy_single_file(&out)?;
        npm::pack(&out)?;
    }

    if arguments.only != Some(Part::Web) {
        built_page()?;
        native::build(process::cargo(), "--profile=dist")?;
        let program = process::executable("dist", "swarmlab");
        native::archive(&program, &out)?;
        native::deb(&program, &out)?;
    }

    let sums = write_checksums(&out)?;
    write!(std::io::stdout(), "{}:\n{sums}", out.display())?;
    Ok(ExitCode::SUCCESS)
}

fn built_page() -> anyhow::Result<PathBuf> {
    let page = playground::directory().join("dist");
    anyhow::ensure!(
        page.join("index.html").exists(),
        "the page is not built: run `cargo xtask playground` first"
    );
    Ok(page)
}

fn pack_page(out: &Path) -> anyhow::Result<PathBuf> {
    pack(out, &format!("swarmlab-playground-{VERSION}"), |root| {
        copy(&built_page()?, root)
    })
}

/// Copies the playground that opens without a server.
fn copy_single_file(out: &Path) -> anyhow::Result<PathBuf> {
    let file = out.join(format!("swarmlab-playground-{VERSION}.html"));
    copy(&built_page()?.join("swarmlab.html"), &file)?;
    Ok(file)
}

/// Writes `NAME.tar.gz` with a directory `NAME` that has the licences and what `fill` puts there.
fn pack(
    out: &Path,
    name: &str,
    fill: impl FnOnce(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<PathBuf> {
    let staging = tempfile::tempdir()?;
    let root = staging.path().join(name);
    copy_from_project(&LICENSES, &root)?;
    fill(&root)?;

    let file = format!("{name}.tar.gz");
    let mut tar = Command::new("tar");
    tar.current_dir(out).args(["-czf", &file, "-C"]);
    process::run(tar.arg(staging.path()).arg(name))?;
    Ok(out.join(file))
}

fn copy_from_project(names: &[&str], to: &Path) -> anyhow::Result<()> {
    for name in names {
        copy(&process::root().join(name), &to.join(name))?;
    }
    Ok(())
}

/// Copies a file or a directory, and creates the directories above it.
pub(crate) fn copy(from: &Path, to: &Path) -> anyhow::Result<()> {
    if from.is_dir() {
        for entry in from.read_dir()? {
            let name = entry?.file_name();
            copy(&from.join(&name), &to.join(&name))?;
        }
    } else {
        std::fs::create_dir_all(to.parent().unwrap_or(to))?;
        std::fs::copy(from, to).with_context(|| from.display().to_string())?;
    }
    Ok(())
}

/// Writes the checksums of all files in a directory, in the format of `sha256sum`.
fn write_checksums(out: &Path) -> anyhow::Result<String> {
    let mut files = out.read_dir()?.collect::<Result<Vec<_>, _>>()?;
    files.sort_by_key(std::fs::DirEntry::file_name);

    let mut sums = String::new();
    for file in files {
        let sum = Sha256::digest(std::fs::read(file.path())?);
        writeln!(sums, "{sum:x}  {}", file.file_name().display())?;
    }
    std::fs::write(out.join(CHECKSUMS), &sums)?;
    Ok(sums)
}
