//! Placement constraints: `node.labels.zone==a`, `node.role!=manager`.
//!
//! Upstream: `manager/constraint/constraint.go`. Used by the scheduler's filter, the global
//! orchestrator and the constraint enforcer.

use std::fmt;
use std::net::IpAddr;

use crate::base::ids::IdTexts;
use crate::state::model::{Labels, Node, NodeRole};

/// The prefix of constraint keys for node labels.
pub(crate) const NODE_LABEL_PREFIX: &str = "node.labels.";
/// The prefix of constraint keys for engine labels.
pub(crate) const ENGINE_LABEL_PREFIX: &str = "engine.labels.";

/// A constraint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Constraint {
    key: String,
    property: NodeProperty,
    operator: Operator,
    value: String,
}

/// What a key refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NodeProperty {
    Id,
    Hostname,
    Ip,
    Role,
    Os,
    Architecture,
    /// A node label; its name starts at this position of the key.
    NodeLabel(usize),
    /// An engine label; its name starts at this position of the key.
    EngineLabel(usize),
    Unknown,
}

impl NodeProperty {
    fn of_key(key: &str) -> Self {
        const FIXED_KEYS: [(&str, NodeProperty); 6] = [
            ("node.id", NodeProperty::Id),
            ("node.hostname", NodeProperty::Hostname),
            ("node.ip", NodeProperty::Ip),
            ("node.role", NodeProperty::Role),
            ("node.platform.os", NodeProperty::Os),
            ("node.platform.arch", NodeProperty::Architecture),
        ];
        if let Some(&(_, property)) = FIXED_KEYS.iter().find(|(name, _)| equal_fold(key, name)) {
            return property;
        }

        let label_at = |prefix| Some(key.len() - strip_prefix_fold(key, prefix)?.len());
        label_at(NODE_LABEL_PREFIX)
            .map(Self::NodeLabel)
            .or_else(|| label_at(ENGINE_LABEL_PREFIX).map(Self::EngineLabel))
            .unwrap_or(Self::Unknown)
    }
}

/// The operator of a constraint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operator {
    /// `==`
    Equal,
    /// `!=`
    NotEqual,
}

/// Why an expression is not a valid constraint, with upstream's messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConstraintError {
    /// The constraint contains neither `==` nor `!=`.
    NoOperator,
    /// The text before the operator is not a valid key.
    InvalidKey(String),
    /// The text after the operator is not a valid value.
    InvalidValue(String),
}

impl fmt::Display for ConstraintError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoOperator => f.write_str("constraint expected one operator from ==, !="),
            Self::InvalidKey(key) => write!(f, "key '{key}' is invalid"),
            Self::InvalidValue(value) => write!(f, "value '{value}' is invalid"),
        }
    }
}

impl std::error::Error for ConstraintError {}

impl fmt::Display for Constraint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let operator = match self.operator {
            Operator::Equal => "==",
            Operator::NotEqual => "!=",
        };
        write!(f, "{}{operator}{}", self.key, self.value)
    }
}

/// Parses a list of expressions; fails if one of them is invalid.
pub fn parse_all<S: AsRef<str>>(expressions: &[S]) -> Result<Vec<Constraint>, ConstraintError> {
    expressions
        .iter()
        .map(|expression| Constraint::parse(expression.as_ref()))
        .collect()
}

/// The properties of a node that constraints can refer to.
#[derive(Clone, Copy, Debug)]
pub struct NodeProperties<'n> {
    /// The node.
    pub node: &'n Node,
    /// The node's ID text.
    pub id: &'n str,
}

impl<'n> NodeProperties<'n> {
    /// The properties of a node; `buffer` holds the text of its ID.
    pub fn of(node: &'n Node, ids: &IdTexts, buffer: &'n mut String) -> Self {
        *buffer = ids.text(node.id);
        Self { node, id: buffer }
    }
}

