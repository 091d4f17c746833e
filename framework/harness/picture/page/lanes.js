// Draws the line of each server. Its colour shows the term, and its width the role. Pale means cut off,
// and dots mean crashed.
/* global draw, color */

/** @typedef {{role: "leader" | "candidate" | "follower", term: number, standing: string, is_spare?: boolean}} LaneState */
/** @typedef {{place: number, lane: number, kind: string, after: LaneState}} LaneEvent */
/** @typedef {{y: number, state: LaneState, event?: LaneEvent}} Stop A point on a lane. It has no event if a filter hides that. */

const LANE_WIDTHS = {leader: 9, candidate: 6, follower: 3};

/**
 * The points at which a lane has a visible event, or changes because of hidden ones.
 * @param {LaneEvent[]} events All events from the first visible one on.
 * @param {number} lane
 * @param {(event: LaneEvent) => number | undefined} heightOf
 * @param {number} rowHeight
 * @returns {Stop[]}
 */
function stopsOf(events, lane, heightOf, rowHeight) {
  /** @type {Stop[]} */
  const stops = [];
  let lowest = 0;
  for (const event of events) {
    const y = heightOf(event);
    lowest = Math.max(lowest, y ?? 0);
    if (event.lane !== lane || event.kind === "failure") continue;
    const stop = y === undefined ? {y: lowest + rowHeight / 2, state: event.after} : {y, state: event.after, event};
    // Only the last of several hidden events between two rows can be seen.
    while (stops.length && !stops.at(-1)?.event && stop.y <= stops[stops.length - 1].y) stops.pop();
    stops.push(stop);
  }
  return stops;
}

/**
 * @param {SVGElement} svg
 * @param {number} x
 * @param {Stop} start
 * @param {Stop[]} stops
 * @param {number} bottom
 */
function drawLane(svg, x, start, stops, bottom) {
  const look = (/** @type {Stop} */ {state}) => `${state.role} ${state.term} ${state.standing} ${state.is_spare}`;
  const turns = [start, ...stops].filter((stop, place, all) => place === 0 || look(stop) !== look(all[place - 1]));
  turns.forEach(({y, state}, place) => {
    const height = Math.max(0, (turns[place + 1]?.y ?? bottom) - y), width = LANE_WIDTHS[state.role];
    if (state.standing === "crashed") draw("line", {x1: x, x2: x, y1: y, y2: y + height, class: "crashed"}, svg);
    else if (state.is_spare) draw("rect", {x: x - width / 2 - 1, y, width: width + 2, height, fill: "none", stroke: color(state.term), opacity: .6}, svg);
    else draw("rect", {x: x - width / 2, y, width, height, fill: color(state.term), opacity: state.standing === "cut_off" ? .3 : 1}, svg);
  });
  stops.forEach(({y, state: {term}, event}, place) => {
    if (term !== (stops[place - 1] ?? start).state.term) {
      // A long number reaches to the left, because the words are on the right.
      const width = 11 + 7 * `${term}`.length, left = Math.min(x - width / 2, x + 9 - width);
      draw("rect", {x: left, y: y - 8, width, height: 16, rx: 5, fill: color(term)}, svg);
      draw("text", {x: left + width / 2, y: y + 4, "text-anchor": "middle", class: "term"}, svg).textContent = `${term}`;
    } else if (event) {
      draw("circle", {cx: x, cy: y, r: 3.5, fill: event.kind === "fault" ? "var(--bad)" : color(term)}, svg);
    }
  });
}

if (typeof module !== "undefined") module.exports = {stopsOf, drawLane};
