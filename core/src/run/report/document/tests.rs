//! Documents in every format.

use expect_test::expect;
use proptest::prelude::*;

use super::chart::ChartRow;
use super::*;
use crate::base::time::{SECOND, SimTime};
use crate::run::availability::running::Point;

fn example() -> Document {
    let mut table = Table::new(&["node", "#tasks"]);
    table.row(["worker1".to_owned(), "12".to_owned()]);
    table.row(["w|2".to_owned(), "3".to_owned()]);
    let point = |at_s: u64, running, desired| Point {
        at_ns: SimTime(at_s * SECOND),
        running,
        desired,
    };
    let chart = Chart {
        from: SimTime(10 * SECOND),
        until: SimTime(20 * SECOND),
        lines: vec![ChartRow {
            name: "web".to_owned(),
            points: vec![
                point(10, 3, 3),
                point(13, 1, 3),
                point(15, 0, 3),
                point(18, 3, 3),
            ],
        }],
    };
    Document {
        title: "Plan of <shop>".to_owned(),
        headline: "One service is interrupted, and every other one keeps enough tasks.".to_owned(),
        verdict: Rating::Bad,
        parts: vec![
            DocumentPart::Table(table),
            DocumentPart::Heading("Interrupted".to_owned()),
            DocumentPart::List(vec![
                ListItem::judged(Rating::Bad, "shop_db: 5s, with @worker1")
                    .with(["no suitable node (insufficient resources on 3 nodes)".to_owned()]),
                ListItem::new("shop_web keeps 2 of 3"),
            ]),
            DocumentPart::Chart(chart),
            DocumentPart::Commands(vec!["docker service ls # ```".to_owned()]),
            DocumentPart::Picture {
                svg: "<svg/>".to_owned(),
                caption: "the cluster".to_owned(),
            },
        ],
        cases: vec![
            TestCase {
                name: "shop_db: moved".to_owned(),
                verdict: Rating::Bad,
                text: "no node, 100%\nadd one".to_owned(),
                place: Some(FileLocation {
                    file: "shop,1.yml".to_owned(),
                    line: Some(7),
                }),
            },
            TestCase {
                name: "shop_web".to_owned(),
                verdict: Rating::Good,
                text: String::new(),
                place: None,
            },
        ],
    }
}

#[test]
fn text_wraps_at_words() {
    expect![[r#"
        Plan of <shop>

          node     tasks
          worker1     12
          w|2          3

        Interrupted:
          ✗ shop_db: 5s, with @worker1
              no suitable node (insufficient resources on
                3 nodes)
          shop_web keeps 2 of 3

          web  ████████████▃▃▃▃▃▃▃▃·············████████
               0                                     10s

          docker service ls # ```

        ✗ One service is interrupted, and every other one
          keeps enough tasks.
    "#]]
    .assert_eq(&text(&example(), 50));
}

#[test]
fn markdown_keeps_names_as_text() {
    expect![[r#"
        ## Plan of &lt;shop&gt;

        ❌ **One service is interrupted, and every other one keeps enough tasks.**

        | node | tasks |
        | --- | ---: |
        | worker1 | 12 |
        | w\|2 | 3 |

        ### Interrupted

        - ❌ shop_db: 5s, with @{joiner}worker1
          - no suitable node (insufficient resources on 3 nodes)
        - shop_web keeps 2 of 3

        ```text
          web  ██████████████████▃▃▃▃▃▃▃▃▃▃▃▃··················████████████
               0                                                        10s
        ```

        ````sh
        docker service ls # ```
        ````
    "#]]
    .assert_eq(&markdown(&example()).replace('\u{2060}', "{joiner}"));
}

#[test]
fn annotations_name_file_and_line() {
    expect![[r#"
        ::error title=Plan of <shop>::One service is interrupted, and every other one keeps enough tasks.
        ::error file=shop%2C1.yml,line=7,title=shop_db%3A moved::no node, 100%25%0Aadd one
    "#]].assert_eq(&annotations(&example()));
}

#[test]
fn a_page_needs_nothing_else() {
    let page = html(&example());
    let (_, body) = page.split_once("<body>").expect("a body");
    expect![[r#"

        <h1>Plan of &lt;shop&gt;</h1>
        <p class="answer bad">One service is interrupted, and every other one keeps enough tasks.</p>
        <div class="wide"><table>
        <thead><tr><th>node</th><th class="number">tasks</th></tr></thead>
        <tbody>
        <tr><td>worker1</td><td class="number">12</td></tr>
        <tr><td>w|2</td><td class="number">3</td></tr>
        </tbody>
        </table></div>
        <h2>Interrupted</h2>
        <ul>
        <li class="bad">shop_db: 5s, with @worker1<br><small>no suitable node (insufficient resources on 3 nodes)</small></li>
        <li>shop_web keeps 2 of 3</li>
        </ul>
        <svg class="chart" viewBox="0 0 830 56" role="img" aria-label="The tasks of services over time">
        <text x="180" y="22" text-anchor="end">web</text>
        <path class="running" d="M190 6H382V22H510V30H702V6H830V30H190Z"/><path class="wanted" d="M190 6H382V6H510V6H702V6H830"/>
        <text x="190" y="50">0</text><text x="830" y="50" text-anchor="end">10s</text>
        </svg>
        <pre>docker service ls # ```</pre>
        <figure>
        <svg/>
        <figcaption>the cluster</figcaption>
        </figure>
        </body>
        </html>
    "#]].assert_eq(body);
    assert!(!page.contains("<script") && !page.contains("http"));
}

proptest! {
    /// Names and errors come from users: they never become markup.
    #[test]
    fn users_text_stays_text(name in "[<>&\"'`*_\\[\\]()!#@|a-z \\n-]{0,20}") {
        let document = Document {
            title: name.clone(),
            headline: name.clone(),
            parts: vec![
                DocumentPart::Heading(name.clone()),
                DocumentPart::List(vec![ListItem::new(name.clone()).with([name.clone()])]),
                DocumentPart::Commands(vec![name.clone()]),
            ],
            ..Document::default()
        };
        let empty = Document {
            parts: vec![
                DocumentPart::Heading(String::new()),
                DocumentPart::List(vec![ListItem::new("").with([String::new()])]),
                DocumentPart::Commands(vec![String::new()]),
            ],
            ..Document::default()
        };
        let tags = |page: &str| page.matches('<').count();
        prop_assert_eq!(tags(&html(&document)), tags(&html(&empty)));
        let lines = |text: &str| text.lines().filter(|line| line.starts_with("::")).count();
        prop_assert_eq!(lines(&annotations(&document)), 1);
    }
}

#[test]
fn markdown_fits_a_comment() {
    let items = (0..5_000).map(|number| ListItem::new(format!("{number} {}", "<".repeat(900))));
    let script = DocumentPart::Commands(vec!["echo first".to_owned(), "echo last".to_owned()]);
    let text = markdown(&Document {
        parts: vec![DocumentPart::List(items.collect()), script],
        ..Document::default()
    });
    assert!(
        text.len() <= 65_536 && text.contains("- and 4970 more\n"),
        "{}",
        text.len()
    );
    assert!(text.contains("echo first\necho last\n"));
}
