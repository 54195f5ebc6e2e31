import { downloads } from "../loading/downloads.js";
import { element, isShortcut } from "../element.js";

(function printing() {
  // A browser prints at once, but figures and late pictures come only when they are near. So Ctrl+P
  // first sends a "beforeprint" of its own, whose listeners add their promises to its `detail`.
  // The browser's menu can't be delayed: there, what is missing prints as a sentence (paper.css).
  let notice = null;
  addEventListener("keydown", event => {
    if (!isShortcut(event, "p")) return;
    // A reader who presses the keys again does not want to wait, and gets the browser's own print.
    if (notice) return removeNotice();
    event.preventDefault();
    drawAndPrint();
  });
  addEventListener("workbook:print", () => { if (!notice) drawAndPrint(); });

  async function drawAndPrint() {
    const ownNotice = element("p", { class: "notice floating", role: "status" },
      "The figures are being drawn for printing. To print without them, press Ctrl+P or ⌘P.");
    notice = ownNotice;
    document.body.append(notice);
    const drawingPromises = [];
    dispatchEvent(new CustomEvent("beforeprint", { detail: drawingPromises }));
    await Promise.allSettled(drawingPromises);
    if (notice !== ownNotice) return;
    removeNotice();
    print();
  }

  function removeNotice() {
    notice.remove();
    notice = null;
  }

  // `chromium --headless --print-to-pdf` prints as soon as the page has loaded, without a warning.
  // So in a headless browser, the page has loaded only when the files of its pictures have.
  if (navigator.userAgent.includes("HeadlessChrome")) delayLoadEvent(loadPictureFiles());

  function loadPictureFiles() {
    const sources = [...document.querySelectorAll("head > script[data-address], [data-later]")];
    return Promise.allSettled(sources.map(({ dataset }) => downloads.load([dataset.address ?? dataset.later])));
  }

  // A page waits for its frames, and a frame is loading for as long as its document is open.
  /** @param {Promise<unknown>} work */
  async function delayLoadEvent(work) {
    const frame = element("iframe", { hidden: "" });
    document.body.append(frame);
    frame.contentDocument?.open();
    await work;
    frame.contentDocument?.close();
    frame.remove();
  }

  // Each of these places is hidden or emptied when its picture arrives.
  addEventListener("beforeprint", () => {
    for (const place of document.querySelectorAll(".in-words, .wb-figure:not([data-drawn]), [data-later]")) {
      if (place.querySelector(".not-ready")) continue;
      place.append(element("i", { class: "not-ready" }, "This picture was not ready. Print once more to get it."));
    }
  });

  // Widths are in rem, because the paper has smaller letters than the screen.
  const paperWidth = 46;
  const minTableZoom = 0.5;
  addEventListener("beforeprint", fitWidePartsToPaper);
  function fitWidePartsToPaper() {
    const parts = [...document.querySelectorAll("main :is(table, mjx-container[display])")];
    const rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
    for (const part of parts) part.classList.add("narrowest");
    const zooms = parts.map(part => Math.min(1, paperWidth * rem / part.scrollWidth));
    for (const [index, part] of parts.entries()) {
      const isTooWide = part.matches("table") && zooms[index] < minTableZoom;
      part.classList.remove("narrowest");
      part.classList.toggle("too-wide", isTooWide);
      part.style.setProperty("--paper-zoom", String(isTooWide ? minTableZoom : zooms[index]));
    }
  }

  // A plot that could not be drawn anew for the paper is scaled to fit it.
  addEventListener("beforeprint", fitPlotsToPaper);
  function fitPlotsToPaper() {
    for (const svg of document.querySelectorAll(".main-svg[width]"))
      svg.setAttribute("viewBox", `0 0 ${svg.getAttribute("width")} ${svg.getAttribute("height")}`);
  }
  addEventListener("afterprint", () =>
    document.querySelectorAll(".main-svg").forEach(svg => svg.removeAttribute("viewBox")));
})();
