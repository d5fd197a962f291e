//! The paths that each command writes to.

use std::path::PathBuf;

use super::{Command, Gate, ReportFile};
use crate::writable::WriteMode;

impl Command {
    /// The files and folders that its arguments name as outputs.
    pub(crate) fn outputs(&self) -> Vec<(PathBuf, WriteMode)> {
        let scenario = |forced| {
            if forced {
                WriteMode::File
            } else {
                WriteMode::Scenario
            }
        };
        let (reports, gate, others): (&[ReportFile], Option<&Gate>, Vec<_>) = match self {
            Self::Run(run) => {
                let pictures = run
                    .picture
                    .iter()
                    .map(|it| (Some(&it.path), WriteMode::File));
                let copy = (run.write_marked.as_ref(), WriteMode::File);
                (&run.report, None, pictures.chain([copy]).collect())
            }
            Self::Check(check) => {
                let resume = (check.parts.resume.as_ref(), WriteMode::Journal);
                let keep = (check.keep.as_ref(), WriteMode::Folder);
                (&check.report, Some(&check.gate), vec![resume, keep])
            }
            Self::Sweep(it) => (
                &[],
                None,
                vec![(it.parts.resume.as_ref(), WriteMode::Journal)],
            ),
            Self::Plan(plan) => {
                let save = (plan.save.as_ref(), scenario(plan.force));
                (&plan.reports.report, Some(&plan.gate), vec![save])
            }
            Self::Maintain(it) => {
                let script = (it.script.as_ref(), WriteMode::File);
                (&it.reports.report, Some(&it.gate), vec![script])
            }
            Self::Lint(lint) => (&lint.reports.report, None, Vec::new()),
            Self::Size(size) => (&size.reports.report, Some(&size.gate), Vec::new()),
            Self::Import(it) => (&[], None, vec![(it.output.as_ref(), scenario(it.force))]),
            Self::Man(man) => (&[], None, vec![(man.out_dir.as_ref(), WriteMode::Folder)]),
            Self::Playground(it) => (&[], None, vec![(it.export.as_ref(), WriteMode::Folder)]),
            _ => return Vec::new(),
        };
        let reports = reports.iter().map(|it| (Some(&it.path), WriteMode::File));
        let gate = gate.filter(|it| it.write_accepted.is_some());
        let accepted = gate.map(|it| (it.accepted.as_ref(), WriteMode::Revision));
        let all = reports.chain(others).chain(accepted);
        all.filter_map(|(path, writing)| Some((path?.clone(), writing)))
            .collect()
    }
}
