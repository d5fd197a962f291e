//! The core for browsers: builds it and compares it with the native one.
//!
//! Runs must not depend on the machine, so both have to produce the same fingerprints. That the
//! core reads no clock and no entropy is verified on the module itself: WebAssembly can only access
//! its imports, and their list is checked.
//!
//! The module is built in two files. `visit.mjs` records what a first visit needs, and `split` puts
//! those functions and their constants into the first file. The page loads the second file while it
//! already shows a swarm. Both share one memory, and a call to a function that has not arrived yet
//! waits for it, so the split does not change a run.

mod constants;
mod paths;
mod split;
mod toolchain;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use flate2::Compression;
use flate2::write::GzEncoder;
use serde::Deserialize;
use wasm_bindgen_cli_support::Bindgen;

use crate::process;
use crate::test_build::TestBuild;

pub use toolchain::Toolchain;

/// The name of the module, derived by cargo from the crate's name.
const MODULE: &str = "swarmlab_wasm";
/// Crates that would give access to entropy or clocks.
const FORBIDDEN_CRATES: [&str; 5] = ["getrandom", "instant", "web-time", "js-sys", "web-sys"];
/// The expected imports: errors, strings (the casts) and the value table of wasm-bindgen, and the
/// function that loads the rest of the core.
const IMPORTS: [&str; 7] = [
    "__wbg_Error_",
    "__wbg___wbindgen_string_get_",
    "__wbg___wbindgen_throw_",
    "__wbindgen_cast_",
    "__wbindgen_generic_",
    "__wbindgen_init_externref_table",
    split::FETCH,
];

/// The core as the page loads it: two modules and their bindings.
#[derive(Clone, Debug)]
pub struct Package {
    /// The compressed size in bytes of the module that a first visit needs.
    pub first_gzip_bytes: u64,
    /// The compressed size in bytes of the rest.
    pub rest_gzip_bytes: u64,
}

/// The result of a scenario.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Played {
    /// The scenario ran to its end.
    Ended {
        /// The fingerprint of the whole run.
        fingerprint: String,
        /// The timeline.
        timeline: String,
    },
    /// The scenario was rejected with this message.
    Refused(String),
}

/// What `play.mjs` prints.
#[derive(Deserialize)]
struct Answer {
    imports: Vec<String>,
    played: BTreeMap<String, Played>,
}

/// Builds the core for browsers into `wasm/pkg`.
pub fn build(toolchain: Toolchain) -> anyhow::Result<Package> {
    check_dependencies()?;
    let directory = process::root().join("wasm/pkg");
    std::fs::create_dir_all(&directory)?;

    let linked = toolchain.build(MODULE)?;
    let constants = constants::Constants::parse(&std::fs::read(&linked)?)?;
    let module = bind(&linked, &directory)?;

    let marked = directory.join("marked.wasm");
    std::fs::write(&marked, split::with_marks(&module)?)?;
    let called = visit(&marked)?;
    std::fs::remove_file(marked)?;

    let halves = split::split(&module, &called, &constants)?;
    let write = |name: &str, half: &[u8]| {
        std::fs::write(directory.join(name), half)?;
        gzip_bytes(half)
    };
    Ok(Package {
        first_gzip_bytes: write("first.wasm", &halves.first)?,
        rest_gzip_bytes: write("rest.wasm", &halves.rest)?,
    })
}

/// Writes the JavaScript bindings and TypeScript types, and returns the matching module.
fn bind(built: &Path, directory: &Path) -> anyhow::Result<Vec<u8>> {
    let mut bindgen = Bindgen::new();
    bindgen.input_path(built).bundler(true)?.typescript(true);
    bindgen.remove_producers_section(true);
    let mut bound = bindgen.generate_output()?;

    let glue = bound.start().context("there is no glue")?;
    let types = bound.ts().context("there are no types")?;
    let set_wasm = "export function __wbg_set_wasm(core: WebAssembly.Exports): void;";
    for (name, content) in [
        ("package.json".to_owned(), r#"{"type": "module"}"#),
        (format!("{MODULE}_bg.js"), glue),
        (
            format!("{MODULE}_bg.d.ts"),
            &format!("{types}\n{set_wasm}\n"),
        ),
    ] {
        std::fs::write(directory.join(name), content)?;
    }

    // The linker's sections were only needed to find the constants.
    let module = bound.wasm_mut();
    for section in ["linking", "reloc.CODE", "reloc.DATA"] {
        module.customs.remove_raw(section);
    }
    Ok(module.emit_wasm())
}

/// The functions that a first visit needs, determined by simulating one in node.
fn visit(marked: &Path) -> anyhow::Result<BTreeSet<usize>> {
    let mut node = process::program("node");
    node.arg(script("visit.mjs")).arg(marked);
    node.arg(process::root().join("scenarios/playground.yaml"));
    let printed = process::run(&mut node)?;
    serde_json::from_str(&printed).context(printed)
}

fn script(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("src/wasm")
        .join(name)
}

/// The compressed size of a file.
pub fn gzip_bytes(bytes: &[u8]) -> anyhow::Result<u64> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::best());
    gzip.write_all(bytes)?;
    Ok(gzip.finish()?.len() as u64)
}

