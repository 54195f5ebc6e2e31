// The worker, which runs .NET from packed files. It is started from its text, because a page opened
// from a file can't load a worker's file.
async function runWorker() {
  // Don't use `onmessage`: .NET mistakes a worker with that handler for one of its own threads, and
  // waits forever.
  const packs = await new Promise(done => addEventListener("message", ({ data }) => done(data), { once: true }));
  const [program, notebooks] = await Promise.all([unpack(packs.program), unpack(packs.notebooks)]);

  // A blob's address can't be the base of other addresses, so scripts get a made-up base. Nothing
  // is ever fetched from it.
  const script = name => URL.createObjectURL(new Blob(
    [new TextDecoder().decode(program.get(name)).replaceAll("import.meta.url", '"http://packed/dotnet.js"')], { type: "text/javascript" }));
  const { dotnet } = await import(script("dotnet.js"));
  const runtime = await dotnet.withResourceLoader((kind, name) => kind === "dotnetjs"
    ? script(name)
    : Promise.resolve(new Response(program.get(name), { headers: { "content-type": kind === "dotnetwasm" ? "application/wasm" : "application/octet-stream" } }))).create();
  program.clear();
  const tell = what => (...values) => postMessage([what, ...values]);
  runtime.setModuleImports("page", { begin: tell("begin"), show: tell("show"), mark: tell("mark") });
  await runtime.runMain();
  const { Program } = (await runtime.getAssemblyExports("Workbook.Browser.dll")).Workbook.Browser;
  for (const [name, content] of notebooks) (name.startsWith("lib/") ? Program.Load(content) : Program.Write(name, content));
  notebooks.clear();

  onmessage = async ({ data: { cell, sources, topic, question } }) => {
    if (topic) return answer(topic, question);
    try {
      postMessage(["end", await Program.Run(cell, sources)]);
    } catch (error) {
      // Reports errors that end the runtime itself, such as running out of memory.
      postMessage(["break", String(error.message ?? error)]);
    }
  };
  postMessage(["ready"]);

  function answer(topic, question) {
    try {
      postMessage(["answer", Program.Ask(topic, question)]);
    } catch (error) {
      postMessage(["refusal", String(error.message ?? error)]);
    }
  }

  // The length of a list of files, the list, and all their bytes.
  async function unpack(pack) {
    const all = await new Response(pack.stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
    const length = new DataView(all).getInt32(0, true);
    let at = 4 + length;
    return new Map(new TextDecoder().decode(new Uint8Array(all, 4, length)).split("\n").map(line => {
      const [size, name] = [parseInt(line), line.slice(line.indexOf(" ") + 1)];
      return [name, new Uint8Array(all, (at += size) - size, size)];
    }));
  }
}
