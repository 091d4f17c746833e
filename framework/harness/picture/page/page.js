// Draws the story from `story.js`. Events are buttons, so that keys and screen readers find
// them. Arrows and lanes are below the buttons.

const whole = JSON.parse(document.getElementById("picture").textContent);
/** With several groups, its lanes are the columns of `groups.js`. */
const picture = inColumns(whole, openGroups());
const failure = picture.events.findLast(event => event.kind === "failure") ?? picture.events.at(-1);
const story = document.getElementById("story");
const report = document.getElementById("report"), panel = document.getElementById("moment");
const form = document.getElementById("filters");

const TIME_WIDTH = 74, ROW = 22, TOP = 34, GAP = 16;
/** Draws this many lines at first, and the others on request. */
const LINES_MAX = 500;
/** The width of the last lane, in lanes. It is wider because the words of clients are long. */
const LAST_LANES = {servers: 1.4, others: 2};
/** The approximate width of a letter. */
const LETTER = 6.6;
const HUES = [212, 28, 145, 280, 350, 185, 60, 320, 100, 240];
const laneNames = [...Array(picture.servers).keys()].map(n => picture.columns?.[n].name ?? `server ${n}`).concat(picture.others || "others");

/** The last lane exists only if it has events. */
const laneCount = picture.servers + (picture.events.some(event => event.lane === picture.servers && event.kind !== "failure") ? 1 : 0);
const lanesWide = laneCount - 1 + LAST_LANES[laneCount === picture.servers ? "servers" : "others"];

/** The event that broke the rule, if there is one. */
const guilty = failure.kind === "failure" ? picture.events[failure.cause] : undefined;
/** The reader sees these events next to the failure: what broke the rule, and what the facts are about. */
const matters = event => event === guilty || event.isFact;

let shown = [], chosen = null, chosenChange, linesDrawn = LINES_MAX, isFolded = true, laneWidth = 150, storyHeight = 400;
/** The lines of the story, the line of each event, and the buttons of the lines that are filled. */
let placed = [], lineOf = new Map(), buttons = new Map(), laterFill = 0;

const seconds = microseconds => `${(microseconds / 1e6).toFixed(3)} s`;
const timeOf = event => seconds(event.at) + (endOf(event) ? ` to ${seconds(endOf(event))}` : "");
const color = term => term ? `hsl(${HUES[term % HUES.length]} 60% 44%)` : "#8a93a3";
const laneAt = lane => TIME_WIDTH + lane * laneWidth + 14;

/** Creates an element with these attributes and children. A string becomes text. */
function make(name, attributes = {}, ...children) {
  const element = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === "function") element[key] = value; else element.setAttribute(key, value);
  }
  element.append(...children);
  return element;
}

function draw(name, attributes, parent) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const key in attributes) element.setAttribute(key, attributes[key]);
  parent.append(element);
  return element;
}

// The story.

function filters() {
  const {all, term, index, client, text} = form.elements;
  const boxes = [...form.querySelectorAll("[data-lane]")];
  const hidden = new Set(boxes.filter(box => !box.checked).map(box => +box.dataset.lane));
  return {all: all.checked, term: +term.value, index: +index.value, client: client.value, text: text.value, hidden};
}

