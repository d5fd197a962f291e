//! What a console tells a newcomer after a command.

use super::messages;

messages! {
    in "tip";

    /// A list shows a swarm that is still at work.
    clock_stands() = "the clock is paused between commands; `tick 5s` lets time pass, and `run until converged` waits for the services";
    /// A command has failed that works a little later.
    too_early(seconds: u64) = "this fails only because the clock is paused between commands; it works after `tick {seconds}s`";
    /// A command has failed with an address in the network of the machines that none of them has.
    no_such_address(address: &str, machines: &str) = "no machine has the address {address}; there are {machines}";
    /// A line begins with the prompt of the page that it was copied from.
    pasted_prompt(prompt: &str) = "`{prompt}` is a prompt, and no part of the command; type the line without it";
    /// A line still has a placeholder of the page that it was copied from.
    pasted_placeholder(placeholder: &str) = "`{placeholder}` is a placeholder, which the shell takes for redirections; replace it and its angle brackets with your own value";
    /// An option begins with a dash from a word processor.
    typographic_dash(word: &str) = "`{word}` begins with a typographic dash, so it is no option; type `-` or `--` instead";
    /// A word has quotation marks from a word processor.
    typographic_quotes(word: &str) = "`{word}` has typographic quotes, which the shell takes for letters; type \" or ' instead";
    /// Two words are joined by a no-break space.
    no_break_space(word: &str) = "`{word}` has a no-break space, so the shell takes it for one word; type the space again";
    /// A command for containers has got the name of a task or a service, or of a container on
    /// another machine.
    container_of_task(name: &str, container: &str, node: &str) = "this command needs a container of its own machine; for {name}, type it on {node} with the name {container}";
    /// A line has used a variable that only another machine has.
    foreign_variable(name: &str, machine: &str, owner: &str) = "${name} is empty on {machine}, because each machine has its own shell; it is set on {owner}, where `ssh {machine} COMMAND` fills it in";
    /// A command has changed a file that a real machine acts on.
    unread_file(path: &str) = "changing {path} has no effect: the simulated machine does not read it";
    /// A command has changed a file that a shell reads at a login.
    unread_profile(path: &str) = "a machine keeps one shell, so only `source {path}` reads that file";
    /// `docker swarm init` on a machine that the scenario has joined.
    swarm_exists() = "this swarm exists from the start; `swarmlab shell --machines 3` starts with machines that have not joined";
    /// A command has failed to reach a host outside of the cluster.
    no_internet(host: &str) = "{host} is on the internet, which is not simulated; only the machines and their containers answer";
    /// A log has no lines.
    empty_log() = "logs have only what is simulated: the output of shell commands and a few lines of well-known images, not that of other programs or of a ping to the internet";
    /// A command has changed the configuration file of the engine.
    engine_config() = "the engine reads /etc/docker/daemon.json when it starts; `systemctl restart docker` applies the change";
    /// The name of an image is one slip away from that of an official one.
    misspelled(image: &str, meant: &str) = "there is no official image {image}; did you mean {meant}?";
    /// A database lacks its password.
    needs_variable(service: &str, image: &str, variable: &str) = "{service} runs {image}, which exits at its first start unless {variable} is set";
    /// A database has its volume where earlier versions wanted it.
    data_moved(service: &str, image: &str, path: &str) = "{service} runs {image}, which exits unless its volume is at {path}";
    /// A variable names the file of a secret that the service does not have.
    lacks_secret(service: &str, image: &str, variable: &str) = "{service} runs {image}, which exits because the service lacks the secret that {variable} names";
    /// A health check cannot run.
    lacks_program(service: &str, image: &str, program: &str) = "{service} runs {image}, which has no {program} for its health check";
    /// A service publishes other ports than the one of its image.
    other_port(service: &str, image: &str, port: u64) = "{service} runs {image}, which listens on the unpublished port {port}";
    /// A service has no mount where its image keeps data.
    unsaved_data(service: &str, image: &str, path: &str) = "{service} runs {image}, which keeps its data in {path}; without a volume there, each new task starts empty";
    /// A service has an image that was built and not pushed.
    not_pushed(service: &str, image: &str) = "{service} runs {image}, which only the node that built it has; `docker push` lets all nodes pull it";
}
