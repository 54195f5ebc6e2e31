// Runs in each page's head, because the other scripts rely on it.
(function () {
  // All sites of a host share one storage, so an instructor's course adds its folder to each key.
  // Our own course adds nothing, because its readers already have work under the bare keys.
  const folder = document.querySelector("meta[name=workbook-course]")?.getAttribute("content");
  document.documentElement.dataset.keySuffix = folder ? ` ${findWorkPath(new URL(folder, location.href))}` : "";

  // A site that has moved goes on with the path that it had before (moved-site.js).
  function findWorkPath({ pathname }) {
    try {
      return JSON.parse(localStorage.getItem("workbook.folders.v1"))?.[pathname] ?? pathname;
    } catch {
      return pathname;
    }
  }

  // This listener is the first, so stages and figures are visible when they are measured.
  addEventListener("beforeprint", () => {
    // Paper cannot be unfolded. Solutions, a picture's code, a rule's story and an outcome's run
    // are printed only if the reader has opened them.
    const folds = document.querySelectorAll("main details:not(.solution, .input, .wb-rule, .rule, .oc-answer)");
    for (const fold of folds) fold.open = true;
  });
})();
