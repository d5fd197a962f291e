//! Updates everything derived after a change: messages, connections, timers and events.

use super::{Group, ProcessState, RaftEvent, RaftNews, Surroundings};
use crate::base::kernel::Timer;
use crate::base::time::SimTime;
use crate::state::raft::{ELECTION_TICKS, MemberId, Payload, Role};

impl Group {
    /// Handles a change of the network.
    pub fn on_network(&mut self, around: &mut Surroundings<'_, impl From<RaftEvent>>) {
        self.flush(around);
    }

    /// Sends all pending messages and updates the derived state.
    pub(super) fn flush(&mut self, around: &mut Surroundings<'_, impl From<RaftEvent>>) {
        self.refresh_connections(around);
        loop {
            self.note_resets(around);
            self.refresh_hearing(around);
            self.send_all(around);
            if !self.apply_all(around) {
                break;
            }
            self.refresh_connections(around);
        }
        self.refresh(around);
    }

    fn send_all(&mut self, around: &mut Surroundings<'_, impl From<RaftEvent>>) {
        let ids: Vec<MemberId> = self.seats.keys().copied().collect();
        for id in ids {
            let Some(seat) = self.seats.get_mut(&id) else {
                continue;
            };
            let (host, runs) = (seat.host, seat.process == ProcessState::Runs);
            for envelope in seat.member.take_outbox() {
                let Some(to) = self.seats.get(&envelope.to) else {
                    continue;
                };
                // Messages on a broken connection are lost; the next heartbeat makes up for them.
                if runs && self.is_up(id, envelope.to) {
                    let latency_ns = around.network.latency_ns(host, to.host);
                    let event = RaftEvent::Arrives(Box::new(envelope));
                    around.push(around.now + latency_ns, event);
                }
            }
        }
    }

    /// Processes newly applied entries. Returns whether there were any, or a member was removed.
    fn apply_all(&mut self, around: &mut Surroundings<'_, impl From<RaftEvent>>) -> bool {
        let mut applied = Vec::new();
        for (&id, seat) in &mut self.seats {
            let is_leader = seat.member.role == Role::Leader;
            let said = seat.member.take_applied();
            applied.extend(
                said.into_iter()
                    .map(|(_, payload)| (id, is_leader, payload)),
            );
        }
        let has_more = !applied.is_empty();
        for (id, is_leader, payload) in applied {
            match payload {
                Payload::Add(member) if is_leader => self.news.push(RaftNews::Added(member)),
                Payload::Write(number) if is_leader => self.news.push(RaftNews::Written(number)),
                Payload::Remove(member) if is_leader || member == id => {
                    self.removed.insert(member);
                }
                _ => {}
            }
        }
        self.dismiss_removed(around) || has_more
    }

    /// Removes members that have learned of their removal, from their own log or from another
    /// member they contacted. Returns whether there were any.
    fn dismiss_removed(&mut self, around: &mut Surroundings<'_, impl From<RaftEvent>>) -> bool {
        let knows = |id: &MemberId| {
            let seat = self.seats.get(id);
            seat.is_some_and(|seat| {
                seat.process == ProcessState::Runs
                    && (self.told.contains(id) || !seat.member.voters.contains(id))
            })
        };
        let dismissed: Vec<MemberId> = self.removed.iter().copied().filter(knows).collect();
        for &id in &dismissed {
            if let Some(mut seat) = self.seats.remove(&id) {
                around.cancel(&mut seat.election);
                around.cancel(&mut seat.check);
                around.cancel(&mut seat.beat);
                if seat.is_announced {
                    self.news.push(RaftNews::LeadsNoLonger(id));
                }
                self.news.push(RaftNews::Removed(id, seat.host));
            }
        }
        !dismissed.is_empty()
    }

