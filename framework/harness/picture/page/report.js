// Draws the report of the run. It renders the same facts, steps and quotes as the terminal, and finds their
// events by identifier.
/* global make, drawChanges, drawEarlier, drawQuote, drawSource */

/** @typedef {import("./trail.js").TrailFact & {event?: number, section?: number}} Fact */
/** @typedef {{place: number, kind?: string, cause?: number, ids?: number[], section?: number}} Named */
/** @typedef {{id: string, text: string, reason?: string}} Rule */
/**
 * @typedef {object} Report
 * @property {string} test
 * @property {string} outcome
 * @property {string} symptom
 * @property {string} replay
 * @property {Rule} [broken]
 * @property {{rule?: string, words: string}} [hint]
 * @property {Fact[]} [facts]
 * @property {Fact[]} [trail]
 * @property {Rule[]} [guesses]
 * @property {import("./trail.js").EarlierViolation[]} [earlier]
 * @property {string} [origin]
 * @property {string[]} [state_gaps]
 * @property {import("./trail.js").Excerpt[]} [code]
 */

/**
 * The event that a fact refers to. The fact about the failure leads to the event that broke the rule.
 * @template {Named} Event
 * @param {Event[]} events
 * @param {Fact} fact
 * @returns {Event | undefined}
 */
function eventOf(events, {event: id, section}) {
  const found = id === undefined
    ? events.find(event => section !== undefined && event.section === section && !event.ids)
    : events.find(event => event.ids?.includes(id));
  return found?.kind === "failure" ? events[found.cause ?? found.place] : found;
}

/**
 * The event at which a picture opens: the failure if an event has broken a rule, or else the last
 * event that the trail names. After that event, a run that hangs only waits for its time limit.
 * @template {Named} Event
 * @param {Event[]} events
 * @param {Event} end
 * @param {Fact[]} trail
 * @returns {Event}
 */
function openingOf(events, end, trail) {
  if (end.cause !== undefined) return end;
  const named = trail.map(step => eventOf(events, step));
  return events.findLast(event => named.includes(event)) ?? end;
}

/**
 * @param {string} label
 * @param {...(Node | string)} content
 * @returns {HTMLElement}
 */
function drawLabelled(label, ...content) {
  return make("p", {}, make("b", {}, `${label} `), ...content);
}

/**
 * The verdict, the hint and the command that repeats the run.
 * @param {Report | undefined} report
 * @returns {(HTMLElement | string)[]}
 */
function drawHeadline(report) {
  if (!report) return [make("h1", {}, make("b", {class: "passed"}, "PASS"))];
  const {test, outcome, symptom, broken, hint, replay} = report;
  const verdict = make("b", outcome === "pass" ? {class: "passed"} : {}, outcome.replace("_", " ").toUpperCase());
  const copy = make("button", {type: "button", onclick: () => {
    navigator.clipboard.writeText(replay);
    copy.textContent = "copied";
  }}, "copy");
  return [
    make("h1", {}, `${test} `, verdict, ` ${symptom}${broken ? ` (rule ${broken.id})` : ""}`),
    hint ? drawLabelled(`hint ${hint.rule ?? ""}`, hint.words) : "",
    replay ? drawLabelled("replay", make("code", {}, replay), " ", copy) : "",
  ];
}

/**
 * @template {Named} Event
 * @param {Report} report
 * @param {Event[]} events
 * @param {import("./trail.js").Excerpt[]} sources The source around each line that is named.
 * @param {(event: Event) => void} select
 * @returns {(HTMLElement | string)[]}
 */
function drawReport(report, events, sources, select) {
  const {facts = [], trail = [], guesses = [], earlier = [], code = [], state_gaps: gaps = []} = report;
  const item = (/** @type {Fact} */ fact) => {
    const event = eventOf(events, fact);
    const words = !event ? fact.words : make("a", {href: `#at=${event.place}`, "data-place": event.place, onclick: (/** @type {MouseEvent} */ click) => {
      click.preventDefault();
      select(event);
    }}, fact.words);
    return make("li", {}, words, " ", fact.source ? drawSource(sources, fact.source, false) : "", drawChanges(fact.changes ?? [], sources, fact.source));
  };
  return [
    make("ul", {class: "facts"}, ...facts.map(item)),
    ...earlier.map(violation => drawEarlier(violation, report.origin)),
    trail.length ? make("ol", {class: "trail", "aria-label": "the events that led to the failure"}, ...trail.map(item)) : "",
    ...code.map(drawQuote),
    ...gaps.map(gap => drawLabelled("state", gap)),
    ...guesses.map(({id, text, reason}) => drawLabelled(`look at ${id}`, `${text}, because ${reason}`)),
  ];
}

if (typeof module !== "undefined") module.exports = {eventOf, openingOf, drawHeadline, drawReport};
