// The table of the logs: a row for each server, and a column for each index.

import { colour, fill, joined, make } from "./dom.mjs";

const COLUMNS = 7;

/**
 * The last index that a row shows as part of its snapshot, and not as an entry.
 * @param {Log} log
 * @returns {number}
 */
function foldedUpTo(log) {
  const covered = log.snapshot?.index_max ?? 0;
  return Math.min(covered, log.commit_index ?? covered);
}

/**
 * Chooses the indexes that get a column: for each log its last index, its commit index, the index
 * after that, and any overwritten index. The newest entries fill the remaining columns.
 * @param {Log[]} logs
 * @returns {number[]}
 */
function chooseIndexes(logs) {
  const [chosen, all] = [new Set(/** @type {number[]} */ ([])), /** @type {number[]} */ ([])];
  for (const log of logs) {
    const indexes = Object.keys(log.entries).map(Number).filter(index => foldedUpTo(log) < index);
    const commit = log.commit_index ?? 0;
    const wanted = [indexes.at(-1), commit, commit + 1, log.overwritten?.index];
    indexes.filter(index => wanted.includes(index)).forEach(index => chosen.add(index));
    all.push(...indexes);
  }
  // A crossed-out entry is drawn next to its replacement, so it takes the room of another column.
  const widened = new Set(logs.flatMap(log => log.overwritten?.index ?? []));
  for (const index of all.sort((one, other) => other - one)) {
    if (chosen.size + widened.size < COLUMNS) chosen.add(index);
  }
  return [...chosen].sort((one, other) => one - other);
}

/**
 * @param {Entry} entry
 * @param {string} className
 * @param {string} state
 * @returns {HTMLElement}
 */
function box(entry, className, state) {
  const command = entry.command ?? ["?"];
  const element = make("div", `${className} ${colour(entry.term)}`,
    make("b", "", `term ${entry.term}`), make("span", "", ...joined(command)));
  element.title = `${command.join(" ")}, of term ${entry.term}: ${state}`;
  return element;
}

/**
 * @param {NonNullable<Log["overwritten"]>} overwritten
 * @returns {HTMLElement}
 */
function crossedOut({ entry, later_count }) {
  const element = box(entry, "overwritten", "overwritten");
  if (later_count > 0) element.append(make("small", "", `and ${later_count} more`));
  return element;
}

/**
 * @param {Log} log
 * @param {number} index
 * @returns {HTMLElement}
 */
function cell(log, index) {
  const element = make("td", index === log.commit_index ? "commit" : "");
  if (index <= foldedUpTo(log)) return element;
  const entry = log.entries[index];
  const isCommitted = index <= (log.commit_index ?? 0);
  if (entry && isCommitted) element.append(box(entry, "entry committed", "committed"));
  else if (entry) element.append(box(entry, "entry open", "not known here to be committed"));
  if (log.overwritten?.index === index) element.append(crossedOut(log.overwritten));
  return element;
}

/**
 * @param {Log} log
 * @returns {HTMLElement}
 */
function snapshotCell(log) {
  const { snapshot, overwritten } = log;
  if (!snapshot) return make("td", "");
  const covers = snapshot.index_max === null ? "" : `index ≤ ${snapshot.index_max}`;
  const size = snapshot.bytes < 10_000 ? `${snapshot.bytes} B` : `${Math.round(snapshot.bytes / 1000)} kB`;
  const lines = [make("b", "", `snapshot, ${size}`), make("span", "", covers)];
  const old = overwritten && overwritten.index <= foldedUpTo(log) ? [crossedOut(overwritten)] : [];
  return make("td", "", make("div", "snapshot", ...lines), ...old);
}

/**
 * @param {HTMLElement} table
 * @param {Server[]} servers
 */
export function showLogs(table, servers) {
  /** @type {Log} */
  const unknown = { entries: {}, overwritten: null, commit_index: null, snapshot: null, candidate_term: null };
  const logs = servers.map(server => server.inside?.log ?? unknown);
  const indexes = chooseIndexes(logs);
  const headings = indexes.map((index, place) =>
    make("th", "", (indexes[place - 1] ?? 0) + 1 === index ? `${index}` : `… ${index}`));
  const rows = logs.map((log, number) => make("tr", servers[number].process === null ? "stale" : "",
    make("th", "", `Server ${number}`, make("span", "", `commit index ${log.commit_index ?? "?"}`)),
    snapshotCell(log),
    ...indexes.map(index => cell(log, index))));
  const widened = new Set(logs.flatMap(log => log.overwritten?.index ?? []));
  table.style.setProperty("--columns", `${indexes.length + widened.size}`);
  const width = table.scrollWidth;
  fill(table, [make("tr", "", make("th", "", "Log index"), make("th", ""), ...headings), ...rows]);
  if (table.scrollWidth !== width) table.closest(".wide")?.scrollTo({ left: table.scrollWidth });
}
