//! Changes of a small crate, and what the check says about them.

use super::{Listing, compare, document, process, rustdoc};

const RELEASED: &str = "
pub mod simulation {
    pub struct Options { pub seed: u64 }
    #[derive(Clone)]
    pub struct Report { pub count: u32 }
    pub enum End { Quiet, Until(u64) }
    pub trait World { fn step(&mut self); }
    pub struct Run(u8);
    impl Run { pub fn finish(&self, _: Options) -> Report { loop {} } }
}
#[doc(hidden)]
pub mod agent {
    mod inner { pub struct Log { pub lines: u16 } }
    pub fn log() -> inner::Log { loop {} }
}
";

fn listing(source: &str, released: &Listing) -> Listing {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("lib.rs"), source).unwrap();
    let mut command = process::program("rustdoc");
    command.current_dir(&directory);
    command.args(["lib.rs", "--edition=2024"]);
    let json = document(&mut command, &directory.path().join("doc/lib.json")).unwrap();
    rustdoc::listing(&json, released).unwrap()
}

/// Each case replaces a text of the released source, and gives the expected message. `later` has
/// later releases.
fn check(later: &[Listing], cases: &[(&str, &str, &str)]) {
    let text = listing(RELEASED, &Listing::default()).to_string();
    let released = Listing::parse(&text).unwrap();
    for (from, to, expected) in cases {
        assert!(RELEASED.contains(from), "{from}");
        let current = listing(&RELEASED.replace(from, to), &released);
        let mut breaks = compare::breaks(&released, &current, later);
        breaks.extend(compare::closed_types(&released, &current));
        let breaks = breaks.join("\n");
        assert_eq!(breaks.is_empty(), expected.is_empty(), "{to}: {breaks}");
        assert!(breaks.contains(expected), "{to}: {breaks}");
    }
}

#[test]
fn breaks_are_found() {
    check(
        &[],
        &[
            ("pub fn log", "fn log", "`agent::log` is gone"),
            ("u16", "u8", "`_::Log` no longer has `field lines: u16`"),
            ("pub fn finish", "fn finish", "no longer has `fn finish("),
            ("_: Options", "_: &Options", "no longer has `fn finish("),
            ("count: u32", "count: u64", "no longer has `field count"),
            ("Quiet, ", "", "no longer has `variant Quiet`"),
            ("Until(u64)", "Until(u8)", "no longer has `field Until::0"),
            ("#[derive(Clone)]", "", "no longer implements `Clone`"),
            ("Run(u8)", "Run(std::rc::Rc<u8>)", "implements `Send`"),
            ("pub seed", "pub ties: u8, pub seed", "matches lack `ties`"),
            ("pub seed", "ties: u8, pub seed", "can no longer be built"),
            ("pub enum", "#[non_exhaustive] pub enum", "or matched"),
            ("fn step", "fn now(); fn step", "requires `now`"),
            ("Quiet, ", "Quiet, Cut, ", "matches lack `Cut`"),
            ("pub count", "pub notes: u8, pub count", "lack `notes`"),
            ("pub enum", "pub enum New {} pub enum", "New` is new"),
        ],
    );
}

#[test]
fn compatible_changes_pass() {
    check(
        &[],
        &[
            ("pub fn finish", "pub const fn finish", ""),
            ("fn step", "fn now() {} fn step", ""),
            ("pub enum", "#[non_exhaustive] pub enum New {} pub enum", ""),
            (
                "pub struct Options { pub seed: u64 }",
                "pub use moved::Flags as Options; pub mod moved { pub struct Flags { pub seed: u64 } }",
                "",
            ),
        ],
    );
}

#[test]
fn a_released_item_stays_guarded_once_it_is_hidden() {
    let released = listing(RELEASED, &Listing::default()).documented(&[]);
    let hidden = format!("#[doc(hidden)] {RELEASED}");
    let breaks = |source: &str| compare::breaks(&released, &listing(source, &released), &[]);
    assert_eq!(breaks(&hidden), [""; 0]);
    let changed = (hidden.replace("pub count", "pub notes: u8, pub count"))
        .replace("pub fn finish", "fn finish");
    let found = breaks(&changed).join("\n");
    assert!(found.contains("`simulation::Report` has grown"), "{found}");
    assert!(found.contains("no longer has `fn finish("), "{found}");
}

#[test]
fn a_later_release_freezes_only_what_is_documented() {
    let source = "
        #[doc(hidden)] pub use run::start as begin;
        #[doc(hidden)] pub mod agent { pub struct Log { pub lines: u16 } pub fn log() {} }
        pub mod run { pub fn start(_: crate::agent::Log) {} }";
    assert_eq!(
        listing(source, &Listing::default())
            .documented(&[])
            .to_string(),
        "agent::Log (hidden)\n  exhaustive: lines\nrun\n  mod\nrun::start\n  fn(agent::Log)\n"
    );
}

#[test]
fn a_type_keeps_what_a_later_release_has_added_and_gets_no_more() {
    let later = ["Quiet, Cut, ", "Idle, "]
        .map(|it| listing(&RELEASED.replace("Quiet, ", it), &Listing::default()));
    check(
        &later,
        &[
            ("Quiet, ", "Quiet, Cut, ", ""),
            ("Quiet, ", "Quiet, Cut, Late, ", "lack `Late`"),
            (
                "Quiet, Until(u64) }",
                "Idle, Until(u64) } impl End { pub const Quiet: Self = Self::Idle; }",
                "",
            ),
        ],
    );
}

#[test]
fn only_a_release_of_the_same_type_excuses_new_members() {
    let stop = "pub enum Stop { Quiet, Cut, Until(u64) }";
    let later = [listing(stop, &Listing::default())];
    check(&later, &[("Quiet, ", "Quiet, Cut, ", "matches lack `Cut`")]);

    let released = listing(RELEASED, &Listing::default());
    let renamed = RELEASED.replace("Quiet, ", "Quiet, Cut, ") + "pub use simulation::End as Stop;";
    let current = listing(&renamed, &released);
    assert_eq!(compare::breaks(&released, &current, &later), [""; 0]);
}

#[test]
fn a_hidden_type_that_a_released_signature_names_keeps_its_members() {
    let source = "
        #[doc(hidden)] pub mod stats { pub enum Cause { Reset, Timeout } }
        pub fn cause() -> stats::Cause { loop {} }";
    let first = [listing(source, &Listing::default()).documented(&[])];
    let undocumented = source.replace("pub fn", "#[doc(hidden)] pub fn");
    let second = listing(&undocumented, &Listing::default()).documented(&first);

    for released in [&first[0], &second] {
        let current = listing(&source.replace("Timeout", "NoPort"), released);
        assert_eq!(
            compare::breaks(released, &current, &[]),
            [
                "`stats::Cause` no longer has `Timeout`",
                "`stats::Cause` has grown, so literals and matches lack `NoPort`"
            ]
        );
    }
}
