//! `cargo xtask generate`: see the library.

use clap::Parser as _;
use swarmlab_generate::{Arguments, main as generate};

fn main() -> anyhow::Result<()> {
    generate(&Arguments::parse())
}
