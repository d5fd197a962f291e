//! Laws of reading scenarios, pages, stack files and imports, also broken ones.

pub(crate) mod broken;
mod events;
mod hostile;
mod import_histories;
mod pages;
mod secrets;
mod stack_files;
