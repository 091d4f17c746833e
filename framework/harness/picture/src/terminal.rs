//! The trace in a terminal: time runs down, and each server has a column.

use std::collections::HashMap;

use anstyle::{Ansi256Color, AnsiColor, Style};

use crate::columns::Columns;
use crate::shards::config_lines;
use crate::{Event, Kind, Picture, Role, Standing};

/// Events of different servers less than this apart can share a line, in microseconds.
const TOGETHER: u64 = 3_000;
/// After a pause longer than this, in microseconds, the trace prints the length of the pause.
const SILENCE: u64 = 25_000;
/// The width of a time such as "1.638 s ".
const TIME_WIDTH: usize = 9;
/// The last column needs this width, because its text cannot overflow into another column.
const LAST_WIDTH_MIN: usize = 23;
/// The colours of the terms, as numbers of a terminal's 256 colours.
const COLORS: [u8; 8] = [33, 172, 35, 133, 167, 37, 142, 98];

/// The options of a trace.
#[derive(Clone, Debug, Default)]
pub struct View {
    /// Columns of the terminal.
    pub width: usize,
    /// Shows only the last lines, at most this many. `None` shows all.
    pub lines_max: Option<usize>,
    /// Also shows messages that changed nothing.
    pub every_message: bool,
    /// Shows only events of this server. With several groups, expands this server's group instead.
    pub server: Option<usize>,
    /// Shows only events of servers in this term.
    pub term: Option<u64>,
    /// Shows only events about this index of the log.
    pub index: Option<u64>,
    /// Gives each term its own colour.
    pub is_colored: bool,
}

/// The state of a server.
#[derive(Clone, Copy, Default)]
struct Lane {
    role: Role,
    term: u64,
    standing: Standing,
}

impl Lane {
    fn mark(self) -> &'static str {
        match (self.standing, self.role) {
            (Standing::Crashed, _) => " ",
            (Standing::CutOff, _) => "╎",
            (_, Role::Leader) => "█",
            (_, Role::Candidate) => "▌",
            (_, Role::Follower) => "│",
        }
    }
}

/// Events that happen together, each with the state of its lane.
#[derive(Default)]
struct Line<'a> {
    at: u64,
    events: Vec<(&'a Event, Lane)>,
    /// The state of every lane after these events, even if an event is hidden.
    lanes: Vec<Lane>,
}

/// The trace as text.
pub fn trace(picture: &Picture, view: &View) -> String {
    if picture.groups.is_empty() {
        return in_columns(picture, view, &[]);
    }
    let end = picture.events.last().map_or(0, |event| event.at);
    let owners = picture.shards.iter().flat_map(|shards| config_lines(shards, end));
    let owners: String = owners.map(|line| line + "\n").collect();
    let Columns { picture, names } = Columns::new(picture, view.server);
    owners + &in_columns(&picture, &View { server: None, ..view.clone() }, &names)
}

/// Renders a column for each lane. A lane without an entry in `names` is named after its server.
fn in_columns(picture: &Picture, view: &View, names: &[String]) -> String {
    let is_of_others = |event: &Event| event.lane == picture.servers && event.kind != Kind::Failure;
    let has_others = picture.events.iter().any(is_of_others);
    let columns = (picture.servers + usize::from(has_others)).max(1);
    let room = view.width.saturating_sub(TIME_WIDTH);
    let width = room.saturating_sub(LAST_WIDTH_MIN) / (columns - 1).max(1);
    let width = width.clamp(2, (room / columns).max(2));
    let mut page = Page { rows: Vec::new(), view, width, now: vec![Lane::default(); columns] };
    let lines = lines(picture, view);
    let mut before = lines.first().map_or(0, |line| line.at);
    for line in &lines {
        // A submission can forge its picture, so the times may be out of order.
        let pause = line.at.saturating_sub(before);
        if pause > SILENCE {
            page.rows.push(format!("+ {} ms", pause / 1000));
        }
        page.add(line);
        before = line.at;
    }
    let first = page.rows.len().saturating_sub(view.lines_max.unwrap_or(usize::MAX));
    let left_out = match first {
        0 => String::new(),
        _ => format!("({first} lines before; --all shows them)\n"),
    };
    let name = |lane: usize| match lane {
        _ if lane == picture.servers => cut(&picture.others, usize::MAX),
        _ if lane < names.len() => cut(&names[lane], width - 1),
        _ if width < "server 0 ".len() => lane.to_string(),
        _ => format!("server {lane}"),
    };
    let heads: String = (0..columns).map(|lane| format!("{:width$}", name(lane))).collect();
    let rows = page.rows[first..].join("\n");
    format!("{left_out}{:TIME_WIDTH$}{}\n{rows}\n", "", heads.trim_end())
}

