import { interpolate, routineTime } from "./stage-tape.js";
/** @import { Stage } from "./stage.js" */
/** @import { Flight, TrackValues } from "./stage-data.js" */

// The machines, their cables and the messages, at one moment of a tape.
function fill(made, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) made[name] = value;
    else made.setAttribute(name, value);
  }
  made.append(...children);
  return made;
}
export const tag = (name, attributes, ...children) => fill(document.createElement(name), attributes, children);
const svg = (name, attributes, ...children) =>
  fill(document.createElementNS("http://www.w3.org/2000/svg", name), attributes, children);
export const button = (text, onclick, attributes) => tag("button", { type: "button", onclick, ...attributes }, text);
export const setText = (place, text) => { if (place.textContent !== text) place.textContent = text; };
const cross = () => svg("path", { class: "sg-cross", d: "M-6 -6l12 12M-6 6l12 -12" });
const scissors = () => svg("svg", { viewBox: "0 0 16 16", "aria-hidden": "true" }, svg("path", {
  d: "M5.5 5.5L14 12M5.5 10.5L14 4M6 4.2a2 2 0 1 0 0 .1M6 11.7a2 2 0 1 0 0 .1",
}));

// The values of `Emphasis` in C#, and one more for a machine that has crashed.
const emphases = ["none", "active", "leader", "alarm", "down"];
/** @type {TrackValues["look"]} */
const crashedLook = ["crashed", emphases.indexOf("down"), -1, []];

export class Picture {
  cables = new Map();
  dots = new Map();

  /** @param {Stage} stage */
  constructor(stage) {
    const { machines, layout } = stage.data;
    this.stage = stage;
    this.machines = machines.map((name, place) => this.machine(name, place));
    this.below = svg("svg", { class: "sg-cables", "aria-hidden": "true" });
    this.above = svg("svg", { class: "sg-messages", "aria-hidden": "true" });
    const rows = layout.split("/").map(row => tag("div", { class: "sg-row" }, ...row.split("|").map(this.zone, this)));
    if (rows.length > 1) rows[0].classList.add("sg-top");
    this.root = tag("div", { class: "sg-picture" }, this.below, ...rows, this.above);
    // A later frame, because measuring may change the very size that is observed.
    new ResizeObserver(() => requestAnimationFrame(() => this.measure())).observe(this.root);
    // No observer runs while a page is printed, so the picture gets a width that fits the paper.
    const fit = width => () => {
      stage.root.style.width = width;
      this.measure();
    };
    addEventListener("beforeprint", fit("640px"));
    addEventListener("afterprint", fit(""));
  }

  zone(text) {
    const [names, title] = text.split(":").reverse(), places = names.trim().split(/ +/);
    const members = places.map(name => this.machines.find(machine => machine.name === name)?.root
      ?? tag("div", { class: "sg-gap" }));
    return tag("div", { class: title ? "sg-zone sg-named" : "sg-zone", style: `flex:${places.length}` },
      ...title ? [tag("span", { class: "sg-title" }, title)] : [], ...members);
  }

  machine(name, place) {
    const { stage } = this;
    const disc = button(name, () => stage.move(`${stage.valueOf(place, "look") ? "crash" : "restart"} ${name}`),
      { class: "sg-disc", style: `--letters:${name.length}` });
    const plug = button(scissors(), () => stage.move(`${this.isAlone(place) ? "reconnect" : "isolate"} ${name}`),
      { class: "sg-plug" });
    const buttons = stage.data.buttons.filter(([owner]) => owner === name).map(([, text]) =>
      button(text, ({ target }) => target.ariaDisabled === "true" || stage.move(`${name} ${text}`),
        { "data-move": `${name} ${text}` }));
    const state = tag("div", { class: "sg-state" }), asks = tag("div", { class: "sg-asks" }, ...buttons);
    const root = tag("div", { class: "sg-machine", role: "group", "aria-label": name },
      tag("div", { class: "sg-body" }, disc, plug), asks, state);
    return { name, root, disc, plug, buttons, state, room: 0 };
  }

  isAlone(place) { return this.stage.valueOf(place, "cuts").every((isCut, other) => isCut || other === place); }

  hue(number) { return number < 0 ? "var(--soft)" : this.stage.data.hues[number % this.stage.data.hues.length]; }

