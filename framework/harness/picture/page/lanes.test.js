// Tests of lanes.js that need no browser.
const assert = require("node:assert");
const {test} = require("node:test");
const {stopsOf} = require("./lanes.js");

test("hidden events change a lane too, after the last row before them", () => {
  const events = [[0, 1, 10], [1, 1, 30], [0, 2], [0, 3], [1, 3, 50], [0, 4, 70]].map(([lane, term, y], place) => ({place, lane, after: {term}, y}));
  const stops = stopsOf(events, 0, event => event.y, 20);
  assert.deepEqual(stops.map(({y, state, event}) => [y, state.term, event?.place]), [[10, 1, 0], [40, 3, undefined], [70, 4, 5]]);
});