function drawStory() {
  const wanted = filters();
  shown = picture.events.filter(event => event === chosen || isShown(event, wanted));
  const lines = inLines(shown, event => ((event.words.length + (endOf(event) ? 14 : 0)) * LETTER + 28) / laneWidth);
  const folded = isFolded ? fold(lines, event => event === chosen || matters(event), Math.max(5, Math.floor(storyHeight / (ROW + 5)) - 4)) : lines;
  const width = TIME_WIDTH + lanesWide * laneWidth;
  const chosenLine = folded.findIndex(line => line.events.includes(chosen));
  placed = folded.slice(Math.max(0, Math.min(folded.length - linesDrawn, chosenLine - 10)));
  lineOf = new Map();
  buttons = new Map();
  let y = TOP;
  for (const line of placed) {
    if (line.silence) y += GAP;
    for (const event of line.events) {
      event.y = y;
      lineOf.set(event, line);
    }
    line.y = y;
    line.box = make("div", {class: "line"});
    y += line.events[0]?.kind === "failure" ? ROW + 20 : ROW;
  }
  const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  svg.setAttribute("width", width);
  svg.setAttribute("height", y + 8);
  svg.setAttribute("aria-hidden", "true");
  const first = Math.min(...placed.slice(0, 10).flatMap(line => line.events.map(event => event.place)));
  const later = picture.events.slice(first), middle = event => lineOf.has(event) ? event.y + ROW / 2 - 1 : undefined;
  for (let lane = 0; lane < picture.servers; lane++) {
    drawLane(svg, laneAt(lane), {y: TOP - 8, state: stateAt(picture, first - 1, lane)}, stopsOf(later, lane, middle, ROW), y + 4);
  }
  drawArrows(svg, placed);
  const heads = laneNames.slice(0, laneCount).map((name, lane) => at(make("b", {class: "lane"}, picture.columns?.[lane] ? drawColumnHead(picture.columns[lane]) : name), laneAt(lane) - 6, 0));
  const head = make("div", {class: "lanes"}, ...heads);
  story.replaceChildren(head, svg, ...placed.map(line => line.box));
  const left = folded.length - placed.length;
  if (left) head.append(make("button", {type: "button", title: `show ${left} earlier lines`, onclick: () => { linesDrawn += LINES_MAX; redraw(); }}, `↑ ${left}`));
  document.getElementById("count").textContent = `${shown.length} of ${picture.events.length} events`
    + (picture.left_out ? `; ${picture.left_out} earlier ones were left out` : "");
}

/** Adds the words of these lines. */
function fill(lines) {
  for (const line of lines) {
    if (!line.box.firstChild) line.box.append(...drawLine(line));
  }
  mark();
}

/**
 * Fills the lines around `y`, and the others when these are on the screen. To lay out hundreds of lines takes
 * the browser longer than all the rest.
 */
function fillAround(y) {
  fill(placed.filter(line => Math.abs(line.y - y) < storyHeight));
  cancelAnimationFrame(laterFill);
  laterFill = requestAnimationFrame(() => setTimeout(() => fill(placed)));
}

/** Draws the story again, and keeps the selected event at its place on the screen. */
function redraw() {
  const offset = chosen.y - story.scrollTop;
  drawStory();
  story.scrollTop = chosen.y - offset;
  fillAround(story.scrollTop + storyHeight / 2);
}

function at(element, x, y) {
  element.style.left = `${x}px`;
  element.style.top = `${y}px`;
  return element;
}

function drawLine(line) {
  if (line.hidden) {
    const count = line.hidden.flatMap(hidden => hidden.events).length;
    return [at(make("button", {type: "button", class: "hidden", onclick: () => { isFolded = false; drawStory(); choose(chosen, true); }}, `⋮ show ${count} more events`), TIME_WIDTH, line.y)];
  }
  const parts = [at(make("time", {}, seconds(line.at)), 4, line.y)];
  if (line.silence) parts.push(at(make("i", {class: "silence"}, `+ ${Math.round(line.silence / 1000)} ms`), 4, line.y - GAP));
  for (const event of line.events) parts.push(drawEvent(line, event));
  return parts;
}

/** Words can reach over empty lanes to their right. Returns the number of lanes, with their own. */
function lanesFree(line, lane) {
  const next = Math.min(lanesWide, ...line.events.map(event => event.lane).filter(other => lane < other));
  return next - lane;
}

