import { cellText } from "./cell-text.js";

// Places and colours in a cell's code. The compiler sees one string, and the browser sees nodes. Colours lie over the text without touching it
// (CSS.highlights), so undo, screen readers and the keyboards of phones work as always. A browser without highlights shows the text plain.
export const editorText = (function editorText() {
  const painted = new Map();
  const keywords = "abstract as async await base bool break case catch class const continue default do double else enum false finally for foreach get if in init int interface internal is long new not null object out override params private protected public readonly record ref return sealed set static string struct switch this throw true try using var virtual void when while with yield";
  const patterns = {
    c: /\/\/.*|\/\*[^]*?\*\//, s: /\$?@?"(?:\\.|[^"\\\n])*"?|'(?:\\.|[^'\\\n])'/, n: /\b\d[\d_]*(?:\.\d+)?/, k: new RegExp(`\\b(?:${keywords.replaceAll(" ", "|")})\\b`),
    t: /(?<=\b(?:new|class|record|is) )[A-Z]\w*/, m: /\b[A-Z]\w*(?=\()/, p: /(?<=\.)[A-Z]\w*/,
  };
  const words = new RegExp([...Object.values(patterns), /\b[A-Z]\w*/].map(pattern => `(${pattern.source})`).join("|"), "g"), colours = [...Object.keys(patterns), "t"];

  function offset(code, node, within) {
    const before = document.createRange();
    before.setStart(code, 0);
    before.setEnd(node, within);
    return before.toString().length;
  }

  // The start and the end of the selection.
  function selection(code) {
    const chosen = getSelection().rangeCount > 0 && getSelection().getRangeAt(0);
    if (!chosen || !code.contains(chosen.commonAncestorContainer)) return [0, 0];
    return [offset(code, chosen.startContainer, chosen.startOffset), offset(code, chosen.endContainer, chosen.endOffset)];
  }

  function select(code, from, to) {
    getSelection().setBaseAndExtent(...cellText.place(code, from), ...cellText.place(code, to));
  }

  // Uses the browser's own command, so that Ctrl+Z undoes it.
  function replace(code, from, to, text) {
    select(code, from, to);
    if (text) cellText.insert(code, text);
    else if (from < to) document.execCommand("delete");
  }

  // The rectangle of the character before a place.
  function box(code, place) {
    const range = document.createRange();
    range.setStart(...cellText.place(code, Math.max(0, place - 1)));
    range.setEnd(...cellText.place(code, place));
    return [...range.getClientRects()].at(-1) ?? code.getBoundingClientRect();
  }

  // Takes a list of start, end and colour, which replaces the previous list.
  function paint(code, parts) {
    if (!CSS.highlights) return;
    for (const [highlight, range] of painted.get(code) ?? []) highlight.delete(range);
    const walker = document.createTreeWalker(code, NodeFilter.SHOW_TEXT), nodes = [];
    for (let start = 0; walker.nextNode(); start += walker.currentNode.nodeValue.length) nodes.push([walker.currentNode, start]);
    const at = place => {
      const [node, start] = nodes.findLast(([, start]) => start <= place) ?? [code, 0];
      return [node, Math.min(place - start, node.length ?? 0)];
    };
    painted.set(code, parts.map(([from, to, colour]) => {
      const name = `code-${colour}`, [startContainer, startOffset] = at(from), [endContainer, endOffset] = at(to);
      const range = new StaticRange({ startContainer, startOffset, endContainer, endOffset });
      if (!CSS.highlights.has(name)) CSS.highlights.set(name, new Highlight());
      return [CSS.highlights.get(name).add(range), range];
    }));
  }

  // Colours from the text alone, until the compiler has better ones.
  const guess = code => [...code.textContent.matchAll(words)].map(match => [match.index, match.index + match[0].length, colours[match.slice(1).findIndex(Boolean)]]);

  return { offset, selection, select, replace, box, paint, guess };
})();
