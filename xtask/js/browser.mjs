// Starts headless Chromium for every browser test: $CHROMIUM, or else the `chromium` on PATH.

import { existsSync } from "node:fs";
import path from "node:path";
import { chromium } from "playwright-core";

/** @import { ConsoleMessage, ViewportSize } from "playwright-core" */

/** Starts a browser that collects the errors of its pages, including violations of a content security policy. */
export async function launch() {
  const browser = await chromium.launch({
    executablePath: findChromium(),
    args: ["--disable-background-networking", "--disable-gpu"],
    ignoreDefaultArgs: ["--hide-scrollbars"], // Scrollbars take room on a real screen.
    chromiumSandbox: process.getuid?.() !== 0, // As root, Chromium refuses to start with its sandbox.
  });
  /** @type {string[]} */
  const errors = [];
  return {
    /** @param {ViewportSize} [viewport] */
    async newPage(viewport) {
      const page = await browser.newPage({ viewport });
      page.on("pageerror", error => errors.push(error.stack || error.message));
      page.on("console", message => {
        if (message.type() === "error" && !isFailedHttpRequest(message)) errors.push(message.text());
      });
      return page;
    },

    /** Removes and returns the errors so far. The caller must report them. */
    takeErrors: () => errors.splice(0),

    /** Ends the browser, and throws if any errors are left. */
    async close() {
      await browser.close();
      if (errors.length) throw new Error(`a page has errors:\n${errors.join("\n")}`);
    },
  };
}

/** @returns {string} The full path of Chromium, because Playwright does not search PATH. */
function findChromium() {
  const name = process.env.CHROMIUM || "chromium";
  const folders = name.includes(path.sep) ? ["."] : (process.env.PATH ?? "").split(path.delimiter);
  const found = folders.map(folder => path.resolve(folder, name)).find(existsSync);
  if (!found) throw new Error(`cannot find \`${name}\`; install Chromium, or set CHROMIUM to its path`);
  return found;
}

/**
 * Whether a console message is about a failed HTTP request. Chromium logs these as errors even if
 * the page handles them, as the page of a cluster does.
 * @param {ConsoleMessage} message
 * @returns {boolean}
 */
function isFailedHttpRequest(message) {
  return message.text().startsWith("Failed to load resource") && message.location().url.startsWith("http:");
}