fn check_dependencies() -> anyhow::Result<()> {
    let tree = process::run(process::cargo().args([
        "tree",
        "--package=swarmlab-wasm",
        "--edges=normal",
        "--target=wasm32-unknown-unknown",
        "--prefix=none",
    ]))?;

    let mut crates = tree.lines().filter_map(|line| line.split(' ').next());
    if let Some(name) = crates.find(|name| FORBIDDEN_CRATES.contains(name)) {
        anyhow::bail!("{name} has come into the core for browsers: cargo tree -i {name}");
    }
    Ok(())
}

impl fmt::Display for Package {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let first = self.first_gzip_bytes.div_ceil(1024);
        let rest = self.rest_gzip_bytes.div_ceil(1024);
        write!(f, "{first} KiB with gzip, and {rest} KiB that come later")
    }
}

/// Runs scenarios natively.
fn play_natively(build: &TestBuild, input: &Path) -> anyhow::Result<BTreeMap<String, Played>> {
    let mut native = process::program(build.program("swarmlab-conformance")?);
    let printed = process::run(native.arg("--play").arg(input))?;
    serde_json::from_str(&printed).context(printed)
}

/// Runs scenarios in WebAssembly under node, and checks the imports of the module.
fn play_in_wasm(input: &Path) -> anyhow::Result<BTreeMap<String, Played>> {
    let mut node = process::program("node");
    node.arg(script("play.mjs")).arg(input);
    let printed = process::run(&mut node)?;
    let answer: Answer = serde_json::from_str(&printed).context(printed)?;

    let is_expected = |name: &str| IMPORTS.iter().any(|prefix| name.starts_with(prefix));
    if let Some(name) = answer.imports.iter().find(|name| !is_expected(name)) {
        anyhow::bail!("the module imports {name}: where does it come from?");
    }
    Ok(answer.played)
}

/// Runs every scenario natively and in WebAssembly. Returns their number, or an error if one
/// differs.
pub fn compare(build: &TestBuild) -> anyhow::Result<usize> {
    let mut texts = scenarios()?;
    anyhow::ensure!(!texts.is_empty(), "there are no scenarios");
    // Errors have to be the same, too.
    texts.insert("(a typing error)".to_owned(), "clutser: 1\n".to_owned());

    let input = process::target_dir().join("scenarios.json");
    std::fs::write(&input, serde_json::to_vec(&texts)?)?;
    let wasm_results = play_in_wasm(&input)?;
    let native_results = play_natively(build, &input)?;

    for name in texts.keys() {
        let wasm = wasm_results.get(name);
        let native = native_results.get(name);
        anyhow::ensure!(
            wasm.is_some() && wasm == native,
            "{name} differs\nnative: {native:#?}\nwasm: {wasm:#?}"
        );
    }
    Ok(texts.len())
}

/// The scenarios of the project, by file name.
fn scenarios() -> anyhow::Result<BTreeMap<String, String>> {
    let mut texts = BTreeMap::new();
    for entry in std::fs::read_dir(process::root().join("scenarios"))? {
        let path = entry?.path();
        if path
            .extension()
            .is_some_and(|extension| extension == "yaml")
        {
            let name = path.strip_prefix(process::root()).unwrap_or(&path);
            let name = name.to_string_lossy().into_owned();
            texts.insert(name, std::fs::read_to_string(&path)?);
        }
    }
    Ok(texts)
}
