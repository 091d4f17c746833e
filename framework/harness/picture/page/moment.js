// Draws the panel of the selected event: what happened, and the state of the servers after it.
/* global make, seconds, momentAt, momentOf, drawChanges, drawGroupLogs, drawLogs, drawSource, drawStates, drawVoters, drawWatched,
   eventOf, foldInferred */

/** @typedef {import("./state.js").Happening & {words: string, detail?: string, source?: string, index?: number[]}} Shown */
/**
 * @typedef {object} Selection
 * @property {Shown} event
 * @property {import("./state.js").Update} [change] The change of a field that the user has gone to.
 */
/**
 * @typedef {object} View
 * @property {any} whole The picture with a lane for each server.
 * @property {{events: Shown[], columns?: {group: number}[]}} picture The picture with the lanes on the screen.
 * @property {string[]} laneNames
 * @property {Set<number>} visible The places of the events that pass the filters.
 * @property {(selection: Selection) => void} select
 */

/**
 * The first visible event that follows a change on its server, or else the last one before it.
 * @template {import("./state.js").Happening} Event
 * @param {Event[]} events
 * @param {import("./state.js").Update} change
 * @param {Set<number>} visible
 * @returns {Event | undefined}
 */
function eventAfter(events, {lane, section = 0}, visible) {
  const own = events.filter(event => event.lane === lane && visible.has(event.place));
  return own.find(event => event.section === section || section < (event.section_count ?? 0)) ?? own.at(-1);
}

/**
 * @param {View} view
 * @param {Shown} event
 * @returns {HTMLElement}
 */
function drawDetails({whole, picture, laneNames, select}, event) {
  const details = (/** @type {Shown} */ {detail, source}, /** @type {boolean} */ isOpen) =>
    [detail ? make("pre", {}, detail) : "", source ? drawSource(whole.code ?? [], source, isOpen) : ""];
  const parts = details(event, false);
  if (event.cause !== undefined) {
    const cause = picture.events[event.cause];
    const button = make("button", {type: "button", onclick: () => select({event: cause})}, `${laneNames[cause.lane]}: ${cause.words}`);
    parts.push(make("p", {}, event.kind === "failure" ? "it shows in " : "because of ", button));
    if (cause.detail !== event.detail) parts.push(...details(cause, false));
  }
  return make("section", {}, ...parts);
}

/**
 * @param {View} view
 * @param {Selection} selection
 * @returns {(HTMLElement | string)[]}
 */
function drawMoment(view, {event, change}) {
  const {whole, picture, laneNames, visible, select} = view;
  const servers = momentAt(whole, event.place);
  const isFailure = event.kind === "failure";
  const title = change
    ? [make("h2", {}, `The change at ${seconds(change.at)}`), change.source ? drawSource(whole.code ?? [], change.source, false) : ""]
    : [make("h2", {}, `${seconds(event.at)}, ${isFailure ? "the failure" : laneNames[event.lane]}: ${event.words}`)];

  /** @type {import("./report.js").Fact[]} */
  const trail = change ? [] : whole.report?.trail ?? [];
  const changes = trail.filter(step => eventOf(picture.events, step) === event).flatMap(step => step.changes ?? []);
  const moment = change
    ? {lane: change.lane, first: change.section ?? 0, end: (change.section ?? 0) + 1}
    : momentOf(whole.events, whole.events[event.place], other => visible.has(other.place));
  const jump = (/** @type {import("./state.js").Update} */ target) =>
    select({event: picture.events[eventAfter(whole.events, target, visible)?.place ?? event.place], change: target});
  const [real, others] = drawStates(whole, moment, changes.map(it => it.name), servers, jump);

  const index = (isFailure ? picture.events[event.cause ?? event.place] : event).index?.[0] ?? 0;
  const logs = whole.is_without_raft ? "" : whole.groups ? drawGroupLogs(whole, servers, picture.columns?.[event.lane]?.group, index) : drawLogs(servers, index);
  const first = [...title, drawChanges(changes, whole.code ?? []), drawVoters(servers)];
  const details = [change ? "" : drawDetails(view, event), drawWatched(whole, event.place)];
  return real ? [...first, real, ...details, others, logs && foldInferred(logs)] : [...first, ...details, logs];
}

if (typeof module !== "undefined") module.exports = {eventAfter, drawMoment};
