//! Fits a timetable into a width.
//!
//! If the names of the containers do not fit, the cells count them. If that does not fit either,
//! the columns are zones or the nodes that change, and last there are none.

use super::stars::starred;
use super::words::cut_name;
use super::{Timetable, TimetableCell, TimetableContainer, TimetableRow, TimetableRowKind};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::plural::counted;
use crate::base::text_layout::{left_aligned, width_of};
use crate::base::time::{SECOND, format_duration};
use crate::docker::cli::print::natural;
use crate::run::report::document::wrapped;

/// The columns leave at least this width to the texts.
const TEXT_WIDTH_MIN: usize = 28;
/// At most this many services get a column with the tasks that serve.
const SERVICE_COUNT_MAX: usize = 3;
const GAP: &str = "  ";

#[derive(Clone, Copy)]
enum CellDetail {
    Names,
    Counts,
}

/// The machines that share a column.
struct HostGroup<'t> {
    title: &'t str,
    hosts: Vec<&'t str>,
}

struct TextColumn {
    title: String,
    /// One for each row. It is empty if nothing has changed.
    cells: Vec<String>,
}

impl TextColumn {
    fn width(&self) -> usize {
        let texts = self.cells.iter().chain([&self.title]);
        texts.map(|it| width_of(it)).max().unwrap_or(0)
    }
}

fn total_width(columns: &[TextColumn]) -> usize {
    columns.iter().map(|it| GAP.len() + it.width()).sum()
}

impl Timetable {
    /// Returns the timetable as text. Only the output of commands can exceed `width`.
    pub(crate) fn lines(&self, width: usize) -> Vec<String> {
        let times: Vec<String> = self.rows.iter().map(time).collect();
        let time_width = times.iter().map(|it| width_of(it)).max().unwrap_or(0);
        let room = width
            .saturating_sub(time_width + GAP.len())
            .max(TEXT_WIDTH_MIN);
        let columns = self.fitting_columns(room - TEXT_WIDTH_MIN);

        let cells_of = |text_of: &dyn Fn(&TextColumn) -> &str| {
            let cells = columns
                .iter()
                .map(|it| format!("{GAP}{}", left_aligned(text_of(it), it.width())));
            cells.collect::<Vec<_>>().concat().trim_end().to_owned()
        };
        let cells: Vec<String> = (0..self.rows.len())
            .map(|index| cells_of(&|column| &column.cells[index]))
            .collect();
        let text_width = self.text_width(&cells).min(room - total_width(&columns));
        let line = |time: &str, text: &str, cells: &str| {
            let text = left_aligned(text, text_width);
            format!("{time:>time_width$}{GAP}{text}{cells}")
                .trim_end()
                .to_owned()
        };

        let mut lines = Vec::new();
        if !columns.is_empty() {
            lines.push(line("", "", &cells_of(&|column| &column.title)));
        }
        for ((row, time), cells) in self.rows.iter().zip(&times).zip(&cells) {
            if row.text.is_empty() && cells.is_empty() {
                continue;
            }

            let mut texts =
                text_lines(row, (!cells.is_empty()).then_some(text_width), room).into_iter();
            lines.push(line(time, &texts.next().unwrap_or_default(), cells));
            lines.extend(texts.map(|text| line("", &text, "")));
            lines.extend(row.output.iter().map(|text| line("", text, "")));
        }
        lines
    }

    fn containers(&self) -> impl Iterator<Item = &TimetableContainer> {
        let cells = self.rows.iter().flat_map(|row| row.nodes.values());
        cells.flat_map(|cell| &cell.containers)
    }

    /// Returns the width of the widest text that has cells beside it.
    fn text_width(&self, cells: &[String]) -> usize {
        self.rows
            .iter()
            .zip(cells)
            .filter(|(row, cells)| !cells.is_empty() && row.kind != TimetableRowKind::End)
            .map(|(row, _)| width_of(&row.text))
            .fold(TEXT_WIDTH_MIN, Ord::max)
    }

    fn fitting_columns(&self, width: usize) -> Vec<TextColumn> {
        use CellDetail::{Counts, Names};

        if !self.has_changes() {
            return Vec::new();
        }
        let all_nodes = self.single_hosts(&|_| true);
        let changing = self.changing_hosts(&all_nodes);
        let mut choices = vec![(&all_nodes, Names), (&all_nodes, Counts)];
        let zones = self.zone_groups(&all_nodes);
        choices.extend(zones.as_ref().map(|zones| (zones, Counts)));
        let no_nodes = Vec::new();
        choices.extend([(&changing, Names), (&changing, Counts), (&no_nodes, Counts)]);

        let prefix = self.stack_prefix();
        for (groups, detail) in choices {
            let mut columns: Vec<TextColumn> = groups
                .iter()
                .map(|group| self.host_column(group, detail, prefix))
                .collect();
            columns.extend(self.service_columns(prefix));
            if total_width(&columns) <= width {
                return columns;
            }
        }
        Vec::new()
    }

    /// Returns a group for each machine that has a cell in one of the selected rows.
    fn single_hosts(&self, is_selected: &dyn Fn(&TimetableRow) -> bool) -> Vec<HostGroup<'_>> {
        let rows = self.rows.iter().filter(|row| is_selected(row));
        let mut hosts: Vec<&str> = rows
            .flat_map(|row| row.nodes.keys())
            .map(String::as_str)
            .collect();
        hosts.order_by(|a, b| natural(a, b));
        hosts.dedup();

