//! `cargo xtask generate`: files in the repository that are generated from the core.
//!
//! `--check`, which is also a test, reports files that are out of date. The conformance page is
//! written by `cargo xtask conformance --write` instead.

mod choices_page;
mod commands_page;
mod diagnostics_page;
mod engine_bugs_page;
mod findings_page;
mod message_codes;
mod programs_page;
mod proxy_keys_page;
mod rules_page;
mod scenario_page;
mod typescript;

use std::io::Write as _;
use std::path::{Path, PathBuf};

/// Write the generated files: JSON Schemas, reference pages and TypeScript types
#[derive(clap::Parser, Debug)]
#[command(name = "cargo xtask generate")]
pub struct Arguments {
    /// Only report files that are out of date, and fail if there are any
    #[arg(long)]
    check: bool,
}

/// The root directory of the project.
fn root() -> &'static Path {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    package.ancestors().nth(2).unwrap_or(package)
}

/// A generated file.
#[derive(Clone, Debug)]
pub struct Page {
    /// Where the file belongs.
    pub path: PathBuf,
    /// What the file should contain.
    pub text: String,
}

impl Page {
    fn new(path: &str, text: String) -> Self {
        let path = root().join(path);
        Self { path, text }
    }

    /// The path relative to the root directory.
    pub fn name(&self) -> String {
        let path = self.path.strip_prefix(root());
        path.unwrap_or(&self.path).display().to_string()
    }

    /// Whether the file in the repository is up to date.
    pub fn is_current(&self) -> bool {
        std::fs::read_to_string(&self.path).is_ok_and(|on_disk| on_disk == self.text)
    }
}

/// All generated files.
pub fn pages() -> Vec<Page> {
    let schema = swarmlab_core::scenario::json_schema();
    let types = swarmlab_core::internal::playground_schema::json_schema();
    // The new list of message codes keeps those of the old one, and marks the unused as retired.
    let earlier_codes =
        std::fs::read_to_string(root().join(message_codes::PATH)).unwrap_or_default();

    let mut pages = vec![
        Page::new("scenario.schema.json", format!("{schema:#}\n")),
        Page::new(
            "plan.schema.json",
            format!("{:#}\n", swarmlab_core::internal::plan::json_schema()),
        ),
        Page::new("docs/reference/scenario.md", scenario_page::text(&schema)),
        Page::new("docs/reference/commands.md", commands_page::text()),
        Page::new("docs/reference/diagnostics.md", diagnostics_page::text()),
        Page::new("docs/reference/findings.md", findings_page::text()),
        Page::new("docs/reference/choices.md", choices_page::text()),
        Page::new("docs/reference/engine-bugs.md", engine_bugs_page::text()),
        Page::new("docs/reference/rules.md", rules_page::text()),
        Page::new("docs/reference/proxy-keys.md", proxy_keys_page::text()),
        Page::new("docs/reference/programs.md", programs_page::text()),
        Page::new("wasm/playground/src/core.ts", typescript::text(&types)),
        Page::new(message_codes::PATH, message_codes::text(&earlier_codes)),
    ];

    for (name, schema) in swarmlab::derive_schemas() {
        pages.push(Page::new(
            &format!("cli/schemas/{name}.json"),
            format!("{schema:#}\n"),
        ));
    }
    pages
}

/// Fails with the names of all files that are out of date.
pub fn check(pages: &[Page]) -> anyhow::Result<()> {
    let outdated: Vec<String> = pages
        .iter()
        .filter(|page| !page.is_current())
        .map(Page::name)
        .collect();
    anyhow::ensure!(
        outdated.is_empty(),
        "out of date: {}; run `cargo xtask generate`",
        outdated.join(", ")
    );
    Ok(())
}

/// Writes or checks all files.
pub fn main(arguments: &Arguments) -> anyhow::Result<()> {
    let pages = pages();
    if arguments.check {
        check(&pages)
    } else {
        write(&pages)
    }
}

/// Writes the files that are out of date.
fn write(pages: &[Page]) -> anyhow::Result<()> {
    let mut out = std::io::stdout().lock();
    for page in pages.iter().filter(|page| !page.is_current()) {
        std::fs::create_dir_all(page.path.parent().unwrap_or(Path::new(".")))?;
        std::fs::write(&page.path, &page.text)?;
        writeln!(out, "wrote {}", page.name())?;
    }
    Ok(())
}
