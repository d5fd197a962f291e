//! The JSON that commands print is what `swarmlab schema` says.

use serde_json::Value;

use crate::{cluster::plan, run};

const WORLD: &str = "\
title: A shop
cluster: {managers: 3, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 3 -p 8080:80 app}
- {at: 2s, run: docker service create -d --name far --constraint node.labels.zone==x app}
- {at: 10s, crash: worker1}
- {at: 12s, run: docker service scale -d web=4}
traffic:
- {name: people, to: '8080', rate: 5, from: 5s, until: 40s}
expect:
- {at: end, service: web, running: 5, why: It has four.}
- {at: end, traffic: people, failed: 0}
";

#[test]
fn outputs_follow_their_schemas() {
    let stack = "services: {web: {image: 'a:2', volumes: ['data:/data'], deploy: {replicas: 2}}}\nvolumes: {data: {}}\n";
    let directory = plan::directory("schemas", &[("world.yaml", WORLD), ("shop.yml", stack)]);
    let path = |name: &str| directory.join(name).to_string_lossy().into_owned();
    let (world, shop) = (path("world.yaml"), path("shop.yml"));
    for (name, arguments) in [
        (
            "run",
            &["run", "--what-if", "--seeds=2", "--show", "raft", &world][..],
        ),
        (
            "experiment",
            &["run", "--vary", "web.replicas=1", "--seeds", "3", &world],
        ),
        ("plan", &["plan", &shop, "--against", &world]),
        ("lint", &["lint", &shop]),
        ("maintain", &["maintain", &world]),
        ("size", &["size", &shop, "--against", &world]),
        ("explain", &["explain", &world, "web.1"]),
        ("explain", &["explain", &world, "far.1"]),
        (
            "compare",
            &["compare", &world, "--seed", "2", "--ties", "seeded"],
        ),
        ("check", &["check", "--runs", "20", &world]),
        (
            "sequences",
            &["check", "--depth", "1", "--runs", "6", &world],
        ),
        ("sweep", &["sweep", &world, "--vary", "seed=1,2"]),
        ("mark", &["mark", &world]),
    ] {
        let (schema, _, _) = run(&["schema", name], "");
        let schema: Value = serde_json::from_str(&schema).expect("a schema");
        let validator = jsonschema::validator_for(&schema).expect("a valid schema");
        let (text, error, _) = run(&[arguments, &["--format", "json"]].concat(), "");
        let output: Value =
            serde_json::from_str(&text).unwrap_or_else(|_| panic!("{name}: {error}"));
        let faults = validator.iter_errors(&output);
        let faults: Vec<String> = faults
            .map(|fault| format!("{}: {fault}", fault.instance_path))
            .collect();
        assert!(faults.is_empty(), "{name}: {}", faults.join("\n"));
        // A schema that allows anything proves nothing.
        assert!(!validator.is_valid(&Value::Null), "{name}");
    }
    std::fs::remove_dir_all(directory).expect("the directory goes");
}
