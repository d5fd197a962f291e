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

const WORKER_WORDS: [&str; 3] = ["worker", "workers", "워커"];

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
    pub(super) fn from_indices(indices: &[usize], machines: &[PageMachine]) -> Self {
        let machines: Vec<String> = indices
            .iter()
            .map(|&index| machines[index].name.clone())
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
    let host = without_domain(name);
    host.split('-')
        .next()
        .filter(|prefix| prefix.ends_with(char::is_numeric))
        .unwrap_or(host)
}

/// Returns the index of the machine that `name` means. `name` is an address, or a hostname in its
/// short or long form.
pub(super) fn find_machine(name: &str, machines: &[PageMachine]) -> Option<usize> {
    let address = name.parse().ok();
    let is_exact = |machine: &PageMachine| {
        machine.name.eq_ignore_ascii_case(name) || (address.is_some() && machine.address == address)
    };
    let is_other_form = |machine: &PageMachine| {
        without_domain(&machine.name) == name
            || short_name(&machine.name) == name
            || machine.name == without_domain(name)
    };

    machines
        .iter()
        .position(is_exact)
        .or_else(|| machines.iter().position(is_other_form))
}

fn without_domain(hostname: &str) -> &str {
    hostname.split('.').next().unwrap_or(hostname)
}

/// Returns the machines that a text names, in its order: `swarm-worker1`, `Worker1`, `worker 1` or
/// `워커1`.
pub(super) fn mentioned_by_name(text: &str, machines: &[PageMachine]) -> Vec<usize> {
    mentioned(text, machines, &|_| None)
}

/// Like [`mentioned_by_name`], but `worker` also means the last worker, and `manager` the first
/// manager.
pub(super) fn mentioned_by_name_or_role(text: &str, machines: &[PageMachine]) -> Vec<usize> {
    mentioned(text, machines, &|word| match word.to_lowercase().as_str() {
        "worker" => machines.iter().rposition(|it| !it.is_manager),
        "manager" => machines.iter().position(|it| it.is_manager),
        _ => None,
    })
}

/// Returns the machines that the words of a text name. `fallback` looks up the other words.
fn mentioned(
    text: &str,
    machines: &[PageMachine],
    fallback: &dyn Fn(&str) -> Option<usize>,
) -> Vec<usize> {
    // With the underscore, a Korean word counts as a part of a name, but not as a role.
    let text = text[..text.floor_char_boundary(TEXT_BYTES_MAX)]
        .replace("워커", " _worker")
        .replace("매니저", " _manager");
    let words: Vec<&str> = names(&text).take(WORD_COUNT_MAX).collect();

    let forms: Vec<[String; 3]> = machines.iter().map(|it| name_forms(&it.name)).collect();
    let find = |word: &str| {
        let word = normalized(word);
        forms.iter().position(|it| it.contains(&word))
    };

    let indices = words.iter().enumerate().filter_map(|(index, word)| {
        let number = words.get(index + 1).filter(|it| it.parse::<u8>().is_ok());
        number
            .and_then(|number| find(&format!("{word}{number}")))
            .or_else(|| find(word))
            .or_else(|| fallback(word))
    });
    indices.collect()
}

/// Returns the ways in which prose writes a hostname: whole, short, and by its last part unless
/// that has only a few characters.
fn name_forms(hostname: &str) -> [String; 3] {
    let last_part = hostname.rsplit('-').next().filter(|part| part.len() > 3);
    [
        hostname,
        short_name(hostname),
        last_part.unwrap_or(hostname),
    ]
    .map(normalized)
}

