//! Markdown pages that run as tests.

pub(crate) mod as_written;
mod copies;
mod fallback;
pub(crate) mod pages;
mod warnings;
