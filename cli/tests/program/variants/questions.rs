//! Ten questions from public threads and courses. Each report begins with the right answer.

use crate::run_in;
use crate::variants::what_if::words;

const FILES: [(&str, &str); 22] = [
    (
        "taken.yaml",
        "cluster: {managers: 1, workers: [{name: free}, {name: taken, ports_taken: [80]}]}
until: 1m
steps:
- run: docker service create -d --name web --replicas 3 -p mode=host,published=80,target=80 nginx",
    ),
    (
        "small.yaml",
        "cluster: {managers: 1, workers: [{name: big}, {name: small, memory: 1GiB}]}
steps: [run: docker service create -d --name agent --mode global agent:1]",
    ),
    (
        "once.yaml",
        "cluster: {managers: 1, workers: 2}
steps: [run: docker service create -d --name restore alpine sleep 5]",
    ),
    (
        "volume.yaml",
        "cluster: {managers: [{name: m, availability: drain}], workers: 2}
steps:
- run: docker service create -d --name db --mount src=data,dst=/data redis",
    ),
    (
        "rotation.yaml",
        "cluster: {managers: 1}
steps:
- run: echo old-phrase | docker secret create v1 -
- run: echo new-phrase | docker secret create v2 -
- {at: 3s, run: 'docker service create -d --name web --secret source=v1,target=pw nginx'}
- {at: 1m, run: docker exec $(docker ps -q -f name=web) cat /run/secrets/pw}
variants:
- name: restarted
  steps: [{at: 20s, run: docker service update -d --force web}]
- name: rotated
  steps: [{at: 20s, run: 'docker service update -d --secret-rm v1 --secret-add source=v2,target=pw web'}]",
    ),
    (
        "web.yaml",
        "cluster: {managers: 1, workers: 2}
steps: [run: docker service create -d --name web --replicas 3 -p 80:80 nginx]",
    ),
    (
        "host.yaml",
        "cluster: {managers: 1, workers: 2}
environment: {MODE: ingress}
steps:
- run: docker service create -d --name web -p mode=${MODE},published=80,target=80 nginx
traffic: [{to: 80, rate: 10, from: 5s, until: 35s}]",
    ),
    ("shop.yml", "services: {web: {image: nginx, deploy: {replicas: 3}}}"),
    (
        "private.yaml",
        "cluster: {managers: [{name: m, availability: drain}], workers: 2}
environment: {FLAG: ''}
images: {example/app: {private: true}}
until: 1m
steps:
- run: echo x | docker login -u me --password-stdin
- run: docker service create -d --name app $FLAG example/app",
    ),
    (
        "dep.yml",
        "services:
  app: {image: app, ports: ['80:80'], depends_on: [db]}
  db: {image: 'postgres:16', environment: {POSTGRES_PASSWORD: x}}",
    ),
    (
        "pinned.yml",
        "services:
  db:
    image: postgres:16
    volumes: ['data:/var/lib/postgresql/data']
    deploy: {placement: {constraints: [node.hostname == worker1]}}
volumes: {data: {}}",
    ),
    (
        "named.yml",
        "services:
  app: {image: app, ports: ['80:80'], environment: {DB_HOST: db, DB_USER: cache}, deploy: {replicas: 2}}
  db: {image: store}
  cache: {image: memory}",
    ),
    (
        "shared.yaml",
        "cluster: {managers: [{name: m, availability: drain}], workers: 2}
images: {'app:2': {missing: true}}
steps:
- run: docker service create -d --name web --replicas 2 --mount src=files,dst=/srv
    --update-parallelism 2 --update-failure-action rollback app:1",
    ),
    (
        "rollback.yaml",
        "cluster: {managers: 1, workers: 2}
steps:
- {run: docker service create -d --name db --replicas 2 app:1}
- {at: 20s, run: docker service update -d --image app:2 db}
- {at: 60s, run: docker service update -d --image app:3 db}
- {at: 100s, run: docker service rollback -d db}",
    ),
    (
        "leave.yaml",
        "cluster: {managers: 2, workers: 1}
until: 2m
steps: [{at: 30s, on: manager2, run: docker swarm leave --force}]",
    ),
    ("sec.yml", "{services: {web: {image: nginx, secrets: [key]}}, secrets: {key: {file: old.txt}}}"),
    ("same.yml", "{services: {web: {image: nginx, secrets: [key]}}, secrets: {key: {file: new.txt}}}"),
    ("renamed.yml", "{services: {web: {image: nginx, secrets: [key]}}, secrets: {key: {file: new.txt, name: key2}}}"),
    (
        "missing.yaml",
        "cluster: {managers: 1, workers: 2}
images: {nginx: {missing: true, preloaded_on: [manager1]}}
steps: [run: docker service create -d --name web --replicas 3 nginx]",
    ),
    ("old.txt", "old"),
    ("new.txt", "new"),
    (
        "five.yml",
        "services:
  redis: {image: redis}
  db: {image: 'postgres:15', environment: {POSTGRES_PASSWORD: x}, volumes: ['data:/var/lib/postgresql/data']}
  vote: {image: vote, ports: ['8080:80'], depends_on: [redis], deploy: {replicas: 2}}
  result: {image: result, ports: ['8081:80'], depends_on: [db]}
  worker: {image: worker, depends_on: [db, redis], deploy: {replicas: 2}}
volumes: {data: {}}",
    ),
];

