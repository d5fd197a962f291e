//! Pipelines of commands.

use std::fmt::Write as _;

use expect_test::expect;
use swarmlab_core::internal::simulation::RunOptions;
use swarmlab_core::internal::time::SECOND;

use crate::docker::commands::typed;
use crate::simulation;

#[test]
#[expect(clippy::too_many_lines, reason = "it is one long expected text")]
fn what_people_type_between_pipes() {
    let scenario = "{cluster: {managers: 1, workers: 2}, until: 900s}";
    let (_, mut run) = simulation(scenario, &RunOptions::default());
    let mut text = String::new();
    for line in [
        "printf 'pass|word' | docker secret create password -",
        "echo \"a: 1\" | docker config create settings -",
        "docker config inspect --format '{{.Spec.Data}}' $(docker config ls -q)",
        "docker secret create empty -",
        "docker service create -d --name web nginx",
        "docker service create -d --name db redis",
        "docker service ls --format '{{.Name}}' | grep we",
        "docker service ls | grep -v NAME | wc -l",
        "docker node ls --format '{{.Hostname}}' | sort | tail -1 | cat",
        "docker node ls | grep nothing",
        "docker node ls | awk '{print $1}'",
        "docker node inspect --format '{{.Description.Hostname}}' `docker node ls -q` | head -n 2",
        "echo \"there are $(docker node ls -q | wc -l)\"",
        "echo \"$(docker node inspect --format '{{json .Spec.Role}}' worker1)\"",
        "openssl rand -base64 20 | docker secret create random -",
        "docker service ls -q | xargs docker service rm",
        "docker service rm $(docker service ls -q)",
        "docker service create -d --name echo alpine sh -c \"echo $(hostname) | cat\"",
        "docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Args}}' echo",
        "docker node ls || docker ps",
    ] {
        let answer = typed(&mut run, line);
        let _ = writeln!(text, "$ {line}\n{answer}");
        run.run_until(run.moment().time + SECOND);
    }
    expect![[r#"
        $ printf 'pass|word' | docker secret create password -
        exit 0
        1|<ID>

        $ echo "a: 1" | docker config create settings -
        exit 0
        1|<ID>

        $ docker config inspect --format '{{.Spec.Data}}' $(docker config ls -q)
        exit 0
        1|YTogMQo=

        $ docker secret create empty -
        exit 1
        2|error reading from STDIN: data is empty

        $ docker service create -d --name web nginx
        exit 0
        1|<ID>

        $ docker service create -d --name db redis
        exit 0
        1|<ID>

        $ docker service ls --format '{{.Name}}' | grep we
        exit 0
        1|web

        $ docker service ls | grep -v NAME | wc -l
        exit 0
        1|2

        $ docker node ls --format '{{.Hostname}}' | sort | tail -1 | cat
        exit 0
        1|worker2

        $ docker node ls | grep nothing
        exit 1

        $ docker node ls | awk '{print $1}'
        exit 0
        1|ID
        1|<ID>
        1|<ID>
        1|<ID>

        $ docker node inspect --format '{{.Description.Hostname}}' `docker node ls -q` | head -n 2
        exit 0
        1|manager1
        1|worker1

        $ echo "there are $(docker node ls -q | wc -l)"
        exit 0
        1|there are 3

        $ echo "$(docker node inspect --format '{{json .Spec.Role}}' worker1)"
        exit 0
        1|"worker"

        $ openssl rand -base64 20 | docker secret create random -
        exit 1
        2|openssl: keys, certificates and random data are not simulated; any text will do as a secret: `echo TEXT | docker secret create NAME -`
        2|error reading from STDIN: data is empty

        $ docker service ls -q | xargs docker service rm
        exit 0
        1|73q4gxx25exi
        1|bwjt7vhofk0d

        $ docker service rm $(docker service ls -q)
        exit 1
        2|docker: 'docker service rm' requires at least 1 argument
        2|
        2|Usage:  docker service rm SERVICE [SERVICE...]
        2|
        2|See 'docker service rm --help' for more information

        $ docker service create -d --name echo alpine sh -c "echo $(hostname) | cat"
        exit 0
        1|<ID>

        $ docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Args}}' echo
        exit 0
        1|["sh","-c","echo manager1 | cat"]

        $ docker node ls || docker ps
        exit 0
        1|ID                            HOSTNAME   STATUS    AVAILABILITY   MANAGER STATUS   ENGINE VERSION
        1|<ID> *   manager1   Ready     Active         Leader           28.2.2
        1|<ID>     worker1    Ready     Active                          28.2.2
        1|<ID>     worker2    Ready     Active                          28.2.2

    "#]].assert_eq(&text);
}
