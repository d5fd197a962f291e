//! The file of accepted findings, and `--fail-on`.

use std::io;
use std::path::Path;
use std::time::{SystemTime, UNIX_EPOCH};

use swarmlab_core::internal::project::StackProject;
use swarmlab_core::internal::report::accepted::AcceptedFindings;
use swarmlab_core::internal::report::verdict::Verdict;
use swarmlab_core::internal::shell::quoted;

use crate::args::{self, Color};
use crate::output::complain;
use crate::{batch, claims, files, input, mask, revise};

/// What the caller has said about findings.
pub(crate) struct Gate<'a> {
    arguments: &'a args::Gate,
    color: Color,
    accepted: AcceptedFindings,
    /// The words of the caller's command.
    command_line: &'a [String],
}

impl<'a> Gate<'a> {
    /// Reads the file, so that a mistake in it shows before a long search.
    pub(crate) fn read(arguments: &'a args::Gate, color: Color) -> io::Result<Self> {
        let accepted = match &arguments.accepted {
            // `--write-accepted` creates the file.
            Some(path) if arguments.write_accepted.is_some() && !path.exists() => {
                claims::input(path)?;
                AcceptedFindings::default()
            }
            Some(path) => parse(&files::read(path)?, path, color)?,
            None => AcceptedFindings::default(),
        };

        Ok(Self {
            arguments,
            color,
            accepted,
            command_line: &[],
        })
    }

    /// Sets the command that [`Self::accepting_command`] repeats.
    pub(crate) fn with_command_line(self, command_line: &'a [String]) -> Self {
        Self {
            command_line,
            ..self
        }
    }

    /// Whether the caller has given an option that may change a verdict.
    pub(crate) const fn is_given(&self) -> bool {
        self.arguments.accepted.is_some() || self.arguments.fail_on.is_some()
    }

    /// Decides which findings fail, after adding them to the file if the caller asks for that.
    pub(crate) fn decide_what_fails(&self, verdict: &mut Verdict) -> io::Result<()> {
        let mut written = None;
        if let Some(path) = &self.arguments.accepted
            && let Some(reason) = &self.arguments.write_accepted
            && is_complete(path)
        {
            match self.write(path, verdict, reason) {
                Ok(accepted) => written = Some(accepted),
                // The result is still reported, and its findings fail it.
                Err(error) if self.failing_count(verdict, &self.accepted) > 0 => {
                    complain!("swarmlab: no finding was added: {error}");
                }
                Err(error) => return Err(error),
            }
        }

        if self.is_given() {
            *verdict = self.gated(verdict, written.as_ref().unwrap_or(&self.accepted));
        }
        Ok(())
    }

    /// Returns the caller's own command with the options that accept its findings, if only
    /// trade-offs fail a verdict. The IDs of findings hold the stack's name, so the command fixes a
    /// name that depends on the checkout.
    pub(crate) fn accepting_command(
        &self,
        verdict: &Verdict,
        inputs: &args::Inputs,
        project: Option<&StackProject>,
    ) -> Option<String> {
        if !verdict.fails_only_for_trade_offs() || self.arguments.write_accepted.is_some() {
            return None;
        }

        let mut words: Vec<String> = self
            .command_line
            .iter()
            .map(|word| masked_word(word))
            .collect();
        if inputs.name.is_none()
            && let Some(name) = project.and_then(StackProject::name_from_checkout)
        {
            words.push(format!("--name {}", quoted(name)));
        }
        if self.arguments.accepted.is_none() {
            words.push("--accepted accepted.yml".to_owned());
        }
        words.push("--write-accepted 'a known trade-off'".to_owned());
        Some(words.join(" "))
    }

    /// Returns a copy of a verdict in which `accepted` and `--fail-on` decide what fails.
    fn gated(&self, verdict: &Verdict, accepted: &AcceptedFindings) -> Verdict {
        let mut verdict = verdict.clone();
        let accepted = accepted.clone().masked_by(mask::always());
        verdict.gate(&accepted, self.arguments.fail_on);
        verdict
    }

    fn failing_count(&self, verdict: &Verdict, accepted: &AcceptedFindings) -> usize {
        let findings = self.gated(verdict, accepted).findings;
        findings.iter().filter(|it| it.fails).count()
    }

    /// Adds the findings that fail to the file as it is now: others may have changed it during the
    /// runs.
    fn write(&self, path: &Path, verdict: &Verdict, reason: &str) -> io::Result<AcceptedFindings> {
        let mut count = 0;
        let text = revise::file(path, |text| {
            let accepted = parse(text, path, self.color)?.masked_by(mask::always());
            count = self.failing_count(verdict, &accepted);
            let appended = accepted.appended(text, &self.gated(verdict, &accepted), reason);
            appended.ok_or_else(|| {
                io::Error::other(format!(
                    "{}: new entries would change those that are there; write it as a list with \
                     dashes",
                    path.display()
                ))
            })
        })?;

        let plural = if count == 1 { "" } else { "s" };
        complain!("{}: {count} finding{plural} added", path.display());
        parse(&text, path, self.color)
    }
}

/// Whether the search has come to its end. The findings of one that was interrupted may be less
/// severe than they are, so this says that none is written to `path`.
fn is_complete(path: &Path) -> bool {
    let is_interrupted = batch::is_interrupted();
    if is_interrupted {
        complain!(
            "swarmlab: {} is not written, because the search was interrupted",
            path.display()
        );
    }
    !is_interrupted
}

/// Quotes a word of the command line. The value of `NAME=VALUE` is masked, unless it is a path.
pub(crate) fn masked_word(word: &str) -> String {
    match word.split_once('=') {
        Some((name, value)) if !Path::new(value).exists() => {
            quoted(&format!("{name}={}", mask::current().text(value)))
        }
        _ => quoted(word),
    }
}

/// Parses the file of accepted findings, and returns its entries as of today.
fn parse(text: &str, path: &Path, color: Color) -> io::Result<AcceptedFindings> {
    let accepted = AcceptedFindings::parse(text).map_err(|mistakes| {
        input::eprint_diagnostics(&mistakes, text, &path.to_string_lossy(), color);
        io::Error::other(format!(
            "{}: expected lines such as `- {{id: check/served/db, severity: high, reason: TEXT}}`",
            path.display()
        ))
    })?;

    let now = SystemTime::now().duration_since(UNIX_EPOCH);
    Ok(accepted.at(now.unwrap_or_default().as_secs()))
}
