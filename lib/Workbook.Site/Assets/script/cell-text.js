import { keptCode } from "./code-store.js";
import { element } from "./element.js";
import { progress } from "./progress-store.js";

// The reader's version of this page's cells. It is edited in place, saved in this browser, and can
// be reset.
export const cellText = (function cellText() {
  const cells = [...document.querySelectorAll("section.cell")].map(cell => {
    const code = cell.querySelector(".code-box code");
    return { cell, code, nodes: [...code.childNodes].map(node => node.cloneNode(true)), text: code.textContent };
  });
  const of = new Map(cells.map(each => [each.cell, each]));

  const isChanged = cell => of.get(cell).code.textContent.trimEnd() !== of.get(cell).text.trimEnd();

  // Says whether the code will outlast the page.
  const keep = cell => keptCode.put([[progress.page, cell.id, isChanged(cell) ? of.get(cell).code.textContent : null]], true);

  // Sets the text. The unchanged start and end keep their colours and links.
  function write(code, text) {
    const old = code.textContent;
    let start = 0, end = 0;
    while (start < Math.min(old.length, text.length) && old[start] === text[start]) start++;
    while (end < Math.min(old.length, text.length) - start && old.at(-1 - end) === text.at(-1 - end)) end++;
    const range = document.createRange();
    range.setStart(...place(code, start));
    range.setEnd(...place(code, old.length - end));
    const node = range.startContainer, piece = text.slice(start, text.length - end);
    if (node === range.endContainer && node instanceof Text) node.replaceData(range.startOffset, range.endOffset - range.startOffset, piece);
    else {
      range.deleteContents();
      range.insertNode(document.createTextNode(piece));
    }
  }

  /** @returns {[Node, number]} */
  function place(code, offset) {
    const walker = document.createTreeWalker(code, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node instanceof Text; node = walker.nextNode()) {
      if (offset <= node.length) return [node, offset];
      offset -= node.length;
    }
    return [code, code.childNodes.length];
  }

  return {
    sources: () => cells.map(each => each.cell.hasAttribute("data-inert") ? "" : each.code.textContent),
    number: cell => cells.indexOf(of.get(cell)),
    cellAt: number => cells[number].cell,
    code: cell => of.get(cell).code,
    isChanged, keep,

    // Shows the cell's `using` lines, because a selection or a line number would miss hidden ones.
    unfold: cell => cell.classList.add("unfolded"),

    // Shows the cell's saved code, and says whether the text changed. Changed code is never hidden,
    // because it may come from a file.
    recall(cell) {
      const { code, text } = of.get(cell), kept = keptCode.read()[progress.page]?.[cell.id] ?? text;
      if (kept.trimEnd() === code.textContent.trimEnd()) return false;
      this.write(cell, kept);
      this.unfold(cell);
      if (cell.closest(".covered")) document.documentElement.classList.add("has-own-code");
      for (let fold = code.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
      return true;
    },

    // Without a text, the published code comes back.
    write(cell, text = of.get(cell).text) {
      const { code, nodes } = of.get(cell);
      code.replaceChildren(...nodes.map(node => node.cloneNode(true)));
      if (text !== code.textContent) write(code, text);
    },

    // Types a text over the selection, so that Ctrl+Z undoes it. In rich text, only HTML keeps a
    // line break as a character.
    insert(code, text) {
      if (code.contentEditable === "true" && text.includes("\n")) document.execCommand("insertHTML", false, element("pre", {}, text).innerHTML);
      else document.execCommand("insertText", false, text);
    },

    // The node and the offset in it for an offset in a cell's text.
    place,
  };
})();
