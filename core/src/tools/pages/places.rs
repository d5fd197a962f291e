//! Infers the machine on which a command runs from its code fence, prompt, comment or the text
//! before its block.

use serde::{Deserialize, Serialize};

use super::call::names;
use super::cluster::{PageMachine, is_numbered_machine};
use super::draft::DraftBlock;
use super::printed;
use super::transcript::TranscriptEntry;
use crate::base::collections::BTreeSet;

/// The maximum number of words before a block that are compared with the names of machines.
pub(super) const WORD_COUNT_MAX: usize = 100;
/// The maximum number of bytes of a text that are searched for the names of machines.
const TEXT_BYTES_MAX: usize = 4 << 10;
/// The maximum number of sentences before a block that are searched for its machine.
const SENTENCE_COUNT_MAX: usize = 8;

/// Where a page says to type a command. It is a warning if the command runs anywhere else.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PagePlace {
    /// The place in the page's words.
    pub name: String,
    /// The machines that those words can mean. Empty if the cluster has no such machine.
    pub machines: Vec<String>,
}

impl PagePlace {
    pub(super) fn of(indices: &[usize], machines: &[PageMachine]) -> Self {
        let machines: Vec<String> = indices
            .iter()
            .map(|&it| machines[it].name.clone())
            .collect();
        Self {
            name: machines.join(" and "),
            machines,
        }
    }

    pub(super) fn unknown(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            machines: Vec::new(),
        }
    }
}

/// Returns the short name that prompts and prose use for a machine: `lab2` for `lab2-7f3a` and for
/// `lab2.example.com`.
fn short_name(name: &str) -> &str {
    let host = name.split('.').next().unwrap_or(name);
    let first = host.split('-').next();
    first
        .filter(|it| it.ends_with(char::is_numeric))
        .unwrap_or(host)
}

/// Returns the index of the machine that `name` means. `name` is an address, or a hostname in its
/// short or long form.
pub(super) fn named(name: &str, machines: &[PageMachine]) -> Option<usize> {
    let (address, host) = (name.parse().ok(), name.split('.').next());
    let same = machines.iter().position(|it| {
        it.name.eq_ignore_ascii_case(name) || (address.is_some() && it.address == address)
    });
    same.or_else(|| {
        machines.iter().position(|it| {
            [it.name.split('.').next(), Some(short_name(&it.name))].contains(&Some(name))
                || host == Some(&it.name)
        })
    })
}

/// The machines that a text names, in its order: `swarm-worker1`, `Worker1`, `worker 1` or `워커1`.
/// With `takes_roles`, `worker` means the last worker and `manager` the first manager.
pub(super) fn mentioned(text: &str, machines: &[PageMachine], takes_roles: bool) -> Vec<usize> {
    let plain = |name: &str| name.to_lowercase().replace(['-', '_'], "");
    let text = text[..text.floor_char_boundary(TEXT_BYTES_MAX)]
        .replace("워커", " _worker")
        .replace("매니저", " _manager");
    let words: Vec<&str> = names(&text).take(WORD_COUNT_MAX).collect();
    let forms: Vec<[String; 3]> = (machines.iter())
        .map(|it| {
            [
                &it.name,
                short_name(&it.name),
                it.name
                    .rsplit('-')
                    .next()
                    .filter(|it| it.len() > 3)
                    .unwrap_or(&it.name),
            ]
            .map(plain)
        })
        .collect();
    let find = |word: &str| {
        let word = plain(word);
        forms.iter().position(|it| it.contains(&word))
    };
    let found = words.iter().enumerate().filter_map(|(index, word)| {
        let number = words.get(index + 1).filter(|it| it.parse::<u8>().is_ok());
        let numbered = number.and_then(|it| find(&format!("{word}{it}")));
        numbered
            .or_else(|| find(word))
            .or_else(|| match word.to_lowercase().as_str() {
                "worker" if takes_roles => machines.iter().rposition(|it| !it.is_manager),
                "manager" if takes_roles => machines.iter().position(|it| it.is_manager),
                _ => None,
            })
    });
    found.collect()
}

