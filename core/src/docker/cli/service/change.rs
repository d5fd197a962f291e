//! Flags of `docker service create` or `update` as a change to a spec that is being created. No
//! counterpart upstream.

use std::sync::Arc;

use super::{ServiceUpdate, check_swap, create, spec};
use crate::base::collections::FlatSet;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::{self, Flag, Matches};
use crate::docker::cli::tree::ROOT;
use crate::state::model::{ServiceMode, ServiceSpec};

/// These say how the client works, or which service it means.
const CLIENT_FLAGS: [&str; 7] = [
    "detach",
    "env-file",
    "name",
    "no-resolve-image",
    "quiet",
    "rollback",
    "with-registry-auth",
];

/// Parsed flags.
#[derive(Clone, Debug)]
pub(crate) struct ServiceFlags {
    matches: Matches,
    /// Whether they describe a whole health check, and not changes to the one that the spec has.
    pub(crate) replaces_health_check: bool,
}

fn flags_of(command: &str) -> impl Iterator<Item = &'static Flag> + use<> {
    let spec = ROOT
        .child("docker", "service")
        .and_then(|it| it.child("docker service", command));
    spec.into_iter()
        .flat_map(|it| it.flags().collect::<Vec<_>>())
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
        let own = Self::all().into_iter().find(|it| it.name == name)?;
        Some(
            flags_of("update")
                .find(|it| it.name.strip_suffix("-add") == Some(name))
                .map_or(own, |it| *it),
        )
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
        matches.args.push(String::new());
        // Docker checks words such as `start-first` only when it builds the spec.
        let empty = &mut ServiceSpec::default();
        check_swap("update", &matches)
            .and_then(|()| spec::apply(&matches, empty))
            .and_then(|()| spec::endpoint_mode(matches.text("endpoint-mode"), empty))
            .and_then(|()| create::mode(&matches.clone().without("max-concurrent")))
            .map_err(|it| it.error)?;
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
        spec::health(matches, &mut task.container.healthcheck)?;
        if !matches.changed_family("mount") {
            task.container.mounts.clone_from(&old.task.container.mounts);
        }
        let (own, before) = (&mut task.placement, &old.task.placement);
        for (list, before) in [
            (&mut own.constraints, &before.constraints),
            (&mut own.preferences, &before.preferences),
        ] {
            let (kept, known): (FlatSet<_>, FlatSet<_>) =
                (list.iter().collect(), before.iter().collect());
            let added = list.iter().filter(|it| !known.contains(it));
            *list = before
                .iter()
                .filter(|it| kept.contains(it))
                .chain(added)
                .cloned()
                .collect();
        }
        Ok(new)
    }

    fn mode(&self, old: ServiceMode) -> Result<ServiceMode, CommandOutput> {
        let matches = &self.matches;
        if matches.changed("mode") {
            let new = create::mode(matches)?;
            return Ok(
                if std::mem::discriminant(&new) == std::mem::discriminant(&old) {
                    old
                } else {
                    new
                },
            );
        }
        match (
            old,
            matches.uint("replicas"),
            matches.uint("max-concurrent"),
        ) {
            (_, None, None) => Ok(old),
            (ServiceMode::Replicated { .. }, Some(replicas), None) => {
                Ok(ServiceMode::Replicated { replicas })
            }
            (
                ServiceMode::ReplicatedJob {
                    max_concurrent,
                    total_completions,
                },
                total,
                concurrent,
            ) => Ok(ServiceMode::ReplicatedJob {
                max_concurrent: concurrent.unwrap_or(max_concurrent),
                total_completions: total.unwrap_or(total_completions),
            }),
            (_, _, Some(_)) => Err(CommandOutput::refused(create::CONCURRENT)),
            _ => Err(CommandOutput::refused(create::REPLICAS)),
        }
    }
}