fn normalized(name: &str) -> String {
    name.to_lowercase().replace(['-', '_'], "")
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

/// Returns whether a phrase has one of `words`. A Korean word may be a part of a longer one.
pub(super) fn has_word(phrase: &str, words: &[&str]) -> bool {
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

    let mut candidates = words.iter().enumerate().map(|(index, word)| {
        let digit = words
            .get(index + 1)
            .filter(|next| next.len() == 1 && next.parse::<u8>().is_ok());
        format!("{}{}", word.trim_matches('_'), digit.unwrap_or(&""))
    });
    candidates
        .find(|name| is_numbered_machine(name) && mentioned_by_name(name, machines).is_empty())
}

/// Returns where the last sentence about a machine in `text` says to type. Unlike
/// [`stated_machines`], this keeps a place that is not understood, so that the run can warn of it.
/// `entries` are the commands that the text is about.
pub(super) fn stated_place(
    text: &str,
    entries: &[TranscriptEntry],
    machines: &[PageMachine],
) -> Option<PagePlace> {
    for (index, sentence) in last_sentences(text).iter().enumerate() {
        if let Some(phrase) = place_phrase(sentence).or_else(|| destination(sentence, machines)) {
            return place_in_phrase(phrase, sentence, machines);
        }

        if let Some(name) = unknown_machine(sentence, machines) {
            let is_last_sentence = index == 0;
            let is_place = is_last_sentence
                && mentioned_by_name(sentence, machines).is_empty()
                && !entries.iter().any(is_about_others);
            return is_place.then(|| PagePlace::unknown(&name));
        }
        if !mentioned_by_name_or_role(sentence, machines).is_empty() {
            return None;
        }
    }
    None
}

/// Returns the place that `phrase`, a part of `sentence` such as "the other nodes", means.
fn place_in_phrase(phrase: &str, sentence: &str, machines: &[PageMachine]) -> Option<PagePlace> {
    /// These words mean any machine but the first.
    const OTHERS: [&str; 9] = [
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

    if let Some(name) = unknown_machine(phrase, machines) {
        return Some(PagePlace::unknown(&name));
    }

    // "Except node1" names a machine that it does not mean, so these words go before any name.
    if has_word(phrase, &OTHERS) {
        let others: Vec<usize> = (1..machines.len()).collect();
        return Some(group_place(phrase, &others, machines));
    }

    let named = mentioned_by_name(phrase, machines);
    if !named.is_empty() {
        return Some(PagePlace::from_indices(&named, machines));
    }

    if has_word(phrase, &WORKER_WORDS) && !has_word(phrase, &["manager", "매니저"]) {
        let workers: Vec<usize> = (0..machines.len())
            .filter(|&index| !machines[index].is_manager)
            .collect();
        return Some(group_place(phrase, &workers, machines));
    }
    lone_name(phrase, sentence).map(PagePlace::unknown)
}

/// Returns the place for a group of machines, named by the `phrase` that describes them.
fn group_place(phrase: &str, group: &[usize], machines: &[PageMachine]) -> PagePlace {
    let name = phrase.trim_matches(|it: char| !it.is_alphanumeric());
    PagePlace {
        name: name.to_owned(),
        ..PagePlace::from_indices(group, machines)
    }
}

/// Returns what follows the last verb such as "go to" in a sentence.
fn after_verb_of_motion(sentence: &str) -> Option<&str> {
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
    VERBS
        .iter()
        .filter_map(|verb| sentence.rsplit_once(verb))
        .map(|(_, after)| after)
        .min_by_key(|after| after.len())
}

/// Returns the machine to which a sentence sends its reader, as "Log in to worker2" and the heading
/// "worker2" do.
fn destination<'s>(sentence: &'s str, machines: &[PageMachine]) -> Option<&'s str> {
    const PHRASE_WORD_COUNT_MAX: usize = 3;

    // A heading such as "worker2" or "node 2" is one word, followed at most by numbers.
    let is_one_name = sentence
        .split(' ')
        .skip(1)
        .all(|word| word.starts_with(char::is_numeric));
    let target = match after_verb_of_motion(sentence) {
        Some(target) => target,
        None if is_one_name => sentence,
        None => return None,
    };

    let words = target.split_inclusive(' ').take(PHRASE_WORD_COUNT_MAX);
    let phrase = &target[..words.map(str::len).sum()];
    let is_machine = !mentioned_by_name_or_role(phrase, machines).is_empty()
        || unknown_machine(phrase, machines).is_some();
    is_machine.then_some(phrase)
}

/// Returns the name in "On cedar, run", unless it is a word for something other than one machine.
fn lone_name<'p>(phrase: &'p str, sentence: &str) -> Option<&'p str> {
    const OTHER_WORDS: &str = "both centos completion debian error failure fedora host it leader \
        linux localhost mac macos manager managers master nodes osx startup success them ubuntu \
        windows";

    let name = phrase.trim().trim_end_matches([',', ':', '.']);
    let stands_alone = name.len() < phrase.trim().len() || sentence.ends_with(name);
    let is_name = names(name).next() == Some(name) && name.starts_with(char::is_alphabetic);
    (stands_alone && is_name && !OTHER_WORDS.split(' ').any(|it| it == name)).then_some(name)
}

/// The machines at which a text tells its reader to type, as in "On both workers:" or "Run this on
/// node2 and node3".
pub(super) fn stated_machines(text: &str, machines: &[PageMachine]) -> Vec<usize> {
    let sentence = last_sentence(text);
    let Some(phrase) = place_phrase(&sentence) else {
        return Vec::new();
    };
    let has = |words: &[&str]| has_word(phrase, words);
    if has(&["except", "but", "other", "remaining", "제외", "나머지"]) {
        return Vec::new();
    }

    let mut indices = mentioned_by_name(phrase, machines);
    if has(&["or", "one", "any", "either", "또는", "하나"]) {
        indices.truncate(1);
    } else if has(&["all", "both", "each", "every", "모든", "각"])
        && !phrase.contains(char::is_numeric)
    {
        return whole_group(phrase, machines);
    }
    if indices.is_empty() {
        indices.extend(mentioned_by_name_or_role(phrase, machines).first());
    }

    let mut seen = BTreeSet::new();
    indices.retain(|&index| seen.insert(index));
    indices
}

/// Returns the machines that a phrase such as "all workers" or "every node" means.
fn whole_group(phrase: &str, machines: &[PageMachine]) -> Vec<usize> {
    const MACHINE_WORDS: [&str; 8] = [
        "node", "nodes", "machine", "machines", "host", "hosts", "노드", "서버",
    ];

    let means_workers = has_word(phrase, &WORKER_WORDS);
    let means_managers = has_word(phrase, &["manager", "managers", "매니저"]);
    if !means_workers && !means_managers && has_word(phrase, &MACHINE_WORDS) {
        return (0..machines.len()).collect();
    }

    (0..machines.len())
        .filter(|&index| {
            if machines[index].is_manager {
                means_managers
            } else {
                means_workers
            }
        })
        .collect()
}