    /// Resets the election timeout of members whose role or term changed.
    fn note_resets(&mut self, around: &mut Surroundings<'_, impl From<RaftEvent>>) {
        for (&id, seat) in &mut self.seats {
            if seat.member.take_reset() {
                if seat.member.role == Role::Candidate {
                    self.news.push(RaftNews::Campaigns(id));
                }
                seat.timeout_ticks = around.timeout_ticks(seat.host, None);
                seat.counts_from = around.now;
                seat.leads_since = around.now;
                seat.answered_at.clear();
                seat.contacts.clear();
            }
        }
    }

    /// Chooses the election timeouts again that have had no effect yet: those of members which lead
    /// or hear a leader.
    pub(crate) fn choose_timeouts_again(
        &mut self,
        draws: bool,
        around: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        for seat in self.seats.values_mut() {
            if seat.hears.is_some() || seat.is_announced {
                let kept = (!draws).then_some(seat.timeout_ticks);
                seat.timeout_ticks = around.timeout_ticks(seat.host, kept);
            }
        }
    }

    /// The leader whose heartbeats a member currently receives.
    fn heard_by(&self, id: MemberId) -> Option<MemberId> {
        let seat = self.seats.get(&id)?;
        let leader = seat.member.leader.filter(|&leader| leader != id)?;
        let of_leader = &self.seats.get(&leader)?;
        let is_heard = seat.process == ProcessState::Runs
            && of_leader.process == ProcessState::Runs
            && of_leader.member.role == Role::Leader
            && of_leader.member.term == seat.member.term
            && of_leader.member.progress.contains_key(&id)
            && self.is_proven(leader, id);
        is_heard.then_some(leader)
    }

    fn refresh_hearing(&mut self, around: &Surroundings<'_, impl From<RaftEvent>>) {
        let ids: Vec<MemberId> = self.seats.keys().copied().collect();
        for &id in &ids {
            let heard = self.heard_by(id);
            let before = self.seats.get(&id).and_then(|seat| seat.hears);
            if before == heard {
                continue;
            }
            // The election timeout starts at the last message it received.
            let leader = before.and_then(|leader| self.seats.get(&leader));
            let beat_at = leader.map(|leader| {
                let sent_at = leader.ticks.last_at(around.now).max(leader.wrote_at);
                let host = self.seats.get(&id).map_or(leader.host, |seat| seat.host);
                sent_at + around.network.extra_ns(leader.host, host)
            });
            if let Some(seat) = self.seats.get_mut(&id) {
                seat.counts_from = seat.counts_from.max(beat_at.unwrap_or(SimTime::ZERO));
                seat.hears = heard;
            }
        }
        for &id in &ids {
            self.refresh_contacts(id, &ids, around);
        }
    }

    fn refresh_contacts(
        &mut self,
        id: MemberId,
        ids: &[MemberId],
        around: &Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let answers = |other: &MemberId| {
            let seat = self.seats.get(other);
            seat.is_some_and(|seat| seat.hears == Some(id)) && self.is_proven(*other, id)
        };
        let answering: Vec<MemberId> = ids.iter().copied().filter(answers).collect();
        let is_far = |other: &MemberId| {
            let hosts = self.seats.get(&id).zip(self.seats.get(other));
            hosts.is_some_and(|(a, b)| around.network.is_slow(a.host, b.host))
        };
        let far = answering.iter().copied().filter(is_far).collect();
        let Some(seat) = self.seats.get_mut(&id) else {
            return;
        };
        if seat.member.role != Role::Leader {
            seat.contacts.clear();
            seat.far.clear();
            return;
        }
        seat.far = far;
        let beat_at = seat.ticks.last_at(around.now).max(seat.wrote_at);
        let lost: Vec<MemberId> = seat
            .contacts
            .iter()
            .copied()
            .filter(|other| !answering.contains(other))
            .collect();
        for other in lost {
            seat.contacts.remove(&other);
            seat.answered_at.insert(other, beat_at);
            seat.member.lose_sync(other);
        }
        seat.contacts.extend(answering);
    }

