//! `docker swarm ca` (docker/cli `cli/command/swarm/ca.go`).

use super::SwarmSettings;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;

/// Prints or rotates the root certificate.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SwarmCa {
    /// `--rotate`: replace the root certificate.
    pub rotate: bool,
    /// Do not wait until the rotation is complete.
    pub detach: bool,
    /// Print no progress.
    pub quiet: bool,
    /// The new settings of the certificate authority.
    pub settings: SwarmSettings,
    /// The given flags that require `--rotate`, in the order of the checks.
    rotation_flags: Vec<&'static str>,
}

impl SwarmCa {
    pub(super) fn read(matches: &Matches) -> Self {
        let rotation_flags = ["ca-cert", "ca-key", "cert-expiry", "external-ca"];
        Self {
            rotate: matches.flag("rotate"),
            detach: matches.flag("detach"),
            quiet: matches.flag("quiet"),
            settings: SwarmSettings::read(matches),
            rotation_flags: rotation_flags
                .into_iter()
                .filter(|name| matches.changed(name))
                .collect(),
        }
    }

    /// The checks of the client, which run after it has fetched the current state.
    pub fn check(&self) -> Result<(), CommandOutput> {
        if !self.rotate {
            return match self.rotation_flags.first() {
                None => Ok(()),
                Some(flag) => Err(CommandOutput::refused(format!(
                    "`--{flag}` flag requires the `--rotate` flag to update the CA"
                ))),
            };
        }

        let has = |name| self.rotation_flags.contains(&name);
        if has("external-ca") && !has("ca-cert") {
            return Err(CommandOutput::refused(
                "rotating to an external CA requires the `--ca-cert` flag to specify the external \
                 CA's cert - to add an external CA with the current root CA certificate, use the \
                 `update` command instead",
            ));
        }
        if has("ca-cert") && !has("external-ca") && !has("ca-key") {
            return Err(CommandOutput::refused(
                "the --ca-cert flag requires that a --ca-key flag and/or --external-ca flag be \
                 provided as well",
            ));
        }

        if has("ca-cert") || has("ca-key") {
            return Err(CommandOutput::not_simulated(
                "docker swarm ca --rotate with certificates of one's own is not simulated yet",
            ));
        }
        Ok(())
    }
}
