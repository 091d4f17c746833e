//! `sleep`, and `Instant`.

use labrt::channel::unbounded;
use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt::time::{Duration, Instant};

use super::both_clocks;

const SHORT: Duration = Duration::from_millis(2);

both_clocks! {
    fn sleepers_wake_in_the_order_of_their_times() {
        let (woken, wakes) = unbounded();
        // The times are so far apart that they decide the order, not the scheduler.
        for millis in [90, 30, 60, 0] {
            let woken = woken.clone();
            thread::spawn(move || {
                thread::sleep(Duration::from_millis(millis));
                woken.send(millis).expect("the main thread counts");
            });
        }
        drop(woken);
        assert_eq!(wakes.iter().collect::<Vec<_>>(), [0, 30, 60, 90], "the shortest sleep ends first");
    }

    fn a_sleep_lasts_at_least_its_time() {
        let begin = Instant::now();
        thread::sleep(SHORT);
        let first = begin.elapsed();
        assert!(first >= SHORT, "the sleep ended too early, after {first:?}");
        thread::sleep(SHORT);
        assert!(SHORT * 2 <= begin.elapsed(), "the second sleep ended too early");
    }

    fn a_sleep_of_no_time_returns() {
        for _ in 0..100 {
            thread::sleep(Duration::ZERO);
        }
    }

    fn an_endless_sleep_neither_panics_nor_returns() {
        let sleepers: Vec<_> =
            [Duration::MAX, Duration::from_nanos(u64::MAX), Duration::from_secs(u64::MAX / 2)]
                .into_iter()
                .map(|duration| thread::spawn(move || thread::sleep(duration)))
                .collect();
        thread::sleep(SHORT * 2);
        assert!(sleepers.iter().all(|sleeper| !sleeper.is_finished()), "the sleepers sleep until the run ends");
    }

    fn time_never_goes_back() {
        let last = Arc::new(Mutex::new(Instant::now()));
        let threads: Vec<_> = (0..3)
            .map(|_| {
                let last = last.clone();
                thread::spawn(move || {
                    for _ in 0..10 {
                        let mut last = last.lock();
                        let now = Instant::now();
                        assert!(*last <= now, "{last:?} was seen before {now:?}");
                        *last = now;
                        drop(last);
                        thread::sleep(Duration::from_micros(10));
                    }
                })
            })
            .collect();
        for thread in threads {
            thread.join().expect("time goes forward on each thread");
        }
    }

    fn arithmetic_on_moments_is_exact() {
        let now = Instant::now();
        let later = now + Duration::from_nanos(1_500_000_001);
        assert_eq!(later - now, Duration::from_nanos(1_500_000_001), "exact to the nanosecond");
        assert_eq!(later.duration_since(now), later - now, "the same");
        assert_eq!(later - (later - now), now, "and back");
        assert_eq!(now.duration_since(later), Duration::ZERO, "a difference is never negative");
        assert_eq!(now.saturating_duration_since(later), Duration::ZERO, "a difference is never negative");
        assert_eq!(now.checked_duration_since(later), None, "the result would be negative");
        assert_eq!(later.checked_duration_since(now), Some(later - now), "the result is positive");
        let mut moving = now;
        moving += SHORT;
        moving -= SHORT;
        assert_eq!(moving, now, "adding and subtracting cancel out");
        assert!(now < later, "moments are ordered");
        assert_eq!(later.elapsed(), Duration::ZERO, "the moment is in the future");
    }

    fn arithmetic_that_overflows_is_refused() {
        let now = Instant::now();
        assert_eq!(now.checked_add(Duration::MAX), None, "the result is too large");
        assert_eq!(now.checked_sub(Duration::MAX), None, "the result would be negative");
        assert_eq!(now.checked_add(Duration::ZERO), Some(now), "adding zero changes nothing");
        assert_eq!(now.checked_sub(Duration::ZERO), Some(now), "subtracting zero changes nothing");
        let result = std::panic::catch_unwind(|| now + Duration::MAX);
        let payload = result.expect_err("it panics, like std");
        let text = payload.downcast_ref::<&str>().map(ToString::to_string);
        let text = text.or_else(|| payload.downcast_ref::<String>().cloned());
        assert_eq!(text.as_deref(), Some("overflow when adding a duration to an instant"), "std has the same message");
    }

    fn a_deadline_loop_ends_at_its_deadline() {
        let deadline = Instant::now() + SHORT * 5;
        let mut rounds = 0;
        while Instant::now() < deadline {
            thread::sleep(SHORT);
            rounds += 1;
        }
        assert!(rounds <= 5, "each round takes {SHORT:?} at least, and there were {rounds}");
    }

    fn the_host_sees_the_same_clock() {
        let begin = Instant::now();
        let begin_of_host = labrt_host::now();
        thread::sleep(SHORT);
        let elapsed = begin.elapsed();
        let elapsed_of_host = labrt_host::now() - begin_of_host;
        assert!(elapsed >= SHORT && elapsed_of_host >= SHORT, "{elapsed:?} and {elapsed_of_host:?}");
    }
}
