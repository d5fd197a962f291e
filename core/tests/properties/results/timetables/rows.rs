//! Decides whether a row of a timetable is true of a film. A row that it cannot read is not.

use std::collections::BTreeSet;

use swarmlab_core::internal::context::{RaftStep, RecordKind};
use swarmlab_core::internal::experiment::{TimetableRow, TimetableRowKind};
use swarmlab_core::internal::model::{Task, TaskState, UpdateState};
use swarmlab_core::internal::report::traffic;
use swarmlab_core::internal::request_stats::RequestResult;
use swarmlab_core::internal::time::{SECOND, SimTime};

use super::film::{Film, FilmFrame, FilmedContainer};
use super::phrases::{blanks, counts, holds_for, lasts, names, tail};
use super::slots::FilmedFate;

const RESTART_DELAY_NS: u64 = 5 * SECOND;

/// What a row says of a fault, and words that the replay has for it.
const FAULTS: [(&str, &[&str]); 9] = [
    ("{} loses power|{} lose power|{} is off", &["loses power"]),
    (
        "{} comes back|{} come back",
        &["has power again", "is started again"],
    ),
    (
        "{} loses its disk",
        &["loses its disk", "has an empty disk"],
    ),
    (
        "the engine of {} stops|{} shuts down",
        &["stops, and its containers"],
    ),
    ("the engine of {} is killed", &["is killed; its containers"]),
    ("the engine of {} hangs", &["hangs"]),
    ("the engine of {} continues", &["resumes"]),
    ("a partition cuts off {}", &["cut off from"]),
    ("{} is killed", &["the process of"]),
];
const UPDATES: [(&str, UpdateState); 4] = [
    ("the update of {} is complete", UpdateState::Completed),
    (
        "the rollback of {} is complete",
        UpdateState::RollbackCompleted,
    ),
    ("Swarm pauses the update of {}", UpdateState::Paused),
    (
        "Swarm pauses the rollback of {}",
        UpdateState::RollbackPaused,
    ),
];

/// Turns `the plain containers a and b` into a list of single ones. Tasks can follow in that list,
/// whose names have a dot and are not cut.
fn with_single_containers(who: &str) -> String {
    let Some(list) = who.strip_prefix("the plain containers ") else {
        return who.to_owned();
    };
    let single = |name: &str| {
        if name.contains('.') && !name.ends_with('…') {
            name.to_owned()
        } else {
            format!("the plain container {name}")
        }
    };
    let singles: Vec<String> = names(list).into_iter().map(single).collect();
    singles.join(", ")
}

pub(super) fn is_true(row: &TimetableRow, film: &Film) -> bool {
    let at = row.at_ns;
    let span = |from| RowSpan { film, from, at };
    match row.kind {
        TimetableRowKind::Before => row.text.is_empty() && at + 1 == film.first_event_at,
        TimetableRowKind::Step => span(at).has_step(&row.text),
        // Equal events within a second share a row.
        TimetableRowKind::Effect => {
            span(SimTime(at.0.saturating_sub(SECOND))).has_effect(&row.text)
        }
        TimetableRowKind::Folded if row.text.starts_with("… (cut: ") => true,
        TimetableRowKind::Folded => span(film.first_event_at).has_effect(&row.text),
        TimetableRowKind::End => is_true_end(&row.text, film),
        _ => false,
    }
}

/// The time that a row covers.
struct RowSpan<'f> {
    film: &'f Film,
    from: SimTime,
    at: SimTime,
}

