// The code of this page's cells as its reader has it: changed in place, kept in this browser, and taken back.
const cellText = (function cellText() {
  const key = "workbook.cells.v1";
  const cells = [...document.querySelectorAll("section.cell")].map(cell => ({ cell, id: cell.id, code: cell.querySelector(".code-box code") }));
  for (const each of cells) Object.assign(each, { nodes: [...each.code.childNodes].map(node => node.cloneNode(true)), text: each.code.textContent });
  const of = new Map(cells.map(each => [each.cell, each]));

  function read() {
    try {
      return JSON.parse(localStorage.getItem(key)) ?? {};
    } catch {
      return {};
    }
  }

  const isChanged = cell => of.get(cell).code.textContent.trimEnd() !== of.get(cell).text.trimEnd();

  function keep(cell) {
    const all = read(), page = all[progress.page] ??= {};
    if (isChanged(cell)) page[cell.id] = of.get(cell).code.textContent;
    else delete page[cell.id];
    if (Object.keys(page).length === 0) delete all[progress.page];
    try {
      localStorage.setItem(key, JSON.stringify(all));
    } catch { /* it lasts as long as the page */ }
  }

  // Puts a text in, and leaves alone what is the same at both ends, with its colours and links.
  function write(code, text) {
    const old = code.textContent;
    let start = 0, end = 0;
    while (start < Math.min(old.length, text.length) && old[start] === text[start]) start++;
    while (end < Math.min(old.length, text.length) - start && old.at(-1 - end) === text.at(-1 - end)) end++;
    const range = document.createRange();
    range.setStart(...place(code, start));
    range.setEnd(...place(code, old.length - end));
    const node = range.startContainer, piece = text.slice(start, text.length - end);
    if (node === range.endContainer && node.nodeType === Node.TEXT_NODE) node.replaceData(range.startOffset, range.endOffset - range.startOffset, piece);
    else {
      range.deleteContents();
      range.insertNode(document.createTextNode(piece));
    }
  }

  function place(code, offset) {
    const walker = document.createTreeWalker(code, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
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
    unfold: cell => cell.querySelector(".setup")?.setAttribute("open", ""),

    // Brings back what was kept; says whether there was something.
    recall(cell) {
      const kept = read()[progress.page]?.[cell.id];
      if (typeof kept !== "string") return false;
      write(of.get(cell).code, kept);
      this.unfold(cell);
      return isChanged(cell);
    },

    restore(cell) {
      const { code, nodes } = of.get(cell);
      code.replaceChildren(...nodes.map(node => node.cloneNode(true)));
      keep(cell);
    },
  };
})();
