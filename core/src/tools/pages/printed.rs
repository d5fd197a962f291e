//! Extracts facts about the author's cluster from the output that a page prints: nodes, IDs, tokens
//! and errors.

use super::call::{WrittenCall, names};
use super::transcript::TranscriptEntry;
use super::{PlaceholderKind, PlaceholderTarget};
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _};

/// How a join token begins.
pub(super) const TOKEN_PREFIX: &str = "SWMTKN-";

/// Whether a word looks like an ID of docker, whole or as lists shorten it.
pub(super) fn is_id(word: &str) -> bool {
    let stem = word.trim_end_matches(|it: char| it.is_ascii_digit());
    matches!(word.len(), 12 | 25 | 64)
        && word
            .bytes()
            .all(|it| it.is_ascii_digit() || it.is_ascii_lowercase())
        && (stem.contains(|it: char| it.is_ascii_digit())
            || word.bytes().all(|it| it.is_ascii_hexdigit()))
}

/// Returns the lines of an output without leading `#` and blanks, because some authors put output
/// into comments.
pub(super) fn lines(output: &str) -> impl Iterator<Item = &str> {
    output
        .lines()
        .map(|it| it.trim_start_matches(['#', ' ', '\t']))
}

/// Returns whether a line stands for lines that the author has left out.
pub(super) fn is_ellipsis(line: &str) -> bool {
    let inner = line.trim_matches(|it: char| it.is_whitespace() || "#[]()<>-".contains(it));
    let word = inner.trim_matches(['.', '…', ' ']).to_lowercase();
    !inner.is_empty()
        && ["", "snip", "truncated", "output truncated", "생략", "중략"].contains(&word.as_str())
}

/// The rows of docker's lists in an output, each with the kind of its object and at least two
/// words.
pub(super) fn rows(output: &str) -> impl Iterator<Item = (PlaceholderKind, Vec<&str>)> {
    let mut table = None;
    lines(output).filter_map(move |line| {
        let words = line.split_whitespace().map(|it| it.trim_end_matches('*'));
        let words: Vec<&str> = words.filter(|it| !["", "\\_"].contains(it)).collect();
        table = match words[..] {
            ["CONTAINER", "ID", ..] => Some(PlaceholderKind::Container),
            ["NETWORK", "ID", ..] => Some(PlaceholderKind::Network),
            ["ID", ..] if words.contains(&"DESIRED") => Some(PlaceholderKind::Task),
            ["ID", ..] if words.contains(&"REPLICAS") => Some(PlaceholderKind::Service),
            ["ID", "NAME", "DRIVER", ..] => Some(PlaceholderKind::Secret),
            ["ID", "NAME", "CREATED", ..] => Some(PlaceholderKind::Config),
            [_, _, "Ready" | "Down" | "Unknown" | "Accepted", _, ..]
                if table != Some(PlaceholderKind::Task) =>
            {
                return Some((PlaceholderKind::Node, words));
            }
            ["ID", ..] | [] => None,
            [_] => return None,
            _ => return Some((table?, words)),
        };
        None
    })
}

/// The first line of an output that reports an error.
pub(super) fn error(output: &str) -> Option<&str> {
    const BEGINNINGS: [&str; 8] = [
        "error",
        "docker: ",
        "curl: (",
        "wget: ",
        "ping: ",
        "failed to",
        "unknown ",
        "invalid ",
    ];
    const PARTS: [&str; 13] = [
        "no such ",
        "not found",
        "nothing found",
        "denied",
        "can't ",
        "no suitable node",
        "update paused",
        "rolled back",
        "100% packet loss",
        "read-only file",
        "requires ",
        "error response",
        "can only be used",
    ];
    lines(output).find(|line| {
        let line = line.to_lowercase();
        BEGINNINGS.iter().any(|it| line.starts_with(it)) || PARTS.iter().any(|it| line.contains(it))
    })
}

/// Returns whether `output` contains the error that a page prints. Half of the error's words are
/// enough, because IDs differ and versions of docker change the wording.
pub(super) fn has_error(output: &str, error: &str) -> bool {
    const FRAME: [&str; 8] = [
        "error", "response", "from", "daemon", "rpc", "code", "desc", "docker",
    ];
    let words = |text: &str| -> BTreeSet<String> {
        let words = names(text).filter(|it| it.bytes().all(|it| it.is_ascii_alphabetic()));
        words
            .map(str::to_lowercase)
            .filter(|it| !FRAME.contains(&it.as_str()))
            .collect_tree()
    };
    let (wanted, seen) = (words(error), words(output));
    !wanted.is_empty() && wanted.iter().filter(|it| seen.contains(*it)).count() * 2 >= wanted.len()
}

