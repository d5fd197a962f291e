//! The names of the tests in a JUnit report. CI servers take tests with the same name for one.

use std::collections::{BTreeMap, BTreeSet};

use quick_junit::XmlString;

/// The names that a report has so far.
#[derive(Default)]
pub(crate) struct TestNames {
    taken: BTreeSet<String>,
    /// The last number that each name has got.
    numbers: BTreeMap<String, u64>,
}

impl TestNames {
    /// The name itself the first time, then `NAME (2)` and so on.
    pub(crate) fn unique(&mut self, name: &str) -> String {
        // XML has no control characters, and its readers take a line break in a name for a space.
        let name = XmlString::new(name)
            .as_str()
            .replace(['\t', '\n', '\r'], " ");

        let number = self.numbers.entry(name.clone()).or_insert(1);
        let mut unique = name.clone();
        while !self.taken.insert(unique.clone()) {
            *number += 1;
            unique = format!("{name} ({number})");
        }
        unique
    }
}
