//! What users have stored with any release still opens. The files are in `cli/tests/data/stored`.
//!
//! These tests leave the wording of reports open. They compare only what stored files rely on.

mod batches;
mod hand_ins;
mod played;
mod preview;
mod release;
mod v0_1;
mod v0_2;
mod v0_3;
mod v0_4;
mod v0_5;
mod v0_6;
mod v0_7;
mod v0_8;
