//! An answer says what Swarm did with tasks, nodes and managers, or that it cannot tell. The first
//! eleven tests are questions from public threads and courses.

use crate::variants::questions::{ask, report};

#[test]
fn scaling_down_takes_from_the_fullest_nodes() {
    ask(
        "web.yaml --set web.replicas=5 --vary 'run=docker service scale web=3'",
        &[
            "✓*Nothing changes.",
            "✓*3 tasks of web are kept. 2 tasks of web*are removed.",
        ],
        "because the fullest nodes lose tasks first",
    );
}

#[test]
fn an_illness_can_only_be_tried_with_a_health_check() {
    ask(
        "web.yaml --set unhealthy=web.1 --vary web.health-check=on",
        &[
            "!*Cannot tell*web.1 passes no health check*3 tasks of web are kept.",
            "health-check=on:*1 task of web*stops, and is replaced",
        ],
        "the health check of web.1 began to fail",
    );
}

#[test]
fn a_program_that_ends_with_zero_is_only_restarted_under_any() {
    let question = "once.yaml --vary restore.restart-condition=any,on-failure,none";
    ask(
        question,
        &[
            "✗*=any: The program of restore succeeds, but is run again and again.",
            "✓*=on-failure*=none: restore runs to completion.*exits with 0, and is not restarted",
        ],
        "exited with code 0",
    );
    assert!(!report(&format!("{question} --seeds 2")).contains("failing"));
}

#[test]
fn a_worker_that_comes_back_stays_empty() {
    ask(
        "web.yaml --vary down=worker1@30s..2m",
        &[
            ": web drops to 2/3*1 task of web on worker1 stops, and is replaced*worker1 returns, and gets no task back",
        ],
        "Swarm does not move a running task",
    );
}

#[test]
fn four_managers_survive_no_more_failures_than_three() {
    ask(
        "web.yaml --set managers=3 --set down=manager1 --set down=manager2 --vary managers=3,4,5",
        &[
            "✗ managers=3, managers=4: The quorum is lost.",
            "managers=5: The quorum is kept.",
        ],
        "1 of 3 managers left, 2 needed",
    );
}

#[test]
fn tasks_on_workers_outlast_all_managers() {
    ask(
        "web.yaml --set managers=3 --set down=manager1@30s..5m --set down=manager2@30s..5m --vary down=manager3@30s..5m",
        &["The quorum is lost for*of web on workers are kept*on managers stop, and are replaced"],
        "0 of 3 managers left",
    );
}

#[test]
fn scaling_up_keeps_the_old_tasks() {
    ask(
        "web.yaml --vary 'run=docker service scale web=5'",
        &["✓*web ends with 5/5 replicas.*3 tasks of web are kept. 2 tasks of web are added"],
        "",
    );
}

#[test]
fn a_local_volume_stays_on_its_dead_node() {
    ask(
        "volume.yaml --vary down=worker1",
        &[
            "✗*The data of db is left behind*1 task of db on worker1 stops, and is replaced on worker2",
        ],
        "left the data in \"data\" on worker1",
    );
}

#[test]
fn a_worker_that_leaves_stops_its_containers() {
    ask(
        "web.yaml --vary 'run=@worker1 docker swarm leave'",
        &["on worker1 stops, and is replaced*worker1 leaves the swarm, and stays listed as down"],
        "had left the swarm",
    );
}

#[test]
fn a_missing_image_breaks_one_slot_or_all_or_none() {
    let question = "web.yaml --set 'run=docker service update --image nginx:nosuchtag web' --vary web.update-failure-action=pause,continue,rollback";
    ask(
        question,
        &["! The variants do not differ*these tags exist*nginx:nosuchtag"],
        "",
    );
    ask(
        &format!("{question} --set images.nginx:nosuchtag.missing=true"),
        &[
            "✗*=pause:*2 tasks of web*are kept. 1 task*fail again and again*is paused",
            "✗*=continue: web stays down.*3 tasks of web are replaced by tasks that fail",
            "!*=rollback: The update of web is rolled back.*web ends with 3/3",
        ],
        "No such image",
    );
}

#[test]
fn the_effect_of_a_memory_limit_is_not_known() {
    for change in [
        "web.limit-memory=6M",
        "'run=docker service update --limit-memory 6M web'",
    ] {
        ask(
            &format!("web.yaml --vary {change}"),
            &["!*Cannot tell, because processes use no memory or CPU in the model"],
            "",
        );
    }
}

#[test]
fn a_change_that_nothing_uses_was_not_tried() {
    for (change, reason) in [
        ("web.update-order=start-first", "web is never updated"),
        ("web.restart-delay=1m", "no task of web ever stops"),
        ("web.cap-drop=ALL", "the model does not enforce"),
        ("workers=2", "the change has no effect"),
        ("recover=worker1", "has no effect"),
    ] {
        ask(
            &format!("web.yaml --vary {change}"),
            &[&format!("! Cannot tell*{reason}")],
            "",
        );
    }
}

#[test]
fn every_variant_counts_its_failed_requests() {
    ask(
        "what-if-a-worker-dies-during-the-update",
        &[
            "stop-first:*of 800 requests fail",
            "start-first:*of 800 requests fail",
        ],
        "",
    );
}

