/** @import { ReplayWidget } from "./replay.js" */

// Keys, and the place in the page's address.

// What a key does: a number of steps, or the name of a widget's method. Shift makes pages ten times
// as long.
function actionOfKey(event) {
  if (event.ctrlKey || event.metaKey || event.altKey) return null;
  const page = event.shiftKey ? 100 : 10;
  const actionsByKey = {
    ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1, PageUp: page, PageDown: -page, Home: "first", End: "last",
    n: "next", p: "previous", d: "difference",
  };
  return actionsByKey[event.key] ?? null;
}

/** @param {ReplayWidget} widget */
export function listenToKeys(widget) {
  widget.root.addEventListener("keydown", event => {
    const target = event.target;
    const action = actionOfKey(event);
    if (action === null || target.matches("select, input:not([type=range]), textarea, a")) return;
    // Where a box scrolls, the keys that scroll keep their own meaning.
    const isBox = target.matches(".rp-now, .rp-messages, .rp-code, .rp-wide");
    const isVertical = /^(Arrow(Up|Down)|Page|Home|End)/.test(event.key);
    if (isBox && isVertical) return;
    event.preventDefault();
    if (typeof action === "number") widget.goBy(action);
    else widget[action]();
  });
}

// #replay-ID-120 leads to step 120 of the widget with that name, and to no other. Only the widget
// that was stepped last writes its place there, and not more often than browsers allow.
/** @param {ReplayWidget} widget */
export function listenToAddress(widget) {
  const followAddress = ({ scrolls }) => {
    const match = /^#replay-(.+)-(\d+)$/.exec(location.hash);
    if (!match) return;
    const [, name, stepNumber] = match;
    if (`replay-${name}` !== widget.root.id) return;

    for (let fold = widget.root.closest("details"); fold; fold = fold.parentElement.closest("details"))
      fold.open = true;
    widget.go(Number(stepNumber) - 1);
    if (scrolls) widget.root.scrollIntoView({ block: "start" });
  };
  addEventListener("hashchange", () => followAddress({ scrolls: true }));
  // After a reload or Back, the browser returns to the reader's place, which may be far below.
  const [arrival] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  const isReturn = ["reload", "back_forward"].includes(arrival?.type) && history.scrollRestoration === "auto";
  followAddress({ scrolls: !isReturn });
}

let addressTimer = 0;

/** @param {ReplayWidget} widget */
export function writeAddress(widget) {
  clearTimeout(addressTimer);
  addressTimer = setTimeout(() => {
    try {
      history.replaceState(history.state, "", addressOf(widget));
    } catch {
      // An editor's page may have no address to write to.
    }
  }, 300);
}

export const addressOf = widget => `#${widget.root.id}-${widget.position + 1}`;
