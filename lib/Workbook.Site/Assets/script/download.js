import { cellText } from "./cell-text.js";
import { savedCode } from "./code-store.js";
import { downloadButton } from "./download-views.js";
import { downloads } from "./downloads.js";
import { element, saveFile } from "./element.js";
import { progress } from "./progress-store.js";
import { strayCode } from "./stray-code.js";

// The page's notebook, with the reader's code in it. A page that was opened from a file can't fetch the notebook, so a script brings it.
export const editedNotebook = (function editedNotebook() {
  const link = document.querySelector(".runs .colophon a[download]"), cells = [...document.querySelectorAll("section.cell")];
  const sourceOf = cell => [cell.source].flat().join(""), linesOf = text => text.split(/(?<=\n)/);
  const codeCellsOf = notebook => notebook.cells.filter(cell => cell.cell_type === "code" && sourceOf(cell).trim());
  // Without a network, only the script is at hand. A plain link to a file on disk saves nothing:
  // Chromium ignores `download` there, and leaves the page to show the JSON.
  const needsScript = () => !navigator.onLine || location.protocol === "file:";
  const complaint = element("strong", { role: "alert" });

  // The notebook as it was published. Its code cells are the page's cells, in the same order.
  async function load() {
    const notebook = JSON.parse((await downloads.load([link.dataset.script]))[0].notebook);
    if (codeCellsOf(notebook).length !== cells.length) throw new Error("Reload the page, and try again.");
    return notebook;
  }

  // Code without a cell goes into a text cell, where neither a kernel nor the grader runs it.
  function strayCell([, text], place) {
    const source = `## Code that you wrote for an earlier form of this notebook\n\n${text.replace(/^/gm, "    ")}`;
    return { cell_type: "markdown", id: `earlier-code-${place + 1}`, metadata: {}, source: linesOf(source) };
  }

  // Downloads the notebook. A failure is told inside `place`.
  async function save(place) {
    complaint.remove();
    try {
      const notebook = await load(), shown = codeCellsOf(notebook), changed = cells.filter(cellText.isChanged);
      for (const cell of changed) shown[cellText.number(cell)].source = linesOf(cellText.text(cell));
      notebook.cells.push(...strayCode.all().map(strayCell));
      saveFile(decodeURIComponent(link.getAttribute("href")), `${JSON.stringify(notebook, null, 1)}\n`, "application/x-ipynb+json");
      savedCode.noteFiled({ [progress.page]: Object.fromEntries(changed.map(cell => [cell.id, cellText.text(cell)])) });
    } catch (error) {
      complaint.replaceChildren(" The notebook could not be saved. ", error.message, ...error.offer ? [downloadButton(error, () => save(place))] : []);
      place.append(complaint);
    }
  }

  // The reader's code in a notebook that they have saved, by lecture and cell. An error says in one
  // sentence what is wrong.
  async function codeIn(theirs) {
    const elsewhere = new Error("This notebook belongs to another page. Open that page, and add the file there.");
    if (!link?.dataset.script) throw elsewhere;
    const published = await load(), ids = codeCellsOf(published).map(cell => cell.id), known = new Set(published.cells.map(cell => cell.id));
    const valid = { cells: theirs.cells.filter(cell => typeof cell === "object" && cell !== null) };
    if (2 * valid.cells.filter(cell => known.has(cell.id)).length <= Math.min(valid.cells.length, known.size)) throw elsewhere;
    const code = codeCellsOf(valid).flatMap((theirCell, place) => {
      const cell = cells[ids.indexOf(theirCell.id)], text = sourceOf(theirCell).replace(/\r\n?/g, "\n");
      if (cell && text.trim() === cellText.published(cell).trim()) return [];
      return [[cell?.id ?? `cell-from-a-notebook-${theirCell.id ?? place}`, text]];
    });
    if (code.length === 0) throw new Error("This notebook has only the original code, so there is nothing to add.");
    return savedCode.clean({ [progress.page]: Object.fromEntries(code) });
  }

  link?.addEventListener("click", event => {
    if (!link.dataset.script || !(needsScript() || cells.some(cellText.isChanged) || strayCode.all().length > 0)) return;
    event.preventDefault();
    save(link.parentNode);
  });

  return { isOffered: Boolean(link?.dataset.script), save, codeIn };
})();
