"use strict";
// Selects the events and their lines, and calculates the servers' state at each moment. This file
// needs no browser.

/** Events of different servers less than this apart can share a line, in microseconds. */
const TOGETHER = 3000;
/** After a longer silence, the story shows its length instead of empty lines. */
const SILENCE = 25000;

const START = {role: "follower", term: 0, standing: "connected", commit: 0, applied: 0, snapshot: 0};

/** Gives every event its place, and the state of its lane after it, except for the log. */
function prepare(picture) {
  const lanes = Array(picture.servers + 1).fill(START);
  picture.events.forEach((event, place) => {
    event.place = place;
    event.kind ??= "step";
    if (event.now) lanes[event.lane] = {...lanes[event.lane], ...event.now, log: undefined, until: undefined};
    event.after = lanes[event.lane];
  });
}

/** Some events sum up several, such as "new entry 2-3". The time of the last one, if it was clearly later. */
function endOf(event) {
  const until = event.now?.until ?? event.at;
  return TOGETHER < until - event.at ? until : null;
}

/** The state of a lane after the event at `place`, except for the log. */
function stateAt(picture, place, lane) {
  while (0 <= place && picture.events[place].lane !== lane) place--;
  return picture.events[place]?.after ?? START;
}

/** The state of all servers after the event at `place`, with the terms of their logs by index. */
function momentAt(picture, place) {
  const servers = Array.from({length: picture.servers}, (_, lane) => ({...stateAt(picture, place, lane), log: []}));
  for (let earlier = 0; earlier <= place; earlier++) {
    const {lane, now} = picture.events[earlier], log = servers[lane]?.log;
    if (!log || !now?.log) continue;
    const [from, terms] = now.log;
    log.length = from;
    log.push(...terms);
  }
  return servers;
}

/** The last index of a log. A snapshot may end after the remaining entries. */
function lastIndex(server) {
  return Math.max(server.log.length - 1, server.snapshot);
}

/** The first log index at which servers differ. If they do not differ, the index after the longest log. */
function firstDifference(servers) {
  const last = Math.max(...servers.map(lastIndex));
  for (let index = 1; index <= last; index++) {
    const terms = servers.filter(it => it.snapshot < index).map(it => it.log[index]);
    if (terms.some(term => term !== terms[0])) return index;
  }
  return last + 1;
}

/** Whether an event passes the filters. Events in the text of the failure always do. */
function isShown(event, filters) {
  if (event.kind === "failure" || event.isFact) return true;
  if (filters.hidden.has(event.lane)) return false;
  if (filters.client && event.client !== +filters.client) return false;
  // All events of a client's requests are shown with them.
  if (event.kind === "quiet" && !filters.all && !filters.client) return false;
  if (filters.term && event.after.term !== filters.term) return false;
  if (filters.index && !(event.index && event.index[0] <= filters.index && filters.index <= event.index[1])) return false;
  if (!filters.text) return true;
  const text = `${event.laneName} ${event.words} ${event.detail ?? ""}`.toLowerCase();
  return text.includes(filters.text.toLowerCase());
}

/**
 * Puts events into lines: {at, events, silence}. A line has at most one event of each server, the cause
 * of an event is in an earlier line, and events with much time between them are in different lines.
 * `lanesNeeded` returns the number of lanes that the words of an event reach over. These lanes have no
 * other event in that line.
 */
function inLines(events, lanesNeeded = () => 1) {
  const meet = (left, right) => left.lane <= right.lane && right.lane < left.lane + lanesNeeded(left);
  const lines = [], lineOf = new Map(), free = [];
  let first = 0;
  for (const event of events) {
    const alone = event.kind === "failure";
    if (alone || !lines.length || SILENCE < event.at - lines.at(-1).at) first = lines.length;
    while (first < lines.length && TOGETHER < event.at - lines[first].at) first++;
    const afterCause = lineOf.has(event.cause) ? lineOf.get(event.cause) + 1 : 0;
    let line = Math.max(first, free[event.lane] ?? 0, afterCause);
    while (lines[line]?.events.some(other => meet(event, other) || meet(other, event))) line++;
    while (lines.length <= line) lines.push({at: event.at, events: []});
    lines[line].events.push(event);
    lineOf.set(event.place, line);
    free[event.lane] = line + 1;
    if (alone) first = lines.length;
  }
  lines.forEach((line, number) => {
    const silence = line.at - (lines[number - 1]?.at ?? 0);
    if (SILENCE < silence) line.silence = silence;
  });
  return lines;
}

/**
 * Hides lines after the first one that matters, so that it and the last line are both on the screen.
 * About `most` lines stay. A hidden part becomes one line: {at, events: [], hidden}, with its lines.
 */
function fold(lines, matters, most) {
  const AROUND = 1;
  const first = lines.findIndex(line => line.events.some(matters));
  if (first < 0 || lines.length - first <= most) return lines;
  const stays = new Set();
  lines.forEach((line, place) => {
    if (line.events.some(matters)) for (let near = place - AROUND; near <= place + AROUND; near++) stays.add(near);
  });
  for (let place = lines.length - 1; first < place && stays.size < most; place--) stays.add(place);
  const folded = lines.slice(0, first);
  lines.slice(first).forEach((line, number) => {
    if (stays.has(first + number)) return folded.push(line);
    if (!folded.at(-1)?.hidden) folded.push({at: line.at, events: [], hidden: []});
    folded.at(-1).hidden.push(line);
  });
  return folded;
}

if (typeof module !== "undefined") {
  module.exports = {prepare, momentAt, firstDifference, endOf, isShown, inLines, fold};
}
