//! Maps between simulated time and the clock of the clients, who compute ages such as "3 seconds
//! ago" from their own time.
//!
//! Every simulated time maps to one client time, so a timestamp never changes once it was sent.
//! Simulated time can jump, for example while a command waits: everything that happens during the
//! jump maps to the client time of the jump.

use std::fmt;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use serde::de::{MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;
use swarmlab_core::internal::time::{EPOCH_UNIX_SECONDS, SimTime};

const SECOND_NS: i128 = 1_000_000_000;
/// Shorter jumps are treated as rounding errors.
const JUMP_NS: i128 = 1_000_000;
/// Timestamps above this number are in nanoseconds, and the others in seconds.
const TIMESTAMP_SECONDS_MAX: i128 = 1_000 * SECOND_NS;
/// The JSON keys whose values are timestamps in engine responses.
const TIMESTAMP_KEYS: [&str; 13] = [
    "SystemTime",
    "CompletedAt",
    "Created",
    "CreatedAt",
    "FinishedAt",
    "LastExecution",
    "StartedAt",
    "Timestamp",
    "UpdatedAt",
    "read",
    "time",
    "timeNano",
    "Date",
];
/// Objects under these keys contain values written by users, and are not translated.
const USER_DATA_KEYS: [&str; 11] = [
    "Spec",
    "PreviousSpec",
    "Labels",
    "Config",
    "Attributes",
    "Options",
    "HostConfig",
    "DriverOpts",
    "DriverState",
    "Description",
    "NetworkSettings",
];

/// Advances simulated time with real time.
pub(super) struct Clock {
    /// Up to when real time has been passed on.
    counted_at: Instant,
    speed: f64,
    times: Times,
}

impl Clock {
    /// Starts the clock, with the swarm at simulated time `now`.
    pub(super) fn starting(speed: f64, now: SimTime) -> Self {
        let start = Anchor {
            simulated_ns: unix_ns(now),
            client_ns: client_now_ns(),
        };
        Self {
            counted_at: Instant::now(),
            speed,
            times: Times {
                speed,
                anchors: Arc::new(vec![start]),
            },
        }
    }

    /// The simulated time since the last call, in nanoseconds.
    pub(super) fn passed_ns(&mut self) -> u64 {
        let now = Instant::now();
        let passed = now.duration_since(self.counted_at).mul_f64(self.speed);
        self.counted_at = now;
        u64::try_from(passed.as_nanos()).unwrap_or(u64::MAX)
    }

    /// Converts a simulated duration to real time.
    pub(super) fn real_duration(&self, duration_ns: u64) -> Duration {
        Duration::from_nanos(duration_ns).div_f64(self.speed)
    }

    /// The current mapping, given the current simulated time.
    pub(super) fn times(&mut self, now: SimTime) -> Times {
        self.times.note(unix_ns(now), client_now_ns());
        self.times.clone()
    }
}

/// Converts a simulated time to Unix time.
fn unix_ns(moment: SimTime) -> i128 {
    i128::from(EPOCH_UNIX_SECONDS) * SECOND_NS + i128::from(moment.0)
}

fn client_now_ns() -> i128 {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH);
    since_epoch.map_or(0, |time| time.as_nanos().cast_signed())
}

/// A simulated time and the client time it maps to, both in Unix time.
#[derive(Clone, Copy, Debug)]
struct Anchor {
    simulated_ns: i128,
    client_ns: i128,
}

/// The mapping. After each anchor both times advance at a constant ratio, until the next anchor.
#[derive(Clone, Debug)]
pub(super) struct Times {
    speed: f64,
    anchors: Arc<Vec<Anchor>>,
}

impl Times {
    /// Adds an anchor if simulated time has jumped.
    fn note(&mut self, simulated_ns: i128, client_ns: i128) {
        let expected = self.to_client_ns(simulated_ns);
        let is_jump = (expected - client_ns).abs() > JUMP_NS;
        if !is_jump {
            return;
        }

        let anchors = Arc::make_mut(&mut self.anchors);
        // After going back in time, simulated times repeat.
        while anchors.len() > 1
            && anchors
                .last()
                .is_some_and(|last| last.simulated_ns >= simulated_ns)
        {
            anchors.pop();
        }
        anchors.push(Anchor {
            simulated_ns,
            client_ns,
        });
    }

