//! Replaces the secret values in the variables, files and lines of a scenario.

use serde_yaml::Value;

use super::lines::{self, ExportedVariables, WrittenFile};
use super::table::PlaceholderTable;
use super::uses::{ValueKind, ValueUses};
use super::{PlaceholderRequest, ScenarioParts, WrittenTexts, each_text, places, stack_file};
use crate::docker::compose::FileUse;

/// Where a text comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Origin {
    /// The user has written the text into a scenario, a stack file or a line.
    Written,
    /// The text comes from the shell, or from a file that a command reads.
    Elsewhere,
}

impl Origin {
    pub(super) const fn written_if(is_written: bool) -> Self {
        if is_written {
            Self::Written
        } else {
            Self::Elsewhere
        }
    }
}

/// Edits the texts of one origin at a time.
pub(super) struct OriginEditor<'a> {
    table: &'a mut PlaceholderTable,
    uses: &'a ValueUses,
    written: WrittenTexts<'a>,
    /// Whether the scenario is a lesson or goes with a page. Their texts say what to type, and what
    /// it prints.
    is_for_teaching: bool,
    /// The origin of the texts that are being edited.
    origin: Origin,
    /// All that the user has written, after it was edited.
    public_text: String,
}

impl<'a> OriginEditor<'a> {
    pub(super) fn new(
        table: &'a mut PlaceholderTable,
        uses: &'a ValueUses,
        request: &'a PlaceholderRequest,
        is_for_teaching: bool,
    ) -> Self {
        Self {
            table,
            uses,
            written: WrittenTexts::new(&request.written),
            is_for_teaching,
            origin: Origin::Written,
            public_text: request.page.clone().unwrap_or_default(),
        }
    }

    /// Edits all texts outside of the cluster. What the user has written comes first, because a
    /// value that stays there is no secret elsewhere.
    pub(super) fn edit(mut self, parts: &mut ScenarioParts, keeps_written: bool) {
        self.table.is_keeping = keeps_written;
        self.edit_origin(parts);

        self.table.is_keeping = false;
        self.origin = Origin::Elsewhere;
        self.edit_origin(parts);
    }

    fn edit_origin(&mut self, parts: &mut ScenarioParts) {
        for (key, section) in parts.root.as_mapping_mut().into_iter().flatten() {
            let key = key.as_str().unwrap_or_default();
            self.edit_section(key, section);
        }
        for (name, content) in &mut parts.files {
            self.edit_file(name, content, self.written.origin_of_file(content));
        }
    }

    fn edit_section(&mut self, key: &str, section: &mut Value) {
        each_text(section, key, &mut |name, text| match key {
            "environment" => {
                self.edit_variable(name, text, self.written.origin_of_variable(name, text));
            }
            "files" => self.edit_file(name, text, self.written.origin_of_file(text)),
            _ => self.edit_line(text),
        });
    }

    /// Notes a text that the result has, if the user has written it.
    fn publish(&mut self, text: &str) {
        if self.origin == Origin::Written {
            self.public_text.extend(["\n", text]);
        }
    }

    fn is_public(&self, value: &str) -> bool {
        let value = value.trim();
        let mut places = self.public_text.match_indices(value);
        places.any(|(at, _)| places::is_whole_word(&self.public_text, &(at..at + value.len())))
    }

    /// Edits a command, or any other text that is neither a file nor a variable.
    fn edit_line(&mut self, line: &mut String) {
        let origin = self.written.origin_of_line(line);
        if let Some(mut file) = WrittenFile::of_line(line) {
            let content = file.content.clone();
            self.edit_file(&file.name, &mut file.content, origin);
            if file.content != content {
                *line = file.line();
            }
        } else if !self.is_for_teaching
            && let Some(mut exported) = ExportedVariables::of_line(line)
        {
            let variables = exported.0.clone();
            for (name, value) in &mut exported.0 {
                self.edit_variable(name, value, origin);
            }
            if exported.0 != variables {
                *line = exported.line();
            }
        } else if self.origin == Origin::Written {
            *line = lines::hide_credentials("a command", line, self.uses, self.table);
            self.publish(line);
        }
    }

    fn edit_variable(&mut self, name: &str, value: &mut String, origin: Origin) {
        if origin != self.origin {
            return;
        }

        *value = match self.uses.kind_of_variable(name, value) {
            ValueKind::Name => value.clone(),
            ValueKind::Credential => self.hide_credential(name, value),
            ValueKind::Unread if origin == Origin::Elsewhere && !self.is_public(value) => {
                self.table.hide(name, value)
            }
            ValueKind::Setting | ValueKind::Unread => {
                self.table.hide_places(name, value, &places::in_text(value))
            }
        };
        self.publish(value);
    }

