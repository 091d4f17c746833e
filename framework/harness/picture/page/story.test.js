"use strict";
// node --test framework/harness/picture/page

const {test} = require("node:test");
const assert = require("node:assert/strict");
const {columnsOf} = require("./evidence.js");
const {prepare, momentAt, firstDifference, endOf, isShown, inLines, fold} = require("./story.js");

/** Three servers: server 0 is elected, and its entry reaches only server 1. */
function election() {
  const picture = {servers: 3, events: [
    {at: 400000, lane: 0, words: "stands for term 1", now: {term: 1, role: "candidate"}},
    {at: 400700, lane: 1, words: "votes for 0", cause: 0, now: {term: 1}},
    {at: 400800, lane: 2, words: "votes for 0", cause: 0, now: {term: 1}},
    {at: 401500, lane: 0, words: "leads term 1", now: {role: "leader"}},
    {at: 401600, lane: 0, words: "new entry 1", index: [1, 1], now: {log: [1, [1]]}},
    {at: 402000, lane: 1, words: "ok", kind: "quiet", cause: 3},
    {at: 403000, lane: 1, words: "takes 1", index: [1, 1], cause: 4, now: {log: [1, [1]]}},
    {at: 900000, lane: 2, words: "server 2 has applied nothing, at 0.900 s", kind: "failure"},
  ]};
  prepare(picture);
  return picture;
}

const EVERYTHING = {all: false, term: 0, index: 0, client: "", text: "", hidden: new Set()};
const words = (picture, filters) => picture.events.filter(it => isShown(it, {...EVERYTHING, ...filters})).map(it => it.words);

test("logs and roles are those of the moment", () => {
  const before = momentAt(election(), 3), after = momentAt(election(), 6);
  assert.deepEqual(before.map(it => it.role), ["leader", "follower", "follower"]);
  assert.deepEqual(before.map(it => it.log.length), [0, 0, 0]);
  assert.deepEqual(after.map(it => it.log[1]), [1, 1, undefined]);
  assert.equal(firstDifference(after), 1, "server 2 has no entry there");
});

test("a log that is written anew ends where the new entries end", () => {
  const picture = {servers: 1, events: [{at: 1, lane: 0, now: {log: [1, [1, 1, 1]]}}, {at: 2, lane: 0, now: {log: [2, [2]]}}]};
  prepare(picture);
  assert.deepEqual(momentAt(picture, 1)[0].log.slice(1), [1, 2]);
});

test("each filter keeps what it names, and always the failure", () => {
  const failure = "server 2 has applied nothing, at 0.900 s";
  assert.equal(words(election(), {}).length, 7, "all but the quiet one");
  assert.equal(words(election(), {all: true}).length, 8);
  assert.deepEqual(words(election(), {index: 1}), ["new entry 1", "takes 1", failure]);
  assert.deepEqual(words(election(), {text: "VOTES"}), ["votes for 0", "votes for 0", failure]);
  assert.deepEqual(words(election(), {hidden: new Set([0, 1])}), ["votes for 0", failure]);
  assert.deepEqual(words(election(), {term: 2}), [failure]);
});

test("what happens at once shares a line, below what led to it", () => {
  const lines = inLines(election().events.filter(it => it.kind !== "quiet"));
  assert.deepEqual(lines.map(line => line.events.map(it => it.lane)), [[0], [1, 2, 0], [0], [1], [2]]);
  assert.equal(lines.at(-1).silence, 497000, "the silence before the failure is told");
  const apart = inLines(election().events.slice(1, 3), () => 1.5);
  assert.deepEqual(apart.map(line => line.events.map(it => it.lane)), [[1], [2]], "long words have no room beside each other");
});

test("an event that sums up several has the time of the last one, too", () => {
  const applies = {at: 400000, lane: 0, words: "applies 2-3", index: [2, 3], now: {applied: 3, until: 900000}};
  const picture = {servers: 1, events: [applies, {at: 900000, lane: 0, words: "it applied index 3 twice", kind: "failure"}]};
  prepare(picture);
  assert.equal(endOf(applies), 900000);
  assert.equal(endOf({at: 400000, now: {until: 400100}}), null, "this is the same moment for a reader");
});

test("a client's requests are shown with all that belongs to them", () => {
  const picture = {servers: 1, events: [
    {at: 1, lane: 1, words: "client 0: get x", client: 0}, {at: 2, lane: 1, words: "client 1: get x", client: 1},
    {at: 3, lane: 0, words: "answers client 0", client: 0, kind: "quiet"}]};
  prepare(picture);
  assert.deepEqual(words(picture, {client: "0"}), ["client 0: get x", "answers client 0"]);
});

test("in the graph of threads each is left of what it needs, also in a cycle", () => {
  assert.deepEqual(columnsOf([{needs: [1]}, {needs: [0]}]), [0, 1]);
  assert.deepEqual(columnsOf([{needs: []}, {needs: [0]}, {needs: [1]}]), [2, 1, 0]);
  assert.deepEqual(columnsOf([{needs: [1]}, {needs: [0]}, {needs: [0]}]), [1, 2, 0]);
  assert.deepEqual(columnsOf([{needs: [0]}]), [0], "a thread that waits for itself");
});

test("the first event that matters and the failure are both on the screen", () => {
  const events = Array.from({length: 100}, (_, place) => ({at: place * 10000, lane: 0, place, words: `step ${place}`}));
  const all = inLines(events), matters = event => event.place === 10;
  const folded = fold(all, matters, 20);
  const numbers = folded.flatMap(line => line.events.map(event => event.place));
  assert.deepEqual(numbers.slice(0, 12), [...Array(12).keys()], "everything up to the event and the next line");
  assert.equal(numbers.at(-1), 99);
  assert.ok(folded.length - 10 < 23, `${folded.length - 10} lines are left`);
  assert.equal(folded.find(line => line.hidden).hidden.length + numbers.length, 100, "the others are in the hidden part");
  assert.deepEqual(fold(all, () => false, 20), all, "nothing matters more than the rest");
});
