//! Finds the engine that the docker client would ask: `-H`, `--context`, the environment, then the
//! current context.
//!
//! Upstream: docker/cli `cli/command/cli.go` (resolveContextName), `cli/flags/options.go`,
//! `cli/context/store`. Left out: named pipes of Windows, and `HTTP_PROXY`.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

use serde::Deserialize;

use super::tls::{Tls, TlsVerification};
use crate::files;

const DEFAULT_HOST: &str = "unix:///var/run/docker.sock";
/// The name of the context that the environment describes.
const DEFAULT_CONTEXT: &str = "default";
const PORT: u16 = 2375;
const PORT_TLS: u16 = 2376;

/// An engine, and how to reach it.
#[derive(Debug)]
pub(crate) struct Endpoint {
    pub(super) host: Host,
    /// For TCP: how the connection is encrypted, if it is.
    pub(super) tls: Option<Tls>,
    /// For TCP: the path of the address, which comes before each route.
    prefix: String,
    /// The headers that the user has set for all requests.
    pub(super) headers: Vec<(String, String)>,
    /// The context that named it, unless it is the default one.
    context: Option<String>,
}

/// The address of an engine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Host {
    /// `unix://PATH`
    Unix(PathBuf),
    /// `tcp://NAME:PORT`
    Tcp { name: String, port: u16 },
    /// `ssh://USER@NAME:PORT/SOCKET`
    Ssh {
        user: Option<String>,
        name: String,
        port: Option<u16>,
        socket: Option<String>,
    },
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.host {
            Host::Unix(path) => write!(f, "unix://{}", path.display())?,
            Host::Tcp { name, port } if name.contains(':') => write!(f, "tcp://[{name}]:{port}")?,
            Host::Tcp { name, port } => write!(f, "tcp://{name}:{port}")?,
            Host::Ssh { name, .. } => write!(f, "ssh://{name}")?,
        }
        match &self.context {
            Some(context) => write!(f, " (context {context})"),
            None => Ok(()),
        }
    }
}

impl Endpoint {
    /// The engine named by the options `-H` and `--context`, or by the environment.
    pub(crate) fn find(host: Option<&str>, context: Option<&str>) -> io::Result<Self> {
        let home = std::env::home_dir().unwrap_or_default();
        Self::find_in(&home, &|name| std::env::var(name).ok(), host, context)
    }

    /// Like [`Self::find`], with a given home directory and environment.
    fn find_in(
        home: &Path,
        variables: &dyn Fn(&str) -> Option<String>,
        host: Option<&str>,
        context: Option<&str>,
    ) -> io::Result<Self> {
        let variable = |name: &str| variables(name).filter(|value| !value.is_empty());
        let config = variable("DOCKER_CONFIG").map_or_else(|| home.join(".docker"), PathBuf::from);

        // A host wins over any context but that of `--context`.
        let host = host.map(str::to_owned).or_else(|| variable("DOCKER_HOST"));
        let context = match context {
            Some(name) => Some(name.to_owned()),
            None if host.is_some() => None,
            None => variable("DOCKER_CONTEXT").or_else(|| current_context(&config)),
        };
        let headers = headers(&config, variable("DOCKER_CUSTOM_HEADERS"))?;

        let endpoint = if let Some(name) = context
            && name != DEFAULT_CONTEXT
        {
            endpoint_of_context(&config, &name)?
        } else {
            // The environment describes the default context.
            let tls = tls_of_environment(variable, config)?;
            Self::new(host.as_deref().unwrap_or(DEFAULT_HOST), tls, None)?
        };
        Ok(Self {
            headers,
            ..endpoint
        })
    }

    fn new(host: &str, tls: Option<Tls>, context: Option<String>) -> io::Result<Self> {
        if host.starts_with("https://") && tls.is_none() {
            let message = format!(
                "`{host}` needs certificates: set DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH, as for \
                 the docker client"
            );
            return Err(io::Error::new(io::ErrorKind::InvalidInput, message));
        }

        let prefix = path_prefix(host).to_owned();
        let default_port = if tls.is_some() { PORT_TLS } else { PORT };
        let host = Host::parse(host, default_port).ok_or_else(|| {
            let message = format!(
                "`{host}` is not a docker host: expected unix://PATH, tcp://HOST:PORT or \
                 ssh://USER@HOST"
            );
            io::Error::new(io::ErrorKind::InvalidInput, message)
        })?;
        Ok(Self {
            host,
            tls,
            prefix,
            headers: Vec::new(),
            context,
        })
    }

