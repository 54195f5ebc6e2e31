// Runs in each page's head, so that content the reader has seen is never covered, even for a moment.
(function () {
  const root = document.documentElement;
  const openCells = new Set();
  const explainedCells = new Set();
  const sheet = document.createElement("style");
  document.head.appendChild(sheet);
  const writeStyle = () => {
    sheet.textContent = [
      ...[...openCells].map(cell => `.js .covered[data-of="${cell}"] { display: block; }`),
      ...[...explainedCells].map(cell => `.js .prediction[data-cell="${cell}"] .reason { display: block; }`),
    ].join("\n");
  };
  let showsAll = false;
  let isPrinting = false;
  const updateRootClass = () => root.classList.toggle("uncovered", showsAll || isPrinting);

  window.workbookCovers = {
    isOpen: cell => showsAll || openCells.has(cell),
    open(cell) {
      openCells.add(cell);
      writeStyle();
    },
    close(cell) {
      openCells.delete(cell);
      writeStyle();
    },
    // Shows every reason: the best explanation is often behind a wrong choice.
    tell(cell) {
      explainedCells.add(cell);
      writeStyle();
    },
    untell(cell) { if (explainedCells.delete(cell)) writeStyle(); },
    showAll(isOn) {
      showsAll = isOn;
      updateRootClass();
    },
  };

  // All sites of a host share one storage, so an instructor's course adds its folder to each key.
  // Our own course adds nothing, because its readers already have work under the bare keys.
  const folder = document.querySelector("meta[name=workbook-course]")?.getAttribute("content");
  root.dataset.keySuffix = folder ? ` ${new URL(folder, location.href).pathname}` : "";

  try {
    const progress = JSON.parse(localStorage.getItem(`workbook.progress.v1${root.dataset.keySuffix}`)) ?? {};
    const lecture = document.querySelector("meta[name=workbook-lecture]")?.content;
    const predictions = Object.entries(progress.lectures?.[lecture]?.predictions ?? {});
    for (const [cell, prediction] of predictions) {
      if (prediction?.shown !== true || !/^[\w-]{1,64}$/.test(cell)) continue;
      openCells.add(cell);
      explainedCells.add(cell);
    }
    showsAll = progress.showAll === true;
  } catch { /* nothing is kept, or a browser forbids storage to file:// pages */ }
  writeStyle();
  updateRootClass();

  // Print shows everything. This listener is the first, so stages and figures are visible when they are measured.
  addEventListener("beforeprint", () => {
    isPrinting = true;
    updateRootClass();
    // Paper cannot be unfolded. Solutions, a picture's code, a rule's story and an outcome's run are printed
    // only if the reader has opened them.
    const folds = document.querySelectorAll("main details:not(.solution, .input, .wb-rule, .rule, .oc-answer)");
    for (const fold of folds) fold.open = true;
  });
  addEventListener("afterprint", () => {
    isPrinting = false;
    updateRootClass();
  });
})();
