//! Decides whether a sentence of an answer is true of a film. One that it cannot read is not.

use swarmlab_core::internal::cause::EffectKind;
use swarmlab_core::internal::model::{Task, TaskState, UpdateState};
use swarmlab_core::internal::time::parse_duration;

use super::film::Film;
use super::phrases::{blanks, counts, holds_for, lasts, names, tail};
use super::slots::{FilmedFate, FilmedSlot};
use crate::results::moments::ask;

/// What a sentence says of tasks. Longer phrases come before those that they end in.
const FATES: [(&str, FilmedFate); 12] = [
    (
        "{} keeps running, but is also replaced|{} keep running, but are also replaced",
        FilmedFate::Duplicated,
    ),
    (
        "{} keeps running for a while, but is replaced|{} keep running for a while, but are replaced",
        FilmedFate::OutOfReach,
    ),
    (
        "{} stops unnoticed, and is not replaced|{} stop unnoticed, and are not replaced",
        FilmedFate::StoppedUnnoticed,
    ),
    (
        "{} is given up, and its replacement stays pending|{} are given up, and their replacements stay pending",
        FilmedFate::Pending,
    ),
    (
        "{} is given up, and not replaced|{} are given up, and not replaced",
        FilmedFate::NotReplaced,
    ),
    (
        "{} is not replaced, since a global service has just one task on each available node|\
         {} are not replaced, since a global service has just one task on each available node",
        FilmedFate::NotReplaced,
    ),
    (
        "{} fails again and again|{} fail again and again",
        FilmedFate::KeepsFailing,
    ),
    (
        "{} exits with 0, and is restarted each time|{} exit with 0, and are restarted each time",
        FilmedFate::KeepsCompleting,
    ),
    ("{} is replaced|{} are replaced", FilmedFate::Replaced),
    ("{} is removed|{} are removed", FilmedFate::Removed),
    ("{} is added|{} are added", FilmedFate::Added),
    (
        "{} is added and removed again|{} are added and removed again",
        FilmedFate::AddedAndRemoved,
    ),
];

/// `sentence` has no count of runs.
pub(super) fn is_true(sentence: &str, film: &Film) -> bool {
    let mut findings = film
        .outcome
        .verdict
        .findings
        .iter()
        // The outages of a service that is still there have sentences of their own.
        .filter(|it| {
            it.kind.as_str() != "outage" || !film.end().services.contains_key(&it.subject.name)
        })
        .map(|it| it.message.to_string());
    if let Some([example]) = blanks(sentence, "{} (or much the same)") {
        // Data that is left behind has several wordings, which all begin with the task.
        let service = example.split_once('.').map(|(service, _)| service);
        let is_on_data = example.contains(" volume ");
        return findings.any(|it| without_particulars(&it) == without_particulars(example))
            || (is_on_data
                && service.is_some_and(|it| film.finding("data-left-behind", it).is_some()));
    }

    on_steps(sentence, film)
        .or_else(|| on_swarm(sentence, film))
        .or_else(|| on_requests(sentence, film))
        .or_else(|| on_container(sentence, film))
        .or_else(|| on_failures(sentence, film))
        .or_else(|| on_tasks(sentence, film))
        .or_else(|| on_nodes(sentence, film))
        .or_else(|| on_service(sentence, film))
        .or_else(|| on_outages(sentence, film))
        // A finding that no topic covers, as that of a removed service, keeps its own words.
        .unwrap_or_else(|| findings.any(|it| it == sentence))
}

/// Drops the nodes, tasks and times, all of which have a digit, and the remark in parentheses.
fn without_particulars(sentence: &str) -> Vec<&str> {
    let words = tail(sentence, " (").0.split(' ');
    words
        .filter(|word| !word.contains(|it: char| it.is_ascii_digit()))
        .collect()
}

