//! Builds the verdict on a plan, with its findings and assumptions.

use super::{ChangeKind, DeploymentPlan, PlanOptions, RiskKind};
use crate::base::mask::ValueMask;
use crate::docker::compose::{self, StackConfig};
use crate::run::report::finding::{
    FindingKind, FindingSeverity, RatedFinding, ServiceProblem, SubjectKind, SwarmFinding,
};
use crate::run::report::verdict::AssumptionKind;
use crate::run::scenario::Scenario;
use crate::run::simulation::Simulation;
use crate::state::context::Context;
use crate::state::message::finding;
use crate::state::model::{ServiceSpec, SpecPart, TaskName};
use crate::swarm::local_data::is_local_volume;
use crate::tools::rehearse::{dropped_ports, spec_findings};

/// The changes that a snapshot of a real cluster cannot reveal, and that may update a service which
/// looks unchanged. Each entry has the kind of assumption and its wording in the headline.
pub(super) const UNSEEN: [(AssumptionKind, &str); 4] = [
    (AssumptionKind::Tag, "a tag has moved"),
    (AssumptionKind::Content, "a secret or config has changed"),
    (AssumptionKind::Defaults, "a default was written out"),
    (
        AssumptionKind::ClientVersion,
        "the docker client has another version",
    ),
];

/// Adds assumptions about what a snapshot does not show: unused volumes, the current digests of
/// tags, the content of secrets and configs, whether defaults were written out, and the version of
/// the docker client.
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
    let mut reordered = Vec::new();
    for new in config
        .services
        .iter()
        .flat_map(|it| compose::convert_service(stack, it, config))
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
        let is_delay_unsure = old.form.has(SpecPart::RestartDelay).is_none()
            && old.spec.task.restart == new.spec.task.restart;
        unsure.extend(is_delay_unsure.then(|| name.clone()));
        reordered.extend(depends_on_client(&old.spec, &new.spec).then(|| name.clone()));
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
    verdict.assume(AssumptionKind::Volume, volumes);
    verdict.assume(AssumptionKind::Tag, tags);
    verdict.assume(AssumptionKind::Content, unseen.map(|(name, _)| name));
    verdict.assume(AssumptionKind::Defaults, unsure);
    verdict.assume(AssumptionKind::ClientVersion, reordered);
}

/// Whether the ports of a service stay as they are with some versions of the docker client, and
/// change with others. `new` has them in the order of the older clients.
fn depends_on_client(old: &ServiceSpec, new: &ServiceSpec) -> bool {
    let (Some(old), Some(new)) = (&old.endpoint, &new.endpoint) else {
        return false;
    };
    let mut sorted = new.ports.clone();
    compose::sort_ports_fully(&mut sorted);
    (old.ports == new.ports) != (old.ports == sorted)
}

/// Adds the findings to the verdict, and the assumptions about images, existing objects and
/// placement ([`assume_unseen`] adds others). `troubles` are the problems of the stack's own
/// services, and `observed` has the findings that the deployment has caused anywhere in the
/// cluster.
pub(super) fn judge(
    plan: &mut DeploymentPlan,
    troubles: &[ServiceProblem],
    observed: Vec<SwarmFinding>,
    mask: &ValueMask,
) {
    let starting = troubles.iter().filter(|it| it.awaits_health);
    plan.starting = starting.map(|it| it.service.clone()).collect();
    let mut findings = of_service_problems(plan, troubles);
    let observed = observed.into_iter().filter(|it| {
        let mut told = findings.iter();
        !told.any(|told| told.weakness() == (it.kind, &it.subject))
    });
    let observed: Vec<RatedFinding> = observed.map(|it| of_observed(plan, it)).collect();
    findings.extend(
        observed
            .into_iter()
            .chain(of_routes(plan, mask))
            .chain(of_risks(plan)),
    );
    let findings = findings.into_iter().map(|it| {
        let is_service = it.subject.kind == SubjectKind::Service;
        let place = plan.places.get(&it.subject.name).filter(|_| is_service);
        it.at(place.cloned())
    });
    let findings: Vec<RatedFinding> = findings.collect();
    // Mask the names of routes only now, because the code above needs the full names to match
    // routes.
    let cut = plan.cut_routes.iter_mut().map(|it| &mut it.route);
    for route in plan.routes.iter_mut().map(|it| &mut it.route).chain(cut) {
        mask.edit(route);
    }
    let verdict = &mut plan.verdict;
    verdict.fail(plan.refusal.clone());
    verdict.find(&format!("plan/{}", plan.stack), findings);
    verdict.cut_short.extend_from_slice(&plan.unknown);
    verdict.assumed.retain(|it| !it.is(AssumptionKind::Image));
    if plan.changes.iter().any(|it| it.action != ChangeKind::Keep) && !plan.timeline.is_empty() {
        verdict.assume(
            AssumptionKind::DeployedImage,
            plan.undescribed_images.clone(),
        );
    }
    verdict.assume(AssumptionKind::Existing, plan.assumed.clone());
    verdict.assume(
        AssumptionKind::Placement,
        plan.guessed_placement
            .then(|| "all services of the cluster".to_owned()),
    );
}

