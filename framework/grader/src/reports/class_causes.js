"use strict";
// Lists the causes of the class's failures, and filters the submissions by a cause or by a text.
/* global make, counted, number */
/* exported showCauses */

/**
 * @typedef {object} ClassCause
 * @property {string | null} rule
 * @property {string} text The rule, or else the symptom.
 * @property {string[]} symptoms
 * @property {string[]} submissions
 * @property {number} proven_count The number of submissions whose runs prove the rule.
 * @property {number} points
 */
/** @typedef {{submission: {name: string, status: string, roster: string[]}, row: HTMLElement}} ClassRow */

/**
 * @param {string} id
 * @returns {HTMLElement}
 */
function part(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/**
 * The text that finds the submissions of a cause.
 * @param {ClassCause} cause
 * @returns {string}
 */
function nameOfCause({ rule, text }) {
  return rule ?? text;
}

/**
 * @param {ClassCause} cause
 * @param {() => void} select
 * @returns {HTMLElement}
 */
function causeRow(cause, select) {
  const { rule, text, symptoms, submissions, proven_count: provenCount, points } = cause;
  const button = make("button", { type: "button", title: "show these submissions", onclick: select }, nameOfCause(cause));
  const details = make("div", { className: "symptoms" }, `seen as: ${symptoms.join("; ")}`);
  const likelyCount = submissions.length - provenCount;
  const count = `${submissions.length}${rule && likelyCount > 0 ? ` (${likelyCount} unproven)` : ""}`;
  const example = make("a", { href: `./${encodeURIComponent(submissions[0])}/report.html` }, "example");
  return make(
    "tr",
    {},
    make("td", {}, button, ...(rule ? [` ${text}`, details] : [])),
    ...[count, number(points)].map((figure) => make("td", { className: "number" }, figure)),
    make("td", {}, example),
  );
}

/**
 * @param {ClassCause[]} causes
 * @param {ClassRow[]} rows
 */
function showCauses(causes, rows) {
  const box = /** @type {HTMLInputElement} */ (part("search"));
  const search = () => {
    const wanted = box.value.trim().toLowerCase();
    const cause = causes.find((it) => nameOfCause(it).toLowerCase() === wanted);
    for (const { submission: { name, status, roster }, row } of rows) {
      const hasText = [name, status, ...roster].join("\n").toLowerCase().includes(wanted);
      row.hidden = !(cause ? cause.submissions.includes(name) : hasText);
    }
    const shownCount = rows.filter(({ row }) => !row.hidden).length;
    part("count").textContent = wanted ? `${shownCount} of ${counted(rows.length, "submission")}` : "";
  };
  box.addEventListener("input", search);
  // After Back, the browser puts the old text into the box without an `input` event.
  window.addEventListener("pageshow", () => setTimeout(search));

  if (causes.length === 0) return part("causes").append("No run failed.");
  const lines = causes.map((cause) => causeRow(cause, () => {
    box.value = nameOfCause(cause);
    search();
  }));
  const head = ["cause", "submissions", "points lost", ""].map((title, at) =>
    make("th", { scope: "col", className: at === 0 ? "" : "number" }, title),
  );
  part("causes").append(make("table", {}, make("thead", {}, make("tr", {}, ...head)), make("tbody", {}, ...lines)));
}