impl Constraint {
    /// Parses an expression.
    pub fn parse(expression: &str) -> Result<Self, ConstraintError> {
        // `==` takes precedence: `a!=b==c` has the key `a!=b`.
        let (key, operator, value) = if let Some((key, value)) = expression.split_once("==") {
            (key, Operator::Equal, value)
        } else if let Some((key, value)) = expression.split_once("!=") {
            (key, Operator::NotEqual, value)
        } else {
            return Err(ConstraintError::NoOperator);
        };

        let key = key.trim();
        if !is_key(key) {
            return Err(ConstraintError::InvalidKey(key.to_owned()));
        }
        let value = value.trim();
        if value.is_empty() || !value.chars().all(is_value_character) {
            return Err(ConstraintError::InvalidValue(value.to_owned()));
        }

        Ok(Self {
            key: key.to_owned(),
            property: NodeProperty::of_key(key),
            operator,
            value: value.to_owned(),
        })
    }

    /// The key as written.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// The operator.
    pub fn operator(&self) -> Operator {
        self.operator
    }

    /// The value as written.
    pub fn value(&self) -> &str {
        &self.value
    }

    /// Whether the constraint refers to the node's ID, whose text is computed on demand.
    pub fn needs_id(&self) -> bool {
        self.property == NodeProperty::Id
    }

    /// Whether nodes have the property that its key names.
    pub(crate) fn has_known_key(&self) -> bool {
        self.property != NodeProperty::Unknown
    }

    /// Whether a node satisfies the constraint.
    pub fn matches(&self, properties: NodeProperties<'_>) -> bool {
        match self.actual(properties) {
            Some(actual) if self.property == NodeProperty::Ip => self.compare_address(&actual),
            Some(actual) => self.compare(&actual),
            None => false,
        }
    }

    /// The node's value for the constraint's key; empty if it has none. `None` if there is no such
    /// property; then the constraint never matches.
    pub fn actual<'n>(&self, properties: NodeProperties<'n>) -> Option<std::borrow::Cow<'n, str>> {
        let node = properties.node;
        let description = node.description.as_deref();
        let platform = || description.and_then(|description| description.platform.as_ref());

        let text = match self.property {
            NodeProperty::Id => properties.id,
            NodeProperty::Hostname => node.hostname(),
            NodeProperty::Ip => &node.status.addr,
            NodeProperty::Role => match node.role {
                NodeRole::Worker => "worker",
                NodeRole::Manager => "manager",
            },
            NodeProperty::Os => platform().map_or("", |platform| &platform.os),
            NodeProperty::Architecture => platform().map_or("", |platform| &platform.architecture),
            NodeProperty::NodeLabel(start) => {
                label_of(Some(&node.spec.annotations.labels), &self.key[start..])
            }
            NodeProperty::EngineLabel(start) => {
                let engine = description.and_then(|description| description.engine.as_ref());
                label_of(engine.map(|engine| &engine.labels), &self.key[start..])
            }
            NodeProperty::Unknown => return None,
        };
        Some(text.into())
    }

    fn compare(&self, actual: &str) -> bool {
        equal_fold(&self.value, actual) == (self.operator == Operator::Equal)
    }

    fn compare_address(&self, actual: &str) -> bool {
        let actual = actual
            .parse::<IpAddr>()
            .ok()
            .map(|address| address.to_canonical());
        let is_equal = if let Ok(wanted) = self.value.parse::<IpAddr>() {
            actual == Some(wanted.to_canonical())
        } else if let Some(network) = IpNet::parse(&self.value) {
            actual.is_some_and(|address| network.contains(address))
        } else {
            // An invalid address never matches, with either operator.
            return false;
        };

        is_equal == (self.operator == Operator::Equal)
    }
}

/// A node with the hostname that constraints see. An import renames nodes that share one.
#[inline]
pub(crate) fn with_real_hostname<'n>(node: &'n Node, ids: &IdTexts) -> std::borrow::Cow<'n, Node> {
    let mut node = std::borrow::Cow::Borrowed(node);
    if let Some(real) = ids.real_hostname(node.id)
        && let Some(description) = &mut node.to_mut().description
    {
        real.clone_into(&mut std::sync::Arc::make_mut(description).hostname);
    }
    node
}

