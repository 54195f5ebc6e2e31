import { cellProblems } from "./cell-problems.js";
import { cellText } from "./cell-text.js";
import { element, writeText } from "./element.js";
import { progress } from "./progress-store.js";
import { runner } from "./runner.js";
import { cellRuns } from "./running.js";

(function workbench() {
  // A lab in one screen: the student's code at the left, and one part of the lab at the right. The
  // workbench borrows the page's own cells, and puts them back when it closes.
  const withRole = (...roles) => [...document.querySelectorAll("[data-workbench]")].filter(each => roles.includes(each.dataset.workbench));
  const [codes, parts, references] = [withRole("code"), withRole("tests", "stage"), withRole("reference")];
  if (!runner.isPossible || !codes.length || !parts.length) return;

  const address = "#workbench", runKey = /^(Mac|iP)/.test(navigator.platform) ? "⌘ Enter" : "Ctrl+Enter";
  const nameOf = cell => cell.dataset.workbenchName.replace(/^Lab (?=\d[A-Z]$)/, "");
  const button = (text, action, attributes = {}) => Object.assign(element("button", { type: "button", ...attributes }, text), { onclick: action });
  const tasks = new Map(parts.map(part => [part, taskOf(part)]));
  const homes = new Map(), isWide = matchMedia("(min-width: 800px)");
  let code = null, part = null, opener = null;

  const [partTabs, codeTabs, viewTabs] = ["Parts of the lab", "Your classes", "Results and texts"]
    .map(name => element("div", { class: "workbench-tabs", role: "group", "aria-label": name }));
  const [codePlace, results, task, reference] = ["code", "results", "task", "reference"]
    .map(name => element("div", { class: `workbench-${name}`, ...name === "code" ? {} : { tabindex: 0, role: "region", "aria-label": name } }));
  const run = button("", () => cellRuns.isRunning(part) ? cellRuns.stop() : runPart(), { class: "workbench-run" });
  const next = button("", () => choosePart(parts[parts.indexOf(part) + 1]), { class: "workbench-next" });
  const legend = element("span", { class: "workbench-legend", hidden: "" }, "The blue lines of your code ran in this step.");
  const root = element("section", { class: "workbench", "aria-label": "Workbench", hidden: "" },
    element("header", {}, button("‹ Back to the text", leave), element("strong", {}, document.querySelector("h1")?.firstChild?.textContent ?? ""), partTabs, run),
    element("div", { class: "workbench-left" }, codeTabs, codePlace),
    element("div", { class: "workbench-right" }, element("div", { class: "workbench-views" }, viewTabs, legend, next), results, task, reference));
  const views = new Map([[results, "Results"], [task, "Task"], ...references.length ? [[reference, "Reference"]] : []]);

  partTabs.append(...parts.map(each => button(nameOf(each), () => choosePart(each))));
  codeTabs.append(...codes.map(each => button(nameOf(each) || "Code", () => chooseCode(each), { translate: "no" })));
  codeTabs.hidden = codes.length < 2;
  viewTabs.append(...[...views].map(([view, name]) => button(name, () => chooseView(view))));
  document.body.append(root);
  partTabs.hidden = parts.length < 2 && Boolean(parts[0].dataset.judges);
  for (const cell of [...codes, ...parts.filter(each => !each.dataset.judges)]) {
    const open = button("Open the workbench", () => enter(cell, open), { class: "open-workbench" });
    cell.querySelector(".run-bar .run")?.after(open);
  }
  const labCodes = codes.filter(each => !each.closest(".protocol"));
  for (const cell of labCodes) {
    cell.querySelector(".run-bar")?.append(element("span", { class: "no-workbench" },
      "Write your code here, and run the tests below. A wider window can show both side by side."));
  }
  if (labCodes.length) {
    const start = button("Open the workbench", () => enter(null, start), { class: "begin" });
    const title = document.querySelector("h1 + p") ?? document.querySelector("h1");
    title.after(element("div", { class: "lab-start" },
      start, element("a", { class: "begin", href: `#${labCodes[0].id}` }, "Go to your code")));
  }

  // The texts that ask for a part: the exercises since the part before it, or "Write it yourself".
  function taskOf(cell) {
    if (cell.dataset.judges)
      return [...document.querySelectorAll(`[data-exercise="${cell.dataset.checks}"]`)].map(mark => mark.closest(".prose"));
    const all = [...document.querySelectorAll("article .prose, .cell[data-workbench]")];
    const above = all.slice(all.indexOf(parts[parts.indexOf(cell) - 1] ?? codes[0]) + 1, all.indexOf(cell));
    return above.filter(each => each.matches(".prose.exercise"));
  }

  // Whether a part names a class or a variable of a code cell's skeleton.
  function isUsedBy(cell, user) {
    const words = `${cellText.published(user)} ${cellText.text(user)}`.split(/\W+/);
    return [...cellText.published(cell).matchAll(/^(?:class|var) (\w+)/gm)].some(([, name]) => words.includes(name));
  }

  function copies(texts) {
    const made = texts.map(text => text.cloneNode(true));
    for (const copy of made) {
      copy.className = "prose";
      for (const each of copy.querySelectorAll(".label, .permalink, .write-it")) each.remove();
      for (const each of copy.querySelectorAll("[id]")) each.removeAttribute("id");
    }
    return made;
  }

  function borrow(cell, place) {
    const last = place.firstElementChild;
    if (last === cell) return;
    if (last) giveBack(last);
    homes.set(cell, document.createComment(""));
    cell.replaceWith(homes.get(cell));
    cell.classList.add("in-workbench");
    for (const fold of cell.querySelectorAll(":not([data-judges]) > details.input")) fold.open = true;
    place.append(cell);
  }

  function giveBack(cell) {
    cell.classList.remove("in-workbench");
    homes.get(cell).replaceWith(cell);
  }

  function press(tabs, place) { [...tabs.children].forEach((tab, each) => { tab.setAttribute("aria-pressed", String(each === place)); }); }

  function tint(lines) {
    cellProblems.show(code, lines);
    legend.hidden = lines.length === 0;
  }

  function chooseCode(cell) {
    if (code && code !== cell) tint([]);
    borrow(code = cell, codePlace);
    press(codeTabs, codes.indexOf(cell));
    cellProblems.open(cell);
  }

  function choosePart(cell) {
    if (code) tint([]);
    borrow(part = cell, results);
    chooseCode(codes.findLast(each => isUsedBy(each, cell)) ?? code ?? codes[0]);
    root.dataset.role = cell.dataset.workbench;
    // A reload comes back to this part.
    history.replaceState({ ...history.state, part: cell.id }, "");
    task.replaceChildren(...copies(tasks.get(cell).filter(text => !text.matches(".not-begun"))));
    viewTabs.parentElement.hidden = Boolean(cell.dataset.judges) && !task.firstChild;
    chooseView(cell.querySelector(".output") || !task.firstChild ? results : task);
    paint();
  }

  function chooseView(chosen) {
    for (const view of [results, task, reference]) view.hidden = view !== chosen;
    press(viewTabs, [...views.keys()].indexOf(chosen));
    dispatchEvent(new CustomEvent("workbook:output", { detail: [] }));
  }

  function runPart() {
    chooseView(results);
    cellRuns.run(part);
  }

  const isDone = cell => progress.read().lectures[progress.page]?.exercises.includes(cell.dataset.checks) ?? false;

  // Whether a cell's code is still the one from which an output came.
  const isAsRun = (cell, output) => cellRuns.sourcesOf(output)?.[cellText.number(cell)] === cellText.text(cell);

  // A verdict holds only for the code that has run. An earlier pass outlasts edits and reloads.
  function resultOf(cell) {
    const verdict = cell.querySelector("[data-ran] [data-passed]");
    if (cellRuns.isRunning(cell)) return "running";
    if (!verdict || codes.some(each => isUsedBy(each, cell) && !isAsRun(each, verdict)))
      return isDone(cell) && verdict?.dataset.passed !== "false" ? "done" : "";
    return verdict.dataset.passed === "true" ? "passed" : "failed";
  }

  function paint() {
    if (root.hidden) return;
    const following = parts[parts.indexOf(part) + 1];
    press(partTabs, parts.indexOf(part));
    parts.map(resultOf).forEach((result, place) => {
      const tab = partTabs.children[place];
      if (tab.getAttribute("data-result") === result) return;
      tab.setAttribute("data-result", result);
      tab.setAttribute("title", result === "done" ? "You passed this part earlier. Run it to test your current code." : "");
    });
    const verb = part.dataset.workbench === "stage" ? "Put my code on the stage" : `Run ${nameOf(part)}`;
    if (cellRuns.isRunning(part)) writeText(run, "Stop");
    else writeText(run, verb, element("kbd", {}, runKey));
    next.hidden = !following || resultOf(part) !== "passed";
    writeText(next, following ? `Next: ${nameOf(following)} ›` : "");
  }

  function enter(cell, from) {
    opener = from;
    history.pushState({ isFromText: true }, "", address);
    open(cell);
  }

  function leave() {
    if (history.state?.isFromText) return history.back();
    history.replaceState(null, "", location.href.split("#")[0]);
    close();
  }

  // Without a part, the workbench opens at the first one that is not done yet, and that uses the code.
  function open(cell = null) {
    const users = parts.filter(each => !cell || isUsedBy(cell, each));
    showPage(false);
    reference.replaceChildren(...copies(references));
    choosePart(parts.includes(cell) ? cell : users.find(each => !isDone(each)) ?? users[0] ?? parts[0]);
    if (codes.includes(cell)) chooseCode(cell);
    cellProblems.focus(code);
  }

  function close() {
    tint([]);
    for (const cell of [code, part]) giveBack(cell);
    showPage(true);
    (code.closest(".protocol") ?? opener ?? code).scrollIntoView({ block: "center", behavior: "instant" });
    opener?.focus({ preventScroll: true });
  }

  function showPage(isShown) {
    root.hidden = isShown;
    document.body.classList.toggle("at-workbench", !isShown);
  }

  function followAddress() {
    const isWanted = location.hash === address && isWide.matches;
    if (isWanted && root.hidden) open(parts.find(each => each.id === history.state?.part));
    else if (!isWanted && !root.hidden) close();
  }

  // The lines that ran in a replay's step: "cell 7, lines 12, 14; cell 9, line 3" (CellLine.cs).
  root.addEventListener("workbook:source", ({ detail, target }) => {
    const output = target.closest("[data-ran]");
    const places = [...detail.matchAll(/cell (\d+), lines? ([\d, ]+)/g)]
      .map(([, number, lines]) => ({ cell: cellText.cellAt(Number(number) - 1), lines: lines.split(",").map(Number) }))
      .filter(({ cell }) => codes.includes(cell) && isAsRun(cell, output));
    const place = places.find(({ cell }) => cell === code) ?? places[0] ?? { cell: code, lines: [] };
    if (place.cell !== code) chooseCode(place.cell);
    tint(place.lines);
  });
  root.addEventListener("workbook:replay", ({ target }) => target.scrollIntoView({ block: "start" }));

  // An error may lie in a class that is not shown.
  document.addEventListener("workbook:reveal", ({ target }) => {
    if (root.hidden || root.contains(target)) return;
    if (codes.includes(target)) chooseCode(target);
    else {
      history.replaceState(null, "", location.href.split("#")[0]);
      close();
    }
  });

  root.addEventListener("workbook:run", event => {
    event.preventDefault();
    runPart();
  });
  addEventListener("keydown", event => {
    if (root.hidden || event.defaultPrevented || event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    runPart();
  });
  for (const name of ["workbook:edited", "workbook:began", "workbook:ran", "workbook:progress"]) addEventListener(name, paint);
  for (const name of ["workbook:edited", "workbook:began"]) root.addEventListener(name, () => legend.hidden || tint([]));
  for (const name of ["popstate", "hashchange"]) addEventListener(name, followAddress);
  isWide.addEventListener("change", followAddress);
  followAddress();
})();
