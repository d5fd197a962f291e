//! The titles and cells of the table in which `check` says what becomes of each service.

use super::{Message, messages};
use crate::base::units::Duration;

messages! {
    in "service_table";

    /// The title of the column for runs without a failure.
    nothing_fails() = "nothing fails";
    /// The title of the column for `crash`.
    crash() = "a node loses power";
    /// The title of the column for `zone`.
    zone() = "a zone loses power";
    /// The title of the column for failures of the network.
    cut_off() = "a node is cut off";
    /// The title of the column for failures of an engine whose containers run on.
    engine_fails() = "Docker hangs or is killed";
    /// The title of the column for failures of the network and of an engine.
    cut_off_or_hangs() = "a node is cut off, or hangs";
    /// The title of the column for `kill`.
    killed() = "its process is killed";
    /// The title of the column for `unhealthy`.
    unhealthy() = "it turns unhealthy";
    /// The title of the column for `kill` and `unhealthy`.
    killed_or_unhealthy() = "it is killed, or unhealthy";
    /// The title of the column for `reboot`.
    reboot() = "a node reboots";
    /// The title of the column for `stop-engine`.
    engine_stops() = "Docker is stopped";
    /// The title of the column for `reboot` and `stop-engine`.
    reboot_or_stop() = "a node reboots, or Docker stops";
    /// The title of the column for runs with more than one failure.
    several() = "several failures";

    /// No run has had this failure for the service.
    not_tested() = "not tested";
    /// The task of the service is a job or a migration.
    meant_to_end() = "meant to end";
    /// A task of the service was available all the time.
    up() = "up";
    /// A task was available, but requests to its route or port have failed.
    loses_requests() = "up, loses requests";
    /// An update of the service did not complete.
    update_stops() = "update stops";
    /// The service was down only after a healthy worker had been marked down.
    rarely_down(lasting_ns: Duration) = "rarely down {lasting_ns}";
    /// The service was down, and came back by itself.
    down(lasting_ns: Duration) = "down {lasting_ns}";
    /// Some tasks of the service were never replaced.
    loses_tasks() = "may lose tasks";
    /// The service is down for as long as the failure lasts.
    down_until_repair() = "down until repair";
    /// The service did not come back, even after the repair.
    stays_down() = "may stay down";
    /// The service does not run even without a failure.
    never_starts() = "never starts";
    /// A cell whose service also had two containers for one replica.
    and_runs_twice(harm: Message) = "{harm}, runs twice";

    /// The service keeps nothing.
    no_data() = "none";
    /// Nothing shows whether the service keeps anything.
    unknown_data() = "unknown";
    /// All nodes reach the data.
    shared_data() = "shared";
    /// The task can only run on the node that has its data.
    kept_data() = "kept";
    /// Each node of a global service has data of its own.
    data_per_node() = "one per node";
    /// The data is in a path of the host, or no run has moved the task.
    data_at_risk() = "may be left behind";
    /// The service keeps data, and no mount is known to hold it.
    data_may_be_lost() = "may be lost";
    /// A task has started away from its volume.
    data_left_behind() = "left behind";
    /// No mount holds the data.
    data_lost() = "lost";
}
