<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lab: ostrombo_4102" tests="3" skipped="0" failures="3" errors="0" time="0.036">
    <testsuite name="2A" tests="3" skipped="0" errors="0" failures="3">
        <testcase name="initial_election" classname="2A" time="0.015">
            <failure message="0/1 runs passed">2A::initial_election FAIL  no leader is elected: nobody asks for votes in time
  expected one leader among servers 0, 1 and 2 in under 4.906 s
  none of them claims to lead; all are in term 0; found at 4.906 s
  no vote request has reached a server
trail   server 2 has never sent a request
        thread &apos;ticker&apos; of server 2 waits on the Condvar since 0.000 s [raft/src/election.rs:24]
        thread &apos;replicator&apos; of server 2 waits on the Condvar since 0.000 s [raft/src/replication.rs:46]
        thread &apos;applier&apos; of server 2 waits on the Condvar since 0.000 s [raft/src/apply.rs:24]
code    raft/src/apply.rs:24, in `run_applier`
           21 | pub(crate) fn run_applier(self: Arc&lt;Self&gt;, apply: &amp;Sender&lt;ApplyMsg&gt;) {
           22 |     let mut state = self.lock();
           23 |     loop {
        &gt;  24 |         state.wait_while(&amp;self.applier, |state| !state.killed &amp;&amp; !state.has_delivery());
           25 |         if state.killed {
           26 |             return; // S5
           27 |         }
           28 |         let message = state.next_delivery();
           29 |         drop(state); // L4
           30 |         let index = message.index();
           31 |         if !self.deliver(apply, message) {
           32 |             return;
           33 |         }
           34 |         state = self.lock();
           35 |         state.last_applied = index;
           36 |     }
           37 | }
        raft/src/replication.rs:46, in `run_replicator`
           41 |             }
           42 |             state = self.lock();
           43 |         } else if let Some(due) = state.next_heartbeat() {
           44 |             state.wait_until(&amp;self.replicator, due);
           45 |         } else {
        &gt;  46 |             state.wait(&amp;self.replicator);
           47 |         }
           48 |     }
           49 | }
        raft/src/election.rs:24, in `run_ticker`
           17 | pub(crate) fn run_ticker(self: Arc&lt;Self&gt;) {
           18 |     let mut state = self.lock();
           19 |     while !state.killed {
           20 |         // This thread is not notified when the deadline moves. Usually the new deadline is
           21 |         // later. If it is earlier, the thread wakes late, but within the longest timeout.
           22 |         let deadline = state.election_deadline;
           23 |         if Instant::now() &lt; deadline {
        &gt;  24 |             state.wait_until(&amp;self.ticker, deadline);
           25 |         } else if state.role() == Role::Leader {
           26 |             state.reset_election_deadline(); // A leader only checks again later.
           27 |         } else {
           28 |             let args = state.start_election();
           29 |             self.count_votes(&amp;mut state);
           30 |             drop(state); // L4
           31 |             self.request_votes(args);
           32 |             state = self.lock();
           33 |         }
           34 |     }
           35 | }
replay  ./grade.sh replay 2A::initial_election --seed 1 --expect 0b516a54d1861eb5
servers 0 said that it is in term 0
        1 said that it is in term 0
        2 said that it is in term 0
locks   none held, no cycle
look at E9 a few heartbeats per second, and a new leader within five seconds
          because server 2 has sent no request for 4.906 s
        S1 elections and heartbeats have threads of their own, which check often
          because server 2 has sent no request for 4.906 s
hint E9 send about ten heartbeats a second, and use election timeouts of a few hundred milliseconds (student guide, E9)
version framework 0.8.0, event hash 0b516a54d1861eb5</failure>
        </testcase>
        <testcase name="re_election" classname="2A" time="0.010">
            <failure message="0/1 runs passed">2A::re_election FAIL  no leader is elected: nobody asks for votes in time
  expected one leader among servers 0, 1 and 2 in under 4.906 s
  none of them claims to lead; all are in term 0; found at 4.906 s
  no vote request has reached a server
trail   server 2 has never sent a request
        thread &apos;ticker&apos; of server 2 waits on the Condvar since 0.000 s [raft/src/election.rs:24]
        thread &apos;replicator&apos; of server 2 waits on the Condvar since 0.000 s [raft/src/replication.rs:46]
        thread &apos;applier&apos; of server 2 waits on the Condvar since 0.000 s [raft/src/apply.rs:24]
