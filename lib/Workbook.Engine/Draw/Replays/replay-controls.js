import { element, formatCount, formatSeconds, hue, svg } from "./replay-fields.js";
import { addressOf, writeAddress } from "./replay-keys.js";
/** @import { ReplayWidget } from "./replay.js" */

// Slider, buttons, and the strip over the slider that shows where things happened.
const stripWidth = 600;

// Drawn, because many fonts lack the signs.
const icons = {
  first: "M4 3v10M13 3L6 8l7 5z", back: "M11 3L5 8l6 5z", forward: "M5 3l6 5-6 5z",
  last: "M12 3v10M3 3l7 5-7 5z", previous: "M9 3L4 8l5 5M4 8h9", next: "M7 3l5 5-5 5M12 8H3",
};

function drawIcon(name) {
  return svg("svg", { class: "rp-icon", viewBox: "0 0 16 16", "aria-hidden": "true" }, svg("path", { d: icons[name] }));
}

// Vertical strokes that stand on the strip's bottom. The height is a share of the strip's height.
function drawStrokes(xs, color, height) {
  return svg("path", {
    d: [...xs].map(x => `M${x} 10V${10 - 10 * height}`).join(""),
    stroke: color,
    "stroke-width": height === 1 ? 2.5 : 1.5,
    "vector-effect": "non-scaling-stroke",
  });
}

export class ReplayControls {
  /** @param {ReplayWidget} widget @param {string} title */
  constructor(widget, title) {
    this.widget = widget;
    this.slider = element("input", "rp-slider");
    Object.assign(this.slider, { type: "range", min: 0, max: widget.count - 1, value: 0 });
    this.slider.setAttribute("aria-label", "step");
    this.slider.addEventListener("input", () => widget.move(Number(this.slider.value)));
    this.positionLabel = element("output", "rp-place");
    this.announcer = element("p", "rp-unseen");
    this.announcer.setAttribute("aria-live", "polite");
    this.markSelect = this.createSelect("what to look for", [["", "any step"], ...this.listMarkChoices()]);
    this.markSelect.value = this.markSelect.options[1]?.value ?? "";
    const nodeChoices = widget.runs[0].nodes.map(name => [name, name]);
    this.nodeSelect = this.createSelect("on which node", [["", "any node"], ...nodeChoices]);
    this.notice = element("span", "rp-said");

    const stepButtons = element("span", "rp-group",
      this.createButton(drawIcon("first"), "first step", () => widget.first()),
      this.createButton(drawIcon("back"), "step back", () => widget.goBy(-1)),
      this.createButton(drawIcon("forward"), "step forward", () => widget.goBy(1)),
      this.createButton(drawIcon("last"), "last step", () => widget.last()));
    const jumpControls = element("span", "rp-group",
      element("span", "rp-small", "Jump to"), this.markSelect,
      element("span", "rp-small", "on"), this.nodeSelect,
      this.createButton(drawIcon("previous"), "previous match", () => widget.previous()),
      this.createButton(drawIcon("next"), "next match", () => widget.next()));
    const linkButton = this.createButton("Copy link", "Copy link to this step", () => this.copyAddress());
    linkButton.classList.add("rp-link-button");

    this.root = element("div", "rp-controls",
      element("div", "rp-head", element("h3", "rp-title", title), linkButton),
      this.drawDifference(),
      element("div", "rp-track", this.drawStrip(), this.slider),
      element("div", "rp-buttons", stepButtons, this.positionLabel, jumpControls, this.notice),
      this.announcer);
  }

  createButton(content, name, action) {
    const button = element("button", "", content);
    button.type = "button";
    button.title = name;
    button.setAttribute("aria-label", name);
    button.addEventListener("click", action);
    return button;
  }

  createSelect(name, choices) {
    const options = choices.map(([value, text]) => Object.assign(element("option", "", text), { value }));
    const select = element("select", "", ...options);
    select.setAttribute("aria-label", name);
    return select;
  }

  // The system's own landmarks come first: they are what a reader asks for.
  listMarkChoices() {
    const builtInMarks = ["property broken", "fault", "message lost", "state change", "timer", "message received"];
    const counts = new Map();
    for (const run of this.widget.runs) {
      for (const [name, flags] of run.marks) {
        const stepCount = flags.reduce((sum, flag) => sum + flag, 0);
        counts.set(name, (counts.get(name) ?? 0) + stepCount);
      }
    }

    this.landmarks = [...counts.keys()].filter(name => !builtInMarks.includes(name));
    const names = [...this.landmarks, ...builtInMarks.filter(name => counts.has(name))];
    return names.map(name => [name, `${name} (${formatCount(counts.get(name))})`]);
  }

