//! Rounds the times and counts of an answer as a teacher would say them.

use super::{Argument, Message, answer};
use crate::base::time::{MILLISECOND, MINUTE, SECOND};

impl Message {
    /// Returns the sentence with round durations, and with round counts of failed requests.
    #[must_use]
    pub(crate) fn rounded(&self) -> Self {
        let rounded = self.with_arguments(&|argument| match argument {
            Argument::Duration(duration_ns) => Argument::Duration(round_duration(*duration_ns)),
            Argument::Message(inner) => Argument::Message(Box::new(inner.rounded())),
            other => other.clone(),
        });
        if self.code() != "answer.requests_fail" {
            return rounded.without_empty_span();
        }

        let with_round_counts = rounded.with_round_counts();
        // A total that is rounded alone would only make an exact count look like a guess.
        if with_round_counts.args.first() == rounded.args.first() {
            rounded
        } else {
            answer::about(with_round_counts)
        }
    }

    fn with_round_counts(&self) -> Self {
        let rounded = self.with_arguments(&|argument| match argument {
            Argument::Count(count) => Argument::Count(two_digits(*count)),
            Argument::Message(inner) => Argument::Message(Box::new(inner.with_round_counts())),
            other => other.clone(),
        });
        rounded.without_empty_span()
    }

    fn with_arguments(&self, change: &dyn Fn(&Argument) -> Argument) -> Self {
        Self {
            wording: self.wording,
            args: self.args.iter().map(change).collect(),
        }
    }

    /// Turns `15s to 15s` into `15s`.
    fn without_empty_span(self) -> Self {
        match &self.args[..] {
            [Argument::Message(least), Argument::Message(most)]
                if self.code() == "experiment.span" && least == most =>
            {
                (**least).clone()
            }
            _ => self,
        }
    }
}

const fn round_duration(duration_ns: u64) -> u64 {
    let unit_ns = if duration_ns < 100 * MILLISECOND {
        return duration_ns;
    } else if duration_ns < SECOND {
        100 * MILLISECOND
    } else if duration_ns < 2 * MINUTE {
        SECOND
    } else if duration_ns < 10 * MINUTE {
        10 * SECOND
    } else {
        MINUTE
    };
    nearest_multiple(duration_ns, unit_ns)
}

/// Keeps the first two digits of a count.
fn two_digits(count: u64) -> u64 {
    let dropped_digits = count.checked_ilog10().unwrap_or(0).saturating_sub(1);
    nearest_multiple(count, 10_u64.pow(dropped_digits))
}

const fn nearest_multiple(number: u64, unit: u64) -> u64 {
    number.saturating_add(unit / 2) / unit * unit
}

#[cfg(test)]
mod tests {
    use super::super::{compare, experiment};
    use super::*;
    use crate::base::units::Duration;

    #[test]
    fn a_range_of_times_is_rounded_and_may_become_one_time() {
        let rounded = |least_ms: u64, most_ms: u64| {
            let time = |time_ms| compare::duration(Duration(time_ms * MILLISECOND));
            experiment::span(time(least_ms), time(most_ms))
                .rounded()
                .to_string()
        };

        assert_eq!(rounded(14_700, 21_300), "15s to 21s");
        assert_eq!(rounded(14_700, 15_400), "15s");
        assert_eq!(rounded(40, 349), "40ms to 300ms");
        assert_eq!(rounded(133_800, 3_571_000), "2m10s to 1h0m0s");
    }

    #[test]
    fn a_rounded_count_of_requests_says_so() {
        let rounded = |failed: u64, sent: u64| {
            let number = experiment::number;
            let exact =
                answer::requests_fail(number(failed), failed, number(sent), experiment::requests());
            exact.rounded().to_string()
        };

        assert_eq!(rounded(4, 1_570), "4 of 1570 requests fail");
        assert_eq!(rounded(163, 1_440), "About 160 of 1400 requests fail");
    }
}
