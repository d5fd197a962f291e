//! "Did you mean ...?": finds the valid word that is most similar to a wrong one.

/// The candidate that is most similar to `word`, if any is similar enough. Among equals, the first.
pub fn nearest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    nearest_of(word, &mut candidates.into_iter())
}

/// The body of [`nearest`]. It is not generic, so that it is compiled once.
fn nearest_of<'a>(word: &str, candidates: &mut dyn Iterator<Item = &'a str>) -> Option<&'a str> {
    // No name is longer, so comparing longer words would only take time.
    const LENGTH_MAX: usize = 64;
    if word.len() > LENGTH_MAX {
        return None;
    }

    let wanted = normalized(word);
    let distance_max = (wanted.chars().count() / 3).clamp(1, 4);
    candidates
        .filter(|candidate| candidate.len() <= LENGTH_MAX)
        .map(|candidate| {
            let distance = strsim::osa_distance(&wanted, &normalized(candidate));
            (distance, candidate)
        })
        .filter(|&(distance, _)| distance <= distance_max)
        .min_by_key(|&(distance, _)| distance)
        .map(|(_, candidate)| candidate)
}

fn normalized(word: &str) -> String {
    word.to_lowercase().replace('-', "_")
}

/// `a`, `b` or `c`: the words to choose from. If there are many, the last ones are only counted.
pub(crate) fn quoted_list<'a>(words: impl IntoIterator<Item = &'a str>) -> String {
    quote_all(&words.into_iter().collect::<Vec<_>>())
}

/// The body of [`quoted_list`]. It is not generic, so that it is compiled once.
fn quote_all(words: &[&str]) -> String {
    const SHOWN_MAX: usize = 16;

    // A single further word is shown too, because it is no longer than "and 1 more".
    let shown_count = if words.len() <= SHOWN_MAX + 1 {
        words.len()
    } else {
        SHOWN_MAX
    };
    let shown: Vec<String> = words[..shown_count]
        .iter()
        .map(|word| format!("`{word}`"))
        .collect();

    match shown.as_slice() {
        [] => String::new(),
        [only] => only.clone(),
        _ if words.len() > shown.len() => {
            format!("{} and {} more", shown.join(", "), words.len() - SHOWN_MAX)
        }
        [most @ .., last] => format!("{} or {last}", most.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nearest_word_is_found() {
        let keys = ["managers", "workers", "nodes", "task_history_limit"];
        for (word, want) in [
            ("manager", Some("managers")),
            ("wokrers", Some("workers")),
            ("Nodes", Some("nodes")),
            ("task-history-limit", Some("task_history_limit")),
            ("volume", None),
            ("", None),
        ] {
            assert_eq!(nearest(word, keys), want, "{word}");
        }
    }

    #[test]
    fn lists_read_as_sentences() {
        assert_eq!(quoted_list(["a"]), "`a`");
        assert_eq!(quoted_list(["a", "b", "c"]), "`a`, `b` or `c`");
        let many: Vec<String> = (0..20).map(|n| n.to_string()).collect();
        assert!(quoted_list(many.iter().map(String::as_str)).ends_with("`15` and 4 more"));
    }
}
