// Tests of report.js that need no browser.
const assert = require("node:assert");
const {test} = require("node:test");
const {eventOf, openingOf} = require("./report.js");

const placed = events => events.map((event, place) => ({at: 1000, ...event, place}));

test("a step finds its own event among those of the same time, and no other", () => {
  const events = placed([{ids: [7]}, {ids: [8, 9], section: 3}, {section: 3}, {}]);
  const places = [{event: 9}, {event: 7, section: 3}, {section: 3}, {event: 5}, {at_us: 1000}].map(step => eventOf(events, step)?.place);
  assert.deepEqual(places, [1, 0, 2, undefined, undefined]);
});

test("the fact about the failure leads to the event that broke the rule, if there is one", () => {
  assert.equal(eventOf(placed([{}, {kind: "failure", ids: [4], cause: 0}]), {event: 4}).place, 0);
  assert.equal(eventOf(placed([{}, {kind: "failure", ids: [4]}]), {event: 4}).place, 1);
});

test("the picture of a hang opens at its trail, and any other at its failure", () => {
  const events = placed([{ids: [1]}, {ids: [2]}, {}, {kind: "failure"}]);
  assert.equal(openingOf(events, events[3], [{event: 1}]), events[0]);
  assert.equal(openingOf(events, events[3], []), events[3]);
  const withCause = {kind: "failure", cause: 2};
  assert.equal(openingOf(events, withCause, [{event: 1}]), withCause);
});
