//! `swarmlab serve`: engines that programs talk to over HTTP.

use std::io::{BufRead as _, BufReader, Lines, Read as _, Write as _};
use std::net::{Shutdown, TcpStream};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::{Duration, SystemTime};

use expect_test::{Expect, expect};
use serde_json::Value;

use crate::program;

/// Engines that end with the test. Time passes fast in them.
struct Served {
    program: Child,
    addresses: Vec<String>,
    /// The output, until a test reads it.
    output: Option<Lines<BufReader<ChildStdout>>>,
}

impl Served {
    fn new() -> Self {
        Self::start(true)
    }

    fn start(is_read: bool) -> Self {
        let arguments = ["serve", "--port", "0", "--speed", "1000", "--nodes", "1+1"];
        Self::of(
            program(&arguments).args(["--allow-host", "Proxy.example"]),
            is_read,
        )
    }

    /// Under the cap on memory and processor time.
    #[cfg(target_os = "linux")]
    fn capped(is_read: bool) -> Self {
        let cap = crate::interface::limits::CAP;
        let line = format!("{cap}; exec \"$0\" serve --port 0 --nodes 1+1");
        let mut capped = Command::new("sh");
        capped.args(["-c", &line, env!("CARGO_BIN_EXE_swarmlab")]);
        Self::of(&mut capped, is_read)
    }

    fn of(command: &mut Command, is_read: bool) -> Self {
        let mut program = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .spawn()
            .expect("the program starts");
        let output = program.stdout.take().expect("an output");
        let mut lines = BufReader::new(output).lines();
        let address = || {
            let line = lines.next()?.ok()?;
            Some(line.split_once("tcp://")?.1.to_owned())
        };
        let addresses = std::iter::from_fn(address).take(2).collect();
        let mut output = Some(lines);
        if is_read {
            let lines = output.take();
            std::thread::spawn(move || lines.into_iter().flatten().for_each(drop));
        }
        Self {
            program,
            addresses,
            output,
        }
    }

    /// Sends a request to a node and gives the head and the body of the answer.
    fn ask(&self, node: usize, request: &str, body: &str) -> (String, Vec<u8>) {
        let mut stream = TcpStream::connect(&self.addresses[node]).expect("a connection");
        let length = body.len();
        let head = if request.contains("\r\n") {
            request.to_owned()
        } else {
            format!("{request} HTTP/1.1\r\nConnection: close")
        };
        write!(
            stream,
            "{head}\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: \
             {length}\r\n\r\n{body}"
        )
        .expect("it is sent");
        let mut answer = Vec::new();
        stream.read_to_end(&mut answer).expect("an answer");
        let end = answer.windows(4).position(|four| four == b"\r\n\r\n");
        let body = answer.split_off(end.expect("a head") + 4);
        (String::from_utf8_lossy(&answer).into_owned(), body)
    }

    /// Takes over a connection, sends input, and gives the first line that comes back.
    #[cfg(target_os = "linux")]
    fn answer_to_input(&self, node: usize, path: &str, input: &str) -> String {
        let mut stream = TcpStream::connect(&self.addresses[node]).expect("a connection");
        let patience = Some(Duration::from_mins(5));
        stream.set_read_timeout(patience).expect("a time-out");
        let head = "Host: localhost\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: 2";
        write!(stream, "POST {path} HTTP/1.1\r\n{head}\r\n\r\n{{}}").expect("it is sent");
        let mut answer = BufReader::new(stream.try_clone().expect("a connection"));
        let mut line = String::new();
        while line != "\r\n" {
            line.clear();
            assert_ne!(answer.read_line(&mut line).expect("a head"), 0);
        }
        stream.write_all(input.as_bytes()).expect("it is sent");
        answer.read_exact(&mut [0; 8]).expect("a frame");
        line.clear();
        answer.read_line(&mut line).expect("a line");
        line
    }

