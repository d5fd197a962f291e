//! Finds the commands in pasted text.
//!
//! Web pages show commands with a prompt, often followed by their output. If a line of the text has
//! a prompt, lines without one are output, unless they continue a command.

use super::parse::parse_line;
use super::prompt::{begins_with_program, prompt_length};

/// The commands of a pasted text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Paste {
    /// Commands that can run as they are, in order; one may have several lines.
    pub commands: Vec<String>,
    /// The rest, from the first command that the user has to complete: it is unfinished, no
    /// command, or has a placeholder such as `<NODE>`. Empty if there is none.
    pub rest: String,
}

/// Splits a pasted text into commands.
pub fn paste(text: &str) -> Paste {
    paste_with(text, prompt_length)
}

/// Like [`paste`], with another rule for prompts.
pub(crate) fn paste_with(text: &str, prompt_length: fn(&str) -> Option<usize>) -> Paste {
    let text = text.replace("\r\n", "\n").replace(['\r', '\u{a0}'], " ");
    let lines: Vec<&str> = text.lines().collect();
    let has_commands = lines.iter().any(|line| begins_with_program(line));
    let prompt = |line: &str| {
        let as_root = line.trim_start().strip_prefix("# ");
        let as_root = as_root.filter(|it| !has_commands && begins_with_program(it));
        prompt_length(line).or_else(|| Some(line.len() - as_root?.len()))
    };
    let has_prompts = lines.iter().any(|line| prompt(line).is_some());
    // Each prompt begins a block: a command, then its output.
    let mut blocks: Vec<String> = Vec::new();
    for line in lines {
        let start = prompt(line);
        let line = match start {
            Some(length) => &line[length..],
            None if has_prompts => line.strip_prefix("> ").unwrap_or(line),
            None => line,
        };
        match blocks.last_mut() {
            Some(block) if start.is_none() => {
                block.push('\n');
                block.push_str(line);
            }
            // Text before the first prompt is output, too.
            None if has_prompts && start.is_none() => {}
            _ => blocks.push(line.to_owned()),
        }
    }
    let mut paste = Paste::default();
    for (index, block) in blocks.iter().enumerate() {
        let mut rest = block.as_str();
        while !rest.trim().is_empty() {
            let length = match parse_line(rest) {
                Ok((script, length)) => {
                    // The ranges of the items do not include here-documents, which follow the line.
                    let mut items = script.items.iter();
                    if items.any(|item| has_placeholder(&rest[item.range.clone()])) {
                        None
                    } else {
                        // A comment alone is not a command.
                        if !script.items.is_empty() {
                            paste.commands.push(rest[..length].trim().to_owned());
                        }
                        Some(length)
                    }
                }
                Err(_) => None,
            };
            let Some(length) = length else {
                let later = &blocks[index + 1..];
                let later = later.iter().map(|block| first_command(block));
                let own = if has_prompts {
                    first_command(rest)
                } else {
                    rest
                };
                let all: Vec<&str> = std::iter::once(own).chain(later).collect();
                all.join("\n").trim().clone_into(&mut paste.rest);
                return paste;
            };
            if has_prompts {
                break;
            }
            rest = &rest[length..];
        }
    }
    paste
}

/// The command at the start of a block, without the output after it.
fn first_command(block: &str) -> &str {
    match parse_line(block) {
        Ok((_, length)) => block[..length].trim_end(),
        // An incomplete command may take up the whole block; one with a syntax error ends with its
        // line.
        Err(why) if why.error.is_incomplete => block,
        Err(_) => block.lines().next().unwrap_or_default(),
    }
}

/// The length of the command at the start of a text, with its line break.
pub(crate) fn command_length(text: &str) -> usize {
    let end = first_command(text).len();
    text[end..].find('\n').map_or(text.len(), |at| end + at + 1)
}

