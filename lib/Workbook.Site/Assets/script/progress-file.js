import { answers } from "./answers.js";
import { codeHistory } from "./code-history.js";
import { savedCode } from "./code-store.js";
import { editedNotebook } from "./download.js";
import { saveFile } from "./element.js";
import { progress } from "./progress-store.js";

(function progressDialog() {
  // The dialog that saves the progress to a file, adds it from a file, or forgets it.
  const dialog = document.getElementById("progress");
  if (!dialog) return;
  const find = name => dialog.querySelector(name);
  const said = text => { find(".said").textContent = text; };
  const saidIfKept = text => said(progress.isKept() ? text
    : "This browser's storage is full or forbidden, so the change lasts only until you leave this page. Free some space and try again.");
  const sure = isAsked => {
    find(".sure").hidden = !isAsked;
    find(isAsked ? ".keep" : ".forget").focus();
  };

  for (const button of document.querySelectorAll(".open-progress"))
    button.addEventListener("click", () => {
      saidIfKept("");
      find(".sure").hidden = find(".clash").hidden = true;
      dialog.showModal();
      dispatchEvent(new Event("resize"));
      document.getElementById("progress-title").focus();
    });
  find(".close").addEventListener("click", () => dialog.close());
  dialog.addEventListener("click", event => { if (event.target === dialog) dialog.close(); });
  find(".show-all").addEventListener("change", ({ target: { checked } }) => progress.update(state => { state.showAll = checked; }));

  find(".save").addEventListener("click", () => {
    const name = `workbook-progress-${new Date().toISOString().slice(0, 10)}.json`;
    saveFile(name, progress.toFile(), "application/json");
    savedCode.noteFiled(savedCode.read());
    said(`Saved as ${name}.`);
  });

  const file = find("input[type=file]");
  find(".take").addEventListener("click", () => file.click());
  file.addEventListener("change", async () => {
    const [chosen] = file.files;
    if (!chosen) return;
    find(".clash").hidden = true;
    try {
      if (chosen.size > 5_000_000) throw new Error("This is not a progress file: it is far too large.");
      const raw = parse(await chosen.text());
      const code = Array.isArray(raw?.cells) ? modest({ code: await editedNotebook.codeIn(raw) }).code : addProgress(modest(progress.fromFile(raw)));
      const hasCode = Object.keys(code).length > 0;
      const clashes = savedCode.add(code);
      saidIfKept(`Added ${chosen.name} to your progress.${hasCode ? " Its code runs only when you run a cell. If the file isn't yours, read the code first." : ""}`);
      ask(clashes);
    } catch (error) {
      said(error.message);
    }
    file.value = "";
  });

  function parse(text) {
    try {
      return JSON.parse(text);
    } catch {
      throw new Error("This is not a progress file: it is not JSON.");
    }
  }

  // A file must leave room in the storage for the reader's own work. Its history has its own limit.
  function modest(theirs) {
    const cells = Object.values(theirs.code).flatMap(code => Object.keys(code)).length;
    if (cells <= 2000 && JSON.stringify({ ...theirs, history: null }).length <= 1_000_000) return theirs;
    throw new Error("This file holds more than the site can keep, so nothing was added. Copy what you need from it with an editor.");
  }

  // Adds all of a file but its code, which it returns.
  function addProgress(theirs) {
    answers.add(theirs.answers);
    progress.update(state => progress.merge(state, theirs));
    codeHistory.add(theirs.history);
    return theirs.code;
  }

  // Where the file and this browser have different code for a cell, the reader chooses.
  function ask(clashes) {
    if (clashes.length === 0) return;
    const title = page => [...dialog.querySelectorAll("tr[data-lecture]")].find(row => row.dataset.lecture === page)?.cells[0].textContent.trim() ?? page;
    const pages = [...new Set(clashes.map(([page]) => `“${title(page)}”`))].join(", ");
    const answer = words => {
      find(".clash").hidden = true;
      saidIfKept(words);
      find(".take").focus();
    };
    // "Change one line" and the programs of clients have no such button.
    const advice = clashes.every(([, cell]) => cell.startsWith("cell-"))
      ? "Whichever you choose, the other stays under “Earlier versions”." : "To keep both, press “Save to a file” first.";
    find(".clash p").textContent = `The file has different code for ${clashes.length === 1 ? "a cell" : `${clashes.length} cells`} that you have changed in ${pages}. ${advice}`;
    find(".mine").onclick = () => answer("Your code stays as it is.");
    find(".theirs").onclick = () => {
      savedCode.put(clashes);
      answer("The file's code has replaced yours.");
    };
    find(".clash").hidden = false;
    find(".mine").focus();
  }

  find(".forget").addEventListener("click", () => sure(true));
  find(".keep").addEventListener("click", () => sure(false));
  find(".really").addEventListener("click", () => {
    progress.forget();
    sure(false);
    saidIfKept("Your progress has been erased.");
  });
})();
