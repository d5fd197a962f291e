//! The reference page of what is understood in the configuration of a proxy.

use std::fmt::Write as _;

const START: &str = "\
# Keys of Traefik and nginx

<!-- Written by `cargo xtask generate`. -->

A key is *read* if it is simulated, and *harmless* if it does not change who answers a request. Any other key or value makes
the routes that it can affect [not known](proxies.md#what-is-not-known). Rows with *unknown* tell such keys from
misspelled ones. The first row that fits counts.

| notation | meaning |
|---|---|
| `*`, `**` | any name; anything below |
| `2..3` | from version 2, and before 3 |
| `key=bool` | only with such a value, or such a first argument |
| `1-2`, `1-`, `{}` | one or two arguments; at least one; a block |
| `name+` | may be repeated |
";

struct ProxyKeyTable {
    heading: &'static str,
    /// The titles of the columns after `role`.
    columns: &'static str,
    /// A line for each row: a role, a scope, a shape and any number of keys, separated by spaces.
    rows: &'static str,
}

const TABLES: [ProxyKeyTable; 3] = [
    ProxyKeyTable {
        heading: "Options of Traefik",
        columns: "versions | below | keys",
        rows: include_str!("../../../core/src/node/proxy_config/traefik_options.txt"),
    },
    ProxyKeyTable {
        heading: "Labels of Traefik",
        columns: "versions | below `traefik.` | keys",
        rows: include_str!("../../../core/src/node/proxy_config/traefik_labels.txt"),
    },
    ProxyKeyTable {
        heading: "Directives of nginx",
        columns: "blocks | arguments | directives",
        rows: include_str!("../../../core/src/node/proxy_config/nginx_directives.txt"),
    },
];

pub(super) fn text() -> String {
    let mut text = START.to_owned();
    for table in TABLES {
        let _ = writeln!(text, "\n## {}\n", table.heading);
        let _ = writeln!(text, "| role | {} |\n|---|---|---|---|", table.columns);

        // The source breaks a long row into several lines.
        let rows: Vec<Row<'_>> = table.rows.lines().map(Row::parse).collect();
        for parts in rows.chunk_by(|left, right| left.head == right.head) {
            write_row(&mut text, parts);
        }
    }

    // A dash stands for an empty cell.
    text.replace("`-`", "")
}

struct Row<'a> {
    /// The role, the scope and the shape.
    head: [&'a str; 3],
    keys: &'a str,
}

impl<'a> Row<'a> {
    fn parse(line: &'a str) -> Self {
        let mut cells = line.splitn(4, ' ');
        let mut next_cell = || cells.next().unwrap_or_default();

        let head = [next_cell(), next_cell(), next_cell()];
        let keys = next_cell();
        Self { head, keys }
    }
}

/// Writes rows with the same head as one.
fn write_row(text: &mut String, parts: &[Row<'_>]) {
    let [role, scope, shape] = parts[0].head;
    let scope = scope.replace(',', ", ");

    let keys: Vec<&str> = parts.iter().map(|part| part.keys).collect();
    let keys = keys.join(" ").replace(' ', "`, `").replace('|', "\\|");
    let _ = writeln!(text, "| {role} | {scope} | `{shape}` | `{keys}` |");
}
