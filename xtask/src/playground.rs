//! `cargo xtask playground`: builds the playground, a static web page.
//!
//! The core and its JavaScript bindings are built for wasm32 into `wasm/pkg`. Vite turns them and
//! `wasm/playground` into static files that any web server can serve from any path. npm runs
//! without package scripts.

use std::io::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Context as _;

use crate::wasm::{self, Toolchain};
use crate::{dist, process, system};

/// Build the playground
#[derive(clap::Args, Debug)]
pub struct Arguments {
    /// Serve it on this machine after the build
    #[arg(long, group = "served")]
    serve: bool,
    /// Serve it, and open it in the browser
    #[arg(long, group = "served")]
    open: bool,
    /// Port to serve it on
    #[arg(long, default_value_t = 4173, requires = "served")]
    port: u16,
    /// Build only the core and its bindings, for use with `npm run dev`
    #[arg(long, conflicts_with = "served")]
    core_only: bool,
}

/// The directory of the page.
pub fn directory() -> PathBuf {
    process::root().join("wasm/playground")
}

/// Installs the npm packages, unless they are up to date.
pub fn install() -> anyhow::Result<()> {
    let lock = directory().join("package-lock.json");
    let stamp = directory().join("node_modules/.installed");
    let wanted = std::fs::read(&lock).with_context(|| lock.display().to_string())?;
    if std::fs::read(&stamp).is_ok_and(|installed| installed == wanted) {
        return Ok(());
    }

    npm(&["ci", "--ignore-scripts", "--no-audit", "--no-fund"])?;
    std::fs::write(stamp, wanted)?;
    Ok(())
}

/// Builds the page from the core in `wasm/pkg`, both for a web server and as one file.
pub fn build() -> anyhow::Result<()> {
    install()?;
    npm(&["run", "build"])?;
    Ok(())
}

/// Runs npm in the directory of the page.
pub fn npm(arguments: &[&str]) -> anyhow::Result<String> {
    npm_with(arguments, &[])
}

fn npm_with(arguments: &[&str], environment: &[(&str, &str)]) -> anyhow::Result<String> {
    let mut npm = process::program("npm");
    npm.envs(environment.iter().copied());
    process::run(npm.current_dir(directory()).args(arguments))
        .context("the page is built by node and npm")
}

/// The limit on the compressed size of everything that is loaded before the first picture, in
/// either language.
const FIRST_GZIP_BYTES_MAX: u64 = 700 * 1024;
/// The names of the files that a Korean page also waits for begin with these.
const KOREAN_FILES: [&str; 3] = ["ko-", "words.ko-", "first-minute.ko-"];

/// Builds the page, and fails if it is too large. Returns the size of what it loads before the
/// first picture.
pub fn build_small(package: &wasm::Package) -> anyhow::Result<u64> {
    build()?;

    let core_bytes = package.first_gzip_bytes;
    let total_bytes = core_bytes + first_bytes()?;
    let kib = |bytes: u64| bytes.div_ceil(1024);
    anyhow::ensure!(
        total_bytes <= FIRST_GZIP_BYTES_MAX,
        "the page has grown: the core {} KiB, with all that comes first {} KiB",
        kib(core_bytes),
        kib(total_bytes)
    );
    Ok(total_bytes)
}

/// Lints the page, and runs its unit tests. The page has to be built. `variables` give the laws
/// their seed.
pub fn check_sources(variables: &[(&str, &str)]) -> anyhow::Result<()> {
    npm(&["run", "lint"])?;
    npm(&["run", "check"])?;
    npm_with(&["run", "unit"], variables)?;
    Ok(())
}

/// Tests the built page in a browser. `variables` give the laws their seed, and name the program.
pub fn check_in_browser(variables: &[(&str, &str)]) -> anyhow::Result<String> {
    let browser = system::install_chromium()?;
    let browser = browser.to_string_lossy();
    let variables = [variables, &[("CHROMIUM", &browser)]].concat();
    let printed = npm_with(&["run", "e2e"], &variables)?;
    let summary = printed.lines().rfind(|line| line.contains(" passed"));
    let count = summary.and_then(|line| line.split(" passed").next()?.rsplit(' ').next());
    Ok(format!("{} tests", count.unwrap_or_default()))
}

/// The compressed size of the files that the page loads at once, other than the core: those
/// referred to by its index, the worker, and the Korean texts.
fn first_bytes() -> anyhow::Result<u64> {
    let dist = directory().join("dist");
    let index = std::fs::read_to_string(dist.join("index.html"))?;
    let mut total_bytes = wasm::gzip_bytes(index.as_bytes())?;

    let mut has_worker = false;
    for entry in std::fs::read_dir(dist.join("assets"))? {
        let path = entry?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let is_worker = name.starts_with("worker-");
        has_worker |= is_worker;
        let is_core = path
            .extension()
            .is_some_and(|extension| extension == "wasm");
        let is_korean = KOREAN_FILES.iter().any(|it| name.starts_with(it));

        if is_worker || is_korean || (index.contains(&*name) && !is_core) {
            total_bytes += wasm::gzip_bytes(&std::fs::read(&path)?)?;
        }
    }

    anyhow::ensure!(has_worker, "the page has no worker");
    Ok(total_bytes)
}

/// Builds the page and optionally serves it.
pub fn main(arguments: &Arguments) -> anyhow::Result<ExitCode> {
    let mut out = std::io::stdout().lock();
    system::install_node()?;
    let package = wasm::build(Toolchain::set_up()?)?;
    writeln!(out, "wasm/pkg: the core, {package}")?;
    if arguments.core_only {
        return Ok(ExitCode::SUCCESS);
    }

    build()?;
    dist::npm::complete()?;
    writeln!(out, "wasm/playground/dist: the page")?;

    if arguments.serve || arguments.open {
        writeln!(out, "http://127.0.0.1:{}/ (Ctrl-C ends)", arguments.port)?;
        out.flush()?;
        serve(arguments)?;
    }
    Ok(ExitCode::SUCCESS)
}

fn serve(arguments: &Arguments) -> anyhow::Result<()> {
    let port = arguments.port.to_string();
    let mut npm = process::program("npm");
    npm.current_dir(directory());
    npm.args(["run", "preview", "--", "--strictPort", "--port", &port]);
    if arguments.open {
        npm.arg("--open");
    }

    let status = npm.status().context("npm serves the page")?;
    anyhow::ensure!(status.success(), "serving the page: {status}");
    Ok(())
}
