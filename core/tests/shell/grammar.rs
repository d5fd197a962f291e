//! Generates valid scripts that end, and whose output POSIX defines.
//!
//! A real shell runs them. So the name of each program is fixed text, and is that of a builtin or
//! of a filter, and the only file is `f` in the current directory.
//!
//! Left out, because dash and bash differ there: backslashes in the values for `echo`, misused
//! builtins, an empty `$()`, and `break` in a subshell. No command of a pipeline writes the file,
//! because real ones run side by side.

use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::internal::shell::quoted;

type Text = BoxedStrategy<String>;

/// How deeply compound commands and substitutions are nested.
const DEPTH: usize = 2;
/// Gives the scripts something to expand and to read. The variable `c` is not set.
const PRELUDE: &str = "a='x  y' b= n=2; set -- p 'q r'; printf 'one two\\nthree\\n' > f";
/// Shows what a script has left behind, and ends with its exit code.
const EPILOGUE: &str =
    r#"s=$?; printf '<%s>' "$s" "${a-u}" "${b-u}" "${c-u}" "$n" "$@"; cat f; exit $s"#;

pub(crate) fn scripts() -> Text {
    let mut commands = simple_commands(&words(None));
    for depth in 0..DEPTH {
        let inner_lists = lists(&commands);
        let words = words(Some(&inner_lists));
        commands = prop_oneof![
            simple_commands(&words),
            compound_commands(&inner_lists, &words, depth),
        ]
        .boxed();
    }

    let statement = prop_oneof![
        6 => lists(&commands),
        1 => (printing_commands(&words(None)), one_of(&[">", ">>"]))
            .prop_map(|(command, operator)| format!("{command} {operator} f")),
        1 => (one_of(&["E", "'E'"]), quoted_texts(&expansions()))
            .prop_map(|(delimiter, text)| format!("cat <<{delimiter}\n{text}\nE")),
    ];
    let options = one_of(&["", "", "set -e", "trap 'echo end $?' EXIT"]);
    (options, joined(&statement.boxed(), 1..4, "\n"))
        .prop_map(|(options, body)| format!("{PRELUDE}\n{options}\n{body}\n{EPILOGUE}"))
        .boxed()
}

fn one_of(texts: &'static [&'static str]) -> Text {
    select(texts).prop_map(str::to_owned).boxed()
}

fn joined(parts: &Text, count: std::ops::Range<usize>, separator: &'static str) -> Text {
    prop::collection::vec(parts.clone(), count)
        .prop_map(move |parts| parts.join(separator))
        .boxed()
}

fn names() -> Text {
    one_of(&["a", "b", "c"])
}

fn patterns() -> Text {
    one_of(&[
        "x", "*", "x*", "*y", "?", "[0-9]", "[!x]*", "*' '", "''", "\"$b\"", "$n",
    ])
}

/// Expansions of variables and arithmetic.
fn expansions() -> Text {
    let parameters = one_of(&[
        "$?", "${a}", "${b}", "${c}", "${n}", "$1", "$2", "$#", "$*", "${#a}",
    ]);
    let operand = one_of(&["", "z", "v w", "$?", "$a", "\"$a\"", "${b:-k}"]);
    let defaults = (names(), one_of(&["-", ":-", "+", ":+", "=", ":="]), operand)
        .prop_map(|(name, operator, operand)| format!("${{{name}{operator}{operand}}}"));
    let cuts = (names(), one_of(&["#", "##", "%", "%%"]), patterns())
        .prop_map(|(name, operator, pattern)| format!("${{{name}{operator}{pattern}}}"));

    let number = one_of(&["0", "3", "n", "$n", "$?", "$#", "(n = n + 1)"]);
    let operator = one_of(&["+", "-", "<", "==", "&&", "||", "% 2 +", "/ 2 -"]);
    let arithmetic = (number.clone(), operator, number)
        .prop_map(|(left, operator, right)| format!("$(({left} {operator} {right}))"));

    prop_oneof![
        2 => Just("$?".to_owned()),
        4 => parameters,
        2 => defaults,
        1 => cuts,
        1 => arithmetic,
    ]
    .boxed()
}

/// What can stand between double quotes or in a here-document.
fn quoted_texts(expansions: &Text) -> Text {
    let part = prop_oneof![
        one_of(&["x", " ", "'", ";", "\\$", "#"]),
        expansions.clone()
    ];
    joined(&part.boxed(), 0..4, "")
}

