//! Streaming responses: events, and followed logs.
//!
//! Each stream polls for what is new. Polling does not change the swarm.

use std::time::Duration;

use axum::body::Body;
use axum::http::Response;
use swarmlab_core::internal::docker::http::{
    Request as CoreRequest, RequestTarget, Response as CoreResponse,
};
use swarmlab_core::internal::time::SimTime;

use super::http::{Engine, get_body};
use super::transport::{self, Encoding, PolledOutput};

const STREAM_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Returns the target of a request, limited to the time between `since` and `until`.
fn between(target: &str, since: SimTime, until: SimTime) -> String {
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let is_bound = |pair: &&str| {
        let name = pair.split('=').next();
        matches!(name, Some("since" | "until" | "tail"))
    };
    let kept: Vec<&str> = query.split('&').filter(|pair| !is_bound(pair)).collect();

    format!(
        "{path}?{}&since={}&until={}",
        kept.join("&"),
        since.to_unix(),
        until.to_unix()
    )
}

/// `GET /events`
pub(super) fn events(engine: Engine, uri: String) -> Result<Response<Body>, CoreResponse> {
    let mut state = engine.served.lock_at_present();
    let started_at = state.console.simulation().moment().time;
    // The engine is only asked to see whether it refuses the request.
    get_body(
        &mut state,
        &engine.node,
        &between(&uri, started_at, started_at),
    )?;
    let times = state.times();
    drop(state);

    let target = RequestTarget::read(&uri);
    let until = times.parse_client_time(target.value("until"));
    let since = times.parse_client_time(target.value("since"));
    let mut poller = EventPoller {
        engine,
        uri,
        from: since.unwrap_or(started_at),
        until,
    };
    let poll = move || poller.poll();
    Ok(transport::stream(
        "application/json",
        STREAM_POLL_INTERVAL,
        poll,
    ))
}

/// A client that follows the events of an engine.
struct EventPoller {
    engine: Engine,
    uri: String,
    /// The time at which the next poll begins.
    from: SimTime,
    until: Option<SimTime>,
}

impl EventPoller {
    /// Returns the events since the last poll, in client time. The stream ends at `until`, or when
    /// the engine no longer answers.
    fn poll(&mut self) -> PolledOutput {
        let mut state = self.engine.served.lock_at_present();
        if self.until.is_some_and(|until| self.from >= until) {
            return PolledOutput::END;
        }

        let now = state.console.simulation().moment().time;
        let to = self.until.map_or(now, |until| until.min(now));
        let request = CoreRequest::new("GET", &between(&self.uri, self.from, to), "");
        let Ok((answer, _wait_ns)) = state.console.ask(&self.engine.node, &request) else {
            return PolledOutput::END;
        };
        self.from = now;

        let times = state.times();
        let lines = answer.body.lines().map(|line| times.translate(line));
        PolledOutput {
            bytes: lines.collect::<String>().into(),
            is_last: false,
        }
    }
}

/// `GET /services/X/logs` and `GET /tasks/X/logs`
pub(super) fn logs(
    engine: Engine,
    name: String,
    uri: &str,
) -> Result<Response<Body>, CoreResponse> {
    let mut state = engine.served.lock_at_present();
    let uri = state.times().translate_target(uri);
    // The engine is only asked to see whether it refuses the request.
    get_body(&mut state, &engine.node, &uri)?;
    let is_tty = state.console.has_tty(&name);
    drop(state);

    let target = RequestTarget::read(&uri);
    let mut encoding = Encoding::requested(&target, is_tty);
    // A request that names neither stream gets both.
    if !encoding.wanted.stdout && !encoding.wanted.stderr {
        encoding.wanted.stdout = true;
        encoding.wanted.stderr = true;
    }

    let mut poller = LogPoller {
        engine,
        name,
        uri,
        target,
        encoding,
        polled_at: None,
    };
    let poll = move || poller.poll();
    Ok(transport::stream(
        encoding.content_type(),
        STREAM_POLL_INTERVAL,
        poll,
    ))
}

/// A client that reads the logs of the service or task `name`.
struct LogPoller {
    engine: Engine,
    name: String,
    /// The client's request, with its bounds in simulated time.
    uri: String,
    /// The parsed `uri`.
    target: RequestTarget,
    encoding: Encoding,
    polled_at: Option<SimTime>,
}

impl LogPoller {
    /// Returns the lines since the last poll. A followed stream ends when the engine no longer
    /// gives the logs, as after the service has been removed.
    fn poll(&mut self) -> PolledOutput {
        let mut state = self.engine.served.lock_at_present();
        let now = state.console.simulation().moment().time;

        // The first poll has the client's own bounds. A later one begins a nanosecond after the
        // one before.
        let target = match self.polled_at {
            None => &self.target,
            Some(previous) => &RequestTarget::read(&between(&self.uri, previous + 1, now)),
        };
        let lines = state
            .console
            .service_logs(&self.engine.node, &self.name, target);
        self.polled_at = Some(now);

        let times = self.target.flag("timestamps").then(|| state.times());
        let Some(lines) = lines else {
            return PolledOutput::END;
        };
        let bytes = lines
            .iter()
            .flat_map(|line| self.encoding.encode_line(line, times.as_ref()));
        PolledOutput {
            bytes: bytes.collect(),
            is_last: !self.target.flag("follow"),
        }
    }
}
