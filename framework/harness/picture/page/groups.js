// Draws a run with several groups: a column for each group, which expands into one for each server,
// and the owners of the shards over time. `src/columns.rs` makes the same columns for a terminal.
/* global make, draw, drawLogs, seconds, color */

/** @typedef {{role?: string, term?: number, standing?: string, until?: number, log?: unknown}} Change */
/** @typedef {Change & {term: number}} Server */
/** @typedef {{at: number, lane: number, words: string, kind?: string, now?: Change, lost?: number[], client?: number, between_groups?: boolean}} Happening */
/** @typedef {{at: number, number: number, owners: number[]}} Owners */
/** @typedef {{shard: number, key: string, steps: {at: number, words: string}[]}} ShardPath */
/** @typedef {{configs: Owners[], arrivals: {at: number, shard: number, group: number}[], path?: ShardPath}} Shards */
/** @typedef {{name: string, group: number, first: number, count: number}} Column */
/** @typedef {{servers: number, events: Happening[], groups?: {name: string, servers: number}[], columns?: Column[]}} Picture */
/** @typedef {{at: number, number: number, from: number, to: number, shards: number[]}} Move */

/**
 * Converts a picture to one lane for each group. The groups in `open` keep a lane for each server.
 * @param {Picture} whole
 * @param {number[]} open
 * @returns {Picture}
 */
function inColumns(whole, open) {
  if (!whole.groups) return whole;
  /** @type {Column[]} */
  const columns = [];
  let first = 0;
  whole.groups.forEach(({name, servers}, group) => {
    if (!open.includes(group)) columns.push({name, group, first, count: servers});
    else for (let server = 0; server < servers; server++) columns.push({name: `${name}: ${server}`, group, first: first + server, count: 1});
    first += servers;
  });
  /** @type {(lane: number) => number} */
  const columnOf = lane => lane < whole.servers ? columns.findLastIndex(column => column.first <= lane) : columns.length;
  const states = Array(whole.servers + 1).fill({role: "follower", term: 0, standing: "connected"});
  const events = whole.events.map(event => {
    states[event.lane] = {...states[event.lane], ...event.now, log: undefined};
    const lane = columnOf(event.lane), column = columns[lane], moved = {...event, lane, lost: undefined};
    if (!column || column.count === 1) return moved;
    return asOfGroup(moved, event.lane - column.first, states.slice(column.first, column.first + column.count));
  });
  return {...whole, servers: columns.length, events, columns};
}

/** @param {Server} server */
function serverIsUp(server) {
  return server.standing !== "crashed";
}

/** @param {Server} server */
function serverLeads(server) {
  return server.role === "leader";
}

/**
 * Converts a server's event into an event of its group's column. Routine Raft steps become quiet
 * events, which are hidden by default, and the column shows the state of the group's leader.
 * @param {Happening} event
 * @param {number} server
 * @param {Server[]} states
 * @returns {Happening}
 */
function asOfGroup(event, server, states) {
  const matters = event.now?.role === "leader" || event.between_groups || event.client !== undefined;
  const kind = (event.kind ?? "step") === "step" && !matters ? "quiet" : event.kind;
  /** @type {(quality: (server: Server) => boolean, a: Server, b: Server) => number} */
  const compareBy = (quality, a, b) => Number(quality(b)) - Number(quality(a));
  const [first] = states.toSorted((a, b) => compareBy(serverIsUp, a, b) || compareBy(serverLeads, a, b) || b.term - a.term);
  const words = kind === "failure" ? event.words : `${server}: ${event.words}`;
  return {...event, kind, words, now: {...first, until: event.now?.until}};
}

/** @returns {number[]} The groups that are expanded, according to the page's URL. */
function openGroups() {
  return (new URLSearchParams(location.hash.slice(1)).get("open") ?? "").split(",").filter(Boolean).map(Number);
}

/**
 * Draws the head of a column, a button that expands or collapses its group.
 * @param {Column} column
 * @returns {HTMLElement}
 */