function drawEvent(line, event) {
  const lost = event.lost ? make("s", {}, `never reached ${event.lost.toSorted().map(lane => lane < picture.servers ? lane : laneNames[lane]).join(", ")}`) : "";
  const end = endOf(event);
  const words = make("button", {
    type: "button", tabindex: -1, class: `event ${event.kind}${event === guilty ? " guilty" : event.isFact ? " fact" : ""}`, title: event.words,
    "aria-label": `${timeOf(event)}, ${laneNames[event.lane]}: ${event.words}`,
    onclick: () => choose(event),
  }, event.words, " ", end ? make("small", {}, `until ${seconds(end)}`) : "", lost);
  buttons.set(event, words);
  if (event.kind === "failure") return at(words, TIME_WIDTH, event.y);
  words.style.maxWidth = `${lanesFree(line, event.lane) * laneWidth - 20}px`;
  return at(words, laneAt(event.lane) + 9, event.y);
}

/** An arrow from each message to its effect. */
function drawArrows(svg, drawn) {
  for (const event of drawn.flatMap(line => line.events)) {
    const cause = picture.events[event.cause];
    if (!cause || !lineOf.has(cause) || cause.lane === event.lane) continue;
    const side = cause.lane < event.lane ? -1 : 1, end = laneAt(event.lane) + side * 10;
    const refused = event.is_refusal;
    const y = event.y + ROW / 2 - 1, line = {x1: laneAt(cause.lane), y1: cause.y + ROW / 2 - 1, x2: end, y2: y};
    draw("line", {...line, stroke: refused ? "var(--bad)" : color(cause.after.term), class: refused ? "way refused" : "way"}, svg);
    draw("path", {d: `M${end} ${y}l${side * 6} -3v6z`, fill: refused ? "var(--bad)" : color(cause.after.term)}, svg);
  }
}

// The selected moment.

function choose(event, isToBeSeen = false, change = undefined) {
  chosen = event;
  chosenChange = change;
  if (!lineOf.has(event)) drawStory();
  const select = selection => choose(selection.event, true, selection.change);
  const view = {whole, picture, laneNames, visible: new Set(shown.map(event => event.place)), select};
  panel.replaceChildren(...drawMoment(view, {event, change}));
  panel.scrollTop = 0;
  if (change) panel.querySelector(".changed")?.scrollIntoView({block: "nearest"});
  for (const link of report.querySelectorAll("[data-place]")) link.classList.toggle("current", +link.dataset.place === event.place);
  if (isToBeSeen) fillAround(event.y); else mark();
  if (isToBeSeen) buttons.get(event)?.scrollIntoView({block: "center"});
  remember();
}

function mark() {
  const before = story.querySelector("[aria-current]"), now = buttons.get(chosen);
  before?.removeAttribute("aria-current");
  // The tab key finds only the selected event. The arrow keys lead to the others.
  if (before) before.tabIndex = -1;
  now?.setAttribute("aria-current", "true");
  if (now) now.tabIndex = 0;
}

