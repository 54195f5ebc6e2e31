// Runs in each page's head, so that content the reader has seen is never covered, even for a moment.
(function () {
  const root = document.documentElement;
  const open = new Set();
  const told = new Set();
  const sheet = document.head.appendChild(document.createElement("style"));
  const paint = () => {
    sheet.textContent = [
      ...[...open].map(cell => `.js .covered[data-of="${cell}"] { display: block; }`),
      ...[...told].map(cell => `.js .prediction[data-cell="${cell}"] .reason { display: block; }`),
    ].join("\n");
  };
  let all = false;
  let onPaper = false;
  const paintAll = () => root.classList.toggle("uncovered", all || onPaper);

  window.workbookCovers = {
    isOpen: cell => all || open.has(cell),
    open(cell) { open.add(cell); paint(); },
    close(cell) { open.delete(cell); paint(); },
    // Shows every reason: the best explanation is often behind a wrong choice.
    tell(cell) { told.add(cell); paint(); },
    untell(cell) { if (told.delete(cell)) paint(); },
    showAll(on) { all = on; paintAll(); },
  };

  // All sites of a host share one storage, so an instructor's course adds its folder to each key.
  // Our own course adds nothing, because its readers already have work under the bare keys.
  const folder = document.querySelector("meta[name=workbook-course]")?.getAttribute("content");
  root.dataset.keySuffix = folder ? ` ${new URL(folder, location.href).pathname}` : "";

  try {
    const kept = JSON.parse(localStorage.getItem(`workbook.progress.v1${root.dataset.keySuffix}`)) ?? {};
    const lecture = document.querySelector("meta[name=workbook-lecture]")?.content;
    const predictions = Object.entries(kept.lectures?.[lecture]?.predictions ?? {});
    for (const [cell, prediction] of predictions) {
      if (prediction?.shown !== true || !/^[\w-]{1,64}$/.test(cell)) continue;
      open.add(cell);
      told.add(cell);
    }
    all = kept.showAll === true;
  } catch { /* nothing is kept, or a browser forbids storage to file:// pages */ }
  paint();
  paintAll();

  // Print shows everything. This listener is the first, so stages and figures are visible when they are measured.
  addEventListener("beforeprint", () => {
    onPaper = true;
    paintAll();
    // Paper cannot be unfolded. Solutions, a picture's code, a rule's story and an outcome's run are printed
    // only if the reader has opened them.
    for (const fold of document.querySelectorAll("main details:not(.solution, .input, .wb-rule, .rule, .oc-answer)")) fold.open = true;
  });
  addEventListener("afterprint", () => { onPaper = false; paintAll(); });
})();
