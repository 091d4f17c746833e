//! The links between servers.

const ALONE: &str = "cut off";

/// The links between the servers of a group, and the text of the last link event of each server.
#[derive(Default)]
pub(crate) struct Links {
    servers: usize,
    /// Whether messages pass; the index is `from * servers + to`.
    passes: Vec<bool>,
    reported: Vec<String>,
    is_changed: bool,
}

impl Links {
    pub(crate) fn new(servers: usize) -> Self {
        let passes = vec![false; servers * servers];
        Self { servers, passes, reported: vec![String::new(); servers], is_changed: false }
    }

    pub(crate) fn set(&mut self, from: usize, to: usize, passes: bool) {
        self.passes[from * self.servers + to] = passes;
        self.is_changed = true;
    }

    fn passes(&self, from: usize, to: usize) -> bool {
        self.passes[from * self.servers + to]
    }

    /// Whether the last link event of `server` reported it as cut off.
    pub(crate) fn was_alone(&self, server: usize) -> bool {
        self.reported[server] == ALONE
    }

    pub(crate) fn is_alone(&self, server: usize) -> bool {
        let mut others = (0..self.servers).filter(|other| *other != server);
        // A server without peers is cut off from nobody.
        self.servers > 1
            && others.all(|other| !self.passes(server, other) && !self.passes(other, server))
    }

    /// Returns the servers whose links have changed since the last call, each with a description of
    /// its links. Only servers that are `up` count. A description leaves out peers that are cut off
    /// from all.
    pub(crate) fn changes(&mut self, up: impl Fn(usize) -> bool) -> Vec<(usize, String)> {
        if !std::mem::take(&mut self.is_changed) {
            return Vec::new();
        }
        let mut changes = Vec::new();
        for server in (0..self.servers).filter(|server| up(*server)) {
            let text = self.describe(server, &up);
            if self.reported[server] != text {
                let shown = if text.is_empty() { "connected again" } else { &text };
                changes.push((server, shown.to_owned()));
                self.reported[server] = text;
            }
        }
        changes
    }

    fn describe(&self, server: usize, up: impl Fn(usize) -> bool) -> String {
        if self.is_alone(server) {
            return ALONE.to_owned();
        }
        let others =
            || (0..self.servers).filter(|it| *it != server && up(*it) && !self.is_alone(*it));
        let list = |chosen: &dyn Fn(usize) -> bool| {
            let chosen: Vec<_> =
                others().filter(|peer| chosen(*peer)).map(|peer| peer.to_string()).collect();
            chosen.join(", ")
        };
        let hears = |other| self.passes(other, server);
        let reaches = |other| self.passes(server, other);
        let parts = [
            ("cut off from", list(&|it| !hears(it) && !reaches(it))),
            ("hears nothing of", list(&|it| !hears(it) && reaches(it))),
            ("does not reach", list(&|it| hears(it) && !reaches(it))),
        ];
        let parts = parts.iter().filter(|(_, servers)| !servers.is_empty());
        parts.map(|(what, servers)| format!("{what} {servers}")).collect::<Vec<_>>().join("; ")
    }
}
