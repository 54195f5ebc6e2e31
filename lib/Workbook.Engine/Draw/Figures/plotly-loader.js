// Loads plotly.js once per page: from the browser's cache, a kernel's copy, or the public copy.
(function (source, integrity) {
  // A saved notebook names a port that another program may have by now, so the browser checks the hash.
  const download = address => fetch(address, { integrity });

  // The cache lets a saved notebook draw without its kernel and a network. Some pages may not use it.
  async function readScript() {
    const cache = await Promise.resolve().then(() => caches.open('workbook-plotly')).catch(() => null);
    const stored = await cache?.match(source);
    if (stored) return stored.text();
    const copyAddress = window.workbookPlotlyCopy;
    const response = await (copyAddress ? download(copyAddress).catch(() => download(source)) : download(source));
    await cache?.put(source, response.clone()).catch(() => null);
    return response.text();
  }

  // Editors have require.js. If the script saw its `define`, it would never set `window.Plotly`.
  function runScript(code) {
    const script = document.createElement('script');
    script.text = `(function (define, exports, module) {${code}\n})();`;
    document.head.appendChild(script);
    script.remove();
  }

  window.workbookPlotly ??= readScript().then(runScript).catch(error => {
    delete window.workbookPlotly;
    throw error;
  });
  return window.workbookPlotly;
})
