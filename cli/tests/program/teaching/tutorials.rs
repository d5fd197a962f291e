//! `swarmlab shell` with what tutorials type: machines without a swarm, ssh, well-known images, builds.

use expect_test::{ExpectFile, expect_file};

use crate::{cluster::plan, program, run};

/// Compares the transcript and the tips of a session.
fn check(arguments: &[&str], typed: &str, expected: &ExpectFile) {
    let (text, tips, code) = run(&[&["shell"], arguments].concat(), typed);
    assert_eq!(code, Some(0));
    expected.assert_eq(&format!("{text}--- standard error\n{tips}"));
}

#[test]
fn a_swarm_is_built_from_machines() {
    let typed = r#"echo $HOSTNAME $(hostname -i)
reboot
docker swarm init --autolock --advertise-addr $(hostname -i) | head -1
TOKEN=$(docker swarm join-token -q worker)
for n in 2 3; do ssh -i key ubuntu@node$n docker swarm join --token $TOKEN node1:2377; done
ssh node2
sh -c 'echo $HOSTNAME'; ip a | grep eth0
exit
ssh node3 'hostname; echo $HOSTNAME'
ssh node3 sudo reboot
@node2 sudo systemctl stop docker
ssh node2 systemctl status docker
crash node3
ssh node3
ssh node9
docker node inspect self | jq -r '.[0] | .Description.Hostname'
docker node inspect self | jq 'keys'
sudo service docker restart
docker swarm unlock
SWMKEY-1-wrong
service ls
openssl rand -base64 20
apt-get update
psql -h db
"#;
    check(
        &["--machines", "3"],
        typed,
        &expect_file!["../expected/machines.txt"],
    );
}

#[test]
fn machines_outside_of_a_swarm_answer_and_restart() {
    let typed = "\
docker pull -q nginx
docker run -d --name plain -p 8080:80 nginx >/dev/null
for it in always unless-stopped; do docker run -d --name $it --restart $it nginx; done >/dev/null
for it in always unless-stopped; do docker run -d --name was-$it --restart $it nginx; done >/dev/null
docker stop was-always was-unless-stopped
curl -s node1:8080 | grep h1
ssh node2 curl -s 192.168.56.11:8080 | grep h1
curl node2:8080
ping -q -c1 node3
partition node3
ping -q -c1 node3
sudo reboot
docker ps -a --format '{{.Names}} {{.State}}'
systemctl stop docker
docker ps
systemctl start docker
docker ps --format '{{.Names}}'
docker swarm init >/dev/null; docker service create -q -p 80:80 nginx >/dev/null
curl node2
ssh node2 curl localhost
";
    let expected = expect_file!["../expected/outside.txt"];
    check(&["--machines", "3"], typed, &expected);
}

#[test]
fn managers_join_one_after_the_other_in_a_loop() {
    let typed = "\
docker swarm init >/dev/null; T=$(docker swarm join-token -q manager)
for n in 2 3 4 5; do docker -H node$n swarm join --token $T node1:2377; done
";
    let (text, _, code) = run(&["shell", "--strict", "--machines", "5"], typed);
    assert_eq!(code, Some(0));
    assert_eq!(text.matches("as a manager.").count(), 4, "{text}");
}

#[test]
fn a_second_shell_in_a_container_returns_to_the_first() {
    let typed = "\
docker pull -q alpine; ssh node2 docker pull -q alpine
docker run -it --name one --hostname one alpine
ssh node2
@node2 docker run -it --hostname two alpine
exit
hostname
exit
docker rm one
";
    let expected = expect_file!["../expected/two-shells.txt"];
    check(&["--machines", "2"], typed, &expected);
}

#[test]
fn what_is_not_simulated_is_said() {
    let typed = "\
docker swarm init >/dev/null
ping -q -c1 9.9.9.9
docker service create -q --name probe alpine ping example.org
docker exec $(docker ps -q) ping -c1 example.com
curl nobody
docker service logs probe
ls /etc; echo {} > /etc/docker/daemon.json
docker login registry.example.com
docker info | grep Network:
eval $(docker-machine env node2); docker info --format '{{.Name}}'
eval $(docker-machine env -u); docker-machine ip node2
docker run -d --name x nginx; true && false
docker service rm probe
docker ps -q
docker ps -aq
docker ps -q
";
    let expected = expect_file!["../expected/not-simulated.txt"];
    check(&["--machines", "2"], typed, &expected);
}

