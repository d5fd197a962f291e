//! `swarmlab import --from-docker`: a mock of an engine on loopback plays the recorded answers of a real
//! one.

use std::io::{BufRead as _, BufReader, Read, Write};
use std::net::TcpListener;
use std::path::Path;
use std::sync::Arc;

use expect_test::{Expect, expect};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use serde_json::Value;
use tokio_rustls::rustls::pki_types::{PrivateKeyDer, PrivatePkcs8KeyDer};
use tokio_rustls::rustls::server::WebPkiClientVerifier;
use tokio_rustls::rustls::{RootCertStore, ServerConfig, ServerConnection, StreamOwned};

use crate::cluster::plan::directory;
use crate::{decode_output, program, run_in};

/// The answers of a real engine, by path.
pub(crate) fn recorded() -> Value {
    serde_json::from_str(include_str!("../engine.json")).expect("JSON")
}

/// The next request of a connection.
fn read_head(stream: &mut impl Read) -> Option<String> {
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") {
        let mut byte = [0];
        stream.read_exact(&mut byte).ok()?;
        head.push(byte[0]);
    }
    String::from_utf8(head).ok()
}

/// Answers the requests of one connection. Anything but a GET fails the test.
fn answer(mut stream: impl Read + Write, answers: &Value) {
    while let Some(head) = read_head(&mut stream) {
        let path = head
            .strip_prefix("GET ")
            .and_then(|rest| rest.split(' ').next());
        let answer = path.and_then(|path| answers.get(path));
        let (status, body) = match answer {
            Some(Value::Null) => {
                let why = "rpc error: code = Unknown desc = The swarm does not have a leader.";
                let body = serde_json::json!({ "message": why });
                ("503 Service Unavailable", body.to_string())
            }
            Some(body) => ("200 OK", body.to_string()),
            None => (
                "400 Bad Request",
                format!("{{\"message\": \"unexpected: {head:?}\"}}"),
            ),
        };

        let length = body.len();
        let written = write!(
            stream,
            "HTTP/1.1 {status}\r\nContent-Length: {length}\r\n\r\n{body}"
        );
        if written.and_then(|()| stream.flush()).is_err() {
            return;
        }
    }
}

/// Serves answers on a free port of loopback, over TLS if it is configured. Ends with the test.
pub(crate) fn serve(answers: Value, tls: Option<ServerConfig>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address").to_string();
    let tls = tls.map(Arc::new);
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            match &tls {
                None => answer(stream, &answers),
                Some(tls) => {
                    let connection = ServerConnection::new(Arc::clone(tls)).expect("a connection");
                    answer(StreamOwned::new(connection, stream), &answers);
                }
            }
        }
    });
    address
}

/// Runs an import in a directory that is also the home of the docker client.
pub(crate) fn import(
    home: &Path,
    arguments: &[&str],
    variables: &[(&str, &str)],
) -> (String, String, Option<i32>) {
    let home_text = home.to_string_lossy();
    let mut program = program(&[&["import", "--from-docker"], arguments].concat());
    for variable in [
        "CONFIG",
        "CONTEXT",
        "HOST",
        "TLS",
        "TLS_VERIFY",
        "CERT_PATH",
        "CUSTOM_HEADERS",
    ] {
        program.env_remove(format!("DOCKER_{variable}"));
    }

    program
        .current_dir(home)
        .env("HOME", &*home_text)
        .envs(variables.iter().copied());
    decode_output(program.output().expect("the program runs"))
}

fn refused(arguments: &[&str], variables: &[(&str, &str)], expected: &Expect) {
    let home = directory("docker-refused", &[]);
    let (stdout, stderr, code) = import(&home, arguments, variables);
    assert_eq!((stdout.as_str(), code), ("", Some(2)), "{stderr}");
    let host = arguments.last().unwrap_or(&"").trim_start_matches("tcp://");
    expected.assert_eq(&stderr.replace(host, "HOST"));
}

