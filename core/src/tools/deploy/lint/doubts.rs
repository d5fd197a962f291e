//! Warnings about what a deployment passes over: the keys that Docker ignores, and the doubts of
//! the run about an image. Other commands show these as docker's output and as assumptions.

use super::deploy::LoneStack;
use crate::docker::compose::{self, Purpose};
use crate::manager::scheduler::tree::SpreadPreference;
use crate::node::proxy::lacks_socket;
use crate::run::report::finding::{FindingDetail, FindingKind, RatedFinding, SwarmFinding};
use crate::state::context::Context;
use crate::state::engine::WellKnownImage;
use crate::state::message::{Message, finding as message};
use crate::state::model::Service;
use crate::state::registry::doubts;
use crate::tools::advice::rehearse::unsaved_data;

/// Returns the warnings for a stack that runs alone in `context`.
pub(super) fn warnings(stack: &LoneStack, context: &Context) -> Vec<RatedFinding> {
    let mut findings = warnings_of_docker(stack);
    for service in context.store.services() {
        findings.extend(ignored_spreads(service));
        findings.extend(image_risks(context, service));
        if lacks_socket(&service.spec.task) {
            let what = message::no_socket(service.name());
            findings.push(advised(
                FindingKind::RouteRisk,
                service,
                what,
                message::mount_socket(),
            ));
        }
    }

    let masked = findings.into_iter().map(|mut finding| {
        finding.message = finding.message.masked(&context.mask);
        finding.into()
    });
    masked.collect()
}

/// Returns a finding with advice of its own.
pub(super) fn advised(
    kind: FindingKind,
    service: &Service,
    what: Message,
    remedy: Message,
) -> SwarmFinding {
    SwarmFinding {
        remedy: Some(remedy),
        ..SwarmFinding::new(kind, service.name(), what)
    }
}

fn warnings_of_docker(stack: &LoneStack) -> Vec<SwarmFinding> {
    let deployment = stack.deployment();
    let config = compose::load_files(&stack.project.client, &deployment.files, Purpose::Deploy);

    let mut findings = Vec::new();
    for service in config.iter().flat_map(|it| &it.services) {
        let name = compose::scoped(&deployment.stack, &service.name);
        if service.has_port_address {
            findings.push(SwarmFinding::new(
                FindingKind::OpenPort,
                &name,
                message::open_port(&name),
            ));
        }
        for key in &service.ignored_keys {
            let what = message::ignored_key(&name, key);
            let finding = SwarmFinding::new(FindingKind::IgnoredKey, &name, what);
            findings.push(finding.with_detail(Some(FindingDetail::IgnoredKey(key))));
        }
    }
    findings
}

fn ignored_spreads(service: &Service) -> impl Iterator<Item = SwarmFinding> {
    let spreads = service.spec.task.placement.preferences.iter();
    spreads
        .filter(|it| SpreadPreference::parse(it).is_none())
        .map(|spread| {
            let what = message::ignored_spread(service.name(), spread);
            advised(
                FindingKind::IgnoredKey,
                service,
                what,
                message::spread_over_label(),
            )
        })
}

/// Returns warnings for what may be wrong with a service's use of its image, such as data outside
/// of any volume, or a mount at a path that newer versions no longer use.
/// What is certain is left out here, because the rules about specs report it.
fn image_risks(context: &Context, service: &Service) -> Vec<SwarmFinding> {
    let name = service.name();
    let container = &service.spec.task.container;

    // The registry's doubts are the reasons why the real image might not work with this spec.
    let mut findings: Vec<SwarmFinding> = doubts(context, service)
        .into_iter()
        .map(|doubt| SwarmFinding::new(FindingKind::ImageRisk, name, doubt))
        .collect();

    if let Some(unsaved) = unsaved_data(service).filter(|it| !it.is_certain) {
        let what = message::unless_data_is_moved(message::no_volume(name, unsaved.path));
        findings.push(advised(
            FindingKind::ImageRisk,
            service,
            what,
            message::add_volume(),
        ));
    }

    if let Some(image) = WellKnownImage::of(container.origin())
        && let Some(stale) = image.stale_mount(container)
        && !stale.is_certain
    {
        let what =
            message::may_be_too_new(name, image.name, stale.moved.from.into(), &stale.moved.to);
        findings.push(advised(
            FindingKind::ImageRisk,
            service,
            what,
            message::write_version(),
        ));
    }
    findings
}
