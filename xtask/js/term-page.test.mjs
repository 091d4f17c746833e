// Checks the class page of a whole semester (a "term"), on the screen of a laptop.
// `cargo test -p raftlab --test browser` writes the page and runs this.

import assert from "node:assert/strict";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { launch } from "./browser.mjs";

const LAPTOP = { width: 1280, height: 720 };

const [classPage] = process.argv.slice(2);
assert.ok(classPage, "usage: node xtask/js/term-page.test.mjs CLASS.html");

test("the tests are on the screen, and an excused student has a maximum of her own", async t => {
  const browser = await launch();
  t.after(() => browser.close());
  const page = await browser.newPage(LAPTOP);
  await page.goto(pathToFileURL(classPage).href);

  const { x, width } = await page.locator("th.test").last().boundingBox();
  assert.ok(x + width <= LAPTOP.width, `the last test ends at ${x + width} pixels`);
  assert.deepEqual(await page.locator("td.points").allTextContents(), ["10 of 10 (decided)", "0", "18 (late)", "0"]);
  assert.match(await page.locator("#summary").textContent(), /12\.67 of 20 points on average/);
  assert.equal(await page.locator("#histogram li").last().getAttribute("title"), "18–20 points: 2 submissions");
});
