//! Cuts of single links, such as those between two groups, and their ends.

use lab_picture::Kind;

use super::events::Trace;

impl Trace {
    /// The link from one party to another is cut. With `None`, all cuts end.
    pub(super) fn on_cut(&mut self, cut: Option<(&str, &str)>) {
        match cut {
            Some((from, to)) => {
                self.cuts.new.entry(from.to_owned()).or_default().push(to.to_owned());
                self.cuts.is_any = true;
            }
            None if std::mem::take(&mut self.cuts.is_any) => {
                self.push_cuts();
                self.say(self.others(), "all cut links work again", Kind::Fault);
            }
            None => {}
        }
    }

    /// Adds one event for each party whose links were cut.
    pub(super) fn push_cuts(&mut self) {
        for (from, to) in std::mem::take(&mut self.cuts.new) {
            let (lane, to) = (self.lane_of(&from), to.join(", "));
            let subject = if lane == self.others() { format!("{from} ") } else { String::new() };
            self.say(lane, format!("{subject}does not reach {to}"), Kind::Fault);
        }
    }
}