/// Returns the report of `swarmlab run` in a folder with [`FILES`]. The run has to pass.
pub(crate) fn report(arguments: &str) -> String {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, text) in FILES {
        std::fs::write(folder.path().join(name), text).expect("a file");
    }
    let (out, error, code) = run_in(folder.path(), &words(&format!("run {arguments}")), &[]);
    assert_eq!(code, Some(0), "{out}{error}");
    out
}

fn in_one_line<'t>(lines: impl Iterator<Item = &'t str>) -> String {
    lines
        .flat_map(str::split_whitespace)
        .collect::<Vec<_>>()
        .join(" ")
}

/// The answer of each variant begins with one of these marks.
const ANSWER_MARKS: [char; 3] = ['✓', '!', '✗'];

/// Splits a list of answers before each mark.
fn split_answers(list: &str) -> Vec<&str> {
    let mut bounds: Vec<usize> = list.match_indices(ANSWER_MARKS).map(|(at, _)| at).collect();
    bounds.push(list.len());
    bounds
        .windows(2)
        .map(|pair| &list[pair[0]..pair[1]])
        .collect()
}

/// Whether `text` contains `pattern`, in which a `*` stands for any text.
fn contains_pattern(mut text: &str, pattern: &str) -> bool {
    for part in pattern.split('*') {
        let Some((_, after_part)) = text.split_once(part) else {
            return false;
        };
        text = after_part;
    }
    true
}

/// Asserts that the list of answers has each of `answers`, and that the report with `--all` has
/// `cause`. In `answers`, a `*` stands for any text within one variant's answer.
#[track_caller]
pub(crate) fn ask(arguments: &str, answers: &[&str], cause: &str) {
    let all = if cause.is_empty() { "" } else { "--all" };
    let report = report(&format!("--seeds 10 {all} {arguments}"));
    let paragraph = report
        .split("\n\n")
        .find(|paragraph| paragraph.trim_start().starts_with(ANSWER_MARKS))
        .expect(&report);
    let list = in_one_line(paragraph.lines());
    let printed = split_answers(&list);

    for answer in answers {
        assert!(
            printed.iter().any(|item| contains_pattern(item, answer)),
            "no `{answer}` in:\n{report}"
        );
    }
    assert!(
        in_one_line(report.lines()).contains(cause),
        "no `{cause}` in:\n{report}"
    );
}

/// Asserts that the report has each of `passages`, apart from whitespace. Here a `*` is the
/// timetable's sign for a new task.
#[track_caller]
pub(crate) fn shows(arguments: &str, passages: &[&str]) {
    let report = report(&format!("--seeds 10 {arguments}"));
    let text = in_one_line(report.lines());
    for passage in passages {
        assert!(text.contains(passage), "no `{passage}` in:\n{report}");
    }
}

