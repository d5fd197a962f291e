//! A marker in any text of an import is in no redacted file, and a marked credential is in no report.

use proptest::prelude::*;
use proptest::sample::{Index, select};
use serde_json::{Value, json};
use swarmlab_core::internal::import::{InspectOutput, import};
use swarmlab_core::internal::plan::{self, Deployment, DeploymentPlan, PlanOptions};
use swarmlab_core::internal::report::document::{self, Document};
use swarmlab_core::lab::Lab;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

/// The output of `inspect` for a cluster with a text in every field that can have one.
const CLUSTER: &str = include_str!("../../data/marked-cluster.json");

/// Ways to write a credential, which stands for `@@`.
const CREDENTIALS: [&str; 9] = [
    "--password @@",
    "--api-key=@@",
    "DB_PASS=@@",
    "postgres://app:@@@db/app",
    "curl -u admin:@@ http://localhost/",
    "curl -H 'Authorization: Bearer @@' http://localhost/",
    "wget -q https://example.com/up?token=@@",
    "mysqladmin ping -p@@",
    "redis-cli -a @@ ping",
];

/// A text of a tree: the path to a string, or to an object and one of its keys.
#[derive(Clone, Debug)]
struct Place {
    pointer: String,
    key: Option<String>,
}

impl Place {
    fn all_in(value: &Value, pointer: &str) -> Vec<Self> {
        let here = |key: Option<&String>| Self {
            pointer: pointer.to_owned(),
            key: key.cloned(),
        };
        let below =
            |step: &dyn std::fmt::Display, value| Self::all_in(value, &format!("{pointer}/{step}"));
        match value {
            Value::String(_) => vec![here(None)],
            Value::Array(items) => items
                .iter()
                .enumerate()
                .flat_map(|(at, it)| below(&at, it))
                .collect(),
            Value::Object(fields) => fields
                .iter()
                .flat_map(|(key, it)| below(key, it).into_iter().chain([here(Some(key))]))
                .collect(),
            _ => Vec::new(),
        }
    }

    /// The tree with another text here.
    fn edited(&self, tree: &Value, edit: impl Fn(&str) -> String) -> Value {
        let mut tree = tree.clone();
        match (tree.pointer_mut(&self.pointer), &self.key) {
            (Some(Value::String(text)), None) => *text = edit(text),
            (Some(Value::Object(fields)), Some(key)) => {
                let value = fields.remove(key).expect("the key");
                fields.insert(edit(key), value);
            }
            _ => unreachable!("it was found in this tree"),
        }
        tree
    }
}

fn cluster() -> Value {
    serde_json::from_str(CLUSTER).expect("JSON")
}

fn imported(cluster: &Value, redact: bool) -> Option<ParsedScenario> {
    let text = &cluster.to_string();
    import(&[InspectOutput { text }], redact).scenario
}

/// `form` is the new text, in which `*` stands for the old one and `@@` for the marker.
fn assert_redacted(place: &Place, form: &str, marker: &str) {
    let marked = place.edited(&cluster(), |old| {
        form.replace('*', old).replace("@@", marker)
    });
    let Some(scenario) = imported(&marked, true) else {
        return;
    };
    // The names of variables and the tags of images are on the safe list.
    let is_image = place.pointer.to_lowercase().ends_with("image");
    let is_safe = place.key.is_none()
        && (is_image && form.starts_with('*')
            || place.pointer.ends_with("/Env/0") && form.starts_with("@@"));
    let text = scenario.to_yaml();
    assert!(
        is_safe || !text.to_lowercase().contains(marker),
        "{place:?} as {form} is in\n{text}"
    );
}

fn stack() -> Value {
    json!({
        "services": {"web": {
            "image": "web:1", "command": "serve", "entrypoint": ["sh", "-c", "start"],
            "hostname": "web", "user": "app", "working_dir": "/srv", "stop_signal": "SIGINT",
            "environment": {"MODE": "live"}, "labels": {"team": "web"},
            "healthcheck": {"test": "check", "interval": "5s"},
            "logging": {"driver": "syslog", "options": {"tag": "web"}},
            "extra_hosts": ["db:10.1.0.9"], "dns_search": ["example.com"], "sysctls": {"kernel.domainname": "shop"},
            "cap_add": ["NET_ADMIN"], "ports": ["8080:80"], "volumes": ["files:/files", "/data:/data"],
            "networks": {"front": {"aliases": ["www"], "driver_opts": {"mode": "fast"}}},
            "deploy": {"replicas": 1, "labels": ["team=web"], "resources": {"limits": {"memory": "64M"}}},
        }},
        "networks": {"front": {"labels": {"team": "web"}}},
        "volumes": {"files": {"labels": {"team": "web"}, "driver_opts": {"o": "bind", "type": "none", "device": "/srv"}}},
    })
}

