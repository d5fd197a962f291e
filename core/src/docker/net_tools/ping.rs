//! `ping` in a container.
//!
//! Upstream: busybox 1.35 `networking/ping.c`, and for virtual IPs moby `daemon/libnetwork`: the
//! node of the client answers for the address of a service, whether its tasks run or not.
//!
//! Left out: all options but `-c`, `-W` and `-q`; late packets.

use std::fmt::Write as _;
use std::net::Ipv4Addr;

use crate::base::time::{MICROSECOND, MILLISECOND, SECOND, SimTime};
use crate::docker::cli::CommandOutput;
use crate::docker::wait_step::WaitStep;
use crate::node::mesh::{Asker, Owner};
use crate::shell::ParsedOptions;
use crate::swarm::Swarm;

/// How long it waits for replies after the last request.
const PATIENCE_NS: u64 = 10 * SECOND;

/// A running `ping` command.
#[derive(Clone, Debug)]
pub(in crate::docker) struct Ping {
    asker: Asker,
    host: String,
    address: Ipv4Addr,
    owner: Owner,
    /// The number of requests to send; `None` for no limit.
    count: Option<u64>,
    patience_ns: u64,
    is_quiet: bool,
    next_at: SimTime,
    sent: u64,
    received: u64,
    /// The shortest round trip, the sum of all, and the longest.
    round_trips_ns: [u64; 3],
    /// The output since the last call of `take_fresh`.
    fresh: String,
    is_interrupted: bool,
}

/// Starts a `ping` command.
pub(in crate::docker) fn start(
    swarm: &mut Swarm,
    asker: Asker,
    options: &ParsedOptions,
) -> Result<Ping, CommandOutput> {
    let number = |name| {
        let number = options.value(name).map(|text| {
            text.parse::<u64>()
                .map_err(|_| CommandOutput::refused(format!("ping: invalid number '{text}'")))
        });
        number.transpose()
    };
    let count = number("-c")?;
    let patience_ns = number("-W")?.map_or(PATIENCE_NS, |it| it.saturating_mul(SECOND));
    let Some(host) = options.operands.last() else {
        return Err(CommandOutput::refused(
            "ping: no host is given; usage: ping [-c COUNT] HOST",
        ));
    };
    let Some(&(address, owner)) = swarm.find_host(asker, host).first() else {
        return Err(CommandOutput::refused(format!(
            "ping: bad address '{host}'"
        )));
    };
    let ping = Ping {
        asker,
        host: host.clone(),
        address,
        owner,
        count,
        patience_ns,
        is_quiet: options.has("-q"),
        next_at: swarm.kernel.now,
        sent: 0,
        received: 0,
        round_trips_ns: [u64::MAX, 0, 0],
        fresh: format!("PING {host} ({address}): 56 data bytes\n"),
        is_interrupted: false,
    };
    Ok(ping)
}

impl Ping {
    /// Returns the output since the last call.
    pub(in crate::docker) fn take_fresh(&mut self) -> String {
        std::mem::take(&mut self.fresh)
    }

    /// Sends the requests that are due.
    pub(in crate::docker) fn poll(&mut self, swarm: &mut Swarm) -> WaitStep {
        let now = swarm.kernel.now;
        while self.next_at <= now {
            if self.count.is_some_and(|count| self.sent >= count) {
                let (text, exit_code) = self.end();
                return WaitStep::Answered(
                    CommandOutput::printed(self.take_fresh() + &text).with_exit_code(exit_code),
                );
            }
            if let Some(round_trip_ns) = swarm.data_plane().echo(self.asker, self.owner) {
                if !self.is_quiet {
                    let _ = writeln!(
                        self.fresh,
                        "64 bytes from {}: seq={} ttl=64 time={} ms",
                        self.address,
                        self.sent,
                        millis(round_trip_ns)
                    );
                }
                let [least, sum, most] = self.round_trips_ns;
                self.round_trips_ns = [
                    least.min(round_trip_ns),
                    sum.saturating_add(round_trip_ns),
                    most.max(round_trip_ns),
                ];
                self.received += 1;
            }
            self.sent += 1;
            let has_all = self.received == self.sent;
            let is_last = self.count == Some(self.sent);
            self.next_at = match (is_last, has_all) {
                (false, _) => self.next_at + SECOND,
                (true, true) => self.next_at,
                (true, false) => self.next_at + self.patience_ns,
            };
        }
        match self.count {
            Some(_) => WaitStep::At(Some(self.next_at)),
            None => WaitStep::Background(Some(self.next_at)),
        }
    }

    /// Handles Ctrl-C. Returns the exit code.
    pub(in crate::docker) fn interrupt(&mut self) -> u8 {
        self.is_interrupted = true;
        self.end().1
    }

    /// The statistics, if it was interrupted.
    pub(in crate::docker) fn summary(&self) -> String {
        if self.is_interrupted {
            self.end().0
        } else {
            String::new()
        }
    }

    /// The statistics and the exit code.
    fn end(&self) -> (String, u8) {
        let (sent, received, [least, sum, most]) = (self.sent, self.received, self.round_trips_ns);
        let lost = (sent - received) * 100 / sent.max(1);
        let mut text = format!(
            "\n--- {} ping statistics ---\n{sent} packets transmitted, {received} packets \
             received, {lost}% packet loss\n",
            self.host
        );
        if let Some(mean) = sum.checked_div(received) {
            let [least, mean, most] = [least, mean, most].map(millis);
            let _ = writeln!(text, "round-trip min/avg/max = {least}/{mean}/{most} ms");
        }
        (text, u8::from(received == 0))
    }
}

/// A duration in milliseconds with three decimals.
fn millis(ns: u64) -> String {
    let micros = ns % MILLISECOND / MICROSECOND;
    format!("{}.{micros:03}", ns / MILLISECOND)
}
