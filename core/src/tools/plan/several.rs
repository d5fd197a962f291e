//! Orders several stacks for deployment, and merges their plans.

use super::{Deployment, DeploymentPlan, PlanEvent};
use crate::base::collections::StableSort as _;
use crate::shell::HostShells;

impl Deployment {
    /// Sorts stacks by name, but puts each after the stacks whose networks it uses. Which tasks fit
    /// depends on the order of deployment, and the result must not depend on the order of
    /// arguments.
    pub(crate) fn in_order(stacks: &[Self], client: &HostShells) -> Vec<Self> {
        let mut left: Vec<_> = stacks.iter().map(|it| (it, it.networks(client))).collect();
        left.order_by(|(a, _), (b, _)| (&a.stack, &a.files).cmp(&(&b.stack, &b.files)));
        let mut ordered = Vec::new();
        while !left.is_empty() {
            let is_to_come = |name: &String| left.iter().any(|(_, (own, _))| own.contains(name));
            let next = left
                .iter()
                .position(|(_, (_, external))| !external.iter().any(is_to_come));
            ordered.push(left.remove(next.unwrap_or(0)).0.clone());
        }
        ordered
    }
}

impl DeploymentPlan {
    /// Merges this plan with the plan of a deployment that begins once this one has settled.
    pub(crate) fn followed_by(mut self, mut next: Self) -> Self {
        let begin_ns = self.settled_after_ns.unwrap_or(super::WATCH_NS);
        let later = next.timeline.into_iter().map(|it| PlanEvent {
            after_ns: begin_ns + it.after_ns,
            ..it
        });
        next.risks
            .retain(|it| !self.risks.iter().any(|known| known.is_same(it)));
        self.risks.append(&mut next.risks);
        super::risks::sort(&mut self.risks);
        self.verdict.join(next.verdict);
        next.warnings.retain(|it| !self.warnings.contains(it));
        Self {
            schema_version: self.schema_version,
            stack: format!("{}, {}", self.stack, next.stack),
            files: [self.files, next.files].concat(),
            assumed: [self.assumed, next.assumed].concat(),
            refusal: next.refusal,
            refused_at: next.refused_at,
            places: self.places.into_iter().chain(next.places).collect(),
            warnings: [self.warnings, next.warnings].concat(),
            changes: [self.changes, next.changes].concat(),
            undescribed_images: [self.undescribed_images, next.undescribed_images].concat(),
            unlisted: [self.unlisted, next.unlisted].concat(),
            reruns: [self.reruns, next.reruns].concat(),
            settled_after_ns: self
                .settled_after_ns
                .zip(next.settled_after_ns)
                .map(|(a, b)| a + b),
            timeline: self.timeline.into_iter().chain(later).collect(),
            interruptions: [self.interruptions, next.interruptions].concat(),
            routes: [self.routes, next.routes].concat(),
            cut_routes: [self.cut_routes, next.cut_routes].concat(),
            unplaced: [self.unplaced, next.unplaced].concat(),
            short: [self.short, next.short].concat(),
            starting: [self.starting, next.starting].concat(),
            guessed_placement: self.guessed_placement,
            risks: self.risks,
            picture: next.picture,
            reserves: next.reserves,
            losses: next.losses,
            unknown: [self.unknown, next.unknown].concat(),
            verdict: self.verdict,
        }
    }
}
