//! `curl` takes the same options for a port and for the socket of an engine.

use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::docker::http::Request;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

const SOCKET: &str = "--unix-socket /var/run/docker.sock http://localhost";

fn console() -> Console {
    let (scenario, _) = ParsedScenario::parse("cluster: {managers: 1}").unwrap();
    Console::start(scenario, Budget::RUN).unwrap()
}

#[test]
fn options_have_the_same_effect_on_both_transports() {
    let mut console = console();
    console.type_line("docker service create --name web -p 80:80 nginx");
    console.type_line("printf OK > _ping; docker cp _ping $(docker ps -q):/usr/share/nginx/html/");
    for (line, text, exit_code) in [
        ("curl -fsSL -m5 URL/_ping", "OK", 0),
        ("curl -sXGET -H 'Accept: */*' URL/_ping", "OK", 0),
        ("curl -si URL/_ping | head -1", "HTTP/1.1 200 OK\r\n", 0),
        ("curl -sI URL/_ping | head -1", "HTTP/1.1 200 OK\r\n", 0),
        ("curl -so /dev/null -w '%{http_code}' URL/no", "404", 0),
        (
            "(cd /srv; curl -so a URL/_ping); cat /srv/a; rm /srv/a",
            "OK",
            0,
        ),
        ("curl -sf -d a=b URL/_ping", "", 22),
        (
            "curl -f URL/no",
            "curl: (22) The requested URL returned error: 404\n",
            22,
        ),
        ("curl -s --output=/dev/null URL/_ping", "", 0),
        (
            "curl -w '%{size_download}' URL/",
            "curl -w %{size_download} is not simulated\n",
            2,
        ),
        (
            "curl --http2 URL/",
            "curl --http2 is not simulated yet\n",
            2,
        ),
    ] {
        for url in ["localhost", SOCKET] {
            let answer = console.type_line(&line.replace("URL", url));
            assert_eq!(
                (&*answer.text, answer.exit_code),
                (text, exit_code),
                "{line} at {url}"
            );
        }
    }
}

#[test]
fn a_frozen_engine_is_given_up_after_the_timeout() {
    let mut console = console();
    console.type_line("freeze manager1");
    let answer = console.type_line(&format!("curl -m 2 {SOCKET}/_ping; echo $?"));
    assert_eq!(
        answer.text,
        "curl: (28) Operation timed out after 2000 milliseconds with 0 bytes received\n28\n"
    );
}

#[test]
fn the_content_type_of_a_saved_request_stays_text() {
    let mut request = Request::new("POST", "/volumes/create", "{}");
    request.content_type = "a'; touch marker; echo '".to_owned();

    let mut console = console();
    console.type_line(&request.to_line());
    assert_eq!(console.type_line("test -e marker").exit_code, 1);
}
