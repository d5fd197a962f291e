//! `swarmlab maintain`

use std::io;

use swarmlab_core::maintenance::{self, MaintenanceOptions, Order, Rehearsal};
use swarmlab_core::simulation::Budget;

use crate::args::{self, Color};
use crate::exit_code::ExitCode;
use crate::input::{self, Past};
use crate::output::complain;
use crate::{many, report};

pub(crate) fn run(arguments: &args::Maintain, color: Color) -> io::Result<ExitCode> {
    let overrides = &arguments.overrides;
    let loaded = input::load(
        &arguments.file,
        overrides,
        Past::Forgotten,
        Budget::RUN,
        color,
    );
    let Some((scenario, _)) = loaded else {
        return Ok(ExitCode::Input);
    };
    let question = MaintenanceOptions {
        reboot_ns: arguments.reboot,
        order: if arguments.order.is_empty() {
            Order::Best
        } else {
            Order::Given(arguments.order.clone())
        },
    };
    let rehearsal = match Rehearsal::new(&scenario, input::options(overrides), &question) {
        Ok(rehearsal) => rehearsal,
        Err(error) => {
            complain!("swarmlab: {}: {error}", arguments.file.display());
            return Ok(ExitCode::Input);
        }
    };
    let played = many::map(rehearsal.orders(), |(by, nodes)| rehearsal.play(*by, nodes));
    let (best, others) = maintenance::best(played);
    let document = maintenance::document(&best, &others);
    report::write(&document, &best, &arguments.reports, color)?;
    Ok(if best.succeeds() {
        ExitCode::Ok
    } else {
        ExitCode::Failed
    })
}
