import { cellText } from "../storage/cell-text.js";
import { element, writeText } from "../element.js";
import { cellResults } from "./results.js";
import { runner } from "./runner.js";
import { cellRuns } from "./running.js";

// A cell with the tag `own-file` runs on a file of the reader's. The file goes only to this page's
// worker, and its name replaces the path in the cell's first variable.
(function ownFile() {
  const maxMegabytes = 100;
  /** @type {Set<string>} */
  const openedPaths = new Set();
  if (runner.isPossible) document.querySelectorAll(".run-bar[data-own-file]").forEach(addFileButton);

  // C# has three more line breaks than JSON.
  /** @param {string} name */
  function toCSharpLiteral(name) {
    /** @param {string} letter */
    const escapeLetter = letter => "\\u" + letter.charCodeAt(0).toString(16).padStart(4, "0");
    return JSON.stringify(name).replace(/[\u0085\u2028\u2029]/g, escapeLetter);
  }

  /** @param {PageElement} bar */
  function addFileButton(bar) {
    const cell = bar.closest(".cell");
    const publishedCode = cellText.published(cell);
    const variable = /^var (\w+) = .*;/m.exec(publishedCode)?.[1];
    if (!variable) return;
    // The value ends at the first semicolon outside a string.
    const valuePattern = /(?:"(?:\\.|[^"\\\n])*"|[^;"\n])*/.source;
    const declaration = new RegExp(`^var ${variable} = ${valuePattern};`, "m");
    const chooser = element("input", { type: "file", hidden: "" });
    const button = element("button",
      { type: "button", title: "The file never leaves this browser" }, "Open your own file");
    /** @param {string} words */
    const showStatus = words => { writeText(bar.querySelector(".run-status"), words); };
    bar.querySelector(".edit").after(button, chooser);
    button.addEventListener("click", () => chooser.click());
    chooser.addEventListener("change", () => {
      const [file] = chooser.files ?? [];
      // The reader may correct the file, and choose it again.
      chooser.value = "";
      if (file) runOnFile(file);
    });
    cell.addEventListener("workbook:ran", () => askForMissingFile(""));
    askForMissingFile("The result here is for the original file. ");

    /** @param {File} file */
    async function runOnFile(file) {
      if (file.size > maxMegabytes * 1e6) {
        return showStatus(
          `${file.name} has more than ${maxMegabytes} MB: download this notebook, and run it on your own machine.`);
      }
      try {
        runner.addFile(file.name, new Uint8Array(await file.arrayBuffer()));
      } catch {
        return showStatus(`${file.name} can't be read: check that it is a file that you may open.`);
      }
      const path = toCSharpLiteral(file.name);
      const text = cellText.text(cell);
      openedPaths.add(path);
      const code = declaration.test(text) ? text : publishedCode;
      cellText.write(cell, code.replace(declaration, () => `var ${variable} = ${path};`));
      cellResults.outdateUsersOf(cell);
      cellRuns?.runChain(cell);
    }

    // A reload keeps the code, but not the file.
    /** @param {string} warning */
    function askForMissingFile(warning) {
      const statement = declaration.exec(cellText.text(cell))?.[0];
      const path = statement?.match(/= ("[^/*]+");$/)?.[1];
      if (!path || openedPaths.has(path)) return;
      showStatus(`${warning}This page keeps no copy of ${path}: press “Open your own file”, and choose it.`);
    }
  }
})();
