// The evidence of a failure, above the story: threads that wait for each other, and operations on a key
// that no order explains.

/**
 * The column of each thread in the graph. A thread is to the right of the threads that wait for it.
 * In a cycle, the last arrow goes back.
 */
function columnsOf(threads) {
  const columns = threads.map(() => 0), open = new Set();
  const visit = (thread, column) => {
    if (open.has(thread) || (column && column <= columns[thread])) return;
    columns[thread] = column;
    open.add(thread);
    for (const needed of threads[thread].needs ?? []) visit(needed, column + 1);
    open.delete(thread);
  };
  const needed = new Set(threads.flatMap(thread => thread.needs ?? []));
  threads.forEach((_, thread) => { if (!needed.has(thread)) visit(thread, 0); });
  // In a cycle, every thread is needed. It begins with the first of its threads.
  threads.forEach((_, thread) => { if (needed.has(thread) && !columns[thread]) visit(thread, 0); });
  return columns;
}

function drawEvidence() {
  const section = document.getElementById("evidence");
  if (picture.threads?.length) section.append(...drawThreads(picture.threads));
  if (picture.shards?.configs.length) section.append(drawShards(picture.shards, failure.at));
  if (picture.history) section.append(...drawHistory(picture.history));
}

/** A box for each thread, and an arrow to the thread that it waits for. */
function drawThreads(threads) {
  const columns = columnsOf(threads);
  const place = ({line, source}) => [make("b", {}, line), source ? make("code", {}, source) : ""];
  const boxes = threads.map(thread => make("li", {},
    make("h3", {}, thread.name, thread.more ? ` and ${thread.more} more` : ""),
    ...thread.holds.map(taken => make("p", {}, "holds the lock taken at ", ...place(taken))),
    make("p", {class: "waits"}, `${thread.waits} `, ...(thread.waits_at ? ["at ", ...place(thread.waits_at)] : []))));
  const groups = [...new Set(columns)].sort((a, b) => a - b).map(column =>
    make("ul", {}, ...boxes.filter((_, thread) => columns[thread] === column)));
  const graph = make("div", {class: "threads"}, ...groups);
  const drawWays = () => {
    const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg"), origin = graph.getBoundingClientRect();
    svg.setAttribute("aria-hidden", "true");
    graph.querySelector("svg")?.remove();
    threads.forEach((thread, from) => (thread.needs ?? []).forEach(to => {
      const a = boxes[from].querySelector(".waits").getBoundingClientRect(), b = boxes[to].getBoundingClientRect();
      const x1 = boxes[from].getBoundingClientRect().right - origin.left, y1 = a.top + 9 - origin.top;
      if (columns[from] < columns[to]) {
        const x2 = b.left - origin.left - 7, y2 = b.top + 14 - origin.top, middle = (x1 + x2) / 2;
        draw("path", {d: `M${x1} ${y1}C${middle} ${y1} ${middle} ${y2} ${x2} ${y2}`}, svg);
        draw("path", {class: "head", d: `M${x2 + 7} ${y2}l-8 -4v8z`}, svg);
      } else { // An arrow back goes below all boxes.
        const x2 = b.left + 24 - origin.left, y2 = b.bottom - origin.top + 7, low = origin.height - 5;
        draw("path", {d: `M${x1} ${y1}h9V${low}H${x2}V${y2}`}, svg);
        draw("path", {class: "head", d: `M${x2} ${y2 - 7}l-4 8h8z`}, svg);
      }
    }));
    graph.append(svg);
  };
  new ResizeObserver(drawWays).observe(graph);
  return [make("h2", {}, "Who needs what another one holds"), graph];
}

/** A row for each client, with a bar from each call to its return. Only the order matters, so pauses are left out. */
function drawHistory({key, operations}) {
  const STEP = 43, HEIGHT = 21;
  const moments = operations.flatMap(it => [[it.from, 0, it], [it.to ?? Infinity, 1, it]]).sort((a, b) => a[0] - b[0] || a[1] - b[1]);
  const placeOf = (operation, isReturn) => moments.findIndex(it => it[2] === operation && it[1] === isReturn);
  const clients = [...new Set(operations.map(it => it.client))].sort((a, b) => a - b);
  const bars = operations.map(it => {
    const place = it.fits.place, from = placeOf(it, 0), kind = place ? "fits" : it.fits;
    const bar = make("span", {class: kind, title: `client ${it.client}: ${it.words}, ${seconds(it.from)} to ${it.to ? seconds(it.to) : "never"}`}, place ? make("b", {}, `${place} `) : "", it.words);
    bar.style[kind === "nowhere" ? "minWidth" : "width"] = `${(placeOf(it, 1) - from) * STEP - 3}px`;
    return at(bar, 60 + from * STEP, clients.indexOf(it.client) * HEIGHT);
  });
  const rows = clients.map((client, row) => at(make("i", {}, `client ${client}`), 0, row * HEIGHT));
  const chart = make("div", {class: "history", tabindex: "0"}, ...rows, ...bars);
  chart.style.height = `${clients.length * HEIGHT + 16}px`;
  requestAnimationFrame(() => { chart.scrollLeft = chart.scrollWidth; });
  return [
    make("h2", {}, `What clients were told of the key "${key}"`),
    make("p", {class: "legend"}, "An operation takes effect at one moment of its bar. The numbers are an order that explains all but the red one."),
    chart];
}

if (typeof module !== "undefined") module.exports = {columnsOf};
