//! `cargo xtask book`: builds the website into `target/site`: the playground, and the manual in
//! `manual`.

use std::io::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;

use crate::{dist, playground, process, system};

/// The version that is installed if there is none.
const MDBOOK_VERSION: &str = "0.5.2";

/// Builds the site. The playground is included if it has been built.
pub fn main() -> anyhow::Result<ExitCode> {
    let mut out = std::io::stdout().lock();
    let site = process::target_dir().join("site");
    if site.exists() {
        std::fs::remove_dir_all(&site)?;
    }

    let mut build = process::program(mdbook()?);
    build.args(["build", "docs", "--dest-dir"]);
    process::run(build.arg(site.join("manual")))?;
    writeln!(out, "{}: the manual", site.join("manual").display())?;

    let page = playground::directory().join("dist");
    if page.join("index.html").exists() {
        dist::copy(&page, &site)?;
        writeln!(out, "{}: the playground", site.display())?;
    } else {
        writeln!(
            out,
            "the playground is left out: `cargo xtask playground` builds it"
        )?;
    }
    Ok(ExitCode::SUCCESS)
}

/// mdBook from `PATH`, or else compiled into the build directory.
fn mdbook() -> anyhow::Result<PathBuf> {
    if let Some(installed) = system::find("mdbook") {
        return Ok(installed);
    }

    let root = process::target_dir().join("mdbook");
    let mut install = process::cargo();
    install.args([
        "install",
        "mdbook",
        "--version",
        MDBOOK_VERSION,
        "--locked",
        "--debug",
    ]);
    install.args(["--no-default-features", "--features", "search", "--root"]);
    let status = install.arg(&root).status()?;
    anyhow::ensure!(status.success(), "installing mdBook: {status}");
    Ok(root.join("bin/mdbook"))
}