fn on_steps(sentence: &str, film: &Film) -> Option<bool> {
    let is_command = |line: &str, short: &str| {
        short
            .split(' ')
            .all(|word| word == "…" || line.contains(word))
    };

    Some(if let Some([command]) = blanks(sentence, "`{}` fails") {
        film.run
            .failed_lines()
            .iter()
            .any(|it| is_command(&it.command, command))
    } else if let Some([command]) = blanks(sentence, "`{}` does not return") {
        film.run
            .waiting_lines()
            .any(|(_, line)| is_command(line, command))
    } else {
        let [time, why] = blanks(
            sentence,
            "Cannot tell more, because the step at {} has no effect ({})",
        )?;
        let at_ns = parse_duration(time).unwrap();
        film.run
            .idle_faults()
            .iter()
            .any(|it| it.at_ns.0 == at_ns && it.why == why)
    })
}

fn on_swarm(sentence: &str, film: &Film) -> Option<bool> {
    let [state] = blanks(sentence, "The quorum is {}")?;
    let Some(finding) = film.finding("quorum", "swarm") else {
        return Some(state == "kept");
    };
    let past_loss = finding.cause.as_ref().filter(|it| it.is_over);
    Some(match blanks(state, "lost for {}") {
        Some([time]) => past_loss.is_some_and(|it| lasts(time, it.lasting_ns)),
        None => state == "lost" && past_loss.is_none() && film.end().leader.is_none(),
    })
}

fn on_requests(sentence: &str, film: &Film) -> Option<bool> {
    let requests = film.outcome.traffic[0].counts;
    if sentence == "No requests fail" {
        return Some(requests.failed() == 0);
    }

    let (sentence, _) = tail(sentence, ", up to the end");
    let [failed, sent] = blanks(sentence, "{} of {} requests fail|{} of {} requests fails")?;
    Some(counts(failed, requests.failed()) && counts(sent, requests.sent))
}

fn on_container(sentence: &str, film: &Film) -> Option<bool> {
    let [name, state, host, image] = blanks(
        sentence,
        "At the end, the container {} is {} on {} ({})|At the end, a container that is no task{} is {} on {} ({})",
    )?;
    // A container without a stated name has been that of a task.
    let is_meant = |other: &str| other == name || (name.is_empty() && other != "plain");
    let (state, _) = tail(state, " (");

    let running = &film.end().containers;
    let runs = running
        .iter()
        .filter(|it| it.task.is_none() && it.host == host && it.image.starts_with(image))
        .any(|it| is_meant(&it.name));
    if state == "running" {
        return Some(runs);
    }

    // Docker's filter `is-task` goes by labels, which the former container of a task keeps.
    let has_run_as_plain = |name: &str| {
        let mut containers = film.frames.iter().flat_map(|it| &it.containers);
        containers.any(|it| it.task.is_none() && it.name == name)
    };
    let filters = format!("-f status={state} -f ancestor={image}");
    let line = format!("docker ps -a {filters} --format '{{{{.Names}}}}'");
    let Some(names) = ask(&film.run, host, &line) else {
        return Some(!runs);
    };
    Some(
        names
            .iter()
            .any(|it| is_meant(it) && (it == name || has_run_as_plain(it))),
    )
}

fn on_failures(sentence: &str, film: &Film) -> Option<bool> {
    let [count, service, manner] =
        blanks(sentence, "{} task of {} fails {}|{} tasks of {} fail {}")?;
    let error = match manner {
        "the health check" => None,
        _ => Some(blanks::<1>(manner, "with \"{}\"")?[0]),
    };
    // A process that is stopped as unhealthy can exit with 0, and its task then has no error.
    let was_unhealthy = |task: &Task| {
        task.spec.container.healthcheck.is_some()
            && (task.status.state == TaskState::Complete || task.status.err.contains("unhealthy"))
    };
    // An answer has `…` in place of an ID, which differs between its runs.
    let is_stated = |task: &Task| match error {
        Some(error) if error.contains('…') => {
            let mut parts = error.split('…');
            parts.all(|part| task.status.err.contains(part))
        }
        Some(error) => *error == *task.status.err,
        None => was_unhealthy(task),
    };

    let slots = film.slots();
    let failed: Vec<_> = slots
        .iter()
        .filter(|slot| slot.service == service)
        .flat_map(|slot| film.tasks_of(slot.name))
        .filter(|task| task.status.state > TaskState::Running)
        .filter(|task| !task.status.err.is_empty() || was_unhealthy(task))
        .collect();

    // A report does not count the tasks that a fault has ended, which have other errors.
    let is_certain = |task: &Task| {
        is_stated(task) && !task.status.err.is_empty() && film.was_wanted_to_its_end(task)
    };
    let mut possible_counts =
        failed.iter().filter(|it| is_certain(it)).count().max(1)..=failed.len();
    Some(
        failed.iter().any(|it| is_stated(it)) && possible_counts.any(|it| counts(count, it as u64)),
    )
}

