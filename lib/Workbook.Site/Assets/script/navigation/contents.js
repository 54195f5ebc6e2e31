import { closeOnDismiss } from "./dismissal.js";
import { element, fragmentId, isRendered } from "../element.js";

// The list "On this page" opens from the bar. A lecture in a wide window also has it in the margin.
(function contents() {
  const links = [...document.querySelectorAll(".contents a")];
  const headings = links.map(link => document.getElementById(fragmentId(link.hash)));
  if (!headings.some(Boolean)) return;
  const fold = document.querySelector(".contents details");
  const list = fold.querySelector("ol");
  const close = () => { fold.open = false; };
  closeOnDismiss({ button: fold.querySelector("summary"), list, isOpen: () => fold.open, close });
  list.addEventListener("click", close);

  // A keyboard and a screen reader have the list in the bar, so they skip its copy.
  const title = element("p", {}, fold.querySelector("span").textContent);
  const margin = element("nav", { class: "margin-contents", "aria-hidden": true }, title, list.cloneNode(true));
  const marginLinks = [...margin.querySelectorAll("a")];
  for (const part of [margin, ...marginLinks]) part.tabIndex = -1;
  if (document.body.matches(".lecture")) document.querySelector("main").after(margin);

  const widePartSelector = "article :is(.title-row, .protocol, .cell:not(.has-stage), .has-stage > *)";
  let markedIndex = -1;
  let isFrameRequested = false;
  fold.addEventListener("toggle", () => { list.scrollTop = links[markedIndex].offsetTop - list.clientHeight / 2; });

  function markCurrentSection() {
    const readingLine = innerHeight * 0.25;
    const hasBegun = heading => heading && isRendered(heading) && heading.getBoundingClientRect().top < readingLine;
    const index = Math.max(0, headings.findLastIndex(hasBegun));
    if (index === markedIndex) return;
    for (const someLinks of [links, marginLinks]) {
      someLinks[markedIndex]?.removeAttribute("aria-current");
      someLinks[index].setAttribute("aria-current", "location");
    }
    markedIndex = index;
    if (!margin.matches(":hover")) margin.scrollTop = marginLinks[index].offsetTop - margin.clientHeight / 2;
  }

  // A stage, a protocol or a wide table needs the margin itself.
  function makeRoomInMargin() {
    const { left, top, bottom, width } = margin.getBoundingClientRect();
    if (width === 0) return;
    const isInTheWay = part => {
      const box = part.getBoundingClientRect();
      return box.right > left && box.top < bottom && box.bottom > top && isRendered(part);
    };
    margin.classList.toggle("shown", ![...document.querySelectorAll(widePartSelector)].some(isInTheWay));
  }

  function update() {
    isFrameRequested = false;
    markCurrentSection();
    makeRoomInMargin();
  }

  function updateSoon() {
    if (!isFrameRequested) requestAnimationFrame(update);
    isFrameRequested = true;
  }

  for (const name of ["scroll", "resize"]) addEventListener(name, updateSoon, { passive: true });
  new ResizeObserver(updateSoon).observe(document.querySelector("main"));
  markCurrentSection();
})();
