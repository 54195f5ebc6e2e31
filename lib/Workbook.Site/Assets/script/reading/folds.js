import { fragmentId, isRendered, openFolds } from "../element.js";

(function folded() {
  const findTarget = () => document.getElementById(fragmentId(location.hash));
  // A link into something folded opens it.
  function revealTarget() {
    const target = findTarget();
    if (!target) return;
    openFolds(target);
    target.scrollIntoView();
  }

  // After a reload or Back, the browser returns to the reader's place, whatever the address names.
  // That place is right only if the same folds are open. A fold is known by its summary, too, so
  // that a changed page opens no other fold.
  const storageKey = `workbook.folds ${location.pathname}`;
  const foldsByName = new Map([...document.querySelectorAll("main details")]
    .map((fold, index) => [`${index} ${fold.querySelector("summary")?.textContent}`, fold]));
  function restoreFolds() {
    try {
      const names = JSON.parse(sessionStorage.getItem(storageKey));
      for (const [name, fold] of foldsByName) fold.open ||= names?.includes(name);
      // The page that the reader has left may have been only a placeholder (WaitingPage.cs).
      return names !== null;
    } catch {
      return true;
    }
  }
  addEventListener("pagehide", () => {
    const names = [...foldsByName].filter(([, fold]) => fold.open).map(([name]) => name);
    try {
      sessionStorage.setItem(storageKey, JSON.stringify(names));
    } catch { /* the storage is full or forbidden */ }
  });

  const [arrival] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  const isReturn = ["reload", "back_forward"].includes(arrival?.type) && history.scrollRestoration === "auto";
  const isRestored = isReturn && restoreFolds();
  if (!isRestored) revealTarget();

  // On Back within the page, Chromium may prefer the section to the reader's place. So each entry
  // of the history notes its place, and only a new entry has none.
  addEventListener("scrollend", () => {
    try {
      if (location.hash) history.replaceState({ ...history.state, scrollY }, "");
    } catch { /* Safari refuses many changes in a row, and a sandbox may refuse all */ }
  });
  // The place is read at once, because the browser's own jump may overwrite it before "hashchange".
  let notedTop;
  addEventListener("popstate", ({ state }) => { notedTop = state?.scrollY; });
  addEventListener("hashchange", () => {
    if (notedTop === undefined) revealTarget();
    else scrollTo({ top: notedTop, behavior: "instant" });
  });
  // A link to the address that the page already has causes no "hashchange".
  document.addEventListener("click", event => {
    if (location.hash && event.target.closest("a")?.href === location.href) revealTarget();
  });

  // The window may have changed while a figure was folded away. A figure with a width is being printed.
  document.addEventListener("toggle", ({ target: fold }) => {
    if (!fold.open) return;
    for (const plot of fold.querySelectorAll(".js-plotly-plot")) {
      if (isRendered(plot) && !plot.layout.width) window.Plotly.Plots.resize(plot);
    }
  }, { capture: true });

  // A long table stays in a box until the reader asks for all of it.
  document.addEventListener("click", event => {
    const button = event.target.closest(".all-rows");
    if (!button) return;
    const box = /** @type {HTMLElement} */ (button.previousElementSibling);
    box.classList.remove("tall");
    box.focus();
    button.remove();
  });

  addEventListener("beforeprint", () => {
    if (location.protocol !== "file:") return;
    // In a PDF, a link to another file would reveal the author's folders, and no student could follow it.
    for (const link of document.querySelectorAll("a[href]:not([href^='#'], [href*='://'])")) {
      const href = link.getAttribute("href");
      link.removeAttribute("href");
      addEventListener("afterprint", () => link.setAttribute("href", href), { once: true });
    }
  });
})();
