//! What a closed lesson lets a learner change: the entries of `free`.

use std::fmt;

/// A kind of object in a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum LessonObjectKind {
    Swarm,
    Node,
    Service,
    Container,
    Network,
    Secret,
    Config,
    Volume,
    File,
}

/// The property of being there at all.
pub(crate) const EXISTS: &str = "exists";

impl LessonObjectKind {
    const ALL: [Self; 9] = [
        Self::Swarm,
        Self::Node,
        Self::Service,
        Self::Container,
        Self::Network,
        Self::Secret,
        Self::Config,
        Self::Volume,
        Self::File,
    ];

    pub(crate) const fn as_str(self) -> &'static str {
        match self {
            Self::Swarm => "swarm",
            Self::Node => "node",
            Self::Service => "service",
            Self::Container => "container",
            Self::Network => "network",
            Self::Secret => "secret",
            Self::Config => "config",
            Self::Volume => "volume",
            Self::File => "file",
        }
    }

    /// The properties that an entry of `free` can name for this kind of object.
    const fn properties(self) -> &'static [&'static str] {
        match self {
            Self::Swarm => &[EXISTS, "autolock", "settings"],
            Self::Node => &[EXISTS, "role", "availability", "labels"],
            Self::Service => &[
                EXISTS,
                "image",
                "build",
                "command",
                "mode",
                "replicas",
                "env",
                "labels",
                "mounts",
                "secrets",
                "configs",
                "networks",
                "ports",
                "placement",
                "reservations",
                "limits",
                "restart",
                "health",
                "settings",
            ],
            Self::Container => &[EXISTS],
            Self::Network => &[EXISTS, "settings"],
            Self::Secret | Self::Config | Self::Volume | Self::File => &[EXISTS, "content"],
        }
    }
}

/// One entry, such as `service web replicas env=DEBUG`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct AllowedChange {
    kind: LessonObjectKind,
    /// The name of the object, or `*` for all. The swarm has none.
    name: String,
    /// An empty list allows all properties.
    properties: Vec<AllowedProperty>,
}

/// A property that may change, such as `replicas` or `env=DEBUG`.
#[derive(Clone, Debug, PartialEq, Eq)]
struct AllowedProperty {
    name: &'static str,
    /// With a key, only the values `KEY=...` may change.
    key: Option<String>,
}

/// Why an entry of `free` cannot be read.
#[derive(Debug)]
pub(super) struct AllowedChangeError {
    pub(super) message: String,
    pub(super) help: String,
}

impl AllowedProperty {
    fn parse(word: &str, kind: LessonObjectKind) -> Result<Self, AllowedChangeError> {
        let (name, key) = match word.split_once('=') {
            Some((name, key)) => (name, Some(key.to_owned())),
            None => (word, None),
        };

        match kind.properties().iter().find(|it| **it == name) {
            Some(name) => Ok(Self { name, key }),
            None => Err(AllowedChangeError {
                message: format!("a {} has no `{name}`", kind.as_str()),
                help: format!("expected one of: {}", kind.properties().join(", ")),
            }),
        }
    }

    fn covers(&self, property: &str, value: &str) -> bool {
        self.name == property
            && (self.key.is_none() || self.key.as_deref() == value.split('=').next())
    }
}

impl AllowedChange {
    /// Reads `KIND NAME [PROPERTY...]`.
    pub(super) fn parse(text: &str) -> Result<Self, AllowedChangeError> {
        let mut words = text.split_whitespace();

        let kind_word = words.next().unwrap_or_default();
        let kinds = LessonObjectKind::ALL;
        let Some(kind) = kinds.into_iter().find(|kind| kind.as_str() == kind_word) else {
            let kind_list = kinds.map(LessonObjectKind::as_str).join(", ");
            return Err(AllowedChangeError {
                message: format!("`{kind_word}` cannot be free"),
                help: format!("begin with one of: {kind_list}"),
            });
        };

        let name = match kind {
            // There is only one swarm, so it needs no name.
            LessonObjectKind::Swarm => "",
            _ => words.next().ok_or_else(|| AllowedChangeError {
                message: format!("`{kind_word}` needs a name"),
                help: format!("write `{kind_word} NAME`, or `{kind_word} *` for all"),
            })?,
        };

        let properties = words
            .map(|word| AllowedProperty::parse(word, kind))
            .collect::<Result<_, _>>()?;
        Ok(Self {
            kind,
            name: name.to_owned(),
            properties,
        })
    }

    /// Whether this entry lets a learner change a value of a property of an object.
    pub(crate) fn covers(
        &self,
        kind: LessonObjectKind,
        name: &str,
        property: &str,
        value: &str,
    ) -> bool {
        let names_object = self.kind == kind && (self.name == "*" || self.name == name);
        if !names_object {
            return false;
        }
        self.properties.is_empty() || self.properties.iter().any(|it| it.covers(property, value))
    }
}

impl fmt::Display for AllowedChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str([self.kind.as_str(), &self.name].join(" ").trim_end())?;
        for AllowedProperty { name, key } in &self.properties {
            match key {
                Some(key) => write!(f, " {name}={key}")?,
                None => write!(f, " {name}")?,
            }
        }
        Ok(())
    }
}
