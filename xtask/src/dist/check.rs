//! Tests the release files: packs a development build, then unpacks and runs each file outside the
//! checkout. The recipes that need other machines are only linted.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::Context as _;
use flate2::read::GzDecoder;

use super::{
    CHECKSUMS, built_page, copy, copy_single_file, native, npm, pack_page, write_checksums,
};
use crate::install::run_main_job;
use crate::test_build::{FEATURES, TestBuild};
use crate::{process, system};

/// The single file has to stay small enough for an email.
const SINGLE_FILE_BYTES_MAX: usize = 6_000_000;

/// Runs the tests, and returns a note on what was tested. The page has to be built.
pub fn check(build: &TestBuild) -> anyhow::Result<String> {
    built_page()?;
    lint()?;
    native::build(build.configure(process::cargo()), FEATURES)?;
    let program = process::executable("debug", "swarmlab");

    let out_directory = tempfile::tempdir()?;
    let outside_directory = tempfile::tempdir()?;
    let out = out_directory.path();
    let outside = outside_directory.path();
    let mut note = "archive, page, single file, npm".to_owned();

    let prefix = unpack(&native::archive(&program, out)?, &outside.join("archive"))?;
    let installed = prefix.join("bin/swarmlab");
    run_main_job(&installed)?;
    if std::env::consts::OS == "linux" {
        check_static_linking(&installed)?;
        note = format!("static {note}");
    }
    check_man_page_and_completions(&prefix)?;

    let page = unpack(&pack_page(out)?, &outside.join("page"))?;
    check_embedded_page(&installed, &page, &outside.join("exported"))?;
    check_served_page(&installed, &page)?;
    check_single_file(&installed, &copy_single_file(out)?, outside)?;

    use_npm_package(&npm::pack(out)?, &outside.join("npm"))?;

    if let Some(deb) = native::deb(&program, out)? {
        note += &use_deb(&deb, &outside.join("deb"))?;
    } else {
        note += "; .deb and plugin left out: no dpkg-deb";
    }

    check_checksums(out)?;
    Ok(note)
}

fn check_static_linking(program: &Path) -> anyhow::Result<()> {
    let elf = process::expect(Command::new("readelf").arg("-ldW").arg(program), "LOAD")?;
    let is_static = !elf.contains("INTERP") && !elf.contains("NEEDED");
    anyhow::ensure!(is_static, "the program needs shared libraries:\n{elf}");
    Ok(())
}

fn check_man_page_and_completions(prefix: &Path) -> anyhow::Result<()> {
    for file in [
        "man/man1/swarmlab-plan.1",
        "bash-completion/completions/swarmlab",
    ] {
        let text = std::fs::read_to_string(prefix.join("share").join(file)).context(file)?;
        anyhow::ensure!(text.contains("swarmlab"), "{file}: {text}");
    }
    Ok(())
}

/// Lets the program write the page that it embeds to `exported`, and compares that with `page`.
fn check_embedded_page(program: &Path, page: &Path, exported: &Path) -> anyhow::Result<()> {
    process::run(
        Command::new(program)
            .args(["playground", "--export"])
            .arg(exported),
    )?;
    let options = ["-r", "--exclude=LICENSE-*"];
    process::run(Command::new("diff").args(options).args([page, exported]))?;
    Ok(())
}

/// Checks that the program serves the index of `page`, compressed only for a client that asks.
fn check_served_page(program: &Path, page: &Path) -> anyhow::Result<()> {
    let mut server = Command::new(program)
        .args(["playground", "--port", "0"])
        .stdout(Stdio::piped())
        .spawn()?;
    let mut url = String::new();
    BufReader::new(server.stdout.take().context("no output")?).read_line(&mut url)?;

    let address = url.split('/').nth(2).unwrap_or_default();
    let answers = ["identity", "gzip, br"].map(|encodings| get_index(address, encodings));
    server.kill()?;
    server.wait()?;

    let index = std::fs::read(page.join("index.html"))?;
    let [plain, compressed] = answers;
    let (head, body) = plain?;
    anyhow::ensure!(
        !head.contains("content-encoding") && body == index,
        "the plain index differs:\n{head}"
    );

    let (head, body) = compressed?;
    let mut unpacked = Vec::new();
    GzDecoder::new(&body[..]).read_to_end(&mut unpacked)?;
    anyhow::ensure!(
        head.contains("content-encoding: gzip") && unpacked == index,
        "the compressed index differs:\n{head}"
    );
    Ok(())
}

