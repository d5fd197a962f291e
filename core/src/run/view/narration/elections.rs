//! Collects the campaigns of a run with their votes.

use serde::Serialize;

use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::run::moments::{MomentEvent, RunMoments};

/// The votes that a candidate has received so far.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct VoteTally {
    /// The number of the candidate's node.
    pub candidate: u32,
    /// The numbers of the nodes whose votes it has, beginning with its own.
    pub voters: Vec<u32>,
    /// The number of votes that make a majority.
    pub needed: usize,
    /// The number of managers, whether they run or not.
    pub manager_count: usize,
}

pub(super) struct PastVote {
    pub(super) at: SimTime,
    pub(super) voter: NodeId,
    pub(super) is_granted: bool,
}

/// One attempt of a manager to become the leader.
pub(super) struct PastCampaign<'s> {
    pub(super) at: SimTime,
    pub(super) candidate: NodeId,
    term: u64,
    /// The nodes of the managers that the candidate has asked.
    pub(super) others: &'s [NodeId],
    pub(super) votes: Vec<PastVote>,
    pub(super) won_at: Option<SimTime>,
    /// Whether the candidate has already campaigned since the leader last changed.
    is_retry: bool,
}

impl<'s> PastCampaign<'s> {
    /// Returns the campaigns in order of time.
    pub(super) fn list(moments: &RunMoments<'s>) -> Vec<Self> {
        let mut campaigns = Vec::<Self>::new();
        // The number of campaigns before the last change of the leader.
        let mut settled_count = 0;

        for moment in moments.list() {
            let at = moment.at;
            match moment.event {
                MomentEvent::Campaign {
                    candidate,
                    term,
                    others,
                } => {
                    let unsettled = &campaigns[settled_count..];
                    let is_retry = unsettled.iter().rev().any(|it| it.candidate == candidate);
                    campaigns.push(Self {
                        at,
                        candidate,
                        term,
                        others,
                        votes: Vec::new(),
                        won_at: None,
                        is_retry,
                    });
                }
                MomentEvent::Vote {
                    candidate,
                    term,
                    voter,
                    is_granted,
                } => {
                    let vote = PastVote {
                        at,
                        voter,
                        is_granted,
                    };
                    Self::note_vote(&mut campaigns, candidate, term, vote);
                }
                MomentEvent::Leader(Some(leader)) => {
                    Self::note_victory(&mut campaigns, leader, at);
                    settled_count = campaigns.len();
                }
                _ => {}
            }
        }
        campaigns
    }

    /// Adds a vote to the campaign that has asked for it, which need not be the candidate's last.
    fn note_vote(campaigns: &mut [Self], candidate: NodeId, term: u64, vote: PastVote) {
        let campaign = campaigns
            .iter_mut()
            .rfind(|it| it.candidate == candidate && it.term == term);
        if let Some(campaign) = campaign {
            campaign.votes.push(vote);
        }
    }

    /// Marks the last campaign of a new leader as won, if it has a majority. It may have none,
    /// since `--force-new-cluster` makes a leader of a manager whose campaigns have all failed.
    fn note_victory(campaigns: &mut [Self], leader: NodeId, at: SimTime) {
        if let Some(campaign) = campaigns.iter_mut().rfind(|it| it.candidate == leader)
            && campaign.tally(at).is_majority()
        {
            campaign.won_at.get_or_insert(at);
        }
    }

    /// Whether the narrator stops at this campaign. A manager without a majority campaigns for
    /// ever, and only its first attempt is worth a mention.
    pub(super) const fn is_narrated(&self) -> bool {
        !self.is_retry || self.won_at.is_some()
    }

    pub(super) fn tally(&self, at: SimTime) -> VoteTally {
        let granted = self.votes.iter().filter(|it| it.is_granted && it.at <= at);
        let voters = std::iter::once(self.candidate).chain(granted.map(|it| it.voter));
        let manager_count = self.others.len() + 1;
        VoteTally {
            candidate: self.candidate.0,
            voters: voters.map(|it| it.0).collect(),
            needed: manager_count / 2 + 1,
            manager_count,
        }
    }
}

impl VoteTally {
    const fn is_majority(&self) -> bool {
        self.voters.len() >= self.needed
    }
}
