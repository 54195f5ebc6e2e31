// Fetches the packs that PagePack.cs has written. They are script files, because a page opened from
// a file can load nothing else. From a server, the browser caches them for the whole site.
const runPacks = (function runPacks() {
  const packs = {}, loads = new Map(), loaded = new Set();
  window.workbookFiles = (name, part, text) => { (packs[name] ??= [])[part] = text; };

  function load(src) {
    if (!loads.has(src)) {
      loads.set(src, loadScript(src).then(() => loaded.add(src), () => {
        loads.delete(src);
        throw new Error(`${src.split("?")[0]} could not be loaded.`);
      }));
    }
    return loads.get(src);
  }

  return {
    // The parts of a pack that has been fetched, in Base64.
    get: name => packs[name],

    // Fetches the scripts that belong to the named packs. `tell` receives the share that has loaded.
    fetch(scripts, names, tell) {
      const missing = scripts.filter(src => !loaded.has(src) && names.includes(src.match(/(\w+)-\d+\.js/)[1]));
      let come = 0;
      return Promise.all(missing.map(src => load(src).then(() => tell?.(++come / missing.length))));
    },
  };
})();