/// Returns the head and the body of a server's answer for `/`.
fn get_index(address: &str, encodings: &str) -> anyhow::Result<(String, Vec<u8>)> {
    let mut stream = TcpStream::connect(address)?;
    let request = format!("GET / HTTP/1.0\r\nAccept-Encoding: {encodings}\r\n\r\n");
    stream.write_all(request.as_bytes())?;

    let mut answer = BufReader::new(stream);
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        anyhow::ensure!(answer.read_line(&mut head)? > 0, "no body:\n{head}");
    }
    let mut body = Vec::new();
    answer.read_to_end(&mut body)?;
    Ok((head, body))
}

/// Checks that the program exports the released single file, and can put a scenario into it.
fn check_single_file(program: &Path, released: &Path, outside: &Path) -> anyhow::Result<()> {
    let export = |start: &[&str]| -> anyhow::Result<String> {
        let file = outside.join("class.html");
        let mut command = Command::new(program);
        command.args(["playground", "--export"]).arg(&file);
        process::run(command.args(start))?;
        Ok(std::fs::read_to_string(file)?)
    };

    let released = std::fs::read_to_string(released)?;
    anyhow::ensure!(
        released.len() <= SINGLE_FILE_BYTES_MAX,
        "the single file has grown to {} bytes",
        released.len()
    );
    anyhow::ensure!(
        export(&[])? == released,
        "the program exports another single file than the release has"
    );
    anyhow::ensure!(
        export(&["first-cluster"])?.contains(r#"id="start-document">{"yaml":"#),
        "the exported file lacks its scenario"
    );
    Ok(())
}

fn check_checksums(out: &Path) -> anyhow::Result<()> {
    write_checksums(out)?;
    let checker = system::find("sha256sum").unwrap_or("shasum".into());
    process::run(
        Command::new(checker)
            .current_dir(out)
            .args(["-c", CHECKSUMS]),
    )?;
    Ok(())
}

fn unpack(archive: &Path, to: &Path) -> anyhow::Result<PathBuf> {
    std::fs::create_dir(to)?;
    let options = ["--strip-components=1", "-xzf"];
    process::run(
        Command::new("tar")
            .current_dir(to)
            .args(options)
            .arg(archive),
    )?;
    Ok(to.to_owned())
}

fn use_npm_package(tarball: &Path, project: &Path) -> anyhow::Result<()> {
    copy(
        &process::root().join("wasm/npm/test.ts"),
        &project.join("test.ts"),
    )?;
    std::fs::write(project.join("package.json"), r#"{"type": "module"}"#)?;

    let options = ["install", "--no-audit", "--no-fund"];
    process::run(
        Command::new("npm")
            .current_dir(project)
            .args(options)
            .arg(tarball),
    )?;

    process::run(npm::tsc(project).arg("test.ts"))?;
    process::run(Command::new("node").current_dir(project).arg("test.js"))?;
    Ok(())
}

/// Extracts the Debian package to `root`, and runs its program and its plugin. Returns the end of
/// the stage's note.
fn use_deb(deb: &Path, root: &Path) -> anyhow::Result<String> {
    process::run(Command::new("dpkg-deb").arg("--extract").args([deb, root]))?;
    run_main_job(&root.join("usr/bin/swarmlab"))?;
    let plugin_note = use_plugin(&root.join("usr/libexec/docker"))?;
    Ok(format!(", .deb{plugin_note}"))
}

/// Lets the real docker client call the plugin in `config/cli-plugins`. Returns the end of the
/// stage's note.
fn use_plugin(config: &Path) -> anyhow::Result<&'static str> {
    if system::find("docker").is_none() {
        return Ok("; plugin left out: no docker client");
    }

    std::fs::write(config.join("shop.yml"), "services: {web: {image: nginx}}")?;
    let mut docker = Command::new("docker");
    docker.current_dir(config).env("DOCKER_CONFIG", config);
    docker.env("DOCKER_HOST", "unix://no-engine.sock");
    docker.args(["swarmlab", "plan", "-c", "shop.yml", "shop"]);
    process::expect(&mut docker, "shop_web")?;
    Ok(", plugin")
}

fn lint() -> anyhow::Result<()> {
    let wasm = process::root().join("wasm");
    let prettier = ["--no-config", "--print-width=120", "--check", "npm"];
    process::run(npm::tool("prettier", &wasm).args(prettier))?;
    let eslint = ["--config", "playground/eslint.config.js", "npm"];
    process::run(npm::tool("eslint", &wasm).args(eslint))?;

    let packaging = process::root().join("packaging");
    for arguments in [
        &["ci", "--ignore-scripts", "--no-audit"][..],
        &["run", "lint"],
    ] {
        process::run(Command::new("npm").current_dir(&packaging).args(arguments))?;
    }
    Ok(())
}