/** A row for each server and a column for each index, from a little before the first difference, or around `about`. */
function drawLogs(servers, about) {
  // A long term needs a wide column.
  const COLUMNS = Math.floor(275 / Math.max(24, 9 + 7 * `${Math.max(...servers.map(server => server.term))}`.length));
  const different = firstDifference(servers), last = Math.max(...servers.map(lastIndex));
  const usual = Math.max(1, Math.min(different - 2, last - COLUMNS + 1));
  const isSeen = !about || last < about || usual <= about && about < usual + COLUMNS;
  const first = isSeen ? usual : Math.max(1, Math.min(about - 5, last - COLUMNS + 1));
  const indexes = Array.from({length: Math.min(COLUMNS, last - first + 1)}, (_, n) => first + n);
  const cell = (server, index) => {
    const term = server.log[index];
    if (index <= server.snapshot) return make("td", {class: "snapshot", title: "in the snapshot"}, "▪");
    if (term === undefined) return make("td");
    const others = servers.some(other => other.snapshot < index && (other.log[index] ?? term) !== term);
    const committed = index <= server.commit;
    const box = make("span", {class: committed ? "committed" : "open", title: `index ${index}, term ${term}${committed ? ", committed" : ""}`}, `${term || "?"}`);
    box.style.setProperty("--term", color(term));
    return make("td", others ? {class: "differs"} : {}, box);
  };
  // With a service on top of Raft, the battery cannot see the applied entries.
  const tellsApplied = picture.events.some(event => event.now?.applied);
  const row = (server, number) => make("tr", {}, make("th", {scope: "row"}, `${number}`), ...indexes.map(index => cell(server, index)));
  const standing = {connected: "", cut_off: ", cut off", crashed: ", crashed"};
  const state = (server, number) => make("li", {}, `${number} ${server.role}, term ${server.term || "?"}, commit ${server.commit}${tellsApplied ? `, applied ${server.applied}` : ""}${standing[server.standing]}`);
  return make("div", {class: "logs"},
    last ? make("table", {}, make("tr", {}, make("th", {}, "index"), ...indexes.map(index => make("th", {scope: "col"}, `${index}`))), ...servers.map(row)) : "",
    make("p", {class: "legend"}, last ? "A box is an entry, its number the term; filled if its server knows that it is committed." : "All logs are empty."),
    make("ul", {}, ...servers.map(state)),
    make("p", {class: "legend"}, "Roles, logs and indexes are inferred from messages. A silent or broken server may differ."));
}

// Keys, and the address.

function step(by) {
  const place = shown.indexOf(chosen);
  const next = shown[Math.max(0, Math.min(shown.length - 1, place + by))];
  if (next) { choose(next, true); buttons.get(next)?.focus({preventScroll: true}); }
}

function remember() {
  writeAddress(form, openGroups(), chosen.place, whole.states?.indexOf(chosenChange) ?? -1);
}

function recall() {
  const {place, change} = readAddress(form);
  chosen = picture.events[place] ?? openingOf(picture.events, failure, picture.report?.trail ?? []);
  drawStory();
  choose(chosen, true, whole.states?.[change]);
}

function fit() {
  laneWidth = Math.max(100, Math.min(picture.columns ? 330 : 230, (story.clientWidth - TIME_WIDTH - 4) / lanesWide));
  storyHeight = story.clientHeight;
}

prepare(whole);
prepare(picture);
for (const event of picture.events) event.laneName = laneNames[event.lane];
for (const event of picture.events) event.isFact = event.ids !== undefined || event.section !== undefined;
document.getElementById("failure").append(...drawHeadline(picture.report));
if (picture.report) report.prepend(...drawReport(picture.report, picture.events, whole.code ?? [], event => choose(event, true)));
document.getElementById("text").textContent = picture.failure;
report.parentElement.hidden = failure.kind !== "failure" && !picture.shards;
drawEvidence();
document.getElementById("servers").append("servers ", ...laneNames.slice(0, laneCount).map((name, lane) =>
  make("label", {title: name}, make("input", {type: "checkbox", "data-lane": lane, "aria-label": name, checked: ""}), lane < picture.servers && !picture.columns ? `${lane}` : name.replace("group ", ""))));
for (const name of ["term", "index"]) form.elements[name].parentElement.hidden = !!whole.is_without_raft;
form.querySelector(".client").hidden = !picture.events.some(event => event.client !== undefined);
form.oninput = () => { redraw(); remember(); };
form.onsubmit = event => event.preventDefault();
onresize = () => { fit(); redraw(); };
onbeforeprint = () => fill(placed);
onhashchange = recall;
onkeydown = event => {
  if (event.target.matches("input:not([type=checkbox])") || event.ctrlKey || event.metaKey || event.altKey) return;
  const arrows = event.target.matches(".event") ? {ArrowDown: 1, ArrowUp: -1} : {};
  const by = {n: 1, p: -1, ...arrows}[event.key];
  if (by) { event.preventDefault(); step(by); }
  if (event.key === "f") choose(failure, true);
};
fit();
recall();
