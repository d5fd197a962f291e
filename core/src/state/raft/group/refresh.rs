//! Updates everything derived after a change: messages, connections, timers and events.

use super::{Group, ProcessState, RaftEvent, RaftNews, Seat, Surroundings};
use crate::base::kernel::Timer;
use crate::base::time::SimTime;
use crate::state::raft::{ELECTION_TICKS, Elections, MemberId, Payload, Role};

impl Group {
    /// Handles a change of the network.
    pub fn on_network(&mut self, surroundings: &mut Surroundings<'_, impl From<RaftEvent>>) {
        self.flush(surroundings);
    }

    /// Sends all pending messages and updates the derived state.
    pub(super) fn flush(&mut self, surroundings: &mut Surroundings<'_, impl From<RaftEvent>>) {
        self.refresh_connections(surroundings);
        loop {
            self.note_resets(surroundings);
            self.refresh_hearing(surroundings);
            self.send_all(surroundings);
            if !self.apply_all(surroundings) {
                break;
            }
            self.refresh_connections(surroundings);
        }
        self.refresh(surroundings);
    }

    fn send_all(&mut self, surroundings: &mut Surroundings<'_, impl From<RaftEvent>>) {
        let ids: Vec<MemberId> = self.seats.keys().copied().collect();
        for id in ids {
            let Some(seat) = self.seats.get_mut(&id) else {
                continue;
            };
            let host = seat.host;
            let runs = seat.process == ProcessState::Runs;

            for envelope in seat.member.take_outbox() {
                let Some(to) = self.seats.get(&envelope.to) else {
                    continue;
                };
                // Messages on a broken connection are lost; the next heartbeat makes up for them.
                if runs && self.is_up(id, envelope.to) {
                    let latency_ns = surroundings.network.latency_ns(host, to.host);
                    let event = RaftEvent::Arrives(Box::new(envelope));
                    surroundings.push(surroundings.now + latency_ns, event);
                }
            }
        }
    }

    /// Processes newly applied entries. Returns whether there were any, or a member was removed.
    fn apply_all(&mut self, surroundings: &mut Surroundings<'_, impl From<RaftEvent>>) -> bool {
        let mut has_applied = false;
        for (&id, seat) in &mut self.seats {
            let is_leader = seat.member.role == Role::Leader;
            for (_, payload) in seat.member.take_applied() {
                has_applied = true;
                match payload {
                    Payload::Add(member) if is_leader => self.news.push(RaftNews::Added(member)),
                    Payload::Write(number) if is_leader => {
                        self.news.push(RaftNews::Written(number));
                    }
                    Payload::Remove(member) if is_leader || member == id => {
                        self.removed.insert(member);
                    }
                    _ => {}
                }
            }
        }

        let has_dismissed = self.dismiss_removed(surroundings);
        has_dismissed || has_applied
    }

    /// Removes members that have learned of their removal, from their own log or from another
    /// member they contacted. Returns whether there were any.
    fn dismiss_removed(
        &mut self,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) -> bool {
        let has_learned = |id: &MemberId| {
            let seat = self.seats.get(id);
            seat.is_some_and(|seat| {
                seat.process == ProcessState::Runs
                    && (self.informed_of_removal.contains(id) || !seat.member.voters.contains(id))
            })
        };
        let dismissed: Vec<MemberId> = self.removed.iter().copied().filter(has_learned).collect();

        for &id in &dismissed {
            if let Some(mut seat) = self.seats.remove(&id) {
                surroundings.cancel(&mut seat.election_timer);
                surroundings.cancel(&mut seat.quorum_timer);
                surroundings.cancel(&mut seat.heartbeat_timer);
                if seat.is_announced {
                    self.news.push(RaftNews::LeadsNoLonger(id));
                }
                self.news.push(RaftNews::Removed(id, seat.host));
            }
        }
        !dismissed.is_empty()
    }

    /// Resets the election timeout of members whose role or term changed.
    fn note_resets(&mut self, surroundings: &mut Surroundings<'_, impl From<RaftEvent>>) {
        for (&id, seat) in &mut self.seats {
            if seat.member.take_reset() {
                if seat.member.role == Role::Candidate {
                    self.news.push(RaftNews::Campaigns(id));
                }
                seat.timeout_ticks = surroundings.timeout_ticks(seat.host, None);
                seat.timeout_started_at = surroundings.now;
                seat.leads_since = surroundings.now;
                seat.answered_at.clear();
                seat.contacts.clear();
            }
        }
    }

