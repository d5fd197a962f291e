//! The examples in the README and in `docs/` print what they show.
//!
//! `TRYCMD=overwrite` writes today's output into their blocks. In a `console` block, a line `...` stands for any lines.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Mutex;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");
/// Both tests may rewrite the same page.
static PAGES: Mutex<()> = Mutex::new(());

#[test]
fn console_examples() {
    let _pages = PAGES.lock();
    std::env::set_current_dir(ROOT).expect("the tests run in a checkout");
    // Examples write their files there.
    std::fs::create_dir_all("target").expect("a folder");
    trycmd::TestCases::new()
        .case("README.md")
        .case("docs/*/*.md")
        .env("NO_COLOR", "1")
        .run();
}

fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = folder.read_dir().into_iter().flatten();
    entries.map(|it| it.expect("an entry").path())
}

/// The block after `<!-- session: swarmlab shell -->` is what that command prints for the lines at its prompts.
#[test]
fn shell_sessions() {
    let _pages = PAGES.lock();
    let pages = entries(&Path::new(ROOT).join("docs")).flat_map(|it| entries(&it));
    let mut count = 0;
    for path in pages.filter(|it| it.extension().is_some_and(|it| it == "md")) {
        let page = std::fs::read_to_string(&path).expect("a page");
        for part in page.split("<!-- session: swarmlab ").skip(1) {
            let (arguments, rest) = part.split_once(" -->\n```text\n").expect("a block");
            let (shown, _) = rest.split_once("```").expect("its end");
            let mut shell = Command::new(env!("CARGO_BIN_EXE_swarmlab"))
                .args(arguments.split(' '))
                .env("NO_COLOR", "1")
                .stdin(Stdio::piped())
                .stdout(Stdio::piped())
                .spawn()
                .expect("the program starts");
            for line in shown.lines() {
                let at_prompt = line.split_once("$ ").filter(|_| line.starts_with('['));
                if let Some(typed) = at_prompt.map(|it| it.1).or(line.strip_prefix("> ")) {
                    writeln!(shell.stdin.as_mut().expect("an input"), "{typed}").expect("a line");
                }
            }
            let printed = shell.wait_with_output().expect("it ends").stdout;
            let printed = String::from_utf8_lossy(&printed);
            if printed != shown && std::env::var("TRYCMD").is_ok_and(|it| it == "overwrite") {
                let page = std::fs::read_to_string(&path).expect("a page");
                std::fs::write(&path, page.replacen(shown, &printed, 1)).expect("a written page");
            } else {
                assert_eq!(printed, shown, "{}", path.display());
            }
            count += 1;
        }
    }
    assert_ne!(count, 0);
}
