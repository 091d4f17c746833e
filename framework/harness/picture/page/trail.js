// Draws the parts of a failure that concern the submission's code: the trail (the events that led
// to the failure), the source around each line, and the watched variables.
/* global make */

/** @typedef {{place: string, function?: string, first: number, lines: string[], marked?: number[]}} Excerpt */
/** @typedef {{name: string, before: string, after: string, source?: string}} FieldChange */
/** @typedef {{words: string, source?: string, changes?: FieldChange[]}} TrailFact */
/** @typedef {{symptom: string, rule?: string, facts?: TrailFact[]}} EarlierViolation */
/** @typedef {{lane: number, at?: number, kind?: string, now?: {watched?: Record<string, string>}}} Watching */

/**
 * Draws a source location in the submission. It unfolds into the surrounding code, if the picture
 * has that.
 * @param {Excerpt[]} code
 * @param {string} place
 * @param {boolean} isOpen
 * @returns {HTMLElement}
 */
function drawSource(code, place, isOpen) {
  const excerpt = code.find(it => it.place === place);
  if (!excerpt) return make("code", {class: "source"}, place);
  const lines = excerpt.lines.map((line, offset) => {
    const number = excerpt.first + offset;
    const isMarked = excerpt.marked?.includes(number) ?? place.endsWith(`:${number}`);
    return make(isMarked ? "mark" : "span", {}, `${`${number}`.padStart(4)}  ${line}\n`);
  });
  const title = make("code", {}, place, excerpt.function ? `, in ${excerpt.function}` : "");
  return make("details", isOpen ? {class: "source", open: ""} : {class: "source"}, make("summary", {}, title), make("pre", {}, ...lines));
}

/**
 * Draws a table of the fields that a step has changed.
 * @param {FieldChange[]} changes
 * @param {Excerpt[]} code
 * @returns {HTMLElement | string}
 */
function drawChanges(changes, code) {
  const row = (/** @type {FieldChange} */ {name, before, after, source}, /** @type {number} */ place) =>
    make("tr", {}, make("th", {scope: "row"}, name), make("td", {}, make("code", {}, `${before} → ${after}`), " ", source && source !== changes[place - 1]?.source ? drawSource(code, source, false) : ""));
  return changes.length ? make("table", {class: "changes"}, ...changes.map(row)) : "";
}

/**
 * Draws the events that led to the failure, each with its source line.
 * @param {TrailFact[]} trail
 * @param {Excerpt[]} code
 * @param {(fact: TrailFact) => (Node | string)[]} linked Turns the times in a fact into links.
 * @returns {HTMLElement}
 */
function drawTrail(trail, code, linked) {
  const item = (/** @type {TrailFact} */ fact) => make("li", {}, ...linked(fact), " ", fact.source ? drawSource(code, fact.source, false) : "", drawChanges(fact.changes ?? [], code));
  return make("ol", {class: "trail", "aria-label": "the events that led to the failure"}, ...trail.map(item));
}

/**
 * Draws a violation that came before the failure, with the label that it has in the text. The reason
 * for a guess may refer to its facts.
 * @param {EarlierViolation} violation
 * @param {string | undefined} origin The symptom of the violation that has led to the failure.
 * @returns {HTMLElement | string}
 */
function drawEarlier({symptom, rule, facts = []}, origin) {
  const label = make("b", {}, symptom === origin ? "earlier " : "other ");
  const title = make("summary", {}, label, symptom, rule ? ` (rule ${rule})` : "");
  const list = make("ul", {class: "facts"}, ...facts.map(fact => make("li", {}, fact.words)));
  return facts.length ? make("details", {}, title, list) : "";
}

/**
 * The watched variables of each lane after the event at `place`. Each new value is a separate,
 * hidden event, so the values that directly follow at the same time count too.
 * @param {Watching[]} events
 * @param {number} place
 * @returns {Map<number, Map<string, string>>}
 */
function watchedAt(events, place) {
  /** @type {Map<number, Map<string, string>>} */
  const lanes = new Map();
  let end = place + 1;
  while (!events[place].now?.watched && events[end]?.now?.watched && events[end].kind === "quiet" && events[end].at === events[place].at) end++;
  for (const {lane, now} of events.slice(0, end)) {
    for (const [name, value] of Object.entries(now?.watched ?? {})) {
      const values = lanes.get(lane) ?? new Map();
      if (value) values.set(name, value); else values.delete(name);
      if (values.size) lanes.set(lane, values); else lanes.delete(lane);
    }
  }
  return lanes;
}

/**
 * Draws a table with the watched variables of each server.
 * @param {{events: Watching[], servers: number, others: string, groups?: {name: string, servers: number}[]}} picture
 * @param {number} place
 * @returns {HTMLElement | string}
 */
function drawWatched({events, servers, others, groups}, place) {
  const lanes = [...watchedAt(events, place)].sort(([a], [b]) => a - b);
  if (!lanes.length) return "";
  const names = (groups ?? [{name: "", servers}]).flatMap(group =>
    Array.from({length: group.servers}, (_, number) => group.name ? `${group.name}: ${number}` : `server ${number}`));
  const rows = lanes.flatMap(([lane, values]) => [...values].map(([name, value], row) =>
    make("tr", {}, make("th", {scope: "row"}, row ? "" : names[lane] ?? others), make("td", {}, name), make("td", {}, make("code", {}, value)))));
  return make("section", {}, make("h2", {}, "Your variables"), make("table", {class: "watched"}, ...rows));
}

/**
 * The event at which a picture opens: the failure if an event has broken a rule, or else the last
 * event that the trail names. After that event, a run that hangs only waits for its time limit.
 * @template {{cause?: number}} Event
 * @param {Event[]} events
 * @param {Event} failure
 * @param {(Event | string)[]} trail The pieces of its text, and the events that it links to. No filter hides these.
 * @returns {Event}
 */
function openingOf(events, failure, trail) {
  if (failure.cause !== undefined) return failure;
  return events.findLast(event => trail.includes(event)) ?? failure;
}

if (typeof module !== "undefined") module.exports = {drawSource, drawTrail, drawEarlier, watchedAt, drawWatched, openingOf};
