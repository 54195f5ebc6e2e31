import { keepInBrowser } from "./shared-storage.js";

(function theme() {
  const root = document.documentElement;
  const group = document.getElementById("theme");
  const buttons = [...group.querySelectorAll("button")];
  const choice = () => root.dataset.theme ?? "auto";
  const mark = () => buttons.forEach(button => button.setAttribute("aria-pressed", String(button.dataset.themeChoice === choice())));
  function show(chosen) {
    if (chosen === "light" || chosen === "dark") root.dataset.theme = chosen;
    else delete root.dataset.theme;
    mark();
    dispatchEvent(new Event("workbook:theme"));
  }
  group.addEventListener("click", event => {
    const chosen = event.target.closest("button")?.dataset.themeChoice;
    if (!chosen) return;
    try { keepInBrowser("workbook.theme", chosen); } catch { /* not remembered, where the browser forbids it */ }
    show(chosen);
  });
  addEventListener("storage", ({ key }) => { if (key === "workbook.theme") show(localStorage.getItem(key)); });
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => dispatchEvent(new Event("workbook:theme")));
  mark();
})();
