// The live page of a cluster.
/* global document, fetch, location, setTimeout, AbortController, AbortSignal,
   HTMLButtonElement, HTMLElement, HTMLFormElement, HTMLInputElement, HTMLSelectElement, HTMLTemplateElement, Option */

import { colour, fill, find, joined, make, write } from "./dom.mjs";
import { showLogs } from "./logs.mjs";
import { showOperations } from "./operations.mjs";
import { roleOf } from "./roles.mjs";

const REFRESH_MILLIS = 200;
/** The cluster itself waits up to 2 s for its servers. */
const TIMEOUT_MILLIS = 3000;
/** A browser opens only six connections to one address, and the refresh needs one of them. */
const WAITING_MAX = 4;
/** The most characters of a key or a value that the line of an answer repeats. */
const ECHO_MAX = 40;

const cards = find(document, "#servers", HTMLElement);
const form = find(document, "#operation", HTMLFormElement);
const chosenServer = find(form, "#server", HTMLSelectElement);
const keyField = find(form, "#key", HTMLInputElement);
const valueField = find(form, "#value", HTMLInputElement);
const answer = find(document, "#answer", HTMLElement);

/**
 * The requests without an answer, oldest first.
 * @type {Set<AbortController>}
 */
const waiting = new Set();
/**
 * The cluster that the page shows.
 * @type {number | undefined}
 */
let cluster;

/**
 * Sends a request, and shows its answer, unless a later request has taken its place.
 * @param {string[]} label
 * @param {string} method
 * @param {string} path
 * @param {string} [body]
 */
async function send(label, method, path, body) {
  const line = make("span", "", "waiting …");
  answer.replaceChildren(...joined(label), " → ", line);
  // The clerk of an abandoned request goes on, and the table of operations shows its result.
  const [oldest] = waiting;
  if (waiting.size >= WAITING_MAX && waiting.delete(oldest)) oldest.abort();
  const request = new AbortController();
  waiting.add(request);
  let outcome;
  try {
    const response = await fetch(path, { method, body, signal: request.signal });
    const text = await response.text();
    if (!response.ok) outcome = `${text.trim()} (${response.status})`;
    else outcome = method === "GET" ? `"${text}"` : "done";
  } catch {
    outcome = "outcome unknown: the cluster does not answer";
  }
  waiting.delete(request);
  line.textContent = outcome;
}

/**
 * @param {string} text
 * @returns {string}
 */
function quoted(text) {
  const symbols = [...text];
  return `"${symbols.slice(0, ECHO_MAX).join("")}${symbols.length > ECHO_MAX ? "..." : ""}"`;
}

/**
 * @param {number} number
 * @returns {Element}
 */
function addCard(number) {
  const copy = document.importNode(find(document, "#card", HTMLTemplateElement).content, true);
  const card = find(copy, "section", HTMLElement);
  write(card, "h2", `Server ${number}`);
  card.setAttribute("aria-label", `Server ${number}`);
  for (const button of card.querySelectorAll("button")) {
    const label = `${button.textContent?.toLowerCase()} server ${number}`;
    button.addEventListener("click", click => {
      // The second click of a double click may hit the button that has replaced this one.
      if (click.detail < 2) send([label], "POST", `servers/${number}/${button.value}`);
    });
  }
  cards.append(card);
  chosenServer.add(new Option(`server ${number}`, String(number)));
  return card;
}

/**
 * The servers on the same side of all splits as `server`, which is one of them.
 * @param {Server} server
 * @param {Server[]} servers
 * @returns {number[]}
 */
function sideOf(server, servers) {
  return [...servers.keys()].filter(other => !server.apart.includes(other));
}

/**
 * @param {Server} server
 * @param {number} number
 * @param {Server[]} servers
 */
