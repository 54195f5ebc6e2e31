import { cellEditor } from "./cell-editor.js";
import { cellProblems } from "./cell-problems.js";
import { cellText } from "./cell-text.js";
import { downloadMeter } from "./download-views.js";
import { element, isRendered, writeText } from "./element.js";
import { finishExercise } from "./exercises.js";
import { liveChecks } from "./live-checks.js";
import { ProtocolBand, switchKeyLine } from "./protocol-band.js";
import { runner } from "./runner.js";
import { cellRuns } from "./running.js";
import { applyTextEdit } from "./text-edit.js";

(function protocols() {
  // Decides which result stands beside a protocol: a recording while the code is ours, and otherwise
  // only what the reader has run.
  const bands = [...document.querySelectorAll(".protocol[data-recording]")].map(root => new ProtocolBand(root));
  // Skeleton.cs writes both comments.
  const isFromSkeleton = code => /^\/\/ My own version/m.test(code), gap = "// Write this method.";
  for (const band of bands) {
    if (runner.isPossible && band.cell.id) followEdits(band);
    else followSwitch(band);
  }
  if (runner.isPossible && bands.length > 0) Object.assign(window.workbookPage, { runEdit });

  // Nobody can edit the code on the first page, or on a site without .NET.
  function followSwitch(band) {
    const code = band.cell.querySelector("code").textContent;
    band.showSwitch(code);
    band.onLoad = band.onSwitch = () => {
      band.showSwitch(switchKeyLine(code, band.toggle.checked));
      if (band.recording) band.showRecording(band.toggle.checked);
    };
  }

  /** @param {ProtocolBand} band */
  function followEdits(band) {
    const { root, cell, check } = band, note = element("p", { class: "result-note" });
    const on = cellText.published(cell), off = switchKeyLine(on, false);
    // Until the editor opens, the switch only strikes the line out, and nothing is saved.
    let isStruck = false;
    // The code of the result in sight, and the reader's code when their last run began.
    let shown = null, started = null;
    const code = () => isStruck ? off : cellText.text(cell);
    const ownSources = () => cellText.sources().map((text, number) => number === cellText.number(cell) ? code() : text);
    // The cells that decide the result. The recording has no code for the others.
    const inputs = () => [cell, check, ...band.recording?.sources.flatMap((text, number) => text ? [cellText.cellAt(number)] : []) ?? []];
    const showsResultOf = sources => shown !== null && inputs().map(cellText.number).every(number => shown[number] === sources[number]);
    const isRecorded = () => [on, off].includes(code().trimEnd()) && inputs().every(each => each === cell || !cellText.isChanged(each));
    const clearStatus = () => writeText(cell.querySelector(".run-status"), "");
    const run = () => cellRuns.run(check, each => each === cell ? code() : null);

    function showNote(words) {
      writeText(note, words);
      if (!note.isConnected) check.prepend(note);
    }

    function showResult() {
      band.showSwitch(code());
      if (showsResultOf(ownSources())) return note.remove();
      if (cellRuns.isRunning(check) && isRecorded()) return;
      if (isRecorded()) {
        if (!band.recording) return;
        band.showRecording(band.toggle.checked);
        clearStatus();
        shown = ownSources();
      } else if (check.querySelector("[data-ran]")) showNote("This result is from before your change.");
      else {
        band.clearResult();
        shown = null;
        showNote(cellRuns.isRunning(check) ? "The check is testing your code…" : "Press Run to check your code, and to watch it play.");
      }
    }

    function takeResult() {
      const sources = cellRuns.sourcesOf(check.querySelector("[data-ran]"));
      if (sources !== started.sources) return showResult();
      const [ranCode, ranCheck] = [cell, check].map(each => sources[cellText.number(each)]);
      shown = sources;
      if (!showsResultOf(started.ownSources)) return showNote("This result comes from the link's code, and not from yours.");
      const hasPassed = check.querySelector(".wb-check[data-passed=true]") && ranCheck.trimEnd() === cellText.published(check);
      showResult();
      if (!hasPassed || !isFromSkeleton(ranCode) || !check.dataset.checks) return;
      finishExercise(check.dataset.checks);
      if (showsResultOf(ownSources())) showNote("✓ Your own version passes, so this exercise is done.");
    }

    band.onLoad = () => { if (shown === null) showResult(); };
    band.onSwitch = isOn => {
      if (cellRuns.isRunning(check)) cellRuns.stop();
      if (cell.matches(".editing")) cellText.write(cell, switchKeyLine(code(), isOn), "before you used the switch");
      else isStruck = !isOn;
      showResult();
      if (!isRecorded()) run();
    };
    cell.addEventListener("workbook:editing", () => { if (isStruck) cellText.write(cell, off); });
    // The caret starts at the key line, because that line is in sight.
    cell.addEventListener("workbook:editing", () => {
      const field = cellEditor.fieldOf(cell), box = cell.querySelector(".code-box");
      field.select(Math.max(0, code().indexOf("// the key line")));
      // The editor first guesses its height, and a low guess would scroll the code.
      box.style.setProperty("--held-height", `${box.offsetHeight}px`);
      field.ready.then(() => requestAnimationFrame(() => setTimeout(() => box.style.removeProperty("--held-height"))));
    }, { once: true });
    cell.addEventListener("workbook:edited", ({ detail }) => {
      isStruck = false;
      if (detail.by !== "storage" && !cellRuns.isRunning(check)) clearStatus();
    });
    for (const name of ["workbook:editing", "workbook:reveal"])
      cell.addEventListener(name, () => { if (!cellRuns.isRunning(check)) band.showTab(false); });
    addEventListener("workbook:edited", ({ target }) => { if (inputs().includes(target)) showResult(); });
    root.addEventListener("workbook:run", event => {
      event.preventDefault();
      run();
      if (root.getBoundingClientRect().top < 0) root.scrollIntoView();
    });
    check.addEventListener("workbook:began", ({ detail: sources }) => {
      started = { sources, ownSources: ownSources() };
      band.showTab(true);
      showResult();
    });
    check.addEventListener("workbook:ran", takeResult);
    showResult();
    if (check.dataset.checks) offerSkeleton(band);
  }

  /** @param {ProtocolBand} band */
  function offerSkeleton(band) {
    const { cell, check } = band, button = element("button", { type: "button", class: "write-it" });
    const task = document.querySelector(`[data-exercise="${check.dataset.checks}"]`)?.closest(".prose");
    if (!task) return;
    const isBegun = () => isFromSkeleton(cellText.text(cell));
    function paint() {
      task.classList.toggle("not-begun", !isBegun());
      writeText(button, isBegun() ? "Go to my code" : "Start writing");
    }
    button.onclick = async () => {
      const { skeleton } = await band.load(), opener = cell.querySelector(".open-workbench");
      if (!isBegun()) {
        band.clearResult();
        cellText.write(cell, skeleton, "before “Write it yourself”");
        // A phone has no workbench, so its reader first reads the task where it is.
        if (!isRendered(opener)) return;
      }
      if (isRendered(opener)) opener.click();
      else band.root.scrollIntoView({ behavior: "instant" });
      const field = cellProblems.focus(cell), start = field.text().indexOf(gap);
      if (start >= 0) field.select(start, start + gap.length);
      field.ready.then(field.showCaret);
    };
    task.append(button);
    cell.addEventListener("workbook:edited", paint);
    paint();
  }

  // Runs the check on a copy of the original protocol, with one text replaced, and shows the result in
  // `place`. Says whether the check has passed; null if it could not run.
  async function runEdit(old, replacement, place) {
    const meter = downloadMeter(), status = element("p", { role: "status" }, "The check is testing this edit… ");
    place.replaceChildren(status);
    try {
      const band = bands.find(({ cell }) => applyTextEdit(cellText.published(cell), old, replacement) !== null);
      if (!band) throw new Error("The protocol does not have the text to replace.");
      const code = applyTextEdit((await band.load()).sources.at(-2), old, replacement);
      const html = await liveChecks.run(band.sourcesWith(code), progress => {
        meter.show(progress);
        if (progress.share === 1) meter.remove();
        else status.append(meter);
      });
      // A later call has taken the place.
      if (status.parentNode !== place) return null;
      status.remove();
      band.showOutputs(place, cellText.namePlaces(html), code);
      return place.querySelector(".wb-check[data-passed=true]") !== null;
    } catch (error) {
      status.replaceChildren(`The check could not run. ${error.message}`);
      return null;
    }
  }
})();