#[test]
fn a_manager_is_asked() {
    let host = format!("tcp://{}", serve(recorded(), None));
    let home = directory("docker", &[]);
    let (stdout, stderr, code) = import(&home, &["-H", &host, "-o", "cluster.yaml"], &[]);
    assert_eq!((stdout.as_str(), code), ("", Some(0)), "{stderr}");
    expect![[r#"
        Imported: 1 manager, 2 workers, 2 services with 3 tasks.
        Next, with your stack file: swarmlab plan my.yml --name my --against cluster.yaml
    "#]]
    .assert_eq(&stderr);
    let cluster = std::fs::read_to_string(home.join("cluster.yaml")).expect("the scenario");
    let tasks = cluster.find("tasks:").map(|start| &cluster[start..]);
    expect![[r#"
        tasks:
            my_db:
            - manager1
            - worker1
            - worker2
          snapshot:
            changed_at: 2026-11-22T17:13:46Z
            unresolved:
            - app:1
            - redis:7
            nodes:
              manager1:
                id: 31e3cxti3ecam2au0uueypk3o
              worker1:
                id: q173f750y21hz4mk0t7qfafe8
              worker2:
                id: znjxhulpylf1rx2zagae6mx2s
            services:
              my_db:
                as_sent: true
              my_web:
                as_sent: true
                tasks:
                - slot: 1
                  node: worker2
                  state: failed
                  error: 'starting container failed: failed to set up container networking: container ba71aba812ea122c3775c1d341e001c3de11e7fcf90fc2f71899633b422842f6: endpoint join on GW Network failed: driver failed programming external connectivity on endpoint gateway_93ede83f8c26 (cfbf26d586ef6cb3f600a259eb99dbf037175e36c12f41e7da6d44cc58f6042a): failed to start userland proxy for port mapping 0.0.0.0:9091:172.18.0.5:81/udp: failed to start docker-proxy, check that the current version is in your $PATH'
                  exit_code: 128
                - slot: 2
                  node: worker1
                  state: failed
                  error: 'starting container failed: failed to set up container networking: container 4ca9f7ab8b28b12a507158dd5d66db88038a6bb64fa0f3c0089969e26725d322: endpoint join on GW Network failed: driver failed programming external connectivity on endpoint gateway_edeb997a285f (877fbf27f62ab50c349ebfbf2d6038447890f048f0c5792cac63aed93fa99728): failed to start userland proxy for port mapping 0.0.0.0:9091:172.18.0.6:81/udp: failed to start docker-proxy, check that the current version is in your $PATH'
                  exit_code: 128
                failures:
                - stage: start
                  exit_code: 128
                  error: 'starting container failed: failed to set up container networking: container ba71aba812ea122c3775c1d341e001c3de11e7fcf90fc2f71899633b422842f6: endpoint join on GW Network failed: driver failed programming external connectivity on endpoint gateway_93ede83f8c26 (cfbf26d586ef6cb3f600a259eb99dbf037175e36c12f41e7da6d44cc58f6042a): failed to start userland proxy for port mapping 0.0.0.0:9091:172.18.0.5:81/udp: failed to start docker-proxy, check that the current version is in your $PATH'
    "#]]
    .assert_eq(tasks.expect("tasks"));
    // The environment and contexts lead to the same engine.
    let context = format!(r#"{{"Name": "prod", "Endpoints": {{"docker": {{"Host": "{host}"}}}}}}"#);
    let stored = home.join(".docker/contexts/meta/0123");
    std::fs::create_dir_all(&stored).expect("a directory");
    std::fs::write(stored.join("meta.json"), context).expect("a file");
    let same = |arguments: &[&str], variables: &[(&str, &str)]| {
        let (stdout, stderr, _) = import(&home, arguments, variables);
        assert_eq!(stdout, cluster, "{arguments:?} {variables:?}: {stderr}");
    };
    same(&[], &[("DOCKER_HOST", &host)]);
    let nowhere = format!("unix://{}/docker.sock", home.display());
    same(&["--context", "prod"], &[("DOCKER_HOST", &nowhere)]);
    let (_, stderr, code) = import(&home, &["--context", "prd"], &[]);
    assert_eq!(
        stderr,
        "swarmlab: docker has no context `prd`; there is default, prod\n"
    );
    assert_eq!(code, Some(2));
    std::fs::remove_dir_all(&home).expect("the directory");
}

#[test]
fn what_is_no_manager_is_named() {
    let answers = recorded();
    let mut worker = answers.clone();
    worker["/info"] = answers["/info of a worker"].clone();
    let mut alone = answers.clone();
    alone["/info"]["Swarm"] = serde_json::json!({"LocalNodeState": "inactive"});
    let mut no_leader = answers;
    no_leader["/nodes"] = Value::Null;
    refused(
        &["-H", &format!("tcp://{}", serve(worker, None))],
        &[],
        &expect![[r#"
            swarmlab: worker1 is a worker, and only managers know the cluster.
            Ask a manager (10.99.0.15): --from-docker -H ssh://10.99.0.15
        "#]],
    );
    refused(
        &["-H", &format!("tcp://{}", serve(alone, None))],
        &[],
        &expect![[r#"
            swarmlab: manager1 is not part of a swarm.
            Ask a manager of the swarm: --from-docker -H ssh://MANAGER, or --context NAME
        "#]],
    );
    refused(
        &["-H", &format!("tcp://{}", serve(no_leader, None))],
        &[],
        &expect![[r#"
            swarmlab: docker at tcp://HOST: GET /nodes: rpc error: code = Unknown desc = The swarm does not have a leader.
        "#]],
    );
    refused(
        &["-H", "ftp://x"],
        &[],
        &expect![[r#"
        swarmlab: `HOST` is not a docker host: expected unix://PATH, tcp://HOST:PORT or ssh://USER@HOST
    "#]],
    );
    let socket = std::env::temp_dir().join(format!("swarmlab-{}.sock", std::process::id()));
    refused(
        &["-H", &format!("unix://{}", socket.display())],
        &[],
        &expect![[r#"
            swarmlab: cannot reach docker at HOST: No such file or directory
            Is docker running here, and may you use it? Name another machine with -H ssh://USER@MANAGER or --context NAME
        "#]],
    );
}

/// Certificates in the files that docker uses, for a server on loopback that wants one of its clients.
#[expect(deprecated, reason = "the newer provider needs CMake to be compiled")]
fn certificates(folder: &Path) -> ServerConfig {
    let mut params = CertificateParams::new(Vec::new()).expect("parameters");
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let root = KeyPair::generate().expect("a key");
    let root = CertifiedIssuer::self_signed(params, root).expect("a certificate");
    let signed = |name: &str| {
        let key = KeyPair::generate().expect("a key");
        let params = CertificateParams::new(vec![name.to_owned()]).expect("parameters");
        (params.signed_by(&key, &root).expect("a certificate"), key)
    };
    let (client, client_key) = signed("client");
    std::fs::create_dir_all(folder).expect("a directory");
    for (name, text) in [
        ("ca.pem", root.pem()),
        ("cert.pem", client.pem()),
        ("key.pem", client_key.serialize_pem()),
    ] {
        std::fs::write(folder.join(name), text).expect("a file");
    }
    let mut roots = RootCertStore::empty();
    roots.add(root.der().clone()).expect("a root");
    let verifier = WebPkiClientVerifier::builder(Arc::new(roots))
        .build()
        .expect("a verifier");
    let (server, server_key) = signed("127.0.0.1");
    let key = PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(server_key.serialize_der()));
    ServerConfig::builder()
        .with_client_cert_verifier(verifier)
        .with_single_cert(vec![server.der().clone()], key)
        .expect("a configuration")
}

#[test]
fn certificates_of_the_environment_and_of_contexts_are_used() {
    let home = directory("docker-tls", &[]);
    let certificates_path = home.join("certificates");
    let address = serve(recorded(), Some(certificates(&certificates_path)));
    let host = format!("tcp://{address}");
    let path = certificates_path.to_string_lossy();
    let environment = [("DOCKER_TLS_VERIFY", "1"), ("DOCKER_CERT_PATH", &*path)];
    let (cluster, stderr, code) = import(&home, &["-H", &host], &environment);
    assert_eq!(code, Some(0), "{stderr}");

    let contexts = home.join(".docker/contexts");
    let stored = contexts.join("meta/ab");
    std::fs::create_dir_all(&stored).expect("a directory");
    let context = format!(r#"{{"Name": "prod", "Endpoints": {{"docker": {{"Host": "{host}"}}}}}}"#);
    std::fs::write(stored.join("meta.json"), context).expect("a file");
    std::fs::create_dir_all(contexts.join("tls/ab")).expect("a directory");
    std::fs::rename(&certificates_path, contexts.join("tls/ab/docker")).expect("it moves");
    let (same, stderr, _) = import(&home, &["--context", "prod"], &[]);
    assert_eq!(same, cluster, "{stderr}");

    // Another authority, and no encryption at all.
    let other = home.join("other");
    certificates(&other);
    let path = other.to_string_lossy();
    let environment = [("DOCKER_TLS_VERIFY", "1"), ("DOCKER_CERT_PATH", &*path)];
    let (_, stderr, code) = import(&home, &["-H", &host], &environment);
    assert_eq!(code, Some(2));
    expect![[r#"
        swarmlab: cannot reach docker at tcp://HOST: its certificate is not signed by a valid authority of ca.pem
        Does docker listen there, and are these its certificates?
    "#]]
    .assert_eq(&stderr.replace(&address, "HOST"));
    let (_, stderr, code) = import(&home, &["-H", &host], &[]);
    assert_eq!(code, Some(2));
    expect![[r#"
        swarmlab: docker at tcp://HOST: GET /_ping: invalid HTTP version parsed
        Does docker listen there? With TLS, set DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH
    "#]]
    .assert_eq(&stderr.replace(&address, "HOST"));
    std::fs::remove_dir_all(&home).expect("the directory");
}

#[test]
#[expect(deprecated, reason = "the newer provider needs CMake to be compiled")]
fn a_self_signed_engine_is_trusted_by_its_own_certificate() {
    let home = directory("docker-self-signed", &[]);
    let self_signed = || {
        let key = KeyPair::generate().expect("a key");
        let mut params = CertificateParams::new(vec!["127.0.0.1".to_owned()]).expect("parameters");
        // As `openssl req -x509` makes it.
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        (params.self_signed(&key).expect("a certificate"), key)
    };
    let (certificate, key) = self_signed();
    let key = PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(key.serialize_der()));
    let config = ServerConfig::builder()
        .with_no_client_auth()
        .with_single_cert(vec![certificate.der().clone()], key);
    let address = serve(recorded(), Some(config.expect("a configuration")));
    let path = home.to_string_lossy();
    let environment = [("DOCKER_TLS_VERIFY", "1"), ("DOCKER_CERT_PATH", &*path)];
    for (trusted, scheme, expected) in [
        (&certificate, "tcp", 0),
        (&certificate, "https", 0),
        (&self_signed().0, "tcp", 2),
    ] {
        std::fs::write(home.join("ca.pem"), trusted.pem()).expect("a file");
        let (_, stderr, code) = import(
            &home,
            &["-H", &format!("{scheme}://{address}")],
            &environment,
        );
        assert_eq!(code, Some(expected), "{stderr}");
    }
    std::fs::remove_dir_all(&home).expect("the directory");
}

#[test]
fn https_is_never_sent_unencrypted() {
    let host = format!("https://{}", serve(recorded(), None));
    refused(
        &["-H", &host],
        &[],
        &expect![[r#"
        swarmlab: `HOST` needs certificates: set DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH, as for the docker client
    "#]],
    );
}

/// A socket proxy below `/docker` that wants a token and a version in the path, refuses some kinds of objects, and closes
/// the connection after each answer.
fn serve_proxy(refused: &'static [&str]) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address");
    let answers = recorded();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let head = read_head(&mut stream).unwrap_or_default();
            let path = head.split(' ').nth(1).unwrap_or_default();
            let route = path
                .strip_prefix("/docker/v1.45")
                .filter(|it| !refused.contains(it));
            let (status, body) = match route.and_then(|it| answers.get(it)) {
                _ if !head.to_lowercase().contains("\r\nx-token: a,b\r\n") => {
                    ("401 Unauthorized", String::new())
                }
                _ if path == "/docker/_ping" => ("200 OK", "OK".to_owned()),
                Some(body) => ("200 OK", body.to_string()),
                None => (
                    "403 Forbidden",
                    "<html>Request forbidden by administrative rules.</html>".to_owned(),
                ),
            };
            let length = body.len();
            let _ = write!(
                stream,
                "HTTP/1.1 {status}\r\nApi-Version: 1.45\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{body}"
            );
        }
    });
    format!("tcp://{address}/docker")
}

#[test]
fn a_socket_proxy_leads_to_an_engine() {
    let home = directory("docker-proxy", &[]);
    let token = [("DOCKER_CUSTOM_HEADERS", "\"X-Token=a,b\"")];
    let direct = import(
        &home,
        &["-H", &format!("tcp://{}", serve(recorded(), None))],
        &[],
    );
    let open = serve_proxy(&[]);
    assert_eq!(import(&home, &["-H", &open], &token), direct);

    let mut told = String::new();
    let strict = serve_proxy(&["/info", "/swarm", "/secrets", "/configs"]);
    for (host, variables) in [
        (&open, &[][..]),
        (&strict, &token),
        (&serve_proxy(&["/services"]), &token),
    ] {
        let (_, stderr, code) = import(
            &home,
            &["-H", host, "-o", "cluster.yaml", "--force"],
            variables,
        );
        told += &stderr.replace(host.trim_end_matches("/docker"), "HOST");
        told += if code == Some(0) {
            "(ok)\n"
        } else {
            "(fails)\n"
        };
    }
    expect![[r#"
        swarmlab: docker at HOST: GET /info: 401 Unauthorized
        (fails)
        warning: HOST refuses GET /info: the import continues without it
        warning: HOST refuses GET /configs: the import continues without it
        warning: HOST refuses GET /secrets: the import continues without it
        Imported: 1 manager, 2 workers, 2 services with 3 tasks.
        Next, with your stack file: swarmlab plan my.yml --name my --against cluster.yaml
        (ok)
        swarmlab: docker at HOST: GET /services: 403 Forbidden: <html>Request forbidden by administrative rules.</html>
        (fails)
    "#]].assert_eq(&told);

    std::fs::create_dir_all(home.join(".docker")).expect("a directory");
    std::fs::write(
        home.join(".docker/config.json"),
        r#"{"HttpHeaders": {"X-Token": "a,b"}}"#,
    )
    .expect("a file");
    assert_eq!(import(&home, &["-H", &open], &[]), direct);
    std::fs::remove_dir_all(&home).expect("the directory");
}

#[cfg(unix)]
#[test]
fn ssh_and_sockets_lead_to_an_engine() {
    use std::os::unix::fs::PermissionsExt as _;

    let address = serve(recorded(), None);
    let (host, port) = address.split_once(':').expect("a port");
    // In place of ssh and of the client at the other end. No child may keep the test's pipes open.
    let ssh = format!(
        "#!/bin/bash\necho \"$@\" > asked\nexec 3<>/dev/tcp/{host}/{port}\ncat <&3 2>&1 & cat >&3\nkill $!\n"
    );
    let home = directory("docker-ssh", &[("ssh", &ssh)]);
    let executable = std::fs::Permissions::from_mode(0o755);
    std::fs::set_permissions(home.join("ssh"), executable).expect("the file");
    let path = format!(
        "{}:{}",
        home.display(),
        std::env::var("PATH").unwrap_or_default()
    );
    let host = "ssh://root@manager1:2222/run/my docker.sock";
    let (over_ssh, stderr, code) = import(&home, &["-H", host], &[("PATH", &path)]);
    assert_eq!(code, Some(0), "{stderr}");
    let asked = std::fs::read_to_string(home.join("asked")).expect("the words");
    expect![[r#"
        -o ConnectTimeout=30 -T -l root -p 2222 -- manager1 docker --host 'unix:///run/my docker.sock' system dial-stdio
    "#]].assert_eq(&asked);

    let socket = home.join("docker.sock");
    let listener = std::os::unix::net::UnixListener::bind(&socket).expect("a socket");
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            answer(stream, &recorded());
        }
    });
    let host = format!("unix://{}", socket.display());
    let (over_socket, stderr, _) = import(&home, &["-H", &host], &[]);
    assert_eq!(over_socket, over_ssh, "{stderr}");
    std::fs::remove_dir_all(&home).expect("the directory");
}

#[test]
fn a_simulated_swarm_is_asked_as_a_real_one() {
    let home = directory("docker-served", &[]);
    let mut served = program(&["serve", "--port", "0", "--nodes", "1+1"])
        .stdin(std::process::Stdio::null())
        .stdout(std::process::Stdio::piped())
        .spawn()
        .expect("the program starts");
    let mut lines = BufReader::new(served.stdout.take().expect("an output")).lines();
    let line = lines.next().expect("a line").expect("text");
    let (_, host) = line.split_once("DOCKER_HOST=").expect("an address");
    let (stdout, stderr, code) = import(&home, &[], &[("DOCKER_HOST", host)]);
    served.kill().expect("it ends");
    served.wait().expect("it has ended");
    let taken_at = stdout
        .lines()
        .find_map(|it| it.strip_prefix("    taken_at: "))
        .expect("a time");
    assert_eq!(code, Some(0), "{stderr}");
    expect![[r#"
        version: 1
        title: An imported cluster
        cluster:
          nodes:
          - name: swarm-manager
            role: manager
            engine_version: 28.2.2
          - name: swarm-worker1
            engine_version: 28.2.2
          snapshot:
            taken_at: TIME
            nodes:
              swarm-manager:
                id: 6u6j7sjo3z6rn3u5t0v02nr5h
              swarm-worker1:
                id: d1uvaqcc8ist5g5ur8ur1bh60
        Imported: 1 manager, 1 worker, 0 services.
        Next: save it with -o cluster.yaml, for swarmlab plan --against
    "#]]
    .assert_eq(&format!("{}{stderr}", stdout.replace(taken_at, "TIME")));
    let (_, _, code) = run_in(&home, &["import", "--context", "x"], &[]);
    assert_eq!(code, Some(2));
    std::fs::remove_dir_all(&home).expect("the directory");
}
