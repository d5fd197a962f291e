//! `docker stack config`, compared with the output of the real client.
//!
//! `config-transcripts.txt` holds stack files and the exact output of docker 28.2.2: `====`
//! separates cases, `++++` the files of a case, and `----` precedes the output. Our own hints in
//! error messages are ignored.

use std::fmt::Write as _;

use crate::docker::commands::typed;
use crate::docker::stacks::with_files;

const TRANSCRIPTS: &str = include_str!("../../data/stacks/config-transcripts.txt");

#[test]
fn stack_files_are_read_and_printed_as_the_real_client_does() {
    let mut differences = String::new();
    let mut count = 0;
    for case in TRANSCRIPTS.trim_end().split("\n====\n") {
        let (files, expected) = case.split_once("\n----\n").expect("files and an output");
        let files: Vec<(String, &str)> = files
            .split("\n++++\n")
            .enumerate()
            .map(|(index, text)| (format!("{}.yml", index + 1), text))
            .collect();
        let names: Vec<String> = files.iter().map(|(name, _)| format!("-c {name}")).collect();
        let mut given: Vec<(&str, &str)> =
            files.iter().map(|(name, text)| (&**name, *text)).collect();
        given.extend([
            ("s1.txt", "x"),
            ("c1.txt", "c"),
            ("web.env", "EF=1\n"),
            ("a.env", "EF=1\n"),
        ]);
        let mut run = with_files(&given);
        let printed = typed(
            &mut run,
            &format!("docker stack config {}", names.join(" ")),
        );
        let printed: Vec<&str> = printed
            .lines()
            .filter(|line| !line.starts_with("2|hint:"))
            .collect();
        if printed.join("\n") != expected {
            let _ = writeln!(
                differences,
                "{case}\n--- but here\n{}\n",
                printed.join("\n")
            );
        }
        count += 1;
    }
    assert!(count > 100, "{count} cases");
    assert!(differences.is_empty(), "{differences}");
}

/// The YAML library panics on some texts unless `stack::input` guards them.
#[test]
fn no_short_text_panics() {
    use swarmlab_core::internal::docker::compose::{Purpose, load_files};
    use swarmlab_core::internal::shell::HostShells;

    let parts = [
        "[", "!", "!<a>", "!a!b", ",", "\"", "\\", "|\n a", "a: ", "? ", "]", "%", "\r", "é",
    ];
    let mut client = HostShells::default();
    for number in 0..parts.len().pow(4) {
        let part = |place| parts[number / parts.len().pow(place) % parts.len()];
        let text: String = (0..4).map(part).collect();
        client.give("a.yml", text.as_str());
        assert!(
            load_files(&client, &["a.yml".to_owned()], Purpose::Deploy).is_err(),
            "{text}"
        );
    }
}
