import { cellProblems } from "../cells/cell-problems.js";
import { cellText } from "../storage/cell-text.js";
import { element, writeText } from "../element.js";
import { describePart, isUnchangedSince, isUsedBy } from "./part-results.js";
import { readResult } from "./exercises.js";
import { runner } from "../cells/runner.js";
import { cellRuns } from "../cells/running.js";
/** @import { Attributes } from "../types.js" */

(function workbench() {
  // A lab in one screen: the student's code at the left, and one part of the lab at the right. The
  // workbench borrows the page's own cells, and puts them back when it closes.
  /** @param {(string | undefined)[]} roles */
  const findByRole = (...roles) =>
    [...document.querySelectorAll("[data-workbench]")].filter(node => roles.includes(node.dataset.workbench));
  const codeCells = findByRole("code");
  const parts = findByRole("tests", "stage");
  const references = findByRole("reference");
  if (!runner.isPossible || !codeCells.length || !parts.length) return;

  const address = "#workbench";
  const runKey = /^(Mac|iP)/.test(navigator.platform) ? "⌘ Enter" : "Ctrl+Enter";
  /** @param {PageElement} cell */
  const nameOf = cell => /** @type {string} */ (cell.dataset.workbenchName).replace(/^Lab (?=\d[A-Z]\b)/, "");
  /** @type {(text: string, action: () => void, attributes?: Attributes) => HTMLElement} */
  const createButton = (text, action, attributes = {}) =>
    Object.assign(element("button", { type: "button", ...attributes }, text), { onclick: action });
  const tasksByPart = new Map(parts.map(part => [part, taskOf(part)]));
  // A class's cell may end in a test of its own.
  const selfTestingCells = codeCells.filter(cell => cell.querySelector(".untried, [data-check]"));
  /** @type {Map<Element, Comment>} */
  const placeholdersByCell = new Map();
  const isWide = matchMedia("(min-width: 800px)");
  /** @type {PageElement} */
  let currentCode;
  /** @type {PageElement} */
  let currentPart;
  /** @type {HTMLElement | null} */
  let opener = null;

  /** @param {string} name */
  const createTabRow = name => element("div", { class: "workbench-tabs", role: "group", "aria-label": name });
  const partTabs = createTabRow("Parts of the lab");
  const codeTabs = createTabRow("Your classes");
  const viewTabs = createTabRow("Results and texts");
  const codePlace = element("div", { class: "workbench-code" });
  const codeNote = element("span", { role: "status" });
  const testButton = createButton("", () => runTest(findOtherTest()));
  const codeBar = element("p", { class: "workbench-untested", hidden: "" }, codeNote, testButton);

  /** @param {string} name */
  const createView = name =>
    element("div", { class: `workbench-${name}`, tabindex: 0, role: "region", "aria-label": name });
  const results = createView("results");
  const task = createView("task");
  const reference = createView("reference");
  const earlierResult = element("p", { class: "workbench-earlier", hidden: "" });
  const namesByView = new Map([[results, "Results"], [task, "Task"]]);
  if (references.length) namesByView.set(reference, "Reference");

  const isRunning = () => [currentPart, currentCode].some(cell => cellRuns?.isRunning(cell));
  const runOrStop = () => isRunning() ? cellRuns?.stop() : runPart();
  const findNextPart = () => parts[parts.indexOf(currentPart) + 1];
  const runButton = createButton("", runOrStop, { class: "workbench-run" });
  const nextButton = createButton("", () => choosePart(findNextPart()), { class: "workbench-next" });
  const legend = element("span", { class: "workbench-legend", hidden: "" },
    "The blue lines of your code ran in this step.");
  const heading = element("strong", {}, document.querySelector("h1")?.firstChild?.textContent ?? "");
  const viewBar = element("div", { class: "workbench-views" }, viewTabs, legend, nextButton);
  const root = element("section", { class: "workbench", "aria-label": "Workbench", hidden: "" },
    element("header", {}, createButton("‹ Back to the text", returnToText), heading, partTabs, runButton),
    element("div", { class: "workbench-left" }, codeTabs, codeBar, codePlace),
    element("div", { class: "workbench-right" }, viewBar, earlierResult, results, task, reference));

  partTabs.append(...parts.map(part => createButton(nameOf(part), () => choosePart(part))));
  codeTabs.append(...codeCells.map(cell => createButton("", () => chooseCode(cell))));
  codeCells.forEach((cell, index) => {
    codeTabs.children[index].append(element("span", { translate: "no" }, nameOf(cell) || "Code"), element("small", {}));
  });
  codeTabs.hidden = codeCells.length < 2;
  for (const [view, name] of namesByView) viewTabs.append(createButton(name, () => chooseView(view)));
  document.body.append(root);
  partTabs.hidden = parts.length < 2 && Boolean(parts[0].dataset.judges);
  const labCodeCells = codeCells.filter(cell => !cell.closest(".protocol"));
  for (const cell of [...labCodeCells, ...parts.filter(part => !part.dataset.judges)]) {
    const openButton =
      createButton("Open the workbench", () => enterFromText(cell, openButton), { class: "open-workbench" });
    cell.querySelector(".run-bar .run")?.after(openButton);
  }
  // A lecture's button is "Start writing". A canceled event tells it that the workbench is open.
  for (const cell of codeCells) {
    cell.addEventListener("workbook:start-writing", event => {
      if (!isWide.matches) return;
      event.preventDefault();
      enterFromText(cell, cell.querySelector(".run"));
    });
  }
  for (const cell of labCodeCells) {
    cell.querySelector(".run-bar")?.append(element("span", { class: "no-workbench" },
      "Write your code here, and run the tests below. A wider window can show both side by side."));
  }
  if (labCodeCells.length) {
    const startButton = createButton("Open the workbench", () => enterFromText(null, startButton), { class: "begin" });
    const title = document.querySelector("h1 + p") ?? document.querySelector("h1");
    title.after(element("div", { class: "lab-start" },
      startButton, element("a", { class: "begin", href: `#${labCodeCells[0].id}` }, "Go to your code")));
  }

  // The texts that ask for a part: the exercises since the part before it, or "Write it yourself".
  /** @param {PageElement} cell */
  function taskOf(cell) {
    if (cell.dataset.judges) {
      const marks = [...document.querySelectorAll(`[data-exercise="${cell.dataset.checks}"]`)];
      return marks.map(mark => mark.closest(".prose"));
    }

    const blocks = [...document.querySelectorAll("article .prose, .cell[data-workbench]")];
    const previousCell = parts[parts.indexOf(cell) - 1] ?? codeCells[0];
    const blocksBetween = blocks.slice(blocks.indexOf(previousCell) + 1, blocks.indexOf(cell));
    return blocksBetween.filter(block => block.matches(".prose.exercise"));
  }

  /** @param {PageElement[]} texts */
  function copyTexts(texts) {
    const copies = texts.map(text => /** @type {PageElement} */ (text.cloneNode(true)));
    for (const copy of copies) {
      copy.className = "prose";
      for (const node of copy.querySelectorAll(".label, .permalink, .write-it")) node.remove();
      for (const node of copy.querySelectorAll("[id]")) node.removeAttribute("id");
    }
    return copies;
  }

  /** @type {(cell: PageElement, place: Element) => void} */
  function borrowCell(cell, place) {
    const previousCell = place.firstElementChild;
    if (previousCell === cell) return;
    if (previousCell) returnCell(previousCell);
    placeholdersByCell.set(cell, document.createComment(""));
    cell.replaceWith(/** @type {Comment} */ (placeholdersByCell.get(cell)));
    cell.classList.add("in-workbench");
    for (const fold of cell.querySelectorAll(":not([data-judges]) > details.input")) fold.open = true;
    place.append(cell);
  }

  /** @param {Element} cell */
  function returnCell(cell) {
    cell.classList.remove("in-workbench");
    placeholdersByCell.get(cell)?.replaceWith(cell);
  }

  /** @type {(tabs: Element, pressedIndex: number) => void} */
  function pressTab(tabs, pressedIndex) {
    [...tabs.children].forEach((tab, index) => { tab.setAttribute("aria-pressed", String(index === pressedIndex)); });
  }

  /** @param {number[]} lines */
  function highlightLines(lines) {
    cellProblems.show(currentCode, lines);
    legend.hidden = lines.length === 0;
  }

  /** @param {PageElement} cell */
  function chooseCode(cell) {
    if (currentCode && currentCode !== cell) highlightLines([]);
    currentCode = cell;
    borrowCell(cell, codePlace);
    pressTab(codeTabs, codeCells.indexOf(cell));
    cellProblems.open(cell);
    showTask();
    updateControls();
  }

  // The task of the chosen part. Before it comes that of the code in sight, if another part tests
  // that code.
  function showTask() {
    const shownParts = new Set([findTestOfShownCode(), currentPart]);
    const texts = [...shownParts].flatMap(part => tasksByPart.get(part) ?? []);
    task.replaceChildren(...copyTexts(texts.filter(text => !text.matches(".not-begun"))));
  }

  /** @param {PageElement} cell */
  function choosePart(cell) {
    if (currentCode) highlightLines([]);
    currentPart = cell;
    borrowCell(cell, results);
    chooseCode(codeCells.findLast(codeCell => isUsedBy(codeCell, cell)) ?? currentCode ?? codeCells[0]);
    root.dataset.role = cell.dataset.workbench;
    // A reload comes back to this part.
    history.replaceState({ ...history.state, part: cell.id }, "");
    viewBar.hidden = Boolean(cell.dataset.judges) && !task.firstChild;
    chooseView(cell.querySelector(".output") || !task.firstChild ? results : task);
    updateControls();
  }

  /** @param {HTMLDivElement} chosenView */
  function chooseView(chosenView) {
    for (const view of [results, task, reference]) view.hidden = view !== chosenView;
    pressTab(viewTabs, [...namesByView.keys()].indexOf(chosenView));
    dispatchEvent(new CustomEvent("workbook:output", { detail: [] }));
  }

  function runPart() {
    chooseView(results);
    // The editor of an edited tab checks its code after the run, also if the part doesn't use it.
    for (const cell of labCodeCells) if (cellText.isChanged(cell)) cellProblems.open(cell);
    cellRuns?.run(currentPart);
  }

  // A part that uses the code in sight, or else the code's own cell, which then ends in a test.
  const findTestOfShownCode = () => [currentPart, ...parts].find(part => isUsedBy(currentCode, part)) ?? currentCode;

  // The test that the bar above the code offers, unless it is the chosen part.
  function findOtherTest() {
    const test = findTestOfShownCode();
    return test === currentPart && selfTestingCells.includes(currentCode) ? currentCode : test;
  }

  /** @param {PageElement} test */
  function runTest(test) {
    const code = currentCode;
    if (test === code) return cellRuns?.run(code);
    if (test !== currentPart) choosePart(test);
    chooseCode(code);
    runPart();
  }

  // A part's result says nothing about a tab that it doesn't use.
  function updateCodeTabs() {
    codeCells.forEach((cell, index) => {
      const hasError = Boolean(cell.querySelector(".problems > span:not(.doubt)"));
      const isUntested = cellText.isChanged(cell) && !isUsedBy(cell, currentPart);
      const [state, words] = hasError ? ["error", " ✗ error"] : isUntested ? ["untested", " · not in this part"] : [];
      codeTabs.children[index].setAttribute("data-code", state ?? "");
      writeText(codeTabs.children[index].querySelector("small"), words ?? "");
    });
    const test = findOtherTest();
    codeBar.hidden = test === currentPart;
    writeText(codeNote, isUsedBy(currentCode, currentPart)
      ? "This code ends in a test of its own."
      : `${nameOf(currentPart)} doesn't test ${nameOf(currentCode)}.`);
    writeText(testButton, test === currentCode ? "Run its test" : `Run ${nameOf(test)}`);
  }

  function updateControls() {
    if (root.hidden) return;
    const nextPart = findNextPart();
    pressTab(partTabs, parts.indexOf(currentPart));
    parts.forEach((part, index) => {
      const { result, words } = describePart(part, codeCells);
      partTabs.children[index].setAttribute("data-result", result);
      partTabs.children[index].setAttribute("title", words);
      if (part !== currentPart) return;
      writeText(earlierResult, words);
      earlierResult.hidden = !words || Boolean(part.querySelector("[data-ran]"));
    });
    updateCodeTabs();
    const runLabel = currentPart.dataset.workbench === "stage"
      ? "Put my code on the stage"
      : `Run ${nameOf(currentPart)}`;
    if (isRunning()) writeText(runButton, "Stop");
    else writeText(runButton, runLabel, element("kbd", {}, runKey));
    nextButton.hidden = !nextPart || describePart(currentPart, codeCells).result !== "passed";
    writeText(nextButton, nextPart ? `Next: ${nameOf(nextPart)} ›` : "");
  }

  /** @type {(cell: PageElement | null, button: HTMLElement) => void} */
  function enterFromText(cell, button) {
    opener = button;
    history.pushState({ isFromText: true }, "", address);
    openWorkbench(cell);
  }

  function returnToText() {
    if (history.state?.isFromText) return history.back();
    history.replaceState(null, "", location.href.split("#")[0]);
    closeWorkbench();
  }

  // Without a part, the workbench opens at the first one that is not done yet, and that uses the code.
  /** @param {PageElement | null} cell */
  function openWorkbench(cell = null) {
    const users = parts.filter(part => !cell || isUsedBy(cell, part));
    showPage(false);
    reference.replaceChildren(...copyTexts(references));
    if (cell && parts.includes(cell)) choosePart(cell);
    else choosePart(users.find(part => !readResult(part.dataset.checks).isDone) ?? users[0] ?? parts[0]);
    if (cell && codeCells.includes(cell)) chooseCode(cell);
    cellProblems.focus(currentCode);
  }

  function closeWorkbench() {
    highlightLines([]);
    for (const cell of [currentCode, currentPart]) returnCell(cell);
    showPage(true);
    const scrollTarget = currentCode.closest(".protocol") ?? opener ?? currentCode;
    scrollTarget.scrollIntoView({ block: "center", behavior: "instant" });
    opener?.focus({ preventScroll: true });
  }

  /** @param {boolean} isShown */
  function showPage(isShown) {
    root.hidden = isShown;
    document.body.classList.toggle("at-workbench", !isShown);
  }

  function followAddress() {
    const isWanted = location.hash === address && isWide.matches;
    if (isWanted && root.hidden) openWorkbench(parts.find(part => part.id === history.state?.part));
    else if (!isWanted && !root.hidden) closeWorkbench();
  }

  // The lines that ran in a replay's step: "cell 7, lines 12, 14; cell 9, line 3" (CellLine.cs).
  root.addEventListener("workbook:source", ({ detail, target }) => {
    const output = target.closest("[data-ran]");
    const places = [...detail.matchAll(/cell (\d+), lines? ([\d, ]+)/g)]
      .map(([, number, lines]) => ({ cell: cellText.cellAt(Number(number) - 1), lines: lines.split(",").map(Number) }))
      .filter(({ cell }) => codeCells.includes(cell) && isUnchangedSince(cell, output));
    const place = places.find(({ cell }) => cell === currentCode) ?? places[0] ?? { cell: currentCode, lines: [] };
    if (place.cell !== currentCode) chooseCode(place.cell);
    highlightLines(place.lines);
  });
  root.addEventListener("workbook:replay", ({ target }) => target.scrollIntoView({ block: "start" }));

  // An error may lie in a class that is not shown.
  document.addEventListener("workbook:reveal", ({ target }) => {
    if (root.hidden || root.contains(target)) return;
    if (codeCells.includes(target)) chooseCode(target);
    else {
      history.replaceState(null, "", location.href.split("#")[0]);
      closeWorkbench();
    }
  });

  root.addEventListener("workbook:run", event => {
    event.preventDefault();
    if (event.target === currentCode) runTest(findTestOfShownCode());
    else runPart();
  });
  addEventListener("keydown", event => {
    if (root.hidden || event.defaultPrevented || event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    runPart();
  });
  for (const name of ["workbook:edited", "workbook:began", "workbook:ran", "workbook:progress"])
    addEventListener(name, updateControls);
  for (const name of ["workbook:edited", "workbook:began"])
    root.addEventListener(name, () => { if (!legend.hidden) highlightLines([]); });
  const problemWatcher = new MutationObserver(updateControls);
  for (const problems of codeCells.flatMap(cell => cell.querySelector(".problems") ?? []))
    problemWatcher.observe(problems, { childList: true });
  for (const name of ["popstate", "hashchange"]) addEventListener(name, followAddress);
  isWide.addEventListener("change", followAddress);
  followAddress();
})();
