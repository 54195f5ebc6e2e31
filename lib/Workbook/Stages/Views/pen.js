import { h, patch } from "../Player/markup.js";
/** @import { Stage } from "../Player/stage.js" */

// The functions that draw views, by `StageView.Kind`. Each takes the view's data and a pen, and
// describes one element.
/** @type {Record<string, (view: any, pen: Pen) => any>} */
export const views = {};

// A symbol of cast.svg, inside an SVG.
export const symbol = (name, x = 0, y = 0, scale = 1) =>
  h("use", { href: `#cast-${name}`, transform: `translate(${x} ${y}) scale(${scale})` });

// A click presses a drawn button, and so do Enter and the space bar.
export const isPress = event => event.type !== "keydown" || event.key === "Enter" || event.key === " ";

const slideTiming = { duration: 550, easing: "ease-in-out" };

function flexStyleOf({ weight }) {
  if (weight === undefined) return "";
  return weight ? `flex:${weight} 1 0%;` : "flex:none;";
}

// Draws a tree of views into an element, and moves what has changed since the last time.
export class Pen {
  isNarrow = false;
  // The links of the current picture. They are drawn last, when their ends have places.
  links = [];
  // The box of each view that has a key.
  boxes = new Map();
  // A view that draws its own network links says here where a message is, at a share of its way.
  /** @type {((sender: string, receiver: string, share: number) => number[]) | null} */
  route = null;
  #statesByKey = new Map();
  // The functions that fill the elements from `sized`, once the page has laid those out.
  #deferredContents = [];

  /** @param {Stage} stage @param {HTMLElement} root */
  constructor(stage, root) {
    this.stage = stage;
    this.root = root;
  }

  // The newest input has not been answered yet, so a verdict in the picture is out of date.
  get isStale() { return this.stage.isStale; }

  // In a page that is one file, no input can ever be answered.
  get isOnlyForReading() { return Boolean(this.stage.channel.isOnlyForReading); }

  // The window's pixels per pixel of the picture. A stage at its own address is magnified.
  get scale() { return Number(getComputedStyle(this.root).getPropertyValue("--wb-stage-scale")) || 1; }

  // A view that lays out its members asks this first, so that an idle one leaves no hole.
  shows(view) { return Boolean(view) && !(view.waitsForFreePlay && this.stage.guide.step); }

  // A text as it will be shown, for a view that needs its length.
  named(text) { return this.stage.people.inText(text); }

  draw(view) {
    const markup = this.shows(view) && views[view.kind](view, this);
    if (!markup) return null;

    const style = flexStyleOf(view) + (markup.attributes.style ?? "");
    return { ...markup, attributes: { ...this.attributes(view), ...markup.attributes, style: style || null } };
  }

  // The attributes for what all views have. A view that draws its members itself can use them, too.
  attributes({ key, from, hue, move, description }) {
    const onPress = event => {
      if (!isPress(event)) return;
      event.preventDefault();
      event.stopPropagation();
      this.move(move);
    };
    return {
      "data-key": key, "data-from": from, "data-hue": hue, "aria-label": description, role: description && "group",
      ...move && { role: "button", tabindex: 0, "data-move": move, onclick: onPress, onkeydown: onPress },
    };
  }

  // An element that takes the free room, and whose content depends on that room in pixels.
  /** @param {(width: number, height: number) => any} content */
  sized(content, attributes = {}) {
    const index = this.#deferredContents.length;
    this.#deferredContents.push(content);
    return h("div", { ...attributes, class: `sg-sized ${attributes.class ?? ""}` },
      { name: "div", attributes: { "data-sized": index } });
  }

  move(move) { this.stage.move(move); }

  set(input, value, keepsMoves = false) { this.stage.set(input, String(value), keepsMoves); }

  // The newest value that the reader has given to an input, answered or not.
  input(name) { return this.stage.newest.inputs[name]; }

  // An object in which a view keeps what is not data, such as the thing that is being dragged.
  state(key) {
    if (!this.#statesByKey.has(key)) this.#statesByKey.set(key, {});
    return this.#statesByKey.get(key);
  }

  // The reader's milliseconds for a span of the run's clock that begins now.
  timeOf(ticks) {
    const { recording, now, speed } = this.stage;
    return (recording.toShown(now + ticks) - recording.toShown(now)) / speed;
  }

  redraw() { this.stage.picture.redraw(); }

  show(view, isMoving) {
    this.links = [];
    this.route = null;
    this.#deferredContents = [];
    // Large things grow with the picture. Their text never goes below 13 px.
    this.root.style.setProperty("--picture-width", `${this.root.clientWidth}px`);
    const fillElement = (element, content) =>
      patch(element, this.stage.people.inMarkup(h("div", {}, content).children));
    fillElement(this.root, this.draw(view));
    for (const [index, content] of this.#deferredContents.entries()) {
      const room = this.root.querySelector(`[data-sized="${index}"]`);
      if (room) fillElement(room, content(room.clientWidth, room.clientHeight));
    }
    const oldBoxes = this.boxes;
    const keyedElements = [...this.root.querySelectorAll("[data-key]")];
    this.boxes = new Map(keyedElements.map(element => [element.dataset.key, this.boxOf(element)]));
    if (isMoving) this.#animate(keyedElements.filter(element => element instanceof HTMLElement), oldBoxes);
  }

  // The place where an element rests, also while it is still on its way there.
  boxOf(element) {
    if (!(element instanceof HTMLElement)) {
      const { x, y, width, height } = element.getBoundingClientRect();
      const frame = this.root.getBoundingClientRect();
      const { scale } = this;
      const size = { width: width / scale, height: height / scale };
      return { x: (x - frame.x + width / 2) / scale, y: (y - frame.y + height / 2) / scale, ...size };
    }
    const { offsetWidth: width, offsetHeight: height } = element;
    const box = { x: width / 2, y: height / 2, width, height };
    for (let /** @type {any} */ inner = element; inner && inner !== this.root; inner = inner.offsetParent) {
      box.x += inner.offsetLeft;
      box.y += inner.offsetTop;
    }
    return box;
  }

  // Shapes in an SVG are not moved here: their views give them CSS transitions.
  #animate(elements, oldBoxes) {
    const shifts = new Map();
    for (const element of elements) {
      const { key, from } = element.dataset;
      const newBox = this.boxes.get(key);
      const oldBox = oldBoxes.get(key);
      const start = oldBox ?? oldBoxes.get(from) ?? this.boxes.get(from);
      // An element already moves with the one around it.
      const [outerX, outerY] = shifts.get(element.parentElement.closest("[data-key]")) ?? [0, 0];
      const halfGrowthX = oldBox ? (newBox.width - oldBox.width) / 2 : 0;
      const halfGrowthY = oldBox ? (newBox.height - oldBox.height) / 2 : 0;
      const x = start ? start.x - newBox.x + halfGrowthX : outerX;
      const y = start ? start.y - newBox.y + halfGrowthY : outerY;
      shifts.set(element, [x, y]);
      if (!start) element.animate({ opacity: [0, 1] }, { duration: 250 });
      else if (Math.hypot(x - outerX, y - outerY) > 2) {
        const transform = [`translate(${x - outerX}px, ${y - outerY}px)`, "translate(0, 0)"];
        element.animate({ transform }, { ...slideTiming, composite: "add" });
      }
    }
  }
}
