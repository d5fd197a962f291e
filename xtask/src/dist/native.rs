//! The program with its completions and man pages, as an archive and as a Debian package.

use std::env::consts::{ARCH, EXE_SUFFIX, OS};
use std::path::{Path, PathBuf};
use std::process::Command;

use super::{VERSION, copy, copy_from_project, pack};
use crate::{process, system};

/// Where each shell looks for completions, below `share`.
const COMPLETIONS: [(&str, &str); 4] = [
    ("bash", "bash-completion/completions/swarmlab"),
    ("fish", "fish/vendor_completions.d/swarmlab.fish"),
    ("zsh", "zsh/vendor-completions/_swarmlab"),
    ("powershell", "swarmlab/completions.ps1"),
];

/// Builds the program with one more option of cargo. On Linux it is linked statically, so that it
/// runs whatever glibc a server has.
pub(super) fn build(mut cargo: Command, option: &str) -> anyhow::Result<()> {
    cargo.args([
        "rustc",
        "--locked",
        "--package",
        "swarmlab",
        "--bin",
        "swarmlab",
    ]);
    cargo.arg(option);
    if OS == "linux" {
        cargo.args(["--", "-C", "target-feature=+crt-static"]);
    }
    process::run(&mut cargo).map(drop)
}

/// Writes the archive for this platform.
pub(super) fn archive(program: &Path, out: &Path) -> anyhow::Result<PathBuf> {
    let name = format!("swarmlab-{VERSION}-{OS}-{ARCH}");
    pack(out, &name, |root| install(program, root))
}

/// Writes the Debian package. `None` on systems without Debian's tools.
pub(super) fn deb(program: &Path, out: &Path) -> anyhow::Result<Option<PathBuf>> {
    if system::find("dpkg-deb").is_none() {
        return Ok(None);
    }

    let staging = tempfile::tempdir()?;
    let run = |name: &str, arguments: &[&str]| {
        process::run(Command::new(name).current_dir(&staging).args(arguments))
    };

    let root = staging.path().join("root");
    install(program, &root.join("usr"))?;
    let license = process::root().join("LICENSE-MIT");
    copy(&license, &root.join("usr/share/doc/swarmlab/copyright"))?;
    run("gzip", &["-9nr", "root/usr/share/man"])?;

    // The docker client finds the program as a plugin through this link.
    std::fs::create_dir_all(root.join("usr/libexec/docker/cli-plugins"))?;
    let plugin = "root/usr/libexec/docker/cli-plugins/docker-swarmlab";
    run("ln", &["-s", "../../../bin/swarmlab", plugin])?;

    let architecture = run("dpkg", &["--print-architecture"])?.trim().to_owned();
    let usage = run("du", &["-sk", "root"])?;
    let size_kib = usage.split_whitespace().next().unwrap_or_default();
    let control = control_file(&architecture, size_kib)?;
    write(&root.join("DEBIAN/control"), &control)?;

    let file = out.join(format!("swarmlab_{VERSION}_{architecture}.deb"));
    let name = file.to_string_lossy();
    run(
        "dpkg-deb",
        &[
            "-Zgzip",
            "-z6",
            "--root-owner-group",
            "--build",
            "root",
            &name,
        ],
    )?;
    Ok(Some(file))
}

/// Returns `packaging/control` with the fields that depend on the build.
fn control_file(architecture: &str, size_kib: &str) -> std::io::Result<String> {
    let fixed_fields = std::fs::read_to_string(process::root().join("packaging/control"))?;
    Ok(format!(
        "{fixed_fields}Version: {VERSION}\nArchitecture: {architecture}\n\
         Installed-Size: {size_kib}\n"
    ))
}

/// Puts the program and its documentation below a prefix such as `/usr`.
fn install(program: &Path, prefix: &Path) -> anyhow::Result<()> {
    copy(program, &prefix.join(format!("bin/swarmlab{EXE_SUFFIX}")))?;

    let share = prefix.join("share");
    let documents = ["README.md", "CHANGELOG.md", "docs"];
    copy_from_project(&documents, &share.join("doc/swarmlab"))?;
    let pages = share.join("man/man1");
    process::run(Command::new(program).args(["man", "--out-dir"]).arg(pages))?;

    for (shell, file) in COMPLETIONS {
        let script = process::run(Command::new(program).args(["completions", shell]))?;
        write(&share.join(file), &script)?;
    }
    Ok(())
}

fn write(file: &Path, text: &str) -> std::io::Result<()> {
    std::fs::create_dir_all(file.parent().unwrap_or(file))?;
    std::fs::write(file, text)
}
