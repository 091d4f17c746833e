// Shows the real, recorded state of each server at the selected event.
/* global make, seconds */

/** @typedef {{at: number, section?: number, lane: number, state: string, kind: string, fields?: [string, string][], source?: string}} Update */
/** @typedef {{value: string, before?: string, change?: Update}} Row */
/** @typedef {Map<string, Map<string, Row> | null>} States One server's states, by name. `null` marks a gap in the recording. */
/** @typedef {{at: number, lane: number, place: number, kind?: string, cause?: number, section?: number, section_count?: number}} Happening */
/** @typedef {{lane: number, first: number, end: number}} Moment The state to show is that before the critical section `end`. The changes from `first` on are highlighted. */

/**
 * The states of each lane before the critical section `end`.
 * @param {Update[]} updates
 * @param {number} end
 * @returns {Map<number, States>}
 */
function statesAt(updates, end) {
  /** @type {Map<number, States>} */
  const lanes = new Map();
  for (const update of updates) {
    const {section = 0, lane, state, kind, fields = []} = update;
    if (end <= section) break;
    const states = lanes.get(lane) ?? new Map();
    lanes.set(lane, states);
    /** @type {Map<string, Row> | undefined} */
    const known = states.get(state) ?? undefined;
    const rows = kind === "write" && known || new Map();
    for (const [name, value] of fields) {
      const old = known?.get(name);
      // A section may write a field several times. Its change begins with the value before the section.
      const before = old?.change?.section === section ? old.before : old?.value;
      const isChange = kind === "write" || known && old?.value !== value;
      if (value) rows.set(name, isChange ? {value, before, change: update} : {value}); else rows.delete(name);
    }
    states.set(state, kind === "unknown" ? null : rows);
  }
  return lanes;
}

/**
 * The critical sections to show for an event. A step of the trail has its own section. Any other event
 * has those since its server's previous visible event.
 * @param {Happening[]} events
 * @param {Happening} event
 * @param {(event: Happening) => boolean} isVisible
 * @returns {Moment}
 */
function momentOf(events, event, isVisible) {
  const {lane, place, section, section_count: count = 0} = event.kind === "failure" ? events[event.cause ?? event.place] : event;
  if (section !== undefined && event.kind !== "failure") return {lane, first: section, end: section + 1};
  const isEarlier = (/** @type {Happening} */ other) => other.lane === lane && other.place < place && (other.section_count ?? 0) < count;
  return {lane, first: events.findLast(other => isEarlier(other) && isVisible(other))?.section_count ?? 0, end: Math.max(count, event.section_count ?? 0)};
}

/**
 * Whether one of two paths of fields is the other, or leads into it.
 * @param {string} one
 * @param {string} other
 * @returns {boolean}
 */
function overlap(one, other) {
  return [[one, other], [other, one]].some(([outer, inner]) => inner.startsWith(outer) && /^($|[.[])/.test(inner.slice(outer.length)));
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
 * @param {(name: string, row: Row) => boolean} isChanged
 * @param {(change: Update) => void} jump
 * @returns {HTMLElement}
 */
function drawServerState(title, states, isChanged, jump) {
  // The state that has just changed comes first.
  const hasChange = (/** @type {Map<string, Row> | null} */ rows) => Number([...rows ?? []].some(([name, row]) => isChanged(name, row)));
  const parts = [...states].sort(([, one], [, other]) => hasChange(other) - hasChange(one)).flatMap(([name, rows]) => {
    if (!rows) return [];
    const heading = 1 < states.size || name === "saved state" ? [make("p", {class: "legend"}, name)] : [];
    return [...heading, make("table", {}, ...inOrder(rows).map(([field, row]) => drawField(field, row, isChanged(field, row), jump)))];
  });
  return make("details", {class: "state", open: ""}, make("summary", {}, title), ...parts);
}

/**
 * Draws the state of the moment's server, and then those of the other servers. Returns no elements if
 * the picture has no states.
 * @param {{states?: Update[], servers: number, groups?: {name: string, servers: number}[]}} picture
 * @param {Moment} moment
 * @param {string[]} changed The paths that the selected step of the trail has changed.
 * @param {{standing: string}[]} servers
 * @param {(change: Update) => void} jump
 * @returns {HTMLElement[]}
 */
function drawStates({states = [], servers: count, groups}, moment, changed, servers, jump) {
  if (!states.length) return [];
  const names = (groups ?? [{name: "", servers: count}]).flatMap(group =>
    Array.from({length: group.servers}, (_, number) => group.name ? `${group.name}: ${number}` : `server ${number}`));
  const lanes = [...statesAt(states, moment.end)].sort(([one], [other]) => one - other);
  const table = (/** @type {[number, States]} */ [lane, own]) => {
    const isChanged = (/** @type {string} */ name, /** @type {Row} */ {change}) =>
      lane === moment.lane && (!!change && moment.first <= (change.section ?? 0) || changed.some(path => overlap(path, name)));
    return drawServerState(names[lane] + (servers[lane]?.standing === "crashed" ? ", before its crash" : ""), own, isChanged, jump);
  };
  const recorded = lanes.filter(([, own]) => [...own.values()].some(Boolean));
  recorded.sort(([one], [other]) => Number(other === moment.lane) - Number(one === moment.lane));
  const missing = lanes.filter(([, own]) => [...own.values()].includes(null)).map(([lane]) => names[lane]);
  const [first = "", ...others] = recorded.map(table);
  const legend = "Real state. Highlighted: changed by this step. Click a field to go to its last change.";
  const gap = `Some state is missing here for ${missing.join(", ")}. A long run is recorded only around the steps of its trail, or else near its end.`;
  return [
    make("section", {id: "states"}, first, make("p", {class: "legend"}, legend), missing.length ? make("p", {class: "legend"}, gap) : ""),
    make("section", {}, ...others),
  ];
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
