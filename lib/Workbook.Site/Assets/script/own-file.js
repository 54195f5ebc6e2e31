import { cellText } from "./cell-text.js";
import { element, writeText } from "./element.js";
import { runner } from "./runner.js";
import { cellRuns } from "./running.js";

// A cell with the tag `own-file` runs on a file of the reader's. The file goes only to this page's
// worker, and its name replaces the path in the cell's first variable.
(function ownFile() {
  const mostMegabytes = 100, opened = new Set();
  if (runner.isPossible) document.querySelectorAll(".run-bar[data-own-file]").forEach(prepare);

  // C# has three more line breaks than JSON.
  function literalOf(name) {
    return JSON.stringify(name).replace(/[\u0085\u2028\u2029]/g, letter => "\\u" + letter.charCodeAt(0).toString(16).padStart(4, "0"));
  }

  function prepare(bar) {
    const cell = bar.closest(".cell"), published = cellText.published(cell);
    const variable = /^var (\w+) = .*;/m.exec(published)?.[1];
    if (!variable) return;
    // The value ends at the first semicolon outside a string.
    const value = /(?:"(?:\\.|[^"\\\n])*"|[^;"\n])*/.source;
    const declaration = new RegExp(`^var ${variable} = ${value};`, "m");
    const chooser = element("input", { type: "file", hidden: "" });
    const button = element("button", { type: "button", title: "The file never leaves this browser" }, "Open your own file");
    const say = words => { writeText(bar.querySelector(".run-status"), words); };
    bar.querySelector(".edit").after(button, chooser);
    button.addEventListener("click", () => chooser.click());
    chooser.addEventListener("change", () => {
      const [file] = chooser.files;
      // The reader may correct the file, and choose it again.
      chooser.value = "";
      if (file) open(file);
    });
    cell.addEventListener("workbook:ran", () => remind(""));
    remind("The result here is for the original file. ");

    async function open(file) {
      if (file.size > mostMegabytes * 1e6)
        return say(`${file.name} has more than ${mostMegabytes} MB: download this notebook, and run it on your own machine.`);
      try {
        runner.addFile(`notebooks/${file.name}`, new Uint8Array(await file.arrayBuffer()));
      } catch {
        return say(`${file.name} can't be read: check that it is a file that you may open.`);
      }
      const path = literalOf(file.name), text = cellText.text(cell);
      opened.add(path);
      cellText.write(cell, (declaration.test(text) ? text : published).replace(declaration, () => `var ${variable} = ${path};`));
      cellRuns.run(cell);
    }

    // A reload keeps the code, but not the file.
    function remind(warning) {
      const path = declaration.exec(cellText.text(cell))?.[0].match(/= ("[^/*]+");$/)?.[1];
      if (path && !opened.has(path)) say(`${warning}This page keeps no copy of ${path}: press “Open your own file”, and choose it.`);
    }
  }
})();