        let group = |host| HostGroup {
            title: host,
            hosts: vec![host],
        };
        hosts.into_iter().map(group).collect()
    }

    /// Returns a group for each machine that changes, and one for all others.
    fn changing_hosts<'t>(&'t self, machines: &[HostGroup<'t>]) -> Vec<HostGroup<'t>> {
        let mut groups = self.single_hosts(&|row| !row.has_whole_state());
        let changing: FlatSet<&str> = groups.iter().map(|it| it.title).collect();
        let hosts: Vec<&str> = machines
            .iter()
            .map(|it| it.title)
            .filter(|it| !changing.contains(it))
            .collect();
        if !hosts.is_empty() {
            groups.push(HostGroup {
                title: "others",
                hosts,
            });
        }
        groups
    }

    /// Returns `None` unless each machine has a zone.
    fn zone_groups<'t>(&'t self, machines: &[HostGroup<'t>]) -> Option<Vec<HostGroup<'t>>> {
        let mut zones: FlatMap<&str, Vec<&str>> = FlatMap::new();
        for machine in machines {
            let zone = self.zones.get(machine.title)?;
            zones.entry(zone).or_default().push(machine.title);
        }
        Some(
            zones
                .into_iter()
                .map(|(title, hosts)| HostGroup { title, hosts })
                .collect(),
        )
    }

    /// Returns the `shop_` with which the names of all services begin, or else nothing.
    fn stack_prefix(&self) -> &str {
        let services = self.containers().filter_map(|it| it.service.as_deref());
        let mut prefixes = services.map(|name| name.find('_').map_or("", |end| &name[..=end]));
        match prefixes.next() {
            Some(first) if prefixes.all(|it| it == first) => first,
            _ => "",
        }
    }

    fn host_column(&self, group: &HostGroup<'_>, detail: CellDetail, prefix: &str) -> TextColumn {
        let mut machines: FlatMap<&str, &TimetableCell> = FlatMap::new();
        let mut cells = Vec::new();
        for row in &self.rows {
            let mut has_changed = false;
            for &host in &group.hosts {
                if let Some(cell) = row.nodes.get(host) {
                    machines.insert(host, cell);
                    has_changed = true;
                }
            }
            cells.push(if has_changed {
                cell_text(&machines, detail, prefix)
            } else {
                String::new()
            });
        }

        TextColumn {
            title: group.title.to_owned(),
            cells,
        }
    }

    /// Returns a column for each of the few services whose counts change.
    fn service_columns(&self, prefix: &str) -> Vec<TextColumn> {
        let changes = self.rows.iter().filter(|row| !row.has_whole_state());
        let services: FlatSet<&String> = changes.flat_map(|row| row.services.keys()).collect();
        if services.len() > SERVICE_COUNT_MAX {
            return Vec::new();
        }

        let is_only_service = self.rows.iter().all(|row| row.services.len() <= 1);
        let column = |service: &String| {
            let title = if is_only_service {
                "serving"
            } else {
                service.strip_prefix(prefix).unwrap_or(service)
            };
            let cells = self.rows.iter().map(|row| match row.services.get(service) {
                Some(count) => format!("{}/{}", count.available, count.desired),
                None => String::new(),
            });
            TextColumn {
                title: title.to_owned(),
                cells: cells.collect(),
            }
        };
        services.into_iter().map(column).collect()
    }
}

fn time(row: &TimetableRow) -> String {
    const UNIT_NS: u64 = SECOND / 10;

    let time = format_duration(row.at_ns.as_nanos() / UNIT_NS * UNIT_NS);
    match row.kind {
        TimetableRowKind::Before => "before".to_owned(),
        TimetableRowKind::End => "end".to_owned(),
        TimetableRowKind::Folded => format!("by {time}"),
        _ => time,
    }
}

/// Wraps the text of a row at `narrow_width` if cells stand beside it, and else at `width`. A text
/// that is too long for that goes below the cells.
fn text_lines(row: &TimetableRow, narrow_width: Option<usize>, width: usize) -> Vec<String> {
    let lines = |text: &str, width| {
        wrapped(text, GAP, width)
            .lines()
            .map(str::to_owned)
            .collect::<Vec<_>>()
    };
    if row.kind == TimetableRowKind::Note {
        return lines(&format!("» {}", row.text), width);
    }
    let Some(narrow_width) = narrow_width else {
        return lines(&row.text, width);
    };

    let beside_cells = lines(&row.text, narrow_width);
    let fits = beside_cells.iter().all(|it| width_of(it) <= narrow_width);
    let is_long_end = row.kind == TimetableRowKind::End && beside_cells.len() > 1;
    if fits && !is_long_end {
        return beside_cells;
    }
    [vec![String::new()], lines(&row.text, width)].concat()
}

fn cell_text(machines: &FlatMap<&str, &TimetableCell>, detail: CellDetail, prefix: &str) -> String {
    let containers: Vec<&TimetableContainer> =
        machines.values().flat_map(|it| &it.containers).collect();
    if machines.values().all(|it| it.is_off) {
        return "off".to_owned();
    }
    if containers.is_empty() {
        return "-".to_owned();
    }

    match detail {
        CellDetail::Names if machines.len() == 1 => {
            let names = containers
                .iter()
                .map(|it| container_name(it, machines, prefix));
            names.collect::<Vec<_>>().join(" ")
        }
        _ if containers.iter().all(|it| it.service.is_some()) => counted(containers.len(), "task"),
        _ => counted(containers.len(), "container"),
    }
}

/// Returns a name without its stack. The task of a global service needs no hostname in its column.
fn container_name(
    container: &TimetableContainer,
    machines: &FlatMap<&str, &TimetableCell>,
    prefix: &str,
) -> String {
    let Some(service) = &container.service else {
        return cut_name(&container.name);
    };

    let is_global = machines
        .keys()
        .any(|host| container.name == format!("{service}.{host}"));
    let name = if is_global { service } else { &container.name };
    starred(
        name.strip_prefix(prefix).unwrap_or(name),
        container.star_count,
    )
}
