// Runs in each page's head, because the site's own script or style may be the file that is missing.
// That happens when a browser has kept a page, and the site has been replaced since.
addEventListener("error", function ({ target }) {
  if (!(target instanceof Element) || target.async) return;
  if (!target.matches("script[src*='assets/'], link[rel=stylesheet][href*='assets/']")) return;
  function showNotice() {
    if (document.getElementById("site-changed")) return;
    document.body.insertAdjacentHTML("afterbegin", `<p id="site-changed" role="alert" style="position:fixed;z-index:999;
      left:0;right:0;bottom:0;margin:0;padding:.7rem;color:#1d232b;background:#fdf6e3">A part of this page could not be
      loaded. The site may have changed. <button style="border:1px solid">Reload the page</button></p>`);
    document.querySelector("#site-changed button").onclick = () => location.reload();
  }
  if (document.body) showNotice();
  else addEventListener("DOMContentLoaded", showNotice);
}, true);
