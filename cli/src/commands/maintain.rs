//! `swarmlab maintain`

use std::io;
use std::path::Path;

use swarmlab_core::internal::maintenance::{
    self, Error, Maintenance, MaintenanceOptions, Order, Rehearsal,
};
use swarmlab_core::internal::project::{ReportSubject, StackReview, add_mistakes_of_scenario};
use swarmlab_core::internal::report::document::{Document, DocumentPart};
use swarmlab_core::simulation::RunOptions;

use crate::args::{self, Color};
use crate::exit_code::ExitCode;
use crate::files::{self, Readers};
use crate::gate::Gate;
use crate::output::complain;
use crate::report::{self, Report};
use crate::subject::Subject;
use crate::{cluster, many};

pub(crate) fn run(
    arguments: &args::Maintain,
    command_line: &[String],
    color: Color,
) -> io::Result<ExitCode> {
    let gate = Gate::read(&arguments.gate, color)?.with_command_line(command_line);
    let budget = arguments.limits.budget();
    let Some(mut subject) = Subject::read(
        &arguments.inputs,
        arguments.generated_cluster,
        &arguments.overrides,
        &[],
        budget,
        color,
    )?
    else {
        return Ok(ExitCode::Input);
    };
    if arguments.script.is_some() && subject.has_generated_cluster() {
        return Err(io::Error::other(
            "--script needs your own cluster: add --against or --from-docker",
        ));
    }
    arguments.images.set_as_defaults_of(&mut subject.scenario);

    rehearse_and_report(&subject, &gate, arguments, color)
}

/// Plays each order of the nodes, judges the best one, and writes its report and its script.
fn rehearse_and_report(
    subject: &Subject,
    gate: &Gate<'_>,
    arguments: &args::Maintain,
    color: Color,
) -> io::Result<ExitCode> {
    let budget = arguments.limits.budget();
    let scenario = &subject.scenario;
    let review = subject.review(budget)?;
    let options = subject.input.run_options(budget);
    let Some(rehearsal) = prepare_rehearsal(subject, &options, arguments, color) else {
        return Ok(ExitCode::Input);
    };

    let played = many::map(rehearsal.orders(), |(ordered_by, nodes)| {
        rehearsal.play(*ordered_by, nodes)
    });
    let (mut best, others) = maintenance::best(played);

    // The review adds the findings about the stack files, so it has to come before the gate.
    match &review {
        Some(review) => review.judge_with_lint(&mut best.verdict, scenario),
        None => add_mistakes_of_scenario(&mut best.verdict, scenario, &options),
    }
    gate.decide_what_fails(&mut best.verdict)?;
    if !arguments.detail.no_remedies
        && let Some(review) = &review
    {
        // Repeats the maintenance with remedies for the worst findings, and adds the results.
        review.test_maintenance(&mut best, scenario, &options);
    }

    let accept_command =
        gate.accepting_command(&best.verdict, &arguments.inputs, subject.project.as_ref());
    let report = write_script_and_build_report(
        arguments,
        subject,
        review.as_ref(),
        &best,
        &others,
        accept_command,
    )?;
    report::write("Maintenance", &report, &best, &arguments.reports, color)?;
    Ok(ExitCode::ok_if(best.succeeds()))
}

/// Lets the cluster settle, and chooses the orders to try. `None` if the errors have been printed.
fn prepare_rehearsal(
    subject: &Subject,
    options: &RunOptions,
    arguments: &args::Maintain,
    color: Color,
) -> Option<Rehearsal> {
    match Rehearsal::prepare(&subject.scenario, options, &maintenance_options(arguments)) {
        Ok(rehearsal) => Some(rehearsal),
        Err(Error::Scenario(mistakes)) => {
            subject.eprint_diagnostics(&mistakes, color);
            None
        }
        Err(error) => {
            complain!("swarmlab: {}: {error}", subject.name);
            None
        }
    }
}

fn maintenance_options(arguments: &args::Maintain) -> MaintenanceOptions {
    MaintenanceOptions {
        reboot_ns: arguments.reboot,
        order: if arguments.order.is_empty() {
            Order::Best
        } else {
            Order::Given(arguments.order.clone())
        },
    }
}

/// Returns the report on the best order of nodes, after writing the file of `--script`.
fn write_script_and_build_report(
    arguments: &args::Maintain,
    subject: &Subject,
    review: Option<&StackReview<'_>>,
    best: &Maintenance,
    others: &[Maintenance],
    accept_command: Option<String>,
) -> io::Result<Report> {
    let mut document = if subject.has_generated_cluster() {
        maintenance::document_without_script(best, others)
    } else {
        document_with_script(best, others, arguments.script.as_deref())?
    };

    // The review of stack files places the cases and folds the report itself.
    let mut shorter = None;
    if review.is_none() {
        cluster::locate_test_cases(&mut document, subject.file.as_deref(), &subject.scenario);
        shorter = folded_document(arguments, best, others);
    }

    let no_extra_sentence = "";
    let report_subject = ReportSubject::Other(&best.verdict, no_extra_sentence);
    Ok(
        Report::new(document, review, report_subject, arguments.detail)
            .with_accept_command(accept_command)
            .or_folded(shorter),
    )
}

/// Returns a shorter document that only mentions the script, unless the user has asked for the
/// script or for everything, or the set-up has failed.
fn folded_document(
    arguments: &args::Maintain,
    best: &Maintenance,
    others: &[Maintenance],
) -> Option<Document> {
    if arguments.script.is_some() || arguments.detail.all || best.has_failed_setup() {
        return None;
    }
    let note = "`--script FILE` writes a script that does this maintenance.";
    Some(document_with_note(best, others, note.to_owned()))
}

/// Writes the script to its file, or else into the document. After a failed set-up, it does
/// neither.
fn document_with_script(
    best: &Maintenance,
    others: &[Maintenance],
    script: Option<&Path>,
) -> io::Result<Document> {
    if best.has_failed_setup() {
        return Ok(maintenance::document(best, others));
    }

    let has_values = best.script_has_hidden_values();
    if let Some(script) = script {
        files::write_script(Readers::only_owner_if(has_values), script, best.script())?;
        let note = format!(
            "The script is in {}. Its first lines say how to run it.",
            script.display()
        );
        return Ok(document_with_note(best, others, note));
    }

    let mut document = maintenance::document(best, others);
    if has_values {
        let hint = "--script FILE writes it.".to_owned();
        document.parts.push(DocumentPart::Paragraph(hint));
    }
    Ok(document)
}

/// Returns the document with a note in place of the script.
fn document_with_note(best: &Maintenance, others: &[Maintenance], note: String) -> Document {
    let mut document = maintenance::document_without_script(best, others);
    document.parts.push(DocumentPart::Paragraph(note));
    document
}
