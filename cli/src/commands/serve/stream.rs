//! Streaming responses: events, and followed logs.
//!
//! Each stream polls for what is new. Polling does not change the swarm.

use std::convert::Infallible;
use std::time::Duration;

use super::attach::{self, Encoding};
use axum::body::{Body, Bytes};
use axum::http::{Response, StatusCode};
use swarmlab_core::docker::http::{Request as Asked, RequestTarget};
use swarmlab_core::time::SimTime;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;

use super::State;
use super::http::{Engine, refuse, respond, with_head};

const STREAM_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The same request, limited to the time between `since` and `until`.
fn between(target: &str, since: SimTime, until: SimTime) -> String {
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let is_bound = |pair: &&str| {
        let name = pair.split('=').next();
        matches!(name, Some("since" | "until" | "tail"))
    };
    let kept: Vec<&str> = query.split('&').filter(|pair| !is_bound(pair)).collect();
    let (kept, since, until) = (kept.join("&"), since.to_unix(), until.to_unix());
    format!("{path}?{kept}&since={since}&until={until}")
}

/// Streams what is new since `from`, until the client disconnects or `look` returns `None`.
fn follow(
    engine: Engine,
    content_type: &str,
    from: SimTime,
    mut look: impl FnMut(&mut State, &str, SimTime, SimTime) -> Option<Bytes> + Send + 'static,
) -> Response<Body> {
    let (sender, receiver) = mpsc::channel::<Result<Bytes, Infallible>>(16);
    tokio::spawn(async move {
        let mut from = from;
        while !sender.is_closed() {
            let new = {
                let mut state = engine.served.now();
                let now = state.console.simulation().moment().time;
                let new = look(&mut state, &engine.node, from, now);
                from = now;
                new
            };
            let Some(new) = new else { break };
            if !new.is_empty() && sender.send(Ok(new)).await.is_err() {
                break;
            }
            tokio::time::sleep(STREAM_POLL_INTERVAL).await;
        }
    });
    let body = Body::from_stream(ReceiverStream::new(receiver));
    with_head(StatusCode::OK, content_type, body)
}

/// `GET /events`
pub(super) fn events(engine: Engine, address: String) -> Response<Body> {
    let (now, times) = {
        let mut state = engine.served.now();
        (state.console.simulation().moment().time, state.times())
    };
    let target = RequestTarget::read(&address);
    let until = times.back(target.value("until"));
    let from = times.back(target.value("since")).unwrap_or(now);
    follow(
        engine,
        "application/json",
        from,
        move |state, node, from, now| {
            if until.is_some_and(|until| from >= until) {
                return None;
            }
            let to = until.map_or(now, |until| until.min(now));
            let asked = Asked::new("GET", &between(&address, from, to), "");
            let (answer, _) = state.console.ask(node, &asked).ok()?;
            let times = state.times();
            let lines = answer.body.lines().map(|line| times.translate(line));
            Some(lines.collect::<String>().into())
        },
    )
}

/// `GET /services/X/logs`, and the same for tasks.
pub(super) fn logs(engine: Engine, name: String, address: &str) -> Response<Body> {
    let (address, found, is_tty) = {
        let mut state = engine.served.now();
        let address = state.times().translate_target(address);
        let found = state
            .console
            .ask(&engine.node, &Asked::new("GET", &address, ""));
        (address, found, state.console.has_tty(&name))
    };
    match found {
        Ok((answer, _)) if answer.status == 200 => {}
        Ok((refusal, _)) => return respond(&refusal, None),
        Err(why) => return refuse(StatusCode::SERVICE_UNAVAILABLE, why.trim_end()),
    }
    let target = RequestTarget::read(&address);
    let streams =
        Some(["stdout", "stderr"].map(|it| target.flag(it))).filter(|it| it.contains(&true));
    let encoding = Encoding {
        is_tty,
        is_framed: !is_tty,
        streams: streams.unwrap_or([true; 2]),
    };
    let mut seen = None;
    attach::stream(encoding.content_type(), STREAM_POLL_INTERVAL, move || {
        let mut state = engine.served.now();
        let now = state.console.simulation().moment().time;
        let later = seen
            .replace(now)
            .map(|from| RequestTarget::read(&between(&address, from + 1, now)));
        let lines =
            state
                .console
                .service_logs(&engine.node, &name, later.as_ref().unwrap_or(&target));
        let times = target.flag("timestamps").then(|| state.times());
        let bytes = lines
            .iter()
            .flatten()
            .flat_map(|line| encoding.encode_line(line, times.as_ref()));
        (bytes.collect(), lines.is_none() || !target.flag("follow"))
    })
}