/// Returns the sentences at the end of a text in lower case, the last one first.
fn last_sentences(text: &str) -> Vec<String> {
    let text = &text[text.floor_char_boundary(text.len().saturating_sub(TEXT_BYTES_MAX))..];
    let sentences = text.trim().rsplit('\n').flat_map(|it| it.rsplit(". "));
    sentences
        .map(|it| it.trim().to_lowercase())
        .take(SENTENCE_COUNT_MAX)
        .collect()
}

pub(super) fn last_sentence(text: &str) -> String {
    last_sentences(text).into_iter().next().unwrap_or_default()
}

fn has_word(phrase: &str, words: &[&str]) -> bool {
    words.iter().any(|word| {
        if word.is_ascii() {
            names(phrase).any(|it| it == *word)
        } else {
            phrase.contains(word)
        }
    })
}

/// Returns the first name such as `worker3` or `node 3` in a text that no machine has.
fn unknown_machine(text: &str, machines: &[PageMachine]) -> Option<String> {
    let text = text
        .replace("워커", " worker")
        .replace("매니저", " manager");
    let words: Vec<&str> = names(&text).take(WORD_COUNT_MAX).collect();
    let mut names = words.iter().enumerate().map(|(index, word)| {
        let number = words
            .get(index + 1)
            .filter(|it| it.len() == 1 && it.parse::<u8>().is_ok());
        format!("{}{}", word.trim_matches('_'), number.unwrap_or(&""))
    });
    names.find(|it| is_numbered_machine(it) && mentioned(it, machines, false).is_empty())
}

/// Returns where the last sentence about a machine in `text` says to type. Unlike [`stated`], this
/// keeps a place that is not understood, so that the run can warn of it. `entries` are the commands
/// that the text is about.
pub(super) fn said(
    text: &str,
    entries: &[TranscriptEntry],
    machines: &[PageMachine],
) -> Option<PagePlace> {
    for (index, sentence) in last_sentences(text).iter().enumerate() {
        let named = mentioned(sentence, machines, true);
        let Some(phrase) = place_phrase(sentence).or_else(|| destination(sentence, machines))
        else {
            match unknown_machine(sentence, machines) {
                Some(name)
                    if index == 0
                        && mentioned(sentence, machines, false).is_empty()
                        && !entries.iter().any(is_about_others) =>
                {
                    return Some(PagePlace::unknown(&name));
                }
                None if named.is_empty() => continue,
                _ => return None,
            }
        };
        let those = |is_meant: &dyn Fn(usize) -> bool| PagePlace {
            name: phrase
                .trim_matches(|it: char| !it.is_alphanumeric())
                .to_owned(),
            ..PagePlace::of(
                &(0..machines.len())
                    .filter(|&it| is_meant(it))
                    .collect::<Vec<_>>(),
                machines,
            )
        };
        let explicit = mentioned(phrase, machines, false);
        let others = [
            "another",
            "except",
            "other",
            "remaining",
            "second",
            "third",
            "나머지",
            "다른",
            "제외",
        ];
        return if let Some(name) = unknown_machine(phrase, machines) {
            Some(PagePlace::unknown(&name))
        } else if has_word(phrase, &others) {
            Some(those(&|it| it > 0))
        } else if !explicit.is_empty() {
            Some(PagePlace::of(&explicit, machines))
        } else if has_word(phrase, &["worker", "workers", "워커"])
            && !has_word(phrase, &["manager", "매니저"])
        {
            Some(those(&|it| !machines[it].is_manager))
        } else {
            lone_name(phrase, sentence).map(PagePlace::unknown)
        };
    }
    None
}