    fn hide_credential(&mut self, name: &str, value: &str) -> String {
        if self.is_for_teaching && self.is_public(value) {
            self.table.keep(value);
        }
        self.table.hide_credential(name, value)
    }

    fn edit_file(&mut self, path: &str, content: &mut String, origin: Origin) {
        let name = path.rsplit('/').next().unwrap_or(path);
        let usage = self.uses.use_of_file(content);

        // A stack file is the user's own text, also if it was read from the disk.
        if usage.is_none() && stack_file::is_stack_file(content) {
            if self.origin == Origin::Written {
                *content =
                    stack_file::hide_credentials(name, content, self.table).unwrap_or_else(|| {
                        lines::hide_credentials(name, content, self.uses, self.table)
                    });
                self.publish(content);
            }
            return;
        }
        if origin != self.origin {
            return;
        }

        match usage {
            Some(FileUse::Secret) => *content = self.hide_credential(name, content),
            Some(FileUse::Config) => {
                *content = self
                    .table
                    .hide_places(name, content, &places::in_file(content));
            }
            Some(FileUse::Variables) => self.edit_env_file(name, content),
            None if is_env_file(content) => self.edit_env_file(name, content),
            // A command reads such a file into a variable or an option, as in `$(cat token)`.
            None if !content.trim().contains(char::is_whitespace)
                && !self.uses.is_name(content.trim()) =>
            {
                self.edit_variable(name, content, origin);
            }
            None => *content = lines::hide_credentials(name, content, self.uses, self.table),
        }
        self.publish(content);
    }

    fn edit_env_file(&mut self, file_name: &str, content: &mut String) {
        let lines = content.split_inclusive('\n');
        let edited: String = lines.map(|line| self.env_line(file_name, line)).collect();
        *content = edited;
    }

    fn env_line(&mut self, file_name: &str, line: &str) -> String {
        let is_from_elsewhere = self.origin == Origin::Elsewhere;
        // People note earlier passwords and logins there, in any words.
        if is_from_elsewhere
            && let Some(comment) = line
                .trim_start_matches(['\u{feff}', ' ', '\t'])
                .strip_prefix('#')
        {
            return line[..line.len() - comment.len()].to_owned()
                + &self.table.hide(file_name, comment);
        }

        let Some((name, after_equals)) = assignment(line) else {
            // A line that passes no variable on continues a value, as those of a private key do.
            return if is_from_elsewhere && !is_variable_name(line.trim()) {
                self.hide_credential(file_name, line)
            } else {
                self.table
                    .hide_places(file_name, line, &places::in_text(line))
            };
        };

        // Docker takes quotes for a part of the value, and a shell that reads the file does not.
        let value = after_equals.trim();
        let unquoted = ['"', '\'']
            .iter()
            .find_map(|&quote| value.strip_prefix(quote)?.strip_suffix(quote));
        let value = unquoted.unwrap_or(value);

        let mut edited = value.to_owned();
        self.edit_variable(name, &mut edited, self.origin);
        let before_value = &line[..line.len() - after_equals.len()];
        before_value.to_owned() + &after_equals.replacen(value, &edited, 1)
    }
}

/// Splits a line of an env file into its name and what follows the `=`.
fn assignment(line: &str) -> Option<(&str, &str)> {
    let (before, after) = line.split_once('=')?;
    let name = before.trim_start_matches(['\u{feff}', '#', ' ', '\t']);
    let name = name.trim_start_matches("export ").trim();

    // The last line of a text in base64 ends with `=`.
    let is_padding = after.trim().trim_matches('=').is_empty() && name.contains(char::is_lowercase);
    (is_variable_name(name) && !is_padding).then_some((name, after))
}

fn is_variable_name(text: &str) -> bool {
    text.starts_with(|it: char| it.is_ascii_alphabetic() || it == '_')
        && text
            .chars()
            .all(|it| it.is_ascii_alphanumeric() || "_.-".contains(it))
}

/// Whether a file only assigns values, as a `.env` that a shell reads does.
fn is_env_file(content: &str) -> bool {
    let lines = content.lines().map(str::trim);
    let mut lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
    content.contains('=') && lines.all(|line| assignment(line).is_some() && !line.contains("$("))
}