#[test]
fn well_known_images_behave_as_the_real_ones() {
    let typed = "\
docker swarm init
docker service create -d --name db postgres:16
docker service create -d --name kept -e POSTGRES_PASSWORD_FILE=/pw postgres:16
docker service create -d --name web ngnix
docker service create -d --name charts -p 80:80 grafana/grafana
docker service create -d --name search -p 9200:9200 elasticsearch:2
docker service create -d --name own -p 81:80 --replicas 2 team/greeter
docker service ls --format '{{.Name}} {{.Replicas}}'
sleep 2; curl -sS localhost:9200
sleep 7; curl -s localhost:9200 | jq .tagline
curl -s localhost:81 localhost:81
docker service ps db kept web --format '{{.Name}} {{.Error}}' | sort -u
docker service logs --raw db | sort -u
docker service logs --raw kept
docker run -d rediss
";
    check(&[], typed, &expect_file!["../expected/well-known.txt"]);
}

#[test]
fn without_the_key_they_are_only_noticed() {
    let scenario = "\
cluster: {managers: 1}
steps:
- {at: 1s, run: docker service create -d --name db postgres}
- {at: 1s, run: docker service create -d --name web ngnix}
until: 30s
expect:
- {always: {from: 5s}, service: db, running: 1}
- {always: {from: 5s}, service: web, running: 1}
";
    let with_key = format!("{scenario}well_known_images: true\n");
    let directory = plan::directory("well-known", &[("a.yaml", scenario), ("b.yaml", &with_key)]);
    let play = |name: &str| run(&["run", &directory.join(name).to_string_lossy()], "");
    let (text, _, code) = play("a.yaml");
    assert_eq!(code, Some(0));
    assert!(
        text.contains("POSTGRES_PASSWORD") && text.contains("nginx?"),
        "{text}"
    );
    assert_eq!(play("b.yaml").2, Some(1));
    std::fs::remove_dir_all(directory).expect("the directory goes");
}

#[test]
fn the_home_directory_is_where_the_shell_starts() {
    let directory = plan::directory("home", &[]);
    std::fs::create_dir(directory.join("course")).expect("a folder");
    std::fs::write(directory.join("course/notes"), "from the disk\n").expect("a file");
    std::fs::write(directory.join("typed"), "cd ~/course\ncat notes\n").expect("a file");
    let typed = std::fs::File::open(directory.join("typed")).expect("a file");
    let done = program(&["shell"])
        .current_dir(&directory)
        .stdin(typed)
        .output();
    let text = String::from_utf8(done.expect("it runs").stdout).expect("text");
    assert!(text.ends_with("from the disk\n"), "{text}");
    std::fs::remove_dir_all(directory).expect("the directory goes");
}

#[test]
fn a_build_stays_on_its_node_until_it_is_pushed() {
    let typed = r#"docker build -q -t app:1 .
docker service create -d --name app --mode global app:1
sleep 3; docker service ps app --format '{{.Node}} {{.Error}}' | sort -u
docker push -q app:1
sleep 10; docker service ls --format '{{.Name}} {{.Replicas}}'
docker service create -q --name registry -p 5000:5000 registry:2
echo 'services: {web: {build: ., image: "127.0.0.1:5000/web:${TAG}", ports: ["8000:80"]}}' > compose.yml
export TAG=v2
docker compose up -d
docker compose ps | wc -l
docker compose down
@swarm-worker1 docker pull -q 127.0.0.1:5000/web:v2
docker-compose -f compose.yml push > /dev/null
@swarm-worker1 docker pull -q 127.0.0.1:5000/web:v2
sleep 3; curl -s 127.0.0.1:5000/v2/_catalog
docker compose logs
"#;
    check(
        &["--nodes", "1+1"],
        typed,
        &expect_file!["../expected/build.txt"],
    );
}

#[test]
fn common_steps_work_or_say_why_not() {
    let typed = r#"docker node promote swarm-worker1
docker node demote swarm-worker1
docker node demote nobody
docker service create -q --name web -p 80:80 nginx >/dev/null
docker service create -q --name safe -p 443:443 team/safe >/dev/null
echo "192.168.56.13 shop.test" | sudo tee -a /etc/hosts
curl -sI shop.test/missing | grep -o 404; ssh shop.test hostname; getent hosts shop.test
docker service logs --raw web
curl -k https://shop.test
curl https://shop.test:80
curl -m 1 192.168.56.10
for n in manager worker2; do nc -zv swarm-$n 2377; nc -zv swarm-$n 7946; done
block-gossip swarm-worker2 >/dev/null; nc -zw1 swarm-worker2 7946 || echo closed
echo 'vm.swappiness=0' >> /etc/sysctl.conf
docker run --rm redis redis-cli ping
docker run --rm -q postgres sh -c 'exec psql -h db'
mkdir app; cd app; echo 'TAG="1.27" # of nginx' > .env
echo 'services: {web: {image: "nginx:$TAG"}}' > compose.yaml
echo 'services: {web: {environment: [A=b]}}' > compose.override.yaml
docker compose config
docker compose config --services
ls -lA
tar cz -C .. app | ssh swarm-worker2 'tar xzv --strip-components=1; ls'
tar xf .env
sudo netstat -tulpn
"#;
    check(&[], typed, &expect_file!["../expected/common-steps.txt"]);
}