/// Whether a node satisfies all constraints.
pub(crate) fn node_matches(constraints: &[Constraint], properties: NodeProperties<'_>) -> bool {
    constraints
        .iter()
        .all(|constraint| constraint.matches(properties))
}

fn label_of<'n>(labels: Option<&'n Labels>, label: &str) -> &'n str {
    labels
        .and_then(|labels| labels.get(label))
        .map_or("", String::as_str)
}

/// Strips a case-insensitive prefix; none if nothing is left.
pub(crate) fn strip_prefix_fold<'t>(text: &'t str, prefix: &str) -> Option<&'t str> {
    let mut characters = text.char_indices();
    for wanted in prefix.chars() {
        let (_, actual) = characters.next()?;
        if fold(actual) != fold(wanted) {
            return None;
        }
    }
    let (start, _) = characters.next()?;
    Some(&text[start..])
}

/// Case-insensitive equality with Unicode simple folding (Go's `strings.EqualFold`).
///
/// One side always consists of characters that are allowed in constraints, so the only relevant
/// non-ASCII letters are the two that fold to ASCII.
fn equal_fold(left: &str, right: &str) -> bool {
    if left.eq_ignore_ascii_case(right) {
        return true;
    }
    let are_ascii = left.is_ascii() && right.is_ascii();
    !are_ascii && left.chars().map(fold).eq(right.chars().map(fold))
}

fn fold(character: char) -> char {
    match character {
        '\u{17f}' => 's',
        '\u{212a}' => 'k',
        other => other.to_ascii_lowercase(),
    }
}

/// `[a-z_][a-z0-9\-_.]+`, case-insensitive.
fn is_key(text: &str) -> bool {
    let mut characters = text.chars().map(fold);
    let first = characters.next();
    let has_valid_start = first.is_some_and(|c| c.is_ascii_lowercase() || c == '_');
    let mut tail = characters.peekable();
    has_valid_start
        && tail.peek().is_some()
        && tail.all(|c| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.'))
}

fn is_value_character(character: char) -> bool {
    fold(character).is_ascii_alphanumeric() || ":-_.*()?+[]\\^$|/\t\n\u{c}\r ".contains(character)
}

/// A network in CIDR notation.
struct IpNet {
    network: u128,
    prefix_bits: u32,
    is_v4: bool,
}

impl IpNet {
    fn parse(text: &str) -> Option<Self> {
        let (address, prefix) = text.split_once('/')?;
        let address: IpAddr = address.parse().ok()?;
        if prefix.is_empty() || prefix.len() > 3 || !prefix.bytes().all(|b| b.is_ascii_digit()) {
            return None;
        }
        let prefix: u32 = prefix.parse().ok()?;
        let width = if address.is_ipv4() { 32 } else { 128 };
        if prefix > width {
            return None;
        }

        let canonical = address.to_canonical();
        // For an IPv4-mapped IPv6 address, only the last 32 bits of the mask matter.
        let prefix_bits = if canonical.is_ipv4() {
            prefix.saturating_sub(width - 32)
        } else {
            prefix
        };
        Some(Self {
            network: bits(canonical),
            prefix_bits,
            is_v4: canonical.is_ipv4(),
        })
    }

    fn contains(&self, address: IpAddr) -> bool {
        let width = if self.is_v4 { 32 } else { 128 };
        let host_bits = width - self.prefix_bits;
        address.is_ipv4() == self.is_v4
            && (host_bits >= 128 || bits(address) >> host_bits == self.network >> host_bits)
    }
}

fn bits(address: IpAddr) -> u128 {
    match address {
        IpAddr::V4(address) => u128::from(address.to_bits()),
        IpAddr::V6(address) => address.to_bits(),
    }
}
