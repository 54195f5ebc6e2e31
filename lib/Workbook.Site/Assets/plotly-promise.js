/* global downloads, downloadNotices -- the page's script has declared them when the page has loaded */

// Plotly.js is large, and keeps a browser busy for most of a second. So it loads after the page, and
// only for a nearby figure or for printing. All drawing code waits for this promise, including a
// cell's own HTML. After a failed download, the promise waits for the reader to try again.
(function () {
  const { address } = document.currentScript.dataset;
  let loadPromise;
  const loadPlotly = async () => {
    if (document.readyState !== "complete") await new Promise(resolve => addEventListener("load", resolve));
    const download = onProgress => downloads.load([address], onProgress);
    const onFailure = () => document.body.classList.add("without-plotly");
    await downloadNotices.insist("the figures", download, { places: ".figure, .wb-figure", onFailure });
  };
  Object.defineProperty(window, "workbookPlotly", {
    get() {
      loadPromise ??= loadPlotly();
      return loadPromise;
    },
    set() { },
  });
})();