    /// Chooses the election timeouts again that have had no effect yet: those of members which lead
    /// or hear a leader. Without `draws`, only an override changes a timeout.
    pub(crate) fn choose_timeouts_again(
        &mut self,
        draws: bool,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        for seat in self.seats.values_mut() {
            if seat.heard_leader.is_some() || seat.is_announced {
                let kept = (!draws).then_some(seat.timeout_ticks);
                seat.timeout_ticks = surroundings.timeout_ticks(seat.host, kept);
            }
        }
    }

    /// The leader whose heartbeats a member currently receives.
    fn heard_by(&self, id: MemberId) -> Option<MemberId> {
        let seat = self.seats.get(&id)?;
        let leader = seat.member.leader.filter(|&leader| leader != id)?;
        let leader_seat = self.seats.get(&leader)?;
        let is_heard = seat.process == ProcessState::Runs
            && leader_seat.is_running_leader()
            && leader_seat.member.term == seat.member.term
            && leader_seat.member.progress.contains_key(&id)
            && self.is_proven(leader, id);
        is_heard.then_some(leader)
    }

    /// Updates which leader each member hears, and then which members answer each leader.
    fn refresh_hearing(&mut self, surroundings: &Surroundings<'_, impl From<RaftEvent>>) {
        let ids: Vec<MemberId> = self.seats.keys().copied().collect();
        for &id in &ids {
            self.refresh_heard_leader(id, surroundings);
        }

        for &id in &ids {
            self.refresh_contacts(id, &ids, surroundings);
        }
    }

    fn refresh_heard_leader(
        &mut self,
        id: MemberId,
        surroundings: &Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let Some(seat) = self.seats.get(&id) else {
            return;
        };
        let heard = self.heard_by(id);
        if seat.heard_leader == heard {
            return;
        }

        // The election timeout starts at the last message from the leader that was heard so far.
        let mut started_at = seat.timeout_started_at;
        if let Some(leader) = seat.heard_leader.and_then(|id| self.seats.get(&id)) {
            let delay_ns = surroundings.network.extra_ns(leader.host, seat.host);
            started_at = started_at.max(leader.last_sent_at(surroundings.now) + delay_ns);
        }

        if let Some(seat) = self.seats.get_mut(&id) {
            seat.timeout_started_at = started_at;
            seat.heard_leader = heard;
        }
    }

    /// Updates which of the members `ids` answer the member `id`. Only a leader has such contacts.
    fn refresh_contacts(
        &mut self,
        id: MemberId,
        ids: &[MemberId],
        surroundings: &Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let Some(host) = self.seats.get(&id).map(|seat| seat.host) else {
            return;
        };

        // A follower answers if it hears this leader, and its own connection back is up and has
        // delivered a message.
        let answers = |other: &MemberId| {
            let follower = self.seats.get(other);
            follower.is_some_and(|it| it.heard_leader == Some(id)) && self.is_proven(*other, id)
        };
        let answering: Vec<MemberId> = ids.iter().copied().filter(answers).collect();

        let has_slow_link = |other: &MemberId| {
            let follower = self.seats.get(other);
            follower.is_some_and(|it| surroundings.network.is_slow(host, it.host))
        };
        let slow_contacts = answering.iter().copied().filter(has_slow_link).collect();

        let Some(seat) = self.seats.get_mut(&id) else {
            return;
        };
        if seat.member.role == Role::Leader {
            seat.slow_contacts = slow_contacts;
            seat.replace_contacts(answering, surroundings.now);
        } else {
            seat.contacts.clear();
            seat.slow_contacts.clear();
        }
    }

    /// The followers that a leader can reach but that are not fully up to date. Only for them
    /// heartbeats are real events.
    pub(super) fn outdated_followers(&self, leader: MemberId) -> Vec<MemberId> {
        let Some(seat) = self.seats.get(&leader) else {
            return Vec::new();
        };

        let is_outdated = |&id: &MemberId| {
            let Some(follower) = self.seats.get(&id) else {
                return false;
            };
            let is_up_to_date = seat.hears_from(id)
                && seat.is_in_sync_with(id)
                && follower.member.commit == seat.member.commit;
            !is_up_to_date && self.is_up(leader, id)
        };
        let followers = seat.member.progress.keys().copied();
        followers.filter(is_outdated).collect()
    }

    /// Updates timers and leadership announcements.
    pub(super) fn refresh(&mut self, surroundings: &mut Surroundings<'_, impl From<RaftEvent>>) {
        self.note_resets(surroundings);
        self.refresh_hearing(surroundings);
        self.refresh_heartbeat_timers(surroundings);

        for (&id, seat) in &mut self.seats {
            let campaign_at = seat.next_campaign_at(surroundings.elections.as_ref());
            set_timer(
                surroundings,
                &mut seat.election_timer,
                campaign_at,
                RaftEvent::Silence(id),
            );

            let check_at = seat.next_quorum_check_at(surroundings.now);
            set_timer(
                surroundings,
                &mut seat.quorum_timer,
                check_at,
                RaftEvent::CheckQuorum(id),
            );

            seat.refresh_leaderless_since(surroundings.now);
        }

        self.announce_leaders();
    }

