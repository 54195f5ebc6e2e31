import { cellText } from "./cell-text.js";
import { element } from "./element.js";

// Shows a cell's errors: marks on its lines, and messages below it, each with a button that leads
// to its line.
export const cellProblems = (function cellProblems() {
  const most = 3;

  // Makes the code a text field.
  function open(cell) {
    const code = cellText.code(cell);
    if (code.isContentEditable) return;
    try {
      code.contentEditable = "plaintext-only";
    } catch {
      // Firefox before 136 edits only rich text.
      code.contentEditable = "true";
      code.addEventListener("beforeinput", keepPlain);
    }
    Object.assign(code, { spellcheck: false, autocapitalize: "off", role: "textbox", ariaMultiLine: "true", ariaLabel: "Code of this cell. To leave it, press Escape, then Tab." });
  }

  // Rich text would get elements for new lines and pasted text, and the compiler would not see them.
  function keepPlain(event) {
    const { inputType } = event;
    if (!/^(insert(Paragraph|LineBreak|From)|format|deleteByDrag)/.test(inputType)) return;
    event.preventDefault();
    if (inputType === "insertParagraph" || inputType === "insertLineBreak") cellText.insert(event.currentTarget, "\n");
    else if (inputType.startsWith("insertFromPaste")) cellText.insert(event.currentTarget, (event.data ?? event.dataTransfer.getData("text/plain")).replace(/\r\n?/g, "\n"));
  }

  function link(cell, line, words) {
    const button = element("button", { type: "button" }, words), code = cellText.code(cell);
    button.addEventListener("click", () => {
      for (let fold = code.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
      cellText.unfold(cell);
      open(cell);
      code.focus({ preventScroll: true });
      const lines = code.textContent.split("\n"), start = lines.slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, 0);
      getSelection().collapse(...cellText.place(code, start + (lines[line - 1] ?? "").search(/\S|$/)));
      const { top, height } = code.getBoundingClientRect();
      scrollBy({ top: top + height * (line - 1) / lines.length - innerHeight / 2, behavior: "instant" });
    });
    return button;
  }

  function list(cell, problems) {
    cell.querySelector(".problems")?.replaceChildren(
      ...problems.slice(0, most).map(({ line, words, isDoubt }) => element("span", isDoubt ? { class: "doubt" } : {}, link(cell, line, `Line ${line}`), ` ${words}`)),
      ...problems.length > most ? ["More errors follow."] : []);
  }

  function mark(cell, line) {
    cellText.unfold(cell);
    cellText.code(cell).after(element("span", { class: "wrong-line", style: `--line: ${line - 1};` }));
  }

  function clear(cell) {
    cell.querySelectorAll(".wrong-line").forEach(bar => bar.remove());
    list(cell, []);
  }

  return { open, link, list, mark, clear };
})();