/// Whether a command has a placeholder in angle brackets, such as `<NODE>`.
fn has_placeholder(command: &str) -> bool {
    // Quoted text is literal.
    let mut quote = None;
    let mut opened = None;
    let mut before = ' ';
    for (at, letter) in command.char_indices() {
        match letter {
            '\'' | '"' if quote.is_none() => quote = Some(letter),
            letter if quote == Some(letter) => quote = None,
            _ if quote.is_some() => {}
            '>' if opened.is_some() && !before.is_whitespace() => return true,
            // Placeholders may contain spaces: `<worker node>`.
            '<' if before != '<' && !command[at + 1..].starts_with([' ', '<', '>']) => {
                opened = Some(at);
            }
            '\n' | '&' | '|' | ';' | '<' | '>' | '(' | '/' => opened = None,
            _ => {}
        }
        before = letter;
    }
    false
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use expect_test::{Expect, expect};

    use super::paste;

    #[expect(clippy::needless_pass_by_value, reason = "as `expect!` gives it")]
    fn check(text: &str, expected: Expect) {
        let paste = paste(text);
        let mut shown = String::new();
        for command in &paste.commands {
            let _ = writeln!(shown, "{command:?}");
        }
        if !paste.rest.is_empty() {
            let _ = writeln!(shown, "rest {:?}", paste.rest);
        }
        expected.assert_eq(&shown);
    }

    #[test]
    fn plain_commands_with_comments() {
        check(
            "# first drain it\ndocker node update --availability drain w1 # now\n\n\
             docker service create \\\n  --name web \\\n  nginx\n",
            expect![[r#"
                "docker node update --availability drain w1 # now"
                "docker service create \\\n  --name web \\\n  nginx"
            "#]],
        );
        check(
            "cat > a.yml <<'EOT'\nservices:\n  web: {image: nginx}\nEOT\ndocker stack deploy -c a.yml a",
            expect![[r#"
                "cat > a.yml <<'EOT'\nservices:\n  web: {image: nginx}\nEOT"
                "docker stack deploy -c a.yml a"
            "#]],
        );
        check("", expect![""]);
    }

    #[test]
    fn prompts_tell_commands_from_output() {
        check(
            "$ docker node ls\nID   HOSTNAME\nabc *  m1\n$ for i in 1 2; do\n>   echo $i\n> done\n1\n2\n",
            expect![[r#"
                "docker node ls"
                "for i in 1 2; do\n  echo $i\ndone"
            "#]],
        );
        check(
            "ann@manager1:~$ docker ps\n[root@w1 ~]# docker info\n[12.5s] manager1$ tick 5s\n(venv) a@b:/srv$ ls",
            expect![[r#"
                "docker ps"
                "docker info"
                "tick 5s"
                "ls"
            "#]],
        );
    }

    #[test]
    fn a_hash_is_a_prompt_if_all_commands_have_one() {
        check(
            "# docker node ls\nID  HOSTNAME\n",
            expect![[r#"
                "docker node ls"
            "#]],
        );
        check(
            "# docker ps shows containers\ndocker ps\n",
            expect![[r#"
                "docker ps"
            "#]],
        );
    }

    #[test]
    fn what_has_to_be_finished_is_the_rest() {
        check(
            "docker ps\ndocker cp index.html <container id>:/usr/share/nginx/html/\ncurl web\n",
            expect![[r#"
                "docker ps"
                rest "docker cp index.html <container id>:/usr/share/nginx/html/\ncurl web"
            "#]],
        );
        check(
            "docker ps\nfor i in 1 2; do\n  curl web",
            expect![[r#"
                "docker ps"
                rest "for i in 1 2; do\n  curl web"
            "#]],
        );
        check(
            "echo '<b>' > a; sort < a > b; cat <<E 2>&1\n<x>\nE\n",
            expect![[r#"
                "echo '<b>' > a; sort < a > b; cat <<E 2>&1\n<x>\nE"
            "#]],
        );
    }
}
