//! `swarmlab diagnostic`

use std::io::{self, Write};

use swarmlab_core::internal::diagnostic::{Code, nearest};
use swarmlab_core::internal::lint;
use swarmlab_core::internal::report::finding::FindingKind;

use crate::args::{Color, Diagnostic};
use crate::exit_code::ExitCode;
use crate::output::{self, complain};

pub(crate) fn run(arguments: &Diagnostic) -> io::Result<ExitCode> {
    let mut out = output::stdout(Color::Auto);
    let Some(text) = &arguments.code else {
        write_list(&mut out)?;
        out.flush()?;
        return Ok(ExitCode::Ok);
    };

    if let Some(kind) = FindingKind::named(text) {
        write!(out, "{}", lint::explanation(kind))?;
    } else if let Some(code) = Code::parse(text) {
        writeln!(out, "{code}: {}\n\n{}", code.title(), code.explanation())?;
    } else {
        match nearest(text, FindingKind::ALL.iter().map(|it| it.as_str())) {
            Some(kind) => complain!("there is no kind of finding {text}; did you mean {kind}?"),
            None => complain!("there is no code {text}; `swarmlab diagnostic` lists them all"),
        }
        return Ok(ExitCode::Input);
    }
    out.flush()?;
    Ok(ExitCode::Ok)
}

/// Lists all diagnostic codes, and the kinds of findings that `lint` reports.
fn write_list(out: &mut impl Write) -> io::Result<()> {
    for &code in Code::ALL {
        writeln!(out, "{code}  {}", code.title())?;
    }

    writeln!(out, "\nFindings of `swarmlab lint`:")?;
    for kind in lint::reported_kinds() {
        writeln!(out, "{:<17}  {}", kind.as_str(), kind.about())?;
    }
    Ok(())
}