    fn json(&self, node: usize, request: &str, body: &str) -> Value {
        let (head, body) = self.ask(node, request, body);
        serde_json::from_slice(&body).unwrap_or_else(|error| panic!("{error}: {head}"))
    }
}

impl Served {
    /// Runs a service, and gives the node and the id of its container.
    fn container(&self) -> (usize, String) {
        self.json(0, "POST /v1.50/services/create", WEB);
        loop {
            let found = [0, 1].into_iter().find_map(|node| {
                let all = self.json(node, "GET /v1.50/containers/json", "");
                Some((node, all[0]["Id"].as_str()?.to_owned()))
            });
            if let Some(found) = found {
                return found;
            }
        }
    }
}

impl Drop for Served {
    fn drop(&mut self) {
        let _ = self.program.kill();
        let _ = self.program.wait();
    }
}

const WEB: &str = r#"{"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"nginx:1"}}}"#;

#[test]
fn programs_find_the_engine_that_they_expect() {
    let served = Served::new();
    let (head, _) = served.ask(0, "HEAD /_ping", "");
    let is_dated = |line: &&str| line.starts_with("date") || line.starts_with("content-length");
    let head: Vec<&str> = head.lines().filter(|line| !is_dated(line)).collect();
    expect![[r#"
        HTTP/1.1 200 OK
        content-type: text/plain; charset=utf-8
        api-version: 1.50
        docker-experimental: false
        ostype: linux
        server: Docker/28.2.2 (linux)
        connection: close
    "#]]
    .assert_eq(&head.join("\n"));
    let check = |node, request: &str, expected: Expect| {
        let (head, body) = served.ask(node, request, "");
        let status = head.lines().next().unwrap_or_default();
        expected.assert_eq(&format!("{status}\n{}", String::from_utf8_lossy(&body)));
    };
    check(
        0,
        "GET /v1.50/nodes/nobody",
        expect![[r#"
        HTTP/1.1 404 Not Found
        {"message":"node nobody not found"}
    "#]],
    );
    check(
        1,
        "GET /nodes",
        expect![[r#"
        HTTP/1.1 503 Service Unavailable
        {"message":"This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or promote the current node to a manager."}
    "#]],
    );
}

#[test]
fn a_service_is_made_and_runs_in_the_time_of_its_client() {
    let served = Served::new();
    let created = served.json(0, "POST /v1.50/services/create", WEB);
    assert!(created["ID"].is_string(), "{created}");
    let is_running = |task: &Value| task["Status"]["State"] == "running";
    let task = loop {
        let tasks = served.json(0, "GET /v1.50/tasks", "");
        if is_running(&tasks[0]) {
            break tasks[0].clone();
        }
    };
    let created_at = task["CreatedAt"].as_str().expect("a time");
    let created_at = humantime::parse_rfc3339(created_at).expect("a time");
    let age = SystemTime::now().duration_since(created_at);
    assert!(age.unwrap_or_default() < Duration::from_hours(1), "{task}");
}

/// The lines of a log are asked for by the clock of the client, and told in its time.
#[test]
fn logs_since_a_moment() {
    let served = Served::new();
    let spec = r#"{"Name":"talks","TaskTemplate":{"ContainerSpec":{"Image":"busybox","Command":
        ["sh","-c","while true; do echo word; sleep 60; done"]}}}"#;
    served.json(0, "POST /v1.50/services/create", spec);
    let hour = Duration::from_hours(1);
    let now = SystemTime::now();
    let lines = |since: SystemTime| {
        let since = since.duration_since(SystemTime::UNIX_EPOCH);
        let since = since.expect("a clock").as_secs();
        let target = format!("GET /v1.50/services/talks/logs?stdout=1&timestamps=1&since={since}");
        let (_, frames) = served.ask(0, &target, "");
        String::from_utf8_lossy(&frames).matches(" word\n").count()
    };
    while lines(now - hour) < 2 {}
    assert_eq!(lines(now + hour), 0);
}

#[test]
fn a_program_in_a_container_takes_over_its_connection() {
    let served = Served::new();
    served.json(
        0,
        "POST /v1.50/services/create",
        &WEB.replace("web", "each"),
    );
    let container = loop {
        let nodes = [0, 1].map(|node| served.json(node, "GET /v1.50/containers/json", ""));
        let ids = nodes.iter().enumerate();
        let mut ids = ids.filter_map(|(node, all)| Some((node, all[0]["Id"].as_str()?.to_owned())));
        if let Some(found) = ids.next() {
            break found;
        }
    };
    let (node, id) = container;
    let declared = r#"{"Cmd":["hostname"],"AttachStdout":true}"#;
    let exec = served.json(node, &format!("POST /v1.50/containers/{id}/exec"), declared);
    let exec = exec["Id"].as_str().expect("an id");
    let start =
        format!("POST /v1.50/exec/{exec}/start HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: tcp");
    let (head, output) = served.ask(node, &start, "{}");
    assert!(head.starts_with("HTTP/1.1 101 "), "{head}");
    // The output stream, its length, and what was printed.
    assert_eq!(output[..8], [1, 0, 0, 0, 0, 0, 0, 13]);
    assert_eq!(output[8..], *format!("{}\n", &id[..12]).as_bytes());
    let ended = served.json(node, &format!("GET /v1.50/exec/{exec}/json"), "");
    assert_eq!(ended["ExitCode"], 0, "{ended}");
}

/// Clients compare the times that they were told.
#[test]
fn a_time_that_was_told_stays() {
    let served = Served::new();
    served.json(0, "POST /v1.50/services/create", WEB);
    let created = || served.json(0, "GET /v1.50/services/web", "")["CreatedAt"].clone();
    let first = created();
    std::thread::sleep(Duration::from_millis(50));
    assert_eq!(created(), first);
}

/// A terminal gets plain bytes with the line ends of one, and input reaches the program.
#[test]
fn a_program_at_a_terminal_sends_no_frames() {
    let served = Served::new();
    let (node, id) = served.container();
    let declared = r#"{"Cmd":["hostname"],"AttachStdout":true,"Tty":true}"#;
    let exec = served.json(node, &format!("POST /containers/{id}/exec"), declared);
    let exec = exec["Id"].as_str().expect("an id");
    let start = format!("POST /exec/{exec}/start HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: tcp");
    let (head, output) = served.ask(node, &start, r#"{"Detach":false,"Tty":true}"#);
    assert!(head.contains("vnd.docker.raw-stream"), "{head}");
    assert_eq!(
        String::from_utf8_lossy(&output),
        format!("{}\r\n", &id[..12])
    );
}

/// Input that ends belongs to the program, as in `echo hello | docker exec -i CONTAINER cat`.
#[test]
fn a_program_reads_what_its_client_sends() {
    let served = Served::new();
    let (node, id) = served.container();
    let declared = r#"{"Cmd":["cat"],"AttachStdin":true,"AttachStdout":true}"#;
    let exec = served.json(node, &format!("POST /containers/{id}/exec"), declared);
    let exec = exec["Id"].as_str().expect("an id");
    let mut stream = TcpStream::connect(&served.addresses[node]).expect("a connection");
    let head = format!(
        "POST /exec/{exec}/start HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\
         Content-Length: 2\r\n\r\n{{}}"
    );
    stream.write_all(head.as_bytes()).expect("it is sent");
    let mut answer = BufReader::new(stream.try_clone().expect("a connection"));
    let mut line = String::new();
    while line != "\r\n" {
        line.clear();
        answer.read_line(&mut line).expect("a head");
    }
    stream.write_all(b"two\nlines\n").expect("it is sent");
    stream.shutdown(Shutdown::Write).expect("the input ends");
    let mut output = Vec::new();
    answer.read_to_end(&mut output).expect("an output");
    assert_eq!(output, b"\x01\0\0\0\0\0\0\x0atwo\nlines\n");
}

/// A full or closed output pipe does not keep clients from being answered.
#[test]
fn engines_answer_whoever_reads_the_output() {
    let mut served = Served::start(false);
    for number in 0..400 {
        let spec = WEB.replace("web", &format!("service-with-a-long-name-{number}"));
        served.json(0, "POST /v1.50/services/create", &spec);
    }
    served.output = None;
    let last = WEB.replace("web", "last");
    served.json(0, "POST /v1.50/services/create", &last);
    let last = served.json(0, "GET /v1.50/services/last", "");
    assert_eq!(last["Spec"]["Name"], "last");
}

/// `swarmlab serve &`: a job in the background that reads its terminal is stopped.
#[cfg(target_os = "linux")]
#[test]
fn the_terminal_belongs_to_the_shell() {
    let program = env!("CARGO_BIN_EXE_swarmlab");
    let script = format!(
        "set -m; {program} serve --port 0 --nodes 1+0 & sleep 2; jobs; kill %1; wait %1 2>/dev/null"
    );
    let output = Command::new("script")
        .args(["--quiet", "--return", "--command"])
        .arg(format!("bash -c '{script}'"))
        .arg("/dev/null")
        .stdin(Stdio::null())
        .output()
        .expect("util-linux has `script`");
    let output = String::from_utf8_lossy(&output.stdout);
    assert!(
        output.contains("Running") && !output.contains("Stopped"),
        "{output}"
    );
}

#[test]
fn a_client_runs_a_container_with_its_streams_and_exit_code() {
    let served = Served::new();
    served.ask(1, "POST /images/create?fromImage=alpine&tag=latest", "");
    let settings = r#"{"image":"alpine","OpenStdin":true,"StdinOnce":true}"#;
    served.json(1, "POST /containers/create?name=box", settings);
    let mut stream = TcpStream::connect(&served.addresses[1]).expect("a connection");
    let request = "POST /containers/box/attach?stream=1&stdin=1&stdout=1&stderr=1 HTTP/1.1\r\n\
                   Host: localhost\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n";
    stream.write_all(request.as_bytes()).expect("it is sent");
    let mut reader = BufReader::new(&stream);
    let head = reader.by_ref().lines().map_while(Result::ok);
    let head: Vec<String> = head.take_while(|line| !line.is_empty()).collect();
    assert_eq!(head[0], "HTTP/1.1 101 Switching Protocols");
    for status in ["204", "304"] {
        let (head, _) = served.ask(1, "POST /containers/box/start", "");
        assert_eq!(head.split(' ').nth(1), Some(status));
    }
    (&stream)
        .write_all(b"echo a; echo b >&2; false\n")
        .expect("it is sent");
    stream.shutdown(Shutdown::Write).expect("the input ends");
    let mut frames = Vec::new();
    reader.read_to_end(&mut frames).expect("the output");
    assert_eq!(frames, b"\x01\0\0\0\0\0\0\x02a\n\x02\0\0\0\0\0\0\x02b\n");
    // HTTP/1.0 has no chunks.
    let waited = served.json(1, "POST /containers/box/wait HTTP/1.0\r\nAccept: */*", "");
    assert_eq!(waited["StatusCode"], 1);
    let (_, errors) = served.ask(
        1,
        "GET /containers/box/logs?stderr=1 HTTP/1.0\r\nAccept: */*",
        "",
    );
    assert_eq!(errors, frames[10..]);
}

#[test]
fn pages_of_other_sites_are_refused() {
    let served = Served::new();
    for (headers, status) in [
        ("Host: 127.0.0.1:2375", "200"),
        ("Host: [::1]:2375", "200"),
        ("Host: api.moby.localhost", "200"),
        (
            "Host: localhost:2375\r\nOrigin: http://127.0.0.1:2375",
            "200",
        ),
        (
            "Host: proxy.example:80\r\nOrigin: https://proxy.example",
            "200",
        ),
        ("Host: other.example:2375", "403"),
        ("Host: localhost.other.example", "403"),
        ("Host: 127.0.0.1.other.example", "403"),
        (
            "Host: localhost:2375\r\nOrigin: https://other.example",
            "403",
        ),
        (
            "Host: localhost:2375\r\nOrigin: http://localhost:8080",
            "403",
        ),
        ("Host: localhost:2375\r\nOrigin: null", "403"),
    ] {
        let mut stream = TcpStream::connect(&served.addresses[0]).expect("a connection");
        write!(
            stream,
            "GET /services HTTP/1.1\r\n{headers}\r\nConnection: close\r\n\r\n"
        )
        .expect("it is sent");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("an answer");
        assert_eq!(
            answer.split(' ').nth(1),
            Some(status),
            "{headers}: {answer}"
        );
    }
}

#[cfg(target_os = "linux")]
#[test]
fn requests_over_a_limit_are_refused_and_the_next_is_answered() {
    let served = Served::capped(true);
    let service = |more: &str| {
        format!(r#"{{"Name": "a", "TaskTemplate": {{"ContainerSpec": {{"Image": "a"}}}}, {more}}}"#)
    };
    let mut told = String::new();
    for body in [
        " ".repeat((4 << 20) + 1),
        service(&format!(r#""Labels": {}"#, r#"{"a":"#.repeat(100_000))),
        service(r#""Mode": {"Replicated": {"Replicas": 4000000000}}"#),
        service(r#""Labels": {}"#),
    ] {
        let (head, body) = served.ask(0, "POST /v1.50/services/create", &body);
        told.extend([&head[9..13], String::from_utf8_lossy(&body).trim(), "\n"]);
    }
    expect![[r#"
        413 the body is too large
        400 {"message":"invalid JSON: recursion limit exceeded at line 1 column 706"}
        501 {"message":"rpc error: code = Unimplemented desc = services of more than 100000 tasks are not simulated"}
        201 {"ID":"bwjt7vhofk0d5qkaswvjgipwz","Warnings":null}
    "#]].assert_eq(&told);
}

#[cfg(target_os = "linux")]
#[test]
fn archives_and_input_over_a_limit_are_refused() {
    let served = Served::capped(true);
    let (node, id) = served.container();
    let large = "x".repeat((4 << 20) + 1);
    let (head, body) = served.ask(
        node,
        &format!("PUT /containers/{id}/archive?path=/"),
        &large,
    );
    let mut told = format!("{}{}", &head[9..13], String::from_utf8_lossy(&body));

    let declared = r#"{"Cmd":["sleep","1d"],"AttachStdin":true,"AttachStderr":true}"#;
    let exec = served.json(node, &format!("POST /containers/{id}/exec"), declared);
    let start = format!("/exec/{}/start", exec["Id"].as_str().expect("an id"));
    told += &served.answer_to_input(node, &start, &large);

    let sleeper = r#"{"Image":"alpine","Cmd":["sleep","1d"],"OpenStdin":true}"#;
    served.ask(0, "POST /images/create?fromImage=alpine&tag=latest", "");
    served.json(0, "POST /containers/create?name=box", sleeper);
    served.ask(0, "POST /containers/box/start", "");
    let attach = "/containers/box/attach?stream=1&stdin=1&stderr=1";
    told += &served.answer_to_input(0, attach, &"x".repeat(10 << 20));
    expect![[r#"
        413 {"message":"archives of more than 4 MiB are not simulated"}
        more than 4 MiB of standard input is not simulated
        {"message":"more than 8 MiB of unread standard input is not simulated"}
    "#]]
    .assert_eq(&told);
    assert!(served.ask(0, "GET /_ping", "").0.contains(" 200 "));
}

/// All of 127.0.0.0/8 is loopback on Linux.
#[cfg(target_os = "linux")]
#[test]
fn it_listens_on_the_address_that_it_is_given() {
    let arguments = ["serve", "--port", "0", "--listen", "127.0.0.2"];
    let mut served = Served::of(&mut program(&arguments), false);
    assert!(served.addresses[0].starts_with("127.0.0.2:"));
    let published = r#""EndpointSpec":{"Ports":[{"TargetPort":80,"PublishedPort":1}]},"Name""#;
    served.json(
        0,
        "POST /services/create",
        &WEB.replace(r#""Name""#, published),
    );
    let mut lines = served
        .output
        .take()
        .expect("an output")
        .map_while(Result::ok);
    let bound = lines.find(|line| line.contains("http://")).expect("a port");
    assert!(bound.contains("http://127.0.0.2:"), "{bound}");
}

#[cfg(target_os = "linux")]
#[test]
fn published_ports_over_the_limit_are_named() {
    let mut served = Served::capped(false);
    let ports =
        (0..129).map(|it| format!(r#"{{"TargetPort":80,"PublishedPort":{}}}"#, 21_000 + it));
    let ports = ports.collect::<Vec<_>>().join(",");
    let published = format!(r#""EndpointSpec":{{"Ports":[{ports}]}},"Name""#);
    served.json(
        0,
        "POST /services/create",
        &WEB.replace(r#""Name""#, &published),
    );
    let mut lines = served
        .output
        .take()
        .expect("an output")
        .map_while(Result::ok);
    let refused = lines.find(|line| line.contains("not bound"));
    expect!["web  *:21128  not bound: the limit is 128 ports"].assert_eq(&refused.expect("a port"));
}

#[test]
fn events_with_an_invalid_filter_are_refused() {
    let (head, body) = Served::new().ask(0, "GET /events?filters=bad&until=1", "");
    assert!(head.starts_with("HTTP/1.1 400"), "{head}");
    assert!(String::from_utf8_lossy(&body).contains("invalid filter"));
}

#[test]
fn clients_read_placeholders_for_the_file_and_their_own_values_as_they_are() {
    let yaml = "cluster: {managers: 1, workers: 1}
steps: [{run: docker service create -d --name db -e DB_PASSWORD=plum-42 app}]";
    let project = crate::stack_files::projects::Project::of(&[("s.yaml", yaml)]);
    let arguments = [
        "serve",
        "--port",
        "0",
        "--speed",
        "1000",
        "--no-publish",
        "s.yaml",
    ];
    let served = Served::of(program(&arguments).current_dir(&project.0), true);

    let service = |name: &str| served.json(0, &format!("GET /v1.50/services/{name}"), "");
    let variables =
        |name: &str| service(name)["Spec"]["TaskTemplate"]["ContainerSpec"]["Env"].to_string();
    while service("db")["ID"].is_null() {}
    assert_eq!(variables("db"), r#"["DB_PASSWORD=placeholder-1"]"#);

    let spec = |name: &str, password: &str| {
        let container =
            serde_json::json!({"Image": "app", "Env": [format!("DB_PASSWORD={password}")]});
        serde_json::json!({"Name": name, "TaskTemplate": {"ContainerSpec": container}}).to_string()
    };
    served.json(0, "POST /v1.50/services/create", &spec("own", "plum-42"));
    assert_eq!(variables("own"), r#"["DB_PASSWORD=plum-42"]"#);

    // The real value is no change, and any other is.
    for (password, read) in [("plum-42", "placeholder-1"), ("fig-7", "fig-7")] {
        // The swarm may write the service between the two requests.
        loop {
            let version = &service("db")["Version"]["Index"];
            let request = format!("POST /v1.50/services/db/update?version={version}");
            let answer = served.json(0, &request, &spec("db", password));
            match answer["message"].as_str() {
                Some(error) => assert!(error.contains("out of sequence"), "{error}"),
                None => break,
            }
        }
        assert_eq!(variables("db"), format!(r#"["DB_PASSWORD={read}"]"#));
    }
}
