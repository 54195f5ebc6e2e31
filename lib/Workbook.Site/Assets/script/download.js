(function download() {
  // The notebook that the page offers has the reader's code in it. A page that was opened from a file can't fetch the notebook, so a script brings it.
  const link = document.querySelector(".runs .colophon a[download]"), cells = [...document.querySelectorAll("section.cell")];
  link?.addEventListener("click", async event => {
    if (!cells.some(cellText.isChanged)) return;
    event.preventDefault();
    const name = link.getAttribute("href");
    try {
      const notebook = JSON.parse((await loadScript(`assets/notebooks/${name}.js?${Date.now()}`)).target.notebook);
      const shown = notebook.cells.filter(cell => cell.cell_type === "code" && [cell.source].flat().join("").trim());
      if (shown.length !== cells.length) throw new Error();
      cells.forEach((cell, place) => { if (cellText.isChanged(cell)) shown[place].source = cellText.code(cell).textContent.split(/(?<=\n)/); });
      saveFile(decodeURIComponent(name), `${JSON.stringify(notebook, null, 1)}\n`, "application/x-ipynb+json");
    } catch {
      link.parentNode.append(element("strong", { role: "alert" }, " Your code could not be put into the notebook. Reload the page, and try again."));
    }
  });
})();
