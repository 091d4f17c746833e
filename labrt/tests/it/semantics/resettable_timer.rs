//! `Timer`: expires once, unless it is reset or stopped.

use labrt::channel::{Select, TryRecvError, unbounded};
use labrt::sync::Arc;
use labrt::thread;
use labrt::time::{Duration, Instant, Timer};

use super::both_clocks;

const SHORT: Duration = Duration::from_millis(2);
const FOREVER: Duration = Duration::from_secs(1000);

fn stays_silent(timer: &Timer) -> bool {
    timer.receiver().recv_timeout(SHORT * 3).is_err()
}

both_clocks! {
    fn it_expires_once_and_not_early() {
        let begin = Instant::now();
        let timer = Timer::new(SHORT);
        assert!(begin + SHORT <= timer.wait(), "it expired too early");
        assert!(stays_silent(&timer), "it expires once");
        assert!(!timer.reset(SHORT), "it was not pending");
        assert!(begin + SHORT * 2 <= timer.wait(), "it runs again after a reset");
    }

    fn a_reset_and_a_stop_cancel_the_earlier_time() {
        let timer = Timer::new(SHORT);
        assert!(timer.reset(Duration::MAX) && stays_silent(&timer), "after a reset");
        assert!(timer.reset(SHORT), "an endless timer is pending");
        assert!(timer.stop() && stays_silent(&timer), "after a stop");
        assert!(!timer.stop(), "it was already stopped");
    }

    fn a_reset_removes_an_expiry_that_nobody_has_received() {
        let timer = Timer::new(Duration::ZERO);
        let (_sender, silent) = unbounded::<()>();
        let mut select = Select::new();
        select.recv(&silent);
        assert_eq!(select.recv(timer.receiver()), select.ready(), "a Select sees the expiry");
        assert!(timer.reset(FOREVER), "the expiry was still pending");
        assert_eq!(timer.receiver().try_recv(), Err(TryRecvError::Empty));
    }

    fn a_waiting_thread_follows_a_reset() {
        let timer = Arc::new(Timer::new(Duration::MAX));
        let theirs = timer.clone();
        let ticker = thread::spawn(move || theirs.wait());
        thread::sleep(SHORT);
        let reset_at = Instant::now();
        timer.reset(SHORT);
        assert!(reset_at + SHORT <= ticker.join().expect("the timer expires"));
    }

    fn dropping_it_closes_the_channel() {
        let receiver = Timer::new(FOREVER).receiver().clone();
        assert!(receiver.recv().is_err(), "no expiry can come");
    }
}
