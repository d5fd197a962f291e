//! Former methods, variants and traits.

use crate::base::ids::NodeId;
use crate::base::kernel::{History, World};
use crate::base::yaml::NodeRef;
use crate::docker::http::Request;
use crate::manager::dispatcher::Dispatcher;
use crate::manager::scheduler::explain::remedy::Remedy;
use crate::shell::syntax::ListOperator;
use crate::state::context::{Context, Event};
use crate::state::raft::{Entry, Group, Member, MemberId, Surroundings};

#[expect(non_upper_case_globals, reason = "they were variants")]
impl ListOperator {
    #[deprecated(note = "use `And`")]
    pub const IfWell: Self = Self::And;
    #[deprecated(note = "use `Or`")]
    pub const IfNot: Self = Self::Or;
}

impl<W: World> History<W> {
    #[deprecated(note = "use `without_snapshots`")]
    pub fn straight(world: W) -> Self {
        Self::without_snapshots(world)
    }
}

impl Request {
    #[deprecated(note = "use `is_read_only`")]
    pub fn is_question(&self) -> bool {
        self.is_read_only()
    }
}

impl Dispatcher {
    #[deprecated(note = "use `on_orphan_timeout`")]
    pub fn on_lost_for_good(&mut self, context: &mut Context, node: NodeId) {
        self.on_orphan_timeout(context, node);
    }
}

impl Group {
    #[deprecated(note = "use `force_new_cluster`")]
    pub fn begin_anew(&mut self, host: NodeId, around: &mut Surroundings<'_, Event>) {
        self.force_new_cluster(host, around);
    }
}

impl Member {
    #[deprecated(note = "use `send_new_entries`")]
    pub fn send_news(&mut self, follower: MemberId) {
        self.send_new_entries(follower);
    }

    #[deprecated(note = "use `note_in_sync`")]
    pub fn note_in_step(&mut self, follower: MemberId) {
        self.note_in_sync(follower);
    }

    #[deprecated(note = "use `lose_sync`")]
    pub fn lose_step(&mut self, follower: MemberId) {
        self.lose_sync(follower);
    }

    #[deprecated(note = "use `has_messages`")]
    pub fn has_mail(&self) -> bool {
        self.has_messages()
    }

    #[deprecated(note = "use `follow_in_sync`")]
    pub fn follow_in_step(&mut self, entry: Entry) {
        self.follow_in_sync(entry);
    }
}

impl NodeRef<'_> {
    #[deprecated(note = "use `entries`")]
    pub fn is_mapping(self) -> bool {
        self.is_map()
    }
}

impl std::fmt::Display for Remedy {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.message().fmt(f)
    }
}