/// The events to show, in lines. A line has at most one event of each server, and the cause of an
/// event is always in an earlier line. `page/story.js` does the same.
fn lines<'a>(picture: &'a Picture, view: &View) -> Vec<Line<'a>> {
    let mut lanes = vec![Lane::default(); picture.servers + 1];
    let mut lines: Vec<Line<'a>> = Vec::new();
    let mut first: usize = 0;
    let mut free = vec![0; lanes.len()];
    let mut line_of = HashMap::new();
    for (place, event) in picture.events.iter().enumerate() {
        let lane = &mut lanes[event.lane];
        lane.role = event.now.role.unwrap_or(lane.role);
        lane.term = event.now.term.unwrap_or(lane.term);
        lane.standing = event.now.standing.unwrap_or(lane.standing);
        if !view.shows(event, lanes[event.lane]) {
            continue;
        }
        let is_failure = event.kind == Kind::Failure;
        if is_failure || lines.last().is_none_or(|last| last.at + SILENCE < event.at) {
            first = lines.len();
        }
        while lines.get(first).is_some_and(|line| line.at + TOGETHER < event.at) {
            first += 1;
        }
        let cause = event.cause.and_then(|cause| line_of.get(&cause)).map_or(0, |line| line + 1);
        let line = first.max(free[event.lane]).max(cause);
        while lines.len() <= line {
            lines.push(Line { at: event.at, ..Line::default() });
        }
        lines[line].events.push((event, lanes[event.lane]));
        lines[line].lanes.clone_from(&lanes);
        line_of.insert(place, line);
        free[event.lane] = line + 1;
    }
    lines
}

impl View {
    fn shows(&self, event: &Event, lane: Lane) -> bool {
        let is_about = |wanted| event.index.is_some_and(|(from, to)| (from..=to).contains(&wanted));
        event.kind == Kind::Failure
            || (self.every_message || event.kind != Kind::Quiet)
                && self.server.is_none_or(|server| server == event.lane)
                && self.term.is_none_or(|term| term == lane.term)
                && self.index.is_none_or(is_about)
    }

    fn paint(&self, text: &str, event: Option<&Event>, lane: Lane) -> String {
        let style = match event.map(|event| event.kind) {
            _ if !self.is_colored || text.is_empty() => Style::new(),
            Some(Kind::Failure) => AnsiColor::White.on(AnsiColor::Red).bold(),
            Some(Kind::Fault) => AnsiColor::Red.on_default(),
            Some(Kind::Quiet) => Style::new().dimmed(),
            Some(Kind::Print) => Style::new().italic(),
            Some(_) => Style::new(),
            None if lane.term == 0 => Style::new().dimmed(),
            None => Ansi256Color(COLORS[lane.term as usize % COLORS.len()]).on_default(),
        };
        format!("{style}{text}{style:#}")
    }
}

/// The lines of the trace. The last column gets the width that the others leave.
struct Page<'a> {
    rows: Vec<String>,
    view: &'a View,
    width: usize,
    now: Vec<Lane>,
}

impl Page<'_> {
    /// Adds the rows of `line`. A long text overflows into the columns to its right. An event that
    /// has no room left gets an extra row below.
    fn add(&mut self, line: &Line<'_>) {
        let view = self.view;
        let mut time = seconds(line.at);
        if let Some((failure, lane)) = line.events.iter().find(|(it, _)| it.kind == Kind::Failure) {
            let text = cut(&failure.words, view.width.saturating_sub(TIME_WIDTH + 2));
            let text = view.paint(&format!(" {text} "), Some(failure), *lane);
            return self.rows.push(format!("{time:<TIME_WIDTH$}{text}"));
        }
        let mut events: Vec<_> = line.events.iter().collect();
        while !events.is_empty() {
            let mut row = format!("{time:<TIME_WIDTH$}");
            let mut taken_to = 0;
            for (column, now) in self.now.iter_mut().enumerate() {
                let x = column * self.width;
                if x < taken_to {
                    continue;
                }
                let event = events.iter().position(|(event, _)| event.lane == column);
                let event = event.map(|place| events.remove(place));
                let after = event.map_or(line.lanes[column], |(_, after)| *after);
                let mark = match event {
                    Some(_) if now.term != after.term => after.term.to_string(),
                    _ => after.mark().to_owned(),
                };
                *now = after;
                let start = x + mark.chars().count() + 1;
                let room = view.width.saturating_sub(TIME_WIDTH + start);
                let text = event.map_or(String::new(), |(event, _)| cut(&describe(event), room));
                let end = start + text.chars().count();
                taken_to = (end + 1).next_multiple_of(self.width);
                row += &view.paint(&mark, None, after);
                row.push(' ');
                row += &view.paint(&text, event.map(|(event, _)| *event), after);
                row.extend(std::iter::repeat_n(' ', taken_to - end));
            }
            self.rows.push(row.trim_end().to_owned());
            time.clear();
        }
    }
}

fn describe(event: &Event) -> String {
    let mut text = event.words.clone();
    if let Some(until) = event.now.until.filter(|until| event.at + TOGETHER < *until) {
        text += &format!(" until {}", seconds(until));
    }
    let mut lost: Vec<_> = event.lost.iter().map(ToString::to_string).collect();
    lost.sort();
    if !lost.is_empty() {
        text += &format!(" (never reached {})", lost.join(", "));
    }
    text
}

fn seconds(micros: u64) -> String {
    format!("{:.3} s", micros as f64 / 1e6)
}

/// Cuts the text to this width, and removes characters that could control the terminal.
fn cut(text: &str, width: usize) -> String {
    let text: String = text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect();
    match text.char_indices().nth(width) {
        Some(_) => text.chars().take(width.saturating_sub(1)).chain(['…']).collect(),
        None => text,
    }
}