/// The values of the stack, without the image, which a plan is about.
fn stack_places() -> Vec<Place> {
    let mut places = Place::all_in(&stack(), "");
    places.retain(|it| it.key.is_none() && !it.pointer.ends_with("/image"));
    places
}

/// Whether a place has free text: a command, a label, an option or a variable.
fn is_free(place: &Place) -> bool {
    let keys = [
        "command",
        "entrypoint/2",
        "test",
        "labels",
        "options",
        "driver_opts/",
        "environment",
    ];
    let keys = keys
        .into_iter()
        .chain(["Command", "Args", "Test/1", "/team", "Env"]);
    place.key.is_none() && keys.into_iter().any(|key| place.pointer.contains(key))
}

fn question() -> Deployment {
    Deployment {
        stack: "shop".to_owned(),
        files: vec!["new.yml".to_owned()],
        prune: false,
        assumed: Vec::new(),
    }
}

/// A cluster that has deployed the old stack, with the file of the new one.
fn deployed(old: &Value, new: &Value) -> ParsedScenario {
    let text = json!({
        "cluster": {"managers": 1},
        "files": {"old.yml": old.to_string(), "new.yml": new.to_string()},
        "steps": [{"run": "docker stack deploy -d -c old.yml shop || true"}],
        "until": "10s",
    });
    ParsedScenario::parse(&text.to_string())
        .expect("a scenario")
        .0
}

fn formats(document: &Document) -> String {
    let cases = document.cases.iter().map(|case| case.text.clone());
    let all = [
        document::text(document, 10_000),
        document::markdown(document),
        document::html(document),
        document::annotations(document),
    ];
    all.into_iter().chain(cases).collect()
}

fn reports(plan: &DeploymentPlan) -> String {
    serde_json::to_string(plan).expect("JSON") + &formats(&plan::document(plan))
}

fn settled(scenario: &ParsedScenario) -> Option<Simulation> {
    let mut simulation = Simulation::start(scenario, &RunOptions::default()).ok()?;
    simulation.run_to_end();
    Some(simulation)
}

fn marker() -> impl Strategy<Value = String> {
    "zq[a-z0-9]{4,10}"
}

#[test]
fn no_text_of_an_import_is_in_the_redacted_file() {
    let scenario = imported(&cluster(), true).expect("a cluster");
    let (scenario, _) = ParsedScenario::parse(&scenario.to_yaml()).expect("a scenario");
    assert!(settled(&scenario).is_some());
    for place in Place::all_in(&cluster(), "") {
        assert_redacted(&place, "*@@", "zqmarker");
    }
}

