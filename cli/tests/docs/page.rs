//! A page of the manual, and the folder of a reader who follows it.

use std::path::{Path, PathBuf};
use std::process::Command;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");
const SECTIONS: [&str; 4] = ["tutorials", "guides", "reference", "internals"];

pub(crate) struct Page {
    /// The path from the top of the checkout.
    pub(crate) name: String,
    pub(crate) text: String,
}

impl Page {
    /// Reads the README and the pages of the manual.
    pub(crate) fn all() -> Vec<Self> {
        let mut names = vec!["README.md".to_owned()];
        for section in SECTIONS {
            let folder = format!("docs/{section}");
            for entry in in_checkout(&folder).read_dir().expect("a section") {
                let file = entry.expect("an entry").file_name();
                names.push(format!("{folder}/{}", file.display()));
            }
        }

        names
            .into_iter()
            .filter(|name| Path::new(name).extension() == Some("md".as_ref()))
            .map(|name| {
                let text = std::fs::read_to_string(in_checkout(&name)).expect("a page");
                Self { name, text }
            })
            .collect()
    }

    pub(crate) fn write(&self, text: &str) {
        std::fs::write(in_checkout(&self.name), text).expect("the page can be written");
    }

    /// Fills a folder with what the page tells its reader to create, and with nothing else.
    pub(crate) fn set_up(&self, folder: &Path) {
        std::fs::create_dir_all(folder).expect("a folder");

        if self.text.contains("swarmlab example --write") {
            let output = swarmlab(folder).args(["example", "--write", "."]).output();
            assert!(output.expect("the program starts").status.success());
        }

        for part in self.text.split("<!-- create: ").skip(1) {
            let (name, rest) = part.split_once(" -->\n```").expect("a block");
            let (_language, rest) = rest.split_once('\n').expect("its first line");
            let (content, _) = rest.split_once("```").expect("its end");

            let path = folder.join(name);
            std::fs::create_dir_all(path.parent().expect("a folder")).expect("its folder");
            std::fs::write(path, content).expect("a file of the reader");
        }
    }

    /// Returns the commands of the `console` blocks, in their order.
    pub(crate) fn commands(&self) -> Vec<&str> {
        let blocks = self.text.split("```console\n").skip(1);
        blocks
            .flat_map(|rest| rest.lines().take_while(|line| *line != "```"))
            .filter_map(|line| line.strip_prefix("$ "))
            .collect()
    }
}

/// The program, as a reader starts it in a folder.
pub(crate) fn swarmlab(folder: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_swarmlab"));
    command.current_dir(folder).env("NO_COLOR", "1");
    command
}

fn in_checkout(name: &str) -> PathBuf {
    Path::new(ROOT).join(name)
}
