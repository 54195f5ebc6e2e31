// The script of assets/storage.html, which pages from files open in a hidden frame
// (script/shared-storage.js). It keeps the latest change to each item, from whichever page.
(function () {
  if (location.protocol !== "file:" || parent === window) return;
  const key = "workbook.all-pages.v1";

  // Adds a page's changes, and answers with those of all pages; with null if the storage refuses.
  function exchange(theirs = {}) {
    try {
      const all = JSON.parse(localStorage.getItem(key)) ?? {};
      for (const [item, change] of Object.entries(theirs)) if (!(all[item]?.at >= change.at)) all[item] = change;
      localStorage.setItem(key, JSON.stringify(all));
      // Files have no origin that a message could name. No page of the web can embed a file.
      parent.postMessage(all, "*");
    } catch {
      parent.postMessage(null, "*");
    }
  }

  addEventListener("message", event => { if (event.source === parent) exchange(event.data); });
  addEventListener("storage", event => { if (event.key === key) exchange(); });
  addEventListener("pageshow", () => exchange());
})();