#[test]
fn a_hidden_change_is_still_a_change() {
    let with = |command: &str, token: &str| json!({"services": {"web": {"image": "web:${TAG}", "command": command, "labels": {"api.token": token}}}});
    let mut scenario = deployed(
        &with("serve --workers 2 --db first-word --password one", "abcd"),
        &with("serve --workers 2 --db ${WORD} --password two", "efgh"),
    );
    scenario.environment.extend(
        [("TAG", "1.4"), ("WORD", "second-word"), ("UNUSED", "WORD")]
            .map(|(name, value)| (name.to_owned(), value.to_owned())),
    );
    let simulation = settled(&scenario).expect("a cluster");
    let fields = |plan: DeploymentPlan| {
        let fields = plan.changes.iter().flat_map(|it| &it.fields);
        let lines = fields.map(|it| format!("{}\n{}\n", json!(it.before), json!(it.after)));
        lines.collect::<String>()
    };
    expect_test::expect![[r#"
        ["serve","--workers","2","--db","*** (old value)","--password","*** (old value)"]
        ["serve","--workers","2","--db","${WORD}","--password","*** (new value)"]
        "*** (old value)"
        "*** (new value)"
        ["serve","--workers","2","--db","first-word","--password","one"]
        ["serve","--workers","2","--db","second-word","--password","two"]
        "abcd"
        "efgh"
    "#]]
    .assert_eq(
        &(fields(question().plan(&simulation, &scenario, &PlanOptions::default()))
            + &fields({
                let mut options = PlanOptions::default();
                options.shows_values = true;
                question().plan(&simulation, &scenario, &options)
            })),
    );
    let saved = question().rehearsal(
        &scenario,
        &PlanOptions::default(),
        simulation.moment().time,
        "/root",
    );
    assert_eq!(
        saved.environment.keys().collect::<Vec<_>>(),
        ["TAG", "WORD"]
    );
}

proptest! {
    #![proptest_config(crate::inputs::broken::config(100))]

    #[test]
    fn a_marker_is_in_no_redacted_file(
        place in any::<Index>(),
        form in select(&["@@", "@@*", "*@@", "*.@@", "*-@@", "* @@", "*=@@", "*{{.@@}}"][..]),
        marker in marker(),
    ) {
        assert_redacted(place.get(&Place::all_in(&cluster(), "")), form, &marker);
    }

    #[test]
    fn a_substituted_value_is_in_no_plan(
        place in select(stack_places()),
        form in select(&["*@@", "* @@", "*-@@"][..]),
        name in select(&["DB_PASSWORD", "WORD"][..]),
        (old, new) in (marker(), "zq[a-z0-9]{6,10}( zq[a-z]{6})?"),
    ) {
        let with = |text: &str| place.edited(&stack(), |own| form.replace('*', own).replace("@@", text));
        // Ports and amounts are shown, unless the name of the variable says otherwise.
        prop_assume!(name != "WORD" || !["ports", "resources"].iter().any(|it| place.pointer.contains(it)));
        let mut scenario = deployed(&with(&old), &with(&format!("${{{name}}}")));
        scenario.environment.insert(name.to_owned(), new.clone());
        let simulation = settled(&scenario).expect("a cluster");
        let plan = question().plan(&simulation, &scenario, &PlanOptions::default());
        let text = reports(&plan).to_lowercase();
        for word in new.split(' ').chain(is_free(&place).then_some(&*old)) {
            prop_assert!(!text.contains(word), "{word} is in\n{}", plan::render(&plan));
        }
    }

    #[test]
    fn a_credential_of_a_stack_is_in_no_plan(
        place in select(stack_places().into_iter().filter(is_free).collect::<Vec<_>>()),
        form in select(&CREDENTIALS[..]),
        (old, new) in (marker(), marker()),
    ) {
        let with = |marker: &str| place.edited(&stack(), |own| match own.split_once('=') {
            Some((key, _)) => format!("{key}={}", form.replacen("@@", marker, 1)),
            None => form.replacen("@@", marker, 1),
        });
        let scenario = deployed(&with(&old), &with(&new));
        let plan = question().plan(&settled(&scenario).expect("a cluster"), &scenario, &PlanOptions::default());
        let text = reports(&plan);
        prop_assert!(!text.contains(&old) && !text.contains(&new), "{}", plan::render(&plan));
    }

    #[test]
    fn a_credential_of_an_import_is_in_no_report(
        place in select(Place::all_in(&cluster(), "").into_iter().filter(is_free).collect::<Vec<_>>()),
        form in select(&CREDENTIALS[..]),
        marker in marker(),
    ) {
        let marked = place.edited(&cluster(), |own| {
            let name = own.split_inclusive('=').next().filter(|it| it.ends_with('='));
            format!("{}{}", name.unwrap_or_default(), form.replacen("@@", &marker, 1))
        });
        let mut scenario = imported(&marked, false).expect("a cluster");
        prop_assert!(scenario.to_yaml().contains(&marker));
        scenario.files.insert("new.yml".to_owned(), stack().to_string());
        let plan = question().plan(&settled(&scenario).expect("a cluster"), &scenario, &PlanOptions::default());
        let run = match Lab::new(scenario).run() {
            Ok(report) => report,
            Err(swarmlab_core::lab::Error::Failed(report)) => *report,
            Err(other) => panic!("{other}"),
        };
        let text = reports(&plan) + &formats(&run.document()) + &json!(run.outcome).to_string();
        prop_assert!(!text.contains(&marker), "{text}");
    }
}