  drawDifference() {
    const { widget } = this;
    if (widget.runs.length < 2) return "";
    if (widget.differsAt < 0) return element("p", "rp-difference", "The two runs are the same.");
    const jumpButton = element("button", "", `step ${formatCount(widget.differsAt + 1)}`);
    jumpButton.type = "button";
    jumpButton.addEventListener("click", () => widget.difference());
    const time = this.formatTime(" (", widget.differsAt, ")");
    return element("p", "rp-difference", "The runs first differ in ", jumpButton, `${time}.`);
  }

  // Each mark has at most a few hundred strokes, whatever the length of the run.
  drawStrip() {
    const { widget } = this;
    const marks = [
      ...this.landmarks.map((name, index) => ({ name, color: hue(index), height: 0.5 })),
      { name: "fault", color: "var(--alarm)", height: 0.5 },
      { name: "property broken", color: "var(--alarm)", height: 1 },
    ];
    const strip = svg("svg", {
      class: "rp-strip", viewBox: `0 0 ${stripWidth} 10`, preserveAspectRatio: "none", "aria-hidden": "true",
    });
    const legend = element("p", "rp-legend");
    const xOf = position => widget.count > 1 ? Math.round(position / (widget.count - 1) * stripWidth) : 0;

    for (const { name, color, height } of marks) {
      const xs = new Set();
      widget.runs.forEach((run, side) => {
        const flags = run.marks.get(name);
        if (!flags) return;
        widget.steps[side].forEach((step, position) => {
          if (flags[step]) xs.add(xOf(position));
        });
      });
      if (xs.size === 0) continue;

      strip.append(drawStrokes(xs, color, height));
      const swatch = element("i", "");
      swatch.style.background = color;
      legend.append(element("span", "", swatch, name), " ");
    }

    if (widget.differsAt >= 0) {
      strip.append(svg("path", {
        d: `M${xOf(widget.differsAt)} 10V0`, stroke: "currentColor", "stroke-width": 2.5,
        "stroke-dasharray": "3 2", "vector-effect": "non-scaling-stroke",
      }));
      legend.append(element("span", "", element("i", "rp-first"), "first difference"));
    }
    return element("div", "rp-strip-box", legend, strip);
  }

  drawKeyHelp() {
    const keys = [
      ["← →", "one step"], ["Page ↑ ↓", "10 steps"], ["Shift Page", "100 steps"],
      ["Home End", "first or last step"], ["n p", "next or previous match"],
    ];
    if (this.widget.differsAt >= 0) keys.push(["d", "first difference"]);
    const list = keys.flatMap(([key, what]) => [element("kbd", "", key), ` ${what} `]);
    return element("details", "rp-keys", element("summary", "", "Keyboard shortcuts"), ...list);
  }

  async copyAddress() {
    const address = location.href.split("#")[0] + addressOf(this.widget);
    writeAddress(this.widget);
    try {
      await navigator.clipboard.writeText(address);
      this.say("Link copied.");
    } catch {
      this.say(addressOf(this.widget));
    }
  }

  readFilter() { return { mark: this.markSelect.value, node: this.nodeSelect.value }; }

  say(text) {
    this.announcer.textContent = text;
    this.notice.textContent = text;
  }

  // The time at a position, between two texts. The result is empty if no time passes in the runs.
  formatTime(prefix, position, suffix = "") {
    const { runs, steps } = this.widget;
    if (!runs.some(run => run.isTimed)) return "";
    const times = runs.map((run, side) => run.times[steps[side][position]]);
    return prefix + formatSeconds(Math.max(...times)) + suffix;
  }

  show(position) {
    const { widget } = this;
    const omittedCount = widget.runs[0].data.leftOut;
    const omittedNote = omittedCount > 0 ? ` (${formatCount(omittedCount)} earlier steps not shown)` : "";
    const time = this.formatTime(" · ", position);
    const text = `step ${formatCount(position + 1)} of ${formatCount(widget.count)}${omittedNote}${time}`;
    this.slider.value = position;
    this.slider.setAttribute("aria-valuetext", text);
    this.positionLabel.textContent = text;
    this.notice.textContent = "";
    const lines = widget.runs.map((run, side) => {
      const prefix = run.name ? `${run.name}: ` : "";
      return prefix + run.line(widget.steps[side][position]);
    });
    this.announcer.textContent = lines.join(". ");
  }
}