/// Returns the machine to which a sentence sends its reader, as "Log in to worker2" and the heading
/// "worker2" do.
fn destination<'s>(sentence: &'s str, machines: &[PageMachine]) -> Option<&'s str> {
    const VERBS: [&str; 9] = [
        "back to ",
        "go to ",
        "log in to ",
        "log into ",
        "login to ",
        "move to ",
        "ssh into ",
        "ssh to ",
        "switch to ",
    ];
    let rest = VERBS
        .iter()
        .filter_map(|it| sentence.rsplit_once(it))
        .map(|(_, rest)| rest)
        .min_by_key(|it| it.len());
    let is_one_name = sentence
        .split(' ')
        .skip(1)
        .all(|it| it.starts_with(char::is_numeric));
    let rest = rest.or(is_one_name.then_some(sentence))?;
    let phrase = &rest[..rest.split_inclusive(' ').take(3).map(str::len).sum()];
    let is_machine = !mentioned(phrase, machines, true).is_empty()
        || unknown_machine(phrase, machines).is_some();
    is_machine.then_some(phrase)
}

/// Returns the name in "On cedar, run", unless it is a word for something other than one machine.
fn lone_name<'p>(phrase: &'p str, sentence: &str) -> Option<&'p str> {
    const OTHER_WORDS: &str = "both centos completion debian error failure fedora host it leader linux localhost mac macos \
        manager managers master nodes osx startup success them ubuntu windows";
    let name = phrase.trim().trim_end_matches([',', ':', '.']);
    let stands_alone = name.len() < phrase.trim().len() || sentence.ends_with(name);
    let is_name = names(name).next() == Some(name) && name.starts_with(char::is_alphabetic);
    (stands_alone && is_name && !OTHER_WORDS.split(' ').any(|it| it == name)).then_some(name)
}

/// The machines at which a text tells its reader to type, as in "On both workers:" or "Run this on
/// node2 and node3".
pub(super) fn stated(text: &str, machines: &[PageMachine]) -> Vec<usize> {
    let sentence = last_sentence(text);
    let Some(phrase) = place_phrase(&sentence) else {
        return Vec::new();
    };
    let mut found = mentioned(phrase, machines, false);
    let has = |words: &[&str]| has_word(phrase, words);
    if has(&["except", "but", "other", "remaining", "제외", "나머지"]) {
        return Vec::new();
    }
    if has(&["or", "one", "any", "either", "또는", "하나"]) {
        found.truncate(1);
    } else if has(&["all", "both", "each", "every", "모든", "각"])
        && !phrase.contains(char::is_numeric)
    {
        let workers = has(&["worker", "workers", "워커"]);
        let managers = has(&["manager", "managers", "매니저"]);
        let all = !workers
            && !managers
            && has(&[
                "node", "nodes", "machine", "machines", "host", "hosts", "노드", "서버",
            ]);
        return (0..machines.len())
            .filter(|&it| {
                all || if machines[it].is_manager {
                    managers
                } else {
                    workers
                }
            })
            .collect();
    }
    if found.is_empty() {
        found.extend(mentioned(phrase, machines, true).first());
    }
    let mut seen = BTreeSet::new();
    found.retain(|&it| seen.insert(it));
    found
}

