//! What went wrong in a run.

use super::{Message, messages};
use crate::base::units::Duration;

messages! {
    in "problem";

    /// A command of the scenario file failed, or should have failed and did not.
    command(line: u64, command: &str, error: &str) = "line {line}: {command}: {error}";
    /// The same of a command that was typed by hand.
    typed_command(node: &str, command: &str, error: &str) = "{node}$ {command}: {error}";
    /// The command of a container is not simulated.
    container_command(service: &str, error: &str) = "the command of {service}: {error}";
    /// A fault of the scenario file changed nothing.
    fault(line: u64, reason: &str) = "line {line}: {reason}";
    /// The same of a fault that was injected by hand.
    injected_fault(reason: &str) = "{reason}";
    /// An expectation does not hold.
    expectation(line: u64, claim: Message, seen: Message) = "line {line}: {claim}: seen {seen}";

    /// A service has fewer running tasks than it wants.
    tasks_missing(service: &str, running: u64, wanted: u64) =
        "{service} has {running} of {wanted} tasks running";
    /// A job has fewer complete tasks than it wants.
    job_incomplete(service: &str, complete: u64, wanted: u64) =
        "{service} has {complete} of {wanted} tasks complete";
    /// The same, with what the missing tasks say.
    with_reason(what: Message, reason: &str) = "{what}. {reason}";

    /// Tasks fail, and so do those that replace them.
    tasks_keep_failing(service: &str, tasks: &[String], every_ns: Duration) =
        "{service}: {tasks} {tasks?fails|fail} every {every_ns}, indefinitely";
    /// Nodes reject tasks, and those that replace them.
    tasks_keep_being_rejected(service: &str, tasks: &[String], every_ns: Duration) =
        "{service}: {tasks} {tasks?is|are} rejected every {every_ns}, indefinitely";
    /// Tasks exit without an error, and so do those that replace them.
    tasks_keep_exiting(service: &str, tasks: &[String], every_ns: Duration) =
        "{service}: {tasks} {tasks?exits|exit} every {every_ns}, indefinitely";
    /// The same, with the error of the last task.
    with_error(what: Message, error: &str) = "{what}: {error}";

    /// What to do about files that a command reads and that do not exist.
    add_files(files: &[String]) =
        "{files}: put {files?it|them} beside the scenario file, or into `files` in it";
    /// What was probably meant.
    hint(hint: &str) = "{hint}";
}
