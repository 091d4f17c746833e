// Tests of voters.js that need no browser.
const assert = require("node:assert");
const {test} = require("node:test");
const {prepare, momentAt} = require("./story.js");
const {votingRows} = require("./voters.js");

test("a removed server is a non-voter from that moment on, whatever it believes", () => {
  const voter = {voters: "{0, 1}", is_spare: false};
  const events = [{lane: 0, now: voter}, {lane: 1, now: voter}, {lane: 0, now: {voters: "{0}"}}, {lane: 1, now: {is_spare: true}}];
  const picture = {servers: 2, events};
  prepare(picture);
  assert.deepEqual(votingRows(momentAt(picture, 1)), [["server 0", "voter", "{0, 1}"], ["server 1", "voter", "{0, 1}"]]);
  assert.deepEqual(votingRows(momentAt(picture, 3)), [["server 0", "voter", "{0}"], ["server 1", "non-voter", "{0, 1}"]]);
});

test("a cluster with fixed voters has no rows", () => {
  assert.deepEqual(votingRows(momentAt({servers: 3, events: []}, -1)), []);
});
