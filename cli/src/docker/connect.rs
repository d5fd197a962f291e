//! Connections to an engine: Unix sockets, TCP with and without TLS, and SSH.

use std::io;
use std::process::Stdio;

use swarmlab_core::internal::shell::quoted;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::process::Command;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::ServerName;

use super::endpoint::{Endpoint, Host};

/// A connection of any kind.
pub(super) trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

/// Connects to an engine.
pub(super) async fn open(endpoint: &Endpoint) -> io::Result<Box<dyn Stream>> {
    match &endpoint.host {
        #[cfg(unix)]
        Host::Unix(path) => Ok(Box::new(tokio::net::UnixStream::connect(path).await?)),
        #[cfg(not(unix))]
        Host::Unix(_) => {
            let why = "this system has no Unix sockets; name the machine with -H";
            Err(io::Error::new(io::ErrorKind::Unsupported, why))
        }
        Host::Tcp { name, port } => {
            let stream = TcpStream::connect((name.as_str(), *port)).await?;
            let Some(tls) = &endpoint.tls else {
                return Ok(Box::new(stream));
            };
            let name = ServerName::try_from(name.clone()).map_err(io::Error::other)?;
            let connector = TlsConnector::from(std::sync::Arc::clone(&tls.config));
            let stream = connector.connect(name, stream).await;
            Ok(Box::new(stream.map_err(super::tls::explained)?))
        }
        Host::Ssh {
            user,
            name,
            port,
            socket,
        } => spawn_as_stream(ssh_command(user.as_deref(), name, *port, socket.as_deref())),
    }
}

/// Returns the command that reaches an engine through SSH. As in docker/cli `cli/connhelper`, the
/// client at the other end passes on the bytes.
fn ssh_command(user: Option<&str>, host: &str, port: Option<u16>, socket: Option<&str>) -> Command {
    let mut ssh = Command::new("ssh");
    ssh.args(["-o", "ConnectTimeout=30", "-T"]);
    if let Some(user) = user {
        ssh.args(["-l", user]);
    }
    if let Some(port) = port {
        ssh.args(["-p", &port.to_string()]);
    }

    ssh.args(["--", host, "docker"]);
    if let Some(socket) = socket {
        // The shell at the other end splits the words again.
        ssh.args(["--host", &quoted(&format!("unix://{socket}"))]);
    }
    ssh.args(["system", "dial-stdio"]);
    ssh
}

/// Starts `ssh`, and returns its input and output as a connection.
fn spawn_as_stream(mut ssh: Command) -> io::Result<Box<dyn Stream>> {
    ssh.stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = ssh.kill_on_drop(true).spawn()?;
    let (Some(output), Some(input)) = (child.stdout.take(), child.stdin.take()) else {
        return Err(io::Error::other("ssh has no input and output"));
    };

    // The program ends when its input is closed.
    tokio::spawn(async move { child.wait().await });
    Ok(Box::new(tokio::io::join(output, input)))
}
