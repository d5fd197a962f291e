//! Laws of the searches of `swarmlab check`.

mod more_runs;
mod named_operations;
mod proofs;
mod proved_clusters;
mod random_runs;
mod selector_searches;
mod sequences;
mod shortcuts;
