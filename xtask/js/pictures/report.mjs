// Checks that the picture tells the story of its report: each step leads to its own event and shows its
// own values, and each quote is there.
/* global chosen, whole */

/** @import { Page } from "playwright-core" */

/**
 * @param {Page} page
 * @returns {AsyncGenerator<string>}
 */
export async function* checkReport(page) {
  const { trail = [], code = [] } = await page.evaluate(() => whole.report) ?? {};
  const opening = page.url();
  for (const [number, step] of trail.entries()) {
    if (step.event === undefined && step.section === undefined) continue;
    const link = page.locator("#report .trail > li").nth(number).locator("a");
    if (!await link.count()) {
      yield `this step has no link: ${step.words}`;
      continue;
    }
    await link.dispatchEvent("click");
    for await (const problem of checkStep(page, step)) yield `${problem}: ${step.words}`;
  }
  const quotes = await page.locator("#report .quote").allTextContents();
  for (const { place, lines } of code) {
    if (!quotes.some(quote => quote.startsWith(place) && lines.every(line => quote.includes(line)))) yield `the quote of ${place} is missing`;
  }
  await page.goto(opening);
}

/**
 * @param {Page} page
 * @param {TrailStep} step
 * @returns {AsyncGenerator<string>}
 */
async function* checkStep(page, { event: id, section, server, changes = [] }) {
  const { event, servers } = await page.evaluate(() => ({ event: whole.events[chosen.place], servers: whole.servers }));
  if (id === undefined ? event.section !== section : !event.ids?.includes(id)) yield `the link selects "${event.words}"`;
  if (event.lane !== (server ?? servers)) yield `the link selects an event in lane ${event.lane}`;
  if (!changes.length) return;

  // The rows come from the recorded states, and not from the report.
  const rows = await page.locator("#states .changed").evaluateAll(all => all.map(row => ["th", "del", "code"].map(part => row.querySelector(part)?.textContent)));
  for (const { name, before, after } of changes.filter(change => change.after !== "(absent)")) {
    const row = rows.find(([path = ""]) => path === name) ?? rows.find(([path = ""]) => name.startsWith(path) || path.startsWith(name));
    const isScalar = row?.[0] === name && /^[\w()-]+$/.test(before + after) && !/\(/.test(row[2] ?? "");
    if (!row) yield `the table does not mark ${name}`;
    else if (isScalar && (row[2] !== after || (row[1] ?? before) !== before)) yield `${name} becomes ${after}, but the table has ${row[1]} and ${row[2]}`;
  }
}
