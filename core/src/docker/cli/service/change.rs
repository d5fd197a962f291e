//! Flags of `docker service create` or `update` as a change to a spec that is being created. No
//! counterpart upstream.

use std::sync::Arc;

use super::{ServiceUpdate, check_swap, create, spec};
use crate::base::collections::FlatSet;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::{self, Flag, Matches};
use crate::docker::cli::tree::ROOT;
use crate::state::model::{ServiceMode, ServiceSpec};

/// The flags that say how the client works or which service it means, and so describe no service.
const CLIENT_FLAGS: [&str; 7] = [
    "detach",
    "env-file",
    "name",
    "no-resolve-image",
    "quiet",
    "rollback",
    "with-registry-auth",
];

/// Parsed flags that change the spec of a service.
#[derive(Clone, Debug)]
pub(crate) struct ServiceFlags {
    matches: Matches,
    /// Whether they describe a whole health check, and not changes to the one that the spec has.
    pub(crate) replaces_health_check: bool,
}

fn flags_of(command: &str) -> impl Iterator<Item = &'static Flag> + use<> {
    let spec = ROOT
        .child("docker", "service")
        .and_then(|group| group.child("docker service", command));
    spec.into_iter().flat_map(|spec| &spec.flags)
}

impl ServiceFlags {
    /// The flags that describe a service, those of `update` first.
    pub(crate) fn all() -> Vec<Flag> {
        flags_of("update")
            .chain(flags_of("create"))
            .filter(|it| !CLIENT_FLAGS.contains(&it.name))
            .copied()
            .collect()
    }

    /// Finds a flag. A list of `create`, such as `constraint`, is the one that `update` adds to.
    pub(crate) fn find(name: &str) -> Option<Flag> {
        let flag = Self::all().into_iter().find(|it| it.name == name)?;
        let add_flag = flags_of("update").find(|it| it.name.strip_suffix("-add") == Some(name));
        Some(add_flag.copied().unwrap_or(flag))
    }

    /// Whether `docker service update` has a flag.
    pub(crate) fn can_update(flag: &Flag) -> bool {
        flags_of("update").any(|it| it.name == flag.name)
    }

    /// Parses flags with their values. The error is docker's own.
    pub(crate) fn parse(given: &[(Flag, String)]) -> Result<Self, String> {
        let words: Vec<String> = given
            .iter()
            .map(|(flag, value)| format!("--{}={value}", flag.name))
            .collect();
        let mut matches = flags::parse(&Self::all(), true, &words).map_err(|it| it.message)?;
        // `ServiceUpdate::read` expects the name of a service.
        matches.args.push(String::new());
        check_values(&matches).map_err(|output| output.error)?;

        Ok(Self {
            matches,
            replaces_health_check: false,
        })
    }

    /// Returns a spec with the flags.
    pub(crate) fn applied(
        &self,
        old: &ServiceSpec,
        network_id: &dyn Fn(&str) -> Result<String, CommandOutput>,
    ) -> Result<ServiceSpec, CommandOutput> {
        let matches = &self.matches;
        let update = ServiceUpdate::read(&matches.clone().without("replicas"));
        let mut new = update.with_networks(network_id)?.apply(old)?;
        new.mode = self.mode(old.mode)?;

        let task = Arc::make_mut(&mut new.task);
        if self.replaces_health_check {
            task.container.healthcheck = None;
        }

        // Unlike `create`, `update` ignores `--health-start-interval`, sorts the mounts, and
        // repeats items of lists.
        spec::apply_health_flags(matches, &mut task.container.healthcheck)?;
        if !matches.changed_family("mount") {
            task.container.mounts.clone_from(&old.task.container.mounts);
        }
        let placement = &mut task.placement;
        restore_order(&mut placement.constraints, &old.task.placement.constraints);
        restore_order(&mut placement.preferences, &old.task.placement.preferences);
        Ok(new)
    }

    /// Returns the mode after the change. `--mode` keeps the old counts if it names the old mode.
    /// Without it, `--replicas` and `--max-concurrent` change the counts.
    fn mode(&self, old: ServiceMode) -> Result<ServiceMode, CommandOutput> {
        let matches = &self.matches;
        if matches.changed("mode") {
            let new = create::mode(matches)?;
            let is_same_kind = std::mem::discriminant(&new) == std::mem::discriminant(&old);
            return Ok(if is_same_kind { old } else { new });
        }

        let replicas = matches.uint("replicas");
        let concurrent = matches.uint("max-concurrent");
        if let ServiceMode::ReplicatedJob {
            max_concurrent,
            total_completions,
        } = old
        {
            return Ok(ServiceMode::ReplicatedJob {
                max_concurrent: concurrent.unwrap_or(max_concurrent),
                total_completions: replicas.unwrap_or(total_completions),
            });
        }

        if concurrent.is_some() {
            return Err(CommandOutput::refused(create::CONCURRENT_ERROR));
        }
        match (old, replicas) {
            (_, None) => Ok(old),
            (ServiceMode::Replicated { .. }, Some(replicas)) => {
                Ok(ServiceMode::Replicated { replicas })
            }
            (_, Some(_)) => Err(CommandOutput::refused(create::REPLICAS_ERROR)),
        }
    }
}

/// Applies flags to an empty spec, because docker checks words such as `start-first` only then.
fn check_values(matches: &Matches) -> Result<(), CommandOutput> {
    let mut empty = ServiceSpec::default();
    check_swap("update", matches)?;
    spec::apply_single_values(matches, &mut empty)?;
    spec::set_endpoint_mode(matches.text("endpoint-mode"), &mut empty)?;
    create::mode(&matches.clone().without("max-concurrent"))?;
    Ok(())
}

/// Rebuilds a list from the items of `old` that it still has, followed by its new ones.
fn restore_order(list: &mut Vec<String>, old: &[String]) {
    let current_items: FlatSet<_> = list.iter().collect();
    let old_items: FlatSet<_> = old.iter().collect();
    let kept = old.iter().filter(|it| current_items.contains(it));
    let added = list.iter().filter(|it| !old_items.contains(it));
    *list = kept.chain(added).cloned().collect();
}
