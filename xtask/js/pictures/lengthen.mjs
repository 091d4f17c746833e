// Makes a long picture from a short one.

import fs from "node:fs";
import path from "node:path";

const DATA = /(?<=<script type="application\/json" id="picture">).*?(?=<\/script>)/s;

/**
 * Writes a copy of a picture in which the events repeat until there are `count`, followed by a
 * failure.
 * @param {string} file
 * @param {number} count
 * @param {string} folder
 * @returns {string} The path of the copy, in `folder`.
 */
export function lengthen(file, count, folder) {
  const original = fs.readFileSync(file, "utf8");
  if (!DATA.test(original)) throw new Error(`${file} is not a picture`);
  const html = original.replace(DATA, json => {
    const picture = JSON.parse(json);
    if (picture.events.length < 2) throw new Error(`${file} has no events to repeat`);
    const events = repeat(picture.events.slice(0, -1), count);
    const failure = { at: events[count - 1].at, lane: 0, words: "the end", kind: "failure", cause: count - 1 };
    // The repeated events have no identifiers, so no step can refer to one.
    const report = picture.report && { ...picture.report, trail: [] };
    return JSON.stringify({ ...picture, report, events: [...events, failure] }).replaceAll("<", "\\u003c");
  });
  const copy = path.join(folder, `${path.basename(file, ".html")}-${count}-events.html`);
  fs.writeFileSync(copy, html);
  return copy;
}

/**
 * @param {{at: number, cause?: number}[]} events
 * @param {number} count
 */
function repeat(events, count) {
  const duration = events[events.length - 1].at;
  return Array.from({ length: count }, (_, place) => {
    const round = Math.floor(place / events.length);
    const event = events[place % events.length];
    const cause = event.cause === undefined ? undefined : event.cause + round * events.length;
    // Drop the identifiers, which mark evidence. With repeated evidence the page would fold its
    // timeline, and then even a page that draws everything first would be fast.
    return { ...event, ids: undefined, section: undefined, cause, at: event.at + round * duration };
  });
}
