//! `docker inspect` (docker/cli `cli/command/system/inspect.go`).

use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::print::InspectFormat;

/// `docker inspect`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Inspect {
    /// The objects as they were typed.
    pub objects: Vec<String>,
    /// `--type`: the kind that they must have.
    pub kind: Option<ObjectType>,
    /// The output format.
    pub format: InspectFormat,
}

/// A kind of object that can be inspected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ObjectType {
    Container,
    Image,
    Network,
    Volume,
    Service,
    Task,
    Node,
}

impl ObjectType {
    /// All kinds, in the order in which they are tried.
    pub const ALL: [Self; 7] = [
        Self::Container,
        Self::Image,
        Self::Network,
        Self::Volume,
        Self::Service,
        Self::Task,
        Self::Node,
    ];

    /// The type's name in the command line.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Container => "container",
            Self::Image => "image",
            Self::Network => "network",
            Self::Volume => "volume",
            Self::Service => "service",
            Self::Task => "task",
            Self::Node => "node",
        }
    }
}

impl Inspect {
    /// `docker container inspect` finds only containers.
    pub(super) fn read(matches: &Matches, containers_only: bool) -> Result<Self, CommandOutput> {
        let kind = if containers_only {
            Some(ObjectType::Container)
        } else {
            matches
                .text("type")
                .as_deref()
                .map(parse_type)
                .transpose()?
        };
        if matches.flag("size") {
            return Err(CommandOutput::not_simulated(
                "docker inspect --size is not simulated yet",
            ));
        }

        Ok(Self {
            objects: matches.args.clone(),
            kind,
            format: InspectFormat::read(matches)?,
        })
    }
}

/// Parses the value of `--type`.
fn parse_type(word: &str) -> Result<ObjectType, CommandOutput> {
    const WORDS: &str = "\"config\", \"container\", \"image\", \"network\", \"node\", \
                         \"plugin\", \"secret\", \"service\", \"task\", \"volume\"";

    if let Some(kind) = ObjectType::ALL.iter().find(|kind| kind.as_str() == word) {
        return Ok(*kind);
    }
    Err(match word {
        "" => CommandOutput::refused(format!("type is empty: must be one of {WORDS}")),
        "config" | "plugin" | "secret" => CommandOutput::not_simulated(format!(
            "docker inspect --type {word} is not simulated yet"
        )),
        _ => CommandOutput::refused(format!("unknown type: {word:?}: must be one of {WORDS}")),
    })
}