    /// The header `Host` and the start of each path, as the docker client sends them.
    pub(super) fn host_and_prefix(&self) -> (String, &str) {
        match &self.host {
            Host::Tcp { name, port } if name.contains(':') => {
                (format!("[{name}]:{port}"), &self.prefix)
            }
            Host::Tcp { name, port } => (format!("{name}:{port}"), &self.prefix),
            Host::Unix(_) | Host::Ssh { .. } => ("api.moby.localhost".to_owned(), ""),
        }
    }

    /// What to try if the engine cannot be reached.
    pub(super) fn tip(&self) -> String {
        let tip = match &self.host {
            Host::Unix(_) => {
                "Is docker running here, and may you use it? Name another machine with -H \
                 ssh://USER@MANAGER or --context NAME"
            }
            Host::Tcp { .. } if self.tls.is_none() => {
                "Does docker listen there? With TLS, set DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH"
            }
            Host::Tcp { .. } => "Does docker listen there, and are these its certificates?",
            Host::Ssh { name, .. } => {
                return format!("This has to work: ssh {name} docker version");
            }
        };
        tip.to_owned()
    }
}

impl Host {
    fn parse(text: &str, default_port: u16) -> Option<Self> {
        let (scheme, address) = text.split_once("://").unwrap_or(("tcp", text));
        match scheme {
            "unix" if address.is_empty() => Self::parse(DEFAULT_HOST, default_port),
            "unix" => Some(Self::Unix(PathBuf::from(address))),
            "tcp" | "http" | "https" => Self::parse_tcp(address, default_port),
            "ssh" => Self::parse_ssh(address),
            _ => None,
        }
    }

    fn parse_tcp(address: &str, default_port: u16) -> Option<Self> {
        let mut authority = address.split('/').next().unwrap_or_default().to_owned();

        // As docker/cli `opts/hosts.go`: `:2375` is on this machine, and `NAME:` has the usual
        // port. More colons belong to an IPv6 address.
        if authority.rfind(':') == Some(0) {
            authority.insert_str(0, "localhost");
        }
        if authority.ends_with(':') && !authority.ends_with("::") {
            authority.pop();
        }

        let (name, port) = name_and_port(&authority)?;
        let port = port.unwrap_or(default_port);
        Some(Self::Tcp { name, port })
    }

    fn parse_ssh(address: &str) -> Option<Self> {
        let (authority, socket) = match address.split_once('/') {
            Some((authority, "")) => (authority, None),
            Some((authority, path)) => (authority, Some(format!("/{path}"))),
            None => (address, None),
        };
        let (user, host) = match authority.rsplit_once('@') {
            Some((user, host)) => (Some(user.to_owned()), host),
            None => (None, authority),
        };

        let (name, port) = name_and_port(host)?;
        Some(Self::Ssh {
            user,
            name,
            port,
            socket,
        })
    }
}

/// Returns the path of an address such as `tcp://proxy/docker/`, without slashes at its end.
fn path_prefix(host: &str) -> &str {
    let address = host
        .split_once("://")
        .map_or(host, |(_scheme, address)| address);
    match address.find('/') {
        Some(slash) => address[slash..].trim_end_matches('/'),
        None => "",
    }
}

/// Reads the certificates if the environment asks for TLS. `config` is their default folder.
fn tls_of_environment(
    variable: impl Fn(&str) -> Option<String>,
    config: PathBuf,
) -> io::Result<Option<Tls>> {
    let verification = if variable("DOCKER_TLS_VERIFY").is_some() {
        TlsVerification::Required
    } else if variable("DOCKER_TLS").is_some() {
        TlsVerification::Skipped
    } else {
        return Ok(None);
    };
    let folder = variable("DOCKER_CERT_PATH").map_or(config, PathBuf::from);
    Tls::read(&folder, verification).map(Some)
}

