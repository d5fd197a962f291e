//! Builds the verdict on a plan, with its findings and assumptions.

use super::{DeploymentPlan, PlanOptions, Risk, RiskKind, Unplaced, data};
use crate::base::mask::ValueMask;
use crate::base::placeholder;
use crate::docker::compose::{self, StackConfig};
use crate::run::report::finding::{
    FindingDetail, FindingKind, FindingSeverity, RatedFinding, ServiceProblem, SubjectKind,
    SwarmFinding,
};
use crate::run::report::verdict::AssumptionKind;
use crate::run::report::verdict::failing::FindingGround;
use crate::run::scenario::{Existing, ParsedScenario};
use crate::run::simulation::Simulation;
use crate::state::context::Context;
use crate::state::message::{check, finding};
use crate::state::model::{Service, ServiceSpec, SpecPart, TaskName};
use crate::state::registry::familiar;
use crate::state::store::Store;
use crate::swarm::local_data::is_local_volume;
use crate::tools::advice::rehearse::{dropped_ports, spec_findings};

/// The changes that a snapshot of a real cluster cannot reveal, and that may update a service which
/// looks unchanged. Each entry has the kind of assumption and its wording in the headline.
pub(super) const UNSEEN: [(AssumptionKind, &str); 5] = [
    (AssumptionKind::Tag, "a tag has moved"),
    (AssumptionKind::NoDigest, "an image gets a digest"),
    (AssumptionKind::Content, "a secret or config has changed"),
    (AssumptionKind::Defaults, "a default was written out"),
    (
        AssumptionKind::ClientVersion,
        "the docker client has another version",
    ),
];

/// Adds assumptions about what a snapshot does not show: unused volumes, the current digests of
/// tags, why an image has none, the content of secrets and configs, whether defaults were written
/// out, and the version of the docker client.
pub(super) fn assume_unseen(
    plan: &mut DeploymentPlan,
    before: &Context,
    scenario: &ParsedScenario,
    config: &StackConfig,
    options: &PlanOptions,
) {
    let existing = &scenario.existing;
    let new_specs: Vec<ServiceSpec> = config
        .services
        .iter()
        .flat_map(|service| compose::convert_service(&plan.stack, service, config))
        .map(|converted| converted.spec)
        .collect();
    let redeployed: Vec<(&Service, &ServiceSpec)> = new_specs
        .iter()
        .filter_map(|new| {
            Some((
                imported_service(before, existing, &new.annotations.name)?,
                new,
            ))
        })
        .collect();
    let verdict = &mut plan.verdict;

    if existing.snapshot.is_some() {
        let volumes = new_specs.iter().flat_map(|new| unseen_volumes(before, new));
        verdict.assume(AssumptionKind::Volume, volumes);
    }

    let asks_registry = matches!(options.resolve_image.as_deref(), None | Some("always"));
    if asks_registry {
        let (unresolved, resolved): (Vec<String>, Vec<String>) = redeployed
            .iter()
            .filter(|(old, new)| keeps_movable_tag(&old.spec, new))
            .map(|(_, new)| new.task.container.image.clone())
            .partition(|tag| before.observed.unresolved.contains(&familiar(tag)));
        verdict.assume(AssumptionKind::Tag, resolved);
        verdict.assume(AssumptionKind::NoDigest, unresolved);
    }

    let contents = unseen_contents(existing, &plan.stack, config);
    verdict.assume(AssumptionKind::Content, contents);

    let with_unsure_defaults = redeployed
        .iter()
        .filter(|(old, new)| has_unsure_defaults(before, old, new))
        .map(|(_, new)| new.annotations.name.clone());
    verdict.assume(AssumptionKind::Defaults, with_unsure_defaults);

    let with_reordered_ports = redeployed
        .iter()
        .filter(|(old, new)| depends_on_client(&old.spec, new))
        .map(|(_, new)| new.annotations.name.clone());
    verdict.assume(AssumptionKind::ClientVersion, with_reordered_ports);
}

/// Adds the assumption that variables have changed, if the cluster has placeholders without digests
/// for them. Nothing tells whether they have.
pub(super) fn assume_saved_values(plan: &mut DeploymentPlan, before: &Context, after: &Context) {
    let services = after.store.services();
    let unknown = services.flat_map(|service| unknown_variables(before, &service.spec));
    plan.verdict.assume(AssumptionKind::SavedValue, unknown);
}

fn unknown_variables(before: &Context, new: &ServiceSpec) -> Vec<String> {
    let Some(old) = before.store.service_by_name(&new.annotations.name) else {
        return Vec::new();
    };

    let has_no_digest =
        |placeholder: &str, _: &str| !before.digests.values.contains_key(placeholder);
    let may_be_unchanged = |entry: &&String| {
        let stored = &old.spec.task.container.env;
        !stored.contains(entry)
            && stored
                .iter()
                .any(|it| placeholder::fits(it, entry, &has_no_digest))
    };
    let entries = new.task.container.env.iter().filter(may_be_unchanged);
    entries
        .filter_map(|entry| Some(entry.split_once('=')?.0.to_owned()))
        .collect()
}

