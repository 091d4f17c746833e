// Follows the links from the class page to a report and to its picture, on the screen of a phone.
// `cargo test -p raftlab --test browser` writes the pages and runs this.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { launch } from "./browser.mjs";

const PHONE = { width: 400, height: 800 };
const STORY_HEIGHT_MIN = 500;

const [classPage, student, failedTest] = process.argv.slice(2);
assert.ok(failedTest, "usage: node xtask/js/class-page.test.mjs CLASS.html FIRST_STUDENT FAILED_TEST");

test("links lead from the class to a picture, and each page fits a phone", async t => {
  const browser = await launch();
  t.after(() => browser.close());
  const page = await browser.newPage(PHONE);
  const heading = () => page.getByRole("heading", { level: 1 }).textContent();
  const follow = link => Promise.all([page.waitForEvent("load"), link.click()]);
  const assertFits = async name => {
    const width = await page.locator("html").evaluate(html => html.scrollWidth);
    assert.ok(width <= PHONE.width, `${name} is ${width} pixels wide, but the phone has ${PHONE.width}`);
  };

  await page.goto(pathToFileURL(classPage).href);
  assert.equal(await heading(), "Results of the class");
  await assertFits("the class page");

  const isCut = heading => heading.scrollWidth > heading.clientWidth;
  for (const part of await page.locator(".part").all()) assert.ok(!await part.evaluate(isCut), await part.textContent());

  await page.locator("#causes button").first().click();
  const found = await page.locator("#count").textContent();
  assert.match(found, /^[1-9]\d* of /, "a cause selects its submissions");
  await page.getByLabel("Search").fill("nobody has this name");
  await follow(page.getByRole("link", { name: "example" }).first());
  await page.goBack();
  await page.locator("#count", { hasText: /^0 of / }).waitFor();
  await page.getByLabel("Search").clear();

  await follow(page.locator("#submissions").getByRole("link").first());
  assert.equal(await heading(), student);
  await assertFits("the report");

  const link = page.getByRole("link").first();
  assert.ok((await link.boundingBox()).y < PHONE.height, "the link to the picture is on the first screen");
  await follow(link);
  assert.equal((await heading()).split(" ")[0], failedTest);
  await assertFits("the picture");
  const height = await page.locator("#story").evaluate(story => story.clientHeight);
  assert.ok(STORY_HEIGHT_MIN <= height, `the story is ${height} pixels high, but needs ${STORY_HEIGHT_MIN}`);
});

test("the labels of the histogram fit their bars, whatever the maximum", async t => {
  const browser = await launch();
  t.after(() => browser.close());
  const html = await readFile(classPage, "utf8");
  for (const pointsMax of [20, 120, 300, 1200]) {
    const page = await browser.newPage(PHONE);
    await page.setContent(html.replace(/"points_max":[\d.]+/g, `"points_max":${pointsMax}`));
    const bars = page.locator("#histogram li");
    assert.match(await bars.last().getAttribute("title"), new RegExp(`–${pointsMax} points`));
    for (const width of [PHONE.width, 1000]) {
      await page.setViewportSize({ ...PHONE, width });
      const cut = await bars.evaluateAll(all => all.filter(bar => bar.scrollWidth > bar.clientWidth).map(bar => bar.title));
      assert.deepEqual(cut, [], `at a width of ${width} pixels`);
    }
  }
});
