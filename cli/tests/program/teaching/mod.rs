//! The shell, lessons, the served engines and the playground.

mod files;
mod lessons;
mod playground;
mod serve;
mod single_file;
mod tutorials;