/// Returns a service that the scenario lists as existing, unlike one that its steps create.
fn imported_service<'c>(
    context: &'c Context,
    existing: &Existing,
    name: &str,
) -> Option<&'c Service> {
    if !existing.services.iter().any(|it| it.what.name == name) {
        return None;
    }
    let service: &Service = context.store.service_by_name(name)?;
    Some(service)
}

/// Returns the local volumes of a service that no node is known to have.
fn unseen_volumes(before: &Context, spec: &ServiceSpec) -> impl Iterator<Item = String> {
    let mounts = spec.task.container.mounts.iter();
    mounts
        .filter(|mount| is_local_volume(mount))
        .map(|mount| &mount.source)
        .filter(move |&volume| !before.volumes.values().any(|it| it.contains_key(volume)))
        .cloned()
}

/// Whether the image of a service stays the same, and no digest fixes what its tag points to.
fn keeps_movable_tag(old: &ServiceSpec, new: &ServiceSpec) -> bool {
    let container = &new.task.container;
    old.task.container.image == container.image && !container.reference().contains('@')
}

/// Whether the import could not tell if a default of the task template was written out.
fn has_unsure_defaults(before: &Context, old: &Service, new: &ServiceSpec) -> bool {
    let mut unsure_fields = before.observed.unsure.get(&old.id).into_iter().flatten();
    let is_delay_unsure =
        old.form.has(SpecPart::RestartDelay).is_none() && old.spec.task.restart == new.task.restart;
    is_delay_unsure || unsure_fields.any(|field| field.is_of_task())
}

