//! Assertions about the lessons that learners have handed in.

use serde_json::Value;

use super::release::{Release, files_below, items};

pub(super) fn is_solved(mark: &Value) -> bool {
    let goals = items(&mark["goals"]);
    !goals.is_empty() && goals.iter().all(|it| it["state"] == "reached")
}

impl Release {
    /// Marks the files in `handed-in.tar.gz`. The name of a file says what its learner did: it is
    /// solved unless it has `unsolved`, and with help if it has `helped`. Files whose names begin
    /// with `own_prefix` belong to a teacher's own lessons, which `own_options` names.
    pub(super) fn mark_hand_ins(&self, count: usize, own_prefix: &str, own_options: &str) {
        let names = self.unpack_hand_ins();
        assert_eq!(names.len(), count);

        let (own, bundled): (Vec<_>, Vec<_>) =
            names.into_iter().partition(|it| it.starts_with(own_prefix));
        self.mark(&bundled, "");
        if !own.is_empty() {
            self.mark(&own, own_options);
        }
    }

    fn unpack_hand_ins(&self) -> Vec<String> {
        let archive = std::fs::File::open(self.path("handed-in.tar.gz")).expect("an archive");
        let mut archive = tar::Archive::new(flate2::read::GzDecoder::new(archive));
        archive.unpack(self.path("")).expect("the files");
        self.note_opened("handed-in.tar.gz");

        let files = files_below(&self.path("handed-in"));
        files.iter().map(|it| it.display().to_string()).collect()
    }

    fn mark(&self, names: &[String], options: &str) {
        let files: Vec<String> = names.iter().map(|it| format!("handed-in/{it}")).collect();
        let marks = self.json(&format!("mark {} {options}", files.join(" ")));
        assert_eq!(items(&marks).len(), files.len());

        for mark in items(&marks) {
            let name = mark["name"].as_str().expect("a name");
            assert!(mark["error"].is_null(), "{mark}");
            assert_eq!(is_solved(mark), !name.contains("unsolved"), "{mark}");
            let has_seen_solution = mark["solution_seen"] == true;
            assert_eq!(has_seen_solution, name.contains("helped"), "{mark}");

            // A file of version 0.1 names its lesson only by the title.
            let text = self.read(&format!("handed-in/{name}.yaml"));
            let stored = |key: &str| text.lines().find_map(|it| it.strip_prefix(key));
            if let Some(id) = stored("  id: ") {
                assert_eq!(mark["id"], id, "{mark}");
                let revision = stored("  revision: ").unwrap_or("1");
                assert_eq!(mark["revision"].to_string(), revision, "{mark}");
            }
        }
    }
}
