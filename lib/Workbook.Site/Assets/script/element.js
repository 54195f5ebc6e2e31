/** @import { Attributes, Content } from "./types.js" */

/**
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Attributes} attributes
 * @param {Content[]} content
 */
export function element(name, attributes, ...content) {
  const node = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  node.append(...content);
  return node;
}

/** @type {WeakMap<Element, string>} */
const writtenTexts = new WeakMap();

// Writes only a new text, so that a browser's translation of the old one stays.
/** @type {(place: Element, text: string, ...moreContent: Content[]) => void} */
export function writeText(place, text, ...moreContent) {
  if (writtenTexts.get(place) !== text) place.replaceChildren(text, ...moreContent);
  writtenTexts.set(place, text);
}

const pageScript = /** @type {HTMLScriptElement} */ (document.currentScript);

// A page that is one file holds its script, and all that it loads later (standalone.js).
export const isStandalone = !pageScript.src;

// A picture is drawn once it is this near to the window. A file downloads nothing, so it draws all
// its pictures at once, and they are there whenever it is printed.
export const nearMargin = isStandalone ? "1000000px" : "900px";

// The address of the site's folder, and those of our scripts that a page loads later.
export const siteFolder = isStandalone ? "embedded:/" : new URL("..", pageScript.src).href;
export const scriptAddresses = /** @type {Record<string, string>} */ (pageScript.dataset);

// Some hosts answer with a page when a script or a picture is missing.
/** @param {Response} response */
export function isMissing(response) {
  if ([404, 410].includes(response.status)) return true;
  return response.ok && /text\/html/.test(response.headers.get("content-type") ?? "");
}

// The id in an address's fragment. A % that starts no valid escape is taken literally.
/** @param {string} hash */
export function fragmentId(hash) {
  try {
    return decodeURIComponent(hash.slice(1));
  } catch {
    return hash.slice(1);
  }
}

// Whether a key is pressed with Ctrl, or with ⌘ on a Mac. There, Ctrl and a letter edit the text.
/** @type {(event: KeyboardEvent, letter: string) => boolean} */
export function isShortcut({ key, ctrlKey, metaKey, altKey, shiftKey }, letter) {
  const hasModifier = /^(Mac|iP)/.test(navigator.platform) ? metaKey : ctrlKey;
  return hasModifier && !altKey && !shiftKey && key.toLowerCase() === letter;
}

// Whether the page shows an element. Safari has checkVisibility only from 17.4 on.
/** @param {Element} part */
export const isRendered = part => part.checkVisibility?.() ?? part.getClientRects().length > 0;

// Puts a tip below a rectangle of the window, or above it if there is no room.
/** @type {(tip: HTMLElement, box: { left: number, top: number, bottom: number }) => void} */
export function placeTip(tip, box) {
  const margin = 8;
  const gap = 4;
  const maxLeft = document.documentElement.clientWidth - tip.offsetWidth - margin;
  const left = Math.max(margin, Math.min(box.left, maxLeft));
  tip.style.left = `${left + scrollX}px`;

  const fitsBelow = box.bottom + tip.offsetHeight + margin < innerHeight;
  const fitsAbove = box.top >= tip.offsetHeight + margin;
  const top = fitsBelow || !fitsAbove ? box.bottom + gap : box.top - tip.offsetHeight - gap;
  tip.style.top = `${top + scrollY}px`;
}

/** @type {(name: string, text: string, type: string) => void} */
export function saveFile(name, text, type) {
  const href = URL.createObjectURL(new Blob([text], { type }));
  element("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 10_000);
}

// Opens all folds around an element.
/** @param {Element} inner */
export function openFolds(inner) {
  for (let fold = inner.closest("details"); fold; fold = /** @type {Element} */ (fold.parentElement).closest("details"))
    fold.open = true;
}

// The one replacement that turns a text into another, without their common start and end.
/** @type {(old: string, text: string) => { from: number, to: number, insert: string }} */
export function differingPart(old, text) {
  const maxLength = Math.min(old.length, text.length);
  let start = 0;
  let end = 0;
  while (start < maxLength && old[start] === text[start]) start++;
  while (end < maxLength - start && old[old.length - 1 - end] === text[text.length - 1 - end]) end++;
  return { from: start, to: old.length - end, insert: text.slice(start, text.length - end) };
}
