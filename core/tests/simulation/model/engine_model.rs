//! What engines refuse, their ports, health checks and images.

use std::fmt::Write as _;
use std::path::Path;

use expect_test::expect_file;
use swarmlab_core::internal::docker::http::Request;
use swarmlab_core::internal::simulation::{ExpectationOutcome, RunOptions};

use crate::docker::stacks::play;
use crate::{Played, simulation};

#[test]
fn the_scenarios_about_engines_meet_their_expectations() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/engine");
    let (mut judged, mut failed) = (0, String::new());
    for entry in std::fs::read_dir(folder).expect("the folder") {
        let path = entry.expect("an entry").path();
        let text = std::fs::read_to_string(&path).expect("a text");
        let (scenario, mut run) = simulation(&text, &RunOptions::default());
        run.run_to_end();
        for (expectation, judgement) in scenario.expectations.iter().zip(run.judgements()) {
            judged += 1;
            if judgement.outcome != ExpectationOutcome::Holds {
                let _ = writeln!(
                    failed,
                    "{}:{}: {}",
                    path.display(),
                    expectation.span.line,
                    judgement.seen
                );
            }
        }
    }
    assert!(judged > 20 && failed.is_empty(), "{failed}");
}

const NODE: &str = "
cluster: {managers: [{ports_taken: [8080, 32768]}]}
images: {api: {port: 3000}}
until: 1h
";

/// The arguments of a service on each line.
const SERVICES: &str = "\
--limit-cpu 4 --limit-memory 64g app
--limit-cpu 4.01 app
--limit-memory 5m app
--limit-memory 6m app
--oom-score-adj 1001 app
--workdir rel app
--stop-signal FOO app
--stop-signal 0 app
--stop-signal sigrtmin+3 app
--cap-add FOO app
--cap-drop foo app
--cap-add net_admin --cap-drop all app
--isolation hyperv app
--mount type=bind,src=./data,dst=/d app
--mount type=tmpfs,src=a,dst=/d app
--mount type=npipe,src=a,dst=/d app
--mount src=data,dst=/ app
--mount src=d,dst=/d app
--mount src=a/b,dst=/d app
--mount dst=/d,ro app
--mount src=data,dst=/d,volume-subpath=a/../.. app
--mount src=one,dst=/d --mount src=two,dst=/d/ app
--log-driver json-file --log-opt max_size=1m app
--log-driver json-file --log-opt max-buffer-size=1m app
--sysctl net.core.somaxconn=1024 app
--sysctl vm.max_map_count=262144 app
--network host --sysctl net.core.somaxconn=1024 app
--network host -p 81:80 app
--network host -p mode=host,published=8080,target=80 app
-p mode=host,published=8080,target=80 app
-p mode=host,target=80 -p mode=host,target=81 -p mode=host,target=53,protocol=udp app
-p mode=host,published=81,target=80 -p mode=host,published=82,target=80 app
--health-interval 1s --health-cmd 'curl -f localhost:3000/up | grep ok' api
--health-interval 1s --health-cmd 'curl -f http://localhost/up || exit 1' api
--health-interval 1s --health-cmd pg_isready postgres
--health-interval 1s --health-timeout 1s --health-cmd 'sleep 2' app
--health-interval 1s --health-cmd 'test -f /ok' alpine sh -c 'sleep 2; touch /ok; sleep 1h'
--health-interval 1s --health-cmd 'cat /ok' alpine sh -c 'touch /ok; sleep 5; rm /ok; sleep 1h'";

#[test]
fn an_engine_checks_each_container() {
    let mut text = String::new();
    for arguments in SERVICES.lines() {
        let create = format!(
            "docker service create -d --name s --restart-condition none {arguments} # wait\n"
        );
        let ps = "docker service ps --no-trunc --format '{{.CurrentState}} {{.Error}}{{.Ports}}' s";
        let session = play(NODE, &(create + ps));
        let (_, state) = session.rsplit_once("\n1|").expect("a task");
        let _ = writeln!(text, "{arguments}\n    {}", state.trim());
    }
    expect_file!["../../data/engine-checks.expected"].assert_eq(&text);
}

const IMAGES: &str = "
cluster: {managers: 1, workers: 1}
images:
  app:bad: {exits: {code: 3, after: 1s}}
  big:1: {size: 100MB}
  own:1: {missing: true, preloaded_on: [manager1]}
  reg.example/app:1: {private: true}
files:
  s.yml: 'services: {web: {image: \"web:1\"}}'
  negative.yml: 'services: {a: {image: a, deploy: {update_config: {delay: -1s}}}}'
  env: \"B=1\\nA=2\\nHOME\\nC=3\\n\"
until: 1h
";

#[test]
fn images_are_pulled_tagged_and_removed() {
    let text = play(
        IMAGES,
        "
        docker pull big:1 # wait
        docker pull big:1
        docker pull nginx
        docker pull Nginx
        docker pull own:1
        docker images --digests
        worker1> docker images
        docker image inspect -f '{{.RepoTags}} {{.Config.Cmd}}' nginx nosuch
        docker tag nginx team/web:2
        docker images 'team/*'
        docker rmi $(docker images -q nginx)
        docker rmi team/web:2
        docker service create -d --name web --mode global -p mode=host,target=80 nginx # wait
        curl -s worker1:32768 | grep title
        worker1> docker images -f dangling=true
        docker rmi nginx
        docker rmi -f $(docker images -q nginx)
        docker image prune -a
        docker image prune -af
        docker images
        ",
    );
    expect_file!["../../data/images.expected"].assert_eq(&text);
}