function show(server, number, servers) {
  const card = cards.children[number] ?? addCard(number);
  const role = roleOf(server, servers);
  card.classList.toggle("leader", role === "leader");
  card.classList.toggle("stale-leader", role === "stale leader");
  card.classList.toggle("down", role === "down");
  card.classList.toggle("candidate", role === "candidate");
  card.classList.toggle("cut-off", server.is_cut_off);
  card.classList.toggle("split", server.apart.length > 0);
  write(card, ".side", server.apart.length === 0 ? "" : `side of ${sideOf(server, servers).join(", ")}`);
  write(card, ".role", server.is_cut_off ? `${role}, cut off` : role);
  write(card, ".term", `term ${server.status?.term ?? "?"}`);
  write(card, ".place", `127.0.0.1:${server.port}` + (server.process === null ? "" : `, pid ${server.process}`));
  find(card, ".side", HTMLElement).className = `side ${colour(sideOf(server, servers)[0])}`;
  write(card, "pre", server.last_words ?? server.status?.warnings.join("\n") ?? "");
  const variables = Object.entries(server.inside?.variables ?? {});
  fill(find(card, ".variables", HTMLElement), variables.map(([name, value]) => make("li", "", `${name} = ${value}`)));
  find(card, "[value=kill]", HTMLButtonElement).disabled = server.process === null;
  find(card, "[value=cut-off]", HTMLButtonElement).hidden = server.is_cut_off;
  find(card, "[value=reconnect]", HTMLButtonElement).hidden = !server.is_cut_off;
}

/**
 * @param {Server[]} servers
 * @returns {string}
 */
function summary(servers) {
  const sentences = (/** @type {string} */ role, /** @type {string} */ verb) => servers.flatMap((server, number) =>
    roleOf(server, servers) === role ? [`Server ${number} ${verb} term ${server.status?.term}.`] : []);
  const claims = [...sentences("leader", "leads"), ...sentences("stale leader", "is a stale leader of")];
  const isConnected = (/** @type {number} */ number) => servers[number].process !== null && !servers[number].is_cut_off;
  const connected = Math.max(...servers.map(server => sideOf(server, servers).filter(isConnected).length));
  const hasMajority = servers.length === 1 ? servers[0].process !== null : servers.length < 2 * connected;
  return (claims.join(" ") || "No server leads.") + (hasMajority ? "" : " No majority is running and connected.");
}

async function refresh() {
  try {
    /** @type {Server[]} */
    const servers = await (await fetch("servers", { signal: AbortSignal.timeout(TIMEOUT_MILLIS) })).json();
    cluster ??= servers[0].cluster;
    if (cluster !== servers[0].cluster) return location.reload();
    servers.forEach(show);
    showLogs(find(document, "#logs tbody", HTMLElement), servers);
    showOperations(find(document, "#operations tbody", HTMLElement), servers);
    write(document, "#summary", summary(servers));
    find(document, "main", HTMLElement).classList.remove("stale");
  } catch {
    write(document, "#summary", "The cluster does not answer. Is ./grade.sh cluster still running?");
    find(document, "main", HTMLElement).classList.add("stale");
  }
  setTimeout(refresh, REFRESH_MILLIS);
}

form.addEventListener("submit", event => {
  event.preventDefault();
  const button = event.submitter;
  if (!(button instanceof HTMLButtonElement)) return;
  const [server, key] = [chosenServer.value, keyField.value];
  const value = button.value === "GET" ? undefined : valueField.value;
  const texts = (value === undefined ? [key] : [key, value]).map(quoted);
  send([`${button.textContent?.toLowerCase()}`, ...texts, `at server ${server}`], button.value, `servers/${server}/kv?${encodeURIComponent(key)}`, value);
});

find(document, "#split", HTMLButtonElement).addEventListener("click", () => {
  const boxes = [...cards.children].map(card => find(card, "input", HTMLInputElement));
  const side = boxes.flatMap((box, number) => box.checked ? [number] : []).join(", ");
  boxes.forEach(box => box.checked = false);
  send([`split ${side || "no server"} from the rest`], "POST", "split", side);
});

find(document, "#heal", HTMLButtonElement).addEventListener("click", () => send(["heal the network"], "POST", "heal"));

// In this field, Enter means Put. By default it would press the first button, Get, which ignores
// the value.
valueField.addEventListener("keydown", event => {
  if (event.key !== "Enter" || event.isComposing) return;
  event.preventDefault();
  form.requestSubmit(find(form, "#put", HTMLButtonElement));
});

refresh();
