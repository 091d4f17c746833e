// Tests of state.js that need no browser.
const assert = require("node:assert");
const {test} = require("node:test");
const {statesAt, momentOf, inOrder} = require("./state.js");

const update = (at, kind, fields) => ({at, lane: 0, state: "raft", kind, fields: Object.entries(fields)});
const UPDATES = [
  update(0, "whole", {term: "0", vote: "None"}),
  update(10, "write", {term: "1"}),
  update(20, "write", {vote: ""}),
  update(30, "unknown", {}),
  update(40, "whole", {term: "7"}),
];
const rowsAt = until => statesAt(UPDATES, until).get(0).get("raft");

test("a field has its value, the one before, and its last change", () => {
  assert.deepEqual([...rowsAt(9)], [["term", {value: "0"}], ["vote", {value: "None"}]]);
  assert.deepEqual([...rowsAt(20)], [["term", {value: "1", before: "0", change: UPDATES[1]}]]);
});

test("a gap shows no old value, and no change is invented after it", () => {
  assert.equal(rowsAt(35), null);
  assert.deepEqual([...rowsAt(40)], [["term", {value: "7"}]]);
});

test("the moment of an event reaches from its server's previous visible event to its reaction", () => {
  const events = [[1000, 0], [5000, 0], [9000, 0], [9100, 1], [9200, 0]].map(([at, lane], place) => ({at, lane, place}));
  assert.deepEqual(momentOf(events, events[2], event => event.place !== 1), {lane: 0, since: 1500, until: 9200});
  assert.deepEqual(momentOf(events, events[0], () => true), {lane: 0, since: -1, until: 1500});
});

test("a failure shows the changes of the event that broke the rule", () => {
  const events = [{at: 1000, lane: 1, place: 0}, {at: 5000, lane: 1, place: 1}, {at: 8000, lane: 3, place: 2, kind: "failure", cause: 1}];
  assert.deepEqual(momentOf(events, events[2], () => true), {lane: 1, since: 1500, until: 8500});
});

test("the parts of a field stay together, and its name shows only if that has changed", () => {
  const rows = [["log", {}], ["role", {change: UPDATES[1]}], ["term", {}], ["role.votes", {}], ["log.entries", {}]];
  assert.deepEqual(inOrder(new Map(rows)).map(([path]) => path), ["log.entries", "role", "role.votes", "term"]);
});
