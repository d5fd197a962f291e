//! `swarmlab compare`: two runs side by side.

use expect_test::expect;

use crate::cluster::plan::directory;
use crate::{SCENARIO, check, run};

#[test]
fn two_files_are_compared() {
    let crash = SCENARIO.replace("expect:", "- {at: 10s, crash: worker1}\nexpect:");
    let directory = directory("compare", &[("one.yaml", SCENARIO), ("two.yaml", &crash)]);
    let path = |name: &str| directory.join(name).to_string_lossy().into_owned();
    let (one, two) = (path("one.yaml"), path("two.yaml"));
    let (stdout, stderr, code) = run(&["compare", &one, &two], "");
    assert_eq!((code, stderr.as_str()), (Some(1), ""), "{stdout}");
    for part in [
        "  + at 10.000s  crash worker1\n",
        "  B   10.000s  ! worker1 loses power\n",
    ] {
        assert!(stdout.contains(part), "{part}\n{stdout}");
    }
    let (stdout, _, code) = run(&["compare", &one, &two, "--format", "json"], "");
    assert_eq!(code, Some(1));
    let comparison: serde_json::Value = serde_json::from_str(&stdout).expect("an object");
    assert_eq!(comparison["is_same"], false);
    assert_eq!(comparison["runs"]["b"], two);
    assert_eq!(comparison["changes"][0]["said_by"], "b");
    assert_eq!(comparison["done"]["b"][0]["at_ns"], 10_000_000_000_u64);
    assert_eq!(run(&["compare", &one, &path("three.yaml")], "").2, Some(2));
    std::fs::remove_dir_all(&directory).expect("it is there");
}

#[test]
fn a_file_is_compared_with_itself() {
    check(
        &["compare", "-"],
        SCENARIO,
        0,
        &expect![[r#"
            A  -
            B  -

            Identical, event by event: fingerprint fc413b03ebf74a41

            In both runs:
              ! the expectation `worker1: tasks 5` does not hold (observed: tasks 1)
            ? assumed: these images start within a second and keep running: app:latest
                → `images.NAME` with `size`, `warm_up` or `exits`
        "#]],
    );
}

#[test]
fn what_is_given_once_and_twice() {
    let names = |arguments: &[&str]| {
        let (stdout, ..) = run(&[&["compare", "-"], arguments].concat(), SCENARIO);
        let names: Vec<&str> = stdout.lines().take(2).collect();
        names.join("\n")
    };
    let all = [
        names(&["--ties", "seeded"]),
        names(&["--ties", "seeded", "--seed", "1", "--seed", "2"]),
    ];
    expect![[r#"
        A  -
        B  - --ties seeded
        A  - --seed 1 --ties seeded
        B  - --seed 2 --ties seeded"#]]
    .assert_eq(&all.join("\n"));
    let thrice = ["compare", "-", "--seed", "1", "--seed", "2", "--seed", "3"];
    check(
        &thrice,
        SCENARIO,
        2,
        &expect![[r#"
        swarmlab: an option can be given at most twice, once for each run
    "#]],
    );
}