    /// Schedules a heartbeat at the next tick of each leader that has outdated followers.
    fn refresh_heartbeat_timers(
        &mut self,
        surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    ) {
        let ids: Vec<MemberId> = self.seats.keys().copied().collect();
        for id in ids {
            let has_outdated = !self.outdated_followers(id).is_empty();
            if let Some(seat) = self.seats.get_mut(&id) {
                let is_needed = has_outdated && seat.is_running_leader();
                let at = is_needed.then(|| seat.ticks.nth_after(surroundings.now, 1));
                set_timer(
                    surroundings,
                    &mut seat.heartbeat_timer,
                    at,
                    RaftEvent::Beat(id),
                );
            }
        }
    }

    /// Tells the swarm which members have begun or ceased to lead.
    fn announce_leaders(&mut self) {
        for (&id, seat) in &mut self.seats {
            // Removed members never lead the swarm, even if they can form a majority among
            // themselves.
            let is_leading = seat.process != ProcessState::Gone
                && seat.member.is_established()
                && !self.removed.contains(&id);
            if is_leading == seat.is_announced {
                continue;
            }

            seat.is_announced = is_leading;
            if is_leading {
                seat.lead_count += 1;
                self.news.push(RaftNews::Leads(id));
            } else {
                self.news.push(RaftNews::LeadsNoLonger(id));
            }
        }
    }
}

impl Seat {
    /// Sets the members that answer a leader. Those that it loses have answered its last heartbeat.
    fn replace_contacts(&mut self, answering: Vec<MemberId>, now: SimTime) {
        let beat_at = self.last_sent_at(now);
        let lost: Vec<MemberId> = self
            .contacts
            .iter()
            .copied()
            .filter(|other| !answering.contains(other))
            .collect();
        for other in lost {
            self.contacts.remove(&other);
            self.answered_at.insert(other, beat_at);
            self.member.lose_sync(other);
        }

        self.contacts.extend(answering);
    }

    /// Returns when the election timeout ends, if this member is waiting for a leader. The
    /// elections of a recording take precedence over the timeout that was drawn.
    fn next_campaign_at(&self, elections: Option<&Elections<'_>>) -> Option<SimTime> {
        let waits_for_leader = self.process == ProcessState::Runs
            && self.member.role != Role::Leader
            && self.heard_leader.is_none()
            && self.member.voters.contains(&self.member.id);
        if !waits_for_leader {
            return None;
        }

        let after = |ticks| self.ticks.nth_after(self.timeout_started_at, ticks);
        let recorded = elections.and_then(|elections| {
            let earliest = after(ELECTION_TICKS);
            let latest = after(2 * ELECTION_TICKS - 1);
            elections.campaign_at(self.host, earliest, latest)
        });
        Some(recorded.unwrap_or_else(|| after(self.timeout_ticks)))
    }

    /// Returns when a leader next checks its quorum. While a majority answers, the check would
    /// pass, so it needs no event.
    fn next_quorum_check_at(&self, now: SimTime) -> Option<SimTime> {
        if !self.is_running_leader() || self.member.is_majority(self.contacts.len() + 1) {
            return None;
        }
        let elapsed_ticks = self.ticks.count(self.leads_since, now);
        let check_tick = (elapsed_ticks / ELECTION_TICKS + 1) * ELECTION_TICKS;
        Some(self.ticks.nth_after(self.leads_since, check_tick))
    }

    fn refresh_leaderless_since(&mut self, now: SimTime) {
        if self.process != ProcessState::Runs {
            return;
        }
        if self.member.leader.is_some() {
            self.leaderless_since = None;
        } else {
            self.leaderless_since.get_or_insert(now);
        }
    }
}

/// Sets a timer to a time, or cancels it.
fn set_timer(
    surroundings: &mut Surroundings<'_, impl From<RaftEvent>>,
    timer: &mut Option<Timer>,
    at: Option<SimTime>,
    event: RaftEvent,
) {
    let Some(at) = at else {
        return surroundings.cancel(timer);
    };
    let at = at.max(surroundings.now);
    if timer.is_none_or(|timer| timer.at() != at) {
        surroundings.cancel(timer);
        *timer = Some(surroundings.push(at, event));
    }
}
