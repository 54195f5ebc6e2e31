import { button, setText, tag } from "../../Stages/Player/markup.js";

// An edit is code, and a kernel has all the reader's rights. So an output in an editor sends no
// edit. It hands out a cell with the lines, which the reader changes and runs like any other.
export function offerCell(excerpt) {
  const source = excerpt.querySelector(".cl-code");
  const [system, excerptIndex] = excerpt.dataset.place.split(" ");
  const lines = [
    `Workbook.Mutants.Proposals.For("${system}").Edit(excerpt: ${Number(excerptIndex) + 1}, """`,
    ...[...source.children].map(line => line.textContent),
    '""").Judge()',
  ];
  const attributes = {
    class: "cl-code cl-cell", "aria-label": "A cell with these lines", readonly: "", wrap: "off",
    rows: lines.length + 1,
  };
  const cell = tag("textarea", attributes, lines.join("\n"));
  const status = tag("p", { class: "cl-text cl-said", role: "status" });
  source.before(status);
  excerpt.querySelector(".cl-head").append(button("Edit these lines in a cell", async () => {
    source.replaceWith(cell);
    cell.focus();
    cell.select();
    try {
      await navigator.clipboard.writeText(cell.value);
      setText(status, "This code is copied. Paste it into a new cell of the notebook, change a line, and run it.");
    } catch {
      setText(status, "Copy this code into a new cell of the notebook, change a line, and run it.");
    }
  }));
}
