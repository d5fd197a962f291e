//! `docker config` and `docker secret`, and the lookup of the names in a service spec.
//!
//! Left out: `docker secret create --driver`.

use std::sync::Arc;

use super::inspect::{finish, look_up};
use super::{filter, find, join};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::data_object::{DataCommand, DataCreate};
use crate::docker::cli::print::{self, DataPretty, DataRow, Format, InspectFormat};
use crate::docker::cli::values::ListFilter;
use crate::manager::control::{self, DataObject, Refusal};
use crate::state::api::{self, to_base64};
use crate::state::context::Context;
use crate::state::model::{Annotations, Config, FileReference, Secret, ServiceSpec};

/// Runs a command of `docker config` or `docker secret`.
pub(super) fn run<T: DataObject>(context: &mut Context, command: &DataCommand) -> CommandOutput {
    match command {
        DataCommand::Create(create) => create_one::<T>(context, create),
        DataCommand::Inspect { names, format } => inspect::<T>(context, names, format),
        DataCommand::Ls {
            filters,
            format,
            quiet,
        } => ls::<T>(context, filters, format, *quiet)
            .map_or_else(|refusal| refusal, CommandOutput::printed),
        DataCommand::Rm { names } => join(names.iter().map(|name| rm_one::<T>(context, name))),
    }
}

fn ls<T: DataObject>(
    context: &Context,
    filters: &[ListFilter],
    format: &Format,
    quiet: bool,
) -> Result<String, CommandOutput> {
    let rows = rows::<T>(context, filters)?;
    if T::WORD == Config::WORD {
        print::config_ls(rows, format, quiet)
    } else {
        print::secret_ls(rows, format, quiet)
    }
}

fn rm_one<T: DataObject>(context: &mut Context, name: &str) -> CommandOutput {
    let removed = find::data_object::<T>(context, name)
        .and_then(|object| Ok(control::remove_data::<T>(context, object.id())?));
    match removed {
        Ok(()) => CommandOutput::printed(format!("{name}\n")),
        Err(refusal) => refusal.into(),
    }
}

/// Whether the engine returns the data: for configs, but not for secrets.
fn shows_data<T: DataObject>() -> bool {
    T::WORD == "config"
}

fn create_one<T: DataObject>(context: &mut Context, create: &DataCreate) -> CommandOutput {
    if !create.driver.is_empty() {
        return CommandOutput::not_simulated(
            "a secret that a driver provides is not simulated yet",
        );
    }
    let data = match read_data::<T>(context, create.file.as_deref()) {
        Ok(data) => data,
        Err(refusal) => return refusal,
    };

    let annotations = Annotations {
        name: create.name.clone(),
        labels: create.labels.clone(),
    };
    let object = T::new(
        annotations,
        crate::shell::file_bytes(&data).into(),
        create.template_driver.clone(),
    );
    match control::create_data(context, object) {
        Ok(id) => CommandOutput::printed(format!("{}\n", context.ids.text(id))),
        Err(error) => error.into(),
    }
}

/// Reads the data of a new object from a file of the client, or for `-` from standard input.
fn read_data<T: DataObject>(
    context: &Context,
    file: Option<&str>,
) -> Result<Arc<str>, CommandOutput> {
    match file {
        None | Some("") => Err(CommandOutput::refused(format!(
            "{} file is required",
            T::WORD
        ))),
        Some("-") => match context.client.input() {
            Some(input) if !input.is_empty() => Ok(input),
            // A simulated terminal has no input.
            _ => Err(CommandOutput::refused(
                "error reading from STDIN: data is empty",
            )),
        },
        Some(file) => match context.client.read(file) {
            Ok(content) if content.is_empty() => Err(CommandOutput::refused(format!(
                "error reading from {file}: data is empty"
            ))),
            Ok(content) => Ok(Arc::clone(content)),
            Err(why) => Err(
                CommandOutput::refused(format!("error reading from {file}: {why}")).into_mistake(),
            ),
        },
    }
}

fn inspect<T: DataObject>(
    context: &Context,
    names: &[String],
    format: &InspectFormat,
) -> CommandOutput {
    let (objects, refusal) = look_up(names, |name| find::data_object::<T>(context, name));
    let printed = if *format == InspectFormat::Pretty {
        let shown: Vec<_> = objects.iter().map(|it| pretty(context, &**it)).collect();
        Ok(print::data_pretty(&shown))
    } else {
        let shown: Vec<_> = objects.iter().map(|it| api_data(context, &**it)).collect();
        print::inspect(&shown, format)
    };
    finish(printed, refusal)
}

