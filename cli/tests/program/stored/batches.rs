//! Assertions about stored runs of a sweep or a check: `merge` and `--resume` take them.

use serde_json::Value;

use super::release::{Release, items};

/// The keys of a record that say which run it is. Its results may change with the model.
const RUN_KEYS: [&str; 5] = ["run", "seed", "values", "faults", "operations"];

pub(super) fn records(text: &str) -> Vec<Value> {
    let lines = text.lines();
    lines
        .map(|it| serde_json::from_str(it).expect(it))
        .collect()
}

/// Returns a file of runs as an interruption leaves it: it ends within its last record.
pub(super) fn interrupted(runs: &str) -> &str {
    let last_start = runs.trim_end().rfind('\n').expect("two records") + 1;
    &runs[..last_start + 40]
}

impl Release {
    /// Asserts that `merge` takes the two shards of a batch, and returns the stored records in
    /// order.
    pub(super) fn merge(&self, batch: &str) -> String {
        let shards = [2, 1].map(|part| format!("batches/{batch}-{part}.jsonl"));
        let texts = shards.each_ref().map(|it| self.read(it));
        let mut lines: Vec<&str> = texts
            .iter()
            .flat_map(|it| it.split_inclusive('\n'))
            .collect();
        lines.sort_by_cached_key(|line| records(line)[0]["run"].as_u64());
        let stored = lines.concat();

        let merged = self.run(&format!("merge {}", shards.join(" ")), "");
        assert_eq!(records(&merged), records(&stored), "{batch}");
        stored
    }

    /// Asserts that `merge` takes the shards of a batch, and that its command goes on after an
    /// interruption. Returns the report.
    pub(super) fn merge_and_resume(&self, batch: &str, command: &str) -> Value {
        let whole = self.merge(batch);
        self.resume(command, interrupted(&whole), &whole)
    }

    /// Asserts that a command keeps the `stored` runs and does not search again, and that it adds
    /// the runs that its release has in `whole`. Further runs may follow. Returns the report.
    pub(super) fn resume(&self, command: &str, stored: &str, whole: &str) -> Value {
        self.write("resumed.jsonl", stored);
        let report = self.json(&format!("{command} --resume resumed.jsonl"));
        let has_begun_again = self.path("resumed.jsonl.old").exists();
        assert!(!has_begun_again, "`{command}` searches again");

        let resumed = self.read("resumed.jsonl");
        let (finished, _) = stored.rsplit_once('\n').expect("a record");
        assert!(resumed.starts_with(finished), "`{command}` loses runs");

        let resumed = records(&resumed);
        for (index, record) in records(whole).iter().enumerate() {
            for key in RUN_KEYS {
                let value = resumed.get(index).map(|it| &it[key]);
                assert_eq!(
                    value,
                    Some(&record[key]),
                    "`{command}`: {key} of run {index}"
                );
            }
        }

        let (_, code) = self.run_in("", "merge resumed.jsonl", "");
        assert_eq!(code, 0, "`{command}` leaves runs out");
        report
    }

    /// Asserts that a check whose release listed other runs takes the file, and keeps a copy of it.
    pub(super) fn search_again(&self, command: &str, stored: &str) {
        self.write("other.jsonl", stored);
        self.run(&format!("{command} --resume other.jsonl"), "");
        assert_eq!(self.read("other.jsonl.old"), stored, "{command}");
    }
}

/// Whether the counterexample of any requirement has an operation that begins with this text.
pub(super) fn is_broken_by(report: &Value, operation: &str) -> bool {
    items(&report["requirements"])
        .iter()
        .filter_map(|it| it["counterexample"]["steps"].as_array())
        .flatten()
        .filter_map(|step| step["operation"].as_str())
        .any(|it| it.starts_with(operation))
}