fn on_tasks(sentence: &str, film: &Film) -> Option<bool> {
    let slots = film.slots();
    if sentence == "No running task is moved or replaced" {
        return Some(
            slots
                .iter()
                .all(|it| it.old.is_none() || it.fate == FilmedFate::Kept),
        );
    }

    let (sentence, unwanted) = tail(sentence, ", but the old container");
    let (sentence, gap) = tail(sentence, ", after a gap of ");
    let (sentence, return_trip) = tail(sentence, ", and in the end ");
    let (sentence, destination) = tail(sentence, " on ");
    let ([who], fate) = FATES
        .iter()
        .find_map(|(words, fate)| Some((blanks(sentence, words)?, *fate)))?;
    let (count, service) = counted_tasks(who)?;

    let is_as_stated = |slot: &&FilmedSlot<'_>| {
        let old_host = film.host_of(slot.old);
        let new_host = film.host_of(slot.new);
        let is_there = match destination {
            None => return_trip.is_none() || old_host == new_host,
            Some("the same node" | "the same nodes") => old_host == new_host,
            Some("another node" | "other nodes") => old_host != new_host,
            Some(hosts) => new_host.is_some_and(|host| names(hosts).contains(&host)),
        };
        is_there
            && service.is_none_or(|it| it == slot.service)
            && gap.is_none_or(|gap| gap_ns(slot, film).is_some_and(|gap_ns| lasts(gap, gap_ns)))
            && (unwanted.is_none() || slot.old.is_some_and(|old| film.end().runs(old.id)))
    };
    let meant: Vec<_> = slots.iter().filter(|it| it.fate == fate).collect();
    Some(counts(count, meant.len() as u64) && meant.iter().all(is_as_stated))
}

/// Returns the count and the service in `1 of web's 3 tasks`.
fn counted_tasks(who: &str) -> Option<(&str, Option<&str>)> {
    Some(if let Some([service]) = blanks(who, "The task of {}") {
        ("1", Some(service))
    } else if let Some([count, service, _]) = blanks(who, "{} of {}'s {} tasks") {
        (count, Some(service))
    } else if let Some([count, service]) =
        blanks(who, "All {} tasks of {}|{} task of {}|{} tasks of {}")
    {
        (count, Some(service))
    } else {
        let [count] = blanks(who, "{} task|{} tasks")?;
        (count, None)
    })
}

fn gap_ns(slot: &FilmedSlot<'_>, film: &Film) -> Option<u64> {
    let old = slot.old?.id;
    let new = slot.new?.id;
    let stopped = film.frames.iter().rposition(|it| it.runs(old))? + 1;
    let started = film.frames.iter().find(|it| it.runs(new))?;
    started.at.0.checked_sub(film.frames.get(stopped)?.at.0)
}

fn on_nodes(sentence: &str, film: &Film) -> Option<bool> {
    let end = film.end();
    let are = |who: &str, holds: &dyn Fn(&str) -> bool| match blanks(who, "{} node|{} nodes") {
        Some([count]) => counts(
            count,
            film.hosts.values().filter(|it| holds(it)).count() as u64,
        ),
        None => holds_for(who, holds),
    };
    let subject = |template| blanks(sentence, template).map(|[who]| who);

    Some(if sentence == "A healthy node reaches no manager in time" {
        film.hosts
            .values()
            .any(|it| film.was_marked_down(it) && !film.was_struck(it))
    } else if let Some(who) =
        subject("{} returns, and gets no task back|{} return, and get no task back")
    {
        are(who, &|host| film.is_back_empty(host))
    } else if let Some(who) = subject(
        "{} is back without having been marked as down|{} are back without having been marked as down",
    ) {
        are(who, &|host| film.is_back_unnoticed(host))
    } else if let Some(who) = subject("{} is removed from the swarm|{} are removed from the swarm")
    {
        are(who, &|host| !end.nodes.contains_key(host))
    } else if let Some(who) =
        subject("{} is marked as down for a while|{} are marked as down for a while")
    {
        are(who, &|host| {
            film.was_marked_down(host) && end.lists_as(host, "ready")
        })
    } else if let Some(who) = subject("{} is active again") {
        are(who, &|host| {
            end.nodes[host].spec.availability.as_str() == "active"
        })
    } else {
        let who = subject(
            "{} is marked as down|{} are marked as down|{} leaves the swarm, and stays listed as down",
        )?;
        are(who, &|host| end.lists_as(host, "down"))
    })
}

