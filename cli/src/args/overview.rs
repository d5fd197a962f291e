//! The list of commands in `swarmlab --help`, grouped as in the manual. Clap can only print one
//! flat list.

use std::fmt::Write as _;

const GROUPS: [(&str, &[&str]); 4] = [
    (
        "Experiment and teach",
        &[
            "run",
            "shell",
            "explain",
            "compare",
            "sweep",
            "example",
            "serve",
            "playground",
            "learn",
            "lesson",
            "mark",
        ],
    ),
    ("Test placement and updates", &["check", "merge"]),
    (
        "Rehearse on your own cluster",
        &["lint", "import", "plan", "maintain", "size"],
    ),
    ("Reference", &["diagnostic", "schema", "completions", "man"]),
];

/// Gives the program a help that has the groups.
pub(super) fn grouped(program: clap::Command) -> clap::Command {
    let styles = program.get_styles();
    let header = styles.get_header();
    let literal = styles.get_literal();

    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (title, names) in GROUPS {
        let _ = writeln!(template, "\n{header}{title}:{header:#}");
        for command in names.iter().filter_map(|it| program.find_subcommand(it)) {
            let name = command.get_name();
            let about = command.get_about().unwrap_or_default();
            let _ = writeln!(template, "  {literal}{name:<11}{literal:#}  {about}");
        }
    }
    let _ = write!(
        template,
        "\n{header}Options:{header:#}\n{{options}}{{after-help}}"
    );
    program.help_template(template)
}

#[cfg(test)]
mod tests {
    use super::GROUPS;

    #[test]
    fn every_command_is_in_one_group() {
        let program = crate::args::program();
        let mut all: Vec<&str> = program
            .get_subcommands()
            .map(clap::Command::get_name)
            .collect();
        let mut grouped = GROUPS.map(|(_, names)| names).concat();
        all.sort_unstable();
        grouped.sort_unstable();
        assert_eq!(grouped, all);
    }
}
