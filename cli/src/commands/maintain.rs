//! `swarmlab maintain`

use std::io;
use std::path::Path;

use swarmlab_core::maintenance::{self, Error, Maintenance, MaintenanceOptions, Order, Rehearsal};
use swarmlab_core::project::ReportSubject;
use swarmlab_core::report::document::{Document, DocumentPart};

use crate::args::{self, Color};
use crate::exit_code::ExitCode;
use crate::files::{self, Readers};
use crate::gate::Gate;
use crate::output::complain;
use crate::report::{self, Report};
use crate::subject::Subject;
use crate::{cluster, input, many};

pub(crate) fn run(
    arguments: &args::Maintain,
    typed: &[String],
    color: Color,
) -> io::Result<ExitCode> {
    let (gate, budget) = (
        Gate::read(&arguments.gate, color)?.of_line(typed),
        arguments.limits.budget(),
    );
    let Some(mut subject) = Subject::read(
        (&arguments.inputs, arguments.made_up),
        &arguments.overrides,
        &[],
        budget,
        color,
    )?
    else {
        return Ok(ExitCode::Input);
    };
    if arguments.script.is_some() && subject.is_made_up() {
        return Err(io::Error::other(
            "--script needs your own cluster: add --against or --from-docker",
        ));
    }
    arguments.images.put_into(&mut subject.scenario);
    let Subject {
        input,
        scenario,
        name,
        ..
    } = &subject;
    let (review, options) = (subject.review(budget)?, input.run_options(budget));
    let question = MaintenanceOptions {
        reboot_ns: arguments.reboot,
        order: if arguments.order.is_empty() {
            Order::Best
        } else {
            Order::Given(arguments.order.clone())
        },
    };
    let rehearsal = match Rehearsal::prepare(scenario, &options, &question) {
        Ok(rehearsal) => rehearsal,
        Err(Error::Scenario(mistakes)) => {
            input::report_with(&input.settings, &mistakes, &input.text, name, color);
            return Ok(ExitCode::Input);
        }
        Err(error) => {
            complain!("swarmlab: {name}: {error}");
            return Ok(ExitCode::Input);
        }
    };
    let played = many::map(rehearsal.orders(), |(by, nodes)| rehearsal.play(*by, nodes));
    let (mut best, others) = maintenance::best(played);
    if let Some(review) = &review {
        review.judge(&mut best.verdict, scenario);
    }
    gate.apply(&mut best.verdict)?;
    if let Some(review) = review.as_ref().filter(|_| !arguments.detail.no_remedies) {
        review.test_maintenance(&mut best, scenario, &options);
    }
    let mut document = if subject.is_made_up() {
        maintenance::document_without_script(&best, &others)
    } else {
        with_script(&best, &others, arguments.script.as_deref())?
    };
    if review.is_none() {
        cluster::place_cases(&mut document, subject.file.as_deref(), scenario);
    }
    let hides_script =
        arguments.script.is_none() && !arguments.detail.all && !best.has_failed_setup();
    let shorter = (review.is_none() && hides_script).then(|| {
        let mut document = maintenance::document_without_script(&best, &others);
        let hint = "`--script FILE` writes a script that does this maintenance.";
        document
            .parts
            .push(DocumentPart::Paragraph(hint.to_owned()));
        document
    });
    let report = Report::new(
        document,
        review.as_ref(),
        ReportSubject::Other(&best.verdict, ""),
        arguments.detail,
    )
    .with_accept_command(gate.accepting_command(
        &best.verdict,
        &arguments.inputs,
        subject.project.as_ref(),
    ))
    .or_folded(shorter);
    report::write("Maintenance", &report, &best, &arguments.reports, color)?;
    Ok(if best.succeeds() {
        ExitCode::Ok
    } else {
        ExitCode::Failed
    })
}

/// Writes the script to its file, or else into the document. After a failed set-up, it does
/// neither.
fn with_script(
    best: &Maintenance,
    others: &[Maintenance],
    script: Option<&Path>,
) -> io::Result<Document> {
    if best.has_failed_setup() {
        return Ok(maintenance::document(best, others));
    }
    let has_values = best.script_has_hidden_values();
    Ok(match script {
        Some(script) => {
            files::write_script(Readers::only_owner_if(has_values), script, best.script())?;
            let mut document = maintenance::document_without_script(best, others);
            document.parts.push(DocumentPart::Paragraph(format!(
                "The script is in {}. Its first lines say how to run it.",
                script.display()
            )));
            document
        }
        None => {
            let mut document = maintenance::document(best, others);
            let hint = || DocumentPart::Paragraph("--script FILE writes it.".to_owned());
            document.parts.extend(has_values.then(hint));
            document
        }
    })
}
