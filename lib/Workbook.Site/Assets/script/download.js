import { cellText } from "./cell-text.js";
import { downloadButton } from "./download-views.js";
import { downloads } from "./downloads.js";
import { element, saveFile } from "./element.js";

(function download() {
  // The notebook that the page offers has the reader's code in it. A page that was opened from a file can't fetch the notebook, so a script brings it.
  const link = document.querySelector(".runs .colophon a[download]"), cells = [...document.querySelectorAll("section.cell")];
  // Without a network, only the script is at hand.
  const isOffline = () => !navigator.onLine && location.protocol !== "file:";
  const complaint = element("strong", { role: "alert" });
  link?.addEventListener("click", async event => {
    if (!link.dataset.script || !(isOffline() || cells.some(cellText.isChanged))) return;
    event.preventDefault();
    complaint.remove();
    const name = link.getAttribute("href");
    try {
      const notebook = JSON.parse((await downloads.load([link.dataset.script]))[0].notebook);
      const shown = notebook.cells.filter(cell => cell.cell_type === "code" && [cell.source].flat().join("").trim());
      if (shown.length !== cells.length) throw new Error();
      cells.forEach((cell, place) => { if (cellText.isChanged(cell)) shown[place].source = cellText.text(cell).split(/(?<=\n)/); });
      saveFile(decodeURIComponent(name), `${JSON.stringify(notebook, null, 1)}\n`, "application/x-ipynb+json");
    } catch (error) {
      const why = error.offer ? [error.message, downloadButton(error, () => link.click())] : ["Reload the page, and try again."];
      complaint.replaceChildren(" The notebook could not be saved. ", ...why);
      link.parentNode.append(complaint);
    }
  });
})();
