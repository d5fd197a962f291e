//! The reference page of what is understood in the configuration of a proxy.

use std::fmt::Write as _;

const START: &str = "\
# Keys of Traefik and nginx

<!-- Written by `cargo xtask generate`. -->

A key is *read* if it is simulated, and *harmless* if it does not change who answers a request. Any other key or value makes
the routes that it can affect [not known](../guides/proxies.md#what-is-not-known). Rows with *unknown* tell such keys from
misspelled ones. The first row that fits counts.

| notation | meaning |
|---|---|
| `*`, `**` | any name; anything below |
| `2..3` | from version 2, and before 3 |
| `key=bool` | only with such a value, or such a first argument |
| `1-2`, `1-`, `{}` | one or two arguments; at least one; a block |
| `name+` | may be repeated |
";

/// The heading, the columns and the rows of each table.
const TABLES: [[&str; 3]; 3] = [
    [
        "Options of Traefik",
        "versions | below | keys",
        include_str!("../../../core/src/node/proxy_config/traefik_options.txt"),
    ],
    [
        "Labels of Traefik",
        "versions | below `traefik.` | keys",
        include_str!("../../../core/src/node/proxy_config/traefik_labels.txt"),
    ],
    [
        "Directives of nginx",
        "blocks | arguments | directives",
        include_str!("../../../core/src/node/proxy_config/nginx_directives.txt"),
    ],
];

pub(super) fn text() -> String {
    let mut text = START.to_owned();
    for [heading, columns, rows] in TABLES {
        let _ = writeln!(
            text,
            "\n## {heading}\n\n| role | {columns} |\n|---|---|---|---|"
        );
        for row in rows.lines() {
            let mut cells = row.splitn(4, ' ');
            let [role, scope, shape, keys] = [(); 4].map(|()| cells.next().unwrap_or_default());
            let (scope, keys) = (
                scope.replace(',', ", "),
                keys.replace(' ', "`, `").replace('|', "\\|"),
            );
            let _ = writeln!(text, "| {role} | {scope} | `{shape}` | `{keys}` |");
        }
    }
    text.replace("`-`", "")
}
