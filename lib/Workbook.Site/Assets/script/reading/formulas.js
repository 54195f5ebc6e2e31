import { downloadNotices } from "../loading/download-views.js";
import { downloads } from "../loading/downloads.js";
/* global MathJax */

function showFormulas() {
  // Only a page with formulas names MathJax. Until it has loaded, the reader sees their TeX.
  const source = document.querySelector("meta[name=workbook-mathjax]");
  if (!source || !document.querySelector(".formula")) return;
  if (window.MathJax) {
    MathJax.typesetPromise?.([".formula"]);
    return;
  }

  window.MathJax = {
    // The menu, "require" and "autoload" would fetch more files; "html" would allow links that run scripts.
    tex: {
      inlineMath: [["$", "$"], ["\\(", "\\)"]],
      packages: { "[-]": ["require", "autoload", "html"] },
      // Equations get numbers as in LaTeX. A cell that runs again repeats its labels.
      tags: "ams",
      ignoreDuplicateLabels: true,
    },
    options: { enableMenu: false },
    startup: {
      elements: [".formula"],
      pageReady: () => MathJax.startup.defaultPageReady()
        .then(() => dispatchEvent(new CustomEvent("workbook:output", { detail: [] }))),
    },
  };
  // A site that was made without npm has no copy of its own.
  const { remote, integrity } = source.dataset;
  const loadMathJax = onProgress => downloads.load([source.content], onProgress).catch(error => {
    if (!error.isGone) throw error;
    return downloads.load([remote], onProgress, integrity).catch(failure => {
      failure.message = "This site was made without MathJax, so formulas appear as TeX "
        + `until its public copy has loaded. ${failure.message}`;
      throw failure;
    });
  });
  downloadNotices.insist("the formulas", loadMathJax, { places: ".formula" });
}
showFormulas();
addEventListener("workbook:added", showFormulas);
addEventListener("workbook:output", event => {
  const outputs = /** @type {CustomEvent<Element[]>} */ (event).detail ?? [];
  if (outputs.some(output => output.matches(".latex"))) showFormulas();
});