/// The join tokens in the output of a command, each with whether it is for managers.
pub(super) fn tokens(entry: &TranscriptEntry) -> impl Iterator<Item = (&str, bool)> {
    let mut is_manager = entry.call.operands.iter().any(|it| it.text == "manager");
    lines(&entry.output).filter_map(move |line| {
        if let Some(rest) = line.strip_prefix("To add a ") {
            is_manager = rest.starts_with("manager");
        }
        Some((
            names(line).find(|it| it.starts_with(TOKEN_PREFIX))?,
            is_manager,
        ))
    })
}

/// Returns the task of a container: `web.1` for `web.1.ID`, and just `web` for a container of a
/// global service.
pub(super) fn task_of(container: &str) -> Option<&str> {
    let (task, _) = container
        .rsplit_once('.')
        .filter(|(_, id)| id.len() == 25)?;
    Some(
        task.rsplit_once('.')
            .filter(|(_, node)| node.len() == 25)
            .map_or(task, |(service, _)| service),
    )
}

/// Returns whether docker may have generated a name, such as `eager_turing`. A name that begins
/// with a known stack does not count.
pub(super) fn is_made_up(name: &str, is_given: &dyn Fn(&str) -> bool) -> bool {
    let base = name.split('.').next().unwrap_or(name);
    !is_given(base)
        && base
            .split_once('_')
            .is_some_and(|(stack, _)| !is_given(stack))
}

/// The objects that a page has printed so far, by their IDs and by the names that docker has
/// generated.
#[derive(Default)]
pub(super) struct PrintedObjects {
    by_id: BTreeMap<String, (PlaceholderKind, PlaceholderTarget)>,
    /// The last service that was created without a name.
    pub(super) unnamed: Option<PlaceholderTarget>,
}

impl PrintedObjects {
    /// Records the objects in a command's output. `is_given` returns whether an earlier command has
    /// defined a name.
    pub(super) fn learn(
        &mut self,
        call: &WrittenCall,
        output: &str,
        is_given: &dyn Fn(&str) -> bool,
    ) {
        let named = |name: &str| PlaceholderTarget::Named(name.to_owned());
        for (kind, words) in rows(output) {
            let (name, image) = match kind {
                PlaceholderKind::Container => (words[words.len() - 1], words.get(1)),
                PlaceholderKind::Service => (
                    words[1],
                    words.iter().skip_while(|it| !it.contains('/')).nth(1),
                ),
                _ => (words[1], None),
            };
            let name = task_of(name).unwrap_or(name);
            let target = match image.filter(|_| is_made_up(name, is_given)) {
                Some(image) => {
                    let target = PlaceholderTarget::Image((*image).to_owned());
                    self.by_id.insert(name.to_owned(), (kind, target.clone()));
                    target
                }
                None => named(name),
            };
            self.by_id.insert(
                words[0].trim_end_matches(['.', '…']).to_owned(),
                (kind, target),
            );
        }
        let kind = PlaceholderKind::of_operands(call);
        let first = call.operands.first().map(|it| it.text.as_str());
        let (kind, target) = match (&call.path[..], call.flag("name"), first) {
            (["swarm", "init"], ..) => (PlaceholderKind::Node, PlaceholderTarget::Leader),
            ([.., "create" | "run"], Some(name), _) => (kind, named(&name.text)),
            (["network" | "secret" | "config", "create"], _, Some(name)) => (kind, named(name)),
            ([.., "create" | "run"], _, Some(image)) => {
                (kind, PlaceholderTarget::Image(image.to_owned()))
            }
            _ => return,
        };
        if let (PlaceholderKind::Service, PlaceholderTarget::Image(_)) = (kind, &target) {
            self.unnamed = Some(target.clone());
        }
        if let Some(id) = output.split([' ', '\n', '(', ')']).find(|it| is_id(it)) {
            self.by_id.insert(id.to_owned(), (kind, target));
        }
    }

    /// Returns the object with the generated name `word`, or whose ID begins with `word` or is its
    /// first 12 characters.
    pub(super) fn find(&self, word: &str) -> Option<&(PlaceholderKind, PlaceholderTarget)> {
        let next = self.by_id.range(word.to_owned()..).next();
        let found =
            next.filter(|(id, _)| *id == word || (id.starts_with(word) && !id.contains('_')));
        found
            .map(|(_, object)| object)
            .or_else(|| self.by_id.get(word.get(..12).filter(|_| is_id(word))?))
    }
}
