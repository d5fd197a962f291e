//! Charts of the number of tasks over time, with a row for each service.

use std::fmt::Write as _;

use crate::base::escape;
use crate::base::text_layout::{left_aligned, width_of};
use crate::base::time::{SECOND, SimTime, format_duration};
use crate::run::availability::running::{Availability, Point};
use crate::run::availability::uptime::ServiceUptime;

/// Running and wanted tasks of services over time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Chart {
    /// When the chart begins.
    pub from: SimTime,
    /// When the chart ends.
    pub until: SimTime,
    /// The chart's rows.
    pub lines: Vec<ChartRow>,
}

/// A row of a chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChartRow {
    /// The service.
    pub name: String,
    /// The task counts in order of time. Each point is valid until the next.
    pub points: Vec<Point>,
}

/// The characters that show which share of the desired tasks is running, from none to all.
const LEVELS: [char; 5] = ['·', '▁', '▃', '▅', '█'];
/// The index in [`LEVELS`] that stands for all desired tasks.
const FULL_LEVEL: usize = LEVELS.len() - 1;
/// The characters of a text row that are kept free around the name and the columns.
const TEXT_MARGINS: usize = 6;
const COLUMN_COUNT_MIN: usize = 10;
const COLUMN_COUNT_MAX: usize = 60;

/// The height of a row in the SVG chart.
const ROW_HEIGHT: u32 = 34;
/// The height that the largest count of a row reaches.
const PLOT_HEIGHT: u32 = ROW_HEIGHT - 10;
/// The space between the zero line of a row and the next row.
const ROW_GAP: u32 = 4;
const AXIS_HEIGHT: u32 = 22;
const NAME_WIDTH: u32 = 190;
const PLOT_WIDTH: u32 = 640;
const SVG_WIDTH: u32 = NAME_WIDTH + PLOT_WIDTH;

impl Chart {
    /// A chart of the available tasks of the services that lack some for a while.
    pub(crate) fn of_uptime(services: &[ServiceUptime], from: SimTime, until: SimTime) -> Self {
        let services = services.iter().filter(|uptime| uptime.lowest.is_some());
        let lines = services.map(|uptime| ChartRow {
            name: uptime.service.clone(),
            points: uptime.chart_points(),
        });
        Self {
            from,
            until,
            lines: lines.collect(),
        }
    }

    /// A chart of the running tasks, as Docker counts them, of the services that lack some for a
    /// while.
    pub fn of(services: &[Availability], from: SimTime, until: SimTime) -> Self {
        let services = services.iter().filter(|service| service.lowest.is_some());
        let lines = services.map(|service| ChartRow {
            name: service.service.clone(),
            points: service.series.clone(),
        });
        Self {
            from,
            until,
            lines: lines.collect(),
        }
    }

    /// Returns a row of characters for each service, and a time axis. The number of columns is
    /// chosen to fit `width`.
    pub(super) fn text(&self, width: usize) -> String {
        let names = self.lines.iter().map(|line| width_of(&line.name));
        let name_width = names.max().unwrap_or(0);
        let column_count = width
            .saturating_sub(name_width + TEXT_MARGINS)
            .clamp(COLUMN_COUNT_MIN, COLUMN_COUNT_MAX);

        let mut text = String::new();
        for line in &self.lines {
            let _ = write!(text, "  {}  ", left_aligned(&line.name, name_width));
            for column in 0..column_count {
                let from = self.column_start(column, column_count);
                let until = self.column_start(column + 1, column_count);
                text.push(LEVELS[line.lowest_level(from, until)]);
            }
            text.push('\n');
        }

        let span = self.span();
        let gap = column_count - 1;
        let _ = writeln!(text, "  {:<name_width$}  0{span:>gap$}", "");
        text
    }

    /// Returns the length of time that the chart covers, as text.
    fn span(&self) -> String {
        format_duration(self.until.since(self.from).next_multiple_of(SECOND))
    }

    fn column_start(&self, column: usize, column_count: usize) -> SimTime {
        let span_ns = u128::from(self.until.since(self.from));
        let offset_ns = span_ns * column as u128 / column_count as u128;
        SimTime(self.from.as_nanos() + u64::try_from(offset_ns).unwrap_or(u64::MAX))
    }

