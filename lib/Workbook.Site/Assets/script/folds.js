import { idIn } from "./element.js";

(function folded() {
  // A link into something folded opens it.
  const open = () => {
    const target = document.getElementById(idIn(location.hash));
    for (let fold = target && target.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
    if (target) target.scrollIntoView();
  };
  addEventListener("hashchange", open);
  if (location.hash) open();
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
    // Paper cannot be unfolded. Solutions, a picture's code and a rule's story are printed only if the reader has opened them.
    for (const fold of document.querySelectorAll("main details:not(.solution, .input, .wb-rule, .rule)")) fold.open = true;
    if (location.protocol !== "file:") return;
    // In a PDF, a link to another file would reveal the author's folders, and no student could follow it.
    for (const link of document.querySelectorAll("a[href]:not([href^='#'], [href*='://'])")) {
      const href = link.getAttribute("href");
      link.removeAttribute("href");
      addEventListener("afterprint", () => link.setAttribute("href", href), { once: true });
    }
  });
})();