fn on_service(sentence: &str, film: &Film) -> Option<bool> {
    let (sentence, shared_data) = tail(sentence, ", which write to the same data");
    let end = film.end();
    // The finding has one time with two containers, which may last until the end.
    let twice = |service: &str| {
        let writers = film.finding("two-writers", service);
        if shared_data.is_some() {
            writers
        } else if writers.is_none() {
            film.finding("runs-twice", service)
        } else {
            None
        }
    };
    let twice_ns = |service: &str| {
        parse_duration(tail(tail(&twice(service)?.text, ", because").0, " for ").1?).ok()
    };
    // Absent unless a slot has two containers at the end.
    let shares_node_at_end = |service: &str| {
        let of_service = end
            .containers
            .iter()
            .filter(|it| it.task.is_some() && it.name.starts_with(service));
        let pairs = of_service
            .clone()
            .flat_map(|a| of_service.clone().map(move |b| (a, b)));
        let duplicates = pairs.filter(|(a, b)| a.name == b.name && a.task != b.task);
        duplicates.map(|(a, b)| a.host == b.host).max()
    };

    Some(
        if let Some([who, state]) = blanks(sentence, "The update of {} {}|The rollback of {} {}") {
            is_update_as_stated(who, state, film)
        } else if let Some([who, why]) = blanks(sentence, "Swarm does not roll {} back, because {}")
        {
            holds_for(who, |service| is_release_kept(service, why, film))
        } else if let Some([service, image, others]) =
            blanks(sentence, "{} is set to the image {}, but {}")
        {
            let stated = others.split(", but ").filter_map(|clause| {
                let [count, other] = blanks(clause, "{} task runs {}|{} tasks run {}")?;
                Some((other.to_owned(), count.parse().ok()?))
            });
            let spec = film.run.swarm().kernel.store.service_by_name(service);
            let mut running = film.running_images(service);
            running.remove(image);
            spec.is_some_and(|it| it.spec.task.container.image.starts_with(image))
                && running == stated.collect()
        } else if let Some([service, state]) = blanks(sentence, "The data of {} is {}") {
            data_state(service, film) == state
        } else if let Some([who]) = blanks(sentence, "{} is removed|{} are removed") {
            holds_for(who, |service| !end.services.contains_key(service))
        } else if let Some([who]) = blanks(
            sentence,
            "New tasks of {} keep failing|The program of {} succeeds, but is run again and again",
        ) {
            holds_for(who, |service| film.finding("loop", service).is_some())
        } else if let Some([who]) = blanks(
            sentence,
            "{} ends with two containers|{} end with two containers",
        ) {
            holds_for(who, |service| {
                // The volume of web is local, so only containers on one node share it.
                let has_volume = service == "web";
                shares_node_at_end(service).map(|it| it && has_volume)
                    == Some(shared_data.is_some())
            })
        } else if let Some([who, time]) = blanks(
            sentence,
            "{} has two containers for {}|{} have two containers for {}",
        ) {
            holds_for(who, |service| {
                twice_ns(service).is_some_and(|it| lasts(time, it))
                    && shares_node_at_end(service).is_none()
            })
        } else {
            let [who, running, wanted] = blanks(
                sentence,
                "{} ends with {}/{} replicas|{} end with {}/{} replicas",
            )?;
            holds_for(who, |service| {
                let slots = film.slots();
                let alive = slots
                    .iter()
                    .filter(|slot| slot.service == service)
                    .flat_map(|slot| end.wanted_tasks(slot.name))
                    .filter(|task| end.runs(task.id));
                // A task also counts if it answers although the managers have given it up.
                let last = film.uptime(service).series.last().unwrap();
                counts(running, last.available.max(alive.count() as u64))
                    && counts(wanted, last.desired)
            })
        },
    )
}

