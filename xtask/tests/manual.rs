//! The links and redirects of the Markdown pages lead somewhere, the manual lists all its pages,
//! and the files that a page shows are the ones that its examples run.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use xtask::process;

/// What a page has.
#[derive(Default)]
struct MarkdownPage {
    links: Vec<String>,
    anchors: BTreeSet<String>,
    /// The code blocks after `<!-- file: PATH -->`, with that path.
    files: Vec<(String, String)>,
}

fn read(path: &Path) -> MarkdownPage {
    let text = std::fs::read_to_string(path).expect("a page");
    let (mut page, mut words, mut file) = (MarkdownPage::default(), String::new(), None);
    for event in Parser::new_ext(&text, Options::ENABLE_TABLES) {
        match event {
            Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
                page.links.push(dest_url.to_string());
            }
            Event::Start(Tag::Heading { .. } | Tag::CodeBlock(_)) => words.clear(),
            Event::Text(text) | Event::Code(text) => words.push_str(&text),
            Event::End(TagEnd::Heading(_)) => {
                let is_kept = |it: &char| it.is_alphanumeric() || ['-', '_'].contains(it);
                let anchor = words.to_lowercase().replace(' ', "-");
                page.anchors
                    .insert(anchor.chars().filter(is_kept).collect());
            }
            Event::Html(html) => {
                let name = html.trim().strip_prefix("<!-- file: ");
                file = name
                    .and_then(|it| it.strip_suffix(" -->"))
                    .map(str::to_owned);
            }
            Event::End(TagEnd::CodeBlock) => {
                page.files.extend(file.take().map(|it| (it, words.clone())));
            }
            _ => {}
        }
    }
    page
}

/// The project's own Markdown files, without those of recordings and those whose links rustdoc
/// resolves.
fn pages() -> Vec<PathBuf> {
    let names = process::checkout_files().expect("a checkout").into_iter();
    let own = names.filter(|it| {
        let is_page = Path::new(it).extension().is_some_and(|it| it == "md");
        is_page && !it.contains("/recordings/") && !it.contains("/src/")
    });
    own.map(|it| process::root().join(it)).collect()
}

#[test]
fn links_lead_somewhere() {
    let (manual, mut broken, mut count) = (process::root().join("docs"), Vec::new(), 0);
    let real_manual = manual.canonicalize().expect("the manual");
    for path in pages() {
        for link in read(&path).links.iter().filter(|it| !it.contains("://")) {
            count += 1;
            let (name, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if name.is_empty() {
                path.clone()
            } else {
                path.with_file_name(name)
            };
            let why = match target.canonicalize() {
                Err(_) => "there is no such file",
                Ok(it) if path.starts_with(&manual) && !it.starts_with(&real_manual) => {
                    "the site has only the files in docs"
                }
                Ok(it) if !anchor.is_empty() && !read(&it).anchors.contains(anchor) => {
                    "there is no such heading"
                }
                Ok(_) => continue,
            };
            broken.push(format!("{}: {link}: {why}", path.display()));
        }
    }
    assert!(count > 0 && broken.is_empty(), "{}", broken.join("\n"));
}

#[test]
fn redirects_lead_somewhere() {
    let manual = process::root().join("docs");
    let settings = std::fs::read_to_string(manual.join("book.toml")).expect("the settings");
    let redirects: Vec<(&str, &str)> = settings
        .lines()
        .filter_map(|line| {
            line.strip_prefix("\"/")?
                .strip_suffix('"')?
                .split_once("\" = \"")
        })
        .collect();
    assert!(!redirects.is_empty());

    for (old, new) in redirects {
        let (name, anchor) = new.split_once('#').unwrap_or((new, ""));
        let target = manual.join(old).with_file_name(name).with_extension("md");
        assert!(target.exists(), "{old}: there is no {new}");
        assert!(
            anchor.is_empty() || read(&target).anchors.contains(anchor),
            "{old}: there is no heading {new}"
        );
    }
}

#[test]
fn the_summary_lists_every_page() {
    let manual = process::root().join("docs");
    let summary = manual.join("SUMMARY.md");
    let listed: Vec<_> = read(&summary)
        .links
        .iter()
        .map(|it| manual.join(it))
        .collect();
    let mut missing = pages();
    missing.retain(|it| it.starts_with(&manual) && *it != summary && !listed.contains(it));
    assert!(missing.is_empty(), "docs/SUMMARY.md lacks {missing:?}");
}

#[test]
fn pages_show_the_files_that_they_run() {
    let mut count = 0;
    for path in pages() {
        for (name, shown) in read(&path).files {
            count += 1;
            let real = std::fs::read_to_string(process::root().join(&name)).expect(&name);
            if shown != real && std::env::var_os("UPDATE_EXPECT").is_some() {
                let page = std::fs::read_to_string(&path).expect("a page");
                let mark = page.find(&format!("<!-- file: {name} -->"));
                let (before, rest) = page.split_at(mark.expect("its mark"));
                let updated = format!("{before}{}", rest.replacen(&shown, &real, 1));
                std::fs::write(&path, updated).expect("the page can be written");
            } else {
                assert_eq!(shown, real, "{} shows {name}", path.display());
            }
        }
    }
    assert_ne!(count, 0);
}