    /// Converts simulated time to client time.
    fn to_client_ns(&self, simulated_ns: i128) -> i128 {
        let next = self
            .anchors
            .partition_point(|anchor| anchor.simulated_ns <= simulated_ns);
        let Some(anchor) = next.checked_sub(1).map(|index| self.anchors[index]) else {
            // Before the clock started.
            let first = self.anchors[0];
            return first.client_ns - (first.simulated_ns - simulated_ns);
        };

        let elapsed = divided(simulated_ns - anchor.simulated_ns, self.speed);
        let end = self
            .anchors
            .get(next)
            .map_or(i128::MAX, |next| next.client_ns);
        (anchor.client_ns + elapsed).min(end)
    }

    /// Converts client time to simulated time.
    fn to_simulated_ns(&self, client_ns: i128) -> i128 {
        let next = self
            .anchors
            .partition_point(|anchor| anchor.client_ns <= client_ns);
        let Some(anchor) = next.checked_sub(1).map(|index| self.anchors[index]) else {
            // Before the clock started.
            let first = self.anchors[0];
            return first.simulated_ns - (first.client_ns - client_ns);
        };

        let elapsed = divided(client_ns - anchor.client_ns, 1.0 / self.speed);
        let end = self
            .anchors
            .get(next)
            .map_or(i128::MAX, |next| next.simulated_ns);
        (anchor.simulated_ns + elapsed).min(end)
    }

    /// Converts the timestamps in a JSON text to client time.
    pub(super) fn translate(&self, text: &str) -> String {
        match serde_json::from_str::<Tree>(text) {
            Ok(mut tree) => {
                self.translate_tree(&mut tree);
                let text = serde_json::to_string(&tree).expect("it was JSON");
                text + "\n"
            }
            Err(_) => text.to_owned(),
        }
    }

    fn translate_tree(&self, tree: &mut Tree) {
        match tree {
            Tree::Leaf(_) => {}
            Tree::List(items) => items.iter_mut().for_each(|item| self.translate_tree(item)),
            Tree::Object(fields) => {
                for (key, value) in fields {
                    if USER_DATA_KEYS.contains(&key.as_str()) {
                        continue;
                    }
                    match value {
                        Tree::Leaf(leaf) if TIMESTAMP_KEYS.contains(&key.as_str()) => {
                            if let Some(translated) = self.translate_timestamp(leaf) {
                                *leaf = translated;
                            }
                        }
                        value => self.translate_tree(value),
                    }
                }
            }
        }
    }

    /// Converts a timestamp in RFC 3339 or in Unix time to client time.
    fn translate_timestamp(&self, moment: &Value) -> Option<Value> {
        if let Some(text) = moment.as_str() {
            return self.translate_rfc3339(text).map(Value::from);
        }

        let number = i128::from(moment.as_i64()?);
        let translated = if number > TIMESTAMP_SECONDS_MAX {
            self.to_client_ns(number)
        } else {
            self.to_client_ns(number * SECOND_NS) / SECOND_NS
        };
        i64::try_from(translated).ok().map(Value::from)
    }

    /// Converts an RFC 3339 timestamp to client time. Go's zero time is left alone.
    fn translate_rfc3339(&self, text: &str) -> Option<String> {
        let time = humantime::parse_rfc3339(text).ok()?;
        let ns = time.duration_since(UNIX_EPOCH).ok()?.as_nanos();
        self.text_at(ns.cast_signed())
    }

    /// A simulated time on the client's clock, in RFC 3339.
    pub(super) fn text_of(&self, moment: SimTime) -> Option<String> {
        self.text_at(unix_ns(moment))
    }

    fn text_at(&self, simulated_ns: i128) -> Option<String> {
        let ns = self.to_client_ns(simulated_ns);
        let time = UNIX_EPOCH + Duration::from_nanos(u64::try_from(ns).ok()?);
        Some(humantime::format_rfc3339_nanos(time).to_string())
    }

