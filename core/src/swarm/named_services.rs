//! The services that a service names, under `depends_on` or in a variable. It probably calls them,
//! but the simulation follows only the calls that a scenario declares.

use crate::base::collections::FlatSet;
use crate::state::context::Context;
use crate::state::model::Service;

/// Words in the name of a variable which say that its value is the name of a host.
const HOST_WORDS: [&str; 8] = [
    "ADDR", "BROKER", "ENDPOINT", "HOST", "SERVER", "UPSTREAM", "URI", "URL",
];

/// Returns the names of the other services that `caller` names.
pub(crate) fn named_by<'c>(context: &'c Context, caller: &'c Service) -> FlatSet<&'c str> {
    let mut names: FlatSet<&str> = depends_on(context, caller).collect();
    for host in hosts_in_variables(caller) {
        names.extend(resolve(context, caller, host).map(Service::name));
    }
    names.retain(|&name| name != caller.name());
    names
}

/// Returns the names of the services that a stack file has under the `depends_on` of a service.
pub(crate) fn depends_on<'c>(
    context: &'c Context,
    service: &Service,
) -> impl Iterator<Item = &'c str> + use<'c> {
    let names = context.dependencies.get(service.name());
    names.into_iter().flatten().map(String::as_str)
}

/// Returns the hosts that the variables of a service name.
pub(crate) fn hosts_in_variables(service: &Service) -> impl Iterator<Item = &str> {
    let variables = service.spec.task.container.env.iter();
    variables
        .filter_map(|it| it.split_once('='))
        .flat_map(|(key, value)| hosts_in(key, value))
}

/// Returns the hosts that a variable names. A bare word only counts if the key says so, because a
/// user or a database is often named like a service.
fn hosts_in<'v>(key: &str, value: &'v str) -> Vec<&'v str> {
    let key = key.to_ascii_uppercase();
    let is_about_hosts = HOST_WORDS.iter().any(|word| key.contains(word));

    let mut hosts = Vec::new();
    for item in value.split([',', ';', ' ']) {
        let after_scheme = item.split_once("://").map(|(_, rest)| rest);
        let authority = after_scheme.unwrap_or(item).split(['/', '?']).next();
        let address = authority.and_then(|it| it.rsplit(['@', '=']).next());
        let address = address.unwrap_or_default();

        let (host, port) = address.split_once(':').unwrap_or((address, ""));
        if is_about_hosts || after_scheme.is_some() || port.parse::<u16>().is_ok() {
            hosts.push(host.strip_prefix("tasks.").unwrap_or(host));
        }
    }
    hosts
}

/// Returns the services that answer to a name on the networks of `caller`.
pub(crate) fn resolve<'c>(
    context: &'c Context,
    caller: &'c Service,
    name: &'c str,
) -> impl Iterator<Item = &'c Service> {
    let services = context.store.services().map(|it| &**it);
    services.filter(move |service| {
        let mut attachments = caller.spec.task.networks.iter();
        attachments.any(|attached| answers_to(service, &attached.target, name))
    })
}

/// Whether a service has a name or an alias on a network.
pub(crate) fn answers_to(service: &Service, network_id: &str, name: &str) -> bool {
    let attachments = service.spec.task.networks.iter();
    attachments
        .filter(|attached| attached.target == network_id)
        .any(|attached| service.name() == name || attached.aliases.iter().any(|it| it == name))
}