#[test]
fn a_paused_node_keeps_its_task_and_a_drained_one_loses_it() {
    let question = "web.yaml --set 'run=docker service scale web=6@40s' --vary 'run=docker node update --availability pause worker1@20s,docker node update --availability drain worker1@20s'";
    ask(
        question,
        &[
            "✓*pause: web loses no replica*added on manager1 and worker2",
            "✓*drain:*web drops to 2/3",
        ],
        "3 on manager1, 3 on worker2",
    );
    shows(
        question,
        &[
            "web.1, web.2 and web.3 are untouched; worker1 is paused",
            "A paused node keeps its tasks, but gets no new ones.",
        ],
    );
}

#[test]
fn only_the_mesh_forwards_from_a_node_without_a_task() {
    ask(
        "host.yaml --vary MODE=ingress,host",
        &[
            "✓ MODE=ingress:*No requests fail",
            "✗ MODE=host: 200 of 300 requests fail",
        ],
        "200 went to a node without the port",
    );
}

#[test]
fn a_deployment_undoes_a_scale_by_hand() {
    ask(
        "shop.yml --set 'run=docker service scale shop_web=9' --vary 'run=docker stack deploy -c shop.yml shop'",
        &[
            "as it is:*ends with 9/9",
            "stack deploy -c shop.yml shop:*ends with 3/3*6 tasks of web are added and removed again",
        ],
        "",
    );
}

#[test]
fn nodes_reject_a_private_image_without_the_login() {
    ask(
        "private.yaml --vary FLAG=--with-registry-auth",
        &[
            "✗ as it is: app is never up",
            "✓ FLAG=--with-registry-auth: app stays up",
        ],
        "the nodes have no login",
    );
}

#[test]
fn the_answer_says_that_the_calls_to_a_service_in_a_variable_are_not_followed() {
    ask(
        "named.yml --if 'kill db.1'",
        &["db is down*calls are not followed*app needs db*--set calls=named_app,named_db@0s"],
        "",
    );

    // A user's name is no host.
    let text = report("named.yml --seeds 3 --if 'kill cache.1'");
    assert!(!text.contains("calls are not followed"), "{text}");
}

#[test]
fn replicas_that_swap_their_nodes_leave_no_data_behind() {
    for replicas in [2, 4] {
        for update in ["--image app:2", "--force"] {
            let text = report(&format!(
                "shared.yaml --seeds 20 --all --set web.replicas={replicas} \
                 --if 'docker service update -d {update} web'"
            ));
            let text = in_one_line(text.lines());
            for claim in ["left behind", "left the data", "old copy"] {
                assert!(!text.contains(claim), "{text}");
            }
        }
    }

    ask(
        "shared.yaml --if 'docker service update -d --constraint-add node.hostname==worker2 web'",
        &["The data of web is left behind."],
        "",
    );

    // The volume on a drained node is unused, even if a replica returns to it later.
    let text = report(
        "shared.yaml --seeds 20 --all --if 'drain worker1; tick 30s; activate worker1; update web'",
    );
    assert!(text.contains("The data of web is left behind."), "{text}");
}

#[test]
fn an_error_with_the_id_of_its_task_is_one_ending() {
    ask(
        "--nodes 1+0 --if 'kill web.1; tick 2s; docker container prune -f'",
        &["1 task of web fails with \"No such container: web.1.…\"."],
        "All 10 runs end this way",
    );
}

#[test]
fn a_paused_rollback_is_not_called_an_update() {
    ask(
        "--nodes 1+0 --if 'docker service update -d --image nginx:1.27 web; tick 40s; \
         docker system prune -af; stop-registry; docker service rollback -d web'",
        &["The rollback of web is paused"],
        "",
    );
}

#[test]
fn tasks_without_a_digest_end_in_different_builds() {
    ask(
        "--if 'docker service update -d --no-resolve-image --image nginx:1.27 web; tick 30s; \
         push nginx:1.27; kill web.1'",
        &["nginx:1.27, in 2 different builds"],
        "",
    );
}

#[test]
fn a_service_that_is_never_up_does_not_end_with_all_its_replicas() {
    let text = report(
        "pinned.yml --nodes 1+2 --seeds 10 --set well_known_images=true --if 'docker service ls'",
    );
    let text = in_one_line(text.lines());
    assert!(text.contains("db is never up"), "{text}");
    assert!(!text.contains("db ends with 1/1"), "{text}");
}

