// Opens pictures of failures in Chromium, and uses them as a student would. `cargo xtask pictures` runs this.

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { launch } from "./browser.mjs";
import { findProblems } from "./pictures/checks.mjs";
import { openPicture, watchFirstPaint } from "./pictures/first-paint.mjs";
import { lengthen } from "./pictures/lengthen.mjs";

const USAGE = `usage: node xtask/js/pictures.mjs [--shots FOLDER] [--events COUNT] PAGE.html...
  --shots FOLDER  write a screenshot of each page
  --events COUNT  open each page with this many events, to measure how long that takes`;
/** The room for a page in a window of 1366 by 768 pixels. */
const LAPTOP = { width: 1366, height: 650 };

/** @returns {{files: string[], shots?: string, eventCount?: number}} */
function readArguments() {
  try {
    const { values: { shots, events }, positionals: files } = parseArgs({
      options: { shots: { type: "string" }, events: { type: "string" } },
      allowPositionals: true,
    });
    if (!files.length) throw new Error("name at least one page");
    for (const file of files) fs.accessSync(file);
    if (events === undefined) return { files, shots };
    if (!/^[1-9]\d*$/.test(events)) throw new Error(`--events must be a positive integer, not \`${events}\``);
    return { files, shots, eventCount: Number(events) };
  } catch (error) {
    console.error(`${error}\n${USAGE}`);
    process.exit(2);
  }
}

/**
 * @param {import("playwright-core").Page} page
 * @param {string} file
 * @param {string} [shots] The folder for the screenshot.
 * @returns {Promise<{summary: string, problems: string[]}>}
 */
async function testPicture(page, file, shots) {
  let summary = `${path.basename(file)}  ${Math.round(fs.statSync(file).size / 1000)} kB`;
  const problems = [];
  try {
    const firstPaint = await openPicture(page, file);
    summary += `, shows the failure after ${Math.round(firstPaint.afterMs)} ms`;
    if (shots) await page.screenshot({ path: path.join(shots, `${path.basename(file, ".html")}.png`) });
    for await (const problem of findProblems(page, firstPaint)) problems.push(problem);
  } catch (error) {
    problems.push(String(error));
  }
  return { summary, problems };
}

const { files, shots, eventCount } = readArguments();
const browser = await launch();
const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "pictures-"));
try {
  const page = await browser.newPage(LAPTOP);
  await page.addInitScript(watchFirstPaint);
  // Warm up: the first load waits for the browser to start, so it is not measured. The loop loads
  // this page again, and reports its errors.
  await openPicture(page, files[0]).catch(() => {});
  browser.takeErrors();

  for (const file of files) {
    const { summary, problems } = await testPicture(page, eventCount ? lengthen(file, eventCount, scratch) : file, shots);
    problems.push(...browser.takeErrors());
    console.log(`${problems.length ? "FAIL" : "ok  "} ${summary}`);
    for (const problem of problems) console.log(problem.replace(/^/gm, "     "));
    if (problems.length) process.exitCode = 1;
  }
} finally {
  fs.rmSync(scratch, { recursive: true });
  await browser.close();
}
