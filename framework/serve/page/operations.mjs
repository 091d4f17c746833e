// The table of the clerks' operations, from any client. One that is under way may still take effect.

import { fill, make } from "./dom.mjs";

const ENDED_MAX = 6;

/** @typedef {Operation & {server: number, process: number}} Row */

/**
 * The operations, oldest first. The page keeps them, because a server forgets its operations when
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
      // Insert an operation again when it ends, so that it moves to the top of the table.
      if (rows.get(key)?.result !== operation.result) rows.delete(key);
      rows.set(key, { ...operation, server, process });
    }
  });
  const kept = new Set([...rows.keys()].slice(-ENDED_MAX));
  for (const [key, row] of rows) {
    if (listed.has(key)) continue;
    if (row.result === null && servers[row.server]?.process !== row.process) {
      rows.delete(key);
      kept.add(key);
      rows.set(key, { ...row, result: "outcome unknown: its server has ended" });
    } else if (row.result === null || !kept.has(key)) {
      rows.delete(key);
    }
  }
}

/**
 * @param {Element} table
 * @param {Server[]} servers
 */
export function showOperations(table, servers) {
  update(servers);
  const newestFirst = [...rows.values()].reverse();
  const underWay = newestFirst.filter(row => row.result === null);
  const ended = newestFirst.filter(row => row.result !== null).slice(0, ENDED_MAX);
  fill(table, [...underWay, ...ended].map(row => make("tr", row.result === null ? "under-way" : "",
    make("td", "", `server ${row.server}`),
    make("td", "", row.words),
    make("td", "time", row.millis < 1000 ? `${row.millis} ms` : `${(row.millis / 1000).toFixed(1)} s`),
    make("td", "", row.result ?? "under way: its clerk is still trying"))));
}