/// Returns the names of a stack's secrets and configs that exist with an unknown content.
fn unseen_contents(existing: &Existing, stack: &str, config: &StackConfig) -> Vec<String> {
    let mut names = Vec::new();
    for (files, imported) in [
        (compose::secrets(stack, config), &existing.secrets),
        (compose::configs(stack, config), &existing.configs),
    ] {
        for file in files {
            let name = file.annotations.name;
            if imported
                .iter()
                .any(|it| it.what.name == name && it.what.data.is_empty())
            {
                names.push(name);
            }
        }
    }
    names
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
/// placement ([`assume_unseen`] adds others). `problems` are those of the stack's own
/// services, and `observed` has the findings that the deployment has caused anywhere in the
/// cluster. Also masks the names of the plan's routes.
pub(super) fn judge(
    plan: &mut DeploymentPlan,
    problems: &[ServiceProblem],
    observed: Vec<SwarmFinding>,
    mask: &ValueMask,
) {
    let findings = findings(plan, problems, observed, mask);

    // Mask the names of routes only now, because the code above needs the full names to match
    // routes.
    let cut = plan.cut_routes.iter_mut().map(|it| &mut it.route);
    for route in plan.routes.iter_mut().map(|it| &mut it.route).chain(cut) {
        mask.edit(route);
    }

    let verdict = &mut plan.verdict;
    verdict.fail(plan.refusal.clone());
    verdict.set_findings(&format!("plan/{}", plan.stack), findings);
    verdict.cut_short.extend_from_slice(&plan.unknown);
    add_assumptions(plan);
}

/// Returns the findings of a plan, those about services with their places in the stack files.
fn findings(
    plan: &DeploymentPlan,
    problems: &[ServiceProblem],
    mut observed: Vec<SwarmFinding>,
    mask: &ValueMask,
) -> Vec<RatedFinding> {
    let mut findings = service_problem_findings(plan, problems);
    observed.retain(|other| {
        let weakness = (other.kind, &other.subject);
        findings
            .iter()
            .all(|listed| listed.kind_and_subject() != weakness)
    });
    findings.extend(observed.into_iter().map(|it| rate_observed(plan, it)));
    findings.extend(route_findings(plan, mask));
    findings.extend(plan.risks.iter().map(|risk| risk_finding(plan, risk)));

    findings
        .into_iter()
        .map(|finding| {
            let place = match finding.subject.kind {
                SubjectKind::Service => plan.places.get(&finding.subject.name).cloned(),
                _ => None,
            };
            finding.at(place)
        })
        .collect()
}

fn add_assumptions(plan: &mut DeploymentPlan) {
    let has_effect = plan.has_changes() && !plan.timeline.is_empty();
    let verdict = &mut plan.verdict;

    verdict.assumed.retain(|it| !it.is(AssumptionKind::Image));
    if has_effect {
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
/// missing volume, or a database that cannot open the data which it had `before`.
pub(super) fn add_spec_findings(
    plan: &mut DeploymentPlan,
    before: &Store,
    after: &Simulation,
    scenario: &ParsedScenario,
    config: Option<&StackConfig>,
) {
    // These come first, because an excused finding about a password can have the same ID.
    let services = after.swarm().kernel.store.services();
    let mut findings: Vec<RatedFinding> = services
        .filter_map(|service| data::incompatible_data(before, service))
        .map(|finding| RatedFinding::from(finding).on_ground(FindingGround::Question))
        .collect();

    findings.extend(spec_findings(after.swarm(), scenario, &|service| {
        plan.places.contains_key(service.name())
    }));
    if let Some(config) = config {
        findings.extend(dropped_ports(&plan.stack, config));
    }

    let placed = findings.into_iter().map(|finding| {
        let place = plan.places.get(&finding.subject.name).cloned();
        finding.at(place)
    });
    plan.verdict.add_findings(placed.collect());
}

/// Returns a finding for each problem that the stack's services still have after the deployment.
/// These fail the plan, except for a pending task that may fit in the real cluster.
fn service_problem_findings(
    plan: &DeploymentPlan,
    problems: &[ServiceProblem],
) -> Vec<RatedFinding> {
    let mut findings = Vec::new();
    for service_problems in problems.chunk_by(|a, b| a.service == b.service) {
        let shortfalls = service_problems.iter().filter(|it| !it.is_unplaced);
        for (index, problem) in shortfalls.enumerate() {
            let finding = RatedFinding::from(problem.finding())
                .on_ground(FindingGround::Question)
                .with_former_rating("short", FindingSeverity::of_shortfall(problem.running));
            findings.push(if index == 0 {
                finding.with_kind_word("short")
            } else {
                finding
            });
        }

        let service = &service_problems[0].service;
        if let Some(task) = plan.unplaced.iter().find(|it| it.service() == service) {
            findings.push(unplaced_finding(task, service_problems));
        }
    }
    findings
}

/// Returns the finding for a task that fits on no node. `problems` are those of its service, and
/// not empty.
fn unplaced_finding(task: &Unplaced, problems: &[ServiceProblem]) -> RatedFinding {
    let cause = problems
        .iter()
        .find(|problem| problem.kind.is_shortage() || problem.kind == FindingKind::UpdateStuck);
    let mut finding = cause.unwrap_or(&problems[0]).finding();
    finding.remedy = task.messages.first().cloned().or(finding.remedy);

    let former_severity = if task.may_fit {
        finding.severity = FindingSeverity::Medium;
        FindingSeverity::Medium
    } else {
        FindingSeverity::High
    };
    RatedFinding::from(finding)
        .with_kind_word("unplaced")
        .with_former_rating("unplaced", former_severity)
        .on_ground_if(!task.may_fit, FindingGround::Question)
}

fn rate_observed(plan: &DeploymentPlan, finding: SwarmFinding) -> RatedFinding {
    let mut interruptions = plan.interruptions.iter();
    let outage = interruptions.find(|it| it.service == finding.subject.name && it.running == 0);
    match outage {
        Some(outage) if finding.kind == FindingKind::Outage => RatedFinding::from(finding)
            .with_former_rating("outage", FindingSeverity::of_outage(outage.down_ns)),
        _ => finding.into(),
    }
}

/// Returns findings for the requests that fail during the deployment, and for the routes that stay
/// broken after it.
fn route_findings(plan: &DeploymentPlan, mask: &ValueMask) -> impl Iterator<Item = RatedFinding> {
    plan.routes.iter().filter_map(|result| {
        let route = &mask.text(&result.route);
        if !result.stays_broken {
            let mut failed =
                SwarmFinding::requests(route, result.failed_requests, result.requests)?;
            failed.remedy = Some(check::retry_in_deployment());
            return Some(failed.into());
        }

        let cut = plan.cut_routes.iter().find(|cut| cut.route == result.route);
        let message = match cut {
            Some(cut) => cut.message.clone(),
            None => finding::route_broken(route),
        };
        let finding = RatedFinding::from(SwarmFinding::new(FindingKind::Route, route, message));
        Some(finding.on_ground_if(cut.is_some_and(|it| it.fails), FindingGround::Question))
    })
}

fn risk_finding(plan: &DeploymentPlan, risk: &Risk) -> RatedFinding {
    let kind = risk.kind.finding();
    let subject = &risk.subject;
    let service = TaskName::parse(subject).service;
    let is_task = plan.places.contains_key(service) || kind == FindingKind::DataLeftBehind;
    let name = if is_task { service } else { subject };

    let mut finding = risk.finding(name);
    // Drop the generic advice to add replicas, which does not help a service that only one node
    // can run.
    if risk.kind == RiskKind::OneNode {
        finding.remedy = None;
    }
    if risk.finding_detail == Some(FindingDetail::UnmountedData) {
        // The task has not moved, but mounts another volume at the same path. So advise keeping
        // the old volume.
        finding.remedy = Some(finding::keep_volume());
    }

    let finding = RatedFinding::from(finding);
    match risk.kind {
        RiskKind::OneNode => finding
            .with_kind_word("one-node")
            .with_former_rating("one-node", FindingSeverity::Medium),
        RiskKind::CutOff => finding.on_ground(FindingGround::Question),
        RiskKind::Quorum => finding.with_id("quorum", name),
        _ => finding.with_id(kind.as_str(), name),
    }
}