/// Returns the words of a sentence that say on which machine to type. "Start a task on worker1" has
/// none, because it says where the task runs.
fn place_phrase(sentence: &str) -> Option<&str> {
    if let Some((place, rest)) = sentence.split_once("에서") {
        let rest = rest.trim_matches([' ', ':', '.']);
        let is_order = matches!(rest, "" | "실행")
            || [
                "실행한다",
                "실행합",
                "실행하",
                "실행해",
                "입력",
                "다음",
                "아래",
            ]
            .iter()
            .any(|it| rest.starts_with(it));
        return is_order.then_some(place);
    }
    let rest = sentence.strip_prefix("on ").or_else(|| {
        let (before, rest) = sentence.split_once(" on ")?;
        let is_order = matches!(
            before.trim_end_matches(','),
            "then" | "now" | "next" | "run"
        ) || [
            "run this",
            "run these",
            "the following",
            "command",
            "commands",
        ]
        .iter()
        .any(|it| before.ends_with(it));
        is_order.then_some(rest)
    })?;
    // The phrase ends at the first word that cannot describe a machine, such as "ping" in "On
    // node1, ping node2".
    let words = rest.split_inclusive(' ').take_while(|word| {
        let word = word.trim_matches(|it: char| !it.is_alphanumeric());
        word.contains(char::is_numeric)
            || ["work", "manag", "master", "node", "machine", "host"].iter().any(|it| word.contains(it))
            || "a all and another any both but each either every except of one or other remaining second swarm the third three two your".split(' ').any(|it| it == word)
    });
    // Always include the first word in the phrase, because it can be any hostname.
    let first = rest.find(' ').unwrap_or(rest.len());
    Some(&rest[..words.map(str::len).sum::<usize>().max(first)])
}

/// Returns whether the commands of a block can be repeated on several machines, as "On both
/// workers:" asks.
pub(super) fn is_repeatable(block: &DraftBlock) -> bool {
    block.entries.iter().all(|it| {
        let call = &it.call;
        it.host().is_none()
            && call.remote.is_none()
            && !call.changes_machine()
            && !call.opens_shell()
            && is_local(it)
            && !is_about_others(it)
            && !call.is_swarm("join")
            && call.word(0) != "exit"
    })
}

/// Returns whether a node that the prose names is what the command is about, rather than the
/// machine that runs it.
fn is_about_others(entry: &TranscriptEntry) -> bool {
    let call = &entry.call;
    (call.needs_manager() || call.is_swarm("init") || call.path == ["network", "create"])
        && printed::error(&entry.output).is_none()
}

/// Returns whether it matters on which machine a command is typed. It does not for `ssh` or for the
/// console commands that inject failures, which name their machine themselves.
fn is_local(entry: &TranscriptEntry) -> bool {
    let program = entry.call.word(0);
    crate::shell::find(program).is_some() || matches!(program, "systemctl" | "service" | "reboot")
}

/// Returns the terminal, counted from 0, that a fence such as `term1` names. The site "Play with
/// Docker" has those.
pub(super) fn terminal(block: &DraftBlock) -> Option<usize> {
    let number = block.language.strip_prefix("term")?;
    usize::from(number.parse::<u8>().ok()?).checked_sub(1)
}

/// Returns the machine that the fence or the preceding prose names for a whole block.
pub(super) fn of_block(block: &DraftBlock, machines: &[PageMachine]) -> Option<usize> {
    let terminal =
        terminal(block).map(|it| named(&format!("node{}", it + 1), machines).unwrap_or(it));
    terminal.filter(|&it| it < machines.len()).or_else(|| {
        let mut entries = block.entries.iter();
        if !entries.clone().any(is_local)
            || entries.any(|it| is_about_others(it) || it.call.is_swarm("join"))
        {
            return None;
        }
        mentioned(&block.prose, machines, true).first().copied()
    })
}

/// The machine that the prompt of a command names, or a comment such as `# on worker1`.
pub(super) fn of_command(entry: &TranscriptEntry, machines: &[PageMachine]) -> Option<usize> {
    if let Some(host) = entry.host() {
        return named(host, machines).or_else(|| mentioned(host, machines, true).first().copied());
    }
    let (comment, call) = (entry.comment.lines().next_back()?, &entry.call);
    let is_place = comment.contains("에서")
        || names(comment).any(|it| it.eq_ignore_ascii_case("on"))
        || call.is_swarm("leave");
    if !is_place || !is_local(entry) || is_about_others(entry) || call.is_swarm("join") {
        return None;
    }
    mentioned(comment, machines, true).first().copied()
}