#[test]
fn a_line_knows_of_its_images_what_the_shell_knows() {
    for input in ["", "shop.yml "] {
        ask(
            &format!("{input}--if 'docker service create -d --name cache rediss'"),
            &["No such image: rediss"],
            "",
        );
    }
    ask(
        "--if 'docker service create -d --name db postgres'",
        &["db fails again and again"],
        "",
    );
}

#[test]
fn a_forgotten_task_gets_its_bug_in_place_of_the_rule_that_it_breaks() {
    let text = report(
        "--nodes 1+0 --seeds 3 \
         --if 'drain manager1; tick 20s; docker service scale -d web=4; activate manager1'",
    );
    let text = in_one_line(text.lines());
    assert!(text.contains("Docker bug pending-task-forgotten"), "{text}");
    assert!(text.contains("docker service update --force"), "{text}");
    assert!(!text.contains("stays pending until"), "{text}");
}

#[test]
fn depends_on_does_not_hold_a_service_back() {
    let slow = "dep.yml --vary images.postgres:16.warm_up=30s";
    ask(
        slow,
        &[
            "! warm_up=30s:*start of db takes 31s*calls are not followed*--set calls=dep_app,dep_db@0s",
        ],
        "",
    );
    ask(
        &format!("{slow} --set calls=dep_app,dep_db@0s"),
        &[
            "✓ as it is:*No requests fail",
            "! warm_up=30s: 280 of 590 requests fail",
        ],
        "db did not listen yet",
    );
}

#[test]
fn a_second_rollback_undoes_the_first() {
    ask(
        "rollback.yaml --vary 'run=docker service rollback -d db@140s'",
        &[
            "as it is:*ends with the image app:2",
            "rollback db@140s:*ends with the image app:3",
        ],
        "",
    );
}

#[test]
fn a_manager_that_leaves_by_force_still_counts() {
    ask(
        "leave.yaml --vary 'run=docker node demote manager2@15s'",
        &[
            "✗ as it is: The quorum is lost",
            "✓ docker node demote manager2@15s: The quorum is kept",
        ],
        "(1 of 2 managers left, 2 needed) because manager2 left the swarm",
    );
}

#[test]
fn a_leader_that_reboots_returns_as_a_follower() {
    ask(
        "web.yaml --set managers=3 --vary reboot=leader",
        &["Chance decides which manager leads at the end"],
        "the engine of manager1 was stopped",
    );
}

#[test]
fn a_secret_changes_only_under_a_new_name() {
    ask(
        "sec.yml --vary 'run=docker stack deploy -c same.yml sec,docker stack deploy -c renamed.yml sec'",
        &[
            "! -c same.yml: `stack deploy -c same.yml sec` fails",
            "renamed.yml: web is down for",
        ],
        "only updates to Labels are allowed",
    );
}

#[test]
fn swarm_adds_no_replica_for_more_traffic() {
    let more = "web.yaml --vary traffic=10x";
    ask(
        more,
        &["! traffic=10x: web stays up*`images.NAME.capacity` and `service_time`"],
        "",
    );
    ask(
        &format!("{more} --set images.nginx.capacity=1 --set images.nginx.service_time=50ms"),
        &[
            "✓ as it is:*No requests fail",
            "✗ traffic=10x:*requests fail, up to the end.",
        ],
        "waited too long for a task to answer",
    );
}

#[test]
fn a_container_that_no_task_manages_stays_on_a_drained_node() {
    ask(
        "web.yaml --set 'run=@worker1 docker run -d --name plain redis' --vary drain=worker1",
        &["drain=worker1:*the container plain is running on worker1"],
        "",
    );
}

#[test]
fn a_job_that_is_scaled_runs_again_and_takes_its_time() {
    let job = "web.yaml --set 'run=docker service create -d --name job --mode replicated-job --replicas 2 alpine sleep 30@5s'";
    ask(
        &format!("{job} --vary 'run=docker service scale -d job=4@1m'"),
        &["The job job runs 2 times"],
        "job at the end 4 of 4",
    );
    ask(
        &format!("{job} --vary job.max-concurrent=1,2"),
        &["=1:*The job job takes 1m", "=2:*The job job takes 3"],
        "",
    );
}

