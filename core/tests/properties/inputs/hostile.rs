//! Hostile scripts, templates, regular expressions and requests are parsed and run without a
//! panic, and within the budget. `cargo xtask fuzz` tries more of them.

use std::sync::LazyLock;

use proptest::prelude::*;
use proptest::sample::{Index, select};
use swarmlab_core::internal::docker::http::Request;
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;
use swarmlab_core::simulation::{Budget, Simulation};

use crate::inputs::broken::{breaks, broken, config};

/// A swarm with a service and a container, whose budget ends any input soon.
static SWARM: LazyLock<Simulation> = LazyLock::new(|| {
    let text = "\
cluster: {managers: 1, workers: 1}
files: {f: \"one two\\n\\n3 é🐳\\n-1\\t9223372036854775807\\n\"}
steps:
- run: docker network create -d overlay --attachable net
- run: docker service create -d --name web --network net -p 80:80 -e A=b -l k=v nginx
- run: docker run -d --name box alpine sleep 1d
- run: docker config create site f; docker volume create data
";
    let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
    let budget = Budget::new(30_000, 8 << 20);
    let mut options = RunOptions::from(budget);
    options.forget_past = true;

    let mut simulation = Simulation::start(&scenario, &options).expect("a swarm");
    simulation.run_until(SimTime::from_secs(10));
    simulation
});

fn after(act: impl FnOnce(&mut Simulation)) {
    let mut fork = SWARM.fork();
    act(&mut fork);
    fork.run_until(SimTime::from_secs(25));
}

fn run(line: &str) {
    after(|fork| {
        fork.type_line("manager1", line);
    });
}

/// Up to so many of the pieces, which `¦` separates, in any order.
fn pieces(all: &'static str, most: usize, between: &'static str) -> impl Strategy<Value = String> {
    let one = select(all.split('¦').collect::<Vec<_>>());
    prop::collection::vec(one, 0..=most).prop_map(move |all| all.join(between))
}

const SHELL: &str = "echo ¦cat ¦ ¦ ¦;¦\n¦|¦&&¦||¦&¦(¦)¦{ ¦ }¦$(¦$((¦))¦${¦}¦`¦'¦\"¦\\¦<¦>¦>>¦<<E\n¦\nE\n¦2>&1¦a¦a=¦$a¦$@¦$1¦f¦\
    *¦[¦]¦#¦%¦:-¦~¦é¦{1..3}¦{a,b}¦{-9223372036854775808..9}¦-¦+¦/¦1¦9223372036854775807¦!¦if ¦; then ¦; fi¦while ¦\
    for a in ¦; do ¦; done¦case ¦ in ¦;;¦ esac¦true¦eval ¦sh -c ¦set -eux;¦trap ¦ EXIT¦exit ¦break ¦shift ¦sleep 1¦IFS=";
const PROGRAMS: &str = "[¦awk¦basename¦cat¦cd¦cp¦cut¦date¦dirname¦echo¦env¦export¦grep¦head¦ls¦mkdir¦mv¦printf¦read¦rm¦sed¦seq¦\
    set¦shift¦sleep¦sort¦tail¦tee¦test¦tr¦uniq¦wait¦watch¦wc¦xargs¦curl¦wget¦ping¦nc¦nslookup¦getent";
const ARGUMENTS: &str = "f¦f¦.¦/¦..¦''¦é¦-¦--¦]¦!¦'('¦')'¦=¦-n¦-c¦-d¦-f¦-r¦-i¦-k¦-t¦-o¦-A¦-B¦-I¦-F¦-e¦-s¦-w¦-W¦-m¦-z¦0¦1¦-1¦+2¦1-¦2,1¦\
    18446744073709551615¦9223372036854775807¦-9223372036854775808¦1e9¦0.000000001¦a-z¦'\\'¦'\\x'¦'\\777'¦%s¦%5d¦%c¦%¦%.é¦\
    +%s¦+%é¦'{print $2}'¦'{print \"é}'¦NR¦localhost¦http://web:99999/é";
const PATTERN: &str = "a¦é¦.¦*¦+¦?¦|¦(¦)¦[¦]¦^¦$¦{¦}¦,¦0¦2¦{0}¦{2,}¦{18446744073709551615,}¦\\¦\\(¦\\)¦\\{¦\\}¦\\b¦\\w¦\\1¦-¦[:¦:]¦alpha¦&¦/";
const TEMPLATE: &str = "{{¦}}¦{{¦}}¦{{- ¦ -}}¦ ¦ ¦.¦.ID¦.Spec¦.Name¦.Labels¦.Node.Hostname¦|¦(¦)¦\"¦\"é\"¦`¦0¦1¦-1¦99999999999999999999¦\
    json ¦len ¦index ¦slice ¦join ¦upper ¦title ¦println ¦eq ¦if ¦range ¦with ¦else¦end¦{{end}}¦{{range .}}¦/*¦*/¦$¦é¦\\t¦table ¦env ";
const REQUESTS: [&str; 22] = [
    r#"POST /v1.50/services/create {"Name": "new", "TaskTemplate": {"ContainerSpec": {"Image": "alpine", "Args": ["sleep", "1"], "Mounts": [{"Type": "tmpfs", "Target": "/a"}], "Healthcheck": {"Test": ["CMD", "true"], "Interval": 1000000, "Retries": 1}}, "RestartPolicy": {"Delay": 1000000000, "Window": 1}, "Resources": {"Reservations": {"NanoCPUs": 1000000}}}, "Mode": {"Replicated": {"Replicas": 2}}, "EndpointSpec": {"Ports": [{"TargetPort": 80, "PublishedPort": 81}]}}"#,
    r#"POST /services/create {"Name": "job", "TaskTemplate": {"ContainerSpec": {"Image": "alpine"}}, "Mode": {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 2}}}"#,
    r#"POST /services/web/update?version=9&rollback=none {"Name": "web", "TaskTemplate": {"ContainerSpec": {"Image": "nginx:2"}}, "UpdateConfig": {"Parallelism": 1, "Delay": 1, "MaxFailureRatio": 0.5}}"#,
    r#"POST /containers/create?name=new {"Image": "alpine", "Cmd": ["true"], "Env": ["A=b"], "ExposedPorts": {"80/tcp": {}}, "HostConfig": {"Binds": ["data:/data:ro"], "PortBindings": {"80/tcp": [{"HostPort": "8000-8001"}]}, "Memory": 8000000}}"#,
    r#"POST /networks/create {"Name": "new", "Driver": "overlay", "IPAM": {"Config": [{"Subnet": "10.7.0.0/24", "IPRange": "10.7.0.0/25", "Gateway": "10.7.0.1"}]}}"#,
    r#"POST /networks/net/connect {"Container": "box", "EndpointConfig": {"Aliases": ["a"], "IPAMConfig": {"IPv4Address": "10.0.1.9"}}}"#,
    r#"POST /configs/create {"Name": "new", "Data": "e3sgZW52ICJBIiB9fQ==", "Templating": {"Name": "golang"}}"#,
    r#"POST /volumes/create {"Name": "new", "Driver": "local", "DriverOpts": {"type": "tmpfs"}}"#,
    r#"POST /swarm/update?version=1&rotateWorkerToken=1 {"Raft": {"ElectionTick": 10}, "Dispatcher": {"HeartbeatPeriod": 5000000000}, "Orchestration": {"TaskHistoryRetentionLimit": 1}}"#,
    r#"POST /nodes/worker1/update?version=1 {"Role": "manager", "Availability": "drain", "Labels": {"a": "b"}}"#,
    r#"POST /swarm/join {"RemoteAddrs": ["10.0.0.1:2377"], "JoinToken": "SWMTKN-1-a-b", "ListenAddr": "0.0.0.0:2377"}"#,
    r#"POST /containers/box/update {"RestartPolicy": {"Name": "on-failure", "MaximumRetryCount": 1}}"#,
    "POST /containers/box/stop?t=1&signal=15 ",
    "POST /images/create?fromImage=nginx&tag=1.28 ",
    r#"POST /containers/prune?filters={"until":["10s"]} "#,
    r#"GET /tasks?filters={"service":{"web":true},"desired-state":["running"]} "#,
    r#"GET /containers/json?all=1&limit=1&filters={"label":["a=b"],"publish":["80-81/tcp"]} "#,
    r#"GET /events?since=1.5&until=10&filters={"type":["service"]} "#,
    "GET /services/web/logs?stdout=1&tail=3&since=1 ",
    "GET /containers/box/logs?stdout=1&tail=1&until=9 ",
    "GET /distribution/nginx:1.28/json ",
    "DELETE /services/w%65b?force=1 ",
];

proptest! {
    #![proptest_config(config(200))]

    #[test]
    fn broken_scripts_are_run(line in any::<Index>(), breaks in breaks(), is_inside: bool) {
        let lines: Vec<&str> = include_str!("../../shell/lines.sh").lines().collect();
        let line = broken(lines[line.index(lines.len())], &breaks);
        run(&if is_inside { format!("docker exec box sh -c {}", quoted(&line)) } else { line });
    }

    #[test]
    fn broken_grammar_is_run(line in pieces(SHELL, 14, "")) {
        run(&line);
    }

    #[test]
    fn broken_arguments_are_run(program in select(PROGRAMS.split('¦').collect::<Vec<_>>()), arguments in pieces(ARGUMENTS, 5, " ")) {
        run(&format!("{program} {arguments} < f"));
    }

    #[test]
    fn broken_patterns_are_run(pattern in pieces(PATTERN, 8, ""), text in pieces(PATTERN, 3, "")) {
        let (script, own) = (quoted(&format!("s/{pattern}/{text}/g")), quoted(&pattern));
        run(&format!("grep -o {own} f; grep -Eiw {own} f; sed {script} f; sed -E {script} f; awk /{own}/ f"));
    }

    #[test]
    fn broken_templates_are_run(text in pieces(TEMPLATE, 6, ""), is_action: bool) {
        let template = quoted(&if is_action { format!("{{{{{text}}}}}") } else { text });
        run(&format!(
            "docker service inspect -f {template} web; docker node ls --format {template}; \
             printf %s {template} | docker config create --template-driver golang new -; \
             docker service create -d --config new nginx; docker service create -d -e A={template} nginx"
        ));
    }

    #[test]
    fn broken_requests_are_run(request in select(&REQUESTS[..]), breaks in breaks(), number in select(&["", "0", "-1", "4294967296", "9223372036854775807"][..]), at in any::<Index>()) {
        let (method, rest) = request.split_once(' ').expect("a method");
        let digits: Vec<usize> = rest.match_indices(char::is_numeric).map(|(at, _)| at).collect();
        // Most breaks spoil the JSON. Another number gets further.
        let rest = if number.is_empty() || digits.is_empty() {
            broken(rest, &breaks)
        } else {
            let (before, after) = rest.split_at(*at.get(&digits));
            format!("{}{number}{}", before.trim_end_matches(char::is_numeric), after.trim_start_matches(char::is_numeric))
        };
        let (target, body) = rest.split_once(' ').unwrap_or((&rest, ""));
        after(|fork| { fork.ask("manager1", Request::new(method, target, body)); });
    }
}