code    raft/src/apply.rs:24, in `run_applier`
           21 | pub(crate) fn run_applier(self: Arc&lt;Self&gt;, apply: &amp;Sender&lt;ApplyMsg&gt;) {
           22 |     let mut state = self.lock();
           23 |     loop {
        &gt;  24 |         state.wait_while(&amp;self.applier, |state| !state.killed &amp;&amp; !state.has_delivery());
           25 |         if state.killed {
           26 |             return; // S5
           27 |         }
           28 |         let message = state.next_delivery();
           29 |         drop(state); // L4
           30 |         let index = message.index();
           31 |         if !self.deliver(apply, message) {
           32 |             return;
           33 |         }
           34 |         state = self.lock();
           35 |         state.last_applied = index;
           36 |     }
           37 | }
        raft/src/replication.rs:46, in `run_replicator`
           41 |             }
           42 |             state = self.lock();
           43 |         } else if let Some(due) = state.next_heartbeat() {
           44 |             state.wait_until(&amp;self.replicator, due);
           45 |         } else {
        &gt;  46 |             state.wait(&amp;self.replicator);
           47 |         }
           48 |     }
           49 | }
        raft/src/election.rs:24, in `run_ticker`
           17 | pub(crate) fn run_ticker(self: Arc&lt;Self&gt;) {
           18 |     let mut state = self.lock();
           19 |     while !state.killed {
           20 |         // This thread is not notified when the deadline moves. Usually the new deadline is
           21 |         // later. If it is earlier, the thread wakes late, but within the longest timeout.
           22 |         let deadline = state.election_deadline;
           23 |         if Instant::now() &lt; deadline {
        &gt;  24 |             state.wait_until(&amp;self.ticker, deadline);
           25 |         } else if state.role() == Role::Leader {
           26 |             state.reset_election_deadline(); // A leader only checks again later.
           27 |         } else {
           28 |             let args = state.start_election();
           29 |             self.count_votes(&amp;mut state);
           30 |             drop(state); // L4
           31 |             self.request_votes(args);
           32 |             state = self.lock();
           33 |         }
           34 |     }
           35 | }
replay  ./grade.sh replay 2A::re_election --seed 1 --expect 0b516a54d1861eb5
servers 0 said that it is in term 0
        1 said that it is in term 0
        2 said that it is in term 0
locks   none held, no cycle
look at E9 a few heartbeats per second, and a new leader within five seconds
          because server 2 has sent no request for 4.906 s
        S1 elections and heartbeats have threads of their own, which check often
          because server 2 has sent no request for 4.906 s
hint E9 send about ten heartbeats a second, and use election timeouts of a few hundred milliseconds (student guide, E9)
version framework 0.8.0, event hash 0b516a54d1861eb5</failure>
        </testcase>
        <testcase name="many_elections" classname="2A" time="0.010">
            <failure message="0/1 runs passed">2A::many_elections FAIL  no leader is elected: nobody asks for votes in time
  expected one leader among servers 0, 1, 2, 3, 4, 5 and 6 in under 4.906 s
  none of them claims to lead; all are in term 0; found at 4.906 s
  no vote request has reached a server
trail   server 6 has never sent a request
        thread &apos;ticker&apos; of server 6 waits on the Condvar since 0.000 s [raft/src/election.rs:24]
        thread &apos;replicator&apos; of server 6 waits on the Condvar since 0.000 s [raft/src/replication.rs:46]
        thread &apos;applier&apos; of server 6 waits on the Condvar since 0.000 s [raft/src/apply.rs:24]
code    raft/src/apply.rs:24, in `run_applier`
           21 | pub(crate) fn run_applier(self: Arc&lt;Self&gt;, apply: &amp;Sender&lt;ApplyMsg&gt;) {
           22 |     let mut state = self.lock();
           23 |     loop {
        &gt;  24 |         state.wait_while(&amp;self.applier, |state| !state.killed &amp;&amp; !state.has_delivery());
           25 |         if state.killed {
           26 |             return; // S5
           27 |         }
           28 |         let message = state.next_delivery();
           29 |         drop(state); // L4
           30 |         let index = message.index();
           31 |         if !self.deliver(apply, message) {
           32 |             return;
           33 |         }
           34 |         state = self.lock();
           35 |         state.last_applied = index;
           36 |     }
           37 | }
        raft/src/replication.rs:46, in `run_replicator`
           41 |             }
           42 |             state = self.lock();
           43 |         } else if let Some(due) = state.next_heartbeat() {
           44 |             state.wait_until(&amp;self.replicator, due);
           45 |         } else {
        &gt;  46 |             state.wait(&amp;self.replicator);
           47 |         }
           48 |     }
           49 | }
        raft/src/election.rs:24, in `run_ticker`
           17 | pub(crate) fn run_ticker(self: Arc&lt;Self&gt;) {
           18 |     let mut state = self.lock();
           19 |     while !state.killed {
           20 |         // This thread is not notified when the deadline moves. Usually the new deadline is
           21 |         // later. If it is earlier, the thread wakes late, but within the longest timeout.
           22 |         let deadline = state.election_deadline;
           23 |         if Instant::now() &lt; deadline {
        &gt;  24 |             state.wait_until(&amp;self.ticker, deadline);
           25 |         } else if state.role() == Role::Leader {
           26 |             state.reset_election_deadline(); // A leader only checks again later.
           27 |         } else {
           28 |             let args = state.start_election();
           29 |             self.count_votes(&amp;mut state);
           30 |             drop(state); // L4
           31 |             self.request_votes(args);
           32 |             state = self.lock();
           33 |         }
           34 |     }
           35 | }
replay  ./grade.sh replay 2A::many_elections --seed 1 --expect e0d808bb17009bfc
servers 0 said that it is in term 0
        1 said that it is in term 0
        2 said that it is in term 0
        3 said that it is in term 0
        4 said that it is in term 0
        5 said that it is in term 0
        6 said that it is in term 0
locks   none held, no cycle
look at E9 a few heartbeats per second, and a new leader within five seconds
          because server 6 has sent no request for 4.906 s
        S1 elections and heartbeats have threads of their own, which check often
          because server 6 has sent no request for 4.906 s
hint E9 send about ten heartbeats a second, and use election timeouts of a few hundred milliseconds (student guide, E9)
version framework 0.8.0, event hash e0d808bb17009bfc</failure>
        </testcase>
    </testsuite>
</testsuites>
