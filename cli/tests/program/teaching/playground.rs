//! `swarmlab playground`. The built-in page is tested with the release files, once it is built.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::process::Stdio;

use expect_test::expect;

use crate::stack_files::projects::Project;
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

#[test]
fn a_page_with_a_file_answers_only_its_token_and_no_other_site() -> std::io::Result<()> {
    let packed = r#"<script type="application/json" id="start-document">null</script>"#;
    let stack = "services: {db: {image: app, environment: {PASSWORD: kumquat}}}";
    let project = Project::of(&[
        ("page/index.html", ""),
        ("page/swarmlab.html", packed),
        ("shop.yml", stack),
    ]);
    let words = "playground --port 0 --from page --allow-host class.test shop.yml";
    let mut server = program(&words.split(' ').collect::<Vec<_>>())
        .current_dir(&project.0)
        .stdout(Stdio::piped())
        .spawn()?;

    let mut line = String::new();
    BufReader::new(server.stdout.take().expect("a pipe")).read_line(&mut line)?;
    let get = |(host, path): (&str, &str)| -> std::io::Result<String> {
        let mut stream = TcpStream::connect(line.split('/').nth(2).unwrap_or_default())?;
        write!(stream, "GET {path} HTTP/1.0\r\nHost: {host}\r\n\r\n")?;
        let mut answer = String::new();
        stream.read_to_string(&mut answer)?;

        let status = answer.split(' ').nth(1).unwrap_or_default();
        let has_file = answer.contains("kumquat");
        assert!(
            !has_file || answer.contains("cache-control: no-store"),
            "{answer}"
        );
        Ok(format!("{status} {has_file}"))
    };
    let query = line.split(['/', ' ']).nth(3).unwrap_or_default();
    let printed = format!("/{query}&lang=ko");
    let answers = [
        ("localhost", &*printed),
        ("class.test", &printed),
        ("other.test", &printed),
        ("localhost", "/"),
        ("localhost", "/index.html?token="),
        ("localhost", "/?token=00000000000000000000000000000000"),
        ("localhost", "/swarmlab.html"),
    ]
    .map(get);
    server.kill()?;
    server.wait()?;

    let answers: Vec<String> = answers.into_iter().collect::<Result<_, _>>()?;
    let refused = "403 false";
    assert_eq!(
        answers,
        [
            "200 true",
            "200 true",
            refused,
            refused,
            refused,
            refused,
            "200 false"
        ]
    );
    Ok(())
}
