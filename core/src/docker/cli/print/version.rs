//! `docker version` (docker/cli `cli/command/system/version.go`).

use std::fmt::Write;

use crate::docker::cli::{CLIENT_VERSION, ClientRelease};

/// The server section of `docker version`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ServerVersion {
    /// `28.2.2`.
    pub version: String,
    /// `1.50`.
    pub api_version: String,
    /// The oldest supported version of the API.
    pub api_version_min: String,
    /// The compiler of the engine.
    pub go_version: String,
    /// The commit from which it was built.
    pub git_commit: String,
    /// When it was built.
    pub built: String,
    /// `linux`.
    pub os: String,
    /// `amd64`.
    pub arch: String,
    /// The engine's components.
    pub components: Vec<Component>,
}

/// A component of the engine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Component {
    /// The component's name.
    pub name: String,
    /// The component's version.
    pub version: String,
    /// The commit from which it was built.
    pub git_commit: String,
}

impl Default for ServerVersion {
    /// The modelled engine.
    fn default() -> Self {
        Self {
            version: CLIENT_VERSION.to_owned(),
            api_version: "1.50".to_owned(),
            api_version_min: "1.24".to_owned(),
            go_version: "go1.24.3".to_owned(),
            git_commit: "45873be".to_owned(),
            built: "Fri May 30 12:07:14 2025".to_owned(),
            os: "linux".to_owned(),
            arch: "amd64".to_owned(),
            components: Vec::new(),
        }
    }
}

/// Prints the versions of a release of the client and of an engine.
pub(crate) fn versions(client: ClientRelease, server: &ServerVersion) -> String {
    let build = client.build();
    let mut text = format!(
        "Client:\n\
         \x20Version:           {}\n\
         \x20API version:       {}\n\
         \x20Go version:        {}\n\
         \x20Git commit:        {}\n\
         \x20Built:             {}\n\
         \x20OS/Arch:           linux/amd64\n\
         \x20Context:           default\n\
         \n\
         Server:\n\
         \x20Engine:\n",
        client.version(),
        client.api_version(),
        build.go_version,
        build.git_commit,
        build.built
    );

    let api = format!(
        "{} (minimum version {})",
        server.api_version, server.api_version_min
    );
    let platform = format!("{}/{}", server.os, server.arch);
    for (name, value) in [
        ("Version:", server.version.as_str()),
        ("API version:", &api),
        ("Go version:", &server.go_version),
        ("Git commit:", &server.git_commit),
        ("Built:", &server.built),
        ("OS/Arch:", &platform),
        ("Experimental:", "false"),
    ] {
        write_field(&mut text, name, value);
    }

    for component in &server.components {
        let _ = writeln!(text, " {}:", component.name);
        write_field(&mut text, "Version:", &component.version);
        write_field(&mut text, "GitCommit:", &component.git_commit);
    }
    text
}

/// Writes a line of the server section, with its value in the same column as those of the client.
fn write_field(text: &mut String, name: &str, value: &str) {
    let _ = writeln!(text, "  {name:<17} {value}");
}