#[test]
fn an_image_that_looks_like_a_typo_is_named() {
    ask(
        "web.yaml --set web.image=ngnix --vary drain=worker1",
        &["!*Assumed:*ngnix"],
        "",
    );
}

#[test]
fn the_favourite_node_is_named_only_where_it_makes_the_odds() {
    let names_favourite = |question| report(question).contains("the odds are uneven");

    assert!(names_favourite(
        "volume.yaml --seeds 30 --vary down=worker1"
    ));
    assert!(!names_favourite(
        "volume.yaml --seeds 30 --vary down=worker1 --set cluster.join_order=unknown"
    ));
    assert!(!names_favourite("web.yaml --seeds 30 --vary down=worker1"));
}

#[test]
fn outputs_differ_in_their_hidden_values() {
    let text = report("rotation.yaml --seeds 2");

    assert!(
        text.contains("restarted: ") && text.contains("rotated: "),
        "{text}"
    );
    assert!(!text.contains("-phrase"), "{text}");
}

#[test]
fn a_word_of_twelve_letters_is_no_id() {
    ask(
        "web.yaml --set 'run=docker config ls --format {{.Name}}@1m' --vary 'run=echo a | docker config create experimental -@30s'",
        &["prints \"experimental\""],
        "",
    );
}

#[test]
fn each_question_begins_with_what_differs_from_the_baseline() {
    ask(
        "--if 'docker service scale web=5' --if 'crash worker1'",
        &[
            "web=5: web ends with 5/5 replicas.",
            "worker1: web drops to 2/3",
        ],
        "",
    );
}

#[test]
fn a_command_in_the_question_has_its_output_in_the_answer() {
    ask(
        "--if '@worker2 curl -s 127.0.0.1'",
        &["curl*prints"],
        "Welcome to nginx",
    );
}

#[test]
fn a_task_that_is_cut_off_runs_beside_its_replacement() {
    ask(
        "--if 'partition worker1; tick 2m; heal'",
        &["on worker1 keeps running until the partition ends, but is replaced on another node"],
        "",
    );
}

#[test]
fn tasks_run_on_whichever_side_of_a_partition_is_named() {
    for side in ["manager1", "worker1+worker2"] {
        let question = format!("--if 'partition {side}; tick 1m; heal'");
        ask(
            &question,
            &["on worker1 and worker2 keep running until the partition ends"],
            "",
        );
        assert!(!report(&format!("{question} --seeds 2")).contains("manager1 is back"));
    }
}

#[test]
fn a_drain_does_not_stop_a_task_that_is_cut_off() {
    ask(
        "--if 'partition worker1; drain worker1; tick 1m; heal'",
        &["on worker1 keeps running until the partition ends"],
        "",
    );
}

#[test]
fn a_task_that_moves_away_and_back_is_not_said_to_stay_on_its_node() {
    ask(
        "--nodes 1+1 --if 'drain manager1; activate manager1; drain worker1' --set web.replicas=1 --set ties=by-name",
        &["is back on its first node"],
        "",
    );
}

#[test]
fn an_event_before_the_first_answer_is_not_said_to_fail_no_request() {
    ask(
        "--if 'docker service update -d --force --update-parallelism 0 web' --set images.nginx.warm_up=30s",
        &["were not tested during an outage"],
        "",
    );
}

#[test]
fn a_reboot_is_not_blamed_on_a_loss_of_power() {
    let report = report("--nodes 1+0 --if 'reboot manager1' --seeds 2");
    assert!(report.contains("the engine of manager1"), "{report}");
    assert!(!report.contains("lost power"), "{report}");
}

#[test]
fn a_task_outlives_its_killed_engine() {
    ask(
        "--if 'kill-engine worker1; tick 2m; recover worker1'",
        &["on worker1 keeps running for a while, but is replaced"],
        "",
    );
}

#[test]
fn removing_a_service_does_not_stop_a_container_that_is_cut_off() {
    ask(
        "--if 'partition worker1; docker service rm web'",
        &["on worker1 is removed, but the old container keeps running"],
        "",
    );
}

#[test]
fn a_slot_that_failed_once_is_not_part_of_the_restart_loop_of_another() {
    ask(
        "--if 'kill web.1; kill web.2; kill web.3; tick 30s; \
         docker service update -d --update-delay 20s --entrypoint false web'",
        &["2 tasks of web*stop, and are replaced*1 task of web*by tasks that fail again and again"],
        "",
    );
}

#[test]
fn a_service_that_the_question_creates_is_followed_through_the_later_events() {
    ask(
        "--if 'docker service create --name api nginx; drain node-of:api.1'",
        &["1 task of api stops, and is replaced on another node"],
        "",
    );
}

#[test]
fn among_many_services_those_that_change_are_named() {
    ask(
        "--set 'run=docker service create --name a nginx' --if 'docker service create --name b nginx'",
        &["1 task of b is added*4 other tasks are kept."],
        "",
    );
}

#[test]
fn a_task_without_an_address_is_new_and_not_pending() {
    ask(
        "--if 'docker network create -d overlay --subnet 10.9.0.0/29 small; \
         docker service create -d --name app --network small nginx; docker service scale -d app=9' --until 1m",
        &["of app stay in the state New"],
        "",
    );
}
