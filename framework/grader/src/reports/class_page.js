"use strict";

// Names and messages come from students. They reach the page only as text nodes and as properties
// that hold text, never as HTML.
const make = (name, properties = {}, ...content) => {
  const made = Object.assign(document.createElement(name), properties);
  made.append(...content);
  return made;
};
const find = (id) => document.getElementById(id);
const counted = (count, thing) => `${count} ${thing}${count === 1 ? "" : "s"}`;
const number = (points) => String(Math.round(points * 100) / 100);

const { assignment, parts, roster, points_max: pointsMax, submissions, causes, notes } = JSON.parse(find("class").textContent);
find("assignment").textContent = assignment;
const tests = parts.flatMap((part) => part.tests.map((test) => `${part.part}::${test}`));

/// The share of passed runs, or null if no run counts.
const share = ({ passed, counted }) => (counted ? passed / counted : null);

function passesCell(passes, title, text) {
  const cell = make("td", { className: "passes", title });
  const passed = share(passes);
  if (passed === null) {
    cell.append(passes.left_out ? "?" : "–");
  } else if (passed === 1) {
    cell.classList.add("all");
    cell.append(text ?? "✓");
  } else {
    cell.classList.add("some");
    // One failure in many runs must still be visible.
    cell.style.setProperty("--strength", `${15 + 85 * (1 - passed)}%`);
    cell.append(text ?? `${passes.passed}/${passes.counted}`);
  }
  return cell;
}

function submissionRow(submission) {
  const { name, status, message, points, lateness, decision, points_max: ownMax, points_undecided: undecided } = submission;
  const report = make("a", { href: `./${encodeURIComponent(name)}/report.html`, title: name }, name);
  const undecidedText = undecided ? ` (${number(undecided)} undecided)` : "";
  const grade = number(points) + (ownMax === pointsMax ? "" : ` of ${ownMax}`) + (decision ? " (decided)" : "");
  const pointsText = (points === null ? "excused" : grade) + (lateness ? " (late)" : "") + undecidedText;
  const cells = submission.tests.map((passes, at) => {
    const leftOut = passes.left_out ? `, ${passes.left_out} undecided` : "";
    const runs = `${passes.passed} of ${counted(passes.counted, "run")} passed${leftOut}`;
    return passesCell(passes, `${name}, ${tests[at]}: ${runs}`);
  });
  return make(
    "tr",
    {},
    make("th", { scope: "row" }, report),
    make("td", { className: "points", title: [decision, lateness].filter(Boolean).join("; ") }, pointsText),
    make("td", { title: message }, status),
    ...cells,
    ...submission.roster.map((text) => make("td", {}, text)),
  );
}

const rows = submissions.map((submission) => ({ submission, row: submissionRow(submission) }));
const body = make("tbody", {}, ...rows.map(({ row }) => row));

function compare(one, other) {
  if (typeof one === "string") return one.localeCompare(other, undefined, { numeric: true });
  return one - other;
}

/// A heading that sorts the rows. Rows without a value stay at the end in both directions.
function sortable(title, value, properties) {
  const button = make("button", { type: "button" }, title);
  const heading = make("th", { scope: "col", ...properties }, button);
  button.addEventListener("click", () => {
    const isDescending = heading.getAttribute("aria-sort") === "ascending";
    document.querySelectorAll("[aria-sort]").forEach((old) => old.removeAttribute("aria-sort"));
    heading.setAttribute("aria-sort", isDescending ? "descending" : "ascending");
    const known = rows.filter(({ submission }) => value(submission) !== null);
    const unknown = rows.filter(({ submission }) => value(submission) === null);
    known.sort((one, other) => {
      const order = compare(value(one.submission), value(other.submission));
      return isDescending ? -order : order;
    });
    body.append(...[...known, ...unknown].map(({ row }) => row));
  });
  return heading;
}

function showTable() {
  const groups = parts.map(({ part, title, tests }) => {
    const text = `${part} ${title}`;
    return make("th", { className: "part", colSpan: tests.length, scope: "colgroup", title: text }, text);
  });
  const front = [
    sortable("submission", ({ name }) => name, { rowSpan: 2 }),
    sortable(`points of ${pointsMax}`, ({ points, points_in_average }) => (points === null ? null : points_in_average), { rowSpan: 2 }),
    sortable("status", ({ status }) => status, { rowSpan: 2 }),
  ];
  const back = roster.map((column, at) => sortable(column, ({ roster }) => roster[at] || null, { rowSpan: 2 }));
  const headings = tests.map((test, at) =>
    sortable(test.split("::")[1], ({ tests }) => share(tests[at]), { className: "test", title: test }),
  );
  const ofClass = tests.map((test, at) => {
    const sum = (field) => submissions.reduce((sum, { tests }) => sum + tests[at][field], 0);
    const passes = { passed: sum("passed"), counted: sum("counted"), left_out: sum("left_out") };
    const percent = `${Math.floor(100 * share(passes))}%`;
    return passesCell(passes, `${test}: ${passes.passed} of ${passes.counted} runs passed`, percent);
  });
  find("submissions").append(
    make("thead", {}, make("tr", {}, ...front, ...groups, ...back), make("tr", {}, ...headings)),
    body,
    make("tfoot", {}, make("tr", {}, make("th", { scope: "row" }, "passed runs of the class"), make("td", { colSpan: 2 }), ...ofClass, ...roster.map(() => make("td")))),
  );
}

/// The points of every submission that the grader could judge.
const judged = submissions.filter(({ counts }) => counts).map(({ points_in_average }) => points_in_average);

function showHistogram() {
  const widths = [1, 2, 5, 10, 25, 50, 100, 250, 500];
  const width = widths.find((width) => pointsMax <= 12 * width) ?? pointsMax;
  const counts = Array(Math.max(1, Math.ceil(pointsMax / width))).fill(0);
  judged.forEach((points) => counts[Math.min(counts.length - 1, Math.floor(points / width))]++);
  const highest = Math.max(1, ...counts);
  const bars = counts.map((count, at) => {
    const bar = make("div", { className: "bar" });
    bar.style.height = `${(110 * count) / highest}px`;
    const range = `${at * width}–${Math.min(pointsMax, (at + 1) * width)}`;
    const title = `${range} points: ${counted(count, "submission")}`;
    const space = make("div", { className: "space" }, make("span", {}, count ? String(count) : ""), bar);
    return make("li", { title }, space, make("span", { className: "tick" }, String(at * width)));
  });
  find("histogram").append(...bars);
}

function onKey(event) {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.key === "/" && event.target !== find("search")) {
    event.preventDefault();
    find("search").select();
  }
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  const links = [...body.querySelectorAll("tr:not([hidden]) a")];
  const at = links.indexOf(event.target);
  if (!step || (at < 0 && event.target !== find("search"))) return;
  event.preventDefault();
  (links[at + step] ?? find("search")).focus();
}

find("notes").append(...notes.map((note) => make("li", {}, note)));
showTable();
showHistogram();
showCauses(causes, rows);
const average = judged.reduce((sum, points) => sum + points, 0) / Math.max(1, judged.length);
const isScaled = submissions.some(({ counts, points, points_in_average }) => counts && points !== points_in_average);
find("summary").textContent =
  `${counted(judged.length, "submission")}, ${number(average)} of ${pointsMax} points on average` +
  (isScaled ? `. The average and the histogram scale the points of a partly excused student to ${pointsMax}.` : "");
document.addEventListener("keydown", onKey);