impl RowSpan<'_> {
    /// Returns the frames of the span, each after the one before it.
    fn frame_pairs(&self) -> impl Iterator<Item = &[FilmFrame]> {
        self.film
            .frames
            .windows(2)
            .filter(|pair| (self.from..=self.at).contains(&pair[1].at))
    }

    /// Whether something happens to each of `who` between two frames of the span, and to the last
    /// of them exactly at the row's time.
    fn happens(&self, who: &str, happens: impl Fn(&str, &FilmFrame, &FilmFrame) -> bool) -> bool {
        let who = &with_single_containers(who);
        let last_time = |name| {
            let pairs = self
                .frame_pairs()
                .filter(|pair| happens(name, &pair[0], &pair[1]));
            pairs.last().map(|pair| pair[1].at)
        };
        let times: Option<Vec<SimTime>> = names(who).into_iter().map(last_time).collect();
        times.is_some_and(|times| times.contains(&self.at) || who.ends_with(" more"))
    }

    fn becomes(&self, who: &str, holds: impl Fn(&str, &FilmFrame) -> bool) -> bool {
        self.happens(who, |name, before, after| {
            !holds(name, before) && holds(name, after)
        })
    }

    fn has_step(&self, text: &str) -> bool {
        let has_fault = |name: &str, words: &str| {
            self.film
                .faults()
                .any(|(at, fault)| at == self.at && fault.contains(name) && fault.contains(words))
        };

        if let Some([why]) = blanks(text, "a step changes nothing: {}") {
            self.film
                .run
                .idle_faults()
                .iter()
                .any(|it| it.at_ns == self.at && it.why == why)
        } else if let Some([host, command]) = blanks(text, "{}$ {}") {
            self.has_command(if host.is_empty() { "m1" } else { host }, command)
        } else if let Some([node]) = blanks(text, "{} is drained") {
            self.has_command("m1", &format!("drain {node}"))
        } else if let Some([node]) = blanks(text, "{} is active again") {
            self.has_command("m1", &format!("activate {node}"))
        } else if let Some(([who], words)) = FAULTS
            .iter()
            .find_map(|(row, words)| Some((blanks(text, row)?, words)))
        {
            holds_for(who, |name| words.iter().any(|it| has_fault(name, it)))
        } else {
            has_fault("", text)
        }
    }

    fn has_command(&self, on: &str, text: &str) -> bool {
        let (text, hang) = tail(text, " (does not return)");
        let (text, failure) = tail(text, " (fails");
        let (text, overlap) = tail(text, " (still running");

        let records = self.film.run.records();
        let typed = records.iter().find_map(|record| match &record.what {
            RecordKind::Command {
                process,
                node,
                host,
                line,
            } if record.at == self.at && line == text => {
                let host = host
                    .as_ref()
                    .or_else(|| self.film.hosts.get(node.as_ref()?))?;
                (host == on).then_some(*process)
            }
            _ => None,
        });
        let exit = records.iter().find_map(|record| match record.what {
            RecordKind::Exit { process, code } if Some(process) == typed => Some((record.at, code)),
            _ => None,
        });
        let Some((ended_at, code)) = exit else {
            return typed.is_some() && hang.is_some();
        };

        let stated_wait = failure.and_then(|it| blanks(it, " after {})"));
        let has_step_meanwhile = records.iter().any(|record| {
            matches!(
                record.what,
                RecordKind::Command { .. } | RecordKind::Fault { .. }
            ) && (self.at + 1..ended_at).contains(&record.at)
        });
        hang.is_none()
            && failure.is_some() == (code != 0)
            && stated_wait.is_none_or(|[wait]| lasts(wait, ended_at.since(self.at)))
            && (overlap.is_none() || has_step_meanwhile)
    }

    fn has_effect(&self, text: &str) -> bool {
        self.has_change_of_swarm(text)
            .or_else(|| self.has_loss(text))
            .or_else(|| self.has_folded_changes(text))
            .or_else(|| self.has_start(text))
            .or_else(|| self.has_end(text))
            .or_else(|| self.has_change_of_task(text))
            .unwrap_or(false)
    }

    fn has_change_of_swarm(&self, text: &str) -> Option<bool> {
        const MARKED: &str = "{} reaches no manager in time, and is marked as down|\
            {} reach no manager in time, and are marked as down|{} is marked as down|{} are marked as down";

        let lacks_leader = self.film.frame_at(self.at).leader.is_none();
        Some(if let Some([who]) = blanks(text, MARKED) {
            self.becomes(who, |host, frame| frame.lists_as(host, "down"))
        } else if let Some([who]) = blanks(text, "{} is Ready again|{} are Ready again") {
            self.becomes(who, |host, frame| frame.lists_as(host, "ready"))
        } else if let Some([who]) = blanks(text, "{} becomes the leader") {
            self.film
                .run
                .records()
                .iter()
                .any(|record| match record.what {
                    RecordKind::Raft {
                        node,
                        step: RaftStep::Leads,
                        ..
                    } => {
                        record.at == self.at
                            && self.film.hosts.get(&node).is_some_and(|it| it == who)
                    }
                    _ => false,
                })
                || self.becomes(who, |host, frame| frame.leader.as_deref() == Some(host))
        } else if text == "the swarm has no leader" {
            self.becomes("", |_, frame| frame.leader.is_none())
        } else if text.starts_with("the quorum is ") {
            lacks_leader && self.film.finding("quorum", "swarm").is_some()
        } else {
            let ([who], state) = UPDATES
                .iter()
                .find_map(|(row, state)| Some((blanks(text, row)?, *state)))?;
            self.happens(who, |service, before, after| {
                let update = after.services.get(service);
                update != before.services.get(service)
                    && matches!(update, Some(Some(it)) if it.state == state)
            })
        })
    }

    fn has_loss(&self, text: &str) -> Option<bool> {
        let has_run_on = |task: &str, host: &str| {
            let earlier = self.film.frames.iter().take_while(|it| it.at <= self.at);
            earlier
                .flat_map(|it| &it.containers)
                .any(|it| it.is_called(task) && it.host == host)
        };

        Some(if text == "requests begin to fail" {
            let requests = traffic::of(&self.film.run).remove(0).requests;
            let failed = requests.iter().filter(|it| it.outcome != RequestResult::Ok);
            let first = failed.min_by_key(|it| it.ended_ns)?;
            SimTime(first.sent_ns).max(self.film.first_event_at) == self.at
        } else if let Some([task, new, old]) = blanks(
            text,
            "{} started on {} and left the data in \"files\" on {}",
        ) {
            has_run_on(task, old) && has_run_on(task, new) && old != new
        } else {
            let [task, host] = blanks(text, "the data of {} in \"files\" on {} is gone")?;
            has_run_on(task, host)
                && self.becomes(host, |host, frame| !frame.hosts_with_volume.contains(host))
        })
    }

    /// These rows only say to whom more happens. Their cells say what.
    fn has_folded_changes(&self, text: &str) -> Option<bool> {
        let changes = |span: &Self, name: &str| {
            span.has_change_of_availability(name)
                || span.frame_pairs().any(|pair| {
                    let started = pair[1].containers_beyond(&pair[0]);
                    let ended = pair[0].containers_beyond(&pair[1]);
                    started.iter().chain(&ended).any(|it| it.is_called(name))
                        || pair[0].wanted_tasks(name) != pair[1].wanted_tasks(name)
                })
        };

        let (text, image) = tail(text, "; a task starts with ");
        let [who] = blanks(
            text,
            "the same for {}|more happens to {}|{} keeps restarting|{} keep restarting",
        )?;
        let has_start_with = |image: &str| {
            let mut started = self
                .frame_pairs()
                .flat_map(|pair| pair[1].containers_beyond(&pair[0]));
            started.any(|it| it.image.starts_with(image))
        };
        Some(
            image.is_none_or(has_start_with)
                && who
                    .split(" as for ")
                    .all(|who| holds_for(&with_single_containers(who), |name| changes(self, name))),
        )
    }

    fn has_start(&self, text: &str) -> Option<bool> {
        let (text, _) = tail(text, ", after a long time in the state Preparing");
        let (text, delay) = tail(text, ", after the restart delay");
        let (text, host) = tail(text, " on ");
        let (text, image) = tail(text, " with ");
        let [who] = blanks(text, "{} starts|{} start")?;

        Some(self.happens(who, |name, before, after| {
            let has_waited = |it: &FilmedContainer| {
                self.task_of(it)
                    .is_some_and(|task| task.meta.created_at + RESTART_DELAY_NS <= after.at)
            };
            after.containers_beyond(before).into_iter().any(|it| {
                it.is_called(name)
                    && host.is_none_or(|host| it.host == host)
                    && image.is_none_or(|image| it.image.starts_with(image))
                    && (delay.is_none() || has_waited(it))
            })
        }))
    }

    fn task_of(&self, container: &FilmedContainer) -> Option<&Task> {
        self.film
            .tasks_of(&container.name)
            .into_iter()
            .find(|it| Some(it.id) == container.task)
    }

    fn has_end(&self, text: &str) -> Option<bool> {
        const UNHEALTHY: &str = "{} fails its health check, and is stopped|{} fail their health checks, and are stopped";

        let (text, repeats) = tail(text, "; the same for ");
        let ends = |who, holds: &dyn Fn(&Task) -> bool| {
            self.happens(who, |name, before, after| {
                let ended = before.containers_beyond(after);
                ended
                    .iter()
                    .any(|it| it.is_called(name) && self.task_of(it).is_none_or(holds))
            })
        };

        let (who, has_ended) =
            if let Some([who, error]) = blanks(text, "{} fails: \"{}\"|{} fail: \"{}\"") {
                (who, ends(who, &|task| task.status.err.as_str() == error))
            } else if let Some([who, error]) = blanks(text, "{} cannot start: \"{}\"") {
                (who, self.gets_error(who, error))
            } else if let Some([who]) = blanks(text, "{} exits with 0|{} exit with 0") {
                (
                    who,
                    ends(who, &|task| task.status.state == TaskState::Complete),
                )
            } else if let Some([who]) = blanks(text, UNHEALTHY) {
                (
                    who,
                    ends(who, &|task| task.spec.container.healthcheck.is_some()),
                )
            } else if text.ends_with("told to stop") {
                return None;
            } else {
                let [who] = blanks(text, "{} stops|{} stop|{} exits|{} exit")?;
                (who, ends(who, &|_| true))
            };
        Some(has_ended && repeats.is_none_or(|repeats| self.has_repeats(who, repeats)))
    }

    /// Whether at least as many later tasks end as a row says. A fault may begin another series.
    fn has_repeats(&self, who: &str, text: &str) -> bool {
        let (count, _) = text.split_once(' ').unwrap();
        let tasks = names(who)
            .into_iter()
            .flat_map(|name| self.film.tasks_of(name));
        // Without a leader, the end of a container is not listed.
        let has_ended = |task: &Task| {
            let mut frames = self.film.frames.iter();
            let last_run = frames.rfind(|frame| frame.runs(task.id));
            let is_listed =
                task.status.timestamp >= self.from && task.status.state > TaskState::Running;
            is_listed || last_run.is_some_and(|it| (self.from..self.film.end().at).contains(&it.at))
        };
        let later = tasks.filter(|task| has_ended(task));
        later.count() >= count.parse().unwrap()
    }

    fn gets_error(&self, who: &str, error: &str) -> bool {
        self.happens(who, |slot, before, after| {
            after.tasks.iter().any(|(id, (name, task))| {
                name == slot
                    && task.status.err.as_str() == error
                    && before
                        .tasks
                        .get(id)
                        .is_none_or(|(_, earlier)| earlier.status.err != task.status.err)
            })
        })
    }

    /// Whether the number of available tasks changes in the service of a task.
    fn has_change_of_availability(&self, task: &str) -> bool {
        let uptimes = self.film.outcome.verdict.uptime.iter();
        uptimes
            .filter(|it| task.starts_with(&it.service))
            .flat_map(|it| &it.series)
            .any(|it| (self.from..=self.at).contains(&it.at_ns))
    }

    fn has_change_of_task(&self, text: &str) -> Option<bool> {
        let runs = |who, holds: fn(&FilmedContainer) -> bool| {
            holds_for(who, |name| {
                self.frame_pairs()
                    .flat_map(|pair| &pair[1].containers)
                    .any(|it| it.is_called(name) && holds(it))
            })
        };

        Some(
            if let Some([who, error]) = blanks(text, "{} is pending: {}|{} are pending: {}") {
                self.gets_error(who, error)
            } else if let Some([who]) = blanks(text, "{} is told to stop|{} are told to stop") {
                runs(who, |it| it.is_stopping)
            } else {
                let [who] = blanks(
                    text,
                    "{} runs on, out of reach|{} run on, out of reach|{} serves|{} serve",
                )?;
                runs(who, |_| true) && holds_for(who, |task| self.has_change_of_availability(task))
            },
        )
    }
}

