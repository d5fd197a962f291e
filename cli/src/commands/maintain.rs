//! `swarmlab maintain`

use std::io;

use swarmlab_core::maintenance::{self, Error, MaintenanceOptions, Order, Rehearsal};
use swarmlab_core::report::document::DocumentPart;

use crate::args::{self, Color};
use crate::cluster::{self, ClusterText};
use crate::exit_code::ExitCode;
use crate::files::{self, Readers};
use crate::gate::Gate;
use crate::output::complain;
use crate::{batch, input, many, mask, report};

pub(crate) fn run(arguments: &args::Maintain, color: Color) -> io::Result<ExitCode> {
    let (file, gate) = (
        arguments.file.as_deref(),
        Gate::read(&arguments.gate, color)?,
    );
    let Some(ClusterText { text, path }) = cluster::read(file, &arguments.engine, color)? else {
        return Ok(ExitCode::Input);
    };
    let Some((input, mut scenario)) = batch::parse(text, path, &arguments.overrides, color)? else {
        return Ok(ExitCode::Input);
    };
    arguments.images.put_into(&mut scenario);
    let question = MaintenanceOptions {
        reboot_ns: arguments.reboot,
        order: if arguments.order.is_empty() {
            Order::Best
        } else {
            Order::Given(arguments.order.clone())
        },
    };
    let rehearsal = match Rehearsal::prepare(
        &scenario,
        &input.run_options(arguments.limits.budget()),
        &question,
    ) {
        Ok(rehearsal) => rehearsal,
        Err(Error::Scenario(mistakes)) => {
            input::report_with(
                &input.settings,
                &mistakes,
                &input.text,
                &path.to_string_lossy(),
                color,
            );
            return Ok(ExitCode::Input);
        }
        Err(error) => {
            complain!("swarmlab: {}: {error}", path.display());
            return Ok(ExitCode::Input);
        }
    };
    let played = many::map(rehearsal.orders(), |(by, nodes)| rehearsal.play(*by, nodes));
    let (mut best, others) = maintenance::best(played);
    gate.apply(&mut best.verdict)?;
    // The script compares the cluster with what was rehearsed, so nothing can be hidden in it.
    let has_values = mask::current().text(best.script()) != best.script();
    let mut document = match &arguments.script {
        Some(script) => {
            files::write_script(Readers::only_owner_if(has_values), script, best.script())?;
            let mut document = maintenance::document_without_script(&best, &others);
            document.parts.push(DocumentPart::Paragraph(format!(
                "The script is in {}. Its first lines say how to run it.",
                script.display()
            )));
            document
        }
        None if has_values => {
            let mut document = maintenance::document_without_script(&best, &others);
            let why = "The script is left out, because it has the value of a variable: --script FILE writes it.";
            document.parts.push(DocumentPart::Paragraph(why.to_owned()));
            document
        }
        None => maintenance::document(&best, &others),
    };
    cluster::place_cases(&mut document, file, &scenario);
    report::write("Maintenance", &document, &best, &arguments.reports, color)?;
    Ok(if best.succeeds() {
        ExitCode::Ok
    } else {
        ExitCode::Failed
    })
}
