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

/// How long `ping` waits for replies after the last request, unless `-W` says otherwise.
const REPLY_TIMEOUT_NS: u64 = 10 * SECOND;

/// A running `ping` command.
#[derive(Clone, Debug)]
pub(in crate::docker) struct Ping {
    asker: Asker,
    host: String,
    address: Ipv4Addr,
    /// What the address belongs to, which decides whether there are replies.
    owner: Owner,
    /// The number of requests to send; `None` for no limit.
    count: Option<u64>,
    reply_timeout_ns: u64,
    is_quiet: bool,
    next_at: SimTime,
    sent: u64,
    received: u64,
    /// `u64::MAX` until the first reply.
    round_trip_min_ns: u64,
    round_trip_sum_ns: u64,
    round_trip_max_ns: u64,
    /// The output since the last call of `take_fresh`.
    pending_output: String,
    is_interrupted: bool,
}

fn number_option(options: &ParsedOptions, name: &str) -> Result<Option<u64>, CommandOutput> {
    let Some(text) = options.value(name) else {
        return Ok(None);
    };
    text.parse()
        .map(Some)
        .map_err(|_| CommandOutput::refused(format!("ping: invalid number '{text}'")))
}

/// Resolves the host of a `ping` command. The first poll sends the first request.
pub(in crate::docker) fn start(
    swarm: &mut Swarm,
    asker: Asker,
    options: &ParsedOptions,
) -> Result<Ping, CommandOutput> {
    let count = number_option(options, "-c")?;
    let reply_timeout_ns = match number_option(options, "-W")? {
        Some(seconds) => seconds.saturating_mul(SECOND),
        None => REPLY_TIMEOUT_NS,
    };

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

    Ok(Ping {
        asker,
        host: host.clone(),
        address,
        owner,
        count,
        reply_timeout_ns,
        is_quiet: options.has("-q"),
        next_at: swarm.kernel.now,
        sent: 0,
        received: 0,
        round_trip_min_ns: u64::MAX,
        round_trip_sum_ns: 0,
        round_trip_max_ns: 0,
        pending_output: format!("PING {host} ({address}): 56 data bytes\n"),
        is_interrupted: false,
    })
}

impl Ping {
    /// Returns the output since the last call.
    pub(in crate::docker) fn take_fresh(&mut self) -> String {
        std::mem::take(&mut self.pending_output)
    }

    /// Sends the requests that are due.
    pub(in crate::docker) fn poll(&mut self, swarm: &mut Swarm) -> WaitStep {
        let now = swarm.kernel.now;
        while self.next_at <= now {
            if self.count.is_some_and(|count| self.sent >= count) {
                let output = CommandOutput::printed(self.take_fresh() + &self.statistics());
                return WaitStep::Answered(output.with_exit_code(self.exit_code()));
            }

            if let Some(round_trip_ns) = swarm.data_plane().echo(self.asker, self.owner) {
                self.record_reply(round_trip_ns);
            }
            self.sent += 1;

            // After the last request, `ping` waits only if a reply is missing.
            let pause_ns = if self.count != Some(self.sent) {
                SECOND
            } else if self.received < self.sent {
                self.reply_timeout_ns
            } else {
                0
            };
            self.next_at = self.next_at + pause_ns;
        }

        match self.count {
            Some(_) => WaitStep::At(Some(self.next_at)),
            None => WaitStep::Background(Some(self.next_at)),
        }
    }

    fn record_reply(&mut self, round_trip_ns: u64) {
        if !self.is_quiet {
            let _ = writeln!(
                self.pending_output,
                "64 bytes from {}: seq={} ttl=64 time={} ms",
                self.address,
                self.sent,
                millis(round_trip_ns)
            );
        }

        self.round_trip_min_ns = self.round_trip_min_ns.min(round_trip_ns);
        self.round_trip_sum_ns = self.round_trip_sum_ns.saturating_add(round_trip_ns);
        self.round_trip_max_ns = self.round_trip_max_ns.max(round_trip_ns);
        self.received += 1;
    }

    /// Handles Ctrl-C. Returns the exit code.
    pub(in crate::docker) fn interrupt(&mut self) -> u8 {
        self.is_interrupted = true;
        self.exit_code()
    }

    /// The statistics, if it was interrupted.
    pub(in crate::docker) fn summary(&self) -> String {
        if self.is_interrupted {
            self.statistics()
        } else {
            String::new()
        }
    }

    fn exit_code(&self) -> u8 {
        u8::from(self.received == 0)
    }

    fn statistics(&self) -> String {
        let Self { sent, received, .. } = *self;
        let lost = (sent - received) * 100 / sent.max(1);
        let mut text = format!(
            "\n--- {} ping statistics ---\n{sent} packets transmitted, {received} packets \
             received, {lost}% packet loss\n",
            self.host
        );

        if let Some(mean_ns) = self.round_trip_sum_ns.checked_div(received) {
            let min = millis(self.round_trip_min_ns);
            let mean = millis(mean_ns);
            let max = millis(self.round_trip_max_ns);
            let _ = writeln!(text, "round-trip min/avg/max = {min}/{mean}/{max} ms");
        }
        text
    }
}

/// A duration in milliseconds with three decimals.
fn millis(ns: u64) -> String {
    let micros = ns % MILLISECOND / MICROSECOND;
    format!("{}.{micros:03}", ns / MILLISECOND)
}
