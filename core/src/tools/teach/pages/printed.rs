//! Extracts facts about the author's cluster from the output that a page prints: nodes, IDs, tokens
//! and errors.

use super::call::{WrittenCall, names};
use super::transcript::TranscriptEntry;
use super::{PlaceholderKind, PlaceholderTarget};
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _};

/// How a join token begins.
pub(super) const TOKEN_PREFIX: &str = "SWMTKN-";
/// The length to which docker's lists shorten an ID.
pub(super) const SHORT_ID_LENGTH: usize = 12;
const SWARM_ID_LENGTH: usize = 25;
const CONTAINER_ID_LENGTH: usize = 64;

/// Whether a word looks like an ID of docker, whole or as lists shorten it.
pub(super) fn is_id(word: &str) -> bool {
    let has_id_shape = matches!(
        word.len(),
        SHORT_ID_LENGTH | SWARM_ID_LENGTH | CONTAINER_ID_LENGTH
    ) && word
        .bytes()
        .all(|byte| byte.is_ascii_digit() || byte.is_ascii_lowercase());
    if !has_id_shape {
        return false;
    }

    // Digits at the end are not enough, because a name such as `swarmworker1` has those too.
    let stem = word.trim_end_matches(|it: char| it.is_ascii_digit());
    stem.contains(|it: char| it.is_ascii_digit()) || word.bytes().all(|it| it.is_ascii_hexdigit())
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
    let mut list_kind = None;
    lines(output).filter_map(move |line| {
        // Drop the `*` of the current node, and the `\_` before an earlier task of a slot.
        let words: Vec<&str> = line
            .split_whitespace()
            .map(|word| word.trim_end_matches('*'))
            .filter(|word| !["", "\\_"].contains(word))
            .collect();
        if let Some(kind) = kind_of_heading(&words) {
            list_kind = Some(kind);
            return None;
        }

        match words[..] {
            // The row of a node is recognized by its status, even without a heading.
            [_, _, "Ready" | "Down" | "Unknown" | "Accepted", _, ..]
                if list_kind != Some(PlaceholderKind::Task) =>
            {
                Some((PlaceholderKind::Node, words))
            }
            // Another heading or a blank line ends the list.
            ["ID", ..] | [] => {
                list_kind = None;
                None
            }
            // A single word, such as `...`, is no row, but the list goes on.
            [_] => None,
            _ => Some((list_kind?, words)),
        }
    })
}

fn kind_of_heading(words: &[&str]) -> Option<PlaceholderKind> {
    match words {
        ["CONTAINER", "ID", ..] => Some(PlaceholderKind::Container),
        ["NETWORK", "ID", ..] => Some(PlaceholderKind::Network),
        ["ID", ..] if words.contains(&"DESIRED") => Some(PlaceholderKind::Task),
        ["ID", ..] if words.contains(&"REPLICAS") => Some(PlaceholderKind::Service),
        ["ID", "NAME", "DRIVER", ..] => Some(PlaceholderKind::Secret),
        ["ID", "NAME", "CREATED", ..] => Some(PlaceholderKind::Config),
        _ => None,
    }
}

/// The first line of an output that reports an error.
pub(super) fn first_error(output: &str) -> Option<&str> {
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
    let expected = significant_words(error);
    let actual = significant_words(output);
    let shared_count = expected.iter().filter(|it| actual.contains(*it)).count();
    !expected.is_empty() && shared_count * 2 >= expected.len()
}

/// Returns the words of a text in lower case, without those that any error of docker may have.
fn significant_words(text: &str) -> BTreeSet<String> {
    const BOILERPLATE: [&str; 8] = [
        "error", "response", "from", "daemon", "rpc", "code", "desc", "docker",
    ];
    names(text)
        .filter(|word| word.bytes().all(|byte| byte.is_ascii_alphabetic()))
        .map(str::to_lowercase)
        .filter(|word| !BOILERPLATE.contains(&word.as_str()))
        .collect_tree()
}

/// The join tokens in the output of a command, each with whether it is for managers.
pub(super) fn tokens(entry: &TranscriptEntry) -> impl Iterator<Item = (&str, bool)> {
    let mut is_manager = entry.call.operands.iter().any(|it| it.text == "manager");
    lines(&entry.output).filter_map(move |line| {
        if let Some(role) = line.strip_prefix("To add a ") {
            is_manager = role.starts_with("manager");
        }
        let token = names(line).find(|it| it.starts_with(TOKEN_PREFIX))?;
        Some((token, is_manager))
    })
}

