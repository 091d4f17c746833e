// Follows the links from the class page to a report and to its picture, on the screen of a phone.
// `cargo test -p grader --test browser` writes the pages and runs this.

import assert from "node:assert/strict";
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

  await follow(page.locator("tbody").getByRole("link").first());
  assert.equal(await heading(), student);
  await assertFits("the report");

  await follow(page.getByRole("link").first());
  assert.equal((await heading()).split(" ")[0], failedTest);
  await assertFits("the picture");
  const height = await page.locator("#story").evaluate(story => story.clientHeight);
  assert.ok(STORY_HEIGHT_MIN <= height, `the story is ${height} pixels high, but needs ${STORY_HEIGHT_MIN}`);
});
