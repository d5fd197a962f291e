//! All placement constraints have to match.

use std::borrow::Cow;

use serde::Serialize;

use super::{Evidence, Filter, FilterChange, FilterContext, Trial, UpdateFlag, on_nodes};
use crate::manager::scheduler::view::NodeInfo;
use crate::state::constraint::{
    self, Constraint, ENGINE_LABEL_PREFIX, NODE_LABEL_PREFIX, NodeProperties, Operator,
    strip_prefix_fold,
};
use crate::state::message::{Message, placement as message};
use crate::state::model::Task;

/// Upstream: `ConstraintFilter`.
#[derive(Clone, Debug)]
pub struct ConstraintFilter {
    constraints: Vec<Constraint>,
    needs_id: bool,
}

/// A constraint that does not match.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename = "constraint")]
pub struct ConstraintFails {
    /// The constraint.
    pub expression: String,
    /// The node's value; `None` if the constraint's key does not exist.
    pub actual: Option<String>,
}

/// A change that makes a constraint match.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", tag = "change")]
pub enum ConstraintChange {
    SetNodeLabel { label: String, value: String },
    RemoveNodeLabel { label: String },
    SetEngineLabel { label: String, value: String },
    RemoveEngineLabel { label: String },
    DropConstraint { expression: String },
}

impl Filter for ConstraintFilter {
    type Finding = ConstraintFails;
    type Change = ConstraintChange;

    const DEPENDS_ON_TASKS: bool = false;

    fn title() -> Message {
        message::filter_constraints()
    }

    fn explain(nodes: u32) -> String {
        on_nodes("scheduling constraints not satisfied", nodes)
    }

    fn compile(task: &Task) -> Option<Self> {
        let expressions = &task.spec.placement.constraints;
        if expressions.is_empty() {
            return None;
        }

        // Invalid expressions disable the filter. The control API rejects them earlier.
        let constraints = constraint::parse_all(expressions).ok()?;
        let needs_id = constraints.iter().any(Constraint::needs_id);
        Some(Self {
            constraints,
            needs_id,
        })
    }

    fn check<E: Evidence>(&self, context: &FilterContext<'_>, evidence: &mut E) -> bool {
        let node = &context.info.node;
        let id = if self.needs_id {
            context.ids.text(node.id)
        } else {
            String::new()
        };
        let node = constraint::with_real_hostname(node, context.ids);
        let properties = NodeProperties {
            node: &node,
            id: &id,
        };

        let mut holds = true;
        for constraint in &self.constraints {
            if !constraint.matches(properties) {
                evidence.failed(|| ConstraintFails {
                    expression: constraint.to_string(),
                    actual: constraint.actual(properties).map(Cow::into_owned),
                });
                holds = false;
                if !E::WANTS_ALL {
                    break;
                }
            }
        }
        holds
    }

    fn describe(finding: &ConstraintFails) -> Message {
        let constraint = &finding.expression;
        match finding.actual.as_deref() {
            None => message::constraint_unknown(constraint),
            Some("") => message::constraint_unset(constraint),
            Some(actual) => message::constraint_fails(constraint, actual),
        }
    }

    /// Suggests setting the label that the constraint asks for, or dropping the constraint.
    fn changes(finding: &ConstraintFails, _: &Task, _: &NodeInfo) -> Vec<ConstraintChange> {
        let expression = finding.expression.clone();
        let constraint = Constraint::parse(&expression).ok();
        let label = constraint.as_ref().and_then(label_change);
        let drop = ConstraintChange::DropConstraint { expression };
        label.into_iter().chain([drop]).collect()
    }
}

/// The change of a label that satisfies a constraint, if the constraint is about a label.
fn label_change(constraint: &Constraint) -> Option<ConstraintChange> {
    let value = constraint.value().to_owned();
    let label_after = |prefix| strip_prefix_fold(constraint.key(), prefix).map(str::to_owned);

    if let Some(label) = label_after(NODE_LABEL_PREFIX) {
        return Some(match constraint.operator() {
            Operator::Equal => ConstraintChange::SetNodeLabel { label, value },
            Operator::NotEqual => ConstraintChange::RemoveNodeLabel { label },
        });
    }

    let label = label_after(ENGINE_LABEL_PREFIX)?;
    Some(match constraint.operator() {
        Operator::Equal => ConstraintChange::SetEngineLabel { label, value },
        Operator::NotEqual => ConstraintChange::RemoveEngineLabel { label },
    })
}

impl FilterChange for ConstraintChange {
    fn effort(&self) -> u32 {
        match self {
            Self::SetNodeLabel { .. } | Self::RemoveNodeLabel { .. } => 1,
            Self::DropConstraint { .. } => 3,
            Self::SetEngineLabel { .. } | Self::RemoveEngineLabel { .. } => 5,
        }
    }

    fn describe(&self, node: &str) -> Message {
        match self {
            Self::SetNodeLabel { label, value } => {
                message::add_label(node, &format!("{label}={value}"))
            }
            Self::RemoveNodeLabel { label } => message::remove_label(label, node),
            Self::SetEngineLabel { label, value } => {
                message::add_engine_label(node, &format!("{label}={value}"))
            }
            Self::RemoveEngineLabel { label } => message::remove_engine_label(label, node),
            Self::DropConstraint { expression } => message::drop_constraint(expression),
        }
    }

    fn apply(&self, trial: &mut Trial) {
        let node_labels = &mut trial.node.spec.annotations.labels;
        match self {
            Self::SetNodeLabel { label, value } => {
                node_labels.insert(label.clone(), value.clone());
            }
            Self::RemoveNodeLabel { label } => {
                node_labels.remove(label);
            }
            Self::SetEngineLabel { label, value } => {
                let labels = &mut trial.engine().labels;
                labels.insert(label.clone(), value.clone());
            }
            Self::RemoveEngineLabel { label } => {
                trial.engine().labels.remove(label);
            }
            Self::DropConstraint { expression } => {
                let is_dropped = |text: &str| {
                    Constraint::parse(text).is_ok_and(|parsed| parsed.to_string() == *expression)
                };
                let constraints = &mut trial.spec.placement.constraints;
                constraints.retain(|text| !is_dropped(text));
            }
        }
    }

    fn flag(&self) -> Option<UpdateFlag> {
        match self {
            Self::SetNodeLabel { label, value } => {
                Some(UpdateFlag::node("label-add", &format!("{label}={value}")))
            }
            Self::RemoveNodeLabel { label } => Some(UpdateFlag::node("label-rm", label)),
            Self::DropConstraint { expression } => {
                Some(UpdateFlag::service("constraint-rm", expression))
            }
            Self::SetEngineLabel { .. } | Self::RemoveEngineLabel { .. } => None,
        }
    }
}