fn is_true_end(text: &str, film: &Film) -> bool {
    let (clauses, reasons) = text.split_once(" (").unwrap_or((text, ""));
    let client = &film.outcome.traffic[0];
    let reason_counts = reasons
        .split_terminator("; ")
        .map(|it| it.split(' ').next().unwrap().parse::<u64>().unwrap());

    (reasons.is_empty() || reason_counts.sum::<u64>() == client.counts.failed())
        && clauses
            .split_terminator("; ")
            .all(|clause| is_true_at_end(clause, film))
}

fn is_true_at_end(clause: &str, film: &Film) -> bool {
    if let Some([failed, sent]) = blanks(clause, "{} of {} requests failed") {
        let requests = film.outcome.traffic[0].counts;
        counts(failed, requests.failed()) && counts(sent, requests.sent)
    } else if let Some([count]) = blanks(clause, "{} tasks are untouched") {
        counts(
            count,
            film.slots()
                .iter()
                .filter(|it| it.fate == FilmedFate::Kept)
                .count() as u64,
        )
    } else if let Some([service, images]) = blanks(clause, "the running tasks of {} have {}") {
        let running = film
            .end()
            .containers
            .iter()
            .filter(|it| it.task.is_some() && it.name.starts_with(service));
        let running: BTreeSet<&str> = running.map(|it| tail(&it.image, "@").0).collect();
        running == names(images).into_iter().collect()
    } else if let Some([who, state]) = blanks(clause, "{} is {}|{} are {}") {
        holds_for(who, |name| is_in_state(name, state, film))
    } else {
        false
    }
}

