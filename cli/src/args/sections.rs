//! The order of a command's help: the options of its own job first, and the general ones last.

use clap::{Arg, ArgAction, Command};

pub(super) const OUTPUT: &str = "Output";
pub(super) const GENERAL: &str = "General";

/// The sections that commands share, in their order. An option with a heading of its own keeps it.
const SHARED: [(&str, &[&str]); 6] = [
    (
        "Cluster and stacks",
        &[
            "nodes",
            "engine",
            "compose-file",
            "name",
            "against",
            "from-docker",
            "context",
            "host",
            "image-size",
            "start-time",
        ],
    ),
    ("Scenario", &["set", "seed", "ties", "until"]),
    (OUTPUT, &["format", "report", "quiet", "all", "no-remedies"]),
    (
        "What fails the command",
        &[
            "strict",
            "fail-on",
            "accepted",
            "write-accepted",
            "detailed-exitcode",
        ],
    ),
    ("Many runs", &["shard", "resume", "jobs"]),
    (GENERAL, &["budget"]),
];

/// Sorts the options of all commands into sections.
pub(super) fn arranged(program: Command) -> Command {
    // Clap's own flag has no heading, and would so come first.
    let help = Arg::new("help")
        .short('h')
        .long("help")
        .help("Print help; --help says more than -h")
        .action(ArgAction::Help)
        .global(true)
        .help_heading(GENERAL)
        .display_order(901);
    with_sections(program.disable_help_flag(true).arg(help))
}

fn with_sections(mut command: Command) -> Command {
    command = command.mut_args(with_heading);

    // Clap prints sections in the order of their first options, and a changed option moves last.
    for (heading, _) in SHARED {
        let options = command.get_arguments();
        let members = options.filter(|it| it.get_help_heading() == Some(heading));
        let ids: Vec<clap::Id> = members.map(|it| it.get_id().clone()).collect();
        for id in ids {
            command = command.mut_arg(id, |option| option);
        }
    }
    command.mut_subcommands(with_sections)
}

fn with_heading(option: Arg) -> Arg {
    let name = option.get_long().unwrap_or_default();
    match SHARED.iter().find(|(_, names)| names.contains(&name)) {
        Some(&(heading, _)) if option.get_help_heading().is_none() => option.help_heading(heading),
        _ => option,
    }
}
