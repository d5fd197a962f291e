//! `cargo xtask api`: compares the public API of the core with the listings of its releases.
//!
//! `rustdoc` turns rustdoc's JSON into a `listing`, `signature` writes the types in it, and
//! `compare` has the rules. The first listing has the hidden items too, because programs could use
//! them. Later listings have only what is documented. Hiding an item later does not release it from
//! a listing.
//!
//! cargo-semver-checks skips hidden items and does not compare types. cargo-public-api prints a
//! type by the place of its definition, so it reports every move as a change.

mod compare;
mod listing;
mod rustdoc;
mod signature;

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::Context as _;
use serde_json::Value;

use crate::process;
use listing::Listing;

/// The directory with one listing per release.
const RELEASES: &str = "xtask/released-api";
/// The listing that has hidden items too, and so tells which types are new.
const COMPLETE: &str = "de91349.txt";
/// The most items that the documentation may show, so that a reader can survey them.
const DOCUMENTED_COUNT_MAX: usize = 350;

/// Write the listing of the core's public API, which later versions must keep
#[derive(clap::Args, Debug)]
pub struct Arguments {
    /// The name of the release
    release: String,
}

/// Writes the listing of a new release.
pub fn main(arguments: &Arguments) -> anyhow::Result<ExitCode> {
    let name = format!("{}.txt", arguments.release);
    let path = process::root().join(RELEASES).join(name);
    anyhow::ensure!(
        !path.exists(),
        "{} exists, and the listing of a release never changes",
        path.display()
    );

    let (_, earlier) = read_releases()?;
    let listing = rustdoc::listing(&document_core()?, &Listing::default())?;
    std::fs::write(path, listing.documented(&earlier).to_string())?;
    Ok(ExitCode::SUCCESS)
}

/// Returns the files of the listings, and the listings in the same order.
fn read_releases() -> anyhow::Result<(Vec<PathBuf>, Vec<Listing>)> {
    let mut files: Vec<PathBuf> = std::fs::read_dir(process::root().join(RELEASES))?
        .map(|file| Ok(file?.path()))
        .collect::<std::io::Result<_>>()?;
    files.retain(|file| file.extension().is_some_and(|it| it == "txt"));
    files.sort();
    anyhow::ensure!(!files.is_empty(), "{RELEASES} has no listing");

    let releases = files
        .iter()
        .map(|file| Listing::parse(&std::fs::read_to_string(file)?))
        .collect::<anyhow::Result<_>>()?;
    Ok((files, releases))
}

/// Fails if the core breaks a program that was written for a release, or documents too many items.
/// Returns a line that says how many items were checked.
pub fn check() -> anyhow::Result<String> {
    let core = document_core()?;
    let (files, releases) = read_releases()?;

    let mut notes = Vec::new();
    for (file, released) in files.iter().zip(&releases) {
        let release = file.file_stem().unwrap_or_default().display();
        // The current items get the names that this release has for them, so that they pair up.
        let current = rustdoc::listing(&core, released)?;
        let mut breaks = compare::breaks(released, &current, &releases);
        if file.ends_with(COMPLETE) {
            breaks.extend(compare::closed_types(released, &current));
        }
        anyhow::ensure!(
            breaks.is_empty(),
            "{}\nThe API of {release} has to stay. Aliases belong in core/src/compat.",
            breaks.join("\n")
        );
        notes.push(format!("{} items of {release}", released.items.len()));
    }

    let current = rustdoc::listing(&core, &Listing::default())?;
    let count = current.items.values().filter(|it| !it.is_hidden).count();
    anyhow::ensure!(
        count <= DOCUMENTED_COUNT_MAX,
        "the core documents {count} items, and {DOCUMENTED_COUNT_MAX} are enough. Hide what users \
         do not need in core/src/lib.rs."
    );
    notes.push(format!("{count} documented"));
    Ok(notes.join(", "))
}

fn document_core() -> anyhow::Result<Value> {
    // Build scripts react to `RUSTC_BOOTSTRAP`, so a shared directory would be rebuilt each time.
    let target = process::target_dir().join("api");
    let mut cargo = process::cargo();
    cargo.args(["rustdoc", "--package", "swarmlab-core", "--lib"]);
    cargo.args(["--all-features", "--locked", "--quiet", "--target-dir"]);
    cargo.arg(&target).arg("--");
    document(&mut cargo, &target.join("doc/swarmlab_core.json"))
}

/// Runs rustdoc and reads the file that it writes.
fn document(rustdoc: &mut Command, output: &Path) -> anyhow::Result<Value> {
    // JSON is not a stable format of rustdoc yet.
    rustdoc.env("RUSTC_BOOTSTRAP", "1");
    rustdoc.args(["-Zunstable-options", "--output-format=json"]);
    process::run(rustdoc.arg("--document-hidden-items"))?;

    let text = std::fs::read_to_string(output).with_context(|| output.display().to_string())?;
    Ok(serde_json::from_str(&text)?)
}

#[cfg(test)]
mod tests;
