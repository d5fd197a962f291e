//! The copy of `--write-marked` works where it is put.

use std::fs;

use expect_test::expect;

use crate::markdown::as_written::page;
use crate::run_in;

#[test]
fn front_matter_stays_on_top() {
    let folder = tempfile::tempdir().expect("a folder");
    for matter in [
        "---\ntitle: Nodes\n---\n",
        "---\n# A comment\ntitle: Nodes\n---\n",
        "+++\ntitle = \"Nodes\"\n+++\n",
        "{\n  \"title\": \"Nodes\"\n}\n",
    ] {
        for body in [
            "```sh\ndocker node ls\n```\n",
            "\n- Look:\n\n  ```sh\n  docker node ls\n  ```\n",
        ] {
            fs::write(folder.path().join("a.md"), format!("{matter}{body}")).expect("a page");
            let (_, error, code) = run_in(
                folder.path(),
                &["run", "a.md", "--write-marked", "b.md"],
                &[],
            );
            assert_eq!(code, Some(0), "{error}");

            let copy = fs::read_to_string(folder.path().join("b.md")).expect("the copy");
            assert!(
                copy.starts_with(matter) && copy.contains("swarmlab exact"),
                "{copy}"
            );
        }
    }
}

#[test]
fn a_copy_names_the_files_that_its_folder_lacks() {
    let folder = tempfile::tempdir().expect("a folder");
    let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).expect("a file");
    let copy = || {
        let (out, error, code) = run_in(
            folder.path(),
            &["run", "-q", "a.md", "--write-marked", "out/a.md"],
            &[],
        );
        assert_eq!(code, Some(0), "{out}{error}");
        out
    };

    let cluster = "<!-- swarmlab cluster\ncluster: {managers: 1}\nsteps: [{run: cat motd}]\n-->\n";
    write("a.md", &format!("{cluster}{}", page(&["cat note"])));
    write("motd", "hello");
    write("note", "new");
    fs::create_dir(folder.path().join("out")).expect("a folder");
    write("out/note", "old");
    expect![[r#"
        ✓ a.md: 1 block as expected
        ! out/a.md: the page reads motd, which is missing from the folder of the copy
        ! out/a.md: the page reads note, which is not the same in the folder of the copy
        wrote out/a.md, which needs the files of a.md beside it
    "#]]
    .assert_eq(&copy());

    write("out/motd", "hello");
    write("out/note", "new");
    assert!(copy().contains("gives the same transcript"));
}
