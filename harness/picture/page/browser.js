"use strict";
// Opens pages in headless Chromium, and tests them like a reader. See .ci/pages.

const {spawn} = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");

const args = process.argv.slice(2);
const option = name => args[0] === name ? args.splice(0, 2)[1] : null;
const shots = option("--shots"), eventCount = +(option("--events") ?? 0);

/** A browser. Commands and answers go through its pipes 3 and 4, and each message ends with a zero. */
class Browser {
  constructor() {
    this.profile = fs.mkdtempSync(path.join(os.tmpdir(), "pages-"));
    const flags = ["--headless", "--remote-debugging-pipe", "--disable-gpu", "--no-first-run", "--disable-background-networking",
      "--disable-component-update", "--disable-sync", "--window-size=1280,800", `--user-data-dir=${this.profile}`];
    if (process.getuid?.() === 0) flags.push("--no-sandbox"); // Chromium refuses to start as root with it.
    this.process = spawn("chromium", flags, {stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"]});
    this.asked = new Map();
    this.heard = [];
    let rest = "";
    this.process.stdio[4].on("data", data => {
      const messages = (rest + data).split("\0");
      rest = messages.pop();
      messages.map(text => JSON.parse(text)).forEach(message => this.hear(message));
    });
  }

  hear(message) {
    const asked = this.asked.get(message.id);
    if (!asked) return this.heard.push(message);
    this.asked.delete(message.id);
    message.error ? asked.reject(new Error(message.error.message)) : asked.resolve(message.result);
  }

  ask(method, params = {}) {
    const id = this.next = (this.next ?? 0) + 1;
    this.process.stdio[3].write(JSON.stringify({id, method, params, sessionId: this.session}) + "\0");
    return new Promise((resolve, reject) => this.asked.set(id, {resolve, reject}));
  }

  async open() {
    const {targetId} = await this.ask("Target.createTarget", {url: "about:blank"});
    this.session = (await this.ask("Target.attachToTarget", {targetId, flatten: true})).sessionId;
    for (const part of ["Page", "Runtime", "Log"]) await this.ask(`${part}.enable`);
    await this.ask("Page.addScriptToEvaluateOnNewDocument", {source: `(${watchFirstPaint})()`});
  }

  async visit(url) {
    this.heard = [];
    await this.ask("Page.navigate", {url: "about:blank"});
    await this.ask("Page.navigate", {url});
    const until = Date.now() + 30000;
    while (!await this.evaluate("Boolean(window.firstPaint)").catch(() => false)) {
      if (until < Date.now()) throw new Error(`${url} never shows a failure: ${this.errors().join("; ")}`);
      await new Promise(go => setTimeout(go, 10));
    }
  }

  async evaluate(expression) {
    const {result, exceptionDetails} = await this.ask("Runtime.evaluate", {expression, awaitPromise: true, returnByValue: true});
    if (exceptionDetails) throw new Error(exceptionDetails.exception?.description ?? exceptionDetails.text);
    return result.value;
  }

  /** The errors of scripts and of the content security policy. */
  errors() {
    const thrown = this.heard.filter(it => it.method === "Runtime.exceptionThrown").map(it => it.params.exceptionDetails.exception?.description);
    const logged = this.heard.filter(it => it.method === "Log.entryAdded" && it.params.entry.level === "error").map(it => it.params.entry.text);
    return [...thrown, ...logged];
  }

  close() {
    this.process.kill();
    this.process.on("exit", () => {
      // Other processes of the browser may still write. Then the folder stays until the machine removes it.
      try { fs.rmSync(this.profile, {recursive: true, force: true, maxRetries: 5}); } catch {}
    });
  }
}

/** Writes the page again with this many events, by repeating its own. Returns its path. */
function lengthened(page, count) {
  const begin = '<script type="application/json" id="picture">', end = "</script>";
  const [head, rest] = fs.readFileSync(page, "utf8").split(begin), data = rest.slice(0, rest.indexOf(end));
  const picture = JSON.parse(data), events = picture.events.slice(0, -1), took = events.at(-1).at;
  picture.events = Array.from({length: count}, (_, place) => {
    const round = Math.floor(place / events.length), event = events[place % events.length];
    const cause = event.cause === undefined ? {} : {cause: event.cause + round * events.length};
    return {...event, ...cause, at: event.at + round * took};
  });
  picture.events.push({at: picture.events.at(-1).at, lane: 0, words: "the end", kind: "failure", cause: count - 1});
  const path_ = path.join(os.tmpdir(), `${path.basename(page, ".html")}-${count}-events.html`);
  fs.writeFileSync(path_, head + begin + JSON.stringify(picture).replaceAll("<", "\\u003c") + rest.slice(data.length));
  return path_;
}

/** Runs before the page. Notes when the failure is first on the screen, and how many events are drawn by then. */
function watchFirstPaint() {
  new MutationObserver((_, observer) => {
    if (!document.querySelector(".event.failure, [aria-current]")) return;
    observer.disconnect();
    requestAnimationFrame(() => {
      const events = document.querySelectorAll(".event").length, afterPaint = new MessageChannel();
      afterPaint.port1.onmessage = () => { window.firstPaint = {at: performance.now(), events}; };
      afterPaint.port2.postMessage(null);
    });
  }).observe(document, {childList: true, subtree: true});
}

/** Runs in the page, and returns its mistakes. */
function tryEverything() {
  const wrong = [], check = (holds, words) => { if (!holds) wrong.push(words); };
  const isSeen = element => {
    const box = element?.getBoundingClientRect();
    return Boolean(box) && 0 <= box.top && box.bottom <= innerHeight && 0 < box.width;
  };
  const room = Math.ceil(2 * innerHeight / ROW) * laneNames.length;
  check(firstPaint.events <= room, `the page draws ${firstPaint.events} events before it shows the failure, but two screens have room for ${room}`);
  check(isSeen(document.querySelector("h1")), "the headline is not on the screen");
  check(isSeen(document.querySelector(chosen === failure ? ".event.failure" : "[aria-current]")), "the failure or its evidence is not on the screen");
  check(document.querySelectorAll(".threads li").length === (picture.threads?.length ?? 0), "a thread is missing in the graph");
  check(document.querySelectorAll(".history .nowhere").length === (picture.history ? 1 : 0), "the history does not show what fits nowhere");
  check(document.querySelectorAll(".opens").length === (picture.columns?.length ?? 0), "a group cannot be opened");
  check(document.querySelectorAll(".shards li").length === (picture.shards?.path?.steps.length ?? 0), "a step of the shard's path is missing");
  check(document.querySelectorAll(".event").length > 1 || picture.events.length === 1, "nothing but the failure is shown");

  const {all, term, index, text} = form.elements;
  const usual = shown.length;
  const others = () => shown.filter(event => event.kind !== "failure" && !event.isFact);
  const filter = (change, words, holds) => {
    change();
    form.dispatchEvent(new Event("input"));
    check(others().every(holds), `${words}: something else is shown too`);
    form.reset();
    form.dispatchEvent(new Event("input"));
    check(shown.length === usual, `${words}: not everything is shown again`);
  };
  filter(() => { all.checked = true; }, "every message", () => shown.length === picture.events.length);
  const some = others()[0];
  if (some) {
    filter(() => { term.value = some.after.term; }, "term", event => event.after.term === some.after.term || !some.after.term);
    filter(() => { text.value = some.words; }, "search", event => event.words.includes(some.words));
    filter(() => { document.querySelector(`[data-lane="${some.lane}"]`).checked = false; }, "servers", event => event.lane !== some.lane);
  }
  const ofClient = others().find(event => event.client !== undefined);
  if (ofClient) filter(() => { form.elements.client.value = ofClient.client; }, "client", event => event.client === ofClient.client);
  const entry = others().find(event => event.index?.[0]);
  if (entry) filter(() => { index.value = entry.index[0]; }, "log index", event => event.index[0] <= entry.index[0] && entry.index[0] <= event.index[1]);

  const press = key => document.body.dispatchEvent(new KeyboardEvent("keydown", {key, bubbles: true}));
  const before = chosen;
  press("p");
  check(chosen !== before || shown.length === 1, "key p chooses nothing");
  const link = location.hash, moment = chosen;
  press("f");
  check(chosen.kind === "failure", "key f does not lead to the failure");
  location.hash = link;
  recall();
  check(chosen === moment, "the address does not lead back to its moment");
  press("f");
  return wrong;
}

async function main() {
  const browser = new Browser();
  await browser.open();
  let failed = 0;
  // The first page waits until the browser has started, so its time does not count.
  if (args.length) await browser.visit(`file://${path.resolve(args[0])}`);
  for (const page of eventCount ? args.map(it => lengthened(it, eventCount)) : args) {
    await browser.visit(`file://${path.resolve(page)}`);
    const took = await browser.evaluate("firstPaint.at");
    if (shots) {
      const {data} = await browser.ask("Page.captureScreenshot");
      fs.mkdirSync(shots, {recursive: true});
      fs.writeFileSync(path.join(shots, `${path.basename(page, ".html")}.png`), Buffer.from(data, "base64"));
    }
    const wrong = await browser.evaluate(`(${tryEverything})()`).catch(error => [String(error)]);
    wrong.push(...browser.errors());
    const size = Math.round(fs.statSync(page).size / 1000);
    console.log(`${wrong.length ? "FAIL" : "ok  "} ${path.basename(page)}  ${size} kB, shows the failure after ${Math.round(took)} ms`);
    wrong.forEach(words => console.log(`     ${words}`));
    failed += Boolean(wrong.length);
  }
  browser.close();
  process.exitCode = failed ? 1 : 0;
}

main();
