// Uses the page of a cluster in Chromium, as a lecturer would. `cargo xtask release serve` runs this.
// With SCREENSHOTS=FOLDER, it saves screenshots, among them those of docs/real-cluster.md.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import http from "node:http";
import readline from "node:readline";
import { test } from "node:test";
import { launch } from "./browser.mjs";

async function pageAddress(cluster) {
  for await (const line of readline.createInterface(cluster.stdout)) {
    if (line.startsWith("page ")) return line.split(/ +/)[1];
  }
  throw new Error("the cluster has printed no address");
}

function start(t, size, port) {
  const cluster = spawn("./grade.sh", ["cluster", `${size}`, "--http", `${port}`, "--timeout", "2"], { stdio: ["ignore", "pipe", "inherit"] });
  t.after(() => cluster.kill("SIGCONT") && cluster.kill());
  return cluster;
}

/**
 * How an element is drawn. The page replaces a row that changes, and a replaced element has no layout,
 * so this finds the element again if that happens before it is measured.
 * @param {import("playwright-core").Locator} locator
 */
async function drawn(locator) {
  const layout = await locator.evaluate(it => it.isConnected && {
    left: it.getBoundingClientRect().left, isWhole: it.scrollWidth <= it.clientWidth, text: it.innerText,
  });
  return layout || drawn(locator);
}

const PROJECTOR = { width: 1280, height: 720 };

/**
 * Starts a cluster, and opens its page in a window the size of a projector's screen.
 * @param {import("node:test").TestContext} t
 * @param {number} size
 */
