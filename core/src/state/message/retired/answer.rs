//! The retired messages of the family `answer`.

use crate::state::message::{Message, messages};

messages! {
    in "answer";

    /// A sentence that is true of runs which no earlier sentence has counted.
    in_other_runs(sentence: Message, count: u64) = "{sentence} in {count} other {count?run|runs}";
    /// The variants differ, but not in these services.
    unaffected(services: Message) = "This does not affect {services}";
    /// The harms that are each too rare to be named.
    something_wrong() = "Something else goes wrong";
    /// No service is ever down.
    all_stay_up() = "All services stay up";
    /// The services that no other sentence names are never down.
    others_stay_up() = "The other services stay up";
    /// The log of a run is full.
    too_long_to_follow() = "Not known, because a run has too many events";
    /// The last requests of a client fail.
    requests_keep_failing() = "Requests still fail at the end";
    /// Tasks of the services that no sentence has named.
    other_tasks(count: Message, most: u64) = "{count} other {most?task|tasks}";
    /// Tasks on workers among which chance decides.
    on_workers(tasks: Message) = "{tasks} on workers";
    /// Tasks on managers among which chance decides.
    on_managers(tasks: Message) = "{tasks} on managers";
    /// Tasks are neither restarted nor moved.
    are_kept(tasks: Message, most: u64) = "{tasks} {most?is|are} kept";
    /// Tasks got successors during a partition, which has ended.
    run_while_cut_off(tasks: Message, most: u64) =
        "{tasks} {most?keeps|keep} running until the partition ends, but {most?is|are} replaced";
    /// Slots are in a restart loop.
    fail_in_loop(tasks: Message, most: u64) =
        "{tasks} {most?is|are} replaced by tasks that fail again and again";
}
