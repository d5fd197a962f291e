//! `docker image`, its short forms, `docker login` and `docker logout` (docker/cli
//! `cli/command/image`, `cli/command/registry`).

use super::CommandOutput;
use super::flags::Matches;
use super::print::{Format, ImageListOptions, InspectFormat};
use super::values::ListFilter;

/// Flags that are refused.
const NOT_SIMULATED: [&str; 3] = ["tree", "all-tags", "iidfile"];

/// A command about images or registries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ImageCommand {
    Ls {
        filters: Vec<ListFilter>,
        options: ImageListOptions,
    },
    Inspect {
        images: Vec<String>,
        format: InspectFormat,
    },
    Pull {
        image: String,
        quiet: bool,
    },
    Push {
        image: String,
        quiet: bool,
    },
    Tag {
        source: String,
        target: String,
    },
    Rm {
        images: Vec<String>,
        force: bool,
    },
    Prune {
        filters: Vec<ListFilter>,
        all: bool,
        force: bool,
    },
    Login {
        server: String,
        has_user: bool,
        has_password: bool,
        password_stdin: bool,
    },
    Logout {
        server: String,
    },
    Build {
        tags: Vec<String>,
        quiet: bool,
    },
}

impl ImageCommand {
    /// Parses the flags and arguments of the command `name`.
    pub(super) fn read(name: &str, matches: &Matches) -> Result<Self, CommandOutput> {
        if let Some(flag) = NOT_SIMULATED.iter().find(|flag| matches.changed(flag)) {
            return Err(CommandOutput::not_simulated(format!(
                "--{flag} is not simulated for images"
            )));
        }

        // The number of arguments has been checked. Only the server of `login` and `logout` is
        // optional, and is empty for the default registry.
        let arg = |index: usize| matches.args.get(index).cloned().unwrap_or_default();
        let quiet = matches.flag("quiet");
        let force = matches.flag("force");
        Ok(match name {
            "inspect" => Self::Inspect {
                images: matches.args.clone(),
                format: InspectFormat::read(matches)?,
            },
            "build" => Self::Build {
                tags: matches.texts("tag"),
                quiet,
            },
            "pull" => Self::Pull {
                image: arg(0),
                quiet,
            },
            "push" => Self::Push {
                image: arg(0),
                quiet,
            },
            "tag" => Self::Tag {
                source: arg(0),
                target: arg(1),
            },
            "rm" | "rmi" => Self::Rm {
                images: matches.args.clone(),
                force,
            },
            "prune" => Self::Prune {
                filters: matches.filters(),
                all: matches.flag("all"),
                force,
            },
            "login" => Self::Login {
                server: arg(0),
                has_user: !matches.text_or_empty("username").is_empty(),
                has_password: !matches.text_or_empty("password").is_empty(),
                password_stdin: matches.flag("password-stdin"),
            },
            "logout" => Self::Logout { server: arg(0) },
            // Only `image ls` and `images` remain.
            _ => Self::read_ls(matches)?,
        })
    }

    fn read_ls(matches: &Matches) -> Result<Self, CommandOutput> {
        // An argument is short for `--filter reference=...`.
        let mut filters = matches.filters();
        filters.extend(matches.args.iter().map(|image| ListFilter {
            key: "reference".to_owned(),
            value: image.clone(),
        }));

        // The client 29 leaves out untagged images, unless they are asked for.
        let asks_for_untagged =
            matches.flag("all") || filters.iter().any(|it| it.key == "dangling");
        if matches.client.is_29() && !asks_for_untagged {
            filters.push(ListFilter {
                key: "dangling".to_owned(),
                value: "false".to_owned(),
            });
        }

        let options = ImageListOptions {
            format: Format::of_list(matches)?,
            quiet: matches.flag("quiet"),
            no_trunc: matches.flag("no-trunc"),
            digests: matches.flag("digests")
                || matches.text_or_empty("format").contains("{{.Digest}}"),
        };
        Ok(Self::Ls { filters, options })
    }
}
