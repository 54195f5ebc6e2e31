// The table of litmus tests (OutcomeGrid.cs): each button opens its panel, and closes the others.
for (const grid of document.querySelectorAll(".oc-grid:not([data-state])")) {
  const cells = [...grid.querySelectorAll("button")];
  const panels = grid.querySelectorAll(".oc-panel");
  grid.dataset.state = "live";
  for (const cell of cells) {
    cell.addEventListener("click", () => {
      const shouldOpen = cell.getAttribute("aria-expanded") === "false";
      cells.forEach((other, index) => {
        panels[index].hidden = !shouldOpen || other !== cell;
        other.setAttribute("aria-expanded", String(!panels[index].hidden));
      });
      // A long panel above this row may just have closed.
      cell.scrollIntoView({ block: "nearest" });
      dispatchEvent(new CustomEvent("workbook:output", { detail: [] }));
    });
  }
}
