(function running() {
  // Each cell can be changed and run where it stands; what it shows then takes the place of what is published, until that is restored.
  if (!runner.isPossible) return document.body.classList.remove("runs");
  const longRun = 10;
  let current = null;
  document.querySelectorAll(".run-bar").forEach(prepare);

  function prepare(bar) {
    const cell = bar.closest(".cell");
    const code = cellText.code(cell);
    const [run, edit, restore] = ["Run", "Edit", "Restore"].map(text => element("button", { type: "button" }, text));
    const status = element("span", { class: "run-status", role: "status" });
    run.className = "run";
    run.title = "Run this cell and any earlier cells it needs (Ctrl+Enter)";
    restore.title = "Restore the original code and result";
    bar.append(run, edit, restore, status);
    const state = { cell, run, status, published: null, shown: [], marks: [] };

    // Code is a text to read and to follow links in, until somebody wants to write.
    function write() {
      if (code.isContentEditable) return;
      code.contentEditable = "plaintext-only";
      Object.assign(code, { spellcheck: false, autocapitalize: "off", role: "textbox", ariaMultiLine: "true", ariaLabel: "Code of this cell" });
    }
    code.addEventListener("mousedown", event => { if (!event.target.closest("a") && !matchMedia("(hover: none)").matches) write(); });
    edit.addEventListener("click", () => { cellText.unfold(cell); write(); code.focus(); });
    // Not on the click itself: the text would move away under the pointer.
    for (const name of ["keydown", "beforeinput"]) code.addEventListener(name, () => code.isContentEditable && cellText.unfold(cell));
    code.addEventListener("blur", () => { if (document.hasFocus()) for (const name of ["contenteditable", "role", "aria-multiline", "aria-label"]) code.removeAttribute(name); });
    code.addEventListener("keydown", event => {
      if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
      event.preventDefault();
      begin(state);
    });
    code.addEventListener("input", () => {
      unmark(state);
      cellText.keep(cell);
      paint();
    });
    run.addEventListener("click", () => current === state ? stop("Stopped.") : begin(state));
    restore.addEventListener("click", () => {
      if (current === state) stop("");
      cellText.restore(cell);
      unmark(state);
      unshow(state);
      status.textContent = "";
      code.dispatchEvent(new Event("input", { bubbles: true }));
      run.focus();
    });
    state.paint = paint;
    if (cellText.recall(cell)) status.textContent = "You edited this code. Run it to update the result.";
    paint();

    function paint() {
      restore.hidden = !state.published && !cellText.isChanged(cell);
    }
  }

  async function begin(state) {
    if (current) stop("Stopped.");
    const { cell, run, status } = state;
    const number = cellText.number(cell), since = performance.now();
    let phase = "Loading .NET…";
    const tell = () => {
      const seconds = (performance.now() - since) / 1000;
      status.textContent = phase + (seconds < 2 ? "" : ` ${seconds.toFixed(0)} s`) + (seconds < longRun ? "" : ". Still working; press Stop to cancel.");
    };
    const clock = setInterval(tell, 500);
    current = Object.assign(state, { clock, isFresh: true });
    run.textContent = "Stop";
    cell.classList.add("running");
    unmark(state);
    tell();
    try {
      const isDone = await runner.run(number, cellText.sources(), (what, ...values) => {
        if (current !== state) return;
        if (what === "load") phase = values[0] < 1 ? `Loading .NET (first time only): ${(values[0] * 100).toFixed(0)} %` : "Starting .NET…";
        else if (what === "begin") phase = values[0] === number ? "Running…" : `Running cell ${values[0] + 1} first…`;
        else if (what === "show") show(state, ...values);
        else mark(state, ...values);
        tell();
      });
      if (current === state && state.clock === clock) {
        if (state.isFresh) publishedAway(state);
        end(state, isDone ? `Ran in ${((performance.now() - since) / 1000).toFixed(1)} s.` : "The cell failed.");
      }
    } catch (error) {
      if (current === state && state.clock === clock) end(state, `The cell could not run: ${error.message}`);
    }
  }

  function stop(words) {
    const state = current;
    runner.stop();
    end(state, words);
  }

  function end(state, words) {
    clearInterval(state.clock);
    current = null;
    state.run.textContent = "Run";
    state.cell.classList.remove("running");
    state.status.textContent = words;
    state.paint();
  }

  // The first thing that a run shows takes the place of all that stood there.
  function publishedAway(state) {
    state.isFresh = false;
    state.cell.classList.remove("running");
    const bar = state.cell.querySelector(".run-bar");
    const old = [];
    while (bar.nextSibling) old.push(bar.parentNode.removeChild(bar.nextSibling));
    state.published ??= old;
    state.shown = [];
  }

  function show(state, place, html) {
    if (state.isFresh) publishedAway(state);
    const frame = document.createElement("template");
    frame.innerHTML = html;
    // Scripts that come as text do not run by themselves.
    for (const script of frame.content.querySelectorAll("script:not([type]), script[type='text/javascript'], script[type=module]"))
      script.replaceWith(element("script", { type: script.type }, script.textContent));
    const nodes = [...frame.content.children];
    const old = state.shown[place];
    if (old) old[0].before(...nodes);
    else state.cell.append(...nodes);
    old?.forEach(node => node.remove());
    state.shown[place] = nodes;
    dispatchEvent(new CustomEvent("workbook:output", { detail: nodes }));
  }

  function unshow(state) {
    if (!state.published) return;
    state.isFresh = true;
    const published = state.published;
    publishedAway(state);
    state.cell.append(...published);
    state.published = null;
  }

  function mark(state, line, message) {
    const bar = element("span", { class: "wrong-line", title: message });
    bar.style.setProperty("--line", line - 1);
    cellText.unfold(state.cell);
    cellText.code(state.cell).after(bar);
    state.marks.push(bar);
  }

  function unmark(state) {
    state.marks.forEach(bar => bar.remove());
    state.marks = [];
  }
})();