/// Splits `NAME:PORT`. IPv6 addresses are in brackets if there is a port.
fn name_and_port(text: &str) -> Option<(String, Option<u16>)> {
    let (name, port) = match text.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((name, rest)) => (name, rest.strip_prefix(':')),
        None if text.matches(':').count() > 1 => (text, None),
        None => match text.split_once(':') {
            Some((name, port)) => (name, Some(port)),
            None => (text, None),
        },
    };

    if name.is_empty() || name.contains(char::is_whitespace) {
        return None;
    }
    let port = port.map(str::parse).transpose().ok()?;
    Some((name.to_owned(), port))
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Config {
    current_context: Option<String>,
    #[serde(rename = "HttpHeaders")]
    http_headers: Option<BTreeMap<String, String>>,
}

impl Config {
    fn read(folder: &Path) -> Option<Self> {
        let text = files::read(&folder.join("config.json")).ok()?;
        serde_json::from_str(&text).ok()
    }
}

/// The context that `docker context use` has chosen.
fn current_context(config: &Path) -> Option<String> {
    Config::read(config)?
        .current_context
        .filter(|name| !name.is_empty())
}

/// The headers of `DOCKER_CUSTOM_HEADERS`, a line of CSV, which replace those of the configuration.
fn headers(config: &Path, custom: Option<String>) -> io::Result<Vec<(String, String)>> {
    let Some(custom) = custom else {
        let configured = Config::read(config).and_then(|it| it.http_headers);
        return Ok(configured.unwrap_or_default().into_iter().collect());
    };

    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .from_reader(custom.as_bytes());
    let record = reader
        .records()
        .next()
        .and_then(Result::ok)
        .unwrap_or_default();

    let pairs = record.iter().map(|field| {
        let (name, value) = field
            .split_once('=')
            .filter(|(name, _)| !name.trim().is_empty())?;
        Some((name.trim().to_owned(), value.to_owned()))
    });
    // The values may be tokens, so the message does not show them.
    pairs
        .collect::<Option<_>>()
        .ok_or_else(|| io::Error::other("DOCKER_CUSTOM_HEADERS: expected NAME=VALUE,NAME=VALUE"))
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Context {
    name: String,
    #[serde(default)]
    endpoints: Endpoints,
}

#[derive(Default, Deserialize)]
struct Endpoints {
    docker: Option<DockerEndpoint>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct DockerEndpoint {
    #[serde(default)]
    host: String,
    #[serde(default, rename = "SkipTLSVerify")]
    skips_verification: bool,
}

/// Reads the contexts in `contexts/meta`, each with the name of its folder. Skips those that cannot
/// be read.
fn stored_contexts(contexts: &Path) -> impl Iterator<Item = (OsString, Context)> {
    let folders = std::fs::read_dir(contexts.join("meta"));
    folders
        .into_iter()
        .flatten()
        .flatten()
        .filter_map(|folder| {
            let text = files::read(&folder.path().join("meta.json")).ok()?;
            let context: Context = serde_json::from_str(&text).ok()?;
            Some((folder.file_name(), context))
        })
}

/// The engine of a context that `docker context create` has stored. Each has a folder for its data
/// and one of the same name for its certificates.
fn endpoint_of_context(config: &Path, name: &str) -> io::Result<Endpoint> {
    let contexts = config.join("contexts");
    let (folder, context) = find_context(&contexts, name)?;
    let docker = context
        .endpoints
        .docker
        .ok_or_else(|| io::Error::other(format!("the context `{name}` has no docker host")))?;

    let tls_folder = contexts.join("tls").join(folder).join("docker");
    let tls = if docker.skips_verification {
        Some(Tls::read(&tls_folder, TlsVerification::Skipped)?)
    } else if tls_folder.is_dir() {
        Some(Tls::read(&tls_folder, TlsVerification::Required)?)
    } else {
        None
    };
    Endpoint::new(&docker.host, tls, Some(name.to_owned()))
}

/// Returns a stored context with the name of its folder. The error lists the contexts that exist.
fn find_context(contexts: &Path, name: &str) -> io::Result<(OsString, Context)> {
    let mut other_names = Vec::new();
    for (folder, context) in stored_contexts(contexts) {
        if context.name == name {
            return Ok((folder, context));
        }
        other_names.push(context.name);
    }

    other_names.push(DEFAULT_CONTEXT.to_owned());
    other_names.sort();
    let message = format!(
        "docker has no context `{name}`; there is {}",
        other_names.join(", ")
    );
    Err(io::Error::new(io::ErrorKind::NotFound, message))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Options win over the environment, and that over the chosen context.
    #[test]
    fn the_engine_is_the_one_that_docker_would_ask() {
        let home = tempfile::tempdir().expect("a directory");
        let docker = home.path().join(".docker");
        let prod = docker.join("contexts/meta/ab");
        std::fs::create_dir_all(&prod).expect("a directory");
        let context = r#"{"Name": "prod", "Endpoints": {"docker": {"Host": "tcp://prod:1"}}}"#;
        std::fs::write(prod.join("meta.json"), context).expect("a file");
        let found = |host: Option<&str>, context: Option<&str>, variables: &[(&str, &str)]| {
            let variable = |name: &str| {
                let mut all = variables.iter();
                Some(all.find(|(own, _)| *own == name)?.1.to_owned())
            };
            let found = Endpoint::find_in(home.path(), &variable, host, context);
            found.map_or_else(|error| error.to_string(), |found| found.to_string())
        };
        let prod = "tcp://prod:1 (context prod)";
        let default = "unix:///var/run/docker.sock";
        assert_eq!(found(None, None, &[]), default);
        assert_eq!(found(None, None, &[("DOCKER_HOST", "")]), default);
        assert_eq!(found(None, None, &[("DOCKER_CONTEXT", "prod")]), prod);
        let config = r#"{"currentContext": "prod"}"#;
        std::fs::write(docker.join("config.json"), config).expect("a file");
        assert_eq!(found(None, None, &[]), prod);
        assert_eq!(found(None, Some("default"), &[]), default);
        let both = [("DOCKER_HOST", "tcp://other"), ("DOCKER_CONTEXT", "prod")];
        assert_eq!(found(None, None, &both), "tcp://other:2375");
        assert_eq!(found(None, Some("prod"), &both), prod);
        assert_eq!(found(None, Some("default"), &both), "tcp://other:2375");
        assert_eq!(found(Some("ssh://a@b:3"), None, &both), "ssh://b");
        assert_eq!(
            found(None, Some("prd"), &[]),
            "docker has no context `prd`; there is default, prod"
        );
    }

    #[test]
    fn addresses() {
        let parsed = |text: &str| {
            let endpoint = Endpoint::new(text, None, None);
            endpoint.map_or_else(|_| "none".to_owned(), |one| format!("{:?}", one.host))
        };
        let texts = [
            "unix:///run/docker.sock",
            "tcp://10.0.0.1",
            "tcp://manager:99/",
            "10.0.0.1:2376",
            "tcp://[::1]:5",
            "ssh://root@manager:22",
            "ssh://manager/run/user/1000/docker.sock",
            "fd://3",
            "tcp://:1",
            ":2376",
            "tcp://manager:",
            "ssh://:22",
            "tcp://a:b",
        ];
        let all: Vec<String> = texts
            .iter()
            .map(|text| format!("{text}: {}", parsed(text)))
            .collect();
        expect_test::expect![[r#"
            unix:///run/docker.sock: Unix("/run/docker.sock")
            tcp://10.0.0.1: Tcp { name: "10.0.0.1", port: 2375 }
            tcp://manager:99/: Tcp { name: "manager", port: 99 }
            10.0.0.1:2376: Tcp { name: "10.0.0.1", port: 2376 }
            tcp://[::1]:5: Tcp { name: "::1", port: 5 }
            ssh://root@manager:22: Ssh { user: Some("root"), name: "manager", port: Some(22), socket: None }
            ssh://manager/run/user/1000/docker.sock: Ssh { user: None, name: "manager", port: None, socket: Some("/run/user/1000/docker.sock") }
            fd://3: none
            tcp://:1: Tcp { name: "localhost", port: 1 }
            :2376: Tcp { name: "localhost", port: 2376 }
            tcp://manager:: Tcp { name: "manager", port: 2375 }
            ssh://:22: none
            tcp://a:b: none"#]].assert_eq(&all.join("\n"));
    }
}
