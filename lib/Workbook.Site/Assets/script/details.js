import { element, placeTip } from "./element.js";

(function details() {
  // A part of a drawing has its details in a <title>, which browsers show only to a resting mouse. This box shows them to a finger and
  // the keyboard, too. All listeners are on the window, so they also serve drawings that arrive later.
  const titles = "svg :not(svg) > title";
  const tip = element("div", { class: "symbol-tip detail", "aria-live": "polite" });
  const steps = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 };
  const box = part => part.getBoundingClientRect();
  const titleOf = part => part.querySelector(":scope > title");
  let shown, text;
  document.body.append(tip);

  function point({ target, x, y }) {
    const label = target.closest("svg [data-label]");
    let aim = label?.closest("svg").querySelector(`[data-arrow="${label.dataset.label}"]`) ?? target;
    while (aim && !(aim.matches("svg :not(svg)") && titleOf(aim))) aim = aim.parentElement;
    show(aim, new DOMRect(x, y - 14, 0, 28));
  }
  addEventListener("pointermove", point);
  addEventListener("click", point);
  for (const name of ["focusout", "pointercancel", "resize"]) addEventListener(name, () => show());
  addEventListener("focusin", ({ target }) => target.matches("svg:focus-visible") && walk(target, 0));
  addEventListener("keydown", event => {
    const { key, target } = event;
    if (key === "Escape") show();
    // Each drawing becomes one tab stop just before it is needed. It replaces the tab stop of its
    // scrolling box.
    if (key === "Tab") for (const { ownerSVGElement: svg } of document.querySelectorAll(titles)) {
      if (!svg.closest("a, button, summary")) svg.tabIndex = 0;
      svg.closest(".wb-scroll")?.removeAttribute("tabindex");
    }
    if (!steps[key] || event.altKey || !target.matches("svg")) return;
    event.preventDefault();
    event.stopPropagation();
    walk(target, steps[key]);
  }, true);

  // Parts are visited in reading order, which in a space-time diagram is the order of time.
  function walk(svg, step) {
    const parts = [...svg.querySelectorAll(titles)].map(title => title.parentNode)
      .sort((a, b) => box(a).y - box(b).y || box(a).x - box(b).x);
    const at = parts.indexOf(shown), part = parts.at(at < 0 ? 0 : (at + step) % parts.length);
    if (!part) return;
    part.scrollIntoView({ block: "nearest", behavior: "instant" });
    // A lifeline can be taller than the window, so the box stays near its visible top.
    const { x, y, height } = box(part);
    show(part, new DOMRect(x, Math.max(y, 0), 0, Math.min(height, 120)));
    tip.append(element("p", {}, `${parts.indexOf(part) + 1} of ${parts.length}. Use the arrow keys.`));
  }

  // Without a part, this closes the box. The title is empty while the box is open, or the browser would show it a second time.
  function show(part, beside) {
    if (shown) titleOf(shown).textContent = text;
    shown?.classList.remove("detailed");
    shown = part;
    tip.textContent = text = part ? titleOf(part).textContent : "";
    if (!part) return;
    titleOf(part).textContent = "";
    part.classList.add("detailed");
    placeTip(tip, beside);
  }
})();
