//! New configurations, and the moves of shards (part 4B). Rules M1, M2, M4, M5, M6, M8, M10, M12,
//! M13.

// A thread asks `Controller::query` for the next configuration about every 100 ms. The group adopts
// it through its log (M1), and skips no move that concerns it (M2).
//
// The old owner may push a shard, or the new owner may pull it. `Directory::make_end` turns the
// server names in a configuration into `ClientEnd`s. In both designs:
// * a shard travels after its last write (M4), together with the request table (M6);
// * a repeated or late copy changes nothing (M5);
// * the new owner confirms a shard only after it has applied it (M12);
// * a new leader finishes the pending moves, even if no clerk sends anything (M8);
// * two groups may exchange shards at the same time, and a shard's first owner waits for nobody
//   (M10).
//
// Two challenges: delete a shard when its new owner has confirmed it (M12), and serve all other
// shards while one moves (M13).
