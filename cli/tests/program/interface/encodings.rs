//! Files are UTF-8, or UTF-16 with a byte order mark. Any other gets a message with the cause.

use std::path::Path;

use crate::{decode_output, program, run_in};

const SCENARIO: &str = "cluster: {managers: 1}\r\ntitle: 상점 🐳\r\n";
const NUL: &str = "line 1 has a NUL, as in a binary file, in UTF-32 or in UTF-16 without a byte \
    order mark: save the file as UTF-8\n";

fn utf16(text: &str, order: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(order).collect()
}

fn utf32(text: &str) -> Vec<u8> {
    text.chars()
        .flat_map(|it| u32::from(it).to_le_bytes())
        .collect()
}

fn write(folder: &Path, name: &str, bytes: &[u8]) {
    std::fs::write(folder.join(name), bytes).expect(name);
}

#[test]
fn a_byte_order_mark_states_the_encoding() {
    let folder = tempfile::tempdir().expect("a directory");
    let play = |bytes: &[u8]| {
        write(folder.path(), "a.yaml", bytes);
        run_in(folder.path(), &["run", "a.yaml", "--format", "json"], &[])
    };
    let plain = play(SCENARIO.as_bytes());
    assert!(plain.0.contains("상점 🐳"), "{plain:?}");

    let marked = format!("\u{feff}{SCENARIO}");
    assert_eq!(play(marked.as_bytes()), plain);
    assert_eq!(play(&utf16(&marked, u16::to_le_bytes)), plain);
    assert_eq!(play(&utf16(&marked, u16::to_be_bytes)), plain);
}

#[test]
fn any_other_file_is_refused_with_the_cause() {
    let not_utf8 = "line 2 is not text in UTF-8: save the file as UTF-8\n";
    let broken = "line 2 is not text in UTF-16, which the byte order mark states: save the file \
        as UTF-8\n";
    let marked = format!("\u{feff}{SCENARIO}");
    let whole = utf16(marked.trim_end(), u16::to_le_bytes);

    let folder = tempfile::tempdir().expect("a directory");
    for (bytes, cause) in [
        (
            b"cluster: {managers: 1}\ntitle: \xbb\xf3\xc1\xa1\n".to_vec(),
            not_utf8,
        ),
        (utf16(SCENARIO, u16::to_le_bytes), NUL),
        (utf16(SCENARIO, u16::to_be_bytes), NUL),
        (utf32(&marked), NUL),
        // These end with half of a surrogate pair, and with half of a unit.
        (whole[..whole.len() - 2].to_vec(), broken),
        ([&whole[..], b"x"].concat(), broken),
    ] {
        write(folder.path(), "a.yaml", &bytes);
        let (_, stderr, code) = run_in(folder.path(), &["run", "a.yaml"], &[]);
        assert!(stderr.ends_with(&format!("a.yaml: {cause}")), "{stderr}");
        assert_eq!(code, Some(2));
    }
}

#[test]
fn lines_for_the_shell_are_refused_with_the_cause() {
    let folder = tempfile::tempdir().expect("a directory");
    for (bytes, cause) in [
        (utf16("docker node ls\n", u16::to_be_bytes), NUL),
        (
            b"echo a\necho caf\xe9\n".to_vec(),
            "line 2 is not text in UTF-8",
        ),
    ] {
        write(folder.path(), "lines", &bytes);
        let lines = std::fs::File::open(folder.path().join("lines")).expect("the file");
        let output = program(&["shell"]).stdin(lines).output().expect("it runs");

        let (_, stderr, code) = decode_output(output);
        assert!(stderr.contains(cause), "{stderr}");
        assert_eq!(code, Some(2));
    }
}

#[test]
fn runs_in_utf16_need_their_mark_and_may_be_cut_off() {
    let folder = tempfile::tempdir().expect("a directory");
    let run = |line: &str| run_in(folder.path(), &line.split(' ').collect::<Vec<_>>(), &[]);
    let read = || std::fs::read(folder.path().join("runs")).expect("the runs");
    write(folder.path(), "a.yaml", SCENARIO.as_bytes());
    let (all, ..) = run("sweep a.yaml --seeds 2 --format jsonl");

    let whole = utf16(&format!("\u{feff}{all}"), u16::to_le_bytes);
    let cut_off = &whole[..whole.len() - 21];
    for bytes in [cut_off.to_vec(), [cut_off, &[0; 64]].concat()] {
        write(folder.path(), "runs", &bytes);
        assert_eq!(run("sweep a.yaml --seeds 2 --resume runs").2, Some(0));
        assert_eq!(read(), whole);
    }

    let unmarked = utf16(&all, u16::to_le_bytes);
    write(folder.path(), "runs", &unmarked);
    for line in ["sweep a.yaml --seeds 2 --resume runs", "merge runs"] {
        let (_, stderr, code) = run(line);
        assert!(stderr.ends_with(&format!("runs: {NUL}")), "{stderr}");
        assert_eq!((code, &read()), (Some(2), &unmarked));
    }
}

#[test]
fn a_folder_blames_only_stack_files_for_their_encoding() {
    let stack = "services: {web: {image: nginx}}\n";
    let other = "global: {}\n# 설정\n";
    let folder = tempfile::tempdir().expect("a directory");
    let plan = || {
        run_in(
            folder.path(),
            &["plan", ".", "--no-remedies", "--format=json"],
            &[],
        )
    };

    write(folder.path(), "shop.yml", stack.as_bytes());
    write(
        folder.path(),
        "unmarked.yml",
        &utf16(other, u16::to_le_bytes),
    );
    write(folder.path(), "wide.yml", &utf32(other));
    let (report, _, code) = plan();
    assert_eq!(code, Some(0), "{report}");

    write(folder.path(), "blog.yml", &utf16(stack, u16::to_le_bytes));
    let (report, _, code) = plan();
    assert!(report.contains(NUL.trim_end()), "{report}");
    assert_eq!(code, Some(1));
}
