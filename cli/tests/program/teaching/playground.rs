//! `swarmlab playground`. The built-in page is tested with the release files, once it is built.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::process::Stdio;

use expect_test::expect;

use crate::{check, program};

#[test]
fn only_files_of_the_page_are_served() -> std::io::Result<()> {
    let directory = tempfile::tempdir()?;
    std::fs::create_dir_all(directory.path().join("page/assets"))?;
    for name in ["page/index.html", "page/assets/core.wasm", "private"] {
        std::fs::write(directory.path().join(name), name)?;
    }
    let mut server = program(&["playground", "--port", "0", "--from", "page"])
        .current_dir(&directory)
        .stdout(Stdio::piped())
        .spawn()?;
    let mut line = String::new();
    BufReader::new(server.stdout.take().expect("a pipe")).read_line(&mut line)?;
    let get = |path: &str| -> std::io::Result<String> {
        let mut stream = TcpStream::connect(line.split('/').nth(2).unwrap_or_default())?;
        write!(stream, "GET {path} HTTP/1.0\r\n\r\n")?;
        let mut answer = String::new();
        stream.read_to_string(&mut answer)?;
        let lines = answer.lines().take(2).chain(answer.lines().last());
        Ok(lines.collect::<Vec<_>>().join(" | ") + "\n")
    };
    let paths = ["/?lang=ko", "/assets/core.wasm", "/../private"];
    let answers: std::io::Result<String> = paths.into_iter().map(get).collect();
    server.kill()?;
    server.wait()?;
    expect![[r#"
        HTTP/1.0 200 OK | content-type: text/html; charset=utf-8 | page/index.html
        HTTP/1.0 200 OK | content-type: application/wasm | page/assets/core.wasm
        HTTP/1.0 404 Not Found | content-type: text/plain; charset=utf-8 | not found
    "#]]
    .assert_eq(&answers?);
    Ok(())
}

#[test]
fn a_directory_without_a_page_is_refused() {
    let expected = expect![[r#"
        swarmlab: src: no index.html there; name the directory of an unpacked page archive
    "#]];
    check(&["playground", "--from", "src"], "", 2, &expected);
}
