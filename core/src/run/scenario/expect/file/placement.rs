//! Reads the claims that have a selector or a key of placement.

use super::{ExpectationReader, PREDICATES};
use crate::base::diagnostic::Code;
use crate::base::yaml::NodeRef;
use crate::run::scenario::expect::{
    NodeLimits, PlacementClaim, Selector, SelectorTerm, TaskTotals,
};
use crate::state::model::NodeState;

/// The keys that group the tasks of a service by node or by label.
const GROUPING_KEYS: [&str; 6] = [
    "per",
    "distinct",
    "together_with",
    "apart_from",
    "max_skew",
    "stays",
];

impl ExpectationReader<'_, '_> {
    fn has(&self, key: &str) -> bool {
        self.tree.get(key).is_some_and(|it| !it.is_null())
    }

    /// Returns the value of `service` or `node`. A name such as `007` keeps its spelling.
    fn selector(&self, key: &str) -> Option<Selector> {
        let read = match key {
            "node" => self.file.node.as_ref(),
            _ => self.file.service.as_ref(),
        }?;
        let text = self.tree.get(key).and_then(NodeRef::text);
        Some(text.map_or_else(|| read.clone(), Selector::parse))
    }

    /// Returns the value of `service` or `node` if it is one name. The name of a machine is never a
    /// pattern.
    pub(super) fn single_name(&self, key: &str) -> Option<String> {
        let selector = self.selector(key)?;
        let text = self.tree.get(key).and_then(NodeRef::text);
        let machine = text.filter(|it| key == "node" && self.names.has_node(it));
        machine.or(selector.single_name()).map(str::to_owned)
    }

    fn selects_several(&self, key: &str) -> bool {
        self.has(key) && self.single_name(key).is_none()
    }

    /// Reports terms that cannot match. Services and labels may come from steps, so the run checks
    /// those.
    pub(super) fn check_selectors(&mut self, subject: &str) {
        for key in ["service", "node"] {
            let (Some(selector), span) = (self.selector(key), self.tree.value_span(key)) else {
                continue;
            };
            if key == "node"
                && self
                    .single_name(key)
                    .is_some_and(|it| self.names.has_node(&it))
            {
                continue;
            }
            for term in selector.terms() {
                let message = match (key, term) {
                    (_, SelectorTerm::Name("")) => {
                        format!("`{key}` is empty or has an empty entry")
                    }
                    (_, SelectorTerm::Label(label, _)) if label.ends_with('!') => {
                        format!("`{key}` cannot exclude anything with `!=`")
                    }
                    ("node", SelectorTerm::Name(name)) => {
                        self.names.check_node(name, span, self.checker);
                        continue;
                    }
                    ("node", SelectorTerm::Pattern(pattern)) => {
                        self.names.check_node_pattern(pattern, span, self.checker);
                        continue;
                    }
                    _ => continue,
                };
                self.checker.error(Code::InvalidValue, span, message).help = Some(
                    "write a name, a pattern such as `web*`, a label such as `zone=a`, or a list of these".to_owned(),
                );
            }
        }
        if matches!(subject, "task" | "traffic") {
            self.require_single_name("node", &[subject]);
        }
    }

    /// Reports the first of some keys that is used although `subject` is more than a name.
    fn require_single_name(&mut self, subject: &str, keys: &[&str]) {
        if let Some(key) = keys.iter().find(|it| self.has(it))
            && self.selects_several(subject)
        {
            let message = format!("`{key}` needs the name of one {subject}");
            self.checker
                .error(Code::KeyConflict, self.tree.value_span(subject), message)
                .help = Some(format!("write one expectation for each {subject}"));
        }
    }

    fn refuse_pair(&mut self, key: &str, other: &str, help: &str) {
        let message = format!("`{key}` cannot be used with `{other}`");
        self.checker
            .error(Code::KeyConflict, self.tree.key_span(key), message)
            .help = Some(help.to_owned());
    }

    /// Returns the claim about services, unless a `ServiceClaim` can hold it.
    pub(super) fn placement(&mut self) -> Option<PlacementClaim> {
        let file = self.file;
        let selected = PlacementClaim {
            nodes: self.selector("node"),
            ..PlacementClaim::about(self.selector("service")?)
        };
        let Some(own) = GROUPING_KEYS.into_iter().find(|it| self.has(it)) else {
            let subject = ["service", "node"]
                .into_iter()
                .find(|it| self.selects_several(it))?;
            self.require_single_name(
                subject,
                &["exists", "image", "update", "mounts", "reserves"],
            );
            return Some(PlacementClaim {
                total: Some(Box::new(TaskTotals {
                    running: file.running,
                    serving: file.serving,
                    desired: file.desired,
                    pending: file.pending,
                })),
                ..selected
            });
        };
        let fits = |key: &str| GROUPING_KEYS.contains(&key) || key == "serving" && own == "per";
        if let Some((key, _)) = PREDICATES.iter().find(|it| self.has(it.0) && !fits(it.0)) {
            self.refuse_pair(
                key,
                own,
                "split it into two expectations; `per` counts with `serving`",
            );
        }
        if file.stays == Some(false) {
            let span = self.tree.value_span("stays");
            self.checker
                .error(Code::InvalidValue, span, "`stays: false` checks nothing")
                .help = Some("write `stays: true`, or remove the key".to_owned());
        }
        Some(PlacementClaim {
            label: file.per.as_deref().and_then(PlacementClaim::label_for),
            serving: file.serving,
            distinct: file.distinct,
            together_with: file.together_with.clone(),
            apart_from: file.apart_from.clone(),
            max_skew: file.max_skew,
            stays: file.stays == Some(true),
            ..selected
        })
    }

    /// Returns the claim about nodes, unless a `NodeClaim` can hold it.
    pub(super) fn node_limits(&mut self) -> Option<PlacementClaim> {
        let file = self.file;
        if self.selects_several("node") {
            self.require_single_name("node", &["role"]);
        } else if file.max_reserved.is_none() {
            return None;
        } else if self.has("role") {
            self.refuse_pair("role", "max_reserved", "split it into two expectations");
        }
        let limits = NodeLimits {
            tasks: file.tasks,
            max_reserved: file.max_reserved.unwrap_or_default(),
            state: self.state(NodeState::ALL, NodeState::as_str),
            availability: file.availability,
        };
        Some(PlacementClaim::about_nodes(self.selector("node")?, limits))
    }
}
