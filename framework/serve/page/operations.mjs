// The table of the clerks' operations, from any client. One that is under way may still take effect.

import { fill, joined, make } from "./dom.mjs";

const ENDED_MAX = 6;

/** @typedef {Operation & {server: number, process: number}} Row */

/**
 * The operations. The page keeps them, because a server forgets its operations when
 * it restarts.
 * @type {Map<string, Row>}
 */
const rows = new Map();

/** @param {Server[]} servers */
function update(servers) {
  const listed = new Set();
  servers.forEach(({ process, inside }, server) => {
    if (process === null) return;
    for (const operation of inside?.operations ?? []) {
      const key = `${process} ${operation.number}`;
      listed.add(key);
      rows.set(key, { ...operation, server, process });
    }
  });
  for (const [key, row] of rows) {
    if (listed.has(key) || row.result !== null) continue;
    if (servers[row.server].process === row.process) rows.delete(key);
    else rows.set(key, { ...row, at_us: Date.now() * 1000, result: "outcome unknown: its server has ended" });
  }
}

/**
 * @param {Element} table
 * @param {Server[]} servers
 */
export function showOperations(table, servers) {
  update(servers);
  const newestFirst = [...rows].sort(([, one], [, other]) => other.at_us - one.at_us);
  const underWay = newestFirst.filter(([, row]) => row.result === null);
  const ended = newestFirst.filter(([, row]) => row.result !== null);
  for (const [key] of ended.splice(ENDED_MAX)) rows.delete(key);
  fill(table, [...underWay, ...ended].map(([, row]) => make("tr", row.result === null ? "under-way" : "",
    make("td", "", `server ${row.server}`),
    make("td", "", ...joined(row.words)),
    make("td", "time", row.millis < 1000 ? `${row.millis} ms` : `${(row.millis / 1000).toFixed(1)} s`),
    make("td", "", row.result ?? "under way: its clerk is still trying"))));
}