    /// Returns an SVG element: the running tasks as an area under the line of the wanted ones.
    pub(super) fn svg(&self) -> String {
        let height = ROW_HEIGHT * u32::try_from(self.lines.len()).unwrap_or(0) + AXIS_HEIGHT;
        let mut svg = format!(
            "<svg class=\"chart\" viewBox=\"0 0 {SVG_WIDTH} {height}\" role=\"img\" \
             aria-label=\"The tasks of services over time\">\n"
        );

        for (number, row) in (1_u32..).zip(&self.lines) {
            self.write_svg_row(&mut svg, row, ROW_HEIGHT * number - ROW_GAP);
        }

        let label_y = height - 6;
        let _ = writeln!(
            svg,
            "<text x=\"{NAME_WIDTH}\" y=\"{label_y}\">0</text>\
             <text x=\"{SVG_WIDTH}\" y=\"{label_y}\" text-anchor=\"end\">{}</text>\n</svg>",
            self.span()
        );
        svg
    }

    /// Writes the name and the two paths of a row. A count of zero is drawn at `zero_y`.
    fn write_svg_row(&self, svg: &mut String, row: &ChartRow, zero_y: u32) {
        let name_x = NAME_WIDTH - 10;
        let name_y = zero_y - 8;
        let _ = writeln!(
            svg,
            "<text x=\"{name_x}\" y=\"{name_y}\" text-anchor=\"end\">{}</text>",
            escape::html(&row.name)
        );

        let running = self.step_path(row, zero_y, |point| point.running);
        let wanted = self.step_path(row, zero_y, |point| point.desired);
        let start_x = row.points.first().map_or(NAME_WIDTH, |it| self.x(it.at_ns));
        // The path of the running tasks returns along the zero line, so that it encloses an area.
        let _ = writeln!(
            svg,
            "<path class=\"running\" d=\"{running}V{zero_y}H{start_x}Z\"/>\
             <path class=\"wanted\" d=\"{wanted}\"/>"
        );
    }

    /// Returns an SVG path that follows one count of a row in steps, up to the right edge.
    fn step_path(&self, row: &ChartRow, zero_y: u32, count: fn(&Point) -> u64) -> String {
        let counts = row.points.iter().map(|it| it.running.max(it.desired));
        let count_max = counts.max().unwrap_or(0).max(1);

        let mut path = String::new();
        for point in &row.points {
            let x = self.x(point.at_ns);
            let height = u128::from(count(point)) * u128::from(PLOT_HEIGHT) / u128::from(count_max);
            let y = zero_y - u32::try_from(height).unwrap_or(0);
            let _ = if path.is_empty() {
                write!(path, "M{x} {y}")
            } else {
                write!(path, "H{x}V{y}")
            };
        }
        let _ = write!(path, "H{SVG_WIDTH}");
        path
    }

    fn x(&self, at: SimTime) -> u32 {
        let span_ns = u128::from(self.until.since(self.from)).max(1);
        let at = at.clamp(self.from, self.until);
        let x = u128::from(at.since(self.from)) * u128::from(PLOT_WIDTH) / span_ns;
        NAME_WIDTH + u32::try_from(x).unwrap_or(0)
    }
}

impl ChartRow {
    /// Returns the index in [`LEVELS`] for the smallest share of running tasks between `from` and
    /// `until`.
    fn lowest_level(&self, from: SimTime, until: SimTime) -> usize {
        let first_later = self.points.partition_point(|point| point.at_ns <= from);
        let valid_at_start = first_later.saturating_sub(1);
        self.points[valid_at_start..]
            .iter()
            .take_while(|point| point.at_ns < until || point.at_ns <= from)
            .map(level)
            .min()
            .unwrap_or(FULL_LEVEL)
    }
}

/// Returns the index in [`LEVELS`] for a point. Between none and all, each third has a level.
fn level(point: &Point) -> usize {
    if point.running >= point.desired {
        return FULL_LEVEL;
    }
    if point.running == 0 {
        return 0;
    }

    let whole_thirds = point.running * 3 / point.desired;
    1 + usize::try_from(whole_thirds).unwrap_or(0)
}
