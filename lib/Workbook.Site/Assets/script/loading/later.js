import { downloadNotices } from "./download-views.js";
import { downloads } from "./downloads.js";
import { isRendered, nearMargin } from "../element.js";

(function later() {
  // Parts that few readers see live in files (SharedParts.cs). Each is loaded shortly before it is
  // seen. A hidden or folded placeholder is never near.
  const nearObserver = new IntersectionObserver(
    entries => entries.filter(entry => entry.isIntersecting).forEach(entry => loadOnce(entry.target)),
    { rootMargin: nearMargin });
  const watchPlaces = root => root.querySelectorAll("[data-later]").forEach(place => nearObserver.observe(place));
  watchPlaces(document);
  addEventListener("workbook:added", ({ target }) => watchPlaces(target));

  addEventListener("beforeprint", event => {
    const places = [...document.querySelectorAll("[data-later]")].filter(place => isRendered(place));
    for (const loading of places.map(loadOnce)) event.detail?.push(loading);
  });

  const loadingsByPlace = new WeakMap();
  function loadOnce(place) {
    if (!loadingsByPlace.has(place)) loadingsByPlace.set(place, loadPicture(place));
    return loadingsByPlace.get(place);
  }

  // Each further copy of a symbol would make the browser rebuild all its uses in the page.
  const symbols = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  symbols.style.display = "none";
  function shareSymbols(picture) {
    if (!symbols.isConnected) document.body.append(symbols);
    for (const symbol of picture.querySelectorAll("symbol[id^=wb-cast-]")) {
      if (symbols.querySelector(`#${symbol.id}`)) symbol.remove();
      else symbols.append(symbol);
    }
  }

  let labelCount = 0;
  async function loadPicture(place) {
    nearObserver.unobserve(place);
    // Without its empty drawing, a phone's picture gives way to the wide one.
    function showFailure() {
      place.replaceChildren(place.closest(".wb-narrow") ? "" : "This picture is not loaded yet.");
    }
    const download = onProgress => downloads.load([place.dataset.later], onProgress);
    const options = { places: "[data-later]", onFailure: showFailure };
    const [script] = await downloadNotices.insist("a picture", download, options);

    const template = document.createElement("template");
    template.innerHTML = script.html;
    const picture = template.content;
    shareSymbols(picture);
    place.replaceChildren(picture);
    // The same drawing may appear twice on a page, so each copy gets its own ids.
    for (const drawing of place.querySelectorAll("svg[aria-labelledby]")) {
      const labels = [...drawing.querySelectorAll(":scope > :is(title, desc)")];
      for (const label of labels) {
        labelCount++;
        label.id += `-${labelCount}`;
      }
      drawing.setAttribute("aria-labelledby", labels.map(label => label.id).join(" "));
    }
    place.replaceWith(...place.childNodes);
    dispatchEvent(new CustomEvent("workbook:output", { detail: [] }));
  }
})();
