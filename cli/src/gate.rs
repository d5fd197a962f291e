//! The file of accepted findings, and `--fail-on`.

use std::io;
use std::path::Path;

use swarmlab_core::report::accepted::AcceptedFindings;
use swarmlab_core::report::verdict::Verdict;

use crate::args::{self, Color};
use crate::output::complain;
use crate::{claims, files, input};

/// What the caller has said about findings.
pub(crate) struct Gate<'a> {
    arguments: &'a args::Gate,
    color: Color,
    text: String,
    accepted: AcceptedFindings,
}

impl<'a> Gate<'a> {
    /// Reads the file, so that a mistake in it shows before a long search.
    pub(crate) fn read(arguments: &'a args::Gate, color: Color) -> io::Result<Self> {
        let (text, accepted) = match &arguments.accepted {
            Some(path) if arguments.write_accepted.is_some() && !path.exists() => {
                claims::input(path).map(|()| Default::default())?
            }
            Some(path) => {
                let text = files::read(path)?;
                let accepted = parse(&text, path, color)?;
                (text, accepted)
            }
            None => Default::default(),
        };
        Ok(Self {
            arguments,
            color,
            text,
            accepted,
        })
    }

    /// Whether it may change a verdict.
    pub(crate) const fn is_given(&self) -> bool {
        self.arguments.accepted.is_some() || self.arguments.fail_on.is_some()
    }

    /// Decides which findings fail, after adding them to the file if the caller asks for that.
    pub(crate) fn apply(&self, verdict: &mut Verdict) -> io::Result<()> {
        let args::Gate {
            accepted,
            fail_on,
            write_accepted,
        } = self.arguments;
        if self.is_given() {
            verdict.gate(&self.accepted, *fail_on);
        }
        if let (Some(path), Some(reason)) = (accepted, write_accepted) {
            let count = verdict.findings.iter().filter(|it| it.fails).count();
            let text = self.text.clone() + &self.accepted.additions(&self.text, verdict, reason);
            verdict.gate(&parse(&text, path, self.color)?, *fail_on);
            files::write(path, &text)?;
            complain!(
                "{}: {count} finding{} added",
                path.display(),
                if count == 1 { "" } else { "s" }
            );
        }
        Ok(())
    }
}

fn parse(text: &str, path: &Path, color: Color) -> io::Result<AcceptedFindings> {
    AcceptedFindings::parse(text).map_err(|mistakes| {
        input::report(&mistakes, text, &path.to_string_lossy(), color);
        io::Error::other(format!(
            "{}: expected lines such as `- {{id: check/served/db, severity: high, reason: TEXT}}`",
            path.display()
        ))
    })
}
