//! Cluster volumes. The output for volumes was compared with that of the real client for the same
//! API responses. As upstream, the scheduler only releases a drained volume when it runs the next
//! time.

use expect_test::expect_file;

use crate::docker::stacks::play;

const CLUSTER: &str = "
cluster:
  managers: 1
  nodes:
  - {name: a1, labels: {zone: a}, plugins: [CSI/ebs]}
  - {name: a2, labels: {zone: a}, plugins: [CSI/ebs]}
  - {name: b1, labels: {zone: b}, plugins: [CSI/ebs]}
until: 1h
";

#[test]
fn a_volume_of_the_cluster_goes_with_its_task() {
    let text = play(
        CLUSTER,
        "
        docker volume create --type mount --driver ebs --topology-required zone=a --label l=m --required-bytes 1g data
        docker volume create --type mount --driver ebs data
        docker volume create --type disk --driver ebs other
        docker volume create --type block
        docker volume create --type block --secret key=nosuch other
        docker volume create --type mount --group fast --driver nosuch lost
        docker volume ls --cluster # wait
        docker volume ls
        docker volume inspect data
        docker service create -d --name db --mount type=cluster,src=data,dst=/data --constraint node.role==worker db # wait
        docker service ps --format '{{.Name}} {{.Node}} {{.CurrentState}}' db
        docker volume ls --cluster
        docker volume rm data
        docker node update --availability drain a1 # wait
        docker service ps --filter desired-state=running --format '{{.Name}} {{.Node}}' db
        docker node update --availability drain a2 # wait
        docker service ps --no-trunc --format '{{.Name}} {{.Node}} {{.DesiredState}} {{.Error}}' db
        docker node update --availability active a2 # wait
        docker volume update --availability drain data # wait
        docker service ps --no-trunc --format '{{.Name}} {{.Node}} {{.DesiredState}} {{.Error}}' db
        docker volume ls --cluster -q
        docker service rm db # wait
        docker volume rm data
        docker node update --label-add any=thing a2 # wait
        docker volume rm data # wait
        docker volume rm -f lost
        docker volume ls
        docker volume create local
        docker volume update --availability drain local
        a1> docker volume create --type mount --driver ebs x
        a1> docker volume inspect data
        ",
    );
    expect_file!["../../data/cluster-volumes.expected"].assert_eq(&text);
}

#[test]
fn a_missing_bind_source_hides_a_missing_image() {
    let played = crate::Played::of(
        "cluster: {managers: 1, workers: [{name: w, availability: drain, paths: [/srv/absent]}]}
images: {'nope:1': {missing: true}}
steps: [{run: 'docker service create -d --name a --restart-condition none --mount type=bind,src=/srv/absent,dst=/x nope:1'}]",
    );
    let error = played.prints("docker service ps --no-trunc --format '{{.Error}}' a");
    assert!(error.contains("bind source path does not exist"), "{error}");
}