function drawColumnHead({name, group}) {
  const open = openGroups(), isOpen = open.includes(group);
  const toggle = () => {
    const state = new URLSearchParams(location.hash.slice(1));
    state.set("open", (isOpen ? open.filter(other => other !== group) : [...open, group]).join());
    state.delete("hide"); // The lanes are renumbered, so the list of hidden lanes is obsolete.
    history.replaceState(null, "", `#${state}`);
    location.reload();
  };
  const title = isOpen ? "show this group as one column" : "show a column for each server of this group";
  return make("button", {type: "button", class: "opens", title, "aria-expanded": isOpen, onclick: toggle}, `${isOpen ? "▾" : "▸"} ${name}`);
}

/**
 * Describes the latest leader among the servers of a group. A server in a later term may be a
 * candidate that is cut off, or may have deposed the leader, so the text names both.
 * @param {Server[]} servers
 * @returns {string}
 */
function leaderInWords(servers) {
  const up = servers.filter(serverIsUp).toSorted((a, b) => b.term - a.term);
  const leader = up.find(serverLeads), [latest] = up;
  if (!leader) return "no leader";
  const leads = `server ${servers.indexOf(leader)} leads`;
  if (latest.term === leader.term) return leads;
  return `${leads} term ${leader.term}, server ${servers.indexOf(latest)} is in term ${latest.term}`;
}

/**
 * Draws the logs of each group. Only those of the group `chosen` are unfolded.
 * @param {Required<Picture>} whole
 * @param {Server[]} servers
 * @param {number | undefined} chosen
 * @param {number} index
 * @returns {HTMLElement}
 */
function drawGroupLogs(whole, servers, chosen, index) {
  const rest = [...servers];
  return make("div", {class: "group-logs"}, ...whole.groups.map(({name, servers: count}, group) => {
    const own = rest.splice(0, count);
    const words = `${name}: ${own.filter(serverIsUp).length} of ${count} up, ${leaderInWords(own)}`;
    return make("details", group === chosen ? {open: ""} : {}, make("summary", {}, words), drawLogs(own, group === chosen ? index : 0));
  }));
}

/**
 * The moves of all configurations. Shards with the same source and destination are one move.
 * @param {Owners[]} configs
 * @returns {Move[]}
 */
function movesOf(configs) {
  /** @type {Map<string, Move>} */
  const moves = new Map();
  configs.slice(1).forEach(({at, number, owners}, place) => owners.forEach((to, shard) => {
    const from = configs[place].owners[shard], key = `${number} ${from} ${to}`;
    if (from === to || !from || !to) return;
    moves.set(key, {at, number, from, to, shards: [...moves.get(key)?.shards ?? [], shard]});
  }));
  return [...moves.values()];
}

/**
 * Draws a band for each group, with a line for each shard while the group owns it, and an arrow for
 * each move.
 * @param {Shards} shards
 * @param {number} end The time of the failure.
 * @returns {SVGElement}
 */
