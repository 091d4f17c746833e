// Shows who votes at the selected moment, if the voters can change.
/* global make */

/** @typedef {{voters?: string, is_spare?: boolean}} Voting */

/**
 * A row for each server: its name, whether it votes, and the set of voters that it last reported.
 * @param {Voting[]} servers
 * @returns {string[][]}
 */
function votingRows(servers) {
  return servers.flatMap(({voters, is_spare}, number) => voters ? [[`server ${number}`, is_spare ? "non-voter" : "voter", voters]] : []);
}

/**
 * @param {Voting[]} servers
 * @returns {HTMLElement | string}
 */
function drawVoters(servers) {
  const rows = votingRows(servers).map(([name, ...cells]) =>
    make("tr", {}, make("th", {scope: "row"}, name), ...cells.map(cell => make("td", {}, cell))));
  if (!rows.length) return "";
  return make("section", {}, make("h2", {}, "Voters"), make("table", {class: "watched"}, ...rows),
    make("p", {class: "legend"}, "The latest configuration that any server has applied decides who votes, and a non-voter has a hollow lane. Each set is that server's own last answer."));
}

if (typeof module !== "undefined") module.exports = {votingRows, drawVoters};