async function open(t, size) {
  const cluster = start(t, size, 0);
  const address = await pageAddress(cluster);
  const browser = await launch();
  t.after(() => browser.close());
  const page = await browser.newPage(PROJECTOR);
  await page.goto(address);

  const card = number => page.getByRole("region", { name: `Server ${number}` });
  const press = (number, name) => card(number).getByRole("button", { name }).click();
  const shows = (number, text) => card(number).locator(".role", { hasText: text }).waitFor();
  const leader = async () => (await page.locator(".leader:not(.cut-off) h2").first().textContent()).slice(-1);
  const operate = async (server, name, key, value = "") => {
    await page.locator("#server").selectOption(server);
    await page.getByLabel("Key").fill(key);
    await page.getByLabel("Value").fill(value);
    await page.getByRole("button", { name }).click();
    return (await page.locator("#answer", { hasNotText: "waiting" }).textContent()).split(" → ")[1];
  };
  // Retries an operation while its outcome is unknown. On a busy machine, an election can outlast a
  // request's timeout.
  const insist = async (...operation) => {
    const outcome = await operate(...operation);
    return outcome.startsWith("outcome unknown") ? insist(...operation) : outcome;
  };
  const checkFit = async name => {
    if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/cluster-${name}.png` });
    const needed = await page.locator("html").evaluate(it => ({ width: it.scrollWidth, height: it.scrollHeight }));
    assert.deepEqual(needed, PROJECTOR, `${name}: the page needs no scrolling`);
    const hiddenWidth = await page.locator(".wide").evaluate(it => it.scrollWidth - it.clientWidth);
    assert.equal(hiddenWidth, 0, `${name}: neither do the logs`);
  };
  return { cluster, address, browser, page, card, press, shows, leader, operate, insist, checkFit };
}

test("five servers fit a projector, with snapshots, a split and a long answer", { timeout: 180_000 }, async t => {
  const { page, card, press, shows, leader, operate, insist, checkFit } = await open(t, 5);
  for (const key of ["a", "b"]) await insist("0", "Put", key, "v".repeat(40_000));
  for (const key of "cdefghij") await insist("0", "Append", key, "a value that is longer than its box");
  const old = await leader();
  for (const server of [old, (Number(old) + 1) % 5]) await card(server).getByLabel("Mark").check();
  await page.getByRole("button", { name: "Split" }).click();
  await shows(old, "stale leader");
  await insist(await leader(), "Put", "x", "new");
  await operate(old, "Put", "x", "old");
  assert.equal(await page.getByText('put "x" "new"').count(), 1, "only one list has an earlier operation");
  await checkFit("five-split");
  await press(old, "Cut off");
  await shows(old, "stale leader, cut off");
  await checkFit("five-cut-off");

  await page.getByRole("button", { name: "Heal" }).click();
  await page.locator(".overwritten").nth(1).waitFor();
  await insist(old, "Get", "a");
  await checkFit("five-healed");
});

test("the page of a cluster", { timeout: 180_000 }, async t => {
  const { cluster, address, browser, page, card, press, shows, leader, operate, insist, checkFit } = await open(t, 3);
  const [key, value] = ["../<i>ké?y#</i>", "<img src=x onerror=\"throw 1\">"];

  await t.test("an entry of a leader that is cut off stays uncommitted, and is overwritten", async () => {
    const old = await leader();
    const logOf = server => page.locator("#logs tr", { hasText: `Server ${server}` });
    assert.equal(await insist(old, "Put", "x", "1"), "done");
    await press(old, "Cut off");
    assert.match(await operate(old, "Put", "x", "old"), /^outcome unknown/);
    await logOf(old).locator(".open", { hasText: "Put x old" }).first().waitFor();
    const next = await leader();
    assert.equal(await insist(next, "Put", "x", "new"), "done");
    await page.locator("#logs tr", { has: page.locator(".committed", { hasText: "Put x new" }) }).nth(1).waitFor();
    assert.equal(await page.locator(".committed", { hasText: "Put x old" }).count(), 0);
    const slowPut = page.locator("#operations tr", { hasText: 'put "x" "old"' });
    assert.match(await slowPut.textContent(), /\d\.\d sunder way/, "the page has its 504, but the clerk goes on");
    await checkFit("cut-off");

    await press(old, "Reconnect");
    const overwritten = logOf(old).locator("td", { has: page.locator(".overwritten", { hasText: "Put x old" }) });
    await overwritten.locator(".committed", { hasText: "Put x new" }).waitFor();
    await slowPut.getByText("done").waitFor();
    await logOf(next).locator(".committed", { hasText: "Put x old" }).first().waitFor();
    await checkFit("overwritten");
    assert.equal(await insist(next, "Get", "x"), '"old"', "the clerk's new entry came last");
  });

  await t.test("keys and values stay text", async () => {
    assert.equal(await insist("0", "Put", key, value), "done");
    assert.equal(await insist("1", "Get", key), `"${value}"`);
    assert.equal(await page.locator("img, i").count(), 0);
  });

  await t.test("a leader that is cut off gets a successor, and answers nobody", async () => {
    const old = await leader();
    await press(old, "Cut off");
    await shows(old, "cut off");
    const next = await leader();
    assert.notEqual(next, old);
    await shows(old, /^stale leader/);
    await shows(next, /^leader$/);
    await page.getByText(`Server ${old} is a stale leader`).waitFor();
    const isHatched = number => card(number).evaluate(it => it.computedStyleMap().get("background-image").toString() !== "none");
    assert.deepEqual([await isHatched(old), await isHatched(next)], [true, false]);
    await press(next, "Kill");
    await shows(next, "down");
    await shows(old, /^stale leader/);
    await press(next, "Restart");
    await leader();
    assert.match(await operate(old, "Get", key), /^outcome unknown.*\(504\)$/);
    await press(old, "Reconnect");
    await shows(old, /^follower$/);
  });

  await t.test("a card has the values of watch!, and only those", async () => {
    if (process.env.WATCHED) await page.locator(".variables li", { hasText: process.env.WATCHED }).first().waitFor();
    else assert.equal(await page.locator(".variables li").count(), 0);
  });

  await t.test("a minority of a split has candidates, and no split outlasts healing", async () => {
    const follower = String((Number(await leader()) + 1) % 3);
    await card(follower).getByLabel("Mark").check();
    await page.getByRole("button", { name: "Split" }).click();
    await card(follower).getByText(`side of ${follower}`).waitFor();
    await shows(follower, "candidate");
    assert.equal(await page.locator(".stale-leader").count(), 0, "a candidate's higher term deposes nobody");
    await card((Number(follower) + 1) % 3).getByLabel("Mark").check();
    await page.getByRole("button", { name: "Split" }).click();
    await page.getByText("No majority is running and connected").waitFor();
    await page.getByRole("button", { name: "Heal" }).click();
    assert.equal(await insist(follower, "Get", "x"), '"old"');
    await page.locator(".split").first().waitFor({ state: "detached" });
  });

  await t.test("a value survives the death of all servers", async () => {
    for (const server of ["0", "1", "2"]) {
      await press(server, "Kill");
      await shows(server, "down");
    }
    await page.getByText("No server leads. No majority").waitFor();
    assert.match(await operate("0", "Get", key), /^no effect/);
    for (const server of ["0", "2"]) {
      await press(server, "Restart");
      await shows(server, /follower|leader/);
    }
    assert.equal(await insist("2", "Get", key), `"${value}"`);
    await page.locator("#logs tr", { hasText: "Server 2" }).locator(".committed", { hasText: "Get x" }).first().waitFor();
  });

  await t.test("a snapshot takes the place of the entries that it covers", async () => {
    for (const key of ["a", "b"]) assert.equal(await insist("0", "Put", key, "v".repeat(40_000)), "done");
    const log = page.locator("#logs tr", { hasText: "Server 0" });
    await log.locator(".snapshot", { hasText: /\d+ kBindex ≤ \d+/ }).waitFor();
    assert.equal(await log.locator(".entry", { hasText: "Get x" }).count(), 0);
  });

  await t.test("another site cannot press a button", async t => {
    const form = `<form method="post" action="${address}servers/0/kill"><button>Win</button></form>`;
    const site = http.createServer((_, response) => response.setHeader("content-type", "text/html").end(form));
    await once(site.listen(0, "127.0.0.1"), "listening");
    t.after(() => site.close().closeAllConnections());
    const other = await browser.newPage();
    await other.goto(`http://127.0.0.1:${site.address().port}/`);
    await other.getByRole("button").click();
    await other.getByText("requests from other web sites are refused").waitFor();
    assert.equal(await insist("0", "Get", key), `"${value}"`);
  });

  await t.test("the page says when its cluster has ended", async () => {
    cluster.kill("SIGINT");
    await page.getByText("The cluster does not answer").waitFor();
  });
});

