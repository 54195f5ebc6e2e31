import { cellResults } from "./results.js";
import { cellText } from "../storage/cell-text.js";
import { runner } from "./runner.js";

// The compiler needs ten seconds for its first cell, and two for the next. So the page compiles
// something before the reader's first Run. That is never the reader's code, nor a link's.
export const warmUp = (function warmUp() {
  // Elsewhere, .NET is a download of 12 MB, so the page waits until the reader shows an intent.
  const isLocal = ["", "localhost", "127.0.0.1", "[::1]"].includes(location.hostname);
  const readingMs = 2000;

  // A page's own cells may be slow, or have side effects. These samples use the same parts of C#.
  const codeSample = `#r "Workbook.dll"
    using Workbook.Sim;
    record Ping(int Number) : Message;
    class Server : Process
    {
        readonly Dictionary<NodeId, int> numbers = [];
        protected override void Receive(Message message, Sender from)
        {
            if (message is Ping(var number) && number > 0) numbers[from] = number;
        }
        async Task Wait()
        {
            foreach (var number in numbers.Values) await Sleep(number.Milliseconds());
        }
    }
    Enumerable.Range(1, 2).Select(number => new { Name = $"s{number}" }).ToList()`;
  const chartSample = `#r "Workbook.dll"
    Plotly.NET.CSharp.Chart.Line<int, int, string>(x: [1, 2], y: [1, 2])`;

  /** @type {Set<string>} */
  const requestedKeys = new Set();
  /** @type {Promise<unknown>} */
  let queue = Promise.resolve();

  // Drops all that has not begun. From now on, the compiler's worker serves only the reader.
  let isCanceled = false;
  const cancel = () => { isCanceled = true; };
  addEventListener("workbook:began", cancel);

  // On a single core, the compiler would take its time from the page and its stages.
  const isWanted = () => runner.isPossible && !isCanceled
    && !navigator.connection?.saveData && navigator.hardwareConcurrency !== 1;

  // Calls `run` once for these cells. A failure is silent, because Run tries again, and says why.
  /** @type {(sources: string[], run: () => Promise<unknown>) => void} */
  function request(sources, run) {
    const key = JSON.stringify(sources);
    if (requestedKeys.has(key)) return;
    requestedKeys.add(key);
    queue = queue.then(async () => {
      if (isWanted()) await runner.prepareFor(sources);
      if (isWanted()) await run();
    }).catch(() => {});
  }

  /** @param {string} sample */
  const requestSample = sample => request([sample], () => runner.runAside([sample], () => {}));

  // Calls `warm` when the reader enters this cell's editor or, on a local page, reads its code.
  /** @type {(cell: PageElement, warm: () => void) => void} */
  function watch(cell, warm) {
    cell.addEventListener("focusin", event => { if (event.target.closest(".code-field")) warm(); });
    const code = cell.querySelector(".code-box");
    if (!isLocal || !code) return;
    let timer = 0;
    new IntersectionObserver(entries => {
      clearTimeout(timer);
      if (entries.at(-1)?.isIntersecting) timer = setTimeout(warm, readingMs);
    }).observe(code);
  }

  /** @param {PageElement} cell */
  function warmCell(cell) {
    requestSample(codeSample);
    // Run goes on to the plots that use this cell.
    const users = cellResults.listCellsBelow(cell)
      .filter(user => cellResults.listInputs(user).includes(cellText.number(cell)));
    const cellsToRun = [cell, ...users].flatMap(user => [cellText.number(user), ...cellResults.listInputs(user)]);
    if (cellsToRun.some(cellText.hasPublishedChart)) requestSample(chartSample);
  }

  // A protocol warms the compiler with its own check (protocol.js).
  for (const bar of document.querySelectorAll(".run-bar:not(.protocol[data-recording] *)")) {
    const cell = bar.closest(".cell");
    watch(cell, () => warmCell(cell));
  }

  return { cancel, request, watch, warmCompiler: () => requestSample(codeSample) };
})();
