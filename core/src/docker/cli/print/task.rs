//! `docker service ps`, `node ps` and `stack ps` (docker/cli `cli/command/task`).

use serde_json::Value;

use super::fields::ellipsis;
use super::format::{Format, Row, RowFields, list};
use super::{familiar_image, host_ports, natural, short_id};
use crate::base::collections::StableSort as _;
use crate::base::go_template::capitalised;
use crate::base::time::{SimTime, human_age};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::state::model::{PortConfig, TaskState};

/// A task in a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TaskRow {
    /// The full ID.
    pub id: String,
    /// Name of its service and its slot, or the whole id of its node: `web.1`.
    pub name: String,
    /// The task's creation time. Of tasks with the same name, the newest comes first.
    pub created_at: SimTime,
    /// Image, as in the spec.
    pub image: String,
    /// The name of its node; empty until it is assigned.
    pub node: String,
    /// The task's desired state.
    pub desired_state: TaskState,
    /// The task's current state.
    pub state: TaskState,
    /// The time since it entered that state, in nanoseconds.
    pub age_ns: u64,
    /// The task's error, if any.
    pub error: String,
    /// The task's ports on its node.
    pub ports: Vec<PortConfig>,
}

/// The output options of task lists.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TaskListOptions {
    /// Table, template, JSON.
    pub format: Format,
    /// Print only IDs.
    pub quiet: bool,
    /// Do not truncate IDs, images and errors.
    pub no_trunc: bool,
    /// Print IDs of services and nodes instead of names. The caller that makes the rows applies it.
    pub no_resolve: bool,
}

impl TaskListOptions {
    /// Parses the flags that all task lists share.
    pub fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(Self {
            format: Format::of_list(matches)?,
            quiet: matches.flag("quiet"),
            no_trunc: matches.flag("no-trunc"),
            no_resolve: matches.flag("no-resolve"),
        })
    }
}

/// A task and how it is printed.
struct PrintedTask {
    task: TaskRow,
    no_trunc: bool,
}

impl Row for PrintedTask {
    const TYPE_NAME: &'static str = "*task.taskContext";
    const HEADINGS: &'static [(&'static str, &'static str)] = &[
        ("ID", "ID"),
        ("Name", "NAME"),
        ("Image", "IMAGE"),
        ("Node", "NODE"),
        ("DesiredState", "DESIRED STATE"),
        ("CurrentState", "CURRENT STATE"),
        ("Error", "ERROR"),
        ("Ports", "PORTS"),
    ];
    const COLUMNS: &'static [&'static str] = &[
        "ID",
        "Name",
        "Image",
        "Node",
        "DesiredState",
        "CurrentState",
        "Error",
        "Ports",
    ];

    fn fields(&self) -> RowFields {
        /// Longer errors are truncated.
        const ERROR_WIDTH: usize = 30;

        let task = &self.task;
        let (id, image, error) = if self.no_trunc {
            (task.id.as_str(), task.image.as_str(), task.error.clone())
        } else {
            (
                short_id(&task.id),
                familiar_image(&task.image),
                ellipsis(&task.error, ERROR_WIDTH),
            )
        };

        let quoted_error = if error.is_empty() {
            error
        } else {
            format!("\"{error}\"")
        };
        let state = format!(
            "{} {} ago",
            capitalised(task.state.as_str()),
            human_age(task.age_ns).to_lowercase()
        );

        RowFields::from([
            ("ID", Value::from(id)),
            ("Name", Value::from(task.name.as_str())),
            ("Image", Value::from(image)),
            ("Node", Value::from(task.node.as_str())),
            (
                "DesiredState",
                Value::from(capitalised(task.desired_state.as_str())),
            ),
            ("CurrentState", Value::from(state)),
            ("Error", Value::from(quoted_error)),
            ("Ports", Value::from(host_ports(&task.ports))),
        ])
    }
}

/// Prints tasks by name, the newest of a name first and the older ones indented under it.
pub(crate) fn task_ls(
    mut rows: Vec<TaskRow>,
    options: &TaskListOptions,
) -> Result<String, CommandOutput> {
    // Rows are in creation order: of two with the same time, the later row is the newer task.
    rows.reverse();
    rows.order_by(|a, b| natural(&a.name, &b.name).then(b.created_at.cmp(&a.created_at)));

    let is_table = matches!(options.format, Format::Table | Format::TableOf(_));
    let mut printed: Vec<PrintedTask> = Vec::new();
    let mut previous_name = String::new();
    for mut task in rows {
        let name = task.name.clone();
        if is_table && previous_name == name {
            task.name = format!(" \\_ {name}");
        }
        previous_name = name;
        printed.push(PrintedTask {
            task,
            no_trunc: options.no_trunc,
        });
    }
    list(&printed, &options.format, options.quiet)
}
