//! The reference page of the bugs of engines.

use std::fmt::Write as _;

use swarmlab_core::internal::engine_bugs::EngineBug;

const BUGS: &str = "\
# Bugs of engines

<!-- Written by `cargo xtask generate`. -->

The [version of Docker](versions.md) on a node decides which of these bugs it has.

- A *simulated* bug happens in the run, and the report names it if it has changed the run.
- Any other is listed among the [assumptions](findings.md#assumptions) of a run that meets its conditions.
- `swarmlab check` on an [import](import.md) lists those that concern its versions and services. JSON has them
  in `verdict.engine_bugs`.

The versions come from the source of moby's releases up to 29.7.2. The table is not complete: it lacks bugs whose conditions
no scenario can state, such as those of firewalld.

| bug | versions | of | if | then | simulated | source |
|---|---|---|---|---|---|---|
";

pub(super) fn text() -> String {
    let mut text = BUGS.to_owned();
    for bug in EngineBug::ALL {
        let cells: [&str; 7] = [
            &format!("`{}`", bug.as_str()),
            &bug.versions(),
            if bug.is_of_leader() {
                "the leader"
            } else {
                "any node"
            },
            bug.when(),
            bug.what(),
            if bug.is_modelled() { "yes" } else { "no" },
            bug.source(),
        ];
        let _ = writeln!(text, "| {} |", cells.join(" | "));
    }
    text
}