/// Returns the task of a container: `web.1` for `web.1.ID`, and just `web` for a container of a
/// global service.
pub(super) fn task_of(container: &str) -> Option<&str> {
    let task = strip_id_suffix(container)?;
    Some(strip_id_suffix(task).unwrap_or(task))
}

/// Removes the ID of a task or a node, with its dot, from the end of a name.
fn strip_id_suffix(name: &str) -> Option<&str> {
    let (stem, id) = name.rsplit_once('.')?;
    (id.len() == SWARM_ID_LENGTH).then_some(stem)
}

/// Returns whether docker may have generated a name, such as `eager_turing`. A name that begins
/// with a known stack does not count.
pub(super) fn may_be_generated(name: &str, is_defined: &dyn Fn(&str) -> bool) -> bool {
    let base = name.split('.').next().unwrap_or(name);
    !is_defined(base)
        && base
            .split_once('_')
            .is_some_and(|(stack, _)| !is_defined(stack))
}

/// The objects that a page has printed so far, by their IDs and by the names that docker has
/// generated.
#[derive(Default)]
pub(super) struct PrintedObjects {
    by_id_or_name: BTreeMap<String, (PlaceholderKind, PlaceholderTarget)>,
    /// The last service that was created without a name.
    pub(super) unnamed: Option<PlaceholderTarget>,
}

impl PrintedObjects {
    /// Records the objects in a command's output. `is_defined` returns whether an earlier command
    /// has defined a name.
    pub(super) fn learn(
        &mut self,
        call: &WrittenCall,
        output: &str,
        is_defined: &dyn Fn(&str) -> bool,
    ) {
        for (kind, words) in rows(output) {
            self.learn_row(kind, &words, is_defined);
        }
        self.learn_created(call, output);
    }

    /// Records which object the ID in a row of a list stands for. `words` has at least two entries,
    /// of which the first is the ID.
    fn learn_row(
        &mut self,
        kind: PlaceholderKind,
        words: &[&str],
        is_defined: &dyn Fn(&str) -> bool,
    ) {
        // The name is the last column of `docker ps`, and the second one of every other list.
        let (name, image) = match kind {
            PlaceholderKind::Container => (words[words.len() - 1], words.get(1)),
            PlaceholderKind::Service => {
                // The image follows the replicas, such as `3/3`.
                let image = words.iter().skip_while(|it| !it.contains('/')).nth(1);
                (words[1], image)
            }
            _ => (words[1], None),
        };
        let name = task_of(name).unwrap_or(name);

        // A generated name will differ in the run, so the image has to identify the object.
        let target = match image {
            Some(&image) if may_be_generated(name, is_defined) => {
                let target = PlaceholderTarget::Image(image.to_owned());
                self.by_id_or_name
                    .insert(name.to_owned(), (kind, target.clone()));
                target
            }
            _ => PlaceholderTarget::Named(name.to_owned()),
        };

        let id = words[0].trim_end_matches(['.', '…']);
        self.by_id_or_name.insert(id.to_owned(), (kind, target));
    }

    /// Records the object that a command creates, under the ID that it prints.
    fn learn_created(&mut self, call: &WrittenCall, output: &str) {
        let named = |name: &str| PlaceholderTarget::Named(name.to_owned());
        let kind = PlaceholderKind::of_operands(call);
        let operand = call.operands.first().map(|it| it.text.as_str());
        let (kind, target) = match (&call.path[..], call.flag("name"), operand) {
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
            self.by_id_or_name.insert(id.to_owned(), (kind, target));
        }
    }

    /// Returns the object with the generated name `word`, or whose ID begins with `word` or is its
    /// first 12 characters.
    pub(super) fn find(&self, word: &str) -> Option<&(PlaceholderKind, PlaceholderTarget)> {
        if let Some((id, object)) = self.by_id_or_name.range(word.to_owned()..).next() {
            let is_generated_name = id.contains('_');
            if id == word || (id.starts_with(word) && !is_generated_name) {
                return Some(object);
            }
        }

        if !is_id(word) {
            return None;
        }
        self.by_id_or_name.get(word.get(..SHORT_ID_LENGTH)?)
    }
}
