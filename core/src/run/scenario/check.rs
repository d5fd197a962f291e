//! State shared by all checks of a scenario: diagnostics and known names.

use super::time::Time;
use super::{NodeSetup, NodeTerm, role_hint};
use crate::base::collections::{BTreeSet, CollectTree as _};
use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, Span, nearest, quoted_list};
use crate::base::time::SimTime;
use crate::base::yaml::NodeRef;
use crate::shell::matches_pattern;

/// Collects diagnostics.
pub(super) struct Checker<'d> {
    pub(super) diagnostics: &'d mut Diagnostics,
    /// When the lesson begins, if the scenario is one.
    pub(super) begins: Option<SimTime>,
    /// Receives diagnostics beyond the limit.
    overflow: Diagnostic,
}

impl<'d> Checker<'d> {
    pub(super) fn new(diagnostics: &'d mut Diagnostics) -> Self {
        Self {
            diagnostics,
            begins: None,
            overflow: Diagnostic::new(Code::Limit, Span::default(), ""),
        }
    }

    /// Resolves the time that is the value of a key.
    pub(super) fn time(
        &mut self,
        time: Option<Time>,
        tree: NodeRef<'_>,
        key: &str,
    ) -> Option<SimTime> {
        Some(time?.into_sim_time(tree.value_span(key), self))
    }

    /// Adds an error and returns it, so that a help text can be added.
    pub(super) fn error(
        &mut self,
        code: Code,
        span: Span,
        message: impl Into<String>,
    ) -> &mut Diagnostic {
        self.diagnostics.push(Diagnostic::new(code, span, message));
        self.diagnostics.last_mut().unwrap_or(&mut self.overflow)
    }

    /// Adds an error with a help text.
    pub(super) fn error_with_help(
        &mut self,
        code: Code,
        span: Span,
        message: impl Into<String>,
        help: impl Into<String>,
    ) {
        self.error(code, span, message).help = Some(help.into());
    }

    /// Adds an error about an unknown word, with a suggestion or the list of known words.
    pub(super) fn unknown_word<'a>(
        &mut self,
        span: Span,
        message: String,
        word: &str,
        candidates: impl Iterator<Item = &'a str> + Clone,
    ) {
        let help = match nearest(word, candidates.clone()) {
            Some(near) => Some(format!("did you mean `{near}`?")),
            // There are no known words to list.
            None if candidates.clone().next().is_none() => None,
            None => Some(format!("expected {}", quoted_list(candidates))),
        };
        self.error(Code::UnknownWord, span, message).help = help;
    }
}

/// The names that a scenario defines.
pub(super) struct DefinedNames {
    nodes: BTreeSet<String>,
    /// The node on which commands run by default.
    pub(super) first_manager: String,
    /// The names of the clients.
    pub(super) clients: Vec<String>,
}

impl DefinedNames {
    pub(super) fn new(nodes: &[NodeSetup]) -> Self {
        Self {
            nodes: nodes.iter().map(|node| node.name.clone()).collect_tree(),
            first_manager: super::first_manager(nodes).to_owned(),
            clients: Vec::new(),
        }
    }

    /// Reports a client that does not exist.
    pub(super) fn check_client(&self, name: &str, span: Span, checker: &mut Checker<'_>) {
        if !self.clients.iter().any(|client| client == name) {
            let message = format!("there is no client `{name}`");
            let clients = self.clients.iter().map(String::as_str);
            checker.unknown_word(span, message, name, clients);
        }
    }

    pub(super) fn has_node(&self, name: &str) -> bool {
        self.nodes.contains(name)
    }

    /// Reports a pattern that matches no node.
    pub(super) fn check_node_pattern(&self, pattern: &str, span: Span, checker: &mut Checker<'_>) {
        if !self.nodes.is_empty() && !self.nodes.iter().any(|it| matches_pattern(pattern, it)) {
            let message = format!("no node matches `{pattern}`");
            checker.error_with_help(Code::UnknownNode, span, message, self.node_list());
        }
    }

    fn node_list(&self) -> String {
        let names = quoted_list(self.nodes.iter().map(String::as_str));
        format!("the nodes are {}", names.replace(" or ", " and "))
    }

    /// Reports the unknown machines in a word such as `worker1+worker2`.
    pub(super) fn check_nodes(&self, word: &str, span: Span, checker: &mut Checker<'_>) {
        for name in NodeTerm::names(word, &|name| self.has_node(name)) {
            match role_hint(name) {
                Some(hint) if !self.has_node(name) => {
                    let message = format!("there is no node `{name}`");
                    checker.error_with_help(Code::UnknownNode, span, message, hint);
                }
                _ => self.check_node(name, span, checker),
            }
        }
    }

    /// Reports a node that does not exist.
    pub(super) fn check_node(&self, name: &str, span: Span, checker: &mut Checker<'_>) {
        if self.nodes.contains(name) || self.nodes.is_empty() {
            return;
        }

        let message = format!("there is no node `{name}`");
        if checker.diagnostics.is_full() {
            // This error is only counted, so it needs no search for a similar name.
            checker.error(Code::UnknownNode, span, message);
            return;
        }

        let help = match nearest(name, self.nodes.iter().map(String::as_str)) {
            Some(near) => format!("did you mean `{near}`?"),
            None => self.node_list(),
        };
        checker.error_with_help(Code::UnknownNode, span, message, help);
    }
}
