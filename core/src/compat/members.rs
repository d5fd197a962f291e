//! The former names of methods and variants.

use crate::base::kernel::{History, World};
use crate::docker::http::Request;
use crate::shell::syntax::ListOperator;

#[doc(hidden)]
#[expect(non_upper_case_globals, reason = "they were variants")]
impl ListOperator {
    #[deprecated(note = "use `And`")]
    pub const IfWell: Self = Self::And;
    #[deprecated(note = "use `Or`")]
    pub const IfNot: Self = Self::Or;
}

#[doc(hidden)]
impl<W: World> History<W> {
    #[deprecated(note = "use `without_snapshots`")]
    pub fn straight(world: W) -> Self {
        Self::without_snapshots(world)
    }
}

#[doc(hidden)]
impl Request {
    #[deprecated(note = "use `is_read_only`")]
    pub fn is_question(&self) -> bool {
        self.is_read_only()
    }
}
