//! The program as a docker CLI plugin: installed as `docker-swarmlab`, it answers
//! `docker swarmlab`.
//!
//! Upstream: docker/cli `cli-plugins/manager`. docker passes on its whole command line, including
//! its own global options and the word `swarmlab`.

use std::ffi::OsString;
use std::io::{self, Write as _};
use std::path::Path;

use clap::error::ErrorKind;
use clap::{CommandFactory as _, FromArgMatches as _, Parser, Subcommand};

use crate::args::{Arguments, Engine};

const METADATA: &str = "docker-cli-plugin-metadata";

/// docker's command line.
#[derive(Debug, Parser)]
struct Docker {
    #[arg(long, short)]
    context: Option<String>,
    #[arg(long, short = 'H')]
    host: Option<String>,
    /// Options about the connection that swarmlab only reads from the environment.
    #[arg(long, aliases = ["tlscacert", "tlscert", "tlskey"])]
    config: Vec<OsString>,
    #[arg(long, alias = "tlsverify", num_args = 0..=1, require_equals = true)]
    tls: Option<Vec<String>>,
    #[arg(long = "debug", short = 'D', num_args = 0..=1, require_equals = true)]
    _debug: Option<Vec<String>>,
    #[arg(long = "log-level", short = 'l')]
    _log_level: Option<String>,
    #[command(subcommand)]
    words: Words,
}

#[derive(Debug, Subcommand)]
enum Words {
    #[command(external_subcommand)]
    Any(Vec<OsString>),
}

/// Whether the program was called as a plugin.
pub(crate) fn is_called(args: &[OsString]) -> bool {
    let name = args.first().and_then(|path| Path::new(path).file_stem());
    let is_named = name.is_some_and(|name| name == "docker-swarmlab");
    (is_named && args.iter().any(|arg| arg == "swarmlab"))
        || args.get(1).is_some_and(|arg| arg == METADATA)
}

/// Parses docker's command line. `None` if docker only asked for the plugin's metadata or for
/// completions, which have been printed.
pub(crate) fn parse(args: Vec<OsString>) -> Result<Option<Arguments>, clap::Error> {
    let matches = Docker::command()
        .disable_help_subcommand(true)
        .try_get_matches_from(args)?;
    let mut docker = Docker::from_arg_matches(&matches)?;

    // The words become a command line of swarmlab, which has to begin with the program's name.
    let Words::Any(words) = &mut docker.words;
    let mut words = std::mem::take(words);
    // clap gives an external subcommand at least one word: its name.
    match words[0].to_str() {
        Some(METADATA) => {
            write_metadata()?;
            return Ok(None);
        }
        Some("__complete" | "__completeNoDesc") => {
            write_completions(&words[1..])?;
            return Ok(None);
        }
        // `docker swarmlab plan` has the name in place already.
        Some("swarmlab") => {}
        // `docker help swarmlab plan`
        Some("help") if words.len() > 1 => words.swap(0, 1),
        _ => words.insert(0, "swarmlab".into()),
    }

    let mut command = crate::args::program().bin_name("docker swarmlab");
    let mut arguments = Arguments::from_arg_matches(&command.try_get_matches_from_mut(words)?)?;

    if let Some(engine) = arguments.command.engine_mut()
        && engine.from_docker
    {
        apply_global_options(docker, engine)
            .map_err(|why| command.error(ErrorKind::ArgumentConflict, why))?;
    }
    Ok(Some(arguments))
}

/// Lets docker's global options say which engine `--from-docker` asks, unless swarmlab's own do.
fn apply_global_options(docker: Docker, engine: &mut Engine) -> Result<(), &'static str> {
    // Ignoring these options could import another cluster than the one that was meant.
    if !docker.config.is_empty() || docker.tls.is_some() {
        return Err(
            "docker's --config and --tls options do not apply to --from-docker; use a context, or \
             set DOCKER_CONFIG, DOCKER_TLS_VERIFY and DOCKER_CERT_PATH",
        );
    }
    if engine.context.is_none() && engine.host.is_none() {
        engine.context = docker.context;
        engine.host = docker.host;
    }
    Ok(())
}

fn write_metadata() -> io::Result<()> {
    let metadata = serde_json::json!({
        "SchemaVersion": "0.1.0",
        "Vendor": "swarmlab",
        "Version": concat!("v", env!("CARGO_PKG_VERSION")),
        "ShortDescription": "Rehearse changes and failures in a simulated swarm",
    });
    writeln!(io::stdout(), "{metadata:#}")
}

/// Completes the last word in the format of cobra: a candidate per line, then a directive.
fn write_completions(words: &[OsString]) -> io::Result<()> {
    let directory = std::env::current_dir().ok();
    let candidates = clap_complete::engine::complete(
        &mut crate::complete::program(),
        words.to_vec(),
        words.len().saturating_sub(1),
        directory.as_deref(),
    );

    let mut out = io::stdout().lock();
    for candidate in candidates.unwrap_or_default() {
        writeln!(out, "{}", candidate.get_value().display())?;
    }
    writeln!(out, ":0")
}