function drawOwners({configs, arrivals, path}, end) {
  const WIDTH = 660, LEFT = 66, TOP = 16, PADDING = 6;
  const earlier = configs.filter(config => config.at <= end);
  const groups = [...new Set(earlier.flatMap(config => config.owners))].filter(Boolean).sort((a, b) => a - b);
  const row = groups.length < 4 ? 4 : 2.8, band = (configs[0].owners.length - 1) * row + 2 * PADDING, height = TOP + groups.length * (band + 4) + 14;
  /** @type {(at: number) => number} */
  const x = at => LEFT + (WIDTH - LEFT - 8) * at / Math.max(1, end);
  /** @type {(group: number) => number} */
  const top = group => TOP + groups.indexOf(group) * (band + 4);
  /** @type {(group: number, shard: number) => number} */
  const y = (group, shard) => top(group) + PADDING + shard * row;
  const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  Object.entries({viewBox: `0 0 ${WIDTH} ${height}`, role: "img", "aria-label": "the owner of each shard over time"}).forEach(([key, value]) => svg.setAttribute(key, value));
  /** @type {(words: string, attributes: object) => void} */
  const write = (words, attributes) => { draw("text", attributes, svg).textContent = words; };
  /** @type {(element: Element, words: string) => void} */
  const explain = (element, words) => { draw("title", {}, element).textContent = words; };
  /** @type {(shards: number[]) => string} */
  const ofPath = shards => path && shards.includes(path.shard) ? " of-path" : "";

  for (const group of groups) {
    draw("rect", {x: LEFT, y: top(group), width: WIDTH - LEFT - 8, height: band, class: "band"}, svg);
    write(`group ${group}`, {x: 0, y: top(group) + band / 2 + 4});
  }
  earlier.forEach(({at, number, owners}, place) => {
    const until = earlier[place + 1]?.at ?? end;
    if (12 < x(until) - x(at) || place === earlier.length - 1) write(`${number}`, {x: x(at), y: TOP - 4});
    owners.forEach((group, shard) => {
      if (!group) return;
      const line = {x1: x(at), x2: x(until), y1: y(group, shard), y2: y(group, shard), stroke: color(groups.indexOf(group) + 1)};
      explain(draw("line", {...line, class: `owned${ofPath([shard])}`}, svg), `configuration ${number}: group ${group} owns shard ${shard}`);
    });
  });
  for (const {at, number, from, to, shards} of movesOf(earlier)) {
    const shard = path && ofPath(shards) ? path.shard : shards[shards.length >> 1], way = from < to ? 1 : -1;
    const tip = x(at) + 4, low = y(to, shard), arrow = draw("g", {class: `move${ofPath(shards)}`}, svg);
    draw("line", {x1: x(at) - 4, y1: y(from, shard), x2: tip, y2: low - 6 * way}, arrow);
    draw("path", {d: `M${tip} ${low}l-3.5 ${-8 * way}h7z`}, arrow);
    explain(arrow, `configuration ${number}, at ${seconds(at)}: shards ${shards.join(", ")} move from group ${from} to group ${to}`);
  }
  for (const {at, shard, group} of arrivals.filter(arrival => arrival.at <= end && groups.includes(arrival.group))) {
    const dot = draw("circle", {cx: x(at), cy: y(group, shard), r: ofPath([shard]) ? 3.5 : 1.5, class: `arrival${ofPath([shard])}`}, svg);
    explain(dot, `at ${seconds(at)}, group ${group} begins to answer for shard ${shard}`);
  }
  write("configuration", {x: 0, y: TOP - 4, class: "small"});
  [0, 1, 2, 3, 4].forEach(part => write(seconds(end * part / 4), {x: x(end * part / 4), y: height - 3, class: "small", "text-anchor": part < 4 ? "start" : "end"}));
  return svg;
}

/**
 * Draws the owners of the shards over time, and next to them the path of the shard that the failure
 * is about.
 * @param {Shards} shards
 * @param {number} end The time of the failure.
 * @returns {HTMLElement}
 */
function drawShards(shards, end) {
  const legend = make("p", {class: "legend"}, "A line is a shard, an arrow a move, and a dot the first answer of a new owner.");
  const parts = [make("section", {}, make("h2", {}, "Who owns which shard"), drawOwners(shards, end), legend)];
  if (shards.path) {
    const {shard, key, steps} = shards.path;
    const list = make("ol", {tabindex: "0"}, ...steps.map(step => make("li", {}, make("time", {}, seconds(step.at)), step.words)));
    requestAnimationFrame(() => { list.scrollTop = list.scrollHeight; });
    parts.push(make("section", {}, make("h2", {}, `The path of shard ${shard}, with the key "${key}"`), list));
  }
  return make("div", {class: "shards"}, ...parts);
}

if (typeof module !== "undefined") module.exports = {inColumns, leaderInWords, movesOf, openGroups, drawColumnHead, drawGroupLogs, drawShards};
