// Checks a picture that is open in the browser. Each check yields a message for each problem. The
// checks use the mouse and the keyboard. They also read the page's variables, because the page
// draws only a part of a long timeline.
/* global ROW, laneNames, picture, shown, chosen, failure, whole */

import { errors } from "playwright-core";
import { checkReport } from "./report.mjs";

/** @import { Locator, Page } from "playwright-core" */
/** @import { FirstPaint } from "./first-paint.mjs" */

/**
 * @param {Page} page
 * @param {FirstPaint} firstPaint
 * @returns {AsyncGenerator<string>}
 */
export async function* findProblems(page, firstPaint) {
  yield* checkFirstScreen(page, firstPaint);
  yield* checkEvidence(page);
  yield* checkReport(page);
  yield* checkStates(page);
  yield* checkFilters(page);
  yield* checkNavigation(page);
}

/**
 * @param {Page} page
 * @param {FirstPaint} firstPaint
 */
async function* checkFirstScreen(page, { eventCount }) {
  const room = await page.evaluate(() => Math.ceil(2 * innerHeight / ROW) * laneNames.length);
  if (room < eventCount) yield `the page draws ${eventCount} events before it shows the failure, but two screens have room for ${room}`;
  if (!await isOnScreen(page.locator("h1"))) yield "the headline is not on the screen";

  for (const line of await page.locator("header p").all()) {
    if (!await isOnScreen(line)) yield `this is not on the screen: ${await line.textContent()}`;
  }
  const share = await page.locator("#story").evaluate(story => story.clientWidth * story.clientHeight / (innerWidth * innerHeight));
  if (share < 0.5) yield `the diagram has only ${Math.round(100 * share)} % of the window`;

  const opensAtFailure = await page.evaluate(() => chosen.kind === "failure");
  const opening = page.locator(opensAtFailure ? ".event.failure" : "[aria-current]").first();
  if (!await isOnScreen(opening)) yield "the failure or its evidence is not on the screen";

  const hasStory = await page.evaluate(() => 1 < picture.events.length);
  if (hasStory && await page.locator(".event").count() < 2) yield "nothing but the failure is shown";
}

/** @param {Page} page */
async function* checkEvidence(page) {
  const parts = await page.evaluate(() => [
    { name: "threads in the graph", selector: ".threads li", expected: picture.threads?.length },
    { name: "operations that fit nowhere", selector: ".history .nowhere", expected: picture.history ? 1 : 0 },
    { name: "earlier violations", selector: "#report > details:has(.facts)", expected: picture.report?.earlier?.filter(it => it.facts?.length).length },
    { name: "groups that can be opened", selector: ".opens", expected: picture.columns?.length },
    { name: "steps of the shard's path", selector: ".shards li", expected: picture.shards?.path?.steps.length },
  ]);
  for (const { name, selector, expected = 0 } of parts) {
    const count = await page.locator(selector).count();
    if (count !== expected) yield `${name}: the page shows ${count}, not ${expected}`;
  }
}

/** @param {Page} page */
async function* checkStates(page) {
  const hasStates = await page.evaluate(() => !!whole.states?.length);
  if (hasStates !== await page.locator("#states").isVisible()) yield "the page does not show the states that it has";
  if (!hasStates) return;
  if (await page.locator("#moment .logs").first().isVisible()) yield "the inferred logs are not folded away";

  const field = page.locator("#states th button").first();
  if (!await field.count()) return;
  const name = await field.innerText();
  const time = (await field.getAttribute("title"))?.match(/\d+\.\d+ s/)?.[0] ?? "no time";
  const opening = page.url();
  await field.click();
  // A long value can be higher than the panel, so this looks at the name, which is in its first line.
  if (!await isOnScreen(page.locator("#states .changed th button").first())) yield `after a click on ${name}, its change is out of sight`;
  await page.reload();
  if (!(await page.locator("#moment h2").first().innerText()).includes(time)) yield `a click on ${name} and a reload do not lead to ${time}`;
  const changed = await page.locator("#states .changed th").allInnerTexts();
  if (!changed.includes(name)) yield `a click on ${name} highlights only: ${changed.join(", ")}`;
  await page.goto(opening);
}

