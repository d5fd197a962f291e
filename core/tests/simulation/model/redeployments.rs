//! Later versions of a service that depend on what earlier ones have held: secrets, configs and ports.

use crate::Played;

/// Rotates a secret or config, removes the old one and rolls back. `flags` go to the update.
fn rolled_back_to_a_removed(kind: &str, flags: &str) -> Played {
    Played::of(&format!(
        "cluster: {{managers: 1}}
files: {{a: one, b: two}}
steps:
- {{at: 1s, run: docker {kind} create v1 a}}
- {{at: 1s, run: docker {kind} create v2 b}}
- {{at: 2s, run: docker service create -d --name app --replicas 2 --restart-condition none --{kind} v1 nginx}}
- {{at: 20s, run: docker service update -d {flags} --{kind}-rm v1 --{kind}-add v2 app}}
- {{at: 60s, run: docker {kind} rm v1}}
- {{at: 70s, run: docker service rollback -d app}}"
    ))
}

#[test]
fn a_task_fails_without_its_removed_secret_or_config() {
    for (kind, key) in [("secret", "Secret"), ("config", "Config")] {
        let played = rolled_back_to_a_removed(kind, "");
        let template = format!(
            "{{{{range .Spec.TaskTemplate.ContainerSpec.{key}s}}}}{{{{.{key}ID}}}}{{{{end}}}}"
        );
        let id = played.prints(&format!("docker service inspect -f '{template}' app"));
        let errors = played.prints("docker service ps --no-trunc --format '{{.Error}}' app");
        let error = format!(
            "\"starting container failed: unable to get {kind} from {kind} store: {kind} {id} not found\""
        );
        assert_eq!(errors.trim(), error);
    }
}

#[test]
fn a_node_keeps_a_removed_secret_while_a_task_uses_it() {
    // The delay leaves one task with the old spec.
    let played = rolled_back_to_a_removed("secret", "--update-delay 1h");
    let errors = played.prints("docker service ps --format '{{.Error}}' app");
    assert_eq!(errors.trim(), "");
    let replicas = played.prints("docker service ls --format '{{.Replicas}}'");
    assert_eq!(replicas, "2/2");
}

#[test]
fn a_port_moves_to_a_service_that_is_deployed_after_its_owner() {
    let deployed = |old: &str, new: &str, order: &str| {
        let played = Played::of(&format!(
            "cluster: {{managers: 1}}
files:
  old.yml: 'services: {{app: {{image: nginx, ports: [\"80:80\"]}}, {old}}}'
  new.yml: 'services: {{proxy: {{image: nginx, ports: [\"80:80\"]}}, {new}}}'
choices: [{{choice: stack-order, order: [{order}]}}]
steps:
- {{at: 1s, run: docker stack deploy -c old.yml s}}
- {{at: 30s, run: docker stack deploy --prune -c new.yml s}}"
        ));
        let assumed = played
            .verdict
            .assumed
            .iter()
            .filter(|it| it.kind == "deploy-order");
        let assumed: Vec<String> = assumed.map(|it| it.subjects.concat()).collect();
        played.prints("docker service ls --format '{{.Name}} {{.Replicas}} {{.Ports}}'")
            + &assumed.concat()
    };
    let (app, proxy) = ("app: {image: nginx}", "proxy: {image: nginx}");
    // Another order would be refused, so the verdict has an assumption.
    let moved = concat!(
        "s_app 1/1\ns_proxy 1/1 *:80->80/tcp",
        "s_proxy (after s_app)"
    );
    assert_eq!(deployed("", app, "s_app"), moved);
    assert_eq!(deployed(proxy, app, "s_app"), moved);
    assert_eq!(deployed("", "", "s_app"), "s_proxy 1/1 *:80->80/tcp");
    assert_eq!(deployed("", app, "s_proxy"), "s_app 1/1 *:80->80/tcp");
}
