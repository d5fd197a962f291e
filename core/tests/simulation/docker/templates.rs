//! The functions of `--format` templates.

use crate::Played;

const ENV: &str = ".Spec.TaskTemplate.ContainerSpec.Env";

/// Returns the output or the error of one action for a service with two variables.
fn evaluated(action: &str) -> String {
    let played = Played::of(
        "cluster: {managers: 1}
steps: [{run: docker service create -d --name web -e A=1 -e B=2 nginx}]",
    );
    played.prints(&format!(
        "docker service inspect web --format '{{{{{action}}}}}' 2>&1 || true"
    ))
}

#[test]
fn a_bar_in_a_string_is_no_pipe() {
    assert_eq!(evaluated(&format!("join {ENV} \"|\" | lower")), "a=1|b=2");
}

#[test]
fn slice_takes_the_items_of_a_list() {
    assert_eq!(evaluated(&format!("slice {ENV} 1")), "[B=2]");
}

#[test]
fn an_index_beyond_a_list_is_an_error() {
    assert_eq!(evaluated(&format!("index {ENV} 1")), "B=2");

    let error = evaluated(&format!("index {ENV} 7"));
    assert!(
        error.contains("error calling index: index out of range: 7"),
        "{error}"
    );
}

#[test]
fn title_capitalises_each_word() {
    assert_eq!(evaluated(r#"title "foo BAR a-b c_d""#), "Foo BAR A-B C_d");
}