/** @param {Page} page */
async function* checkFilters(page) {
  const form = page.locator("#filters");
  const events = await filteredEvents(page);
  const countShown = () => page.evaluate(() => shown.length);
  const usualCount = await countShown();

  /** @type {(name: string, matches: (event: PictureEvent) => boolean) => AsyncGenerator<string>} */
  const showsOnly = async function* (name, matches) {
    const stray = (await filteredEvents(page)).find(event => !matches(event));
    if (stray) yield `${name}: the filter does not hide "${stray.words}"`;
  };
  /** @type {(name: string, expected: number) => AsyncGenerator<string>} */
  const showsCount = async function* (name, expected) {
    const count = await countShown();
    if (count !== expected) yield `${name}: the page shows ${count} events, not ${expected}`;
  };

  const height = async () => Math.round((await page.locator("#story [aria-current]").boundingBox())?.y ?? NaN);
  await form.getByLabel("every message").check();
  if (!await isOnScreen(page.locator("#story [aria-current]"))) yield `every message: the selected event has moved to ${await height()}`;
  yield* showsCount("every message", await page.evaluate(() => picture.events.length));
  await form.getByLabel("every message").uncheck();
  yield* showsCount("every message, undone", usualCount);
  if (!events.length) return;

  const { lane } = events[0];
  const server = form.locator(`[data-lane="${lane}"]`);
  await server.uncheck();
  yield* showsOnly("servers", event => event.lane !== lane);
  await server.check();
  yield* showsCount("servers, undone", usualCount);

  for (const { label, value, matches } of textFilters(events, await page.evaluate(() => !picture.is_without_raft))) {
    const field = form.getByLabel(label, { exact: true });
    await field.fill(String(value));
    yield* showsOnly(label, matches);
    await field.clear();
    yield* showsCount(`${label}, undone`, usualCount);
  }
}

/**
 * A value to enter into each text field that applies to these events.
 * @param {PictureEvent[]} events
 * @param {boolean} hasRaft Without Raft, the page hides the fields for term and log index.
 * @returns {Generator<{label: string, value: string | number, matches: (event: PictureEvent) => boolean}>}
 */
function* textFilters(events, hasRaft) {
  const { words } = events[0];
  yield { label: "search", value: words, matches: event => event.words.includes(words) };

  const client = events.find(event => event.client !== undefined)?.client;
  if (client !== undefined) yield { label: "client", value: client, matches: event => event.client === client };
  if (!hasRaft) return;

  const term = events.map(event => event.after.term).find(Boolean);
  if (term) yield { label: "term", value: term, matches: event => event.after.term === term };

  const entry = events.map(event => event.index?.[0]).find(Boolean);
  if (entry) yield { label: "log index", value: entry, matches: ({ index }) => !!index && index[0] <= entry && entry <= index[1] };
}

/** @param {Page} page */
async function* checkNavigation(page) {
  const selection = () => page.evaluate(() => ({ place: chosen.place, kind: chosen.kind, link: location.href }));
  await page.locator("#count").click(); // The page ignores keys while a text field has the focus.
  const opening = await selection();

  await page.keyboard.press("p");
  const previous = await selection();
  if (previous.place === opening.place && await page.evaluate(() => 1 < shown.length)) yield "key p chooses nothing";

  await page.keyboard.press("f");
  if (await page.evaluate(() => chosen !== failure)) yield "key f does not lead to the failure";

  await page.goto(previous.link);
  try {
    await page.waitForFunction(place => chosen.place === place, previous.place);
  } catch (error) {
    if (!(error instanceof errors.TimeoutError)) throw error;
    yield "the address does not lead back to its moment";
  }
}

/**
 * The events that pass the filters, without those that no filter hides.
 * @param {Page} page
 * @returns {Promise<PictureEvent[]>}
 */
async function filteredEvents(page) {
  // Playwright transfers one string much faster than thousands of objects.
  return JSON.parse(await page.evaluate(() => JSON.stringify(shown.filter(event => event.kind !== "failure" && !event.isFact && event !== chosen))));
}

/**
 * @param {Locator} locator
 * @returns {Promise<boolean>}
 */
async function isOnScreen(locator) {
  return await locator.isVisible() && locator.evaluate(element => {
    const { top, bottom } = element.getBoundingClientRect();
    return 0 <= top && bottom <= innerHeight;
  });
}
