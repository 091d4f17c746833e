// Tests of trail.js that need no browser.
const assert = require("node:assert");
const {test} = require("node:test");
const {watchedAt} = require("./trail.js");

test("a variable keeps its value until the next one, and a restart clears it", () => {
  const events = [
    {lane: 0, now: {watched: {term: "1"}}},
    {lane: 1, now: {watched: {term: "7"}}},
    {lane: 0, now: {watched: {next: "[1, 2]"}}},
    {lane: 0, now: {watched: {term: "", next: ""}}},
  ];
  const at = place => [...watchedAt(events, place)].map(([lane, values]) => [lane, Object.fromEntries(values)]);
  assert.deepEqual(at(0), [[0, {term: "1"}]]);
  assert.deepEqual(at(2), [[0, {term: "1", next: "[1, 2]"}], [1, {term: "7"}]]);
  assert.deepEqual(at(3), [[1, {term: "7"}]]);
});

test("a line of the log shows the values that its handler watches next, and no later ones", () => {
  const watch = (at, term) => ({lane: 0, at, kind: "quiet", now: {watched: {term}}});
  const events = [{lane: 0, at: 5, kind: "print"}, watch(5, "2"), watch(6, "3")];
  assert.equal(watchedAt(events, 0).get(0).get("term"), "2");
});
