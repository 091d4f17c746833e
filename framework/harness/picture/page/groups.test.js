"use strict";
// The columns of groups, and the moves between configurations.

const assert = require("node:assert/strict");
const {test} = require("node:test");
const {inColumns, leaderInWords, movesOf} = require("./groups.js");

const whole = {
  servers: 4,
  groups: [{name: "group 100", servers: 2}, {name: "group 101", servers: 2}],
  events: [
    {at: 1, lane: 1, words: "leads term 1", now: {role: "leader", term: 1}},
    {at: 2, lane: 0, words: "takes 1", now: {term: 1}},
    {at: 3, lane: 3, words: "answers", between_groups: true},
    {at: 4, lane: 1, words: "crashes", kind: "fault", now: {standing: "crashed"}},
    {at: 5, lane: 4, words: "client 0: done"},
  ],
};

test("a closed group shows its leader, its faults and its calls, and hides its Raft", () => {
  const {servers, events} = inColumns(whole, []);
  assert.equal(servers, 2);
  assert.deepEqual(events.map(event => [event.lane, event.words, event.kind, event.now?.role]), [
    [0, "1: leads term 1", undefined, "leader"],
    [0, "0: takes 1", "quiet", "leader"],
    [1, "1: answers", undefined, "follower"],
    [0, "1: crashes", "fault", "follower"],
    [2, "client 0: done", undefined, undefined],
  ]);
});

test("an open group has a column for each server", () => {
  const {columns, events} = inColumns(whole, [0]);
  assert.deepEqual(columns.map(column => column.name), ["group 100: 0", "group 100: 1", "group 101"]);
  assert.deepEqual([events[1].lane, events[1].words, events[1].kind], [0, "takes 1", undefined]);
});

test("shards with the same giver and receiver are one move", () => {
  const configs = [{at: 0, number: 1, owners: [7, 7, 8, 8]}, {at: 5, number: 2, owners: [8, 8, 8, 7]}];
  assert.deepEqual(movesOf(configs).map(move => [move.from, move.to, move.shards]), [[7, 8, [0, 1]], [8, 7, [3]]]);
});

test("a group has a leader although a candidate is in a later term", () => {
  const leader = {role: "leader", term: 2}, follower = {role: "follower", term: 2};
  const candidate = {role: "candidate", term: 9, standing: "cut_off"};
  assert.equal(leaderInWords([follower, leader, candidate]), "server 1 leads term 2, server 2 is in term 9");
  assert.equal(leaderInWords([{role: "leader", term: 1}, follower, leader]), "server 2 leads");
  assert.equal(leaderInWords([follower, {...leader, standing: "crashed"}, candidate]), "no leader");
});