    /// The followers that a leader can reach but that are not fully up to date. Only for them
    /// heartbeats are real events.
    pub(super) fn outdated_followers(&self, leader: MemberId) -> Vec<MemberId> {
        let Some(seat) = self.seats.get(&leader) else {
            return Vec::new();
        };
        let lags = |other: &MemberId| {
            let progress = seat.member.progress.get(other);
            let commit = self.seats.get(other).map(|seat| seat.member.commit);
            self.is_up(leader, *other)
                && commit.is_some()
                && !(seat.contacts.contains(other)
                    && progress.is_some_and(|progress| progress.is_in_sync)
                    && commit == Some(seat.member.commit))
        };
        let others = seat.member.progress.keys().copied();
        others.filter(lags).collect()
    }

    /// Updates timers and leadership announcements.
    pub(super) fn refresh(&mut self, around: &mut Surroundings<'_, impl From<RaftEvent>>) {
        self.note_resets(around);
        self.refresh_hearing(around);
        let ids: Vec<MemberId> = self.seats.keys().copied().collect();
        for id in ids {
            let is_needed = !self.outdated_followers(id).is_empty();
            if let Some(seat) = self.seats.get_mut(&id) {
                let leads = seat.process == ProcessState::Runs && seat.member.role == Role::Leader;
                let at = seat.ticks.nth_after(around.now, 1);
                let at = (is_needed && leads).then_some(at);
                set(around, &mut seat.beat, at, RaftEvent::Beat(id));
            }
        }
        for (&id, seat) in &mut self.seats {
            let runs = seat.process == ProcessState::Runs;
            let is_leader = runs && seat.member.role == Role::Leader;
            let waits =
                runs && !is_leader && seat.hears.is_none() && seat.member.voters.contains(&id);
            let after = |ticks| seat.ticks.nth_after(seat.counts_from, ticks);
            let recorded = around.elections.filter(|_| waits).and_then(|elections| {
                let range = [after(ELECTION_TICKS), after(2 * ELECTION_TICKS - 1)];
                elections.campaign_at(seat.host, range)
            });
            let silence_at = recorded.unwrap_or_else(|| after(seat.timeout_ticks));
            let event = RaftEvent::Silence(id);
            set(
                around,
                &mut seat.election,
                waits.then_some(silence_at),
                event,
            );

            let has_majority = seat.member.is_majority(seat.contacts.len() + 1);
            let check_at = (is_leader && !has_majority).then(|| {
                let counted = seat.ticks.count(seat.leads_since, around.now);
                let next = (counted / ELECTION_TICKS + 1) * ELECTION_TICKS;
                seat.ticks.nth_after(seat.leads_since, next)
            });
            set(
                around,
                &mut seat.check,
                check_at,
                RaftEvent::CheckQuorum(id),
            );

            match (runs, seat.member.leader) {
                (true, None) => {
                    seat.leaderless_since.get_or_insert(around.now);
                }
                (true, Some(_)) => seat.leaderless_since = None,
                (false, _) => {}
            }
            // Removed members never lead the swarm, even if they can form a majority among
            // themselves.
            let is_leading = seat.process != ProcessState::Gone
                && seat.member.is_established()
                && !self.removed.contains(&id);
            if is_leading != seat.is_announced {
                seat.is_announced = is_leading;
                seat.lead_count += u32::from(is_leading);
                self.news.push(if is_leading {
                    RaftNews::Leads(id)
                } else {
                    RaftNews::LeadsNoLonger(id)
                });
            }
        }
    }
}

/// Sets a timer to a time, or cancels it.
fn set(
    around: &mut Surroundings<'_, impl From<RaftEvent>>,
    timer: &mut Option<Timer>,
    at: Option<SimTime>,
    event: RaftEvent,
) {
    let Some(at) = at else {
        return around.cancel(timer);
    };
    let at = at.max(around.now);
    if timer.is_none_or(|timer| timer.at() != at) {
        around.cancel(timer);
        *timer = Some(around.push(at, event));
    }
}
