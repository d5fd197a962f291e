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
    /// Each kind in order, with its word and its properties.
    const ROWS: [(Self, &str, &str); 9] = [
        (Self::Swarm, "swarm", "exists autolock settings"),
        (Self::Node, "node", "exists role availability labels"),
        (
            Self::Service,
            "service",
            "exists image build command mode replicas env labels mounts secrets configs networks ports placement \
             reservations limits restart health settings",
        ),
        (Self::Container, "container", "exists"),
        (Self::Network, "network", "exists settings"),
        (Self::Secret, "secret", "exists content"),
        (Self::Config, "config", "exists content"),
        (Self::Volume, "volume", "exists content"),
        (Self::File, "file", "exists content"),
    ];

    pub(crate) const fn as_str(self) -> &'static str {
        Self::ROWS[self as usize].1
    }

    fn properties(self) -> impl Iterator<Item = &'static str> {
        Self::ROWS[self as usize].2.split(' ')
    }
}

/// One entry, such as `service web replicas env=DEBUG`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct AllowedChange {
    kind: LessonObjectKind,
    /// `*` for all. The swarm has none.
    name: String,
    /// All if it is empty. With a key, only the values `KEY=...` are meant.
    properties: Vec<(&'static str, Option<String>)>,
}

impl AllowedChange {
    /// The error says what is wrong, and what would be right.
    pub(super) fn parse(text: &str) -> Result<Self, (String, String)> {
        let mut words = text.split_whitespace();
        let first = words.next().unwrap_or_default();
        let Some(&(kind, ..)) = LessonObjectKind::ROWS.iter().find(|it| it.1 == first) else {
            let kinds = LessonObjectKind::ROWS.map(|it| it.1).join(", ");
            return Err((
                format!("`{first}` cannot be free"),
                format!("begin with one of: {kinds}"),
            ));
        };
        let name = match kind {
            LessonObjectKind::Swarm => "",
            _ => words.next().ok_or_else(|| {
                (
                    format!("`{first}` needs a name"),
                    format!("write `{first} NAME`, or `{first} *` for all"),
                )
            })?,
        };
        let property = |word: &str| {
            let (name, key) = word
                .split_once('=')
                .map_or((word, None), |(name, key)| (name, Some(key.to_owned())));
            let known = kind.properties().find(|it| *it == name).ok_or_else(|| {
                let all = kind.properties().collect::<Vec<_>>().join(", ");
                (
                    format!("a {first} has no `{name}`"),
                    format!("expected one of: {all}"),
                )
            });
            known.map(|it| (it, key))
        };
        Ok(Self {
            kind,
            name: name.to_owned(),
            properties: words.map(property).collect::<Result<_, _>>()?,
        })
    }

    /// Whether it frees a value of a property of a thing.
    pub(crate) fn covers(
        &self,
        kind: LessonObjectKind,
        name: &str,
        property: &str,
        value: &str,
    ) -> bool {
        let is_named = |(own, key): &(&str, Option<String>)| {
            *own == property && (key.is_none() || key.as_deref() == value.split('=').next())
        };
        self.kind == kind
            && (self.name == "*" || self.name == name)
            && (self.properties.is_empty() || self.properties.iter().any(is_named))
    }
}

impl fmt::Display for AllowedChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str([self.kind.as_str(), &self.name].join(" ").trim_end())?;
        self.properties
            .iter()
            .try_for_each(|(name, key)| match key {
                Some(key) => write!(f, " {name}={key}"),
                None => write!(f, " {name}"),
            })
    }
}
