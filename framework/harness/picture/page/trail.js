// Draws the parts of a failure that concern the submission's code: the source around a line, the
// fields that a step has changed, and the watched variables.
/* global make */

/** @typedef {{place: string, function?: string, first: number, lines: string[], marked?: number[], omitted?: number[], is_path?: boolean, is_helper?: boolean}} Excerpt */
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
  return excerpt ? drawExcerpt(excerpt, isOpen) : make("code", {class: "source"}, place);
}

/**
 * Draws a quote of the report. The lines that the terminal leaves out are pale.
 * @param {Excerpt} excerpt
 * @returns {HTMLElement}
 */
function drawQuote(excerpt) {
  return make("div", {class: "quote"}, drawExcerpt(excerpt, true));
}

/**
 * @param {Excerpt} excerpt
 * @param {boolean} isOpen
 * @returns {HTMLElement}
 */
function drawExcerpt({place, function: name, first, lines, marked, omitted = [], is_path: isPath, is_helper: isHelper}, isOpen) {
  const text = make("pre", {}, ...lines.map((line, offset) => {
    const number = first + offset;
    const isMarked = marked?.includes(number) ?? (!isPath && !isHelper && place.endsWith(`:${number}`));
    return make(isMarked ? "mark" : "span", omitted.includes(number) ? {class: "omitted"} : {}, `${`${number}`.padStart(4)}  ${line}\n`);
  }));
  const title = make("summary", {}, make("code", {}, place, name ? `, in ${name}` : ""));
  const details = make("details", isOpen ? {class: "source", open: ""} : {class: "source"}, title, text);
  details.addEventListener("toggle", () => {
    // The conditions above the marked line matter more than the lines below it.
    const mark = text.querySelector("mark");
    if (mark) text.scrollTop = mark.offsetTop - text.clientHeight * 2 / 3;
    if (!isOpen) text.scrollIntoView({block: "nearest"});
  });
  return details;
}

/**
 * Draws a table of the fields that a step has changed.
 * @param {FieldChange[]} changes
 * @param {Excerpt[]} code
 * @param {string} [shownSource] The line of the step, which the table need not repeat.
 * @returns {HTMLElement | string}
 */
function drawChanges(changes, code, shownSource) {
  const row = (/** @type {FieldChange} */ {name, before, after, source}, /** @type {number} */ place) =>
    make("tr", {}, make("th", {scope: "row"}, name), make("td", {}, make("code", {}, `${before} → ${after}`), " ", source && source !== (changes[place - 1]?.source ?? shownSource) ? drawSource(code, source, false) : ""));
  return changes.length ? make("table", {class: "changes"}, ...changes.map(row)) : "";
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

if (typeof module !== "undefined") module.exports = {drawSource, drawQuote, drawChanges, drawEarlier, watchedAt, drawWatched};
