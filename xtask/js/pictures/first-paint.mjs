// Measures when a picture first shows its failure, and how many events it has drawn by then.

import { pathToFileURL } from "node:url";

/** @typedef {{afterMs: number, eventCount: number}} FirstPaint */

/**
 * @param {import("playwright-core").Page} page It must have `watchFirstPaint` as an init script.
 * @param {string} file
 * @returns {Promise<FirstPaint>}
 */
export async function openPicture(page, file) {
  await page.goto("about:blank"); // Unloading the previous picture must not count.
  await page.goto(pathToFileURL(file).href);
  return page.evaluate(() => window.firstPaint);
}

/** Runs in the page, before the page's own script. */
export function watchFirstPaint() {
  const TIMEOUT_MS = 30_000;
  window.firstPaint = new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error(`the page shows no failure after ${TIMEOUT_MS} ms`)), TIMEOUT_MS);
    new MutationObserver((_, observer) => {
      if (!document.querySelector(".event.failure, [aria-current]")) return;
      observer.disconnect();
      requestAnimationFrame(() => {
        const eventCount = document.querySelectorAll(".event").length;
        // A message from an animation frame arrives after that frame is painted.
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = () => resolve({ afterMs: performance.now(), eventCount });
        port2.postMessage(null);
      });
    }).observe(document, { childList: true, subtree: true });
  });
}