    /// Converts a client's Unix timestamp to simulated time.
    pub(super) fn parse_client_time(&self, text: &str) -> Option<SimTime> {
        let (seconds, fraction) = text.split_once('.').unwrap_or((text, ""));
        // The fraction is padded or cut to the nine digits of nanoseconds.
        let fraction_ns: i128 = format!("{fraction:0<9}").get(..9)?.parse().ok()?;
        let client_ns = seconds.parse::<i128>().ok()? * SECOND_NS + fraction_ns;

        let simulated_ns =
            self.to_simulated_ns(client_ns) - i128::from(EPOCH_UNIX_SECONDS) * SECOND_NS;
        u64::try_from(simulated_ns.max(0)).ok().map(SimTime)
    }

    /// Converts `since` and `until` in a request's query to simulated time.
    pub(super) fn translate_target(&self, target: &str) -> String {
        let Some((path, query)) = target.split_once('?') else {
            return target.to_owned();
        };

        let pairs = query.split('&').map(|pair| match pair.split_once('=') {
            Some((key @ ("since" | "until"), value)) => match self.parse_client_time(value) {
                Some(moment) => format!("{key}={}", moment.to_unix()),
                None => pair.to_owned(),
            },
            _ => pair.to_owned(),
        });
        format!("{path}?{}", pairs.collect::<Vec<_>>().join("&"))
    }
}

/// JSON that keeps the order of object keys.
enum Tree {
    Leaf(Value),
    List(Vec<Tree>),
    Object(Vec<(String, Tree)>),
}

impl<'de> Deserialize<'de> for Tree {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TreeVisitor)
    }
}

struct TreeVisitor;

impl<'de> Visitor<'de> for TreeVisitor {
    type Value = Tree;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_unit<E>(self) -> Result<Tree, E> {
        Ok(Tree::Leaf(Value::Null))
    }

    fn visit_bool<E>(self, value: bool) -> Result<Tree, E> {
        Ok(Tree::Leaf(value.into()))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Tree, E> {
        Ok(Tree::Leaf(value.into()))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Tree, E> {
        Ok(Tree::Leaf(value.into()))
    }

    fn visit_f64<E>(self, value: f64) -> Result<Tree, E> {
        Ok(Tree::Leaf(value.into()))
    }

    fn visit_str<E>(self, value: &str) -> Result<Tree, E> {
        Ok(Tree::Leaf(value.into()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Tree, A::Error> {
        let mut list = Vec::new();
        while let Some(item) = items.next_element()? {
            list.push(item);
        }
        Ok(Tree::List(list))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Tree, A::Error> {
        let mut object = Vec::new();
        while let Some(field) = fields.next_entry()? {
            object.push(field);
        }
        Ok(Tree::Object(object))
    }
}

impl Serialize for Tree {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Leaf(value) => value.serialize(serializer),
            Self::List(items) => serializer.collect_seq(items),
            Self::Object(fields) => {
                serializer.collect_map(fields.iter().map(|(key, value)| (key, value)))
            }
        }
    }
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_precision_loss,
    clippy::float_cmp,
    reason = "durations of years are still exact to microseconds, and a factor of exactly 1 \
              divides nothing"
)]
fn divided(duration_ns: i128, by: f64) -> i128 {
    if by == 1.0 {
        duration_ns
    } else {
        (duration_ns as f64 / by) as i128
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_moment_that_was_told_stays_the_same() {
        let mut times = Times {
            speed: 10.0,
            anchors: Arc::new(vec![Anchor {
                simulated_ns: 0,
                client_ns: 1_000 * SECOND_NS,
            }]),
        };
        let outside_s =
            |times: &Times, inside: i128| times.to_client_ns(inside * SECOND_NS) / SECOND_NS;
        assert_eq!(outside_s(&times, 50), 1_005);
        // A command took a minute of simulated time and no real time.
        times.note(160 * SECOND_NS, 1_010 * SECOND_NS);
        let seen: Vec<i128> = [50, 100, 130, 160, 170]
            .map(|at| outside_s(&times, at))
            .into();
        assert_eq!(seen, [1_005, 1_010, 1_010, 1_010, 1_011]);
        let back = |outside: i128| times.to_simulated_ns(outside * SECOND_NS) / SECOND_NS;
        assert_eq!([back(1_005), back(1_010), back(1_011)], [50, 160, 170]);
        // An `undo` goes back in time.
        times.note(20 * SECOND_NS, 1_020 * SECOND_NS);
        assert_eq!(
            [10, 20, 30].map(|at| outside_s(&times, at)),
            [1_001, 1_020, 1_021]
        );
    }
}