/// Words whose substitutions run one of `lists`, or else a fixed command.
fn words(lists: Option<&Text>) -> Text {
    let fixed = one_of(&[
        "$(true)",
        "$(exit 3)",
        "$(echo $?)",
        "$(echo \"$a\")",
        "`echo $c; false`",
    ]);
    let substitutions = match lists {
        Some(lists) => {
            prop_oneof![fixed, lists.clone().prop_map(|it| format!("$( {it} )"))].boxed()
        }
        None => fixed,
    };
    let expansions = prop_oneof![2 => expansions(), 1 => substitutions].boxed();

    let part = prop_oneof![
        one_of(&["x", "y", "1", "''", "' $a '", "\\ ", "\\\"", "$@"]),
        expansions.clone(),
        quoted_texts(&expansions).prop_map(|text| format!("\"{text}\"")),
    ];
    // dash makes an empty field of the spaces in an unquoted value that follows `"$@"` in a word.
    prop_oneof![12 => joined(&part.boxed(), 1..3, ""), 1 => one_of(&["\"$@\"", "x\"$@\"y"])].boxed()
}

fn printing_commands(words: &Text) -> Text {
    (
        one_of(&["printf '<%s>'", "echo ."]),
        joined(words, 1..4, " "),
    )
        .prop_map(|(program, operands)| format!("{program} {operands}"))
        .boxed()
}

fn simple_commands(words: &Text) -> Text {
    let assignment = (names(), words.clone()).prop_map(|(name, word)| format!("{name}={word}"));
    let assignments = joined(&assignment.boxed(), 1..3, " ");
    let tests = (
        one_of(&["-n", "-z", "x =", "0 !="]),
        quoted_texts(&expansions()),
    )
        .prop_map(|(test, text)| format!("[ {test} \"{text}\" ]"));

    prop_oneof![
        8 => printing_commands(words),
        4 => one_of(&["false", "true", "(exit 3)", ":", "echo $?"]),
        3 => assignments.clone(),
        1 => assignments.prop_map(|it| format!("{it} printenv a b c")),
        2 => tests,
        1 => joined(words, 0..3, " ").prop_map(|it| format!("set -- {it}")),
        1 => words.clone().prop_map(|it| format!("export b={it}")),
        2 => one_of(&[
            "unset a", "export a", "read b c", "read a < f", "[ $# = 0 ] || shift", "$(exit 4)",
            "echo hidden >&2", "echo hidden > /dev/null", "exit", "exit 5",
        ]),
    ]
    .boxed()
}

/// Commands around `lists`. Each depth has its own counter, so that nested loops end.
fn compound_commands(lists: &Text, words: &Text, depth: usize) -> Text {
    let list = || lists.clone();
    let loop_end = one_of(&["", "", " && break", " || continue; echo on", "; break"]);
    let loop_body = (list(), loop_end).prop_map(|(list, end)| format!("do {list}{end}; done"));

    prop_oneof![
        list().prop_map(|it| format!("{{ {it}; }}")),
        list().prop_map(|it| format!("( {it} )")),
        list().prop_map(|it| format!("eval {}", quoted(&it))),
        (list(), list()).prop_map(|(test, body)| format!("if {test}; then {body}; fi")),
        (list(), list(), list())
            .prop_map(|(test, body, other)| format!("if {test}; then {body}; else {other}; fi")),
        (joined(words, 0..3, " "), loop_body.clone())
            .prop_map(|(values, body)| format!("for c in {values}; {body}")),
        (select(&[("while", "-le"), ("until", "-gt")][..]), loop_body).prop_map(
            move |((keyword, comparison), body)| {
                let i = format!("i{depth}");
                format!("{{ {i}=0; {keyword} {i}=$(({i} + 1)); [ ${i} {comparison} 2 ]; {body}; }}")
            }
        ),
        (words.clone(), patterns(), list(), patterns(), list()).prop_map(
            |(word, pattern, body, second_pattern, second_body)| {
                format!("case {word} in {pattern}) {body};; {second_pattern}) {second_body};; esac")
            }
        ),
    ]
    .boxed()
}

/// Pipelines of `commands`, with `;`, `&&`, `||` or a line break between them.
fn lists(commands: &Text) -> Text {
    let filters = one_of(&[
        "cat",
        "wc -l",
        "sort",
        "grep x",
        "tr x X",
        "head -n 1",
        "while read b c; do echo \"$c-$b\"; done",
    ]);
    let pipeline = prop_oneof![
        8 => commands.clone(),
        1 => commands.clone().prop_map(|it| format!("! {it}")),
        1 => (commands.clone(), filters).prop_map(|(first, filter)| format!("{first} | {filter}")),
        1 => joined(commands, 2..3, " | "),
    ];

    let later = (
        one_of(&["; ", "; ", " && ", " || ", "\n"]),
        pipeline.clone(),
    )
        .prop_map(|(operator, pipeline)| operator + &pipeline);
    (pipeline, joined(&later.boxed(), 0..3, ""))
        .prop_map(|(first, later)| first + &later)
        .boxed()
}
