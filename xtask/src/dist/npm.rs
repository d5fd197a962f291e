//! Makes `wasm/pkg` an npm package: adds the entry point, manifest and README from `wasm/npm`.

use std::path::{Path, PathBuf};
use std::process::Command;

use super::{LICENSES, VERSION, copy, copy_from_project};
use crate::{playground, process};

/// A program of the page's npm packages, which runs in `directory`.
pub(super) fn tool(name: &str, directory: &Path) -> Command {
    let mut tool = Command::new(playground::directory().join("node_modules/.bin").join(name));
    tool.current_dir(directory);
    tool
}

/// The TypeScript compiler in strict mode, with the types of node.
pub(super) fn tsc(directory: &Path) -> Command {
    let mut tsc = tool("tsc", directory);
    tsc.args(["--strict", "--target", "esnext", "--module", "nodenext"]);
    tsc.args(["--skipLibCheck", "--types", "node", "--typeRoots"]);
    tsc.arg(playground::directory().join("node_modules/@types"));
    tsc
}

/// Completes the package around the built core, and returns its directory.
pub fn complete() -> anyhow::Result<PathBuf> {
    let wasm = process::root().join("wasm");
    let package = wasm.join("pkg");

    copy_from_project(&LICENSES, &package)?;
    for name in ["README.md", "index.ts"] {
        copy(&wasm.join("npm").join(name), &package.join(name))?;
    }
    write_manifest(&wasm, &package)?;
    let loader = std::fs::read_to_string(wasm.join("load.mjs"))?;
    std::fs::write(package.join("load.mjs"), loader.replace("./pkg/", "./"))?;

    // The shapes of the JSON that methods return.
    copy(
        &wasm.join("playground/src/core.ts"),
        &package.join("json.ts"),
    )?;
    compile_typescript(&package)?;
    Ok(package)
}

/// Copies `package.json` into the package, with the version of the workspace.
fn write_manifest(wasm: &Path, package: &Path) -> anyhow::Result<()> {
    let template = std::fs::read(wasm.join("npm/package.json"))?;
    let mut manifest: serde_json::Value = serde_json::from_slice(&template)?;
    manifest["version"] = VERSION.into();
    std::fs::write(package.join("package.json"), format!("{manifest:#}\n"))?;
    Ok(())
}

/// Replaces the TypeScript sources of the package by JavaScript and declarations.
fn compile_typescript(package: &Path) -> anyhow::Result<()> {
    let compiled = tempfile::tempdir()?;
    let options = ["index.ts", "--allowJs", "--declaration", "--outDir"];
    process::run(tsc(package).args(options).arg(compiled.path()))?;

    for name in ["index.js", "index.d.ts", "json.d.ts"] {
        copy(&compiled.path().join(name), &package.join(name))?;
    }
    for name in ["index.ts", "json.ts"] {
        std::fs::remove_file(package.join(name))?;
    }
    Ok(())
}

/// Writes the tarball that `npm install` and `npm publish` take.
pub(super) fn pack(out: &Path) -> anyhow::Result<PathBuf> {
    let mut npm = process::program("npm");
    process::run(npm.current_dir(out).arg("pack").arg(complete()?))?;
    Ok(out.join(format!("swarmlab-{VERSION}.tgz")))
}
