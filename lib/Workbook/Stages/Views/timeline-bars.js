import { h, literal } from "../Player/markup.js";

// The bars of a time line, and how a pointer or a key changes them. A change is drawn at once, as a
// draft. Only the stage can say what follows from it.
const dragThreshold = 3;
// An arrow key crosses the whole time line in this many presses. With Shift, it moves one unit.
const stridesPerLine = 50;
const slideDirectionByKey = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1, Home: -Infinity, End: Infinity };

export class TimeBars {
  constructor(view, pen) {
    this.view = view;
    this.pen = pen;
    this.state = pen.state(`timeline ${view.input}`);
    this.stride = Math.max(1, Math.round(view.end / stridesPerLine));
  }

  // The bars of each lane, with all changes that the stage has not answered yet.
  get all() {
    const { view, pen, state } = this;
    const isDraftPending = pen.isStale && state.draft && pen.input(view.input) === state.text;
    return isDraftPending ? state.draft : view.lanes.map(lane => lane.bars);
  }

  changeBar(lane, index, fields) {
    const { view, state, all } = this;
    const isUnchanged = Object.entries(fields).every(([name, value]) => all[lane][index]?.[name] === value);
    if (isUnchanged) return;

    const writeBar = (owner, { text, value, start, end }) =>
      [owner, text, value, `${start}-${end}`].filter(Boolean).join(" ");
    state.draft = all.map((bars, row) =>
      bars.map((bar, column) => row === lane && column === index ? { ...bar, ...fields } : bar));
    state.text = state.draft.flatMap((bars, row) => bars.map(bar => writeBar(view.lanes[row].name, bar))).join(", ");
    this.pen.set(view.input, state.text);
  }

  // A function that gives a bar's times after a part of it has moved: "start", "end" or "both".
  createMover(lane, index, part) {
    const bars = this.all[lane];
    const { start, end } = bars[index];
    const previousBar = bars[index - 1];
    const nextBar = bars[index + 1];
    const minStart = previousBar ? Math.min(start, previousBar.end + this.stride) : 0;
    const maxEnd = nextBar ? Math.max(end, nextBar.start - this.stride) : this.view.end;
    const minStep = part === "end" ? start - end : minStart - start;
    const maxStep = part === "start" ? end - start : maxEnd - end;
    return distance => {
      const step = Math.min(maxStep, Math.max(minStep, Math.round(distance)));
      return { start: part === "end" ? start : start + step, end: part === "start" ? end : end + step };
    };
  }

  beginDrag(downEvent, lane, index, pixelsPerUnit) {
    if (downEvent.button) return;
    const { state } = this;
    const moveBy = this.createMover(lane, index, downEvent.target.dataset.part ?? "both");
    state.hasDragged = false;
    // Each drawing makes new bars, so the drag goes on with the newest.
    const followPointer = event => {
      if (event.pointerId !== downEvent.pointerId) return;
      const distance = event.clientX - downEvent.clientX;
      state.hasDragged ||= Math.abs(distance) > dragThreshold;
      if (event.type !== "pointercancel" && state.hasDragged)
        state.bars.changeBar(lane, index, moveBy(distance / this.pen.scale / pixelsPerUnit));
      if (event.type !== "pointermove") {
        for (const type of eventTypes) removeEventListener(type, followPointer);
      }
    };
    const eventTypes = ["pointermove", "pointerup", "pointercancel"];
    for (const type of eventTypes) addEventListener(type, followPointer);
  }

  slideByKey(event, lane, index, part) {
    const direction = slideDirectionByKey[event.key];
    if (!direction || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    const distance = direction * (event.shiftKey ? 1 : this.stride);
    const moveBy = this.createMover(lane, index, part);
    this.changeBar(lane, index, moveBy(distance));
  }

  // A drag that began on the value ends with a click, which is no press. A key has no `detail`.
  cycleValue(event, lane, index) {
    if (event.detail && this.state.hasDragged) return;
    const bar = this.all[lane][index];
    const { choices } = bar;
    const currentIndex = choices.findIndex(([choice]) => choice === bar.value);
    const [value, hue] = choices[(currentIndex + 1) % choices.length];
    this.changeBar(lane, index, { value, hue });
  }

  draw(layout) {
    this.state.bars = this;
    return this.all.map((bars, lane) =>
      h("div", {}, bars.map((bar, index) => this.drawBar(bar, lane, index, layout))));
  }

  drawBar(bar, lane, index, layout) {
    const { text, value, start, end } = bar;
    const { view } = this;
    const owner = view.lanes[lane].name;
    const isAlone = view.lanes[lane].bars.length === 1;
    const name = isAlone ? `${owner}’s ${text}` : `${owner}’s ${text} no. ${index + 1}`;
    const box = layout.boxOfBar(bar, lane);
    const label = layout.labelOfBar(bar, lane, isAlone);
    const drawGrip = (part, words, now) => h("div", {
      class: `sg-grip sg-${part}`, "data-part": part, role: "slider", tabindex: 0, "aria-label": words,
      "aria-valuemin": 0, "aria-valuemax": view.end, "aria-valuenow": now, "aria-valuetext": `from ${start} to ${end}`,
      onkeydown: event => this.slideByKey(event, lane, index, part),
    });
    const grips = bar.isDraggable ? [
      drawGrip("both", `Move ${name}`, start),
      drawGrip("start", `Start of ${name}`, start),
      drawGrip("end", `End of ${name}`, end),
    ] : null;

    const valueButton = h("button", {
      type: "button", "aria-label": `Value of ${name}: ${value}. Change it`,
      onclick: event => this.cycleValue(event, lane, index),
    }, value);
    const caption = h("span",
      { class: `sg-bar-label sg-label-${label.side}`, style: `margin-left:${label.shift}px`, ...literal },
      text, " ", bar.choices.length ? valueButton : h("b", {}, value));

    const isShort = label.side !== "inside";
    const classes = ["sg-time-bar", bar.isSolid && "sg-solid", bar.isRinged && "sg-clashes", isShort && "sg-short"];
    return h("div", {
      class: classes.filter(Boolean).join(" "), "data-hue": bar.hue,
      style: `left:${box.left}px;top:${box.top}px;width:${box.right - box.left}px;height:${box.bottom - box.top}px`,
      role: "group", "aria-label": `${name}: ${value}, from ${start} to ${end}`,
      onpointerdown: bar.isDraggable ? event => this.beginDrag(event, lane, index, layout.pixelsPerUnit) : null,
    }, grips, caption);
  }
}