fn is_update_as_stated(service: &str, state: &str, film: &Film) -> bool {
    let found = film.run.swarm().kernel.store.service_by_name(service);
    let Some(status) = found.and_then(|it| it.update_status.as_ref()) else {
        return false;
    };

    match (
        blanks(state, "takes {}"),
        status.started_at.zip(status.completed_at),
    ) {
        (Some([time]), Some((from, until))) => lasts(time, until.since(from)),
        _ if state == "is counted as complete" => {
            status.state == UpdateState::Completed && has_failed_task(service, film)
        }
        _ if film.finding("update-stuck", service).is_some() => state == "is stuck",
        _ if matches!(
            status.state,
            UpdateState::Paused | UpdateState::RollbackPaused
        ) =>
        {
            state == "is paused"
        }
        _ => state == "has not ended" && status.completed_at.is_none(),
    }
}

/// Whether a release whose tasks fail has stayed, for the stated reason.
fn is_release_kept(service: &str, why: &str, film: &Film) -> bool {
    let state = match why {
        "the failure action is `pause`" => "is paused",
        "the new tasks fail only after the monitor period of 5s" => "is counted as complete",
        _ => return false,
    };
    is_update_as_stated(service, state, film) && has_failed_task(service, film)
}

/// Whether a task of a service has exited with an error of its own.
fn has_failed_task(service: &str, film: &Film) -> bool {
    let slots = film.slots();
    let of_service = slots.iter().filter(|slot| slot.service == service);
    of_service
        .flat_map(|slot| film.tasks_of(slot.name))
        .any(|task| task.status.err == "task: non-zero exit (1)")
}

/// Returns the worst that the plain report says of the data of a service.
pub(super) fn data_state(service: &str, film: &Film) -> &'static str {
    let causes = film.outcome.verdict.causes.iter();
    let losses: Vec<_> = causes
        .filter(|it| it.effect == EffectKind::Data && it.subject == service)
        .collect();
    if losses
        .iter()
        .any(|it| it.message.to_string().contains(" is gone"))
    {
        "lost"
    } else if !losses.is_empty() || film.finding("data-left-behind", service).is_some() {
        "left behind"
    } else {
        "kept"
    }
}

fn on_outages(sentence: &str, film: &Film) -> Option<bool> {
    let [who, state] = blanks(sentence, "{} is {}|{} are {}|{} stays {}|{} stay {}")?;
    if !holds_for(who, |service| film.end().services.contains_key(service)) {
        return None;
    }

    Some(holds_for(who, |service| {
        let uptime = film.uptime(service);
        let outage_count = uptime.outages.len() as u64;
        let ends_down = uptime
            .outages
            .last()
            .is_some_and(|it| it.until_ns.is_none());

        if let Some([time]) = blanks(state, "down for the last {}") {
            ends_down && lasts(time, uptime.down_ns)
        } else if let Some([time]) = blanks(state, "down for {}") {
            outage_count == 1 && !ends_down && lasts(time, uptime.down_ns)
        } else if let Some([count, time]) = blanks(
            state,
            "down {} times, {} in total|down {} times so far, {} in total",
        ) {
            counts(count, outage_count) && lasts(time, uptime.down_ns)
        } else if let Some([time]) = blanks(state, "down repeatedly, {} in total") {
            outage_count > 1 && lasts(time, uptime.down_ns)
        } else if let Some([time]) = blanks(state, "up only after {}") {
            outage_count == 0
                && uptime.has_delayed_start
                && uptime.startup_ns.is_some_and(|it| lasts(time, it))
        } else {
            match state {
                "up" => {
                    outage_count == 0 && uptime.startup_ns.is_some() && !uptime.has_delayed_start
                }
                "never up" => uptime.startup_ns.is_none(),
                "down" => ends_down,
                _ => false,
            }
        }
    }))
}
