import { answers } from "./answers.js";
import { codeHistory } from "./code-history.js";
import { savedCode } from "./code-store.js";
import { editedNotebook } from "./download.js";
import { saveFile } from "../element.js";
import { progress } from "./progress-store.js";
/** @import { CellEntry, ProgressFile } from "../types.js" */

(function progressDialog() {
  // The dialog that saves the progress to a file, adds it from a file, or forgets it.
  const dialog = document.getElementById("progress");
  if (!dialog) return;
  const maxNamedCells = 10;
  const storageWarning = "This browser's storage is full or forbidden, so the change lasts only until you leave "
    + "this page. Free some space and try again.";

  /** @param {string} selector */
  const findPart = selector => dialog.querySelector(selector);
  /** @param {string} text */
  const showStatus = text => { findPart(".said").textContent = text; };
  /** @param {string} text */
  const reportChange = text => showStatus(progress.isKept() ? text : storageWarning);
  /** @param {boolean} isAsked */
  const toggleConfirmation = isAsked => {
    findPart(".sure").hidden = !isAsked;
    findPart(isAsked ? ".keep" : ".forget").focus();
  };

  for (const button of document.querySelectorAll(".open-progress"))
    button.addEventListener("click", () => {
      reportChange("");
      findPart(".clash").hidden = true;
      findPart(".sure").hidden = true;
      dialog.showModal();
      dispatchEvent(new Event("resize"));
      document.getElementById("progress-title").focus();
    });
  findPart(".close").addEventListener("click", () => dialog.close());
  dialog.addEventListener("click", event => { if (event.target === dialog) dialog.close(); });

  findPart(".save").addEventListener("click", () => {
    const name = `workbook-progress-${new Date().toISOString().slice(0, 10)}.json`;
    saveFile(name, progress.toFile(), "application/json");
    savedCode.noteFiled(savedCode.read());
    showStatus(`Saved as ${name}.`);
  });

  const fileInput = findPart("input[type=file]");
  findPart(".take").addEventListener("click", () => fileInput.click());
  fileInput.addEventListener("change", async () => {
    const [file] = fileInput.files ?? [];
    if (!file) return;
    findPart(".clash").hidden = true;
    try {
      const raw = await readJson(file);
      const isNotebook = Array.isArray(raw?.cells);
      const fileData = isNotebook ? { code: await editedNotebook.codeIn(raw) } : progress.fromFile(raw);

      // Earlier versions come last, because they matter least if the storage fills up.
      if ("answers" in fileData) addProgress(fileData);
      const { clashes, leftOut } = savedCode.add(fileData.code);
      const leftOutVersions = "history" in fileData ? codeHistory.add(fileData.history, savedCode.read()) : [];
      const hasCode = Object.keys(fileData.code).length > 0;
      const caution = hasCode
        ? " Its code runs only when you run a cell. If the file isn't yours, read the code first."
        : "";
      reportChange(`Added ${file.name} to your progress.${describeLeftOut(leftOut, leftOutVersions)}${caution}`);
      askAboutClashes(clashes);
    } catch (error) {
      showStatus(error.message);
    }
    fileInput.value = "";
  });

  /** @param {File} file */
  async function readJson(file) {
    const error = new Error("This is not a progress file: it is not JSON.");
    // A file that was picked by mistake, such as a video, may be too large to read whole.
    if (/^\s*[^\s{[]/.test(await file.slice(0, 100).text())) throw error;
    try {
      return JSON.parse(await file.text());
    } catch {
      throw error;
    }
  }

  /** @type {(code: CellEntry<unknown>[], versions: CellEntry<unknown>[]) => string} */
  function describeLeftOut(code, versions) {
    const parts = [];
    if (code.length > 0) parts.push(`the code of ${nameCells(code)}`);
    if (versions.length > 0) parts.push(`some earlier versions of ${nameCells(versions)}`);
    if (parts.length === 0) return "";
    return ` This browser has no room for ${parts.join(", or for ")}, so keep the file.`;
  }

  /** @param {CellEntry<unknown>[]} cells */
  function nameCells(cells) {
    const names = [...new Set(cells.map(([page, cell]) => `${cell} in “${titleOf(page)}”`))];
    const otherCount = names.length - maxNamedCells;
    return names.slice(0, maxNamedCells).join(", ") + (otherCount > 0 ? ` and ${otherCount} more` : "");
  }

  // Adds all of a file but its code and its history.
  /** @param {ProgressFile} fileData */
  function addProgress(fileData) {
    answers.add(fileData.answers);
    progress.update(state => progress.merge(state, fileData));
  }

  /** @param {string} page */
  function titleOf(page) {
    const row = [...dialog.querySelectorAll("tr[data-lecture]")].find(({ dataset }) => dataset.lecture === page);
    return row?.cells[0].textContent.trim() ?? page;
  }

  // Where the file and this browser have different code for a cell, the reader chooses.
  /** @param {CellEntry<string>[]} clashes */
  function askAboutClashes(clashes) {
    if (clashes.length === 0) return;
    const titles = [...new Set(clashes.map(([page]) => `“${titleOf(page)}”`))].join(", ");
    /** @param {string} words */
    const closeQuestion = words => {
      findPart(".clash").hidden = true;
      reportChange(words);
      findPart(".take").focus();
    };
    const ownCode = savedCode.read();
    // The programs of clients have no such button, and a huge text doesn't fit into the history.
    const areBothKept = clashes.every(([page, cell, fileText]) => {
      const keptTexts = codeHistory.of(page, cell).versions.map(({ text }) => text);
      return cell.startsWith("cell-") && keptTexts.includes(fileText) && keptTexts.includes(ownCode[page][cell]);
    });
    const advice = areBothKept
      ? "Whichever you choose, the other stays under “Earlier versions”."
      : "To keep both, press “Save to a file” first.";
    const cells = clashes.length === 1 ? "a cell" : `${clashes.length} cells`;
    findPart(".clash p").textContent =
      `The file has different code for ${cells} that you have changed in ${titles}. ${advice}`;
    findPart(".mine").onclick = () => closeQuestion("Your code stays as it is.");
    findPart(".theirs").onclick = () => {
      savedCode.put(clashes);
      closeQuestion("The file's code has replaced yours.");
    };
    findPart(".clash").hidden = false;
    findPart(".mine").focus();
  }

  findPart(".forget").addEventListener("click", () => toggleConfirmation(true));
  findPart(".keep").addEventListener("click", () => toggleConfirmation(false));
  findPart(".really").addEventListener("click", () => {
    progress.forget();
    toggleConfirmation(false);
    reportChange("Your progress has been erased.");
  });
})();