fn is_in_state(words: &str, state: &str, film: &Film) -> bool {
    use FilmedFate as Fate;

    let end = film.end();
    let (name, host) = tail(words, " on ");
    match state {
        "untouched" => {
            let slot = film.slot(name);
            slot.fate == Fate::Kept && (host.is_none() || host == film.host_of(slot.old))
        }
        "not replaced" => matches!(
            film.slot(name).fate,
            Fate::NotReplaced | Fate::StoppedUnnoticed
        ),
        "running twice" => {
            end.containers
                .iter()
                .filter(|it| it.is_called(name))
                .count()
                > 1
        }
        "given up, but still running" => film.slot(name).fate == Fate::Duplicated,
        "removed" => end.wanted_tasks(name).is_empty(),
        "still pending" => film.slot(name).fate == Fate::Pending,
        "restarted again and again" => matches!(
            film.slot(name).fate,
            Fate::KeepsFailing | Fate::KeepsCompleting
        ),
        "stuck" => film
            .finding("update-stuck", name.trim_start_matches("the update of "))
            .is_some(),
        "still there" => host.is_some_and(|host| {
            film.frames
                .iter()
                .rfind(|it| it.nodes.contains_key(host))
                .is_some_and(|it| it.hosts_with_volume.contains(host))
        }),

        "no longer listed" => !end.nodes.contains_key(name),
        "listed as Down" => end.lists_as(name, "down"),
        "unreachable" => film.was_struck(name) && !end.lists_as(name, "down"),
        "drained" => end.nodes[name].spec.availability.as_str() == "drain",
        "back without having been marked as down" => film.is_back_unnoticed(name),
        "back, without tasks" => film.is_back_empty(name),
        _ => false,
    }
}
