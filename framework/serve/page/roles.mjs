// The role of each server. A leader that is cut off does not know of its successor, but the page does.

/**
 * For each process, the term in which it was found to be a stale leader. It stays stale even if its
 * successor is killed.
 * @type {Map<number, number>}
 */
const staleTerms = new Map();

/**
 * Whether this server shows that a term after `term` has had a leader. A higher term alone does not:
 * a candidate that is cut off raises its term, and deposes nobody.
 * @param {Server} server
 * @param {number} term
 * @returns {boolean}
 */
function showsLeaderAfter({ status, inside }, term) {
  if (status?.role === "leader" && term < status.term) return true;
  return Object.values(inside?.log.entries ?? {}).some(entry => entry && term < entry.term);
}

/**
 * @param {Server} server
 * @param {Server[]} servers
 * @returns {string}
 */
export function roleOf({ process, status, inside }, servers) {
  if (process === null) return "down";
  if (status === null) return "no answer";
  if (status.role !== "leader") return inside?.log.candidate_term === status.term ? "candidate" : "follower";
  if (servers.some(other => showsLeaderAfter(other, status.term))) staleTerms.set(process, status.term);
  return staleTerms.get(process) === status.term ? "stale leader" : "leader";
}
