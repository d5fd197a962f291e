//! Follows which join tokens a page has printed, to tell which one its reader would paste.

use super::PlaceholderKind;
use super::call::names;
use super::cluster::is_manager_name;
use super::draft::DraftBlock;
use super::printed::{self, TOKEN_PREFIX};
use super::transcript::TranscriptEntry;
use crate::base::collections::BTreeMap;

/// What the commands so far show about join tokens.
#[derive(Default)]
pub(super) struct PrintedTokens<'p> {
    /// The tokens in the page's output, each with whether it is for managers.
    roles: BTreeMap<&'p str, bool>,
    has_manager_token: bool,
    /// Whether the page states the roles of its machines, or has turned to workers or their token.
    may_mean_workers: bool,
}

fn mentions_workers(text: &str) -> bool {
    PlaceholderKind::Worker.is_named_by(text)
}

impl<'p> PrintedTokens<'p> {
    /// Begins a page. `has_cluster` says whether a mark gives it its machines.
    pub(super) fn new(drafts: &[DraftBlock], has_cluster: bool) -> Self {
        let mut rows = drafts.iter().flat_map(|draft| printed::rows(draft.text()));
        let lists_worker = rows.any(|(kind, words)| {
            let is_manager = ["Leader", "Reachable", "Unreachable"]
                .iter()
                .any(|it| words.contains(it));
            kind == PlaceholderKind::Node && !is_manager
        });
        let mut commands = drafts.iter().flat_map(DraftBlock::succeeding_commands);
        let promotes = commands.any(|entry| entry.call.path == ["node", "promote"]);

        Self {
            may_mean_workers: has_cluster || lists_worker || promotes,
            ..Self::default()
        }
    }

    /// Notes the tokens that a command asks for or prints.
    pub(super) fn learn(&mut self, entry: &'p TranscriptEntry) {
        for (token, is_manager) in printed::tokens(entry) {
            self.roles.insert(token, is_manager);
            self.has_manager_token |= is_manager;
            self.may_mean_workers |= !is_manager;
        }

        let call = &entry.call;
        if call.is_swarm("join-token") {
            self.has_manager_token |= call.has_word("manager");
            self.may_mean_workers |= !call.has_word("manager");
        } else if call.creates_swarm() {
            self.may_mean_workers |= mentions_workers(&entry.output);
        } else if call.changes_machine() {
            self.may_mean_workers |= mentions_workers(&entry.text);
        }
    }

    /// Returns whether a `docker swarm join` adds a manager, if its output or its token shows that.
    pub(super) fn joins_as_manager(&self, entry: &TranscriptEntry) -> Option<bool> {
        let token = entry.call.flag("token").map_or(&entry.text, |it| &it.text);
        if let Some((_, role)) = entry.output.split_once("joined a swarm as a ") {
            Some(role.starts_with("manager"))
        } else if is_manager_name(token) {
            Some(true)
        } else if token.to_lowercase().contains("worker") {
            Some(false)
        } else {
            names(token).find_map(|it| self.roles.get(it).copied())
        }
    }

    /// Returns whether the reader has only the managers' token for a command of `draft`, and
    /// nothing speaks of a worker.
    pub(super) fn has_only_manager_token(
        &self,
        entry: &TranscriptEntry,
        draft: &DraftBlock,
    ) -> bool {
        // A token that is written out is the author's, and was not pasted from this output.
        if !self.has_manager_token || self.may_mean_workers || entry.text.contains(TOKEN_PREFIX) {
            return false;
        }

        let texts = [
            &draft.passage[draft.section_start..],
            draft.marks.block.node.as_deref().unwrap_or_default(),
            entry.host().unwrap_or_default(),
            &entry.comment,
            &entry.text,
        ];
        !texts.into_iter().any(mentions_workers)
    }
}
