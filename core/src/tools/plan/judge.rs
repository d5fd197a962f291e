//! The verdict on a plan: its findings, and what it takes for granted.

use super::{ChangeKind, DeploymentPlan, EXISTING, PlanOptions};
use crate::base::time::{briefly, format_duration};
use crate::docker::compose::{self, StackConfig};
use crate::run::report::finding::{FindingSeverity, RatedFinding};
use crate::run::report::verdict::IMAGE;
use crate::run::scenario::Scenario;
use crate::state::context::Context;
use crate::state::model::TaskName;
use crate::tools::local_data::is_local_volume;

/// The kinds of assumptions under which a service counts as unchanged.
pub(super) const UNSEEN: [(&str, &str); 3] = [
    ("tag", "a tag has moved"),
    ("content", "a secret or config has changed"),
    ("defaults", "a default was written out"),
];

/// Adds what a snapshot cannot tell about the objects that the files name.
pub(super) fn assume_unseen(
    plan: &mut DeploymentPlan,
    before: &Context,
    scenario: &Scenario,
    config: &StackConfig,
    options: &PlanOptions,
) {
    let (existing, stack) = (&scenario.existing, &plan.stack);
    let asks_registry = options
        .resolve_image
        .as_deref()
        .is_none_or(|it| it == "always");
    let (mut tags, mut unsure, mut volumes) = (Vec::new(), Vec::new(), Vec::new());
    for new in config
        .services
        .iter()
        .flat_map(|it| compose::service(stack, it, config))
    {
        let (name, container) = (&new.spec.annotations.name, &new.spec.task.container);
        let local = container
            .mounts
            .iter()
            .filter(|it| is_local_volume(it) && existing.snapshot.is_some());
        let unseen = local.filter(|mount| {
            !before
                .volumes
                .values()
                .any(|it| it.contains_key(&mount.source))
        });
        volumes.extend(unseen.map(|it| it.source.clone()));
        let old = before.store.service_by_name(name);
        let Some(old) = old.filter(|_| existing.services.iter().any(|it| it.what.name == *name))
        else {
            continue;
        };
        if asks_registry
            && old.spec.task.container.image == container.image
            && !container.reference().contains('@')
        {
            tags.push(container.image.clone());
        }
        let fields = before.observed.unsure.get(&old.id).into_iter().flatten();
        unsure.extend(fields.filter(|it| it.is_of_task()).map(|_| name.clone()));
    }
    let secrets = compose::secrets(stack, config)
        .into_iter()
        .map(|it| (it.annotations.name, &existing.secrets));
    let configs = compose::configs(stack, config)
        .into_iter()
        .map(|it| (it.annotations.name, &existing.configs));
    let unseen = secrets.chain(configs).filter(|(name, known)| {
        known
            .iter()
            .any(|it| it.what.name == *name && it.what.data.is_empty())
    });
    let verdict = &mut plan.verdict;
    verdict.assume(
        [
            "volume",
            "no node has these volumes yet; a snapshot shows only those that tasks use",
            "look with `docker volume ls` on each node",
        ],
        volumes,
    );
    verdict.assume(
        [
            UNSEEN[0].0,
            "these tags still name the images that run; a moved tag replaces all tasks",
            "write digests, or deploy with `--resolve-image changed`",
        ],
        tags,
    );
    verdict.assume(
        [
            UNSEEN[1].0,
            "the files have the content that the swarm has; docker refuses another",
            "give changed content a new name",
        ],
        unseen.map(|(name, _)| name),
    );
    verdict.assume(
        [
            UNSEEN[2].0,
            "a restart policy or grace period that has its default is written as it was before",
            "import with `--from-docker`: `docker service inspect` fills in defaults",
        ],
        unsure,
    );
}

/// Adds the findings and the other assumptions.
pub(super) fn judge(plan: &mut DeploymentPlan) {
    let findings = findings(plan);
    let verdict = &mut plan.verdict;
    verdict.fail(plan.refusal.clone());
    verdict.find(&format!("plan/{}", plan.stack), findings);
    verdict.cut_short.extend_from_slice(&plan.unknown);
    verdict.assumed.retain(|it| it.kind != IMAGE[0]);
    if plan.changes.iter().any(|it| it.action != ChangeKind::Keep) && !plan.timeline.is_empty() {
        verdict.assume(
            [
                IMAGE[0],
                "these images are on every node and start within a second",
                "`--image-size`, `--start-time`",
            ],
            plan.undescribed_images.clone(),
        );
    }
    verdict.assume(EXISTING, plan.assumed.clone());
    verdict.assume(
        [
            "placement",
            "tasks run where the scheduler would put them",
            "import the tasks as well",
        ],
        plan.guessed_placement
            .then(|| "all services of the cluster".to_owned()),
    );
}

fn findings(plan: &DeploymentPlan) -> Vec<RatedFinding> {
    let about = |kind: &str, service: &str, severity, text: String| {
        RatedFinding::new(kind, service, severity, text).at(plan.places.get(service).cloned())
    };
    let unplaced = plan.unplaced.iter().map(|one| RatedFinding {
        fails: !one.may_fit,
        ..about(
            "unplaced",
            one.service(),
            if one.may_fit {
                FindingSeverity::Medium
            } else {
                FindingSeverity::High
            },
            format!("{}: {}", one.task, one.why),
        )
    });
    let short = plan.short.iter().map(|one| {
        about(
            "short",
            &one.service,
            FindingSeverity::of_shortfall(one.running),
            one.summary(),
        )
    });
    let broken = plan
        .routes
        .iter()
        .filter(|it| it.stays_broken)
        .map(|route| {
            let cut = plan.cut_routes.iter().find(|it| it.route == route.route);
            let text = cut.map_or_else(
                || format!("{} keeps failing requests", route.route),
                |it| it.text.clone(),
            );
            RatedFinding {
                fails: cut.is_some(),
                ..RatedFinding::new("route", &route.route, FindingSeverity::High, text)
            }
        });
    let outages = plan
        .interruptions
        .iter()
        .filter(|it| it.running == 0)
        .map(|one| {
            let text = format!(
                "{} has no task for {}",
                one.service,
                format_duration(briefly(one.down_ns))
            );
            about(
                "outage",
                &one.service,
                FindingSeverity::of_outage(one.down_ns),
                text,
            )
            .advisory()
        });
    let risks = plan.risks.iter().map(|risk| {
        let ((kind, severity), subject) = (risk.kind.rated(), &risk.subject);
        let service =
            Some(TaskName::parse(subject).service).filter(|it| plan.places.contains_key(*it));
        about(
            kind,
            service.unwrap_or(subject),
            severity,
            format!("{subject}: {}", risk.text),
        )
        .advisory()
    });
    unplaced
        .chain(short)
        .chain(broken)
        .chain(outages)
        .chain(risks)
        .collect()
}
