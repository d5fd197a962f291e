//! The examples in the README and in `docs/` print what they show, in an empty folder.
//!
//! `TRYCMD=overwrite` writes today's output into their blocks. In a `console` block, a line `...`
//! stands for any lines.

mod advice;
mod page;

use std::io::Write as _;
use std::process::Stdio;
use std::sync::Mutex;

use page::{Page, swarmlab};

/// Two tests may rewrite the same page, while the third reads it.
static PAGES: Mutex<()> = Mutex::new(());

fn overwrites() -> bool {
    std::env::var("TRYCMD").is_ok_and(|it| it == "overwrite")
}

#[test]
fn console_examples() {
    let _pages = PAGES.lock();
    let pages = Page::all();
    let outside = tempfile::tempdir().expect("a folder");

    // trycmd runs the commands of `NAME.md` in the folder `NAME.in`.
    let mut copies = Vec::new();
    for page in &pages {
        let copy = outside.path().join(page.name.replace('/', "-"));
        std::fs::write(&copy, &page.text).expect("a copy of the page");
        page.set_up(&copy.with_extension("in"));
        copies.push(copy);
    }

    trycmd::TestCases::new()
        .case(outside.path().join("*.md"))
        .env("NO_COLOR", "1")
        .run();

    for (page, copy) in pages.iter().zip(copies) {
        let text = std::fs::read_to_string(copy).expect("the copy of the page");
        if text != page.text {
            page.write(&text);
        }
    }
}

/// The block after `<!-- session: swarmlab shell -->` is what that command prints for the lines at
/// its prompts.
#[test]
fn shell_sessions() {
    let _pages = PAGES.lock();
    let mut count = 0;
    for page in Page::all() {
        let mut updated = page.text.clone();
        for part in page.text.split("<!-- session: swarmlab ").skip(1) {
            let (arguments, rest) = part.split_once(" -->\n```text\n").expect("a block");
            let (shown, _) = rest.split_once("```").expect("its end");

            let printed = replay(&page, arguments, shown);
            if overwrites() {
                updated = updated.replacen(shown, &printed, 1);
            } else {
                assert_eq!(printed, shown, "{}", page.name);
            }
            count += 1;
        }

        if updated != page.text {
            page.write(&updated);
        }
    }
    assert_ne!(count, 0);
}

/// Types the lines at the prompts of a session, and returns what the program prints.
fn replay(page: &Page, arguments: &str, session: &str) -> String {
    let folder = tempfile::tempdir().expect("a folder");
    page.set_up(folder.path());
    let mut shell = swarmlab(folder.path())
        .args(arguments.split(' '))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the program starts");

    for line in session.lines() {
        let at_prompt = line.split_once("$ ").filter(|_| line.starts_with('['));
        if let Some(typed) = at_prompt.map(|it| it.1).or(line.strip_prefix("> ")) {
            writeln!(shell.stdin.as_mut().expect("an input"), "{typed}").expect("a line");
        }
    }

    let printed = shell.wait_with_output().expect("it ends").stdout;
    String::from_utf8_lossy(&printed).into_owned()
}
