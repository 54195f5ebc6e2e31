import { fragmentId, isRendered, openFolds } from "../element.js";
import { findBestPassage, findWords } from "./word-matches.js";

// An address such as 05-raft.html?mark=split+brain#elections leads to words within a section. The
// search and the glossary make such links.
(function landOnWords() {
  const headingSelector = "h1, h2, h3, h4, h5, h6";
  const termsIn = ({ search }) => new URLSearchParams(search).getAll("mark").filter(term => term.trim());

  const arrivalTerms = termsIn(location);
  if (arrivalTerms.length > 0) {
    // The words leave the address. Otherwise a link to this page would load it anew.
    history.replaceState(history.state, "", location.pathname + location.hash);
    // Until the page has loaded, the browser keeps scrolling to the address's heading.
    addEventListener("load", () => showWords(arrivalTerms));
  }

  // A link into the open page must not load it again, which would end its running code.
  document.addEventListener("click", event => {
    const link = event.target.closest("a");
    const opensElsewhere = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
    if (link?.pathname !== location.pathname || opensElsewhere) return;
    const terms = termsIn(link);
    if (terms.length === 0) return;

    event.preventDefault();
    if (link.hash === location.hash) return showWords(terms);
    addEventListener("hashchange", () => showWords(terms), { once: true });
    location.hash = link.hash;
  });
  addEventListener("keydown", ({ key }) => { if (key === "Escape") CSS.highlights?.delete("found"); });

  /** @param {string[]} terms */
  function showWords(terms) {
    const place = document.getElementById(fragmentId(location.hash));
    const nodes = [...listCommentLinesAbove(place), place].flatMap(listTextNodes);
    const matches = findWords(nodes.map(node => node.data).join(""), terms);
    const passage = findBestPassage(matches);
    if (passage.length === 0) return;

    const toRange = ({ start, end }) => createRange(nodes, start, end);
    const words = toRange({ start: passage[0].start, end: passage.at(-1).end });
    // A highlight changes no element, so cells keep their code. Older browsers select the words.
    if (CSS.highlights) CSS.highlights.set("found", new Highlight(...matches.map(toRange)));
    else getSelection().setBaseAndExtent(words.startContainer, words.startOffset, words.endContainer, words.endOffset);
    scrollToWords(words);
    focusAt(words.startContainer.parentElement);
  }

  // The keyboard and a screen reader go on from the words. A link in focus would show its tip.
  /** @param {HTMLElement} holder */
  function focusAt(holder) {
    const part = holder.closest("a")?.parentElement ?? holder;
    if (!part.matches("summary, [tabindex]")) {
      part.tabIndex = -1;
      part.addEventListener("blur", () => part.removeAttribute("tabindex"), { once: true });
    }
    part.focus({ preventScroll: true, focusVisible: false });
  }

  /** @param {Range} words */
  function scrollToWords(words) {
    const holder = words.startContainer.parentElement;
    openFolds(holder);
    // A heading has its own place in the window, which leaves room for what follows it.
    const heading = holder.closest(headingSelector);
    if (heading) return heading.scrollIntoView({ behavior: "instant" });
    // "Write it yourself" hides its details until the reader begins (protocol.js).
    if (!isRendered(holder)) holder.closest(".not-begun")?.classList.remove("not-begun");
    // In a narrow window, a protocol and its check are two tabs.
    const tabs = holder.closest(".protocol")?.querySelectorAll(".protocol-tabs button");
    if (!isRendered(holder)) tabs?.[holder.closest("[data-judges]") ? 1 : 0]?.click();
    if (!isRendered(holder)) return;

    // Code and tables scroll in boxes of their own.
    for (let box = holder; box.localName !== "main"; box = box.parentElement) {
      const { left, right, top } = words.getBoundingClientRect();
      const frame = box.getBoundingClientRect();
      box.scrollLeft += right > frame.right ? left - frame.left - frame.width / 4 : 0;
      box.scrollTop += top - frame.top - frame.height / 3;
    }
    scrollBy({ top: words.getBoundingClientRect().top - innerHeight / 3, behavior: "instant" });
  }

  // The search knows a type of the library by the comment above its line.
  /** @type {(place: Element | null) => Element[]} */
  function listCommentLinesAbove(place) {
    const line = place?.matches(".listing .l") && place.previousElementSibling;
    const isCommentOrAttribute = line && /^\s*(\/\/\/|\[)/.test(line.textContent);
    return isCommentOrAttribute ? [...listCommentLinesAbove(line), line] : [];
  }

  // The text that the search knows of a place: a cell's code, a section's prose, or an entry.
  /** @type {(place: Element | null) => Text[]} */
  function listTextNodes(place) {
    const isSection = !place || place.matches(headingSelector);
    const root = isSection ? document.querySelector("main") : place;
    const unsearchedSelector = `script, style, button, .permalink, .output, .reason${isSection ? ", .cell" : ""}`;
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_ELEMENT | NodeFilter.SHOW_TEXT, node => {
      const isLeftOut = node instanceof Element && (node.matches(unsearchedSelector) || isSolution(node));
      return isLeftOut ? NodeFilter.FILTER_REJECT : NodeFilter.FILTER_ACCEPT;
    });
    walker.currentNode = place ?? root;

    const nodes = [];
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
      if (node instanceof Text) nodes.push(node);
      else if (isSection && node instanceof Element && node.matches(headingSelector) && node.id) break;
    }
    return nodes;
  }

  // An author may also fold a solution by hand (SolutionMarks.cs).
  /** @param {Element} part */
  function isSolution(part) {
    if (!part.matches("details")) return false;
    return part.matches(".solution") || /^\s*solutions?[\s:.]*$/i.test(part.querySelector("summary")?.textContent);
  }

  // The range between two positions in the joined text of these nodes.
  /** @type {(nodes: Text[], start: number, end: number) => Range} */
  function createRange(nodes, start, end) {
    const range = new Range();
    let offset = 0;
    for (const node of nodes) {
      const nodeEnd = offset + node.length;
      if (offset <= start && start < nodeEnd) range.setStart(node, start - offset);
      if (offset < end && end <= nodeEnd) range.setEnd(node, end - offset);
      offset = nodeEnd;
    }
    return range;
  }
})();