/// Adds the findings that the specs of the stack's services show without any failure, such as a
/// missing volume.
pub(super) fn add_spec_findings(
    plan: &mut DeploymentPlan,
    after: &Simulation,
    scenario: &Scenario,
    config: Option<&StackConfig>,
) {
    let mut found = spec_findings(after.swarm(), scenario, &|it| {
        plan.places.contains_key(it.name())
    });
    found.extend(config.iter().flat_map(|it| dropped_ports(&plan.stack, it)));
    let placed = found.into_iter().map(|it| {
        let place = plan.places.get(&it.subject.name).cloned();
        it.at(place)
    });
    plan.verdict.add_findings(placed.collect());
}

/// Returns a finding for each problem that the stack's services still have after the deployment.
/// These fail the plan, except for a pending task that may fit in the real cluster.
fn of_service_problems(plan: &DeploymentPlan, troubles: &[ServiceProblem]) -> Vec<RatedFinding> {
    let mut found = Vec::new();
    for own in troubles.chunk_by(|a, b| a.service == b.service) {
        let short = own.iter().filter(|it| !it.is_unplaced);
        found.extend(short.enumerate().map(|(index, it)| {
            let one = RatedFinding::from(it.finding()).failing(true);
            let one = one.with_former_rating("short", FindingSeverity::of_shortfall(it.running));
            if index == 0 { one.called("short") } else { one }
        }));
        let Some(task) = plan
            .unplaced
            .iter()
            .find(|it| it.service() == own[0].service)
        else {
            continue;
        };
        let is_cause =
            |it: &&ServiceProblem| it.kind.is_shortage() || it.kind == FindingKind::UpdateStuck;
        let mut one = own.iter().find(is_cause).unwrap_or(&own[0]).finding();
        one.remedy = task.messages.first().cloned().or(one.remedy);
        let mut former = FindingSeverity::High;
        if task.may_fit {
            (former, one.severity) = (FindingSeverity::Medium, FindingSeverity::Medium);
        }
        let one = RatedFinding::from(one).called("unplaced");
        found.push(
            one.with_former_rating("unplaced", former)
                .failing(!task.may_fit),
        );
    }
    found
}

fn of_observed(plan: &DeploymentPlan, one: SwarmFinding) -> RatedFinding {
    let mut interruptions = plan.interruptions.iter();
    let own = interruptions.find(|it| it.service == one.subject.name && it.running == 0);
    match own.filter(|_| one.kind == FindingKind::Outage) {
        Some(own) => RatedFinding::from(one)
            .with_former_rating("outage", FindingSeverity::of_outage(own.down_ns)),
        None => one.into(),
    }
}

/// Returns findings for the requests that fail during the deployment, and for the routes that stay
/// broken after it.
fn of_routes(plan: &DeploymentPlan, mask: &ValueMask) -> impl Iterator<Item = RatedFinding> {
    plan.routes.iter().filter_map(|it| {
        let route = &mask.text(&it.route);
        if !it.stays_broken {
            return SwarmFinding::requests(route, it.failed_requests, it.requests).map(Into::into);
        }
        let cut = plan.cut_routes.iter().find(|cut| cut.route == it.route);
        let message = cut.map_or_else(|| finding::route_broken(route), |it| it.message.clone());
        let one = RatedFinding::from(SwarmFinding::new(FindingKind::Route, route, message));
        Some(one.failing(cut.is_some_and(|it| it.fails)))
    })
}

fn of_risks(plan: &DeploymentPlan) -> impl Iterator<Item = RatedFinding> {
    plan.risks.iter().map(|risk| {
        let (kind, subject) = (risk.kind.finding(), &risk.subject);
        let service = TaskName::parse(subject).service;
        let is_task = plan.places.contains_key(service) || kind == FindingKind::DataLeftBehind;
        let name = if is_task { service } else { subject };
        let mut one = risk.finding(name);
        // Drop the generic advice to add replicas, which does not help a service that only one node
        // can run.
        one.remedy.take_if(|_| risk.kind == RiskKind::OneNode);
        if kind == FindingKind::DataLeftBehind && risk.message.arg("target").is_some() {
            // The task has not moved, but mounts another volume at the same path. So advise keeping
            // the old volume.
            one.remedy = Some(finding::keep_volume());
        }
        let one = RatedFinding::from(one);
        match risk.kind {
            RiskKind::OneNode => one
                .called("one-node")
                .with_former_rating("one-node", FindingSeverity::Medium),
            RiskKind::Quorum => one.with_id("quorum", name),
            _ => one.with_id(kind.as_str(), name),
        }
    })
}
