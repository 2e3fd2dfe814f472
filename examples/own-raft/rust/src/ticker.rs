//! A timer for libraries that count time in ticks.

use crate::{Host, Start};

/// Wakes a node at the scenario's ticks, or ten times per heartbeat if the scenario has none.
#[derive(Debug)]
pub struct Ticker {
    tick_ns: u64,
    next_ns: u64,
}

impl Ticker {
    /// Asks to be woken at the first tick after the start.
    pub fn start(host: &Host, start: &Start) -> Self {
        let tick_ns = match start.tick_ns {
            0 => (start.heartbeat_ns / 10).max(1),
            tick_ns => tick_ns,
        };
        let since_tick_ns = (start.now_ns + tick_ns - start.tick_phase_ns % tick_ns) % tick_ns;
        let next_ns = start.now_ns + tick_ns - since_tick_ns;
        host.wake(next_ns);
        Self { tick_ns, next_ns }
    }

    /// Call this on [`Input::Time`](crate::Input::Time). Returns how many ticks have passed, which
    /// is more than one after a pause, and asks to be woken at the next.
    pub fn advance(&mut self, host: &Host, now_ns: u64) -> u64 {
        let due = (now_ns + self.tick_ns).saturating_sub(self.next_ns) / self.tick_ns;
        self.next_ns += due * self.tick_ns;
        host.wake(self.next_ns);
        due
    }

    /// Returns the number of whole ticks in a duration.
    pub fn ticks(&self, duration_ns: u64) -> usize {
        (duration_ns / self.tick_ns) as usize
    }

    pub fn duration_ns(&self, ticks: usize) -> u64 {
        ticks as u64 * self.tick_ns
    }
}