test("the page shows what happened, in its order and as it was typed", { timeout: 180_000 }, async t => {
  const { cluster, address, page, card, press, shows, leader, operate, insist } = await open(t, 3);
  const operations = page.locator("#operations tr");
  const left = async locator => (await drawn(locator)).left;

  await t.test("a short entry is shown whole", async () => {
    await insist(await leader(), "Put", "greeting", "hello");
    const text = page.locator(".committed span", { hasText: "Put greeting hello" }).first();
    assert.ok((await drawn(text)).isWhole);
  });

  await t.test("the operations of all servers keep their order after a reload", async () => {
    for (const [server, name] of [["2", "Put"], ["1", "Append"], ["0", "Get"]]) await insist(server, name, "y", "1");
    await page.reload();
    await operations.nth(3).waitFor();
    assert.deepEqual((await operations.locator("td:first-child").allInnerTexts()).slice(0, 3), ["server 0", "server 1", "server 2"]);
  });

  await t.test("spaces stay, and a right-to-left key comes before its value", async () => {
    await insist("0", "Put", "a  b", "1");
    for (const table of ["#operations", "#logs"]) {
      const key = await drawn(page.locator(`${table} bdi`, { hasText: "a b" }).first());
      assert.match(key.text, /a {2}b/);
    }
    await insist("0", "Put", "שלום", "123");
    for (const place of ["#answer", "#operations", "#logs"]) {
      const word = text => page.locator(`${place} bdi`, { hasText: text }).first();
      assert.ok(await left(word("שלום")) < await left(word("123")), place);
    }
  });

  await t.test("the names of the servers stay in view in a small window", async () => {
    await page.setViewportSize({ width: 800, height: 600 });
    await page.locator(".wide").evaluate(it => it.scrollTo({ left: it.scrollWidth }));
    assert.ok(await left(page.locator("#logs th", { hasText: "Server 0" })) >= 0);
    await page.setViewportSize(PROJECTOR);
  });

  await t.test("a double click cuts a server off once", async () => {
    const place = await card(0).getByRole("button", { name: "Cut off" }).boundingBox();
    await page.mouse.move(place.x + 5, place.y + 5);
    for (const clickCount of [1, 2]) {
      await page.mouse.down({ clickCount });
      await page.mouse.up({ clickCount });
      await shows(0, "cut off");
    }
    assert.match(await page.locator("#answer").textContent(), /^cut off/);
    await press(0, "Reconnect");
  });

  await t.test("two restarts at once keep the log", async () => {
    for (let round = 0; round < 10; round++) {
      await Promise.all([1, 2].map(() => fetch(`${address}servers/1/restart`, { method: "POST" })));
      const servers = await (await fetch(`${address}servers`)).json();
      assert.match(JSON.stringify(servers[1].inside), /"123"/);
    }
  });

  await t.test("an error follows a long value, and waiting requests do not freeze the page", async () => {
    for (const server of [1, 2]) await press(server, "Kill");
    await shows(2, "down");
    assert.match(await operate("2", "Put", "x", "v".repeat(320)), /^no effect/);
    assert.ok(await page.locator("#answer").evaluate(it => it.scrollHeight <= it.clientHeight));
    await page.locator("#server").selectOption("0");
    await page.locator("#put").evaluate(put => [...Array(8)].forEach(() => put.click()));
    await page.locator(".under-way").nth(3).waitFor();
    assert.doesNotMatch(await page.locator("#operations").textContent(), /[2-9]\.\d sunder way/, "before any request has timed out");
  });

  await t.test("a suspended cluster is out of date, and a new one begins empty", async () => {
    cluster.kill("SIGSTOP");
    await page.getByText("The cluster does not answer").waitFor();
    cluster.kill("SIGCONT");
    cluster.kill("SIGINT");
    await once(cluster, "exit");
    await pageAddress(start(t, 3, new URL(address).port));
    await page.getByText(/Server \d leads/).waitFor();
    assert.equal(await operations.count(), 0);
  });
});
