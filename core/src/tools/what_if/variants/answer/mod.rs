//! Chooses one run to show, and answers for it.
//!
//! `start` chooses the placement that the answer is about. `grouping` turns facts and the `changes`
//! of tasks and nodes into statements, each with the runs that it is true of. `endings` picks the
//! run, and `choice` a few statements that are true of it. `placements` sums up the harms of other
//! starts, `evidence` has the causes, `headline` the playground's one clause, and `reply` puts all
//! that together for each variant.
//!
//! Modules, each using only those before it: `start`, `statement`, `changes`, `grouping`, `choice`,
//! `endings`, `placements`, `evidence`, `headline`, `reply`.

mod changes;
mod choice;
mod endings;
mod evidence;
mod grouping;
mod headline;
mod placements;
mod reply;
mod start;
mod statement;

pub(crate) use reply::AnswerRequest;
pub(super) use reply::{EndingLine, VariantReply, replies, supports_answer};
pub(super) use statement::NamedRun;
