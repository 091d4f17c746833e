// Shows the real, recorded state of each server at the selected event.
/* global make, seconds, drawSource */

/** @typedef {{at: number, lane: number, state: string, kind: string, fields?: [string, string][], source?: string}} Update */
/** @typedef {{value: string, before?: string, change?: Update}} Row */
/** @typedef {Map<string, Map<string, Row> | null>} States One server's states, by name. `null` marks a gap in the recording. */
/** @typedef {{at: number, lane: number, place: number, kind?: string, cause?: number}} Happening */
/** @typedef {{lane: number, since: number, until: number, change?: Update}} Moment The state to show is that at `until`. Changes after `since` are highlighted. */

/** A thread reacts to an event within this many microseconds, unless it is stalled. */
const REACTION = 500;

/**
 * The change that the user has clicked on. The next call of `drawStates` shows its moment.
 * @type {Update | undefined}
 */
let requestedChange;

/**
 * The states of each lane at the time `until`.
 * @param {Update[]} updates
 * @param {number} until
 * @returns {Map<number, States>}
 */
function statesAt(updates, until) {
  /** @type {Map<number, States>} */
  const lanes = new Map();
  for (const update of updates) {
    if (until < update.at) break;
    const states = lanes.get(update.lane) ?? new Map();
    lanes.set(update.lane, states);
    const isWrite = update.kind === "write";
    const rows = isWrite && states.get(update.state) || new Map();
    for (const [name, value] of update.fields ?? []) {
      if (!value) rows.delete(name);
      else rows.set(name, isWrite ? {value, before: rows.get(name)?.value, change: update} : {value});
    }
    states.set(update.state, update.kind === "unknown" ? null : rows);
  }
  return lanes;
}

/**
 * The time span to show for an event. It includes the server's reaction to the event, but ends at
 * that server's next event at the latest.
 * @param {Happening[]} events
 * @param {Happening} event
 * @param {(event: Happening) => boolean} isVisible
 * @returns {Moment}
 */
function momentOf(events, event, isVisible) {
  const shownBy = event.kind === "failure" ? events[event.cause ?? event.place] : event;
  const own = events.filter(other => other.lane === shownBy.lane && isVisible(other));
  const next = own.find(other => event.place < other.place);
  const previous = own.findLast(other => other.at < shownBy.at - REACTION);
  return {
    lane: shownBy.lane,
    since: previous ? previous.at + REACTION : -1,
    until: Math.min(event.at + REACTION, next?.at ?? Infinity),
  };
}

/**
 * @param {string} name
 * @param {Row} row
 * @param {boolean} isChanged
 * @param {(change: Update) => void} jump
 * @returns {HTMLElement}
 */
function drawField(name, {value, before, change}, isChanged, jump) {
  const label = change
    ? make("button", {type: "button", title: `go to its last change, at ${seconds(change.at)}`, onclick: () => jump(change)}, name)
    : name;
  const old = isChanged && before !== undefined ? make("del", {}, before) : "";
  return make("tr", isChanged ? {class: "changed"} : {}, make("th", {scope: "row"}, label), make("td", {}, old, make("code", {}, value)));
}

/**
 * Sorts the rows so that nested fields follow their parent, even if they appeared later. A parent's
 * own row, which has only the name of its struct, is left out unless it has changed.
 * @param {Map<string, Row>} rows
 * @returns {[string, Row][]}
 */
function inOrder(rows) {
  const paths = [...rows.keys()];
  const rank = (/** @type {string} */ path) => paths.indexOf(path.split(".")[0]);
  const tells = (/** @type {[string, Row]} */ [path, row]) => row.change || !paths.some(other => other.startsWith(`${path}.`));
  return [...rows].filter(tells).sort(([a], [b]) => rank(a) - rank(b));
}

/**
 * @param {string} title
 * @param {States} states
 * @param {(change: Update) => boolean} isNew
 * @param {(change: Update) => void} jump
 * @returns {HTMLElement}
 */
function drawServerState(title, states, isNew, jump) {
  const parts = [...states].flatMap(([name, rows]) => {
    const heading = 1 < states.size || name === "saved state" ? [make("p", {class: "legend"}, name)] : [];
    if (!rows) return [...heading, make("p", {class: "legend"}, "Not recorded at this moment.")];
    const fields = inOrder(rows).map(([field, row]) => drawField(field, row, row.change !== undefined && isNew(row.change), jump));
    return [...heading, make("table", {}, ...fields)];
  });
  return make("details", {class: "state", open: ""}, make("summary", {}, title), ...parts);
}

/**
 * Draws the state of the selected event's server, and then those of the other servers. Returns no
 * elements if the picture has no states.
 * @param {{events: Happening[], states?: Update[], servers: number, groups?: {name: string, servers: number}[], code?: import("./trail.js").Excerpt[]}} picture
 * @param {number} place The place of the selected event.
 * @param {Set<number>} visible The places of the events that pass the filters.
 * @param {{standing: string}[]} servers
 * @param {(place: number) => void} select
 * @returns {HTMLElement[]}
 */
function drawStates({events, states = [], servers: count, groups, code = []}, place, visible, servers, select) {
  if (!states.length) return [];
  const change = requestedChange;
  requestedChange = undefined;
  const moment = change
    ? {lane: change.lane, since: change.at - 1, until: change.at}
    : momentOf(events, events[place], event => visible.has(event.place));
  const jump = (/** @type {Update} */ target) => {
    const distance = (/** @type {Happening} */ event) => Math.abs(event.at - target.at);
    const own = events.filter(event => event.lane === target.lane && visible.has(event.place));
    requestedChange = target;
    select(own.sort((a, b) => distance(a) - distance(b))[0]?.place ?? place);
  };
  const names = (groups ?? [{name: "", servers: count}]).flatMap(group =>
    Array.from({length: group.servers}, (_, number) => group.name ? `${group.name}: ${number}` : `server ${number}`));
  const rank = (/** @type {number} */ lane) => lane === moment.lane ? -1 : lane;
  const tables = [...statesAt(states, moment.until)].sort(([a], [b]) => rank(a) - rank(b)).map(([lane, own]) => {
    const title = names[lane] + (servers[lane]?.standing === "crashed" ? ", before its crash" : "");
    return drawServerState(title, own, update => lane === moment.lane && moment.since < update.at, jump);
  });
  const first = make("section", {id: "states"},
    make("h2", {}, `Real state at ${seconds(change?.at ?? events[place].at)}`),
    make("p", {class: "legend"}, change ? "Highlighted: the change that you have selected." : "Highlighted: changed since this server's previous event. Click a field to go to its last change."),
    change?.source ? drawSource(code, change.source, true) : "",
    tables[0] ?? "");
  return [first, make("section", {}, ...tables.slice(1))];
}

/**
 * Folds the inferred logs away, for a page that has the real state. They show only what a correct
 * server would have.
 * @param {HTMLElement} inferred
 * @returns {HTMLElement}
 */
function foldInferred(inferred) {
  inferred.querySelectorAll(".logs ul").forEach(roles => roles.remove());
  return make("details", {id: "inferred"}, make("summary", {}, "inferred logs: what correct servers would have"), inferred);
}

if (typeof module !== "undefined") module.exports = {statesAt, momentOf, inOrder, drawStates, foldInferred};