#[test]
fn services_notice_moved_tags_and_missing_logins() {
    let text = play(IMAGES, "
        docker stack deploy -d -c s.yml s # wait
        docker service create -d --name loose --restart-condition none --no-resolve-image web:1 # wait
        docker tag app:bad web:1 && docker push web:1
        docker service update -d --force s_web # wait
        docker stack deploy -d --resolve-image changed -c s.yml s # wait
        docker service update -d --force loose # wait
        docker service ps --no-trunc --format '{{.Name}} {{.Image}} {{.Error}}' s_web loose
        docker service update -d --restart-condition none --image web:1 s_web # wait
        docker service ps --no-trunc --format '{{.Image}} {{.Error}}' s_web | head -1
        docker pull reg.example/app:1
        echo any | docker login -u me --password-stdin reg.example
        docker pull -q reg.example/app:1
        docker service create -d --name p --mode global reg.example/app:1 # wait
        docker service ps --no-trunc --format '{{.Node}} {{.Error}}' p | sort -u
        docker service update -d --with-registry-auth p # wait
        docker service ps -f desired-state=running --format '{{.Node}} {{.CurrentState}}' p
        docker logout reg.example
        docker push reg.example/app:1
        ");
    expect_file!["../../data/registries.expected"].assert_eq(&text);
}

#[test]
fn errors_are_worded_as_upstream() {
    let text = play(
        IMAGES,
        "
        docker service create -d --name s --env-file env -e C=4 app
        docker service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Env}} {{.UpdateStatus}}' s
        docker service inspect -f '{{.UpdateStatus.State}}' s
        docker service inspect -f '{{.Spec.Nope}}' s
        docker node inspect -f '{{range .Description.Engine.Plugins}}{{.Nope}}{{end}}' self
        docker network inspect -f '{{.Nope}}' ingress
        docker network inspect -f '{{.Nope' ingress
        docker version -f '{{.Server.Nope}}'
        docker service update -d --restart-window -1s s
        docker service update -d --rollback-delay -1s s
        docker service update -d --endpoint-mode VIP s
        docker service update -d --mount-add type=bind,src=/a,dst=/a,bind-propagation=x s
        docker stack deploy -d -c negative.yml n
        docker service create -d --name j --mode replicated-job --constraint node.role==x app # wait
        docker service ps --format '{{.Name}}' j
        ",
    );
    expect_file!["../../data/engine-texts.expected"].assert_eq(&text);
}

#[test]
fn the_api_has_the_same_images() {
    let login = "-H 'X-Registry-Auth: eyJwYXNzd29yZCI6Ii0ifQ'";
    let requests = [
        ("", "distribution/reg.example/app:1/json"),
        (login, "distribution/reg.example/app:1/json"),
        ("-X POST", "images/create?fromImage=reg.example/app&tag=1"),
        (
            &format!("-X POST {login}"),
            "images/create?fromImage=reg.example/app&tag=1",
        ),
        ("-X POST", "images/reg.example/app:1/tag?repo=a/b&tag=2"),
        ("", "images/a/b:2/json"),
        ("-X POST", "images/a/b/push?tag=3"),
        ("-X DELETE", "images/a/b:2"),
        ("-X POST", r#"images/prune?filters={"dangling":["false"]}"#),
        ("", "images/json"),
    ];
    let lines = requests.map(|(flags, path)| {
        format!("curl -s --unix-socket /var/run/docker.sock {flags} 'http://localhost/{path}'\n")
    });
    let text = play(
        IMAGES,
        &format!("docker swarm leave --force # wait\n{}", lines.concat()),
    );
    expect_file!["../../data/image-routes.expected"].assert_eq(&text.replace('\r', ""));
}

#[test]
fn saved_requests_have_no_credentials() {
    let mut request = Request::new("POST", "/v1.50/auth", r#"{"password":"secret"}"#);
    let header = "eyJwYXNzd29yZCI6InNlY3JldCJ9";
    request.set_registry_auth(header);
    assert_eq!(request.login, Some(true));
    let line = request.to_line();
    assert!(!line.contains("secret") && !line.contains(header), "{line}");
}

const REGISTRY: &str = "curl -s --unix-socket /var/run/docker.sock http://localhost/distribution";

#[test]
fn an_image_is_for_the_platform_of_every_node() {
    let played = Played::of(
        "cluster: {managers: [{name: pi, platform: linux/aarch64}]}
steps: [{run: docker pull nginx}]",
    );
    let manifest = played.prints(&format!("{REGISTRY}/nginx:latest/json"));
    for architecture in ["amd64", "arm64"] {
        let platform = format!(r#"{{"architecture":"{architecture}","os":"linux"}}"#);
        assert!(manifest.contains(&platform), "{manifest}");
    }
    for line in [
        "docker image inspect -f '{{.Os}}/{{.Architecture}}' nginx",
        "docker version -f '{{.Server.Os}}/{{.Server.Arch}}'",
    ] {
        assert_eq!(played.prints(line), "linux/arm64", "{line}");
    }
}

#[test]
fn a_registry_lists_the_platforms_that_an_import_has_shown() {
    let digest = "0".repeat(64);
    let played = Played::of(&format!(
        "cluster:
  managers: 1
  services:
  - Name: app
    TaskTemplate:
      ContainerSpec: {{Image: 'app:1@sha256:{digest}'}}
      Placement: {{Platforms: [{{Architecture: s390x, OS: linux}}]}}
  snapshot: {{}}"
    ));
    let manifest = played.prints(&format!("{REGISTRY}/app:2/json"));
    let platforms = r#""Platforms":[{"architecture":"s390x","os":"linux"}]}"#;
    assert!(manifest.ends_with(platforms), "{manifest}");
}
