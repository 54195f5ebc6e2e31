// .NET for this page's cells. It loads when the first cell is run, and runs one cell at a time.
const runner = (function runner() {
  const scripts = document.querySelector("meta[name=workbook-runner]")?.content.split(" ") ?? [];
  const isPossible = scripts.length > 0 && ["WebAssembly", "Worker", "DecompressionStream"].every(name => name in window);
  let packs = null, worker = null, ready = null, hear = null, turn = 0;
  const questions = [];

  // Uses script files, because a page opened from a file can load nothing else. From a server, the
  // browser caches them for the whole site.
  function fetchPacks(tell) {
    return packs ??= new Promise((done, failed) => {
      const parts = { program: [], notebooks: [] };
      let come = 0;
      window.workbookFiles = (name, part, text) => {
        parts[name][part] = new Blob([Uint8Array.fromBase64?.(text) ?? Uint8Array.from(atob(text), letter => letter.charCodeAt(0))]);
        tell(++come / scripts.length);
        if (come === scripts.length) done({ program: new Blob(parts.program), notebooks: new Blob(parts.notebooks) });
      };
      const load = src => loadScript(src).catch(() => failed(new Error(`${src.split("?")[0]} could not be loaded.`)));
      load(assetAddress("run-worker.js")).then(isLoaded => isLoaded && scripts.forEach(load));
    }).catch(error => {
      packs = null;
      throw error;
    });
  }

  function start(tell) {
    return ready ??= fetchPacks(tell).then(files => new Promise((done, failed) => {
      const address = URL.createObjectURL(new Blob([`(${runWorker})().catch(error => postMessage(["break", String(error.message ?? error)]))`], { type: "text/javascript" }));
      worker = new Worker(address);
      worker.onerror = event => failed(new Error(event.message));
      worker.onmessage = ({ data: [what, ...values] }) => {
        if (what === "ready") done();
        else if (what === "answer") questions.shift().done(values[0]);
        else if (what === "refusal") questions.shift().failed(new Error(values[0]));
        else if (what === "break" && !hear) failed(new Error(values[0]));
        else hear?.(what, ...values);
      };
      worker.postMessage(files);
    })).catch(error => {
      end();
      throw error;
    });
  }

  function end() {
    worker?.terminate();
    worker = ready = hear = null;
    for (const { failed } of questions.splice(0)) failed(new Error("Stopping a cell also stopped this run. Try again."));
  }

  return {
    isPossible,
    hasStarted: () => ready !== null,

    // A running cell has the worker to itself.
    isBusy: () => hear !== null,

    // Asks .NET a question that needs no cell to run. `tell` receives the share of the files that
    // has loaded.
    async ask(topic, question, tell) {
      await start(tell);
      return new Promise((done, failed) => {
        questions.push({ done, failed });
        worker.postMessage({ topic, question });
      });
    },

    // Runs a cell, and says whether it came to its end. `listen` receives "begin", "show" and
    // "mark" as they come, and "load" with the share of the files that has loaded. A stopped cell
    // sends nothing more.
    async run(cell, sources, listen) {
      const mine = ++turn;
      await start(share => listen("load", share));
      return new Promise((done, failed) => {
        if (mine !== turn) return;
        hear = (what, ...values) => {
          if (what !== "end" && what !== "break") return listen(what, ...values);
          hear = null;
          if (what === "end") return done(values[0]);
          end();
          failed(new Error(values[0]));
        };
        worker.postMessage({ cell, sources });
      });
    },

    // Ends whatever runs; another worker gets ready at once, so that the next cell need not wait for it.
    stop() {
      turn++;
      if (!hear) return;
      end();
      start(() => {}).catch(() => {});
    },
  };
})();
