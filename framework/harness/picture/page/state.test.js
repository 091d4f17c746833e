// Tests of state.js that need no browser.
const assert = require("node:assert");
const {test} = require("node:test");
const {statesAt, momentOf, inOrder} = require("./state.js");

const update = (section, kind, fields) => ({section, lane: 0, state: "raft", kind, fields: Object.entries(fields)});
const UPDATES = [
  update(0, "whole", {term: "0", vote: "None"}),
  update(10, "write", {term: "1"}),
  update(20, "write", {vote: ""}),
  update(30, "unknown", {}),
  update(40, "whole", {term: "7"}),
];
const rowsAt = section => statesAt(UPDATES, section + 1).get(0).get("raft");

test("a field has its value, the one before, and its last change", () => {
  assert.deepEqual([...rowsAt(9)], [["term", {value: "0"}], ["vote", {value: "None"}]]);
  assert.deepEqual([...rowsAt(20)], [["term", {value: "1", before: "0", change: UPDATES[1]}]]);
});

test("a gap shows no old value, and no change is invented after it", () => {
  assert.equal(rowsAt(35), null);
  assert.deepEqual([...rowsAt(40)], [["term", {value: "7"}]]);
});

test("a restart changes the fields that differ from those before the crash", () => {
  const restart = update(11, "whole", {term: "0", vote: "None"});
  const rows = statesAt([...UPDATES.slice(0, 2), restart], 12).get(0).get("raft");
  assert.deepEqual([...rows], [["term", {value: "0", before: "1", change: restart}], ["vote", {value: "None"}]]);
});

test("an event has the sections since its server's previous visible event, and a step only its own", () => {
  const events = [[2, 0], [5, 0], [9, 0], [10, 1]].map(([count, lane], place) => ({section_count: count, lane, place}));
  assert.deepEqual(momentOf(events, events[2], event => event.place !== 1), {lane: 0, first: 2, end: 9});
  assert.deepEqual(momentOf(events, {...events[2], section: 12}, () => true), {lane: 0, first: 12, end: 13});
});

test("a failure shows the changes of the event that broke the rule", () => {
  const events = [[2, 1], [5, 1], [8, 3]].map(([count, lane], place) => ({section_count: count, lane, place}));
  assert.deepEqual(momentOf(events, {...events[2], kind: "failure", cause: 1}, () => true), {lane: 1, first: 2, end: 8});
});

test("the parts of a field stay together, and its name shows only if that has changed", () => {
  const rows = [["log", {}], ["role", {change: UPDATES[1]}], ["term", {}], ["role.votes", {}], ["log.entries", {}]];
  assert.deepEqual(inOrder(new Map(rows)).map(([path]) => path), ["log.entries", "role", "role.votes", "term"]);
});
