//! Formats the results of a lab as the program does, so that they can be the message of an
//! assertion.

use std::fmt;

use crate::run::report::document::text;
use crate::tools::deploy::maintenance::{self, Maintenance};
use crate::tools::deploy::plan::{self, DeploymentPlan};
use crate::tools::deploy::sizing::{self, Sizing};

const WIDTH: usize = 100;

impl fmt::Display for DeploymentPlan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&text(&plan::document(self), WIDTH))
    }
}

impl fmt::Display for Maintenance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&text(&maintenance::document(self, &[]), WIDTH))
    }
}

impl fmt::Display for Sizing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&text(&sizing::document(self), WIDTH))
    }
}
