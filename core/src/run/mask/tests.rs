//! What a mask hides and leaves, in texts, broken files and JSON.

use std::fmt::Write as _;

use expect_test::expect;
use proptest::prelude::*;
use serde_json::{Value, json};

use super::*;

/// The mask of a scenario that deploys a stack file with these variables.
fn of_stack(stack: &Value, variables: &Value) -> ValueMask {
    let text = json!({
        "cluster": {"managers": 1, "workers": [{"name": "w1", "labels": {"zone": "north"}}]},
        "environment": variables,
        "files": {"s.yml": stack.to_string(), "web.env": "FROM_FILE=in-the-file\n"},
        "steps": [{"run": "docker stack deploy -c s.yml shop"}],
    });
    ParsedScenario::build_mask(
        &ParsedScenario::parse(&text.to_string())
            .expect("a scenario")
            .0,
    )
}

fn shown(mask: &ValueMask, texts: &[&str]) -> String {
    texts.iter().fold(String::new(), |mut all, text| {
        let _ = writeln!(all, "{}", mask.text(text));
        all
    })
}

#[test]
fn images_numbers_ports_and_names_stay() {
    let stack = json!({
        "services": {"web": {
            "image": "web:${TAG}", "ports": ["${TOKEN_PORT}:80"], "secrets": ["key"], "env_file": "web.env",
            "command": "serve --workers ${N} --pin=${PIN} --as ${WHO:-nobody-else}",
            "environment": {"VERSION": "${TAG}", "ZONE": "north", "DB": "shop_web:5432", "LEVEL": "warning", "N": 2, "MODE": "test", "KIND": "prod"},
            "deploy": {"replicas": "${N}", "labels": ["rule=Host(`shop.test`)"]},
        }},
        "secrets": {"key": {"external": true, "name": "${DB_PASSWORD_SECRET}"}},
    });
    let variables = json!({"TAG": "release-candidate", "TOKEN_PORT": "8443", "N": "2", "PIN": "x7", "DB_PASSWORD_SECRET": "db_key_v2"});
    let texts = [
        "web:release-candidate on 8443 has 2 of 2 tasks in zone north, with db_key_v2",
        "warning: shop_web:5432 and shop.test reproduce the latest",
        "serve --workers 2 --pin=x7 --as nobody-else, on x7",
        "LEVEL=warning N=2 KIND=prod FROM_FILE=in-the-file, for prod",
    ];
    expect![[r#"
        web:release-candidate on 8443 has 2 of 2 tasks in zone north, with db_key_v2
        warning: shop_web:5432 and shop.test reproduce the latest
        serve --workers 2 --pin=${PIN} --as ${WHO}, on x7
        LEVEL=*** N=*** KIND=*** FROM_FILE=***, for ***
    "#]]
    .assert_eq(&shown(&of_stack(&stack, &variables), &texts));
}

#[test]
fn a_value_is_found_quoted_split_and_cut() {
    let stack = json!({"services": {"web": {"image": "web", "command": "login ${PHRASE}", "environment": {
        "QUOTED": "it's \"a<b\"", "URL": "postgres://app:hunter22@db/app", "KEY": "k".repeat(40) + &"ey".repeat(40),
    }}}});
    let mask = of_stack(&stack, &json!({"PHRASE": "correct horse battery"}));
    let texts = [
        r#"invalid "it's \"a\u003cb\"" and 'it'\''s "a<b"'"#,
        "[login correct horse battery] HORSE",
        "hunter22 is refused",
        "\"login correct ho…\" \"postgres://app:hun…\"",
        &format!("{}{}.", "k".repeat(40), "ey".repeat(40)),
    ];
    expect![[r#"
        invalid "***" and '***'
        [login ${PHRASE}] ${PHRASE}
        *** is refused
        "login ${PHRASE}…" "***…"
        ***.
    "#]]
    .assert_eq(&shown(&mask, &texts));
}

#[test]
fn lines_give_their_values() {
    let text = "
cluster: {managers: 1}
environment: {WORD: declared-word, NAME: shop}
steps:
- run: export LATER=exported-word; for i in first-round; do echo $i; done
- run: docker service create --name $NAME -e A=option-word -e LATER redis --requirepass pattern-word
- run: docker service update --mount-add type=bind,src=/srv/$WORD,dst=/data shop
- run: docker service update --env-add B=added-word --bogus shop
";
    let mask = ParsedScenario::build_mask(&ParsedScenario::parse(text).expect("a scenario").0);
    let texts = [
        "declared-word exported-word option-word pattern-word added-word",
        "shop first-round redis",
    ];
    expect![[r#"
        ${WORD} ${LATER} *** *** ***
        shop first-round redis
    "#]]
    .assert_eq(&shown(&mask, &texts));
}

#[test]
fn a_broken_file_keeps_its_places() {
    let text = "\
services:
  web:
    environment:
    - A=first-word
    image: [web
  db: {environment: {B: 'second, word', C: é3}, image: database}
steps: [run: docker run -e 'D=third word' app
\"Env\": [
    \"E=fourth-word\",
],
";
    let mut values = KnownValues::default();
    values.add_unparsed(text);
    let source = values.mask().source(text);
    assert_eq!(source.len(), text.len());
    expect![[r#"
        services:
          web:
            environment:
            - A=**********
            image: [web
          db: {environment: {B: '************', C: ***}, image: database}
        steps: [run: docker run -e 'D=**********' app
        "Env": [
            "E=***********",
        ],
    "#]]
    .assert_eq(&source);
}

#[test]
fn json_keeps_its_keys_numbers_and_codes() {
    let stack = json!({"services": {"web": {"image": "web", "environment": {"A": "ended_at", "PASSWORD": "12345678", "B": "a\"b\\c"}}}});
    let json =
        r#"{"ended_at":12345678,"code":"ended_at","text":["ended_at 12345678","a\"b\\c\n"]}"#;
    expect![[r#"{"ended_at":12345678,"code":"ended_at","text":["*** ***","***\n"]}"#]]
        .assert_eq(&of_stack(&stack, &json!({})).json(json));
}

proptest! {
    #[test]
    fn any_text_can_be_read_and_masked(
        file in "(environment:|\"Env\":|Env:|A=|PASSWORD|é|…|[\\[\\]{},'\" \n:=\\\\$-]|word|[a-z]{30}){0,24}",
    ) {
        let mut values = KnownValues::default();
        values.add_unparsed(&file);
        let mask = values.mask();
        prop_assert_eq!(mask.source(&file).len(), file.len());
        let (text, json) = (mask.text(&file), json!([file]).to_string());
        prop_assert_eq!(serde_json::from_str::<Value>(&mask.json(&json)).ok(), Some(json!([text])));
        mask.json(&file);
    }
}

#[test]
fn a_path_stays_whole_and_records_without_it_still_match() {
    let mut values = KnownValues::default();
    values.add_environment("MODE=production");
    values.show_path("/srv/production/app.yml");
    let mask = values.mask();
    assert_eq!(
        mask.text("production/app.yml: production"),
        "production/app.yml: ***"
    );
    assert!(mask.matches(&json!("production/app.yml"), &json!("***/app.yml")));
}
