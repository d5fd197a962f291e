//! The data that the core gives to the playground.

mod mechanism;
mod own_cluster;
mod pages;
