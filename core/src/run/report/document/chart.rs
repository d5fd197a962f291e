//! Charts of the number of tasks over time, with a row for each service.

use std::fmt::Write as _;

use crate::base::escape;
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
/// The height of a row in the SVG chart.
const ROW_HEIGHT: u32 = 34;
const NAME_WIDTH: u32 = 190;
const PLOT_WIDTH: u32 = 640;

impl Chart {
    /// A chart of the available tasks of the services that lack some for a while.
    pub fn of_uptime(services: &[ServiceUptime], from: SimTime, until: SimTime) -> Self {
        let services = services.iter().filter(|it| it.lowest.is_some());
        let lines = services.map(|it| ChartRow {
            name: it.service.clone(),
            points: it.chart_points(),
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

    /// Returns a row of characters for each service, and a time axis. The rows have 10 to 60
    /// columns, to fit `width`.
    pub(super) fn text(&self, width: usize) -> String {
        let names = self.lines.iter().map(|line| line.name.chars().count());
        let name_width = names.max().unwrap_or(0);
        let columns = width.saturating_sub(name_width + 6).clamp(10, 60) as u64;
        let mut text = String::new();
        for line in &self.lines {
            let _ = write!(text, "  {:<name_width$}  ", line.name);
            for column in 0..columns {
                text.push(
                    LEVELS[line.lowest(
                        self.moment(column, columns),
                        self.moment(column + 1, columns),
                    )],
                );
            }
            text.push('\n');
        }
        let (span, gap) = (self.span(), usize::try_from(columns).unwrap_or(0) - 1);
        let _ = writeln!(text, "  {:<name_width$}  0{span:>gap$}", "");
        text
    }

    /// Returns the length of time that the chart covers, as text.
    fn span(&self) -> String {
        format_duration(self.until.since(self.from).next_multiple_of(SECOND))
    }

    /// Returns the time at which a column starts.
    fn moment(&self, column: u64, columns: u64) -> SimTime {
        let span_ns = u128::from(self.until.since(self.from));
        let offset_ns = span_ns * u128::from(column) / u128::from(columns);
        SimTime(self.from.as_nanos() + u64::try_from(offset_ns).unwrap_or(u64::MAX))
    }

    /// Returns an SVG element: the running tasks as an area under the line of the wanted ones.
    pub(super) fn svg(&self) -> String {
        let height = ROW_HEIGHT * u32::try_from(self.lines.len()).unwrap_or(0) + 22;
        let width = NAME_WIDTH + PLOT_WIDTH;
        let mut svg = format!(
            "<svg class=\"chart\" viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"The \
             tasks of services over time\">\n"
        );
        for (row, line) in (0_u32..).zip(&self.lines) {
            let floor = ROW_HEIGHT * (row + 1) - 4;
            let _ = writeln!(
                svg,
                "<text x=\"{}\" y=\"{}\" text-anchor=\"end\">{}</text>",
                NAME_WIDTH - 10,
                floor - 8,
                escape::html(&line.name)
            );
            let counts = line
                .points
                .iter()
                .map(|point| point.running.max(point.desired));
            let top = counts.max().unwrap_or(0).max(1);
            let steps = |value: fn(&Point) -> u64| {
                let mut path = String::new();
                let mut level = None;
                for point in &line.points {
                    let x = self.x(point.at_ns);
                    let share =
                        u128::from(value(point)) * u128::from(ROW_HEIGHT - 10) / u128::from(top);
                    let y = floor - u32::try_from(share).unwrap_or(0);
                    let _ = match level.replace(y) {
                        None => write!(path, "M{x} {y}"),
                        Some(_) => write!(path, "H{x}V{y}"),
                    };
                }
                let _ = write!(path, "H{width}");
                path
            };
            let start = line
                .points
                .first()
                .map_or(NAME_WIDTH, |point| self.x(point.at_ns));
            let _ = writeln!(
                svg,
                "<path class=\"running\" d=\"{}V{floor}H{start}Z\"/><path class=\"wanted\" d=\"{}\"/>",
                steps(|point| point.running),
                steps(|point| point.desired)
            );
        }
        let _ = writeln!(
            svg,
            "<text x=\"{NAME_WIDTH}\" y=\"{y}\">0</text><text x=\"{width}\" y=\"{y}\" \
             text-anchor=\"end\">{}</text>\n</svg>",
            self.span(),
            y = height - 6
        );
        svg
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
    fn lowest(&self, from: SimTime, until: SimTime) -> usize {
        let next = self.points.partition_point(|point| point.at_ns <= from);
        let before = next.saturating_sub(1);
        let during = self.points[before..].iter();
        let during = during.take_while(|point| point.at_ns < until || point.at_ns <= from);
        let level = |point: &Point| match (point.running, point.desired) {
            (running, desired) if running >= desired => LEVELS.len() - 1,
            (0, _) => 0,
            (running, desired) => {
                1 + usize::try_from(running * 3 / desired.max(1))
                    .unwrap_or(0)
                    .min(2)
            }
        };
        during.map(level).min().unwrap_or(LEVELS.len() - 1)
    }
}