/// A config or secret as the Engine API returns it, without the data of a secret.
pub(in crate::docker) fn api_data<T: DataObject>(context: &Context, object: &T) -> api::Data {
    let annotations = object.annotations();
    let templating = (!object.template_driver().is_empty()).then(|| api::Driver {
        name: object.template_driver().to_owned(),
        ..api::Driver::default()
    });
    api::Data {
        head: api::Head::of(context.ids.text(object.id()), &object.meta()),
        spec: api::DataSpec {
            name: annotations.name.clone(),
            labels: Some(annotations.labels.clone()),
            data: if shows_data::<T>() {
                to_base64(object.data())
            } else {
                String::new()
            },
            driver: None,
            templating,
        },
    }
}

fn pretty<T: DataObject>(context: &Context, object: &T) -> DataPretty {
    DataPretty {
        id: context.ids.text(object.id()),
        meta: object.meta(),
        annotations: object.annotations().clone(),
        data: shows_data::<T>().then(|| object.data().to_vec()),
    }
}

fn rows<T: DataObject>(context: &Context, filters: &[ListFilter]) -> Result<Vec<DataRow>, Refusal> {
    let row = |object: &Arc<T>| DataRow {
        id: context.ids.text(object.id()),
        name: object.annotations().name.clone(),
        labels: object.annotations().labels.clone(),
        created_ago_ns: context.now.since(object.meta().created_at),
        updated_ago_ns: context.now.since(object.meta().updated_at),
    };
    Ok(listed::<T>(context, filters)?.iter().map(row).collect())
}

/// The objects that match the filters.
pub(in crate::docker) fn listed<T: DataObject>(
    context: &Context,
    filters: &[ListFilter],
) -> Result<Vec<Arc<T>>, Refusal> {
    filter::check_keys(filters, &["id", "name", "names", "label"])?;

    let passes = |object: &T| {
        let Annotations { name, labels } = object.annotations();
        let id = || context.ids.text(object.id());
        filter::allows(filters, "id", |prefix| id().starts_with(prefix))
            && filter::allows(filters, "name", |prefix| name.starts_with(prefix))
            && filter::allows(filters, "names", |full_name| name == full_name)
            && filter::allows_labels(filters, "label", Some(labels))
    };
    Ok(T::all(&context.store)
        .filter(|object| passes(object))
        .cloned()
        .collect())
}

/// Resolves the secrets and configs that a service spec references by name only (docker/cli
/// `cli/command/service/parse.go`).
pub(crate) fn look_up_references(context: &Context, spec: &mut ServiceSpec) -> Result<(), Refusal> {
    resolve_references::<Secret>(context, spec)?;
    resolve_references::<Config>(context, spec)
}

/// Fills in the ids of the secrets or configs that a spec has only by name. Like the client, it
/// refuses two of them with the same target.
fn resolve_references<T: DataObject>(
    context: &Context,
    spec: &mut ServiceSpec,
) -> Result<(), Refusal> {
    let references = T::references(&spec.task);
    // Return before `make_mut` below would copy a shared task spec for nothing.
    if references.iter().all(|reference| reference.id.is_some()) {
        return Ok(());
    }

    let word = T::WORD;
    check_distinct_targets(word, references)?;

    let task = Arc::make_mut(&mut spec.task);
    for reference in T::references_mut(&mut task.container.runtime) {
        if reference.id.is_some() {
            continue;
        }
        let name = &reference.source;
        let Some(object) = T::all(&context.store).find(|it| it.annotations().name == *name) else {
            return Err(Refusal::by_client(format!("{word} not found: {name}")));
        };
        reference.id = Some(object.id().into());
    }
    Ok(())
}

/// Refuses two references without an id that have the same target. `word` names their kind.
fn check_distinct_targets(word: &str, references: &[FileReference]) -> Result<(), Refusal> {
    let mut targets: Vec<&str> = Vec::new();
    for reference in references.iter().filter(|it| it.id.is_none()) {
        if targets.contains(&reference.target.as_str()) {
            let name = &reference.source;
            return Err(Refusal::by_client(format!(
                "duplicate {word} target for {name} not allowed"
            )));
        }
        targets.push(&reference.target);
    }
    Ok(())
}