/// Returns the words of a sentence that say on which machine to type. "Start a task on worker1" has
/// none, because it says where the task runs.
fn place_phrase(sentence: &str) -> Option<&str> {
    // In Korean, the place comes before the particle "에서" ("on").
    if let Some((place, after)) = sentence.split_once("에서") {
        return is_korean_instruction(after).then_some(place);
    }

    let after_on = sentence.strip_prefix("on ").or_else(|| {
        let (before, after) = sentence.split_once(" on ")?;
        is_instruction(before).then_some(after)
    })?;

    // The phrase ends at the first word that cannot describe a machine, such as "ping" in "On
    // node1, ping node2".
    let length: usize = after_on
        .split_inclusive(' ')
        .take_while(|word| can_describe_machine(word))
        .map(str::len)
        .sum();
    // Always include the first word in the phrase, because it can be any hostname.
    let first_word_length = after_on.find(' ').unwrap_or(after_on.len());
    Some(&after_on[..length.max(first_word_length)])
}

/// Returns whether the words before "on" tell the reader to type something.
fn is_instruction(words: &str) -> bool {
    const ENDINGS: [&str; 5] = [
        "run this",
        "run these",
        "the following",
        "command",
        "commands",
    ];
    matches!(words.trim_end_matches(','), "then" | "now" | "next" | "run")
        || ENDINGS.iter().any(|ending| words.ends_with(ending))
}

/// Returns whether the words after "에서" tell the reader to type something: they are empty, or
/// begin with "run", "enter", "the following" or "below".
fn is_korean_instruction(words: &str) -> bool {
    const BEGINNINGS: [&str; 7] = [
        "실행한다",
        "실행합",
        "실행하",
        "실행해",
        "입력",
        "다음",
        "아래",
    ];
    let words = words.trim_matches([' ', ':', '.']);
    matches!(words, "" | "실행") || BEGINNINGS.iter().any(|it| words.starts_with(it))
}

fn can_describe_machine(word: &str) -> bool {
    const STEMS: [&str; 6] = ["work", "manag", "master", "node", "machine", "host"];
    const QUALIFIERS: &str = "a all and another any both but each either every except of one or \
        other remaining second swarm the third three two your";

    let word = word.trim_matches(|it: char| !it.is_alphanumeric());
    word.contains(char::is_numeric)
        || STEMS.iter().any(|stem| word.contains(stem))
        || QUALIFIERS.split(' ').any(|qualifier| qualifier == word)
}

/// Returns whether the commands of a block can be repeated on several machines, as "On both
/// workers:" asks.
pub(super) fn is_repeatable(block: &DraftBlock) -> bool {
    block.entries.iter().all(|entry| {
        let call = &entry.call;
        entry.host().is_none()
            && call.remote.is_none()
            && !call.changes_machine()
            && !call.opens_shell()
            && is_local(entry)
            && !is_about_others(entry)
            && !call.is_swarm("join")
            && call.word(0) != "exit"
    })
}

/// Returns whether a node that the prose names is what the command is about, rather than the
/// machine that runs it.
fn is_about_others(entry: &TranscriptEntry) -> bool {
    let call = &entry.call;
    (call.needs_manager() || call.is_swarm("init") || call.path == ["network", "create"])
        && printed::first_error(&entry.output).is_none()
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
pub(super) fn machine_of_block(block: &DraftBlock, machines: &[PageMachine]) -> Option<usize> {
    if let Some(terminal) = terminal(block) {
        let index = find_machine(&format!("node{}", terminal + 1), machines).unwrap_or(terminal);
        if index < machines.len() {
            return Some(index);
        }
    }

    let concerns_other_node =
        |entry: &TranscriptEntry| is_about_others(entry) || entry.call.is_swarm("join");
    if !block.entries.iter().any(is_local) || block.entries.iter().any(concerns_other_node) {
        return None;
    }
    first_mentioned(&block.prose, machines)
}

fn first_mentioned(text: &str, machines: &[PageMachine]) -> Option<usize> {
    mentioned_by_name_or_role(text, machines).first().copied()
}

/// The machine that the prompt of a command names, or a comment such as `# on worker1`.
pub(super) fn machine_of_command(
    entry: &TranscriptEntry,
    machines: &[PageMachine],
) -> Option<usize> {
    if let Some(host) = entry.host() {
        return find_machine(host, machines).or_else(|| first_mentioned(host, machines));
    }

    let comment = entry.comment.lines().next_back()?;
    let call = &entry.call;
    let is_place = comment.contains("에서")
        || names(comment).any(|it| it.eq_ignore_ascii_case("on"))
        || call.is_swarm("leave");
    if !is_place || !is_local(entry) || is_about_others(entry) || call.is_swarm("join") {
        return None;
    }
    first_mentioned(comment, machines)
}
