//! Properties of placement: the expectations of a scenario file, without YAML.

use std::ops::{Bound, RangeBounds};
use std::time::Duration;

use super::session::nanoseconds;
use crate::base::diagnostic::Span;
use crate::base::yaml::ScalarPlace;
use crate::run::scenario::{
    Claim, Count, Expectation, PlacementClaim, ServiceClaim, Translated, When,
};

/// Something that should be true of the serving tasks of a service. Where a function takes `per`, that is `"node"`
/// or the key of a label.
#[derive(Clone, Debug)]
pub struct Property(Claim);

impl Property {
    /// So many tasks serve: `Property::serving("web", 1..)`. The lower bound counts the healthy tasks that could answer a
    /// new connection, and the upper bound every container that runs and is healthy.
    pub fn serving(service: &str, count: impl RangeBounds<u64>) -> Self {
        Self(Claim::Service(ServiceClaim {
            service: service.to_owned(),
            serving: Some(count_of(&count)),
            ..ServiceClaim::default()
        }))
    }

    /// So many serve on each node, or in each zone, that has one or could take one.
    pub fn serving_per(service: &str, per: &str, count: impl RangeBounds<u64>) -> Self {
        Self(Claim::Placement(PlacementClaim {
            serving: Some(count_of(&count)),
            ..placement(service, per)
        }))
    }

    /// So many nodes or zones have a task.
    pub fn distinct(service: &str, per: &str, count: impl RangeBounds<u64>) -> Self {
        Self(Claim::Placement(PlacementClaim {
            distinct: Some(count_of(&count)),
            ..placement(service, per)
        }))
    }

    /// Wherever the service has a task, the other has one.
    pub fn together(service: &str, other: &str, per: &str) -> Self {
        Self(Claim::Placement(PlacementClaim {
            together_with: Some(other.to_owned()),
            ..placement(service, per)
        }))
    }

    /// Wherever the service has a task, the other has none.
    pub fn apart(service: &str, other: &str, per: &str) -> Self {
        Self(Claim::Placement(PlacementClaim {
            apart_from: Some(other.to_owned()),
            ..placement(service, per)
        }))
    }

    /// Under [`Lab::always`](super::Lab::always), it may be false for so long at a stretch.
    #[must_use]
    pub fn tolerate(self, duration: Duration) -> Self {
        Self(self.0.strict().clone().tolerating(nanoseconds(duration)))
    }

    pub(super) fn expectation(&self, when: When) -> Expectation {
        let claim = if when == When::End {
            self.0.strict()
        } else {
            &self.0
        };
        Expectation {
            when,
            claim: claim.clone(),
            why: None,
            translations: Translated::default(),
            goal: Translated::default(),
            span: Span::default(),
            place: ScalarPlace::default(),
        }
    }
}

impl From<Claim> for Property {
    /// Any other claim of a scenario.
    fn from(claim: Claim) -> Self {
        Self(claim)
    }
}

fn placement(service: &str, per: &str) -> PlacementClaim {
    PlacementClaim {
        service: service.to_owned(),
        label: (per != "node").then(|| per.to_owned()),
        ..PlacementClaim::default()
    }
}

fn count_of(range: &impl RangeBounds<u64>) -> Count {
    let limit = |bound: Bound<&u64>, inwards| match bound {
        Bound::Included(&it) => Some(it),
        Bound::Excluded(it) => Some(it.saturating_add_signed(inwards)),
        Bound::Unbounded => None,
    };
    Count::Between {
        at_least: limit(range.start_bound(), 1),
        at_most: limit(range.end_bound(), -1),
    }
}
