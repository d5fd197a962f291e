//! `swarmlab example --write`: the commands of the manual work without a checkout.

use std::fs;
use std::path::{Path, PathBuf};

use crate::run_in;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");

fn files_below(path: &Path) -> Vec<PathBuf> {
    match path.read_dir() {
        Ok(entries) => entries
            .flat_map(|entry| files_below(&entry.unwrap().path()))
            .collect(),
        Err(_) => vec![path.to_owned()],
    }
}

/// The files of the checkout that the `$ swarmlab` lines of the manual name, also by their folder.
fn files_of_the_manual() -> Vec<PathBuf> {
    let root = Path::new(ROOT);
    let mut pages = files_below(&root.join("docs"));
    pages.retain(|path| path.extension().is_some_and(|it| it == "md"));
    pages.push(root.join("README.md"));

    let mut files = Vec::new();
    for page in pages {
        let text = fs::read_to_string(page).unwrap();
        let commands = text.lines().filter(|line| line.starts_with("$ swarmlab "));
        for word in commands.flat_map(|line| line.split([' ', '=', '\''])) {
            let is_input = word.contains('/') && !word.starts_with(['/', '.']);
            if is_input && !word.starts_with("target/") && root.join(word).exists() {
                files.extend(files_below(&root.join(word)));
            }
        }
    }
    files
}

#[test]
fn the_commands_of_the_manual_find_their_files() {
    let home = tempfile::tempdir().unwrap();
    let (stdout, stderr, code) = run_in(home.path(), &["example", "--write", "new/folder"], &[]);
    assert_eq!((stderr.as_str(), code), ("", Some(0)));
    let folder = home.path().join("new/folder");

    let files = files_of_the_manual();
    assert!(files.len() > 30, "{files:?}");
    for file in files {
        let name = file.strip_prefix(ROOT).unwrap();
        let copy = fs::read(folder.join(name)).ok();
        assert_eq!(copy, fs::read(&file).ok(), "{}", name.display());
    }
    let summary = format!("{} files written, 0 kept.", files_below(&folder).len());
    assert!(stdout.starts_with(&summary), "{stdout}");

    let import = ["import", "docs/sample/inspect.jsonl", "-o", "target/a.yaml"];
    let (_, stderr, code) = run_in(&folder, &import, &[]);
    assert_eq!(code, Some(0), "{stderr}");
}

#[cfg(unix)]
#[test]
fn no_file_is_replaced_and_no_link_is_written_through() {
    let home = tempfile::tempdir().unwrap();
    let samples = home.path().join("docs/sample");
    fs::create_dir_all(&samples).unwrap();
    fs::write(samples.join("shop.yml"), "mine").unwrap();
    std::os::unix::fs::symlink("elsewhere", samples.join("next.yml")).unwrap();

    let (stdout, _, code) = run_in(home.path(), &["example", "--write", "."], &[]);
    assert_eq!(code, Some(0));
    let kept: Vec<&str> = stdout.lines().filter(|it| it.starts_with("kept")).collect();
    assert_eq!(
        kept,
        [
            "kept ./docs/sample/next.yml, which exists",
            "kept ./docs/sample/shop.yml, which exists"
        ]
    );
    assert_eq!(fs::read(samples.join("shop.yml")).unwrap(), b"mine");
    assert!(!samples.join("elsewhere").exists());

    let (stdout, _, code) = run_in(home.path(), &["example", "--write", "."], &[]);
    assert_eq!(code, Some(0));
    assert!(stdout.contains("\n0 files written, "), "{stdout}");
}

#[cfg(unix)]
#[test]
fn a_file_in_place_of_a_folder_is_named() {
    let home = tempfile::tempdir().unwrap();
    fs::write(home.path().join("pages"), "mine").unwrap();

    for (folder, error) in [
        ("pages", "swarmlab: pages: this is not a folder\n"),
        (".", "swarmlab: ./pages: this is not a folder\n"),
    ] {
        let (_, stderr, code) = run_in(home.path(), &["example", "--write", folder], &[]);
        assert_eq!((stderr.as_str(), code), (error, Some(2)));
    }
    assert_eq!(fs::read(home.path().join("pages")).unwrap(), b"mine");
}
