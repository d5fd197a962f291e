//! The program accepts each option and each command that the reports in the manual recommend.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Output;

use rayon::prelude::*;

use crate::PAGES;
use crate::page::{Page, swarmlab};

/// What a reader might add where a report names only the option, as in "Raise `--moments`".
const VALUES: [(&str, &str); 5] = [
    ("--against", "docs/sample/cluster.yaml"),
    ("--keep", "kept"),
    ("--moments", "4"),
    ("--random-runs", "20"),
    ("--runs", "20"),
];

/// These options would reach for the Docker of this machine, so only the help is asked about them.
const NOT_RUN: [&str; 1] = ["--from-docker"];

/// The exit codes of a command that was accepted. It may well find that something fails.
const ACCEPTED: [i32; 2] = [0, 1];

/// The words of a command after `swarmlab`.
type Arguments = Vec<String>;

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Advice {
    /// Options to add to the command that printed the report.
    Options(Arguments),
    /// A whole command.
    Command(Arguments),
}

impl Advice {
    fn parse(text: &str) -> Option<Self> {
        if let Some(arguments) = text.strip_prefix("swarmlab ") {
            Some(Self::Command(words(arguments)))
        } else if text.starts_with("--") {
            Some(Self::Options(words(text)))
        } else {
            None
        }
    }

    /// Returns the command of a reader who follows this advice after running `original`.
    fn follow(&self, original: &[String]) -> Arguments {
        let mut options = match self {
            Self::Command(arguments) => return arguments.clone(),
            Self::Options(options) => options.clone(),
        };

        if let [option] = options.as_slice()
            && let Some((_, value)) = VALUES.iter().find(|(name, _)| name == option)
        {
            options.push((*value).to_owned());
        }

        // A new value replaces the old one, but changes add up.
        let mut command = original.to_vec();
        if options[0] != "--set"
            && let Some(index) = command.iter().position(|word| *word == options[0])
        {
            command.drain(index..index + options.len());
        }
        command.extend(options);
        command
    }
}

fn words(line: &str) -> Arguments {
    shlex::split(line).unwrap_or_else(|| panic!("a shell cannot read `{line}`"))
}

/// Finds the advice in a report: in backticks, on a line of its own, or at the end of a line.
fn advice_in(report: &str) -> BTreeSet<Advice> {
    // Text in backticks may be wrapped.
    let unwrapped = report.split_whitespace().collect::<Vec<_>>().join(" ");
    let parts: Vec<&str> = unwrapped.split('`').collect();
    // An option that the reader should leave out is no advice to add it.
    let in_backticks = parts
        .chunks_exact(2)
        .filter(|pair| !pair[0].ends_with("without "))
        .map(|pair| pair[1]);

    let changes = report
        .lines()
        .map(str::trim)
        .filter(|line| line.starts_with("--set "));
    let at_line_ends = report.lines().filter_map(|line| {
        let lead = ["→ swarmlab ", ": swarmlab "]
            .into_iter()
            .find_map(|lead| line.find(lead))?;
        let start = lead + line[lead..].find("swarmlab ")?;
        Some(&line[start..])
    });

    in_backticks
        .chain(changes)
        .chain(at_line_ends)
        .filter_map(Advice::parse)
        .collect()
}

fn run(folder: &Path, arguments: &[String]) -> Output {
    let output = swarmlab(folder).args(arguments).output();
    output.expect("the program starts")
}

/// Returns why the program refuses a command, if it does.
fn refusal(folder: &Path, command: &[String]) -> Option<String> {
    if let Some(option) = NOT_RUN
        .iter()
        .find(|it| command.iter().any(|word| word == *it))
    {
        let help = run(folder, &[command[0].clone(), "--help".to_owned()]).stdout;
        let is_listed = String::from_utf8_lossy(&help).contains(option);
        return (!is_listed).then(|| format!("the help lacks {option}"));
    }

    let output = run(folder, command);
    let is_accepted = output
        .status
        .code()
        .is_some_and(|it| ACCEPTED.contains(&it));
    (!is_accepted).then(|| String::from_utf8_lossy(&output.stderr).into_owned())
}

/// `import` suggests a command "with your stack file". The reader has none, and takes the sample.
fn with_own_stack(folder: &Path, mut command: Arguments) -> Arguments {
    for word in &mut command {
        if word == "shop.yml" && !folder.join("shop.yml").exists() {
            "docs/sample/shop.yml".clone_into(word);
        }
    }
    command
}

/// Runs the commands of a page and follows their advice. Returns a result for each piece of advice.
fn follow_page(page: &Page) -> Vec<Result<(), String>> {
    let folder = tempfile::tempdir().expect("a folder");
    let folder = folder.path();
    page.set_up(folder);

    let mut results = Vec::new();
    for line in page.commands() {
        let original = words(line.strip_prefix("swarmlab ").expect("our program"));
        let output = run(folder, &original);
        let printed = [output.stdout, output.stderr].concat();

        for advice in advice_in(&String::from_utf8_lossy(&printed)) {
            let command = with_own_stack(folder, advice.follow(&original));
            results.push(match refusal(folder, &command) {
                None => Ok(()),
                Some(why) => Err(format!("{}: `{line}` gives {advice:?}: {why}", page.name)),
            });
        }
    }
    results
}

#[test]
fn the_advice_of_reports_is_accepted() {
    let pages = {
        let _pages = PAGES.lock();
        Page::all()
    };

    let results: Vec<_> = pages.par_iter().flat_map(follow_page).collect();
    assert!(!results.is_empty());

    let refusals: Vec<String> = results.into_iter().filter_map(Result::err).collect();
    assert!(refusals.is_empty(), "{}", refusals.join("\n"));
}

#[test]
fn advice_is_found_in_each_form() {
    let report = "Raise `--moments`, or see `--replay\n  'as it is#3'`, but not `docker ps --all`.\n\
                  To try it, add:\n    --set managers=+2\n\
                  fingerprint 3ad8  → swarmlab run a.yaml --seed 1\n";
    let original = words("check a.yaml --moments 2");

    let commands: Vec<String> = advice_in(report)
        .iter()
        .map(|advice| advice.follow(&original).join(" "))
        .collect();
    assert_eq!(
        commands,
        [
            "check a.yaml --moments 4",
            "check a.yaml --moments 2 --replay as it is#3",
            "check a.yaml --moments 2 --set managers=+2",
            "run a.yaml --seed 1",
        ]
    );
}
