//! Warnings about a Markdown page whose run is not what the page says.

use super::{Message, messages};

messages! {
    in "page";

    /// The output of a command contradicts the output that the page prints under it.
    output_differs(#[quoted] command: &str, page: Message, run: Message) = "`{command}`: the page shows {page}, but the run shows {run}";
    /// One side of such a difference has these facts, which are in docker's words.
    facts(facts: &[String]) = "{facts}";
    /// One side lists only these objects, and lacks those of the other side.
    only(names: &[String]) = "only {names}";
    /// One side begins with this line.
    line(#[quoted] text: &str) = "`{text}`";
    /// One side has no output, or an empty list.
    nothing() = "nothing";
    /// The page shows a task on a machine that the swarm lacks.
    not_in_swarm(machines: &[String]) = "the page shows tasks on {machines}, which {machines?is|are} not in the swarm of the run";
    /// A service is created although machines that the page names have not joined the swarm.
    never_joined(machines: &[String]) = "{machines} {machines?has|have} not joined the swarm, so this runs on fewer nodes than the page has";
    /// A command has run on another machine than the page names.
    runs_elsewhere(place: &str, machine: &str) = "the page types this on {place}, but it ran on {machine}";
    /// The page sends its reader to a worker for a command that needs a manager.
    not_a_manager(place: &str, machine: &str) = "the page types this on {place}, but only a manager accepts it, so it ran on {machine}";
    /// A command that logs in to a machine has failed.
    not_logged_in(#[quoted] command: &str, machine: &str) = "`{command}` has not logged in, so the next commands run on {machine}";
    /// `docker swarm join` names an address that no machine has.
    stray_address(written: &str, used: &str) = "no machine has the address {written}, so the block joined {used}";
    /// Two placeholders have got the same value, because the cluster has no other.
    shared_value(first: &str, second: &str, value: &str) = "{first} and {second} both stand for {value}, because the cluster has nothing else that fits";
    /// A block that is not declared as a script needs a program that is not simulated.
    block_dropped(#[quoted] beginning: &str) = "the block is not run, because `{beginning} ...` is not simulated; mark it with `skip` if that is right";
    /// A docker command is in a place where nothing is run.
    command_dropped(#[quoted] beginning: &str) = "`{beginning} ...` is not run; put it into a block of the language sh, or mark its block with `skip`";
    /// A page does better without a machine that was inferred from a constraint.
    without_constrained_machine() = "The page runs on the default machines, because it is not as expected with the machine that only its constraint on `node.hostname` names.";
    /// A page passes only with the machines and the timing of version 0.4.
    as_in_0_4() = "The page fails with today's machines and timing, so it runs as in swarmlab 0.4, where the commands of a block follow each other at once and no wait is taken from the text.";
    /// A page passes only with the machines and the timing of version 0.3.
    as_in_0_3() = "The page fails with today's machines and timing, so it runs as in swarmlab 0.3, on the default machines and without time between the commands of a block.";
    /// A block shows only a part of a stack file.
    excerpt_dropped(file: &str) = "the block is only a part of {file}, so that file is not changed; print the whole file, or mark the block with `skip`";
}