  // Each machine gets room for the most that it will show, so the picture stays still as it plays.
  measure() {
    const width = this.root.clientWidth, { tape } = this.stage;
    if (!width) return;
    const longest = (place, kind) => tape.track(place, kind).map(([, value]) => [`${value}`.length, value])
      .reduce((most, next) => next[0] > most[0] ? next : most)[1];
    if (width !== this.width) {
      this.machines.forEach((machine, place) => {
        machine.state.style.minHeight = machine.room = 0;
        const answers = tape.track(place, "requests").map(([, [, answer]]) => answer);
        this.show(machine, longest(place, "look"), [[], answers.sort((one, other) => other.length - one.length)[0]]);
      });
    }
    this.width = width;
    const frame = this.root.getBoundingClientRect();
    this.centres = this.machines.map(({ disc }) => {
      const { x, y, width, height } = disc.getBoundingClientRect();
      return [x + width / 2 - frame.x, y + height / 2 - frame.y];
    });
    this.cables.clear();
    this.below.replaceChildren();
    this.wire();
    this.stage.draw();
  }

  wire() {
    if (!this.centres) return;
    const { data, tape } = this.stage;
    for (const group of data.cables.split(",")) {
      const places = group.trim().split(" ").map(name => data.machines.indexOf(name));
      for (const one of places) for (const other of places) if (one < other) this.cable(one, other);
    }
    for (const { sender, receiver } of tape.flights.values()) this.cable(sender, receiver);
  }

  cable(...ends) {
    const [one, other] = ends.sort((left, right) => left - right), key = `${one} ${other}`;
    if (this.cables.has(key)) return this.cables.get(key);
    const [[x1, y1], [x2, y2]] = [this.centres[one], this.centres[other]], length = Math.hypot(x2 - x1, y2 - y1);
    const [normalX, normalY] = [(y2 - y1) / length, (x1 - x2) / length];
    // A cable bends around a machine that is in its way.
    /** @param {number[]} centre */
    const blocks = ([x, y], place) => place !== one && place !== other
      && Math.abs((x - x1) * normalX + (y - y1) * normalY) < 24 && (x - x1) * (x - x2) + (y - y1) * (y - y2) < 0;
    const isOnTop = [one, other].every(place => this.machines[place].root.closest(".sg-top"));
    const bend = !this.centres.some(blocks) ? 0
      : isOnTop || Math.min(x1, x2) > this.width * 0.6 && y1 !== y2 ? -88 : 88;
    const point = (share, aside = 0) => {
      const off = 2 * share * (1 - share) * bend + aside;
      return [x1 + (x2 - x1) * share + normalX * off, y1 + (y2 - y1) * share + normalY * off];
    };
    const d = `M${x1} ${y1}Q${point(0.5, bend / 2)} ${x2} ${y2}`;
    const names = `${this.machines[one].name} ${this.machines[other].name}`;
    const isCut = () => Boolean(this.stage.valueOf(one, "cuts")[other] || this.stage.valueOf(other, "cuts")[one]);
    const move = () => `${isCut() ? "mend" : "cut"} ${names}`;
    const root = svg("g", { class: "sg-cable", "data-ends": names, onclick: () => this.stage.move(move()) },
      svg("path", { class: "sg-wire", d }), svg("path", { class: "sg-reach", d }),
      svg("g", { transform: `translate(${point(0.5)})` }, cross()));
    this.below.append(root);
    this.cables.set(key, { root, point, length, isCut, move });
    return this.cables.get(key);
  }

  // `wanted` is the move that the stage waits for, or works on.
  draw(wanted) {
    if (!this.centres) return;
    const { stage } = this;
    this.machines.forEach((machine, place) => {
      const { name, disc, plug, buttons } = machine, [since, length] = stage.valueOf(place, "countdown") ?? [0, 0];
      const look = stage.valueOf(place, "look"), requests = stage.valueOf(place, "requests");
      if (look !== machine.look || requests !== machine.requests) this.show(machine, look, requests);
      disc.style.setProperty("--left", length && Math.max(0, 1 - (stage.now - since) / length).toFixed(3));
      const unplugs = `${this.isAlone(place) ? "reconnect" : "isolate"} ${name}`;
      if (plug.dataset.move !== unplugs) plug.title = plug.ariaLabel = stage.describe(plug.dataset.move = unplugs);
      for (const control of [disc, plug, ...buttons])
        control.classList.toggle("sg-wanted", control.dataset.move === wanted);
    });
    for (const { root, isCut, move } of this.cables.values()) {
      root.classList.toggle("sg-cut", isCut());
      root.classList.toggle("sg-wanted", isSameMove(move(), wanted));
    }
    this.drawMessages(wanted);
  }

