//! Commands and scripts as typed or pasted from tutorials.

use std::fmt::Write as _;

use expect_test::{Expect, expect};
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::shell::paste;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

fn console(yaml: &str) -> Console {
    let (scenario, _) = ParsedScenario::parse(yaml).expect("a scenario");
    Console::start(scenario, Budget::RUN).expect("a console")
}

/// Runs all commands in a pasted text and returns their output.
fn typed(console: &mut Console, text: &str) -> String {
    let paste = paste(text);
    assert_eq!(paste.rest, "", "nothing is left to finish");
    let mut shown = String::new();
    for command in paste.commands {
        let answer = console.type_line(&command);
        let _ = write!(shown, "$ {command}\n{}", answer.text);
        if answer.exit_code != 0 {
            let _ = writeln!(shown, "[{}]", answer.exit_code);
        }
    }
    shown
}

fn check(text: &str, expected: &Expect) {
    let mut console = console("{cluster: {managers: 1, workers: 2}}");
    expected.assert_eq(&typed(&mut console, text));
}

#[test]
fn quotes_files_and_loops() {
    check(
        r#"
echo a \> b
ls
docker node ls --format '{{.Hostname}}' > out.txt
cat out.txt
wc -l < out.txt
cat > stack.yml <<'EOT'
services:
  web:
    image: nginx:${TAG}
    deploy: {replicas: 2}
EOT
sed -i 's/replicas: 2/replicas: 3/' stack.yml
grep replicas stack.yml
docker stack config -c stack.yml | grep image
export TAG=1.27
docker stack config -c stack.yml | grep image
TAG=1.26 docker stack deploy --detach=true -c stack.yml shop
docker stack services --format '{{.Name}} {{.Image}}' shop
for i in 1 2; do echo "round $i at $(date +%T)"; sleep 3; done
docker service create --env-file nofile nginx
docker service ls -q | while read id; do docker service inspect --format '{{.Spec.Name}}' $id; done
if docker service inspect nothing > /dev/null 2>&1; then echo there; else echo missing; fi
dokcer ps
"#,
        &expect![[r#"
            $ echo a \> b
            a > b
            $ ls
            $ docker node ls --format '{{.Hostname}}' > out.txt
            $ cat out.txt
            manager1
            worker1
            worker2
            $ wc -l < out.txt
            3
            $ cat > stack.yml <<'EOT'
            services:
              web:
                image: nginx:${TAG}
                deploy: {replicas: 2}
            EOT
            $ sed -i 's/replicas: 2/replicas: 3/' stack.yml
            $ grep replicas stack.yml
                deploy: {replicas: 3}
            $ docker stack config -c stack.yml | grep image
                image: 'nginx:'
            $ export TAG=1.27
            $ docker stack config -c stack.yml | grep image
                image: nginx:1.27
            $ TAG=1.26 docker stack deploy --detach=true -c stack.yml shop
            Creating network shop_default
            Creating service shop_web
            $ docker stack services --format '{{.Name}} {{.Image}}' shop
            shop_web nginx:1.26
            $ for i in 1 2; do echo "round $i at $(date +%T)"; sleep 3; done
            round 1 at 00:00:00
            round 2 at 00:00:03
            $ docker service create --env-file nofile nginx
            open nofile: no such file or directory
            [1]
            $ docker service ls -q | while read id; do docker service inspect --format '{{.Spec.Name}}' $id; done
            shop_web
            $ if docker service inspect nothing > /dev/null 2>&1; then echo there; else echo missing; fi
            missing
            $ dokcer ps
            unknown command "dokcer"; did you mean `docker`?
            [1]
        "#]],
    );
}

#[test]
fn programs_in_containers() {
    check(
        r#"
docker service create --name web --network host nginx
C=$(docker ps -q)
docker exec $C sh -c 'echo one; echo two'
docker exec $C sh -c 'cd /usr/share/nginx/html && ls && wc -l < index.html'
docker exec $C sh -c 'exit 3'
docker exec -e X=1 $C sh -c 'echo $X $HOSTNAME' | wc -w
echo '<h1>here</h1>' | docker exec -i $C sh -c 'cat > /usr/share/nginx/html/index.html'
curl -s localhost
docker exec -it $C sh
cd /usr/share/nginx/html
X='a b'
echo "$X" > page.html
ls
pwd
exit
docker exec $C cat /usr/share/nginx/html/page.html
"#,
        &expect![[r#"
            $ docker service create --name web --network host nginx
            bwjt7vhofk0d5qkaswvjgipwz
            overall progress: 1 out of 1 tasks 
            1/1: running   
            verify: Service bwjt7vhofk0d5qkaswvjgipwz converged 
            $ C=$(docker ps -q)
            $ docker exec $C sh -c 'echo one; echo two'
            one
            two
            $ docker exec $C sh -c 'cd /usr/share/nginx/html && ls && wc -l < index.html'
            index.html
            9
            $ docker exec $C sh -c 'exit 3'
            [3]
            $ docker exec -e X=1 $C sh -c 'echo $X $HOSTNAME' | wc -w
            2
            $ echo '<h1>here</h1>' | docker exec -i $C sh -c 'cat > /usr/share/nginx/html/index.html'
            $ curl -s localhost
            [7]
            $ docker exec -it $C sh
            $ cd /usr/share/nginx/html
            $ X='a b'
            $ echo "$X" > page.html
            $ ls
            index.html
            page.html
            $ pwd
            /usr/share/nginx/html
            $ exit
            $ docker exec $C cat /usr/share/nginx/html/page.html
            a b
        "#]],
    );
}

#[test]
fn a_locked_manager_takes_its_key_from_any_program() {
    let mut console = console("{cluster: {managers: 3}}");
    let mut text = typed(
        &mut console,
        "docker swarm update --autolock=true\nstop-engine manager1\nrecover manager1\ntick 20s\n",
    );
    text = text.split("SWMKEY").next().unwrap_or_default().to_owned();
    assert!(text.contains("docker swarm unlock"), "{text}");
    let answer = console.type_line("printf '%s' {unlock-key} | docker swarm unlock");
    assert_eq!((answer.text.as_str(), answer.exit_code), ("", 0));
    let answer = console.type_line("docker info --format '{{.Swarm.LocalNodeState}}'");
    assert_eq!(answer.text, "active\n");
}

#[test]
fn watch_repeats_a_command_and_prints_what_changes() {
    check(
        "docker service create -d --name web --replicas 2 nginx\n\
         watch -n 1 docker service ls --format \"'{{.Replicas}}'\"\n",
        &expect![[r#"
            $ docker service create -d --name web --replicas 2 nginx
            bwjt7vhofk0d5qkaswvjgipwz
            $ watch -n 1 docker service ls --format "'{{.Replicas}}'"
            0/2
            2/2
            (Ctrl-C after 10s: this command does not end by itself)
            [130]
        "#]],
    );
}

#[test]
fn a_page_of_a_course_can_be_pasted() {
    // Code blocks as in swarm tutorials: comments, continued lines, files, several terminals.
    let mut console = console(
        "{cluster: {managers: 1, workers: 2}, nodes: []}"
            .replace(", nodes: []", "")
            .as_str(),
    );
    let blocks = [
        "# Empty a worker before it is taken out\n\
         docker node update --availability drain worker1\n\
         docker node update --availability active worker1",
        "docker swarm join-token worker\ndocker swarm join-token manager\n\
         docker swarm join-token --rotate worker",
        "docker service create \\\n  --name=viewer \\\n  --publish=7070:8080 \\\n  \
         --constraint=node.role==manager \\\n  \
         --mount=type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock \\\n  \
         dockersamples/visualizer",
        "docker service create \\\n  --name ticker \\\n  --replicas 2 \\\n  \
         --constraint node.role==worker \\\n  \
         alpine:3 /bin/ash -c \"while true; do echo 'Tick'; sleep 3; done\"",
        "docker service ls\ndocker service ps ticker\ndocker service logs -f ticker\n\
         docker service rm ticker",
        "docker service create \\\n  --name web \\\n  --constraint node.role==worker \\\n  \
         --replicas 2 \\\n  --publish 8081:80 \\\n  nginx",
        "# On worker1: a page of its own\n@worker1 docker ps\n\
         @worker1 echo \"<h1>Worker 1 says hello</h1>\" > index.html\n\
         @worker1 docker cp index.html $(docker ps -q --filter name=web):/usr/share/nginx/html/index.html",
        "@worker2 echo \"<h1>Worker 2 says hello</h1>\" > index.html\n\
         @worker2 docker cp index.html $(docker ps -q --filter name=web):/usr/share/nginx/html/index.html",
        "curl manager1:8081\ncurl manager1:8081",
        "# Five replicas, and three again\ndocker service scale web=5\ndocker service scale web=3",
        "docker service create --name cache --replicas 3 redis:6.0-alpine\n\
         docker service update --image redis:6.2.5-alpine cache\ndocker service ps cache",
        "cat > my-stack.yml <<'EOT'\nversion: '3.9'\nservices:\n  web:\n    image: nginx\n    \
         deploy: {replicas: 2}\nEOT\ndocker stack deploy --compose-file my-stack.yml mystack\n\
         docker stack ls\ndocker stack services mystack\ndocker stack ps mystack\n\
         docker stack rm mystack",
        "@worker2 docker swarm leave",
    ];
    for block in blocks {
        let commands = paste(block);
        assert_eq!(commands.rest, "", "{block}");
        for command in commands.commands {
            let answer = console.type_line(&command);
            let is_followed = command.contains("logs -f");
            assert!(
                answer.exit_code == 0 || is_followed,
                "{command}\n{}",
                answer.text
            );
        }
    }
    let page = console
        .type_line("curl -s localhost:8081; curl -s localhost:8081")
        .text;
    assert!(page.contains("Worker 1 says hello"), "{page}");
}

#[test]
fn braces_expand_as_in_bash() {
    check(
        "echo a{b,c{1..2},}d {{x,y}} {3..1} {q} {{.A}},{{.B}} {a,b}{c,d}",
        &expect![[r#"
            $ echo a{b,c{1..2},}d {{x,y}} {3..1} {q} {{.A}},{{.B}} {a,b}{c,d}
            abd ac1d ac2d ad {x} {y} 3 2 1 {q} {{.A}},{{.B}} ac ad bc bd
        "#]],
    );
}

#[test]
fn status_says_why_a_stranded_worker_stays_down() {
    let mut console = console("{cluster: {managers: 1, workers: 2}}");
    let reason = "! worker1 reaches none of the managers that it knows (manager1)";
    let mut status_after = |lines: &str| {
        typed(&mut console, lines);
        console.type_line("status").text
    };

    let while_off = status_after(
        "crash worker1\ndocker node promote worker2\ntick 30s\ndocker node demote manager1\ntick 30s\n",
    );
    assert!(!while_off.contains(reason), "{while_off}");

    let stranded = status_after("recover worker1\ntick 2m\n");
    assert!(stranded.contains(reason), "{stranded}");

    let back = status_after("@worker2 docker node promote manager1\ntick 2m\n");
    assert!(!back.contains(reason), "{back}");
}