#[test]
fn a_service_that_a_change_leaves_alone_is_named() {
    ask(
        "web.yaml --vary add-worker=worker1@30s",
        &["✓ No running task is moved or replaced. web stays up"],
        "web.1, web.2 and web.3 are untouched",
    );
}

#[test]
fn the_cause_of_a_lasting_outage_has_no_duration() {
    ask(
        "shop.yml --set web.constraint=node.hostname==worker1 --vary drain=worker1",
        &["✗ web stays down"],
        "web stays down because worker1 was drained at 13s at the end, ",
    );
}

#[test]
fn only_an_update_of_the_image_takes_a_new_build() {
    ask(
        "web.yaml --set push=nginx@20s --vary 'run=docker service update -d --force web,docker service update -d --image nginx web'",
        &[
            "--force:*web ends with the image nginx:latest, still in the old build.",
            "--image nginx:*the image nginx:latest in a new build",
        ],
        "",
    );
}

#[test]
fn tasks_that_fail_are_named_although_the_service_stays_up() {
    ask(
        "missing.yaml --vary workers=0",
        &["! as it is:*tasks of web fail with \"No such image"],
        "",
    );
}

#[test]
fn a_service_that_lacks_addresses_says_so() {
    let network = "--set 'run=docker network create -d overlay --subnet 10.9.0.0/29 small@5s' --set web.network-add=small@10s";
    ask(
        &format!("web.yaml {network} --until 3m --vary web.replicas=20@1m"),
        &["✗ replicas=20@1m: web ends with"],
        "has none left",
    );
}

#[test]
fn a_step_that_only_reads_is_compared_without_its_ids_and_ages() {
    let reads =
        "web.yaml --set 'run=docker service ps web@1m' --set 'run=docker config ls -q | wc -l@1m'";
    let same = report(&format!(
        "{reads} --seeds 10 --all --vary 'run=docker node ls@30s'"
    ));
    assert!(same.contains("✓ web stays up."), "{same}");
    assert!(!same.contains("output of"), "{same}");
    ask(
        &format!(
            "{reads} --vary 'run=docker node ls@30s,echo a | docker config create conf -@30s'"
        ),
        &["node ls*prints \"0\"", "prints \"1\""],
        "",
    );
}

#[test]
fn an_output_that_does_not_differ_stays_out_of_the_json() {
    let json =
        report("web.yaml --set 'run=echo zq$((40+2))' --vary workers=3 --seeds 0 --format json");
    assert!(
        json.contains("\"outcomes\"") && !json.contains("zq42"),
        "{json}"
    );
}

#[test]
fn five_services_fit_forty_lines_and_get_a_row_each_in_the_table() {
    let short = report("five.yml --vary down=worker1");
    assert!(short.lines().count() <= 40, "{short}");
    let full = report("five.yml --vary down=worker1 -q --all");
    for row in [
        "db",
        "redis",
        "result",
        "vote, fewest replicas",
        "worker, fewest replicas",
    ] {
        assert_eq!(full.matches(&format!("\n  {row}  ")).count(), 1, "{full}");
    }
}

#[test]
fn a_long_command_has_a_short_label_and_is_replayed_by_its_name() {
    let vary = "web.yaml --vary 'run=docker node update --availability pause worker1,docker node update --availability drain worker1'";
    ask(
        vary,
        &["✓ --availability pause: ", "✓ --availability drain: "],
        "",
    );
    let name = "run=docker node update --availability drain worker1";
    let replayed = report(&format!("{vary} --replay '{name}#2'"));
    assert!(replayed.contains("--availability drain worker1"));
}

#[test]
fn a_restart_loop_is_told_as_a_loop() {
    let report = report(
        "web.yaml --seeds 0 --set web.replicas=1 --set images.nginx.exits.code=1 --set images.nginx.exits.after=3s --vary images.nginx.exits.after=3s,20s",
    );
    let text = in_one_line(report.lines());
    for period in ["8.6s", "25.6s"] {
        assert!(
            text.contains(&format!("replacements, about every {period}")),
            "{report}"
        );
    }
    assert_eq!(
        text.matches("web.1 is restarted again and again").count(),
        2,
        "{report}"
    );
}
