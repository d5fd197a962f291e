//! Orders several stacks for deployment, and merges their plans.

use super::{Deployment, DeploymentPlan, PlanEvent};
use crate::base::collections::StableSort as _;
use crate::shell::HostShells;

/// A stack that has no place in the order of deployment yet.
struct UnorderedStack<'s> {
    deployment: &'s Deployment,
    created_networks: Vec<String>,
    external_networks: Vec<String>,
}

impl Deployment {
    /// Sorts stacks by name, but puts each after the stacks whose networks it uses. Which tasks fit
    /// depends on the order of deployment, and the result must not depend on the order of
    /// arguments.
    pub(crate) fn in_order(stacks: &[Self], client: &HostShells) -> Vec<Self> {
        let mut remaining = Vec::new();
        for deployment in stacks {
            let networks = deployment.networks(client);
            remaining.push(UnorderedStack {
                deployment,
                created_networks: networks.created,
                external_networks: networks.external,
            });
        }
        remaining.order_by_key(|it| (&it.deployment.stack, &it.deployment.files));

        let mut ordered = Vec::new();
        while !remaining.is_empty() {
            let is_to_come = |network: &String| {
                remaining
                    .iter()
                    .any(|stack| stack.created_networks.contains(network))
            };
            // If the stacks wait for each other, the first one goes ahead.
            let next = remaining
                .iter()
                .position(|stack| !stack.external_networks.iter().any(is_to_come))
                .unwrap_or(0);
            ordered.push(remaining.remove(next).deployment.clone());
        }
        ordered
    }
}

impl DeploymentPlan {
    /// Merges this plan with the plan of a deployment that begins once this one has settled.
    pub(crate) fn followed_by(mut self, mut next: Self) -> Self {
        // A deployment that does not settle is watched for `WATCH_NS` before the next one begins.
        let begin_ns = self.settled_after_ns.unwrap_or(super::WATCH_NS);
        let later = next.timeline.into_iter().map(|event| PlanEvent {
            after_ns: begin_ns + event.after_ns,
            ..event
        });
        let settled_after_ns = match (self.settled_after_ns, next.settled_after_ns) {
            (Some(first_ns), Some(next_ns)) => Some(first_ns + next_ns),
            _ => None,
        };

        next.risks
            .retain(|risk| !self.risks.iter().any(|earlier| earlier.is_same(risk)));
        self.risks.append(&mut next.risks);
        super::risks::sort(&mut self.risks);

        self.verdict.join(next.verdict);
        next.warnings.retain(|it| !self.warnings.contains(it));

        Self {
            schema_version: self.schema_version,
            stack: format!("{}, {}", self.stack, next.stack),
            files: [self.files, next.files].concat(),
            assumed: [self.assumed, next.assumed].concat(),
            // Planning stops at the first refusal, so only the later plan can have one.
            refusal: next.refusal,
            refused_at: next.refused_at,
            places: self.places.into_iter().chain(next.places).collect(),
            warnings: [self.warnings, next.warnings].concat(),
            changes: [self.changes, next.changes].concat(),
            undescribed_images: [self.undescribed_images, next.undescribed_images].concat(),
            unlisted: [self.unlisted, next.unlisted].concat(),
            reruns: [self.reruns, next.reruns].concat(),
            settled_after_ns,
            timeline: self.timeline.into_iter().chain(later).collect(),
            interruptions: [self.interruptions, next.interruptions].concat(),
            routes: [self.routes, next.routes].concat(),
            cut_routes: [self.cut_routes, next.cut_routes].concat(),
            unplaced: [self.unplaced, next.unplaced].concat(),
            short: [self.short, next.short].concat(),
            starting: [self.starting, next.starting].concat(),
            guessed_placement: self.guessed_placement,
            risks: self.risks,
            // These three describe the final cluster.
            picture: next.picture,
            reserves: next.reserves,
            losses: next.losses,
            unknown: [self.unknown, next.unknown].concat(),
            verdict: self.verdict,
        }
    }
}