  /** @param {TrackValues["look"]} look @param {TrackValues["requests"]} requests */
  show(machine, look, requests) {
    const { name, root, disc, state, buttons } = Object.assign(machine, { look, requests });
    const [status, emphasis, hue, rows] = look ?? crashedLook, [open, answer] = requests;
    root.dataset.emphasis = emphases[emphasis];
    root.style.setProperty("--hue", this.hue(hue));
    disc.title = disc.ariaLabel = this.stage.describe(disc.dataset.move = `${look ? "crash" : "restart"} ${name}`);
    for (const control of buttons) control.ariaDisabled = !look || open.includes(control.textContent);
    const chip = ([text, hue, isTentative]) =>
      tag("i", { class: isTentative ? "sg-tentative" : "", style: `--hue:${this.hue(hue)}` }, text);
    const asked = open.length ? `${open.at(-1)}: waiting…` : answer;
    state.replaceChildren(
      ...status ? [tag("b", {}, status)] : [],
      ...rows.map(([title, chips]) => tag("div", {}, `${title} `, ...chips.map(chip))),
      ...look && asked ? [tag("div", { class: "sg-answer" }, asked)] : []);
    if (state.offsetHeight > machine.room) state.style.minHeight = `${machine.room = state.offsetHeight}px`;
  }

  drawMessages(wanted) {
    const { tape, now, chosen } = this.stage, shown = tape.toShown(now), recent = tape.toRun(shown - 2 * routineTime);
    const gone = new Set(this.dots.keys()), labels = [];
    for (const flight of tape.flights.values()) {
      if (flight.sent > now || flight.ended < recent) continue;
      const age = (shown - tape.toShown(flight.sent)) / routineTime;
      const isAtCut = flight.isLost && flight.ended === flight.sent;
      let share = interpolate(flight.path, now, 0, 1);
      if (isAtCut) share = Math.min(1, age) / 2;
      else if (!flight.label && flight.path.length === 2) share = Math.min(share, age);
      if (share >= 1 && !flight.isLost) continue;
      gone.delete(flight);
      const dot = this.dots.get(flight) ?? this.dot(flight);
      const { point, length } = this.cable(flight.sender, flight.receiver);
      const rim = Math.min(0.35, 36 / length), far = rim + (1 - 2 * rim) * share;
      const [x, y] = flight.sender < flight.receiver ? point(far, 4) : point(1 - far, -4);
      dot.setAttribute("transform", `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
      dot.classList.toggle("sg-lost", flight.isLost && (isAtCut ? age >= 1 : now >= flight.ended));
      dot.classList.toggle("sg-held", tape.isHeld(flight, now));
      dot.classList.toggle("sg-wanted", flight.key === chosen?.key || wanted.endsWith(this.stage.nameOf(flight)));
      if (flight.label) this.placeLabel(dot.lastChild, x, y, labels);
    }
    for (const flight of gone) {
      this.dots.get(flight).remove();
      this.dots.delete(flight);
    }
  }

  // A label stays inside the picture, and gives way to the labels that are there already.
  placeLabel(label, x, y, taken) {
    const half = 3.6 * label.textContent.length + 2, middle = Math.max(half, Math.min(this.width - half, x));
    const isFree = rise => taken.every(([otherX, otherY, otherHalf]) =>
      Math.abs(otherX - middle) > half + otherHalf || Math.abs(otherY - y - rise) > 14);
    const rise = [22, -12].find(isFree);
    fill(label, { x: middle - x, y: rise ?? 0, visibility: rise ? "visible" : "hidden" }, []);
    if (rise) taken.push([middle, y + rise, half]);
  }

  /** @param {Flight} flight */
  dot(flight) {
    const dot = svg("g", {
      class: flight.label ? "sg-message" : "sg-message sg-routine",
      style: `--hue:${this.hue(flight.hue)}`,
      // Not a click: the message would have moved on before the finger lifts.
      onpointerdown: () => this.stage.choose(flight),
    }, svg("circle", { class: "sg-reach", r: 16 }), svg("circle", { class: "sg-dot", r: flight.label ? 7 : 3.5 }),
    cross(), svg("text", {}, flight.label));
    this.above.append(dot);
    this.dots.set(flight, dot);
    return dot;
  }
}

// A cable can be named from either end.
export const isSameMove = (one, other) => one === other || one.replace(/^(cut|mend) (\S+) (\S+)$/, "$1 $3 $2") === other;
